"""Mutants of lab09 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab09 import EXACTLY_ONCE, LINEARIZABILITY, PRIMARY_ONLY

mutant = partial(listed, "lab09")

START = "super().start()\n        ### BEGIN SOLUTION\n        self.data = {}"

TARGETED = [
    mutant(
        "changed value: every reply has an extra character",
        {"Reply(request.client, seq, value)": "Reply(request.client, seq, value + '!')"},
        EXACTLY_ONCE,
        LINEARIZABILITY,
    ),
    mutant(
        "no heartbeats: start does not call the base class",
        {START: "from ds101.labs.lab09.given import View\n        self.data, self.view = {}, View(0, None, None)"},
        PRIMARY_ONLY,
    ),
]
