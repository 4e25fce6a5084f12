"""What the handout of lab06 states."""

from collections import defaultdict
from functools import partial
from itertools import pairwise, product
from math import isclose

from autograder.mutants import lab06 as bugs
from autograder.mutants.lab06 import ENQUEUE, EXCLUSION, FAIRNESS, RESPONSIVENESS, UNTIL, holder_mutant, mutant
from ds101.labs.lab06 import LOCK, STORE
from ds101.labs.lab06.analysis import LATE_REFUSAL
from handouts import Claim

STORING, LOCKING = (bugs.FENCING, bugs.DURABILITY), (EXCLUSION, bugs.TOKENS, FAIRNESS, bugs.LIVENESS)
HOLDING, SYSTEM = (bugs.EXPIRY, RESPONSIVENESS), (bugs.SYSTEM_FENCING, bugs.SYSTEM_LIVENESS)


def index_of(run):
    index = defaultdict(list)
    for event in run.trace:
        for key in (event.kind,), (event.kind, event.type):
            index[key].append(event)
    return index


def events(run, *kind_and_type):
    return run.analysis(index_of)[kind_and_type]


def turns(run):
    """Return the first grant of each turn."""
    return list({grant.body["token"]: grant for grant in reversed(events(run, "send", "Granted"))}.values())[::-1]


def serves_a_queue_of_ten(run):
    """Return whether ten nodes were waiting at once, and then each got a turn before any crash."""
    first = turns(run)[:10]
    waiting = {event.src for event in events(run, "deliver", "Acquire") if event.at <= first[0].at}
    is_spared = not any(0 < crash.at < first[-1].at for crash in events(run, "crash"))
    return len(waiting) == len({grant.dst for grant in first}) == 10 and is_spared


def lease_of(run, node):
    """Return the length of a lease on a node's clock, in the time of the trace."""
    return run.settings["LEASE"] / next(event.body["rate"] for event in events(run, "skew") if event.node == node)


def lease_expires(run):
    """Return whether the lock passed to another node after a whole lease in which the service was up."""
    lease, crashes = lease_of(run, LOCK), events(run, "crash")
    silences = [(a.at, b.at) for a, b in pairwise(events(run, "send", "Granted")) if a.dst != b.dst]
    return any(isclose(b - a, lease) and not any(a < crash.at < b for crash in crashes) for a, b in silences)


def restarts_in_a_lease(run):
    """Return whether the service restarted in the first half of a lease, and later granted another."""
    lease, grants = lease_of(run, LOCK), events(run, "send", "Granted")
    restarts = events(run, "restart")
    return any(a.at < restart.at < min(b.at, a.at + lease / 2) for a, b in pairwise(grants) for restart in restarts)


def saves_at_age(low, high, run):
    """Return whether a Save arrived when the holder's latest lease had this age, as a share of LEASE / DRIFT."""
    validity, sent, latest = lease_of(run, "n1") / run.settings["DRIFT"], {}, None
    for event in (event for event in run.trace if event.node == "n1"):
        match event.kind, event.type:
            case "restart", _:
                sent, latest = {}, None
            case "send", "Acquire":
                sent[event.body["asked_at"]] = event.at
            case "deliver", "Granted" if event.body["asked_at"] in sent:
                latest = max(latest or 0, sent[event.body["asked_at"]])
            case "deliver", "Save" if latest is not None and low < (event.at - latest) / validity < high:
                return True
    return False


def crosses_a_restart(kind, run):
    sent = {event.id: event.at for event in events(run, "send", kind)}
    pairs = product(events(run, "deliver", kind), events(run, "restart"))
    return any(event.node == restart.node and sent[event.cause] < restart.at < event.at for event, restart in pairs)


def is_reordered(kind, run):
    order = {event.id: index for index, event in enumerate(run.trace)}
    return any(a.src == b.src and order[a.cause] > order[b.cause] for a, b in pairwise(events(run, "deliver", kind)))


def is_duplicated(kind, run):
    causes = [event.cause for event in events(run, "deliver", kind)]
    return len(set(causes)) < len(causes)


def is_lost(kind, run):
    return events(run, "drop", kind)


def suffers(kind, node, run):
    return any(event.node == node and event.at > 0 for event in events(run, kind))


def has_offset(low, high, run):
    return any(low <= event.body["offset"] <= high for event in events(run, "skew") if "rate" in event.body)


def has_timing(timing, is_reached, run):
    actual = (run.settings[name] for name in ("LEASE", "DRIFT", "RENEWAL"))
    return all(map(partial(isclose, rel_tol=0.01), actual, timing)) and is_reached(run)


# Together, these values of LEASE, DRIFT and RENEWAL reach both ends of each range.
FINEST, SHORTEST = (8, 1, 0.05), (0.2, 4 / 3, 0.05)
TIMINGS = (FINEST, SHORTEST, (8, 2, 8 / 6), (8, 1, 8 / 3))
MOMENTS = {
    "ten nodes are served in order": (LOCKING, serves_a_queue_of_ten),
    "a lease expires": (LOCKING, lease_expires),
    "the service restarts during a lease": (LOCKING, restarts_in_a_lease),
    "a Save comes just before half of a lease": (HOLDING, partial(saves_at_age, 0.4, 0.5)),
    "a Save comes just after a lease": (HOLDING, partial(saves_at_age, 1, 1.1)),
}
BUGS = {
    ("ten nodes are served in order", SHORTEST): mutant(
        "nine places: a tenth node must retry",
        {ENQUEUE: f"            if client in self.waiting or len(self.waiting) < 9:\n    {ENQUEUE}"},
        FAIRNESS,
    ),
    ("a lease expires", FINEST): mutant(
        "100 missed renewals: they also end a lease",
        {bugs.SET_EXPIRY: bugs.SET_EXPIRY.replace("self.LEASE", "min(self.LEASE, 100 * self.RENEWAL)")},
        EXCLUSION,
    ),
    ("a Save comes just before half of a lease", FINEST): holder_mutant(
        "64 missed grants: they also end a lease",
        {UNTIL: "granted.asked_at + min(self.LEASE / self.DRIFT, 64 * self.RENEWAL)"},
        RESPONSIVENESS,
    ),
}
MESSAGES = {"Acquire": LOCKING, "Release": LOCKING, "Granted": HOLDING, "Written": HOLDING, "Refused": HOLDING,
            "Write": SYSTEM}  # fmt: skip
FATES = {"is lost": is_lost, "is duplicated": is_duplicated, "is overtaken": is_reordered,
         "crosses a restart": crosses_a_restart}  # fmt: skip
NODES = {LOCK: (*LOCKING, *SYSTEM), "n1": (*HOLDING, *SYSTEM), STORE: SYSTEM}
FAULTS, TEN = "Any node may pause, or crash and restart", "up to ten holders"

CLAIMS = [
    *(Claim("is between 0.2 and 8 seconds", f"{moment} with the timing {timing}", properties,
            partial(has_timing, timing, is_reached), bug=BUGS.get((moment, timing)))
      for timing in TIMINGS for moment, (properties, is_reached) in MOMENTS.items()),
    *(Claim("may lose, duplicate, reorder and delay messages", f"{kind} {fate}", properties, partial(test, kind))
      for kind, properties in MESSAGES.items() for fate, test in FATES.items()),
    *(Claim(FAULTS, f"{node} has a {kind}", properties, partial(suffers, kind, node))
      for node, properties in NODES.items() for kind in ("crash", "pause")),
    Claim(FAULTS, "the store crashes alone", STORING, partial(suffers, "crash", STORE)),
    Claim("from 0 upward", "a clock begins at 0", (*LOCKING, *HOLDING, *SYSTEM), partial(has_offset, 0, 0)),
    Claim("from 0 upward", "a clock is far ahead", (*LOCKING, *HOLDING, *SYSTEM), partial(has_offset, 1e6, 1e9)),
    Claim("which holds a single string", "an empty text", (*STORING, *HOLDING),
          lambda run: any(not write.body["text"] for write in events(run, "deliver", "Write"))),
    Claim("Tokens are positive integers", "a token that no float can hold", STORING,
          lambda run: any(write.body["token"] > 2**53 for write in events(run, "deliver", "Write"))),
    Claim(TEN, "one holder", LOCKING, lambda run: len(run.classes) == 2),
    Claim(TEN, "ten holders take turns after a crash", LOCKING,
          lambda run: any(len({grant.dst for grant in turns(run) if grant.at > crash.at > 0}) == 10
                          for crash in events(run, "crash"))),
    Claim("the same node had the previous turn", "two turns in a row", LOCKING,
          lambda run: any(a.dst == b.dst for a, b in pairwise(turns(run)))),
    Claim("if any grant is still valid", "a late refusal", HOLDING, LATE_REFUSAL.is_reached),
    Claim("up to four holders", "four holders write", SYSTEM,
          lambda run: len({write.src for write in events(run, "deliver", "Write")}) == 4),
]  # fmt: skip

UNTESTED = {"from 8 to 12 seconds": "This is part of the worked example."}
