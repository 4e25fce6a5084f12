"""The interactive view of a running simulation or cluster, which `world.live()` returns.

Each user action calls a `World` method, such as `crash`. The calls are recorded as a script, which reproduces the run
exactly in the case of a simulation. An action at an earlier step rewinds a simulation and starts a new *branch* there.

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

from collections.abc import Mapping, Sequence
from typing import Any

from ds101.errors import Ds101Error, Mistake
from ds101.event import Event
from ds101.live.link import connect
from ds101.live.player import Player
from ds101.live.script import Script
from ds101.live.source import Source
from ds101.live.trace_columns import TapeWriter

MAX_ROWS = 5_000  # A cluster never stops producing events, so its view starts over after this many.


class Live:
    """An interactive view, shown when it is the last expression of a cell or is passed to `display`."""

    def __init__(
        self, source: Source, fields: Sequence[str] | None, slow: float | None, autoplay: bool = False
    ) -> None:
        self._source, self._fields, self._slow, self._autoplay = source, fields, slow, autoplay
        self._tape = TapeWriter(source.world.nodes, fields)
        self._branch = source.branch  # The branch that the tape holds.

    @property
    def script(self) -> Script:
        """The Python script for the run so far."""
        return self._source.script()

    def handle_request(self, request: Mapping[str, Any]) -> dict[str, Any]:
        """Execute a request from the page.

        Args:
            request: `first` is the number of rows that the page already has, and `branch` is the branch that they
                belong to. The request may also contain one of `call`, a method name followed by its arguments,
                `ahead`, the number of seconds to advance beyond the next event, `until`, the time to advance to, and
                `reset`. With `call`, `row` is the earlier row after which to make the call. A message may be given as
                the row of its send event.

        Returns:
            The result of `updates_since`, along with `problem`, an error message or an empty string, and `acted`,
            which is true if the request was a call or a reset that took effect.
        """
        problem = ""
        with self._source.lock:
            branch = request.get("branch", self._branch)
            try:
                if request.get("reset"):
                    self._source.reset()
                elif "call" in request:
                    if branch != self._source.branch:
                        raise Mistake("The simulation was rewound before this action arrived. Try again.")
                    self._call(request["call"], request.get("row"))
                elif "ahead" in request:
                    self._source.advance(float(request["ahead"]))
                elif "until" in request:
                    self._source.advance_to(float(request["until"]))
            except Ds101Error as error:
                problem = str(error)
            updates = self.updates_since(int(request["first"]) if branch == self._source.branch else 0)
        return {**updates, "problem": problem, "acted": not problem and ("call" in request or "reset" in request)}

    def _call(self, call: Sequence[Any], row: int | None) -> None:
        method, *arguments = call
        if method == "intercept" and arguments and isinstance(arguments[0], int):
            arguments[0] = self._event_in(arguments[0]).id
        self._act(method, arguments, None if row is None else self._event_in(row))

    def _event_in(self, row: int) -> Event:
        if not 0 <= row < len(self._tape.events):
            raise Mistake(f"This run has no row {row}.")
        return self._tape.events[row]

    def do(self, verb: str, *arguments: Any) -> None:
        """Call a method of the world and record the call in the script.

        Args:
            verb: The name of the method, such as `"crash"`.
            *arguments: The arguments to pass to it.

        Raises:
            Mistake: If the view may not call this method. Errors from the method itself also propagate.
        """
        with self._source.lock:
            self._act(verb, arguments, None)

    def _act(self, method: str, arguments: Sequence[Any], after: Event | None) -> None:
        if method not in self._source.methods:
            raise Mistake(f"The live view can't call {method!r}. Use one of: {', '.join(self._source.methods)}.")
        self._source.act(method, arguments, after)

    def updates_since(self, first: int) -> dict[str, Any]:
        """Collect the data that the page does not have yet.

        Args:
            first: The number of rows that the page already has.

        Returns:
            The new rows, the messages in flight, the time of the next event, and the script so far.
        """
        events, pending = self._source.poll()
        if self._branch != self._source.branch:
            self._tape = TapeWriter(self._source.world.nodes, self._fields)
            self._branch, first = self._source.branch, 0
        # After a view has rested, a cluster may have more new events than one tape can hold.
        for start in range(0, len(events) or 1, MAX_ROWS):
            if len(self._tape.events) > MAX_ROWS and pending.get("real"):
                self._tape, first = self._tape.restarted(), 0
            self._tape.add(events[start : start + MAX_ROWS])
        first = min(first, len(self._tape.events))
        status = {**pending, "air": self._tape.in_flight(pending["air"]), "first": first, "script": str(self.script)}
        return {**self._tape.rows(first=first), **status, "branch": self._branch}

    def __repr__(self) -> str:
        return repr(Player(self._source.world.trace))

    def _connect(self) -> str:
        """Open a link for one output, and return its ID. Without a transport, it is empty and the view only replays."""
        try:
            return connect(self.handle_request, str(self.script)).ident
        except ImportError:
            return ""

    def _repr_mimebundle_(self, **_: Any) -> dict[str, str]:
        player = Player(self._source.preview(), self._fields, self._slow)
        html = player.html(live=self._connect(), autoplay=self._autoplay)
        return {"text/html": html, "text/plain": repr(self)}
