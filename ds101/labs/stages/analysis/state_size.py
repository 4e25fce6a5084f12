"""Measure the size of a node's state, and name the part of it that has grown.

>>> early = Measured(900, {"self.table": 600})
>>> sizes = {"self.table": 650, "self.raft": 4_100, "self.raft.log": 4_000}
>>> late = Measured(5_000, sizes, {"self.raft.log": _contents(list(range(500)))})
>>> print(growth_sentence(early, late))
It grew most in `self.raft.log`.
`self.raft.log` has 500 items: [0, 1, …]
"""

import re
from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

from ds101.introspection.code_transfer import dump_without_classes
from ds101.model.messages import Message
from ds101.model.node import Node, attributes_of, on
from ds101.model.stable_text import stable_repr
from ds101.text import counted, join_names, plain, truncate

SCALARS = (bool, int, float, type(None))
MAX_STORAGE_NAMES = 8  # With more, the keys are data, and the storage is named as a whole.
MAX_NAME_LENGTH = 60
MAX_NAMED = 3
MIN_DESCRIBED_SIZE = 200  # In bytes. A smaller part cannot explain a failure.
SHOWN_ITEMS = 2
MAX_ITEM_LENGTH = 70
MIN_SHARE = 0.25  # A part is named if it has grown by this share of the largest growth.
MAIN_SHARE = 0.8  # A member with this share of its owner's growth is named instead of the owner.


class Measure(Message):
    """A request for the size of a node's state."""

    __ds101_shown_as__ = ("size query",)


class Measured(Message):
    """The size in bytes of a node's pickled attributes and storage.

    Attributes:
        size: The size of the whole state. Only this decides a verdict.
        parts: The size of each part that could grow, by the expression that the node's code would use for it.
        contents: A description of what each of the larger parts holds.
    """

    size: int
    parts: dict[str, int] | None = None
    contents: dict[str, str] | None = None

    __ds101_shown_as__ = ("state", "size")


def measurable(part: type[Node]) -> type[Node]:
    """Return a subclass that also replies to `Measure`, with the size of its state."""

    @on(Measure)
    def measure(self: Any, _: Measure, sender: str) -> None:
        attributes, storage = attributes_of(self), dict(self.storage)
        parts = {name: value for name, value in _parts(attributes, storage) if not isinstance(value, SCALARS)}
        sizes = {name: _size(value) for name, value in parts.items()}
        # The text of an owner's items would repeat its members in full, which takes too long.
        large = [name for name in sizes if sizes[name] >= MIN_DESCRIBED_SIZE and not _members(name, sizes)]
        contents = {name: _contents(parts[name]) for name in large}
        self.send(sender, Measured(_size((attributes, storage)), sizes, contents))

    return type(part.__name__, (part,), {"_measure": measure, "_is_measured": True, "__module__": part.__module__})


def peak(measurements: Iterable[Measured]) -> Measured:
    """Return the largest of some measurements, or an empty one if there are none."""
    return max(measurements, key=lambda measured: measured.size, default=Measured(0))


def growth_sentence(early: Measured, late: Measured) -> str:
    """Name the parts that have grown the most between two measurements, and describe each on a line of its own."""
    before = early.parts or {}
    growth = {name: size - before.get(name, 0) for name, size in (late.parts or {}).items()}
    for owner in list(growth):
        members = _members(owner, growth)
        # A key or an attribute that is new has no earlier size, so it can seem to grow while its owner does not.
        explains_owner = members and sum(growth[name] for name in members) >= MAIN_SHARE * growth[owner] > 0
        for name in [owner] if explains_owner else members:
            growth[name] = 0
    ranked = sorted((name for name in growth if growth[name] > 0), key=lambda name: (-growth[name], name))
    named = [name for name in ranked[:MAX_NAMED] if growth[name] >= MIN_SHARE * growth[ranked[0]]]
    if not named:
        return "It grew in many small attributes."
    contents = late.contents or {}
    lines = [f"It grew most in {join_names(f'`{name}`' for name in named)}."]
    lines += [f"`{name}` has {contents[name]}" for name in named if contents.get(name)]
    return "\n".join(lines)


def _members(owner: str, names: Iterable[str]) -> list[str]:
    return [name for name in names if name.startswith((f"{owner}.", f"{owner}["))]


def _contents(value: object) -> str:
    """Describe a collection by its length and its first items. Those are the oldest, and so the likeliest leaks."""
    if isinstance(value, dict):
        items = [f"{stable_repr(key)}: {stable_repr(item)}" for key, item in islice(value.items(), SHOWN_ITEMS)]
    elif isinstance(value, list | tuple | deque):
        items = [stable_repr(item) for item in islice(value, SHOWN_ITEMS)]
    elif isinstance(value, set | frozenset):
        items = sorted(map(stable_repr, value))[:SHOWN_ITEMS]  # A set's order can differ between runs.
    else:
        return ""
    shown = [plain(truncate(item, MAX_ITEM_LENGTH)) for item in items]
    if len(value) > len(shown):
        shown.append("…")
    opening, closing = "[]" if isinstance(value, Sequence) else "{}"
    return f"{counted(len(value), 'item')}: {opening}{', '.join(shown)}{closing}"


def _size(value: object) -> int:
    # The definitions of the student's classes would outweigh the data, and so would hide its growth.
    return len(dump_without_classes(value))


def _parts(attributes: Mapping[str, Any], storage: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield the attributes and the storage, each followed by its members."""
    for name, value in attributes.items():
        yield f"self.{name[:MAX_NAME_LENGTH]}", value
        if not isinstance(value, type) and not type(value).__module__.startswith(("ds101.", "autograder.")):
            for member, content in getattr(value, "__dict__", {}).items():
                yield f"self.{name[:MAX_NAME_LENGTH]}.{member[:MAX_NAME_LENGTH]}", content
    yield "self.storage", storage
    families: dict[str, dict[str, Any]] = {}  # A design may store each entry under a numbered key.
    for key, value in storage.items():
        families.setdefault(re.sub(r"\d+", "…", key)[:MAX_NAME_LENGTH], {})[key] = value
    if len(families) <= MAX_STORAGE_NAMES:
        for family, values in families.items():
            yield f"self.storage[{family!r}]", values.get(family, values)  # A key without a number has one value.
