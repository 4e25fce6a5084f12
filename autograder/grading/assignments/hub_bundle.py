"""The bundle of `ds101 release --jupyterhub`, which root installs once for all users of a hub.

Every user can read that installation, so it has no labs. The files of hub_files/ become its folder `hub`.
They are the same for every course, and read the differences from `settings.json`.
"""

import json
import os
import pwd
import re
import sys
from collections.abc import Mapping
from pathlib import Path

from autograder.grading.course import Course, CourseError
from autograder.installation import GRADER

HUB_FILES = Path(__file__).with_name("hub_files")
HUB_LOCK = "requirements-hub.lock"  # It has the students' packages, nbgrader and JupyterHub.
# ds101/jupyter/student hides all of nbgrader's menu, but on a hub students fetch and submit their labs there.
STUDENT_PLUGINS = ("assignment-list", "menu")


def for_hub(course: Course, root: Path, files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Turn the files of a student bundle into those of a hub.

    Args:
        course: The course that is being released.
        root: The folder with all of its material.
        files: The content of each file of the student bundle, by path.

    Raises:
        CourseError: The course has no exchange that students could use.
    """
    hub = {name: content for name, content in files.items() if not name.startswith("labs/")}
    for path in sorted(HUB_FILES.glob("[!._]*")):
        hub[f"hub/{path.name.removesuffix('.txt')}"] = path.read_bytes()
    lock = (root / HUB_LOCK).read_bytes()
    hub["requirements.lock"] = lock
    # The instructor's server runs in their own environment, and must have the hub's version of JupyterHub.
    hub["hub/instructor-requirements.txt"] = re.findall(rb"(?m)^jupyterhub==\S+", lock)[0] + b"\n"
    disabled = {f"@jupyter/nbgrader:{plugin}": False for plugin in STUDENT_PLUGINS}
    hub["hub/labconfig/page_config.json"] = _as_json({"disabledExtensions": disabled})
    hub["hub/settings.json"] = _as_json(_settings(course))
    return hub


def _settings(course: Course) -> dict[str, str]:
    return {
        "course_id": course.course_id,
        "course_folder": str(course.root),
        "exchange": str(_exchange(course)),
        "instructor": pwd.getpwuid(os.getuid()).pw_name,
        "instructor_python": sys.executable,
        "instructor_package": str(GRADER),
    }


def _exchange(course: Course) -> Path:
    exchange = Path(course.config.Exchange.get("root", ""))
    if not exchange.is_absolute() or exchange.resolve().is_relative_to(course.root.resolve()):
        raise CourseError(
            "On a hub, the exchange must have an absolute path and be outside your course folder, because students "
            "need access to the exchange but cannot read your course folder. "
            f'Add c.Exchange.root = "/srv/exchange" to {course.settings_file}.'
        )
    return exchange


def _as_json(value: object) -> bytes:
    return (json.dumps(value, indent=2) + "\n").encode()
