"""Format bytes, values and the outcomes of calls for a report."""

from collections.abc import Callable
from dataclasses import replace

from ds101.checks.result import CheckResult
from ds101.errors import Crash, CrashKind
from ds101.introspection.source_location import format_location
from ds101.introspection.user_code import is_user_code
from ds101.labs.functions.isolated_call import Died, Outcome, Raised, Returned, TimedOut
from ds101.verdict import Verdict

MAX_BYTES = 16  # Longer byte strings are truncated.
MAX_CHARACTERS = 40  # Values with a longer repr are truncated.


def format_bytes(data: bytes) -> str:
    """Format bytes as hexadecimal, truncating long input.

    >>> format_bytes(b"hi"), format_bytes(bytes(20))
    ('68 69', '00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 … (20 bytes)')
    """
    text = data[:MAX_BYTES].hex(" ")
    return text if len(data) <= MAX_BYTES else f"{text} … ({len(data):,} bytes)"


def format_value(value: object) -> str:
    """Return the `repr` of a value, truncated if it is long.

    >>> format_value("hi"), format_value("a" * 1000)
    ("'hi'", "'aaaaaaaaaaaaaaaaaaaaaaa… (1,000 characters)")
    """
    text = repr(_beginning(value))
    if len(text) <= MAX_CHARACTERS:
        return text
    size = f" ({len(value):,} characters)" if isinstance(value, str) else ""
    return f"{text[: MAX_CHARACTERS - 16]}…{size}"


def _beginning(value: object) -> object:
    """Drop the part of a string or list that `format_value` would cut off, because `repr` is slow for a megabyte."""
    if type(value) is list:
        return [item[:MAX_CHARACTERS] if type(item) is str else item for item in value[:MAX_CHARACTERS]]
    return value[:MAX_CHARACTERS] if type(value) is str or type(value) is bytes else value


def format_outcome(outcome: Outcome, value: Callable[[object], str] = format_value, *, place: bool = True) -> str:
    """Describe the outcome of a call as a phrase that can follow the call in a message.

    `value` formats a returned value. If `place` is true, an exception is followed by the line that raised it.

    >>> format_outcome(Returned([])), format_outcome(TimedOut(2.0))
    ('returned []', 'had not returned after 2 s')
    """
    match outcome:
        case Returned(result):
            return f"returned {value(result)}"
        case Raised():
            line = f"  [{format_location(outcome.place)}]" if place and outcome.place else ""
            return f"raised {outcome}{line}"
        case TimedOut(after):
            return f"had not returned after {after:g} s"
        case Died(code):
            return f"terminated its process (exit code {code})"


def with_crash(result: CheckResult, crash: Crash | None) -> CheckResult:
    """Put the student's line before the headline of a failure that an exception caused, and the remedy after it.

    The result is brief if these lines explain the exception without the run that led to it.
    """
    if crash is None or result.verdict is not Verdict.BROKEN:
        return result
    if crash.location is None or not is_user_code(crash.location[0]):
        return replace(result, evidence=crash)
    lines = [format_location(crash.location), result.headline, crash.remedy]
    is_plain = crash.kind in (CrashKind.SLIP, CrashKind.MISSING_MODULE)
    return replace(result, headline="\n".join(filter(None, lines)), evidence=crash, brief=is_plain)


def with_exception(result: CheckResult, outcome: Outcome) -> CheckResult:
    """Apply `with_crash` to the result of a call, if the call raised an exception."""
    return with_crash(result, outcome.crash) if isinstance(outcome, Raised) else result
