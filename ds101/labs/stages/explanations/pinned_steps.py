"""The steps that a report shows even if its filters or its length limit would leave them out."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from ds101.draw import steps_of
from ds101.draw.failure_summary import SHORT_RUN, final_steps, last_step
from ds101.trace import Trace

if TYPE_CHECKING:
    from ds101.debugger import Debugger

# A solution that logs in every handler would otherwise fill megabytes. The debugger has the earlier notes too.
MAX_NOTED_STEPS = 300


def steps_with_sender(shown: Trace) -> tuple[str, ...]:
    """Summarize the relevant part of a run, together with the steps that no report leaves out."""
    return _steps(shown, shown.whole, {})


def steps_with_leads(shown: Trace, debugger: "Debugger") -> tuple[str, ...]:
    """Summarize the relevant part of a run, together with the leads and the steps that have the student's notes."""
    recording = debugger.recording
    noted = [step.event.id for step in recording.steps if step.has_notes][-MAX_NOTED_STEPS:]
    remarks = {lead.step.event.id: f"lead {lead.label}" for lead in debugger.leads}
    return _steps(shown, recording.trace, dict.fromkeys(noted, "") | remarks)


def steps_with_notes(shown: Trace) -> tuple[str, ...]:
    """Summarize a run that was not recorded. Its notes are all kept, because any of them may be the student's."""
    noted = dict.fromkeys(event.cause for event in shown if event.kind == "log" and event.cause)
    return _steps(shown, shown.whole, dict.fromkeys(list(noted)[-MAX_NOTED_STEPS:], "")) if noted else ()


def _steps(shown: Trace, whole: Trace, pinned: Mapping[str, str]) -> tuple[str, ...]:
    """Summarize a filtered trace after putting steps back. Only the pinned ones bring their state changes and notes."""
    triggers = {*pinned, *final_steps(shown), *_steps_of_short_run(shown)}
    sends = {event.cause for event in whole if event.id in triggers and event.kind == "deliver"}
    kept = {event.id: event for event in shown}  # A filter may have modified the events that it kept.
    for event in whole:
        if event.id in triggers or event.id in sends or (event.cause in pinned and event.kind in ("change", "log")):
            kept.setdefault(event.id, event)
    events = [kept.pop(event.id) for event in whole if event.id in kept]
    events += kept.values()  # A filter may also have added events of its own.
    lanes = {*shown.nodes, *(event.node for event in events if event.id in triggers)}
    part = whole.with_events(events, [node for node in whole.nodes if node in lanes], in_order=False)
    return steps_of(part, pinned=pinned)


def _steps_of_short_run(shown: Trace) -> list[str]:
    """Return the triggers of all steps up to the last one shown, unless the run is too long to be listed in full."""
    end = last_step(shown)
    return [trigger for trigger, number in shown.step_numbers.items() if number <= end] if end <= SHORT_RUN else []
