"""The answer to each "your turn" exercise passes the chapter's check, and the skeleton does not."""

import ast
import contextlib
import io
import re
import tomllib
import types
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from converted_sources import converted
from paths import ROOT

COURSE = ROOT / "course"
MARKER = "# your turn"
EXPECTED = tomllib.loads(Path(__file__).with_name("exercises.toml").read_text(encoding="utf-8"))


@cache
def exercises() -> list[tuple[str, list[Any], int]]:
    """Return each exercise's class name, the cells of its chapter, and the index of its skeleton."""
    found = []
    for source in sorted(COURSE.glob("source/[0-9][0-9]-*.md")):
        cells = converted(source).cells
        for index, cell in enumerate(cells):
            if cell.cell_type == "code" and MARKER in cell.source:
                name = re.search(r"class (\w+)\([^)]*\):(?!.*\nclass )", cell.source.split(MARKER)[0], re.S)
                assert name, cell.source
                found.append((re.findall(r"^class (\w+)", cell.source, re.M)[-1], cells, index))
    return found


def solved(skeleton: str, answer: str) -> str:
    """Merge the answer's methods into the skeleton, or replace the marked line with the answer."""
    if "def " not in answer:
        return "\n".join(answer.rstrip() if MARKER in line else line for line in skeleton.splitlines())
    match = re.match(r"(.*)^(class \w+\([^)]*\):)", skeleton, re.S | re.M)
    assert match
    before, header = match.groups()
    written = ast.parse(f"{header}\n{answer}").body[0]
    old = ast.parse(skeleton).body[-1]
    assert isinstance(written, ast.ClassDef)
    assert isinstance(old, ast.ClassDef)
    names = {node.name for node in written.body if isinstance(node, ast.FunctionDef)}
    kept = [node for node in old.body if not (isinstance(node, ast.FunctionDef) and node.name in names)]
    written.body = [*kept, *written.body]
    return before + ast.unparse(written)


class CellRunner:
    """A minimal kernel that runs a cell, and runs earlier cells on demand to define the names that it uses."""

    def __init__(self, cells: list[Any], index: int, simulated: bool) -> None:
        self.simulated = simulated
        self.before = [cell.source for cell in cells[:index] if cell.cell_type == "code"]
        self.module = types.ModuleType("__main__")
        self.module.__dict__["quiz"] = None

    def run(self, code: str) -> str:
        """Run a cell, and return what it prints followed by the value of its last expression."""
        tree = ast.parse(re.sub(r"\bCluster\b", "Simulation", code) if self.simulated else code)
        last = tree.body.pop() if isinstance(tree.body[-1], ast.Expr) else None
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            self._execute(tree)
            value = self._execute(last) if last is not None else None
        return printed.getvalue() + ("" if value is None else repr(value))

    def _execute(self, tree: Any) -> Any:
        while True:
            try:
                if isinstance(tree, ast.Expr):
                    return eval(compile(ast.Expression(tree.value), "cell", "eval"), self.module.__dict__)
                return exec(compile(tree, "cell", "exec"), self.module.__dict__)
            except NameError as missing:
                self.run(self._cell_that_defines(missing.name))

    def _cell_that_defines(self, name: str) -> str:
        for source in reversed(self.before):
            for node in ast.parse(source).body:
                targets = node.targets if isinstance(node, ast.Assign) else []
                defined = {child.id for target in targets for child in ast.walk(target) if isinstance(child, ast.Name)}
                defined |= {alias.asname or alias.name for alias in getattr(node, "names", [])}
                if name in defined | {getattr(node, "name", "")}:
                    return source
        raise AssertionError(f"no cell defines {name}")


def test_every_exercise_has_expected_outputs():
    assert sorted(name for name, _, _ in exercises()) == sorted(EXPECTED)


@pytest.mark.cluster
@pytest.mark.parametrize("name", EXPECTED)
def test_the_answer_passes_the_check_and_the_skeleton_does_not(name, monkeypatch):
    ((cells, index),) = [(cells, index) for other, cells, index in exercises() if other == name]
    skeleton = cells[index].source
    after = cells[index + 1 :]
    check = next(cell.source for cell in after if cell.cell_type == "code")
    text = next(cell.source for cell in after if cell.cell_type == "markdown" and "```python" in cell.source)
    answer = re.search(r"```python\n(.*?)```", text, re.S)[1]
    expectation = EXPECTED[name]
    monkeypatch.chdir(COURSE)
    for code, expected in ((skeleton, expectation["failing"]), (solved(skeleton, answer), expectation["passing"])):
        runner = CellRunner(cells, index, simulated=expectation.get("simulated", False))
        runner.run(code)
        output = runner.run(check)
        assert re.search(expected, output, re.M), output
