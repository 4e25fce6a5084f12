"""The calling convention for the checks of trials, and the line that applies one again."""

from __future__ import annotations

import reprlib
from collections.abc import Callable

from ds101.checks.result import CheckResult, NothingChecked, holds
from ds101.errors import Mistake
from ds101.model.known_names import deferring_unknown_names
from ds101.replay_line import replay_line
from ds101.trials.arguments import check_function
from ds101.trials.handler_errors import explain_error, has_handler_error
from ds101.trials.trial import Nodes, Run
from ds101.verdict import Verdict

Check = Callable[[Run], CheckResult | Verdict | bool]


def evaluate(check: Check, run: Run) -> CheckResult:
    """Apply a check to a run.

    Args:
        check: A function of a `Run`. Like an invariant, it may return a bool, a `Verdict` or a `CheckResult`, and a
            failed `assert` means that the property is broken.
        run: The run to check.

    Returns:
        The outcome as a `CheckResult`.

    Raises:
        Mistake: If the check returns anything else.
    """
    name = getattr(check, "__name__", "the check")
    headline = ""
    try:
        with deferring_unknown_names():
            returned: object = check(run)
    except AssertionError as error:
        returned = False
        headline = str(error).partition("\n")[0]
    except NothingChecked as error:  # Other trials may still give the check something to verify.
        returned = CheckResult(Verdict.INCONCLUSIVE, str(error), unseen=True)
    if isinstance(returned, CheckResult):
        return returned
    if not isinstance(returned, bool | Verdict):
        raise Mistake(
            f"{name} returned {reprlib.repr(returned)}. A check must return True, False, a Verdict or a CheckResult."
        )
    verdict = returned if isinstance(returned, Verdict) else Verdict.of(returned)
    summary = " ".join((check.__doc__ or "").split("\n\n")[0].split()) if hasattr(check, "__name__") else ""
    if verdict is not Verdict.HOLDS:
        headline = headline or f"{name} returned {returned!r}."
    return CheckResult(verdict, headline, sentence=summary or name)


def validate_check(check: object) -> None:
    """Raise `Mistake` unless the value is a function of a run."""
    check_function("check", check, "Pass a function that takes a Run and returns True if the property holds.")


def trial_check(check: Check, allow_exceptions: bool) -> Check:
    """Return the check that decides a trial. Unless exceptions are allowed, an error in a handler breaks it.

    Raises:
        Mistake: If `check` is not a function of a run.
    """
    validate_check(check)
    if allow_exceptions:
        return check

    def strict(run: Run) -> CheckResult:
        # The check is not called, because it may fail on a run that ended early, which would hide the cause.
        if run.error is not None and has_handler_error(run):
            return explain_error(run.error)
        return evaluate(check, run)

    return strict


def same_rule(check: Check, failure: CheckResult) -> Check:
    """Return a check that is broken only if `check` is, and names the same rule as in this failure."""

    def restricted(run: Run) -> CheckResult:
        answer = evaluate(check, run)
        return answer if answer.rule == failure.rule else holds()

    return restricted


def replay_line_for(line: str, nodes: Nodes, check: Check, allow_exceptions: bool) -> str:
    """Return the code that replays an encoded trial and checks it again."""
    options = {"allow_exceptions": True} if allow_exceptions else {}
    return replay_line("ds101.trials", "Counterexample.replay", line, nodes, check, **options)
