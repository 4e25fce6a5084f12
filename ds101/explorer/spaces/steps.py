"""The two forms of a transition: a `Step` describes it, and a `Move` applies it to a packed state."""

from typing import Literal, NamedTuple

from ds101.errors import Crash
from ds101.explorer.spaces.transitions import Event
from ds101.world.effects import TimerKey

StepKind = Literal[
    "start",
    "deliver",
    "fire",
    "crash",
    "restart",
    "answer",
    "invoke",
    "give up",
    "lose",
    "duplicate",
    "partition",
    "heal",
    "loop",  # This is only a marker: the steps after it can repeat forever.
]


class Step(NamedTuple):
    """A description of one transition.

    `position` identifies the node or client, and is -1 for a partition or heal, whose `event` is the index of the
    partition. `choices`, `point`, `error`, `crash` and `resets` come from the `LocalTransition`.
    """

    kind: StepKind
    position: int
    event: Event | None = None
    choices: tuple[int, ...] = ()
    point: int | None = None
    error: str = ""
    crash: Crash | None = None
    resets: tuple[TimerKey, ...] = ()


class Move(NamedTuple):
    """A step in the form that the search applies: a cost, a delta to add to the state, and the messages sent.

    `cost` is the id of a cost, where 0 is free. A failing move stores -1 minus that id. `mask` has the bits of the
    messages sent, and `clears` means that the node crashes, which on most networks empties its inbox.
    """

    cost: int
    delta: int
    mask: int
    clears: bool
    sends: tuple[int, ...]
    step: Step


def cost_id_of(cost: int) -> int:
    """Return the id in a move's `cost`, whether or not the move fails."""
    if cost < 0:
        return -1 - cost
    return cost
