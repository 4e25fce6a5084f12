"""The systems and configurations from which the trials of lab14 are generated."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import count, cycle, islice, product
from random import Random
from typing import NamedTuple

from ds101.history import Call
from ds101.labs.lab14.given import (
    SHARDS,
    CompareAndSet,
    Get,
    Move,
    Put,
    Replica,
    Reply,
    Request,
    groups_among,
    initial_owner,
    shard_of,
)
from ds101.labs.lab14.harness import SearchState
from ds101.labs.lab_system import LabSystem
from ds101.labs.stages.analysis.state_size import Measure
from ds101.labs.stages.fault_series import fault_series
from ds101.trials import FullTrials, Service, Trial, Turn
from ds101.trials import fault_types as faults
from ds101.trials.adversary.load_director import on_steady_network
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule, begin_and_end
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.trials.workload import RetriedCall
from ds101.units import Seconds
from ds101.world.faults import ANY, ANY_NODE

# The numbers in the lab's system model, and the clients and keys that all scenarios share.

UNIT = Replica.ELECTION_TIMEOUT[1]  # The trials time their faults for nodes that keep the default timeouts.
DEADLINE = 60.0  # In simulated seconds. Even a slow design recovers long before, so only a stuck one misses it.
AUDITOR = "auditor"  # The client that makes the final requests.
COMPACTION_THRESHOLDS = (1, 1, 2, 3, 5, 20)  # Most bugs in snapshots need a snapshot within a trial's few requests.
GROUP_SIZE = 3
KEYS_PER_SHARD = 3
MANY_KEYS, MANY_CLIENTS = 100, 40
PHASE: Seconds = 8.0  # In a trial of a full store, each majority serves for this long.
CHURN: Seconds = 12.0  # A series of takeovers lasts this long.
LONG_OUTAGE = (3 * DEADLINE, 5 * DEADLINE)  # A timeout that keeps doubling needs this long to exceed the deadline.
FAST_LATENCY = (0.001, 0.002)
FASTEST_LATENCY = (0.0004, 0.0008)
PAUSE = 1e-4  # A request that began at the instant of a reply would count as concurrent with it.


def retried(
    request: Request, node: str, *, at: Seconds = 0.0, timeout: Seconds = 1.0, deadline: Seconds = DEADLINE
) -> RetriedCall:
    """Return the call of a client that tries each node in turn, beginning with `node` if none has replied before."""
    return RetriedCall(node, request, timeout, after=PAUSE, at=at, replies=(Reply.__name__,), deadline=deadline)


def grouped_nodes(groups: str, size: int = GROUP_SIZE) -> tuple[str, ...]:
    """Return the names of the nodes, given a letter for each group.

    >>> grouped_nodes("ab")
    ('a1', 'a2', 'a3', 'b1', 'b2', 'b3')
    """
    return tuple(f"{group}{number}" for group in groups for number in range(1, size + 1))


def draw_grouped_nodes(random: Random) -> tuple[str, ...]:
    """Draw the nodes of two or three groups. Two are faster to simulate, and they are enough for most bugs."""
    # There is no group c, because generated trials name their clients c1, c2 and so on.
    return grouped_nodes(random.choice(("ab", "ab", "abd")))


@cache
def keys_of(shard: int, length: int = KEYS_PER_SHARD) -> tuple[str, ...]:
    """Return some keys of a shard. They begin with its number, which helps the reader of a report.

    >>> all(key.startswith("s4-") and shard_of(key) == 4 for key in keys_of(4))
    True
    """
    candidates = (f"s{shard}-{number}" for number in count())
    return tuple(islice((key for key in candidates if shard_of(key) == shard), length))


def administrator_of(shard: int) -> str:
    """Return the name of the client that moves a shard. Since there is only one, a shard's moves never overlap."""
    return f"admin{shard}"


# The groups that a shard may depend on, which follow from the administrator's requests alone.


class MoveStatus(NamedTuple):
    """A move that the administrator has requested."""

    target: str
    has_reply: bool


def responsible_groups(shard: int, nodes: Iterable[str], moves: Iterable[MoveStatus]) -> list[str]:
    """Return the shard's owner, followed by the target of its unfinished move if that is another group.

    >>> responsible_groups(0, ["a1", "b1", "c1"], [MoveStatus("b", True), MoveStatus("c", False)])
    ['b', 'c']
    """
    groups = [initial_owner(shard, nodes)]
    for move in moves:
        if move.has_reply:
            groups = [move.target]
        elif move.target not in groups:
            groups.append(move.target)
    return groups


# The configurations in which the adversaries test a store.


def one_group_service(random: Random) -> Service:
    """A single group of three to five nodes."""
    return Service(
        nodes=random.choices((3, 4, 5), weights=(6, 1, 3))[0],
        unit=UNIT,
        write=partial(Put),  # A service takes functions, and not classes.
        read=partial(Get),
        compare_and_set=partial(CompareAndSet),
        replies=[Reply],
        settings={"MOST_ENTRIES": random.choice(COMPACTION_THRESHOLDS)},
        deadline=DEADLINE,
    )


class _FastNetworkService(Service):
    """A store on a network so fast that a whole takeover fits into a short lease."""

    @property
    def latency(self) -> tuple[Seconds, Seconds]:
        return FAST_LATENCY


def fast_network_service(random: Random) -> Service:
    """A single group of three to five nodes on a fast network."""
    return _FastNetworkService(**vars(one_group_service(random)))


def group_of_size(nodes: int, random: Random) -> Service:
    """A single group with this many nodes."""
    return replace(one_group_service(random), nodes=nodes)


class _LeaseService(Service):
    """A store on a network so fast that a whole takeover fits into the last part of a short lease."""

    @property
    def latency(self) -> tuple[Seconds, Seconds]:
        return FASTEST_LATENCY


def lease_service(random: Random) -> Service:
    """A single group of three nodes on a very fast network."""
    return _LeaseService(**vars(group_of_size(3, random)))


def sharded_service(random: Random) -> Service:
    """Two or three groups of three nodes."""
    service = one_group_service(random)
    names = draw_grouped_nodes(random)
    return replace(service, nodes=names, settings={**service.settings, "names": names})


def under_load(service: Callable[[Random], Service], random: Random) -> Service:
    """A store on the slowest network that the model allows, where requests overlap the most."""
    return on_steady_network(service(random), LATENCY[1])


# The systems from which trials with random faults are generated, for the simulation and for real processes.
#
# The adversaries keep the links within a majority reliable. These trials add what they lack: loss, reordering, pauses,
# one-way partitions, and values that are easy to mistake for a missing one.

LATENCY = (0.002, 0.008)
CLIENT_DEADLINE = 12 * UNIT  # Only the auditor has to get its replies, so the other clients give up sooner.
UNUSUAL_VALUE_CHANCE = 0.2
UNUSUAL_VALUES = ("", "", "None")
FAULTS = (
    *faults.CRASHES,
    faults.CRASH_BUSIEST,
    faults.ISOLATE_BUSIEST,
    faults.ISOLATE_BUSIEST,
    faults.PAUSE,
    *faults.PARTITIONS,
    *faults.UNRELIABLE_LINKS,
    faults.LOSS.between((ANY, ANY)),  # These two also affect the clients.
    faults.DUPLICATION.between((ANY, ANY)),
)


def one_group(random: Random) -> LabSystem:
    """A single group of three to five nodes."""
    names = node_names(random.choice((3, 3, 4, 5)))
    system = _system(random, names, similar_strings(random, max_count=3))
    return replace(system, nodes=len(names))


def several_groups(random: Random, names: Sequence[str] = ()) -> LabSystem:
    """Two or three groups, between which two shards move while clients use them."""
    names = names or draw_grouped_nodes(random)
    shards = random.sample(range(SHARDS), 2)
    system = _system(random, names, [key for shard in shards for key in keys_of(shard)[:2]])
    moves = {administrator_of(shard): _moves(random, shard, names) for shard in shards}
    return replace(system, settings={**system.settings, "names": tuple(names)}, fixed_workload=moves)


def all_faults(system: Callable[[Random], LabSystem], trials: int, random: Random, size: int) -> Iterator[Trial]:
    """Yield trials that combine most types of fault, and in which every client retries until it has its Reply."""
    for trial in FullTrials(partial(_with_all_faults, system), trials)(random, size):
        yield trial.with_workload(tuple((name, tuple(map(_persistent, calls))) for name, calls in trial.workload))


def _with_all_faults(draw_system: Callable[[Random], LabSystem], random: Random) -> LabSystem:
    system = draw_system(random)
    crash = random.choice((*faults.CRASHES, faults.CRASH_BUSIEST))
    links = [random.choice((kind, kind.between((ANY, ANY)))) for kind in faults.UNRELIABLE_LINKS]
    return replace(
        system,
        unit=UNIT / 3,  # This brings the faults closer together.
        settings={**system.settings, "persistent": True},
        max_clients=random.choice((1, 3, 5)),
        max_operations=random.choice((4, 8, 14)),
        faults=(crash, faults.PAUSE, faults.ISOLATE_BUSIEST, *faults.PARTITIONS, *links),
        max_faults=random.randint(8, 10),
        max_outage=random.choice((3, 5, 10)),
    )


def _persistent(call: Call) -> Call:
    """Let a client keep trying until long after the faults, and leave gaps between its numbers."""
    assert isinstance(call, RetriedCall)
    request = replace(call.request, number=call.request.number**2)
    # With a short timeout, a slow design would need seconds of retries for each request.
    return replace(call, request=request, timeout=UNIT / 2, deadline=1.5 * DEADLINE)


def full_store_trials(names: Sequence[str], random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which a bare majority stores the most keys and clients, and two others inherit them in turn."""
    groups = groups_among(names)
    events: list[FaultEvent] = []
    for members, phase in product(groups.values(), range(3)):
        half = len(members) // 2
        down = (members[-half:], members[:half], members[1 : half + 1])[phase]  # No node serves in all three phases.
        for node in members:
            outage = PHASE - PAUSE if node in down else UNIT
            events += begin_and_end(phase * PHASE, phase * PHASE + outage, "crash", node, number=len(events))
    last_at = 2 * PHASE + UNIT  # The last minority stays down.
    call = partial(retried, node=names[0], timeout=UNIT / 2, deadline=1.5 * DEADLINE)
    targets = (max(groups), min(groups)) if len(groups) > 1 else ()  # All shards move to each of these at once.
    moves: dict[str, list[Call]] = {}
    for shard, (number, target) in product(range(SHARDS), enumerate(targets, start=1)):
        move = Move(administrator_of(shard), number, shard, target)
        moves.setdefault(move.client, []).append(call(move, at=number * PHASE))
    for shards, most_entries in ((SHARDS, 1), (1, Replica.MOST_ENTRIES)):
        keys = ["", *(key for shard in range(shards) for key in keys_of(shard, MANY_KEYS // shards + 1))][:MANY_KEYS]
        values = {number: f"v{number}" if number % 3 else "" for number in range(1, MANY_KEYS + 1)}
        writes = [_first_write(f"client{n % MANY_CLIENTS}", n, keys[n - 1], value) for n, value in values.items()]
        reads = [Get(AUDITOR, number, key) for number, key in enumerate(keys, start=2)]
        repeated = Get("reader", 1, keys[1])  # It is sent in every phase, so different nodes have to answer it.
        audit = [*writes[-MANY_CLIENTS:], *reads, repeated]
        calls = [*map(call, writes), call(repeated), call(Put(AUDITOR, 1, keys[-1], "last"), at=PHASE), call(repeated)]
        yield Trial(
            n=None,
            seed=random.randrange(2**31),
            workload={"c1": [*calls, *(call(request, at=last_at) for request in audit)], **moves},
            latency=FAST_LATENCY,
            faults=_schedule(event for event in events if event.at <= last_at),
            settings={"MOST_ENTRIES": most_entries, "names": tuple(names), "persistent": True},
        )


def _first_write(client: str, number: int, key: str, value: str) -> Put | CompareAndSet:
    return Put(client, number, key, value) if number % 2 else CompareAndSet(client, number, key, None, value)


def takeovers(random: Random, members: Sequence[str], begin: Seconds) -> list[FaultEvent]:
    """Return faults that cut off one leader of a group after another, for `CHURN` seconds. Unlike a crash, that leaves
    a node's attributes and timers in place.
    """
    period = faults.Window(begin, begin + CHURN, UNIT)
    return fault_series(random, [faults.ISOLATE_BUSIEST], members, period, length=(1.5, 2.5), gap=(0.5, 1))


def _schedule(events: Iterable[FaultEvent]) -> FaultSchedule:
    steps = tuple(sorted(events, key=lambda event: event.at))
    return FaultSchedule(steps, max((step.at for step in steps), default=0.0))


def churn_trials(cases: Sequence[tuple[Sequence[str], bool]], random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which leaders keep changing under many clients, until the last one crashes permanently.

    Each case has the nodes, and whether a long outage follows. That reveals retries that stop or back off too far.
    """
    outage_at = 2 * UNIT + CHURN
    for names, has_outage in cases:
        groups = groups_among(names)
        source, *others = groups.values()
        events = takeovers(random, source, UNIT)
        events.append(FaultEvent(outage_at, "crash busiest", (source,)))
        end = round(outage_at + has_outage * random.uniform(*LONG_OUTAGE), 6)
        if has_outage and others:  # The source keeps its leader, which repeats its message to the target in vain.
            for number, node in enumerate(others[-1], start=1):
                events += begin_and_end(outage_at, end, "crash", node, number=number)
        elif has_outage:
            events += begin_and_end(outage_at, end, "one link", ANY_NODE, ANY_NODE, ("loss", 1.0))
        # A client that had waited through a long outage would retry too rarely afterward, so it gives up instead.
        call = partial(retried, node=names[0], timeout=UNIT / 2, deadline=CHURN if has_outage else 1.5 * DEADLINE)
        keys = [keys_of(shard)[0] for shard in range(SHARDS)]
        requests: list[Request] = [
            _first_write(f"client{number}", number, random.choice(keys), f"v{number}")
            for number in range(1, SHARDS if has_outage else MANY_CLIENTS)
        ]
        if others:
            requests += [
                Move(administrator_of(shard), 1, shard, random.choice([*groups])) for shard in range(1, SHARDS)
            ]
        calls = [call(request, at=round(random.uniform(0, outage_at), 6)) for request in requests]
        if others:
            calls.append(call(Move(administrator_of(0), 1, 0, max(groups)), at=outage_at))
        reads = [Get(AUDITOR, number, key) for number, key in enumerate(keys, start=1)]
        audit = [call(read, at=end, deadline=1.5 * DEADLINE) for read in reads]
        yield Trial(
            n=None,
            seed=random.randrange(2**31),
            workload={AUDITOR: audit, **{call.request.client: [call] for call in calls}},
            latency=LATENCY,
            faults=_schedule(events),
            settings={"MOST_ENTRIES": 1, "names": tuple(names), "persistent": True},
        )


def one_group_of_processes(random: Random) -> LabSystem:
    """Three real processes."""
    system = _system(random, node_names(3), ["x", "y"])
    return _for_processes(replace(system, nodes=3))


def two_groups_of_processes(random: Random) -> LabSystem:
    """Six real processes."""
    return _for_processes(several_groups(random, grouped_nodes("ab")))


def _system(random: Random, names: Sequence[str], keys: Sequence[str]) -> LabSystem:
    timeout = UNIT * random.choice((0.05, 0.3, 1))  # With the shortest one, many retries overlap their originals.
    written: dict[str, list[str | None]] = {key: [None] for key in keys}

    def call(turn: Turn, request: Request) -> Call:
        return retried(request, turn.node, timeout=timeout, deadline=CLIENT_DEADLINE)

    def new_value(turn: Turn, key: str) -> str:
        value = f"v{turn.number}"
        if random.random() < UNUSUAL_VALUE_CHANCE:
            value = random.choice(UNUSUAL_VALUES)
        written[key].append(value)
        return value

    def put(turn: Turn) -> Call:
        key = random.choice(keys)
        return call(turn, Put(turn.client, _next_number(turn), key, new_value(turn, key)))

    def get(turn: Turn) -> Call:
        return call(turn, Get(turn.client, _next_number(turn), random.choice(keys)))

    def compare_and_set(turn: Turn) -> Call:
        key = random.choice(keys)
        latest = written[key][-1]
        expected = random.choice((latest, latest, None, "", random.choice(written[key])))
        return call(turn, CompareAndSet(turn.client, _next_number(turn), key, expected, new_value(turn, key)))

    def repeat(turn: Turn) -> Call:
        if not turn.earlier:
            return put(turn)
        return call(turn, turn.earlier[-1].request)

    audit: list[Request] = [Get(AUDITOR, number, key) for number, key in enumerate(keys, start=1)]
    audit.append(Put(AUDITOR, len(keys) + 1, keys[0], "last"))
    return LabSystem(
        nodes=names,
        unit=UNIT,
        settings={"MOST_ENTRIES": random.choice(COMPACTION_THRESHOLDS)},
        operations=[put, get, compare_and_set, repeat],
        max_clients=5,
        max_operations=28,
        faults=FAULTS,
        max_faults=4,
        max_outage=6,
        crashable=names,
        warm_up=UNIT,
        settle=UNIT / 10,
        audit={AUDITOR: [retried(request, random.choice(names), timeout=UNIT / 2) for request in audit]},
        latency=LATENCY,
    )


def _next_number(turn: Turn) -> int:
    return 1 + max((call.request.number for call in turn.earlier), default=0)


def _moves(random: Random, shard: int, names: Sequence[str]) -> list[Call]:
    """Draw the calls that move one shard several times."""
    calls: list[Call] = []
    owner = initial_owner(shard, names)
    at: Seconds = UNIT
    for number in range(1, random.randint(2, 4) + 1):
        owner = random.choice([group for group in groups_among(names) if group != owner])
        at = round(at + random.uniform(0, 3) * UNIT, 6)
        move = Move(administrator_of(shard), number, shard, owner)
        calls.append(retried(move, random.choice(names), at=at, timeout=UNIT / 3, deadline=CLIENT_DEADLINE))
    return calls


def _for_processes(system: LabSystem) -> LabSystem:
    """Scale a system down, so that a trial takes a few seconds even if the store never replies."""
    audit = [replace(call, deadline=CLIENT_DEADLINE) for call in system.audit[AUDITOR]]  # type: ignore[call-arg]
    return replace(
        system,
        unit=UNIT / 6,  # This brings the faults closer together.
        max_operations=12,
        faults=(faults.CRASH, faults.PAUSE, faults.PARTITION),
        max_faults=3,
        audit={AUDITOR: audit},
    )


# The four benchmarks of task 2.
#
# Each is one trial with a fixed seed, so a solution has the same figures in the notebook and in grading.

DELAY: Seconds = 0.005  # Every message takes this long, so a student can work out the figures by hand.
CLIENT_TIMEOUT: Seconds = 0.05
BENCHMARK_DEADLINE: Seconds = 5.0
WARM_UP_AT: Seconds = 2.0  # By now, the nodes have had time to elect a leader.
BEGIN_AT: Seconds = 4.0  # Nothing before this time is measured.

READS = 50
LOAD_CLIENTS = 32
LOAD_REQUESTS = 12  # For each client.
LOAD_KEYS = 8
FEW_KEYS = 2
SIZE_REQUESTS = 100  # For each number of keys. This spans several compactions, whose costs average out.
IDLE_TIME: Seconds = 5.0
IDLE_UNTIL = BEGIN_AT + IDLE_TIME
CRASHES = 30
CRASH_INTERVAL: Seconds = 2.0
OUTAGE: Seconds = 0.7


def read_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which one client reads one key from three nodes."""
    calls = [_call(Put("ada", 1, "x", "v1"), at=WARM_UP_AT)]
    calls += [_call(Get("ada", 2 + index, "x"), at=BEGIN_AT) for index in range(READS)]
    yield _benchmark(3, {"ada": calls})


def load_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which many clients alternate between reads and writes at five nodes."""
    workload: dict[str, list[Call]] = {}
    for index in range(LOAD_CLIENTS):
        client = f"c{index + 1}"
        key = f"k{index % LOAD_KEYS}"
        # Clients that all began at one instant would keep sending together, which would batch for the store.
        begin = round(BEGIN_AT + 4 * DELAY * index / LOAD_CLIENTS, 6)
        workload[client] = [_call(Get(client, 1, key), at=WARM_UP_AT)]
        for number in range(2, LOAD_REQUESTS + 2):
            request: Request = Get(client, number, key)
            if (index + number) % 2:
                request = Put(client, number, key, f"{client}.{number}")
            workload[client].append(_call(request, at=begin))
    yield _benchmark(5, workload)


def size_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which one client repeats the same mix of requests before and after it adds many keys."""
    values = Random(1)  # Random values cannot be compressed away.
    keys = [f"k{index:02}" for index in range(MANY_KEYS)]
    mix = [(kind, key) for key in keys[:FEW_KEYS] for kind in (Put, Get)]
    measured = list(islice(cycle(mix), SIZE_REQUESTS))
    additions = [(Put, key) for key in keys[FEW_KEYS:]]
    calls = [_call(Get("ada", 1, keys[0]), at=WARM_UP_AT)]
    for number, (kind, key) in enumerate([*measured, *additions, *measured], start=2):
        request: Request = Get("ada", number, key)
        if kind is Put:
            request = Put("ada", number, key, f"{values.getrandbits(80):020x}")
        calls.append(_call(request, at=BEGIN_AT))
    yield _benchmark(3, {"ada": calls})


def recovery_benchmark(_random: Random, _size: int) -> Iterator[Trial]:
    """Yield a trial in which three nodes are idle for a while, and then take turns at crashing.

    Only the design knows which node matters most, so every node gets its turns. After a series of takeovers without
    crashes, the nodes are idle again, until the last write.
    """
    times = [WARM_UP_AT]
    events: list[FaultEvent] = []
    for index in range(CRASHES):
        crash_at = IDLE_UNTIL + (index + 0.5) * CRASH_INTERVAL
        node = f"n{index // 2 % 3 + 1}"  # Each node crashes twice in a row, in case a restart makes it the leader.
        events += begin_and_end(crash_at, crash_at + OUTAGE, "crash", node, number=index)
        # The first write finds a node that replies. The second one ends just before the crash, which is the worst case
        # for a timeout. The third one is measured.
        times += [crash_at - 0.5, crash_at - 6 * DELAY, crash_at + DELAY / 5]
    calls = [_call(Put("ada", number, "x", f"v{number}"), at=round(at, 6)) for number, at in enumerate(times, start=1)]
    churn_at = IDLE_UNTIL + CRASHES * CRASH_INTERVAL
    churn = takeovers(Random(1), node_names(3), churn_at)
    for event in churn:  # Some designs replace a leader only when a client needs one.
        write = Put("ada", len(calls) + 1, "x", "later")
        calls.append(retried(write, "n1", at=event.at + DELAY, timeout=CLIENT_TIMEOUT, deadline=1.5 * DEADLINE))
    last = Put("ada", len(calls) + 1, "x", "last")
    calls.append(replace(calls[-1], request=last, after=IDLE_UNTIL - WARM_UP_AT))
    yield _benchmark(3, {"ada": calls}, [*events, *churn])


def _call(request: Request, at: Seconds) -> Call:
    return retried(request, "n1", at=at, timeout=CLIENT_TIMEOUT, deadline=BENCHMARK_DEADLINE)


def _benchmark(nodes: int, workload: Mapping[str, Sequence[Call]], events: Sequence[FaultEvent] = ()) -> Trial:
    return Trial(
        n=nodes,
        seed=1,
        workload=workload,
        latency=(DELAY, DELAY),
        faults=_schedule(events),
        settings={"MOST_ENTRIES": Replica.MOST_ENTRIES, "benchmark": True},
    )


# The trials that look at the nodes' state: whether it grows with each request, and whether it keeps a moved shard.

SETTINGS = {"MOST_ENTRIES": Replica.MOST_ENTRIES, "inspected": True}
WINDOW = 100  # A node has to compact its state at least once in this many requests.
MEASUREMENT_INTERVAL = 11  # In requests. This does not divide the usual number of requests between two compactions.
CRASH_AT: Seconds = 2.0  # By now, the other nodes have heard from the one that crashes.
REPAIR_TIME: Seconds = 1.0  # Under faults, the client waits this long before each late measurement.

MOVED_SHARD, KEPT_SHARD = 0, 2  # Group a begins with both.
SECRET = "moved value"  # No reply contains such a value before the search, so no cached reply can.
MOVE_AT: Seconds = 3.0
FAULTS_END_AT: Seconds = 5.0
DELETION_TIME: Seconds = 10.0
SILENT_UNTIL = MOVE_AT + CHURN + 3 * DELETION_TIME  # By now, a timeout that keeps doubling exceeds the deadline.


def growth_trials(random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which two clients use two keys, and the nodes report their size early and late.

    The first trial is short, because a log that is never compacted makes the second one slow. In it, n3 is down.
    """
    crash = FaultEvent(0.0, "crash", ("n3",))
    for total, running, events in ((4 * WINDOW, 2, (crash,)), (6 * WINDOW, 3, ())):
        yield Trial(
            n=3,
            seed=random.randrange(2**31),
            workload={"c1": _growth_calls(total, node_names(running))},
            latency=FAST_LATENCY,
            faults=FaultSchedule(events, 0.0),
            settings=SETTINGS,
        )


class GrowthCase(NamedTuple):
    """A growth trial's length, loss rate and size, and the nodes that work at first and then crash permanently."""

    requests: int
    loss: float
    down: tuple[str, ...] = ()
    nodes: int = 3


# Frequent losses show what a node keeps for each one. Rare losses show a gap that only a new leader would repair.
STORE_CASES = (GrowthCase(700, 0.05), GrowthCase(300, 0.01, ("n1",)), GrowthCase(300, 0.01, ("n2",)))
FAST_CASES = (GrowthCase(400, 0.02),)  # These trials are expensive, and most fast stores inherit their compaction.
LARGEST_CASE = GrowthCase(400, 0.01, ("n5",), nodes=5)  # This one follows the cases of either task.


def faulty_growth_trials(cases: Iterable[GrowthCase], random: Random, _size: int) -> Iterator[Trial]:
    """Yield a growth trial on a lossy network for each case."""
    seed = random.randrange(2**31)  # Two cases with the same loss begin alike, so they cannot both lose the leader.
    for total, loss, down, nodes in (*cases, LARGEST_CASE):
        running = [node for node in node_names(nodes) if node not in down]
        first, second, *others = _growth_calls(total, running, REPAIR_TIME)
        events = [FaultEvent(0.0, "one link", (ANY_NODE, ANY_NODE, ("loss", loss)))]
        events += [FaultEvent(CRASH_AT, "crash", (node,), 1) for node in down]
        yield Trial(
            n=nodes,
            seed=seed,
            workload={"c1": [first, retried(second.request, "n1", at=CRASH_AT), *others]},
            latency=FAST_LATENCY,
            faults=FaultSchedule(tuple(events), CRASH_AT),
            settings={**SETTINGS, "loss": loss},
        )


def inspected_service(random: Random) -> Service:
    """A single group of three nodes that report their size."""
    return replace(group_of_size(3, random), settings=SETTINGS)


def service_with_outages(random: Random) -> Service:
    """A single group of three to five nodes that report their size, some of them after an outage."""
    return replace(one_group_service(random), settings={**SETTINGS, "outages": True})


def service_with_takeovers(random: Random) -> Service:
    """A single group of three nodes that compact at once, so that no log hides what else they keep."""
    return replace(group_of_size(3, random), settings={**SETTINGS, "MOST_ENTRIES": 1, "takeovers": True})


def _growth_calls(total: int, running: Sequence[str], late_wait: Seconds = 0.0) -> list[Call]:
    calls: list[Call] = []
    for number in range(1, total + 1):
        calls.append(retried(ordinary_request(number), "n1"))
        if number % 10 == 3:  # The reply was lost.
            calls.append(calls[-1])
        is_in_window = number <= WINDOW or number > total - WINDOW
        if is_in_window and number % MEASUREMENT_INTERVAL == 0:
            wait = late_wait / len(running) if number > WINDOW else 0.0
            calls += [Call(node, Measure(), 1.0, after=wait) for node in running]
    return calls


def ordinary_request(number: int, clients: Sequence[str] = ("ada", "bob")) -> Get | Put | CompareAndSet:
    """Return one request of a steady mix. All values have the same length, so the data itself never grows."""
    client = clients[number % len(clients)]
    key = ("x", "y")[number % 2]
    if number % 5 == 0:
        return Get(client, number, key)
    if number % 5 == 3:
        return CompareAndSet(client, number, key, f"{number - 2:05}", f"{number:05}")
    return Put(client, number, key, f"{number:05}")


def deletion_trials(random: Random, _size: int) -> Iterator[Trial]:
    """Yield trials in which group a gives a shard away during a fault, and is later searched for its values."""
    source, target = groups_among(grouped_nodes("ab")).values()
    during_move = round(MOVE_AT + random.uniform(0.004, 0.012), 6)
    blackout = [
        event
        for number, node in enumerate(source)
        for event in begin_and_end(during_move, FAULTS_END_AT, "crash", node, number=number)
    ]
    absent = random.choice(source)
    # A report shows no run for this check, so it describes the fault in these words.
    faults = {
        # The administrator hears that the shard has arrived, and so stops retrying.
        f"while the messages from b to a were lost for {SILENT_UNTIL - MOVE_AT:g} s and the leader of a changed": [
            *begin_and_end(MOVE_AT, SILENT_UNTIL, "one-way partition", target, source),
            *takeovers(random, source, MOVE_AT + UNIT),
        ],
        f"while {absent} was down": begin_and_end(MOVE_AT - UNIT, FAULTS_END_AT, "crash", absent),
        "while the network lost some messages": begin_and_end(
            MOVE_AT, FAULTS_END_AT, "one link", ANY_NODE, ANY_NODE, ("loss", 0.3)
        ),
        "in a move during which all of a crashed": blackout,
        "after it had come back from group d": (),
    }
    for description, events in faults.items():
        names, route = (grouped_nodes("ab"), "b") if "group d" not in description else (grouped_nodes("abd"), "dab")
        schedule = _schedule(events)
        yield Trial(
            n=None,
            seed=random.randrange(2**31),
            workload={"c1": _deletion_calls(names, route, schedule.seconds)},
            latency=FAST_LATENCY,
            faults=schedule,
            settings={**SETTINGS, "names": names, "fault": description},
        )


def _deletion_calls(names: Sequence[str], route: str, faults_end_at: Seconds) -> list[Call]:
    source = groups_among(names)["a"]
    keys = keys_of(MOVED_SHARD)
    writes = [_first_write("ada", number, key, f"{SECRET} {number}") for number, key in enumerate(keys, start=1)]
    calls: list[Call] = [retried(write, source[0]) for write in writes]
    for number, target in enumerate(route, start=1):
        move = Move(administrator_of(MOVED_SHARD), number, MOVED_SHARD, target)
        calls.append(retried(move, source[0], at=MOVE_AT, timeout=UNIT / 4, deadline=faults_end_at + DEADLINE))
    # The values may remain in a log until further requests cause its compaction.
    kept_key = keys_of(len(groups_among(names)))[0]  # The groups take turns, so this is the second shard of a.
    later_writes = [Put("ada", len(keys) + number, kept_key, "kept") for number in range(1, WINDOW + 2)]
    after_faults, after_wait, *others = (retried(write, source[0]) for write in later_writes)
    calls.append(replace(after_faults, at=faults_end_at))
    calls.append(replace(after_wait, after=DELETION_TIME))
    calls += others
    calls += [Call(node, SearchState(SECRET), 1.0, after=UNIT) for node in source]
    return calls + [retried(Get("bob", number, key), source[0]) for number, key in enumerate(keys, start=1)]
