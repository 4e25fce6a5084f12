"""A small stage of a built-in lab, to which a test can give an aim of its own."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import islice
from unittest.mock import patch

from ds101.labs.specification import find_lab
from ds101.labs.stages import Aim
from ds101.trials import Run

LAB, PART, SITUATION, TRIALS = "lab05", "LamportClock", "two clocks were equal", 6
STAGE = next(stage for stage in find_lab(LAB).properties[0].stages if stage.kind == "simulation")


@contextmanager
def aiming(is_reached: Callable[[Run], bool]) -> Iterator[None]:
    """Give the stage an aim and only a few trials."""
    trials = STAGE.trials
    changes = {"aim": Aim(SITUATION, is_reached), "trials": lambda random, size: islice(trials(random, size), TRIALS)}
    with patch.dict(vars(STAGE), changes):  # The stage is frozen.
        yield
