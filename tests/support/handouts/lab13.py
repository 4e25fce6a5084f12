"""What the handout of lab13 states. `system_models.toml` covers its types of fault."""

from functools import partial

from autograder.mutants import listed, mutant_named
from ds101.labs.lab13.analysis.protocol_monitor import Monitor
from ds101.labs.lab13.harness import Timing, peers_in
from handouts import Claim
from handouts import replicated_stores as stores

LOG, VOTE = "a follower's log", "a follower's vote"
COMMIT, REPLICATION = "a leader counts", "followers catch up"
LINEARIZABLE, AVAILABLE = "as if there were one copy", "a majority answers"
BOUNDED, CATCH_UP, SNAPSHOTS = "a state that stays small", "a node that was away catches up", "snapshots change nothing"
LEADER = (COMMIT, REPLICATION)
STORES = ("one leader a term", "what is committed stays", LINEARIZABLE, AVAILABLE, CATCH_UP, SNAPSHOTS)
KINDS = {"read": lambda request: request.value is None, "write": lambda request: request.value is not None}
NODES, TIMEOUTS = "The checks use three to seven nodes", "between 0.02 and 10 seconds"
RETRY_QUOTES = (
    "It retries a request",
    "repeat its latest request",
    "A delayed duplicate can be older",
    "may have gaps",
)
GROWTH = "After 2,000 requests from the same clients for the same keys, a node's state is at most 1.2 times"

bug = partial(listed, "lab13", alone=True)
COUNT = "        index = reached[(len(reached) - 1) // 2]\n"
SEND_SNAPSHOT = "            self.send(peer, InstallSnapshot("
BUGS = {
    "a leader has a bare majority of 7": bug(
        "four followers: a leader of seven does not count itself",
        {COUNT: "        index = reached[2 if len(reached) == 7 else (len(reached) - 1) // 2]\n"},
        REPLICATION,
    ),
    "a leader has timeouts of 10 s": bug(
        "capped timeout: a follower never waits for more than three seconds",
        {"after=self.ELECTION_TIMEOUT)\n": "after=tuple(min(limit, 3) for limit in self.ELECTION_TIMEOUT))\n"},
        REPLICATION,
    ),
    "seven nodes compact after every entry, with the shortest timeouts": bug(
        "five snapshots: only the first five peers ever get one",
        {f"        else:\n{SEND_SNAPSHOT}": f"        elif peer in self.peers[:5]:\n{SEND_SNAPSHOT}"},
        CATCH_UP,
    ),
    "the leader changes a hundred times": mutant_named("lab13", "waiters by request"),
    "2,000 requests with 1 down": bug(
        "slow leak: a leader notes each snapshot that a follower has missed",
        {
            "\n    def restore(": "        self.missed = {}\n\n    def restore(",
            SEND_SNAPSHOT: f"            self.missed[f'{{peer}} lacks {{log.start}}'] = True\n{SEND_SNAPSHOT}",
        },
        BOUNDED,
    ),
}


def claim(quote, situation, properties, is_reached):
    return Claim(quote, situation, properties, is_reached, bug=BUGS.get(situation))


def leads_bare_majority(nodes, run):
    """Return whether the last request reached the student's leader and only just enough followers."""
    leaderships = list(run.analysis(Monitor).leaderships.values())
    if len(run.classes) != nodes or not leaderships:
        return False
    matched = list(max(leaderships, key=lambda leadership: leadership.term).matched.values())
    return bool(matched) and matched.count(max(matched)) == nodes // 2


def has_timeout(seconds, run):
    return seconds in run.settings["ELECTION_TIMEOUT"]


def has_slowest_heartbeat(run):
    timing = Timing.of(run.settings)
    return 3 * timing.heartbeat > 0.999 * timing.min_timeout


def is_extreme_cluster(run):
    is_extreme = has_timeout(0.02, run) and run.settings["MOST_ENTRIES"] == 1 and stores.has_bare_majority(run, 7)
    return is_extreme and run.sent("InstallSnapshot")


def reads_empty_value(run):
    return any(
        call.request.value is None and call.reply.value == "" for call in filter(stores.is_answered, run.history)
    )


def is_long(down, run):
    return len(run.down) == down and len(set(stores.answered(run))) >= 2000


def crashes_in(handler, run):
    return any(event.is_crash_in_handler and handler in event.crash_point for event in run.trace)


CLAIMS = [
    *(claim(NODES, f"a leader has a bare majority of {n}", LEADER, partial(leads_bare_majority, n)) for n in (3, 7)),
    *(
        claim(NODES, f"a bare majority of {n} serves", STORES, partial(stores.has_bare_majority, nodes=n))
        for n in (3, 4, 5, 7)
    ),
    *(claim(TIMEOUTS, f"a leader has timeouts of {s} s", LEADER, partial(has_timeout, s)) for s in (0.02, 10)),
    claim(TIMEOUTS, "a store has timeouts of 0.02 s", STORES, partial(has_timeout, 0.02)),
    claim(TIMEOUTS, "a follower or a store has timeouts of 10 s", (LOG, VOTE, LINEARIZABLE), partial(has_timeout, 10)),
    claim("at most a third of the minimum", "the heartbeats are as rare as possible", STORES, has_slowest_heartbeat),
    claim(
        "can be as low as 1",
        "seven nodes compact after every entry, with the shortest timeouts",
        (CATCH_UP, SNAPSHOTS),
        is_extreme_cluster,
    ),
    claim(
        "The store is still linearizable",
        "a snapshot is sent with the default MOST_ENTRIES",
        (SNAPSHOTS,),
        lambda run: run.settings["MOST_ENTRIES"] == 20 and run.sent("InstallSnapshot"),
    ),
    claim("all nodes may crash at once", "all nodes crash after a reply", STORES, stores.has_blackout),
    claim(
        "however often it is sent",
        "many clients wait at once",
        STORES,
        lambda run: stores.most_waiting_clients(run) > 8,
    ),
    claim("including the empty one", "a read returns the empty string", (LINEARIZABLE, SNAPSHOTS), reads_empty_value),
    *(
        claim(quote, f"a {kind} {situation}", (LINEARIZABLE, SNAPSHOTS), partial(stores.has_retry, situation, is_kind))
        for quote, situation in zip(RETRY_QUOTES, stores.RETRIES, strict=True)
        for kind, is_kind in KINDS.items()
    ),
    *(
        claim("in the middle of a handler", f"a node crashes in {handler}", properties, partial(crashes_in, handler))
        for handler, properties in (
            ("AppendEntries", (LOG, VOTE, LINEARIZABLE, SNAPSHOTS)),
            ("RequestVote", (LOG, VOTE)),
            ("InstallSnapshot", (SNAPSHOTS,)),
        )
    ),
    claim(
        "Its term and every entry that it has acknowledged survive a crash",
        "a follower's election timer fires between two messages",
        (LOG, VOTE),
        lambda run: peers_in(run.settings) and any(event.kind == "fire" for event in run.trace),
    ),
    *(claim(GROWTH, f"2,000 requests with {down} down", (BOUNDED,), partial(is_long, down)) for down in (0, 1)),
    claim(
        "the leader has changed many times",
        "the leader changes a hundred times",
        (BOUNDED,),
        lambda run: run.settings.get("measured") and len(run.analysis(Monitor).leaderships) >= 100,
    ),
]

UNTESTED = {
    "can commit entries 1 to 3": "This is an example.",
    "The election timeouts are 1.5 to 3 seconds": "This describes an experiment.",
}
