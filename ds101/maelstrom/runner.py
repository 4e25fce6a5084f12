"""`run_test`, which starts the nodes, runs a workload with its faults, and collects the findings."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ds101.checks.result import broken, inconclusive
from ds101.cluster.cluster import Cluster
from ds101.errors import Mistake, NodeError
from ds101.history import History, Operation
from ds101.maelstrom.clients import Clients
from ds101.maelstrom.error_log import log_path, read_log
from ds101.maelstrom.load import TOLERANCE, CpuUsage, check_rate, late_messages, wait_for_recovery
from ds101.maelstrom.nemesis import Nemesis, check_faults
from ds101.maelstrom.programs import message_counts, nodes_with_services, program
from ds101.maelstrom.run import InjectedFault, Run
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.statistics import check_successes, message_figures, operation_figures
from ds101.maelstrom.workloads import WORKLOADS
from ds101.maelstrom.workloads.availability import check_availability
from ds101.maelstrom.workloads.base import Finding, Workload
from ds101.text import counted
from ds101.trace import Trace
from ds101.verdict import Verdict
from ds101.world.faults import ANY_NODE

GRACE_PERIOD = 1.0  # seconds of further recovery before a failure of the final reads is confirmed
MAX_REPEATS = 4  # of the final reads
MAX_EXTRA_RECOVERY = 10.0  # seconds that each repeat waits for a machine that is not keeping up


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
        world = Cluster(nodes_with_services(node_class, settings.node_count), seed=settings.seed)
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
        self._main = self._history = self._final = History()
        self._cpu_saturated = False
        self._messages = (0, 0)

    def run(self) -> Run:
        try:
            with self._world:
                self._main_phase()
                findings = self._final_phase() if self._workload.has_final_phase else None
        except NodeError as error:
            history = History([*self._history, *self._clients.take_history()])
            faults = tuple(self._nemesis.faults)
            return Run(self._settings, history, self._final, self._world.trace, (_protocol_finding(error),), {}, faults)
        return self._conclude(findings or self._workload.check(self._history, self._final))

    def _main_phase(self) -> None:
        settings, nemesis = self._settings, self._nemesis
        if settings.latency:  # As in Maelstrom, the clients' links have no delay, but those of the services do.
            self._world.link(ANY_NODE, ANY_NODE, delay=settings.latency)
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
        self._main = self._history = self._clients.take_history()
        self._messages = message_counts(self._world)

    def _final_phase(self) -> list[Finding]:
        """Wait, read the nodes and check the result. After too little time to recover, a failure is read again."""
        seconds = self._settings.recovery_time
        self._progress(f"Waiting {seconds:g} s for the nodes to recover before the final reads.")
        limit, slack = seconds, TOLERANCE * seconds
        for repeats in range(MAX_REPEATS + 1):
            if repeats:
                self._progress("The final reads failed a check. Repeating them, in case the nodes needed more time.")
            began = self._clients.now()
            missing = wait_for_recovery(self._world, seconds, limit)
            findings = self._read_and_check()
            doubtful = self._broken_only_at_the_end(findings)
            if not doubtful:
                return findings
            if late_messages(self._world.trace, self._settings, self._nemesis.faults, since=began) > TOLERANCE:
                missing = seconds  # The nodes were still working through a backlog.
            # After a full recovery, the reads stand. Reading again would let a program pass that reads stale data.
            if missing <= slack and (repeats or seconds > GRACE_PERIOD):
                return findings
            seconds = max(missing, GRACE_PERIOD)
            limit, slack = seconds + MAX_EXTRA_RECOVERY, 0.0
        reason = "The machine was too busy for the nodes to recover, so they may only have needed more time."
        return [_excused(finding, reason) if finding.name in doubtful else finding for finding in findings]

    def _read_and_check(self) -> list[Finding]:
        self._clients.final_phase()
        self._history, self._final = History([*self._history, *self._final]), self._clients.take_history()
        self._messages = message_counts(self._world)  # The nodes continue to gossip while the check runs.
        return self._workload.check(self._history, self._final)

    def _broken_only_at_the_end(self, findings: Sequence[Finding]) -> set[str]:
        names = _broken_names(findings)
        return names and names - _broken_names(self._workload.check(self._history, History()))

    def _conclude(self, findings: list[Finding]) -> Run:
        settings, history, final = self._settings, self._history, self._final
        trace, faults = self._world.trace, tuple(self._nemesis.faults)
        late_share = late_messages(trace, settings, faults)
        rate = check_rate(settings, self._clients.pacing, faults, late_share, self._cpu_saturated)
        if settings.availability is not None:
            kept_up = rate.result.verdict is Verdict.HOLDS
            findings.append(availability_of_running_nodes([*history, *final], settings.availability, faults, kept_up))
        findings += [check_successes(history, final), rate]
        if settings.nemesis:
            findings.append(check_faults(settings, faults))
        measurements = {
            **operation_figures(history, final, len(self._main), settings.time_limit),
            **message_figures(*self._messages, len(history) + len(final)),
            **self._workload.measurements(history, final),
        }
        return Run(settings, history, final, trace, tuple(findings), measurements, faults)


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
        if not _broken_names([check_availability(best_case, required)]):
            return _excused(finding, "The machine could not keep up, which may explain the timeouts.")
    return finding


def _broken_names(findings: Iterable[Finding]) -> set[str]:
    return {finding.name for finding in findings if finding.result.verdict is Verdict.BROKEN}


def _excused(finding: Finding, reason: str) -> Finding:
    result = inconclusive(f"{finding.result.headline} {reason}", finding.result.steps)
    return replace(finding, result=replace(result, sentence=finding.result.sentence))


def _protocol_finding(error: NodeError) -> Finding:
    headline, *details = str(error).splitlines()
    return Finding("protocol", broken(headline, [line.strip() for line in details]))
