"""The g-counter and pn-counter workloads. The counters are eventually consistent, so only final reads are checked."""

from collections import Counter
from collections.abc import Sequence, Set
from typing import ClassVar

from ds101.checks.result import CheckResult, broken, check, inconclusive
from ds101.history import History
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import Finding, Requests
from ds101.maelstrom.workloads.evidence import finding, step
from ds101.maelstrom.workloads.final_reads import EventuallyConsistent, holds_if_all_were_read, successful_reads
from ds101.maelstrom.workloads.replies import INTEGER, check_replies
from ds101.text import counted
from ds101.verdict import Verdict


class PossibleSums:
    """The values that a counter can have after some certain adds and any subset of some uncertain ones.

    >>> sums = PossibleSums(10, [-1, 4])
    >>> [value for value in range(20) if value in sums]
    [9, 10, 13, 14]
    """

    def __init__(self, certain: int, uncertain: Sequence[int]) -> None:
        self.lowest = certain + sum(delta for delta in uncertain if delta < 0)
        self.highest = certain + sum(delta for delta in uncertain if delta > 0)
        # Bit i says whether `lowest + i` is possible. Leaving out a negative delta adds its absolute value to that.
        self._bits = 1
        for size, remaining in Counter(map(abs, uncertain)).items():
            batch = 1
            while remaining:  # Batches of 1, 2, 4, ... equal deltas can form every count, in few shifts.
                self._bits |= self._bits << (size * batch)
                remaining -= batch
                batch = min(2 * batch, remaining)

    def __contains__(self, value: int) -> bool:
        return self.lowest <= value <= self.highest and bool(self._bits >> (value - self.lowest) & 1)


def _deltas(history: History, outcomes: Set[str]) -> list[int]:
    return [add.request["delta"] for add in history if add.request.type == "add" and add.outcome in outcomes]


@check(
    hint="Can an add be lost, or be counted twice when a message is repeated? Can a read return stale data, as seq-kv "
    "may? A definite error, such as code 22, promises that the add had no effect."
)
def sums_are_correct(history: History, final: History, nodes: Sequence[str]) -> CheckResult:
    """Every node's final read is the sum of all acknowledged adds and any of the adds whose outcome is unknown."""
    acknowledged = _deltas(history, {"ok"})
    uncertain = _deltas(history, {"info", "open"})
    total = sum(acknowledged)
    possible = PossibleSums(total, uncertain)
    reads = successful_reads(final)
    if wrong := [read for read in reads if read.reply["value"] not in possible]:
        read, value = wrong[0], wrong[0].reply["value"]
        steps = [f"The nodes acknowledged {counted(len(acknowledged), 'add')}, with a sum of {total}."]
        if uncertain:
            steps.append(f"The outcome of {counted(len(uncertain), 'other add')} is unknown.")
        steps.append(step(read))
        if len(reads) > 1:
            values = ", ".join(dict.fromkeys(f"{other.reply['value']} on {other.node}" for other in reads))
            steps.append(f"· The final values were {values}.")
        if possible.lowest == possible.highest:
            problem = f"it must be {total}"
        elif possible.lowest <= value <= possible.highest:
            problem = f"no combination of the unacknowledged adds leads from {total} to that value"
        else:
            problem = f"it must be between {possible.lowest} and {possible.highest}"
        return broken(f"The final value on {read.node} is {value}, but {problem}.", steps, [read])
    if not any(acknowledged):
        return inconclusive("No add that changes the counter was acknowledged.")
    return holds_if_all_were_read(f"{counted(len(acknowledged), 'acknowledged add')} on every node", final, nodes)


class PnCounter(EventuallyConsistent):
    """Clients read the counter, and add integers from -5 to 4."""

    deltas: ClassVar[range] = range(-5, 5)
    share_of_adds: ClassVar[float] = 1 / 2

    def requests(self, client: str) -> Requests:
        while True:
            if self.random.random() < self.share_of_adds:
                yield Body("add", delta=self.random.choice(self.deltas))
            else:
                yield Body("read")

    def check(self, history: History, final: History) -> list[Finding]:
        replies = check_replies([*history, *final], {"add": {}, "read": {"value": INTEGER}})
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        return [replies, finding("counter convergence", sums_are_correct(history, final, self.settings.nodes))]


class GCounter(PnCounter):
    """Clients read the counter, and add integers from 0 to 4."""

    deltas = range(5)
    share_of_adds = 1 / 3
