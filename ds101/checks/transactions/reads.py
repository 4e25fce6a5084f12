"""Match each read with the writes that it could have observed, and find reads that no order of transactions explains.

A read is *external* to the extent that it observes other transactions: a read of a register that the transaction has
not written yet, or the part of a list before the transaction's own appends.
"""

from collections import defaultdict
from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any, NamedTuple

from ds101.checks.transactions.records import (
    WEAK_LEVELS,
    Anomaly,
    MicroOperation,
    Rules,
    Transaction,
    key_text,
    value_text,
)
from ds101.errors import Mistake

INITIAL = -1  # the writer of every key's initial value
INITIAL_ADVICE = ". If registers start with this value, set `initial` (--initial)"


class AnomalyFound(Exception):
    """Stops the analysis at the first anomaly."""

    def __init__(self, name: str, why: str, *transactions: int) -> None:
        super().__init__(name)
        self.anomaly = Anomaly(name, why, transactions)


class Read(NamedTuple):
    """An external read. `source` is the writer that it observed, or None if several wrote the same value."""

    reader: int
    value: Any
    source: int | None


@dataclass
class Versions:
    """The known versions of one key.

    Attributes:
        writers: The last value that each writer wrote. Failed transactions are left out, and so are unobserved ones
            whose outcome is unknown.
        order: For a list, the writers that were observed, in version order. All other writers come after them.
        reads: The external reads.
        sources: For a register, the writers of each value, including `INITIAL`.
        overwrites: For a list under read uncommitted, the pairs of writers that some read shows next to each other.
    """

    writers: dict[int, Any] = field(default_factory=dict)
    order: list[int] = field(default_factory=list)
    reads: list[Read] = field(default_factory=list)
    sources: dict[Any, list[int]] = field(default_factory=dict)
    overwrites: dict[tuple[int, int], None] = field(default_factory=dict)


def match_reads(
    transactions: Sequence[Transaction], rules: Rules, for_lists: type[KeyMatcher], for_registers: type[KeyMatcher]
) -> tuple[list[int], dict[Hashable, Versions]]:
    """Return the transactions that have to be ordered, and the versions of every key.

    Raises:
        AnomalyFound: A read violates the isolation level in every possible order of the transactions.
        Mistake: An element is appended to the same list twice.
    """
    accesses: dict[Hashable, dict[int, list[MicroOperation]]] = defaultdict(lambda: defaultdict(list))
    for index, transaction in enumerate(transactions):
        for step in transaction.steps:
            if step.f != "r" or transaction.outcome == "ok":
                accesses[step.key][index].append(step)
    matchers = [
        (for_lists if key in rules.lists else for_registers)(key, accesses[key], transactions, rules)
        for key in accesses
    ]
    included = {index for index, transaction in enumerate(transactions) if transaction.outcome == "ok"}
    for matcher in matchers:
        included |= matcher.match()
    # Leaving out an unobserved indeterminate transaction cannot invalidate an order.
    for matcher in matchers:
        matcher.versions.writers = {index: values[-1] for index, values in matcher.writes.items() if index in included}
    return sorted(included), {matcher.key: matcher.versions for matcher in matchers}


class KeyMatcher:
    """The analysis that lists and registers share."""

    def __init__(
        self,
        key: Hashable,
        accesses: dict[int, list[MicroOperation]],
        transactions: Sequence[Transaction],
        rules: Rules,
    ) -> None:
        self.key, self.name, self.accesses, self.transactions = key, key_text(key), accesses, transactions
        self.initial, self.repeatable = rules.initial[key], rules.level not in WEAK_LEVELS
        self.own_writes = rules.own_writes
        self.versions = Versions()
        self.writes: dict[int, list[Any]] = defaultdict(list)  # Failed transactions are excluded.
        self.aborted: dict[Any, int] = {}
        for index, steps in accesses.items():
            for value in (step.value for step in steps if step.f != "r"):
                if transactions[index].outcome == "fail":
                    self.aborted[value] = index
                else:
                    self.writes[index].append(value)

    def match(self) -> set[int]:
        """Fill in the reads of `versions`, and return the writers that may have been observed."""
        raise NotImplementedError

    def anomaly(self, name: str, label: str, reader: int, value: Any, problem: str, *others: int) -> AnomalyFound:
        client = key_text(self.transactions[reader].client)
        why = f"{label}{client} read {value_text(value)} from key {self.name}, {problem}."
        return AnomalyFound(name, why, *others, reader)

    def unwritten(self, reader: int, value: Any, advice: str = "") -> AnomalyFound:
        if value in self.aborted:
            problem = "but the transaction that wrote it failed"
            return self.anomaly("G1a", "aborted read (a dirty read). ", reader, value, problem, self.aborted[value])
        return self.anomaly("garbage read", "", reader, value, f"but no transaction wrote it{advice}")

    def intermediate(self, reader: int, value: Any, writer: int) -> AnomalyFound:
        problem = f"but not {value_text(self.writes[writer][-1])}, which the same transaction wrote afterward"
        return self.anomaly("G1b", "intermediate read (a dirty read). ", reader, value, problem, writer)

    def future(self, reader: int, value: Any) -> AnomalyFound:
        return self.anomaly("future read", "", reader, value, "before it wrote that value itself")

    def non_repeatable(self, reader: int, value: Any, earlier: Any) -> AnomalyFound:
        problem = f"but the same transaction had read {value_text(earlier)} before"
        return self.anomaly("internal", "non-repeatable read. ", reader, value, problem)

    def own_write_missed(self, reader: int, value: Any, written: Any) -> AnomalyFound:
        problem = f"but the same transaction had just written {value_text(written)}"
        return self.anomaly("internal", "a transaction did not read its own writes. ", reader, value, problem)


class RegisterMatcher(KeyMatcher):
    """Finds the transactions whose final write each external read of a register could have observed."""

    def match(self) -> set[int]:
        sources = self.versions.sources
        sources[self.initial] = [INITIAL]
        for writer, values in self.writes.items():
            sources.setdefault(values[-1], []).append(writer)
        for reader, steps in self.accesses.items():
            external: dict[Any, Read] = {}
            written: MicroOperation | None = None
            for step in steps:
                if step.f != "r":
                    written = step
                elif written is not None and step.value == written.value:
                    continue
                elif written is not None and self.own_writes:
                    raise self.own_write_missed(reader, step.value, written.value)
                elif step.value not in external:
                    read = Read(reader, step.value, self._source(reader, step.value, written))
                    if external and self.repeatable:
                        raise self.non_repeatable(reader, step.value, next(iter(external)))
                    external[step.value] = read
            self.versions.reads += external.values()
        return {writer for value in {read.value for read in self.versions.reads} for writer in sources[value]} - {
            INITIAL
        }

    def _source(self, reader: int, value: Any, written: MicroOperation | None) -> int | None:
        # Three are enough to tell whether there is more than one besides the reader.
        candidates = [writer for writer in self.versions.sources.get(value, [])[:3] if writer != reader]
        if candidates:
            return candidates[0] if len(candidates) == 1 else None
        for writer, values in self.writes.items():
            if writer != reader and value in values:
                raise self.intermediate(reader, value, writer)
        if value in self.writes.get(reader, ()):
            raise self.future(reader, value) if written is None else self.own_write_missed(reader, value, written.value)
        raise self.garbage(reader, value)

    def garbage(self, reader: int, value: Any) -> AnomalyFound:
        advice = INITIAL_ADVICE if self.initial is None else f" and the initial value is {value_text(self.initial)}"
        return self.unwritten(reader, value, advice)


class ListMatcher(KeyMatcher):
    """Derives the version order of a list from its longest read."""

    def __init__(
        self,
        key: Hashable,
        accesses: dict[int, list[MicroOperation]],
        transactions: Sequence[Transaction],
        rules: Rules,
    ) -> None:
        super().__init__(key, accesses, transactions, rules)
        self.appender: dict[Any, int] = {}
        for writer, elements in self.writes.items():
            for element in elements:
                if element in self.appender:
                    raise Mistake(
                        f"{value_text(element)} is appended to key {self.name} twice, in operations "
                        f"{self.appender[element] + 1} and {writer + 1} of the history. Append each element to a list "
                        "only once, so that a read shows which transaction it observed."
                    )
                self.appender[element] = writer

    def match(self) -> set[int]:
        reads = [(reader, *read) for reader, steps in self.accesses.items() for read in self._reads(reader, steps)]
        if not reads:
            return set()
        # Every read must be a prefix of the longest one, so only that one is examined element by element.
        longest_reader, longest, _ = max(reads, key=lambda read: len(read[1]))
        first_position = self._check_elements(longest_reader, longest)
        for reader, elements, external in reads:
            if elements != longest[: len(elements)]:
                self._check_elements(reader, elements)
                problem = f"and another read returned {value_text(longest)}. Neither is a prefix of the other"
                raise self.anomaly("incompatible order", "", reader, elements, problem, longest_reader)
            if first_position.get(reader, external) < external:
                raise self.future(reader, longest[first_position[reader]])
            if external == len(self.initial):
                self.versions.reads.append(Read(reader, None, INITIAL))
                continue
            last = elements[external - 1]
            if last != self.writes[self.appender[last]][-1]:
                raise self.intermediate(reader, last, self.appender[last])
            self.versions.reads.append(Read(reader, last, self.appender[last]))
        self._order_writers(longest_reader, longest)
        return set(self.versions.order)

    def _reads(self, reader: int, steps: list[MicroOperation]) -> list[tuple[tuple[Any, ...], int]]:
        """Check a transaction's reads against each other, and return each with the length of its external part."""
        reads: list[tuple[tuple[Any, ...], int]] = []
        appended: list[Any] = []
        for step in steps:
            if step.f != "r":
                appended.append(step.value)
                continue
            elements = step.value or ()
            external = len(elements) - len(appended)
            if external < 0 or list(elements[external:]) != appended:
                if self.own_writes or not set(appended).isdisjoint(elements):
                    raise self.own_write_missed(reader, elements, tuple(appended))
                external = len(elements)
            self.check_start(reader, elements, external)
            if self.repeatable and reads and external != reads[0][1]:
                self._check_elements(reader, elements)  # A dirty read is the better explanation.
                raise self.non_repeatable(reader, elements, reads[0][0])
            reads.append((elements, external))
        return reads

    def check_start(self, reader: int, elements: tuple[Any, ...], external: int) -> None:
        if elements[:external][: len(self.initial)] != self.initial:
            problem = f"which does not start with the initial value {value_text(self.initial)}"
            raise self.anomaly("incompatible order", "", reader, elements, problem)

    def _check_elements(self, reader: int, elements: tuple[Any, ...]) -> dict[int, int]:
        """Check that each element was appended and occurs once, and return each writer's first position."""
        first_position: dict[int, int] = {}
        seen = set()
        for position, element in enumerate(elements[len(self.initial) :], start=len(self.initial)):
            if element not in self.appender:
                raise self.unwritten(reader, element)
            if element in seen:
                problem = f"but {value_text(element)} was appended only once"
                raise self.anomaly("duplicate elements", "", reader, elements, problem, self.appender[element])
            seen.add(element)
            first_position.setdefault(self.appender[element], position)
        return first_position

    def _order_writers(self, reader: int, longest: tuple[Any, ...]) -> None:
        """Derive the version order, in which each transaction's appends must be together, complete and in order."""
        runs = [(writer, list(run)) for writer, run in groupby(longest[len(self.initial) :], self.appender.__getitem__)]
        for number, (writer, run) in enumerate(runs, start=1):
            appended = self.writes[writer]
            # The reader may append more after its read.
            if run != (appended[: len(run)] if writer == reader and number == len(runs) else appended):
                problem = f"but one transaction appended {value_text(tuple(appended))}, together and in that order"
                between = [other for other, _ in runs[number : number + 1]]
                if between and run == appended[: len(run)]:
                    raise self.anomaly("G0", "dirty write. ", reader, longest, problem, writer, *between)
                raise self.anomaly("incompatible order", "", reader, longest, problem, writer)
            self.versions.order.append(writer)
