"""The explanation of a stall as plain data, which `ds101.trials.stalls` builds."""

from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from ds101.introspection.source_location import cell_of
from ds101.units import Seconds

# Retries can make each step slower than the one before, so only the beginning of a long wait is examined.
MAX_STEPS = 1_500
MIN_STATE_ROWS = 3


class ListedLine(NamedTuple):
    """A line of the user's code, with the fact to state beside it, which may be empty."""

    file: str
    number: int
    text: str
    fact: str
    rank: int  # The position of its function in the order of importance.


class StallReport(NamedTuple):
    """Why a run makes no progress.

    Attributes:
        facts: The period that was examined, followed by what repeats in it, what was lost, and the idle timers.
        code: Whole functions, beginning with that of the condition that most likely kept a node from acting.
        state: The name of each attribute and storage entry, and its values at the nodes.
        end: The time of that state.
        condition: The file and the line number of that condition, if there is one.
        node: A node at which it was tested.
    """

    facts: tuple[str, ...]
    code: tuple[ListedLine, ...]
    state: tuple[tuple[str, str], ...]
    end: Seconds
    condition: tuple[str, int] | None = None
    node: str = ""

    def shortened(self) -> StallReport | None:
        """Return the explanation without its least important part, or None if every remaining part is essential."""
        rank = self.code[-1].rank if self.code else 0
        has_facts = any(line.fact for line in self.code if line.rank == rank)
        if len(self.state) > MIN_STATE_ROWS and (has_facts or not rank):
            return self._replace(state=self.state[:-1])
        if rank:
            return self._replace(code=tuple(line for line in self.code if line.rank < rank))
        return None

    def lines(self) -> Iterator[str]:
        """Yield the explanation as lines of plain text."""
        heading, *facts = self.facts
        yield heading
        yield from (f"  {fact}" for fact in facts)
        for file, lines in groupby(self.code, lambda line: line.file):
            yield f"Code in {cell_of(file)}:"
            for line in lines:
                yield f"{'>' if line.fact else ' '}{line.number:>5}  {line.text}"
                if line.fact:
                    indentation = line.text.removesuffix(line.text.lstrip())
                    yield f"{'':8}{indentation}^ {line.fact}"
        if self.state:
            yield f"State at {self.end:.3f} s:"
            yield from (f"  {name} = {values}" for name, values in self.state)
