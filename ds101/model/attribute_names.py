"""Static analysis of the attributes that a node's code can set.

Invariants read attributes with `.get`, because a node that is down has none. That would hide a misspelled name.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from types import CodeType, MappingProxyType
from typing import Any

from ds101.introspection.bytecode import nested_code, stored_attributes
from ds101.introspection.code_transfer import NOT_WALKED, code_in, walk
from ds101.model.addresses import Address, searched_by_equality
from ds101.model.known_names import ATTRIBUTE, defer_name, unknown_name
from ds101.model.mode import current_mode
from ds101.model.node import Node

_REFLECTION = {"setattr", "vars", "__dict__", "__setattr__", "exec"}  # Ways to set an attribute with a computed name.


class AttributeNames:
    """The attribute names of a set of node classes. Their code is analyzed only when a name has to be checked."""

    def __init__(self, classes: Iterable[type[Node]]) -> None:
        self._bases = [base for cls in set(classes) for base in cls.__mro__ if base not in (Node, object)]

    @cached_property
    def _members(self) -> list[Any]:
        # Listed separately because `walk` does not look inside the classes of installed packages.
        members = (item for base in self._bases for item in vars(base).items())
        return [*self._bases, *(member for name, member in members if name not in NOT_WALKED)]

    @cached_property
    def _code(self) -> list[CodeType]:
        # The methods that `dataclass` generates use reflection, but never on a node.
        written = (code for code in code_in(self._members) if "__create_fn__" not in code.co_qualname)
        return [part for code in written for part in nested_code(code)]

    @cached_property
    def assigned(self) -> set[str]:
        """The names that the code assigns to."""
        cached = {str(member.attrname) for member in self._members if isinstance(member, cached_property)}
        return cached | {name for code in self._code for name in stored_attributes(code)}

    @cached_property
    def complete(self) -> bool:
        """True if the nodes can have no attributes other than those in `assigned`."""
        return all(_REFLECTION.isdisjoint(code.co_names) for code in self._code)

    @cached_property
    def strings(self) -> set[str]:
        """The string constants that the code contains or refers to."""
        values = [reference.value for reference in walk([self._members, [code.co_consts for code in self._code]])]
        return {value for value in values if isinstance(value, str)}

    def check(self, name: object) -> None:
        """Raise `Mistake` if no node can ever have this attribute. If the code does not show that, defer the name."""
        if not current_mode().checks_names or name in self.assigned:
            return
        if self.complete:
            raise unknown_name(ATTRIBUTE, name, self.assigned)
        if name not in self.strings:
            defer_name(ATTRIBUTE, name)


class ReportingDict(dict[str, Any]):
    """A dict that reports every lookup of a missing key to a callback, which may raise an exception."""

    def __init__(self, items: Mapping[str, Any], on_missing: Callable[[Any], None]) -> None:
        super().__init__(items)
        self.on_missing = on_missing

    def __contains__(self, key: object) -> bool:
        if not super().__contains__(key):
            self.on_missing(key)
        return super().__contains__(key)

    def __missing__(self, key: str) -> Any:
        self.on_missing(key)
        raise KeyError(key)

    def get(self, key: str, default: Any = None) -> Any:
        return self[key] if key in self else default

    def __reduce__(self) -> Any:
        return dict, (dict(self),)


def read_only(items: Mapping[str, Any], on_missing: Callable[[Any], None]) -> Mapping[str, Any]:
    """Return attributes or storage as an invariant receives them. The keys of storage may be addresses."""
    kind = searched_by_equality(ReportingDict) if Address in map(type, items) else ReportingDict
    return MappingProxyType(kind(items, on_missing))
