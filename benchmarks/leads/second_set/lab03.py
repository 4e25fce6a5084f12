"""Held-out bugs in the reference solution of lab03."""

from autograder.mutants import listed

BUGS = [
    listed(
        "lab03",
        "answer not reset: one Ack counts for every later probe",
        {"        self.answered = False\n": ""},
        "probe completeness",
    ),
    listed(
        "lab03",
        "helper's own number: an indirect Ping carries the helper's probe number",
        {"Ping(origin, request.number,": "Ping(origin, self.number,"},
        "indirect probes",
    ),
    listed(
        "lab03",
        "refutation still suspected: a node raises its incarnation but keeps the flag",
        {"if suspected else incarnation, False)": "if suspected else incarnation, suspected)"},
        "refutation",
    ),
    listed(
        "lab03",
        "direct Acks only: an Ack that a helper relays does not count",
        {"elif ack.number == self.number:": "elif ack.number == self.number and sender == self.target:"},
        "indirect probes",
    ),
]
