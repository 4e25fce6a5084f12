"""Keep the harness's names out of a run that a student sees.

A lab's message or timer is internal if the student's code does not use it and the lab's package does not export it. So
is a timer that only harness nodes or the private methods of a base class handle. A class can choose its label and its
visible fields, as in `__ds101_shown_as__ = ("heartbeat", "ready")`, which also makes it internal.
"""

import sys
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from ds101.labs.solution_rules.name_clashes import event_types_of
from ds101.model.messages import Timer
from ds101.model.node import Node
from ds101.model.student_state import SHOWN_AS, is_handled_publicly, ownership_of, shown_part
from ds101.text import call_text
from ds101.trace import Event, Trace
from ds101.world.state_changes import format_changes
from ds101.world.type_labels import Label, Labels, relabeled

if TYPE_CHECKING:  # Grading shows runs too, and must not pay for importing the debugger.
    from ds101.debugger import Recording, Step

MAX_FIELD = 10_000  # The number of characters of one field that a step's trigger keeps.
INTERNAL_MESSAGE = Label("test message")
INTERNAL_TIMER = Label("internal timer")
NodeClasses = Mapping[str, type[Node]]  # By the name of the node.


def labels_for(lab: str, classes: NodeClasses) -> Labels:
    """Return the label of each of a lab's messages and timers that a student with these nodes does not know."""
    exported = dir(sys.modules.get(f"ds101.labs.{lab}"))
    mentioned = {name for cls in classes.values() for name in ownership_of(cls).mentioned}
    labels = {}
    for kind in event_types_of(lab):
        name = kind.__name__
        if name in mentioned:
            continue
        is_exported = name in exported and not name.startswith("_")
        if SHOWN_AS in vars(kind):
            shown_as = vars(kind)[SHOWN_AS]
            text, *fields = (shown_as,) if isinstance(shown_as, str) else shown_as
            labels[name] = Label(text, tuple(fields))
        elif issubclass(kind, Timer):
            if not is_exported or not any(is_handled_publicly(cls, kind) for cls in classes.values()):
                labels[name] = INTERNAL_TIMER
        elif not is_exported:
            labels[name] = INTERNAL_MESSAGE
    return labels


def as_student_sees(shown: Trace, lab: str, classes: NodeClasses) -> Trace:
    """Relabel the internal types in a part of a run, and leave out the harness's state changes and timer settings."""
    labels = labels_for(lab, classes)
    # A list of steps takes some events from the whole run, so that must be converted too.
    whole = relabeled(shown.whole, labels)
    whole = Trace(_visible_events(whole, classes), whole.nodes, whole.cut, timed=whole.timed)
    whole.program = shown.whole.program
    return whole.with_events(_visible_events(relabeled(shown, labels), classes), shown.nodes, in_order=False)


def recording_as_student_sees(recording: "Recording", labels: Labels, classes: NodeClasses) -> "Recording":
    """Do the same for a recording, whose steps already have only the state that a student sees."""
    trace = recording.trace.with_events(_visible_events(relabeled(recording.trace, labels), classes))
    events = {event.id: event for event in trace}

    def relabeled_step(step: "Step") -> "Step":
        event = events[step.event.id]
        sends = tuple(send._replace(event=events[send.event.id]) for send in step.sends)
        trigger = call_text(event.type, event.body, MAX_FIELD) if step.event.type in labels else step.trigger
        return replace(step, event=event, sends=sends, trigger=trigger)

    return replace(recording, trace=trace, steps=tuple(map(relabeled_step, recording.steps)))


def _visible_events(trace: Trace, classes: NodeClasses) -> Iterator[Event]:
    for event in trace:
        if event.kind == "change" and event.node in classes:
            if changes := shown_part(classes[event.node], event.body):
                yield replace(event, body=changes, detail=format_changes(changes))
        elif event.kind == "crash" and event.node in classes:
            yield _without_hidden_keys(event, classes[event.node])
        elif event.kind not in ("set", "cancel") or event.type != INTERNAL_TIMER.text:
            yield event


def _without_hidden_keys(crash: Event, cls: type[Node]) -> Event:
    """Remove a lab's storage key from a crash point, which quotes the key that was just stored."""
    detail = crash.detail
    for key in ownership_of(cls).hidden_keys:
        detail = detail.replace(repr(key), "internal state")
    return replace(crash, detail=detail)
