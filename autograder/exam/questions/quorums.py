"""Questions about the sizes of quorums. Every configuration is close to the boundary between right and wrong."""

from __future__ import annotations

from autograder.exam.question import Question, subset, subsets
from autograder.exam.randomness import Dice

NAMES = ("X", "Y", "Z")


def read_write_quorums(dice: Dice) -> Question:
    """Ask in which of three stores every read quorum intersects every write quorum."""
    stores, worked, intersecting = [], [], []
    for name, n in zip(NAMES, dice.sample(range(4, 12), 3), strict=True):
        w = dice.between(2, n - 2)
        r = n - w + dice.choice((-1, 0, 0, 1, 1, 2))
        stores.append((name, n, w, r))
        if r + w > n:
            intersecting.append(name)
            worked.append(f"{name}: R + W = {r + w} exceeds N = {n}, so the two quorums must share a replica.")
        else:
            worked.append(
                f"{name}: R + W = {r + w} does not exceed N = {n}. A write can use the first {w} replicas while a read "
                f"uses the last {r}."
            )
    return Question(
        "Each of three stores keeps a value on N replicas. Any W of the replicas form a write quorum, and any R of "
        "them form a read quorum.",
        "In which of the stores does every read quorum intersect every write quorum?",
        subset(intersecting),
        worked,
        subsets(NAMES),
        [("Store", "N", "W", "R"), *stores],
    )


def byzantine_quorums(dice: Dice) -> Question:
    """Ask which of three clusters have a quorum size that is both safe and live."""
    clusters, worked, working = [], [], []
    for name, f in zip(NAMES, dice.sample(range(1, 5), 3), strict=True):
        should_work = dice.flip()
        while True:
            n = 3 * f + dice.between(0, 4)
            q = n - f + dice.between(-2, 1)
            is_safe, is_live = 2 * q - n >= f + 1, q <= n - f
            if 2 * q > n and (is_safe or is_live) and (is_safe and is_live) == should_work:
                break
        clusters.append((name, n, f, q))
        working += [name] * (is_safe and is_live)
        worked.append(
            f"{name} is {'safe' if is_safe else 'not safe'}: the smallest overlap is 2q − n = {2 * q - n}, and it must "
            f"be at least f + 1 = {f + 1}. It is {'live' if is_live else 'not live'}: n − f = {n - f} nodes are "
            f"correct, and a quorum needs {q}."
        )
    return Question(
        "Each of three clusters has n nodes, of which up to f may have Byzantine faults. Any q nodes form a quorum. A "
        "cluster is safe if every two quorums have a correct node in common, and live if a quorum can still be formed "
        "when the faulty nodes stay silent.",
        "Which of the clusters are both safe and live?",
        subset(working),
        worked,
        subsets(NAMES),
        [("Cluster", "n", "f", "q"), *clusters],
    )
