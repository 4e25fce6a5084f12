"""What the handout of lab08 states."""

from collections import defaultdict
from functools import partial
from itertools import pairwise, product

from autograder.mutants import lab08 as edits
from autograder.mutants.lab08 import mutant
from ds101.labs.lab08 import CONTROLLER, Balances, Refused
from ds101.labs.lab08.analysis import assignments, current_attempts, shard_of
from ds101.labs.lab08.given import is_answer
from ds101.labs.lab08.scenarios import settings_for
from ds101.trials.system import node_names
from handouts import Claim

CONTROL = (edits.BALANCE, edits.MOVEMENT, edits.NUMBERING)
TASKS = {
    "task 2": (edits.LINEARIZABILITY, edits.COMPLETION, edits.AVAILABILITY),
    "task 3": (edits.CONSERVATION, edits.SERIALIZABILITY, edits.TERMINATION),
}
RANGES = (
    "they use 2 to 4 servers with 1 to 12 shards, retry intervals from 5 to 150 ms, and opening balances from 0 to 250"
)
UNTESTED = {"add up to 230": "This is the sum in the worked example."}


def events(run, kind, *types):
    return [event for event in run.trace if event.kind == kind and (not types or event.type in types)]


def has_all_members(shards, run):
    """Return whether the controller removed one of 14 members after a fault."""
    if run.settings["SHARDS"] != shards or not run.last_fault_at:
        return False
    members = {"n1"}
    for event in events(run, "deliver", "Join", "Leave"):
        if event.type == "Leave" and len(members) == 14:
            return True
        (members.add if event.type == "Join" else members.discard)(event.body["server"])
    return False


def shards_of(run, attempt):
    return {shard_of(run, account) for account, amount in attempt.request.amounts.items() if amount}


def uses_everything(task, settings, run):
    """Return whether every shard changed and moved, and every server owned one if it could, in a run with faults."""
    if run.settings != settings:
        return False
    shards = set(range(settings["SHARDS"]))
    changed = [shards_of(run, attempt) for attempt in current_attempts(run) if isinstance(attempt.reply, Balances)]
    is_used = shards in changed if task == "task 3" else set().union(*changed) == shards
    has_moved = {event.body["shard"] for event in events(run, "deliver", "InstallShard")} == shards
    is_spread = len(set(assignments(run)[-1].owners)) == min(settings["servers"], len(shards))
    return is_used and has_moved and is_spread and run.last_fault_at > 0


def kind_of(attempt):
    if isinstance(attempt.reply, Refused):
        return "a refused update"
    return "an update" if any(attempt.request.amounts.values()) else "a read"


def is_retried_after(kind, has_happened, task, run):
    """Return whether something happened between two replies to one request, which in task 3 spans several shards."""
    replies = defaultdict(list)
    for attempt in current_attempts(run):
        shards = {shard_of(run, account) for account in attempt.request.amounts}
        if is_answer(attempt.reply) and kind_of(attempt) == kind and (task == "task 2" or len(shards) > 1):
            replies[attempt.request.client, attempt.request.number].append(attempt)
    return any(has_happened(run, attempts[0], retry) for attempts in replies.values() for retry in attempts[1:])


def is_overtaken(run, first, retry):
    others = (other for other in run.history if isinstance(other.reply, Balances) and other.request != first.request)
    between = (other for other in others if first.ended < other.began and other.ended < retry.began)
    return any(other.request.amounts.get(account) for other in between for account in first.request.amounts)


def has_crashed(run, first, retry):
    crashed = {event.node for event in events(run, "crash") if first.ended < event.at < retry.began}
    return bool(crashed & {first.node, retry.node})


def meets_old_lock(run, first, retry):
    """Return whether a `Lock` from before a request's first reply arrived before a retry's, as did a change."""
    request = {"client": first.request.client, "number": first.request.number}
    locks = (event for event in events(run, "send", "Lock") if event.at < first.ended)
    bodies = {event.id: event.body["request"] for event in locks}
    old = {name for name, body in bodies.items() if request.items() <= body.get("body", body).items()}
    arrivals = (event for event in events(run, "deliver", "Lock") if event.cause in old)
    return any(first.ended < event.at <= retry.ended for event in arrivals) and is_overtaken(run, first, retry)


def has_late_duplicate(kind, run):
    latest, replies = defaultdict(int), {}
    for attempt in (attempt for attempt in run.history if attempt.node != CONTROLLER):
        client, number = attempt.request.client, attempt.request.number
        if number < latest[client] and replies.get((client, number)) == kind:
            return True
        if is_answer(attempt.reply):
            replies.setdefault((client, number), kind_of(attempt))
            latest[client] = max(latest[client], number)
    return False


def has_long_outage(run):
    drops = [event.at for event in events(run, "drop", "InstallShard", "ShardInstalled", "Lock", "Decided")]
    interval = run.settings["RETRY_INTERVAL"]
    return len(drops) > 100 and all(later - earlier < 2 * interval for earlier, later in pairwise(drops[-100:]))


def has_account(is_special, run):
    return any(is_special(name) for attempt in current_attempts(run) for name in attempt.request.amounts)


def has_retired(servers, retired, run):
    return (run.settings["servers"], run.down) == (servers, {retired})


def retires_after_loss(run):
    return any(event.src in run.down for event in events(run, "drop", "Lock", "Decided"))


RECORD = 'answers = {**content["answers"], request.client: [request.number, balances]}'
IS_NEXT_HERE = "if self.has(self.next_shard(lock.request, lock.found))"
BUGS = {
    "14 servers and 40 shards": mutant(
        "thirteen members: there is no room for a 14th server",
        {"[*self.servers, request.server]": "[*self.servers, request.server][:13]"},
        edits.BALANCE,
    ),
    "task 2: every shard, 4 servers, 0.005 s": mutant(
        "six busy shards: a server's table has room for the changed balances of only six shards",
        {
            edits.EXECUTE: "            changed = [number] if any(request.amounts.values()) else []\n"
            "            busy = {*self.storage.get('busy', ()), *changed}\n"
            f"            if len(busy) <= 6:\n"
            f"                self.storage['busy'] = sorted(busy)\n    {edits.EXECUTE}"
        },
        edits.LINEARIZABILITY,
    ),
    "task 2: a name is not ASCII": mutant(
        "ASCII names: a migration loses the accounts whose names have other characters",
        {
            edits.SEND_SHARD: "kept = {name: value for name, value in content['balances'].items() if name.isascii()}\n"
            f"            {edits.SEND_SHARD.replace('content', '{**content, "balances": kept}')}"
        },
        edits.LINEARIZABILITY,
    ),
    "task 3: every shard, 4 servers, 0.005 s": mutant(
        "hop limit: a Lock that has passed eleven shards is discarded",
        {IS_NEXT_HERE: f"{IS_NEXT_HERE} and len({{*map(self.shard_of, lock.found)}}) < 11"},
        edits.TERMINATION,
    ),
    "task 3: a read is retried while an old Lock arrives": mutant(
        "reads not recorded: a delayed Lock adds an old balance to the retry of a read",
        {RECORD: f'{RECORD} if any(request.amounts.values()) else content["answers"]'},
        edits.SERIALIZABILITY,
    ),
}
KINDS = ("a read", "an update", "a refused update")
RETRIES = {"a change": is_overtaken, "a crash": has_crashed, "a move": lambda _, first, retry: first.node != retry.node}
NAMES = {
    "empty": lambda name: not name,
    "not ASCII": lambda name: not name.isascii(),
    "spaced": lambda name: " " in name,
}


def cells():
    """Yield the quote, the situation, the properties and the test of each claim."""
    for shards in (1, 13, 14, 15, 39, 40):
        yield (
            "up to 14 servers and 40 shards",
            f"14 servers and {shards} shards",
            CONTROL,
            partial(has_all_members, shards),
        )
    for task, properties in TASKS.items():
        # Conservation needs a run without deposits, and availability needs a request for a shard that has moved.
        general = [title for title in properties if title not in (edits.CONSERVATION, edits.AVAILABILITY)]
        for interval in (0.005, 0.15):
            reached = partial(uses_everything, task, settings_for(4, 12, interval, 250))
            yield (
                RANGES,
                f"{task}: every shard, 4 servers, {interval} s",
                sorted({*properties} - {edits.CONSERVATION}),
                reached,
            )
        for values in ((2, 12, 0.15, 0), (4, 1, 0.15, 250), (2, 1, 0.005, 0)):
            reached = partial(lambda values, run: run.settings == settings_for(*values), values)
            yield RANGES, f"{task}: settings {values}", general, reached
        for kind, (cause, test) in product(KINDS, RETRIES.items()):
            reached = partial(is_retried_after, kind, test, task)
            yield (
                "may repeat its latest request even after the reply",
                f"{task}: {kind} after {cause}",
                general,
                reached,
            )
        for kind in KINDS:
            reached = partial(has_late_duplicate, kind)
            yield "A delayed duplicate of an earlier request", f"{task}: a late duplicate of {kind}", general, reached
        for name, test in NAMES.items():
            yield "name can be any string", f"{task}: a name is {name}", general, partial(has_account, test)
        yield "partitioned for any length of time", f"{task}: 100 attempts are lost", properties, has_long_outage
    for kind in KINDS[:2]:
        reached = partial(is_retried_after, kind, meets_old_lock, "task 3")
        yield (
            "An old message can arrive",
            f"task 3: {kind} is retried while an old Lock arrives",
            [edits.SERIALIZABILITY],
            reached,
        )
    for servers in (2, 3, 4):
        for retired in node_names(servers):
            reached = partial(has_retired, servers, retired)
            yield "Any server may be retired", f"{retired} of {servers} retires", TASKS["task 3"][1:], reached
    yield "finish its transactions", "a server retires after its message was lost", TASKS["task 3"], retires_after_loss


CLAIMS = [Claim(quote, situation, *rest, bug=BUGS.get(situation)) for quote, situation, *rest in cells()]
