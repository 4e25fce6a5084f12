"""The short summary of a run that appears in failure reports, as text and as a diagram.

Each line of text is a `Row`, with columns for the participants, the event, and the changes to the node's attributes.
A row that describes the execution of a handler carries the number of that step, which the debugger uses too.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain

from ds101.draw.build_diagram import diagram_model
from ds101.draw.causal_slice import causal_slice, steps_reached, with_step_counts
from ds101.draw.changes import is_write
from ds101.draw.diagram import DiagramModel, Step
from ds101.draw.picture import Draw, Picture
from ds101.draw.row import SUMMARY, Row
from ds101.draw.selection import Item, is_quiet_start, select
from ds101.draw.spacetime import spacetime
from ds101.draw.text_view import Line, lines_of
from ds101.event import Events
from ds101.text import duration, truncate

SHORT_RUN = 30  # A run of up to this many steps is listed in full.
MAX_UNABRIDGED = 300  # Even a short run is abridged if its faults, calls and steps add up to more than this.
MAX_LINES = 18  # The number of lines for a longer run.
MAX_REQUESTS = 12  # The number of the clients' requests that a longer run shows in addition to those lines.
WHOLE_RUN_ADVICE = "… some requests are not shown; trace.text(at_most=None, fold=False) lists the whole run …"
MAX_DRAWN = 40  # The maximum number of steps in the diagram.
COLUMN_SEPARATOR = "   "
MAX_EVENT_WIDTH = 46  # A longer description pushes its changes to the right, and does not widen the column.
MAX_LINE_LENGTH = 150


def steps_of(
    trace: Events, at_most: int | None = None, *, pinned: Mapping[str, str] | None = None, kept: Collection[str] = ()
) -> tuple[Row, ...]:
    """Summarize a run in one line per step.

    Args:
        trace: The run to summarize.
        at_most: The maximum number of lines, apart from those of pinned steps and of the `final_steps`. By default, a
            run of up to 30 steps has no limit, and a longer one gets 18 lines.
        pinned: The steps that must not be omitted. Each is given by the ID of the event that triggers it, with a
            remark to show next to it, which may be empty. By default, they are the clients' last 12 requests.
        kept: Further steps that must not be omitted, which do not displace those requests.

    Returns:
        Every step of a short run, or the last steps of a long run and those that led to them. Each is a string that
        also has the step's `number` and its columns as attributes.
    """
    model = diagram_model(trace, in_report=True)
    requests = _requests(trace) if pinned is None and at_most is None else []
    pinned = pinned or {}
    advice = []
    is_short = at_most is None and last_step(trace) <= SHORT_RUN and len(model.steps) <= MAX_UNABRIDGED
    if is_short:
        items = select(model, folded=False, pinned=trace.step_numbers).items
    else:
        kept = {*kept, *pinned, *final_steps(trace), *chain.from_iterable(requests[-MAX_REQUESTS:])}
        items = select(model, pinned=kept).items
        limit = MAX_LINES if at_most is None else at_most
        items = causal_slice(items, limit, lambda item: len(_lines([item], model, abridged=True)), kept)
        items = with_step_counts(items, trace)
        shown = {item.head.id for item in items if isinstance(item, Step)}
        if any(shown.isdisjoint(request) for request in requests):
            advice.append(Row(WHOLE_RUN_ADVICE, kind=SUMMARY))
    lines = _tidied(_lines(items, model, abridged=not is_short), model)
    return (*_rows(lines, trace, pinned), *advice)


def _requests(trace: Events) -> list[list[str]]:
    """Return the IDs of the events in which each client's call begins, and its request arrives or is lost."""
    requests: dict[str, list[str]] = {}
    request_of_send: dict[str, list[str]] = {}
    for event in trace.events:
        if event.kind == "invoke":
            requests[event.id] = [event.id]
        elif event.kind == "send" and event.cause in requests:
            request_of_send[event.id] = requests[event.cause]
        elif event.kind in ("deliver", "drop") and event.cause in request_of_send:
            request_of_send[event.cause].append(event.id)
    return list(requests.values())


def last_step(trace: Events) -> int:
    """Return the number of steps that the run had taken when the trace ends, including those that a filter removed."""
    reached = steps_reached(trace)
    return max((reached.get(event.id, 0) for event in trace.events), default=0)


def final_steps(trace: Events) -> set[str]:
    """Return the steps at which a run can have gone wrong last, and the steps that sent their messages.

    They are the last step, the last step that raised an exception, and the last message that arrived or was dropped.
    Each step is given by the ID of the event that triggers it, which a filter may have removed from the trace.
    """
    events = {event.id: event for event in trace.whole.events}
    numbers = trace.step_numbers
    latest_first = trace.events[::-1]
    finals = (
        next((event.id for event in latest_first if event.id in numbers), None),
        next((event.cause for event in latest_first if event.kind == "error"), None),
        next((event.id for event in latest_first if event.kind in ("deliver", "drop")), None),
    )
    steps = set()
    for final in (events[name] for name in finals if name in events):
        steps.add(final.id)
        send = events.get(final.cause or "")
        if send is not None and send.kind == "send":
            steps.add(send.cause or send.id)
    return steps


def picture_of(trace: Events) -> Draw:
    """Prepare the space-time diagram that accompanies `steps_of`.

    Args:
        trace: The run to draw. For a long run, only the last steps and those that led to them are drawn.

    Returns:
        A function that draws the `Picture`. Its argument says whether the picture will be shown in a notebook.
    """
    return partial(_picture, trace)


def _picture(trace: Events, in_page: bool) -> Picture:
    """Draw the diagram with no text form, because `steps_of` provides that."""
    return Picture(spacetime(trace, at_most=MAX_DRAWN, ending=True, in_page=in_page), ())


def _lines(items: Sequence[Item], model: DiagramModel, *, abridged: bool) -> list[Line]:
    return [line for line in lines_of(items, model, abridged=abridged) if not line.quiet]


def _tidied(lines: Sequence[Line], model: DiagramModel) -> list[Line]:
    """Merge each crash into the restart that follows at once, and omit the initial values of a quiet start."""
    quiet_starts = {step.head.id for step in model.steps if is_quiet_start(step)}
    kills = {step.head.id for step in model.steps if step.head.is_injected_crash and not step.head.crash_point}
    tidied: list[Line] = []
    for line in lines:
        if line.step in quiet_starts:
            tidied.append(replace(line, changes=()))
        elif line.kind == "restart" and tidied and (tidied[-1].kind, tidied[-1].who) == ("crash", line.who):
            crash = tidied.pop()
            what = "✗ crashes and restarts" if crash.step in kills else f"{crash.what}; restarts"
            tidied.append(replace(line, what=what, at=crash.at))
        else:
            tidied.append(line)
    return tidied


def _rows(lines: Sequence[Line], trace: Events, remarks: Mapping[str, str]) -> Iterator[Row]:
    """Align the columns of the lines, and give each step its number."""
    who_width = max((len(line.who) for line in lines), default=0)
    widths = [len(line.description) for line in lines if line.changes]
    what_width = max((width for width in widths if width <= MAX_EVENT_WIDTH), default=0)
    times = [duration(line.at) if trace.timed and line.at is not None else "" for line in lines]
    time_width = max(map(len, times), default=0)
    for line, time in zip(lines, times, strict=True):
        if line.at is None:
            yield Row(truncate(line.what, MAX_LINE_LENGTH), kind=SUMMARY)
            continue
        when = [f"{time:>{time_width}}"] if trace.timed else []
        event = COLUMN_SEPARATOR.join([*when, f"{line.who:{who_width}}", f"{line.description:{what_width}}"])
        changes, is_cut = _fit_changes(line, MAX_LINE_LENGTH - len(event))
        markers = ("…", *line.markers) if is_cut else line.markers
        text = truncate(COLUMN_SEPARATOR.join([event, *changes, *markers]), MAX_LINE_LENGTH).rstrip()
        remark = [f"← {remarks[line.step]}"] if remarks.get(line.step) else []
        yield Row(
            COLUMN_SEPARATOR.join([text, *remark]),
            kind=line.kind,
            number=trace.step_numbers.get(line.step),
            time=time,
            who=line.who,
            what=truncate(line.what, MAX_LINE_LENGTH),
            aside=line.aside,
            changes=changes,
            remarks=(*markers, *remark),
        )


def _fit_changes(line: Line, room: int) -> tuple[tuple[str, ...], bool]:
    """Return as many changes as fit into `room` characters beside the line's markers, and whether any were cut."""
    kept = line.changes
    markers = line.markers
    while len(kept) > 1 and sum(len(COLUMN_SEPARATOR + column) for column in (*kept, *markers)) > room:
        kept = _without_least_important(kept, receiver=line.who.rpartition(" ")[2])
        markers = ("…", *line.markers)
    return kept, kept != line.changes


def _without_least_important(changes: tuple[str, ...], receiver: str) -> tuple[str, ...]:
    """Drop one change from the end. Writes go last, after changes to strings, as in `role 'candidate' → 'leader'`."""
    importance = [(is_write(change.removeprefix(f"{receiver}: ")), "' → '" in change) for change in changes]
    index = min(reversed(range(len(changes))), key=importance.__getitem__)
    if index == 0 and changes[0].startswith(f"{receiver}: "):  # Only the first change has the name of the node.
        return f"{receiver}: {changes[1]}", *changes[2:]
    return changes[:index] + changes[index + 1 :]
