"""Solutions of lab04 that do almost nothing."""

ALONE = """
class Balancer(Frontend):
    def start(self): self.probe(Probe())
    @on(Probe)
    def probe(self, timer):
        self.broadcast(Ping())
        self.set_timer(timer, after=self.PERIOD)
    @on(Request)
    def accept(self, request, client): {answer}
    @on(Pong, Result)
    def ignore(self, message, backend): pass
class LeastLoaded(Balancer): pass
class Retrying(Balancer): pass
class Sticky(Balancer): pass
"""

TRIVIAL = {
    "always fails": ALONE.format(answer="self.send(client, Failed())"),
    "invented response": ALONE.format(answer="self.send(client, Response(request.key))"),
    "never replies": ALONE.format(answer="pass"),
}
