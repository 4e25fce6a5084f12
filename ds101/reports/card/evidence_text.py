"""The evidence of a card as rows of a terminal."""

from collections.abc import Iterable, Iterator
from textwrap import wrap

from ds101.introspection.source_location import linked_paths
from ds101.reports.card.model import Evidence, Excerpt
from ds101.reports.code_line import CodeLine
from ds101.text import counted, plain, truncate

LINE_WIDTH = 80
LABEL_WIDTH = 9
SPACE_IN_PATH = "\0"  # `plain` removes this character, so no text contains it.
MAX_PRINTED_LINES = 8
MAX_PRINTED_LENGTH = 270  # about four lines
MAX_VALUE_LENGTH = 125  # About two lines. The debugger has the whole state.


def evidence_lines(evidence: Evidence) -> Iterator[str]:
    """Yield all rows of the evidence."""
    yield from labeled("Run", evidence.run)
    yield from labeled("Messages", evidence.messages)
    yield from labeled("Stall", evidence.stall)
    if code := evidence.code:
        yield from labeled("Code", [location(code) + (code.event and f" ({code.event})")])
        for line in code.lines:
            yield from _code_lines(line)
        yield from labeled("Why", [code.reason, code.guess])
    if evidence.state:
        values = [truncate(f"{name} = {value}", MAX_VALUE_LENGTH) for name, value in evidence.state]
        yield from labeled("State", [evidence.state_caption, *values])
    if evidence.printed:
        last = [f"{node}: {text}" if node else text for node, text in evidence.printed[-MAX_PRINTED_LINES:]]
        omitted = evidence.unprinted + len(evidence.printed) - len(last)
        earlier = f"… ({counted(omitted, 'earlier line')})" if omitted else ""
        yield from labeled("Printed", [earlier, *(truncate(line, MAX_PRINTED_LENGTH) for line in last)])
    yield from labeled("Guesses", [truncate(lead, LINE_WIDTH - LABEL_WIDTH) for lead in evidence.other_leads])
    yield from wrapped(evidence.note)


def location(code: Excerpt) -> str:
    """Return the title of an excerpt and the place of its marked line."""
    marked = [line for line in code.lines if line.is_marked]
    link = next((line.link for line in marked or code.lines), "")
    place = link or (f"{code.source}, line {marked[0].number}" if len(marked) == 1 else code.source)
    return f"{code.title}: {place}"


def _code_lines(line: CodeLine) -> Iterator[str]:
    """Yield a line of code, and below it the fact for which it is highlighted."""
    marker = " "
    if line.is_marked:
        marker = ">"
    elif line.is_origin:
        marker = "*"
    yield from wrapped(line.text, f" {marker}{line.number or '':>5}  ", hanging=LABEL_WIDTH)
    indentation = min(len(line.text) - len(line.text.lstrip()), LINE_WIDTH // 2)
    # The heading of the excerpt has the marked line's link.
    fact = f"{line.fact} ({line.link})" if line.is_origin and line.link else line.fact
    yield from wrapped(fact, " " * (LABEL_WIDTH + indentation) + "^ ")


def labeled(label: str, entries: Iterable[str]) -> Iterator[str]:
    """Yield the rows of some entries, with a label beside the first."""
    for index, entry in enumerate(filter(None, entries)):
        yield from wrapped(entry, ("" if index else label).ljust(LABEL_WIDTH), hanging=2)


def wrapped(text: str, prefix: str = "", hanging: int = 0, paths: Iterable[str] = ()) -> Iterator[str]:
    """Wrap text after a prefix, and replace the control characters with which it could alter the screen."""
    indent = " " * (len(prefix) + hanging)
    paths = sorted({*paths, *linked_paths()}, key=len, reverse=True)
    for line in map(plain, text.split("\n")):
        links = [path for path in paths if path in line]
        protected = line
        for path in links:  # An editor cannot follow a link that spans two lines.
            protected = protected.replace(path, path.replace(" ", SPACE_IN_PATH))
        rows = wrap(
            protected,
            LINE_WIDTH,
            initial_indent=prefix,
            subsequent_indent=indent,
            break_on_hyphens=False,
            break_long_words=not links,
        )
        yield from (row.replace(SPACE_IN_PATH, " ") for row in rows)
        prefix = indent
