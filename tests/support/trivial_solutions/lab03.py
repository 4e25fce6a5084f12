"""Solutions of lab03 that do almost nothing."""

TEMPLATE = """
class FixedDetector(Detector):
    def start(self):
        for peer in self.peers:
            self.{verdict}(peer)
        self.set_timer(Round(), after=self.PERIOD)
    @on(Round)
    def tick(self, timer):
        {action}
        self.set_timer(timer, after=self.PERIOD)
    @on(Heartbeat, Ping, Ack, PingRequest)
    def ignore(self, message, sender): pass
class AdaptiveDetector(FixedDetector): pass
class Prober(FixedDetector): pass
class Swim(Prober): pass
"""

TRIVIAL = {
    "always trusts": TEMPLATE.format(verdict="trust", action="self.broadcast(Heartbeat())"),
    "always suspects": TEMPLATE.format(verdict="suspect", action="self.broadcast(Heartbeat())"),
    "silent": TEMPLATE.format(verdict="suspect", action="pass"),
}
