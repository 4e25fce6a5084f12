"""The steps of each task. They suit any design, because they use only clients, faults and measurements."""

from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from random import Random
from typing import Any, NoReturn
from weakref import WeakSet

from ds101.errors import Timeout, Unreachable
from ds101.event import Event
from ds101.history import Operation
from ds101.labs.lab14 import analysis
from ds101.labs.lab14.analysis import Figure, Measurement
from ds101.labs.lab14.given import CompareAndSet, Get, Move, Put, Replica, Reply, Request, group_of
from ds101.labs.lab14.harness import SearchState, nodes_of
from ds101.labs.lab14.scenarios import systems
from ds101.labs.lab14.scenarios.systems import DEADLINE, DELETION_TIME, UNIT, WINDOW, grouped_nodes
from ds101.labs.lab14.stages import READ_BENCHMARK
from ds101.labs.ladders import Example, Ladder
from ds101.labs.ladders.example import CALL_TIMEOUT, MAX_BYTES, MAX_EVENTS, NodesOf, answers_by_node
from ds101.labs.ladders.headlines import mismatch
from ds101.labs.specification import Parts
from ds101.labs.stages.analysis.state_size import Measure, Measured, growth_sentence, peak
from ds101.labs.stages.harness.harness_nodes import nodes_for
from ds101.labs.stages.limits.event_limits import LabSimulation
from ds101.text import join_names
from ds101.trials import Run, Trial
from ds101.trials.fault_schedule import FaultSchedule
from ds101.units import Seconds

NODES = ("n1", "n2", "n3")
HALVES = (["n1", "n2"], ["n3", "n4"])
GROUP_A, GROUP_B = grouped_nodes("a"), grouped_nodes("b")
SHORT_WAIT = 2 * UNIT  # How long a client tries if it may get no Reply, or must get none.
SHORT_DEADLINE = 5 * UNIT  # This also leaves time for an election.
LONG_VALUE = "".join(map(str, range(500)))  # A copy of it shows in a node's size, wherever the node keeps it.
MIN_COPY_SIZE = 300  # In bytes. This allows for compression.
BACKOFF = 0.1  # A client's timeouts and pauses grow to this share of its wait so far.


def _nodes(part: str, names: Sequence[str]) -> NodesOf:
    def build(parts: Parts) -> Any:
        configure: Any = nodes_of(part)(parts)
        return configure({"MOST_ENTRIES": Replica.MOST_ENTRIES, "inspected": True, "names": names})

    return build


def _shown(message: Request | Reply) -> str:
    return repr(message).replace(LONG_VALUE, f"{LONG_VALUE[:10]}…")


class _Clients:
    """The clients of one example. Like the graded ones, they begin at the node that last sent a Reply."""

    def __init__(self, example: Example) -> None:
        self.example = example
        self.server = ""
        self._earlier_calls = 0

    @property
    def decisive_call(self) -> list[Operation]:
        """The attempt at the latest request that got its Reply, or else the first one that a running node ignored."""
        world = self.example.world
        attempts = world.history[self._earlier_calls :]
        answered = [call for call in attempts if isinstance(call.reply, Reply)]
        ignored = [call for call in attempts if call.reply is None and world.condition(call.node) != "crashed"]
        return (answered or ignored)[:1]

    def fail(self, problem: str) -> NoReturn:
        """End the step because of the outcome of the latest request."""
        self.example.fail(problem, about=self.decisive_call)

    def require_value(self, reply: Reply, value: str | None, reason: str = "") -> None:
        """End the step unless the latest Reply has this value."""
        if reply.value != value:
            # The node that was asked may have forwarded the request, so it need not be the sender.
            self.fail(f"{mismatch('The store', reply, Reply(value))}\n{reason}".strip())

    def attempt(self, request: Request, nodes: Sequence[str] = (), deadline: Seconds = DEADLINE) -> Reply | None:
        """Try these nodes, or all nodes, in turn. Return the Reply, or None if there is none by the deadline."""
        world, lines = self.example.world, self.example.lines
        nodes = nodes or world.nodes
        first = nodes.index(self.server) if self.server in nodes else 0
        began, text = world.now, _shown(request)
        self.example.note(f"{', '.join(nodes)}: {text}")
        self._earlier_calls = len(world.history)
        refusals: dict[str, str] = {}
        while (waited := world.now - began) < deadline:
            for node in (*nodes[first:], *nodes[:first]):
                with suppress(Timeout, Unreachable):
                    reply = world.client(request.client).call(node, request, max(CALL_TIMEOUT, BACKOFF * waited))
                    if isinstance(reply, Reply):
                        self.server = node
                        lines[-1] = f"{node}: {text} → {_shown(reply)}"
                        return reply
                    refusals[node] = _shown(reply)
            world.wait(max(UNIT / 4, BACKOFF * waited))
        lines[-1] += f" → no Reply within {deadline:g} s"
        if refusals:
            lines[-1] += f", only {answers_by_node(refusals)}"
        return None

    def complete(self, request: Request, nodes: Sequence[str] = ()) -> Reply:
        """Return the Reply to a request, and end the step if there is none."""
        reply = self.attempt(request, nodes)
        if reply is None:
            tried = join_names(nodes or self.example.world.nodes)
            self.fail(f"The {type(request).__name__} got no Reply from {tried}. One of them should have sent a Reply.")
        return reply

    def expect(self, request: Request, value: str | None, nodes: Sequence[str] = ()) -> None:
        """End the step unless a request gets a Reply with this value."""
        self.require_value(self.complete(request, nodes), value)

    def expect_no_reply(self, nodes: Sequence[str] = ()) -> None:
        """End the step if a write gets a Reply from nodes that cannot reach a majority."""
        reply = self.attempt(Put("eve", 1, "gate", "open"), nodes, SHORT_WAIT)
        if reply is not None:
            self.fail(f"{self.server} replied to a write that no other node could have received.")

    def write_many(self, key: str, numbers: range, nodes: Sequence[str]) -> None:
        """Complete a write for each number, and keep their lines only if one fails."""
        before = len(self.example.lines)
        for number in numbers:
            self.complete(Put("cy", number, key, f"{number:05}"), nodes)
        del self.example.lines[before:]


def _sends(example: Example, after: int = 0) -> list[Event]:
    """Return the events in which one node has sent a message to another, from a position in the trace on."""
    nodes = example.world.nodes
    sends = (event for event in example.world.trace.events[after:] if event.kind == "send" and event.src != event.dst)
    return [event for event in sends if event.src in nodes and event.dst in nodes]


def _measured_state(example: Example, node: str) -> Measured:
    measured: Measured = example.world.call(node, Measure())
    return measured


def _size(example: Example, node: str) -> int:
    return _measured_state(example, node).size


def _last_peer_message(example: Example, node: str) -> list[Event]:
    """Return the latest delivery from another node to this one, or else its latest request, as a place for a card."""
    deliveries = [event for event in example.world.trace if (event.kind, event.node) == ("deliver", node)]
    from_peers = [event for event in deliveries if event.src != node and event.src in example.world.nodes]
    requests = [event for event in deliveries if event.type not in (Measure.__name__, SearchState.__name__)]
    return (from_peers or requests)[-1:]


def _warm_up(example: Example) -> tuple[_Clients, list[str]]:
    """Complete two writes, and rank the nodes by their part in the second. A leader, if there is one, comes first."""
    clients = _Clients(example)
    clients.expect(Put("ada", 1, "seat", "free"), None)
    example.world.wait(UNIT)  # The first write may have needed an election, in which every node is busy.
    began = example.mark()
    clients.expect(Put("ada", 2, "seat", "Ada"), "free")
    sends = _sends(example, after=began)
    receivers = {node: {event.dst for event in sends if event.src == node} for node in NODES}
    counts = Counter(event.src for event in sends)
    return clients, sorted(NODES, key=lambda node: (-len(receivers[node]), -counts[node], node != clients.server))


def _require_majority(example: Example) -> None:
    """Check that a node does not act alone. Otherwise, a step could work only until the student adds replication."""
    example.begin()
    example.partition(*([node] for node in NODES))
    _Clients(example).expect_no_reply()


# Task 1

STORE_LADDER = Ladder("Store", nodes=_nodes("Store", NODES))


@STORE_LADDER.step
def puts_and_gets(example: Example) -> None:
    """Answer `Put` and `Get`.

    Keep the values in a dictionary, and send a `Reply` with the value that the key had before. For now, one node may do
    this on its own.
    """
    clients = _Clients(example)
    clients.expect(Put("ada", 1, "seat", "Ada"), None)
    clients.expect(Get("ada", 2, "seat"), "Ada")
    clients.expect(Put("ada", 3, "seat", "Bob"), "Ada")
    clients.expect(Get("ada", 4, "seat"), "Bob")
    clients.expect(Get("ada", 5, "row"), None)


@STORE_LADDER.step
def compares_and_sets(example: Example) -> None:
    """Answer `CompareAndSet`.

    Change the value only if it equals `expected`. In both cases, reply with the value that the key had before.
    """
    clients = _Clients(example)
    clients.expect(CompareAndSet("ada", 1, "seat", None, "Ada"), None)
    clients.expect(CompareAndSet("bob", 1, "seat", None, "Bob"), "Ada")
    clients.expect(CompareAndSet("ada", 2, "seat", "Ada", ""), "Ada")
    clients.expect(CompareAndSet("bob", 2, "seat", None, "Bob"), "")
    clients.expect(Get("bob", 3, "seat"), "")


@STORE_LADDER.step
def deduplicates(example: Example) -> None:
    """Execute each write only once.

    Remember the number and the result of each client's latest write. A retry gets that result again, and a copy of an
    earlier request changes nothing.
    """
    clients = _Clients(example)
    first = Put("ada", 1, "seat", "Ada")
    clients.expect(first, None)
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada")
    clients.expect(first, None)
    clients.expect(Put("ada", 2, "seat", "free"), "Bob")
    example.note("A late copy of ada's first request arrives, and any response to it is ignored:")
    example.call(clients.server, first, client="ada")
    clients.expect(Get("bob", 2, "seat"), "free")
    unsuccessful = CompareAndSet("bob", 3, "seat", "Ada", "Bob")
    clients.expect(unsuccessful, "free")
    clients.expect(Put("ada", 3, "seat", "Ada"), "free")
    clients.expect(unsuccessful, "free")


@STORE_LADDER.step
def replicates(example: Example) -> None:
    """Copy each write to the other nodes.

    Define a message that carries writes to the other `self.members`, which keep them too. If your design has a leader,
    it can be a fixed node for now, and the others can send `Redirect`.
    """
    clients, _ = _warm_up(example)
    before = {node: _size(example, node) for node in NODES}
    clients.expect(Put("bob", 1, "poster", LONG_VALUE), None)
    example.wait(SHORT_WAIT)
    growth = {node: _size(example, node) - before[node] for node in NODES}
    example.note(f"Their state has grown by {join_names([f'{growth[node]:,} bytes at {node}' for node in NODES])}.")
    copies = sum(size >= MIN_COPY_SIZE for size in growth.values())
    example.require(
        copies >= 2,
        f"{'Only one' if copies else 'No'} node kept the value of {len(LONG_VALUE):,} characters. At least two should "
        "have kept it.",
        about=clients.decisive_call,
    )


@STORE_LADDER.step
def waits_for_majority(example: Example) -> None:
    """Reply once a majority has the request.

    Count acknowledgments, including the node's own. Two of three nodes are enough, but a node that is cut off from the
    others must not send a `Reply` to a write.
    """
    clients, (first, second, third) = _warm_up(example)
    example.crash(third)
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", [first, second])
    example.partition([first], [second])
    clients.expect_no_reply([first, second])


@STORE_LADDER.step
def catches_up(example: Example) -> None:
    """Let a node catch up on what it has missed.

    Messages can be lost, and a node that has missed a write must still get it. It is enough to send what the node lacks
    along with a later write. A periodic message works too.
    """
    clients, (first, second, third) = _warm_up(example)
    before = _size(example, third)
    example.partition([first, second], [third])
    clients.expect(Put("bob", 1, "poster", LONG_VALUE), None, [first, second])
    example.heal()
    example.partition([first, third], [second])
    clients.expect(Put("bob", 2, "seat", "Bob"), "Ada", [first, third])
    example.wait(SHORT_WAIT)
    if _size(example, third) - before >= MIN_COPY_SIZE:
        return
    # A design may also fetch a value only when a client asks for it.
    example.note(f"{third} has still not received the write to 'poster'.")
    example.heal()
    example.partition([second, third], [first])
    reply = clients.attempt(Get("bob", 3, "poster"), [second, third])
    if reply is None or reply.value != LONG_VALUE:
        outcome = "no Reply" if reply is None else _shown(reply)
        clients.fail(f"A read of 'poster' got {outcome}. {third} should have caught up on the write that it missed.")


@STORE_LADDER.step
def serves_with_any_majority(example: Example) -> None:
    """Let any majority serve the clients.

    Any node may be down from the beginning, so a leader must be elected. Write this in four parts: (a) put a term in
    every message, adopt a higher one and step down, and reject a lower one; (b) after a random timeout, ask for votes
    in the next term; (c) vote once per term, and lead with a majority; (d) as the leader, send heartbeats that restart
    the others' timeouts. A design without a leader needs no election.
    """
    for absent in NODES:
        example.begin()
        example.crash(absent)
        clients, others = _Clients(example), [node for node in NODES if node != absent]
        clients.expect(Put("ada", 1, "seat", "Ada"), None, others)
        clients.expect(Get("ada", 2, "seat"), "Ada", others)
    _require_majority(example)


@STORE_LADDER.step
def takes_over(example: Example) -> None:
    """Keep every acknowledged write when another majority takes over.

    Perhaps only one node of the new majority has the latest write. A node that takes over must have that write, or get
    it, before it serves clients.
    """
    for seed in (1, 2, 3):  # Which node takes over may be a matter of chance.
        example.begin(seed=seed)
        clients, (first, *others) = _warm_up(example)
        informed, behind = others if seed % 2 else reversed(others)
        example.partition([first, informed], [behind])
        clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", [first, informed])
        example.heal()
        example.partition([first], [informed, behind])
        clients.expect(Put("bob", 2, "seat", "free"), "Bob", [behind, informed])
    clients.expect_no_reply([first])


@STORE_LADDER.step
def survives_even_split(example: Example) -> None:
    """Stay consistent when four nodes split in half.

    A majority is more than half of `self.members`. At most one half may complete writes.
    """
    _require_majority(example)
    example.begin(_nodes("Store", [node for half in HALVES for node in half]))
    clients = _Clients(example)
    clients.expect(Put("ada", 1, "seat", "free"), None)
    example.partition(*HALVES)
    # One half may reply, because a design that needs three nodes for an election can safely commit with two.
    first = clients.attempt(CompareAndSet("ada", 2, "seat", "free", "Ada"), HALVES[0], SHORT_DEADLINE)
    first_call = clients.decisive_call
    second = clients.attempt(CompareAndSet("bob", 1, "seat", "free", "Bob"), HALVES[1], SHORT_DEADLINE)
    if first is not None and second is not None:
        problem = "Both halves replied, although neither knew the other's write."
        example.fail(problem, about=[clients.decisive_call, first_call])


@STORE_LADDER.step
def survives_restart(example: Example) -> None:
    """Survive a crash of all nodes.

    Write what a node has accepted or promised to `self.storage` before it sends a message that depends on it. In
    `start`, recover the values and the clients' results from there.
    """
    clients = _Clients(example)
    clients.expect(Put("ada", 1, "seat", "Ada"), None)
    example.restart(*NODES)
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada")
    example.restart(*NODES)
    clients.expect(Get("ada", 2, "seat"), "Bob")
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada")
    example.begin()
    clients, (first, *others) = _warm_up(example)
    example.crash(*NODES)
    example.restart(*others)
    reply = clients.attempt(Get("bob", 1, "seat"), others, SHORT_DEADLINE)  # Another step requires the takeover.
    if reply is not None:
        clients.require_value(reply, "Ada", f"A node besides {first} should have stored the last write.")


def _require_steady_peaks(clients: _Clients, nodes: Sequence[str]) -> None:
    """Measure the nodes after every write, and end the step if one grows far beyond its early peak."""
    example = clients.example
    peaks = dict.fromkeys(nodes, Measured(0))
    for number in range(1, 3 * WINDOW + 1):
        clients.write_many("row", range(number, number + 1), nodes)
        for node in nodes:
            measured = _measured_state(example, node)
            if number <= WINDOW:
                peaks[node] = peak([peaks[node], measured])
            elif measured.size > analysis.size_limit(peaks[node].size):
                example.note(f"A client writes to one key {number} times.")
                example.fail(
                    f"The state of {node} peaked at {peaks[node].size:,} bytes in the first {WINDOW} writes, "
                    f"and then grew to {measured.size:,}. {growth_sentence(peaks[node], measured)}",
                    about=_last_peer_message(example, node),
                )
    example.note(f"A client writes to one key {3 * WINDOW} times.")


@STORE_LADDER.step
def stays_bounded(example: Example) -> None:
    """Keep the state bounded, even while a node is down.

    If you keep a log, replace its executed commands with a snapshot when there are more than `self.MOST_ENTRIES`. Send
    the snapshot to a node that needs those commands.
    """
    clients, (first, second, third) = _warm_up(example)
    example.partition([first, second], [third])
    running, interval = [first, second], systems.MEASUREMENT_INTERVAL
    peaks = dict.fromkeys(running, 0)
    for number in range(1, WINDOW, interval):
        clients.write_many("row", range(number, number + interval), running)
        peaks = {node: max(size, _size(example, node)) for node, size in peaks.items()}
    clients.write_many("row", range(WINDOW, 2 * WINDOW + 1), running)
    example.note(f"A client writes to one key {2 * WINDOW} times.")
    if any(_size(example, node) > analysis.size_limit(size) for node, size in peaks.items()):
        # A bounded state rises and falls, and these few samples may have missed its early peaks.
        example.begin()
        clients, (first, second, third) = _warm_up(example)
        example.partition([first, second], [third])
        _require_steady_peaks(clients, [first, second])
    example.heal()
    example.partition([first], [second, third])
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", [third, second])
    clients.expect_no_reply([first])


# Task 2

FAST_LADDER = Ladder("FastStore", nodes=_nodes("FastStore", NODES))


def _measure(example: Example, trial: Trial, story: str, measure: Callable[[Run], Measurement]) -> Measurement:
    """Run a graded benchmark or its beginning. Another workload could fail a solution that meets the targets."""
    example.lines[:] = [story]
    simulation = partial(LabSimulation, latency=trial.latency, most_events=MAX_EVENTS, most_bytes=MAX_BYTES)
    run = trial.run_unchecked(nodes_for(READ_BENCHMARK, example.parts), simulation)
    if run.error:
        raise run.error
    if problem := analysis.unanswered_request(run):
        example.fail(problem)
    return measure(run)


def _shortened(trial: Trial, calls: int) -> Trial:
    """Return a trial in which each client stops after this many calls."""
    return trial.with_workload(tuple((client, workload[:calls]) for client, workload in trial.workload))


def _require_targets(example: Example, *figures: Figure) -> None:
    missed = [str(figure) for figure in figures if not figure.is_met]
    if missed:
        example.fail(f"The benchmark measured {join_names(missed)}.")
    _require_majority(example)  # A store could otherwise meet the targets by not replicating anything.


@FAST_LADDER.step
def reads_cheaply(example: Example) -> None:
    """Answer reads without writing to storage.

    A `Get` changes nothing, so a node that knows the latest value can answer it from memory. Meet the target for cheap
    reads.
    """
    trial = next(systems.read_benchmark(Random(1), 1))
    story = f"One client writes a key, and then reads it {systems.READS} times."
    _require_targets(example, *_measure(example, trial, story, analysis.measure_reads).figures)


@FAST_LADDER.step
def reads_latest_value(example: Example) -> None:
    """Never answer a cheap read with a stale value.

    A node that is cut off may not know of the others' newer writes. Before it answers, it needs a majority's
    confirmation, either from a new round of messages or from a lease.
    """
    reads_cheaply(example)
    example.begin()
    clients, (first, *others) = _warm_up(example)
    clients.expect(Get("ada", 3, "seat"), "Ada")
    example.partition([first], others)
    example.world.postpone_timers(first)
    example.note(f"From now on, the timers of {first} are late.")
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", others)
    reply = clients.attempt(Get("ada", 4, "seat"), [first], SHORT_WAIT)
    if reply is not None:
        clients.require_value(reply, "Bob", f"{first} is cut off, so it must wait instead of sending a stale value.")


@FAST_LADDER.step
def batches(example: Example) -> None:
    """Send few messages under load.

    Collect the requests that arrive close together, reads included, and let one round of messages serve all of them.
    """
    trial = next(systems.load_benchmark(Random(1), 1))
    story = f"{systems.LOAD_CLIENTS} clients alternate between reads and writes at five nodes."
    # The whole benchmark is slow, above all without batching, so it runs only if a short one misses a target.
    figures, breakdown = _measure(example, _shortened(trial, calls=3), story, analysis.measure_load)
    if not all(figure.is_met for figure in figures):
        figures, breakdown = _measure(example, trial, story, analysis.measure_load)
    example.note(breakdown)
    _require_targets(example, *figures)


@FAST_LADDER.step
def idles_quietly(example: Example) -> None:
    """Send few messages while idle.

    Three idle nodes may send 25 messages per second in all. Find out which periodic messages, or which replies to them,
    you can leave out.
    """
    trial = next(systems.recovery_benchmark(Random(1), 1))
    # The idle time comes first, so the run can end after one crash and its three writes.
    faults = FaultSchedule(trial.faults.steps[:2], trial.faults.steps[1].at)
    trial = replace(_shortened(trial, calls=4), faults=faults)
    (_, idle), breakdown = _measure(example, trial, "Three nodes are idle after one write.", analysis.measure_recovery)
    example.note(breakdown)
    _require_targets(example, idle)


@FAST_LADDER.step
def recovers_quickly(example: Example) -> None:
    """Recover from a crash within 200 ms.

    If the other nodes depend on the one that crashed, they must notice its silence early, and they must not compete to
    take over.
    """
    trial = next(systems.recovery_benchmark(Random(1), 1))
    story = f"Three nodes take turns at crashing, {systems.CRASHES} times in all. A client writes after each crash."
    (recovery, _), _ = _measure(example, trial, story, analysis.measure_recovery)
    _require_targets(example, recovery)


@FAST_LADDER.step
def sends_small_messages(example: Example) -> None:
    """Keep messages small.

    Send commands or changes. Only a node that has fallen behind needs all the data.
    """
    trial = next(systems.size_benchmark(Random(1), 1))
    story = f"One client uses {systems.FEW_KEYS} keys, before and after the store grows to {systems.MANY_KEYS} keys."
    figures, breakdown = _measure(example, trial, story, analysis.measure_sizes)
    example.note(breakdown)
    _require_targets(example, *figures)


# Task 3

SHARDED_LADDER = Ladder("ShardedStore", nodes=_nodes("ShardedStore", GROUP_A + GROUP_B))
SHARD = 0  # This is the shard of the key "seat", and group a owns it at first.

# The classes that have missed the deadline since their first step began. Such a class is certainly not correct, so its
# later steps can give up early. Waiting out the deadline in each of them would take seconds of real time.
_stuck: WeakSet[type] = WeakSet()


class _ShardClients(_Clients):
    """Clients that wait for the whole deadline only until the solution has missed it once."""

    def attempt(self, request: Request, nodes: Sequence[str] = (), deadline: Seconds = DEADLINE) -> Reply | None:
        store = self.example.parts["ShardedStore"]
        reply = super().attempt(request, nodes, min(deadline, SHORT_DEADLINE) if store in _stuck else deadline)
        if reply is None and deadline == DEADLINE:
            _stuck.add(store)
        return reply


def _sell_seat(example: Example) -> _Clients:
    example.note(f"The key 'seat' is in shard {SHARD}, which belongs to group a at first.")
    clients = _ShardClients(example)
    clients.expect(Put("ada", 1, "seat", "Ada"), None, GROUP_A)
    return clients


def _read_from_other_group(clients: _Clients, key: str, value: str, other_group: Sequence[str]) -> None:
    """Read a key, beginning at the group that does not own it."""
    clients.server = other_group[0]
    clients.expect(Get(f"visitor_{group_of(other_group[0])}", 1, key), value)


def _interrupt_move(clients: _Clients) -> Move:
    """Begin to move the shard to group b while the groups cannot reach each other."""
    move = Move("admin", 1, SHARD, "b")
    clients.example.partition(list(GROUP_A), list(GROUP_B))
    reply = clients.attempt(move, GROUP_A, UNIT)
    if reply is not None:
        clients.fail("The Move got its Reply before group b could have received the shard.")
    clients.example.heal()
    return move


def _replay_first_move(example: Example, sends: Sequence[Event]) -> None:
    example.note("Late copies arrive of all messages that the groups exchanged during the first move.")
    for event in sends:
        example.world.redeliver(event.id)
    example.wait(UNIT)


def _without_group_a(clients: _Clients, request: Request, value: str | None) -> None:
    """Expect group b to reply while it cannot reach group a."""
    clients.example.partition(list(GROUP_A), list(GROUP_B))
    clients.expect(request, value, GROUP_B)
    clients.example.heal()


@SHARDED_LADDER.step
def serves_own_shards(example: Example) -> None:
    """Serve only the shards that the group owns.

    Each group replicates its own shards, which are at first those for which `self.initial_owner` names it. If a request
    is for another shard, send `Redirect`.
    """
    _stuck.discard(example.parts["ShardedStore"])
    clients = _sell_seat(example)
    _read_from_other_group(clients, "seat", "Ada", GROUP_B)
    key = systems.keys_of(1)[0]
    example.note(f"The key {key!r} is in shard 1, which belongs to group b.")
    _without_group_a(clients, Put("bob", 1, key, "Bob"), None)
    _read_from_other_group(clients, key, "Bob", GROUP_A)


@SHARDED_LADDER.step
def moves_to_owner(example: Example) -> None:
    """Answer a `Move` to the current owner.

    Order a `Move` like any other write to its shard. If the target already owns the shard, keep the values and reply.
    """
    serves_own_shards(example)
    del example.lines[2:]  # Only the write to 'seat' matters from here on.
    clients = _ShardClients(example)
    clients.complete(Move("admin", 1, SHARD, "a"))
    clients.expect(Get("ada", 2, "seat"), "Ada", GROUP_A)


@SHARDED_LADDER.step
def moves(example: Example) -> None:
    """Move a shard to another group.

    The source stops serving the shard and sends its values to the target, which replicates them. The `Move` gets its
    `Reply` only when the target can serve the shard alone.
    """
    clients = _sell_seat(example)
    clients.complete(Move("admin", 1, SHARD, "b"))
    _without_group_a(clients, Put("bob", 1, "seat", "Bob"), "Ada")
    server = clients.server
    _read_from_other_group(clients, "seat", "Bob", GROUP_A)
    example.crash(server, *GROUP_A)
    clients.expect(Get("bob", 2, "seat"), "Bob", GROUP_B)
    example.begin()
    _interrupt_move(_sell_seat(example))


@SHARDED_LADDER.step
def moves_results(example: Example) -> None:
    """Move the deduplication table with the shard.

    The target must recognize the retry of a write that the source has executed, and reply with the original result.
    """
    clients = _sell_seat(example)
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", GROUP_A)
    clients.complete(Move("admin", 1, SHARD, "b"))
    example.crash(*GROUP_A)
    clients.expect(Put("bob", 1, "seat", "Bob"), "Ada", GROUP_B)
    clients.expect(Put("ada", 1, "seat", "Ada"), None, GROUP_B)
    clients.expect(Get("bob", 2, "seat"), "Bob", GROUP_B)


@SHARDED_LADDER.step
def finishes_move(example: Example) -> None:
    """Finish a move whose messages were lost.

    Keep an unfinished move in the replicated state, and repeat its message until the other group confirms it. Do not
    rely on the administrator's retries.
    """
    clients = _sell_seat(example)
    move = _interrupt_move(clients)
    example.restart(*GROUP_A)
    clients.expect(Get("bob", 1, "seat"), "Ada")
    clients.complete(move)
    _without_group_a(clients, Get("bob", 2, "seat"), "Ada")


@SHARDED_LADDER.step
def ignores_earlier_move(example: Example) -> None:
    """Move a shard back, and ignore the messages of earlier moves.

    Number the moves of each shard, so that a group can recognize a late copy of a message that it has already acted on.
    """
    clients = _sell_seat(example)
    example.lines[:] = [f"The key 'seat' has the value 'Ada'. It is in shard {SHARD}, which belongs to group a."]
    clients.complete(Move("admin", 1, SHARD, "b"))
    example.world.wait(UNIT / 2)
    old = [event for event in _sends(example) if group_of(event.src) != group_of(event.dst)]
    _without_group_a(clients, Put("bob", 1, "seat", "Bob"), "Ada")
    del example.lines[-3::2]  # Without the partition and its end, the exchange is short enough to be shown in full.
    clients.complete(Move("admin", 2, SHARD, "a"))
    clients.expect(Put("bob", 2, "seat", "free"), "Bob", GROUP_A)
    _replay_first_move(example, old)
    _read_from_other_group(clients, "seat", "free", GROUP_B)
    clients.expect(Get("bob", 3, "seat"), "free", GROUP_A)
    example.lines[:] = [f"Shard {SHARD} has moved to group b and back. Its key 'seat' has the value 'free'."]
    example.partition(list(GROUP_A), list(GROUP_B))
    clients.attempt(Move("admin", 3, SHARD, "b"), GROUP_A, UNIT)
    _replay_first_move(example, old)
    example.heal()
    clients.expect(Get("bob", 4, "seat"), "free")


@SHARDED_LADDER.step
def deletes_moved_shard(example: Example) -> None:
    """Delete a shard that has moved.

    Once the target has confirmed that it has the shard, every node of the source deletes its copy of the values.
    """
    clients = _sell_seat(example)
    key = systems.keys_of(SHARD)[0]
    clients.expect(Put("dee", 1, key, systems.SECRET), None, GROUP_A)
    clients.complete(_interrupt_move(clients))
    example.wait(DELETION_TIME)
    clients.write_many(systems.keys_of(systems.KEPT_SHARD)[0], range(1, WINDOW + 2), GROUP_A)
    example.note(f"A client writes {WINDOW + 1} times to another shard of group a.")
    example.world.wait(UNIT)
    keepers = [node for node in GROUP_A if example.world.call(node, SearchState(systems.SECRET)).was_found]
    if keepers:
        problem = f"The value {systems.SECRET!r} was still in the state of {join_names(keepers)}."
        example.fail(problem, about=_last_peer_message(example, keepers[0]))
    _without_group_a(clients, Get("bob", 2, "seat"), "Ada")
