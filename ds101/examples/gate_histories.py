"""The gates that a consistency model lets a read return, and the sequences that explain them (chapter 06).

>>> from ds101.checks import read_your_writes
>>> allowed_gates(try_gates(read_your_writes, "Ada writes B2", "Bob writes C3", "Ada reads ?"))
'B2 or C3'
"""

from collections.abc import Callable, Mapping, Sequence

from ds101.checks import CheckResult
from ds101.draw.picture import Picture
from ds101.examples.board import Gate, Read, Write, Written
from ds101.examples.box_rows import BLUE, GREEN, RED, Box, Panel, Row, box_rows
from ds101.examples.replication import GATE
from ds101.history import Operation

GATES = ("A1", "B2", "C3")  # The first is the initial gate.


def try_gates(
    check: Callable[..., CheckResult], *steps: str, times: Sequence[tuple[int, int]] = ()
) -> dict[str, CheckResult]:
    """Check a history with each gate in place of its question mark.

    Args:
        check: The checker of a consistency model.
        *steps: The operations, such as "Ada writes B2" and "Bob reads ?".
        times: When each operation begins and ends, in milliseconds. By default, each ends before the next begins.

    Returns:
        The checker's result for each gate.
    """
    spans = times or [(20 * index, 20 * index + 10) for index in range(len(steps))]
    results = {}
    for gate in GATES:
        history = [_operation(step.replace("?", gate), *span) for step, span in zip(steps, spans, strict=True)]
        results[gate] = check(history, GATE)
    return results


def allowed_gates(results: Mapping[str, CheckResult]) -> str:
    """Name the gates that passed `try_gates`, as in "only B2" or "B2 or C3"."""
    *others, last = [gate for gate, result in results.items() if result]
    return f"{', '.join(others)} or {last}" if others else f"only {last}"


def draw_sequences(results: Mapping[str, CheckResult], reader: str, sequence: Sequence[str], heading: str) -> Picture:
    """Draw where a read would have to go in a sequence to return each gate, and whether the model allows that.

    Args:
        results: The results of `try_gates`.
        reader: The client whose read is in question.
        sequence: The other operations in order, which include a write of every gate but the initial one.
        heading: The heading of the picture.

    Returns:
        A picture with one row per gate.
    """
    steps = [step.split() for step in sequence]
    others = [Box(client, f"{action} {gate}", BLUE, solid=False) for client, action, gate in steps]
    # The read goes as late as it can, which is right after the last operation that writes or returns its gate.
    places = {GATES[0]: 0} | {gate: place for place, (_, _, gate) in enumerate(steps, start=1)}
    rows = []
    for gate, result in results.items():
        boxes = others.copy()
        boxes.insert(places[gate], Box(reader, f"reads {gate}", GREEN if result else RED))
        rows.append(Row(gate, "allowed" if result else "forbidden", boxes))
    return box_rows([Panel(heading, rows)], heading, "Solid: where the read must go to return that gate.")


def _operation(step: str, began_ms: int, ended_ms: int) -> Operation:
    client, action, gate = step.split()
    request, reply = (Write(gate), Written()) if action == "writes" else (Read(), Gate(gate))
    return Operation(client, "n1", request, began_ms / 1000, ended_ms / 1000, "ok", reply)
