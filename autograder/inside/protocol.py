"""The protocol between the judge and a sandbox. A frame is a 4-byte big-endian length followed by MessagePack.

>>> unpack(pack(Hello("incarnation", "check"))[4:], Request)
Hello(mode='incarnation', solution='check')

The judge trusts nothing: a frame has a maximum size, and it either decodes to one of these types or is rejected.
"""

from typing import Any, Literal

import msgspec

from autograder.inside.frames import FrameError
from ds101.errors import CrashKind
from ds101.world.effects import Effect

MAX_EFFECTS = 10_000  # per handler run


class Frame(msgspec.Struct, tag_field="is", array_like=True):
    """The base class of all requests and replies."""


class Hello(Frame, tag=True):
    """The first frame on a connection.

    Attributes:
        mode: With "incarnation", the sandbox's other processes are killed first.
        solution: The solution to load, identified by its graded cell.
    """

    mode: Literal["incarnation", "calls"]
    solution: str = ""


class Describe(Frame, tag=True):
    """A request for a description of the solution's parts."""


class HandleEvent(Frame, tag=True):
    """A request to run one handler of a node.

    Attributes:
        part: The name of the node's class in the solution.
        settings: The pickled class attributes that the lab overrides, and the events that the lab handles itself.
        id: The node's name.
        nodes: The names of all nodes.
        event: The name of the event's type, or "start".
        body: The event's fields, as JSON.
        sender: The sender, if the event is a message.
        storage: The node's stored values, as the sandbox encoded them. They are sent together with `state`.
        now: The current time, or None in the explorer.
        state: The state to start from, b"" for a node that has not started, or None to continue the running node.
        script: The outcomes that the explorer has selected for the handler's random choices.
        perturbed: Iterate over dicts in a different order, and use different results for `hash()`.
        keeps_order: Treat two dicts as different if their keys are in a different order.
        include_state: Include the running node's new state in the reply.
        canonical_storage: Report stored values in the canonical encoding, which the judge can decode. This is three
            times as slow as pickling them.
        random_words: The next 32-bit outputs of the node's random generator, which save a round trip for each draw.
    """

    part: str
    settings: bytes
    id: str
    nodes: tuple[str, ...]
    event: str
    body: bytes = b"{}"
    sender: str | None = None
    storage: dict[str, bytes] | None = None
    now: float | None = None
    state: bytes | None = None
    script: tuple[int, ...] = ()
    perturbed: bool = False
    keeps_order: bool = False
    include_state: bool = False
    canonical_storage: bool = False
    random_words: tuple[int, ...] = ()


class State(Frame, tag=True):
    """A request for the attributes of the running node."""

    restorable: bool = False  # If false, the attributes are only displayed, so they need not be complete.


class Show(Frame, tag=True):
    """A request for the display text of a state that was reported without it. It does not affect the running node."""

    state: bytes


class RandomReply(Frame, tag=True):
    """The reply to `RandomRequest`."""

    number: int | float


class Call(Frame, tag=True):
    """A request to call a function, or a method of an object in the given state.

    An empty `method` calls the part itself, and "__init__" creates an object.
    """

    part: str
    method: str
    state: bytes
    arguments: bytes  # pickled tuple
    perturbed: bool = False
    keeps_order: bool = True


class CallCourseFunction(Frame, tag=True):
    """A request to call one of the course's own functions, with the student's parts as its first arguments."""

    function: str  # module:name
    parts: tuple[str, ...]
    arguments: bytes  # pickled tuple
    quiet: bool = True


Request = Hello | Describe | HandleEvent | State | Show | RandomReply | Call | CallCourseFunction


class Raised(Frame, tag=True):
    """An exception: the names of its class and base classes, its message, and its location in the student's code.

    The other fields are those of a `Crash`.
    """

    class_names: tuple[str, ...]
    message: str
    module: str
    location: tuple[str, int, str] | None
    kind: CrashKind = CrashKind.EXCEPTION
    remedy: str = ""
    subject: str = ""


class PartDescription(msgspec.Struct):
    """The description of a part, which is a node with its handlers, an ordinary class, or a function."""

    kind: Literal["node", "class", "function", "other"]
    name: str
    handlers: dict[str, str]  # event name -> method name
    events: dict[str, EventType]  # the student's own event types, by name


class EventType(msgspec.Struct):
    """A student's own message or timer type. `base` is "Message", "Timer", or the lab's type that it extends."""

    base: str
    fields: tuple[str, ...]


class Parts(Frame, tag=True):
    """The reply to `Describe`."""

    parts: dict[str, PartDescription]


class Attributes(Frame, tag=True):
    """A node's attributes as canonical bytes, with a string representation of each one that is not plain data.

    Unless `is_exact` is true, a node that is restored from `state` may iterate over its sets in a different order.
    If `shown` is None, the judge must send `Show` to get it. Few states are ever displayed.
    """

    state: bytes
    shown: dict[str, str] | None
    is_exact: bool = True


class Done(Frame, tag=True):
    """The outcome of a handler run.

    Attributes:
        effects: The effects that the handler requested, in order.
        options: The number of options in each random choice that the handler made.
        attributes: The node's new state, if it was requested and can be copied.
        raised: The exception that the handler raised, if any.
        nondeterminism: The reason that the explorer cannot model this handler, if there is one.
        varies: True if the handler read the clock or drew a random number, so that another run may differ.
        words_used: The number of `random_words` that the handler consumed and has not reported yet.
        draws: The number of leading bits that the handler took from each of those words, or None if the outcome also
            depends on the clock or on other random numbers.
    """

    effects: list[Effect]
    options: list[int]
    attributes: Attributes | None
    raised: Raised | None
    nondeterminism: str = ""
    varies: bool = False
    words_used: int = 0
    draws: tuple[int, ...] | None = None


class RandomRequest(Frame, tag=True):
    """A handler's request for `bits` random bits, or for a float in [0, 1) if None, with its effects so far."""

    effects: list[Effect]
    bits: int | None
    words_used: int = 0


class Returned(Frame, tag=True):
    """The return value of a call, and the object's new state."""

    value: bytes
    state: bytes


class Ready(Frame, tag=True):
    """A signal that is sent twice before any reply: when the process has started, and when loading has finished."""


Reply = Ready | Parts | Attributes | Done | RandomRequest | Returned | Raised


def _as_built_in(value: Any) -> str | float:
    """Convert a student's own string or number type, used for a name or a delay, to the built-in type."""
    return str.__str__(value) if isinstance(value, str) else float(value)


_encode = msgspec.msgpack.Encoder(enc_hook=_as_built_in).encode
_decoders: dict[Any, Any] = {kind: msgspec.msgpack.Decoder(kind) for kind in (Request, Reply)}


def pack(message: Any) -> bytes:
    """Encode a request or reply as a frame."""
    body = _encode(message)
    return len(body).to_bytes(4, "big") + body


def unpack(body: bytes, kind: Any) -> Any:
    """Decode the body of a frame. Raise `FrameError` if it is not a valid value of the given type."""
    try:
        return _decoders[kind].decode(body)
    except (msgspec.DecodeError, RecursionError, UnicodeDecodeError, OverflowError) as error:
        raise FrameError(str(error)) from None
