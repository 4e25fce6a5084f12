"""Applying the effects of a sandboxed handler (messages, timers, storage writes and log lines), within limits."""

import pickle
import time
from collections.abc import Callable
from functools import lru_cache
from typing import Any

import msgspec
from cloudpickle import DEFAULT_PROTOCOL

from autograder.judge.untrusted_text import MAX_SHOWN, printable, trusted_location
from autograder.judge.values import opaque
from ds101.errors import HANDLER_TIMEOUT, Mistake, TooMuchData
from ds101.explorer.handlers.recording_context import RecordingContext
from ds101.model.field_codecs import DecodeError
from ds101.model.messages import Message, Timer, decode_body
from ds101.model.node import Node
from ds101.model.size_limits import MAX_ENCODED_BYTES
from ds101.simulation.simulated_node import SimulatedNode
from ds101.world.blocking import count_call
from ds101.world.effects import (
    Blocked,
    Effect,
    Logged,
    OutgoingMessage,
    Saved,
    TimerKey,
    TimerRequest,
    is_client,
    outgoing,
)
from ds101.world.handler_run import NodeContext

MAX_TOTAL_BYTES = 512 << 20  # the data that this process keeps for one simulation, or for the searches between two
MAX_STORAGE_KEYS = 10_000
DECODE_CACHE_SIZE = 256  # messages
MAX_SMALL_BODY = 8 << 10  # bytes


def apply_effects(node: Node, types: tuple[Any, ...], effects: list[Effect]) -> None:
    """Apply a handler's effects in the order in which it requested them.

    Args:
        node: The stub that acts on the handler's behalf.
        types: The message and timer types that the node may use.
        effects: The effects that the sandbox reported.

    Raises:
        Mistake: An effect is invalid or exceeds a limit.
    """
    quota.take(sum(map(effect_size, effects)))
    for effect in effects:
        if type(effect) is OutgoingMessage:  # This is the common case, and pattern matching is several times slower.
            _send(node, _type_named(types, effect.type, Message), effect)
            continue
        match effect:
            case Saved(key, None):
                del node.storage[key]
            case Saved(key, data, shown):
                node.storage.assign_pickled(key, pickle.dumps(opaque(data or b"", shown), DEFAULT_PROTOCOL))
                if len(node.storage) > MAX_STORAGE_KEYS:
                    raise Mistake(f"self.storage has more than {MAX_STORAGE_KEYS:,} keys.")
            case TimerRequest(TimerKey(kind, body), None):
                node.cancel_timer(_decode(_type_named(types, kind, Timer), body))
            case TimerRequest(TimerKey(kind, body), low, high):
                timer = _decode(_type_named(types, kind, Timer), body)
                node.set_timer(timer, after=low if low == high else (low or 0.0, high))
            case Logged(text):
                node.log(printable(text))
            case Blocked(function, seconds, location):
                _block(node, Blocked(printable(function), max(0.0, seconds), trusted_location(location)))


def _block(node: Node, call: Blocked) -> None:
    """Count a blocking call that the sandbox has skipped. On a real process, wait for it, as a notebook's node does."""
    if isinstance(node._context, SimulatedNode | RecordingContext):
        count_call(call)
    elif call.seconds < HANDLER_TIMEOUT:  # A longer call has already ended its handler.
        time.sleep(call.seconds)


def effect_size(effect: Effect) -> int:
    """Estimate how many bytes of the judge's memory an effect takes."""
    if isinstance(effect, OutgoingMessage):
        return len(effect.to) + len(effect.type) + len(effect.body)
    if isinstance(effect, TimerRequest):
        return len(effect.key.type) + len(effect.key.body)
    if isinstance(effect, Saved):
        return len(effect.key) + len(effect.data or b"") + min(len(effect.shown), MAX_SHOWN)
    if isinstance(effect, Blocked):
        return 0  # Only the latest one is kept.
    return min(len(effect.text), MAX_SHOWN)


class MemoryQuota:
    """A limit on the cumulative size of the states, messages and storage that the judge keeps for a student's nodes."""

    def __init__(self) -> None:
        self.renew()

    def renew(self) -> None:
        """Restore the full quota."""
        self.remaining = MAX_TOTAL_BYTES

    def take(self, size: int) -> None:
        """Charge one step's bytes to the quota. Raise an error if the step or the total is too large."""
        self.remaining -= size
        if size > MAX_ENCODED_BYTES:  # This limits both the effects of a step and a state.
            raise TooMuchData(f"One event sent, stored or logged more than {MAX_ENCODED_BYTES >> 20} MiB.")
        if self.remaining < 0:
            raise Mistake(f"The nodes sent and stored more than {MAX_TOTAL_BYTES >> 20} MiB in total.")


quota = MemoryQuota()


def _send(node: Node, kind: Any, effect: OutgoingMessage) -> None:
    """Send a message from a sandbox, with the body that the judge's own encoder produces for it."""
    message = _decode(kind, effect.body)
    context = node._context
    assert isinstance(context, NodeContext)
    if effect.to in context.nodes or is_client(effect.to):
        context.send_encoded(message, [OutgoingMessage(effect.to, effect.type, _reencode(kind, effect.body))])
    else:
        node.send(effect.to, message)  # This raises the usual error for an unknown receiver.


def _cached_by_body[ResultT](function: Callable[[Any, bytes], ResultT]) -> Callable[[Any, bytes], ResultT]:
    """Cache the results for many small bodies, but only for the latest large one, which is enough for a broadcast."""
    small, large = lru_cache(DECODE_CACHE_SIZE)(function), lru_cache(1)(function)
    return lambda kind, body: small(kind, body) if len(body) <= MAX_SMALL_BODY else large(kind, body)


@_cached_by_body
def _decode(kind: Any, body: bytes) -> Any:
    """Decode a message or timer. Bodies often recur, and the judge never mutates the cached result."""
    try:
        return decode_body(kind, msgspec.json.decode(body))
    except (DecodeError, msgspec.DecodeError, RecursionError) as error:
        raise Mistake(f"{printable(kind.__name__)} could not be decoded: {printable(str(error))}.") from None


@_cached_by_body
def _reencode(kind: Any, body: bytes) -> bytes:
    (encoded,) = outgoing(("receiver",), _decode(kind, body), ("receiver",))
    return encoded.body


@lru_cache(DECODE_CACHE_SIZE)
def _type_named(types: tuple[Any, ...], name: str, base: type[Any]) -> Any:
    """Return the message or timer type with this name, or raise `Mistake`."""
    for event_type in types:
        if event_type.__name__ == name and issubclass(event_type, base):
            return event_type
    raise Mistake(f"{printable(name)} is not a {base.__name__.lower()} type defined by this lab or by your code.")
