"""A correct solution of lab05 with a third design.

The clocks store local and received counts separately, and the log is sorted in two stable passes. Each post names its
direct predecessors, just as a commit names its parents.
"""

from ds101 import Message, on
from ds101.labs.lab05 import Room, Stamped


class LamportClock:
    def __init__(self) -> None:
        self.heard = 0
        self.own = 0

    def tick(self) -> int:
        self.own = max(self.own, self.heard) + 1
        return self.own

    def send(self) -> int:
        return self.tick()

    def receive(self, time: int) -> int:
        self.heard = max(self.heard, time)
        return self.tick()


class VectorClock:
    def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
        self.me = me
        self.events = 0
        self.heard = {node: 0 for node in nodes if node != me}

    def tick(self) -> dict[str, int]:
        self.events += 1
        return {**self.heard, self.me: self.events}

    def send(self) -> dict[str, int]:
        return self.tick()

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        for node in self.heard:
            if vector[node] > self.heard[node]:
                self.heard[node] = vector[node]
        return self.tick()


def relation(a: dict[str, int], b: dict[str, int]) -> str:
    differences = {(a[node] > b[node]) - (a[node] < b[node]) for node in a} - {0}
    if not differences:
        return "same"
    if len(differences) == 2:
        return "concurrent"
    return "before" if differences == {-1} else "after"


def total_order(log: list[Stamped]) -> list[Stamped]:
    return sorted(sorted(log, key=lambda line: line.node), key=lambda line: line.time)


class Note(Message):
    """A post with its own name, and the names of its parents."""

    name: str
    author: str
    text: str
    parents: tuple[str, ...]


class CausalBroadcast(Room):
    def start(self) -> None:
        self.shown: list[str] = []  # The names of the delivered posts.
        self.heads: tuple[str, ...] = ()  # The delivered posts that are not yet parents.
        self.held_back: dict[str, Note] = {}

    def say(self, text: str) -> None:
        note = Note(f"{self.id}/{len(self.shown)}", self.id, text, self.heads)
        self.broadcast(note)
        self.show(note)

    @on(Note)
    def receive_note(self, note: Note, _: str) -> None:
        if note.name in self.shown:
            return
        self.held_back[note.name] = note
        for _round in range(len(self.held_back)):
            for name in sorted(self.held_back):
                if all(parent in self.shown for parent in self.held_back[name].parents):
                    self.show(self.held_back.pop(name))

    def show(self, note: Note) -> None:
        self.shown.append(note.name)
        self.heads = (*(name for name in self.heads if name not in note.parents), note.name)
        self.deliver(note.author, note.text)
