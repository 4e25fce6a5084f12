"""The HTML of a card, for a notebook, the website or a feedback page. All text is escaped."""

import json
from collections.abc import Sequence
from html import escape
from typing import TYPE_CHECKING

from ds101.checks.render import with_code
from ds101.reports.card.markup import (
    continued_strings,
    div,
    element,
    highlighted,
    script,
    scrolling,
    separated,
    span,
    style_element,
)
from ds101.reports.card.model import (
    Card,
    Evidence,
    Excerpt,
    Footer,
    PropertyRow,
    Section,
    Status,
    StepRow,
)
from ds101.reports.code_line import CodeLine
from ds101.text import counted

if TYPE_CHECKING:
    from ds101.debugger import Debugger

STATUS_WORDS = {Status.WORKS: "works", Status.FAILS: "fails", Status.UNKNOWN: "inconclusive", Status.OPEN: "pending"}
MAX_LINES_ABOVE_STATE = 10  # A longer listing needs its whole pane, so the state goes below the picture.
NOTHING_PRINTED = "Nothing. Add a `print` to see it here."


def card_html(card: Card, *, reveal: bool = False) -> str:
    """Render a card as an output. With `reveal`, it scrolls into view if the student has just run its cell."""
    debugger = card.evidence.debugger
    fold, loader = _debugger(debugger) if debugger else ("", "")
    return style_element() + _card(card, fold, reveal=reveal) + f"{loader}<script>{script()}</script>"


def footer_html(footer: Footer) -> str:
    """Render the output that follows a card."""
    more = _fold("more", "More", "".join(map(_section, footer.more)))
    return style_element() + _footer(footer, more) + f"<script>{script()}</script>"


def static_html(card: Card, footer: Footer) -> str:
    """Render a card and its footer for a page without scripts. It has no debugger, and the footer is unfolded."""
    return style_element() + _card(card) + _footer(footer, "".join(map(_section, footer.more)))


def _frame(name: str, content: str, *, reveal: bool = False) -> str:
    classes = f"ds101-card ds101-card-{name} mathjax_ignore tex2jax_ignore"
    html = f'<div class="{classes}" style="border:1px solid #aab2bd"{" data-reveal" if reveal else ""}>{content}</div>'
    return html.encode(errors="backslashreplace").decode()  # A notebook with a lone surrogate cannot be saved.


def _card(card: Card, fold: str = "", *, reveal: bool = False) -> str:
    main = div("main", _news(card), _message(card), _panes(card))
    return _frame(_tone(card.status), _head(card) + main + fold, reveal=reveal)


def _debugger(debugger: "Debugger") -> tuple[str, str]:
    """Return the debugger's fold and, separately, its script, which VS Code would not run inside a closed fold."""
    from ds101.reports.card.marks import cell_outlines  # A check that passes never loads the debugger.

    cells = json.dumps(cell_outlines(debugger.recording), separators=(",", ":"))
    player, tag, loader = debugger.html().partition("<script>")
    return _fold("debugger", "Debugger", div("", player, data_cells=cells)), tag + loader


def _news(card: Card) -> str:
    if card.news is None:
        return ""
    status, text = card.news
    return div(f"news {_tone(status)}", span("", status.value, aria_hidden="true"), " ", with_code(text))


def _footer(footer: Footer, more: str) -> str:
    points = element("b", "points", escape(footer.points))
    verdicts = [span("", _symbol(row.status), " ", escape(row.name)) for row in footer.properties]
    release = span("", element("small", "", escape(footer.release)))
    totals = div("totals", separated(points, release, *verdicts, span("remark", with_code(footer.note))))
    return _frame("footer", totals + more)


def _head(card: Card) -> str:
    title = element("b", "title", escape(card.title))
    pips = span("pips", *(_pip(number, step) for number, step in enumerate(card.steps, 1)))
    working = sum(step.status is Status.WORKS for step in card.steps)
    count = span("", f"{working} of {counted(len(card.steps), 'step')}") if card.steps else ""
    return div("head", separated(title + pips, count))


def _pip(number: int, step: StepRow) -> str:
    works = step.status is Status.WORKS
    words = f"Step {number}, {STATUS_WORDS[step.status]}: {step.title.replace('`', '')}"
    if step.is_current:
        names = "current"
    elif works:
        names = "works"
    else:
        names = ""
    text = step.status.value if works else str(number)
    return span(names, text, role="img", aria_label=words, title=words, aria_current="step" if step.is_current else "")


def _message(card: Card) -> str:
    return scrolling(
        "message",
        "Result",
        div("subject", element("b", "label", escape(card.label)), " ", with_code(card.subject)),
        # JupyterLab would add a real heading element to the notebook's table of contents.
        div("headline", with_code(card.headline), role="heading", aria_level="3"),
        div("detail", with_code(card.detail)),
        *(div("note", with_code(note)) for note in card.notes),
        div("hint", with_code(card.hint)),
    )


def _panes(card: Card) -> str:
    """Render the run, the steps or the properties on the left, and the advice and the code on the right."""
    evidence = card.evidence
    code = evidence.code
    left = [_run(card), _steps(card.steps) if card.lists_steps else "", _properties(card)]
    right = [*map(_section, card.sections), _stall(evidence), _code(code) if code else ""]
    roomier = left if code and len(code.lines) > MAX_LINES_ABOVE_STATE else right
    roomier.append(_state(evidence))
    with_output = right if evidence.printed else roomier  # Both the state and real output would squeeze the picture.
    with_output.append(_printed(evidence))
    right.append(div("block quiet", with_code(evidence.note)))
    return div("panes", scrolling("pane", "Overview", *left), scrolling("pane", "Details", *right))


def _run(card: Card) -> str:
    evidence = card.evidence
    words = "".join(div("row", escape(line)) for line in (*evidence.run, *evidence.messages))
    leads = "".join(div("quiet", with_code(lead)) for lead in evidence.other_leads)
    guesses = _fold("leads", "Guesses at other places to look", leads)
    # In a step without nodes, the words list calls that the picture lacks.
    has_own_words = any(step.is_current for step in card.steps) and not (evidence.debugger or evidence.state)
    if evidence.svg and words and not has_own_words:
        picture = div("picture", evidence.svg, role="img", aria_label=" ".join((*evidence.run, *evidence.messages)))
        return picture + div("folds", _fold("words", "This run in words", words), guesses)
    picture = div("picture", evidence.svg, aria_hidden="true" if words else "")
    run = div("block run", _caption("This run"), words) if words else ""
    return picture + run + div("folds", guesses)


def _steps(steps: Sequence[StepRow]) -> str:
    rows = [
        div("step current" if step.is_current else "step", f"{number}.&ensp;{with_code(step.title)}")
        for number, step in enumerate(steps, 1)
    ]
    return div("block list", _caption("The steps"), *rows) if rows else ""


def _properties(card: Card) -> str:
    if card.score:
        points, maximum = card.score
        heading = div("score", f"<b>{points}</b> of {counted(maximum, 'point')}")
    else:
        heading = _caption("Graded properties") if card.properties else ""
    return div("block list", heading, *(_property(row, is_brief=bool(card.score)) for row in card.properties))


def _property(row: PropertyRow, *, is_brief: bool) -> str:
    name = f"<b>{_symbol(row.status)} {escape(row.name)}</b>"
    outcome = span(f"outcome {_tone(row.status)}", escape(row.outcome))
    if is_brief:
        return div("property", separated(name, outcome), title=row.statement)
    statement = div("quiet", with_code(row.statement))
    return div("property", separated(name, outcome), statement, div("detail", with_code(row.reason)))


def _section(section: Section) -> str:
    text = div("text", with_code(section.text))
    return div("block", _caption(section.title), text, div("call", escape(section.call)))


def _code(excerpt: Excerpt) -> str:
    caption = _caption(excerpt.title, excerpt.event, excerpt.source)
    in_string = continued_strings([line.text for line in excerpt.lines])
    listing = scrolling("listing", excerpt.title, *map(_line, excerpt.lines, in_string))
    legend = " <i>Gray lines did not run in this event.</i>" if any(line.was_skipped for line in excerpt.lines) else ""
    return div(
        "block code in-editor" if excerpt.marks else "block code",
        caption,
        listing,
        div("reason", with_code(excerpt.reason), legend),
        div("reason", with_code(excerpt.guess)),
    )


def _line(line: CodeLine, in_string: bool) -> str:
    code = line.text.lstrip()
    indentation = line.text.removesuffix(code)  # It goes with the number, so that a wrapped line stays indented.
    fact = line.fact and " " + span("fact", "← ", with_code(line.fact))
    source = span("source", span("string", escape(code)) if in_string else highlighted(code), fact)
    content = span("number", f"{line.number or '':>3}  {indentation}") + source
    names = "line function" if line.text.startswith("def ") else "line"
    if line.is_marked or line.is_origin:
        label = f"Line {line.number} {line.fact.replace('`', '')}" if line.fact else "Marked line"
        return div(f"{names} {'marked' if line.is_marked else 'origin'}", content, role="group", aria_label=label)
    if line.was_skipped:
        return div(f"{names} skipped", content, role="group", title="This line did not run in this event.")
    return div(names, content)


def _stall(evidence: Evidence) -> str:
    if not evidence.stall:
        return ""
    period, *facts = evidence.stall
    rows = [div("row", escape(fact)) for fact in facts]
    return div("block state", _caption("Stall", period), scrolling("", "Stall", *rows))


def _state(evidence: Evidence) -> str:
    rows = [div("row", f"<b>{escape(name)}</b> {escape(value)}") for name, value in evidence.state]
    if not rows:
        return ""
    return div("block state", _caption("State", evidence.state_caption), scrolling("", "State", *rows))


def _printed(evidence: Evidence) -> str:
    if evidence.printed is None:
        return ""
    rows = [div("row", span("quiet", node and f"{escape(node)}  "), escape(text)) for node, text in evidence.printed]
    if evidence.unprinted:
        amount = f"last {len(rows)} of {len(rows) + evidence.unprinted:,} lines"
    else:
        amount = counted(len(rows), "line") if rows else NOTHING_PRINTED
    return div("block printed", _caption("Printed", amount), scrolling("tail", "Printed", div("", *rows)))


def _caption(title: str, text: str = "", place: str = "") -> str:
    label = element("b", "label", escape(title))
    return div("caption", separated(span("", label, " ", with_code(text)), span("", escape(place))))


def _fold(name: str, title: str, content: str) -> str:
    return element("details", name, f"<summary>{title}</summary><div>{content}</div>") if content else ""


def _symbol(status: Status) -> str:
    return span(f"symbol {_tone(status)}", status.value, role="img", aria_label=STATUS_WORDS[status])


def _tone(status: Status) -> str:
    return status.name.lower()
