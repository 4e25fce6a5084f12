r"""Checks on histories, states and traces. Each check has a statement, a function that returns a verdict, and a hint.

The checks:

- linearizability/       linearizability and sequential consistency
- weak_consistency/      causal consistency, the session guarantees and staleness
- transactions/          isolation levels
- invariants.py          invariants over a sequence of states
- convergence.py         convergence of replicas after the network heals
- messages.py            limits on the number of messages
- jepsen.py, files/      histories in files, including Jepsen's, and `ds101 judge`

The models against which a history is checked:

- model.py               sequential specifications, and the base class for custom models
- registers.py, maps.py, objects.py   the built-in models: registers, maps, counters, queues and locks
- fields.py, message_mapping.py       translation of a lab's messages into the operations of a model
- values.py              type-strict comparison, in which 1, 1.0 and True are different values
- unknown.py             the reply of an operation whose outcome is unknown

What all checks share:

- result.py, render.py   the result of a check, the `check` decorator, and the text and HTML reports
- stall_report.py        the part of a report that explains a stall
- plain_steps.py         the columns and numbers of steps that a check gives as plain strings
- related_events.py      the inputs behind a reply, and the messages that got no answer
- wrong_reply.py         the message in a trace that carried a rejected reply
- ties.py                the order of calls that begin and end at the same instant
- disputed_times.py      the confirmation of a verdict if a file's times contradict the order of its lines
- budget.py              the limits on the resources of a search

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
    from ds101.checks.budget import Budget as Budget
    from ds101.checks.convergence import converged as converged
    from ds101.checks.convergence import converges as converges
    from ds101.checks.convergence import healed_at as healed_at
    from ds101.checks.fields import Named as Named
    from ds101.checks.invariants import Invariant as Invariant
    from ds101.checks.invariants import invariant as invariant
    from ds101.checks.linearizability.check import linearizable as linearizable
    from ds101.checks.linearizability.first_violation import FirstViolation as FirstViolation
    from ds101.checks.linearizability.sequential import sequentially_consistent as sequentially_consistent
    from ds101.checks.maps import Delete as Delete
    from ds101.checks.maps import Map as Map
    from ds101.checks.maps import Snapshot as Snapshot
    from ds101.checks.messages import within_budget as within_budget
    from ds101.checks.model import ANY as ANY
    from ds101.checks.model import DEPENDS as DEPENDS
    from ds101.checks.model import REFUSED as REFUSED
    from ds101.checks.model import SAME as SAME
    from ds101.checks.model import UNKNOWN as UNKNOWN
    from ds101.checks.model import Effect as Effect
    from ds101.checks.model import Model as Model
    from ds101.checks.model import ModelCall as ModelCall
    from ds101.checks.objects import Acquire as Acquire
    from ds101.checks.objects import Add as Add
    from ds101.checks.objects import Counter as Counter
    from ds101.checks.objects import Dequeue as Dequeue
    from ds101.checks.objects import Enqueue as Enqueue
    from ds101.checks.objects import Lock as Lock
    from ds101.checks.objects import Queue as Queue
    from ds101.checks.objects import Release as Release
    from ds101.checks.registers import Append as Append
    from ds101.checks.registers import Cas as Cas
    from ds101.checks.registers import Read as Read
    from ds101.checks.registers import Register as Register
    from ds101.checks.registers import Write as Write
    from ds101.checks.result import Check as Check
    from ds101.checks.result import CheckResult as CheckResult
    from ds101.checks.result import Requirement as Requirement
    from ds101.checks.result import broken as broken
    from ds101.checks.result import check as check
    from ds101.checks.result import holds as holds
    from ds101.checks.result import inconclusive as inconclusive
    from ds101.checks.transactions.check import check_isolation as check_isolation
    from ds101.checks.transactions.check import serializable as serializable
    from ds101.checks.weak_consistency.sessions import causally_consistent as causally_consistent
    from ds101.checks.weak_consistency.sessions import monotonic_reads as monotonic_reads
    from ds101.checks.weak_consistency.sessions import monotonic_writes as monotonic_writes
    from ds101.checks.weak_consistency.sessions import read_your_writes as read_your_writes
    from ds101.checks.weak_consistency.sessions import writes_follow_reads as writes_follow_reads
    from ds101.checks.weak_consistency.staleness import Lag as Lag
    from ds101.checks.weak_consistency.staleness import Staleness as Staleness
    from ds101.checks.weak_consistency.staleness import fresh as fresh
    from ds101.checks.weak_consistency.staleness import staleness as staleness

# The imports are lazy because every grading sandbox imports this package, often only for `CheckResult`.
__getattr__, __dir__ = lazy_imports(__name__)
