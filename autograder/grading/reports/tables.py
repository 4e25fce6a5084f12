"""The tables that `ds101 grade` prints at the end of a run."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from rich.console import Console
from rich.markup import escape
from rich.table import Table
from rich.text import Text

from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.database import RecordedGrade, RecordedSubmission
from autograder.grading.gradebook.reviews import Review
from autograder.grading.submissions.sinks import Difference
from ds101.labs.specification import display_name_of

INVALID_FOLDER = "Not graded. Rename the folder to plain text of at most 128 bytes that does not start with a dot."
REVIEWED = "Reviewed by a grader."
REVIEW_AGAIN = "Its manual grade needs another review."
DETAILS_WIDTH = 55  # With less room than this for the last three columns, Rich breaks their text inside words.


def with_review(recorded: RecordedSubmission, review: Review) -> RecordedSubmission:
    """Return a result as the table shows it, with a grader's decisions in place of the holds and automatic scores."""
    grades = dict(recorded.grades)
    for name, grade in recorded.grades.items():
        if review.get(name) is not None:
            note = REVIEWED if grade.points is None else f"{REVIEWED} The automatic score is {grade.points:g}."
            grades[name] = replace(grade, points=review[name], reason="", notes=(note,))
        elif name in review and grade.points is not None:
            note = f"{REVIEW_AGAIN} The automatic score is {grade.points:g}."
            grades[name] = replace(grade, points=None, notes=(*grade.notes, note))
    return replace(recorded, grades=grades)


def print_grades(
    out: Console, source: Source, graded: dict[str, RecordedSubmission], invalid_names: Sequence[str] = ()
) -> None:
    """Print the table of grades. If it is too wide for the console, print the verdicts and notes below it."""
    points = grades_table(source, graded, invalid_names, details=False)
    if out.measure(points).maximum + DETAILS_WIDTH <= out.width:
        out.print(grades_table(source, graded, invalid_names))
        return
    out.print(points)
    for student, recorded in graded.items():
        verdicts = _verdicts(source.lab, _grades(source, recorded))
        for line in filter(None, [verdicts, *_review_notes(recorded).split("\n")]):
            out.print(plain(f"{student}: {line}"), soft_wrap=True)
    for name in invalid_names:
        out.print(plain(f"{name}: {INVALID_FOLDER}"), soft_wrap=True)


def grades_table(
    source: Source, graded: dict[str, RecordedSubmission], invalid_names: Iterable[str] = (), *, details: bool = True
) -> Table:
    """Return a table with each submission's points by question and, with `details`, its verdicts, time and notes."""
    table = Table(title=escape(source.key), title_justify="left")
    table.add_column("Student", overflow="fold")
    names = [question.grade_id for question in source.questions]
    for question in source.questions:
        title = f"{question.grade_id.removeprefix('check-')}\n(max {question.points:g})"
        table.add_column(title, justify="right", overflow="fold")
    table.add_column("Total", justify="right")
    if details:
        table.add_column("Verdicts", overflow="fold", max_width=60)
        table.add_column("Time (s)", justify="right")
        table.add_column("Needs review / Notes", overflow="fold", max_width=60)
    for student, recorded in graded.items():
        grades = _grades(source, recorded)
        total = sum(grade.points or 0.0 for grade in grades)
        cells = [format_points(recorded.grades[name].points if name in recorded.grades else None) for name in names]
        summary = [_verdicts(source.lab, grades), f"{recorded.seconds:.1f}", _review_notes(recorded)] if details else []
        table.add_row(plain(student), *cells, f"{total:g}", *map(plain, summary))
    for name in invalid_names:
        summary = ["", "", INVALID_FOLDER] if details else []
        table.add_row(plain(name), *("-" for _ in names), "-", *summary)
    return table


def differences_table(changes: Iterable[Difference], title: str = "What would change") -> Table:
    """Return a table of the grades that a regrade changes."""
    table = Table(title=title, title_justify="left")
    for column in ("Student", "Question", "Before", "After", "Reason"):
        table.add_column(column, overflow="fold", justify="right" if column in ("Before", "After") else "left")
    for change in changes:
        before, after = format_points(change.before), format_points(change.after)
        table.add_row(plain(change.student), plain(change.grade_id), before, after, plain(change.why))
    return table


def format_points(value: float | None) -> str:
    """Format a score, or return "?" if it is held for review."""
    return "?" if value is None else f"{value:g}"


def plain(text: str) -> Text:
    """Return text that Rich prints literally, with no markup and no control characters."""
    return Text("".join(character if character.isprintable() or character == "\n" else "�" for character in text))


def _grades(source: Source, recorded: RecordedSubmission) -> list[RecordedGrade]:
    return [recorded.grades[question.grade_id] for question in source.questions if question.grade_id in recorded.grades]


def _verdicts(lab: str, grades: Iterable[RecordedGrade]) -> str:
    verdicts = [(display_name_of(lab, title), verdict) for grade in grades for title, verdict in grade.verdicts]
    counts = Counter(verdict for _, verdict in verdicts)
    parts = [f"{counts[verdict]} {verdict}" for verdict in ("holds", "to do", "missing") if counts[verdict]]
    for verdict in ("broken", "inconclusive"):
        titles = [title for title, outcome in verdicts if outcome == verdict]
        parts += [f"{verdict}: {'; '.join(titles)}"] if titles else []  # Names can contain commas.
    return "; ".join(parts)


def _review_notes(recorded: RecordedSubmission) -> str:
    checks_by_reason: dict[str, list[str]] = {}
    for grade in recorded.grades.values():
        if grade.reason not in ("", recorded.refused) and (grade.points is None or not grade.verdicts):
            checks_by_reason.setdefault(grade.reason, []).append(grade.grade_id)
        for note in grade.notes:
            checks_by_reason.setdefault(note, []).append(grade.grade_id)
    reasons = [f"{', '.join(names)}: {reason}" for reason, names in checks_by_reason.items()]
    refused = [f"Not run: {recorded.refused}"] if recorded.refused else []
    return "\n".join([*reasons, *refused, *(note for note in recorded.notes if note not in checks_by_reason)])
