"""The departure board, which students operate once they have all three parts."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ds101.event import Event
from ds101.history import Call, Operation
from ds101.labs.lab06.given import LOCK, STORE, Read, Save, Text, Write, Written
from ds101.labs.operating.service import Form, Query, Role, Service
from ds101.labs.stages.extra_messages import ROUTER, Router
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.world.effects import OutgoingMessage
from ds101.world.handler_run import NodeContext


class WriteDelay:
    """A router that keeps a holder's latest write, so that a pause falls between a check of the lease and its write."""

    def __init__(self) -> None:
        self._router = Router((), __name__, fixed_replies=True)
        self._held: list[OutgoingMessage] = []
        self._due = 0.0
        self._clients: set[str] = set()

    def __call__(self, context: NodeContext, message: Message, copies: list[OutgoingMessage]) -> None:
        if isinstance(message, Write) or context.now() > self._due:
            context.effects += self._held
            self._held = []
        if not isinstance(message, Write):
            self._router(context, message, copies)
        elif message.client not in self._clients:  # A store may acknowledge a stale duplicate, so none is sent.
            self._clients.add(message.client)
            self._held = copies
            self._due = context.now() + 1.0


class DepartureBoard(Service):
    """Two holders, each with two clients that keep saving the same text."""

    title = "The departure board"
    caption = "Latest token and text"
    needs = ("Store", "LockService")
    targets = ("n1", "n2")
    clients = ("ada", "bob", "cem", "dev")
    timeout = 2.0
    form = Form("board", "Delayed", key_label="", value_label="Text", writes=("Save",))

    def __init__(self) -> None:
        super().__init__()
        self._values = {"n1": "Platform 4", "n2": "Platform 9"}
        self._holder = ""
        self._newest: Event | None = None  # The latest accepted write.
        self._arrived: dict[str, tuple[Event, Event | None]] = {}  # Each unanswered write, and `_newest` at that time.

    def nodes(self, parts: Sequence[type[Node]]) -> dict[str, type[Node]]:
        store, lock, holder = (with_settings(part, LEASE=3.0, RENEWAL=0.5, **{ROUTER: WriteDelay()}) for part in parts)
        return dict.fromkeys(self.targets, holder) | {LOCK: lock, STORE: store}

    def story(self, client: str, _: int, /) -> tuple[str, str | None]:
        return "board", self._values[self.targets[self.clients.index(client) % 2]]

    def call(self, node: str, query: Query, /) -> Call:
        return Call(STORE, Read()) if query.value is None else Call(node, Save(query.value))

    def is_served(self, reply: Any, _: Any, /) -> bool:
        return isinstance(reply, Written | Text)

    def began(self, query: Query, operation: Operation, /) -> None:
        if query.value is not None and operation.node == self._holder:
            self._values[operation.node] = query.value  # Overwriting the user's text would look like a lost write.

    def observe(self, event: Event, /) -> None:
        match event.kind, event.type, event.body:
            case "deliver", "Granted", {"token": token}:
                self.answers[event.node] = [f"token {token}"]
            case "send", "Granted", {"token": token}:
                self._holder = event.dst
                self.answers[LOCK] = [f"token {token}", f"for {event.dst}"]
            case "deliver", _, {"client": str(client), "token": int(), "text": _} if event.node == STORE:
                self._arrived[client] = (event, self._newest)
            case "send", "Written", {"client": client} if event.node == STORE and client in self._arrived:
                self._accept(*self._arrived.pop(client))
            case "send", "Refused", {"client": client} if event.node == STORE and client in self._arrived:
                self.notice = _describe(self._arrived.pop(client)[0], "refused")

    def _accept(self, write: Event, earlier: Event | None) -> None:
        self.promise = "fenced"
        self._newest = write
        self.answers[STORE] = [f"token {write.body['token']}", write.body["text"]]
        if earlier and write.body["token"] < earlier.body["token"]:
            self.violation = self.violation or [f"Stale write: {_describe(write)}", _describe(earlier)]

    def role(self, node: str, /) -> Role:
        return Role({LOCK: "lock service", STORE: "store"}.get(node, "holder"), leads=node == self._holder)


def _describe(write: Event, verb: str = "accepted") -> str:
    content = "{text!r} with token {token}".format_map(write.body)
    return f"At {write.at:.1f} s, the store {verb} {content} from {write.src}."


SERVICES = {"Holder": DepartureBoard}
