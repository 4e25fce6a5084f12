"""Say on a feedback page which submission counts and what it cost in late days, or else remove its scores.

nbgrader's template shows an answer that nobody has read as 0 points, and has no block around its scores. So the page is
changed after rendering, which also works for a course that has its own exporter.
"""

import re
from typing import Any

from traitlets.config import Config

from autograder.grading.course import Course
from autograder.grading.reports.feedback_comments import HELD_CHECK, IS_HELD, REVIEW_STYLE, SUBMITTED
from autograder.grading.submissions.history import read_history
from autograder.grading.submissions.late_days import Usage
from autograder.jobs import score_phrase
from ds101.text import plural

NOTICE = "not final yet, so no score is shown"
TOTAL = re.compile(r"\(Score: -?[\d.]+ / [\d.]+\)(?=</h4>)")
PARTS = re.compile(
    r' \(Score: -?[\d.]+(?: / [\d.]+)?\)(?=</li>)|Score: -?[\d.]+ / [\d.]+ (?=<a href="#top">)'
    rf"| (?:{score_phrase(0)}|{score_phrase(1)}|The test scored) [\d.]+ of [\d.]+\."  # from the reason for a hold
)
SUMMARY = '<div id="toc">'
BALANCE = re.compile(rb'<p id="ds101-balance".*?</p>')


def with_status(page: str, resources: Any, config: Config, late_days: Usage | None) -> str:
    """Return a rendered page with its status above the summary, and without scores if the grade is held."""
    if resources[IS_HELD]:
        page = PARTS.sub("", TOTAL.sub(f"({NOTICE})", page))
        status = "At least one check is held for manual review." if HELD_CHECK in page else ""
    else:
        status = _counted_version(Course.of(config), resources, late_days)
        if late_days:
            page = page.replace(SUMMARY, _balance(late_days) + SUMMARY, 1)
    return page.replace(SUMMARY, f'<p style="{REVIEW_STYLE}">{status}</p>{SUMMARY}', 1) if status else page


def without_balance(page: bytes) -> bytes:
    """Return a page for a whole group, whose members must not learn each other's free late days."""
    return BALANCE.sub(b"", page, count=1)


def _balance(late_days: Usage) -> str:
    used = late_days.used or 0  # This is known once the grade is final.
    # This is not the current balance, because later labs may already have spent some of these days.
    left = f"which leaves {late_days.left} for all labs that are due after it"
    balance = "and your balance depends on an earlier lab" if late_days.left is None else left
    text = f"This lab used {used} late {plural(used, 'day')}, {balance}."
    return f'<p id="ds101-balance" style="{REVIEW_STYLE}">{text}</p>'


def _counted_version(course: Course, resources: Any, late_days: Usage | None) -> str:
    """Say which of a student's submissions a page shows and why, if there are several."""
    history = read_history(course, resources["nbgrader"]["student"], resources["nbgrader"]["assignment"])
    if len(history.versions) == 1:
        return ""
    number = list(history.versions).index(history.counted) + 1
    time = f", from {moment:%Y-%m-%d at %H:%M} UTC" if (moment := resources.get(SUBMITTED)) else ""
    reason = "has the highest automatic score after any late penalty" if course.counts_best else "is the latest"
    if history.counted and not course.counts_best:
        reason += " one that the late penalty does not reduce to zero"
    if course.counts_best and late_days and len(late_days.available) > 1:
        reason += ", in total over the members of your group"
    return (
        f"This is number {number} of your {len(history.versions)} collected submissions{time}. "
        f"It counts because it {reason}."
    )
