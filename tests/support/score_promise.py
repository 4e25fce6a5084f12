"""The records that keep honest scores from falling within an edition of the checks.

`make versions` runs this file. It rewrites an edition's record until that edition is released. Afterward, it records
only higher scores and fewer rules, so that no release can be stricter than the one before it.

`docs/compatibility.md` states the promise, and `tests/project/test_score_promise.py` enforces it.
"""

from __future__ import annotations

import json
import lzma
import sys
from collections.abc import Iterator, Sequence
from functools import partial
from hashlib import sha256
from itertools import islice
from random import Random
from typing import Any

import nbformat
from lab_digests import ROOT, digest, grading_sizes, is_release, plain, write_json

from autograder.grading.assignments.questions import questions_of
from autograder.mutants import designs, mutants_of, parts_of
from autograder.mutants.agreement import is_simulated
from autograder.mutants.counterexamples import load_cases, property_of_line
from autograder.mutants.operators import changed_source
from autograder.mutants.rules import rules_of
from autograder.mutants.runner import results_of, worker_pool
from autograder.mutants.score import IN_MEMORY, seeded_sample
from ds101 import __version__
from ds101.labs.checking.api import with_step_credit
from ds101.labs.checks_version import VERSIONS
from ds101.labs.editions import EDITIONS, STEPS_COUNT_SINCE, includes
from ds101.labs.ladders.ladder import Ladder
from ds101.labs.replays.line import ReplayLine
from ds101.labs.reports.report import Report
from ds101.labs.solution_rules.any_design import accepting_any_design
from ds101.labs.specification import Effort, Lab, Parts, find_lab
from ds101.labs.stages.base import stages_of
from ds101.labs.stages.harness_nodes import nodes_for

RECORDS = ROOT / "tests/project/editions"
# The solutions are stored too. Otherwise, a stricter check would go unnoticed if they were adapted to it.
SOURCES = "{}-sources.json.xz"
OPPONENT = "alternative 1"  # The design that the adversaries attack.
CANDIDATES = 3  # The number of listed mutants per task among which to look for one that earns some of its points.
# Generated mutants that get full points, each with its task and design. Stricter checks would catch these first.
SURVIVORS = {
    "lab07": (
        "Worker",
        "alternative 2",
        "Worker.work: `Task(type('none')(), task.number)` for `Task('none', task.number)`",
    ),
    "lab09": (
        "Replica",
        "reference",
        "Replica.serve: `self.view.primary == self.id` for "
        "`self.view.primary == self.id and (request, sender) not in self.queue`",
    ),
    "lab13": (
        "Leader",
        "alternative 1",
        "RaftNode.campaign: `self.broadcast(RequestVote(self.term, self.end, self.term_of(self.end)))` "
        "to one node fewer",
    ),
}
ADVICE = "A released edition must not get stricter. Undo the change, or move it to a new edition with `since`."

Checks = dict[str, Any]  # what the record holds about one lab
Sources = dict[str, str]  # the source of each of a lab's solutions, by name


def read_record(edition: str) -> dict[str, Any]:
    """Return an edition's record, which is empty before it is first written."""
    path = RECORDS / f"{edition}.json"
    return json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}


def is_final(record: dict[str, Any]) -> bool:
    """Return whether a release has written a record."""
    return bool(record) and is_release(record["release"])


def stored_sources(edition: str) -> dict[str, Sources]:
    """Return the solutions of each lab as they were when the record was written."""
    sources: dict[str, Sources] = json.loads(lzma.decompress((RECORDS / SOURCES.format(edition)).read_bytes()))
    return sources


def checks_of(lab: str, sources: Sources, edition: str) -> Checks:
    """Describe the trials, rules, points and graded steps of a lab in an edition."""
    specification = find_lab(lab)
    opponent = specification.parts_among(parts_of(lab, sources[OPPONENT], OPPONENT))
    checks = {
        "trials": digest(specification, grading_sizes(lab), edition),
        "scripts": _digest_of_scripts(specification, opponent, edition),
        "seeds": _seeds_for_grading(lab),
        "rules": _number_of_rules(lab, edition),  # The name of a rule may change when its code is refactored.
        "points": {prop.title: prop.points for prop in specification.properties},
    }
    if includes(edition, since=STEPS_COUNT_SINCE):
        checks["steps"] = {each.part: _digest_of_steps(each, opponent, edition) for each in specification.ladders}
    return checks


def _seeds_for_grading(lab: str) -> dict[str, int]:
    """Return the seed of each graded cell for a fixed secret. It depends on the names of the lab and the cell."""
    (path,) = ROOT.glob(f"solutions/{lab}-*/{lab}-*.ipynb")
    cells = nbformat.read(path, as_version=4).cells
    return {question.grade_id: question.seed for question in questions_of(cells, path.stem, b"secret")}


def _number_of_rules(lab: str, edition: str) -> int:
    """Count a lab's rules, except those whose stored counterexamples all need a stage of a later edition."""
    included: set[str] = set()
    later: set[str] = set()
    for case in load_cases(lab):
        prop = property_of_line(lab, case.replay)
        since = {stage.name: stage.since for stage in stages_of(prop)}
        is_included = not since or includes(edition, since=since[ReplayLine.parse(prop, case.replay).stage])
        (included if is_included else later).update(case.rules)
    return len(rules_of(lab).names) - len(later - included)


def _digest_of_scripts(lab: Lab, parts: Parts, edition: str) -> str:
    """Return a digest of the steps that adversaries choose during a run, which a digest of the trials cannot see."""
    stages = {stage.name: stage for prop in lab.properties for stage in stages_of(prop)}
    scripts = []
    for stage in stages.values():
        if stage.kind != "simulation" or not stage.runs_in(edition):
            continue
        for trial in islice(stage.trials(Random(1), 1), 2):
            if trial.script is not None:
                with accepting_any_design():
                    stage.run(nodes_for(stage, parts), trial)
                scripts.append(trial.script.as_json())
    return _hashed(scripts) if scripts else ""


def _digest_of_steps(ladder: Ladder, parts: Parts, edition: str) -> str:
    """Return a digest of the number of graded steps, and of the kinds of event in the last simulation of each."""
    steps = [step for step in ladder.steps if includes(edition, since=step.since)]
    traces = [step.attempt(parts, edition)[1].trace if ladder.nodes else None for step in steps]
    # The order and the number of the events can depend on the order of a set, which varies with the hash seed.
    return _hashed([{(event.kind, event.type) for event in trace or ()} for trace in traces])


def _hashed(value: object) -> str:
    return sha256(json.dumps(plain(value)).encode()).hexdigest()[:16]


def differences(promised: Checks, current: Checks) -> Iterator[str]:
    """Describe each change to a lab's checks that could lower a score."""
    if any(promised[key] != current[key] for key in ("trials", "scripts", "seeds")):
        yield "The trials have changed."
    if promised["points"] != current["points"]:
        yield "The properties or their points have changed."
    if promised["rules"] < current["rules"]:
        yield "A rule has been added."
    if promised.get("steps") != current.get("steps"):
        yield "The graded steps have changed."


def score_of(lab: str, task: str, source: str, edition: str) -> float:
    """Return the points that a solution earns in one task, in the runs that a seed can repeat."""
    specification, parts = find_lab(lab), parts_of(lab, source, "solution")
    asked = specification.properties_of_task(task)
    effort = Effort(worlds=IN_MEMORY if is_simulated(lab) else frozenset(), edition=edition)
    findings = {prop.title: result for prop, result in results_of(lab, parts, asked, effort)}
    report = Report(specification, tuple(asked), findings, parts=specification.parts_among(parts), edition=edition)
    return with_step_credit(report).points


def new_record(lab: str, edition: str) -> tuple[Checks, Sources]:
    """Describe a lab's checks, and score one listed mutant per task and the lab's survivor."""
    specification = find_lab(lab)
    scores, sources = {}, {OPPONENT: designs(lab)[OPPONENT]}
    for task in specification.parts:
        titles = {prop.title for prop in specification.properties_of_task(task)}
        mutants = [mutant for mutant in mutants_of(lab) if mutant.breaks and mutant.breaks < titles]
        for mutant in seeded_sample(mutants, CANDIDATES, seed=f"{lab} {task}"):
            if points := score_of(lab, task, mutant.source(), edition):  # A score of zero cannot fall.
                scores[mutant.name] = {"task": task, "points": points}
                sources[mutant.name] = mutant.source()
                break
    if lab in SURVIVORS:
        task, design, change = SURVIVORS[lab]
        sources[change] = changed_source(lab, design, change)
        scores[change] = {"task": task, "points": score_of(lab, task, sources[change], edition)}
    return checks_of(lab, sources, edition) | {"scores": scores}, sources


def current_scores(lab: str, promised: Checks, edition: str) -> dict[str, Any]:
    """Score the stored solutions of a lab again."""
    sources = stored_sources(edition)[lab]
    return {
        name: score | {"points": score_of(lab, score["task"], sources[name], edition)}
        for name, score in promised["scores"].items()
    }


def fallen_scores(promised: Checks, scores: dict[str, Any]) -> Iterator[str]:
    """Describe each score that is lower than the record."""
    for name, score in promised["scores"].items():
        if scores[name]["points"] < score["points"]:
            yield f"The score of {name!r} has fallen from {score['points']} to {scores[name]['points']}."


def broken_promises(edition: str) -> Iterator[str]:
    """Describe each lab whose trials, rules, points or steps contradict an edition's record."""
    sources = stored_sources(edition)
    for lab, promised in read_record(edition)["labs"].items():
        yield from (f"{lab}: {change}" for change in differences(promised, checks_of(lab, sources[lab], edition)))


def write_new_record(edition: str) -> None:
    """Replace the record of an edition that has not been released, and its solutions."""
    with worker_pool() as pool:
        results = dict(zip(VERSIONS, pool.map(partial(new_record, edition=edition), VERSIONS), strict=True))
    sources = {lab: sources for lab, (_, sources) in results.items()}
    (RECORDS / SOURCES.format(edition)).write_bytes(lzma.compress(json.dumps(sources).encode()))
    labs = {lab: checks for lab, (checks, _) in results.items()}
    write_json(RECORDS / f"{edition}.json", {"release": __version__, "labs": labs})


def update_final_record(edition: str) -> None:
    """Record higher scores and fewer rules, or exit with an error if the checks have become stricter."""
    if problems := list(broken_promises(edition)):
        sys.exit("\n".join([*problems, ADVICE]))
    record = read_record(edition)
    for lab, promised in record["labs"].items():
        scores = current_scores(lab, promised, edition)
        if problems := [f"{lab}: {problem}" for problem in fallen_scores(promised, scores)]:
            sys.exit("\n".join([*problems, ADVICE]))
        promised |= {"scores": scores, "rules": _number_of_rules(lab, edition)}
    write_json(RECORDS / f"{edition}.json", record)


def main(editions: Sequence[str]) -> None:
    """Bring the records of these editions up to date."""
    for edition in editions:
        if is_final(read_record(edition)):
            update_final_record(edition)
        else:
            write_new_record(edition)
        print(f"The record of edition {edition} is up to date.")


if __name__ == "__main__":
    main(sys.argv[1:] or EDITIONS)
