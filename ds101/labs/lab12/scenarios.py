"""The settings, peer behavior and permitted faults of each kind of trial."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import product
from random import Random

from ds101.history import Call
from ds101.labs.lab12.given import LOGS
from ds101.labs.lab12.harness import FAST, GRANT, HEARTBEAT, REFUSAL, REPLY, REQUEST, PeerAction
from ds101.labs.lab_system import LabSystem
from ds101.labs.stages.fault_series import fault_series
from ds101.trials import FullTrials, Trial, Turn
from ds101.trials import fault_types as faults
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.shrinking.reductions import with_smaller_field
from ds101.trials.system import Operation, node_names
from ds101.trials.trial import Settings, TimedCall
from ds101.units import Seconds
from ds101.world.faults import ANY, ANY_NODE

RECOVERY_TIMEOUTS = 30  # A stable leader must exist this many maximum election timeouts after the last fault.
OBSERVED_TIMEOUTS = 4  # The stable leader is observed for at least this many maximum election timeouts.
SETTLE_TIMEOUTS = RECOVERY_TIMEOUTS + OBSERVED_TIMEOUTS + 5  # The last duplicates may arrive long after their fault.
MAX_EQUAL_TIMEOUTS = 20  # Even a solution that rounds its timeouts to a few values does not draw this many equal ones.
CHURN_TIMEOUTS = 20  # A series of faults that follow the leader lasts this many maximum election timeouts.
STARTUP_SLACK = 0.3  # In seconds. The clock of a real cluster starts before its fault schedule does.
LEADER_FAULTS = (faults.ISOLATE_BUSIEST, faults.CRASH_BUSIEST)
ALL_FAULTS = (*faults.CRASHES, faults.PAUSE, *faults.PARTITIONS, *LEADER_FAULTS, *faults.UNRELIABLE_LINKS)
KINDS = {
    "Voter": (REQUEST,),
    "Candidate": (REQUEST, GRANT, REFUSAL),
    "Raft": (HEARTBEAT, REQUEST, GRANT, REFUSAL, REPLY),
}
# A node with an old log has many eligible candidates, and one with a recent log can win.
USUAL_SUBJECTS = {"Voter": ("n3",), "Candidate": ("n1", "n1", "n2"), "Raft": ("n1", "n2")}
OFFSETS = {
    REQUEST: (0, 0, 0, 1, 1, -1),
    HEARTBEAT: (0, 0, 1, -1, -1),
    GRANT: (0, -1, -1, -2),
    REFUSAL: (0, 1, 1, -1),
    REPLY: (0, 1, 1, -1),
}
LARGE_OFFSETS = (2, 6, 95, 300, 70_000, -9, -100)
# The ends of the system model's ranges: the number of nodes, and the minimum and the maximum election timeout.
LIMITS = ((3, 0.03, 0.09), (4, 3.0, 6.0), (5, 0.03, 0.06), (5, 3.0, 9.0))
PERSISTENT_COPIES = 10  # This many copies of a message span more than twice the maximum election timeout.

ANY_SUBJECT_CHANCE = 0.35  # The student's node is chosen from all nodes instead of `USUAL_SUBJECTS`.
PEER_WIN_CHANCE = 0.35  # One of the peers wins a term. This applies only to `Raft`, the part that gets heartbeats.
LARGE_OFFSET_CHANCE = 0.1  # A message's term is far from the highest one so far.
SLOW_VOTES_CHANCE = 0.4  # Every election of `Raft` lasts almost a minimum timeout, so other messages arrive during it.


def _timing(random: Random) -> Settings:
    """Draw the timing. The range is never narrower than a factor of two, which keeps split votes rare."""
    shortest = random.choice((0.03, 0.15, 0.6, 3.0))
    ratio, heartbeats = random.choice(((2, 3), (2, 3), (2, 5), (3, 3)))
    return {
        "ELECTION_TIMEOUT": (shortest, round(ratio * shortest, 6)),
        "HEARTBEAT_INTERVAL": round(shortest / heartbeats, 6),
    }


def _ballots(random: Random, peers: list[str], subject: str, win_chance: float) -> tuple[str, ...]:
    """Draw each peer's vote in one term, subject to the election restriction. Sometimes one of the peers wins."""
    turnout = random.choice((0.0, 0.5, 0.8, 1.0, 1.0))
    votes = {}
    for peer in peers:
        if LOGS[peer] <= LOGS[subject] and random.random() < turnout:
            votes[peer] = subject
        else:
            votes[peer] = peer
    if random.random() < win_chance:
        majority = (len(peers) + 1) // 2 + 1
        voters = {peer: [other for other in peers if other != peer and LOGS[other] <= LOGS[peer]] for peer in peers}
        winner = random.choice([peer for peer in peers if len(voters[peer]) + 1 >= majority])
        votes |= dict.fromkeys([winner, *random.sample(voters[winner], majority - 1)], winner)
    return tuple(votes.values())


def _crash_in_handler(random: Random, nodes: Sequence[str], window: faults.Window) -> Iterator[FaultEvent]:
    """Crash a node partway through its next handler. Unlike the crash search, this also reaches late states."""
    return begin_and_end(window.begin, window.end, "crash during", nodes[0], ANY, random.choice((1, 1, 2)))


@dataclass(frozen=True)
class _PeerBehavior:
    """The operations of the directed peers in one trial.

    Attributes:
        random: The source of randomness.
        part: The name of the student's part.
        triggers: The possible values of `PeerAction.trigger`.
        repeat_chance: The probability that a message is sent `PERSISTENT_COPIES` times.
        contest_chance: The probability that the candidates of a message's term then request votes.
    """

    random: Random
    part: str
    triggers: tuple[str, ...]
    repeat_chance: float
    contest_chance: float

    @classmethod
    def draw(cls, random: Random, part: str) -> _PeerBehavior:
        repeat_chance = random.choice((0.0, 0.1, 0.5))
        contest_chance = random.choice((0.1, 0.8))
        # Frequent messages keep a node a follower, so in many trials the actions wait until it has another role.
        triggers = random.choice((("",), ("", REQUEST), (REQUEST,), (REQUEST, HEARTBEAT), (HEARTBEAT,)))
        if part == "Voter":
            return cls(random, part, triggers=("",), repeat_chance=0.0, contest_chance=0.5)
        return cls(random, part, triggers, repeat_chance, contest_chance)

    def operations(self) -> list[Operation]:
        singles: list[Operation] = [partial(self._single, kind) for kind in KINDS[self.part]]
        if self.part == "Voter":
            return [self._new_term, self._new_term, self._recent_terms, *singles]
        if "" in self.triggers:
            return [*singles, self._new_term, self._recent_terms]
        return singles

    def _action(self, kind: str, offset: int, trigger: str = "") -> PeerAction:
        random = self.random
        is_stale_heartbeat = kind == HEARTBEAT and offset < 0  # A former leader that is cut off keeps sending these.
        copies = PERSISTENT_COPIES if is_stale_heartbeat or random.random() < self.repeat_chance else 1
        rival_copies = 0
        if random.random() < self.contest_chance:
            rival_copies = 1 if self.part == "Voter" else random.choice((1, 4))
        return PeerAction(kind, offset, trigger, _any_sender(random), copies, rival_copies)

    def _single(self, kind: str, _: Turn) -> PeerAction:
        offsets = LARGE_OFFSETS if self.random.random() < LARGE_OFFSET_CHANCE else OFFSETS[kind]
        return self._action(kind, self.random.choice(offsets), self.random.choice(self.triggers))

    def _recent_terms(self, _: Turn) -> list[PeerAction]:
        return [self._action(REQUEST, offset) for offset in (-1, 0)]

    def _new_term(self, _: Turn) -> PeerAction:
        """Send a lone request. If the node crashes while handling it, stale requests can arrive next."""
        # Python shares its objects for integers up to 1,024 (256 in Python 3.14), which hides a comparison with `is`.
        offset = self.random.choice((1, 1, 1, 6, 95, 1_100))
        return _once(self.random, REQUEST, offset)


def _any_sender(random: Random) -> int:
    return random.randrange(12)  # This is divisible by every number of peers from 1 to 4.


def _once(random: Random, kind: str, offset: int, rival_copies: int = 0) -> PeerAction:
    return PeerAction(kind, offset, "", _any_sender(random), copies=1, rival_copies=rival_copies)


def _scripted(settings: Settings, calls: Sequence[Call], events: Sequence[FaultEvent], settle: Seconds) -> LabSystem:
    """Return one node among directed peers, with only these actions and faults."""
    shortest, _ = settings["ELECTION_TIMEOUT"]
    return LabSystem(
        nodes=node_names(len(settings["BALLOTS"][0]) + 1),
        unit=shortest,
        settings={"PART": "Raft", **settings},
        fixed_workload={"ada": calls},
        fixed_faults=events,
        settle=settle,
        latency=(shortest / 200, shortest / 60),
    )


def _final_requests(random: Random, director: str, timeout: Seconds) -> list[Call]:
    """Let all rivals request a voter's vote again in the last two terms, and then in a new one."""
    actions = [_once(random, REQUEST, offset, rival_copies=1) for offset in (-1, 0, 1, 0)]
    return [Call(director, action, timeout, after=timeout / 5) for action in actions]


def one_node(part: str, random: Random) -> LabSystem:
    """One of the student's parts among directed peers. Only that node and its links have faults."""
    is_voter = part == "Voter"
    names = node_names(random.choice((3, 3, 4, 5, 5)))
    subjects = names if random.random() < ANY_SUBJECT_CHANCE else USUAL_SUBJECTS[part]
    subject = random.choice(subjects)
    peers = [name for name in names if name != subject]
    timing = _timing(random)
    shortest, longest = timing["ELECTION_TIMEOUT"]

    final_timeouts: float = 7
    if is_voter:
        ballots = [tuple(peers)]
        final_timeouts = 0.1
    else:
        win_chance = PEER_WIN_CHANCE if part == "Raft" else 0.0
        ballots = [_ballots(random, peers, subject, win_chance) for _ in range(5)]
    if part == "Raft" and subject == "n3":
        # n3 can never win, so a long wait shows how a node behaves after many failed elections.
        final_timeouts = random.choice((7, 30, 120))

    behavior = _PeerBehavior.draw(random, part)
    audit = _final_requests(random, peers[0], shortest)
    late_share = random.choice((0.1, 0.4, 0.8))
    on_node = [kind.among(subject) for kind in (faults.CRASH, faults.CRASH_LOOP, faults.PAUSE)]
    on_links = [kind.between((subject, ANY_NODE)) for kind in faults.UNRELIABLE_LINKS]
    handler_crash_weight = 12 if is_voter else 3
    in_handler = [faults.FaultType(_crash_in_handler).among(subject)] * handler_crash_weight
    return LabSystem(
        nodes=names,
        unit=shortest,
        settings={**timing, "PART": part, "SUBJECT": subject, "BALLOTS": ballots, "LATE_SHARE": late_share},
        operations=behavior.operations(),
        servers=peers[:1],
        max_clients=1 if is_voter else 6,
        max_operations=12 if is_voter else 20,
        faults=[*on_node, *in_handler, *on_links],
        max_faults=6,
        max_outage=3,
        crashable=[subject],
        settle=final_timeouts * longest,
        audit={"audit": audit} if is_voter else {},
        latency=(shortest / 200, shortest / 60),
    )


def _stale_messages_in_elections(random: Random, _: Turn) -> list[PeerAction]:
    """Let a message of an earlier term arrive during each of the node's next elections, which must not disturb them."""
    kinds = random.choices((HEARTBEAT, HEARTBEAT, REQUEST, REFUSAL), k=2)
    return [PeerAction(kind, -1, REQUEST, _any_sender(random), copies=1, rival_copies=0) for kind in kinds]


def whole_node(random: Random) -> LabSystem:
    """`Raft` among directed peers, with two situations that are too brief for random times to hit them.

    An election may last long. The node may also restart instantly, after which the candidates of its term ask for its
    vote, before it has had time to move to another term.
    """
    system = one_node("Raft", random)
    subject, (director,) = system.settings["SUBJECT"], system.servers
    shortest, longest = system.settings["ELECTION_TIMEOUT"]
    calls: list[Call] = []
    crashes: list[FaultEvent] = []
    at = 0.0
    for number in range(random.randint(0, 2)):
        at = round(at + random.uniform(1, 2) * longest, 6)
        crashes += begin_and_end(at, round(at + shortest / 100, 6), "crash", subject, number=number)
        calls.append(TimedCall(director, _once(random, REQUEST, 0, rival_copies=1), shortest, at=at))
    vote_delay = 0.0
    operations = list(system.operations)
    if random.random() < SLOW_VOTES_CHANCE:
        vote_delay = round(0.85 * shortest, 6)
        operations.insert(0, partial(_stale_messages_in_elections, random))
    return replace(
        system,
        settings={**system.settings, "VOTE_DELAY": vote_delay},
        operations=operations,
        fixed_workload={"audit": calls} if calls else {},
        fixed_faults=crashes,
    )


def restarts_in_new_terms(random: Random) -> LabSystem:
    """Rounds in which `Raft` learns a higher term from one message, crashes, and then starts an election.

    In random trials, a vote or an election almost always stores the term before the next crash, which hides a handler
    that does not store it.
    """
    system = one_node("Raft", random)
    subject, (director,) = system.settings["SUBJECT"], system.servers
    peers = [name for name in system.names if name != subject]
    shortest, longest = system.settings["ELECTION_TIMEOUT"]
    calls: list[Call] = []
    crashes: list[FaultEvent] = []
    for number in range(random.randint(2, 4)):
        begin = round(number * 2 * longest, 6)
        kind = random.choice((HEARTBEAT, HEARTBEAT, REQUEST))
        calls.append(TimedCall(director, _once(random, kind, random.choice((1, 2, 6))), shortest, at=begin))
        crash_at = round(begin + shortest / 2, 6)
        restart_at = round(begin + shortest, 6)
        crashes += begin_and_end(crash_at, restart_at, "crash", subject, number=len(crashes))
    ballots = [_ballots(random, peers, subject, win_chance=1.0)]
    return _scripted({**system.settings, "BALLOTS": ballots}, calls, crashes, settle=3 * longest)


def interrupted_term_changes(random: Random) -> LabSystem:
    """Rounds in which `Raft` votes, crashes while it adopts a higher term, and then hears from a rival of the old one.

    The higher term arrives in any type of message, because each handler may store it in its own way.
    """
    subject, director = "n2", "n1"
    # n1 and n4 are eligible candidates in every term. The other two peers elect either the subject or n1.
    ballots = [("n1", winner, "n4", winner) for winner in (subject, subject, "n1")]
    handlers = {REQUEST: "RequestVote", HEARTBEAT: "Heartbeat", REFUSAL: "Vote", REPLY: "HeartbeatReply"}
    shortest, longest = FAST["ELECTION_TIMEOUT"]
    spacing = shortest / 10
    calls: list[Call] = []
    crashes: list[FaultEvent] = []

    def send(kind: str, offset: int, sender: int, at: Seconds) -> None:
        action = PeerAction(kind, offset, "", sender, copies=1, rival_copies=0)
        calls.append(TimedCall(director, action, shortest, at=round(at, 6)))

    for number, kind in enumerate(random.sample(list(handlers), len(handlers)), start=1):
        begin = number * 2 * longest
        candidate = _any_sender(random)
        if random.choice((True, False)):  # Otherwise, the node's latest vote is for itself.
            send(REQUEST, 1, candidate, begin)
        armed_at = round(begin + spacing, 6)
        restart_at = round(begin + 2 * spacing, 6)
        effects = random.choice((1, 1, 2))
        crashes += begin_and_end(armed_at, restart_at, "crash during", subject, handlers[kind], effects, number=number)
        send(kind, 1, _any_sender(random), armed_at)
        send(REQUEST, -1, candidate + 1, restart_at)
    return _scripted({**FAST, "SUBJECT": subject, "BALLOTS": ballots}, calls, crashes, settle=spacing)


def busy_leader(random: Random) -> LabSystem:
    """`Raft` wins its second election, and then receives copies of one message after another.

    They arrive more than once per heartbeat interval. None has a higher term, so none may hold up the heartbeats.
    """
    subject, *peers = node_names(random.choice((3, 4, 5)))  # n1 has the best log, so every peer may vote for it.
    rival = random.choice(peers)
    won = tuple(rival if peer == rival else subject for peer in peers)
    lost = _ballots(random, peers, subject, win_chance=1.0)
    timing = _timing(random)
    shortest, longest = timing["ELECTION_TIMEOUT"]
    gap = random.uniform(0.4, 0.8) * timing["HEARTBEAT_INTERVAL"]
    messages = [(REQUEST, 0), (REQUEST, -1), (HEARTBEAT, -1), (GRANT, 0), (REFUSAL, 0), (REPLY, 0)]
    calls: list[Call] = []
    for kind, offset in random.sample(messages, len(messages)):
        for _ in range(round(1.5 * shortest / gap)):
            at = round(3 * longest + len(calls) * gap, 6)
            calls.append(TimedCall(peers[0], _once(random, kind, offset), shortest, at=at))
    ballots = [won, lost]  # The first term is odd.
    return _scripted({**timing, "SUBJECT": subject, "BALLOTS": ballots}, calls, (), settle=longest)


def rival_in_large_terms(part: str, kind: str, n: int, timing: Settings, random: Random) -> LabSystem:
    """Rounds in which a rival's message starts an even term. The node then times out, and wins the odd term."""
    rival, subject, *others = _best_logs_first(n)
    ballots = [(rival,) * (n - 1), (rival, *[subject] * len(others))]  # The rival is n1, so its vote comes first.
    shortest, longest = timing["ELECTION_TIMEOUT"]
    calls = []
    for number in range(MAX_EQUAL_TIMEOUTS + 1):  # In the last round, the timer comes due during a pause.
        at = round(1.5 * number * longest, 6)
        calls.append(TimedCall(rival, _once(random, kind, 1 if number else max(LARGE_OFFSETS)), shortest, at=at))
    pause = [*begin_and_end(round(at + shortest / 2, 6), round(at + 1.5 * longest, 6), "pause", subject)]
    return _scripted({**timing, "PART": part, "SUBJECT": subject, "BALLOTS": ballots}, calls, pause, settle=longest)


def _best_logs_first(n: int) -> list[str]:
    return sorted(node_names(n), key=lambda name: LOGS[name], reverse=True)


def smaller_actions(trial: Trial) -> Iterator[Trial]:
    """Yield trials in which the peers skip fewer terms or send fewer copies of a message."""
    yield from with_smaller_field(trial, PeerAction, "offset", (1, -1, *LARGE_OFFSETS))
    yield from with_smaller_field(trial, PeerAction, "copies", (1,))
    yield from with_smaller_field(trial, PeerAction, "rival_copies", (0, 1))


def contested_elections(random: Random) -> LabSystem:
    """A whole cluster whose links are so slow that elections overlap. No stable leader is expected."""
    n = random.choice((3, 4, 5))
    timing = _timing(random)
    shortest, longest = timing["ELECTION_TIMEOUT"]
    return LabSystem(
        nodes=n,
        unit=shortest,
        settings=timing,
        max_operations=0,
        faults=ALL_FAULTS,
        max_faults=8,
        max_outage=8,
        crashable=node_names(n),
        settle=3 * longest,
        latency=(shortest / 20, shortest * random.choice((0.3, 0.7))),
    )


def recovery(random: Random) -> LabSystem:
    """A whole cluster that must elect a stable leader after its faults end, often while a minority stays down."""
    system = contested_elections(random)
    shortest, longest = system.settings["ELECTION_TIMEOUT"]
    # Without the nodes that have the best logs, only one candidate can win, and it needs every remaining vote.
    by_log = _best_logs_first(len(system.names))
    minority = (len(by_log) - 1) // 2
    down = random.choice(([], by_log[:minority], random.sample(by_log, minority)))
    at = round(random.uniform(0, 6) * longest, 6)
    return replace(
        system,
        max_outage=100,
        crashable=(),
        fixed_faults=[FaultEvent(at, "crash", (node,), number) for number, node in enumerate(down)],
        settle=(RECOVERY_TIMEOUTS + OBSERVED_TIMEOUTS + 1) * longest,
        latency=(shortest / 120, shortest / random.choice((12, 40))),
    )


def slow_recovery(is_minority_down: bool, n: int, timing: Settings, random: Random) -> LabSystem:
    """A whole cluster with different clocks, which must recover although its messages are as slow as they may be.

    Before the other faults, one leader after another is cut off. Unlike a crash, that leaves its attributes and timers
    in place. If a minority is down, the same node has to win again each time.
    """
    shortest, longest = timing["ELECTION_TIMEOUT"]
    events = []
    for number, node in enumerate(_best_logs_first(n)):
        # A clock never jumps, so it is set while its node is down.
        crash, restart = begin_and_end(0.0, shortest, "crash", node, number=number)
        events += [crash, FaultEvent(0.0, "skew", (node, ("offset", random.uniform(0, 100) * longest)), number)]
        if not is_minority_down or number >= (n - 1) // 2:
            events.append(restart)
    churn = faults.Window(2 * longest, CHURN_TIMEOUTS * longest, longest)
    events += fault_series(random, [faults.ISOLATE_BUSIEST], node_names(n), churn, length=(1, 2), gap=(1, 3))
    # The restart after a generated crash could revive the minority.
    kinds = (faults.PAUSE, *faults.PARTITIONS, *faults.UNRELIABLE_LINKS) if is_minority_down else ALL_FAULTS
    system = LabSystem(nodes=n, unit=shortest, settings=timing, max_operations=0, faults=kinds, fixed_faults=events)
    latency = (shortest / 40, shortest / 10.1)
    return replace(system, warm_up=churn.end, max_outage=3, settle=SETTLE_TIMEOUTS * longest, latency=latency)


def at_limits(systems: Sequence[Callable[..., LabSystem]], random: Random, size: int) -> Iterator[Trial]:
    """Yield a trial for each system at each of the `LIMITS`."""
    for system, (n, shortest, longest) in product(systems, LIMITS):
        timing = {"ELECTION_TIMEOUT": (shortest, longest), "HEARTBEAT_INTERVAL": shortest / 3}
        yield from FullTrials(partial(system, n, timing))(random, size)


def real_processes(_: Random) -> LabSystem:
    """Five processes that are killed, paused and partitioned for a second or two, and must then recover."""
    shortest, longest = FAST["ELECTION_TIMEOUT"]
    return LabSystem(
        nodes=5,
        unit=shortest,
        settings=FAST,
        max_operations=0,
        faults=(faults.CRASH, faults.CRASH_BUSIEST, faults.PAUSE, faults.PARTITION, faults.LOSS),
        max_outage=6,
        warm_up=longest,
        settle=(RECOVERY_TIMEOUTS + OBSERVED_TIMEOUTS) * longest + STARTUP_SLACK,
    )
