"""Measure what an invariant adds to the time of a search: `python -m benchmarks.invariants`.

Each protocol runs the same trials with an invariant, and with a check that does nothing. The times are CPU times.
"""

from collections.abc import Callable
from functools import partial
from random import Random
from time import process_time
from typing import Any

from benchmarks.comparison import Comparison, measure_alternately, show
from ds101.trials import System, TrialGenerator, first_failure
from ds101.trials.fault_types import CRASHES, PARTITION
from tests.support.election import Election, Vote
from tests.support.gallery import commit, election, paxos, register

TRIALS = 15
FAULTS = [*CRASHES, PARTITION]
FIVE_NODES = System(nodes=5, unit=0.1, faults=FAULTS, max_outage=10)
THREE_NODES = System(nodes=3, unit=0.1, faults=[PARTITION], max_outage=10)
PARTIES = {"coordinator": commit.Coordinator, "p1": commit.Participant, "p2": commit.Participant}
TRANSACTION = System(nodes=list(PARTIES), unit=0.1, faults=FAULTS)
OPERATIONS = [lambda turn: register.Put(1), lambda turn: register.Get()]
READS_AND_WRITES = System(nodes=3, unit=0.1, operations=OPERATIONS, faults=[PARTITION])


def terms_are_stored(view: Any) -> bool:
    """Every running node has stored its term."""
    return all(view.state(node)["term"] == view.storage(node).get("term", 0) for node in view.up)


def votes_come_from_nodes(view: Any) -> bool:
    """A candidate counts only the votes of nodes."""
    return all(view.state(node)["votes"] <= set(view.nodes) for node in view.up)


def one_vote_per_term(view: Any) -> bool:
    """A node votes for at most one candidate in a term."""
    votes: dict[tuple[str, int], str] = {}
    return all(votes.setdefault((vote.src, vote.term), vote.dst) == vote.dst for vote in view.sent(Vote, granted=True))


def search(nodes: Any, system: System, invariants: Any) -> float:
    """Run the trials, and return the CPU seconds."""
    trials = TrialGenerator(lambda _: system, TRIALS)(Random(1))
    begin = process_time()
    found = first_failure(nodes, None if invariants else lambda run: True, trials, invariants=invariants)
    seconds = process_time() - begin
    assert found.trial is None, found
    return seconds


def measure(name: str, nodes: Any, system: System, invariant: Callable[[Any], bool], at_most: float) -> Comparison:
    """Compare a search that has an invariant with one that has none."""
    ours, plain = measure_alternately(partial(search, nodes, system, invariant), partial(search, nodes, system, ()))
    return Comparison(f"{name}, vs. no invariant", "ms", 1000 * ours, 1000 * plain, at_most=at_most)


def compare() -> list[Comparison]:
    """Measure invariants that read each part of a view."""
    return [
        measure("election, roles and terms", Election, FIVE_NODES, election.one_leader_per_term, 1.5),
        measure("election, sets of votes", Election, FIVE_NODES, votes_come_from_nodes, 1.5),
        measure("election, storage", Election, FIVE_NODES, terms_are_stored, 1.7),
        measure("election, sent votes", Election, FIVE_NODES, one_vote_per_term, 1.5),
        measure("two-phase commit, attributes", PARTIES, TRANSACTION, commit.all_or_none, 1.5),
        measure("Paxos, sent messages", paxos.Paxos, THREE_NODES, paxos.at_most_one_value_is_chosen, 1.5),
        measure("register, history", register.Register, READS_AND_WRITES, register.no_stale_read, 4.0),
    ]


if __name__ == "__main__":
    raise SystemExit(0 if show(compare()) else 1)
