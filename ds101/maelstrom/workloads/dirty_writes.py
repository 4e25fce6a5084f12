"""Dirty writes to registers, which transactions reveal by reading a key that they have already written.

A transaction that writes a key and then reads another transaction's value proves nothing alone. The program may let the
higher timestamp win, or it may buffer writes and read only committed values. Both designs order all transactions,
however, so neither produces a cycle of such reads. Maelstrom's checker does not use these reads.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise
from typing import NamedTuple

from ds101.checks.result import CheckResult, broken
from ds101.history import Operation
from ds101.maelstrom.workloads.evidence import step

HINT = "Can the steps of two transactions interleave? Hold a lock for the whole transaction, or buffer its writes."


class Overwrite(NamedTuple):
    """A transaction wrote one value to a key, and then read a value of another transaction."""

    key: int
    written: int
    read: int


def find_dirty_writes(history: Sequence[Operation]) -> CheckResult | None:
    """Return a failure, with the operations as its evidence, if transactions overwrote each other in a cycle."""
    overwrites = _overwrites(history)
    cycle = _find_cycle(overwrites)
    if not cycle:
        return None
    steps = []
    for victim, writer in pairwise(cycle):
        key, written, read = overwrites[victim][writer]
        observation = f"{history[victim].client} wrote {written} to key {key} and then read {read}"
        steps += [step(history[victim]), f"In that transaction, {observation}, which {history[writer].client} wrote."]
    operations = [history[index] for index in cycle[:-1]]
    headline = f"G0: dirty write. The writes of {len(operations)} transactions interleaved, and overwrote each other."
    return replace(broken(headline, steps, operations), hint=HINT)


def _overwrites(history: Sequence[Operation]) -> dict[int, dict[int, Overwrite]]:
    """Return, by their indexes, each transaction and the others whose values replaced its own."""
    writers: defaultdict[tuple[int, int], set[int]] = defaultdict(set)
    for index, operation in enumerate(history):
        for f, key, value in operation.request["txn"]:
            if f == "w":
                writers[key, value].add(index)
    overwrites: dict[int, dict[int, Overwrite]] = {}
    for index, operation in enumerate(history):
        if operation.outcome != "ok":
            continue
        own: dict[int, int] = {}
        for f, key, value in operation.reply["txn"]:
            if f == "w":
                own[key] = value
            elif key in own and len(writers[key, value]) == 1 and index not in writers[key, value]:
                (writer,) = writers[key, value]
                overwrites.setdefault(index, {}).setdefault(writer, Overwrite(key, own[key], value))
    return overwrites


def _find_cycle(graph: dict[int, dict[int, Overwrite]]) -> list[int]:
    """Return a path that ends where it begins, preferably through only two transactions, or an empty list."""
    for first, successors in graph.items():
        for second in successors:
            if first in graph.get(second, ()):
                return [first, second, first]
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return list(reversed(error.args[1]))  # The sorter takes the edges to point at predecessors.
    return []
