"""Detection of predicates that count equal messages.

A state normally records only whether a message was ever sent, because counting would make the states endless as soon as
a node resends. That is enough for most predicates. To find the others, each state in which a predicate has read a
message that some run repeats is shown to it again with more copies. If a result changes, the search starts over with
states that count the messages of that type. The copies here are invented, so they never decide a verdict themselves.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ds101.explorer.message_table import bits_of
from ds101.explorer.probes.determinism import RestartSearch
from ds101.explorer.spaces.resending import evenly_spaced
from ds101.explorer.spaces.space import Space, State
from ds101.introspection.shared_variables import Reach

Copies = Mapping[int, int]  # How often each message was sent, by its id. The default is once.

COUNTS = (2, 3, 12)
STATES_PER_MESSAGE = 8  # The number of states in which each message is repeated alone.
MIN_LIMIT = 100  # One trial exceeds at least this many copies, because a predicate may read its limit from a node.
MAX_LIMIT = 1_000  # A predicate may compare every pair of messages.


class Evaluation(NamedTuple):
    """The messages that a predicate read in some state, as their "ever sent" bits, and its result."""

    sent: int
    holds: bool | None


class CountMessages(RestartSearch):
    """Raised to restart the search with states that count the messages of these types."""

    def __init__(self, types: frozenset[str]) -> None:
        super().__init__("counted")
        self.types = types


def require_counts(space: Space, copies: Copies, is_changed: Callable[[Copies], bool]) -> None:
    """Raise `CountMessages` if copies that the states do not count change the result of a predicate."""
    by_type: dict[str, dict[int, int]] = {}
    for envelope, count in copies.items():
        name = space.messages.envelopes[envelope].type
        if count > 1 and name not in space.features.counted:
            by_type.setdefault(name, {})[envelope] = count
    if by_type and is_changed(copies):
        # Counting a type without need could make the states endless.
        culprits = frozenset(name for name in by_type if is_changed(by_type[name]))
        raise CountMessages(culprits or frozenset(by_type))


def trials_with_copies(
    space: Space, function: object, evaluations: Mapping[State, Evaluation], repeated: int
) -> Iterator[tuple[State, Copies]]:
    """Yield states with the copies to try in them. `repeated` has the bits of the messages that may have copies."""
    states = [state for state, evaluation in evaluations.items() if evaluation.sent & repeated]
    if not states:
        return
    for state in states:
        yield state, dict.fromkeys(map(space.envelope_of_bit, bits_of(evaluations[state].sent & repeated)), 2)

    # Equal numbers of copies can cancel out, and a predicate may allow a few. Its limit is usually in its code.
    limit = max([MIN_LIMIT, *(int(number) for number in Reach(function).numbers if 0 < number <= MAX_LIMIT)])
    for bit in bits_of(repeated):
        envelope = space.envelope_of_bit(bit)
        readers: Sequence[State] = [state for state in states if evaluations[state].sent >> bit & 1]
        for state in evenly_spaced(readers, STATES_PER_MESSAGE):
            yield from ((state, {envelope: count}) for count in COUNTS)
        if readers:
            yield readers[-1], {envelope: limit + 1}
