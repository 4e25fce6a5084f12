"""Find the graded questions of a lab. They are read from the instructor's source, never from a submission.

A graded code cell is a check if it calls `check("lab01", Decoder, seed=seed, size=size)`, and an ordinary nbgrader test
otherwise. The cell is parsed, not run.
"""

import ast
import hmac
import re
from collections.abc import Iterable, Iterator
from hashlib import sha256
from textwrap import dedent
from typing import Any

from autograder.grading.course import CourseError
from autograder.jobs import Question

DEFAULT_SIZE = 1  # the `size` of a check whose hidden region does not set one, which is also the notebook's
LAB_NAME = re.compile(r"lab\d\d\b")
CHECK_CALL = re.compile(r"""^[^#\n]*(?<![\w.])check\(\s*["']lab\d\d\b""", re.MULTILINE)
HIDDEN = re.compile(r"### BEGIN HIDDEN TESTS[^\n]*\n(.*?)### END HIDDEN TESTS", re.DOTALL)


def questions_of(cells: Iterable[Any], assignment: str, secret: bytes) -> tuple[Question, ...]:
    """Return a question for each autograded code cell of the source, in order."""
    return tuple(_question(cell, assignment, secret) for cell in cells if is_autograded(cell))


def is_autograded(cell: Any) -> bool:
    """Return whether a cell of the source is graded automatically."""
    settings = cell.metadata.get("nbgrader", {})
    return bool(cell.cell_type == "code" and settings.get("grade") and not settings.get("solution"))


def seed_for(assignment: str, grade_id: str, secret: bytes) -> int:
    """Return a 31-bit seed that cannot be predicted without the secret."""
    digest = hmac.new(secret, f"{assignment}/{grade_id}".encode(), sha256).digest()
    return int.from_bytes(digest[:4], "big") & 0x7FFF_FFFF


def _question(cell: Any, assignment: str, secret: bytes) -> Question:
    settings = cell.metadata["nbgrader"]
    name = settings["grade_id"]
    try:
        calls = list(_checks(ast.parse(cell.source)))
    except SyntaxError as error:
        if CHECK_CALL.search(cell.source):
            raise CourseError(f"{assignment}: the check cell {name!r} is not plain Python: {error.msg}.") from None
        calls = []  # An ordinary test may use IPython's magics.
    if not calls:
        return Question(name, "", (), float(settings["points"]), 0, 0)
    if any(re.search(r"^\s*assert\b", region, re.MULTILINE) for region in HIDDEN.findall(cell.source)):
        raise CourseError(
            f"{assignment}: the cell {name!r} calls check(), so its hidden assert statements would never run. "
            "Move them to a test cell of their own."
        )
    if len(calls) != 1:
        raise CourseError(
            f'{assignment}: the graded cell {name!r} has {len(calls)} calls of check("labNN", ...), but it needs one.'
        )
    lab, *parts = (_name_or_string(argument, f"{assignment}, {name}") for argument in calls[0].args)
    only = next((_name_or_string(keyword.value, name) for keyword in calls[0].keywords if keyword.arg == "only"), "")
    return Question(
        name, lab, tuple(parts), float(settings["points"]), seed_for(assignment, name, secret), _size(cell.source), only
    )


def _checks(tree: ast.Module) -> Iterator[ast.Call]:
    for node in ast.walk(tree):
        match node:  # An ordinary test may call a function of its own that is also named check.
            case ast.Call(func=ast.Name(id="check"), args=[ast.Constant(value=str(lab)) | ast.Name(id=lab), *_]):
                if LAB_NAME.match(lab.replace("_", "-")):
                    yield node


def _name_or_string(node: ast.expr, where: str) -> str:
    match node:
        case ast.Name(id=name):
            return name
        case ast.Constant(value=str(text)):
            return text
    raise CourseError(f"{where}: check() cannot take {ast.unparse(node)!r}. Pass the names of the lab and its parts.")


def _size(source: str) -> int:
    """Return the size that the cell's hidden region sets, or the default."""
    last_size = DEFAULT_SIZE
    for node in ast.walk(ast.parse("".join(dedent(region) for region in HIDDEN.findall(source)))):
        if isinstance(node, ast.Assign):
            for name, value in _pairs(node.targets[0], node.value):
                match name, value:
                    case ast.Name(id="size"), ast.Constant(value=int(size)):
                        last_size = size
    return last_size


def _pairs(target: ast.expr, value: ast.expr) -> Iterator[tuple[ast.expr, ast.expr]]:
    if isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
        yield from zip(target.elts, value.elts, strict=False)
    else:
        yield target, value
