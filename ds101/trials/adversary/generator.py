"""`Adversary`, the source of trials whose faults and requests react to the nodes."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from random import Random
from typing import Protocol

from ds101.errors import MessageStorm, Mistake
from ds101.trials.adversary.director import Director
from ds101.trials.adversary.knowledge import Knowledge
from ds101.trials.adversary.service import Service, check_service
from ds101.trials.arguments import check_count, check_function, check_random, tolerable
from ds101.trials.scripts.script import Script
from ds101.trials.scripts.script_player import ScriptPlayer
from ds101.trials.trial import Trial

SERVICE_REMEDY = "Pass a function from a random generator to a Service, as in lambda random: Service(...)."


class Tactics(Protocol):
    """The adversary in one trial, such as a `Director`."""

    observed: Knowledge

    def play(self) -> None:
        """Direct the whole trial."""


DirectorFactory = Callable[[Service, Knowledge, Random, ScriptPlayer], Tactics]


@dataclass(frozen=True)
class Adversary:
    """A source of trials for a simulation. Call it with a random generator and an optional multiplier for `count`.

    The adversary chooses the steps of a trial while that trial runs for the first time, and stores them in it. From
    then on, the trial replays and shrinks like any other.

    Attributes:
        service: Draws a configuration of the store. It is called for each trial.
        count: The number of trials.
        director: Creates the tactics of one trial. This is internal, for a lab that has tactics of its own.
    """

    service: Callable[[Random], Service]
    count: int
    director: DirectorFactory = field(default=Director, kw_only=True, repr=False)

    def __call__(self, random: Random, size: int = 1) -> Iterator[Trial]:
        """Return an iterator over `size * count` trials. It raises `Mistake` if it draws an invalid service."""
        with tolerable():
            check_function("service", self.service, SERVICE_REMEDY)
            check_count("count", self.count)
            check_count("size", size)
            check_random(random)
        return self._trials(random, size * self.count)

    def _trials(self, random: Random, count: int) -> Iterator[Trial]:
        knowledge = Knowledge()
        for _ in range(count):
            service = self.service(random)
            with tolerable():
                check_service(service)
            seed = random.randrange(2**31)
            replies = tuple(reply.__name__ for reply in service.replies)
            director = partial(_direct, self.director, service, knowledge, seed)
            yield Trial(
                service.nodes if isinstance(service.nodes, int) else None,
                seed,
                seconds=0.0,
                latency=service.latency,
                settings=service.settings,
                script=Script(replies, retry_interval=service.unit / 3, director=director),
            )


def _direct(factory: DirectorFactory, service: Service, knowledge: Knowledge, seed: int, player: ScriptPlayer) -> None:
    if sorted(service.names) != sorted(player.world.nodes):
        declared = ", ".join(service.names)
        running = ", ".join(player.world.nodes)
        raise Mistake(
            f"The service has the nodes {declared}, but the trial runs {running}. "
            "List every node in `nodes`, and pass a dict with the class of each one."
        )
    director = factory(service, knowledge, Random(f"{seed}/adversary"), player)
    try:
        director.play()
    except MessageStorm:
        knowledge.stalls += 1
        raise
    # A run that the machine interrupts is repeated, and it must not have changed what the next attempt knows.
    knowledge.add(director.observed)
