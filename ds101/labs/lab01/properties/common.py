"""Helpers that the checks of all tasks share."""

from ds101.errors import CrashKind
from ds101.labs.functions.formatting import format_outcome
from ds101.labs.functions.isolated_call import Outcome, Raised

CALL_TIMEOUT = 10.0  # In seconds, for encoding a message or decoding a stream, which takes milliseconds.


def raised(outcome: Outcome, kind: type[BaseException]) -> bool:
    """Return whether a call raised this type of exception."""
    return isinstance(outcome, Raised) and outcome.is_a(kind)


def unwritten(outcome: Outcome) -> str:
    """Return the message of a call that raised `NotYet`, and otherwise an empty string."""
    return outcome.message if isinstance(outcome, Raised) and outcome.kind == CrashKind.NOT_YET else ""


def briefly(outcome: Outcome) -> str:
    """Describe an outcome for a headline, without the line that raised an exception."""
    return format_outcome(outcome, place=False)
