"""Systems that aim at situations which random faults reach only with some seeds."""

from itertools import count
from random import Random

from ds101.history import Call
from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, InstallSnapshot, Reply, Request
from ds101.labs.lab13.harness import ELECTION_WAIT, FAST, SLOW, STUDENT, SendSnapshot, SetReachable, await_leader
from ds101.labs.lab13.scenarios.log_histories import DONOR, DONOR_ISOLATION, LAST_TERM, RELAY, SPACING, TERM_SPREAD
from ds101.labs.lab_system import LabSystem
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.system import node_names
from ds101.trials.workload import RetriedCall, TimedCall
from ds101.units import Seconds

EFFECTS = (1, 1, 1, 2, 2, 3, 4)  # How many assignments and sends of a handler complete before its node crashes.
SECOND_CRASH_CHANCE = 0.5  # A node crashes again soon after its restart.
LATE_RIVAL_CHANCE = 0.3  # The rivals ask only when leader stickiness can no longer hide a forgotten vote.
INTERRUPTION_CHANCE = 0.8  # Otherwise, the node installs the snapshot without a crash.


def _add_crash(events: list[FaultEvent], at: Seconds, outage: Seconds, *point: str | int) -> None:
    """Crash and restart n1. If `point` is a message type and a number of effects, the crash is inside that handler."""
    verb = "crash during" if point else "crash"
    events += begin_and_end(round(at, 6), round(at + outage, 6), verb, STUDENT, *point, number=len(events))


def interrupted_term_changes(random: Random) -> LabSystem:
    """Rounds in which a follower votes, crashes while it adopts the next term, and hears from rivals of both terms.

    The follower may start elections between the rounds, so it is cut off from its peers and the terms are far apart.
    """
    silence = 1.2 * SLOW.max_timeout  # This outlasts leader stickiness.
    calls: list[Call] = []
    events = [FaultEvent(0.0, "partition", ((STUDENT,), ("n2", "n3")))]

    def send(message: AppendEntries | RequestVote, at: Seconds) -> None:
        calls.append(TimedCall(STUDENT, message, SPACING, at=round(at, 6)))

    send(AppendEntries(1, 0, 0, 0, [Entry(1, Request("ada", 1, "x", "a"))]), 0.0)
    _add_crash(events, 2 * SPACING, SPACING)
    at = 0.0
    for number in range(1, 5):
        term = number * TERM_SPREAD
        at += silence
        send(RequestVote(term, 1, 1), at)
        eligible = RequestVote(term + 1, 1, 1)
        outdated = RequestVote(term + 1, 0, 0)
        heartbeat = AppendEntries(term + 1, 0, 1, 1, [])
        message: AppendEntries | RequestVote = random.choice((eligible, outdated, heartbeat))
        _add_crash(events, at + SPACING, 3 * SPACING, type(message).__name__, random.choice(EFFECTS))
        send(message, at + 2 * SPACING)
        if random.random() < SECOND_CRASH_CHANCE:
            _add_crash(events, at + 5 * SPACING, SPACING)
        at += silence if random.random() < LATE_RIVAL_CHANCE else 7 * SPACING
        send(RequestVote(term, 1, 1), at)
        send(eligible, at)
    return LabSystem(
        nodes=node_names(3),
        unit=2 * SPACING,
        settings=SLOW.settings(roles=("student", "supporter", "supporter"), scripted=True),
        fixed_workload={"c1": calls},
        fixed_faults=events,
    )


def even_split(random: Random) -> LabSystem:
    """A node that reaches exactly half of an even cluster, first with its vote requests and then with its entries."""
    names = node_names(random.choice((4, 4, 6)))
    peers = names[1:]
    far_half = sorted(random.sample(peers, len(names) // 2))
    near_half = [name for name in names if name not in far_half]
    healed_at = 2 * FAST.max_timeout
    timeout = FAST.heartbeat / 2
    calls = [await_leader(peers[0], FAST.max_timeout, after=healed_at)]
    calls += [Call(peer, SetReachable(False), timeout) for peer in far_half]
    for client in ("ada", "bob", "eve")[: random.randint(1, 3)]:
        calls.append(Call(STUDENT, Request(client, 1, "x", random.choice((client, None))), timeout))
    return LabSystem(
        nodes=names,
        unit=FAST.heartbeat,
        settings=FAST.settings(roles=("student", *["rival"] * len(peers))),
        fixed_workload={"c1": calls},
        fixed_faults=list(begin_and_end(0.0, healed_at, "partition", near_half, far_half)),
        settle=3 * FAST.heartbeat,
    )


def interrupted_installation(random: Random) -> LabSystem:
    """A node that falls behind, crashes while it installs a snapshot, and then takes over before anything is written.

    n3 has long timeouts, so n2 usually leads first and n1 succeeds it. Nothing depends on that except finding the bug.
    """
    unit = FAST.max_timeout
    clients = (f"c{number}" for number in count(1))  # Each makes only one request, so it may repeat that at any time.

    def writes(keys: str) -> list[Request]:
        return [Request(client, 1, key, client) for key, client in zip(keys, clients, strict=False)]

    def reads(keys: str) -> list[Request]:
        return [Request(next(clients), 1, key) for key in keys]

    def calls(requests: list[Request], at: Seconds) -> list[Call]:
        replies = (Reply.__name__,)
        return [RetriedCall("n2", request, unit, at=at, replies=replies, deadline=10 * unit) for request in requests]

    overwritten, *others = writes("xxy")
    # Further writes push these into the snapshot, even in a design that keeps a tail of applied entries.
    missed = [overwritten, *others, *writes("z" * random.randint(2, 8))]
    final = [*reads("yz"), overwritten, *reads("x")]

    events: list[FaultEvent] = []
    _add_crash(events, 0.0, 4 * unit)
    if random.random() < INTERRUPTION_CHANCE:
        _add_crash(events, 4 * unit, unit / 2, InstallSnapshot.__name__, random.choice(EFFECTS))
    if random.random() < SECOND_CRASH_CHANCE:
        _add_crash(events, random.uniform(4.55, 5.5) * unit, SPACING)
    events.append(FaultEvent(6 * unit, "crash", ("n2",), len(events)))
    # With leader stickiness, n3 would otherwise refuse n1 until it campaigns itself.
    events += begin_and_end(6 * unit, 6 * unit + SPACING, "crash", "n3", number=len(events))
    return LabSystem(
        nodes=node_names(3),
        unit=FAST.heartbeat,
        settings=FAST.settings(random.choice((1, 1, 2)), roles=("student", "student", "patient")),
        fixed_workload={"c1": [*calls(missed, unit), *calls(final, 7 * unit)]},
        fixed_faults=events,
    )


def snapshot_inside_log(random: Random) -> LabSystem:
    """A follower that crashes while it installs a snapshot, after it has acknowledged entries beyond that snapshot.

    As in `snapshot_over_divergent_log`, a second node of the student's leads just to provide the snapshot.
    """
    committed = random.randint(3, 8)
    length = committed + random.randint(1, 4)
    log = [Entry(1, Request(f"c{index}", 1, "x", str(index))) for index in range(length)]
    ready_at = round(ELECTION_WAIT * FAST.max_timeout + 10 * FAST.heartbeat, 6)
    events = [DONOR_ISOLATION]
    _add_crash(events, ready_at, 2 * SPACING, InstallSnapshot.__name__, random.choice(EFFECTS))
    if random.random() < SECOND_CRASH_CHANCE:
        _add_crash(events, ready_at + 3 * SPACING, SPACING)
    calls = [
        Call(DONOR, AppendEntries(1, committed, 0, 0, log[:committed]), SPACING),
        Call(STUDENT, AppendEntries(LAST_TERM, 0, 0, 0, log), SPACING),
        TimedCall(RELAY, SendSnapshot(LAST_TERM), SPACING, at=ready_at),
        Call(STUDENT, AppendEntries(LAST_TERM, committed, length, 1, []), SPACING, after=5 * SPACING),
    ]
    return LabSystem(
        nodes=node_names(3),
        unit=2 * SPACING,
        settings=FAST.settings(1, roles=("passive", "student", "relay")),
        fixed_workload={"script": calls},
        fixed_faults=events,
    )
