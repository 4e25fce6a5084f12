"""Delivers duplicates: it does not check whether a post has already been delivered."""
# Breaks: every post everywhere

from ds101 import on
from ds101.labs.lab05 import Post, Room

class CausalBroadcast(Room):

    def start(self):
        self.shown = dict.fromkeys(sorted((self.id, *self.peers)), 0)
        self.waiting = []

    def say(self, text):
        self.broadcast(Post(self.id, text, dict(self.shown)))
        self.show(self.id, text)

    @on(Post)
    def hear(self, post, sender):
        self.waiting.append(post)
        while (ready := [post for post in self.waiting if self.is_next(post)]):
            self.waiting.remove(ready[0])
            self.show(ready[0].author, ready[0].text)

    def is_next(self, post):
        seen = all((self.shown[node] >= count for node, count in post.vector.items()))
        return seen

    def is_old(self, post):
        return self.shown[post.author] > post.vector[post.author]

    def show(self, author, text):
        self.shown[author] += 1
        self.deliver(author, text)
