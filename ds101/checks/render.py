"""Rendering of a result as text or HTML: the title, what happened, a picture, the replay line and a hint.

Checks, counterexamples and the model checker use `text_of` and `html_of`. A lab's report arranges the same parts in its
own way. Each part has a function for text and one for HTML, which return nothing if the result lacks that part.

>>> from ds101.checks import broken
>>> from dataclasses import replace
>>> result = broken("3 is odd.", ["n1 → n2   Add(3)   n2: total 0 → 3"], replay="replay(Adder, '...')")
>>> print(text_of(replace(result, sentence="The total is even.", hint="What is added?")))
✗ Violated: The total is even.
<BLANKLINE>
  3 is odd.
<BLANKLINE>
  1  n1 → n2   Add(3)   n2: total 0 → 3
<BLANKLINE>
  Replay:  replay(Adder, '...')
  Hint:  What is added?
"""

import re
from collections.abc import Sequence
from html import escape
from typing import Protocol

from ds101.checks.plain_steps import rows_of
from ds101.checks.stall_report import StallReport
from ds101.draw.picture import Picture
from ds101.draw.row import PREFORMATTED, SUMMARY, Row
from ds101.errors import Crash, CrashKind
from ds101.introspection.source_location import name_line
from ds101.verdict import Verdict

VERDICT_SYMBOLS = {Verdict.HOLDS: "✓", Verdict.BROKEN: "✗", Verdict.INCONCLUSIVE: "?"}
CELL_STYLE = 'style="text-align:left;vertical-align:top;padding:1px 12px 1px 0;border:none"'
CODE_STYLE = 'style="white-space:pre-wrap"'
CHANGE_STYLE = 'style="border-bottom:2px solid #d97706;margin-right:12px;white-space:pre"'


class Renderable(Protocol):
    """The attributes of a `CheckResult` that appear in a report."""

    @property
    def verdict(self) -> Verdict: ...
    @property
    def title(self) -> str: ...
    @property
    def evidence(self) -> object: ...
    @property
    def headline(self) -> str: ...
    @property
    def looked(self) -> str: ...
    @property
    def steps(self) -> Sequence[str]: ...
    @property
    def picture(self) -> Picture | None: ...
    @property
    def replay(self) -> str: ...
    @property
    def hint(self) -> str: ...
    @property
    def stall(self) -> StallReport | None: ...


def text_of(result: Renderable, symbol: str = "") -> str:
    """Render a result as plain text, for a terminal or nbgrader's feedback. `symbol` replaces that of its verdict."""
    footer = "\n  ".join(filter(None, (replay_text(result), hint_text(result))))
    blocks = [
        headline_text(result),
        "\n  ".join(step_lines(result.steps)),
        "\n  ".join(picture_lines(result)),
        "\n  ".join(result.stall.lines() if result.stall else ()),
        footer,
    ]
    return "\n\n  ".join([rule_text(result, symbol), *filter(None, blocks)])


def html_of(result: Renderable, symbol: str = "") -> str:
    """Render a result as HTML for a notebook, with all of its text escaped. `symbol` replaces that of its verdict."""
    parts = [
        rule_html(result, symbol),
        headline_html(result),
        hint_html(result),
        steps_html(result.steps),
        picture_html(result),
        stall_html(result),
        replay_html(result),
    ]
    return f'<div class="ds101-answer">{"".join(parts)}</div>'


def crash_title(crash: Crash) -> str:
    """Say in one sentence what went wrong in a crash."""
    match crash.kind:
        case CrashKind.NO_HANDLER:
            return "A node received a message for which it has no handler."
        case CrashKind.ILL_TYPED:
            return "A field of a message had the wrong type."
        case CrashKind.STUCK:
            problem = "got stuck"
        case CrashKind.MISTAKE:
            problem = "used the API incorrectly"
        case _:
            problem = f"raised {crash.exception}" if crash.exception else "crashed"
    if crash.location is None:
        return f"Your code {problem}."
    file, line, function = crash.location
    place = name_line(file, line) if function.startswith("<") else f"{function}, {name_line(file, line)}"
    return f"Your code {problem} in {place}."


# The parts as text, without indentation


def rule_text(result: Renderable, symbol: str = "") -> str:
    """Return the symbol of the verdict, followed by the title."""
    return f"{symbol or VERDICT_SYMBOLS[result.verdict]} {_title(result, symbol)}"


def headline_text(result: Renderable) -> str:
    """Return what happened, together with the effort that it took to find the failure.

    A headline without a final period may end in a line of the user's code, so nothing is appended to it.
    """
    headline = _without_repeated_place(result)
    if not headline or not result.looked or result.verdict is not Verdict.BROKEN:
        return headline
    if headline.endswith((".", "?")):
        return f"{headline} Found after {result.looked}."
    return f"Found after {result.looked}: {headline}"


def hint_text(result: Renderable) -> str:
    """Return the labeled hint of a failure."""
    return f"Hint:  {result.hint}" if _has_hint(result) else ""


def step_lines(steps: Sequence[str]) -> list[str]:
    """Return a line for each row, with the number of its step if it has one."""
    rows = rows_of(steps)
    width = max((len(_label(row)) for row in rows), default=0)
    return [row if row.kind == PREFORMATTED else f"{_label(row):>{max(width, 1)}}  {row}" for row in rows]


def picture_lines(result: Renderable) -> list[str]:
    """Return the text form of the picture. The diagram of a run has none, because its steps say the same."""
    picture = _picture(result)
    return list(picture.text) if picture else []


def replay_text(result: Renderable) -> str:
    """Return the labeled replay line."""
    return f"Replay:  {result.replay}" if result.replay else ""


# The parts as HTML. Slides show the paragraphs that have no class.


def rule_html(result: Renderable, symbol: str = "", *, attributes: str = "") -> str:
    """Return the symbol of the verdict, followed by the title in bold."""
    title = with_code(_title(result, symbol))
    return f"<p{attributes}>{symbol or VERDICT_SYMBOLS[result.verdict]} <b>{title}</b></p>"


def headline_html(result: Renderable, *, attributes: str = "") -> str:
    """Return what happened, as a paragraph."""
    lines = with_code(headline_text(result)).splitlines()
    return f"<p{attributes}>{'<br>'.join(lines)}</p>" if lines else ""


def hint_html(result: Renderable, *, attributes: str = "") -> str:
    """Return the hint of a failure, as a paragraph."""
    if not _has_hint(result):
        return ""
    return f'<p class="ds101-hint"{attributes}><i>Hint: {with_code(result.hint)}</i></p>'


def steps_html(steps: Sequence[str]) -> str:
    """Return the steps as a table, with columns for the number, the time, the actor, the action and its effects."""
    rows = rows_of(steps)
    if any(row.kind == PREFORMATTED for row in rows):
        return f'<pre style="overflow-x:auto;font-size:90%">{escape(chr(10).join(rows))}</pre>'
    has_times = any(row.time for row in rows)
    body = "".join(f"<tr>{_cells(row, has_times)}</tr>" for row in rows)
    return f'<table style="border:none;font-size:90%">{body}</table>' if rows else ""


def picture_html(result: Renderable) -> str:
    """Return the picture, which scrolls sideways if the page is too narrow."""
    picture = _picture(result)
    return f'<div style="overflow-x:auto">{picture.svg}</div>' if picture else ""


def stall_html(result: Renderable) -> str:
    """Return the explanation of a stall."""
    text = "\n".join(result.stall.lines()) if result.stall else ""
    return text and f'<pre style="white-space:pre-wrap;font-size:90%">{escape(text)}</pre>'


def replay_html(result: Renderable) -> str:
    """Return the replay line, folded."""
    if not result.replay:
        return ""
    code = f'<code style="overflow-wrap:anywhere;white-space:pre-wrap">{escape(result.replay)}</code>'
    return f'<details><summary>Replay line</summary><p class="ds101-replay">Replay: {code}</p></details>'


def with_code(text: str) -> str:
    """Escape text for HTML, and format the spans between backticks as code."""
    return re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(text))


def _title(result: Renderable, symbol: str) -> str:
    """Return the title. A pass with another symbol comes from a single replayed run, which proves no property."""
    is_single_run = result.verdict is Verdict.HOLDS and symbol not in ("", VERDICT_SYMBOLS[Verdict.HOLDS])
    return f"Not violated in this run: {result.title}" if is_single_run else result.title


def _without_repeated_place(result: Renderable) -> str:
    """Return the headline without the function of a crash, which the title names. Editors link the file and line."""
    crash = result.evidence
    if isinstance(crash, Crash) and crash.location and crash.location[2] in result.title:
        return result.headline.replace(f", in {crash.location[2]}:  ", ":  ", 1)
    return result.headline


def _has_hint(result: Renderable) -> bool:
    return bool(result.hint) and result.verdict is Verdict.BROKEN


def _picture(result: Renderable) -> Picture | None:
    """Return the picture if the result is a failure or a run that the user asked to replay."""
    return result.picture if result.verdict is Verdict.BROKEN or result.replay else None


def _label(row: Row) -> str:
    return "" if row.number is None else str(row.number)


def _cells(row: Row, has_times: bool) -> str:
    if row.kind == SUMMARY:
        return f'<td {CELL_STYLE}></td><td {CELL_STYLE} colspan="4">{escape(row.strip())}</td>'
    time = [_unbroken(row.time)] if has_times else []
    actor = f"<code>{_unbroken(row.who)}</code>" if row.who else ""
    changes = [f"<span {CHANGE_STYLE}>{escape(change)}</span>" for change in row.changes]
    effects = " ".join(filter(None, (escape(row.aside), *changes, *map(escape, row.remarks))))
    cells = [_label(row), *time, actor, f"<code {CODE_STYLE}>{escape(row.what)}</code>", effects]
    return "".join(f"<td {CELL_STYLE}>{cell}</td>" for cell in cells)


def _unbroken(text: str) -> str:
    return escape(text).replace(" ", "&nbsp;")
