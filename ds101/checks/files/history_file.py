"""Checking a history that is stored in a file, which is what `ds101 judge` does.

>>> sorted(MODELS)
['counter', 'kv', 'lock', 'map', 'queue', 'register']
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import partial
from numbers import Number
from pathlib import Path
from typing import Any

from ds101.checks.budget import Budget
from ds101.checks.disputed_times import confirmed
from ds101.checks.fields import Named, format_value
from ds101.checks.files.history_formats import Source, read_text
from ds101.checks.files.history_notes import READS, WRITES, file_notes, looks_keyed, operation_notes
from ds101.checks.files.initial_value import initial_value
from ds101.checks.files.input_limits import position
from ds101.checks.files.recording import TRANSACTION, Conventions, Recording
from ds101.checks.linearizability.check import linearizable
from ds101.checks.linearizability.explanation import order_lines
from ds101.checks.maps import Map
from ds101.checks.message_mapping import MappedModel
from ds101.checks.objects import Counter, Lock, Queue
from ds101.checks.registers import Register
from ds101.checks.result import CheckResult
from ds101.checks.transactions.check import check_isolation
from ds101.checks.transactions.records import LEVELS, STRICT_SERIALIZABLE, WEAK_LEVELS
from ds101.errors import Mistake
from ds101.text import counted
from ds101.verdict import Verdict

# The operation names are those of Jepsen's tests. `kv` is a map of strings that are initially empty.
MODELS: Mapping[str, Callable[[], MappedModel]] = {
    "register": lambda: Register(read=READS, write=WRITES),
    "kv": lambda: Register(read=("get", "read"), write=("put", "write"), initial=""),
    "map": Map,
    "counter": Counter,
    "queue": Queue,
    "lock": lambda: Lock(acquire=("acquire", "lock"), release=("release", "unlock")),
}
_MODELS_OF_OPTION = {
    "--keyed": tuple(MODELS),
    "--initial": ("register", "kv", "counter", TRANSACTION),
    "--check-failed-cas": ("register", "kv", "map"),
    "--isolation": (TRANSACTION,),
    "--strict": (TRANSACTION,),
    "--session": (TRANSACTION,),
    "--no-own-writes": (TRANSACTION,),
}


def judge(
    path: Path,
    model: str,
    *,
    keyed: bool = False,
    initial: str | None = None,
    strict: bool = False,
    budget: Budget | None = None,
    isolation: str | None = None,
    session: bool = False,
    check_failed_cas: bool = False,
    own_writes: bool = True,
) -> CheckResult:
    """Check a history file for linearizability or, with the model "txn", for an isolation level.

    The keyword arguments are the options of `ds101 judge`, which docs/histories.md describes.

    Returns:
        The result. It is inconclusive if no operation succeeded. Its `note` has one line for each thing that
        looks unusual.

    Raises:
        Mistake: If an option does not apply to the model, the file is unreadable, malformed or too large, or its times
            contradict the order of its lines.
    """
    if model not in (*MODELS, TRANSACTION):
        raise Mistake(f"There is no model {format_value(model)}. Use one of: {', '.join([*MODELS, TRANSACTION])}.")
    given = [keyed, initial is not None, check_failed_cas]
    given += [isolation is not None, strict, session, not own_writes]
    for (option, models), is_given in zip(_MODELS_OF_OPTION.items(), given, strict=True):
        if is_given and model not in models:
            raise Mistake(f"{option} does not apply to --model {model}. It applies to: {', '.join(models)}.")
    level = _level(isolation, strict)
    if not own_writes and level not in WEAK_LEVELS:
        raise Mistake(f"--no-own-writes does not apply to {level}, at which a transaction must read its own writes.")
    conventions = Conventions(keyed=keyed, check_failed_cas=check_failed_cas, transactions=model == TRANSACTION)
    recording, limits = _read(path, conventions), budget or Budget()
    if model == TRANSACTION:
        check = partial(_check_transactions, level, session, own_writes, initial, limits)
        result = confirmed(check, recording, recording.other_orders())
        notes = [result.note] if result.note else []
    else:
        specification = _model(recording, model, initial)
        result = confirmed(lambda it: _check_operations(it, specification, limits), recording, recording.other_orders())
        notes = list(operation_notes(recording, result, specification))
    if not any(operation.outcome == "ok" for operation in recording.operations):
        count = counted(len(recording.operations), "operation")
        result = _inconclusive(result, f"Nothing was checked: the history has {count}, and none completed with :ok.")
    return replace(result, note="\n".join([*notes, *file_notes(recording)]))


def witness_lines(result: CheckResult, model: str) -> Iterator[str]:
    """Yield the lines that show the witness order of a result that holds."""
    if model == TRANSACTION:
        yield "A valid order:"
        yield from (f"{number:>4}  {entry!r}" for number, entry in enumerate(result.evidence, start=1))
    else:
        yield from order_lines(result.evidence, MODELS[model]())


def _level(isolation: str | None, strict: bool) -> str:
    if isolation is not None and isolation not in LEVELS:
        raise Mistake(f"There is no isolation level {format_value(isolation)}. Use one of: {', '.join(LEVELS)}.")
    if strict and isolation not in (None, STRICT_SERIALIZABLE):
        raise Mistake(f"--strict means --isolation {STRICT_SERIALIZABLE}, so it contradicts --isolation {isolation}.")
    return STRICT_SERIALIZABLE if strict else isolation or "serializable"


def _read(path: Path, conventions: Conventions) -> Recording:
    try:
        text = read_text(path)
    except OSError as error:
        raise Mistake(f"Cannot read {path}: {error.strerror}.") from None
    if not text.strip():
        raise Mistake(f"{path} is empty. Was the history written?")
    return Recording(Source(text), conventions)


def _inconclusive(result: CheckResult, headline: str) -> CheckResult:
    return CheckResult(Verdict.INCONCLUSIVE, headline, sentence=result.sentence)


def _check_transactions(
    level: str, session: bool, own_writes: bool, initial: str | None, budget: Budget, recording: Recording
) -> CheckResult:
    _validate(recording, _transaction_problem)
    value = None if initial is None else initial_value(initial, recording)
    result = check_isolation(
        recording.operations, level, session=session, initial=value, own_writes=own_writes, budget=budget
    )
    if level != STRICT_SERIALIZABLE or result.verdict is not Verdict.HOLDS or not recording.without_invocation:
        return result
    # The first check assumed the earliest possible invocation times, so the latest ones must be checked too.
    operations = list(recording.operations)
    for index in recording.without_invocation:
        operations[index] = replace(operations[index], began=operations[index].ended or 0.0)
    result = check_isolation(operations, level, session=session, initial=value, budget=budget)
    if result.verdict is not Verdict.BROKEN:
        return result
    return _inconclusive(
        result,
        f"The verdict depends on when the transactions began, and {len(recording.without_invocation):,} of them have "
        "no :invoke event. Record the invocations, or use --isolation serializable.",
    )


def _model(recording: Recording, name: str, initial: str | None) -> MappedModel:
    """Return the model with this name, and raise `Mistake` if it does not fit the history or the initial value."""
    model = MODELS[name]()
    names = [operation_name for method in model.READERS for operation_name in _names(getattr(model, method))]
    _validate(recording, lambda request: _operation_problem(request, name, names))
    if initial is not None:
        is_verbatim = name == "kv" and not initial.startswith('"')
        value = initial if is_verbatim else initial_value(initial, recording)
        if name == "counter" and not _is_number(value):
            raise Mistake(f"--initial must be a number for a counter, not {format_value(value)}.")
        model = replace(model, initial=value)  # type: ignore[call-arg]
    return model


def _check_operations(recording: Recording, model: MappedModel, budget: Budget) -> CheckResult:
    result = linearizable(recording.operations, model, budget)
    # Without --keyed, [key [expected new]] compares the register with the key, so every refusal would seem right.
    refused = (operation.request for operation in recording.operations if operation.reply is False)
    compares_keys = any(request.name == "cas" and not isinstance(request.arguments[0], list) for request in refused)
    if result.verdict is Verdict.HOLDS and compares_keys and looks_keyed(recording):
        return _inconclusive(result, "The failed compare-and-set operations seem to have keys. Use --keyed.")
    return result


def _names(request_types: Any) -> tuple[str, ...]:
    return request_types if isinstance(request_types, tuple) else (request_types,)


def _is_number(value: Any) -> bool:
    return isinstance(value, Number) and not isinstance(value, bool)


def _validate(recording: Recording, problem_of: Callable[[Named], str]) -> None:
    """Raise `Mistake`, with its line, for the first operation that the model cannot interpret."""
    for operation, offset in zip(recording.operations, recording.offsets, strict=True):
        if problem := problem_of(operation.request):
            may_be_keyed = not recording.conventions.transactions and operation.request.name != TRANSACTION
            hint = " If values are [key value] pairs, use --keyed." if may_be_keyed and looks_keyed(recording) else ""
            raise Mistake(f"{position(recording.source.text, offset)}: {problem}{hint}")


def _transaction_problem(request: Named) -> str:
    example = "[:r key value], [:w key value] or [:append key value]"
    if request.name != TRANSACTION or not request.arguments or not isinstance(request.arguments[0], list):
        return f"This is not a transaction. Its :value must be a list of steps: {example}."
    for step in request.arguments[0]:
        if not isinstance(step, list) or (step[:1], len(step)) not in _STEP_SHAPES:
            return f"A transaction's step must be {example}, not {format_value(step)}."
    return ""


_STEP_SHAPES = ((["r"], 2), (["r"], 3), (["w"], 3), (["append"], 3))


def _operation_problem(request: Named, model: str, names: list[str]) -> str:
    if request.name == TRANSACTION:
        return f"The history has transactions. Check them with --model {TRANSACTION}."
    if request.name not in names:
        unknown, known = format_value(request.name), ", ".join(names)
        return f"--model {model} has no operation {unknown}, only {known}. Choose another model."
    value = request.arguments[0] if request.arguments else None
    if request.name == "cas" and len(request.arguments) != 2:
        return "The :value of a :cas must be a pair [expected new]."
    if request.name == "add" and value is not None and not _is_number(value):
        return f"The :value of an :add must be a number, not {format_value(value)}."
    if request.name == "append" and not isinstance(value, str | list):
        return f"The :value of an :append must be a string or a list, not {format_value(value)}."
    return ""
