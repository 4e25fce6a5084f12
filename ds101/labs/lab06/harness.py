"""Randomized peers. Each trial overrides their settings, in which durations are multiples of LEASE."""

from ds101.labs.lab06.given import (
    LOCK,
    Acquire,
    Granted,
    LeaseOver,
    Refused,
    Release,
    RenewalDue,
    Server,
    Write,
    Written,
)
from ds101.model.messages import Timer
from ds101.model.node import on


class TurnOver(Timer):
    """A contender's timer for giving up the lock."""


class GrantDue(Timer):
    """The timer for a delayed grant."""

    holder: str
    token: int
    asked_at: float


class ReplyDue(Timer):
    """The timer for a delayed reply to a write."""

    holder: str
    token: int
    client: str


class Contender(Server):
    """A node that repeatedly acquires the lock, keeps it for a while, and gives it up."""

    FIRST_REQUEST = (0.0, 1.0)
    MAX_HOLD, MAX_IDLE = 2.5, 3.0
    SILENT: tuple[str, ...] = ()  # These nodes let their leases expire instead of releasing them.
    GAP_CHANCE, GAP = 0.0, (0.95, 0.95)  # A gap between two requests stands for a series of lost ones.
    REPLAY_CHANCE = 0.0  # The chance that a request is followed by an old message.
    MIN_RELEASED = 1  # Earlier replay lines need a Release(0) to reproduce their runs.

    def start(self) -> None:
        self.token = 0
        self.requests: list[float] = []
        self.finished: list[int] = []  # The tokens of the turns that this node has given up.
        self._request_after(*self.FIRST_REQUEST)

    def _request_after(self, low: float, high: float) -> None:
        self.set_timer(RenewalDue(), after=(low * self.LEASE, high * self.LEASE))

    @on(RenewalDue)
    def request(self, timer: RenewalDue) -> None:
        self.requests.append(round(self.now(), 4))
        self.send(LOCK, Acquire(self.requests[-1]))
        if self.REPLAY_CHANCE and self.random.random() < self.REPLAY_CHANCE:
            first = self.random.choice((0, -2))
            if self.finished and self.random.random() < 0.7:
                self.send(LOCK, Release(self.random.choice(self.finished[first:])))
            else:
                self.send(LOCK, Acquire(self.random.choice(self.requests[first:])))
        if self.GAP_CHANCE and self.random.random() < self.GAP_CHANCE:
            self._request_after(*self.GAP)
        else:
            self.set_timer(timer, after=self.RENEWAL)

    @on(Granted)
    def begin_turn(self, granted: Granted, _: str) -> None:
        if granted.token > self.token:
            if self.token >= self.MIN_RELEASED:
                self.send(LOCK, Release(self.token))  # A release from the previous turn may arrive this late.
            self.token = granted.token
            self.set_timer(TurnOver(), after=(0.0, self.MAX_HOLD * self.LEASE))

    @on(TurnOver)
    def end_turn(self, _: TurnOver) -> None:
        self.finished.append(self.token)
        if self.id not in self.SILENT:
            self.send(LOCK, Release(self.token))
        self.set_timer(RenewalDue(), after=(self.RENEWAL, max(self.RENEWAL, self.MAX_IDLE * self.LEASE)))


class ErraticService(Server):
    """A lock service for one holder that goes through phases in which it grants promptly, late or not at all."""

    PHASES: tuple[float | None, ...] = (0.0, 1.5, None)  # The longest delay of a grant, or None for no grants.
    PHASE_SCALE = 1.0
    FIRST_TOKEN = 1

    def start(self) -> None:
        self.token = self.FIRST_TOKEN - 1
        self.phase = 0
        self.expiry = 0.0
        self._end_phase_after(2, 4)

    def _end_phase_after(self, low: float, high: float) -> None:
        unit = self.PHASE_SCALE * self.LEASE
        self.set_timer(LeaseOver(), after=(low * unit, high * unit))

    @on(LeaseOver)
    def next_phase(self, _: LeaseOver) -> None:
        self.phase = (self.phase + 1) % len(self.PHASES)
        self._end_phase_after(1, 3)

    @on(Acquire)
    def acquire(self, request: Acquire, holder: str) -> None:
        if (delay := self.PHASES[self.phase]) is not None:
            self.token += self.now() >= self.expiry
            self.expiry = self.now() + self.LEASE
            self.set_timer(GrantDue(holder, self.token, request.asked_at), after=(0.0, delay * self.LEASE))

    @on(Release)
    def release(self, *_: object) -> None:
        """Do nothing. Without a handler, the message would not be sent, and the checks would not see it."""

    @on(GrantDue)
    def grant(self, due: GrantDue) -> None:
        self.send(due.holder, Granted(due.token, due.asked_at))


class ErraticStore(Server):
    """A store that refuses every third token, and whose replies may be late."""

    MAX_REPLY_DELAY = 0.0

    @on(Write)
    def write(self, write: Write, holder: str) -> None:
        self.set_timer(ReplyDue(holder, write.token, write.client), after=(0.0, self.MAX_REPLY_DELAY * self.LEASE))

    @on(ReplyDue)
    def reply(self, due: ReplyDue) -> None:
        self.send(due.holder, Refused(due.client) if due.token % 3 == 2 else Written(due.client))
