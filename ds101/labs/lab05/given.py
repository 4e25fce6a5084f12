"""The log entries and the chat room that students use in lab05."""

from typing import ClassVar

from ds101.model.messages import Message
from ds101.model.node import Node, log_for_checks, on

SHOWS = "shows "  # The prefix of the trace's log line for a delivered post.


class Stamped(Message):
    """A log entry for one event.

    Attributes:
        event: The name of the event. For example, "n2.5" is the fifth event on n2.
        node: The node on which the event occurred.
        time: The event's Lamport timestamp.
        wall: The time on the node's wall clock, in seconds. Wall clocks are not synchronized.
        text: A description of the event.
    """

    event: str
    node: str
    time: int
    wall: float
    text: str


class Post(Message):
    """A chat post, with a vector that its author attaches to describe the post's causal dependencies."""

    author: str
    text: str
    vector: dict[str, int]


class Say(Message):
    """A client's request to post a text at a node."""

    text: str

    __ds101_shown_as__ = ("say", "text")


class Said(Message):
    """The reply to `Say`, with the node's screen as (author, text) pairs in delivery order."""

    screen: tuple[tuple[str, str], ...]

    __ds101_shown_as__ = ("reply", "screen")


class Look(Message):
    """A client's request for the contents of a node's screen."""

    __ds101_shown_as__ = ("screen query",)


class Shown(Message):
    """The reply to `Look`, with the node's screen as (author, text) pairs in delivery order."""

    screen: tuple[tuple[str, str], ...]

    __ds101_shown_as__ = ("reply", "screen")


class Room(Node):
    """The base class of a chat node, which has a screen.

    It calls `say` once for each post that a client writes at this node. A subclass implements
    `say`, and calls `deliver` to show a post on the screen.
    """

    __ds101_shown_as__: ClassVar[dict[str, str]] = {"_screen": "screen"}
    __ds101_reserved_logs__ = (SHOWS,)

    def say(self, text: str) -> None:
        """Handle a new post that a client wrote at this node."""
        raise NotImplementedError

    def deliver(self, author: str, text: str) -> None:
        """Append a post to this node's screen."""
        self._screen = (*self._shown_so_far, (author, text))
        log_for_checks(self, f"{SHOWS}{author}: {text}")

    @on(Say)
    def _say_once(self, request: Say, client: str) -> None:
        served: tuple[str, ...] = self.__dict__.get("_served", ())
        if client not in served:  # A request may be duplicated, and each call has a unique address.
            self._served = (*served, client)
            self.say(request.text)
            self.send(client, Said(self._shown_so_far))

    @on(Look)
    def _look(self, _: Look, client: str) -> None:
        self.send(client, Shown(self._shown_so_far))

    @property
    def _shown_so_far(self) -> tuple[tuple[str, str], ...]:
        screen: tuple[tuple[str, str], ...] = self.__dict__.get("_screen", ())
        return screen
