"""The checks that the properties of lab02 apply to a run, and the situations that its trials aim at."""

from collections.abc import Callable, Iterator
from functools import wraps

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.explorer import View
from ds101.history import Operation
from ds101.labs.lab02.analysis import requirements
from ds101.labs.lab02.analysis.client_model import ClientModel
from ds101.labs.lab02.analysis.requirements import Findings, RuleGroup
from ds101.labs.lab02.analysis.server_model import ServerModel
from ds101.labs.lab02.given import Cancelled, Charge, Charges, Done, Failed, Reply, Request
from ds101.labs.stages import Aim, RequiredEvidence
from ds101.labs.stages.analysis.state_size import Measured, growth_sentence
from ds101.text import counted
from ds101.trace import Trace
from ds101.trials import Run

# The verdicts on a run: from the two reference models, and from the measurements of the server's state.

MAX_GROWTH = 1.1
# Two properties concern an outcome that few runs have. A run without it does not exercise them.
NOT_EXERCISED = {
    RuleGroup.FINAL_CANCELLATION: "The server never answered Cancelled.",
    RuleGroup.JUSTIFIED_FAILURE: "No passenger ever received Failed, although some requests were lost.",
}

BOUNDED_STATE = Requirement(
    "The server's state does not grow with the number of operations or restarts.",
    "Which of the saved answers will no client ever ask for again? Does a crash or a restart leave anything behind?",
)


def _analyze(trace: Trace, is_volatile: bool, is_exact: bool) -> Findings:
    findings = Findings(trace, is_volatile, is_exact)
    server = ServerModel(findings)
    clients = ClientModel(findings, server)
    for event in trace:
        server.observe(event)
        clients.observe(event)
    server.finish()
    clients.finish()
    return findings


def _findings_of(run: Run, is_volatile: bool) -> Findings:
    return _analyze(run.trace, is_volatile, is_exact=run.is_simulated or not run.trace.timed)


def verdict(run: Run, *rules: RuleGroup, requires: RuleGroup | None = None, volatile: bool = False) -> CheckResult:
    """Return the first violation of these rules. Without one, the run must have exercised the rule `requires`."""
    findings = run.analysis(_findings_of, volatile)
    default = holds()
    if requires is not None and requires not in findings.exercised:
        default = inconclusive(NOT_EXERCISED[requires])
    return findings.violations.earliest(rules, default=default)


def state_growth(run: Run) -> CheckResult:
    """Compare the sizes of the server's state after 50 and after 1,000 operations."""
    replies = [operation.reply for operation in run.history]
    measured = [reply for reply in replies if isinstance(reply, Measured)]
    if len(measured) < 2:
        return inconclusive("The server could not be measured twice.")
    # Shrinking must not remove calls, because even a correct server grows while it meets new clients and cards.
    if len(replies) < run.settings.get("calls", 0):
        return inconclusive("The run has too few operations to compare the two sizes.")
    lost = run.settings.get("lost", 0)
    restarts = sum(event.kind == "restart" for event in run.trace)
    early, late = measured[:2]
    if late.size > MAX_GROWTH * early.size:
        gaps = f"{lost} of the operations never reached the server, so the sequence numbers had gaps.\n" if lost else ""
        crashes = f"The server restarted {counted(restarts, 'time')} in between.\n" if restarts else ""
        return broken(
            f"With the same two clients and five cards, the server's state grew from {early.size:,} bytes after 50 "
            f"operations to {late.size:,} bytes after 1,000.\n{crashes}{gaps}{growth_sentence(early, late)}",
            rule=BOUNDED_STATE,
        )
    if sum(isinstance(reply, Reply | Cancelled) for reply in replies) + lost <= 900:
        return inconclusive("The server left many of the 1,000 operations unanswered.")
    min_total = 1 if restarts else 50  # A volatile server counts from zero after each restart.
    is_counting = any(isinstance(reply, Reply) and reply.charges > min_total for reply in replies)
    return holds() if is_counting else inconclusive("The server did not count the charges.")


# The evidence that a solution does something.


def _has_counted_two_charges(run: Run) -> bool:
    return any(total.body.charges > 1 for total in run.sent(Charges))


def _has_passengers(run: Run) -> bool:
    return any(isinstance(operation.request, Charge) for operation in run.history)


COUNTS_CHARGES = RequiredEvidence("No Read ever showed a card with two charges.", _has_counted_two_charges)
COMPLETES_CALLS = RequiredEvidence(
    "No passenger ever received Done.", lambda run: any(run.sent(Done)), applies_to=_has_passengers
)


def without_timer_changes(trace: Trace) -> Trace:
    """Leave out the setting and canceling of timers, which would double the length of a counterexample."""
    return trace.with_events([event for event in trace if event.kind not in ("set", "cancel")])


def measurements(trace: Trace) -> Trace:
    """Keep only the measurements, because formatting the steps of 1,000 operations would take minutes."""
    return trace.with_events([event for event in trace if event.type in ("Measure", "Measured")])


# The invariants for the model checker, whose states have no trace. In its workloads, each card has one operation.
# Each violation lists the calls that it is about. Without any, it is about the counterexample's last event.


def _invariant(
    violations: Callable[[View], Iterator[tuple[Requirement, str, list[Operation]]]],
) -> Callable[[View], CheckResult]:
    @wraps(violations)
    def check(view: View) -> CheckResult:
        for rule, problem, calls in violations(view):
            return broken(problem, rule=rule, about=calls)
        return inconclusive("Two operations are too few to confirm the property.")

    return check


def _totals(view: View) -> list[tuple[str, int]]:
    return [(sent.body.card, sent.body.charges) for kind in (Reply, Charges) for sent in view.sent(kind)]


def _is_charged(view: View, card: str) -> bool:
    return any(name == card and total > 0 for name, total in _totals(view))


@_invariant
def charged_once(view: View) -> Iterator[tuple[Requirement, str, list[Operation]]]:
    """No card has more than one charge."""
    for card, total in _totals(view):
        if total > 1:
            yield requirements.EXECUTED_ONCE, f"Card {card} was charged {total} times for one operation.", []


@_invariant
def cancellation_is_final(view: View) -> Iterator[tuple[Requirement, str, list[Operation]]]:
    """The card of a canceled operation has no charge."""
    cancelled = {sent.body.number for sent in view.sent(Cancelled)}
    for request in (sent.body for sent in view.sent(Request)):
        if request.number in cancelled and _is_charged(view, request.card):
            yield (
                requirements.CANCELLED_HAS_NO_EFFECT,
                f"The server answered Cancelled for operation {request.number}, but it charged card {request.card}.",
                [],
            )


@_invariant
def failure_is_final(view: View) -> Iterator[tuple[Requirement, str, list[Operation]]]:
    """The card of a failed call has no charge."""
    for call in view.history:
        if isinstance(call.reply, Failed) and _is_charged(view, call.request.card):
            numbers = {sent.body.number for sent in view.sent(Request) if sent.body.card == call.request.card}
            is_justified = any(sent.body.number in numbers for sent in view.sent(Cancelled))
            yield (
                requirements.FAILED_HAS_NO_EFFECT,
                f"{call.client} received Failed, but card {call.request.card} was charged.",
                [] if is_justified else [call],
            )


@_invariant
def charge_is_durable(view: View) -> Iterator[tuple[Requirement, str, list[Operation]]]:
    """A read shows every charge that was confirmed before it."""
    confirmed: dict[str, Operation] = {}
    for call in view.history:
        if isinstance(call.request, Request | Charge) and isinstance(call.reply, Reply | Done):
            confirmed.setdefault(call.request.card, call)
        elif isinstance(call.reply, Charges) and call.request.card in confirmed and call.reply.charges < 1:
            charge = confirmed[call.request.card]
            yield (
                requirements.CHARGES_KEPT,
                f"The charge to card {call.request.card} was confirmed, but a later Read returned {call.reply!r}.",
                # The Read is right if the server has never reported that charge.
                [call, charge] if _is_charged(view, call.request.card) else [charge, call],
            )


@_invariant
def done_matches_reply(view: View) -> Iterator[tuple[Requirement, str, list[Operation]]]:
    """Done repeats a reply for the passenger's own card."""
    replies = {(sent.body.card, sent.body.charges) for sent in view.sent(Reply)}
    for call in view.history:
        done = call.reply
        if isinstance(done, Done) and (done.card != call.request.card or (done.card, done.charges) not in replies):
            yield (
                requirements.DONE_REPEATS_REPLY,
                f"{call.client} received {done!r} for card {call.request.card}, which matches no Reply for that card.",
                [call],
            )


# The situation that the long run of a ticket reader is meant to reach.

MANY_CHARGES = 256  # A sequence number that has only one byte wraps around after this many.


def _served_many_and_canceled(run: Run) -> bool:
    replies = [call.reply for call in run.history]
    charges = sum(isinstance(reply, Done) for reply in replies)
    return charges > MANY_CHARGES and any(isinstance(reply, Failed) for reply in replies)


LONG_SERVICE = Aim(f"more than {MANY_CHARGES} charges succeeded, and one was canceled", _served_many_and_canceled)
