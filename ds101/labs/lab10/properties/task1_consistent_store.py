"""Task 1: the store is linearizable, replies by the deadline, and serves requests whenever a majority can."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Register
from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.explorer import View
from ds101.history import History, Operation
from ds101.labs.lab10.analysis.requests import Connectivity, requests
from ds101.labs.lab10.given import Done, Read, Refused, Value, Write
from ds101.labs.lab10.properties.non_triviality import NO_VALUE_READ, holds_if_nontrivial, returned_values
from ds101.labs.lab10.scenarios.systems import MAX_DELAY
from ds101.labs.lab10.stages import CONSISTENT, CONSISTENT_STAGES, LATE_REPLIES, MODEL_CHECK_STAGES
from ds101.labs.specification import property_of
from ds101.labs.stages.trace_filters import requests_and_faults
from ds101.trace import Trace
from ds101.trials import Run
from ds101.trials.fault_timeline import Span
from ds101.verdict import Verdict

MIN_NODES = 3  # Shrinking can remove nodes, but a solution does not have to serve requests in a smaller cluster.
MAX_MESSAGES_SHOWN = 24
SEARCH_BUDGET = Budget(steps=200_000)

REPLIES_IN_TIME = Requirement(
    "A running node serves or refuses every request by the deadline, whatever the network does.",
    "What wakes your node up if the replies that it is waiting for never arrive? Does each operation have one "
    "deadline of its own, which covers both phases?",
)
NO_LATE_REFUSAL = Requirement(
    "A node never refuses a request that it has already served.",
    "Which timer is still pending after your node has replied? What happens when it fires?",
)
MAJORITY_SUFFICES = Requirement(
    "A node serves a request if it can exchange timely messages with a majority until the deadline.",
    "How many replies does each phase wait for, counting the node itself, and does every replica send one? Does the "
    "node refuse before the deadline, or because another operation is in progress?",
)


def _shortened(trace: Trace) -> Trace:
    """Leave out the messages between nodes if there are so many that they would hide the clients' operations."""
    return requests_and_faults(trace) if sum(event.kind == "send" for event in trace) > MAX_MESSAGES_SHOWN else trace


def with_refusals_resolved(history: History) -> Iterator[Operation]:
    """Yield the operations, giving each refused write an unknown outcome and marking each refused read as failed."""
    for operation in history:
        is_read = isinstance(operation.request, Read)
        if operation.outcome != "ok" or isinstance(operation.reply, Value if is_read else Done):
            yield operation
        else:
            yield replace(operation, outcome="fail" if is_read else "info", reply=None)


@property_of(
    "lab10",
    points=8,
    title="linearizable",
    display_name="linearizability",
    hint="Before you reply to a Write or a Read, which nodes must have stored the value so that no later read can "
    "return an older one? Can two writes get the same tag, or can a late message or a crash take a replica back "
    "to an older value?",
    needs=(CONSISTENT,),
    stages=(*MODEL_CHECK_STAGES, LATE_REPLIES, *CONSISTENT_STAGES),
    trace_filter=_shortened,
)
def linearizability(run: Run | View) -> CheckResult:
    """Every Read and Write takes effect at a single instant between its request and its reply. A Write that was refused
    or timed out may take effect at any time after its request, or never.
    """
    operations = list(with_refusals_resolved(run.history))
    if not any(isinstance(operation.reply, Value) for operation in operations):
        return inconclusive("No Read was served.")
    result: CheckResult = linearizable(operations, Register(read=Read, write=Write), SEARCH_BUDGET)
    is_trivial = result.verdict is Verdict.HOLDS and not any(map(returned_values, operations))
    return inconclusive(NO_VALUE_READ) if is_trivial else result


@property_of(
    "lab10",
    points=4,
    title="an answer by the deadline",
    display_name="bounded response time",
    hint="What wakes your node up if the replies that it is waiting for never arrive? Which timer is still pending "
    "after it has replied?",
    needs=(CONSISTENT,),
    stages=CONSISTENT_STAGES,
    liveness=True,
)
def bounded_response_time(run: Run) -> CheckResult:
    """A Read or Write that reaches a running node is served or refused by the deadline, regardless of network faults.
    A request that has been served is not refused later.
    """
    received = list(requests(run))
    for request in received:
        if request.timely_reply not in (request.result, Refused.__name__):
            expected = f"It must reply {request.result} or Refused by the deadline."
            return broken(f"{request.describe()}. {expected}", evidence=request.span, rule=REPLIES_IN_TIME)
        refusals = [reply.at for reply in request.replies if reply.type == Refused.__name__]
        if refusals and request.timely_reply == request.result:
            evidence = Span(request.span.begin, refusals[0])
            return broken(
                f"{request.describe()}, but it also sent Refused at {refusals[0]:.2f} s.",
                evidence=evidence,
                rule=NO_LATE_REFUSAL,
            )
    return holds_if_nontrivial(run.history, bool(received), "No request reached a node that kept running.")


@property_of(
    "lab10",
    points=4,
    title="a majority serves",
    display_name="majority availability",
    hint="How many replies do you wait for, and which ones do you count? How many are guaranteed to arrive?",
    needs=(CONSISTENT,),
    stages=CONSISTENT_STAGES,
    liveness=True,
)
def majority_availability(run: Run) -> CheckResult:
    """A node serves a request if, from its arrival until the deadline, the node can exchange messages with a majority,
    counting itself, and none of those messages is lost or takes longer than 0.05 s.
    """
    received = list(requests(run)) if len(run.classes) >= MIN_NODES else []
    if unserved := [request for request in received if request.timely_reply != request.result]:
        connectivity = Connectivity(run)
        for request in unserved:
            if majority := connectivity.timely_majority(request):
                return broken(
                    f"{request.describe()}, although it could reach a majority ({', '.join(majority)}) without loss "
                    f"and with delays of at most {MAX_DELAY} s.",
                    evidence=request.span,
                    rule=MAJORITY_SUFFICES,
                )
    return holds_if_nontrivial(run.history, len(unserved) < len(received), "No request was served.")
