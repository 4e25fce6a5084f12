"""The record that keeps honest scores from falling within a series of releases, such as 1.0.x.

`make versions` runs this file. It writes the record until the first release of a series, and refuses to change it
afterward. `docs/compatibility.md` states the promise, and `tests/project/test_score_promise.py` enforces it.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator
from hashlib import sha256
from itertools import islice
from random import Random
from typing import Any

from lab_digests import RECORD, ROOT, plain, write_json
from packaging.version import Version

from autograder.mutants import correct_solutions, mutant_named, mutants_of, parts_of
from autograder.mutants.agreement import is_simulated, results_of
from autograder.mutants.operators import changed_source
from autograder.mutants.rules import rules_of
from autograder.mutants.runner import worker_pool
from autograder.mutants.score import IN_MEMORY, seeded_sample
from ds101 import __version__
from ds101.labs.any_design import accepting_any_design
from ds101.labs.checks_version import VERSIONS
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages.harness_nodes import nodes_for
from ds101.verdict import Verdict

PROMISE = ROOT / "tests/project/score_promise.json"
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
ADVICE = "A patch release must not do that. Undo the change, or keep it for the next minor release."

Checks = dict[str, Any]  # what the record holds about one lab


def checks_of(lab: str) -> Checks:
    """Describe the trials, rules and points of a lab, which are the same throughout a series."""
    digests = json.loads(RECORD.read_text(encoding="utf-8"))  # `test_lab_versions.py` keeps this file current.
    return {
        "trials": digests[lab][str(VERSIONS[lab])],
        "scripts": _digest_of_scripts(lab),
        "rules": len(rules_of(lab).names),  # The name of a rule contains its message, which may be reworded.
        "points": {prop.title: prop.points for prop in find_lab(lab).properties},
    }


def _digest_of_scripts(lab: str) -> str:
    """Return a digest of the steps that adversaries choose during a run, which a digest of the trials cannot see."""
    specification = find_lab(lab)
    parts = specification.parts_among(parts_of(lab, correct_solutions(lab)["alternative 1"], "alternative 1"))
    stages = {stage.name: stage for prop in specification.properties for stage in prop.data.get("stages", ())}
    scripts = []
    for stage in (stage for stage in stages.values() if stage.kind == "simulation"):
        for trial in islice(stage.trials(Random(1), 1), 2):
            if trial.script is not None:
                with accepting_any_design():
                    stage.run(nodes_for(stage, parts), trial)
                scripts.append(trial.script.as_json())
    return sha256(json.dumps(plain(scripts)).encode()).hexdigest()[:16] if scripts else ""


def differences(promised: Checks, current: Checks) -> Iterator[str]:
    """Describe each change to a lab's checks that could lower a score."""
    if (promised["trials"], promised["scripts"]) != (current["trials"], current["scripts"]):
        yield "The trials have changed."
    if promised["points"] != current["points"]:
        yield "The properties or their points have changed."
    if promised["rules"] < current["rules"]:
        yield "A rule has been added."


def score_of(lab: str, task: str, solution: str, change: str = "") -> float:
    """Return the points that a listed mutant or a changed design earns in one task, in runs that a seed repeats."""
    specification = find_lab(lab)
    asked = [prop for prop in specification.properties if specification.last_part_of(prop) == task]
    effort = Effort(worlds=IN_MEMORY) if is_simulated(lab) else Effort()
    source = changed_source(lab, solution, change) if change else mutant_named(lab, solution).source()
    results = results_of(lab, parts_of(lab, source, solution), asked, effort)
    return sum(prop.points for prop, result in results if result.verdict is Verdict.HOLDS)


def sample_of_scores(lab: str) -> list[dict[str, Any]]:
    """Score one listed mutant per task and the lab's survivor. A score of zero is left out, because it cannot fall."""
    specification, sample = find_lab(lab), []
    for task in specification.parts:
        titles = {prop.title for prop in specification.properties if specification.last_part_of(prop) == task}
        mutants = [mutant for mutant in mutants_of(lab) if mutant.breaks and mutant.breaks < titles]
        for mutant in seeded_sample(mutants, CANDIDATES, seed=f"{lab} {task}"):
            if points := score_of(lab, task, mutant.name):
                sample.append({"task": task, "solution": mutant.name, "change": "", "points": points})
                break
    if lab in SURVIVORS:
        task, design, change = SURVIVORS[lab]
        points = score_of(lab, task, design, change)
        sample.append({"task": task, "solution": design, "change": change, "points": points})
    return sample


def first_release_of(version: str) -> str:
    """Return the release that begins a version's series, such as 1.0.0 for 1.0.3."""
    return "{}.{}.0".format(*Version(version).release)


def may_record(recorded: str, version: str) -> bool:
    """Return whether this version of ds101 may replace the record that another version wrote."""
    first_release = Version(first_release_of(version))
    return Version(recorded) < first_release and Version(version) <= first_release


def broken_promises(record: dict[str, Any]) -> Iterator[str]:
    """Describe each lab whose trials, rules or points contradict the record."""
    for lab in sorted(VERSIONS.keys() | record["labs"].keys()):
        if lab not in VERSIONS or lab not in record["labs"]:
            yield f"{lab} has been added or removed."
        else:
            yield from (f"{lab}: {change}" for change in differences(record["labs"][lab], checks_of(lab)))


def main() -> None:
    """Write the record, or exit with an error if the record is final and the checks contradict it."""
    record = json.loads(PROMISE.read_text(encoding="utf-8"))
    if not may_record(record["release"], __version__):
        if problems := list(broken_promises(record)):
            sys.exit("\n".join([*problems, ADVICE]))
        return
    with worker_pool() as pool:
        samples = dict(zip(VERSIONS, pool.map(sample_of_scores, VERSIONS), strict=True))
    labs = {lab: checks_of(lab) | {"scores": samples[lab]} for lab in VERSIONS}
    write_json(PROMISE, {"release": __version__, "labs": labs})
    print(f"Recorded the checks and a sample of scores for {__version__}.")


if __name__ == "__main__":
    main()
