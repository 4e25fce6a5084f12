"""The evidence behind a search's verdict: what the search exercised, and what it left out."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ds101.explorer.schedule import PathStep
from ds101.explorer.spaces.activity import Action
from ds101.explorer.spaces.space import Space
from ds101.model.node import handlers_of
from ds101.text import join_names

# The budget of each kind of fault, and the name of one such fault.
FAULTS = {
    "crashes": "crash",
    "timeouts": "timeout",
    "partitions": "partition",
    "drops": "drop",
    "duplicates": "duplicate",
}
NETWORK_FAULTS = ("partitions", "drops", "duplicates")
MAX_LISTED_HANDLERS = 3


@dataclass(frozen=True)
class Evidence:
    """What a search exercised. `str` summarizes it in one line.

    Attributes:
        limiting_budgets: The budgets that cut runs short, with their values. A larger one would allow more steps.
        used_handlers: The `@on` handlers that ran, such as "Store.put".
        unused_handlers: The `@on` handlers that never ran.
        faults: The budgets of the faults that occurred, such as "crashes".
        missing_faults: The budgets that allow a fault that never occurred.
        called: Whether a client made a call.
        completed: Whether a client received a reply.
        unanswered: The types of request that received no reply in any run, apart from those in `one_way`.
        max_copies: The bound on equal messages in flight, if the search needed one because the nodes can resend without
            end. A search that holds has also shown that further copies violate nothing.
        one_way: The types of request that received no reply, and that the model uses as one-way commands.
        counted: The types of message whose copies the search counted, because a property depends on their number.
        stopped_clients: The generators that a timeout ended, each with the first exception that it raised.
        unaddressed: The types of message that a node sent to a client that is not part of the search.
        asymmetry: The reason that the search did not use `symmetry=`, which makes it slower but no less complete.
        unprobed_runs: The number of handler runs that were not repeated with other hashes and orders of their dicts.
    """

    limiting_budgets: Mapping[str, int] = field(default_factory=dict)
    used_handlers: tuple[str, ...] = ()
    unused_handlers: tuple[str, ...] = ()
    faults: tuple[str, ...] = ()
    missing_faults: tuple[str, ...] = ()
    called: bool = False
    completed: bool = False
    unanswered: tuple[str, ...] = ()
    max_copies: int | None = None
    one_way: tuple[str, ...] = ()
    counted: tuple[str, ...] = ()
    stopped_clients: Mapping[str, str] = field(default_factory=dict)
    unaddressed: tuple[str, ...] = ()
    asymmetry: str = ""
    unprobed_runs: int = 0

    def __str__(self) -> str:
        clauses = []
        if self.limiting_budgets:
            budgets = [f"{name}={value}" for name, value in self.limiting_budgets.items()]
            clauses.append(f"runs were limited to {join_names(budgets)}")
        if self.max_copies is not None:
            clauses.append(f"resending was bounded at {self.max_copies} equal messages in flight")
        if self.unused_handlers:
            clauses.append(f"{_abridged(self.unused_handlers)} never ran")
        elif self.used_handlers:
            clauses.append("every handler ran")
        if self.one_way:
            clauses.append(f"no {join_names(self.one_way, 'or')} request completed")
        if self.missing_faults:
            clauses.append(f"no {self._missing_fault_names()} occurred")
        clauses += [f"a timeout stopped {name} with {error}" for name, error in self.stopped_clients.items()]
        if self.unaddressed:
            clauses.append(f"{join_names(self.unaddressed)} went to a client that is not in clients=")
        if self.asymmetry:
            clauses.append(f"symmetry was not used. {self.asymmetry.rstrip('.')}")
        return "; ".join(clauses)

    def why_insufficient(self) -> str:
        """Return the reason that the search tested nothing, or an empty string if it tested something."""
        if self.called and not self.completed:
            return "the clients called, but no call completed. Reply to each request, or send it from a node instead"
        if self.unanswered:
            requests = join_names(self.unanswered, "or")
            return f"no {requests} request completed in any run. Reply to each request, or send it from a node instead"
        if self.unused_handlers and not self.used_handlers:
            return "no handler ran. Pass clients=, or send a message or set a timer in start"
        if self.missing_faults and not self.faults:
            arguments = join_names(f"{name}=" for name in self.missing_faults)
            return f"no {self._missing_fault_names()} occurred in any run. Remove {arguments}, or extend the model"
        return ""

    def _missing_fault_names(self) -> str:
        return join_names((FAULTS[name] for name in self.missing_faults), "or")


def _abridged(handlers: Sequence[str]) -> str:
    others = len(handlers) - MAX_LISTED_HANDLERS
    if others <= 1:
        return join_names(handlers)
    return f"{', '.join(handlers[:MAX_LISTED_HANDLERS])} and {others} other handlers"


def record_start(space: Space, source: Space, run: Sequence[PathStep]) -> None:
    """Record the handlers and replies of the run in `source` that leads to the state at which the search starts."""
    space.activity.actions = {Action.of(step) for _, step, _ in run}
    for before, step, after in run:
        local = source.unpack(before)[step.position]
        # A reply that comes after the timeout is also an "answer" step, but it leaves the client unchanged.
        if step.kind == "answer" and local != source.unpack(after)[step.position]:
            client = source.clients[step.position - len(source.nodes)]
            space.activity.answered.add(client.request(local).type)


def evidence_of(space: Space, is_complete: bool) -> Evidence:
    """Return the evidence of a finished search.

    Args:
        space: The state space that was searched.
        is_complete: Whether the search visited every state. If not, any request might still have been answered.
    """
    used = _used_handlers(space)
    declared = [name for name in FAULTS if space.budgets.allows(name)]
    if space.features.default_timeouts:  # They follow from the other faults, and must not stand in for those.
        declared.remove("timeouts")
    occurred = _faults_that_occurred(space)
    unanswered = _unanswered(space) if is_complete else ()
    one_way = tuple(name for name in unanswered if _is_one_way(space, name))
    return Evidence(
        limiting_budgets=_limiting_budgets(space, occurred),
        used_handlers=tuple(sorted(used)),
        unused_handlers=tuple(sorted(_all_handlers(space) - used)),
        faults=tuple(name for name in declared if name in occurred),
        missing_faults=tuple(name for name in declared if name not in occurred),
        called=any(client.call(0) is not None for client in space.clients),
        completed=bool(space.activity.answered),
        unanswered=tuple(name for name in unanswered if name not in one_way),
        max_copies=space.features.max_copies,
        one_way=one_way,
        counted=tuple(sorted(space.features.counted)),
        stopped_clients={client.name: client.quit_with for client in space.clients if client.quit_with},
        unaddressed=tuple(sorted(space.messages.unaddressed)),
        asymmetry=space.features.asymmetry,
        unprobed_runs=space.determinism.unprobed_runs,
    )


def _unanswered(space: Space) -> tuple[str, ...]:
    # A call without a reply blocks the client's later calls, so those are named only if there is no better cause.
    for planned in (False, True):
        requests = {name for client in space.clients for name in client.request_types(planned=planned)}
        if unanswered := requests - space.activity.answered:
            return tuple(sorted(unanswered))
    return ()


def _is_one_way(space: Space, request: str) -> bool:
    """Return whether a type of request is a command whose reply neither a client nor a property could have used."""
    if space.features.history or any(client.may_continue_after(request) for client in space.clients):
        return False
    return any(table.has_reacted_to(request) for table in space.tables)


def _all_handlers(space: Space) -> set[str]:
    classes = {table.node_class for table in space.tables}
    return {f"{cls.__name__}.{handler}" for cls in classes for handler in handlers_of(cls).values()}


def _used_handlers(space: Space) -> set[str]:
    used = set()
    for action in space.activity.actions:
        if action.handled is not None:
            table = space.tables[action.position]
            if handler := table.handler(action.handled):
                used.add(f"{table.node_class.__name__}.{handler}")
    return used


def _faults_that_occurred(space: Space) -> set[str]:
    occurred = {name for action in space.activity.actions for name in action.budgets}
    if any(environment.partition >= 0 for environment in space.environments.environments):
        occurred.add("partitions")
    if not space.has_network_budgets and space.messages.envelopes:
        occurred.update(NETWORK_FAULTS)  # The "set" network applies them to every message.
    return occurred


def _limiting_budgets(space: Space, occurred: Collection[str]) -> dict[str, int]:
    limiting = set(space.activity.exceeded)
    # No move is built for a budget of zero. For a fault, zero only means that the model has no such fault.
    expanded = [node.table.locals[local] for node in space.node_components for local in node.enabled]
    if space.budgets.timers == 0 and any(local.timers for local in expanded):
        limiting.add("timers")
    if space.budgets.restarts == 0 and any(local.condition == "down" for local in expanded):
        limiting.add("restarts")
    # A partition can begin in any state, so a limit on partitions applies as soon as one has occurred.
    if space.has_network_budgets and space.budgets.partitions and "partitions" in occurred:
        limiting.add("partitions")
    return {name: value for name, value in vars(space.budgets).items() if name in limiting}
