"""Errors in handlers, which break a trial whatever its check says."""

from dataclasses import dataclass, field
from typing import Any

from ds101.checks.result import CheckResult, Requirement
from ds101.errors import MessageStorm, NodeError
from ds101.model.crashes import crash_in
from ds101.simulation import Simulation
from ds101.trials.run import Run
from ds101.verdict import Verdict

STATEMENT = "Every message has a handler, and every handler returns without raising an exception."
HINT = "Fix this error first. If the nodes are meant to fail in this way, pass allow_exceptions=True."


@dataclass(frozen=True)
class NoError(Requirement):
    """The rule that one particular error breaks. Shrinking keeps the rule, so it cannot slide to another error."""

    signature: tuple[object, ...] = field(default=(), repr=False)


class InvariantViolated(NodeError):
    """An invariant is false. Like a message storm, this ends a trial, but it does not become the run's error."""


class TrialSimulation(Simulation):
    """A simulation that reports an error in `start` at its next method call, so that such a run has a trace too."""

    _refuses_sharing = False

    def __init__(self, *arguments: Any, **options: Any) -> None:
        try:
            super().__init__(*arguments, **options)
        except NodeError as error:
            self._simulated.network.pending_errors.add(error)


def has_handler_error(run: Run) -> bool:
    """Return whether a handler raised an exception, was stuck or was missing."""
    return run.error is not None and not isinstance(run.error, MessageStorm)


def explain_error(error: NodeError) -> CheckResult:
    """Return the result of a trial that a handler's error has broken."""
    rule = NoError(STATEMENT, HINT, crash_signature(error))
    return CheckResult(Verdict.BROKEN, str(error), evidence=crash_in(error), sentence=STATEMENT, hint=HINT, rule=rule)


def crash_signature(error: BaseException) -> tuple[object, ...]:
    """Return what identifies the bug behind an error.

    The node and the values in the message are left out, so that the same bug compares equal in different runs.
    """
    crash = crash_in(error)
    if crash is None:
        return (type(error).__name__,)
    return crash.kind, crash.exception, crash.location, crash.subject
