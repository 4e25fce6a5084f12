"""The steps of each task. The format of gossip is up to the student, so the steps act only as clients."""

from ds101.checks.related_events import last_event
from ds101.history import Operation
from ds101.labs.lab11.analysis import SPARE_ROUNDS, about_read
from ds101.labs.lab11.given import Add, Count, Done, Look, Remove, Seen, Tell, Total
from ds101.labs.lab11.scenarios import CONVERGENCE_ROUNDS, LONG_PERIOD, MAX_MESSAGES, dissemination_rounds
from ds101.labs.ladders import Example, Ladder
from ds101.labs.ladders.example import NodesOf
from ds101.labs.ladders.headlines import mismatch, shown
from ds101.labs.stages.analysis.message_cost import busiest_handler, itemized
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.text import distinguish
from ds101.trials.system import node_names
from ds101.world.client import PendingCall
from ds101.world.faults import ANY_NODE

NODES = ("n1", "n2", "n3")
LOSSES_SHOWN = 3
LONG_WAIT = 2 * LONG_PERIOD  # A shorter timer cannot explain why an item is late.
RESEND = (
    "Any message can be lost, so keep sending each item, including those from other nodes. Either send your whole "
    "state to a new random peer in every round, or repeat an unacknowledged message after one round."
)
NO_WAITING = "After a restart, reply at once from the stored state. Do not wait for a peer, which may be unreachable."


def _nodes(part: str, n: int = len(NODES)) -> NodesOf:
    return lambda parts: dict.fromkeys(node_names(n), with_settings(parts[part], PERIOD=LONG_PERIOD))


def _isolate(example: Example) -> None:
    """Keep all gossip from arriving, so that a step works while the merge does not suit the state yet."""
    example.partition(*([node] for node in example.world.nodes))


def _gossip(example: Example, rounds: int = CONVERGENCE_ROUNDS) -> None:
    example.note(f"{rounds} rounds pass, with a PERIOD of {LONG_PERIOD:g} s.")
    example.world.wait(rounds * LONG_PERIOD)


def _request(example: Example, node: str, request: Message) -> PendingCall:
    call = example.start(node, request)
    if last_event(example.world.trace.events, kind="restart") and example.reply_to(call) is None:
        example.fail(f"After its restart, {node} sent no reply to the {type(request).__name__}.", hint=NO_WAITING)
    return call


def _update(example: Example, node: str, *requests: Message) -> None:
    for request in requests:
        example.expect_reply(_request(example, node, request), Done)


def _update_if_written(example: Example, *requests: Message) -> bool:
    """Send n1 updates whose handler belongs to another step, and return whether it has acknowledged them."""
    return all(isinstance(example.call("n1", request), Done) for request in requests)


def _update_unheard(example: Example, request: Message) -> None:
    """Update n1 while it only receives gossip, so that its peers' outdated states meet its new one."""
    example.note("Messages from n1 are lost, but those to n1 arrive.")
    example.world.partition(["n1"], ["n2", "n3"], one_way=True)
    _update(example, "n1", request)
    _gossip(example, 10)
    example.heal()
    _gossip(example)


def _expect_items(example: Example, items: list[str], *nodes: str) -> None:
    for node in nodes:
        read = _request(example, node, Look())
        listed = example.expect_reply(read, Seen).items
        if sorted(listed) != sorted(items):
            different = [item for item in (*items, *listed) if listed.count(item) != items.count(item)]
            order = ", in any order" if len(items) > 1 else ""
            headline = f"{node} sent Seen with items={shown(listed)}. It should have had items={items}{order}."
            _fail_with_gossip(example, headline, read.operation, different[0])


def _fail_with_gossip(example: Example, headline: str, read: Operation, item: str) -> None:
    """End the step with the message that first brought an item to the node, or else with the gossip that was lost."""
    events = example.world.trace.events
    carriers = {event.id: event for event in events if event.src and item in repr(list(event.body.values()))}
    arrivals = {event.dst: event for event in reversed(carriers.values()) if event.kind == "deliver"}
    drops = [event for event in carriers.values() if event.kind == "drop"]
    delaying = [drop for drop in drops if drop.dst not in arrivals or drop.at < arrivals[drop.dst].at]
    if read.node in arrivals or item in read.reply.items or not delaying:  # The gossip may encode its items.
        example.fail(headline, about=[*about_read(example.world.trace, read, [item]), arrivals.get(read.node)])
    lost = [carriers[drop.cause] for drop in delaying[-LOSSES_SHOWN:] if drop.cause]
    fired_at = {event.cause: event.at for event in events if event.kind == "fire"}
    timers = [event for event in events if event.kind == "set" and event.cause == lost[0].cause]
    kept = [each for each in timers if each.id in fired_at or not last_event(events, kind="cancel", body=each.body)]
    wait = next((timer for timer in kept if fired_at.get(timer.id, read.began) - timer.at > LONG_WAIT), None)
    example.fail(f"{headline}\nNo message with {item!r} reached {read.node}.", about=[read, wait, lost], hint=RESEND)


def _expect_total(example: Example, amount: int, *nodes: str) -> None:
    for node in nodes:
        read = _request(example, node, Look())
        total = example.expect_reply(read, Total)
        if total.amount != amount:
            example.fail(mismatch(node, total, Total(amount)), about=about_read(example.world.trace, read.operation))


# Task 1

RUMOR_LADDER = Ladder("Rumor", nodes=_nodes("Rumor"))


@RUMOR_LADDER.step
def records_news(example: Example) -> None:
    """Accept a news item.

    Create an empty collection of news items in `start`. When a `Tell` arrives, add its item, and reply with `Done`.
    """
    _isolate(example)
    _update(example, "n1", Tell("fire"))


@RUMOR_LADDER.step
def lists_news(example: Example) -> None:
    """List the news.

    Answer `Look` with `Seen` and a list that has each known item once.
    """
    _isolate(example)
    _expect_items(example, [], "n1")
    if _update_if_written(example, Tell("fire"), Tell("flood"), Tell("fire")):
        _gossip(example, 3)
        _expect_items(example, ["fire", "flood"], "n1")


@RUMOR_LADDER.step
def gossips(example: Example) -> None:
    """Gossip in every round.

    Set a `Round` timer for `self.PERIOD` seconds in `start`. When it fires, send your state in a `Gossip` to one random
    peer, and set the timer again.
    """
    nodes = set(example.begin(_nodes("Rumor", 4)).nodes)  # With three nodes, a broadcast would be within the limit.
    _isolate(example)
    _update_if_written(example, Tell("fire"))
    _gossip(example, 3)
    began = example.world.now
    _gossip(example)
    messages = example.sent(Message, since=began)
    sends = [sent.event for sent in messages if sent.event and sent.receiver in nodes - {sent.sender}]
    if not sends:
        about = [last_event(example.world.trace.events, kind=kind, node="n1") for kind in ("fire", "start")]
        example.fail(f"No node sent a message to a peer in the last {CONVERGENCE_ROUNDS} rounds.", about=about)
    per_node = len(sends) / len(nodes)
    if per_node > MAX_MESSAGES * (CONVERGENCE_ROUNDS + SPARE_ROUNDS + 1):  # As in the graded check, with one Tell.
        average, _ = distinguish(per_node / CONVERGENCE_ROUNDS, MAX_MESSAGES, spec=(".1f", ""))
        example.fail(
            f"The nodes averaged {average} messages per round, but the limit is {MAX_MESSAGES}.\n"
            f"{itemized(example.world.trace, sends)}",
            about=busiest_handler(example.world.trace, sends),
        )


@RUMOR_LADDER.step
def spreads_news(example: Example) -> None:
    """Merge the news that you receive.

    When a `Gossip` arrives, add its items to your own, so that your next rounds pass them on.
    """
    for n in (6, 16):  # In the small cluster, a node can reach all the others in time without their help.
        example.begin(_nodes("Rumor", n)).link(ANY_NODE, ANY_NODE, loss=0.33)
        example.note(f"There are {n} nodes, and a third of the messages between them are lost.")
        _update(example, "n1", Tell("fire"))
        _update(example, "n4", Tell("flood"))
        _gossip(example, dissemination_rounds(n))
        _expect_items(example, ["fire", "flood"], *node_names(n))


# Task 2

TALLY_LADDER = Ladder("Tally", nodes=_nodes("Tally"))


@TALLY_LADDER.step
def counts(example: Example) -> None:
    """Accept a count.

    Keep one entry per node, as in the worked example. Add the amount of a `Count` to your own entry, and reply with
    `Done`. If your `Rumor` has another kind of state, override `start` too.
    """
    _isolate(example)
    _update(example, "n1", Count(100), Count(5))


@TALLY_LADDER.step
def reports_total(example: Example) -> None:
    """Report the total.

    Answer `Look` with a `Total` that adds up all the entries in this node's own state, without asking a peer.
    """
    _isolate(example)
    _expect_total(example, 0, "n1")
    if _update_if_written(example, Count(100), Count(5), Count(5)):
        _gossip(example, 3)
        _expect_total(example, 110, "n1")


@TALLY_LADDER.step
def merges_counts(example: Example) -> None:
    """Merge the counts of all nodes.

    Gossip your entries. Override `listen`, or the helper method that it calls, so that it keeps the larger value of
    each entry.
    """
    _update(example, "n1", Count(100))
    _update(example, "n2", Count(30))
    _gossip(example)
    _expect_total(example, 130, *NODES)
    _update_unheard(example, Count(5))
    _expect_total(example, 135, *NODES)


@TALLY_LADDER.step
def merges_decrements(example: Example) -> None:
    """Support negative amounts.

    The maximum would discard an entry that has decreased. Keep two sums per node, of its increments and of its
    decrements, and merge each one separately.
    """
    _update(example, "n1", Count(5))
    _gossip(example)
    _update_unheard(example, Count(-7))
    _expect_total(example, -2, *NODES)


@TALLY_LADDER.step
def keeps_counts(example: Example) -> None:
    """Keep the counts across a restart.

    Write the state to `self.storage` before you reply with `Done`, and load it in `start`.
    """
    _isolate(example)
    _update(example, "n1", Count(100))
    example.restart("n1")
    _update(example, "n1", Count(5))
    _gossip(example, 3)
    _expect_total(example, 105, "n1")
    _update(example, "n1", Count(-7))
    for _ in range(2):  # The second restart shows whether the first one has left the storage intact.
        example.restart("n1")
        _gossip(example, 3)
        _expect_total(example, 98, "n1")


# Task 3

BASKET_LADDER = Ladder("Basket", nodes=_nodes("Basket"))


@BASKET_LADDER.step
def adds(example: Example) -> None:
    """Accept an addition.

    Record each `Add` under a tag that no other addition has, such as your node's name and a number, and reply with
    `Done`. If you override `start` to add state, call `super().start()` there.
    """
    _isolate(example)
    _update(example, "n1", Add("milk"), Add("bread"))


@BASKET_LADDER.step
def lists_items(example: Example) -> None:
    """List the items.

    Answer `Look` with `Seen`. List each item once and without its tags, even if it has been added twice.
    """
    _isolate(example)
    _expect_items(example, [], "n1")
    if _update_if_written(example, Add("milk"), Add("bread"), Add("milk")):
        _expect_items(example, ["bread", "milk"], "n1")


@BASKET_LADDER.step
def removes(example: Example) -> None:
    """Remove an item.

    Record a tombstone for every addition of the item that you know, and reply with `Done`, even if there is none.
    `Look` skips the additions that have a tombstone.
    """
    _isolate(example)
    _update(example, "n1", Add("milk"), Add("bread"), Add("milk"), Remove("milk"), Remove("tea"))
    _expect_items(example, ["bread"], "n1")


@BASKET_LADDER.step
def spreads_additions(example: Example) -> None:
    """Spread the additions.

    Gossip your additions, and merge those of a peer into your own. If `Rumor` does not send or merge that state,
    override `gossip`, `listen` or their helpers. An override needs no new `@on`.
    """
    _update(example, "n1", Add("milk"))
    _update(example, "n2", Add("bread"))
    _gossip(example)
    _expect_items(example, ["bread", "milk"], *NODES)


@BASKET_LADDER.step
def spreads_removals(example: Example) -> None:
    """Spread the removals.

    Gossip the tombstones too. In a merge, a tombstone wins over its addition, whichever of the two nodes has it.
    """
    spreads_additions(example)
    _update_unheard(example, Remove("bread"))
    _expect_items(example, ["milk"], *NODES)


@BASKET_LADDER.step
def lets_addition_win(example: Example) -> None:
    """Let a concurrent addition win.

    Give every `Add` a new tag, even if the item is already in the basket. A tombstone cancels only the tag that it
    names.
    """
    _update(example, "n1", Add("milk"))
    _gossip(example)
    _isolate(example)
    _update(example, "n1", Add("milk"))
    _update(example, "n2", Remove("milk"))
    _expect_items(example, [], "n2")
    example.heal()
    _gossip(example)
    _expect_items(example, ["milk"], *NODES)


@BASKET_LADDER.step
def keeps_basket(example: Example) -> None:
    """Keep the basket across a restart.

    Write the state to `self.storage` before you reply with `Done`, and load it in `start`. Do not reuse a tag
    after a restart.
    """
    _isolate(example)
    _update(example, "n1", Add("milk"), Add("bread"))
    kept = ["bread"] if _update_if_written(example, Remove("milk")) else ["bread", "milk"]
    example.restart("n1")
    _expect_items(example, kept, "n1")
    _update(example, "n1", Add("milk"), Add("tea"))  # A reused tag meets the old tombstone, or replaces the bread.
    _expect_items(example, ["bread", "milk", "tea"], "n1")
    example.restart("n1")
    _expect_items(example, ["bread", "milk", "tea"], "n1")
