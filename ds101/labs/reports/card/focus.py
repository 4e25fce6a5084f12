"""Choose the handler and the line that a card shows of a recorded run.

A ladder's step describes its failure only in words, so the choice follows the messages and nodes that it names.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from ds101.checks.result import CheckResult
from ds101.checks.wrong_reply import rejected_reply
from ds101.debugger import Debugger, Recording, Step
from ds101.debugger.analysis import EARLIER, LAST, LATEST
from ds101.debugger.line_tracer import Line
from ds101.errors import Crash, CrashKind
from ds101.event import Event
from ds101.labs.reports.card.excerpts import function_at, names_in, text_at

MUTATORS = "add|append|extend|update|pop|remove|discard|setdefault|clear"
# What follows the name of an attribute that is assigned or modified, possibly through an index or in a tuple.
WRITE = rf"(\[.*\])*(\.\w+)?\s*([-+|&]?=(?!=)|[:,][^(]* = |\.({MUTATORS})\()"
OUTPUT = re.compile(r"\s*(print|self\.log|logg\w+\.\w+)\(")


class Focus(NamedTuple):
    """A line in one execution of a handler.

    Attributes:
        step: The execution.
        line: The line to mark.
        reason: Why it was chosen.
        is_certain: Whether the line did what the headline says, as opposed to being a lead.
        wrong: The ID of the send that was rejected.
        origins: The earlier executions that wrote or lost the state which this one used.
    """

    step: Step
    line: Line
    reason: str = ""
    is_certain: bool = False
    wrong: str = ""
    origins: tuple[Focus, ...] = ()

    @property
    def places(self) -> tuple[Focus, ...]:
        """The origins and this focus, in the order in which they happened."""
        return (*self.origins, self)


def advice_of(result: CheckResult) -> str:
    """Return the rule that a failure broke, and its hint."""
    return f"{result.first_line} {result.hint}"


def focus_of_step(recording: Recording, result: CheckResult) -> Focus | None:
    """Choose the focus for a failing step of a ladder, or return None if no handler of the student's ran."""
    steps = [step for step in recording.steps if step.lines]
    if not steps:
        return None
    if focus := _error(recording, result):
        return focus
    focus = _last_request(recording, result) or _most_relevant(
        steps, result.headline, " ".join(result.steps[-2:]), result.hint
    )
    return _with_origins(steps, focus)


def focus_of_leads(debugger: Debugger, result: CheckResult) -> Focus | None:
    """Choose the focus for a graded failure, which is an error or else the first lead."""
    recording = debugger.recording
    if (focus := _error(recording, result)) or not debugger.leads:
        return focus
    lead = debugger.leads[0]
    steps = [step for step in recording.steps if step.lines]
    reply = rejected_reply(recording.trace, result.evidence)
    if lead.reason in (LATEST, LAST, EARLIER):  # Nothing speaks for this lead, which may be any heartbeat.
        until = max(each.step.number for each in debugger.leads)
        focus = _sender(recording, reply.id, is_wrong=True) if reply else None
        focus = focus or _most_relevant(
            [step for step in steps if step.number <= until], result.headline, result.first_line, result.hint
        )
        return _with_origins(steps, focus)
    named = (send.line for send in lead.step.sends if send.event == reply or send.event.type in _words(result.headline))
    line = next(named, None) or _key_line(lead.step, _words(lead.reason) & _changed(lead.step))
    focus = Focus(lead.step, line, lead.reason, wrong=reply.id if reply else "")
    return _with_origins(steps, focus)


def _error(recording: Recording, result: CheckResult) -> Focus | None:
    """Find the line that has a diagnosed mistake, raised an exception, or sent a message that crashed its receiver."""
    failed = next((event.cause for event in recording.trace if event.kind == "error"), None)
    if line := faulty_line(result):
        ran = [step for step in recording.steps if line in step.lines]
        raised = [step for step in ran if step.event.id == failed]
        return Focus((raised or ran)[-1], line, is_certain=True) if ran else None
    delivery = next((event for event in recording.trace if event.id == failed and event.kind == "deliver"), None)
    return _sender(recording, delivery.cause or "", is_wrong=True) if delivery else None


def faulty_line(result: CheckResult) -> Line | None:
    """Return the line of a diagnosed mistake or of an exception."""
    crash = result.evidence if isinstance(result.evidence, Crash) else None
    location = result.location or (crash.location if crash else None)
    if crash and crash.kind is CrashKind.NO_HANDLER and location and location[2] == "<module>":
        return None  # The line that sent the message says more than the first line of the class.
    return Line(*location[:2]) if location else None


def _sender(recording: Recording, send_id: str, *, is_wrong: bool) -> Focus | None:
    for step in recording.steps:
        for event, line in step.sends:
            if event.id == send_id and step.lines:
                reason = f"Line {line.number} sent the `{event.type}`." if line else ""
                return Focus(step, line or _key_line(step), reason, is_wrong and bool(line), send_id * is_wrong)
    return None


def _last_request(recording: Recording, result: CheckResult) -> Focus | None:
    """Follow the request with which the exchange ends to its reply, or to the handler at which it got stuck."""
    trace = recording.trace
    calls = {event.id: event.detail for event in trace if event.kind == "invoke"}
    # The headline may quote an earlier request.
    cited = [text for text in calls.values() if text in result.headline]
    lines = [line for line in result.steps if any(text in line for text in cited)] or result.steps
    last_line = "".join(lines[-1:])
    sends = [event for event in trace if event.kind == "send"]
    scripted = [send for send in sends if (not send.cause or send.cause in calls) and send.type in _words(last_line)]
    quoted = [send for send in scripted if send.dst in last_line and calls.get(send.cause or "", "") in last_line]
    if not scripted:
        return None
    request = (quoted or scripted)[-1]
    effects = _effects(trace, request)
    is_call = request.cause in calls
    replies = [send for send in sends if send.dst == request.src and (is_call or send.id in effects)]
    shown = [send for send in replies if send.type in _words(last_line.rpartition("→")[2])]
    named = [send for send in sends if send.id in effects and send.type in _words(result.headline)]
    for send in shown if is_call else [*(send for send in shown if send in named), *named, *shown]:
        is_criticized = re.search(rf"(?i){re.escape(send.type)}|repl[yi]|answer", result.headline)
        if focus := _sender(recording, send.id, is_wrong=send in shown and bool(is_call or is_criticized)):
            return focus
    chain = _novel(step for step in recording.steps if step.lines and step.event.id in effects)
    if not chain:
        return None
    is_unanswered = "no reply" in last_line or (not replies and "should have sent" in result.headline)
    step = chain[-1] if is_unanswered else chain[0]
    reason = f"The `{request.type}` led to line {_last_line(step).number}, but to no reply." if is_unanswered else ""
    # The first handler may have failed to set a timer.
    origins = () if step.lines == chain[0].lines else (Focus(chain[0], _last_line(chain[0])),)
    return Focus(step, _last_line(step), reason, origins=origins)


def _effects(events: Iterable[Event], cause: Event) -> set[str]:
    effects = {cause.id}
    for event in events:
        if event.cause in effects:
            effects.add(event.id)
    return effects


def _novel(steps: Iterable[Step]) -> list[Step]:
    """Leave out the executions that only repeat an earlier one, as heartbeats and retries do."""
    first: dict[object, Step] = {}
    for step in steps:
        first.setdefault((step.event.node, step.event.kind, step.lines, frozenset(_changed(step))), step)
    return list(first.values())


def _most_relevant(steps: Sequence[Step], headline: str, *context: str) -> Focus:
    """Choose the latest execution among those whose messages and timers these sentences mention most."""
    vocabularies = [_words(text.lower()) for text in (headline, *context)]
    nodes = [word for word in re.findall(r"\w+", headline) if any(step.event.node == word for step in steps)]

    def relevance(step: Step) -> tuple[int, bool, int]:
        trigger = step.event.type.lower() or step.event.kind
        mentions = sum((trigger in words) + bool(_created(step).keys() & words) for words in vocabularies)
        return mentions, step.event.node in nodes[:1], step.number

    step = max(_novel(steps), key=relevance)
    named = (line for words in vocabularies for name, line in _created(step).items() if name in words)
    return Focus(step, next(named, None) or _key_line(step))


def _created(step: Step) -> dict[str, Line | None]:
    """Return the line that set each type of timer or sent each type of message, by the type's name in lowercase."""
    timers = {name.lower(): line for line in step.lines for name in re.findall(r"set_timer\(([A-Z]\w*)", text_at(line))}
    return {**timers, **{send.event.type.lower(): send.line for send in step.sends}}


def _with_origins(steps: Sequence[Step], focus: Focus) -> Focus:
    """Add the restart that lost the state which a handler used, or the last write to the state that it only reports."""
    node = focus.step.event.node
    earlier = [step for step in steps if step.number <= focus.step.number and step.event.node == node]
    used = names_in([focus.line, *focus.step.lines])
    for restart in [step for step in earlier if step.event.kind == "restart"][-1:]:
        if lost := [name for name in used if name in restart.attributes]:
            loss = Focus(restart, _key_line(restart, lost[:1]), f"The restart of {node} changed `{lost[0]}`.")
            writes = _last_write([step for step in earlier if step.number < restart.number], lost[:1])
            return focus._replace(origins=(*writes, loss))
    if focus.origins or _changed(focus.step):
        return focus
    # An initial value is rarely what went wrong.
    return focus._replace(origins=_last_write([step for step in earlier if step.event.kind != "start"], used))


def _last_write(steps: Sequence[Step], names: Sequence[str]) -> tuple[Focus, ...]:
    for step in reversed(steps):
        if written := [name for name in names if name in _changed(step) and name in names_in(step.lines)]:
            event = f"`{step.event.type}`" if step.trigger else "`start`"
            line = _key_line(step, written)
            name = next(name for name in names_in([line]) if name in written)
            return (Focus(step, line, f"Line {line.number} last wrote `{name}`, on {event}."),)
    return ()


def _changed(step: Step) -> set[str]:
    return {*step.attributes, *(["storage"] if step.storage else [])}


def _key_line(step: Step, names: Collection[str] = ()) -> Line:
    """Return the last line that wrote one of some attributes, by default the changed ones, or else the last line."""
    if not names and text_at(_last_line(step)).lstrip().startswith(("if ", "elif ")):
        return _last_line(step)  # This condition was false, and ended the handler.
    attribute = rf"\bself\.({'|'.join(map(re.escape, names or step.attributes))})\b"
    writes = [line for line in step.lines if re.search(attribute + WRITE, text_at(line))]
    mentions = [line for line in step.lines if set(names) & set(names_in([line]))]
    return (writes or mentions or [_last_line(step)])[-1]


def _last_line(step: Step) -> Line:
    """Return the last line that ran in the handler itself, apart from debugging output."""
    handler = function_at(step.lines[0])
    lines = [line for line in step.lines if line in handler and not OUTPUT.match(text_at(line))]
    return (lines or step.lines)[-1]


def _words(text: str) -> set[str]:
    words = set(re.findall(r"\w+", text))
    return words | {word.removesuffix("s") for word in words}
