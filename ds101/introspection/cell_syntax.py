"""Parsing the code of a cell, which may contain IPython commands."""

import ast
import re
import warnings

CELL_MAGIC = re.compile(r"\A(\s*)%%(\w+).*")
WRAPPING_MAGICS = ("time", "capture", "prun")  # These run the rest of the cell as ordinary code.
TIME_MAGIC = re.compile(r"^(\s*)%time\s+")
RUN_MAGIC = re.compile(r"^(\s*)%run\s+(?:-i\s+)?['\"]?([^'\"]+?\.(?:py|ipynb))['\"]?\s*$")
OTHER_COMMAND = re.compile(r"^(\s*)(?:(?:[\w., ]+=\s*)?[%!]|\?|[\w.*]+\?+\s*$|pip\s)")
RUN_FILE = "__ds101_run_file__"  # A lab's loader provides this function, which replaces `%run`.


def parse_executed(source: str) -> ast.Module:
    """Return the tree of code that has already run, which is empty if the text is not plain Python.

    A cell may contain IPython commands, and a file may have been edited since it was imported.
    """
    try:
        with warnings.catch_warnings(action="ignore"):  # Python warned when it first compiled the code.
            return ast.parse(source)
    except SyntaxError, ValueError:
        return ast.Module([], [])


def parse_source(source: str, name: str, *, in_notebook: bool) -> tuple[list[ast.stmt], list[int]]:
    """Return a cell's statements, and the numbers of the lines with IPython commands that were left out.

    A line counts as a command only if Python cannot parse it, because `%` and `!=` can also begin a continuation line.

    Raises:
        SyntaxError: If the code is not valid.
    """
    if magic := CELL_MAGIC.match(source):
        if magic[2] not in WRAPPING_MAGICS:
            return [], [magic[1].count("\n") + 1]
        source = CELL_MAGIC.sub(r"\1", source)
    lines = re.split(r"\r\n|\r|\n", source)
    if in_notebook:  # IPython ignores the indentation of a cell's first line, here and in all other lines.
        first = next((line for line in lines if line.strip()), "")
        indentation = first[: len(first) - len(first.lstrip())]
        lines = [line.removeprefix(indentation) for line in lines]
    skipped: list[int] = []
    while True:
        try:
            return ast.parse("\n".join(lines), name).body, skipped
        except SyntaxError as error:
            if not _translate(lines, error.lineno or 1, skipped):
                raise


def _translate(lines: list[str], last: int, skipped: list[int]) -> bool:
    """Replace the IPython command on the line of a syntax error with Python, and return whether there was one."""
    line = lines[last - 1] if last <= len(lines) else ""
    if run := RUN_MAGIC.match(line):
        lines[last - 1] = f"{run[1]}{RUN_FILE}({run[2]!r})"
    elif TIME_MAGIC.match(line):
        lines[last - 1] = TIME_MAGIC.sub(r"\1", line)
    elif command := OTHER_COMMAND.match(line):
        lines[last - 1] = f"{command[1]}pass"
        skipped.append(last)
    return last <= len(lines) and lines[last - 1] != line
