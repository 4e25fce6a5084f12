"""What the adversary learns about the nodes from one trial to the next."""

import re
from collections import Counter
from dataclasses import dataclass, field
from functools import lru_cache

from ds101.simulation.crash_probe import CrashSite

MIN_SUCCESS_SHARE = 0.8
MIN_ATTEMPTS = 10


@dataclass
class Attempts:
    """How often a way of finding the leader has been tried, and how often it has worked."""

    total: int = 0
    successes: int = 0

    def record(self, succeeded: bool) -> None:
        """Count one attempt."""
        self.total += 1
        self.successes += succeeded

    def add(self, other: Attempts) -> None:
        """Count the attempts of other trials."""
        self.total += other.total
        self.successes += other.successes

    @property
    def usually_succeed(self) -> bool:
        """Whether most attempts have worked, or there have been too few to tell."""
        return self.total < MIN_ATTEMPTS or self.successes >= MIN_SUCCESS_SHARE * self.total

    @property
    def are_predictable(self) -> bool:
        """Whether enough attempts have worked that the next one can be taken for granted."""
        return self.total >= MIN_ATTEMPTS and self.usually_succeed


@dataclass
class Knowledge:
    """Observations from some trials.

    Attributes:
        trials: The number of trials.
        stalls: The number of trials that reached the deadline for a reply, or the limit on messages.
        recognitions: The attempts to recognize a leader by the messages that it sent.
        probes: The reads that tested whether the favorite had become the leader.
        messages: How often nodes have sent each type of message to each other.
        serving_types: The types that a node sends to its peers when it takes a request, in the order of discovery.
        types_between_groups: The types that nodes of different replica groups exchange, in the order of discovery.
        visits: How often nodes have passed each class of crash sites that follows a storage write.
        attempts: How many trials have planned a crash at each such class.
    """

    trials: int = 0
    stalls: int = 0
    recognitions: Attempts = field(default_factory=Attempts)
    probes: Attempts = field(default_factory=Attempts)
    messages: Counter[str] = field(default_factory=Counter)
    serving_types: dict[str, None] = field(default_factory=dict)
    types_between_groups: dict[str, None] = field(default_factory=dict)
    visits: Counter[CrashSite] = field(default_factory=Counter)
    attempts: Counter[CrashSite] = field(default_factory=Counter)

    def add(self, other: Knowledge) -> None:
        """Add the observations from other trials."""
        self.trials += other.trials
        self.stalls += other.stalls
        self.recognitions.add(other.recognitions)
        self.probes.add(other.probes)
        self.messages.update(other.messages)
        self.serving_types.update(other.serving_types)
        self.types_between_groups.update(other.types_between_groups)
        self.visits.update(other.visits)
        self.attempts.update(other.attempts)


@lru_cache(1_024)
def site_class(site: CrashSite) -> CrashSite:
    """Remove the numbers from a site. If each log entry has a storage key of its own, no such write is a rare one."""
    return CrashSite(*(re.sub(r"\d+", "#", part) for part in site))
