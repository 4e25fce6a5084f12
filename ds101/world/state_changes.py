"""Recording how handlers change their node's attributes and storage, for the trace of a run with `watch` enabled.

>>> from types import SimpleNamespace
>>> node, watcher = SimpleNamespace(role="follower", _hidden=1), Watcher()
>>> watcher.changes(vars(node), None)
{'role': ['–', "'follower'"]}
>>> node.role = "leader"
>>> format_changes(watcher.changes(vars(node), None)), watcher.changes(vars(node), None)
("role 'follower' → 'leader'", {})
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

import cloudpickle

from ds101.errors import Mistake
from ds101.model.attribute_names import AttributeNames
from ds101.model.known_names import attribute_list
from ds101.model.node import Node
from ds101.model.stable_text import stable_repr
from ds101.text import MISSING, stored_name
from ds101.world.large_values import MAX_PARTS, BeforeAndAfter, Snapshot, abbreviated, is_large

Names = tuple[str, ...] | None  # The watched attributes. None means all public ones, and the storage.
Changes = dict[str, list[str]]  # The old and new text of each changed attribute.


def watched_names(watch: bool | Sequence[str], classes: Iterable[type[Node]] | None = None) -> Names:
    """Validate the `watch` argument, which may be False, True, or names of attributes of these node classes.

    Raises:
        Mistake: If `watch` is none of these.
    """
    if isinstance(watch, bool):
        return None if watch else ()
    try:
        names = attribute_list("watch", watch)
    except Mistake:
        raise Mistake(
            f"watch={watch!r} is not valid. Use True or a tuple of attribute names, such as ('role', 'term')."
        ) from None
    if classes is not None:
        attributes = AttributeNames(classes)
        for name in names:
            attributes.check(name)
    return names


def shown_names(fields: Sequence[str] | None, watched: Names, classes: Collection[type[Node]]) -> Names:
    """Validate the `fields` argument of a live view.

    Raises:
        Mistake: If no node has one of the attributes, or if none of them is watched.
    """
    if fields is None:
        return None
    names = attribute_list("fields", fields)
    watched_names(names, classes)
    if names and watched is not None and set(names).isdisjoint(watched):
        raise Mistake(f"The view can show only attributes that are watched. Create the world with watch={names!r}.")
    return names


class Watcher:
    """A record of one node's attributes as of the last handler. Attributes may disappear after a restart."""

    def __init__(self) -> None:
        self._seen: dict[str, str | Snapshot] = {}  # The text of a small value, or a snapshot of a large one.

    def changes(self, attributes: Mapping[str, Any], names: Names) -> Changes:
        """Return the old and new text of each attribute that changed. For a large value, show only the changed part."""
        watched = {name for name in attributes if (not name.startswith("_") if names is None else name in names)}
        changes = {}
        for name in sorted(watched.union(self._seen)):
            change = self._show(name, attributes[name]) if name in watched else (_text(self._seen.pop(name)), MISSING)
            if change is not None:
                changes[name] = list(change)
        return changes

    def _show(self, name: str, value: Any) -> BeforeAndAfter | None:
        try:
            return self._update(name, value)
        except Exception:  # Comparing runs the user's code, which may fail. Watching must not end the run.
            return self._update(name, f"<{type(value).__name__} that cannot be shown>")

    def _update(self, name: str, value: Any) -> BeforeAndAfter | None:
        seen = self._seen.get(name)
        if isinstance(seen, Snapshot) and is_large(value):
            return seen.update(value)
        text = stable_repr(value)
        if text == seen:
            return None
        if len(text) > MAX_PARTS and is_large(value):
            self._seen[name] = Snapshot(value)
            return _text(seen), (text if len(text) <= 2 * len(_text(seen)) else abbreviated(text))
        self._seen[name] = text
        return _text(seen), text


class StorageWatcher(Watcher):
    """A record of one node's storage, which looks only at the keys that were written.

    Args:
        saved: The data that was stored before the watching began.
    """

    def __init__(self, saved: Mapping[str, bytes]) -> None:
        super().__init__()
        self.written: dict[str, bytes | None] = dict(saved)  # The runtime adds each write. None is a deletion.
        self.take_changes()

    def take_changes(self) -> Changes:
        """Return the old and new text of each key that the writes since the last call have changed."""
        changes = {}
        for key, data in self.written.items():
            name = stored_name(key)
            if data is not None and (change := self._show(name, _loaded(data))):
                changes[name] = list(change)
            elif data is None and name in self._seen:
                changes[name] = [_text(self._seen.pop(name)), MISSING]
            if self._seen.get(name) == "":  # The grader never loads a value that a sandboxed simulation has stored.
                changes[name] = [MISSING, "…"]
        self.written.clear()
        return changes


def _loaded(data: bytes) -> Any:
    try:
        return cloudpickle.loads(data)
    except Exception:  # Loading runs the user's code too.
        return "<a value that cannot be loaded>"


def _text(seen: str | Snapshot | None) -> str:
    if isinstance(seen, Snapshot):
        return seen.text()
    return MISSING if seen is None else seen


def format_changes(changes: Changes) -> str:
    """Format the changes for the `detail` of a trace event."""
    return ", ".join(f"{name} {old} → {new}" for name, (old, new) in changes.items())
