"""Classes with named fields (messages, dataclasses and named tuples): their annotations, and how to rebuild them."""

import typing
from collections.abc import Callable, Mapping
from copy import deepcopy
from dataclasses import fields, is_dataclass
from typing import Any
from weakref import WeakSet

from ds101.errors import Mistake
from ds101.introspection.annotations import signature_of

_fieldless: WeakSet[Any] = WeakSet()  # The dataclasses that had valid annotations but no fields.


def is_record(cls: Any) -> bool:
    """Return whether this is a dataclass or a named tuple class."""
    return isinstance(cls, type) and (is_dataclass(cls) or (issubclass(cls, tuple) and hasattr(cls, "_fields")))


def field_types(cls: Any, scope: Mapping[str, Any] | None = None) -> dict[str, Any]:
    """Return the resolved annotations of a record's fields.

    They are cached on the class so that they are pickled with it: another process could not resolve them.

    Raises:
        Mistake: If an annotation uses an undefined name.
    """
    resolved = vars(cls).get("__ds101_fields__")
    if resolved is None and cls in _fieldless and not fields(cls):
        return {}
    if resolved is None:
        try:
            hints = typing.get_type_hints(cls, localns=dict(scope or {}))
        except (NameError, AttributeError) as error:  # AttributeError: the name still refers to a cell's old class.
            raise Mistake(
                f"{cls.__name__} is annotated with {error.name!r}, which is not defined. "
                "Define or import it before you use the class."
            ) from None
        names = [field.name for field in fields(cls)] if is_dataclass(cls) else cls._fields
        resolved = {name: hints.get(name, Any) for name in names}
        if resolved:  # A class that is still being unpickled has no fields yet.
            cls.__ds101_fields__ = resolved
        elif is_dataclass(cls):
            _fieldless.add(cls)
    return dict(resolved)


def rebuilder(cls: Any, runs_user_code: bool) -> Callable[[dict[str, Any]], Any]:
    """Return a function that makes an instance of a dataclass whose fields have exactly the given values.

    The constructor runs if it can, because it may validate the fields or derive other attributes from them. But the
    sender's constructor has already transformed the values once, so they are restored afterward.
    """
    init_names = [field.name for field in fields(cls) if field.init]
    try:
        signature_of(cls.__init__).bind(None, **dict.fromkeys(init_names))
        can_construct = True
    except TypeError:  # It needs an InitVar, or has a handwritten __init__.
        can_construct = False

    def rebuild(values: dict[str, Any]) -> Any:
        arguments = {name: values[name] for name in init_names if name in values}
        if runs_user_code:
            arguments = deepcopy(arguments)
        instance = cls(**arguments) if can_construct else object.__new__(cls)
        for name, value in values.items():
            object.__setattr__(instance, name, value)
        return instance

    return rebuild
