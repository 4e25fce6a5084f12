"""Client, step 4 of 4: it also cancels, which completes the task."""

from ds101 import Node, on
from ds101.labs import NotYet, check
from ds101.labs.lab02 import (
    RETRY,
    SERVER,
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Deadline,
    Done,
    Failed,
    GiveUpDue,
    Read,
    Refused,
    Reply,
    Request,
    RetryDue,
    Unknown,
)


class Server(Node):
    def start(self):
        state = self.storage.get("state", {"charges": {}, "answers": {}})
        self.charges, self.answers = dict(state["charges"]), dict(state["answers"])

    @on(Request)
    def execute(self, request, sender):
        last = self.answers.get(request.client)
        if last is None or request.number > last.number:
            self.charges[request.card] = self.charges.get(request.card, 0) + 1
            last = Reply(request.number, request.card, self.charges[request.card])
            self.answers[request.client] = last
            self.storage["state"] = {"charges": self.charges, "answers": self.answers}
        if request.number == last.number:
            self.send(sender, last)

    @on(Cancel)
    def cancel(self, request, sender):
        last = self.answers.get(request.client)
        if last is None or request.number > last.number:
            last = self.answers[request.client] = Cancelled(request.number)
            self.storage["state"] = {"charges": self.charges, "answers": self.answers}
        if request.number == last.number:
            self.send(sender, last)

    @on(Read)
    def read(self, request, reader):
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))


class Client(Node):
    def start(self):
        self.number, self.passenger = 0, None

    @on(Charge)
    def begin(self, charge, passenger):
        self.number += 1
        self.passenger = passenger
        self.message = Request(self.id, self.number, charge.card)
        self.send(SERVER, self.message)
        self.set_timer(RetryDue(self.number), after=RETRY)
        self.set_timer(Deadline(self.number), after=charge.within)
        self.set_timer(GiveUpDue(self.number), after=0.75 * charge.within)

    @on(RetryDue)
    def retry(self, due):
        if self.passenger is not None and due.number == self.number:
            self.send(SERVER, self.message)
            self.set_timer(due, after=RETRY)

    @on(GiveUpDue)
    def give_up(self, due):
        if self.passenger is not None and due.number == self.number:
            self.message = Cancel(self.id, self.number)
            self.send(SERVER, self.message)

    @on(Deadline)
    def stop_waiting(self, due):
        self.finish(due.number, Unknown())

    @on(Reply)
    def succeed(self, reply, server):
        self.finish(reply.number, Done(reply.card, reply.charges))

    def finish(self, number, outcome):
        if self.passenger is not None and number == self.number:
            self.send(self.passenger, outcome)
            self.passenger = None

    @on(Cancelled)
    def fail(self, cancelled, server):
        self.finish(cancelled.number, Failed())

    @on(Refused)
    def be_refused(self, refused, server):
        raise NotYet


if __name__ == "__main__":
    print(check("lab02", Server, Client, only="Client"))
