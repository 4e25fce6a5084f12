"""One incarnation of a sandboxed node, from its start until it crashes.

In a simulation, only the handler runs that are not in `autograder.judge.handler_cache` go to the sandbox. A part that
rarely repeats itself is cached only while it is idle, that is, while it keeps receiving the same events.
"""

from collections import deque
from collections.abc import Callable
from typing import Any

import msgspec

from autograder.inside.protocol import Attributes, Done, HandleEvent, Raised, RandomRequest, Show, State
from autograder.judge.connection import NODES, Connection
from autograder.judge.connection_cache import connect_incarnation
from autograder.judge.errors import ProtocolError
from autograder.judge.evasion_check import compare, evasion, request_state
from autograder.judge.handler_cache import LocalState, Storage, memory
from ds101.world.effects import Effect, Saved

IDLE_WINDOW, IDLE_REPEATS = 16, 2  # A node is idle if an event has already occurred twice among its latest 16 events.

EventKey = tuple[str, bytes, str | None]  # the event's type, body and sender
Draw = Callable[[RandomRequest], int | float]


class Incarnation:
    """An incarnation of a node in a cluster. Every handler run goes to the sandbox."""

    def __init__(self, endpoint: str, start: HandleEvent, storage: Callable[[], dict[str, bytes]]) -> None:
        self._storage = storage
        self._connection = connect_incarnation(endpoint)
        start.state, start.storage = b"", storage()

    def run(self, request: HandleEvent, draw: Draw) -> Done:
        """Run a handler and return its outcome."""
        return self._connection.ask(request, Done, draw=draw)

    def attributes(self) -> Attributes | Raised | None:
        """Return the node's current attributes."""
        return _attributes(self._connection)


class SimulatedIncarnation:
    """An incarnation of a node in a simulation. Its sandboxed process starts on the first cache miss.

    `restarted` means that the node crashed earlier in the same simulation. Nodes that share a sandbox take turns in its
    process, which is loaded with each node's state as needed, so their states are always kept in the judge.
    """

    def __init__(
        self, endpoint: str, start: HandleEvent, storage: Callable[[], dict[str, bytes]], *, restarted: bool
    ) -> None:
        self._endpoint, self._storage, self._restarted = endpoint, storage, restarted
        self._connection: Connection | None = None
        self._process_state: int | None = None
        # The number of the node's current state, or None if only the sandboxed process has that state.
        self._state: int | None = None
        self._part, self._shares_sandbox = start.part, len(start.nodes) > len(NODES)
        self._scope = endpoint, start.settings, start.nodes
        self._latest: deque[EventKey] = deque(maxlen=IDLE_WINDOW)
        if self._shares_sandbox or memory.is_worthwhile(self._part):
            self._state = memory.number_of(LocalState(self._part, self._scope, b"", _sorted(storage())), None)

    def run(self, request: HandleEvent, draw: Draw) -> Done:
        """Return a handler's outcome, from the cache if possible."""
        event_key = request.event, request.body, request.sender
        if not (self._shares_sandbox or memory.is_worthwhile(self._part) or self._is_idle(event_key)):
            return self._ask(request, draw)
        if self._state is None:
            memory.count_run(self._part, is_hit=False)
        elif cached := memory.find(self._state, request):
            done, self._state = cached
            return done
        before, request.include_state = self._state, True
        effects: list[Effect] = []

        def draw_and_record(random_request: RandomRequest) -> int | float:
            effects.extend(random_request.effects)
            return draw(random_request)

        storage = _sorted(self._storage()) if before is None else memory.states[before][0].storage
        done = self._ask(request, draw_and_record)
        if done.raised is not None:
            return done
        if done.attributes is None:  # The state cannot be copied.
            if self._shares_sandbox:
                raise ProtocolError(
                    f"the node's state cannot be copied, which is required when there are more than {len(NODES)} nodes"
                )
            memory.forget(self._part)
            return done
        if not (done.attributes.is_exact or self._shares_sandbox):  # Only the sandboxed process has this exact state.
            return done
        storage = _storage_after(storage, [*effects, *done.effects])
        after = LocalState(self._part, self._scope, done.attributes.state, storage)
        self._state = self._process_state = memory.number_of(after, done.attributes)
        if before is not None:
            memory.add_outcome(before, request, done, self._state)
        return done

    def _is_idle(self, event_key: EventKey) -> bool:
        """Record an event, and return True if it keeps recurring and the cache has room."""
        repeated = self._latest.count(event_key) >= IDLE_REPEATS
        self._latest.append(event_key)
        return repeated and memory.has_room

    def _ask(self, request: HandleEvent, draw: Draw) -> Done:
        """Run a handler in the sandbox, restoring the node's state there first. Occasionally check for evasion."""
        if self._connection is None or self._shares_sandbox:  # Another node may have restarted the shared process.
            fresh = self._restarted and self._connection is None and evasion.needs_fresh_process()
            self._connection = connect_incarnation(self._endpoint, fresh=fresh)
        if self._connection.last_incarnation is not self:
            self._connection.last_incarnation, self._process_state = self, None
        cached_state = None if self._state is None else memory.states[self._state][0]
        if cached_state and self._process_state != self._state:
            request.state, request.storage = cached_state.attributes, dict(cached_state.storage)
        elif request.event == "start":
            request.state, request.storage = b"", self._storage()
        self._state = None
        if not evasion.is_due():
            return self._connection.ask(request, Done, draw=draw)
        request.canonical_storage = True
        rerun = msgspec.structs.replace(request, storage=self._storage())
        before: bytes | None
        if cached_state:
            before = cached_state.attributes
        elif request.event == "start":
            before = b""
        else:
            before = request_state(self._connection)
        done = self._connection.ask(request, Done, draw=draw)
        if not done.varies and done.raised is None:
            after = done.attributes.state if done.attributes else request_state(self._connection)
            compare(self._connection, self._endpoint, rerun, before, after, done)
        return done

    def attributes(self) -> Attributes | Raised | None:
        """Return the node's current attributes, or None if it has not started yet."""
        if self._state is not None:
            return self._cached_attributes(self._state)
        return None if self._connection is None else _attributes(self._connection)

    def _cached_attributes(self, state: int) -> Attributes | Raised | None:
        """Return the attributes in a cached state, asking the sandbox for their display text on first use."""
        attributes = memory.states[state][1]
        if attributes is None or attributes.shown is not None:
            return attributes
        connection = connect_incarnation(self._endpoint, fresh=False)
        reply: Any = connection.ask(Show(attributes.state), (Attributes, Raised))
        if isinstance(reply, Raised):
            return reply
        return memory.add_display_text(state, attributes, reply.shown or {})


def _attributes(connection: Connection) -> Attributes | Raised:
    reply: Any = connection.ask(State(), (Attributes, Raised))
    return reply


def _sorted(storage: dict[str, bytes]) -> Storage:
    return tuple(sorted(storage.items()))


def _storage_after(storage: Storage, effects: list[Effect]) -> Storage:
    """Return the contents of the storage after these effects."""
    saves = [effect for effect in effects if isinstance(effect, Saved)]
    if not saves:
        return storage
    stored = dict(storage)
    for effect in saves:
        if effect.data is None:
            stored.pop(effect.key, None)
        else:
            stored[effect.key] = effect.data
    return _sorted(stored)
