"""Text stored first: a crash between the two writes leaves the new text with the old token."""
# Breaks: no write from the past

from ds101 import on
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written

class Store(Server):

    @on(Write)
    def write(self, request, holder):
        if request.token < self.storage.get('token', 0):
            self.send(holder, Refused(request.client))
            return
        self.storage['text'] = request.text
        self.storage['token'] = request.token
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        self.send(client, Text(self.storage.get('text', '')))
