"""Compare the grader's outputs with the model, and with each other. Each function raises a `Violation`."""

import re

from grade_histories.assignment import HIDDEN_MESSAGE
from grade_histories.model import LAB_POINTS

ROUNDING = 0.011  # The penalty and the grade are each rounded to 0.01 points.


class Violation(Exception):
    def __init__(self, rule, student, detail):
        super().__init__(f"{rule}: {student}: {detail}")
        self.rule = rule
        self.student = student


def check_grade(student, grade, scenarios):
    """Require that a final grade, and any number of late days, is right in every scenario."""
    for outcomes in scenarios:
        if grade.final is not None:
            totals = {outcome.total for outcome in outcomes} - {None}
            if not any(abs(grade.final - total) < ROUNDING for total in totals):
                implied = " or ".join(f"{total:g}" for total in sorted(totals)) or "a hold"
                raise Violation("wrong grade", student, f"a final {grade.final:g}, but the facts may imply {implied}")
        days = {outcome.days for outcome in outcomes if outcome.work}
        if grade.days is not None and grade.days not in days:
            raise Violation("wrong days", student, f"{grade.days} late days, but the facts may imply {days or 'none'}")
    if grade.final is not None and abs(sum(float(points or 0) for points in grade.questions) - grade.raw) > ROUNDING:
        raise Violation("wrong sum", student, f"the questions {grade.questions} do not add up to {grade.raw:g}")


def check_columns(rows, lab, late_days):
    """Require that the full table has a lab's optional columns exactly when they are needed."""
    if not rows or f"{lab.name}_final" not in rows[0]:
        return
    if (f"{lab.name}_late_days" in rows[0]) != bool(late_days):
        raise Violation("columns", "", f"late_days is {late_days}, and the columns are {list(rows[0])}")
    for status, applies in (("excused", lab.policy.is_excused), ("withheld", lab.policy.is_withheld)):
        is_needed = any(applies(row["student"]) for row in rows)
        for row in rows:
            expected = ("yes" if applies(row["student"]) else "no") if is_needed else None
            if (cell := row.get(f"{lab.name}_{status}")) != expected:
                raise Violation("columns", row["student"], f"{lab.name}_{status} is {cell}, but should be {expected}")


def check_same_grades(rule, expected, actual):
    """Require that two exports agree. The reasons for a hold may differ."""
    for student in sorted({*expected, *actual}):
        before, after = (grades[student][:4] if student in grades else None for grades in (expected, actual))
        if before != after:
            raise Violation(rule, student, f"expected {before}, but got {after}")


def check_points_are_kept(item, judgment, automatic):
    """Require that the page has a person's points, and flags them only if the automatic score has changed."""
    if judgment.points is None or judgment.is_disputed or judgment.is_unconfirmed:
        return
    if item.needs_review and automatic == judgment.automatic and not judgment.may_be_flagged:
        raise Violation("needless review", item.students[0], f"{item.question} was given {judgment.points:g}")
    if item.points != f"{judgment.points:g}":
        detail = f"{item.question} was given {judgment.points:g}, but the page has {item.points or 'nothing'}"
        raise Violation("lost points", item.students[0], detail)


def check_feedback_score(student, page, grade):
    total = re.search(r"Your grade: ([\d.]+) of", page)
    if grade.final is None:
        if "Your grade:" in page:
            raise Violation("feedback", student, "the page shows a score, but the grade is held")
    elif not total or abs(float(total[1]) - grade.final) > ROUNDING:
        raise Violation("feedback", student, f"the page shows {total and total[1]}, but the grade is {grade.final:g}")


def check_feedback_days(student, page, scenarios):
    text = " ".join(page.split())
    sentence = re.search(r"This lab used (\d+) free late days?\b(?:, which leaves (\d+) for|, and your balance)", text)
    for outcomes in scenarios:
        allowed = {(str(outcome.days), left) for outcome in outcomes for left in (str(outcome.left), None)}
        if not sentence or sentence.groups() not in allowed:
            raise Violation("feedback days", student, f"the page says {sentence and sentence[0]!r}, not {allowed}")


def check_archived_page(page, recipients, policy):
    for student in recipients:
        if policy.is_withheld(student):
            raise Violation("withheld feedback", student, "the archive has a page")
    if len(recipients) > 1 and "late day" in page:
        raise Violation("shared balance", recipients[0], "the group's page mentions late days")


def check_secrecy(recipient, page, students_with_time):
    if students_with_time and HIDDEN_MESSAGE in page:
        raise Violation("early feedback", "", f"{recipient} sees a hidden test, but {students_with_time[0]} has time")


def check_waiting(students_with_time, messages):
    for student in students_with_time:
        if not re.search(rf"\b{student}\b", messages):
            raise Violation("silent waiting", "", f"the command does not say that {student} has time")


def check_typed_field(student, field, points, before, after, *, is_current):
    """Require that a formgrader tab changes only the field in which a grader typed, or else holds the question."""
    expected, actual = ((row["manual_score"], row["extra_credit"] or 0) for row in (before | {field: points}, after))
    if actual != expected and (is_current or not after["needs_manual_grade"]):
        raise Violation("old tab", student, f"the points and the extra credit are {actual}, but should be {expected}")
    if is_current and after["needs_manual_grade"] and (after["manual_score"], after["auto_score"]) != (None, None):
        raise Violation("needless review", student, f"{field} was typed in a current tab")


def check_comments(student, text, judgment):
    if judgment.was_in_formgrader:  # It can replace the imported comments.
        comments = [judgment.comment]
    else:
        comments = [entry.comment for entry in judgment.standing_entries.values()]
    for comment in comments:
        if comment not in text:
            raise Violation("lost comment", student, f"{comment} is missing")


def check_no_foreign_comment(student, text, submission, work, question):
    judgment = submission.judgment(question, work)
    if judgment.was_in_formgrader:
        return  # A person has seen the comment for the earlier work there, and may have kept it.
    others = [other for (name, _), other in submission.judgments.items() if name == question and other is not judgment]
    for comment in (entry.comment for other in others for entry in other.imported):
        if comment in text:
            raise Violation("foreign comment", student, f"{comment} is about another version of {question}")


def check_report(page, grades):
    """Require that the class report names the held grades, and has each final one in its histogram."""
    if not page and all(grade.final is None for grade in grades.values()):
        return  # There is no report until something has been graded.
    histogram = page.partition("Score distribution")[2].partition("</table>")[0]
    bars = re.findall(r">([\d.]+) to ([\d.]+)<(.*?)</tr>", histogram, re.DOTALL)
    held = re.search(r"Grades that are not final: \d+ \((.*?)\)", page)
    for student, grade in grades.items():
        if (grade.final is None) != bool(held and student in held[1].split(", ")):
            raise Violation("report", student, f"it holds {held and held[1]}, but the final grade is {grade.final}")
        if grade.final is None:
            continue
        ranges = [(float(low), float(high)) for low, high, names in bars if re.search(rf"\b{student}\b", names)]
        # Extra credit can exceed the last bar.
        if not any(low <= min(grade.final, float(bars[-1][1])) <= high for low, high in ranges):
            raise Violation("report", student, f"the histogram has {ranges}, but the grade is {grade.final:g}")


def value_for_lms(system, student, grade, policy, maximum):
    """Return what ds101 has for a student's cell, or None if it has nothing."""
    if policy.is_withheld(student):
        return None
    if policy.is_excused(student):
        return "EX" if system == "canvas" else None
    if grade is None or grade.final is None:
        return None
    scaled = round(grade.final * (maximum / LAB_POINTS), 2)
    return f"{min(scaled, maximum) if system == 'moodle' else scaled:g}"  # Moodle rejects more than the maximum.


def check_lms_cell(system, student, cell, expected):
    if cell != expected:
        raise Violation("LMS file", student, f"{system} gets {cell}, but should get {expected}")


def check_skipped_cell(student, value, column, messages):
    """Require that an export skips only a person's value, and gives both values and the way to replace it."""
    if not column.may_skip(student):
        raise Violation("needless skip", student, f"{value} is missing, and the LMS has {column.known[student]}")
    lines = " ".join(re.findall(rf".*\b{student}\b.*", messages))
    named = {_plain(word) for word in re.findall(r"\d+(?:\.\d+)?|\w+", lines)}
    typed = {_plain(cell.text) for cell in column.known[student]}
    if value not in typed and not (value in named and typed & named and "--replace" in messages):
        raise Violation("silent skip", student, f"the export does not say that it keeps {typed} instead of {value}")


def check_omission(student, grade, policy, messages):
    """Require that an export names a student whose status keeps them out of the file."""
    is_withheld = policy.is_withheld(student) and grade and grade.final is not None
    if (is_withheld or policy.is_excused(student)) and not re.search(rf"\b{student}\b", messages):
        raise Violation("silent omission", student, "the export does not name the student")


def _plain(value):
    return f"{float(value):g}" if value[:1].isdigit() else value
