"""Errors from sandboxed code. Student code may raise anything, so the judge converts it to an exception of its own."""

import re

from autograder.inside.protocol import Raised
from autograder.judge.untrusted_text import printable, trusted_kind, trusted_location
from ds101.errors import CrashKind, Ds101Error, HandlerStuck
from ds101.model.crashes import RelayedError

MAX_NAME = 80  # characters
UNDEFINED = re.compile(r"NameError: name '(\w+)' is not defined")  # This is the interpreter's own wording.


class SandboxLost(Ds101Error, RuntimeError):
    """A sandbox could not be started or reached."""

    crash_kind = CrashKind.SANDBOX_LOST


class SandboxExited(Ds101Error):
    """A student's process exited or was killed in the middle of a step."""


class ProtocolError(Ds101Error):
    """A sandbox sent something that is not a valid reply."""


class RemoteError(RelayedError):
    """The base class for errors that were raised in a sandbox."""


def to_local_error(raised: Raised) -> RemoteError:
    """Build a local exception with the name, message and source location of one that was raised in a sandbox."""
    name = raised.class_names[0][:MAX_NAME] if raised.class_names else "Exception"
    error_type = type(name if name.isidentifier() else "Exception", (RemoteError,), {})
    error = error_type(printable(raised.message))
    location = trusted_location(raised.location)
    error.__ds101_places__ = [location] if location else []
    error.crash_kind = trusted_kind(raised.kind)
    error.remedy = printable(raised.remedy)
    error.subject = printable(raised.subject[:MAX_NAME])
    return error


__all__ = [
    "UNDEFINED",
    "HandlerStuck",
    "ProtocolError",
    "RemoteError",
    "SandboxExited",
    "SandboxLost",
    "to_local_error",
]
