"""The rules that every lab has, and the result for a run that an error has ended."""

from dataclasses import replace

from ds101.checks.result import CheckResult, Requirement, broken, inconclusive, to_do
from ds101.errors import CrashKind, MessageStorm, Mistake, TooMuchSentError
from ds101.labs.functions.formatting import with_crash
from ds101.labs.stages.limits.event_limits import MessageLimitError, RunTooLongError
from ds101.model.crashes import crash_in, crash_of, explain_copy_failure, node_error

FIX_CRASH_FIRST = "Fix this error first. The property cannot be checked while a node crashes."
VIOLATION_HINT = "Compare this message with the lab's API table. Why did your node send it?"
LOOP_HINT = "Which condition should end that loop, and is it guaranteed to become true?"
FLOOD_HINT = "Which message or timer triggers another one of the same type, and what would stop that cycle?"
MESSAGE_SIZE_HINT = "Which data does a message contain that its receiver already has?"
RUN_TOO_LONG = "run too long"  # The evidence of a result that steady timers or traffic have left inconclusive.

# Every lab has these rules. A run that breaks one of them breaks all the properties of its stage.
# A rule needs no denial if its results carry a `Crash`, from which a report takes its title.
NO_EXCEPTION = Requirement("Your code does not raise an exception.", FIX_CRASH_FIRST)
FOLLOWS_API = Requirement("A solution follows the lab's API and the rules for nodes.", "Fix this error first.")
ALLOWED_MESSAGES = Requirement(
    "A node sends only messages that the lab's protocol allows.",
    VIOLATION_HINT,
    denial="A node sent a message that the lab's protocol does not allow.",
)
ALLOWED_REPLIES = Requirement(
    "A reply has one of the types that the lab lists for its request.",
    VIOLATION_HINT,
    denial="A node sent a reply of the wrong type.",
)
HANDLER_RETURNS = Requirement("A handler returns promptly.", LOOP_HINT)
BOUNDED_DATA = Requirement("A node keeps limited data.", "Does a line add this value to itself, as in `a += a + [b]`?")
NO_FLOOD = Requirement(
    "Messages and timers do not multiply without end.",
    FLOOD_HINT,
    denial="Messages or timers kept multiplying.",
)
BOUNDED_TRAFFIC = Requirement(
    "The nodes send a limited amount of data.",
    MESSAGE_SIZE_HINT,
    denial="The nodes sent too much data.",
)
MESSAGE_LIMIT = Requirement(
    "The nodes stay within the task's limit on messages.",
    "Which timer sends this message, and does the protocol need it that often?",
    denial="The nodes sent too many messages.",
)
HANDLED_MESSAGES = Requirement(
    "A node has a handler for every message that it receives.",
    "Was the message meant for a client or another node? Add a handler only if this node should receive it.",
)
WELL_TYPED_MESSAGES = Requirement(
    "Each field of a message has its declared type.",
    "Where does the sender get the value of that field, and are the arguments in the right order?",
)
TRAFFIC_RULES = (NO_FLOOD, BOUNDED_TRAFFIC, MESSAGE_LIMIT, BOUNDED_DATA)  # Such a run is too large to repeat.
SLOW_FAILURES = (HANDLER_RETURNS, *TRAFFIC_RULES)  # A run that breaks one of these lasts until a limit.
RULES = {
    CrashKind.MISTAKE: FOLLOWS_API,
    CrashKind.STUCK: HANDLER_RETURNS,
    CrashKind.TOO_MUCH_DATA: BOUNDED_DATA,
    CrashKind.NO_HANDLER: HANDLED_MESSAGES,
    CrashKind.ILL_TYPED: WELL_TYPED_MESSAGES,
}


def explain_crash(error: BaseException) -> CheckResult:
    """Return the result for a run in which a node crashed. If it raised `NotYet`, the result says what to write."""
    if failure := explain_copy_failure(error):
        return inconclusive(failure)
    if isinstance(error, RunTooLongError):
        return inconclusive(str(error), evidence=RUN_TOO_LONG)
    if isinstance(error, MessageLimitError):
        return breaking(MESSAGE_LIMIT, str(error))
    if isinstance(error, MessageStorm):
        return breaking(BOUNDED_TRAFFIC if isinstance(error, TooMuchSentError) else NO_FLOOD, str(error))
    crash = crash_in(error)
    if crash is None:
        rule = FOLLOWS_API if isinstance(error, Mistake) else NO_EXCEPTION
        return replace(broken(str(error), rule=rule), evidence=crash_of("", error), hint=FIX_CRASH_FIRST)
    if crash.kind is CrashKind.NOT_YET:
        return to_do(crash.message)
    if crash.kind is CrashKind.PROTOCOL_VIOLATION:
        return breaking(ALLOWED_MESSAGES, f"{crash.message.removesuffix('.')}.")
    result = broken(str(node_error(replace(crash, location=None))), rule=RULES.get(crash.kind, NO_EXCEPTION))
    hint = {CrashKind.STUCK: LOOP_HINT, CrashKind.TOO_MUCH_DATA: BOUNDED_DATA.hint}.get(crash.kind, FIX_CRASH_FIRST)
    return with_crash(replace(result, hint=hint), crash)


def breaking(rule: Requirement, headline: str) -> CheckResult:
    """Return the result of a run that breaks one of the rules above, with that rule's hint."""
    return replace(broken(headline, rule=rule), hint=rule.hint)
