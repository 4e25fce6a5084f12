"""The notes beside a lane, such as a timer that fired, a crash, a log message or the outcome of a call."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ds101.draw.changes import describe_changes
from ds101.draw.diagram import Step
from ds101.draw.text_format import Face, fit, shorter_forms, text_width, wrap
from ds101.event import Event
from ds101.text import call_text, counted, plain, truncate

SIZE = 11.0  # The font size in pixels.
PROMPT_WIDTH = 12.0  # The width in pixels of the prompt character before printed output.
MAX_LINES = 3  # The maximum number of lines that one note wraps to.
MAX_LINES_PER_STEP = 6  # The maximum number of lines beside one step.


@dataclass(frozen=True, slots=True)
class Line:
    """One line of text beside a lane. `full` is the text before it was wrapped or truncated."""

    text: str
    style: str  # "mark", "bad", "log" or "printed"
    full: str

    @property
    def width(self) -> float:
        """The estimated width in pixels."""
        return note_width(self.text, self.style)


def note_width(note: str, style: str) -> float:
    """Estimate the width in pixels of a note in the given style."""
    return text_width(note, *_font_of(style)) + _indent(style)


def _font_of(style: str) -> tuple[float, Face]:
    """Return the font size and face of a style. These must match the stylesheet."""
    if style == "printed":
        return 10.0, "monospaced"
    return SIZE, "bold" if style in ("mark", "bad") else "plain"


def _indent(style: str) -> float:
    return PROMPT_WIDTH if style == "printed" else 0.0


def note_lines(step: Step, width: float) -> list[Line]:
    """Return the lines of text beside a step, each at most `width` pixels wide."""
    lines: list[Line] = []
    for event in step.events:
        note, style = describe_event(event, step), _style_of(event)
        if event is step.head and event.kind == "fire":
            lines.append(Line(_widest_fitting(event, width), "mark", note))
        elif event.kind == "change":
            lines += [
                Line(text, style, note) for text in _pack_changes(describe_changes(event), width, *_font_of(style))
            ]
        elif note:
            full = plain(note)
            size, face = _font_of(style)
            wrapped = wrap(full, width - _indent(style), size, MAX_LINES, face)
            lines += [Line(text, style, full) for text in wrapped]
    if len(lines) > MAX_LINES_PER_STEP:
        rest = counted(len(lines) - MAX_LINES_PER_STEP + 1, "more line")
        full = "\n".join(dict.fromkeys(line.full for line in lines[MAX_LINES_PER_STEP - 1 :]))
        lines[MAX_LINES_PER_STEP - 1 :] = [Line(f"… {rest}", "log", full)]
    return lines


def _pack_changes(changes: Sequence[str], width: float, size: float, face: Face) -> list[str]:
    """Put as many changes on each line as fit, without splitting any change."""
    lines: list[str] = []
    for change in changes:
        longer = f"{lines[-1]}, {change}" if lines else change
        if lines and text_width(longer, size, face) <= width:
            lines[-1] = longer
        else:
            lines.append(fit(change, width, size, face))
    return lines


def describe_event(event: Event, step: Step) -> str:
    """Return the note for an event, or an empty string if its arrow needs no explanation."""
    detail = plain(event.detail)
    match event.kind:
        case "send":
            return "retries" if event is step.head and step.earlier is not None else ""
        case "drop" if event.is_refusal and step.arrivals:
            return f"{plain(event.type)} {format_refusal(event)}"
        case "invoke":
            return "" if step.departures else f"calls {detail or plain(event.type)}"
        case "fire":
            return call_text(event.type, event.body)
        case "start":
            return "starts"
        case "restart":
            return "restarts"
        case "crash":
            return f"crashed: {detail}" if detail else "crashed"
        case "pause":
            return "paused"
        case "resume":
            return "resumed"
        case "skew":
            return f"clock {detail or format_skew(event.body)}"
        case "error":
            return f"error: {detail}" if detail else "error"
        case "log" | "print":
            return detail or " "
        case "change":
            return ", ".join(describe_changes(event))
        case "fail" | "info":
            return detail or ("failed" if event.kind == "fail" else "outcome unknown")
    return ""


def format_skew(body: Mapping[str, Any]) -> str:
    """Format a clock skew, such as `+5 s, 1.1 times as fast`."""
    parts = []
    if body.get("offset"):
        parts.append(f"{float(body['offset']):+g} s")
    if body.get("rate", 1) != 1:
        parts.append(f"{float(body['rate']):g} times as fast")
    return ", ".join(parts) or "in sync"


def format_sides(body: Mapping[str, Any]) -> str:
    """Format the sides of a partition as `n1 | n2 n3`, with an arrow as the separator for a one-way partition."""
    sides = [" ".join(plain(str(node)) for node in side) for side in body.get("sides", [])]
    return (" ⇸ " if body.get("one_way") else " | ").join(sides)


def format_world_event(step: Step) -> str:
    """Describe the beginning or end of a fault that affects several lanes."""
    event, earlier = step.head, step.earlier
    if event.kind == "log":
        return plain(event.detail)
    if event.kind == "partition":
        return f"partition {format_sides(event.body)}".rstrip()
    if event.kind == "heal":
        if earlier is not None:
            return f"link {_ends(earlier.body)} restored"
        return "link restored" if event.detail == "link" else "partition healed"
    if "a" not in event.body:
        return f"link {plain(event.detail)}"
    if event.body.get("held"):
        return f"messages {_ends(event.body)} are held back"
    if "timing" in event.body:
        return plain(f"link {_ends(event.body)}: {event.body['timing']}")
    settings = [
        f"{name} {value * 1000:g} ms" if name in ("delay", "jitter") else f"{name} {value:g}"
        for name, value in event.body.items()
        if isinstance(value, int | float) and not isinstance(value, bool) and value
    ]
    return plain(f"link {_ends(event.body)}: {', '.join(settings) or 'no faults'}")


def _ends(link: Mapping[str, Any]) -> str:
    return plain(f"{link.get('a', '')} {'→' if link.get('one_way') else '–'} {link.get('b', '')}")


def format_cause(lost: str) -> str:
    """Format the reason why a message was lost."""
    return "dropped" if lost == "chosen" else plain(lost)  # "chosen" means that the user called `drop`.


def format_refusal(event: Event) -> str:
    """Say why a message that arrived was not handled. The words follow the name of the message."""
    return "is malformed" if event.detail == "malformed" else "has no handler"


def _style_of(event: Event) -> str:
    if event.kind in ("crash", "error", "fail", "info", "drop"):
        return "bad"
    return {"log": "log", "change": "log", "print": "printed"}.get(event.kind, "mark")


def _widest_fitting(event: Event, width: float) -> str:
    forms = [truncate(form, 60) for form in shorter_forms(event.type, event.body)]
    if not event.body:
        forms = [plain(event.type)]
    fitting = [form for form in forms if note_width(form, "mark") <= width]
    return fitting[0] if fitting else fit(forms[-1], width, *_font_of("mark"))
