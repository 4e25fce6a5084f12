r"""Checks on histories, states and traces. Each check has a statement, a function that returns a verdict, and a hint.

- result.py, render.py   the result of a check, the `check` decorator, and the text and HTML reports
- plain_steps.py         the columns and numbers of steps that a check gives as plain strings
- model.py               sequential specifications, and the base class for custom models
- registers.py, maps.py, objects.py   the built-in models: registers, maps, counters, queues and locks
- fields.py, message_mapping.py       translation of a lab's messages into the operations of a model
- values.py              type-strict comparison, in which 1, 1.0 and True are different values
- linearizability.py     linearizability
- serializability.py, transactions.py   isolation levels for transactions on lists and registers
- sequential.py          sequential consistency
- sessions.py            the session guarantees and causal consistency
- staleness.py           the staleness of reads, in seconds and in versions
- invariants.py          invariants over a sequence of states
- convergence.py         convergence of replicas after the network heals
- messages.py            limits on the number of messages
- jepsen.py, edn.py      Jepsen's histories in EDN or JSON, and the logs of its etcd tests
- history_formats.py, input_limits.py, recording.py   parsing of a file into events, and of events into operations
- event_times.py         the times of those events, and their agreement with the order of the lines
- history_file.py, initial_value.py, history_notes.py, judge_command.py   `ds101 judge`: its checks, notes and output

The algorithms behind the checks:

- search_operations.py, unknown.py   preparation of a history for the search, including unknown replies
- tabulated.py, product.py           a model as a transition table, and the product of the models of all keys
- event_list.py, search.py, budget.py      the search for an order that a model allows, and its resource limits
- value_sources.py, impossible_reads.py   reads of values that cannot have existed, which need no search
- first_violation.py, explain_history.py   the first operation that cannot be placed, and its explanation
- reads_from.py, causality.py        the write that each read observed, and cycles in the resulting causal order
- explain_cycle.py                   a step-by-step explanation of such a cycle
- txn_reads.py, txn_graph.py         the write that each transaction observed, and the dependencies that follow
- txn_uncommitted.py                 the same for read uncommitted, which allows dirty reads
- txn_search.py, txn_order.py        the search for a valid order of transactions, and its graph algorithms
- txn_replay.py, txn_report.py       validation of that order by replaying it, and named counterexamples

To check a history, tell a model which messages are reads and which are writes:

>>> from ds101 import History, Message
>>> from ds101.history import Operation
>>> class Get(Message):
...     key: str
>>> class Got(Message):
...     value: int | None
>>> class Put(Message):
...     key: str
...     value: int
>>> class Done(Message): pass
>>> history = History([
...     Operation("ada", "n1", Put("x", 1), began=0.0, ended=0.1, outcome="ok", reply=Done()),
...     Operation("bob", "n2", Get("x"), began=0.2, ended=0.3, outcome="ok", reply=Got(None)),
... ])
>>> result = linearizable(history, Register(read=Get, write=Put))
>>> result.verdict
Verdict.BROKEN
>>> print(*result.steps, sep="\n")
1  ada  Put(1)        0–0.1 s    the value is 1
✗  bob  Get() → None  0.2–0.3 s  cannot be placed
"""

from typing import TYPE_CHECKING

from ds101.lazy import lazy_imports

if TYPE_CHECKING:
    from ds101.checks.budget import Budget
    from ds101.checks.convergence import converged, converges, healed_at
    from ds101.checks.fields import Named
    from ds101.checks.first_violation import FirstViolation
    from ds101.checks.invariants import Invariant, invariant
    from ds101.checks.linearizability import linearizable
    from ds101.checks.maps import Delete, Map, Snapshot
    from ds101.checks.messages import within_budget
    from ds101.checks.model import ANY, DEPENDS, REFUSED, SAME, UNKNOWN, Effect, Model, ModelCall
    from ds101.checks.objects import Acquire, Add, Counter, Dequeue, Enqueue, Lock, Queue, Release
    from ds101.checks.registers import Append, Cas, Read, Register, Write
    from ds101.checks.result import Check, CheckResult, Requirement, broken, check, holds, inconclusive
    from ds101.checks.sequential import sequentially_consistent
    from ds101.checks.serializability import check_isolation, serializable
    from ds101.checks.sessions import (
        causally_consistent,
        monotonic_reads,
        monotonic_writes,
        read_your_writes,
        writes_follow_reads,
    )
    from ds101.checks.staleness import Lag, Staleness, fresh, staleness

__all__ = [
    "ANY",
    "DEPENDS",
    "REFUSED",
    "SAME",
    "UNKNOWN",
    "Acquire",
    "Add",
    "Append",
    "Budget",
    "Cas",
    "Check",
    "CheckResult",
    "Counter",
    "Delete",
    "Dequeue",
    "Effect",
    "Enqueue",
    "FirstViolation",
    "Invariant",
    "Lag",
    "Lock",
    "Map",
    "Model",
    "ModelCall",
    "Named",
    "Queue",
    "Read",
    "Register",
    "Release",
    "Requirement",
    "Snapshot",
    "Staleness",
    "Write",
    "broken",
    "causally_consistent",
    "check",
    "check_isolation",
    "converged",
    "converges",
    "fresh",
    "healed_at",
    "holds",
    "inconclusive",
    "invariant",
    "linearizable",
    "monotonic_reads",
    "monotonic_writes",
    "read_your_writes",
    "sequentially_consistent",
    "serializable",
    "staleness",
    "within_budget",
    "writes_follow_reads",
]
# The imports are lazy because every grading sandbox imports this package, often only for `CheckResult`.
__getattr__, __dir__ = lazy_imports(
    __name__,
    {
        "ANY": "model",
        "Acquire": "objects",
        "Add": "objects",
        "Append": "registers",
        "Budget": "budget",
        "Cas": "registers",
        "Check": "result",
        "CheckResult": "result",
        "Counter": "objects",
        "DEPENDS": "model",
        "Delete": "maps",
        "Dequeue": "objects",
        "Effect": "model",
        "Enqueue": "objects",
        "FirstViolation": "first_violation",
        "Invariant": "invariants",
        "Lag": "staleness",
        "Lock": "objects",
        "Map": "maps",
        "Model": "model",
        "ModelCall": "model",
        "Named": "fields",
        "Queue": "objects",
        "REFUSED": "model",
        "Read": "registers",
        "Register": "registers",
        "Release": "objects",
        "Requirement": "result",
        "SAME": "model",
        "Snapshot": "maps",
        "Staleness": "staleness",
        "UNKNOWN": "model",
        "Write": "registers",
        "broken": "result",
        "causally_consistent": "sessions",
        "check": "result",
        "check_isolation": "serializability",
        "converged": "convergence",
        "converges": "convergence",
        "fresh": "staleness",
        "healed_at": "convergence",
        "holds": "result",
        "inconclusive": "result",
        "invariant": "invariants",
        "linearizable": "linearizability",
        "monotonic_reads": "sessions",
        "monotonic_writes": "sessions",
        "read_your_writes": "sessions",
        "sequentially_consistent": "sequential",
        "serializable": "serializability",
        "staleness": "staleness",
        "within_budget": "messages",
        "writes_follow_reads": "sessions",
    },
)
