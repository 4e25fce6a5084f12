"""The analysis of reads under read uncommitted, which keeps only what they reveal about the order of writes.

Dirty reads are allowed, so reading a transaction's writes does not show that it committed. A transaction whose outcome
is unknown is therefore treated as failed, which can only remove dependencies.
"""

from collections import Counter, defaultdict
from itertools import pairwise
from typing import Any

from ds101.checks.transactions.reads import ListMatcher, Read, RegisterMatcher
from ds101.checks.transactions.records import value_text


class DirtyRegisterMatcher(RegisterMatcher):
    """Records the reads of a committed version that the reader goes on to overwrite."""

    def match(self) -> set[int]:
        sources = self.versions.sources
        dirty: dict[Any, set[int]] = defaultdict(set)  # the writers of each intermediate or uncommitted value
        for writer, values in self.writes.items():
            is_committed = self.transactions[writer].outcome == "ok"
            dirty_values = values[:-1] if is_committed else values
            for value in dirty_values:
                dirty[value].add(writer)
            if is_committed:
                sources.setdefault(values[-1], []).append(writer)
        for reader, steps in self.accesses.items():
            own: list[Any] = []
            for place, (f, _, value) in enumerate(steps):
                if f != "r":
                    own.append(value)
                elif own and self.own_writes and value != own[-1]:
                    raise self.own_write_missed(reader, value, own[-1])
                elif value in reversed(own) or value == self.initial:
                    continue
                elif value in self.aborted or any(writer != reader for writer in dirty[value]):
                    continue  # A dirty read reveals nothing about the order of committed versions.
                elif not (others := [writer for writer in sources.get(value, [])[:3] if writer != reader]):
                    is_own = value in self.writes.get(reader, ())
                    raise self.future(reader, value) if is_own else self.garbage(reader, value)
                elif place == 0 and reader in self.writes:
                    self.versions.reads.append(Read(reader, value, others[0] if len(others) == 1 else None))
        return set()


class DirtyListMatcher(ListMatcher):
    """Records the order in which each read shows the appends of committed transactions."""

    def match(self) -> set[int]:
        appends = Counter(step.value for steps in self.accesses.values() for step in steps if step.f != "r")
        places = {  # An element that a failed transaction appended too may be either one, so it reveals nothing.
            element: (writer, place)
            for writer, elements in self.writes.items()
            for place, element in enumerate(elements)
            if self.transactions[writer].outcome == "ok" and appends[element] == 1
        }
        for reader, steps in self.accesses.items():
            own: list[Any] = []
            for step in steps:
                if step.f != "r":
                    own.append(step.value)
                    continue
                elements = step.value or ()
                if own and self.own_writes and list(elements[-len(own) :]) != own:
                    raise self.own_write_missed(reader, elements, tuple(own))
                self.check_start(reader, elements, len(elements))
                self._check_counts(reader, elements, appends, set(self.writes.get(reader, [])[len(own) :]))
                committed = [places[element] for element in elements[len(self.initial) :] if element in places]
                self._record_order(reader, elements, committed)
        return set()

    def _check_counts(self, reader: int, elements: tuple[Any, ...], appends: Counter[Any], later: set[Any]) -> None:
        """Check that no element occurs more often than it was appended, apart from the reader's `later` appends."""
        for element, count in Counter(elements[len(self.initial) :]).items():
            if not appends[element]:
                raise self.unwritten(reader, element)
            if count > appends[element]:
                problem = f"in which {value_text(element)} occurs more often than it was appended"
                writers = [self.appender[element]] if element in self.appender else []
                raise self.anomaly("duplicate elements", "", reader, elements, problem, *writers)
            if count == appends[element] and element in later:
                raise self.future(reader, element)

    def _record_order(self, reader: int, elements: tuple[Any, ...], committed: list[tuple[int, int]]) -> None:
        for (first, first_place), (second, second_place) in pairwise(committed):
            if first != second:
                self.versions.overwrites[first, second] = None
            elif second_place < first_place:
                problem = f"but one transaction appended {value_text(tuple(self.writes[first]))}, in that order"
                raise self.anomaly("incompatible order", "", reader, elements, problem, first)
