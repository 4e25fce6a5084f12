"""Finding the message types and sentinels that a node uses, by following its handlers, code and message fields."""

from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import suppress
from types import FunctionType, ModuleType
from typing import Any, get_args

from ds101.errors import Mistake
from ds101.introspection.bytecode import assigned_attributes, global_names, names_used_by
from ds101.introspection.code_transfer import Reference, is_sentinel, walk
from ds101.introspection.records import field_types, is_record
from ds101.model.frozen import is_frozen
from ds101.model.messages import Message, Timer, TypeRegistry, with_subclasses
from ds101.model.node import Node
from ds101.model.node_validation import check_member
from ds101.model.stable_text import members_of


def discover_types(*classes: type[Node]) -> TypeRegistry:
    """Return the message and timer types that the nodes' code can reach, including those in annotations.

    A handler also takes the subclasses of its types, so these are included even if no code names them.

    Raises:
        Mistake: If two different types have the same name, or if a field's annotation is invalid.
    """
    return types_among(walk(list(classes)))


def types_among(reached: Iterable[Reference]) -> TypeRegistry:
    """Return the message and timer types among the references that `walk` has already found."""
    types: dict[type, None] = {}
    handled: dict[type, None] = {}
    for reference in reached:
        if isinstance(reference.value, type) and issubclass(reference.value, Message | Timer):
            _add(reference.value, types)
        if isinstance(reference.value, type) and issubclass(reference.value, Node):
            if reference.value.__init__ is not Node.__init__:  # A decorator such as @dataclass added this member later.
                check_member(reference.value, "__init__", reference.value.__init__)
            for event in (*reference.value.__ds101_handlers__, *_named_in(reference.value)):
                _add(event, types)
            handled |= dict.fromkeys(reference.value.__ds101_handlers__)
    _add_subclasses(types)
    events = sorted(filter(is_event_type, types), key=lambda cls: cls.__name__)
    return TypeRegistry(events, candidates=_unnamed_subclasses(handled, types))


def _unnamed_subclasses(handled: Iterable[type], named: dict[type, None]) -> list[type]:
    """Return the subclasses of the handled types that the nodes never name, with the types in their fields.

    `@on(Message)` would add every type in the process. A runtime learns of such a type when a client sends it.
    """
    types = named
    for base in handled:
        if base in (Message, Timer):
            continue
        for subclass in with_subclasses(base):
            if subclass not in types:
                with suppress(Mistake):  # An abandoned class with an invalid annotation must not stop the nodes.
                    extended = dict(types)
                    _add(subclass, extended, {cls.__name__ for cls in types if is_event_type(cls)})
                    types = extended
    return [cls for cls in types if cls not in named and is_event_type(cls)]


def _named_in(node: type[Node]) -> Iterator[type]:
    """Yield the message and timer types that a node's methods name, since `walk` skips installed packages."""
    for method in vars(node).values():
        if not isinstance(method, FunctionType):
            continue
        for value in [method.__globals__.get(name) for name in sorted(global_names(method.__code__))]:
            candidates: list[Any] = [value]
            if isinstance(value, ModuleType):
                candidates = [getattr(value, name, None) for name in names_used_by(method.__code__)]
            for candidate in candidates:
                if isinstance(candidate, type) and issubclass(candidate, Message | Timer):
                    yield candidate


def _add(cls: type[Any], types: dict[type, None], taken_names: Container[str] = ()) -> None:
    """Add a type and the types that its fields name. This also resolves their annotations before pickling."""
    if cls in (Message, Timer) or cls in types:
        return
    if issubclass(cls, Message | Timer) and cls.__name__ in taken_names:
        return
    types[cls] = None
    for part in field_parts(cls):
        if is_event_type(part) or is_record(part):
            _add(part, types, taken_names)


def _add_subclasses(types: dict[type, None]) -> None:
    """Add the subclasses that the fields of these types can hold, unless their names are already in use.

    A field of type `Message` can hold every message type in the process, including those of other labs and those that
    a notebook has since redefined. The nodes never mention such a type, so it must not clash with a type that they use.
    """
    unvisited = list(types)
    while unvisited:
        for base in filter(is_event_type, field_parts(unvisited.pop())):
            for subclass in with_subclasses(base):
                if subclass not in types:
                    known = len(types)
                    _add(subclass, types, {cls.__name__ for cls in types if is_event_type(cls)})
                    unvisited += list(types)[known:]


def is_event_type(part: Any) -> bool:
    return isinstance(part, type) and issubclass(part, Message | Timer)


def field_parts(cls: type[Any]) -> Iterator[Any]:
    """Yield every type that occurs in the annotations of a record's fields."""
    for annotation in field_types(cls).values():
        yield from _parts_of(annotation)


def _parts_of(annotation: Any, enclosing: tuple[Any, ...] = ()) -> Iterator[Any]:
    """Yield an annotation and everything in it, looking through `NewType` and `type` statements."""
    if annotation not in enclosing:
        yield annotation
        wrapped = [getattr(annotation, name) for name in ("__supertype__", "__value__") if hasattr(annotation, name)]
        for part in (*get_args(annotation), *wrapped):
            yield from _parts_of(part, (*enclosing, annotation))


def sentinels_in(*classes: type[Node]) -> list[Any]:
    """Return the sentinel objects that the nodes' code can reach."""
    return [reference.value for reference in walk(list(classes)) if is_sentinel(reference.value)]


def constant_sentinels(reachable: Iterable[Reference]) -> list[Any]:
    """Return the sentinels without mutable parts, which `world.state` returns as they are instead of as copies.

    A check may compare an attribute with a constant such as `LEADER = Role("leader")`, as the node's own code does.
    """
    sentinels = (reference.value for reference in reachable if is_sentinel(reference.value))
    return [sentinel for sentinel in sentinels if all(map(is_frozen, members_of(sentinel).values()))]


def unassigned_sentinels(reachable: Sequence[Reference]) -> list[Any]:
    """Return the constant sentinels whose attributes the code does not assign.

    Simulated nodes use the original object. If they counted in it, a state would keep changing after it was taken.
    """
    functions = [reference.value for reference in reachable if type(reference.value) is FunctionType]
    sentinels = constant_sentinels(reachable)
    assigned = {cls: _assigned_in_instances(functions, cls) for cls in {type(sentinel) for sentinel in sentinels}}
    return [sentinel for sentinel in sentinels if assigned[type(sentinel)].isdisjoint(members_of(sentinel))]


def _assigned_in_instances(functions: Iterable[FunctionType], cls: Any) -> set[str]:
    """Return the attributes that these functions may assign in an instance of a class after its construction."""
    names: set[str] = set()
    if getattr(getattr(cls, "__dataclass_params__", None), "frozen", False):
        return names
    owners = {base.__qualname__ for base in cls.__mro__}
    for function in functions:
        names |= assigned_attributes(function.__code__, of_self=False)
        owner, _, name = function.__qualname__.rpartition(".")
        if owner in owners and name not in ("__init__", "__post_init__", "__new__"):
            names |= assigned_attributes(function.__code__, of_self=True)
    return names
