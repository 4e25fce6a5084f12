"""The graded properties of lab05, in the order of its tasks."""

from collections import Counter, defaultdict
from functools import partial
from itertools import combinations, permutations
from operator import itemgetter
from typing import Any

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.explorer import View
from ds101.history import Operation
from ds101.labs.lab05.analysis import (
    Delivery,
    HappensBefore,
    Pairs,
    delivery_of,
    is_ahead,
    logged_events,
    missed_delivery,
    posts_in,
    screens_in,
    states_of,
    without_clients,
    without_replies,
)
from ds101.labs.lab05.given import SHOWS, Said
from ds101.labs.lab05.harness import RELATIONS, Sorted, format_stamp
from ds101.labs.lab05.stages import (
    BROADCAST_STAGES,
    BROADCAST_TRIAL_STAGES,
    LAMPORT_STAGES,
    ORDER_STAGES,
    RELATION_STAGES,
    VECTOR_STAGES,
)
from ds101.labs.specification import property_of
from ds101.trials import Run

# Task 1: Lamport timestamps increase along the happens-before relation.

lamport_property = partial(
    property_of, "lab05", needs=("LamportClock",), stages=LAMPORT_STAGES, trace_filter=without_clients
)


def _check_increasing(run: Run | View, pairs: Pairs, failure: str, unexercised: str) -> CheckResult:
    """Check that the timestamp increases in each pair. `failure` is a template with a field for each event."""
    is_exercised = False
    for a, b in pairs:
        if a.stamp >= b.stamp:
            events = (f"{a.name} (time {a.stamp})", f"{b.name} (time {b.stamp})")
            expected = f"The time of {b.name} should have been greater than {a.stamp}."
            return broken(f"{failure.format(*events)} {expected}", about=logged_events(run, b, a))
        is_exercised = True
    return holds() if is_exercised else inconclusive(unexercised)


@lamport_property(
    points=1,
    title="sent before received",
    display_name="send before receive",
    hint="A message with timestamp 7 reaches a node whose clock shows 2. What is the smallest valid timestamp for the "
    "receive event, and why?",
)
def send_before_receive(run: Run | View) -> CheckResult:
    """The event that sends a message has a smaller timestamp than every event that receives it."""
    failure = "The message sent at {} was received at {}."
    return _check_increasing(run, HappensBefore(run).messages(), failure, "No message arrived.")


@lamport_property(
    points=1,
    title="a node's own events",
    display_name="local monotonicity",
    hint="Can two events on one node have the same timestamp? Which line of your code prevents that?",
)
def local_monotonicity(run: Run | View) -> CheckResult:
    """Of any two events on the same node, the earlier one has the smaller timestamp."""
    failure = "{} comes directly before {} on the same node."
    return _check_increasing(run, HappensBefore(run).local_steps(), failure, "No node had two events.")


@lamport_property(
    points=2,
    title="happened before, smaller time",
    display_name="clock condition",
    hint="Is the second event the next one on the same node, or the receipt of a message? Which of your methods "
    "computed its timestamp, and from which values?",
)
def clock_condition(run: Run | View) -> CheckResult:
    """If event a happened before event b, then their Lamport timestamps satisfy L(a) < L(b)."""
    failure = "{} happened before {}."
    return _check_increasing(run, HappensBefore(run).steps(), failure, "No event happened before another.")


# Task 2: vector timestamps capture the happens-before relation exactly (Fidge, 1988; Mattern, 1989).

vector_property = partial(
    property_of, "lab05", needs=("VectorClock",), stages=VECTOR_STAGES, trace_filter=without_clients
)

ORDER_IMPLIES_CAUSALITY = Requirement(
    "If two vector timestamps satisfy V(a) < V(b), then event a happened before event b.",
    "The larger vector counts an event that its own event cannot know about. Which line of your code raised that "
    "entry, and could it have done so after the vector was returned?",
)
DISTINCT_VECTORS = Requirement(
    "No two events have the same vector.",
    "Does each of the three kinds of event raise the node's own entry? Can a later event change a vector that you "
    "have already returned?",
)


@vector_property(
    points=2,
    title="happened before, smaller vector",
    display_name="vector clock condition",
    hint="Which events are missing from the second vector, counting its own event? Can a later event change a vector "
    "that you have already returned?",
)
def vector_clock_condition(run: Run | View) -> CheckResult:
    """If event a happened before event b, then their vector timestamps satisfy V(a) < V(b)."""
    steps = list(HappensBefore(run).steps())
    for a, b in steps:
        if is_ahead(a.stamp, b.stamp) or not is_ahead(b.stamp, a.stamp):
            vectors = f"{format_stamp(a.stamp)} is not less than {format_stamp(b.stamp)}"
            return broken(f"{a.name} happened before {b.name}, but {vectors}.", about=logged_events(run, b, a))
    return holds() if steps else inconclusive("No event happened before another.")


@vector_property(
    points=2,
    title="smaller vector, happened before",
    display_name="converse clock condition",
    hint="V(b) counts an event that b cannot know about. Which line of your code added it?",
)
def converse_clock_condition(run: Run | View) -> CheckResult:
    """If two vector timestamps satisfy V(a) < V(b), then event a happened before event b. No two events have the same
    vector.
    """
    events = HappensBefore(run)
    for name, past in events.pasts().items():
        b = events.by_name[name]
        # If the clock condition holds, a node's vectors increase, so its first events outside of b's past suffice.
        for a in (event for node, own in events.by_node.items() for event in own[past[node] : past[node] + 2]):
            if not is_ahead(a.stamp, b.stamp):
                rule = ORDER_IMPLIES_CAUSALITY if is_ahead(b.stamp, a.stamp) else DISTINCT_VECTORS
                comparison = "less than" if is_ahead(b.stamp, a.stamp) else "equal to"
                vectors = f"{format_stamp(a.stamp)} is {comparison} {format_stamp(b.stamp)}"
                headline = f"{a.name} did not happen before {b.name}, but {vectors}."
                return broken(headline, rule=rule, about=logged_events(run, b, a))
    return holds() if len(events.by_name) > 1 else inconclusive("There were fewer than two events.")


@property_of(
    "lab05",
    points=2,
    title="told apart",
    display_name="vector comparison",
    hint="For which nodes is the first vector larger, and for which is the second? Does your code match the entries "
    "by name or by position?",
    needs=("relation",),
    stages=RELATION_STAGES,
    trace_filter=without_clients,
)
def vector_comparison(run: Run | View) -> CheckResult:
    """For any two vector timestamps, `relation` returns how their events are related: before, after, concurrent or
    same. The order of a vector's keys does not matter.
    """
    answers = set()
    for state in states_of(run).values():
        for first, second, answer in state["_answers"]:
            a = dict(first)
            b = dict(second)
            expected = ("same", "before", "after", "concurrent")[2 * is_ahead(a, b) + is_ahead(b, a)]
            if answer != expected:
                return broken(f"relation({a}, {b}) returned {answer!r}, but the answer is {expected!r}.")
            answers.add(answer)
    return holds() if len(answers) == len(RELATIONS) else inconclusive("No two events were concurrent.")


# Task 3: all nodes sort events into the same order, in which causes precede their effects.

order_property = partial(
    property_of, "lab05", needs=("total_order",), stages=ORDER_STAGES, trace_filter=without_clients
)


@order_property(
    points=2,
    title="causes first",
    display_name="consistency with causality",
    hint="If one event happened before another, what do you know about their logical timestamps? What about their "
    "wall-clock times?",
)
def consistency_with_causality(run: Run | View) -> CheckResult:
    """If event a happened before event b, then a comes before b in the total order."""
    steps = [(a.name, b.name) for a, b in HappensBefore(run).steps()]
    is_exercised = False
    for reply in run.sent(Sorted):
        positions = {event: index for index, event in enumerate(reply.body.events)}
        for a, b in steps:  # A log contains all the causes of its events, so the direct steps suffice.
            if b in positions:
                if positions[b] < positions[a]:
                    send = getattr(reply, "event", None)  # The model checker's messages have no events.
                    return broken(f"{reply.src} put {b} before {a}, but {a} happened before {b}.", about=send)
                is_exercised = True
    return holds() if is_exercised else inconclusive("No sorted log had an event that happened before another.")


@order_property(
    points=2,
    title="all sort alike",
    display_name="agreement on order",
    hint="Two events can have the same timestamp, wall-clock time and text. How do you break the tie, and does every "
    "node break it the same way?",
)
def agreement_on_order(run: Run | View) -> CheckResult:
    """All nodes sort any two events into the same order, regardless of the order in which they learned about them and
    of the other events that they know.
    """
    is_exercised = False
    replies: list[Any] = list(run.sent(Sorted))
    for first, second in combinations(replies, 2):
        shared = set(first.body.events) & set(second.body.events)
        orders = ([event for event in reply.body.events if event in shared] for reply in (first, second))
        for a, b in zip(*orders, strict=True):
            if a != b:
                sends = [second.event, first.event] if isinstance(run, Run) else []
                return broken(f"{first.src} put {a} before {b}, but {second.src} put {b} before {a}.", about=sends)
        is_exercised |= len(shared) > 1 and first.src != second.src
    return holds() if is_exercised else inconclusive("No two nodes sorted the same events.")


# Task 4: every node delivers every post exactly once, and in causal order.
#
# A post's direct causes are the posts above it on its author's screen (Birman, Schiper and Stephenson, 1991). The
# checks therefore need only the screens, and they do not depend on the messages that a solution sends.

NO_POSTS = "No node posted anything."
QUIET_TIME = 0.05  # seconds, which is half of the time that a run continues after its last delayed message
broadcast_property = partial(property_of, "lab05", needs=("CausalBroadcast",), trace_filter=without_replies)

NO_DUPLICATION = Requirement(
    "A node delivers each post only once.",
    "How can a node distinguish a duplicate of a delivered post from a new post with the same text? What if the "
    "duplicate arrives while the original is still held back?",
)
NO_CREATION = Requirement(
    "A node delivers only posts that were written, with their author and text unchanged.",
    "Where do the author and the text that you pass to `deliver` come from? Is the node that sent a message always "
    "the author of the post that you deliver?",
)


@broadcast_property(
    points=1,
    title="your own at once",
    display_name="immediate self-delivery",
    hint="`broadcast` sends only to the other nodes. What delivers a post to its author?",
    stages=BROADCAST_STAGES,
)
def immediate_self_delivery(run: Run | View) -> CheckResult:
    """A node delivers its own post before `say` returns."""
    # Each call, with the number of times that its reply's screen shows the new post.
    copies = defaultdict[tuple[str, str], list[tuple[int, Operation]]](list)
    for call in run.history:
        if isinstance(call.reply, Said):
            post = (call.node, call.request.text)
            count = list(map(tuple, call.reply.screen)).count(post)
            copies[post].append((count, call))
    for (node, text), counts in copies.items():
        for number, (count, call) in enumerate(sorted(counts, key=itemgetter(0)), start=1):
            if count < number:
                headline = f"{node} posted {text!r}{' again' if count else ''}, but `say` did not deliver it."
                return broken(headline, about=call)
    return holds() if copies else inconclusive(NO_POSTS)


@broadcast_property(
    points=2,
    title="no post twice",
    display_name="integrity",
    hint="How can a node distinguish a duplicate of a delivered post from a new post with the same text?",
    stages=BROADCAST_STAGES,
)
def integrity(run: Run | View) -> CheckResult:
    """No node delivers a post more than once, or delivers a post that was never written."""
    posts, is_exercised = posts_in(run), False
    for node, screen in screens_in(run).items():
        for author, text, number in screen:
            if number > (count := posts[author, text]):
                rule = NO_DUPLICATION if count else NO_CREATION
                written = f"wrote it only {_times(count)}" if count else "never wrote it"
                return broken(
                    f"{node} delivered {author}'s post {text!r} {_times(number)}, but {author} {written}.",
                    rule=rule,
                    about=[delivery_of(run, node, Delivery(author, text, copy)) for copy in (number, count)],
                )
            is_exercised |= author != node
    return holds() if is_exercised else inconclusive("No post reached another node's screen.")


@broadcast_property(
    points=4,
    title="no answer before its question",
    display_name="causal delivery",
    hint="Which posts had the author delivered when it wrote this one, and how can a receiver find that out?",
    stages=BROADCAST_STAGES,
)
def causal_delivery(run: Run | View) -> CheckResult:
    """A node delivers a post only after it has delivered every post that happened before it."""
    screens, is_exercised = screens_in(run), False
    for author, node in permutations(screens, 2):
        never = len(screens[node])
        positions = dict.fromkeys(screens[author], never) | {post: index for index, post in enumerate(screens[node])}
        last_cause = None  # Of the posts so far on the author's screen, the one that the node delivered last or never.
        for post in screens[author]:
            if last_cause and post.author == author and positions[post] < never:
                if positions[post] < positions[last_cause]:
                    cause = f"{last_cause}, which was on {author}'s screen when {author} wrote its post"
                    about = [delivery_of(run, node, post), delivery_of(run, author, post)]
                    return broken(f"{node} delivered {post} before {cause}.", about=about)
                is_exercised = True
            last_cause = max(last_cause or post, post, key=positions.__getitem__)
    return holds() if is_exercised else inconclusive("No post that reached another node depended on an earlier one.")


@broadcast_property(
    points=3,
    title="every post everywhere",
    display_name="eventual delivery",
    hint="Was the post dropped, mistaken for a duplicate, or left in the hold-back queue? If it is still in the queue, "
    "what is it waiting for, and when is it checked again?",
    stages=BROADCAST_TRIAL_STAGES,
    liveness=True,
)
def eventual_delivery(run: Run) -> CheckResult:
    """Once all messages have arrived, every node has delivered every post."""
    posts = posts_in(run)
    for node, screen in screens_in(run).items():
        delivered = Counter((author, text) for author, text, _ in screen)
        for author, text in posts - delivered:
            if _may_still_deliver(run):
                return inconclusive("When the run ended, messages were still in flight.")
            count = delivered[author, text]
            outcome = f"delivered it only {_times(count)}" if count else "never delivered it"
            written = f"{author} posted {text!r} {_times(posts[author, text])}"
            about = missed_delivery(run.trace, node, Delivery(author, text, count + 1))
            return broken(f"{written} and all messages have arrived, but {node} {outcome}.", about=about)
    return holds() if posts and len(run.states) > 1 else inconclusive(NO_POSTS)


def _may_still_deliver(run: Run) -> bool:
    """Return whether the messages in flight at the end of a run could lead to another delivery.

    Heartbeats may always be in flight, so recent messages do not count once the screens have stopped changing.
    """
    arrived = {event.cause for event in run.trace if event.kind == "deliver"}
    sends = [event for event in run.trace if event.kind == "send" and event.dst in run.states]
    in_flight = [send for send in sends if send.id not in arrived]
    quiet_since = run.ended_at - QUIET_TIME
    shown = (event for event in run.trace if event.kind == "log" and event.detail.startswith(SHOWS))
    return bool(in_flight) and (in_flight[0].at < quiet_since or any(event.at > quiet_since for event in shown))


def _times(count: int) -> str:
    return {1: "once", 2: "twice"}.get(count, f"{count} times")
