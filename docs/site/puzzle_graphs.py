"""Every position of every level, so that the Puzzles page can be played without Python.

The model checker's `Stepper` makes the moves, and the board's `Scene` describes them, exactly as in a notebook. The
page only looks up the result (static/puzzle_graph.js). A graph has these tables, in which numbers are indexes:

- `positions`: the distance to a win or -1, the outcome, the network, and then one of `parts` for each node.
- `edges`: for each position, pairs of a transition and the position that it leads to.
- `parts`: one of `nodes`, and that node's inbox.
- `transitions`: one of `moves`, followed by its `steps`.
"""

import gzip
import json
from collections import deque
from collections.abc import Callable, Hashable
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from typing import Any

from downloads import ROOT, cached

from ds101.explorer.spaces.space import StateFeatures
from ds101.explorer.stepper import Move, Position, Stepper
from ds101.puzzles.hints import hints_for
from ds101.puzzles.level import load
from ds101.puzzles.scene import Data, Scene
from ds101.puzzles.solver import outcome_of

# The code that determines a graph, apart from this file and the level's own.
SOURCES = (
    "*.py",
    "canonical/*.py",
    "debugger/*.py",
    "explorer/**/*.py",
    "introspection/*.py",
    "model/*.py",
    "output/*.py",
    "puzzles/*.py",
    "world/*.py",
)
TABLES = ("outcomes", "networks", "nodes", "parts", "moves", "steps", "transitions")
LOST = -1


@cache
def packed_graph(name: str) -> bytes:
    """Return a level's graph as gzipped JSON, from the cache if none of its sources has changed."""

    def write(folder: Path) -> None:
        text = json.dumps(graph_of(name), separators=(",", ":"))
        (folder / "graph").write_bytes(gzip.compress(text.encode(), 6, mtime=0))

    library = ROOT / "ds101"
    files = sorted(path for pattern in (*SOURCES, f"puzzles/levels/{name}.py") for path in library.glob(pattern))
    sources = b"".join(path.read_bytes() for path in (Path(__file__), *files))
    return (cached(f"puzzle-{name}", sources, write) / "graph").read_bytes()


def graph_of(name: str) -> Data:
    """Visit every position of a level, and return its graph."""
    loaded = load(name)
    # Only the goals for a fix ask which messages were ever sent, and recording that would multiply the positions.
    stepper = Stepper(replace(loaded.level.rules(), features=StateFeatures(), goals={}))
    scene = Scene(stepper, [loaded.file], hints_for(name))
    tables = _Tables(scene)
    reached = [(stepper.first, "")]
    indexes = {reached[0]: 0}
    positions = []
    edges = []
    for position, outcome in reached:  # The list grows during the loop.
        row = []
        for move in [] if outcome else stepper.moves(position, skip_ignored=True):
            target = (move.after, outcome_of(stepper, move.after, move))
            if target not in indexes:
                indexes[target] = len(reached)
                reached.append(target)
            row += [tables.transition(move), indexes[target]]
        edges.append(row)
        positions.append(tables.position(position, outcome))

    distances = _distances(edges, [index for index, (_, outcome) in enumerate(reached) if outcome])
    return {
        "setting": scene.setting(),
        "messages": [scene.message(number) for number in range(len(stepper.space.messages.envelopes))],
        "positions": [[distance, *position] for distance, position in zip(distances, positions, strict=True)],
        "edges": edges,
        **tables.rows,
    }


def _distances(edges: list[list[int]], wins: list[int]) -> list[int]:
    """Return the fewest moves from each position to a win, by searching backward from the wins."""
    sources: list[list[int]] = [[] for _ in edges]
    for source, row in enumerate(edges):
        for target in row[1::2]:
            sources[target].append(source)
    distances = [LOST] * len(edges)
    for win in wins:
        distances[win] = 0
    queue = deque(wins)
    while queue:
        target = queue.popleft()
        for source in sources[target]:
            if distances[source] == LOST:
                distances[source] = distances[target] + 1
                queue.append(source)
    return distances


class _Tables:
    """The parts of a graph, each of which is described and stored only once."""

    def __init__(self, scene: Scene) -> None:
        self.rows: dict[str, list[Any]] = {table: [] for table in TABLES}
        self._scene = scene
        self._space = scene.stepper.space
        self._by_key: dict[tuple[str, Hashable], int] = {}
        self._by_content: dict[tuple[str, str], int] = {}

    def position(self, position: Position, outcome: str) -> list[int]:
        fields = self._space.unpack(position.state)
        row = [
            self._index("outcomes", outcome, lambda: outcome),
            self._index("networks", fields[-1], partial(self._scene.network, position.state)),
        ]
        for node, inbox in enumerate(self._space.inbox_ids(fields)):
            row.append(self._index("parts", (node, fields[node], inbox), partial(self._part, position, node)))
        return row

    def transition(self, move: Move) -> int:
        unpack = self._space.unpack
        # The name of a move depends on the other messages in its receiver's inbox.
        inbox = self._space.inbox_ids(unpack(move.run[0][0]))[move.step.position]
        steps = [(unpack(state)[step.position], step) for state, step, _ in move.run]

        def describe() -> list[int]:
            row = [self._index("moves", (inbox, move.step), partial(self._scene.move, move))]
            for key, taken in zip(steps, move.run, strict=True):
                row.append(self._index("steps", key, partial(self._scene.step, taken)))
            return row

        return self._index("transitions", (inbox, *steps), describe)

    def _part(self, position: Position, node: int) -> list[Any]:
        local = self._space.unpack(position.state)[node]
        values = self._index("nodes", (node, local), partial(self._scene.node, position.state, node))
        return [values, self._scene.inbox(position, node)]

    def _index(self, table: str, key: Hashable, describe: Callable[[], Any]) -> int:
        """Return the index of a row. `key` determines the row, although different keys may give equal rows."""
        index = self._by_key.get((table, key))
        if index is None:
            row = describe()
            rows = self.rows[table]
            index = self._by_key[table, key] = self._by_content.setdefault((table, json.dumps(row)), len(rows))
            if index == len(rows):
                rows.append(row)
        return index
