"""A node's transition table, which remembers what each event does in each of the node's local states.

A *local state* is everything about one node: whether it is up, and its attributes, storage and timers. An *event* is a
message, a timer, or the start of the node. A handler sees nothing else, so its effects are the same whatever the other
nodes are doing. The table therefore runs a handler the first time that the search needs a pair of a local state and an
event, and answers from a cache afterward. Running the handler for every step of the search would be simpler, but would
repeat the same work for each combination of the other nodes' states. The price of the cache is that handlers must be
deterministic, which the `probes` package checks.

One event can have several *outcomes*, and the search follows all of them. There is one for each sequence of choices
that the handler can draw from `self.random`, and one for each point at which the node can crash.

The handler is never actually interrupted by a crash. It runs to its end while its writes and sends are only recorded,
and each crash is then derived from a prefix of that record. Writes come first, because a write is durable at once,
whereas messages leave only when the handler returns. Take this handler:

```text
self.storage["term"] = 2
self.send(candidate, Vote())
self.storage["vote"] = "n1"
```

```text
outcome      node   attributes and timers   written to storage   sent
complete     up     updated                 term, vote           Vote
point = 1    down   lost                    term                 nothing
point = 2    down   lost                    term, vote           nothing
```

The row with point 1 is the crash between the two writes. It leads to an ordinary local state, so the search treats it
like any other step, except that it uses up one crash of the budget (components.py). A later restart runs `start` on the
half-written storage. The simulation reaches the same outcomes by raising an exception inside the handler and refusing
its later effects. Doing that here would take one run of the handler per crash point.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Literal, NamedTuple

from ds101.canonical import CanonicalValue, Codec
from ds101.canonical.set_history import Reordering
from ds101.errors import Crash, CrashKind
from ds101.explorer.handlers.handler_runner import START, Branch, Event, HandlerRunner, Run, StoredValues
from ds101.explorer.handlers.timer_order import Timers, after_handler, without
from ds101.explorer.message_table import MessageTable
from ds101.explorer.probes.determinism import DeterminismCheck
from ds101.explorer.probes.repeats import RunChecker
from ds101.model.crashes import reject_unsupported_value
from ds101.model.messages import TypeRegistry
from ds101.model.node import Node
from ds101.world.effects import Saved, TimerKey, unhandled_delivery

__all__ = ["NEW", "START", "Event", "Local", "LocalTransition", "Run", "TransitionTable"]

Condition = Literal["new", "up", "down"]  # A node is "new" until it first starts, and "down" after a crash.


class Local(NamedTuple):
    """A node's local state.

    All of its values are in *canonical* form: they are immutable and hashable, and equal contents give equal values.
    That is how the table recognizes a local state that a different sequence of events has already produced.
    """

    condition: Condition
    attributes: CanonicalValue
    storage: StoredValues
    timers: Timers
    sent: tuple[tuple[int, int], ...] = ()  # The id of each message of a counted type, and how often the node sent it.


NO_ATTRIBUTES = ("d",)  # The canonical form of an empty dict.
NEW = Local("new", NO_ATTRIBUTES, storage=(), timers=())


class LocalTransition(NamedTuple):
    """One possible outcome of an event."""

    after: int  # The id of the resulting local state.
    sends: tuple[int, ...]  # The ids of the messages sent.
    choices: tuple[int, ...]  # The index of the option taken at each random choice.
    point: int | None = None  # If not None, the node crashes after this many of its writes and sends.
    # A handler that raises an exception or does not exist is a bug to report, unlike the crashes that `point` injects.
    error: str = ""
    crash: Crash | None = None  # The facts that `error` describes.
    resets: tuple[TimerKey, ...] = ()  # The pending timers that the handler cancels or sets again (fairness.py).


class TransitionTable(HandlerRunner):
    """The local states of one node and the transitions between them, which the search reads through `outcomes`.

    In all methods, `local` is a local state's id. These members come from the base class (handler_runner.py):

    - `name` and `node_class` identify the node, and `handler(event)` finds its handler for an event.
    - `execute` runs a handler once, and returns a `Run`, whose `context` holds the recorded effects.
    - `for_all_choices` repeats a run for every sequence of random choices.
    - `messages` gives each message its id.
    - `codec` converts values to canonical form, and `canonical_form` does so for a pickled value.
    - `unsupported` lists the reasons that some runs could not be explored.

    Args:
        name: The name of the node.
        classes: The class of each node, by name.
        types: The classes of messages and timers, by name.
        messages: The table that numbers the messages.
        codec: The codec between values and their canonical forms.
        determinism: The check that handlers are deterministic.
        crashing: Whether the outcomes include crashes in the middle of a handler.
    """

    def __init__(
        self,
        name: str,
        classes: dict[str, type[Node]],
        types: TypeRegistry,
        messages: MessageTable,
        codec: Codec,
        determinism: DeterminismCheck,
        crashing: bool,
    ) -> None:
        super().__init__(name, classes, types, messages=messages, codec=codec)
        self.position = self.messages.positions[name]  # The index of this node's field in a packed state.
        self.crashing = crashing
        self.counted: frozenset[str] = frozenset()  # The types of message that `Local.sent` counts.

        self.locals: list[Local] = []  # All local states so far. The index of each is its id.
        self._ids: dict[Local, int] = {}
        self.down: set[int] = set()  # The ids of those in which the node is down, which the search asks very often.
        self._outcomes: dict[tuple[int, Event], tuple[LocalTransition, ...]] = {}

        # These checks can reject a handler, but they never change its outcomes.
        self.determinism = determinism
        self.determinism.rechecks.append(self._recheck)
        if determinism.mode.samples_numbers:
            self.sampled_files = determinism.inputs.files
        self._checker = RunChecker(self, self.determinism, crashing)
        # A search with symmetry sets this, to verify that the handlers treat interchangeable nodes alike.
        self.check_outcomes: Callable[[TransitionTable, int, Event, Sequence[LocalTransition]], None] | None = None

    def id_of(self, local: Local) -> int:
        """Return the id of a local state, assigning the next free one if the state is new."""
        number = self._ids.get(local)
        if number is None:
            number = len(self.locals)
            self.locals.append(local)
            self._ids[local] = number
            if local.condition == "down":
                self.down.add(number)
        return number

    def outcomes(self, local: int, event: Event) -> tuple[LocalTransition, ...]:
        """Return every possible outcome of an event in a local state."""
        if self.counted:
            return self._outcomes_with_counts(local, event)
        outcomes = self.outcomes_of(local, event)
        if self.check_outcomes is not None:
            self.check_outcomes(self, local, event, outcomes)
        return outcomes

    def _outcomes_with_counts(self, local: int, event: Event) -> tuple[LocalTransition, ...]:
        # A handler cannot see the counts, so it runs only once for all local states that differ in them.
        before = self.locals[local]
        envelopes = self.messages.envelopes
        outcomes = []
        for outcome in self.outcomes_of(self.id_of(before._replace(sent=())), event):
            counts = Counter(dict(before.sent))
            counts.update(sent for sent in outcome.sends if envelopes[sent].type in self.counted)
            after = self.locals[outcome.after]._replace(sent=tuple(sorted(counts.items())))
            outcomes.append(outcome._replace(after=self.id_of(after)))
        return tuple(outcomes)

    def has_reacted_to(self, message_type: str) -> bool:
        """Return whether a message of this type has ever made the node send a message or change its state."""
        for (local, event), outcomes in self._outcomes.items():
            if isinstance(event, int) and self.messages.envelopes[event].type == message_type:
                completed = (outcome for outcome in outcomes if outcome.point is None)
                if any(outcome.sends or outcome.after != local for outcome in completed):
                    return True
        return False

    def outcomes_of(self, local: int, event: Event) -> tuple[LocalTransition, ...]:
        """Return the same as `outcomes`, but skip the symmetry check, which itself has to look up outcomes."""
        outcomes = self._outcomes.get((local, event))
        if outcomes is None:
            outcomes = tuple(self._compute_outcomes(local, event))
            self._outcomes[local, event] = outcomes
            # These runs may have revealed that something varies, such as a global that earlier runs have read.
            self.determinism.recheck_earlier_runs(self.codec.set_history)
        return outcomes

    def _compute_outcomes(self, local: int, event: Event) -> Iterator[LocalTransition]:
        if self.handler(event) is None:
            yield self._missing_handler(local, event)
            return

        before = self.locals[local]
        for run, choices in self._branches(local, event):
            if run.raised is not None:
                if self.determinism.mode.addresses_author:  # A student's card shows it as a crash, with its run.
                    reject_unsupported_value(run.crash)
                # This step can only end a counterexample, so it needs no new local state.
                yield LocalTransition(local, sends=(), choices=choices, error=run.error, crash=run.crash)
                continue
            writes = run.context.saves()
            sends = self._message_ids(run)
            after = Local("up", run.attributes, self.stored(before, writes), _timers_after(before, event, run))
            yield LocalTransition(self.id_of(after), sends, choices, resets=_reset_timers(before, run))
            if self.crashing:
                yield from self._crashes_within(before, writes, sends, choices)

    def _crashes_within(
        self, before: Local, writes: Sequence[Saved], sends: tuple[int, ...], choices: tuple[int, ...]
    ) -> Iterator[LocalTransition]:
        """Yield the outcome of a crash between each two consecutive effects of a run."""
        # The two ends need no outcome here. A crash before the first effect is the same as a crash instead of the
        # event, and one after the last effect is the same as the complete outcome followed by a crash.
        for point in range(1, len(writes) + len(sends)):
            completed_writes = writes[:point]
            # No message leaves until all writes are done.
            completed_sends = sends[: point - len(completed_writes)]
            after = self._down_with(self.stored(before, completed_writes))
            yield LocalTransition(after, completed_sends, choices, point)

    def crashed(self, local: int) -> int:
        """Return the id of the local state after a crash between two handlers."""
        before = self.locals[local]
        down = self._down_with(before.storage)
        return self.id_of(self.locals[down]._replace(sent=before.sent)) if before.sent else down

    def _down_with(self, storage: StoredValues) -> int:
        # Only storage survives a crash, so all crashes that leave the same storage lead to one local state.
        return self.id_of(Local("down", NO_ATTRIBUTES, storage, timers=()))

    def stored(self, before: Local, saves: Sequence[Saved]) -> StoredValues:
        """Return the contents of storage after these writes."""
        if not saves:
            return before.storage
        contents = dict(before.storage)
        for save in saves:
            if save.data is None:  # The handler deleted the key.
                contents.pop(save.key, None)
            else:
                contents[save.key] = self.canonical_form(save.data)
        # Without sorting, writing the same keys in another order would give a different state.
        return tuple((key, contents[key]) for key in sorted(contents))

    def _message_ids(self, run: Run) -> tuple[int, ...]:
        """Return the ids of the messages that a run sent, in order."""
        ids = []
        for message in run.context.sends():
            envelope = self.messages.post(self.name, message)
            if envelope is not None:  # A message is dropped if its receiver is not part of the search.
                ids.append(envelope)
        return tuple(ids)

    def _missing_handler(self, local: int, event: Event) -> LocalTransition:
        # The event must be a message, because setting a timer that has no handler is already an error.
        assert isinstance(event, int)
        envelope = self.messages.envelopes[event]
        error = unhandled_delivery(self.node_class, envelope.type, envelope.src)
        crash = Crash(self.name, "", error, kind=CrashKind.NO_HANDLER, subject=envelope.type)
        return LocalTransition(local, sends=(), choices=(), error=error, crash=crash)

    # Running the handler. A *script* lists the option to take at each random choice.

    def _branches(self, local: int, event: Event) -> list[Branch]:
        """Run the handler once for each sequence of random choices."""
        branches = list(self.for_all_choices(partial(self.run, local, event)))
        self._checker.check_set_order(event, branches, partial(self.run_once, local, event))
        return branches

    def run(self, local: int, event: Event, script: Sequence[int]) -> Run:
        """Run the handler, and repeat it as needed to check that it is deterministic.

        Raises:
            Mistake: If the handler is plainly not deterministic. Other findings are added to `unsupported`.
        """
        run = self._checker.checked_run(event, partial(self.run_once, local, event, script))
        state = self.locals[local]
        self._checker.check_dict_order(event, script, run, (state.attributes, state.storage))
        return run

    def run_once(
        self,
        local: int,
        event: Event,
        script: Sequence[int],
        perturbed: bool = False,
        *,
        event_id: str = "",
        reordering: Reordering | None = None,
    ) -> Run:
        """Run the handler on a fresh node in this local state, without any checks. `execute` explains the options."""
        state = self.locals[local]
        return self.execute(state.attributes, state.storage, event, script, perturbed, event_id, reordering)

    def _recheck(self) -> None:
        """Repeat every cached run for the sake of the checks that come with it."""
        for local, event in list(self._outcomes):
            if self.handler(event) is not None:
                self._branches(local, event)


def _reset_timers(before: Local, run: Run) -> tuple[TimerKey, ...]:
    requested = {request.key for request in run.context.timer_requests()}
    return tuple(timer.name for timer in before.timers if timer.name in requested)


def _timers_after(before: Local, event: Event, run: Run) -> Timers:
    timers = before.timers
    # The timer that fired is removed first, because its handler may set it again.
    if isinstance(event, TimerKey):
        timers = without(timers, event)
    return after_handler(timers, run.context.timer_requests())
