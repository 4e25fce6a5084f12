"""Task 3: the store keeps Raft's safety properties, is linearizable, and is available with a majority."""

from __future__ import annotations

from ds101.checks.result import CheckResult
from ds101.labs.lab13.analysis.client_history import check_linearizable
from ds101.labs.lab13.analysis.progress import check_availability
from ds101.labs.lab13.analysis.protocol_monitor import Monitor, Rule
from ds101.labs.lab13.stages import STORE_CLUSTERS, STORE_LEADER, STORE_REPEATS, STORE_TAKEOVER
from ds101.labs.specification import property_of
from ds101.labs.stages.trace_filters import requests_and_faults
from ds101.trials import Run


@property_of(
    "lab13",
    points=2,
    title="one leader a term",
    display_name="election safety",
    hint="Which votes did the leader count? Did a node forget its term or its vote, including a vote for itself?",
    needs=("Store",),
    stages=(STORE_TAKEOVER, STORE_REPEATS, STORE_LEADER, *STORE_CLUSTERS),
)
def election_safety(run: Run) -> CheckResult:
    """A node votes at most once per term, and it is the leader only from when it has the votes of a majority in its
    term until it sees a higher term. There is at most one leader per term.
    """
    return run.analysis(Monitor).result(Rule.ELECTION)


@property_of(
    "lab13",
    points=8,
    title="what is committed stays",
    display_name="log matching and leader completeness",
    hint="Which nodes had stored the entry, and from which term is it? Do they still have it after a crash, and do "
    "they compare it with a candidate's log when they vote?",
    needs=("Store",),
    stages=(STORE_TAKEOVER, STORE_REPEATS, STORE_LEADER, *STORE_CLUSTERS),
)
def log_matching(run: Run) -> CheckResult:
    """If two logs have an entry with the same index and term, they are identical up to that entry. Nodes follow the
    rules of tasks 1 and 2 for storing and committing entries, and every later leader has each committed entry.
    """
    return run.analysis(Monitor).result(Rule.LOG, Rule.COMMIT, Rule.ACCEPT)


@property_of(
    "lab13",
    points=8,
    title="as if there were one copy",
    display_name="linearizability",
    hint="Was the request committed when the node replied? What happens if a request appears in the log twice, or if "
    "another leader overwrites it?",
    needs=("Store",),
    stages=(STORE_TAKEOVER, STORE_REPEATS, STORE_LEADER, *STORE_CLUSTERS),
)
def linearizability(run: Run) -> CheckResult:
    """Each request is executed exactly once, no matter how often it is sent, at a single instant between its first
    transmission and its first Reply. A Reply is sent only for a committed request, and it contains that request's
    result. A request without a Reply may take effect at any time after it is sent, or never.
    """
    return check_linearizable(run)


@property_of(
    "lab13",
    points=4,
    title="a majority answers",
    display_name="majority availability",
    hint="Is there a leader? If so, which entry is not committed yet, and what is the leader waiting for? Does a retry "
    "get a Reply too?",
    needs=("Store",),
    stages=(STORE_TAKEOVER, STORE_REPEATS, *STORE_CLUSTERS),
    liveness=True,
    trace_filter=requests_and_faults,
)
def availability(run: Run) -> CheckResult:
    """Starting 20 maximum election timeouts after the last fault, and as long as a majority is running, a client that
    tries each node in turn receives a Reply, even to a retry. The leader brings every running follower up to date.
    A majority that cannot reach the other nodes replies within a minute.
    """
    return check_availability(run)
