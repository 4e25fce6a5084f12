"""The claims of chapters 06, 07 and 11."""

from contextlib import suppress
from dataclasses import replace
from random import Random

from ds101 import Call, Simulation, Timeout, Unreachable
from ds101.checks import sequentially_consistent
from ds101.examples.board import Read, Write
from ds101.examples.replication import GATE
from protocol_claims.case import Fault
from protocol_claims.claim import claim, no, only
from protocol_claims.runs import (
    answers_the_audit,
    audit_of,
    completed,
    is_linearizable,
    read,
    read_at,
    replies_once,
    write,
    write_at_leader,
)

BOARD_MODEL = no(Fault.RESTART | Fault.DUPLICATE_REQUEST, "no node restarts and that no client's request is duplicated")
STORE_MODEL = no(Fault.DUPLICATION, "In this chapter, no message is duplicated.")
QUORUM_MODEL = no(Fault.RESTART, "replicas that never restart")


@claim(
    "06",
    "CheckIn",
    "Soon after the partition heals, both lines jump to 15.",
    bug={"class MaxDesk(": "class CheckIn(CheckIn):\n    @on(Names)\n    def hear(self, *_): pass\nclass MaxDesk("},
)
@claim(
    "06",
    "MyList",
    "The union of the two sets is the same in whatever order the sets arrive, and receiving a set twice does no harm.",
    "A lost message only causes a delay",
    bug={"self.names |= ": "self.names = "},
)
def lists_converge(chapter, desk, case):
    def same_names(run):
        lists = {frozenset(state["names"]) for state in run.states.values()}
        return len(lists) == 1 and len(lists.pop()) >= 5 * len(run.states)

    return case.simulate(desk, same_names, unit=0.02, max_outage=5)


@claim(
    "06",
    "PatientBoard",
    "The simplest way to obey the rule is to send the reads to the leader too.",
    BOARD_MODEL,
    bug={"self.send(client, Gate(self.gate))": "self.send(client, Gate('A1'))"},
)
def reads_at_the_leader_are_linearizable(chapter, board, case):
    return case.simulate(board, is_linearizable, servers=["n1"], operations=[write, read])


@claim(
    "06",
    "Board",
    "numbers them so that a follower can ignore a message that arrives out of order",
    "Bob may be behind, like someone who watches a game with a delay, but he never sees the writes out of order.",
    BOARD_MODEL,
    bug={"if update.version > self.version:": "if True:"},
    sample=[2],
)
def follower_never_goes_back(chapter, board, case):
    def is_sequential(view):
        return sequentially_consistent(view.history, GATE)

    readers = {f"reader_{node}": [Call(node, Read())] * 2 for node in case.names[1:] or ["n1"]}
    clients = {"ada": [Call("n1", Write("B2")), Call("n1", Write("C3"))], **readers}
    return case.search(board, up_to=2, clients=clients, invariants=[is_sequential])


@claim(
    "06",
    "ConvergingBoard",
    "However long a partition lasts, every follower must return the latest gate some time after it heals",
    no(Fault.CRASH, "No node crashes."),
    "A duplicate does no harm",
    bug={"self.set_timer(timer, after=0.5)": "pass"},
)
def board_converges(chapter, board, case):
    def same_gate(run):
        return answers_the_audit(run) and len({call.reply.gate for call in audit_of(run)}) == 1

    return case.simulate(board, same_gate, unit=0.5, operations=[write_at_leader], audit=read_at(*case.names))


@claim(
    "06",
    "SafeBoard",
    "the leader can crash at any moment, and either follower can take over without losing the acknowledged write",
    "so that a duplicate does not count twice",
    only(range(3, 8), "acks_needed = 2"),
    BOARD_MODEL,
    bug={"acks_needed = 2": "acks_needed = 1"},
)
def two_followers_have_acknowledged_writes(chapter, board, case):
    def nothing_lost(run):
        confirmed = {call.request.gate for call in completed(run)}
        versions = [sent.body.version for sent in run.sent(chapter.Replicate) if sent.body.gate in confirmed]
        behind = [node for node, state in run.states.items() if state["version"] < max(versions, default=0)]
        return len(behind) <= case.size - 3

    return case.simulate(board, nothing_lost, operations=[write_at_leader])


def book_seats(chapter, seller, case, **system):
    """Let Ada book three seats at each seller, and check that the list has one entry for each confirmed sale."""

    def recorded_once(run):  # A passenger's own request or reply may be lost too.
        requests = run.trace.filter(kinds=["deliver"], types=[chapter.Book])
        return len(run.states["store"]["names"]) == len(list(run.sent(chapter.Booked))) == len(requests)

    calls = {f"at_{name}": [Call(name, chapter.Book("Ada"), timeout=60)] * 3 for name in case.names}
    nodes = {"store": chapter.CasStore, **dict.fromkeys(case.names, seller)}
    return case.simulate(nodes, recorded_once, fixed_workload=calls, **system)


@claim(
    "06",
    "CasSeller",
    "No update is lost, and no seller holds a lock",
    no(Fault.LOSS, "From now on, messages to and from the store may be lost"),
    no(Fault.CRASH | Fault.DUPLICATION, "We assume that no node crashes, and that no message is duplicated"),
    bug={"if put.version == self.version:": "if True:"},
)
def no_sale_is_lost(chapter, seller, case):
    return book_seats(chapter, seller, case, unit=0.005)


@claim(
    "06",
    "CarefulSeller",
    "A passenger may buy several seats, even from two sellers at once.",
    "messages to and from the store may be lost",
    no(
        Fault.CRASH | Fault.DUPLICATION | Fault.DELAY,
        "We assume that no node crashes, and that no message is duplicated or takes more than 10 ms.",
    ),
    bug={"if entry in seats.names:": "if entry in seats.names[-1:]:"},
)
def each_sale_is_recorded_once(chapter, seller, case):
    """A trial's reordering can delay a message for too long, so the latency reorders the messages instead."""
    lossy = replace(case, faults=case.faults & ~Fault.REORDERING)
    return book_seats(chapter, seller, lossy, latency=(0.001, 0.01))


@claim(
    "07",
    "Terminal",
    "`Terminal` is available, but it is not consistent.",
    bug={"self.send(client, Written())": "self.send(client, Written()) if self.id == 'n1' else None"},
)
def every_request_is_answered(chapter, store, case):
    def available(run):
        return replies_once(run, ["Read", "Write"], ["Gate", "Written"])

    return case.simulate(store, available, operations=[write, read])


def answers_if_the_leader_runs(run):
    return "n1" in run.down or answers_the_audit(run)


FORGETFUL_PRIMARY = no(Fault.RESTART, "This store saves nothing, so the restarted `n1` runs `start`", at="n1")


@claim(
    "07",
    "OnePrimary",
    "the consistent store gives no answer rather than an outdated one",
    "After the partition heals, the consistent store answers again, and with the right gate",
    FORGETFUL_PRIMARY,
    STORE_MODEL,
    bug={"class MyOnePrimary(": "class OnePrimary(Terminal): pass\nclass MyOnePrimary("},
)
@claim(
    "07",
    "MyOnePrimary",
    "the store is linearizable, whichever nodes the clients use",
    "the guarantees hold even if the network loses any number of messages between nodes",
    FORGETFUL_PRIMARY,
    STORE_MODEL,
    bug={"self.send('n1', Forward(read, client))": "self.send(client, Gate(self.gate))"},
)
def one_primary_is_linearizable(chapter, store, case):
    checks = [is_linearizable, answers_if_the_leader_runs]
    return case.simulate(store, checks, operations=[write, read], audit=read_at(*case.names))


@claim(
    "07",
    "Replica",
    "A replica keeps the higher version, so that a delayed message cannot undo a newer write.",
    "every read finds the latest completed write or a newer one",
    QUORUM_MODEL,
    bug={"max(self.version, request.version)": "request.version"},
)
def replicas_keep_what_they_acknowledged(chapter, replica, case):
    def keeps_it(view):
        calls = [call for call in completed(view) if view.is_up(call.node)]
        return all(view.state(call.node)["version"] >= call.request.version for call in calls)

    ada = [Call(node, chapter.Store(version)) for version in (2, 3) for node in case.names[: case.majority]]
    return case.search(replica, up_to=3, clients={"ada": ada}, invariants=[keeps_it])


@claim(
    "07",
    "read_and_repair",
    "Whichever two replicas Cem asks, at least one of them has it.",
    QUORUM_MODEL,
    bug={"client.call(node, Store(version))": "pass"},
)
def repaired_reads_never_go_back(chapter, quorum_read, case):
    """Inject the faults directly, because a trial's client cannot call a function that blocks."""
    effects = {Fault.DELAY: "jitter", Fault.REORDERING: "reorder", Fault.LOSS: "loss", Fault.DUPLICATION: "duplicate"}

    def is_monotonic(seed):
        random, versions = Random(seed), []
        with Simulation(chapter.Replica, n=case.size, seed=seed) as world:
            world.call(random.choice(case.names), chapter.Store(2))  # The writer crashes after reaching one replica.
            world.link("*", "*", **{name: 0.03 for fault, name in effects.items() if fault in case.faults})
            for node in random.sample(case.names * 4, 4):
                with suppress(Timeout, Unreachable):
                    versions.append(quorum_read(world.client("bob"), random.sample(case.names, case.majority)))
                if random.random() < 0.2 and world.condition(node) != "crashed":
                    world.crash(node)
                    if Fault.RESTART in case.faults and random.random() < 0.5:
                        world.restart(node)
        return versions == sorted(versions)

    return all(is_monotonic(case.seed + trial) for trial in range(case.trials))


@claim(
    "07",
    "Elector",
    "Two winners would need six votes, and there are only five, provided that no node votes twice.",
    only(range(2, 8), 'if self.id in ("n2", "n4"):'),
    no(Fault.RESTART, "saves its vote on disk before sending it"),
    STORE_MODEL,
    bug={"self.choice = self.choice or candidate": "self.choice = candidate"},
    sample=[5],
)
def one_candidate_wins_a_majority(chapter, elector, case):
    def one_winner(run):
        return sum(state["votes"].count(node) >= case.majority for node, state in run.states.items()) <= 1

    return case.simulate(elector, one_winner, unit=0.001)


@claim(
    "11",
    "MyStore",
    "It saves that state first, so that a restart loses nothing",
    "this store gives Cem no reply rather than a stale one",
    only(range(2, 8), "At the first acknowledgment of a version"),
    no(Fault.DUPLICATION, "We assume that no `Forward` is duplicated."),
    bug={'self.storage.get("state", (0, "A1"))': '0, "A1"'},
)
def majority_store_is_linearizable(chapter, store, case):
    def answers_with_a_follower(run):
        return len(run.states) < 2 or answers_if_the_leader_runs(run)

    checks = [is_linearizable, answers_with_a_follower]
    return case.simulate(store, checks, operations=[write, read], audit=read_at(*case.names))


@claim(
    "11",
    "MyStore",
    "every confirmed gate has reached a second node",
    "so that a delayed copy cannot undo a newer one",
    only(range(2, 8), "At the first acknowledgment of a version"),
    no(Fault.DUPLICATION, "We assume that no `Forward` is duplicated."),
    no(Fault.RESTART, "which keeps it until it restarts"),
    bug={"if copy.version > self.version:": "if True:"},
)
def confirmed_gates_survive_the_leader(chapter, store, case):
    def on_a_follower(view):  # If this is true in every state, n1 may be lost at any moment.
        followers = case.names[1:]
        return any(not view.is_up(node) or view.state(node)["version"] >= len(completed(view)) for node in followers)

    ada = [Call("n1", Write("B2")), Call("n1", Write("C3"))]
    return case.search(store, up_to=3, clients={"ada": ada}, invariants=[on_a_follower], crashes=0)
