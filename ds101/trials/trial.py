"""Trials, which specify a run as a value: the number of nodes, the seed, the workload and the fault schedule.

The same trial can run in a simulation, where its result is deterministic, or on real processes in real time.
"""

import base64
import zlib
from collections.abc import Callable, Collection, Generator, Iterable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TYPE_CHECKING, Any

import msgspec

from ds101.errors import Mistake, NodeError
from ds101.history import Call
from ds101.model.attribute_names import AttributeNames, ReportingDict
from ds101.model.known_names import NODE, KnownNames, deferring_unknown_names
from ds101.model.node import Node
from ds101.model.type_discovery import discover_types
from ds101.simulation import Simulation
from ds101.simulation.shared_memory import describe_sharing
from ds101.simulation.simulated_inputs import describe_real_input
from ds101.simulation.simulation import LATENCY
from ds101.trials.arguments import check_function, check_list, check_number, invalid
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule
from ds101.trials.faults.crash_sites import CrashSiteProbe
from ds101.trials.faults.fault_timeline import longest_delay
from ds101.trials.faults.lasting_crashes import audit_of_survivors, doomed_nodes
from ds101.trials.handler_errors import InvariantViolated, TrialSimulation
from ds101.trials.hash_order import split_hash_seed
from ds101.trials.run import Audit
from ds101.trials.run import Run as Run
from ds101.trials.run import Sent as Sent
from ds101.trials.run import Settings as Settings
from ds101.trials.scripts.script import Script
from ds101.trials.scripts.script_player import ScriptPlayer
from ds101.trials.trial_validation import CLIENTS_REMEDY, EVENTS_REMEDY, check_clients, check_latency, check_names
from ds101.trials.workload import AdaptiveRequest as AdaptiveRequest
from ds101.trials.workload import TimedCall as TimedCall
from ds101.trials.workload import Workload as Workload
from ds101.trials.workload import steps_of, workload_as_json, workload_from_json
from ds101.units import Seconds
from ds101.world import World
from ds101.world.faults import Link
from ds101.world.message_tracing import tracing_whole_messages
from ds101.world.name_validation import classes_by_name
from ds101.world.watchdog import handler_timeout

if TYPE_CHECKING:
    from ds101.trials.invariants import Invariants

Classes = type[Node] | Mapping[str, type[Node]]
Nodes = Classes | Callable[[Settings], Classes]  # A function builds the classes from a trial's settings.
NO_FAULTS = FaultSchedule((), 0.0)
MAX_EVENTS = 200_000  # A simulated run with more events counts as a message storm.
ANY_FAULT = "fault"  # The kind of a custom fault type, which any fault that occurs may belong to.


@dataclass(frozen=True)
class Declaration:
    """What the system of a generated trial declares. Any one trial has only some of these faults, or none.

    Attributes:
        fault_kinds: The kinds of fault that the system permits.
        crashable: The nodes that may crash in the middle of a handler.
    """

    fault_kinds: tuple[str, ...] = ()
    crashable: tuple[str, ...] = ()


NO_DECLARATION = Declaration()


@dataclass(frozen=True, init=False)
class Trial:
    """The specification of a run.

    Args:
        n: The number of nodes, or None if the nodes are given by name.
        seed: The seed for all random choices.
        seconds: The minimum duration of the run, on the world's clock.
        workload: Each client's list of `Call`s, as a mapping from client names (as for `World.run`) or as pairs.
        faults: The fault schedule. By default, there are no faults.
        latency: The (low, high) range of message delays in a simulation, in seconds.
        settings: Constants for the function that builds the nodes, if the trial is run with such a function.
        settle: How long to wait after all faults and operations have ended and all delayed messages have arrived.
        audit: Clients that make their calls after that, in the same form as `workload`. They avoid a node that is down
            after a "no restart" event.
        declared: What the system declares, if the trial was generated. It does not affect the run.
        script: The steps that an `Adversary` has chosen. They take the place of the clients and the fault schedule.
        invariants: For internal use. It lets the trials that shrinking derives from this one end at a violation too.

    Raises:
        Mistake: If the mapping gives a client's calls as a generator, which could be used only once.
    """

    n: int | None
    seed: int = 0
    seconds: Seconds = 1.0
    workload: Workload = ()
    faults: FaultSchedule = NO_FAULTS
    latency: tuple[Seconds, Seconds] = LATENCY
    settings: tuple[tuple[str, Any], ...] = ()
    settle: Seconds = 0.0
    audit: Workload = ()
    declared: Declaration = field(default=NO_DECLARATION, compare=False)
    script: Script | None = field(default=None, hash=False)
    invariants: "Invariants | None" = field(default=None, compare=False)

    def __init__(
        self,
        n: int | None,
        seed: int = 0,
        seconds: Seconds = 1.0,
        workload: Workload | Mapping[str, Sequence[Call]] = (),
        faults: FaultSchedule = NO_FAULTS,
        latency: tuple[Seconds, Seconds] = LATENCY,
        *,
        settings: Settings | tuple[tuple[str, Any], ...] = (),
        settle: Seconds = 0.0,
        audit: Workload | Mapping[str, Sequence[Call]] = (),
        declared: Declaration = NO_DECLARATION,
        script: Script | None = None,
        invariants: "Invariants | None" = None,
    ) -> None:
        vars(self).update(n=n, seed=seed, seconds=seconds, workload=_pairs(workload), faults=faults, latency=latency)
        vars(self).update(settings=_constants(settings), settle=settle, audit=_pairs(audit), declared=declared)
        vars(self).update(script=script, invariants=invariants)

    def classes(self, nodes: Nodes) -> dict[str, type[Node]]:
        """Return the class of each node in this trial, by name."""
        return classes_by_name(self.build(nodes), self.n)

    def build(self, nodes: Nodes) -> Classes:
        """Apply `nodes` to the trial's settings if it is a function, and otherwise return it unchanged."""
        return nodes(dict(self.settings)) if callable(nodes) and not isinstance(nodes, type) else nodes

    def run(
        self, nodes: Nodes, world: Callable[..., World] | None = None, *, watch: bool = True, invariants: Any = ()
    ) -> Run:
        """Run the trial.

        Args:
            nodes: A node class, a mapping from node names to classes, or a function from the settings to either.
            world: The class or function that creates the world, such as `Cluster`. The default is a simulation.
            watch: False to make the default simulation faster, by not recording changes to the nodes' attributes.
            invariants: As for `first_failure`. They need a simulation. Their verdict is `run.invariant_result`.

        Returns:
            The run. If a handler raised an exception, the run's `error` describes it.

        Raises:
            Mistake: If a field of the trial is invalid, if a call or a fault names an unknown node or type, or if
                simulated nodes change a variable that they share or read a real clock or generator.
        """
        if world is not None and not callable(world):
            raise invalid("world", world, "Pass the class itself, such as Cluster.")
        trial = self._checking(invariants_from(invariants))
        with tracing_whole_messages():  # A check cannot verify what the trace omits.
            run = trial.run_unchecked(self.validated(nodes), world, watch=watch)
        if run.shared_variables:
            raise Mistake(describe_sharing(run.shared_variables))
        if run.real_input:
            raise Mistake(run.real_input)
        return run

    def _checking(self, invariants: "Invariants | None") -> Trial:
        """Return a trial whose runs check these invariants."""
        return self if invariants is self.invariants else replace(self, invariants=invariants)

    def validated(self, nodes: Nodes) -> Classes:
        """Return the result of `build`, or raise `Mistake` if the trial is not valid for these nodes."""
        self._check_fields(nodes)
        built = self.build(nodes)
        self._check_faults(built)
        return built

    def _check_fields(self, nodes: Nodes) -> None:
        check_number("seconds", self.seconds)
        check_number("settle", self.settle)
        check_latency(self.latency)
        if not isinstance(self.seed, int | float | str | None):
            raise invalid("seed", self.seed, "Use an integer.")
        check_clients("workload", self.workload)
        check_clients("audit", self.audit)
        if not isinstance(self.faults, FaultSchedule):
            raise invalid("faults", self.faults, "Use FaultSchedule(events, seconds). Fault types belong in a System.")
        check_list("FaultSchedule.steps", self.faults.steps, FaultEvent, EVENTS_REMEDY)
        check_number("FaultSchedule.seconds", self.faults.seconds)
        if self.script is not None and not isinstance(self.script, Script):
            raise invalid("script", self.script, "Leave it out. Only an Adversary creates trials with a script.")
        if self.script is not None and (self.workload or self.audit or self.faults.steps):
            raise Mistake("A trial with a script cannot also have a workload, an audit or a fault schedule.")
        if callable(nodes) and not isinstance(nodes, type):
            check_function("nodes", nodes, "Pass a node class, classes by name, or a function of the settings.")

    def _check_faults(self, nodes: Nodes) -> None:
        classes = self.classes(nodes)
        known = KnownNames(tuple(classes), tuple(self.clients))
        for node in self.declared.crashable:
            known.check(NODE, node)
        for event in self.faults.steps:
            check_names(event.action, known, classes.values())

    def run_unchecked(self, nodes: Nodes, world: Callable[..., World] | None = None, *, watch: bool = True) -> Run:
        """Run the trial without validating it, because it is derived from a valid trial or belongs to a lab."""
        with handler_timeout() if world is None else nullcontext():
            simulation = partial(TrialSimulation, latency=self.latency, watch=watch, most_events=MAX_EVENTS)
            return self._run_in(world or simulation, nodes)

    def _run_in(self, make_world: Callable[..., World], nodes: Nodes) -> Run:
        # A fault may name a client that is not in this trial. `first_failure` raises an error for such a name only if
        # the client is in none of the trials.
        nodes = self.build(nodes)
        probe = CrashSiteProbe(self.faults.steps)
        with deferring_unknown_names(), probe.installed(), make_world(nodes, self.n, seed=self.seed) as running:
            classes = classes_by_name(nodes, self.n)
            monitor = self.invariants.attach(running) if self.invariants else None
            error: NodeError | None
            audits = tuple[Audit, ...]()
            if monitor and monitor.violation is not None:  # The initial state violates an invariant.
                error = _unreported_error(running) or InvariantViolated()
            elif self.script is None:
                error = self._execute(running, probe, classes)
            else:
                error, audits = _play(self.script, running, probe)
            seconds = self.seconds
            if isinstance(error, InvariantViolated):
                error = None
                seconds = running._engine.now()
            elif error is None:
                seconds = max(seconds, running._engine.now()) if self.settle else seconds + _injection_time(running)
            check_name = AttributeNames(classes.values()).check
            up = [node for node in running.nodes if running.condition(node) == "running"]
            states = {node: ReportingDict(running.state(node), check_name) for node in up}
            types = running._engine.types
            settings = dict(self.settings)
            trace = running.trace
            history = running.history
            shared = tuple(running._simulated.shared_memory.changed) if isinstance(running, Simulation) else ()
            reading = running._simulated.real_inputs.found if isinstance(running, Simulation) else None
            return Run(
                trace, history, states, error, types, seconds, classes, settings, probe.visits, audits,
                shared_variables=shared, real_input=describe_real_input(reading),
                invariant_result=monitor.result() if monitor else None,
            )  # fmt: skip

    def _execute(self, world: World, probe: CrashSiteProbe, classes: Mapping[str, type[Node]]) -> NodeError | None:
        finished: list[bool] = []
        now = world._engine.now
        began = world._engine.now()

        def elapsed() -> Seconds:  # The workload must keep its place in the fault schedule, however slow a restart is.
            return now() - began - _injection_time(world)

        has_ending = bool(self.settle or self.audit)
        seconds = max([self.seconds, *(step.at for step in self.faults.steps)]) if has_ending else self.seconds
        try:
            probe.attach(world)
            self.faults.begin(world)
            world.later(seconds, lambda: finished.append(True))
            world.run({name: steps_of(calls, world.nodes, elapsed) for name, calls in self.workload})
            world.wait_until(lambda: finished, timeout=2 * seconds + 1.0)
            probe.disarm()
            if has_ending:
                world.wait(max(0.0, probe.last_restart - now(), self._remaining_delay(world)) + self.settle)
                doomed = doomed_nodes(self.faults.steps).intersection(world.nodes)
                dead = {node for node in doomed if world.condition(node) == "crashed"}
                survivors = [node for node in world.nodes if node not in dead]
                audit = audit_of_survivors(self.audit, dead, classes)
                world.run({name: steps_of(calls, survivors, elapsed) for name, calls in audit})
        except NodeError as error:  # The run keeps the error, and the evidence counts it.
            return _unreported_error(world) or error
        return None

    def _remaining_delay(self, world: World) -> Seconds:
        """Return the time until the messages that are now in flight will have arrived."""
        if isinstance(world, Simulation):
            return max(world._simulated.in_flight().values(), default=0.0) - world.now
        # The subclasses of `Link` delay nothing on real processes.
        return sum(longest_delay(step.action) for step in self.faults.steps if type(step.action) is Link)

    @property
    def clients(self) -> dict[str, list[Call]]:
        """The calls of every client, in the workload or in the audit."""
        return {name: list(calls) for name, calls in (*self.workload, *self.audit)}

    @property
    def operations(self) -> int:
        """The total number of calls in the workload, or of requests in the script."""
        if self.script is not None:
            return self.script.requests
        return sum(len(calls) for _, calls in self.workload)

    def with_workload(self, workload: Workload) -> Trial:
        """Return a copy of the trial with a different workload, leaving out clients that have no calls."""
        return replace(self, workload=tuple((name, calls) for name, calls in workload if calls))

    def abbreviated(self, at_least: Seconds = 0.0) -> Trial:
        """Return a trial that skips most of the final wait of its script. Its failure is no proof of a bug."""
        return replace(self, script=self.script.abbreviated(at_least)) if self.script else self

    def line(self) -> str:
        """Encode the whole trial as one line of text, which `trial_from` decodes."""
        content: list[Any] = [self.n, self.seed, self.seconds, self.latency]
        content += [workload_as_json(self.workload), self._faults_as_json()]
        if self.settings or self.settle or self.audit or self.script:
            content += [self.settings, self.settle, workload_as_json(self.audit)]
        if self.script:
            content.append(self.script.as_json())
        return base64.urlsafe_b64encode(zlib.compress(msgspec.json.encode(content), 9)).decode().rstrip("=")

    def _faults_as_json(self) -> list[Any]:
        return [self.faults.seconds, [[step.at, step.verb, step.arguments, step.fault] for step in self.faults.steps]]

    def __repr__(self) -> str:
        nodes = "named nodes" if self.n is None else f"{self.n} nodes"
        if self.script is not None:
            return f"<trial: {nodes}, seed {self.seed}, a script of {len(self.script.steps)} steps>"
        faults = len(self.faults.faults)
        return (
            f"<trial: {nodes}, seed {self.seed}, {self.seconds:g} s, "
            f"{self.operations} operations, {faults} fault{'' if faults == 1 else 's'}>"
        )


def invariants_from(functions: Any, allow_exceptions: bool = False) -> "Invariants | None":
    """Return the invariants in an `invariants=` argument, or None if there are none."""
    if isinstance(functions, Collection) and not functions:
        return None
    from ds101.trials.invariants import Invariants  # It loads the model checker, which other trials do not need.

    invariants = Invariants(functions, allow_exceptions)
    return invariants if invariants.predicates else None


def check_failing_trial(trial: object, nodes: Nodes) -> None:
    """Raise `Mistake` unless the value is a valid trial. Its faults may name nodes that only other trials have."""
    if trial is None:
        raise Mistake("The trial is None. found.trial is None unless a trial failed, so check found.verdict first.")
    if not isinstance(trial, Trial):
        raise invalid("trial", trial, "Pass a Trial, such as found.trial.")
    trial._check_fields(nodes)
    if trial.faults.steps:
        with deferring_unknown_names():
            trial._check_faults(nodes)


def _play(script: Script, world: World, probe: CrashSiteProbe) -> tuple[NodeError | None, tuple[Audit, ...]]:
    """Perform a script, and return the error that ended it, if any, with its audits."""
    if not isinstance(world, Simulation):
        raise Mistake("The adversary's trials run only in a simulation. For real processes, use FullTrials.")
    player = ScriptPlayer(world, script)
    probe.attach(world)
    probe.delegate = player.crashes_at
    try:
        player.play()
    except NodeError as error:
        return _unreported_error(world) or error, tuple(player.audits)
    return None, tuple(player.audits)


def _injection_time(world: World) -> Seconds:
    """Return the time that the events of the fault schedule have taken, which is 0 in a simulation."""
    return getattr(world._engine, "untimed", 0)


def _unreported_error(world: World) -> NodeError | None:
    """Return an earlier error that no client was waiting for, which would otherwise be raised when the world closes."""
    try:
        world._engine.raise_pending_errors()
    except NodeError as error:
        return error
    return None


def _constants(settings: Any) -> tuple[tuple[str, Any], ...]:
    try:
        return tuple((name, _as_tuples(value)) for name, value in dict(settings).items())
    except TypeError, ValueError:
        raise invalid("settings", settings, 'Use a dict of constants, such as {"TIMEOUT": 0.1}.') from None


def _pairs(workload: Workload | Mapping[str, Sequence[Call]]) -> Workload:
    if isinstance(workload, Mapping):
        return tuple((name, _calls(name, steps)) for name, steps in workload.items())
    return workload


def _calls(client: str, steps: Any) -> tuple[Call, ...]:
    if isinstance(steps, Generator):
        raise Mistake(f"The calls of {client} must be a list, not a generator, because a trial can run several times.")
    if not isinstance(steps, Iterable):
        raise invalid(f"workload[{client!r}]", steps, CLIENTS_REMEDY)
    return tuple(steps)


def trial_from(line: str, nodes: Nodes, default_settings: Settings | None = None) -> Trial:
    """Decode a trial from its line.

    Args:
        line: The text that `Trial.line` returned.
        nodes: A node class, or classes by name, with the same message types as the original nodes.
        default_settings: The settings to use if the line has none.

    Returns:
        The trial.

    Raises:
        Mistake: If the line is not a valid trial for these nodes.
    """
    try:
        encoded, _ = split_hash_seed(line)
        padded = encoded + "=" * (-len(encoded) % 4)
        n, seed, seconds, latency, workload, schedule, *rest = msgspec.json.decode(
            zlib.decompress(base64.urlsafe_b64decode(padded))
        )
        settings, settle, audit, *scripts = rest or ((), 0.0, [])
        steps = tuple(FaultEvent(at, verb, _as_tuples(arguments), fault) for at, verb, arguments, fault in schedule[1])
        trial = Trial(n, seed, seconds, latency=_as_tuples(latency), faults=FaultSchedule(steps, schedule[0]))
        trial = replace(trial, settings=settings or tuple((default_settings or {}).items()), settle=settle)
        types = discover_types(*trial.classes(nodes).values())
        script = Script.from_json(scripts[0], types) if scripts else None
        return replace(
            trial, workload=workload_from_json(workload, types), audit=workload_from_json(audit, types), script=script
        )
    except (ValueError, TypeError, LookupError, zlib.error, msgspec.DecodeError) as error:
        raise Mistake(
            f"{line[:20]!r}... is not a valid trial for these nodes ({error}). Make sure to copy the whole line."
        ) from None


def _as_tuples(value: Any) -> Any:
    return tuple(map(_as_tuples, value)) if isinstance(value, list | tuple) else value
