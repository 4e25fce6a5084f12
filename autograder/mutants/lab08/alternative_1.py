"""A correct solution of lab08 with a different design from the reference solution.

Servers pull the shards that they own. A shard's version is the number of the configuration for which it was handed
over, so no acknowledgments are needed. Any server that holds a lock may finish the transaction. A server therefore
keeps every result, because another server may need one that the client received long ago.
"""

from typing import Any

from ds101 import Message, on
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
    Update,
)


class Controller(Member):
    def latest(self) -> dict[str, Any]:
        return dict(self.storage.get("latest", {"number": 0, "servers": [FIRST], "owners": [FIRST] * self.SHARDS}))

    @on(GetConfiguration)
    def answer(self, _: GetConfiguration, asker: str) -> None:
        latest = self.latest()
        self.send(asker, Configuration(latest["number"], [*latest["owners"]]))

    @on(Join, Leave)
    def change(self, request: Join | Leave, operator: str) -> None:
        latest = self.latest()
        others = [one for one in latest["servers"] if one != request.server]
        servers = [*others, request.server] if isinstance(request, Join) else others
        if servers and len(servers) != len(latest["servers"]):
            owners = self.rebalance(servers, latest["owners"])
            self.storage["latest"] = {"number": latest["number"] + 1, "servers": servers, "owners": owners}
        self.answer(GetConfiguration(), operator)

    def rebalance(self, servers: list[str], owners: list[str]) -> list[str]:
        """Give each server a quota, with the larger ones for the most loaded servers, and reassign the excess."""
        least, larger = divmod(self.SHARDS, len(servers))
        ranked = sorted(servers, key=lambda one: -owners.count(one))
        quota = {one: least + (place < larger) for place, one in enumerate(ranked)}
        kept: list[str] = []
        for owner in owners:
            kept.append(owner if kept.count(owner) < quota.get(owner, 0) else "")
        free = [one for one in ranked for _ in range(quota[one] - kept.count(one))]
        return [owner or free.pop() for owner in kept]


class Fetch(Message):
    """A request for a shard that this configuration assigns to the sender."""

    shard: int
    number: int


class ShardServer(Member):
    def start(self) -> None:
        self.configuration = Configuration(0, [FIRST] * self.SHARDS)
        self.retry(RetryDue())

    def record(self, shard: int) -> dict[str, Any]:
        """Return a shard's last known holder and version, and its content when it was last here."""
        first: dict[str, Any] = {"since": 0, "with": FIRST, "accounts": {}, "replies": {}}
        return dict(self.storage.get(str(shard), first))

    def is_here(self, shard: int) -> bool:
        return bool(self.record(shard)["with"] == self.id)

    @on(RetryDue)
    def retry(self, due: RetryDue) -> None:
        self.send(CONTROLLER, GetConfiguration())
        for shard, owner in enumerate(self.configuration.owners):
            if owner == self.id and not self.is_here(shard):
                for server in (self.id, *self.peers):  # The shard may be in transit from this server.
                    if server != CONTROLLER:
                        self.send(server, Fetch(shard, self.configuration.number))
        self.set_timer(due, after=self.RETRY_INTERVAL)

    @on(Configuration)
    def learn(self, configuration: Configuration, _: str) -> None:
        if configuration.number > self.configuration.number:
            self.configuration = configuration

    @on(Fetch)
    def give(self, wanted: Fetch, server: str) -> None:
        """Hand over a shard, or resend it to the server that it was already handed over to."""
        record = self.record(wanted.shard)
        if record["with"] == self.id and wanted.number > record["since"]:
            record |= {"since": wanted.number, "with": server}
            self.storage[str(wanted.shard)] = record
        if record["with"] != self.id:
            self.send(record["with"], InstallShard(wanted.shard, record["since"], record))

    @on(InstallShard)
    def take(self, given: InstallShard, _: str) -> None:
        if given.version > self.record(given.shard)["since"]:
            self.storage[str(given.shard)] = given.content

    @on(Update)
    def serve(self, update: Update, client: str) -> None:
        shard = self.shard_of(min(update.amounts))
        if self.is_here(shard):
            self.reply(client, self.execute(shard, update, {}))
        else:
            self.send(client, NotMine())

    def has_answered(self, shard: int, update: Update) -> bool:
        return f"{update.client} {update.number}" in self.record(shard)["replies"]

    def balances(self, shard: int, update: Update) -> dict[str, int]:
        accounts = self.record(shard)["accounts"]
        mine = (one for one in update.amounts if self.shard_of(one) == shard)
        return {one: accounts.get(one, self.OPENING_BALANCE) for one in mine}

    def execute(self, shard: int, update: Update, elsewhere: dict[str, int]) -> list[Any]:
        """Apply this shard's part unless an account would be overdrawn. Return that outcome and the balances."""
        record = self.record(shard)
        if not self.has_answered(shard, update):
            after = {one: has + update.amounts[one] for one, has in (elsewhere | self.balances(shard, update)).items()}
            done = min(after.values()) >= 0
            mine = {one: has for one, has in after.items() if done and self.shard_of(one) == shard}
            record["accounts"] = {**record["accounts"], **mine}
            record["replies"] = {**record["replies"], f"{update.client} {update.number}": [done, after]}
            record.pop("lock", None)  # Unlocking in a separate write could lose the update in a crash.
            self.storage[str(shard)] = record
        return list(record["replies"][f"{update.client} {update.number}"])

    def reply(self, client: str, answer: list[Any]) -> None:
        done, balances = answer
        self.send(client, Balances(dict(balances)) if done else Refused())


class Locked(Message):
    """The accounts in `found` are now locked for this request."""

    update: Update
    found: dict[str, int]


class Bank(ShardServer):
    """Every server that holds a lock or received the request drives the transaction, and all decide the same."""

    def start(self) -> None:
        self.clients: dict[str, str] = {}
        super().start()

    @on(RetryDue)
    def retry(self, due: RetryDue) -> None:
        super().retry(due)
        for shard in range(self.SHARDS):
            lock = self.record(shard).get("lock")
            if self.is_here(shard) and lock:
                self.advance(Update(*lock), {})

    @on(Update)
    def serve(self, update: Update, client: str) -> None:
        first = min(map(self.shard_of, update.amounts))
        if not self.is_here(first):
            self.send(client, NotMine())
        elif self.has_answered(first, update):
            self.reply(client, self.execute(first, update, {}))
        else:
            self.clients[f"{update.client} {update.number}"] = client
            self.advance(update, {})

    def advance(self, update: Update, found: dict[str, int]) -> None:
        """Request the next lock, or announce the decision once all locks are held."""
        missing = [self.shard_of(one) for one in update.amounts if one not in found]
        if missing:
            self.send(self.configuration.owners[min(missing)], Lock(update, found))
            return
        for shard in sorted({*map(self.shard_of, update.amounts)}):
            self.send(self.configuration.owners[shard], Decided(update, shard, found))

    @on(Lock)
    def lock(self, wanted: Lock, server: str) -> None:
        update = wanted.request
        shard = min(self.shard_of(one) for one in update.amounts if one not in wanted.found)
        if not self.is_here(shard):
            return
        record, mine = self.record(shard), [update.client, update.number, update.amounts]
        if self.has_answered(shard, update):
            _, after = self.execute(shard, update, {})
            before = {one: has - update.amounts[one] for one, has in after.items()}
            self.send(server, Locked(update, before))  # These are all the balances at the time of the decision.
        elif record.get("lock") in (None, mine):
            self.storage[str(shard)] = record | {"lock": mine}
            self.send(server, Locked(update, {**wanted.found, **self.balances(shard, update)}))

    @on(Locked)
    def on_locked(self, locked: Locked, _: str) -> None:
        self.advance(locked.update, locked.found)

    @on(Decided)
    def finish(self, decided: Decided, _: str) -> None:
        update, found = decided.request, decided.balances or {}
        for shard in sorted({*map(self.shard_of, update.amounts)}):
            if self.is_here(shard):
                self.execute(shard, update, found)
        first = min(map(self.shard_of, update.amounts))
        client = self.clients.pop(f"{update.client} {update.number}", None)
        if client and self.is_here(first):
            self.reply(client, self.execute(first, update, {}))
