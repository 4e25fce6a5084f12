"""Translation of a lab's messages into the operations of a model, by type, by name, or with a function.

Each operation of a model, such as `read` or `write`, is given the request types that stand for it. Their fields are
interpreted by the conventions in `ds101.checks.fields`. If those do not apply, a function can do the translation.

>>> from ds101.checks.registers import Read, Register, Write
>>> from ds101 import Message
>>> class Balance(Message): pass
>>> class Amount(Message):
...     euros: int
...     currency: str
>>> def meaning(request, reply):
...     match request:
...         case Balance():
...             return Read(), reply.euros
>>> Register(meaning=meaning, initial=0).translate(Operation("ada", "n1", Balance(), 0, 1, "ok", Amount(3, "EUR")))
ModelCall(request=Read(key=None), reply=3)
"""

from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any, ClassVar

from ds101.checks.fields import KEY, Named, arguments_of, hashable, key_of, label_text
from ds101.checks.model import Model, ModelCall
from ds101.checks.unknown import UNKNOWN
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.model.messages import with_subclasses

RequestTypes = type | str | tuple[type | str, ...]  # Message classes, or the names of `Named` requests.
Meaning = Callable[[Any, Any], tuple[Any, Any] | None]
Reader = Callable[[Any, Any, str], tuple[Any, Any]]  # Translates a request and its reply, given the key field's name.


@dataclass(frozen=True, kw_only=True)
class MappedModel(Model):
    """The base class of the built-in models.

    Attributes:
        meaning: An optional function that translates a request and its reply into the model's request and reply. It
            returns None for an operation that had no effect.
        refused: The reply types that mean that the request had no effect.
        ignored: The request types that do not involve this object.
        key_field: The name of the field that holds the key.
    """

    meaning: Meaning | None = None
    refused: type | tuple[type, ...] = ()
    ignored: RequestTypes = ()
    key_field: str = KEY

    READERS: ClassVar[Mapping[str, Reader]] = {}

    def __post_init__(self) -> None:
        object.__setattr__(self, "initial", hashable(self.initial))
        for option in (*self.READERS, "ignored", "refused"):
            _check_types(option, getattr(self, option))
        if self.meaning is None:
            self._check_key_field()
        elif not callable(self.meaning):
            raise Mistake(f"meaning={self.meaning!r} is not valid. Pass a function of a request and its reply.")

    def _check_key_field(self) -> None:
        """Raise `Mistake` if no request has the key field that was asked for, because all keys would be merged."""
        kinds = _flattened(tuple(getattr(self, method) for method in self.READERS))
        # A base class stands for its subclasses, which may add the field.
        classes = [cls for kind in kinds if isinstance(kind, type) for cls in with_subclasses(kind)]
        names = sorted({field.name for cls in classes if is_dataclass(cls) for field in fields(cls)})
        if classes and self.key_field and self.key_field not in (KEY, *names):
            raise Mistake(
                f"key_field={self.key_field!r} is not a field of any request. "
                f"The fields are: {', '.join(names) or 'none'}. Check the spelling, or leave key_field out."
            )

    def key(self, request: Any) -> Hashable:
        """Return the request's key. Each key is an independent object."""
        key: Hashable = request.key
        return key

    def translate(self, operation: Operation) -> ModelCall | None:
        """Translate an operation into the model's terms, and raise `Mistake` if its request is not recognized."""
        request, reply = operation.request, operation.reply
        if reply is not UNKNOWN and isinstance(reply, self.refused):
            return None
        if self.meaning is not None:
            translated = self.meaning(request, reply)
            return None if translated is None else self._with_owner(_strict_call(*translated), operation.client)
        for method, reader in self.READERS.items():
            if _is_a(request, getattr(self, method)):
                return self._with_owner(ModelCall(*reader(request, reply, self.key_field)), operation.client)
        if _is_a(request, self.ignored):
            return None
        settings = ", ".join(f"{method}={_format_types(getattr(self, method))}" for method in self.READERS)
        name = request.name if isinstance(request, Named) else type(request).__name__
        raise Mistake(
            f"{type(self).__name__}({settings}) does not recognize {name}. Assign it to one of these operations, or "
            f"exclude it from the check with `ignored={name if not isinstance(request, Named) else repr(name)}`."
        )

    def label(self, operation: Operation) -> str:
        """Format the request with its arguments and its result, as in `Get() → 1`."""
        call = self.translate(operation)
        request = operation.request
        name = request.name if isinstance(request, Named) else type(request).__name__
        arguments = ", ".join(map(label_text, arguments_of(request, self.key_field)))
        if operation.outcome in ("open", "info"):
            return f"{name}({arguments}) → ?"
        if call is None or operation.outcome == "fail":
            return f"{name}({arguments}) → refused"
        has_result = call.reply is not None or getattr(call.request, "asks", False)
        return f"{name}({arguments})" + (f" → {label_text(call.reply)}" if has_result else "")

    def _with_owner(self, call: ModelCall, client: str) -> ModelCall:
        if getattr(call.request, "owner", "") is None:
            return ModelCall(replace(call.request, owner=client), call.reply)
        return call


def keyed(make: Callable[[Hashable], Any], read_reply: Callable[[Any, str], Any]) -> Reader:
    """Return a reader for requests that have only a key."""
    return lambda request, reply, field: (make(key_of(request, field)), read_reply(reply, field))


def _strict_call(request: Any, reply: Any) -> ModelCall:
    # The reply to a compare-and-set or a lock request is a success flag, which the models test with `is`.
    return ModelCall(hashable(request), reply if getattr(request, "succeeds", False) else hashable(reply))


def _flattened(kinds: Any) -> list[Any]:
    return [kind for part in kinds for kind in _flattened(part)] if isinstance(kinds, tuple) else [kinds]


def _check_types(option: str, kinds: Any) -> None:
    """Raise `Mistake` unless an option holds classes or, for requests, the names of `Named` operations."""
    for kind in _flattened(kinds):
        if isinstance(kind, str) and option != "refused":
            continue
        try:
            isinstance(None, kind)
        except TypeError:
            raise Mistake(
                f"{option}={kinds!r} is not valid. Pass the message class itself, such as {option}=MyMessage, "
                "or a tuple of classes."
            ) from None


def _is_a(request: Any, kind: RequestTypes) -> bool:
    if isinstance(kind, tuple):
        return any(_is_a(request, alternative) for alternative in kind)
    if isinstance(kind, str):
        return isinstance(request, Named) and request.name == kind
    return isinstance(request, kind)


def _format_types(kind: RequestTypes) -> str:
    if isinstance(kind, tuple):
        return f"({', '.join(map(_format_types, kind))})"
    return repr(kind) if isinstance(kind, str) else kind.__name__
