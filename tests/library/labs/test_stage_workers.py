"""A check gives the same results whether or not worker processes run some of its stages."""

from contextlib import closing

import pytest

from autograder.mutants import mutant_named, reference
from ds101.checking.api import reports
from ds101.labs.specification import Effort, find_lab
from ds101.labs.stages import evaluator, stage_workers
from ds101.labs.stages.stage_workers import StageWorkers

pytestmark = pytest.mark.cluster
LAB, TASK = "lab05", "LamportClock"
IN_MEMORY = Effort(worlds=frozenset({"orders", "simulation"}))


@pytest.fixture
def started(monkeypatch):
    """Make a check start its workers at once, and wait until they have finished every other stage."""
    created = []

    class EagerWorkers(StageWorkers):
        def __init__(self, *arguments):
            super().__init__(*arguments)
            created.append(self)
            for thread in self._threads:
                thread.join()
            self.results = {stage: future.result() for stage, future in self._claimed.items()}

    monkeypatch.setattr(evaluator, "WORKER_DELAY", 0)
    monkeypatch.setattr(evaluator, "StageWorkers", EagerWorkers)
    monkeypatch.setattr(stage_workers, "worker_count", lambda: 2)
    return created


def summary(parts, *, parallel):
    *_, (report, _) = reports(LAB, *parts, only=TASK, effort=IN_MEMORY, parallel=parallel)
    findings = {title: (found.verdict, found.headline, found.looked) for title, found in report.findings.items()}
    return findings, report.points, report.first


@pytest.mark.extended
def test_a_correct_solution_gets_the_same_report_from_workers(started):
    parts = reference(LAB)
    assert summary(parts, parallel=True) == summary(parts, parallel=False)
    (workers,) = started
    assert workers.results
    assert all(workers.results.values())


@pytest.mark.extended
def test_a_stage_in_which_a_worker_finds_a_bug_is_repeated_by_the_check(started):
    mutant = mutant_named(LAB, "ignores the received timestamp")
    assert summary(mutant.parts(), parallel=True) == summary(mutant.parts(), parallel=False)
    assert None in started[0].results.values()


@pytest.mark.extended
def test_the_check_runs_the_stages_of_a_worker_that_was_killed(monkeypatch):
    claim = StageWorkers._claim
    killed = []

    def claim_and_kill(self):
        claimed = claim(self)
        killed.append(claimed)
        self._workers[0].process.kill()
        return claimed

    class DoomedWorkers(StageWorkers):
        _claim = claim_and_kill

        def __init__(self, *arguments):
            super().__init__(*arguments)
            self._threads[0].join()

    monkeypatch.setattr(evaluator, "WORKER_DELAY", 0)
    monkeypatch.setattr(evaluator, "StageWorkers", DoomedWorkers)
    monkeypatch.setattr(stage_workers, "worker_count", lambda: 1)
    findings, points, _ = summary(reference(LAB), parallel=True)
    assert killed[0] is not None
    assert points == sum(find_lab(LAB).property(title).points for title in findings)


def test_abandoning_a_check_kills_its_workers(monkeypatch):
    created = []

    def start(*arguments):
        created.append(StageWorkers(*arguments))
        return created[0]

    monkeypatch.setattr(evaluator, "WORKER_DELAY", 0)
    monkeypatch.setattr(evaluator, "StageWorkers", start)
    monkeypatch.setattr(stage_workers, "worker_count", lambda: 1)
    endless = Effort(size=10_000, worlds=frozenset({"simulation"}))
    with closing(reports("lab09", *reference("lab09"), effort=endless, parallel=True)) as steps:
        next(step for step in steps if created and created[0]._claimed)
        process = created[0]._workers[0].process
        assert process.alive
    created[0]._threads[0].join()
    assert not process.alive
