"""Clients and their calls. Each call has its own address, just as each connection has its own ephemeral port."""

import threading
from collections.abc import Callable
from concurrent.futures import Future
from numbers import Integral
from time import monotonic
from typing import Any

from ds101.errors import Mistake, NodeError, Timeout, Unreachable
from ds101.history import Operation
from ds101.model.arguments import check_seconds
from ds101.model.messages import Message
from ds101.processes.interrupts import uninterrupted
from ds101.units import Seconds
from ds101.world.engine import Engine
from ds101.world.name_validation import check_handled, check_known


class DefaultTimeout(float):
    """A timeout that the user did not choose. A simulation applies it to virtual time only, so handlers may be slow."""


CALL_TIMEOUT = DefaultTimeout(2.0)  # In seconds.
# Several threads may make calls at the same time. The lock is reentrant because an interrupt can leave it held on
# Python 3.14, and the interrupted thread's next call would then block forever.
_history_lock = threading.RLock()


class Client:
    """A named client, created by `World.client`.

    The calls of a client named `ada` come from the addresses `ada.1`, `ada.2` and so on, and appear in `World.history`.
    """

    __ds101_world__ = True  # A handler that uses a client gets the same advice as one that uses its world.

    def __init__(self, engine: Engine, name: str, check: Callable[[], None] | None = None) -> None:
        self._engine = engine
        self.name = name
        self._check_before_running = check or engine.check

    def call(self, node: str, request: Message, timeout: Seconds = CALL_TIMEOUT, retries: int = 0) -> Any:
        """Send a request to a node and wait for the reply.

        Args:
            node: The name of the node.
            request: The message to send.
            timeout: How many seconds to wait for a reply to each attempt.
            retries: How many times to resend the request after a timeout.

        Returns:
            The reply message.

        Raises:
            Unreachable: If the request certainly did not reach the node.
            Timeout: If no reply arrived, in which case the request may or may not have taken effect.
            NodeError: If the handler raised an exception.
            Mistake: If the node does not exist or has no handler for the request.
        """
        self._check_before_running()
        self._validate(node, request)
        _check_waiting(timeout, retries)  # `result` checks this too, but by then the request has been sent.
        pending = PendingCall(self._engine, self.name, node, request)
        try:
            pending.invoke()
            return pending.result(timeout, retries)
        except KeyboardInterrupt:  # Whenever an interrupt arrives, the history must record an unknown outcome.
            pending.give_up()
            raise

    def start(self, node: str, request: Message) -> PendingCall:
        """Send a request to a node and return immediately.

        Args:
            node: The name of the node.
            request: The message to send.

        Returns:
            The pending call. Its `result` method waits for the reply.

        Raises:
            Mistake: If the node does not exist or has no handler for the request.
        """
        self._validate(node, request)
        pending = PendingCall(self._engine, self.name, node, request)
        pending.invoke()
        return pending

    def send(self, node: str, message: Message) -> None:
        """Send a message to a node without waiting for a reply.

        Args:
            node: The name of the node.
            message: The message to send.

        Raises:
            Mistake: If the node does not exist or has no handler for the message.
        """
        self._validate(node, message)
        address = self._engine.next_call(self.name)
        self._engine.request(address, node, message, None, None)

    def _validate(self, node: str, request: Message) -> None:
        self._engine.check()
        check_known(node, self._engine.nodes)
        node_class = self._engine.node_class(node)
        try:
            check_handled(node_class, request)
        except Mistake as error:
            from ds101.world.mistakes.causes import cause_of_rejection

            if error.subject and (cause := cause_of_rejection(node_class, type(request))):
                error.args = (cause,)
            raise
        self._engine.add_type(type(request))

    def __repr__(self) -> str:
        return f"<client {self.name}>"


class PendingCall:
    """A request whose reply may still arrive."""

    def __init__(self, engine: Engine, client: str, node: str, request: Message) -> None:
        self._engine = engine
        self.operation = Operation(client, node, request, engine.now())
        self._number = 0  # The operation's position in the history, counted from 1.
        self._address = ""  # The address of the latest attempt, to which the node replies.
        self._invoked = ""  # The ID of the "invoke" event.
        self.retried = False  # Whether there was an earlier attempt, which may have taken effect.
        self.reply: Future[Message] = Future()

    def invoke(self) -> None:
        """Send the request."""
        operation = self.operation
        try:
            with _history_lock:
                self._number = len(self._engine.operations) + 1
                self._engine.operations.append(operation)
            self._address = self._engine.next_call(operation.client)
            operation.began = self._engine.now()
            request = repr(operation.request)
            self._invoked = self._engine.note_operation("invoke", operation, self._number, None, request)
            self._send()
        except Mistake:
            self._end("fail", None, "it can't be sent")
            raise
        except KeyboardInterrupt:  # The request may already have been sent.
            self.give_up()
            raise

    def _send(self) -> None:
        operation = self.operation
        self._engine.request(self._address, operation.node, operation.request, self, self._invoked)

    def answered(self, reply: Message | None, error: Exception | None) -> None:
        """Complete the call. The history is updated before any waiting thread resumes.

        Args:
            reply: The reply, or None if the call failed.
            error: The reason that the call failed, or None if it succeeded.
        """
        if self.done:
            return
        if error is None:
            self._end("ok", reply, repr(reply))
            self.reply.set_result(reply)  # type: ignore[arg-type]
        else:
            if self.retried and isinstance(error, Unreachable):  # The earlier attempt timed out, so it may have run.
                error = Timeout(f"{error} An earlier attempt may have arrived and taken effect.")
            outcome = "info"  # The request may or may not have taken effect.
            if isinstance(error, Unreachable):
                outcome = "fail"  # It certainly had no effect.
            self._end(outcome, None, _trace_detail(error))
            self.reply.set_exception(error)

    def retry(self) -> None:
        """Resend the request from a new address, unless the call is done."""
        if not self.done:
            self.retried = True
            self._engine.hang_up(self._address)
            self._address = self._engine.next_call(self.operation.client)
            self._send()

    def _give_up(self) -> None:
        self._engine.hang_up(self._address)
        self._end("info", None, "no reply")

    def _end(self, outcome: Any, reply: Any, detail: str) -> None:
        """Record the call's outcome in the history and the trace. Only the first outcome counts."""
        operation = self.operation
        if operation.outcome != "open":
            return
        operation.outcome = outcome
        operation.reply = reply
        operation.ended = self._engine.now()
        if self._invoked:
            self._engine.note_operation(outcome, operation, self._number, self._invoked, detail)

    @property
    def address(self) -> str:
        """The address to which a node sends the reply."""
        return self._address

    @property
    def done(self) -> bool:
        """True if the call has received a reply or an error."""
        # `Future.done` takes a lock that an interrupt can leave held, and a cluster's loop thread would then block on
        # the reply. Deferring interrupts would be too slow here, because a simulation asks after every event.
        return self.reply._state != "PENDING"

    def result(self, timeout: Seconds = CALL_TIMEOUT, retries: int = 0) -> Any:
        """Wait for the reply.

        Args:
            timeout: How many seconds to wait for a reply to each attempt.
            retries: How many times to resend the request after a timeout.

        Returns:
            The reply message.

        Raises:
            Unreachable: If the request certainly did not reach the node.
            Timeout: If no reply arrived, in which case the request may or may not have taken effect.
            NodeError: If the handler raised an exception.
        """
        _check_waiting(timeout, retries)
        try:
            return self._wait(timeout, retries)
        except NodeError as error:
            from ds101.world.mistakes.causes import cause_of_crash

            cause = cause_of_crash(self._engine, error.crash) if error.crash else ""
            if cause not in str(error):  # A second call of `result` raises the same exception again.
                error.args = (f"{cause}\n{error}",)
            raise

    def _wait(self, timeout: Seconds, retries: int) -> Any:
        began = monotonic()
        try:
            for attempt in range(retries + 1):
                if attempt > 0:
                    self.retry()
                # This is where the caller waits, and therefore where a simulation runs its nodes.
                if self._engine.settled(self, timeout):
                    return self.reply.result()
        except KeyboardInterrupt:
            self.give_up()
            raise
        self.give_up()
        if self.done:  # The reply arrived at the last moment.
            return self.reply.result()
        self._engine.check()  # If a node crashed with an exception, that is a more useful error than a timeout.
        raise self._timeout(timeout, took_real_time=monotonic() - began >= timeout / 2)

    def _timeout(self, timeout: Seconds, *, took_real_time: bool) -> Timeout:
        engine = self._engine
        node = self.operation.node
        silence = f"{node} did not answer within {timeout:g} s."
        ended = engine.now()
        had_faults = has_faults(engine)

        def diagnose() -> str:
            from ds101.world.mistakes.causes import cause_of_blocking, cause_of_silence

            cause = ""
            if took_real_time and not had_faults:  # This comes first, because a sleeping node cannot send its trace.
                cause = cause_of_blocking(engine, node, type(self.operation.request).__name__, timeout)
            cause = cause or cause_of_silence(engine, self._invoked, ended, had_faults)
            return cause and f"{cause}\n{silence}"

        error = Timeout(
            f"{silence} It may be slow, paused, partitioned or crashed, or a message may have been lost. "
            "A client can't tell these cases apart, so the request may or may not have taken effect."
        )
        error.diagnose = diagnose
        return error

    def give_up(self) -> None:
        """Stop waiting for the reply, and record the outcome as unknown."""
        self._engine.do(self._give_up)

    def when_done(self, action: Callable[[], object]) -> None:
        """Register a callback for when the call receives a reply or an error.

        Args:
            action: A function without arguments, which runs on the runtime's own thread.
        """
        with uninterrupted:  # An interrupt could leave the future's lock held.
            self.reply.add_done_callback(lambda _: action())

    def follow(self, replayed: PendingCall, engine: Engine) -> None:
        """Take over the state of this call's counterpart in a replay, after a simulation was rewound.

        Args:
            replayed: The same call in the replay.
            engine: The engine that continues the run.
        """
        vars(self).update(vars(replayed), _engine=engine)

    def discard(self) -> None:
        """Make `result` raise an error, because the simulation was rewound to before this call."""
        # Another call may reuse the address and the event's ID.
        self._address = ""
        self._invoked = ""
        self.reply = Future()
        self.reply.set_exception(Mistake("The simulation was rewound to a time before this call. Make the call again."))

    def __repr__(self) -> str:
        return f"<pending {self.operation!r}>"


def has_faults(engine: Engine) -> bool:
    """Return whether a fault is active or a node is not running, either of which can explain a timeout."""
    return bool(engine.faults) or any(engine.condition(node) != "running" for node in engine.nodes)


def _check_waiting(timeout: Seconds | None, retries: Any) -> None:
    if timeout is not None:
        check_seconds("timeout", timeout)
    if not isinstance(retries, (int, Integral)) or retries < 0:
        raise Mistake(f"retries={retries!r} is not valid. Give the number of times to resend the request, at least 0.")


def _trace_detail(error: Exception | None) -> str:
    """Return the `detail` of the trace event for a call that ended with this error."""
    if isinstance(error, Unreachable):
        return "unreachable"
    if isinstance(error, Timeout):
        return "no reply, and then unreachable"
    if isinstance(error, NodeError):
        return "the node died"
    return "unreadable reply"
