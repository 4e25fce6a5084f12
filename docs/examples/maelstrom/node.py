"""A small helper for programs that speak Maelstrom's protocol. It needs only Python's standard library.

A program receives one JSON message per line on standard input, and sends messages in the same way on standard output.
Logs go to standard error. See echo.py for the smallest example.
"""

import itertools
import json
import sys
import threading
import time
import traceback
from collections.abc import Callable
from queue import Empty, SimpleQueue
from typing import Any

Body = dict[str, Any]
Message = dict[str, Any]  # It has the keys "src", "dest" and "body".
Handler = Callable[[Message], None]

TIMEOUT = 0
NOT_SUPPORTED = 10
TEMPORARILY_UNAVAILABLE = 11
CRASH = 13
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
TXN_CONFLICT = 30


class RpcError(Exception):
    """An error reply. `Node.rpc` raises it, and a handler can raise it to reply with that error."""

    def __init__(self, code: int, text: str = "") -> None:
        super().__init__(f"error {code}: {text}")
        self.code = code
        self.text = text


class Node:
    """A node that handles each request in a thread of its own, so handlers must lock the state that they share.

    Attributes:
        id: The name of this node, such as "n0". It is known once `init` has arrived.
        node_ids: The names of all nodes, including this one.
    """

    def __init__(self) -> None:
        self.id = ""
        self.node_ids: list[str] = []
        self._handlers: dict[str, Handler] = {}
        self._tasks: list[threading.Thread] = []
        self._waiting: dict[int, SimpleQueue[Body]] = {}
        # Starting from the clock keeps a restarted node from accepting a reply that was meant for its predecessor.
        self._msg_ids = itertools.count(time.time_ns() // 1000)
        self._lock = threading.Lock()

    @property
    def peers(self) -> list[str]:
        """The names of the other nodes."""
        return [name for name in self.node_ids if name != self.id]

    def on(self, message_type: str) -> Callable[[Handler], Handler]:
        """Return a decorator that registers the handler for a type of message.

        A handler for "init" is optional. It runs before any other handler, and it must neither reply nor call `rpc`.
        """

        def register(handler: Handler) -> Handler:
            self._handlers[message_type] = handler
            return handler

        return register

    def every(self, seconds: float) -> Callable[[Callable[[], None]], Callable[[], None]]:
        """Return a decorator that runs a function periodically, once the node is initialized."""

        def register(task: Callable[[], None]) -> Callable[[], None]:
            def repeat() -> None:
                while True:
                    time.sleep(seconds)
                    task()

            self._tasks.append(threading.Thread(target=repeat, daemon=True))
            return task

        return register

    def send(self, destination: str, body: Body) -> None:
        """Send a message without waiting for a reply."""
        line = json.dumps({"src": self.id, "dest": destination, "body": body})
        with self._lock:  # Without the lock, the lines of two threads could be mixed up.
            print(line, flush=True)

    def reply(self, request: Message, body: Body) -> None:
        """Reply to a request, unless it has no `msg_id` and so expects no reply."""
        if "msg_id" in request["body"]:
            self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def rpc(self, destination: str, body: Body, timeout: float = 1.0) -> Body:
        """Send a request, wait for the reply, and return the reply's body.

        Raises:
            RpcError: If the reply is an error. If no reply arrives within `timeout` seconds, the code is `TIMEOUT`.
        """
        replies: SimpleQueue[Body] = SimpleQueue()
        with self._lock:
            msg_id = next(self._msg_ids)
        self._waiting[msg_id] = replies
        self.send(destination, {**body, "msg_id": msg_id})
        try:
            reply = replies.get(timeout=timeout)
        except Empty:
            raise RpcError(TIMEOUT, f"{destination} did not reply") from None
        finally:
            del self._waiting[msg_id]
        if reply["type"] == "error":
            raise RpcError(reply["code"], reply.get("text", ""))
        return reply

    def run(self) -> None:
        """Handle messages until standard input is closed."""
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            if "in_reply_to" in body:
                if replies := self._waiting.get(body["in_reply_to"]):
                    replies.put(body)
            elif body["type"] == "init":
                self._initialize(message)
            else:
                threading.Thread(target=self._handle, args=(message,), daemon=True).start()

    def _initialize(self, request: Message) -> None:
        self.id = request["body"]["node_id"]
        self.node_ids = request["body"]["node_ids"]
        if "init" in self._handlers:
            self._handlers["init"](request)
        self.reply(request, {"type": "init_ok"})
        for task in self._tasks:
            task.start()

    def _handle(self, request: Message) -> None:
        message_type = request["body"]["type"]
        try:
            if message_type not in self._handlers:
                raise RpcError(NOT_SUPPORTED, f"there is no handler for {message_type}")
            self._handlers[message_type](request)
        except RpcError as error:
            self.reply(request, {"type": "error", "code": error.code, "text": error.text})
        except Exception as error:
            traceback.print_exc()
            self.reply(request, {"type": "error", "code": CRASH, "text": repr(error)})
