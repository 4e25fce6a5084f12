"""Systems in which a follower has a long suffix that its leader lacks, so that a leader may overestimate the match.

Random faults rarely produce this. The suffix must reach only a minority, and must still be there when the next leader
sends a snapshot, or when its author is elected again with a different log.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from itertools import count
from random import Random

from ds101.history import Call
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, Request
from ds101.labs.lab13.harness.nodes import FAST, FASTEST, SLOW, Timing
from ds101.labs.lab13.harness.peers import ELECTION_WAIT, STUDENT, Campaign, Replicate, SetReachable, await_leader
from ds101.labs.lab13.harness.snapshot_relay import SendSnapshot
from ds101.labs.lab13.scenarios.log_histories import SPACING, TIMING
from ds101.labs.lab13.scenarios.systems import REPLICATION_INTERVALS, WHOLE_LOG
from ds101.model.messages import Message
from ds101.trials import System, Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_types import CRASH
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.units import Seconds

# A leader that is elected again:
REELECTION_TRIALS = 12
SUFFIX_LENGTHS = (2, 3, 5, 8)
RIVAL_ENTRIES = (1, 1, 2, 4, 9)
OTHER_MINORITY_CHANCE = 0.7  # The new entries first reach a minority that would be a majority with the old one.
# A snapshot for a follower with a divergent log:
DONOR, RELAY = "n2", "n3"
DONOR_ISOLATION = FaultEvent(0.0, "partition", ((STUDENT,), (DONOR,)))
# The donor must win an election, and may then back up by one entry per heartbeat.
SNAPSHOT_READY_AT = ELECTION_WAIT * TIMING.max_timeout + 10 * TIMING.heartbeat
LAST_TERM = 100  # This is higher than any term that the donor can reach.
SNAPSHOT_FIRST_CHANCE = 0.7  # The snapshot is the first message of its term that arrives.


class _Reelections:
    """The calls of one client, which directs the test peers. It waits only for the elections of n1."""

    def __init__(self, random: Random, peers: Sequence[str], timing: Timing) -> None:
        self.random, self.peers, self.timing = random, peers, timing
        self.calls: list[Call] = []
        self._delay = 0.0

    def wait(self, seconds: Seconds) -> None:
        """Delay the next call."""
        self._delay += seconds

    def reach(self, reachable: Collection[str]) -> None:
        """Let only these peers receive the entries of n1."""
        for peer in self.peers:
            self._call(peer, SetReachable(peer in reachable))

    def write(self, requests: int) -> None:
        """Send n1 this many requests, and give it time to replicate them."""
        for _ in range(requests):
            client = f"c{len(self.calls)}"
            self._call(STUDENT, Request(client, 1, "x", client))
        self.wait(1.5 * self.timing.heartbeat)

    def overwrite(self, rival: str, voters: Sequence[str]) -> None:
        """Let a peer win, overwrite the logs of n1 and some of its voters, and fall silent."""
        self._call(rival, Campaign(entries=self.random.choice(RIVAL_ENTRIES), asks_n1=False))
        self.wait(self.timing.heartbeat)
        for node in (*self.random.sample(voters, self.random.randint(0, len(voters))), STUDENT):
            self._call(rival, Replicate(node, WHOLE_LOG, WHOLE_LOG))

    def await_election(self) -> None:
        """Wait until n1 has timed out and won, and has begun to repair its followers' logs."""
        self.wait(self.timing.heartbeat)  # The last messages of its previous term may still be in flight.
        self.calls.append(await_leader(self.peers[0], self.timing.max_timeout, after=self._delay))
        self._delay = 2 * self.timing.heartbeat

    def _call(self, node: str, message: Message) -> None:
        self.calls.append(Call(node, message, self.timing.heartbeat / 10, after=self._delay))
        self._delay = 0.0


def reelection_trials(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials in which n1 loses entries that a minority has acknowledged, and leads again without a restart.

    A leader that still trusts those acknowledgments either commits too early or never repairs that minority's logs.
    """
    for _ in range(size * REELECTION_TRIALS):
        names = node_names(random.choice((5, 5, 5, 6, 7)))
        peers, minority = names[1:], (len(names) - 1) // 2 - 1  # The minority does not count n1.
        timing = random.choice((FASTEST, FAST, SLOW))
        script = _Reelections(random, peers, timing)
        holders = random.sample(peers, minority)
        others = [peer for peer in peers if peer not in holders]
        rival, *voters = random.sample(others, len(others))
        script.reach([*holders, rival, *voters[1:]])  # One peer misses even the entries that are committed.
        script.await_election()
        script.write(random.choice((0, 2, 4)))
        for _ in range(random.choice((1, 1, 2))):
            script.reach(holders)
            script.write(random.choice(SUFFIX_LENGTHS))
            script.overwrite(rival, voters)
            if random.random() < OTHER_MINORITY_CHANCE:
                script.reach(random.sample(others, minority))
            else:
                script.reach(random.choice((peers, holders)))
            script.await_election()
            script.write(random.choice((0, 1, 1, 3, 3)))
        script.reach(peers)
        yield Trial(
            n=None,
            seed=random.randrange(2**31),
            seconds=0.0,
            workload={"c1": script.calls},
            # With a low latency, a leader that resends at once after each rejection would cause a message storm.
            latency=(timing.heartbeat / 8, timing.heartbeat / 4),
            settings=timing.settings(roles=("student", *["rival"] * len(peers))),
            settle=1.6 * REPLICATION_INTERVALS * timing.heartbeat,
        )


def _append_entries(term: int, commit: int, log: Sequence[Entry], previous: int, end: int) -> AppendEntries:
    previous_term = log[previous - 1].term if previous else 0
    return AppendEntries(term, commit, previous, previous_term, list(log[previous:end]))


def snapshot_over_divergent_log(random: Random) -> System:
    """A follower that receives a snapshot while its log has a suffix from a deposed leader.

    The snapshot ends before, at or after the point where the logs diverge, and the follower may or may not need it. A
    second node of the student's, the donor, receives the committed entries and leads just to provide that snapshot.
    """
    numbers = count(1)

    def entries(term: int, length: int) -> list[Entry]:
        clients = [f"c{next(numbers)}" for _ in range(length)]
        return [Entry(term, Request(client, 1, "x", client)) for client in clients]

    shared = entries(1, random.randint(3, 8))
    own_log = shared + entries(2, random.choice((1, 3, 8, 20)))
    if random.choice((True, False)):
        leader_log = list(shared)
        committed = random.randint(3, len(shared))
    else:
        leader_log = shared + entries(1, random.choice((0, 0, 2))) + entries(3, random.randint(1, 3))
        committed = len(leader_log)
    known_commit = random.choice((0, 0, min(committed, len(shared))))
    donation = _append_entries(3, committed, leader_log, 0, committed)
    leader_log += entries(LAST_TERM, random.randint(0, 3))

    def from_leader() -> Call:
        previous = random.randint(0, len(leader_log))
        end = random.choice((previous, random.randint(previous, len(leader_log))))
        return Call(STUDENT, _append_entries(LAST_TERM, committed, leader_log, previous, end))

    snapshot = Call(RELAY, SendSnapshot(LAST_TERM))
    exchanges = [snapshot, *(from_leader() for _ in range(random.randint(0, 3)))]
    random.shuffle(exchanges)
    if random.random() < SNAPSHOT_FIRST_CHANCE:
        exchanges.insert(0, snapshot)
    calls = [Call(STUDENT, _append_entries(2, known_commit, own_log, 0, len(own_log))), *exchanges]
    # A vote for one of these candidates reveals which entries the follower has kept.
    for term, log in enumerate((own_log, leader_log[:committed]), start=LAST_TERM + 1):
        calls.append(Call(STUDENT, RequestVote(term, len(log), log[-1].term)))
    timed = [TimedCall(call.node, call.request, SPACING, after=SPACING, at=SNAPSHOT_READY_AT) for call in calls]
    return System(
        nodes=node_names(3),
        unit=2 * SPACING,
        settings=TIMING.settings(random.choice((1, 1, 2)), roles=("passive", "student", "relay")),
        faults=(CRASH.among(STUDENT),),
        max_faults=1,
        max_outage=1,
        crashable=[STUDENT],
        warm_up=SNAPSHOT_READY_AT,
        fixed_workload={"script": [Call(DONOR, donation, SPACING), *timed]},
        fixed_faults=[DONOR_ISOLATION],
    )


def keeps_donor_isolated(_: Trial, smaller: Trial) -> bool:
    """Return whether a shrunk trial still keeps the donor from committing entries that the script does not know."""
    return any(replace(step, fault=0) == DONOR_ISOLATION for step in smaller.faults.steps)
