"""The names that notebook cells use and bind, and the earlier cells that a cell therefore needs.

>>> [step["index"] for step in plan(["a = 1", "b = 2", "c = a", "print(c)"])]
[0, 2, 3]

The analysis reads bytecode, in which the compiler has already resolved the scopes and ordered the operations. An edited
cell also counts as binding an object that it plainly changes, as in `items.append(1)` or `Bank.FEE = 2`.
"""

import re
import warnings
from collections.abc import Iterator, Sequence
from typing import NamedTuple, TypedDict

from ds101.introspection.bytecode import used_and_bound_names

ASSIGNED_PART = r"[.\[][^(\n]*="  # As in `.FEE =` or `[0] +=`. After a parenthesis, `=` may pass a keyword argument.
# Other methods do not count, because each use of a simulation would then rerun the cell that started it.
CHANGING_CALL = r"\.(?:add|append|clear|extend|pop|remove|update)\("
CHANGED_OBJECT = re.compile(rf"^ *(\w+)(?:{ASSIGNED_PART}|{CHANGING_CALL})", re.M)


class Names(NamedTuple):
    """The global names that some code uses before it binds them, and the names that it binds."""

    uses: frozenset[str]
    binds: frozenset[str]


class PlannedCell(TypedDict):
    """A cell to run, with the indexes of the cells that it needs directly and the names that it binds."""

    index: int
    needs: list[int]
    binds: list[str]


def names_in(source: str) -> Names:
    """Return the global names of a cell. A cell that does not compile has none."""
    try:
        with warnings.catch_warnings(action="ignore"):  # Running the cell reports them.
            code = compile(source, "<cell>", "exec", dont_inherit=True)
    except SyntaxError, ValueError:
        return Names(frozenset(), frozenset())
    uses, binds = used_and_bound_names(code)
    return Names(frozenset(_ordinary(uses)), frozenset(_ordinary(binds)))


def _ordinary(names: set[str]) -> Iterator[str]:
    """Omit the names that the compiler adds, such as `__annotations__`."""
    return (name for name in names if not name.startswith("__"))


def plan(sources: Sequence[str], originals: Sequence[str] = ()) -> list[PlannedCell]:
    """Return the steps that run the last cell: the cells that it needs, in order, and then the cell itself.

    Args:
        sources: The cells from the top of the notebook down to the one to run.
        originals: The same cells before they were edited. A cell remains responsible for its original names, so that
            a syntax error in it is reported instead of being hidden by an older definition.
    """
    names = [names_in(source) for source in sources]
    binds = [cell.binds for cell in names]
    added: dict[int, frozenset[str]] = {}  # The names that each edited cell binds and its original did not.
    for index, original in enumerate(originals):
        if original != sources[index]:
            former = names_in(original).binds
            changed = names[index].uses.intersection(CHANGED_OBJECT.findall(sources[index]))  # Locals do not count.
            binds[index] |= former | changed
            added[index] = binds[index] - former

    steps: dict[int, PlannedCell] = {}
    last = len(sources) - 1
    pending = [last]
    while pending:
        index = pending.pop()
        if index in steps:
            continue
        needs = set[int]()
        for name in names[index].uses:
            binders = [other for other in range(last) if name in binds[other]]
            if earlier := [other for other in binders if other < index]:
                needs.add(earlier[-1])
            elif name not in names[index].binds:
                # A function can use a name that a later cell binds. That cell must run, but not before this one.
                pending += binders[-1:]
        steps[index] = PlannedCell(index=index, needs=sorted(needs), binds=sorted(binds[index]))
        pending += needs
        # A function of this cell would see the value that an edit further down gives to one of its names.
        own_names = binds[index] | names[index].uses
        pending += [other for other in added if other > index and added[other] & own_names]
    return [steps[index] for index in sorted(steps)]
