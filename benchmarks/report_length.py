"""Count the lines that `ds101 check` prints for a seeded sample of buggy solutions.

Usage: python -m benchmarks.report_length

A search would take minutes, so each failure comes from a stored counterexample. The report is then completed as if the
whole lab had been checked: the properties that the bug is known to break fail, and the others hold.

The sample has two counterexamples from each of lab01 to lab13, and the count includes the ladders and the lab's points.
The length has no limit, because a card lists the whole handler of its event.
"""

from dataclasses import replace
from math import ceil
from random import Random
from statistics import median

from autograder.mutants import mutant_named, mutants_of, parts_of
from autograder.mutants.counterexamples import Case, load_cases, solution
from ds101.checks.result import holds
from ds101.labs import judge
from ds101.labs.ladders.climb import climbs_for
from ds101.reports.card.composition import card_of, step_card
from ds101.reports.card.text_layout import card_text, points_text
from ds101.reports.report import Report
from ds101.reports.standing import standing
from ds101.reports.text_layout import ladder_text

LABS = [f"lab{number:02}" for number in range(1, 14)]
CASES_PER_LAB = 2
SEED = 1
WIDTHS = (80, 100, 10_000)  # No line wraps at the last of these.
TYPICAL_SEARCH = "10 runs (simulation, one node among test peers)"


def whole_report(lab: str, case: Case, breaks: frozenset[str]) -> Report:
    """Replay a counterexample, and return the report that a whole check would give for it."""
    report = judge(lab, *solution(lab, case.mutant).values(), replay=case.replay).investigated()
    failure = replace(report.findings[report.first], looked=TYPICAL_SEARCH)
    properties = report.lab.properties
    findings = {prop.title: failure if prop.title in {report.first, *breaks} else holds() for prop in properties}
    command = f"ds101 check {lab}"
    parts = parts_of(lab, mutant_named(lab, case.mutant).source(), case.mutant)
    climbs = tuple(climbs_for(report.lab, report.lab.parts_among(parts), properties))
    whole = replace(report, asked=properties, findings=findings, climbs=climbs)
    return replace(whole, replayed=False, saves=True, command=command)


def outputs_of(report: Report) -> tuple[str, str]:
    """Return what the command prints by default, and with `--verbose`."""
    lab_points = standing(report, {})
    whole = [ladder_text(report.lab, report.climbs), replace(report, verbose=True).text(), *lab_points.lines]
    if climb := report.climb_in_progress:
        card = step_card(report.lab, climb)
        report = replace(report, first="", debugger=None)
    else:
        card = card_of(report)
    return f"{card_text(card)}\n\n{points_text(report, card, lab_points)}", "\n\n".join([card_text(card), *whole])


def lines_of(text: str, width: int) -> int:
    """Return the number of lines that a text takes in a terminal of this width."""
    return sum(max(1, ceil(len(line) / width)) for line in text.splitlines())


def main() -> None:
    """Print the lengths of each report, and then their medians."""
    random = Random(SEED)
    rows = []
    for lab in LABS:
        breaks = {mutant.name: frozenset(mutant.breaks) for mutant in mutants_of(lab)}
        cases = [case for case in load_cases(lab) if case.mutant in breaks]
        for case in random.sample(cases, CASES_PER_LAB):
            outputs = outputs_of(whole_report(lab, case, breaks[case.mutant]))
            rows.append([lines_of(text, width) for text in outputs for width in WIDTHS])
            print(lab, rows[-1], case.mutant, flush=True)
    medians = [median(column) for column in zip(*rows, strict=True)]
    print(f"Medians of {len(rows)} reports at 80 columns, at 100 columns and unwrapped:")
    print(f"default {medians[: len(WIDTHS)]}, with --verbose {medians[len(WIDTHS) :]}")


if __name__ == "__main__":
    main()
