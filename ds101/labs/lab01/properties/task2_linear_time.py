"""Task 2: `Decoder` runs in linear time."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from math import ceil, inf
from random import Random
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, to_do
from ds101.labs.formatting import format_outcome, with_exception
from ds101.labs.isolated_call import IsolatedWorker, Outcome, Returned, TimedOut
from ds101.labs.lab01.given import LIMIT
from ds101.labs.lab01.harness.timing_noise import broken_unless_busy
from ds101.labs.lab01.properties.common import CALL_TIMEOUT, unwritten
from ds101.labs.lab01.scenarios.streams import Stream, cut_every
from ds101.labs.specification import property_of
from ds101.verdict import Verdict

GROWTH = 8  # The long stream has this many times as many bytes as the short one.
MAX_GROWTH = 2.5 * GROWTH  # The CPU time may grow by this factor. For a quadratic decoder, it grows by up to 64.
REPEATS = 3  # Each stream is measured this many times, and the fastest measurement counts.
ROUNDS = 3
MIN_TICKS = 10  # A measurement lasts this many ticks of the CPU clock, which limits its rounding error to 10%.
MAX_PASSES = 4096  # A measurement decodes the stream at most this many times.

LINEAR_TIME = Requirement(
    "Decoding takes time in proportion to the number of bytes.",
    "How much does Python copy for `a + b` and for `a[n:]` when the operands are bytes? How does a bytearray differ?",
)
DECODES_LONG_STREAMS = Requirement(
    "The decoder returns every message of a long stream, whether it has one long frame or many short ones.",
    "Does your decoder pass the other checks of this task? If so, what happens with a payload of exactly LIMIT bytes, "
    "or with thousands of empty frames in one piece?",
)


@dataclass(frozen=True, slots=True)
class Load:
    """One frame of `size` bytes in pieces of 256, or `size` bytes of empty frames in one piece."""

    shape: str
    size: int

    def stream(self, size: int) -> Stream:
        """Return a stream of this shape with `size` bytes."""
        if self.shape == "one long frame":
            return cut_every(256, Stream(("x",), times=size))
        return Stream(("",), rounds=size // 4)


def loads(_: Random, __: int) -> Iterator[Load]:
    """Yield both shapes of stream."""
    yield Load("one long frame", LIMIT)
    yield Load("many short frames", 1 << 18)


def _start_worker(decoder: Any, verbose: bool) -> IsolatedWorker:
    return IsolatedWorker(time_decoding, decoder, verbose=verbose)


def time_decoding(decoder_class: Any, pieces: list[bytes], passes: int = 1) -> tuple[float, list[Any]]:
    """Decode the stream `passes` times, and return the total CPU time in seconds and the messages of the last pass."""
    bytes(4 * LIMIT)  # Until glibc has freed a large block, it returns memory to the system each time, which is slow.
    begin = time.thread_time()
    for _ in range(passes):
        decoder = decoder_class()
        messages = [message for piece in pieces for message in decoder.feed(piece)]
    return time.thread_time() - begin, messages


@cache
def cpu_clock_tick() -> float:
    """Measure the step of the CPU clock in seconds. Windows reports 100 ns, but advances it 15.6 ms at a time."""
    steps = []
    for _ in range(3):
        before = time.thread_time()
        while (now := time.thread_time()) == before:
            pass
        steps.append(now - before)
    return min(steps)


@property_of(
    "lab01",
    points=1,
    title="work in proportion",
    display_name="linear-time decoding",
    hint="How much does Python copy for `a + b` and for `a[n:]` when the operands are bytes? How does a bytearray "
    "differ?",
    needs=("Decoder",),
    trial=_start_worker,
    cases=loads,
    case=Load,
)
def linear_time(worker: IsolatedWorker, case: Load) -> CheckResult:
    """Decoding takes linear time: eight times as many bytes take about eight times as much work, not 64
    times as much.
    """
    for _ in range(ROUNDS):
        result = compare_cpu_times(worker, case)
        if result.verdict is not Verdict.BROKEN:
            break  # A busy machine can inflate a measurement, but hardly every time.
    return result


def compare_cpu_times(worker: IsolatedWorker, case: Load) -> CheckResult:
    """Compare the CPU time for a short stream with that for a long one."""
    short = _cpu_time(worker, case, case.size // GROWTH, good_enough=0.0)
    if isinstance(short, CheckResult):
        return short
    long = _cpu_time(worker, case, case.size, good_enough=MAX_GROWTH * short)
    if isinstance(long, CheckResult):
        return long
    growth = long / max(short, 1e-6)
    steps = [
        f"{case.shape}, {case.size // GROWTH:>9,} bytes   {1000 * short:8.1f} ms of CPU time",
        f"{case.shape}, {case.size:>9,} bytes   {1000 * long:8.1f} ms: {growth:.0f} times as much",
    ]
    if growth <= MAX_GROWTH:
        return holds(steps=steps)
    return broken(
        f"{GROWTH} times as many bytes ({case.shape}) took {growth:.0f} times as much CPU time.",
        steps,
        rule=LINEAR_TIME,
    )


def _cpu_time(worker: IsolatedWorker, case: Load, size: int, good_enough: float) -> float | CheckResult:
    """Return the CPU time of one pass over the stream, or the verdict if it could not be decoded.

    The number of passes is chosen here, not in the worker, because the grader measures the worker from outside.
    """
    stream, shortest = case.stream(size), MIN_TICKS * cpu_clock_tick()
    pieces, sent = stream.pieces, stream.sent
    passes, measurements, fastest = 1, 0, inf
    while measurements < REPEATS and fastest > good_enough:
        outcome = worker.work(pieces, passes, timeout=6 * CALL_TIMEOUT)
        match outcome:
            case Returned((float(seconds), messages)) if messages == sent:
                if seconds < shortest and passes < MAX_PASSES:
                    passes = min(MAX_PASSES, ceil(1.2 * passes * shortest / max(seconds, cpu_clock_tick())))
                else:
                    measurements, fastest = measurements + 1, min(fastest, seconds / passes)
            case _:
                return _failure(case, outcome)
    return fastest


def _failure(case: Load, outcome: Outcome) -> CheckResult:
    if isinstance(outcome, Returned):
        return broken(f"Decoding {case.shape} did not return the messages that were sent.", rule=DECODES_LONG_STREAMS)
    if next_step := unwritten(outcome):
        return to_do(next_step)
    headline = f"The CPU time could not be measured: decoding {case.shape} {format_outcome(outcome)}."
    return (
        broken_unless_busy(headline, [], LINEAR_TIME)
        if isinstance(outcome, TimedOut)
        else with_exception(broken(headline, rule=DECODES_LONG_STREAMS), outcome)
    )
