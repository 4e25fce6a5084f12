"""Defining the user's `msgspec.Struct` in another process.

cloudpickle creates an empty class and then sets its attributes, but a struct's fields and options must exist at once.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

import msgspec

from ds101.introspection.annotations import annotated_names


def struct_maker(cls: Any) -> Callable[..., type]:
    """Return a replacement for a struct's metaclass, which adds its fields and options to an empty class body."""
    defaults = dict(zip(reversed(cls.__struct_fields__), reversed(cls.__struct_defaults__), strict=False))
    own_names = annotated_names(cls)
    fields = {
        name: {"name": encoded_name, **_default_argument(defaults.get(name, msgspec.NODEFAULT))}
        for name, encoded_name in zip(cls.__struct_fields__, cls.__struct_encode_fields__, strict=True)
        if name in own_names
    }
    config = cls.__struct_config__
    options = {name: getattr(config, name) for name in dir(config) if not name.startswith("_")}
    options["kw_only"] = not fields.keys() <= set(cls.__match_args__)
    return partial(_make_struct, type(cls), fields, options, vars(cls).get("__post_init__"))


def _default_argument(default: Any) -> dict[str, Any]:
    is_factory = type(default).__module__ == "msgspec._core" and hasattr(default, "factory")  # Its class is private.
    return {"default_factory": default.factory} if is_factory else {"default": default}


def _make_struct(
    metaclass: type,
    fields: dict[str, dict[str, Any]],
    options: dict[str, Any],
    post_init: Callable[..., None] | None,
    name: str,
    bases: tuple[type, ...],
    body: dict[str, Any],
) -> Any:
    body |= {field: msgspec.field(**arguments) for field, arguments in fields.items()}
    body["__annotations__"] = dict.fromkeys(fields, Any)
    if post_init:
        body["__post_init__"] = post_init
    cls = metaclass(name, bases, body, **options)
    del cls.__annotations__  # The real ones may name the class itself, so they follow with its attributes.
    return cls
