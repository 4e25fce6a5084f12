"""The systems and configurations from which the trials of lab13 are generated."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import batched
from random import Random

from ds101.history import Call
from ds101.labs.lab13.given import OLDER, AppendEntries, Entry, Reply, Request
from ds101.labs.lab13.harness import (
    ELECTION_WAIT,
    FAST,
    FASTEST,
    NO_COMPACTION,
    SLOW,
    STUDENT,
    Campaign,
    Replicate,
    SetReachable,
    Timing,
    await_leader,
)
from ds101.labs.lab_system import LabSystem
from ds101.labs.numbered_requests import AGAIN, NEXT
from ds101.labs.stages.analysis.state_size import Measure
from ds101.trials import FullTrials, Service, Trial, Turn
from ds101.trials import fault_types as faults
from ds101.trials.adversary.load_director import on_steady_network
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.trials.fault_types import FaultType, Window
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.trials.workload import RetriedCall, TimedCall
from ds101.units import Seconds
from ds101.world.faults import ANY

# The operations, value domains and permitted faults for a leader among test peers and for a whole cluster.

AUDITOR = "late"  # The client that makes the final requests. Earlier replay lines contain this name.
RECOVERY_TIMEOUTS = 20  # A cluster must be available this many maximum election timeouts after the last fault.
REPLICATION_INTERVALS = 30  # A leader must make progress within this many heartbeat intervals.
FEW_REQUESTS = 200
MANY_REQUESTS = 2000
MEASURED_REQUESTS = 100  # This spans several compactions, so that the measurements include a peak.
WHOLE_LOG = 1000
MAX_NODES = 7
SLOWEST = Timing(5.0, 10.0, 1.5)

UNIQUE_VALUE_CHANCE = 0.85  # Otherwise, a value is easy to mistake for a missing one.
# A leader among test peers:
CONTENDER_CHANCE = 0.4  # One peer competes in every election of n1, and n1 restarts during its first one.
ASK_STUDENT_CHANCE = 0.5  # A rival requests the vote of the student's node.
PEER_OVERWRITE_CHANCE = 0.2  # After its election, the rival sends its whole log to a given peer.
STUDENT_OVERWRITE_CHANCE = 0.8  # It then sends its whole log to the student's node.
LEADER_AUDIT_CHANCE = 0.5  # The trial ends with a wait for the replication deadline.
FINAL_REQUEST_CHANCE = 0.7  # A new request arrives before that wait.
# A whole cluster:
RECOVERY_AUDIT_CHANCE = 0.5  # Waiting for the recovery deadline is expensive, so the other trials have no audit.


def draw_keys(random: Random) -> list[str]:
    """Draw a few similar keys. None is empty, because a solution may use that key for its no-op entries."""
    return [key or "x" for key in similar_strings(random, max_count=3)]


def draw_value(random: Random, unique: str) -> str:
    """Return the unique value, or occasionally one that is easy to mistake for a missing value."""
    if random.random() < UNIQUE_VALUE_CHANCE:
        return unique
    return random.choice(("", "", "None"))


def _latency(random: Random, timing: Timing) -> tuple[float, float]:
    return timing.heartbeat / 40, timing.heartbeat / random.choice((4, 12))


def leader(random: Random, checks_deadline: bool = True, n: int = 0, extreme: Timing | None = None) -> LabSystem:
    """A leader whose followers miss entries, depose it, overwrite its log and elect it again.

    With an `extreme` timing, the trial always ends with a request that a bare majority has to commit.
    """
    names = node_names(n or random.choice((3, 3, 4, 5, 5, 5, 5, 6)))
    peers = names[1:]
    timing = extreme or random.choice((FASTEST, FAST, SLOW))
    low, high, heartbeat = timing

    def reach(count: int) -> list[Call]:
        reachable = random.sample(peers, count)
        return [Call(peer, SetReachable(peer in reachable)) for peer in peers]

    def write(turn: Turn) -> list[Call]:
        count = random.choice((1, 2, 3, 4))
        clients = [f"c{turn.number}-{random.randrange(10**6)}" for _ in range(count)]
        return [Call(STUDENT, Request(client, 1, "x", random.choice((client, client, None)))) for client in clients]

    def depose(_: Turn) -> list[Call]:
        rival = random.choice(peers)
        commands = _replication(random, [peer for peer in peers if peer != rival])
        campaign = Campaign(entries=random.choice((0, 1, 1, 1, 2, 5)), asks_n1=random.random() < ASK_STUDENT_CHANCE)
        calls = [Call(rival, campaign, after=heartbeat)]
        calls += [Call(rival, command, after=random.uniform(0.2, 0.7) * low) for command in commands]
        request = Request(f"c{random.randrange(10**9)}", 1, "x")
        return [*calls, Call(STUDENT, request, after=random.uniform(0, high))]

    def term(turn: Turn) -> list[Call]:
        """Let some followers receive new entries. The largest minority is the hardest case for the commit rule."""
        minority = len(names) // 2 - 1  # This does not count the leader.
        links = reach(random.choice((minority, minority, random.randint(0, len(peers)))))
        return [*links, await_leader(random.choice(peers), high), *write(turn), *depose(turn)]

    final = reach(len(names) // 2 if extreme else random.randint(len(names) // 2, len(peers)))
    if extreme or random.random() < FINAL_REQUEST_CHANCE:
        final += [await_leader(peers[0], high), Call(STUDENT, Request(AUDITOR, 1, "x"), after=heartbeat)]
    final.append(Call(peers[0], SetReachable(True), after=1.6 * REPLICATION_INTERVALS * heartbeat))
    audit = {}
    if extreme or (checks_deadline and random.random() < LEADER_AUDIT_CHANCE):
        audit[AUDITOR] = [replace(call, timeout=call.timeout or heartbeat) for call in final]
    roles = ["student", *["rival"] * len(peers)]
    restart: list[FaultEvent] = []
    if random.random() < CONTENDER_CHANCE:
        roles[-1] = "contender"
        restart += begin_and_end(0.0, round(2.1 * high, 6), "crash before", STUDENT, "Vote")
    return LabSystem(
        nodes=names,
        unit=high,
        settings=timing.settings(roles=tuple(roles)),
        operations=[lambda turn: [*term(turn), *term(turn)], write, depose],
        timeout=heartbeat / 2,
        max_clients=2,
        max_operations=8,
        faults=(faults.CRASH.among(STUDENT), faults.PAUSE, *faults.PARTITIONS, *faults.UNRELIABLE_LINKS),
        max_faults=3,
        max_outage=20,
        crashable=[STUDENT],
        fixed_faults=restart,
        warm_up=high,
        settle=heartbeat,
        audit=audit,
        latency=_latency(random, timing),
    )


def _replication(random: Random, other_peers: Sequence[str]) -> list[Replicate]:
    """Draw the commands with which a new leader sends its log, or only parts of it, to the other nodes."""
    commands = []
    for peer in other_peers:
        if random.random() < PEER_OVERWRITE_CHANCE:
            commands.append(Replicate(peer, WHOLE_LOG, WHOLE_LOG))
    few_entries = Replicate(STUDENT, back=random.choice((0, 2)), count=random.choice((0, 1)))
    copies = random.choice((0, 0, 1, 3))
    commands += [few_entries] * copies
    if random.random() < STUDENT_OVERWRITE_CHANCE:
        commands.append(Replicate(STUDENT, WHOLE_LOG, WHOLE_LOG))
    return commands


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
    back = round(end + unit, 6)
    deposed = round(end + random.uniform(1.5, 3) * unit, 6)
    healed = round(deposed + 1.5 * unit, 6)
    node = random.choice(nodes)
    others = [other for other in nodes if other != node]
    yield from begin_and_end(begin, back, "partition", [node], others, number=0)
    for step in faults.STALE_MESSAGES.draw(random, nodes, Window(back, healed, unit)):
        yield replace(step, fault=1)
    for step in faults.ISOLATE_BUSIEST.draw(random, nodes, Window(deposed, healed, unit)):
        yield replace(step, fault=2)


def _cluster_faults(random: Random, names: Sequence[str], compacts: bool, largest: bool) -> list[FaultType]:
    """Return the permitted faults. Permanent crashes always affect the same minority."""
    minority = (len(names) - 1) // 2
    doomed = names[:minority] if largest else random.sample(names, minority)

    def lose_minority(_: Random, __: Sequence[str], window: Window) -> list[FaultEvent]:
        return [FaultEvent(window.end, "crash", (node,), number) for number, node in enumerate(doomed)]

    if largest:  # Its few trials have all of these, so they end with a bare majority.
        return [FaultType(_changing_leaders), FaultType(_lagging_node), FaultType(lose_minority)]
    kinds = [*faults.CRASHES, faults.CRASH_BUSIEST, faults.PAUSE, *faults.PARTITIONS, *faults.UNRELIABLE_LINKS]
    kinds += [kind.between((ANY, ANY)) for kind in (faults.LOSS, faults.DUPLICATION)]
    kinds.append(FaultType(lose_minority))
    kinds += [FaultType(_changing_leaders)] * 3
    lagging_weight = 8 if compacts else 1
    kinds += [FaultType(_lagging_node)] * lagging_weight
    return kinds


def cluster(random: Random, compacts: bool = False, real: bool = False, largest: bool = False) -> LabSystem:
    """A whole cluster, with clients that try each node in turn, retry, and have old requests delivered again."""
    n = MAX_NODES if largest else 5 if real else random.choices((3, 4, 5, 7), weights=(24, 3, 6, 1))[0]
    names = node_names(n)
    keys = draw_keys(random)
    if compacts:
        keys += ["p", "q", "r"]  # With few keys, later writes would repair a damaged snapshot.
    timing = FASTEST if largest else FAST if real else random.choice((FASTEST, FAST, FAST, SLOW))
    unit = timing.max_timeout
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
        own_request = Request(turn.client, random.choice((AGAIN, OLDER)), keys[0])
        return everywhere(random.choice((*repeated, own_request)), turn.node)

    def repeat_between_writes(turn: Turn) -> list[Call]:
        return [*write(turn), *repeat(turn), *write(turn, "b")]

    fault_types = _cluster_faults(random, names, compacts, largest)
    most_entries = (1 if largest else random.choice((1, 1, 2, 3, 6))) if compacts else NO_COMPACTION
    reads = [Request(AUDITOR, NEXT, key) for key in keys]
    audit = []
    for request in (*repeated, *reads):
        audit += everywhere(request, timeout=2 * unit)
    # In the largest cluster, the last three nodes fall behind at first, and the final majority needs them all.
    lag = begin_and_end(0.0, round(8 * unit, 6), "partition", names[:-3], names[-3:])
    system = LabSystem(
        nodes=n,
        unit=unit,
        settings=timing.settings(most_entries),
        operations=[
            repeat_between_writes if compacts else write,
            lambda turn: [*write(turn), *read(turn)],
            read,
            repeat,
        ],
        timeout=unit * random.choice((0.2, 0.5, 3)),
        max_clients=5,
        max_operations=24,
        faults=fault_types,
        max_faults=5,
        max_outage=4 if largest else 40,
        crashable=names,
        fixed_faults=list(lag) if largest else (),
        warm_up=unit,
        settle=unit * (RECOVERY_TIMEOUTS + 1),
        audit={AUDITOR: audit},
        latency=_latency(random, timing),
    )
    if real:
        return _for_processes(system, compacts)
    if largest or random.random() < RECOVERY_AUDIT_CHANCE:
        return system
    return replace(system, settle=unit, audit={})


def _for_processes(system: LabSystem, compacts: bool) -> LabSystem:
    """Scale a cluster down for real processes."""
    settle_timeouts = 4 if compacts else RECOVERY_TIMEOUTS + 2
    return replace(
        system,
        settings={**system.settings, "real": True},
        timeout=system.unit / 2,
        max_operations=12,
        faults=(faults.CRASH, faults.PAUSE, faults.PARTITION),
        max_outage=3,
        settle=system.unit * settle_timeouts,
    )


# Trials in which two clients write, read and retry, and the nodes report their size early and late.

ONLY_N1_CAN_WIN = FaultEvent(0.0, "partition", (("n2",), ("n3",)))  # It also starts with the best log.
GROWTH_LATENCY = (0.001, 0.001)


def growth_trials(random: Random, _: int) -> Iterator[Trial]:
    """Yield a short trial in which n3 is down, and a long one in which the leader keeps changing.

    The short one comes first, because a log that is never compacted makes the long one very slow.
    """
    calls = _growth_calls(2 * FEW_REQUESTS, node_names(2))
    yield _with_stable_leader(random.randrange(2**31), calls, FaultEvent(0.0, "crash", ("n3",)))
    yield _with_changing_leader(random)


def lost_follower_trials(random: Random, _: int) -> Iterator[Trial]:
    """Yield a short and a long trial with a follower that acknowledges the first entry and then crashes permanently."""
    lost, survivor = random.sample(("n2", "n3"), 2)
    crash_at = round(3 * FAST.max_timeout, 6)  # By now, n1 is the leader.
    crash = FaultEvent(crash_at, "crash", (lost,), 1)
    for total in (2 * FEW_REQUESTS, MANY_REQUESTS):
        calls = _growth_calls(total, (STUDENT, survivor))
        # A leader may keep entries for a silent follower for a while, so it gets as much time as in the long trial.
        calls[1] = replace(calls[1], after=12.0)
        yield _with_stable_leader(random.randrange(2**31), calls, ONLY_N1_CAN_WIN, crash)


def returning_follower_trials(random: Random, _: int) -> Iterator[Trial]:
    """Yield a short trial with a follower that misses some compactions, and that no client ever calls.

    It returns before the first measurement, so whatever it keeps of a snapshot is part of its early size too.
    """
    absent = random.choice(("n2", "n3"))
    crash_at = round(3 * FAST.max_timeout, 6)
    restart_at = round(2 * RECOVERY_TIMEOUTS * FAST.max_timeout, 6)
    outage = begin_and_end(crash_at, restart_at, "crash", absent, number=1)
    seed = random.randrange(2**31)
    calls = _growth_calls(2 * FEW_REQUESTS, node_names(3))
    missed = random.randint(45, 75)  # The client makes this many calls, and then waits for the follower to catch up.
    resume_at = round(restart_at + REPLICATION_INTERVALS * FAST.heartbeat, 6)
    calls[missed] = TimedCall(STUDENT, calls[missed].request, calls[missed].timeout, at=resume_at)
    yield _with_stable_leader(seed, calls, ONLY_N1_CAN_WIN, *outage)


def _with_stable_leader(seed: int, calls: Sequence[Call], *events: FaultEvent) -> Trial:
    return Trial(
        n=None,
        seed=seed,
        workload={"c1": calls},
        latency=GROWTH_LATENCY,
        faults=FaultSchedule(events, events[-1].at),
        settings=FAST.settings(20, roles=("student", "patient", "patient"), measured=True),
    )


def _growth_request(number: int) -> Request:
    client, key = ("bob", "y") if number % 2 else ("ada", "x")
    is_read = number % 5 == 0
    return Request(client, number, key, None if is_read else f"{number:05}")


def _growth_calls(total: int, running: Sequence[str]) -> list[Call]:
    """Return `total` requests, with measurements of the running nodes shortly before `FEW_REQUESTS` and `total`."""
    first = Request("ada", 1, "x")
    calls = [
        Call(STUDENT, AppendEntries(1, 0, 0, 0, [Entry(1, first)]), 0.1),
        Call(STUDENT, first, 0.1, after=RECOVERY_TIMEOUTS * FAST.max_timeout),
    ]
    for number in range(2, total + 2):
        call = Call(STUDENT, _growth_request(number), 0.1)
        calls.append(call)
        if number % 10 == 3:  # The client retries this request.
            calls.append(call)
        is_measured = any(0 <= end - number < MEASURED_REQUESTS for end in (FEW_REQUESTS, total))
        if is_measured and number % 2:
            calls += [Call(node, Measure(), 1.0) for node in running]
    return calls


CHANGING_TIMING = Timing(0.06, 0.09, 0.02)  # The heartbeats during an election are most of its cost.
CHANGE_INTERVAL = 4  # In maximum election timeouts. The leader is isolated for the first three.
SETTLING_REQUESTS = 20  # These replace whatever the last deposed leader could not commit.
CHANGE_PHASES = ((FEW_REQUESTS, 8), (MANY_REQUESTS + 1, 14))  # The last request, and the requests per change of leader.


def _with_changing_leader(random: Random) -> Trial:
    """Return a trial in which over a hundred leaders are isolated, receive a request, and later need a snapshot.

    It has the conditions in which a leak stands out most: few nodes to share it, a short log, and no crash to erase it.
    An isolated leader has to keep every request, so the nodes are measured only after they have recovered. The leader
    changes before the first measurement too, so whatever a former leader keeps is part of the early size.
    """
    nodes = node_names(3)
    unit = CHANGING_TIMING.max_timeout
    calls: list[Call] = []
    events: list[FaultEvent] = []

    def request(number: int, at: Seconds) -> Call:
        # With a shorter timeout, a varying number of retries would reach the old leader and blur the sizes.
        return RetriedCall(STUDENT, _growth_request(number), 2 * unit, at=round(at, 6), replies=(Reply.__name__,))

    first = 1
    at = ELECTION_WAIT * unit
    for last, batch_size in CHANGE_PHASES:
        calm_numbers = range(last + 1 - MEASURED_REQUESTS - SETTLING_REQUESTS, last + 1)
        for batch in batched(range(first, calm_numbers.start), batch_size, strict=False):
            isolation = Window(round(at, 6), round(at + (CHANGE_INTERVAL - 1) * unit, 6), unit)
            events += [step.with_number(batch[0]) for step in faults.ISOLATE_BUSIEST.draw(random, nodes, isolation)]
            calls += [request(number, at) for number in batch]
            at += CHANGE_INTERVAL * unit
        at += RECOVERY_TIMEOUTS * unit
        for number in calm_numbers:
            calls.append(request(number, at))
            if number > last - MEASURED_REQUESTS:
                calls += [Call(node, Measure(), 1.0) for node in nodes]
        first = last + 1
        at += len(calm_numbers) * CHANGING_TIMING.heartbeat  # A leader may send its entries only with its heartbeats.
    return Trial(
        n=len(nodes),
        seed=random.randrange(2**31),
        workload={"c1": calls},
        latency=GROWTH_LATENCY,
        faults=FaultSchedule(tuple(events), events[-1].at),
        settings=CHANGING_TIMING.settings(1, measured=True, isolations=len({step.fault for step in events})),
    )


# The configurations in which the adversary tests a whole cluster.

DEADLINE = 60.0  # In simulated seconds. This is five times the lab's limit for a recovery of the whole cluster.
SERVICE_TIMING = Timing(
    0.3, 0.6, 0.1
)  # The model allows no fewer heartbeats per timeout, and they are most of a trial's cost.


def store(random: Random, compacts: bool = False) -> Service:
    """A cluster of three to five nodes. If they compact their logs, they do so after very few entries."""
    most_entries = random.choice((1, 1, 2, 3, 5)) if compacts else NO_COMPACTION
    return Service(
        nodes=random.choices((3, 4, 5), weights=(6, 1, 3))[0],
        unit=SERVICE_TIMING.max_timeout,
        write=lambda client, number, key, value: Request(client, number, key, value),
        read=lambda client, number, key: Request(client, number, key),
        replies=[Reply],
        settings=SERVICE_TIMING.settings(most_entries),
        deadline=DEADLINE,
    )


# The systems that combine most types of fault in each trial, with every number of nodes that the model allows.

SIZES = (3, 3, 4, 5, 6, MAX_NODES)


def leader_with_all_faults(random: Random, extreme: Timing | None = None) -> LabSystem:
    """A leader among test peers. Its clients' links are reliable, because they also carry the peers' commands."""
    system = leader(random, n=MAX_NODES if extreme else random.choice(SIZES), extreme=extreme)
    return replace(system, unit=system.unit / 2, max_operations=2, max_faults=random.randint(6, 9), max_outage=4)


def extreme_leader_trials(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials of a leader in the largest cluster, with the shortest and the longest timeouts."""
    for timing in (FASTEST, SLOWEST):
        yield from FullTrials(partial(leader_with_all_faults, extreme=timing))(random, size)


def cluster_with_all_faults(random: Random, compacts: bool = False) -> LabSystem:
    """A whole cluster, in which every client retries until it has its Reply."""
    n = random.choice(SIZES)
    keys = draw_keys(random)
    unit = SERVICE_TIMING.max_timeout
    timeout = unit * random.choice((0.3, 1))

    def retried(node: str, request: Request) -> Call:
        pause = 1e-4  # A request that began at the instant of a reply would count as concurrent with it.
        return RetriedCall(node, request, timeout, pause, replies=(Reply.__name__,), deadline=1.5 * DEADLINE)

    def new_request(turn: Turn, value: str | None = None) -> Call:
        """Return a write, or a read if there is no value."""
        number = turn.number if turn.earlier else 1
        return retried(turn.node, Request(turn.client, number, random.choice(keys), value))

    def write(turn: Turn) -> Call:
        return new_request(turn, draw_value(random, f"v{turn.number}"))

    def repeat(turn: Turn) -> Call:
        return retried(turn.node, turn.earlier[-1].request) if turn.earlier else write(turn)

    crash = random.choice((*faults.CRASHES, faults.CRASH_BUSIEST))
    links = [random.choice((kind, kind.between((ANY, ANY)))) for kind in faults.UNRELIABLE_LINKS]
    reads = [Request(AUDITOR, number, key) for number, key in enumerate(keys, start=1)]
    return LabSystem(
        nodes=n,
        unit=unit / 2,  # This brings the faults closer together.
        settings=SERVICE_TIMING.settings(random.choice((1, 2, 3)) if compacts else NO_COMPACTION, persistent=True),
        operations=[write, write, new_request, repeat],
        max_clients=random.choice((1, 3, 5)),
        max_operations=random.choice((4, 10, 20)),
        faults=(crash, faults.PAUSE, faults.ISOLATE_BUSIEST, *faults.PARTITIONS, *links),
        max_faults=random.randint(7, 10),
        max_outage=random.choice((2, 4, 8)),
        warm_up=unit,
        audit={AUDITOR: [retried(STUDENT, request) for request in reads]},
        latency=_latency(random, SERVICE_TIMING),
    )


def store_of_any_size(random: Random, compacts: bool = False) -> Service:
    """A cluster of three to seven nodes. Most are small, because those are faster to simulate."""
    return replace(store(random, compacts), nodes=random.choice((*SIZES, *[3] * 8)))


# With this timing, the deadline is still over `RECOVERY_TIMEOUTS`, but a busy minute has few enough events.
LOAD_TIMING = Timing(1.8, 2.7, 0.6)


def store_under_load(random: Random, compacts: bool = False) -> Service:
    """A cluster of three to seven nodes, on a network that is as slow as in any other trial with such heartbeats."""
    service = store_of_any_size(random, compacts)
    settings = LOAD_TIMING.settings(service.settings["MOST_ENTRIES"])
    service = replace(service, unit=LOAD_TIMING.max_timeout, settings=settings)
    return on_steady_network(service, LOAD_TIMING.heartbeat / 4)
