"""The generators of edition 2 that edition 3 replaces. Exam folders depend on their exact output, so keep it fixed."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import combinations, permutations

from ds101.examples.consensus import Promise
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import ALL, Question, listed, subset, subsets
from ds101.practice.questions.consensus import (
    ELECTION_SETTING,
    MAJORITY,
    NODES,
    has_trap,
    log_table,
    paxos_question,
    random_logs,
    voters_for,
)
from ds101.practice.randomness import Dice

WINNING_PLACES = [places for size in (1, 2, 3) for places in combinations(range(3), size)]


def raft_election(dice: Dice, screen: Screen) -> Question:
    """Ask which of three candidates can win, given logs for which neither length nor last term alone decides."""
    wanted = dice.choice(WINNING_PLACES)
    while True:
        logs = random_logs(dice)
        if not has_trap(logs):
            continue
        # Suitable logs are rare, so try every way of choosing the candidates, and name the nodes afterward.
        eligible = election_winners(logs, NODES)
        for chosen in permutations(NODES, 3):
            places = tuple(place for place, node in enumerate(chosen) if node in eligible)
            if places == wanted and screen.passes(subset([chosen[place] for place in places]), logs, chosen):
                candidates = sorted(dice.sample(NODES, 3))
                others = (node for node in NODES if node not in chosen)
                former = {
                    node: chosen[candidates.index(node)] if node in candidates else next(others) for node in NODES
                }
                return election_question({node: logs[former[node]] for node in NODES}, candidates, screen)


def election_winners(logs: dict[str, list[int]], candidates: Sequence[str]) -> list[str]:
    """Return the candidates that a majority would vote for."""
    return [node for node in candidates if len(voters_for(logs, node)) >= MAJORITY]


def election_question(logs: dict[str, list[int]], candidates: list[str], screen: Screen) -> Question:
    """Ask which of these candidates can win."""
    winners = election_winners(logs, candidates)
    voters = {node: voters_for(logs, node) for node in candidates}
    return Question(
        ELECTION_SETTING,
        f"Consider {listed(candidates)} separately. Which of them can win the election as that candidate?",
        subset(winners),
        [
            "A node refuses its vote if its own log is more up to date: it has a higher last term, or the same last "
            f"term and more entries. A candidate needs {MAJORITY} votes, including its own.",
            *(
                f"{node} (last term {logs[node][-1]}, length {len(logs[node])}) gets votes from {listed(votes)}, so it "
                f"{'can' if node in winners else 'cannot'} win."
                for node, votes in voters.items()
            ),
        ],
        subsets(candidates, smallest=1),
        log_table(logs),
        mistakes=screen.answers(logs, candidates),
    )


def _winners(rank: Callable[[list[int]], int], logs: dict[str, list[int]], candidates: Sequence[str]) -> str:
    votes = {node: sum(rank(log) <= rank(logs[node]) for log in logs.values()) for node in candidates}
    return subset([node for node in candidates if votes[node] >= MAJORITY])


ELECTION = (
    Misconception("Voters compare only the length of the logs.", partial(_winners, len)),
    Misconception("Voters compare only the last term.", partial(_winners, lambda log: log[-1]), ALL),
    Misconception(
        "Only a node with the most up-to-date log can win.",
        lambda logs, candidates: subset([node for node in candidates if len(voters_for(logs, node)) == len(logs)]),
    ),
)


def paxos_value(dice: Dice, screen: Screen) -> Question:
    """Ask for the value after three sets of promises: all empty, missing the highest ballot, and outvoting it."""
    own, older, newer = map(str, dice.sample(range(1, 30), 3))
    *earlier, ballot = (10 * attempt + dice.between(1, 3) for attempt in sorted(dice.sample(range(3, 10), 4)))
    nodes = [f"n{number}" for number in range(1, 8)]
    first, second, third, *empty = dice.shuffled(nodes)
    # The second proposer heard of the first one's value. The third heard only from the four empty acceptors.
    acceptors = dict.fromkeys(nodes, Promise(ballot, 0, ""))
    for node, number, value in zip((first, second, third), earlier, (older, older, newer), strict=True):
        acceptors[node] = Promise(ballot, number, value)
    informed = dice.shuffled([[], dice.sample((first, second), dice.between(1, 2)), [first, second, third]])
    quorums = [sorted(heard + dice.sample(empty, 4 - len(heard))) for heard in informed]
    return paxos_question(own, ballot, acceptors, quorums, screen)
