"""Subclasses of a student's node that add settings or stub handlers.

>>> from ds101.model.messages import Message
>>> from ds101.model.node import handlers_of
>>> class Hello(Message): pass
>>> class Silent(Node): pass
>>> handlers_of(with_stub_handlers(with_settings(Silent, TIMEOUT=0.1), [Hello]))
{'Hello': 'ignore_Hello'}
"""

import sys
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any

from ds101.errors import Mistake
from ds101.introspection.source_location import redefinition_advice
from ds101.labs.specification import Parts
from ds101.model.node import Node, handler_for, on
from ds101.trials.trial import Classes, Nodes, Settings


def with_settings(part: type[Node], **settings: object) -> type[Node]:
    """Return a subclass of a student's part with the given class attributes.

    Raises:
        Mistake: If the part inherits from a class that the notebook has since redefined.
    """
    notebook = vars(sys.modules["__main__"])
    latest = {base.__name__: base for base in reversed(part.__mro__)}  # A class may extend one of the same name.
    for base in latest.values():
        if base.__module__ == "__main__" and base is not part and notebook.get(base.__name__, base) is not base:
            raise Mistake(
                f"{part.__name__} still inherits from an earlier version of {base.__name__}. "
                f"{redefinition_advice(base, part)}"
            )
    return type(part.__name__, (part,), {**settings, "__module__": part.__module__})


def nodes_by_name(classes: Mapping[str, str | type[Node]], **settings: object) -> Callable[[Parts], Nodes]:
    """Return a function that builds the named nodes with these settings. A string refers to a student's part."""
    return lambda parts: {
        name: with_settings(parts[cls] if isinstance(cls, str) else cls, **settings) for name, cls in classes.items()
    }


def configured(build: Callable[[Parts, Settings], Classes]) -> Callable[[Parts], Nodes]:
    """Adapt a function that builds the nodes from the student's parts and a trial's settings, for a stage's `nodes`."""
    return lambda parts: partial(build, parts)


def with_stub_handlers(part: type[Node], events: Iterable[type[Any]]) -> type[Node]:
    """Return a subclass that ignores any of these events that the part does not handle until a later task."""
    unhandled = [event for event in events if handler_for(part, event) is None]
    stubs = {f"ignore_{event.__name__}": on(event)(lambda self, *_: None) for event in unhandled}
    return type(part.__name__, (part,), {**stubs, "__module__": part.__module__})
