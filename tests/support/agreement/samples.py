"""The protocols whose verdicts must agree. The strings are expressions in the namespace of the sample's module."""

from typing import NamedTuple

ONE_WRITE = "{'ada': [Call('n1', Put(1))], 'bob': [Call('n3', Get())]}"
ASK_N1 = "{'ada': [Call('n1', Ask('ada'))], 'bob': [Call('n1', Ask('bob'))]}"
ASK_BOTH = "{'ada': [Call('n1', Ask('ada'))], 'bob': [Call('n2', Ask('bob'))]}"
ONE_AT_A_TIME = f"n=1, clients={ASK_N1}, network='fifo'"
ASKING = "unit=60, max_operations=12, operations=[lambda turn: Ask(turn.client)], faults=[PAUSE]"


class Sample(NamedTuple):
    module: str  # in tests/support/gallery
    nodes: str
    check: str
    is_correct: bool
    search: str  # the arguments of `explore`
    system: str = ""  # the arguments of a `System` whose trials reach the bug, if the check can read a run
    excused_by: str = ""  # the field of `Mode` that lets a lab accept this broken protocol


def _family(module, check, search, system, correct, **broken):
    yield Sample(module, correct, check, True, search, system)
    for nodes, excuse in broken.items():
        yield Sample(module, nodes, check, False, search, system, excuse)


def _commit(participant):
    return f"{{'coordinator': Coordinator, 'p1': {participant}, 'p2': Participant}}"


def _lock(store):
    return f"{{'lock': Lock, 'store': {store}}}"


SAMPLES = [
    *_family("commit", "all_or_none", "", "", _commit("Participant"), **{_commit("Impatient"): ""}),
    *_family(
        "lock",
        "no_late_write",
        "clients={'ada': holder, 'bob': holder}, network='fifo'",
        "",
        _lock("FencedStore"),
        **{_lock("Store"): ""},
    ),
    *_family("paxos", "at_most_one_value_is_chosen", "n=3, timers=2", "", "Paxos", WithoutPromiseCheck=""),
    *_family(
        "election",
        "one_vote_per_term",
        "n=3, timers=2, crashes=1",
        "nodes=3, unit=0.1, faults=CRASHES, max_outage=3",
        "Election",
        ForgetsItsVote="",
    ),
    *_family("register", "no_stale_read", f"n=3, clients={ONE_WRITE}, network='fifo'", "", "Register", ReadsTooFew=""),
    *_family(
        "pitfalls",
        "one_answer",
        f"n=1, clients={ASK_N1}",
        f"nodes=1, {ASKING}",
        "Lock",
        ExpiringLock="isolates_nodes",
        LockOnALibraryClock="probes_inputs",
    ),
    *_family(
        "pitfalls",
        "first_peer",
        f"n=3, clients={ASK_N1}",
        f"nodes=3, servers=['n1'], {ASKING}",
        "Router",
        RouterBySetOrder="probes_order",
        FlakyRouter="probes_inputs",
    ),
    *_family(
        "pitfalls",
        "unique_answers",
        f"n=2, clients={ASK_BOTH}, network='fifo'",
        f"nodes=2, {ASKING}",
        "Ids",
        IdsFromAGlobal="isolates_nodes",
        IdsFromAContext="isolates_nodes",
        IdsFromACachedList="isolates_nodes",
    ),
    Sample("pitfalls", "IdsFromACachedMethod", "unique_answers", False, ONE_AT_A_TIME, "", "probes_inputs"),
    *_family("pitfalls", "descending_order", f"n=1, clients={ASK_N1}", "", "Queue", UnsortedQueue=""),
]
