"""Each kind of stage explains its own failure, and `ReplayLine` parses what it prints."""

from dataclasses import replace

import pytest

from ds101 import Call, Message, Node, Timer, explore, on
from ds101.checks import Register, linearizable
from ds101.checks.result import broken, holds
from ds101.errors import Mistake
from ds101.history import History
from ds101.labs.replays.former_stages import FORMER_STAGES
from ds101.labs.replays.line import ReplayLine, Runtime
from ds101.labs.specification import Property, find_lab
from ds101.labs.stages import ModelCheckStage, ProcessStage, SimulationStage
from ds101.labs.stages.processes import NOT_REPRODUCED, REPRODUCED
from ds101.labs.stages.replay import parse_replay, replay_run
from ds101.labs.stages.trial_runner import check_run
from ds101.trials import Trial
from ds101.verdict import Verdict


class Due(Timer):
    pass


class Ping(Message):
    pass


class Quiet(Node):
    @on(Ping)
    def hear(self, _, __):
        pass


class Noisy(Quiet):
    def start(self):
        self.set_timer(Due(), after=0.1)

    @on(Due)
    def ping(self, _):
        self.send("n1", Ping())


def solution(parts):
    return parts["Node"]


def is_silent(run):
    return broken("A node sent a ping.") if run.sent(Ping) else holds()


TRIAL = Trial(2, 1, 0.5)
EXPLORED = ModelCheckStage("search", solution, n=2)
SIMULATED = SimulationStage("faults", solution, lambda *_: iter([TRIAL]), former_stages={"bad: day": {"LIMIT": 3}})
REAL = ProcessStage("faults, real", solution, SIMULATED.trials)
SILENCE = Property("lab95", "silence", "No pings.", 1, "", (), is_silent, {"stages": (EXPLORED, SIMULATED, REAL)})


@pytest.mark.parametrize(
    ("text", "stage", "runtime", "trial", "schedule"),
    [
        ("silence search: order n1!Due n2!Due", "search", Runtime.MODEL_CHECKER, "", "n1!Due n2!Due"),
        ("silence search: order ", "search", Runtime.MODEL_CHECKER, "", ""),
        ("silence faults: day abc", "faults", Runtime.SIMULATION, "abc", ""),
        ("silence faults: day abc n1!Due", "faults", Runtime.SIMULATION, "abc", "n1!Due"),
        ("silence faults, real: real abc", "faults, real", Runtime.PROCESSES, "abc", ""),
        ("silence bad: day: day abc", "faults", Runtime.SIMULATION, "abc", ""),
    ],
)
def test_a_replay_line_is_printed_as_it_was_parsed(text, stage, runtime, trial, schedule):
    line = ReplayLine.parse(SILENCE, text)
    assert (line.stage, line.runtime, line.trial, line.schedule) == (stage, runtime, trial, schedule)
    assert str(line) == text


@pytest.mark.parametrize("rest", ["", "faults: daylight x", "other: day x", "faults: order n1!Due", "search: day x"])
def test_a_line_with_an_unknown_stage_or_the_wrong_runtime_is_a_mistake(rest):
    with pytest.raises(Mistake, match="not valid"):
        parse_replay(SILENCE, {"Node": Noisy}, f"silence {rest}")


def test_the_line_of_a_former_stage_gets_the_settings_of_that_stage():
    replay = parse_replay(SILENCE, {"Node": Noisy}, f"silence bad: day: day {TRIAL.line()}")
    assert dict(replay.trial().settings) == {"LIMIT": 3}


@pytest.mark.parametrize("lab", FORMER_STAGES)
def test_the_table_of_former_stages_names_only_stages_that_exist(lab):
    assert FORMER_STAGES[lab].keys() <= {stage.name for prop in find_lab(lab).properties for stage in prop.stages}


def failure_on_processes():
    """Return a failure like one from real processes, without starting any."""
    run = SIMULATED.run(Noisy, TRIAL)
    return REAL.failure(TRIAL, check_run(SILENCE, run), run)


def test_a_failure_on_processes_that_the_simulation_reproduces_can_be_retried():
    failure = failure_on_processes()
    result = failure.explain(SILENCE, {"Node": Noisy}, failure.with_evidence(SILENCE))
    assert result.headline == f"A node sent a ping. {REPRODUCED}"
    assert result.origin is None
    assert result.replay.startswith("silence faults, real: day ")
    assert failure.line_to_retry(SILENCE, result) == result.replay
    assert replay_run(SILENCE, {"Node": Noisy}, result.replay).verdict is Verdict.BROKEN


def test_a_failure_on_processes_that_no_seed_reproduces_keeps_its_own_line():
    failure = failure_on_processes()
    result = failure.explain(SILENCE, {"Node": Quiet}, failure.with_evidence(SILENCE))
    assert result.headline == f"A node sent a ping. {NOT_REPRODUCED}"
    assert result.replay == f"silence faults, real: real {TRIAL.line()}"
    assert failure.line_to_retry(SILENCE, result) == ""


class Write(Message):
    value: str


class Read(Message):
    pass


class Value(Message):
    value: str | None


class Written(Message):
    pass


class LosesWrites(Node):
    @on(Write)
    def write(self, _, client):
        self.send(client, Written())

    @on(Read)
    def read(self, _, client):
        self.send(client, Value(None))


def test_a_history_from_the_model_checker_is_explained_without_times():
    histories = []

    def record(view):
        histories.append(view.history)
        return True

    # A value that looks like a time interval must survive.
    calls = [Call("n1", Write("a (1–2 s)")), Call("n1", Read())]
    explore(LosesWrites, 1, clients={"ada": calls}, invariants={"recorded": record})
    history = next(history for history in histories if [operation.outcome for operation in history] == ["ok", "ok"])
    timed = History(replace(operation, timed=True) for operation in history)
    assert " s) cannot be placed" in linearizable(timed, Register(read=Read, write=Write)).headline
    result = linearizable(history, Register(read=Read, write=Write))
    text = "\n".join([result.headline, *result.steps])
    assert "a (1–2 s)" in result.headline
    assert "–" not in text.replace("a (1–2 s)", "")
