"""Keep the harness's names out of a run that a student sees.

A lab's message or timer is internal unless the lab's package exports it or the student's nodes use it. A class can
choose its label and its visible fields, as in `__ds101_shown_as__ = ("heartbeat", "ready")`. It is then internal even
if it is exported.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from dataclasses import replace

from ds101.debugger.recording import Recording
from ds101.debugger.student_state import SHOWN_AS, ownership_of, shown_part
from ds101.debugger.type_labels import Label, Labels, relabeled, relabeled_recording
from ds101.labs.name_clashes import event_types_of
from ds101.model.messages import Timer
from ds101.model.node import Node
from ds101.trace import Event, Trace
from ds101.world.state_changes import format_changes

INTERNAL_MESSAGE = Label("test message")
INTERNAL_TIMER = Label("(internal)")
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
        if SHOWN_AS in vars(kind):
            text, *fields = vars(kind)[SHOWN_AS]
            labels[name] = Label(text, tuple(fields))
        elif name not in exported or name.startswith("_"):
            labels[name] = INTERNAL_TIMER if issubclass(kind, Timer) else INTERNAL_MESSAGE
    return labels


def as_student_sees(shown: Trace, lab: str, classes: NodeClasses) -> Trace:
    """Relabel the internal types in a part of a run, and leave out the harness's state changes and timer settings."""
    labels = labels_for(lab, classes)
    # A list of steps takes some events from the whole run, so that must be converted too.
    whole = relabeled(shown.whole, labels)
    whole = Trace(_visible_events(whole, classes), whole.nodes, whole.cut, timed=whole.timed)
    return whole.with_events(_visible_events(relabeled(shown, labels), classes), shown.nodes)


def recording_as_student_sees(recording: Recording, labels: Labels, classes: NodeClasses) -> Recording:
    """Do the same for a recording, whose steps already have only the state that a student sees."""
    recording = relabeled_recording(recording, labels)
    return replace(recording, trace=recording.trace.with_events(_visible_events(recording.trace, classes)))


def _visible_events(trace: Trace, classes: NodeClasses) -> Iterator[Event]:
    for event in trace:
        if event.kind == "change" and event.node in classes:
            if changes := shown_part(classes[event.node], event.body):
                yield replace(event, body=changes, detail=format_changes(changes))
        elif event.kind not in ("set", "cancel") or event.type != INTERNAL_TIMER.text:
            yield event
