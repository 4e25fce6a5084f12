"""A cache fill that races with an invalidation."""

from ds101 import Message, Node, Timer, on
from ds101.checks import CheckResult, broken, holds
from ds101.explorer import View
from ds101.explorer.spaces.budgets import Budgets
from ds101.puzzles.level import Level


class Hit(Message):
    version: int


class Purged(Message):
    version: int


# The player sees the code from here on.
class Fetch(Message):
    pass


class Photo(Message):
    version: int


class Invalidate(Message):
    version: int  # Everything older than this is out of date.


class Upload(Timer):
    pass


class Visit(Timer):
    pass


class Origin(Node):
    def start(self) -> None:
        self.version = 1
        self.set_timer(Upload(), after=5.0)

    @on(Upload)
    def replace_photo(self, timer: Upload) -> None:
        self.version += 1
        self.send("cache", Invalidate(self.version))
        if self.version < 3:
            self.set_timer(Upload(), after=5.0)

    @on(Fetch)
    def send_photo(self, request: Fetch, cache: str) -> None:
        self.send(cache, Photo(self.version))


class Cache(Node):
    def start(self) -> None:
        self.cached: int | None = None
        self.set_timer(Visit(), after=1.0)

    @on(Visit)
    def serve_customer(self, timer: Visit) -> None:
        if self.cached is None:
            self.send("origin", Fetch())
        else:
            self.send("monitor", Hit(self.cached))
        self.set_timer(Visit(), after=1.0)

    @on(Photo)
    def fill(self, photo: Photo, origin: str) -> None:
        self.cached = photo.version

    @on(Invalidate)
    def purge(self, notice: Invalidate, origin: str) -> None:
        self.cached = None
        self.send("monitor", Purged(notice.version))


# The player sees the code up to here.
LAST_VERSION = 3


class Monitor(Node):
    def start(self) -> None:
        self.oldest_valid = 1
        self.served: int | None = None
        self.stale = False

    @on(Purged)
    def record_purge(self, report: Purged, cache: str) -> None:
        self.oldest_valid = max(self.oldest_valid, report.version)

    @on(Hit)
    def record_hit(self, hit: Hit, cache: str) -> None:
        self.served = hit.version
        if hit.version < self.oldest_valid:
            self.stale = True


def no_stale_hit(view: View) -> bool:
    """The cache never serves a version that it knows to be out of date."""
    return not view.state("monitor")["stale"]


def first_version_is_served(view: View) -> bool:
    """The cache serves version 1."""
    return bool(view.state("monitor")["served"] == 1)


def last_version_is_served(view: View) -> CheckResult:
    """The cache has reported `Purged` for version 3, and it serves that version."""
    monitor = view.state("monitor")
    if monitor["oldest_valid"] != LAST_VERSION:
        return broken("the cache never reported `Purged` for version 3.")
    return holds() if monitor["served"] == LAST_VERSION else broken("the cache never served version 3.")


LEVEL = Level(
    title="Yesterday's photo",
    story=(
        "An edge cache keeps a copy of one photo, which the code represents by its version number. When a customer "
        "visits, the cache serves its copy, or fetches one for the next visit if it has none. When the shop uploads "
        "a new version, the origin server invalidates the copy. The cache reports each hit and each invalidation to "
        "the monitor."
    ),
    goal="Make the cache serve an old version after it has received an `Invalidate` that announces a newer one.",
    lesson=(
        "The invalidation overtook the reply to an earlier fetch, so it arrived before the copy that it was meant to "
        "remove. This **race condition** is a classic problem of **cache invalidation**. The stale copy stays until "
        "the next upload, which may never come, and that is one reason why real caches also give each copy a "
        "**time to live**."
    ),
    chapter="09-architectures",
    task=(
        "Change the code so that the cache never serves a version older than one that an `Invalidate` has announced to "
        "it. The cache must still report every `Hit` and `Purged` to the monitor, and it must eventually serve "
        "version 3."
    ),
    par=6,
    nodes={"origin": Origin, "cache": Cache, "monitor": Monitor},
    invariants=[no_stale_hit],
    budgets=Budgets(timers=6),
    observers=["monitor"],
    possible=[first_version_is_served],
    finishes=last_version_is_served,
    attack_budgets=Budgets(timers=7),
    unchecked="more than three versions, or progress after a lost message",
)
