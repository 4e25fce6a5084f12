"""Mutants of lab02 that break the rules that no listed mutant breaks first."""

from functools import partial

from autograder.mutants import listed, retargeted
from autograder.mutants.lab02 import (
    AT_MOST_ONCE,
    CANCELLATION,
    DURABILITY,
    FAILURE,
    FENCING,
    MATCHING,
    RESPONSIVENESS,
    SUCCESS,
    TIMELY,
)

VOLATILE_TIMELY = "by its deadline, without storage"
VOLATILE_AT_MOST_ONCE = "at most once, without storage"
VOLATILE_MATCHING = "its own reply, without storage"
VOLATILE_FAILURE = "failed is final, without storage"

mutant = partial(listed, "lab02")
again = partial(retargeted, "lab02")

SEND_REQUEST = "self.send(SERVER, Request(self.id, self.number, self.card, self.meant_for))"
REPLY = "Reply(request.number, request.card, self.charges[request.card])"
REFUSE = "self.send(sender, Refused(request.number, self.incarnation))"
DONE = "Done(reply.card, reply.charges)"
COUNT = "charges = self.charges[request.card] = self.charges.get(request.card, 0) + 1"
FENCE = "if request.incarnation != self.incarnation:\n            self.refuse(request, sender)\n            return\n"
READ = 'times that the card has been charged."""\n'
RECORD_CANCELLATION = "            self.answers[request.client] = Cancelled"
IS_NEW = "        if self.is_new(request):\n"

TARGETED = [
    # The server
    mutant("wrong card: the reply names another one", {REPLY: REPLY.replace("card,", "card + '!',")}, DURABILITY),
    mutant(
        "cancels everything: a Request is answered with Cancelled", {REPLY: "Cancelled(request.number)"}, RESPONSIVENESS
    ),
    mutant(
        "next number: the answer is for the following operation",
        {"self.send(sender, kept)": "self.send(sender, Cancelled(kept.number + 1))"},
        RESPONSIVENESS,
    ),
    mutant(
        "silent charge: every other operation is executed without an answer",
        {
            f"{IS_NEW}            self.charges[request.card] = ": (
                "        if request.number % 2:\n"
                "            if (key := f'{request.client} {request.number}') not in self.storage:\n"
                "                self.storage[key] = True\n"
                "                self.charges[request.card] = self.charges.get(request.card, 0) + 1\n"
                "            return\n"
                f"{IS_NEW}            self.charges[request.card] = "
            )
        },
        CANCELLATION,
    ),
    mutant("empty reads: every card has no charges", {READ: f"{READ}        self.charges = {{}}\n"}, DURABILITY),
    again("executed operation canceled", FAILURE),
    # The client
    again("timeout reported as Done", MATCHING, SUCCESS),
    again("second outcome", TIMELY),
    mutant(
        "shared name: every reader uses the same one",
        {SEND_REQUEST: SEND_REQUEST.replace("self.id", "'reader'")},
        AT_MOST_ONCE,
    ),
    mutant(
        "changed card: the request names another one",
        {SEND_REQUEST: SEND_REQUEST.replace("card", "card + '!'")},
        AT_MOST_ONCE,
    ),
    mutant("reply reported as Unknown: the client discards it", {DONE: "Unknown()"}, TIMELY),
    mutant(
        "changed total: Done has a higher one than the reply",
        {DONE: DONE.replace("charges", "charges + 1")},
        VOLATILE_MATCHING,
    ),
    mutant("no Cancel: the client retries until the deadline", {"self.gives_up = True": "pass"}, FAILURE),
    # The server without storage
    again("constant incarnation number", VOLATILE_AT_MOST_ONCE),
    mutant(
        "volatile duplicates: every copy is executed",
        {f"{IS_NEW}            {COUNT}": f"        if True:\n            {COUNT}"},
        VOLATILE_AT_MOST_ONCE,
    ),
    mutant("volatile total of one: charges are not counted", {COUNT: "charges = 1"}, VOLATILE_MATCHING),
    mutant(
        "volatile late cancellation: an executed operation is canceled",
        {f"{IS_NEW}{RECORD_CANCELLATION}": f"        if True:\n{RECORD_CANCELLATION}"},
        VOLATILE_FAILURE,
    ),
    mutant(
        "refuses every request: even one for this incarnation",
        {
            f"{FENCE}{IS_NEW}            {COUNT}": (
                f"self.refuse(request, sender)\n        return\n{IS_NEW}            {COUNT}"
            )
        },
        FENCING,
    ),
    mutant(
        "drifting incarnation: each refusal announces a higher number",
        {REFUSE: f"self.incarnation += 1\n        {REFUSE}"},
        FENCING,
    ),
]
