"""Task 3: shards move between groups without breaking the store, and a group deletes what it gave away."""

from __future__ import annotations

from ds101.checks.result import CheckResult
from ds101.labs.lab14.analysis.client_history import check_safety
from ds101.labs.lab14.analysis.progress import check_availability
from ds101.labs.lab14.analysis.state import check_deletion
from ds101.labs.lab14.stages import DELETION, SHARDED
from ds101.labs.specification import property_of
from ds101.trials import Run


@property_of(
    "lab14",
    points=10,
    title="linearizability across moves",
    hint="At which point in its order of commands does a group stop or start serving a shard? What moves along with "
    "the values? What if a message of an earlier move arrives now?",
    needs=("ShardedStore",),
    stages=(*SHARDED.simulated, SHARDED.processes),
)
def sharded_linearizability(run: Run) -> CheckResult:
    """While shards move, the store is still linearizable, and it still executes each request exactly once."""
    return run.analysis(check_safety)


@property_of(
    "lab14",
    points=6,
    title="independent groups",
    hint="Which group has the shard, and which step of its move is unfinished? Who repeats that step?",
    needs=("ShardedStore",),
    stages=SHARDED.simulated,
    liveness=True,
)
def independent_groups(run: Run) -> CheckResult:
    """A request gets a Reply within 60 s if a majority of its shard's owner is running and connected. Until a Move has
    its Reply, the shard may also need a majority of the target. No other group matters.
    """
    return run.analysis(check_availability)


@property_of(
    "lab14",
    points=4,
    title="deletion of moved shards",
    hint="How does the source learn that it may delete its copy? What if that message is lost? Do all nodes learn it?",
    needs=("ShardedStore",),
    stages=(DELETION,),
    show_run=False,
)
def deletion(run: Run) -> CheckResult:
    """After a Move has its Reply, 10 s without faults and 100 more writes to the source's other shards, no node of the
    source has the shard's values.
    """
    return check_deletion(run)
