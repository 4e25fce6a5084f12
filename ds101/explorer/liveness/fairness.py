"""The rule that says which runs are fair, which the liveness check and the puzzles share.

We assume weak fairness for three kinds of step, which we call obligations: a message in flight arrives, a pending timer
fires, and a client makes its next call. Faults need not occur, and by default they need not end, so a node may stay
down and a partition may be permanent. Random choices need not be fair either.

`recovers=True` adds two obligations: a partition heals, and each crashed node restarts. Like the others, they exist
only while the step is possible. A node therefore stays down once the restarts are used up, and that run is fair.
Calling it unfair would hide every violation in it. As a result, every run can be continued to a fair one, unless it
needs a step that fails or has no known outcome. A search that meets such a step never holds, so no property can hold
merely because no run is fair.

Canceling a timer ends its obligation, and setting it again replaces that obligation with a new one. A timer that other
handlers keep resetting therefore never has to fire, although it is pending in every state. The states before and after
a reset can be equal, so it is the step that records it.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ds101.explorer.handlers.timer_order import due
from ds101.explorer.spaces.space import Fields, Space, State
from ds101.explorer.spaces.steps import Step
from ds101.explorer.spaces.transitions import START, Event

MESSAGE_STEPS = ("deliver", "answer", "lose")  # The kinds of step that consume a message.
RECOVERY_STEPS = ("restart", "heal")


class Obligation(NamedTuple):
    """Something that a fair run cannot postpone forever. Its `kind` is "message" or the kind of a step."""

    kind: str
    position: int
    event: Event | None


def obligations_of(steps: Iterable[Step], recovers: bool = False) -> set[Obligation]:
    """Return the obligations of a state in which these steps are possible."""
    obligations = set()
    for step in steps:
        if step.kind in MESSAGE_STEPS:
            obligations.add(Obligation("message", step.position, step.event))
        elif step.kind in ("fire", "invoke") or (recovers and step.kind in RECOVERY_STEPS):
            obligations.add(Obligation(step.kind, step.position, step.event))
    return obligations


def can_restart(space: Space, fields: Fields) -> bool:
    """Return whether the remaining budget of a state allows another restart."""
    remaining = space.environments.environments[fields[-1]].budget
    return remaining.after(space.budgets.cost("restarts")) is not None


def unsupported_steps(space: Space, state: State, fields: Fields) -> Iterator[Step]:
    """Yield the steps that are due but have no known outcome, for example because the handler reads the clock."""
    for position, table in enumerate(space.tables):
        local = fields[position]
        if not table.unsupported:
            continue
        if local in table.down and can_restart(space, fields) and not table.outcomes(local, START):
            yield Step("restart", position, START)
        if table.locals[local].condition != "up":
            continue
        for timer in due(table.locals[local].timers):
            if not table.outcomes(local, timer):
                yield Step("fire", position, timer)
        for envelope in space.in_flight(state, position):
            is_cut = space.is_cut(fields, position, space.messages.sender(envelope))
            if not is_cut and not table.outcomes(local, envelope):
                yield Step("deliver", position, envelope)


def ended_by(step: Step) -> set[Obligation]:
    """Return the obligation that a step meets, and those of the timers that it cancels or sets again."""
    return obligations_of([step], recovers=True) | {Obligation("fire", step.position, timer) for timer in step.resets}


def postponed(loop: Iterable[tuple[set[Obligation], Iterable[Step]]]) -> set[Obligation]:
    """Return the obligations that a loop has in every state and never ends. The loop is fair if there are none.

    Args:
        loop: For each state on the loop, its obligations and the steps that the loop takes from it.
    """
    remaining: set[Obligation] | None = None
    for obligations, steps in loop:
        unmet = obligations.difference(*map(ended_by, steps))
        remaining = unmet if remaining is None else remaining & unmet
        if not remaining:
            break
    return remaining or set()
