"""Errors in handlers, which break a trial whatever its check says."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any

from ds101.checks.result import CheckResult, Requirement
from ds101.errors import MessageStorm, NodeError
from ds101.simulation import Simulation
from ds101.trials.run import Run
from ds101.verdict import Verdict

STATEMENT = "Every message has a handler, and every handler returns without raising an exception."
HINT = "Fix this error first. If the nodes are meant to fail in this way, pass allow_exceptions=True."
OTHER_NODES = re.compile(r" \([^()]* also failed\.\)$")
MISSING_HANDLER = re.compile(r"\w+ has no handler for \w+")


@dataclass(frozen=True)
class NoError(Requirement):
    """The rule that one particular error breaks. Shrinking keeps the rule, so it cannot slide to another error."""

    signature: tuple[str, ...] = field(default=(), repr=False)


class TrialSimulation(Simulation):
    """A simulation that reports an error in `start` at its next method call, so that such a run has a trace too."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        try:
            super().__init__(*arguments, **options)
        except NodeError as error:
            self._simulated.network.pending_errors.add("", str(error))


def has_handler_error(run: Run) -> bool:
    """Return whether a handler raised an exception, was stuck or was missing."""
    return run.error is not None and not isinstance(run.error, MessageStorm)


def explain_error(error: NodeError) -> CheckResult:
    """Return the result of a trial that a handler's error has broken."""
    first_error = OTHER_NODES.sub("", str(error))
    signature = (*crash_signature(NodeError(first_error)), *MISSING_HANDLER.findall(first_error))
    rule = NoError(STATEMENT, HINT, signature)
    return CheckResult(Verdict.BROKEN, str(error), sentence=STATEMENT, hint=HINT, rule=rule)


def crash_signature(error: BaseException) -> tuple[str, str]:
    """Return the name of the exception that a node crashed with, and the line of the user's code that raised it.

    The values in the message are left out, so that the same bug compares equal in different runs.

    >>> crash_signature(RuntimeError("n1 crashed with KeyError: 'x'. It happened in cell 3, line 4:  known['x']"))
    ('KeyError', "cell 3, line 4:  known['x']")
    """
    return crash_exception(error) or type(error).__name__, str(error).partition(" It happened in ")[2]


def crash_exception(error: BaseException) -> str | None:
    """Return the name of the exception that a node crashed with, or None if the error is not such a crash."""
    match = re.search(r" crashed with (\w+)", str(error))
    return match[1] if match else None
