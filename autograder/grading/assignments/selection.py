"""The chapters and labs that `ds101 release` includes, according to `c.Ds101.chapters` and `c.Ds101.labs`."""

from collections.abc import Collection
from dataclasses import dataclass
from pathlib import Path

from autograder.grading.assignments.release_checks import lab_text_sources, misplaced_sources
from autograder.grading.course import Course, CourseError, short_name
from ds101.course_map import chapter_names, replaced_chapters
from ds101.labs import own_labs

EXAMPLES = {"chapters": '["00", "01"]', "labs": '["lab00", "lab01"]'}


@dataclass(frozen=True)
class Selection:
    """What a bundle leaves out. By default, it has everything.

    Attributes:
        withheld_chapters: The full names of the chapters that are not released.
        withheld_labs: The full names of the labs and other assignments that are not released.
        lists_labs: Whether the instructor has listed the labs to release.
    """

    withheld_chapters: frozenset[str] = frozenset()
    withheld_labs: frozenset[str] = frozenset()
    lists_labs: bool = False

    @property
    def is_partial(self) -> bool:
        return bool(self.withheld_chapters or self.withheld_labs)

    def withholds(self, path: str) -> bool:
        """Return whether a path in the bundle is an unreleased chapter, or is in the folder of an unreleased lab."""
        match path.split("/"):
            case ["labs", lab, _, *_]:
                return lab in self.withheld_labs
            case ["course" | "my-chapters", name]:
                return name.endswith(".ipynb") and name.removesuffix(".ipynb") in self.withheld_chapters
        return False


def has_library(root: Path) -> bool:
    """Return whether a folder has the layout of a clone, as opposed to that of an ordinary nbgrader course."""
    return (root / "ds101" / "__init__.py").is_file()


def read_selection(course: Course, root: Path) -> Selection:
    """Read a course's selection from its settings.

    Args:
        course: The course.
        root: The folder with all of its material.

    Raises:
        CourseError: A setting has the wrong type, or names something that does not exist.
    """
    chapters: set[str] = set()
    labs = set(course.labs())
    replaced: set[str] = set()
    if has_library(root):
        chapters = chapter_names(root)
        labs |= {*lab_text_sources(root), *(name for name, _ in misplaced_sources(root))}
        # If the instructor's own lab has taken the place of a built-in one, no link may lead to the latter.
        numbers = set(map(short_name, labs))
        replaced = {lab for lab in own_labs.LATER_LABS if lab not in labs and short_name(lab) in numbers}
    elif course.setting("chapters", None) not in (None, [], ()):
        raise CourseError("This course has no chapters. Remove c.Ds101.chapters, and select with c.Ds101.labs.")
    lists_labs = course.setting("labs", None) is not None
    withheld_labs = _withheld(course, "labs", labs) | replaced
    left_out = chapters & replaced_chapters(root)
    withheld_chapters = _withheld(course, "chapters", chapters - left_out) | left_out
    return Selection(withheld_chapters, withheld_labs, lists_labs)


def _withheld(course: Course, setting: str, available: set[str]) -> frozenset[str]:
    value = course.setting(setting, None)
    if value is None:
        return frozenset()
    items = value if isinstance(value, list | tuple | set | frozenset | range) else [value]
    if not all(type(item) in (str, int) for item in items):
        raise CourseError(
            f"c.Ds101.{setting} must be a list of names. For example, write c.Ds101.{setting} = {EXAMPLES[setting]}."
        )
    return frozenset(available - {_full_name(setting, item, available) for item in items})


def _full_name(setting: str, item: str | int, available: Collection[str]) -> str:
    name = str(item)
    if name in available:
        return name
    if name.isdecimal():
        name = name.zfill(2) if setting == "chapters" else f"lab{name.zfill(2)}"
    match own_labs.labs_called(name, available):
        case [full]:
            return full
        case [_, *_] as several:
            raise CourseError(f"In c.Ds101.{setting}, {item!r} could mean {' or '.join(several)}. Use the full name.")
    choices = ", ".join(full[:2] if setting == "chapters" else short_name(full) for full in sorted(available))
    raise CourseError(
        f"c.Ds101.{setting} has {item!r}, which does not exist. Available {setting}: {choices or 'none'}."
    )
