"""The functions that analyze a run of lab09."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise, takewhile
from math import inf
from operator import itemgetter
from typing import NamedTuple

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.model import REFUSED, Model
from ds101.checks.related_events import last_event, last_inputs, unanswered_deliveries
from ds101.checks.result import CheckResult, Requirement, broken, holds
from ds101.event import NOT_KEPT, Event
from ds101.history import Operation
from ds101.labs.lab09.given import VIEW_SERVICE, Request, View
from ds101.labs.lab09.harness import AUDITOR, DATA_LOST, GATEWAY, PATIENT, Perform, Repeat, Resume, Suspect
from ds101.labs.lab09.scenarios import DEADLINE, PERIOD, SETTLING_TIME
from ds101.labs.stages import Aim, RequiredEvidence
from ds101.trace import Trace
from ds101.trials import Run
from ds101.verdict import Verdict

# The rules that the conditions check. A later task has more ways to break a rule, so it may have its own hint.


class RequirementByTask(NamedTuple):
    """A statement with its hints for Task 1, Task 2 and Task 3. An empty hint means that the previous one applies."""

    statement: str
    hint: str
    failover_hint: str = ""
    transfer_hint: str = ""
    is_progress: bool = False

    def requirement(self, backups: str) -> Requirement:
        """Return the rule with the hint for the task whose setting `BACKUPS` has this value."""
        failover_hint = self.failover_hint or self.hint
        hints = {"never": self.hint, "first": failover_hint, "always": self.transfer_hint or failover_hint}
        return Requirement(self.statement, hints[backups], is_progress=self.is_progress)


EXECUTES_ONCE = RequirementByTask(
    "A put or append takes effect at most once.",
    "What do you do with a request whose number is equal to the client's latest one, or lower than it?",
    failover_hint="Does the backup update its deduplication table, so that it recognizes a retry after a failover? "
    "What does it do with a duplicate Forward?",
    transfer_hint="How does a server recognize a request that was executed before it became the backup? Does it keep "
    "anything from an earlier role when it installs the state?",
)
SAME_REPLY = RequirementByTask(
    "Every retry of a put or append gets the same reply as the original.",
    "Does the reply to a retry come from the saved result or from the key's current value? Can a superseded request's "
    "seq be combined with another request's result?",
    failover_hint="When the first reply left, had the backup executed the same requests in the same order? Does it "
    "save their results in its deduplication table?",
    transfer_hint="Does a new backup end up with exactly the primary's data and deduplication table? Can it be "
    "promoted before it has them, or can a delayed message change them?",
)
KEEPS_WRITES = RequirementByTask(
    "An acknowledged write is visible to all later requests, until a put replaces it.",
    "At the moment when the primary replies, how does it know that the backup has executed this particular request? "
    "Could a duplicate or delayed Ack mislead it? Could an old message overwrite newer state on the backup?",
    transfer_hint="Does the backup have exactly the primary's state when it calls ready()? What does a duplicate or "
    "delayed Transfer, Installed or Ack do, whether it is from this view or an earlier one?",
)
PRIMARY_ONLY = RequirementByTask(
    "A server answers only as the primary, or if it received the request as the primary before a successor took over.",
    "Clients send each request to all servers. What does a server check before it replies?",
    failover_hint="Does the server check its role on every path that sends a Reply? What happens to its waiting "
    "requests when it learns that it is no longer the primary?",
)
NO_DEPOSED_PRIMARY = RequirementByTask(
    "A deposed primary never answers a request that began after its successor took over.",
    "Does the primary wait for the backup before every reply, even for a get or a retry? What does a promoted backup "
    "do with a message from the previous view?",
    transfer_hint="Which acknowledgment allowed the old primary to reply, and did both servers check the view number? "
    "Can a backup call ready() before it has heard from the primary of its view?",
)
LINEARIZABLE = RequirementByTask(
    "Every request takes effect once, at a single instant between its first attempt and its reply.",
    "Is the value in each reply the key's value just after that operation? Can a duplicate or superseded request "
    "change the data?",
    failover_hint="Do both servers execute the same requests in the same order, even if messages are duplicated or "
    "reordered? Can the primary reply before the backup has the request?",
    transfer_hint="Does a new backup end up with exactly the primary's data and deduplication table? What does a "
    "duplicate or delayed message do, whether it is from this view or an earlier one?",
)
SENDS_HEARTBEATS = RequirementByTask(
    "Every server sends heartbeats to the view service.",
    "The base class sends them once it has been started. Does the start method of each of your classes call "
    "super().start() first?",
)
BECOMES_READY = RequirementByTask(
    "When there are no faults and the view does not change, the backup calls ready() within 10 periods.",
    "Does the primary start a transfer in every new view, even with no requests or the same backup, and repeat it "
    "until that view's transfer is acknowledged? Where does the backup call ready()?",
    is_progress=True,
)
ANSWERS_REQUESTS = RequirementByTask(
    "When there are no faults and the view does not change, the primary answers within 10 periods.",
    "Under which conditions does your handler send no Reply? Do you allow for gaps in a client's request numbers?",
    failover_hint="If a Forward or its Ack is lost, who sends which message again? What happens to the waiting "
    "requests when the view no longer has a backup? How long do dozens of them take?",
    transfer_hint="If a Transfer or its Installed is lost, who sends which message again? After a view change, do "
    "both servers agree that the transfer is finished, and on the next index? What if the view ends during the "
    "transfer, and the next one has no backup?",
    is_progress=True,
)
ANSWERS_RETRIES = RequirementByTask(
    "The primary answers the retry of a request that has already been executed.",
    "The first reply may have been lost. What does your server send when it recognizes a duplicate?",
    failover_hint="What does the primary send when it recognizes a duplicate, perhaps one that it executed as the "
    "backup? Is it still waiting for an acknowledgment that will never arrive?",
)


# The requests of a run and the servers' replies. Nothing here depends on the messages between servers.

NO_VIEW = View(0, None, None)
FIRST_PRIMARY, FIRST_BACKUP = "n3", "n4"


class Answer(NamedTuple):
    """A reply, whether or not it arrived. `view` is the one that its server knew, or None if the trace has a gap."""

    server: str
    at: float
    value: str
    view: View | None
    event: Event
    incarnation: int = 0


@dataclass
class Exchange:
    """A request and the time of its first attempt, with the replies before and after its client's next request."""

    request: Request
    began: float
    successor: View  # The latest view whose primary knew about it when the request began.
    answers: list[Answer] = field(default_factory=list)
    late_answers: list[Answer] = field(default_factory=list)
    # The servers that received it as the primary before a successor took over, with their incarnations at that time.
    primaries: set[tuple[str, int]] = field(default_factory=set)

    def __str__(self) -> str:
        request = self.request
        arguments = repr(request.key) if request.op == "get" else f"{request.key!r}, {request.value!r}"
        return f"{request.client}'s request {request.seq}, {request.op}({arguments})"


def _announced_view(update: Event) -> View:
    fields = update.body["view"].get("body", update.body["view"])
    return View(fields["number"], fields["primary"], fields["backup"])


def exchanges(run: Run) -> list[Exchange]:
    """Return the exchanges of a run, in the order in which they began."""
    found: list[Exchange] = []
    latest: dict[str, Exchange] = {}
    numbered: dict[tuple[str, int], Exchange] = {}
    views: dict[str, View] = {}
    incarnations: dict[str, int] = {}
    successor = NO_VIEW
    for event in run.trace:
        body, node = event.body, event.node
        if event.kind == "deliver" and event.type == "ViewUpdate" and event.src == VIEW_SERVICE:
            view = _announced_view(event)
            if body["incarnation"] == incarnations.get(node) and view.number > views[node].number:
                views[node] = view
                successor = view if view.primary == node and view.number > successor.number else successor
        elif event.kind == "deliver" and event.type == "Request" and event.src == GATEWAY and NOT_KEPT not in body:
            view = views.get(node, NO_VIEW)
            is_in_charge = view.primary == node and view.number >= successor.number
            if is_in_charge and (received := numbered.get((body["client"], body["seq"]))):
                received.primaries.add((node, incarnations[node]))
        elif event.kind != "send" or NOT_KEPT in body:
            continue
        elif event.type == "Ping" and body.get("incarnation", 0) > incarnations.get(node, 0):
            incarnations[node], views[node] = body["incarnation"], NO_VIEW
        elif event.type == "Request" and node == GATEWAY:
            if body["client"] not in latest or body["seq"] > latest[body["client"]].request.seq:
                found.append(Exchange(Request(**body), event.at, successor))
                latest[body["client"]] = numbered[body["client"], body["seq"]] = found[-1]
        elif event.type == "Reply" and event.dst == GATEWAY and (body["client"], body["seq"]) in numbered:
            exchange = numbered[body["client"], body["seq"]]
            answers = exchange.answers if exchange is latest[body["client"]] else exchange.late_answers
            known = None if event.is_reconstructed else views.get(node, NO_VIEW)
            answers.append(Answer(node, event.at, body["value"], known, event, incarnations.get(node, 0)))
    return found


def without_heartbeats(trace: Trace) -> Trace:
    """Leave out timers, heartbeats, calls to the gateway and view service, and all but the last final read."""
    requests = [event for event in trace if event.kind == "send" and event.type == "Request" and event.src == GATEWAY]
    reads = {
        event.body["seq"]: event.at
        for event in reversed(requests)
        if event.body.get("client") == AUDITOR and event.body["op"] == "get"
    }
    if reads:
        trace = trace.with_events([event for event in trace if not reads[min(reads)] <= event.at < reads[max(reads)]])
    hidden = ("set", "cancel", "fire", "invoke", "ok", "fail", "info")
    kept = [event for event in trace if event.kind not in hidden and event.type != "Ping"]
    return trace.with_events([event for event in kept if "." not in event.src + event.dst])


# The events that a failure names, in a step or in a trial.

About = list[Event | None]


def _servers_in(events: Sequence[Event]) -> set[str]:
    """Return the servers, which are the nodes that send heartbeats."""
    return {event.src for event in events if event.type == "Ping"}


def inputs_of(events: Sequence[Event], reply: Event) -> list[Event]:
    """Return what a server had last received from other servers when it replied, beginning with its time as backup."""
    # Times cannot tell which messages came earlier, because a server handles its backlog in one instant after a pause.
    earlier = list(takewhile(lambda event: event.id not in (reply.cause, reply.id), events))
    return sorted(last_inputs(earlier, reply.node, _servers_in(events)), key=earlier.index)


def view_change(events: Sequence[Event], server: str | None, number: int) -> Event | None:
    """Return the event at which a server first heard of a view."""
    for event in events:
        is_update = (event.kind, event.type, event.src, event.dst) == ("deliver", "ViewUpdate", VIEW_SERVICE, server)
        if is_update and _announced_view(event).number == number:
            return event
    return None


def ready_call(events: Sequence[Event], server: str | None) -> Event | None:
    """Return the heartbeat that a server's latest call of `ready` sent. Later heartbeats only repeat its view."""
    call, ready_in = None, 0
    for event in events:
        if (event.kind, event.type, event.src) == ("send", "Ping", server) and event.body.get("ready") != ready_in:
            call, ready_in = event, event.body.get("ready", 0)
    return call if ready_in else None


def stalled_request(waiting: Sequence[Event], primary: str | None) -> About:
    """Given the events while a client waited, return the last unanswered message, the request and the last tick."""
    return [
        *unanswered_deliveries(waiting, _servers_in(waiting))[-1:],
        last_event(waiting, kind="deliver", src=GATEWAY, dst=primary),
        last_event(waiting, kind="fire", node=primary),
    ]


def describe_unready_backup(events: Sequence[Event], view: View) -> tuple[str, About]:
    """Say what the backup of a view did instead of calling `ready` in it, and return the events that show this."""
    backup = view.backup or "The backup"
    at_primary = view_change(events, view.primary, view.number)
    at_backup = view_change(events, view.backup, view.number)
    in_view = events[events.index(at_primary) :] if at_primary else []
    received = last_event(in_view, kind="deliver", src=view.primary, dst=view.backup)
    tick = last_event(in_view, kind="fire", node=view.primary)
    call = ready_call(events, view.backup)
    if call and call in in_view and call.body["ready"] != view.number:
        return f"{backup} called ready() in view {call.body['ready']}, but not in view {view.number}", [call, at_backup]
    missing = f"did not call ready() in view {view.number}"
    if received is None:
        answer = last_event(in_view, kind="deliver", src=view.backup, dst=view.primary)
        return f"{backup} received nothing from the primary, and {missing}", [tick, answer, at_primary]
    # A call in view 0, or a second one in any view, sends no heartbeat, so only the message's timing is known.
    is_early = at_backup is not None and events.index(received) < events.index(at_backup)
    timing = " while it was still in an earlier view" if is_early else ""
    return f"{backup} received {received.type}{timing}, and {missing}", [received, tick, at_primary]


# The conditions that the properties combine. Each yields the time, rule, description and events of its violations.

UNIQUE_VALUE = re.compile(r"\[\d+\]")  # No two requests of a trial write the same value of this form.
SEARCH_BUDGET = Budget(steps=20_000)
Condition = Callable[[Run, Sequence[Exchange]], Iterator[tuple[float, RequirementByTask, str, About]]]


def verdict(run: Run, *conditions: Condition, is_linearizable: bool = False) -> CheckResult:
    """Check some conditions, and report their earliest violation."""
    found, backups = exchanges(run), run.settings["BACKUPS"]
    if violations := [violation for condition in conditions for violation in condition(run, found)]:
        _, rule, headline, about = min(violations, key=itemgetter(0))
        requirement = rule.requirement(backups)
        return broken(headline, rule=requirement, about=_with_inputs(run, about))
    if is_linearizable:
        result: CheckResult = linearizable(_operations(found), Strings(), SEARCH_BUDGET)
        if result.verdict is not Verdict.HOLDS:
            about = [_reply_of(subject, found) for subject in result.about if isinstance(subject, Operation)]
            result = replace(result, about=_with_inputs(run, about))
            return LINEARIZABLE.requirement(backups).applied_to(result)
    return holds()


def _with_inputs(run: Run, about: About) -> tuple[Event, ...]:
    """Add the messages from other servers that preceded a rejected reply."""
    events = [event for event in about if event]
    if events and events[0].type == "Reply":
        events += inputs_of(run.trace.events, events[0])
    return tuple(events)


def _reply_of(operation: Operation, found: Sequence[Exchange]) -> Event | None:
    """Return the reply that ended an operation. For an unanswered write, it is the reply that revealed the write."""
    # One handler can answer several requests, so the operation's own replies come first.
    for exchange in sorted(found, key=lambda exchange: exchange.request != operation.request):
        for answer in exchange.answers:
            if (answer.server, answer.at) == (operation.node, operation.ended) and operation.reply in answer.value:
                return answer.event
    return None


def repeated_writes(_: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, RequirementByTask, str, About]]:
    """Find writes that took effect twice, or whose retry got a different reply."""
    for exchange in found:
        answers = [*exchange.answers, *exchange.late_answers]
        for answer in answers:
            if len(parts := UNIQUE_VALUE.findall(answer.value)) > len(set(parts)):
                yield (
                    answer.at,
                    EXECUTES_ONCE,
                    f"{answer.server} answered {exchange}, with {answer.value!r}, so a write was executed twice.",
                    [answer.event],
                )
            if exchange.request.op != "get" and answer.value != (first := answers[0]).value:
                yield (
                    answer.at,
                    SAME_REPLY,
                    f"{first.server} answered {exchange}, with {first.value!r}, "
                    f"but {answer.server} answered a copy of that request with {answer.value!r}.",
                    [answer.event, first.event],
                )


def lost_writes(_: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, RequirementByTask, str, About]]:
    """Find acknowledged writes that a later request did not see, although no put can have replaced them."""
    for write in found:
        if write.answers and UNIQUE_VALUE.fullmatch(write.request.value):
            others = [other for other in found if other is not write and other.request.key == write.request.key]
            puts = [put for put in others if put.request.op == "put"]
            rivals = [put.began for put in puts if not put.answers or put.answers[0].at >= write.began]
            acknowledged, replaced_at = write.answers[0], min(rivals, default=inf)
            for later in others:
                if later.began <= acknowledged.at:
                    continue
                for answer in later.answers:
                    if answer.at < replaced_at and write.request.value not in answer.value:
                        yield (
                            answer.at,
                            KEEPS_WRITES,
                            f"{answer.server} answered {later}, with {answer.value!r}. "
                            f"The value should have included {write.request.value!r}.\n"
                            f"{acknowledged.server} had already acknowledged {write}.",
                            [answer.event, acknowledged.event],
                        )


def unauthorized_replies(run: Run, found: Sequence[Exchange]) -> Iterator[tuple[float, RequirementByTask, str, About]]:
    """Find replies from a server that knew it was not the primary, or whose successor had already taken over.

    Two kinds of reply are excused, because a client cannot tell them from a duplicated or a delayed one: a copy of the
    server's earlier reply, and a reply to a request that it received while it was still in charge. The other conditions
    check their values.
    """
    for exchange in found:
        sent: set[tuple[str, str]] = set()
        for server, at, value, view, event, incarnation in exchange.answers:
            is_copy = (server, value) in sent
            sent.add((server, value))
            if is_copy or (server, incarnation) in exchange.primaries:
                continue
            if view and view.primary != server:
                earlier = run.trace.events[: run.trace.events.index(event)]
                yield (
                    at,
                    PRIMARY_ONLY,
                    f"{server} answered {exchange}, although it was in view {view.number} and not the primary. "
                    "It had not received that request as the primary before a successor took over.",
                    [event, view_change(earlier, server, view.number), view_change(earlier, view.primary, view.number)],
                )
            elif view and view.number < exchange.successor.number and exchange.successor.primary != server:
                yield (
                    at,
                    NO_DEPOSED_PRIMARY,
                    f"{server}, the deposed primary of view {view.number}, answered {exchange}, which began after "
                    f"{exchange.successor.primary} had taken over in view {exchange.successor.number}.",
                    [event, view_change(run.trace.events, exchange.successor.primary, exchange.successor.number)],
                )


def missed_deadlines(run: Run, _: Sequence[Exchange]) -> Iterator[tuple[float, RequirementByTask, str, About]]:
    """Find timed calls that waited too long, although there were no faults and the view did not change."""
    changes = [event for event in run.trace if event.kind == "log" and event.node == VIEW_SERVICE]
    if changes and changes[-1].detail == DATA_LOST:
        return
    if run.down and _latest_view(run.trace.events).primary in (None, *run.down):
        return  # The view service cannot replace a server that stays down, because no backup is ready.
    for call in run.history:
        is_patient = call.client.startswith(PATIENT)
        if (call.client == AUDITOR or is_patient) and call.ended is not None:
            # A fault postpones the deadline of a request that is waiting. The auditor calls only after the faults.
            start = max(call.began, run.last_fault_at + SETTLING_TIME) if is_patient else call.began
            times = [start, *(event.at for event in changes if start < event.at < call.ended), call.ended]
            for begin, end in pairwise(times):
                if end - begin <= DEADLINE * PERIOD:
                    continue
                logged = next((event.detail for event in reversed(changes) if event.at <= begin), None)
                context = f"within {DEADLINE} periods.\nAll faults had ended ({logged})"
                events = [event for event in run.trace if event.at < end]
                waiting = [event for event in events if event.at >= begin]
                view = _latest_view(events)
                if logged is None:
                    yield (
                        end,
                        SENDS_HEARTBEATS,
                        "The view service received no heartbeats. Does your start method call super().start()?",
                        [last_event(events, kind="start", node=FIRST_PRIMARY)],
                    )
                elif isinstance(call.request, Suspect):
                    happened, about = describe_unready_backup(events, view)
                    yield end, BECOMES_READY, f"{happened} {context}.", about
                elif isinstance(call.request, Perform | Resume):
                    request = "the retries of a request that had no reply yet"
                    if is_patient:
                        request = f"the request that {call.client} kept retrying"
                    elif isinstance(call.request, Perform):
                        request = f"a new {call.request.op} request"
                    yield (
                        end,
                        ANSWERS_REQUESTS,
                        f"No server answered {request} {context}.",
                        stalled_request(waiting, view.primary),
                    )
                elif isinstance(call.request, Repeat):
                    yield (
                        end,
                        ANSWERS_RETRIES,
                        f"No server answered the retry of an executed request {context}.",
                        stalled_request(waiting, view.primary),
                    )


def _latest_view(events: Sequence[Event]) -> View:
    update = last_event(events, kind="send", type="ViewUpdate", src=VIEW_SERVICE)
    return _announced_view(update) if update else NO_VIEW


class Strings(Model):
    """The sequential specification of the store. Each key is checked separately."""

    initial = ""

    def step(self, state: str, request: Request, reply: object) -> object:
        after = {"get": state, "put": request.value, "append": state + request.value}[request.op]
        return after if reply == after else REFUSED

    def key(self, request: Request) -> str:
        return request.key

    def label(self, operation: Operation) -> str:
        request = operation.request
        argument = "" if request.op == "get" else repr(request.value)
        result = repr(operation.reply) if operation.outcome == "ok" else "?"
        return f"{request.op}({argument}) → {result}"


def _operations(found: Sequence[Exchange]) -> Iterator[Operation]:
    """Yield the history of the clients, in which an operation ends when a server sends the reply."""
    for exchange in found:
        request, began, client = exchange.request, exchange.began, exchange.request.client
        distinct = {answer.value: answer for answer in reversed(exchange.answers)}  # A get may be executed again.
        for answer in distinct.values():
            copy = f"a copy (request {request.seq}, {answer.at:.4f} s) of {client}"  # A headline adds "'s get()".
            name = client if answer is exchange.answers[0] else copy
            yield Operation(name, answer.server, request, began, answer.at, "ok", answer.value)
        if distinct or request.op == "get":
            continue
        name = f"{client} (request {request.seq})"
        if not UNIQUE_VALUE.fullmatch(request.value):
            yield Operation(name, "", request, began, None, "open")
            continue
        # The search is exponential in the number of unknown outcomes, but a later reply reveals this one if it matters.
        seen = [answer for other in found for answer in other.answers if request.value in answer.value]
        if seen and (first := min(seen, key=lambda answer: answer.at)).at >= began:
            result = first.value.partition(request.value)[0] + request.value
            yield Operation(name, first.server, request, began, first.at, "ok", result)


# The situations that the aimed stages are meant to reach.


def _has_overtaken_write(run: Run) -> bool:
    received = defaultdict[tuple[str, str], set[int]](set)  # The request numbers, by server and client.
    for event in run.trace:
        if event.kind == "deliver" and event.type == "Request" and event.src == GATEWAY:
            seq = event.body["seq"]
            earlier = received[event.dst, event.body["client"]]
            is_overtaken = seq not in earlier and seq < max(earlier, default=0)
            if is_overtaken and event.body["op"] != "get":
                return True
            earlier.add(seq)
    return False


OVERTAKEN_WRITE = Aim("a write first reached a server after a later request from the same client", _has_overtaken_write)


# The evidence that a store works: a get returns an acknowledged write.


def _readers(run: Run, *, after_failover: bool) -> set[str]:
    """Return the servers that returned an acknowledged write, optionally only one that they had not acknowledged."""
    answered = [exchange for exchange in exchanges(run) if exchange.answers]
    writes = [exchange for exchange in answered if UNIQUE_VALUE.fullmatch(exchange.request.value)]
    reads = [exchange for exchange in answered if exchange.request.op == "get"]
    readers = set()
    for write in writes:
        # A server that answered a retry may have executed the write itself, without any replication.
        writers = {answer.server for answer in (*write.answers, *write.late_answers)}
        for read in reads:
            answer = read.answers[0]
            has_write = read.request.key == write.request.key and write.request.value in answer.value
            if has_write and not (after_failover and answer.server in writers):
                readers.add(answer.server)
    return readers


READS_BACK = RequiredEvidence(
    "No acknowledged write was ever read back.",
    lambda run: bool(_readers(run, after_failover=False)),
)
READS_BACK_AFTER_FAILOVER = RequiredEvidence(
    "No acknowledged write was ever read back after a failover.",
    lambda run: bool(_readers(run, after_failover=True)),
)
READS_BACK_FROM_NEW_BACKUP = RequiredEvidence(
    "No acknowledged write was ever read back from a backup that joined later.",
    lambda run: bool(_readers(run, after_failover=True) - {FIRST_BACKUP}),
)
