"""Running the reference model over a trace, and reducing a failing trace to the protocol's own events."""

from __future__ import annotations

from ds101.checks.result import CheckResult, holds, inconclusive
from ds101.event import RECONSTRUCTED, Event
from ds101.labs.lab12.analysis.node_model import NodeModel
from ds101.labs.lab12.analysis.own_messages import own_types
from ds101.labs.lab12.analysis.rules import Rule
from ds101.labs.lab12.harness.scripted_peers import HarnessPeer
from ds101.labs.stages.extra_messages import IGNORED
from ds101.labs.stages.violations import Violations
from ds101.trace import Trace
from ds101.trials import Run

MESSAGES = ("RequestVote", "Vote", "Heartbeat", "HeartbeatReply")
NODE_KINDS = ("start", "restart", "crash", "pause", "resume", "fire")
MIN_NODES = 3  # Shrinking tries smaller clusters, which are outside the system model.


def check_rules(run: Run, *rules: Rule, needs: tuple[str, ...] = ()) -> CheckResult:
    """Return the earliest violation of the rules. Otherwise, they hold if the student's code sent a type in `needs`."""
    violations, sent_types = run.analysis(_run_models)
    if needs and sent_types.isdisjoint(needs):
        return violations.earliest(rules, default=inconclusive(f"No node sent a {' or '.join(needs)}."))
    return violations.earliest(rules, default=holds())


def _run_models(run: Run) -> tuple[Violations[Rule], set[str]]:
    violations = Violations[Rule]()
    nodes, sent_types, highest_term = tuple(run.classes), set(), 0
    own = own_types(run)
    models = {
        name: NodeModel(name, nodes, node, violations, simulated=run.is_simulated)
        for name, node in run.classes.items()
        if not issubclass(node, HarnessPeer) and len(nodes) >= MIN_NODES
    }
    for event in run.trace:
        if (model := models.get(event.node)) is None:
            continue
        if event.kind in ("send", "deliver") and event.type in MESSAGES and event.src != event.dst:
            highest_term = max(highest_term, event.body["term"])
            if event.detail == RECONSTRUCTED:  # The time of such a send is unknown.
                model.max_term = max(model.max_term, event.body["term"])
                continue
            if event.kind == "send":
                sent_types.add(event.type)
            model.advance(event, highest_term)
        elif event.kind in NODE_KINDS:
            model.advance(event, highest_term)
        elif event.kind == "deliver" and event.type in own:
            model.receive_own(event, highest_term)
        elif (message_type := _attempted_type(event)) in own:
            model.send_own(message_type)
    for model in models.values():
        model.check_election_deadline(run.ended_at)
    return violations, sent_types


def _attempted_type(event: Event) -> str:
    """Return the type of the message that a node sent, even if a test peer ignored it, or else an empty string."""
    if event.kind == "log" and event.detail.startswith(IGNORED):
        return event.detail.removeprefix(IGNORED).partition(" ")[0]
    return event.type if event.kind == "send" else ""


def protocol_events(trace: Trace) -> Trace:
    """Leave out the messages and timers that direct the test peers."""
    return trace.with_events(event for event in trace if not event.type.startswith("Peer"))
