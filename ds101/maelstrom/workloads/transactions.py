"""The txn-rw-register and txn-list-append workloads, which `check_isolation` checks.

Maelstrom's checker accepts 0 instead of null for a register that has not been written, which is what a Go map returns.
Under read uncommitted and read committed, it also lets a transaction miss its own writes. Programs that rely on either
pass here too, with a note, unless their reads prove that the writes of two transactions interleaved.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, NamedTuple

from ds101.checks.budget import Budget
from ds101.checks.fields import Named
from ds101.checks.result import CheckResult, inconclusive
from ds101.checks.transactions.check import check_isolation
from ds101.checks.transactions.reads import INITIAL_ADVICE
from ds101.checks.transactions.records import (
    LEVELS,
    READ_COMMITTED,
    READ_UNCOMMITTED,
    SERIALIZABLE,
    SNAPSHOT_ISOLATION,
    STRICT_SERIALIZABLE,
    TRANSACTION,
    WEAK_LEVELS,
    Anomaly,
)
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding, Requests, Workload
from ds101.maelstrom.workloads.convergence import Convergence
from ds101.maelstrom.workloads.dirty_writes import find_dirty_writes
from ds101.maelstrom.workloads.replies import (
    INTEGER,
    Shape,
    check_replies,
    list_of,
    or_null,
    reply_problem,
    satisfying,
    shown,
    tuple_of,
)
from ds101.verdict import Verdict


class ConsistencyModel(NamedTuple):
    """An isolation level, and whether it includes session guarantees."""

    level: str
    session: bool = False


# The names that `--consistency-models` accepts. Those with "PL" are Adya's.
CONSISTENCY_MODELS = {
    **{level: ConsistencyModel(level) for level in LEVELS},
    **{f"strong-session-{level}": ConsistencyModel(level, True) for level in LEVELS if level != STRICT_SERIALIZABLE},
    "conflict-serializable": ConsistencyModel(SERIALIZABLE),
    "strong-serializable": ConsistencyModel(STRICT_SERIALIZABLE),
    "PL-1": ConsistencyModel(READ_UNCOMMITTED),
    "PL-2": ConsistencyModel(READ_COMMITTED),
    "PL-SI": ConsistencyModel(SNAPSHOT_ISOLATION),
    "PL-3": ConsistencyModel(SERIALIZABLE),
    "PL-SS": ConsistencyModel(STRICT_SERIALIZABLE),
    "strong-session-PL-1": ConsistencyModel(READ_UNCOMMITTED, True),
    "strong-session-PL-2": ConsistencyModel(READ_COMMITTED, True),
}
DEFAULT_KEY_COUNT = 10
STEPS_PER_TRANSACTION = 200
MAX_EVIDENCE = 6  # operations
ZERO_NOTE = "Some reads returned 0, which no transaction wrote. They count as reads of null, the specified reply."
NULL_ADVICE = ". A key that has not been written must be read as null"


class _Transactions(Workload):
    """Random transactions on a few keys at a time. The values that are written to one key are 1, 2, 3 and so on."""

    has_final_phase = True
    final_phase_is_extra = True
    write: ClassVar[str]  # the name of the micro-operation that writes
    read_shape: ClassVar[Shape]

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self._keys = list(range(settings.key_count or DEFAULT_KEY_COUNT))
        self._writes = [0] * len(self._keys)
        self._next_key = len(self._keys)
        self._weights = [0.5**slot for slot in range(len(self._keys))]  # A few hot keys make conflicts likely.
        self._convergence = self._new_convergence(History())

    def requests(self, client: str) -> Requests:
        while True:
            length = self.random.randint(1, self.settings.max_txn_length)
            slots = self.random.choices(range(len(self._keys)), self._weights, k=length)
            yield Body("txn", txn=[self._step(slot) for slot in slots])

    def _step(self, slot: int) -> list[Any]:
        if self.random.random() < 0.5:
            return ["r", self._keys[slot], None]
        if self._writes[slot] == self.settings.max_writes_per_key:
            self._keys[slot], self._writes[slot] = self._next_key, 0
            self._next_key += 1
        self._writes[slot] += 1
        return [self.write, self._keys[slot], self._writes[slot]]

    def prepare_final_phase(self, history: History) -> None:
        self._convergence = self._new_convergence(history)

    def final_requests(self, node: str) -> Requests:
        return self._convergence.final_requests(node)

    def _new_convergence(self, history: History) -> Convergence:
        def is_usable(request: Body, reply: Body) -> bool:
            return reply_problem(request, reply, self._reply_fields) is None

        return Convergence(history, self.settings.nodes, is_usable)

    def check(self, history: History, final: History) -> list[Finding]:
        """Check the main phase alone against the models, as Maelstrom does, and the final reads for agreement."""
        replies = check_replies(history, {"txn": self._reply_fields})
        if replies.result.verdict is Verdict.BROKEN:
            return [replies]
        names = {CONSISTENCY_MODELS[name]: name for name in self.settings.consistency_models}
        models = [_check_model(history, model, name) for model, name in names.items()]
        return [replies, *models, self._new_convergence(history).check(final)]

    def _reply_fields(self, request: Body) -> Mapping[str, Shape]:
        """Return the shape of a reply, which repeats the request's micro-operations with the values that were read."""
        read_shape = type(self).read_shape
        steps = [
            tuple_of(_as_requested(f), _as_requested(key), read_shape if f == "r" else _as_requested(value))
            for f, key, value in request["txn"]
        ]
        return {"txn": tuple_of(*steps)}


class TxnRwRegister(_Transactions):
    """Transactions that read and write registers."""

    write = "w"
    read_shape = or_null(INTEGER)


class TxnListAppend(_Transactions):
    """Transactions that read lists and append to them."""

    write = "append"
    read_shape = or_null(list_of(INTEGER))


def _as_requested(expected: str | int) -> Shape:
    description = f"{shown(expected)}, as in the request"
    return satisfying(description, lambda value: type(value) is type(expected) and value == expected)


def _check_model(history: History, model: ConsistencyModel, name: str) -> Finding:
    transactions = [as_transaction(operation) for operation in history]
    budget = Budget(steps=max(Budget().steps, STEPS_PER_TRANSACTION * len(history)))
    result = check_isolation(transactions, model.level, session=model.session, budget=budget)
    notes = [ZERO_NOTE] if any(value == 0 for _, _, value in _acknowledged_steps(history)) else []
    if model.level in WEAK_LEVELS and isinstance(result.evidence, Anomaly) and result.evidence.name == "internal":
        notes.append(f"As Maelstrom defines this level, a transaction may miss its own writes: {result.evidence.why}")
        result = check_isolation(transactions, model.level, session=model.session, own_writes=False, budget=budget)
        if result.verdict is not Verdict.BROKEN and (dirty := find_dirty_writes(list(history))) is not None:
            return Finding(name, replace(dirty, sentence=result.sentence), dirty.evidence)
    result = replace(result, note="\n".join([*notes, result.note]).strip())
    if result.verdict is Verdict.BROKEN:
        result = replace(result, headline=result.headline.replace(INITIAL_ADVICE, NULL_ADVICE))
        return Finding(name, result, [history[index] for index in _involved(result)[-MAX_EVIDENCE:]])
    kinds = {f for f, _, _ in _acknowledged_steps(history)}
    if kinds <= {"r"}:
        reason = "No transaction with a write was acknowledged."
    elif "r" not in kinds:
        reason = "No transaction with a read was acknowledged."
    else:
        return Finding(name, result)
    return Finding(name, replace(inconclusive(reason), sentence=result.sentence))


def _acknowledged_steps(history: History) -> Iterator[Sequence[Any]]:
    return (step for operation in history if operation.outcome == "ok" for step in operation.reply["txn"])


def as_transaction(operation: Operation) -> Operation:
    """Translate an operation for `check_isolation`."""
    steps = operation.reply["txn"] if operation.outcome == "ok" else ()
    reply = [(f, key, None if value == 0 else value) for f, key, value in steps]  # No transaction writes 0.
    return replace(operation, request=Named(TRANSACTION, None, (operation.request["txn"],)), reply=reply)


def _involved(result: CheckResult) -> Sequence[int]:
    """Return the indexes of the transactions in a counterexample."""
    if isinstance(result.evidence, Anomaly):
        return list(dict.fromkeys(result.evidence.transactions))
    return [edge.before for edge in result.evidence]
