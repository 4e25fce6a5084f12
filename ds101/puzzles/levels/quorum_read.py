"""A quorum read without a write-back."""

from ds101 import Message, Node, on
from ds101.checks import CheckResult, broken, holds
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level
from ds101.puzzles.variant import Variant


class Read(Message):
    pass


class Result(Message):
    version: int


# The player sees the code from here on.
REPLICAS = ["r1", "r2", "r3"]
QUORUM = 2


class Store(Message):
    version: int


class Stored(Message):
    pass


class Query(Message):
    pass


class Reply(Message):
    version: int


class Replica(Node):
    def start(self) -> None:
        self.version = 0

    @on(Store)
    def store(self, request: Store, sender: str) -> None:
        self.version = max(self.version, request.version)
        self.send(sender, Stored())

    @on(Query)
    def answer(self, query: Query, reader: str) -> None:
        self.send(reader, Reply(self.version))


class Reader(Node):
    def start(self) -> None:
        self.replies = 0
        self.newest = 0

    @on(Read)  # The app asks each reader only once.
    def begin_read(self, request: Read, app: str) -> None:
        for replica in REPLICAS:
            self.send(replica, Query())

    @on(Reply)
    def count_reply(self, reply: Reply, sender: str) -> None:
        if self.replies == QUORUM:
            return
        self.replies += 1
        self.newest = max(self.newest, reply.version)
        if self.replies == QUORUM:
            self.send("app", Result(self.newest))


# The player sees the code up to here.
class Application(Node):
    def start(self) -> None:
        self.results: dict[str, int] = {}
        for replica in ("r1", "r2", "r3"):  # A fix can change REPLICAS.
            self.send(replica, Store(version=1))
        self.send("ada", Read())

    @on(Stored)
    def handle_ack(self, ack: Message, replica: str) -> None:
        """Do nothing, because the write never reaches a quorum."""

    @on(Result)
    def record(self, result: Result, reader: str) -> None:
        if reader not in self.results:
            self.results[reader] = result.version
            if reader == "ada":
                self.send("bob", Read())


class RewritingApplication(Application):
    """An app whose version 1 reaches only r1, and which then writes version 2 to r1 and r2 while Ada reads."""

    def start(self) -> None:
        self.results = {}
        self.acks = 0
        self.completed = 0  # The version whose write had completed when Bob began to read.
        self.send("r1", Store(version=1))

    @on(Stored)
    def handle_ack(self, ack: Message, replica: str) -> None:
        self.acks += 1
        if self.acks == 1:
            self.send("r1", Store(version=2))
            self.send("r2", Store(version=2))
            self.send("ada", Read())
        elif self.acks == 3 and "ada" not in self.results:
            self.completed = 2


def completed_write_is_read(view: View) -> bool:
    """Bob does not read an older version than one that a quorum had stored before he began."""
    app = view.state("app")
    return "bob" not in app["results"] or bool(app["results"]["bob"] >= app["completed"])


def r3_has_responded(view: View) -> bool:
    return any(message.src == "r3" for message in view.sent())


def reads_move_forward(view: View) -> bool:
    """Bob does not read an older version than Ada read before him."""
    results = view.state("app")["results"]
    return "bob" not in results or bool(results["bob"] >= results["ada"])


def first_read_finishes(view: View) -> CheckResult:
    """Ada's read returns a result."""
    return holds() if "ada" in view.state("app")["results"] else broken("Ada's read never returned.")


def both_reads_finish(view: View) -> CheckResult:
    """Ada's read and Bob's read return a result."""
    results = view.state("app")["results"]
    if "ada" not in results:
        return first_read_finishes(view)
    return holds() if "bob" in results else broken("Bob's read never returned.")


def both_read_without(view: View, replica: str, version: int) -> bool:
    if dict(view.state("app")["results"]) != {"ada": version, "bob": version}:
        return False
    return all(message.src != replica for message in view.sent())


def old_version_is_read(view: View) -> bool:
    """Ada and Bob both read version 0 while `r1` has not sent any message."""
    return both_read_without(view, "r1", version=0)


def new_version_is_read(view: View) -> bool:
    """Ada and Bob both read version 1 while `r3` has not sent any message."""
    return both_read_without(view, "r3", version=1)


LEVEL = Level(
    title="Back in time",
    story=(
        "Three replicas hold version 0 of a value. A write waits for two of them, and a read asks two and returns "
        "the newer version, so the quorums always overlap. The app has begun to write version 1, but the network "
        "has lost its messages to `r2` and `r3`. The app has also asked Ada to read, and as soon as it has her "
        "result, it will ask Bob to read."
    ),
    goal="Make Ada read version 1, and then make Bob read version 0.",
    lesson=(
        "Overlapping **quorums** guarantee that a read sees every completed write, but a write that is still in "
        "progress may be visible to one read and invisible to the next. That violates **linearizability**: once a "
        "read has returned a version, no later read may return an older one."
    ),
    chapter="07-the-cap-theorem",
    task=(
        "Change the code so that Bob never reads an older version than Ada. A read must finish even if one more "
        "message is lost or one replica never responds. Keep the messages that the app uses: it sends `Store` and "
        "`Read`, and it expects `Stored` and `Result` in return."
    ),
    par=5,
    nodes={"app": Application, "ada": Reader, "bob": Reader, "r1": Replica, "r2": Replica, "r3": Replica},
    invariants=[reads_move_forward],
    budgets=Budgets(timers=1),  # The protocol has no timers, but a fix may add some.
    # The app never repeats a Read. Ada's is delivered here so that it cannot be lost, and only her read must finish.
    # Losing two copies of Store makes the search small enough to get through both phases of a fixed read.
    start="lose:app>r2.Store lose:app>r3.Store app>ada.Read",
    instant=["Read", "Reply", "Stored"],
    observers=["app"],
    reads_sent=True,
    possible=[old_version_is_read, new_version_is_read],
    finishes=first_read_finishes,
    survives_loss=True,
    attack_limit=15_000,
    variants=[
        # A write-back can only overwrite a newer version if there is one. Two replicas are enough to show that.
        Variant(
            description="the app also writes version 2",
            nodes={"app": RewritingApplication},
            start="app>r1.Store",
            invariants=[completed_write_is_read],
            prunes=[r3_has_responded],
            limit=5_000,
        ),
        Variant(
            description="one replica stops responding",
            budgets=Budgets(),
            finishes=both_reads_finish,
            silent=["r1", "r2", "r3"],
            limit=50,
        ),
    ],
    unchecked="a second writer, a third read, or a network that duplicates messages",
)
