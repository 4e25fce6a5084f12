"""The steps of each task."""

from collections import Counter
from collections.abc import Sequence
from itertools import zip_longest
from typing import Any, NoReturn

from ds101.labs.functions.isolated_call import Returned
from ds101.labs.lab05.analysis import Delivery, deliveries_at, missed_delivery
from ds101.labs.lab05.given import Look, Said, Say, Stamped
from ds101.labs.lab05.harness import PROBE_TIMEOUT, Vector
from ds101.labs.lab05.scenarios import MAX_BATCHING
from ds101.labs.ladders import Example, Ladder
from ds101.labs.ladders.headlines import shown
from ds101.labs.specification import Parts
from ds101.model.node import Node

NODES = ("n1", "n2", "n3")
SETTLE = 2 * MAX_BATCHING  # The seconds in which a post crosses a link that has no fault.
DELAY = 0.3  # In seconds. The next post overtakes one that is delayed for this long.


def _call_for(event: str | int | Vector) -> tuple[str, tuple[Any, ...]]:
    """Return the method and the arguments for an event, which is "tick", "send" or a timestamp to receive."""
    return (event, ()) if isinstance(event, str) else ("receive", (event,))


def _record(example: Example, clock: Any, method: str, *received: object) -> Any:
    """Let a clock record an event, and return the timestamp."""
    example.require(hasattr(clock, method), f"Your clock has no method {method}.")
    return example.evaluate(f"clock.{method}({', '.join(map(repr, received))})", getattr(clock, method), *received)


# Task 1. A clock may start at any value and advance by any amount.

LAMPORT_LADDER = Ladder("LamportClock")


def _expect_increasing(example: Example, *events: str | int) -> None:
    """Let a new clock record the events."""
    clock = example.evaluate("clock = LamportClock()", example.parts["LamportClock"])
    example.lines[-1] = "clock = LamportClock()"
    earlier: list[int] = []
    for method, received in map(_call_for, events):
        time = _record(example, clock, method, *received)
        if type(time) is not int:
            example.fail(f"{method} returned {shown(time)}. It should have returned a timestamp, which is an int.")
        earlier.extend(received)
        if earlier and time <= max(earlier):
            example.fail(f"{method} returned {time}. The timestamp should have been greater than {max(earlier)}.")
        earlier.append(time)


@LAMPORT_LADDER.step
def counts_local_events(example: Example) -> None:
    """Count local events.

    Create a counter in `__init__`. In `tick`, increase it and return its new value.
    """
    _expect_increasing(example, "tick", "tick", "tick")


@LAMPORT_LADDER.step
def counts_sends(example: Example) -> None:
    """Count send events.

    Sending a message is an event too, so `send` advances the same counter.
    """
    _expect_increasing(example, "send", "send", "tick", "send")


@LAMPORT_LADDER.step
def catches_up(example: Example) -> None:
    """Catch up with the sender.

    In `receive`, move the counter past both its own value and the message's timestamp.
    """
    _expect_increasing(example, 70, 3, 70, "tick")


# Task 2

VECTOR_LADDER = Ladder("VectorClock")


def changes_vectors(clock_type: type, events: tuple[str | Vector, ...]) -> bool:
    """Return whether these events make a new clock change a vector that its caller has kept."""
    clock = clock_type("n1", NODES)
    kept: list[tuple[Vector, Vector]] = []
    for method, received in map(_call_for, events):
        kept.extend((vector, dict(vector)) for vector in received)
        vector = getattr(clock, method)(*received)
        kept.append((vector, dict(vector)))
    return any(now != original for now, original in kept)


def _expect_vectors(example: Example, *events: str | Vector) -> None:
    """Let a new clock on n1 record the events."""
    creation = f"clock = VectorClock('n1', {NODES})"
    clock = example.evaluate(creation, example.parts["VectorClock"], "n1", NODES)
    example.lines[-1] = creation
    kept: list[tuple[Vector, Vector]] = []  # Each vector that the caller has, with a copy of its original entries.
    for method, received in map(_call_for, events):
        kept.extend((vector, dict(vector)) for vector in received)
        vector = _record(example, clock, method, *received)
        is_vector = isinstance(vector, dict) and set(vector) == set(NODES) and set(map(type, vector.values())) == {int}
        if not is_vector:
            expected = "a dict with an int for each of n1, n2 and n3"
            example.fail(f"{method} returned {shown(vector)}. It should have returned {expected}.")
        for now, original in kept:
            example.require(now == original, f"{method} changed an earlier event's vector from {original} to {now}.")
        if kept:
            own, *others = (max(original[node] for _, original in kept) for node in NODES)
            if vector["n1"] <= own:
                example.fail(
                    f"{method} returned {vector['n1']} for n1. That entry should have been greater than {own}."
                )
            for node, count in zip(NODES[1:], others, strict=True):
                if vector[node] != count:
                    example.fail(f"{method} returned {vector[node]} for {node}. That entry should have been {count}.")
        kept.append((vector, dict(vector)))
    # Every value that leaves a sandbox is a copy, so only code that runs inside it can see a vector change.
    clock_type = example.parts["VectorClock"]
    if runner := getattr(clock_type, "__ds101_runner__", None):
        outcome = runner.ask(changes_vectors, (clock_type,), (events,), PROBE_TIMEOUT)
        example.require(outcome != Returned(True), "One of these calls changed an earlier event's vector.")


def _expect_relation(example: Example, a: Vector, b: Vector, expected: str) -> None:
    answer = example.evaluate(f"relation({a}, {b})", example.parts["relation"], dict(a), dict(b))
    example.require(answer == expected, f"relation returned {shown(answer)}. It should have returned {expected!r}.")


@VECTOR_LADDER.step
def counts_own_entry(example: Example) -> None:
    """Count local events in your own entry.

    Keep a count for every node. In `tick`, increase the count for `me`, and return a copy of all the counts.
    """
    _expect_vectors(example, "tick", "tick", "tick")


@VECTOR_LADDER.step
def counts_sends_in_own_entry(example: Example) -> None:
    """Count send events.

    `send` advances the same entry as `tick`, and it also returns a copy.
    """
    _expect_vectors(example, "send", "send", "tick", "send")


@VECTOR_LADDER.step
def merges(example: Example) -> None:
    """Merge a received vector.

    In `receive`, keep the greater of the two counts for each node, and then count the receipt as an event of your own.
    """
    first, second = {"n1": 0, "n2": 50, "n3": 20}, {"n3": 40, "n2": 30, "n1": 0}
    _expect_vectors(example, first, second, dict(first), "tick")


@VECTOR_LADDER.step
def compares_ordered_events(example: Example) -> None:
    """Recognize `"same"`, `"before"` and `"after"`.

    In `relation`, `a` is before `b` if the vectors differ and no entry of `a` is greater than that node's entry in `b`.
    """
    _expect_relation(example, {"n1": 2, "n2": 1}, {"n1": 2, "n2": 1}, "same")
    _expect_relation(example, {"n1": 2, "n2": 0}, {"n1": 2, "n2": 1}, "before")
    _expect_relation(example, {"n1": 2, "n2": 1}, {"n1": 1, "n2": 0}, "after")


@VECTOR_LADDER.step
def detects_concurrency(example: Example) -> None:
    """Recognize `"concurrent"`.

    Two events are concurrent if each vector is ahead in some entry. Match the entries by name, not by position.
    """
    _expect_relation(example, {"n1": 2, "n2": 0}, {"n1": 0, "n2": 1}, "concurrent")
    _expect_relation(example, {"n1": 1, "n2": 0}, {"n2": 3, "n1": 0}, "concurrent")
    _expect_relation(example, {"n1": 2, "n2": 0}, {"n2": 1, "n1": 2}, "before")


# Task 3

ORDER_LADDER = Ladder("total_order")


def _sort(example: Example, *log: Stamped) -> str:
    """Sort a log, and return the names of its events in their new order."""
    call = f"total_order([{', '.join(entry.event for entry in log)}])"
    result = example.evaluate(call, example.parts["total_order"], list(log))
    is_log = isinstance(result, list) and all(isinstance(entry, Stamped) for entry in result)
    if not is_log:
        example.fail(f"total_order returned {shown(result)}. It should have returned a list of the log's entries.")
    order = f"[{', '.join(str(entry.event) for entry in result)}]"
    example.lines[-1] = f"{call} → {order}"
    is_complete = Counter(result) == Counter(log)
    example.require(is_complete, f"total_order returned {order}. The list should have had each entry once, unchanged.")
    return order


@ORDER_LADDER.step
def puts_causes_first(example: Example) -> None:
    """Put causes before their effects.

    Sort the entries by their Lamport timestamps.
    """
    log = (
        Stamped("n1.2", "n1", 3, 96.0, "tick"),
        Stamped("n2.1", "n2", 1, 100.0, "send"),
        Stamped("n1.1", "n1", 2, 95.0, "receive"),
    )
    example.lines.extend(map(repr, log))
    order = _sort(example, *log)
    expected = "[n2.1, n1.1, n1.2]"
    example.require(order == expected, f"total_order returned {order}. The order should have been {expected}.")


@ORDER_LADDER.step
def breaks_ties(example: Example) -> None:
    """Break ties in the same way on every node.

    If two entries have the same timestamp, let a field in which they always differ decide their order.
    """
    log = (Stamped("n1.1", "n1", 1, 100.0, "send"), Stamped("n2.1", "n2", 1, 100.0, "send"))
    example.lines.extend(map(repr, log))
    first = _sort(example, *log)
    second = _sort(example, *reversed(log))
    happened = f"total_order returned {first} and then {second} for the same entries."
    example.require(first == second, f"{happened} It should have returned the same order.")


# Task 4. A solution may send any messages and relay the posts of others, so the steps look only at the screens.


def _chat(parts: Parts) -> dict[str, type[Node]]:
    room: type[Node] = parts["CausalBroadcast"]
    return dict.fromkeys(NODES, room)


BROADCAST_LADDER = Ladder("CausalBroadcast", nodes=_chat)


def _post(example: Example, node: str, text: str, *, delay: float = 0.0) -> tuple[str, str]:
    """Post a text, whose way to n3 takes at least `delay` seconds, and return it as it appears on a screen."""
    world = example.world
    example.note(f"{node} posts {text!r}." + (" The post is delayed on its way to n3." if delay else ""))
    slow_link = world.link(node, "n3", delay=delay, reorder=1.0, one_way=True) if delay else None
    world.call(node, Say(text))
    world.wait(SETTLE)
    if slow_link:
        slow_link.end()
    return node, text


def _await_delayed_posts(example: Example, longest_delay: float) -> None:
    example.note("All delayed messages arrive.")
    example.world.wait(3 * longest_delay + SETTLE)  # Reordering a message can triple its delay.


def _await_screen(example: Example, node: str, count: int, longest_delay: float) -> None:
    """Wait if a node has fewer than `count` posts. A solution may route them through n3, or wait until n3 has them."""
    if len(deliveries_at(example.world.trace, node)) < count:
        _await_delayed_posts(example, longest_delay)


def _expect_screen(example: Example, node: str, *posts: tuple[str, str]) -> None:
    screen = list(map(tuple, example.world.call(node, Look()).screen))
    example.note(f"{node}'s screen shows {screen}.")
    if screen != list(posts):
        _reject_screen(example, node, screen, posts)


def _reject_screen(example: Example, node: str, screen: Sequence[object], posts: Sequence[tuple[str, str]]) -> NoReturn:
    """End the step at the first delivery that is wrong or missing. The reply with the screen is only a probe."""
    trace = example.world.trace
    deliveries = deliveries_at(trace, node)
    wanted = [Delivery(*post, posts[:index].count(post) + 1) for index, post in enumerate(posts)]
    expected = f"Its screen should have shown {list(posts)}."
    for post, due in zip_longest(deliveries, wanted):
        if post is None and due:
            example.fail(f"{node} did not deliver {due}. {expected}", about=missed_delivery(trace, node, due))
        if post is None or post == due:
            continue
        if post in wanted:
            happened = f"{post} before {due}"
        elif post.number > 1:
            happened = f"{post.author}'s post {post.text!r} again"
        else:
            happened = f"a post with author={post.author!r} and text={post.text!r}"
        written = deliveries_at(trace, post.author).get(post._replace(number=1))
        example.fail(f"{node} delivered {happened}. {expected}", about=[deliveries[post], written])
    example.fail(f"{node}'s screen showed {shown(screen)}. {expected}", about=[])


@BROADCAST_LADDER.step
def delivers_own_post(example: Example) -> None:
    """Deliver your own post at once.

    Replace the stub in `start`, even if you need no attributes yet. In `say`, call `self.deliver`.
    """
    posts = (("n1", "Hello"),)
    reply = example.expect("n1", Say("Hello"), Said)
    if reply.screen != posts:
        _reject_screen(example, "n1", reply.screen, posts)


@BROADCAST_LADDER.step
def delivers_everywhere(example: Example) -> None:
    """Deliver each post on the other nodes.

    Broadcast a `Post` in `say`, and deliver it in `hear`. Its vector can be empty for now.
    """
    post = _post(example, "n1", "Hello")
    _expect_screen(example, "n2", post)
    _expect_screen(example, "n3", post)


@BROADCAST_LADDER.step
def ignores_duplicates(example: Example) -> None:
    """Ignore a duplicate.

    Count the posts that you have delivered from each author, and send the counts from before a new post as its vector.
    The count for the post's author then distinguishes a new post from a duplicate.
    """
    example.note("The network duplicates every message between n1 and n2.")
    example.world.link("n1", "n2", duplicate=1.0)
    first = _post(example, "n1", "Yes")
    _expect_screen(example, "n2", first)
    second = _post(example, "n1", "Yes")
    _expect_screen(example, "n2", first, second)


@BROADCAST_LADDER.step
def keeps_authors_order(example: Example) -> None:
    """Deliver each author's posts in order.

    If a post overtakes an earlier one by the same author, keep it in a hold-back queue. After each delivery, search
    the queue again for a post that has become ready.
    """
    posts = [_post(example, "n1", "One", delay=DELAY), _post(example, "n1", "Two")]
    _await_delayed_posts(example, DELAY)
    _expect_screen(example, "n3", *posts)


@BROADCAST_LADDER.step
def holds_answer_back(example: Example) -> None:
    """Hold an answer back until you have delivered its question.

    A post also has to wait if its vector counts a post by any other node that you have not delivered yet.
    """
    question = _post(example, "n1", "Shall I pay?", delay=DELAY)
    _await_screen(example, "n2", 1, DELAY)
    _expect_screen(example, "n2", question)
    answer = _post(example, "n2", "Yes, pay it")
    _await_delayed_posts(example, DELAY)
    _expect_screen(example, "n3", question, answer)


@BROADCAST_LADDER.step
def releases_chain(example: Example) -> None:
    """Deliver every post that has become ready.

    One arrival can unblock a whole chain of posts, so keep searching until the queue has none that is ready.
    """
    for author in ("n1", "n2"):
        example.begin()
        posts = [_post(example, "n1", "One", delay=4 * DELAY)]
        _await_screen(example, author, 1, 4 * DELAY)
        posts.append(_post(example, author, "Two", delay=DELAY))
        _await_screen(example, "n1", 2, DELAY)
        posts.append(_post(example, "n1", "Three"))
        example.note("The three posts reach n3 in reverse order.")
        _await_delayed_posts(example, 4 * DELAY)
        _expect_screen(example, "n3", *posts)
