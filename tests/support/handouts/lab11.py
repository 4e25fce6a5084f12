"""What the handout of lab11 states."""

from functools import partial
from itertools import pairwise

from autograder.mutants import listed
from autograder.mutants.lab11 import (
    ADD_WINS,
    COMPLEXITY,
    CONVERGENCE,
    DISSEMINATION,
    LEARN,
    OBSERVED_REMOVE,
    SEND,
    START,
)
from ds101.event_pairs import fault_intervals
from ds101.labs.lab11 import Add, Count, Look, Remove, Tell
from ds101.labs.lab11.analysis import period_of
from handouts import Claim

RUMOR, BASKET = (DISSEMINATION, COMPLEXITY), (ADD_WINS, OBSERVED_REMOVE)
PROPERTIES = {Tell: RUMOR, Count: (CONVERGENCE,), Add: BASKET, Remove: BASKET}  # By the kind of update.
DURABLE = (Count, Add, Remove)
HUNDREDS, SIXTY, ELEVEN = "a small cluster can have hundreds of updates", "up to 60 nodes", "at most 11 nodes"
LIMIT, REPLY = "at most two messages to other nodes per round", "a running node replies to every request at once"
bug = partial(listed, "lab11", alone=True)


def events(run, kind):
    return [event for event in run.trace if event.kind == kind]


def served(kind, run):
    return [operation for operation in run.history if isinstance(operation.request, kind) and operation.outcome == "ok"]


def rounds_held_back(kind, run):
    """Return, for each request during the first partition, the number of rounds until that healed."""
    if not (partitions := events(run, "partition")):
        return []
    begin, end = partitions[0].at, events(run, "heal")[0].at
    return [(end - update.began) / period_of(run) for update in served(kind, run) if begin <= update.began < end]


def restarts_after_updates_everywhere(kind, run):
    writers = {update.node for update in served(kind, run)}
    return len(writers) == 11 and rounds_held_back(kind, run) and writers <= {e.node for e in events(run, "restart")}


def precedes_gossip_after_restart(kind, run):
    """Return whether a node that had merged gossip restarted, and got such a request before it heard from a peer."""
    informed, restarted = set(), set()
    for event in run.trace:
        if event.kind == "restart" and event.node in informed:
            restarted.add(event.node)
        elif (event.kind, event.type) == ("deliver", "Gossip") and event.body["state"]:
            informed.add(event.node)
            restarted.discard(event.node)
        elif (event.kind, event.type) == ("deliver", kind.__name__) and event.node in restarted:
            return True
    return False


def removes_remote_items_after_restart(run):
    """Return whether a node restarted in a partition, and then read and removed several items that its peer added."""
    if len(events(run, "restart")) != 1 or not events(run, "heal"):
        return False
    restart, heal = events(run, "restart")[0], events(run, "heal")[-1]
    remote = {update.request.item for update in served(Add, run) if update.node != restart.node}
    calls = [call.request for call in run.history if call.node == restart.node and restart.at < call.began < heal.at]
    pairs = pairwise(calls)
    return len({then.item for first, then in pairs if first == Look() and isinstance(then, Remove)} & remote) >= 4


def is_served_late_in_partition(n, kind, run):
    """Return whether such a request and a read were served after a partition had lasted for over 25 rounds."""
    partitions = fault_intervals(run.trace.events, "partition")
    late = [(fault.begin.at + 25 * period_of(run), fault.ended_at) for fault in partitions]
    return len(run.classes) == n and all(
        any(begin < call.began < end for begin, end in late for call in served(request, run))
        for request in (kind, Look)
    )


def has_steady_news(run):
    return len({round(update.began / period_of(run)) for update in served(Tell, run)}) >= 10 and len(run.history) > 80


def has_many_clients(kind, run):
    """Return whether over a hundred clients made such a request without faults, among hundreds of updates."""
    return not run.last_fault_at and len(run.history) > 256 and len({call.client for call in served(kind, run)}) > 100


def extra_gossip(description, count):
    """Return a solution that sends this number of further, empty messages in each round."""
    extra = f"for _ in range({count}):\n            self.send(self.peers[0], Gossip({{}}))"
    return bug(description, {SEND: f"{SEND}\n        {extra}"}, COMPLEXITY)


LOOK_IF = "        if {}:\n            self.send(client, Total("
REMEMBERS_LIST = {
    START: f"{START}        self.hidden = set(self.storage.get('hidden', []))\n",
    LEARN: "        new = [name for name in gossip.state if name not in self.state]\n"
    "        if any(item is None and self.state.get(name) for name, item in gossip.state.items()):\n"
    f"            self.storage['hidden'] = new\n{LEARN}        self.hidden = set()\n",
    "for item in self.state.values() if item is not None": "for name, item in self.state.items() "
    "if item is not None and name not in self.hidden",
}
BUGS = {
    "hundreds of Tell requests are held back": extra_gossip(
        "chunks: a large state costs a message for every ten items", "len(self.state) // 10 * (len(self.state) > 99)"
    ),
    "a Tell is held back for hundreds of rounds": extra_gossip(
        "impatient: a node sends ever more messages in a long run", "int(self.now() / self.PERIOD / 200) ** 4"
    ),
    "hundreds of clients wait for Count": bug(
        "256 replies: later counts are stored but not acknowledged",
        {
            START: f"{START}        self.replies = 0\n",
            "        self.learn({self.id: mine})\n": "        self.learn({self.id: mine})\n"
            "        self.replies += 1\n        if self.replies > 256:\n            return\n",
        },
        CONVERGENCE,
    ),
}


def claim(quote, situation, kind, is_reached):
    situation = situation.format(kind.__name__)
    return Claim(quote, situation, PROPERTIES[kind], partial(is_reached, kind), bug=BUGS.get(situation))


def has_nodes(n, kind, run):
    return len(run.classes) == n and served(kind, run)


CLAIMS = [
    *(claim("at least two nodes", "two nodes get {}", kind, partial(has_nodes, 2)) for kind in PROPERTIES),
    claim(SIXTY, "60 nodes get {}", Tell, partial(has_nodes, 60)),
    Claim(
        SIXTY,
        "60 nodes have a partition and a pause",
        RUMOR,
        lambda run: len(run.classes) == 60 and rounds_held_back(Tell, run) and events(run, "pause"),
        bug=bug(
            "deaf after a pause: in a large cluster, a node that has missed two rounds ignores gossip",
            {
                START: f"{START}        self.is_deaf = False\n        self.last = self.now()\n",
                SEND: "self.is_deaf |= len(self.peers) > 32 and self.now() - self.last > 2 * self.PERIOD\n"
                f"        self.last = self.now()\n        {SEND}",
                LEARN: f"        if not self.is_deaf:\n    {LEARN}",
            },
            DISSEMINATION,
        ),
    ),
    *(
        claim(ELEVEN, "11 nodes all get {} in a partition, and restart", kind, restarts_after_updates_everywhere)
        for kind in DURABLE
    ),
    *(
        claim(HUNDREDS, "hundreds of {} requests are held back", kind, lambda *args: len(rounds_held_back(*args)) > 256)
        for kind in (Tell, Count)
    ),
    Claim(
        HUNDREDS, "hundreds of additions are held back", [ADD_WINS], lambda run: len(rounds_held_back(Add, run)) > 256
    ),
    Claim(HUNDREDS, "over 100 removals are held back", BASKET, lambda run: len(rounds_held_back(Remove, run)) > 100),
    *(
        claim(
            HUNDREDS,
            "a restart follows over 100 {} requests",
            kind,
            lambda kind, run: any(
                sum(call.began < crash.at for call in served(kind, run)) > 100 for crash in events(run, "crash")
            ),
        )
        for kind in DURABLE
    ),
    *(
        claim(
            "stay partitioned for hundreds of rounds",
            "a {} is held back for hundreds of rounds",
            kind,
            lambda *args: max(rounds_held_back(*args), default=0) > 500,
        )
        for kind in PROPERTIES
    ),
    *(claim(REPLY, "hundreds of clients wait for {}", kind, has_many_clients) for kind in PROPERTIES),
    *(
        claim(
            "even during a partition",
            "the largest cluster gets {} and Look late in a partition",
            kind,
            partial(is_served_late_in_partition, 60 if kind is Tell else 11),
        )
        for kind in PROPERTIES
    ),
    Claim(
        REPLY,
        "the final read follows a restart",
        [CONVERGENCE, OBSERVED_REMOVE],
        lambda run: events(run, "restart"),
        bug=bug(
            "mute after a restart: a node never answers Look again",
            {
                START: f"{START}        self.is_restarted = bool(self.state)\n",
                "        self.send(client, Total(": LOOK_IF.format("not self.is_restarted"),
            },
            CONVERGENCE,
        ),
    ),
    *(
        claim(
            "it restarts with its storage intact",
            "{} precedes any gossip after a restart",
            kind,
            precedes_gossip_after_restart,
        )
        for kind in DURABLE
    ),
    Claim(
        "Removing an item that the node does not have changes nothing",
        "each item from gossip is read and removed after a restart",
        BASKET,
        removes_remote_items_after_restart,
        bug=bug("stale list: after a restart, a node has items that it does not list", REMEMBERS_LIST, ADD_WINS),
    ),
    *(
        claim(
            "even between two storage writes of one handler",
            "a crash in the handler of {}",
            kind,
            lambda kind, run: any(
                crash.crash_point.startswith(f"during {kind.__name__}") for crash in events(run, "crash")
            ),
        )
        for kind in DURABLE
    ),
    Claim(
        "two more for each Tell that it receives",
        "news arrives for 40 rounds",
        RUMOR,
        has_steady_news,
        bug=bug(
            "forwards each item: a node with a large state relays every new item to three peers",
            {
                LEARN: "        for item in gossip.state.keys() - self.state.keys() if len(self.state) > 30 else ():\n"
                "            for other in self.random.choices(self.peers, k=3):\n"
                f"                self.send(other, Gossip({{item: True}}))\n{LEARN}"
            },
            COMPLEXITY,
        ),
    ),
    Claim(
        "Replies count",
        "different news at every node, without loss",
        RUMOR,
        lambda run: not events(run, "drop") and {call.node for call in served(Tell, run)} == set(run.classes),
        bug=bug(
            "endless replies: a node answers every message, even a reply, with the items that it lacks",
            {
                LEARN: "        if missing := dict.fromkeys(sorted(self.state.keys() - gossip.state), True):\n"
                f"            self.send(peer, Gossip(missing))\n{LEARN}"
            },
            COMPLEXITY,
        ),
    ),
    Claim(
        "some of which repeat an item",
        "a repeated item",
        RUMOR,
        lambda run: len({call.request.news for call in served(Tell, run)}) < len(served(Tell, run)),
    ),
    *(
        Claim(
            "The checks vary PERIOD",
            f"a period of {period} s",
            [*RUMOR, CONVERGENCE, *BASKET],
            lambda run, period=period: period_of(run) == period,
        )
        for period in (0.05, 0.4)
    ),
    Claim(LIMIT, "a long run without requests", [COMPLEXITY], lambda run: run.ended_at > 500 * period_of(run)),
    Claim(
        "which may be negative",
        "a negative count",
        [CONVERGENCE],
        lambda run: any(call.request.amount < 0 for call in served(Count, run)),
    ),
    Claim(
        "Any string can be an item",
        "an empty item",
        BASKET,
        lambda run: any(not call.request.item for call in served(Add, run)),
    ),
]
