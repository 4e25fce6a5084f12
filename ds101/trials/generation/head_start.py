"""Workloads in which one client and one server get a head start, so that their counters reach two digits.

Random operations are spread over all clients and servers, so few counters pass 9. That hides two bugs in identifiers.
As strings, "10" sorts before "9". Without a separator, the eleventh tag of n1 and the first of n11 are both n111.
"""

from collections.abc import Iterator, Sequence
from random import Random

from ds101.trials.system import Operation, System

BUSY_CLIENT = "c1"
OTHER_CLIENTS = ("c11", "c10")  # The name c10 collides only if a number can have a leading zero, so it comes last.
HEAD_START = (8, 12)  # A counter then stands just below 10, or has just reached the numbers that collide.
MIN_LATER_OPERATIONS = 8
BUSY_CHANCE = 0.5  # A later operation belongs to the busy client and the busy server.

Assignment = tuple[str, str, Operation]  # A client, the server that it calls, and its operation.


def head_start_sizes(random: Random, system: System, operations: int) -> tuple[int, int]:
    """Return the numbers of operations in the head start and after it, which add up to at most `max_operations`."""
    early = min(random.randint(*HEAD_START), system.max_operations)
    later = min(max(operations, MIN_LATER_OPERATIONS), system.max_operations - early)
    return early, later


def head_start_assignments(random: Random, system: System, early: int, clients: int) -> Iterator[Assignment]:
    """Yield the first operation `early` times for the busy client and server, and then operations for all."""
    busy_server, other_servers = _busy_and_other_servers(random, system.servers or system.names)
    other_count = min(max(clients, 2), system.max_clients) - 1
    other_clients = OTHER_CLIENTS[:other_count] or [BUSY_CLIENT]
    for _ in range(early):
        yield BUSY_CLIENT, busy_server, system.operations[0]
    while True:
        operation = random.choice(system.operations)
        if random.random() < BUSY_CHANCE:
            yield BUSY_CLIENT, busy_server, operation
        else:
            yield random.choice(other_clients), random.choice(other_servers), operation


def _busy_and_other_servers(random: Random, servers: Sequence[str]) -> tuple[str, Sequence[str]]:
    """Choose a server whose name is a prefix of others, and return those too. If there is none, any server will do."""
    for busy in random.sample(servers, len(servers)):
        longer = [server for server in servers if server != busy and server.startswith(busy)]
        if longer:
            return busy, longer
    return random.choice(servers), servers
