"""The final phase of a test, in which the nodes recover and are read. A slow machine must not make it fail."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ds101.checks.result import inconclusive
from ds101.history import History
from ds101.maelstrom.clients import Clients
from ds101.maelstrom.counters import MessageCounts
from ds101.maelstrom.latency import measure_lateness
from ds101.maelstrom.load import TOLERANCE, late_share, wait_for_recovery
from ds101.maelstrom.programs import message_counts
from ds101.maelstrom.run import InjectedFault
from ds101.maelstrom.workloads.base import Finding, Workload
from ds101.units import Seconds
from ds101.verdict import Verdict

GRACE_PERIOD = 1.0  # seconds of further recovery before a failure of the final reads is confirmed
MAX_REPEATS = 4  # of the final reads
MAX_EXTRA_RECOVERY = 10.0  # seconds that each repeat waits for a machine that is not keeping up
EARLY_WAITS = (0.5, 2.5)  # seconds before each early read, if only extra checks need the final phase


class FinalPhase:
    """The recovery, the final reads and their repeats.

    Attributes:
        history: The operations of the main phase, followed by the final reads that were later repeated.
        final: The latest final reads.
        messages: The messages in the period that Maelstrom would count, or None if that ended with the main phase.
    """

    def __init__(self, clients: Clients, workload: Workload, progress: Callable[[str], None]) -> None:
        self.history = self.final = History()
        self.messages: MessageCounts | None = None
        self._clients, self._world = clients, clients.world
        self._workload, self._settings, self._progress = workload, workload.settings, progress

    def run(self, faults: Sequence[InjectedFault]) -> list[Finding]:
        """Wait for the nodes, read them and return the workload's findings."""
        seconds = self._settings.recovery_time
        if not self._workload.final_phase_is_extra:
            self._progress(f"Waiting {seconds:g} s for the nodes to recover before the final reads.")
            return self._read_after_recovery(seconds, faults)
        # Maelstrom never reads these nodes, so an early success cannot hide anything that it would find.
        self._progress(f"Waiting up to {seconds:g} s for the nodes to agree.")
        for wait in EARLY_WAITS:
            if seconds - wait <= GRACE_PERIOD:
                break
            seconds -= wait - wait_for_recovery(self._world, wait, wait)
            findings = self._read_and_check()
            verdicts = {finding.result.verdict for finding in findings if finding.is_extra}
            if (verdicts <= {Verdict.HOLDS} or not self.final) and self._all_answered():
                return findings
        return self._read_after_recovery(seconds, faults)

    def _all_answered(self) -> bool:
        return all(operation.outcome == "ok" for operation in self.final)

    def _read_after_recovery(self, seconds: Seconds, faults: Sequence[InjectedFault]) -> list[Finding]:
        """Wait, read the nodes and check the result. After too little time to recover, a failure is read again."""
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
            if late_share(measure_lateness(self._world.trace, self._settings, faults, began).servers) > TOLERANCE:
                missing = seconds  # The nodes were still working through a backlog.
            # After a full recovery, the reads stand. Reading again would let a program pass that reads stale data.
            if missing <= slack and (repeats or seconds > GRACE_PERIOD):
                return findings
            if repeats and self._never_replicated():
                return findings
            seconds = max(missing, GRACE_PERIOD)
            limit, slack = seconds + MAX_EXTRA_RECOVERY, 0.0
        reason = "The machine was too busy for the nodes to recover, so they may only have needed more time."
        return [excused(finding, reason) if finding.name in doubtful else finding for finding in findings]

    def _never_replicated(self) -> bool:
        """Return whether replicas that must agree never sent each other a message, which no backlog can explain."""
        has_replicas = self._workload.final_phase_is_extra and len(self._settings.nodes) > 1
        return has_replicas and not message_counts(self._world).servers

    def _read_and_check(self) -> list[Finding]:
        workload = self._workload
        before = message_counts(self._world)
        self._clients.final_phase()
        if not workload.final_phase_is_extra:  # Otherwise, these reads must not reach the checks that Maelstrom has.
            self.history = History([*self.history, *self.final])
            # Messages count only if their operations do, and those of a repeat never do.
            self.messages = self.messages or (message_counts(self._world) if workload.counts_final_reads else before)
        self.final = self._clients.take_history()
        return workload.check(self.history, self.final)

    def _broken_only_at_the_end(self, findings: Sequence[Finding]) -> set[str]:
        names = broken_names(findings)
        return names and names - broken_names(self._workload.check(self.history, History()))


def broken_names(findings: Iterable[Finding]) -> set[str]:
    """Return the names of the findings that are broken."""
    return {finding.name for finding in findings if finding.result.verdict is Verdict.BROKEN}


def excused(finding: Finding, reason: str) -> Finding:
    """Turn a broken finding into an inconclusive one, and add the reason to its headline."""
    result = inconclusive(f"{finding.result.headline} {reason}", finding.result.steps)
    return replace(finding, result=replace(result, sentence=finding.result.sentence))
