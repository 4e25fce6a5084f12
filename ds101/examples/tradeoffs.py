"""Experiments for chapter 11, which compares one machine with several.

>>> job_schedule().seconds, job_schedule(slowdown=6).seconds, job_schedule(slowdown=6, backups=True).seconds
(3, 12, 5)
>>> round(page_latency("Sydney", data="California"))
820
"""

from dataclasses import dataclass, replace

from ds101.draw import Bar, timeline
from ds101.draw.picture import Picture
from ds101.history import Call
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation.simulation import Simulation

PACKAGES = 8
PACKERS = ("p1", "p2", "p3", "p4")
WORKERS = ("w1", "w2", "w3", "w4")


class Pack(Message):
    """The boss's request to pack one package."""


class Packed(Message):
    """The reply to `Pack`."""


class Finished(Timer):
    """The timer that fires when a package is packed."""


class Alone(Node):
    """A packer that packs every package itself."""

    SECONDS = 0.005

    def start(self) -> None:
        self.packed = 0
        self.set_timer(Finished(), after=self.SECONDS)

    @on(Finished)
    def finish(self, timer: Finished) -> None:
        self.packed += 1
        if self.packed < PACKAGES:
            self.set_timer(timer, after=self.SECONDS)


class Boss(Node):
    """A node that assigns the packages to the packers, one at a time."""

    def start(self) -> None:
        self.packed, self.assigned = 0, len(PACKERS)
        for packer in PACKERS:
            self.send(packer, Pack())

    @on(Packed)
    def count(self, _: Packed, packer: str) -> None:
        self.packed += 1
        if self.assigned < PACKAGES:
            self.assigned += 1
            self.send(packer, Pack())


class TeamPacker(Node):
    """A packer that works for the boss."""

    SECONDS = 0.005

    @on(Pack)
    def pack(self, _: Pack, boss: str) -> None:
        self.set_timer(Finished(), after=self.SECONDS)

    @on(Finished)
    def report(self, _: Finished) -> None:
        self.send("boss", Packed())


def packing_race(packing_seconds: float) -> dict[str, type[Node]]:
    """Return the node classes by name for a race between one packer and a team of four."""

    class Solo(Alone):
        SECONDS = packing_seconds

    class Packer(TeamPacker):
        SECONDS = packing_seconds

    return {"alone": Solo, "boss": Boss, **dict.fromkeys(PACKERS, Packer)}


@dataclass(frozen=True)
class Schedule:
    """The task attempts of a MapReduce job, and the job's duration in seconds."""

    attempts: tuple[Bar, ...]
    seconds: int

    def draw(self, title: str, instead_of: int = 0) -> Picture:
        """Draw a lane for each worker. Abandoned attempts are dashed.

        Args:
            title: The heading of the picture.
            instead_of: The duration of the same job without backups, to draw as a bar for comparison.
        """
        bars = sorted(self.attempts, key=lambda bar: bar.lane)
        if instead_of > self.seconds:
            bars.append(Bar("job", 0, instead_of, "without backups"))
        return timeline(bars, title=title, to_scale=True)


def job_schedule(slowdown: int = 1, backups: bool = False) -> Schedule:
    """Calculate when four workers execute eight map tasks and then four reduce tasks.

    This is a timing model without nodes or messages. A task takes one second, and communication takes no time.

    Args:
        slowdown: How many seconds the last worker needs for a task.
        backups: Whether idle workers duplicate the tasks that are still running at the end of a phase.
    """
    now, attempts = 0, []
    for phase, count in (("map", 8), ("reduce", 4)):
        waiting = [f"{phase} {number}" for number in range(count)]
        running: dict[str, tuple[str, Bar]] = {}
        while waiting or running:
            for worker in (name for name in WORKERS if name not in running):
                tasks = [task for task, _ in running.values()]
                overdue = [task for task, bar in running.values() if bar.began < now and tasks.count(task) == 1]
                end = now + (slowdown if worker == WORKERS[-1] else 1)
                if waiting:
                    task = waiting.pop(0)
                    running[worker] = task, Bar(worker, now, end, task, kind=f"{phase} task")
                elif backups and overdue:
                    running[worker] = overdue[0], Bar(worker, now, end, "backup", kind="backup task")
            now += 1
            done = {task for task, bar in running.values() if bar.ended == now}
            for worker in [name for name, (task, _) in running.items() if task in done]:
                _, bar = running.pop(worker)
                abandoned = replace(bar, ended=now, look="open", kind="abandoned attempt")
                attempts.append(bar if bar.ended == now else abandoned)
    return Schedule(tuple(attempts), now)


class Lookup(Message):
    """A request that only the server in one city can answer."""

    city: str


class Found(Message):
    """The reply to `Lookup`."""


class CityServer(Node):
    """A server that is named after its city. It relays requests for another city, and their replies."""

    def start(self) -> None:
        self.customer = ""

    @on(Lookup)
    def look_up(self, request: Lookup, sender: str) -> None:
        if request.city == self.id:
            self.send(sender, Found())
        else:
            self.customer = sender
            self.send(request.city, request)

    @on(Found)
    def relay(self, reply: Found, _: str) -> None:
        self.send(self.customer, reply)


def page_latency(server: str, data: str) -> float:
    """Simulate five consecutive requests by a customer in Sydney, and return their total latency in ms.

    Args:
        server: The city of the server that the customer calls: "Sydney" (2 ms away) or "California" (80 ms away).
        data: The city of the server that has to answer. The other server forwards the requests to it.
    """
    with Simulation({"sydney": CityServer, "california": CityServer}, latency=0) as world:
        world.link("customer", "sydney", delay=0.002)
        world.link("*", "california", delay=0.08)
        return 1000 * sum(world.run({"customer": [Call(server.lower(), Lookup(data.lower()))] * 5}).waits)
