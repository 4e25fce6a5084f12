"""A check that a simulation depends only on its seed, by running it in several interpreters and comparing the events.

A node that iterates over a set of strings or reads a file may behave the same way twice in one process and differently
in the next. The scenario therefore runs in fresh interpreters with different hash seeds.
"""

from collections.abc import Callable, Sequence

from ds101.simulation.other_interpreter import call_with_hash_seed
from ds101.simulation.simulation import Simulation
from ds101.trace import Event

HASH_SEEDS = (1, 2, 3)  # With three seeds, even a set of three strings rarely has the same order every time.
Scenario = Callable[[int], Simulation]


def first_difference(scenario: Scenario, seed: int) -> str | None:
    """Run a scenario in several fresh interpreters, and describe the first difference between the runs.

    Args:
        scenario: A function that takes a seed, runs a simulation with it, and returns the simulation.
        seed: The seed to pass to every run.

    Returns:
        A description of the first event that differs, or None if the runs are identical.

    Raises:
        NodeError: If the scenario fails in another interpreter.
    """
    first, *others = (call_with_hash_seed(hash_seed, _events, scenario, seed) for hash_seed in HASH_SEEDS)
    return next((difference for other in others if (difference := _difference(first, other, seed))), None)


def _difference(first: Sequence[Event], second: Sequence[Event], seed: int) -> str | None:
    for number, (first_event, second_event) in enumerate(zip(first, second, strict=False), start=1):
        if first_event != second_event:
            return (
                f"Two runs of seed {seed} differ first at event {number}: {_describe(first_event)} in one, "
                f"{_describe(second_event)} in the other. A node may be iterating over a set, or using a library "
                "that reads a clock or draws random numbers. Use sorted(...), self.now() and self.random instead."
            )
    if len(first) != len(second):
        return (
            f"Two runs of seed {seed} agree on the first {min(len(first), len(second))} events, but one run has more."
        )
    return None


def _events(scenario: Scenario, seed: int) -> Sequence[Event]:
    return scenario(seed).trace.events


def _describe(event: Event) -> str:
    fields = ", ".join(f"{name}={value!r}" for name, value in sorted(event.body.items()))
    action = f"{event.kind} {event.type}({fields})" if event.type else f"{event.kind} {event.detail}"
    location = f"{event.src} → {event.dst}" if event.src else event.node
    return f"[{event.at:.4f} s, {location}: {action.strip()}]"
