from ds101.labs.lab04 import dead_backend


from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab04 import Expire, Failed, Forward, Frontend, Ping, Pong, Probe, Request, Response, Result, Retry, latencies, stable_hash, throughput


class Balancer(Frontend):
    """A load balancer whose healthy backends take turns."""

    def start(self):
        """Create the attributes, and begin the health checks."""
        ### BEGIN SOLUTION
        self.last_pong = {}  # backend -> time
        self.requests = {}  # request_id -> (client, key)
        self.outstanding = {}  # (request_id, attempt) -> backend
        self.turn = 0
        self.probe(Probe())
        ### END SOLUTION

    @on(Probe)
    def probe(self, timer: Probe):
        """Ping every backend, and schedule the next round."""
        ### BEGIN SOLUTION
        self.broadcast(Ping())
        self.set_timer(Probe(), after=self.PERIOD)
        ### END SOLUTION

    @on(Pong)
    def note_pong(self, pong: Pong, backend):
        """Record that the backend has answered."""
        ### BEGIN SOLUTION
        self.last_pong[backend] = self.now()
        ### END SOLUTION

    def choose(self, healthy, key):
        """Return the backend whose turn it is,
        from a list of healthy backends that is not empty."""
        ### BEGIN SOLUTION
        self.turn += 1
        return healthy[self.turn % len(healthy)]
        ### END SOLUTION

    def forward(self, request_id, attempt):
        """Send an attempt to the backend that `choose` picks
        and set its timer, or reply Failed if none is healthy."""
        ### BEGIN SOLUTION
        cutoff = self.now() - 3 * self.PERIOD
        healthy = [peer for peer in self.peers if peer in self.last_pong and self.last_pong[peer] > cutoff]
        if not healthy:
            self.reply(request_id, Failed())
            return
        _, key = self.requests[request_id]
        backend = self.choose(healthy, key)
        self.outstanding[request_id, attempt] = backend
        self.send(backend, Forward(request_id, attempt, key))
        self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)

    def reply(self, request_id, message):
        """Answer a request and forget it."""
        client, _ = self.requests.pop(request_id)
        self.send(client, message)
        ### END SOLUTION

    @on(Request)
    def accept(self, request: Request, client):
        """Remember the request and its client, and make the first attempt."""
        ### BEGIN SOLUTION
        self.requests[request.id] = (client, request.key)
        self.forward(request.id, 1)
        ### END SOLUTION

    @on(Result)
    def relay(self, result: Result, backend):
        """If the attempt is outstanding, end it and reply with a Response."""
        ### BEGIN SOLUTION
        if self.outstanding.pop((result.id, result.attempt), None):
            self.reply(result.id, Response(result.value))
        ### END SOLUTION

    @on(Expire)
    def expire(self, timer: Expire):
        """If the attempt is outstanding, end it and call `timed_out`."""
        ### BEGIN SOLUTION
        if self.outstanding.pop((timer.id, timer.attempt), None):
            self.timed_out(timer.id, timer.attempt)
        ### END SOLUTION

    def timed_out(self, request_id, attempt):
        """Reply with Failed. Task 3 overrides this method."""
        ### BEGIN SOLUTION
        self.reply(request_id, Failed())
        ### END SOLUTION


from ds101.labs import operate


class LeastLoaded(Balancer):
    """A load balancer that prefers the backend
    with the fewest outstanding attempts."""

    def choose(self, healthy, key):
        """Return a healthy backend with the lowest load."""
        ### BEGIN SOLUTION
        busy = list(self.outstanding.values())
        return min(healthy, key=busy.count)
        ### END SOLUTION


class Retrying(LeastLoaded):
    """A load balancer that retries with exponential backoff,
    jitter and a budget."""

    def start(self):
        """Start as before, with a full token bucket."""
        ### BEGIN SOLUTION
        super().start()
        self.tokens = self.MAX_TOKENS
        ### END SOLUTION

    @on(Request)
    def accept(self, request: Request, client):
        """Earn a token, and accept the request as before."""
        ### BEGIN SOLUTION
        self.tokens = min(self.MAX_TOKENS, self.tokens + 1)
        super().accept(request, client)
        ### END SOLUTION

    def timed_out(self, request_id, attempt):
        """Pay for a retry and set its timer, or reply with Failed."""
        ### BEGIN SOLUTION
        if attempt < self.MAX_ATTEMPTS and self.tokens >= self.RETRY_COST:
            self.tokens -= self.RETRY_COST
            limit = min(self.MAX_BACKOFF, self.BACKOFF * 2 ** (attempt - 1))
            self.set_timer(Retry(request_id, attempt + 1), after=self.random.uniform(limit / 2, limit))
        else:
            super().timed_out(request_id, attempt)
        ### END SOLUTION

    @on(Retry)
    def retry(self, timer: Retry):
        """Make the next attempt."""
        ### BEGIN SOLUTION
        self.forward(timer.id, timer.attempt)
        ### END SOLUTION


class Sticky(Balancer):
    """A load balancer that assigns keys to backends by consistent hashing."""

    def choose(self, healthy, key):
        """Return the healthy backend that is responsible for the key."""
        ### BEGIN SOLUTION
        return max(healthy, key=lambda backend: stable_hash(f"{backend}/{key}"))
        ### END SOLUTION
