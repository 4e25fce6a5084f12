"""The cache of a sandboxed node's handler outcomes.

In a simulation, many handler runs repeat an earlier one, such as a follower's handling of a heartbeat. The outcome of
each state and event is therefore cached, as in the explorer. If a handler draws a few small random numbers, for example
to choose a peer, each combination of them has its own outcome. The judge still draws those numbers, so the cache tells
the sandbox nothing. A handler that reads the clock or draws any other number is never cached.

Python offers no way to copy a set together with its order. A state is therefore cached only if a copy of each of its
sets would iterate in the same order. The exception is a simulation with more than nine nodes, whose nodes share
sandboxes and are always copied.
"""

from collections import Counter
from collections.abc import Hashable
from typing import NamedTuple

from autograder.inside.protocol import Attributes, Done, HandleEvent
from autograder.judge.effects import effect_size

MAX_CACHE_BYTES = 128 << 20  # the total size of the cached states and outcomes
OUTCOME_OVERHEAD = 500  # bytes
DRAW_OVERHEAD = 200  # bytes
PROBATION_RUNS = 2_000  # Unless half of a part's first runs are cache hits, caching costs more than it saves.
WORD_BITS = 32
MAX_DRAW_BITS = 8  # A larger number would rarely recur.

Storage = tuple[tuple[str, bytes], ...]  # sorted by key


class LocalState(NamedTuple):
    """Everything that determines how a node handles an event. `scope` holds its endpoint, settings and peers."""

    part: str
    scope: tuple[object, ...]
    attributes: bytes
    storage: Storage


class HandlerCache:
    """A cache of handler outcomes for one question. States are numbered so that each is compared only once."""

    def __init__(self) -> None:
        self.begin()

    def begin(self) -> None:
        """Clear the cache for a new question."""
        self.states: list[tuple[LocalState, Attributes | None]] = []
        self.outcomes: dict[Hashable, tuple[Done, int]] = {}
        # The key after a draw is the pair of the key before it and the number drawn, so the keys form a tree.
        self._next_draw: dict[Hashable, int] = {}  # in bits
        self._numbers: dict[LocalState, int] = {}
        self._runs, self._hits = Counter[object](), Counter[object]()  # by part
        self._size = 0
        self._uncached: set[object] = set()  # parts that are not worth caching

    @property
    def has_room(self) -> bool:
        """True if the cache may still grow."""
        return self._size <= MAX_CACHE_BYTES

    def is_worthwhile(self, part: object) -> bool:
        """Return True if caching every handler run of this part is worthwhile."""
        return part not in self._uncached and self.has_room

    def forget(self, part: object) -> None:
        """Stop caching a part, because its states cannot be copied or rarely recur."""
        self._uncached.add(part)

    def number_of(self, state: LocalState, attributes: Attributes | None) -> int:
        """Return the number of a state, assigning one if the state is new."""
        number = self._numbers.setdefault(state, len(self.states))
        if number == len(self.states):
            self.states.append((state, attributes))
            self._size += len(state.attributes) + sum(len(key) + len(data) for key, data in state.storage)
        return number

    def add_display_text(self, number: int, attributes: Attributes, shown: dict[str, str]) -> Attributes:
        """Return a state's attributes with their display text, which is cached if there is room."""
        complete = Attributes(attributes.state, shown, attributes.is_exact)
        if self.has_room:
            self.states[number] = self.states[number][0], complete
            self._size += sum(len(name) + len(text) for name, text in shown.items())
        return complete

    def add_outcome(self, before: int, request: HandleEvent, done: Done, after: int) -> None:
        """Cache the outcome of an event, if there is room and the same random numbers would lead to it again."""
        draws = done.draws if done.varies else ()
        if draws is None or not self.has_room or not len(draws) == done.words_used <= len(request.random_words):
            return
        if not all(0 < bits <= MAX_DRAW_BITS for bits in draws):
            return
        key: Hashable = (before, request.event, request.body, request.sender)
        self._size += OUTCOME_OVERHEAD + len(request.body) + DRAW_OVERHEAD * len(draws)
        for bits, word in zip(draws, request.random_words, strict=False):
            if self._next_draw.setdefault(key, bits) != bits:  # The node is not deterministic.
                return
            key = (key, word >> (WORD_BITS - bits))
        self.outcomes[key] = done, after
        self._size += sum(map(effect_size, done.effects))

    def find(self, state: int, request: HandleEvent) -> tuple[Done, int] | None:
        """Return the cached outcome of an event and the number of the resulting state, or None on a miss."""
        key: Hashable = (state, request.event, request.body, request.sender)
        for word in request.random_words:
            bits = self._next_draw.get(key)
            if bits is None:
                break
            key = (key, word >> (WORD_BITS - bits))
        cached = self.outcomes.get(key)
        self.count_run(self.states[state][0].part, is_hit=cached is not None)
        return cached

    def count_run(self, part: object, *, is_hit: bool) -> None:
        """Count a handler run, and stop caching the part if too few of its first runs were cache hits."""
        self._runs[part] += 1
        self._hits[part] += is_hit
        if self._runs[part] == PROBATION_RUNS and self._hits[part] < PROBATION_RUNS // 2:
            self.forget(part)


memory = HandlerCache()
