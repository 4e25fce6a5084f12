"""The stub for a student's node: a `Node` that runs its handlers in a sandbox and applies their effects locally.

A stub works in all three runtimes, like any other node. In the explorer, each handler starts from a state that the
judge keeps as bytes. In the other runtimes, an incarnation lives in the sandbox from its start until it crashes.
"""

import pickle
from collections.abc import Callable, Iterable, Mapping
from keyword import iskeyword
from random import Random
from struct import Struct
from typing import Any, ClassVar
from weakref import WeakSet

import msgspec

from autograder.inside.protocol import (
    Attributes,
    Done,
    HandleEvent,
    PartDescription,
    Raised,
    RandomRequest,
)
from autograder.judge.connection import Connection, sandbox_for, sandbox_name
from autograder.judge.connection_cache import ask_from_state
from autograder.judge.effects import apply_effects, quota
from autograder.judge.errors import ProtocolError, to_local_error
from autograder.judge.incarnation import Incarnation, SimulatedIncarnation
from autograder.judge.untrusted_text import printable
from autograder.judge.values import Opaque, decode_plain, opaque
from ds101.errors import Mistake
from ds101.explorer.handlers.recording_context import ClockOrDrawError, RecordingContext
from ds101.model.messages import Message, body_of
from ds101.model.node import Node, on
from ds101.processes.launcher import preload
from ds101.simulation.simulated_node import SimulatedNode

MAX_CHOICES = 1_000  # This limits both the choices in one step and the options in one choice.
STATE = "_state"  # the attribute that holds a node's encoded state in the explorer
PREFETCHED_WORDS = 12
WORDS = Struct(f"<{PREFETCHED_WORDS}I")
encode_json = msgspec.json.Encoder().encode
_handlers_that_draw: set[tuple[str, str]] = set()  # pairs of a part and an event
_simulations = WeakSet[object]()  # the networks of the simulations that have started


class SandboxedNode(Node):
    """The base class of all node stubs."""

    __slots__ = __ds101_private__ = ("_incarnation",)  # This attribute is not part of the node's state.
    __ds101_sandboxed__ = True
    __ds101_keeps_messages_intact__ = True  # The simulation may therefore decode each body only once.
    _part: ClassVar[str] = ""
    _world: ClassVar[int] = 0  # the index among the worlds that run in parallel
    _endpoints: ClassVar[tuple[tuple[str, str], ...]] = ()  # pairs of sandbox name and endpoint
    _types: ClassVar[tuple[type[Any], ...]] = ()  # the message and timer types that the node may use
    _is_measured: ClassVar[bool] = False  # set by `measurable`, whose checks compare the node's stored bytes over time

    _cached_settings: ClassVar[bytes | None] = None

    def start(self) -> None:
        ask(self, "start", b"{}", None)

    @classmethod
    def _in_world(cls, number: int, name: str, nodes: Iterable[str]) -> type[Node]:
        """Return a subclass for one of several parallel worlds. Its sandbox starts now, so that no trial is delayed."""
        members = {"__module__": cls.__module__, "_world": number}
        subclass: type[SandboxedNode] = type(cls.__name__, (cls,), members)
        preload(__name__)  # Otherwise, every node process would import this module again after each crash.
        Connection(_endpoint_by_name(subclass, name, nodes), "calls").close()
        return subclass

    def __ds101_attributes__(self) -> dict[str, Any]:
        incarnation: Incarnation | SimulatedIncarnation | None = getattr(self, "_incarnation", None)
        reply = None if incarnation is None else incarnation.attributes()
        if reply is None:
            return super().__ds101_attributes__()
        if isinstance(reply, Raised):
            raise Mistake(printable(reply.message))
        return {**super().__ds101_attributes__(), **_decode_attributes(reply)}


def make_stub(
    described: PartDescription, endpoints: Mapping[str, str], types: Mapping[str, type[Any]], part: str
) -> type[Node]:
    """Create the stub for a part that is a node, with a forwarding handler for each event that the part handles."""
    members: dict[str, Any] = {
        "__module__": __name__,
        "_part": part,
        "_endpoints": tuple(sorted(endpoints.items())),
        "_types": tuple(types[name] for name in sorted(types)),
    }
    handled = {"Message": Message, **types}
    for number, method in enumerate(sorted(set(described.handlers.values()))):
        events = [handled[name] for name, handled_by in sorted(described.handlers.items()) if handled_by == method]
        members[method if _is_safe_handler_name(method) else f"handler_{number}"] = on(*events)(_forwarder())
    return type(described.name, (SandboxedNode,), members)


def _is_safe_handler_name(name: str) -> bool:
    """Return True if a handler name is a valid identifier that does not collide with the stub's own attributes."""
    return name.isidentifier() and not iskeyword(name) and name[:2] != "__" and not hasattr(SandboxedNode, name)


def _forwarder() -> Callable[..., None]:
    def forward(self: SandboxedNode, event: Any, *sender: str) -> None:
        forward_event(self, event, *sender)

    return forward


def forward_event(node: SandboxedNode, event: Any, sender: str | None = None) -> None:
    """Forward a message or timer to the sandbox."""
    context = node._context
    if isinstance(context, SimulatedNode) and context.decoder.latest_message is event:
        body = context.decoder.latest_body
    else:
        body = encode_json(body_of(event))
    ask(node, type(event).__name__, body, sender)


def ask(node: SandboxedNode, event: str, body: bytes, sender: str | None) -> None:
    """Run a handler in the sandbox and apply its effects locally."""
    if isinstance(node._context, RecordingContext):
        _from_state(node, node._context, event, body, sender)
        return
    request = _make_request(node, event, body, sender)
    request.now = node.now()
    # Otherwise, only sampled runs would use the canonical encoding, whose size differs from that of a pickle.
    request.canonical_storage = node._is_measured
    if (request.part, event) in _handlers_that_draw:
        request.random_words = _peek_words(node.random)
    if event == "start":
        endpoint, context = _endpoint_of(node), node._context
        if isinstance(context, SimulatedNode):
            _enter_simulation(context.network)
        new_incarnation = (
            SimulatedIncarnation(endpoint, request, lambda: _stored(node), restarted=context.incarnation > 0)
            if isinstance(context, SimulatedNode)
            else Incarnation(endpoint, request, lambda: _stored(node))
        )
        object.__setattr__(node, "_incarnation", new_incarnation)
    incarnation: Incarnation | SimulatedIncarnation = node._incarnation  # type: ignore[attr-defined]
    done = incarnation.run(request, lambda draw: _draw(node, event, draw))
    _skip_words(node.random, done.words_used)
    apply_effects(node, node._types, done.effects)
    if done.raised is not None:
        raise to_local_error(done.raised)


def _endpoint_of(node: SandboxedNode) -> str:
    return _endpoint_by_name(type(node), node.id, (node.id, *node.peers))


def _endpoint_by_name(cls: type[SandboxedNode], name: str, nodes: Iterable[str]) -> str:
    return dict(cls._endpoints)[sandbox_name(sandbox_for(name, nodes), cls._world)]


def _from_state(node: SandboxedNode, context: RecordingContext, event: str, body: bytes, sender: str | None) -> None:
    """Run a handler for the explorer, starting from the saved state and replaying the context's scripted choices."""
    node_vars = vars(node)
    request = _make_request(node, event, body, sender)
    request.state = node_vars[STATE].data if STATE in node_vars else b""
    request.storage, request.script = _stored(node), tuple(context.script)
    request.perturbed, request.keeps_order = context.perturbed, context.keeps_order
    done = ask_from_state(_endpoint_of(node), request, Done)
    for options in done.options[len(context.options) : MAX_CHOICES]:
        if not 1 < options <= MAX_CHOICES:
            raise ProtocolError(f"the sandboxed process reported an invalid choice among {options:,} options")
        context.choose(options)
    if done.nondeterminism:
        raise ClockOrDrawError(printable(done.nondeterminism))
    apply_effects(node, node._types, done.effects)
    if done.attributes is not None:
        quota.take(len(done.attributes.state))
        # Removing all of these keeps the attributes in the same order, however the state was reached.
        for name in (*node_vars.get(STATE + "_names", ()), STATE, STATE + "_names"):
            node_vars.pop(name, None)
        attributes = _decode_attributes(done.attributes)
        node_vars.update(attributes)
        node_vars[STATE] = Opaque(done.attributes.state)
        node_vars[STATE + "_names"] = tuple(sorted(attributes))
    if done.raised is not None:
        raise to_local_error(done.raised)


def _make_request(node: SandboxedNode, event: str, body: bytes, sender: str | None) -> HandleEvent:
    return HandleEvent(node._part, _settings(type(node)), node.id, (node.id, *node.peers), event, body, sender)


def _settings(cls: type[SandboxedNode]) -> bytes:
    """Return the pickled settings that the lab's subclasses override, and the extra events that they handle."""
    settings: bytes | None = vars(cls).get("_cached_settings")
    if settings is None:
        *lab_classes, part = cls.__mro__[: cls.__mro__.index(SandboxedNode)]
        overrides: dict[str, Any] = {}
        for base in reversed(lab_classes):
            overrides |= {name: value for name, value in vars(base).items() if name.isupper() and name[0] != "_"}
        student_handlers = vars(part)["__ds101_handlers__"]
        lab_events = {event.__name__ for event in cls.__ds101_handlers__.keys() - student_handlers.keys()}
        settings = pickle.dumps(({name: overrides[name] for name in sorted(overrides)}, tuple(sorted(lab_events))))
        type.__setattr__(cls, "_cached_settings", settings)
    return settings


def _stored(node: SandboxedNode) -> dict[str, bytes]:
    return {key: node.storage[key].data for key in node.storage}


def _enter_simulation(network: object) -> None:
    """Renew the memory quota at the start of each simulation, because the previous one's trace is not kept."""
    if network not in _simulations:
        _simulations.add(network)
        quota.renew()


def _peek_words(random: Random) -> tuple[int, ...]:
    state = random.getstate()
    words = WORDS.unpack(random.randbytes(WORDS.size))
    random.setstate(state)
    return words


def _skip_words(random: Random, count: int) -> None:
    if not 0 <= count <= PREFETCHED_WORDS:
        raise ProtocolError(f"the sandboxed process used {count} random words, but it had {PREFETCHED_WORDS} at most")
    random.getrandbits(32 * count)


def _draw(node: SandboxedNode, event: str, draw: RandomRequest) -> int | float:
    _handlers_that_draw.add((node._part, event))
    _skip_words(node.random, draw.words_used)
    apply_effects(node, node._types, draw.effects)
    if draw.bits is None:
        return node.random.random()
    if not 0 <= draw.bits <= 64:
        raise ProtocolError(f"the sandboxed process requested {draw.bits} random bits, but the range is 0 to 64")
    return node.random.getrandbits(draw.bits)


def _decode_attributes(attributes: Attributes) -> dict[str, Any]:
    """Decode a node's attributes. Any attribute that is not plain data is represented by its display text."""
    decoded = decode_plain(attributes.state)
    if not isinstance(decoded, dict) or not all(isinstance(name, str) for name in decoded):
        raise ProtocolError("the sandboxed process sent attributes without names")
    shown = attributes.shown or {}
    return {
        name: opaque(repr(value).encode(), shown[name]) if name in shown else value
        for name, value in decoded.items()
        if name not in (STATE, STATE + "_names") and name[:2] != "__" and not hasattr(SandboxedNode, name)
    }
