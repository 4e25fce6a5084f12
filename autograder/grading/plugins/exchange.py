"""Plugins for nbgrader's exchange, which verify an assignment and release feedback to those who can fetch it."""

from pathlib import Path

from nbgrader.exchange.default import ExchangeReleaseAssignment, ExchangeReleaseFeedback, ExchangeSubmit
from nbgrader.utils import find_all_files
lazy from sqlalchemy import select

from ds101.errors import Ds101Error
from ds101.student_copy.submit_guard import guarded
lazy from autograder.grading.assignments.release_checks import TEMPORARY_FILES, Layout, assignment_problems
lazy from autograder.grading.course import Course
lazy from autograder.grading.gradebook.deadlines import FILE, WITHHELD
lazy from autograder.grading.gradebook.extensions import matched_deadlines
lazy from autograder.grading.gradebook.identity import GroupCopy, open_directory

REQUIRED_FILES = ("timestamp.txt", "submission_secret.txt")

GuardedSubmit = guarded(ExchangeSubmit)  # Students who work in a clone submit with this configuration.


class VerifiedRelease(ExchangeReleaseAssignment):
    """A release that refuses whatever `ds101 release` refuses in an assignment, such as a solution in labs/."""

    def init_src(self) -> None:
        super().init_src()
        directory, released = self.coursedir, Path(self.src_path)
        directory.ignore = list(dict.fromkeys([*directory.ignore, *TEMPORARY_FILES]))
        paths = map(Path, find_all_files(self.src_path, directory.ignore))
        files = {f"labs/{released.name}/{path.relative_to(released).as_posix()}": path.read_bytes() for path in paths}
        layout = Layout(Path(directory.root), directory.source_directory, directory.release_directory)
        others = {path.name for path in (layout.root / layout.source).glob("*")} - {released.name}
        try:
            problems = list(assignment_problems(layout, files, self.config, others))
        except Ds101Error as error:
            problems = [str(error)]
        if problems:
            self.fail("\n- ".join([f"{released.name} was not released. Fix these problems first:", *problems]))


class ReleaseFeedback(ExchangeReleaseFeedback):
    """A feedback release that skips and lists the students who did not submit through the exchange, or are withheld.

    The default implementation stops at the first such student.
    """

    def copy_files(self) -> None:
        lab = self.coursedir.assignment_id
        try:
            withheld, skipped = _withheld_and_copies(Course.of(self.config), lab)
        except Ds101Error as error:
            self.fail(str(error))
        folders = Path(self.coursedir.root, self.coursedir.feedback_directory).glob(f"*/{lab}")
        skipped |= {
            folder.parent.name for folder in folders if not all((folder / name).is_file() for name in REQUIRED_FILES)
        }
        skipped -= withheld
        if withheld:
            self.log.warning("The feedback of %s is withheld in %s.", ", ".join(sorted(withheld)), FILE)
        if skipped:
            self.log.warning(
                "%s did not submit through the exchange. Send them their feedback yourself, from %s/.",
                ", ".join(sorted(skipped)),
                self.coursedir.feedback_directory,
            )
        excluded = {student for student in self.coursedir.student_id_exclude.split(",") if student}
        self.coursedir.student_id_exclude = ",".join(sorted(excluded | skipped | withheld))
        super().copy_files()


def _withheld_and_copies(course: Course, lab: str) -> tuple[set[str], set[str]]:
    """Return the students whose feedback is withheld, and those who have a copy of a partner's submission.

    A copy has the partner's secret, so its page would take the place of the partner's own.
    """
    with open_directory(course) as directory:
        deadlines = matched_deadlines(course, directory.session)
        deadlines.rule(lab, "")  # This refuses a status that matches no student.
        copies = directory.session.scalars(select(GroupCopy.student).filter_by(lab=lab))
        return deadlines.students_with(WITHHELD, lab), set(copies)
