"""A reference model of the lock, derived only from the messages that the lock service receives and sends.

Designs differ in how they treat old requests and in what they remember after a crash, so the model keeps bounds: when
the lock may and when it must be free, and which nodes may and which must be in the queue.
"""

from __future__ import annotations

from math import inf

from ds101.event import Event
from ds101.labs.lab06.analysis import lock_requirements as requirements
from ds101.labs.lab06.analysis.findings import ROUNDING, NodeModel
from ds101.labs.lab06.given import LOCK
from ds101.trials import Run
from ds101.units import Seconds

EXCLUSION, TOKENS = "one holder at a time", "a higher token each turn"
FAIRNESS, LIVENESS = "first come, first served", "free within a lease"
TOLERANCE = 0.2  # Deadlines are extended by this fraction of RENEWAL.


class LockModel(NodeModel):
    """The state of the lock at the end of a run, and the violations that occurred."""

    def __init__(self, run: Run) -> None:
        super().__init__(run, LOCK)
        self.margin: Seconds = (1 + TOLERANCE) * self.renewal
        self.holder, self.token, self.highest_token, self.turns = "", 0, 0, 0
        self.granted_at = self.reserved_until = self.free_from = 0.0
        self.recovered_at = self.resumed_at = self.retried_at = 0.0
        self.release: Event | None = None  # The release that has certainly ended the latest turn.
        self.is_release_overdue = False  # Whether the time in which the service had to act on that release is over.
        self.pending_renewal: Event | None = None
        self.arrivals: dict[tuple[str, float], Seconds] = {}  # The first arrival of each request.
        self.newest: dict[str, float] = {}  # Each node's highest asked_at.
        self.oldest_allowed: dict[str, float] = {}  # The lowest asked_at that can count as its latest request.
        self.may_wait: dict[str, tuple[int, Seconds]] = {}  # The first request that may have put it in the queue.
        self.must_wait: dict[str, Event] = {}  # The first request that certainly did.
        self.follow()

    def observe(self, event: Event) -> None:
        match event.kind, event.type:
            case "deliver", "Acquire":
                self._acquire(event)
            case "deliver", "Release" if (event.src, event.body["token"]) == (self.holder, self.token):
                self._release(event)
            case "send", "Granted":
                self._grant(event)
            case "crash", _ if self._may_forget_release(event):
                self.release = None
            case "start" | "restart", _:
                self.recovered_at, self.pending_renewal = event.at + self.lease, None
                self.must_wait, self.oldest_allowed = {}, {}
                self.may_wait[self.holder] = (0, self.granted_at)
            case "resume", _:
                self.resumed_at = event.at

    def _acquire(self, event: Event) -> None:
        node, asked_at, at = event.src, event.body["asked_at"], event.at
        is_duplicate, is_newest = (node, asked_at) in self.arrivals, asked_at > self.newest.get(node, -inf)
        self.arrivals.setdefault((node, asked_at), at)
        self.oldest_allowed[node] = min(asked_at, self.oldest_allowed.get(node, inf) if is_duplicate else inf)
        self.may_wait.setdefault(node, (event.clock, at))
        if node == self.holder and self.recovered_at <= at < self.free_from:
            self.free_from = at + self.lease
        if not is_newest:  # The service may ignore a request that another has overtaken.
            return
        self.newest[node] = asked_at
        if self._holds_lease(node, at):
            self.pending_renewal = self.pending_renewal or event
        else:
            self.must_wait.setdefault(node, event)
            if self.retried_at < self._grant_due() + TOLERANCE * self.renewal:
                self.retried_at = at

    def _holds_lease(self, node: str, at: Seconds) -> bool:
        """Return whether every correct service regards this node as the holder."""
        return node == self.holder and self.recovered_at <= at < self.reserved_until - ROUNDING

    def _deadline_for(self, message: Event) -> Seconds:
        """Return the time until which the service may put off its response to a message, for example until a tick."""
        return max(message.at, self.resumed_at) + self.margin

    def _may_forget_release(self, crash: Event) -> bool:
        """Return whether the service may not have stored the release yet, in its handler or in that of a timer."""
        if self.release is None:
            return False
        if crash.cause == self.release.id:
            return True
        return not self.is_release_overdue and self._may_defer(self.release)

    def _may_defer(self, message: Event) -> bool:
        """Return whether the service set a timer for a message, or has one that is short enough to act on it."""
        timers = {event.id: event for event in self._events if event.kind == "set"}
        if any(timer.cause == message.id for timer in timers.values()):
            return True
        fired = (event for event in self._events if event.kind == "fire" and event.cause in timers)
        return any(event.at - timers[event.cause or ""].at <= self.margin for event in fired)

    def _release(self, event: Event) -> None:
        request = self.must_wait.get(event.src)
        if request and not self.release and event.at <= self._deadline_for(request):
            # The service may have taken the request for a renewal, which the release cancels before it is granted.
            del self.must_wait[event.src]
        if self._holds_lease(event.src, event.at):
            self.release = event
            self.is_release_overdue = False
        if event.at >= self.recovered_at:
            self.free_from = min(self.free_from, event.at)
        self.reserved_until, self.pending_renewal = min(self.reserved_until, event.at), None

    def _grant(self, event: Event) -> None:
        node, token, asked_at, at = event.dst, event.body["token"], event.body["asked_at"], event.at
        if (node, asked_at) not in self.arrivals:
            self.report(
                EXCLUSION,
                requirements.ANSWERS_A_REQUEST,
                f"{node} was granted a request with asked_at={asked_at}, but sent none.",
                at,
                at,
            )
            return
        arrived = self.arrivals[node, asked_at]
        if asked_at < self.oldest_allowed.get(node, -inf):
            headline = f"The grant to {node} has asked_at={asked_at:.3f}, but its latest request has"
            self.report(
                LIVENESS, requirements.LATEST_REQUEST, f"{headline} {self.oldest_allowed[node]:.3f}.", arrived, at
            )
        is_new_turn = (node, token) != (self.holder, self.token)
        if is_new_turn:
            self._check_new_turn(node, token, at)
        else:
            self._check_same_turn(at)
        if is_new_turn or node in self.may_wait:  # Unrequested grants must not keep a silent holder's lease alive.
            self.free_from = at + self.lease
        if self.pending_renewal and self.pending_renewal.src == node:
            self.pending_renewal = None
        self.reserved_until = max(arrived + self.lease, self.reserved_until if node == self.holder else 0.0)
        self.holder, self.token, self.highest_token = node, token, max(token, self.highest_token)
        self.granted_at, self.release = at, None
        self.may_wait.pop(node, None)
        self.must_wait.pop(node, None)

    def _check_same_turn(self, at: Seconds) -> None:
        regranted = f"but at {at:.3f} s it was granted the same token, {self.token}, again."
        if self.release:
            title = TOKENS if self.release.at < self.recovered_at else LIVENESS
            self.report(
                title,
                requirements.RELEASE_ENDS_TURN,
                f"{self.holder} released the lock, {regranted}",
                self.release.at,
                at,
            )
        elif at > max(self.free_from, self.recovered_at, self.resumed_at) + self.margin:
            headline = f"{self.holder}'s turn expired at {self.free_from:.3f} s, {regranted}"
            self.report(TOKENS, requirements.EXPIRY_ENDS_TURN, headline, self.granted_at, at)

    def _check_new_turn(self, node: str, token: int, at: Seconds) -> None:
        self.turns += 1
        if node != self.holder and at < self.reserved_until - ROUNDING:
            headline = f"{node} was granted the lock at {at:.3f} s, but {self.holder} had it until"
            self.report(
                EXCLUSION,
                requirements.ONE_HOLDER,
                f"{headline} {self.reserved_until:.3f} s.",
                self.reserved_until - self.lease,
                at,
            )
        elif token <= self.highest_token:
            rule = f"an earlier turn had token {self.highest_token}" if self.highest_token else "tokens are positive"
            self.report(
                TOKENS,
                requirements.HIGHER_TOKEN,
                f"{node} began a turn with token {token}, but {rule}.",
                self.granted_at or at,
                at,
            )
        elif self._holds_lease(node, at):
            headline = f"{node} renewed its lease in time, but its token changed from {self.token} to {token}."
            self.report(TOKENS, requirements.RENEWAL_KEEPS_TOKEN, headline, self.granted_at, at)
        if node not in self.may_wait:
            self.report(
                FAIRNESS,
                requirements.ONLY_WAITING,
                f"{node} got a new turn at {at:.3f} s without requesting one.",
                self.granted_at,
                at,
            )
            return
        position, since = self.may_wait[node]
        for other, request in self.must_wait.items():
            if request.clock < position:
                headline = f"{other} requested the lock at {request.at:.3f} s and {node} at {since:.3f} s"
                self.report(FAIRNESS, requirements.FIFO_ORDER, f"{headline}, but {node} got it first.", request.at, at)

    def _grant_due(self) -> Seconds:
        """Return the time at which some waiting node is due to get the lock."""
        first = next(iter(self.must_wait.values()), None)
        return max(self.free_from, self.recovered_at, self.resumed_at, first.at) if first else inf

    def check_deadlines(self, now: Seconds) -> None:
        if self.release and now > self._deadline_for(self.release):
            self.is_release_overdue = True
        if (renewal := self.pending_renewal) and now > self._deadline_for(renewal):
            headline = f"{renewal.src} held the lock, but its renewal at {renewal.at:.3f} s was not granted in time."
            self.report(LIVENESS, requirements.RENEWAL_GRANTED, headline, renewal.at, now)
        # A service may rely on retries to notice that the lock is free, so it is late only once a retry has arrived.
        due = self._grant_due()
        if now > due + self.margin and due + TOLERANCE * self.renewal <= self.retried_at < now:
            headline = f"At {due:.3f} s, the lock was free and {next(iter(self.must_wait))} was waiting for it"
            self.report(
                LIVENESS,
                requirements.FREE_LOCK_GRANTED,
                f"{headline}, but no node had it by {now:.3f} s.",
                due - self.lease,
                now,
            )
