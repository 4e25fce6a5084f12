"""A released lab has the standard structure and reveals no solutions. The tests in `runs/` execute the labs."""

import ast
import json
import re
from functools import cache
from itertools import takewhile

import lab_notebooks
import pytest
from lab_notebooks import LABS, WITH_TASKS, has_role, solution

ANSWERS = re.compile(r"BEGIN SOLUTION|END SOLUTION|HIDDEN TESTS")
WRAPPED_SUMMARY = re.compile(r'^( +"""[^"\n]+)\n +', re.MULTILINE)
FOLD = re.compile(r"<details>\s*<summary>(.*?)</summary>.*?</details>", re.DOTALL)
SUGGESTION = re.compile(r"^(?:\*\*)?(\d+)\.[ *]", re.MULTILINE)
MAX_WORDS_BEFORE_ANSWER = 1500
MAX_WORDS_OF_RULES = 180  # A student should remember a task's rules after one reading.
MAX_COLUMNS = 79  # The editor beside the workbench's panel wraps at about 82.

released = cache(lab_notebooks.released)


@pytest.mark.parametrize("lab", LABS)
def test_a_released_lab_contains_no_solutions_and_no_output_but_its_opening_picture(lab: str) -> None:
    notebook = released(lab)
    everything = json.dumps(notebook)
    assert not ANSWERS.search(everything)
    opening, *others = (cell for cell in notebook.cells if cell.cell_type == "code")
    assert all(not cell.outputs for cell in others)
    (picture,) = opening.outputs
    assert re.fullmatch(r"(<img [^<>]+>\s*)+", picture.data["text/html"])
    assert opening.execution_count == 0  # nbval rejects None, and any other number would count as progress.
    for cell in solution(lab).cells:
        settings = cell.metadata.get("nbgrader", {})
        if settings.get("solution") and cell.cell_type == "markdown":
            assert json.dumps(cell.source)[1:40] not in everything


@pytest.mark.parametrize("lab", LABS)
def test_a_lab_and_its_solution_differ_only_in_the_tasks_and_the_checks(lab: str) -> None:
    """This is why running a filled-in lab also tests the code of its solution notebook."""
    for cell, solved in zip(released(lab).cells, solution(lab).cells, strict=True):
        if cell.cell_type == "code" and not (has_role(cell, "solution") or has_role(cell, "grade")):
            assert cell.source == solved.source


@pytest.mark.parametrize("lab", LABS)
def test_all_suggestions_for_a_panel_come_directly_below_it_and_their_explanations_are_folded(lab: str) -> None:
    cells = released(lab).cells
    for index, cell in enumerate(cells):
        if cell.cell_type != "code" or not re.search(r"^operate\(", cell.source, re.MULTILINE):
            continue
        above, below = cells[index - 1].source, cells[index + 1].source
        assert not SUGGESTION.search(above)
        assert SUGGESTION.match(below)
        numbers = [int(number) for number in SUGGESTION.findall(FOLD.sub("", below))]
        assert numbers == list(range(1, len(numbers) + 1))
        assert sum(title.startswith("Explanation") for title in FOLD.findall(below)) == len(numbers)


def test_the_first_lab_says_how_to_write_an_answer() -> None:
    (reflection,) = (cell.source for cell in released("lab00").cells if "## Reflection" in cell.source)
    assert re.search(r"double-click.*type.*Shift\+Enter", reflection, re.DOTALL)


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_a_lab_links_to_the_rules_for_attributes(lab: str) -> None:
    link = "[the rules for attributes](../lab00-break-it/lab00-break-it.ipynb)"
    assert any(link in cell.source for cell in released(lab).cells)
    assert any("## The rules for attributes" in cell.source for cell in released("lab00").cells)


@pytest.mark.parametrize("lab", LABS)
def test_a_lab_has_the_standard_structure(lab: str) -> None:
    notebook = released(lab)
    prose = [cell.source for cell in notebook.cells if cell.cell_type == "markdown"]
    text = "\n".join(prose)
    story = next(cell for cell in prose if "## The story" in cell).split("## The story")[1].split("\n#")[0]
    assert len(story.split()) < 200
    for heading in ("# lab", "## The story", "## Experiment", "## Reflection", "## Summary", "## Sources"):
        assert heading in text
    assert "System model" in text
    tasks = re.findall(r"^## Task \d", text, re.MULTILINE)
    assert len(tasks) <= 4
    assert text.count("<summary>Hint") == 3 * len(tasks)


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_the_text_before_the_first_answer_is_short_and_states_the_system_model(lab: str) -> None:
    cells = takewhile(lambda cell: not has_role(cell, "solution"), released(lab).cells)
    text = "\n".join(cell.source for cell in cells if cell.cell_type == "markdown")
    visible = FOLD.sub(r"\1", text)
    assert "System model" in visible
    words = [word for word in visible.split() if re.search(r"\w", word)]  # A table's borders are not words.
    assert len(words) <= MAX_WORDS_BEFORE_ANSWER


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_the_exact_rules_of_each_task_are_short(lab: str) -> None:
    text = "\n".join(cell.source for cell in released(lab).cells if cell.cell_type == "markdown")
    rules = [fold[0] for fold in FOLD.finditer(text) if fold[1] == "Exact rules"]
    assert rules
    assert max(len(fold.split()) for fold in rules) <= MAX_WORDS_OF_RULES


@pytest.mark.parametrize("lab", LABS)
def test_code_cells_of_a_lab_are_short(lab: str) -> None:
    for cell in released(lab).cells:
        if cell.cell_type == "code":
            source = WRAPPED_SUMMARY.sub(r"\1 ", cell.source)  # A docstring's summary counts as one line.
            lines = [line for line in source.splitlines() if line.strip() and "raise NotYet" not in line]
            assert len(lines) <= 20 + cell.source.count('"""'), cell.source


@pytest.mark.parametrize("lab", LABS)
def test_the_code_that_students_edit_fits_beside_the_panel(lab: str) -> None:
    """Ruff keeps a wrapped docstring, and a wrapped call that ends with a comma."""
    for cell in released(lab).cells:
        if cell.cell_type != "code" or has_role(cell, "locked"):
            continue
        if not all(isinstance(statement, ast.Import | ast.ImportFrom) for statement in ast.parse(cell.source).body):
            assert [line for line in cell.source.splitlines() if len(line) > MAX_COLUMNS] == []


@pytest.mark.parametrize("lab", LABS)
def test_a_handler_is_annotated_with_the_types_that_it_handles(lab: str) -> None:
    source = lab_notebooks.SOURCES[lab].text.read_text(encoding="utf-8")
    for types, parameter in re.findall(r"@on\((.+?)\).*\n[# ]+def \w+\(self, ([^,)]+)", source):
        assert parameter == "_" or parameter.endswith(": " + types.replace(", ", " | "))
