"""The detection of simulated nodes that communicate through a variable, such as a helper class's dict.

Simulated nodes live in one process, so they share every class attribute, default argument and global. Real nodes each
have their own copy, which a restart resets. Many changes to such a variable are harmless, like those of a cache or of
a list in which a test collects events, so forbidding all of them would reject correct programs. Instead, a run that has
changed one is replayed with a private copy for each incarnation, and it is an error if the nodes then act differently.
"""

from __future__ import annotations

import io
import logging
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, redirect_stdout, suppress
from contextvars import Context, ContextVar
from dataclasses import replace
from functools import partial
from itertools import count
from typing import Any, NamedTuple

from ds101.errors import Ds101Error, Mistake
from ds101.model.code_transfer import Reference
from ds101.model.node import Node, attributes_of
from ds101.model.pickler import count_arguments
from ds101.model.shared_variables import Contents, Reach, Variable, are_equal, entries, is_special
from ds101.model.stable_text import stable_repr
from ds101.simulation.replayable_engine import ReplayableEngine
from ds101.simulation.rewind import Checkpoint, Replay
from ds101.world.effects import is_client
from ds101.world.step_observer import HandlerCall, step_observer

ALWAYS_CHECKED_EVENTS = 200  # A longer run is checked each time that its length has doubled, and at its end.
MAX_CACHED_PROGRAMS = 32
MAX_SUSPECTS = 8  # The number of variables that are tried one by one, to name the one that matters.
ACTIONS = ("send", "fire", "crash")  # Logging a shared counter is harmless, so log lines are not compared.

Snapshot = dict[Variable, Contents]


class Variables(NamedTuple):
    """The variables of a program, as they are and in a form that can also restore an `itertools.count`."""

    plain: list[Variable]
    restorable: list[Variable]


class _Count(str):
    """The `repr` of an `itertools.count`, which is the only way to read its position without advancing it."""

    def rebuild(self) -> Iterator[Any]:
        return count(*count_arguments(self))


_is_allowed = ContextVar("is_sharing_allowed", default=False)
# The variables of recent programs, by the IDs of all that their code can reach. The references keep the IDs valid.
_programs: dict[tuple[int, ...], tuple[Sequence[Reference], Variables]] = {}


@contextmanager
def allowing_shared_memory() -> Iterator[None]:
    """Skip the detection. A lab needs this, because its harness may share memory on purpose."""
    token = _is_allowed.set(True)
    try:
        yield
    finally:
        _is_allowed.reset(token)


class SharedMemoryCheck:
    """The check for one simulation. Create it before the nodes start.

    Args:
        engine: The engine of the simulation.
        new_engine: Creates another engine with the same arguments.
    """

    def __init__(self, engine: ReplayableEngine, new_engine: Callable[[], ReplayableEngine]) -> None:
        self._engine = engine
        self._new_engine = new_engine
        self._variables = Variables([], []) if _is_allowed.get() else _variables_of(engine)
        self._initial = _snapshot(self._variables.restorable)
        self._checked_events = 0

    def check_now_and_then(self) -> None:
        """Call `check`, but so rarely that all replays together take time in proportion to the run."""
        events = self._engine.record.count
        if events <= ALWAYS_CHECKED_EVENTS or events >= 2 * self._checked_events:
            self.check()

    def check(self) -> None:
        """Raise `Mistake` if the run so far depends on a variable that the nodes share."""
        engine = self._engine
        is_replayable = engine.journal.end is None and not (engine.journal.replaying or engine.record.cut)
        if not is_replayable or engine.record.count == self._checked_events:
            return
        self._checked_events = engine.record.count
        changed = [variable for variable, contents in self._initial.items() if _has_changed(variable, contents)]
        if not changed:
            return
        behavior = _behavior_of(engine)
        if self._replay(changed) == behavior:
            return
        if self._replay([]) != behavior:  # Something else varies, such as a setting that the user's script assigns.
            return
        suspects = (variable for variable in changed[:MAX_SUSPECTS] if self._replay([variable]) != behavior)
        culprit = next(suspects, changed[0])
        name = culprit.name_of(next(iter(_changed_keys(self._initial[culprit], culprit.read())), ""))
        self._initial = {}  # The error is reported only once.
        raise Mistake(
            f"The nodes depend on {name}, which they share and change. On real processes, each node would have its "
            "own copy and lose it in a crash, so this run would be different. Keep changing values in self."
        )

    def _replay(self, private: Sequence[Variable]) -> object:
        """Repeat the run with private copies of some variables, and return what the nodes did."""
        current = _snapshot(self._variables.plain)
        logging_level = logging.root.manager.disable
        try:
            _restore(self._initial)
            logging.disable()  # The nodes have already logged and printed everything once.
            with redirect_stdout(io.StringIO()):
                # An empty context hides the replay from the debugger and from the crash probe of a trial.
                return Context().run(self._replay_with, {variable: self._initial[variable] for variable in private})
        finally:
            logging.disable(logging_level)
            _restore(current)

    def _replay_with(self, private: Snapshot) -> object:
        step_observer.set(partial(_run_with_private_copies, private, {}))
        engine = self._new_engine()
        with suppress(Ds101Error):  # The run has taken another course, which its behavior shows.
            engine.start()
            Replay(engine, Checkpoint.of(self._engine)).run_unchecked()
        return _behavior_of(engine)


def _run_with_private_copies(initial: Snapshot, copies: dict[str, tuple[Node, Snapshot]], call: HandlerCall) -> None:
    node, contents = copies.get(call.node.id, (None, initial))
    _restore(contents if node is call.node else initial)  # Each incarnation has a new `Node` object.
    try:
        call.run()
    finally:
        copies[call.node.id] = call.node, _snapshot(list(initial))


def _behavior_of(engine: ReplayableEngine) -> object:
    """Return the actions of a run, the replies to its clients, and the final attributes of its nodes."""
    actions = []
    for kind, time, node, _, _, _, receiver, type_name, body, _ in engine.record.entries:
        if kind in ACTIONS:
            # The fields of other messages may differ, like an ID from a shared counter that only has to be fresh.
            actions.append((kind, time, node, receiver, type_name, body if is_client(receiver) else b""))
    machines = engine.network.machines.values()
    return actions, [stable_repr(attributes_of(machine.node)) for machine in machines if machine.alive]


def _variables_of(engine: ReplayableEngine) -> Variables:
    """Return the variables that the nodes can reach. They are cached, because a search runs many short trials."""
    key = tuple(id(reference.value) for reference in engine.reachable[1:])  # The first is a new list of the classes.
    if key not in _programs:
        if len(_programs) >= MAX_CACHED_PROGRAMS:
            _programs.clear()
        variables = Reach(tuple(engine.classes.values())).variables
        _programs[key] = engine.reachable, Variables(variables, list(map(_restorable, variables)))
    return _programs[key][1]


def _restorable(variable: Variable) -> Variable:
    """Return a variable that holds the position of each counter in it, because a counter changes in place."""
    if not any(type(value) is count for _, value in entries(variable.read())):
        return variable

    def read() -> Contents:
        return _converted(variable.read(), count, lambda counter: _Count(repr(counter)))

    def write(contents: Contents) -> None:
        variable.write(_converted(contents.copy(), _Count, _Count.rebuild))

    return replace(variable, read=read, write=write)


def _converted(contents: Contents, kind: type, convert: Callable[[Any], Any]) -> Contents:
    for key, value in list(entries(contents)):
        if type(value) is kind:
            contents[key] = convert(value)
    return contents


def _snapshot(variables: Sequence[Variable]) -> Snapshot:
    return {variable: variable.read() for variable in variables}


def _restore(snapshot: Snapshot) -> None:
    for variable, contents in snapshot.items():
        if _has_changed(variable, contents):
            variable.write(contents)


def _has_changed(variable: Variable, before: Contents) -> bool:
    after = variable.read()
    if are_equal(before, after):
        return False
    return variable.is_collection or bool(_changed_keys(before, after))


def _changed_keys(before: Contents, after: Contents) -> list[Any]:
    """Return the keys whose values differ, apart from the attributes that Python and libraries add to a class."""
    old, new = dict(entries(before)), dict(entries(after))
    differing = [key for key in old | new if key not in old or key not in new or not are_equal([old[key]], [new[key]])]
    return [key for key in differing if not is_special(key)]
