"""Write the files in feedback/ with the settings of nbgrader's converter, for ds101's commands and nbgrader's.

nbgrader deletes a student's folder before it writes the pages, and again after an error or Ctrl-C. Here, a page is
replaced only when the new one is complete, and files that the instructor added to the folder stay. A file that the
instructor has edited moves to the folder above, so that `nbgrader release_feedback` does not send an outdated page.
"""

import shutil
import warnings
from collections.abc import Callable, Collection, Iterable, Sequence
from contextlib import chdir
from functools import cached_property
from glob import glob
from pathlib import Path
from typing import Any

import nbgrader
from nbconvert.exporters import Exporter, HTMLExporter
from nbgrader.converters import GenerateFeedback
from nbgrader.coursedir import CourseDirectory
from nbgrader.utils import find_all_files
from sqlalchemy.exc import OperationalError
from traitlets.config import Config

from autograder.grading.assignments.hidden_files import HIDDEN_FOLDER
from autograder.grading.assignments.source import log as silent_log
from autograder.grading.files.folders import TEMPORARY_NAME, FolderError
from autograder.grading.files.written_files import WrittenFiles
from autograder.grading.gradebook.database import database_errors
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.reports.feedback_comments import (
    IS_EARLY,
    IS_EXCUSED,
    IS_HELD,
    OMITTED,
    RUBRICS,
    CommentFormatter,
)
from autograder.grading.reports.feedback_page import LabPages
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.remaining_time import remaining_time
from autograder.grading.submissions.versions import listed


def generate_pages(
    term: Term, lab: str, only: Collection[str], report: Callable[[str], object]
) -> tuple[set[Path], dict[str, str]]:
    """Generate the pages of a lab, for all students or `only` for some, and `report` what they leave out.

    Returns:
        The paths of the new pages, and the error of each student whose notebook could not be converted.

    Raises:
        FolderError: A file cannot be read or written.
        GradebookError: The gradebook cannot be read.
    """
    pages, notice = LabPages(term, lab), waiting_notice(term, lab)
    with warnings.catch_warnings(action="ignore"), database_errors(term.course.db_url):
        writer = PageWriter(_converter(term, lab))
        directory = writer.directory
        # nbgrader's own search treats folder names as glob patterns, and so misses `ada [she]`.
        for source in sorted(map(Path, glob(directory.format_path(directory.autograded_directory, "*", lab)))):
            if not only or source.parent.name in only:
                writer.write(source, pages, is_early=bool(notice))
    if writer.incomplete_labs:
        report(notice)
    return writer.pages, writer.errors


def group_pages(term: Term, lab: str, groups: Iterable[Sequence[str]]) -> dict[Path, bytes]:
    """Return the pages that the LMS shows to a whole group, by the path of the first member's own page."""
    course, shared = term.course, {}
    pages, is_early = LabPages(term, lab), bool(waiting_notice(term, lab))
    with warnings.catch_warnings(action="ignore"), database_errors(course.db_url), chdir(course.root):
        writer = PageWriter(_converter(term, lab))
        for members in groups:
            readers = sorted(members, key=pages.excused.__contains__)  # One member's status is not the group's.
            for notebook in (course.folder("autograded") / readers[0] / lab).glob("[!.]*.ipynb"):
                for name, content in writer.render(notebook, pages, readers, is_early=is_early).items():
                    shared[course.folder("feedback") / members[0] / lab / name] = content
    return shared


def _converter(term: Term, lab: str) -> GenerateFeedback:
    config = Config(term.course.config)
    config.merge(Config({"CourseDirectory": {"assignment_id": lab}}))
    return GenerateFeedback(coursedir=CourseDirectory(config=config, log=silent_log), config=config, log=silent_log)


def waiting_notice(term: Term, lab: str) -> str:
    """Say for whom the details of a lab's hidden tests wait, or return an empty string if no one has time left."""
    deadlines = term.deadlines(lab)
    with open_directory(term.course) as directory:
        ends = remaining_time(directory, deadlines, lab)
    if not ends:
        return ""
    names = sorted(ends, key=ends.__getitem__, reverse=True)
    return (
        f"The feedback of {lab} leaves out the details of hidden tests, because {listed(names)} can still submit. "
        f"Run this command again after {ends[names[0]]:%Y-%m-%d %H:%M %Z}, and return the new pages."
    )


class PageWriter:
    """Writes the feedback folders of graded submissions.

    Attributes:
        pages: The paths of the new pages.
        errors: The error of each student whose notebook could not be converted.
        incomplete_labs: The labs of the pages that leave out a hidden test.
    """

    def __init__(self, converter: Any) -> None:
        self.pages: set[Path] = set()
        self.errors: dict[str, str] = {}
        self.incomplete_labs: set[str] = set()
        self._converter, self.directory = converter, converter.coursedir
        # A course's directory_structure can put the feedback below other folders.
        every_page = Path(self.directory.format_path(self.directory.feedback_directory, "*", "*"))
        self._written = WrittenFiles(next(folder for folder in every_page.parents if "*" not in str(folder)))
        self._exporter = converter.exporter_class(parent=converter, config=converter.config)
        # This one only runs the preprocessors, including those that the other enables by default.
        self._preparer = Exporter(parent=converter, config=self._exporter.config, optimistic_validation=True)
        for preprocessor in (*converter.preprocessors, CommentFormatter):
            self._preparer.register_preprocessor(preprocessor)
            self._exporter.register_preprocessor(preprocessor)

    @cached_property
    def _has_own_template(self) -> bool:
        if type(self._exporter) is not HTMLExporter:
            return True
        return not Path(self._exporter.template.filename).is_relative_to(Path(nbgrader.__file__).parent)

    def render(self, notebook: Path, pages: LabPages, readers: Sequence[str], *, is_early: bool) -> dict[str, bytes]:
        """Return the files for a graded notebook. A course's own template is used only if scores may be shown."""
        resources = self._converter.init_single_notebook_resources(str(notebook))
        resources[IS_HELD], resources[IS_EARLY] = not pages.shows_score(readers[0]), is_early
        resources[IS_EXCUSED] = readers[0] in pages.excused
        if self._has_own_template and not resources[IS_HELD]:
            page, resources = self._exporter.from_filename(str(notebook), resources | {RUBRICS: None})
        else:
            resources[RUBRICS] = pages.rubrics.get(notebook.stem, {})
            prepared, resources = self._preparer.from_filename(str(notebook), resources)
            page, resources["output_extension"] = pages.render(prepared, resources, readers), ".html"
        if resources[OMITTED]:
            self.incomplete_labs.add(pages.lab)
        content = page.encode(errors="replace") if isinstance(page, str) else page
        return {**resources.get("outputs", {}), notebook.stem + resources["output_extension"]: content}

    def write(self, source: Path, pages: LabPages, *, is_early: bool) -> None:
        """Write the feedback for a folder in autograded/. A held grade gets no scores, and a withheld one no page.

        A page that `is_early`, because someone can still submit, shows only the points of the hidden tests.

        Raises:
            FolderError: A file cannot be read or written.
        """
        student, lab = source.parts[-2:]
        if student in self.directory.student_id_exclude.split(","):
            return
        standing = pages.standing(student)
        folder = Path(self.directory.format_path(self.directory.feedback_directory, student, lab))
        notebooks = sorted(source.glob("[!.]*.ipynb"))
        self._converter.notebooks = list(map(str, notebooks))  # The hooks receive these.
        try:
            with chdir(self.directory.root):
                self._converter.run_pre_convert_hook()
                error = (
                    "" if standing.is_withheld else self._convert(notebooks, folder, pages, student, is_early=is_early)
                )
                self._remove_outdated_files(folder, notebooks)
                if error:
                    self.errors[student] = error
                if error or standing.is_withheld:
                    return
                self._copy_other_files(source, folder)
                self._converter.set_permissions(lab, student)
                self._converter.run_post_convert_hook()
        except OSError as fault:
            raise FolderError(
                f"Cannot write the feedback ({fault.filename or folder}: {fault.strerror}). "
                "Free up disk space or check the permissions, and run the same command again."
            ) from fault

    def _convert(self, notebooks: list[Path], folder: Path, pages: LabPages, student: str, *, is_early: bool) -> str:
        """Write the pages of a submission, and return the error that prevented this, if there was one."""
        try:
            for notebook in notebooks:
                for name, content in self.render(notebook, pages, [student], is_early=is_early).items():
                    self._write(folder, name, content)
                    self.pages.add(folder / name)
        except OSError, OperationalError:
            raise
        except Exception as error:  # A damaged notebook must not keep the other students from their pages.
            return str(error).partition("\n")[0] or type(error).__name__
        return ""

    def _remove_outdated_files(self, folder: Path, notebooks: list[Path]) -> None:
        """Remove the pages that this run did not write, and the copies of an earlier submission's files."""
        shutil.rmtree(folder / HIDDEN_FOLDER, ignore_errors=True)
        own_pages = {folder / f"{notebook.stem}.html" for notebook in notebooks}
        for path in sorted(set(folder.rglob("*")) - self.pages, reverse=True):
            if path.is_dir():
                if not path.is_symlink() and not any(path.iterdir()):
                    path.rmdir()
            elif path in self._written:
                path.unlink()
            elif path in own_pages:
                self._written.set_aside(path, folder.parent)

    def _copy_other_files(self, source: Path, folder: Path) -> None:
        for path in map(Path, find_all_files(str(source), [*self.directory.ignore, "*.ipynb"])):
            name = path.relative_to(source)
            if name.parts[0] != HIDDEN_FOLDER and folder / name not in self.pages:
                self._write(folder, name, path.read_bytes())

    def _write(self, folder: Path, name: Path | str, content: bytes) -> None:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        temporary = folder.with_name(TEMPORARY_NAME)
        with self._written.replacing(folder / name, temporary=temporary, aside=folder.parent):
            temporary.write_bytes(content)
