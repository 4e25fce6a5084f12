"""Trusted Ping: an old Ping revives a crashed peer."""
# Breaks: probe completeness

from ds101 import on
from ds101.labs.lab03 import Ack, AckTimeout, Detector, Ping, PingRequest, Round

class Prober(Detector):

    def start(self):
        self.order = self.random.sample(self.peers, len(self.peers))
        self.number, self.target, self.answered = (0, None, False)
        self.set_timer(Round(), after=self.PERIOD)

    @on(Round)
    def probe(self, timer):
        if self.target is not None:
            self.conclude(self.target, self.answered)
        self.number += 1
        self.target = self.order[self.number % len(self.order)]
        self.answered = False
        self.send(self.target, Ping(self.id, self.number, self.outgoing_news()))
        self.set_timer(AckTimeout(), after=self.PERIOD / 3)
        self.set_timer(Round(), after=self.PERIOD)

    @on(AckTimeout)
    def ask_helpers(self, timer):
        if not self.answered:
            others = [peer for peer in self.peers if peer != self.target]
            for helper in self.random.sample(others, min(self.HELPERS, len(others))):
                self.send(helper, PingRequest(self.target, self.number))

    @on(PingRequest)
    def help_probe(self, request, origin):
        self.send(request.target, Ping(origin, request.number, self.outgoing_news()))

    @on(Ping)
    def answer(self, ping, sender):
        self.trust(sender)
        self.send(sender, Ack(ping.origin, ping.number, self.outgoing_news()))

    @on(Ack)
    def receive_ack(self, ack, sender):
        self.merge_news(ack.news)
        if ack.origin != self.id:
            self.send(ack.origin, ack)
        elif ack.number == self.number:
            self.answered = True

    def conclude(self, target, answered):
        if answered:
            self.trust(target)
        else:
            self.suspect(target)
