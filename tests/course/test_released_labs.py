"""A released lab runs from top to bottom, points to the first unsolved task, and reveals no solutions."""

import json
import re
from collections.abc import Callable
from functools import cache
from pathlib import Path

import nbformat
import pytest
from nbclient import NotebookClient
from nbformat import NotebookNode
from paths import ROOT

from ds101.notebooks import sources

LABS = [source for source in sources(ROOT) if source.is_lab]
WITH_TASKS = [lab.short for lab in LABS if lab.short != "lab00"]  # lab00 is released with its solution.
ANSWERS = re.compile(r"BEGIN SOLUTION|END SOLUTION|HIDDEN TESTS")


def released(lab: str) -> NotebookNode:
    (path,) = (ROOT / "labs").glob(f"{lab}-*/{lab}-*.ipynb")
    return nbformat.read(path, as_version=4)


def text_of(cell: NotebookNode) -> str:
    """Return a cell's outputs as plain text."""
    parts = []
    for output in cell.get("outputs", []):
        parts += [output.get("text", ""), output.get("data", {}).get("text/plain", ""), *output.get("traceback", [])]
    return "\n".join(parts)


def run(notebook: NotebookNode, folder: Path) -> NotebookNode:
    NotebookClient(
        notebook, timeout=300, kernel_name="python3", resources={"metadata": {"path": str(folder)}}
    ).execute()
    return notebook


@pytest.fixture(scope="module")
def untouched(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], NotebookNode]:
    """Return a function that runs an unmodified released lab, and caches the result for all tests."""
    return cache(lambda lab: run(released(lab), tmp_path_factory.mktemp(lab)))


@pytest.mark.notebook
@pytest.mark.parametrize("lab", [lab.short for lab in LABS])
def test_a_released_lab_runs_from_top_to_bottom_in_a_fresh_kernel(
    lab: str, untouched: Callable[[str], NotebookNode]
) -> None:
    outputs = [output for cell in untouched(lab).cells for output in cell.get("outputs", [])]
    assert outputs
    assert not [output for output in outputs if output.get("name") == "stderr"]


def checks_of(notebook: NotebookNode) -> list[NotebookNode]:
    """Return the autograded cells, in task order."""
    return [cell for cell in notebook.cells if is_autograded(cell)]


def is_autograded(cell: NotebookNode) -> bool:
    settings = cell.metadata.get("nbgrader", {})
    return cell.cell_type == "code" and bool(settings.get("grade")) and not settings.get("solution")


def filled(lab: str, tasks: int) -> NotebookNode:
    """Return a released lab in which the first `tasks` tasks are filled in with the reference solution."""
    notebook = released(lab)
    source = nbformat.read(next(candidate.notebook for candidate in LABS if candidate.short == lab), as_version=4)
    solved = {cell.metadata["nbgrader"]["grade_id"]: cell.source for cell in source.cells if is_task(cell)}
    for cell in [cell for cell in notebook.cells if is_task(cell)][:tasks]:
        cell.source = solved[cell.metadata["nbgrader"]["grade_id"]]
    return notebook


def is_task(cell: NotebookNode) -> bool:
    return cell.cell_type == "code" and bool(cell.metadata.get("nbgrader", {}).get("solution"))


@pytest.mark.notebook
@pytest.mark.parametrize("lab", WITH_TASKS)
def test_every_check_in_an_unmodified_lab_names_the_next_task(
    lab: str, untouched: Callable[[str], NotebookNode]
) -> None:
    for cell in checks_of(untouched(lab)):
        text = text_of(cell)
        assert "Next: write " in text, text
        assert "Its docstring describes what to implement" in text
        assert text.rstrip().endswith("\n0")
        assert "Traceback" not in text


@pytest.mark.notebook
@pytest.mark.parametrize("lab", WITH_TASKS)
@pytest.mark.timeout(600)
def test_each_check_passes_once_its_task_is_filled_in(
    lab: str, tmp_path: Path, count: Callable[[int, int], int]
) -> None:
    task_count = len(checks_of(released(lab)))
    for tasks in range(count(task_count, 1), task_count + 1):
        checks = checks_of(run(filled(lab, tasks), tmp_path))
        for number, cell in enumerate(checks, start=1):
            points = cell.metadata.nbgrader.points if number <= tasks else 0
            assert text_of(cell).rstrip().endswith(f"\n{points}"), text_of(cell)


@pytest.mark.notebook
def test_an_experiment_in_an_unmodified_lab_names_the_missing_part_in_one_line(
    untouched: Callable[[str], NotebookNode],
) -> None:
    (experiment,) = [cell for cell in untouched("lab01").cells if cell.source.startswith("SLICE")]
    # The message names `exchange` or `serve`, depending on which one is reported first.
    assert "NotYet: Next: write " in text_of(experiment)
    assert len(text_of(experiment).strip().splitlines()) == 1


@pytest.mark.parametrize("lab", [lab.short for lab in LABS])
def test_a_released_lab_contains_no_solutions_or_outputs(lab: str) -> None:
    notebook = released(lab)
    everything = json.dumps(notebook)
    assert not ANSWERS.search(everything)
    assert all(not cell.get("outputs") for cell in notebook.cells)
    source = nbformat.read(next(candidate.notebook for candidate in LABS if candidate.short == lab), as_version=4)
    for cell in source.cells:
        settings = cell.metadata.get("nbgrader", {})
        if settings.get("solution") and cell.cell_type == "markdown":
            assert json.dumps(cell.source)[1:40] not in everything


@pytest.mark.parametrize("lab", WITH_TASKS)
def test_a_lab_links_to_the_rules_for_attributes(lab: str) -> None:
    link = "[the rules for attributes](../lab00-break-it/lab00-break-it.ipynb)"
    assert any(link in cell.source for cell in released(lab).cells)
    assert any("## The rules for attributes" in cell.source for cell in released("lab00").cells)


@pytest.mark.parametrize("lab", [lab.short for lab in LABS])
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


@pytest.mark.parametrize("lab", [lab.short for lab in LABS])
def test_code_cells_of_a_lab_are_short(lab: str) -> None:
    for cell in released(lab).cells:
        if cell.cell_type == "code":
            lines = [line for line in cell.source.splitlines() if line.strip() and "raise NotYet" not in line]
            assert len(lines) <= 20 + cell.source.count('"""'), cell.source
