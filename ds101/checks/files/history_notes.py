"""Notes that accompany the verdict on a history file: how the file was read, and which option may be missing."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from ds101.checks.fields import format_value
from ds101.checks.files.event_times import comparable, is_count
from ds101.checks.files.input_limits import position
from ds101.checks.files.recording import Recording
from ds101.checks.linearizability.first_violation import FirstViolation
from ds101.checks.linearizability.impossible_reads import HINTS, RECORD_AS_INFO, format_invocation
from ds101.checks.linearizability.operations import items_of, program_order_predecessors, until
from ds101.checks.linearizability.search import Search
from ds101.checks.model import Model
from ds101.checks.result import CheckResult
from ds101.checks.values import hashable
from ds101.history import Operation
from ds101.text import counted
from ds101.verdict import Verdict

READS, WRITES = ("read", "get"), ("write", "put")
MAX_SUSPECTS = 3  # The number of failed operations before a violation that are tried as its cause.
MAX_SUSPECT_STEPS = 50_000
MAX_SUSPECT_BYTES = 64_000_000


def file_notes(recording: Recording) -> Iterator[str]:
    """Yield the notes that apply to every model."""
    if recording.source.other_lines:
        yield f"Skipped {counted(recording.source.other_lines, 'log line')} without an event."
    if not recording.has_processes:
        yield "The events have no :process, so they were read as one process."
    text = recording.source.text
    for contradiction in recording.contradictions:
        yield (
            f"{contradiction.describe(text)} Sorting the events by :{contradiction.field} does not lead to the "
            "opposite verdict. The report shifts the times that disagree with the order of the lines."
        )
    for moment in recording.moments:
        if moment.time not in (None, -1) and not is_count(moment.time) and not isinstance(moment.time, datetime):
            use = "it was ignored" if comparable(moment.time) is None else "it was only compared with the other times"
            yield (
                f"{position(text, moment.offset)}: :time {format_value(moment.time)} is not a whole number of "
                f"nanoseconds, so {use}. The times in the report show only the order of such events."
            )
            return


def operation_notes(recording: Recording, result: CheckResult, model: Model) -> Iterator[str]:
    """Yield the notes on a history that was checked for linearizability."""
    operations, verdict = recording.operations, result.verdict
    if verdict is Verdict.HOLDS:
        failed = sum(operation.outcome == "fail" and operation.request.name == "cas" for operation in operations)
        if failed and not recording.conventions.check_failed_cas:
            count = counted(failed, "failed :cas operation")
            yield f"The check skipped {count}. If :fail means that the value differed, use --check-failed-cas."
        return
    if looks_keyed(recording):
        yield "The values are pairs. If they are [key value], use --keyed to check each key separately."
    elif verdict is Verdict.BROKEN and result.hint not in HINTS.values():
        yield from _failed_operation_note(operations, result.evidence, model)


def looks_keyed(recording: Recording) -> bool:
    """Return whether the values look like `[key value]` pairs although they were not read as such."""
    if recording.conventions.keyed:
        return False
    values: list[Any] = []
    for operation in recording.operations:
        request = operation.request
        if request.name == "cas":  # Its value is always a pair. With a key, it is [key [expected new]].
            values += request.arguments[1:]
        else:
            values += request.arguments
        if request.name in READS and operation.outcome == "ok" and operation.reply is not None:
            values.append(operation.reply)
    return bool(values) and all(isinstance(value, list) and len(value) == 2 for value in values)


def _failed_operation_note(operations: Sequence[Operation], violation: FirstViolation, model: Model) -> Iterator[str]:
    """Name a failed operation that would explain a violation, although its value was also written successfully."""
    deadline = violation.operation.ended or 0.0
    on_key = [operation for operation in operations if hashable(operation.request.key) == violation.key]
    failed = [operation for operation in on_key if operation.outcome == "fail" and operation.began <= deadline]
    # A compare-and-set fails in normal operation, and in a long history one of them explains almost any stale read.
    suspects = [operation for operation in failed if operation.request.name not in (*READS, "cas")][-MAX_SUSPECTS:]
    for suspect in reversed(suspects):
        items = items_of([replace(other, outcome="info") if other is suspect else other for other in on_key], model)
        prefix = until(items, sum(item.ended <= deadline for item in items), model)
        search = Search(prefix, model, program_order_predecessors(prefix, ties_only=True), real_time=True)
        if search.run(MAX_SUSPECT_STEPS, MAX_SUSPECT_BYTES) is Verdict.HOLDS:
            name = format_invocation(suspect)
            yield f"This reply would be valid if {name}, which was recorded as failed, took effect. {RECORD_AS_INFO}"
            return
