"""The situations that the aimed stages are meant to reach."""

from __future__ import annotations

from collections import defaultdict

from ds101.labs.lab09.harness.gateway import GATEWAY
from ds101.labs.stages import Aim
from ds101.trials import Run


def _has_overtaken_write(run: Run) -> bool:
    received = defaultdict[tuple[str, str], set[int]](set)  # The request numbers, by server and client.
    for event in run.trace:
        if event.kind == "deliver" and event.type == "Request" and event.src == GATEWAY:
            seq = event.body["seq"]
            earlier = received[event.dst, event.body["client"]]
            is_overtaken = seq not in earlier and seq < max(earlier, default=0)
            if is_overtaken and event.body["op"] != "get":
                return True
            earlier.add(seq)
    return False


OVERTAKEN_WRITE = Aim("a write first reached a server after a later request from the same client", _has_overtaken_write)
