"""The card and the points in a terminal. Only a link, or a call that the student may paste, can exceed 80 columns."""

import re
from collections.abc import Iterator
from itertools import chain

from ds101.labs.replays.text import LAST
from ds101.reports.card.composition import remarks_below
from ds101.reports.card.evidence_text import LINE_WIDTH, evidence_lines, labeled, location, wrapped
from ds101.reports.card.model import Card, Status
from ds101.reports.content import ReportContent
from ds101.reports.standing import Standing, score_of
from ds101.reports.text_layout import property_lines
from ds101.text import join_names
from ds101.verdict import Verdict

UNBREAKABLE = "\N{NO-BREAK SPACE}"
FILE_TO_SUBMIT = re.compile(r"(?<= )`[^`]+\.\w+`")
MAX_RECAP_ROWS = 4  # for each of the headline, the detail and the hint


def card_text(card: Card) -> str:
    """Return the whole card."""
    return f"{head_text(card)}\n\n{body_text(card)}".rstrip()


def head_text(card: Card) -> str:
    """Return the task, what happened and the hint. They are known before the leads are."""
    marks = []
    for number, step in enumerate(card.steps, 1):
        if step.is_current:
            marks.append(f"[{number}]")
        elif step.status is Status.WORKS:
            marks.append(step.status.value)
        else:
            marks.append(str(number))
    news = wrapped(card.news.text, f"{card.news.status.value} ") if card.news else ()
    lines = [
        *news,
        *wrapped(f"{card.title}  {' '.join(marks)}"),
        *wrapped(f"{card.label}: {card.subject}" if card.subject else card.label),
        *chain.from_iterable(_problem_paragraphs(card)),
    ]
    return "\n".join(lines)


def recap_text(card: Card | None) -> str:
    """Return the problem and its location in a few rows, or an empty string if there is no problem."""
    if card is None or card.status is Status.WORKS:
        return ""
    lines = []
    for rows in _problem_paragraphs(card):
        lines += rows if len(rows) <= MAX_RECAP_ROWS else [*rows[: MAX_RECAP_ROWS - 1], "  …"]
    if code := card.evidence.code:
        lines += wrapped(location(code), "  ")
    return "\n".join(lines)


def body_text(card: Card) -> str:
    """Return the notes and the evidence. `points_text` says what follows a success."""
    lines = [line for note in card.notes for line in wrapped(note)]
    if card.lists_steps:
        steps = [f"{step.status.value} {number}. {step.title}" for number, step in enumerate(card.steps, 1)]
        lines += labeled("Steps", steps)
    if not card.score:
        for section in card.sections:
            lines += wrapped(f"{section.title}: {section.text}")
    return "\n".join([*lines, *evidence_lines(card.evidence)])


def note_text(note: str) -> str:
    """Return a note that cannot wait for the card."""
    return "\n".join(wrapped(note))


def points_text(report: ReportContent, card: Card | None, standing: Standing | None = None) -> str:
    """Return the score, the properties of the card's task, a line for each other task, and what to do next."""
    lines = [report.labeled_heading, *wrapped(report.practice_note, "  ")]
    for line in _result_lines(report):
        lines += wrapped(line.lstrip(), line.removesuffix(line.lstrip()))
    for remark in remarks_below(report, card):
        lines += [f"{remark.text}:", f"  {remark.call}"] if remark.call else wrapped(remark.text)
    lines += [line.replace(UNBREAKABLE, " ") for line in wrapped(_options(report, card))]
    if standing:
        for paragraph in standing.lines:
            lines += wrapped(paragraph, paths=FILE_TO_SUBMIT.findall(paragraph))
    return "\n".join(lines)


def _problem_paragraphs(card: Card) -> Iterator[list[str]]:
    yield list(wrapped(card.headline, f"{card.status.value} "))
    yield list(wrapped(card.detail, "  "))
    yield list(wrapped(f"Hint: {card.hint}" if card.hint and card.status is Status.FAILS else card.hint, "  "))


def _result_lines(report: ReportContent) -> Iterator[str]:
    tasks = list(dict.fromkeys(map(report.task_of, report.asked)))
    shown = tasks[0] if len(tasks) == 1 else report.shown_task
    if passing := [prop for prop in report.passing if report.task_of(prop) == shown]:
        points = sum(prop.points for prop in passing)
        line = f"  ✓ {', '.join(prop.display_name for prop in passing)}  ({points}/{points})"
        fits = len(line) <= LINE_WIDTH or len(passing) == 1
        yield line if fits else f"  ✓ {len(passing)} properties hold  ({points}/{points})"
    # Fixing a graded failure will not settle an inconclusive check, so that keeps its reason.
    with_reason = () if report.shown_climb else (Verdict.INCONCLUSIVE,)
    yield from property_lines(
        report, [prop for prop in report.not_passing if report.task_of(prop) == shown], with_reason
    )
    yield from (_task_line(report, task) for task in tasks if task != shown)


def _task_line(report: ReportContent, task: int) -> str:
    properties = [prop for prop in report.asked if report.task_of(prop) == task]
    label = report.lab.task_label(report.lab.last_part_of(properties[0]))
    climb = report.climb_of(task)
    steps = f", {climb.working} of {len(climb.ladder.steps)} steps" if climb else ""
    return f"  {label}: {score_of(report.lab, properties, report.points_to_save)}{steps}"


def _options(report: ReportContent, card: Card | None) -> str:
    """Say how to get more. The options stand alone, because repeating the whole command would take many lines."""
    if card is None or not report.asked:
        return ""
    if card.status is not Status.FAILS and not (card.news and card.evidence.debugger):
        return ""
    calls = report.calls(report.asked[0])
    options = [f"{calls.options(verbose=True)} for the whole report"]
    if report.can_replay_last:
        options.append(f"{calls.options(replay=LAST)} to repeat only this run")
    if card.evidence.debugger and report.command:
        options.append(f"{calls.options(debugger='run.html')} for the debugger")
    if report.step_for_pdb and not report.shown_climb:
        options.append(f"{calls.options(pdb=report.step_for_pdb)} to stop in pdb")
    if report.from_saved:
        options.append(f"{calls.options(fresh=True)} to search again")
    options = [option.replace(" ", UNBREAKABLE) for option in options]
    return f"Add {join_names(options, 'or')}."
