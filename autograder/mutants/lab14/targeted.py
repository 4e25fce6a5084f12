"""Mutants of lab14 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab14.titles import AVAILABILITY, BOUNDED_STATE, CHEAP_READS, DELETION, LINEARIZABILITY

mutant = partial(listed, "lab14", alone=True)

NO_REPLY = {"            self.send(address, response)\n": ""}

TARGETED = [
    mutant("silent store: no client gets a Reply", NO_REPLY, BOUNDED_STATE),
    mutant("silent fast store: no client gets a Reply", NO_REPLY, CHEAP_READS),
    mutant("silent sharded store: no client gets a Reply", NO_REPLY, DELETION),
    mutant(
        "ignored auditor: only the client that comes after the random faults gets no Reply",
        {"        if awaited == request:": '        if awaited == request and request.client != "auditor":'},
        AVAILABILITY,
    ),
    mutant(
        "failure not cached: a CompareAndSet that fails leaves no session",
        {
            '        table["sessions"][request.client] = (request.number, result)\n': (
                '            table["sessions"][request.client] = (request.number, result)\n'
            )
        },
        LINEARIZABILITY,
    ),
]
