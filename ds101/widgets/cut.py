"""A widget for partitioning a network by hand, in several worlds at once.

>>> from ds101 import Message, Node, Simulation, on
>>> class Read(Message): pass
>>> class Value(Message): pass
>>> class Store(Node):
...     @on(Read)
...     def read(self, _, client):
...         self.send(client, Value())
>>> world = Simulation(Store, n=3, seed=1)
>>> def read_at_n3(world):
...     return world.client("bob").call("n3", Read())
>>> board = cut({"a store": world}, {"bob reads at n3": read_at_n3}, clients={"bob": "n1"})
>>> board.move("n3").ask("bob reads at n3")  # In a notebook, dragging and clicking make these calls.
Network: n1 n2 | n3
partition   request          a store
n1 n2 | n3  bob reads at n3  no reply

A notebook draws the worlds side by side as networks. The user drags one partition through all of them, or clicks a node
to move it across, and clients move with their nodes. Each request is replayed from the trace as moving messages, and a
table records the reply from every world.
"""

from collections.abc import Callable, Mapping
from html import escape
from typing import Any
from weakref import WeakKeyDictionary

from ds101.errors import Mistake
from ds101.web_bundles import read_bundle
from ds101.widgets.live import NO_KERNEL_NOTICE, as_widget, listen, mime_bundle, send_on_click
from ds101.widgets.networks import last_round, networks, replies
from ds101.widgets.replicas import Replicas, Reply
from ds101.world import ActiveFault, World
from ds101.world.name_validation import check_known

Requests = Mapping[str, Callable[[World], object]]
Row = tuple[str, str, tuple[str, ...]]  # The partition, the request, and the reply from each world.
CELL = "text-align:left;padding:3px 8px 3px 0"
HEADINGS = ("partition", "request")
INSTRUCTIONS = "Move the dashed line by dragging, tapping or with the arrow keys."
MAX_ROWS = 8  # Only the most recent rows of the table are shown.
_cuts: WeakKeyDictionary[World, Cut] = WeakKeyDictionary()  # Rerunning a cell must not lose track of the partition.


def cut(
    worlds: Mapping[str, World], asks: Requests, clients: Mapping[str, str] | None = None, show: str | None = None
) -> Cut:
    """Create a widget that partitions several worlds in the same way and compares their replies.

    If an earlier widget controlled these worlds, the new one keeps its partition and its table.

    Args:
        worlds: The worlds to compare, by display name. They must all have the same nodes.
        asks: The requests that the user can make, by button label. Each is a function that takes a world.
            It is called once per world, so any counter that it uses must be separate for each world.
        clients: For each client, the node whose side of the partition it is on.
        show: The attribute that holds each node's replica. The widget displays it, and marks a replica or a reply as
            stale if a node has since taken on another value. Each world runs for another 50 ms after a request.

    Returns:
        The widget, which displays itself when it is the last expression of a cell.

    Raises:
        Mistake: If there are no worlds, if their nodes differ, if a client's node does not exist, or if no node has the
            attribute `show`.
    """
    widget = Cut(worlds, asks, clients or {}, show)
    earlier = {_cuts.get(world) for world in worlds.values()}
    if len(earlier) == 1 and (previous := earlier.pop()) is not None:
        widget.take_over(previous)
    _cuts.update(dict.fromkeys(worlds.values(), widget))
    return widget


class Cut:
    """A partition that applies to several worlds, and a table of their replies. Create one with `cut`."""

    def __init__(
        self, worlds: Mapping[str, World], asks: Requests, clients: Mapping[str, str], show: str | None = None
    ) -> None:
        nodes = {world.nodes for world in worlds.values()} if isinstance(worlds, Mapping) else set()
        if len(nodes) != 1:
            raise Mistake(
                "cut() needs at least one world, and all worlds must have the same nodes: "
                "cut({'a': world, 'b': other_world}, ...)."
            )
        (self.nodes,) = nodes
        if not isinstance(clients, Mapping):
            raise Mistake(f"clients={clients!r} is not valid. Give each client's node, as in {{'ada': 'n1'}}.")
        for node in clients.values():
            check_known(node, self.nodes)
        self.worlds, self.asks, self.clients = dict(worlds), dict(asks), dict(clients)
        self.right: frozenset[str] = frozenset()  # The nodes that have been moved to the other side.
        self.rows: list[Row] = []
        self._stores = {name: Replicas(world, show) for name, world in worlds.items()}
        self._replies: list[dict[str, Reply]] = []  # The replies in each row, by world.
        self._partitions: list[ActiveFault] = []
        self._links: list[Any] = []

    def take_over(self, earlier: Cut) -> None:
        """Adopt the partition and the table of another widget.

        Args:
            earlier: A widget that controlled the same worlds.
        """
        self.right, self.rows, self._partitions = earlier.right, earlier.rows, earlier._partitions
        self._replies = earlier._replies
        known = {(store.world, store.attribute): store for store in earlier._stores.values()}
        self._stores = {name: known.get((store.world, store.attribute), store) for name, store in self._stores.items()}

    def move(self, *nodes: str) -> Cut:
        """Move nodes to the other side of the partition in every world.

        Args:
            *nodes: The names of the nodes to move.

        Returns:
            This widget, so that calls can be chained.

        Raises:
            Mistake: If there is no node with one of the names.
        """
        for node in nodes:
            if node not in self.nodes:
                raise Mistake(f"There is no node {node!r} to move. The nodes are {', '.join(self.nodes)}.")
        self.right ^= frozenset(nodes)
        for store in self._stores.values():
            store.hops = []  # They traveled through a different network.
        for partition in self._partitions:
            partition.end()
        sides = [self._with_clients(side) for side in self.sides]
        self._partitions = [world.partition(*sides) for world in self.worlds.values()] if len(sides) == 2 else []
        self._refresh()
        return self

    def ask(self, what: str) -> Cut:
        """Make a request in every world, and add the replies to the table.

        Args:
            what: The label of the request.

        Returns:
            This widget, so that calls can be chained.

        Raises:
            Mistake: If no request has this label.
        """
        if what not in list(self.asks):  # Unlike a dict, a list can be searched for any value.
            raise Mistake(f"There is no request {what!r}. Choose from: {'; '.join(self.asks)}.")
        results = {name: store.request(self.asks[what]) for name, store in self._stores.items()}
        self._replies.append(results)
        self.rows.append((str(self), what, tuple(reply.text for reply in results.values())))
        self._refresh()
        return self

    @property
    def sides(self) -> tuple[tuple[str, ...], ...]:
        """The two sides of the partition, or a single side if there is no partition."""
        parts = ([node for node in self.nodes if (node in self.right) is moved] for moved in (False, True))
        return tuple(tuple(part) for part in parts if part)

    def _with_clients(self, side: tuple[str, ...]) -> list[str]:
        return [*side, *(client for client, node in self.clients.items() if node in side)]

    def __str__(self) -> str:
        return " | ".join(" ".join(side) for side in self.sides)

    def __repr__(self) -> str:
        rows = [
            (*HEADINGS, *self.worlds),
            *((sides, request, *cells) for sides, request, cells in self.rows[-MAX_ROWS:]),
        ]
        widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
        lines = ["  ".join(f"{cell:{size}}" for cell, size in zip(row, widths, strict=True)).rstrip() for row in rows]
        return "\n".join([f"Network: {self}", *lines])

    def _repr_html_(self) -> str:
        """Return the static form, which describes the partition and the replicas above the table."""
        lines = [self._status()]
        for name, store in self._stores.items():
            store.observe()
            if store.values:
                lines.append(f"{name}: {', '.join(f'{node} has {value}' for node, value in store.values.items())}")
        return f"<p>{'<br>'.join(map(escape, lines))}</p>{self._table(colored=False)}"

    def _status(self) -> str:
        return "Network: no partition" if len(self.sides) == 1 else f"Network: partitioned into {self}"

    def _table(self, *, colored: bool) -> str:
        """Return the latest requests and replies. Only the interactive form has the stylesheet for their colors."""

        def reply_cells(results: Mapping[str, Reply]) -> str:
            return "".join(_cell(reply.text, reply.outcome if colored else "") for reply in results.values())

        head = "".join(f'<th scope="col" style="{CELL}">{escape(name)}</th>' for name in (*HEADINGS, *self.worlds))
        rows = "".join(
            f"<tr>{_cell(sides)}{_cell(request)}{reply_cells(results)}</tr>"
            for (sides, request, _), results in zip(self.rows[-MAX_ROWS:], self._replies[-MAX_ROWS:], strict=False)
        )
        return f"<table><thead><tr>{head}</tr></thead><tbody>{rows}</tbody></table>" if rows else ""

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        form = self._form()
        link = listen(self._on_click, form)
        if link is not None:
            self._links.append(link)
        return mime_bundle(repr(self), self._repr_html_(), form, link)

    def _form(self) -> str:
        """Return the interactive form: the networks, their latest replies, a button for each request, and the table."""
        for store in self._stores.values():
            store.observe()
        sides = sorted(self.sides, key=lambda side: self.nodes[0] not in side)  # The first node stays at the top.
        request, results = "no request yet", dict.fromkeys(self.worlds, Reply("…", "unchecked"))
        news = self._status()
        if self.rows:
            request, results = self.rows[-1][1], self._replies[-1]
            news += f". Latest request: {request}."
            news += "".join(f" {name}: {reply.text}." for name, reply in results.items())
        buttons = "".join(
            f'<button type="button" {send_on_click("ask", label)}>{escape(label)}</button>' for label in self.asks
        )
        stores = self._stores.values()
        return (
            f'<div class="ds101-cut" data-announce="{escape(news)}" style="--round:{max(map(last_round, stores))}">'
            f"<style>{read_bundle('cut.css')}</style>{networks(self._stores, sides, self.clients)}"
            f"{replies(request, results.values(), stores)}"
            f'<div class="requests" role="group" aria-label="Requests">{buttons}</div>'
            f'<p class="instructions">{INSTRUCTIONS}</p>{NO_KERNEL_NOTICE}{self._table(colored=True)}</div>'
        )

    def _on_click(self, action: str, *arguments: str) -> None:
        if action == "ask":
            self.ask(*arguments)
        elif action == "separate":  # Exactly these nodes end up on the other side, wherever they are now.
            self.move(*self.right.symmetric_difference(arguments))
        else:
            self.move(*arguments)

    def _refresh(self) -> None:
        """Update every output that displays this widget."""
        for link in self._links:
            link.send({"form": self._form()})

    def form(self) -> Any:
        """Return the networks, the buttons and the table as an ipywidgets widget, for use in a custom layout."""
        return as_widget(self._repr_mimebundle_())


def _cell(text: str, outcome: str = "") -> str:
    attribute = f' class="{outcome}"' if outcome else ""
    return f'<td{attribute} style="{CELL}">{escape(text)}</td>'
