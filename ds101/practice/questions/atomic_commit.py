"""A question about the participants of a two-phase commit whose coordinator has crashed."""

from collections.abc import Iterable, Sequence
from functools import partial
from typing import NamedTuple

from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import CASES, Part, Question, listed
from ds101.practice.randomness import Dice

BANKS = tuple(f"bank{number}" for number in range(1, 7))
COMMIT, ABORT, WAIT = DECISIONS = ("It can commit.", "It can abort.", "It must keep waiting.")
PREPARED, COMMITTED, ABORTED, REFUSED, SILENT = (
    "voted yes", "voted yes, then committed", "voted yes, then aborted", "voted no", "has not voted",
)  # fmt: skip


class Doubt(NamedTuple):
    """The participant that is in doubt, those that reply to it, and the state of every participant."""

    asker: str
    reachable: list[str]
    states: dict[str, str]


def _decision(states: Iterable[str], otherwise: str = WAIT) -> str:
    known = set(states) - {PREPARED}
    if COMMITTED in known:
        return COMMIT
    return ABORT if known else otherwise


def doubt_with(dice: Dice, wanted: str) -> Doubt:
    """Draw a situation that allows the wanted decision."""
    while True:
        asker, *others = dice.shuffled(BANKS)
        reachable = sorted(others[: dice.between(2, 3)])
        outcomes = dice.choice([(COMMITTED,), (ABORTED, REFUSED, SILENT)])
        states = {bank: PREPARED if bank == asker or dice.between(0, 2) else dice.choice(outcomes) for bank in BANKS}
        if _decision(states[bank] for bank in reachable) == wanted and _decision(states.values()) != WAIT:
            return Doubt(asker, reachable, states)


def explain_decision(doubt: Doubt, answer: str) -> str:
    """Return why the replies allow this decision."""
    asker, reachable, states = doubt
    informed = [bank for bank in reachable if states[bank] != PREPARED]
    if answer == WAIT:
        reason = (
            "All of them are in doubt too. From what they know, the coordinator may have decided either way, so "
            f"{asker} must keep its locks and wait."
        )
    else:
        reason = (
            f"{informed[0]} "
            + {
                COMMITTED: "has committed, which it does only if the coordinator has decided to commit.",
                ABORTED: "has aborted after voting yes, which it does only if the transaction's outcome is abort.",
                REFUSED: "voted no, so the coordinator cannot have decided to commit.",
                SILENT: "has not voted and now aborts, so the coordinator can never decide to commit.",
            }[states[informed[0]]]
        )
    return reason


def _codes(decisions: Iterable[str]) -> tuple[int, ...]:
    return tuple(DECISIONS.index(decision) + 1 for decision in decisions)


def _never_waiting(otherwise: str, doubts: Sequence[Doubt]) -> tuple[int, ...]:
    return _codes(_decision((states[bank] for bank in reachable), otherwise) for _, reachable, states in doubts)


def _waiting_for_votes(doubts: Sequence[Doubt]) -> tuple[int, ...]:
    replies = ([states[bank] for bank in reachable if states[bank] != SILENT] for _, reachable, states in doubts)
    return _codes(map(_decision, replies))


TERMINATION = (
    Misconception(
        "A participant can act on the state of one that did not reply.",
        lambda doubts: _codes(_decision(doubt.states.values()) for doubt in doubts),
    ),
    Misconception("If all who reply voted yes, it is safe to commit.", partial(_never_waiting, COMMIT)),
    Misconception("If nobody knows the outcome, it is safe to abort.", partial(_never_waiting, ABORT)),
    Misconception("Only the coordinator can resolve the doubt.", lambda doubts: _codes([WAIT] * len(doubts))),
    Misconception("A participant must wait for one that has not voted.", _waiting_for_votes, since=3),
)


def two_phase_commit(dice: Dice, screen: Screen) -> Question:
    """Ask what a participant that is in doubt may do in each of three transactions."""
    while True:
        wanted = [dice.choice(DECISIONS) for _ in CASES]
        doubts = {case: doubt_with(dice, decision) for case, decision in zip(CASES, wanted, strict=True)}
        if screen.passes(_codes(wanted), list(doubts.values())):
            break
    return Question(
        "Six banks take part in three separate transactions with two-phase commit, and the coordinator has crashed. "
        "In each transaction, one participant that is in doubt asks the others for their states. Only some reply, and "
        "they cannot reach the rest either. A participant that is asked before it has voted aborts.",
        "Based on the replies alone, what can the asking participant safely do? Write 1 for commit, 2 for abort and 3 "
        "if it must keep waiting, in the form [X, Y, Z]. A number may occur more than once.",
        _codes(wanted),
        [
            f"{case}: only {listed(doubt.reachable)} reply. {explain_decision(doubt, decision)}"
            for (case, doubt), decision in zip(doubts.items(), wanted, strict=True)
        ],
        table=[
            ("Transaction", *CASES),
            *((bank, *(doubt.states[bank] for doubt in doubts.values())) for bank in BANKS),
            ("Who asks", *(doubt.asker for doubt in doubts.values())),
            ("Who replies", *(listed(doubt.reachable) for doubt in doubts.values())),
        ],
        mistakes=screen.answers(list(doubts.values())),
        parts=[Part(f"Transaction {case}", choices=("commit", "abort", "keep waiting")) for case in CASES],
    )
