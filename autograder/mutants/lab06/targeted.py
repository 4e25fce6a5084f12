"""Mutants of lab06 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab06 import DURABILITY, EXPIRY, LIVENESS, RESPONSIVENESS

mutant = partial(listed, "lab06")

WRITE = "self.send(STORE, Write(request.text, self.token, client))"
REFUSE = "self.send(client, Refused(client))"
WRITTEN = "self.send(holder, Written(request.client))"

TARGETED = [
    mutant(
        "wrong name: the store's reply names another client", {WRITTEN: "self.send(holder, Written('eve'))"}, DURABILITY
    ),
    mutant("silent store: a write gets no reply", {WRITTEN: "pass"}, DURABILITY),
    mutant(
        "release as renewal: the holder keeps its turn and its token",
        {'get("token"):\n            self.next_turn()': 'get("token"):\n            pass'},
        LIVENESS,
    ),
    mutant(
        "changed text: the holder writes something else", {WRITE: WRITE.replace("text", "text + '!'")}, RESPONSIVENESS
    ),
    mutant(
        "refuses and writes: the holder does both", {REFUSE: f"{REFUSE}\n            {WRITE}"}, RESPONSIVENESS, EXPIRY
    ),
    mutant(
        "always refuses: the holder never uses its lease", {"if self.now() < self.until:": "if False:"}, RESPONSIVENESS
    ),
    mutant("anonymous refusal: it names no client", {REFUSE: "self.send(client, Refused(''))"}, RESPONSIVENESS),
    mutant(
        "early release: the holder releases the lock before it writes",
        {WRITE: f"self.send(LOCK, Release(self.token))\n            {WRITE}"},
        EXPIRY,
    ),
]
