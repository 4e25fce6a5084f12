"""Search the files that students receive for solutions and hidden tests."""

import re
from collections.abc import Iterator
from pathlib import Path

from autograder.grading.assignments.release_checks import MIN_LINE_LENGTH
from ds101.labs import own_labs

REGION = re.compile(r"### BEGIN (?:SOLUTION|HIDDEN TESTS)[^\n]*\n(.*?)### END (?:SOLUTION|HIDDEN TESTS)", re.DOTALL)
MIN_LEAKED_LINES = 3  # This many lines of a solution do not appear together by chance.


def leaks(root: Path, files: dict[str, bytes]) -> Iterator[str]:
    """Yield a description of each leaked solution or hidden test.

    In a lab's own folder, a single line counts as a leak. In any other file, a whole solution must appear.
    """
    lines_by_file = {name: _lines(content.decode("utf-8", "replace")) for name, content in files.items()}
    for source in sorted([*root.glob("solutions/*.py"), *root.glob(f"{own_labs.SOLUTIONS}/*.py")]):
        lab_folder = f"labs/{source.stem.replace('_', '-')}/"
        text = source.read_text(encoding="utf-8", errors="replace")
        visible = _lines(REGION.sub("", text))
        for region in REGION.findall(text):
            secret = {line for line in _lines(region) if len(line) >= MIN_LINE_LENGTH and not line.startswith("#")}
            secret -= visible
            for name, lines in lines_by_file.items():
                leaked = secret & lines
                if leaked and (name.startswith(lab_folder) or (len(secret) >= MIN_LEAKED_LINES and leaked == secret)):
                    yield f"{name} contains {min(leaked)!r} from {source.name}"
    for name, content in files.items():
        if name.startswith("labs/") and re.search(rb"### (BEGIN|END) (SOLUTION|HIDDEN TESTS)", content):
            yield f"{name} contains a solution or hidden test marker"


def _lines(text: str) -> set[str]:
    """Return the lines of a text, without indentation or the JSON quoting that notebooks add."""
    return {" ".join(_unquoted(line).split()) for line in text.splitlines()}


def _unquoted(line: str) -> str:
    # Every line of the bundle passes through here, so this examines only the ends of a line for quotation marks.
    line = line.lstrip().removeprefix('"')
    if line.endswith(('"', '",')):
        line = line.removesuffix(",").removesuffix('"').removesuffix("\\n")
    return line.replace('\\"', '"')
