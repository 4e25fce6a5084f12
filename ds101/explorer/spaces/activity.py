"""A record of what the steps of a search did, from which `evidence.py` describes the search.

Recording every step that is taken would slow down the search, so this record relies on the caches instead. A move is
built only when a state that enables it is expanded. A free move is therefore recorded when it is built, and a move
with a cost when that cost is first paid.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from ds101.explorer.spaces.steps import Step
from ds101.explorer.spaces.transitions import Event

HANDLER_STEPS = ("deliver", "duplicate", "fire")  # The kinds of step that run an `@on` handler.


class Action(NamedTuple):
    """What a step does, without the details of the state in which it occurs.

    Attributes:
        position: The node or client that takes the step.
        handled: The message or timer whose handler runs, or None.
        budgets: The budgets that the step counts toward, whether or not they are limited.
    """

    position: int
    handled: Event | None
    budgets: tuple[str, ...]

    @classmethod
    def of(cls, step: Step, budgets: tuple[str, ...] = ()) -> Action:
        """Return the action of a step that counts toward these budgets."""
        handled = step.event if step.kind in HANDLER_STEPS else None
        return cls(step.position, handled, budgets)


@dataclass
class Activity:
    """The activity of one search.

    Attributes:
        actions: The actions of the steps that were taken.
        exceeded: The budgets that were too small for a step that was otherwise possible.
        answered: The types of the requests to which a client received a reply.
        resent: The bits of the messages that some run sent more than once.
    """

    actions: set[Action] = field(default_factory=set)
    exceeded: set[str] = field(default_factory=set)
    answered: set[str] = field(default_factory=set)
    resent: int = 0
