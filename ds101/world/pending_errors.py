"""Node errors that no caller was waiting for. The next call to a `World` method reports them once."""

from ds101.errors import NodeError


class PendingErrors:
    """The node errors that have not been reported yet."""

    def __init__(self) -> None:
        self._errors: list[tuple[NodeError, str]] = []
        self.count = 0  # This includes the errors that have been reported.

    def add(self, error: NodeError, crashed: str = "") -> None:
        """Record an error, with the name of the node that it crashed. A node that rejects a message keeps running."""
        self._errors.append((error, crashed))
        self.count += 1

    def __bool__(self) -> bool:
        return bool(self._errors)

    def next(self) -> NodeError | None:
        """Remove all pending errors and return them as one exception, or return None if there are none."""
        if not self._errors:
            return None
        errors = self._errors
        self._errors = []
        first, node = errors[0]
        others = sorted({name for _, name in errors[1:] if name not in ("", node)})
        more = f" ({', '.join(others)} also failed.)" if others else ""
        return NodeError(f"{first}{more}".strip(), crash=first.crash)
