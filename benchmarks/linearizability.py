"""Measure the linearizability checker: `python -m benchmarks.linearizability [--picture FILE]`.

The histories come from a simulated atomic register. Each operation takes effect at a random moment while it is in
flight, and each client sends its next request immediately, so many operations overlap on every key. A broken history is
a valid one with a single read made stale. Times are compared with the search in `benchmarks.baseline`. With
`--picture`, the benchmark also plots time against history length, as in `benchmarks/linearizability.svg`.

Each figure is for the slowest of five valid and five broken histories.
"""

import argparse
import heapq
import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from statistics import median
from time import perf_counter

from benchmarks.baseline import against_baseline
from benchmarks.comparison import Comparison, show
from ds101.checks import Named, Register, linearizable
from ds101.history import Operation
from ds101.verdict import Verdict

OPERATIONS, CLIENTS, KEYS = 1_700, 50, 10
HISTORY_LENGTHS = (100, 200, 500, 1_000, 1_700, 3_000, 5_000, 10_000)
SEEDS = 5
LATENCY = 0.010  # seconds, on average


@dataclass(frozen=True)
class Load:
    """A workload. Clients write `values` distinct values, and `lost` is the fraction of replies that never arrive."""

    name: str
    values: int
    compare_and_set: bool
    lost: float


LOADS = (
    Load("read and write", 1_000_000, compare_and_set=False, lost=0.0),
    Load("CAS on 5 values", 5, compare_and_set=True, lost=0.0),
    Load("CAS, 5% of replies lost", 5, compare_and_set=True, lost=0.05),
)


def atomic(load: Load, operations: int, seed: int, clients: int = CLIENTS, keys: int = KEYS) -> list[Operation]:
    """Generate a history of an atomic register whose clients never pause."""
    rng = random.Random(f"{load} {operations} {seed}")
    free = [(rng.random() * LATENCY, client) for client in range(clients)]
    heapq.heapify(free)
    calls = []
    for _ in range(operations):
        began, client = heapq.heappop(free)
        ended = began + rng.expovariate(1 / LATENCY)
        calls.append((rng.uniform(began, ended), began, ended, client))
        heapq.heappush(free, (ended, client))
    state: dict[str, int | None] = {}
    history = [_apply(state, load, rng, moment, keys) for moment in sorted(calls)]
    return sorted(history, key=lambda operation: operation.began)


def _apply(
    state: dict[str, int | None], load: Load, rng: random.Random, call: tuple[float, float, float, int], keys: int
) -> Operation:
    _, began, ended, client = call
    key, lost = f"k{rng.randrange(keys)}", rng.random() < load.lost
    effective = not lost or rng.random() < 0.5
    kind, old, new = rng.random(), rng.randrange(load.values), rng.randrange(load.values)
    before = state.get(key)
    if kind < 0.4:
        request, reply, after = Named("write", key, (new,)), None, new
    elif kind < 0.6 and load.compare_and_set:
        request, reply, after = Named("cas", key, (old, new)), before == old, new if before == old else before
    else:
        request, reply, after = Named("read", key), before, before
    if effective:
        state[key] = after
    return Operation(f"c{client}", "n1", request, began, ended, "info" if lost else "ok", None if lost else reply)


def stale(history: list[Operation], seed: int) -> list[Operation]:
    """Make one late read return a value that had certainly been overwritten, or else one that was never written."""
    rng = random.Random(seed)
    late = [i for i, operation in enumerate(history) if operation.request.name == "read" and operation.outcome == "ok"]
    index = rng.choice(late[len(late) // 2 :])
    read = history[index]
    writes = [
        operation
        for operation in history[:index]
        if operation.request.name == "write" and operation.request.key == read.request.key
    ]
    newest = max(
        (operation.began for operation in writes if operation.outcome == "ok" and operation.ended < read.began),
        default=0.0,
    )
    old = [operation for operation in writes if operation.outcome == "ok" and operation.ended < newest]
    wrong = old[-1].request.arguments[0] if old else -1
    return [*history[:index], replace(read, reply=wrong), *history[index + 1 :]]


def time_check(history: list[Operation]) -> tuple[float, Verdict]:
    """Check a history once, and return the elapsed seconds and the verdict."""
    begin = perf_counter()
    verdict = linearizable(history, Register()).verdict
    return perf_counter() - begin, verdict


@dataclass(frozen=True)
class Row:
    """The median times over all seeds, and the longest time, in seconds."""

    load: Load
    operations: int
    valid: float
    broken: float
    worst: float
    inconclusive: int


def measure(load: Load, operations: int) -> Row:
    """Time valid histories of the given length, and the same histories with a stale read."""
    valid, broken, inconclusive = [], [], 0
    for seed in range(SEEDS):
        history = atomic(load, operations, seed)
        seconds, verdict = time_check(history)
        assert verdict is not Verdict.BROKEN, "a valid history was reported as broken"
        valid.append(seconds)
        inconclusive += verdict is Verdict.INCONCLUSIVE
        seconds, verdict = time_check(stale(history, seed))
        assert verdict is not Verdict.HOLDS or load.values < 10, "a stale read was not found"
        broken.append(seconds)
        inconclusive += verdict is Verdict.INCONCLUSIVE
    return Row(load, operations, median(valid), median(broken), max(valid + broken), inconclusive)


def draw(rows: list[Row], path: Path) -> None:
    """Plot the running time against the length of the history."""
    import matplotlib
    from matplotlib.figure import Figure

    matplotlib.rcParams |= {"svg.fonttype": "none", "svg.hashsalt": "ds101"}  # keep text as text, and IDs stable
    figure = Figure(figsize=(8, 4.5), layout="constrained")
    axes = figure.subplots()
    for number, load in enumerate(LOADS):
        series = [row for row in rows if row.load is load]
        sizes = [row.operations for row in series]
        axes.plot(sizes, [row.valid for row in series], color=f"C{number}", marker="o", label=load.name)
        axes.plot(sizes, [row.broken for row in series], color=f"C{number}", marker="x", linestyle="--")
    axes.set(
        xscale="log", yscale="log", xlabel="operations", ylabel="seconds",
        title=f"Checking a history of {CLIENTS} clients and {KEYS} keys\n(solid: valid; dashed: one stale read)",
    )  # fmt: skip
    axes.legend(frameon=False, loc="lower right")
    axes.xaxis.set_major_formatter("{x:,.0f}")
    axes.yaxis.set_major_formatter("{x:g}")
    figure.savefig(path, metadata={"Date": None} if path.suffix == ".svg" else None)


def rows() -> Iterator[Row]:
    """Measure and print each workload at each length."""
    for load in LOADS:
        print(f"{load.name}: {CLIENTS} clients over {KEYS} keys, medians of {SEEDS} seeds")
        for operations in HISTORY_LENGTHS:
            row = measure(load, operations)
            inconclusive = f"   inconclusive: {row.inconclusive}" if row.inconclusive else ""
            print(
                f"  {operations:>6,} operations   holds {row.valid * 1000:7.1f} ms   "
                f"broken {row.broken * 1000:7.1f} ms   longest {row.worst * 1000:7.1f} ms{inconclusive}"
            )
            yield row


def compare() -> list[Comparison]:
    """Measure a valid and a broken history for each workload and seed."""
    comparisons = []
    for load in LOADS:
        valid = [atomic(load, OPERATIONS, seed) for seed in range(SEEDS)]
        histories = [*valid, *(stale(history, seed) for seed, history in enumerate(valid))]
        slowest = max(histories, key=lambda history: time_check(history)[0])
        name = f"linearizability of {OPERATIONS:,} operations ({load.name})"
        limit = 0.8 if load.compare_and_set else 0.25
        comparisons.append(against_baseline(name, partial(time_check, slowest), at_most=limit, repeats=3))
    return comparisons


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Measure the linearizability checker.")
    parser.add_argument("--picture", type=Path, help="plot time against history length in this .svg or .png file")
    if picture := parser.parse_args().picture:
        draw(list(rows()), picture)
    raise SystemExit(0 if show(compare()) else 1)
