"""Name lookup in a process that does not have the user's modules.

`pickle` finds a class by its name in a module, which is `__main__` for a notebook, and an `import` inside a function
may refer to a module next to the notebook. Both lookups must keep working after the code is sent to another process.
"""

import sys
import types
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import reduce
from importlib import import_module
from importlib.util import find_spec, resolve_name
from itertools import takewhile
from types import FunctionType, ModuleType
from typing import Any

from ds101.introspection.bytecode import imported_names
from ds101.introspection.user_code import is_local, is_user_code

LazyImport: Any = getattr(types, "LazyImportType", type("LazyImport", (), {}))  # The website has Python 3.14.


class Payload:
    """A wrapper that unpickles as `value`, and makes `definitions` and `modules` available by name as it does so."""

    def __init__(self, value: Any, definitions: Sequence[Any], modules: Sequence[ModuleType]) -> None:
        self.arguments = value, definitions, modules

    def __reduce__(self) -> tuple[Any, ...]:
        return _install, self.arguments


def _install(value: Any, definitions: Sequence[Any], modules: Sequence[ModuleType]) -> Any:
    """Add the modules and definitions that this process does not have yet, and return the value."""
    for module in modules:
        sys.modules.setdefault(module.__name__, module)
    for definition in definitions:
        vars(sys.modules["__main__"]).setdefault(definition.__name__, definition)
    return value


def reset_main() -> None:
    """Replace this process's `__main__` with an empty module, which will hold the definitions that it receives."""
    sys.modules["__main__"] = ModuleType("__main__")


def is_defined_in_main(definition: Any) -> bool:
    """Return whether a class or function can be found in `__main__` under its own name."""
    return definition.__module__ == "__main__" and vars(sys.modules["__main__"]).get(definition.__name__) is definition


def resolved_global(namespace: dict[str, Any], name: str, attributes: Collection[str]) -> Any:
    """Return a global or None. If it is a lazy import, complete that first, as the first use of the name would.

    From then on, every check sees what an ordinary import would have bound. After `lazy import a.b`, the
    submodule is a second lazy import, which is completed if its name is among the `attributes` that the code uses.
    """
    if type(namespace.get(name)) is LazyImport:
        with suppress(Exception):  # If the import fails here, it will fail again when the name is used.
            namespace[name] = namespace[name].resolve()
    value = namespace.get(name)
    if type(value) is ModuleType and "__path__" in vars(value):
        _import_submodules(value, attributes)
    return value


def _import_submodules(package: ModuleType, names: Collection[str]) -> None:
    prefix = f"{package.__name__}."
    for path in sorted(path for path in tuple(getattr(sys, "lazy_modules", ())) if path.startswith(prefix)):
        with suppress(Exception):
            reduce(getattr, takewhile(names.__contains__, path.removeprefix(prefix).split(".")), package)


def imported_inside(function: FunctionType) -> Iterator[ModuleType]:
    """Yield the user's modules that a function or its nested functions import when they run."""
    for name in imported_names(function.__code__):
        with suppress(ImportError):  # The import will fail again when the function runs.
            yield from _local_modules(resolve_name(name, function.__globals__.get("__package__")))


def _local_modules(name: str) -> Iterator[ModuleType]:
    """Yield the named module and its parent packages, if they are the user's own."""
    package, _, _ = name.rpartition(".")
    if package:
        yield from _local_modules(package)
        if package not in sys.modules:  # It is a library, which `find_spec` would import.
            return
    with suppress(Exception):  # If the import fails here, it will fail again when the function runs.
        if name not in sys.modules and (spec := find_spec(name)) and (spec.origin is None or is_user_code(spec.origin)):
            import_module(name)  # A namespace package has no origin, and importing it runs no code.
    if (module := sys.modules.get(name)) and is_local(module):
        yield module
