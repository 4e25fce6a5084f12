"""Running several clients concurrently, each with one call in flight at a time."""

from collections.abc import Generator, Iterable
from typing import Any

from ds101.errors import Mistake, Timeout, Unreachable
from ds101.history import Call, Operation, Workload
from ds101.model.arguments import check_seconds
from ds101.units import Seconds
from ds101.world.client import Client, PendingCall
from ds101.world.engine import Engine


def run_workload(engine: Engine, workload: Workload, timeout: Seconds) -> list[Operation]:
    """Run every client to the end of its steps, and return the resulting operations."""
    first = len(engine.operations)
    runs = [_ClientRun(engine, name, steps, timeout) for name, steps in workload.items()]
    for run in runs:
        run.advance(None)

    def all_finished() -> bool:  # This is called after every event, so it has to be cheap.
        while runs and runs[-1].finished:
            runs.pop()
        return not runs

    engine.run_until(all_finished, None)
    engine.check()
    return engine.operations[first:]


class _ClientRun:
    """The progress of one client through its steps."""

    def __init__(self, engine: Engine, name: str, steps: Any, timeout: Seconds) -> None:
        self._engine = engine
        self._client = Client(engine, name)
        self._timeout = timeout
        if not isinstance(steps, Iterable):
            raise Mistake(f"The steps of {name} must be a list or a generator of Call objects, but they are {steps!r}.")
        self._steps: Any = steps if isinstance(steps, Generator) else iter(steps)
        self._started = self.finished = False
        self._pending: PendingCall | None = None

    def advance(self, reply: Any) -> None:
        """Take the next step, if there is one."""
        try:
            takes_replies = self._started and isinstance(self._steps, Generator)
            call = self._steps.send(reply) if takes_replies else next(self._steps)
        except StopIteration:
            self.finished = True
            return
        self._started = True
        if not isinstance(call, Call):
            raise Mistake(f"Each step of a workload must be a Call, such as Call('n1', Get('x')), but one is {call!r}.")
        timeout = self._timeout if call.timeout is None else call.timeout
        check_seconds("timeout", timeout, may_be_negative=False)
        check_seconds("after", call.after)
        self._engine.later(call.after, lambda: self._begin(call, timeout))

    def _begin(self, call: Call, timeout: Seconds) -> None:
        pending = self._pending = self._client.start(call.node, call.request)
        pending.when_done(lambda: self._engine.soon(lambda: self._end(pending)))
        self._engine.later(timeout, lambda: self._expire(pending))

    def _expire(self, pending: PendingCall) -> None:
        if pending is self._pending and not pending.done:
            pending.give_up()
            self._end(pending)

    def _end(self, pending: PendingCall) -> None:
        """Continue with the call's reply, or with None if there is none. An error in a node is raised instead."""
        if pending is not self._pending:
            return
        self._pending = None
        self.advance(_outcome(pending) if pending.done else None)


def _outcome(pending: PendingCall) -> Any:
    try:
        return pending.reply.result()
    except Timeout, Unreachable:  # The history records the outcome, and the evidence counts the calls that completed.
        return None
