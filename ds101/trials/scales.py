"""Random sizes on logarithmic scales, random subsets, boundary values, and values that repeat.

>>> random = Random(1)
>>> sizes = sorted(log_int(random, 1, 1000) for _ in range(1000))
>>> sizes[500] < 10, sizes[-1] > 500
(True, True)
"""

from collections.abc import Callable, Sequence
from random import Random

# The strings of one family are easy to confuse: by a prefix match, by sorting, or when they are joined into one key.
STRING_FAMILIES = (
    ("x", "y", "z", "v", "w"),
    ("a", "ab", "abc", "b", "bc"),
    ("k1", "k10", "k11", "k2", "k9"),
    ("", "0", " ", "None", "00"),
    ("a/b", "a", "a:b", "a b", "a,b", "a.b", "a-b", "a|b"),
    ("tea", "Tea", "tea ", "thé", "茶"),
    ("n1", "n1/1", "n1:1", "1", "n10"),
    ("state", "log", "term", "data", "value"),
)
BOUNDARY_INTEGERS = (0, 1, -1, 2, 9, 10, 11, 99, 100, -10, 2**31, 2**53 + 1)
SAME_VALUE_CHANCE = 0.2  # A write repeats the previous value of its key, instead of changing it.


def on_log_scale(position: float, low: float, high: float) -> float:
    """Map a position from 0 to 1 to a number from `low` to `high`, so that each factor of ten is equally wide."""
    # Rounding hides the differences between the platforms' implementations of `pow`.
    return float(f"{low * (high / low) ** position:.4g}")


def log_uniform(random: Random, low: float, high: float) -> float:
    """Draw a number between two positive bounds, such that each order of magnitude is equally likely."""
    return on_log_scale(random.random(), low, high)


def size_at(position: float, low: int, high: int) -> int:
    """Map a position from 0 to 1 to an integer from `low` to `high`. Most positions give a small one."""
    return min(high, low - 1 + int(on_log_scale(position**2, 1, high - low + 2)))


def log_int(random: Random, low: int, high: int) -> int:
    """Draw an integer from `low` to `high`, inclusive. It is usually small and occasionally close to `high`."""
    return size_at(random.random(), low, high)


def subset[Item](random: Random, items: Sequence[Item]) -> list[Item]:
    """Draw a subset, which is not empty unless `items` is. Small and large subsets are equally likely."""
    chosen = random.sample(range(len(items)), random.randint(1, len(items))) if items else []
    return [items[index] for index in sorted(chosen)]


def similar_strings(random: Random, max_count: int = 5) -> list[str]:
    """Draw a few distinct strings that are easy to confuse, for use as one trial's keys or values."""
    family = random.choice(STRING_FAMILIES)
    count = min(max_count, random.choice((1, 2, 2, 3, 3, random.randint(1, max_count))))
    pool = [*family[:3], *random.sample(family[3:], len(family) - 3)]
    pool[:3] = random.sample(pool[:3], 3)
    return [*pool, *(f"{family[0]}{number}{number}{number}" for number in range(count))][:count]


def repeating_values(random: Random) -> Callable[[str], str]:
    """Return a function that draws the next value to write to a key, from the two or three values of one trial.

    Unique values show which write a read has seen, but they hide a bug that compares values instead of versions. These
    values mostly alternate, so that a key returns to an earlier value (the ABA problem). A few come twice in a row.
    """
    values = random.sample(random.choice(STRING_FAMILIES), random.choice((2, 2, 2, 3)))
    latest: dict[str, str] = {}

    def next_value(key: str) -> str:
        if key not in latest or random.random() >= SAME_VALUE_CHANCE:
            latest[key] = random.choice([value for value in values if value != latest.get(key)])
        return latest[key]

    return next_value


def boundary_integer(random: Random) -> int:
    """Draw an integer that is often 0, ±1, or close to a power of ten or two."""
    return random.choice(BOUNDARY_INTEGERS) if random.random() < 0.7 else random.randint(-1000, 1000)
