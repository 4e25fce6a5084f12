"""Plugins for nbgrader's exchange, which verify an assignment and release feedback to those who can fetch it."""

import fnmatch
from functools import partial
from glob import glob
from pathlib import Path

from nbgrader.exchange.default import ExchangeReleaseAssignment, ExchangeReleaseFeedback, ExchangeSubmit
from nbgrader.utils import find_all_files, temp_attrs
lazy from sqlalchemy import select

from ds101.errors import Ds101Error
from ds101.student_copy.submit_guard import guarded
lazy from autograder.grading.assignments.release_checks import TEMPORARY_FILES, Layout, assignment_problems
lazy from autograder.grading.course import Course
lazy from autograder.grading.gradebook.deadlines import FILE, WITHHELD
lazy from autograder.grading.gradebook.identity import GroupCopy, open_directory
lazy from autograder.grading.reports.feedback_files import generate_pages
lazy from autograder.grading.submissions.finality import Term
lazy from autograder.grading.submissions.versions import listed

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
    """A feedback release that generates the pages first, because any fact on an existing page may have changed.

    It skips and lists the students who did not submit through the exchange, or are withheld. The default
    implementation stops at the first such student.
    """

    def copy_files(self) -> None:
        lab = self.coursedir.assignment_id
        try:
            term = Term(Course.of(self.config))
            current = self._generate(term, lab)
            with open_directory(term.course) as directory:
                # A copy has the partner's secret, so its page would take the place of the partner's own.
                copies = set(directory.session.scalars(select(GroupCopy.student).filter_by(lab=lab)))
        except Ds101Error as error:
            self.fail(str(error))
        if withheld := term.rules.students_with(WITHHELD, lab):
            self.log.warning("The feedback of %s is withheld in %s.", ", ".join(sorted(withheld)), FILE)
        paths = glob(self.coursedir.format_path(self.coursedir.feedback_directory, "*", lab))
        folders = {path.parent.name: path for path in map(Path, paths)}
        fetchable = {
            name for name in current - copies if all((folders[name] / file).is_file() for file in REQUIRED_FILES)
        }
        if skipped := current - fetchable:
            self.log.warning(
                "%s did not submit through the exchange. Send them their feedback yourself, from %s/.",
                ", ".join(sorted(skipped)),
                self.coursedir.feedback_directory,
            )
        # Formgrader uses the same directory for its next request.
        with temp_attrs(self.coursedir, student_id_exclude=",".join(folders.keys() - fetchable)):
            super().copy_files()

    def _generate(self, term: Term, lab: str) -> set[str]:
        """Write the pages of the selected students, and return those who have a new page."""
        warn = partial(self.log.warning, "%s")
        standings, pattern = term.grades(lab, warn), self.coursedir.student_id or "*"
        selected = set(fnmatch.filter(standings, pattern)) - set(self.coursedir.student_id_exclude.split(","))
        pages, errors = generate_pages(term, lab, selected, warn) if selected else (set(), {})
        for student, message in errors.items():
            self.log.error("The page of %s could not be generated (%s). Regrade this submission.", student, message)
        current = {page.parent.parent.name for page in pages} & (selected - errors.keys())
        if held := sorted(student for student in current if not standings[student].is_final):
            warn(f"The grade is not final for {listed(held)}, so the feedback shows no score.")
        return current
