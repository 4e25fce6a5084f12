"""The steps of each task. The ladders of lab13 share the settings and the public functions."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, NoReturn

from ds101.event import Event
from ds101.labs.lab12.analysis import about_message, about_term, describe_message, is_copy, last_timer_event
from ds101.labs.lab12.given import LOGS, Heartbeat, HeartbeatReply, RequestVote, Vote
from ds101.labs.lab12.harness import EVENTS, FAST, whole_cluster
from ds101.labs.lab12.scenarios import RECOVERY_TIMEOUTS
from ds101.labs.ladders import Example, Ladder, Peer
from ds101.labs.ladders.example import ROUND_TRIP, Sent
from ds101.labs.ladders.headlines import mismatch, shown
from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import with_settings, with_stub_handlers
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.text import duration, join_names
from ds101.trials.system import node_names
from ds101.units import Seconds
from ds101.world.faults import CrashPoint

# An exchange takes one heartbeat interval, so several of them fit into one election timeout.
MIN_TIMEOUT, MAX_TIMEOUT, INTERVAL = 1.0, 2.0, 0.1
TIMING = {"ELECTION_TIMEOUT": (MIN_TIMEOUT, MAX_TIMEOUT), "HEARTBEAT_INTERVAL": INTERVAL}
ELECTION_DEADLINE = 2 * MAX_TIMEOUT + INTERVAL
MAX_REJECTIONS = 2  # More lines would push the rest of an example out of its report.
WRITE_ORDER_HINT = (
    "Store the term and the vote in one assignment. With two, write the term first: if the vote is cleared first, a "
    "crash between the writes leaves the old term without its vote."
)


def run_until[T](example: Example, find: Callable[[], T], timeout: Seconds, every: Seconds = INTERVAL) -> T:
    """Let the nodes run until `find` returns a true value or the timeout expires, and return its last result."""
    deadline = example.world.now + timeout
    while not (found := find()) and example.world.now < deadline:
        example.world.wait(every)
    return found


def deliver(example: Example, sender: str, message: Message, wait: Seconds = ROUND_TRIP) -> None:
    """Send a message to n1. The line shows only a `HeartbeatReply`, because a timer may send other messages too."""
    answers = example.send(sender, "n1", message, wait=wait, resent=False)
    replies = [shown(answer) for answer in answers if isinstance(answer, HeartbeatReply)]
    example.lines[-1] = " → ".join([f"{sender} → n1: {shown(message)}", *replies[:1]])


def deliveries(example: Example, kind: type[Message] | None = None) -> list[Event]:
    """Return the events in which n1 has received a message of this type, or of any type."""
    arrivals = [event for event in example.world.trace if (event.kind, event.node) == ("deliver", "n1")]
    return [event for event in arrivals if kind is None or event.type == kind.__name__]


def reject(example: Example, sent: Sent[Any], problem: str, hint: str = "") -> NoReturn:
    """End the step because of a wrong message."""
    example.fail(problem, about=about_message(example.world.trace.events, sent.event), hint=hint)


def latest_send(example: Example, message: Message) -> Sent[Any]:
    """Return n1's latest send of a message."""
    return [sent for sent in example.sent(type(message), sender="n1") if sent.message == message][-1]


def _timer_event(example: Example, timer: str, since: Seconds | None = None) -> Event | None:
    """Return what last happened to a timer of n1, by default since the latest message arrived."""
    if since is None:
        since = max((event.at for event in deliveries(example)), default=0.0)
    return last_timer_event(example.world.trace.events, "n1", timer, since, example.world.now)


def note_rejections(example: Example, kind: type[Message], mark: int = 0) -> list[str]:
    """Show the nodes whose latest reply of this type after `mark` is a rejection, and return their names."""
    events = example.world.trace.events
    arrivals: dict[str | None, Event] = {event.id: event for event in events if event.kind == "deliver"}
    replies = (event for event in events[mark:] if (event.kind, event.type) == ("send", kind.__name__))
    latest = {reply.src: reply for reply in replies if reply.cause in arrivals}
    exchanges: dict[str, list[str]] = {}
    for node, reply in sorted(latest.items()):
        if not (reply.body.get("granted") or reply.body.get("success")):
            exchange = f"{reply.dst}'s {_abbreviated(arrivals[reply.cause])} with {_abbreviated(reply)}"
            exchanges.setdefault(exchange, []).append(node)
    for exchange, nodes in list(exchanges.items())[:MAX_REJECTIONS]:
        example.note(f"{join_names(nodes)} rejected {exchange}.")
    return sorted(node for nodes in exchanges.values() for node in nodes)


def _abbreviated(event: Event) -> str:
    """Return an event's message without the content of its entries or its snapshot."""
    fields = (f"{name}={value if isinstance(value, int) or not value else '...'}" for name, value in event.body.items())
    return f"{event.type}({', '.join(fields)})"


def require_no_election(example: Example, mark: int, kind: type[Message], reason: str) -> None:
    """Require that the messages of a type have kept n1 from campaigning after `mark`. A pre-vote does not count."""
    for sent in example.sent(RequestVote, sender="n1", after=mark, resent=False):
        if type(sent.message) is RequestVote:
            earlier = [event for event in deliveries(example, kind) if event.at <= sent.at]
            example.fail(
                f"n1 started an election for term {sent.message.term} less than {duration(MIN_TIMEOUT)}, the "
                f"minimum election timeout, after {reason}.",
                about=[*earlier[-1:], sent],
            )


def require_sent_to_all(
    example: Example, kind: type[Message], mark: int, timeout: Seconds, when: str, timer: str = ""
) -> None:
    """Wait until n1 has sent this type of message to each of its peers, because of this timer or else a vote."""

    def missed() -> list[str]:
        receivers = {sent.receiver for sent in example.sent(kind, sender="n1", after=mark)}
        return [node for node in example.world.nodes if node not in ("n1", *receivers)]

    if not run_until(example, lambda: not missed(), timeout):
        handler = _timer_event(example, timer) if timer else deliveries(example, Vote)[-1:]
        rivals = deliveries(example, kind)[-1:]  # Such a message may have made n1 give up.
        example.fail(
            f"n1 sent no {kind.__name__} to {join_names(missed(), 'or')}. It should have sent one {when}.",
            about=[handler, rivals],
        )
    example.note(f"n1 sends {kind.__name__} to all of its peers.")


def require_heartbeats(example: Example, kind: type[Message]) -> None:
    """Wait for two more rounds from the new leader n1, but stop before CheckQuorum could make it step down."""
    elected = example.world.now
    for _ in range(2):
        if example.world.now - elected < MIN_TIMEOUT / 4:
            when = f"again within {duration(MIN_TIMEOUT)}, the minimum election timeout"
            require_sent_to_all(example, kind, example.mark(), MIN_TIMEOUT, when, "HeartbeatDue")


def await_election(example: Example, timeout: Seconds = ELECTION_DEADLINE) -> RequestVote:
    """Wait until n1 asks all of its peers for their votes, and return its request. A pre-vote does not count."""
    mark = example.mark()
    run_until(example, partial(_vote_requests, example, mark), timeout)
    return _require_election(example, mark, timeout)


def await_election_after_reply(
    example: Example, heartbeat: type[Message], term: int, timeout: Seconds = ELECTION_DEADLINE
) -> RequestVote | None:
    """Wait for an election after the leader n1 has received a reply with this higher term.

    Return None if n1 still leads in its old term instead, which is what it would do if the reply had been lost.
    """
    mark = example.mark()
    if not run_until(example, partial(_vote_requests, example, mark), timeout):
        recent: list[Sent[Any]] = example.sent(heartbeat, sender="n1", since=example.world.now - MIN_TIMEOUT)
        if recent and all(sent.message.term < term for sent in recent):
            example.note("n1 ignores the reply, and keeps leading in its old term.")
            return None
    return _require_election(example, mark, timeout)


def _vote_requests(example: Example, mark: int, *, resent: bool = False) -> list[RequestVote]:
    sends = example.sent(RequestVote, sender="n1", after=mark, resent=resent)
    return [sent.message for sent in sends if type(sent.message) is RequestVote]


def _require_election(example: Example, mark: int, timeout: Seconds) -> RequestVote:
    """Return the first new request that n1 has sent after `mark`, once all of its peers have been asked."""
    found = _vote_requests(example, mark)
    if not found:
        copies = _vote_requests(example, mark, resent=True)
        outcome = f"only repeated its RequestVote for term {copies[-1].term}" if copies else "sent no RequestVote"
        example.fail(
            f"n1 heard from no leader for {duration(timeout)}, but it {outcome}.",
            about=[_timer_event(example, "ElectionTimeout"), *deliveries(example)[-1:]],
        )
    example.note(f"n1 starts an election: {found[0]!r}")
    require_sent_to_all(example, RequestVote, mark, INTERVAL, "to every peer", "ElectionTimeout")
    example.lines.pop()  # The line before it says enough.
    return found[0]


def send_votes(example: Example, votes: Sequence[tuple[str, Vote]], heartbeat: type[Message]) -> None:
    """Send votes to the candidate n1, of which only the last one completes its majority."""
    size = len(example.world.nodes)
    majority = f"{size // 2 + 1} of the {size} nodes had voted for it, counting itself"
    mark = example.mark()
    for voter, vote in votes:
        early = example.sent(heartbeat, sender="n1", after=mark)
        example.require(not early, f"n1 sent {heartbeat.__name__} before {majority}.", about=early[:1])
        example.send(voter, "n1", vote, wait=INTERVAL)
    require_sent_to_all(example, heartbeat, mark, 0.0, f"as soon as {majority}")


def request_vote(example: Example, candidate: str, voter: str, request: RequestVote) -> list[Sent[Vote]]:
    """Request a vote, and return the replies that grant it. A voter may refuse by staying silent."""
    mark = example.mark()
    example.send(candidate, voter, request, wait=INTERVAL, resent=False)
    # A voter may repeat an earlier vote at any time, even in reply to a request that it refuses.
    answers = example.sent(Vote, sender=voter, receiver=candidate, after=mark, resent=False)
    return [sent for sent in answers if type(sent.message) is Vote and sent.message.granted]


def expect_vote(
    example: Example, candidate: str, voter: str, request: RequestVote, refusal: str = "", *, hint: str = ""
) -> None:
    """Request a vote, which must be granted unless `refusal` gives a reason not to."""
    mark = example.mark()
    granted = request_vote(example, candidate, voter, request)
    vote = Vote(request.term, True)
    if refusal and granted:
        reject(example, granted[0], f"{voter} voted for {candidate}, although {refusal}.", hint)
    if refusal or any(sent.message == vote for sent in granted):
        return
    reason = f"{candidate} was the first eligible candidate in term {request.term}."
    for sent in example.sent(Vote, sender=voter, receiver=candidate, after=mark):
        if sent.message != vote:
            reject(example, sent, f"{mismatch(voter, sent.message, vote)}\n{reason}")
    example.fail(f"{mismatch(voter, None, vote, to=request)}\n{reason}", about=request)


def expect_request(example: Example, request: RequestVote, expected: RequestVote) -> None:
    """Require that the request with which n1 has started an election is this one."""
    if request != expected:
        reject(example, latest_send(example, request), mismatch("n1", request, expected))


def is_resent(example: Example, sent: Sent[Any]) -> bool:
    """Return whether a message is a copy of an earlier one to the same receiver."""
    return sent.event is not None and is_copy(example.world.trace.events, sent.event)


def _continues_to_lead(example: Example, heartbeat: type[Message]) -> bool:
    """Return whether n1 still sends heartbeats when it should have started an election."""
    if run_until(example, partial(_vote_requests, example, example.mark()), ELECTION_DEADLINE):
        return False
    return bool(example.sent(heartbeat, sender="n1", since=example.world.now - MIN_TIMEOUT))


def require_stepped_down(example: Example, heartbeats: Sequence[Sent[Any]], kind: type[Message], term: int) -> None:
    """Require that n1 has sent no heartbeats since a message of this type told it of a higher term.

    The network could have produced a copy of an earlier heartbeat, so copies count only if n1 continues to lead.
    """
    new = [sent for sent in heartbeats if sent.message.term >= term or not is_resent(example, sent)]
    if heartbeats and not new and not _continues_to_lead(example, type(heartbeats[0].message)):
        return
    if heartbeats and (send := (new or heartbeats)[0].event):
        source = next(event for event in deliveries(example, kind) if event.body["term"] == term)
        example.fail(
            f"n1 {describe_message(send)} after it had {describe_message(source)}. It should have stepped down.",
            about=about_term(send, source, sent_term=0),
        )


def crash_after_first_write(example: Example, sender: str, receiver: str, message: Message) -> None:
    """Send a message, crash its receiver in the middle of the handler, and restart that node."""
    with example.world.hold(CrashPoint(receiver, type(message).__name__, "during")):
        example.send(sender, receiver, message, resent=False)
    example.note(f"{receiver} crashes in this handler, right after its first assignment to self.storage, if any.")
    example.restart(receiver)


def _among_peers(part: str, subject: str, parts: Parts, size: int = 5) -> dict[str, type[Node]]:
    student = with_settings(parts[part], **TIMING)
    peers = dict.fromkeys(node_names(size), Peer)
    return {**peers, subject: student if part == "Raft" else with_stub_handlers(student, EVENTS)}


def _request(candidate: str, term: int) -> RequestVote:
    return RequestVote(term, LOGS[candidate].index, LOGS[candidate].term)


def _ask(example: Example, candidate: str, term: int, refusal: str = "", *, voter: str = "n2", hint: str = "") -> None:
    expect_vote(example, candidate, voter, _request(candidate, term), refusal, hint=hint)


# Task 1

VOTER_LADDER = Ladder("Voter", nodes=partial(_among_peers, "Voter", "n2"))


@VOTER_LADDER.step
def grants(example: Example) -> None:
    """Grant a vote.

    In `start`, begin as a follower in `self.FIRST_TERM`, and set the `ElectionTimeout` timer. Answer a `RequestVote`
    with a `Vote` for the request's term.
    """
    _ask(example, "n1", 3)


@VOTER_LADDER.step
def votes_once(example: Example) -> None:
    """Vote for only one candidate in a term.

    Remember which candidate has your vote, and refuse any other. Reset the election timer only when you grant a vote.
    """
    _ask(example, "n1", 3)
    for _ in range(2):  # A refusal must not replace the vote.
        _ask(example, "n4", 3, "it had already voted for n1 in term 3")


@VOTER_LADDER.step
def follows_terms(example: Example) -> None:
    """Adopt a higher term, and refuse a lower one.

    Write `see`, and call it first in `consider`. In a new term, you have not voted yet. Grant only a request for your
    current term.
    """
    _ask(example, "n1", 3)
    _ask(example, "n4", 5)
    _ask(example, "n1", 4, "the request was for term 4 and n2 had already seen term 5")
    # A voter that compares logs refuses n3, so only the term keeps it from granting the next request.
    request_vote(example, "n3", "n2", _request("n3", 7))
    _ask(example, "n1", 6, "the request was for term 6 and n2 had already seen term 7")


@VOTER_LADDER.step
def compares_logs(example: Example) -> None:
    """Refuse a candidate whose log is less up to date.

    Compare the terms of the last entries first, and their indexes only if the terms are equal. An equal log is good
    enough.
    """
    example.begin(partial(_among_peers, "Voter", "n4"))
    example.note("The log of the voter n4 ends at index 5, with an entry from term 2.")
    _ask(example, "n2", 3, "n2's log has the same last term and is shorter", voter="n4")
    _ask(example, "n3", 3, "n3's log ends with an entry from an earlier term", voter="n4")
    _ask(example, "n1", 3, voter="n4")
    example.begin(partial(_among_peers, "Voter", "n3"))
    example.note("The log of the voter n3 ends at index 6, with an entry from term 1.")
    example.note("The log of n5 is shorter, but it is more up to date because its last term is higher.")
    _ask(example, "n5", 3, voter="n3")


@VOTER_LADDER.step
def survives_restart(example: Example) -> None:
    """Keep the term and the vote across a restart.

    Whenever either changes, write both to `self.storage` in one assignment. Load them in `start`.
    """
    _ask(example, "n1", 3)
    example.restart("n2")
    _ask(example, "n4", 3, "it had voted for n1 in term 3 before the crash")
    crash_after_first_write(example, "n3", "n2", _request("n3", 4))
    _ask(example, "n4", 3, "it had voted for n1 in term 3 before the crashes", hint=WRITE_ORDER_HINT)
    example.begin()
    has_voted = bool(request_vote(example, "n3", "n2", _request("n3", 7)))
    if example.sent(Vote):
        example.restart("n2")
        # Forgetting a term without a vote costs only the point for term monotonicity in task 3.
        for vote in request_vote(example, "n1", "n2", _request("n1", 6)):
            if has_voted or vote.message.term != 6:
                reason = "the request was for term 6 and n2 had seen term 7 before the crash"
                reject(example, vote, f"n2 voted for n1, although {reason}.")


# Task 2

CANDIDATE_LADDER = Ladder("Candidate", nodes=partial(_among_peers, "Candidate", "n1"))


def _expect_election(example: Example, term: int) -> None:
    expect_request(example, await_election(example), _request("n1", term))


def _heartbeats_outside(example: Example, term: int, mark: int = 0) -> list[Sent[Heartbeat]]:
    """Return the heartbeats for other terms than the one that n1 won. It stays in that one if it ignores a reply."""
    return [sent for sent in example.sent(Heartbeat, after=mark) if sent.message.term != term]


def _win(example: Example) -> None:
    """Give n1 just enough votes to win its first election."""
    _expect_election(example, 3)
    _, *voters = node_names(len(example.world.nodes) // 2 + 1)
    send_votes(example, [(voter, Vote(3, True)) for voter in voters], Heartbeat)
    for sent in example.sent(Heartbeat):
        if sent.message.term != 3:
            reject(example, sent, mismatch("n1", sent.message, Heartbeat(3)))


@CANDIDATE_LADDER.step
def campaigns(example: Example) -> None:
    """Start an election.

    When `ElectionTimeout` fires, become a candidate in the next term, store your vote for yourself, and broadcast a
    `RequestVote`.
    """
    _expect_election(example, 3)
    _ask(example, "n4", 3, "its own request counts as its vote in term 3", voter="n1")
    example.begin()
    _expect_election(example, 3)
    example.restart("n1")
    _ask(example, "n4", 3, "it had voted for itself in term 3 before the crash", voter="n1")


@CANDIDATE_LADDER.step
def resets_timer(example: Example) -> None:
    """Start another election if nobody wins.

    Reset the election timer whenever you start an election. This step also tests that your `Voter` resets it when it
    grants a vote, but not when it refuses one.
    """
    _expect_election(example, 3)
    example.note("No votes arrive.")
    _expect_election(example, 4)
    mark = example.mark()
    for term in range(5, 11):
        require_no_election(example, mark, RequestVote, "it had granted a vote")
        _ask(example, "n4", term, voter="n1")
        example.wait(0.7 * MIN_TIMEOUT)
    example.begin()
    for _ in range(9):
        example.send("n3", "n1", _request("n3", 3), wait=0.5)
        if example.sent(RequestVote, sender="n1"):
            return
    example.fail(
        "n1 received only requests that it had to refuse for 4.5 s, but it started no election.",
        about=_timer_event(example, "ElectionTimeout", since=0.0),
    )


@CANDIDATE_LADDER.step
def wins(example: Example) -> None:
    """Become leader with a majority.

    Collect the votes, including your own. With more than half of all nodes, cancel the election timer, broadcast a
    `Heartbeat`, and set `HeartbeatDue`.
    """
    for size in (5, 4, 3):
        example.begin(partial(_among_peers, "Candidate", "n1", size=size))
        _win(example)


@CANDIDATE_LADDER.step
def counts_voters_once(example: Example) -> None:
    """Count neither refusals nor duplicates.

    Count a vote only if it was granted. Keep the voters in a set, because the same vote can arrive twice.
    """
    _expect_election(example, 3)
    granted = Vote(3, True)
    send_votes(example, [("n2", granted), ("n2", granted), ("n4", Vote(3, False)), ("n3", granted)], Heartbeat)


@CANDIDATE_LADDER.step
def ignores_old_votes(example: Example) -> None:
    """Count only the votes of the current election.

    Begin each election with only your own vote. Pass a vote's term to `see`, and count the vote only if you are still a
    candidate in that term.
    """
    _expect_election(example, 3)
    example.send("n2", "n1", Vote(3, True))
    _expect_election(example, 4)
    send_votes(example, [("n3", Vote(3, True)), ("n4", Vote(4, True)), ("n5", Vote(4, True))], Heartbeat)
    example.begin()
    _expect_election(example, 3)
    for voter, vote in (("n4", Vote(7, False)), ("n2", Vote(3, True)), ("n3", Vote(3, True))):
        deliver(example, voter, vote)
    require_stepped_down(example, _heartbeats_outside(example, 3), Vote, 7)


# Task 3

RAFT_LADDER = Ladder("Raft", nodes=partial(_among_peers, "Raft", "n1"))


def _await_stable_leader(example: Example) -> str:
    """Return the leader, once it has been the only one for so long that any follower could have timed out."""
    world, longest = example.world, FAST["ELECTION_TIMEOUT"][1]
    for _ in range(RECOVERY_TIMEOUTS // 2 + 1):
        mark = example.mark()
        world.wait(2 * longest)
        leaders = sorted({sent.sender for sent in example.sent(Heartbeat, after=mark)})
        candidates = sorted({sent.sender for sent in example.sent(RequestVote, after=mark, resent=False)})
        if len(leaders) == 1 and not candidates:
            example.note(f"{leaders[0]} is the leader, and no other election begins.")
            return leaders[0]
    example.note(f"The nodes run for more than {RECOVERY_TIMEOUTS} maximum election timeouts.")
    note_rejections(example, Vote, mark)
    # An election is wrong only while there is a leader.
    disruptions = example.sent(RequestVote, after=mark, resent=False) if leaders else []
    return example.fail(
        f"No leader became stable. In the last {duration(2 * longest)}, {join_names(leaders or ['no node'])} sent "
        f"heartbeats, and {join_names(candidates or ['no node'])} requested votes.",
        about=disruptions[:1],
    )


@RAFT_LADDER.step
def keeps_leading(example: Example) -> None:
    """Keep sending heartbeats.

    When `HeartbeatDue` fires and you are still the leader, broadcast a `Heartbeat` and set the timer again.
    """
    _win(example)
    require_heartbeats(example, Heartbeat)


@RAFT_LADDER.step
def follows(example: Example) -> None:
    """Follow the leader of your term.

    Its `Heartbeat` makes you a follower and resets your election timer. Answer with a `HeartbeatReply`.
    """
    _expect_election(example, 3)
    example.note("n4 wins this election, and sends a heartbeat every 0.5 s.")
    mark = example.mark()
    began = example.world.now
    while example.world.now - began < ELECTION_DEADLINE:
        deliver(example, "n4", Heartbeat(3), wait=0.5)
        require_no_election(example, mark, Heartbeat, "a heartbeat from the leader of its term")
    example.note("n4 stops sending heartbeats.")
    _expect_election(example, 4)


@RAFT_LADDER.step
def adopts_terms(example: Example) -> None:
    """Adopt a higher term from a heartbeat.

    Begin `follow`, like every other message handler, by passing the message's term to `see`.
    """
    deliver(example, "n4", Heartbeat(7))
    _expect_election(example, 8)
    deliver(example, "n2", Vote(12, False))
    request = await_election(example)
    if request != _request("n1", 9):  # A node may ignore the term of a reply.
        expect_request(example, request, _request("n1", 13))


@RAFT_LADDER.step
def ignores_stale_leader(example: Example) -> None:
    """Do not follow a stale leader.

    A `Heartbeat` with a lower term than yours changes neither your role nor your election timer.
    """
    _expect_election(example, 3)
    deliver(example, "n4", Heartbeat(2))
    send_votes(example, [("n2", Vote(3, True)), ("n3", Vote(3, True))], Heartbeat)
    deliver(example, "n4", Heartbeat(2))
    require_heartbeats(example, Heartbeat)
    example.begin()
    deliver(example, "n4", Heartbeat(7))
    for _ in range(9):
        deliver(example, "n2", Heartbeat(3), wait=0.5)
        if requests := example.sent(RequestVote):
            term = requests[0].message.term
            if term != 8:
                problem = f"n1 had seen term 7, but its next election was for term {term} instead of 8."
                reject(example, requests[0], problem)
            return
    example.fail(
        "n1 received only stale heartbeats for 4.5 s, but it started no election.",
        about=_timer_event(example, "ElectionTimeout", since=0.0),
    )


@RAFT_LADDER.step
def steps_down(example: Example) -> None:
    """Step down for a higher term.

    A leader that adopts a higher term becomes a follower, so it stops sending heartbeats. Write `hear`, which lets a
    stale leader step down sooner, although the checks also let it ignore a reply.
    """
    _win(example)
    deliver(example, "n2", HeartbeatReply(7))
    mark = example.mark()
    example.wait(3 * INTERVAL)
    require_stepped_down(example, _heartbeats_outside(example, 3, mark), HeartbeatReply, 7)
    kept_leading = bool(example.sent(Heartbeat, after=mark))
    votes = request_vote(example, "n4", "n1", _request("n4", 5))
    for vote in votes:
        if vote.message.term != 5:
            reject(example, vote, f"n1 voted for n4 in term {vote.message.term}, although the request was for term 5.")
    _ask(example, "n4", 8, voter="n1")
    if kept_leading or votes:  # n1 has ignored the reply, but it must not ignore another leader.
        example.begin()
        keeps_leading(example)
        deliver(example, "n2", Heartbeat(7))
        mark = example.mark()
        example.wait(3 * INTERVAL)
        require_stepped_down(example, example.sent(Heartbeat, after=mark), Heartbeat, 7)


@RAFT_LADDER.step
def campaigns_after_leading(example: Example) -> None:
    """Set the election timer again after stepping down.

    If your leader has canceled that timer, `see` must set it when the leader becomes a follower.
    """
    _win(example)
    deliver(example, "n2", HeartbeatReply(7))
    request = await_election_after_reply(example, Heartbeat, 7)
    if request is None:
        request_vote(example, "n3", "n1", _request("n3", 7))  # n1 must adopt this term, and refuse this log.
        _expect_election(example, 8)
    elif request != _request("n1", 4):  # With CheckQuorum, a leader that ignores the reply steps down anyway.
        expect_request(example, request, _request("n1", 8))


@RAFT_LADDER.step
def replaces_leader(example: Example) -> None:
    """Pass the final test: replace a crashed leader.

    Three nodes run your code, and you need nothing new. If this step fails, check that a leader never starts an
    election, and that each timeout is drawn from `self.ELECTION_TIMEOUT`.
    """
    example.begin(lambda parts: dict.fromkeys(("n1", "n2", "n3"), whole_cluster(parts)))
    example.crash(_await_stable_leader(example))
    _await_stable_leader(example)
