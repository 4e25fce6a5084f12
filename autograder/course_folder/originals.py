"""The built-in chapters, labs and decks that a course can copy, and the place of each of their files in a course."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from typing import Literal

from autograder.course_folder.built_in_labs import built_in_labs, lasting_files
from autograder.installation import DECKS, MATERIAL, OWN_DECKS
from ds101.labs import own_labs

SHARED_FILES = ("map.toml", "references.bib", "glossary.toml")


@dataclass(frozen=True)
class Original:
    """Something that `ds101 copy` can copy.

    Attributes:
        kind: What it is. A file is one that all chapters share, such as the course map.
        name: Its full name, such as `lab01-framing`.
        sources: The installed path of each file that is not generated, by its path in a course. The text comes first.
        built: The same for the files that `ds101 notebooks` generates.
    """

    kind: Literal["chapter", "lab", "deck", "file"]
    name: str
    sources: dict[str, Path]
    built: dict[str, Path]

    @property
    def short(self) -> str:
        return self.name.partition("-")[0]

    @property
    def text(self) -> str:
        """The path of the file that the instructor edits. It also identifies the copy in the course's record."""
        return next(iter(self.sources))

    @property
    def command(self) -> str:
        """The command that copies it."""
        return f"ds101 copy {self.short}" + (" --deck" if self.kind == "deck" else "")

    def find_copy(self, root: Path) -> Path | None:
        """Return the text of a course's copy, if it has one. The copy may have been renamed, except for its number."""
        path = root / self.text
        renamed = sorted(path.parent.glob(f"{self.short}[-_]*{path.suffix}")) if self.kind != "file" else []
        return next((candidate for candidate in (path, *renamed) if candidate.is_file()), None)

    def digest(self) -> str:
        """Return a digest of the installed sources. Built files are left out, because their measurements vary."""
        return sha256(b"\0".join(path.read_bytes() for path in self.sources.values())).hexdigest()[:16]


def originals() -> Iterator[Original]:
    """Yield everything that can be copied."""
    course = MATERIAL / "course"
    for text in sorted(course.glob("source/[0-9][0-9]-*.md")):
        number = text.name[:2]
        patterns = (f"quizzes/{number}.toml", f"images/{number}-*", f"recordings/{number}-*")
        companions = [path for pattern in patterns for path in sorted(course.glob(pattern))]
        yield Original("chapter", text.stem, _placed([text, *companions]), _placed([course / f"{text.stem}.ipynb"]))
    for name, folder in built_in_labs().items():
        yield _lab(name, folder)
    for text in sorted(DECKS.glob("[0-9][0-9]-*.md")):
        images = sorted(DECKS.glob(f"images/{text.name[:2]}-*"))
        yield Original("deck", text.stem, _placed([text, *images], DECKS, OWN_DECKS), {})
    for file in SHARED_FILES:
        yield Original("file", Path(file).stem, _placed([course / file]), {})


def _lab(name: str, folder: Path) -> Original:
    text = folder.with_name(f"{name.replace('-', '_')}.py")
    notes = folder.parent.glob(f"{name.partition('-')[0]}_notes.md")
    notebook = folder / f"{name}.ipynb"
    data = [path for path in lasting_files(folder) if path != notebook]
    sources = _placed([text, *notes], folder.parent, own_labs.SOLUTIONS) | _placed(data)
    return Original("lab", name, sources, _placed([notebook, *lasting_files(MATERIAL / "labs" / name)]))


def _placed(paths: Iterable[Path], folder: Path | None = None, destination: str = "") -> dict[str, Path]:
    """Return installed files by their paths in a course. Those under `folder` move to `destination`."""
    return {(destination / path.relative_to(folder or MATERIAL)).as_posix(): path for path in paths}
