"""The settings of a test. The names and defaults are those of Maelstrom's command line."""

from dataclasses import dataclass

from ds101.units import Seconds

# The fields that a challenge leaves to the user. It prescribes all others.
FREE_FIELDS = ("command", "challenge", "seed", "test_count", "log_stderr", "log_net_send", "log_net_recv")


@dataclass(frozen=True)
class Settings:
    """The settings of one run of `ds101 maelstrom test`.

    Attributes:
        workload: The name of the workload, such as "broadcast".
        command: The program and its arguments.
        node_count: The number of nodes, which are named n0, n1 and so on.
        time_limit: How long the clients send requests.
        rate: The mean number of requests per second, from all clients together.
        concurrency: The number of clients.
        latency: The delay of each message between two nodes, or between a node and a service.
        topology: The shape of the network that the broadcast workload suggests to the nodes.
        nemesis: The kinds of fault to inject: "partition", "one-way-partition", "crash" and "pause".
        nemesis_interval: The mean time between the start or end of one fault and the next.
        consistency_models: The models that the transaction workloads check.
        availability: The fraction of the requests that must succeed, or None for no requirement.
        key_count: The number of keys that are in use at a time, or None for the workload's default.
        max_txn_length: The largest number of reads and writes in a transaction.
        max_writes_per_key: The number of writes after which a key is replaced by a new one.
        seed: The seed for the requests, the faults and the services.
        recovery_time: How long the nodes may recover after the last fault, before the final requests.
        node_names: The names of the nodes, if they differ from the default ones.
        latency_distribution: "constant", "uniform" or "exponential". In each case, `latency` is the mean.
        challenge: The Gossip Glomers challenge whose limits and extra checks count, such as "3d", or None.
        test_count: How often the command runs the test, with consecutive seeds.
        log_stderr: Whether the command prints the nodes' standard error.
        log_net_send: Whether it prints each message that was sent.
        log_net_recv: Whether it prints each message that was received.
    """

    workload: str
    command: tuple[str, ...]
    node_count: int = 5
    time_limit: Seconds = 60.0
    rate: float = 5.0
    concurrency: int = 5
    latency: Seconds = 0.0
    topology: str = "grid"
    nemesis: frozenset[str] = frozenset()
    nemesis_interval: Seconds = 10.0
    consistency_models: tuple[str, ...] = ("strict-serializable",)
    availability: float | None = None
    key_count: int | None = None
    max_txn_length: int = 4
    max_writes_per_key: int = 16
    seed: int = 0
    recovery_time: Seconds = 10.0
    node_names: tuple[str, ...] = ()
    latency_distribution: str = "constant"
    challenge: str | None = None
    test_count: int = 1
    log_stderr: bool = False
    log_net_send: bool = False
    log_net_recv: bool = False

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the nodes."""
        return self.node_names or tuple(f"n{number}" for number in range(self.node_count))

    @property
    def timeout(self) -> Seconds:
        """How long a client waits for a reply. As in Maelstrom, the clients of lin-kv give up sooner."""
        return max(1.0, 10 * self.latency) if self.workload == "lin-kv" else 5.0
