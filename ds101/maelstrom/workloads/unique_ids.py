"""The unique-ids workload, in which the nodes generate IDs that must all be different."""

from collections.abc import Sequence
from typing import Any

from ds101.checks.result import CheckResult, broken, check, holds, inconclusive
from ds101.checks.values import hashable
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.workloads.base import Finding, Requests, Workload
from ds101.maelstrom.workloads.evidence import finding, step
from ds101.maelstrom.workloads.replies import ANYTHING, check_replies, shown
from ds101.text import counted
from ds101.verdict import Verdict


@check(
    hint="Can two nodes, or two threads of one node, choose the same ID? "
    "If nodes crash, does a node write to its disk before it replies?"
)
def ids_are_unique(history: History, nodes: Sequence[str]) -> CheckResult:
    """No ID is returned twice."""
    answered = [operation for operation in history if operation.outcome == "ok"]
    first_uses: dict[Any, Operation] = {}
    repeats = []
    for operation in answered:
        try:
            first = first_uses.setdefault(hashable(operation.reply["id"]), operation)
        except RecursionError:
            return inconclusive(f"{operation.node} returned an ID that is nested too deeply to compare.")
        if first is not operation:
            repeats.append((first, operation))
    if repeats:
        first, second = repeats[0]
        nodes = f"{first.node} twice" if first.node == second.node else f"both {first.node} and {second.node}"
        headline = (
            f"The ID {shown(first.reply['id'])} was returned by {nodes}. "
            f"In all, {len(repeats):,} of {len(answered):,} replies repeated an earlier ID."
        )
        return broken(headline, [step(first), step(second)], [first, second])
    if len(answered) < 2:
        return inconclusive("The nodes returned fewer than two IDs, so there was nothing to compare.")
    if len(nodes) > 1 and all(operation.node == answered[0].node for operation in answered):
        return inconclusive(f"Only {answered[0].node} returned IDs, so those of different nodes were not compared.")
    return holds(counted(len(answered), "different ID"))


class UniqueIds(Workload):
    """Clients ask for IDs. An ID may be any JSON value, and 1, 1.0, "1" and true are different IDs."""

    def requests(self, client: str) -> Requests:
        while True:
            yield Body("generate")

    def check(self, history: History, final: History) -> list[Finding]:
        replies = check_replies(history, {"generate": {"id": ANYTHING}})
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        return [replies, finding("unique IDs", ids_are_unique(history, self.settings.nodes))]
