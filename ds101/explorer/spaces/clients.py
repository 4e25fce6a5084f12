"""Clients in the model checker. Each makes its calls one at a time, and may wait arbitrarily long before each call.

A client's replies are part of the state only if its own generator or an invariant that reads the history needs them.
For the history, each operation also records how many operations of every client had completed when it was invoked.
That captures the real-time order, which is the only timing information that the consistency checks use.
"""

from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from inspect import CO_GENERATOR
from types import CodeType
from typing import Any, NamedTuple

import msgspec

from ds101.errors import Ds101Error, Mistake
from ds101.explorer.message_table import Envelope
from ds101.history import Call
from ds101.introspection.bytecode import is_assigned_earlier, is_raise_at
from ds101.introspection.source_location import user_frames
from ds101.model.arguments import accepts_arguments
from ds101.model.messages import TypeRegistry, decode_body, encode
from ds101.model.node import Node
from ds101.world.effects import encode_json
from ds101.world.name_validation import check_handled

Steps = Callable[[], Iterable[Call]]
Reply = tuple[str, bytes]  # The type name and the JSON body.
Seen = tuple[int, ...]  # The number of completed operations of each client.
_FINISHED = object()  # None cannot mean this, because a generator may yield None by mistake.


class ClientOperation(NamedTuple):
    """A client operation: the completions that preceded it, its outcome ("open" while pending), and its reply."""

    seen: Seen
    outcome: str
    reply: Reply | None


class ClientLocal(NamedTuple):
    """A client's local state: the number of completed calls, whether one is pending, and the recorded operations."""

    ended: int
    waiting: bool
    done: tuple[ClientOperation, ...]
    abandoned: tuple[str, ...] = ()  # The reply addresses of the calls that timed out, if the client records them.


class Client:
    """A client as a state machine with numbered local states. It records its calls if `keeps_history` is true."""

    def __init__(
        self, name: str, steps: Any, classes: Mapping[str, type[Node]], types: TypeRegistry, keeps_history: bool
    ) -> None:
        self.name = name
        self._steps = steps
        self._classes = classes
        self._types = types
        self._keeps_history = keeps_history
        self._is_adaptive = callable(steps)
        if not self._is_adaptive and not isinstance(steps, list | tuple):
            raise Mistake(
                f"clients[{name!r}] must be a list of Calls or a generator function. Pass the function without calling "
                "it, because it is run from the start for each interleaving."
            )
        if self._is_adaptive and not accepts_arguments(steps, 0):
            raise Mistake(f"clients[{name!r}] must be a function that takes no arguments.")
        self.locals: list[ClientLocal] = []
        self._ids: dict[ClientLocal, int] = {}
        self.symmetric_nodes: set[str] = set()  # Calling one of these interchangeable nodes would break the symmetry.
        # The space sets these three according to its features.
        self.has_default_timeouts = False
        self.records_timeouts = False
        self.may_quit = False
        self.quit_with = ""  # The first exception with which a timeout ended the generator, and its line.
        self._calls: dict[int, Call | None] = {}
        self.id_of(ClientLocal(0, False, ()))
        # Report a misspelled node even if the search never gets that far.
        if not self._is_adaptive:
            for call in steps:
                self._check_call(call)

    def id_of(self, local: ClientLocal) -> int:
        """Return the id of a local state, assigning one if the state is new."""
        number = self._ids.get(local)
        if number is None:
            number = self._ids[local] = len(self.locals)
            self.locals.append(local)
        return number

    def call(self, local: int) -> Call | None:
        """Return the pending or next call, or None if the client has finished."""
        if local not in self._calls:
            state = self.locals[local]
            self._calls[local] = self._step(state.ended, state.done[: state.ended])
        return self._calls[local]

    def request_types(self, *, planned: bool) -> set[str]:
        """Return the types of the requests that the client has reached, or with `planned`, of all those in its list."""
        calls = self._steps if planned and not self._is_adaptive else self._calls.values()
        return {type(call.request).__name__ for call in calls if call is not None}

    def may_continue_after(self, request: str) -> bool:
        """Return whether the client may have further calls to make after a request of this type."""
        if self._is_adaptive:
            return request in self.request_types(planned=False)
        return any(type(call.request).__name__ == request for call in self._steps[:-1])

    def call_after(self, done: Sequence[ClientOperation]) -> Call | None:
        """Return the call that follows these operations, which must be the client's complete record so far."""
        return self._step(len(done), done)

    def _step(self, ended: int, done: Sequence[ClientOperation]) -> Call | None:
        if not self._is_adaptive:
            return self._check_call(self._steps[ended]) if ended < len(self._steps) else None
        replies = [self._message(operation.reply) for operation in done]
        try:
            call = _next_call_after(self._steps, replies)
        except Exception as error:
            timed_out = [index for index, operation in enumerate(done) if operation.outcome == "info"]
            if not (self.may_quit and _is_due_to_timeout(error, self._steps, replies, timed_out)):
                raise
            # A real client would stop here too, so no run is lost.
            self.quit_with = self.quit_with or f"{type(error).__name__} in line {user_frames(error)[-1][1]}"
            return None
        return None if call is _FINISHED else self._check_call(call)

    def _message(self, reply: Reply | None) -> Any:
        if reply is None:
            return None
        type_name, body = reply
        return decode_body(self._types[type_name], msgspec.json.decode(body))

    def _check_call(self, call: Any) -> Call:
        if not isinstance(call, Call):
            raise Mistake(f"Each step of a client must be a Call, such as Call('n1', Get('x')), but one is {call!r}.")
        if not isinstance(call.node, str) or call.node not in self._classes:
            raise Mistake(f"There is no node {call.node!r}. The nodes are {', '.join(self._classes)}.")
        if call.node in self.symmetric_nodes:
            raise Mistake(
                f"{call.node} is not interchangeable with the other nodes, because {self.name} calls it. "
                "Leave it out of symmetry=."
            )
        check_handled(self._classes[call.node], call.request)
        self._types.add(type(call.request))
        return call

    def request(self, local: int) -> Envelope:
        """Return the message that the next call sends."""
        call = self.call(local)
        assert call is not None
        wire = encode(call.request)
        return Envelope(self.address(local), call.node, wire["type"], encode_json(wire["body"]))

    def address(self, local: int) -> str:
        """Return the reply address of the pending or next call."""
        return f"{self.name}.{self.locals[local].ended + 1}"

    def invoked(self, local: int, seen: Seen) -> int:
        """Return the local state after the next call has been invoked."""
        before = self.locals[local]
        done = self._append_operation(before.done, ClientOperation(seen, "open", None))
        return self.id_of(before._replace(waiting=True, done=done))

    def ended(self, local: int, outcome: str, reply: Reply | None) -> int:
        """Return the local state after the pending call has completed."""
        before = self.locals[local]
        done = before.done
        if done:
            done = (*done[:-1], ClientOperation(done[-1].seen, outcome, reply))
        abandoned = before.abandoned
        if outcome == "info" and self.records_timeouts:
            abandoned += (self.address(local),)
        return self.id_of(ClientLocal(before.ended + 1, False, done, abandoned))

    def answered(self, local: int, envelope: Envelope) -> int | None:
        """Return the local state after this reply arrives, or None if the client is not waiting for it."""
        if not self.locals[local].waiting or envelope.dst != self.address(local):
            return None
        return self.ended(local, "ok", (envelope.type, envelope.body))

    def _append_operation(
        self, done: tuple[ClientOperation, ...], operation: ClientOperation
    ) -> tuple[ClientOperation, ...]:
        if self._keeps_history:
            return (*done, operation)
        return (*done, ClientOperation((), "open", None)) if self._is_adaptive else ()


class _NoReply:
    """A stand-in for the None of one call. If an error names this class, that None was its cause."""


def _is_due_to_timeout(error: Exception, steps: Steps, replies: Sequence[Any], timed_out: Sequence[int]) -> bool:
    """Return whether a generator has failed because it received None for one of the calls with these indexes.

    Any other exception is a bug, and ending the client would hide the calls with which it handles the timeout.
    """
    if isinstance(error, Ds101Error):
        return False
    code, offset = _place_of(error)
    for index in timed_out:
        try:
            _next_call_after(steps, [*replies[:index], _NoReply(), *replies[index + 1 :]])
        except Exception as other:
            if _NoReply.__name__ in str(other) and _place_of(other) == (code, offset):
                return True
    if len(replies) - 1 not in timed_out:
        return False
    if isinstance(error, UnboundLocalError):  # None may have matched no `case` of the statement that assigns it.
        return is_assigned_earlier(code, offset)
    # The client has chosen to stop. A helper that raises another exception may be rejecting a wrong argument instead.
    return isinstance(error, AssertionError) or (bool(code.co_flags & CO_GENERATOR) and is_raise_at(code, offset))


def _place_of(error: Exception) -> tuple[CodeType, int]:
    """Return the code and the offset of the instruction that raised an exception."""
    traceback: Any = error.__traceback__
    while traceback.tb_next is not None:
        traceback = traceback.tb_next
    return traceback.tb_frame.f_code, traceback.tb_lasti


def _next_call_after(steps: Steps, replies: Sequence[Any]) -> Any:
    """Run a client's generator from the start, and return its call after these replies, or `_FINISHED`."""
    run = steps()
    if not isinstance(run, Iterable):
        raise Mistake(f"A client's function must yield its calls or return a list of them, but it returned {run!r}.")
    if not isinstance(run, Generator):
        calls = list(run)
        return calls[len(replies)] if len(replies) < len(calls) else _FINISHED
    try:
        call = next(run)
        for reply in replies:
            call = run.send(reply)
    except StopIteration:
        return _FINISHED
    return call


def check_client_names(classes: Mapping[str, Any], clients: Mapping[str, Any]) -> None:
    """Raise a `Mistake` if a client's name is not an identifier or belongs to a node."""
    for name in clients:
        if name in classes or not isinstance(name, str) or not name.isidentifier():
            raise Mistake(f"{name!r} is not a valid client name. Use an identifier that no node has, such as c1.")
