"""The methods that rubrics and model answers call safe work as edits of the reference solutions.

Where a method needs a rule that is easy to omit, its test also shows the failure without that rule.
"""

from concurrent.futures import ThreadPoolExecutor
from functools import cache
from itertools import combinations, count
from random import Random
from socket import socketpair
from types import SimpleNamespace

import pytest
from chapter_protocols import load_chapter
from lab_techniques import Technique

from ds101 import Message, Node, Simulation, Timer, explore, on
from ds101.examples.transactions import Read, Transaction
from ds101.labs import lab01, lab02, lab03, lab04, lab05, lab06, lab07, lab08, lab09, lab10, lab11, lab13
from ds101.labs.lab07.harness import PAGES, deploy
from ds101.labs.lab09.harness import ViewService
from ds101.labs.stages.student_nodes import with_settings
from ds101.verdict import Verdict

pytestmark = pytest.mark.slow
with_and_without_the_rule = pytest.mark.parametrize("has_rule", [True, False], ids=["with rule", "without rule"])


class Ask(Message):
    about: tuple = ()


class Answer(Message):
    about: tuple = ()


class Act(Message):
    """The test's command to take the step that the method adds."""


class Due(Timer):
    pass


@cache
def solution(lab):
    return SimpleNamespace(**{part.__name__: part for part in Technique(lab, "reference", "", "").parts()})


@pytest.fixture
def seeds(count):
    return range(count(2, 100))


def replies(world, nodes, request, kind):
    """Send a request to several nodes, and return their prompt replies of one kind."""
    calls = [world.start(node, request) for node in nodes]
    world.wait(0.05)
    return [call.operation.reply for call in calls if isinstance(call.operation.reply, kind)]


def reboot(world, node, downtime=0.01):
    world.crash(node)
    world.wait(downtime)
    world.restart(node)


def degrade(world):
    for a, b in combinations(world.nodes, 2):
        world.link(a, b, loss=0.2, duplicate=0.2, jitter=0.02)


def reading_store(lease, has_rule):
    """Return a store that answers a read once a majority has confirmed its term at most `lease` before the read."""

    class Store(solution("lab13").Store):
        def start(self):
            super().start()
            self.reads, self.confirmed, self.heard_at = [], {}, self.now()

        def consider(self, request, candidate):
            if self.now() > self.heard_at + lease:
                super().consider(request, candidate)

        def replicate(self, timer):
            super().replicate(timer)
            if self.role == "leader":
                self.broadcast(Ask((self.term, self.now())))

        def add(self, request, client):
            is_current = self.entries.term_at(self.committed) == self.term
            if self.role == "leader" and request.value is None and (is_current or not has_rule):
                self.reads.append(((self.term, self.now() - lease), request.key, client))
                self.broadcast(Ask((self.term, self.now())))
                self.answer_reads()
            else:
                super().add(request, client)

        @on(Ask)
        def confirm(self, question, leader):
            if question.about[0] == self.term:
                self.heard_at = self.now()
                self.follow()
                self.send(leader, Answer(question.about))

        @on(Answer)
        def note(self, answer, follower):
            self.confirmed[follower] = answer.about
            self.answer_reads()

        def answer_reads(self):
            for since, key, client in list(self.reads):
                votes = 1 + sum(confirmed >= since for confirmed in self.confirmed.values())
                if self.role == "leader" and since[0] == self.term and 2 * votes > len(self.peers) + 1:
                    self.reads.remove((since, key, client))
                    self.send(client, lab13.Reply(self.values.get(key)))

    return Store


@with_and_without_the_rule
@pytest.mark.parametrize("lease", [0, 0.14], ids=["majority", "lease"])
def test_lab13_a_leader_must_commit_an_entry_of_its_term_before_it_reads(lease, has_rule, seeds):
    values = set()
    for seed in seeds:
        with Simulation(reading_store(lease, has_rule), n=3, seed=seed, latency=0.005) as world:
            leader = lab13.ask(world, lab13.Request("ada", 1, "gate", "A1"))
            world.wait(0.2)
            assert world.call(leader, lab13.Request("ada", 2, "gate", "B2")) == lab13.Reply("B2")
            world.crash(leader)
            world.wait(2)
            values.update(replies(world, world.nodes, lab13.Request("bob", 1, "gate"), lab13.Reply))
    assert values == {lab13.Reply("B2" if has_rule else "A1")}


@pytest.mark.parametrize("lease", [0, 0.14], ids=["majority", "lease"])
def test_lab13_such_reads_are_never_stale_on_a_faulty_network(lease, seeds):
    def write(world, number):
        for _ in range(400):
            if replies(world, world.nodes, lab13.Request("ada", number, "gate", str(number)), lab13.Reply):
                return lab13.Reply(str(number))
        pytest.fail("The write was never confirmed.")

    answered = 0
    for seed in seeds:
        random, numbers = Random(seed), count(1)
        with Simulation(reading_store(lease, True), n=3 + seed % 5, seed=seed) as world:
            degrade(world)
            for _ in range(6):
                latest = write(world, next(numbers))
                states = {node: world.state(node) for node in world.nodes}
                leader = max(states, key=lambda node: (states[node]["role"] == "leader", states[node]["term"]))
                if random.random() < 0.5:
                    reboot(world, leader)
                else:
                    world.partition([leader], [node for node in world.nodes if node != leader])
                if random.random() < 0.5:
                    latest = write(world, next(numbers))
                for _ in range(10):
                    read = replies(world, world.nodes, lab13.Request("bob", next(numbers), "gate"), lab13.Reply)
                    assert set(read) <= {latest}
                    answered += len(read)
                world.heal()
    assert answered


@pytest.mark.parametrize("n", [5, 7])
def test_lab13_only_seven_nodes_survive_the_loss_of_three(n):
    with Simulation(solution("lab13").Store, n=n) as world:
        leader = lab13.ask(world, lab13.Request("ada", 1, "gate", "A1"))
        for node in sorted(world.nodes, key=lambda node: node != leader)[:3]:
            world.crash(node)
        world.wait(2)
        read = replies(world, world.nodes, lab13.Request("bob", 1, "gate"), lab13.Reply)
    assert read == ([lab13.Reply("A1")] if n == 7 else [])


def test_lab12_a_term_is_a_fencing_token_that_survives_a_restart():
    with Simulation(solution("lab12").Raft, n=3) as world, Simulation(solution("lab06").Store, n=1) as stock:

        def leaders():
            return {state["term"]: node for node in world.nodes if (state := world.state(node))["role"] == "leader"}

        world.wait_until(leaders)
        (leader,) = leaders().values()
        world.partition([leader], [node for node in world.nodes if node != leader])
        world.wait_until(lambda: len(leaders()) == 2)
        old, new = sorted(leaders())
        assert stock.call("n1", lab06.Write("sold", new, "ada")) == lab06.Written("ada")
        reboot(stock, "n1")
        assert stock.call("n1", lab06.Write("sold", old, "bob")) == lab06.Refused("bob")


@with_and_without_the_rule
def test_chapter14_a_global_order_prevents_deadlock_only_if_no_lock_is_upgraded(has_rule):
    chapter = load_chapter("14", {})
    written = {"ada": "checking", "bob": "checking"}

    class Audit(Transaction):
        reads = ("checking", "savings")

        def writes(self, seen):
            return {}

    class SharedLocks(chapter.Database):
        def start(self):
            super().start()
            self.locks, self.waiting = set(), []

        def commit(self, request, client):
            self.read(request, client)

        def read(self, request, client):
            self.waiting.append((request, client))
            while ready := [waiter for waiter in self.waiting if self.can_lock(*waiter)]:
                request, client = ready[0]
                self.waiting.remove(ready[0])
                if isinstance(request, Read):
                    self.locks |= self.wanted(request, client)
                    super().read(request, client)
                else:
                    self.locks = {lock for lock in self.locks if lock[0] != client}
                    super().commit(request, client)

        def wanted(self, request, client):
            if isinstance(request, Read):
                return {(client, request.key, has_rule and written.get(client) == request.key)}
            return {(client, key, True) for key in request.writes}

        def can_lock(self, request, client):
            return not any(
                holder != client and locked == key and (is_exclusive or wants_exclusive)
                for holder, locked, is_exclusive in self.locks
                for _, key, wants_exclusive in self.wanted(request, client)
            )

    clients = {"ada": chapter.deposit(10), "bob": chapter.deposit(20), "cem": Audit}

    def all_commit(view):
        return {view.state(name)["status"] for name in clients} == {"committed"} and view.state("db")["balance"] == 130

    result = explore({"db": SharedLocks, **clients}, eventually_always=all_commit, network="multiset")
    assert result.verdict is (Verdict.HOLDS if has_rule else Verdict.BROKEN)


def test_lab01_a_thread_per_client_serves_others_during_a_slow_frame():
    lab = solution("lab01")
    (attacker, slow), (client, fast) = socketpair(), socketpair()
    with ThreadPoolExecutor(2) as threads, attacker, client:
        attacker.sendall(lab.encode("slow")[:1])
        for connection in (slow, fast):
            threads.submit(lab.serve, SimpleNamespace(accept=iter([(connection, None)]).__next__), 60)
        assert lab.exchange(client, "hello", 60) == "hello"


def test_lab01_chunks_carry_a_message_that_exceeds_the_limit():
    lab, size = solution("lab01"), lab01.LIMIT - 1
    text = "x" * (5 * lab01.LIMIT)
    starts = range(0, len(text), size)
    stream = b"".join(lab.encode(f"{int(at == starts[-1])}{text[at : at + size]}") for at in starts)
    chunks = lab.Decoder().feed(stream)
    assert "".join(chunk[1:] for chunk in chunks) == text
    assert [chunk[0] for chunk in chunks] == [*"000001"]


def test_lab02_and_exam_a_stored_id_makes_a_payment_happen_once_despite_crashes(seeds):
    class App(solution("lab02").Client):
        def start(self):
            super().start()
            self.number, self.card, self.passenger = self.storage.get("pending", (0, "", None))
            if self.passenger:
                self.ask()

        def ask(self):
            self.storage["pending"] = (self.number, self.card, self.passenger)
            super().ask()

    for seed in seeds:
        random = Random(seed)
        with Simulation({"n1": solution("lab02").Server, "n2": App}, seed=seed) as world:
            degrade(world)
            for total in range(1, 6):
                payment = world.start("n2", lab02.Charge("ada", 100))
                for _ in range(3):
                    world.wait(random.uniform(0.002, 0.02))
                    reboot(world, random.choice(world.nodes))
                world.wait(5)
                assert payment.operation.reply == lab02.Done("ada", total)
            assert world.call("n1", lab02.Read("ada")).charges == 5


@pytest.mark.parametrize(
    ("retries_for", "rejects", "charges"),
    [(100, False, 2), (1, False, 1), (100, True, 1)],
    ids=["message lifetime alone", "and a limit on retries", "expired lease or goodbye"],
)
def test_lab02_a_server_may_forget_only_a_client_whose_requests_it_will_not_execute(retries_for, rejects, charges):
    class Server(solution("lab02").Server):
        @on(Act)
        def forget(self, command, sender):
            self.storage["clients"] = ()
            self.storage["state"] = {"charges": self.charges, "answers": {}}

        def execute(self, request, sender):
            if not rejects or request.client in self.storage.get("clients", ("n2",)):
                super().execute(request, sender)

    with Simulation({"n1": Server, "n2": solution("lab02").Client}) as world:
        world.drop(lab02.Reply, "n1", "n2")
        world.start("n2", lab02.Charge("ada", retries_for))
        world.wait(0.05)
        world.partition(["n1"], ["n2"])
        world.wait(10)  # Every message lives for only milliseconds.
        replies(world, ["n1"], Act(), Message)
        reboot(world, "n1")
        world.heal()
        world.wait(1)
        assert world.call("n1", lab02.Read("ada")).charges == charges


@pytest.mark.parametrize("method", ["none", "incarnation", "shrink"])
def test_lab03_restarts_need_not_inflate_the_timeout(method):
    class Numbered(lab03.Heartbeat):
        incarnation: int

    class Detector(solution("lab03").AdaptiveDetector):
        def start(self):
            super().start()
            self.storage["incarnation"], self.known = self.storage.get("incarnation", 0) + 1, {}

        def beat(self, timer):
            self.broadcast(Numbered(self.storage["incarnation"]))
            self.set_timer(timer, after=self.PERIOD)

        def hear(self, heartbeat, peer):
            if method == "incarnation" and heartbeat.incarnation > self.known.get(peer, 0):
                self.known[peer] = heartbeat.incarnation
                self.trust(peer)
            if method == "shrink":
                self.timeouts[peer] = max(self.TIMEOUT, 0.9 * self.timeouts[peer])
            super().hear(heartbeat, peer)

    with Simulation(Detector, n=2) as world:
        for _ in range(3):
            reboot(world, "n2", downtime=3)
            world.wait(2)
        assert world.state("n1")["timeouts"]["n2"] == pytest.approx(2.4 if method == "none" else 0.3)


class Backend(Node):
    DELAY, VALUE, IS_HEALTHY = 0.1, "page", True

    def start(self):
        self.attempts = 0

    @on(lab04.Ping)
    def pong(self, ping, balancer):
        if self.IS_HEALTHY:
            self.send(balancer, lab04.Pong())

    @on(lab04.Forward)
    def work(self, forward, balancer):
        self.attempts += 1
        self.set_timer(lab04.Retry(forward.id, forward.attempt), after=self.DELAY)

    @on(lab04.Retry)
    def finish(self, timer):
        self.send("n1", lab04.Result(timer.id, timer.attempt, self.VALUE))


def attempts_per_second(nodes, warm_up):
    """Send 60 requests per second to n1, and return the rate of attempts at n2 after the warm-up."""
    with Simulation(nodes) as world:
        world.wait(0.05)
        totals = []
        for number in range(60 * (warm_up + 2)):
            world.send("n1", lab04.Request(number, "key"))
            world.wait(1 / 60)
            totals.append(world.state("n2")["attempts"])
    return (totals[-1] - totals[-121]) / 2


@pytest.mark.parametrize("method", ["none", "errors as load", "deep health check"])
def test_lab04_a_backend_that_fails_fast_need_not_attract_the_requests(method):
    class Balancer(solution("lab04").LeastLoaded):
        def relay(self, result, backend):
            super().relay(result, backend)
            if method == "errors as load" and result.value == "error":
                self.outstanding[result.id, 0] = backend
                self.set_timer(lab04.Retry(result.id, 0), after=1)

        @on(lab04.Retry)
        def forgive(self, timer):
            del self.outstanding[timer.id, 0]

    broken = with_settings(Backend, DELAY=0.001, VALUE="error", IS_HEALTHY=method != "deep health check")
    rate = attempts_per_second({"n1": Balancer, "n2": broken, "n3": Backend}, warm_up=1)
    assert rate > 50 if method == "none" else rate < 10


@pytest.mark.parametrize(("cost", "rate"), [(0, 240), (10, 66)], ids=["backoff alone", "budget"])
def test_lab04_only_a_budget_keeps_the_attempts_below_the_capacity(cost, rate):
    balancer = with_settings(solution("lab04").Retrying, MAX_ATTEMPTS=4, RETRY_COST=cost)
    stalled = with_settings(Backend, DELAY=100)
    assert attempts_per_second({"n1": balancer, "n2": stalled}, warm_up=5) == pytest.approx(rate, rel=0.03)


def test_lab05_a_timestamp_in_the_phone_call_orders_the_bookings():
    first, second = solution("lab05").LamportClock(), solution("lab05").LamportClock()
    booking = max(first.tick() for _ in range(5))
    assert second.tick() < booking < second.receive(booking)


@pytest.mark.parametrize("method", ["acknowledgments", "requests"])
def test_lab05_a_lost_post_is_recovered_in_causal_order(method):
    class Chat(solution("lab05").CausalBroadcast):
        def start(self):
            super().start()
            self.posts, self.acknowledged = [], dict.fromkeys(self.peers, 0)
            self.repair(Due())

        def say(self, text):
            self.posts.append(lab05.Post(self.id, text, dict(self.shown)))
            super().say(text)

        def hear(self, post, sender):
            super().hear(post, sender)
            self.send(sender, Answer((self.shown[sender],)))

        @on(Due)
        def repair(self, timer):
            self.set_timer(timer, after=0.2)
            for peer in self.peers:
                if method == "acknowledgments":
                    self.resend(Ask((self.acknowledged[peer],)), peer)
                elif self.waiting:
                    self.send(peer, Ask((self.shown[peer],)))

        @on(Answer)
        def note(self, answer, peer):
            (self.acknowledged[peer],) = answer.about

        @on(Ask)
        def resend(self, request, peer):
            for post in self.posts[request.about[0] :]:
                self.send(peer, post)

    with Simulation(Chat, n=3) as world:
        world.drop(lab05.Post, "n1", "n3")
        for node, text in (("n1", "Lunch?"), ("n2", "Yes.")):
            replies(world, [node], lab05.Say(text), Message)
        assert world.call("n3", lab05.Look()).screen == ()
        world.wait(1)
        assert world.call("n3", lab05.Look()).screen == (("n1", "Lunch?"), ("n2", "Yes."))


def lock_world(holder):
    """Return a simulation in which n1 holds the lock and n2 waits for it."""
    lab = solution("lab06")
    world = Simulation({"n1": holder, "n2": holder, lab06.LOCK: lab.LockService, lab06.STORE: lab.Store})
    world.crash("n2")
    world.wait(0.02)
    reboot(world, lab06.LOCK)
    world.wait(1)
    world.restart("n2")
    return world


def test_lab06_fencing_holds_when_a_fast_clock_creates_two_holders():
    with lock_world(solution("lab06").Holder) as world:
        world.skew(lab06.LOCK, rate=2)
        world.wait(0.5)
        world.partition(["n1"], [lab06.LOCK])
        world.wait_until(lambda: world.state("n2")["token"])
        assert isinstance(world.call("n2", lab06.Save("new")), lab06.Written)
        assert isinstance(world.call("n1", lab06.Save("old")), lab06.Refused)
        assert world.now < world.state("n1")["until"]


@with_and_without_the_rule
def test_lab06_a_holder_must_store_the_token_that_it_released(has_rule):
    class Holder(solution("lab06").Holder):
        def start(self):
            super().start()
            self.released = self.storage.get("released", 0) if has_rule else 0

        @on(Act)
        def give_up(self, command, sender):
            self.storage["released"] = self.released = self.token
            self.until = 0.0
            self.send(lab06.LOCK, lab06.Release(self.token))

        def hold(self, granted, service):
            if granted.token <= self.released:
                self.send(service, lab06.Release(granted.token))
            else:
                super().hold(granted, service)

    with lock_world(Holder) as world:
        world.drop(lab06.Release, "n1", lab06.LOCK)
        world.send("n1", Act())
        world.wait_until(lambda: world.state("n2")["token"])  # The repeated Release has arrived.
    with lock_world(Holder) as world:
        delayed = lab06.Granted(world.state("n1")["token"], world.now - 0.1)
        world.send("n1", Act())
        world.wait_until(lambda: world.state("n2")["token"])
        reboot(world, "n1")
        world.send("n1", delayed)
        world.wait(0.01)
        assert (world.state("n1")["until"] < world.now) == has_rule


def test_lab07_a_coordinator_resumes_from_the_stored_tasks(seeds):
    class Coordinator(solution("lab07").Coordinator):
        def tasks(self, kind):
            return [task for task in super().tasks(kind) if task not in self.storage.get("done", ())]

        def hand_out(self, worker):
            self.left = self.left or self.tasks("reduce")
            super().hand_out(worker)

        def note(self, done, worker):
            self.storage["done"] = (*self.storage.get("done", ()), done.task)
            super().note(done, worker)

    for seed in seeds:
        random = Random(seed)
        with Simulation(deploy(Coordinator, [solution("lab07").Worker] * 2), seed=seed, latency=0.001) as world:
            for _ in range(6):
                world.wait(random.uniform(0, 0.01))
                reboot(world, random.choice(["n1", "n1", "n2"]), downtime=0.002)
            world.call("n1", lab07.Wait(), timeout=10)
            output = world.call(lab07.FILES, lab07.Read(["out-0", "out-1"], lab07.Task("reduce", 0)))
        assert dict(output.pairs) == lab07.COUNT.run(PAGES)


@pytest.mark.parametrize(
    ("method", "has_arrived", "balance"), [("promise", False, 100), ("promise", True, 90), ("lease", True, 100)]
)
def test_lab08_a_promise_lets_a_server_take_back_a_shard_but_a_lease_loses_payments(method, has_arrived, balance):
    class Server(solution("lab08").ShardServer):
        @on(Act)
        def time_out(self, command, sender):
            version, place, _ = self.shard(0)
            if method == "lease" and place == self.id:
                self.keep(0, version, "n1", None)
            elif method == "lease":
                self.take_back(Answer(), place)
            elif place != self.id and self.id == "n1":
                self.send(place, Ask((version,)))

        @on(Ask)
        def promise(self, request, server):
            if self.shard(0)[0] < request.about[0]:
                self.keep(0, request.about[0], server, None)
                self.send(server, Answer())

        def install(self, shard, server):
            if self.shard(shard.shard) != (shard.version, server, None):
                super().install(shard, server)

        @on(Answer)
        def take_back(self, promise, server):
            version, _, content = self.shard(0)
            self.keep(0, version + 1, self.id, content)

    account = next(name for name in map(str, count()) if Server.shard_of(name) == 0)
    with Simulation({"n1": Server, "n2": Server, lab08.CONTROLLER: solution("lab08").Controller}) as world:
        lost = lab08.ShardInstalled if has_arrived else lab08.InstallShard
        dropping = world.drop(lost, *(("n2", "n1") if has_arrived else ("n1", "n2")), times=10_000)
        world.call(lab08.CONTROLLER, lab08.Join("n2"))
        world.wait(0.2)
        world.crash(lab08.CONTROLLER)
        paid = replies(world, ["n2"], lab08.Update("ada", 1, {account: -10}), lab08.Balances)
        assert bool(paid) == has_arrived
        for node in ("n2", "n1"):
            replies(world, [node], Act(), Message)
            reboot(world, "n2")
        dropping.end()
        world.send("n2", lab08.InstallShard(0, 1, {"balances": {}, "answers": {}}))  # A delayed copy arrives.
        world.wait(0.2)
        read = replies(world, ["n1", "n2"], lab08.Update("bob", 1, {account: 0}), lab08.Balances)
    assert read == [lab08.Balances({account: balance})]


def test_lab08_a_split_account_adds_up_and_a_scan_errs_by_at_most_the_concurrent_transfers():
    bank, numbers = solution("lab08").Bank, count(1)
    first, second = (next(name for name in map(str, count()) if bank.shard_of(name) == shard) for shard in (0, 7))
    with Simulation({"n1": bank, "n2": bank, lab08.CONTROLLER: solution("lab08").Controller}) as world:

        def total(amounts):
            return sum(lab08.ask(world, lab08.Update("ada", next(numbers), amounts)).balances.values())

        world.call(lab08.CONTROLLER, lab08.Join("n2"))
        degrade(world)
        assert total({first: 5}) + total({second: 7}) == 212
        scanned = total({first: 0})
        total({first: -10, second: 10})
        assert scanned + total({second: 0}) == 212 + 10


@with_and_without_the_rule
def test_lab09_a_lease_must_be_counted_from_when_the_heartbeat_was_sent(has_rule):
    class Views(ViewService):
        SERVERS, BACKUPS, TIMEOUT = ("n3", "n4"), "first", 21  # It waits for just over a second.

        @on(Ask)
        def grant(self, request, server):
            if server == self.view.primary:
                self.heard_at[server] = self.now()
                self.send(server, Answer(request.about))

    class Replica(solution("lab09").Replica):
        until = 0.0

        def tick(self):
            super().tick()
            self.send("n1", Ask((self.now(),)))

        @on(Answer)
        def renew(self, grant, service):
            self.until = (grant.about[0] if has_rule else self.now()) + 1

        def serve(self, request, sender):
            if request.op == "get" and self.now() < self.until:
                self.send(sender, lab09.Reply(request.client, request.seq, self.data.get(request.key, "")))
            else:
                super().serve(request, sender)

    with Simulation({"n1": Views, "n3": Replica, "n4": Replica}) as world:
        world.wait(0.5)
        world.call("n3", lab09.Request("ada", 1, "put", "gate", "A1"))
        delay = world.hold_back("n1", "n3", one_way=True)
        world.wait(0.1)
        world.partition(["n3"], ["n1", "n4"], one_way=True)
        world.wait(0.8)
        delay.end()
        world.wait(0.5)
        world.call("n4", lab09.Request("ada", 2, "put", "gate", "B2"))
        read = replies(world, ["n3", "n4"], lab09.Request("bob", 1, "get", "gate"), lab09.Reply)
    assert {reply.value for reply in read} == ({"B2"} if has_rule else {"A1", "B2"})


@pytest.mark.parametrize("retries", [True, False], ids=["retry", "read only"])
def test_lab10_a_retry_settles_a_refused_write_but_a_read_does_not(retries):
    store = solution("lab10").ConsistentStore
    with Simulation(store, n=3) as world:
        world.call("n1", lab10.Write("gate", "A1"))
        for peer in ("n2", "n3"):
            world.wait(0.1)
            world.drop(store.spread.__globals__["Keep"], "n1", peer)
        assert world.call("n1", lab10.Write("gate", "B2"), timeout=10) == lab10.Refused()
        world.partition(["n1"], ["n2", "n3"])
        if retries:
            assert world.call("n2", lab10.Write("gate", "B2")) == lab10.Done()
        before = world.call("n2", lab10.Read("gate")).value
        world.heal()
        assert (before, world.call("n1", lab10.Read("gate")).value) == ("B2" if retries else "A1", "B2")


def test_lab10_a_union_of_siblings_keeps_both_items():
    with Simulation(solution("lab10").AvailableStore, n=2) as world:
        world.partition(["n1"], ["n2"])
        for node, item in (("n1", "milk"), ("n2", "tea")):
            world.call(node, lab10.Put("list", item, {}))
        world.heal()
        world.wait(2)
        siblings = world.call("n1", lab10.Get("list"))
        world.call("n1", lab10.Put("list", " ".join(sorted(siblings.values)), siblings.context))
        world.wait(2)
        assert world.call("n2", lab10.Get("list")).values == ["milk tea"]


@with_and_without_the_rule
def test_lab11_shares_of_the_stock_prevent_overselling(has_rule):
    class Stock(solution("lab11").Tally):
        def count(self, count, client):
            counters = [self.state.get(self.id, [0, 0])] if has_rule else self.state.values()
            if sum(up - down for up, down in counters) + count.amount >= 0:
                super().count(count, client)

    with Simulation(Stock, n=2) as world:
        replies(world, world.nodes, lab11.Count(1), Message)
        world.wait(1)
        world.partition(["n1"], ["n2"])
        sold = sum(len(replies(world, world.nodes, lab11.Count(-1), lab11.Done)) for _ in range(3))
    assert sold == (2 if has_rule else 4)


@pytest.mark.parametrize(
    ("waits", "counts", "items"),
    [(True, True, ["jam", "tea"]), (False, True, ["jam", "milk", "tea"]), (True, False, ["jam"])],
    ids=["both rules", "older message in flight", "reused tag"],
)
def test_lab11_a_tombstone_may_go_once_no_message_or_new_item_can_have_its_tag(waits, counts, items):
    class Basket(solution("lab11").Basket):
        @on(Act)
        def discard(self, command, sender):
            self.keep({tag: item for tag, item in self.state.items() if item is not None})

        def add(self, add, client):
            if counts:
                self.storage["tags"] = self.storage.get("tags", 0) + 1
                self.learn({f"{self.id}/{self.storage['tags']}": add.item})
                self.send(client, lab11.Done())
            else:
                super().add(add, client)

    with Simulation(Basket, n=2, latency=0.001) as world:
        for item in ("milk", "tea"):
            world.call("n1", lab11.Add(item))
        delayed = lab11.Gossip(dict(world.state("n1")["state"]))
        world.call("n1", lab11.Remove("milk"))
        world.wait(1)
        world.partition(["n1"], ["n2"])
        for message in (delayed, Act()) if waits else (Act(), delayed):
            replies(world, world.nodes, message, Message)
        world.call("n1", lab11.Add("jam"))
        assert world.call("n1", lab11.Look()).items == items
