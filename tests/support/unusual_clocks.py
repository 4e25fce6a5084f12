"""Correct clocks for lab05 that store their state in unusual places."""

from typing import Any


class LamportClock:
    __slots__ = ["time"]

    def __init__(self) -> None:
        self.time = 0

    def tick(self) -> int:
        return self.receive(0)

    def receive(self, time: int) -> int:
        self.time = max(self.time, time) + 1
        return self.time

    send = tick


class CountingVectorClock(dict[str, int]):
    def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
        super().__init__(dict.fromkeys(nodes, 0))
        self.me = me

    def tick(self) -> dict[str, int]:
        return self.receive({})

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        self.update({node: max(self[node], vector[node]) for node in vector})
        self[self.me] += 1
        return dict(self)

    send = tick


class SeenBy:
    """A clock's vector, with a reference back to the clock that owns it."""

    def __init__(self, clock: Any) -> None:
        self.clock, self.latest = clock, dict.fromkeys(clock.nodes, 0)

    def take(self, vector: dict[str, int]) -> dict[str, int]:
        self.latest.update({node: max(self.latest[node], vector[node]) for node in vector})
        self.latest[self.clock.me] += 1
        return dict(self.latest)


class DelegatingVectorClock:
    def __init__(self, me: str, nodes: tuple[str, ...]) -> None:
        self.me, self.nodes = me, nodes
        self.seen = SeenBy(self)

    def tick(self) -> dict[str, int]:
        return self.seen.take({})

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        return self.seen.take(vector)

    send = tick


for _clock in (CountingVectorClock, DelegatingVectorClock):
    _clock.__name__ = "VectorClock"  # The lab identifies the parts of a solution by name.
CLOCKS = (LamportClock, CountingVectorClock, DelegatingVectorClock)
