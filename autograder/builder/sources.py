"""The text sources of the notebooks, their names, and the paths of the files that are built from them.

>>> lab = Source(Path("solutions/lab01_framing.py"))
>>> lab.name, lab.short, str(lab.notebook), str(lab.released)
('lab01-framing', 'lab01', 'solutions/lab01-framing/lab01-framing.ipynb', 'labs/lab01-framing')
>>> chapter = Source(Path("course/source/00-start-here.md"))
>>> chapter.name, chapter.short, str(chapter.notebook), chapter.released
('00-start-here', '00', 'course/00-start-here.ipynb', None)
"""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from ds101.course_map import replaced_chapters
from ds101.errors import NotebookError
from ds101.labs import own_labs

CHAPTERS = "course/source/[0-9][0-9]-*.md"
LABS = "solutions/lab[0-9][0-9]_*.py"
OWN_LABS = f"{own_labs.SOLUTIONS}/[!._]*.py"  # An assignment with only ordinary tests can have any name.


@dataclass(frozen=True, slots=True)
class Source:
    """The text source of a chapter or lab.

    Attributes:
        text: The path of the source file, from which all other paths are derived.
    """

    text: Path

    @property
    def is_lab(self) -> bool:
        return self.text.suffix == ".py"

    @property
    def root(self) -> Path:
        """The root folder of the project."""
        return self.text.parents[1 if self.is_lab and not self.text.match(OWN_LABS) else 2]

    @property
    def name(self) -> str:
        """The full name, as used in file names and by nbgrader."""
        return self.text.stem.replace("_", "-")

    @property
    def short(self) -> str:
        """The short name that commands accept, such as `lab01` or `00`."""
        return self.name.split("-")[0]

    @property
    def notebook(self) -> Path:
        """The path of the built notebook. Each lab has its own folder, because nbgrader releases whole folders."""
        file = f"{self.name}.ipynb"
        if self.is_lab:
            return self.root / "solutions" / self.name / file
        return self.text.parent.parent / file

    @property
    def released(self) -> Path | None:
        """The folder that students receive for a lab, or None for a chapter."""
        return self.root / "labs" / self.name if self.is_lab else None


def project(start: Path | None = None) -> Path:
    """Return the root folder of the course or the ds101 clone that contains a path.

    Args:
        start: The path. The default is the working directory.

    Raises:
        NotebookError: If the path is not inside a course or a clone.
    """
    here = (start or Path.cwd()).resolve()
    for folder in (here, *here.parents):
        if (folder / "nbgrader_config.py").is_file():
            return folder
    raise NotebookError(
        f"{here} is not inside a course. Change to your course's folder, or create one with `ds101 init`."
    )


def sources(root: Path) -> list[Source]:
    """Return all sources of the project at `root`: the chapters and then the labs, each in numerical order."""
    replaced = replaced_chapters(root)
    paths = (path for glob in (CHAPTERS, LABS, OWN_LABS) for path in sorted(root.glob(glob)))
    return [Source(path) for path in paths if path.stem not in replaced]


def chosen(root: Path, names: Iterable[str]) -> list[Source]:
    """Select sources by name.

    Args:
        root: The root folder of the project.
        names: Full or short names. If there are none, all sources are selected.

    Returns:
        The selected sources, in the order of `sources`.

    Raises:
        NotebookError: If a name matches no source.
    """
    all_sources = sources(root)
    requested = list(names)
    for name in requested:
        if not any(name in (source.name, source.short) for source in all_sources):
            known = ", ".join(source.short for source in all_sources) or "none yet"
            raise NotebookError(f"There is no notebook named {name!r}. Available notebooks: {known}.")
    return [source for source in all_sources if not requested or source.name in requested or source.short in requested]
