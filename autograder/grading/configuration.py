"""The nbgrader settings that ds101 needs. A course's `nbgrader_config.py` applies them by calling `configure`.

The settings are here instead of in that file so that an upgrade can change them.
"""

import os
from contextlib import suppress
from pathlib import Path

from nbgrader.converters import Autograde
from traitlets.config import Config
from traitlets.config.loader import ConfigFileNotFound, PyFileConfigLoader
from traitlets.log import get_logger

from autograder.grading.course import mistake
from autograder.grading.discovery import SETTINGS_FILE
from autograder.grading.plugins.formgrader_dates import show_deadlines_in_formgrader
from autograder.grading.plugins.formgrader_edits import hold_outdated_edits
from autograder.grading.plugins.generation import protect_generation
from autograder.grading.plugins.nbgrader_feedback import update_grades_before_feedback
from autograder.grading.plugins.nbgrader_regrades import protect_older_grades
from autograder.grading.plugins.nbgrader_timestamps import read_typed_timestamps
from autograder.grading.settings import REPAIR_CELLS, sanitize_pages
from autograder.installation import GRADER


def configure(c: Config, root: Path) -> None:
    """Configure the course in a folder, and then apply the instructor's own settings from `my_course.py`."""
    c.Ds101.configured = True
    _configure_layout(c, root)
    _configure_generation(c)
    _configure_autograding(c)
    c.ExportApp.plugin_class = "autograder.grading.lms.nbgrader_export.FinalGradesPlugin"
    sanitize_pages(c)
    show_deadlines_in_formgrader()
    hold_outdated_edits()
    read_typed_timestamps()
    update_grades_before_feedback()
    _load_settings(c, root)
    c.SandboxProvisioner.isolation = c.Ds101.get("isolation", "bubblewrap")  # This applies to nbgrader's commands too.


def _configure_layout(c: Config, root: Path) -> None:
    c.CourseDirectory.course_id = "ds101"
    c.CourseDirectory.root = str(root)
    c.CourseDirectory.source_directory = "solutions"
    c.CourseDirectory.release_directory = "labs"
    # Several graders may write at once, so wait for a locked gradebook instead of losing a grade.
    c.CourseDirectory.db_url = f"sqlite:///{root / 'gradebook.db'}?timeout=60"

    # Labs are released and submitted here. On a shared machine, DS101_EXCHANGE names a folder for the class.
    c.Exchange.root = os.environ.get("DS101_EXCHANGE", str(root / "exchange"))
    # A student's labs stay in labs/: `submit` reads them from there, and `fetch_feedback` saves the feedback there.
    c.Exchange.assignment_dir = str(root / "labs")
    c.ExchangeFactory.collect = "autograder.grading.collection.Collect"
    c.ExchangeFactory.submit = "autograder.grading.plugins.exchange.GuardedSubmit"
    c.ExchangeFactory.release_assignment = "autograder.grading.plugins.exchange.VerifiedRelease"
    c.ExchangeFactory.release_feedback = "autograder.grading.plugins.exchange.ReleaseFeedback"

    # For `zip_collect`: in a Moodle or Canvas archive, a submission starts with the student's name and an underscore.
    # A resubmitted notebook has a number appended. Students name the deeper folders, so those cannot identify anyone.
    c.FileNameCollectorPlugin.named_regexp = (
        r".*?/extracted/[^/]+/(?P<student_id>[^/_]+)_.*?(?P<file_id>lab\d+(-[a-z]+)+)[^/]*$"
    )


def _configure_generation(c: Config) -> None:
    # This line replaces each solution in a released lab. When it runs, `NotYet` names the unfinished task.
    c.ClearSolutions.code_stub = {"python": "raise NotYet  # your code, in place of this line"}

    # These are nbgrader's defaults, except that a notebook that does not import `NotYet` gets nbgrader's own stub,
    # and that a lab keeps its opening picture.
    c.GenerateAssignment.preprocessors = [
        "nbgrader.preprocessors.IncludeHeaderFooter",
        "nbgrader.preprocessors.InstantiateTests",
        "nbgrader.preprocessors.LockCells",
        "autograder.grading.assignments.stubs.ClearSolutionsWithStub",
        "autograder.grading.assignments.stubs.ClearOutputExceptPicture",
        "nbgrader.preprocessors.CheckCellMetadata",
        "nbgrader.preprocessors.ComputeChecksums",
        "nbgrader.preprocessors.SaveCells",
        "nbgrader.preprocessors.ClearHiddenTests",
        "nbgrader.preprocessors.ClearMarkScheme",
        "nbgrader.preprocessors.ComputeChecksums",
        "nbgrader.preprocessors.CheckCellMetadata",
    ]

    # Keep the released folder if generating an assignment fails, allow new cells after grading, and withhold hidden/.
    protect_generation()


def _configure_autograding(c: Config) -> None:
    # The grading seeds are derived from this secret. If it is empty, `ds101 grade` generates one in `grading_secret`.
    c.Ds101.secret = os.environ.get("DS101_SECRET", "")

    # Restore any graded or locked cell that a student deleted.
    c.OverwriteCells.add_missing_cells = True
    # The repair comes first, because nbgrader's own preprocessors fail on a pasted cell.
    c.Autograde.sanitize_preprocessors = [REPAIR_CELLS, *Autograde.sanitize_preprocessors.default()]

    # Submissions run in a sandbox (see autograder/sandbox). The saved notebook keeps its original kernel name.
    kernels = str(GRADER)  # Jupyter looks for `kernels/ds101-graded` in this folder.
    folders = dict.fromkeys([kernels, *os.environ.get("JUPYTER_PATH", "").split(os.pathsep)])
    os.environ["JUPYTER_PATH"] = os.pathsep.join(filter(None, folders))
    c.Execute.kernel_name = "ds101-graded"
    c.Execute.timeout = 60  # Seconds per cell. A check cell only passes the solution on and does not wait for a result.
    c.Execute.iopub_timeout = 60  # Seconds. Output can be delayed on a busy machine, which must not fail the run.
    c.Validator.Execute.timeout = 600  # Seconds per cell. Validation runs the checks, which are slow on some machines.

    # Scores come from the judge and late penalties from deadlines.csv, so `nbgrader autograde` and formgrader's
    # Autograde button record the same grades as `ds101 grade`.
    c.Autograde.autograde_preprocessors = [
        "nbgrader.preprocessors.Execute",
        "nbgrader.preprocessors.IgnorePattern",
        "nbconvert.preprocessors.ClearMetadataPreprocessor",
        "nbgrader.preprocessors.LimitOutput",
        "autograder.grading.plugins.preprocessor.SaveJudgedGrades",
        "nbgrader.preprocessors.AssignLatePenalties",
        "nbgrader.preprocessors.CheckCellMetadata",
    ]
    c.AssignLatePenalties.plugin_class = "autograder.grading.gradebook.late_penalty.LatePenalty"
    protect_older_grades()


def _load_settings(c: Config, root: Path) -> None:
    try:
        with suppress(ConfigFileNotFound):  # The file is optional.
            c.merge(PyFileConfigLoader(SETTINGS_FILE, path=str(root)).load_config())
    except Exception as error:  # Otherwise nbgrader would discard the configuration, and grade without the sandbox.
        report_mistake(c, mistake(error))


def report_mistake(c: Config, message: str) -> None:
    """Log a problem with the configuration, and make every grading command stop with it."""
    c.Ds101.mistake = message
    get_logger().error(message)
