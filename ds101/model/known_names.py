"""Checks for the node, client and type names in queries and fault rules.

A misspelled name matches nothing, so a check that uses it would hold without having looked at anything.

>>> KnownNames(nodes=("n1",), clients=("ada",)).check("client", "adda")
Traceback (most recent call last):
    ...
ds101.errors.Mistake: There is no client 'adda'. Known names: ada. Check the spelling.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import MISSING, dataclass, fields
from difflib import get_close_matches
from enum import Enum
from typing import Any

from ds101.errors import Mistake
from ds101.event import by_number, listed
from ds101.model.messages import Message, Timer, with_subclasses
from ds101.model.mode import current_mode

NODE = "node"
CLIENT = "client"
PARTICIPANT = "node or client"
ATTRIBUTE = "node attribute"
MIN_SIMILARITY = 0.75  # This is the similarity of a four-letter name with two letters swapped.
_deferred: ContextVar[set[tuple[str, Any]] | None] = ContextVar("deferred", default=None)


def unknown_name(category: str, name: object, known: Iterable[str]) -> Mistake:
    """Return the error for a name that matches nothing. `category` is the kind of name, such as "client"."""
    names = listed(sorted(set(known) - {""}, key=by_number)) or "none"
    return Mistake(f"There is no {category} {name!r}. Known names: {names}. Check the spelling.")


@dataclass(frozen=True)
class KnownNames:
    """The names that are valid in a run, whether or not they have appeared in it yet.

    If `complete` is false, other nodes and clients may exist too, so their names are not checked. `attributes` holds
    the node attributes that the run records.
    """

    nodes: tuple[str, ...] = ()
    clients: tuple[str, ...] = ()
    types: tuple[str, ...] = ()
    complete: bool = True
    attributes: tuple[str, ...] = ()

    def check(self, role: str, name: str) -> None:
        """Raise `Mistake` unless the name has this role: `NODE`, `CLIENT` or `PARTICIPANT`."""
        known = (*(self.nodes if role != CLIENT else ()), *(self.clients if role != NODE else ()))
        if self.complete and name not in known:
            deferred = _deferred.get()
            if deferred is None or not isinstance(name, str):
                raise unknown_name(role, name, known)
            deferred.add((role, name))

    def check_spelling(self, name: str) -> None:
        """Check a name only if it resembles a known one. Any other name may be a client that was never needed."""
        if names_are_deferred() or get_close_matches(name, (*self.nodes, *self.clients), cutoff=0.6):
            self.check(PARTICIPANT, name)

    def check_attributes(self, names: Collection[str]) -> None:
        """Raise `Mistake` for misspelled names, or if none is recorded. The others may just not have been assigned."""
        missing = [name for name in names if name not in self.attributes]
        if not self.complete:
            return
        for name in missing:
            similar = get_close_matches(name.casefold(), self.attributes, cutoff=MIN_SIMILARITY)
            if len(missing) == len(names) or set(similar) - set(names):
                raise Mistake(
                    f"The trace records no attribute {name!r}. Known names: {listed(self.attributes) or 'none'}. "
                    "Check the spelling, and run the nodes with watch=True."
                )


def attribute_list(option: str, value: Any) -> tuple[str, ...]:
    """Return the attribute names in an option such as `fields`, raising `Mistake` unless it is a list of strings."""
    names = tuple(value) if isinstance(value, Iterable) and not isinstance(value, str) else None
    if names is None or not all(isinstance(name, str) for name in names):
        raise Mistake(f"{option}={value!r} is not valid. Use a tuple of attribute names, such as ('role', 'term').")
    return names


def defer_name(role: str, name: object) -> None:
    """Leave a name to the caller of `deferring_unknown_names`, if there is one."""
    if (deferred := _deferred.get()) is not None:
        deferred.add((role, name))


def names_are_deferred() -> bool:
    """Return whether the caller is inside `deferring_unknown_names`, where one run cannot show that a name is wrong."""
    return _deferred.get() is not None


@contextmanager
def deferring_unknown_names() -> Iterator[set[tuple[str, Any]]]:
    """Collect the roles and names of unknown nodes, clients and attributes instead of raising an error.

    A random or shrunken trial may lack a node or client that its check legitimately refers to.
    """
    enclosing = _deferred.get()
    deferred = set() if enclosing is None else enclosing
    with _deferred.set(deferred):
        yield deferred


def type_name(kind: Any, known: Collection[str], *, timers: bool = True) -> str:
    """Return the name of a message type (or, with `timers`, a timer type) that is given as a class or a string.

    A string must be in `known` or name a class that is defined in this process. The second case matters for an
    invariant that serves several variants of a protocol, some of which never use the type.

    Raises:
        Mistake: If there is no such type.
    """
    bases = (Message, Timer) if timers else (Message,)
    category = "message or timer type" if timers else "message type"
    if isinstance(kind, type) and (kind.__name__ in known or (issubclass(kind, bases) and kind not in bases)):
        return kind.__name__
    if isinstance(kind, type):
        raise unknown_name(category, kind.__name__, known)
    if not isinstance(kind, str):
        raise Mistake(
            f"{kind!r} is not a {category}. Pass one class or its name. Known names: {listed(sorted(known))}."
        )
    if kind not in known and all(cls.__name__ != kind for base in bases for cls in with_subclasses(base)[1:]):
        raise unknown_name(category, kind, known)
    return kind


def type_names(kind: Any, known: Collection[str], *, timers: bool = True) -> frozenset[str]:
    """Return the names of a type and its subclasses. The arguments and errors are those of `type_name`.

    If `known` is a mapping, its classes decide what a name means. Otherwise, a string matches only itself.
    """
    name = type_name(kind, known, timers=timers)
    if not current_mode().adapts_queries:
        return frozenset({name})
    registered = dict(known) if isinstance(known, Mapping) else {}
    root = kind if isinstance(kind, type) else registered.get(name)
    classes = {cls.__name__: cls for cls in (with_subclasses(root) if root else ())} | registered
    # Names are compared because a rerun cell defines its classes again.
    subclasses = (other for other, cls in classes.items() if name in (base.__name__ for base in cls.__mro__))
    return frozenset({name, *subclasses})


def sent_types(kind: Any, field_names: Iterable[str], types: Mapping[str, type[Any]]) -> frozenset[str]:
    """Check the arguments of `sent`, and return the names of the types that match."""
    messages = {name: cls for name, cls in types.items() if issubclass(cls, Message)}
    names = type_names(kind, messages, timers=False)
    classes = [messages[name] for name in sorted(names) if name in messages]
    if not classes:
        classes = (
            [kind] if isinstance(kind, type) else [cls for cls in with_subclasses(Message) if cls.__name__ == kind]
        )
    check_field_names(field_names, classes)
    return names


def has_fields(message: Any, values: Mapping[str, Any]) -> bool:
    """Return whether a message has these field values. It may lack a field that only another subclass has.

    Raises:
        Mistake: If a value differs only in its type, as "done" does from `Status.DONE`, and so would never match.
    """
    for name, wanted in values.items():
        actual = getattr(message, name, MISSING)
        if actual == wanted:
            continue
        if _resembles(actual, wanted) and current_mode().checks_names:
            raise Mistake(
                f"{name}={wanted!r} does not match {message!r}, because the types differ. "
                "Pass a value of the field's own type."
            )
        return False
    return True


def _resembles(first: Any, second: Any) -> bool:
    if isinstance(first, list | tuple) and isinstance(second, list | tuple):
        pairs = zip(first, second, strict=False)
        return len(first) == len(second) and all(one == other or _resembles(one, other) for one, other in pairs)
    if {type(first), type(second)} == {int, str}:
        return str(first) == str(second)
    member, other = (first, second) if isinstance(first, Enum) else (second, first)
    if not isinstance(member, Enum):
        return False
    as_printed = f"{type(member).__name__}.{member.name}"
    return other in (member.value, member.name, str(member.name).lower(), as_printed)


def check_field_names(names: Iterable[str], classes: Collection[type[Any]]) -> None:
    """Raise `Mistake` for a name that is not a field or a property of any of these message classes."""
    known = {field.name for cls in classes if cls is not Message for field in fields(cls)}
    derives_attributes = any(cls.__post_init__ is not Message.__post_init__ for cls in classes)
    for name in names:
        if name not in known and not derives_attributes and not any(hasattr(cls, name) for cls in classes):
            raise unknown_name(
                f"field of {' or '.join(cls.__name__ for cls in classes) or 'a message'} named", name, known
            )
