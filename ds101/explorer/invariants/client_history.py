"""Reconstruction of a `History` from the clients' local states, with timestamps that preserve the real-time order."""

from collections.abc import Sequence
from typing import Any

import msgspec

from ds101.explorer.spaces.clients import Client, ClientOperation
from ds101.history import History, Operation
from ds101.model.messages import TypeRegistry, decode_body


def history_of(clients: Sequence[Client], locals_: Sequence[int], types: TypeRegistry) -> History:
    """Return the clients' operations in the order in which they were invoked."""
    records = [client.locals[local].done for client, local in zip(clients, locals_, strict=True)]
    operations: dict[tuple[int, int], Operation] = {}
    for time, (client, number, ended) in enumerate(_in_real_time_order(records)):
        if ended:
            operations[client, number].ended = float(time)
        else:
            operations[client, number] = _operation(clients[client], records[client], number, float(time), types)
    return History(operations.values())


def _in_real_time_order(records: Sequence[Sequence[ClientOperation]]) -> list[tuple[int, int, bool]]:
    """Order all invocations and completions consistently with what each operation had observed.

    An operation began after another one completed if and only if it had observed that completion. Each entry of the
    result is (client, operation index, whether the entry is a completion).
    """
    order: list[tuple[int, int, bool]] = []
    begun = [0] * len(records)
    ended = [0] * len(records)
    total = sum(len(operations) + sum(op.outcome != "open" for op in operations) for operations in records)
    while len(order) < total:
        client = next((c for c in range(len(records)) if _can_begin(records, c, begun, ended)), None)
        if client is not None:
            order.append((client, begun[client], False))
            begun[client] += 1
            continue
        client = next(c for c in range(len(records)) if _can_end(records, c, begun, ended))
        order.append((client, ended[client], True))
        ended[client] += 1
    return order


def _can_begin(records: Sequence[Sequence[ClientOperation]], client: int, begun: list[int], ended: list[int]) -> bool:
    return begun[client] < len(records[client]) and list(records[client][begun[client]].seen) == ended


def _can_end(records: Sequence[Sequence[ClientOperation]], client: int, begun: list[int], ended: list[int]) -> bool:
    number = ended[client]
    if number >= begun[client] or records[client][number].outcome == "open":
        return False
    not_started = (op for c, ops in enumerate(records) for op in ops[begun[c] :])
    return all(op.seen[client] > number for op in not_started)


def _operation(
    client: Client, records: Sequence[ClientOperation], number: int, began: float, types: TypeRegistry
) -> Operation:
    record = records[number]
    call: Any = client.call_after(records[:number])
    outcome: Any = record.outcome
    operation = Operation(client.name, call.node, call.request, began, outcome=outcome, timed=False)
    if record.reply is not None:
        type_name, body = record.reply
        operation.reply = decode_body(types[type_name], msgspec.json.decode(body))
    return operation
