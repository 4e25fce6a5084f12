"""The choice of the storage writes after which nodes crash.

A crash at a random moment nearly always follows the most common write, which is also the best-tested one. Instead, each
trial aims at a few crash sites, and all sites take turns, however rarely the nodes pass them.
"""

from random import Random

from ds101.simulation.crash_probe import CrashSite
from ds101.trials.adversary.knowledge import Knowledge, site_class

TWO_WRITES_WEIGHT = 10  # A site between two writes gets this many turns for each turn of another site.
EXPECTED_CHANCES = 3  # The probabilities of a crash at a chosen site add up to this in an average trial.


class Crashes:
    """The crashes of one trial.

    Attributes:
        writers: The nodes, beginning with the one whose latest storage write is the oldest.
    """

    def __init__(self, nodes: list[str], count: int, random: Random, known: Knowledge, observed: Knowledge) -> None:
        self.writers = list(nodes)
        self._random = random
        self._observed = observed
        by_turn = sorted(known.visits, key=lambda site: (known.attempts[site] + 1) / _weight(site))
        self._chances = {site: EXPECTED_CHANCES * known.trials / known.visits[site] for site in by_turn[:count]}
        observed.attempts.update(self._chances.keys())

    def observe(self, node: str, site: CrashSite) -> None:
        """Note that a node has reached a crash site."""
        if site.follows_write:
            self.writers.remove(node)
            self.writers.append(node)
            self._observed.visits[site_class(site)] += 1

    def is_due(self, site: CrashSite) -> bool:
        """Decide whether to crash the node that has reached this site. A trial uses each site only once."""
        site = site_class(site)
        if site in self._chances and self._random.random() < self._chances[site]:
            del self._chances[site]
            return True
        return False


def _weight(site: CrashSite) -> int:
    return TWO_WRITES_WEIGHT if site.precedes_write else 1
