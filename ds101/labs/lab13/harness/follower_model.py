"""A reference model of a follower, which represents a log by the terms of its entries."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple


def common_length(first: Sequence[int], second: Sequence[int]) -> int:
    """Return the length of the longest common prefix of two logs."""
    pairs = enumerate(zip(first, second, strict=False))
    return next((index for index, (left, right) in pairs if left != right), min(len(first), len(second)))


class FollowerModel(NamedTuple):
    """The state of a correct follower. Each method that handles a message returns the next state and the decision."""

    term: int = 0
    voted_for: str = ""
    log: tuple[int, ...] = ()
    committed: int = 0

    def in_term(self, term: int) -> FollowerModel:
        """Return the state after a message from this term."""
        return self._replace(term=term, voted_for="") if term > self.term else self

    def append(
        self, term: int, commit: int, previous: int, previous_term: int, terms: Sequence[int]
    ) -> tuple[FollowerModel, bool]:
        """Handle an AppendEntries whose entries have these terms."""
        state, end = self.in_term(term), previous + len(terms)
        if term < self.term or previous < 0 or (0, *self.log)[previous : previous + 1] != (previous_term,):
            return state, False
        log = self.log if self.log[previous:end] == tuple(terms) else (*self.log[:previous], *terms)
        return state._replace(log=log, committed=max(self.committed, min(commit, end))), True

    def vote(self, candidate: str, term: int, last_index: int, last_term: int) -> tuple[FollowerModel, bool]:
        """Handle a RequestVote."""
        state = self.in_term(term)
        is_up_to_date = (last_term, last_index) >= (max(self.log, default=0), len(self.log))
        granted = term == state.term and state.voted_for in ("", candidate) and is_up_to_date
        return state._replace(voted_for=candidate) if granted else state, granted
