"""Mutants of lab08 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab08 import BALANCE, COMPLETION, NUMBERING

mutant = partial(listed, "lab08")

OWNERS = "Configuration(self.number, list(self.owners))"

TARGETED = [
    mutant(
        "shuffled owners: each reply lists them in a new order",
        {OWNERS: "Configuration(self.number, self.random.sample(self.owners, self.SHARDS))"},
        NUMBERING,
    ),
    mutant(
        "missing shard: the reply leaves out the first one", {OWNERS: OWNERS.replace("owners", "owners[1:]")}, BALANCE
    ),
    mutant("orphaned shards: a server that leaves keeps them", {"if owner not in servers:": "if False:"}, BALANCE),
    mutant(
        "silent join: the operator gets no reply",
        {"request.server])\n        self.tell(request, operator)": "request.server])"},
        NUMBERING,
    ),
    mutant(
        "endless handover: acknowledgments are ignored", {"if version == confirmed.version:": "if False:"}, COMPLETION
    ),
]
