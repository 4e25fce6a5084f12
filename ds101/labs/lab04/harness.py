"""The backend, which serves one request at a time."""

from ds101.labs.lab04.given import Forward, Ping, Pong, Result
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Timer
from ds101.model.node import Node, on
from ds101.trials.trial import Settings

BALANCER = "n1"


class Served(Timer):
    """The timer that ends the work on the first request in the queue."""


class Backend(Node):
    """A server with an unbounded queue. It also serves the requests that the balancer has given up on."""

    SERVICE = 0.02  # Seconds per request.
    STALL = (0.0, 0.0)  # Between these times, the backend begins no work but still answers health checks.

    def start(self) -> None:
        self.queue: list[Forward] = []

    @on(Ping)
    def answer(self, _: Ping, balancer: str) -> None:
        self.send(balancer, Pong())

    @on(Forward)
    def enqueue(self, forward: Forward, _: str) -> None:
        self.queue.append(forward)
        if len(self.queue) == 1:
            self._begin_work()

    @on(Served)
    def finish(self, _: Served) -> None:
        forward = self.queue.pop(0)
        self.send(BALANCER, Result(forward.id, forward.attempt, forward.key and f"{forward.key} from {self.id}"))
        if self.queue:
            self._begin_work()

    def _begin_work(self) -> None:
        (begin, end), now = self.STALL, self.now()
        self.set_timer(Served(), after=self.SERVICE + (end - now if begin <= now < end else 0.0))


def behind(balancer: type[Node], settings: Settings) -> dict[str, type[Node]]:
    """Return a balancer with the uppercase settings, and one backend for each of the times in `service`."""
    constants = {name: value for name, value in settings.items() if name.isupper()}
    backends = {
        f"n{number}": with_settings(Backend, SERVICE=seconds, STALL=settings.get("stall", Backend.STALL))
        for number, seconds in enumerate(settings["service"], start=2)
    }
    return {BALANCER: with_settings(balancer, **constants), **backends}
