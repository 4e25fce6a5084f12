"""Seeded protocols for the model checker, whose nodes follow a random table of actions."""

from random import Random

from ds101 import Message, Node, Timer, on

VALUES = range(3)
TIMER_RANGE = (1, 2)  # The ranges of all timers overlap, so they can fire in any order.
LOCAL_ACTIONS = ("count", "count", "reset", "store", "remember", "arm", "disarm")
SINGLE_SENDS = ("reply", "reply twice", "forward", "send to any", "send to self")


class Note(Message):
    hops: int  # The number of further messages that this one may cause in a row.
    about: str


class Ask(Message):
    pass


class Answer(Message):
    value: int
    friend: str


class Tick(Timer):
    about: str


def protocol(random: Random, *, broadcasts: bool, raises: bool) -> type[Node]:
    """Return a node class that treats all names alike, except for the order in which it broadcasts.

    Args:
        random: The source of the table.
        broadcasts: Whether a handler may send to all peers.
        raises: Whether one entry of the table raises an exception.
    """
    sends = (*SINGLE_SENDS, *["broadcast"] * 2 * broadcasts)
    table = {
        (event, value): (*random.sample(LOCAL_ACTIONS, random.randrange(4)), *random.sample(sends, random.randrange(2)))
        for event in ("note", "tick", "ask")
        for value in VALUES
    }
    table["tick", 0] = (random.choice(("count", "store")), "broadcast" if broadcasts else "send to any")
    table["note", 0] = ("count", *table["note", 0])
    if raises:
        table[random.choice(("note", "tick")), random.choice(VALUES[1:])] = ("raise",)
    start = random.choice((("arm",), ("arm", "store", "broadcast" if broadcasts else "send to self")))

    class Generated(Node):
        def start(self):
            self.value, self.friend = self.storage.get("value", 0), self.id
            self.act(start, self.id, hops=1)

        @on(Note)
        def note(self, note, sender):
            self.act(table["note", self.value], sender, note.hops)

        @on(Tick)
        def tick(self, tick):
            self.act(table["tick", self.value], tick.about, hops=2)

        @on(Ask)
        def ask(self, _, client):
            self.act(table["ask", self.value], self.friend, hops=1)
            self.send(client, Answer(self.value, self.friend))

        def act(self, actions, other, hops):
            for action in actions:
                if action in LOCAL_ACTIONS:
                    self.change(action, other)
                elif action == "raise":
                    raise ArithmeticError("This entry of the table fails.")
                elif hops:
                    for receiver in self.receivers(action, other):
                        self.send(receiver, Note(hops - 1, self.friend))

        def change(self, action, other):
            if action == "count":
                self.value = (self.value + 1) % len(VALUES)
            elif action == "reset":
                self.value = 0
            elif action == "store":
                self.storage["value"] = self.value
            elif action == "remember":
                self.friend = other
            elif action == "arm":
                self.set_timer(Tick(other), after=TIMER_RANGE)
            else:
                self.cancel_timer(Tick(other))

        def receivers(self, action, other):
            if action == "send to any":
                return [self.random.choice(self.peers)]
            return {
                "reply": [other],
                "reply twice": [other, other],
                "forward": [self.friend],
                "send to self": [self.id],
                "broadcast": self.peers,
            }[action]

    return Generated


def resending_protocol(random: Random, **_: bool) -> type[Node]:
    """Return a node class in which n1 keeps sending a note. Each receiver changes its value by a random table."""
    after_note = [random.choice((1, 1, 2)), *(random.choice((value, value, *VALUES)) for value in VALUES[1:])]
    acknowledges = [random.random() < 0.8 for _ in VALUES]
    stops = random.random() < 0.6

    class Resending(Node):
        def start(self):
            self.value = 0
            if self.id == "n1":
                self.tick(Tick("n2"))

        @on(Tick)
        def tick(self, tick):
            self.send(tick.about, Note(1, self.id))
            self.set_timer(tick, after=TIMER_RANGE)

        @on(Note)
        def note(self, note, sender):
            if note.hops:
                self.value = after_note[self.value]
                if acknowledges[self.value]:
                    self.send(sender, Note(0, self.id))
            elif stops:
                self.cancel_timer(Tick(sender))

        @on(Ask)
        def ask(self, _, client):
            self.send(client, Answer(self.value, self.id))

    return Resending
