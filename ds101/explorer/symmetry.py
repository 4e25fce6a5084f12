"""Symmetry reduction, which searches only one of the states that differ in the names of interchangeable nodes.

The states that renaming can produce from one state are its orbit. Each state is replaced by a representative of its
orbit, so exactly one state per orbit is searched. This is an exact form of the reduction in Ip and Dill, "Better
Verification Through Symmetry" (1996). It is sound only if the protocol and the predicates treat the nodes identically,
which `symmetry_check.py` verifies.

Every permutation is a sequence of swaps of neighboring members, so only these few swaps need tables.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import pairwise
from typing import Any

from ds101.errors import Mistake
from ds101.explorer.permutation import Permutation
from ds101.explorer.spaces.space import Space, State

MAX_GROUP_SIZE = 7  # Seven nodes already have 5,040 permutations.
MAX_CACHED_PLANS = 50_000

Parts = list[State]  # A state as the sum of its components' parts and its environment.


class Symmetry:
    """The permutations of a group of interchangeable nodes, which is given by their positions."""

    def __init__(self, space: Space, group: Sequence[int]) -> None:
        self.space = space
        self.group = tuple(group)
        self.swaps = [self._swap(first, second) for first, second in pairwise(self.group)]
        self._envelopes = space.messages.envelopes
        self._masks: list[int] = []  # The mask of each part of a state, beginning with the members' parts.
        self._members_mask = 0
        self._known_envelopes = -1  # The number of messages that the masks cover.
        self._signatures: dict[State, int] = {}
        self._plan = lru_cache(MAX_CACHED_PLANS)(self._make_plan)

    def _swap(self, first: int, second: int) -> Permutation:
        places = list(range(len(self.space.names)))
        places[first], places[second] = second, first
        return Permutation(self.space, tuple(places))

    def canonical(self, state: State) -> State:
        """Return the representative of a state's orbit.

        That is the smallest state in which the members are sorted by their signatures. Sorting leaves only the members
        with equal signatures to permute, and usually there are none.
        """
        if self._known_envelopes != len(self._envelopes):
            self._update_masks()
        sorting, ties = self._plan(state & self._members_mask)
        if not sorting and not ties:
            return state
        parts = [state & mask for mask in self._masks]
        for swap in sorting:
            parts = [*map(swap.part, parts)]
        return min(closure(parts, ties)) if ties else sum(parts)

    def real_path(self, representatives: Sequence[State], initial_states: Sequence[State]) -> list[State]:
        """Return the states of a run that passes through the orbits of these representatives.

        The representatives themselves may not form a run, because each one can name the nodes differently.
        """
        path: list[State] = []
        candidates = initial_states
        for target in representatives:
            if path:
                candidates = [after for _, after in self.space.moves(path[-1], self.space.unpack(path[-1]))]
            path.append(next(state for state in candidates if self.canonical(state) == target))
        return path

    def parts(self, state: State) -> Parts:
        """Split a state into parts that recur in many states, so that their renamed forms are worth caching."""
        if self._known_envelopes != len(self._envelopes):
            self._update_masks()
        return [state & mask for mask in self._masks]

    def orbit(self, state: State) -> Iterator[tuple[State, Iterable[str]]]:
        """Yield the states of the orbit that are one swap away, each with the names that were swapped."""
        for swap in self.swaps:
            yield sum(map(swap.part, self.parts(state))), swap.names

    def _update_masks(self) -> None:
        space = self.space
        # A message gets its id before a move registers its bits, and the masks must not miss any.
        space.mask_of(tuple(range(max(0, self._known_envelopes), len(self._envelopes))))
        self._known_envelopes = len(self._envelopes)
        members = [space.component_mask(position) for position in self.group]
        others = [space.component_mask(position) for position in range(len(space.names)) if position not in self.group]
        environment = space.field_mask(0) << space.environments.shift
        self._masks = [*members, *others, environment]
        self._members_mask = sum(members)

    def _make_plan(self, members: State) -> tuple[tuple[Permutation, ...], tuple[Permutation, ...]]:
        """Return the swaps that sort the members by signature, and the swaps of the neighbors that are then tied."""
        signatures = [self._signature(members & mask) for mask in self._masks[: len(self.group)]]
        sorting = []
        for index in range(len(self.swaps)):  # This is insertion sort.
            while index >= 0 and signatures[index] > signatures[index + 1]:
                signatures[index], signatures[index + 1] = signatures[index + 1], signatures[index]
                sorting.append(self.swaps[index])
                index -= 1
        ties = [swap for index, swap in enumerate(self.swaps) if signatures[index] == signatures[index + 1]]
        return tuple(sorting), tuple(ties)

    def _signature(self, part: State) -> int:
        """Return an id for a member's part that does not depend on node names."""
        if part not in self._signatures:
            self._signatures.update(dict.fromkeys(closure([part], self.swaps), len(self._signatures)))
        return self._signatures[part]


def closure(parts: Parts, swaps: Sequence[Permutation], mask: int = -1) -> list[State]:
    """Return a state and those that sequences of these swaps produce. States that agree on `mask` appear only once."""
    state = sum(parts)
    states = {state & mask: state}
    pending: list[tuple[Parts, Permutation | None]] = [(parts, None)]
    for before, last_swap in pending:
        for swap in swaps:
            if swap is not last_swap:  # Repeating a swap only undoes it.
                after = [*map(swap.part, before)]
                state = sum(after)
                if state & mask not in states:
                    states[state & mask] = state
                    pending.append((after, swap))
    return list(states.values())


def group_of(symmetry: Any, nodes: Sequence[str], classes: Any) -> list[int]:
    """Return the positions of the nodes that `symmetry` declares interchangeable, or raise `Mistake` if invalid."""
    names = nodes if symmetry is True else symmetry
    if isinstance(names, str) or not isinstance(names, Sequence) or not set(names) <= set(nodes):
        raise Mistake(f"symmetry={symmetry!r} is invalid. Pass True, or a list of nodes from {', '.join(nodes)}.")
    group = sorted(nodes.index(name) for name in set(names))
    if len({classes[nodes[position]] for position in group}) > 1:
        raise Mistake("The nodes in symmetry= must all have the same class.")
    if len(group) > MAX_GROUP_SIZE:
        raise Mistake(f"symmetry= supports at most {MAX_GROUP_SIZE} nodes, but {len(group)} were given.")
    return group
