# ds101: Code for "lab05-logical-clocks.ipynb" (4f4cf78d311a)
# ds101: Each `ds101 check` copies this code to that notebook, which you submit.
# ds101: Read the tasks and answer the questions there, but edit code only here.
# ds101: Keep these lines and the markers, and put helpers above their first use.


# %%
from ds101 import Cluster, on
from ds101.draw import bars
from ds101.labs import NotYet, check
from ds101.labs.lab05 import Post, Room, Stamped, backwards, loggers, post_letters


# %% cell: lamport
class LamportClock:
    """A logical clock that guarantees L(a) < L(b)
    whenever a happened before b."""

    def __init__(self):
        """Create the clock of a node that has had no events yet."""
        raise NotYet  # your code, in place of this line

    def tick(self) -> int:
        """Record a local event and return its timestamp."""
        raise NotYet  # your code, in place of this line

    def send(self) -> int:
        """Record a send event and return its timestamp,
        which the message will carry."""
        raise NotYet  # your code, in place of this line

    def receive(self, time: int) -> int:
        """Record the receipt of a message that carries `time`,
        and return the timestamp of the receipt."""
        raise NotYet  # your code, in place of this line


# %% cell: vector
class VectorClock:
    """A logical clock that guarantees V(a) < V(b)
    if and only if a happened before b."""

    def __init__(self, me: str, nodes: tuple[str, ...]):
        """Create the clock of node `me`, which has had no events yet.
        `nodes` lists all nodes, including `me`."""
        raise NotYet  # your code, in place of this line

    def tick(self) -> dict[str, int]:
        """Record a local event and return its vector."""
        raise NotYet  # your code, in place of this line

    def send(self) -> dict[str, int]:
        """Record a send event and return its vector,
        which the message will carry."""
        raise NotYet  # your code, in place of this line

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        """Record the receipt of a message that carries `vector`,
        and return the vector of the receipt."""
        raise NotYet  # your code, in place of this line


def relation(a: dict[str, int], b: dict[str, int]) -> str:
    """Compare the events that have the vector timestamps `a` and `b`.

    Return "before" if the first event happened before the second, "after" if
    the second happened before the first, "same" if they are the same event,
    and "concurrent" otherwise.
    """
    raise NotYet  # your code, in place of this line


# %% cell: order
def total_order(log: list[Stamped]) -> list[Stamped]:
    """Return the entries in an order that is consistent with happens-before
    and is the same on every node."""
    raise NotYet  # your code, in place of this line


# %% cell: broadcast
class CausalBroadcast(Room):
    """A chat node that delivers every post exactly once, in causal order."""

    def start(self):
        """Initialize a node that has not delivered any posts."""
        raise NotYet  # your code, in place of this line

    def say(self, text):
        """Deliver a new post on this node immediately,
        and broadcast it to the other nodes."""
        raise NotYet  # your code, in place of this line

    @on(Post)
    def hear(self, post: Post, sender):
        """Receive a post, which may be a duplicate,
        and deliver every post that is now ready."""
        raise NotYet  # your code, in place of this line

# %%
draft = 1
