"""Test peers for the student's node n1."""

from __future__ import annotations

from math import inf
from typing import Any

from ds101.history import Call
from ds101.labs.lab12.given import ElectionTimeout, RequestVote, Vote
from ds101.labs.lab13.given import AppendEntries, AppendReply, Entry, InstallSnapshot, Replica, Request
from ds101.labs.lab13.harness.follower_model import FollowerModel
from ds101.labs.lab13.harness.responder import Responder, is_own
from ds101.model.messages import Message, Timer
from ds101.model.node import on
from ds101.units import Seconds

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
        """Handle one of the lab's messages, or ignore it if this peer has no use for it."""
        raise NotImplementedError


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
        previous, terms, old_log = request.prev_log_index, [entry.term for entry in request.entries], self.model.log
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
            self.model, self.voters = self.model.in_term(term), set()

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
    """A follower that votes for n1 and has the same log. The settings exist for replay lines from earlier releases."""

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
        previous, end = request.prev_log_index, request.prev_log_index + len(request.entries)
        if not self.SILENT and request.prev_log_term == request.term and (request.term, previous) > self.received:
            # It cannot have an entry from this term, such as a no-op entry, before the leader has sent it.
            self.send(leader, AppendReply(request.term, False, int(min(previous - 1, self.matching))))
            return
        if success := previous <= self.matching:
            self.matching, self.received = max(self.matching, end), max(self.received, (request.term, end))
        if not self.SILENT:
            self.send(leader, AppendReply(request.term, success, end if success else self.LAST_INDEX))
        if self.STALE_REPLIES:
            self.send(leader, AppendReply(request.term - 1, True, end))
