"""The mutable globals and class attributes that a node's code can reach, which it may read but not change.

Nodes that share a process would see each other's changes, and nodes in separate processes would not. A process that
exists only to run nodes makes these values read-only. A notebook's own values must stay writable, so there a change is
detected afterward and undone.

>>> from ds101.introspection.code_transfer import walk
>>> class Limited(Node):
...     LIMITS = {"retries": 3}
>>> constants = Constants(walk([Limited]))
>>> Limited.LIMITS["retries"] -= 1
>>> constants.check()
Traceback (most recent call last):
    ...
ds101.errors.Mistake: A node can't change Limited.LIMITS, because all nodes in a process would share that change. \
Assign `self.LIMITS = ...` when the node starts.
>>> Limited.LIMITS
{'retries': 3}
"""

from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator
from copy import copy, deepcopy
from functools import partial
from typing import Any, NamedTuple

from ds101.errors import Crash, Mistake
from ds101.introspection.code_transfer import Reference
from ds101.introspection.state import IMMUTABLE, MUTABLE, contents_of, frozendict, has_identity
from ds101.model.frozen import FrozenDict, FrozenList, freeze, is_frozen
from ds101.model.node import Node

CONSTANT = "constant:"  # In the `subject` of the error about a change, this precedes the constant's name.


class _Constant(NamedTuple):
    name: str
    value: Any
    message: str  # The error message for a change.
    replace: Callable[[Any], None]  # Binds the constant's name to another value.


class Constants:
    """A set of constants, together with a record of their contents.

    Args:
        reached: The references that `walk` found in the nodes' code.
        classes: Classes other than nodes whose attributes are constants too.
    """

    def __init__(self, reached: Iterable[Reference], classes: Iterable[type] = ()) -> None:
        references = list(reached)
        self._constants = [*_globals(references), *_class_attributes([*classes, *_node_classes(references)])]
        self.record()

    def mutable_parts(self) -> list[Any]:
        """Return the constants and the objects inside them that `check` compares by their contents."""
        parts = contents_of(tuple(constant.value for constant in self._constants))
        return [part for part in parts if not isinstance(part, Hashable)]

    def record(self) -> None:
        """Accept the current contents."""
        self._recorded = [_copy(constant.value) for constant in self._constants]

    def check(self) -> None:
        """Raise `Mistake` if a constant has changed. The change is undone, so that the next run is not affected."""
        changed = []
        for constant, recorded in zip(self._constants, self._recorded, strict=True):
            if constant.value != recorded:
                _restore(constant.value, _copy(recorded))
                changed.append(constant)
        if changed:
            raise Mistake(changed[0].message, subject=CONSTANT + changed[0].name)

    def freeze(self) -> None:
        """Replace the constants with read-only copies. `check` still covers those that cannot be made read-only."""
        frozen = [constant._replace(value=freeze(constant.value, constant.message)) for constant in self._constants]
        for constant in frozen:
            constant.replace(constant.value)
        self._constants = [constant for constant in frozen if not is_frozen(constant.value)]
        self.record()


def changed_constant(crash: object) -> str:
    """Return the name of the constant if a crash comes from `Constants.check`, and otherwise an empty string."""
    if isinstance(crash, Crash) and crash.subject.startswith(CONSTANT):
        return crash.subject.removeprefix(CONSTANT)
    return ""


def _globals(references: Iterable[Reference]) -> Iterator[_Constant]:
    for value, name, function in references:
        if function is not None and isinstance(value, list | dict | set):
            message = (
                f"A node can't change the global {name!r}, because nodes share no memory. Keep mutable state in self. "
                "Create a new value for it in `start`."
            )
            yield _Constant(name, value, message, partial(function.__globals__.__setitem__, name))


def _node_classes(references: Iterable[Reference]) -> Iterator[type]:
    """Yield the node classes, and the classes that they have as settings."""
    for reference in references:
        if isinstance(reference.value, type):
            for base in reference.value.__mro__:
                if issubclass(base, Node):
                    yield base
                    yield from (member for member in vars(base).values() if isinstance(member, type))


def _class_attributes(classes: Iterable[type]) -> Iterator[_Constant]:
    for cls in dict.fromkeys(classes):
        for name, value in vars(cls).items():
            is_special = name.startswith("_") and name.endswith("_")  # Such as `__annotations__` or `_member_map_`.
            if isinstance(value, MUTABLE) and not is_special:
                message = (
                    f"A node can't change {cls.__name__}.{name}, because all nodes in a process would share that "
                    f"change. Assign `self.{name} = ...` when the node starts."
                )
                yield _Constant(name, value, message, partial(setattr, cls, name))


def _copy(value: Any) -> Any:
    """Return an equal copy. `deepcopy` alone would not do, because some objects equal only themselves."""
    if type(value) in IMMUTABLE or has_identity(value):
        return value
    if isinstance(value, dict | frozendict):
        return {key: _copy(item) for key, item in value.items()}
    for sequence in (list, tuple, deque):
        if isinstance(value, sequence):
            return sequence(map(_copy, value))
    if isinstance(value, set | frozenset | bytearray):
        return copy(value)
    try:
        duplicate = deepcopy(value)
        return duplicate if duplicate == value else value
    except Exception:  # The value cannot be copied or compared, so only its replacement is noticed.
        return value


def _restore(value: Any, recorded: Any) -> None:
    """Put the recorded contents back into a collection."""
    if isinstance(value, FrozenDict | FrozenList):  # An object inside it has changed, which cannot be undone.
        return
    value.clear()
    (value.update if isinstance(value, dict | set) else value.extend)(recorded)
