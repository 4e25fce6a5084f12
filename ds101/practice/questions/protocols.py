"""Short protocols with bugs, as source code that is both printed and executed.

Every bug needs a duplicate message or a reboot to show. No protocol may be a lab's solution or a puzzle's level.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from itertools import product
from string import Template

from ds101.explorer import View


@dataclass(frozen=True, eq=False)
class Protocol:
    """A protocol whose code has gaps.

    Attributes:
        story: What the protocol is for.
        statement: Its safety property, as the question states it.
        holds: The same property as an invariant.
        nodes: The name of each node's class.
        rebooting: The nodes that may reboot.
        template: The code, in which `$name` marks a gap.
        gaps: The correct and the buggy code for each gap.
    """

    story: str
    statement: str
    holds: Callable[[View], bool]
    nodes: Mapping[str, str]
    rebooting: tuple[str, ...]
    template: str
    gaps: Mapping[str, tuple[str, str]]

    def versions(self) -> list[str]:
        """Return the code with every combination of bugs, starting with the correct code."""
        template = Template(self.template.strip())
        fillings = product(*self.gaps.values())
        return [template.substitute(dict(zip(self.gaps, filling, strict=True))) for filling in fillings]


LOCK = Protocol(
    "The clients c1 and c2 each want to use a printer once, and a server manages its lock.",
    "c1 and c2 are never both in the state “printing”.",
    lambda view: any(view.state(client)["state"] != "printing" for client in ("c1", "c2")),
    {"server": "Server", "c1": "Client", "c2": "Client"},
    ("server",),
    """
class Acquire(Message): pass
class Grant(Message): pass
class Release(Message): pass
class Retry(Timer): pass
class Finish(Timer): pass

class Client(Node):
    def start(self):
        self.state = "waiting"
        self.send("server", Acquire())
        self.set_timer(Retry(), 1.0)
    @on(Retry)
    def retry(self, timer):
        if self.state == "waiting":
            self.send("server", Acquire())
    @on(Grant)
    def enter(self, grant, sender):
        if $may_enter:
            self.state = "printing"
            self.set_timer(Finish(), 1.0)
    @on(Finish)
    def leave(self, timer):
        self.state = "done"
        self.send("server", Release())

class Server(Node):
    def start(self):
        self.holder = $recovered
    @on(Acquire)
    def acquire(self, acquire, sender):
        if self.holder is None:
            self.holder = self.storage["holder"] = sender
            self.send(sender, Grant())
    @on(Release)
    def release(self, release, sender):
        if self.holder == sender:
            self.holder = self.storage["holder"] = None
""",
    {
        "may_enter": ('self.state == "waiting"', 'self.state != "printing"'),
        "recovered": ('self.storage.get("holder")', "None"),
    },
)

TOKEN_RING = Protocol(
    "The nodes n1, n2 and n3 pass a token around a ring, and only its holder may work.",
    "At most one node has working set to True.",
    lambda view: sum(view.state(node)["working"] for node in view.nodes) <= 1,
    {"n1": "Member", "n2": "Member", "n3": "Member"},
    ("n1", "n2", "n3"),
    """
NEXT = {"n1": "n2", "n2": "n3", "n3": "n1"}

class Token(Message):
    hop: int
class Finish(Timer): pass

class Member(Node):
    def start(self):
        self.working = False
        self.seen = $recovered
        if self.id == "n1" and self.seen == 0:
            self.work(1)
    @on(Token)
    def receive(self, token, sender):
        if token.hop $newer self.seen:
            self.work(token.hop)
    def work(self, hop):
        self.seen = self.storage["seen"] = hop
        self.working = True
        self.set_timer(Finish(), 1.0)
    @on(Finish)
    def pass_on(self, timer):
        self.working = False
        self.send(NEXT[self.id], Token(self.seen + 1))
""",
    {"recovered": ('self.storage.get("seen", 0)', "0"), "newer": (">", ">=")},
)


def _commits_together(view: View) -> bool:
    states = {view.state(node)["state"] for node in ("p1", "p2")}
    return "commit" not in states or states <= {"ready", "commit"}


COMMIT = Protocol(
    "The transaction manager tm decides whether p1 and p2 commit.",
    "While one of p1 and p2 is in the state “commit”, the other is in the state “ready” or “commit”.",
    _commits_together,
    {"tm": "Manager", "p1": "Participant", "p2": "Participant"},
    ("tm",),
    """
class Yes(Message): pass
class End(Message):
    outcome: str
class Vote(Timer): pass
class Deadline(Timer): pass

class Participant(Node):
    def start(self):
        self.state = "working"
        self.set_timer(Vote(), 1.0)
    @on(Vote)
    def vote(self, timer):
        if self.state == "working":
            self.state = "ready"
            self.send("tm", Yes())
    @on(End)
    def learn(self, end, sender):
        if self.state in ("working", "ready"):
            self.state = end.outcome

class Manager(Node):
    def start(self):
        self.voters = []
        self.outcome = $recovered
        self.set_timer(Deadline(), 1.0)
    @on(Yes)
    def count(self, yes, sender):
        self.voters.append(sender)
        if len($voters) == 2 and self.outcome is None:
            self.decide("commit")
    @on(Deadline)
    def give_up(self, timer):
        if self.outcome is None:
            self.decide("abort")
    def decide(self, outcome):
        self.outcome = self.storage["outcome"] = outcome
        self.send("p1", End(outcome))
        self.send("p2", End(outcome))
""",
    {"recovered": ('self.storage.get("outcome")', "None"), "voters": ("set(self.voters)", "self.voters")},
)

BARRIER = Protocol(
    "The workers w1 and w2 compute in phases, and a coordinator named boss synchronizes them.",
    "The phases of w1 and w2 never differ by more than 1.",
    lambda view: abs(view.state("w1")["phase"] - view.state("w2")["phase"]) <= 1,
    {"boss": "Coordinator", "w1": "Worker", "w2": "Worker"},
    (),
    """
class Begin(Message):
    phase: int
class Done(Message):
    phase: int

class Worker(Node):
    def start(self):
        self.phase = 1
        self.send("boss", Done(1))
    @on(Begin)
    def compute(self, begin, sender):
        if begin.phase > self.phase:
            self.phase = begin.phase
            self.send("boss", Done(self.phase))

class Coordinator(Node):
    def start(self):
        self.phase = 1
        self.finished = []
    @on(Done)
    def collect(self, done, sender):
        if done.phase $current self.phase:
            self.finished.append(sender)
        if len($finished) == 2:
            self.phase += 1
            self.finished = []
            self.send("w1", Begin(self.phase))
            self.send("w2", Begin(self.phase))
""",
    {"current": ("==", "<="), "finished": ("set(self.finished)", "self.finished")},
)

PROTOCOLS = (LOCK, TOKEN_RING, COMMIT, BARRIER)
