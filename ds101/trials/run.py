"""`Run`, the result of running a trial."""

from collections.abc import Callable, Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, Concatenate, NamedTuple

from ds101.errors import NodeError
from ds101.event import NOT_KEPT
from ds101.history import History, _ReusableIterator
from ds101.model.attribute_names import ReportingDict
from ds101.model.known_names import check_field_names, has_fields, refuse_message, type_name
from ds101.model.messages import Message, TypeRegistry
from ds101.model.mode import current_mode
from ds101.model.node import Node
from ds101.trace import Event, Trace
from ds101.trials.faults.crash_sites import Visits
from ds101.trials.faults.fault_timeline import FaultTimeline
from ds101.units import Seconds

Settings = Mapping[str, Any]


class Sent(NamedTuple):
    """A message that was sent, with its send event."""

    src: str
    dst: str
    body: Any
    event: Event

    def __eq__(self, other: object) -> bool:
        refuse_message(other)
        return tuple.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other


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

    def sent(self, kind: type[Message] | str, **fields: Any) -> Iterator[Sent]:
        """Iterate over the matching messages, in the order in which they were sent.

        Args:
            kind: A message class or its name. Subclasses do not match.
            **fields: Field values that a message must have.

        Returns:
            An iterator over the matching messages, which is false if there are none left. A loop does not use it up.

        Raises:
            Mistake: If there is no such message type or field, if only subclasses of the type were sent, or if a
                value differs from a field's only in its type.
        """
        messages = {name: cls for name, cls in self.types.items() if issubclass(cls, Message)}
        name = type_name(kind, messages, timers=False)
        if isinstance(kind, type) or name in messages:
            check_field_names(fields, [kind if isinstance(kind, type) else messages[name]])
        if current_mode().checks_names and not self.trace.cut:
            for base in {base for cls in messages.values() for base in cls.__mro__[1:] if base.__name__ == name}:
                self.trace._all_names.check_exact_type(base)
        return _ReusableIterator(self._sent(name, fields))

    def _sent(self, kind: str, fields: Mapping[str, Any]) -> Iterator[Sent]:
        for event in self.trace:
            # Only a lab's stage on real processes omits the fields of long messages. `Trial.run` keeps them.
            if event.kind == "send" and event.type == kind and NOT_KEPT not in event.body:
                body = self.types.decode({"type": event.type, "body": dict(event.body)})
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
        states = {
            node: ReportingDict(deepcopy(state), state.on_missing) if isinstance(state, ReportingDict) else state
            for node, state in self.states.items()
        }
        copy = replace(self, states=states)
        vars(copy)["_analyses"] = self._analyses
        return copy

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
