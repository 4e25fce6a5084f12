"""A variant of a level, in which an attack tries what the player could not do."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from ds101.explorer.invariants.predicates import PredicateFunction, named_predicates
from ds101.explorer.search_config import SearchConfig
from ds101.explorer.spaces.budgets import Budgets
from ds101.explorer.stepper import Rules
from ds101.model.node import Node


@dataclass(frozen=True, kw_only=True)
class Variant:
    """The differences from a level's rules. The attack searches a variant with moves like the player's.

    Attributes:
        description: The words that complete "a run in which ...".
        nodes: The classes that replace some of the level's hidden ones, by the name of the node.
        budgets: The budgets, if they are not the level's.
        start: The opening, if it is not the level's.
        invariants: The invariants that must hold as well as the level's.
        prunes: The conditions under which the search goes no further.
        finishes: What a fix must still achieve from every position of the search, once there are no more faults.
        silent: The nodes of which any one may stop responding permanently in such a position.
        limit: The maximum number of positions.
    """

    description: str
    nodes: Mapping[str, type[Node]] = field(default_factory=dict)
    budgets: Budgets | None = None
    start: str | None = None
    invariants: Sequence[PredicateFunction] = ()
    prunes: Sequence[PredicateFunction] = ()
    finishes: PredicateFunction | None = None
    silent: Sequence[str] = ()
    limit: int

    def apply_to(self, rules: Rules) -> Rules:
        """Return a level's rules with these differences."""
        config = rules.config
        return replace(
            rules,
            config=SearchConfig({**config.classes, **self.nodes}, config.clients, config.network),
            budgets=self.budgets or rules.budgets,
            start=rules.start if self.start is None else self.start,
            invariants={**rules.invariants, **named_predicates(self.invariants, "invariants")},
            goals={},
            prunes=named_predicates(self.prunes, "prunes"),
        )
