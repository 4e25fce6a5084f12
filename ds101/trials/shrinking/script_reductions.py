"""The large pieces that shrinking first tries to remove from a script, before it turns to single steps."""

from collections.abc import Iterator
from itertools import pairwise

from ds101.trials.scripts.script import (
    BeginWalk,
    Connect,
    Fire,
    Insist,
    Redeliver,
    Restart,
    Script,
    Send,
    request_number,
)


def without_one_piece(script: Script) -> Iterator[Script]:
    """Yield scripts that lack the end, a kind of step, one node's requests, the beginning, a partition or a client."""
    steps = script.steps
    starts = [index for index, step in enumerate(steps) if isinstance(step, Connect)]
    periods = list(pairwise([*starts, len(steps)]))
    late_starts = starts[len(starts) // 2 :: 2]
    pieces: list[range | list[int]] = [range(begin, len(steps)) for begin in late_starts]
    for kind in (Redeliver, Restart, Insist):
        pieces.append([index for index, step in enumerate(steps) if isinstance(step, kind)])
    sends = {index: step for index, step in enumerate(steps) if isinstance(step, Send)}
    if len(sends) > 2 * script.requests:  # The requests went to several nodes at once, and one of them is often enough.
        for node in dict.fromkeys(send.node for send in sends.values()):
            pieces.append([index for index, send in sends.items() if send.node == node])
    # Many failures need none of the earlier history, so the longest beginning is tried first.
    pieces += [range(begin) for begin in reversed(starts[1::2])]
    pieces += [range(begin, end) for begin, end in reversed(periods)]
    for client in dict.fromkeys(send.client for send in sends.values()):
        pieces.append([index for index, send in sends.items() if send.client == client])
    if BeginWalk() in steps:
        pieces.append([index for index, step in enumerate(steps) if isinstance(step, Fire)])
        # A request goes together with the messages to which it led.
        for number in reversed(dict.fromkeys(send.number for send in sends.values())):
            pieces.append([index for index, step in enumerate(steps) if request_number(step) == number])
    for piece in filter(None, pieces):
        yield script.with_steps(step for index, step in enumerate(steps) if index not in piece)
