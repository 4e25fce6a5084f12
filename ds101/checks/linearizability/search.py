"""The search for an order that a model allows: Wing and Gong's algorithm with Lowe's cache.

Wing and Gong (1993, "Testing and verifying concurrent objects") try each operation that has no unplaced predecessor,
and backtrack when none fits. Lowe (2017, "Testing for linearizability") caches each pair of a set of placed operations
and a state, and never visits one twice. Here the set is an integer bit set, and states are numbered.

If the model describes the effects of its operations, four rules prune the search without changing the verdict:

- A read that fits is placed immediately, because it cannot block any other operation.
- The search does not leave a state that an unplaced operation needs if no unplaced operation can restore it.
- A blind write whose value is never observed (an *unseen* write) is placed directly before another blind write, which
  *covers* it.
- An operation whose outcome is unknown is tried last, when nothing else fits, and only if it changes the state.
"""

from collections.abc import Sequence

from ds101.checks.linearizability.event_list import HEAD, OPEN_HEAD, EventList, order_equal_operations
from ds101.checks.linearizability.operations import Item
from ds101.checks.linearizability.tabulated import TabulatedModel
from ds101.checks.model import Model
from ds101.verdict import Verdict

# The phases of a step, which try reads, then operations that change the state, and then those with unknown outcomes.
SETTLE, CHANGE, OPEN = 0, 1, 2
# An operation, followed by the values of state, limit, cover, under and phase from before it was placed. The bit set of
# placed operations is recomputed on backtracking, because a copy per frame takes quadratic memory.
Frame = tuple[int, int, int, int, int, int]
BYTES_PER_ENTRY = 76  # The approximate size of a cache entry, plus 4 bytes for every 30 operations.


class Search:
    """A resumable search for a valid order of `items`, which must be sorted by `began`.

    With `real_time`, an operation must be placed before any that began after it ended. In addition, `first[i]` is the
    bit set of the items that must precede item i.

    Attributes:
        verdict: The verdict so far.
        placed: The indexes of the items in the order that was found.
        steps: The number of placements that were tried.
        furthest: The largest number of operations that were placed at the same time.
    """

    def __init__(self, items: Sequence[Item], model: Model, first: Sequence[int], *, real_time: bool) -> None:
        self.items = items
        self.table = TabulatedModel(items, model)
        self.order = EventList(items, real_time=real_time)
        self.first = order_equal_operations(first, items, self.table.row_of, real_time=real_time)
        self.required = sum(item.completed for item in items)
        self.verdict = Verdict.INCONCLUSIVE if self.required else Verdict.HOLDS
        self.placed: list[int] = []
        self.steps = self.furthest = self.cached = 0
        self.abandoned = False
        self._seen: dict[int, set[int]] = {}
        self._stack: list[Frame] = []
        # The position at which the search resumes:
        #   mask    the bit set of placed operations
        #   state   the current state
        #   node    the next node to try
        #   limit   the node of the first return
        #   cover   the limit when the last blind write was placed; a write that it covers must begin before this node
        #   under   the bit set of the operations that were placed before that write or are covered by it
        #   phase   the kind of operation that is being tried
        #   placed  the number of required operations that are placed
        self._at = (0, 0, self.order.following[HEAD], self.order.end, 0, 0, SETTLE, 0)
        self._count_needs()

    def _count_needs(self) -> None:
        """Count, for each state, the unplaced operations that need it and those that can produce it."""
        # The extra slot at the end is for NO_STATE, which is -1.
        self._needed, self._producers = ([0] * (len(self.table.states) + 1) for _ in range(2))
        for index in range(len(self.items)):
            self._count(index, 1)

    def _count(self, index: int, change: int) -> None:
        self._needed[self.table.needs[index]] += change
        self._producers[self.table.produces[index]] += change

    @property
    def bytes(self) -> int:
        """The estimated memory use of the search."""
        return self.cached * (BYTES_PER_ENTRY + len(self.items) * 4 // 30) + self.table.bytes

    def run(self, steps: int, max_bytes: int) -> Verdict:
        """Search for about this many more steps within a memory limit, and return the verdict so far."""
        if self.verdict is Verdict.INCONCLUSIVE:
            self._run(steps, max_bytes)
            self.furthest = max(self.furthest, len(self._stack))
        if self.verdict is Verdict.HOLDS and self._stack:
            self.placed = _in_order(self._stack, self.table)
        if self.verdict is not Verdict.INCONCLUSIVE:
            self.forget()
        return self.verdict

    def abandon(self) -> None:
        """Abandon the search, because it would use too much memory."""
        self.abandoned = True
        self.forget()

    def forget(self) -> None:
        """Free the data that is needed only to resume the search."""
        self._seen, self._stack, self.cached = {}, [], 0
        self.table.forget()

    def _run(self, steps: int, max_bytes: int) -> None:
        """Run the main loop. It is one function on local variables, because a call per step would double the time."""
        order, table, first, stack, seen = self.order, self.table, self.first, self._stack, self._seen
        following, before, operation, call, back = (
            order.following,
            order.before,
            order.operation,
            order.call,
            order.back,
        )
        rows, row_of, reads, blind, unseen = (
            table.rows,
            table.row_of,
            table.reads,
            table.blind,
            table.unseen,
        )
        needs, produces, needed, producers = table.needs, table.produces, self._needed, self._producers
        mask, state, node, limit, cover, under, phase, placed = self._at
        entry_bytes = BYTES_PER_ENTRY + len(self.items) * 4 // 30
        max_entries = (max_bytes - table.bytes) // entry_bytes
        look_ahead, steps_left = table.can_look_ahead, steps
        while steps_left > 0 and self.cached <= max_entries:
            index = operation[node]
            if index >= 0 and node < limit:  # This operation is a candidate, so check whether it fits.
                steps_left -= 1
                candidate, node = node, following[node]
                if first[index] and first[index] & ~mask:
                    continue
                if phase == SETTLE and not reads[index]:  # It can only be an unseen write under the last blind one.
                    if not unseen[index] or candidate >= cover or first[index] & ~under:
                        continue
                    under |= 1 << index  # This is undone only together with the blind write.
                    after = state
                else:
                    if phase != SETTLE and (reads[index] or (phase == OPEN and unseen[index])):
                        continue
                    known = rows[row_of[index]].get(state)
                    if known is None:
                        known = table.step(index, state)
                        max_entries = (max_bytes - table.bytes) // entry_bytes
                    after = known
                    if after < 0 or (phase == OPEN and after == state):
                        continue
                    if (
                        look_ahead
                        and after != state
                        and not producers[state]
                        and needed[state] > (needs[index] == state)
                    ):
                        continue
                # It fits, so place it and unlink its call and its return.
                stack.append((index, state, limit, cover, under, phase))
                needed[needs[index]] -= 1
                producers[produces[index]] -= 1
                removed = call[index]
                following[before[removed]], before[following[removed]] = following[removed], before[removed]
                removed = back[index]
                if removed:
                    following[before[removed]], before[following[removed]] = following[removed], before[removed]
                    if node == removed:
                        node = following[removed]
                mask |= 1 << index
                if phase != OPEN:
                    placed += 1
                    if placed == self.required:
                        self.verdict = Verdict.HOLDS
                        break
                if phase != SETTLE:
                    cover, under = (limit, mask ^ 1 << index) if blind[index] else (0, 0)
                    state, phase, node, limit = after, SETTLE, following[HEAD], order.end
                continue
            if phase == SETTLE:  # All reads that fit are placed, so check whether this point was visited before.
                visited = seen.setdefault(state, set())
                if mask not in visited:
                    visited.add(mask)
                    self.cached += 1
                    limit, node, phase = node, following[HEAD], CHANGE
                    continue
            elif phase == CHANGE:
                node, phase = following[OPEN_HEAD], OPEN
                continue
            if len(stack) > self.furthest:
                self.furthest = len(stack)
            while stack:  # Backtrack to the last choice.
                index, state, limit, cover, under, phase = stack.pop()
                mask ^= 1 << index
                needed[needs[index]] += 1
                producers[produces[index]] += 1
                placed -= phase != OPEN
                for restored in (back[index], call[index]):
                    if restored:
                        following[before[restored]] = before[following[restored]] = restored
                if phase != SETTLE:
                    node = following[call[index]]
                    break
            else:
                self.verdict = Verdict.BROKEN
                break
        self.steps += steps - steps_left
        self._at = mask, state, node, limit, cover, under, phase, placed


def _in_order(stack: Sequence[Frame], table: TabulatedModel) -> list[int]:
    """Return the operations in placement order, with each unseen write directly before the write that covers it."""
    result: list[int] = []
    cover = 0
    for index, *_, phase in stack:
        if phase == SETTLE and not table.reads[index]:
            result.insert(cover, index)
            cover += 1
        else:
            if phase != SETTLE:
                cover = len(result)
            result.append(index)
    return result
