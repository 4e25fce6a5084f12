"""Scripts: the faults and requests of a trial as a sequence of steps, whose waits end on events instead of at times.

The adversary reacts to the nodes, and it learns from earlier trials, so a seed cannot reproduce one of its runs. Its
decisions are recorded as a script instead. A `FaultSchedule` with the recorded times would replay too, but it would not
shrink: without one of its faults, a leader is elected at another time, and every later fault misses its moment.

Every subsequence of a script is a legal script for any nodes. A step that does not apply is skipped.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import msgspec
from msgspec.structs import replace

from ds101.errors import Mistake
from ds101.model.messages import TypeRegistry, encode
from ds101.trials.workload import is_reply
from ds101.units import Seconds

LATEST = -1
ABBREVIATION = 1 / 16  # The share of a deadline that is enough to study a store that is known to be stuck.


# Replay lines store the names of these classes and the order of their fields, so neither may change.
class _Step(msgspec.Struct, frozen=True, array_like=True, tag=True, tag_field="step"):
    pass


class Connect(_Step, frozen=True):
    """Replace the current partition with one that separates these nodes from all others."""

    nodes: tuple[str, ...]


class Separate(_Step, frozen=True):
    """Replace the current partition with one between two sets of nodes. All other nodes can still reach both."""

    first: tuple[str, ...]
    second: tuple[str, ...]


class Timers(_Step, frozen=True):
    """Let the timers of these nodes fire, and postpone all other timers."""

    nodes: tuple[str, ...]


class Lose(_Step, frozen=True):
    """Lose all messages of these types between nodes, until the next such step or audit."""

    types: tuple[str, ...]


class LoseValue(_Step, frozen=True):
    """Also lose all messages between nodes that contain this text, until the next `Lose` step or audit."""

    text: str


class Restart(_Step, frozen=True):
    """Crash a node unless it is down, and restart it at once."""

    node: str


class CrashAt(_Step, frozen=True):
    """Crash a node when it reaches a `CrashSite`, after it has passed that site `skip` times. This ends any wait."""

    node: str
    site: tuple[str, str, str]
    skip: int


class Redeliver(_Step, frozen=True):
    """Deliver an old message again. `index` counts the distinct messages of its type on its link, oldest first.

    Any other index, such as `LATEST`, stands for the latest of them.
    """

    src: str
    dst: str
    type: str
    index: int


class Send(_Step, frozen=True):
    """Send a client's request to a node, or retry it. A new request is skipped while its client awaits a reply."""

    node: str
    client: str
    number: int
    request: Any


class Wait(_Step, frozen=True):
    """Let the nodes run."""

    seconds: Seconds


class AwaitReplies(_Step, frozen=True):
    """Wait until each request that was sent since the previous wait has a response."""

    seconds: Seconds


class AwaitLeader(_Step, frozen=True):
    """Wait until one of these nodes has heard from a peer, and then sends one of these types of message."""

    seconds: Seconds
    nodes: tuple[str, ...]
    types: tuple[str, ...]


class Insist(_Step, frozen=True):
    """End all faults within a majority, and retry these clients' requests there until they have replies.

    The script ends if `seconds` pass without a reply. No other step judges availability.
    """

    seconds: Seconds
    nodes: tuple[str, ...]
    clients: tuple[str, ...]

    def abbreviated(self, at_least: Seconds = 0.0) -> Insist:
        """Return a step that gives up early."""
        return replace(self, seconds=min(self.seconds, max(at_least, ABBREVIATION * self.seconds)))


class InsistInGroups(Insist, frozen=True):
    """Insist at nodes that need not be a majority of all nodes. The check has to decide whether they owed a reply."""


class RetryTogether(_Step, frozen=True):
    """In later `Insist` steps, let all clients retry at once, each at the next node after every `timeout` seconds."""

    timeout: Seconds


class BeginWalk(_Step, frozen=True):
    """Keep each further message between nodes from arriving, until a `Deliver` step names it."""


class EndWalk(_Step, frozen=True):
    """Let new messages arrive by themselves again. Those that are still undelivered never arrive."""


class Deliver(_Step, frozen=True):
    """Deliver a message that was sent during a walk.

    `request` is the number of the request that led to it, or 0 if a timer or a fault did. `age` is the number of later
    messages for which the other four fields are the same.
    """

    src: str
    dst: str
    type: str
    request: int
    age: int


class Fire(_Step, frozen=True):
    """Wait until a node's next timer is due, and let its overdue timers fire even if they are postponed."""

    node: str


class SendInstead(Send, frozen=True):
    """Send a new request, for which the client gives up its previous one if that has no reply."""


Fault = Connect | Separate | Timers | Lose | LoseValue | Restart | CrashAt | Redeliver
WalkStep = BeginWalk | EndWalk | Deliver | Fire | SendInstead
Step = Fault | WalkStep | Send | Wait | AwaitReplies | AwaitLeader | Insist | InsistInGroups | RetryTogether


@dataclass
class Script:
    """The steps of a trial.

    Attributes:
        replies: The names of the message types that complete a request, unlike a redirect.
        retry_interval: How long a client that insists waits for a node at first, before it tries the next one.
        steps: The steps, in order.
        director: For a script that has not run yet, a function that performs steps with a `ScriptPlayer`. The first
            run replaces it with those steps.
    """

    replies: tuple[str, ...]
    retry_interval: Seconds
    steps: tuple[Step, ...] = ()
    director: Callable[[Any], None] | None = field(default=None, repr=False, compare=False)

    def with_steps(self, steps: Iterable[Step]) -> Script:
        """Return a script with other steps."""
        return Script(self.replies, self.retry_interval, tuple(steps))

    def abbreviated(self, at_least: Seconds = 0.0) -> Script:
        """Return a script whose final step gives up early if it insists. Its run is a prefix of this script's run."""
        if self.steps and isinstance(last := self.steps[-1], Insist):
            return self.with_steps([*self.steps[:-1], last.abbreviated(at_least)])
        return self

    def with_short_waits(self) -> Script:
        """Return a script whose director gives up early whenever it insists, so its runs cannot judge availability."""
        if self.director is None:
            return self
        return Script(self.replies, self.retry_interval, director=partial(_direct_with_short_waits, self.director))

    def is_reply(self, response: object) -> bool:
        """Return whether a response completes its request."""
        return is_reply(response, self.replies)

    @property
    def requests(self) -> int:
        """The number of requests, without their retries."""
        return len({(step.client, step.number) for step in self.steps if isinstance(step, Send)})

    def as_json(self) -> list[Any]:
        """Return the script as data for a replay line, or raise `Mistake` if it has no steps yet."""
        if self.director is not None:
            raise Mistake("This trial has no line yet, because the adversary chooses its steps when it first runs.")
        return [self.replies, self.retry_interval, [_with_request(step, encode) for step in self.steps]]

    @classmethod
    def from_json(cls, content: Any, types: TypeRegistry) -> Script:
        """Build a script from the output of `as_json`."""
        replies, retry_interval, steps = msgspec.convert(content, tuple[tuple[str, ...], float, tuple[Step, ...]])
        return cls(replies, retry_interval, tuple(_with_request(step, types.decode) for step in steps))


def request_number(step: Step) -> int:
    """Return the number of the request that a step sends or continues, or 0 if there is none."""
    if isinstance(step, Send):
        return step.number
    return step.request if isinstance(step, Deliver) else 0


def _with_request(step: Step, convert: Callable[[Any], Any]) -> Step:
    return replace(step, request=convert(step.request)) if isinstance(step, Send) else step


def _direct_with_short_waits(director: Callable[[Any], None], player: Any) -> None:
    player.shortens_waits = True
    director(player)
