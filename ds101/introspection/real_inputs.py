"""Noticing that a handler reads a real clock or generator for which it has no substitute, as it does in a library.

The same monitor notices that a handler changes the environment or uses a file.

`sys.monitoring` reports each call, however the library has imported or stored the function. Reporting all calls would
be far too slow, so a **call site** is switched off once it has called something harmless. A rare branch is thus seen
the first time that it runs. A site may call something else later, so the sites are switched on again at intervals.

Starting to monitor makes the interpreter revise all running code, which costs more than a short trial. Monitoring
therefore continues between the runs, and ends by itself when the process has turned to other work.
"""

import atexit
import gc
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from itertools import cycle, takewhile
from random import Random
from sys import monitoring
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, MethodType
from typing import Any, Literal, NamedTuple
from weakref import WeakValueDictionary

from ds101.introspection.bytecode import argument_count
from ds101.introspection.shared_files import AUDITED, LISTINGS, READERS, WRITE_EVENTS, FileUses, path_of
from ds101.introspection.source_location import SourceLocation, format_location
from ds101.introspection.substitutes import DEFAULT_GENERATOR, Input, Substitute, input_of, is_generator
from ds101.introspection.user_code import belongs_to_user, is_user_code

TOOL_IDS = (3, 4, 5, 2, 1, 0)  # The IDs of `sys.monitoring`. By convention, the last four belong to other tools.
SAMPLE_INTERVAL = 4_096  # The number of handler runs after which the call sites are switched on again.
SAMPLES = cycle([False] * (SAMPLE_INTERVAL - 1) + [True])  # Each run takes one item, which is faster than counting.
MAX_IDLE_EVENTS = 20_000  # Monitoring ends after this many events outside the runtimes.
LOGGERS = frozenset({
    "logging", "loguru", "structlog", "logbook", "eliot", "warnings", "rich", "tqdm", "ipykernel", "IPython", "_pytest",
})  # fmt: skip
# What these read goes into output, a timeout or a temporary name, or is read once at import.
HARMLESS = LOGGERS | frozenset({
    "threading", "queue", "subprocess", "tempfile", "importlib", "cloudpickle", "numpy.random._pickle",
    "autograder",  # The judge's stand-in for a sandboxed node times each handler.
})  # fmt: skip
NOT_DRAWS = ("_", "seed", "getstate", "setstate")  # The prefixes of a generator's methods that do not count as draws.
_ENVIRONMENT = {"putenv": "the environment", "unsetenv": "the environment", "chdir": "the working directory"}
_SYSTEM_CALLS = READERS | AUDITED | _ENVIRONMENT.keys()
_SYSTEM_MODULES = ("posix", "nt", "_io", "_sqlite3")
_PATH_HELPERS = ("makedirs", "mkdir", "realpath")  # What these learn about a file does not reach their callers.
# For each thing other than a clock or a generator that no runtime can give to each node: the finding and the remedy.
FINDINGS = {
    "environment": "changes {}, which all nodes share here, unlike real processes. Keep such a value in self.",
    "file": (
        "uses {}, which handlers both read and write. Real nodes share no disk, and a file escapes simulated crashes "
        "and outlasts the run. Keep the data in self.storage, and send it in messages."
    ),
    "object": (
        "can reach {}, which all nodes share and ds101 cannot examine for changes. Create it in the function that "
        "uses it, and keep the data in self or self.storage."
    ),
    "default": (
        "can reach {}, which a library may call where ds101 cannot simulate it. Pass the value from your handler, "
        "or wrap the function, as in default_factory=lambda: time.time()."
    ),
}
_SEED, _SET_STATE = Random.seed.__code__, Random.setstate.__code__


class RealInput(NamedTuple):
    """A reading, with the calls that led to it and the line of the user's code that made them."""

    kind: Literal["clock", "random", "environment", "file", "object", "default"]
    source: str
    location: SourceLocation | None

    def __str__(self) -> str:
        where = f" ({format_location(self.location)})" if self.location else ""
        return f"{self.source}{where}"


class RealInputWatch:
    """A context that notes the real inputs of this thread's handlers.

    Args:
        program: The identity of the nodes' code. A new one gets a new look at the call sites. None watches nothing.
            Its `objects`, if it has any, are the `SharedObjects` that outlast this watch.
        is_in_handler: Returns whether a handler is running, as opposed to the user's script.

    Attributes:
        found: The first reading, if any.
        files: The files that the program's handlers have used, in this run or another.
    """

    def __init__(self, program: object, is_in_handler: Callable[[], object] = lambda: True) -> None:
        self.found: RealInput | None = None
        self.is_in_handler = is_in_handler
        self.seeded = WeakValueDictionary[int, Random]()  # The generators that a run has seeded or copied, by ID.
        self.seeds_numpy = False  # NumPy is compiled, so we learn only that a generator was seeded, and not which one.
        self._objects = getattr(program, "objects", None)
        self.files: FileUses = self._objects.files if self._objects else FileUses()
        self._program = program
        self._outer: list[RealInputWatch | None] = []

    def __enter__(self) -> None:
        self._outer.append(_thread.watch)
        _thread.watch = None if self._program is None else self
        if self._program is not None:
            _entered.add(self)
            MONITOR.start(self._program)

    def __exit__(self, *_: object) -> None:
        _thread.watch = self._outer.pop()
        if not self._outer:  # A callback may run the simulation from within a run.
            _entered.discard(self)
        if self._objects:
            self.found = self.found or self._objects.doubt
        if path := self.files.shared_path():
            self.found = self.found or RealInput("file", f"the path {path}", None)


class _Thread(threading.local):
    watch: RealInputWatch | None = None


class _Monitor:
    """The process's one user of `sys.monitoring` for all watches. Other tools have their own IDs and events."""

    def __init__(self) -> None:
        self._tool = -1  # The first `start` claims an ID.
        self._program: object = None  # This is None while monitoring is off.
        self._idle_events = 0
        self._switched_off: dict[int, CodeType] = {}  # By ID, because code from different files can be equal.

    def start(self, program: object) -> None:
        """Monitor calls, if that is not happening already."""
        self._idle_events = 0
        if program is self._program:
            return
        if self._tool < 0:
            self._tool = next(tool for tool in TOOL_IDS if monitoring.get_tool(tool) in (None, __name__))
            with suppress(ValueError):  # Another thread was faster.
                monitoring.use_tool_id(self._tool, __name__)
            atexit.register(monitoring.clear_tool_id, self._tool)  # The callbacks fail once the modules are torn down.
        for event in (monitoring.events.PY_START, monitoring.events.PY_RESUME):
            monitoring.register_callback(self._tool, event, self._on_start)
        monitoring.register_callback(self._tool, monitoring.events.CALL, self._on_call)
        monitoring.set_events(self._tool, monitoring.events.PY_START | monitoring.events.PY_RESUME)
        self._program = program
        self.switch_on()

    def switch_on(self) -> None:
        """Look again at the call sites that have been switched off."""
        # `restart_events` would do this for all code and all tools, which is much slower.
        codes, self._switched_off = self._switched_off, {}
        for code in list(codes.values()):
            monitoring.set_local_events(self._tool, code, 0)  # Setting the same events again would change nothing.
            monitoring.set_local_events(self._tool, code, monitoring.events.CALL)

    def _current_watch(self) -> RealInputWatch | None:
        watch = _thread.watch
        self._idle_events = 0 if watch else self._idle_events + 1
        # This thread may be idle while another one is in the middle of a run.
        if self._idle_events >= MAX_IDLE_EVENTS and self._program is not None and not _entered:
            self._program = None
            monitoring.set_events(self._tool, 0)
        return watch

    def _on_start(self, code: CodeType, _offset: int) -> object:
        """Begin to monitor a function's calls when it first runs. Only seeding must be reported every time."""
        frame = sys._getframe(1)
        watch = self._current_watch()
        if code is _SEED or code is _SET_STATE:
            if watch:
                _note_seed(watch, frame)
            return None
        if _package(frame) not in ("ds101", "random") and not _is_harmless(frame):
            monitoring.set_local_events(self._tool, code, monitoring.events.CALL)
        return monitoring.DISABLE

    def _on_call(self, code: CodeType, _offset: int, function: Any, first: Any) -> object:
        """Inspect a call. Returning None keeps its call site switched on."""
        frame = sys._getframe(1)
        watch = self._current_watch()
        try:
            function = _real_function(function, first)
            is_system_call = _is_system_call(function)
            if is_system_call and watch and watch.is_in_handler():
                _note_system_call(watch, function.__name__, first, frame)
            kind = _kind_of(function, first, frame, watch)
            stays_on = is_system_call or kind is not None or _may_replace_an_input(function, frame)
        except Exception:
            # This callback runs for unrelated calls too, and an exception would propagate into their callers.
            # Inspecting a real clock or generator never raises one, so no reading is missed.
            return None
        if kind and watch and not watch.found and watch.is_in_handler():
            watch.found = _describe(kind, function, frame)
        if stays_on and self._program is not None:
            return None
        # The runtimes themselves use much of the standard library, which rarely lets a caller supply a clock.
        if stays_on or _package(frame) not in sys.stdlib_module_names:
            self._switched_off[id(code)] = code
        return monitoring.DISABLE


_thread = _Thread()
_entered: set[RealInputWatch] = set()  # The watches of all threads.
MONITOR = _Monitor()


def _real_function(function: Any, first: Any) -> Any:
    """Return the function inside a `partial`, and bind a generator's method, which is reported without its owner."""
    if type(function) is partial:
        return function.func
    is_method = is_generator(first) and getattr(type(first), getattr(function, "__name__", ""), None) is function
    return MethodType(function, first) if is_method else function


def _kind_of(
    function: Any, first: Any, frame: FrameType, watch: RealInputWatch | None
) -> Literal["clock", "random"] | None:
    """Return the kind of real input that a call reads, if any. `first` is its first argument."""
    is_substitute = type(function) is Substitute
    real = function._real if is_substitute else function
    kind = input_of(real)
    has_argument = first is not None and first is not monitoring.MISSING
    is_numpy_class = type(real) is type and str(real.__module__).startswith("numpy.random")
    if is_numpy_class or (kind is Input.NUMPY and real.__name__ == "default_rng"):
        if watch and has_argument:
            watch.seeds_numpy = True
        return None if has_argument else "random"  # Without a seed, the generator takes one from the operating system.
    if kind is Input.NUMPY:
        # A function such as `numpy.random.rand` is a method of the global `_rand`.
        is_shared = is_substitute or real.__self__ is sys.modules["numpy.random.mtrand"]._rand
        return "random" if is_shared or not (watch and watch.seeds_numpy) else None
    if is_substitute:  # The runtimes answer all other calls of a substitute.
        return None
    if kind is Input.CALENDAR:  # These only convert a time if they get one. For `strftime`, it follows the format.
        has_time = argument_count(frame) != 1 if real.__name__ == "strftime" else has_argument
        return None if has_time else "clock"
    if kind is Input.DRAW:
        generator = real.__self__  # It is repeatable if it is `self.random`, or if this run has seeded it.
        is_repeatable = type(generator).__module__.startswith("ds101.") or (watch and id(generator) in watch.seeded)
        return None if is_repeatable or real.__name__.startswith(NOT_DRAWS) else "random"
    if kind is Input.TOKEN:
        return "random"
    return "clock" if kind in (Input.CLOCK, Input.DATE) else None


def _may_replace_an_input(function: Any, frame: FrameType) -> bool:
    """Return whether a library calls what it was given, such as `self.now`. Another caller may leave the default."""
    if type(function) is FunctionType:
        is_given = function.__name__ == "now" or is_user_code(function.__code__.co_filename)
    else:
        is_given = type(function) is Substitute or input_of(function) in (Input.DRAW, Input.NUMPY)
    return is_given and not belongs_to_user(frame.f_code, frame.f_globals)


def _is_system_call(function: Any) -> bool:
    is_built_in = type(function) is BuiltinFunctionType
    return is_built_in and function.__name__ in _SYSTEM_CALLS and function.__module__ in _SYSTEM_MODULES


def _note_system_call(watch: RealInputWatch, name: str, first: Any, frame: FrameType) -> None:
    callers = _callers(frame)
    if _cannot_affect_node(callers) or any(each.f_code.co_name in _PATH_HELPERS for each in callers[:-1]):
        return
    if name in _ENVIRONMENT:
        watch.found = watch.found or RealInput("environment", _ENVIRONMENT[name], _user_line(callers))
        return
    _install_audit_hook()
    if name in LISTINGS:
        watch.files.note_read(os.path.join(path_of(first) or os.getcwd(), ""))
    elif name in READERS and (path := path_of(first)):
        watch.files.note_read(path)


@cache
def _install_audit_hook() -> None:
    """Learn how files are opened. A hook slows down `id` for the life of the process, so it is added only if needed."""
    sys.addaudithook(_on_audit)


def _on_audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in WRITE_EVENTS or not (watch := _thread.watch):
        return
    with suppress(Exception):  # The call itself reports an invalid argument.
        path = path_of(arguments[WRITE_EVENTS[event]])
        if path is None or path == os.devnull or _cannot_affect_node(_callers(sys._getframe(1))):
            return
        flags = arguments[2] if event == "open" else os.O_WRONLY
        if not watch.is_in_handler():  # The script may change a configuration in the middle of a run.
            watch.files.versions.pop(path, None)
            return
        if not flags & os.O_WRONLY or flags & os.O_EXCL:  # Creating a file exclusively tests whether it exists.
            watch.files.note_read(path)
        if flags & (os.O_WRONLY | os.O_RDWR | os.O_CREAT):
            watch.files.note_write(path)


def _note_seed(watch: RealInputWatch, frame: FrameType) -> None:
    generator = frame.f_locals["self"]
    callers = _callers(frame.f_back)
    has_seed = frame.f_code is _SET_STATE or frame.f_locals["a"] is not None  # The signature is `seed(self, a=None)`.
    # A generator that the runtime creates is its own business. One that a module creates at import is shared.
    is_repeatable = has_seed or _are_all_standard(callers)
    if is_repeatable and generator is not DEFAULT_GENERATOR and all(_package(each) != "importlib" for each in callers):
        watch.seeded[id(generator)] = generator
    else:
        watch.seeded.pop(id(generator), None)


def _describe(kind: Literal["clock", "random"], function: Any, frame: FrameType) -> RealInput | None:
    """Describe a reading that a frame takes, unless it is the runtime's own or cannot affect the node."""
    callers = _callers(frame)
    if _cannot_affect_node(callers):
        return None
    library = list(takewhile(lambda each: not is_user_code(each.f_code.co_filename), callers))
    source = f"{name_of(function)}()"
    # The user knows the function that their own line called, unless that is a mixin's, such as `Mapping.get`.
    if known := [each for each in library if _package(each) != "collections"]:
        source += f" inside {known[-1].f_globals.get('__name__')}.{known[-1].f_code.co_qualname}"
    return RealInput(kind, source, _user_line(callers))


def _cannot_affect_node(callers: list[FrameType]) -> bool:
    return _are_all_standard(callers) or any(map(_is_harmless, callers))


def _user_line(callers: list[FrameType]) -> SourceLocation | None:
    lines = ((each.f_code.co_filename, each.f_lineno, each.f_code.co_name) for each in callers)
    return next((line for line in lines if is_user_code(line[0])), None)


def name_of(function: Any) -> str:
    """Return the name by which users know a clock or a generator's method."""
    function = getattr(function, "_real", function)
    owner = getattr(function, "__self__", None)
    if owner is None or function is os.urandom:  # The owner of `urandom` is `posix` or `nt`, but users know `os`.
        return f"{'os' if owner else function.__module__}.{function.__name__}"
    prefix = "random" if owner is DEFAULT_GENERATOR else getattr(owner, "__name__", type(owner).__name__)
    return f"{prefix}.{function.__name__}"


def _callers(frame: FrameType | None) -> list[FrameType]:
    """Return a frame and its callers, up to the nearest one that belongs to ds101."""
    frames = []
    while frame is not None and _package(frame) != "ds101":
        frames.append(frame)
        frame = frame.f_back
    return frames


def _are_all_standard(frames: list[FrameType]) -> bool:
    return all(_package(frame) in sys.stdlib_module_names for frame in frames)


def _is_harmless(frame: FrameType) -> bool:
    code = frame.f_code
    # The garbage collector can run these in the middle of any handler. Hypothesis has a callback that reads the clock.
    if code.co_name == "__del__" or any(getattr(callback, "__code__", None) is code for callback in gc.callbacks):
        return True
    is_listed = _package(frame) in HARMLESS or frame.f_globals.get("__name__") in HARMLESS
    return is_listed and code.co_name != "catch_wrapper"  # Loguru's `@logger.catch` runs the user's own function.


def _package(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]
