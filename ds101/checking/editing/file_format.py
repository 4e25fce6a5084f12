"""The Python file in which a student writes a lab. Each `# %%` line begins a section, which becomes one cell.

Only the cells that nbgrader names have a name in the file, so the student can add and remove all other markers.
"""

import ast
import re
import warnings
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from ds101.errors import Mistake
from ds101.introspection.cell_syntax import parse_source

LINK = re.compile(r'^# ds101: Code for "(?P<notebook>[^/\\\n]+\.ipynb)"(?: \((?P<digest>\w+)\))?', re.MULTILINE)
INSTRUCTIONS = """\
# ds101: Each `ds101 check` copies this code to that notebook, which you submit.
# ds101: Read the tasks and answer the questions there, but edit code only here.
# ds101: Keep these lines and the markers, and put helpers above their first use."""
# A file from ds101 1.2 lacks this line, and contains the warm-up.
WITHOUT_WARM_UP = "# ds101: The warm-up is an exception. Write and run it in the notebook."
MARKER = re.compile(r"# ?%%(?: +cell: *(?P<name>\S+)|\s|$)|# ds101: ")
MAIN_GUARDS = ("__name__ == '__main__'", "'__main__' == __name__")


class Section(NamedTuple):
    """The code of one cell, with the cell's name if it has one, and the number of lines above it in the file."""

    name: str
    code: str
    offset: int = 0


def link_line(notebook: Path) -> str:
    """Return the comment that links a file to a notebook in the same folder."""
    return f'# ds101: Code for "{notebook.name}"'


def marker(name: str) -> str:
    """Return the line that begins a section."""
    return f"# %% cell: {name}" if name else "# %%"


def file_text(notebook: Path, digest: str, sections: Iterable[Section], *, omits_warm_up: bool) -> str:
    """Return the text of a starter file. The digest identifies the code from which it was made."""
    header = f"{link_line(notebook)} ({digest})\n{INSTRUCTIONS}"
    blocks = [f"{header}\n{WITHOUT_WARM_UP}" if omits_warm_up else header]
    for section in sections:
        lines = (f"# {line}" if MARKER.match(line) else line for line in section.code.rstrip().split("\n"))
        blocks.append("\n".join([marker(section.name), *lines]))
    return "\n\n\n".join(blocks) + "\n"


def read_sections(text: str, file: Path) -> list[Section]:
    """Return a file's sections. A main block becomes a comment, because a notebook would run it during grading.

    Raises:
        Mistake: If a section is not valid Python.
    """
    return [_without_main_block(section, file) for section in split_sections(text) if section.name or section.code]


def statements_in(code: str) -> list[ast.stmt]:
    """Return the statements of a cell, or none if it is not valid."""
    try:
        return _parse(code)
    except SyntaxError, ValueError:
        return []


def _parse(code: str) -> list[ast.stmt]:
    with warnings.catch_warnings(action="ignore"):  # The student sees any warning when the code runs.
        return parse_source(code, "<cell>", in_notebook=True)[0]


def split_sections(text: str) -> Iterator[Section]:
    """Yield a file's sections as they are written, without parsing their code."""
    lines = [*text.split("\n"), marker("")]
    name, start = "", 0
    for index, line in enumerate(lines):
        if match := MARKER.match(line):
            yield Section(name, "\n".join(lines[start:index]).rstrip(), start)
            name, start = match["name"] or "", index + 1
        elif index == start and not line.strip():
            start += 1


def _without_main_block(section: Section, file: Path) -> Section:
    try:
        statements = _parse("\n" * section.offset + section.code)
    except (SyntaxError, ValueError) as error:  # A lone surrogate raises `ValueError`.
        line = getattr(error, "lineno", 0) or section.offset + 1
        raise Mistake(f"{file}:{line}: This is not valid Python: {getattr(error, 'msg', error)}.") from None
    if statements and section.code[0].isspace():
        raise Mistake(f"{file}:{section.offset + 1}: This line follows a `# %%` marker, so it cannot be indented.")
    lines = section.code.split("\n")
    for statement in statements:
        if isinstance(statement, ast.If) and ast.unparse(statement.test) in MAIN_GUARDS and not statement.orelse:
            block = slice(statement.lineno - section.offset - 1, (statement.end_lineno or 0) - section.offset)
            lines[block] = [f"# {line}".rstrip() for line in lines[block]]
    return section._replace(code="\n".join(lines))
