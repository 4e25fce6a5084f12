"""The rules that every lab has, and the result for a run that an error has ended."""

from __future__ import annotations

from dataclasses import replace

from ds101.checks.result import CheckResult, Requirement, broken, to_do
from ds101.errors import MessageStorm, Mistake, TooMuchSentError
from ds101.labs.stages.harness_nodes import ProtocolViolationError
from ds101.world.watchdog import HandlerStuck

FIX_CRASH_FIRST = "Fix this error first. The property cannot be checked while a node crashes."
VIOLATION_HINT = "Compare this message with the lab's API table. Why did your node send it?"
LOOP_HINT = "Which condition should end that loop, and is it guaranteed to become true?"
FLOOD_HINT = "Which message or timer triggers another one of the same type, and what would stop that cycle?"
MESSAGE_SIZE_HINT = "Which data does a message contain that its receiver already has?"

# Every lab has these rules. A run that breaks one of them breaks all the properties of its stage.
NO_EXCEPTION = Requirement("Your code does not raise an exception.", FIX_CRASH_FIRST)
FOLLOWS_API = Requirement("A solution follows the lab's API and the rules for nodes.", "Fix this error first.")
ALLOWED_MESSAGES = Requirement("A node sends only messages that the lab's protocol allows.", VIOLATION_HINT)
ALLOWED_REPLIES = Requirement("A reply has one of the types that the lab lists for its request.", VIOLATION_HINT)
HANDLER_RETURNS = Requirement("A handler returns promptly.", LOOP_HINT)
NO_FLOOD = Requirement("Messages and timers do not multiply without end.", FLOOD_HINT)
BOUNDED_TRAFFIC = Requirement("The nodes send a limited amount of data.", MESSAGE_SIZE_HINT)
HANDLED_MESSAGES = Requirement(
    "A node has a handler for every message that it receives.",
    "Is the handler or its `@on` decorator missing, or was the message meant for another node?",
)
WELL_TYPED_MESSAGES = Requirement(
    "Each field of a message has its declared type.",
    "Where does the sender get the value of that field, and are the arguments in the right order?",
)


def explain_crash(error: BaseException) -> CheckResult:
    """Return the result for a run in which a node crashed. If it raised `NotYet`, the result says what to write."""
    _, not_yet, message = str(error).partition("NotYet: ")
    if not_yet:
        return to_do(message.split(" It happened in ")[0])
    if violation := str(error).partition(f"{ProtocolViolationError.__name__}: ")[2]:
        return breaking(ALLOWED_MESSAGES, violation)
    if isinstance(error, MessageStorm):
        return breaking(BOUNDED_TRAFFIC if isinstance(error, TooMuchSentError) else NO_FLOOD, str(error))
    if f"{HandlerStuck.__name__}: " in str(error):
        return breaking(HANDLER_RETURNS, str(error))
    return replace(broken(str(error), rule=_rule_behind(error)), hint=FIX_CRASH_FIRST)


def _rule_behind(error: BaseException) -> Requirement:
    """Return the rule that a node's error breaks. Errors cross process boundaries as text, so the text decides."""
    # The text of a student's exception could contain any phrase, but it always follows a colon.
    summary = str(error).partition(": ")[0]
    if isinstance(error, Mistake) or summary.endswith(Mistake.__name__):
        return FOLLOWS_API
    if " has no handler for " in summary:
        return HANDLED_MESSAGES
    return WELL_TYPED_MESSAGES if " cannot decode a message " in summary else NO_EXCEPTION


def breaking(rule: Requirement, headline: str) -> CheckResult:
    return replace(broken(headline, rule=rule), hint=rule.hint)
