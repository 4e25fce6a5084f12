"""The functions that analyze a run of lab04."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import Enum, auto
from math import inf
from typing import NamedTuple

from ds101.checks.result import CheckResult, Requirement, broken
from ds101.event import Event
from ds101.event_pairs import NODE_EVENTS
from ds101.labs.lab04.harness import BALANCER
from ds101.labs.lab04.scenarios import JOIN_AT
from ds101.labs.stages import Aim
from ds101.labs.stages.violations import Violations
from ds101.trace import Trace
from ds101.trials import Run
from ds101.trials.fault_timeline import Span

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
    "A new request is forwarded or rejected in the handler that receives it.",
    "Which path through that handler sends nothing? What should the client get if no backend is healthy?",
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
    "An attempt without a Result expires exactly TIMEOUT seconds after it was forwarded.",
    "Does each attempt get its own Expire timer, set for `self.TIMEOUT`? Can anything cancel or replace that timer "
    "while the attempt is outstanding?",
)

# Replies
RESPONDS_AT_ONCE = Requirement(
    "When the Result of an outstanding attempt arrives, its client gets a Response at once.",
    "Why did your handler not accept this Result? Is the attempt still on record, whatever its value and the health "
    "of its backend?",
)
SAME_VALUE = Requirement(
    "A Response has the value of the backend's Result.",
    "Where does the value in this Response come from, and does it belong to this client's request?",
)
FAILS_AT_ONCE = Requirement(
    "When an attempt times out, its client gets Failed at once.",
    "Which path through the handler of Expire sends nothing? Is the attempt still on record when its timer fires?",
)
ONE_REPLY = Requirement(
    "A request gets only one reply.",
    "What do your handlers do with a Result that arrives twice or too late, and with an Expire after a Result?",
)
REPLY_MATCHES_ATTEMPT = Requirement(
    "A request gets a Response only for the Result of its outstanding attempt, and no Failed before that attempt "
    "expires.",
    "Which event caused this reply? If it was a Result or a timer, which attempt does it belong to, and is that "
    "attempt still outstanding?",
)
KNOWN_REQUEST = Requirement(
    "Apart from pings, the balancer only forwards unanswered requests and replies to their clients.",
    "Where do the address and the ID of this message come from? Had that request already been answered when the "
    "message was sent?",
)

# Retries
WITHIN_BUDGET = Requirement(
    "A request that times out gets Failed at once if it has no attempt left or the bucket holds fewer than RETRY_COST "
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
    "your code do when the wait is over?",
)
SHORTEST_BACKOFF = Requirement(
    "After attempt k times out, the retry waits at least half of `min(MAX_BACKOFF, BACKOFF * 2 ** (k - 1))` seconds.",
    "What is your limit after attempts 1, 2 and 3? What is the lowest value that your random draw can return?",
)


# A monitor that follows the balancer's handler runs and compares what each one sends with the rules of the lab.
#
# It uses only what the balancer itself has received, so no rule depends on how the network behaved. On real processes,
# the setting `margin` extends every deadline, because timers may fire late there.
#
# An attempt times out when its `Expire` timer fires. If the balancer measures the time in another way, such as with one
# timer for all attempts, the attempt times out exactly TIMEOUT seconds after it began.

HEALTHY_PERIODS, DEAD_PERIODS = 2, 5
MIN_PING_GAP, MAX_PING_GAP = 0.5, 1.5  # periods
EPSILON = 1e-4  # An allowance for rounding, in seconds.
PING_RULE = "Every backend, dead or alive, must be pinged every 0.5 to 1.5 periods."
HEDGING_RULE = "A request may have only one outstanding attempt, which rules out hedged requests."
LATE_RESULT_RULE = "Only the Result of an outstanding attempt may lead to a Response."
TIMEOUT_RULE = "An attempt must end after exactly TIMEOUT seconds, which rules out waiting for a periodic tick."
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


# The states that a request must leave in the handler that puts it there.
URGENT_STATES = {
    State.NEW: HANDLED_AT_ONCE,
    State.SERVED: RESPONDS_AT_ONCE,
    State.EXHAUSTED: FAILS_AT_ONCE,
}
# The states in which a wrong reply has a more specific cause than a confusion of attempts.
REPLY_RULES = {State.SERVED: RESPONDS_AT_ONCE, State.DONE: ONE_REPLY}


@dataclass
class _Request:
    id: int
    key: str
    client: str
    state: State = State.NEW
    attempt: int = 0
    backend: str = ""
    since: float = 0.0  # The time at which the latest attempt began or timed out.
    has_timer: bool = False  # Whether the handler that forwarded the latest attempt also set its Expire timer.
    value: str = ""
    share: float | None = None  # The latest backoff, as a share of its limit.
    budget: str = ""  # The facts that decided whether it may be retried.
    handlers: list[Event] = field(default_factory=list)  # The last events that changed its state, newest first.

    def changed_by(self, trigger: Event) -> None:
        if not self.handlers or self.handlers[0] is not trigger:
            self.handlers = [trigger, *self.handlers[:1]]


class Choice(NamedTuple):
    """The choice of a backend for an attempt.

    `healthy` has the number of outstanding attempts of each backend that had to count as healthy, and `load` is that
    of the chosen one. Choices with the same `epoch` and the same healthy backends had no change of health between them.
    """

    at: float
    id: int
    key: str
    backend: str
    load: int
    healthy: dict[str, int]
    epoch: int
    send: Event


def broken_at(at: float, text: str, rule: Requirement, *about: Event | None) -> CheckResult:
    """Return a failure whose counterexample ends at this time."""
    return broken(f"At {at:.3f} s, {text}", evidence=Span(0.0, at + EPSILON), rule=rule, about=about)


class Monitor:
    """The first violation of each rule in a run, together with the balancer's choices and backoffs."""

    def __init__(self, run: Run, *, retries: bool = False) -> None:
        self.violations = Violations[RuleGroup]()
        self.choices: list[Choice] = []
        self.backoffs = defaultdict[int, list[float]](list)  # By the attempt that timed out, as shares of the limit.
        self.repeats: list[bool] = []  # For each backoff after a request's first, whether its share was the same again.
        self.reliable_choices: int | None = None  # After this many choices, a violation made the loads uncertain.
        self.timeouts: dict[int, Event] = {}  # For each attempt's number, the last event before such a backoff.
        self.responses = 0
        self._settings, self._retries = run.settings, retries
        self._period = run.settings["PERIOD"]
        self._margin = run.settings.get("margin", 0.0) + EPSILON
        self._backends = [node for node in run.classes if node != BALANCER]
        self._now, self._epoch = 0.0, 0
        self._round: Event | None = None  # The latest event that began a round of health checks, or should have.
        self._reset(running=False)
        self._timers = {
            (event.cause, event.body["id"], event.body["attempt"])
            for event in run.trace
            if event.kind == "set" and event.type == "Expire" and event.body.keys() >= {"id", "attempt"}
        }
        for trigger, sends in _handler_runs(run):
            self._now = trigger.at
            for overdue in self._overdue(sends):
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
            if request and request.state in URGENT_STATES:
                problem = f"request {request.id} {request.state.value}, but n1 sent nothing for it.{request.budget}"
                requirement = WITHIN_BUDGET if request.budget else URGENT_STATES[request.state]
                self._report(RuleGroup.REPLY, requirement, problem, *request.handlers)
                self._finish(request)
        self._now = max((event.at for event in run.trace), default=0.0)
        self._check_deadlines()

    def _report(self, rule: RuleGroup, requirement: Requirement, text: str, *about: Event | None) -> None:
        self.violations.setdefault(rule, broken_at(self._now, text, requirement, *about))
        if rule in (RuleGroup.REPLY, RuleGroup.BUDGET) and self.reliable_choices is None:
            self.reliable_choices = len(self.choices)

    def _reset(self, *, running: bool) -> None:
        self._pending: dict[int, _Request] = {}
        self._by_client: dict[str, _Request] = {}
        self._started = self._now if running else inf
        self._pinged: dict[str, float] = {}
        self._ponged = dict.fromkeys(self._backends, -inf)
        self._pongs: dict[str, Event] = {}  # The latest one from each backend.
        self._heard = dict.fromkeys(self._backends, self._now)
        self._tokens = self._settings.get("MAX_TOKENS", 0)

    def _finish(self, request: _Request) -> None:
        request.state = State.DONE
        self._pending.pop(request.id, None)

    def _backoff_limit(self, request: _Request) -> float:
        return float(min(self._settings["MAX_BACKOFF"], self._settings["BACKOFF"] * 2 ** (request.attempt - 1)))

    def _deadline(self, request: _Request) -> float:
        return float(request.since + self._settings["TIMEOUT"])

    def _overdue(self, sends: list[Event]) -> list[_Request]:
        """Return the requests whose attempts have timed out without an Expire timer, starting with the earliest."""
        failed = {send.dst for send in sends if send.type == "Failed"}
        overdue = []
        for request in self._pending.values():
            if request.state is State.OUTSTANDING and not request.has_timer:
                # Rounding can make the balancer's own deadline slightly earlier, which shows in its reply.
                allowance = EPSILON if request.client in failed else 0.0
                if self._deadline(request) <= self._now + allowance:
                    overdue.append(request)
        return sorted(overdue, key=self._deadline)

    def _check_deadlines(self) -> None:
        for backend in self._backends:
            if (
                gap := self._now - self._pinged.get(backend, self._started)
            ) > MAX_PING_GAP * self._period + self._margin:
                problem = f"n1 had not pinged {backend} for {gap / self._period:.1f} periods."
                self._report(RuleGroup.HEALTH, PINGS_EVERY_PERIOD, f"{problem}\n{PING_RULE}", self._round)
        for request in self._pending.values():
            waited = self._now - request.since - self._margin
            if request.state is State.OUTSTANDING and waited > (timeout := self._settings["TIMEOUT"]):
                timer = f"Expire({request.id}, {request.attempt})"
                self._report(
                    RuleGroup.REPLY,
                    EXPIRES_ON_TIME,
                    f"{timer} had not fired, although its TIMEOUT of {timeout:g} s had passed.",
                    *request.handlers,
                )
            elif request.state is State.EXHAUSTED and waited > 0:
                problem = f"request {request.id} had timed out at {request.since:.3f} s, but n1 had not replied Failed."
                if request.budget:
                    self._report(RuleGroup.REPLY, WITHIN_BUDGET, f"{problem}{request.budget}", *request.handlers)
                else:
                    self._report(RuleGroup.REPLY, EXPIRES_ON_TIME, f"{problem}\n{TIMEOUT_RULE}", *request.handlers)
            elif request.state is State.WAITING and waited > (limit := self._backoff_limit(request)):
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
            self._tokens = min(self._tokens + 1, self._settings.get("MAX_TOKENS", 0))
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
        if request is None or (request.state, request.attempt) != (State.OUTSTANDING, event.body["attempt"]):
            return None
        if event.type == "Result":
            request.state, request.value = State.SERVED, event.body["value"]
        elif request.has_timer:
            self._time_out(request, at=self._now)
        else:
            return None  # The balancer uses this timer in its own way.
        return request

    def _time_out(self, request: _Request, at: float) -> None:
        if (waited := at - request.since) < (timeout := self._settings["TIMEOUT"]) - EPSILON:
            self._report(
                RuleGroup.REPLY,
                EXPIRES_ON_TIME,
                f"request {request.id} expired after {waited:.3f} s, but TIMEOUT is {timeout:g} s.",
                *request.handlers,
            )
        request.state, request.since = State.EXHAUSTED, at
        if self._retries:
            attempts, cost, capacity = (self._settings[name] for name in ("MAX_ATTEMPTS", "RETRY_COST", "MAX_TOKENS"))
            request.budget = (
                f"\nWhen attempt {request.attempt} of at most {attempts} timed out, the bucket should have held "
                f"{self._tokens} of {capacity} tokens, and a retry costs {cost}."
            )
            if request.attempt < attempts and self._tokens >= cost:
                request.state = State.WAITING
                self._tokens -= cost

    def _healthy(self, at: float) -> list[str]:
        return [node for node in self._backends if at - self._ponged[node] < HEALTHY_PERIODS * self._period - EPSILON]

    def _check_send(self, send: Event, trigger: Event) -> None:
        if send.type == "Ping":
            if (gap := self._now - self._pinged.get(send.dst, -inf)) < MIN_PING_GAP * self._period - EPSILON:
                problem = f"n1 pinged {send.dst} again after only {gap / self._period:.2f} periods."
                self._report(RuleGroup.HEALTH, PINGS_EVERY_PERIOD, f"{problem}\n{PING_RULE}", send, self._round)
            self._pinged[send.dst] = self._now
            self._round = trigger
            return
        is_forward = send.type == "Forward" and send.dst in self._backends
        request = self._pending.get(send.body["id"]) if is_forward else self._by_client.get(send.dst)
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

    def _check_forward(self, request: _Request, send: Event) -> None:
        if request.state not in (State.NEW, State.WAITING):
            rule = RuleGroup.BUDGET if self._retries and request.state is State.EXHAUSTED else RuleGroup.REPLY
            requirement = WITHIN_BUDGET if rule is RuleGroup.BUDGET else NO_EXTRA_ATTEMPT
            note = f"\n{HEDGING_RULE}" if request.state is State.OUTSTANDING else request.budget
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
            waited = self._now - request.since
            limit = self._backoff_limit(request)
            self._record_backoff(request)
            if waited < limit / 2 - EPSILON:
                self._report(
                    RuleGroup.BACKOFF,
                    SHORTEST_BACKOFF,
                    f"n1 retried request {request.id} only {waited:.3f} s after attempt {request.attempt} timed out. "
                    f"That backoff must be between {limit / 2:g} and {limit:g} s.\nThis rules out full jitter.",
                    send,
                    *request.handlers,
                )
        dead = [
            node
            for node in self._backends
            if self._now - self._heard[node] > DEAD_PERIODS * self._period + self._margin
        ]
        if send.dst in dead:
            silence = (self._now - self._heard[send.dst]) / self._period
            self._report(
                RuleGroup.HEALTH,
                AVOIDS_DEAD,
                f"n1 chose {send.dst}, which had been silent for {silence:.1f} periods. The limit is {DEAD_PERIODS}.",
                send,
                self._pongs.get(send.dst),
            )
        busy = [other.backend for other in self._pending.values() if other.state is State.OUTSTANDING]
        healthy = {node: busy.count(node) for node in self._healthy(send.at)}
        is_ambiguous = len(healthy) + len(dead) < len(self._backends)
        self._epoch += is_ambiguous
        self.choices.append(
            Choice(self._now, request.id, request.key, send.dst, busy.count(send.dst), healthy, self._epoch, send)
        )
        self._epoch += is_ambiguous
        request.state, request.since, request.budget = State.OUTSTANDING, self._now, ""
        request.attempt, request.backend = send.body["attempt"], send.dst
        request.has_timer = (send.cause, request.id, request.attempt) in self._timers

    def _record_backoff(self, request: _Request) -> None:
        share = (self._now - request.since) / self._backoff_limit(request)
        self.backoffs[request.attempt].append(share)
        self.timeouts[request.attempt] = request.handlers[0]
        if request.share is not None:
            self.repeats.append(abs(share - request.share) < 0.001)
        request.share = share

    def _check_reply(self, request: _Request, send: Event) -> None:
        problem = f"n1 replied {send.type} to request {request.id}"
        if (send.type, request.state) == ("Response", State.SERVED):
            self.responses += 1
            if send.body["value"] != request.value:
                self._report(
                    RuleGroup.REPLY,
                    SAME_VALUE,
                    f"{problem} with {send.body['value']!r} instead of {request.value!r}.",
                    send,
                )
        elif send.type != "Failed" or request.state not in (State.NEW, State.WAITING, State.EXHAUSTED):
            note = f"\n{LATE_RESULT_RULE}" if send.type == "Response" else ""
            requirement = REPLY_RULES.get(request.state, REPLY_MATCHES_ATTEMPT)
            self._report(
                RuleGroup.REPLY, requirement, f"{problem}, which {request.state.value}.{note}", send, *request.handlers
            )
        elif request.state is State.WAITING and self._now - request.since < self._backoff_limit(request) / 2 - EPSILON:
            self._report(
                RuleGroup.BUDGET,
                USES_BUDGET,
                f"{problem}, which {request.state.value}.{request.budget}",
                send,
                *request.handlers,
            )
        elif request.state is not State.EXHAUSTED and (healthy := self._healthy(send.at)):
            age = (self._now - self._ponged[healthy[0]]) / self._period
            problem += f", although {healthy[0]}'s Pong was only {age:.1f} periods old."
            self._report(RuleGroup.AVAILABILITY, USES_HEALTHY, f"{problem}\n{PONG_RULE}", send, self._pongs[healthy[0]])
        elif request.state is State.WAITING:
            self._record_backoff(request)  # Otherwise, an outage would hide the longer or the shorter waits.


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


def _forwards(run: Run) -> list[Event]:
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
    for forward in _forwards(run):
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
    return max((forward.body["attempt"] for forward in _forwards(run)), default=0)


def _retries_after_rejection(run: Run) -> bool:
    forwards = _forwards(run)
    forwarded = {forward.body["id"] for forward in forwards}
    last_retry = max((forward.at for forward in forwards if forward.body["attempt"] > 1), default=0.0)
    return any(call.request.id not in forwarded and call.began < last_retry for call in run.history)


def _uses_new_backend(run: Run) -> bool:
    forwards = _forwards(run)
    earlier = {forward.dst for forward in forwards if forward.at < JOIN_AT}
    return bool(earlier) and any(forward.dst not in earlier for forward in forwards)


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
NEW_BACKEND = Aim("a key moved to the backend that had joined", _uses_new_backend)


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
