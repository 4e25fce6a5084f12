"""What the eventually consistent workloads share: after the faults have ended, every node is read once more."""

from collections.abc import Iterable, Sequence
from itertools import cycle, islice

from ds101.checks.result import CheckResult, holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import Requests, Workload
from ds101.text import join_names


class EventuallyConsistent(Workload):
    """A workload whose verdict rests on a final read of every node."""

    has_final_phase = True
    counts_final_reads = True

    def final_readers(self) -> Sequence[str]:
        """Read once per client, as Maelstrom does, but include the nodes that have no client."""
        nodes = self.settings.nodes
        return list(islice(cycle(nodes), max(len(nodes), self.settings.concurrency)))

    def final_requests(self, node: str) -> Requests:
        yield Body("read")


def successful_reads(operations: Iterable[Operation]) -> list[Operation]:
    """Select the reads that returned a value."""
    return [operation for operation in operations if operation.request.type == "read" and operation.outcome == "ok"]


def holds_if_all_were_read(headline: str, final: History, nodes: Sequence[str]) -> CheckResult:
    """Return the result of a check that found no violation, which is inconclusive unless every node was read."""
    answered = {read.node for read in successful_reads(final)}
    if silent := [node for node in nodes if node not in answered]:
        return inconclusive(f"No final read of {join_names(silent, 'or')} succeeded.")
    return holds(headline)
