"""Lead a card with what the latest edit has achieved or broken."""

from dataclasses import replace
from typing import TYPE_CHECKING

from ds101.errors import Crash
from ds101.labs.field_rules import Malformed
from ds101.reports.card.model import Card, News, Status
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb
    from ds101.reports.step_history import Progress


def with_progress(card: Card, climb: "Climb", progress: "Progress | None") -> Card:
    """Add the news to a step's card. A step that has just been reached is work to do until the next edit."""
    if progress is None or climb.is_complete:
        return card
    number = progress.reached + 1
    if progress.is_setback and card.status is not Status.UNKNOWN:
        return replace(card, news=News(Status.FAILS, f"Step {number} worked before, but an edit has broken it."))
    first = (progress.before or 0) + 1
    if first >= number:
        return card
    text = _working(first, progress.reached) + ("." if progress.before is None else " now.")
    if _is_work_to_do(climb, progress):
        text += f" Step {number} is next."
        card = _as_work_to_do(card)
    return replace(card, news=News(Status.WORKS, text))


def about_old_code(card: Card, warning: str) -> Card:
    """Lead with the warning about old code, if there is one. Such a card celebrates nothing."""
    if not warning:
        return card
    if card.status is Status.WORKS:
        card = replace(card, status=Status.UNKNOWN, label="Passed", sections=())
    return replace(card, news=News(Status.UNKNOWN, warning), label=f"Old code · {card.label}")


def _working(first: int, last: int) -> str:
    if first == last:
        return f"Step {last} works"
    return f"Steps {first} {'and' if last == first + 1 else 'to'} {last} work"


def _is_work_to_do(climb: "Climb", progress: "Progress") -> bool:
    result, *later = climb.results[climb.next_index :]
    if result.to_do:
        return True
    # An exception, a slip or a failure with its own hint is a bug in the code that exists, whichever step finds it.
    is_error = result.brief or result.rule or result.hint or isinstance(result.evidence, Crash | Malformed)
    if is_error or result.verdict is not Verdict.BROKEN:
        return False
    # Without an earlier check, only the later steps show whether the student has already worked past this one.
    is_past = climb.working > progress.reached and not any(step.to_do for step in later)
    return progress.before is not None or not is_past


def _as_work_to_do(card: Card) -> Card:
    if card.status is Status.OPEN:  # The card of a stub marks the line to replace.
        return card
    if code := card.evidence.code:
        lines = tuple(line._replace(is_marked=False, is_origin=False, fact="") for line in code.lines)
        marks = tuple(mark for mark in code.marks if mark.kind in ("skipped", "handler"))
        code = replace(code, title="Your code so far", lines=lines, guess="", marks=marks)
    steps = tuple(step._replace(status=Status.OPEN) if step.is_current else step for step in card.steps)
    return replace(card, status=Status.OPEN, steps=steps, evidence=replace(card.evidence, code=code))
