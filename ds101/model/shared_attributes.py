"""The rule that no two attributes of a node are the same mutable container when a handler returns.

`self.old = self.new` is nearly always meant as a copy. The assignment itself cannot be refused, though, because
`self.batch, self.queue = self.queue, []` begins with the same step. It therefore only leaves a note among the node's
attributes, and the runtime reviews the notes after the handler. A handler without such an assignment leaves none.
"""

from typing import Any

from ds101.errors import Mistake
from ds101.introspection.source_location import SourceLocation, current_user_frame
from ds101.introspection.state import MUTABLE

NOTES = "__ds101_shared__"  # The key in a node's `__dict__` for the location of each such assignment, by attribute.


def note_sharing(attributes: dict[str, Any], name: str, value: Any) -> None:
    """Record the running line if it is about to give an attribute the container of another one."""
    if not isinstance(value, MUTABLE) or _other_holder(attributes, name, value) is None:
        return
    if attributes.get(name) is value:  # `self.old += items` is not the line that made them share.
        return
    frame = current_user_frame()
    notes: dict[str, SourceLocation] = attributes.setdefault(NOTES, {})
    notes.pop(name, None)  # This keeps the notes in the order of the assignments.
    notes[name] = (frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name)


def reject_sharing(attributes: dict[str, Any]) -> None:
    """Remove the notes from a node's `__dict__` after a handler, and raise `Mistake` if a container is still shared."""
    # An earlier note may be from a harmless swap of the attribute that a later line copied.
    for name, location in reversed(attributes.pop(NOTES, {}).items()):
        value = attributes.get(name)
        if not isinstance(value, MUTABLE):
            continue
        if (other := _other_holder(attributes, name, value)) is not None:
            error = Mistake(
                f"self.{name} and self.{other} are the same {type(value).__name__}, "
                f"so changing one would change the other. "
                f"Make a copy with `self.{name} = self.{other}.copy()`."
            )
            error.__ds101_places__ = [location]  # type: ignore[attr-defined]  # The traceback no longer has that line.
            raise error


def _other_holder(attributes: dict[str, Any], name: str, value: Any) -> str | None:
    for other, held in attributes.items():
        if held is value and other != name:
            return other
    return None
