"""The engine with the two additions that the live view needs: a lock and a journal.

The view handles clicks on a different thread than the notebook's cells, so commands hold a lock. It can also rewind a
run, so each command is written to a journal (`journal.py`), which `rewind.py` replays on a new engine.
"""

from collections.abc import Callable
from contextlib import suppress
from functools import partial, wraps
from threading import RLock
from typing import Any, cast

from ds101.errors import Mistake
from ds101.event import Event
from ds101.model.messages import Message
from ds101.simulation.engine import SimulatedEngine
from ds101.simulation.journal import Input, Journal, Position, Request
from ds101.units import Seconds
from ds101.world.effects import outgoing
from ds101.world.engine import ReplyListener
from ds101.world.faults import Fault, Partition


def exclusive[Method: Callable[..., Any]](method: Method) -> Method:
    """Make a method hold the engine's lock."""

    @wraps(method)
    def locked(self: ReplayableEngine, *args: Any, **kwargs: Any) -> Any:
        with self.lock:
            return method(self, *args, **kwargs)

    return cast(Method, locked)


def journaled[Method: Callable[..., Any]](name: str, method: Method) -> Method:
    """Make a method hold the engine's lock, and record each of its calls in the journal under this name."""

    @wraps(method)
    def recorded(self: ReplayableEngine, *arguments: Any) -> None:
        with self.lock:
            before = self.position()
            method(self, *arguments)
            self._journal(before, name, *arguments)

    return cast(Method, recorded)


class ReplayableEngine(SimulatedEngine):
    """The `Engine` of a `Simulation`, which any thread may use and whose run can be replayed."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.lock = RLock()  # Reentrant, because a scheduled action may call `World` methods while another one waits.
        self.journal = Journal()
        self.rewinds = 0

    # A replay does not repeat these methods, so they need only the lock.
    run_until = exclusive(SimulatedEngine.run_until)
    soon = exclusive(SimulatedEngine.soon)
    note_operation = exclusive(SimulatedEngine.note_operation)
    snapshot = exclusive(SimulatedEngine.snapshot)
    trace = exclusive(SimulatedEngine.trace)

    # A replay repeats these with the same arguments.
    kill = journaled("crash", SimulatedEngine.kill)
    revive = journaled("restart", SimulatedEngine.revive)
    pause = journaled("pause", SimulatedEngine.pause)
    resume = journaled("resume", SimulatedEngine.resume)
    postpone_timers = journaled("postpone_timers", SimulatedEngine.postpone_timers)
    release_timers = journaled("release_timers", SimulatedEngine.release_timers)
    skew = journaled("skew", SimulatedEngine.skew)
    redeliver = journaled("redeliver", SimulatedEngine.redeliver)

    # Commands whose entry in the journal depends on their outcome

    @exclusive
    def request(
        self, address: str, node: str, message: Message, caller: ReplyListener | None, cause: str | None
    ) -> None:
        before = self.position()
        client = address.rpartition(".")[0]
        request = Request(client, node, message)
        try:
            request.body = self.send_request(address, node, message, caller, cause)
        except Exception:
            # The message could not be encoded. The attempt has used up an address, so a replay must repeat it.
            request.invalid = True
            raise
        else:
            if request.body is None:
                # A refused request was never encoded, but a replay needs its fields as they are now.
                with suppress(Mistake):
                    request.body = outgoing((node,), message, self.network.machines)[0].body
        finally:
            self.journal.add_request(before, self.position(), request, caller)

    @exclusive
    def hang_up(self, address: str) -> None:
        caller = self.network.calls.get(address)
        super().hang_up(address)
        if caller is not None:
            self._journal(self.position(), "give_up", caller)

    @exclusive
    def intercept(self, message: str, delay: Seconds | None) -> bool:
        before = self.position()
        found = super().intercept(message, delay)
        if found:
            self._journal(before, "intercept", message, delay)
        return found

    @exclusive
    def add_fault(self, fault: Fault) -> str:
        before = self.position()
        name = super().add_fault(fault)
        self._journal(before, "hold", fault, name)
        return name

    @exclusive
    def end(self, names: list[str]) -> None:
        before = self.position()
        partitions = [name for name, fault in self.faults.items() if isinstance(fault, Partition)]
        ended = [name for name in dict.fromkeys(names) if name in self.faults]
        super().end(names)
        if not ended:
            return
        if ended == partitions:
            self._journal(before, "heal", ended)
        else:
            self._journal(before, "end", ended)

    # Scheduled actions. A replay omits them, because whatever they did is in the journal, so they are not steps.

    @exclusive
    def later(self, seconds: Seconds, action: Callable[[], object]) -> None:
        super().later(seconds, partial(self._run_action, action))

    def _run_action(self, action: Callable[[], object]) -> None:
        self.journal.actions += 1
        self.network.shared_memory.end_period()
        action()

    @exclusive
    def schedule(self, seconds: Seconds, action: Callable[[], object]) -> None:
        """Like `later`, but keep the action pending if the run is rewound to a time before it."""
        before = self.position()
        self.queue.at(self.queue.now + seconds, self._run_scheduled, action)
        self._journal(before, "schedule", seconds, action)

    def _run_scheduled(self, action: Callable[[], object]) -> None:
        self.journal.actions += 1
        self._journal(self.position(), "action", action)
        if not self.journal.replaying:
            self.network.shared_memory.end_period()
            action()

    @exclusive
    def skip(self, action: Callable[[], object]) -> None:
        """Remove an action that was passed to `schedule`."""
        before = self.position()
        self.queue.cancel(self._run_scheduled, action)
        self._journal(before, "action", action)

    # Positions in the run

    @property
    def steps(self) -> int:
        """The number of message arrivals and timer checks so far."""
        return self.queue.executed - self.journal.actions

    def position(self) -> Position:
        """Return the current point in the run."""
        now = self.queue.now
        is_settled = self.queue.next_at > now
        return Position(self.steps, now, is_settled, self.network.pending_errors.count, self.record.count)

    def _journal(self, before: Position, method: str, *arguments: Any) -> None:
        self.journal.add(Input(before, self.position(), method, arguments))

    @exclusive
    def step(self, count: int, until: Seconds) -> None:
        """See `Simulation.step`."""
        target = self.steps + count
        self.run_until(lambda: self.steps >= target, None)
        self.queue.now = max(self.queue.now, min(until, self.queue.next_at))

    def take_over(self, other: ReplayableEngine) -> None:
        """Continue from the state of another engine, keeping this engine's lock and limits."""
        other.queue.max_zero_delay_actions = self.queue.max_zero_delay_actions
        other.rewinds = self.rewinds + 1
        vars(self).update(vars(other), lock=self.lock, limits=self.limits)

    # What the view draws

    @exclusive
    def since(self, count: int) -> list[Event]:
        """Return the events after the first `count`."""
        return self.record.since(count)

    @exclusive
    def in_flight(self) -> dict[str, Seconds]:
        """Return the arrival time of each message in flight, keyed by the id of its send event."""
        return {f"e{number}": when for number, when in self.network.in_flight().items()}
