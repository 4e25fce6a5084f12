"""The instructor's repository: its folders, its nbgrader configuration and its grading secret."""

from __future__ import annotations

import json
import os
import re
import secrets
from contextlib import chdir, suppress
from dataclasses import dataclass
from functools import cached_property
from glob import escape
from pathlib import Path
from traceback import extract_tb
from typing import Any

from nbgrader.apps.baseapp import NbGrader
from nbgrader.coursedir import CourseDirectory
from traitlets.config import Config

from autograder.jobs import Isolation, Limits
from ds101.errors import Ds101Error

SECRET = "grading_secret"
GLOB_IN_PATH = (
    "nbgrader treats the path {} as a glob pattern, because it contains *, ? or [. "
    "Rename the folder, and then run `make clean` and `make install`."
)


class CourseError(Ds101Error, RuntimeError):
    """A problem with the course that prevents grading. The message says how to fix it."""


@dataclass(frozen=True)
class Course:
    """A clone of the repository, with the configuration that nbgrader's own commands see."""

    root: Path
    config: Config

    @cached_property
    def directory(self) -> Any:
        """The nbgrader `CourseDirectory`, which describes the folder layout."""
        return CourseDirectory(config=self.config)

    @property
    def db_url(self) -> str:
        return str(self.directory.db_url)

    @property
    def course_id(self) -> str:
        return str(self.directory.course_id) or "default_course"

    def folder(self, step: str) -> Path:
        """Return the folder of an nbgrader step: source, release, submitted, autograded or feedback."""
        return self.root / str(getattr(self.directory, f"{step}_directory"))

    def setting(self, name: str, default: Any) -> Any:
        """Return the value of `c.Ds101.<name>`, or `default` if it is not set."""
        return self.config.get("Ds101", {}).get(name, default)

    @property
    def isolation(self) -> Isolation:
        value = str(self.setting("isolation", "bubblewrap"))
        for level in ("bubblewrap", "container", "none"):
            if value == level:
                return level
        raise CourseError(f"c.Ds101.isolation is {value!r}, but it must be 'bubblewrap', 'container' or 'none'.")

    @property
    def limits(self) -> Limits:
        values = dict(self.setting("limits", {}))
        try:
            return Limits(**values)
        except TypeError:
            valid = ", ".join(Limits.__dataclass_fields__)
            raise CourseError(f"c.Ds101.limits is {values!r}, but the only valid keys are {valid}.") from None

    @property
    def workers(self) -> int | None:
        """The number of submissions to grade in parallel, or None to choose it from the machine's capacity."""
        value = self.setting("workers", None)
        if value is None or (type(value) is int and value > 0):
            return value
        raise CourseError(f"c.Ds101.workers is {value!r}, but it must be a positive integer, such as 6.")

    @cached_property
    def secret(self) -> bytes:
        """The secret behind the grading seeds. Unless it is configured, it is generated once and kept in a file."""
        configured = str(self.setting("secret", ""))
        return configured.encode() if configured else _read_or_make_secret(self.root / SECRET)

    def labs(self) -> list[str]:
        """Return the full names of all labs that have a source notebook."""
        folder = self.folder("source")
        return sorted({path.parent.name for path in folder.glob("[!.]*/[!.]*.ipynb")})

    def notebook_names(self, lab: str) -> list[str]:
        """Return the names of a lab's source notebooks, without .ipynb. Of several, only graded ones count."""
        paths = sorted((self.folder("source") / lab).glob("[!.]*.ipynb"))
        graded = [path for path in paths if len(paths) == 1 or _has_points(path)]
        return [path.stem for path in graded] or [lab]

    def notebook_name(self, lab: str) -> str:
        """Return the name of a lab's notebook. In an assignment made in formgrader, it may differ from the lab's."""
        names = self.notebook_names(lab)
        return lab if lab in names else names[0]

    def lab(self, name: str) -> str:
        """Return the full name of a lab, such as lab01-framing for lab01.

        Raises:
            CourseError: There is no such lab.
        """
        if name in (labs := self.labs()):
            return name
        match [lab for lab in labs if name == lab.split("-")[0]]:
            case [lab]:
                return lab
            case [_, *_] as several:
                raise CourseError(f"{name!r} could mean {' or '.join(several)}. Use the full name.")
        raise CourseError(f"There is no lab called {name!r}. Available labs: {', '.join(labs) or 'none'}.")

    @classmethod
    def of(cls, config: Config) -> Course:
        """Return the course for a configuration that nbgrader has already loaded.

        Raises:
            CourseError: The configuration is invalid, or the course's path contains glob characters.
        """
        course = cls(Path(CourseDirectory(config=config).root), config)
        if problem := course.setting("mistake", ""):
            raise CourseError(problem)
        # With such a path, nbgrader also fails to exclude the solution, and copies it next to each running submission.
        if escape(str(course.root)) != str(course.root):
            raise CourseError(GLOB_IN_PATH.format(course.root))
        return course


def open_course(start: Path | None = None) -> Course:
    """Return the course that contains `start`, which defaults to the working directory.

    Raises:
        CourseError: The folder is not inside a course, or the configuration is invalid.
    """
    directory = (start or Path.cwd()).resolve()
    for folder in (directory, *directory.parents):
        if (folder / "nbgrader_config.py").is_file():
            return _read_configuration(folder)
    raise CourseError(f"{directory} is not inside a clone of ds101. Run this command from your clone.")


def short_name(lab: str) -> str:
    """Return the short name of a lab, such as lab01 for lab01-framing. Other names have no short form."""
    return lab.split("-")[0] if re.match(r"lab\d\d-", lab) else lab


def _has_points(notebook: Path) -> bool:
    """Return whether a notebook has a graded cell. A damaged one may have, so it counts too."""
    try:
        cells = json.loads(notebook.read_bytes())["cells"]
        return any(cell["metadata"].get("nbgrader", {}).get(key) for cell in cells for key in ("grade", "task"))
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        return True


def mistake(error: Exception) -> str:
    """Describe an error in a configuration file.

    Args:
        error: The exception that loading the file raised.

    Returns:
        A message that names the error, the file and the line.
    """
    frames = [frame for frame in extract_tb(error.__traceback__) if frame.name == "<module>"]
    locations = [f" ({frame.filename}, line {frame.lineno})" for frame in frames]
    # A SyntaxError includes its own location.
    location = "" if isinstance(error, SyntaxError) else "".join(locations[-1:])
    return f"Fix this error in your configuration first: {type(error).__name__}: {error}{location}"


def _read_configuration(root: Path) -> Course:
    """Load the configuration as nbgrader's commands do, including the user's own configuration files."""
    with chdir(root):
        app = NbGrader(raise_config_file_errors=True)
        app.log.setLevel("CRITICAL")
        try:
            app.initialize([], root=str(root))
        except Exception as error:
            raise CourseError(mistake(error)) from error
    config = app.config
    config.CourseDirectory.root = str(config.CourseDirectory.get("root", root))
    return Course.of(config)


def _read_or_make_secret(path: Path) -> bytes:
    """Read the secret, creating the file if necessary. If two processes race to create it, both read the same one."""
    if not path.exists():
        temporary = path.with_name(f".{path.name}.{os.getpid()}")
        try:
            with os.fdopen(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
                file.write(secrets.token_hex(32) + "\n")
            with suppress(FileExistsError):
                os.link(temporary, path)
        except OSError as error:
            raise CourseError(
                f"Cannot save the grading secret in {path} ({error.strerror}). Set DS101_SECRET instead."
            ) from error
        finally:
            temporary.unlink(missing_ok=True)
    return path.read_bytes().strip()
