"""Running one handler in isolation, on a node that is built for the purpose and then discarded.

The model checker keeps no `Node` objects, only their attributes and storage in canonical (immutable) form. To run a
handler, it decodes those values into a fresh node whose context records the effects instead of performing them, and
then encodes the attributes again. transitions.py decides when to do that, and what the recorded effects mean.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext, redirect_stdout
from functools import partial
from traceback import clear_frames
from typing import Any, Literal, NamedTuple

import msgspec

from ds101.canonical import CanonicalValue, Codec
from ds101.canonical.set_history import Reordering
from ds101.errors import HandlerTimeout, Mistake, TooMuchData
from ds101.explorer.handlers.hash_perturbation import perturbed_hashes
from ds101.explorer.handlers.recording_context import (
    CapturedStdout,
    ClockOrDrawError,
    Intervals,
    NondeterminismError,
    RecordingContext,
    Run,
    ScriptedRandom,
)
from ds101.explorer.handlers.sampled_numbers import widen_timers
from ds101.explorer.message_table import MessageTable
from ds101.introspection.pickler import dumps
from ds101.introspection.source_location import user_frames
from ds101.introspection.state import load_value, sets_within
from ds101.model.crashes import with_location
from ds101.model.messages import TypeRegistry, decode_body
from ds101.model.node import Node, attributes_of, attributes_to_copy, handler_for, new_node, start_node
from ds101.model.shared_attributes import reject_sharing
from ds101.model.size_limits import MAX_ENCODED_BYTES, limit_node
from ds101.world.effects import TimerKey
from ds101.world.handler_run import current_handler
from ds101.world.step_observer import run_observed, step_observer
from ds101.world.watchdog import OutOfTime

__all__ = ["START", "Branch", "Event", "HandlerRunner", "Run", "StoredValues"]

START: Literal["start"] = "start"
Event = int | TimerKey | Literal["start"]  # A message id, a timer, or a start or restart.
StoredValues = tuple[tuple[str, CanonicalValue], ...]  # The keys and values in a node's storage, sorted by key.


class Branch(NamedTuple):
    """A run, with the index of the option that it took at each random choice."""

    run: Run
    choices: tuple[int, ...]


class HandlerRunner:
    """The means to run the handlers of one node."""

    def __init__(
        self, name: str, classes: dict[str, type[Node]], types: TypeRegistry, messages: MessageTable, codec: Codec
    ) -> None:
        self.name = name
        self.node_class = classes[name]
        self.nodes = tuple(classes)
        self.types = types
        self.messages = messages
        self.codec = codec
        self.unsupported: list[str] = []  # The reasons that some handler runs could not be explored.
        self.needs_clock_or_draw = False  # Whether the first of those reasons is a `ClockOrDrawError`.
        self.sampled_files: tuple[str, ...] | None = None  # See `RecordingContext.files`.
        self._latest_node: Node | None = None  # Its entry in a `WeakKeyDictionary` must last until the probes look.
        self._random = ScriptedRandom(0)
        # `Storage` holds pickles and a local state holds canonical values. The same few are converted again and again.
        self._pickled: dict[tuple[CanonicalValue, bool], bytes] = {}
        self._unpickled: dict[bytes, CanonicalValue] = {}
        self._carries_sets: dict[Event, bool] = {}

    def execute(
        self,
        attributes: CanonicalValue,
        storage: StoredValues,
        event: Event,
        script: Sequence[int],
        perturbed: bool,
        event_id: str,
        reordering: Reordering | None,
    ) -> Run:
        """Run the handler of an event once.

        Args:
            attributes: The node's attributes before the event.
            storage: The node's storage before the event.
            event: The event to handle.
            script: The option to take at each random choice. Any further choices take option 0.
            perturbed: Whether to reorder sets and dicts and to change `hash()`, as another process might.
            event_id: The id of the event in a trace, if the run belongs to one. The step observer sees such a run.
            reordering: The order to give to the sets in the attributes, the storage and the event.
        """
        run = self._execute(attributes, storage, event, script, perturbed, event_id, reordering)
        if run.context.samples:
            run.context.repeat = partial(self._execute, attributes, storage, event, script, perturbed, "", reordering)
            widen_timers(run, run.context.repeat)
        return run

    def _execute(
        self,
        attributes: CanonicalValue,
        storage: StoredValues,
        event: Event,
        script: Sequence[int],
        perturbed: bool,
        event_id: str,
        reordering: Reordering | None,
        fractions: Sequence[float] = (),
        intervals: Intervals | None = None,
    ) -> Run:
        keeps_order = self.codec.keeps_order
        pickles = self._pickles(storage, perturbed, reordering)
        context = RecordingContext(
            self.name, self.nodes, self.node_class, pickles, self._random, script, perturbed, keeps_order
        )
        context.files = self.sampled_files
        context.fractions = fractions
        context.intervals = intervals
        node = self._latest_node = new_node(self.node_class, context)
        vars(node).update(self.codec.decode(attributes, perturbed, reordering))

        exception: BaseException | None = None
        current_handler.node = self.name
        current_handler.perturbed = perturbed
        current_handler.keeps_order = keeps_order
        stdout = CapturedStdout(context)
        try:
            with stdout, redirect_stdout(stdout), perturbed_hashes(perturbed), reordering or nullcontext():
                self._call_handler(node, event, event_id, reordering)
        except KeyboardInterrupt, NondeterminismError:
            raise  # Neither is a bug in the protocol, so neither may become a counterexample.
        except OutOfTime as error:
            raise HandlerTimeout(f"In {self.name}, {with_location(str(error), user_frames(error))}") from None
        except TooMuchData as error:
            clear_frames(error.__traceback__)  # The search keeps the run, but must not keep or copy its data.
            node.__dict__.clear()
            exception = error
        except BaseException as raised:
            exception = raised
        finally:
            current_handler.perturbed = False
            current_handler.keeps_order = True
        context.check()
        return Run(context, self._encode_attributes(node), exception)

    def for_all_choices(self, run_script: Callable[[Sequence[int]], Run]) -> Iterator[Branch]:
        """Yield a run for each sequence of random choices that a handler can make."""
        # Which choices a handler makes can depend on its earlier ones, so the scripts cannot be listed in advance.
        # Each run takes option 0 once its script has ended, and so reveals the choices that still have other options.
        scripts: list[tuple[int, ...]] = [()]
        while scripts:
            script = scripts.pop()
            try:
                run = run_script(script)
            except NondeterminismError as reason:
                self.note_unsupported(str(reason), isinstance(reason, ClockOrDrawError))
                continue
            option_counts = run.context.options
            choices = script + (0,) * (len(option_counts) - len(script))
            # The scripts are pushed in reverse, so that the stack returns them in ascending order.
            for index in reversed(range(len(script), len(choices))):
                for option in reversed(range(1, option_counts[index])):
                    scripts.append((*choices[:index], option))
            yield Branch(run, choices)

    def note_unsupported(self, reason: str, is_clock_or_draw: bool = False) -> None:
        """Record why a run could not be explored. An empty reason is ignored."""
        if reason and reason not in self.unsupported:
            if not self.unsupported:
                self.needs_clock_or_draw = is_clock_or_draw
            self.unsupported.append(reason)

    def _call_handler(self, node: Node, event: Event, event_id: str, reordering: Reordering | None) -> None:
        handler: Callable[..., None]
        if event == START:
            handler = start_node
            arguments: tuple[Any, ...] = (node,)
        else:
            handler = getattr(node, str(self.handler(event)))
            arguments = self._arguments(event)
        if reordering and self.carries_sets(event):
            arguments = self.codec.decode(self.codec.encode(arguments), reordering=reordering)
        observer = step_observer.get()
        if event_id and observer is not None:
            run_observed(observer, event_id, node, handler, *arguments)
        else:
            handler(*arguments)
        reject_sharing(vars(node))
        node.storage.end_loans(attributes_of(node))
        limit_node(node, MAX_ENCODED_BYTES)  # Each step copies the state, so it must be smaller than in a trial.

    def _encode_attributes(self, node: Node) -> CanonicalValue:
        try:
            return self.codec.encode(attributes_of(node))
        except Mistake:
            attributes_to_copy(node)  # This raises a better error, which names the attribute.
            raise

    # Events

    def handler(self, event: Event) -> str | None:
        """Return the name of the method that handles an event, or None if the node has none."""
        if event == START:
            return START
        event_type = self.types.get(self.words_for(event))
        if event_type is None:
            return None
        return handler_for(self.node_class, event_type)

    def words_for(self, event: Event) -> str:
        """Return the name of an event's type."""
        if isinstance(event, int):
            return self.messages.envelopes[event].type
        if isinstance(event, TimerKey):
            return event.type
        return event

    def carries_sets(self, event: Event) -> bool:
        """Return whether a message or timer contains a set."""
        if event not in self._carries_sets:
            body = self.messages.envelopes[event].body if isinstance(event, int) else getattr(event, "body", b"")
            sets = []
            if b"[" in body:  # A set is sent as an array, so other bodies need not be decoded.
                sets = list(sets_within(self._arguments(event)))
            for elements in sets:
                self.codec.set_history.note(elements)
            self._carries_sets[event] = bool(sets)
        return self._carries_sets[event]

    def _arguments(self, event: Event) -> tuple[Any, ...]:
        if isinstance(event, int):
            envelope = self.messages.envelopes[event]
            message = decode_body(self.types[envelope.type], msgspec.json.decode(envelope.body))
            return (message, envelope.src)
        if isinstance(event, TimerKey):
            timer = decode_body(self.types[event.type], msgspec.json.decode(event.body))
            return (timer,)
        return ()

    # Storage

    def canonical_form(self, data: bytes) -> CanonicalValue:
        """Return the canonical form of a pickled value."""
        tree = self._unpickled.get(data)
        if tree is None:
            tree = self.codec.encode(load_value(data))
            self._unpickled[data] = tree
        return tree

    def _pickles(self, storage: StoredValues, perturbed: bool, reordering: Reordering | None) -> dict[str, bytes]:
        if reordering:
            with reordering:
                return {key: dumps(self.codec.decode(tree, reordering=reordering)) for key, tree in storage}
        pickles = {}
        for key, tree in storage:
            data = self._pickled.get((tree, perturbed))
            if data is None:
                data = dumps(self.codec.decode(tree, perturbed))
                self._pickled[tree, perturbed] = data
            pickles[key] = data
        return pickles
