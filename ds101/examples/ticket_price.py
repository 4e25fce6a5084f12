"""The replicas of a ticket's price in chapter 05, and the check that the reader's replicas agree on one order."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import combinations

from ds101.checks.result import CheckResult, broken, holds
from ds101.errors import Timeout
from ds101.event import Event
from ds101.examples.exercise import Outcome, Traffic, first_unsolved, outcome_of, simulate
from ds101.explorer import explore
from ds101.explorer.invariants.view import View
from ds101.explorer.result import Violation
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.trace import Trace
from ds101.world import World

Edits = tuple[tuple[str, str], ...]  # The author and the action of each edit.
Applied = Mapping[str, Sequence[str]]  # The actions that each replica has applied, in order.

NAMES = {"ada": "Ada", "ben": "Ben", "leader": "the leader"}
WORKLOADS: tuple[Edits, ...] = (
    (("ada", "add 5"), ("ben", "double")),
    (("ben", "double"),),
    (("leader", "add 5"), ("ada", "double")),
    (("ada", "add 5"), ("ada", "add 5"), ("ben", "double")),
)
MAX_STATES = 50_000
TIMEOUT = 3600.0  # A design may take its time, because the model checker has no deadline either.


class Edit(Timer):
    """The timer at which a replica submits one of its edits."""

    index: int


class Change(Message):
    """A change of the price, which is "add 5" or "double"."""

    action: str


class Replica(Node):
    """A replica of the price, which submits its share of `EDITS` soon after it starts."""

    EDITS: Edits = WORKLOADS[0]

    def start(self) -> None:
        self.price = 10
        self.applied_actions: list[str] = []
        for index, (author, _) in enumerate(self.EDITS):
            if author == self.id:
                self.set_timer(Edit(index), after=0.001)

    @on(Edit)
    def make_edit(self, timer: Edit) -> None:
        _, action = self.EDITS[timer.index]
        self.submit(action)

    def submit(self, action: str) -> None:
        """Make every replica deliver an action. Each subclass has its own way."""
        raise NotImplementedError

    def deliver(self, action: str) -> None:
        """Apply an action to this replica's price."""
        self.price = {"add 5": self.price + 5, "double": self.price * 2}[action]
        self.applied_actions.append(action)


def agrees_on_one_order(replica: type[Replica]) -> Outcome:
    """Check that Ada, Ben and the leader each deliver every action once, all in the same order."""
    if failure := first_unsolved(_search(replica, edits) for edits in WORKLOADS):
        return failure
    nodes = _nodes(replica, WORKLOADS[0])
    create = partial(Simulation, nodes, seed=1, latency=(0.002, 0.02), watch=("price",))
    return simulate(create, _change_price, Traffic.PERIODIC)


def _nodes(replica: type[Replica], edits: Edits) -> dict[str, type[Node]]:
    """Return three replicas that make these edits. Their class keeps the reader's name, which errors mention."""
    return dict.fromkeys(NAMES, type(replica.__name__, (replica,), {"EDITS": edits, "__module__": replica.__module__}))


def _search(replica: type[Replica], edits: Edits) -> Outcome:
    def same_order(view: View) -> bool:
        """The replicas deliver the actions in the same order."""
        return not _disagreement(_applied(view))

    def all_delivered(view: View) -> bool:
        """Every replica has delivered each submitted action exactly once."""
        return not _incomplete(_applied(view), edits)

    def explain(violation: Violation) -> CheckResult:
        if "applied_actions" not in violation.view.state("ada"):
            return broken("No replica submitted an action, because your `start` does not call `super().start()`.")
        return _judge(_applied(violation.view), edits, violation.trace)

    nodes = _nodes(replica, edits)
    search = explore(
        nodes, network="multiset", invariants=same_order, eventually_always=all_delivered, states=MAX_STATES
    )
    return outcome_of(search, explain)


def _change_price(world: Simulation) -> CheckResult:
    edits = WORKLOADS[0]
    with suppress(Timeout):  # The verdict says which action is missing.
        world.wait_until(lambda: not _incomplete(_applied(world), edits), timeout=TIMEOUT)
    applied = _applied(world)
    if _disagreement(applied) or _incomplete(applied, edits):
        return _judge(applied, edits, world.trace)
    price = world.state("ada")["price"]
    return holds(
        f"All three replicas delivered {_listed(applied['ada'])}, so each has the price {price}.\n"
        f"The model checker found that they agree in every interleaving, for {len(WORKLOADS)} sets of actions."
    )


def _applied(source: View | World) -> Applied:
    return {node: source.state(node).get("applied_actions", ()) for node in NAMES}


def _disagreement(applied: Applied) -> tuple[str, ...]:
    """Return two replicas that have delivered different actions at the same position, if there are any."""
    for first, second in combinations(applied, 2):
        if any(mine != theirs for mine, theirs in zip(applied[first], applied[second], strict=False)):
            return first, second
    return ()


def _incomplete(applied: Applied, edits: Edits) -> list[str]:
    """Return the replicas that have not delivered each submitted action exactly once."""
    submitted = sorted(action for _, action in edits)
    return [node for node, actions in applied.items() if sorted(actions) != submitted]


def _judge(applied: Applied, edits: Edits, trace: Trace) -> CheckResult:
    """Explain a run that has failed."""
    submitted = ", ".join(f'"{action}" by {NAMES[author]}' for author, action in edits)
    if pair := _disagreement(applied):
        what = ", but ".join(f"{NAMES[node]} delivered {_listed(applied[node])}" for node in pair)
        rule = "All replicas should deliver the actions in the same order."
        # The card shows where the reader's code sent each replica the message that it delivered last.
        causes = [event.cause for event in _last_events(trace, pair)]
        about = [event for cause in causes for event in trace if event.id == cause and event.kind == "send"]
    elif nodes := _incomplete(applied, edits):
        actions = applied[nodes[0]]
        only = "only " if 0 < len(actions) < len(edits) else ""
        what = f"{NAMES[nodes[0]]} delivered {only}{_listed(actions)}"
        rule = "Every replica should deliver each submitted action exactly once."
        about = _last_events(trace, nodes[:1])
    else:
        return broken(f"The replicas never stop delivering actions.\nSubmitted: {submitted}.")
    return broken(f"{what[0].upper()}{what[1:]}. {rule}\nSubmitted: {submitted}.", about=about)


def _last_events(trace: Trace, nodes: Sequence[str]) -> list[Event]:
    """Return the last message or timer that each of these nodes handled, beginning with the latest."""
    last: dict[str, Event] = {}
    for event in reversed(trace.events):
        if event.node in nodes and event.kind in ("deliver", "fire"):
            last.setdefault(event.node, event)
    return list(last.values())


def _listed(actions: Sequence[str]) -> str:
    return " and then ".join(f'"{action}"' for action in actions) or "nothing"
