"""Word a step's failure: first what happened, and then what was expected."""

from collections.abc import Sequence
from dataclasses import fields
from itertools import chain

from ds101.model.messages import Message
from ds101.text import join_names, truncate

Allowed = Message | type[Message] | None  # One reply, any reply of a type, or silence.
MAX_VALUE_LENGTH = 160  # characters


def shown(value: object) -> str:
    """Return a value as it appears in a line. An object without a useful `repr` is described by its class."""
    if type(value).__repr__ is object.__repr__:
        return f"an object of type {type(value).__name__}"
    return truncate(repr(value), MAX_VALUE_LENGTH)


def mismatch(node: str, actual: Message | None, *allowed: Allowed, to: Message | None = None) -> str:
    """Say what a node sent, which is None for silence, and what it should have sent. `to` is the request, if any.

    >>> class Vote(Message):
    ...     term: int
    ...     granted: bool
    >>> mismatch("n2", Vote(3, False), Vote(3, True))
    'n2 sent Vote with granted=False. It should have had granted=True.'
    >>> mismatch("n2", None, Vote(3, True))
    'n2 sent no reply. It should have sent Vote(term=3, granted=True).'
    """
    request = "" if to is None else f" to the {type(to).__name__}"
    if actual is None:
        return f"{node} sent no reply{request}. {_expectation(allowed)}"
    differences = [_differing_fields(actual, option) for option in allowed]
    if differences and all(differences):
        names = list(dict.fromkeys(chain.from_iterable(differences)))
        expected = ", or ".join(_values(option, names) for option in allowed)
        happened = f"{node} sent {type(actual).__name__} with {_values(actual, names)}"
        return f"{happened}. It should have had {expected}."
    occasion = f" in reply{request}" if request else ""
    return f"{node} sent {shown(actual)}{occasion}. {_expectation(allowed)}"


def _differing_fields(actual: Message, expected: Allowed) -> list[str]:
    if not isinstance(expected, Message) or not isinstance(actual, type(expected)):
        return []
    return [field.name for field in fields(expected) if getattr(actual, field.name) != getattr(expected, field.name)]


def _values(message: object, names: Sequence[str]) -> str:
    return join_names(f"{name}={shown(getattr(message, name, None))}" for name in names)


def _expectation(allowed: Sequence[Allowed]) -> str:
    replies = [_shown_option(option) for option in allowed if option is not None]
    if not replies:
        return "There should have been no reply."
    silence = ", or no reply at all" if None in allowed else ""
    return f"It should have sent {join_names(replies, 'or')}{silence}."


def _shown_option(option: Message | type[Message]) -> str:
    if isinstance(option, type):
        return f"{option.__name__}({'...' if fields(option) else ''})"
    return shown(option)
