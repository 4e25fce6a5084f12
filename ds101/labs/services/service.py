"""What a lab declares so that students can operate its parts."""

from collections.abc import Mapping, Sequence
from concurrent.futures import Future
from dataclasses import dataclass
from typing import Any, ClassVar, Literal, NamedTuple

from ds101.draw.picture import Picture
from ds101.event import Event
from ds101.history import Call, Operation
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.units import Seconds

Status = Literal["served", "accepted", "missing", "refused", "timeout", "down", "error"]
MAX_CHIPS = 8
ANY = "any"  # In the place of a node's name, this addresses a whole service that fails over.


class Query(NamedTuple):
    """A request in the form that all services share. The value of a read is None."""

    client: str
    number: int
    key: str
    value: str | None


class Answer(NamedTuple):
    """The result of a request, with a description of its reply. HTTP clients receive `body` instead, if it is set."""

    status: Status
    text: str
    body: str | None = None
    media_type: str = "text/plain"
    late_text: Future[str] | None = None  # If a reply may still come, its description will replace `text`.


@dataclass(frozen=True)
class Form:
    """The fields and buttons with which the user sends a request.

    Attributes:
        key: The suggested key.
        value: The suggested value.
        key_label: The name of the key's field, or "" if `key` is the only key.
        value_label: The name of the value's field, or "" if each button sends its own label, in lowercase.
        writes: The labels of the buttons that write.
    """

    key: str
    value: str = ""
    key_label: str = "Key"
    value_label: str = "Value"
    writes: tuple[str, ...] = ("Write",)


class Example(NamedTuple):
    """A message that the form offers, with the JSON text of each field and the nodes that handle it."""

    type: str
    fields: dict[str, str]
    nodes: list[str]


class Role(NamedTuple):
    """What a running node does. The page highlights a node that `leads`."""

    text: str = "running"
    leads: bool = False


class Chip(NamedTuple):
    """A piece of a node's state. Without a color, equal strings get equal colors."""

    text: str
    color: int | None = None
    is_solid: bool = True


class Service:
    """The nodes and clients of a service, and what has been observed in one run. Its methods never run concurrently.

    A solution may have any design, so a service looks only at replies and at the lab's own messages.

    Attributes:
        title: The name of the service in the lab's story.
        needs: The names of the parts that run beside the one for which the service is declared.
        size: The number of nodes, unless `nodes` is overridden.
        settings: Class attributes to override, such as timeouts that are long enough to watch.
        reliable: The nodes that never fail in the lab's system model. They have no buttons.
        on_both_sides: The reliable nodes that no partition affects, because they stand for the clients.
        targets: The nodes that accept requests. By default, all do.
        entrances: The targets that the story's clients use. By default, they use all.
        clients: The names of the story's clients. Each begins at a different entrance.
        pause: The mean time between two requests of a client.
        timeout: How long a client waits for a reply.
        fails_over: Whether a client retries at the next entrance until it is served. The user can then ask `ANY`, so
            a reply that serves a read must have a `value`.
        form: The user's own requests, if there are any.
        is_own: Whether the nodes are the user's own system, whose requests are messages instead of reads and writes.
        examples: The messages that the form of such a system offers.
        watched: The attributes that the nodes report in `change` events. None means all public ones.
        caption: The heading of the column of chips.
        refusal: What the legend calls a reply that does not serve its request.
        refusals: The types that such a reply may have. The page reports any other as a bug.
        promise: The property that is checked, or "" if there is none or if the check cannot decide it.
        violation: The lines that describe the first violation of that property.
        diagram: The picture of the operations that caused that violation.
        notice: A sentence about the service's condition that the page should display.
    """

    title: str
    needs: tuple[str, ...] = ()
    size = 5
    settings: ClassVar[Mapping[str, object]] = {}
    reliable: tuple[str, ...] = ()
    on_both_sides: tuple[str, ...] = ()
    targets: tuple[str, ...] = ()
    entrances: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    pause: Seconds = 0.6
    timeout: Seconds = 1.0
    fails_over = False
    form: Form | None = None
    is_own = False
    examples: tuple[Example, ...] = ()
    watched: tuple[str, ...] | None = ()
    caption = "Latest answer"
    refusal = "refused"
    refusals: tuple[type[Message], ...] = ()
    promise = ""
    violation: Sequence[str] = ()
    diagram: Picture | None = None
    notice = ""

    def __init__(self) -> None:
        self.answers: dict[str, Sequence[str]] = {}  # The labels of each node's chips.

    def nodes(self, parts: Sequence[type[Node]]) -> dict[str, type[Node]]:
        """Return the class of each node. The parts are those in `needs`, followed by the service's own."""
        configured = with_settings(parts[-1], **self.settings)
        return {f"n{number}": configured for number in range(1, self.size + 1)}

    def story(self, client: str, number: int, /) -> tuple[str, str | None]:
        """Return the key and the value of a story client's request. Each client counts from 1."""
        raise NotImplementedError

    def call(self, node: str, query: Query, /) -> Call:
        """Return the call that submits a query to a node, or raise `Mistake` if the user's query is invalid."""
        raise NotImplementedError

    def is_served(self, reply: Any, request: Any, /) -> bool:
        """Return whether a reply completes a request, unlike a refusal."""
        raise NotImplementedError

    def began(self, query: Query, operation: Operation, /) -> None:
        """Record a request before its first attempt. The same operation will cover all of its attempts."""

    def ended(self, query: Query, operation: Operation, /) -> None:
        """Record the end of a request. Its outcome is "ok" only if it was served, but a refusal is its reply too."""

    def observe(self, event: Event, /) -> None:
        """Record an event. A killed node's last events may be missing, and so may the fields of a large message."""

    def shows_work(self, _: Event, /) -> bool:
        """Return whether an event should be marked as a served request, in addition to the replies to clients."""
        return False

    def check(self) -> None:
        """Look for a violation in what has been recorded. This is called several times a second."""

    def growth_advice(self, _: type[Node], /) -> str:
        """Return a sentence for the student whose class stores or sends too much, if there is one."""
        return ""

    def role(self, _: str, /) -> Role:
        """Return the role of a running node."""
        return Role()

    def chips(self, node: str) -> list[Chip]:
        """Return what to show of a node's state."""
        return [Chip(text) for text in self.answers.get(node, ())]
