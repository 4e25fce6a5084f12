"""Memoized invariants, goals and prunes, each evaluated once for all states that agree on the parts it reads.

The reads of a predicate form a decision tree. Each inner node is the next part of the state that the predicate reads,
each edge is a value seen there, and each leaf is a result. The predicate is called only if a state reaches no leaf.
"""

import inspect
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any

from ds101.checks.result import CheckResult, checking_one_of_many
from ds101.errors import Ds101Error, Mistake
from ds101.explorer.invariants.counting_predicates import Copies, Evaluation, require_counts, trials_with_copies
from ds101.explorer.invariants.view import Access, Key, Reader, ReversedView, StateReader, View
from ds101.explorer.probes.determinism import RestartSearch
from ds101.explorer.probes.dict_order import DictOrderProbe
from ds101.explorer.spaces.space import Fields, State
from ds101.explorer.symmetry import Symmetry
from ds101.model.mode import current_mode
from ds101.verdict import Verdict

PredicateFunction = Callable[[View], Any]
_TRUTH_VALUES = {Verdict.HOLDS: True, Verdict.BROKEN: False, Verdict.INCONCLUSIVE: None}


class DecisionNode:
    """An inner node of the decision tree: one read, with a child for each value that it has returned."""

    __slots__ = ("access", "paths", "read")

    def __init__(self, access: Access, read: Reader) -> None:
        self.access = access
        self.read = read
        self.paths: dict[Key, DecisionNode | DecisionLeaf] = {}


class DecisionLeaf:
    """The result of a predicate, with an optional explanation."""

    __slots__ = ("holds", "why")

    def __init__(self, holds: bool | None, why: str = "") -> None:
        self.holds = holds  # None means inconclusive.
        self.why = why


YES = DecisionLeaf(True)
NO = DecisionLeaf(False)


class Predicate:
    """A predicate on states, with its statement."""

    def __init__(self, name: str, function: PredicateFunction) -> None:
        self.name = name
        self.function = function
        self.title = name.replace("_", " ")
        self.sentence = " ".join((inspect.getdoc(_unwrapped(function)) or self.title).split("\n\n")[0].split())
        self.hint = str(getattr(function, "hint", ""))
        self.was_exercised = False  # This stays false if a check had nothing to verify in any state.

    def call(self, view: Any) -> DecisionLeaf:
        """Return the result for a view, raising `Mistake` if the function fails or returns something else."""
        try:
            with checking_one_of_many():
                result = self.function(view)
        except AssertionError as error:
            return DecisionLeaf(False, str(error).partition("\n")[0])
        except Ds101Error:
            raise
        except Exception as error:
            raise Mistake(
                f"{self.name} raised {type(error).__name__}: {error}. It is called in every state, including the "
                "initial state and states in which a node has crashed and has no attributes."
            ) from error
        self.was_exercised |= not (isinstance(result, CheckResult) and result.unseen)
        if isinstance(result, CheckResult):
            return (
                YES if result.verdict is Verdict.HOLDS else DecisionLeaf(_TRUTH_VALUES[result.verdict], result.headline)
            )
        if isinstance(result, Verdict):
            return DecisionLeaf(_TRUTH_VALUES[result])
        if not isinstance(result, bool):
            raise Mistake(
                f"{self.name} returned {result!r}. Return True, False, a Verdict or a CheckResult on every code path."
            )
        return YES if result else NO

    def __repr__(self) -> str:
        return f"<{self.name}: {self.sentence}>"


class MemoizedPredicate(Predicate):
    """A predicate with a decision tree of its results so far."""

    def __init__(self, name: str, function: PredicateFunction, reader: StateReader) -> None:
        super().__init__(name, function)
        self.reader = reader
        self.was_inconclusive = False
        self.root: DecisionNode | DecisionLeaf | None = None
        self._dict_order = DictOrderProbe()
        self._evaluations: dict[State, Evaluation] = {}  # The calls that have read `view.sent`.

    def answer(self, state: State, fields: Fields) -> DecisionLeaf:
        """Return the result for a state, given the state's unpacked `fields`."""
        node = self.root
        while type(node) is DecisionNode:
            node = node.paths.get(node.read(state, fields))
        return node if node is not None else self._evaluate(state)  # type: ignore[return-value]  # It is a leaf by now.

    def check_symmetry(self, symmetry: Symmetry, state: State, answer: DecisionLeaf) -> None:
        """Raise `Mistake` if renaming the interchangeable nodes changes the result."""
        for other, names in symmetry.orbit(state):
            if self.answer(other, self.reader.space.unpack(other)).holds != answer.holds:
                raise Mistake(
                    f"{self.name} treats {' and '.join(sorted(names))} differently, so they are not interchangeable. "
                    "Leave them out of symmetry=."
                )

    def confirm(self, view: View, expected: bool) -> None:
        """Restart the search unless the predicate has this result in a view whose dicts have their real order."""
        if self._dict_order.has_used_dicts and self._truth_in(view) is not expected:
            raise RestartSearch("order")

    def probe_copies(self, repeated: int) -> None:
        """Restart the search if a result so far depends on how often the messages with these bits were sent."""
        for state, copies in trials_with_copies(self.reader.space, self.function, self._evaluations, repeated):
            self.check_copies(state, copies, self._evaluations[state].holds)

    def check_copies(self, state: State, copies: Copies, expected: bool | None) -> None:
        """Restart the search unless the predicate has this result in a state even with these copies of messages."""

        def is_changed(shown: Copies) -> bool:
            return self._truth_in(View(self.reader, state, copies=shown)) is not expected

        require_counts(self.reader.space, copies, is_changed)

    def _evaluate(self, state: State) -> DecisionLeaf:
        accesses: list[tuple[Access, Key]] = []
        self.reader.used_dicts.clear()
        try:
            answer = self.call(View(self.reader, state, accesses))
        except Mistake:
            if self.reader.used_dicts:  # The real order may not cause this error.
                raise RestartSearch("order") from None
            raise
        finally:
            if self.reader.restart is not None:
                raise self.reader.restart
        if dicts := list(self.reader.used_dicts.values()):
            if self.reader.values.take_back():  # The repeats would get new dicts, and not the reordered ones.
                raise RestartSearch("order")
            repeat = partial(self._truth_in, View(self.reader, state))
            if self._dict_order.changes(answer.holds, repeat, dicts):
                raise RestartSearch("order")
        self.was_inconclusive |= answer.holds is None
        self._memoize(accesses, answer)
        if self.reader.space.features.sent:
            self._note_messages(state, accesses, answer)
        return answer

    def _note_messages(self, state: State, accesses: list[tuple[Access, Any]], answer: DecisionLeaf) -> None:
        sent = 0
        for (kind, _), key in accesses:
            if kind == "sent":
                sent |= key
        if sent:
            self._evaluations[state] = Evaluation(sent, answer.holds)
        if sent.bit_count() > 1 and current_mode().probes_order:
            self._refuse_use_of_order(state, answer)

    def _refuse_use_of_order(self, state: State, answer: DecisionLeaf) -> None:
        """Raise `Mistake` if the result depends on the order of `view.sent`, which a state does not record."""
        if self._truth_in(ReversedView(self.reader, state)) is not answer.holds:
            raise Mistake(
                f"{self.name} depends on the order of view.sent, but explore does not record the order in which "
                "messages were sent. Sort them by one of their fields, or let the node keep a list in an attribute."
            )

    def _truth_in(self, view: View) -> bool | Mistake | None:
        try:
            return self.call(view).holds
        except Mistake as error:
            return error

    def _memoize(self, accesses: Iterable[tuple[Access, Key]], answer: DecisionLeaf) -> None:
        path = list(dict(accesses).items())
        if not path:
            self.root = answer
            return
        if self.root is None:
            self.root = self._node_for(path[0][0])
        node = self.root
        for index, (access, key) in enumerate(path):
            if not isinstance(node, DecisionNode) or node.access != access:
                raise Mistake(
                    f"{self.name} read different parts of the state on two equivalent calls. "
                    "Make sure that it depends only on its view."
                )
            last = index == len(path) - 1
            node = node.paths.setdefault(key, answer if last else self._node_for(path[index + 1][0]))

    def _node_for(self, access: Access) -> DecisionNode:
        return DecisionNode(access, self.reader.key_reader(access))


def named_predicates(functions: Any, argument: str) -> dict[str, PredicateFunction]:
    """Return a function, a sequence of functions or a mapping of functions by name, or else raise `Mistake`."""
    if isinstance(functions, Mapping):
        pairs = [(str(name), function) for name, function in functions.items()]
    else:
        is_collection = isinstance(functions, Iterable) and not (isinstance(functions, str) or callable(functions))
        members = functions if is_collection else [functions]
        pairs = [(getattr(_unwrapped(function), "__name__", repr(function)), function) for function in members]
    named: dict[str, PredicateFunction] = {}
    for name, function in pairs:
        if not callable(function):
            raise Mistake(
                f"{argument}={function!r} is invalid. Pass functions that take a view, such as one_leader(view)."
            )
        # All lambdas have the same name, so repeated names get a number.
        unique_name = name
        number = 1
        while unique_name in named:
            number += 1
            unique_name = f"{name} ({number})"
        named[unique_name] = function
    return named


def _unwrapped(function: object) -> object:
    """Return the function behind a `partial`, which has no name and only the docstring of its class."""
    return function.func if isinstance(function, partial) and "__doc__" not in vars(function) else function
