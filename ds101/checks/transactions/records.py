"""Transactions on lists and registers, in the format of Jepsen's checker Elle.

>>> from ds101.checks import jepsen
>>> history = jepsen.parse('''
... {:process 1, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 2]]}
... {:process 1, :type :ok, :f :txn, :value [[:r :x [1]] [:append :y 2]]}
... ''')
>>> transactions_of(history)
[p1   r x [1], append y 2]

The other transaction modules identify a transaction by its index in this list.
"""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from math import inf
from typing import Any, Literal, NamedTuple

from ds101.checks.fields import Named, format_key, format_value, hashable
from ds101.checks.ties import break_ties
from ds101.errors import Mistake
from ds101.history import Operation
from ds101.text import plain, truncate

TRANSACTION = "txn"
READ_UNCOMMITTED, READ_COMMITTED = "read-uncommitted", "read-committed"
SNAPSHOT_ISOLATION = "snapshot-isolation"
SERIALIZABLE, STRICT_SERIALIZABLE = "serializable", "strict-serializable"
WEAK_LEVELS = (READ_UNCOMMITTED, READ_COMMITTED)  # At these levels, a transaction has no snapshot.
LEVELS = (*WEAK_LEVELS, SNAPSHOT_ISOLATION, SERIALIZABLE, STRICT_SERIALIZABLE)

MAX_SHOWN_STEPS = 12
MAX_SHOWN_ELEMENTS = 6
MAX_SHOWN_CHARACTERS = 60
EXPECTED_STEPS = "[:r key value], [:append key element] or [:w key value]"

# An "assumed" edge is a choice of the search. The others are dependencies.
Kind = Literal["ww", "wr", "rw", "session", "time", "assumed"]
Witness = list[tuple[int, int]]  # Pairs of a transaction's index and its snapshot size, in commit order.


class MicroOperation(NamedTuple):
    """A micro-operation: a read (`r`), an `append` to a list, or a write to a register (`w`)."""

    f: str
    key: Hashable
    value: Any

    def __repr__(self) -> str:
        return f"{self.f} {key_text(self.key)} {value_text(self.value)}"


@dataclass(frozen=True)
class Transaction:
    """A client's micro-operations and their outcome: "ok", "fail", or "info" if it is unknown.

    Read values are known only if the outcome is "ok". In a witness for snapshot isolation, `snapshot` is the number of
    transactions that had committed when this one took its snapshot. None means all that precede it.
    """

    client: str
    steps: tuple[MicroOperation, ...]
    outcome: str
    began: float = 0.0
    ended: float = inf
    snapshot: int | None = None

    def __repr__(self) -> str:
        steps = [
            f"r {key_text(step.key)} ?" if step.f == "r" and self.outcome != "ok" else repr(step)
            for step in self.steps[:MAX_SHOWN_STEPS]
        ]
        if len(self.steps) > MAX_SHOWN_STEPS:
            steps.append("…")
        remark = {"fail": "   (failed)", "info": "   (outcome unknown)"}.get(self.outcome, "")
        if self.snapshot is not None:
            remark += f"   (snapshot taken {f'after {self.snapshot}' if self.snapshot else 'before 1'})"
        return f"{key_text(self.client)}   {', '.join(steps) or 'no operations'}{remark}"


class Edge(NamedTuple):
    """A dependency that orders the transaction `before` ahead of `after`, with the key and value that cause it."""

    kind: Kind
    before: int
    after: int
    key: Hashable = None
    value: Any = None


class Anomaly(NamedTuple):
    """A violation that is not reported as a single cycle, and the transactions that it involves."""

    name: str
    why: str
    transactions: tuple[int, ...]


@dataclass(frozen=True)
class Rules:
    """The rules for a check. `initial` maps each key to its initial value, and `lists` has the keys that hold lists."""

    level: str
    session: bool
    initial: Mapping[Hashable, Any]
    lists: frozenset[Hashable]
    own_writes: bool = True  # whether a transaction must read its own writes


def key_text(key: Hashable) -> str:
    """Format a key or a client's name on one short line."""
    return truncate(plain(format_key(key)), MAX_SHOWN_CHARACTERS)


def value_text(value: Any) -> str:
    """Format a value. A long list keeps its end, which is where two reads usually differ."""
    if type(value) is not tuple:
        return format_value(value)
    elements = [format_value(element) for element in value[-MAX_SHOWN_ELEMENTS:]]
    return f"[{'…, ' if len(value) > MAX_SHOWN_ELEMENTS else ''}{', '.join(elements)}]"


def transactions_of(history: Iterable[Operation]) -> list[Transaction]:
    """Convert a history's operations to transactions.

    Raises:
        Mistake: An operation is not a well-formed transaction.
    """
    transactions = []
    for number, operation in enumerate(break_ties(history), start=1):
        try:
            transactions.append(_transaction(operation))
        except Mistake as error:
            raise Mistake(f"Operation {number} of the history is not a valid transaction: {error}") from None
    return transactions


def rules_for(transactions: Sequence[Transaction], level: str, session: bool, initial: Any) -> Rules:
    """Decide which keys are lists and which are registers, and give each its initial value.

    Raises:
        Mistake: A key is used as both a list and a register, or `initial` applies to no key.
    """
    steps = [step for transaction in transactions for step in transaction.steps]
    reads = [step for txn in transactions if txn.outcome == "ok" for step in txn.steps if step.f == "r"]
    appended = {step.key for step in steps if step.f == "append"}
    registers = {step.key for step in steps if step.f == "w"}
    registers |= {step.key for step in reads if step.value is not None and type(step.value) is not tuple}
    keys = dict.fromkeys(step.key for step in steps)
    for key in keys:
        if key in appended and key in registers:
            raise Mistake(
                f"Key {key_text(key)} is used as a list (:append) and as a register (:w, or a read that does not "
                "return a list). Use each key in only one of the two ways."
            )
    # A key that is only ever read as nil is an empty list in a history with appends, and a register otherwise.
    lists = frozenset(keys if appended else (step.key for step in reads if type(step.value) is tuple)) - registers
    initial = _comparable(initial)
    initial_list = initial if type(initial) is tuple else ()
    if initial not in (None, initial_list) and lists and len(lists) == len(keys):
        raise Mistake(
            f"The initial value {value_text(initial)} is not a list, but every key in this history is one. "
            "Give a list, or leave the initial value out."
        )
    return Rules(level, session, {key: initial_list if key in lists else initial for key in keys}, lists)


def _transaction(operation: Operation) -> Transaction:
    if not isinstance(operation, Operation):
        raise Mistake(f"it is {format_value(operation)}, but it must be an Operation.")
    request, outcome = operation.request, "info" if operation.outcome == "open" else operation.outcome
    if not isinstance(request, Named) or request.name != TRANSACTION:
        raise Mistake(f"it is {format_value(request)}. A transaction has :f :txn and a list of {EXPECTED_STEPS}.")
    if outcome not in ("ok", "fail", "info"):
        raise Mistake(f"its outcome is {format_value(outcome)}, but it must be ok, fail, info or open.")
    ended = operation.ended if outcome == "ok" and operation.ended is not None else inf
    if not all(isinstance(time, int | float) for time in (operation.began, ended)) or not operation.began <= ended:
        raise Mistake("its start and end times must be numbers, and it cannot end before it starts.")
    if outcome == "ok":
        steps = operation.reply  # As in Elle, the completion states which steps were executed.
    else:
        default = () if outcome == "fail" else None
        steps = next(iter(request.arguments), default)
    if not isinstance(steps, list | tuple):
        raise Mistake(f"its value is {format_value(steps)}, but it must be a list of {EXPECTED_STEPS}.")
    parsed = tuple(_step(step, request.key) for step in steps)
    return Transaction(operation.client, parsed, outcome, operation.began, ended)


def _step(step: Any, namespace: Any) -> MicroOperation:
    """Parse a micro-operation. The `namespace` keeps the keys of Jepsen's independent subhistories apart."""
    match step:
        case ["r" as function, key]:
            value = None
        case ["r" | "append" | "w" as function, key, value]:
            pass
        case _:
            raise Mistake(f"it contains {format_value(step)}, but a micro-operation is {EXPECTED_STEPS}.")
    return MicroOperation(
        str(function), _comparable(key if namespace is None else (namespace, key)), _comparable(value)
    )


def _comparable(value: Any) -> Any:
    try:
        comparable = hashable(value)
        hash(comparable)
    except TypeError, RecursionError:
        raise Mistake(
            f"a {type(value).__name__} that is unhashable or too deeply nested cannot be a key or a value."
        ) from None
    return comparable
