"""The functions that analyze a run of lab08.

>>> Accounts(100).step((), Update("ada", 1, {"x": -30, "y": 30}), Balances({"x": 70, "y": 130}))
(('x', 70), ('y', 130))
>>> Accounts(100).step((("x", 10),), Update("ada", 2, {"x": -30, "y": 30}), Refused())
(('x', 10),)
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from itertools import dropwhile, takewhile
from math import inf
from typing import Any, NamedTuple

from ds101.checks.budget import Budget
from ds101.checks.linearizability.check import linearizable
from ds101.checks.model import REFUSED, Model
from ds101.checks.result import CheckResult, Requirement, broken, inconclusive
from ds101.history import History, Operation
from ds101.labs.lab08.given import CONTROLLER, FIRST, Balances, Configuration, Join, Leave, Refused, Update, is_answer
from ds101.labs.lab08.scenarios import AUDITOR, DEADLINE
from ds101.labs.numbered_requests import requests_in
from ds101.labs.resent_messages import resent_messages
from ds101.labs.stages import Aim
from ds101.labs.stages.explanations.explain_failure import active_participants
from ds101.trace import Event, Trace, base_name
from ds101.trials import Run
from ds101.trials.system import node_names
from ds101.units import Seconds

# The final audit of a run, which counts only if it began after the deadline for liveness.

NO_AUDIT = "The run ended without a final read of the accounts."


class Assignment(NamedTuple):
    """The owner of each shard from a certain time on."""

    at: Seconds
    owners: list[str]


def shard_of(run: Run, account: str) -> int:
    """Return an account's shard in this run."""
    controller: Any = run.classes[CONTROLLER]
    return int(controller.shard_of(account))


def assignments(run: Run) -> list[Assignment]:
    """Return the controller's configurations in order."""
    by_number = {0: Assignment(0.0, [FIRST] * run.settings["SHARDS"])}
    for event in run.trace:
        if event.type == Configuration.__name__ and event.kind == "send" and event.src == CONTROLLER:
            by_number.setdefault(event.body["number"], Assignment(event.at, event.body["owners"]))
    return list(by_number.values())


def final_audit(run: Run) -> list[Operation]:
    """Return the auditor's operations, or an empty list if the system model does not promise progress by then.

    A generated trial always meets the conditions, but shrinking can remove the steps that it needs to do so.
    """
    audit = [operation for operation in run.history if operation.client == AUDITOR]
    history = assignments(run)
    deadline = DEADLINE * run.settings["RETRY_INTERVAL"]
    if not audit or audit[0].began < max(run.last_fault_at, history[-1].at) + deadline:
        return []
    for node in run.down:
        stopped_at = max(event.at for event in run.trace if event.kind in ("crash", "pause") and event.node == node)
        idle = [assignment for assignment in history if assignment.at <= stopped_at - deadline]
        if not idle or node == CONTROLLER or any(node in later.owners for later in history[len(idle) - 1 :]):
            return []
    return audit


def is_relayed(trace: Trace, attempt: Operation, owner: str) -> bool:
    """Return whether a shard's owner may have supplied the answer to a request that was sent to another server.

    Designs forward requests in messages of their own, so any message from the owner before the reply counts.
    """
    if not is_answer(attempt.reply) or (arrival := _arrival_of(trace, attempt)) is None:
        return False
    for event in _since(trace, arrival):
        if event.kind == "send":
            if event.src == owner and (event.dst == arrival.src or _is_between_servers(event)):
                return True
            if event.dst == arrival.src:
                break
    return False


# The sequential specification of the store, against which the clients' replies are checked.

BUDGET = Budget(steps=50_000)  # A history that needs more is skipped, because further trials are a better use of time.

SAME_REPLY = Requirement(
    "A retry of a request that changes balances receives the same reply as the original request.",
    "Does the server that answered the retry have the client's last request number and reply, even after a migration "
    "or a crash? Could two servers have served the shard at the same time?",
)
SINGLE_COPY = Requirement(
    "Each shard behaves like a single copy that executes each request at most once.",
    "Could two servers serve this shard at the same time, or could a delayed InstallShard or Update be taken for a "
    "new one? Are the balances and the deduplication table always stored and moved together?",
)
SERIAL_ORDER = Requirement(
    "Requests take effect atomically and at most once, in an order that agrees with real time.",
    "Does each shard stay locked, even against reads and across a crash or a migration, until it has applied its "
    "part? Can a delayed message execute a finished request again, or decide a different one?",
)


@dataclass(frozen=True)
class Accounts(Model):
    """A single copy of all accounts. A state lists the balances that differ from the opening balance."""

    opening_balance: int
    shard_of: Callable[[str], int] | None = None  # If this is given, each shard is checked separately.
    initial = ()

    def key(self, request: Any) -> str | None:
        """Return the request's shard, if shards are independent."""
        return f"shard {self.shard_of(min(request.amounts))}" if self.shard_of else None

    def step(self, state: Any, request: Any, reply: Any) -> Any:
        """Change all of the request's accounts, or none of them."""
        balances, opening = dict(state), self.opening_balance
        new = {account: balances.get(account, opening) + amount for account, amount in request.amounts.items()}
        if min(new.values()) < 0:
            return state if reply == Refused() else REFUSED
        changed = (item for item in (balances | new).items() if item[1] != opening)
        return tuple(sorted(changed)) if reply == Balances(new) else REFUSED

    def describe(self, state: Any) -> str:
        """List the balances."""
        changed = ", ".join(f"{account!r} has {balance}" for account, balance in state)
        return changed or f"every account has {self.opening_balance}"


def current_attempts(run: Run) -> list[Operation]:
    """Return the attempts to send an `Update`, except for delayed duplicates, whose replies no client would read."""
    latest: dict[str, int] = {}
    attempts = []
    for attempt in run.history:
        request = attempt.request
        if isinstance(request, Update) and request.number >= latest.get(request.client, 0):
            latest[request.client] = request.number
            attempts.append(attempt)
    return attempts


def _is_read(request: Update) -> bool:
    return not any(request.amounts.values())


def _executions(attempts: Sequence[Operation]) -> Iterator[Operation]:
    """Yield an operation for each request, and another for each retry of a read that returned other balances.

    A read changes nothing, so a server may execute it again instead of repeating its first reply.
    """
    answered = defaultdict[tuple[str, int], list[Operation]](list)
    for attempt in attempts:
        if is_answer(attempt.reply):
            answered[attempt.request.client, attempt.request.number].append(attempt)
    for operation in requests_in(History(attempts), Update, is_answer):
        request = operation.request
        if operation.reply is not None or not _is_read(request):  # An unanswered read has no effect.
            yield operation
        for retry in answered[request.client, request.number]:
            if retry.reply != operation.reply:
                yield replace(retry, began=operation.began, invocation=operation.invocation)


def check_linearizable(run: Run, *, per_shard: bool = False) -> CheckResult:
    """Check that a single copy of the accounts, executing each request at most once, could have given these replies."""
    attempts = current_attempts(run)
    first_replies: dict[tuple[str, int], Operation] = {}
    for attempt in attempts:
        if is_answer(attempt.reply) and not _is_read(attempt.request):
            request = attempt.request
            first = first_replies.setdefault((request.client, request.number), attempt)
            if attempt.reply != first.reply:
                shard = min(shard_of(run, account) for account in request.amounts)
                handover = latest_handover(trace_until(run, attempt.ended), shard) if attempt.node != first.node else []
                return broken(
                    f"{attempt.node} answered a retry with {attempt.reply}, but {first.node} had answered "
                    f"with {first.reply}.\nThe request was {request}.",
                    evidence=attempt,
                    rule=SAME_REPLY,
                    about=[attempt, *handover, first],
                )
    if not any(isinstance(attempt.reply, Balances) for attempt in attempts):
        return inconclusive("No request returned a balance.")
    operations = list(_executions(attempts))
    model = Accounts(run.settings["OPENING_BALANCE"], (lambda account: shard_of(run, account)) if per_shard else None)
    result: CheckResult = linearizable(operations, model, BUDGET)
    return (SINGLE_COPY if per_shard else SERIAL_ORDER).applied_to(result)


# A reference model of the controller.
#
# A request that was interrupted by a crash may or may not have taken effect. The model therefore keeps every state that
# the controller could be in, and each reply rules some of them out. Each property has its own set of states, so that a
# bug in one cannot be blamed on another.

NEVER_DECREASES = Requirement(
    "The configuration number never decreases, even after a crash.",
    "Which number does the controller know right after a crash? Does it store a configuration before it replies?",
)
STABLE_ASSIGNMENT = Requirement(
    "A configuration number always refers to the same assignment, even after a crash.",
    "Can the owners change without a new number? What is in storage if the controller crashes between two assignments?",
)
ONE_OWNER_PER_SHARD = Requirement(
    "A configuration lists exactly one owner for each shard.",
    "Is your list of owners indexed by shard or by server? Does its length come from self.SHARDS?",
)
OWNERS_ARE_MEMBERS = Requirement(
    "Every shard is assigned to a server that has joined and not left.",
    "What happens to each shard of a server that leaves? Does the controller still know the members after a crash?",
)
EVEN_SHARES = Requirement(
    "The shard counts of any two servers differ by at most one.",
    "When can you stop moving shards from the most loaded server to the least loaded one? Do you count the members "
    "that have no shard?",
)
FEWEST_MOVES = Requirement(
    "A shard moves only to a server that joins, or from a server that leaves.",
    "Do you start from the previous assignment? Which servers must get the shards of a departing server so that no "
    "other shard has to move afterward?",
)


class _State(NamedTuple):
    members: tuple[str, ...]
    changes: tuple[tuple[str, str], ...] = ()  # The servers that have "joined" or "left" since the previous reply.

    def after(self, request: Event) -> _State:
        server = request.body["server"]
        if request.type == Join.__name__ and server not in self.members:
            return _State(tuple(sorted((*self.members, server))), (*self.changes, (server, "joined")))
        if request.type == Leave.__name__ and server in self.members and len(self.members) > 1:
            return _State(tuple(name for name in self.members if name != server), (*self.changes, (server, "left")))
        return self

    def describe(self) -> str:
        return " and ".join(map(" ".join, self.changes)) or "no server joined or left"


class Reply(NamedTuple):
    """The number in one reply of the controller, and how it violates a property. None means no violation."""

    number: int
    about: list[Event]  # The send of the reply, followed by any restart since the previous one, and by that reply.
    violation: tuple[Requirement, str] | None


def replies(run: Run, aspect: str) -> Iterator[Reply]:
    """Check the numbering, the balance or the movement of each configuration that the controller sent."""
    rule = {"numbering": _numbering, "balance": _balance, "movement": _movement}[aspect]
    shards = run.settings["SHARDS"]
    previous = Configuration(0, [FIRST] * shards)
    states = {_State((FIRST,))}
    unanswered: list[Event] = []
    earlier: list[Event] = []
    copies = resent_messages(run.trace)
    for event in run.trace:
        if event.id in copies:  # The network could have duplicated that message.
            continue
        if event.kind == "deliver" and event.type in (Join.__name__, Leave.__name__):
            unanswered.append(event)
        elif event.kind == "restart":
            earlier = [event, *earlier[-1:]]
        elif event.kind == "crash":
            while unanswered:
                request = unanswered.pop(0)
                states |= {state.after(request) for state in states}
        elif event.kind == "send" and event.src == CONTROLLER and event.type == Configuration.__name__:
            while unanswered:
                request = unanswered.pop(0)
                states = {state.after(request) for state in states}
            current = Configuration(event.body["number"], list(event.body["owners"]))
            consistent = [state for state in states if not rule(state, previous, current)]
            violation = None if consistent else rule(min(states), previous, current)
            yield Reply(current.number, [event, *earlier], violation)
            earlier = [event]
            previous, states = current, {_State(state.members) for state in consistent or states}


def had_time_to_reply(run: Run, request: Event) -> bool:
    """Return whether the controller ran for a retry interval after a request. A pause only postpones the reply."""
    running_since = request.at
    for event in _since(run.trace, request):
        if event.at > running_since + run.settings["RETRY_INTERVAL"]:
            return True
        if event.kind == "crash":
            break
        if event.kind in ("pause", "resume"):
            running_since = event.at if event.kind == "resume" else inf
    return False


def _numbering(_: _State, previous: Configuration, current: Configuration) -> tuple[Requirement, str] | None:
    # Servers may miss configurations and only compare their numbers, so gaps and needless new numbers do no harm.
    if current.number < previous.number:
        return NEVER_DECREASES, (
            f"The controller sent a Configuration with number={current.number} after configuration {previous.number}."
        )
    if current.number == previous.number and current.owners != previous.owners:
        return STABLE_ASSIGNMENT, (
            f"Configuration {current.number} was first {previous.owners} and then {current.owners}."
        )
    return None


def _balance(state: _State, previous: Configuration, current: Configuration) -> tuple[Requirement, str] | None:
    owners: Sequence[str] = current.owners
    if len(owners) != len(previous.owners):
        return ONE_OWNER_PER_SHARD, (
            f"There are {len(previous.owners)} shards, but configuration {current.number} has {len(owners)} owners."
        )
    for shard, owner in enumerate(owners):
        if owner not in state.members:
            members = ", ".join(state.members)
            return OWNERS_ARE_MEMBERS, (
                f"Configuration {current.number} assigns shard {shard} to {owner}, but the members are {members}."
            )
    most = max(state.members, key=owners.count)
    least = min(state.members, key=owners.count)
    if owners.count(most) > owners.count(least) + 1:
        return EVEN_SHARES, (
            f"In configuration {current.number}, {most} has {owners.count(most)} shards "
            f"and {least} has {owners.count(least)}. The counts should have differed by at most one."
        )
    return None


def _movement(state: _State, previous: Configuration, current: Configuration) -> tuple[Requirement, str] | None:
    owners = enumerate(zip(previous.owners, current.owners, strict=False))
    needless = [(shard, old, new) for shard, (old, new) in owners if not _may_move(old, new, state.changes)]
    if not needless:
        return None
    first, *others = (f"{shard} moved from {old} to {new}" for shard, old, new in needless)
    detail = f"\nThese shards should have stayed too: {', '.join(others)}." if others else ""
    return FEWEST_MOVES, f"Shard {first} when {state.describe()}. It should have stayed.{detail}"


def _may_move(old: str, new: str, changes: Sequence[tuple[str, str]]) -> bool:
    """Return whether these changes can take a shard from one server to another, possibly by way of a third."""
    possible_owners = {old}
    for server, change in changes:
        if change == "joined":
            possible_owners.add(server)
        elif server in possible_owners:
            return True
    return new in possible_owners


# The requests that a server must answer immediately, derived from what it knew when they arrived.
#
# A server must answer for a shard once it has executed a request for it while knowing that it is the owner. The
# obligation ends when the controller reassigns the shard. A server that has not yet seen the configuration that made it
# the owner is free to serve the shard, to hold it back, or to send it on.

GRACE = 2  # The number of retry intervals that a server gets for a reply, and to apply a configuration after a restart.


class Demand(NamedTuple):
    """An occasion on which a server had to serve a shard, and the type of the message that it sent, if any."""

    node: str
    at: Seconds
    shard: int
    response: str
    event: Event  # The send of the response, or the arrival of a request that got none.


@dataclass
class _Server:
    known: int = 0  # The highest configuration number that it has received since it last started.
    ready_at: Seconds = 0.0
    resumed_at: Seconds = 0.0  # A pause postpones the replies that it owes. This is infinite during one.
    serving: set[int] = field(default_factory=set)
    ever_assigned: set[int] = field(default_factory=set)
    # In a design that pulls shards, a delayed message from a former owner may take a shard away at any time.
    contested: set[int] = field(default_factory=set)


def demands(run: Run) -> Iterator[Demand]:
    """Yield each request that a server had to answer, and each handover of a shard that it had to keep."""
    model = _Model(run)
    may_pull = not _pushes_shards(run)
    for event in run.trace:
        yield from model.overdue(event.at)
        if event.type == "Configuration" and event.kind in ("send", "deliver"):
            model.configure(event)
        elif event.kind == "send" and "." in event.dst:
            yield from model.reply(event)
        elif event.type == "Update" and event.kind in ("send", "deliver") and "." in event.src:
            model.request(event)
        elif event.type == "InstallShard" and event.kind == "send" and "shard" in event.body:
            yield from model.hand_over(event)
        elif event.kind in ("crash", "pause"):
            model.stop(event)
        elif event.kind == "resume":
            model.servers[event.node].resumed_at = event.at
        elif may_pull and event.kind == "deliver" and event.type not in ("InstallShard", "ShardInstalled"):
            model.servers[event.dst].contested |= model.servers[event.src].ever_assigned


def _pushes_shards(run: Run) -> bool:
    """Return whether a server began a handover on its own initiative, instead of waiting for the new owner to ask.

    Other messages between such servers cannot take a shard away, so they do not excuse a server from answering.
    """
    unprompted: set[str | None] = set()  # The events that started a handler without a request from another server.
    crashed = set[str]()
    handovers = set[tuple[int, int]]()
    for event in run.trace:
        if event.kind == "crash":  # After a restart, a timer may continue a handover that was requested earlier.
            crashed.add(event.node)
        elif event.kind == "fire" or (event.kind == "deliver" and event.src == CONTROLLER):
            unprompted.add(event.id)
        elif event.kind == "send" and event.type == "InstallShard" and "shard" in event.body:
            handover = event.body["shard"], event.body["version"]
            if handover not in handovers and event.cause in unprompted and event.src not in crashed:
                return True
            handovers.add(handover)
    return False


class _Model:
    def __init__(self, run: Run) -> None:
        self._run, self._grace = run, GRACE * run.settings["RETRY_INTERVAL"]
        self.servers = defaultdict[str, _Server](_Server)
        self._number = 0
        self._owners = [(FIRST, 0)] * run.settings["SHARDS"]  # Each owner, and the configuration that assigned it.
        self._handovers: set[tuple[int, int]] = set()  # Each shard and version that has been sent.
        self._latest: dict[str, int] = {}  # Each client's highest request number.
        self._seen: set[tuple[str, int, str]] = set()  # Requests, with a server they reached or with "answered".
        self._pending: dict[str, tuple[Event, int, bool, bool]] = {}  # By the client's address.

    def _knows_it_owns(self, node: str, shard: int) -> bool:
        (owner, since), server = self._owners[shard], self.servers[node]
        return owner == node and server.known >= since and shard not in server.contested

    def _must_answer(self, arrival: Event, shard: int) -> bool:
        server = self.servers[arrival.dst]
        is_current = arrival.body["number"] >= self._latest.get(arrival.body["client"], 0)
        is_serving = shard in server.serving and arrival.at >= server.ready_at
        return is_current and is_serving and self._knows_it_owns(arrival.dst, shard)

    def configure(self, event: Event) -> None:
        number, owners = event.body["number"], event.body["owners"]
        if event.kind == "send" and event.src == CONTROLLER and number > self._number:
            self._number = number
            for shard, owner in enumerate(owners):
                if owner != self._owners[shard][0]:
                    self.servers[self._owners[shard][0]].serving.discard(shard)
                    self._owners[shard] = (owner, number)
        elif event.kind == "deliver" and "." not in event.dst:
            server = self.servers[event.dst]
            server.ready_at = min(server.ready_at, event.at + self._grace)
            server.known = max(server.known, number)
            server.serving = {shard for shard in server.serving if self._knows_it_owns(event.dst, shard)}
            server.ever_assigned |= {shard for shard, owner in enumerate(owners) if owner == event.dst}

    def hand_over(self, event: Event) -> Iterator[Demand]:
        shard, version = event.body["shard"], event.body["version"]
        is_new = (shard, version) not in self._handovers and event.dst != event.src
        self._handovers.add((shard, version))
        if is_new and shard in self.servers[event.src].serving and self._knows_it_owns(event.src, shard):
            yield Demand(event.src, event.at, shard, event.type, event)

    def stop(self, event: Event) -> None:
        server = self.servers[event.node]
        if event.kind == "crash":  # A server does not have to store the configuration, or the requests.
            self._pending = {address: entry for address, entry in self._pending.items() if entry[0].dst != event.node}
            server.known, server.ready_at, server.resumed_at = -1, inf, 0.0
        else:
            server.resumed_at = inf
            if event.at < server.ready_at:  # Its recovery begins again with the next configuration.
                server.ready_at = inf

    def request(self, event: Event) -> None:
        client, number = event.body["client"], event.body["number"]
        self._latest[client] = max(number, self._latest.get(client, 0))
        if event.kind == "deliver" and event.src not in self._pending:
            shard = shard_of(self._run, min(event.body["amounts"]))
            # A server can answer a retry from an old deduplication table, so only a new request shows that it serves.
            is_new = self._seen.isdisjoint([(client, number, event.dst), (client, number, "answered")])
            self._seen.add((client, number, event.dst))
            is_proof = is_new and self._knows_it_owns(event.dst, shard)
            self._pending[event.src] = (event, shard, self._must_answer(event, shard), is_proof)

    def reply(self, event: Event) -> Iterator[Demand]:
        if event.dst in self._pending:
            arrival, shard, is_demand, is_proof = self._pending.pop(event.dst)
            if is_demand and self._must_answer(arrival, shard):
                yield Demand(arrival.dst, arrival.at, shard, event.type, event)
            if event.type in ("Balances", "Refused"):
                self._seen.add((arrival.body["client"], arrival.body["number"], "answered"))
                if is_proof and event.src == arrival.dst and self._knows_it_owns(event.src, shard):
                    self.servers[event.src].serving.add(shard)

    def overdue(self, now: Seconds) -> Iterator[Demand]:
        for address, (arrival, shard, is_demand, _) in list(self._pending.items()):
            if now > max(arrival.at, self.servers[arrival.dst].resumed_at) + self._grace:
                del self._pending[address]
                if is_demand and self._must_answer(arrival, shard):
                    yield Demand(arrival.dst, arrival.at, shard, "", arrival)


# The events that a failure names. A server that never received a shard is right to reply NotMine, so its reply is not
# the event to show.


def trace_until(run: Run, end: Seconds | None) -> Trace:
    """Leave out the events after a violation, which cannot explain it."""
    return run.trace.with_events([event for event in run.trace if end is None or event.at <= end])


def latest_handover(trace: Trace, shard: int) -> list[Event]:
    """Return the first arrival, if there was one, and the first send of a shard's latest handover."""
    handovers = defaultdict[object, dict[str, Event]](dict)
    for event in trace:
        if event.type == "InstallShard" and event.kind in ("send", "deliver") and event.body.get("shard") == shard:
            handovers[event.src, event.dst, str(event.body.get("version"))].setdefault(event.kind, event)
    latest = next(reversed(handovers.values()), {})
    return list(reversed(latest.values()))


def departure(trace: Trace, shard: int) -> list[Event]:
    """Return the arrival of the configuration that led to a shard's latest handover, and that handover's first send."""
    if not (handover := latest_handover(trace, shard)):
        return []
    send = handover[-1]
    known = _arrivals(takewhile(lambda event: event.id != send.id, trace), send.node, "Configuration")
    reasons = [event for event in known if _assigns(event, shard, send.dst)]
    return [*(reasons or known)[-1:], send]


def stalled_migration(trace: Trace, shard: int, owner: str) -> list[Event]:
    """Return the events at which a shard stopped on the way to its owner, or none if it is there."""
    handover = latest_handover(trace, shard)
    holder = handover[0].node if handover else FIRST
    if handover and handover[0].kind == "send":  # It was lost.
        if holder == owner:
            return departure(trace, shard)
        acknowledgments = _arrivals(_since(trace, handover[0]), holder, "ShardInstalled")
        return [*acknowledgments[:1], *_last_timeout(trace, holder), *departure(trace, shard)]
    exchanged = {event.type for event in trace if _is_between_servers(event)}
    if holder == owner or (exchanged and "InstallShard" not in exchanged):  # A design may have its own messages.
        return []
    for configuration in _arrivals(trace, holder, "Configuration")[-1:]:
        if _assigns(configuration, shard, owner):
            return [configuration, *handover[:1], *_last_timeout(trace, holder)]
    return _last_timeout(trace, holder)


def unserved_request(trace: Trace, attempts: Sequence[Operation], owners: dict[int, str]) -> list[Event | Operation]:
    """Return the events to show if no attempt at a request was answered. `owners` has the request's shards."""
    lowest = min(owners)
    ignored = [attempt for attempt in attempts if attempt.outcome == "info"]
    at_owner = [attempt for attempt in attempts if attempt.node == owners[lowest]]
    attempt = (ignored or at_owner[-1:] or attempts)[0]
    for shard, owner in owners.items():
        if stalled := stalled_migration(trace, shard, owner):
            return [*stalled, attempt]
    received = [event for event in trace if event.kind == "deliver" and _is_between_servers(event)]
    if ignored:
        return [attempt, *received[-1:], *_last_timeout(trace, attempt.node)]
    if any(event.type == "InstallShard" for event in received):
        return [attempt, *latest_handover(trace, lowest)]
    return [*reversed(received[-2:]), attempt]  # A design's own messages do not reveal whether the shard has arrived.


def wrong_answer(trace: Trace, attempt: Operation) -> list[Event | Operation]:
    """Return an attempt with the arrival of its request, because a transfer's reply comes from a later handler."""
    arrival = _arrival_of(trace, attempt)
    return [attempt, arrival] if arrival else [attempt]


def endless_handover(trace: Trace, resend: Event) -> list[Event]:
    """Return the events to show for a needless InstallShard. Without an acknowledgment, its sender is not to blame."""
    handover = (resend.body.get("shard"), resend.body.get("version"))
    of_handover = [event for event in trace if (event.body.get("shard"), event.body.get("version")) == handover]
    acknowledgments = _arrivals(of_handover, resend.src, "ShardInstalled")
    if acknowledgments:
        return [resend, acknowledgments[0]]
    return [*_arrivals(of_handover, resend.dst, "InstallShard")[-1:], resend]


def _assigns(configuration: Event, shard: int, server: str) -> bool:
    return server in configuration.body.get("owners", ())[shard : shard + 1]


def _since(trace: Trace, first: Event) -> Iterator[Event]:
    """Yield an event and all later ones. Times cannot tell, because a node handles its backlog in one instant."""
    return dropwhile(lambda event: event.id != first.id, trace)


def _arrivals(events: Iterable[Event], node: str, type_name: str) -> list[Event]:
    return [event for event in events if (event.kind, event.node, event.type) == ("deliver", node, type_name)]


def _arrival_of(trace: Trace, attempt: Operation) -> Event | None:
    arrivals = (event for event in _arrivals(trace, attempt.node, "Update") if base_name(event.src) == attempt.client)
    return next((event for event in arrivals if event.at >= attempt.began), None)


def _last_timeout(trace: Trace, node: str) -> list[Event]:
    """Return the last firing of a node's timer, or the node's start if none has fired since then."""
    return [event for event in trace if event.node == node and event.kind in ("start", "restart", "fire")][-1:]


def _is_between_servers(event: Event) -> bool:
    return all(address not in ("", CONTROLLER) and "." not in address for address in (event.src, event.dst))


# The situations that the aimed stages are meant to reach. None depends on the types of the servers' messages.


def _losses(run: Run) -> list[Seconds]:
    """Return the times at which a message between two servers was lost."""
    servers = node_names(run.settings["servers"])
    return [event.at for event in run.trace if event.kind == "drop" and event.src in servers and event.dst in servers]


def _completed_transfers(run: Run) -> list[Operation]:
    """Return the calls that changed several balances and received the result."""
    updates = (call for call in run.history if isinstance(call.request, Update) and isinstance(call.reply, Balances))
    return [call for call in updates if sum(map(bool, call.request.amounts.values())) > 1]


def _has_transfer_despite_loss(run: Run) -> bool:
    losses = _losses(run)
    for transfer in _completed_transfers(run):
        if any(transfer.began <= at <= (transfer.ended or 0.0) for at in losses):
            return True
    return False


def _has_transfer_after_retirement(run: Run) -> bool:
    crashes = [event.at for event in run.trace if event.kind == "crash" and event.node in run.down]
    return bool(crashes) and any(transfer.began > crashes[-1] for transfer in _completed_transfers(run))


# The outage is the only fault of these trials, so it is the cause of every loss.
INTERRUPTED_EXCHANGE = Aim("a long outage cut off a message between two servers", lambda run: bool(_losses(run)))
TRANSFER_DESPITE_LOSS = Aim(
    "a transfer was answered although a message between servers was lost while it ran", _has_transfer_despite_loss
)
TRANSFER_AFTER_RETIREMENT = Aim("a transfer was answered after a server had retired", _has_transfer_after_retirement)


# Filters that reduce a failing run to the requests, migrations and faults that explain it.

ROUTINE_KINDS = ("set", "cancel", "fire", "change", "invoke", "ok", "fail", "info")
MAX_REPEATS = 2


def without_routine(trace: Trace) -> Trace:
    """Leave out timers, polls of the controller, most retransmissions, and requests that were redirected."""
    events = {event.id: event for event in trace}
    last = next((event for event in reversed(trace.events) if event.kind == "send" and "." in event.dst), None)
    redirects = (event for event in trace if event.type == "NotMine" and event.kind == "send" and event is not last)
    hidden = {name for event in redirects if event.cause in events for name in (event.id, events[event.cause].cause)}
    delivered = {event.cause for event in trace if event.kind == "deliver"}
    repeats = Counter[object]()
    kept: list[Event] = []
    for event in trace:
        if event.kind == "send" and event.id not in hidden:
            key = (base_name(event.src), base_name(event.dst), event.type, str(event.body), event.id in delivered)
            repeats[key] += 1
            is_reply = "." in event.dst and event.cause in events and events[event.cause].cause not in hidden
            is_poll = event.type in ("GetConfiguration", "Configuration")
            if is_poll or (repeats[key] > MAX_REPEATS and not is_reply):
                hidden.add(event.id)
        message = event.cause if event.kind in ("deliver", "drop") else event.id
        if event.kind not in ROUTINE_KINDS and message not in hidden:
            kept.append(event)
    shown = trace.with_events(kept)
    return shown.filter(nodes=active_participants(shown))
