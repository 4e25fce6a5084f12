"""Lazy imports, which let a package load each of its modules only when one of the module's names is first used.

The package exports a name by importing it as itself, which type checkers and editors also understand. An import under
`TYPE_CHECKING`, such as `from ds101.trace import Trace as Trace`, is lazy if the package ends with
`__getattr__, __dir__ = lazy_imports(__name__)`.

Python's own `lazy import` cannot do this job, because the website runs on Python 3.14.
"""

import copyreg
import sys
from collections.abc import Callable
from importlib import import_module
from types import ModuleType
from typing import Any


class _PackageWithNamesakes(ModuleType):
    """A package that exports functions with the same names as their submodules, such as `ds101.draw.timeline`."""

    def __setattr__(self, name: str, value: Any) -> None:
        # Python binds each submodule to its package when it is first imported, which would hide the function.
        if isinstance(value, ModuleType) and name in self.__all__:
            value = getattr(value, name)
        super().__setattr__(name, value)

    def __getattribute__(self, name: str) -> Any:
        # After `lazy from package import name`, Python prefers the submodule, and binds it without `__setattr__`.
        value = super().__getattribute__(name)
        if isinstance(value, ModuleType) and name in self.__all__:
            setattr(self, name, value)
            return vars(self)[name]
        return value


copyreg.pickle(_PackageWithNamesakes, lambda package: (import_module, (package.__name__,)))  # type: ignore[arg-type, return-value]


def lazy_imports(package: str) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """Set the `__all__` of a package, and return the functions to assign to its `__getattr__` and `__dir__`.

    The package's submodules are also loaded on first access. If a function has the same name as the submodule that
    defines it, the package's attribute is the function.
    """
    modules = _exports_of(sys.modules[package])
    vars(sys.modules[package])["__all__"] = sorted(modules)
    if any(name == module.rpartition(".")[2] for name, module in modules.items()):
        sys.modules[package].__class__ = _PackageWithNamesakes

    def load(name: str) -> Any:
        if name in modules:
            value = getattr(import_module(modules[name]), name)
            setattr(sys.modules[package], name, value)
            return value
        if not name.startswith("__"):
            try:
                return import_module(f"{package}.{name}")
            except ModuleNotFoundError as error:
                if error.name != f"{package}.{name}":
                    raise
        raise AttributeError(f"module {package!r} has no attribute {name!r}")

    def names() -> list[str]:
        return sorted({*vars(sys.modules[package]), *modules})

    return load, names


def _exports_of(package: Any) -> dict[str, str]:
    """Return the module of each name that a package's source imports as itself, on a line of its own."""
    modules = {}
    # Every process pays for this at startup, and importing `ast` would take much longer than splitting the lines.
    for line in package.__spec__.loader.get_data(package.__file__).decode().splitlines():
        match line.split():
            case ["from", module, "import", name, "as", alias, *_] if alias == name:
                modules[name] = module
    return modules
