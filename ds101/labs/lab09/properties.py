"""The graded properties of lab09, in the order of its tasks."""

from functools import partial

from ds101.checks.result import CheckResult
from ds101.labs.lab09.analysis import (
    lost_writes,
    missed_deadlines,
    repeated_writes,
    unauthorized_replies,
    verdict,
    without_heartbeats,
)
from ds101.labs.lab09.stages import RECOVERY_SAFETY_STAGES, RECOVERY_STAGES, REPLICA_STAGES, STORE_STAGES
from ds101.labs.specification import property_of
from ds101.trials import Run

# Task 1: a single server executes each request once.

store_property = partial(property_of, "lab09", needs=("Store",), stages=STORE_STAGES, trace_filter=without_heartbeats)


@store_property(
    points=4,
    title="exactly-once semantics",
    hint="What do you do with a request whose number is equal to the client's latest one, or lower than it?",
)
def exactly_once(run: Run) -> CheckResult:
    """Every reply has the correct value. A write takes effect at most once, and its retries get the same reply."""
    return verdict(run, repeated_writes, is_linearizable=True)


@store_property(
    points=2,
    title="primary-only service",
    hint="Which server does self.view name as the primary? What does a client get if your first reply was lost?",
    liveness=True,
)
def primary_replies(run: Run) -> CheckResult:
    """Only the primary replies. Once all faults have ended, it answers every request within 10 periods."""
    return verdict(run, unauthorized_replies, missed_deadlines)


# Task 2: the backup takes over without losing a write, and the old primary serves nothing.

replica_property = partial(
    property_of, "lab09", needs=("Replica",), stages=REPLICA_STAGES, trace_filter=without_heartbeats
)


@replica_property(
    points=4,
    title="durability",
    hint="At the moment when the primary replies, how does it know that the backup has this particular request?",
)
def durability(run: Run) -> CheckResult:
    """An acknowledged write is visible to all later requests, even after a failover, until a put replaces it."""
    return verdict(run, lost_writes)


@replica_property(
    points=4,
    title="no split brain",
    hint="The old primary may not have heard of the new view. Which server has, and how can it stop the old primary"
    " from answering, even for a get?",
)
def no_split_brain(run: Run) -> CheckResult:
    """A server answers only as the primary, and never a request that began after its successor took over."""
    return verdict(run, unauthorized_replies)


@replica_property(
    points=3,
    title="linearizability",
    hint="Do both servers execute the same requests in the same order, even if messages are duplicated or "
    "reordered? Does the backup update its deduplication table?",
)
def linearizability(run: Run) -> CheckResult:
    """Every request takes effect once, at a single instant between its first attempt and its reply, and all retries of
    a write get the same reply.
    """
    return verdict(run, repeated_writes, is_linearizable=True)


@replica_property(
    points=3,
    title="availability",
    hint="What happens if a message to or from the backup is lost? What happens to a waiting request when the view "
    "no longer has a backup?",
    liveness=True,
)
def availability(run: Run) -> CheckResult:
    """When there are no faults and the view does not change, the primary answers every request within 10 periods."""
    return verdict(run, missed_deadlines)


# Task 3: a new backup receives the whole state, so the store survives one failure after another.

recovery_property = partial(
    property_of, "lab09", needs=("RecoveringReplica",), stages=RECOVERY_STAGES, trace_filter=without_heartbeats
)


@recovery_property(
    points=3,
    title="backup recovery",
    hint="What happens if the state or its acknowledgment is lost, or arrives before the backup knows the view? Do "
    "both servers agree on the next index afterward?",
    liveness=True,
)
def recovery(run: Run) -> CheckResult:
    """When there are no faults and the view does not change, the backup calls ready() and the primary answers every
    request, each within 10 periods.
    """
    return verdict(run, missed_deadlines)


@recovery_property(
    points=4,
    title="deduplication after state transfer",
    hint="A client retries a request that was executed before this server became the backup. How does the server "
    "recognize it?",
    stages=RECOVERY_SAFETY_STAGES,
)
def deduplication(run: Run) -> CheckResult:
    """A put or append takes effect at most once, and its retries get the same reply from every later primary."""
    return verdict(run, repeated_writes)


@recovery_property(
    points=5,
    title="linearizability across views",
    hint="What does a delayed or duplicated message from this view or an earlier one do to each server? Does the "
    "backup have every acknowledged write when it calls ready()?",
    stages=RECOVERY_SAFETY_STAGES,
)
def linearizability_across_views(run: Run) -> CheckResult:
    """Through any number of view changes, no acknowledged write is lost, no deposed primary serves a request, and the
    history is linearizable.
    """
    return verdict(run, unauthorized_replies, lost_writes, is_linearizable=True)
