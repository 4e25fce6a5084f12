"""The checks of lab 13 on handwritten runs, and the lab's helpers and diagram."""

from dataclasses import replace
from typing import Any

import pytest

from autograder.mutants import reference
from ds101 import Simulation, Trace
from ds101.cluster.frames import Envelope, decode_envelope, encode_line, line_for_trace
from ds101.errors import Timeout
from ds101.event import Event
from ds101.history import History, Operation
from ds101.labs.lab13 import (
    AppendEntries,
    AppendReply,
    Entry,
    NotLeader,
    Replica,
    Reply,
    Request,
    RequestVote,
    Vote,
    ask,
    lost_sale,
)
from ds101.labs.lab13.analysis import requirements
from ds101.labs.lab13.analysis.protocol_monitor import Monitor, RuleGroup
from ds101.labs.lab13.given import OLDER, InstallSnapshot, is_reply
from ds101.labs.lab13.harness import FAST
from ds101.labs.lab13.properties import (
    availability,
    bounded_state,
    election_safety,
    log_consistency,
    log_matching,
    log_replication,
    vote_granting,
)
from ds101.labs.lab13.scenarios.systems import AUDITOR, MANY_REQUESTS, RECOVERY_TIMEOUTS
from ds101.labs.numbered_requests import AGAIN, NEXT, requests_in
from ds101.labs.stages.analysis.state_size import Measured
from ds101.model.messages import TypeRegistry
from ds101.trials import Run, TraceBuilder
from ds101.verdict import Verdict

HOLDS, BROKEN, INCONCLUSIVE = Verdict.HOLDS, Verdict.BROKEN, Verdict.INCONCLUSIVE
NODES = ("n1", "n2", "n3")


def entry(term: int, value: str = "a") -> Entry:
    return Entry(term, Request("ada", 1, "x", value))


def sends(term: int, before: tuple[int, int], *terms: int, committed: int = 0, value: str = "a") -> AppendEntries:
    """Return an AppendEntries with entries of these terms, following the entry whose index and term are `before`."""
    return AppendEntries(term, committed, *before, [entry(entry_term, value) for entry_term in terms])


def run_of(builder: TraceBuilder, *operations: Operation) -> Run:
    classes, settings = dict.fromkeys(builder.nodes, Replica), FAST.settings()
    return Run(builder.trace(), History(operations), {}, None, TypeRegistry(), 3.0, classes, settings)


# Followers


def answered(*exchanges: tuple[Any, Any]) -> Run:
    """Build a run in which n1 receives each message and sends its reply. The message "crash" restarts n1."""
    builder = TraceBuilder(("n1",))
    for number, (message, answer) in enumerate(exchanges, start=1):
        if message == "crash":
            builder.event("crash", "n1")
            builder.event("restart", "n1")
            continue
        arrival = builder.message(f"c1.{number}", "n1", message)
        if answer is not None:
            builder.message("n1", f"c1.{number}", answer, cause=arrival)
    return run_of(builder)


YES = AppendReply(1, True, 2)


@pytest.mark.parametrize(
    ("exchanges", "expected"),
    [
        ([(sends(1, (0, 0), 1, 1), YES)], ""),
        ([(sends(1, (0, 0), 1, 1), YES), (sends(1, (0, 0), 1), AppendReply(1, True, 1)), (sends(1, (2, 1)), YES)], ""),
        ([(sends(1, (0, 0), 1, 1), AppendReply(1, True, 1))], "with index=1. It should have had index=2."),
        ([(sends(1, (1, 1), 1), AppendReply(1, True, 2))], "with success=True. It should have had success=False."),
        ([(sends(1, (1, 1), 1), AppendReply(1, True, 2))], "after (index 1, term 1)."),
        (
            [(sends(1, (0, 0), 1, 1), YES), ("crash", None), (sends(1, (2, 1)), AppendReply(1, False, 0))],
            "terms [1, 1].",
        ),
        ([(sends(2, (0, 0), 2), AppendReply(2, True, 1)), (sends(1, (0, 0), 1), YES)], "a correct follower in term 2"),
        (
            [(sends(2, (0, 0), 2), AppendReply(2, True, 1)), (sends(1, (0, 0), 1), None)],
            "",
        ),  # A follower may ignore a leader from an earlier term.
    ],
)
def test_a_followers_replies_to_append_entries_are_checked(exchanges: list[Any], expected: str) -> None:
    answer = log_consistency.check(answered(*exchanges))
    assert expected in answer.headline
    assert (answer.verdict is BROKEN) == bool(expected)


@pytest.mark.parametrize(
    ("message", "reply", "rule"),
    [
        (sends(2, (2, 2)), AppendReply(1, True, 2), requirements.CURRENT_TERM),
        (sends(1, (0, 0)), AppendReply(2, True, 0), requirements.REJECTS_STALE_LEADER),
        (sends(3, (2, 3)), AppendReply(3, True, 2), requirements.CHECKS_CONSISTENCY),
        (sends(2, (1, 2)), AppendReply(2, True, 2), requirements.REPORTS_MATCH),
        (sends(2, (2, 2)), AppendReply(2, False, 2), requirements.ACCEPTS_ENTRIES),
        (sends(2, (2, 2)), AppendReply(2, False, 0), requirements.ACCEPTS_ENTRIES),
        (sends(2, (2, 2)), None, requirements.ACKNOWLEDGES),
        (RequestVote(1, 2, 2), Vote(1, True), requirements.REFUSES_STALE_CANDIDATE),
        (RequestVote(3, 1, 2), Vote(3, True), requirements.ELECTION_RESTRICTION),
    ],
)
def test_a_wrong_reply_of_a_follower_names_the_rule_that_it_breaks(message: Any, reply: Any, rule: Any) -> None:
    stored = sends(2, (0, 0), 2, 2), AppendReply(2, True, 2)
    ignored = sends(1, (0, 0)), None  # A missing reply counts only once another message has arrived.
    prop = vote_granting if isinstance(message, RequestVote) else log_consistency
    assert prop.check(answered(stored, (message, reply), ignored)).rule == rule


@pytest.mark.parametrize("index", [0, 2, 9])
def test_a_rejection_after_a_shorter_message_suggests_lost_entries_whatever_its_index(index: int) -> None:
    stored = sends(2, (0, 0), 2, 2), AppendReply(2, True, 2)
    delayed = sends(2, (0, 0), 2), AppendReply(2, True, 1)
    rejected = sends(2, (2, 2)), AppendReply(2, False, index)
    assert log_consistency.check(answered(stored, delayed, rejected)).rule == requirements.KEEPS_ENTRIES


@pytest.mark.parametrize("index", [-1, 0, 2, 4, 9])
def test_a_rejection_may_carry_any_index(index: int) -> None:
    run = answered((sends(1, (0, 0), 1, 1), YES), (sends(1, (5, 1)), AppendReply(1, False, index)))
    assert log_consistency.check(run).verdict is HOLDS


@pytest.mark.parametrize(("index", "verdict"), [(2, BROKEN), (0, INCONCLUSIVE)])
def test_a_wrong_vote_does_not_count_if_a_rejection_suggests_a_wrong_log(index: int, verdict: Verdict) -> None:
    rejection = sends(1, (5, 1)), AppendReply(1, False, index)
    run = answered((sends(1, (0, 0), 1, 1), YES), rejection, (RequestVote(2, 0, 0), Vote(2, True)))
    assert vote_granting.check(run).verdict is verdict


def test_a_rule_has_a_hint_about_snapshots_only_if_the_nodes_take_them() -> None:
    run = led(*STORED, ("n1", "n2", sends(3, (1, 3)), AppendReply(3, False, 0)))
    compacting = log_matching.check(replace(run, settings=FAST.settings(1))).rule
    assert log_matching.check(run).rule == requirements.ACCEPTS_ENTRIES
    assert compacting.statement == requirements.ACCEPTS_ENTRIES.statement
    assert "snapshot" in compacting.hint


def test_a_follower_votes_once_per_term_and_never_for_an_older_log() -> None:
    first = (sends(1, (0, 0), 1, 1), YES)
    yes, other = (RequestVote(2, 2, 1), Vote(2, True)), RequestVote(2, 3, 1)
    assert vote_granting.check(answered(first, yes, (other, Vote(2, False)))).verdict is HOLDS
    assert vote_granting.check(answered(first, yes, (other, None))).verdict is HOLDS
    for between in ([], [("crash", None)]):
        result = vote_granting.check(answered(first, yes, *between, (other, Vote(2, True))))
        assert "n1 had already voted in that term." in result.headline
    assert vote_granting.check(answered(first, (RequestVote(2, 1, 1), Vote(2, True)))).verdict is BROKEN


@pytest.mark.parametrize(("term", "is_allowed"), [(1, True), (2, False)])
def test_long_after_a_restart_a_follower_may_refuse_only_in_a_term_with_a_leader(term: int, is_allowed: bool) -> None:
    builder = TraceBuilder(("n1",))
    exchange(builder, "c1.1", "n1", sends(1, (0, 0), 1, 1), YES)
    builder.event("crash", "n1")
    builder.event("restart", "n1")
    arrival = builder.message("c1.2", "n1", RequestVote(term, 2, 1), 2.0)
    builder.message("n1", "c1.2", Vote(term, False), cause=arrival)
    assert (vote_granting.check(run_of(builder)).verdict is not BROKEN) == is_allowed


def test_after_a_crash_inside_a_handler_both_the_old_and_the_new_state_are_accepted() -> None:
    for reply in (AppendReply(1, True, 2), AppendReply(1, False, 0)):
        interrupted = [(sends(1, (0, 0), 1, 1), None), ("crash", None), (sends(1, (2, 1)), reply)]
        assert log_consistency.check(answered(*interrupted)).verdict is HOLDS


def test_a_bad_vote_after_a_crash_inside_a_handler_does_not_break_the_log_property() -> None:
    interrupted = [(sends(1, (0, 0), 1, 1), None), ("crash", None)]
    run = answered(*interrupted, (RequestVote(1, 0, 0), Vote(1, True)), (sends(1, (2, 1)), YES))
    assert log_consistency.check(run).verdict is HOLDS


def test_entries_received_during_a_crash_do_not_break_the_vote_property() -> None:
    run = answered((sends(2, (1, 1), 2), None), ("crash", None), (RequestVote(2, 1, 1), Vote(2, False)))
    assert vote_granting.check(run).verdict is not BROKEN


# Leaders


def exchange(builder: TraceBuilder, src: str, dst: str, message: Any, reply: Any = None) -> None:
    arrival = builder.message(src, dst, message)
    if reply is not None:
        builder.message(dst, src, reply, cause=arrival)


def led(*exchanges: tuple[Any, ...]) -> Run:
    """Build a run from exchanges given as (sender, receiver, message) with an optional reply."""
    builder = TraceBuilder(NODES)
    for arguments in exchanges:
        exchange(builder, *arguments)
    return run_of(builder)


def elected(leader: str, voter: str, term: int, last: tuple[int, int] = (0, 0)) -> tuple[Any, ...]:
    return leader, voter, RequestVote(term, *last), Vote(term, True)


STORED = (elected("n1", "n2", 3), ("n1", "n2", sends(3, (0, 0), 3), AppendReply(3, True, 1)))
HEARTBEAT = {"term": 3, "leader_commit": 0, "prev_log_index": 0, "prev_log_term": 0, "entries": []}


def test_an_old_entry_is_committed_only_together_with_an_entry_from_the_leaders_term() -> None:
    old = [elected("n1", "n2", 3, (1, 1)), ("n1", "n2", sends(3, (0, 0), 1), AppendReply(3, True, 1))]
    result = log_matching.check(led(*old, ("n1", "n2", sends(3, (1, 1), committed=1))))
    assert result.rule == requirements.COMMITS_OWN_TERM
    own = ("n1", "n2", sends(3, (1, 1), 3), AppendReply(3, True, 2))
    assert log_matching.check(led(*old, own, ("n1", "n2", sends(3, (2, 3), committed=2)))).verdict is HOLDS
    alone = log_matching.check(led(elected("n1", "n2", 3), ("n1", "n2", sends(3, (0, 0), 3, committed=1))))
    assert "only 1 of 3 nodes" in alone.headline


@pytest.mark.parametrize(("candidate", "term", "verdict"), [("n1", 3, HOLDS), ("n1", 2, BROKEN), ("n2", 3, BROKEN)])
def test_a_vote_that_a_crash_kept_from_being_sent_may_be_repeated(candidate: str, term: int, verdict: Verdict) -> None:
    builder = TraceBuilder(NODES)
    interrupted = builder.message(candidate, "n3", RequestVote(term, 0, 0))
    builder.event("crash", "n3", cause=interrupted)
    builder.event("restart", "n3")
    exchange(builder, *elected("n1", "n2", 3))
    exchange(builder, "n1", "n3", sends(3, (0, 0), 3), AppendReply(3, True, 1))
    exchange(builder, *elected("n1", "n3", 3))
    assert Monitor(run_of(builder)).result(RuleGroup.LOG).verdict is verdict


@pytest.mark.parametrize(("is_interrupted", "verdict"), [(True, HOLDS), (False, BROKEN)])
def test_a_crash_during_an_election_timeout_may_hide_any_higher_term(is_interrupted: bool, verdict: Verdict) -> None:
    builder = TraceBuilder(NODES)
    exchange(builder, *elected("n1", "n2", 3))
    timeout = builder.event("fire", "n3", type="ElectionTimeout")
    builder.event("crash", "n3", cause=timeout if is_interrupted else None)
    builder.event("restart", "n3")
    exchange(builder, "n1", "n3", sends(3, (0, 0)), AppendReply(4, False, 0))
    builder.message("n3", "n1", RequestVote(8, 0, 0))
    assert Monitor(run_of(builder)).result(RuleGroup.HEARTBEAT).verdict is verdict


@pytest.mark.parametrize(("is_interrupted", "verdict"), [(True, HOLDS), (False, BROKEN)])
def test_a_crash_in_the_handler_of_a_message_may_hide_a_higher_term(is_interrupted: bool, verdict: Verdict) -> None:
    builder = TraceBuilder(NODES)
    exchange(builder, *elected("n1", "n2", 3))
    arrival = builder.message("n1", "n3", RequestVote(3, 0, 0))
    builder.event("crash", "n3", cause=arrival if is_interrupted else None)
    builder.event("restart", "n3")
    exchange(builder, "n1", "n3", sends(3, (0, 0)), AppendReply(4, False, 0))
    builder.message("n3", "n1", RequestVote(5, 0, 0))
    assert Monitor(run_of(builder)).result(RuleGroup.HEARTBEAT).verdict is verdict


@pytest.mark.parametrize(
    ("is_interrupted", "replies", "verdict"),
    [
        (True, [Vote(4, False), Vote(4, False)], HOLDS),
        (True, [Vote(9, False), Vote(9, False)], HOLDS),
        (True, [None, Vote(4, False)], HOLDS),
        (True, [Vote(3, True), Vote(4, False)], BROKEN),  # Its first reply shows that it had stored no election.
        (False, [Vote(4, False), Vote(4, False)], BROKEN),
    ],
)
def test_a_follower_may_have_stored_an_election_in_an_interrupted_handler(
    is_interrupted: bool, replies: list[Vote | None], verdict: Verdict
) -> None:
    builder = TraceBuilder(("n1",))
    exchange(builder, "c1.1", "n1", sends(1, (0, 0), 1, 1), YES)
    arrival = builder.message("c1.2", "n1", RequestVote(2, 0, 0))
    builder.message("n1", "c1.2", Vote(2, False), cause=arrival)
    builder.event("crash", "n1", cause=arrival if is_interrupted else None)
    builder.event("restart", "n1", at=2.0)
    for term, reply in enumerate(replies, start=3):
        # The requests come late enough that leader stickiness excuses no refusal.
        arrival = builder.message(f"c1.{term}", "n1", RequestVote(term, 2, 1), at=term)
        if reply is not None:
            builder.message("n1", f"c1.{term}", reply, cause=arrival)
    assert vote_granting.check(run_of(builder)).verdict is verdict


def test_a_commit_index_may_fall() -> None:
    heartbeats = [("n1", "n2", sends(3, (1, 3), committed=index), AppendReply(3, True, 1)) for index in (1, 0)]
    assert log_matching.check(led(*STORED, *heartbeats)).verdict is HOLDS


@pytest.mark.parametrize("reply", [Vote(4, False), AppendReply(4, False, 0)])
@pytest.mark.parametrize("answer", [AppendReply(3, True, 1), AppendReply(4, False, 1)])
def test_a_node_may_adopt_or_ignore_the_term_of_a_reply(reply: Any, answer: AppendReply) -> None:
    run = led(*STORED, ("n3", "n1", reply), ("n3", "n2", reply), ("n1", "n2", sends(3, (1, 3)), answer))
    assert Monitor(run).result(*RuleGroup).verdict is HOLDS


def test_a_node_that_ignored_a_term_is_not_said_to_have_it() -> None:
    new_leader = ("n3", "n2", sends(4, (0, 0)))
    acceptance = ("n1", "n2", sends(3, (0, 0)), AppendReply(3, True, 0))
    result = Monitor(led(elected("n1", "n2", 3), new_leader, acceptance)).result(RuleGroup.LOG)
    assert "from term 3 after it had received an AppendEntries for term 4." in result.headline
    assert [(event.kind, event.body["term"]) for event in result.about] == [("deliver", 4), ("send", 3)]


def test_violations_of_election_safety_are_reported() -> None:
    assert "1 of 3 votes" in election_safety.check(led(("n1", "n2", sends(3, (0, 0))))).headline
    twice = led(elected("n1", "n3", 3), elected("n2", "n3", 3))
    assert election_safety.check(twice).headline == "n3 voted for both n1 and n2 in term 3."


@pytest.mark.parametrize(
    ("later", "expected"),
    [
        (("n1", "n3", sends(3, (0, 0), 3, value="b")), "earlier had a different request"),
        (("n3", "n2", sends(4, (0, 0), 4)), "(index 1, term 3) was committed in term 3"),
        (elected("n3", "n2", 4), "although it had reported having (index 1, term 3)"),
        (("n1", "n2", sends(3, (1, 3)), AppendReply(3, False, 0)), "with index=0, although it had reported having"),
        (("n1", "n2", InstallSnapshot(3, 1, 3, None), AppendReply(3, True, 2)), "acknowledged index 2"),
    ],
)
def test_a_lost_or_changed_entry_is_reported_as_soon_as_a_message_shows_it(later: Any, expected: str) -> None:
    assert expected in log_matching.check(led(*STORED, later)).headline


@pytest.mark.parametrize(
    ("reply", "verdict"), [(None, HOLDS), (AppendReply(4, False, 1), HOLDS), (AppendReply(4, True, 1), BROKEN)]
)
def test_a_stale_snapshot_may_be_ignored_or_rejected(reply: Any, verdict: Verdict) -> None:
    vote = ("n3", "n2", RequestVote(4, 0, 0))
    run = led(*STORED, vote, ("n1", "n2", InstallSnapshot(3, 1, 3, None), reply), vote)
    assert log_matching.check(run).verdict is verdict


@pytest.mark.parametrize(("index", "verdict"), [(1, HOLDS), (2, HOLDS), (3, BROKEN)])
def test_entries_inside_a_snapshot_may_be_acknowledged_with_either_index(index: int, verdict: Verdict) -> None:
    first = sends(1, (0, 0), 1, 1, 1, committed=2), AppendReply(1, True, 3)
    run = replace(answered(first, (sends(1, (0, 0), 1), AppendReply(1, True, index))), settings=FAST.settings(1))
    assert log_consistency.check(run).verdict is verdict


def test_a_reply_must_match_the_committed_log_unless_the_client_has_moved_on() -> None:
    def error(*exchanges: tuple[Any, ...], group: RuleGroup = RuleGroup.REPLY) -> str:
        return Monitor(led(*STORED, *exchanges)).result(group).headline

    write, later = Request("ada", 1, "x", "a"), Request("ada", 2, "x")
    assert not error(("ada.1", "n1", write, Reply("a")))
    assert "gives 'a'" in error(("ada.1", "n1", write, Reply(None)))
    assert "before that request was committed" in error(("ada.1", "n1", later, Reply("a")), group=RuleGroup.TECHNIQUE)
    assert "before that request was committed" in error(("ada.1", "n1", Request("ada", 2, "x", "b"), Reply("b")))
    assert not error(("ada.1", "n1", later), ("ada.2", "n1", write, Reply(None)))


@pytest.mark.parametrize(
    ("heartbeat", "value", "verdict"),
    [
        (sends(1, (2, 1), committed=1), "a", HOLDS),
        (sends(1, (0, 0), committed=1), "a", HOLDS),
        (sends(1, (2, 1), committed=1), "b", BROKEN),
        (sends(1, (2, 1)), "a", BROKEN),
        (sends(2, (2, 2), committed=1), "a", BROKEN),  # This leader's first entry may be a different one.
    ],
)
def test_a_retry_may_be_answered_once_a_test_peer_has_committed_it(
    heartbeat: AppendEntries, value: str, verdict: Verdict
) -> None:
    retry = Request("ada", 1, "x", "a"), Reply(value)
    leads = sends(3, (0, 0))  # Without a leader, the result would be inconclusive.
    run = answered((sends(1, (0, 0), 1, 1), YES), (heartbeat, None), retry, (Vote(3, True), leads))
    assert Monitor(run).result(RuleGroup.REPLY).verdict is verdict


@pytest.mark.parametrize(
    ("message", "rule", "blamed"),
    [
        (InstallSnapshot(3, 1, 3, None), requirements.CONTINUES_SNAPSHOT, "AppendReply"),
        (sends(3, (0, 0), 3), requirements.ELECTION_RESTRICTION, "Vote"),
    ],
)
def test_a_vote_for_a_log_that_is_older_than_a_snapshot_blames_the_installation(
    message: Any, rule: Any, blamed: str
) -> None:
    run = led(*STORED, ("n1", "n3", message, AppendReply(3, True, 1)), elected("n4", "n3", 4, (2, 2)))
    result = log_matching.check(run)
    assert (result.rule, result.about[0].type) == (rule, blamed)


@pytest.mark.parametrize(
    ("heartbeats", "is_neglectful"), [((1.0, 1.05), False), ((1.05,), False), ((1.08,), True), ((1.0, 1.08), True)]
)
def test_a_pause_only_postpones_a_leaders_heartbeats(heartbeats: tuple[float, ...], is_neglectful: bool) -> None:
    builder = TraceBuilder(("n1", "n2"))
    builder.event("send", "n1", at=0.01, src="n1", dst="n2", type="AppendEntries", body=HEARTBEAT)
    builder.event("pause", "n1", at=0.02)
    builder.event("resume", "n1", at=1.0)
    for at in heartbeats:
        builder.event("send", "n1", at=at, src="n1", dst="n2", type="AppendEntries", body=HEARTBEAT)
    builder.event("crash", "n1", at=1.09)
    assert (log_replication.check(run_of(builder)).verdict is BROKEN) == is_neglectful


def test_a_reconstructed_message_is_inconclusive() -> None:
    builder = TraceBuilder(NODES)
    builder.message("n1", "n2", sends(3, (0, 0)), detail="reconstructed")
    assert election_safety.check(run_of(builder)).verdict is INCONCLUSIVE


# Clients


def operation(number: int, began: float, reply: Any, value: str | None = None, client: str = "ada") -> Operation:
    outcome: Any = "info" if reply is None else "ok"
    return Operation(client, "n1", Request(client, number, "x", value), began, began + 0.1, outcome, reply)


def test_a_retried_request_is_one_operation_from_its_first_attempt_to_its_first_reply() -> None:
    tries = operation(1, 0.0, None, "a"), operation(1, 0.2, NotLeader(), "a"), operation(1, 0.4, Reply("a"), "a")
    requests = requests_in(History(tries), Request, is_reply)
    (merged,) = requests
    assert list(requests) == [merged]  # A second check must not see an empty history.
    assert (merged.began, merged.ended, merged.outcome) == (0.0, 0.5, "ok")
    (unanswered,) = requests_in(History(tries[:2]), Request, is_reply)
    assert (unanswered.ended, unanswered.outcome) == (None, "info")


def test_a_workload_retries_its_last_request_until_it_has_a_reply() -> None:
    first = Request("ada", NEXT, "x", "a").informed(())
    assert first.number == 1
    next_request, retry = Request("ada", NEXT, "y"), Request("ada", AGAIN, "y")
    assert next_request.informed([(first, None), (first, NotLeader())]) == first
    assert next_request.informed([(first, Reply("a")), (first, None)]) == replace(next_request, number=2)
    assert retry.informed([(first, Reply("a"))]) == first
    answered_twice = [(first, Reply("a")), (replace(first, number=2), Reply("a"))]
    assert Request("ada", OLDER, "y").informed(answered_twice) == first
    assert next_request.informed([*answered_twice, (first, None)]).number == 3


def test_trying_every_node_without_a_reply_breaks_availability() -> None:
    attempts = [operation(1, 3.0, NotLeader(), client=AUDITOR) for _ in NODES]
    assert "received no Reply" in availability.check(run_of(TraceBuilder(), *attempts)).headline
    assert (
        availability.check(run_of(TraceBuilder(), *attempts[1:], operation(1, 3.1, Reply("a"), client=AUDITOR))).verdict
        is HOLDS
    )
    assert availability.check(run_of(TraceBuilder())).verdict is INCONCLUSIVE


def test_the_availability_statement_gives_the_actual_deadline():
    assert f"Starting {RECOVERY_TIMEOUTS} maximum election timeouts" in availability.sentence


def test_state_size_is_measured_over_a_whole_compaction_cycle() -> None:
    def measured(late: int, requests: int = MANY_REQUESTS + 1) -> Verdict:
        sizes = [*range(1000, 1070, 10), *[late] * 7]
        measurements = [Operation("c1", "n1", None, 0.0, 0.1, "ok", Measured(size)) for size in sizes]
        replies = [operation(number, 0.0, Reply("a")) for number in range(requests)]
        return bounded_state.check(run_of(TraceBuilder(), *measurements, *replies)).verdict

    assert [measured(late) for late in (1270, 1280)] == [HOLDS, BROKEN]
    assert [measured(late, requests=400) for late in (1270, 1280)] == [INCONCLUSIVE, BROKEN]


@pytest.mark.parametrize(("isolations", "verdict"), [(0, BROKEN), (100, HOLDS)])
def test_a_follower_may_grow_to_a_leaders_size_only_if_the_leader_changes(isolations: int, verdict: Verdict) -> None:
    sizes = [("n1", 1000), ("n2", 700), ("n1", 700), ("n2", 1000)]
    measurements = [Operation("c1", node, None, 0.0, 0.1, "ok", Measured(size)) for node, size in sizes]
    unanswered_attempts = [operation(number, 0.0, NotLeader()) for number in range(500)]
    replies = [operation(number, 0.2, Reply("a")) for number in range(MANY_REQUESTS + 1)]
    run = run_of(TraceBuilder(), *measurements, *unanswered_attempts, *replies)
    assert bounded_state.check(replace(run, settings=FAST.settings(isolations=isolations))).verdict is verdict


@pytest.mark.slow
def test_ask_finds_the_leader_or_raises_if_there_is_none() -> None:
    with Simulation(reference("lab13")[2], n=3, seed=1) as world:
        leader = ask(world, Request("ada", 1, "C12", "ada"))
        assert world.state(leader)["role"] == "leader"
        for node in world.nodes[:2]:
            world.crash(node)
        with pytest.raises(Timeout, match="Check that a majority of the nodes is running"):
            ask(world, Request("ada", 2, "C12"))


def test_the_diagram_confirms_the_sale_only_in_the_bad_run() -> None:
    picture = lost_sale()
    bad, good = "\n".join(picture.text).split("Good run")
    assert ("Reply" in bad, "Reply" in good) == (True, False)
    assert picture.svg.count("<svg") == 2


def test_the_checks_skip_a_message_that_was_truncated_in_the_trace():
    sent = encode_line(Envelope("AppendEntries", {"term": 1, "entries": ["a" * 3_000]}, "n1", "n2"))
    body = decode_envelope(line_for_trace(decode_envelope(sent), sent)).body
    trace = Trace([Event("e1", "send", 0.1, "n1", 1, None, "n1", "n2", "AppendEntries", body)], NODES)
    run = Run(trace, History([]), {}, None, TypeRegistry(), 3.0, dict.fromkeys(NODES, Replica))
    assert election_safety.check(replace(run, settings=FAST.settings())).verdict is INCONCLUSIVE
    assert not list(run.sent(AppendEntries))
