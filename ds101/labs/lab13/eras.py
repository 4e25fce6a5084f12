"""A made-up past: leaders one after the other, and what they and their rivals could have sent to a follower."""

from __future__ import annotations

from collections.abc import Iterator
from random import Random

from ds101.labs.lab12.given import RequestVote
from ds101.labs.lab13.given import AppendEntries, Entry, Request
from ds101.model.messages import Message

History = tuple[Entry, ...]


def messages(random: Random, terms: int) -> tuple[list[Message], list[Message]]:
    """Messages of so many terms, most of them in their order; some come late, and some twice.

    And what comes in the end, so that a wrong log shows: the last leader asks for each entry, and then a candidate with
    a longer log, which ends in an earlier term, asks for a vote.
    """
    sent: list[tuple[float, Message]] = []
    for term, (log, committed) in enumerate(_logs(random, terms), start=1):
        for one in _of_a_leader(random, term, log, committed):
            late = random.choice((0.0, 0.0, 0.0, random.uniform(0, 3)))
            sent += [(term + random.random() + late, one)] * random.choice((1, 1, 2))
    probes: list[Message] = [AppendEntries(term, 0, index, log[index - 1].term, []) for index in range(len(log), 0, -1)]
    if log:
        probes.append(RequestVote(terms + 1, len(log) + 3, log[-1].term - 1))
    return [one for _, one in sorted(sent, key=lambda pair: pair[0])], probes


def votes_after_a_conflict() -> Iterator[Message]:
    """A leader replaces two entries by one. Then a candidate asks that has the old log, and one that has the new."""
    yield AppendEntries(1, 0, 0, 0, [Entry(1, Request("ada", number, "x", "a")) for number in (1, 2, 3)])
    yield AppendEntries(2, 0, 1, 1, [Entry(2, Request("bob", 1, "x", "b"))])
    yield RequestVote(3, 3, 1)
    yield RequestVote(4, 2, 2)


def _logs(random: Random, terms: int) -> Iterator[tuple[History, int]]:
    """The log of each term's leader in the end, and how much of it is committed: that stays for ever."""
    logs: list[History] = [()]
    committed: History = ()
    for term in range(1, terms + 1):
        able = [log for log in logs if log[: len(committed)] == committed]
        log = random.choice(able)
        log = log[: random.randint(len(committed), len(log))]
        new = (Entry(term, Request("ada", 10 * term + number, "x", "a")) for number in range(random.randint(0, 3)))
        logs.append((*log, *new))
        if random.random() < 0.3:
            committed = logs[-1][: random.randint(len(committed), len(logs[-1]))]
        yield logs[-1], len(committed)


def _of_a_leader(random: Random, term: int, log: History, committed: int) -> Iterator[Message]:
    """Its entries in pieces, and candidates of its term, with logs like its own or shorter."""
    for _ in range(random.randint(1, 4)):
        end = random.choice((len(log), random.randint(0, len(log))))
        yield RequestVote(term, end, log[end - 1].term if end else 0)
    for _ in range(random.randint(1, 5)):
        before = random.randint(0, len(log))
        end = random.choice((len(log), random.randint(before, len(log))))
        term_before = log[before - 1].term if before else 0
        yield AppendEntries(term, min(committed, end), before, term_before, list(log[before:end]))
