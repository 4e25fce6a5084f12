"""Find copies of a lab's reference solution and of its alternative solutions, which are public for built-in labs.

Code is compared as in `similarity.py`, but only after the usual disguises have been removed: type annotations,
statements without an effect, and the order of the definitions.
"""

import ast
import json
import re
import warnings
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from typing import NamedTuple

from autograder.grading.course import Course, short_name
from autograder.grading.reports.similarity import SUBSTANTIAL, ngrams
from autograder.mutants import folder_of

MIN_DEFINITION = 40  # n-grams; honest students write a shorter class or function in the same way
MIN_SOLUTION = 100  # n-grams in all longer definitions together
SOLUTION_FRACTION = 0.75  # of a whole solution
DEFINITION_FRACTION = 0.95  # of one substantial class or function, which shows that a single task was copied
MAGIC = re.compile(r"^[ \t]*[%!].*", re.MULTILINE)
DEFINITION = re.compile(r"^ *(?:@.*\n *)*(?=(?:async def|def|class) )", re.MULTILINE)
OUTPUT_CALL = re.compile(r"(?:print|display|(?:logging|logger|log)\.(?:debug|info|warning))$")


class Copy(NamedTuple):
    """A student, the solution that they may have copied, and the fraction of it that is in their code."""

    student: str
    solution: str
    shared: float


def known_solutions(course: Course, lab: str) -> dict[str, list[str]]:
    """Return the code of a lab's reference solution and of its alternative solutions, by description."""
    reference = []
    for name in course.notebook_names(lab):
        with suppress(OSError, ValueError):  # Grading reports a damaged source.
            cells = json.loads((course.folder("source") / lab / f"{name}.ipynb").read_bytes())["cells"]
            tasks = (cell for cell in cells if cell["metadata"].get("nbgrader", {}).get("solution"))
            reference += ["".join(cell["source"]) for cell in tasks if cell["cell_type"] == "code"]
    solutions = {"the reference solution": reference}
    with suppress(ModuleNotFoundError):  # A lab that the instructor added may have no mutants.
        for path in sorted(folder_of(short_name(lab)).glob("alternative_*.py")):
            solutions[f"mutants/{path.parent.name}/{path.name}"] = [path.read_text(encoding="utf-8")]
    return solutions


def find_copies(
    students: Mapping[str, Sequence[str]], solutions: Mapping[str, Sequence[str]], given: Sequence[str]
) -> Iterator[Copy]:
    """Yield the closest solution for each student who has most of one, or nearly all of a long class or function.

    Args:
        students: The code cells of each student.
        solutions: The code cells of each known solution.
        given: The code cells that the lab provides, which are not counted.
    """
    skeleton = set[int]().union(*_definitions(given))
    known = {}
    for name, cells in solutions.items():
        own = (definition - skeleton for definition in _definitions(cells))
        known[name] = [definition for definition in own if len(definition) >= MIN_DEFINITION]
    for student, cells in sorted(students.items()):
        code = set[int]().union(*_definitions(cells))
        copies = [Copy(student, name, _copied_fraction(code, definitions)) for name, definitions in known.items()]
        if (closest := max(copies, key=lambda copy: copy.shared, default=None)) and closest.shared:
            yield closest


def _copied_fraction(code: set[int], definitions: list[set[int]]) -> float:
    """Return the fraction of a solution that some code contains, or 0 if that does not suggest a copy."""
    solution = set[int]().union(*definitions)
    if len(solution) < MIN_SOLUTION:
        return 0.0
    fraction = len(solution & code) / len(solution)
    long_definitions = (definition for definition in definitions if len(definition) >= SUBSTANTIAL)
    has_definition = any(len(each & code) >= DEFINITION_FRACTION * len(each) for each in long_definitions)
    return fraction if fraction >= SOLUTION_FRACTION or has_definition else 0.0


def _definitions(cells: Iterable[str]) -> Iterator[set[int]]:
    """Yield the n-grams of each top-level class and function, and those of the rest of each cell."""
    for cell in cells:
        for code in _undisguised(MAGIC.sub("", cell)):
            # No n-gram spans two methods, so their order does not matter.
            yield set[int]().union(*map(ngrams, DEFINITION.split(code)))


def _undisguised(code: str) -> list[str]:
    """Return a cell's definitions and then its other statements in a normal form. Invalid code stays as it is."""
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(code)
        _Simplifier(tree).visit(tree)
        definitions = [node for node in tree.body if isinstance(node, ast.ClassDef | ast.FunctionDef)]
        others = [ast.unparse(node) for node in tree.body if node not in definitions]
        return [*map(ast.unparse, definitions), "\n".join(others)]
    except SyntaxError, ValueError, RecursionError, MemoryError:
        return [code]


class _Simplifier(ast.NodeTransformer):
    """A transformer that removes what can be added to code, or taken from it, without understanding it."""

    def __init__(self, tree: ast.Module) -> None:
        names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
        self.used_names = {name.id for name in names if isinstance(name.ctx, ast.Load)}

    def visit(self, node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.AnnAssign) and node.value:
            node = ast.copy_location(ast.Assign([node.target], node.value), node)
        if self._has_no_effect(node):
            return None
        if isinstance(node, ast.arg):
            node.annotation = None
        if isinstance(node, ast.FunctionDef):
            node.returns = None
        return self.generic_visit(node)

    def _has_no_effect(self, node: ast.AST) -> bool:
        match node:
            case ast.Pass() | ast.Assert() | ast.Import() | ast.ImportFrom() | ast.Expr(ast.Constant()):
                return True
            case ast.Expr(ast.Call(function)):
                return bool(OUTPUT_CALL.match(ast.unparse(function)))
            case ast.Assign([ast.Name(name)]):
                return name not in self.used_names
        return False
