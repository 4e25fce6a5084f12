"""The situations that some of the trials aim at, and how to recognize each one in a run."""

from __future__ import annotations

from collections import defaultdict

from ds101.labs.lab12.analysis.violations import MESSAGES
from ds101.labs.stages import Aim
from ds101.trials import Run


def _has_campaigned_after_restart(run: Run) -> bool:
    """Return whether the node received a higher term, restarted, and started an election before any other message."""
    highest_term = 0
    steps = []
    for event in run.trace:
        if event.node != run.settings["SUBJECT"]:
            continue
        if event.kind == "deliver" and event.type in MESSAGES:
            steps.append("higher term" if event.body["term"] > highest_term else "message")
        elif event.kind == "restart":
            steps.append("restart")
        elif (event.kind, event.type) == ("send", "RequestVote"):
            steps.append("election")
        if event.type in MESSAGES:
            highest_term = max(highest_term, event.body["term"])
    return ("higher term", "restart", "election") in zip(steps, steps[1:], steps[2:], strict=False)


def _has_rival_candidates(run: Run) -> bool:
    candidates = defaultdict[int, set[str]](set)
    for event in run.trace:
        if (event.kind, event.type) == ("send", "RequestVote"):
            candidates[event.body["term"]].add(event.src)
    return any(len(names) > 1 for names in candidates.values())


RESTART_IN_NEW_TERM = Aim(
    "the node received a higher term, restarted, and then started an election", _has_campaigned_after_restart
)
RIVAL_CANDIDATES = Aim("two nodes were candidates in the same term", _has_rival_candidates)
