"""Replays of nodes that iterate over a set of strings, whose order differs from one Python process to the next.

Such a replay can pass only because its messages left in another order. A line therefore records the hash seed of the
process that found it, and a replay that passes is repeated under that seed. Python does not reveal a seed that it chose
itself, so a line without one is tried under several.

>>> split_hash_seed("eNqLNtQx.7")
('eNqLNtQx', 7)
"""

import os
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ds101.canonical.set_uses import may_obtain_a_set
from ds101.model.mode import current_mode

SEPARATOR = "."  # The encoding of a trial has no such character.
GUESSED_SEEDS = (0, 1, 2, 3)  # The course and its grader use 0. Together, these give both orders of almost any pair.
UNKNOWN_ORDER = (
    "The nodes depend on the order of a set, which differs between Python processes, so this may not be the run that "
    "failed. Iterate over sorted(the_set), or set PYTHONHASHSEED before you search, so that the line can record it."
)


def own_hash_seed() -> int | None:
    """Return the hash seed of this process, or None if Python chose it."""
    setting = os.environ.get("PYTHONHASHSEED", "")
    return int(setting) if setting.isdecimal() else None


def hash_seed_to_record(classes: Any) -> int | None:
    """Return the hash seed that a line needs for a run of these node classes in this process, if it is known."""
    return own_hash_seed() if own_hash_seed() is not None and may_depend_on_hashes(classes) else None


def with_hash_seed(encoded_trial: str, hash_seed: int | None) -> str:
    """Append a hash seed to the text of `Trial.line`."""
    return encoded_trial if hash_seed is None else f"{encoded_trial}{SEPARATOR}{hash_seed}"


def split_hash_seed(line: str) -> tuple[str, int | None]:
    """Return the text of `Trial.line` and the hash seed that follows it, if any."""
    encoded_trial, _, hash_seed = line.strip().partition(SEPARATOR)
    return encoded_trial, int(hash_seed) if hash_seed.isdecimal() else None


def may_depend_on_hashes(classes: Any) -> bool:
    """Return whether the code of some node classes can obtain a set. A lab accepts any order, so it is never asked."""
    return current_mode().probes_order and may_obtain_a_set(classes)


def under_other_hash_seeds[T](
    recorded: int | None, function: Callable[..., T], *arguments: Any
) -> Iterator[tuple[int, T]]:
    """Call a function under the recorded hash seed, or else under several. Yield each seed with its result."""
    from ds101.simulation.other_interpreter import call_with_hash_seed  # A browser has no processes to import.

    candidates = GUESSED_SEEDS if recorded is None else (recorded,)
    seeds = [seed for seed in candidates if seed != own_hash_seed()]
    with ThreadPoolExecutor() as pool:
        yield from zip(
            seeds, pool.map(lambda seed: call_with_hash_seed(seed, function, *arguments), seeds), strict=True
        )
