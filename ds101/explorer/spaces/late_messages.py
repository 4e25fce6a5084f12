"""The messages that have outlasted a crash of their receiver, which only the "set" network can deliver.

A state does not say which of its messages are *late*, because that makes no difference to what can happen next. A
schedule and a trace do say so, and derive it from the steps that came before. A message is late from a crash of its
receiver until an equal message is sent to the restarted node.
"""

from collections.abc import Sequence
from itertools import accumulate

from ds101.explorer.spaces.space import Space, State
from ds101.explorer.spaces.steps import Step

Late = frozenset[int]  # The ids of the late messages.
NONE_LATE: Late = frozenset()


def late_after(space: Space, late: Late, taken: tuple[State, Step, State]) -> Late:
    """Return the messages that are late after a step, given those that were late before it."""
    before, step, after = taken
    if not space.features.late_messages or space.has_network_budgets or step.error:
        return late
    if late:
        fields = space.unpack(after)
        down = {table.position for table in space.tables if fields[table.position] in table.down}
        late -= {sent for sent in space.sends_of(before, step) if space.messages.receivers[sent] not in down}
    if step.kind == "crash" or step.point is not None:
        late |= set(space.in_flight(after, step.position))
    return late


def late_along(space: Space, run: Sequence[tuple[State, Step, State]], late: Late = NONE_LATE) -> list[Late]:
    """Return the late messages before each step of a run, and at its end."""
    return list(accumulate(run, lambda so_far, taken: late_after(space, so_far, taken), initial=late))


def arriving_late(space: Space, run: Sequence[tuple[State, Step, State]]) -> list[Late]:
    """Return, for each step of a run, the messages that are late after it and that the run goes on to deliver."""
    upcoming = NONE_LATE
    arriving = []
    for (_, step, _), late in reversed(list(zip(run, late_along(space, run), strict=False))):
        arriving.append(upcoming)
        if step.kind == "deliver":
            assert isinstance(step.event, int)
            upcoming |= {step.event}
        upcoming &= late
    return arriving[::-1]
