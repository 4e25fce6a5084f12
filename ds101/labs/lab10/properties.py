"""The graded properties of lab10, in the order of its tasks."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from math import inf

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.registers import Register
from ds101.checks.related_events import last_event, last_inputs
from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.explorer import View
from ds101.history import History, Operation
from ds101.labs.lab10.analysis import (
    Connectivity,
    final_reads,
    read_before,
    replacements,
    requests,
    returned_values,
    start_of_last_phase,
    where_stalled,
    write_counts,
)
from ds101.labs.lab10.given import PERIOD, Done, Put, Read, Refused, Stored, Value, Write
from ds101.labs.lab10.scenarios import MAX_DELAY
from ds101.labs.lab10.stages import (
    AVAILABLE,
    AVAILABLE_STAGES,
    CONSISTENT,
    CONSISTENT_PROGRESS_STAGES,
    CONSISTENT_SAFETY_STAGES,
    MODEL_CHECK_STAGES,
)
from ds101.labs.specification import property_of
from ds101.labs.stages.analysis.partitions import describe_partition
from ds101.labs.stages.analysis.trace_filters import requests_and_faults
from ds101.trace import Trace
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span

# Both tasks: a store returns written values, and no others.

ONLY_WRITTEN_VALUES = Requirement(
    "A read returns only values that a client has written to that key.",
    "Where does the value in this reply come from? Do your state and your messages keep different keys and operations "
    "apart?",
)


def check_returned_values(history: History, is_exercised: bool, reason: str) -> CheckResult:
    """Finish a check that found no violation of its own. `reason` explains why the run may not exercise it."""
    writes = [operation for operation in history if isinstance(operation.request, Put | Write)]
    first_written = {(write.request.key, write.request.value): write.began for write in reversed(writes)}
    for read in history:
        for value in returned_values(read):
            if read.ended is not None and read.ended < first_written.get((read.request.key, value), inf):
                return broken(
                    f"{read.node} returned {value!r} for the key {read.request.key!r}, "
                    "but no client had written that value to that key.",
                    rule=ONLY_WRITTEN_VALUES,
                    about=read,
                )
    return holds() if is_exercised else inconclusive(reason)


# Task 1: the store is linearizable, replies by the deadline, and serves requests whenever a majority can.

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
    "to an older value? Can a reply from before a restart have the same `op` as a new operation?",
    needs=(CONSISTENT,),
    stages=(*MODEL_CHECK_STAGES, *CONSISTENT_SAFETY_STAGES),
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
    if isinstance(run, Run) and result.about:
        operations = [subject for subject in result.about if isinstance(subject, Operation)]
        if phase := start_of_last_phase(run.trace, operations[0]):
            result = replace(result, about=(operations[0], phase, *operations[1:]))
    return result


@property_of(
    "lab10",
    points=4,
    title="an answer by the deadline",
    display_name="bounded response time",
    hint="What wakes your node up if the replies that it is waiting for never arrive? Which timer is still pending "
    "after it has replied?",
    needs=(CONSISTENT,),
    stages=CONSISTENT_PROGRESS_STAGES,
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
            waiting = [event for event in run.trace if request.arrival.at <= event.at <= request.limit]
            about = [request.arrival, last_event(waiting, kind="fire", node=request.arrival.node), *request.replies]
            return broken(f"{request.describe()}. {expected}", evidence=request.span, rule=REPLIES_IN_TIME, about=about)
        refusals = [reply for reply in request.replies if reply.type == Refused.__name__]
        if refusals and request.timely_reply == request.result:
            evidence = Span(request.span.begin, refusals[0].at)
            return broken(
                f"{request.describe()}, but it also sent Refused at {refusals[0].at:.2f} s.",
                evidence=evidence,
                rule=NO_LATE_REFUSAL,
                about=[refusals[0], request.replies[0]],
            )
    return check_returned_values(run.history, bool(received), "No request reached a node that kept running.")


@property_of(
    "lab10",
    points=4,
    title="a majority serves",
    display_name="majority availability",
    hint="How many replies do you wait for, and which ones do you count? How many are guaranteed to arrive?",
    needs=(CONSISTENT,),
    stages=CONSISTENT_PROGRESS_STAGES,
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
                    f"{request.describe()}. It should have replied {request.result}.\n"
                    f"It could reach a majority ({', '.join(majority)}) without loss "
                    f"and with delays of at most {MAX_DELAY} s.",
                    evidence=request.span,
                    rule=MAJORITY_SUFFICES,
                    about=where_stalled(run.trace.events, request.arrival),
                )
    return check_returned_values(run.history, len(unserved) < len(received), "No request was served.")


# Task 2: the store always replies, and converges to exactly the values that no client has replaced.

NO_FINAL_READ = "No read was answered ten periods after the last fault and the last write."

ALWAYS_SERVES = Requirement(
    "A running node serves every Get and Put by the deadline, whatever the network does.",
    "Does your node wait for other nodes before it replies? Does every path through the handler send the result to "
    "the client?",
)
DISTINCT_SIBLINGS = Requirement(
    "A reply lists each sibling once.",
    "How does a merge recognize a write that the node already has? Does a write keep the same dot at every node?",
)
SAME_SIBLINGS = Requirement(
    "Ten anti-entropy periods after the last fault and the last write, all nodes have the same siblings.",
    "Does every node keep sending its state to every peer just as often during a long partition and after a restart? "
    "Can two writes get the same dot, or can the result of a merge depend on which node performs it?",
    is_progress=True,
)
KEEPS_WRITES = Requirement(
    "An acknowledged write remains a sibling unless the context of another write covers it.",
    "If a node discarded this value or never accepted it, which context covered its dot, and had a client really read "
    "it? Are the siblings and the context stored together, so that a crash cannot lose a value or reuse a dot?",
)
DROPS_REPLACED = Requirement(
    "A value that the context of an acknowledged write covers disappears from every node.",
    "Does the context from a Get cover every sibling that it returns? What does a Put's context imply for the values "
    "that a node already has, and for those that it receives later?",
)


def _describe(read: Operation) -> str:
    return f"{read.node} returned {sorted(read.reply.values)} for the key {read.request.key!r} at {read.began:.2f} s"


def _broken_at(run: Run, read: Operation, rule: Requirement, headline: str, *reasons: Operation) -> CheckResult:
    """Return a failure whose counterexample ends with this read, which contradicts the other operations."""
    inputs = last_inputs(run.trace, read.node, run.classes, until=read.began)
    headline += describe_partition(run, PERIOD, "periods")
    return broken(headline, evidence=Span(0.0, read.ended or read.began), rule=rule, about=[read, *reasons, *inputs])


@property_of(
    "lab10",
    points=3,
    title="always a result",
    display_name="availability",
    hint="Does your node wait for other nodes before it replies? Does it need to?",
    needs=(AVAILABLE,),
    stages=AVAILABLE_STAGES,
    liveness=True,
    trace_filter=requests_and_faults,
)
def availability(run: Run) -> CheckResult:
    """Every Get and Put that reaches a running node returns its result by the deadline, despite network faults."""
    received = list(requests(run))
    for request in received:
        if request.timely_reply != request.result:
            expected = f"It must reply {request.result} by the deadline."
            return broken(
                f"{request.describe()}. {expected}",
                evidence=Span(0.0, request.limit),
                rule=ALWAYS_SERVES,
                about=where_stalled(run.trace.events, request.arrival),
            )
    return check_returned_values(run.history, bool(received), "No request reached a node that kept running.")


@property_of(
    "lab10",
    points=5,
    title="the same siblings",
    display_name="convergence",
    hint="How does a write reach a node that was partitioned away when the write was made? What if that message is "
    "lost, or arrives twice?",
    needs=(AVAILABLE,),
    stages=AVAILABLE_STAGES,
    liveness=True,
    trace_filter=requests_and_faults,
)
def convergence(run: Run) -> CheckResult:
    """Ten anti-entropy periods after the last fault and the last write, all nodes return the same siblings, and list
    each of them once.
    """
    reads_by_key = final_reads(run)
    written = write_counts(run.history)
    for key, reads in reads_by_key.items():
        for read in reads:
            if any(count > max(1, written[key, value]) for value, count in Counter(read.reply.values).items()):
                headline = f"{_describe(read)}, which lists a write more than once."
                return _broken_at(run, read, DISTINCT_SIBLINGS, headline)
            if set(read.reply.values) != set(reads[0].reply.values):
                headline = f"{_describe(reads[0])}, but {read.node} returned {sorted(read.reply.values)}."
                return _broken_at(run, read, SAME_SIBLINGS, headline, reads[0])
    return check_returned_values(run.history, any(len(reads) > 1 for reads in reads_by_key.values()), NO_FINAL_READ)


@property_of(
    "lab10",
    points=7,
    title="no write is lost",
    display_name="no lost writes",
    hint="When your node discards a value, had a client read that value? Could two writes have been given the same "
    "dot?",
    needs=(AVAILABLE,),
    stages=AVAILABLE_STAGES,
    liveness=True,
    trace_filter=requests_and_faults,
)
def no_lost_writes(run: Run) -> CheckResult:
    """Ten anti-entropy periods after the last fault and the last write, every acknowledged write is among the siblings,
    unless the context of another write covers it.
    """
    reads = final_reads(run)
    is_exercised = False
    for write in run.history:
        put = write.request
        is_acknowledged = isinstance(put, Put) and isinstance(write.reply, Stored)
        if is_acknowledged and (put.key, put.value) not in replacements(run.history, since=write.began):
            for read in reads.get(put.key, ()):
                is_exercised = True
                if put.value not in read.reply.values:
                    headline = (
                        f"{_describe(read)}. The values should have included {put.value!r}.\n"
                        f"{write.node} acknowledged that write, made at {write.began:.2f} s, and no client replaced it."
                    )
                    return _broken_at(run, read, KEEPS_WRITES, headline, write)
    return check_returned_values(run.history, is_exercised, NO_FINAL_READ)


@property_of(
    "lab10",
    points=5,
    title="what was replaced is gone",
    display_name="no obsolete siblings",
    hint="What does a write's context imply for the values that a node already has, and for values that it receives "
    "later?",
    needs=(AVAILABLE,),
    stages=AVAILABLE_STAGES,
    liveness=True,
    trace_filter=requests_and_faults,
)
def no_obsolete_siblings(run: Run) -> CheckResult:
    """Ten anti-entropy periods after the last fault and the last write, the siblings contain no value that is covered
    by the context of an acknowledged write.
    """
    reads, is_exercised = final_reads(run), False
    written = write_counts(run.history)
    for (key, value), writes in replacements(run.history).items():
        if written[key, value] > 1:  # A reply does not show which of these writes its context covers.
            continue
        write = next((write for write in writes if isinstance(write.reply, Stored)), None)
        for read in reads.get(key, ()):
            is_exercised |= write is not None
            if write is not None and value in read.reply.values:
                replaced = f"{write.client} had read {value!r} and replaced it with {write.request.value!r}"
                headline = f"{_describe(read)}, although {replaced}."
                return _broken_at(run, read, DROPS_REPLACED, headline, write, *read_before(run.history, write))
    return check_returned_values(run.history, is_exercised, "No write replaced a value that had been read.")
