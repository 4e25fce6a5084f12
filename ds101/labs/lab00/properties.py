"""The property of the museum's door, which is checked on the requests and replies alone."""

from collections.abc import Iterable

from ds101.checks.result import CheckResult, Requirement, broken, holds
from ds101.history import Operation
from ds101.labs.lab00.given import ROOM_SIZE, Enter, Open
from ds101.labs.lab00.stages import SIMULATED
from ds101.labs.specification import property_of
from ds101.text import counted
from ds101.trials import Run

ANSWERED = Requirement("Every request gets a reply.", "Does every path through the handler call `self.send`?")
NOT_OVERFULL = Requirement(
    "The door admits no more visitors than the open rooms hold.",
    "Which attribute made the door think that there was space, and which event gave it that value?",
)
NOT_TURNED_AWAY = Requirement(
    "The door turns a visitor away only if the open rooms are full.",
    "Does every room that opens add to the capacity?",
)


@property_of("lab00", points=1, title="admission", hint=NOT_OVERFULL.hint, needs=("Door",), stages=(SIMULATED,))
def admission(run: Run) -> CheckResult:
    """The door admits a visitor if and only if the open rooms have space."""
    reports = [call for call in run.history if isinstance(call.request, Open)]
    inside = 0
    for call in run.history:
        if call.outcome != "ok" or call.ended is None:
            return broken(f"{call.client} got no reply to {call.request!r}.", rule=ANSWERED, about=call)
        if not isinstance(call.request, Enter):
            continue
        # A room whose `Open` overlaps this call may count as open or as closed.
        begun = [report for report in reversed(reports) if report.began <= call.ended]
        possibly_open = _rooms(begun)
        certainly_open = _rooms(report for report in reports if report.ended is not None and report.ended < call.began)
        if call.reply.admitted and inside >= ROOM_SIZE * possibly_open:
            return broken(_headline("admitted", call, inside, possibly_open), rule=NOT_OVERFULL, about=[call, *begun])
        if not call.reply.admitted and inside < ROOM_SIZE * certainly_open:
            return broken(
                _headline("turned away", call, inside, certainly_open), rule=NOT_TURNED_AWAY, about=[call, *begun]
            )
        inside += call.reply.admitted
    return holds()


def _rooms(reports: Iterable[Operation]) -> int:
    return len({report.request.room for report in reports})


def _headline(decision: str, call: Operation, inside: int, rooms: int) -> str:
    return (
        f"{call.node} {decision} ticket {call.request.ticket} with {counted(inside, 'visitor')} inside "
        f"and {counted(rooms, 'room')} open, for a limit of {ROOM_SIZE * rooms}."
    )
