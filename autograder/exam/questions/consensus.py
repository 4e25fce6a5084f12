"""Questions about Paxos and Raft. The states come from playing the protocol's rules, so they can really occur."""

from __future__ import annotations

from itertools import combinations, permutations

from autograder.exam.question import Question, listed, subset, subsets
from autograder.exam.randomness import Dice
from ds101.examples.consensus import Promise, value_rule

NODES = ("n1", "n2", "n3", "n4", "n5")
MAJORITY = 3
GATES = ("A1", "B2", "C4", "D7")
MAX_LOG_LENGTH = 7


def paxos_value(dice: Dice) -> Question:
    """Ask which value a proposer must send in phase 2."""
    own, *others = dice.shuffled(GATES)
    is_free = dice.between(1, len(GATES)) == 1
    while True:
        *earlier, ballot = (10 * attempt + dice.between(1, 3) for attempt in sorted(dice.sample(range(1, 10), 4)))
        acceptors = dict.fromkeys(NODES, Promise(ballot, 0, ""))
        for number, gate in zip(earlier, others, strict=True):
            value = value_rule(None, gate, [acceptors[node] for node in dice.sample(NODES, MAJORITY)])
            acceptors |= dict.fromkeys(dice.sample(NODES, dice.between(1, 2)), Promise(ballot, number, value))
        quorum = sorted(dice.sample(NODES, MAJORITY))
        promises = [acceptors[node] for node in quorum]
        reported = {promise.accepted_value for promise in promises} - {""}
        has_rivals = len({promise.accepted_value for promise in acceptors.values()} - {""}) > 1
        if has_rivals and (not reported if is_free else len(reported) > 1):
            break
    answer = value_rule(None, own, promises)
    return Question(
        f"Five acceptors run Paxos. The table shows the last proposal that each one has accepted. A proposer whose own "
        f"value is {own} now sends Prepare with ballot {ballot}. It receives promises from {listed(quorum)}, hears "
        "nothing from the others, and starts phase 2.",
        "Which value does it send in its Accept messages?",
        answer,
        [
            f"The proposer knows only what {listed(quorum)} report, so the other two rows do not matter.",
            f"None of them has accepted a proposal, so it uses its own value, {answer}."
            if is_free
            else f"Their highest accepted ballot is {max(promise.accepted_ballot for promise in promises)}, so it must "
            f"adopt that ballot's value, {answer}.",
        ],
        GATES,
        [
            ("Acceptor", "Accepted ballot", "Accepted value"),
            *(
                (node, last.accepted_ballot or "none", last.accepted_value or "none")
                for node, last in acceptors.items()
            ),
        ],
    )


def _voters(logs: dict[str, list[int]], candidate: str) -> list[str]:
    """Return the nodes whose logs are not more up to date than the candidate's, including the candidate."""
    own = logs[candidate]
    return [node for node, log in logs.items() if (log[-1], len(log)) <= (own[-1], len(own))]


def _random_logs(dice: Dice) -> dict[str, list[int]]:
    """Play several terms in which an eligible leader appends entries and replicates only some of them."""
    logs = {node: [1] for node in NODES}
    for term in range(1, dice.between(3, 5) + 1):
        leader = dice.choice([node for node in NODES if len(_voters(logs, node)) >= MAJORITY])
        logs[leader] = logs[leader] + [term] * dice.between(1, 3)
        for follower in dice.sample(NODES, dice.between(0, 2)):
            prefix = logs[leader][: dice.between(1, len(logs[leader]))]
            if logs[follower][: len(prefix)] != prefix:
                logs[follower] = prefix
    return logs


def raft_election(dice: Dice) -> Question:
    """Ask which of three candidates can win, given logs in which the longer one is not always more up to date."""
    wanted = dice.choice([places for size in (1, 2, 3) for places in combinations(range(3), size)])
    while True:
        logs = _random_logs(dice)
        length = max(map(len, logs.values()))
        has_trap = any(len(a) > len(b) and a[-1] < b[-1] for a, b in permutations(logs.values(), 2))
        voters = {node: _voters(logs, node) for node in sorted(dice.sample(NODES, 3))}
        candidates, winners = list(voters), [node for node in voters if len(voters[node]) >= MAJORITY]
        if has_trap and length <= MAX_LOG_LENGTH and winners == [candidates[place] for place in wanted]:
            break
    return Question(
        "The table shows the logs of a Raft cluster with five nodes. Each number is the term of an entry. The leader "
        "has stepped down, and all five nodes are up and connected. Suppose that a single node becomes a candidate in "
        "a new term, in which no other node has voted yet.",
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
        [
            ("Log index", *range(1, length + 1)),
            *((node, *log, *[""] * (length - len(log))) for node, log in logs.items()),
        ],
    )
