"""Make `nbgrader export` write the grades of `ds101 export`, in nbgrader's own layout."""

from collections.abc import Iterator
from pathlib import Path

from nbgrader.api import Assignment, Gradebook
from nbgrader.plugins import CsvExportPlugin
from sqlalchemy import select

from autograder.grading.course import Course
from autograder.grading.files.folders import replacing
from autograder.grading.gradebook.database import with_graded_labs
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.lms.export import current_grades, format_csv
from autograder.grading.lms.export_changes import compare_with_last_export
from autograder.grading.lms.export_record import record_export
from autograder.grading.lms.lms_tables import LabGrade, format_points
from autograder.grading.lms.placement import Outcome
from autograder.grading.submissions.finality import NOT_REVIEWED, Term
from ds101.errors import Ds101Error

# All but the last are nbgrader's columns.
COLUMNS = [
    "assignment", "duedate", "timestamp", "student_id", "last_name", "first_name", "email",
    "raw_score", "late_submission_penalty", "score", "max_score", "needs_person",
]  # fmt: skip


class FinalGradesPlugin(CsvExportPlugin):
    """An exporter that leaves `score` empty unless it is final. nbgrader's own writes a 0 instead."""

    def export(self, gradebook: Gradebook) -> None:
        """Write the file. `gradebook` is not used, because it was opened before the grades were brought up to date."""
        outcome, path = Outcome(), Path(self.to or "grades.csv")
        try:
            term = Term(course := with_graded_labs(Course.of(self.config)))
            labs = [course.lab(str(name)) for name in self.assignment] or course.labs()
            text = self._table(term, labs, outcome)
            with replacing(path) as temporary:
                temporary.write_text(text, encoding="utf-8", newline="")
            if outcome.complete and not self.student:
                record_export(term, labs, "")
        except Ds101Error as error:
            self.log.error("%s", error)
            raise SystemExit(1) from None
        self.log.info("Wrote %s", path)
        for message in outcome:
            self.log.warning("%s", message)
        outcome.when_delivered()
        if not outcome.complete:
            raise SystemExit(1)

    def _table(self, term: Term, labs: list[str], outcome: Outcome) -> str:
        grades, _ = current_grades(term, labs, outcome)
        compare_with_last_export(term, list(grades), outcome)
        with open_directory(term.course) as directory:
            rows = [row for lab in grades for row in self._rows(directory, lab, dict(grades[lab]), outcome)]
        return format_csv(COLUMNS, rows)

    def _rows(
        self, directory: Directory, lab: str, grades: dict[str, LabGrade], outcome: Outcome
    ) -> Iterator[list[str]]:
        assignment = directory.session.scalars(select(Assignment).where(Assignment.name == lab)).one()
        times = {submission.student_id: submission.timestamp for submission in assignment.submissions}
        maximum = format_points(float(assignment.max_score or 0))
        students = directory.students.keys() | grades.keys()
        if self.student:
            students &= set(map(str, self.student))
        for student_id in sorted(students):
            grade, student = grades.get(student_id, LabGrade()), directory.students.get(student_id)
            if grade.withheld:
                outcome.append(f"Withheld in {lab}: {student_id}. A grade that is already in the LMS stays there.")
            elif grade.held:
                outcome.append(f"Held for review in {lab}: {student_id}. {grade.reason or NOT_REVIEWED}")
            shown = LabGrade() if grade.withheld else grade
            scores = [shown.raw, shown.penalty, "" if grade.excused else shown.published]
            yield [
                lab,
                *(str(time or "") for time in (assignment.duedate, times.get(student_id))),
                student_id,
                *(getattr(student, column, None) or "" for column in ("last_name", "first_name", "email")),
                *(points and str(float(points)) for points in (*scores, maximum)),
                "yes" if grade.held else "no",
            ]
