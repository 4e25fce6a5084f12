"""`Example`, with which a step talks to a solution. It keeps a line for each action, to show if the step fails."""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from copy import copy, deepcopy
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, NoReturn

from ds101.checks.result import CheckResult
from ds101.errors import Crash, CrashKind, Ds101Error, NodeError, Timeout, Unreachable
from ds101.event import IGNORED, Event
from ds101.history import Operation
from ds101.introspection.code_transfer import walk
from ds101.labs.ladders.headlines import Allowed as Allowed
from ds101.labs.ladders.headlines import mismatch
from ds101.labs.ladders.headlines import shown as shown
from ds101.labs.ladders.stubs import MESSAGE_STUB, TIMER_STUB, tolerating_stubs
from ds101.labs.resent_messages import resent_messages
from ds101.labs.specification import Parts
from ds101.model.constants import Constants
from ds101.model.crashes import crash_in, crash_of
from ds101.model.messages import Message, decode_body
from ds101.model.node import Node, on
from ds101.output.capture import Tail
from ds101.text import duration, join_names
from ds101.trace import Trace, base_name
from ds101.units import Seconds

if TYPE_CHECKING:  # The package's docstring explains the late imports.
    from ds101.simulation.simulation import Simulation
    from ds101.world.client import PendingCall

NodesOf = Callable[[Parts], Mapping[str, type[Node]]]  # Builds the named nodes from the student's parts.

# The lines of `start`, `send` and `wait`, which are added before the nodes run.
ACTION = re.compile(r"\w+( → \w+)?: |The nodes run for ")

SEED = 1
CALL_TIMEOUT = 1.0  # In seconds of virtual time.
ROUND_TRIP = 0.01  # Enough time for a message and its answer, each of which takes at most 1.5 ms.
MAX_EVENTS, MAX_BYTES = 100_000, 20_000_000  # A graded trial has the same limits.


class StepFailedError(Ds101Error):
    """The solution did not do what a step expects, or it raised the exception that `crash` describes."""

    def __init__(
        self, message: str, crash: Crash | None = None, about: Sequence[Event | Operation] = (), hint: str = ""
    ) -> None:
        super().__init__(message)
        self.crash = crash
        self.about = about
        self.hint = hint


class Peer(Node):
    """A node that accepts every message and does nothing. A step acts for it with `Example.send`."""

    @on(Message)
    def ignore(self, message: Message, sender: str) -> None:
        """Do nothing. The step finds the message with `Example.sent`."""


@dataclass(frozen=True)
class Sent[M: Message]:
    """A message that a node has sent, whether or not it arrived, and the virtual time at which it left."""

    at: Seconds
    sender: str
    receiver: str
    message: M
    event: Event | None = field(default=None, repr=False, compare=False, kw_only=True)


@dataclass(frozen=True)
class _Cast:
    """The nodes of an example, in the form that `nodes_for` expects of a stage."""

    nodes: NodesOf
    name: str = "ladder"


class Example:
    """One run of a step. Its simulation starts when the step first needs it, and always has the same seed.

    A step can run several simulations, whose events have the same IDs. If `observed` is given, the debugger therefore
    sees only the simulation with that number, counted from 1.

    Attributes:
        parts: The student's functions and classes, by name.
        lines: What has happened so far, in the words that the student will read.
        output: What the solution has printed so far.
        simulations: The number of simulations that have begun.
        classes: The class of each node in the latest simulation.
        ending: The failure that ended the step. The step's result shows a node's earlier exception instead.
    """

    def __init__(self, parts: Parts, nodes: NodesOf | None = None, *, observed: int = 0) -> None:
        self.parts = parts
        self.lines: list[str] = []
        self.output = Tail()
        self.simulations = 0
        self.classes: Mapping[str, type[Node]] = {}
        self.ending: CheckResult | None = None
        self._crashes: list[Crash] = []  # The errors of this simulation's nodes, whether or not the step noticed them.
        self._crashed_run: Example | None = None  # The first earlier simulation in which a node had an error.
        self._noted_at: dict[int, int] = {}  # The length of the trace when each line was added, by its index.
        self._observed = observed
        self._nodes = nodes
        self._calls: list[PendingCall] = []
        self._world: Simulation | None = None
        self._returned: list[tuple[Message, Event | Operation]] = []  # The replies, and the messages from `send`.
        self._examined: Event | Operation | None = None  # The default of `about`, until something else happens.
        self._examined_at = 0  # The length of the trace at that time.

    # The simulation

    @property
    def world(self) -> "Simulation":
        """The simulation. Its own methods add no line, so describe a fault that they inject with `note`."""
        return self._world or self._simulate(self._nodes, SEED)

    @property
    def trace(self) -> Trace | None:
        """The events of the simulation, or None if the step has not started one."""
        return self._world.trace if self._world else None

    def begin(self, nodes: NodesOf | None = None, *, seed: int = SEED) -> "Simulation":
        """Forget what has happened so far, and start a new simulation of these nodes or of the ladder's."""
        self.close()
        if self._crashed_run is None and self.first_crash():
            self._crashed_run = copy(self)
            self._crashed_run.output = deepcopy(self.output)
        self._world = None
        self.lines = []  # The copy keeps the old lists.
        self._crashes = []
        self._calls = []
        self._noted_at.clear()
        self._returned.clear()
        self._examined = None
        self.output.take()
        return self._simulate(nodes or self._nodes, seed)

    def _simulate(self, nodes: NodesOf | None, seed: int) -> "Simulation":
        from ds101.labs.stages.harness.harness_nodes import nodes_for
        from ds101.labs.stages.limits.event_limits import LabSimulation
        from ds101.world.step_observer import observing_steps, step_observer

        if nodes is None:
            raise ValueError("This ladder has no nodes to simulate. Pass nodes= to Ladder.")
        classes: Any = nodes_for(_Cast(nodes), self.parts)
        tolerant = {cls: tolerating_stubs(cls, self._crashes.append) for cls in classes.values()}
        named = {name: tolerant[cls] for name, cls in classes.items()}
        self.classes = classes
        self.simulations += 1
        with observing_steps(step_observer.get() if self._observed in (0, self.simulations) else None):
            self._world = LabSimulation(named, seed=seed, most_events=MAX_EVENTS, most_bytes=MAX_BYTES)
        return self._world

    def close(self) -> None:
        """Stop the simulation, if there is one."""
        if self._world:
            self._world.close()

    # The outcome

    @property
    def reported_run(self) -> Example:
        """The example as a failure shows it: at the end of its first simulation with an error, or else of its last."""
        return self._crashed_run or self

    def first_crash(self, raised: BaseException | None = None) -> Crash | None:
        """Return the first error of a node in this simulation. `raised` is the exception that ended the step, if any.

        An error surfaces only if the step waits for the call that caused it, or uses the simulation again afterward.
        """
        from ds101.simulation.simulation import engine_of

        if self._world is None:
            return None
        errors = [call.reply.exception() for call in self._calls if call.done]
        errors += [raised, engine_of(self._world).network.pending_errors.next()]
        self._crashes[:0] = [crash for error in errors if (crash := crash_in(error))]
        first = next(((event.node, event.detail) for event in self._world.trace if event.kind == "error"), None)
        fatal = (crash for crash in self._crashes if first == (crash.node, f"{crash.exception}: {crash.message}"))
        # A node that cannot handle a message keeps running, so the trace has no error for it.
        rejections = (crash for crash in self._crashes if crash.kind in (CrashKind.NO_HANDLER, CrashKind.ILL_TYPED))
        return next(fatal, None) or next(rejections, None)

    def printed(self) -> tuple[tuple[str, str], ...]:
        """Return the output, followed by the lines of `self.log`. Only a recording knows how the two interleave."""
        from ds101.model.student_state import ownership_of

        authors = {node for node, cls in self.classes.items() if "log" in ownership_of(cls).mentioned}
        notes = [(event.node, event.detail) for event in self.trace or () if event.kind == "log"]
        markers = (MESSAGE_STUB, TIMER_STUB, IGNORED)
        own = [(node, text) for node, text in notes if node in authors and not text.startswith(markers)]
        return (*self.output.printed, *own)

    def note(self, line: str) -> None:
        """Add a line that says what happens, such as "The next Request is lost."."""
        self._noted_at[len(self.lines)] = len(self.trace or ())
        self.lines.append(line)

    def fail(self, message: str, crash: Crash | None = None, *, about: object = None, hint: str = "") -> NoReturn:
        """End the step.

        Args:
            message: What happened, and then what was expected. It never states a rule as a fact.
            crash: An exception that the solution raised in another process.
            about: What the card shows: a `Sent`, a call, an event, or a message that `send` or a call has sent or
                returned. In a list, the first item broke the rule, and the others show why. The default is what the
                step examined last, unless the nodes have run since then. An empty list names no event.
            hint: The hint to show in place of the step's description, for example if an earlier task is to blame.
        """
        for call in self._calls:  # A handler's exception goes to its caller, for whom the step may not have waited.
            if call.done and isinstance(error := call.reply.exception(), NodeError):
                raise error
        if about is None and self._examined_at == len(self.trace or ()):
            about = self._examined
        subjects = self._subjects(about)
        replies = [] if crash else self._conflicting_replies()
        if replies and replies[1].event not in subjects:
            # A call returns only the first reply, so the step has probably noticed a mere consequence.
            first, second = (shown(sent.message) for sent in replies)
            message = f"{replies[0].sender} sent two different replies to one request: {first} and {second}.\n{message}"
            subjects = self._subjects(replies[::-1])
        if subjects and isinstance(subjects[0], Event):
            with suppress(Exception):  # A faulty message may be impossible to decode.
                self._show_blamed(subjects[0])
        raise StepFailedError(message, crash, subjects, hint)

    def require(self, condition: object, message: str, *, about: object = None, hint: str = "") -> None:
        """End the step unless the condition is true. The other arguments are those of `fail`."""
        if not condition:
            self.fail(message, about=about, hint=hint)

    def _show_blamed(self, event: Event) -> None:
        """Give the faulty message a line if it has none, for example because it went to a third node."""
        if event.kind != "send" or not event.cause:
            return
        (sent,) = self._messages([event], Message, "", "")
        position = self.world.trace.events.index(event)
        later = (index for index in range(len(self.lines)) if self._noted_at.get(index, 0) > position)
        place = next(later, len(self.lines))
        text = shown(sent.message)
        if any(text in line for line in self.lines[max(place - 1, 0) :]):
            return
        line = f"{sent.sender} → {sent.receiver}: {text}"
        if place == len(self.lines) or ACTION.match(self.lines[place]):
            self.lines.insert(place, line)
        else:  # A step's own note may sum up earlier events, so the message's place among the lines is unknown.
            self.note(f"The faulty message was {line}.")

    def _conflicting_replies(self) -> list[Sent[Message]]:
        """Return the first two different replies that one handler sent to the same call, if there are any."""
        clients = {call.operation.client for call in self._calls}
        replies: dict[tuple[str | None, str], Event] = {}
        for event in self.trace or ():
            if event.kind == "send" and base_name(event.dst) in clients:
                first = replies.setdefault((event.cause, event.dst), event)
                if (first.type, first.body) != (event.type, event.body):
                    with suppress(Exception):  # A reply that no client has read may be impossible to decode.
                        return self._messages([first, event], Message, "", "")
        return []

    def _examine_messages(self, sends: Sequence[Event]) -> None:
        """Remember the message that a search has found. Otherwise, no message is known to be wrong."""
        if len({(send.cause, send.type) for send in sends}) == 1 and sends[0].body == sends[-1].body:
            self._examine(sends[0])
        elif sends:
            self._examine(self._cause_of(sends[-1]))
        elif isinstance(self._examined, Event) and self._examined.kind == "send" and self._examined.cause:
            self._examined = self._cause_of(self._examined)

    def _cause_of(self, effect: Event) -> Event | None:
        return next((event for event in reversed(self.world.trace.events) if event.id == effect.cause), None)

    def _examine(self, subject: Event | Operation | None) -> None:
        self._examined = subject
        self._examined_at = self.mark()

    def _subjects(self, about: object) -> list[Event | Operation]:
        from ds101.world.client import PendingCall

        match about:
            case None:
                return []
            case Event() | Operation():
                return [about]
            case Sent():
                return self._subjects(about.event)
            case PendingCall():
                return [about.operation]
            case Message():  # Equal messages can belong to different events, so only the object identifies one.
                return [subject for message, subject in self._returned if message is about][-1:]
            case list() | tuple():
                return [subject for item in about for subject in self._subjects(item)]
        raise TypeError(f"about= must be a message, a call, an event or a list of those, but it is {shown(about)}")

    # Acting as a client

    def start(self, node: str, request: Message, *, client: str = "c1") -> "PendingCall":
        """Send a request from a client without waiting, so that something else can happen before its reply."""
        world = self.world
        self.note(f"{node}: {shown(request)}")
        self._calls.append(world.client(client).start(node, request))
        self._returned.append((request, self._calls[-1].operation))
        return self._calls[-1]

    def reply_to(self, call: "PendingCall", *, timeout: Seconds = CALL_TIMEOUT) -> Any:
        """Wait for the reply to a call that has been started, and return it, or None if there is none in time."""
        try:
            reply = call.result(timeout)
        except Timeout, Unreachable:
            reply = None
        else:
            self._returned.append((reply, call.operation))
        self._examine(call.operation)
        outcome = f"no reply within {duration(timeout)}" if reply is None else shown(reply)
        request = f"{call.operation.node}: {shown(call.operation.request)}"
        if self.lines[-1:] == [request]:
            self.lines[-1] = f"{request} → {outcome}"
        else:
            self.note(f"The pending {shown(call.operation.request)} → {outcome}")
        return reply

    def expect_reply(self, call: "PendingCall", *allowed: Allowed, timeout: Seconds = CALL_TIMEOUT) -> Any:
        """Wait for the reply to a call that has been started, and end the step unless it is allowed. Return it."""
        reply = self.reply_to(call, timeout=timeout)
        if not any(_matches(reply, option) for option in allowed):
            from ds101.checks.wrong_reply import rejected_reply

            send = rejected_reply(self.world.trace, call.operation)  # The request may have been forwarded.
            sender = send.node if send else call.operation.node
            self.fail(mismatch(sender, reply, *allowed, to=call.operation.request))
        return reply

    def call(self, node: str, request: Message, *, timeout: Seconds = CALL_TIMEOUT, client: str = "c1") -> Any:
        """Send a request from a client, and return the reply, or None if there is none in time."""
        return self.reply_to(self.start(node, request, client=client), timeout=timeout)

    def expect(
        self, node: str, request: Message, *allowed: Allowed, timeout: Seconds = CALL_TIMEOUT, client: str = "c1"
    ) -> Any:
        """Send a request from a client, and end the step unless its reply is allowed. Return the reply."""
        return self.expect_reply(self.start(node, request, client=client), *allowed, timeout=timeout)

    # Acting as a peer

    def send(
        self, sender: str, receiver: str, message: Message, *, wait: Seconds = ROUND_TRIP, resent: bool = True
    ) -> list[Any]:
        """Send a message on behalf of a `Peer`, wait, and return the messages that the receiver has sent back.

        With `resent=False`, a copy of an earlier message counts only if this message caused it. Two requests can have
        equal replies, so the content alone does not identify a resent reply.
        """
        from ds101.simulation.simulation import engine_of

        world = self.world
        engine = engine_of(world)
        line = f"{sender} → {receiver}: {shown(message)}"
        self.note(line)
        engine.add_type(type(message))
        began = self.mark()
        engine.send_request(sender, receiver, message, None, None)
        before = self.mark()
        world.wait(wait)
        events = world.trace.events
        skipped = set() if resent else resent_messages(events) - _consequences(events[began:])
        candidates = [event for event in events[before:] if event.id not in skipped]
        replies = self._messages(candidates, Message, receiver, sender)
        answers = [sent.message for sent in replies]
        request = next((event for event in events[began:before] if event.kind == "send"), None)
        exchange = [(message, request), *((sent.message, sent.event) for sent in replies)]
        self._returned += [(content, event) for content, event in exchange if event]
        self._examine(replies[0].event if len(replies) == 1 else request)
        if answers:
            self.lines[-1] = f"{line} → {', '.join(dict.fromkeys(map(shown, answers)))}"
        return answers

    def mark(self) -> int:
        """Return the current position in the trace. Unlike a time, it separates the events of a single instant."""
        return len(self.world.trace)

    def sent[M: Message](
        self,
        kind: type[M],
        *,
        sender: str = "",
        receiver: str = "",
        since: Seconds = 0.0,
        after: int = 0,
        resent: bool = True,
    ) -> list[Sent[M]]:
        """Return the messages of a type that have been sent, oldest first.

        Args:
            kind: The type of the messages, which includes its subclasses.
            sender: If given, only this node's messages are returned.
            receiver: If given, only the messages to this node are returned.
            since: The earliest time, inclusive. Use it for a period, such as the last second.
            after: A result of `mark`. Use it for everything that followed a point in the step.
            resent: If false, a message is left out if its sender has ever sent an equal one to the same receiver.
                Use it to find a new message in a lab that allows resending.
        """
        events = self.world.trace.events
        candidates = [event for event in events[after:] if event.at >= since]
        messages = self._messages(candidates, kind, sender, receiver)
        if messages and not resent:  # A step may ask many times while it waits, and this reads the whole trace.
            copies = resent_messages(events)
            messages = [sent for sent in messages if sent.event and sent.event.id not in copies]
        self._examine_messages([sent.event for sent in messages if sent.event])
        return messages

    def _messages[M: Message](
        self, events: Sequence[Event], kind: type[M], sender: str, receiver: str
    ) -> list[Sent[M]]:
        from ds101.simulation.simulation import engine_of

        types = engine_of(self.world).types
        messages = []
        for event in events:
            if event.kind != "send" or not issubclass(types[event.type], kind):
                continue
            source, destination = base_name(event.src), base_name(event.dst)
            if sender in ("", source) and receiver in ("", destination):
                message: Any = decode_body(types[event.type], event.body)
                messages.append(Sent(event.at, source, destination, message, event=event))
        return messages

    # Time and faults

    def wait(self, seconds: Seconds) -> None:
        """Let the nodes run for a while."""
        world = self.world
        self.note(f"The nodes run for {duration(seconds)}.")
        world.wait(seconds)

    def crash(self, *nodes: str) -> None:
        """Crash nodes."""
        for node in nodes:
            self.world.crash(node)
        self.note(f"{join_names(nodes)} {'crashes' if len(nodes) == 1 else 'crash'}.")

    def restart(self, *nodes: str) -> None:
        """Restart nodes, after crashing those that are still running."""
        running = [node for node in nodes if self.world.condition(node) != "crashed"]
        if running:
            self.crash(*running)
        self.note(f"{join_names(nodes)} {'restarts' if len(nodes) == 1 else 'restart'}.")
        for node in nodes:
            self.world.restart(node)

    def partition(self, *sides: list[str]) -> None:
        """Partition the network. Clients still reach every node."""
        self.world.partition(*sides)
        self.note(f"The network is partitioned: {' | '.join(', '.join(side) for side in sides)}.")

    def heal(self) -> None:
        """End all partitions."""
        self.world.heal()
        self.note("The network heals.")

    # Calling code that is not a node

    def evaluate(self, label: str, function: Callable[..., Any], *arguments: Any) -> Any:
        """Call the student's function or method, and return its result. `label` is the call as the student reads it."""
        self.note(label)
        parts = list(self.parts.values())
        constants = Constants(walk(parts), [part for part in parts if isinstance(part, type)])
        try:
            value = function(*arguments)
            constants.check()  # The grader's sandbox applies this rule to every call, not only to those by a node.
        except (Exception, SystemExit) as error:
            self.fail("", crash_of("", error))
        if value is not None:
            self.lines[-1] = f"{label} → {shown(value)}"
        return value


def answers_by_node(answers: Mapping[str, str]) -> str:
    """Describe the answer of each node, and name the nodes with equal answers together.

    >>> answers_by_node({"n2": "NotLeader()", "n1": "NotLeader()"})
    'NotLeader() from n1 and n2'
    """
    nodes: dict[str, list[str]] = {}
    for node, answer in sorted(answers.items()):
        nodes.setdefault(answer, []).append(node)
    return "; ".join(f"{answer} from {join_names(names)}" for answer, names in nodes.items())


def _consequences(events: Sequence[Event]) -> set[str]:
    """Return the IDs of the first event and of the events that it has caused, directly or indirectly."""
    caused = {event.id for event in events[:1]}
    for event in events:
        if event.cause in caused:
            caused.add(event.id)
    return caused


def _matches(reply: Message | None, option: Allowed) -> bool:
    from ds101.labs.stages.harness.extra_messages import as_type

    if isinstance(option, type):
        return isinstance(reply, option)
    if reply is None or option is None:
        return reply is option
    # As in the graded checks, a subclass of a given message counts as that message.
    return isinstance(reply, type(option)) and bool(as_type(type(option), reply) == option)
