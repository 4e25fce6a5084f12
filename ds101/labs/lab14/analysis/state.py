"""The checks of what the nodes keep in their attributes and their storage."""

from __future__ import annotations

from ds101.checks.result import CheckResult, broken, inconclusive
from ds101.history import requests_in
from ds101.labs.lab14.analysis.client_history import check_safety
from ds101.labs.lab14.given import Request, is_reply
from ds101.labs.lab14.harness.nodes import StateSearched
from ds101.labs.lab14.scenarios.state_size import DELETION_TIME, MOVED_SHARD, WINDOW
from ds101.labs.stages.student_nodes import Measured
from ds101.text import join_names
from ds101.trials import Run

MAX_GROWTH = 1.5
MAX_GROWTH_IN_BYTES = 20_000  # Otherwise, a large constant would hide any growth.


def check_growth(run: Run) -> CheckResult:
    """Compare each node's peak size in the last requests of a run with its peak size in the first ones."""
    if problem := unanswered_request(run):
        return broken(problem)
    sizes: dict[str, list[tuple[int, int]]] = {}  # For each node, the number of requests so far and the size.
    total = 0
    for operation in run.history:
        if isinstance(operation.request, Request):
            total = operation.request.number
        elif isinstance(operation.reply, Measured):
            sizes.setdefault(operation.node, []).append((total, operation.reply.size))
    for node, measurements in sizes.items():
        early = max(size for requests, size in measurements if requests <= WINDOW)
        late = max((size for requests, size in measurements if requests > WINDOW), default=0)
        if late > min(MAX_GROWTH * early, early + MAX_GROWTH_IN_BYTES):
            outage = f" {join_names(sorted(run.down))} was down the whole time." if run.down else ""
            return broken(
                f"The state of {node} peaked at {early:,} bytes in the first {WINDOW} requests, "
                f"and at {late:,} bytes in the last {WINDOW} of {total:,}.{outage}"
            )
    return run.analysis(check_safety)  # A store that forgets its data stays small too.


def check_deletion(run: Run) -> CheckResult:
    """Check that no node of the source still has the values of a moved shard, and that the target does."""
    if problem := unanswered_request(run):
        return broken(problem)
    searches = [operation for operation in run.history if isinstance(operation.reply, StateSearched)]
    if not searches:
        return inconclusive("The run ended before the nodes were searched.")
    keepers = [search.node for search in searches if search.reply.was_found]
    if keepers:
        return broken(
            f"Group a gave shard {MOVED_SHARD} to group b {run.settings['fault']}. After {DELETION_TIME:.0f} s without "
            f"faults and {WINDOW} more writes, the shard's values were still in the state of {join_names(keepers)}."
        )
    return run.analysis(check_safety)


def unanswered_request(run: Run) -> str:
    """Describe a request that its client gave up on, or return an empty string if all have replies."""
    for operation in requests_in(run.history, Request, is_reply):
        if operation.outcome != "ok":
            return f"The measurement ended early, because {operation.request!r} got no Reply."
    return ""
