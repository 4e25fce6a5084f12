"""The Run and Model check buttons of the website's playground.

Both buttons first execute the visitor's code, and then pass its global variables to a function in this module.
"""

import inspect
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from ds101.checks.result import CheckResult
from ds101.errors import Mistake
from ds101.model.known_names import unknown_name
from ds101.verdict import Verdict

LIMITS = {"states": 200_000, "seconds": 30, "memory": 500_000_000}  # `MODEL` can lower these, but not raise them.
PROPERTIES = ("invariants", "eventually", "eventually_always", "goals")
USAGE = """Define MODEL as a dict of arguments for ds101.explore, with the nodes and at least one property. For example:

def one_leader(view):
    return sum(view.state(n)["is_leader"] for n in view.up) <= 1

MODEL = dict(nodes=MyNode, n=3, network="multiset", invariants=one_leader)"""


@dataclass(frozen=True)
class Report:
    """The verdict of a search, a summary for the status line, and the counterexample if there is one."""

    verdict: Verdict
    summary: str
    counterexample: CheckResult | None = None


def simulate(namespace: Mapping[str, Any]) -> object:
    """Return the result of the code's `simulate` function, or None if it has none."""
    function = namespace.get("simulate")
    return function() if callable(function) else None


def model_check(namespace: Mapping[str, Any]) -> Report:
    """Explore the code's `MODEL` within the playground's limits.

    Raises:
        Mistake: If `MODEL` is missing or invalid.
    """
    from ds101.explorer import explore  # The Run button does not need to wait for this import.

    model = _validated(namespace.get("MODEL"), list(inspect.signature(explore).parameters))
    for name, limit in LIMITS.items():
        requested = model.get(name)
        if requested is None or (isinstance(requested, int | float) and not requested <= limit):
            model[name] = limit
    result = explore(**model)
    if result.violation is None:
        return Report(result.verdict, result.summary())
    answer = replace(result.violation.answer(), replay="")  # The replay line is meant for a new notebook cell.
    return Report(result.verdict, result.summary(), answer)


def _validated(model: object, parameters: list[str]) -> dict[str, Any]:
    if model is None:
        raise Mistake(f"The code does not say what to check. {USAGE}")
    if not isinstance(model, Mapping):
        raise Mistake(f"MODEL must be a dict, but its type is {type(model).__name__}. {USAGE}")
    for name in model:
        if name not in parameters:
            raise unknown_name("MODEL key", str(name), parameters)
    if "nodes" not in model:
        raise Mistake(f"MODEL has no nodes. {USAGE}")
    if not any(model.get(name) for name in PROPERTIES):
        raise Mistake(f"MODEL has no property to check. {USAGE}")
    return dict(model)
