"""What the handout of lab10 states."""

from collections import defaultdict
from functools import partial
from itertools import product

from autograder.mutants import lab10 as edit
from autograder.mutants.lab10 import CONVERGENCE, LINEARIZABILITY, MAJORITY_AVAILABILITY, NO_LOST_WRITES, mutant
from ds101.event_pairs import fault_intervals, messages
from ds101.labs.lab10.analysis import LATE_REPLY, Connectivity, final_reads, replacements, requests, returned_values
from ds101.labs.lab10.given import DEADLINE, PERIOD
from ds101.trials.scales import STRING_FAMILIES
from handouts import Claim

CONSISTENT = (LINEARIZABILITY, edit.RESPONSE_TIME, MAJORITY_AVAILABILITY)
PROGRESS = (edit.RESPONSE_TIME, MAJORITY_AVAILABILITY)
AVAILABLE = (edit.AVAILABILITY, CONVERGENCE, NO_LOST_WRITES, edit.NO_OBSOLETE_SIBLINGS)
KINDS = {"Read": CONSISTENT, "Write": CONSISTENT, "Get": AVAILABLE, "Put": AVAILABLE}
SIZES = (3, 4, 5)
STRINGS = {string for family in STRING_FAMILIES for string in family}
FAULTS = {  # Each quote, with the events at which such a fault begins.
    "may be lost": lambda event: event.kind == "link" and event.body["loss"],
    "duplicated": lambda event: event.kind == "link" and event.body["duplicate"],
    "reordered": lambda event: event.kind == "link" and event.body["reorder"],
    "a copy may arrive arbitrarily late": lambda event: event.kind == "link" and "stale" in event.body,
    "partitioned in one": lambda event: event.kind == "partition" and event.body["one_way"],
    "or both directions": lambda event: event.kind == "partition" and not event.body["one_way"],
    "A node may crash at any moment": lambda event: event.kind == "crash",
    "Clocks may differ": lambda event: event.kind == "skew",
}
REFUSE = "            self.send(client, Refused())\n            return\n"
BUGS = {
    "a Write at a busy bare majority of 5": mutant(
        "no margin: a request is refused just before two round trips at the bound can finish",
        {edit.SET_DEADLINE: edit.SET_DEADLINE.replace("DEADLINE", "0.198")},
        MAJORITY_AVAILABILITY,
    ),
    "a Read at a busy bare majority of 5": mutant(
        "full table: a node refuses a request if it has 20 others",
        {edit.BEGIN: "        if len(self.requests) >= 20:\n" + REFUSE + edit.BEGIN},
        MAJORITY_AVAILABILITY,
    ),
    "a Read just after a restart": mutant(
        "slow restart: a node that has data refuses requests for a moment after it starts",
        {
            edit.INIT: "        self.ready_at = self.now() + (0.09 if self.storage else 0)\n" + edit.INIT,
            edit.BEGIN: "        if self.now() < self.ready_at:\n" + REFUSE + edit.BEGIN,
        },
        MAJORITY_AVAILABILITY,
    ),
    "late replies to ('Read', 'Read') of 5": mutant(
        "unknown reply: a Found from before a restart makes the node forget its current operations",
        {
            edit.INIT: "        self.begun = set()\n" + edit.INIT,
            edit.BEGIN: "        self.begun.add(client)\n" + edit.BEGIN,
            "        if found.op in self.found:": "        is_unknown = found.op not in self.begun\n"
            "        for op in list(self.found) if is_unknown else ():\n"
            "            self.cancel_timer(Deadline(op))\n"
            "            del self.found[op]\n"
            "        if found.op in self.found:",
        },
        edit.RESPONSE_TIME,
    ),
    "registers with all strings": mutant(
        "reserved key: the key that the store uses for itself cannot be written",
        {edit.IS_NEWER: 'if key != "data" and tag > self.newest(key)[0]:'},
        LINEARIZABILITY,
    ),
    "siblings with all strings": mutant(
        "one batch: a round sends only the first 32 keys",
        {edit.EACH_KEY: "        for key in sorted(self.storage)[:32]:"},
        CONVERGENCE,
    ),
    "five nodes have 20 keys": mutant(
        "shared budget: a round has 64 messages, which go to the first keys",
        {edit.EACH_KEY: "        for key in sorted(self.storage)[: 64 // len(self.peers)]:"},
        CONVERGENCE,
    ),
    "siblings from all 5 nodes": mutant(
        "pruned context: a Get returns the counters of only four nodes",
        {edit.SIBLINGS: edit.SIBLINGS.replace("dict(seen)", "dict(sorted(seen.items())[:4])")},
        edit.NO_OBSOLETE_SIBLINGS,
    ),
    "a long partition of 5": mutant(
        "gives up: a node stops sending once three peers have been silent for 60 periods",
        {
            edit.START: "        self.silence = dict.fromkeys(self.peers, 0)\n" + edit.START,
            edit.MERGE: "        self.silence[node] = 0\n" + edit.MERGE,
            edit.EACH_KEY: "        self.silence = {peer: rounds + 1 for peer, rounds in self.silence.items()}\n"
            "        for key in self.storage if sum(rounds > 60 for rounds in self.silence.values()) < 3 else ():",
        },
        CONVERGENCE,
    ),
}


def claim(quote, situation, properties, is_reached, *arguments):
    return Claim(quote, situation, properties, partial(is_reached, *arguments), bug=BUGS.get(situation))


def received(run, kind):
    return [request for request in requests(run) if request.arrival.type == kind]


def served(run, kind):
    return [request for request in received(run, kind) if request.timely_reply == request.result]


def follows_fault(begins, kind, run):
    began = min((event.at for event in run.trace if begins(event)), default=run.ended_at)
    return len(run.classes) == 5 and any(request.arrival.at > began for request in served(run, kind))


def crashes_in_handler(message_type, run):
    return any(event.kind == "crash" and event.cause and f" {message_type}" in event.detail for event in run.trace)


def answers_minority(n, kind, run):
    arrivals = [request.arrival for request in received(run, kind)]
    return len(run.classes) == n and any(len(run.faults.reachable(e.dst, e.at, e.at)) == 1 for e in arrivals)


def serves_at_all_limits(n, kind, run):
    """Return whether a bare majority served a request at the bound on delays, while its node had 20 others."""
    delays = [end.at - send.at for send, end in messages(run.trace) if end.kind == "deliver" and "." not in send.src]
    spans = [(request.arrival.dst, request.span) for request in requests(run)]
    return (len(run.classes), round(min(delays, default=0), 3)) == (n, 0.05) and any(
        len(run.analysis(Connectivity).timely_majority(request)) == n // 2 + 1
        and sum(node == request.arrival.dst and span.overlaps(*[request.arrival.at] * 2) for node, span in spans) > 20
        for request in served(run, kind)
    )


def must_serve_just_after(fault_end, kind, run):
    ends = [event.at for event in run.trace if event.kind == fault_end]
    early = [request for request in served(run, kind) if any(0 < request.arrival.at - at < DEADLINE / 8 for at in ends)]
    return any(
        not run.faults.has_majority(request.arrival.dst, request.arrival.at - DEADLINE / 8, request.arrival.at)
        and run.analysis(Connectivity).timely_majority(request)
        for request in early
    )


def has_late_reply(n, kinds, run):
    crashed = {event.node for event in run.trace if event.kind == "crash"}
    asked = tuple(type(operation.request).__name__ for operation in run.history if operation.node in crashed)
    return (len(run.classes), asked) == (n, kinds) and LATE_REPLY.is_reached(run)


def returns_all_strings(run):
    found = [(read.request.key, value) for read in run.history for value in returned_values(read)]
    return {key for key, _ in found} & {value for _, value in found} >= STRINGS


def has_many_keys(run):
    return len(run.classes) == 5 and len(final_reads(run)) >= 20


def has_siblings_from_all(n, run):
    """Return whether one key ended with a sibling from every node, and a write replaced such siblings of another."""
    writers = {(put.request.key, put.request.value): put.node for put in run.history if hasattr(put.request, "context")}
    replaced = defaultdict(set)
    for (key, value), puts in replacements(run.history).items():
        replaced[key, puts[0].began].add(writers[key, value])
    kept = [{writers[key, value] for value in reads[0].reply.values} for key, reads in final_reads(run).items()]
    return len(run.classes) == n and n in map(len, kept) and n in map(len, replaced.values())


def has_long_partition(n, run):
    partitions = [fault for fault in fault_intervals(run.trace.events) if fault.begin.kind == "partition"]
    return len(run.classes) == n and any(fault.ended_at - fault.begin.at > 69 * PERIOD for fault in partitions)


def answers_late_in_outage(kind, run):
    """Return whether one of five nodes had to answer such a request after five seconds in the minority."""
    arrivals = [request.arrival for request in received(run, kind)]
    return len(run.classes) == 5 and any(
        not any(run.faults.has_majority(event.dst, event.at - ago, event.at - ago) for ago in range(6))
        for event in arrivals
        if event.at > 5
    )


def reuses_context(run):
    return any(len({put.client for put in puts}) < len(puts) for puts in replacements(run.history).values())


def replaces_elsewhere(run):
    readers = {(read.client, value): read.node for read in run.history for value in returned_values(read)}
    return any(puts[0].node != readers[puts[0].client, value] for (_, value), puts in replacements(run.history).items())


def replaces_replacement(run):
    replaced = replacements(run.history)
    return any((key, put.request.value) in replaced for (key, _), puts in replaced.items() for put in puts)


def repeats_value(run):
    return any(len(set(returned_values(read))) < len(returned_values(read)) for read in run.history)


CLAIMS = [
    *(
        claim(quote, f"five nodes serve a {kind} after: {quote}", properties, follows_fault, begins, kind)
        for (quote, begins), (kind, properties) in product(FAULTS.items(), KINDS.items())
    ),
    *(
        claim("a crash may let only some of them out", f"a crash during {name}", properties, crashes_in_handler, name)
        for names, properties in ((("Read", "Write", "Found", "Keep"), CONSISTENT), (("Put", "Have"), AVAILABLE))
        for name in names
    ),
    *(
        claim(
            "whatever the network does", f"a {kind} at an isolated node of {n}", properties, answers_minority, n, kind
        )
        for n, (kind, properties) in product(SIZES, KINDS.items())
    ),
    *(
        claim(
            "longer than 0.05 s", f"a {kind} at a busy bare majority of {n}", CONSISTENT, serves_at_all_limits, n, kind
        )
        for n, kind in product(SIZES, ("Read", "Write"))
    ),
    *(
        claim(
            "from the request's arrival", f"a {kind} just after a {end}", CONSISTENT, must_serve_just_after, end, kind
        )
        for end, kind in product(("restart", "heal"), ("Read", "Write"))
    ),
    *(
        claim(
            "after its receiver has restarted", f"late replies to {kinds} of {n}", CONSISTENT, has_late_reply, n, kinds
        )
        for n, kinds in product(SIZES, product(("Read", "Write"), repeat=2))
    ),
    *(claim("three, four or five", f"siblings from all {n} nodes", AVAILABLE, has_siblings_from_all, n) for n in SIZES),
    *(claim("for any length of time", f"a long partition of {n}", AVAILABLE, has_long_partition, n) for n in SIZES),
    *(
        claim("for any length of time", f"a {kind} late in an outage", properties, answers_late_in_outage, kind)
        for kind, properties in {**KINDS, "Read": PROGRESS, "Write": PROGRESS}.items()
    ),
    claim("Keys and values may be any strings", "registers with all strings", CONSISTENT, returns_all_strings),
    claim("Keys and values may be any strings", "siblings with all strings", AVAILABLE, returns_all_strings),
    claim("every node holds a replica of every key", "five nodes have 20 keys", AVAILABLE, has_many_keys),
    claim("one context for several writes", "a context is used twice", AVAILABLE, reuses_context),
    claim("the Get and the Put to different nodes", "a context moves to another node", AVAILABLE, replaces_elsewhere),
    claim("Covering is transitive", "a replacement is replaced", AVAILABLE, replaces_replacement),
    claim("Two writes may have the same value", "two siblings are equal", AVAILABLE, repeats_value),
]
