"""The generators of edition 1 that edition 2 replaces. Exam folders depend on their exact output, so keep it fixed."""

from autograder.exam.questions.second_edition import WINNING_PLACES, election_question, election_winners
from ds101.examples.consensus import Promise, value_rule
from ds101.practice.misconception import Screen
from ds101.practice.question import CASES, Question, listed, subset, subsets
from ds101.practice.questions.atomic_commit import DECISIONS, doubt_with, explain_decision
from ds101.practice.questions.consensus import MAJORITY, NODES, has_trap, random_logs
from ds101.practice.questions.failures import Move, Moved, executions, random_transfers
from ds101.practice.questions.quorums import intersection_question, random_stores
from ds101.practice.questions.transactions import ANOMALIES, NAMES, explain_anomaly, schedule_with
from ds101.practice.randomness import Dice

GATES = ("A1", "B2", "C4", "D7")


def read_write_quorums(dice: Dice, screen: Screen) -> Question:
    """Ask in which of three random stores the quorums intersect."""
    return intersection_question(random_stores(dice), screen)


def timeout(dice: Dice, _: Screen) -> Question:
    """Ask for the lowest and highest total that are consistent with the outcomes that a client saw."""
    initial, deduplicates = 100 * dice.between(1, 9), dice.flip()
    transfers = random_transfers(dice)
    fewest, most = (executions(transfers, [deduplicates] * 3, lost) for lost in (Move, Moved))
    lowest, highest = (
        initial + sum(euros * times for (euros, _), times in zip(transfers, counts, strict=True))
        for counts in (fewest, most)
    )
    policy = (
        "The bank deduplicates: it stores the ID of each transfer together with its effect, and every retry carries "
        "the same ID."
        if deduplicates
        else "The bank does not deduplicate: it executes every request that it handles."
    )
    return Question(
        f"An account holds {initial} euros. Lena, the only client, makes three transfers into it, with up to three "
        "attempts each. Unreachable means that the connection was refused. The network may lose or delay messages, "
        f"but never duplicates them. The bank stores the total durably before it replies. {policy}",
        "What can Lena conclude about the total once no request is in flight any more? Give the lowest and the "
        "highest possible total in the form [lowest, highest].",
        (lowest, highest),
        [
            "A reply proves that the transfer was executed, and Unreachable proves that the attempt had no effect. "
            "After a timeout, either the request or only the reply may have been lost."
            + " Deduplication limits each transfer to one execution."
            * deduplicates,
            *(
                f"Executions of the transfer of {euros} euros: "
                + (f"exactly {low}." if low == high else f"at least {low} and at most {high}.")
                for (euros, _), low, high in zip(transfers, fewest, most, strict=True)
            ),
            f"Adding these to {initial} euros gives at least {lowest} and at most {highest}.",
        ],
        table=[
            ("Transfer", "Attempt 1", "Attempt 2", "Attempt 3"),
            *((f"{euros} euros", *row, *["not made"] * (3 - len(row))) for euros, row in transfers),
        ],
    )


def byzantine_quorums(dice: Dice, _: Screen) -> Question:
    """Ask which of three clusters have a quorum size that is both safe and live."""
    clusters, worked, working = [], [], []
    for name, f in zip(CASES, dice.sample(range(1, 5), 3), strict=True):
        should_work = dice.flip()
        while True:
            n = 3 * f + dice.between(0, 4)
            q = n - f + dice.between(-2, 1)
            is_safe, is_live = 2 * q - n >= f + 1, q <= n - f
            if 2 * q > n and (is_safe or is_live) and (is_safe and is_live) == should_work:
                break
        clusters.append((name, n, f, q))
        working += [name] * (is_safe and is_live)
        worked.append(
            f"{name} is {'safe' if is_safe else 'not safe'}: the smallest overlap is 2q − n = {2 * q - n}, and it must "
            f"be at least f + 1 = {f + 1}. It is {'live' if is_live else 'not live'}: n − f = {n - f} nodes are "
            f"correct, and a quorum needs {q}."
        )
    return Question(
        "Each of three clusters has n nodes, of which up to f may have Byzantine faults. Any q nodes form a quorum. A "
        "cluster is safe if every two quorums have a correct node in common, and live if a quorum can still be formed "
        "when the faulty nodes stay silent.",
        "Which of the clusters are both safe and live?",
        subset(working),
        worked,
        subsets(CASES),
        [("Cluster", "n", "f", "q"), *clusters],
    )


def paxos_value(dice: Dice, _: Screen) -> Question:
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


def anomaly(dice: Dice, _: Screen) -> Question:
    """Ask which anomaly an interleaving of two transactions shows."""
    wanted, initial = dice.choice(ANOMALIES), 50 * dice.between(2, 10)
    schedule = schedule_with(dice, wanted, initial)
    return Question(
        f"The accounts x and y each hold {initial} euros. Two transactions read both accounts, and then each writes "
        "one of them, based on what it has read. The table shows the steps in order, with the values read and written.",
        "Which anomaly does this run show, if any?",
        wanted,
        [explain_anomaly(schedule, wanted, initial)],
        ANOMALIES,
        [
            ("Step", *NAMES),
            *(
                (number, *(str(step) if step.transaction == name else "" for name in NAMES))
                for number, step in enumerate(schedule, start=1)
            ),
        ],
    )


def two_phase_commit(dice: Dice, _: Screen) -> Question:
    """Ask what a participant that is in doubt may do after it has consulted the participants that it can reach."""
    answer = dice.choice(DECISIONS)
    doubt = doubt_with(dice, answer)
    asker, reachable, states = doubt
    return Question(
        "Six banks take part in a two-phase commit, and the coordinator has crashed. The table shows the state of each "
        f"participant. {asker} is in doubt, so it asks the others for their states, but only {listed(reachable)} "
        "reply, and they cannot reach the rest either. A participant that is asked before it has voted aborts.",
        f"Based on these replies alone, what can {asker} safely do?",
        answer,
        [f"{asker} learns only the states of {listed(reachable)}.", explain_decision(doubt, answer)],
        DECISIONS,
        [("Participant", "State"), *states.items()],
    )


def raft_election(dice: Dice, screen: Screen) -> Question:
    """Ask which of three random candidates can win."""
    wanted = dice.choice(WINNING_PLACES)
    while True:
        logs, candidates = random_logs(dice), sorted(dice.sample(NODES, 3))
        if has_trap(logs) and election_winners(logs, candidates) == [candidates[place] for place in wanted]:
            return election_question(logs, candidates, screen)
