"""The final attributes and storage of the nodes, side by side."""

from collections.abc import Iterator, Mapping, Sequence

from ds101.text import plain, truncate
from ds101.trials.stalls.period import name_list, nodes_by_text

MAX_ROW = 96  # characters
MAX_GROUPS = 4
SHORT_VALUE = 24  # characters
CONTEXT = 16  # The number of characters that are kept before the first difference between long values.
STORED = "storage["


def state_rows(states: Mapping[str, Mapping[str, str]], relevant: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield each variable's name and values: the relevant ones, then storage, then those that differ, then the rest.

    Args:
        states: The text of each variable, by node and name.
        relevant: The attributes that the highlighted conditions read.
    """
    names = dict.fromkeys(name for state in states.values() for name in state)
    columns = {name: {node: state[name] for node, state in states.items() if name in state} for name in names}

    def priority(name: str) -> tuple[int, ...]:
        values = set(columns[name].values())
        return name not in relevant, not name.startswith(STORED), len(values) == 1, sum(map(len, values))

    shown: list[str] = []
    for name in sorted(names, key=priority):
        column = columns[name]
        twin = next((other for other in shown if columns[other] == column), None)
        is_long = max(map(len, column.values())) > SHORT_VALUE
        yield plain(name), plain(f"the same as {twin}" if twin and is_long else _side_by_side(column))
        shown.append(name)


def _shared_length(strings: Sequence[str]) -> int:
    differences = (index for index, characters in enumerate(zip(*strings, strict=False)) if len(set(characters)) > 1)
    return next(differences, min(map(len, strings)))


def _side_by_side(column: Mapping[str, str]) -> str:
    groups = nodes_by_text(sorted(column.items()))
    strings = list(groups)[:MAX_GROUPS]
    width = MAX_ROW // len(strings)
    # Long values, such as logs, often differ only near their ends.
    is_cut = len(strings) > 1 and max(map(len, strings)) > width
    skipped = max(0, _shared_length(strings) - CONTEXT) if is_cut else 0
    cells = [
        f"{name_list(groups[text])}: {'…' if skipped else ''}{truncate(text[skipped:], width)}" for text in strings
    ]
    return " | ".join([*cells, "…"] if len(groups) > MAX_GROUPS else cells)
