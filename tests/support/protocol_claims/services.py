"""The claims of chapters 09, 10, 12 and 13."""

from ds101 import Call, on
from ds101.examples import sharding
from protocol_claims.case import Fault
from protocol_claims.claim import claim, no, only
from protocol_claims.runs import completed, replies_once, sender_of


@claim(
    "09",
    "MyGateway",
    "the customer gets a `Shown` with the number of parts that have arrived by then",
    "makes `collect` ignore the reviews when they finally arrive",
    no(Fault.DUPLICATION, "no message is duplicated"),
    no(Fault.RESTART, "The gateway does not crash", at="gateway"),
    bug={"if deadline.page in self.pending:": "if False:"},
)
def gateway_always_shows_a_page(chapter, gateway, case):
    def one_reply_each(run):
        return replies_once(run, ["Page"], ["Shown"])

    def counts_each_part_once(run):
        parts = {(event.src, event.body["page"]) for event in run.trace.filter(kinds=["deliver"], types=[chapter.Part])}
        return sum(sent.body.parts for sent in run.sent(chapter.Shown)) <= len(parts)

    nodes = {"gateway": gateway, **dict.fromkeys(chapter.SERVICES, chapter.Service)}
    page = [lambda turn: chapter.Page()]
    checks = [one_reply_each, counts_each_part_once]
    return case.simulate(nodes, checks, servers=["gateway"], operations=page, max_clients=case.size)


@claim(
    "09",
    "DeduplicatingWarehouse",
    "An outbox delivers each event at least once, so the consumer must deduplicate",
    "Now exactly one parcel is shipped",
    bug={"if order_id not in self.storage:": "if True:"},
    sample=[1],
)
@claim(
    "09",
    "Outbox",
    "The outbox survives the crash",
    bug={"        self.set_timer(timer, after=0.1)": ""},
    sample=[1],
)
def each_saved_order_is_shipped_once(chapter, _, case):
    def one_parcel(view):
        return not view.is_up("warehouse") or set(view.storage("warehouse").values()) <= {1}

    def shipped(view):
        return not {"shop", "warehouse"} <= {*view.up} or set(view.storage("shop")) == set(view.storage("warehouse"))

    customers = {name: sender_of("shop", chapter.Buy(name)) for name in case.names}
    nodes = {"shop": chapter.Outbox, "warehouse": chapter.DeduplicatingWarehouse, **customers}
    disks = ["shop", "warehouse"]
    return case.search(nodes, up_to=1, invariants=[one_parcel], eventually_always=[shipped], disks=disks, unit=0.1)


@claim(
    "09",
    "Peer",
    "The other peers continue, because there is no single point of failure.",
    only(range(2, 8), "self.random.choice(self.peers)"),
    bug={"choice(self.peers)": "choice(self.peers[:2])"},
    sample=[5],
)
def gossip_reaches_the_survivors(chapter, peer, case):
    def all_or_none(run):  # The news is lost if every node that knows it crashes.
        return len({state["informed"] for state in run.states.values()}) == 1

    unit = chapter.architectures.ROUND_SECONDS
    return case.simulate(peer, all_or_none, unit=unit, max_outage=5, settle=16 * case.size * unit)


@claim(
    "09",
    "LeasingServer",
    "the server promises not to change the file while the copy is valid",
    "Bob no longer reads a stale price",
    only(range(2, 8), 'self.send("server", Fetch(reader))'),
    no(Fault.CLOCK_SKEW, "Our simulated clocks agree exactly"),
    no(Fault.RESTART, "after a restart, delay them until any forgotten lease has expired", at="server"),
    no(Fault.DUPLICATE_REQUEST, "A real server must also deduplicate writes"),
    bug={"max(0, self.promised - self.now())": "0"},
    sample=[2],
)
def leases_prevent_stale_reads(chapter, server, case):
    def never_stale(run):  # A write that timed out may take effect at any time.
        writes = [call for call in completed(run) if call.node == "server"]
        confirmed = {10, *(call.request.price for call in writes)}
        reads = [call for call in completed(run) if call.node != "server" and call.reply.price in confirmed]
        return all(
            later.reply.price >= earlier.request.price
            for earlier in writes
            for later in reads
            if earlier.ended < later.began
        )

    caches = case.names[1:]
    readers = {f"reader_{cache}": [Call(cache, chapter.Read(), after=0.3)] * 20 for cache in caches}
    clients = {"ada": [Call("server", chapter.Write(price), after=0.3, timeout=3) for price in (11, 12, 13)], **readers}
    nodes = {"server": server, **dict.fromkeys(caches, chapter.FileCache)}
    return case.simulate(nodes, never_stale, unit=0.5, fixed_workload=clients)


@claim("10", "MacBank", "Make it accept only orders with a valid tag.", bug={"Answer(valid))": "Answer(True))"})
def forgeries_are_rejected(chapter, bank, case):
    def only_genuine(run):
        return all(call.reply.accepted == (call.request.text == "0") for call in completed(run))

    order = [lambda turn: chapter.Order(str(turn.number % 2), chapter.mac("0"))]
    return case.simulate(bank, only_genuine, operations=order)


@claim(
    "10",
    "NonceBank",
    "The first replay is rejected",
    no(Fault.RESTART, "the crash erased the set of nonces"),
    bug={"self.seen.add(nonce)": "pass"},
    sample=[2],
)
def replays_are_rejected_until_a_crash(chapter, bank, case):
    def accepted_once(view):
        return sum(sent.body.accepted for sent in view.sent("Answer")) <= 1

    clients = {f"sender{i}": [Call("n1", chapter.with_nonce(1))] for i in range(case.size)}
    return case.search({"n1": bank}, up_to=3, clients=clients, invariants=[accepted_once])


FORGETFUL_HOUSE = no(Fault.RESTART, "If you set `restarts` to 1, even safety fails")
UNREPAIRED_HOUSE = {"class MyHouse(": "class AuctionHouse(House): pass\nclass MyHouse("}


def auction(chapter, house, case, **properties):
    class ReplyingHouse(house):  # Trials are inconclusive if a type of request never gets a reply.
        @on(chapter.Close)
        def close(self, close, auctioneer):
            super().close(close, auctioneer)
            self.send(auctioneer, chapter.Rejected())

    bids = {node: chapter.Bid(100 * (3 * number % 7 + 1), f"at_{node}") for number, node in enumerate(case.names)}
    clients = {bid.name: [Call(node, bid), Call(node, chapter.Close())] for node, bid in bids.items()}
    return case.search(ReplyingHouse, up_to=2, clients=clients, **properties)


@claim(
    "12",
    "AuctionHouse",
    "Safety survives the crash, but liveness does not.",
    "handling a report is idempotent",
    FORGETFUL_HOUSE,
    bug=UNREPAIRED_HOUSE,
    sample=[2],
)
@claim(
    "12",
    "MyHouse",
    "One of two houses may now crash and never restart.",
    "`AuctionHouse` is the answer above.",
    FORGETFUL_HOUSE,
    bug={"if self.closed and len": "if len"},
    sample=[1, 2],
)
def auction_is_safe(chapter, house, case):
    return auction(chapter, house, case, invariants=chapter.SPECIFICATION["invariants"])


@claim(
    "12",
    "MyHouse",
    no(
        Fault.LOSS | Fault.CRASH,
        "we assume that messages may be delayed and reordered but are never lost, and that no house crashes",
    ),
    bug={"self.reports[house] = (highest.euros, highest.name)": "pass"},
    sample=[2],
)
def auction_ends(chapter, house, case):
    return auction(chapter, house, case, eventually_always=[chapter.termination])


@claim(
    "12",
    "Phone",
    "Move `set_timer` out of the `if` statement, and both checks hold.",
    only([2], '{"phone": Phone, "server": ListServer}'),
    no(Fault.PERMANENT_CRASH, "every crashed node eventually restarts"),
    edits={"            self.set_timer(Resend(), 1)": "        self.set_timer(Resend(), 1)"},
    bug={"        self.set_timer(timer, 1)": ""},
    sample=[2],
)
def phone_catches_up(chapter, phone, case):
    nodes = {"phone": phone, "server": chapter.ListServer}
    return case.search(nodes, up_to=2, eventually_always=[chapter.uploaded], disks=["server"], unit=1)


@claim(
    "13",
    "MyRingServer",
    no(Fault.CRASH | Fault.LOSS, "A sender must keep its copy, and retry, until the receiver acknowledges it."),
    bug={"position >= stable_hash(photo)": "position <= stable_hash(photo)"},
)
def photos_reach_their_owners(chapter, server, case):
    ring = sharding.ring_points(tuple(case.names))
    chapter.PHOTOS = range(40)
    owners = {photo: owner_of(sharding.stable_hash(photo), ring) for photo in chapter.PHOTOS}

    def at_their_owners(run):
        return {(photo, node) for node, state in run.states.items() for photo in state["photos"]} == {*owners.items()}

    operator = {"operator": [Call("n1", sharding.Rebalance(tuple(case.names)))]}
    return case.simulate(server, at_their_owners, unit=0.002, fixed_workload=operator)


def owner_of(position, ring):
    return min(ring, key=lambda point: (point[0] - position) % sharding.HASH_RANGE)[1]
