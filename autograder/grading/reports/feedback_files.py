"""Write the files in feedback/ with the settings of nbgrader's converter, for ds101's commands and nbgrader's.

nbgrader deletes a student's folder before it writes the pages, and again after an error or Ctrl-C. Here, a page is
replaced only when the new one is complete, and files that the instructor added to the folder stay. A file that the
instructor has edited moves to the folder above, so that `nbgrader release_feedback` does not send an outdated page.
"""

import shutil
import warnings
from collections.abc import Callable, Collection
from contextlib import chdir
from glob import glob
from pathlib import Path
from typing import Any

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
from autograder.grading.reports.feedback_comments import IS_EARLY, IS_HELD, OMITTED, CommentFormatter
from autograder.grading.reports.feedback_status import with_status
from autograder.grading.submissions.finality import Standing, Term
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
    course, standings, notice = term.course, term.grades(lab), waiting_notice(term, lab)
    config = Config(course.config)
    config.merge(Config({"CourseDirectory": {"assignment_id": lab}}))
    directory = CourseDirectory(config=config, log=silent_log)
    with warnings.catch_warnings(action="ignore"), database_errors(course.db_url):
        writer = PageWriter(GenerateFeedback(coursedir=directory, config=config, log=silent_log))
        # nbgrader's own search treats folder names as glob patterns, and so misses `ada [she]`.
        for source in sorted(map(Path, glob(directory.format_path(directory.autograded_directory, "*", lab)))):
            if not only or source.parent.name in only:
                writer.write(source, standings.get(source.parent.name, Standing(is_final=False)), is_early=bool(notice))
    if writer.incomplete_labs:
        report(notice)
    return writer.pages, writer.errors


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
        self._converter, self._directory = converter, converter.coursedir
        # A course's directory_structure can put the feedback below other folders.
        every_page = Path(self._directory.format_path(self._directory.feedback_directory, "*", "*"))
        self._written = WrittenFiles(next(folder for folder in every_page.parents if "*" not in str(folder)))
        self._exporter = converter.exporter_class(parent=converter, config=converter.config)
        for preprocessor in (*converter.preprocessors, CommentFormatter):
            self._exporter.register_preprocessor(preprocessor)

    def write(self, source: Path, standing: Standing, *, is_early: bool) -> None:
        """Write the feedback for a folder in autograded/. A held grade gets no scores, and a withheld one no page.

        A page that `is_early`, because someone can still submit, shows only the points of the hidden tests.

        Raises:
            FolderError: A file cannot be read or written.
        """
        student, lab = source.parts[-2:]
        if student in self._directory.student_id_exclude.split(","):
            return
        folder = Path(self._directory.format_path(self._directory.feedback_directory, student, lab))
        notebooks = sorted(source.glob("[!.]*.ipynb"))
        self._converter.notebooks = list(map(str, notebooks))  # The hooks receive these.
        try:
            with chdir(self._directory.root):
                self._converter.run_pre_convert_hook()
                error = "" if standing.is_withheld else self._convert(notebooks, folder, standing, is_early=is_early)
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

    def _convert(self, notebooks: list[Path], folder: Path, standing: Standing, *, is_early: bool) -> str:
        """Write the pages of a submission, and return the error that prevented this, if there was one."""
        try:
            for notebook in notebooks:
                resources = self._converter.init_single_notebook_resources(str(notebook))
                resources[IS_HELD], resources[IS_EARLY] = not standing.is_final, is_early
                page, resources = self._exporter.from_filename(str(notebook), resources=resources)
                if resources[OMITTED]:
                    self.incomplete_labs.add(resources["nbgrader"]["assignment"])
                if isinstance(page, str):
                    page = with_status(page, resources, self._converter.config, standing.late_days).encode(
                        errors="replace"
                    )
                files = {**resources.get("outputs", {}), notebook.stem + resources["output_extension"]: page}
                for name, content in files.items():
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
        for path in map(Path, find_all_files(str(source), [*self._directory.ignore, "*.ipynb"])):
            name = path.relative_to(source)
            if name.parts[0] != HIDDEN_FOLDER and folder / name not in self.pages:
                self._write(folder, name, path.read_bytes())

    def _write(self, folder: Path, name: Path | str, content: bytes) -> None:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        temporary = folder.with_name(TEMPORARY_NAME)
        with self._written.replacing(folder / name, temporary=temporary, aside=folder.parent):
            temporary.write_bytes(content)
