"""The record of a finished test, from which the reports are made."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from ds101.history import History
from ds101.maelstrom.figures import Figures
from ds101.maelstrom.settings import Settings
from ds101.maelstrom.workloads.base import Finding
from ds101.trace import Trace
from ds101.units import Seconds
from ds101.verdict import Verdict


@dataclass(frozen=True)
class InjectedFault:
    """A fault that occurred during a test.

    Attributes:
        kind: "partition", "one-way-partition", "crash" or "pause".
        description: What happened, such as "n0 and n2 crashed".
        began: When it began, on the clock of the history and the trace.
        ended: When it ended, or None if it lasted until the end of the test.
        stopped: The nodes that it crashed or paused.
        is_shortened: Whether it was shorter than the interval calls for, so that it fit into the test.
    """

    kind: str
    description: str
    began: Seconds
    ended: Seconds | None = None
    stopped: tuple[str, ...] = ()
    is_shortened: bool = False

    def overlaps(self, start: Seconds, end: Seconds) -> bool:
        """Return whether the fault was active at any time from `start` to `end`."""
        return self.began <= end and (self.ended is None or start <= self.ended)


@dataclass(frozen=True)
class Run:
    """Everything that a test observed.

    Attributes:
        settings: The settings of the test.
        history: The operations of the main phase.
        final: The operations of the final phase.
        trace: The most recent events, including the messages between the nodes.
        findings: The result of each check. A protocol mistake is a broken finding named "protocol".
        measurements: Figures for the report, by their labels, in the order in which to show them.
        faults: The faults that were injected, in order.
        stderr: What each node wrote to its standard error, by the node's name.
        figures: The measurements that a limit can refer to, as numbers.
    """

    settings: Settings
    history: History
    final: History
    trace: Trace
    findings: tuple[Finding, ...]
    measurements: Mapping[str, str] = field(default_factory=dict)
    faults: tuple[InjectedFault, ...] = ()
    stderr: Mapping[str, str] = field(default_factory=dict)
    figures: Figures = field(default_factory=Figures)

    @property
    def verdict(self) -> Verdict:
        """Broken if any finding is broken, holds if all of them hold, and otherwise inconclusive."""
        verdicts = {finding.result.verdict for finding in self.findings}
        if Verdict.BROKEN in verdicts:
            return Verdict.BROKEN
        return Verdict.HOLDS if verdicts == {Verdict.HOLDS} else Verdict.INCONCLUSIVE

    def finding(self, name: str) -> Finding:
        """Return the finding with this name, or raise `KeyError` if there is none."""
        return {finding.name: finding for finding in self.findings}[name]
