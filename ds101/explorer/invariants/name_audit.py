"""Detection of names in invariants that match nothing, so that a typo cannot make a search report "holds".

Most are rejected when they are first used. Storage keys, and the attributes of nodes that use `setattr`, can only be
checked once the search has seen every state.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from difflib import get_close_matches
from typing import Any

from ds101.model.attribute_names import AttributeNames
from ds101.model.known_names import MIN_SIMILARITY, check_field_names, sent_types, unknown_name
from ds101.model.messages import Message
from ds101.model.node import Node

TypeNames = frozenset[str] | None  # None stands for all types.
MIN_AFFIX = 3  # A shorter part of a key resembles too many others.
_NUMBER = re.compile(r"\d+")


class NameAudit:
    """A record of the names that predicates looked up during one search."""

    def __init__(self, classes: Iterable[type[Node]], types: Mapping[str, type[Any]]) -> None:
        self.types = types
        self.missing_attributes: set[Any] = set()
        self.missing_keys: set[Any] = set()
        self._attributes = AttributeNames(classes)
        self._queries: dict[tuple[Any, ...], TypeNames] = {}

    def missing_attribute(self, name: Any) -> None:
        """Record that a node lacked this attribute, and raise `Mistake` if no node can ever have it."""
        self.missing_attributes.add(name)
        self._attributes.check(name)

    def missing_key(self, key: Any) -> None:
        """Record that a node's storage lacked this key."""
        self.missing_keys.add(key)

    def message_type(self, kind: Any, field_names: Collection[str]) -> TypeNames:
        """Check the arguments of `View.sent`, and return the names of the types that match."""
        query = (kind if isinstance(kind, str | type | None) else repr(kind), *field_names)
        if query not in self._queries:
            if kind in (None, Message):
                check_field_names(field_names, [cls for cls in self.types.values() if issubclass(cls, Message)])
                self._queries[query] = None
            else:
                self._queries[query] = sent_types(kind, field_names, self.types)
        return self._queries[query]

    def has_asked_for(self, name: str) -> bool:
        """Return whether a predicate has asked `View.sent` for messages that include this type."""
        return any(names is None or name in names for names in self._queries.values())

    def check_attributes(self, seen: Iterable[str]) -> None:
        """Raise `Mistake` for an attribute that matched nothing, given those that any state had."""
        if self.missing_attributes and (unassigned := self.missing_attributes - self._attributes.assigned):
            seen = set(seen)
            for name in sorted(unassigned - seen - self._attributes.strings, key=str):
                raise unknown_name("node attribute", name, seen)

    def check_storage_keys(self, stored: Iterable[str], participants: Iterable[str], bodies: Iterable[bytes]) -> None:
        """Raise `Mistake` for a storage key that matched nothing.

        Args:
            stored: The keys that any state had.
            participants: The names of the nodes and clients, which a node may use as keys.
            bodies: The JSON of the messages, whose strings a node may use as keys.
        """
        if not self.missing_keys:
            return
        stored = set(stored)
        strings = self._attributes.strings
        text = b"".join(bodies).decode()
        for key in sorted(self.missing_keys - stored - strings - set(participants), key=str):
            if not isinstance(key, str):
                raise unknown_name("storage key", key, stored)
            is_impossible = stored <= strings and key.isidentifier()  # Nodes that compute keys might store any.
            if (is_impossible or _is_misspelled(key, stored, strings)) and f'"{key}"' not in text:
                raise unknown_name("storage key", key, stored)


def _is_misspelled(key: str, stored: set[str], strings: set[str]) -> bool:
    """Return whether a key nearly matches a stored one in the part that the nodes' code spells out.

    "entry 3" and "vote bob" may just not be written yet, next to "entry 2" and "vote ada", but "entyr 3" never will be.
    """
    if _NUMBER.sub("0", key) in {_NUMBER.sub("0", other) for other in stored}:
        return False
    computed = stored - strings
    prefixes = {max(filter(other.startswith, strings), key=len, default="") for other in computed} - {""}
    suffixes = {max(filter(other.endswith, strings), key=len, default="") for other in computed} - {""}
    unused = {text for text in strings - stored if len(text) >= MIN_AFFIX}  # These may begin keys of longer runs.
    if key.startswith((*prefixes, *unused)) or key.endswith(tuple(suffixes)):
        return False
    whole_words = {other for other in stored if other in strings or other.isalpha()}
    if _resembles(key, whole_words):
        return True
    return any(_resembles(key[: len(prefix)], [prefix]) for prefix in prefixes if len(prefix) >= MIN_AFFIX)


def _resembles(text: str, others: Iterable[str]) -> bool:
    return bool(get_close_matches(text.casefold(), [other.casefold() for other in others], cutoff=MIN_SIMILARITY))
