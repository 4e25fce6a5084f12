"""Second reply: a late or duplicate Result is relayed."""
# Breaks: exactly one reply

from ds101 import on
from ds101.labs.lab04 import Expire, Failed, Forward, Frontend, Ping, Pong, Probe, Request, Response, Result

class Balancer(Frontend):

    def start(self):
        self.last_pong = {}
        self.requests = {}
        self.outstanding = {}
        self.turn = 0
        self.probe(Probe())

    @on(Probe)
    def probe(self, timer):
        self.broadcast(Ping())
        self.set_timer(Probe(), after=self.PERIOD)

    @on(Pong)
    def note_pong(self, pong, backend):
        self.last_pong[backend] = self.now()

    def choose(self, healthy, key):
        self.turn += 1
        return healthy[self.turn % len(healthy)]

    def forward(self, request_id, attempt):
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
        client, _ = self.requests[request_id]
        self.send(client, message)

    @on(Request)
    def accept(self, request, client):
        self.requests[request.id] = (client, request.key)
        self.forward(request.id, 1)

    @on(Result)
    def relay(self, result, backend):
        if self.outstanding.pop((result.id, result.attempt), None) or True:
            self.reply(result.id, Response(result.value))

    @on(Expire)
    def expire(self, timer):
        if self.outstanding.pop((timer.id, timer.attempt), None):
            self.timed_out(timer.id, timer.attempt)

    def timed_out(self, request_id, attempt):
        self.reply(request_id, Failed())
