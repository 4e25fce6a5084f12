import copy

from ds101 import on
from ds101.labs.lab08 import (
    CONTROLLER,
    FIRST,
    Balances,
    Configuration,
    Decided,
    GetConfiguration,
    InstallShard,
    Join,
    Leave,
    Lock,
    Member,
    NotMine,
    Refused,
    RetryDue,
    ShardInstalled,
    Update,
)


class Controller(Member):
    def start(self):
        number, servers, owners = self.storage.get("config", (0, [FIRST], [FIRST] * self.SHARDS))
        self.number, self.servers, self.owners = number, list(servers), list(owners)

    def rebalance(self):
        owners, servers = self.owners, self.servers
        for shard, owner in enumerate(owners):
            if owner not in servers:
                owners[shard] = min(servers, key=owners.count)
        while True:
            rich, poor = max(servers, key=owners.count), min(servers, key=owners.count)
            if owners.count(rich) - owners.count(poor) < 2:
                break
            owners[owners.index(rich)] = poor
        self.number += 1
        self.storage["config"] = (self.number, servers, owners)

    @on(GetConfiguration)
    def tell(self, request, asker):
        self.send(asker, Configuration(self.number, list(self.owners)))

    @on(Join)
    def join(self, request, operator):
        if request.server not in self.servers:
            self.servers.append(request.server)
            self.rebalance()
        self.tell(request, operator)

    @on(Leave)
    def leave(self, request, operator):
        if request.server in self.servers and len(self.servers) > 1:
            self.servers.remove(request.server)
            self.rebalance()
        self.tell(request, operator)


class ShardServer(Member):
    def start(self):
        self.config_number = -1
        self.owners = None
        self.set_timer(RetryDue(), after=self.RETRY_INTERVAL)

    def load(self, shard):
        stored = self.storage.get(f"shard {shard}")
        if stored is not None:
            return copy.deepcopy(stored)
        empty = {"balances": {}, "done": {}, "lock": None}
        return {"version": 0, "holder": FIRST, "content": empty if self.id == FIRST else None}

    def save(self, shard, record):
        self.storage[f"shard {shard}"] = record

    def have(self, shard):
        return self.load(shard)["holder"] == self.id

    def push(self, shard):
        record = self.load(shard)
        if record["holder"] != self.id and record["content"] is not None:
            self.send(record["holder"], InstallShard(shard, record["version"], record["content"]))

    @on(RetryDue)
    def retry(self, timer):
        self.send(CONTROLLER, GetConfiguration())
        for shard in range(self.SHARDS):
            self.push(shard)
        self.set_timer(RetryDue(), after=self.RETRY_INTERVAL)

    @on(Configuration)
    def rearrange(self, configuration, controller):
        if configuration.number < self.config_number:
            return
        self.config_number, self.owners = configuration.number, list(configuration.owners)
        for shard, owner in enumerate(self.owners):
            if owner != self.id and self.have(shard):
                record = self.load(shard)
                record["version"] += 1
                record["holder"] = owner
                self.save(shard, record)
                self.push(shard)

    @on(InstallShard)
    def install(self, message, server):
        if message.version > self.load(message.shard)["version"]:
            self.save(message.shard, {"version": message.version, "holder": self.id, "content": message.content})
        self.send(server, ShardInstalled(message.shard, message.version))

    @on(ShardInstalled)
    def forget(self, confirmed, server):
        record = self.load(confirmed.shard)
        if record["version"] == confirmed.version and record["holder"] != self.id and record["content"] is not None:
            record["content"] = None
            self.save(confirmed.shard, record)

    def shards_of(self, request):
        return sorted({self.shard_of(account) for account in request.amounts})

    def read(self, content, shard, request):
        mine = [account for account in request.amounts if self.shard_of(account) == shard]
        return {account: content["balances"].get(account, self.OPENING_BALANCE) for account in mine}

    def outcome(self, request, found):
        after = {account: found[account] + amount for account, amount in request.amounts.items()}
        return after if min(after.values()) >= 0 else None

    def write(self, content, shard, request, result):
        for account, balance in (result or {}).items():
            if self.shard_of(account) == shard:
                content["balances"][account] = balance
        content["done"][request.client] = [request.number, result]

    def answer(self, client, result):
        self.send(client, Refused() if result is None else Balances(result))

    @on(Update)
    def update(self, request, client):
        shard = self.shards_of(request)[0]
        if not self.have(shard):
            self.send(client, NotMine())
            return
        record = self.load(shard)
        content = record["content"]
        last = content["done"].get(request.client)
        if last and request.number <= last[0]:
            if request.number == last[0]:
                self.answer(client, last[1])
            return
        result = self.outcome(request, self.read(content, shard, request))
        self.write(content, shard, request, result)
        self.save(shard, record)
        self.answer(client, result)


class Bank(ShardServer):
    def start(self):
        super().start()
        self.askers = {}

    def tell(self, shard, request, result, asker):
        if shard == self.shards_of(request)[0]:
            self.answer(asker, result)
        else:
            self.send(asker, Decided(request, shard, result))

    def take(self, shard, request, found, asker):
        record = self.load(shard)
        content = record["content"]
        done = content["done"].get(request.client)
        if done and request.number <= done[0]:
            if request.number == done[0]:
                self.tell(shard, request, done[1], asker)
            return
        lock = content["lock"]
        if lock is None:
            content["lock"] = {
                "client": request.client,
                "number": request.number,
                "amounts": dict(request.amounts),
                "found": {**found, **self.read(content, shard, request)},
            }
            self.save(shard, record)
        elif (lock["client"], lock["number"]) != (request.client, request.number):
            return  # busy
        self.askers[shard] = [request.client, request.number, asker]
        self.resume(shard)

    def resume(self, shard):
        lock = self.load(shard)["content"]["lock"]
        request = Update(lock["client"], lock["number"], lock["amounts"])
        later = [other for other in self.shards_of(request) if other > shard]
        if not later:
            self.finish(shard, request, self.outcome(request, lock["found"]))
        elif self.owners:
            self.send(self.owners[later[0]], Lock(request, lock["found"]))

    def finish(self, shard, request, result):
        record = self.load(shard)
        self.write(record["content"], shard, request, result)
        record["content"]["lock"] = None
        self.save(shard, record)
        asker = self.askers.pop(shard, None)
        if asker and asker[:2] == [request.client, request.number]:
            self.tell(shard, request, result, asker[2])

    @on(RetryDue)
    def retry(self, timer):
        super().retry(timer)
        for shard in range(self.SHARDS):
            if self.have(shard) and self.load(shard)["content"]["lock"]:
                self.resume(shard)

    @on(Update)
    def update(self, request, client):
        first = self.shards_of(request)[0]
        if self.have(first):
            self.take(first, request, {}, client)
        else:
            self.send(client, NotMine())

    @on(Lock)
    def lock(self, lock, server):
        shard = min(self.shard_of(account) for account in lock.request.amounts if account not in lock.found)
        if self.have(shard):
            self.take(shard, lock.request, lock.found, server)

    @on(Decided)
    def conclude(self, decision, server):
        request = decision.request
        shard = max(other for other in self.shards_of(request) if other < decision.shard)
        if not self.have(shard):
            return
        held = self.load(shard)["content"]["lock"]
        if held and (held["client"], held["number"]) == (request.client, request.number):
            self.finish(shard, request, decision.balances)
