"""What the adversary learns about the nodes from one trial to the next."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass, field
from functools import lru_cache

from ds101.simulation.crash_probe import CrashSite


@dataclass
class Knowledge:
    """Observations from some trials.

    Attributes:
        trials: The number of trials.
        stalls: The number of trials that reached the deadline for a reply, or the limit on messages.
        leaders: How often the adversary has recognized a leader by the messages that it sent.
        messages: How often nodes have sent each type of message to each other.
        serving_types: The types that a node sends to its peers when it takes a request, in the order of discovery.
        visits: How often nodes have passed each class of crash sites that follows a storage write.
        attempts: How many trials have planned a crash at each such class.
    """

    trials: int = 0
    stalls: int = 0
    leaders: int = 0
    messages: Counter[str] = field(default_factory=Counter)
    serving_types: dict[str, None] = field(default_factory=dict)
    visits: Counter[CrashSite] = field(default_factory=Counter)
    attempts: Counter[CrashSite] = field(default_factory=Counter)

    def add(self, other: Knowledge) -> None:
        """Add the observations from other trials."""
        self.trials += other.trials
        self.stalls += other.stalls
        self.leaders += other.leaders
        self.messages.update(other.messages)
        self.serving_types.update(other.serving_types)
        self.visits.update(other.visits)
        self.attempts.update(other.attempts)


@lru_cache(1_024)
def site_class(site: CrashSite) -> CrashSite:
    """Remove the numbers from a site. If each log entry has a storage key of its own, no such write is a rare one."""
    return CrashSite(*(re.sub(r"\d+", "#", part) for part in site))
