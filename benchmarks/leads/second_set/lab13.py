"""Held-out bugs in the reference solution of lab13."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab13",
        "reply credited with the whole log: a success counts for entries that were appended later",
        {"max(self.match_index[follower], reply.index)": "self.entries.last_index"},
        "a leader counts",
    ),
    listed(
        "lab13",
        "only the leader records results: a new leader applies a retry again",
        {
            "self.answers[request.client] = (request.number, value)": (
                'if self.role == "leader":\n                self.answers[request.client] = (request.number, value)'
            ),
        },
        "as if there were one copy",
    ),
    listed(
        "lab13",
        "commit index capped by the log: a follower commits entries that the leader has not confirmed",
        {"min(request.leader_commit, end)": "min(request.leader_commit, self.entries.last_index)"},
        "what is committed stays",
    ),
]
