"""A model-written store without a leader, in which any node proposes its clients' requests.

It is `bugs/lab14_never_fills_a_gap.py` without the bugs.
"""

from ds101 import Message, Timer, on
from ds101.labs.lab14 import Get, Put, Replica, Reply, Request


class Prepare(Message):
    slot: int
    ballot: int


class Promise(Message):
    slot: int
    ballot: int
    ok: bool
    promised: int
    accepted: int
    value: Request | None


class Accept(Message):
    slot: int
    ballot: int
    value: Request | None


class Accepted(Message):
    slot: int
    ballot: int
    ok: bool
    promised: int


class Decide(Message):
    slot: int
    ballot: int
    value: Request | None


class Snapshot(Message):
    slot: int
    table: dict[str, str]
    results: dict[str, tuple[int, str | None]]


class Poll(Timer):
    pass


class RoundOver(Timer):
    slot: int


EMPTY = (-1, -1, None, False)  # promised, accepted, value, decided


class Store(Replica):
    """A store with one instance of Paxos for each request, and without a leader."""

    def start(self):
        self.floor, table, results = self.storage.get("snapshot", (-1, {}, {}))
        self.table, self.results = dict(table), dict(results)
        self.executed = self.floor
        self.slots = {slot: tuple(state) for slot, state in self.storage.get("slots", {}).items() if slot > self.floor}
        self.rounds = {}
        self.queue = []
        self.mine = None
        self.pause = 0.01

    def put_slot(self, slot, *state):
        self.slots[slot] = state
        self.storage["slots"] = self.slots

    def to_all(self, message):
        for member in self.members:
            self.send(member, message)

    # The acceptor

    def forgotten(self, slot, node):
        if slot <= self.floor:
            self.send(node, Snapshot(self.executed, self.table, self.results))
        return slot <= self.floor

    @on(Prepare)
    def prepare(self, message, node):
        if self.forgotten(message.slot, node):
            return
        promised, accepted, value, decided = self.slots.get(message.slot, EMPTY)
        ok = message.ballot > promised
        if ok:
            self.put_slot(message.slot, message.ballot, accepted, value, decided)
        self.send(node, Promise(message.slot, message.ballot, ok, promised, accepted, value))

    @on(Accept)
    def accept(self, message, node):
        if self.forgotten(message.slot, node):
            return
        promised, accepted, value, decided = self.slots.get(message.slot, EMPTY)
        ok = message.ballot >= promised
        if ok:
            if not decided:  # A late Accept may have another value.
                accepted, value = message.ballot, message.value
            self.put_slot(message.slot, message.ballot, accepted, value, decided)
        self.send(node, Accepted(message.slot, message.ballot, ok, promised))

    @on(Decide)
    def decide(self, message, node):
        if message.slot > self.floor:
            promised = self.slots.get(message.slot, EMPTY)[0]
            self.put_slot(message.slot, promised, message.ballot, message.value, True)
        if not self.queue:
            while self.slots.get(self.executed + 1, EMPTY)[3]:
                self.executed += 1
                self.execute(self.slots[self.executed][2])
            if self.executed - self.floor > self.MOST_ENTRIES:
                self.compact()
            has_gap = max(self.slots, default=0) > self.executed + 2
            if has_gap and self.executed + 1 not in self.rounds:
                self.propose(self.executed + 1, None)

    # The proposer

    def propose(self, slot, value, largest=0):
        largest = max(largest, self.storage.get("ballot", 0))  # An old Promise must not count after a restart.
        ballot = (largest // 1000 + 1) * 1000 + list(self.members).index(self.id)
        self.storage["ballot"] = ballot
        self.rounds[slot] = {"ballot": ballot, "largest": ballot, "own": value, "phase": 1, "answers": {}}
        self.to_all(Prepare(slot, ballot))
        self.set_timer(RoundOver(slot), after=self.HEARTBEAT_INTERVAL)

    @on(RoundOver)
    def again(self, timer):
        if timer.slot in self.rounds:
            self.propose(timer.slot, self.rounds[timer.slot]["own"], self.rounds[timer.slot]["largest"])

    def majority(self, phase, answer, node):
        """Return the positive answers once they are a majority."""
        attempt = self.rounds.get(answer.slot)
        if attempt is None or attempt["ballot"] != answer.ballot or attempt["phase"] != phase:
            return None
        attempt["largest"] = max(attempt["largest"], answer.promised)
        attempt["answers"][node] = answer
        positive = [answer for answer in attempt["answers"].values() if answer.ok]
        if len(positive) > len(self.members) // 2:
            return positive
        if len(attempt["answers"]) == len(self.members):
            self.propose(answer.slot, attempt["own"], attempt["largest"])
        return None

    @on(Promise)
    def promised(self, answer, node):
        if positive := self.majority(1, answer, node):
            attempt = self.rounds[answer.slot]
            best = max(positive, key=lambda promise: promise.accepted)
            attempt.update(phase=2, answers={}, value=best.value if best.accepted >= 0 else attempt["own"])
            self.to_all(Accept(answer.slot, answer.ballot, attempt["value"]))
            self.set_timer(RoundOver(answer.slot), after=self.HEARTBEAT_INTERVAL)

    @on(Accepted)
    def accepted(self, answer, node):
        if self.majority(2, answer, node):
            self.to_all(Decide(answer.slot, answer.ballot, self.rounds.pop(answer.slot)["value"]))
            self.cancel_timer(RoundOver(answer.slot))

    # The store

    @on(Request)
    def serve(self, request, client):
        self.queue.append((request, client))
        if len(self.queue) == 1:
            self.begin()

    def begin(self):
        self.submit()
        self.pause = 0.01
        self.set_timer(Poll(), after=self.pause)

    def submit(self):
        self.mine = max([self.executed, *self.slots]) + 1
        self.propose(self.mine, self.queue[0][0])

    @on(Poll)
    def poll(self, timer):
        while self.slots.get(self.executed + 1, EMPTY)[3]:
            self.executed += 1
            request = self.slots[self.executed][2]
            result = self.execute(request)
            if self.executed == self.mine:
                if request != self.queue[0][0]:
                    self.submit()
                    continue
                self.send(self.queue.pop(0)[1], Reply(result))
                if self.executed - self.floor > self.MOST_ENTRIES:
                    self.compact()
                if self.queue:
                    self.begin()
                return
        self.pause *= 2
        if self.pause > 1:
            if self.executed + 1 not in self.rounds:
                self.propose(self.executed + 1, None)
            self.pause = 0.01
        self.set_timer(Poll(), after=self.pause)

    def execute(self, request):
        if request is None:
            return None
        before = self.table.get(request.key)
        if isinstance(request, Get):
            return before
        if request.client in self.results and self.results[request.client][0] >= request.number:
            return self.results[request.client][1]
        if isinstance(request, Put) or before == request.expected:
            self.table[request.key] = request.value
        self.results[request.client] = (request.number, before)
        return before

    def compact(self):
        self.floor = self.executed
        self.storage["snapshot"] = (self.floor, self.table, self.results)
        self.slots = {slot: state for slot, state in self.slots.items() if slot > self.floor}
        self.rounds = {slot: attempt for slot, attempt in self.rounds.items() if slot > self.floor}
        self.storage["slots"] = self.slots

    @on(Snapshot)
    def install(self, snapshot, node):
        if snapshot.slot > self.executed:
            self.executed, self.table, self.results = snapshot.slot, dict(snapshot.table), dict(snapshot.results)
            self.compact()
            if self.queue and self.mine <= self.executed:
                self.submit()
