"""A correct solution of lab04 with a different design, on which no check may depend.

It counts missed health checks instead of reading the clock, trusts the backends at first, and rotates a queue. It keeps
a load counter per backend, breaks ties at random, cancels its timers, and uses a hash ring.
"""

from bisect import bisect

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
        self.missed = dict.fromkeys(self.peers, 0)
        self.load = dict.fromkeys(self.peers, 0)
        self.queue = list(self.peers)
        self.waiting: dict[int, tuple[str, str]] = {}
        self.current: dict[int, tuple[int, str]] = {}
        self.set_timer(Probe(), after=self.PERIOD)

    @on(Probe)
    def probe(self, timer: Probe) -> None:
        for backend in self.peers:
            self.missed[backend] += 1
            self.send(backend, Ping())
        self.set_timer(timer, after=self.PERIOD)

    @on(Pong)
    def revive(self, pong: Pong, backend: str) -> None:
        self.missed[backend] = 0

    def pick(self, usable: list[str], key: str) -> str:
        self.queue.remove(usable[0])
        self.queue.append(usable[0])
        return usable[0]

    @on(Request)
    def accept(self, request: Request, client: str) -> None:
        self.waiting[request.id] = (client, request.key)
        self.dispatch(request.id, 1)

    def dispatch(self, request_id: int, attempt: int) -> None:
        client, key = self.waiting[request_id]
        if usable := [backend for backend in self.queue if self.missed[backend] < 3]:
            backend = self.pick(usable, key)
            self.current[request_id] = (attempt, backend)
            self.load[backend] += 1
            self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)
            self.send(backend, Forward(request_id, attempt, key))
        else:
            self.send(client, Failed())

    @on(Result)
    def relay(self, result: Result, backend: str) -> None:
        if self.current.get(result.id) == (result.attempt, backend):
            self.cancel_timer(Expire(result.id, result.attempt))
            self.release(result.id)
            self.send(self.waiting[result.id][0], Response(result.value))

    def release(self, request_id: int) -> None:
        self.load[self.current.pop(request_id)[1]] -= 1

    @on(Expire)
    def expire(self, timer: Expire) -> None:
        self.release(timer.id)
        self.send(self.waiting[timer.id][0], Failed())


class LeastLoaded(Balancer):
    def pick(self, usable: list[str], key: str) -> str:
        lowest = min(self.load[backend] for backend in usable)
        return self.random.choice([backend for backend in usable if self.load[backend] == lowest])


class Retrying(LeastLoaded):
    def start(self) -> None:
        super().start()
        self.spent = 0

    @on(Request)
    def accept(self, request: Request, client: str) -> None:
        super().accept(request, client)
        self.spent = max(0, self.spent - 1)

    @on(Expire)
    def expire(self, timer: Expire) -> None:
        if timer.attempt == self.MAX_ATTEMPTS or self.spent + self.RETRY_COST > self.MAX_TOKENS:
            super().expire(timer)
            return
        self.release(timer.id)
        self.spent += self.RETRY_COST
        half = min(self.MAX_BACKOFF, self.BACKOFF * 2**timer.attempt / 2) / 2
        self.set_timer(Retry(timer.id, timer.attempt), after=(half, half + half))

    @on(Retry)
    def retry(self, timer: Retry) -> None:
        self.dispatch(timer.id, timer.attempt + 1)


class Sticky(Balancer):
    def start(self) -> None:
        super().start()
        self.ring = sorted((stable_hash(f"{peer}#{point}"), peer) for peer in self.peers for point in range(100))

    def pick(self, usable: list[str], key: str) -> str:
        index = bisect(self.ring, (stable_hash(key), ""))
        return next(backend for _, backend in self.ring[index:] + self.ring if backend in usable)
