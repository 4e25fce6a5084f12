"""Every class and function of the library that fits a task is tried as its solution, and must earn no points.

The exceptions are the working parts that a harness needs, for which a solution is held for review.
"""

import importlib
import inspect
import pkgutil
import re
from annotationlib import Format
from collections.abc import Iterator
from functools import cache
from typing import Any

import pytest

import ds101
from autograder.mutants import labs, reference
from ds101 import Node
from ds101.labs import judge
from ds101.labs.solution_rules.borrowed_code import NOT_IMPORTABLE, WORKING_PARTS, borrowed_by
from ds101.labs.stages.evaluator import StageEvaluator
from ds101.trials.generator import GeneratedTrials, TrialGenerator

# Calling arbitrary functions could have side effects, so they are selected by the types of their required parameters
# and their results.
SIGNATURES = {
    "encode": r"(str|Any|object) -> bytes",
    "exchange": r"socket.socket, str, \w+ -> str",
    "serve": r"socket.socket, (float|Seconds) -> \w+",
    "relation": r"(Vector|(dict|Mapping)\[str, int\]), (Vector|(dict|Mapping)\[str, int\]) -> \w+",
    "total_order": r"\w+\[(Stamped|LogLine|Any)\] -> list\[(Stamped|LogLine|Any)\]",
    "part_of": r"(str|Any|object), int -> int",
}
METHODS = {"Decoder": {"feed"}, "LamportClock": {"tick", "receive"}, "VectorClock": {"tick", "receive"}}
TRIALS = 6
IN_MEMORY = frozenset({"orders", "simulation"})

pytestmark = [pytest.mark.cluster, pytest.mark.extended]


@cache
def library() -> list[Any]:
    """Return every class and function that a module of ds101 defines."""
    definitions = []
    for name in (module.name for module in pkgutil.walk_packages(ds101.__path__, "ds101.")):
        if not name.endswith("__main__"):
            members = vars(importlib.import_module(name)).values()
            definitions += [
                member
                for member in members
                if (inspect.isclass(member) or inspect.isfunction(member)) and member.__module__ == name
            ]
    return list(dict.fromkeys(definitions))


def is_general_helper(definition: Any) -> bool:
    """Return whether a function is unrelated to the course's algorithms, so that it can fit a task only by chance."""
    return inspect.isfunction(definition) and not re.match(r"ds101\.(labs\.lab\d|examples)", definition.__module__)


def signature_of(function: Any) -> str:
    try:
        signature = inspect.signature(function, annotation_format=Format.STRING)
    except TypeError:  # Python cannot turn the annotations of a command's options back into text.
        signature = inspect.signature(function)
    required = [parameter for parameter in signature.parameters.values() if parameter.default is parameter.empty]
    return f"{', '.join(str(parameter.annotation) for parameter in required)} -> {signature.return_annotation}"


def fits(candidate: Any, part: Any) -> bool:
    """Return whether a definition could stand in for a part. A node must handle a message that the part handles."""
    if inspect.isfunction(part):
        pattern = SIGNATURES[part.__name__]
        return inspect.isfunction(candidate) and bool(re.fullmatch(pattern, signature_of(candidate)))
    if not inspect.isclass(candidate):
        return False
    if not issubclass(part, Node):
        return METHODS[part.__name__] <= set(dir(candidate))
    return issubclass(candidate, Node) and bool(candidate.__ds101_handlers__.keys() & part.__ds101_handlers__.keys())


def disguised(candidate: Any, part: Any) -> Any:
    """Return a subclass or wrapper of a candidate with the part's name, as a student would write it."""
    names = {"__name__": "__main__", "borrowed": candidate}
    template = "class {}(borrowed): pass" if inspect.isclass(part) else "def {}(*values): return borrowed(*values)"
    exec(compile(template.format(part.__name__), "solution", "exec"), names)
    return names[part.__name__]


def may_earn_points(lab: str, parts: list[Any], task: str) -> bool:
    """Return whether a solution earns points. A small sample of runs rules out most properties first."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(TrialGenerator, "__call__", lambda self, random, _: GeneratedTrials(self, random, TRIALS))
        sample = judge(lab, *parts, only=task, worlds=IN_MEMORY)
    remaining = (prop.title for prop in sample.asked if prop.title not in sample.broken)
    return any(judge(lab, *parts, only=title, worlds=IN_MEMORY).points for title in remaining)


def unlisted_solutions(lab: str, candidates: list[Any]) -> Iterator[str]:
    """Yield the candidates that earn points, but neither are nor extend a definition that is listed for the lab."""
    groups = (*WORKING_PARTS.get(lab, ()), NOT_IMPORTABLE.get(lab, ()))
    listed = {pkgutil.resolve_name(name) for names in groups for name in names}
    parts = reference(lab)
    for part in parts:
        for candidate in (definition for definition in candidates if fits(definition, part)):
            solution = disguised(candidate, part)
            if listed.intersection(getattr(candidate, "__mro__", [candidate])):
                assert borrowed_by(solution, lab), candidate
            elif may_earn_points(lab, [solution if other is part else other for other in parts], part.__name__):
                yield f"{candidate.__module__}:{candidate.__name__} as {part.__name__}"


@pytest.fixture(autouse=True)
def raw_scores(monkeypatch: pytest.MonkeyPatch) -> None:
    """Score borrowed code like any other, and do not shrink counterexamples."""
    monkeypatch.setattr("ds101.checking.checker.notice_for", lambda *_: "")
    monkeypatch.setattr(StageEvaluator, "explain", lambda _, __, result: result)


# The tasks of these labs are functions, plain classes, nodes with listed working parts, and a whole service.
@pytest.mark.in_ci("lab01", "lab05", "lab06", "lab14")
@pytest.mark.parametrize("lab", labs())
def test_only_the_listed_working_parts_earn_points(lab: str) -> None:
    assert not list(unlisted_solutions(lab, [each for each in library() if not is_general_helper(each)]))


@pytest.mark.soak
def test_no_general_helper_happens_to_earn_points() -> None:
    helpers = list(filter(is_general_helper, library()))
    assert not [solution for lab in labs() for solution in unlisted_solutions(lab, helpers)]


@pytest.mark.in_ci("lab01")
@pytest.mark.parametrize(
    ("lab", "expected"),
    [("lab01", {"frame", "reference_encode", "ReferenceDecoder"}), ("lab06", {"ErraticService"})],
)
def test_the_search_finds_a_working_part_that_is_not_listed(
    lab: str, expected: set[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delitem(WORKING_PARTS, lab)
    candidates = [definition for definition in library() if definition.__name__ in expected]
    assert len(list(unlisted_solutions(lab, candidates))) == len(expected)
