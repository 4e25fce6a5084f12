"""Find a lab's step by name, and build a buggy solution to run it with."""

from collections.abc import Mapping

from autograder.mutants import listed
from autograder.mutants.counterexamples import solution
from ds101.labs.ladders.ladder import Step
from ds101.labs.specification import Parts, find_lab


def step_named(lab: str, function: str) -> Step:
    (step,) = (step for ladder in find_lab(lab).ladders for step in ladder.steps if step.play.__name__ == function)
    return step


def parts_with(lab: str, bug: str | Mapping[str, str]) -> Parts:
    """Return the parts of the mutant with this name, or of the reference solution with these edits."""
    return solution(lab, bug) if isinstance(bug, str) else find_lab(lab).parts_among(listed(lab, "edited", bug).parts())
