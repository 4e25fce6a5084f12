"""The entry point of a course folder's `nbgrader_config.py`. That file is never upgraded, so this name must stay."""

from pathlib import Path

from traitlets.config import Config

from autograder.course_folder.built_in_labs import update_working_copies
from autograder.course_folder.copies import remove_deleted_copies
from autograder.grading import configuration
from autograder.grading.files.privacy import make_course_private
from ds101.labs.own_labs import use_course


def configure(c: Config, root: Path) -> None:
    """Configure nbgrader for a course folder, and give it the installed versions of the built-in labs."""
    use_course(root)
    configuration.configure(c, root)
    if not c.Ds101.get("mistake"):  # Otherwise, it is unknown whether the course is shared with a group.
        make_course_private(root, c)
    try:
        remove_deleted_copies(root)
        update_working_copies(root)
    except OSError as error:
        configuration.report_mistake(
            c, f"Cannot update the built-in labs in {root} ({error.filename}: {error.strerror}). Check the permissions."
        )
