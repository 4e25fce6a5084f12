"""Compare the student bundle with the source of every assignment.

The files in labs/ may be missing, outdated or edited. So instead of searching them for secrets, these checks require
each of them to contain exactly what its source shows to students.
"""

import re
import warnings
from collections.abc import Container, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from shlex import quote

import nbformat
from nbformat import NotebookNode
from nbgrader.coursedir import CourseDirectory
from nbgrader.preprocessors import ClearSolutions
from nbgrader.utils import find_all_files
from traitlets.config import Config

from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.hidden_files import HIDDEN_FOLDER, is_hidden, mention
from autograder.grading.assignments.regions import Markers, configured_markers, marker_problems, split_cell
from autograder.grading.assignments.stubs import unused_attachments
from autograder.grading.course import CourseError
from ds101.checking.loading.released_cells import opening_picture
from ds101.labs import own_labs

TEMPORARY_FILES = (
    ".ipynb_checkpoints",
    "__pycache__",
    ".virtual_documents",
    ".ds101-answers.json",
    ".ds101-counterexamples",
    "*.pyc",
    "*~",
)
MIN_LINE_LENGTH = 16  # Shorter lines are too common to reveal a solution.
GENERATED_TEST = re.compile(r"\bAUTOTEST\b")  # nbgrader replaces such a line with code that differs on every run.
SKIPPED_LINE = re.compile(r"#|(?:from|import)\s")


def release_problems(
    root: Path, files: Mapping[str, bytes], config: Config, withheld: Container[str] = ()
) -> Iterator[str]:
    """Yield a message for each assignment or file that a bundle lacks, and for each secret that it would reveal.

    Args:
        root: A folder with the layout of a clone.
        files: The content of each file in the bundle, by path.
        config: The course's configuration.
        withheld: The assignments that are left out on purpose, and may therefore be unfinished.

    Raises:
        CourseError: A notebook cannot be read.
    """
    text_sources = lab_text_sources(root)
    for name, path in text_sources.items():
        if name not in withheld and not (root / "solutions" / name / f"{name}.ipynb").is_file():
            yield f"{path.relative_to(root)} has not been built. Run `ds101 notebooks {name}`."
    for name, path in misplaced_sources(root):
        if name in withheld:
            continue
        if path.suffix == ".py":
            yield f"{path.relative_to(root)} is never built. Move it to {own_labs.SOLUTIONS}/."
        else:
            yield f"{path.relative_to(root)} is not in an assignment's folder. Move it to solutions/{path.stem}/."
    yield from assignment_problems(Layout(root, "solutions", "labs"), files, config, withheld, text_sources)


def lab_text_sources(root: Path) -> dict[str, Path]:
    """Return the text source of each lab that has one, by the lab's full name."""
    paths = sorted([*root.glob("solutions/lab[0-9][0-9]_*.py"), *root.glob(f"{own_labs.SOLUTIONS}/[!._]*.py")])
    return {path.stem.replace("_", "-"): path for path in paths}


def misplaced_sources(root: Path) -> Iterator[tuple[str, Path]]:
    """Yield the name and the path of each assignment that is in a place where nothing looks for it."""
    for path in sorted(set(root.glob("solutions/*.py")).difference(root.glob("solutions/lab[0-9][0-9]_*.py"))):
        if b"nbgrader=" in path.read_bytes():
            yield path.stem.replace("_", "-"), path
    for folder in ("solutions", own_labs.SOLUTIONS):
        for path in sorted(root.glob(f"{folder}/[!.]*.ipynb")):
            yield path.stem, path


@dataclass(frozen=True)
class Layout:
    """A course's root, and the names of its folders of sources and of student versions."""

    root: Path
    source: str
    release: str


def assignment_problems(
    layout: Layout, files: Mapping[str, bytes], config: Config, withheld: Container[str], built: Container[str] = ()
) -> Iterator[str]:
    """Compare each assignment in a bundle's labs/ with its source. `built` names those that have a text source."""
    for name in sorted({path.parent.name for path in (layout.root / layout.source).glob("[!.]*/[!.]*.ipynb")}):
        if name in withheld:
            continue
        command = f"ds101 notebooks {name}" if name in built else f"nbgrader generate_assignment {quote(name)} --force"
        prefix = f"labs/{name}/"
        released = {path.removeprefix(prefix): content for path, content in files.items() if path.startswith(prefix)}
        yield from _Assignment(layout, name, released, config, f"run `{command}`").problems()


@dataclass(frozen=True)
class _Assignment:
    layout: Layout
    name: str
    released: Mapping[str, bytes]  # its files in the bundle
    config: Config
    rebuild: str  # the instruction that updates labs/

    def problems(self) -> Iterator[str]:
        source, markers = f"{self.layout.source}/{self.name}", configured_markers(self.config)
        folder = self.layout.root / source
        paths = sorted(folder.glob("[!.]*.ipynb"))
        notebooks = {path.name: _read(path.read_bytes(), f"{source}/{path.name}") for path in paths}
        problems = [
            f"{source}/{name}, {problem} Then {self.rebuild}."
            for name, notebook in notebooks.items()
            for problem in marker_problems(notebook, markers)
        ]
        if problems:  # Without valid markers, it is unknown what students may see.
            yield from problems
            return
        ignore = [*CourseDirectory(config=self.config).ignore, *TEMPORARY_FILES, "*.ipynb"]
        paths = sorted(map(Path, find_all_files(str(folder), ignore)))
        data = {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}
        yield from self._secret_files(data, [cell for each in notebooks.values() for cell in each.cells], markers)
        if not self.released:
            yield (
                f"{source} has no student version in {self.layout.release}/. "
                f"Either {self.rebuild}, or list only the other assignments in c.Ds101.labs."
            )
            return
        differences = {name: self._difference(name, notebook, markers) for name, notebook in notebooks.items()}
        for name, content in data.items():
            if not is_hidden(name) and self.released.get(name) != content:
                differences[name] = "differs from its source" if name in self.released else "is missing"
        for name in self.released.keys() - differences.keys() - data.keys():
            differences[name] = "should not be released"
        for name, difference in sorted(differences.items()):
            if difference:
                yield f"{self.layout.release}/{self.name}/{name} {difference}. To replace it, {self.rebuild}."

    def _difference(self, name: str, source: NotebookNode, markers: Sequence[Markers]) -> str:
        """Describe how a released notebook differs from what its source shows to students, or return ""."""
        if name not in self.released:
            return "is missing"
        released = _read(self.released[name], f"{self.layout.release}/{self.name}/{name}")
        opening, images = opening_picture(released.cells)
        has_outputs = any(cell.get("outputs", []) != (images if cell is opening else []) for cell in released.cells)
        if released.metadata.get("widgets") or has_outputs:
            return "has outputs, which may reveal a solution"
        if any(map(unused_attachments, released.cells)):
            return "has an attached image that no cell shows, which may be a solution"
        settings, extra = self.config.get("IncludeHeaderFooter", {}), len(released.cells) - len(source.cells)
        if extra < 0 or (extra and not (settings.get("header") or settings.get("footer"))):
            return "has other cells than its source"
        stubs = self._stub_lines()
        is_equal = (
            all(_matches(*pair, markers, stubs) for pair in zip(source.cells, released.cells[start:], strict=False))
            for start in range(extra + 1)
        )
        return "" if any(is_equal) else "differs from its source, so it is outdated or may reveal a solution"

    def _stub_lines(self) -> set[str]:
        clearers = (ClearSolutions(), ClearSolutions(config=self.config))
        stubs = (stub for clearer in clearers for stub in (*clearer.code_stub.values(), clearer.text_stub))
        return {line.strip() for stub in stubs for line in stub.splitlines()}

    def _secret_files(
        self, data: Mapping[str, bytes], cells: Sequence[NotebookNode], markers: Sequence[Markers]
    ) -> Iterator[str]:
        """Yield a message for each data file that is on the wrong side of the hidden folder."""
        parts = [split_cell(cell, markers) for cell in cells]
        contents = {name: content.decode(errors="replace") for name, content in data.items()}
        visible = "\n".join(line for part in parts for line in part[""])
        # Students need the files that the solution reads, and those that a module of the assignment reads.
        modules = {name: text for name, text in contents.items() if name.endswith(".py")}
        needed = [visible, *(line for part in parts for line in part["solution"])]
        needed += [text for name, text in modules.items() if not is_hidden(name)]
        secret = [line for part in parts for line in (*part["grade"], *part["task"])]
        secret += [text for name, text in modules.items() if is_hidden(name)]
        shown = set(map(str.strip, visible.splitlines()))
        regions = [_significant(lines) - shown for part in parts for role, lines in part.items() if role]
        source = f"{self.layout.source}/{self.name}"
        move = f"Move it to {source}/{HIDDEN_FOLDER}/"
        for name, text in contents.items():
            lines = set(map(str.strip, text.splitlines()))
            if is_hidden(name):
                if name in visible:
                    yield f"Students do not receive {source}/{name}, but a visible cell uses it. Move it elsewhere."
            elif mention("\n".join(needed), name) < mention("\n".join(secret), name):
                yield (
                    f"Only a hidden test or a mark scheme uses {source}/{name}. {move} and change its path there, "
                    f"or name it in a visible cell if students should receive it. Then {self.rebuild}."
                )
            elif any(pair.begin in text for pair in markers) or any(region and region <= lines for region in regions):
                yield f"{source}/{name} contains a solution or a hidden test. {move}, and {self.rebuild}."


def _matches(source: NotebookNode, released: NotebookNode, markers: Sequence[Markers], stubs: set[str]) -> bool:
    """Return whether a released cell has exactly the visible lines of its source, apart from stubs."""
    visible = split_cell(source, markers)[""]
    expected, actual = (
        [line for line in map(str.strip, lines) if line and line not in stubs]
        for lines in (visible, released.source.split("\n"))
    )
    has_marker = any(pair.begin in released.source for pair in markers)
    is_generated = any(map(GENERATED_TEST.search, visible)) and not has_marker
    return name_of(source) == name_of(released) and (expected == actual or is_generated)


def _significant(lines: Sequence[str]) -> set[str]:
    """Return the lines that are unlikely to appear in another file by chance."""
    return {line for line in map(str.strip, lines) if len(line) >= MIN_LINE_LENGTH and not SKIPPED_LINE.match(line)}


def _read(content: bytes, path: str) -> NotebookNode:
    try:
        with warnings.catch_warnings(action="ignore"):  # such as those about missing cell IDs
            return nbformat.reads(content.decode(), as_version=4)
    except (ValueError, AttributeError, nbformat.ValidationError) as error:
        raise CourseError(f"{path} is not a valid notebook, so the bundle cannot be verified.") from error
