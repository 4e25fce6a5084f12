"""The graded properties of lab08, in the order of its tasks."""

from collections import defaultdict

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.history import Operation
from ds101.labs.lab08.analysis import (
    NO_AUDIT,
    assignments,
    check_linearizable,
    current_attempts,
    demands,
    departure,
    endless_handover,
    final_audit,
    had_time_to_reply,
    is_relayed,
    latest_handover,
    replies,
    shard_of,
    stalled_migration,
    trace_until,
    unserved_request,
    without_routine,
    wrong_answer,
)
from ds101.labs.lab08.given import (
    CONTROLLER,
    FIRST,
    Balances,
    Configuration,
    InstallShard,
    NotMine,
    Refused,
    Update,
    is_answer,
)
from ds101.labs.lab08.scenarios import AUDITOR
from ds101.labs.lab08.stages import CONTROLLER_STAGES, MIGRATION_STAGES, TRANSACTION_STAGES
from ds101.labs.numbered_requests import requests_in
from ds101.labs.specification import property_of
from ds101.labs.stages.analysis.message_cost import itemized
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span
from ds101.verdict import Verdict

# Task 1: the controller balances the shards, moves as few as it can, and numbers its configurations.

ALWAYS_REPLIES = Requirement(
    "The controller replies to every request with a Configuration.",
    "Does every path through this handler send a reply, even if the request changes nothing? To whom does it send "
    "that reply?",
)


NO_CHANGE = "The configuration never changed."


def _check_rule(run: Run, aspect: str) -> CheckResult:
    result = inconclusive(NO_CHANGE)
    for reply in replies(run, aspect):
        if reply.violation:
            requirement, headline = reply.violation
            return broken(headline, rule=requirement, about=reply.about)
        result = holds() if reply.number else result
    return result


@property_of(
    "lab08",
    points=3,
    title="fair shares",
    display_name="load balance",
    hint="How many shards does the most loaded server have, and how many does the least loaded one have? When can you "
    "stop moving shards?",
    needs=("Controller",),
    stages=CONTROLLER_STAGES,
)
def load_balance(run: Run) -> CheckResult:
    """Every shard is assigned to a server that has joined and not left. The shard counts of any two servers differ by
    at most one.
    """
    return _check_rule(run, "balance")


@property_of(
    "lab08",
    points=3,
    title="nothing else moves",
    display_name="minimal movement",
    hint="Which shards does the new server need, and from which servers? Which other shards does your code reassign?",
    needs=("Controller",),
    stages=CONTROLLER_STAGES,
)
def minimal_movement(run: Run) -> CheckResult:
    """When a server joins, shards move only to that server. When a server leaves, shards move only from that server."""
    return _check_rule(run, "movement")


@property_of(
    "lab08",
    points=2,
    title="one configuration a number",
    display_name="configuration numbering",
    hint="What does your controller know right after a crash? Can the owners change without a new number?",
    needs=("Controller",),
    stages=CONTROLLER_STAGES,
)
def configuration_numbering(run: Run) -> CheckResult:
    """Every request is answered with the latest configuration. Its number never decreases, and it always refers to the
    same assignment, even across crashes.
    """
    answered = {event.dst for event in run.trace if event.kind == "send" and event.type == Configuration.__name__}
    for event in run.trace:
        is_request = event.kind == "deliver" and event.dst == CONTROLLER and "." in event.src
        if is_request and event.src not in answered and had_time_to_reply(run, event):
            headline = f"The controller did not reply to a {event.type} with a Configuration."
            return broken(headline, rule=ALWAYS_REPLIES, about=event)
    result = _check_rule(run, "numbering")
    numbers = {reply.number for reply in replies(run, "numbering")}
    return inconclusive(NO_CHANGE) if result.verdict is Verdict.HOLDS and len(numbers) == 1 else result


# Task 2: each shard behaves like a single copy, reaches its owner, and stays available while others move.

OWNER_SERVES = Requirement(
    "Within 20 RETRY_INTERVALs of the last fault and configuration change, a shard's owner serves it.",
    "Which server has this shard now, and what makes it keep polling the controller and resending the shard? Could it "
    "have been deleted too early, or been mistaken for an old version?",
    is_progress=True,
)
OTHERS_REDIRECT = Requirement(
    "Once the migrations have ended, every server but a shard's owner replies NotMine.",
    "How does this server find out that the shard is assigned elsewhere, even if it missed a configuration? Could a "
    "resent or delayed InstallShard have left two servers with the shard?",
)
HANDOVERS_END = Requirement(
    "All handovers end within 20 RETRY_INTERVALs of the last fault and configuration change.",
    "Does the receiver acknowledge an InstallShard that is a duplicate or out of date? What does the sender change "
    "when the acknowledgment arrives?",
    is_progress=True,
)
KEEPS_SHARD = Requirement(
    "A server does not give away a shard that it serves and knows that it owns.",
    "Which configuration made the server send this shard? Had it already received a newer one?",
)
KEEPS_SERVING = Requirement(
    "A server immediately answers requests for a shard that it serves and still owns.",
    "Does this shard have to wait while a different one is migrating? Did the server act on an older configuration "
    "than one that it had already received?",
)


@property_of(
    "lab08",
    points=6,
    title="one server at a time",
    display_name="per-shard linearizability",
    hint="Did two servers serve this shard at the same time? If not, which state was lost in a migration or a crash?",
    needs=("ShardServer",),
    stages=MIGRATION_STAGES,
    trace_filter=without_routine,
)
def linearizability(run: Run) -> CheckResult:
    """Each request is executed at most once, no matter how often it is sent or where its shard has moved. It takes
    effect at a single instant between its first transmission and its first reply, and a retry receives the same reply.
    """
    return check_linearizable(run, per_shard=True)


@property_of(
    "lab08",
    points=4,
    title="shards arrive",
    display_name="migration completion",
    hint="Where is this shard now? Which server must retransmit which message, and when can it stop?",
    needs=("ShardServer",),
    stages=MIGRATION_STAGES,
    liveness=True,
    trace_filter=without_routine,
)
def migration_completion(run: Run) -> CheckResult:
    """Within 20 RETRY_INTERVALs of the last fault and the last configuration change, every shard is served by the
    server that the controller assigned it to, all others reply NotMine, and no server is still sending shards.
    """
    audit = final_audit(run)
    owners = assignments(run)[-1].owners
    if not audit:
        return inconclusive(NO_AUDIT)
    for operation in audit:
        shard = shard_of(run, min(operation.request.amounts))
        if operation.node == owners[shard]:
            is_correct = is_answer(operation.reply)
        else:  # A former owner may still know the reply to an old request.
            is_old = operation.request.client != AUDITOR
            is_correct = isinstance(operation.reply, NotMine) or (is_old and is_answer(operation.reply))
            is_correct = is_correct or is_relayed(run.trace, operation, owners[shard])
        if not is_correct:
            owner = owners[shard]
            trace = trace_until(run, operation.ended)
            if operation.node == owner:
                expected = "It should have served that shard, which is assigned to it."
                about = unserved_request(trace, [operation], {shard: owner})
            else:
                expected = "It should have replied NotMine.\n"
                expected += f"The shard is assigned to {owner}, so only that server may execute the request."
                about = [operation, *(stalled_migration(trace, shard, owner) or latest_handover(trace, shard))]
            action = f"replied with {type(operation.reply).__name__}" if operation.reply else "did not reply"
            return broken(
                f"After the deadline, {operation.node} {action} to a request for shard {shard}. {expected}",
                evidence=Span(0.0, operation.ended or run.ended_at),
                rule=OWNER_SERVES if operation.node == owner else OTHERS_REDIRECT,
                about=about,
            )
    handovers = (event for event in run.trace if event.type == InstallShard.__name__ and event.kind == "send")
    if late := [event for event in handovers if event.at >= audit[0].began]:
        first = late[0]
        headline = f"After the deadline, {first.src} was still sending InstallShard to {first.dst}."
        return broken(
            f"{headline}\n{itemized(run.trace, late)}",
            evidence=Span(0.0, first.at),
            rule=HANDOVERS_END,
            about=endless_handover(trace_until(run, first.at), first),
        )
    return holds()


@property_of(
    "lab08",
    points=3,
    title="the others go on",
    display_name="availability during migration",
    hint="This shard was not reassigned. What was its server waiting for? Did it act on an older configuration than "
    "one that it had already seen?",
    needs=("ShardServer",),
    stages=MIGRATION_STAGES,
    liveness=True,
    trace_filter=without_routine,
)
def availability(run: Run) -> CheckResult:
    """A server that has learned that it owns a shard, has begun to serve it and still owns it answers requests for that
    shard immediately, regardless of what happens to other shards and servers.
    """
    # A design that pulls shards creates few obligations, so any server that both redirects and serves counts too.
    redirecting, serving = (
        {event.src for event in run.trace if event.kind == "send" and event.type == reply.__name__}
        for reply in (NotMine, Balances)
    )
    result = holds() if (redirecting & serving) - {FIRST} else inconclusive("No server served a shard that had moved.")
    for node, at, shard, response, event in demands(run):
        if response not in (Balances.__name__, Refused.__name__):
            action = f"replied with {response or 'nothing'} to a request for it"
            action = "handed it over" if response == InstallShard.__name__ else action
            headline = f"{node} had served shard {shard} and still owned it, but at {at:.3f} s it {action}."
            rule = KEEPS_SHARD if response == InstallShard.__name__ else KEEPS_SERVING
            configuration = departure(trace_until(run, event.at), shard)[:-1] if rule is KEEPS_SHARD else []
            return broken(headline, evidence=Span(0.0, at), rule=rule, about=[event, *configuration])
        result = holds() if node != FIRST and response == Balances.__name__ else result
    return result


# Task 3: transactions across shards are atomic and isolated, and they terminate.

TRANSACTIONS_END = Requirement(
    "Within 20 RETRY_INTERVALs of the last fault and configuration change, every transaction ends.",
    "Which shard is still locked, and who resends the message that would release it, or repeats a decision that was "
    "lost? Can two requests each wait for a lock that the other holds?",
    is_progress=True,
)


@property_of(
    "lab08",
    points=5,
    title="the sum stays the same",
    display_name="conservation of money",
    hint="Did this read see only part of a transfer, or old balances from a delayed message? What prevents that?",
    needs=("Bank",),
    stages=TRANSACTION_STAGES,
    trace_filter=without_routine,
)
def conservation(run: Run) -> CheckResult:
    """Transfers never create or destroy money: a read of all accounts always returns the same total."""
    opening, attempts = run.settings["OPENING_BALANCE"], current_attempts(run)
    result = inconclusive("No read of all accounts succeeded after a transfer.")
    if any(sum(attempt.request.amounts.values()) for attempt in attempts):
        return result  # A deposit or a payment changes the total.
    changed = {account for attempt in attempts for account, amount in attempt.request.amounts.items() if amount}
    for attempt in attempts:
        accounts = attempt.request.amounts.keys()
        if isinstance(attempt.reply, Balances) and changed <= accounts:
            balances, expected = attempt.reply.balances, opening * len(accounts)
            if (total := sum(balances.values())) != expected:
                headline = f"{attempt.node} reported {balances}, which adds up to {total} instead of {expected}."
                return broken(headline, about=wrong_answer(run.trace, attempt))
            result = holds() if set(balances.values()) != {opening} else result
    return result


@property_of(
    "lab08",
    points=5,
    title="one transfer after the other",
    display_name="strict serializability",
    hint="Which request was executed twice, or only in part? Which server was missing the information to prevent that?",
    needs=("Bank",),
    stages=TRANSACTION_STAGES,
    trace_filter=without_routine,
)
def strict_serializability(run: Run) -> CheckResult:
    """Each request is executed atomically and at most once, even if servers crash. It takes effect at a single instant
    between its first transmission and its first reply, and a retry receives the same reply.
    """
    return check_linearizable(run)


def _ends_after(operation: Operation, other: Operation) -> bool:
    return operation.ended is not None and operation.ended > other.began


@property_of(
    "lab08",
    points=3,
    title="transfers end",
    display_name="transaction termination",
    hint="Which server is waiting for which? Which one holds a lock on an account, and which message would release it?",
    needs=("Bank",),
    stages=TRANSACTION_STAGES,
    liveness=True,
    trace_filter=without_routine,
)
def termination(run: Run) -> CheckResult:
    """Within 20 RETRY_INTERVALs of the last fault and the last configuration change, no transaction is left unfinished.
    From then on, a client that retries its request receives an answer, even if a server has been retired.
    """
    audit = final_audit(run)
    owners = assignments(run)[-1].owners
    attempts = defaultdict[tuple[str, int], dict[str, Operation]](dict)  # The last attempt at each server.
    for attempt in audit:
        attempts[attempt.request.client, attempt.request.number][attempt.node] = attempt
    for by_server in attempts.values():
        last = max(by_server.values(), key=lambda attempt: attempt.began)
        if not any(is_answer(attempt.reply) for attempt in by_server.values()):
            ongoing = [other for other in requests_in(run.history, Update, is_answer) if _ends_after(other, audit[0])]
            if any((other.request.client, other.request.number) not in attempts for other in ongoing):
                return inconclusive("Other clients were still being served during the final read.")
            shards = [shard_of(run, account) for account in last.request.amounts]
            assigned = {shard: owners[shard] for shard in shards}
            return broken(
                f"After the deadline, no server answered {last.request}, despite retries.",
                evidence=Span(0.0, last.ended or run.ended_at),
                rule=TRANSACTIONS_END,
                about=unserved_request(trace_until(run, last.ended), list(by_server.values()), assigned),
            )
    return holds() if any(isinstance(attempt.reply, Balances) for attempt in audit) else inconclusive(NO_AUDIT)
