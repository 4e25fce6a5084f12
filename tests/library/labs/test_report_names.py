"""An audit of the labs' reports, which may use only the names in the lab's notebook and in the solution."""

import re
from pathlib import Path

import pytest

from autograder.mutants.counterexamples import load_cases, property_of_line, solution
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import find_lab
from ds101.labs.stages import investigation
from ds101.labs.stages.replay import replay_run
from ds101.model.mode import LAB_MODE

ROOT = Path(__file__).parents[3]
LABS = [f"lab{number:02}" for number in range(2, 15)]
# The classes of a lab, and those of its attributes and methods that cannot be mistaken for English words.
DEFINITION = re.compile(r"^class (\w+)\(|self\.(\w*_\w*)|    def (\w*_\w*)\(", re.MULTILINE)
HEADINGS = {"Logged", "Sent", "Stored"}  # These words of a lead are also names of classes.


def words_in(text):
    return set(re.findall(r"\w+", text))


def lab_names(lab):
    """Return the names that a lab's package and the probes define."""
    files = [*(ROOT / "ds101/labs" / lab).rglob("*.py"), ROOT / "ds101/labs/stages/student_nodes.py"]
    return {"".join(groups) for file in files for groups in DEFINITION.findall(file.read_text(encoding="utf-8"))}


def shortest_cases(lab):
    """Return the stored counterexample with the shortest line for each task, or for two tasks in most labs."""
    by_task = {}
    for case in sorted(load_cases(lab), key=lambda case: len(case.replay)):
        prop = property_of_line(lab, case.replay)
        if (
            "stages" in prop.data
            and prop.shows_run
            and ReplayLine.parse(prop, case.replay).runtime != Runtime.PROCESSES
        ):
            by_task.setdefault(find_lab(lab).last_part_of(prop), case)
    return list(by_task.values())[: None if lab == "lab05" else 2]  # Each task of lab05 has different nodes.


def unknown_names(lab, case):
    """Return the names in a case's report that neither the notebook nor the mutant has."""
    prop, parts = property_of_line(lab, case.replay), solution(lab, case.mutant)
    with LAB_MODE.applied():
        result = replay_run(prop, parts, case.replay)
    explained, debugger, _ = investigation.investigate(prop, parts, result)
    recording = debugger.recording
    assert recording.steps
    values = [repr((step.trigger, [*step.attributes.values(), *step.storage.values()])) for step in recording.steps]
    details = [event.detail for event in (*result.trace, *recording.trace)]
    text = "\n".join((result.headline, *result.steps, *explained.steps, *details, *values, debugger.leads_as_text()))
    events = (*result.trace, *result.trace.whole, *recording.trace)
    shown = (words_in(text) & lab_names(lab)) - HEADINGS
    shown |= {event.type for event in events if re.fullmatch(r"[A-Z]\w+", event.type)} - {"Message"}
    changed = {name for event in events if event.kind == "change" for name in event.body}
    keys = {name.removeprefix("storage['").removesuffix("']") for name in changed if not name.isidentifier()}
    shown |= {name for name in changed | keys if name.isidentifier()}  # Any other key is computed from data.
    shown |= {name for step in recording.steps for name in (*step.attributes, *step.storage) if name.isidentifier()}
    (notebook,) = (ROOT / "solutions").glob(f"{lab}_*.py")
    sources = (line for source in recording.sources.values() for line in source.lines)
    return shown - words_in(notebook.read_text(encoding="utf-8")) - words_in("\n".join(sources))


# These labs wrap a solution in different ways: with clients, with probes, with given servers and with test peers.
@pytest.mark.in_ci("lab02", "lab05", "lab06", "lab09", "lab12")
@pytest.mark.in_make_test("lab02", "lab09")
@pytest.mark.usefixtures("unhurried_analysis")
@pytest.mark.parametrize("lab", LABS)
def test_a_report_has_only_the_names_of_the_notebook_and_the_solution(lab, monkeypatch):
    monkeypatch.setattr(investigation, "similar_runs", lambda _: [])
    monkeypatch.setattr(investigation, "other_runs", lambda *_: [])
    cases = shortest_cases(lab)
    assert cases
    assert {name for case in cases for name in unknown_names(lab, case)} == set()
