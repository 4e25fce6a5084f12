"""The evidence behind the verdict of some trials: what their runs exercised, and what they left out.

>>> print(Evidence(trials=9, operations=40, completed=38, faults={"crash": 5}, declared_faults=("crash", "pause")))
38 of 40 operations completed; 5 crashes injected, but no pause; no trial abandoned or inconclusive
>>> print(Evidence(trials=1, steps=3, faults={"mid-handler crash": 1}, declared_faults=("crash",)))
no operations, 3 events; 1 mid-handler crash injected, but no other crash; no trial abandoned or inconclusive
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace

from ds101.checks.result import CheckResult
from ds101.event import Event
from ds101.history import Operation
from ds101.simulation.shared_memory import describe_sharing
from ds101.text import counted, join_names
from ds101.trials.fault_actions import Crash, FaultKindName, NoRestart
from ds101.trials.fault_event import ACTIONS
from ds101.trials.faults.fault_timeline import LinkFault, fault_of
from ds101.trials.faults.lasting_crashes import audit_of_survivors, doomed_nodes
from ds101.trials.handler_errors import has_handler_error
from ds101.trials.trial import ANY_FAULT, Run, Trial
from ds101.trials.workload import AdaptiveRequest
from ds101.world.faults import Partition

EVENT_KINDS = {
    "pause": FaultKindName.PAUSE,
    "partition": FaultKindName.PARTITION,
    "link": FaultKindName.LINK,
    "skew": FaultKindName.SKEW,
}
NETWORK_KINDS = (FaultKindName.PARTITION, FaultKindName.LINK)


@dataclass(frozen=True)
class Evidence:
    """What some trials exercised. `str` summarizes it in one line, and `+` combines the evidence of several trials.

    Attributes:
        trials: The number of trials that ran.
        operations: The number of calls that clients made, including those of the audit.
        completed: The number of those calls that received a reply.
        steps: The number of messages and timers that nodes handled. Without `@on` handlers, restarts count instead.
        faults: The number of faults of each kind that occurred in the runs. `FaultKindName` lists the kinds.
        declared_faults: The kinds of fault that the trials or their systems declared.
        effective_faults: The kinds in `faults`, without partitions or link faults if they applied to no message.
        abandoned: The number of trials that ended in a message storm.
        inconclusive: The number of other trials for which the check was inconclusive.
        exceptions: The number of trials that ended early with an error in a handler.
        requests: The types of the requests that clients sent.
        answered: Those of the types of which at least one request received a reply.
        real_input: A description of a real clock or generator that a handler read, if there is one.
        shared_variables: The variables that the simulated nodes share, and changed in these or earlier runs.
        unaudited: The number of trials that were checked although a request of their audit was never sent.
        order_doubt: The reason that the runs may differ under another hash seed, or an empty string.
    """

    trials: int = 0
    operations: int = 0
    completed: int = 0
    steps: int = 0
    faults: Mapping[str, int] = field(default_factory=dict, hash=False)
    declared_faults: tuple[str, ...] = ()
    effective_faults: tuple[str, ...] = ()
    abandoned: int = 0
    inconclusive: int = 0
    exceptions: int = 0
    requests: tuple[str, ...] = ()
    answered: tuple[str, ...] = ()
    real_input: str = field(default="", kw_only=True)
    shared_variables: tuple[str, ...] = ()
    unaudited: int = 0
    order_doubt: str = ""

    @property
    def unanswered(self) -> tuple[str, ...]:
        """The types of request that were sent but never received a reply."""
        return tuple(name for name in self.requests if name not in self.answered)

    @property
    def missing_faults(self) -> tuple[str, ...]:
        """The kinds of fault that were declared but never occurred."""
        missing = tuple(kind for kind in self.declared_faults if kind not in self.faults and kind != ANY_FAULT)
        return missing if missing or self.faults else self.declared_faults

    def __add__(self, other: Evidence) -> Evidence:
        return Evidence(
            trials=self.trials + other.trials,
            operations=self.operations + other.operations,
            completed=self.completed + other.completed,
            steps=self.steps + other.steps,
            faults=dict(sorted((Counter(self.faults) + Counter(other.faults)).items())),
            declared_faults=_distinct([*self.declared_faults, *other.declared_faults]),
            effective_faults=_distinct([*self.effective_faults, *other.effective_faults]),
            abandoned=self.abandoned + other.abandoned,
            inconclusive=self.inconclusive + other.inconclusive,
            exceptions=self.exceptions + other.exceptions,
            requests=_distinct([*self.requests, *other.requests]),
            answered=_distinct([*self.answered, *other.answered]),
            real_input=self.real_input or other.real_input,
            shared_variables=_distinct([*self.shared_variables, *other.shared_variables]),
            unaudited=self.unaudited + other.unaudited,
            order_doubt=self.order_doubt or other.order_doubt,
        )

    def __str__(self) -> str:
        clauses = [self._operations_text(), self._faults_text()]
        if self.effective_faults and (idle := self._idle_faults()):
            clauses.append(f"no {join_names(idle, 'or')} affected a message")
        outcomes = {
            "abandoned": self.abandoned,
            "inconclusive": self.inconclusive,
            "ended by an exception": self.exceptions,
            "not fully audited": self.unaudited,
        }
        unusual = [f"{counted(count, 'trial')} {outcome}" for outcome, count in outcomes.items() if count]
        clauses.append(", ".join(unusual) or "no trial abandoned or inconclusive")
        return "; ".join(clauses)

    def why_insufficient(self) -> str:
        """Return the reason that these trials are no evidence of correctness, or else an empty string."""
        if not self.trials:
            return "There were no trials. An iterator over trials can be used only once."
        if self.shared_variables:
            return describe_sharing(self.shared_variables)
        if self.real_input or self.order_doubt:
            return self.real_input or self.order_doubt
        if self.operations and not self.completed:
            return (
                f"The clients made {counted(self.operations, 'call')}, but no call completed. "
                "Make the nodes reply, or give the calls a longer timeout."
            )
        if self.unanswered:
            return (
                f"No {join_names(self.unanswered, 'or')} request completed in any run. "
                "Make the nodes reply, give the calls a longer timeout, or run more trials."
            )
        if self.unaudited:
            return (
                f"The audit was incomplete in {self.unaudited:,} of {counted(self.trials, 'trial')}, because a node "
                "was dead and no survivor had its class, or because a stall or an exception came first. "
                "Send each request of the audit to a node that survives, and check that the nodes reply."
            )
        if not self.steps:
            return "No handler ran. Give the clients operations, or send a message or set a timer in start."
        if self.declared_faults and not self.faults:
            return (
                f"Faults were declared, but no {join_names(self.missing_faults, 'or')} occurred in any run. "
                "Run more trials, check that the faults can apply to these nodes, or remove the faults."
            )
        if self.faults and not self.effective_faults:
            return (
                f"No {join_names(self._idle_faults(), 'or')} affected a message, and no other fault occurred. "
                "These faults apply only to the links between nodes, unless they name a client."
            )
        return ""

    def _idle_faults(self) -> list[str]:
        return [kind for kind in self.faults if kind not in self.effective_faults]

    def _operations_text(self) -> str:
        if not self.operations:
            return f"no operations, {counted(self.steps, 'event')}"
        return f"{self.completed:,} of {counted(self.operations, 'operation')} completed"

    def _faults_text(self) -> str:
        if not self.faults:
            return "no faults injected"
        injected = join_names(_counted_faults(count, kind) for kind, count in self.faults.items())
        names = {FaultKindName.CRASH.value: "other crash"} if any("crash" in kind for kind in self.faults) else {}
        kinds = [names.get(kind, kind) for kind in self.missing_faults]
        missing = f", but no {join_names(kinds, 'or')}" if kinds else ""
        return f"{injected} injected{missing}"


def evidence_of(trial: Trial, run: Run) -> Evidence:
    """Return the evidence of one run, without anything that depends on a check."""
    has_handlers = any(cls.__ds101_handlers__ for cls in run.classes.values())
    step_kinds = ("deliver", "fire") if has_handlers else ("restart",)
    steps = 0
    faults = Counter[str]()
    for event in run.trace:
        if event.kind in step_kinds:
            steps += event.node in run.classes
        elif event.kind != "send" and (kind := _injected_fault(event)):
            faults[kind.value] += 1
    faults = _with_permanent_crashes(faults, trial, run)
    completed = [operation for operation in run.history if operation.outcome == "ok"]
    if trial.script is not None:  # A redirect completes nothing.
        completed = [operation for operation in completed if trial.script.is_reply(operation.reply)]
    # A crash that lasts counts only as a permanent crash, which is the kind of its `NoRestart`.
    lasting = {step.fault for step in trial.faults.steps if isinstance(step.action, NoRestart)}
    declaring = (step for step in trial.faults.steps if not (isinstance(step.action, Crash) and step.fault in lasting))
    scheduled = (ACTIONS[step.verb].kind for step in declaring)
    is_abandoned = run.error is not None and not has_handler_error(run)
    return Evidence(
        trials=1,
        operations=len(run.history),
        completed=len(completed),
        steps=steps,
        faults=dict(sorted(faults.items())),
        declared_faults=_distinct([*trial.declared.fault_kinds, *filter(None, scheduled)]),
        effective_faults=_distinct(kind for kind in faults if kind not in NETWORK_KINDS or _affects_message(run, kind)),
        abandoned=int(is_abandoned),
        exceptions=int(has_handler_error(run)),
        requests=_request_types(run.history),
        answered=_request_types(completed),
        real_input=run.real_input,
        shared_variables=_distinct(run.shared_variables),
        unaudited=int(not is_abandoned and _lacks_audit(trial, run)),
    )


def _lacks_audit(trial: Trial, run: Run) -> bool:
    """Return whether some request of the audit went to no node. A check of its replies would then hold vacuously."""
    if trial.script is not None:  # A stall ends the script before the adversary's last reads.
        return has_handler_error(run) or any(audit.unanswered is not None for audit in run.audits)
    planned = [call.request for _, calls in trial.audit for call in calls]
    adapted = audit_of_survivors(trial.audit, doomed_nodes(trial.faults.steps) - run.states.keys(), run.classes)
    kept = [call.request for _, calls in adapted for call in calls]
    auditors = dict(trial.audit)
    sent = [operation.request for operation in run.history if operation.client in auditors]
    # An adaptive request is sent in another form, so only the number of calls shows that it was.
    sent += [request for request in kept if isinstance(request, AdaptiveRequest) and len(sent) >= len(kept)]
    return any(request not in sent for request in planned)


def noting_sharing(failure: CheckResult, run: Run) -> CheckResult:
    """Add to a failure that the nodes changed a shared variable or read a real input, which may be its cause."""
    note = describe_sharing(run.shared_variables) if run.shared_variables else run.real_input
    return replace(failure, headline=f"{failure.headline} {note}".lstrip()) if note else failure


def _with_permanent_crashes(faults: Counter[str], trial: Trial, run: Run) -> Counter[str]:
    """Count the last crash of each dead node as permanent. One inside a handler still counts as that too."""
    dead = doomed_nodes(trial.faults.steps) - run.states.keys()
    if not dead:
        return faults
    last_crashes = {event.node: event for event in run.trace if event.is_injected_crash and event.node in dead}
    plain = sum(not event.crash_point for event in last_crashes.values())
    return faults + Counter({FaultKindName.PERMANENT_CRASH.value: len(last_crashes), FaultKindName.CRASH.value: -plain})


def _request_types(operations: Iterable[Operation]) -> tuple[str, ...]:
    return _distinct({type(operation.request).__name__ for operation in operations})


def _injected_fault(event: Event) -> FaultKindName | None:
    """Return the kind of fault that an event shows, if any. A crash by an exception was not injected."""
    if event.is_injected_crash:
        return FaultKindName.CRASH_IN_HANDLER if event.crash_point else FaultKindName.CRASH
    if event.is_targeted_drop:
        return FaultKindName.DROP
    return EVENT_KINDS.get(event.kind)


def _affects_message(run: Run, kind: str) -> bool:
    """Return whether a partition blocked a message, or whether a message was sent over a faulty link."""
    if kind == FaultKindName.PARTITION:
        return any(event.is_partition_drop for event in run.trace)
    active: dict[str, LinkFault] = {}
    for event in run.trace:
        if event.kind == "link":
            active[event.body["fault"]] = fault_of(event)
        elif event.kind == "heal":
            active.pop(event.body.get("fault", ""), None)
        elif active and event.kind == "send":
            links = (fault for fault in active.values() if not isinstance(fault, Partition))
            if any(link.applies_to(event.src, event.dst) for link in links):
                return True
    return False


def _distinct(kinds: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted(set(map(str, kinds))))


def _counted_faults(count: int, kind: str) -> str:
    return f"{count:,} {kind}es" if count != 1 and kind.endswith("crash") else counted(count, kind)
