"""The result of a check, and the decorator that turns a function into a check.

>>> @check(hint="Who else may write to it?")
... def positive(values: list[int]) -> CheckResult:
...     '''No value is negative.'''
...     negative = [value for value in values if value < 0]
...     return broken(f"{negative[0]} is negative.") if negative else holds(f"{len(values)} values")
>>> positive([1, 2])
<holds: No value is negative. (2 values)>
>>> positive([1, -2])
<broken: No value is negative. -2 is negative.>
>>> positive([1, -2]).hint
'Who else may write to it?'
"""

import inspect
import reprlib
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from functools import partial, update_wrapper
from operator import getitem
from typing import TYPE_CHECKING, Any

from ds101.checks.render import crash_title, html_of, text_of
from ds101.checks.stall_report import StallReport
from ds101.draw.picture import Draw, Picture
from ds101.errors import Crash, Inconclusive, Mistake
from ds101.model.mode import current_mode
from ds101.trace import Trace
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.event import Event
    from ds101.history import Operation

__all__ = [
    "Check", "CheckResult", "Draw", "Requirement", "broken", "check", "first_broken", "holds", "inconclusive", "to_do",
]  # fmt: skip
_is_one_of_many = ContextVar("is_one_of_many", default=False)


class NothingChecked(Inconclusive):
    """A result that had nothing to verify was used as a boolean."""


@dataclass(frozen=True)
class Requirement:
    """One of the rules that make up a property. A report names the rule that a run broke, and gives its hint.

    Attributes:
        statement: One sentence that is true of every correct run.
        hint: A question that leads toward the bugs that break this rule.
        denial: A description of what went wrong, which a report shows instead of the violated statement.
        is_progress: Whether a run that breaks the rule has stalled. A card then explains that in place of the hint.
    """

    statement: str
    hint: str
    denial: str = field(default="", repr=False, compare=False, kw_only=True)
    is_progress: bool = field(default=False, repr=False, compare=False, kw_only=True)

    def applied_to(self, result: CheckResult) -> CheckResult:
        """Name this rule in the result of another check, if that is broken and names no rule yet."""
        return replace(result, rule=self) if result.verdict is Verdict.BROKEN and result.rule is None else result


@dataclass(frozen=True)
class CheckResult:
    """A verdict, with its explanation and evidence.

    A result is true if the property holds and false if it is broken. Testing the truth of an inconclusive result raises
    `Inconclusive`.

    Attributes:
        verdict: The verdict: holds, broken or inconclusive.
        headline: A one-sentence summary of this run.
        steps: The events that led to the verdict, in order.
        evidence: Structured data that supports the verdict. Its type depends on the check.
        sentence: The statement of the property.
        hint: The hint to show if the property is broken.
        replay: The line that reproduces the run.
        looked: A description of how much was searched, such as the number of trials.
        to_do: True if the code under test has not been written yet.
        unseen: True if the situation that the property is about never occurred in any run.
        draw: A function that draws the picture.
        note: A remark that the report shows regardless of the verdict.
        trace: The trace of the run that demonstrates the verdict.
        denial: The text to show instead of the statement if the property is broken.
        origin: For a lab's property that failed in the simulation or the model checker, the key of the stage and the
            encoded run before shrinking. The run is empty if the model checker could not start.
        rule: The rule that was broken, if the property has several.
        brief: True if the headline explains a plain mistake in full, so that a lab's report shows nothing else.
        missed_aims: A sentence for each stage of a lab's property in which most trials did not reach their situation.
        undiagnosed: The result before a beginner's mistake replaced its explanation, if another bug may be the cause.
            A verbose report shows that result instead.
        location: The file, line and function of the beginner's mistake that the headline describes.
        has_stock_hint: True if the hint comes from one of the library's checks. Such a hint is written for someone who
            is debugging a protocol, so a notebook omits it when it displays the result by itself.
        printed: For a lab's failure that the debugger cannot record, the last lines that its run printed. Each is
            paired with the name of its node or an empty string. None means that the output is unknown.
        about: The event or operation that broke the rule, followed by any that show why it was wrong.
        processes: The number of processes that a lab's check ran over TCP, without restarts and repeated attempts.
            A run that several properties share counts for only one of them.
        stall: The explanation of a run that makes no progress.
    """

    verdict: Verdict
    headline: str = ""
    steps: tuple[str, ...] = ()
    evidence: Any = None
    sentence: str = ""
    hint: str = ""
    replay: str = ""
    looked: str = ""
    to_do: bool = False
    unseen: bool = False
    draw: Draw | None = field(default=None, repr=False, compare=False)
    note: str = ""
    trace: Trace | None = field(default=None, repr=False, compare=False)
    denial: str = field(default="", repr=False, compare=False)
    origin: tuple[str, str] | None = field(default=None, repr=False, compare=False)
    rule: Requirement | None = field(default=None, repr=False, compare=False)
    brief: bool = field(default=False, repr=False)
    missed_aims: tuple[str, ...] = field(default=(), repr=False)
    undiagnosed: CheckResult | None = field(default=None, repr=False, compare=False, kw_only=True)
    location: tuple[str, int, str] | None = field(default=None, repr=False, compare=False, kw_only=True)
    has_stock_hint: bool = field(default=False, repr=False, compare=False, kw_only=True)
    printed: tuple[tuple[str, str], ...] | None = field(default=None, repr=False, compare=False, kw_only=True)
    about: "tuple[Event | Operation, ...]" = field(default=(), repr=False, compare=False, kw_only=True)
    processes: int = field(default=0, repr=False, compare=False, kw_only=True)
    stall: StallReport | None = field(default=None, repr=False, compare=False, kw_only=True)

    @property
    def first_line(self) -> str:
        """The broken rule or the denial if there is one, or else the statement. Reports show `title` instead."""
        if self.verdict is not Verdict.BROKEN:
            return self.sentence
        return self.rule.statement if self.rule else self.denial or self.sentence

    @property
    def title(self) -> str:
        """The first line of the report. It says what happened, or marks a statement that is not known to be true."""
        if self.verdict is Verdict.HOLDS or not self.first_line:
            return self.first_line
        if self.verdict is Verdict.INCONCLUSIVE or self.to_do:
            return f"Not verified: {self.sentence}"
        if isinstance(self.evidence, Crash):
            return crash_title(self.evidence)
        denial = self.rule.denial if self.rule else self.denial
        return denial or f"Violated: {self.first_line}"

    @property
    def picture(self) -> Picture | None:
        """The picture for a notebook, which is drawn on demand, or None if there is nothing to draw."""
        return self.draw(True) if self.draw else None

    def svg(self) -> str:
        """Return the picture as a standalone SVG document, or an empty string if there is none."""
        return self.draw(False).svg if self.draw else ""

    def __getstate__(self) -> dict[str, Any]:
        if self.draw is None:
            return vars(self)
        # The function that draws is usually a closure, which cannot be pickled, but its two pictures can.
        pictures = {in_page: self.draw(in_page) for in_page in (False, True)}
        return {**vars(self), "draw": partial(getitem, pictures)}

    def __bool__(self) -> bool:
        if self.unseen and self.verdict is Verdict.INCONCLUSIVE:
            raise NothingChecked(f"{self.headline} The result is inconclusive, so it is neither true nor false.")
        return bool(self.verdict)

    def __repr__(self) -> str:
        detail = f"({self.headline})" if self.verdict is Verdict.HOLDS and self.headline else self.headline
        summary = " ".join(part for part in (self.first_line, detail) if part)
        return f"<{self.verdict.value}{': ' if summary else ''}{summary}>"

    def text(self) -> str:
        """Return the report as plain text: the title, what happened, the picture, the replay line and the hint."""
        return text_of(self)

    def __ds101_failure__(self) -> str:
        return self.text() if self.verdict is Verdict.BROKEN else ""

    def _repr_html_(self) -> str:
        return html_of(replace(self, hint="") if self.has_stock_hint else self)


class TitledResult(CheckResult):
    """A result whose `sentence` is a finished title instead of the statement of a property."""

    @property
    def title(self) -> str:
        return self.sentence


def holds(headline: str = "", evidence: Any = None, draw: Draw | None = None, steps: Iterable[str] = ()) -> CheckResult:
    """Create the result for a property that holds.

    Args:
        headline: A summary of how much was checked.
        evidence: Structured data that supports the verdict.
        draw: A function that draws a picture.
        steps: Lines of detail, in order.
    """
    return CheckResult(Verdict.HOLDS, headline, tuple(steps), evidence, draw=draw)


def broken(
    headline: str,
    steps: Iterable[str] = (),
    evidence: Any = None,
    draw: Draw | None = None,
    replay: str = "",
    *,
    rule: Requirement | None = None,
    about: "Event | Operation | Iterable[Event | Operation | None] | None" = None,
) -> CheckResult:
    """Create the result for a run that violates a property.

    Args:
        headline: A one-sentence description of the violation.
        steps: The events that led to it, in order.
        evidence: Structured data that supports the verdict.
        draw: A function that draws a picture.
        replay: The line that reproduces the run.
        rule: The rule that the run broke, if the property has several.
        about: The event or operation that broke the rule, which a lab's card shows. In a list, it comes first, and the
            others show why it was wrong.
    """
    subjects = about if isinstance(about, Iterable) else [about]
    known = tuple(subject for subject in subjects if subject is not None)
    return CheckResult(
        Verdict.BROKEN, headline, tuple(steps), evidence, replay=replay, draw=draw, rule=rule, about=known
    )


def inconclusive(headline: str, steps: Iterable[str] = (), evidence: Any = None) -> CheckResult:
    """Create the result for a check that could neither confirm nor refute its property.

    Args:
        headline: The reason why the check reached no verdict.
        steps: Lines of detail, in order.
        evidence: Structured data that supports the verdict.
    """
    return CheckResult(Verdict.INCONCLUSIVE, headline, tuple(steps), evidence)


def nothing_checked(reason: str) -> CheckResult:
    """Create the result of a check whose input gave it nothing to verify. It is inconclusive and marked `unseen`."""
    is_doubtful = current_mode().doubts_empty_checks and not _is_one_of_many.get()
    verdict = Verdict.INCONCLUSIVE if is_doubtful else Verdict.HOLDS
    return CheckResult(verdict, f"Nothing was checked: {reason}.", unseen=True)


def checking_one_of_many() -> AbstractContextManager[object]:
    """Let a check with nothing to verify hold, because the caller decides whether the runs as a whole tested anything.

    Every search begins in a state with an empty history, and an invariant must be true there too.
    """
    return _is_one_of_many.set(True)


def first_broken(*results: CheckResult | Verdict | bool) -> CheckResult:
    """Combine the results of several checks into one, which holds only if they all do.

    Returns:
        The first result that is broken, or else one that is inconclusive or verified nothing, or else the last.

    Raises:
        Mistake: If there is no argument, or if one is not a bool, a `Verdict` or a `CheckResult`.
    """
    if not results:
        raise Mistake("first_broken() needs the result of at least one check.")
    answers = [_as_result(result, position) for position, result in enumerate(results, start=1)]
    failed = [answer for answer in answers if answer.verdict is Verdict.BROKEN]
    undecided = [answer for answer in answers if answer.verdict is Verdict.INCONCLUSIVE]
    undecided.sort(key=lambda answer: answer.unseen)  # A search excuses an unseen result, so it must hide no other.
    unseen = [answer for answer in answers if answer.unseen]  # Otherwise, a search would count the check as exercised.
    return (failed or undecided or unseen or answers[-1:])[0]


def _as_result(value: object, position: int) -> CheckResult:
    if isinstance(value, CheckResult):
        return value
    argument = f"Argument {position} of first_broken is {reprlib.repr(value)}."
    if not isinstance(value, bool | Verdict):
        raise Mistake(f"{argument} Pass what a check returns: True, False, a Verdict or a CheckResult.")
    verdict = value if isinstance(value, Verdict) else Verdict.of(value)
    return CheckResult(verdict, "" if verdict is Verdict.HOLDS else argument)


def to_do(sentence: str) -> CheckResult:
    """Create the failing result for code that has not been written yet.

    Args:
        sentence: A message that says what to implement.
    """
    return CheckResult(Verdict.BROKEN, sentence, to_do=True)


class Check[**P]:
    """A callable property, which consists of a statement, a function that returns a `CheckResult`, and a hint.

    The statement is the first paragraph of the function's docstring. Use the `check` decorator to create one.
    """

    def __init__(self, function: Callable[P, CheckResult], hint: str, denial: str = "") -> None:
        update_wrapper(self, function)
        self.sentence = " ".join((inspect.getdoc(function) or "").split("\n\n")[0].split())
        if not self.sentence:
            raise Mistake("A check needs a docstring that states the property that every correct run satisfies.")
        self.hint, self.denial = hint, denial
        self._function = function

    def __call__(self, *args: P.args, **options: P.kwargs) -> CheckResult:
        """Run the check, and attach the statement and the hint to its result."""
        result = self._function(*args, **options)
        # A function may give a hint that fits this violation. One that it merely passes on belongs to another check.
        own_hint = "" if result.sentence else result.hint
        hint = result.rule.hint if result.rule else own_hint or self.hint
        is_stock = str(self._function.__module__).startswith("ds101.checks.")
        return replace(result, sentence=self.sentence, hint=hint, denial=self.denial, has_stock_hint=is_stock)

    def __repr__(self) -> str:
        return f"<check: {self.sentence}>"


def check[**P](*, hint: str, denial: str = "") -> Callable[[Callable[P, CheckResult]], Check[P]]:
    """Turn a function that returns a `CheckResult` into a `Check`.

    Args:
        hint: The hint to show if the property is broken.
        denial: The text to show instead of the statement if the property is broken. It must say what went wrong.
            By default, a report shows "Violated:" and the statement.

    Returns:
        A decorator, which raises `Mistake` if the function has no docstring.
    """
    return lambda function: Check(function, hint, denial)
