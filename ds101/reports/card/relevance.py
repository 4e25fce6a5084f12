"""Choose the lines of an excerpt: the event's whole handler, and as many whole functions that led to it as fit."""

import re
from collections import Counter
from collections.abc import Collection, Sequence
from itertools import islice

from ds101.debugger import Recording, Step
from ds101.debugger.line_tracer import Line
from ds101.debugger.source_lines import class_at, function_at, text_at, window
from ds101.reports.card.causes import last_writers
from ds101.reports.card.focus import Focus

MAX_HANDLER_LINES = 80
LONG_LISTING = 50  # The functions of the event, and of a graded failure's causes, are added up to this length.
MEDIUM_LISTING = 36  # The event's functions and the task's own in the nearest events come first, up to this length.
SHORT_LISTING = 20  # The functions of other earlier events are added up to this length.
BLOCK = 4  # The number of lines with which a function without a marked line is first shown.
STEM = 5  # The number of letters in which two words must agree.
FILLERS = "self the and for not def return with that its has have should"


def lines_to_show(recording: Recording, focus: Focus, part: str, *, is_step: bool) -> list[Line]:
    """Return the whole functions of the event and of its nearest causes, given the name of its task's class."""
    chosen = set(with_handler(focus))
    origins = [origin.step for origin in focus.origins]
    nearest = [focus.step, *origins, *islice(last_writers(recording, focus.step), 1)]
    earlier = [step for step in reversed(recording.steps) if step.number <= focus.step.number]
    groups = (
        (_functions_that_ran([focus.step]), MEDIUM_LISTING),  # The bug may be in an inherited function of this event.
        (_functions_that_ran(nearest, part), MEDIUM_LISTING),
        (_functions_that_ran([focus.step] if is_step else [*nearest, *focus.causes]), LONG_LISTING),
        (_functions_that_ran(earlier, part), SHORT_LISTING),  # A handler that failed to act is not among the causes.
    )
    for functions, limit in groups:
        for function in functions:
            if len(chosen.union(function)) <= limit:
                chosen.update(function)
    return with_handler(focus, chosen)


def _functions_that_ran(steps: Sequence[Step], part: str = "") -> list[list[Line]]:
    """Return the functions that some events ran. Given a task's class, leave out those that it inherits."""
    starts = dict.fromkeys(Line(function.file, function.first) for step in steps for function in step.functions)
    return [function_at(start) for start in starts if not part or class_at(start) in (part, "")]


def with_handler(focus: Focus, lines: Collection[Line] = ()) -> list[Line]:
    """Return some lines together with the event's whole handler and its origins, in the order of a listing."""
    own = {*function_at(focus.step.lines[0]), *function_at(focus.place.line)}
    chosen = {*lines, *window(focus.step.lines[0], MAX_HANDLER_LINES), *window(focus.place.line, MAX_HANDLER_LINES)}
    for origin in focus.origins:
        chosen.update(window(origin.line, BLOCK))
    # An ellipsis would take as much room as the single line that it stands for.
    chosen |= {other for line in chosen for other in _neighbors(line) if chosen.issuperset(_neighbors(other))}
    # A long listing scrolls, so the event's own code comes first.
    return sorted(chosen, key=lambda line: (line.file != focus.place.line.file, line not in own, line))


def most_related(definitions: Collection[Line], problem: str) -> list[Line]:
    """Return the function whose words best match a problem, for a run whose lines are unknown. There may be none."""
    wanted = _stems(problem) - _stems(FILLERS)
    shared = {}
    for first in definitions:
        decorator = Line(first.file, first.number - 1)
        shared[first] = _stems(" ".join(map(text_at, (decorator, *function_at(first))))) & wanted
    frequency = Counter(stem for stems in shared.values() for stem in stems)
    scores = {first: sum(1 / frequency[stem] for stem in sorted(stems)) for first, stems in shared.items() if stems}
    return function_at(max(scores, key=scores.__getitem__)) if scores else []


def _neighbors(line: Line) -> Sequence[Line]:
    function = function_at(line)
    return [other for other in function if other < line][-1:] + [other for other in function if other > line][:1]


def _stems(text: str) -> set[str]:
    return {word.lower().removesuffix("s")[:STEM] for word in re.findall("[A-Za-z][a-z]{2,}|[A-Z]{3,}", text)}
