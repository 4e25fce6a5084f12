"""Decide whether an error in a run is the fault of the solution, or of the harness or the machine.

A check may deduct points only if the solution is at fault. The decision rests on two facts of a `Crash`: its kind, and
whether a line of the student's code raised it.
"""

from collections.abc import Callable
from enum import Enum, auto

from ds101.errors import CrashKind, Ds101Error, LaunchError, Mistake, NodeError, Timeout, Unreachable
from ds101.model.crashes import crash_in, explain_copy_failure
from ds101.trials.handler_errors import crash_signature

MAX_ATTEMPTS = 3
MACHINE_ERRORS = (LaunchError, Timeout, Unreachable, OSError, MemoryError)
LAB_ERROR = "The check could not be completed because of an error in the lab. Please tell its author."
DISK_ERRORS = ("No space left", "File too large", "quota exceeded", "disk space")  # A node reports only the text.


class HarnessError(Ds101Error):
    """A run could not be completed, for a reason that is not the solution's fault."""


def machine_error(cause: str) -> HarnessError:
    """Return the error for a run that this machine could not complete."""
    remedy = "Free some disk space" if any(text in cause for text in DISK_ERRORS) else "Close other programs"
    return HarnessError(
        "The check could not be completed on this machine, so this result says nothing about your solution. "
        f"{remedy} and run the check again. The cause was: {cause}"
    )


class Culprit(Enum):
    """The party that an error is attributed to."""

    SOLUTION = auto()
    HARNESS = auto()
    UNKNOWN = auto()  # The solution is blamed only if the same error occurs again.


def run_reliably[Result](
    first: Callable[[], Result],
    again: Callable[[], Result],
    error_of: Callable[[Result], BaseException | None],
    *,
    real: bool = False,
) -> Result:
    """Return the result of a run that either succeeded or failed because of the solution.

    A run that fails for any other reason is repeated.

    Args:
        first: Returns the result of the first attempt, which may have been made in the background.
        again: Makes another attempt.
        error_of: Returns the error that ended a run early, if there was one.
        real: Whether the run uses real processes.

    Raises:
        Mistake: The solution could not be started.
        NodeError: The solution crashed during setup or teardown.
        HarnessError: The run could not be completed, and the solution was not to blame.
    """
    seen: set[tuple[object, ...]] = set()

    def blames_solution(error: BaseException, culprit: Culprit) -> bool:
        if failure := explain_copy_failure(error):  # Another attempt would fail in the same way.
            raise HarnessError(failure)
        recurs = crash_signature(error) in seen
        seen.add(crash_signature(error))
        return culprit is Culprit.SOLUTION or (culprit is Culprit.UNKNOWN and recurs)

    causes: list[BaseException] = []
    for attempt in (first, *[again] * (MAX_ATTEMPTS - 1)):
        try:
            result = attempt()
        except (Mistake, NodeError) as raised:
            # Only real processes have races at startup. Elsewhere, a retry would let a stateful solution escape.
            default = Culprit.UNKNOWN if real else Culprit.SOLUTION
            if blames_solution(raised, _culprit(raised, real, default)):
                raise
            causes.append(raised)
        except MACHINE_ERRORS as raised:
            causes.append(raised)
        else:
            error = error_of(result)
            if error is None or blames_solution(error, _culprit(error, real, default=Culprit.SOLUTION)):
                return result
            causes.append(error)
    crash = crash_in(causes[-1])
    if crash is not None and crash.kind is CrashKind.LAB_BUG:
        raise HarnessError(f"{LAB_ERROR} {crash.message}.")
    raise machine_error(str(causes[-1]) or repr(causes[-1]))


def _culprit(error: BaseException, real: bool, default: Culprit) -> Culprit:
    """Attribute an error to a culprit, or return `default` if the error is not a node crash."""
    crash = crash_in(error)
    if crash is None or not crash.exception:
        return default
    if crash.kind in (CrashKind.SANDBOX_LOST, CrashKind.LAB_BUG) or (real and crash.kind is CrashKind.RESOURCE):
        return Culprit.HARNESS
    if crash.location or crash.kind in (CrashKind.PROTOCOL_VIOLATION, CrashKind.TOO_MUCH_DATA):
        return Culprit.SOLUTION
    # The node crashed outside the student's code, for example because its sandbox was killed or timed out. A simulation
    # is deterministic, so it fails again if the solution is the cause. On real processes, a repeat proves nothing.
    return Culprit.HARNESS if real else Culprit.UNKNOWN
