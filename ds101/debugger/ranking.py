"""Rank the steps of a failing run by how well their facts separate failing runs from passing ones.

Each fact is scored with the Ochiai coefficient (Abreu, Zoeteweij and van Gemund 2007), and a step gets the score of its
best fact. Ranking lines of code in the same way does not work, because a weakened guard runs the same lines in every
run.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from math import comb, sqrt
from typing import NamedTuple

from ds101.debugger.facts import Fact, StepProfile
from ds101.debugger.state_summary import FELL

DECREASE_BONUS = 0.1  # Terms, counters and indexes rarely go back, so a value that fell wins a close comparison.
COMMON_SHARE = 0.75  # A fact that this share of the passing runs have is normal behavior.
SIGNIFICANCE = 0.05


class Suspect(NamedTuple):
    """A step, with the fact that makes it suspicious and the numbers of runs in which some step had that fact.

    The fact is the step's best one that distinguishes failing runs from passing runs, or its best one if none does.
    """

    event: str
    fact: Fact
    failing: int
    passing: int


class Spectrum:
    """The number of failing and passing runs in which each fact of one failing run occurs.

    Args:
        steps: The steps of the failing run in order, by the IDs of their events.
    """

    def __init__(self, steps: Mapping[str, StepProfile]) -> None:
        self._steps = steps
        self._facts = {fact for profile in set(steps.values()) for fact in profile.facts()}
        self._in_failing: Counter[Fact] = Counter()
        self._in_passing: Counter[Fact] = Counter()
        self.failing_runs = self.passing_runs = 0
        self.add(steps.values(), failed=True)

    def add(self, steps: Iterable[StepProfile], *, failed: bool) -> None:
        """Count the facts of a run."""
        facts = self._facts.intersection(fact for profile in set(steps) for fact in profile.facts())
        (self._in_failing if failed else self._in_passing).update(facts)
        self.failing_runs += failed
        self.passing_runs += not failed

    def score(self, fact: Fact) -> float:
        """Return a number from 0 to 1, which is 1 if the fact occurs in all failing runs and in no passing run."""
        failing = self._in_failing[fact]
        return failing / sqrt(self.failing_runs * (failing + self._in_passing[fact]))

    def distinguishes(self, fact: Fact) -> bool:
        """Return whether a fact is clearly more frequent in failing runs, and is not common in passing runs."""
        failing = self._in_failing[fact]
        passing = self._in_passing[fact]
        if passing >= COMMON_SHARE * self.passing_runs:
            return False
        # Fisher's exact test: if the fact were unrelated to the outcome, how often would this many of its runs fail?
        total = failing + passing
        as_extreme = sum(
            comb(self.failing_runs, count) * comb(self.passing_runs, total - count)
            for count in range(failing, total + 1)
        )
        return as_extreme / comb(self.failing_runs + self.passing_runs, total) <= SIGNIFICANCE

    def suspects(self) -> Iterator[Suspect]:
        """Yield steps, the most suspicious first. Of several steps with the same fact, only the latest counts."""
        latest = {fact: event for event, profile in self._steps.items() for fact in profile.facts()}
        position = {event: index for index, event in enumerate(self._steps)}
        listed: set[str] = set()
        situations: set[tuple[str, str]] = set()

        def rank(fact: Fact) -> tuple[object, ...]:
            effect = fact.outcome if isinstance(fact.outcome, str) else ""
            score = self.score(fact) + DECREASE_BONUS * effect.endswith(FELL)
            # Among one step's equally good facts, an effect explains more than a path, and a condition more than none.
            return -score, -position[latest[fact]], not effect, not fact.condition, effect, fact.condition

        ranked = sorted(latest, key=rank)
        for index, fact in enumerate(ranked):
            situation = (fact.event_type, fact.condition)  # The receivers of one broadcast would all share it.
            if latest[fact] not in listed and not (fact.condition and situation in situations):
                listed.add(latest[fact])
                situations.add(situation)
                # The Ochiai coefficient can favor a fact that every run has, so a lower one may be better evidence.
                of_step = (other for other in ranked[index:] if latest[other] == latest[fact])
                cited = next(filter(self.distinguishes, of_step), fact)
                yield Suspect(latest[fact], cited, self._in_failing[cited], self._in_passing[cited])
