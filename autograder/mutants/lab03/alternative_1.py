"""A correct solution of lab03 with a different design, on which no check may depend.

The heartbeat detectors compare timestamps once per round, and adapt to the longest silence. The prober reshuffles its
peers for each pass and numbers its probes at random.
`Swim` keeps incarnation numbers and reads the rest from its verdicts.
"""

from ds101 import on
from ds101.labs.lab03 import Ack, AckTimeout, Detector, Heartbeat, Ping, PingRequest, Round


class FixedDetector(Detector):
    def start(self) -> None:
        self.heard = dict.fromkeys(self.peers, self.now())
        self.limits = dict.fromkeys(self.peers, self.TIMEOUT)
        self.tick(Round())

    @on(Round)
    def tick(self, timer: Round) -> None:
        for peer in self.peers:
            self.send(peer, Heartbeat())
            if self.now() - self.heard[peer] > self.limits[peer]:
                self.suspect(peer)
            else:
                self.trust(peer)
        self.set_timer(timer, after=self.PERIOD)

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer: str) -> None:
        self.heard[peer] = self.now()


class AdaptiveDetector(FixedDetector):
    def hear(self, heartbeat: Heartbeat, peer: str) -> None:
        self.limits[peer] = max(self.limits[peer], 2 * (self.now() - self.heard[peer]))
        super().hear(heartbeat, peer)


class Prober(Detector):
    def start(self) -> None:
        self.queue: list[str] = []
        self.waiting: dict[int, str] = {}
        self.begin()

    def begin(self) -> None:
        if not self.queue:
            self.queue = self.random.sample(self.peers, len(self.peers))
        number, target = self.random.getrandbits(40), self.queue.pop()
        self.waiting = {number: target}
        self.send(target, Ping(self.id, number, self.outgoing_news()))
        self.set_timer(AckTimeout(), after=self.PERIOD / 3)
        self.set_timer(Round(), after=self.PERIOD)

    @on(Round)
    def tick(self, timer: Round) -> None:
        for target in self.waiting.values():
            self.conclude(target, False)
        self.begin()

    @on(AckTimeout)
    def escalate(self, timer: AckTimeout) -> None:
        for number, target in self.waiting.items():
            for helper in [peer for peer in self.peers if peer != target][: self.HELPERS]:
                self.send(helper, PingRequest(target, number))

    @on(PingRequest)
    def assist(self, request: PingRequest, origin: str) -> None:
        self.send(request.target, Ping(origin, request.number, self.outgoing_news()))

    @on(Ping)
    def answer(self, ping: Ping, sender: str) -> None:
        self.merge_news(ping.news)
        self.send(sender, Ack(ping.origin, ping.number, self.outgoing_news()))

    @on(Ack)
    def receive(self, ack: Ack, sender: str) -> None:
        self.merge_news(ack.news)
        if ack.origin != self.id:
            self.send(ack.origin, Ack(ack.origin, ack.number, self.outgoing_news()))
        elif ack.number in self.waiting:
            self.conclude(self.waiting.pop(ack.number), True)

    def conclude(self, target: str, answered: bool) -> None:
        (self.trust if answered else self.suspect)(target)


class Swim(Prober):
    def start(self) -> None:
        self.mine = 0
        self.numbers = dict.fromkeys(self.peers, 0)
        super().start()

    def outgoing_news(self) -> dict[str, tuple[int, bool]]:
        return {self.id: (self.mine, False), **{p: (self.numbers[p], self.is_suspected(p)) for p in self.peers}}

    def merge_news(self, news: dict[str, tuple[int, bool]]) -> None:
        for node, (number, suspected) in news.items():
            if node == self.id:
                if suspected:
                    self.mine = max(self.mine, number + 1)
            elif (number, suspected) > (self.numbers[node], self.is_suspected(node)):
                self.numbers[node] = number
                super().conclude(node, not suspected)

    def conclude(self, target: str, answered: bool) -> None:
        if not answered:
            self.suspect(target)
