"""The context in which a lab runs a solution, which may have any design."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from ds101.checks.result import checking_one_of_many
from ds101.explorer.probes.determinism import allowing_any_set_order
from ds101.labs.editions import CALLS_ORDERED_SINCE, FIRST, includes
from ds101.model.attribute_names import allowing_unused_names
from ds101.simulation.shared_memory import allowing_shared_memory
from ds101.simulation.time_rules import LAB_RULES, STRICT_RULES, using_time_rules

# The rules of a `LabSimulation`. Outside a check, they are the first edition's instead of the library's default.
lab_time_rules = ContextVar("lab_time_rules", default=LAB_RULES)


@contextmanager
def accepting_any_design(edition: str = FIRST) -> Iterator[None]:
    """Turn off the library's checks for likely slips in a protocol's own tests, which a correct solution can fail.

    Simulations in this block also follow the edition's rules about time.
    """
    rules = STRICT_RULES if includes(edition, since=CALLS_ORDERED_SINCE) else LAB_RULES
    token = lab_time_rules.set(rules)
    try:
        with (
            allowing_unused_names(),
            allowing_any_set_order(),
            allowing_shared_memory(),
            checking_one_of_many(),
            using_time_rules(rules),
        ):
            yield
    finally:
        lab_time_rules.reset(token)
