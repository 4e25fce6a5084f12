"""The situations that the trials aim at, and how to recognize each one in a run."""

from __future__ import annotations

from ds101.labs.lab13.analysis.protocol_monitor import Monitor
from ds101.labs.lab13.given import Reply, Request
from ds101.labs.lab13.harness.peers import STUDENT
from ds101.labs.lab13.scenarios.divergent_logs import RELAY
from ds101.labs.stages import Aim
from ds101.trials import Run


def _has_voted(run: Run) -> bool:
    return any(vote.src == STUDENT for vote in run.sent("Vote", granted=True))


def _has_taken_over(run: Run) -> bool:
    """Return whether n1 was already the leader when the first request arrived."""
    requests = (operation for operation in run.history if isinstance(operation.request, Request))
    first = next(requests, None)
    leaderships = run.analysis(Monitor).leaderships.values()
    return first is not None and any(leadership.began <= first.began < leadership.ended for leadership in leaderships)


def _has_led_twice(run: Run) -> bool:
    return len(run.analysis(Monitor).leaderships) >= 2


def _has_led_after_overwrite(run: Run) -> bool:
    """Return whether n1 led again after a later leader had replaced an entry that a follower acknowledged to n1."""
    monitor = run.analysis(Monitor)
    latest_term = max((term for _, term in monitor.leaderships), default=0)
    for leadership in monitor.leaderships.values():
        acknowledged = max(leadership.matched.values(), default=0)
        if any(index <= acknowledged and leadership.term < term < latest_term for index, term in monitor.log.entries):
            return True
    return False


def _has_received_snapshot(run: Run) -> bool:
    return any(snapshot.dst == STUDENT for snapshot in run.sent("InstallSnapshot") if snapshot.src == RELAY)


def _has_served_through_two_nodes(run: Run) -> bool:
    return len({operation.node for operation in run.history if isinstance(operation.reply, Reply)}) >= 2


VOTE_WITHOUT_LEADER = Aim("the node granted a vote when it knew of no leader", _has_voted)
TAKEOVER = Aim("the follower became the leader before the final requests", _has_taken_over)
SECOND_TERM = Aim("the node became the leader for a second time", _has_led_twice)
REELECTION = Aim("the leader lost acknowledged entries and was elected again", _has_led_after_overwrite)
SNAPSHOT_RECEIVED = Aim("a follower with a divergent log received a snapshot", _has_received_snapshot)
LEADER_CHANGE = Aim("two different leaders answered requests", _has_served_through_two_nodes)
