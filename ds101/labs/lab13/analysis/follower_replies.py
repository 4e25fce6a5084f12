"""A comparison of the replies of n1 to a scripted sequence of messages with those of the follower model."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import pairwise, product
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.labs.lab13.analysis import rules
from ds101.labs.lab13.harness.follower_model import FollowerModel, common_length
from ds101.labs.lab13.harness.nodes import NO_COMPACTION, Timing
from ds101.labs.lab13.harness.peers import STUDENT
from ds101.trace import Event
from ds101.trials import Run

Body = Mapping[str, Any]
REPLY_TYPES = {"AppendEntries": "AppendReply", "RequestVote": "Vote"}


def check_replies(run: Run, kind: str) -> CheckResult:
    """Check the replies to messages of one type, "AppendEntries" or "RequestVote".

    A crash inside a handler leaves several correct states, so this tracks all that fit the replies so far. Replies of
    the other type rule out nothing, because one bug would otherwise be reported as two.
    """
    compacts, max_timeout = run.settings["MOST_ENTRIES"] < NO_COMPACTION, Timing.of(run.settings).max_timeout
    replies = {(event.cause, event.dst, event.type): event.body for event in run.trace if event.kind == "send"}
    states, result = {FollowerModel()}, inconclusive(f"n1 answered no {kind}.")
    started_at, knows_leader = 0.0, False
    for event, following in pairwise([*_scripted_events(run), None]):
        if event is None or event.kind == "crash":
            continue
        if event.kind == "send":  # The node has started an election.
            states = {state.in_term(event.body["term"])._replace(voted_for=STUDENT) for state in states}
            continue
        if event.kind == "restart":
            started_at, knows_leader = event.at, False
            continue
        reply = replies.get((event.id, event.src, REPLY_TYPES[event.type]))
        if reply is None and following is None:
            break
        knows_leader |= event.type == "AppendEntries"
        may_be_sticky = event.type == "RequestVote" and (knows_leader or event.at <= started_at + max_timeout)
        excused = {state for before in states for state in _sticky(before, event, reply, knows_leader) if may_be_sticky}
        if reply is None and following and following.kind == "crash":
            if kind == "RequestVote" and event.body.get("entries"):
                break  # A bug in storing the log could now cause a wrong vote.
            states = {state for before in states for state in _interrupted(before, event)}
        elif event.type != kind:
            states = {state for before in states for state in _successors(before, event)}
        elif fitting := {state for before in states for state in _fitting(before, event, reply, compacts)}:
            states, result = fitting, holds()
        elif excused:
            states = set()
        else:
            rule = rules.for_task(_broken_rule(max(states), event, reply), run.settings)
            return broken(_describe(max(states), event, reply), rule=rule)
        states |= excused
    return result


def _scripted_events(run: Run) -> Iterator[Event]:
    """Yield the crashes, restarts and vote requests of n1 and the script's messages to it, until it may be a leader."""
    latest_timer = ""
    for event in run.trace:
        if event.node != STUDENT:
            continue
        is_scripted = event.kind == "deliver" and event.src not in run.classes
        if (event.kind, event.type) == ("deliver", "Vote") or (is_scripted and event.type not in REPLY_TYPES):
            return
        if event.kind == "fire":
            latest_timer = event.id
        if event.kind == "crash" and event.cause == latest_timer:  # It may have stored a term that it never sent.
            return
        if is_scripted or event.kind in ("crash", "restart") or (event.kind, event.type) == ("send", "RequestVote"):
            yield event


def _sticky(before: FollowerModel, event: Event, reply: Body | None, knows_leader: bool) -> Iterator[FollowerModel]:
    """Yield the states of a follower that turns down any candidate while it believes that a leader is alive.

    This is leader stickiness (Ongaro 2014, section 4.2.3). A node that has just started may assume a leader, too.
    """
    for after in (before, before.in_term(event.body["term"])) if knows_leader else (before,):
        if reply in (None, {"term": after.term, "granted": False}):
            yield after


def _handle(state: FollowerModel, event: Event) -> tuple[FollowerModel, Body]:
    """Return the model's next state and its reply."""
    body = event.body
    if event.type == "RequestVote":
        state, granted = state.vote(event.src, body["term"], body["last_log_index"], body["last_log_term"])
        return state, {"term": state.term, "granted": granted}
    previous, terms = body["prev_log_index"], [entry["term"] for entry in body["entries"]]
    state, success = state.append(body["term"], body["leader_commit"], previous, body["prev_log_term"], terms)
    index = previous + len(terms) if success else len(state.log)
    return state, {"term": state.term, "success": success, "index": index}


def _successors(before: FollowerModel, event: Event) -> Iterator[FollowerModel]:
    """Yield the next state. A follower may also delete the conflicting entry that made the consistency check fail."""
    after, reply = _handle(before, event)
    yield after
    if reply.get("success") is False and event.body["term"] == after.term:
        yield after._replace(log=after.log[: event.body["prev_log_index"] - 1])


def _fitting(before: FollowerModel, event: Event, reply: Body | None, compacts: bool) -> Iterator[FollowerModel]:
    """Yield the states that a correct follower can have after this reply."""
    after, expected = _handle(before, event)
    is_stale, previous = event.body["term"] < before.term, event.body.get("prev_log_index", 0)
    if reply == expected or (reply is None and (is_stale or expected.get("granted") is False)):
        yield from _successors(before, event)
    elif reply is not None and "index" in reply and {**reply, "index": expected.get("index")} == expected:
        if not reply["success"] and (is_stale or max(previous, reply["index"]) <= len(before.log)):
            yield from _successors(before, event)  # After a conflict, a lower index helps the leader to back up.
        elif reply["success"] and compacts and previous < reply["index"] <= before.committed:
            yield from (after, before.in_term(after.term))  # This can be the index of the follower's snapshot.


def _interrupted(before: FollowerModel, event: Event) -> Iterator[FollowerModel]:
    """Yield the states that a crash inside the handler can leave behind."""
    for after in _successors(before, event):
        shared = common_length(before.log, after.log)
        logs = {log[:end] for log in (before.log, after.log) for end in range(shared, len(log) + 1)}
        old_vote = before._replace(term=after.term)  # This only wastes the node's vote in one election.
        for state, log in product((before, old_vote, before.in_term(after.term), after), logs):
            yield state._replace(log=log, committed=min(after.committed, len(log)))


def _broken_rule(state: FollowerModel, event: Event, reply: Body | None) -> Requirement:
    """Return the rule that explains how a reply differs from the model's."""
    expected, is_stale = _handle(state, event)[1], event.body["term"] < state.term
    if reply is None:
        return rules.GRANTS_VOTE if event.type == "RequestVote" else rules.ACKNOWLEDGES
    if is_stale and (reply.get("granted") or reply.get("success")):
        return rules.REFUSES_STALE_CANDIDATE if event.type == "RequestVote" else rules.REJECTS_STALE_LEADER
    if reply["term"] != expected["term"]:
        return rules.CURRENT_TERM
    if event.type == "AppendEntries":
        return _broken_log_rule(event.body["prev_log_index"], reply, expected)
    if expected["granted"]:
        return rules.GRANTS_VOTE
    has_voted = state.in_term(event.body["term"]).voted_for not in ("", event.src)
    return rules.ONE_VOTE if has_voted else rules.ELECTION_RESTRICTION


def _broken_log_rule(previous: int, reply: Body, expected: Body) -> Requirement:
    """Return the rule that an AppendReply with the correct term breaks."""
    if reply["success"]:
        return rules.REPORTS_MATCH if expected["success"] else rules.CHECKS_CONSISTENCY
    if expected["success"]:
        return rules.KEEPS_ENTRIES if reply["index"] < previous else rules.ACCEPTS_ENTRIES
    return rules.REPORTS_LAST_INDEX


def _describe(state: FollowerModel, event: Event, reply: Body | None) -> str:
    body = event.body
    if event.type == "AppendEntries":
        terms = [entry["term"] for entry in body["entries"]]
        received = (
            f"The leader of term {body['term']} sent {f'entries with the terms {terms}' if terms else 'no entries'} "
            f"after (index {body['prev_log_index']}, term {body['prev_log_term']})."
        )
    else:
        voted = " n1 had already voted in that term." if state.in_term(body["term"]).voted_for else ""
        received = (
            f"A candidate whose log ends at (index {body['last_log_index']}, term {body['last_log_term']}) requested a "
            f"vote in term {body['term']}.{voted}"
        )
    actual, expected = (
        ", ".join(f"{name}={value}" for name, value in fields.items()) if fields else "nothing"
        for fields in (reply, _handle(state, event)[1])
    )
    return (
        f"n1 was in term {state.term}, and its log entries had the terms {list(state.log)}. {received} "
        f"n1 replied {actual}, but the correct reply is {expected}."
    )
