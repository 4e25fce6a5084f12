"""What the handout of lab05 states."""

from collections import Counter
from functools import partial
from itertools import pairwise

from autograder.mutants import lab05 as bugs
from autograder.mutants.lab05 import ENQUEUE, EVENTUAL, INTEGRITY, mutant
from ds101.labs.lab05.analysis import HappensBefore, posts_in, screens_in
from handouts import Claim

LAMPORT, VECTOR = (bugs.SEND_RECEIVE, bugs.MONOTONIC, bugs.CLOCK), (bugs.VECTOR, bugs.CONVERSE)
ORDER, CHAT = (bugs.CAUSES_FIRST, bugs.AGREEMENT), (bugs.SELF_DELIVERY, INTEGRITY, bugs.CAUSAL, EVENTUAL)
ALL = (*LAMPORT, *VECTOR, bugs.COMPARISON, *ORDER, *CHAT)
ALONE = (bugs.MONOTONIC, bugs.CLOCK, *VECTOR, bugs.CAUSES_FIRST, bugs.SELF_DELIVERY)  # The others need two nodes.


def arrivals(run):
    """Return the messages that reached each node from the others, in order."""
    events = [event for event in run.trace if event.kind == "deliver" and event.src in run.states]
    return [[event for event in events if event.dst == node] for node in run.states]


def duplicates(run):
    """Yield the age of each duplicate, in seconds and in distinct messages since the original."""
    for events in arrivals(run):
        first = {}
        for index, event in enumerate(events):
            if (original := first.setdefault(event.cause, index)) < index:
                yield event.at - events[original].at, len({other.cause for other in events[original:index]})


def overtaken_by(run):
    """Return the longest time for which a node had a message but not an earlier one from the same sender."""
    order = {event.id: index for index, event in enumerate(run.trace)}
    longest = 0
    for events in arrivals(run):
        first = {event.cause: event for event in reversed(events)}.values()
        pairs = ((a, b) for a in first for b in first if a.src == b.src and order[a.cause] < order[b.cause])
        longest = max([longest, *(a.at - b.at for a, b in pairs)])
    return longest


def passes_a_million(run):
    """Return whether a node without a head start reached a million, and some node had a slightly lower timestamp."""
    starts = dict(zip(sorted(run.states), run.settings["HEAD_STARTS"], strict=False))
    times = {}
    for node, events in HappensBefore(run).by_node.items():
        times[node] = [max(event.stamp.values()) if isinstance(event.stamp, dict) else event.stamp for event in events]
    is_received = any(time >= 10**6 for node in times if not starts[node] for time in times[node])
    return is_received and any(10**5 < time < 10**6 for own in times.values() for time in own)


def released_at_once(run):
    """Return the authors of the longest series of posts that one handler delivered."""
    series = {}
    for event in run.trace:
        if event.kind == "log":
            series.setdefault(event.cause, []).append(event.detail.split()[1])
    return max(series.values(), key=len, default=[])


def has_walls(compare, run):
    """Return whether `compare` holds for the wall-clock times of two successive entries of a log."""
    logs = ([state["_entries"][name] for name in state["_order"]] for state in run.states.values())
    return any(compare(a[3], b[3], a[1] == b[1]) for log in logs for a, b in pairwise(log))


def skews(run):
    return [(event.node, event.body["offset"]) for event in run.trace if event.kind == "skew"]


def has_twins(run):
    says = (event for event in run.trace if (event.kind, event.type) == ("deliver", "Say"))
    return max(Counter((say.node, say.at, say.body["text"]) for say in says).values(), default=0) > 1


def with_state(statement):
    return {"        self.waiting = []": f"        {statement}\n        self.waiting = []"}


PADDED = mutant("padded keys: it sorts by six digits", {bugs.SORT_KEY: 'f"{line.time:06}{line.node}"'}, ORDER[0])
CAPPED = mutant("six digits: it truncates larger counts", {bugs.MERGE: f"{bugs.MERGE[:-1]} % 10**6)"}, bugs.VECTOR)
SHORT_QUEUE = mutant(
    "queue of 145: it ignores further posts",
    {ENQUEUE: f"        if post in self.waiting or (len(self.waiting) >= 145 and not self.is_next(post)):\n"
              f"            return\n{ENQUEUE}"},
    EVENTUAL,
)  # fmt: skip
FEW_PASSES = mutant(
    "twenty passes: it stops scanning the queue after 20 changes of author",
    {"        while ready :=": "        authors = []\n        while len(authors) <= 20 and (ready :=",
     "self.is_next(post)]:\n": "self.is_next(post)]):\n"
     "            authors += [ready[0].author] * (authors[-1:] != [ready[0].author])\n"},
    EVENTUAL,
)  # fmt: skip
SHORT_MEMORY = mutant(
    "remembers 128 posts: it takes an older duplicate for a new post",
    with_state("self.seen = []") | {
        ENQUEUE: "        if post in self.seen:\n            return\n        self.seen = [*self.seen, post][-128:]\n"
        f"        if self.is_old(post):\n            self.deliver(post.author, post.text)\n{ENQUEUE}"},
    INTEGRITY,
)  # fmt: skip
TIME_AS_ID = mutant(
    "time as identity: it identifies a post by its author and wall-clock time",
    with_state("self.seen = set()") | {
        "dict(self.shown)": '{**self.shown, "time": int(self.now() * 1e9)}',
        "count for node, count in post.vector.items()": "post.vector[node] for node in self.shown",
        ENQUEUE: '        if (key := (post.author, post.vector["time"])) in self.seen:\n            return\n'
        f"        self.seen.add(key)\n{ENQUEUE}"},
    EVENTUAL,
)  # fmt: skip

NODES, NETWORK, DELAY = "one, two or three nodes", "delayed, duplicated and reordered", "no bound on the delay"
MILLION, LONGEST, CLOCKS = "timestamps of up to about a million", "up to 150 posts", "wall clocks may differ by minutes"
WALLS = {
    "are minutes apart": lambda a, b, _: abs(a - b) > 120,
    "agree on two nodes": lambda a, b, is_local: a == b and not is_local,
    "stop": lambda a, b, is_local: a == b and is_local,
    "move backward": lambda a, b, is_local: b < a and is_local,
}
STRINGS = {
    "is empty": lambda text: not text,
    "has outer spaces": lambda text: text != text.strip(),
    "has two lines": lambda text: "\n" in text,
    "has a separator": lambda text: ": " in text,
    "is not ASCII": lambda text: not text.isascii(),
    "is long": lambda text: len(text) > 256,
}

CLAIMS = [
    Claim(NODES, "one node", ALONE, lambda run: len(run.states) == 1),
    *(Claim(NODES, f"{n} nodes", ALL, lambda run, n=n: sum(map(bool, arrivals(run))) == len(run.states) == n)
      for n in (2, 3)),
    Claim(NETWORK, "a duplicate", ALL, lambda run: any(duplicates(run))),
    Claim(NETWORK, "an overtaken message", ALL, overtaken_by),
    Claim(MILLION, "a Lamport clock passes a million", LAMPORT, passes_a_million),
    Claim(MILLION, "a vector passes a million", (*VECTOR, bugs.COMPARISON), passes_a_million, bug=CAPPED),
    Claim("correct Lamport timestamps", "a log passes a million", ORDER, passes_a_million, bug=PADDED),
    Claim("The log may be empty", "an empty log", ORDER, lambda run: run.sent("Sorted", events=())),
    *(Claim(CLOCKS, f"a log's wall clocks {name}", ORDER, partial(has_walls, test)) for name, test in WALLS.items()),
    Claim(CLOCKS, "a chat's clocks agree", CHAT, lambda run: not skews(run)),
    Claim(CLOCKS, "a chat's clocks are minutes apart", CHAT,
          lambda run: any(abs(a - b) > 120 for (_, a), (_, b) in pairwise(skews(run)))),
    Claim("a clock can move backward", "an author's clock moves backward", CHAT,
          lambda run: any(m == n and b < a - 1 for (m, a), (n, b) in pairwise(skews(run)))),
    Claim("can have the same wall-clock time", "two equal posts at one instant", CHAT, has_twins, bug=TIME_AS_ID),
    Claim(DELAY, "a post is held back for a minute", CHAT, lambda run: overtaken_by(run) > 60),
    Claim(DELAY, "a duplicate is a minute late", CHAT, lambda run: any(age > 60 for age, _ in duplicates(run))),
    Claim("after any number of later ones", "a duplicate follows over 128 posts", CHAT,
          lambda run: any(count > 128 for _, count in duplicates(run)), bug=SHORT_MEMORY),
    Claim(LONGEST, "one post releases 149 by the same author", CHAT,
          lambda run: 150 in Counter(released_at_once(run)).values(), bug=SHORT_QUEUE),
    Claim(LONGEST, "150 posts by three authors, of which one releases a long dialogue", CHAT,
          lambda run: posts_in(run).total() == 150 and len({author for author, _ in posts_in(run)}) == 3
          and sum(a != b for a, b in pairwise(released_at_once(run))) > 20, bug=FEW_PASSES),
    Claim("the same author and text", "ten equal posts", CHAT,
          lambda run: any(post.number >= 10 for screen in screens_in(run).values() for post in screen)),
    *(Claim("A text can be any string", f"a text {name}", CHAT,
            lambda run, test=test: any(test(text) for _, text in posts_in(run))) for name, test in STRINGS.items()),
]  # fmt: skip

UNTESTED = {
    "rises from 0 to 20": "This is the result of the experiment.",
    "up to 5,000 counters": "This is the answer to a reflection question.",
}
