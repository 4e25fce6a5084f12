"""`Sent`, an item of `view.sent` and `run.sent`."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ds101.introspection.message_carrier import MessageCarrier, is_message_or_class


@dataclass(frozen=True, slots=True, eq=False)
class Sent(MessageCarrier):
    """A message that was sent. It also behaves like that message in `isinstance`, `match`, `==` and field access.

    Attributes:
        src: The address of the sender.
        dst: The address of the receiver. The address of a client's call, such as `ada.2`, also equals "ada".
        body: The message.
        event: In a `Run`, the send event.
    """

    src: str
    dst: str
    body: Any
    event: Any = None

    def _messages(self) -> tuple[Any, ...]:
        return (self.body,)

    def __iter__(self) -> Iterator[Any]:
        return iter((self.src, self.dst, self.body, self.event))

    def __eq__(self, other: Any) -> bool:
        if is_message_or_class(other):
            return self._carries(other)
        return tuple(self) == tuple(other) if type(other) is Sent else NotImplemented

    def __hash__(self) -> int:
        return hash(self.body)

    def __repr__(self) -> str:
        return f"<{self.src} → {self.dst} {self.body!r}>"
