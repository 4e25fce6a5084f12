"""The replay line of a report: one line of Python that runs when it is pasted into a new notebook cell.

The line may only use names that the user's session has, so it imports or spells out everything else:

>>> from ds101 import Call
>>> replay_line("ds101", "replay", "a.invoke", clients={"a": [Call("n1", 7)]})
"from ds101 import Call, replay; replay('a.invoke', clients={'a': [Call(node='n1', request=7)]})"
"""

import dataclasses
import math
import sys
from enum import Enum
from typing import Any

import msgspec

from ds101.errors import Mistake

_remembered: list[object] = []  # Values that no source code can name, such as lambdas and local classes.


def replay_line(module: str, function: str, /, *arguments: object, **options: object) -> str:
    """Write a call as one line of Python, preceded by the imports that it needs.

    Args:
        module: The module from which to import the function.
        function: The function's name, or `Class.method`.
        *arguments: The positional arguments of the call.
        **options: The keyword arguments of the call.

    Returns:
        Source code that runs in the user's session, which is the module `__main__`.
    """
    writer = _Writer()
    name, dot, method = function.partition(".")
    call = f"{writer.imported(module, name)}{dot}{method}({writer.arguments(arguments, options)})"
    imports = [f"from {source} import {', '.join(sorted(names))}" for source, names in sorted(writer.imports.items())]
    return "; ".join([*imports, call])


def remembered(number: int) -> Any:
    """Return a value that a replay line of this session refers to by number.

    Raises:
        Mistake: If this session has printed no such line.
    """
    if not 1 <= number <= len(_remembered):
        raise Mistake("This replay line comes from another session. Run the check again, and use the line it prints.")
    return _remembered[number - 1]


class _Writer:
    """Converts values to source code, and collects the imports that the code needs."""

    def __init__(self) -> None:
        self.session: dict[str, Any] = dict(vars(sys.modules["__main__"]))
        self.imports: dict[str, set[str]] = {}
        self.bound: dict[str, str] = {}  # The module of each imported name.

    def imported(self, module: str, name: str) -> str:
        """Import a name, under an alias if the import would overwrite something else."""
        value = getattr(sys.modules[module], name)
        alias = name
        while self.session.get(alias, value) is not value or self.bound.get(alias, module) != module:
            alias += "_"
        self.bound[alias] = module
        self.imports.setdefault(module, set()).add(name if alias == name else f"{name} as {alias}")
        return alias

    def arguments(self, arguments: Any, options: dict[str, Any]) -> str:
        return ", ".join([*map(self.source, arguments), *(f"{key}={self.source(options[key])}" for key in options)])

    def source(self, value: Any) -> str:
        kind = type(value)
        if value is None or kind in (bool, int, str, bytes) or (kind is float and math.isfinite(value)):
            return repr(value)
        if kind is dict:
            return "{" + ", ".join(f"{self.source(key)}: {self.source(item)}" for key, item in value.items()) + "}"
        if kind is list:
            return f"[{self.arguments(value, {})}]"
        if kind is tuple:
            return f"({self.arguments(value, {})}{',' if len(value) == 1 else ''})"
        if isinstance(value, Enum) and value.name in kind.__members__:  # A combination of flags has no such name.
            return f"{self.source(kind)}.{value.name}"
        if (fields := _fields(value)) is not None:
            return f"{self.source(kind)}({self.arguments((), fields)})"
        return self._name(value) or self._remember(value)

    def _name(self, value: Any) -> str:
        # Names come first, so that the line picks up a class that the user fixes and defines again.
        name = getattr(value, "__qualname__", "")
        if name in self.session and (self.session[name] is value or value.__module__ == "__main__"):
            return str(name)
        for variable, candidate in self.session.items():
            if candidate is value and not variable.startswith("_"):
                return variable
        home = getattr(value, "__module__", "")
        modules = ("ds101", home) if name in sys.modules["ds101"].__all__ else (home,)
        for module in modules:
            if name.isidentifier() and module != "__main__" and getattr(sys.modules.get(module), name, None) is value:
                return self.imported(module, name)
        return ""

    def _remember(self, value: object) -> str:
        if not any(known is value for known in _remembered):
            _remembered.append(value)
        number = next(number for number, known in enumerate(_remembered, start=1) if known is value)
        return f"{self.imported(__name__, 'remembered')}({number})"


def _fields(value: Any) -> dict[str, Any] | None:
    """Return the constructor arguments of a message or dataclass instance, or None for any other value."""
    if isinstance(value, msgspec.Struct):
        return msgspec.structs.asdict(value)
    if dataclasses.is_dataclass(value) and not isinstance(value, type) and not callable(value):
        fields = [field for field in dataclasses.fields(value) if field.init]
        return {field.name: item for field in fields if (item := getattr(value, field.name)) != field.default}
    return None
