"""A finite space that includes every run of a protocol that resends without end.

The bound in resending.py leaves runs out, so it can find a violation but cannot rule one out. This space errs in the
other direction. No step waits, but a queue stops counting at `max_copies` equal messages. Such a message is
**saturated**: the queue keeps its first copies and its last one, and stands for all queues that have any number of
further copies between the last two. Delivering one copy may therefore leave as many as before:

>>> saturate((7, 8, 7, 7, 9, 7), max_copies=2)
(7, 8, 9, 7)
>>> list(refilled((7, 8, 9, 7), max_copies=2))
[(7, 8, 9, 7), (8, 7, 9, 7), (8, 9, 7, 7)]

Several saturated messages can be interleaved in very many ways, although most protocols handle a resent message
correctly whenever it comes. A type of message can therefore be made **loose**: the space then records only whether such
a message is in flight, and lets it arrive in any order and any number of times.

A property cannot see the queues, so one that holds here holds for any number of copies. A violation here may depend on
a copy that was never sent, so it is only a reason to search further.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from itertools import chain

from ds101.explorer.liveness.fair_runs import Lasso, Liveness
from ds101.explorer.liveness.fairness import MESSAGE_STEPS, Obligation, obligations_of
from ds101.explorer.message_table import Envelope
from ds101.explorer.spaces.deliver_once_space import DeliverOnceSpace
from ds101.explorer.spaces.networks import Inbox, OrderedNetwork, Queues
from ds101.explorer.spaces.space import State
from ds101.explorer.spaces.steps import Step

Queue = tuple[int, ...]


def saturate(queue: Queue, max_copies: int) -> Queue:
    """Return a queue with only the last copy and the first `max_copies - 1` copies of each message."""
    total = Counter(queue)
    seen: Counter[int] = Counter()
    kept = []
    for envelope in queue:
        seen[envelope] += 1
        if seen[envelope] < max_copies or seen[envelope] == total[envelope]:
            kept.append(envelope)
    return tuple(kept)


def refilled(queue: Queue, max_copies: int) -> Iterator[Queue]:
    """Yield the queues that can remain if the first message leaves, and an uncounted copy of it comes into view."""
    first = queue[0]
    rest = queue[1:]
    places = [place for place, envelope in enumerate(queue) if envelope == first]
    if len(places) == max_copies:
        for place in range(places[-2], places[-1]):
            yield (*rest[:place], first, *rest[place:])


class SaturatingNetwork:
    """A network of saturated queues. A message that can arrive in any order has a queue of its own."""

    keeps_no_op_messages = False

    def __init__(self, max_copies: int, in_order: bool, is_loose: Callable[[int], bool]) -> None:
        self._max_copies = max_copies
        self._in_order = in_order
        self._is_loose = is_loose

    def put(self, inbox: Inbox, sent: Sequence[int], envelopes: Sequence[Envelope]) -> Inbox:
        def key_of(number: int) -> tuple[str, str, int]:
            keeps_order = self._in_order and not self._is_loose(number)
            return envelopes[number].src, envelopes[number].dst, -1 if keeps_order else number

        queues = {key_of(queue[0]): queue for queue in inbox}
        for number in sent:
            key = key_of(number)
            max_copies = 1 if self._is_loose(number) else self._max_copies
            queues[key] = saturate((*queues.get(key, ()), number), max_copies)
        return tuple(queues[key] for key in sorted(queues))

    def arrivals(self, inbox: Inbox) -> Iterator[tuple[int, Inbox]]:
        yield from OrderedNetwork().arrivals(inbox)
        for index, queue in enumerate(inbox):
            remainders = [queue] if self._is_loose(queue[0]) else refilled(queue, self._max_copies)
            for rest in remainders:
                yield queue[0], (*inbox[:index], rest, *inbox[index + 1 :])


class SaturatedSpace(DeliverOnceSpace):
    """A space in which `features.max_copies` equal messages stand for that many or more."""

    def _new_queues(self) -> Queues:
        assert self.features.max_copies is not None
        return SaturatingNetwork(self.features.max_copies, self.in_order, cache(self._is_loose))

    def _is_loose(self, number: int) -> bool:
        envelope = self.messages.envelopes[number]
        return envelope.type in self.features.loose_types and envelope.src in self.nodes  # A client never resends.

    def inbox_contents(self, position: int, inbox: int) -> tuple[int, ...]:
        return tuple(chain(*self.inboxes[position].inboxes[inbox]))

    def in_flight(self, state: State, position: int) -> list[int]:
        return list(dict.fromkeys(super().in_flight(state, position)))  # A message can arrive in several ways.


class SaturatedLiveness(Liveness):
    """The liveness check of a saturated space, which excludes two kinds of loop that no real queue allows.

    A real queue is finite. A loop therefore cannot keep delivering a message that it never sends, and it cannot keep
    delivering the copies ahead of another message without reaching that message.
    """

    def _obligations(self, state: State) -> set[Obligation]:
        receivers = self.space.messages.receivers
        deliveries = [Step("deliver", receivers[envelope], envelope) for envelope in self.space.copies_in_flight(state)]
        return super()._obligations(state) | obligations_of(deliveries)

    def _find_loop(self) -> Lasso | None:
        # Removing an arc can split a component, and so separate other deliveries from their sends.
        while sum(map(self._remove_finite_arcs, list(self._components()))):
            pass
        return super()._find_loop()

    def _remove_finite_arcs(self, component: set[State]) -> int:
        """Remove the arcs that consume a message that is never sent within a component, and return their number."""
        if not any(map(self._is_unsatisfied, self._within_limits(component))):
            return 0
        sent: set[int] = set()
        for state in self._within_limits(component):
            for step, after in self.arcs[state]:
                if after in component:
                    # A client never returns to an earlier call, so only nodes send within a loop.
                    sent.update(self.space.sends_of(state, step))
        removed = 0
        for state in self._within_limits(component):
            arcs = self.arcs[state]
            self.arcs[state] = [arc for arc in arcs if arc[0].kind not in MESSAGE_STEPS or arc[0].event in sent]
            removed += len(arcs) - len(self.arcs[state])
        return removed
