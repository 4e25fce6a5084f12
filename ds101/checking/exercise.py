"""Show the outcome of a chapter's exercise as a card."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from time import process_time
from typing import Any

from ds101.checking.old_code import old_code_warning
from ds101.checks.result import CheckResult, broken
from ds101.debugger import Debugger, Step, record
from ds101.debugger.source_lines import class_at
from ds101.draw.plots import narrow_charts
from ds101.errors import Crash, MessageStorm, Mistake, NodeError
from ds101.examples.exercise import Outcome, outcome_of_own_model
from ds101.explorer.result import Exploration
from ds101.introspection.user_code import is_user_code
from ds101.labs.ladders.repetition import MAX_SECONDS, is_slow
from ds101.labs.stages.crash_results import explain_crash
from ds101.model.mode import CHECK_MODE
from ds101.model.node import Node
from ds101.output.capture import capturing
from ds101.reports.card.composition import STATUSES, with_message
from ds101.reports.card.evidence import graded_evidence, working_evidence
from ds101.reports.card.marks import lines_of
from ds101.reports.card.model import Card, Evidence, Status
from ds101.reports.interrupts import NO_VERDICT, interrupt_shown_as
from ds101.reports.screens import open_screen
from ds101.world.mistakes.causes import mistake_behind, mistakes_in
from ds101.world.watchdog import handler_timeout

SOLVED = "Solved"
UNSOLVED = "Not yet"
USAGE = "Define a function such as `def my_check(node): return explore(node, ...)`, and pass it without calling it."


def check_exercise(answer: type[Node], check: Callable[..., Outcome | Exploration], *given: Any) -> None:
    """Check an exercise or a model of your own, and display a card with the verdict and any run that shows it.

    Args:
        answer: The class that the reader wrote.
        check: The exercise's check from `ds101.examples`, or a function that takes the class and returns the result of
            `explore`. Its model may include other classes.
        *given: Further arguments for the check, such as the message types that the chapter defines.
    """
    title = f"Your turn · {_name_of(answer)}"
    with interrupt_shown_as(NO_VERDICT), open_screen(old_code_warning([answer, check])) as screen:
        try:
            screen.show_draft(Card(title, Status.OPEN, "Checking", "", "The check is running."))
            outcome = _outcome(answer, check, given)
            screen.show_verdict(_card(title, answer, outcome), is_solved=outcome.is_solved)
        except BaseException:  # For example, the reader has interrupted the kernel.
            screen.abandon(keep_card=False)
            raise


def _name_of(answer: object) -> str:
    """Return the name of an answer. The reader may have assigned any value to the name of the class."""
    if isinstance(answer, Mapping):  # A model's classes by name, as `explore` takes them.
        return ", ".join(dict.fromkeys(map(_name_of, answer.values())))
    return getattr(answer, "__name__", type(answer).__name__)


def _outcome(answer: type[Node], check: object, given: tuple[Any, ...]) -> Outcome:
    """Run a check. Its many runs print nothing, because the card shows only what its own run printed."""
    if not callable(check):
        return _misuse("The second argument of `check_exercise` must be a function.")
    try:
        with capturing(), CHECK_MODE.applied(), handler_timeout(), narrow_charts():
            outcome = check(answer, *given)
    except Exception as error:  # An answer can fail in any way, even before it runs on a node.
        return Outcome(explain_crash(error))
    if isinstance(outcome, Exploration):
        outcome = outcome_of_own_model(outcome)
    if not isinstance(outcome, Outcome):
        returned = "None" if outcome is None else f"a value of type {type(outcome).__name__}"
        return _misuse(f"`{_name_of(check)}` must return the result of `explore`, but it returned {returned}.")
    result = outcome.result
    if isinstance(result.evidence, MessageStorm):  # Its rule makes the card show the handler that ran most often.
        flood = explain_crash(result.evidence)
        return replace(outcome, result=replace(result, rule=flood.rule, hint=result.hint or flood.hint))
    if isinstance(result.evidence, Crash):
        return replace(outcome, result=replace(explain_crash(NodeError(crash=result.evidence)), trace=result.trace))
    return outcome


def _misuse(problem: str) -> Outcome:
    return Outcome(replace(broken(f"{problem}\n{USAGE}"), brief=True))


def _card(title: str, answer: type[Node], outcome: Outcome) -> Card:
    result = outcome.result if outcome.is_solved else _diagnosed(answer, outcome.result)
    has_own_hint = not (
        outcome.is_solved or result.brief or result.has_stock_hint or isinstance(result.evidence, Crash)
    )
    hint = result.hint if has_own_hint else ""
    debugger = _debugger(result, outcome.rerun)
    if outcome.is_solved:
        label, evidence = SOLVED, working_evidence(result, debugger)
    else:
        label, evidence = UNSOLVED, _failure_evidence(answer, result, debugger, outcome.is_liveness)
    card = Card(title, STATUSES[result.verdict], label, "", "", hint=hint, evidence=evidence, covers_task=True)
    mistakes = mistakes_in(answer).split("\n\n")
    notes = tuple(mistake for mistake in mistakes if mistake.partition("\n")[0] not in result.headline)
    return with_message(replace(card, notes=notes), result)


def _diagnosed(answer: type[Node], result: CheckResult) -> CheckResult:
    """Lead with the mistake that explains a failure, if there is one. Its effect and its remedy follow."""
    crash = result.evidence if isinstance(result.evidence, Crash) else None
    cause = mistake_behind(answer, result.trace.events if result.trace else (), crash)
    if cause is None:
        return result
    if cause.problem not in result.headline:
        effect = result.headline.partition("\n")[0]
        cause = cause._replace(remedy=f"{effect}\n{cause.remedy}")
    return replace(result, headline=cause.text(), brief=True, location=cause.location)


def _failure_evidence(
    answer: type[Node], result: CheckResult, debugger: Debugger | None, is_liveness: bool
) -> Evidence:
    """Return what a failure's card shows. Unless an error names a line, it leads with the reader's own code."""
    classes = answer.values() if isinstance(answer, Mapping) else [answer]
    parts = {_name_of(part): part for part in classes}
    evidence = graded_evidence(result, debugger, parts, is_liveness=is_liveness)
    if debugger is None or not isinstance(answer, type) or result.location or isinstance(result.evidence, Crash):
        return evidence
    own_steps = tuple(_without_inherited_lines(step, answer) for step in debugger.recording.steps)
    if own_steps == debugger.recording.steps:
        return evidence
    own_code = Debugger(replace(debugger.recording, steps=own_steps))
    return replace(graded_evidence(result, own_code, parts, is_liveness=is_liveness), debugger=evidence.debugger)


def _without_inherited_lines(step: Step, answer: type[Node]) -> Step:
    """Reduce a step that ran the reader's class to the reader's code, so that no line of a given class is blamed."""
    if all(class_at(line) != answer.__name__ for line in step.lines):
        return step
    given = {base.__name__ for base in answer.__mro__} - {answer.__name__}
    own = {line for line in step.lines if is_user_code(line.file) and class_at(line) not in given}
    return replace(
        step,
        lines=tuple(line for line in step.lines if line in own),
        functions=tuple(function for function in step.functions if not own.isdisjoint(lines_of(function))),
        latest_lines=tuple(line for line in step.latest_lines if line in own),
        sends=tuple(send if send.line in own else send._replace(line=None) for send in step.sends),
    )


def _debugger(result: CheckResult, rerun: Callable[[], Any] | None) -> Debugger | None:
    """Record the run of a result, unless that would be slow or the answer behaves differently the second time."""
    if rerun is None or result.trace is None or is_slow(result):
        return None
    with suppress(TimeoutError, Mistake), capturing(), handler_timeout():
        recording = record(rerun, process_time() + MAX_SECONDS)
        if recording.trace.events == result.trace.events:
            return Debugger(recording, headline=result.headline)
    return None
