"""The regions of a source notebook that students do not receive: solutions, hidden tests and mark schemes.

nbgrader recognizes a marker only if it is spelled exactly, and releases the lines between misspelled ones.
"""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from difflib import SequenceMatcher
from pathlib import Path

import nbformat
from nbformat import NotebookNode
from traitlets.config import Config

from autograder.grading.course import CourseError

# For each preprocessor: the name in its two settings, its default marker, and the role of the cells that it applies to.
PREPROCESSORS = {
    "ClearSolutions": ("solution", "SOLUTION", "solution"),
    "ClearHiddenTests": ("test", "HIDDEN TESTS", "grade"),
    "ClearMarkScheme": ("mark_scheme", "MARK SCHEME", "task"),
}
CELL_KINDS = {"solution": "an answer cell", "grade": "a test cell", "task": "a task cell"}
BOUNDARIES = ("begin", "start", "end", "ends", "stop")
SUBJECTS = ("solution", "soln", "hidden", "hiddentests", "secrettests", "privatetests", "markscheme", "markingscheme")
MIN_SIMILARITY = 0.8  # This accepts two swapped letters in "begin".
MARKER_WORDS = 3  # As in BEGIN HIDDEN TESTS.
MAX_WORDS = 6  # A decorated marker may have a remark, such as "(2 points)". A longer line is a sentence.
# What sets a marker apart from the text around it: a comment sign, a rule, or Markdown's emphasis.
DECORATION = re.compile(r"#|==|<!--|--|\*\*|//|%")


@dataclass(frozen=True)
class Markers:
    """The two lines that enclose one kind of region, and the nbgrader role of the cells that may have it."""

    begin: str
    end: str
    role: str
    is_role_required: bool = True


def configured_markers(config: Config) -> tuple[Markers, ...]:
    """Return the markers that a course uses. The built-in labs use nbgrader's defaults in every course."""
    markers = []
    for section, (name, default, role) in PREPROCESSORS.items():
        settings, defaults = config.get(section, {}), (f"BEGIN {default}", f"END {default}")
        own = (  # "delimeter" is nbgrader's spelling.
            settings.get(f"begin_{name}_delimeter", defaults[0]),
            settings.get(f"end_{name}_delimeter", defaults[1]),
        )
        is_role_required = settings.get("enforce_metadata", True)
        markers += [Markers(begin, end, role, is_role_required) for begin, end in (own, defaults)]
    return tuple(dict.fromkeys(markers))


def split_cell(cell: NotebookNode, markers: Sequence[Markers]) -> dict[str, list[str]]:
    """Return a cell's lines without its markers, by the role of their region. Students receive those under ""."""
    lines: dict[str, list[str]] = {role: [] for role in ("", *CELL_KINDS)}
    opened: list[Markers] = []
    has_solution_region = False
    for line in cell.source.split("\n"):
        if begun := next((pair for pair in markers if pair.begin in line), None):
            opened.append(begun)
            has_solution_region |= begun.role == "solution"
        elif any(pair.end in line for pair in markers):
            opened = opened[:-1]
        else:
            lines[opened[0].role if opened else ""].append(line)  # An inner region is removed with the outer one.
    if cell.metadata.get("nbgrader", {}).get("solution") and not has_solution_region:
        lines["solution"], lines[""] = lines[""], []  # nbgrader replaces the whole cell.
    return lines


def marker_problems(notebook: NotebookNode, markers: Sequence[Markers]) -> Iterator[str]:
    """Yield a description of the first misspelled, unbalanced or misplaced marker in each cell of a source."""
    for number, cell in enumerate(notebook.cells, 1):
        if problem := next(_problems(cell, markers), ""):
            yield f"cell {number}: {problem}"


def require_valid_markers(folder: Path, config: Config) -> None:
    """Raise a `CourseError` if it is unclear which lines of an assignment's source notebooks students may see."""
    markers, problems = configured_markers(config), []
    for path in sorted(folder.glob("[!.]*.ipynb")):
        with suppress(OSError, ValueError, AttributeError, nbformat.ValidationError):  # The caller reports these.
            notebook = nbformat.read(path, as_version=4)
            problems += [f"{path}, {problem}" for problem in marker_problems(notebook, markers)]
    if problems:
        raise CourseError("\n- ".join(["Students could see a solution or a hidden test. Fix this first:", *problems]))


def _problems(cell: NotebookNode, markers: Sequence[Markers]) -> Iterator[str]:
    opened: list[Markers] = []
    is_removed = not any(split_cell(cell, markers)[""]) and cell.metadata.get("nbgrader", {}).get("solution")
    for line in map(str.strip, cell.source.split("\n")):
        if begun := next((pair for pair in markers if pair.begin in line), None):
            if any(pair.role == begun.role for pair in opened):
                yield f"{line!r} appears twice without {begun.end} in between."
            has_role = cell.metadata.get("nbgrader", {}).get(begun.role)
            if begun.is_role_required and not (has_role or opened or is_removed):  # A solution may contain a scheme.
                yield f"{line!r} is allowed only in {CELL_KINDS[begun.role]}. Change the cell's type in nbgrader."
            opened.append(begun)
        elif ended := next((pair for pair in markers if pair.end in line), None):
            if not opened or opened.pop().role != ended.role:
                yield f"{line!r} has no matching {ended.begin} above it."
        elif resembles_marker(line):
            valid = ", ".join(f"{pair.begin} ... {pair.end}" for pair in markers)
            yield f"{line!r} looks like a marker, but nbgrader ignores it. Reword it, or use one of these: {valid}."
    for pair in opened:
        yield f"{pair.begin} has no matching {pair.end} below it."


def resembles_marker(line: str) -> bool:
    """Return whether a line was probably meant to begin or end a region.

    >>> [resembles_marker(line) for line in ("### BEGIN HIDDEN TEST", "# end solution", "# Hidden tests follow")]
    [True, True, False]
    """
    decoration = DECORATION.search(line)
    text = line
    if decoration is None:
        if not re.fullmatch(r"[A-Za-z\s]+|[^a-z]+", line):  # A bare marker has only words, or no lowercase letters.
            return False  # Code, such as `end(solution)`, or a sentence.
    elif decoration[0] == "#":
        text = line[decoration.start() :]  # The comment may follow code.
    elif decoration.start() and not line.isupper():
        return False  # An operator, as in `start == solution`.
    if _has_one_typo(re.sub(r"[^A-Z]", "", text)):
        return True
    spaced = re.sub(r"^\W*(begin|start|end)(?=sol|hid|mark)", r"\1 ", text.casefold())  # as in "beginsolution"
    words = [word for word in re.findall(r"[a-z]+", spaced) if word != "of"]  # as in "end of solution"
    if not 2 <= len(words) <= (MAX_WORDS if decoration else MARKER_WORDS):
        return False
    if _is_like(words[0], BOUNDARIES) and _begins_with_subject(words[1:]):
        return True
    is_reversed = len(words) <= MARKER_WORDS and _is_like(words[-1], BOUNDARIES)  # as in HIDDEN TESTS BEGIN
    return is_reversed and _begins_with_subject(words[:-1])


def _begins_with_subject(words: Sequence[str]) -> bool:
    return _is_like(words[0], SUBJECTS) or _is_like("".join(words[:2]), SUBJECTS)  # "mark scheme" has two words.


def _has_one_typo(capitals: str) -> bool:
    """Return whether a line's capital letters spell a default marker, apart from one wrong, missing or extra letter."""
    subjects = (subject.replace(" ", "") for _, subject, _ in PREPROCESSORS.values())
    for marker in (boundary + subject for subject in subjects for boundary in ("BEGIN", "END")):
        matching = sum(block.size for block in SequenceMatcher(None, capitals, marker).get_matching_blocks())
        if max(len(capitals), len(marker)) - matching <= 1:
            return True
    return False


def _is_like(word: str, expected: Sequence[str]) -> bool:
    candidates = (other for other in expected if other[0] == word[0])  # Otherwise, "send" would be like "end".
    return any(SequenceMatcher(None, word, other).ratio() >= MIN_SIMILARITY for other in candidates)
