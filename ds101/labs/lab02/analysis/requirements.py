"""The requirements that reports name, and the record in which the reference models collect their findings."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import cached_property

from ds101.checks.result import Requirement, broken
from ds101.labs.stages.analysis.violations import Violations
from ds101.trace import Event, Trace
from ds101.trials.faults.fault_timeline import FaultTimeline, Span

# The requirements that the reference models and the model checker's invariants name in their reports.

# The server's answers
ANSWERED = Requirement(
    "A running server answers each Read, and each client's latest Request or Cancel, promptly.",
    "If an answer is lost and the client retries, what must the server send? If the server took this message for an "
    "old one, which number did it compare it with, and was that the same client's?",
)
SAME_NUMBER = Requirement(
    "An answer is true of the operation that its number names, and goes to that operation's client.",
    "Where do the number and the address of this answer come from? For which client and which operation was it saved?",
)
SAME_CARD = Requirement(
    "A Reply names the card of the request that it answers.",
    "Where does the card in this Reply come from? Could the Reply have been saved for another client or another "
    "operation?",
)
SAME_REPLY = Requirement(
    "A duplicate gets the same Reply as the original request.",
    "Does the server resend a saved Reply, or does it create a new one? Does it still have that Reply after a crash?",
)
FINAL_ANSWER = Requirement(
    "An operation's answer never changes from Reply to Cancelled, or from Cancelled to Reply.",
    "A Request and its Cancel can arrive in either order, and both can be duplicated. How does the server remember "
    "which came first, even after a restart or after requests from many other clients?",
)
CANCELLED_ON_REQUEST = Requirement(
    "The server answers Cancelled only if the client has given up on the operation.",
    "Which saved answer, or which comparison of numbers, made the server treat this operation as canceled?",
)

# The charges
EXECUTED_ONCE = Requirement(
    "Each operation charges its card at most once.",
    "How does the server tell a new request from a duplicate or an older one? Does that still work after a crash "
    "between two assignments to storage, or after requests from many other clients?",
)
CANCELLED_HAS_NO_EFFECT = Requirement(
    "An operation that the server answers with Cancelled never charges its card.",
    "What does the server record when it answers Cancelled, and will a late Request find that record? What must it "
    "answer if it has already executed the operation?",
)
CHARGES_KEPT = Requirement(
    "A card's total includes every charge that has been confirmed, even after a crash.",
    "What is in storage after each assignment before the Reply is sent, and does `start` load all of it? Could the "
    "server mistake a new operation for a duplicate?",
)
CHARGES_COUNTED = Requirement(
    "A card's total includes every charge that the same incarnation has confirmed.",
    "Where does the server add a charge to the card's total? Could it mistake a new operation for a duplicate?",
)

# Incarnations
HIGHER_INCARNATION = Requirement(
    "Each incarnation of the server has a positive number that is higher than all earlier ones.",
    "Where does `start` get the number from? Is the new number in storage before any message carries it?",
)
STABLE_INCARNATION = Requirement(
    "An incarnation keeps its number until it crashes.",
    "Which number does the server put in a Refused, and what changes that number after `start`?",
)
ACCEPTS_CURRENT = Requirement(
    "The server refuses no message that carries its current incarnation number.",
    "Which two numbers does the server compare before it refuses a message, and what should happen if they are equal?",
)
REFUSES_OTHERS = Requirement(
    "The server refuses every Request and Cancel that is not addressed to its current incarnation.",
    "Do both handlers refuse every other number, including 0 and higher ones? Does the server's number really change "
    "with each restart?",
)
ONE_INCARNATION = Requirement(
    "Only one incarnation of the server ever executes or cancels an operation.",
    "The server has lost its table. Which field of the request shows that it may be from before the crash, and does "
    "the server's own number change with each restart?",
)

# The client's requests
OWN_NAME = Requirement(
    "A client puts its own name in every Request and Cancel.",
    "Where does the `client` field come from? What happens to the server's table if two clients use the same name, or "
    "if one client uses two?",
)
NEW_NUMBER = Requirement(
    "A sequence number belongs to one Charge, and each Request with that number names that Charge's card.",
    "When does the client take a new number? Can a timer of an earlier operation still cause a Request?",
)
ONE_ATTEMPT = Requirement(
    "A client never sends two different requests that could both be executed for one Charge.",
    "Which fields let the server recognize a retry? May the client change any of them while an earlier Request could "
    "still take effect?",
)
RETRIES = Requirement(
    "A client without an answer keeps retrying its Request for more than half of the time allowed.",
    "What sets the timer for each retry, and do your times depend on `charge.within`? Could a timer of an earlier "
    "operation, or an old message, have ended the retries early?",
)
CANCELS_IN_TIME = Requirement(
    "A client without an answer sends Cancel early enough to get an answer by the deadline.",
    "Which timer makes the client give up, and what does it send at that moment? How much time is left for the answer?",
)

# The client's outcomes
ONE_OUTCOME = Requirement(
    "A client reports only one outcome for each Charge.",
    "After the client has reported an outcome, which timers are still set, and which answers can still arrive?",
)
BY_DEADLINE = Requirement(
    "A client reports an outcome by the deadline of the Charge.",
    "Which timer ends the wait if no answer arrives? Is it set for the right time, and can anything cancel or replace "
    "it?",
)
DONE_WITHOUT_FAULTS = Requirement(
    "The outcome is Done if there are no faults during the second half of the time allowed.",
    "Did the client give up early, or act on an answer to another operation? If it sent a Request in the second half, "
    "what did the server answer, and what did the client do with that answer?",
)
DONE_AFTER_RESTART = Requirement(
    "Once a client has heard from the current incarnation, the outcome is Done if the second half of the time allowed "
    "has no faults.",
    "To which incarnation did the client address this operation, and could a delayed Refused have changed that "
    "number? Did it give up early, or act on an answer to another operation?",
)
REPORTS_ANSWER = Requirement(
    "A client that has received a Reply reports Done, and one that has received Cancelled reports Failed.",
    "Why did the client not act on this answer? Does it still accept both kinds of answer after it has begun to "
    "cancel?",
)
DONE_REPEATS_REPLY = Requirement(
    "Done repeats the card and the total of the server's Reply to the same operation.",
    "Which message or timer made the client report Done, and where did the fields come from? Which replies can still "
    "be in flight when the next operation begins?",
)
DONE_IS_CONFIRMED = Requirement(
    "A client reports Done only if the server has confirmed that operation.",
    "Which message proves that this operation was executed? Could a timeout, or an answer to an earlier operation, be "
    "mistaken for it?",
)
FAILED_NEEDS_CANCELLED = Requirement(
    "A client reports Failed only after it has received Cancelled for that operation.",
    "Which message proves that no delayed Request can still be executed? Could a timeout, a refusal or an answer to "
    "an earlier operation be mistaken for it?",
)
FAILED_HAS_NO_EFFECT = Requirement(
    "An operation that is reported as Failed has not charged its card, and never will.",
    "Did the client receive Cancelled, rather than time out, and was it for the same number and incarnation as each "
    "of its Requests? Does the server remember that cancellation when a late Request arrives?",
)


# The rules that a run can violate, and the record in which the reference models collect their findings.


class RuleGroup(Enum):
    """The groups of rules that a reference model checks. Each property selects some of them."""

    AT_MOST_ONCE = auto()
    DURABILITY = auto()
    FINAL_CANCELLATION = auto()
    RESPONSIVENESS = auto()
    FENCING = auto()
    TIMELY_OUTCOME = auto()
    MATCHING_REPLY = auto()
    JUSTIFIED_SUCCESS = auto()
    JUSTIFIED_FAILURE = auto()


@dataclass
class Findings:
    """The results of analyzing a trace.

    Attributes:
        trace: The trace.
        is_volatile: Whether the server loses its state in a crash.
        is_exact: False on real processes, where times vary and a crash can lose the server's last events.
        violations: The first violation of each rule, in the order in which they were found.
        exercised: The rules that the run has put to the test.
    """

    trace: Trace
    is_volatile: bool
    is_exact: bool
    violations: Violations[RuleGroup] = field(default_factory=Violations)
    exercised: set[RuleGroup] = field(default_factory=set)

    def report(
        self,
        rule: RuleGroup,
        requirement: Requirement,
        description: str,
        span: Span | None = None,
        *,
        about: Iterable[Event | None],
    ) -> None:
        """Record a violation, unless the rule already has one. `span` limits the part of the run that is shown."""
        self.violations.setdefault(rule, broken(description, evidence=span, rule=requirement, about=about))

    @cached_property
    def faults(self) -> FaultTimeline:
        """The timeline of the run's faults."""
        return FaultTimeline(self.trace)


def format_message(event: Event) -> str:
    """Format the message of a send or a delivery in the notation of the notebook."""
    return f"{event.type}({', '.join(map(repr, event.body.values()))})"
