"""A correct solution of lab03 with a different design, on which no check may depend.

The heartbeat detectors count rounds instead of seconds, and grow the timeout by half each time. The prober numbers
its probes by the clock, and sends before it concludes or merges.
`Swim` encodes an entry as one integer, odd if suspected.
"""

from ds101 import on
from ds101.labs.lab03 import Ack, AckTimeout, Detector, Heartbeat, Ping, PingRequest, Round


class FixedDetector(Detector):
    GROWTH = 1.0

    def start(self) -> None:
        self.missed = dict.fromkeys(self.peers, 0)
        self.allowed = dict.fromkeys(self.peers, self.TIMEOUT / self.PERIOD)
        self.set_timer(Round(), after=self.PERIOD)

    @on(Round)
    def tick(self, timer: Round) -> None:
        self.broadcast(Heartbeat())
        for peer in self.peers:
            if self.missed[peer] >= self.allowed[peer] - 1e-9:
                self.suspect(peer)
            self.missed[peer] += 1
        self.set_timer(timer, after=self.PERIOD)

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer: str) -> None:
        self.missed[peer] = 0
        if self.is_suspected(peer):
            self.allowed[peer] *= self.GROWTH
            self.trust(peer)


class AdaptiveDetector(FixedDetector):
    GROWTH = 1.5


class Prober(Detector):
    def start(self) -> None:
        self.ring = list(self.peers)
        self.stamp, self.missing = -1, False
        self.set_timer(Round(), after=(0, self.PERIOD))

    @on(Round)
    def tick(self, timer: Round) -> None:
        previous, had_probe = self.ring.pop(0), self.stamp >= 0
        self.ring.append(previous)
        self.stamp = int(1000 * self.now())
        self.send(self.ring[0], Ping(self.id, self.stamp, self.outgoing_news()))
        if had_probe:
            self.conclude(previous, not self.missing)
        self.missing = True
        self.set_timer(AckTimeout(), after=self.PERIOD / 3)
        self.set_timer(timer, after=self.PERIOD)

    @on(AckTimeout)
    def escalate(self, timer: AckTimeout) -> None:
        for helper in sorted(self.ring[1:], key=self.is_suspected)[: self.HELPERS]:
            self.send(helper, PingRequest(self.ring[0], self.stamp))

    @on(PingRequest)
    def assist(self, request: PingRequest, origin: str) -> None:
        self.send(request.target, Ping(origin, request.number, self.outgoing_news()))

    @on(Ping)
    def answer(self, ping: Ping, sender: str) -> None:
        self.send(sender, Ack(ping.origin, ping.number, self.outgoing_news()))
        self.merge_news(ping.news)

    @on(Ack)
    def receive(self, ack: Ack, sender: str) -> None:
        self.merge_news(ack.news)
        if ack.origin != self.id:
            self.send(ack.origin, ack)
        elif ack.number == self.stamp:
            self.missing = False
            self.cancel_timer(AckTimeout())

    def conclude(self, target: str, answered: bool) -> None:
        (self.trust if answered else self.suspect)(target)


class Swim(Prober):
    def start(self) -> None:
        self.versions = dict.fromkeys((self.id, *self.peers), 0)
        super().start()

    def outgoing_news(self) -> dict[str, tuple[int, bool]]:
        return {node: (version // 2, version % 2 == 1) for node, version in self.versions.items()}

    def merge_news(self, news: dict[str, tuple[int, bool]]) -> None:
        for node, (number, suspected) in news.items():
            self.versions[node] = max(self.versions[node], 2 * number + suspected)
        self.versions[self.id] += self.versions[self.id] % 2
        for peer in self.peers:
            super().conclude(peer, self.versions[peer] % 2 == 0)

    def conclude(self, target: str, answered: bool) -> None:
        if not answered:
            self.versions[target] |= 1
            self.suspect(target)
