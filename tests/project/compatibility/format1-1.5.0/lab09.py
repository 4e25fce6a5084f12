"""Any acknowledgment: a duplicate Ack finishes the next request."""
# Breaks: durability

from ds101 import on
from ds101.labs.lab09 import Ack, Forward, Reply, Request, Server

class Store(Server):

    def start(self):
        super().start()
        self.data = {}
        self.latest = {}

    def execute(self, request):
        seq, value = self.latest.get(request.client, (0, None))
        if request.seq > seq:
            seq, value = (request.seq, self.data.get(request.key, ''))
            if request.op == 'put':
                value = request.value
            elif request.op == 'append':
                value += request.value
            self.data[request.key] = value
            self.latest[request.client] = (seq, value)
        return Reply(request.client, seq, value)

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))

class Replica(Store):

    def start(self):
        super().start()
        self.queue = []
        self.executed = 0

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id and (request, sender) not in self.queue:
            self.queue.append((request, sender))
            if len(self.queue) == 1:
                self.tick()

    def tick(self):
        while self.queue and self.view.backup is None:
            self.finish_first()
        if self.queue:
            self.send(self.view.backup, Forward(self.view.number, self.executed + 1, self.queue[0][0]))

    def finish_first(self):
        request, sender = self.queue.pop(0)
        self.executed += 1
        self.send(sender, self.execute(request))

    @on(Forward)
    def follow(self, forward, primary):
        if forward.view == self.view.number:
            if forward.index == self.executed + 1:
                self.executed += 1
                self.execute(forward.request)
            self.send(primary, Ack(forward.view, forward.index))

    @on(Ack)
    def commit(self, ack, backup):
        if ack.view == self.view.number and self.queue:
            self.finish_first()
            self.tick()

    def view_changed(self):
        if self.view.primary != self.id:
            self.queue = []
