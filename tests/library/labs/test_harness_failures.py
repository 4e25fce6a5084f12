"""A failure of the harness or the machine is never blamed on the solution, and a report keeps all of its evidence."""

import errno
import os
import signal
import threading
from copy import copy
from dataclasses import replace
from functools import partialmethod

import pytest
from short_checks import final_result, limit_trials

from autograder.judge.errors import HandlerStuck, SandboxExited, SandboxLost
from autograder.judge.time_limit import OutOfTime, time_limit
from autograder.mutants import mutants_of
from ds101 import Cluster, Node, Timer, on
from ds101.checks.result import broken, holds
from ds101.cluster.controller import ClusterController
from ds101.errors import LaunchError, Mistake, NodeError, Timeout
from ds101.introspection.code_transfer import dump
from ds101.labs import judge
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage, ProcessStage, SimulationStage, judge_in_stages
from ds101.labs.stages.jitter import JitterProbe
from ds101.trials import Trial
from ds101.trials.fault_schedule import FaultEvent, FaultSchedule
from ds101.verdict import Verdict


class Tick(Timer):
    pass


class Ticker(Node):
    def start(self):
        self.set_timer(Tick(), after=0.01)

    @on(Tick)
    def tick(self, _):
        self.log("tick")


class FullDisk(Ticker):
    def start(self):
        raise OSError(errno.ENOSPC, "No space left on device")


class KilledByTheSystem(Ticker):
    def start(self):
        os.kill(os.getpid(), getattr(signal, "SIGKILL", signal.SIGTERM))


class Buggy(Ticker):
    def start(self):
        raise KeyError("x")


def short_trial(*faults):
    return lambda random, size: iter([Trial(1, 0, 0.05, (), FaultSchedule(faults, 0.05))])


def ticker_class(parts):
    return parts["Ticker"]


RESTART = FaultEvent(0.0, "crash", ("n1",), 1), FaultEvent(0.01, "restart", ("n1",), 1)
REAL = ProcessStage("real", ticker_class, short_trial())
SIMULATED = SimulationStage("simulated", ticker_class, short_trial())
EXPLORED = ModelCheckStage("explored", ticker_class, n=1)


def result_of(node, *stages, check=lambda run: holds(), live=False):
    prop = Property("lab97", "ticks", "It ticks.", 1, "", ("Ticker",), check, {"stages": stages, "liveness": live})
    return final_result(judge_in_stages({"Ticker": node}, [prop], Effort()).judge(prop))


def fail_to_start(monkeypatch, error, times):
    start, errors = ClusterController.start, [error] * times

    def start_or_fail(self):
        if errors:
            raise errors.pop()
        start(self)

    monkeypatch.setattr(ClusterController, "start", start_or_fail)


def slow_down_restarts(monkeypatch, seconds):
    revive = ClusterController.revive

    def revive_slowly(self, node):
        threading.Event().wait(seconds)
        revive(self, node)

    monkeypatch.setattr(ClusterController, "revive", revive_slowly)


def test_pickling_a_class_leaves_it_unchanged_for_other_threads():
    """Two clusters that start together must not race to delete the caches of a class: the loser would fail to start."""

    class Job:
        pass

    copy(Job())  # Copying an instance fills a cache on its class.
    before = dict(vars(Job))
    assert "__slotnames__" in before
    assert b"__slotnames__" not in dump(Job)
    assert vars(Job) == before


@pytest.mark.cluster
def test_a_partial_method_runs_on_real_processes():
    class PartialTicker(Ticker):
        def say(self, text, _):
            self.log(text)

        tick = partialmethod(say, "tock")

    def has_ticked(run):
        return holds() if any(event.detail == "tock" for event in run.trace) else broken("It did not tick.")

    assert result_of(PartialTicker, SIMULATED, REAL, check=has_ticked, live=True).verdict is Verdict.HOLDS


def unloadable_constant():
    class SettingError(Exception):
        def __init__(self, name, value):  # Pickle passes only the message.
            super().__init__(f"{name} is {value}")

    return SettingError("period", 0)


@pytest.mark.cluster
def test_a_node_that_cannot_be_copied_into_its_process_is_inconclusive():
    class Unloadable(Ticker):
        UNUSED = unloadable_constant()

    result = result_of(Unloadable, SIMULATED, REAL)
    assert (result.verdict, result.unseen) == (Verdict.INCONCLUSIVE, False)
    assert result.headline.startswith("ds101 could not copy your code into another process (TypeError: ")
    assert "SettingError" in result.headline
    assert "node_process.py" not in result.text()


@pytest.mark.subprocess
def test_a_function_that_cannot_be_copied_into_its_process_is_inconclusive():
    unused = unloadable_constant()

    def encode(payload, _=unused):
        return len(payload).to_bytes(4) + payload

    report = judge("lab01", encode)
    assert {result.verdict for result in report.findings.values()} == {Verdict.INCONCLUSIVE}
    assert "could not copy your code" in " ".join(report.text().split())


@pytest.mark.cluster
@pytest.mark.parametrize(
    "error",
    [Mistake("This can't be sent."), NodeError("n1 refused."), LaunchError("No processes."), OSError("No files.")],
)
def test_a_trial_that_fails_to_start_once_is_repeated(monkeypatch, error):
    fail_to_start(monkeypatch, error, times=1)
    assert result_of(Ticker, REAL).verdict is Verdict.HOLDS


@pytest.mark.parametrize("error", [LaunchError("No processes."), OSError("No files."), MemoryError()])
def test_a_machine_that_cannot_start_processes_makes_the_check_inconclusive(monkeypatch, error):
    fail_to_start(monkeypatch, error, times=100)
    result = result_of(Ticker, SIMULATED, REAL)
    assert (result.verdict, result.unseen) == (Verdict.INCONCLUSIVE, False)
    assert "says nothing about your solution" in result.headline
    assert (str(error) or "MemoryError") in result.headline


@pytest.mark.parametrize("code", [errno.EFBIG, errno.ENOSPC, errno.EMFILE])
def test_only_a_full_disk_gets_the_advice_to_free_space(monkeypatch, code):
    fail_to_start(monkeypatch, OSError(code, os.strerror(code)), times=100)
    advice = "Close other programs" if code == errno.EMFILE else "Free some disk space"
    assert f"{advice} and run the check again" in result_of(Ticker, REAL).headline


@pytest.mark.cluster
@pytest.mark.parametrize(
    ("node", "cause"), [(FullDisk, "No space left"), (KilledByTheSystem, "something other than the check")]
)
def test_a_node_crash_caused_by_the_machine_makes_the_check_inconclusive(node, cause):
    result = result_of(node, REAL, check=lambda run: broken("It never ticked."))
    assert result.verdict is Verdict.INCONCLUSIVE
    assert cause in result.headline


@pytest.mark.cluster
def test_handler_bugs_and_injected_crashes_are_not_blamed_on_the_machine():
    assert "crashed with KeyError" in result_of(Buggy, REAL).headline
    assert result_of(Buggy, REAL).verdict is Verdict.BROKEN
    crashed = replace(REAL, trials=short_trial(*RESTART))
    assert result_of(Ticker, crashed, check=lambda run: broken("It is wrong.")).verdict is Verdict.BROKEN


@pytest.mark.cluster
def test_a_solution_that_cannot_be_pickled_is_broken():
    class Locked(Ticker):
        LOCK = threading.Lock()

    assert result_of(Locked, REAL).verdict is Verdict.BROKEN


@pytest.mark.cluster
def test_a_check_waits_for_a_restart_that_takes_longer_than_the_whole_trial(monkeypatch):
    slow_down_restarts(monkeypatch, 1.2)
    assert result_of(Ticker, replace(REAL, trials=short_trial(*RESTART))).verdict is Verdict.HOLDS


@pytest.mark.cluster
def test_a_process_that_does_not_respond_makes_the_check_inconclusive(monkeypatch):
    def time_out(*_):
        raise Timeout("n1 did not answer.")

    monkeypatch.setattr(ClusterController, "snapshot", time_out)
    result = result_of(Ticker, SIMULATED, REAL)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert "took too long to respond" in result.headline


@pytest.mark.cluster
def test_a_deadline_that_is_missed_after_a_slow_restart_does_not_count(monkeypatch):
    slow_down_restarts(monkeypatch, 0.3)
    monkeypatch.setattr(JitterProbe, "within_slack", property(lambda self: True))
    stage = replace(REAL, trials=short_trial(*RESTART))
    assert result_of(Ticker, stage, check=lambda run: broken("Too late."), live=True).verdict is Verdict.INCONCLUSIVE


@pytest.mark.parametrize("stage", [SIMULATED, EXPLORED], ids=["simulation", "model checker"])
@pytest.mark.parametrize(
    ("kind", "times", "verdict"),
    [
        (SandboxLost, 100, Verdict.INCONCLUSIVE),
        (SandboxExited, 1, Verdict.HOLDS),
        (HandlerStuck, 1, Verdict.HOLDS),
        (SandboxExited, 100, Verdict.BROKEN),
    ],
)
def test_a_sandbox_failure_is_blamed_on_the_solution_only_if_it_can_be_reproduced(stage, kind, times, verdict):
    attempts = []

    def nodes(parts):
        attempts.append(parts)
        error = type(kind.__name__, (kind,), {"__ds101_places__": [("<string>", 1, "ask")]})

        class Stub(Ticker):
            @on(Tick)
            def tick(self, _):
                raise error("the sandbox failed")

        return Stub if len(attempts) <= times else Ticker

    assert result_of(Ticker, replace(stage, nodes=nodes)).verdict is verdict


@pytest.mark.needs("posix")
def test_the_grading_time_limit_is_raised_again_if_the_block_catches_it():
    def swallow():
        with time_limit(0.01), pytest.raises(OutOfTime):
            threading.Event().wait()

    with pytest.raises(OutOfTime):
        swallow()


@pytest.mark.cluster
def test_a_node_that_cannot_connect_is_a_launch_error():
    class Disconnected(Node):
        def __new__(cls, *_):
            from ds101.cluster.outbound import OutboundConnections

            async def connect(*_):
                raise OSError(errno.EMFILE, "Too many open files")

            OutboundConnections.connect = connect  # This affects only the node's own process.
            return super().__new__(cls)

    with pytest.raises(LaunchError, match="can't connect"):
        Cluster(Disconnected, n=1)


@pytest.mark.slow
def test_a_report_keeps_the_evidence_for_every_broken_property(monkeypatch):
    limit_trials(monkeypatch, 15)
    mutant = mutants_of("lab07")[-1]
    parts = mutant.parts()
    report = judge("lab07", *parts, worlds=frozenset({"simulation"}))
    (title,) = report.broken - {report.explained.title}
    finding = report.findings[title]
    assert f"      {finding.headline} Found after {finding.looked}." in report.text().splitlines()
    assert finding.replay.split()[-1] in report._repr_html_()
    assert len(finding.trace) > 0
    assert judge("lab07", *parts, replay=finding.replay).findings[title].headline == finding.headline
