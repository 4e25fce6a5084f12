"""Shrinking: making a failing input as small as possible while it still fails.

`shrink` gets its candidates from the caller, and `shrink_sequence` generates them by removing parts of a sequence.

>>> shrink(7, lambda n: (n // 2, n - 1), lambda n: n > 2, range(100))
3
>>> shrink_sequence([*"abcdef"], lambda rest: (rest, rest) if {"b", "e"} <= {*rest} else None)
['b', 'e']
"""

from collections.abc import Callable, Iterable, Sequence


def shrink[Failure](
    failing: Failure,
    smaller: Callable[[Failure], Iterable[Failure]],
    fails: Callable[[Failure], bool],
    tries: Iterable[object],
) -> Failure:
    """Greedily replace a failing input with the first smaller candidate that also fails.

    Args:
        failing: An input that is known to fail.
        smaller: A function that yields smaller variants of an input.
        fails: A function that returns whether an input fails.
        tries: The budget. Each candidate consumes one item.

    Returns:
        The current input, once none of its candidates fail or the budget is exhausted.
    """
    budget = iter(tries)
    while True:
        candidate = next(
            (variant for _, variant in zip(budget, smaller(failing), strict=False) if fails(variant)), None
        )
        if candidate is None:
            return failing
        failing = candidate


def shrink_sequence[Part, Failure](
    parts: Sequence[Part], attempt: Callable[[Sequence[Part]], tuple[Failure, Sequence[Part]] | None]
) -> Failure | None:
    """Minimize a failing sequence by delta debugging.

    This removes halves of the sequence first, and then smaller and smaller chunks (Zeller and Hildebrandt, "Simplifying
    and Isolating Failure-Inducing Input", 2002).

    Args:
        parts: The sequence.
        attempt: A function that runs a subsequence. It returns the failure together with the parts that were needed to
            produce it, or None if there was no failure.

    Returns:
        The failure of a subsequence from which no single part can be removed, or None if the whole sequence passes.
    """
    best = attempt(parts)
    if best is None:
        return None
    size = max(1, len(best[1]) // 2)
    while True:
        begin, before = 0, best
        while begin < len(best[1]):
            shorter = attempt([*best[1][:begin], *best[1][begin + size :]])
            if shorter is None:
                begin += size
            else:
                best = shorter
        if size == 1 and best is before:
            return best[0]
        size = max(1, size // 2)
