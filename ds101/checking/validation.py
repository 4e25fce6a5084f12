"""Explain a check's result to nbgrader's Validate button, which shows only a cell's errors and its standard error."""

import os
import sys

from ds101.reports.card.text_layout import card_text, points_text
from ds101.reports.report import Report


def explain_to_validator(report: Report) -> None:
    """Print the score and what is wrong, because nbgrader would call any lower score "Partial credit", even 0."""
    if os.environ.get("NBGRADER_VALIDATING") and report.points < report.max_points and not report.replayed:
        problem = card_text(report.card) if report.card else ""
        print(problem, points_text(report, report.card), sep="\n\n", file=sys.stderr, flush=True)
