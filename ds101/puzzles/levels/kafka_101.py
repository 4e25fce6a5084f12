"""Kafka before KIP-101: a follower truncates its log to its own high watermark."""

from ds101 import Message, Node, Timer, on
from ds101.checks import CheckResult, broken, holds
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level
from ds101.puzzles.variant import Variant

FAILOVERS = 3
ANY_TIME = (0.1, 1.0)  # With overlapping delays, the operator's timers can fire in either order.


class Committed(Message):
    log: list[tuple[int, str]]


# The player sees the code from here on.
class NewEpoch(Message):
    epoch: int


class Write(Message):
    epoch: int
    value: str


class Fetch(Message):
    epoch: int
    offset: int  # The length of the follower's log.


class Records(Message):
    epoch: int
    offset: int
    records: list[tuple[int, str]]  # Each is (epoch, value).
    watermark: int


def leader_of(epoch: int) -> str:
    return "a" if epoch % 2 == 0 else "b"


class Broker(Node):
    def start(self) -> None:
        self.storage.setdefault("epoch", 0)
        self.storage.setdefault("log", [])
        self.storage.setdefault("watermark", 0)
        self.take_role()

    @on(NewEpoch)
    def change_epoch(self, news: NewEpoch, operator: str) -> None:
        if news.epoch > self.storage["epoch"]:
            self.storage["epoch"] = news.epoch
            self.take_role()

    def take_role(self) -> None:
        if leader_of(self.storage["epoch"]) != self.id:
            # The leader may not have our uncommitted records.
            self.truncate(self.storage["watermark"])
            self.fetch()

    def truncate(self, length: int) -> None:
        self.storage["log"] = self.storage["log"][:length]

    def fetch(self) -> None:
        epoch = self.storage["epoch"]
        self.send(leader_of(epoch), Fetch(epoch, len(self.storage["log"])))

    @on(Write)
    def append(self, write: Write, operator: str) -> None:
        if write.epoch == self.storage["epoch"]:
            record = (write.epoch, write.value)
            self.storage["log"] = [*self.storage["log"], record]

    @on(Fetch)
    def serve(self, fetch: Fetch, follower: str) -> None:
        if fetch.epoch == self.storage["epoch"]:
            self.commit(fetch.offset)  # Both brokers have this many.
            records = self.storage["log"][fetch.offset :]
            watermark = self.storage["watermark"]
            reply = Records(fetch.epoch, fetch.offset, records, watermark)
            self.send(follower, reply)

    @on(Records)
    def copy(self, reply: Records, leader: str) -> None:
        is_current = reply.epoch == self.storage["epoch"]
        if is_current and reply.offset == len(self.storage["log"]):
            self.storage["log"] = self.storage["log"] + reply.records
            self.commit(reply.watermark)
            self.fetch()

    def commit(self, length: int) -> None:
        committed = self.storage["log"][:length]
        if len(committed) > self.storage["watermark"]:
            self.storage["watermark"] = len(committed)
            self.send("consumer", Committed(committed))


# The player sees the code up to here.
class Failover(Timer):
    pass


class Produce(Timer):
    value: str


class Operator(Node):
    """Kafka's controller and a producer in one node, which a fix cannot change."""

    def start(self) -> None:
        self.epoch = 0
        self.send("a", Write(self.epoch, "x"))
        self.set_timer(Failover(), after=ANY_TIME)
        self.set_timer(Produce("y"), after=ANY_TIME)

    @on(Failover)
    def fail_over(self, timer: Failover) -> None:
        self.epoch += 1
        self.send("a", NewEpoch(self.epoch))
        self.send("b", NewEpoch(self.epoch))
        if self.epoch < FAILOVERS:
            self.set_timer(Failover(), after=ANY_TIME)

    @on(Produce)
    def produce(self, timer: Produce) -> None:
        self.send("b" if self.epoch % 2 else "a", Write(self.epoch, timer.value))
        # A failover after this write would expose the bug in KIP-101's own fix, which is the next level. A limit of
        # one failover would hide it too, but would accept a fix that merely skips the truncation after a reboot.
        self.cancel_timer(Failover())


class ReportingOperator(Operator):
    """An operator that shows when it has written its last record, after which the follower has to catch up."""

    def start(self) -> None:
        super().start()
        self.is_done = False

    @on(Produce)
    def produce(self, timer: Produce) -> None:
        super().produce(timer)
        self.is_done = True


class Consumer(Node):
    def start(self) -> None:
        self.read: dict[str, list[str]] = {"a": [], "b": []}
        self.conflict = False

    @on(Committed)
    def consume(self, report: Committed, broker: str) -> None:
        values = [value for _, value in report.log]
        for earlier in self.read.values():
            if any(old != new for old, new in zip(earlier, values, strict=False)):
                self.conflict = True
        # A short report can overtake a long one, so it replaces only the records that it has.
        self.read[broker][: len(values)] = values


def committed_records_never_change(view: View) -> bool:
    """The consumer never reads two different records at the same offset."""
    return not view.state("consumer")["conflict"]


def both_commit(view: View, values: list[str]) -> bool:
    return all(list(read) == values for read in view.state("consumer")["read"].values())


def records_are_replicated(view: View) -> bool:
    """Both brokers commit x and then y."""
    return both_commit(view, ["x", "y"])


def old_leader_catches_up(view: View) -> bool:
    """After a failover, broker a discards the uncommitted x, and both brokers commit y."""
    return both_commit(view, ["y"])


def follower_catches_up(view: View) -> CheckResult:
    """Once the operator has written y, both brokers commit it."""
    if view.state("operator")["is_done"]:
        for broker, values in view.state("consumer")["read"].items():
            if "y" not in values:
                return broken(f"replication stalled, and `{broker}` never committed y.")
    return holds()


def rebooted_follower_catches_up(view: View) -> CheckResult:
    """Once the operator has written y to broker a, both brokers commit it."""
    # A leader that reboots loses the follower's request, and the task does not ask for retries.
    return holds() if view.state("operator")["epoch"] % 2 else follower_catches_up(view)


LEVEL = Level(
    title="Kafka's high watermark",
    story=(
        "Two Kafka brokers replicate a log. Broker `a` leads in even epochs and `b` in odd ones, and the follower "
        "keeps fetching records from the leader. A record is committed once both have it. Each broker counts the "
        "records that it knows to be committed in its **high watermark**, and shows them to a consumer. So far, `a` "
        "has appended x. The operator's `Failover` timer starts the next epoch, up to three times. Its `Produce` timer "
        "writes y to the current leader, and after that there are no more failovers."
    ),
    goal="Make the consumer read x, and then y at the same offset.",
    lesson=(
        "A follower learns that a record is committed one round trip after the leader does, so truncating to its own "
        "high watermark can delete a committed record. If that follower becomes the leader before it has fetched the "
        "record again, the record is lost. Kafka's fix was to stamp each record with its **leader epoch**, and to let "
        "the leader tell the follower where to truncate."
    ),
    chapter="08-consensus",
    source=(
        "This is the first scenario of Kafka's KIP-101, which version 0.11 fixed. The bug is specified in "
        "KafkaTruncateToHighWatermark.tla and the fix in Kip101.tla, at "
        "https://github.com/hachikuji/kafka-specification. The level has two brokers that always count as in sync, "
        "writes to disk at once, and merges the controller and the producer. Its records already carry the epochs that "
        "KIP-101 added."
    ),
    task=(
        "Change the code so that a committed record is never replaced, while an old leader still discards the records "
        "that the new leader lacks. Each record carries the epoch in which it was written. What could a follower ask "
        "the leader about the epoch of its last record before it truncates? Keep handling `NewEpoch` and `Write`, and "
        "keep sending `Committed` to the consumer from both brokers."
    ),
    par=7,
    nodes={"operator": Operator, "a": Broker, "b": Broker, "consumer": Consumer},
    invariants=[committed_records_never_change],
    budgets=Budgets(crashes=1),
    start="operator>a.Write",
    instant=["NewEpoch", "Write"],
    observers=["consumer"],
    reboot=["b"],
    possible=[records_are_replicated, old_leader_catches_up],
    attack_limit=18_000,
    variants=[
        Variant(
            description="the follower must catch up after the last failover",
            nodes={"operator": ReportingOperator},
            budgets=Budgets(),
            finishes=follower_catches_up,
            limit=1_000,
        ),
        Variant(
            description="the follower must catch up after up to two reboots",
            nodes={"operator": ReportingOperator},
            budgets=Budgets(crashes=2),
            finishes=rebooted_follower_catches_up,
            limit=1_500,
        ),
    ],
    unchecked="a reboot of `a`, a failover after y, or progress after a lost message or a reboot of the leader",
)
