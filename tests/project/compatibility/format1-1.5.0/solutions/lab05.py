from ds101.labs.lab05 import two_rooms


from ds101 import Cluster, on
from ds101.draw import bars
from ds101.labs import NotYet, check
from ds101.labs.lab05 import Post, Room, Stamped, backwards, loggers, post_letters


class LamportClock:
    """A logical clock that guarantees L(a) < L(b)
    whenever a happened before b."""

    def __init__(self):
        """Create the clock of a node that has had no events yet."""
        ### BEGIN SOLUTION
        self.time = 0  # The timestamp of this node's latest event.
        ### END SOLUTION

    def tick(self) -> int:
        """Record a local event and return its timestamp."""
        ### BEGIN SOLUTION
        self.time += 1
        return self.time
        ### END SOLUTION

    def send(self) -> int:
        """Record a send event and return its timestamp,
        which the message will carry."""
        ### BEGIN SOLUTION
        return self.tick()
        ### END SOLUTION

    def receive(self, time: int) -> int:
        """Record the receipt of a message that carries `time`,
        and return the timestamp of the receipt."""
        ### BEGIN SOLUTION
        self.time = max(self.time, time)
        return self.tick()
        ### END SOLUTION


class VectorClock:
    """A logical clock that guarantees V(a) < V(b)
    if and only if a happened before b."""

    def __init__(self, me: str, nodes: tuple[str, ...]):
        """Create the clock of node `me`, which has had no events yet.
        `nodes` lists all nodes, including `me`."""
        ### BEGIN SOLUTION
        self.me = me
        self.counts = dict.fromkeys(nodes, 0)  # The number of known events on each node.
        ### END SOLUTION

    def tick(self) -> dict[str, int]:
        """Record a local event and return its vector."""
        ### BEGIN SOLUTION
        self.counts[self.me] += 1
        return dict(self.counts)
        ### END SOLUTION

    def send(self) -> dict[str, int]:
        """Record a send event and return its vector,
        which the message will carry."""
        ### BEGIN SOLUTION
        return self.tick()
        ### END SOLUTION

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        """Record the receipt of a message that carries `vector`,
        and return the vector of the receipt."""
        ### BEGIN SOLUTION
        for node, count in vector.items():
            self.counts[node] = max(self.counts[node], count)
        return self.tick()
        ### END SOLUTION


def relation(a: dict[str, int], b: dict[str, int]) -> str:
    """Compare the events that have the vector timestamps `a` and `b`.

    Return "before" if the first event happened before the second, "after" if
    the second happened before the first, "same" if they are the same event,
    and "concurrent" otherwise.
    """
    ### BEGIN SOLUTION
    if a == b:
        return "same"
    if all(a[node] <= b[node] for node in a):
        return "before"
    if all(b[node] <= a[node] for node in a):
        return "after"
    return "concurrent"
    ### END SOLUTION


def total_order(log: list[Stamped]) -> list[Stamped]:
    """Return the entries in an order that is consistent with happens-before
    and is the same on every node."""
    ### BEGIN SOLUTION
    return sorted(log, key=lambda line: (line.time, line.node))
    ### END SOLUTION


class CausalBroadcast(Room):
    """A chat node that delivers every post exactly once, in causal order."""

    def start(self):
        """Initialize a node that has not delivered any posts."""
        ### BEGIN SOLUTION
        self.shown = dict.fromkeys(sorted((self.id, *self.peers)), 0)  # Delivered posts, by author.
        self.waiting = []  # The hold-back queue.
        ### END SOLUTION

    def say(self, text):
        """Deliver a new post on this node immediately,
        and broadcast it to the other nodes."""
        ### BEGIN SOLUTION
        self.broadcast(Post(self.id, text, dict(self.shown)))
        self.show(self.id, text)
        ### END SOLUTION

    @on(Post)
    def hear(self, post: Post, sender):
        """Receive a post, which may be a duplicate,
        and deliver every post that is now ready."""
        ### BEGIN SOLUTION
        self.waiting.append(post)
        while ready := [post for post in self.waiting if self.is_next(post)]:
            self.show(ready[0].author, ready[0].text)
        self.waiting = [post for post in self.waiting if not self.is_old(post)]

    def is_next(self, post):
        """Return whether the post is undelivered and all of its causal predecessors have been delivered."""
        seen = all(self.shown[node] >= count for node, count in post.vector.items())
        return seen and not self.is_old(post)

    def is_old(self, post):
        """Return whether the post has already been delivered."""
        return self.shown[post.author] > post.vector[post.author]

    def show(self, author, text):
        """Deliver a post and count it."""
        self.shown[author] += 1
        self.deliver(author, text)
        ### END SOLUTION
