"""The content of a Maelstrom message. Unlike a `Message` of a `Node`, it may have any fields.

>>> reply = Body("read_ok", value=3)
>>> reply.type, reply["value"], reply.get("missing")
('read_ok', 3, None)
"""

import json
from typing import Any

from ds101.errors import Mistake
from ds101.maelstrom.protocol import MAX_DEPTH, MAX_LINE_BYTES, is_too_deep
from ds101.model.messages import Message

# After these errors, a request certainly had no effect. After any other, its outcome is unknown.
DEFINITE_ERRORS = frozenset({1, 10, 11, 12, 14, 20, 21, 22, 30})
RESERVED_FIELDS = ("msg_id", "in_reply_to")
NO_TYPE = "(no type)"  # stands for the type of a message that has none, which is allowed between nodes


class Body(Message):
    """A message to or from a program, without `msg_id` and `in_reply_to`, which ds101 manages.

    Attributes:
        type: The message's type, such as "read".
        fields: Its other fields, as JSON values.
    """

    type: str
    fields: dict[str, Any]

    def __init__(self, type: str, /, **fields: Any) -> None:  # noqa: A002
        object.__setattr__(self, "type", type)
        object.__setattr__(self, "fields", fields)

    def __getitem__(self, name: str) -> Any:
        return self.fields[name]

    def get(self, name: str, default: Any = None) -> Any:
        """Return the value of a field, or `default` if the message does not have it."""
        return self.fields.get(name, default)

    @property
    def is_definite_error(self) -> bool:
        """Whether this is an error which says that the request had no effect."""
        code = self.get("code")
        return self.type == "error" and type(code) is int and code in DEFINITE_ERRORS

    def __repr__(self) -> str:
        return f"{self.type}({', '.join(f'{name}={value!r}' for name, value in self.fields.items())})"


def encode_fields(request: object) -> bytes:
    """Return the fields of a client's request as JSON.

    Raises:
        Mistake: If the request is not a `Body` that a program could receive.
    """
    if not isinstance(request, Body) or not isinstance(request.type, str):
        raise Mistake(f'{request!r} can\'t be sent to a program. Send a Body, such as Body("echo", echo="hi").')
    for name in ("type", *RESERVED_FIELDS):
        if name in request.fields:
            raise Mistake(f"ds101 sets the field {name} of a request itself. Remove it from the Body.")
    try:
        # msgspec would silently turn NaN into null, and bytes into a string.
        encoded = json.dumps(request.fields, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()
    except (TypeError, ValueError, RecursionError) as error:
        raise Mistake(f"The fields of {request.type} must be JSON values: {error}.") from None
    if len(encoded) > MAX_LINE_BYTES or is_too_deep(request.fields, encoded):
        raise Mistake(f"This {request.type} exceeds {MAX_LINE_BYTES >> 20} MiB or {MAX_DEPTH} levels of nesting.")
    return encoded
