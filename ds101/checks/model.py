"""Sequential specifications: how an object behaves without concurrency. Histories are checked against them.

A model consists of an initial state and a step function. To define one, subclass `Model`:

>>> class Account(Model):
...     initial = 0
...     def step(self, balance, request, reply):
...         match request:
...             case ("deposit", amount):
...                 return balance + amount
...             case "balance":
...                 return balance if reply == balance else REFUSED
>>> Account().step(10, "balance", 10), Account().step(10, "balance", 7)
(10, REFUSED)

In `step`, compute the expected reply and compare the actual reply with it. Such a model also handles operations whose
reply is unknown, because `UNKNOWN` is equal to every value.

>>> Account().step(10, "balance", UNKNOWN)
10
"""

from abc import ABC, abstractmethod
from collections.abc import Hashable
from enum import Enum
from typing import Any, Final, NamedTuple

from ds101.checks.fields import format_value, short_text
from ds101.checks.unknown import UNKNOWN
from ds101.history import Operation


class Refusal(Enum):
    """The type of `REFUSED`."""

    REFUSED = "refused"

    def __repr__(self) -> str:
        return self.name


REFUSED: Final = Refusal.REFUSED  # `Model.step` returns this if the state cannot produce the reply.


class Wildcard(Enum):
    """The values that an `Effect` can have in place of a specific state."""

    ANY = "any"
    SAME = "same"
    DEPENDS = "depends"

    def __repr__(self) -> str:
        return self.name


ANY: Final = Wildcard.ANY  # The operation is possible in every state.
SAME: Final = Wildcard.SAME  # The operation does not change the state.
DEPENDS: Final = Wildcard.DEPENDS  # Only `Model.step` can decide.


class Effect(NamedTuple):
    """A state-independent summary of what a request with its reply does.

    Attributes:
        needs: The only state in which the operation is possible, or `ANY` or `DEPENDS`.
        leaves: The only state that it can produce, or `SAME` or `DEPENDS`.
    """

    needs: Any = DEPENDS
    leaves: Any = DEPENDS


class ModelCall(NamedTuple):
    """A request and its reply, translated into a model's terms."""

    request: Any
    reply: Any = None


class Model(ABC):
    """An object's sequential specification (Herlihy and Wing 1990).

    States must be hashable and immutable, so a step returns a new state. If operations on different keys never affect
    each other, override `key`. Each key is then checked separately, which is valid because linearizability is a local
    property (section 3.1 of the same paper, and P-compositionality in Horn and Kroening 2015).

    A custom `step` receives requests and replies as they are. To keep 1, 1.0 and True apart as the built-in models do,
    compare them with `ds101.checks.values.same`.
    """

    initial: Any = None

    @abstractmethod
    def step(self, state: Any, request: Any, reply: Any) -> Any:
        """Apply an operation to a state. The result must depend only on the arguments.

        Args:
            state: The state before the operation.
            request: The request.
            reply: The recorded reply, or `UNKNOWN` if the client did not receive one.

        Returns:
            The next state, or `REFUSED` if this state cannot produce this reply.
        """

    def key(self, request: Any) -> Hashable:
        """Return the part of the object that a request accesses. Requests with different keys must be independent."""
        return None

    def effect(self, request: Any, reply: Any) -> Effect:
        """Summarize an operation's effect without knowing the state. Overriding this is optional but speeds up checks.

        The search raises `Mistake` if it finds that the effect contradicts `step`.
        """
        return Effect()

    def translate(self, operation: Operation) -> ModelCall | None:
        """Translate an operation into the model's terms, or return None if it had no effect and revealed nothing."""
        return ModelCall(operation.request, operation.reply)

    def label(self, operation: Operation) -> str:
        """Return a short label for an operation in a picture."""
        return short_text(operation.request, operation.reply, operation.outcome)

    def describe(self, state: Any) -> str:
        """Describe a state in a clause such as "the value is 2"."""
        return f"the state is {format_value(state)}"


__all__ = ["ANY", "DEPENDS", "REFUSED", "SAME", "UNKNOWN", "Effect", "Model", "ModelCall"]
