"""Questions about Paxos and Raft. The states come from playing the protocol's rules, so they can really occur."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import permutations
from statistics import mode

from ds101.examples.consensus import Promise, value_rule
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import CASES, Part, Question, listed
from ds101.practice.randomness import Dice

NODES = ("n1", "n2", "n3", "n4", "n5")
MAJORITY = 3
MAX_LOG_LENGTH = 7
ELECTION_SETTING = (
    "The table shows the logs of a Raft cluster with five nodes. Each number is the term of an entry. The leader "
    "has stepped down, and all five nodes are up and connected. Suppose that a single node becomes a candidate in "
    "a new term, in which no other node has voted yet."
)


def _is_up_to_date(offered: list[int], own: list[int]) -> bool:
    """Compare two whole logs. A real voter never sees the candidate's log, so this does not solve a lab."""
    has_newer_term = any(term > max(offered) for term in own)
    continues_offered = own != offered and own[: len(offered)] == offered
    return not (has_newer_term or continues_offered)


def voters_for(logs: dict[str, list[int]], candidate: str) -> list[str]:
    """Return the nodes whose logs are not more up to date than the candidate's, including the candidate."""
    return [node for node, log in logs.items() if _is_up_to_date(logs[candidate], log)]


def random_logs(dice: Dice) -> dict[str, list[int]]:
    """Play several terms in which an eligible leader appends entries and replicates only some of them."""
    logs = {node: [1] for node in NODES}
    for term in range(1, dice.between(3, 5) + 1):
        leader = dice.choice([node for node in NODES if len(voters_for(logs, node)) >= MAJORITY])
        logs[leader] = logs[leader] + [term] * dice.between(1, 3)
        for follower in dice.sample(NODES, dice.between(0, 2)):
            prefix = logs[leader][: dice.between(1, len(logs[leader]))]
            if logs[follower][: len(prefix)] != prefix:
                logs[follower] = prefix
    return logs


def has_trap(logs: dict[str, list[int]]) -> bool:
    """Return whether the logs fit the page, and a longer one is less up to date than a shorter one."""
    fits = max(map(len, logs.values())) <= MAX_LOG_LENGTH
    return fits and any(len(a) > len(b) and a[-1] < b[-1] for a, b in permutations(logs.values(), 2))


def log_table(logs: dict[str, list[int]]) -> list[tuple[object, ...]]:
    """Return a table with a row for each node's log."""
    length = max(map(len, logs.values()))
    return [
        ("Log index", *range(1, length + 1)),
        *((node, *log, *[""] * (length - len(log))) for node, log in logs.items()),
    ]


def _votes(
    logs: dict[str, list[int]],
    candidates: Sequence[str],
    grants: Callable[[list[int], list[int]], bool] = _is_up_to_date,
    own_vote: int = 1,
) -> tuple[int, ...]:
    """Count each candidate's votes, if another node votes for it when `grants(candidate's log, voter's log)`."""
    return tuple(
        own_vote + sum(grants(logs[candidate], log) for node, log in logs.items() if node != candidate)
        for candidate in candidates
    )


ELECTION = (
    Misconception(
        "Voters compare only the length of the logs.",
        partial(_votes, grants=lambda offered, own: len(offered) >= len(own)),
    ),
    Misconception(
        "Voters compare only the last term.", partial(_votes, grants=lambda offered, own: offered[-1] >= own[-1])
    ),
    Misconception(
        "Voters compare the length first, and the last term breaks ties.",
        partial(_votes, grants=lambda offered, own: (len(offered), offered[-1]) >= (len(own), own[-1])),
    ),
    Misconception(
        "A voter refuses a log that equals its own.",
        partial(_votes, grants=lambda offered, own: not _is_up_to_date(own, offered)),
    ),
    Misconception("The candidate's own vote does not count.", partial(_votes, own_vote=0)),
)


def raft_election(dice: Dice, screen: Screen) -> Question:
    """Ask how many votes each of three candidates can get.

    Asking only who wins would not test the rule for equal logs. Among five nodes, that rule decides an election only
    if at least four of them can win.
    """
    while True:
        logs, candidates = random_logs(dice), sorted(dice.sample(NODES, 3))
        answer = _votes(logs, candidates)
        if has_trap(logs) and screen.passes(answer, logs, candidates):
            break
    return Question(
        ELECTION_SETTING,
        f"Consider {listed(candidates)} separately. How many votes in total can each one get as that candidate? "
        f"Answer in the form [{', '.join(candidates)}].",
        answer,
        [
            "A candidate votes for itself. Another node refuses its vote only if its own log is more up to date: it "
            "has a higher last term, or the same last term and more entries.",
            *(
                f"{node} (last term {logs[node][-1]}, length {len(logs[node])}) gets votes from "
                f"{listed(voters_for(logs, node))}, so it {'can' if votes >= MAJORITY else 'cannot'} win."
                for node, votes in zip(candidates, answer, strict=True)
            ),
        ],
        table=log_table(logs),
        mistakes=screen.answers(logs, candidates),
        parts=[Part(f"Candidate {node}", "votes") for node in candidates],
    )


def _proposals(
    pick: Callable[[list[Promise]], str], own: str, acceptors: dict[str, Promise], quorums: Sequence[Sequence[str]]
) -> tuple[int, ...]:
    """Return the value for each quorum, if `pick` chooses among the accepted proposals that the quorum reports."""
    reports = ([acceptors[node] for node in quorum if acceptors[node].accepted_ballot] for quorum in quorums)
    return tuple(int(pick(report) if report else own) for report in reports)


def _by_ballot(report: list[Promise]) -> list[str]:
    return [promise.accepted_value for promise in sorted(report, key=lambda promise: promise.accepted_ballot)]


def _peeking(
    when_informed: bool, own: str, acceptors: dict[str, Promise], quorums: Sequence[Sequence[str]]
) -> tuple[int, ...]:
    """Use the whole table, either for the quorums that report a proposal or for those that report none."""
    latest = int(_by_ballot(list(acceptors.values()))[-1])
    correct = _proposals(lambda got: _by_ballot(got)[-1], own, acceptors, quorums)
    return tuple(latest if (value != int(own)) == when_informed else value for value in correct)


PAXOS = (
    Misconception(
        "The highest ballot in the whole table wins, even if no promise reports it.",
        lambda own, acceptors, quorums: (int(_by_ballot(list(acceptors.values()))[-1]),) * len(quorums),
    ),
    Misconception("The most frequently reported value wins.", partial(_proposals, lambda got: mode(_by_ballot(got)))),
    Misconception("The value of the lowest ballot wins.", partial(_proposals, lambda got: _by_ballot(got)[0])),
    Misconception(
        "A proposer may use its own value unless a majority has accepted another.",
        lambda own, acceptors, quorums: (int(own),) * len(quorums),
    ),
    Misconception(
        "The most frequently reported value wins, and the highest ballot only breaks ties.",
        partial(_proposals, lambda got: mode(reversed(_by_ballot(got)))),
        since=3,
    ),
    Misconception("The largest value wins.", partial(_proposals, lambda got: max(_by_ballot(got), key=int)), since=3),
    Misconception("The first reported value wins.", partial(_proposals, lambda got: got[0].accepted_value), since=3),
    Misconception("The last reported value wins.", partial(_proposals, lambda got: got[-1].accepted_value), since=3),
    Misconception(
        "A proposer may use its own value only if the whole table is empty.", partial(_peeking, False), since=3
    ),
    Misconception("One reported proposal reveals the highest ballot in the table.", partial(_peeking, True), since=3),
)


def paxos_value(dice: Dice, screen: Screen) -> Question:
    """Ask for the value after three sets of promises. There are four values, and an answer may repeat one."""
    *earlier, ballot = (10 * attempt + dice.between(1, 3) for attempt in sorted(dice.sample(range(3, 10), 5)))
    nodes = [f"n{number}" for number in range(1, 10)]
    # In half of the variants, no promise reports the highest ballot, so its value is not a safe guess.
    reachable = len(earlier) - dice.between(0, 1)
    while True:
        own, *proposed = map(str, dice.sample(range(1, 30), 4))
        informed = dice.sample(nodes, len(earlier))
        empty = [node for node in nodes if node not in informed]
        # One proposer adopted an earlier value. The others heard only from the five empty acceptors.
        values = dice.shuffled([*proposed, proposed[0]])
        acceptors = dict.fromkeys(nodes, Promise(ballot, 0, ""))
        for node, number, value in zip(informed, earlier, values, strict=True):
            acceptors[node] = Promise(ballot, number, value)
        # One quorum reports nothing, and one reports enough proposals for two to outvote the highest.
        sizes = dice.shuffled([0, dice.between(1, reachable), dice.between(3, reachable)])
        reports = [dice.sample(informed[:reachable], size) for size in sizes]
        quorums = [sorted(heard + dice.sample(empty, len(empty) - len(heard))) for heard in reports]
        question = paxos_question(own, ballot, acceptors, quorums, screen)
        if len(set(map(tuple, quorums))) == len(CASES) and screen.passes(question.answer, own, acceptors, quorums):
            return question


def paxos_question(
    own: str, ballot: int, acceptors: dict[str, Promise], quorums: Sequence[Sequence[str]], screen: Screen
) -> Question:
    """Ask which value the proposer sends after the promises of each quorum."""
    total, majority = {7: ("Seven", "four"), 9: ("Nine", "five")}[len(acceptors)]
    values = [value_rule(None, own, [acceptors[node] for node in quorum]) for quorum in quorums]
    highest = [max(acceptors[node].accepted_ballot for node in quorum) for quorum in quorums]
    cases = " ".join(f"In case {name}, they come from {listed(q)}." for name, q in zip(CASES, quorums, strict=True))
    return Question(
        f"{total} acceptors run Paxos to choose a gate number. The table shows the last proposal that each one has "
        f"accepted. A proposer whose own value is {own} now sends Prepare with ballot {ballot}, receives {majority} "
        f"promises, and starts phase 2. Consider three separate cases. {cases}",
        "Which value does it send in its Accept messages in each case? Answer in the form [X, Y, Z].",
        tuple(map(int, values)),
        [
            f"{name}: the highest ballot in the {majority} promises is {number}, so it must adopt its value, {value}."
            if number
            else f"{name}: no promise reports a proposal, so it uses its own value, {value}."
            for name, number, value in zip(CASES, highest, values, strict=True)
        ],
        table=[
            ("Acceptor", *acceptors),
            ("Accepted ballot", *(last.accepted_ballot or "none" for last in acceptors.values())),
            ("Accepted value", *(last.accepted_value or "none" for last in acceptors.values())),
        ],
        mistakes=screen.answers(own, acceptors, quorums),
        parts=[Part(f"Value in case {case}") for case in CASES],
    )
