"""A temporary copy of the student's node, which answers the message types that a test peer cannot know.

A solution with pre-vote starts an election only after a majority has answered a message that the student defined. Only
the student's code knows that answer. A node that has the sender's term and log, and knows of no leader, grants every
pre-vote, so the sender goes on to a real election just as a solution without pre-vote does. The real vote is still the
test peer's decision.
"""

from __future__ import annotations

from typing import Any

import msgspec

from ds101.labs.lab12.given import RequestVote
from ds101.model.messages import Message, Timer, decode_body
from ds101.model.node import handler_for, start_node
from ds101.simulation.simulated_node import ArmedTimer, SimulatedNode
from ds101.units import Seconds
from ds101.world.effects import OutgoingMessage, TimerKey

MAX_TIMERS = 2000  # This is enough for a tick every 10 ms, and it stops a timer that sets itself without a delay.


def is_own(event: Message | Timer) -> bool:
    """Return whether the student defined the type of a message or timer."""
    return not type(event).__module__.startswith("ds101.")


class Responder(SimulatedNode):
    """A node with a test peer's name that starts from the storage of the student's node, and has no effect on the run.

    It is a `SimulatedNode` so that the judge runs it like any other node, in the sandbox that belongs to its name.
    """

    def __init__(self, name: str, student: SimulatedNode) -> None:
        super().__init__(name, student.node_class, student.network, seed=str(student.lamport))
        self.disk = dict(student.disk)
        self._sent: list[OutgoingMessage] = []
        self._pending: dict[TimerKey, ArmedTimer] = {}

    def answers(self, message: Message, sender: str) -> list[Message]:
        """Return the messages of the student's own types that this node sends back in response to a message."""
        if handler_for(self.node_class, type(message)) is None:
            return []
        self._start_long_ago()
        self._sent.clear()
        self._handle(message, sender)
        replies = [self._decode(sent) for sent in self._sent if sent.to == sender]
        return [reply for reply in replies if is_own(reply)]

    def _start_long_ago(self, max_timers: int = MAX_TIMERS) -> None:
        """Start the node and let time pass, because a node that has just started may assume that there is a leader.

        Any timer may end that assumption, so all of them fire when they are due. Only a real election must not begin,
        because the node would leave the sender's term. In that case, it starts over and stops just before that timer.
        """
        settings: Any = self.node_class
        present = self.network.queue.now
        self._pending.clear()
        self._sent.clear()
        self.new_incarnation()
        self.clock.skew(-2 * settings.ELECTION_TIMEOUT[1], 1.0)
        self.run_handler("start", start_node, self.node)
        for fired in range(max_timers):
            key = min(self._pending, key=lambda key: self._pending[key].at, default=None)
            if key is None or self._pending[key].at > present:
                break
            due = self._pending.pop(key)
            self.clock.skew(due.at - present, 1.0)
            self._handle(due.timer)
            if any(sent.type == RequestVote.__name__ for sent in self._sent):
                self._start_long_ago(max_timers=fired)
                return
            self._sent.clear()
        self.clock.skew(0.0, 1.0)

    def _handle(self, event: Message | Timer, *sender: str) -> None:
        if self.alive:
            self.run_handler(type(event).__name__, self.handler(type(event)), event, *sender)

    def _decode(self, sent: OutgoingMessage) -> Any:
        network: Any = self.network
        return decode_body(network.types[sent.type], msgspec.json.decode(sent.body))

    def transmit(self, message: OutgoingMessage) -> None:
        self._sent.append(message)

    def write(self, key: str, data: bytes | None) -> None:
        pass

    def start_timer(self, key: TimerKey, timer: Timer, seconds: Seconds) -> None:
        self._pending[key] = ArmedTimer(timer, self.now() + seconds, cause=0)

    def stop_timer(self, key: TimerKey) -> None:
        self._pending.pop(key, None)

    def record(self, *_: Any, **__: Any) -> int:
        return 0
