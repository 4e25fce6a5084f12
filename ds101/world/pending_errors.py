"""Node errors that no caller was waiting for. The next call to a `World` method reports them once."""

from __future__ import annotations

from collections.abc import Iterable

from ds101.errors import NodeError
from ds101.model.source_location import SourceLocation, format_location, is_user_code


def format_crash(kind: str, message: str, locations: Iterable[SourceLocation]) -> str:
    """Describe the exception that crashed a node, and where it was raised."""
    return f"crashed with {kind}: {with_location(message, locations)}"


def with_location(message: str, locations: Iterable[SourceLocation]) -> str:
    """Append the innermost line of user code to a message, if there is one. A line inside ds101 would not help."""
    frames = [tuple(location) for location in locations if is_user_code(location[0])]
    where = f" It happened in {format_location(frames[-1])}" if frames else ""  # type: ignore[arg-type]
    return f"{message.removesuffix('.')}.{where}"


class PendingErrors:
    """The node errors that have not been reported yet."""

    def __init__(self) -> None:
        self._errors: list[tuple[str, str]] = []  # Pairs of a node name and a description.
        self.count = 0  # This includes the errors that have been reported.

    def add(self, node: str, description: str) -> None:
        """Record an error. The description follows the node's name, or is a complete sentence if `node` is empty."""
        self._errors.append((node, description))
        self.count += 1

    def __bool__(self) -> bool:
        return bool(self._errors)

    def next(self) -> NodeError | None:
        """Remove all pending errors and return them as one exception, or return None if there are none."""
        if not self._errors:
            return None
        errors, self._errors = self._errors, []
        node, description = errors[0]
        others = sorted({name for name, _ in errors[1:] if name not in ("", node)})
        more = f" ({', '.join(others)} also failed.)" if others else ""
        return NodeError(f"{node} {description}{more}".strip())
