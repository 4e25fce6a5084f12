r"""Reading and writing histories in Jepsen's formats: EDN, JSON and text logs. docs/histories.md describes them.

>>> history = parse('''
... {:process 0, :type :invoke, :f :write, :value 1}
... {:process 1, :type :invoke, :f :read, :value nil}
... {:process 0, :type :ok, :f :write, :value 1}
... {:process 1, :type :ok, :f :read, :value 1}
... ''')
>>> history[1]
<1.0000-3.0000s p1 → any read(): ok 1>
>>> parse("0 :invoke :cas [1 2]\n0 :fail :cas [1 2]")[0]
<0.0000-1.0000s p0 → any cas(1, 2): fail>

Process 0 becomes the client `p0`. Without `:time` (in nanoseconds), events are one second apart.
"""

import math
import warnings
from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from pathlib import Path
from typing import Any

from ds101.atomic_write import save_file
from ds101.checks.disputed_times import DisputedOperation
from ds101.checks.fields import Named
from ds101.checks.files import edn
from ds101.checks.files.edn import Keyword
from ds101.checks.files.history_formats import Source, read_text
from ds101.checks.files.recording import Conventions, Recording
from ds101.checks.model import Model, ModelCall
from ds101.checks.ties import break_ties
from ds101.history import History, Operation


def read(
    path: str | Path, *, keyed: bool = False, check_nil_reads: bool = True, check_failed_cas: bool = False
) -> History:
    """Read the history in a file. The options are those of `parse`.

    Raises:
        OSError: If the file cannot be read.
        Mistake: If the file is malformed or exceeds a limit.
    """
    return parse(read_text(path), keyed=keyed, check_nil_reads=check_nil_reads, check_failed_cas=check_failed_cas)


def parse(text: str, *, keyed: bool = False, check_nil_reads: bool = True, check_failed_cas: bool = False) -> History:
    """Parse a history in EDN, JSON or Jepsen's log format. The events mean the same in each.

    Args:
        text: The history.
        keyed: Whether every value is a pair `[key value]`, as in Jepsen's independent tests.
        check_nil_reads: Whether a read that returns nil saw no value. Pass False only if the history's recorder wrote
            nil for the results that it did not know.
        check_failed_cas: Whether to treat a compare-and-set that fails without an error as a value mismatch.

    Raises:
        Mistake: If an event is malformed or contradicts an earlier one, or the times contradict the order of the
            lines. The message names the line. If they differ no more than a test's threads can explain, there is
            only a warning, and a check raises the error later if its verdict depends on the order.
    """
    conventions = Conventions(keyed=keyed, check_nil_reads=check_nil_reads, check_failed_cas=check_failed_cas)
    recording = Recording(Source(text), conventions)
    if not (orders := recording.other_orders()):
        return History(recording.operations)
    for contradiction in recording.contradictions:
        advice = "The order of the lines is used, and ds101's checks raise an error if that affects their verdict."
        warnings.warn(f"{contradiction.describe(recording.source.text)} {advice}", stacklevel=2)
    operations = []
    for place, operation in enumerate(recording.operations):
        times = {error: (it.operations[place].began, it.operations[place].ended) for error, it in orders.items()}
        operations.append(DisputedOperation(**vars(operation), other_times=times))
    return History(operations)


def write(history: Iterable[Operation], path: str | Path, model: Model) -> None:
    """Write a history to a file in Jepsen's EDN format. See `as_edn`."""
    save_file(path, as_edn(history, model))


def as_edn(history: Iterable[Operation], model: Model) -> str:
    """Return a history in EDN, one event per line, with the model's operation names such as `:f :write`.

    As in Jepsen, a process number is retired when an outcome is unknown. A refused compare-and-set or lock request is
    written as `:fail` with a `:reply`, which `parse` reads back.

    Raises:
        Mistake: If the model does not recognize an operation, or EDN cannot express a value.
    """
    return "".join(f"{edn.write(event)}\n" for event in _events(history, model))


def _events(history: Iterable[Operation], model: Model) -> Iterator[dict[Keyword, Any]]:
    # A file has whole nanoseconds, and a gap of only one could be rounded away.
    operations = break_ties(history, gap=2e-9, between_clients=True)
    operations.sort(key=lambda operation: operation.began)
    free: list[int] = []
    process_count = 0
    processes: dict[int, int] = {}
    for index, (at, _, number, ends) in enumerate(_event_order(operations)):
        operation = operations[number]
        if not ends:
            if not free:
                free, process_count = [process_count], process_count + 1
            processes[number] = free.pop(0)
        elif operation.outcome != "info":
            free = sorted([*free, processes[number]])
        kind = operation.outcome if ends else "invoke"
        head = {"process": processes[number], "client": operation.client, "type": Keyword(kind)}
        body = _body(operation, model, answered=ends and kind == "ok")
        tail = {"time": round(at * 1e9), "index": index}
        yield {Keyword(name): value for name, value in {**head, **body, **tail}.items()}


def _event_order(operations: list[Operation]) -> list[tuple[float, float, int, bool]]:
    """Return (time, rank within that time, operation, whether it is the completion) for each event, in file order.

    At equal times, a client's reply precedes its next request. Otherwise requests precede replies.
    """
    calls: list[float] = []
    returns = [math.inf] * len(operations)
    latest: dict[str, list[int]] = {}
    for number, operation in enumerate(operations):
        recent = [
            earlier
            for earlier in latest.get(operation.client, [])
            if (operations[earlier].ended or 0.0) >= operation.began
        ]
        before = [earlier for earlier in recent if operations[earlier].ended == operation.began]
        for earlier in before:
            returns[earlier] = calls[earlier] + 1 if operations[earlier].began == operation.began else 1
        calls.append(max((returns[earlier] + 1 for earlier in before), default=0))
        latest[operation.client] = [*recent, number] if operation.outcome == "ok" else recent
    entries = [(operation.began, calls[number], number, False) for number, operation in enumerate(operations)]
    for number, operation in enumerate(operations):
        if operation.outcome != "open" and operation.ended is not None:
            entries.append((operation.ended, returns[number], number, True))
    return sorted(entries)


def _body(operation: Operation, model: Model, *, answered: bool) -> dict[str, Any]:
    call = model.translate(operation) or ModelCall(operation.request)
    name, key, values = _request_parts(call.request)
    body = {"f": Keyword(name)} | ({} if key is None else {"key": key})
    value: Any = None
    if values:
        value = list(values) if len(values) > 1 else values[0]
    if answered and call.reply is False:
        return {"type": Keyword("fail"), **body, "value": value, "reply": False}
    has_result = answered and call.reply is not None and call.reply is not True
    return {**body, "value": call.reply if has_result else value}


def _request_parts(request: Any) -> tuple[str, Any, tuple[Any, ...]]:
    if isinstance(request, Named):
        return request.name, request.key, request.arguments
    if not is_dataclass(request):
        return str(request), None, ()
    values = {field.name: getattr(request, field.name) for field in fields(request)}
    key = values.pop("key", None)
    owner = values.pop("owner", None)
    return type(request).__name__.lower(), key, tuple(values.values()) or (() if owner is None else (owner,))
