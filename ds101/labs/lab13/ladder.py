"""The steps of each task."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ds101.errors import Timeout, Unreachable
from ds101.event import Event
from ds101.labs.lab12.given import RequestVote, Vote
from ds101.labs.lab12.ladder import (
    INTERVAL,
    MAX_TIMEOUT,
    MIN_TIMEOUT,
    TIMING,
    WRITE_ORDER_HINT,
    await_election,
    await_election_after_reply,
    crash_after_first_write,
    deliver,
    deliveries,
    expect_request,
    expect_vote,
    is_resent,
    latest_send,
    note_rejections,
    reject,
    request_vote,
    require_heartbeats,
    require_no_election,
    require_stepped_down,
    run_until,
    send_votes,
)
from ds101.labs.lab13 import harness
from ds101.labs.lab13.analysis.protocol_monitor import about_commit
from ds101.labs.lab13.given import AppendEntries, AppendReply, Entry, InstallSnapshot, NotLeader, Reply, Request
from ds101.labs.lab13.harness import EVENTS, FAST, NO_COMPACTION, Rival, Supporter
from ds101.labs.lab13.scenarios.systems import RECOVERY_TIMEOUTS, REPLICATION_INTERVALS
from ds101.labs.ladders import Example, Ladder, Peer
from ds101.labs.ladders.example import Sent, answers_by_node
from ds101.labs.ladders.headlines import mismatch, shown
from ds101.labs.specification import Parts
from ds101.labs.stages.analysis.state_size import Measure, Measured, growth_sentence, measurable, peak
from ds101.labs.stages.student_nodes import with_settings, with_stub_handlers
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.text import duration, join_names

ELECTION_DEADLINE = harness.ELECTION_WAIT * MAX_TIMEOUT
REPLICATION_DEADLINE = REPLICATION_INTERVALS * INTERVAL
CATCH_UP_DEADLINE = 3 * REPLICATION_DEADLINE  # The deadline restarts whenever the leader makes progress.
WRITE = Request("ada", 1, "x", "a")


class _Quiet(harness.Peer):
    """A peer that answers only the student's own messages, such as a pre-vote."""

    def handle(self, message: Message, sender: str) -> None:
        """Do nothing. The step acts for this peer."""


def _cast(part: str, peers: Sequence[type[Node]], parts: Parts, most: int = NO_COMPACTION) -> dict[str, type[Node]]:
    """Return the student's part as n1, followed by these peers."""
    student = with_settings(parts[part], **TIMING, MOST_ENTRIES=most)
    student = measurable(student) if part == "CompactStore" else with_stub_handlers(student, EVENTS)
    return {"n1": student} | {f"n{number}": with_settings(peer, **TIMING) for number, peer in enumerate(peers, 2)}


def _message(term: int, after: tuple[int, int], terms: Sequence[int] = (), commit: int = 0) -> AppendEntries:
    """Return a message whose entries have these terms, and follow the entry with the index and the term `after`."""
    numbered = enumerate(terms, start=after[0] + 1)
    entries = [Entry(entry_term, Request("cem", index, "y", str(entry_term))) for index, entry_term in numbered]
    return AppendEntries(term, commit, *after, entries)


def _replicate(example: Example, leader: str, message: AppendEntries | InstallSnapshot) -> list[AppendReply]:
    """Send a leader's message to n1 and return the replies. The line abbreviates the entries or the state."""
    answers = example.send(leader, "n1", message, resent=False)
    replies = [answer for answer in answers if isinstance(answer, AppendReply)]
    if isinstance(message, InstallSnapshot):
        text = repr(replace(message, state=None)).replace("None", "...")
    else:
        terms = [entry.term for entry in message.entries]
        summary = f"<with the terms {terms}>" if len(terms) < 6 else f"<{len(terms)} entries>"
        text = repr(replace(message, entries=[])).replace("[]", summary if terms else "[]")
    example.lines[-1] = f"{leader} → n1: {text} → {shown(replies[0]) if replies else 'no AppendReply'}"
    return replies


def _answer(
    example: Example, replies: Sequence[AppendReply], is_right: Callable[[AppendReply], bool]
) -> AppendReply | None:
    """Return the first reply, but pass over a wrong one that is only a copy of an earlier reply."""
    answers = [reply for reply in replies if is_right(reply) or not _is_copy(example, reply)]
    return next(iter(answers or replies), None)


def _is_copy(example: Example, reply: AppendReply) -> bool:
    return is_resent(example, latest_send(example, reply))


def _expect(example: Example, leader: str, message: AppendEntries | InstallSnapshot, *allowed: AppendReply) -> None:
    """Require one of these replies. A failure names the first, which is the usual one."""
    reply = _answer(example, _replicate(example, leader, message), lambda reply: reply in allowed)
    if reply not in allowed:
        example.fail(mismatch("n1", reply, allowed[0], to=message), about=reply or message)


def _accepts(
    example: Example, leader: str, term: int, after: tuple[int, int], terms: Sequence[int] = (), commit: int = 0
) -> None:
    _expect(example, leader, _message(term, after, terms, commit), AppendReply(term, True, after[0] + len(terms)))


def _rejects(example: Example, leader: str, message: AppendEntries) -> int:
    """Require a rejection, and return its index, which may be any number."""
    replies = _replicate(example, leader, message)
    reply = _answer(example, replies, lambda reply: reply.term == message.term and not reply.success)
    if reply is None:
        example.fail(f"n1 sent no AppendReply to {leader}. It should have sent one with success=False.", about=message)
    expected = AppendReply(message.term, False, reply.index)
    if reply != expected:
        example.fail(mismatch("n1", reply, expected, to=message), about=reply)
    return reply.index


def _rejects_stale(example: Example, message: AppendEntries | InstallSnapshot, current_term: int) -> None:
    for reply in _replicate(example, "n3", message):
        if (reply.success or reply.term != current_term) and not _is_copy(example, reply):
            problem = mismatch("n1", reply, AppendReply(current_term, False, reply.index))
            reason = f"n1 had seen term {current_term}, so it must reject or ignore a message from term {message.term}."
            reject(example, latest_send(example, reply), f"{problem}\n{reason}")


# Task 1

FOLLOWER_LADDER = Ladder("Follower", nodes=partial(_cast, "Follower", [Peer, Peer]))


def _outwait_stickiness(example: Example) -> None:
    """Wait until a node no longer assumes a leader. It may campaign meanwhile, so later terms must be far higher."""
    example.wait(MAX_TIMEOUT + INTERVAL)


@FOLLOWER_LADDER.step
def votes(example: Example) -> None:
    """Vote once per term.

    Adapt `start` and `consider` from your `Voter` in lab12, and add its helper `see`, which adopts a higher term and
    clears the vote. A new node begins in term 0, with an empty `Log()`.
    """
    _outwait_stickiness(example)
    expect_vote(example, "n2", "n1", RequestVote(10, 0, 0))
    expect_vote(example, "n3", "n1", RequestVote(10, 0, 0), "it had already voted for n2 in term 10")
    _outwait_stickiness(example)
    expect_vote(example, "n3", "n1", RequestVote(20, 0, 0))


@FOLLOWER_LADDER.step
def appends(example: Example) -> None:
    """Append the leader's entries.

    Adopt the leader's term, reset the election timer, and put the entries after `prev_log_index`. Reply with success
    and the index `prev_log_index + len(entries)`.
    """
    _accepts(example, "n2", 1, (0, 0))
    _accepts(example, "n2", 1, (0, 0), [1, 1])
    _accepts(example, "n2", 1, (2, 1), [1])


@FOLLOWER_LADDER.step
def rejects_stale_leader(example: Example) -> None:
    """Reject a stale leader.

    If the message's term is lower than yours, change nothing, and reply with a failure that carries your own term.
    """
    _accepts(example, "n2", 2, (0, 0), [2])
    _rejects_stale(example, _message(1, (0, 0), [1]), current_term=2)
    _accepts(example, "n2", 2, (1, 2))


@FOLLOWER_LADDER.step
def checks_consistency(example: Example) -> None:
    """Run the consistency check.

    Accept the entries only if your entry at `prev_log_index` has the term `prev_log_term`. Otherwise, reply with a
    failure. Your last index helps the leader to back up, but the checks accept any index in a rejection.
    """
    _accepts(example, "n2", 1, (0, 0), [1, 1])
    _rejects(example, "n2", _message(1, (4, 1), [1]))
    _rejects(example, "n3", _message(2, (2, 2), [2]))


@FOLLOWER_LADDER.step
def deletes_only_conflicts(example: Example) -> None:
    """Delete entries only from the first conflict on.

    Skip the entries that you already have with the same term, because the message may be an old one. Call
    `replace_after` only from the first entry that differs.
    """
    _accepts(example, "n2", 1, (0, 0), [1, 1, 1])
    example.note("A delayed message arrives, which conflicts with none of the three entries:")
    _accepts(example, "n2", 1, (0, 0), [1])
    _accepts(example, "n2", 1, (3, 1))
    example.note("A new leader has a different entry 2, so n1's entries 2 and 3 must be deleted:")
    _accepts(example, "n3", 2, (0, 0), [1, 2])
    index = _rejects(example, "n3", _message(2, (3, 2)))
    _accepts(example, "n3", 2, (2, 2))
    if index != 2:  # The rejection has not shown where the log ends.
        example.note("The next leader has the old entry 3, which n1 should no longer have:")
        _rejects(example, "n2", _message(3, (3, 1)))


@FOLLOWER_LADDER.step
def compares_logs(example: Example) -> None:
    """Vote only for a log that is at least as up to date.

    Compare the request's last term and last index with `last_term` and `last_index` of your own log. The indexes
    matter only if the terms are equal.
    """

    def refuses_older_logs(term: int) -> None:
        _outwait_stickiness(example)
        expect_vote(example, "n3", "n1", RequestVote(term, 1, 2), "its own log has the same last term and is longer")
        expect_vote(example, "n3", "n1", RequestVote(term + 5, 5, 1), "its own log ends with an entry from term 2")

    _accepts(example, "n2", 2, (0, 0), [2, 2])
    refuses_older_logs(10)
    if not request_vote(example, "n2", "n1", RequestVote(20, 2, 2)):
        example.note("n1 refused an equal log. A restart rules out leader stickiness as the reason.")
        example.restart("n1")
        refuses_older_logs(30)
        expect_vote(example, "n2", "n1", RequestVote(40, 2, 2))
    _outwait_stickiness(example)
    example.note("The log of n3 is now shorter than n1's, but it is more up to date because its last term is higher.")
    expect_vote(example, "n3", "n1", RequestVote(50, 1, 45))


@FOLLOWER_LADDER.step
def survives_restart(example: Example) -> None:
    """Keep the term, the vote and the log across a restart.

    Write each change to `self.storage` before you reply, and load all three in `start`. Store the term and the vote
    together, so that a crash cannot separate them.
    """
    _accepts(example, "n2", 1, (0, 0), [1, 1])
    example.restart("n1")
    acknowledgments = example.sent(AppendReply)
    if _rejects(example, "n2", _message(1, (3, 1))) != 2:  # The rejection has not shown where the log ends.
        probe = _message(1, (2, 1))
        expected = AppendReply(1, True, 2)
        reply = _answer(example, _replicate(example, "n2", probe), lambda reply: reply == expected)
        if reply != expected:
            loss = "\nn1 lost entries of its log in the crash." if reply and not reply.success else ""
            example.fail(mismatch("n1", reply, expected, to=probe) + loss, about=[reply or probe, *acknowledgments[:1]])
    example.restart("n1")
    _outwait_stickiness(example)
    expect_vote(example, "n2", "n1", RequestVote(10, 2, 1))
    example.restart("n1")
    expect_vote(example, "n3", "n1", RequestVote(10, 2, 1), "it had voted for n2 in term 10 before the crash")
    example.begin()
    _outwait_stickiness(example)
    expect_vote(example, "n2", "n1", RequestVote(10, 0, 0))
    crash_after_first_write(example, "n2", "n1", _message(20, (0, 0)))
    refusal = "it had voted for n2 in term 10 before the crash"
    expect_vote(example, "n3", "n1", RequestVote(10, 0, 0), refusal, hint=WRITE_ORDER_HINT)
    example.begin()
    _accepts(example, "n2", 2, (0, 0))
    example.restart("n1")
    _rejects_stale(example, _message(1, (0, 0)), current_term=2)


# Task 2

# The first steps have no follower that replies, because a failure would then be blamed on the unwritten `hear`.
LEADER_LADDER = Ladder("Leader", nodes=partial(_cast, "Leader", [_Quiet] * 4))
_WITH_FOLLOWERS = partial(_cast, "Leader", [Rival, Rival, _Quiet, _Quiet])


def _await_leadership(example: Example) -> float:
    """Wait until n1 has won an election among peers that vote for it, and return the time at which it did."""
    mark = example.mark()
    find = partial(example.sent, AppendEntries, sender="n1", after=mark)
    # A copy of a message from an earlier term does not show that n1 is the leader again.
    sends = run_until(example, partial(find, resent=False), ELECTION_DEADLINE) or find()
    if not sends:
        voters = note_rejections(example, Vote, mark)
        detail = f"and {join_names(voters)} refused to vote for it" if voters else "although a majority would elect it"
        problem = f"n1 sent no AppendEntries within {duration(ELECTION_DEADLINE)}, {detail}."
        example.fail(problem, about=[] if voters else deliveries(example, Vote)[-1:])
    example.note(f"n1 wins an election, and becomes the leader of term {sends[0].message.term}.")
    return sends[0].at


def _sent_entries(example: Example, receiver: str = "") -> dict[int, Entry]:
    """Return the entries that n1 has sent, by index."""
    messages = [sent.message for sent in example.sent(AppendEntries, sender="n1", receiver=receiver)]
    return {index: entry for each in messages for index, entry in enumerate(each.entries, each.prev_log_index + 1)}


def _sends_of_entry(example: Example, index: int) -> list[Sent[AppendEntries]]:
    sends = example.sent(AppendEntries, sender="n1")
    return [sent for sent in sends if 0 < index - sent.message.prev_log_index <= len(sent.message.entries)]


def _submit(example: Example, followers: Sequence[str] = ("n2", "n3")) -> int:
    """Send a write to the leader n1, wait until it has passed it on, and return the index of its entry."""

    def indexes(follower: str) -> list[int]:
        return [index for index, entry in _sent_entries(example, follower).items() if entry.request == WRITE]

    mark = example.mark()
    example.start("n1", WRITE)
    for follower in followers:
        found = run_until(example, partial(indexes, follower), REPLICATION_DEADLINE)
        if not found:
            if example.sent(NotLeader, sender="n1", after=mark):
                example.lines[-1] += f" → {NotLeader()!r}"
            note_rejections(example, AppendReply, mark)
            problem = f"n1 sent {follower} no entry with this request within {duration(REPLICATION_DEADLINE)}."
            example.fail(problem, about=deliveries(example, Request)[-1:])
    example.note(f"n1 sends the request as entry {found[0]}.")
    return found[0]


def _commit_index(example: Example) -> int:
    return max((sent.message.leader_commit for sent in example.sent(AppendEntries, sender="n1")), default=0)


def _about_commit(example: Example, index: int) -> list[Event | None]:
    """Return the first message in which n1 announced a commit, and the last reply that it had received by then."""
    first = next(sent for sent in example.sent(AppendEntries, sender="n1") if sent.message.leader_commit >= index)
    replies = [reply for reply in deliveries(example, AppendReply) if reply.at <= first.at]
    return about_commit(first.event, index, replies[-1] if replies else None)


def _require_commit(example: Example, index: int) -> None:
    if run_until(example, lambda: _commit_index(example) >= index, CATCH_UP_DEADLINE, 5 * INTERVAL):
        return
    if followers := note_rejections(example, AppendReply):
        example.fail(
            f"n1 did not announce entry {index} as committed, and {join_names(followers)} rejected its latest "
            "AppendEntries.\nCheck the term, prev_log_index and prev_log_term of that message.",
            about=example.sent(AppendEntries, sender="n1", receiver=followers[0])[-1:],
        )
    example.fail(
        f"n1's highest leader_commit was {_commit_index(example)}. It should have sent leader_commit={index}, because "
        "n2 and n3 were replying.",
        about=deliveries(example, AppendReply)[-1:],
    )


def _give_log(example: Example, node: str, terms: Sequence[int]) -> None:
    example.send("n4", node, _message(terms[-1], (0, 0), terms))
    example.lines[-1] = f"Earlier leaders have given {node} a log whose entries have the terms {terms}."


def _win(example: Example) -> None:
    """Give n1 three votes in its next election, together with a duplicate and a refusal."""
    term = await_election(example, ELECTION_DEADLINE).term
    granted = Vote(term, True)
    send_votes(example, [("n2", granted), ("n2", granted), ("n4", Vote(term, False)), ("n3", granted)], AppendEntries)


@LEADER_LADDER.step
def campaigns(example: Example) -> None:
    """Start an election.

    Adapt `stand_for_election` from lab12. The `RequestVote` now describes the last entry of your real log.
    `Follower.start` must set the election timer, because a node may never hear from a leader.
    """
    _give_log(example, "n1", [1, 1, 2])
    term = 2
    for _ in range(2):
        request = await_election(example, ELECTION_DEADLINE)
        expected = RequestVote(max(request.term, term + 1), 3, 2)
        expect_request(example, request, expected)
        example.note("No votes arrive.")
        term = request.term
    example.restart("n1")
    expect_vote(example, "n2", "n1", request, f"it had voted for itself in term {term} before the crash")


@LEADER_LADDER.step
def wins(example: Example) -> None:
    """Become leader with a majority.

    Adapt `count` from lab12. Set each follower's next index to your last index plus one, and its match index to 0. Send
    each an `AppendEntries` at once, with your commit index as `leader_commit`. Initialize the commit index to 0 in your
    `Follower.start`, which must also set the election timer.
    """
    _win(example)
    example.begin(partial(_cast, "Leader", [_Quiet] * 3))
    _win(example)


@LEADER_LADDER.step
def keeps_leading(example: Example) -> None:
    """Send heartbeats for as long as you lead.

    At each `HeartbeatDue`, send every follower the entries from its next index on, and set the timer again. A higher
    term ends your leadership.
    """
    _win(example)
    require_heartbeats(example, AppendEntries)
    _replicate(example, "n4", _message(10, (0, 0)))
    mark = example.mark()
    example.wait(3 * INTERVAL)
    require_stepped_down(example, example.sent(AppendEntries, after=mark), AppendEntries, 10)


@LEADER_LADDER.step
def replicates_requests(example: Example) -> None:
    """Append and replicate a request.

    As the leader, add an `Entry` with your term to your log, store the log, and send the entry to the followers.
    Otherwise, reply `NotLeader`.
    """
    example.begin(_WITH_FOLLOWERS)
    example.expect("n1", Request("bob", 1, "x", "b"), NotLeader, timeout=INTERVAL)
    _await_leadership(example)
    index = _submit(example)
    term = example.sent(AppendEntries, sender="n1")[-1].message.term
    submission = deliveries(example, Request)[-1:]
    if (actual := _sent_entries(example)[index].term) != term:
        problem = f"n1 sent entry {index} with term={actual}. It should have had term={term}, in which n1 leads."
        example.fail(problem, about=[*_sends_of_entry(example, index)[-1:], submission])
    example.restart("n1")
    request = await_election(example, ELECTION_DEADLINE)
    example.require(
        request.last_log_index >= index,
        f"n1 had sent entry {index}, but it lost that entry in the crash: it now sent "
        f"last_log_index={request.last_log_index}.",
        about=[submission, latest_send(example, request)],
    )


@LEADER_LADDER.step
def commits(example: Example) -> None:
    """Commit an entry that a majority stores.

    In `hear`, adopt a higher term, and ignore a lower one. On success, raise the follower's match index to
    `reply.index`, never lowering it, and put its next index just after that. Count the copies, including your own.
    Advance the commit index in a method of its own.
    """

    def require_uncommitted(index: int) -> None:
        example.wait(2 * INTERVAL)
        problem = f"n1 committed entry {index}, which only 2 of the {len(example.world.nodes)} nodes stored."
        if _commit_index(example) >= index:
            example.fail(problem, about=_about_commit(example, index))

    for silent in (["n4", "n5"], ["n4"]):
        example.begin(partial(_cast, "Leader", [Rival, Rival, *[_Quiet] * len(silent)]))
        _await_leadership(example)
        example.partition(["n1", "n2"], ["n3", *silent])
        index = _submit(example, ["n2"])
        require_uncommitted(index)
        example.heal()
        _require_commit(example, index)
    example.begin(partial(_cast, "Leader", [Rival, Rival, _Quiet]))
    _accepts(example, "n4", 2, (0, 0))
    _await_leadership(example)
    example.crash("n3")
    index = _submit(example, ["n2"])
    example.note("A reply from an earlier term arrives, which says nothing about this entry:")
    deliver(example, "n4", AppendReply(1, True, index))
    require_uncommitted(index)


@LEADER_LADDER.step
def backs_up(example: Example) -> None:
    """Back up when a follower rejects entries.

    Lower that follower's next index by at least one, but not below 1, so that your next message begins earlier in the
    log.
    """

    def has_caught_up(follower: str) -> bool:
        replies = example.sent(AppendReply, sender=follower, receiver="n1")
        return any(sent.message.success and sent.message.index >= 3 for sent in replies)

    example.begin(_WITH_FOLLOWERS)
    _give_log(example, "n1", [1, 1, 3])
    _give_log(example, "n3", [1, 2, 2, 2])
    example.note("The log of n2 is empty.")
    _await_leadership(example)
    for follower in ("n2", "n3"):
        if not run_until(example, partial(has_caught_up, follower), CATCH_UP_DEADLINE, 5 * INTERVAL):
            if follower not in note_rejections(example, AppendReply):
                for sent in example.sent(Message, sender="n1", receiver=follower)[-1:]:
                    example.note(f"n1's last message to {follower} is {shown(sent.message)}.")
            replies = [reply for reply in deliveries(example, AppendReply) if reply.src == follower]
            problem = f"After {duration(CATCH_UP_DEADLINE)}, {follower} still did not have n1's three entries."
            example.fail(problem, about=replies[-1:])
    example.begin()
    _give_log(example, "n1", [1])
    term = await_election(example, ELECTION_DEADLINE).term
    send_votes(example, [("n2", Vote(term, True)), ("n3", Vote(term, True))], AppendEntries)
    example.note("The log of n2 is empty, and the network duplicates its rejection:")
    for _ in range(3):
        deliver(example, "n2", AppendReply(term, False, 0))
    example.wait(2 * INTERVAL)
    for request in example.sent(AppendEntries, sender="n1"):
        if (previous := request.message.prev_log_index) < 0:
            replies = [reply for reply in deliveries(example, AppendReply) if reply.at <= request.at]
            problem = f"n1 sent AppendEntries with prev_log_index={previous}. It should not have backed up below 0."
            example.fail(problem, about=[request, *replies[-1:]])


@LEADER_LADDER.step
def commits_own_term(example: Example) -> None:
    """Count copies only for an entry from your own term.

    An entry from an earlier term is committed only together with a later entry from the current term.
    """
    example.begin(_WITH_FOLLOWERS)
    for node in ("n1", "n2", "n3"):
        _give_log(example, node, [1])
    _await_leadership(example)
    example.wait(5 * INTERVAL)
    if _commit_index(example) == 1:
        problem = "n1 committed entry 1, from term 1, without an entry of its own term."
        example.fail(problem, about=_about_commit(example, 1))
    _require_commit(example, _submit(example))


@LEADER_LADDER.step
def learns_commit_index(example: Example) -> None:
    """Learn the commit index as a follower.

    In your `Follower`, after a successful consistency check, call the method that advances the commit index. Pass
    `leader_commit`, but at most the index that you report. Versions of Raft without this cap assume that a leader
    always sends the rest of its log. Here it may send less, so your later entries may still differ from its own.
    """
    _give_log(example, "n1", [1, 1, 1])
    example.note("n2 has committed a different entry 3, so only n1's first two entries are committed:")
    _accepts(example, "n2", 2, (2, 1), commit=3)
    _accepts(example, "n2", 2, (1, 1), commit=1)
    lines = list(example.lines)
    _win(example)
    example.lines[:] = [*lines, "n1 wins the next election."]
    *_, advancing, _ = (event for event in deliveries(example, AppendEntries) if event.src != "n1")
    for sent in example.sent(AppendEntries, sender="n1"):
        # This message only reveals the commit index that n1 had as a follower.
        example.require(
            sent.message.leader_commit <= 2,
            f"n1 sent leader_commit={sent.message.leader_commit}, but as a follower it should have advanced its commit "
            "index to at most 2.",
            about=[advancing, sent],
        )


@LEADER_LADDER.step
def follows(example: Example) -> None:
    """Follow the leader of your term.

    In your `Follower`, an `AppendEntries` of the current term turns a candidate into a follower and resets the election
    timer, even if it fails the consistency check.
    """
    term = await_election(example, ELECTION_DEADLINE).term
    example.note(f"n4 wins this election, and sends an AppendEntries every {duration(MIN_TIMEOUT / 2)}.")
    mark = example.mark()
    for after, outcome in (((0, 0), "passed"), ((1, term), "failed")):
        deadline = example.world.now + ELECTION_DEADLINE
        while example.world.now < deadline:
            _replicate(example, "n4", _message(term, after))
            example.world.wait(MIN_TIMEOUT / 2)
            require_no_election(
                example, mark, AppendEntries, f"an AppendEntries of its term that {outcome} the consistency check"
            )
    example.note("n4 stops sending.")
    await_election(example, ELECTION_DEADLINE)


@LEADER_LADDER.step
def campaigns_after_leading(example: Example) -> None:
    """Set the election timer again after stepping down.

    A leader that adopts a higher term, even from an `AppendReply`, becomes a follower. If your leader has canceled its
    election timer, `see` must set it again.
    """
    for message in (_message(10, (0, 0)), AppendReply(10, False, 0), Vote(10, False)):
        example.begin()
        _win(example)
        deliver(example, "n2", message)
        is_optional = not isinstance(message, AppendEntries)  # A node may ignore a reply.
        condition = "Unless it ignores this reply, " if is_optional else ""
        example.note(f"{condition}n1 should now be a follower in term 10, with its election timer set.")
        mark = example.mark()
        deliver(example, "n2", message)  # This duplicate has the current term, but it reaches a follower.
        sends = example.sent(AppendEntries, sender="n1", after=mark, resent=False)
        if is_optional:
            require_stepped_down(example, [sent for sent in sends if sent.message.term >= 10], type(message), 10)
            await_election_after_reply(example, AppendEntries, 10, ELECTION_DEADLINE)
            continue
        require_stepped_down(example, sends, type(message), 10)
        request = await_election(example, ELECTION_DEADLINE)
        if request.term <= 10:
            problem = f"n1 had seen term 10, but its next election was for term {request.term}."
            reject(example, latest_send(example, request), problem)


# Task 3

NODES = ("n1", "n2", "n3")
STORE_LADDER = Ladder(
    "Store", nodes=lambda parts: dict.fromkeys(NODES, with_settings(parts["Store"], **FAST.settings()))
)


def _ask(example: Example, request: Request, value: str | None) -> str:
    """Try each node in turn until one replies, require this value, and return that node's name."""
    world, limit = example.world, RECOVERY_TIMEOUTS * FAST.max_timeout
    deadline, is_last_round = world.now + limit, False
    mark = example.mark()
    earlier_calls = len(world.history)
    refusals: dict[str, str] = {}
    while not is_last_round:
        is_last_round = world.now >= deadline
        for node in NODES:
            with suppress(Timeout, Unreachable):
                reply = world.call(node, request, timeout=REPLICATION_INTERVALS * FAST.heartbeat)
                if isinstance(reply, Reply):
                    example.note(f"{node}: {request!r} → {shown(reply)}")
                    if reply.value != value:
                        example.fail(mismatch(node, reply, Reply(value)), about=world.history[-1])
                    return node
                refusals[node] = shown(reply)
        world.wait(FAST.min_timeout)
    example.note(f"A client sends {request!r} to each node in turn.")
    if refusals:
        example.note(f"It receives only {answers_by_node(refusals)}.")
    attempts = world.history[earlier_calls:]
    ignored = [call for call in attempts if call.reply is None and world.condition(call.node) != "crashed"]
    has_leader = bool(example.sent(AppendEntries, after=mark))
    note_rejections(example, AppendReply if has_leader else Vote, mark)
    return example.fail(f"No node sent a Reply within {duration(limit)}.", about=ignored[:1])


def _cut_off(example: Example, leader: str, request: Request) -> None:
    """Require that a leader without a majority sends no `Reply`."""
    example.partition([leader], [node for node in NODES if node != leader])
    reply = example.call(leader, request, timeout=FAST.max_timeout)
    example.require(
        not isinstance(reply, Reply), f"{leader} replied, although it could not have committed the request."
    )
    example.heal()


@STORE_LADDER.step
def answers_writes(example: Example) -> None:
    """Reply to a write.

    In `add`, remember the number and the address of each client's latest request, and then act as a `Leader`. When the
    commit index advances, apply the new entries in order, and send the `Reply`.
    """
    _ask(example, WRITE, "a")
    _ask(example, Request("ada", 2, "x", "b"), "b")

    def is_replicated() -> bool:
        return any(entry.request == WRITE for sent in example.sent(AppendEntries) for entry in sent.message.entries)

    found = run_until(example, is_replicated, REPLICATION_INTERVALS * FAST.heartbeat)
    problem = "The first write got a Reply, but no AppendEntries contained it."
    example.require(found, problem, about=example.sent(Reply)[:1])


@partial(STORE_LADDER.step, assumes="a leader answers a retry even if it arrives before the first attempt is committed")
def waits_for_commit(example: Example) -> None:
    """Reply only once the write is committed.

    A leader that cannot reach a majority keeps the client waiting. If the client retries, reply to its latest address.
    """
    request = Request("ada", 2, "x", "b")
    _cut_off(example, _ask(example, WRITE, "a"), request)
    _ask(example, request, "b")
    example.begin()
    leader = _ask(example, WRITE, "a")
    # This partition is too short for an election.
    example.partition([leader], [node for node in NODES if node != leader])
    example.call(leader, request, timeout=FAST.heartbeat / 4)
    example.note("The client retries from another address:")
    retry = example.start(leader, request, client="c2")
    example.world.wait(FAST.heartbeat / 4)
    example.heal()
    reply = example.reply_to(retry, timeout=REPLICATION_INTERVALS * FAST.heartbeat)
    example.require(reply is not None, f"{leader} sent no reply to the address of the retry.")


@STORE_LADDER.step
def answers_reads(example: Example) -> None:
    """Answer a read through the log.

    A request whose `value` is `None` gets an entry too. When you apply it, change nothing, and reply with the key's
    value, or with `None` if it has none.
    """
    _ask(example, WRITE, "a")
    _ask(example, Request("bob", 1, "x"), "a")
    _ask(example, Request("bob", 2, "y"), None)
    _ask(example, Request("ada", 2, "y", ""), "")  # An empty value makes a write, and not a read.
    _cut_off(example, _ask(example, Request("bob", 3, "x"), "a"), Request("bob", 4, "x"))


@STORE_LADDER.step
def survives_crashes(example: Example) -> None:
    """Keep the data when nodes crash.

    A new leader needs the earlier writes, so apply each committed entry even if no client is waiting for it. After a
    restart, apply the log again from its first entry.
    """
    example.crash(_ask(example, WRITE, "a"))
    _ask(example, Request("bob", 1, "x"), "a")
    example.restart(*NODES)
    _ask(example, Request("bob", 2, "x"), "a")


@STORE_LADDER.step
def deduplicates(example: Example) -> None:
    """Apply a retried request only once.

    Remember the number and the result of each client's latest request. If an entry repeats that number, change nothing,
    and reply with that result.
    """
    _ask(example, WRITE, "a")
    _ask(example, Request("bob", 1, "x", "b"), "b")
    example.note("ada retries her write, which must not take effect again:")
    _ask(example, WRITE, "a")
    _ask(example, Request("bob", 2, "x"), "b")


@STORE_LADDER.step
def ignores_late_duplicate(example: Example) -> None:
    """Skip a late duplicate.

    An entry with a lower number than its client's latest one changes nothing either.
    """
    _ask(example, WRITE, "a")
    leader = _ask(example, Request("ada", 2, "x", "b"), "b")
    example.note("A delayed duplicate of the first write arrives, which must not take effect again:")
    example.call(leader, WRITE, timeout=FAST.max_timeout)
    _ask(example, Request("bob", 1, "x"), "b")


@STORE_LADDER.step
def deduplicates_everywhere(example: Example) -> None:
    """Recognize a retry at a new leader.

    Update the deduplication table when you apply an entry, and not when a request arrives, so that every node has the
    same table.
    """
    _ask(example, WRITE, "a")
    example.crash(_ask(example, Request("bob", 1, "x", "b"), "b"))
    example.note("ada retries her write, which must not take effect again:")
    _ask(example, WRITE, "a")
    _ask(example, Request("bob", 2, "x"), "b")


# Task 4
#
# A store that never compacts its log would pass most of these examples, and would start to fail them when the student
# adds compaction. Each step therefore begins by observing a bounded state or a snapshot.

MOST_ENTRIES = 2
MAX_WRITES = 60  # A design may keep a tail of applied entries, so a state that still grows gets this many writes.
PACE = INTERVAL / 4  # The time between two writes.
COMPACT_LADDER = Ladder("CompactStore", nodes=partial(_cast, "CompactStore", [Supporter] * 2, most=MOST_ENTRIES))


def _call(example: Example, request: Request, value: str | None) -> None:
    example.expect("n1", request, Reply(value), timeout=REPLICATION_DEADLINE)


def _size(example: Example) -> Measured:
    measured: Measured = example.world.call("n1", Measure())
    return measured


def _describe_growth(sizes: Sequence[Measured]) -> str:
    """Describe how the peak size grew from the first half to the second, or return "" if it is bounded."""
    early, late = peak(sizes[: len(sizes) // 2]), peak(sizes[len(sizes) // 2 :])
    if late.size <= 1.2 * early.size:
        return ""
    return (
        f"n1's state kept growing. It peaked at {early.size:,} bytes in the first half, and then at {late.size:,}. "
        f"{growth_sentence(early, late)}"
    )


def _last_commit(example: Example) -> list[Event]:
    """Return the event in which n1 applied its latest request, and so had a chance to compact its log."""
    causes = [sent.event.cause for sent in example.sent(Reply, sender="n1")[-1:] if sent.event]
    return [event for event in example.world.trace if event.id in causes]


def _fill_log(example: Example, writes: int) -> list[Measured]:
    """Let n1 lead, overwrite ada's write to x, and write to y. Return the size of n1's state after each write to y."""
    world, elected = example.world, _await_leadership(example)
    requests = [WRITE, Request("bob", 1, "x", "b")]
    requests += [Request("cem", number, "y", f"{number:02}") for number in range(1, MAX_WRITES + 1)]
    sizes: list[Measured] = []
    for request in requests:
        # A heartbeat between the two followers' acknowledgments would need a snapshot, which is a later step.
        world.wait(PACE - (world.now - elected - PACE / 2) % PACE)
        _call(example, request, request.value)
        if request.key == "y":
            example.lines.pop()
            sizes.append(_size(example))
        if len(sizes) == writes and not _describe_growth(sizes):
            break
    example.note(f"n1 answers {len(sizes)} writes to the key 'y', with MOST_ENTRIES = {MOST_ENTRIES}.")
    return sizes


def _obtain_snapshot(example: Example, writes: int) -> InstallSnapshot:
    """Return a snapshot that n1 sends to a follower with an empty log. Only the student's code knows its format."""
    world = example.begin(partial(_cast, "CompactStore", [Supporter, Rival], most=MOST_ENTRIES))
    with world.partition(["n3"], ["n1", "n2"]):
        example.note("n3 is cut off from the other nodes.")
        _fill_log(example, writes)
    example.note("n3 can be reached again, and its log is empty.")
    find = partial(example.sent, InstallSnapshot, receiver="n3", after=example.mark())
    sends = run_until(example, find, CATCH_UP_DEADLINE, 2 * INTERVAL)
    if not sends:
        note_rejections(example, AppendReply)
        problem = f"n1 sent no InstallSnapshot to n3 within {duration(CATCH_UP_DEADLINE)}."
        replies = [reply for reply in deliveries(example, AppendReply) if reply.src == "n3"]
        example.fail(problem, about=replies[-1:])
    return example.sent(InstallSnapshot, receiver="n3", resent=False)[-1].message


def _install(example: Example, snapshot: InstallSnapshot) -> None:
    """Send a snapshot to a new n1."""
    example.begin()
    example.note("Your leader has made a snapshot in which x is 'b'. A new n1 with an empty log receives it.")
    _expect(example, "n2", snapshot, AppendReply(snapshot.term, True, snapshot.last_included_index))


# The graded trials measure only growth. A design that compacts much later fails this step before any other.
@partial(COMPACT_LADDER.step, assumes="a node compacts its log before it holds a few dozen applied entries")
def compacts(example: Example) -> None:
    """Replace applied entries with a snapshot.

    Call `super().start()` in `start`. After you apply entries, check whether the log holds more than
    `self.MOST_ENTRIES` applied ones. If so, `compact` it and store it.
    """
    growth = _describe_growth(_fill_log(example, 36))
    example.require(not growth, growth, about=_last_commit(example))


@COMPACT_LADDER.step
def restores(example: Example) -> None:
    """Restore the snapshot after a restart.

    In `start`, load the values from the snapshot, if there is one. The commit index and the last applied index then
    begin at `log.start`.
    """
    compacts(example)
    example.restart("n1")
    _await_leadership(example)
    _call(example, Request("bob", 2, "x"), "b")


@COMPACT_LADDER.step
def restores_deduplication(example: Example) -> None:
    """Keep the deduplication table in the snapshot.

    Save and restore it together with the values, so that a retry of a discarded entry is not applied again.
    """
    restores(example)
    _call(example, WRITE, "a")
    _call(example, Request("bob", 3, "x"), "b")


@COMPACT_LADDER.step
def accepts_overlap(example: Example) -> None:
    """Accept entries that begin before your snapshot.

    In `append`, skip the entries that the snapshot covers, and handle the rest as a `Follower` does. Reply with success
    even if none remain.
    """
    compacts(example)
    log = _sent_entries(example)
    last = max(log, default=0)
    example.require(
        last > 4 and log.keys() == set(range(1, last + 1)), "n1 did not send every entry to a follower.", about=[]
    )
    term = log[last].term + 1
    entries = [*(log[index] for index in range(2, last + 1)), Entry(term, Request("bob", 2, "x"))]
    example.note(f"n2 becomes the leader of term {term}, and sends entries that n1's snapshot covers.")
    for part in (entries[:2], entries):
        indexes = (1 + len(part), *range(2, last + 1))  # The snapshot may end at any of the others.
        message = AppendEntries(term, last, 1, log[1].term, part)
        _expect(example, "n2", message, *(AppendReply(term, True, index) for index in indexes))


@COMPACT_LADDER.step
def compacts_as_follower(example: Example) -> None:
    """Compact the log on followers too.

    A follower learns from `leader_commit` which entries are committed. Apply them and compact the log in the method
    that advances the commit index, so that every node does both.
    """
    example.begin(partial(_cast, "CompactStore", [_Quiet] * 2, most=MOST_ENTRIES))
    sizes = []
    for index in range(0, 400, 10):
        _accepts(example, "n2", 1, (index, 1 if index else 0), [1] * 10, commit=index)
        example.lines.pop()
        example.world.wait(PACE)
        sizes.append(_size(example))
    example.note("The leader n2 sends n1 400 writes to the key 'y', ten at a time, and keeps raising leader_commit.")
    example.require(not _describe_growth(sizes), _describe_growth(sizes), about=deliveries(example, AppendEntries)[-1:])


@COMPACT_LADDER.step
def sends_snapshot(example: Example) -> None:
    """Send the snapshot to a follower that needs it.

    Override the method that sends entries to one follower. If that follower's next entry has been discarded, send an
    `InstallSnapshot` instead.
    """
    _obtain_snapshot(example, 16)


@COMPACT_LADDER.step
def installs(example: Example) -> None:
    """Install a leader's snapshot.

    Treat it as a heartbeat, put it in your log with `compact`, store the log, and restore your state from it as in
    `start`. Reply with success and `last_included_index`.
    """
    snapshot = _obtain_snapshot(example, 16)
    for restarts in (False, True):
        _install(example, snapshot)
        if restarts:
            example.restart("n1")
        _await_leadership(example)
        _call(example, Request("bob", 2, "x"), "b")
        example.note("ada retries a write that the snapshot covers, which must not take effect again:")
        _call(example, WRITE, "a")
        _call(example, Request("bob", 3, "x"), "b")


@COMPACT_LADDER.step
def ignores_old_snapshots(example: Example) -> None:
    """Do not install an outdated snapshot.

    Reject a snapshot from an earlier term. If a current leader's snapshot ends at or before your last applied entry,
    acknowledge it without installing it. Figure 13 of the extended Raft paper omits this test, which assumes that no
    snapshot is older than your own. Here, an old one can arrive late.
    """
    snapshots = _obtain_snapshot(example, 16), _obtain_snapshot(example, 28)
    older, newer = sorted(snapshots, key=lambda snapshot: snapshot.last_included_index)
    term, index = newer.term + 1, newer.last_included_index
    _install(example, replace(newer, term=term))
    _rejects_stale(example, newer, current_term=term)
    outdated = replace(older, term=term)
    reply = _answer(example, _replicate(example, "n2", outdated), lambda reply: reply.success)
    outcome = "AppendReply with success=False" if reply else "no AppendReply"
    example.require(
        reply and reply.success,
        f"n1 sent {outcome}. It should have acknowledged this snapshot, although it is old.",
        about=reply or outdated,
    )
    request = await_election(example, ELECTION_DEADLINE)
    example.require(
        request.last_log_index == index,
        f"n1 sent last_log_index={request.last_log_index} after the old snapshot, although it had acknowledged the "
        f"entries up to {index}.",
        about=[deliveries(example, InstallSnapshot)[-1], latest_send(example, request)],
    )
