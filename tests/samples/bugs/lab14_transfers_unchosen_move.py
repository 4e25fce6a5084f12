"""A store without a leader, in which a node transfers a shard although only it has accepted the move.

Each shard is one register, which a node changes with both phases of Paxos. The design and its bug are model-written.
"""

# Task: ShardedStore

import json

from ds101 import Message, Timer, on
from ds101.labs.lab14 import SHARDS, Get, Move, Put, Redirect, Replica, Reply, Request, shard_of


class Prepare(Message):
    shard: int
    ballot: int


class Promise(Message):
    shard: int
    ballot: int
    accepted: tuple[int, str]


class Accept(Message):
    shard: int
    ballot: int
    table: str


class Accepted(Message):
    shard: int
    ballot: int


class Outbid(Message):
    ballot: int


class Transfer(Message):
    shard: int
    table: str


class Installed(Message):
    shard: int
    epoch: int


class RetryDue(Timer):
    shard: int


class TransferDue(Timer):
    pass


class Store(Replica):
    def start(self):
        self.highest = self.storage.get("ballot", 0)
        self.queues = {shard: {} for shard in range(SHARDS)}
        self.rounds = {}

    def register(self, shard):
        """Return the promised ballot, the accepted ballot and the accepted table."""
        table = {"owner": self.initial_owner(shard), "epoch": 0, "leaving": False, "values": {}, "sessions": {}}
        return self.storage.get(f"shard {shard}") or (0, 0, json.dumps(table))

    def multicast(self, group, message):
        for member in self.groups[group]:
            self.send(member, message)

    @on(Request)
    def receive_request(self, request, address):
        self.enqueue(shard_of(request), request, address)

    def enqueue(self, shard, command, address):
        self.queues[shard][command] = address
        if shard not in self.rounds:
            self.begin_round(RetryDue(shard))

    @on(RetryDue)
    def begin_round(self, timer):
        ballot = (self.highest // 10 + 1) * 10 + self.members.index(self.id)
        self.storage["ballot"] = self.highest = ballot
        self.rounds[timer.shard] = {"ballot": ballot, "promises": {}, "acceptors": set(), "responses": {}}
        self.multicast(self.group, Prepare(timer.shard, ballot))
        self.set_timer(timer, after=(0.05, 0.2))

    def round_of(self, message):
        current = self.rounds.get(message.shard)
        return current if current and current["ballot"] == message.ballot else None

    @on(Outbid)
    def observe(self, message, sender):
        self.highest = max(self.highest, message.ballot)

    @on(Prepare)
    def promise(self, prepare, sender):
        self.observe(prepare, sender)
        promised, *accepted = self.register(prepare.shard)
        if prepare.ballot <= promised:
            self.send(sender, Outbid(promised))
            return
        self.storage[f"shard {prepare.shard}"] = (prepare.ballot, *accepted)
        self.send(sender, Promise(prepare.shard, prepare.ballot, tuple(accepted)))

    @on(Promise)
    def count_promise(self, promise, sender):
        current = self.round_of(promise)
        if not current or current["responses"]:
            return
        current["promises"][sender] = promise.accepted
        if 2 * len(current["promises"]) > len(self.members):
            _, latest = max(current["promises"].values())
            table = json.loads(latest)
            current["responses"] = {command: self.execute(table, command) for command in self.queues[promise.shard]}
            self.multicast(self.group, Accept(promise.shard, promise.ballot, json.dumps(table)))

    @on(Accept)
    def accept(self, accept, sender):
        promised, _, _ = self.register(accept.shard)
        if accept.ballot >= promised:
            self.storage[f"shard {accept.shard}"] = (accept.ballot, accept.ballot, accept.table)
            self.send(sender, Accepted(accept.shard, accept.ballot))

    @on(Accepted)
    def count_acceptor(self, accepted, sender):
        current = self.round_of(accepted)
        if not current:
            return
        current["acceptors"].add(sender)
        if 2 * len(current["acceptors"]) > len(self.members):
            self.finish_round(accepted.shard)

    def finish_round(self, shard):
        for command, response in self.rounds.pop(shard)["responses"].items():
            address = self.queues[shard].pop(command)
            if response is not None:
                self.send(address, response)
        self.cancel_timer(RetryDue(shard))
        if self.queues[shard]:
            self.begin_round(RetryDue(shard))

    def execute(self, table, request):
        if table["owner"] != self.group:
            return Redirect()
        if isinstance(request, Get):
            return Reply(table["values"].get(request.key))
        number, result = table["sessions"].get(request.client, (-1, None))
        if request.number > number:
            result = self.write(table, request)
            table["sessions"][request.client] = (request.number, result)
        return Redirect() if table["leaving"] else Reply(result)

    def write(self, table, request):
        if isinstance(request, Move):
            table.update(owner=request.target, epoch=table["epoch"] + 1, leaving=request.target != self.group)
            return None
        previous = table["values"].get(request.key)
        if isinstance(request, Put) or previous == request.expected:
            table["values"][request.key] = request.value
        return previous


class ShardedStore(Store):
    def start(self):
        super().start()
        self.set_timer(TransferDue(), after=(0.1, 0.3))

    @on(TransferDue)
    def transfer(self, timer):
        self.set_timer(timer, after=(0.1, 0.3))
        for shard in range(SHARDS):
            _, _, accepted = self.register(shard)
            table = json.loads(accepted)
            if table["leaving"]:
                receiver = self.random.choice(self.groups[table["owner"]])
                self.send(receiver, Transfer(shard, accepted))  # The bug: no majority may have this table.

    @on(Transfer)
    def receive_transfer(self, transfer, sender):
        self.enqueue(transfer.shard, transfer, sender)

    @on(Installed)
    def receive_confirmation(self, installed, sender):
        self.enqueue(installed.shard, installed, sender)

    def execute(self, table, command):
        if isinstance(command, Request):
            return super().execute(table, command)
        if isinstance(command, Transfer):
            arrived = json.loads(command.table)
            if arrived["epoch"] > table["epoch"]:
                table.update(arrived, leaving=False)
            return Installed(command.shard, arrived["epoch"])
        if table["leaving"] and table["epoch"] == command.epoch:
            table.update(leaving=False, values={}, sessions={})
        return None
