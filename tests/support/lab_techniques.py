"""The reference solutions of the labs, each extended with a standard technique that a strong student might use."""

from typing import NamedTuple

from autograder.mutants import parts_of, reference_source
from autograder.mutants.lab12.extensions import LEADER_STICKINESS, PRE_VOTE


class Technique(NamedTuple):
    """Code that redefines a part. If the lab rules it out, `rule` is a phrase of the failure that names the rule."""

    lab: str
    name: str
    title: str  # The property that is most at risk.
    code: str
    rule: str = ""

    def parts(self):
        # Loading runs every cell up to the last definition, so leave out the final experiments, which are slow.
        reference = reference_source(self.lab)
        tasks = reference[: reference.index("\n# %%", reference.rindex("\ncheck("))]
        source = f"{tasks}\n# %%\nfrom ds101 import Message, Timer\n{self.code}"
        return parts_of(self.lab, source, "solution.py")

    def __repr__(self):
        return f"{self.lab}, {self.name}"


ACCEPTED = [
    Technique("lab02", "backoff with jitter and a clock", "at most once", """
class Client(Client):
    def begin(self, charge, passenger):
        self.backoff, self.half = 0.02, self.now() + charge.within / 2
        super().begin(charge, passenger)
    def ask(self):
        super().ask()
        self.backoff = min(2 * self.backoff, RETRY)
        self.set_timer(RetryDue(self.number), after=self.backoff * self.random.uniform(0.5, 1))
"""),
    Technique("lab02", "announcing a new incarnation", "older requests are refused", """
class VolatileServer(VolatileServer):
    def start(self):
        super().start()
        self.broadcast(Refused(0, self.incarnation))
"""),
    Technique("lab02", "a hint on every reply", "carried out once", """
class HintedReply(Reply):
    load: int
class Server(Server):
    def answer(self, request, sender):
        kept = self.answers[request.client]
        if kept.number == request.number:
            is_reply = isinstance(kept, Reply)
            self.send(sender, HintedReply(kept.number, kept.card, kept.charges, 1) if is_reply else kept)
"""),
    Technique("lab03", "telling a suspect at once", "dissemination", """
class Accusation(Message):
    news: dict[str, tuple[int, bool]]
class Swim(Swim):
    def conclude(self, target, answered):
        is_new = not answered and not self.is_suspected(target)
        super().conclude(target, answered)
        if is_new:
            self.send(target, Accusation({target: self.table[target]}))
    @on(Accusation)
    def defend(self, accusation, peer):
        self.merge_news(accusation.news)
"""),
    Technique("lab04", "canceling an attempt", "exactly one reply", """
class Abort(Message):
    id: int
class Served(Message):
    pass
class Balancer(Balancer):
    def timed_out(self, request_id, attempt):
        self.broadcast(Abort(request_id))
        self.send(self.id, Served())
        super().timed_out(request_id, attempt)
    @on(Served)
    def note(self, message, sender):
        pass
"""),
    Technique("lab06", "telling a holder to wait", "free within a lease", """
class LockService(LockService):
    def acquire(self, request, client):
        super().acquire(request, client)
        if client != self.holder and client in self.waiting:
            self.send(client, Queued(len(self.waiting)))
class Queued(Message):
    length: int
class Holder(Holder):
    @on(Queued)
    def wait(self, queued, service):
        pass
"""),
    Technique("lab07", "attempt numbers in tasks", "done means done", """
class Attempt(Task):
    attempt: int
class Worker(Worker):
    def begin(self, task, coordinator):
        super().begin(Attempt(task.kind, task.number, 1), coordinator)
class Coordinator(Coordinator):
    def note(self, done, worker):
        super().note(Done(Task(done.task.kind, done.task.number)), worker)
"""),
    Technique("lab08", "gossiping configurations", "the others go on", """
class ShardServer(ShardServer):
    def rearrange(self, configuration, controller):
        is_new = configuration.number > self.latest
        super().rearrange(configuration, controller)
        if is_new:
            self.broadcast(configuration)
"""),
    Technique("lab09", "redirects and a retry timer", "availability", """
class NotPrimary(Message):
    view: int
class Retry(Timer):
    pass
class Replica(Replica):
    def serve(self, request, sender):
        if self.view.primary != self.id:
            self.send(sender, NotPrimary(self.view.number))
        super().serve(request, sender)
        self.set_timer(Retry(), after=self.PERIOD / 2)
    @on(Retry)
    def resend(self, timer):
        self.tick()
"""),
    Technique("lab10", "measuring latency", "linearizable", """
class ConsistentStore(ConsistentStore):
    def begin(self, request, client):
        self.last_request = self.now()
        super().begin(request, client)
"""),
    Technique("lab11", "push-pull with deltas", "little talk", """
class Digest(Message):
    known: list[str]
class Delta(Message):
    news: list[str]
class Rumor(Rumor):
    def gossip(self, timer):
        self.send(self.random.choice(self.peers), Digest(list(self.state)))
        self.set_timer(Round(), after=self.PERIOD)
    @on(Digest)
    def compare(self, digest, peer):
        self.learn(dict.fromkeys(digest.known, True))
        if missing := [news for news in self.state if news not in digest.known]:
            self.send(peer, Delta(missing))
    @on(Delta)
    def catch_up(self, delta, peer):
        self.learn(dict.fromkeys(delta.news, True))
"""),
]  # fmt: skip

RULED_OUT = [
    Technique("lab03", "a timeout that shrinks", "eventual accuracy", """
class AdaptiveDetector(AdaptiveDetector):
    def hear(self, heartbeat, peer):
        self.timeouts[peer] = max(self.TIMEOUT, 0.9 * self.timeouts[peer])
        super().hear(heartbeat, peer)
""", "never shrinks"),
    Technique("lab03", "sending only recent changes", "dissemination", """
class Swim(Swim):
    def outgoing_news(self):
        return {node: entry for node, entry in self.table.items() if entry[1] or node == self.id}
""", "whole table"),
    Technique("lab04", "the power of two choices", "least outstanding requests", """
class LeastLoaded(LeastLoaded):
    def choose(self, healthy, key):
        return super().choose(self.random.sample(healthy, min(2, len(healthy))), key)
""", "compare all healthy backends"),
    Technique("lab04", "hedged requests", "exactly one reply", """
class Balancer(Balancer):
    def accept(self, request, client):
        super().accept(request, client)
        if request.id in self.requests:
            self.send(self.peers[0], Forward(request.id, 2, request.key))
""", "hedged requests"),
    Technique("lab06", "releasing a lease that is still in use", "a holder stops in time", """
class Holder(Holder):
    def report(self, answer, store):
        self.send(LOCK, Release(self.token))
        super().report(answer, store)
""", "never send Release"),
    Technique("lab07", "a combiner", "done means done", """
class Worker(Worker):
    def results(self, task, pairs):
        files = super().results(task, pairs)
        if task.kind == "reduce":
            return files
        groups = {file: group(pairs).items() for file, pairs in files.items()}
        return {file: [(key, self.JOB.reduce(key, values)) for key, values in groups[file]] for file in files}
""", "a combiner"),
    Technique("lab11", "a reply of another type first", "every count once", """
class Tally(Tally):
    def show(self, look, client):
        self.send(client, Done())
        super().show(look, client)
""", "The reply must be Seen or Total"),
]  # fmt: skip

HANDS_OVER = """
class TimeoutNow(Message):
    term: int
class {part}({part}):
    def {lead}(self):
        self.led_since = self.now()
        super().{lead}()
    def hear(self, reply, follower):
        super().hear(reply, follower)
        if self.role == "leader" and self.now() - self.led_since > 2 * self.ELECTION_TIMEOUT[1]:
            self.role = "follower"
            self.await_leader()
            self.send(follower, TimeoutNow(self.term))
    @on(TimeoutNow)
    def take_the_lead(self, message, leader):
        if message.term == self.term:
            self.stand_for_election(None)
"""

# These solutions have no bug, so the lab's rule must be the only failure in their reports.
BLOCKED = [
    *(technique for technique in RULED_OUT if technique.name == "a combiner"),
    Technique("lab03", "jittered rounds", "probe completeness", """
class Prober(Prober):
    def probe(self, timer):
        super().probe(timer)
        self.set_timer(Round(), after=self.PERIOD * self.random.uniform(0.85, 1.15))
""", "jittered rounds"),
    Technique("lab03", "a grace period", "probe completeness", """
class Prober(Prober):
    def start(self):
        super().start()
        self.missed = set()
    def conclude(self, target, answered):
        if answered or target in self.missed:
            super().conclude(target, answered)
        self.missed = self.missed - {target} if answered else self.missed | {target}
""", "a grace period"),
    Technique("lab04", "hedging after a delay", "exactly one reply", """
class Hedge(Timer):
    id: int
class Balancer(Balancer):
    def accept(self, request, client):
        super().accept(request, client)
        self.set_timer(Hedge(request.id), after=self.TIMEOUT / 4)
    @on(Hedge)
    def hedge(self, timer):
        first = self.outstanding.get((timer.id, 1))
        others = [peer for peer, at in self.last_pong.items() if peer != first and at > self.now() - 2 * self.PERIOD]
        if first and others:
            self.send(self.random.choice(others), Forward(timer.id, 1, self.requests[timer.id][1]))
""", "hedged requests"),
    Technique("lab12", "pre-vote", "vote counting", *PRE_VOTE.values(), "rules out pre-vote"),
    Technique("lab12", "stickiness", "leader stability", *LEADER_STICKINESS.values(), "rules out leader stickiness"),
    Technique("lab12", "transfer", "leader stability", HANDS_OVER.format(part="Raft", lead="become_leader"),
              "leadership transfer"),
    Technique("lab13", "transfer", "log replication", HANDS_OVER.format(part="Leader", lead="lead"),
              "leadership transfer"),
    Technique("lab13", "read index", "linearizability", """
class Confirm(Message):
    term: int
    read: int
class Confirmed(Message):
    term: int
    read: int
class Store(Store):
    def start(self):
        super().start()
        self.reads = {}
    def add(self, request, client):
        if self.role == "leader" and request.value is None and self.entries.term_at(self.committed) == self.term:
            read = self.random.getrandbits(50)
            self.reads[read] = (self.term, request.key, client, {self.id})
            self.broadcast(Confirm(self.term, read))
        else:
            super().add(request, client)
    @on(Confirm)
    def confirm(self, message, leader):
        self.send(leader, Confirmed(self.term, message.read))
    @on(Confirmed)
    def count_confirmation(self, message, peer):
        term, key, client, confirmed = self.reads.get(message.read, (None, "", "", set()))
        if self.role == "leader" and message.term == self.term == term:
            confirmed.add(peer)
            if 2 * len(confirmed) > len(self.peers) + 1:
                del self.reads[message.read]
                self.send(client, Reply(self.values.get(key)))
""", "read index"),
    Technique("lab13", "forwarding", "commit rule", """
class Forwarded(Message):
    request: Request
    client: str
class Leader(Leader):
    known_leader = None
    def append(self, request, leader):
        super().append(request, leader)
        if request.term == self.term:
            self.known_leader = leader
    def add(self, request, client):
        if self.role != "leader" and self.known_leader:
            self.send(self.known_leader, Forwarded(request, client))
        else:
            super().add(request, client)
    @on(Forwarded)
    def add_forwarded(self, message, peer):
        if self.role == "leader":
            self.add(message.request, message.client)
""", "forwarding and queuing"),
    Technique("lab13", "queuing", "commit rule", """
class Leader(Leader):
    queue = ()
    def add(self, request, client):
        if self.role == "candidate":
            self.queue = (*self.queue, (request, client))
        else:
            super().add(request, client)
    def flush(self):
        queue, self.queue = self.queue, ()
        for request, client in queue:
            self.add(request, client)
    def lead(self):
        super().lead()
        self.flush()
    def follow(self):
        super().follow()
        self.flush()
""", "forwarding and queuing"),
    Technique("lab13", "batched acknowledgments", "commit rule", """
class Flush(Timer):
    pass
class Leader(Leader):
    def start(self):
        super().start()
        self.unacknowledged = {}
    def append(self, request, leader):
        if request.term != self.term or self.entries.term_at(request.prev_log_index) != request.prev_log_term:
            return super().append(request, leader)
        end = request.prev_log_index + len(request.entries)
        self.follow()
        self.take_over(request.prev_log_index, request.entries)
        self.commit(min(request.leader_commit, end))
        if not self.unacknowledged:
            self.set_timer(Flush(), after=self.HEARTBEAT_INTERVAL / 4)
        self.unacknowledged[leader] = AppendReply(self.term, True, end)
    @on(Flush)
    def flush(self, timer):
        for leader, reply in self.unacknowledged.items():
            if reply.term == self.term:
                self.send(leader, reply)
        self.unacknowledged = {}
""", "batched acknowledgments"),
]  # fmt: skip
