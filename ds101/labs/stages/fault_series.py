"""Faults that follow each other for a whole period, for the trials that test a limit where it is hardest.

>>> from ds101.trials.fault_types import ISOLATE_BUSIEST
>>> period = Window(begin=10.0, end=16.0, unit=1.0)
>>> events = fault_series(Random(1), [ISOLATE_BUSIEST], ["n1", "n2", "n3"], period, length=(2, 2), gap=(1, 1))
>>> [(event.at, event.verb) for event in events]
[(10.0, 'isolate busiest'), (12.0, 'heal'), (13.0, 'isolate busiest'), (15.0, 'heal')]
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from itertools import count
from random import Random

from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_types import FaultType, Window

FIRST_NUMBER = 1_000  # The trial's other faults have lower numbers.


def fault_series(
    random: Random,
    kinds: Sequence[FaultType],
    nodes: Sequence[str],
    period: Window,
    *,
    length: tuple[float, float],
    gap: tuple[float, float],
) -> list[FaultEvent]:
    """Return the events of faults that occur one after another, throughout a period.

    Args:
        random: The source of all choices.
        kinds: The types from which each fault is drawn. `ISOLATE_BUSIEST` and `CRASH_BUSIEST` follow the leader.
        nodes: The nodes that the faults may affect.
        period: The time to fill. A crash loop or a blackout has its own timing, and can end slightly later.
        length: The shortest and the longest duration of a fault, in the period's units.
        gap: The shortest and the longest time between two faults, in the same units.
    """
    unused_numbers = count(FIRST_NUMBER)
    events: list[FaultEvent] = []
    begin = period.begin
    while begin < period.end:
        end = round(min(begin + random.uniform(*length) * period.unit, period.end), 6)
        drawn = random.choice(kinds).draw(random, nodes, Window(begin, end, period.unit))
        # Every draw numbers its faults afresh, and an event ends the fault that has its number.
        numbers: dict[int, int] = defaultdict(lambda: next(unused_numbers))
        events += [replace(event, fault=numbers[event.fault]) for event in drawn]
        last_at = max((event.at for event in drawn), default=end)
        begin = round(max(end, last_at) + random.uniform(*gap) * period.unit, 6)
    return events
