"""Whether the faults of a test occurred, and whether any request could have noticed them."""

from collections.abc import Sequence

from ds101.checks.result import holds, inconclusive
from ds101.event import listed
from ds101.history import Operation
from ds101.maelstrom.fault_schedule import KINDS, PARTITIONS
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding

STATE_ERRORS = (20, 22)  # A missing key and a failed comparison are results: they describe the node's state.
SHORTENED = (
    "The first fault of each kind was shorter than --nemesis-interval calls for, so that it fit into the test. "
    "Raise --time-limit for longer faults"
)


def check_faults(
    settings: Settings, faults: Sequence[InjectedFault], operations: Sequence[Operation] | None = None
) -> Finding:
    """Check that every requested kind of fault occurred and, if the operations are given, that they exercised it."""
    by_kind = {kind: [fault for fault in faults if fault.kind == kind] for kind in KINDS if kind in settings.nemesis}
    problem = _missing_kinds(settings, by_kind)
    if not problem and operations is not None:
        problem = _unnoticed_kinds(by_kind, operations) or _unobserved_restarts(by_kind.get("crash", []), operations)
    if problem:
        return Finding("fault injection", inconclusive(problem))
    summary = ", ".join(f"{kind}: {len(group)} (up to {_longest(group):.1f} s)" for kind, group in by_kind.items())
    if any(fault.is_shortened for fault in faults):
        summary += f". {SHORTENED}"
    return Finding("fault injection", holds(summary))


def _longest(faults: Sequence[InjectedFault]) -> float:
    return max((fault.ended or fault.began) - fault.began for fault in faults)


def _missing_kinds(settings: Settings, by_kind: dict[str, list[InjectedFault]]) -> str:
    missing = [kind for kind, group in by_kind.items() if not group]
    if not missing:
        return ""
    is_alone = missing[0] in PARTITIONS and len(settings.nodes) == 1
    advice = "A partition needs at least two nodes." if is_alone else "Raise --time-limit."
    return f"No {' and no '.join(missing)} occurred. {advice}"


def _unnoticed_kinds(by_kind: dict[str, list[InjectedFault]], operations: Sequence[Operation]) -> str:
    for kind, group in by_kind.items():
        if not any(_could_affect(fault, operation) for fault in group for operation in operations):
            return (
                f"No request was sent during any {kind}, so the fault may have had no effect. "
                "Raise --rate, --time-limit or --nemesis-interval."
            )
    return ""


def _could_affect(fault: InjectedFault, operation: Operation) -> bool:
    if fault.kind == "crash" and operation.began <= fault.began:
        return True  # However short it is, a crash erases what earlier requests have left in memory.
    return fault.overlaps(operation.began, operation.ended or operation.began)


def _unobserved_restarts(crashes: Sequence[InjectedFault], operations: Sequence[Operation]) -> str:
    """Describe the nodes that have a client, but served no request after any of their restarts.

    A success after every single restart would be too much to ask, because the next fault can follow at once.
    """
    restarts = {node: crash.ended for crash in reversed(crashes) for node in crash.stopped}
    served = {
        operation.node
        for operation in operations
        if (restarted := restarts.get(operation.node)) is not None
        and operation.began >= restarted
        and _was_served(operation)
    }
    with_clients = restarts.keys() & {operation.node for operation in operations}
    unobserved = sorted((with_clients or restarts.keys()) - served)
    if not unobserved:
        return ""
    return (
        f"No request succeeded on {listed(unobserved)} after a restart, so the recovery was not tested. "
        "Raise --time-limit or --rate, and check that a restarted node serves requests."
    )


def _was_served(operation: Operation) -> bool:
    reply = operation.reply
    is_result = reply is not None and reply.type == "error" and reply.fields.get("code") in STATE_ERRORS
    return operation.outcome == "ok" or is_result
