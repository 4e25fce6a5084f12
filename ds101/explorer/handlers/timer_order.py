"""The partial order in which a node's timers can fire, given their durations.

The model checker has no clock, so a message can take any amount of time and a node can be arbitrarily slow. One rule
still holds: timer A fires before timer B if A was set earlier or by the same handler, and A's longest duration does not
exceed B's shortest. Timers on different nodes are never ordered. The rule for timers that are set one after another
comes from DSLabs (Michael et al., "Teaching Rigorous Distributed Systems With Efficient Model Checking", EuroSys 2019).

>>> heartbeat, election = TimerKey("Heartbeat", b"{}"), TimerKey("Election", b"{}")
>>> both = after_handler((), [TimerRequest(election, 0.15, 0.3), TimerRequest(heartbeat, 0.05, 0.05)])
>>> [name.type for name in due(both)]
['Heartbeat']
>>> [name.type for name in due(after_handler(without(both, heartbeat), [TimerRequest(heartbeat, 0.05, 0.05)]))]
['Election', 'Heartbeat']
"""

from collections.abc import Sequence
from typing import NamedTuple

from ds101.units import Seconds
from ds101.world.effects import TimerKey, TimerRequest


class PendingTimer(NamedTuple):
    """A pending timer, with its longest duration and the timers that must fire before it."""

    name: TimerKey
    high: Seconds
    blocked_by: tuple[TimerKey, ...]


Timers = tuple[PendingTimer, ...]  # Sorted, so that equal sets of timers give equal states.


def due(timers: Timers) -> list[TimerKey]:
    """Return the timers that can fire next."""
    return [timer.name for timer in timers if not timer.blocked_by]


def without(timers: Timers, name: TimerKey) -> Timers:
    """Return the timers that remain after this one fires or is canceled."""
    return tuple(
        PendingTimer(timer.name, timer.high, tuple(other for other in timer.blocked_by if other != name))
        for timer in timers
        if timer.name != name
    )


def after_handler(timers: Timers, requests: Sequence[TimerRequest]) -> Timers:
    """Return the pending timers after a handler has made these requests, in order."""
    fresh: dict[TimerKey, tuple[Seconds, Seconds]] = {}
    for request in requests:
        timers = without(timers, request.key)
        fresh.pop(request.key, None)
        if request.low is not None:
            fresh[request.key] = (request.low, request.high)
    added = [PendingTimer(name, high, _must_fire_before(name, timers, fresh)) for name, (_, high) in fresh.items()]
    return tuple(sorted([*timers, *added]))


def _must_fire_before(
    name: TimerKey, timers: Timers, fresh: dict[TimerKey, tuple[Seconds, Seconds]]
) -> tuple[TimerKey, ...]:
    low, _ = fresh[name]
    earlier = [timer.name for timer in timers if timer.high <= low]
    own_index = list(fresh).index(name)
    for index, (other, (_, high)) in enumerate(fresh.items()):
        if high < low or (high == low and index < own_index):
            earlier.append(other)
    return tuple(sorted(earlier))
