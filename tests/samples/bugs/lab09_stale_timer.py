"""Wrong: a timer from the previous view relays a request that the primary has dropped, so the servers diverge."""

# Task: RecoveringReplica
from ds101 import Message, Timer, on
from ds101.labs.lab09 import Installed, Reply, Request, Server, Transfer


class Relay(Message):
    view: int
    request: Request
    client: str


class Relayed(Message):
    view: int
    request: Request
    client: str


class RelayAgain(Timer):
    request: Request
    client: str


class Store(Server):
    def start(self):
        super().start()
        self.data = {}
        self.latest = {}

    def execute(self, request):
        seq, value = self.latest.get(request.client, (0, ""))
        if request.seq > seq:
            if request.op == "put":
                self.data[request.key] = request.value
            elif request.op == "append":
                self.data[request.key] = self.data.get(request.key, "") + request.value
            seq, value = self.latest[request.client] = (request.seq, self.data.get(request.key, ""))
        return Reply(request.client, seq, value)

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))


class Replica(Store):
    def start(self):
        super().start()
        self.busy = False
        self.copying = False

    @on(Request)
    def serve(self, request, sender):
        if self.view.primary == self.id and not self.copying and not self.busy:
            if self.view.backup is not None:
                self.busy = request
                self.send(self.view.backup, Relay(self.view.number, request, sender))
                self.set_timer(RelayAgain(request, sender), after=0.025)
            else:
                self.send(sender, self.execute(request))

    @on(RelayAgain)
    def again(self, timer):
        if self.busy and self.view.primary == self.id and self.view.backup is not None:
            self.send(self.view.backup, Relay(self.view.number, timer.request, timer.client))
            self.set_timer(timer, after=0.025)

    @on(Relay)
    def follow(self, relay, primary):
        if self.view.backup == self.id and relay.view == self.view.number:
            self.execute(relay.request)
            self.send(primary, Relayed(relay.view, relay.request, relay.client))

    @on(Relayed)
    def commit(self, ack, backup):
        if self.busy == ack.request and ack.view == self.view.number:
            self.busy = False
            self.send(ack.client, self.execute(ack.request))

    def view_changed(self):
        self.busy = False


class RecoveringReplica(Replica):
    def start(self):
        super().start()
        self.copy_number = 0
        self.last_answer = None

    def view_changed(self):
        super().view_changed()
        self.copying = False
        if self.view.primary == self.id and self.view.backup is not None:
            self.copying = True
            self.send(self.view.backup, Transfer(self.view.number, [self.data, self.latest, self.copy_number]))
            self.copy_number += 1

    def tick(self):
        if self.copying and self.view.primary == self.id and self.view.backup is not None:
            self.send(self.view.backup, Transfer(self.view.number, [self.data, self.latest, self.copy_number]))

    @on(Transfer)
    def install(self, transfer, primary):
        if self.view.backup == self.id and transfer.view == self.view.number:
            data, latest, number = transfer.state
            if self.last_answer is None or self.last_answer.view < transfer.view:
                self.data, self.latest, self.copy_number = dict(data), dict(latest), number
                self.last_answer = Installed(transfer.view)
                self.ready()
            self.send(primary, self.last_answer)

    @on(Installed)
    def resume(self, installed, backup):
        if self.copying and installed.view == self.view.number:
            self.copying = False
