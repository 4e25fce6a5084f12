"""The definition of the user's code: cells, scripts, the modules next to them, and an installed protocol.

`is_user_code` decides by the name of a file, and the other functions extend it to modules, functions and classes.

>>> is_user_code("<cell 3>"), is_user_code(linecache.__file__)
(True, False)

A few callers need a different boundary, and adjust this definition:

- `code_transfer` sends an installed protocol by name, like any other installed package.
- `pickler.is_pickled_by_value` adds the packages in `course_packages`, and whatever cannot be imported by name.
- `student_state.is_own_code` adds `ds101.examples`, which readers debug, and excludes an instructor's own lab.
- `world.mistakes.source` excludes both, because its advice is only about what the student wrote.
- `borrowed_code` adds the code that `exec` compiles from a string, in which a solution could hide an import.
- `log_flow` excludes a generated `__repr__`, which has no source to analyze.
- `stable_text` adds the modules that have no file, unless they belong to ds101 or the standard library.
"""

import linecache
import os
import re
import sys
import sysconfig
from functools import cache
from os.path import dirname, join  # pathlib is slow to import, and a new supervisor needs this file.
from types import CodeType, FunctionType, ModuleType
from typing import Any

_LIBRARY = dirname(dirname(__file__))
_PROJECT = (join(_LIBRARY, ""), join(dirname(_LIBRARY), "autograder", ""))  # Only instructors have the autograder.
_PATHS = sysconfig.get_paths()
_LIBRARIES = (
    *sorted({_PATHS[name] for name in ("stdlib", "platstdlib", "purelib", "platlib")}),
    dirname(linecache.__file__),  # Pyodide's standard library is a zip file that sysconfig does not list.
)
# This matches an installation folder and a top-level entry in it. It also covers `pip install --user` and Debian.
_INSTALLED = re.compile(r"(.*[/\\](?:site|dist)-packages)[/\\]([^/\\.]+)")
_protocols: set[tuple[str, ...]] = set()  # The folder and the top-level name of each installed part of a protocol.


def is_user_code(filename: str) -> bool:
    """Return whether a file is the user's cell, script or module, as opposed to ds101 or another library."""
    if filename.startswith(("<frozen", "<string>", *_PROJECT)):
        return False
    if installed := _INSTALLED.match(filename):
        return installed.groups() in _protocols
    return not filename.startswith(_LIBRARIES)


def adopt_protocol(cls: type) -> None:
    """Count the packages that define a node or message class and its bases as the user's, even if they are installed.

    Otherwise, `pip install .` would turn a protocol into a library, whose clocks and variables no runtime examines.
    """
    for base in cls.__mro__:
        if base.__module__ == "__main__":  # Its file may be that of a launcher, such as pytest.
            files = [member.__code__.co_filename for member in vars(base).values() if type(member) is FunctionType]
        else:
            files = [getattr(sys.modules.get(base.__module__), "__file__", None) or ""]
        for file in files:
            if not file.startswith(_PROJECT) and (installed := _INSTALLED.match(file)):
                _adopt(*installed.groups())


@cache
def _adopt(folder: str, name: str) -> None:
    """Adopt a top-level module or package, and the others of its distribution. Files without one belong together."""
    from importlib.metadata import distributions  # This is slow to import, and most protocols are not installed.

    lists = (each.read_text("RECORD") or each.read_text("top_level.txt") or "" for each in distributions(path=[folder]))
    groups = [set(re.findall(r"^\w+", text, re.MULTILINE)) for text in lists]
    entries = os.listdir(folder) if os.path.isdir(folder) else []
    groups.append({entry.partition(".")[0] for entry in entries}.difference(*groups) or {name})
    _protocols.update((folder, other) for group in groups if name in group for other in group)


def is_installed(module: ModuleType) -> bool:
    """Return whether a module is in an installation folder, from which other processes can import it."""
    return _INSTALLED.match(_location(module)) is not None


def is_local(module: ModuleType) -> bool:
    """Return whether a module is one of the user's own files or folders, as opposed to a library."""
    path = _location(module)
    return module.__name__ != "__main__" and bool(path) and is_user_code(path)


def _location(module: ModuleType) -> str:
    """Return a module's file, the first folder of a namespace package, or else an empty string."""
    if (file := getattr(module, "__file__", "")) is None:
        return next(iter(getattr(module, "__path__", ())), "")
    return file


def is_user_module(name: Any) -> bool:
    """Return whether a `__module__` names the notebook or script, one of the user's files, or no loaded module."""
    module = sys.modules.get(name)
    return module is None or name == "__main__" or is_local(module)


def is_third_party(module: str) -> bool:
    """Return whether a module's name belongs to a library other than ds101 and the standard library."""
    package = module.partition(".")[0]
    return package != "ds101" and package not in sys.stdlib_module_names and not is_user_module(package)


def belongs_to_user(code: CodeType, namespace: dict[str, Any]) -> bool:
    """Return whether the user wrote some code, or had it generated, as `dataclass` generates `__init__`."""
    return is_user_code(code.co_filename) or is_user_module(namespace.get("__name__"))


def is_mocked(function: FunctionType) -> bool:
    """Return whether `unittest.mock` has generated a function, whose attributes only record its calls."""
    return type(vars(function).get("mock")).__module__ == "unittest.mock"


def is_user_class(cls: type) -> bool:
    """Return whether the user defined a class."""
    if is_user_module(cls.__module__):
        return True
    # A class that `exec` defines in an empty namespace claims to be built in.
    return cls.__module__ == "builtins" and vars(cls).get("__module__") == "builtins"
