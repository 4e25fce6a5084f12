"""A correct solution of lab05 whose design differs from the reference in every task.

The Lamport clock stores its next timestamp and counts in tens, the vector clock is a list, and ties are broken in
reverse order of the nodes. The chat has no hold-back queue, because each message carries its author's whole screen
("no-waiting" causal broadcast: Cachin, Guerraoui and Rodrigues, 2011, section 3.9).
"""

from ds101 import Message, on
from ds101.labs.lab05 import Room, Stamped


class LamportClock:
    def __init__(self) -> None:
        self.next = 10

    def tick(self) -> int:
        now, self.next = self.next, self.next + 10
        return now

    send = tick

    def receive(self, time: int) -> int:
        if time >= self.next:
            self.next = time + 1
        return self.tick()


class VectorClock:
    def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
        self.names = list(nodes)
        self.own_index = self.names.index(me)
        self.numbers = [0] * len(nodes)

    def tick(self) -> dict[str, int]:
        return self.receive({})

    def send(self) -> dict[str, int]:
        return self.receive({})

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        self.numbers[self.own_index] += 1
        received = [vector.get(name, 0) for name in self.names]
        self.numbers = [max(pair) for pair in zip(self.numbers, received, strict=True)]
        return dict(zip(self.names, self.numbers, strict=True))


def relation(a: dict[str, int], b: dict[str, int]) -> str:
    first_is_ahead = any(a[node] > b[node] for node in a)
    second_is_ahead = any(b[node] > a[node] for node in a)
    relations = {(False, False): "same", (False, True): "before", (True, False): "after", (True, True): "concurrent"}
    return relations[first_is_ahead, second_is_ahead]


def total_order(log: list[Stamped]) -> list[Stamped]:
    ordered: list[Stamped] = []
    for line in log:
        later = [index for index, other in enumerate(ordered) if (other.time, line.node) > (line.time, other.node)]
        ordered.insert(later[0] if later else len(ordered), line)
    return ordered


class Entry(Message):
    author: str
    number: int
    text: str


class Screen(Message):
    entries: tuple[Entry, ...]


class CausalBroadcast(Room):
    def start(self) -> None:
        self.screen: list[Entry] = []

    def say(self, text: str) -> None:
        number = sum(entry.author == self.id for entry in self.screen)
        self.show(Entry(self.id, number, text))
        self.broadcast(Screen(tuple(self.screen)))

    @on(Screen)
    def receive_screen(self, screen: Screen, sender: str) -> None:
        for entry in screen.entries:
            if entry not in self.screen:
                self.show(entry)

    def show(self, entry: Entry) -> None:
        self.screen.append(entry)
        self.deliver(entry.author, entry.text)
