"""The text view of a trace, for terminals and screen readers.

The view numbers its lines. Reports use the same lines with the numbers of the steps instead (`failure_summary.py`).
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from ds101.draw.build_diagram import diagram_model
from ds101.draw.changes import describe_changes, is_write
from ds101.draw.diagram import DiagramModel, MessagePath, Step
from ds101.draw.notes import describe_event, format_cause, format_skew, format_world_event
from ds101.draw.repeats import Fold
from ds101.draw.selection import Gap, Item, bounded, select
from ds101.event import Event, Events
from ds101.gc_pause import gc_paused
from ds101.text import call_text, counted, duration, plain, truncate

MAX_LINES = 60
MAX_FORMATTED = 2_000  # With more items, the omitted lines are not counted, because that means formatting them.
MAX_MESSAGE_LENGTH = 72
MAX_DESCRIPTION_LENGTH = 120
MAX_SIMILAR_LINES = 4  # In an abridged run, a step shows this many lines of output, or of unseen messages, in a row.
MAX_WRITES = 12  # The number of lines for the storage writes of one step.
# If an event and its changes are longer, its writes get their own lines, so that none is cut. A report is wider.
MAX_SHARED_LINE, MAX_SHARED_REPORT_LINE = 112, 135
RESTART_MARKER = "← forgotten"  # Marks the attribute values that a node lost when it restarted.
OWN_LINE = ("crash", "restart", "pause", "resume", "skew", "log", "print", "error", "fail", "info")


@dataclass(slots=True)
class Line:
    """One line of the text view.

    Attributes:
        who: The node, or the sender and receiver of a message.
        what: The description of the event.
        at: The time of the event, or None for an unnumbered line that summarizes omitted steps.
        changes: The changes to the node's attributes.
        quiet: True if the line is unimportant, so that a failure summary can omit it.
        step: In the first line of a step, the ID of the event that begins the step.
        kind: The kind of the event that the line describes.
        aside: What happened to a message, such as a delay or a loss.
        is_forgotten: True if the changes are those of a restart that lost the old values.
    """

    who: str
    what: str
    at: float | None = None
    changes: tuple[str, ...] = ()
    quiet: bool = False
    step: str = ""
    kind: str = ""
    aside: str = ""
    is_forgotten: bool = False

    @property
    def description(self) -> str:
        """The event together with its aside."""
        return f"{self.what}   {self.aside}" if self.aside else self.what

    @property
    def markers(self) -> tuple[str, ...]:
        """The annotations that follow the changes."""
        return (RESTART_MARKER,) if self.is_forgotten else ()


@gc_paused()
def as_text(
    trace: Events,
    *,
    first: int | None = None,
    last: int | None = None,
    after: float | None = None,
    before: float | None = None,
    fold: bool = True,
    at_most: int | None = MAX_LINES,
) -> str:
    """Describe a trace in numbered lines that give the time, the participants and the event.

    Each message has one line, at the point where it is delivered or lost. A `✗` marks a fault or a failure.

    Args:
        trace: The run to describe.
        first: Show only this many messages from the beginning.
        last: Show only this many messages from the end.
        after: Show only the steps from this time on, in seconds.
        before: Show only the steps before this time, in seconds.
        fold: Show repeated rounds once, with a count.
        at_most: The maximum number of lines, or None for no limit. The middle of a longer run is omitted.

    Returns:
        The lines, joined by newlines.

    Raises:
        ValueError: If both `first` and `last` are given, or if a count is not positive.
    """
    model = diagram_model(trace)
    selection = select(model, first=first, last=last, after=after, before=before, folded=fold)
    if at_most is not None and len(selection.items) > max(at_most, MAX_FORMATTED):
        lines = _lines_of_both_ends(selection.items, model, at_most)
    else:
        lines = list(lines_of(selection.items, model))
    if at_most is not None and len(lines) > at_most:
        if at_most < 1:
            raise ValueError(f"at_most={at_most} would show nothing. Pass a positive number.")
        head = at_most * 2 // 3
        tail = at_most - head - 1
        left_out = Line("", f"… {counted(len(lines) - head - tail, 'line')} in between not shown …")
        lines = [*lines[:head], left_out, *lines[len(lines) - tail :]]
    return "\n".join(_numbered(lines, trace.timed))


def _lines_of_both_ends(items: Sequence[Item], model: DiagramModel, at_most: int) -> list[Line]:
    """Describe as many items at the beginning and the end as fit, without formatting those in between."""
    count = max(1, at_most - 1)
    while len(lines := list(lines_of(bounded(items, count), model))) > at_most and count > 1:
        count = max(1, count * at_most // (len(lines) + 1))
    return lines


def _numbered(lines: Sequence[Line], timed: bool) -> Iterator[str]:
    if not lines:
        yield "Nothing happened."
    count = sum(1 for line in lines if line.at is not None)
    number, digits = 0, len(str(count))
    who_width = max((len(line.who) for line in lines), default=0)
    times = [f"  {duration(line.at)}" if line.at is not None and timed else "" for line in lines]
    time_width = max((len(time) for time in times), default=0)
    for line, time in zip(lines, times, strict=True):
        if line.at is None:
            yield f"{'':{digits + time_width + 2}}  {line.what}"
            continue
        number += 1
        description = truncate("   ".join([line.description, *line.changes, *line.markers]), MAX_DESCRIPTION_LENGTH)
        yield f"{number:{digits + 2}}{time:>{time_width}}  {line.who:{who_width}}  {description}".rstrip()


def lines_of(items: Sequence[Item], model: DiagramModel, *, abridged: bool = False) -> Iterator[Line]:
    """Yield the lines that describe the selected items. With `abridged`, a step with many lines is shortened."""
    shown = {item.index for item in items if isinstance(item, Step)}
    line_counts: dict[int, int] = {}  # By step index.
    for item in items:
        if isinstance(item, Gap):
            yield Line("", f"… {item.description} …")
        elif isinstance(item, Fold):
            yield _fold_line(item, sum(line_counts.get(step.index, 0) for step in item.shown))
        else:
            lines = list(_with_changes(list(_step_lines(item, shown, model)), item, model))
            if abridged:
                lines = list(_shortened(lines))
            line_counts[item.index] = len(lines)
            yield from lines


def _shortened(lines: Sequence[Line]) -> Iterator[Line]:
    """Omit the middle of each long series of output lines or messages in one step."""
    visible = (line for line in lines if not line.quiet)
    for kind, group in groupby(visible, lambda line: "log" if line.kind == "print" else line.kind):
        series = list(group)
        if len(series) > MAX_SIMILAR_LINES and kind != "change":  # A property may have read any of the writes.
            middle = slice(MAX_SIMILAR_LINES - 2, -1)
            series[middle] = [Line("", f"… {counted(len(series[middle]), 'more line')} in this event …")]
        yield from series


def _fold_line(fold: Fold, lines: int) -> Line:
    messages = sum(len(step.departures) for step in fold.hidden)
    count = f" ({counted(messages, 'message')})" if messages else ""
    above = "the line above" if lines == 1 else f"the {lines} lines above"
    return Line(
        "", f"↻ ×{fold.times}: {above}, {counted(fold.times - 1, 'more time')}{count}, until {duration(fold.until)}"
    )


def _with_changes(lines: Sequence[Line], step: Step, model: DiagramModel) -> Iterator[Line]:
    """Attach the changes of a step to its first line, which describes what triggered the handler."""
    changes = [change for event in step.events if event.kind == "change" for change in describe_changes(event)]
    length = len("   ".join([*(line.description for line in lines[:1]), *changes]))
    is_long = length > (MAX_SHARED_REPORT_LINE if model.in_report else MAX_SHARED_LINE)
    writes = []
    if is_long or step.head.kind == "restart":  # A restart's line says that its values are forgotten.
        writes = [Line(plain(step.lane), change, step.at, kind="change") for change in changes if is_write(change)]
        changes = [change for change in changes if not is_write(change)]
    if len(writes) > MAX_WRITES:
        middle = slice(MAX_WRITES - 2, -1)
        writes[middle] = [Line("", f"… {counted(len(writes[middle]), 'more write')} in this event …")]
    if changes and lines and lines[0].who != plain(step.lane):
        changes[0] = f"{plain(step.lane)}: {changes[0]}"
    # After an interrupted handler, a change may be a value that the handler stored and the restart recovered.
    forgets = bool(changes) and step.head.kind == "restart" and step.head.id not in model.restarts_after_interruption
    yield from (replace(line, changes=tuple(changes), step=step.head.id, is_forgotten=forgets) for line in lines[:1])
    yield from writes
    yield from lines[1:]


def _step_lines(step: Step, shown: set[int], model: DiagramModel) -> Iterator[Line]:
    head, lane = step.head, plain(step.lane)
    for message_path in step.arrivals:
        yield _arrival(message_path, step.at, model.late, model.timed)
    if head.kind == "start" and (model.in_report or step.writes_storage):
        yield Line(lane, describe_event(head, step), head.at, kind=head.kind)
    if not lane:
        yield Line("", f"{'✗ ' if head.kind == 'partition' else ''}{format_world_event(step)}", head.at, kind=head.kind)
    else:
        for event in step.events:
            if event.kind == "fire":
                timer = call_text(event.type, event.body).removesuffix("()")
                verb = "fires late" if event.is_late else "fires"
                yield Line(lane, f"timer {timer} {verb}", event.at, kind="fire")
            elif event.kind in OWN_LINE or (event.kind in ("send", "invoke") and describe_event(event, step)):
                yield Line(lane, _describe_local_event(event, step), event.at, kind=event.kind)
    receivers: dict[tuple[str, str, str, bool], list[str]] = {}  # Identical undelivered messages share a line.
    for message_path in step.departures:
        if message_path.lost is not None:
            aside = f"✗ {format_cause(message_path.lost)}"
        elif message_path.head is None or message_path.head.index not in shown:
            aside = "(arrives later)" if message_path.head is not None else f"({message_path.missing_end})"
        else:
            continue
        quiet = (
            _is_reported_elsewhere(message_path, step)
            if message_path.lost is None
            else message_path.lost == f"{message_path.receiver} crashed"
        )
        key = (plain(message_path.sender), _message(message_path), aside, quiet)
        receivers.setdefault(key, []).append(plain(message_path.receiver))
    for (sender, message, aside, quiet), names in receivers.items():
        yield Line(f"{sender} → {', '.join(names)}", message, step.at, quiet=quiet, kind="send", aside=aside)


def _is_reported_elsewhere(message_path: MessagePath, step: Step) -> bool:
    """Return whether a copy of the same broadcast was delivered or lost, and so has its own line."""
    copies = (other for other in step.departures if (other.type, other.body) == (message_path.type, message_path.body))
    return any(other.head is not None or other.lost is not None for other in copies)


def _arrival(message_path: MessagePath, at: float, late: float, timed: bool) -> Line:
    asides = ["duplicate"] if message_path.copy else []
    if message_path.missing_end:
        asides.append(message_path.missing_end)
    elif (
        message_path.ended_at is not None
        and message_path.sent_at is not None
        and message_path.ended_at - message_path.sent_at > late
    ):
        asides.append(
            f"sent {duration(message_path.ended_at - message_path.sent_at)} earlier" if timed else "sent much earlier"
        )
    aside = f"({', '.join(asides)})" if asides else ""
    return Line(_route(message_path), _message(message_path), at, kind="deliver", aside=aside)


def _describe_local_event(event: Event, step: Step) -> str:
    description = describe_event(event, step)
    match event.kind:
        case "log":
            return f"“{description}”"
        case "print":
            return f"prints  {description}"
        case "skew":
            return f"clock changed: {plain(event.detail) or format_skew(event.body)}"
        case "pause" | "resume":
            return f"is {description}"
        case "crash":
            return f"✗ {description}"
        case "error" | "fail" | "info":
            request = f"{plain(event.type)}: " if event.type else ""
            return f"✗ {request}{description}"
    return description


def _message(message_path: MessagePath) -> str:
    return truncate(call_text(message_path.type, message_path.fields), MAX_MESSAGE_LENGTH)


def _route(message_path: MessagePath) -> str:
    return f"{plain(message_path.sender)} → {plain(message_path.receiver)}"
