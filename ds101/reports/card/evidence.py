"""The picture, the code, the state and the output of one failing run."""

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby
from string import ascii_uppercase

from ds101.checks.result import CheckResult
from ds101.checks.stall_report import StallReport
from ds101.checks.wrong_reply import events_about
from ds101.debugger import Debugger, Lead, Recording, Step
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import function_at, is_skipped, names_in, text_at
from ds101.draw.sketch import sketch
from ds101.introspection.source_location import cell_of
from ds101.labs.ladders.climb import Climb
from ds101.labs.ladders.repetition import record_next_step
from ds101.labs.specification import Parts
from ds101.reports.card.causes import last_writers
from ds101.reports.card.evidence_text import evidence_lines, wrapped
from ds101.reports.card.focus import Focus, faulty_line, focus_of
from ds101.reports.card.marks import handler_mark, lines_of, marks_at
from ds101.reports.card.model import Evidence, Excerpt, Mark, MarkKind
from ds101.reports.card.node_state import state_rows
from ds101.reports.card.places import Place
from ds101.reports.card.relevance import lines_to_show, with_handler
from ds101.reports.card.static_code import YOUR_CODE, static_code, task_of
from ds101.reports.excerpts import listing
from ds101.text import duration, plain
from ds101.trace import Trace

SENDER = "Where it was sent"  # The line that sends a wrong message is rarely the bug.
SHOWN = "The card shows this event."
STALLED = "A condition in this event keeps the node from acting during the stall."
SOME = "Some of the messages between nodes:"
WAITING_CODE = "Where it waits (the bug may be elsewhere)"  # Readers take "Your code" and a marked line for the bug.
MAX_PRINTED = 40  # lines
SHORT_EXCHANGE = 10  # lines
MAX_SIMILAR = 6  # The number of consecutive lines that may differ only in their numbers.
ARROW = re.compile(r"[^:]* → [^:]*: (?P<type>\w+)\(")  # A message in the words of a sketch.
WAITING = re.compile(r"The nodes run for |.*\b(rounds|periods) pass\b")


def step_evidence(climb: Climb) -> Evidence:
    """Repeat a climb's next step, and return what its card shows. The solution must still be loaded."""
    result = climb.results[climb.next_index]
    try:
        evidence = _of_step(climb, result)
    except Exception as error:  # A solution can have any design, and only an explanation depends on this.
        evidence = _after_error(result, error)
    unlisted = _unlisted_types(result) if result.steps else ()
    rows = [row for row in evidence.run if (arrow := ARROW.match(row)) and arrow["type"] in unlisted]
    return replace(evidence, run=shortened(result.steps) or evidence.run, messages=(SOME, *rows) if rows else ())


def graded_evidence(
    result: CheckResult, debugger: Debugger | None, parts: Parts | None = None, *, is_liveness: bool = False
) -> Evidence:
    """Return what the card of a graded failure shows. This runs none of the student's code.

    Args:
        result: The failure.
        debugger: The debugger for its run, if it has been investigated.
        parts: The parts that the property needs, ending with the one whose task it belongs to.
        is_liveness: Whether the property requires progress, so that the picture must show the end of the run.
    """
    try:
        if result.stall and debugger:
            replaced = graded_evidence(replace(result, stall=None), debugger, parts, is_liveness=is_liveness)
            return _of_stall(result, result.stall, replaced)
        if debugger is None or not debugger.recording.steps:
            trace = result.trace.whole if result.trace else None
            return replace(_unrecorded(result, parts or {}, trace, is_liveness), debugger=debugger)
        focus = focus_of(debugger.recording, result, debugger.leads)
        others = [lead for lead in debugger.leads if focus is None or lead.step is not focus.step]
        if focus and all(lead.step is not focus.step for lead in debugger.leads[:1]):
            # A debugger opens at its first lead. The letters stay as they are in the whole report.
            added = Lead(ascii_uppercase[len(others)], focus.step, _reason(focus.place))
            shown = next((lead for lead in debugger.leads if lead.step is focus.step), added)
            debugger = Debugger(debugger.recording, [shown, *others], headline=debugger.headline)
        headings = tuple(
            f"{lead.label}. Event {lead.step.number}: {_event_of(debugger.recording, lead.step)}" for lead in others
        )
        return replace(_recorded(result, debugger, focus, parts or {}, is_liveness), other_leads=headings)
    except Exception as error:  # The verdict must stand.
        return _after_error(result, error)


def working_evidence(result: CheckResult, debugger: Debugger | None) -> Evidence:
    """Return what the card of a solved exercise shows: a picture and any output, but no line to blame."""
    steps = debugger.recording.steps if debugger else ()
    printed = [(step.event.node, line) for step in steps for line in step.output.splitlines()]
    evidence = _pictured(result, result.trace, None, works=True)
    return _with_output(replace(evidence, debugger=debugger), printed or None)


def shortened(exchange: Sequence[str]) -> tuple[str, ...]:
    """Shorten the waiting and the long series of a long exchange. Every other request and every fault stays."""
    if len(exchange) <= SHORT_EXCHANGE:
        return tuple(exchange)
    lines: list[str] = []
    last_wait = max((index for index, line in enumerate(exchange) if WAITING.match(line)), default=0)
    for index, line in enumerate(exchange):
        if lines and index < last_wait and WAITING.match(line):
            lines[-1] = f"{lines[-1].removesuffix(' (Time passes.)')} (Time passes.)"
        else:
            lines.append(line)
    kept: list[str] = []
    for _, group in groupby(lines, lambda line: re.sub(r"\b\d+", "", line)):
        series = list(group)
        if len(series) > MAX_SIMILAR:
            series[2:-2] = [f"… ({len(series) - 4} similar lines)"]
        kept += series
    return tuple(kept)


def _after_error(result: CheckResult, error: Exception) -> Evidence:
    note = f"Your code is not shown, because the analysis of this run failed with {type(error).__name__}."
    return _with_output(Evidence(run=tuple(result.steps), note=note), result.printed)


def _of_step(climb: Climb, result: CheckResult) -> Evidence:
    # The task's own part comes last.
    parts = dict(sorted(climb.parts.items(), key=lambda item: item[0] == climb.ladder.part))
    printed = climb.example.printed() if climb.example else None
    if printed or not result.to_do:
        result = replace(result, printed=printed)
    if result.trace is None or result.to_do:
        return _unrecorded(result, parts)
    step = climb.ladder.steps[climb.next_index]
    result = replace(result, hint=result.hint or f"{step.title}. {step.description}")
    recording, note = record_next_step(climb)
    if not recording.steps:
        evidence = _unrecorded(result, parts, recording.trace)
        return replace(evidence, note=note, debugger=Debugger(recording, headline=result.headline))
    focus = focus_of(recording, result, (), _unlisted_types(result))
    leads = _stops_of(focus) if focus else []
    return _recorded(result, Debugger(recording, leads, headline=result.headline), focus, parts, is_step=True)


def _unlisted_types(result: CheckResult) -> set[str]:
    """Return the types of the messages between nodes that a step's lines omit, such as a solution's own."""
    sends = (event for event in result.trace or () if event.kind == "send" and "." not in event.src + event.dst)
    return {send.type for send in sends}.difference(re.findall(r"(\w+)\(", " ".join(result.steps)))


def _of_stall(result: CheckResult, stall: StallReport, replaced: Evidence) -> Evidence:
    """Show the explanation of a stall in the room that the hint and the code and state of one event would take."""
    hint = result.rule.hint if result.rule else result.hint
    room = len([*evidence_lines(replaced), *wrapped(hint)])
    evidence = _with_stall(replaced, stall)
    while len(list(evidence_lines(evidence))) > room and (shorter := stall.shortened()):
        stall = shorter
        evidence = _with_stall(replaced, stall)
    debugger = replaced.debugger
    if debugger is None or stall.condition is None:
        return evidence
    # The recording of a long wait ends early, so it may have only an earlier event that tested the condition.
    steps = [
        step for step in debugger.recording.steps if stall.condition in step.lines and step.event.node == stall.node
    ]
    leads = [Lead("A", step, STALLED) for step in steps[-1:]] or debugger.leads
    return replace(evidence, debugger=Debugger(debugger.recording, leads, headline=debugger.headline))


def _with_stall(evidence: Evidence, stall: StallReport) -> Evidence:
    lines = [Line(line.file, line.number) for line in stall.code]
    facts = {line: listed.fact for line, listed in zip(lines, stall.code, strict=True) if listed.fact}
    marked = Line(*stall.condition) if stall.condition else None
    marks: list[Mark] = []
    for line, fact in facts.items():
        marks += marks_at([line], "marked" if line == marked else "origin", fact)
    code = tuple(listing(lines, facts, marked))
    return replace(
        evidence,
        stall=stall.facts,
        code=Excerpt(WAITING_CODE, cell_of(lines[0].file), code, marks=tuple(marks)) if lines else None,
        state_caption=f"of the nodes at {duration(stall.end)}",
        state=stall.state,
        other_leads=(),
    )


def _stops_of(focus: Focus) -> list[Lead]:
    """Return the events that the debugger offers: the one on the card, and those of its highlights."""
    places = {focus.step.number: focus.place}
    for origin in focus.origins:
        if origin.fact:
            places.setdefault(origin.step.number, origin)
    labeled = zip("ABC", places.values(), strict=False)
    return [Lead(label, place.step, _reason(place)) for label, place in labeled]


def _unrecorded(result: CheckResult, parts: Parts, trace: Trace | None = None, with_end: bool = False) -> Evidence:
    evidence = replace(_pictured(result, trace, None, with_end=with_end), code=static_code(result, parts))
    return _with_output(evidence, result.printed)


def _recorded(
    result: CheckResult,
    debugger: Debugger,
    focus: Focus | None,
    parts: Parts,
    with_end: bool = False,
    *,
    is_step: bool = False,
) -> Evidence:
    recording = debugger.recording
    printed = [(step.event.node, line) for step in recording.steps for line in step.output.splitlines()]
    causes = list(last_writers(recording, focus.step)) if focus else []  # A step's card keeps only the nearest.
    evidence = _pictured(result, recording.trace, focus, causes[:1] if is_step else causes, with_end=with_end)
    evidence = _with_output(replace(evidence, debugger=debugger), printed)
    if focus is None or faulty_line(result) not in (None, focus.place.line):
        return replace(evidence, code=static_code(result, parts))
    step = focus.step
    task = task_of(parts)
    lines = with_handler(focus) if faulty_line(result) else lines_to_show(recording, focus, task, is_step=is_step)
    kind: MarkKind = "error" if faulty_line(result) else "marked"
    moment = duration(step.event.at) if recording.trace.timed else "that event"
    legend = " (before → after)" if step.attributes or step.storage else ""
    return replace(
        evidence,
        code=_excerpt(recording, focus, lines, kind) if text_at(focus.place.line) else None,
        state_caption=f"of {step.event.node} at {moment}{legend}",
        state=state_rows(recording, focus, names_in([focus.place.line, *step.lines, *lines])),
    )


def _excerpt(recording: Recording, focus: Focus, lines: Sequence[Line], kind: MarkKind) -> Excerpt:
    facts = {place.line: place.fact for place in focus.places if place.fact}
    marked = focus.place.line if focus.place.fact else None
    return Excerpt(
        SENDER if marked and focus.wrong else YOUR_CODE,
        cell_of(lines[0].file),
        tuple(listing(lines, facts, marked, _lines_that_ran(recording, focus, lines))),
        _event_of(recording, focus.step),
        " ".join(place.remark for place in focus.places if place.remark),
        guess=focus.guess,
        marks=_marks(recording, focus, lines, kind),
    )


def _marks(recording: Recording, focus: Focus, shown: Sequence[Line], kind: MarkKind) -> tuple[Mark, ...]:
    """Extend an excerpt's highlights and gray lines to every function that it shows or that its event ran."""
    step = focus.step
    places = {place.line: place for place in focus.places if place.fact}
    marks: list[Mark] = []
    for line, place in reversed(places.items()):
        marks += marks_at([line], kind if place is focus.place else "origin", place.fact)
    handled = f"handled the `{step.event.type}`" if step.trigger else f"ran at the {step.event.kind}"
    marks += handler_mark(step.lines[0], handled)
    lines = {line for function in (*map(function_at, shown), *map(lines_of, step.functions)) for line in function}
    ran = _lines_that_ran(recording, focus, shown).union(step.lines)
    skipped = [line for line in sorted(lines) if line not in places and is_skipped(line, ran)]
    return *marks, *marks_at(skipped, "skipped")


def _lines_that_ran(recording: Recording, focus: Focus, shown: Sequence[Line]) -> set[Line]:
    """Judge each function by the card's event. If that did not call it, use the origins or else the whole run."""
    ran: set[Line] = set()
    functions = {tuple(function_at(line)) for line in shown}
    for steps in [focus.step], [origin.step for origin in focus.origins], focus.causes, recording.steps:
        uncalled = {line for function in functions if ran.isdisjoint(function) for line in function}
        ran |= {line for step in steps for line in step.lines if line in uncalled}
    return ran


def _reason(place: Place) -> str:
    """Say why the debugger offers a place's event."""
    return place.remark or (f"Line {place.line.number} {place.fact}." if place.fact else SHOWN)


def _pictured(
    result: CheckResult,
    trace: Trace | None,
    focus: Focus | None,
    causes: Sequence[Step] = (),
    *,
    works: bool = False,
    with_end: bool = False,
) -> Evidence:
    if trace is not None:
        run = Trace(trace.events, trace.nodes, trace.cut, timed=trace.timed)  # `trace.whole` may have internal names.
        run.has_lane_order = trace.has_lane_order
        run.program = trace.whole.program
        circled, wrong = (focus.step.event.id, focus.wrong) if focus else ("", "")
        about = [event.id for event in events_about(run, result.about, result.evidence)]
        if drawn := sketch(
            run,
            focus=circled,
            wrong=wrong,
            about=about,
            causes=[step.event.id for step in causes if step.trigger],
            ancestors=[step.event.id for step in focus.causes] if focus else (),
            evidence=result.evidence,
            headline=result.headline,
            works=works,
            with_end=with_end,
        ):
            return Evidence(drawn.text, drawn.svg)
    picture = result.picture
    return Evidence((*result.steps, *picture.text), picture.svg) if picture else Evidence(tuple(result.steps))


def _with_output(evidence: Evidence, printed: Sequence[tuple[str, str]] | None) -> Evidence:
    if printed is None:
        return evidence
    shown = tuple((node, plain(line)) for node, line in printed[-MAX_PRINTED:])
    return replace(evidence, printed=shown, unprinted=len(printed) - len(shown))


def _event_of(recording: Recording, step: Step) -> str:
    event = step.event
    source = recording.naming(event.src)
    actions = {"deliver": f"received `{event.type}` from {source}", "fire": f"handled the timer `{event.type}`"}
    return f"{event.node} {actions.get(event.kind, f'{event.kind}ed')}"
