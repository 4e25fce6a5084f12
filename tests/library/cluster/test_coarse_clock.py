"""Timers and measurements on Windows, where timed waits and the CPU clock advance in steps of 15.6 ms."""

import asyncio
import ctypes
import math
import sys
import time
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from ds101.cluster.main_thread_waits import RealTimeWaits
from ds101.cluster.timers import Timers
from ds101.labs.functions.isolated_call import Returned
from ds101.labs.lab01.properties import task2_decoder
from ds101.labs.specification import find_lab
from ds101.processes.timer_resolution import WINDOWS_TICK, request_fine_timers
from ds101.verdict import Verdict
from ds101.world.clock import Clock


def in_ticks(seconds: float) -> float:
    return math.floor(seconds / WINDOWS_TICK) * WINDOWS_TICK


def test_a_deferred_action_does_not_run_early():
    waits, times = RealTimeWaits(), []
    for count in range(1, 11):
        began = time.perf_counter()
        waits.later(0.005, lambda: times.append(time.perf_counter()))
        waits.run_until(lambda count=count: len(times) == count, 30)
        assert times[-1] - began >= 0.005


def test_a_timer_that_is_woken_early_waits_for_the_rest_of_its_time(monkeypatch):
    loop, fire, now = Mock(), Mock(), [0.0]
    monkeypatch.setattr(asyncio, "get_running_loop", lambda: loop)
    Timers(Clock(lambda: now[0]), fire, lambda: None).set("timer", "key", 0.02, "cause")
    for now[0], fired in ((WINDOWS_TICK, 0), (0.02, 1)):
        _, wake, key = loop.call_later.call_args.args
        wake(key)
        assert fire.call_count == fired


def test_windows_is_asked_for_millisecond_timers(monkeypatch):
    library = Mock()
    with monkeypatch.context() as patch:
        patch.setattr(ctypes, "WinDLL", lambda name: getattr(library, name), raising=False)
        patch.setattr(sys, "platform", "win32")
        request_fine_timers.__wrapped__()
    library.winmm.timeBeginPeriod.assert_called_once_with(1)
    library.kernel32.SetProcessInformation.assert_called_once()


@pytest.mark.parametrize("lab", ["lab02", "lab06", "lab07", "lab08", "lab10", "lab11", "lab12", "lab13"])
def test_the_slack_on_real_processes_exceeds_a_tick(lab):
    stages = [stage for prop in find_lab(lab).properties for stage in prop.data.get("stages", ())]
    assert min(stage.slack for stage in stages if stage.kind == "processes") > WINDOWS_TICK


class SimulatedDecoder:
    """A fake worker whose CPU time for one pass is `cost(fraction of the full stream)`."""

    def __init__(self, load, cost, phase):
        self.load, self.cost, self.clock = load, cost, phase * WINDOWS_TICK

    def work(self, pieces, passes, timeout):
        size = sum(map(len, pieces)) - 4
        before, self.clock = self.clock, self.clock + passes * self.cost(size / self.load.size)
        return Returned((in_ticks(self.clock) - in_ticks(before), ["x" * size]))


@pytest.mark.parametrize("phase", [0.0, 0.5, 0.99])
@pytest.mark.parametrize("seconds", [0.001, 0.02, 0.11, 2.0])
@pytest.mark.parametrize(("exponent", "verdict"), [(1, Verdict.HOLDS), (2, Verdict.BROKEN)])
def test_a_coarse_cpu_clock_still_separates_linear_from_quadratic_work(exponent, verdict, seconds, phase, monkeypatch):
    monkeypatch.setattr(task2_decoder, "cpu_clock_tick", lambda: WINDOWS_TICK)
    load = task2_decoder.Load("one long frame", 1 << 12)
    decoder = SimulatedDecoder(load, lambda fraction: seconds * fraction**exponent, phase)
    assert task2_decoder.compare_cpu_times(decoder, load).verdict is verdict


def test_the_tick_of_the_cpu_clock_is_measured(monkeypatch):
    readings = (in_ticks(step / 1000) for step in range(1000))
    monkeypatch.setattr(task2_decoder, "time", SimpleNamespace(thread_time=lambda: next(readings)))
    assert task2_decoder.cpu_clock_tick.__wrapped__() == WINDOWS_TICK
