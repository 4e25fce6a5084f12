"""Checks that the handlers, clients and predicates of a search have the symmetry that was declared.

The search visits one state of each orbit. Whatever happens in that state is compared with what would happen in the rest
of the orbit, but only once for each distinct part of a state that is involved.
"""

from collections.abc import Iterator, Sequence
from typing import Any

from ds101.errors import Mistake
from ds101.explorer.invariants.predicates import DecisionNode, MemoizedPredicate
from ds101.explorer.invariants.view import Access
from ds101.explorer.permutation import Permutation, restart_without_symmetry
from ds101.explorer.spaces.components import ClientComponent
from ds101.explorer.spaces.space import State
from ds101.explorer.spaces.transitions import Event, LocalTransition, TransitionTable
from ds101.explorer.symmetry import Symmetry, closure

HandlerRun = tuple[int, int, Event]  # The position of a node, the id of its local state, and an event.


class HandlerCheck:
    """A check that renaming the members in a handler's state and event renames them in its effects."""

    def __init__(self, symmetry: Symmetry) -> None:
        self.symmetry = symmetry
        self.space = symmetry.space
        self._checked: set[HandlerRun] = set()

    def install(self) -> None:
        """Check every handler run from now on. Call this before the space builds any move, since moves are cached."""
        for table in self.space.tables:
            table.check_outcomes = self._check

    def _check(self, table: TransitionTable, local: int, event: Event, _: Sequence[LocalTransition]) -> None:
        if table.position not in self.symmetry.group and table.locals[local].condition == "new":
            return  # The first start only builds an initial state, which need not be symmetric.
        pending = [(table.position, local, event)]
        while pending:
            run = pending.pop()
            if run not in self._checked:
                self._checked.add(run)
                pending += [self._compare(run, swap) for swap in self.symmetry.swaps]

    def _compare(self, run: HandlerRun, swap: Permutation) -> HandlerRun:
        """Compare a handler run with its renamed counterpart, and return the counterpart."""
        position, local, event = run
        table = self.space.tables[position]
        other = self.space.tables[swap.places[position]]
        renamed_local = swap.local(position, local)
        renamed_event = swap.event(event)
        expected = _renamed(table.outcomes_of(local, event), position, swap)
        actual = other.outcomes_of(renamed_local, renamed_event)
        if sorted(map(self._fingerprint, expected)) != sorted(map(self._fingerprint, actual)):
            _renamed(actual, other.position, swap)  # This restarts the search if the order of a dict is the cause.
            problem = (
                f"{table.node_class.__name__}.{table.handler(event)} {_treats_differently(swap)} It may compare node "
                "names, or it may crash between two sends, whose order then matters."
            )
            if position in self.symmetry.group:
                raise Mistake(f"{problem} Leave these nodes out of symmetry=.")
            # The cause is often harmless, such as a coordinator that sorts the members' names.
            restart_without_symmetry(problem)
        return other.position, renamed_local, renamed_event

    def _fingerprint(self, outcome: LocalTransition) -> tuple[Any, ...]:
        # A "fifo" network keeps the order of the messages to each receiver, and so does sorting by receiver.
        key = self.space.messages.receivers.__getitem__ if self.space.in_order else int
        point = -1 if outcome.point is None else outcome.point
        return outcome.after, sorted(outcome.sends, key=key), point, bool(outcome.error)


class ClientCheck:
    """A check that a client's requests name members only as a result of the replies that it has received."""

    def __init__(self, symmetry: Symmetry, component: ClientComponent) -> None:
        self.symmetry = symmetry
        self.client = component.client
        self.position = component.position
        self._mask = symmetry.space.field_mask(self.position)
        self._checked: set[State] = set()

    def check(self, state: State) -> None:
        """Restart the search without symmetry unless renaming the members in a state renames them in the request."""
        if state & self._mask in self._checked:
            return
        for part in closure([state & self._mask], self.symmetry.swaps):
            self._checked.add(part)
            request = self._request(part)
            for swap in self.symmetry.swaps:
                expected = None if request is None else swap.envelope(request)
                if self._request(swap.part(part)) != expected:
                    restart_without_symmetry(f"The client {self.client.name} {_treats_differently(swap)}")

    def _request(self, part: State) -> int | None:
        """Return the id of the pending or next request, or None if the client has finished."""
        space = self.symmetry.space
        local = space.unpack(part)[self.position]
        return None if self.client.call(local) is None else space.messages.number_of(self.client.request(local))


class PredicateCheck:
    """A check that a predicate has the same result in all states of an orbit.

    A predicate usually reads a small part of the state. Once an orbit has passed, every orbit that agrees with it on
    that part would pass too, so most states cost one lookup.
    """

    def __init__(self, symmetry: Symmetry, predicate: MemoizedPredicate) -> None:
        self.symmetry = symmetry
        self.space = symmetry.space
        self.predicate = predicate
        self._envelopes = self.space.messages.envelopes
        self._accesses: set[Access] = set()  # Everything that the predicate has read in any state.
        self._mask = 0  # The part of a state that these accesses cover.
        self._known_envelopes = -1  # The number of messages that the mask covers.
        self._checked: set[State] = set()  # The masked states that have passed.

    def check(self, state: State) -> None:
        """Raise `Mistake` if renaming the members in a state changes the predicate's result."""
        if self._known_envelopes != len(self._envelopes):
            self._update_mask()
        while state & self._mask not in self._checked:
            self._check_orbit(state)

    def _check_orbit(self, state: State) -> None:
        """Check a state's orbit, and remember it unless the mask turns out to be too small."""
        mask = self._mask
        known_accesses = len(self._accesses)
        orbit = closure(self.symmetry.parts(state), self.symmetry.swaps, mask)
        results = {self._result(other) for other in orbit}
        if len(results) > 1:
            for other in orbit:  # This slower check finds two nodes to name in its error.
                answer = self.predicate.answer(other, self.space.unpack(other))
                self.predicate.check_symmetry(self.symmetry, other, answer)
        if len(self._accesses) > known_accesses or self._known_envelopes != len(self._envelopes):
            self._update_mask()
        if self._mask == mask:
            self._checked.update(other & mask for other in orbit)

    def _result(self, state: State) -> bool | None:
        """Return the predicate's result in a state, and record what it reads there."""
        fields = self.space.unpack(state)
        holds = self.predicate.answer(state, fields).holds
        node = self.predicate.root
        while isinstance(node, DecisionNode):
            self._accesses.add(node.access)
            node = node.paths[node.read(state, fields)]
        return holds

    def _update_mask(self) -> None:
        self._known_envelopes = len(self._envelopes)
        for access in self._accesses:
            for mask in self._masks_of(*access):
                self._mask |= mask

    def _masks_of(self, kind: str, target: Any) -> Iterator[int]:
        """Yield the masks of what an access reads, including everything that renaming can move there."""
        space = self.space
        group = self.symmetry.group
        if kind == "node":
            yield from map(space.field_mask, group if target in group else [target])
        elif kind == "history":
            yield from map(space.field_mask, range(len(space.nodes), len(space.names)))
        else:
            yield space.sent_mask(target)


def _renamed(outcomes: Sequence[LocalTransition], position: int, swap: Permutation) -> list[LocalTransition]:
    return [
        outcome._replace(after=swap.local(position, outcome.after), sends=tuple(map(swap.envelope, outcome.sends)))
        for outcome in outcomes
    ]


def _treats_differently(swap: Permutation) -> str:
    first, second = sorted(swap.names)
    return f"treats {first} and {second} differently, so they are not interchangeable."


def state_checks(
    symmetry: Symmetry | None, predicates: Sequence[MemoizedPredicate]
) -> list[ClientCheck | PredicateCheck]:
    """Return the checks that a search must apply to each state. A search without symmetry needs none."""
    if symmetry is None:
        return []
    client_checks = [ClientCheck(symmetry, component) for component in symmetry.space.client_components]
    predicate_checks = [PredicateCheck(symmetry, predicate) for predicate in predicates]
    return [*client_checks, *predicate_checks]
