"""Systems in which a client sends n1 the messages of a random but legal sequence of leaders and candidates."""

from __future__ import annotations

from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, Request
from ds101.labs.lab13.harness.follower_model import FollowerModel, common_length
from ds101.labs.lab13.harness.nodes import NO_COMPACTION, Timing
from ds101.labs.lab13.harness.peers import STUDENT
from ds101.labs.lab13.scenarios.systems import AUDITOR, REPLICATION_INTERVALS, draw_keys, draw_value
from ds101.trials import System
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import CRASH, CRASH_LOOP
from ds101.trials.scales import log_int
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall

TIMING = Timing(5.0, 10.0, 1.5)  # The script ends long before n1 can start an election.
SPACING, PROBES_AT = 0.005, 1.0  # In seconds.
CLIENTS = ("c1", "c11", "ada", "bob", "eve")


class _Script:
    """A sequence of leaders, and the messages that reach n1. Some arrive late, twice or never."""

    def __init__(self, random: Random) -> None:
        self.random, self.keys = random, draw_keys(random)
        self.term = self.committed = 0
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
        random, prefix, self.term = self.random, self.log[: self.committed], term
        source = random.choice([log for log in self._logs if log[: self.committed] == prefix])
        self.log = source[: random.choice((len(source), random.randint(self.committed, len(source))))]

    def append(self, count: int) -> None:
        """Let the current leader append this many requests."""
        for _ in range(count):
            self.log.append(Entry(self.term, self._request()))

    def _run_term(self) -> None:
        random = self.random
        while random.random() < 0.45:  # An election fails, and the requests of its candidates mix with the next one's.
            self.term += 1
            for _ in range(random.randint(2, 5)):
                self._request_vote(max(1, self.term - random.choice((0, 1))))
        self.elect(self.term + random.choice((1, 1, 1, 2, 7)))
        known_commit, can_commit = random.choice((0, self.committed, self.committed)), random.random() < 0.6
        for _ in range(random.randint(1, 5)):
            while random.random() < 0.35:
                self._request_vote(self.term)
            self.append(random.choice((0, 1, 1, 2, 3, 5)))
            index = random.randint(self.committed, len(self.log))
            if can_commit and index and self.log[index - 1].term == self.term:
                known_commit = self.committed = index
            shared = common_length(self.follower.log, [entry.term for entry in self.log])
            previous = random.choice((shared, shared, random.randint(0, shared), random.randint(0, len(self.log))))
            end = random.choice((len(self.log), previous, random.randint(previous, len(self.log))))
            self._send(self.message(previous, end, known_commit))
        self._logs.append(self.log)

    def _request(self) -> Request:
        """Return a client's next request if its latest one is committed, and otherwise a duplicate."""
        random, client = self.random, self.random.choice(CLIENTS)
        earlier = self.requests.setdefault(client, [])
        if earlier and random.random() < 0.15:
            return random.choice(earlier)
        if not earlier or any(entry.request == earlier[-1] for entry in self.log[: self.committed]):
            number = earlier[-1].number + random.choice((1, 1, 8)) if earlier else 1
            value = draw_value(random, f"{client}-{number}") if random.random() < 0.8 else None
            earlier.append(Request(client, number, random.choice(self.keys), value))
        return earlier[-1]

    def _request_vote(self, term: int) -> None:
        """Send the request of a candidate whose log often differs only slightly from that of n1."""
        logs = [self.follower.log, tuple(entry.term for entry in self.random.choice(self._logs))]
        log = [entry_term for entry_term in self.random.choice(logs) if entry_term < term]
        length = max(0, len(log) + self.random.choice((0, 0, 0, -1, 1, 9))) if log else 0
        self._send(RequestVote(term, length, max(log[:length], default=0)))

    def _send(self, message: AppendEntries | RequestVote) -> None:
        self._sent.append(message)
        arrivals = [message] if self.random.random() < 0.85 else []
        arrivals += [self.random.choice(self._sent[-8:])] if self.random.random() < 0.3 else []
        for arrival in arrivals:
            self.delivered.append(arrival)
            term, _, log, _ = self.follower
            if 0 < term < arrival.term and self.random.random() < 0.6:  # A crash may have undone the change of term.
                self.delivered.append(RequestVote(term, len(log), max(log, default=0)))
            self.follower = self.follower.in_term(arrival.term)
            if isinstance(arrival, AppendEntries):
                position = arrival.prev_log_index, arrival.prev_log_term
                terms = [entry.term for entry in arrival.entries]
                self.follower, _ = self.follower.append(arrival.term, arrival.leader_commit, *position, terms)


def _scripted(script: _Script, roles: tuple[str, ...], most_entries: int) -> System:
    """Deliver a script while n1 crashes, followed by messages that reveal the log of n1 without changing it."""
    term, log = script.term, script.follower.log
    probes: list[AppendEntries | RequestVote] = [
        script.message(index, index, 0) for index in range(len(script.log) + 1)
    ]
    probes = script.random.sample(probes, min(3, len(probes)))
    probes += [RequestVote(term + 1, len(log[:end]), max(log[:end], default=0)) for end in (-1, None, None)]
    calls = [TimedCall(STUDENT, message, SPACING, at=SPACING * slot) for slot, message in enumerate(script.delivered)]
    calls += [TimedCall(STUDENT, probe, SPACING, at=PROBES_AT) for probe in probes]
    return System(
        nodes=node_names(len(roles)),
        unit=2 * SPACING,
        settings=TIMING.settings(most_entries, roles=roles, scripted=True),
        faults=(CRASH.among(STUDENT), CRASH_LOOP.among(STUDENT)),
        max_faults=2,
        max_outage=1,
        crashable=[STUDENT],
        fixed_workload={"c1": calls},
    )


def follower(random: Random) -> System:
    """A follower on its own."""
    return _scripted(_Script(random), ("student",), NO_COMPACTION)


def leaderless_voter(random: Random) -> System:
    """A follower that has no excuse for refusing a vote, because it cannot believe that a leader is alive.

    Its messages are more than an election timeout apart, and it restarts after each contact with a leader.
    """
    spacing, messages = TIMING.max_timeout + 2, _Script(random).delivered
    crashes = [
        step
        for slot, message in enumerate(messages)
        if isinstance(message, AppendEntries) or random.random() < 0.4
        for step in begin_and_end(spacing * slot + 1, spacing * slot + 1 + SPACING, "crash", STUDENT, number=slot)
    ]
    calls = [TimedCall(STUDENT, message, SPACING, at=spacing * slot) for slot, message in enumerate(messages)]
    return System(
        nodes=node_names(3),
        unit=2 * SPACING,
        settings=TIMING.settings(roles=("student", "supporter", "supporter"), scripted=True),
        crashable=[STUDENT],
        fixed_workload={"c1": calls},
        fixed_faults=crashes,
    )


def takeover(random: Random, compacts: bool = False, replies: bool = True) -> System:
    """A follower that finally becomes the leader, which reveals its commit index and the state of its store."""
    script = _Script(random)
    system = _scripted(
        script, ("student", "supporter", "supporter"), log_int(random, 1, 6) if compacts else NO_COMPACTION
    )
    # A last leader announces a new commit index, and then its earlier messages give n1 the entries that it needs to
    # win. A follower may skip a message that overlaps its snapshot, so one that compacts gets one entry at a time.
    script.elect(script.term + 2)
    script.append(random.randint(0, 2))
    length, commit = len(script.log), random.choice((0, 0, 0, script.committed))
    shared = common_length(script.follower.log, [entry.term for entry in script.log])
    previous = random.choice((shared, random.randint(0, shared)))
    can_commit = script.log and script.log[-1].term == script.term
    messages = [script.message(previous, previous, length)] if can_commit and random.random() < 0.6 else []
    ranges = [(index, index + 1) for index in range(length)] if compacts and length else [(0, length)]
    messages += [script.message(previous, end, commit) for previous, end in ranges]

    def call(request: Request) -> Call:
        is_latest = request.client == AUDITOR or request == script.requests[request.client][-1]
        return Call(STUDENT, request, (REPLICATION_INTERVALS + 1 if is_latest and replies else 0.5) * TIMING.heartbeat)

    clients = random.sample(list(script.requests.values()), min(3, len(script.requests)))
    retries = [random.choice((requests[-1], random.choice(requests))) for requests in clients]
    reads = [Request(AUDITOR, number, key) for number, key in enumerate(2 * script.keys, start=1)]
    split = random.choice((0, len(script.keys)))
    first, *rest = map(call, [*reads[:split], *retries, *reads[split:][: len(script.keys)]])
    update = [Call(STUDENT, message, SPACING) for message in messages]
    return replace(system, audit={AUDITOR: [*update, replace(first, after=TIMING.max_timeout + 1), *rest]})
