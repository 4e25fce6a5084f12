"""Ordering constraints for the search: events in chronological linked lists, plus bit sets of extra predecessors.

One list holds the calls and returns of the operations that must be placed. The other holds the calls of operations
whose outcome is unknown. An operation may be placed next if no return precedes its call. Placing it removes both of its
events from the list.
"""

from collections.abc import Sequence

from ds101.checks.linearizability.operations import Item

HEAD, OPEN_HEAD = 0, 1  # The head nodes of the two lists.


class EventList:
    """The two event lists for items that are sorted by `began`. Without `real_time`, there are no return events.

    Attributes:
        end: The sentinel node at the end of the list.
        following: Each node's successor.
        before: Each node's predecessor.
        operation: For each call node, the index of its item. It is -1 for return nodes and the sentinel.
        call: The call node of each item.
        back: The return node of each item, or 0 if it has none.
    """

    def __init__(self, items: Sequence[Item], *, real_time: bool) -> None:
        events = [(item.began, 0, index) for index, item in enumerate(items)]
        if real_time:  # At equal times, calls sort before returns, so the operations count as concurrent.
            events += [(item.ended, 1, index) for index, item in enumerate(items) if item.completed]
        events.sort()
        self.end = len(events) + 2
        self.operation = [-1] * (self.end + 1)
        self.call, self.back = [0] * len(items), [0] * len(items)
        self.following, self.before = [self.end] * (self.end + 1), [0] * (self.end + 1)
        last = {True: HEAD, False: OPEN_HEAD}
        for node, (_, is_return, index) in enumerate(events, start=2):
            completed = items[index].completed
            if is_return:
                self.back[index] = node
            else:
                self.operation[node], self.call[index] = index, node
            self.following[last[completed]], self.before[node] = node, last[completed]
            last[completed] = node


def order_equal_operations(
    first: Sequence[int], items: Sequence[Item], rows: Sequence[int], *, real_time: bool
) -> list[int]:
    """Extend the predecessor sets in `first` so that, of two equal operations, the earlier one is placed first.

    An operation is earlier if it both began and ended before the other. This loses no solutions, because swapping the
    two in a valid order gives another valid order. Under program order instead of real time, the rule applies only if
    the later operation's outcome is unknown.
    """
    in_flight: dict[int, list[int]] = {}
    result = list(first)
    for index, item in enumerate(items):
        equals = in_flight.setdefault(rows[index], [])
        equals[:] = [other for other in equals if items[other].ended > item.began]
        for other in equals:
            is_earlier = not item.completed or (real_time and items[other].ended < item.ended)
            if is_earlier and not first[other]:
                result[index] |= 1 << other
        if item.completed:
            equals.append(index)
        elif not first[index]:
            # Operations of unknown outcome never end, so a list of all of them would take quadratic time. The latest
            # one is enough, because it already follows the others.
            equals[:] = [index]
    return result
