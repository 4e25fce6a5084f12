"""The hooks with which Hatchling builds the ds101-instructor wheel. Nothing else imports this module."""

import tomllib
from collections.abc import Iterator
from fnmatch import fnmatch
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.metadata.plugin.interface import MetadataHookInterface

REPOSITORY = Path(__file__).resolve().parents[1]
EXTRAS = ("student", "instructor")
BUILD_FILES = ("pyproject.toml", "wheel_hooks.py")
# These files keep their paths under autograder/material/. The patterns are narrow, because a clone may also hold an
# instructor's own assignments and feedback.
MATERIAL = (
    "CHANGELOG.md",
    "CITATION.cff",
    "LICENSE*",
    "Makefile",
    "README.md",
    "environment.yml",
    "nbgrader_config.py",
    "pyproject.toml",
    "requirements*.lock",
    "start.py",
    "course/*.bib",
    "course/*.toml",
    "course/README.md",
    "course/glossary.md",
    "course/[0-9][0-9]-*.ipynb",
    "course/images/**/*",
    "course/quizzes/*.toml",
    "course/recordings/*.json",
    "course/source/*.md",
    "course/source/*.py",
    "docs/*.md",
    "docs/*.svg",
    "docs/instructors/*.md",
    "labs/README.md",
)
# Grading data and editors' leftovers can be anywhere in a clone that has been used for teaching.
EXCLUDED = (".*", "__pycache__", "*.pyc", "*~", "*.orig", "*.rej", "*.db", "*.db[.-]*", "*.csv", "*.zip", "*.whl")
EXCLUDED_FOLDERS = ("autograder/build/", "autograder/dist/")
LICENSES = ("LICENSE", "LICENSE-prose")


class Requirements(MetadataHookInterface):
    """Take the requirements from the library's pyproject.toml, so that they are listed only once."""

    def update(self, metadata: dict[str, Any]) -> None:
        project = tomllib.loads((REPOSITORY / "pyproject.toml").read_text(encoding="utf-8"))["project"]
        optional = [name for extra in EXTRAS for name in project["optional-dependencies"][extra]]
        metadata["dependencies"] = sorted({*project["dependencies"], *optional})
        metadata["requires-python"] = project["requires-python"]


class Contents(BuildHookInterface[Any]):
    """Put the autograder and the course material in the wheel."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if self.target_name != "wheel" or version == "editable":
            raise RuntimeError(
                "ds101-instructor can only be built as a regular wheel. Run `make package`, "
                "or `make install` to work on it in a clone."
            )
        included = build_data["force_include"]
        for name in _files("autograder/**/*"):
            if name.removeprefix("autograder/") not in BUILD_FILES:
                included[str(REPOSITORY / name)] = name
        for pattern in (*MATERIAL, *_lab_patterns()):
            for name in _files(pattern):
                included[str(REPOSITORY / name)] = f"autograder/material/{name}"
        # `license-files` in pyproject.toml cannot name files outside this folder, and a file can be included only once.
        metadata = f"ds101_instructor-{self.metadata.version}.dist-info"
        generated = {f"{metadata}/licenses/{name}": (REPOSITORY / name).read_bytes() for name in LICENSES}
        generated["autograder/material/version.txt"] = self.metadata.version.encode()
        self._scratch = TemporaryDirectory()
        for name, content in generated.items():
            path = Path(self._scratch.name, Path(name).name)
            path.write_bytes(content)
            included[str(path)] = name

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._scratch.cleanup()


def _lab_patterns() -> Iterator[str]:
    """Yield the patterns for the built-in labs. Unlike an assignment made in formgrader, each has a text source."""
    for source in sorted(REPOSITORY.glob("solutions/lab[0-4][0-9]_*.py")):
        lab = source.stem.replace("_", "-")
        yield from (f"solutions/{lab.partition('-')[0]}_*", f"solutions/{lab}/*", f"labs/{lab}/*")


def _files(pattern: str) -> Iterator[str]:
    """Yield the relative paths of the repository's files that match a pattern, except for the excluded ones."""
    for path in sorted(REPOSITORY.glob(pattern)):
        relative = path.relative_to(REPOSITORY)
        is_excluded = any(fnmatch(part, excluded) for part in relative.parts for excluded in EXCLUDED)
        if path.is_file() and not is_excluded and not relative.as_posix().startswith(EXCLUDED_FOLDERS):
            yield relative.as_posix()
