"""A correct solution of lab04 with a different design, on which no check may depend.

It keeps one record per request, pings at irregular intervals, takes any message as a sign of life, and waits as long as
the rules allow before it avoids a backend. A cursor skips dead backends, and each key has a shuffled preference list.
"""

from typing import Any

from ds101 import on
from ds101.labs.lab04 import (
    Expire,
    Failed,
    Forward,
    Frontend,
    Ping,
    Pong,
    Probe,
    Request,
    Response,
    Result,
    Retry,
    stable_hash,
)


class Balancer(Frontend):
    def start(self) -> None:
        self.heard = dict.fromkeys(self.peers, self.now())
        self.jobs: dict[int, dict[str, Any]] = {}
        self.cursor = 0
        self.probe(Probe())

    @on(Probe)
    def probe(self, timer: Probe) -> None:
        self.set_timer(timer, after=(0.7 * self.PERIOD, 1.4 * self.PERIOD))
        self.broadcast(Ping())

    @on(Pong, Result)
    def hear(self, message: Pong | Result, backend: str) -> None:
        self.heard[backend] = self.now()
        if isinstance(message, Result) and self.is_open(message):
            self.send(self.jobs.pop(message.id)["client"], Response(message.value))

    def is_open(self, event: Result | Expire) -> bool:
        return event.id in self.jobs and self.jobs[event.id].get("open") == event.attempt

    def preferences(self, key: str) -> list[str]:
        return [*self.peers[self.cursor :], *self.peers]

    @on(Request)
    def accept(self, request: Request, client: str) -> None:
        self.jobs[request.id] = {"client": client, "key": request.key}
        self.launch(request.id, 1)

    def launch(self, request_id: int, attempt: int) -> None:
        job = self.jobs[request_id]
        for backend in self.preferences(job["key"]):
            if self.now() - self.heard[backend] <= 5 * self.PERIOD:
                self.cursor = self.peers.index(backend) + 1
                job.update(open=attempt, backend=backend)
                self.send(backend, Forward(request_id, attempt, job["key"]))
                self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)
                return
        self.send(self.jobs.pop(request_id)["client"], Failed())

    @on(Expire)
    def expire(self, timer: Expire) -> None:
        if self.is_open(timer) and not self.postpone(timer):
            self.send(self.jobs.pop(timer.id)["client"], Failed())

    def postpone(self, timer: Expire) -> bool:
        return False


class LeastLoaded(Balancer):
    def preferences(self, key: str) -> list[str]:
        busy = [job["backend"] for job in self.jobs.values() if "open" in job]
        return sorted(super().preferences(key), key=busy.count)


class Retrying(LeastLoaded):
    def start(self) -> None:
        self.tokens = self.MAX_TOKENS
        super().start()

    @on(Request)
    def accept(self, request: Request, client: str) -> None:
        self.tokens += self.tokens < self.MAX_TOKENS
        super().accept(request, client)

    def postpone(self, timer: Expire) -> bool:
        if timer.attempt >= self.MAX_ATTEMPTS or self.tokens < self.RETRY_COST:
            return False
        self.tokens -= self.RETRY_COST
        job = self.jobs[timer.id]
        del job["open"]
        job["limit"] = min(self.MAX_BACKOFF, 2 * job["limit"]) if "limit" in job else self.BACKOFF
        self.set_timer(Retry(timer.id, timer.attempt + 1), after=job["limit"] * (1 - self.random.random() / 2))
        return True

    @on(Retry)
    def retry(self, timer: Retry) -> None:
        self.launch(timer.id, timer.attempt)


class Sticky(Balancer):
    def preferences(self, key: str) -> list[str]:
        digits, remaining, order = stable_hash(key), list(self.peers), []
        while remaining:
            digits, index = divmod(digits, len(remaining))
            order.append(remaining.pop(index))
        return order
