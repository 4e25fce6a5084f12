"""The lab's parts, its properties, and the evidence that each task requires."""

from ds101.labs.field_rules import FieldRule
from ds101.labs.lab02 import ladder, properties
from ds101.labs.lab02.analysis.checks import COMPLETES_CALLS, COUNTS_CHARGES
from ds101.labs.lab02.given import Cancel, Done, Refused, Reply, Request
from ds101.labs.specification import Lab
from ds101.labs.stages import judge_in_stages

NUMBER = ("a sequence number cannot be negative", "Number the operations from 1, and answer with the request's number.")
TOTAL = ("a card that has been charged has at least one charge", "Report the card's total after the charge.")
INCARNATION = ("a server's incarnation number is positive", "Send the server's own number, and start it at 1.")

LAB = Lab(
    "lab02",
    "Exactly-once calls",
    ("Server", "Client", "VolatileServer"),
    judge_in_stages,
    builds_on={"Client": ("Server",), "VolatileServer": ("Client",)},
    checks=(
        properties.deduplication,
        properties.responsiveness,
        properties.durability,
        properties.final_cancellation,
        properties.bounded_state,
        properties.timely_completion,
        properties.at_most_once,
        properties.reply_matching,
        properties.failure_implies_no_effect,
        properties.success_implies_effect,
        properties.volatile_timely_completion,
        properties.volatile_at_most_once,
        properties.incarnation_fencing,
        properties.volatile_reply_matching,
        properties.volatile_failure_implies_no_effect,
        properties.volatile_bounded_state,
    ),
    evidence={
        "Server": (COUNTS_CHARGES,),
        "Client": (COMPLETES_CALLS, COUNTS_CHARGES),
        "VolatileServer": (COMPLETES_CALLS, COUNTS_CHARGES),
    },
    field_rules=(
        # The number 0 is harmless with many servers, so it must not be blamed for another failure.
        *(FieldRule(kind, "number", lambda sent: sent.number >= 0, *NUMBER) for kind in (Request, Cancel, Reply)),
        *(FieldRule(kind, "charges", lambda sent: sent.charges > 0, *TOTAL) for kind in (Reply, Done)),
        FieldRule(Refused, "incarnation", lambda sent: sent.incarnation > 0, *INCARNATION),
    ),
    ladders=(ladder.SERVER_LADDER, ladder.CLIENT_LADDER, ladder.VOLATILE_LADDER),
)
