"""The graded properties of lab02, in the order of its tasks."""

from functools import partial

from ds101.checks.result import CheckResult, Requirement, broken
from ds101.labs.lab02.analysis import checks
from ds101.labs.lab02.analysis.checks import measurements, state_growth, verdict, without_timer_changes
from ds101.labs.lab02.analysis.requirements import RuleGroup
from ds101.labs.lab02.harness import Stored
from ds101.labs.lab02.stages import (
    CLIENT_MODEL_CHECK,
    CLIENT_PROCESSES,
    CLIENT_ROUNDS,
    CLIENT_SIMULATIONS,
    SERVER_CRASHES,
    SERVER_GROWTH,
    SERVER_MODEL_CHECK,
    SERVER_PROCESS,
    SERVER_RETRIES,
    SERVER_SIMULATION,
    VOLATILE_ALONE,
    VOLATILE_CRASHES,
    VOLATILE_GROWTH,
    VOLATILE_MODEL_CHECK,
    VOLATILE_PROCESSES,
    VOLATILE_RETRIES,
    VOLATILE_SIMULATIONS,
)
from ds101.labs.specification import Stage, property_of
from ds101.trials import Run

# Task 1: the server executes each operation at most once, and its answers are final.

TIMED_SERVER_STAGES = (SERVER_SIMULATION, *SERVER_GROWTH, *SERVER_RETRIES, SERVER_PROCESS)
SERVER_STAGES = (SERVER_MODEL_CHECK, *TIMED_SERVER_STAGES)
server_property = partial(property_of, "lab02", needs=("Server",), trace_filter=without_timer_changes)


@server_property(
    points=4,
    title="carried out once",
    display_name="request deduplication",
    hint="How does the server distinguish a new request from a duplicate or an older one? Does that still work after a "
    "crash?",
    stages=SERVER_STAGES,
    model_check=checks.charged_once,
)
def deduplication(run: Run) -> CheckResult:
    """The server executes each request at most once and always repeats the same Reply for it, no matter how often or in
    what order requests arrive, and no matter when the server crashes.
    """
    return verdict(run, RuleGroup.AT_MOST_ONCE)


@server_property(
    points=2,
    title="every request is answered",
    display_name="server responsiveness",
    hint="If a reply is lost and the client retries, what must the server send?",
    stages=TIMED_SERVER_STAGES,
    liveness=True,
)
def responsiveness(run: Run) -> CheckResult:
    """A running server promptly answers every Read, Request and Cancel, including duplicates, unless it has received a
    higher number from that client. The answer carries the message's number, and it is Cancelled only if the client has
    given up. Any further answer is true of the operation that its own number names.
    """
    return verdict(run, RuleGroup.RESPONSIVENESS)


@server_property(
    points=3,
    title="answered is kept",
    display_name="durability",
    hint="What is in storage when the reply is sent? What is in storage after each assignment before that?",
    stages=SERVER_STAGES,
    model_check=checks.charge_is_durable,
)
def durability(run: Run) -> CheckResult:
    """Once the server has sent a Reply for an operation, every later total of that card includes the charge, even after
    a crash.
    """
    return verdict(run, RuleGroup.DURABILITY)


@server_property(
    points=3,
    title="cancelled for good",
    display_name="final cancellation",
    hint="A request and its cancellation can arrive in either order, and both can be duplicated. How does the server "
    "remember which came first?",
    stages=SERVER_STAGES,
    model_check=checks.cancellation_is_final,
)
def final_cancellation(run: Run) -> CheckResult:
    """If the server answers Cancelled for an operation, that operation has not taken effect and never will."""
    return verdict(run, RuleGroup.FINAL_CANCELLATION, requires=RuleGroup.FINAL_CANCELLATION)


@server_property(
    points=2,
    title="memory stays small",
    display_name="bounded state",
    hint="Which of the stored replies will no client ever ask for again?",
    stages=(*SERVER_GROWTH, SERVER_CRASHES),
    trace_filter=measurements,
    show_run=False,
)
def bounded_state(run: Run) -> CheckResult:
    """With the same clients and cards, the server's state does not keep growing with operations or restarts."""
    return state_growth(run)


# Task 2: the client retries, cancels, and reports one justified outcome by the deadline.

CLIENT_STAGES: tuple[Stage, ...] = (*CLIENT_SIMULATIONS, CLIENT_MODEL_CHECK, CLIENT_ROUNDS, CLIENT_PROCESSES)
client_property = partial(property_of, "lab02", needs=("Server", "Client"), trace_filter=without_timer_changes)


@client_property(
    points=4,
    title="by its deadline",
    display_name="timely completion",
    hint="Which of the client's timers is running at this point, and which message would end the wait?",
    stages=(*CLIENT_SIMULATIONS, CLIENT_ROUNDS, CLIENT_PROCESSES),
    liveness=True,
)
def timely_completion(run: Run) -> CheckResult:
    """Every call has exactly one outcome by its deadline, and the client keeps retrying for most of that time.
    The outcome is Done if the Reply has arrived, or if there were no faults during the second half.
    """
    return verdict(run, RuleGroup.TIMELY_OUTCOME)


@client_property(
    points=4,
    title="at most once",
    display_name="at-most-once execution",
    hint="How can the server recognize this request as one that it has already executed?",
    stages=CLIENT_STAGES,
    model_check=checks.charged_once,
)
def at_most_once(run: Run) -> CheckResult:
    """Each call takes effect at most once. The client never sends two requests that could both be executed for it."""
    return verdict(run, RuleGroup.AT_MOST_ONCE)


@client_property(
    points=3,
    title="its own reply",
    display_name="reply matching",
    hint="Which replies can still be in flight when the next call begins?",
    stages=CLIENT_STAGES,
    model_check=checks.done_matches_reply,
)
def reply_matching(run: Run) -> CheckResult:
    """The result that a client reports for a call comes from the server's reply to that call, not to another one."""
    return verdict(run, RuleGroup.MATCHING_REPLY)


@client_property(
    points=3,
    title="failed is final",
    display_name="failure implies no effect",
    hint="Before the client reports a failure, what must be true of every request that is still in flight?",
    stages=CLIENT_STAGES,
    model_check=checks.failure_is_final,
)
def failure_implies_no_effect(run: Run) -> CheckResult:
    """A client that gets no reply sends a Cancel in time for an answer. It reports Failed if and only
    if it receives Cancelled for the operation, which then never takes effect.
    """
    return verdict(run, RuleGroup.JUSTIFIED_FAILURE, RuleGroup.FINAL_CANCELLATION, requires=RuleGroup.JUSTIFIED_FAILURE)


@client_property(
    points=2,
    title="done is done",
    display_name="success implies effect",
    hint="Which message proves to the client that the operation was executed?",
    stages=CLIENT_STAGES,
    model_check=checks.charge_is_durable,
)
def success_implies_effect(run: Run) -> CheckResult:
    """An operation that the client reports as done has taken effect."""
    return verdict(run, RuleGroup.JUSTIFIED_SUCCESS, RuleGroup.DURABILITY)


# Task 3: a server that loses its table in a crash stays safe by refusing the messages for other incarnations.

SIMULATIONS = (VOLATILE_ALONE, *VOLATILE_SIMULATIONS, *VOLATILE_GROWTH, *VOLATILE_RETRIES)
VOLATILE_STAGES: tuple[Stage, ...] = (*SIMULATIONS, VOLATILE_MODEL_CHECK, VOLATILE_PROCESSES)
volatile_property = partial(
    property_of, "lab02", needs=("Client", "VolatileServer"), trace_filter=without_timer_changes
)

STORES_ONLY_INCARNATION = Requirement(
    "The volatile server does not change its storage when it executes operations.",
    "Which value must survive a crash, and when does it change? Does the server inherit a method that stores anything "
    "else?",
)


@volatile_property(
    points=3,
    title="by its deadline, without storage",
    display_name="timely completion (volatile server)",
    hint="How does the client learn which incarnation it is talking to, and what does it then do with the current "
    "operation?",
    stages=(*SIMULATIONS, VOLATILE_PROCESSES),
    liveness=True,
)
def volatile_timely_completion(run: Run) -> CheckResult:
    """The volatile server answers as promptly as in Task 1, and calls end as in Task 2. However, a call may end as
    Unknown if the client knew only an earlier incarnation of the server when the call began, or if the server restarts
    during the call.
    """
    return verdict(run, RuleGroup.TIMELY_OUTCOME, RuleGroup.RESPONSIVENESS, volatile=True)


@volatile_property(
    points=5,
    title="at most once, without storage",
    display_name="at-most-once execution (volatile server)",
    hint="The server has lost its state. Which field of a request shows that it may be from before the crash? May a "
    "retry change that field?",
    stages=VOLATILE_STAGES,
    model_check=checks.charged_once,
)
def volatile_at_most_once(run: Run) -> CheckResult:
    """Each call takes effect at most once, counting all incarnations of the volatile server. The client never addresses
    one operation to two incarnations.
    """
    return verdict(run, RuleGroup.AT_MOST_ONCE, volatile=True)


@volatile_property(
    points=2,
    title="older requests are refused",
    display_name="incarnation fencing",
    hint="Which value differs between incarnations of the server, and which of your handlers check it?",
    stages=(*SIMULATIONS, VOLATILE_PROCESSES),
)
def incarnation_fencing(run: Run) -> CheckResult:
    """Each incarnation of the server has a positive number that is higher than all earlier ones. It refuses exactly
    those messages that do not carry this number.
    """
    return verdict(run, RuleGroup.FENCING, volatile=True)


@volatile_property(
    points=2,
    title="its own reply, without storage",
    display_name="reply matching (volatile server)",
    hint="Which replies can still be in flight when the next call begins?",
    stages=VOLATILE_STAGES,
    model_check=checks.done_matches_reply,
)
def volatile_reply_matching(run: Run) -> CheckResult:
    """The result that a client reports for a call comes from the volatile server's reply to that call. Each total
    includes all earlier charges of the same incarnation.
    """
    return verdict(run, RuleGroup.MATCHING_REPLY, RuleGroup.DURABILITY, volatile=True)


@volatile_property(
    points=3,
    title="failed is final, without storage",
    display_name="failure implies no effect (volatile server)",
    hint="Can an incarnation guarantee anything about a request that was addressed to an earlier one?",
    stages=VOLATILE_STAGES,
    model_check=checks.failure_is_final,
)
def volatile_failure_implies_no_effect(run: Run) -> CheckResult:
    """The client cancels as in Task 2. An operation that it reports as failed has not taken effect in any incarnation
    of the volatile server, and never will.
    """
    return verdict(
        run,
        RuleGroup.JUSTIFIED_FAILURE,
        RuleGroup.FINAL_CANCELLATION,
        requires=RuleGroup.JUSTIFIED_FAILURE,
        volatile=True,
    )


@volatile_property(
    points=1,
    title="memory stays small, without storage",
    display_name="bounded state (volatile server)",
    hint="Which of the saved replies will no client ever ask for again? Which value must survive a crash?",
    stages=(*VOLATILE_GROWTH, VOLATILE_CRASHES),
    trace_filter=measurements,
    show_run=False,
)
def volatile_bounded_state(run: Run) -> CheckResult:
    """The volatile server stores only its incarnation number, so operations do not change its storage. Its state
    does not keep growing with operations or restarts.
    """
    snapshots = [operation.reply.checksums for operation in run.history if isinstance(operation.reply, Stored)]
    for later in snapshots[1:]:
        for key, _ in sorted(later.items() ^ snapshots[0].items()):
            return broken(
                f"self.storage[{key!r}] changed while one incarnation of the server executed operations.",
                rule=STORES_ONLY_INCARNATION,
            )
    return state_growth(run)
