"""Small, explicitly constructed traces for testing the diagrams."""

import random
from collections.abc import Sequence
from typing import Any

from ds101.trace import Event, Trace, base_name


class Run:
    """A trace builder with a manual clock. Methods return the new event, so that it can be a later event's cause."""

    def __init__(self, *nodes: str) -> None:
        self.nodes = nodes
        self.now = 0.031
        self.events: list[Event] = []
        self._numbers: dict[str, int] = {}

    def event(self, kind: str, node: str, cause: Event | None = None, **fields: Any) -> Event:
        number = self._numbers[node] = self._numbers.get(node, 0) + 1
        at = fields.pop("at", self.now)
        self.now = max(self.now, at)
        event = Event(f"{node}.{number}", kind, at, node, number, cause.id if cause else None, **fields)
        self.events.append(event)
        return event

    def send(self, src: str, dst: str, type_: str, cause: Event | None = None, **body: Any) -> Event:
        return self.event("send", base_name(src), cause, src=src, dst=dst, type=type_, body=body)

    def deliver(self, sent: Event, after: float = 0.0002) -> Event:
        self.now += after
        node = base_name(sent.dst)
        return self.event("deliver", node, sent, src=sent.src, dst=sent.dst, type=sent.type, body=sent.body)

    def drop(self, sent: Event, reason: str) -> Event:
        return self.event("drop", base_name(sent.src), sent, src=sent.src, dst=sent.dst, type=sent.type, detail=reason)

    def message(self, src: str, dst: str, type_: str, cause: Event | None = None, **body: Any) -> Event:
        return self.deliver(self.send(src, dst, type_, cause, **body))

    def invoke(self, address: str, type_: str, op: int = 1) -> Event:
        return self.event("invoke", base_name(address), src=address, type=type_, body={"op": op})

    def wait(self, seconds: float) -> None:
        self.now += seconds

    def trace(self, cut: int = 0) -> Trace:
        return Trace(self.events, self.nodes, cut)


def call_and_reply() -> Trace:
    """Build a run in which ada greets n1, which forwards her name to n2 and n3 and then replies."""
    run = Run("n1", "n2", "n3", "ada")
    for node in ("n1", "n2", "n3"):
        run.event("start", node)
    run.wait(0.004)
    invocation = run.invoke("ada.1", "Greet")
    delivery = run.message("ada.1", "n1", "Greet", invocation, name="Ada")
    two, three = (run.send("n1", node, "Remember", delivery, name="Ada") for node in ("n2", "n3"))
    at_two, at_three = run.deliver(two), run.deliver(three, 0.00005)
    back_two, back_three = run.send("n2", "n1", "Done", at_two), run.send("n3", "n1", "Done", at_three)
    run.deliver(back_two)
    end = run.deliver(back_three)
    run.event("log", "n1", end, detail="both remember Ada")
    reply = run.send("n1", "ada.1", "Greeting", end, text="hello Ada, this is n1")
    run.deliver(reply)
    run.event("ok", "ada", invocation, detail="Greeting(text='hello Ada, this is n1')")
    return run.trace()


def lost_reply() -> Trace:
    """Build a run in which the bank moves the money, the reply is lost, and ada retries."""
    run = Run("n1", "ada")
    invocation = run.invoke("ada.1", "Move")
    delivery = run.message("ada.1", "n1", "Move", invocation, amount=10)
    run.drop(run.send("n1", "ada.1", "Moved", delivery, amount=10, balance=90), "chosen")
    run.wait(0.1)
    run.event("info", "ada", invocation, type="Move", detail="Timeout after 0.1 s")
    run.wait(0.0001)
    retry = run.invoke("ada.2", "Move")
    delivery = run.message("ada.2", "n1", "Move", retry, amount=10)
    run.deliver(run.send("n1", "ada.2", "Moved", delivery, amount=10, balance=80))
    run.event("ok", "ada", retry, detail="Moved(amount=10, balance=80)")
    return run.trace()


def partition_and_heal() -> Trace:
    """Build a run in which n2 and n3 continue while n1 is partitioned from them, until the partition heals."""
    run = Run("n1", "n2", "n3")
    run.message("n1", "n2", "Ping", number=1)
    run.wait(0.01)
    run.event("partition", "", body={"sides": [["n1"], ["n2", "n3"]], "one_way": False, "fault": "p1"})
    run.wait(0.01)
    for node in ("n2", "n3"):
        run.drop(run.send("n1", node, "Ping", number=2), "partition")
    run.wait(0.0011)
    run.drop(run.send("n3", "n1", "Ping", number=7), "partition")
    delivery = run.message("n2", "n3", "Ping", number=3)
    run.message("n3", "n2", "Pong", delivery, number=3)
    run.event("log", "n2", detail="n1 has not answered for 50 ms: continuing without it")
    run.wait(0.5)
    run.event("heal", "", body={"fault": "p1"})
    delivery = run.message("n1", "n3", "Ping", number=4)
    run.message("n3", "n1", "Pong", delivery, number=4)
    return run.trace()


def crash_and_restart() -> Trace:
    """Build a run in which n2 crashes, misses a message and restarts, while n3 is paused for a while."""
    run = Run("n1", "n2", "n3")
    run.message("n1", "n2", "Put", key="x", value=1)
    run.event("crash", "n2", detail="killed")
    run.wait(0.003)
    run.drop(run.send("n1", "n2", "Put", key="x", value=2), "n2 is down")
    run.event("pause", "n3")
    request = run.send("n1", "n3", "Put", key="x", value=2)
    run.wait(0.25)
    restart = run.event("restart", "n2")
    run.event("log", "n2", restart, detail="recovered x = 1")
    run.wait(0.05)
    run.event("resume", "n3")
    delivery = run.deliver(request)
    run.event("print", "n3", delivery, detail="storing x = 2")
    run.message("n3", "n1", "Stored", delivery, key="x")
    run.message("n1", "n2", "Put", key="x", value=2)
    run.event("error", "n2", run.events[-1], detail="KeyError: 'y'   cell [3], line 5, in put")
    run.event("crash", "n2", run.events[-1], detail="its handler raised KeyError")
    return run.trace()


def heartbeats(rounds: int = 25, terms: int = 1, nodes: int = 5, seed: int = 1) -> Trace:
    """Build a Raft leader's heartbeats, with 2 * (nodes - 1) messages per round and replies in random order."""
    random_ = random.Random(seed)
    names = [f"n{number}" for number in range(1, nodes + 1)]
    run = Run(*names)
    _election(run, names)
    for number in range(rounds):
        run.wait(0.05)
        due = run.event("fire", "n1", type="HeartbeatDue")
        term = 1 + number * terms // rounds if terms > 1 else 1
        sends = [run.send("n1", name, "AppendEntries", due, term=term, entries=[]) for name in names[1:]]
        replies = []
        for sent in random_.sample(sends, len(sends)):
            delivery = run.deliver(sent, random_.uniform(0.00002, 0.0002))
            replies.append(run.send(delivery.node, "n1", "Appended", delivery, term=term, success=True))
        for reply in random_.sample(replies, len(replies)):
            run.deliver(reply, random_.uniform(0.00002, 0.0002))
    return run.trace()


def _election(run: Run, names: Sequence[str]) -> None:
    due = run.event("fire", names[0], type="ElectionTimeout")
    requests = [run.send(names[0], name, "RequestVote", due, term=1) for name in names[1:]]
    votes = []
    for vote_request in requests:
        delivery = run.deliver(vote_request, 0.00006)
        votes.append(run.send(delivery.node, names[0], "Vote", delivery, term=1, granted=True))
    for number, vote in enumerate(votes):
        delivery = run.deliver(vote, 0.00006)
        if number == len(names) // 2 - 1:
            run.event("log", names[0], delivery, detail="elected leader of term 1")


def bank_with_duplicates() -> Trace:
    """Build a run with two concurrent transfers, in which one message is duplicated and another is overtaken."""
    run = Run("bank", "audit", "ada", "bob")
    a, b = run.invoke("ada.1", "Move"), run.invoke("bob.1", "Move")
    from_ada = run.send(
        "ada.1", "bank", "Move", a, source="alice", target="carol", amount=1000, memo="rent for the month of May"
    )
    from_bob = run.send("bob.1", "bank", "Move", b, source="bob", target="alice", amount=25)
    delivery = run.deliver(from_ada)
    entry = run.send("bank", "audit", "Entry", delivery, number=1, amount=1000)
    run.deliver(run.send("bank", "ada.1", "Moved", delivery, balance=0))
    run.event("ok", "ada", a, detail="Moved(balance=0)")
    delivery = run.deliver(from_bob)
    second = run.send("bank", "audit", "Entry", delivery, number=2, amount=25)
    run.deliver(second)
    run.deliver(entry, 0.0004)
    delivery = run.deliver(from_ada, 0.002)
    run.drop(run.send("bank", "ada.1", "Moved", delivery, balance=-1000), "its caller is gone")
    run.send("bank", "audit", "Entry", delivery, number=3, amount=1000)
    reconstructed = Event(
        "bank.77",
        "send",
        run.now,
        "bank",
        77,
        src="bank",
        dst="bob.1",
        type="Moved",
        body={"balance": 25},
        detail="reconstructed",
    )
    run.events.append(reconstructed)
    run.deliver(reconstructed)
    run.event("ok", "bob", b, detail="Moved(balance=25)")
    self_message = run.send("bank", "bank", "Reminder", day="Monday")
    run.deliver(self_message)
    return run.trace()


def chatter(messages: int = 200, nodes: int = 5, seed: int = 7) -> Trace:
    """Build random traffic in which some messages are lost and some are slow."""
    random_ = random.Random(seed)
    names = [f"n{number}" for number in range(1, nodes + 1)]
    run = Run(*names)
    in_flight: list[Event] = []
    for number in range(messages):
        src, dst = random_.sample(names, 2)
        sent = run.send(src, dst, random_.choice(["Gossip", "Update", "Digest"]), version=number, origin=src)
        if random_.random() < 0.05:
            run.drop(sent, "lost")
        else:
            in_flight.append(sent)
        while len(in_flight) > 3 or (in_flight and random_.random() < 0.6):
            run.deliver(in_flight.pop(random_.randrange(len(in_flight))), random_.uniform(0.0001, 0.003))
    for sent in in_flight:
        run.deliver(sent)
    return run.trace()


SAMPLES = {
    "call": call_and_reply,
    "lost": lost_reply,
    "partition": partition_and_heal,
    "crash": crash_and_restart,
    "heartbeats": heartbeats,
    "bank": bank_with_duplicates,
    "chatter": chatter,
}
