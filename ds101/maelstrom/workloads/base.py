"""The interface between a workload and the code that runs it.

In a workload's history, each request is a `Body`. An operation is "ok" if it got any reply other than an error, "fail"
if it certainly had no effect, and "info" if its outcome is unknown. An operation that got an error keeps it as its
reply, because some errors are results: code 20 on a read says that the key does not exist.
"""

from abc import ABC, abstractmethod
from collections.abc import Generator, Sequence
from dataclasses import dataclass
from random import Random
from typing import ClassVar

from ds101.checks.result import CheckResult
from ds101.history import History, Operation
from ds101.maelstrom.body import Body
from ds101.maelstrom.figures import Percentiles
from ds101.maelstrom.settings import Settings

# A program may keep its data in seq-kv or lww-kv, whose reads are stale until they have been repeated often enough.
MAX_STALE_READS = 24

# A client's requests. The generator is sent each reply, which may be an error, or None if there was no reply.
Requests = Generator[Body, Body | None]


@dataclass(frozen=True)
class Finding:
    """The result of one check.

    Attributes:
        name: The standard name of the property, such as "linearizability".
        result: The verdict, with its explanation.
        operations: The few operations that demonstrate a failure. The report draws the messages that relate to them.
        is_extra: Whether Maelstrom does not test this. It counts like any other finding, but the reports set it apart.
    """

    name: str
    result: CheckResult
    operations: Sequence[Operation] = ()
    is_extra: bool = False


class Workload(ABC):
    """The clients and the checks of one test.

    Attributes:
        settings: The settings of the test.
        random: The source of all random choices.
    """

    has_final_phase: ClassVar[bool] = False  # Whether the faults end, and the nodes recover, before `final_requests`.
    final_phase_is_extra: ClassVar[bool] = False  # Whether Maelstrom lacks that phase, so only extra checks use it.
    counts_final_reads: ClassVar[bool] = False  # Whether each final reader sends one request, as in Maelstrom.
    # The types of request that Maelstrom treats as part of the preceding operation, in the rate and in the figures.
    follow_ups: ClassVar[frozenset[str]] = frozenset()

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.random = Random(f"{settings.seed}/workload")

    def setup(self) -> Sequence[Body]:
        """Return the requests that every node receives after `init`, and again after each restart."""
        return ()

    @abstractmethod
    def requests(self, client: str) -> Requests:
        """Yield one client's requests, without end. Each client always talks to the same node."""

    def final_readers(self) -> Sequence[str]:
        """Return the node of each client that sends `final_requests`."""
        return self.settings.nodes

    def prepare_final_phase(self, history: History) -> None:  # noqa: B027
        """Receive the operations of the main phase, once, before any call of `final_requests`."""

    def final_requests(self, node: str) -> Requests:
        """Yield the requests that observe a node's final state."""
        yield from ()

    @abstractmethod
    def check(self, history: History, final: History) -> list[Finding]:
        """Check the operations of the main phase and those of the final phase, which all began later."""

    def stable_latency(self, history: History, final: History) -> Percentiles | None:
        """Return how long values took to become visible on every node, if the workload measures that."""
        return None

    def measurements(self, history: History, final: History) -> dict[str, str]:
        """Return further figures for the report, by their labels."""
        return {}
