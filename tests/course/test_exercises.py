"""Each exercise's check accepts right answers and rejects wrong ones, and each search refutes the wrong rule.

`exercises/NN.toml` describes the cases of chapter NN:

    [exercises.MyBank]              # the last class in the cell that is marked "# your turn"
    failing = '^Not yet'            # a pattern for the output of the next code cell, with the starter code
    passing = '^Solved'             # the same, with the chapter's answer
    typo = { "sender" = "sendr" }   # an edit of the chapter's answer that raises an error in a handler
    simulated = true                # optional: use Simulation for Cluster, so that the machine's speed is irrelevant
    needs = ["database servers"]    # optional: the requirements of an exercise that uses real servers instead of nodes

    [exercises.MyBank.wrong]        # answers that the check must reject; `right` lists others that it must accept
    "forgets the reply" = { "self.send(client, reply)" = "pass" }   # edits of the chapter's answer
    "does nothing" = '''            # or a whole answer, in the same form as the chapter's
        def pay(self, request, client): pass
    '''
    "replies" = { like = "does nothing", "pass" = "self.send(client, reply)" }   # or edits of another answer

    [refutations."a proposer adopts the lowest ballot"]
    cell = "explore(paxos"          # text that identifies the code cell with the search
    edits = { "max(" = "min(" }     # edits of that cell or earlier ones; each text must occur exactly once in them
    output = 'broken'               # a pattern for the cell's output after these edits
"""

import ast
import contextlib
import io
import linecache
import re
import tomllib
import types
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from converted_sources import converted
from exercise_answers import MARKER, solved
from paths import ROOT
from requirements import require

COURSE = ROOT / "course"
MIN_WRONG_ANSWERS = 3
APPROVAL = r"\bSolved\b|^Exploration\(holds"
DIAGNOSIS = r"^ *-?\d+, line \d+|\^ has this mistake"  # A note quotes the line of a mistake, and a card marks it.
CHAPTERS = {
    path.stem: tomllib.loads(path.read_text(encoding="utf-8"))
    for path in sorted(Path(__file__).with_name("exercises").glob("*.toml"))
}
EXPECTED = {name: cases for chapter in CHAPTERS.values() for name, cases in chapter["exercises"].items()}
WITH_CARD = [name for name in EXPECTED if name != "CarefulClient"]  # That class is a client of real servers.
# These need a real failover or a long run. CI has similar answers, and recorded failovers for the first.
SLOW_TO_REJECT = re.compile(r"^CarefulClient|always repeats B2|only the followers repeat|has its leader in South")
REFUTATIONS = [(number, rule) for number, chapter in CHAPTERS.items() for rule in chapter.get("refutations", ())]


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


class CellRunner:
    """A minimal kernel that runs a cell, and runs earlier cells on demand to define the names that it uses."""

    def __init__(self, before: list[str], simulated: bool) -> None:
        self.before, self.simulated = before, simulated
        self.module = types.ModuleType("__main__")
        self.module.__dict__["quiz"] = None
        self.module.__dict__["display"] = lambda value: print(repr(value))

    def run(self, code: str) -> str:
        """Run a cell, and return what it prints followed by the value of its last expression."""
        code = re.sub(r"\bCluster\b", "Simulation", code) if self.simulated else code
        file = f"/cells/{hash(code)}"
        linecache.cache[file] = (len(code), None, code.splitlines(keepends=True), file)
        tree = ast.parse(code)
        last = tree.body.pop() if isinstance(tree.body[-1], ast.Expr) else None
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            self._execute(tree, file)
            value = self._execute(last, file) if last is not None else None
        return printed.getvalue() + ("" if value is None else repr(value))

    def _execute(self, tree: Any, file: str) -> Any:
        while True:
            try:
                if isinstance(tree, ast.Expr):
                    return eval(compile(ast.Expression(tree.value), file, "eval"), self.module.__dict__)
                return exec(compile(tree, file, "exec"), self.module.__dict__)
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


def code_of(cells: list[Any]) -> list[str]:
    return [cell.source for cell in cells if cell.cell_type == "code"]


def edited(sources: list[str], edits: dict[str, str]) -> list[str]:
    for old, new in edits.items():
        assert sum(source.count(old) for source in sources) == 1, f"{old!r} must occur exactly once"
        sources = [source.replace(old, new) for source in sources]
    return sources


def code_of_answer(name: str, answer: str | dict[str, str], original: str) -> str:
    if isinstance(answer, str):
        return answer
    edits = dict(answer)
    if other := edits.pop("like", None):
        original = code_of_answer(name, (EXPECTED[name]["wrong"] | EXPECTED[name]["right"])[other], original)
    return edited([original], edits)[0]


def check_output(name: str, answer: str | dict[str, str] | None) -> str:
    """Run an exercise's check with an answer, with edits of the chapter's answer, or with the starter code."""
    require(*EXPECTED[name].get("needs", ()))
    ((cells, index),) = [(cells, index) for other, cells, index in exercises() if other == name]
    skeleton, after = cells[index].source, cells[index + 1 :]
    text = next(cell.source for cell in after if cell.cell_type == "markdown" and "```python" in cell.source)
    original = re.search(r"```python\n(.*?)```", text, re.S)[1]
    runner = CellRunner(code_of(cells[:index]), simulated=EXPECTED[name].get("simulated", False))
    runner.run(skeleton if answer is None else solved(skeleton, code_of_answer(name, answer, original)))
    return runner.run(code_of(after)[0])


def answers(kind: str) -> list[tuple[str, str]]:
    return [(name, description) for name, cases in EXPECTED.items() for description in cases.get(kind, ())]


@pytest.fixture(autouse=True)
def in_course_folder(monkeypatch):
    monkeypatch.chdir(COURSE)


def test_every_exercise_has_expected_outputs_and_wrong_answers():
    assert sorted(name for name, _, _ in exercises()) == sorted(EXPECTED)
    assert [name for name, cases in EXPECTED.items() if len(cases.get("wrong", ())) < MIN_WRONG_ANSWERS] == []


def test_every_exercise_with_nodes_has_a_card():
    checks = {name: code_of(cells[index + 1 :])[0] for name, cells, index in exercises()}
    assert [name for name in WITH_CARD if not re.search(rf"^check_exercise\({name}, ", checks[name], re.M)] == []


def test_no_answer_or_check_can_be_deleted():
    for name, cells, index in exercises():
        answer, check, *_ = (cell for cell in cells[index:] if cell.cell_type == "code")
        assert answer.metadata.get("deletable") is check.metadata.get("deletable") is False, name


def test_a_card_names_a_beginners_mistake():
    output = check_output("Responder", {"self.send(sender, Pong())": "return Pong()"})
    assert "answer returns its Pong, but a return value is not sent." in output
    assert re.search(r"return Pong\(\)\n +\^ has this mistake", output)


def test_the_card_names_a_replicas_missing_call_of_its_inherited_start():
    assert "super().start()" in check_output("OrderedReplica", {"super().start()": "pass"})


@pytest.mark.slow
@pytest.mark.parametrize("name", WITH_CARD)
def test_a_typo_gets_a_card_with_the_run_and_the_line(name):
    output = check_output(name, EXPECTED[name]["typo"])
    for pattern in ("^Not yet$", "^Run ", r"\^ raised the error"):
        assert re.search(pattern, output, re.M), output


@pytest.mark.extended
@pytest.mark.cluster
@pytest.mark.parametrize("name", EXPECTED)
def test_the_answer_passes_the_check_and_the_skeleton_does_not(name):
    for answer, expected in ((None, "failing"), ({}, "passing")):
        output = check_output(name, answer)
        assert re.search(EXPECTED[name][expected], output, re.M), output
        assert not re.search(DIAGNOSIS, output, re.M), output


# These answers differ from the chapter's in their messages, timing or storage. Most others only rephrase it.
@pytest.mark.in_ci("MyShop", "Bank-", "OrderedReplica", "ConvergingBoard", "CarefulSeller", "on disk", "other replicas")
@pytest.mark.sample(4)
@pytest.mark.extended
@pytest.mark.cluster
@pytest.mark.parametrize(("name", "description"), answers("right"))
def test_another_right_answer_is_accepted(name, description):
    output = check_output(name, EXPECTED[name]["right"][description])
    assert re.search(APPROVAL, output, re.M), output


@pytest.mark.in_ci(
    *(f"{name}-{text}" for name, text in answers("wrong") if not SLOW_TO_REJECT.search(f"{name}-{text}"))
)
@pytest.mark.sample(4)
@pytest.mark.extended
@pytest.mark.cluster
@pytest.mark.parametrize(("name", "description"), answers("wrong"))
def test_a_wrong_answer_is_rejected(name, description):
    output = check_output(name, EXPECTED[name]["wrong"][description])
    assert output.strip()
    assert not re.search(APPROVAL, output, re.M), output


@pytest.mark.extended
@pytest.mark.cluster
@pytest.mark.parametrize(("chapter", "rule"), REFUTATIONS)
def test_a_search_refutes_the_wrong_rule(chapter, rule):
    case = CHAPTERS[chapter]["refutations"][rule]
    (source,) = COURSE.glob(f"source/{chapter}-*.md")
    code = code_of(converted(source).cells)
    (index,) = [index for index, cell in enumerate(code) if case["cell"] in cell]
    *before, search = edited(code[: index + 1], case["edits"])
    output = CellRunner(before, simulated=False).run(search)
    assert re.search(case["output"], output, re.M), output
