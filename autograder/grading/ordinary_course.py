"""The settings of an ordinary nbgrader course that `nbgrader autograde` applies and `ds101 grade` does not.

Most settings need no attention, because ds101 runs nbgrader's own preprocessors with the course's configuration. The
exceptions are the steps that ds101 replaces: copying a submission, executing it and saving its scores.
"""

import json
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from jupyter_client.kernelspec import KernelSpecManager
from nbgrader.converters import Autograde
from nbgrader.coursedir import CourseDirectory
from nbgrader.preprocessors import Execute, SaveAutoGrades

from autograder.grading.course import Course
from autograder.grading.gradebook.deadlines import FILE, parse_deadlines
from autograder.grading.gradebook.nbgrader_penalties import has_penalty_plugin

# For each of nbgrader's classes, the settings that can change a score, or the students who get one.
IGNORED: dict[Any, tuple[str, ...]] = {
    CourseDirectory: ("include", "max_file_size", "notebook_id", "student_id", "student_id_exclude"),
    Autograde: ("autograde_preprocessors", "create_student", "pre_convert_hook", "post_convert_hook"),
    Execute: (
        "enabled", "error_on_timeout", "execute_retries", "extra_arguments", "force_raise_errors",
        "interrupt_on_timeout", "kernel_manager_class", "skip_cells_with_tag", "timeout_func",
        "on_notebook_start", "on_notebook_complete", "on_cell_start", "on_cell_execute", "on_cell_complete",
    ),
    SaveAutoGrades: ("enabled",),
}  # fmt: skip
NOT_APPLIED = "Warning: ds101 does not apply {}, so its scores may differ from those of `nbgrader autograde`."
OTHER_KERNEL = (
    "Warning: {} asks for the kernel {!r}, but ds101 runs submissions with its own Python, {}. "
    "Install the packages that the assignment needs there, or install ds101 in that kernel's environment."
)


def ignored_settings(course: Course, lab: str = "") -> list[str]:
    """Return a warning about each setting that affects scores and is not applied, for one lab or for all labs."""
    if not course.is_ordinary:
        return []
    labs = [lab] if lab else course.labs()
    return [*map(NOT_APPLIED.format, _ignored_names(course)), *_other_kernels(course, labs), *_penalties(course, labs)]


def _ignored_names(course: Course) -> Iterator[str]:
    for kind, names in IGNORED.items():
        default = Autograde(coursedir=CourseDirectory()) if kind is Autograde else kind()
        for section in kind.section_names():  # A class also reads the sections of its base classes.
            for name, value in course.config.get(section, {}).items():
                is_nested = kind is Autograde and name[0].isupper() and value  # such as c.Autograde.Execute.timeout
                if is_nested or (name in names and value != getattr(default, name)):
                    yield f"c.{section}.{name}"
    if not course.config.get("OverwriteCells", {}).get("add_missing_cells", True):
        yield "c.OverwriteCells.add_missing_cells = False"


def _other_kernels(course: Course, labs: list[str]) -> Iterator[str]:
    if configured := Execute(config=course.config).kernel_name:
        users = {configured: "The configuration"}
    else:
        users = {_kernel_of(course, lab, name): lab for lab in labs for name in course.notebook_names(lab)}
    for kernel, user in users.items():
        if not _is_this_python(kernel):
            yield OTHER_KERNEL.format(user, kernel, sys.executable)


def _kernel_of(course: Course, lab: str, name: str) -> str:
    with suppress(OSError, ValueError, LookupError, TypeError):  # Grading reports a damaged notebook.
        notebook = json.loads((course.folder("source") / lab / f"{name}.ipynb").read_bytes())
        return str(notebook["metadata"]["kernelspec"]["name"])
    return "python3"


def _is_this_python(kernel: str) -> bool:
    try:
        program = KernelSpecManager().get_kernel_spec("python3" if kernel == "python" else kernel).argv[0]
    except OSError, ValueError, LookupError:
        return False
    # Jupyter replaces a bare "python" with its own interpreter.
    is_bare = program in ("python", "python3", f"python3.{sys.version_info.minor}")
    return is_bare or Path(program).parent == Path(sys.executable).parent


def _penalties(course: Course, labs: list[str]) -> Iterator[str]:
    if has_penalty_plugin(course):
        for lab in sorted({lab for lab, _ in parse_deadlines(course).rules} & set(labs)):
            yield f"Warning: the rules for {lab} in {FILE} take the place of your late-penalty plugin."
