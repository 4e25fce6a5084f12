"""Held-out bugs in the reference solution of lab09."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab09",
        "only appends recorded: puts are considered idempotent and are not deduplicated",
        {
            "self.latest[request.client] = (seq, value)": (
                'if request.op == "append":\n                self.latest[request.client] = (seq, value)'
            ),
        },
        "exactly-once semantics",
    ),
    listed(
        "lab09",
        "index not installed: a new backup keeps its own count of executed requests",
        {"data, latest, self.executed = transfer.state": "data, latest, _ = transfer.state"},
        "deduplication after state transfer",
    ),
    listed(
        "lab09",
        "backup only counts: it acknowledges a Forward without executing the request",
        {"                self.execute(forward.request)\n": ""},
        "durability",
    ),
]
