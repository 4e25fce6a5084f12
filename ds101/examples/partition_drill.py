"""The checks of the replicated store that the reader writes at the end of chapter 11.

The store has three nodes and answers the `Read` and `Write` requests of `board.py`. Each node keeps its replica in the
attribute `gate`. The leader is n1, and it replies only when a majority of the nodes have the gate.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from itertools import chain

from ds101.checks import staleness
from ds101.checks.result import CheckResult, broken, holds
from ds101.draw import Bar, timeline
from ds101.draw.picture import Picture
from ds101.errors import Crash
from ds101.event import Event, base_name
from ds101.examples.board import Gate, Read, Write, Written
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, simulate
from ds101.examples.wrong_gate import GATE, acts_as_one_copy, describe_request, has_valid_reply
from ds101.history import Call, History, Operation, crowd
from ds101.model.node import Node
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.world import World

NODE_OF = {"ada": "n1", "bob": "n2", "cem": "n3"}
MAJORITY, MINORITY = ["n1", "n2", "ada", "bob"], ["n3", "cem"]
# A request that must succeed gets a long timeout, so that a slow machine cannot fail a correct store.
LONG_TIMEOUT, SHORT_TIMEOUT = 20.0, 1.0
PAUSE = 0.002  # Without it, a simulated request would begin at the instant when the previous one ends.
RANDOM_RUNS = 10
BEFORE, DURING, AFTER = "before the partition", "during the partition", "after it healed"
STEPS: tuple[tuple[str, str, Read | Write], ...] = (
    (BEFORE, "ada", Write("B2")),
    (BEFORE, "cem", Read()),
    (DURING, "ada", Write("C3")),
    (DURING, "bob", Read()),
    (DURING, "cem", Read()),
    (AFTER, "cem", Read()),
)


def survives_a_partition(store: type[Node]) -> Outcome:
    """Simulate the partition, isolated nodes and reordered messages. A failure names the next handler to write."""
    create = partial(Simulation, store, n=3, seed=1)
    story = simulate(create, lambda world: _judge(_run_steps(world)), Traffic.PERIODIC)
    worlds = (partial(create, seed=seed) for seed in range(RANDOM_RUNS))
    reordered = (simulate(seeded, _reorder_writes, Traffic.PERIODIC) for seeded in worlds)
    isolated = (simulate(create, trial, Traffic.PERIODIC) for trial in (_isolate_leader, _isolate_n2))
    failure = first_unsolved(chain([story], isolated, reordered))
    if failure is None:
        return story
    if isinstance(failure.result.evidence, Crash):
        return failure
    progress = simulate(create, lambda world: holds(steps=_handler_progress(world)), Traffic.ANY).result.steps
    return replace(failure, result=replace(failure.result, headline="\n".join([failure.result.headline, *progress])))


def partition_and_heal(world: World) -> Picture:
    """Cut off n3 and heal the network, and print what each client saw and the verdict.

    Args:
        world: A new cluster or simulation with three nodes.

    Returns:
        A timeline of what the clients saw.
    """
    history = _run_steps(world)
    for (phase, client, _), operation in zip(STEPS, history, strict=False):
        print(f"{phase:20}  {client} at {operation.node}: {_describe(operation)}")
    result = _judge(history)
    problem = f"✗ Not solved: {result.headline}"
    print("✓ Solved: your store survived, and its history is linearizable." if result else problem)
    return _draw(history, "What the clients saw")


def _handler_progress(world: Simulation) -> Iterator[str]:
    """Follow a write and a read through the three handlers, because a client sees nothing until all of them work."""
    history = world.run({"ada": [Call("n2", Write("B2"))], "bob": [Call("n1", Read())], "cem": [Call("n3", Read())]})
    world.wait(1)
    gates = {world.state(node).get("gate") for node in world.nodes}
    executed = world.state("n1").get("version")
    sent = [event.type for event in world.trace.filter(kinds=["send"])]
    steps = {
        "`accept` gets each request to n1": executed == len(history),
        "`follow` adopts and acknowledges the copies": gates == {"B2"} and sent.count("Copied") >= sent.count("Copy"),
        "`confirm` sends each client its reply": all(map(has_valid_reply, history)),
    }
    for number, (step, works) in enumerate(steps.items(), start=1):
        if not works:
            yield f"→ Next is handler {number} of 3. Make sure that {step}."
            return
        yield f"✓ Handler {number} of 3, in a run without faults: {step}."


def _must_reply(phase: str, client: str) -> bool:
    return phase != DURING or client in MAJORITY


def _run_steps(world: World) -> History:
    """Make the requests one at a time, and stop at the first that should have had a reply but did not."""
    operations: list[Operation] = []
    previous_phase = BEFORE
    for phase, client, request in STEPS:
        if phase != previous_phase and phase == DURING:
            world.partition(MAJORITY, MINORITY)
        if phase == AFTER:
            world.heal()
        previous_phase = phase
        must_reply = _must_reply(phase, client)
        timeout = LONG_TIMEOUT if must_reply else SHORT_TIMEOUT
        (operation,) = world.run({client: [Call(NODE_OF[client], request, timeout=timeout, after=PAUSE)]})
        operations.append(operation)
        if must_reply and not has_valid_reply(operation):
            break
    return History(operations)


def _judge(history: History) -> CheckResult:
    """Return the verdict on the requests of `STEPS`."""
    for (phase, client, _), operation in zip(STEPS, history, strict=False):
        if operation.outcome != "ok" and _must_reply(phase, client):
            when = "after the partition healed" if phase == AFTER else phase
            return broken(f"{describe_request(operation)} {when}, but got no reply.", about=operation)
    result = acts_as_one_copy(history)
    story = "Ada and Bob kept working during the partition, and Cem read the new gate after it healed."
    return holds(f"{story}\nYour store is ready for real processes.") if result else result


def _isolate_leader(world: Simulation) -> CheckResult:
    world.partition(["n1", "ada"], ["n2", "n3"])
    (write,) = world.run({"ada": [Call("n1", Write("B2"))]})
    if write.outcome != "ok":
        return holds()
    problem = "n1 confirmed Ada's write while it was cut off from both followers. It should wait for one of them."
    return broken(problem, about=write)


def _isolate_n2(world: Simulation) -> CheckResult:
    world.partition(["n1", "n3", "ada"], ["n2"])
    (write,) = world.run({"ada": [Call("n1", Write("B2"), timeout=LONG_TIMEOUT)]})
    if write.outcome == "ok":
        return holds()
    return broken("n1 did not confirm Ada's write while n2 was cut off. Either follower is enough.", about=write)


def _reorder_writes(world: Simulation) -> CheckResult:
    """Look for the bugs that only concurrent writes and reordered messages reveal."""
    with world.link("*", "*", reorder=0.5):
        history = world.run(crowd(6, lambda number: [Call(f"n{1 + number % 3}", Write(f"B{number}"))]))
        world.wait(1)
    replies = world.trace.filter(types=[Written], kinds=["send"]).events
    for write in history:
        own = [reply for reply in replies if base_name(reply.dst) == write.client]
        if write.outcome != "ok" or len(own) != 1:
            problem = f"{describe_request(write)}, and got {len(own) or 'no'} `Written` replies. It should get one."
            return broken(f"{problem}\nSix clients wrote at once.", about=own[-1] if own else write)
        if not _is_acknowledged(write.request.gate, world.trace, before=own[0]):
            problem = f"n1 confirmed gate {write.request.gate} before a follower had acknowledged it or a newer one."
            return broken(f"{problem}\nSix clients wrote at once.", about=own[0])
    gates = {node: world.state(node)["gate"] for node in world.nodes}
    for node, gate in gates.items():
        if gate != gates["n1"]:
            problem = f"After six writes, {node} has gate {gate}, but n1 has {gates['n1']}. The replicas should agree."
            copies = [event for event in world.trace.filter(kinds=["deliver"]) if event.node == node]
            return broken(f"{problem}\nThe network reordered some messages.", about=copies[-1:])
    return holds()


def _is_acknowledged(gate: str, trace: Trace, before: Event) -> bool:
    """Return whether the leader has received a `Copied` for the version that has this gate, or for a newer one."""
    earlier = trace.events[: trace.events.index(before)]
    copies = [event.body for event in trace if (event.kind, event.type) == ("send", "Copy")]
    version = min((copy["version"] for copy in copies if copy["gate"] == gate), default=0)
    acknowledgments = [event.body for event in earlier if (event.kind, event.type) == ("deliver", "Copied")]
    return any(copied["version"] >= version for copied in acknowledgments)


def _describe(operation: Operation) -> str:
    action = f"write {operation.request.gate}" if isinstance(operation.request, Write) else "read"
    if not has_valid_reply(operation):
        return f"{action}, {'no' if operation.reply is None else 'wrong'} reply"
    return f"read {operation.reply.gate}" if isinstance(operation.reply, Gate) else action


def _draw(history: History, title: str) -> Picture:
    """Draw the requests. The picture is not to scale, because one timeout would dwarf all replies."""
    stale_reads = [lag.read for lag in staleness(History(filter(has_valid_reply, history)), GATE).stale]
    bars = []
    for operation in history:
        if operation in stale_reads:
            look = "bad"
        elif has_valid_reply(operation):
            look = "ok"
        else:
            look = "open"
        lane = f"{operation.client} at {operation.node}"
        bars.append(Bar(lane, operation.began, operation.ended, _describe(operation), look))
    during = [operation for (phase, _, _), operation in zip(STEPS, history, strict=False) if phase == DURING]
    spans = {"n3 is cut off": (during[0].began, during[-1].ended or during[-1].began)} if during else None
    return timeline(sorted(bars, key=lambda bar: bar.lane), title=title, spans=spans)
