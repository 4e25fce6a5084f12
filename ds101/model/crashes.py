"""Conversion of an exception to a `Crash`, and of a `Crash` to an error message.

A `Crash` is created in the process that raised the exception, because other processes know only the name of its class.
That name is not enough, since a student can call any class `NotYet`. No code parses the resulting error message.

>>> print(node_error(crash_of("n1", KeyError("x"))))
n1 crashed with KeyError: 'x'.
"""

import builtins
from collections.abc import Iterable

from ds101.errors import ClosedError, Crash, CrashKind, Ds101Error, Mistake, NodeError, NotYet
from ds101.introspection.remedies import remedy_for
from ds101.introspection.source_location import SourceLocation, format_location, user_frames
from ds101.introspection.state import UNCOPYABLE
from ds101.introspection.user_code import is_user_code


class RelayedError(Exception):
    """A stand-in for an exception that was raised in another process, with the facts that were collected there."""

    __ds101_places__: Iterable[SourceLocation] = ()
    crash_kind = CrashKind.EXCEPTION
    remedy = ""
    subject = ""


def crash_of(node: str, error: BaseException) -> Crash:
    """Collect the facts about an exception that crashed a node."""
    if isinstance(error, RelayedError):
        remedy = error.remedy
        subject = error.subject
    else:
        remedy = remedy_for(error)
        subject = error.subject if isinstance(error, Mistake | NotYet) else _missing_module(error)
    location = _innermost_user_line(user_frames(error))
    message = _message_for_misused_world(error) if remedy else _message_of(error)
    return Crash(node, type(error).__name__, message, location, kind_of(error), remedy, subject)


def kind_of(error: BaseException) -> CrashKind:
    """Return what it means that a handler raised this exception."""
    if isinstance(error, Ds101Error | RelayedError):
        return error.crash_kind
    if getattr(builtins, type(error).__name__, None) is not type(error):
        return CrashKind.EXCEPTION  # Neither the interpreter nor the operating system raises a class of the user's.
    if isinstance(error, OSError | MemoryError):
        return CrashKind.RESOURCE
    if _missing_module(error):
        return CrashKind.MISSING_MODULE
    if isinstance(error, AttributeError) and error.name and error.obj is None:
        return CrashKind.EXCEPTION  # The name is probably right, and only the run shows where the None came from.
    if isinstance(error, TypeError) and "NoneType" in _message_of(error):
        return CrashKind.EXCEPTION  # An unexpected None caused this too. Only the message names the operand's type.
    if isinstance(error, AttributeError | NameError | TypeError | ImportError):
        return CrashKind.SLIP
    return CrashKind.EXCEPTION


def crash_in(error: BaseException | None) -> Crash | None:
    """Return the crash that an error reports, or None if it reports something else."""
    return error.crash if isinstance(error, NodeError) else None


def explain_copy_failure(error: BaseException) -> str:
    """Return why a check is inconclusive, if an error reports that ds101 could not copy the solution or its state."""
    crash = crash_in(error)
    kind, message = (crash.kind, crash.message) if crash else (kind_of(error), _message_of(error))
    if kind is not CrashKind.NOT_COPIED:
        return ""
    return f"{message} Until then, your solution cannot be checked, and its grade would be held for review."


def node_error(crash: Crash) -> NodeError:
    """Return the error that reports a crash to the user."""
    return NodeError(f"{crash.node} {describe_crash(crash)}", crash=crash)


def reject_unsupported_value(crash: Crash | None) -> None:
    """Raise `Mistake` if a node crashed by keeping a value that ds101 cannot copy, which is no bug in its protocol."""
    if crash is not None and crash.subject == UNCOPYABLE:
        raise Mistake(f"In {crash.node}, {_sentence(crash.message, crash.location)}", subject=UNCOPYABLE)


def describe_crash(crash: Crash) -> str:
    """Describe a crash and its location, in words that follow the name of the node."""
    if not crash.exception:
        return crash.message
    if crash.kind is CrashKind.NOT_COPIED:
        return f"could not run. {crash.message}"
    return f"crashed with {crash.exception}: {_sentence(crash.message, crash.location)}"


def with_location(message: str, locations: Iterable[SourceLocation]) -> str:
    """Append the innermost line of user code to a message, if there is one. A line inside ds101 would not help."""
    return _sentence(message, _innermost_user_line(locations))


def _sentence(message: str, location: SourceLocation | None) -> str:
    where = f" It happened in {format_location(location)}" if location else ""
    return f"{message.removesuffix('.')}.{where}"


def _innermost_user_line(locations: Iterable[SourceLocation]) -> SourceLocation | None:
    lines = [location for location in locations if is_user_code(location[0])]
    return lines[-1] if lines else None


def _missing_module(error: BaseException) -> str:
    return error.name or "" if isinstance(error, ModuleNotFoundError) else ""


def _message_for_misused_world(error: BaseException) -> str:
    """Return an error's message, without the parts that would contradict or bury the advice not to use a world."""
    if isinstance(error, ClosedError):  # Its last sentence says to start a new world.
        return str(error).partition(". ")[0]
    if isinstance(error, NodeError) and error.crash and error.crash.exception == NodeError.__name__:
        return error.crash.message  # Handlers that call each other through their own world nest a hundred deep.
    return _message_of(error)


def _message_of(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:  # The user's exception class has a broken `__str__`.
        return "(the error message could not be displayed)"
