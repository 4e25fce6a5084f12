"""The ladders of the course's labs: correct solutions pass every step, and stubs pass none."""

import re
from itertools import pairwise

import pytest
from lab_notebooks import WITH_TASKS, released, solution, tasks_of
from paths import SAMPLES
from solution_files import parts_in

from autograder.mutants import REFERENCE, correct_solutions, designs, parts_of, reference
from ds101 import Node, on
from ds101.labs import lab02, lab04, lab13
from ds101.labs.ladders.climb import climb
from ds101.labs.specification import find_lab
from ds101.reports.text_layout import ladder_text

MAX_OPENING_WORDS = 1000  # This includes the task's own explanation, worked example and API.
# The steps of lab01 run the solution in other processes.
LABS = [pytest.param(lab, marks=pytest.mark.subprocess if lab == "lab01" else ()) for lab in WITH_TASKS]


def climbs_of(name, parts):
    lab = find_lab(name)
    parts = lab.parts_among(parts)
    return [climb(lab, ladder, parts) for ladder in lab.ladders if ladder.part in parts]


def assert_complete(name, parts, label):
    unfinished = [each for each in climbs_of(name, parts) if not each.is_complete]
    assert not unfinished, "\n".join([label, ladder_text(find_lab(name), unfinished)])


@pytest.mark.parametrize("name", WITH_TASKS)
def test_every_task_opens_briefly_and_lists_the_steps_of_its_ladder(name):
    lab = find_lab(name)
    text = "\n".join(cell.source for cell in released(name).cells if cell.cell_type == "markdown")
    descriptions = [section for section in text.split("\n## ") if re.match(r"Task \d", section)]
    assert [lab.task_number(ladder.part) for ladder in lab.ladders] == list(range(1, len(descriptions) + 1))
    assert lab.task_number(lab.parts[-1]) == len(descriptions)
    for description, ladder in zip(descriptions, lab.ladders, strict=True):
        assert len(ladder.steps) >= (5 if name == "lab14" else 2)
        opening, steps, _ = description.partition(f"1. **{ladder.steps[0].title}.**")
        assert steps
        assert len(opening.split()) <= MAX_OPENING_WORDS


@pytest.mark.in_make_test("lab06")
@pytest.mark.slow
@pytest.mark.parametrize("name", LABS)
def test_the_reference_solution_passes_every_step(name):
    assert_complete(name, reference(name), REFERENCE)


# The tasks of these labs are clients and servers, functions and clocks, replicas, and nodes among test peers.
@pytest.mark.in_ci("lab02", "lab05", "lab09", "lab12")
@pytest.mark.slow
@pytest.mark.parametrize("name", LABS)
def test_every_alternative_design_passes_every_step(name):
    for label, source in designs(name).items():
        if label != REFERENCE:
            assert_complete(name, parts_of(name, source, label), label)


@pytest.mark.soak
@pytest.mark.parametrize("name", WITH_TASKS)
def test_every_other_correct_solution_passes_every_step(name):
    for label, source in correct_solutions(name).items():
        assert_complete(name, parts_of(name, source, label), label)
    for path in SAMPLES.glob(f"correct/{name}_*.py"):
        assert_complete(name, parts_in(path, name), path.name)


# The stubs of these labs are functions, plain classes, nodes, and subclasses of earlier tasks.
@pytest.mark.in_ci("lab01", "lab02", "lab05", "lab09", "lab12")
@pytest.mark.slow
@pytest.mark.parametrize("name", LABS)
def test_an_untouched_task_passes_no_step_even_if_the_earlier_ones_are_solved(name):
    lab = find_lab(name)
    notebook = released(name)
    stubs, solved = tasks_of(notebook), tasks_of(solution(name))
    last = notebook.cells.index(stubs[-1])
    code = [cell for cell in notebook.cells[: last + 1] if cell.cell_type == "code"]
    for ladder, stub, answer in zip(lab.ladders, stubs, solved, strict=True):
        parts = parts_of(name, "\n".join(cell.source for cell in code if "check(" not in cell.source), "stubs")
        untouched = climb(lab, ladder, lab.parts_among(parts))
        assert untouched.working == 0, ladder_text(lab, [untouched])
        assert untouched.results[0].to_do, ladder_text(lab, [untouched])
        stub.source = answer.source


@pytest.mark.parametrize(
    ("name", "part", "request_type", "refusal"),
    [
        ("lab04", "Balancer", lab04.Request, lab04.Failed()),
        ("lab04", "Sticky", lab04.Request, lab04.Failed()),
        ("lab13", "Store", lab13.Request, lab13.NotLeader()),
    ],
)
def test_a_step_shows_that_its_request_was_refused(name, part, request_type, refusal):
    class Refuser(Node):
        @on(request_type)
        def refuse(self, request, client):
            self.send(client, refusal)

    ladder = next(ladder for ladder in find_lab(name).ladders if ladder.part == part)
    results = (step.run({part: Refuser}) for step in ladder.steps)
    assert any(repr(refusal) in line for result in results for line in result.steps)


@pytest.mark.in_make_test("lab02")
@pytest.mark.parametrize("name", ["lab02", "lab12"])
def test_each_stage_of_a_growing_solution_passes_more_steps(name):
    stages = [climbs_of(name, parts_in(path, name)) for path in sorted(SAMPLES.glob(f"ladder/{name}_*.py"))]
    counts = [sum(each.working for each in climbs) for climbs in stages]
    assert counts[0] == 1
    assert all(before < after for before, after in pairwise(counts)), counts
    assert all(each.is_complete for each in stages[-1])


def test_the_warm_up_of_lab02_begins_at_no_step_and_its_answer_passes_all(capsys):
    cells = released("lab02").cells
    first = next(index for index, cell in enumerate(cells) if "class WarmUpClient" in cell.source)
    client, server, check, answer = (cell.source for cell in cells[first : first + 4])
    namespace = {"__name__": __name__}
    exec(f"{client}\n{server}\n{check}", namespace)
    assert namespace["check_warm_up"] is lab02.check_warm_up
    assert capsys.readouterr().out.startswith("Warm-up  [1] 2 3 4\nStep 1: ")
    exec(f"{re.search('```python(.*)```', answer, re.DOTALL)[1]}\n{check}", namespace)
    assert capsys.readouterr().out.startswith("Warm-up  ✓ ✓ ✓ ✓\nComplete\n✓ Every step works.\n")


@pytest.mark.slow
def test_a_server_that_stops_polling_fails_the_step_about_polling():
    poll = "self.send(CONTROLLER, GetConfiguration())"
    source = designs("lab08")[REFERENCE].replace(poll, f"self.latest or {poll}")
    lab = find_lab("lab08")
    result = climb(lab, lab.ladders[1], lab.parts_among(parts_of("lab08", source, "polling stops")))
    assert "Never stop polling" in result.ladder.steps[result.next_index].description
