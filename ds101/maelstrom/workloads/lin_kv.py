"""The lin-kv workload: reads, writes and compare-and-sets on a key-value store that must be linearizable.

Unlike Maelstrom, the check uses two errors as evidence. "Key does not exist" on a read is a read of nothing. Either
that error or "precondition failed" on a compare-and-set shows that the key did not have the expected value. The two
count the same there, because a store may reasonably report a missing key as a failed precondition.
"""

from dataclasses import dataclass, field, replace
from itertools import count
from math import ceil

from ds101.checks.budget import Budget
from ds101.checks.fields import Named
from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Register
from ds101.checks.result import inconclusive
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding, Requests, Workload
from ds101.maelstrom.workloads.replies import INTEGER, Fields, check_replies, or_null
from ds101.verdict import Verdict

SHAPES: dict[str, Fields] = {"read": {"value": or_null(INTEGER)}, "write": {}, "cas": {}}
KEY_DOES_NOT_EXIST, PRECONDITION_FAILED = 20, 22

# The search is exponential in the number of concurrent writes to a key, and a write without a definite reply is
# concurrent with everything after it. These limits keep that number small, however many requests time out.
CLIENTS_PER_KEY = 8
MAX_UNKNOWN_WRITES = 4
MAX_REQUESTS_PER_KEY = 128
STEPS_PER_OPERATION = 200

OLD_KEY_READS = 0.1  # This share of the requests reads any key so far, to find writes that were lost much later.
ERRORS_NOTE = "Maelstrom ignores the errors 20 and 22, so it would not report this violation."


@dataclass
class _Key:
    """A key that clients are writing. Its values are unique, so that each read identifies the write that it saw."""

    name: int
    requests: int = 0
    unknown_writes: int = 0
    next_value: int = 0
    last_seen: int = 0
    likely: list[int] = field(default_factory=list)  # the values that it takes if the requests execute in order


class LinKv(Workload):
    """Clients share a few keys at a time, and replace each with a new one before it becomes too hard to check."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        key_count = settings.key_count or ceil(settings.concurrency / CLIENTS_PER_KEY)
        self._keys = [_Key(name) for name in range(key_count)]
        self._next_name = key_count
        self._clients = count()

    def requests(self, client: str) -> Requests:
        # Each client keeps to its own share of the keys, which limits the number of concurrent requests for one key.
        groups = min(len(self._keys), self.settings.concurrency)
        slots = range(next(self._clients) % groups, len(self._keys), groups)
        while True:
            if self.random.random() < OLD_KEY_READS:
                yield Body("read", key=self.random.randrange(self._next_name))
                continue
            key = self._usable_key(self.random.choice(slots))
            request = self._request(key)
            reply = yield request
            written = request.get("value", request.get("to"))
            if reply is not None and reply.type != "error":
                value = reply.get("value") if written is None else written
                key.last_seen = value if type(value) is int and 0 <= value < key.next_value else key.last_seen
            elif written is not None:
                key.likely = [value for value in key.likely if value != written]
                key.unknown_writes += reply is None or not reply.is_definite_error

    def _usable_key(self, slot: int) -> _Key:
        key = self._keys[slot]
        if key.requests >= MAX_REQUESTS_PER_KEY or key.unknown_writes >= MAX_UNKNOWN_WRITES:
            self._keys[slot] = _Key(self._next_name)
            self._next_name += 1
        return self._keys[slot]

    def _request(self, key: _Key) -> Body:
        key.requests += 1
        kind = self.random.choice(["read", "read", "write", "cas", "cas"])
        if kind == "read":
            return Body("read", key=key.name)
        value = key.next_value
        key.next_value += 1
        if kind == "write" or not key.likely:
            key.likely.append(value)
            return Body("write", key=key.name, value=value)
        # With unique values, a compare-and-set succeeds only if it guesses well. The last reply is often out of date.
        expected = self.random.choice([key.likely[-1], key.likely[-1], key.last_seen, self.random.randrange(value)])
        if expected == key.likely[-1]:
            key.likely.append(value)
        return Body("cas", key=key.name, **{"from": expected, "to": value})

    def check(self, history: History, final: History) -> list[Finding]:
        replies = check_replies(history, SHAPES)
        return [replies] if replies.result.verdict is Verdict.BROKEN else [replies, _check_linearizability(history)]


def _check_linearizability(history: History) -> Finding:
    operations = [register_operation(operation) for operation in history]
    originals = {id(operation): original for operation, original in zip(operations, history, strict=True)}
    budget = Budget(steps=max(Budget().steps, STEPS_PER_OPERATION * len(history)))
    result = linearizable(operations, Register(), budget)
    if result.verdict is Verdict.BROKEN:
        violation = result.evidence
        same_key = [operation for operation in operations if operation.request.key == violation.operation.request.key]
        without_errors = [operation for operation in same_key if originals[id(operation)].outcome != "fail"]
        if linearizable(without_errors, Register()).verdict is Verdict.HOLDS:
            result = replace(result, note=ERRORS_NOTE)
        writes = [operation for operation in violation.order if originals[id(operation)].outcome != "fail"]
        writes = [operation for operation in writes if operation.request.name != "read"]
        evidence = [originals[id(operation)] for operation in [*writes[-2:], violation.operation]]
        return Finding("linearizability", result, evidence)
    succeeded = {operation.request.type for operation in history if operation.outcome == "ok"}
    if result.verdict is Verdict.INCONCLUSIVE and not result.unseen:
        reason = "The search for a valid order ran out of budget. Use a larger --key-count or a smaller --concurrency."
    elif succeeded <= {"read"}:
        reason = "No write was acknowledged."
    elif "read" not in succeeded:
        reason = "No read succeeded."
    else:
        return Finding("linearizability", result)
    return Finding("linearizability", replace(inconclusive(reason), sentence=result.sentence))


def register_operation(operation: Operation) -> Operation:
    """Translate an operation for `Register`. An error that reveals the key's state becomes an ordinary reply."""
    request, outcome = operation.request, operation.outcome
    code = operation.reply.get("code") if outcome == "fail" and operation.reply is not None else None
    arguments: tuple[int, ...]
    if request.type == "read":
        arguments, reply = (), operation.reply["value"] if outcome == "ok" else None
        is_result = code == KEY_DOES_NOT_EXIST
    elif request.type == "write":
        arguments, reply, is_result = (request["value"],), None, False
    else:
        arguments, reply = (request["from"], request["to"]), outcome == "ok"
        is_result = code in (KEY_DOES_NOT_EXIST, PRECONDITION_FAILED)
    named = Named(request.type, str(request["key"]), arguments)
    return replace(operation, request=named, reply=reply, outcome="ok" if is_result else outcome)
