"""The messages and the base class that students use in lab09."""

from functools import cached_property
from typing import Any

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on

VIEW_SERVICE = "n1"


class Request(Message):
    """A client's operation, which is "get", "put" or "append". Each client numbers its requests 1, 2, 3 and so on."""

    client: str
    seq: int
    op: str
    key: str
    value: str = ""


class Reply(Message):
    """The result of a request, which is the value of its key just after the operation."""

    client: str
    seq: int
    value: str


class Forward(Message):
    """A request that the primary of a view passes to its backup, with its position in the order of execution."""

    view: int
    index: int
    request: Request


class Ack(Message):
    """The backup's acknowledgment of a `Forward`."""

    view: int
    index: int


class Transfer(Message):
    """The primary's state, built from numbers, strings, lists, tuples, sets and dicts."""

    view: int
    state: Any


class Installed(Message):
    """The backup's acknowledgment of a `Transfer`."""

    view: int


class View(Message):
    """A numbered assignment of roles. View 0 has no primary, and any view may lack a backup."""

    number: int
    primary: str | None
    backup: str | None


class Ping(Message):
    """A server's heartbeat, with the latest view that it knows and the latest in which it called `ready`."""

    incarnation: int
    known: int
    ready: int

    __ds101_shown_as__ = ("heartbeat", "ready")


class ViewUpdate(Message):
    """The current view, addressed to one incarnation of a server."""

    incarnation: int
    view: View

    __ds101_shown_as__ = ("announcement", "view")


class Tick(Timer):
    """The timer for the next heartbeat."""

    __ds101_shown_as__ = ("tick",)


class Server(Node):
    """The base class of a server. It exchanges messages with the view service and keeps `self.view` up to date."""

    PERIOD = 0.05  # Seconds between two heartbeats, and between two attempts of a client.

    def start(self) -> None:
        """Begin a new incarnation in view 0. A subclass must call this method from its own `start`."""
        self.storage["incarnation"] = self._incarnation = self.storage.get("incarnation", 0) + 1
        self.view, self._ready_in = View(0, None, None), 0
        self._send_ping()
        self.set_timer(Tick(), after=(self.PERIOD / 10, self.PERIOD))

    @cached_property
    def view(self) -> View:
        """The latest view that this server knows. `start` sets it."""
        # The instance's attribute hides this method, so it runs only if `start` was skipped.
        raise AttributeError("self.view is not set yet. Your start method must call super().start() first")

    def view_changed(self) -> None:
        """React to a new value of `self.view`. By default, this does nothing."""

    def tick(self) -> None:
        """Do periodic work, once every `PERIOD` seconds. By default, this does nothing."""

    def ready(self) -> None:
        """Tell the view service that this backup has the primary's state, so that it may be promoted."""
        if self._ready_in != self.view.number:
            self._ready_in = self.view.number
            self._send_ping()

    def _send_ping(self) -> None:
        self.send(VIEW_SERVICE, Ping(self._incarnation, self.view.number, self._ready_in))

    @on(Tick)
    def _on_tick(self, timer: Tick) -> None:
        self.set_timer(timer, after=self.PERIOD)
        self._send_ping()
        self.tick()

    @on(ViewUpdate)
    def _on_view_update(self, update: ViewUpdate, _: str) -> None:
        if update.incarnation == self._incarnation and update.view.number > self.view.number:
            self.view = update.view
            self.view_changed()
