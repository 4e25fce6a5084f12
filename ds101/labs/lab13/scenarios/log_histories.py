"""Systems in which a client sends n1 the messages of a random but legal sequence of leaders and candidates."""

from __future__ import annotations

from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, Request
from ds101.labs.lab13.harness.follower_model import FollowerModel, common_length
from ds101.labs.lab13.harness.nodes import NO_COMPACTION, Timing
from ds101.labs.lab13.harness.peers import STUDENT, await_leader
from ds101.labs.lab13.scenarios.systems import AUDITOR, REPLICATION_INTERVALS, draw_keys, draw_value
from ds101.trials import System
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import CRASH, CRASH_LOOP
from ds101.trials.scales import log_int, repeating_values
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall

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


def _scripted(script: _Script, roles: tuple[str, ...], most_entries: int) -> System:
    """Deliver a script while n1 crashes, followed by messages that reveal the log of n1 without changing it."""
    heartbeats = [script.message(index, index, 0) for index in range(len(script.log) + 1)]
    probes: list[AppendEntries | RequestVote] = []
    probes += script.random.sample(heartbeats, min(3, len(heartbeats)))
    log = script.follower.log
    for candidate_log in (log[:-1], log, log):
        probes.append(RequestVote(script.term + 1, len(candidate_log), max(candidate_log, default=0)))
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


def _with_spread_terms(message: AppendEntries | RequestVote) -> AppendEntries | RequestVote:
    """Multiply every term in a message by `TERM_SPREAD`."""
    term = TERM_SPREAD * message.term
    if isinstance(message, RequestVote):
        return RequestVote(term, message.last_log_index, TERM_SPREAD * message.last_log_term)
    entries = [Entry(TERM_SPREAD * entry.term, entry.request) for entry in message.entries]
    previous_term = TERM_SPREAD * message.prev_log_term
    return AppendEntries(term, message.leader_commit, message.prev_log_index, previous_term, entries)


def leaderless_voter(random: Random) -> System:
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
    return System(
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


def takeover(random: Random, compacts: bool = False, replies: bool = True, repeats: bool = False) -> System:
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
