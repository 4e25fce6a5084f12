"""Substitutes for clocks, random generators and shared iterators, which let a runtime choose what a handler reads.

While a handler runs, the user's variables hold substitutes instead of such objects and the modules that contain them.
The modules themselves are never patched, so ds101, `logging` and other libraries see the real ones. In any other
thread, a substitute behaves like the real object.

A class such as `datetime` cannot be replaced, because libraries compare it by identity. Instead, the user's functions
get code in which looking up `now` on any class yields a substitute.

>>> class Stopped(InputSource):
...     def read(self, kind, call, variable):
...         return 0.0 if kind is Input.CLOCK else call()
>>> with Stopped():
...     substitute_for(time).time()
0.0
"""

import builtins
import datetime
import io
import os
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator
from enum import Enum, auto
from functools import partial
from types import BuiltinMethodType, CodeType, FunctionType, MethodType, MethodWrapperType, ModuleType
from typing import Any, Self

from ds101.introspection.bytecode import is_at_import, with_attribute_getters
from ds101.introspection.shared_variables import Contents, Reach, Variable, entries, is_special
from ds101.introspection.user_code import belongs_to_user

MODULES = frozenset({"time", "timeit", "datetime", "random", "os", "uuid", "secrets", "numpy", "numpy.random"})
DATE_READERS = ("now", "utcnow", "today")
# These modules have many other uses, so they need a substitute only if the code has one of these names.
_NEEDED_FOR = {"os": ("urandom",), "numpy": ("random",)}
_COUNTERS = ("time", "monotonic", "perf_counter", "process_time", "thread_time", "clock_gettime")
_CLOCKS = frozenset({*_COUNTERS, *(f"{name}_ns" for name in _COUNTERS)})
# These functions read the clock if they get this number of arguments. Otherwise, they only convert a time.
CALENDARS = {"localtime": 0, "gmtime": 0, "ctime": 0, "asctime": 0, "strftime": 1}
# For each function of `uuid` and `secrets`, how to make a result like a real one from a generator.
TOKENS: dict[str, Callable[[Any, Any, partial[Any]], Any]] = {
    **dict.fromkeys(("uuid1", "uuid4", "uuid6", "uuid7"), lambda draw, real, _: _uuid(draw, real)),
    **dict.fromkeys(("token_hex", "token_urlsafe"), lambda draw, real, _: draw.randbytes(len(real)).hex()[: len(real)]),
    **dict.fromkeys(("token_bytes", "urandom"), lambda draw, real, _: draw.randbytes(len(real))),
    "randbelow": lambda draw, _, call: draw.randrange(*call.args, *call.keywords.values()),
    "uuid8": lambda draw, _, call: _uuid8(draw, call),
}
_UUID8_BITS = {"a": 48, "b": 12, "c": 62}  # The width of each argument.
DEFAULT_GENERATOR = getattr(random.getstate, "__self__", None)  # The functions of `random` are its bound methods.
_import = builtins.__import__


class Input(Enum):
    """The kinds of function that reach outside a node."""

    CLOCK = auto()  # time.time()
    CALENDAR = auto()  # time.localtime()
    DATE = auto()  # datetime.now()
    SLEEP = auto()  # time.sleep(1)
    NEW_GENERATOR = auto()  # random.Random()
    DRAW = auto()  # random.choice(peers)
    TOKEN = auto()  # uuid.uuid4()
    NUMPY = auto()  # numpy.random.rand()
    NEXT_ITEM = auto()  # next(COUNTER)


class InputSource:
    """A context that answers the calls that substitutes receive in this thread."""

    def __enter__(self) -> Self:
        self._outer, _thread.source = _thread.source, self
        return self

    def __exit__(self, *_: object) -> None:
        _thread.source = self._outer

    def read(self, kind: Input, call: partial[Any], variable: str) -> Any:
        """Return the result of a call of the real function, which the user's code reached through this variable."""
        raise NotImplementedError


class _Thread(threading.local):
    source: InputSource | None = None


_thread = _Thread()


class Substitution:
    """A context in which the variables that some code can reach hold substitutes."""

    def __init__(self, reach: Reach) -> None:
        self._reach = reach
        self.pairs: dict[Variable, dict[Any, tuple[Any, Any]]] = {}  # By key: the real value and its substitute.
        self._codes: dict[FunctionType, tuple[CodeType, CodeType]] = {}  # The real code and its latest substitute.
        self._functions_seen = 0
        self._outer_imports: list[Any] = []
        self.add_functions()

    def add_functions(self) -> None:
        """Prepare code for the functions that have been reached since the last call, if they can read a date."""
        if self._functions_seen == len(self._reach.functions) or self._reach.names.isdisjoint(DATE_READERS):
            return
        if "datetime" in self._reach.imports or any(map(_provides_dates, self._reach.values)):
            for function in self._reach.functions[self._functions_seen :]:
                if (code := with_attribute_getters(function.__code__, _DATE_GETTERS)) is not function.__code__:
                    self._codes[function] = function.__code__, code
            self._functions_seen = len(self._reach.functions)

    def add(self, variable: Variable, contents: Contents, convert: Callable[[Any], Any] = lambda value: value) -> None:
        """Prepare substitutes for the values in a variable that need one. `convert` may replace any other value."""
        for key, value in entries(contents):
            if is_special(key) or not _needs_substitute(value, self._reach.names):
                continue
            substitute = convert(substitute_for(value, variable.name_of(key)))
            if substitute is not value:
                self.pairs.setdefault(variable, {})[key] = value, substitute

    @property
    def is_needed(self) -> bool:
        """Whether the code can reach an outside input."""
        return bool(self.pairs or self._codes) or self._imports_an_input

    @property
    def _imports_an_input(self) -> bool:
        return not MODULES.isdisjoint(self._reach.imports)

    def __enter__(self) -> None:
        self._outer_imports.append(builtins.__import__)
        if self._imports_an_input:
            builtins.__import__ = _import_substitute
        self._swap(install=True)

    def __exit__(self, *_: object) -> None:
        builtins.__import__ = self._outer_imports.pop()
        if not self._outer_imports:  # A callback may run a simulation inside another one.
            self._swap(install=False)

    def _swap(self, install: bool) -> None:
        """Put the substitutes into their variables or take them out, unless the code has assigned something else."""
        for variable, pairs in self.pairs.items():
            contents = variable.read()
            for key, value in list(entries(contents)):
                if key in pairs and value is pairs[key][not install]:
                    contents[key] = pairs[key][install]
            variable.write(contents)
        for function in self._codes:
            codes = self._codes[function]
            # The probe for the order of sets replaces code too.
            if install and all(function.__code__ is not code for code in codes):
                real = function.__code__
                codes = self._codes[function] = real, with_attribute_getters(real, _DATE_GETTERS)
            if function.__code__ is codes[not install]:
                function.__code__ = codes[install]


class Substitute:
    """A replacement for a module, class, function or generator, which passes every use on to the real one."""

    def __init__(self, real: Any, name: str) -> None:
        vars(self).update(_real=real, _name=name)

    def __getattr__(self, attribute: str) -> Any:
        return substitute_for(getattr(self._real, attribute), self._name)

    def __setattr__(self, attribute: str, value: Any) -> None:
        setattr(self._real, attribute, value)

    def __call__(self, *arguments: Any, **keywords: Any) -> Any:
        source = _thread.source
        kind = input_of(self._real)
        if source is None or kind is None:
            return self._real(*arguments, **keywords)
        return source.read(kind, partial(self._real, *arguments, **keywords), self._name)

    def __instancecheck__(self, instance: Any) -> bool:
        return isinstance(instance, self._real)

    def __subclasscheck__(self, cls: Any) -> bool:
        return issubclass(getattr(cls, "_real", cls), self._real)

    def __mro_entries__(self, bases: Any) -> tuple[Any, ...]:
        return (self._real,)

    def __or__(self, other: Any) -> Any:
        return self._real | getattr(other, "_real", other)

    def __ror__(self, other: Any) -> Any:
        return other | self._real

    def __eq__(self, other: object) -> bool:
        return bool(self._real == getattr(other, "_real", other))

    def __hash__(self) -> int:
        return hash(self._real)

    def __repr__(self) -> str:
        return repr(self._real)

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self._real, self._name)  # After `self.clock = time.time`, later handlers are watched too.


class _IteratorSubstitute(Substitute):
    def __iter__(self) -> Iterator[Any]:
        return self

    def __next__(self) -> Any:
        return self.__getattr__("__next__")()


def _provides_dates(value: Any) -> bool:
    return value is datetime or (issubclass(type(value), type) and issubclass(value, datetime.date))


def _date_reader(name: str, owner: Any) -> Any:
    attribute = getattr(owner, name)
    return Substitute(attribute, "") if input_of(attribute) is Input.DATE else attribute


_DATE_GETTERS = {name: partial(_date_reader, name) for name in DATE_READERS}


def substitute_for(value: Any, name: str = "") -> Any:
    """Return a substitute for a value that gives access to an outside input, or else the value itself.

    Args:
        value: Any value.
        name: A description of the variable that holds it.
    """
    kind = type(value)
    if kind is tuple:
        items = tuple(substitute_for(item, name) for item in value)
        return value if all(item is old for item, old in zip(items, value, strict=True)) else items
    if kind is staticmethod:
        function = substitute_for(value.__func__, name)
        return value if function is value.__func__ else staticmethod(function)
    if kind is partial:
        parts = (value.func, *value.args)
        replaced = substitute_for(parts, name)
        return value if replaced is parts else partial(*replaced, **value.keywords)
    if _is_iterator(value):
        return _IteratorSubstitute(value, name)
    is_module = kind is ModuleType and value.__name__ in MODULES and value is not datetime
    return Substitute(value, name) if is_module or is_generator(value) or input_of(value) else value


def _needs_substitute(value: Any, names: set[str]) -> bool:
    """Return False for a module through which code with these names cannot reach an outside input."""
    needed_for = _NEEDED_FOR.get(value.__name__) if type(value) is ModuleType else None
    return needed_for is None or not names.isdisjoint(needed_for)


def _import_substitute(name: str, *arguments: Any, **keywords: Any) -> Any:
    """Replace `__import__`, so that an import statement inside a handler also gets a substitute."""
    module = _import(name, *arguments, **keywords)
    caller = sys._getframe(1)
    # A module that is being imported would keep the substitute forever.
    if _thread.source is None or caller.f_code.co_name == "<module>" or not is_at_import(caller):
        return module
    return substitute_for(module) if belongs_to_user(caller.f_code, caller.f_globals) else module


def _is_iterator(value: Any) -> bool:
    """Return whether a value is a built-in iterator, whose position is not kept in any attribute."""
    kind = type(value)
    return (
        kind.__module__ in ("builtins", "itertools") and hasattr(kind, "__next__") and not issubclass(kind, io.IOBase)
    )


def is_generator(value: Any) -> bool:
    """Return whether a value is a random generator of Python's or NumPy's."""
    kind = type(value)
    is_numpy = kind.__name__ in ("RandomState", "Generator") and kind.__module__.startswith("numpy.")
    return is_numpy or issubclass(kind, random.Random)


def input_of(function: Any) -> Input | None:
    """Return the kind of a function, or None if it reaches no outside input."""
    if function is random.Random or function is random.SystemRandom:
        return Input.NEW_GENERATOR
    is_function = type(function) in (FunctionType, BuiltinMethodType, MethodType, MethodWrapperType)
    if not is_function and "cython" not in type(function).__name__:
        return None
    owner = getattr(function, "__self__", None)
    name = getattr(function, "__name__", "")
    module = str(getattr(function, "__module__", ""))  # In psutil, this is the module itself.
    if function is time.sleep:
        return Input.SLEEP
    if owner is time:
        if name in _CLOCKS:
            return Input.CLOCK
        return Input.CALENDAR if name in CALENDARS else None
    if type(function) is BuiltinMethodType and isinstance(owner, type) and issubclass(owner, datetime.date):
        return Input.DATE if name in DATE_READERS else None
    if is_generator(owner):
        return Input.DRAW if isinstance(owner, random.Random) else Input.NUMPY
    if _is_iterator(owner):
        return Input.NEXT_ITEM if name in ("__next__", "send") else None
    if function is os.urandom or (module in ("uuid", "secrets") and name in TOKENS):
        return Input.TOKEN
    return Input.NUMPY if module.startswith("numpy.random") and name == "default_rng" else None


def has_seed(call: partial[Any]) -> bool:
    """Return whether a call that creates or seeds a generator makes it predictable."""
    return any(argument is not None for argument in (*call.args, *call.keywords.values()))


def _uuid(draw: random.Random, real: Any) -> Any:
    return type(real)(int=draw.getrandbits(128), version=real.version)


def _uuid8(draw: random.Random, call: partial[Any]) -> Any:
    """Make a call of `uuid8`, and draw only the blocks that it leaves to chance."""
    blocks = dict(zip(_UUID8_BITS, call.args, strict=False)) | call.keywords
    for name, bits in _UUID8_BITS.items():
        if blocks.get(name) is None:
            blocks[name] = draw.getrandbits(bits)
    return call.func(**blocks)


def convert_time(call: partial[Any], seconds: float) -> Any:
    """Make a call such as `time.ctime()` as if the clock read this time."""
    return call(time.localtime(seconds) if call.func.__name__ in ("asctime", "strftime") else seconds)


def convert_date(call: partial[Any], seconds: float) -> Any:
    """Make a call such as `datetime.now()` as if the clock read this time."""
    cls: Any = call.func.__self__  # type: ignore[attr-defined]  # It is a class method.
    if call.func.__name__ == "utcnow":
        return cls.fromtimestamp(seconds, datetime.UTC).replace(tzinfo=None)
    return cls.fromtimestamp(seconds, *call.args, **call.keywords)
