"""`run_test`, which starts the nodes, runs a workload with its faults, and collects the findings."""

import itertools
import math
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path

from ds101.checks.result import broken
from ds101.cluster.cluster import Cluster
from ds101.errors import Mistake, NodeError
from ds101.history import History, Operation
from ds101.maelstrom.clients import Clients
from ds101.maelstrom.error_log import log_path, read_log
from ds101.maelstrom.figures import Figures, Percentiles
from ds101.maelstrom.final_phase import FinalPhase, broken_names, excused
from ds101.maelstrom.latency import Lateness, latency_link, measure_lateness
from ds101.maelstrom.load import CpuUsage, blocked_periods, check_rate, delays_explain_waits, late_share
from ds101.maelstrom.nemesis import Nemesis, check_faults
from ds101.maelstrom.programs import message_counts, nodes_with_services, program
from ds101.maelstrom.run import InjectedFault, Run
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.statistics import check_successes, message_figures, operation_figures, timing_figures
from ds101.maelstrom.workloads import WORKLOADS
from ds101.maelstrom.workloads.availability import check_availability
from ds101.maelstrom.workloads.base import Finding, Workload
from ds101.text import counted
from ds101.trace import Trace
from ds101.verdict import Verdict


def run_test(settings: Settings, folder: Path, progress: Callable[[str], None] = lambda _: None) -> Run:
    """Test a program.

    Args:
        settings: The settings of the test.
        folder: Where to create a new folder for the nodes' files and logs.
        progress: A function that receives a line of text at each stage.

    Returns:
        The record of the test. If the program exited or violated the protocol, its only finding says so.

    Raises:
        Mistake: If the program cannot be executed, or if the folder cannot be created.
        LaunchError: If the machine cannot start the nodes.
    """
    workload = WORKLOADS[settings.workload](settings)
    nodes_folder = new_folder(folder, "nodes")
    node_class = program(settings.command, folder=nodes_folder, setup=workload.setup())
    progress(f"Starting {counted(settings.node_count, 'node')} with seed {settings.seed}.")
    try:
        world = Cluster(nodes_with_services(node_class, len(settings.nodes), names=settings.nodes), seed=settings.seed)
    except NodeError as error:
        run = Run(settings, History(), History(), Trace([], settings.nodes), (_protocol_finding(error),))
    else:
        run = _Test(world, workload, progress).run()
    logs = {node: read_log(log_path(nodes_folder, node)).decode(errors="replace") for node in settings.nodes}
    return replace(run, stderr=logs)


def new_folder(parent: Path, name: str) -> Path:
    """Create an empty folder, adding a number to its name if that is taken, so that no file is ever overwritten."""
    try:
        parent.mkdir(parents=True, exist_ok=True)
        for number in itertools.count(1):
            folder = parent / (name if number == 1 else f"{name}-{number}")
            with suppress(FileExistsError):
                folder.mkdir()
                break
    except OSError as error:
        raise Mistake(f"Cannot create a folder in {parent}: {error.strerror}. Choose another --output.") from None
    return folder


class _Test:
    """One test on a running cluster, which it closes at the end."""

    def __init__(self, world: Cluster, workload: Workload, progress: Callable[[str], None]) -> None:
        self._world, self._workload, self._progress = world, workload, progress
        self._settings = workload.settings
        self._clients = Clients(world, workload)
        self._nemesis = Nemesis(self._clients, self._settings, progress)
        self._phase = FinalPhase(self._clients, workload, progress)
        self._main = History()
        self._began = 0.0
        self._cpu_saturated = False
        self._messages = (0, 0)

    def run(self) -> Run:
        try:
            with self._world:
                self._main_phase()
                findings = self._phase.run(self._nemesis.faults) if self._workload.has_final_phase else None
        except NodeError as error:
            history = History([*self._phase.history, *self._clients.take_history()])
            final, faults = self._phase.final, tuple(self._nemesis.faults)
            return Run(self._settings, history, final, self._world.trace, (_protocol_finding(error),), {}, faults)
        return self._conclude(findings or self._workload.check(self._main, History()))

    def _main_phase(self) -> None:
        settings, nemesis = self._settings, self._nemesis
        if settings.latency:
            self._world.hold(latency_link(settings))
        self._began = self._clients.now()
        self._progress(f"Sending {settings.rate:g} requests per second for {settings.time_limit:g} s.")
        usage = CpuUsage()
        try:
            nemesis.start()
            self._clients.main_phase()
            self._cpu_saturated = CpuUsage().saturated_since(usage)
            self._clients.drain()
            self._world.wait_until(lambda: not nemesis.is_alive(), timeout=math.inf)  # A restart has its own timeout.
        finally:
            nemesis.cancel()
        if nemesis.error:
            raise nemesis.error
        self._main = self._phase.history = self._clients.take_history()
        self._workload.prepare_final_phase(self._main)
        self._messages = message_counts(self._world)

    def _conclude(self, findings: list[Finding]) -> Run:
        settings, history, final = self._settings, self._phase.history, self._phase.final
        trace, faults = self._world.trace, tuple(self._nemesis.faults)
        lateness = measure_lateness(trace, settings, faults, self._began)
        rate, kept_up = self._check_rate(faults, lateness)
        required = History() if self._workload.final_phase_is_extra else final
        if settings.availability is not None:
            operations = [*history, *required]
            findings.append(availability_of_running_nodes(operations, settings.availability, faults, kept_up))
        findings += [check_successes(history, required), rate]
        if settings.nemesis:
            findings.append(check_faults(settings, faults, [*history, *final]))
        figures, measurements = self._measure([*history, *required], lateness)
        return Run(settings, history, final, trace, tuple(findings), measurements, faults, figures=figures)

    def _check_rate(self, faults: Sequence[InjectedFault], lateness: Lateness) -> tuple[Finding, bool]:
        """Return the finding about the rate, and whether the machine is free of blame for any timeouts."""
        blocked = blocked_periods(self._main, faults, self._settings.timeout)
        check = partial(check_rate, self._settings, self._clients.pacing, blocked, late_share(lateness.servers))
        is_delayed = delays_explain_waits(self._main, lateness.servers + lateness.clients, sum(self._messages))
        # A program can lack CPU time while its messages are punctual, so a timeout gets the benefit of the doubt.
        return check(self._cpu_saturated and is_delayed), check(self._cpu_saturated).result.verdict is Verdict.HOLDS

    def _measure(self, operations: Sequence[Operation], lateness: Lateness) -> tuple[Figures, dict[str, str]]:
        """Return the figures as numbers and as text. Retries and repeats would flatter the figures per operation."""
        workload, history, final = self._workload, self._phase.history, self._phase.final
        main = sum(operation.request.type not in workload.follow_ups for operation in self._main)
        total = main + (len(workload.final_readers()) if workload.counts_final_reads else 0)
        between_servers, with_clients = self._phase.messages or self._messages
        figures = Figures(
            messages_per_operation=between_servers / total if total else None,
            stable_latency=workload.stable_latency(history, final),
            lateness=Percentiles.of(lateness.servers),
        )
        return figures, {
            **operation_figures(operations, main, total, self._settings.time_limit),
            **message_figures(between_servers, with_clients, total, figures.lateness),
            **timing_figures(History(operations).waits, figures, lateness),
            **workload.measurements(history, final),
        }


def availability_of_running_nodes(
    operations: Iterable[Operation], required: float, faults: Sequence[InjectedFault], kept_up: bool
) -> Finding:
    """Check the availability of the running nodes. No program can answer while it is crashed or paused."""
    relevant = [
        operation
        for operation in operations
        if operation.reply is not None
        or not any(
            operation.node in fault.stopped and fault.overlaps(operation.began, operation.ended or operation.began)
            for fault in faults
        )
    ]
    finding = check_availability(relevant, required)
    if finding.result.verdict is Verdict.BROKEN and not kept_up:
        best_case = [
            replace(operation, outcome="ok") if operation.reply is None else operation for operation in relevant
        ]
        if not broken_names([check_availability(best_case, required)]):
            return excused(finding, "The machine could not keep up, which may explain the timeouts.")
    return finding


def _protocol_finding(error: NodeError) -> Finding:
    headline, *details = str(error).splitlines()
    return Finding("protocol", broken(headline, [line.strip() for line in details]))
