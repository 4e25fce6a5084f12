"""The situations that the scripted trials are meant to reach. They are recognized from verdicts, not from timers."""

from __future__ import annotations

from collections import Counter

from ds101.labs.lab03.analysis.probes import has_relayed_ack
from ds101.labs.lab03.analysis.timeline import Timeline, verdict_of
from ds101.labs.stages import Aim
from ds101.trials import Run

MANY_MISTAKES = 4


def _withdrawals(run: Run) -> Counter[str]:
    """Count the suspicions that each node has withdrawn since its latest start."""
    counts = Counter[str]()
    for event in run.trace:
        if event.kind == "restart":
            del counts[event.node]
        elif (verdict := verdict_of(event)) and not verdict[1]:
            counts[event.node] += 1
    return counts


def _has_many_mistakes(run: Run) -> bool:
    return any(count >= MANY_MISTAKES for count in _withdrawals(run).values())


def _has_crash_after_mistake(run: Run) -> bool:
    trusted_again: set[tuple[str, str]] = set()
    for event in run.trace:
        if (verdict := verdict_of(event)) and not verdict[1]:
            trusted_again.add((event.node, verdict[0]))
        elif event.kind == "crash" and any(peer == event.node for _, peer in trusted_again):
            return True
    return False


def _has_mistake_after_restart(run: Run) -> bool:
    withdrawals = _withdrawals(run)
    return any(event.kind == "restart" and withdrawals[event.node] for event in run.trace)


MANY_FALSE_SUSPICIONS = Aim(f"a node withdrew at least {MANY_MISTAKES} false suspicions", _has_many_mistakes)
CRASH_AFTER_FALSE_SUSPICION = Aim("a node crashed after a peer had falsely suspected it", _has_crash_after_mistake)
FALSE_SUSPICION_AFTER_RESTART = Aim("a restarted node withdrew a false suspicion", _has_mistake_after_restart)
INDIRECT_PROBE = Aim("a node answered a helper's Ping", lambda run: has_relayed_ack(Timeline(run)))
