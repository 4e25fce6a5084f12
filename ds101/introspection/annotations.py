"""Access to annotations that may refer to undefined names, which Python evaluates lazily.

`Format.STRING` replaces every name with a placeholder, so it fails on a valid annotation such as
`Annotated[str, " or ".join(KINDS)]`. `Format.FORWARDREF` replaces only the undefined names.

>>> class Node:
...     def greet(self, friend: "a class further down"): ...
>>> list(signature_of(Node.greet).parameters)
['self', 'friend']
"""

import inspect
from annotationlib import Format, get_annotations
from collections.abc import Callable
from types import FunctionType


def annotated_names(cls: type) -> set[str]:
    """Return the names that are annotated in the class's own body."""
    return set(get_annotations(cls, format=Format.FORWARDREF))


def signature_of(function: Callable[..., object]) -> inspect.Signature:
    """Return a function's signature, even if its annotations refer to undefined names."""
    return inspect.signature(function, annotation_format=Format.FORWARDREF)


def evaluate_annotations(owner: type | FunctionType) -> None:
    """Evaluate the annotations of a class or function now, and keep undefined names as forward references.

    Without this step, any code that reads them, such as `pickle`, would fail.
    """
    if isinstance(owner, type) and "__annotate_func__" not in vars(owner):
        return  # The class has no annotations, or they are already values.
    try:
        owner.__annotations__  # noqa: B018  # Reading the attribute evaluates them.
    except Exception:
        owner.__annotations__ = get_annotations(owner, format=Format.FORWARDREF)
