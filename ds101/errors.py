"""The exceptions that ds101 raises. Each message explains what happened and what to do about it.

A notebook shows only the message, without a traceback. The frames between the user's line and the error are inside
ds101, so they would not help.

>>> issubclass(Unreachable, Ds101Error)
True
"""

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum, auto
from typing import Any, ClassVar


class CrashKind(StrEnum):
    """What went wrong in a node. Verdicts depend on this, and never on the name or the text of an exception."""

    EXCEPTION = auto()  # Any exception that no other kind covers.
    SLIP = auto()  # An exception that its line explains, such as a misspelled name or a missing argument.
    RESOURCE = auto()  # An `OSError` or a `MemoryError`, which a full disk or a lack of memory can cause.
    MISSING_MODULE = auto()
    MISTAKE = auto()
    NOT_YET = auto()
    STUCK = auto()
    TOO_MUCH_DATA = auto()
    NO_HANDLER = auto()
    ILL_TYPED = auto()
    PROTOCOL_VIOLATION = auto()
    LAB_BUG = auto()
    SANDBOX_LOST = auto()
    NOT_COPIED = auto()


@dataclass(frozen=True)
class Crash:
    """The facts about a node's failure, in a form that can cross the boundary of a process or a sandbox.

    Attributes:
        node: The name of the node.
        exception: The name of the exception's class. It is empty if the node could not handle a message at all.
        message: The text of the exception, or else a description that follows the name of the node.
        location: The file, line and function of the innermost user code that was running, if there was any.
        kind: What went wrong.
        remedy: A suggested fix, if one is known.
        subject: The type of the message that the node could not handle, the module that it could not import, or the
            function that raised `NotYet`.
    """

    node: str
    exception: str
    message: str
    location: tuple[str, int, str] | None = None
    kind: CrashKind = CrashKind.EXCEPTION
    remedy: str = ""
    subject: str = ""


class Ds101Error(Exception):
    """The base class of all ds101 exceptions."""

    crash_kind: ClassVar[CrashKind] = CrashKind.EXCEPTION  # What it means when a handler raises this exception.

    def _render_traceback_(self) -> list[str]:
        """Return the lines that IPython shows instead of the traceback."""
        return [f"{type(self).__name__}: {self}"]


class Mistake(Ds101Error, TypeError):
    """A node, message or scenario uses ds101 incorrectly. This is reported as early as possible.

    Attributes:
        subject: The name of the message or timer type that has no handler or is defined twice, if there is one.
            It is `UNCOPYABLE` if a node tried to keep a value that cannot be copied, and `LOST_CHANGE` if it changed a
            copy of a stored value and then dropped it.
        is_located: Whether the message shows the user's line between the problem and the remedy.
    """

    crash_kind = CrashKind.MISTAKE

    def __init__(self, *args: object, subject: str = "", is_located: bool = False) -> None:
        super().__init__(*args)
        self.subject = subject
        self.is_located = is_located


class CopyError(Mistake):
    """ds101 could not make a working copy of the user's code or of an object. That is no bug in a protocol."""

    crash_kind = CrashKind.NOT_COPIED


class Unreachable(Ds101Error, ConnectionError):
    """The request certainly did not reach the node, because nothing is listening at its address."""


class Timeout(Ds101Error, TimeoutError):
    """No reply arrived before the deadline. The request may or may not have taken effect.

    Attributes:
        diagnose: A function that returns a better message if a mistake in a node's code is the cause, or else an empty
            string. It runs only when the message is needed, because most timeouts are expected and never shown.
    """

    diagnose: Callable[[], str] | None = None

    def __str__(self) -> str:
        diagnose, self.diagnose = self.diagnose, None
        if diagnose is not None and (message := diagnose()):
            self.args = (message,)
        return super().__str__()

    def __reduce__(self) -> tuple[Any, ...]:
        str(self)  # This replaces `diagnose`, which refers to a running world, with its result.
        return type(self), self.args, vars(self)


class NodeError(Ds101Error, RuntimeError):
    """A handler raised an exception, which crashed its node.

    Attributes:
        crash: The facts that the message describes, or None if no single node failed, as in a message storm.
    """

    def __init__(self, *args: object, crash: Crash | None = None) -> None:
        super().__init__(*args)
        self.crash = crash


class MessageStorm(NodeError):
    """The messages or timers in a simulation keep triggering more of them, without end."""


class TooMuchSentError(MessageStorm):
    """A simulation sent too much data, because its messages keep growing or keep being resent."""


class HandlerTimeout(Ds101Error):
    """A handler ran for too long and was interrupted. The line where it stopped may differ from run to run."""


HANDLER_TIMEOUT = 3.0  # In seconds. A handler should normally take less than a millisecond.


class HandlerStuck(HandlerTimeout):
    """A handler did not return in time."""

    crash_kind = CrashKind.STUCK
    when = "after {timeout:g} s"
    message = f"a handler had not returned after {HANDLER_TIMEOUT:g} s, so it is probably stuck in an infinite loop"

    def __str__(self) -> str:
        return super().__str__() or self.message


class TooMuchData(HandlerStuck):
    """A check has interrupted a handler whose data grew beyond a limit."""

    crash_kind = CrashKind.TOO_MUCH_DATA


class ClosedError(Ds101Error, RuntimeError):
    """A cluster or simulation was used after it was closed."""


class LaunchError(Ds101Error, RuntimeError):
    """Processes could not be started."""


class Inconclusive(Ds101Error, ValueError):
    """An inconclusive result was used as a boolean."""


class NotebookError(Ds101Error, RuntimeError):
    """A notebook cannot be found, or cannot be built from its text source."""


class NotYet(Ds101Error, NotImplementedError):
    """A lab task has not been implemented yet. The message names the function that raised this error."""

    crash_kind = CrashKind.NOT_YET

    @property
    def subject(self) -> str:
        """The qualified name of the function that raised this error, such as `Server.cancel`."""
        traceback, name = self.__traceback__, "this task"
        while traceback is not None:
            name = traceback.tb_frame.f_code.co_qualname.split("<locals>.")[-1]
            traceback = traceback.tb_next
        return name

    def __str__(self) -> str:
        return (
            f"Next: write {self.subject}. Its docstring describes what to implement, and "
            "your code replaces the line `raise NotYet`. If you have already written it, delete that line."
        )
