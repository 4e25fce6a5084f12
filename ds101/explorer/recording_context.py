"""The context for running a single handler in isolation and recording its effects in order.

A `RecordingContext` is the `Context` that the node sees. Random choices follow a script, so that the handler can be run
once for each possible outcome. Anything that the search cannot enumerate, such as reading the clock or making a large
or continuous draw, ends the run with an error that points to the user's line of code.
"""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from random import Random

from ds101.explorer.scripted_random import NodeRandom, ScriptedRandom
from ds101.model.node import Node
from ds101.model.source_location import current_user_line
from ds101.model.storage import Storage
from ds101.world.effects import OutgoingMessage, Printed, Saved, TimerRequest
from ds101.world.handler_run import NodeContext

__all__ = ["CapturedStdout", "ClockOrDrawError", "NondeterminismError", "RecordingContext", "ScriptedRandom"]


class NondeterminismError(BaseException):
    """Raised when a handler does something whose outcomes the model checker cannot enumerate.

    A handler could catch this exception to detect the model checker, and then misbehave only in the other runtimes.
    To prevent that, `RecordingContext.check` raises it again after the handler returns.
    """


class ClockOrDrawError(NondeterminismError):
    """A handler read its clock or made a draw with too many outcomes. The other runtimes allow both."""


class RecordingContext(NodeContext):
    """A record of one handler run: its `effects` in order, and the number of `options` for each random choice."""

    def __init__(
        self,
        name: str,
        nodes: tuple[str, ...],
        node_class: type[Node],
        saved: Mapping[str, bytes],
        choices: ScriptedRandom,
        script: Sequence[int],
        perturbed: bool = False,
        keeps_order: bool = False,
    ) -> None:
        super().__init__(name, tuple(other for other in nodes if other != name), nodes, node_class)
        self.script = script
        self.keeps_order = keeps_order  # If true, the order of dict keys is part of the state.
        self.perturbed = perturbed  # If true, this run is a repeat that checks for determinism.
        choices.context = self
        self.random: Random = choices
        NodeRandom.current = choices
        self.storage = Storage(self.save, saved)
        self.options: list[int] = []
        self.unsupported = ""  # The reason that the search cannot follow this run, if any.

    def refuse(self, reason: str) -> NondeterminismError:
        """Record that the handler did something unsupported, and return the error to raise."""
        self.unsupported = self.unsupported or reason
        return ClockOrDrawError(reason)

    def check(self) -> None:
        """Raise the error from `refuse` again, in case the handler caught it."""
        if self.unsupported:
            raise ClockOrDrawError(self.unsupported)

    def now(self) -> float:
        raise self.refuse(f"{current_user_line()} calls now(), but the model checker has no clock. Use timers instead.")

    def choose(self, options: int) -> int:
        """Return the next choice from the script, or 0 if the script has run out."""
        index = len(self.options)
        self.options.append(options)
        return self.script[index] if index < len(self.script) else 0

    def saves(self) -> list[Saved]:
        """Return the storage writes, in order."""
        return [effect for effect in self.effects if isinstance(effect, Saved)]

    def sends(self) -> list[OutgoingMessage]:
        """Return the messages to send when the handler returns, in order."""
        return [effect for effect in self.effects if isinstance(effect, OutgoingMessage)]

    def timer_requests(self) -> list[TimerRequest]:
        """Return the requests to set or cancel timers, in order."""
        return [effect for effect in self.effects if isinstance(effect, TimerRequest)]


class CapturedStdout(io.TextIOBase):
    """A replacement for standard output that records each line a handler prints as an effect."""

    def __init__(self, context: RecordingContext) -> None:
        self._context, self._line = context, ""

    def writable(self) -> bool:
        return True

    def write(self, text: str) -> int:
        *lines, self._line = (self._line + text).split("\n")
        self._context.effects += map(Printed, lines)
        return len(text)
