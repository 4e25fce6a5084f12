"""Task 1: the store is linearizable, available with a majority, and bounded in size."""

from __future__ import annotations

from ds101.checks.result import CheckResult
from ds101.labs.lab14.analysis.client_history import check_safety
from ds101.labs.lab14.analysis.progress import check_availability
from ds101.labs.lab14.analysis.state import check_growth
from ds101.labs.lab14.stages import STORE, STORE_GROWTH
from ds101.labs.specification import property_of
from ds101.trials import Run


@property_of(
    "lab14",
    points=10,
    title="linearizability",
    hint="What had a majority stored when the node replied? What happens if a request arrives again?",
    needs=("Store",),
    stages=(*STORE.simulated, STORE.processes),
)
def linearizability(run: Run) -> CheckResult:
    """Each request is executed exactly once, at a single instant between its first transmission and its first Reply.
    A request without a Reply may take effect at any later time, or never.
    """
    return run.analysis(check_safety)


@property_of(
    "lab14",
    points=6,
    title="availability",
    hint="What is each node waiting for, and who will send it again if it was lost?",
    needs=("Store",),
    stages=STORE.simulated,
    liveness=True,
)
def availability(run: Run) -> CheckResult:
    """If a majority is running and connected, a client that tries its nodes in turn gets a Reply within 60 s."""
    return run.analysis(check_availability)


@property_of(
    "lab14",
    points=4,
    title="bounded state",
    hint="What does a node keep for each request, and when does it discard that? Even if a peer is down?",
    needs=("Store",),
    stages=(STORE_GROWTH,),
    show_run=False,
)
def bounded_state(run: Run) -> CheckResult:
    """With the same clients and keys, a node's state never exceeds its peak in the first 100 requests by 50% or by
    20 kB, even if another node is down.
    """
    return check_growth(run)
