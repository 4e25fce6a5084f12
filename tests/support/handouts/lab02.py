"""What the handout of lab02 states."""

from functools import partial
from itertools import pairwise, product

from autograder.mutants import lab02 as mutants
from ds101.labs.lab02 import SERVER, Charge, Done, Failed, Unknown
from handouts import Claim

bug = mutants.mutant
KINDS = ("Request", "Cancel")
OUTAGES = {"five minutes of silence": (300, False), "a day's crash": (86_400, True)}
STATE = "memory stays small"
SERVERS = {
    "Server": [mutants.DEDUPLICATION, mutants.RESPONSIVENESS, mutants.DURABILITY, mutants.CANCELLATION],
    "VolatileServer": [
        mutants.VOLATILE_AT_MOST_ONCE,
        mutants.VOLATILE_TIMELY,
        mutants.VOLATILE_MATCHING,
        mutants.FENCING,
    ],
}
CLIENT = [mutants.TIMELY, mutants.AT_MOST_ONCE, mutants.MATCHING, mutants.SUCCESS, *SERVERS["VolatileServer"]]
FAILURES = [mutants.FAILURE, mutants.VOLATILE_FAILURE]
ANSWERS = [*SERVERS["Server"], *SERVERS["VolatileServer"]]


def arrivals(run):
    return [event for event in run.trace if (event.kind, event.dst) == ("deliver", SERVER) and event.type in KINDS]


def successions(run):
    """Return the pairs of messages from one client that reached the server one after the other."""
    events = sorted(run.analysis(arrivals), key=lambda event: event.body["client"])
    return [(first, second) for first, second in pairwise(events) if first.body["client"] == second.body["client"]]


def step(first, second):
    return second.body["number"] - first.body["number"]


def spans_outage(seconds, crashes, kinds, run):
    times = [event.at for event in run.trace if event.kind == "crash"]
    return any(
        (first.type, second.type) == kinds
        and not step(first, second)
        and second.at - first.at > seconds
        and any(first.at < at < second.at for at in times) == crashes
        for first, second in run.analysis(successions)
    )


def has_call(within, outcome, after, run):
    """Return whether a call with this deadline ended with this outcome, after this share of its time."""
    return any(
        isinstance(call.request, Charge)
        and call.request.within == within
        and isinstance(call.reply, outcome)
        and after <= (call.ended - call.began) / within < after + 0.2
        for call in run.history
    )


def has_gap(kind, run):
    return any(second.type == kind and step(first, second) > 4_096 for first, second in run.analysis(successions))


def is_common(is_wanted, run):
    return sum(is_wanted(*pair) for pair in run.analysis(successions)) >= 20


def is_misaddressed(kind, is_wanted, run):
    current = {
        event.cause: event.body["incarnation"] for event in run.trace if (event.kind, event.type) == ("send", "Refused")
    }
    return any(
        event.type == kind and event.id in current and is_wanted(event.body["incarnation"], current[event.id])
        for event in run.analysis(arrivals)
    )


EXTRA_MESSAGES = {
    "duplicates": lambda first, second: (first.type, first.body) == (second.type, second.body),
    "late requests": lambda first, second: second.type == "Request" and step(first, second) < 0,
    "late cancellations": lambda first, second: second.type == "Cancel" and step(first, second) < 0,
    "cancellations of a request": lambda first, second: (first.type, second.type) == KINDS and not step(first, second),
    "requests after a cancellation": lambda first, second: (
        (second.type, first.type) == KINDS and not step(first, second)
    ),
    "gaps": lambda first, second: step(first, second) > 2,
}
INCARNATIONS = {
    "no": lambda named, _: named == 0,
    "an earlier": lambda named, current: 0 < named < current,
    "an unused": lambda named, current: named > current,
}
OUTCOMES = [(Done, 0.35, CLIENT), (Done, 0.85, CLIENT), (Failed, 0.7, CLIENT + FAILURES), (Unknown, 0.95, CLIENT)]

IS_NEW = "        return known is None or request.number > known.number\n"
VOLATILE_REPLY = "            self.answers[request.client] = Reply(request.number, request.card, charges)\n"
VOLATILE_START = "self.charges, self.answers = {}, {}"
LOGGED = {mutants.LOAD: f"{mutants.LOAD}        self.log_entries = []\n"}
VOLATILE_LOGGED = {VOLATILE_START: f"{VOLATILE_START}; self.refused = []"}
BUGS = {
    "Request, five minutes of silence, Request": bug(
        "entries expire: the server forgets a client that has been silent for five minutes",
        {
            mutants.LOAD: f"{mutants.LOAD}        self.seen = {{}}\n",
            IS_NEW: "        last, self.seen[request.client] = self.seen.get(request.client, self.now()), self.now()\n"
            f"        known = known if self.now() - last < 300 else None\n{IS_NEW}",
        },
        mutants.DEDUPLICATION,
    ),
    "Cancel, a day's crash, Request": bug(
        "old table not loaded: after an hour's outage, the server assumes that no duplicate is left",
        {
            mutants.STORE: mutants.STORE.replace("}", ', "at": self.now()}'),
            'dict(saved["answers"])': 'dict(saved["answers"]) if self.now() - saved.get("at", 0) < 3600 else {}',
        },
        mutants.CANCELLATION,
    ),
    "50 clients": bug(
        "table of 32 clients: the volatile server evicts the oldest entry",
        {VOLATILE_REPLY: f"{VOLATILE_REPLY}            self.answers = dict(list(self.answers.items())[-32:])\n"},
        mutants.VOLATILE_AT_MOST_ONCE,
    ),
    "a Request after a large gap": bug(
        "window of numbers: the server ignores a number that is far above the previous one",
        {IS_NEW: "        return known is None or 0 < request.number - known.number < 1000\n"},
        mutants.RESPONSIVENESS,
    ),
    "a deadline of 8 s and Unknown after 95%": bug(
        "capped deadline: the client never waits for more than seven and a half seconds",
        {
            "after=0.75 * charge.within)": "after=0.95 * charge.within)",
            "after=charge.within)": "after=min(charge.within, 7.6))",
        },
        mutants.FAILURE,
    ),
    "a deadline of 8 s and Failed after 70%": bug(
        "limited retries: the client stops repeating its request after 38 tries",
        {
            "        self.number += 1\n": "        self.number += 1\n        self.tries = 0\n",
            "        else:\n            self.send(SERVER, Request(": (
                "        elif self.tries < 38:\n            self.tries += 1\n            self.send(SERVER, Request("
            ),
        },
        mutants.TIMELY,
    ),
    "1,000 operations with late requests": bug(
        "late requests kept: the server records each request that it ignores",
        LOGGED
        | {
            mutants.ANSWER_ALWAYS: f"{mutants.ANSWER_ALWAYS}"
            "        self.log_entries += [request] * (request.number < self.answers[request.client].number)\n"
        },
        STATE,
    ),
    "1,000 operations with cancellations of a request": bug(
        "futile cancellations kept: the server records each Cancel of an operation that it has just executed",
        LOGGED
        | {
            mutants.CANCEL: f"{mutants.CANCEL}        kept = self.answers[request.client]\n"
            "        self.log_entries += [request] * (isinstance(kept, Reply) and kept.number == request.number)\n"
        },
        STATE,
    ),
    "1,000 operations with a refused Cancel": bug(
        "refused cancellations kept: the volatile server records each Cancel that it refuses",
        VOLATILE_LOGGED
        | {
            "Refused(request.number, self.incarnation))\n": "Refused(request.number, self.incarnation))\n"
            "        self.refused += [request] * isinstance(request, Cancel)\n"
        },
        mutants.VOLATILE_STATE,
    ),
}


def claim(quote, situation, properties, is_reached, *arguments):
    return Claim(quote, situation, properties, partial(is_reached, *arguments), bug=BUGS.get(situation))


BOUND = "The checks run up to 1,000 operations"
CLAIMS = [
    *(
        claim(
            "no limit on how long a fault lasts or how late a message arrives",
            f"{kinds[0]}, {name}, {kinds[1]}",
            ANSWERS,
            spans_outage,
            *outage,
            kinds,
        )
        for (name, outage), kinds in product(OUTAGES.items(), product(KINDS, repeat=2))
    ),
    claim(
        "a fixed set of clients",
        "50 clients",
        ANSWERS,
        lambda run: len({event.body["client"] for event in run.analysis(arrivals)}) >= 50,
    ),
    claim(
        "it must not keep growing with operations or restarts",
        "20 restarts between two measurements",
        [STATE, mutants.VOLATILE_STATE],
        lambda run: sum(event.kind == "restart" for event in run.trace) >= 20,
    ),
    *(claim("you may never see some of them", f"a {kind} after a large gap", ANSWERS, has_gap, kind) for kind in KINDS),
    *(
        claim(BOUND, f"1,000 operations with {name}", [STATE, mutants.VOLATILE_STATE], is_common, is_wanted)
        for name, is_wanted in EXTRA_MESSAGES.items()
    ),
    *(
        claim(
            BOUND,
            f"1,000 operations with a refused {kind}",
            [mutants.VOLATILE_STATE],
            is_common,
            lambda _, second, kind=kind: (second.type, second.body["incarnation"]) == (kind, 0),
        )
        for kind in KINDS
    ),
    *(
        claim(
            "deadlines from 0.6 to 8 seconds",
            f"a deadline of {within} s and {outcome.__name__} after {after:.0%}",
            titles,
            has_call,
            within,
            outcome,
            after,
        )
        for within, (outcome, after, titles) in product((0.6, 8), OUTCOMES)
    ),
    *(
        claim(
            "with Refused unless it carries the current incarnation number",
            f"a {kind} for {name} incarnation",
            SERVERS["VolatileServer"],
            is_misaddressed,
            kind,
            is_wanted,
        )
        for kind, (name, is_wanted) in product(KINDS, INCARNATIONS.items())
    ),
]
