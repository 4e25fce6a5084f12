"""A simulation's journal, written as a Python script that reproduces the run exactly."""

from typing import Any

import msgspec

from ds101.live.script import Script, format_call
from ds101.simulation.journal import MAX_INPUTS, Input, Journal, Position, Request
from ds101.units import Seconds
from ds101.world.faults import Fault, Partition

IMPORTS = {
    "with suppress(": "from contextlib import suppress",
    "suppress(Ds101Error)": "from ds101.errors import Ds101Error",
    "world.hold(faults.": "from ds101.world import faults",
}


class JournalScript:
    """A writer that keeps the lines that it has produced, because a view asks for them many times a second."""

    def __init__(self, first: str, journal: Journal) -> None:
        self.journal = journal
        self._lines = [first]
        self._written = 0
        self._position = Position(steps=0, now=0.0, settled=False, errors=0, events=0)
        self._created: dict[object, int] = {}  # The line that created each fault and call.
        self._variables: dict[object, str] = {}

    def script(self, position: Position) -> Script:
        """Return the script for the run up to its current position."""
        for entry in self.journal.inputs[self._written :]:
            self._write(entry)
        self._written = len(self.journal.inputs)
        lines = [*self._lines, *_advance(self._position, self.journal.end or position)]
        if self.journal.end is not None:
            lines.append(f"# The run continues, but only its first {MAX_INPUTS:,} faults and calls are kept.")
        text = "\n".join(lines)
        script = Script(lines[0], position.now)
        script.lines = [*(line for needle, line in IMPORTS.items() if needle in text), *lines]
        return script

    def _write(self, entry: Input) -> None:
        if entry.method in ("schedule", "action"):  # Only the effects of a scheduled function can be written down.
            return
        self._lines += _advance(self._position, entry.before)
        self._lines += self._statements(entry)
        if entry.after.errors > entry.before.errors:
            self._lines.append(_suppressed("world.step(0)"))
        self._position = entry.after

    def _statements(self, entry: Input) -> list[str]:
        match entry.method, entry.arguments:
            case "send" | "start", (Request() as request, call):
                self._created[call] = len(self._lines)
                client = "world" if request.client == "c1" else f"world.client({request.client!r})"
                line = f"{client}.{entry.method}({request.node!r}, {request.as_sent()!r})"
                return [_suppressed(line) if request.invalid else line]
            case "retry" | "give_up", (call,):
                return [f"{self._variable(call, 'call')}.{entry.method}()"]
            case "hold", (fault, name):
                self._created[name] = len(self._lines)
                return [_hold(fault)]
            case "end", (names,):
                return [f"{self._variable(name, 'fault')}.end()" for name in names]
            case "heal", _:
                return [format_call("heal")]
            case "intercept", (message, None):
                return [format_call("intercept", message)]
            case "resume", (node, timers_first):
                return [f"world.resume({node!r}{'' if timers_first else ', timers_first=False'})"]
            case method, arguments:
                return [format_call(method, *arguments)]

    def _variable(self, key: object, prefix: str) -> str:
        """Return the variable that holds a fault or a call. The assignment is added when it is first needed."""
        if key not in self._variables:
            name = self._variables[key] = f"{prefix}{len(self._variables) + 1}"
            self._lines[self._created[key]] = f"{name} = {self._lines[self._created[key]]}"
        return self._variables[key]


def _hold(fault: Fault) -> str:
    if isinstance(fault, Partition):
        sides = ", ".join(repr(list(side)) for side in fault.sides)
        return f"world.partition({sides}{', one_way=True' if fault.one_way else ''})"
    values: list[tuple[Any, Any]] = [(field, getattr(fault, field.name)) for field in msgspec.structs.fields(fault)]
    arguments = ", ".join(f"{field.name}={value!r}" for field, value in values if value != field.default)
    return f"world.hold(faults.{type(fault).__name__}({arguments}))"


def _advance(start: Position, end: Position) -> list[str]:
    """Return the statements that run a simulation from one position to another."""
    if start[:2] == end[:2]:
        return []
    seconds = _exact_difference(start.now, end.now) if end.settled else None
    line = (
        f"world.step({end.steps - start.steps}, until={end.now!r})" if seconds is None else f"world.wait({seconds!r})"
    )
    return [_suppressed(line) if end.errors > start.errors else line]


def _exact_difference(start: Seconds, end: Seconds) -> Seconds | None:
    """Return a short duration that leads from `start` exactly to `end` in floating point, or None if there is none."""
    return next((seconds for seconds in (round(end - start, 9), end - start) if start + seconds == end), None)


def _suppressed(statement: str) -> str:
    return f"with suppress(Ds101Error): {statement}"
