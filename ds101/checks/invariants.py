"""Invariants: properties that must hold in every state.

>>> @invariant(hint="Which of the two should have stepped down?")
... def one_leader(roles):
...     '''At most one node is the leader.'''
...     return list(roles.values()).count("leader") <= 1
>>> one_leader({"n1": "leader", "n2": "follower"})
True
>>> one_leader.over([(0.1, {"n1": "leader"}), (0.2, {"n1": "leader", "n2": "leader"})])
<broken: At most one node is the leader. Violated at 0.2 s: {'n1': 'leader', 'n2': 'leader'}>
"""

import inspect
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from functools import update_wrapper
from typing import Any

from ds101.checks.fields import format_value
from ds101.checks.result import CheckResult, broken, holds, inconclusive
from ds101.draw.timeline import clock
from ds101.errors import Mistake
from ds101.text import counted


@dataclass
class Invariant:
    """A property of a single state. Calling it with a state returns whether it holds there.

    Attributes:
        sentence: The statement of the property.
        holds_in: A predicate that returns whether the property holds in a state.
        hint: The hint to show if it is violated.
    """

    sentence: str
    holds_in: Callable[[Any], bool]
    hint: str

    def __call__(self, state: Any) -> bool:
        return bool(self.holds_in(state))

    def over(self, states: Iterable[tuple[Any, Any]]) -> CheckResult:
        """Check the invariant in a sequence of states.

        Args:
            states: Pairs of a time and a state. The time is in seconds, or is a phrase such as "after step 3".

        Returns:
            The result, with the first violating pair as its evidence. It is inconclusive if there are no states.
        """
        count = 0
        for moment, state in states:
            if not self(state):
                result = broken(f"Violated {_format_moment(moment)}: {format_value(state)}", evidence=(moment, state))
                return replace(result, sentence=self.sentence, hint=self.hint)
            count += 1
        result = holds(counted(count, "state")) if count else inconclusive("There were no states to check.")
        return replace(result, sentence=self.sentence, hint=self.hint)

    def __repr__(self) -> str:
        return f"<invariant: {self.sentence}>"


def invariant(*, hint: str) -> Callable[[Callable[[Any], bool]], Invariant]:
    """Turn a predicate on states into an `Invariant`. The first paragraph of its docstring becomes the statement.

    Args:
        hint: The hint to show if the invariant is violated.

    Returns:
        A decorator, which raises `Mistake` if the function has no docstring.
    """

    def decorate(function: Callable[[Any], bool]) -> Invariant:
        statement = " ".join((inspect.getdoc(function) or "").split("\n\n")[0].split())
        if not statement:
            raise Mistake(f"{function.__name__} needs a docstring that states what must be true in every state.")
        wrapper = Invariant(statement, function, hint)
        update_wrapper(wrapper, function)
        return wrapper

    return decorate


def _format_moment(moment: Any) -> str:
    return f"at {clock(moment)} s" if isinstance(moment, int | float) else str(moment)
