"""The detection of handlers that depend on the order of a set, so that a pass means the same under every hash seed.

Comparing whole runs under two seeds would not do, because even a harmless loop changes which message gets which
latency. Like the model checker, we repeat single handlers with reordered sets, and compare their effects. Only a
finished handler shows whether it has read an order, so its trial runs again in order to recover the earlier state.
"""

from collections.abc import Callable, Iterator
from contextlib import nullcontext, suppress
from functools import partial
from itertools import count
from random import Random
from typing import Any, cast

import msgspec

from ds101.canonical import ByNumber, Codec, set_uses
from ds101.canonical.set_history import Reordering, SetHistory
from ds101.canonical.set_order import has_stable_hash
from ds101.canonical.set_uses import WatchedCode
from ds101.errors import Ds101Error
from ds101.introspection.state import load_value, sets_within
from ds101.introspection.substitutes import Input, InputSource
from ds101.model.mode import current_mode
from ds101.model.node import attributes_of, handler_for, new_node, start_node
from ds101.model.storage import Storage
from ds101.model.type_discovery import sentinels_in
from ds101.output.capture import capturing
from ds101.simulation.simulated_inputs import SimulatedInputs
from ds101.simulation.simulated_node import SimulatedNode
from ds101.trials.evaluation import violates_invariant
from ds101.trials.hash_order import may_depend_on_hashes
from ds101.trials.trial import Classes, Run, Trial
from ds101.world.effects import OutgoingMessage, Saved, TimerRequest
from ds101.world.handler_run import NodeContext
from ds101.world.step_observer import HandlerCall, observing_steps

TRIAL_INTERVAL = 16  # One in this many trials is sampled even if its handlers read orders only in known ways.
SAMPLES = 12  # The number of such handler runs to repeat in a sampled trial.
MAX_TURNS = 9  # The number of orders to try. In a set of up to eight elements, each one gets to be first.
DRAWS = (0.5, 0.000_001, 0.999_999)  # A handler may read an order only after a rare draw.
EQUAL_DRAWS = 1_000  # A loop that waits for a different draw must end.
DEPENDENCE = (
    "{} depends on the order of a set, or on hash(), and both vary between processes. Iterate over sorted(the_set), "
    "use min(the_set) instead of pop(), and compare values instead of their hashes."
)


class OrderProbe:
    """The runner of one search's trials.

    Attributes:
        doubt: The reason that another hash seed may give other results, or an empty string.
    """

    def __init__(self, allow_exceptions: bool) -> None:
        self._allow_exceptions = allow_exceptions
        self.doubt = ""
        self._programs: dict[object, WatchedCode | None] = {}
        self._seen: set[tuple[object, object]] = set()  # Each use of an order, with each branch that was taken with it.
        self._trials = 0

    def run(self, trial: Trial, nodes: Classes) -> Run:
        """Run a trial as `run_unchecked` does, and probe the handlers that have read the order of a set."""
        code = None if self.doubt else self._code_of(trial, nodes)
        if code is None:
            return trial.run_unchecked(nodes)
        new: list[int] = []  # The numbers of the handlers that have read an order in a new way.
        known: list[int] = []
        noting = observing_steps(partial(self._note, code, count(1), new, known))
        with code.installed():
            # Most protocols only count their sets, and they should not pay for an observer.
            is_noted = bool(self._seen or code.unwatched)
            set_uses.uses.clear()
            with noting if is_noted else nullcontext():
                run = trial.run_unchecked(nodes)
            has_failed = violates_invariant(run) or (run.error is not None and not self._allow_exceptions)
            if has_failed or run.shared_variables or run.real_input:
                return run  # The search will not pass anyway.
            trial = trial._checking(None)
            if set_uses.uses and not is_noted:
                with noting, capturing():
                    trial.run_unchecked(nodes, watch=False)
            self._trials += bool(known)
            if new or (known and self._trials % TRIAL_INTERVAL == 0):
                self._probe(trial, nodes, code, {*new, *known[:: -1 - len(known) // SAMPLES]})
        return run

    def _note(
        self, code: WatchedCode, steps: Iterator[int], new: list[int], known: list[int], call: HandlerCall
    ) -> None:
        step = next(steps)
        set_uses.uses.clear()
        set_uses.branches.clear()
        try:
            call.run()
        finally:
            if code.unwatched:  # Any handler may have read an order there.
                set_uses.uses.add((type(call.trigger).__name__, step.bit_length()))
            if set_uses.uses:
                pairs = {(use, branch) for use in set_uses.uses for branch in (None, *set_uses.branches)}
                (known if pairs <= self._seen else new).append(step)
                self._seen |= pairs

    def _code_of(self, trial: Trial, nodes: Classes) -> WatchedCode | None:
        classes = tuple(dict.fromkeys(trial.classes(nodes).values()))
        requests = [call.request for calls in trial.clients.values() for call in calls]
        sends_sets = current_mode().probes_order and any(True for _ in sets_within(requests))
        key = classes, sends_sets
        if key not in self._programs:
            self._programs[key] = WatchedCode(list(classes)) if sends_sets or may_depend_on_hashes(classes) else None
        return self._programs[key]

    def _probe(self, trial: Trial, nodes: Classes, code: WatchedCode, remaining: set[int]) -> None:
        """Run a trial again, and repeat the handlers with these numbers."""
        codec = Codec(references=ByNumber(sentinels_in(*trial.classes(nodes).values())))
        steps = count(1)

        def probe(call: HandlerCall) -> None:
            step = next(steps)
            if step in remaining and not self.doubt:
                with code.with_reordered_constructors():
                    if _depends_on_order(call, codec):
                        self.doubt = DEPENDENCE.format(f"{type(call.node).__name__}.{_handler_of(call)}")
                remaining.remove(step)
            call.run()

        with suppress(Ds101Error), observing_steps(probe), capturing():  # `remaining` shows whether it got far enough.
            trial.run_unchecked(nodes, watch=False)
        if remaining and not self.doubt:
            self.doubt = "A trial could not be repeated to test whether it depends on the order of a set."


def _handler_of(call: HandlerCall) -> str:
    return "start" if call.trigger is None else str(handler_for(type(call.node), type(call.trigger)))


def _depends_on_order(call: HandlerCall, codec: Codec) -> bool:
    """Return whether a handler that is about to run has other effects with another order of its sets."""
    for draw in DRAWS:
        first = _Repeat(call, draw, turn=0)
        effects = first.outcome(codec)
        turns = range(1, min(MAX_TURNS, max(2, first.reordering.largest + 1)))
        if any(_Repeat(call, draw, turn).outcome(codec) != effects for turn in turns):
            return True
        if not first.draws.count:
            break
    return False


class _TextReordering(Reordering):
    """An order that leaves sets of numbers alone. Theirs depends only on their history, which a simulation has."""

    def arrange(self, elements: Any) -> list[Any]:
        elements = list(elements)
        return elements if all(map(has_stable_hash, elements)) else super().arrange(elements)


class _EqualDraws(Random):
    """A generator whose results depend neither on the order of the draws nor on that of the options.

    A random choice from `list(the_set)` has the same possible outcomes in any order, so it is no dependence.
    """

    def __init__(self, draw: float) -> None:
        super().__init__(0)
        self._draw = draw
        self.count = 0

    def random(self) -> float:
        self.count += 1
        return self._draw if self.count < EQUAL_DRAWS else super().random()

    def getrandbits(self, k: int) -> int:
        return self._randbelow(1 << k)

    def _randbelow(self, n: int) -> int:
        return int(self.random() * 2**53) * n >> 53

    def choices(self, population: Any, *_: Any, k: int = 1, **__: Any) -> list[Any]:
        return k * [self.choice(population)]

    def choice(self, seq: Any) -> Any:
        return super().choice(_in_fixed_order(seq))

    def sample(self, population: Any, k: int, **options: Any) -> list[Any]:
        return super().sample(_in_fixed_order(population), k, **options)

    def shuffle(self, x: Any) -> None:
        x.sort(key=repr)


def _in_fixed_order(options: Any) -> Any:
    return options if isinstance(options, range) else sorted(options, key=repr)


class _Repeat(NodeContext, InputSource):
    """A run of a handler on a copy of its node, in which the clocks do not advance."""

    def __init__(self, call: HandlerCall, draw: float, turn: int) -> None:
        self.reordering = _TextReordering(SetHistory(), turn)
        self._call = call
        self._machine = cast(SimulatedNode, call.node._context)
        super().__init__(call.node.id, call.node.peers, self._machine.nodes, type(call.node))
        self.random = self.draws = _EqualDraws(draw)
        self.storage = Storage(self.save, self._machine.disk)

    def now(self) -> float:
        return self._machine.now()

    def read(self, kind: Input, call: partial[Any], variable: str) -> Any:
        if kind is Input.DRAW:
            return getattr(self.random, call.func.__name__)(*call.args, **call.keywords)
        return SimulatedInputs("", lambda: self._machine).read(kind, call, variable)

    def outcome(self, codec: Codec) -> object:
        """Run the handler, and return everything about it that could matter later."""
        from ds101.explorer.handlers.hash_perturbation import perturbed_hashes

        call = self._call
        form = codec.encode((attributes_of(call.node), call.trigger))
        attributes, trigger = codec.decode(form, reordering=self.reordering)
        node = new_node(self.node_class, self)
        vars(node).update(attributes)
        handler: Callable[[], None] = partial(start_node, node)
        if trigger is not None:
            method = getattr(node, _handler_of(call))
            handler = partial(method, trigger, call.sender) if call.sender else partial(method, trigger)
        try:
            with self, self.reordering, perturbed_hashes(self.reordering.turn == 0):
                handler()
        except Exception as error:  # Its text is like a log line.
            return type(error)
        # Latencies vary anyway, so only the messages to one receiver have an order.
        observed: dict[object, Any] = {}
        for effect in self.effects:
            match effect:
                case OutgoingMessage(to, name, body):
                    observed.setdefault(("send", to), []).append((name, msgspec.json.decode(body)))
                case Saved(key, data):
                    observed["save", key] = data and load_value(data)
                case TimerRequest(key, low, high):
                    observed["timer", *key] = low, high
        return codec.encode((attributes_of(node), observed))
