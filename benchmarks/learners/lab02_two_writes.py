"""A model-written server that stores a charge and its reply in two writes, between which it can crash."""

from ds101 import Node, on
from ds101.labs.lab02 import Cancel, Cancelled, Charges, Read, Reply, Request


class Server(Node):
    def start(self):
        self.charges = dict(self.storage.get("charges", {}))
        self.last = dict(self.storage.get("last", {}))

    @on(Request)
    def execute(self, request, sender):
        if request.client in self.last:
            old = self.last[request.client]
            if old.number == request.number:
                self.send(sender, old)
                return
            if old.number > request.number:
                return
        self.charges[request.card] = self.charges.get(request.card, 0) + 1
        reply = Reply(request.number, request.card, self.charges[request.card])
        self.last[request.client] = reply
        self.storage["charges"] = self.charges
        self.storage["last"] = self.last
        self.send(sender, reply)

    @on(Cancel)
    def cancel(self, request, sender):
        if request.client in self.last:
            old = self.last[request.client]
            if old.number == request.number:
                self.send(sender, old)
                return
            if old.number > request.number:
                return
        self.last[request.client] = Cancelled(request.number)
        self.storage["last"] = self.last
        self.send(sender, Cancelled(request.number))

    @on(Read)
    def read(self, request, reader):
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
