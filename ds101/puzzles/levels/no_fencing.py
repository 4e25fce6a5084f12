"""A lease without a fencing token."""

from itertools import groupby

from ds101 import Message, Node, Timer, on
from ds101.explorer import View
from ds101.explorer.invariants.predicates import PredicateFunction
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level


class Leased(Message):
    worker: str


class Stored(Message):
    worker: str


# The player sees the code from here on.
class Acquire(Message):
    pass


class Grant(Message):
    pass


class Write(Message):
    pass


class Work(Timer):
    pass


class Expire(Timer):
    pass


class Lock(Node):
    def start(self) -> None:
        self.holder: str | None = None

    @on(Acquire)
    def acquire(self, request: Acquire, worker: str) -> None:
        if self.holder is None:
            self.holder = worker
            self.send("monitor", Leased(worker))
        if self.holder == worker:  # A new lease, or a renewal.
            self.send(worker, Grant())
            self.set_timer(Expire(), after=10.0)

    @on(Expire)
    def expire(self, timer: Expire) -> None:
        self.holder = None


class Worker(Node):
    def start(self) -> None:
        self.set_timer(Work(), after=1.0)

    @on(Work)
    def ask_for_lease(self, timer: Work) -> None:
        self.send("lock", Acquire())
        self.set_timer(Work(), after=1.0)

    @on(Grant)
    def write(self, grant: Grant, lock: str) -> None:
        self.send("disk", Write())


class Disk(Node):
    @on(Write)
    def store(self, write: Write, worker: str) -> None:
        self.send("monitor", Stored(worker))


# The player sees the code up to here.
class Monitor(Node):
    def start(self) -> None:
        self.leases: list[str] = []
        self.writes: list[str] = []

    @on(Leased)
    def record_lease(self, report: Leased, lock: str) -> None:
        self.leases.append(report.worker)

    @on(Stored)
    def record_write(self, report: Stored, disk: str) -> None:
        self.writes.append(report.worker)


def writes_follow_leases(view: View) -> bool:
    """The disk stores writes in the order in which the workers held the lease."""
    monitor = view.state("monitor")
    # Each test of membership consumes the iterator up to the match, so a writer has to match a later lease.
    later_leases = iter(monitor["leases"])
    return all(writer in later_leases for writer, _ in groupby(monitor["writes"]))


def history(name: str, sentence: str, leases: list[str], writes: list[str]) -> PredicateFunction:
    """Return the goal that the monitor has recorded exactly these leases and writes."""

    def is_recorded(view: View) -> bool:
        monitor = view.state("monitor")
        return list(monitor["leases"]) == leases and list(monitor["writes"]) == writes

    is_recorded.__name__ = name
    is_recorded.__doc__ = sentence
    return is_recorded


LEVEL = Level(
    title="One writer at a time",
    story=(
        "Two workers share a disk. A lock service leases the right to write to one worker at a time, and the lease "
        "expires unless it is renewed, so that a crashed worker cannot block the other forever. To be safe, a worker "
        "acquires or renews the lease before every write. The monitor lists each new lease and each stored write."
    ),
    goal="Make a worker whose lease has expired overwrite the write of its successor.",
    lesson=(
        "A **lease** can expire between the moment when its holder checks it and the moment when the write arrives, "
        "because processes pause and messages are delayed. No check by the worker can close that gap, so the storage "
        "itself has to recognize a write from an earlier lease. The standard remedy is a **fencing token**, a number "
        "that increases whenever the lease changes hands."
    ),
    chapter="08-consensus",
    task=(
        "Change the code so that the disk never stores a write from an earlier lease after one from a later lease. "
        "Leases must still expire, and a holder must still be able to write more than once. The monitor must receive "
        "`Leased` for each new lease, and `Stored` for each write that the disk accepts."
    ),
    par=7,
    nodes={"w1": Worker, "lock": Lock, "w2": Worker, "disk": Disk, "monitor": Monitor},
    invariants=[writes_follow_leases],
    budgets=Budgets(timers=4),
    instant=["Acquire"],
    observers=["monitor"],
    possible=[
        history("two_writes", "Worker w1 writes twice under one lease.", ["w1"], ["w1", "w1"]),
        history("w1_then_w2", "Worker w1 writes, and then w2 takes over and writes.", ["w1", "w2"], ["w1", "w2"]),
        history("w2_then_w1", "Worker w2 writes, and then w1 takes over and writes.", ["w2", "w1"], ["w2", "w1"]),
        history("takeover", "Worker w2 takes over and writes, although w1 never used its lease.", ["w1", "w2"], ["w2"]),
    ],
    attack_budgets=Budgets(timers=5),
    unchecked="a third worker, or that every worker eventually writes",
)
