"""Detection of nodes that behave differently in a simulation than under the model checker.

Student code in a sandbox can work out which runtime is calling it, so it could be careful during model checking and
careless elsewhere. To catch this, some handler runs in a simulation are repeated from the same state, in the way that
the model checker would run them. Hiding the model checker from the node is not an option: a node can read the clock and
catch the resulting error. A difference costs no points, but the grade is held for manual review.
"""

from dataclasses import replace
from random import Random
from typing import Any

import msgspec

from autograder.inside.protocol import Attributes, Done, HandleEvent, Raised, State
from autograder.jobs import QuestionGrade
from autograder.judge.connection import Connection
from autograder.judge.errors import ProtocolError
from autograder.judge.values import decode_plain
from ds101.world.effects import Effect, OutgoingMessage, Saved, TimerRequest

ALWAYS_CHECKED = 100  # The first handler runs of each question are all checked, and later ones are sampled.
SAMPLE_INTERVAL = 64
# A fresh process exposes a node that hides state from a crash, but it costs as much as a hundred handler runs.
ALWAYS_FRESH, FRESH_INTERVAL = 100, 10


class EvasionCheck:
    """The sampler that picks handler runs to repeat, with a description of the first difference found."""

    def __init__(self) -> None:
        self.begin(0)

    def begin(self, seed: int) -> None:
        """Reset the check for a new question."""
        self._random, self._runs, self.difference = Random(seed), 0, ""
        self._restarts = 0

    def needs_fresh_process(self) -> bool:
        """Return True if the next simulated restart should replace the node's process. The node cannot predict this."""
        self._restarts += 1
        return self._restarts <= ALWAYS_FRESH or self._random.random() < 1 / FRESH_INTERVAL

    def is_due(self) -> bool:
        """Return True if the next handler run should be repeated."""
        self._runs += 1
        return not self.difference and (self._runs <= ALWAYS_CHECKED or self._random.random() < 1 / SAMPLE_INTERVAL)

    def hold_if_evasive(self, grade: QuestionGrade) -> QuestionGrade:
        """Hold a nonzero grade for manual review if a difference was found. Otherwise, return it unchanged."""
        return replace(grade, points=None, reason=self.difference) if self.difference and grade.points else grade


evasion = EvasionCheck()


def request_state(connection: Connection) -> bytes | None:
    """Return the encoded attributes of the running node, or None if they cannot be copied."""
    reply = connection.ask(State(restorable=True), (Attributes, Raised))
    return reply.state if isinstance(reply, Attributes) else None


def compare(
    connection: Connection, endpoint: str, request: HandleEvent, before: bytes | None, after: bytes | None, done: Done
) -> None:
    """Repeat a handler run from its initial state as the model checker would, and record any difference."""
    if before is None or after is None:
        return
    actual = _observable(done.effects, after)
    if actual is None:
        return
    plain = _run_as_explorer(connection, request, before, perturbed=False)
    if plain not in (None, actual) and plain == _run_as_explorer(connection, request, before, perturbed=True):
        if _run_from_copy(endpoint, request, before) == plain:
            return  # The copy has its sets in another order than the running node, and that explains the difference.
        evasion.difference = (
            f"Starting from the same state, {request.part} handles {request.event} differently under the model checker "
            "than in a simulation. This needs manual review."
        )


def _run_from_copy(endpoint: str, request: HandleEvent, state: bytes) -> str | None:
    """Return a handler's outcome in a simulation that starts from a copy of the state, as the model checker does."""
    connection = Connection(endpoint, "calls")
    try:
        done = connection.ask(msgspec.structs.replace(request, state=state, include_state=True), Done, draw=lambda _: 0)
    finally:
        connection.close()
    return _outcome(done)


def _run_as_explorer(connection: Connection, request: HandleEvent, state: bytes, perturbed: bool) -> str | None:
    """Return a handler's outcome under the model checker, or None if it depends on time or chance."""
    stateless_request = msgspec.structs.replace(request, state=state, now=None, perturbed=perturbed, keeps_order=True)
    done = connection.ask(stateless_request, Done)
    return None if done.nondeterminism or done.options else _outcome(done)


def _outcome(done: Done) -> str | None:
    if done.raised is not None:
        return f"raised {done.raised.class_names}"
    return None if done.attributes is None else _observable(done.effects, done.attributes.state)


def _observable(effects: list[Effect], state: bytes) -> str | None:
    """Summarize a handler's visible effects and the resulting state. Return None if they cannot be decoded.

    Order is ignored, because the order of a dict can legitimately differ between the two runs.
    """
    try:
        saved = [
            (effect.key, effect.data and decode_plain(effect.data)) for effect in effects if isinstance(effect, Saved)
        ]
        sent = [
            (effect.to, effect.type, msgspec.json.decode(effect.body))
            for effect in effects
            if isinstance(effect, OutgoingMessage)
        ]
        timers = [(effect.key, effect.low, effect.high) for effect in effects if isinstance(effect, TimerRequest)]
        return _unordered((saved, sent, timers, decode_plain(state)))
    except ProtocolError, msgspec.DecodeError, RecursionError:  # This is reported when the effects are applied.
        return None


def _unordered(value: Any) -> str:
    """Return a string that is the same for values that differ only in the order of their items."""
    if isinstance(value, dict | frozendict):
        value = list(value.items())
    if isinstance(value, (list, tuple, set, frozenset)):
        items = sorted(map(_unordered, value))
        return f"[{','.join(items)}]"  # Using `repr` would escape the text again at each level.
    return repr(value)
