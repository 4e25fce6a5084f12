"""The whole report as HTML, and the report on a feedback page. All text is escaped."""

from collections.abc import Iterable
from dataclasses import replace
from html import escape

from ds101.checks import render
from ds101.checks.render import VERDICT_SYMBOLS, with_code
from ds101.labs.specification import Property
from ds101.reports.card.composition import card_of, footer_of
from ds101.reports.card.html_layout import static_html
from ds101.reports.card.model import Section
from ds101.reports.content import ReportContent
from ds101.reports.symbols import colored
from ds101.reports.text_layout import ladder_text
from ds101.verdict import Verdict

ONE_LINE = "white-space:nowrap;overflow:hidden;text-overflow:ellipsis"


def without_debugger(report: ReportContent) -> str:
    """Render the whole report, with its steps and its picture open, or only the message about a plain mistake."""
    if report.mistake:
        return _frame(f'<p style="white-space:pre-wrap">{with_code(report.mistake)}</p>', _progress(report))
    explained = None if report.todo else report.explained
    return _frame(
        _paragraphs([report.heading], "b"),
        _paragraphs([report.practice_note]),
        "" if report.verbose else _passing(report),
        _list(report, report.asked if report.verbose else report.not_passing),
        _paragraphs([*report.notes, report.todo], "b"),
        render.html_of(report.explanation(explained), report.symbol_of(explained)) if explained else "",
        report.debugger.leads_as_html() if report.debugger else "",
        _paragraphs([report.why_no_leads, *report.tips]),
        _progress(report),
    )


def for_feedback(report: ReportContent) -> str:
    """Render a graded report as a card, followed by the reason for every lost point and the call that repeats it."""
    card = card_of(report)
    losses = tuple(_loss(report, prop) for prop in report.not_passing if prop.title in report.findings)
    footer = replace(footer_of(report, card), more=losses)
    steps = escape(ladder_text(report.lab, (climb for climb in report.unshown_climbs if climb.working)))
    steps = steps and f'<pre style="white-space:pre-wrap">{steps}</pre>'
    run = ""
    if report.explained:  # The page has no debugger to show what the card leaves out.
        result = report.explanation(report.explained)
        run = render.steps_html(result.steps) + render.picture_html(result)
    return _frame(static_html(card, footer), _fold("The whole run", run), _fold("The steps", steps))


def _loss(report: ReportContent, prop: Property) -> Section:
    result = report.explanation(prop)
    title = f"{prop.display_name} ({report.status_of(prop, ' of ')})"
    if result.to_do:
        return Section(title, result.headline)
    is_above = prop is report.problem or prop.title in report.ruled_out
    reason = "The reason is shown above." if is_above else report.reason_of(prop) or result.headline
    return Section(title, f"Required: {prop.sentence}\n{reason}\nTo reproduce this result, run:", result.replay)


def _passing(report: ReportContent) -> str:
    """Render the properties that hold on one line, which unfolds to their points and statements."""
    if not report.passing:
        return ""
    names = escape(", ".join(prop.display_name for prop in report.passing))
    points = sum(prop.points for prop in report.passing)
    symbol = colored(VERDICT_SYMBOLS[Verdict.HOLDS])
    summary = f'<summary style="{ONE_LINE};cursor:pointer">{symbol} {names} ({points}/{points})</summary>'
    return f"<details>{summary}{_list(report, report.passing)}</details>"


def _list(report: ReportContent, properties: Iterable[Property]) -> str:
    items = "".join(_item(report, prop) for prop in properties)
    return f'<ul style="list-style:none;padding-left:0">{items}</ul>' if items else ""


def _item(report: ReportContent, prop: Property) -> str:
    """Render a property as a list item. A reason is folded away, together with the call that reproduces it."""
    details = ""
    if reason := report.reason_of(prop):
        code = f'<code style="overflow-wrap:anywhere">{escape(report.explanation(prop).replay)}</code>'
        details = (
            '<details style="margin-left:1.2em"><summary>Why?</summary>'
            f"<p>{with_code(reason)}</p><p>To reproduce this result, run {code}</p></details>"
        )
    separator = ":" if prop in report.passing else ". Required:"
    return f"<li>{_label(report, prop)}{separator} {with_code(prop.sentence)}{details}</li>"


def _label(report: ReportContent, prop: Property) -> str:
    label = f"{colored(report.symbol_beside_name(prop))} <b>{escape(prop.display_name)}</b>"
    status = report.status_of(prop)
    return f"{label} ({status})" if status else label


def _progress(report: ReportContent) -> str:
    return _paragraphs([f"{report.progress_message} ..."], "i") if report.progress_message else ""


def _fold(title: str, content: str) -> str:
    return f"<details><summary>{title}</summary>{content}</details>" if content else ""


def _paragraphs(strings: Iterable[str], tag: str = "") -> str:
    """Render each text that is not empty as a paragraph, inside `tag` if one is given."""
    opening, closing = (f"<{tag}>", f"</{tag}>") if tag else ("", "")
    return "".join(f"<p>{opening}{with_code(text)}{closing}</p>" for text in strings if text)


def _frame(*blocks: str) -> str:
    return f'<div class="ds101-report">{"".join(blocks)}</div>'
