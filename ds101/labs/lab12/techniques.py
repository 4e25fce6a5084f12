"""The extensions of Raft that this lab rules out, and how to recognize each one in a run."""

from __future__ import annotations

from ds101.event import Event
from ds101.labs.lab12.analysis.leadership_transfer import no_transfer
from ds101.labs.lab12.analysis.own_messages import own_types
from ds101.labs.lab12.analysis.rules import LEADER_DOES_NOT_CAMPAIGN, WAITS_FOR_TIMEOUT, Rule
from ds101.labs.lab12.analysis.violations import MESSAGES
from ds101.labs.lab12.harness.scripted_peers import HarnessPeer
from ds101.labs.lab12.properties.task3_liveness import ELECTS_LEADER, SINGLE_LEADER, TERM_SETTLES
from ds101.labs.ruled_out import RuledOut, Sighting
from ds101.labs.stages.handler_runs import handler_runs
from ds101.trials import Run
from ds101.trials.fault_timeline import Span


def _find_pre_vote(run: Run) -> Sighting | None:
    """Find an election timeout at which a node sent its peers a type of its own instead of a RequestVote."""
    own = own_types(run)
    for handler in run.analysis(handler_runs):
        timer, sends = handler.trigger, handler.sent(*own)
        asks_all = {send.dst for send in sends} >= run.classes.keys() - {timer.node}
        if timer.kind == "fire" and timer.type == "ElectionTimeout" and asks_all and not handler.sent(*MESSAGES):
            headline = f"When its election timer fired, {timer.node} sent {sends[0].type} and no RequestVote."
            return Sighting(headline, Span(timer.at, timer.at))
    return None


def _find_stickiness(run: Run) -> Sighting | None:
    """Find a candidate that a node turned down in its old term, or ignored, while it knew of a leader."""
    terms: dict[str, int] = {}  # The term of each node's latest message.
    heartbeats: dict[str, Event] = {}  # The latest one that each node has sent or received since it last campaigned.
    sighting = None
    has_adopted = False
    has_ignored_without_leader = False
    for handler in run.analysis(handler_runs):
        trigger, node = handler.trigger, handler.trigger.node
        if issubclass(run.classes[node], HarnessPeer):
            continue
        earlier_term = terms.get(node, 0)
        terms |= {send.src: send.body["term"] for send in handler.sent(*MESSAGES)}
        heartbeats |= {send.src: send for send in handler.sent("Heartbeat")}
        if trigger.kind == "restart" or handler.sent("RequestVote"):
            heartbeats.pop(node, None)
        elif trigger.type == "Heartbeat" and trigger.body["term"] >= earlier_term:
            heartbeats[node] = trigger
        elif trigger.type == "RequestVote" and (term := trigger.body["term"]) > earlier_term:
            if terms.get(node) == term:
                has_adopted = True
            elif _crashed_in(run, trigger):
                continue
            elif node not in heartbeats:
                has_ignored_without_leader = True
            elif sighting is None:
                headline = f"{node} knew of a leader, and it did not consider {trigger.src}'s request for term {term}."
                sighting = Sighting(headline, Span(heartbeats[node].at, trigger.at))
    # A solution that never adopts a candidate's term has a bug instead, which shows only while it has no leader.
    return None if has_ignored_without_leader and not has_adopted else sighting


def _crashed_in(run: Run, trigger: Event) -> bool:
    return any(event.kind == "crash" and event.cause == trigger.id for event in run.trace)


PRE_VOTE = RuledOut(
    "This lab rules out pre-vote: the election timeout itself starts the election, with a RequestVote.",
    "Increment the term and ask for real votes as soon as the timer fires. You may use pre-vote in lab13.",
    symptoms=(Rule.TIMES_OUT.value, Rule.TIMES_OUT_AFTER_LEADING.value, Rule.LEADS_PROMPTLY.value, WAITS_FOR_TIMEOUT),
    find=_find_pre_vote,
)
STICKINESS = RuledOut(
    "This lab rules out leader stickiness: a node considers every candidate, even while it has a leader.",
    "Adopt the candidate's term and decide on the vote as usual. You may use leader stickiness in lab13.",
    symptoms=(
        Rule.VOTES_FOR_BETTER_LOG.value,
        Rule.VOTES_FOR_EQUAL_LOG.value,
        Rule.SENDS_CURRENT_TERM.value,
        Rule.INCREMENTS_TERM.value,
        Rule.TIMES_OUT.value,
        Rule.TIMES_OUT_AFTER_LEADING.value,
    ),
    find=_find_stickiness,
)
TRANSFER = no_transfer(
    "Heartbeat",
    Rule.KEEPS_LEADING.value,
    LEADER_DOES_NOT_CAMPAIGN,
    WAITS_FOR_TIMEOUT,
    ELECTS_LEADER,
    TERM_SETTLES,
    SINGLE_LEADER,
)
RULED_OUT = (PRE_VOTE, STICKINESS, TRANSFER)
