"""The requests of the story's clients and of the user. Each client has a thread, because a call blocks."""

import itertools
import json
import math
import threading
import time
from collections import deque
from concurrent.futures import Future
from random import Random

from ds101.cluster.controller import ClusterController
from ds101.errors import ClosedError, Ds101Error, Mistake, Timeout, Unreachable
from ds101.history import Operation
from ds101.labs.services.service import ANY, Answer, Query, Service, Status
from ds101.model.messages import Message, encode
from ds101.panel.backlog import Backlog
from ds101.panel.late_replies import Prospect, await_reply
from ds101.text import plain, truncate
from ds101.units import Seconds
from ds101.world.client import Client, PendingCall

MAX_LENGTH = 200  # The number of characters in a key or a value.
MAX_MARKS = 600
MAX_OPEN_CALLS = 1_000  # While a node is down, any message may still get a reply. The oldest calls then end.
MAX_NEWS = 100
RETRY_DELAY = 0.2  # In seconds.
ANY_TIMEOUT = 10.0  # In seconds. This is enough for an election with a split vote.
MIN_OUTAGE = 2.0  # In seconds. A client can take almost this long to find the leader of a healthy service.
LAST_MOMENT = 0.01  # In seconds. A reply that is already on its way gets this long to arrive.
CODE_ERROR = "no reply, because of an error in the code"


class _StillOpen(Exception):
    """A message has had no reply yet, but may get one later."""

    def __init__(self) -> None:
        super().__init__("no reply so far. If one comes, the panel will show it.")
        self.late_text: Future[str] = Future()


class Traffic:
    """The clients of one deployment, and the record of what has happened to them.

    Attributes:
        addresses: The names to which the user can send a request.
        lock: Guards the service and the record.
        marks: The time, the node and the status of each recent attempt, and whether it was the user's.
        news: The time and the text of each recent event that the user should read about.
        error: The latest error in the nodes' code.
        notice: A sentence about the first reply that had the wrong type.
        reply: The result of the latest request from the page's form.
        server: The node that served a request most recently, or "" if none has.
    """

    def __init__(
        self, service: Service, cluster: ClusterController, stopped: threading.Event, backlog: Backlog
    ) -> None:
        self._service = service
        self._cluster = cluster
        self._stopped = stopped
        self._backlog = backlog
        self.targets = service.targets or cluster.nodes
        self._entrances = service.entrances or self.targets
        self.addresses = (*self.targets, ANY) if service.fails_over else self.targets
        self.lock = threading.RLock()
        self.marks: deque[tuple[Seconds, str, Status, bool]] = deque(maxlen=MAX_MARKS)
        self.news: deque[tuple[Seconds, str]] = deque(maxlen=MAX_NEWS)
        self.error = ""
        self.notice = ""
        self._announced: set[str] = set()  # The sentences about wrong types, each of which is announced once.
        self.reply = ""
        self.server = ""
        self._served_at = 0.0
        self._open_calls: dict[PendingCall, None] = {}  # An ordered set.
        # A client may send its next request only after a reply, so the user may need several identities.
        self._new_identities = ((f"you{count}", 1) for count in itertools.count(1))
        self._idle_identities: list[tuple[str, int]] = []

    def announce(self, text: str) -> None:
        """Add a line to the news."""
        with self.lock:
            now = self._cluster.now()
            self.news.append((now, plain(text)))
            self._backlog.add(f"{now:7.2f} s  {plain(text)}")

    def report(self, error: Exception) -> None:
        """Show an error. The one that it replaces may be its cause, so that one's summary moves to the news."""
        with self.lock:
            if self._stopped.is_set() or str(error) == self.error:
                return
            if self.error:
                summary = truncate(" ".join(self.error.split()), 2 * MAX_LENGTH)
                self.news.append((self._cluster.now(), plain(f"An earlier error: {summary}")))
            self.error = str(error)

    def report_ignored(self, sender: str, kind: str, receiver: str) -> None:
        """Say that a client or a node of the lab has ignored a message, as it does in the checks."""
        if receiver in self._cluster.nodes:  # A correct broadcast may also reach the lab's nodes.
            self._announce_once(f"{receiver} ignores the message {kind} from {sender}, because it has no such handler.")
        else:
            self._report_wrong_type(f"{sender} sent {kind} to a client, which accepts only the lab's reply types.")

    def _report_wrong_type(self, text: str) -> None:
        self.notice = self.notice or text
        self._announce_once(text)

    def _announce_once(self, text: str) -> None:
        if text not in self._announced:
            self._announced.add(text)
            self.announce(text)

    @property
    def outage(self) -> Seconds:
        """The time since a request was last served, or 0 if that is short enough to be normal."""
        silence = self._cluster.now() - self._served_at
        return silence if silence > MIN_OUTAGE else 0.0

    def run_client(self, name: str) -> None:
        """Send a story client's requests until the deployment stops."""
        service = self._service
        random = Random(name)
        node = self._entrances[service.clients.index(name) % len(self._entrances)]
        for number in itertools.count(1):
            if self._stopped.wait(service.pause * random.uniform(0.5, 1.5)):
                return
            with self.lock:
                query = Query(name, number, *service.story(name, number))
                operation = self._begin(node, query)
            if service.fails_over:
                answer = self._attempt_in_turn(node, query, operation, math.inf)
                node = operation.node
            else:
                answer = self._attempt(node, query, operation)
            self._end(query, operation, answer)

    def ask(self, node: str, key: str, value: str | None) -> Answer:
        """Send the user's own request to one node without retrying it, or to each node in turn if `node` is `ANY`.

        Raises:
            Mistake: If the service cannot accept such a request.
        """
        if self._service.is_own:
            return self._send_message(node, key, value)
        self._validate(node, key, value)
        retries = node not in self.targets
        with self.lock:
            if retries:
                node = self.server or self._entrances[0]
            client, number = self._idle_identities.pop() if self._idle_identities else next(self._new_identities)
            query = Query(client, number, key, value)
            if (receiver := self._service.call(node, query).node) not in self._service.on_both_sides:
                node = receiver  # For example, lab02's reads go straight to the server.
            operation = self._begin(node, query)
        self.announce(f"You asked {'any node' if retries else node} {self._wording(query)}.")
        if retries:
            answer = self._attempt_in_turn(node, query, operation, ANY_TIMEOUT)
            node = operation.node if answer.status == "served" else ANY
        else:
            answer = self._attempt(node, query, operation)
        self._end(query, operation, answer)
        # Nodes remember each identity. One is abandoned only if it would have to retry its request until it is served.
        if answer.status == "served" or not self._service.fails_over:
            self._idle_identities.append((client, number + 1))
        elif operation.outcome == "fail":
            self._idle_identities.append((client, number))
        self.announce(f"Your request {self._wording(query)} → {node}: {answer.text}")
        has_other_server = not retries and self.server not in ("", node) and not self.outage
        text = f"{node}: {answer.text}"
        if answer.status != "served" and self._service.fails_over and has_other_server:
            text += f" (try {self.server})"
        answer = answer._replace(text=text)
        return self._answer_of_store(answer, query, operation) if retries else answer

    def _send_message(self, node: str, name: str, fields: str | None) -> Answer:
        """Send a message to the user's own system. HTTP clients receive the reply as JSON."""
        client = "you"
        while client in self._cluster.nodes:  # A partition would otherwise treat the user as that node.
            client += "_"
        query = Query(client, 1, name, fields)
        with self.lock:
            operation = self._begin(node, query)
        request = truncate(repr(operation.request), MAX_LENGTH)
        self.announce(f"You sent {request} to {node}.")
        answer = self._attempt(node, query, operation)
        if answer.status == "served":
            answer = answer._replace(body=f"{json.dumps(encode(operation.reply))}\n", media_type="application/json")
        text = f"{node}: {truncate(answer.text, MAX_LENGTH)}"
        self.announce(f"Your {request} → {text}")
        return answer._replace(text=text)

    def _answer_of_store(self, answer: Answer, query: Query, operation: Operation) -> Answer:
        """Convert the result of a request to `ANY` into what a program expects of a key-value store."""
        if answer.status != "served":
            if self._stopped.is_set():
                return Answer("down", "The processes have stopped. The panel says why.")
            return answer._replace(status="timeout")
        # The labs disagree on whether the reply to a write has the old value or the new one.
        value = operation.reply.value if query.value is None else query.value
        return Answer("missing", "This key has no value.") if value is None else answer._replace(body=value)

    def _wording(self, query: Query) -> str:
        form = self._service.form
        if query.value is None or form is None:
            return f"for {query.key}"
        if not form.value_label:
            return f"to {query.value} {query.key}"
        subject = f"{query.key} = {query.value}" if form.key_label else query.value
        return f"to {form.writes[0].lower()} {subject}"

    def _validate(self, node: str, key: str, value: str | None) -> None:
        form = self._service.form
        if form is None:
            raise Mistake("These nodes serve no clients. They only send messages to each other.")
        if node not in self.addresses:
            raise Mistake(f"Send your request to one of these nodes: {', '.join(self.targets)}.")
        if max(len(key), len(value or "")) > MAX_LENGTH:
            raise Mistake(f"A key or a value may have at most {MAX_LENGTH} characters.")
        if not form.key_label and key != form.key:
            raise Mistake(f"This service has only the key {form.key}.")
        if value is not None and not form.writes:
            raise Mistake("This service only answers reads. Leave out the value.")
        choices = [label.lower() for label in form.writes]
        if not form.value_label and value not in (None, *choices):
            raise Mistake(f"The value must be {' or '.join(choices)}.")

    def _begin(self, node: str, query: Query) -> Operation:
        operation = Operation(query.client, node, self._service.call(node, query).request, self._cluster.now())
        self._service.began(query, operation)
        return operation

    def _attempt_in_turn(self, node: str, query: Query, operation: Operation, timeout: Seconds) -> Answer:
        """Retry a request at one entrance after another. The result is "down" only if no attempt reached a node."""
        deadline = time.monotonic() + timeout
        may_have_arrived = False
        while (answer := self._attempt(node, query, operation)).status != "served":
            may_have_arrived |= answer.status != "down"
            if self._stopped.wait(RETRY_DELAY) or time.monotonic() > deadline:
                when = "before the processes stopped" if self._stopped.is_set() else f"within {timeout:g} s"
                if not may_have_arrived:
                    return Answer("down", f"no node was reachable {when}, so the request had no effect")
                caveat = "" if query.value is None else ", but it may still take effect"
                return Answer("timeout", f"no node served the request {when}{caveat}")
            node = self._entrances[(self._entrances.index(node) + 1) % len(self._entrances)]
        return answer

    def _attempt(self, node: str, query: Query, operation: Operation) -> Answer:
        service = self._service
        with self.lock:
            receiver = service.call(node, query).node
        member = self._cluster.members.by_id[receiver]
        reply = None
        try:
            client = Client(self._cluster, query.client)
            if service.is_own:
                reply = self._reply_to(client.start(receiver, operation.request))
            else:
                reply = client.call(receiver, operation.request, service.timeout)
            answer = Answer("served" if service.is_served(reply, operation.request) else "refused", plain(repr(reply)))
            if answer.status == "refused" and not isinstance(reply, service.refusals):
                mismatch = f"{type(operation.request).__name__} with {type(reply).__name__}"
                self._report_wrong_type(f"{receiver} answered {mismatch}, which is the wrong type of reply.")
                answer = answer._replace(text=f"{answer.text}, which is the wrong type of reply")
        except _StillOpen as error:
            answer = Answer("timeout", str(error), late_text=error.late_text)
            if member.state == "running":
                answer = Answer("accepted", f"sent, with {error}", late_text=error.late_text)
        except Timeout:
            answer = Answer("timeout", f"no reply within {service.timeout:g} s")
            if service.is_own and member.state == "running":  # Many messages are never meant to get a reply.
                answer = Answer("accepted", f"sent, with {answer.text}")
        except Unreachable, ClosedError:
            answer = Answer("down", "connection refused")
        except Ds101Error as error:
            self.report(error)
            answer = Answer("timeout", CODE_ERROR)
            if service.is_own:
                answer = Answer("error", answer.text, f"{error}\n")
        with self.lock:
            operation.node = node
            operation.reply = reply
            self.marks.append((self._cluster.now(), node, answer.status, query.client not in service.clients))
        return answer

    def _reply_to(self, call: PendingCall) -> Message:
        """Wait for the reply to the user's message. If one may still come after that, leave the call open for it."""
        prospect = await_reply(self._cluster, call, self._service.timeout)
        if prospect is Prospect.NONE or call.done:
            reply: Message = call.result(LAST_MOMENT)
            return reply
        with self.lock:
            self._open_calls[call] = None
            if len(self._open_calls) > MAX_OPEN_CALLS:
                oldest = next(iter(self._open_calls))
                del self._open_calls[oldest]
                oldest.give_up()
        still_open = _StillOpen()
        # The callback runs on the cluster's loop thread, which must not wait for the lock.
        call.when_done(threading.Thread(target=self._show_late, args=(call, still_open.late_text)).start)
        raise still_open

    def _show_late(self, call: PendingCall, late_text: Future[str]) -> None:
        with self.lock:
            self._open_calls.pop(call, None)
        if isinstance(error := call.reply.exception(), Exception):
            self.report(error)
            late_text.set_result(f"{call.operation.node}: {CODE_ERROR}")
            return
        text = f"{call.operation.node}: {truncate(plain(repr(call.operation.reply)), MAX_LENGTH)}"
        self.announce(f"A late reply to {truncate(repr(call.operation.request), MAX_LENGTH)} sent to {text}")
        late_text.set_result(text)

    def _end(self, query: Query, operation: Operation, answer: Answer) -> None:
        with self.lock:
            operation.ended = self._cluster.now()
            # A refused request may still take effect.
            operation.outcome = "fail" if answer.status == "down" else "info"
            if answer.status == "served":
                operation.outcome = "ok"
                if self.server and self.outage:
                    self.announce(f"{operation.node} is serving, after {self.outage:.1f} s without service.")
                self.server = operation.node
                self._served_at = operation.ended
            self._service.ended(query, operation)
