"""Task 3: the holder writes only during its leases, and the three parts work together."""

from __future__ import annotations

from functools import partial

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.event import Event
from ds101.labs.lab06.analysis.findings import ROUNDING, essential_events
from ds101.labs.lab06.analysis.holder_state import EXPIRY, RESPONSIVENESS, HolderModel
from ds101.labs.lab06.given import STORE, Written
from ds101.labs.lab06.scenarios.systems import AUDITOR
from ds101.labs.lab06.stages import HOLDER_SIMULATION, LATE_REFUSALS, SYSTEM_STAGES
from ds101.labs.specification import property_of
from ds101.trials import Run
from ds101.trials.fault_timeline import Span
from ds101.verdict import Verdict

timed_property = partial(property_of, "lab06", liveness=True, trace_filter=essential_events)
holder_property = partial(timed_property, needs=("Holder",), stages=(HOLDER_SIMULATION, LATE_REFUSALS))
system_property = partial(timed_property, needs=("Store", "LockService", "Holder"), stages=SYSTEM_STAGES)

NO_EARLIER_TURN = Requirement(
    "Once the store has accepted a write from one turn, it accepts none from an earlier turn.",
    "Which number should have made the store refuse this write, and did the store still know it? Did the service give "
    "the later turn a higher token?",
)
ONE_WRITER_PER_TOKEN = Requirement(
    "No two nodes write with the same token.",
    "Did the service grant this token to both nodes, perhaps before and after a crash? If not, where did each holder "
    "get the token in its Write?",
)


def _holder_result(run: Run, title: str) -> CheckResult:
    model = run.analysis(HolderModel)
    return model.violations.get(title, holds() if model.writes else inconclusive("The holder never wrote."))


@holder_property(
    points=4,
    title=EXPIRY,
    display_name="lease expiry",
    hint="When does the service start counting the lease, and which earlier moment does your holder know for certain? "
    "What if the service's clock runs faster than all the others?",
)
def lease_expiry(run: Run) -> CheckResult:
    """A holder writes only within LEASE / DRIFT seconds, on its own clock, of sending a request that was granted, and
    it uses the token of that grant. Writes at the very moment when a pause ends may be late.
    """
    return _holder_result(run, EXPIRY)


@holder_property(
    points=4,
    title=RESPONSIVENESS,
    display_name="holder responsiveness",
    hint="Trace one text from the client to the store and back. Which node sends each message? Which timer triggers "
    "the next request for the lock, and which grant counts if several arrive out of order?",
)
def responsiveness(run: Run) -> CheckResult:
    """A holder requests the lock when it starts and then every RENEWAL seconds. It immediately forwards or refuses each
    Save, and it refuses none during the first half of a lease. It relays the store's replies unchanged.
    """
    return _holder_result(run, RESPONSIVENESS)


@system_property(
    points=3,
    title="time never turns back",
    display_name="end-to-end fencing",
    hint="Which of the three parts let this write through, and which number should have made it refuse?",
)
def system_fencing(run: Run) -> CheckResult:
    """Once the store has accepted a write from one turn, it accepts none from an earlier turn, no matter how late that
    arrives. No two nodes write with the same token.
    """
    arrived: dict[str, Event] = {}  # The latest write for each client.
    accepted: dict[int, Event] = {}  # The latest accepted write for each token.
    acknowledged: set[tuple[str, int]] = set()  # The store may acknowledge a duplicate without applying it again.
    for event in run.trace:
        if event.node == STORE and (event.kind, event.type) == ("deliver", "Write"):
            arrived[event.body["client"]] = event
        elif event.node == STORE and (event.kind, event.type) == ("send", "Written"):
            write = arrived.get(event.body["client"])
            if write is None or (write.body["client"], token := write.body["token"]) in acknowledged:
                continue
            newest = accepted[max(accepted)] if accepted else write
            if (token, write.src) != (newest.body["token"], newest.src) and token <= newest.body["token"]:
                rule = NO_EARLIER_TURN if token < newest.body["token"] else ONE_WRITER_PER_TOKEN
                return broken(
                    f"The store accepted a write from {write.src} with token {token} after one from {newest.src} with "
                    f"token {newest.body['token']}.",
                    evidence=Span(newest.at - ROUNDING, event.at),
                    rule=rule,
                )
            accepted[token] = write
            acknowledged.add((write.body["client"], token))
    return holds() if len(accepted) > 1 else inconclusive("The store never accepted writes from two different turns.")


@system_property(
    points=3,
    title="somebody writes",
    display_name="end-to-end liveness",
    hint="According to the service, which node holds the lock at the end of the run, and does that node know it? If it "
    "sends a Write, why does the store refuse its token?",
)
def system_liveness(run: Run) -> CheckResult:
    """Four lease periods after the last fault, one of the holders accepts writes from its clients."""
    audits = [operation for operation in run.history if operation.client == AUDITOR]
    if system_fencing.check(run).verdict is Verdict.BROKEN:
        return inconclusive(f"Fix the violation of {system_fencing.display_name} first.")
    if not audits:
        return inconclusive("No client tried to write after the last fault.")
    if any(isinstance(audit.reply, Written) for audit in audits):
        return holds()
    replies = {audit.node: f"{audit.node} replied {audit.reply or 'nothing'}" for audit in audits}
    headline = f"No holder accepted a write after the last fault: {', '.join(replies.values())}."
    return broken(headline, evidence=Span(audits[0].began, run.ended_at))
