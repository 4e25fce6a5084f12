"""The detection of changes to a variable that simulated nodes share, such as a helper class's dict.

Simulated nodes live in one process, so they share every class attribute, default argument and global. Real nodes each
have their own copy, which a restart resets. Only a second run could tell whether that matters, and it would repeat the
handlers' side effects. We therefore refuse any change, and only read the variables, without calling the user's methods.

They are compared before and after each **period**, which is a series of handlers with no action of the user's script
in between. To keep that cheap, only periods 1, 2, 4, 8 and so on compare everything. The others compare the variables
that are most likely to change, and only the length of a large collection.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from functools import lru_cache, partial
from itertools import islice
from operator import is_
from random import Random
from types import BuiltinFunctionType, FunctionType, ModuleType
from typing import Any, NamedTuple

from ds101.introspection.code_transfer import Reference
from ds101.introspection.real_inputs import MONITOR, SAMPLES
from ds101.introspection.shared_objects import SharedObjects, States, changes
from ds101.introspection.shared_variables import Reach, Variable, is_special
from ds101.introspection.state import IMMUTABLE, MUTABLE
from ds101.introspection.substitutes import DEFAULT_GENERATOR, Substitution
from ds101.model.mode import current_mode
from ds101.simulation.start_time import on_simulated_clock
from ds101.text import join_names

MAX_LIKELY = 12  # Every period compares this many namespaces, and at least as many mutable objects.
MAX_LIKELY_PARTS = 4  # Only this many of those objects may be parts of one nested collection.
MAX_VARIABLES = 1_000
MAX_PARTS = 32  # The number of collections that we watch inside one nested collection.
SMALL = 64  # Every period compares the items of a collection up to this length.
LARGE = 10_000  # No period compares the items of a longer collection.
MAX_NESTED = 16  # The number of a collection's items in which we look for more variables.
EARLY_HANDLERS = 64  # Small objects are compared after each of these, because a later handler may undo a change.
MAX_REPLACED = 8  # A cached program is scanned again once this many of its values have been replaced.

Reading = dict[Any, Any] | list[Any]  # The contents of a namespace, or any other sequence of values to compare.

_CODE = (type, FunctionType, BuiltinFunctionType, ModuleType)


def describe_sharing(names: Iterable[str]) -> str:
    """Return the reason that a simulation in which the nodes changed these variables shows nothing, and the remedy."""
    return (
        f"Simulated nodes share and change {join_names(names)}. On real processes, each node would have its own copy "
        "and lose it in a crash. Keep such a value in self or self.storage. To cache a function's results, use "
        "functools.cache, and to collect events, use self.log or the trace."
    )


class _Probe(NamedTuple):
    name: str  # As in `Variable`, `{}` stands for the name of an attribute.
    read: Callable[[], Reading]
    cached: tuple[str, ...] = ()  # Like `functools.cache`, a `cached_property` may store its first result.


class SharedMemoryWatch:
    """The observer of one simulation's shared variables.

    Attributes:
        program: The nodes' variables, or None if they are not watched.
        changed: The names of the variables that the nodes have changed.
        substitution: What replaces the clocks and generators in the variables, or None if they hold none.
    """

    def __init__(self, classes: Iterable[type], reachable: Iterable[Reference]) -> None:
        self.program: _Program | None = None
        self.changed: dict[str, None] = {}
        self.substitution: Substitution | None = None
        if current_mode().isolates_nodes:
            with suppress(Exception):  # No object of the user's, however unusual, may make a diagnostic fail the run.
                self.program = _program_of(tuple(dict.fromkeys(classes)), reachable)
                self.changed = self.program.changed
                self.substitution = self.program.substitution
        self._periods = 0
        self._before: list[tuple[_Probe, Reading]] | None = None
        self._states: States = []
        self._early_handlers = EARLY_HANDLERS
        self._changed_probes: set[_Probe] = set()

    def begin_period(self) -> None:
        """Read the variables before a handler runs, unless a period has already begun."""
        if next(SAMPLES):
            MONITOR.switch_on()
        if self._states and self._early_handlers:
            self._early_handlers -= 1
            self.changed.update(dict.fromkeys(changes(self._states, is_thorough=False)))
        if self._before is not None or self.program is None:
            return
        self._periods += 1
        self._before = []
        with suppress(Exception):  # Another thread may be changing a collection. The next period compares it again.
            for call in self.program.new_cached_calls():  # The script may have made these calls, and any changes.
                self.program.add_cached_result(call)
            if is_thorough := self._periods.bit_count() == 1:
                self.program.add_replaced_values()
                probes = self.program.probes
            else:
                probes = [probe for probe in self.program.likely if probe not in self._changed_probes]
            self._before = [(probe, probe.read()) for probe in probes]
            self._states = self.program.objects.states(is_thorough=is_thorough)

    def end_period(self) -> None:
        """Note what the handlers have changed, before the user's script can change anything itself."""
        readings, self._before = self._before, None
        if readings is None or self.program is None:
            return
        if self._states:
            self.changed.update(dict.fromkeys(changes(self._states, is_thorough=True)))
            self._states = []
        with suppress(Exception):
            for call in self.program.new_cached_calls():
                if self.program.add_cached_result(call) and call.was_modified():
                    self.changed[call.name] = None
            for probe, before in readings:
                if names := _changes(probe, before):
                    self._changed_probes.add(probe)
                    self.changed.update(dict.fromkeys(names))


class _Program(Reach):
    """The variables that some node classes can reach, found in a time that does not grow with the size of their data.

    Attributes:
        probes: A probe for each variable.
        likely: Cheap probes for the variables that hold data, as opposed to only functions and classes.
        objects: The objects of libraries.
        replaced: The number of values that were added after the first scan.
        changed: The variables that any run has changed. A later run may find its values there, and change nothing.
        substitution: As for `SharedMemoryWatch`.
    """

    def __init__(self, classes: tuple[type, ...]) -> None:
        self.probes: list[_Probe] = []
        self.likely: list[_Probe] = []
        self.replaced = 0
        self._parts_seen = Counter[str]()
        super().__init__(None)
        for cls in classes:
            self.add(cls, "")
        self.changed: dict[str, None] = {}
        self.objects = SharedObjects(self)
        substitution = Substitution(self)
        self.objects.add_substitutes(substitution)
        for variable in self.variables:
            contents = {key: value for key, value in variable.read().items() if not _has_own_state(value)}
            substitution.add(variable, contents, partial(on_simulated_clock, names=self.names))
        self.substitution = substitution if substitution.is_needed else None

    def add_replaced_values(self) -> None:
        """Follow assignments such as `Table.rows = {}`, with which a script resets a variable."""
        for variable in tuple(self.variables):
            for key, value in variable.read().items():
                if type(value) not in IMMUTABLE and id(value) not in self._identities and not is_special(key):
                    self.replaced += 1
                    self._parts_seen.clear()
                    self.add(value, variable.name_of(key))
        self.objects.update()

    def _parts(self, value: Any, name: str) -> Iterator[tuple[Any, str]]:
        with suppress(Exception):  # An object that resists inspection is skipped, but no other is.
            yield from self._watched_parts(value, name)

    def _watched_parts(self, value: Any, name: str) -> Iterator[tuple[Any, str]]:
        kind = type(value)
        if len(self.probes) >= MAX_VARIABLES:
            return
        if issubclass(kind, type(Enum)):  # The class itself is not watched, because a `Flag` caches its combinations.
            yield from ((member, name) for member in value.__members__.values())
        elif kind is Random and value is not DEFAULT_GENERATOR:  # Each node has a substitute for that one.
            self.probes.append(_Probe(name, lambda: [hash(value.getstate())]))
        elif kind is dict and "{}" in name:  # This holds a function's keyword-only defaults.
            yield from self._variable(Variable(name, value.copy, value.update))
        elif issubclass(kind, _COLLECTIONS):
            self._parts_seen[name] += 1
            if name and self._parts_seen[name] > MAX_PARTS:
                return
            # A subclass's own methods may have effects, as when reading an LRU cache reorders it.
            base: Any = next(base for base in _COLLECTIONS if issubclass(kind, base))
            if base in MUTABLE:
                read = partial(_items, base, value)
                self._add_probe(_Probe(name, partial(read, LARGE)), _Probe(name, partial(read, SMALL)))
            items = dict.values(value) if base is dict else base.__iter__(value)
            yield from ((item, name) for item in islice(items, MAX_NESTED))
        else:
            yield from super()._parts(value, name)

    def _variable(self, variable: Variable) -> Iterator[tuple[Any, str]]:
        probe = _Probe(variable.name, variable.read, variable.cached)
        self.probes.append(probe)
        if len(self.likely) < MAX_LIKELY and any(_is_data(*entry) for entry in variable.read().items()):
            self.likely.append(probe)
        return super()._variable(variable)

    def _add_probe(self, probe: _Probe, cheaper: _Probe | None = None) -> None:
        """Add a mutable object. These have room of their own, so that many named constants cannot crowd them out."""
        self.probes.append(probe)
        namesakes = sum(other.name == probe.name for other in self.likely)
        if len(self.likely) < 2 * MAX_LIKELY and namesakes < MAX_LIKELY_PARTS:
            self.likely.append(cheaper or probe)


_COLLECTIONS = (*MUTABLE, tuple, frozenset)


@lru_cache(8)  # A search runs many short simulations of the same classes.
def _cached_program(classes: tuple[type, ...], _code: tuple[object, ...]) -> _Program:
    return _Program(classes)


def _program_of(classes: tuple[type, ...], reachable: Iterable[Reference]) -> _Program:
    # A notebook can define a helper again without defining the nodes again, which makes a different program.
    code = tuple(reference.value for reference in reachable if isinstance(reference.value, _CODE))
    if _cached_program(classes, code).replaced > MAX_REPLACED:
        _cached_program.cache_clear()
    return _cached_program(classes, code)


def _has_own_state(value: Any) -> bool:
    """Return whether a value is an iterator or a generator, which is watched like any variable and not replaced."""
    return hasattr(type(value), "__next__") or type(value) is Random


def _is_data(key: Any, value: Any) -> bool:
    return not (callable(value) or is_special(key) or type(value) is ModuleType or hasattr(type(value), "__get__"))


def _items(base: Any, collection: Any, limit: int) -> list[Any]:
    """Return a collection's length, followed by its items unless there are more than `limit`."""
    length = base.__len__(collection)
    if length > limit:
        return [length]
    return [length, *base.__iter__(collection), *(dict.values(collection) if base is dict else ())]


def _changes(probe: _Probe, before: Any) -> list[str]:
    """Return the names of the values that differ from an earlier reading."""
    after: Any = probe.read()
    has_same_length = len(before) == len(after)
    if type(before) is list:
        # The first value is computed, and the others are the user's own objects.
        is_same = has_same_length and before[0] == after[0] and all(map(is_, before[1:], after[1:]))
        return [] if is_same else [probe.name]
    if has_same_length and all(map(is_, before.values(), after.values())):
        return []
    missing = object()
    keys = [key for key in before | after if before.get(key, missing) is not after.get(key, missing)]
    keys = [key for key in keys if key in before or key not in probe.cached]
    return [probe.name.replace("{}", key) for key in keys if not is_special(key)]
