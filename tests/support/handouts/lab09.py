"""What the handout of lab09 states."""

from functools import partial
from itertools import pairwise, product
from math import inf

from autograder.mutants import lab09 as edits
from autograder.mutants.lab09 import mutant
from ds101.labs.lab09.analysis import exchanges
from ds101.labs.lab09.harness import AUDITOR
from handouts import Claim

TASKS = {
    "task 1": (edits.EXACTLY_ONCE, edits.PRIMARY_ONLY),
    "task 2": (edits.DURABILITY, edits.NO_SPLIT_BRAIN, edits.LINEARIZABILITY, edits.AVAILABILITY),
    "task 3": (edits.RECOVERY, edits.DEDUPLICATION, edits.ACROSS_VIEWS),
}
OPS = ("get", "put", "append")
UNTESTED = {
    "plus up to a few periods": "This explains the experiment's plot.",
    "makes up to eight attempts": "This describes the gateway for a student's own simulation.",
}


def views(run):
    """Return the primary and the backup of each view."""
    logs = (event.detail.replace(",", "").split() for event in run.trace if event.kind == "log" and event.node == "n1")
    return [(words[3], words[5]) for words in logs if words[0] == "view"]


def is_full(task, run):
    """Return whether four servers faced a fault and 13 clients, each with a reply after the last one began."""
    found = run.analysis(exchanges)
    began = min((exchange.began for exchange in found if exchange.request.client == AUDITOR), default=inf)
    answered = {exchange.request.client for exchange in found if any(answer.at > began for answer in exchange.answers)}
    has_roles = task != "task 3" or {server for view in views(run) for server in view} >= {*run.settings["SERVERS"]}
    return len(answered) == 13 and len(run.settings["SERVERS"]) == 4 and has_roles and run.last_fault_at > 0


def has_backlog(run):
    """Return whether three dozen requests were still waiting when the faults ended, and a backup had to copy them."""
    earlier = (exchange for exchange in run.analysis(exchanges) if exchange.began < run.last_fault_at)
    replies = ([*exchange.answers, *exchange.late_answers] for exchange in earlier)
    arrivals = (event for event in run.trace if (event.kind, event.type) == ("deliver", "Forward"))
    forwarded = {(event.body["view"], event.body["index"]) for event in arrivals if event.at >= run.last_fault_at}
    return (
        len(forwarded) >= 36 and sum(all(answer.at >= run.last_fault_at for answer in sent) for sent in replies) >= 36
    )


def has_request(op, test, run):
    return any(exchange.request.op == op and test(run, exchange) for exchange in run.analysis(exchanges))


def is_retried_after_write(run, exchange):
    writes = (other for other in run.analysis(exchanges) if other.request.op != "get" and other.answers)
    times = [other.answers[0].at for other in writes if other.request.key == exchange.request.key]
    return exchange.answers and any(exchange.answers[0].at < at < exchange.answers[-1].at for at in times)


def arrivals_of(run, exchange):
    name = exchange.request.client, exchange.request.seq
    requests = (event for event in run.trace if (event.kind, event.type) == ("deliver", "Request"))
    return [event for event in requests if (event.body["client"], event.body["seq"]) == name]


def is_superseded(run, exchange):
    own = (other for other in run.analysis(exchanges) if other.request.client == exchange.request.client)
    later = [other.answers[0] for other in own if other.request.seq > exchange.request.seq and other.answers]
    return later and any(
        event.dst == later[0].server and event.at > later[0].at for event in arrivals_of(run, exchange)
    )


def is_retried_after_failover(_, exchange):
    return len({answer.server for answer in exchange.answers}) > 1


def is_retried_after_transfer(run, exchange):
    if not is_retried_after_failover(run, exchange):
        return False
    view = exchange.answers[0].view
    return any(answer.server not in (view.primary, view.backup) for answer in exchange.answers)


def reaches_deposed_primary(run, exchange):
    """Return whether a server of an earlier view forwarded something, after it received a request of a later one."""
    if exchange.successor.number < 2:
        return False
    arrivals = {event.id for event in arrivals_of(run, exchange)}
    forwards = (event for event in run.trace if (event.kind, event.type) == ("send", "Forward"))
    return any(event.cause in arrivals and event.body["view"] < exchange.successor.number for event in forwards)


def skips_numbers(run):
    return any(exchange.request.seq > 9 for exchange in run.analysis(exchanges)[:3])


def stays_down(server, run):
    return server in run.down and len(views(run)) > 1


def keeps_backup(run):
    return any(first == second for first, second in pairwise(views(run)))


CONTINUE = "            self.finish_first()\n            self.tick()"
BUGS = {
    "task 1: 13 clients and four servers": mutant(
        "small table: the deduplication table has room for only 12 clients",
        {edits.RECORD: f"{edits.RECORD}\n            self.latest = dict([*self.latest.items()][-12:])"},
        edits.EXACTLY_ONCE,
    ),
    "task 3: 13 clients and four servers": mutant(
        "short transfer: a new backup keeps the table entries of only 12 clients",
        {"self.latest = dict(latest)": "self.latest = dict([*latest.items()][-12:])"},
        edits.DEDUPLICATION,
    ),
    "task 2: dozens of requests wait": mutant(
        "slow queue: the primary waits for the next tick after every second request",
        {CONTINUE: CONTINUE.replace("self.tick()", "if self.executed % 2:\n                self.tick()")},
        edits.AVAILABILITY,
    ),
}
SITUATIONS = [  # The quote, the situation, the first task that has it, and its test.
    ("gets the same reply as the original", "is retried after another write", "task 1", is_retried_after_write),
    ("a copy may arrive arbitrarily late", "arrives after it was superseded", "task 1", is_superseded),
    ("when a retry reaches the new primary", "is retried after a failover", "task 2", is_retried_after_failover),
    ("never answers a request, even a get", "reaches a deposed primary", "task 2", reaches_deposed_primary),
    ("from every later primary", "is retried after a state transfer", "task 3", is_retried_after_transfer),
]


def cells():
    """Yield the quote, the situation and the test of each claim, with its task."""
    for task in TASKS:
        yield task, "up to 13 clients", "13 clients and four servers", partial(is_full, task)
        fewest = 1 if task == "task 1" else 2  # The later tasks begin with a primary and a backup.
        yield (
            task,
            "between one and four",
            "the fewest servers",
            lambda run, n=fewest: len(run.settings["SERVERS"]) == n,
        )
        yield task, "may skip numbers", "a gap in the numbers", skips_numbers
        for op, (quote, situation, first_task, test) in product(OPS, SITUATIONS):
            if task >= first_task:
                yield task, quote, f"{op} {situation}", partial(has_request, op, test)
    for task in ("task 2", "task 3"):
        yield task, "leave dozens of requests waiting", "dozens of requests wait", has_backlog
        for server in ("n3", "n4"):
            yield task, "may also stay down permanently", f"{server} stays down", partial(stays_down, server)
    yield "task 3", "even if the next view has the same backup", "two views are alike", keeps_backup
    yield "task 3", "any number of view changes", "eleven views", lambda run: len(views(run)) > 10


CLAIMS = [
    Claim(quote, f"{task}: {situation}", TASKS[task], is_reached, bug=BUGS.get(f"{task}: {situation}"))
    for task, quote, situation, is_reached in cells()
]
