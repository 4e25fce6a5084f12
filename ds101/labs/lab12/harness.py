"""The course's own code that surrounds a solution of lab12."""

from ds101.labs.lab12.given import ElectionTimeout, Heartbeat, HeartbeatDue, HeartbeatReply, Member, RequestVote, Vote
from ds101.labs.specification import Parts
from ds101.labs.stages.student_nodes import with_settings, with_stub_handlers
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.trials.system import node_names
from ds101.trials.trial import Settings

# Peers with fixed behavior, for the model checker and for the replay lines of the stages in `FORMER_STAGES`.


class HarnessPeer(Member):
    """The base class of all test peers. It refuses every vote request and ignores everything else."""

    SUBJECT = "n1"  # The node that runs the student's code.
    GRANTS = (False, False)  # Whether the peer grants its vote in even terms and in odd terms.

    @on(RequestVote)
    def answer(self, request: RequestVote, candidate: str) -> None:
        self.send(candidate, Vote(request.term, self.GRANTS[request.term % 2]))

    @on(ElectionTimeout, HeartbeatDue)
    def act(self, timer: ElectionTimeout | HeartbeatDue) -> None:
        pass

    @on(Heartbeat)
    def follow(self, heartbeat: Heartbeat, leader: str) -> None:
        pass

    @on(Vote, HeartbeatReply)
    def observe(self, reply: Vote | HeartbeatReply, sender: str) -> None:
        pass


class Supporter(HarnessPeer):
    """Grants every vote request."""

    GRANTS = (True, True)


class EvenTermSupporter(HarnessPeer):
    """Grants its vote in even terms only."""

    GRANTS = (True, False)


class Rival(HarnessPeer):
    """Sends vote requests for two terms when its timer fires."""

    TERMS: tuple[int, ...] = (3, 4)

    def start(self) -> None:
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)

    def act(self, timer: ElectionTimeout | HeartbeatDue) -> None:
        for term in self.TERMS:
            self.send(self.SUBJECT, RequestVote(term, self.last_log_index, self.last_log_term))


class LateRival(Rival):
    """Sends a vote request for the second of those terms only."""

    TERMS = (4,)


# Only the replay lines of the stages in `FORMER_STAGES` use the remaining peers.


class StalePeer(HarnessPeer):
    """Sends one step of its script per heartbeat interval: an ineligible vote request and a stale heartbeat."""

    SCRIPT: tuple[tuple[Message, ...], ...] = 60 * ((RequestVote(4, 6, 1), Heartbeat(1)),)

    def start(self) -> None:
        self.step = 0
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)

    def act(self, timer: ElectionTimeout | HeartbeatDue) -> None:
        for message in self.SCRIPT[self.step]:
            self.send(self.SUBJECT, message)
        self.step += 1
        if self.step < len(self.SCRIPT):
            self.set_timer(timer, after=self.HEARTBEAT_INTERVAL)


class RepeatCandidate(StalePeer):
    """Requests a vote twice in each of eight consecutive terms."""

    SCRIPT = tuple((RequestVote(3 + step // 2, 5, 2),) for step in range(16))


class Winner(HarnessPeer):
    """Answers a vote request with one delayed heartbeat for the same term."""

    def answer(self, request: RequestVote, candidate: str) -> None:
        self.term = request.term
        self.set_timer(HeartbeatDue(), after=0.8 * self.ELECTION_TIMEOUT[0])

    def act(self, timer: ElectionTimeout | HeartbeatDue) -> None:
        self.send(self.SUBJECT, Heartbeat(self.term))


class AheadVoter(HarnessPeer):
    """Refuses every vote request, with a higher term in every fourth term."""

    def answer(self, request: RequestVote, candidate: str) -> None:
        self.send(candidate, Vote(request.term + (0 if request.term % 4 else 2), False))


class AheadFollower(Supporter):
    """Answers the first heartbeat of each term with a higher term."""

    def start(self) -> None:
        self.answered = 0

    def follow(self, heartbeat: Heartbeat, leader: str) -> None:
        if heartbeat.term > self.answered:
            self.answered = heartbeat.term
            self.send(leader, HeartbeatReply(heartbeat.term + 1))


# Peers that send the student's node whatever correct nodes could send over a network with unbounded delays.
#
# A trial's workload consists of `PeerAction`s, so that shrinking can remove them one by one. They all go to one peer,
# the director, which knows the highest term so far. It resolves each action to a term and forwards it to a suitable
# sender. The peers never contradict each other, because the setting `BALLOTS` fixes each one's vote in every term.

REQUEST, HEARTBEAT, GRANT, REFUSAL, REPLY = "request", "heartbeat", "grant", "refusal", "reply"
REPEAT_INTERVAL = 0.8  # In minimum election timeouts. A node that resets its timer for each copy never times out.


class PeerAction(Message):
    """An instruction to send copies of a message to the student's node."""

    kind: str
    offset: int  # Relative to the highest term so far. A negative offset counts only the terms that have occurred.
    trigger: str  # REQUEST or HEARTBEAT to wait until the student's node is a candidate or a leader, or else empty.
    sender: int  # Selects one of the peers that could send this message.
    copies: int
    rival_copies: int  # How often each candidate of that term then requests a vote, which reveals a forgotten one.


class PeerActionDone(Message):
    """The director's reply to a `PeerAction`."""


class PeerOrder(Message):
    """The director's instruction to the sender of a message."""

    kind: str
    term: int
    copies: int
    delay: float


class PeerSendDue(Timer):
    """The timer for a delayed or repeated message."""

    kind: str
    term: int
    copies: int


class DirectedPeer(HarnessPeer):
    """A peer that follows the director's orders, and whose own replies may be late, duplicated or missing."""

    PART = "Raft"  # The parts before `Raft` need not handle heartbeat replies or learn a term from a `Vote`.
    BALLOTS: tuple[tuple[str, ...], ...] = ()  # For a cycle of terms, the candidate that each test peer votes for.
    LATE_SHARE = 0.0  # The probability that a vote is delayed, and the probability that a heartbeat gets no reply.
    VOTE_DELAY = 0.0  # If this is not zero, every vote takes this many seconds, so that elections last longer.

    def start(self) -> None:
        self.peer_term = self.FIRST_TERM
        self.known_terms = [self.peer_term]  # The increasing terms that this peer has seen or chosen.
        self.waiting_actions: list[PeerAction] = []
        self.requested_terms: list[int] = []
        self.heartbeat_term = 0  # The term of the first heartbeat that this peer received.

    def answer(self, request: RequestVote, candidate: str) -> None:
        self.requested_terms.append(request.term)
        if self._is_current(request.term):
            kind = GRANT if self._ballots(request.term)[self.id] == candidate else REFUSAL
            self._vote(kind, request.term)
        self._release(REQUEST)

    def follow(self, heartbeat: Heartbeat, leader: str) -> None:
        self.heartbeat_term = self.heartbeat_term or heartbeat.term
        if self._is_current(heartbeat.term) and self.PART == "Raft" and self.random.random() >= self.LATE_SHARE:
            self._send(REPLY, heartbeat.term, 1)
        self._release(HEARTBEAT)

    @on(PeerAction)
    def accept(self, action: PeerAction, client: str) -> None:
        self.send(client, PeerActionDone())
        if action.trigger:
            self.waiting_actions.append(action)
        else:
            self._direct(action)

    @on(PeerOrder)
    def execute(self, order: PeerOrder, director: str) -> None:
        if order.delay:
            self.set_timer(PeerSendDue(order.kind, order.term, order.copies), after=order.delay)
        elif self._has_cause(order.kind, order.term):
            self._send(order.kind, order.term, order.copies)

    @on(PeerSendDue)
    def send_later(self, due: PeerSendDue) -> None:
        self._send(due.kind, due.term, due.copies)

    def _vote(self, kind: str, term: int) -> None:
        """Send a vote now, later, or both."""
        if self.VOTE_DELAY:
            self.set_timer(PeerSendDue(kind, term, 1), after=self.VOTE_DELAY)
            return
        is_late = self.random.random() < self.LATE_SHARE
        if is_late:
            delay = self.ELECTION_TIMEOUT[1] * self.random.choice((0.1, 0.5, 1, 3))
            self.set_timer(PeerSendDue(kind, term, 1), after=(0, delay))
        if not is_late or self.random.random() < 0.5:
            self._send(kind, term, 1)

    def _release(self, trigger: str) -> None:
        """Execute the oldest action that waits for this kind of message from the student's node."""
        if action := next((action for action in self.waiting_actions if action.trigger == trigger), None):
            self.waiting_actions.remove(action)
            self._direct(action)

    def _direct(self, action: PeerAction) -> None:
        direction = (action.offset > 0) - (action.offset < 0)
        first = self.known_terms[max(min(action.offset, 0) - 1, -len(self.known_terms))] + max(action.offset, 0)
        for distance in range(len(self.BALLOTS)):  # Not every term has a candidate or a leader among the peers.
            term = max(self.FIRST_TERM + 1, first + direction * distance)
            if senders := self._senders(action.kind, term):
                self.known_terms += [term] if term > self.known_terms[-1] else []
                self.send(senders[action.sender % len(senders)], PeerOrder(action.kind, term, action.copies, 0.0))
                for rival in self._senders(REQUEST, term) if action.rival_copies else ():
                    self.send(rival, PeerOrder(REQUEST, term, action.rival_copies, self.ELECTION_TIMEOUT[0] / 50))
                return

    def _is_current(self, term: int) -> bool:
        """Adopt a term if it is higher, and return whether it is this peer's current term."""
        self.peer_term = max(self.peer_term, term)
        self.known_terms += [term] if term > self.known_terms[-1] else []
        return term == self.peer_term

    def _ballots(self, term: int) -> dict[str, str]:
        voters = sorted({self.id, *self.peers} - {self.SUBJECT})
        return dict(zip(voters, self.BALLOTS[term % len(self.BALLOTS)], strict=True))

    def _senders(self, kind: str, term: int) -> list[str]:
        """Return the peers whose votes in this term are consistent with sending this kind of message."""
        ballots = self._ballots(term)
        if kind == HEARTBEAT:
            votes = list(ballots.values())
            cluster_size = len(self.peers) + 1
            return [peer for peer in ballots if 2 * votes.count(peer) > cluster_size]
        if kind in (REQUEST, GRANT):
            return [peer for peer in ballots if ballots[peer] == (peer if kind == REQUEST else self.SUBJECT)]
        return list(ballots)

    def _has_cause(self, kind: str, term: int) -> bool:
        """Return False for a reply unless this peer has received a message that the reply could answer."""
        if kind == REFUSAL:
            if self.PART == "Raft" and min(self.requested_terms, default=term) < term:
                return True  # The reply to a stale request carries the voter's current term.
            return term in self.requested_terms and self._ballots(term)[self.id] != self.SUBJECT
        if kind == GRANT:
            return term in self.requested_terms
        return kind != REPLY or 0 < self.heartbeat_term <= term

    def _send(self, kind: str, term: int, copies: int) -> None:
        self._is_current(term)
        if kind == REQUEST:
            self.send(self.SUBJECT, RequestVote(term, self.last_log_index, self.last_log_term))
        elif kind in (GRANT, REFUSAL):
            self.send(self.SUBJECT, Vote(term, kind == GRANT))
        else:
            self.send(self.SUBJECT, Heartbeat(term) if kind == HEARTBEAT else HeartbeatReply(term))
        if copies > 1:
            self.set_timer(PeerSendDue(kind, term, copies - 1), after=REPEAT_INTERVAL * self.ELECTION_TIMEOUT[0])


# The nodes of a trial: either the student's whole protocol, or one of the student's parts among test peers.

EVENTS = (ElectionTimeout, HeartbeatDue, RequestVote, Vote, Heartbeat, HeartbeatReply)
FAST: Settings = {"ELECTION_TIMEOUT": (0.06, 0.12), "HEARTBEAT_INTERVAL": 0.02}

# Each cast lists the nodes from n1 on. A string is the name of the student's part.
CASTS: dict[str, tuple[str | type[Node], ...]] = {
    "rivals": (Rival, "Voter", LateRival, Rival, LateRival),
    "Raft and rivals": (Rival, "Raft", LateRival, Rival, LateRival),
    "equal logs": (Rival, Rival, LateRival, "Voter", LateRival),
    "three": ("Candidate", EvenTermSupporter, StalePeer),
    "four": ("Candidate", Supporter, EvenTermSupporter, HarnessPeer),
    "five": ("Candidate", EvenTermSupporter, StalePeer, HarnessPeer, Supporter),
    "follower": ("Raft", Winner, StalePeer, RepeatCandidate, AheadVoter),
    "leader": ("Raft", Supporter, AheadFollower),
}


def whole_cluster(parts: Parts, settings: Settings = FAST) -> type[Node]:
    """Return the student's whole protocol with the timing that the settings specify."""
    return with_settings(parts["Raft"], **{name: settings[name] for name in FAST})


def among_peers(parts: Parts, settings: Settings) -> dict[str, type[Node]]:
    """Return one of the student's parts among directed peers, or the scripted cast that the setting `cast` names."""
    if "cast" in settings:
        cast = dict(zip(node_names(5), CASTS[settings["cast"]], strict=False))
        ((subject, part),) = ((name, node) for name, node in cast.items() if isinstance(node, str))
        classes = {name: node for name, node in cast.items() if not isinstance(node, str)}
        peers = {name: with_settings(node, **FAST, SUBJECT=subject) for name, node in classes.items()}
    else:
        subject, part = settings["SUBJECT"], settings["PART"]
        peers = dict.fromkeys(node_names(len(settings["BALLOTS"][0]) + 1), with_settings(DirectedPeer, **settings))
    student = with_settings(parts[part], **{name: settings.get(name, FAST[name]) for name in FAST})
    peers[subject] = student if part == "Raft" else with_stub_handlers(student, EVENTS)
    return dict(sorted(peers.items()))
