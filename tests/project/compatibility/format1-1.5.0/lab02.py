"""Table in memory: the server stores the charges but not its answers, so a retry after a crash looks new."""
# Breaks: carried out once

from ds101 import Node, on
from ds101.labs.lab02 import Cancel, Cancelled, Charges, Read, Reply, Request

class Server(Node):

    def start(self):
        saved = self.storage.get('state', {'charges': {}, 'answers': {}})
        self.charges = dict(saved['charges'])
        self.answers = {}

    @on(Request)
    def execute(self, request, sender):
        if self.is_new(request):
            self.charges[request.card] = self.charges.get(request.card, 0) + 1
            self.keep(request, Reply(request.number, request.card, self.charges[request.card]))
        self.answer(request, sender)

    def is_new(self, request):
        known = self.answers.get(request.client)
        return known is None or request.number > known.number

    def keep(self, request, answer):
        self.answers[request.client] = answer
        self.storage['state'] = {'charges': self.charges, 'answers': self.answers}

    def answer(self, request, sender):
        kept = self.answers[request.client]
        if kept.number == request.number:
            self.send(sender, kept)

    @on(Cancel)
    def cancel(self, request, sender):
        if self.is_new(request):
            self.keep(request, Cancelled(request.number))
        self.answer(request, sender)

    @on(Read)
    def read(self, request, reader):
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
