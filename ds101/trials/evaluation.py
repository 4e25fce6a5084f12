"""The calling convention for the checks of trials, and the line that applies one again."""

import reprlib
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

from ds101.checks.result import CheckResult, NothingChecked, Requirement, first_broken, holds
from ds101.errors import Mistake
from ds101.model.known_names import deferring_unknown_names
from ds101.replay_line import replay_line
from ds101.trials.arguments import check_function, invalid
from ds101.trials.handler_errors import explain_error, has_handler_error
from ds101.trials.trial import Nodes, Run
from ds101.verdict import Verdict

Check = Callable[[Run], CheckResult | Verdict | bool]
Checks = Check | Sequence[Check]
CHECK_REMEDY = "Pass a function that takes a Run and returns True if the property holds."
NO_PROPERTY = "There is nothing to check. Pass invariants=, a check, or both."
VIEW_ONLY = ("nodes", "up", "is_up", "state", "storage")  # The members that a `View` has and a `Run` lacks.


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
    except AttributeError as error:
        if not (isinstance(error.obj, Run) and error.name in VIEW_ONLY):
            raise
        raise Mistake(
            f"{name} reads .{error.name}, which an invariant's view has, but a check receives a finished Run. "
            "If the property must be true in every state, pass the function as invariants=. "
            "If it concerns only the end of a run, read run.states, run.sent or run.history."
        ) from error
    except NothingChecked as error:  # Other trials may still give the check something to verify.
        returned = CheckResult(Verdict.INCONCLUSIVE, str(error), unseen=True)
    if isinstance(returned, CheckResult):
        return returned
    if not isinstance(returned, bool | Verdict):
        raise Mistake(
            f"{name} returned {reprlib.repr(returned)}. A check must return True, False, a Verdict or a CheckResult."
        )
    verdict = returned if isinstance(returned, Verdict) else Verdict.of(returned)
    if verdict is not Verdict.HOLDS:
        headline = headline or f"{name} returned {returned!r}."
    return CheckResult(verdict, headline, sentence=_summary(check) or name)


def _summary(check: Check) -> str:
    return " ".join((check.__doc__ or "").split("\n\n")[0].split()) if hasattr(check, "__name__") else ""


def validate_check(check: object) -> None:
    """Raise `Mistake` unless the value is a function of a run."""
    check_function("check", check, CHECK_REMEDY)


def listed(checks: Checks | None, has_invariants: bool = False) -> list[Check]:
    """Return one check or several as a list, or raise `Mistake` unless each is a function of a run.

    If the runs have invariants, the list begins with a check that returns their result, and needs no other.
    """
    first = [invariants_hold] if has_invariants else []
    if checks is None:
        if not has_invariants:
            raise Mistake(NO_PROPERTY)
        return [*first]
    if not isinstance(checks, Sequence):
        check_function("check", checks, CHECK_REMEDY)
        return [*first, checks]
    if not (checks or has_invariants):
        raise invalid("check", checks, CHECK_REMEDY)
    for index, check in enumerate(checks):
        check_function(f"check[{index}]", check, CHECK_REMEDY)
    return [*first, *checks]


def invariants_hold(run: Run) -> CheckResult:
    """Every invariant is true after every event."""
    assert run.invariant_result is not None
    return run.invariant_result


def violates_invariant(run: Run) -> bool:
    """Return whether a run ended because an invariant was false."""
    return run.invariant_result is not None and run.invariant_result.verdict is Verdict.BROKEN


def trial_check(check: Checks | None, allow_exceptions: bool, has_invariants: bool = False) -> Check:
    """Return the check that decides a trial. Unless exceptions are allowed, an error in a handler breaks it.

    Raises:
        Mistake: If `check` is not a function of a run, or a list of them.
    """
    checks = listed(check, has_invariants)

    def combined(run: Run) -> CheckResult:
        # The check is not called, because it may fail on a run that ended early, which would hide the cause.
        if not allow_exceptions and run.error is not None and has_handler_error(run):
            return explain_error(run.error)
        if violates_invariant(run) or checks == [invariants_hold]:
            return invariants_hold(run)
        if len(checks) == 1:
            return _stated(checks[0], run)
        return first_broken(*(_as_rule(_stated(check, run), index) for index, check in enumerate(checks)))

    return combined


def _stated(check: Check, run: Run) -> CheckResult:
    """Apply a check. If its result states no property, use the check's docstring."""
    answer = evaluate(check, run._with_own_states())
    return answer if answer.sentence else replace(answer, sentence=_summary(check))


def _as_rule(answer: CheckResult, index: int) -> CheckResult:
    """Name a rule in the failure of one of several checks, so that shrinking does not drift to another of them."""
    return Requirement(answer.sentence or f"check[{index}]", answer.hint, denial=answer.denial).applied_to(answer)


def same_rule(check: Check, failure: CheckResult) -> Check:
    """Return a check that is broken only if `check` is, and names the same rule as in this failure."""

    def restricted(run: Run) -> CheckResult:
        answer = evaluate(check, run)
        return answer if answer.rule == failure.rule else holds()

    return restricted


def replay_line_for(line: str, nodes: Nodes, check: Checks | None, allow_exceptions: bool, invariants: Any = ()) -> str:
    """Return the code that replays an encoded trial and checks it again."""
    arguments = (nodes,) if check is None else (nodes, check)
    options = {"invariants": invariants, "allow_exceptions": allow_exceptions}
    given = {name: value for name, value in options.items() if value}
    return replay_line("ds101.trials", "Counterexample.replay", line, *arguments, **given)
