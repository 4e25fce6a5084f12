"""Trials in which the replies to a coordinator arrive after it has restarted and begun another operation."""

from __future__ import annotations

from random import Random

from ds101.history import Call
from ds101.labs.lab10.given import DEADLINE, PERIOD, Read, Write
from ds101.labs.lab10.scenarios.systems import CLIENT_TIMEOUT, HOP
from ds101.trials import System
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import begin_and_end
from ds101.trials.scales import similar_strings
from ds101.trials.system import node_names
from ds101.trials.trial import TimedCall
from ds101.world.faults import ANY_NODE

SEND_TIME = 5 * HOP  # A store may wait for a timer before it sends a message. The script allows this long for that.
# A crash drops the messages that are in flight to the node, so it must restart before its requests are answered.
REQUEST_DELAY = SEND_TIME + 3 * HOP
WRITE_TIME = 2 * SEND_TIME  # The other nodes complete a write in this time.
REPLY_DELAY = SEND_TIME + 2 * WRITE_TIME + 3 * HOP  # The replies arrive just after the coordinator's next request.
READ_CHANCE = 0.7  # A request to the coordinator is a read.


def restarting_coordinator(random: Random) -> System:
    """A node with slow links that restarts during an operation, and begins another before the old replies arrive.

    In the meantime, the other nodes accept a newer write. A counter in memory gives both operations the same number.
    Random faults rarely make an old reply both match a new operation and change its result.
    """
    nodes = node_names(random.choice((3, 3, 4, 5)))
    coordinator, writer = random.sample(nodes, 2)
    key = similar_strings(random)[0]
    workload: dict[str, list[Call]] = {}

    def write(client: str, node: str, at: float) -> None:
        workload[client] = [TimedCall(node, Write(key, client), CLIENT_TIMEOUT, at=round(at, 6))]

    def read(client: str, node: str, at: float) -> None:
        workload[client] = [TimedCall(node, Read(key), CLIENT_TIMEOUT, at=round(at, 6))]

    operation = read if random.random() < READ_CHANCE else write
    interrupted_at = WRITE_TIME
    answered_at = interrupted_at + SEND_TIME + REQUEST_DELAY + HOP
    write("w1", writer, 0.0)
    operation("c1", coordinator, interrupted_at)
    write("w2", writer, answered_at)
    write("w3", writer, answered_at + WRITE_TIME)  # A tag that is chosen from the old replies is now too low.
    operation("c2", coordinator, answered_at + 2 * WRITE_TIME)
    read("ada", writer, answered_at + 2 * DEADLINE)

    crash_at = round(interrupted_at + SEND_TIME, 6)
    restart_at = round(crash_at + HOP, 6)
    faults = [
        FaultEvent(0.0, "one link", (coordinator, ANY_NODE, ("delay", REQUEST_DELAY), ("one_way", True)), 0),
        FaultEvent(0.0, "one link", (ANY_NODE, coordinator, ("delay", REPLY_DELAY), ("one_way", True)), 1),
        *begin_and_end(crash_at, restart_at, "crash", coordinator, number=2),
    ]
    return System(nodes=len(nodes), unit=PERIOD, fixed_workload=workload, fixed_faults=faults)
