"""Detection of names in invariants that match nothing, so that a typo cannot make a search report "holds".

Most are rejected when they are first used. Storage keys, and the attributes of nodes that use `setattr`, can only be
checked once the search has seen every state.
"""

from collections.abc import Collection
from typing import Any

from ds101.errors import Mistake
from ds101.explorer.spaces.space import Space
from ds101.model.attribute_names import AttributeNames
from ds101.model.known_names import KnownNames, check_field_names, type_name, unknown_name
from ds101.model.messages import Message, with_subclasses


class NameAudit:
    """A record of the names that predicates looked up during one search."""

    def __init__(self, space: Space) -> None:
        self._space = space
        self._attributes = AttributeNames(table.node_class for table in space.tables)
        self._missing_attributes: set[Any] = set()
        self._missing_keys: set[Any] = set()
        self._queries: dict[tuple[Any, ...], str | None] = {}
        self.participants = KnownNames(space.nodes, space.names[len(space.nodes) :])

    def missing_attribute(self, name: Any) -> None:
        """Record that a node lacked this attribute, and raise `Mistake` if no node can ever have it."""
        self._missing_attributes.add(name)
        self._attributes.check(name)

    def missing_key(self, key: Any) -> None:
        """Record that a node's storage lacked this key."""
        self._missing_keys.add(key)

    def message_type(self, kind: Any, field_names: Collection[str]) -> str | None:
        """Check the arguments of `View.sent`, and return the name of the type, or None for any type."""
        query = (kind if isinstance(kind, str | type | None) else repr(kind), *field_names)
        if query not in self._queries:
            known = {name: cls for name, cls in self._space.types.items() if issubclass(cls, Message)}
            name = None if kind in (None, Message) else type_name(kind, known, timers=False)
            if name is None:
                classes = list(known.values())
            elif isinstance(kind, type) or name in known:
                classes = [known.get(name, kind)]
            else:
                classes = [cls for cls in with_subclasses(Message) if cls.__name__ == name]
            check_field_names(field_names, classes)
            self._queries[query] = name
        return self._queries[query]

    def has_asked_for(self, name: str) -> bool:
        """Return whether a predicate has asked `View.sent` for messages that include this type."""
        return not {name, None}.isdisjoint(self._queries.values())

    def finish(self) -> None:
        """Raise `Mistake` for a name that matched nothing. Call this only after an exhaustive search."""
        if not self._space.features.mode.checks_names:
            return
        self._check_attributes()
        self._check_storage_keys()
        self._check_base_types()

    def _check_attributes(self) -> None:
        if self._missing_attributes and (unassigned := self._missing_attributes - self._attributes.assigned):
            seen = {name for table in self._space.tables for local in table.locals for name in local.attributes[1::2]}
            for name in sorted(unassigned - seen - self._attributes.strings, key=str):
                raise unknown_name("node attribute", name, seen)

    def _check_storage_keys(self) -> None:
        if not self._missing_keys:
            return
        stored = {key for table in self._space.tables for local in table.locals for key, _ in local.storage}
        if not stored <= self._attributes.strings:
            return  # The nodes compute their keys, so any key might be valid. The predicate was checked as written.
        bodies = b"".join(envelope.body for envelope in self._space.messages.envelopes).decode()
        for key in sorted(self._missing_keys - self._attributes.strings - set(self._space.names), key=str):
            if not isinstance(key, str) or (key.isidentifier() and f'"{key}"' not in bodies):
                raise unknown_name("storage key", key, stored)

    def _check_base_types(self) -> None:
        types = self._space.types
        sent = {envelope.type for envelope in self._space.messages.envelopes}
        for name in sorted({name for name in self._queries.values() if name} - sent):
            subclasses = sorted(other for other in sent if name in (base.__name__ for base in types[other].__mro__))
            if subclasses:
                raise Mistake(
                    f"view.sent({name}) matches nothing: it compares exact types, and only subclasses of {name} are "
                    f"sent. Ask for {' or '.join(subclasses)} instead."
                )
