"""The functions that analyze a run of lab04."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from itertools import product
from math import inf
from typing import NamedTuple

from ds101.checks.result import CheckResult, Requirement, broken
from ds101.event import Event
from ds101.event_pairs import NODE_EVENTS
from ds101.labs.lab04.harness import BALANCER
from ds101.labs.stages import Aim
from ds101.labs.stages.analysis.message_cost import itemized
from ds101.labs.stages.analysis.violations import Violations
from ds101.text import distinguish
from ds101.trace import Trace
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span

# The requirements that the monitor names in its reports.

# Health checks
PINGS_EVERY_PERIOD = Requirement(
    "The balancer pings every backend, dead or alive, once per PERIOD.",
    "Where is the timer for the next round of health checks set, and for how long? Which backends does each round "
    "ping?",
)
AVOIDS_DEAD = Requirement(
    "No request goes to a backend that has been silent for more than five periods.",
    "How long ago did this backend last answer, and does your choice consider only healthy backends? What if it has "
    "never answered, or if no backend is healthy?",
)
USES_HEALTHY = Requirement(
    "The balancer rejects no request while a backend has sent a Pong in the last two periods.",
    "How old may a Pong be before you stop using its backend? Can anything else, such as a timeout or an earlier "
    "outage, exclude that backend?",
)

# Attempts
HANDLED_AT_ONCE = Requirement(
    "A new request is forwarded or rejected at once.",
    "Which path through the handler of Request sends nothing? What should the client get if no backend is healthy?",
)
FORWARD_MATCHES = Requirement(
    "A Forward has the ID and the key of its request, and the number of the next attempt, starting at 1.",
    "Where do the fields of this Forward come from? When does the number of the attempt increase?",
)
NO_EXTRA_ATTEMPT = Requirement(
    "A request is forwarded only when it arrives or, in Task 3, when its retry is due.",
    "Which event caused this Forward, and which attempt of the request was outstanding at that moment?",
)
EXPIRES_ON_TIME = Requirement(
    "An attempt without a Result expires TIMEOUT seconds after it was forwarded.",
    "Does each attempt get its own Expire timer, set for `self.TIMEOUT`? Can anything cancel or replace that timer "
    "while the attempt is outstanding?",
)

# Replies
RESPONDS_AT_ONCE = Requirement(
    "When a healthy backend returns the Result of an outstanding attempt, its client gets a Response at once.",
    "Why did your handler not accept this Result? Is the attempt still on record, whatever its value?",
)
SAME_VALUE = Requirement(
    "A Response has the value of the backend's Result.",
    "Where does the value in this Response come from, and does it belong to this client's request?",
)
FAILS_AT_ONCE = Requirement(
    "When an attempt times out, its client gets Failed promptly.",
    "Which path through the handler of Expire sends nothing? Is the attempt still on record when its timer fires?",
)
ONE_REPLY = Requirement(
    "A request gets only one reply.",
    "What do your handlers do with a Result that arrives twice or after Failed, and with an Expire after a Result?",
)
REPLY_MATCHES_ATTEMPT = Requirement(
    "A request gets no Response before one of its Results, and no Failed while a healthy backend still has time to "
    "answer.",
    "Which event caused this reply? If it was a Result or a timer, which request and which attempt does it belong to?",
)
KNOWN_REQUEST = Requirement(
    "Apart from pings, the balancer only forwards unanswered requests and replies to their clients.",
    "Where do the address and the ID of this message come from? Had that request already been answered when the "
    "message was sent?",
)

# Retries
WITHIN_BUDGET = Requirement(
    "A request that times out gets Failed promptly if it has no attempt left or the bucket holds fewer than RETRY_COST "
    "tokens.",
    "When exactly are tokens earned and spent, and what limits their number? Does MAX_ATTEMPTS include the first "
    "attempt?",
)
USES_BUDGET = Requirement(
    "A request that times out is retried if it has an attempt left and the bucket holds at least RETRY_COST tokens.",
    "Does every Request earn a token, even one that fails at once? What does your code decide if the bucket holds "
    "exactly RETRY_COST tokens, or if exactly one attempt is left?",
)
LONGEST_BACKOFF = Requirement(
    "After attempt k times out, the retry waits at most `min(MAX_BACKOFF, BACKOFF * 2 ** (k - 1))` seconds.",
    "What is your limit after attempts 1, 2 and 3, and do you apply MAX_BACKOFF before or after the jitter? What does "
    "your code do when the wait is over, even if no backend is healthy?",
)


# A monitor that follows the balancer's handler runs and compares what each one sends with the rules of the lab.
#
# It uses only what the balancer itself has received, so no rule depends on how the network behaved. On real processes,
# the setting `margin` extends every deadline, because timers may fire late there.
#
# An attempt times out when its `Expire` timer fires. If the balancer measures the time in another way, its messages do
# not always show when an attempt timed out or when a retry was paid for. `monitor_of` therefore tries each `Reading`.
# Where designs may differ in a load or in the number of tokens, the monitor keeps a lower and an upper bound.

HEALTHY_PERIODS, DEAD_PERIODS = 2, 5
MAX_PING_GAP = 1.5  # periods
MAX_GAP_AFTER_RESULT = 1 + MAX_PING_GAP  # A Result is a sign of life, so it may replace the next ping.
MAX_PINGS, PING_WINDOW = 12, 5  # The limit on the pings to one backend in this many periods.
MAX_LATENESS = MAX_PING_GAP  # A timeout may wait for the next round of health checks.
AT_ONCE = 0.005  # The time in seconds for which a handler may defer its work, as with a message to itself.
REQUEST_EVENTS = ("Request", "Result", "Expire", "Retry")
EPSILON = 1e-4  # An allowance for rounding, in seconds.
PING_RULE = "Every backend, dead or alive, must be pinged once per period."
HEDGING_RULE = "A request may have only one outstanding attempt, which rules out hedged requests."
COPY_RULE = "Send each Forward only once, because a backend executes every copy."
PONG_RULE = "A backend with a recent Pong is healthy, however many of its attempts have timed out."


class RuleGroup(Enum):
    """The groups of rules that the monitor checks."""

    REPLY = auto()
    HEALTH = auto()
    AVAILABILITY = auto()
    BACKOFF = auto()
    BUDGET = auto()


class State(Enum):
    """The states of a request, each with the words that a report uses for it."""

    NEW = "had just arrived"
    OUTSTANDING = "was still waiting for the Result of its latest attempt"
    SERVED = "had just received its Result"
    EXHAUSTED = "had timed out and could not be retried"
    WAITING = "had timed out and was due for a retry"
    DONE = "had already been answered"


# The states that a request must leave at once.
URGENT_STATES = {
    State.NEW: HANDLED_AT_ONCE,
    State.SERVED: RESPONDS_AT_ONCE,
    State.EXHAUSTED: FAILS_AT_ONCE,
}
# The states in which a wrong reply has a more specific cause than a confusion of attempts.
REPLY_RULES = {State.SERVED: RESPONDS_AT_ONCE, State.DONE: ONE_REPLY}


class Reading(NamedTuple):
    """An assumption about the balancer's design.

    Attributes:
        shows_timeouts: An attempt can time out in any handler that replies Failed or sets a timer with the request's
            ID. Otherwise, an attempt without an Expire timer times out exactly TIMEOUT seconds after it began.
        pays_late: The balancer consults the token bucket at the end of a backoff, instead of at its beginning.
    """

    shows_timeouts: bool = False
    pays_late: bool = False


DEFAULT_READING = Reading()

Backoffs = defaultdict[int, list[float]]  # The waits as shares of their limit, by the attempt that timed out.


@dataclass
class _Request:
    id: int
    key: str
    client: str
    state: State = State.NEW
    attempt: int = 0
    backend: str = ""
    since: float = 0.0  # The time at which the latest attempt began or timed out.
    fail_by: float = 0.0  # The deadline for Failed if the latest timeout leads to no retry.
    has_timer: bool = False  # Whether the handler that forwarded the latest attempt also set its Expire timer.
    results: dict[int, str] = field(default_factory=dict)  # The value of each attempt whose Result has arrived.
    must_retry: bool = False  # Whether the bucket certainly had enough tokens at the latest timeout.
    gave_up: bool = False  # Whether the handler of that timeout replied Failed.
    budget: str = ""  # The facts that decided whether it may be retried.
    handlers: list[Event] = field(default_factory=list)  # The last events that changed its state, newest first.

    def changed_by(self, trigger: Event) -> None:
        if not self.handlers or self.handlers[0] is not trigger:
            self.handlers = [trigger, *self.handlers[:1]]


class Choice(NamedTuple):
    """The choice of a backend for an attempt.

    `healthy` has the number of outstanding attempts of each backend that had to count as healthy, and `load` is that
    of the chosen one. An attempt that the balancer may or may not count is included only in `healthy`. Choices with the
    same `epoch` and the same healthy backends had no change of health between them. `pongs` has each backend's latest
    Pong.
    """

    at: float
    id: int
    key: str
    backend: str
    load: int
    healthy: dict[str, int]
    epoch: int
    send: Event
    pongs: dict[str, Event]


def broken_at(at: float, text: str, rule: Requirement, *about: Event | None) -> CheckResult:
    """Return a failure whose counterexample ends at this time."""
    return broken(f"At {at:.3f} s, {text}", evidence=Span(0.0, at + EPSILON), rule=rule, about=about)


class Monitor:
    """The first violation of each rule in a run, together with the balancer's choices and backoffs."""

    def __init__(self, run: Run, *, retries: bool = False, reading: Reading = DEFAULT_READING) -> None:
        self.violations = Violations[RuleGroup]()
        self.correct_until = inf  # The time of the first violation.
        self.choices: list[Choice] = []
        self.backoffs = Backoffs(list)
        self.certain_backoffs = Backoffs(list)  # Without the waits that may have been for a late Result instead.
        self.reliable_choices: int | None = None  # After this many choices, a violation made the loads uncertain.
        self.timeouts: dict[int, Event] = {}  # For each attempt's number, the last event before such a backoff.
        self.responses = 0
        self._trace = run.trace
        self._settings, self._retries, self._reading = run.settings, retries, reading
        self._period = run.settings["PERIOD"]
        self._margin = run.settings.get("margin", 0.0) + EPSILON
        self._lateness = MAX_LATENESS * self._period
        self._backends = [node for node in run.classes if node != BALANCER]
        self._now, self._epoch = 0.0, 0
        self._round: Event | None = None  # The latest event that began a round of health checks, or should have.
        self._reset(running=False)
        self._timers = {
            (event.cause, event.body["id"], event.body["attempt"])
            for event in run.trace
            if event.kind == "set" and event.type == "Expire" and event.body.keys() >= {"id", "attempt"}
        }
        self._scheduled = defaultdict[str | None, list[object]](list)  # The IDs in the timers that each handler set.
        for event in run.trace:
            if event.kind == "set" and event.node == BALANCER and "id" in event.body:
                self._scheduled[event.cause].append(event.body["id"])
        self._sent_at = defaultdict[int | str, list[float]](list)  # By a Forward's ID or another message's receiver.
        for event in run.trace:
            if event.kind == "send" and event.node == BALANCER:
                self._sent_at[event.body["id"] if event.type == "Forward" else event.dst].append(event.at)
        self._ends = [event.at for event in run.trace if (event.kind, event.node) == ("crash", BALANCER)]
        self._ends.append(run.ended_at)
        for trigger, sends in _handler_runs(run):
            self._now = trigger.at
            self._failed = {send.dst for send in sends if send.type == "Failed"}  # The clients of this handler.
            if reading.shows_timeouts:
                for abandoned in self._abandoned(trigger, sends):
                    abandoned.changed_by(trigger)
                    self._time_out(abandoned, at=self._now)
            else:
                for overdue in self._overdue():
                    if "margin" in run.settings:
                        return  # Real timers are late, so the order of this timeout and the next events is unknown.
                    self._time_out(overdue, at=self._deadline(overdue))
            self._check_deadlines()
            request = self._receive(trigger)
            if request:
                request.changed_by(trigger)
            for send in sends:
                self._check_send(send, trigger)
            if trigger.kind in ("start", "restart") or trigger.type == "Probe":
                self._round = trigger
            if request and request.state in URGENT_STATES and not self._is_deferred(request):
                problem = f"request {request.id} {request.state.value}, but n1 sent nothing for it.{request.budget}"
                requirement = WITHIN_BUDGET if request.budget else URGENT_STATES[request.state]
                self._report(RuleGroup.REPLY, requirement, problem, *request.handlers)
                self._finish(request)
        self._now = max((event.at for event in run.trace), default=0.0)
        self._check_deadlines()

    def _report(self, rule: RuleGroup, requirement: Requirement, text: str, *about: Event | None) -> None:
        self.violations.setdefault(rule, broken_at(self._now, text, requirement, *about))
        self.correct_until = min(self.correct_until, self._now)
        if rule in (RuleGroup.REPLY, RuleGroup.BUDGET) and self.reliable_choices is None:
            self.reliable_choices = len(self.choices)

    def _reset(self, *, running: bool) -> None:
        self._pending: dict[int, _Request] = {}
        self._by_client: dict[str, _Request] = {}
        self._forwards = defaultdict[tuple[str, str], list[float]](list)  # The times, by the receiver and the fields.
        self._started = self._now if running else inf
        self._pinged: dict[str, float] = {}
        self._limited_pings = defaultdict[str, list[Event]](list)  # Those that count toward MAX_PINGS.
        self._served = dict.fromkeys(self._backends, -inf)  # The time of each backend's latest Result.
        self._superseded: dict[int, _Request] = {}  # Those that were answered during an attempt, by an earlier one.
        self._ponged = dict.fromkeys(self._backends, -inf)
        self._pongs: dict[str, Event] = {}  # The latest one from each backend.
        self._heard = dict.fromkeys(self._backends, self._now)
        self._unsent_retries = set[int]()  # The requests that will be answered during their current backoff.
        self._min_tokens = self._max_tokens = self._capacity = self._settings.get("MAX_TOKENS", 0)

    def _finish(self, request: _Request) -> None:
        request.state = State.DONE
        self._pending.pop(request.id, None)

    def _backoff_limit(self, request: _Request) -> float:
        return float(min(self._settings["MAX_BACKOFF"], self._settings["BACKOFF"] * 2 ** (request.attempt - 1)))

    def _deadline(self, request: _Request) -> float:
        return float(request.since + self._settings["TIMEOUT"])

    def _is_deferred(self, request: _Request) -> bool:
        """Return whether another handler is going to forward or answer a request in time, or has no chance to."""
        times = [*self._sent_at[request.id], *self._sent_at[request.client], *self._ends]
        due = request.fail_by if request.state is State.EXHAUSTED else self._now + AT_ONCE
        return any(self._now <= at <= due + self._margin for at in times)

    def _may_lack_tokens(self, request: _Request) -> bool:
        """Return whether a request that seems to wait for its retry may instead be waiting for its Failed."""
        return not request.must_retry and self._now <= request.fail_by + self._margin

    def _is_overdue(self, request: _Request) -> bool:
        return self._deadline(request) <= self._now + EPSILON

    def _may_abandon(self, request: _Request) -> bool:
        """Return whether the balancer may give up on the outstanding attempt."""
        return self._is_overdue(request) or request.backend not in self._healthy(self._now)

    def _abandoned(self, trigger: Event, sends: list[Event]) -> list[_Request]:
        """Return the requests whose attempts a handler visibly ends, beginning with those that it will retry."""
        forwarded = [send.body["id"] for send in sends if send.type == "Forward"]
        scheduled = self._scheduled[trigger.id]
        ended = [
            request
            for request in self._pending.values()
            if request.state is State.OUTSTANDING
            and (request.client in self._failed or request.id in scheduled)
            and request.id not in forwarded
            and self._may_abandon(request)
        ]
        return sorted(ended, key=lambda request: request.client in self._failed)

    def _overdue(self) -> list[_Request]:
        """Return the requests whose attempts have timed out without an Expire timer, starting with the earliest."""
        overdue = []
        for request in self._pending.values():
            if request.state is State.OUTSTANDING and not request.has_timer:
                # Rounding can make the balancer's own deadline slightly earlier, which shows in its reply.
                allowance = EPSILON if request.client in self._failed else 0.0
                if self._deadline(request) <= self._now + allowance:
                    overdue.append(request)
        return sorted(overdue, key=self._deadline)

    def _check_deadlines(self) -> None:
        for backend in self._backends:
            gap = self._now - self._pinged.get(backend, self._started)
            is_serving = self._now - self._served[backend] <= MAX_GAP_AFTER_RESULT * self._period + self._margin
            if gap > MAX_PING_GAP * self._period + self._margin and not is_serving:
                periods, _ = distinguish(gap / self._period, MAX_PING_GAP, spec=(".1f", ""))
                problem = f"n1 had not pinged {backend} for {periods} periods."
                self._report(RuleGroup.HEALTH, PINGS_EVERY_PERIOD, f"{problem}\n{PING_RULE}", self._round)
        for request in self._pending.values():
            waited = self._now - request.since - self._margin
            timeout = self._settings["TIMEOUT"]
            if request.state is State.OUTSTANDING and waited > timeout + self._lateness:
                timer = f"Expire({request.id}, {request.attempt})"
                self._report(
                    RuleGroup.REPLY,
                    EXPIRES_ON_TIME,
                    f"{timer} had not fired, although its TIMEOUT of {timeout:g} s had passed.",
                    *request.handlers,
                )
            elif request.state is State.EXHAUSTED and self._now > request.fail_by + self._margin:
                problem = f"request {request.id} had timed out at {request.since:.3f} s, but n1 had not replied Failed."
                requirement = WITHIN_BUDGET if request.budget else EXPIRES_ON_TIME
                self._report(RuleGroup.REPLY, requirement, f"{problem}{request.budget}", *request.handlers)
            elif request.state is State.WAITING and waited > (limit := self._backoff_limit(request)):
                if self._may_lack_tokens(request):
                    continue
                self._report(
                    RuleGroup.BACKOFF,
                    LONGEST_BACKOFF,
                    f"request {request.id} was still waiting for its retry, although the longest backoff was "
                    f"{limit:g} s.\nAttempt {request.attempt} timed out at {request.since:.3f} s.",
                    *request.handlers,
                )

    def _receive(self, event: Event) -> _Request | None:
        """Apply the event that triggers a handler, and return the request whose state it changed."""
        if event.kind in ("start", "restart", "crash"):
            self._reset(running=event.kind != "crash")
        elif event.src == BALANCER:  # A message to itself tells the balancer nothing about a client or a backend.
            return None
        elif event.type == "Request":
            self._max_tokens = min(self._max_tokens + 1, self._token_ceiling())
            self._min_tokens = min(self._min_tokens + 1, self._capacity)
            new = self._pending[event.body["id"]] = self._by_client[event.src] = _Request(
                **event.body, client=event.src
            )
            return new
        elif event.type in ("Pong", "Result"):
            self._heard[event.src] = self._now
            self._epoch += event.src not in self._healthy(self._now)
        if event.type == "Pong":
            self._ponged[event.src] = self._now
            self._pongs[event.src] = event
        request = self._pending.get(event.body["id"]) if event.type in ("Result", "Expire") else None
        if event.type == "Result":
            self._served[event.src] = self._now
            if recipient := request or self._superseded.get(event.body["id"]):
                recipient.results[event.body["attempt"]] = event.body["value"]
        if request is None or (request.state, request.attempt) != (State.OUTSTANDING, event.body["attempt"]):
            return None
        if event.type == "Result":
            if not self._may_abandon(request):  # Otherwise, the balancer may treat the Result as lost.
                request.state = State.SERVED
        elif request.has_timer:
            self._time_out(request, at=self._now)
        else:
            return None  # The balancer uses this timer in its own way.
        return request

    def _time_out(self, request: _Request, at: float) -> None:
        if not self._may_abandon(request):
            waited, timeout = distinguish(at - request.since, self._settings["TIMEOUT"], spec=(".3f", "g"))
            self._report(
                RuleGroup.REPLY,
                EXPIRES_ON_TIME,
                f"request {request.id} expired after {waited} s, but TIMEOUT is {timeout} s.",
                *request.handlers,
            )
        # To the client, waiting a little longer for a Result is the same as a late timeout.
        request.fail_by = max(at + AT_ONCE, self._deadline(request) + self._lateness)
        request.state, request.since = State.EXHAUSTED, at
        if not self._retries:
            return
        attempts, cost = self._settings["MAX_ATTEMPTS"], self._settings["RETRY_COST"]
        self._note_budget(request, f"When attempt {request.attempt} of at most {attempts} timed out")
        request.gave_up = request.client in self._failed and self._now - at <= EPSILON
        request.must_retry = self._min_tokens >= cost
        if request.attempt >= attempts or (request.gave_up and not request.must_retry):
            return
        if self._reading.pays_late:
            request.state = State.WAITING
        elif self._max_tokens >= cost:
            request.state = State.WAITING
            self._pay()
            if not any(sent >= self._now for sent in self._sent_at[request.id]):
                # The retry will never be sent, so the balancer may not have paid for it, or may refund it.
                self._unsent_retries.add(request.id)
                self._max_tokens += cost

    def _token_ceiling(self) -> int:
        """Return the most tokens that the balancer may have, including those that it may yet refund."""
        return int(self._capacity + len(self._unsent_retries) * self._settings.get("RETRY_COST", 0))

    def _note_budget(self, request: _Request, moment: str) -> None:
        """Record the state of the token bucket for the reports about a request."""
        low, high, cost = self._min_tokens, min(self._max_tokens, self._capacity), self._settings["RETRY_COST"]
        tokens = f"{low} of {self._capacity}" if low == high else f"between {low} and {high}"
        request.budget = f"\n{moment}, the bucket should have held {tokens} tokens, and a retry costs {cost}."

    def _pay(self) -> None:
        self._min_tokens = max(0, self._min_tokens - self._settings["RETRY_COST"])
        self._max_tokens -= self._settings["RETRY_COST"]

    def _loads(self) -> tuple[Counter[str], Counter[str]]:
        """Return the lowest and the highest load that the balancer may have counted for each backend."""
        outstanding = [request for request in self._pending.values() if request.state is State.OUTSTANDING]
        certain = [
            request
            for request in outstanding
            if request.attempt not in request.results and (request.has_timer or not self._is_overdue(request))
        ]
        # A backend keeps working on an attempt whose request has been answered, so that attempt may still count.
        self._superseded = {
            request.id: request
            for request in self._superseded.values()
            if request.attempt not in request.results
            and self._now <= self._deadline(request) + self._lateness + self._margin
        }
        ending = [request for request in self._pending.values() if request.state in (State.SERVED, State.EXHAUSTED)]
        possible = [*outstanding, *ending, *self._superseded.values()]
        return Counter(request.backend for request in certain), Counter(request.backend for request in possible)

    def _healthy(self, at: float) -> list[str]:
        return [node for node in self._backends if at - self._ponged[node] < HEALTHY_PERIODS * self._period - EPSILON]

    def _check_send(self, send: Event, trigger: Event) -> None:
        if send.type == "Ping":
            if trigger.type not in REQUEST_EVENTS:  # The number of requests already limits the pings that they cause.
                self._check_ping_rate(send)
            self._pinged[send.dst] = self._now
            self._round = trigger
            return
        is_forward = send.type == "Forward" and send.dst in self._backends
        request = self._pending.get(send.body["id"]) if is_forward else self._by_client.get(send.dst)
        if is_forward and self._is_duplicate(send, request):
            return
        if request is None:
            sent = f"Forward with id={send.body['id']}" if is_forward else send.type
            self._report(
                RuleGroup.REPLY,
                KNOWN_REQUEST,
                f"n1 sent {sent} to {send.dst}, which belongs to no unanswered request.",
                send,
            )
        elif is_forward:
            self._check_forward(request, send)
            request.changed_by(trigger)
        else:
            self._check_reply(request, send)
            self._finish(request)

    def _is_duplicate(self, forward: Event, request: _Request | None) -> bool:
        """Record a Forward, and return whether it is a single retransmission, which the network could have made too.

        The other copies count as traffic. An immediate one doubles the load of a backend that is working, and one after
        a timeout is a retry that bypasses the budget.
        """
        times = self._forwards[forward.dst, repr(forward.body)]
        times.append(self._now)
        has_timed_out = request is not None and request.state in (State.WAITING, State.EXHAUSTED)
        return len(times) == 2 and times[1] - times[0] > AT_ONCE and not has_timed_out

    def _check_ping_rate(self, ping: Event) -> None:
        self._limited_pings[ping.dst].append(ping)
        recent = self._limited_pings[ping.dst][-1 - MAX_PINGS :]
        periods = (ping.at - recent[0].at) / self._period
        # Only the first violation is reported, and itemizing each later one would be slow.
        if len(recent) > MAX_PINGS and periods < PING_WINDOW and RuleGroup.HEALTH not in self.violations:
            window, _ = distinguish(periods, PING_WINDOW, spec=(".2f", ""))
            problem = f"n1 had pinged {ping.dst} {MAX_PINGS + 1} times in {window} periods."
            detail = f"{PING_RULE}\n{itemized(self._trace, recent)}"
            self._report(RuleGroup.HEALTH, PINGS_EVERY_PERIOD, f"{problem}\n{detail}", ping, self._round)

    def _check_forward(self, request: _Request, send: Event) -> None:
        if request.state is State.WAITING and self._reading.pays_late:
            if self._max_tokens >= self._settings["RETRY_COST"]:
                self._pay()
            else:
                request.state = State.EXHAUSTED
                self._note_budget(request, "When its backoff ended")
        if request.state not in (State.NEW, State.WAITING):
            rule = RuleGroup.BUDGET if self._retries and request.state is State.EXHAUSTED else RuleGroup.REPLY
            requirement = WITHIN_BUDGET if rule is RuleGroup.BUDGET else NO_EXTRA_ATTEMPT
            note = request.budget
            if request.state is State.OUTSTANDING:
                is_copy = (send.dst, send.body["attempt"]) == (request.backend, request.attempt)
                note = f"\n{COPY_RULE if is_copy else HEDGING_RULE}"
            self._report(
                rule,
                requirement,
                f"n1 forwarded request {request.id}, which {request.state.value}.{note}",
                send,
                *request.handlers,
            )
        if (send.body["attempt"], send.body["key"]) != (request.attempt + 1, request.key):
            name, expected = (
                ("key", request.key) if send.body["key"] != request.key else ("attempt", request.attempt + 1)
            )
            self._report(
                RuleGroup.REPLY,
                FORWARD_MATCHES,
                f"n1 sent Forward with {name}={send.body[name]!r}. It should have had {name}={expected!r}.",
                send,
            )
        if request.state is State.WAITING:
            self._record_backoff(request)
        dead = [
            node
            for node in self._backends
            if self._now - self._heard[node] > DEAD_PERIODS * self._period + self._margin
        ]
        if send.dst in dead:
            periods = (self._now - self._heard[send.dst]) / self._period
            silence, _ = distinguish(periods, DEAD_PERIODS, spec=(".1f", ""))
            self._report(
                RuleGroup.HEALTH,
                AVOIDS_DEAD,
                f"n1 chose {send.dst}, which had been silent for {silence} periods. The limit is {DEAD_PERIODS}.",
                send,
                self._pongs.get(send.dst),
            )
        lowest, highest = self._loads()
        healthy = {node: highest[node] for node in self._healthy(send.at)}
        is_ambiguous = len(healthy) + len(dead) < len(self._backends)
        self._epoch += is_ambiguous
        pongs = self._pongs.copy()
        self.choices.append(
            Choice(self._now, request.id, request.key, send.dst, lowest[send.dst], healthy, self._epoch, send, pongs)
        )
        self._epoch += is_ambiguous
        request.state, request.since, request.budget = State.OUTSTANDING, self._now, ""
        request.attempt, request.backend = send.body["attempt"], send.dst
        request.has_timer = (send.cause, request.id, request.attempt) in self._timers

    def _record_backoff(self, request: _Request, *, is_certain: bool = True) -> None:
        share = (self._now - request.since) / self._backoff_limit(request)
        self.backoffs[request.attempt].append(share)
        if is_certain:
            self.certain_backoffs[request.attempt].append(share)
        self.timeouts[request.attempt] = request.handlers[0]

    def _check_reply(self, request: _Request, send: Event) -> None:
        problem = f"n1 replied {send.type} to request {request.id}"
        if send.type == "Response" and request.results and request.state is not State.DONE:
            self._check_response(request, send)
        elif send.type != "Failed" or request.state not in (State.NEW, State.WAITING, State.EXHAUSTED):
            requirement = REPLY_RULES.get(request.state, REPLY_MATCHES_ATTEMPT)
            self._report(
                RuleGroup.REPLY, requirement, f"{problem}, which {request.state.value}.", send, *request.handlers
            )
        elif request.state is not State.EXHAUSTED:
            self._check_rejection(request, send)
        self._unsent_retries.discard(request.id)
        self._max_tokens = min(self._max_tokens, self._token_ceiling())

    def _check_response(self, request: _Request, send: Event) -> None:
        """Check a Response. Requests only read data, so the Result of any attempt is a valid answer."""
        self.responses += 1
        if request.state is State.OUTSTANDING and request.attempt not in request.results:
            self._superseded[request.id] = request
        values = list(request.results.values())
        if send.body["value"] not in values:
            self._report(
                RuleGroup.REPLY,
                SAME_VALUE,
                f"n1 replied Response to request {request.id} with {send.body['value']!r} instead of {values[-1]!r}.",
                send,
            )

    def _check_rejection(self, request: _Request, send: Event) -> None:
        """Check a Failed that takes the place of a first attempt or of a retry."""
        problem = f"n1 replied Failed to request {request.id}"
        is_retry = request.state is State.WAITING
        if is_retry and not request.must_retry and self._now - request.since <= AT_ONCE + self._margin:
            return  # The balancer had too few tokens, and deferred its reply.
        has_waited = is_retry and self._now - request.since > EPSILON
        lacks_tokens = is_retry and self._reading.pays_late and self._min_tokens < self._settings["RETRY_COST"]
        healthy = self._healthy(send.at)
        # A backend may recover during the backoff, so an outage excuses only a Failed that comes after it.
        if lacks_tokens or not (healthy or (is_retry and request.gave_up)):
            if has_waited:
                # Without these waits, an outage would hide the longer or the shorter backoffs.
                self._record_backoff(request, is_certain=not self._may_lack_tokens(request))
            if is_retry and self._reading.pays_late and not healthy:  # It may have paid before it chose a backend.
                self._min_tokens = max(0, self._min_tokens - self._settings["RETRY_COST"])
        elif is_retry and not has_waited:
            problem += f", which {request.state.value}.{request.budget}"
            self._report(RuleGroup.BUDGET, USES_BUDGET, problem, send, *request.handlers)
        elif not (is_retry and self._may_lack_tokens(request)):
            age = (self._now - self._ponged[healthy[0]]) / self._period
            problem += f", although {healthy[0]}'s Pong was only {age:.1f} periods old."
            self._report(RuleGroup.AVAILABILITY, USES_HEALTHY, f"{problem}\n{PONG_RULE}", send, self._pongs[healthy[0]])


def monitor_of(run: Run, *, retries: bool = False) -> Monitor:
    """Return the monitor whose reading fits the run best. No other reading can add a group of broken rules."""
    best = Monitor(run, retries=retries)
    uses_expire = any(event.kind == "set" and event.type == "Expire" for event in run.trace)
    for shows_timeouts, pays_late in product((False, True), (False, True) if retries else (False,)):
        reading = Reading(shows_timeouts, pays_late)
        # Late timeouts can fit the default reading by chance, which would distort the loads and the backoffs.
        is_preferred = shows_timeouts and not uses_expire
        if reading == DEFAULT_READING or not (best.violations or is_preferred):
            continue
        monitor = Monitor(run, retries=retries, reading=reading)
        is_better = monitor.correct_until > best.correct_until
        is_as_good = monitor.correct_until == best.correct_until and "margin" not in run.settings
        if monitor.violations.keys() <= best.violations.keys() and (is_better or (is_as_good and is_preferred)):
            best = monitor
    return best


def _handler_runs(run: Run) -> Iterator[tuple[Event, list[Event]]]:
    """Yield each event that starts a handler of the balancer or crashes it, with the messages that it caused."""
    events = [event for event in run.trace if event.node == BALANCER]
    sends = defaultdict[str | None, list[Event]](list)
    for event in events:
        if event.kind == "send" and event.dst != BALANCER:
            sends[event.cause].append(event)
    for event in events:
        if event.kind in ("start", "restart", "crash", "deliver", "fire"):
            yield event, sends[event.id]


# The situations that the scripted trials are meant to reach. They are recognized from messages, not from timers.

MANY_REQUESTS = 100


def forwards_in(run: Run) -> list[Event]:
    """Return the sending of every Forward."""
    return [event for event in run.trace if event.kind == "send" and event.type == "Forward"]


def _after_silence(run: Run, message: str) -> Iterator[Event]:
    """Yield each arrival of such a message from a backend whose latest Pong was too old for it to be healthy."""
    ponged: dict[str, float] = {}
    for event in run.trace:
        if event.kind != "deliver" or event.node != BALANCER:
            continue
        silence = event.at - ponged.get(event.src, 0.0)
        if event.type == message and silence > HEALTHY_PERIODS * run.settings["PERIOD"]:
            yield event
        if event.type == "Pong":
            ponged[event.src] = event.at


def _recovers_with_attempt(run: Run) -> bool:
    recoveries = list(_after_silence(run, "Pong"))
    served_at = {event.body["id"]: event.at for event in run.trace if (event.kind, event.type) == ("deliver", "Result")}
    for forward in forwards_in(run):
        ended = min(served_at.get(forward.body["id"], inf), forward.at + run.settings["TIMEOUT"])
        if any(pong.src == forward.dst and forward.at < pong.at < ended for pong in recoveries):
            return True
    return False


def _is_flooded(run: Run) -> bool:
    unanswered = 0
    for event in run.trace:
        unanswered += event.kind == "deliver" and event.type == "Request"
        unanswered -= event.kind == "send" and event.type in ("Response", "Failed")
        if unanswered > MANY_REQUESTS:
            return True
    return False


def _most_attempts(run: Run) -> int:
    return max((forward.body["attempt"] for forward in forwards_in(run)), default=0)


def _retries_after_rejection(run: Run) -> bool:
    forwards = forwards_in(run)
    forwarded = {forward.body["id"] for forward in forwards}
    last_retry = max((forward.at for forward in forwards if forward.body["attempt"] > 1), default=0.0)
    return any(call.request.id not in forwarded and call.began < last_retry for call in run.history)


RESULT_WITHOUT_PONGS = Aim(
    "a Result arrived from a backend that was missing its health checks",
    lambda run: any(_after_silence(run, "Result")),
)
RECOVERY_WITH_LOAD = Aim("a backend recovered while it had an outstanding attempt", _recovers_with_attempt)
FLOOD = Aim(f"more than {MANY_REQUESTS} requests were unanswered at once", _is_flooded)
RETRY_AFTER_OUTAGE = Aim("a request was retried after another had found no healthy backend", _retries_after_rejection)
LAST_ATTEMPT = Aim(
    "a request used all of its attempts", lambda run: _most_attempts(run) >= run.settings["MAX_ATTEMPTS"]
)
RETRY = Aim("a request was retried", lambda run: _most_attempts(run) > 1)


# Filters that shorten the counterexamples of lab04.

MAX_STEPS = 11


def last_steps(trace: Trace) -> Trace:
    """Keep the last few messages and timers before the violation, and the earlier starts, crashes and pauses."""
    first = min([index for index, event in enumerate(trace) if event.kind in ("send", "fire")][-MAX_STEPS:], default=0)
    earlier = [event for event in trace.events[:first] if event.kind in ("start", *NODE_EVENTS)]
    omitted = {event.id for event in trace.events[:first] if event.kind == "send"}
    return trace.with_events([*earlier, *(event for event in trace.events[first:] if event.cause not in omitted)])


def without_health_checks(trace: Trace) -> Trace:
    """Keep the last steps other than health checks and the backends' timers, which are most of a run's events."""
    return last_steps(trace.with_events(e for e in trace if e.type not in ("Ping", "Pong", "Probe", "Served")))
