"""Checking nodes in stages: verdicts, reports of crashes, infinite loops and message floods, and replays."""

import _thread
import threading
from collections.abc import Iterator, Sequence
from dataclasses import replace
from random import Random
from typing import Any

import pytest
from short_checks import final_result

from ds101 import Cluster, Message, Node, Timer, on
from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.errors import HandlerStuck, Mistake
from ds101.labs import NotYet
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage, ProcessStage, SimulationStage, crash_results, judge_in_stages, parallel
from ds101.labs.stages.crash_results import FIX_CRASH_FIRST, FLOOD_HINT, LOOP_HINT, MESSAGE_SIZE_HINT
from ds101.labs.stages.jitter import JitterProbe
from ds101.trials import Trial
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.verdict import Verdict
from ds101.world.watchdog import handler_timeout


class Beat(Message):
    number: int


class BeatDue(Timer):
    pass


class Metronome(Node):
    """A node that sends n2 numbered beats from n1, and never repeats a number, even after a crash."""

    def start(self) -> None:
        self.number = self.storage.get("number", 0)
        if self.id == "n1":
            self.set_timer(BeatDue(), after=0.1)

    @on(BeatDue)
    def beat(self, _: BeatDue) -> None:
        self.number += 1
        self.persist()
        self.send("n2", Beat(self.number))
        self.set_timer(BeatDue(), after=0.1)

    def persist(self) -> None:
        self.storage["number"] = self.number

    @on(Beat)
    def hear(self, beat: Beat, _: str) -> None:
        self.log(f"beat {beat.number}")


class Forgetful(Metronome):
    def persist(self) -> None:
        pass


class Silent(Metronome):
    def start(self) -> None:
        self.number = 0


class Crashing(Metronome):
    def persist(self) -> None:
        raise LookupError("where is it?")


class Unwritten(Metronome):
    def persist(self) -> None:
        raise NotYet


class Looping(Metronome):
    def persist(self) -> None:
        while True:
            pass


class Flooding(Metronome):
    @on(Beat)
    def hear(self, beat: Beat, sender: str) -> None:
        self.send(sender, beat)
        self.send(sender, beat)


class News(Message):
    payload: str


class Oversized(Metronome):
    @on(BeatDue)
    def beat(self, due: BeatDue) -> None:
        super().beat(due)
        for _ in range(6):
            self.send("n2", News("x" * 500_000 * self.number))

    @on(News)
    def read(self, news: News, _: str) -> None:
        pass


def crash_trials(random: Random, size: int) -> Iterator[Trial]:
    for _ in range(5 * size):
        crash = FaultSchedule((FaultEvent(0.35, "crash", ("n1",), 1), FaultEvent(0.4, "restart", ("n1",), 1)), 0.5)
        yield Trial(2, random.randrange(1000), 1.0, (), crash)


def fault_free_trial(random: Random, _: int) -> Iterator[Trial]:
    yield Trial(2, random.randrange(1000), 0.5)


def metronome_class(parts):
    return parts["Metronome"]


EXPLORED = ModelCheckStage("model checking", metronome_class, n=2, states=2_000, options={"crashes": 1, "timers": 3})
SIMULATED = SimulationStage("crashes", metronome_class, crash_trials)
REAL = ProcessStage("two processes", metronome_class, fault_free_trial)


def never_twice(run) -> CheckResult:
    numbers = [beat.body.number for beat in run.sent(Beat)]
    if not numbers:
        return inconclusive("Nothing was sent.")
    repeated = {number for number in numbers if numbers.count(number) > 1}
    return broken(f"beat {min(repeated)} was sent twice.") if repeated else holds()


def never_twice_in_any_order(view) -> CheckResult:
    """Check the state instead of the messages, because the model checker merges identical messages."""
    sent = {beat.body.number for beat in view.sent(Beat)}
    now = view.state("n1").get("number", 0) if view.is_up("n1") else max(sent, default=0)
    return broken(f"beat {now + 1} will be sent twice.") if now + 1 in sent else holds()


def keeps_beating(run) -> CheckResult:
    late = [beat for beat in run.sent(Beat) if beat.event.at > run.seconds - 0.3]
    return holds() if late else broken("There was no beat in the last 0.3 s.")


UNIQUENESS = Property(
    "lab98", "never twice", "No number is sent twice.", 2, "What survives a crash?", ("Metronome",), never_twice,
    {"stages": (SIMULATED, REAL)},
)  # fmt: skip
EXPLORED_UNIQUENESS = Property(
    "lab98", "explored", "No number is sent twice.", 2, "What survives a crash?", ("Metronome",), never_twice,
    {"stages": (EXPLORED, SIMULATED), "model_check": never_twice_in_any_order},
)  # fmt: skip
LIVENESS = Property(
    "lab98", "liveness", "There is a beat every 0.1 s.", 2, "Who sets the timer again?", ("Metronome",), keeps_beating,
    {"stages": (SIMULATED, REAL), "liveness": True},
)  # fmt: skip
ALL = (UNIQUENESS, EXPLORED_UNIQUENESS, LIVENESS)


def results_of(
    solution: type[Node], asked: Sequence[Property] = ALL, effort: Effort | None = None
) -> dict[str, CheckResult]:
    """Return the result of each property, by title, with its counterexample explained."""
    evaluator = judge_in_stages({"Metronome": solution}, asked, effort or Effort())
    return {prop.title: evaluator.explain(prop, final_result(evaluator.judge(prop))) for prop in asked}


def verdicts(results: dict[str, CheckResult]) -> list[Verdict]:
    return [result.verdict for result in results.values()]


IN_MEMORY = Effort(worlds=frozenset({"orders", "simulation"}))


@pytest.mark.cluster
def test_a_correct_solution_passes_every_stage_and_the_result_says_how_much_was_checked():
    results = results_of(Metronome)
    assert verdicts(results) == [Verdict.HOLDS] * 3
    assert results["never twice"].looked == "5 runs (crashes), 1 run (two processes)"
    assert "states (model checking)" in results["explored"].looked


def test_a_buggy_solution_breaks_the_expected_properties_with_a_short_counterexample():
    results = results_of(Forgetful, effort=IN_MEMORY)
    assert verdicts(results) == [Verdict.BROKEN, Verdict.BROKEN, Verdict.HOLDS]
    assert results["never twice"].headline == "beat 1 was sent twice."
    assert any("crashes" in step for step in results["never twice"].steps)
    assert len(results["never twice"].steps) <= 16
    assert results["never twice"].looked == "1 run (crashes)"
    assert results["never twice"].hint == ""  # The report falls back to the property's own hint.


def test_idle_nodes_are_left_out_of_a_model_checker_diagram():
    four = ModelCheckStage("four nodes", metronome_class, n=4, states=2_000, options={"crashes": 1, "timers": 3})
    four_node_property = replace(EXPLORED_UNIQUENESS, data={**EXPLORED_UNIQUENESS.data, "stages": (four,)})
    svg = results_of(Forgetful, [four_node_property], IN_MEMORY)["explored"].svg()
    assert ">n1<" in svg
    assert ">n4<" not in svg


@pytest.mark.parametrize("prop", [UNIQUENESS, EXPLORED_UNIQUENESS], ids=["simulation", "model checker"])
def test_a_replay_line_reproduces_the_run(prop: Property):
    results = results_of(Forgetful, effort=IN_MEMORY)[prop.title]
    (replayed,) = results_of(Forgetful, [prop], Effort(replay=results.replay)).values()
    assert (replayed.verdict, replayed.headline, replayed.steps) == (results.verdict, results.headline, results.steps)
    assert replayed.replay == results.replay


@pytest.mark.slow
@pytest.mark.cluster
def test_node_output_appears_only_in_the_counterexample(capfd: pytest.CaptureFixture[str]):
    class Talker(Forgetful):
        def persist(self) -> None:
            print("a beat")

    results = results_of(Talker)["explored"]
    assert "n1        prints  a beat" in results.steps
    assert capfd.readouterr().out == ""


def test_a_replayed_run_passes_once_the_solution_is_fixed():
    results = results_of(Forgetful, [UNIQUENESS], IN_MEMORY)["never twice"]
    (replayed,) = results_of(Metronome, [UNIQUENESS], Effort(replay=results.replay)).values()
    assert replayed.verdict is Verdict.HOLDS


def test_a_truncated_replay_line_is_rejected():
    results = results_of(Forgetful, [UNIQUENESS], IN_MEMORY)["never twice"]
    for line in ("never twice", "never twice crashes: night x", results.replay[: len("never twice crashes: day ABC")]):
        with pytest.raises(Mistake, match=r"[Cc]opy"):
            results_of(Forgetful, [UNIQUENESS], Effort(replay=line))


def test_a_silent_node_breaks_liveness_and_leaves_unexercised_properties_inconclusive():
    results = results_of(Silent, effort=IN_MEMORY)
    assert verdicts(results) == [Verdict.INCONCLUSIVE, Verdict.HOLDS, Verdict.BROKEN]
    assert results["never twice"].headline == "Nothing was sent."


@pytest.mark.slow
def test_a_crash_breaks_every_property_and_names_the_line():
    for result in results_of(Crashing, effort=IN_MEMORY).values():
        assert result.verdict is Verdict.BROKEN
        assert "crashed with LookupError: where is it?" in result.headline
        assert "test_stages.py, line" in result.headline
        assert "Traceback" not in result.headline
        assert result.hint == FIX_CRASH_FIRST
        assert result.first_line == crash_results.NO_EXCEPTION.statement


def test_an_unwritten_method_is_reported_as_the_next_step():
    for result in results_of(Unwritten, effort=IN_MEMORY).values():
        assert result.to_do
        assert result.headline.startswith("Next: write Unwritten.")
        assert "It happened in" not in result.headline


@pytest.mark.extended
@pytest.mark.slow
def test_a_stuck_handler_is_stopped_and_reported_once():
    results = results_of(Looping, effort=IN_MEMORY)
    assert len({result.headline for result in results.values()}) == 1
    for result in results.values():
        assert "so it is probably stuck in an infinite loop" in result.headline
        assert "while True" in result.headline or "in persist" in result.headline
        assert result.hint == LOOP_HINT
        assert result.first_line == crash_results.HANDLER_RETURNS.statement


@pytest.mark.slow
def test_the_watchdog_interrupts_only_handlers():
    with handler_timeout(timeout=0.3):
        threading.Event().wait(1.0)
    with pytest.raises(HandlerStuck), handler_timeout(timeout=0.3):
        Looping.persist(None)  # type: ignore[arg-type]


@pytest.mark.slow
def test_a_message_flood_is_stopped_and_reported(monkeypatch):
    monkeypatch.setattr("ds101.labs.stages.simulation.MAX_EVENTS", 5_000)
    results = results_of(Flooding, effort=IN_MEMORY)
    assert verdicts(results)[0] is Verdict.BROKEN
    assert "messages or timers keep multiplying" in results["never twice"].headline
    assert results["never twice"].hint == FLOOD_HINT
    assert results["never twice"].rule is crash_results.NO_FLOOD


def test_growing_messages_are_stopped_before_they_exhaust_memory():
    results = results_of(Oversized, effort=IN_MEMORY)
    assert verdicts(results)[0] is Verdict.BROKEN
    assert "More than 20 MB had been sent" in results["never twice"].headline
    assert "The largest field was `News.payload`." in results["never twice"].headline
    assert results["never twice"].hint == MESSAGE_SIZE_HINT
    assert results["never twice"].rule is crash_results.BOUNDED_TRAFFIC


def test_a_class_that_is_not_a_node_is_reported():
    results = results_of(dict, [UNIQUENESS], IN_MEMORY)  # type: ignore[arg-type]
    assert results["never twice"].verdict is Verdict.BROKEN
    assert "Node" in results["never twice"].headline
    assert results["never twice"].rule is crash_results.FOLLOWS_API


@pytest.mark.parametrize("kind", ["orders", "simulation"])
@pytest.mark.parametrize(
    ("action", "rule"),
    [
        (lambda node: node.send("n2", News("unexpected")), crash_results.HANDLED_MESSAGES),
        (lambda node: node.set_timer("soon", after=1), crash_results.FOLLOWS_API),
        (lambda node: {}["n2 has no handler for this"], crash_results.NO_EXCEPTION),
    ],
)
def test_an_error_and_its_replay_name_the_rule_that_the_node_broke(kind, action, rule):
    class Faulty(Metronome):
        def persist(self) -> None:
            action(self)

    (result,) = results_of(Faulty, [EXPLORED_UNIQUENESS], Effort(worlds=frozenset({kind}))).values()
    (replayed,) = results_of(Faulty, [EXPLORED_UNIQUENESS], Effort(replay=result.replay)).values()
    assert result.rule is replayed.rule is rule


@pytest.mark.extended
@pytest.mark.cluster
def test_a_missed_deadline_on_real_processes_counts_only_if_the_probe_was_on_time(monkeypatch):
    patient = replace(REAL, slack=60.0)  # The probe is on time however busy this machine is.
    only_real = Property(
        "lab98", "liveness", "", 2, "", ("Metronome",), keeps_beating, {"stages": (patient,), "liveness": True}
    )
    assert results_of(Silent, [only_real])["liveness"].verdict is Verdict.BROKEN
    monkeypatch.setattr(JitterProbe, "within_slack", property(lambda self: False))
    results = results_of(Silent, [only_real])["liveness"]
    assert results.verdict is Verdict.INCONCLUSIVE
    assert "too busy to tell" in results.headline


@pytest.mark.cluster
def test_the_probe_measures_scheduling_delays():
    with JitterProbe(slack=60.0) as probe:
        probe.world.wait_until(lambda: len(probe.world.trace) > 20)
    assert 0 < probe.max_delay < 60
    assert probe.within_slack
    assert not JitterProbe.within_slack.fget(type("Late", (), {"max_delay": 2.0, "slack": 1.0})())


def test_a_failure_reports_the_number_of_runs_until_it_was_found():
    liveness = Property(
        "lab98", "liveness", "", 2, "", ("Metronome",), keeps_beating, {"stages": (SIMULATED,), "liveness": True}
    )
    results = results_of(Forgetful, [liveness, UNIQUENESS], IN_MEMORY)
    assert results["liveness"].looked == "5 runs (crashes)"
    assert results["never twice"].looked == "1 run (crashes)"


def several_trials(random: Random, _: int) -> Iterator[Trial]:
    for _ in range(3):
        yield Trial(2, random.randrange(1000), 0.2)


@pytest.fixture
def clusters(monkeypatch: pytest.MonkeyPatch) -> list[Cluster]:
    """Collect the clusters of parallel trials. Starting one blocks until a second one starts too."""
    worlds: list[Cluster] = []
    both = threading.Barrier(2, timeout=20.0)

    def make(*nodes: Any, **options: Any) -> Cluster:
        both.wait()
        worlds.append(Cluster(*nodes, **options))
        return worlds[-1]

    monkeypatch.setattr(parallel, "Cluster", make)
    return worlds


@pytest.mark.cluster
def test_trials_on_real_processes_run_in_parallel(clusters: list[Cluster]):
    runs = parallel.run_in_parallel(lambda: Metronome, [Trial(2, seed, 0.3) for seed in range(2)])
    for run in runs:
        assert [beat.body.number for beat in run.result().sent(Beat)][:2] == [1, 2]
    assert len(clusters) == 2


@pytest.mark.cluster
def test_an_interrupt_closes_all_parallel_clusters(clusters: list[Cluster]):
    def interrupt() -> None:
        while len(clusters) < 2 or not all(world.trace for world in clusters):
            threading.Event().wait(0.01)
        _thread.interrupt_main()

    threading.Thread(target=interrupt).start()
    with pytest.raises(KeyboardInterrupt):
        parallel.run_in_parallel(lambda: Metronome, [Trial(2, seed, 300.0) for seed in range(2)])
    assert all("closed" in repr(world) for world in clusters)


@pytest.mark.cluster
def test_every_trial_on_real_processes_is_checked():
    several = replace(UNIQUENESS, data={"stages": (ProcessStage("two processes", metronome_class, several_trials),)})
    (results,) = results_of(Metronome, [several]).values()
    assert (results.verdict, results.looked) == (Verdict.HOLDS, "3 runs (two processes)")


@pytest.mark.slow
@pytest.mark.parametrize(("base", "verdict"), [(Metronome, Verdict.HOLDS), (Forgetful, Verdict.BROKEN)])
def test_the_simulation_decides_a_property_if_a_random_draw_stops_the_model_checker(base, verdict):
    class Drawing(base):
        def persist(self) -> None:
            self.token = self.random.random()
            super().persist()

    assert verdicts(results_of(Drawing, [EXPLORED_UNIQUENESS])) == [verdict]
    only_explored = results_of(Drawing, [EXPLORED_UNIQUENESS], Effort(worlds=frozenset({"orders"})))["explored"]
    assert only_explored.verdict is Verdict.INCONCLUSIVE
    assert "draws at random" in only_explored.headline


@pytest.mark.slow
@pytest.mark.cluster
@pytest.mark.parametrize(("kind", "count"), [("processes", 2), ("simulation", 0)])
def test_only_real_processes_are_counted_and_a_shared_run_counts_once(kind, count) -> None:
    asked = [replace(UNIQUENESS, title=title, check=lambda _: holds()) for title in ("first", "second")]
    results = results_of(Metronome, asked, Effort(worlds=frozenset({kind})))
    assert sum(result.processes for result in results.values()) == count
