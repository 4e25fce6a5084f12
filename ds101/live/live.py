"""The interactive view of a running simulation or cluster, which `world.live()` returns.

Each user action calls a `World` method, such as `crash`. The calls are recorded as a script, which reproduces the run
exactly in the case of a simulation.

>>> from ds101 import Message, Node, Simulation, Timer, on
>>> class Beat(Message): pass
>>> class Due(Timer): pass
>>> class Heart(Node):
...     def start(self):
...         self.due(Due())
...     @on(Due)
...     def due(self, timer):
...         self.broadcast(Beat())
...         self.set_timer(timer, after=0.01)
...     @on(Beat)
...     def receive(self, beat, node): pass
>>> live = Simulation(Heart, n=2, seed=1).live()
>>> reply = live.handle_request({"first": 0, "ahead": 0.02})  # The page sends this when it runs out of events to play.
>>> reply = live.handle_request({"first": 0, "call": ["crash", "n2"]})
>>> print(live.script)
world = Simulation(Heart, n=2, seed=1)
world.wait(0.020806346673452936)
world.crash('n2')
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ds101.errors import Ds101Error, Mistake
from ds101.live.link import Link, connect
from ds101.live.player import Player
from ds101.live.script import Script, first_line
from ds101.live.source import Source
from ds101.live.trace_columns import TapeWriter

MAX_ROWS = 5_000  # A cluster never stops producing events, so its view starts over after this many.


class Live:
    """An interactive view, shown when it is the last expression of a cell or is passed to `display`."""

    def __init__(self, source: Source, fields: Sequence[str] | None, slow: float | None) -> None:
        self._source, self._fields, self._slow = source, fields, slow
        self.script = Script(first_line(source.factory), source.start_time)
        self._tape = TapeWriter(source.world.nodes, fields)
        self._link: Link | None = None

    def handle_request(self, request: Mapping[str, Any]) -> dict[str, Any]:
        """Execute a request from the page.

        Args:
            request: `first` is the number of rows that the page already has. The request may also contain either
                `call`, a method name followed by its arguments, or `ahead`, the number of seconds to advance beyond
                the next event.

        Returns:
            The result of `updates_since`, along with `problem`, an error message or an empty string, and `acted`,
            which is true if the request was a call.
        """
        problem = ""
        try:
            if "call" in request:
                self.do(*request["call"])
            elif "ahead" in request:
                self._source.advance(float(request["ahead"]))
        except Ds101Error as error:
            problem = str(error)
        return {**self.updates_since(int(request["first"])), "problem": problem, "acted": "call" in request}

    def do(self, verb: str, *arguments: Any) -> None:
        """Call a method of the world and record the call in the script.

        Args:
            verb: The name of the method, such as `"crash"`.
            *arguments: The arguments to pass to it.

        Raises:
            Mistake: If the view may not call this method. Errors from the method itself also propagate.
        """
        if verb not in self._source.methods:
            raise Mistake(f"The live view can't call {verb!r}. Use one of: {', '.join(self._source.methods)}.")
        now = self._source.now()
        getattr(self._source.world, verb)(*arguments)
        self.script.record(now, verb, *arguments)

    def updates_since(self, first: int) -> dict[str, Any]:
        """Collect the data that the page does not have yet.

        Args:
            first: The number of rows that the page already has.

        Returns:
            The new rows, the messages in flight, the time of the next event, and the script so far.
        """
        events, pending = self._source.poll()
        if len(self._tape.events) > MAX_ROWS and pending.get("real"):
            self._tape, first = self._tape.restarted(), 0
        self._tape.add(events)
        first = min(first, len(self._tape.events))
        status = {**pending, "air": self._tape.in_flight(pending["air"]), "first": first, "script": str(self.script)}
        return {**self._tape.rows(first=first), **status}

    def answer(self, asked: Mapping[str, Any]) -> dict[str, Any]:
        """Call `handle_request`, which had this name in earlier releases."""
        return self.handle_request(asked)

    def news(self, first: int) -> dict[str, Any]:
        """Call `updates_since`, which had this name in earlier releases."""
        return self.updates_since(first)

    def __repr__(self) -> str:
        return repr(Player(self._source.world.trace))

    def _connect(self) -> str:
        """Return the ID of the link to the page. Without anywidget the ID is empty, and the view can only replay."""
        if self._link is None:
            try:
                self._link = connect(self.handle_request, str(self.script))
            except ImportError:
                return ""
        return self._link.ident

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        html = Player(self._source.preview(), self._fields, self._slow).html(live=self._connect())
        return {"text/html": html, "text/plain": repr(self)}
