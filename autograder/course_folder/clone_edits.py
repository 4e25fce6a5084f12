"""Find an instructor's edits to ds101's own files in a clone, and say what replaces each in a course folder."""

import ast
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import suppress
from filecmp import cmp
from fnmatch import fnmatch
from pathlib import Path

from autograder.course_folder.clone import GENERATED, is_supplied, read_text, walk
from autograder.grading.assignments.release_checks import TEMPORARY_FILES
from autograder.installation import GRADER, LIBRARY, MATERIAL

SAVED = "edits-from-clone"
# Without a history, only the files that an installation includes can be compared.
COMPARABLE = ("autograder", "course", "ds101", "labs", "solutions", "nbgrader_config.py")
NOT_INSTALLED = ("autograder/pyproject.toml", "autograder/wheel_hooks.py")
ADVICE = {
    r"(?:solutions|labs)/(lab\d\d)[-_].*": "Run `ds101 copy {}`, and repeat any edits other than points in the copy.",
    r"course/(?:source/)?(\d\d)-[^/]*": "Run `ds101 copy {}`, and repeat your edits in the copy.",
    r"autograder/slides/decks/(\d\d)-.*": "Run `ds101 copy {} --deck`, and repeat your edits in the copy.",
    r"ds101/labs/(lab\d\d)/.*": (
        "Set the points of {} with c.Ds101.points in my_course.py. For other changes to its checks, write a lab of "
        "your own with `ds101 new-lab`."
    ),
    r"nbgrader_config\.py": "Put the settings that you changed in my_course.py.",
    r"\.gitignore": "Add your rules to the course's .gitignore.",
    r"course/.*": "Put your version at the same path in the course folder.",
}
NO_REPLACEMENT = "A course folder has no replacement for these edits. If you depend on them, keep using the clone."
NO_HISTORY = (
    "The clone has no git history to compare with, so it was compared with the installed release. If the releases "
    "differ, the list also includes ds101's own changes."
)


def find_edits(clone: Path) -> tuple[list[Path], list[str]]:
    """Return the relative paths of ds101's files that were edited, added or deleted, and a description of them."""
    changed = _changed_in_git(clone)
    candidates = _comparable_files(clone) if changed is None else changed
    edits = sorted(name for name in candidates if is_supplied(name) and _is_edit(clone, name))
    if not edits:
        return [], []
    lines = [
        "Warning: these edits to ds101's own files are not in effect in the new course, so deal with them before you "
        f"grade or release. Your versions are saved in {SAVED}/."
    ]
    lines += [NO_HISTORY] if changed is None else []
    groups: dict[str, list[str]] = {}
    for name in edits:
        groups.setdefault(_advice(name), []).append(f"{name}" if os.path.lexists(clone / name) else f"{name} (deleted)")
    for advice, names in groups.items():
        lines += [*(f"  {name}" for name in names), f"    {advice}"]
    if points := _changed_points(clone, edits):
        lines.append("Add these points to my_course.py, or `ds101 grade` will regrade with the default points:")
        lines.append(f"  c.Ds101.points = {json.dumps(points, ensure_ascii=False)}")
    return edits, lines


def _changed_in_git(clone: Path) -> set[Path] | None:
    """Return the files that the instructor has changed, committed or not, or None if git cannot tell.

    A commit is the instructor's if no remote has it. Since the remote may be their own fork, a commit also counts if
    it came after the release and its author had not contributed before.
    """
    if not (clone / ".git").exists():
        return None
    try:
        release = _git(clone, "log", "-1", "--format=%H", "-G^__version__", "--", "ds101/__init__.py").strip()
        authors = _git(clone, "log", "--format=%ae", release).splitlines()
        has_remote = bool(_git(clone, "for-each-ref", "refs/remotes"))
        if len(authors) == 1 and not has_remote:  # The first commit of an unpacked download may already have edits.
            return None
        status = _git(clone, "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")
        names = [entry[len("XY ") :] for entry in status.split("\0")]
        unpublished = _git(clone, "rev-list", f"{release}..HEAD", "--not", "--remotes").split()
        for line in _git(clone, "log", "--format=%H %ae", f"{release}..HEAD").splitlines():
            commit, _, author = line.partition(" ")
            if commit in unpublished or author not in authors:
                names += _git(clone, "show", "--format=", "--name-only", "-z", "--no-renames", commit).split("\0")
    except OSError, subprocess.CalledProcessError:
        return None
    return {Path(name) for name in names if name.strip()}


def _git(clone: Path, *arguments: str) -> str:
    command = ["git", "--no-optional-locks", "-C", str(clone), *arguments]  # Otherwise `status` rewrites the index.
    return os.fsdecode(subprocess.run(command, capture_output=True, check=True, stdin=subprocess.DEVNULL).stdout)


def _comparable_files(clone: Path) -> set[Path]:
    names = {name for top in COMPARABLE for name in walk(clone, Path(top)) if (clone / name).is_file()}
    return names - set(map(Path, NOT_INSTALLED))


def _is_edit(clone: Path, name: Path) -> bool:
    """Return whether a file differs from the installed one. If it does not, the move loses nothing."""
    if any(fnmatch(part, pattern) for part in name.parts for pattern in (*TEMPORARY_FILES, *GENERATED)):
        return False
    original = _installed(name)
    if original.resolve().is_relative_to(clone):  # The clone's own installation is running, and has the same edits.
        return True
    return not (original.is_file() and (clone / name).is_file() and cmp(original, clone / name, shallow=False))


def _installed(name: Path) -> Path:
    package = {"ds101": LIBRARY, "autograder": GRADER}.get(name.parts[0])
    return package.joinpath(*name.parts[1:]) if package else MATERIAL / name


def _advice(name: Path) -> str:
    for pattern, advice in ADVICE.items():
        if match := re.fullmatch(pattern, name.as_posix()):
            return advice.format(*match.groups())
    return NO_REPLACEMENT


def _changed_points(clone: Path, edits: list[Path]) -> dict[str, dict[str, float]]:
    """Return the value of `c.Ds101.points` that gives the edited labs the points that they have in the clone."""
    changed: dict[str, dict[str, float]] = {}
    for name in edits:
        if match := re.fullmatch(r"ds101/labs/(lab\d\d)/.*\.py", name.as_posix()):
            own = dict(_property_points([clone / name]))
            default = dict(_property_points((LIBRARY / "labs" / match[1]).rglob("*.py")))
        elif match := re.fullmatch(r"solutions/(lab\d\d)(_.*\.py|-.*\.ipynb)", name.as_posix()):
            own, default = dict(_cell_points(clone / name)), dict(_cell_points(MATERIAL / name))
        else:
            continue
        for key, (label, points) in default.items():
            if key in own and own[key][1] != points:
                changed.setdefault(match[1], {})[label] = own[key][1]
    return changed


def _property_points(paths: Iterable[Path]) -> Iterator[tuple[str, tuple[str, float]]]:
    """Yield the title of each property that some files define, with its display name and its points."""
    for path in paths:
        with suppress(SyntaxError, ValueError):
            for call in (node for node in ast.walk(ast.parse(read_text(path))) if isinstance(node, ast.Call)):
                given = {word.arg: word.value.value for word in call.keywords if isinstance(word.value, ast.Constant)}
                match given:
                    case {"title": str(title), "points": int(points)}:
                        yield title, (str(given.get("display_name", title)), points)


def _cell_points(path: Path) -> Iterator[tuple[str, tuple[str, float]]]:
    """Yield the ID of each manually graded cell in a lab's text source or notebook, with its name and its points."""
    text = read_text(path)
    for found in re.findall(r'(?:nbgrader=|"nbgrader":\s*)(\{[^{}]*\})', text):
        with suppress(ValueError):
            match json.loads(found):
                case {"grade_id": str(name), "points": int() | float() as points} as cell:
                    if cell.get("solution") or cell.get("task"):
                        yield name, (name, points)
