"""The g-set and broadcast workloads. Both add integers to a replicated grow-only set, with different messages.

A run can read many millions of elements, so the checks process each read with set operations instead of a loop.
"""

from collections.abc import Sequence
from functools import cached_property
from itertools import count
from math import inf
from typing import ClassVar

from ds101.checks.result import CheckResult, broken, check, holds, inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.figures import Percentiles
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding, Requests
from ds101.maelstrom.workloads.evidence import finding, step
from ds101.maelstrom.workloads.final_reads import EventuallyConsistent, holds_if_all_were_read, successful_reads
from ds101.maelstrom.workloads.replies import INTEGER, check_replies, list_of, or_null
from ds101.maelstrom.workloads.topologies import TOPOLOGIES
from ds101.text import counted, join_names
from ds101.units import Seconds
from ds101.verdict import Verdict


class SetHistory:
    """The adds and reads of a run whose replies are well formed.

    Attributes:
        adds: The operation that added each element.
        reads: The successful reads of both phases.
        final: The operations of the final phase.
    """

    def __init__(self, history: History, final: History, element_field: str, read_field: str) -> None:
        self.adds = {add.request[element_field]: add for add in history if add.request.type != "read"}
        self.reads = successful_reads([*history, *final])
        self.final = final
        self._read_field = read_field

    def elements(self, read: Operation) -> Sequence[int]:
        """Return the elements that a read returned. Go encodes an empty slice as null, which Maelstrom accepts."""
        return read.reply[self._read_field] or ()

    @cached_property
    def first_reads(self) -> dict[int, Operation]:
        """For each element that was read, the first read to return it, in the order in which those reads ended."""
        first: dict[int, Operation] = {}
        for read in sorted(self.reads, key=_end):
            first.update(dict.fromkeys(sorted(set(self.elements(read)).difference(first)), read))
        return first

    def stable_latencies(self) -> dict[int, Seconds]:
        """Return the stable latency of each element that the last read returned.

        It is the time from the first reply that confirmed the element, to its add or to a read, until the start of the
        last read that lacked it. It is zero if no later read lacked the element.
        """
        latest_first = sorted(self.reads, key=lambda read: read.began, reverse=True)
        in_all_later_reads = self.adds.keys() & self.elements(latest_first[0]) if latest_first else set()
        latencies = dict.fromkeys(in_all_later_reads, 0.0)
        for read in latest_first:
            lacking = in_all_later_reads.difference(self.elements(read))
            in_all_later_reads -= lacking
            for element in lacking:
                confirmed = min(_end(self.adds[element]), _end(self.first_reads[element]))
                latencies[element] = max(0.0, read.began - confirmed)
        return latencies


def _end(operation: Operation) -> Seconds:
    """Return the time at which an operation succeeded, or infinity if it did not."""
    return operation.ended if operation.outcome == "ok" and operation.ended is not None else inf


@check(
    hint="Does a read return anything but the elements that clients sent? "
    "A definite error, such as code 11, promises that the request had no effect."
)
def nothing_is_invented(run: SetHistory) -> CheckResult:
    """A read returns only elements that a client has sent, and whose request did not fail."""
    for element, read in run.first_reads.items():
        add = run.adds.get(element)
        if add is None:
            return broken(f"{read.node} returned {element}, which no client sent.", [step(read)], [read])
        if _end(read) < add.began:
            headline = f"{read.node} returned {element} before a client sent it."
            return broken(headline, [step(read), step(add)], [read, add])
        if add.outcome == "fail":
            headline = f"{read.node} returned {element}, although the request to add it had definitely failed."
            return broken(headline, [step(add), step(read)], [add, read])
    return holds(counted(len(run.reads), "read")) if run.reads else inconclusive("No read succeeded.")


@check(
    hint="Does a node send an element again until the receiver acknowledges it? Can every node reach every other? "
    "If nodes crash, is an element on a disk before a client learns of it?"
)
def nothing_is_lost(run: SetHistory, nodes: Sequence[str]) -> CheckResult:
    """Every node's final read contains every element that was acknowledged or read before the final phase."""
    acknowledged = {element: add for element, add in run.adds.items() if add.outcome == "ok"}
    # An unacknowledged add may take effect between two final reads, so only an earlier read makes it required.
    final_began = min((operation.began for operation in run.final), default=inf)
    read_earlier = {element: read for element, read in run.first_reads.items() if _end(read) < final_began}
    confirmations = read_earlier | acknowledged
    required = confirmations.keys() & run.adds.keys()
    missing = [(read, required.difference(run.elements(read))) for read in successful_reads(run.final)]
    if lost := set().union(*(elements for _, elements in missing)):
        element = min(lost)
        lacking = [read for read, elements in missing if element in elements]
        names = join_names(dict.fromkeys(read.node for read in lacking))
        headline = (
            f"The element {element} is missing from the final read of {names}. "
            f"In all, at least one node lacks {len(lost):,} of {counted(len(required), 'element')}."
        )
        add = run.adds[element]
        evidence = [add, lacking[0]] if element in acknowledged else [add, read_earlier[element], lacking[0]]
        return broken(headline, map(step, evidence), evidence)
    if not acknowledged:
        return inconclusive("No element was acknowledged.")
    return holds_if_all_were_read(f"{counted(len(required), 'element')} on every node", run.final, nodes)


class GSet(EventuallyConsistent):
    """Half of the requests add the next integer, starting from 0, and the others read the set."""

    add_type: ClassVar[str] = "add"
    element_field: ClassVar[str] = "element"
    read_field: ClassVar[str] = "value"

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._elements = count()

    def requests(self, client: str) -> Requests:
        while True:
            if self.random.random() < 0.5:
                yield Body(self.add_type, **{self.element_field: next(self._elements)})
            else:
                yield Body("read")

    def check(self, history: History, final: History) -> list[Finding]:
        replies = self._check_replies(history, final)
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        run = SetHistory(history, final, self.element_field, self.read_field)
        return [
            replies,
            finding("no lost elements", nothing_is_lost(run, self.settings.nodes)),
            finding("no unexpected elements", nothing_is_invented(run)),
        ]

    def stable_latency(self, history: History, final: History) -> Percentiles | None:
        if self._check_replies(history, final).result.verdict is Verdict.BROKEN:
            return None
        run = SetHistory(history, final, self.element_field, self.read_field)
        return Percentiles.of(run.stable_latencies().values())

    def _check_replies(self, history: History, final: History) -> Finding:
        shapes = {self.add_type: {}, "read": {self.read_field: or_null(list_of(INTEGER))}}
        return check_replies([*history, *final], shapes)


class Broadcast(GSet):
    """A grow-only set whose nodes first receive a suggested topology, which they are free to ignore."""

    add_type = "broadcast"
    element_field = "message"
    read_field = "messages"

    def setup(self) -> Sequence[Body]:
        return [Body("topology", topology=TOPOLOGIES[self.settings.topology](self.settings.nodes))]
