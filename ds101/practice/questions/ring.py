"""A question about consistent hashing, solved by marking the arcs of its diagram."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import pairwise
from math import cos, sin, tau

from ds101.examples.sharding import HASH_RANGE, ring_points, stable_hash
from ds101.practice.figure import Figure, Point
from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import Part, Question, listed
from ds101.practice.randomness import Dice

SIZE = 100
VIRTUAL_NODES = 2
MIN_DISTANCE = 5  # Labels of closer points would overlap.
KEYS = 8


def _position(hashed: int) -> int:
    return hashed * SIZE // HASH_RANGE


def _place(position: float, radius: float) -> Point:
    return 120 + radius * sin(tau * position / SIZE), 115 - radius * cos(tau * position / SIZE)


def _figure(points: list[tuple[int, str]]) -> Figure:
    labels = [f"{server} at {position}" for position, server in points]
    figure = Figure(240, 230, f"A hash ring with {listed(labels)}.")
    figure.circle((120, 115), 88)
    figure.text((120, 107), "Positions")
    figure.text((120, 123), "run clockwise")
    for position, server in points:
        figure.circle(_place(position, 88), 4, "black")
        figure.text(_place(position, 104), server)
        figure.text(_place(position, 72), str(position))
    return figure


def _owners(points: Sequence[tuple[int, str]]) -> dict[int, str]:
    """Label each position of the diagram with the server at the end of its arc."""
    return {
        (start + step) % SIZE: server
        for (start, _), (end, server) in pairwise([points[-1], *points])
        for step in range(1, (end - start) % SIZE + 1)
    }


def hash_ring(dice: Dice, screen: Screen) -> Question:
    """Ask how many keys move when a server with two virtual nodes joins."""
    count = dice.between(1, 5)
    while True:
        # The ring hashes the servers' names, so different names give different positions.
        servers = [str(dice.between(0, 10**9)) for _ in range(4)]
        names = dict(zip(servers, ("n1", "n2", "n3", "n4"), strict=True))
        points = [(_position(hashed), names[server]) for hashed, server in ring_points(tuple(servers), VIRTUAL_NODES)]
        taken = [position for position, _ in points]
        if any(b - a < MIN_DISTANCE for a, b in pairwise([*taken, taken[0] + SIZE])):
            continue
        keys = dict.fromkeys(_position(stable_hash(dice.between(0, 10**9))) for _ in range(3 * KEYS))
        free = sorted([position for position in keys if position not in taken][:KEYS])
        before = _owners([point for point in points if point[1] != "n4"])
        after = _owners(points)
        moves = {position: before[position] for position in free if after[position] == "n4"}
        if len(free) == KEYS and len(moves) == count and screen.passes(count, points, free):
            break
    arcs = [f"after {taken[index - 1]} up to {end}" for index, (end, server) in enumerate(points) if server == "n4"]
    return Question(
        f"Three servers use consistent hashing on a ring with positions 0 to {SIZE - 1}, and each has two virtual "
        f"nodes. A key belongs to the next server clockwise. Eight keys hash to the positions {listed(free)}.",
        f"Server n4 joins with virtual nodes at {listed(end for end, server in points if server == 'n4')}. How many of "
        "the keys move to another server?",
        len(moves),
        [
            f"Each new virtual node takes over the arc that ends at it, so n4 owns the positions {listed(arcs)}, going "
            "clockwise.",
            f"These arcs contain {listed(f'{position} (from {server})' for position, server in moves.items())}. No "
            "other key moves.",
        ],
        figure=_figure([point for point in points if point[1] != "n4"]),
        mistakes=screen.answers(points, free),
        parts=[Part("Keys that move")],
    )


def _moved(distance: Callable[[int], int], points: Sequence[tuple[int, str]], keys: Sequence[int]) -> int:
    """Count the keys that n4 owns, if a key belongs to the point whose clockwise offset has the least `distance`."""
    return sum(
        min((distance((position - key) % SIZE), server) for position, server in points)[1] == "n4" for key in keys
    )


def _moved_without_wrapping(points: Sequence[tuple[int, str]], keys: Sequence[int]) -> int:
    last, _ = max(points)
    owners = _owners(points)
    return sum(owners[min(key, last)] == "n4" for key in keys)


MOVES = (
    Misconception("A server owns the arc that starts at it.", partial(_moved, lambda offset: SIZE - offset)),
    Misconception("A key belongs to the nearest server.", partial(_moved, lambda offset: min(offset, SIZE - offset))),
    Misconception("Exactly a quarter of the keys move.", lambda points, keys: KEYS // 4, KEYS // 4),
    Misconception("Keys beyond the highest virtual node belong to that node.", _moved_without_wrapping, since=3),
)
