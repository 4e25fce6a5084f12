"""The history of a test in Jepsen's EDN format, and the `ds101 judge` commands that check it again."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

from ds101.checks import jepsen
from ds101.checks.budget import Budget
from ds101.checks.fields import Named
from ds101.checks.files.edn import Keyword
from ds101.checks.model import Model
from ds101.checks.transactions.records import TRANSACTION, WEAK_LEVELS
from ds101.history import Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.run import Run
from ds101.maelstrom.store import FINAL_READS, HISTORY
from ds101.maelstrom.workloads.lin_kv import STEPS_PER_OPERATION, register_operation
from ds101.maelstrom.workloads.transactions import CONSISTENCY_MODELS, as_transaction
from ds101.output.console import shell_command
from ds101.verdict import Verdict


class _AsRecorded(Model):
    """A model for the writer, which leaves the requests and replies as they are."""

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        raise NotImplementedError


def history_files(run: Run) -> dict[str, str]:
    """Return the text of each history file, by its name. If `ds101 judge` has the model, the history uses its terms."""
    if not _judge_options(run):
        return {HISTORY: _as_edn([*run.history, *run.final], _plain_operation)}
    translate = _key_operation if run.settings.workload == "lin-kv" else _transaction_operation
    # The model was checked without the final reads, which could otherwise change the verdict of `ds101 judge`.
    final = {FINAL_READS: _as_edn(run.final, _plain_operation)} if run.final else {}
    return {HISTORY: _as_edn(run.history, translate), **final}


def _as_edn(operations: Iterable[Operation], translate: Callable[[Operation], Operation]) -> str:
    # The format has no field for the node, but each client talks to only one.
    named = [replace(translate(each), client=f"{each.client}@{each.node}") for each in operations]
    return jepsen.as_edn(named, _AsRecorded())


def judge_commands(run: Run, path: Path) -> list[str]:
    """Return a command for each check of the run that `ds101 judge` can repeat on its history file."""
    steps = STEPS_PER_OPERATION * len(run.history)
    budget = ["--steps", str(steps)] if steps > Budget().steps else []
    return [shell_command(["ds101", "judge", str(path), *options, *budget]) for options in _judge_options(run)]


def _judge_options(run: Run) -> list[list[str]]:
    """Return the options for each model that was checked. None was if a reply was malformed or a node failed."""
    options = []
    for finding in run.findings:
        if finding.name == "linearizability":
            options.append(["--model", "register"])
        elif model := CONSISTENCY_MODELS.get(finding.name):
            session = ["--session"] if model.session else []
            # The workload excuses a missed own write, unless the reads show that two transactions interleaved.
            is_excused = model.level in WEAK_LEVELS and finding.result.verdict is not Verdict.BROKEN
            own_writes = ["--no-own-writes"] if is_excused else []
            options.append(["--model", TRANSACTION, "--isolation", model.level, *session, *own_writes])
    return options


def _key_operation(operation: Operation) -> Operation:
    translated = register_operation(operation)
    request = Named(translated.request.name, operation.request["key"], translated.request.arguments)
    return replace(translated, request=request)


def _transaction_operation(operation: Operation) -> Operation:
    def with_keywords(steps: Any) -> list[Any]:
        return [[Keyword(function), key, value] for function, key, value in steps]

    request = Named(TRANSACTION, None, (with_keywords(operation.request["txn"]),))
    return replace(operation, request=request, reply=with_keywords(as_transaction(operation).reply))


def _plain_operation(operation: Operation) -> Operation:
    request = Named(operation.request.type, None, (_value(operation.request),))
    return replace(operation, request=request, reply=_value(operation.reply) if operation.outcome == "ok" else None)


def _value(body: Body) -> Any:
    """Return the only field of a message, as Maelstrom records it, or else a map of all fields."""
    values = list(body.fields.values())
    if len(values) == 1 and not isinstance(values[0], bool):  # The writer would take False for a refusal.
        return values[0]
    return {Keyword(name) if name.isidentifier() else name: value for name, value in body.fields.items()} or None
