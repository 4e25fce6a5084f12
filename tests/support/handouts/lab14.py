"""What the handout of lab14 states. `system_models.toml` covers its types of fault."""

from collections import Counter
from functools import partial
from itertools import pairwise
from statistics import median

from autograder.mutants import listed
from autograder.mutants.lab14 import titles
from ds101.labs.lab14.given import SHARDS, CompareAndSet, Get, Move, Put, groups_among, initial_owner, shard_of
from handouts import Claim
from handouts import replicated_stores as stores

SAFETY = (titles.LINEARIZABILITY, titles.FAST_LINEARIZABILITY, titles.SHARDED_LINEARIZABILITY)
ONE_GROUP = (*SAFETY[:2], titles.AVAILABILITY, titles.FAST_AVAILABILITY)
SHARDED = (titles.SHARDED_LINEARIZABILITY, titles.INDEPENDENT_GROUPS)
ALL = (*ONE_GROUP, *SHARDED)
BOUNDED = (titles.BOUNDED_STATE, titles.FAST_BOUNDED_STATE)
TARGETS = (titles.CHEAP_READS, titles.FEW_MESSAGES, titles.QUICK_RECOVERY, titles.SMALL_MESSAGES)
NODES, SIZE = "A group has three to five nodes", "A run has at most 100 keys and a few dozen clients"
RETRY_QUOTES = ("It retries a request", "repeat its latest request", "Copies of its earlier requests", "with gaps")
DELETES = "the source deletes the shard's values"

bug = partial(listed, "lab14", alone=True)
HANDOFF = 'json.dumps(record["table"]))'
INSTALL = "            self.state[command.shard] = {"
MATCH = "        self.matched[follower] = max(self.matched[follower], reply.index)\n"
BUGS = {
    "100 keys are read back after a crash of all nodes": bug(
        "one chunk: a snapshot has only the first 64 keys",
        {
            "self.raft_log.term_at(self.committed), json.dumps(self.machine.state))": (
                "self.raft_log.term_at(self.committed), json.dumps(\n"
                '{**self.machine.state, "values": dict(list(self.machine.state["values"].items())[:64])}))'
            )
        },
        titles.LINEARIZABILITY,
    ),
    "three dozen clients repeat their writes": bug(
        "32 sessions: a handoff leaves out the older ones",
        {HANDOFF: 'json.dumps({**record["table"], "sessions": dict([*record["table"]["sessions"].items()][-32:])}))'},
        titles.SHARDED_LINEARIZABILITY,
    ),
    "a shard with 100 keys moves among three groups": bug(
        "one page: a handoff has only the first 50 keys",
        {HANDOFF: 'json.dumps({**record["table"], "values": dict(list(record["table"]["values"].items())[:50])}))'},
        titles.SHARDED_LINEARIZABILITY,
    ),
    "the empty key is read back": bug(
        "empty key: a handoff renames it",
        {HANDOFF: 'json.dumps(record["table"]).replace(\'"": \', \'"unnamed": \'))'},
        titles.SHARDED_LINEARIZABILITY,
    ),
    "all shards move at once": bug(
        "four handoffs: a group that has more drops the tables of the others",
        {
            '        record["target"] = request.target\n': '        record["target"] = request.target\n'
            "        if len(list(self.handoffs())) > 4:\n"
            '            record["table"]["values"] = {}\n'
        },
        titles.SHARDED_LINEARIZABILITY,
    ),
    "five nodes are measured while one is down": bug(
        "two others: a leader forgets a round once both other followers that it expects have answered",
        {
            "        self.round = 0\n": "        self.round = 0\n        self.pending = {}\n",
            MATCH: f"{MATCH}        self.pending.setdefault(reply.round, {{}})[follower] = reply\n"
            "        if len(self.followers) < 4 or len(self.pending[reply.round]) == 4:\n"
            "            self.pending.clear()\n",
        },
        titles.BOUNDED_STATE,
    ),
    "the source is searched for a shard that it had received": bug(
        "kept handoff: a group remembers the last one to recognize its copies",
        {INSTALL: f'{INSTALL}"received": command.table, '},
        titles.DELETION,
    ),
}


def claim(quote, situation, properties, is_reached):
    return Claim(quote, situation, properties, is_reached, bug=BUGS.get(situation))


def is_a(kind):
    return lambda request: isinstance(request, kind)


def read_back(run):
    """Return the value that a `Get` found for each key that had one."""
    reads = (call for call in filter(stores.is_answered, run.history) if isinstance(call.request, Get))
    return {call.request.key: call.reply.value for call in reads if call.reply.value is not None}


def is_full(run):
    return len(run.classes) in (5, 9) and len(read_back(run)) == 100 and stores.has_blackout(run)


def repeating_clients(run):
    replies = Counter(request for request in stores.answered(run) if isinstance(request, Put | CompareAndSet))
    return {request.client for request, count in replies.items() if count > 1}


def owners(run):
    """Return the successive owners of each shard."""
    routes = {shard: [initial_owner(shard, run.classes)] for shard in range(SHARDS)}
    for move in dict.fromkeys(filter(is_a(Move), stores.answered(run))):
        routes[move.shard].append(move.target)
    return routes


def moves_all_shards(run):
    began = {call.request: call.began for call in reversed(stores.attempts(run)) if isinstance(call.request, Move)}
    return SHARDS in Counter(round(at, 3) for at in began.values()).values()


def moves_full_shard(run):
    shards = set(map(shard_of, read_back(run)))
    return is_full(run) and len(shards) == 1 and len(set(owners(run)[shards.pop()])) > 1


def has_slow_network(run):
    sent = {event.id: event.at for event in run.trace if event.kind == "send"}
    delays = [event.at - sent[event.cause] for event in run.trace if event.kind == "deliver" and event.cause in sent]
    return 0.007 < median(delays or [0]) <= 0.008


def partitions(run):
    return sum(event.kind == "partition" for event in run.trace)


def has_long_outage(run):
    changes = [event.at for event in run.trace if event.kind in ("crash", "restart", "link", "heal")]
    return run.settings.get("persistent") and any(later - earlier > 180 for earlier, later in pairwise(changes))


def has_size(nodes, down, run):
    return (len(run.classes), len(run.down)) == (nodes, down)


CLAIMS = [
    *(
        claim(NODES, f"a bare majority of {n} serves", ONE_GROUP, partial(stores.has_bare_majority, nodes=n))
        for n in (3, 4, 5)
    ),
    *(
        claim(
            "two or three replica groups", f"{n} groups", SHARDED, lambda run, n=n: len(groups_among(run.classes)) == n
        )
        for n in (2, 3)
    ),
    claim(SIZE, "100 keys are read back after a crash of all nodes", ALL, is_full),
    claim(SIZE, "three dozen clients repeat their writes", ALL, lambda run: len(repeating_clients(run)) >= 36),
    claim(SIZE, "many clients wait at once", (*ALL, *TARGETS), lambda run: stores.most_waiting_clients(run) > 8),
    claim(SIZE, "a shard with 100 keys moves among three groups", SHARDED, moves_full_shard),
    claim(
        "as far as 1",
        "a full store always compacts",
        ALL,
        lambda run: run.settings["MOST_ENTRIES"] == 1 and is_full(run),
    ),
    claim("including the empty one", "the empty key is read back", ALL, lambda run: "" in read_back(run)),
    claim("including the empty one", "the empty value is read back", ALL, lambda run: "" in read_back(run).values()),
    claim("a message takes at most 8 ms", "messages take almost 8 ms", ALL, has_slow_network),
    *(
        claim(quote, f"a {kind.__name__} {situation}", properties, partial(stores.has_retry, situation, is_a(kind)))
        for quote, situation in zip(RETRY_QUOTES, stores.RETRIES, strict=True)
        for kind, properties in ((Get, SAFETY), (Put, SAFETY), (CompareAndSet, SAFETY), (Move, SHARDED))
    ),
    claim("those of different shards may", "all shards move at once", SHARDED, moves_all_shards),
    claim(
        "A shard may return to an earlier owner",
        "a shard returns",
        SHARDED,
        lambda run: any(route[:1] == route[2:3] != route[1:2] for route in owners(run).values()),
    ),
    claim(
        "the target may already own it",
        "a shard is moved to its owner",
        SHARDED,
        lambda run: any(route[:1] == route[1:2] for route in owners(run).values()),
    ),
    claim("grow by at most 50% and 20 kB", "three nodes are measured", BOUNDED, partial(has_size, 3, 0)),
    claim(
        "even if another node is down", "three nodes are measured while one is down", BOUNDED, partial(has_size, 3, 1)
    ),
    claim(
        "even if another node is down", "five nodes are measured while one is down", BOUNDED, partial(has_size, 5, 1)
    ),
    claim("or leaders keep changing", "100 leaders are cut off", BOUNDED, lambda run: partitions(run) >= 100),
    claim("is running and connected", "an outage lasts three minutes", ALL, has_long_outage),
    claim(
        "After several changes of leader",
        "the benchmark cuts off several leaders",
        (titles.QUICK_RECOVERY,),
        lambda run: run.settings.get("benchmark") and partitions(run) >= 3,
    ),
    claim(DELETES, "the source's leader changes", (titles.DELETION,), lambda run: partitions(run) >= 3),
    claim(DELETES, "the first owner is searched", (titles.DELETION,), lambda run: owners(run)[0] == ["a", "b"]),
    claim(
        DELETES,
        "the source is searched for a shard that it had received",
        (titles.DELETION,),
        lambda run: owners(run)[0][1:].count("a"),
    ),
    claim(
        "32 clients alternate",
        "32 clients wait",
        (titles.FEW_MESSAGES,),
        lambda run: stores.most_waiting_clients(run) == 32,
    ),
    claim(
        "with 2 keys, and then 100",
        "the benchmark writes 100 keys",
        (titles.SMALL_MESSAGES,),
        lambda run: run.settings.get("benchmark") and len({request.key for request in stores.answered(run)}) == 100,
    ),
]

UNTESTED = {"grow by at most 100% and 2 kB": "This is a target, which a listed mutant misses."}
