"""Clients, messages and checks for experiments with isolation levels and two-phase commit.

The databases, the coordinator and the participants are in the chapter on transactions.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ds101.checks.fields import Named
from ds101.checks.result import CheckResult, broken, holds
from ds101.draw.page import stack_diagrams
from ds101.draw.picture import Picture
from ds101.draw.style import recolored
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, simulate
from ds101.history import Operation
from ds101.history import Outcome as CallOutcome
from ds101.model.messages import Message
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.trace import Trace

BANKS = ("bank1", "bank2")
LATENCY = 0.01  # This is constant, so that transactions that start together proceed in lockstep.
DECISION_COLOR, ABORT_COLOR = 2, 5  # Diagrams color message types in order of appearance: Prepare, Vote, the decision.


class Read(Message):
    """A request for the value of a key. The reply is `Value`."""

    key: str


class Value(Message):
    """The reply to `Read`."""

    value: int


class TryCommit(Message):
    """A request to apply all the writes of the sender's transaction. The reply is `Committed` or `Aborted`."""

    writes: dict[str, int]


class Committed(Message):
    """All of the transaction's writes were applied."""


class Aborted(Message):
    """None of the transaction's writes were applied."""


class Transaction(Node):
    """A client that runs one transaction on the node `db`: it reads the keys in `reads` in order, and then commits."""

    reads: Sequence[str] = ()

    def writes(self, seen: dict[str, int]) -> dict[str, int]:
        """Return the values to write, given the values that were read."""
        raise NotImplementedError

    def start(self) -> None:
        self.seen: dict[str, int] = {}
        self.written: dict[str, int] = {}
        self.status = "waiting"
        self._next_request()

    def _next_request(self) -> None:
        if len(self.seen) < len(self.reads):
            self.send("db", Read(self.reads[len(self.seen)]))
        else:
            self.written = self.writes(self.seen)
            self.send("db", TryCommit(self.written))

    @on(Value)
    def receive(self, reply: Value, database: str) -> None:
        if len(self.seen) < len(self.reads):  # A reply to a read from before a restart may still arrive.
            self.seen[self.reads[len(self.seen)]] = reply.value
            self._next_request()

    @on(Committed, Aborted)
    def finish(self, reply: Committed | Aborted, database: str) -> None:
        self.status = "committed" if isinstance(reply, Committed) else "aborted"


@dataclass(frozen=True, repr=False)
class TransactionRun:
    """The result of running transactions concurrently.

    Attributes:
        data: The final contents of the database.
        statuses: For each client, "committed", "aborted" or "waiting".
        history: The transactions, in the form that `check_isolation` expects.
        trace: The events of the run.
    """

    data: dict[str, int]
    statuses: dict[str, str]
    history: list[Operation]
    trace: Trace

    def __repr__(self) -> str:
        clients = ", ".join(f"{client}: {status}" for client, status in self.statuses.items())
        return f"{clients}; " + ", ".join(f"{key} = {value}" for key, value in self.data.items())


def run_transactions(database: type[Node], **clients: type[Transaction]) -> TransactionRun:
    """Simulate one minute of a database and two or more clients that start their transactions at the same instant.

    Args:
        database: The class of the database, which keeps its contents in the attribute `data`.
        **clients: The transaction of each client, by the client's name.
    """
    first, *others = clients
    nodes = {first: clients[first], "db": database, **{name: clients[name] for name in others}}
    with Simulation(nodes, seed=1, latency=LATENCY) as world:
        world.wait(60)
        data, states = dict(world.state("db")["data"]), {name: world.state(name) for name in clients}
    history = [_operation(name, state) for name, state in states.items()]
    return TransactionRun(data, {name: state["status"] for name, state in states.items()}, history, world.trace)


def _operation(client: str, state: Mapping[str, Any]) -> Operation:
    steps = [("r", *item) for item in state["seen"].items()] + [("w", *item) for item in state["written"].items()]
    outcomes: dict[str, CallOutcome] = {"committed": "ok", "aborted": "fail", "waiting": "info"}
    return Operation(client, "db", Named("txn", None, (steps,)), 0.0, 60.0, outcomes[state["status"]], steps)


class Transfer(Message):
    """A request to the coordinator to move money from `bank1` to `bank2`."""

    euros: int


class Prepare(Message):
    """Phase 1 of two-phase commit: can the participant add this amount to its account?"""

    amount: int


class Vote(Message):
    """The reply to `Prepare`. A yes vote is a promise to commit if the coordinator decides so."""

    yes: bool


class Commit(Message):
    """Phase 2 of two-phase commit: the transaction is committed."""


class Abort(Message):
    """Phase 2 of two-phase commit: the transaction is aborted."""


def show_transfers(nodes: Mapping[str, type[Node]], *amounts: int) -> Picture:
    """Simulate a separate transfer of each amount, and draw the messages and log lines of the given nodes."""
    svg = ""
    lines: list[str] = []
    for euros in amounts:
        with Simulation(nodes, seed=1, latency=LATENCY) as world:
            world.send("coordinator", Transfer(euros))
            world.wait(1)
        messages = world.trace.filter(
            nodes=list(nodes), types=[Prepare, Vote, Commit, Abort], kinds=["send", "deliver", "log"]
        )
        diagram = stack_diagrams({f"A transfer of {euros} euros": messages})
        aborted = any(messages.filter(types=[Abort], kinds=["send"]))
        svg += recolored(diagram.svg, DECISION_COLOR, ABORT_COLOR) if aborted else diagram.svg
        lines += diagram.text
    return Picture(svg, tuple(lines))


_RecoveryCase = tuple[str, int, dict[str, Any], set[str]]

# Each case has a description, the amount to transfer, the crash point, and the decisions that are acceptable.
# Without a crash point, the coordinator restarts so quickly that the votes still reach it.
RECOVERY_CASES: tuple[_RecoveryCase, ...] = (
    ("after sending the first Commit", 10, {"after": Commit}, {"commit"}),
    ("after logging commit, before sending it", 10, {"before": Commit}, {"commit"}),
    ("after logging abort, before sending it", 500, {"before": Abort}, {"abort"}),
    ("before receiving the votes on an overdraft", 500, {"before": Vote}, {"abort"}),
    ("after sending the first Prepare", 10, {"after": Prepare}, {"commit", "abort"}),
    ("just before both banks voted yes", 10, {}, {"commit", "abort"}),
)
RECOVERY_HINT = "What may the banks already know at this point, and what does the coordinator's log say?"
PAST_TENSE = {"commit": "committed", "abort": "aborted"}


def recovers_safely(coordinator: type[Node], participant: type[Node]) -> Outcome:
    """Check that both banks reach the same valid decision after a crash at each point in `RECOVERY_CASES`.

    Args:
        coordinator: The class of the coordinator.
        participant: The class of the participants, whose `wal` attribute records "commit" or "abort". An account
            must be able to pay 10 euros, but not 500.
    """
    nodes = {"coordinator": coordinator, **dict.fromkeys(BANKS, participant)}
    create = partial(Simulation, nodes, seed=1, latency=LATENCY)
    outcomes = [simulate(create, partial(_crash_and_restart, case), Traffic.PERIODIC) for case in RECOVERY_CASES]
    return first_unsolved(outcomes) or outcomes[0]


def _crash_and_restart(case: _RecoveryCase, world: Simulation) -> CheckResult:
    description, euros, crash_point, acceptable = case
    world.send("coordinator", Transfer(euros))
    if crash_point:
        world.crash("coordinator", **crash_point)
        world.wait(1)
    else:
        world.wait(1.5 * LATENCY)  # Transfer has arrived, and the Prepare messages are halfway to the banks.
        world.crash("coordinator")
    if world.condition("coordinator") != "crashed":
        return broken(f"The coordinator should have crashed {description}, but it never got that far.")
    world.restart("coordinator")
    world.wait(1)
    logs = {bank: tuple(world.state(bank)["wal"]) for bank in BANKS}
    restart = world.trace.filter(kinds=["restart"]).events[0]
    announcements = world.trace.filter(kinds=["send"], types=[Commit, Abort]).events
    decisions = [set(log) & PAST_TENSE.keys() for log in logs.values()]
    if any(decisions == [{decision}] * len(BANKS) for decision in acceptable):
        result = holds(
            f"Both banks reached the right decision at all {len(RECOVERY_CASES)} crash points.\n"
            f"In this run, the coordinator crashed {description}, and restarted."
        )
        return replace(result, about=announcements[::-1])
    fates = ", and ".join(f"{bank} {_fate(log)}" for bank, log in logs.items())
    expected = " or both ".join(PAST_TENSE[decision] for decision in sorted(acceptable))
    headline = (
        f"{fates}. They should have both {expected}.\n"
        f"The coordinator crashed {description}, and restarted. Ada's transfer was {euros} euros."
    )
    return replace(broken(headline, about=[restart, *announcements]), hint=RECOVERY_HINT)


def _fate(log: Sequence[str]) -> str:
    """Say what became of a bank's half of the transfer."""
    decisions = [PAST_TENSE[record] for record in dict.fromkeys(log) if record in PAST_TENSE]
    return " but then ".join(decisions) or ("is still in doubt" if log else "heard nothing")
