"""Invariants in trials. They are those of the model checker, and are checked after every event of a simulation.

An invariant is called again only if an event has changed something that its previous call read.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.errors import Mistake
from ds101.explorer.invariants.name_audit import NameAudit
from ds101.explorer.invariants.predicates import Predicate, named_predicates
from ds101.model.mode import current_mode
from ds101.simulation import Simulation
from ds101.simulation.event_buffer import BODY_OF_ENTRY
from ds101.text import counted, join_names
from ds101.trials.handler_errors import InvariantViolated
from ds101.trials.simulation_view import HISTORY, SENT, Reads, SimulationView
from ds101.world import World
from ds101.world.large_values import abbreviated

NODE_EVENTS = frozenset({"start", "restart", "deliver", "fire", "crash"})  # Only these can change a node.
CLIENT_EVENTS = frozenset({"invoke", "ok", "fail", "info"})
MAX_SHOWN = 12  # The number of values that a report lists.
FAILED_HANDLER = "The invariants were not checked after a handler raised an exception."
NEEDS_SIMULATION = (
    "Invariants need a simulation, because real processes have no moment at which all nodes can be read. "
    "Apply a check to the finished run, or pass the trial to reproduce_in_simulation with invariants=."
)


class Invariants:
    """The invariants of a search, with what its trials have shown about the names that they use.

    Attributes:
        functions: The `invariants=` argument, in a form that can be used again.
        attributes: The attributes that the nodes were seen to have.
        keys: The storage keys that they were seen to have.
        participants: The names of the nodes and clients, which a node may use as keys.
        bodies: The messages' JSON, whose strings a node may use as keys too.
    """

    def __init__(self, functions: Any, allow_exceptions: bool) -> None:
        named = named_predicates(functions, "invariants")
        self.functions = list(named.values()) if isinstance(functions, Iterator) else functions
        self.names = tuple(named)
        self.predicates = [Predicate(name, function) for name, function in named.items()]
        self.allow_exceptions = allow_exceptions
        self.attributes: set[str] = set()
        self.keys: set[str] = set()
        self.reads_history = False
        self.has_calls = False
        self.participants: set[str] = set()
        self.bodies: set[bytes] = set()
        self._audits: dict[frozenset[type], NameAudit] = {}

    def attach(self, world: World) -> Monitor:
        """Check the state of a simulation that has just started, and each of its later states."""
        if not isinstance(world, Simulation):
            raise Mistake(NEEDS_SIMULATION)
        classes = frozenset(world._simulated.classes.values())
        if classes not in self._audits:  # Analyzing the nodes' code takes longer than a trial.
            self._audits[classes] = NameAudit(classes, {})
        return Monitor(self, world, self._audits[classes])

    def why_unexercised(self) -> str:
        """Return a reason if the trials so far have given some invariant nothing to verify."""
        if self.reads_history and not self.has_calls:
            return "An invariant reads view.history, but no client made a call. Give the system operations."
        idle = [predicate.title for predicate in self.predicates if not predicate.was_exercised]
        return f'The invariant "{idle[0]}" had nothing to check in any state.' if idle else ""

    def check_storage_keys(self) -> None:
        """Raise `Mistake` for a storage key that no trial has had, and that is probably misspelled."""
        if current_mode().checks_names:
            for audit in self._audits.values():
                audit.check_storage_keys(self.keys, self.participants, self.bodies)


class Monitor:
    """The invariants in one run.

    Attributes:
        violation: The result of the first invariant that was false, or None.
    """

    def __init__(self, invariants: Invariants, world: Simulation, audit: NameAudit) -> None:
        self.violation: CheckResult | None = None
        self._invariants = invariants
        self._audit = audit
        self._engine = world._simulated
        self._record = self._engine.record
        self._view = SimulationView(world, audit, invariants.attributes, invariants.keys)
        self._reads: dict[Predicate, Reads] = {}  # What the latest call of each invariant read.
        self._checked = 0  # The number of events so far that are accounted for.
        self._doubt = ""
        self._engine.after_event = self._after_event
        with suppress(InvariantViolated):
            self._after_event()

    def _after_event(self) -> None:
        record = self._record
        if record.count == self._checked:
            return
        subjects = set()
        for entry in record.entries[self._checked :]:
            kind = entry[0]
            if kind == "send":
                subjects.add(SENT)
            elif kind in NODE_EVENTS:
                subjects.add(entry[2])
            elif kind in CLIENT_EVENTS:
                subjects.add(HISTORY)
            elif kind == "error" and not self._invariants.allow_exceptions:
                # The invariant may not expect a crash, and its own failure would hide the cause.
                self._doubt = FAILED_HANDLER
        self._checked = record.count
        if self._doubt == FAILED_HANDLER or self.violation is not None:
            return
        for predicate in self._invariants.predicates:
            reads = self._reads.get(predicate)
            if reads is None or _has_changed(reads, subjects):
                self._call(predicate)

    def _call(self, predicate: Predicate) -> None:
        reads = self._reads[predicate] = self._view.begin_call()
        answer = predicate.call(self._view)
        self._invariants.reads_history |= HISTORY in reads
        if answer.holds is None:
            self._doubt = f'The invariant "{predicate.title}" was inconclusive in some state. {answer.why}'.rstrip()
        elif not answer.holds:
            self.violation = self._explained(predicate, answer.why)
            raise InvariantViolated

    def _explained(self, predicate: Predicate, why: str) -> CheckResult:
        """Return a violation, with the values that the invariant read and the steps that last changed them."""
        values = self._view.values_read()
        shown = [f"{node}.{name} = {abbreviated(text)}" for node, name, text in values if text]
        if len(shown) > MAX_SHOWN:  # The invariant stopped reading at the violation, so the last values matter most.
            shown = [counted(len(shown) - MAX_SHOWN, "other value"), *shown[-MAX_SHOWN:]]
        headline = f"{why.rstrip('.')}." if why else f"The invariant is false at {self._engine.now():.4g} s."
        headline += f" It read {join_names(shown)}." if shown else ""

        trace = self._engine.trace()
        changes = {(event.node, name): event.cause for event in trace if event.kind == "change" for name in event.body}
        causes = {changes.get((node, name)) for node, name, _ in values}
        about = [event for event in trace if event.id in causes]
        rule = Requirement(predicate.sentence, predicate.hint)
        return replace(broken(headline, rule=rule, about=about[::-1]), sentence=rule.statement, hint=rule.hint)

    def result(self) -> CheckResult:
        """Return the result of the run, which has ended."""
        if self.violation is not None:
            return self.violation
        invariants = self._invariants
        engine = self._engine
        self._view.note_names()
        invariants.participants.update(engine.nodes, engine._call_counts)
        if self._audit.missing_keys - invariants.keys:
            invariants.bodies.update(map(BODY_OF_ENTRY, self._record.entries))
        invariants.has_calls |= bool(engine.operations)

        sentence = " ".join(predicate.sentence for predicate in invariants.predicates)
        if self._record.cut:  # Only a simulation that the user has configured has such a low limit.
            self._doubt = "The invariants need the whole trace. Raise the simulation's trace_limit."
        if self._doubt:
            return replace(inconclusive(self._doubt), sentence=sentence)
        if reason := invariants.why_unexercised():
            return replace(inconclusive(reason), sentence=sentence, unseen=True)
        return replace(
            holds(f"{counted(len(invariants.names), 'invariant')} checked after every event."), sentence=sentence
        )


def _has_changed(reads: Reads, subjects: set[str]) -> bool:
    for subject in subjects:
        if subject in reads:
            for (reader, key), value in reads[subject].items():
                if reader(key) != value:
                    return True
    return False
