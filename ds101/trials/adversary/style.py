"""How often one trial uses each tactic.

The chances differ from trial to trial, and many are zero, because one tactic often repairs the damage of another. For
example, a leader that serves requests overwrites the evidence of a bug in its election.
"""

from dataclasses import dataclass
from random import Random

RIVALRY_SHARE = 0.25
LAST_REPLAY_CHANCE = 0.3


@dataclass(frozen=True, kw_only=True)
class Style:
    """The plan for one trial. Each chance applies to one reign, or to one node in a reign.

    Attributes:
        reigns: The number of reigns before the audit.
        is_rivalry: Whether two nodes take turns at leading, without hearing from each other.
        ends_with_replay: Whether the last leader's followers receive its messages again, right before the audit.
        crash_sites: The number of crash sites at which to crash a node.
        serve: The chance that the leader gets requests while it has its majority.
        cut_off: The chance that the leader gets requests after it has lost its majority.
        max_requests_when_cut_off: The largest number of such requests.
        meet_predecessor: The chance that the leader is connected to the previous one.
        restart: The chance that a node restarts at once.
        replay: The chance that a node receives old messages again.
        duel: The chance that two nodes campaign at the same instant.
    """

    reigns: int
    is_rivalry: bool = False
    ends_with_replay: bool = False
    crash_sites: int = 0
    serve: float
    cut_off: float
    max_requests_when_cut_off: int
    meet_predecessor: float
    restart: float = 0.0
    replay: float
    duel: float = 0.0


def draw_style(random: Random) -> Style:
    """Draw the plan for a trial."""
    if random.random() < RIVALRY_SHARE:
        # Hardly any request reaches a majority, so the two leaders build up conflicting histories.
        return Style(
            reigns=random.choice((3, 3, 4, 5)),
            is_rivalry=True,
            serve=0.1,
            cut_off=0.9,
            max_requests_when_cut_off=random.choice((1, 2, 4, 10)),
            meet_predecessor=random.choice((0.0, 0.5)),
            replay=random.choice((0.0, 0.4, 0.8)),
        )
    return Style(
        reigns=random.choice((2, 2, 2, 3, 3, 5)),
        ends_with_replay=random.random() < LAST_REPLAY_CHANCE,
        crash_sites=random.choice((0, 2, 2, 3)),
        serve=random.choice((0.4, 0.7, 0.9)),
        cut_off=random.choice((0.2, 0.5, 0.9)),
        max_requests_when_cut_off=random.choice((1, 2, 4, 4, 8)),
        meet_predecessor=random.choice((0.2, 0.5, 0.8)),
        restart=random.choice((0.0, 0.0, 0.2, 0.6)),
        replay=random.choice((0.0, 0.4, 0.8)),
        duel=random.choice((0.0, 0.0, 0.4)),
    )
