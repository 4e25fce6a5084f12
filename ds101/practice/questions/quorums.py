"""Questions about the sizes of quorums."""

from collections.abc import Callable, Sequence

from ds101.practice.misconception import Misconception, Screen
from ds101.practice.question import ALL, CASES, NONE, Part, Question, subset, subsets
from ds101.practice.randomness import Dice

Store = tuple[str, int, int, int]  # The name, N, W and R.


def _stores_where(rule: Callable[[int, int, int], bool]) -> Callable[[Sequence[Store]], str]:
    return lambda stores: subset([name for name, n, w, r in stores if rule(n, w, r)])


_intersecting = _stores_where(lambda n, w, r: r + w > n)
READ_WRITE = (
    Misconception("R + W = N is enough.", _stores_where(lambda n, w, r: r + w >= n), ALL),
    Misconception("Both quorums must be majorities.", _stores_where(lambda n, w, r: 2 * min(r, w) > n), NONE),
    Misconception(
        "Only the write quorum matters, and it must be a majority.", _stores_where(lambda n, w, r: 2 * w > n)
    ),
)


def random_stores(dice: Dice) -> list[Store]:
    """Draw three stores that are close to the boundary between right and wrong."""
    stores = []
    for name, n in zip(CASES, dice.sample(range(4, 12), 3), strict=True):
        w = dice.between(2, n - 2)
        stores.append((name, n, w, n - w + dice.choice((-1, 0, 0, 1, 1, 2))))
    return stores


def intersection_question(stores: Sequence[Store], screen: Screen) -> Question:
    """Ask in which of the stores every read quorum intersects every write quorum."""
    return Question(
        "Each of three stores keeps a value on N replicas. Any W of the replicas form a write quorum, and any R of "
        "them form a read quorum.",
        "In which of the stores does every read quorum intersect every write quorum?",
        _intersecting(stores),
        [
            f"{name}: R + W = {r + w} exceeds N = {n}, so the two quorums must share a replica."
            if r + w > n
            else f"{name}: R + W = {r + w} does not exceed N = {n}. A write can use the first {w} replicas while a "
            f"read uses the last {r}."
            for name, n, w, r in stores
        ],
        subsets(CASES),
        [("Store", "N", "W", "R"), *stores],
        mistakes=screen.answers(stores),
    )


def read_write_quorums(dice: Dice, screen: Screen) -> Question:
    """Ask about three stores, with every option equally likely to be correct."""
    wanted = dice.choice(subsets(CASES))
    while True:
        stores = random_stores(dice)
        if _intersecting(stores) == wanted and screen.passes(wanted, stores):
            return intersection_question(stores, screen)


BYZANTINE = (
    Misconception("Any quorum of 2f + 1 is safe, whatever n is.", lambda n, f: (2 * f + 1, n - f)),
    Misconception("Any majority is safe.", lambda n, f: (n // 2 + 1, n - f)),
    Misconception("A quorum must have exactly n − f nodes.", lambda n, f: (n - f, n - f)),
    Misconception("An overlap of f nodes is enough.", lambda n, f: ((n + f + 1) // 2, n - f)),
    Misconception("Faulty nodes can be relied on to answer.", lambda n, f: ((n + f) // 2 + 1, n)),
)


def byzantine_quorums(dice: Dice, screen: Screen) -> Question:
    """Ask for the range of quorum sizes that are both safe and live, in a cluster with more than 3f + 1 nodes."""
    while True:
        f = dice.between(2, 20)
        n = dice.between(3 * f + 2, 99)
        smallest, largest = (n + f) // 2 + 1, n - f
        if screen.passes((smallest, largest), n, f):
            break
    return Question(
        f"A cluster has n = {n} nodes, of which up to f = {f} may have Byzantine faults. Any q nodes form a quorum. "
        "The cluster is safe if every two quorums have a correct node in common, and live if a quorum can still be "
        "formed when the faulty nodes stay silent.",
        "For which q is the cluster both safe and live? Give the range in the form [smallest, largest].",
        (smallest, largest),
        [
            f"Two quorums share at least 2q − n nodes, which must be at least f + 1 = {f + 1}, so q ≥ {smallest}.",
            f"The n − f = {largest} correct nodes must be able to form a quorum alone, so q ≤ {largest}.",
        ],
        mistakes=screen.answers(n, f),
        parts=[Part("Smallest q", "nodes"), Part("Largest q", "nodes")],
    )
