"""`Run`, the result of running a trial."""

from collections.abc import Callable, Collection, Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Concatenate, NamedTuple

from ds101.checks.result import CheckResult
from ds101.errors import NodeError
from ds101.event import NOT_KEPT
from ds101.history import History, _ReusableIterator
from ds101.model.adapted_events import adapted, copy_of_json
from ds101.model.addresses import with_addresses
from ds101.model.attribute_names import ReportingDict
from ds101.model.known_names import has_fields, sent_types
from ds101.model.messages import Message, TypeRegistry
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.model.property_values import own_operations
from ds101.model.sent import Sent as Sent
from ds101.trace import Trace
from ds101.trials.faults.crash_sites import Visits
from ds101.trials.faults.fault_timeline import FaultTimeline
from ds101.units import Seconds

Settings = Mapping[str, Any]


class Audit(NamedTuple):
    """A period in which the adversary left a majority without faults, and retried requests there.

    Attributes:
        nodes: The majority.
        began: The time at which the period began.
        ended: The time at which the last reply arrived, or at which the deadline had passed.
        unanswered: The request that had no reply by the deadline, or None.
        others: The number of other clients that were still retrying at that time.
    """

    nodes: tuple[str, ...]
    began: Seconds
    ended: Seconds
    unanswered: Any
    others: int = 0


@dataclass(frozen=True)
class Run:
    """The result of running a trial.

    Attributes:
        trace: The events of the run.
        history: The clients' operations.
        states: The attributes of each node that is running at the end.
        error: The error that ended the run early, such as an exception in a handler, or None.
        types: The message and timer types of the nodes.
        seconds: The minimum duration that the trial specified, or the time at which it ended if it had a settling time.
            On real processes, it includes the time that injecting the faults took.
        classes: The class of each node, which also holds its settings.
        settings: The trial's settings.
        crash_sites: The times at which each node passed each crash site, in a simulation.
        audits: The adversary's tests of availability, if the trial has a script.
        printed: In a lab's check, the last lines of output, each paired with the name of its node or an empty string.
        shared_variables: The variables that the simulated nodes share and have changed, unlike real processes.
        real_input: A description of a real clock or generator that a simulated handler read, if there is one.
        invariant_result: The result of the invariants, if the trial ran with any. A violation ends the run.
    """

    trace: Trace
    history: History
    states: Mapping[str, Mapping[str, Any]]
    error: NodeError | None
    types: TypeRegistry = field(repr=False)
    seconds: Seconds = 0.0
    classes: Mapping[str, type[Node]] = field(default_factory=dict, repr=False)
    settings: Settings = field(default_factory=dict, repr=False)
    crash_sites: Visits = field(default_factory=dict, repr=False)
    audits: tuple[Audit, ...] = field(default=(), repr=False)
    printed: tuple[tuple[str, str], ...] = field(default=(), repr=False, compare=False, kw_only=True)
    shared_variables: tuple[str, ...] = field(default=(), repr=False, compare=False, kw_only=True)
    real_input: str = field(default="", repr=False, compare=False, kw_only=True)
    invariant_result: CheckResult | None = field(default=None, repr=False, kw_only=True)

    def sent(self, kind: type[Message] | str, **fields: Any) -> Iterator[Sent]:
        """Iterate over the matching messages, in the order in which they were sent.

        Args:
            kind: A message class or its name. Subclasses match too.
            **fields: Field values that a message must have.

        Returns:
            An iterator over the matching messages, which is false if there are none left. A loop does not use it up.

        Raises:
            Mistake: If there is no such message type or field, or if a value differs from a field's only in its type.
        """
        return _ReusableIterator(self._sent(sent_types(kind, fields, self.types), fields))

    def _sent(self, names: frozenset[str], fields: Mapping[str, Any]) -> Iterator[Sent]:
        is_adapted = current_mode().adapts_queries
        for event in self.trace:
            # Only a lab's stage on real processes omits the fields of long messages. `Trial.run` keeps them.
            if event.kind == "send" and event.type in names and NOT_KEPT not in event.body:
                wire = copy_of_json(event.body) if is_adapted else dict(event.body)
                body = self.types.decode({"type": event.type, "body": wire})
                if is_adapted:
                    event = adapted(event, self._clients, self.types)
                    body = with_addresses(body, self._clients)
                if has_fields(body, fields):
                    yield Sent(event.src, event.dst, body, event)

    def analysis[**Options, Result](
        self, analyze: Callable[Concatenate[Run, Options], Result], /, *args: Options.args, **kwargs: Options.kwargs
    ) -> Result:
        """Call a function on this run only once, so that several checks can share one pass over the trace.

        Args:
            analyze: A function or a class whose first argument is the run.
            *args: Its other positional arguments, which must be hashable.
            **kwargs: Its keyword arguments, which must be hashable.

        Returns:
            The result of the first call with these arguments. Callers must not modify it.
        """
        key = (analyze, args, frozenset(kwargs.items()))
        if key not in self._analyses:
            self._analyses[key] = analyze(self, *args, **kwargs)
        result: Result = self._analyses[key]
        return result

    @cached_property
    def _analyses(self) -> dict[object, Any]:
        # This is not a field, because a copy that `replace` makes with a different trace needs its own results.
        return {}

    def _with_own_states(self) -> Run:
        """Return a copy for a check, so that a `pop` or `sort` in it cannot change what a later check sees."""
        clients = self._clients if current_mode().adapts_queries else ()
        states = {node: _own_state(state, clients) for node, state in self.states.items()}
        history = History(own_operations(self.history, clients), self.history._check_name)
        self.trace._discard_adapted_events()
        copy = replace(self, states=states, history=history)
        vars(copy)["_analyses"] = self._analyses
        return copy

    @cached_property
    def _clients(self) -> frozenset[str]:
        return frozenset(operation.client for operation in self.history).union(self.trace.known.clients)

    @property
    def is_simulated(self) -> bool:
        """Whether the run took place in a simulation, so that its times are exact and no event is missing.

        Only a simulation records crash sites, so this is also False if no node sent a message or wrote to storage.
        """
        return bool(self.crash_sites)

    @cached_property
    def faults(self) -> FaultTimeline:
        """The timeline of the faults that occurred."""
        return FaultTimeline(self.trace)

    @property
    def healed_at(self) -> Seconds | None:
        """The value of `last_fault_at` if every node is running at the end of the run, and otherwise None.

        Network faults are not considered, so a partition may still be active at that time.
        """
        return None if self.down else self.last_fault_at

    @property
    def last_fault_at(self) -> Seconds:
        """The last time that a fault began or ended. A node that is down at that time stays down."""
        return self.faults.last_change

    @property
    def down(self) -> frozenset[str]:
        """The nodes that are crashed or paused at the end of the run."""
        return self.faults.down

    @cached_property
    def ended_at(self) -> Seconds:
        """The time at which the run ended, on the world's clock."""
        return max(self.seconds, max((event.at for event in self.trace), default=0.0))

    def __repr__(self) -> str:
        return f"<run: {self.trace!r}, {self.history!r}>"


def _own_state(state: Mapping[str, Any], clients: Collection[str]) -> Mapping[str, Any]:
    if not isinstance(state, ReportingDict):
        return state
    return ReportingDict(with_addresses(deepcopy(state), clients), state.on_missing)
