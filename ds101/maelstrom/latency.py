"""The latency that a test asks for, and how much later than that the messages really arrived."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from ds101.event_pairs import messages
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.settings import Settings
from ds101.trace import Trace
from ds101.units import Seconds
from ds101.world.effects import is_client
from ds101.world.faults import ANY_NODE, Link, RandomLatency


def latency_link(settings: Settings) -> Link:
    """Return the link between any two servers. As in Maelstrom, services are servers, and clients have no latency."""
    distribution = settings.latency_distribution
    if distribution == "constant" or not settings.latency:
        return Link(ANY_NODE, ANY_NODE, settings.latency)
    return RandomLatency(ANY_NODE, ANY_NODE, settings.latency, distribution=distribution, seed=str(settings.seed))


@dataclass
class Lateness:
    """How long after it was due each message arrived.

    Attributes:
        servers: The values for the messages between nodes and services.
        clients: The values for the messages to and from clients.
    """

    servers: list[Seconds] = field(default_factory=list)
    clients: list[Seconds] = field(default_factory=list)


def measure_lateness(trace: Trace, settings: Settings, faults: Sequence[InjectedFault], since: Seconds) -> Lateness:
    """Measure the messages that were delivered from a given time on, apart from those that a stopped node delayed."""
    link = latency_link(settings)
    stops = [fault for fault in faults if fault.stopped]
    lateness = Lateness()
    for send, end in messages(trace):
        if end.kind != "deliver" or end.at < since or any(fault.overlaps(send.at, end.at) for fault in stops):
            continue
        if is_client(send.src) or is_client(send.dst):
            lateness.clients.append(end.at - send.at)
        else:
            latency = link.delay_of(send.id) if isinstance(link, RandomLatency) else settings.latency
            lateness.servers.append(max(0.0, end.at - send.at - latency))
    return lateness
