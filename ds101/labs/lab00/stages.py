"""The trials: two guards open some rooms, and then visitors line up at the turnstile."""

from collections.abc import Iterator
from random import Random

from ds101.history import Call
from ds101.labs.lab00.given import ROOM_SIZE, Enter, Open
from ds101.labs.stages import SimulationStage
from ds101.trials import Trial

ROOMS = ("east", "west")
GUARDS = ("ada", "bob")
FIRST_TICKET = 501  # A small number would look like a count of visitors.
TIMEOUT = 1.0  # seconds
OPENING_TIME = 0.05  # The guards finish before this time, so that a faulty `Open` is far from its symptom.


def visiting_trials(random: Random, size: int) -> Iterator[Trial]:
    """Yield trials with more visitors than the open rooms hold. In every fifth one, both guards open the same room.

    Most trials have no such room, because a report finds its leads by comparing failing runs with passing ones.
    """
    for number in range(1, 25 * size + 1):
        rooms = random.sample(ROOMS, 2 - number % 2)
        reports = [(random.choice(GUARDS), room) for room in rooms]
        if number % 5 == 0:
            reports = [(guard, rooms[0]) for guard in GUARDS] + reports[1:]
        workload = {guard: [_open(room) for name, room in reports if name == guard] for guard in GUARDS}
        visitors = ROOM_SIZE * len(rooms) + random.randint(1, 3)
        workload["turnstile"] = [_enter(position) for position in range(visitors)]
        yield Trial(1, random.randrange(2**31), 0.1, {name: calls for name, calls in workload.items() if calls})


def _open(room: str) -> Call:
    return Call("n1", Open(room), TIMEOUT)


def _enter(position: int) -> Call:
    return Call("n1", Enter(FIRST_TICKET + position), TIMEOUT, after=0.0 if position else OPENING_TIME)


SIMULATED = SimulationStage("simulated visits", nodes=lambda parts: parts["Door"], trials=visiting_trials)
