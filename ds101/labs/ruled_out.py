"""Techniques that are valid elsewhere but that a lab rules out, such as Raft's read index.

A solution that uses one loses points because the lab's checks cannot follow it, and not because it violates the
standard property that those checks stand for. Its report therefore names the lab's rule, once, as the cause.
"""

from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, NamedTuple

from ds101.checks.result import CheckResult, Requirement

if TYPE_CHECKING:
    from ds101.trials import Run
    from ds101.trials.faults.fault_timeline import Span


class Sighting(NamedTuple):
    """A use of a technique: a description of what a node did, and the part of the run that shows it."""

    headline: str
    span: "Span"


@dataclass(frozen=True)
class RuledOut(Requirement):
    """A lab's rule against a technique.

    A check that recognizes the technique passes this rule to `broken`. If the checks only see its effects, give the
    rule `symptoms` and `find`, and list it in `Lab.ruled_out`.

    Attributes:
        statement: The rule, which names the technique and says what the lab requires instead.
        hint: How to do without the technique.
        symptoms: The other rules that a correct solution appears to break when it uses the technique.
        find: Returns the first use of the technique in a run, or None. A bug that merely has one of the symptoms must
            not count as a use.
    """

    symptoms: tuple[Requirement, ...] = field(default=(), kw_only=True, compare=False, repr=False)
    find: "Callable[[Run], Sighting | None]" = field(default=lambda _: None, kw_only=True, compare=False, repr=False)

    def explains(self, result: CheckResult) -> bool:
        """Return whether a result names one of the symptoms. A lab may have adapted the symptom's hint to a task."""
        return any(result.rule and result.rule.statement == symptom.statement for symptom in self.symptoms)


def ruled_out_in(result: CheckResult) -> RuledOut | None:
    """Return the rule against a technique if that is what a result reports."""
    return result.rule if isinstance(result.rule, RuledOut) else None


def attributed(result: CheckResult, run: "Run", rules: Iterable[RuledOut]) -> CheckResult:
    """Replace a violation with the use of a technique that explains it, if the run shows one. The verdict stays."""
    for rule in rules:
        with suppress(Exception):  # A solution can have any design, and only the explanation depends on this.
            if rule.explains(result) and (sighting := rule.find(run)):
                return replace(result, headline=sighting.headline, evidence=sighting.span, rule=rule, about=())
    return result
