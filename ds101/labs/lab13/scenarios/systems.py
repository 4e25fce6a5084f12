"""The operations, value domains and permitted faults for a leader among test peers and for a whole cluster."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random

from ds101.history import Call
from ds101.labs.lab13.given import OLDER, Request
from ds101.labs.lab13.harness.forced_election import ExpireElectionTimer
from ds101.labs.lab13.harness.nodes import FAST, FASTEST, NO_COMPACTION, SLOW, Timing
from ds101.labs.lab13.harness.peers import STUDENT, Campaign, Replicate, SetReachable
from ds101.labs.numbered_requests import AGAIN, NEXT
from ds101.labs.stages.student_nodes import Measure
from ds101.trials import System, Trial, Turn
from ds101.trials import fault_types as faults
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.trials.fault_types import FaultType, Window
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.world.faults import ANY, ANY_NODE

AUDITOR = "late"  # The client that makes the final requests. Earlier replay lines contain this name.
INSPECTOR = "inspector"  # The client that reads the store of each node, in trials without an auditor.
RECOVERY_TIMEOUTS = 20  # A cluster must be available this many maximum election timeouts after the last fault.
REPLICATION_INTERVALS = 30  # A leader must make progress within this many heartbeat intervals.
FEW_REQUESTS, MANY_REQUESTS = 200, 2000
MEASURED_REQUESTS = 100  # This spans several compactions, so that the measurements include a peak.
WHOLE_LOG = 1000


def draw_keys(random: Random) -> list[str]:
    """Draw a few similar keys. None is empty, because a solution may use that key for its no-op entries."""
    return [key or "x" for key in similar_strings(random, max_count=3)]


def draw_value(random: Random, unique: str) -> str:
    """Return the unique value, or occasionally one that is easy to mistake for a missing value."""
    return unique if random.random() < 0.85 else random.choice(("", "", "None"))


def _latency(random: Random, timing: Timing) -> tuple[float, float]:
    return timing.heartbeat / 40, timing.heartbeat / random.choice((4, 12))


def leader(random: Random, checks_deadline: bool = True) -> System:
    """A leader whose followers miss entries, depose it, overwrite its log and elect it again."""
    names, timing = node_names(random.choice((3, 3, 4, 5, 5, 5, 5, 6))), random.choice((FASTEST, FAST, SLOW))
    peers, (low, high, heartbeat) = names[1:], timing

    def reach(count: int) -> list[Call]:
        reachable = random.sample(peers, count)
        return [Call(peer, SetReachable(peer in reachable)) for peer in peers]

    def write(turn: Turn) -> list[Call]:
        clients = [f"c{turn.number}-{random.randrange(10**6)}" for _ in range(random.choice((1, 2, 3, 4)))]
        return [Call(STUDENT, Request(client, 1, "x", random.choice((client, client, None)))) for client in clients]

    def depose(_: Turn) -> list[Call]:
        rival = random.choice(peers)
        commands = [Replicate(peer, WHOLE_LOG, WHOLE_LOG) for peer in peers if peer != rival and random.random() < 0.2]
        commands += [Replicate(STUDENT, random.choice((0, 2)), random.choice((0, 1)))] * random.choice((0, 0, 1, 3))
        commands += [Replicate(STUDENT, WHOLE_LOG, WHOLE_LOG)] * (random.random() < 0.8)
        calls = [Call(rival, Campaign(random.choice((0, 1, 1, 1, 2, 5)), random.random() < 0.5), after=heartbeat)]
        calls += [Call(rival, command, after=random.uniform(0.2, 0.7) * low) for command in commands]
        return [*calls, Call(STUDENT, Request(f"c{random.randrange(10**9)}", 1, "x"), after=random.uniform(0, high))]

    def term(turn: Turn) -> list[Call]:
        """Let some followers receive new entries. The largest minority is the hardest case for the commit rule."""
        first, *rest = reach(random.choice((len(names) // 2 - 1, len(names) // 2 - 1, random.randint(0, len(peers)))))
        return [replace(first, after=high / 2), *rest, *write(turn), *depose(turn)]

    final = [*reach(random.randint(len(names) // 2, len(peers)))]
    final += [Call(STUDENT, Request(AUDITOR, 1, "x"), after=2 * high)] * (random.random() < 0.7)
    final += [Call(peers[0], SetReachable(True), after=1.6 * REPLICATION_INTERVALS * heartbeat)]
    return System(
        nodes=names,
        unit=high,
        settings=timing.settings(roles=("student", *["rival"] * len(peers))),
        operations=[lambda turn: [*term(turn), *term(turn)], write, depose],
        timeout=heartbeat / 2,
        max_clients=2,
        max_operations=8,
        faults=(faults.CRASH.among(STUDENT), faults.PAUSE, *faults.PARTITIONS, *faults.UNRELIABLE_LINKS),
        max_faults=3,
        max_outage=20,
        crashable=[STUDENT],
        warm_up=high,
        settle=heartbeat,
        audit={AUDITOR: [replace(call, timeout=heartbeat) for call in final]}
        if checks_deadline and random.random() < 0.5
        else {},
        latency=_latency(random, timing),
    )


def _changing_leaders(random: Random, nodes: Sequence[str], window: Window) -> Iterator[FaultEvent]:
    """Isolate several leaders in a row, each for long enough that another one is elected."""
    begin = window.begin
    for number in range(random.randint(2, 4)):
        end = round(begin + random.uniform(1, 3) * window.unit, 6)
        for step in faults.ISOLATE_BUSIEST.draw(random, nodes, Window(begin, end, window.unit)):
            yield replace(step, fault=number)
        begin = round(end + random.uniform(0.1, 1) * window.unit, 6)


def _lagging_node(random: Random, nodes: Sequence[str], window: Window) -> Iterator[FaultEvent]:
    """Let a node fall behind and catch up while old messages arrive again, and then isolate the leader."""
    begin, end, unit = window
    back, deposed = round(end + unit, 6), round(end + random.uniform(1.5, 3) * unit, 6)
    node = random.choice(nodes)
    yield from begin_and_end(begin, back, "partition", [node], [other for other in nodes if other != node], number=0)
    for number, kind in enumerate((faults.STALE_MESSAGES, faults.ISOLATE_BUSIEST), start=1):
        steps = kind.draw(random, nodes, Window((back, deposed)[number - 1], round(deposed + 1.5 * unit, 6), unit))
        yield from (replace(step, fault=number) for step in steps)


def cluster(random: Random, compacts: bool = False, real: bool = False) -> System:
    """A whole cluster, with clients that try each node in turn, retry, and have old requests delivered again."""
    n = 5 if real else random.choices((3, 4, 5, 7), weights=(24, 3, 6, 1))[0]
    names, keys, timing = node_names(n), draw_keys(random), FAST if real else random.choice((FASTEST, FAST, FAST, SLOW))
    unit = timing.max_timeout
    keys += ["p", "q", "r"] * compacts  # With few keys, later writes would repair a damaged snapshot.
    # These clients make only one request, so they may repeat it at any time, up to the very end.
    repeated = [Request(client, 1, keys[0], client) for client in ("old", "older")]

    def everywhere(request: Request, first: str = names[0], timeout: float | None = None) -> list[Call]:
        retry = replace(request, number=AGAIN) if request.number == NEXT else request
        return [Call(first, request, timeout), *(Call(node, retry, timeout) for node in names if node != first)]

    def write(turn: Turn, suffix: str = "") -> list[Call]:
        value = draw_value(random, f"v{turn.number}{suffix}")
        return everywhere(Request(turn.client, NEXT, random.choice(keys), value), turn.node)

    def read(turn: Turn) -> list[Call]:
        return everywhere(Request(turn.client, NEXT, random.choice(keys)), turn.node)

    def repeat(turn: Turn) -> list[Call]:
        request = random.choice((*repeated, Request(turn.client, random.choice((AGAIN, OLDER)), keys[0])))
        return everywhere(request, turn.node)

    def lose_minority(_: Random, __: Sequence[str], window: Window) -> list[FaultEvent]:
        return [FaultEvent(window.end, "crash", (node,), number) for number, node in enumerate(doomed)]

    doomed = random.sample(names, (n - 1) // 2)
    final = [*repeated, *(Request(AUDITOR, NEXT, key) for key in keys)]
    system = System(
        nodes=n,
        unit=unit,
        settings=timing.settings(random.choice((1, 1, 2, 3, 6)) if compacts else NO_COMPACTION),
        operations=[
            lambda turn: [*write(turn), *repeat(turn), *write(turn, "b")] if compacts else write(turn),
            lambda turn: [*write(turn), *read(turn)],
            read,
            repeat,
        ],
        timeout=unit * random.choice((0.2, 0.5, 3)),
        max_clients=5,
        max_operations=24,
        faults=(
            *(*faults.CRASHES, faults.CRASH_BUSIEST, faults.PAUSE, *faults.PARTITIONS, *faults.UNRELIABLE_LINKS),
            *(kind.between((ANY, ANY)) for kind in (faults.LOSS, faults.DUPLICATION)),
            *(FaultType(lose_minority), *[FaultType(_changing_leaders)] * 3),
            *[FaultType(_lagging_node)] * (8 if compacts else 1),
        ),
        max_faults=5,
        max_outage=40,
        crashable=names,
        warm_up=unit,
        settle=unit * (RECOVERY_TIMEOUTS + 1),
        audit={AUDITOR: [call for request in final for call in everywhere(request, timeout=2 * unit)]},
        latency=_latency(random, timing),
    )
    if not real and random.random() < 0.22:
        return system
    if not real:  # Waiting for the deadline is expensive, so most trials instead let several nodes lead and be read.
        calls: list[Call] = []
        for node in random.sample(names, 3):
            requests = [repeated[0], *(Request(INSPECTOR, NEXT, key) for key in keys)]
            first, *rest = (Call(node, request, unit) for request in random.sample(requests, len(requests)))
            calls += [Call(node, ExpireElectionTimer(), unit), replace(first, after=timing.heartbeat), *rest]
        return replace(system, settings={**system.settings, "inspected": True}, settle=unit, audit={INSPECTOR: calls})
    return replace(
        system,
        settings={**system.settings, "real": True},
        timeout=unit / 2,
        max_operations=12,
        faults=(faults.CRASH, faults.PAUSE, faults.PARTITION),
        max_outage=3,
        settle=unit * (4 if compacts else RECOVERY_TIMEOUTS + 2),
    )


def busy_cluster(random: Random) -> System:
    """A compacting cluster in which a client keeps writing while a node catches up and old messages arrive again."""
    system = cluster(random, compacts=True)
    names, unit, lagging = system.names, system.unit, random.choice(system.names)
    others = [node for node in names if node != lagging]
    writes = [
        Call(node, Request("steady", AGAIN if index else NEXT, "x", f"s{number}"), unit, 0 if index else unit / 3)
        for number in range(16)
        for index, node in enumerate(others)
    ]
    outage = begin_and_end(0.0, random.uniform(2, 4) * unit, "partition", [lagging], others)
    redelivery = begin_and_end(0.0, 8 * unit, "stale", lagging, ANY_NODE, ("stale", 1.0), ("loss", 0.02), number=2)
    fixed_faults = [*outage, *redelivery]
    return replace(system, max_operations=4, max_faults=1, fixed_workload={"steady": writes}, fixed_faults=fixed_faults)


def growth_trials(random: Random, _: int) -> Iterator[Trial]:
    """Yield trials in which two clients write, read and retry, and the nodes report their size early and late.

    The first trial is short, because a log that is never compacted makes the second very slow. In it, n3 is down.
    """
    settings = FAST.settings(20, roles=("student", "passive", "passive"), measured=True, inspected=True)
    for total, running in ((2 * FEW_REQUESTS, 2), (MANY_REQUESTS, 3)):
        # Otherwise, a passive node that has just started may refuse to vote for as long as its very long timeout.
        calls = [Call(STUDENT, ExpireElectionTimer(), 0.1), Call(STUDENT, Request("ada", 1, "x"), 0.1, after=1.0)]
        for number in range(2, total + 2):
            client, key = ("ada", "bob")[number % 2], "xy"[number % 2]
            request = Request(client, number, key, f"{number:05}" if number % 5 else None)
            calls += [Call(STUDENT, request, 0.1)] * (2 if number % 10 == 3 else 1)
            if number % 2 and any(0 <= end - number < MEASURED_REQUESTS for end in (FEW_REQUESTS, total)):
                calls += [Call(node, Measure(), 1.0) for node in node_names(running)]
        crashes = FaultSchedule((FaultEvent(0.0, "crash", ("n3",)),) if running == 2 else (), 0.0)
        seed = random.randrange(2**31)
        yield Trial(None, seed, 1.0, {"c1": calls}, latency=(0.001, 0.001), faults=crashes, settings=settings)
