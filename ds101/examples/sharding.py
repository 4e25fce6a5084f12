"""Messages, measurements and pictures for experiments with sharded photo storage.

A placement rule is a function that receives a key and a sequence of servers, and returns the key's owner.

>>> Ring(points=1)(7, ("n1",))
'n1'
>>> busiest_share(lambda key, servers: servers[key % 2], [0, 2, 4, 5], servers=2)
75.0
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache, partial
from hashlib import sha256
from typing import TYPE_CHECKING, Any

from ds101.checks.result import CheckResult, broken, holds
from ds101.errors import NodeError
from ds101.event import Event
from ds101.examples.exercise import Outcome, simulate
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.simulation import Simulation
from ds101.text import join_names
from ds101.trace import Trace

if TYPE_CHECKING:
    from ds101.world import World

Rule = Callable[[Any, Sequence[str]], str]

PHOTOS = tuple(range(1_000))
RING_HINT = "Which server comes next clockwise, and which one follows the last position on the ring?"
HASH_RANGE = 2**32
FOUR = ("n1", "n2", "n3", "n4")
FIVE = (*FOUR, "n5")


def stable_hash(key: object) -> int:
    """Hash a key to an integer below `HASH_RANGE`. Unlike the built-in `hash`, the result is the same everywhere."""
    return int.from_bytes(sha256(str(key).encode()).digest()[:4], "big")


class Get(Message):
    """A request for a photo."""

    photo: int


class Image(Message):
    """The reply to `Get`."""


class Rebalance(Message):
    """The new list of servers. The reply is `Rebalanced`."""

    servers: tuple[str, ...]


class Rebalanced(Message):
    """The server has sent away the photos that it no longer owns."""


class Migrate(Message):
    """Photos on their way to a new owner."""

    photos: list[int]


class NextPhoto(Timer):
    """It is time to request another photo."""


class Viewer(Node):
    """A client that keeps requesting random photos. A subclass provides `owner`."""

    def start(self) -> None:
        self.asked = self.answered = 0
        self.request(NextPhoto())

    def owner(self, photo: int) -> str:
        """Return the server that stores the photo."""
        raise NotImplementedError

    @on(NextPhoto)
    def request(self, timer: NextPhoto) -> None:
        photo = self.random.choice(PHOTOS)
        self.asked += 1
        self.send(self.owner(photo), Get(photo))
        self.set_timer(timer, after=0.03)

    @on(Image)
    def receive(self, image: Image, server: str) -> None:
        self.answered += 1


@lru_cache(maxsize=64)
def ring_points(servers: tuple[str, ...], points: int = 1) -> tuple[tuple[int, str], ...]:
    """Return the (position, server) pairs of a ring with `points` virtual nodes per server, in clockwise order."""
    return tuple(sorted((stable_hash(f"{server}:{index}"), server) for server in servers for index in range(points)))


@dataclass(frozen=True)
class Ring:
    """The placement rule of consistent hashing, with `points` virtual nodes per server."""

    points: int = 1

    def __call__(self, key: object, servers: Sequence[str]) -> str:
        """Return the first server at or after the key's position, going clockwise."""
        ring = ring_points(tuple(servers), self.points)
        return ring[bisect_left(ring, (stable_hash(key), "")) % len(ring)][1]


def photos_per_server(rule: Rule, servers: Sequence[str], photos: Iterable[Any] = PHOTOS) -> dict[str, int]:
    """Count how many of the photos the rule assigns to each server."""
    counts = Counter(rule(photo, servers) for photo in photos)
    return {server: counts[server] for server in servers}


def photos_moved(rule: Rule) -> int:
    """Count the photos whose owner changes when a fifth server joins four."""
    return sum(rule(photo, FOUR) != rule(photo, FIVE) for photo in PHOTOS)


def busiest_share(rule: Rule, requests: Sequence[Any], servers: int) -> float:
    """Return the percentage of the requested keys that the busiest of this many servers receives."""
    names = [f"n{number}" for number in range(1, servers + 1)]
    return 100 * max(photos_per_server(rule, names, requests).values()) / len(requests)


def stored_photos(world: "World") -> dict[str, set[int]]:
    """Return the `photos` attribute of every node."""
    return {node: set(world.state(node)["photos"]) for node in world.nodes}


def rebalance(world: "World", servers: Sequence[str]) -> dict[str, int]:
    """Announce a new list of servers to all nodes, and wait until every photo has arrived.

    Args:
        world: A simulation or cluster whose nodes handle `Rebalance` and have a `photos` attribute.
        servers: The servers that should store photos.

    Returns:
        The number of photos that each node received.
    """
    before = stored_photos(world)
    for node in world.nodes:
        world.call(node, Rebalance(tuple(servers)), timeout=30)
    world.wait_until(lambda: sum(map(len, stored_photos(world).values())) == len(PHOTOS), timeout=30)
    return {node: len(photos - before[node]) for node, photos in stored_photos(world).items()}


def follows_the_ring(server: type[Node]) -> Outcome:
    """Check that every photo is on its owner in the ring, while a cluster grows from two servers to five."""
    for count in range(2, len(FIVE) + 1):
        outcome = simulate(partial(Simulation, server, n=count, seed=1), _add_last_server)
        if not outcome.is_solved:
            return outcome
    return outcome.showing(_moves_of_photos)


def _moves_of_photos(trace: Trace) -> list[Event]:
    """Return the messages that contain photos, and the requests that caused them. Most messages are empty."""
    needed: set[str | None] = set()
    for event in reversed(trace.events):
        if event.body.get("photos") or event.id in needed:
            needed |= {event.id, event.cause}
    return [event for event in trace if event.id in needed and event.kind != "invoke"]


def _add_last_server(world: Simulation) -> CheckResult:
    *old_servers, newcomer = servers = world.nodes
    try:
        if len(old_servers) > 1:  # A single server already has all the photos.
            rebalance(world, old_servers)
        earlier_events = len(world.trace)
        received = rebalance(world, servers)
    except NodeError as error:
        crash = error.crash
        if not (crash and crash.exception == "KeyError" and crash.location and crash.location[2] == "send_away"):
            raise
        # The given method `send_away` has failed to look up what the reader's `owner` returned.
        headline = f"`owner` returned `{crash.message}`, but it should return a server's name for every photo."
        request = world.trace.filter(kinds=["deliver"], types=[Rebalance]).events[-1]
        return replace(broken(headline, about=request), hint=RING_HINT)
    events = world.trace.events[earlier_events:]
    moves = [event for event in events if event.kind == "send" and event.body.get("photos")]
    misplaced = _misplaced_photo(stored_photos(world))
    if misplaced is None:
        moved = f"When {newcomer} joined, only {sum(received.values())} photos moved."
        return replace(holds(f"Every photo is on the next server clockwise. {moved}"), about=tuple(moves))
    photo, holder, owner = misplaced
    move = next((move for move in moves if photo in move.body["photos"]), None)
    requests = {event.node: event for event in events if (event.kind, event.type) == ("deliver", Rebalance.__name__)}
    ring = join_names([f"{name} is at {position:,}" for position, name in ring_points(servers)])
    headline = (
        f"Photo {photo} ended up on {holder}, but the next server clockwise is {owner}.\n"
        f"The photo's hash is {stable_hash(photo):,}. On the ring, {ring}."
    )
    return replace(broken(headline, about=[requests[move.src if move else holder], move]), hint=RING_HINT)


def _misplaced_photo(stored: Mapping[str, Iterable[int]]) -> tuple[int, str, str] | None:
    """Return the first photo that is on the wrong server, with that server and the photo's owner."""
    for server, photos in stored.items():
        for photo in sorted(photos):
            if (owner := Ring()(photo, tuple(stored))) != server:
                return photo, server, owner
    return None
