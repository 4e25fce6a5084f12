"""A property that holds carries the evidence of its trials, and a mistake of the lab's author costs no points."""

import pytest

from ds101 import Call, Message, Node, Verdict, on
from ds101.checks.result import holds, inconclusive
from ds101.errors import Ds101Error
from ds101.labs.functions.isolated_call import make_portable
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage, SimulationStage, judge_in_stages
from ds101.labs.stages.stage_result import StageResult
from ds101.labs.stages.stage_workers import _decode, _row
from ds101.model.mode import LAB_MODE
from ds101.trials import System, TrialGenerator
from ds101.trials.fault_types import CRASH, LOSS


class Take(Message):
    pass


class Office(Node):
    @on(Take)
    def take(self, request, client):
        self.send(client, request)


class Mute(Node):
    @on(Take)
    def take(self, request, client):
        pass


def result_of(solution, check=lambda run: holds(), **options):
    def system(random):
        return System(nodes=1, unit=0.1, operations=[lambda turn: Take()], max_operations=5, **options)

    stage = SimulationStage("simulation", lambda parts: parts["Office"], TrialGenerator(system, 10))
    return result_in(stage, solution, check)


def result_in(stage, solution, check=lambda run: holds()):
    prop = Property("lab98", "served", "Clients are served.", 1, "", ("Office",), check, {"stages": (stage,)})
    steps = judge_in_stages({"Office": solution}, [prop], Effort()).judge(prop)
    with LAB_MODE.applied(), pytest.raises(StopIteration) as stop:  # noqa: PT012
        while True:
            next(steps)
    return stop.value.value


def test_a_property_that_holds_states_its_evidence():
    answers = iter([inconclusive("Not yet.")] * 2 + [holds()] * 8)
    result = result_of(Office, lambda run: next(answers), faults=[CRASH], crashable=["n1"])
    assert (result.verdict, result.note) == (Verdict.HOLDS, "")
    assert (result.evidence.trials, result.evidence.inconclusive) == (10, 2)
    assert set(result.evidence.faults) == {"crash", "mid-handler crash"}
    assert str(result.evidence) in result.headline


def test_the_evidence_survives_the_trip_from_a_worker():
    outcome = StageResult(held=1, evidence=result_of(Office, faults=[CRASH]).evidence, warning="A warning.")
    rows = make_portable([_row("served", outcome)])
    assert _decode(10, rows).outcomes == {"served": outcome}


@pytest.mark.parametrize(
    ("solution", "options", "warning"),
    [
        (Office, {"crashable": ["N1"]}, "There is no node 'N1'"),
        (Office, {"crashable": ["n9"]}, "There is no node 'n9'"),
        (Office, {"faults": [LOSS.among("n1")]}, "LOSS.between"),
        (Office, {"faults": [CRASH], "max_faults": 0}, "no crash occurred"),
        (Mute, {}, "no call completed"),
    ],
)
def test_a_stage_that_tests_too_little_warns_its_author_and_costs_no_points(solution, options, warning):
    result = result_of(solution, **options)
    assert result.verdict is Verdict.HOLDS
    assert warning in result.note


def model_check(node="n1", **options):
    clients = {"ada": [Call(node, Take())]}
    return ModelCheckStage("search", lambda parts: parts["Office"], clients=clients, options=options)


def test_a_search_in_which_no_call_completes_costs_no_points():
    assert result_in(model_check(), Mute).verdict is Verdict.HOLDS


@pytest.mark.parametrize(("options", "name"), [({"node": "N1"}, "'N1'"), ({"crashs": 1}, "'crashs'")])
def test_a_misspelled_name_in_a_search_is_not_blamed_on_the_solution(options, name):
    with pytest.raises(Ds101Error, match=f"stage 'search'.*{name}"):
        result_in(model_check(**options), Office)
