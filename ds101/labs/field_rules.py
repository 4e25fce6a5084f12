"""The rules that recognize a malformed message. They change explanations, and never a verdict."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ds101.checks.result import Requirement
from ds101.model.messages import Message


@dataclass(frozen=True)
class FieldRule:
    """The possible values of a message's field. Allow harmless placeholders, or they will be blamed for other bugs.

    Attributes:
        kind: The type of the message.
        field: The name of the field.
        allows: Takes a message, and returns whether the field's value is possible.
        reason: Completes the sentence "n1 sent ... with index=-1, but", as in "an index cannot be negative".
        hint: Leads toward the bugs that produce such a value.
    """

    kind: type[Message]
    field: str
    allows: Callable[[Any], bool]
    reason: str
    hint: str


@dataclass(frozen=True)
class Malformed:
    """The evidence of a failure that is reported at a send, with the rule to show in place of the graded one."""

    send_id: str
    rule: Requirement
