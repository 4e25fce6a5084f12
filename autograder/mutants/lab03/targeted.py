"""Mutants of lab03 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab03 import ACCURACY, COMPLETENESS, COMPLEXITY, INDIRECT, PROBES, PROBING, REFUTATION

mutant = partial(listed, "lab03")
again = partial(retargeted, "lab03")

BEAT = "self.broadcast(Heartbeat())"
NEXT_ROUND = "after=self.PERIOD / 3)\n        self.set_timer(Round(), after=self.PERIOD"
NEEDS_HELP = "if not self.answered:\n"

TARGETED = [
    mutant(
        "amnesty: every round restores trust",
        {BEAT: f"{BEAT}\n        for peer in self.peers:\n            self.trust(peer)"},
        COMPLETENESS,
    ),
    mutant("three heartbeats: each round sends them", {BEAT: f"for _ in range(3):\n            {BEAT}"}, ACCURACY),
    mutant("no suspicion: a failed probe is ignored", {"self.suspect(target)": "pass"}, PROBES),
    mutant("long rounds: they last 120% of the period", {NEXT_ROUND: f"{NEXT_ROUND} * 1.2"}, PROBES, PROBING),
    mutant("short rounds: they last 80% of the period", {NEXT_ROUND: f"{NEXT_ROUND} * 0.8"}, PROBES),
    mutant(
        "one target: every round probes the same peer",
        {"self.order[self.number % len(self.order)]": "self.order[0]"},
        PROBING,
    ),
    mutant(
        "lazy helper: a PingRequest is ignored",
        {"self.send(request.target, Ping(origin, request.number, self.outgoing_news()))": "pass"},
        INDIRECT,
        PROBING,
    ),
    mutant(
        "unprompted Ack: the first probe comes with one",
        {
            "self.number += 1\n": (
                "self.number += 1\n"
                "        if self.number == 1:\n"
                "            self.send(self.peers[0], Ack(self.peers[0], 0, {}))\n"
            )
        },
        INDIRECT,
    ),
    mutant(
        "help at first: the first probe always asks for it",
        {NEEDS_HELP: "if not self.answered or self.number == 1:\n"},
        COMPLEXITY,
        PROBING,
    ),
    mutant(
        "early suspicion: the target is suspected when the helpers are asked",
        {NEEDS_HELP: f"{NEEDS_HELP}            self.conclude(self.target, False)\n"},
        INDIRECT,
        PROBING,
    ),
    mutant(
        "late recovery: only every other Ack restores trust",
        {
            "if answered:\n            self.trust(target)\n        else:": (
                "if answered:\n"
                "            if self.random.random() < 0.5:\n"
                "                self.trust(target)\n"
                "        else:"
            )
        },
        INDIRECT,
    ),
    mutant(
        "accepted suspicion: a node suspects itself",
        {"(incarnation + 1 if suspected else incarnation, False)": "(incarnation, suspected)"},
        REFUTATION,
    ),
    mutant("one number: every probe uses it", {"Ping(self.id, self.number, ": "Ping(self.id, 1, "}, PROBES),
    again("trusted Ping", PROBES),
    again("no recovery", INDIRECT),
    again("all helpers", COMPLEXITY, PROBING),
    again("late help", PROBING),
]
