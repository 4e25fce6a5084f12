"""Trace an event back through the run: to the last changes of the state that it read, and to what triggered it.

The search goes back three levels, but a step's card keeps only the nearest cause. The picture adds up to three causes
if they fit: stale messages first, and then the last writes of the state that the failing handler read. The picture for
a liveness property also shows the run's last messages.
"""

from collections.abc import Iterator, Sequence

from ds101.debugger import Recording, Step
from ds101.debugger.writes import read_at
from ds101.reports.card.places import changed_by

DEPTH = 3


def causes_of(recording: Recording, named: Sequence[Step]) -> list[Step]:
    """Return some executions, followed by those on which they depend. Direct causes precede indirect ones."""
    found = {step.number: step for step in named}
    level = list(named)
    for _ in range(DEPTH):
        causes = [cause for step in level for cause in (*last_writers(recording, step), *_sender(recording, step))]
        new = {cause.number: cause for cause in causes if cause.number not in found}
        level = [new[number] for number in sorted(new, reverse=True)]
        found |= {step.number: step for step in level}
    return list(found.values())


def last_writers(recording: Recording, reader: Step) -> Iterator[Step]:
    """Yield the last earlier change of each attribute that an execution read, latest first. The storage is one."""
    wanted = {name for line in reader.lines for name in read_at(line)}
    for step in reversed(recording.steps):
        is_earlier = step.lines and step.number < reader.number and step.event.node == reader.event.node
        if is_earlier and wanted & changed_by(step):
            wanted -= changed_by(step)
            yield step


def _sender(recording: Recording, receiver: Step) -> list[Step]:
    """Return the student's handler that sent an execution's message or set its timer, if there is one."""
    own = {step.event.id: step for step in recording.steps if step.lines}
    cause = receiver.event.cause if receiver.trigger else None
    for event in reversed(recording.trace.events):
        if event.id == cause:
            if cause in own:
                return [own[cause]]
            cause = event.cause
    return []
