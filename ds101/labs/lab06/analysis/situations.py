"""The situations that the aimed stages are meant to reach."""

from __future__ import annotations

from ds101.labs.stages import Aim
from ds101.trials import Run


def _has_late_refusal(run: Run) -> bool:
    write_tokens: dict[str, int] = {}  # By the address of the client's call.
    latest_token = 0
    for event in run.trace:
        if event.node != "n1":
            continue
        match event.kind, event.type:
            case "send", "Write":
                write_tokens[event.body["client"]] = event.body["token"]
            case "deliver", "Granted":
                latest_token = max(latest_token, event.body["token"])
            case "deliver", "Refused" if write_tokens.get(event.body["client"], latest_token) < latest_token:
                return True
    return False


LATE_REFUSAL = Aim(
    "the store's refusal of a write arrived after the holder had received a newer token", _has_late_refusal
)
