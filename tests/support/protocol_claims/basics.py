"""The claims of chapters 00 to 05."""

from ds101 import Call, Node, Timer, on
from protocol_claims.case import Fault
from protocol_claims.claim import claim, no, only
from protocol_claims.runs import answers_the_audit, completed, replies_once


@claim("00", "Responder", "the node answers each `Ping` with a `Pong`", bug={"self.send(sender, Pong())": "pass"})
def pings_are_answered(chapter, responder, case):
    ping = [lambda turn: chapter.Ping()]
    return case.simulate(responder, lambda run: replies_once(run, ["Ping"], ["Pong"]), operations=ping)


@claim(
    "01",
    "Bully",
    "it survived the crash of its leader",
    "When the delayed messages finally arrive, `n2` steps down",
    bug={"class PatientBully(": "class Bully(Bully):\n    def beat(self, timer): pass\nclass PatientBully("},
)
def highest_running_node_leads(chapter, bully, case):
    def follows_highest(run):
        return {state["leader"] for state in run.states.values()} == {max(run.states)}

    return case.simulate(bully, follows_highest, unit=0.03, max_outage=5)


@claim(
    "01",
    "Shop",
    "Her code and her results are the same in both shops.",
    bug={"class PatientBully(": "class Shop(MyShop): pass\nclass PatientBully(", "CENTS[ask.item]": "0"},
    sample=[5],
)
@claim(
    "01",
    "MyShop",
    only([5], "make five nodes look like one"),
    bug={"CENTS[ask.item]": "CENTS['fig']"},
    sample=[5],
)
def prices_are_right(chapter, shop, case):
    def right_prices(run):
        return all(call.reply.cents == chapter.CENTS[call.request.item] for call in completed(run))

    return case.simulate(shop, right_prices, operations=[lambda turn: chapter.Ask(chapter.FRUIT[turn.number % 5])])


@claim(
    "01",
    "MySeller",
    "Two buyers never receive `Sold`, whatever the delays and whenever they ask.",
    only([3], "asks all three nodes to approve the buyer"),
    no(Fault.RESTART | Fault.DUPLICATION, "No node crashes, and every message arrives once."),
    "If `n1` crashes after the sale to Bob and never returns, no harm is done.",
    bug={"self.has_approved = True": "pass"},
)
def lemon_is_sold_once(chapter, seller, case):
    def one_sale(run):
        return len(list(run.sent(chapter.Sold))) <= 1

    return case.simulate(seller, one_sale, operations=[lambda turn: chapter.Buy()])


@claim(
    "02",
    "MyDesk",
    "the desk should record all the waiting books together",
    bug={"self.queue = self.queue[self.batch_size:]": "self.queue = []"},
)
def every_printer_is_released(chapter, desk, case):
    printers = {f"printer{i}": [Call("n1", chapter.Ready(), after=0.005 * i)] * 3 for i in range(case.size)}
    return case.simulate(
        {"n1": desk}, lambda run: replies_once(run, ["Ready"], ["Next"]), fixed_workload=printers, unit=0.02, settle=2
    )


@claim(
    "03",
    "CarefulBob",
    "Bob must keep the invariant, eventually read all five letters",
    only([2], 'self.send("bob", Letter(self.sent))'),
    no(Fault.LOSS | Fault.CRASH, "five letters, one duplicate, no losses and no crashes"),
    bug={"while len(self.got) + 1 in": "if len(self.got) + 1 in"},
    sample=[2],
)
def letters_are_read_in_order(chapter, bob, case):
    def all_read(view):
        return len(view.state("bob")["got"]) == 5

    nodes = {"ada": chapter.Ada, "bob": bob}
    return case.search(nodes, up_to=2, invariants=[chapter.in_order], eventually_always=[all_read])


@claim(
    "04",
    "MyBank",
    "the new total must survive a crash",
    "Idempotence protects against repetition, but not against reordering.",
    only([1], "Lena is the sole client"),
    bug={"self.storage['total'] = request.euros": "request.euros"},
    sample=[1],
)
def total_survives_crashes_and_repetition(chapter, bank, case):
    def has_total(view):
        return not (completed(view) and view.is_up("n1")) or view.state("n1")["total"] == 10

    lena = {"lena": [Call("n1", chapter.SetTotal(10))] * 2}
    return case.search(bank, up_to=1, clients=lena, invariants=[has_total], crashes=2)


@claim(
    "04",
    "DurableBank",
    "every transfer takes effect exactly once, wherever the bank crashes",
    "a late copy of the first arrives in between",
    bug={"= (self.total, self.done)": "= (self.total, self.done[-1:])"},
    sample=[2],
)
def transfers_take_effect_once(chapter, bank, case):
    def each_once(view):  # Each transfer has its own digit of the total.
        if not view.is_up("n1"):
            return True
        total = view.state("n1")["total"]
        return set(str(total)) <= {"0", "1"} and all(total // call.request.euros % 10 for call in completed(view))

    phones = {f"phone{i}": [Call("n1", chapter.Transfer(7 - i, 10**i))] for i in range(case.size)}
    return case.search({"n1": bank}, up_to=3, clients=phones, invariants=[each_once], crashes=2)


@claim(
    "04",
    "MyTeller",
    "Once the requests from the pause are gone, the teller works only for customers who are still waiting.",
    only([1], "a server, the teller, that many customers share"),
    bug={"len(self.queue) < 8": "True"},
    sample=[1],
)
def teller_recovers_from_a_pause(chapter, teller, case):
    move = Call("n1", chapter.Move(10), timeout=0.2)
    crowd = {f"customer{number}": [move] * 5 for number in range(30)}
    audit = {"auditor": [move]}
    return case.simulate(teller, answers_the_audit, fixed_workload=crowd, max_faults=2, settle=0.2, audit=audit)


@claim(
    "05",
    "SafeStock",
    "tries every interleaving, here of three buyers",
    no(Fault.RESTART, "The server does not crash."),
    bug={"self.left > 0": "self.left >= 0"},
)
def two_tickets_are_sold(chapter, stock, case):
    buyers = {f"buyer{i}": [Call("n1", chapter.Buy())] for i in range(case.size)}
    return case.search({"n1": stock}, up_to=3, clients=buyers, invariants=[lambda view: len(view.sent("Sold")) <= 2])


class Finish(Timer):
    """The holder of a lock has done its work."""


@claim(
    "05",
    "LockServer",
    "at most one client uses a resource at a time",
    no(Fault.RESTART, "The queue was in memory, so the crash erased it.", at="lock"),
    no(Fault.DUPLICATION, "assumes that no message is duplicated"),
    bug={"if len(self.queue) == 1:": "if True:"},
)
def lock_has_one_holder(chapter, server, case):
    class User(Node):
        def start(self):
            self.send("lock", chapter.Acquire())

        @on(chapter.Granted)
        def enter(self, granted, lock):
            self.log("enters")
            self.set_timer(Finish(), after=0.002)

        @on(Finish)
        def leave(self, timer):
            self.log("leaves")
            self.send("lock", chapter.Release())

    def one_holder(run):
        holders = set()
        for event in run.trace:
            if event.kind == "log" and event.detail == "enters":
                holders.add(event.node)
            elif event.kind in ("log", "crash"):
                holders.discard(event.node)
            if len(holders) > 1:
                return False
        return True

    return case.simulate({"lock": server, **dict.fromkeys(case.names, User)}, one_holder, unit=0.005)


@claim(
    "05",
    "OrderedReplica",
    "every replica delivers every action, all in the same order",
    only([3], 'for node in ("ada", "ben", "leader"):'),
    no(Fault.LOSS | Fault.DUPLICATION, "The network can reorder messages, but it neither loses nor duplicates them."),
    no(Fault.CRASH, "No node crashes. The network can reorder"),
    bug={"self.held[message.tag]": "self.held[self.expected]"},
)
def replicas_agree_on_the_order(chapter, replica, case):
    def same_order(view):
        orders = {tuple(view.state(node)["applied_actions"]) for node in view.up}
        return len(orders) == 1 and len(orders.pop()) == len(replica.EDITS)

    return case.search(dict.fromkeys(["ada", "ben", "leader"], replica), up_to=3, eventually_always=[same_order])


@claim(
    "05",
    "SnapshotSeller",
    only(range(2, 8), "self.send(self.peers[0], Ticket())"),
    no(
        Fault.CRASH | Fault.LOSS | Fault.DUPLICATION | Fault.REORDERING,
        "No node crashes, and each link delivers every message once and in FIFO order.",
    ),
    bug={"self.recorded += 1": "pass"},
)
def snapshot_counts_every_ticket(chapter, seller, case):
    def adds_up(view):
        states = [view.state(node) for node in view.up]
        is_unfinished = any(state["awaited"] for state in states)
        return is_unfinished or sum(state["recorded"] for state in states) == 10 * case.size

    return case.search(dict.fromkeys(["ada", *case.names[1:]], seller), up_to=3, invariants=[adds_up])
