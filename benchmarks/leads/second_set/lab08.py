"""Held-out bugs in the reference solution of lab08."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab08",
        "old members stored: a new configuration keeps the previous list of servers",
        {"(self.number + 1, servers, owners)": "(self.number + 1, self.servers, owners)"},
        "fair shares",
    ),
    listed(
        "lab08",
        "version forgotten: an acknowledged migration resets the shard's version",
        {"self.keep(confirmed.shard, version, place, None)": "self.keep(confirmed.shard, 0, place, None)"},
        "one server at a time",
    ),
    listed(
        "lab08",
        "partial answer recorded: a shard remembers only its own balances for a retry",
        {"self.changed(content, request, mine, balances)": "self.changed(content, request, mine, balances and mine)"},
        "one transfer after the other",
    ),
]
