"""The systems from which the trials of lab11 are generated."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from math import ceil, log2
from random import Random

from ds101.history import Call
from ds101.labs.lab11.given import Add, Count, Look, Remove, Tell
from ds101.labs.lab_system import LabSystem
from ds101.labs.stages.fault_series import fault_series
from ds101.model.messages import Message
from ds101.trials import FullTrials, Trial, Turn
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.fault_types import (
    BLACKOUT,
    CRASH,
    CRASH_BUSIEST,
    CRASHES,
    DELAY,
    DUPLICATION,
    ISOLATE_BUSIEST,
    LOSS,
    PARTITION,
    PARTITIONS,
    PAUSE,
    REORDERING,
    STALE_MESSAGES_WITHOUT_LOSS,
    UNRELIABLE_LINKS,
    Window,
)
from ds101.trials.generation.planning import renumbered
from ds101.trials.scales import boundary_integer, log_int, similar_strings, subset
from ds101.trials.shrinking.reductions import with_smaller_field
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.world.faults import ANY_NODE

# The operations, value domains and permitted faults of each task.

SHORT_PERIOD = 0.05  # seconds
LONG_PERIOD = 0.4  # seconds
CONVERGENCE_ROUNDS = 30
REPLY_TIMEOUT = CONVERGENCE_ROUNDS * LONG_PERIOD  # With either period, even a slow reply arrives in this time.
MAX_MESSAGES = 2  # The number of messages that each node may send per round, averaged over time.
AUDITOR = "late"  # The client that reads every node at the end. Earlier replay lines contain this name.
PATIENT_CLIENT = "patient"  # This client waits for `CONVERGENCE_ROUNDS` rounds.
CLIENT_TIMEOUT = 0.5  # seconds
MAX_SMALL_CLUSTER = 16  # In a larger one, many further rounds could exceed the limits on traffic.
CONSTANT_LOSS = FaultEvent(0.0, "one link", (ANY_NODE, ANY_NODE, ("loss", 0.33)))


def dissemination_rounds(n: int) -> int:
    """Return the number of rounds in which news must reach `n` nodes."""
    return 21 + 4 * ceil(log2(n))


def _gossiping_nodes(random: Random, n: int) -> LabSystem:
    period = random.choice((SHORT_PERIOD, SHORT_PERIOD, LONG_PERIOD))
    audit_timeout = REPLY_TIMEOUT if n <= MAX_SMALL_CLUSTER else CLIENT_TIMEOUT
    return LabSystem(
        nodes=n,
        unit=period,
        settings={"PERIOD": period},
        timeout=CLIENT_TIMEOUT,
        faults=(*CRASHES, PAUSE, *PARTITIONS, PARTITION, *UNRELIABLE_LINKS),
        crashable=node_names(n),
        max_operations=150,
        settle=CONVERGENCE_ROUNDS * period,
        audit={AUDITOR: [Call(node, Look(), audit_timeout) for node in node_names(n)]},
    )


def rumors(random: Random, n: int = 0) -> LabSystem:
    """Nodes that spread a few news items while a third of their messages are lost."""
    n = n or log_int(random, 2, MAX_SMALL_CLUSTER)
    system = _gossiping_nodes(random, n)
    news = similar_strings(random)
    return replace(
        system,
        operations=[lambda _: Tell(random.choice(news))],
        max_operations=12,
        faults=(PAUSE, *PARTITIONS) if n <= MAX_SMALL_CLUSTER else (),
        max_faults=3,
        crashable=(),
        fixed_faults=[CONSTANT_LOSS],
        settle=dissemination_rounds(n) * system.unit,
    )


def distinct_rumors(random: Random, n: int) -> LabSystem:
    """Nodes that hear different news every time, so that no other report hides one that was lost."""
    return replace(rumors(random, n), operations=[lambda turn: Tell(f"news {turn.number}")])


def rumors_without_loss(random: Random, n: int) -> LabSystem:
    """Nodes whose messages all arrive. A loss would end an exchange in which two nodes reply to each other forever."""
    return replace(rumors(random, n), fixed_faults=[])


def rumors_on_unreliable_links(random: Random) -> LabSystem:
    """Nodes whose messages are also duplicated, reordered and delayed. The loss stays at a third, as in the task."""
    system = random.choice((rumors, distinct_rumors))(random, _cluster_size(random))
    links = (DUPLICATION, REORDERING, DELAY, STALE_MESSAGES_WITHOUT_LOSS)
    return replace(system, faults=(*system.faults, *links, *links), max_faults=6, max_outage=30, max_operations=30)


def insisting(task: Callable[[Random, int], LabSystem], requests: Sequence[Message], random: Random) -> LabSystem:
    """Nodes without faults that get each request twice, so that some requests change nothing."""
    system = task(random, random.choice((2, 3)))
    timeout = CONVERGENCE_ROUNDS * system.unit
    calls = [Call(node, request, timeout) for request in requests for node in system.names for _ in range(2)]
    return replace(system, operations=(), faults=(), crashable=(), fixed_workload={PATIENT_CLIENT: calls})


def _cluster_size(random: Random) -> int:
    """Draw the number of nodes. Small clusters are cheap, and with 11 nodes one name is a prefix of others."""
    return random.choices((2, 3, 4, 5, 11), weights=(10, 10, 2, 2, 1))[0]


def counters(random: Random, n: int = 0) -> LabSystem:
    """Nodes that count boundary values, or amounts whose sums are almost certainly distinct."""

    def large_count(_: Turn) -> Count:
        return Count(random.choice((1, -1)) * random.randint(1, 10**6))

    counts = [
        large_count,
        lambda _: Count(boundary_integer(random)),
        lambda _: Count(random.choice((1, -1))),
    ]
    system = _gossiping_nodes(random, n or _cluster_size(random))
    return replace(system, operations=random.sample(counts, len(counts)))


def baskets(random: Random, n: int = 0) -> LabSystem:
    """Nodes that add and remove a few similar items. A read before a removal reveals what the removal observes."""
    items = similar_strings(random, max_count=12)

    def add_and_remove(_: Turn) -> list[Add | Remove]:
        item = random.choice(items)
        return [Add(item), Remove(item)]

    def start_over(_: Turn) -> list[Add | Look | Remove]:
        """Remove the usual items and add one, which is lost if its tag has been used before."""
        return [Look(), *map(Remove, items[:3]), Add(random.choice(items)), Look()]

    return replace(
        _gossiping_nodes(random, n or _cluster_size(random)),
        operations=[
            lambda _: Add(random.choice(items)),
            lambda _: [Look(), Remove(random.choice(items))],
            lambda _: [Look(), Remove(random.choice(items)), Look()],
            add_and_remove,
            start_over,
            start_over,
            lambda _: Look(),
        ],
    )


def distinct_baskets(random: Random, n: int) -> LabSystem:
    """Nodes that add a new item every time, so that no other addition hides one that was lost."""
    items: list[str] = []

    def add(turn: Turn) -> Add:
        items.append(f"item {turn.number}")
        return Add(items[-1])

    def remove(_: Turn) -> list[Look | Remove]:
        return [Look(), Remove(random.choice(items or ["nothing"]))]

    return replace(_gossiping_nodes(random, n), operations=[add, add, remove])


def for_processes(system: LabSystem) -> LabSystem:
    """Scale a system down to a few seconds of real time."""
    return replace(
        system,
        unit=SHORT_PERIOD,
        settings={"PERIOD": SHORT_PERIOD},
        settle=system.settle * SHORT_PERIOD / system.unit,
        faults=(CRASH, PARTITION, LOSS) if system.crashable else (),
        max_clients=3,
        max_operations=min(20, system.max_operations),
        max_outage=6,
        audit={AUDITOR: [Call(node, Look(), CLIENT_TIMEOUT) for node in system.names]},
    )


def smaller_amounts(trial: Trial) -> Iterator[Trial]:
    """Yield trials in which a count is closer to zero."""
    return with_smaller_field(trial, Count, "amount", (1, -1, 2, -10, 10))


# Systems that exceed the limits that a solution might put on its messages, memory, rounds or peers.
#
# Random trials stay small, and their gossip usually delivers an update before many others follow it. Here, a partition
# holds the updates back, so that a node must remember all of them for a long time and then deliver them at once.

# Each of these is a little larger than a common limit.
MANY_UPDATES = 270
MANY_ROUNDS = 520
LONG_STRING = 260 * "z"

FEW_UPDATES = 3
VISITS = 6  # The number of clients that come during lasting faults, and again just before those end.
CLIENTS = 10  # With this many, even the largest batch of requests is done within one phase.
PHASE = 4 * LONG_PERIOD  # Long rounds keep the number of large messages small.
# By the number of nodes. A node that rarely contacts a silent peer is late only after partitions of some lengths.
SPLIT_ROUNDS = {2: range(210, 250, 12), 4: range(30, 120, 12)}

Task = Callable[[Random, int], LabSystem]  # Returns a task's system for a number of nodes.
Updates = Callable[[Random, int], list[Message]]  # Draws this many updates, each of which changes the final value.
Batch = Mapping[str, Sequence[Message]]  # The requests for each node.


def distinct_news(random: Random, count: int) -> list[Message]:
    """Draw reports of different news items."""
    return [Tell(news) for news in _distinct_strings(random, count)]


def distinct_counts(random: Random, count: int) -> list[Message]:
    """Draw amounts that are too large and irregular for two errors to cancel out."""
    return [Count(random.choice((1, -1)) * random.randint(1, 10**6)) for _ in range(count)]


def distinct_additions(random: Random, count: int) -> list[Message]:
    """Draw additions of different items."""
    return [Add(item) for item in _distinct_strings(random, count)]


def backlog(task: Task, updates: Updates, seconds: float, random: Random) -> LabSystem:
    """Two nodes, one of which receives hundreds of updates during a partition."""
    busy, other = random.sample(("n1", "n2"), 2)
    during = {busy: updates(random, MANY_UPDATES), other: updates(random, FEW_UPDATES)}
    return _partitioned(task(random, 2), [{}, during], seconds)


def burst(task: Task, updates: Updates, random: Random) -> LabSystem:
    """Two nodes without faults, one of which has hundreds of patient clients. Half of them undo their additions."""
    requests = [(update, *_removals(n % 2 * [update])) for n, update in enumerate(updates(random, MANY_UPDATES))]
    calls = {f"c{n}": [Call("n1", request, REPLY_TIMEOUT) for request in own] for n, own in enumerate(requests, 1)}
    return replace(_scripted(task(random, 2), []), fixed_workload=calls)


def long_partition(task: Task, updates: Updates, random: Random) -> LabSystem:
    """Two nodes that cannot deliver their last updates for hundreds of rounds. Some of these may be removals."""
    batches = _two_batches(random, updates, ("n1", "n2"))
    return _partitioned(task(random, 2), batches, seconds=MANY_ROUNDS * LONG_PERIOD)


def many_writers(task: Task, updates: Updates, n: int, random: Random, *, phases: int = 1) -> LabSystem:
    """A cluster in which every node receives an update in each phase."""
    return _scripted(task(random, n), [{node: updates(random, 1) for node in node_names(n)} for _ in range(phases)])


def divided_writers(task: Task, updates: Updates, n: int, writers: int, random: Random) -> LabSystem:
    """A cluster that receives updates during a partition. Then all nodes restart, or one pauses if none may crash."""
    system = task(random, n)
    first = {node: updates(random, 2) for node in random.sample(system.names, writers)}
    outage = BLACKOUT if system.crashable else PAUSE
    faults = PARTITION.draw(random, system.names, Window(0.0, 2.5 * PHASE, LONG_PERIOD))
    faults += renumbered(outage.draw(random, system.names, Window(1.5 * PHASE, 2.5 * PHASE, LONG_PERIOD)), 2)
    system = _scripted(system, [first, {node: _removals(first[node][1:]) for node in first}])
    return replace(system, fixed_faults=[*system.fixed_faults, *faults])


def split_in_half(task: Task, updates: Updates, n: int, rounds: int, random: Random) -> LabSystem:
    """Two halves that get no later requests. In a pair, each node still hears from a peer, and may neglect the rest."""
    nodes = random.sample(node_names(n), n)
    system = _scripted(task(random, n), _two_batches(random, updates, nodes))
    end = round(PHASE + rounds * LONG_PERIOD, 6)
    partition = begin_and_end(PHASE, end, "partition", sorted(nodes[: n // 2]), sorted(nodes[n // 2 :]))
    return replace(system, fixed_faults=[*system.fixed_faults, *partition])


def splits(task: Task, updates: Updates, random: Random, size: int) -> Iterator[Trial]:
    """Yield a trial for each size and length in `SPLIT_ROUNDS`."""
    for n, lengths in SPLIT_ROUNDS.items():
        for rounds in lengths:
            yield from FullTrials(partial(split_in_half, task, updates, n, rounds))(random, size)


def lasting_faults(task: Task, updates: Updates, sizes: Sequence[int], rounds: int, random: Random) -> LabSystem:
    """Clients that update and read throughout a series of short faults and then a long partition, up to its end.

    At first, every node is alone, and only one of them has clients. That node restarts if the task permits crashes.
    It is alone again during the long partition, which also divides the other nodes.
    """
    system = task(random, random.choice(sizes))
    nodes = system.names
    first = random.choice(nodes)
    end = rounds * LONG_PERIOD
    faults = list(begin_and_end(0.0, PHASE, "partition", *([node] for node in nodes), number=1))
    kinds = [*PARTITIONS, ISOLATE_BUSIEST, PAUSE]
    if system.crashable:
        faults += begin_and_end(0.3 * PHASE, 0.4 * PHASE, "crash", first, number=2)
        kinds += [CRASH, CRASH_BUSIEST]
    faults += fault_series(random, kinds, nodes, Window(PHASE, end / 3, LONG_PERIOD), length=(1, 6), gap=(0.5, 3))
    lasting = Window(end / 3, end, LONG_PERIOD)
    others = [node for node in nodes if node != first]
    faults += begin_and_end(lasting.begin, lasting.end, "partition", [first], others, number=3)
    faults += renumbered(random.choice((*PARTITIONS, ISOLATE_BUSIEST)).draw(random, nodes, lasting), 3)

    visits = [(at, first) for at in (0.1 * PHASE, 0.5 * PHASE, end - PHASE)]
    visits += [(random.uniform(PHASE, end), random.choice(nodes)) for _ in range(VISITS)]
    visits += [(end - PHASE, node) for node in random.sample(others, min(VISITS, len(others)))]
    workload = {}
    for number, ((at, node), update) in enumerate(zip(visits, updates(random, len(visits)), strict=True), 1):
        requests = [Look(), update, Look(), *_removals(number % 2 * [update])]
        workload[f"c{number}"] = [TimedCall(node, request, CLIENT_TIMEOUT, at=round(at, 6)) for request in requests]
    return replace(_scripted(system, []), fixed_workload=workload, fixed_faults=[*system.fixed_faults, *faults])


def idle_after_restart(task: Task, updates: Updates, random: Random) -> LabSystem:
    """Nodes that all restart, once or twice, before their last updates have spread. No later update prompts them."""
    nodes = node_names(random.choice((2, 3)))
    writers = random.sample(nodes, random.randint(1, len(nodes)))
    system = _scripted(task(random, len(nodes)), _two_batches(random, updates, writers))
    faults = list(begin_and_end(PHASE, 3 * PHASE, "partition", *([node] for node in nodes)))
    for node in nodes:
        at = random.uniform(1.1, 1.5) * PHASE
        for _ in range(random.randint(1, 2)):
            faults += begin_and_end(round(at, 6), round(at + LONG_PERIOD, 6), "crash", node, number=len(faults))
            at += random.uniform(1.1, 2.5) * LONG_PERIOD
    return replace(system, fixed_faults=faults)


def restarts_after_recovery(task: Task, updates: Updates, random: Random) -> LabSystem:
    """Updates that spread after a fault, and then a restart of some nodes, whose peers may think them up to date."""
    nodes = node_names(random.choice((2, 3, 3, 4)))
    system = _scripted(task(random, len(nodes)), _two_batches(random, updates, subset(random, nodes)))
    healed_at = 2 * PHASE
    faults = random.choice((*PARTITIONS, LOSS)).draw(random, nodes, Window(PHASE, healed_at, LONG_PERIOD))
    quiet_until = healed_at + random.uniform(0.2, 1) * CONVERGENCE_ROUNDS * LONG_PERIOD
    for node in random.sample(nodes, random.randrange(1, len(nodes))):
        at = quiet_until + random.uniform(0, 2) * LONG_PERIOD
        faults += begin_and_end(round(at, 6), round(at + LONG_PERIOD, 6), "crash", node, number=len(faults))
    return replace(system, fixed_faults=faults)


def used_after_restart(task: Task, updates: Updates, random: Random) -> LabSystem:
    """A node that merges its peer's updates, restarts, and receives every kind of request before any further gossip."""
    node, peer = random.sample(("n1", "n2"), 2)
    first, second = _two_batches(random, updates, [peer])
    # The read before each removal reveals whether the node still has the item.
    requests = [request for removal in _removals([*second[peer], *first[peer]]) for request in (Look(), removal)]
    system = _scripted(task(random, 2), [first, second, {}, {node: [*requests, *updates(random, 1)]}], clients=1)
    faults = [*begin_and_end(2 * PHASE, 4 * PHASE, "partition", [node], [peer])]
    return replace(system, fixed_faults=[*faults, *begin_and_end(2.2 * PHASE, 2.6 * PHASE, "crash", node, number=2)])


def long_count_history(task: Task, random: Random) -> LabSystem:
    """A counter that restarts with hundreds of counts, and receives old messages again."""
    return _long_history(task, random, *(distinct_counts(random, count) for count in (140, 140, FEW_UPDATES)))


def long_basket_history(task: Task, random: Random) -> LabSystem:
    """A basket that restarts with hundreds of canceled additions, half of which are of the same item."""
    repeated, *others = distinct_additions(random, MANY_UPDATES // 2)
    before = [*others, *[repeated] * (MANY_UPDATES // 2)]
    random.shuffle(before)
    removed = [repeated, *random.sample(others, len(others) - FEW_UPDATES)]
    during = [*_removals(removed), *distinct_additions(random, FEW_UPDATES)]
    return _long_history(task, random, before, during, distinct_additions(random, FEW_UPDATES))


def _long_history(task: Task, random: Random, *requests: Sequence[Message]) -> LabSystem:
    """Send one node requests before a partition, during it, and after a restart that happens before it heals."""
    node = random.choice(("n1", "n2"))
    system = _partitioned(task(random, 2), [{node: batch} for batch in requests], seconds=2 * PHASE)
    # The crash precedes the next round, because a redelivery of that gossip would restore what the node did not store.
    restart = begin_and_end(round(1.1 * PHASE, 6), round(1.2 * PHASE, 6), "crash", node, number=2)
    stale = STALE_MESSAGES_WITHOUT_LOSS.draw(random, system.names, Window(3 * PHASE, 5 * PHASE, LONG_PERIOD))
    return replace(system, fixed_faults=[*system.fixed_faults, *restart, *(replace(step, fault=3) for step in stale)])


def _two_batches(random: Random, updates: Updates, nodes: Sequence[str]) -> list[Batch]:
    """Draw a few updates for each node, and then one more. In a basket, the second batch also has removals."""
    first = {node: updates(random, FEW_UPDATES) for node in nodes}
    second = {node: [*_removals(first[node][:1]), *updates(random, 1)] for node in nodes}
    return [first, second]


def _partitioned(system: LabSystem, batches: Sequence[Batch], seconds: float) -> LabSystem:
    """Script a system of two nodes, and separate them when the second phase begins."""
    partition = begin_and_end(PHASE, PHASE + seconds, "partition", ["n1"], ["n2"], number=1)
    return replace(_scripted(system, batches), fixed_faults=[*system.fixed_faults, *partition])


def _scripted(system: LabSystem, batches: Sequence[Batch], clients: int = CLIENTS) -> LabSystem:
    """Replace the random operations and faults of a system with one batch of requests per phase."""
    workload: dict[str, list[Call]] = {}
    for phase, batch in enumerate(batches):
        requests = [(node, request) for node in batch for request in batch[node]]
        for number, (node, request) in enumerate(requests):
            call = TimedCall(node, request, CLIENT_TIMEOUT, at=round(phase * PHASE, 6))
            workload.setdefault(f"c{number % clients + 1}", []).append(call)
    return replace(
        system,
        unit=LONG_PERIOD,
        settings={"PERIOD": LONG_PERIOD},
        settle=system.settle * LONG_PERIOD / system.unit,
        operations=(),
        faults=(),
        crashable=(),
        fixed_workload=workload,
    )


def _removals(updates: Sequence[Message]) -> list[Message]:
    return [Remove(update.item) for update in updates if isinstance(update, Add)]


def _distinct_strings(random: Random, count: int) -> list[str]:
    """Draw short strings. A large batch also has two long ones, which differ only at the end."""
    strings = [f"{number:x}" for number in random.sample(range(16**5, 16**6), count)]
    if count >= MANY_UPDATES:
        strings[-2:] = [LONG_STRING + string for string in strings[-2:]]
    return strings
