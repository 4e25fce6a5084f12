"""Rename a student's message or timer class that happens to have the name of one of the harness's own.

Messages are identified by class name, so two classes in one run cannot share a name. Students do not know the names of
the harness's types, and those names cannot change, because replay lines contain them. A student's `Retry` therefore
becomes `Retry_`. This happens before a solution is exported, so the judge sees the same names as the notebook.
"""

import sys
from collections.abc import Iterable
from typing import Any

from ds101.introspection.code_transfer import walk
from ds101.model.type_discovery import is_event_type


def rename_clashing_types(lab: str, parts: Iterable[Any]) -> None:
    """Append an underscore to the name of each of a solution's types that the lab uses but does not export."""
    hidden = {kind.__name__ for kind in event_types_of(lab)} - set(dir(sys.modules.get(f"ds101.labs.{lab}")))
    if not hidden:
        return
    for reference in walk(list(parts)):
        kind = reference.value
        if is_event_type(kind) and kind.__name__ in hidden and not kind.__module__.startswith("ds101."):
            kind.__name__ += "_"


def event_types_of(lab: str) -> set[type]:
    """Return the messages and timers that a lab's modules define or import."""
    package = f"ds101.labs.{lab}."
    modules = [module for name, module in list(sys.modules.items()) if f"{name}.".startswith(package)]
    return {value for module in modules for value in vars(module).values() if is_event_type(value)}


def public_types_of(lab: str) -> tuple[type, ...]:
    """Return the messages and timers that students import from a lab."""
    module = sys.modules.get(f"ds101.labs.{lab}")
    return tuple(filter(is_event_type, vars(module).values())) if module else ()
