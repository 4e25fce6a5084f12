"""The course's own code that surrounds a solution of lab13."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from math import inf
from typing import Any, NamedTuple

import msgspec

from ds101.history import Call
from ds101.labs.lab12.given import ElectionTimeout, HeartbeatDue, RequestVote, Vote
from ds101.labs.lab13.given import AppendEntries, AppendReply, Entry, InstallSnapshot, Replica, Request, is_reply
from ds101.labs.numbered_requests import request_with_retries
from ds101.labs.specification import Parts
from ds101.labs.stages.analysis.state_size import measurable
from ds101.labs.stages.student_nodes import configured, with_settings, with_stub_handlers
from ds101.model.messages import Message, Timer, decode_body
from ds101.model.node import Node, handler_for, on, start_node
from ds101.simulation.simulated_node import ArmedTimer, SimulatedNode
from ds101.trials.trial import Classes, Nodes, Settings
from ds101.units import Seconds
from ds101.world import World
from ds101.world.effects import OutgoingMessage, TimerKey

# A client for the experiments in the notebook.


def ask(world: World, request: Request) -> str:
    """Send a request to each node in turn until one sends a Reply, and return that node's name.

    Raises:
        Timeout: If no node sends a Reply.
    """
    return request_with_retries(world, world.nodes, request, is_reply)[0]


# A reference model of a follower, which represents a log by the terms of its entries.


def common_length(first: Sequence[int], second: Sequence[int]) -> int:
    """Return the length of the longest common prefix of two logs."""
    pairs = enumerate(zip(first, second, strict=False))
    return next((index for index, (left, right) in pairs if left != right), min(len(first), len(second)))


def leader_log_term(index: int, term: int) -> int:
    """Return the term of the entry that a leader's message names. Index 0 has no entry, so any term there means 0."""
    return term if index else 0


def candidate_log_term(index: int, term: int) -> int:
    """Return the last term of a candidate's log, which is 0 if the log is empty and the term is a placeholder.

    Voters compare this term first, so one above 1 is not harmless: it makes an empty log beat a log with entries.
    """
    return term if term > 1 else leader_log_term(index, term)


class FollowerModel(NamedTuple):
    """The state of a correct follower. Each method that handles a message returns the next state and the decision."""

    term: int = 0
    voted_for: str = ""
    log: tuple[int, ...] = ()
    committed: int = 0

    def in_term(self, term: int) -> FollowerModel:
        """Return the state after a message from this term."""
        return self._replace(term=term, voted_for="") if term > self.term else self

    def append(
        self, term: int, commit: int, previous: int, previous_term: int, terms: Sequence[int]
    ) -> tuple[FollowerModel, bool]:
        """Handle an AppendEntries whose entries have these terms."""
        state = self.in_term(term)
        end = previous + len(terms)
        previous_term = leader_log_term(previous, previous_term)
        if term < self.term or previous < 0 or (0, *self.log)[previous : previous + 1] != (previous_term,):
            return state, False
        log = self.log if self.log[previous:end] == tuple(terms) else (*self.log[:previous], *terms)
        return state._replace(log=log, committed=max(self.committed, min(commit, end))), True

    def vote(self, candidate: str, term: int, last_index: int, last_term: int) -> tuple[FollowerModel, bool]:
        """Handle a RequestVote."""
        state = self.in_term(term)
        last_term = candidate_log_term(last_index, last_term)
        is_up_to_date = (last_term, last_index) >= (max(self.log, default=0), len(self.log))
        granted = term == state.term and state.voted_for in ("", candidate) and is_up_to_date
        return state._replace(voted_for=candidate) if granted else state, granted


# A temporary copy of the student's node, which answers the message types that a test peer cannot know.
#
# A solution with pre-vote starts an election only after a majority has answered a message that the student defined.
# Only the student's code knows that answer. A node that has the sender's term and log, and knows of no leader, grants
# every pre-vote, so the sender goes on to a real election just as a solution without pre-vote does. The real vote is
# still the test peer's decision.

MAX_TIMERS = 2000  # This is enough for a tick every 10 ms, and it stops a timer that sets itself without a delay.


def is_own(event: Message | Timer) -> bool:
    """Return whether the student defined the type of a message or timer."""
    return not type(event).__module__.startswith("ds101.")


class Responder(SimulatedNode):
    """A node with a test peer's name that starts from the storage of the student's node, and has no effect on the run.

    It is a `SimulatedNode` so that the judge runs it like any other node, in the sandbox that belongs to its name.
    """

    def __init__(self, name: str, student: SimulatedNode) -> None:
        super().__init__(name, student.node_class, student.network, seed=str(student.lamport))
        self.disk = dict(student.disk)
        self._sent: list[OutgoingMessage] = []
        self._pending: dict[TimerKey, ArmedTimer] = {}

    def answers(self, message: Message, sender: str) -> list[Message]:
        """Return the messages of the student's own types that this node sends back in response to a message."""
        if handler_for(self.node_class, type(message)) is None:
            return []
        self._start_long_ago()
        self._sent.clear()
        self._handle(message, sender)
        replies = [self._decode(sent) for sent in self._sent if sent.to == sender]
        return [reply for reply in replies if is_own(reply)]

    def _start_long_ago(self, max_timers: int = MAX_TIMERS) -> None:
        """Start the node and let time pass, because a node that has just started may assume that there is a leader.

        Any timer may end that assumption, so all of them fire when they are due. Only a real election must not begin,
        because the node would leave the sender's term. In that case, it starts over and stops just before that timer.
        """
        settings: Any = self.node_class
        present = self.network.queue.now
        self._pending.clear()
        self._sent.clear()
        self.new_incarnation()
        self.clock.skew(-2 * settings.ELECTION_TIMEOUT[1], 1.0)
        self.run_handler("start", start_node, self.node)
        for fired in range(max_timers):
            key = min(self._pending, key=lambda key: self._pending[key].at, default=None)
            if key is None or self._pending[key].at > present:
                break
            due = self._pending.pop(key)
            self.clock.skew(due.at - present, 1.0)
            self.clock.finish_countdown(due.countdown)
            self._handle(due.timer)
            if any(sent.type == RequestVote.__name__ for sent in self._sent):
                self._start_long_ago(max_timers=fired)
                return
            self._sent.clear()
        self.clock.skew(0.0, 1.0)

    def _handle(self, event: Message | Timer, *sender: str) -> None:
        if self.alive:
            self.run_handler(type(event).__name__, self.handler(type(event)), event, *sender)

    def _decode(self, sent: OutgoingMessage) -> Any:
        network: Any = self.network
        return decode_body(network.types[sent.type], msgspec.json.decode(sent.body))

    def transmit(self, message: OutgoingMessage) -> None:
        self._sent.append(message)

    def write(self, key: str, data: bytes | None) -> None:
        pass

    def start_timer(self, key: TimerKey, timer: Timer, seconds: Seconds) -> None:
        countdown, duration = self.clock.begin_countdown(seconds)
        self._pending[key] = ArmedTimer(timer, self.now() + duration, 0, countdown)

    def stop_timer(self, key: TimerKey) -> None:
        self._pending.pop(key, None)

    def record(self, *_: Any, **__: Any) -> int:
        return 0


# Test peers for the student's node n1.

STUDENT = "n1"
ELECTION_WAIT = 3  # In maximum election timeouts. A timer that runs freely can take two before an election begins.


class SetReachable(Message):
    """A command that determines whether a test peer receives the AppendEntries of n1."""

    reachable: bool

    __ds101_shown_as__ = ("set link", "reachable")


class Campaign(Message):
    """A command to start an election, and to append this many entries after winning it."""

    entries: int
    asks_n1: bool

    __ds101_shown_as__ = ("start an election",)


class Replicate(Message):
    """A command to a leader to send `count` entries to a node, starting `back` entries before the end of its log."""

    node: str
    back: int
    count: int

    __ds101_shown_as__ = ("send entries", "node", "back", "count")


class AwaitLeader(Message):
    """A command to reply when the next AppendEntries of n1 arrives, so that a script need not guess when n1 wins."""

    __ds101_shown_as__ = ("wait until n1 leads",)


class Done(Message):
    """The reply to a command."""

    __ds101_shown_as__ = ("done",)


def await_leader(peer: str, max_timeout: Seconds, after: Seconds = 0.0) -> Call:
    """Return a call to a test peer that lasts until n1 is the leader, or until it has had enough time to become one."""
    return Call(peer, AwaitLeader(), ELECTION_WAIT * max_timeout, after)


class Peer(Replica):
    """A test peer. It has a single handler, so that a pre-vote that extends `RequestVote` is not taken for one."""

    waiting_clients: tuple[str, ...] = ()  # These have sent `AwaitLeader`.

    @on(Message)
    def receive(self, message: Message, sender: str) -> None:
        if is_own(message):
            context: Any = self._context
            for reply in Responder(self.id, context.network.machines[sender]).answers(message, sender):
                self.send(sender, reply)
        elif isinstance(message, AwaitLeader):
            self.waiting_clients += (sender,)
        else:
            self.handle(message, sender)
            if self.waiting_clients and sender == STUDENT and isinstance(message, AppendEntries):
                for client in self.waiting_clients:
                    self.send(client, Done())
                self.waiting_clients = ()

    def handle(self, message: Message, sender: str) -> None:
        """Handle one of the lab's messages. By default, a peer ignores all of them."""


class Rival(Peer):
    """A correct follower that can depose n1 and then send its own entries, both on command.

    Before it replies to n1, it often repeats a reply from an earlier term, as the network could.
    """

    def start(self) -> None:
        self.model, self.reachable = FollowerModel(), True
        self.entries: list[Entry] = []
        self.voters: set[str] = set()
        self.campaign: Campaign | None = None
        self.last_vote: Vote | None = None
        self.last_success: AppendReply | None = None

    def handle(self, message: Message, sender: str) -> None:
        match message:
            case RequestVote():
                self.vote(message, sender)
            case AppendEntries():
                self.append(message, sender)
            case Vote():
                self.count(message, sender)
            case AppendReply():
                self._adopt(message.term)
            case SetReachable() | Campaign() | Replicate():
                self.obey(message, sender)

    def vote(self, request: RequestVote, candidate: str) -> None:
        self._adopt(request.term)
        self.model, granted = self.model.vote(candidate, request.term, request.last_log_index, request.last_log_term)
        vote = Vote(self.model.term, granted)
        if candidate == STUDENT:
            self.send(candidate, self.last_vote or vote)
            self.send(candidate, vote)
            self.last_vote = vote
            if not self.model.voted_for:  # The log of n1 is outdated, and it may never win unless a leader updates it.
                self.set_timer(ElectionTimeout(), after=(self.HEARTBEAT_INTERVAL, self.ELECTION_TIMEOUT[0]))
        self.send(candidate, vote)

    def append(self, request: AppendEntries, leader: str) -> None:
        self.cancel_timer(ElectionTimeout())
        if leader == STUDENT and not self.reachable:
            if request.entries and self.last_success and self.last_success.term < request.term:
                self.send(leader, self.last_success)
            return
        self._adopt(request.term)
        previous = request.prev_log_index
        terms = [entry.term for entry in request.entries]
        old_log = self.model.log
        self.model, success = self.model.append(
            request.term, request.leader_commit, previous, request.prev_log_term, terms
        )
        if self.model.log != old_log:
            self.entries[previous:] = request.entries
        reply = AppendReply(self.model.term, success, previous + len(terms) if success else len(self.entries))
        self.last_success = reply if success and leader == STUDENT else self.last_success
        self.send(leader, reply)

    def count(self, vote: Vote, voter: str) -> None:
        self._adopt(vote.term)
        if not self.voters or self._is_leader() or vote != Vote(self.model.term, True):
            return
        self.voters.add(voter)
        if self._is_leader():
            for _ in range(self.campaign.entries if self.campaign else 1):
                name = f"{self.id}-{vote.term}-{len(self.entries) + 1}"
                self.entries.append(Entry(vote.term, Request(name, 1, "x", name)))
            self.model = self.model._replace(log=tuple(entry.term for entry in self.entries))
            if self.campaign is None:
                self._send_entries(STUDENT, 0, len(self.entries))

    @on(ElectionTimeout)
    def time_out(self, _: ElectionTimeout) -> None:
        self._start_election(None)

    def obey(self, command: SetReachable | Campaign | Replicate, client: str) -> None:
        if isinstance(command, SetReachable):
            self.reachable = command.reachable
        elif isinstance(command, Campaign):
            self._start_election(command)
        elif self._is_leader():
            self._send_entries(command.node, max(0, len(self.entries) - command.back), command.count)
        self.send(client, Done())

    def _adopt(self, term: int) -> None:
        if term > self.model.term:
            self.model = self.model.in_term(term)
            self.voters = set()

    def _is_leader(self) -> bool:
        return 2 * len(self.voters) > len(self.peers) + 1

    def _start_election(self, campaign: Campaign | None) -> None:
        self.model = self.model._replace(term=self.model.term + 1, voted_for=self.id)
        self.voters, self.campaign = {self.id}, campaign
        for peer in self.peers:
            if peer != STUDENT or campaign is None or campaign.asks_n1:
                self.send(peer, RequestVote(self.model.term, len(self.entries), max(self.model.log, default=0)))

    def _send_entries(self, node: str, previous: int, count: int) -> None:
        term, _, log, committed = self.model
        self.send(node, AppendEntries(term, committed, previous, (0, *log)[previous], self.entries[previous:][:count]))


class RequestDue(Timer):
    """The timer with which a `Contender` repeats its vote request."""

    term: int


class Contender(Rival):
    """A rival that becomes a candidate whenever n1 does, in the same term. Only n1 receives its requests."""

    def vote(self, request: RequestVote, candidate: str) -> None:
        if candidate == STUDENT and request.term > self.model.term:
            self._adopt(request.term)
            self.model = self.model._replace(voted_for=self.id)
            self.ask(RequestDue(request.term))
        super().vote(request, candidate)

    def append(self, request: AppendEntries, leader: str) -> None:
        self.cancel_timer(RequestDue(request.term))
        super().append(request, leader)

    @on(RequestDue)
    def ask(self, due: RequestDue) -> None:
        if due.term == self.model.term:
            self.send(STUDENT, RequestVote(due.term, len(self.entries), max(self.model.log, default=0)))
            self.set_timer(due, after=self.ELECTION_TIMEOUT[0] / 2)


class Supporter(Peer):
    """A follower that votes for n1 and has the same log. Only stored replay lines use the settings."""

    MATCHING, LAST_INDEX = inf, 0  # How many of its entries match the leader's at first, and how many it has.
    SILENT = False  # Whether it refuses its first vote and never replies to AppendEntries.
    STALE_REPLIES = False

    def start(self) -> None:
        self.matching, self.refuses = self.MATCHING, self.SILENT
        self.received = (0, 0)  # The latest term in which it has acknowledged entries, and the highest index in it.

    def handle(self, message: Message, sender: str) -> None:
        match message:
            case RequestVote():
                self.vote(message, sender)
            case AppendEntries():
                self.append(message, sender)
            case InstallSnapshot():
                self.received = max(self.received, (message.term, message.last_included_index))
                self.send(sender, AppendReply(message.term, True, message.last_included_index))

    def vote(self, request: RequestVote, candidate: str) -> None:
        self.send(candidate, Vote(request.term - self.refuses, True))
        self.send(candidate, Vote(request.term, not self.refuses))
        self.refuses = False

    def append(self, request: AppendEntries, leader: str) -> None:
        previous = request.prev_log_index
        end = request.prev_log_index + len(request.entries)
        previous_term = leader_log_term(previous, request.prev_log_term)
        if not self.SILENT and previous_term == request.term and (request.term, previous) > self.received:
            # It cannot have an entry from this term, such as a no-op entry, before the leader has sent it.
            self.send(leader, AppendReply(request.term, False, int(min(previous - 1, self.matching))))
            return
        if success := previous <= self.matching:
            self.matching, self.received = max(self.matching, end), max(self.received, (request.term, end))
        if not self.SILENT:
            self.send(leader, AppendReply(request.term, success, end if success else self.LAST_INDEX))
        if self.STALE_REPLIES:
            self.send(leader, AppendReply(request.term - 1, True, end))


# A command that only stored replay lines contain. No current trial sends it.
#
# It makes a node's election timer expire, and makes the other nodes forget their leader. That has no effect on a timer
# that runs freely and tests a flag, so the adversary chooses a leader by postponing the other nodes' timers instead.
# The behavior here must not change, or those lines would replay other runs.


class ExpireElectionTimer(Message):
    """A command that makes a node's election timer fire now if it is set, as if heartbeats had been lost."""

    __ds101_shown_as__ = ("expire the election timer",)


def with_expiry(part: type[Node]) -> type[Node]:
    """Return a subclass that obeys `ExpireElectionTimer` in a simulation."""

    @on(ExpireElectionTimer)
    def expire(self: Any, _: ExpireElectionTimer, client: str) -> None:
        node = self._context
        if isinstance(node, SimulatedNode) and _reschedule(node, _is_election_timer, 0.0):
            node.network.queue.at(node.network.queue.now, _clear_the_way, node, node.network.record.count)
        self.send(client, Done())

    return type(part.__name__, (part,), {"_expire_election_timer": expire, "__module__": part.__module__})


def _clear_the_way(candidate: Any, since: int) -> None:
    """Make the other nodes forget their leader. This runs right after the candidate's timer has fired."""
    network, now = candidate.network, candidate.network.queue.now
    others = [node for node in network.machines.values() if node is not candidate and node.alive]
    sent = {event.type for event in network.record.since(since) if event.kind == "send"} - {Done.__name__}
    if sent and RequestVote.__name__ not in sent:  # With pre-vote, a timeout whose messages are lost changes no term.
        for node in others:
            _reschedule(node, _is_election_timer, 0.0)
            _reschedule(node, lambda timer: isinstance(timer, HeartbeatDue), node.node_class.HEARTBEAT_INTERVAL)
    network.queue.at(now, _end_leases, candidate, others, network.record.count)


def _end_leases(candidate: SimulatedNode, others: list[Any], since: int) -> None:
    """Advance the nodes' clocks, and fire the timers that the student defined."""
    network = candidate.network
    for node in others:
        node.clock.skew(node.now() - network.queue.now + node.node_class.ELECTION_TIMEOUT[1], 1.0)
        _reschedule(node, is_own, 0.0)
    network.queue.at(network.queue.now, _lose_messages, candidate, since)


def _lose_messages(candidate: Any, since: int) -> None:
    network = candidate.network
    for number, event in enumerate(network.record.since(since), start=since + 1):
        if event.kind == "send" and event.src != candidate.id and event.src in network.machines:
            network.intercept(number, None)


def _is_election_timer(timer: Timer) -> bool:
    return isinstance(timer, ElectionTimeout)


def _reschedule(node: SimulatedNode, is_chosen: Callable[[Timer], bool], delay: Seconds) -> bool:
    """Give a new delay to the chosen timers that are set, and return whether there were any."""
    chosen = [(key, armed.timer) for key, armed in node.timers.items() if is_chosen(armed.timer)]
    for key, timer in chosen:
        node.start_timer(key, timer, delay)
    return bool(chosen)


# A test peer that passes a snapshot from one of the student's nodes to another.
#
# The state in a snapshot has the student's own format, so a script cannot write one. It has to come from a leader.


class SendSnapshot(Message):
    """A command to send n1 the snapshot that the peer has received, if any, as the leader of this term."""

    term: int

    __ds101_shown_as__ = ("send a snapshot", "term")


class SnapshotRelay(Peer):
    """A follower with an empty log, which rejects entries until it receives a snapshot.

    It acknowledges nothing, as if those replies were lost. Its leader therefore cannot commit an entry of its own, and
    the snapshot covers only entries that the script has committed.
    """

    def start(self) -> None:
        self.snapshot: InstallSnapshot | None = None

    def handle(self, message: Message, sender: str) -> None:
        match message:
            case RequestVote():
                self.send(sender, Vote(message.term, True))
            case AppendEntries() if message.prev_log_index > 0 and self.snapshot is None:
                self.send(sender, AppendReply(message.term, False, 0))
            case InstallSnapshot():
                self.snapshot = message
            case SendSnapshot():
                if self.snapshot is not None:
                    self.send(STUDENT, replace(self.snapshot, term=message.term))
                self.send(sender, Done())


# The settings of a trial, and the nodes that are built from them.

EVENTS = (ElectionTimeout, HeartbeatDue, RequestVote, Vote, AppendEntries, AppendReply, InstallSnapshot, Request)
NO_COMPACTION = 1000  # No log reaches this value of MOST_ENTRIES.
PEERS: dict[str, tuple[type[Node], Settings]] = {
    "bystander": (Peer, {}),
    "rival": (Rival, {}),
    "contender": (Contender, {}),
    "supporter": (Supporter, {}),
    "relay": (SnapshotRelay, {}),
    "behind": (Supporter, {"MATCHING": 1, "LAST_INDEX": 1}),
    "conflicting": (Supporter, {"MATCHING": 1, "LAST_INDEX": 12}),
    "late": (Supporter, {"MATCHING": 0, "STALE_REPLIES": True}),
    "silent": (Supporter, {"SILENT": True}),
}


class Timing(NamedTuple):
    """The range of election timeouts and the heartbeat interval."""

    min_timeout: Seconds
    max_timeout: Seconds
    heartbeat: Seconds

    @classmethod
    def of(cls, settings: Settings) -> Timing:
        """Return the timing in a trial's settings."""
        low, high = settings["ELECTION_TIMEOUT"]
        return cls(low, high, settings["HEARTBEAT_INTERVAL"])

    def settings(self, most_entries: int = NO_COMPACTION, **options: Any) -> Settings:
        """Return the settings of a trial with this timing.

        Args:
            most_entries: The value of MOST_ENTRIES.
            **options: `roles` lists the role of each node: a key of `STUDENT_ROLES` for a node that runs the
                student's code, or a key of `PEERS`. By default, all nodes are the student's. `scripted` means that a
                client plays the earlier leaders, `measured` that the nodes report their size, and `real` that the
                trial runs on real processes. With `persistent`, every client retries until it has its Reply.
                `isolations` counts the times that a growth trial cuts off its leader. Old replay lines also have
                `inspected`, for `ExpireElectionTimer`.
        """
        timeouts = self.min_timeout, self.max_timeout
        return {
            "ELECTION_TIMEOUT": timeouts,
            "HEARTBEAT_INTERVAL": self.heartbeat,
            "MOST_ENTRIES": most_entries,
            **options,
        }


FASTEST, FAST, SLOW = Timing(0.02, 0.04, 0.005), Timing(0.06, 0.12, 0.02), Timing(0.4, 0.9, 0.1)
STUDENT_ROLES: dict[str, dict[str, Any]] = {
    "student": {},
    "patient": {"ELECTION_TIMEOUT": (4 * FAST.min_timeout, 4 * FAST.max_timeout)},
    "passive": {"ELECTION_TIMEOUT": (1000.0, 2000.0)},  # This node never starts an election.
}


def nodes_of(part: str) -> Callable[[Parts], Nodes]:
    """Return the function that builds a stage's nodes from one of the student's classes."""

    def build(parts: Parts, settings: Settings) -> Classes:
        constants = {name: value for name, value in settings.items() if name.isupper()}

        def node(role: str) -> type[Node]:
            if role in PEERS:
                return with_settings(PEERS[role][0], **constants, **PEERS[role][1])
            cls = with_settings(parts[part], **constants | STUDENT_ROLES[role])
            cls = with_stub_handlers(cls, EVENTS) if part in ("Follower", "Leader") else cls
            cls = with_expiry(cls) if settings.get("inspected") else cls
            return measurable(cls) if settings.get("measured") else cls

        if "roles" not in settings:
            return node("student")
        classes = {role: node(role) for role in dict.fromkeys(settings["roles"])}
        return {f"n{number}": classes[role] for number, role in enumerate(settings["roles"], start=1)}

    return configured(build)


def peers_in(settings: Settings) -> set[str]:
    """Return the names of the nodes that do not run the student's code."""
    return {f"n{number}" for number, role in enumerate(settings.get("roles", ()), start=1) if role in PEERS}
