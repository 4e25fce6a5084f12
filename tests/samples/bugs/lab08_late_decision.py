# Task: Bank
# This solution is model-written. A client's next request can use other accounts of a shard, and finish there before the
# previous decision arrives. `write` then replaces the newer deduplication entry, so a retry is executed again.
import copy

from ds101 import Message, on
from ds101.labs.lab08 import (
    CONTROLLER,
    FIRST,
    Balances,
    Configuration,
    GetConfiguration,
    InstallShard,
    Member,
    NotMine,
    Refused,
    RetryDue,
    ShardInstalled,
    Update,
)


class ShardServer(Member):
    def start(self):
        self.config_number = -1
        self.owners = None
        self.set_timer(RetryDue(), after=self.RETRY_INTERVAL)

    def load(self, shard):
        stored = self.storage.get(f"shard {shard}")
        if stored is not None:
            return copy.deepcopy(stored)
        empty = {"balances": {}, "done": {}}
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


class Fetch(Message):
    attempt_id: str
    shard: int
    request: Update


class Fetched(Message):
    attempt_id: str
    shard: int
    found: dict


class VoteRequest(Message):
    attempt_id: str
    shard: int
    request: Update
    found: dict


class Vote(Message):
    attempt_id: str
    shard: int
    yes: bool


class Outcome(Message):
    attempt_id: str
    shard: int
    commit: bool


class Inquire(Message):
    attempt_id: str
    shard: int


class Bank(ShardServer):
    """Reads optimistically, and then validates and locks single accounts in two-phase commit."""

    def start(self):
        super().start()
        self.open = {}

    @on(Update)
    def update(self, request, client):
        shards = self.shards_of(request)
        if not self.have(shards[0]):
            self.send(client, NotMine())
            return
        done = self.load(shards[0])["content"]["done"].get(request.client)
        if done and done[0] >= request.number:
            self.answer(client, done[1])
            return
        if not self.owners:
            return
        for attempt_id, attempt in list(self.open.items()):
            if attempt["request"].client == request.client:
                self.decide(attempt_id, False)
        number = self.storage["attempts"] = self.storage.get("attempts", 0) + 1
        attempt_id = f"{self.id}/{number}"
        self.open[attempt_id] = {"request": request, "client": client, "found": {}, "yes": set(), "age": 0}
        for shard in shards:
            self.send(self.owners[shard], Fetch(attempt_id, shard, request))

    @on(Fetch)
    def fetch(self, message, peer):
        if self.have(message.shard):
            self.send(
                peer,
                Fetched(
                    message.attempt_id,
                    message.shard,
                    self.read(self.load(message.shard)["content"], message.shard, message.request),
                ),
            )

    @on(Fetched)
    def fetched(self, message, peer):
        attempt = self.open.get(message.attempt_id)
        if attempt and len(attempt["found"]) < len(attempt["request"].amounts):
            attempt["found"].update(message.found)
            if len(attempt["found"]) == len(attempt["request"].amounts):
                for shard in self.shards_of(attempt["request"]):
                    self.send(
                        self.owners[shard], VoteRequest(message.attempt_id, shard, attempt["request"], attempt["found"])
                    )

    @on(VoteRequest)
    def vote(self, message, peer):
        if not self.have(message.shard):
            return
        record = self.load(message.shard)
        content = record["content"]
        request = message.request
        ready = content.setdefault("ready", {})
        if message.attempt_id in ready:
            self.send(peer, Vote(message.attempt_id, message.shard, True))
            return
        mine = self.read(content, message.shard, request)
        yes = content["done"].get(request.client, [0])[0] < request.number and all(
            message.found[account] == balance for account, balance in mine.items()
        )
        yes = yes and not any(account in prepared[2] for prepared in ready.values() for account in mine)
        if yes:
            ready[message.attempt_id] = [
                request.client,
                request.number,
                dict(request.amounts),
                self.outcome(request, message.found),
                peer,
            ]
        self.save(message.shard, record)
        self.send(peer, Vote(message.attempt_id, message.shard, yes))

    @on(Vote)
    def voted(self, message, peer):
        attempt = self.open.get(message.attempt_id)
        if attempt:
            attempt["yes"].add(message.shard)
            if not message.yes or len(attempt["yes"]) == len(self.shards_of(attempt["request"])):
                self.decide(message.attempt_id, message.yes)

    def decide(self, attempt_id, commit):
        attempt = self.open.pop(attempt_id)
        if commit:
            self.storage[attempt_id] = True
            self.answer(attempt["client"], self.outcome(attempt["request"], attempt["found"]))
        for shard in self.shards_of(attempt["request"]):
            self.send(self.owners[shard], Outcome(attempt_id, shard, commit))

    @on(Outcome)
    def conclude(self, message, peer):
        if self.have(message.shard):
            record = self.load(message.shard)
            prepared = record["content"].get("ready", {}).pop(message.attempt_id, None)
            if prepared:
                if message.commit:
                    self.write(record["content"], message.shard, Update(*prepared[:3]), prepared[3])
                self.save(message.shard, record)

    @on(Inquire)
    def inquire(self, message, peer):
        if message.attempt_id not in self.open:
            self.send(peer, Outcome(message.attempt_id, message.shard, message.attempt_id in self.storage))

    @on(RetryDue)
    def retry(self, timer):
        super().retry(timer)
        for attempt_id, attempt in list(self.open.items()):
            attempt["age"] += 1
            if attempt["age"] > 3:
                self.decide(attempt_id, False)
        for shard in range(self.SHARDS):
            if self.have(shard):
                for attempt_id, prepared in self.load(shard)["content"].get("ready", {}).items():
                    self.send(prepared[4], Inquire(attempt_id, shard))
