"""Running a lab's graded simulations as a check does, until they have filled every cell of its table."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from autograder.mutants import reference
from ds101.checks.result import CheckResult, holds
from ds101.labs.specification import Effort, Parts, Property, find_lab
from ds101.labs.stages import SimulationStage
from ds101.model.mode import LAB_MODE
from ds101.output.capture import capturing
from ds101.trials import Run
from ds101.verdict import Verdict
from handouts import claims_of


class Table:
    """The cells of a lab's table. `empty` has the titles of the properties that each situation still lacks."""

    def __init__(self, lab: str) -> None:
        self._claims = claims_of(lab)
        self.empty = {claim.situation: set(claim.properties) for claim in self._claims}

    def lacks_any(self, titles: Collection[str]) -> bool:
        return any(lacking.intersection(titles) for lacking in self.empty.values())

    def fill(self, run: Any, titles: Collection[str], does_hold: Callable[[str], bool]) -> bool:
        """Fill the cells of these properties that a run reaches, and return whether there were any."""
        has_filled = False
        for claim in self._claims:
            held = set(filter(does_hold, self.empty[claim.situation].intersection(titles)))
            if held and claim.is_reached(run):
                self.empty[claim.situation] -= held
                has_filled = True
        return has_filled


class StageSearch:
    """The trials of one stage. `fruitless_events` counts the events since one of them last filled a cell."""

    def __init__(
        self, stage: SimulationStage, asked: Sequence[Property], parts: Parts, seed: int, table: Table
    ) -> None:
        self.checks = {prop.title: prop.check for prop in asked if stage in prop.stages}
        self.fruitless_events = 0
        self._table = table
        # The runner gets a single observing property, so that the real ones are checked only while they lack a cell.
        observer = replace(asked[0], check=self._observe)
        self.trials = stage.begin(parts, [observer], Effort(seed)).search(observer)

    def _observe(self, run: Run) -> CheckResult:
        does_hold = cache(lambda title: self.checks[title](run).verdict is Verdict.HOLDS)
        has_filled = self._table.fill(run, self.checks, does_hold)
        self.fruitless_events = 0 if has_filled else self.fruitless_events + len(run.trace)
        return holds()


def empty_cells(lab: str, seed: int) -> list[str]:
    """Return the situations and properties of a lab's table that no trial with the reference solution combines."""
    table, properties = Table(lab), find_lab(lab).properties
    for prop in properties:
        for random in Effort(seed).generators(prop.title) if "cases" in prop.data else ():
            for case in prop.data["cases"](random, 1):
                table.fill(case, [prop.title], lambda _: True)

    parts = find_lab(lab).parts_among(reference(lab))
    stages = {stage.name: stage for prop in properties for stage in prop.stages}
    graded = (stage for stage in stages.values() if stage.kind == "simulation" and not stage.extra_seeds_only)
    searches = [StageSearch(stage, properties, parts, seed, table) for stage in graded]
    with LAB_MODE.applied(), capturing():
        # The stages take turns, because finishing one that cannot reach the remaining cells would waste its trials.
        while searches := [search for search in searches if table.lacks_any(search.checks)]:
            search = min(searches, key=lambda search: search.fruitless_events)
            if next(search.trials, None) is None:
                searches.remove(search)
    return [f"{situation}: {title}" for situation, titles in table.empty.items() for title in sorted(titles)]
