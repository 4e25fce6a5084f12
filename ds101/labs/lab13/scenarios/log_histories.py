"""Systems in which n1 receives a scripted sequence of messages, and ways to shrink such a script."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import count
from random import Random
from typing import Any

from ds101.history import Call
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, Request
from ds101.labs.lab13.harness import (
    ELECTION_WAIT,
    FAST,
    FASTEST,
    NO_COMPACTION,
    SLOW,
    STUDENT,
    Campaign,
    FollowerModel,
    Replicate,
    SendSnapshot,
    SetReachable,
    Timing,
    await_leader,
    common_length,
)
from ds101.labs.lab13.scenarios.systems import AUDITOR, REPLICATION_INTERVALS, WHOLE_LOG, draw_keys, draw_value
from ds101.labs.lab_system import LabSystem
from ds101.model.messages import Message
from ds101.trials import Trial
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import CRASH, CRASH_LOOP
from ds101.trials.scales import log_int, repeating_values
from ds101.trials.shrinking.reductions import requests_of, with_requests, with_smaller_field
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.units import Seconds

# Systems in which a client sends n1 the messages of a random but legal sequence of leaders and candidates.

TIMING = Timing(5.0, 10.0, 1.5)  # The script ends long before n1 can start an election.
SPACING = 0.005  # The time between two messages of a script, in seconds.
PROBES_AT = 1.0  # seconds
TERM_SPREAD = 100  # A node cannot start this many elections during one term of a script.
CLIENTS = ("c1", "c11", "ada", "bob", "eve")

FAILED_ELECTION_CHANCE = 0.45  # One more election fails before the next leader wins.
COMMITTING_LEADER_CHANCE = 0.6  # A leader is able to commit entries during its term.
RIVAL_REQUEST_CHANCE = 0.35  # One more candidate requests a vote in a term that already has a leader.
OLD_REQUEST_CHANCE = 0.15  # A new entry holds any of a client's earlier requests.
WRITE_CHANCE = 0.8  # A new request is a write instead of a read.
DELIVERY_CHANCE = 0.85  # A message reaches n1 right away.
LATE_COPY_CHANCE = 0.3  # After a message is sent, a copy of a recent one arrives.
OLD_TERM_PROBE_CHANCE = 0.6  # A request of the old term follows a change of term, which a crash may have undone.
VOTER_RESTART_CHANCE = 0.4  # A leaderless voter also restarts between two requests for its vote.
EARLY_COMMIT_CHANCE = 0.6  # The last leader announces its commit index before n1 has the entries.


class _Script:
    """A sequence of leaders, and the messages that reach n1. Some arrive late, twice or never."""

    def __init__(self, random: Random, repeats: bool = False) -> None:
        self.random = random
        self.keys = draw_keys(random)
        self._next_value = None
        if repeats:  # With one key, a write often finds its value already there.
            self.keys = self.keys[:1]
            self._next_value = repeating_values(random)
        self.term = 0
        self.committed = 0
        self.log: list[Entry] = []
        self.requests: dict[str, list[Request]] = {}  # By client.
        self.delivered: list[AppendEntries | RequestVote] = []
        self.follower = FollowerModel()  # The state of n1 if it never crashes.
        self._logs = [self.log]
        self._sent: list[AppendEntries | RequestVote] = []
        for _ in range(random.randint(1, 3) + log_int(random, 0, 5)):
            self._run_term()

    def message(self, previous: int, end: int, commit: int) -> AppendEntries:
        """Return the current leader's message with the entries from `previous + 1` to `end`."""
        previous_term = self.log[previous - 1].term if previous else 0
        return AppendEntries(self.term, commit, previous, previous_term, self.log[previous:end])

    def elect(self, term: int) -> None:
        """Choose a leader for this term, whose log has the committed entries and perhaps more of an earlier log."""
        random = self.random
        prefix = self.log[: self.committed]
        source = random.choice([log for log in self._logs if log[: self.committed] == prefix])
        length = random.choice((len(source), random.randint(self.committed, len(source))))
        self.term = term
        self.log = source[:length]

    def append(self, count: int) -> None:
        """Let the current leader append this many requests."""
        for _ in range(count):
            self.log.append(Entry(self.term, self._request()))

    def _run_term(self) -> None:
        random = self.random
        while random.random() < FAILED_ELECTION_CHANCE:  # The requests of its candidates mix with the next one's.
            self.term += 1
            for _ in range(random.randint(2, 5)):
                self._request_vote(max(1, self.term - random.choice((0, 1))))
        self.elect(self.term + random.choice((1, 1, 1, 2, 7)))
        known_commit = random.choice((0, self.committed, self.committed))
        can_commit = random.random() < COMMITTING_LEADER_CHANCE
        for _ in range(random.randint(1, 5)):
            while random.random() < RIVAL_REQUEST_CHANCE:
                self._request_vote(self.term)
            self.append(random.choice((0, 1, 1, 2, 3, 5)))
            index = random.randint(self.committed, len(self.log))
            if can_commit and index and self.log[index - 1].term == self.term:
                self.committed = index
                known_commit = index
            shared = common_length(self.follower.log, [entry.term for entry in self.log])
            previous = random.choice((shared, shared, random.randint(0, shared), random.randint(0, len(self.log))))
            end = random.choice((len(self.log), previous, random.randint(previous, len(self.log))))
            self._send(self.message(previous, end, known_commit))
        self._logs.append(self.log)

    def _request(self) -> Request:
        """Return a client's next request if its latest one is committed, and otherwise a duplicate."""
        random = self.random
        client = random.choice(CLIENTS)
        earlier = self.requests.setdefault(client, [])
        if earlier and random.random() < OLD_REQUEST_CHANCE:
            return random.choice(earlier)
        if not earlier or any(entry.request == earlier[-1] for entry in self.log[: self.committed]):
            number = 1
            if earlier:
                number = earlier[-1].number + random.choice((1, 1, 8))
            value = None
            if random.random() < WRITE_CHANCE:
                value = self._next_value(self.keys[0]) if self._next_value else draw_value(random, f"{client}-{number}")
            earlier.append(Request(client, number, random.choice(self.keys), value))
        return earlier[-1]

    def _request_vote(self, term: int) -> None:
        """Send the request of a candidate whose log often differs only slightly from that of n1."""
        leader_log = tuple(entry.term for entry in self.random.choice(self._logs))
        source = self.random.choice([self.follower.log, leader_log])
        log = [entry_term for entry_term in source if entry_term < term]
        length = 0
        if log:
            length = max(0, len(log) + self.random.choice((0, 0, 0, -1, 1, 9)))
        self._send(RequestVote(term, length, max(log[:length], default=0)))

    def _send(self, message: AppendEntries | RequestVote) -> None:
        self._sent.append(message)
        arrivals = []
        if self.random.random() < DELIVERY_CHANCE:
            arrivals.append(message)
        if self.random.random() < LATE_COPY_CHANCE:
            arrivals.append(self.random.choice(self._sent[-8:]))
        for arrival in arrivals:
            self._deliver(arrival)

    def _deliver(self, message: AppendEntries | RequestVote) -> None:
        self.delivered.append(message)
        term, _, log, _ = self.follower
        if 0 < term < message.term and self.random.random() < OLD_TERM_PROBE_CHANCE:
            self.delivered.append(RequestVote(term, len(log), max(log, default=0)))
        self.follower = self.follower.in_term(message.term)
        if isinstance(message, AppendEntries):
            position = message.prev_log_index, message.prev_log_term
            terms = [entry.term for entry in message.entries]
            self.follower, _ = self.follower.append(message.term, message.leader_commit, *position, terms)


def _scripted(script: _Script, roles: tuple[str, ...], most_entries: int) -> LabSystem:
    """Deliver a script while n1 crashes, followed by messages that reveal the log of n1 without changing it."""
    heartbeats = [script.message(index, index, 0) for index in range(len(script.log) + 1)]
    probes: list[AppendEntries | RequestVote] = []
    probes += script.random.sample(heartbeats, min(3, len(heartbeats)))
    log = script.follower.log
    for candidate_log in (log[:-1], log, log):
        probes.append(RequestVote(script.term + 1, len(candidate_log), max(candidate_log, default=0)))
    calls = [TimedCall(STUDENT, message, SPACING, at=SPACING * slot) for slot, message in enumerate(script.delivered)]
    calls += [TimedCall(STUDENT, probe, SPACING, at=PROBES_AT) for probe in probes]
    return LabSystem(
        nodes=node_names(len(roles)),
        unit=2 * SPACING,
        settings=TIMING.settings(most_entries, roles=roles, scripted=True),
        faults=(CRASH.among(STUDENT), CRASH_LOOP.among(STUDENT)),
        max_faults=2,
        max_outage=1,
        crashable=[STUDENT],
        fixed_workload={"c1": calls},
    )


def follower(random: Random) -> LabSystem:
    """A follower whose peers never answer. Without peers, an election of its own would leave no message in the run."""
    return _scripted(_Script(random), ("student", "bystander", "bystander"), NO_COMPACTION)


def _with_spread_terms(message: AppendEntries | RequestVote) -> AppendEntries | RequestVote:
    """Multiply every term in a message by `TERM_SPREAD`."""
    term = TERM_SPREAD * message.term
    if isinstance(message, RequestVote):
        return RequestVote(term, message.last_log_index, TERM_SPREAD * message.last_log_term)
    entries = [Entry(TERM_SPREAD * entry.term, entry.request) for entry in message.entries]
    previous_term = TERM_SPREAD * message.prev_log_term
    return AppendEntries(term, message.leader_commit, message.prev_log_index, previous_term, entries)


def leaderless_voter(random: Random) -> LabSystem:
    """A follower that has no excuse for refusing a vote, because it cannot believe that a leader is alive.

    It restarts after it has heard from a leader, and each vote request follows more than an election timeout of
    silence. It may start elections in that time, so it is cut off from its peers and the script's terms are far apart.
    """
    at = 0.0
    knows_leader = False
    calls = []
    events = [FaultEvent(0.0, "partition", ((STUDENT,), ("n2", "n3")))]
    for number, message in enumerate(_Script(random).delivered, start=1):
        if isinstance(message, RequestVote):
            if knows_leader or random.random() < VOTER_RESTART_CHANCE:
                events += begin_and_end(at + 1, at + 1 + SPACING, "crash", STUDENT, number=number)
            at += TIMING.max_timeout + 2
        knows_leader = isinstance(message, AppendEntries)
        calls.append(TimedCall(STUDENT, _with_spread_terms(message), SPACING, at=at))
    return LabSystem(
        nodes=node_names(3),
        unit=2 * SPACING,
        settings=TIMING.settings(roles=("student", "supporter", "supporter"), scripted=True),
        crashable=[STUDENT],
        fixed_workload={"c1": calls},
        fixed_faults=events,
    )


def _last_leader(script: _Script, compacts: bool) -> list[AppendEntries]:
    """Elect a last leader, and return its messages.

    It announces a new commit index, and then its earlier messages give n1 the entries that it needs to win.
    """
    random = script.random
    script.elect(script.term + 2)
    script.append(random.randint(0, 2))
    length = len(script.log)
    commit = random.choice((0, 0, 0, script.committed))
    shared = common_length(script.follower.log, [entry.term for entry in script.log])
    previous = random.choice((shared, random.randint(0, shared)))
    can_commit = length > 0 and script.log[-1].term == script.term

    messages = []
    if can_commit and random.random() < EARLY_COMMIT_CHANCE:
        messages.append(script.message(previous, previous, length))
    if compacts and length > 0:
        # A follower may skip a message that overlaps its snapshot, so one that compacts gets one entry at a time.
        messages += [script.message(index, index + 1, commit) for index in range(length)]
    else:
        messages.append(script.message(0, length, commit))
    return messages


def _final_requests(script: _Script) -> list[Request]:
    """Return retries by a few clients and then a read of every key. Sometimes the keys are read beforehand, too."""
    random = script.random
    histories = list(script.requests.values())
    histories = random.sample(histories, min(3, len(histories)))
    retries = [random.choice((requests[-1], random.choice(requests))) for requests in histories]
    keys_before = random.choice(([], script.keys))
    before = [Request(AUDITOR, number, key) for number, key in enumerate(keys_before, start=1)]
    after = [Request(AUDITOR, number, key) for number, key in enumerate(script.keys, start=len(before) + 1)]
    return [*before, *retries, *after]


def takeover(random: Random, compacts: bool = False, replies: bool = True, repeats: bool = False) -> LabSystem:
    """A follower that finally becomes the leader, which reveals its commit index and the state of its store."""
    script = _Script(random, repeats)
    most_entries = log_int(random, 1, 6) if compacts else NO_COMPACTION
    system = _scripted(script, ("student", "supporter", "supporter"), most_entries)
    update = [Call(STUDENT, message, SPACING) for message in _last_leader(script, compacts)]

    def call(request: Request) -> Call:
        is_latest = request.client == AUDITOR or request == script.requests[request.client][-1]
        heartbeats = REPLICATION_INTERVALS + 1 if is_latest and replies else 0.5
        return Call(STUDENT, request, heartbeats * TIMING.heartbeat)

    first, *rest = [call(request) for request in _final_requests(script)]
    election = await_leader("n2", TIMING.max_timeout)
    return replace(system, audit={AUDITOR: [*update, election, replace(first, after=TIMING.heartbeat), *rest]})


# Systems in which a follower has a long suffix that its leader lacks, so that a leader may overestimate the match.
#
# Random faults rarely produce this. The suffix must reach only a minority, and must still be there when the next leader
# sends a snapshot, or when its author is elected again with a different log.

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


def reelection_after_long_suffix(random: Random) -> LabSystem:
    """A leader that is elected again after losing so many entries that it cannot back up from their end in time."""
    names = node_names(5)
    peers = names[1:]
    holder, rival, *voters = random.sample(peers, len(peers))
    length = random.randint(3, 5) * REPLICATION_INTERVALS
    suffix = [Entry(1, Request(f"c{index}", 1, "x")) for index in range(length)]
    script = _Reelections(random, peers, FAST)
    script.calls += [Call(node, _append_entries(1, 0, suffix, 0, length), SPACING) for node in (STUDENT, holder)]
    script.reach([holder])
    script.await_election()
    script.overwrite(rival, voters)
    script.reach(peers)
    script.await_election()
    return LabSystem(
        nodes=names,
        unit=FAST.heartbeat,
        settings=FAST.settings(roles=("student", *["rival"] * len(peers))),
        fixed_workload={"c1": script.calls},
        settle=1.6 * REPLICATION_INTERVALS * FAST.heartbeat,
        latency=(FAST.heartbeat / 8, FAST.heartbeat / 4),
    )


def _append_entries(term: int, commit: int, log: Sequence[Entry], previous: int, end: int) -> AppendEntries:
    previous_term = log[previous - 1].term if previous else 0
    return AppendEntries(term, commit, previous, previous_term, list(log[previous:end]))


def snapshot_over_divergent_log(random: Random) -> LabSystem:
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
    return LabSystem(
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


# Smaller terms and shorter logs for a failing trial. All messages of a script change together, so it stays legal.


def smaller_values(trial: Trial) -> Iterator[Trial]:
    """Yield trials with shorter logs and with smaller terms."""
    requests = requests_of(trial)
    appends = [request for request in requests if isinstance(request, AppendEntries)]
    votes = [request for request in requests if isinstance(request, RequestVote)]
    lengths = [message.prev_log_index + len(message.entries) for message in appends]
    lengths += [vote.last_log_index for vote in votes]
    longest = max(lengths, default=0)
    for removed in _removal_counts(longest):
        yield with_requests(trial, partial(_up_to_index, longest - removed))
        yield from _without_first_entries(trial, appends, removed)
    if appends or votes:
        yield _with_consecutive_terms(trial, appends, votes)
    yield from with_smaller_field(trial, Campaign, "entries", (0, 1, 2))


def _removal_counts(length: int) -> list[int]:
    """Return the numbers of entries to try removing from logs of up to this length, largest first."""
    if length == 0:
        return []
    counts = {length, length // 2, length // 4, 1} - {0}
    return sorted(counts, reverse=True)


def _with_consecutive_terms(trial: Trial, appends: list[AppendEntries], votes: list[RequestVote]) -> Trial:
    """Number the terms 1, 2, 3 and so on, which keeps the result of every comparison."""
    terms = {0}
    for vote in votes:
        terms |= {vote.term, vote.last_log_term}
    for message in appends:
        terms |= {message.term, message.prev_log_term, *(entry.term for entry in message.entries)}
    rank = {term: number for number, term in enumerate(sorted(terms))}

    def renumbered(request: Any) -> Any:
        if isinstance(request, RequestVote):
            return replace(request, term=rank[request.term], last_log_term=rank[request.last_log_term])
        if isinstance(request, AppendEntries):
            entries = [replace(entry, term=rank[entry.term]) for entry in request.entries]
            return replace(request, term=rank[request.term], prev_log_term=rank[request.prev_log_term], entries=entries)
        return request

    return with_requests(trial, renumbered)


def _up_to_index(length: int, request: Any) -> Any:
    """Cut every log off after this many entries. A message that begins later is lost."""
    if isinstance(request, RequestVote):
        return replace(
            request,
            last_log_index=min(request.last_log_index, length),
            last_log_term=request.last_log_term if length else 0,
        )
    if isinstance(request, AppendEntries):
        if request.prev_log_index > length:
            return None
        entries = request.entries[: length - request.prev_log_index]
        return replace(request, leader_commit=min(request.leader_commit, length), entries=entries)
    return request


def _without_first_entries(trial: Trial, appends: list[AppendEntries], count: int) -> Iterator[Trial]:
    """Remove the first entries of every log, together with the retries of their requests."""
    removed: list[Request | None] = []
    kept: list[Request | None] = []
    for message in appends:
        for index, entry in enumerate(message.entries, start=message.prev_log_index + 1):
            if index <= count:
                removed.append(entry.request)
            else:
                kept.append(entry.request)

    def shifted(request: Any) -> Any:
        if isinstance(request, RequestVote):
            index = max(0, request.last_log_index - count)
            last_term = request.last_log_term if index else 0
            return replace(request, last_log_index=index, last_log_term=last_term)
        if isinstance(request, AppendEntries):
            previous = max(0, request.prev_log_index - count)
            entries = request.entries[max(0, count - request.prev_log_index) :]
            commit = max(0, request.leader_commit - count)
            previous_term = request.prev_log_term if previous else 0
            return AppendEntries(request.term, commit, previous, previous_term, entries)
        if request in removed and request not in kept:
            return None
        return request

    # A client's old request must not first appear after its successor, which is possible only as a duplicate.
    requests = [request for request in kept if request is not None]
    for old in requests:
        has_successor = any(new.client == old.client and new.number > old.number for new in requests)
        if old in removed and has_successor:
            return
    yield with_requests(trial, shifted)
