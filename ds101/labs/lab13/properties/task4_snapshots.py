"""Task 4: snapshots bound a node's state without changing the behavior of the store."""

from __future__ import annotations

from ds101.checks.result import CheckResult, broken, first_broken, holds, inconclusive
from ds101.labs.lab13.analysis.client_history import check_linearizable
from ds101.labs.lab13.analysis.follower_replies import check_replies
from ds101.labs.lab13.analysis.progress import check_availability
from ds101.labs.lab13.analysis.protocol_monitor import Monitor, Rule
from ds101.labs.lab13.given import Reply, Request
from ds101.labs.lab13.scenarios.systems import FEW_REQUESTS, MANY_REQUESTS
from ds101.labs.lab13.stages import COMPACT_STAGES, GROWTH
from ds101.labs.specification import property_of
from ds101.labs.stages.student_nodes import Measured
from ds101.trials import Run

MAX_GROWTH = 1.2


@property_of(
    "lab13",
    points=3,
    title="a state that stays small",
    display_name="bounded state",
    hint="What does your node keep for each request, and when does it discard that?",
    needs=("CompactStore",),
    stages=(GROWTH,),
    show_run=False,
)
def bounded_state(run: Run) -> CheckResult:
    """After 2,000 requests from the same clients for the same keys, the peak size of a node's state is at most 1.2
    times its peak size after 200, even if a follower is down.
    """
    sizes: dict[str, list[int]] = {}
    for operation in run.history:
        if isinstance(operation.reply, Measured):
            sizes.setdefault(operation.node, []).append(operation.reply.size)
    requests = [operation for operation in run.history if isinstance(operation.request, Request)]
    answered = [operation for operation in requests if isinstance(operation.reply, Reply)]
    if len(answered) < 0.95 * len(requests):
        return inconclusive("Fewer than 95% of the requests were answered.")
    total = len({operation.request for operation in requests})
    for node, measured in sizes.items():
        early, late = max(measured[: len(measured) // 2]), max(measured[len(measured) // 2 :])
        if late > MAX_GROWTH * early:
            return broken(
                f"The state of {node} peaked at {early:,} bytes after about {FEW_REQUESTS} requests, "
                f"and at {late:,} bytes after about {round(total, -2):,}."
            )
    if not any(operation.request.value is None and operation.reply.value for operation in answered):
        return inconclusive("No read returned a value.")
    return holds() if total > MANY_REQUESTS else inconclusive(f"The run did not reach {MANY_REQUESTS:,} requests.")


@property_of(
    "lab13",
    points=4,
    title="a node that was away catches up",
    display_name="snapshot catch-up",
    hint="What does the leader send if it has discarded the entries that a node lacks? What does a node reply if its "
    "own snapshot already covers part or all of a message?",
    needs=("CompactStore",),
    stages=COMPACT_STAGES,
    liveness=True,
)
def snapshot_catch_up(run: Run) -> CheckResult:
    """With log compaction, a majority still answers requests starting 20 maximum election timeouts after the last
    fault, and nodes that had fallen behind catch up. A follower acknowledges each snapshot of the current leader, and
    accepts entries that overlap its own snapshot.
    """
    if run.settings.get("scripted"):
        return first_broken(check_availability(run), check_replies(run, "AppendEntries"))
    return first_broken(run.analysis(Monitor).result(Rule.ACCEPT), check_availability(run))


@property_of(
    "lab13",
    points=3,
    title="snapshots change nothing",
    display_name="snapshot safety",
    hint="Besides the values, what must a snapshot contain for the store to behave as if it had executed every "
    "request? What is in storage if the node crashes between two assignments? What if a snapshot arrives late?",
    needs=("CompactStore",),
    stages=COMPACT_STAGES,
)
def snapshot_safety(run: Run) -> CheckResult:
    """With log compaction, the safety properties of task 3 still hold. No node loses an entry that it has acknowledged,
    or acknowledges a snapshot from an earlier term.
    """
    return first_broken(run.analysis(Monitor).result(Rule.ELECTION, Rule.COMMIT, Rule.LOG), check_linearizable(run))
