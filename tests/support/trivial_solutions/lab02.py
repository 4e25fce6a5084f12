"""lab02: solutions that do almost nothing."""

SILENT = """
class Server(Node):
    @on(Request, Cancel, Read)
    def ignore(self, message, sender): pass
class VolatileServer(Server): pass
class Client(Node):
    @on(Charge, Reply, Cancelled, Refused)
    def ignore(self, message, sender): pass
    @on(RetryDue, GiveUpDue, Deadline)
    def wait(self, timer): pass
"""
CONSTANT = """
class Server(Node):
    @on(Request)
    def execute(self, request, client): self.send(client, Reply(request.number, request.card, 1))
    @on(Cancel)
    def cancel(self, request, client): self.send(client, Reply(request.number, "", 0))
    @on(Read)
    def read(self, request, reader): self.send(reader, Charges(request.card, 1))
class VolatileServer(Server): pass
class Client(Node):
    @on(Charge)
    def begin(self, charge, passenger): self.send(passenger, Unknown())
    @on(Reply, Cancelled, Refused)
    def ignore(self, message, sender): pass
    @on(RetryDue, GiveUpDue, Deadline)
    def wait(self, timer): pass
"""
CLIENT = """
class Server(Node):
    @on(Request, Cancel, Read)
    def cancel(self, request, client): self.send(client, Cancelled(getattr(request, "number", 0)))
class VolatileServer(Server): pass
class Client(Node):
    @on(Charge)
    def begin(self, charge, passenger): self.send(passenger, {answer})
    @on(Reply, Cancelled, Refused)
    def ignore(self, message, sender): pass
    @on(RetryDue, GiveUpDue, Deadline)
    def wait(self, timer): pass
"""

TRIVIAL = {
    "never answers": SILENT,
    "constant answers": CONSTANT,
    "always done": CLIENT.format(answer="Done(charge.card, 1)"),
    "always failed": CLIENT.format(answer="Failed()"),
}
