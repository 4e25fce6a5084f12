"""The text of the whole report, which `judge` returns and a verbose check prints."""

from collections.abc import Iterable, Iterator
from itertools import zip_longest
from typing import TYPE_CHECKING

from ds101.checks.render import VERDICT_SYMBOLS
from ds101.labs.specification import Lab, Property
from ds101.reports.content import ReportContent
from ds101.reports.symbols import UNCHECKED_SYMBOL
from ds101.text import plain
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb


def summary(report: ReportContent) -> str:
    """Return the heading, a line for each property with the reason why it does not hold, and the notes."""
    lines = [*_heading(report), *property_lines(report, report.asked, (Verdict.BROKEN, Verdict.INCONCLUSIVE))]
    lines += [f"\n  {remark.plain}" for remark in report.remarks()]
    return "\n".join(lines)


def ladder_text(lab: Lab, climbs: "Iterable[Climb]") -> str:
    """Return every step of some ladders, with the whole exchange of each next step."""
    lines = []
    for climb in climbs:
        lines.append(f"{lab.task_label(climb.ladder.part)}: {climb.working} of {len(climb.ladder.steps)} steps work")
        for number, (step, result) in enumerate(zip_longest(climb.ladder.steps, climb.results), 1):
            if (earlier := climb.premature.get(number - 1)) is not None:
                lines.append(f"  {UNCHECKED_SYMBOL} {number}. {step.title} (after step {earlier + 1})")
                continue
            if result is None or result.to_do:
                reason = "not tried" if result is None else f"write {result.headline}"
                lines.append(f"  {UNCHECKED_SYMBOL} {number}. {step.title} ({reason})")
                continue
            lines.append(f"  {VERDICT_SYMBOLS[result.verdict]} {number}. {step.title}")
            if not climb.is_complete and number == climb.next_index + 1:
                lines += [f"       {plain(line)}" for line in (*result.steps, *result.headline.splitlines())]
    return "\n".join(lines)


def _heading(report: ReportContent) -> list[str]:
    heading = report.labeled_heading if report.verbose else report.heading
    return [heading, f"  {report.practice_note}"] if report.practice_note else [heading]


def property_lines(
    report: ReportContent, properties: Iterable[Property], with_reason: tuple[Verdict, ...]
) -> Iterator[str]:
    """Yield a line for each property, followed by its reason if it has one of these verdicts."""
    shown = {""}  # A single crash breaks many properties for the same reason, which is printed only once.
    for prop in properties:
        status = report.status_of(prop)
        yield f"  {report.symbol_beside_name(prop)} {prop.display_name}" + (f"  ({status})" if status else "")
        reason = report.reason_of(prop)
        if report.verdict_of(prop) in with_reason and reason not in shown:
            shown.add(reason)
            yield f"      {reason}"
