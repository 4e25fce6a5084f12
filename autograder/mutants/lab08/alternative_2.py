"""A correct solution of lab08 that uses no locks.

The controller stores a log of joins and leaves, and derives the configuration from it. A server keeps its whole state
under one key. The owner of shard 0 coordinates all transactions, one at a time.
"""

from typing import Any

from ds101 import Message, on
from ds101.labs.lab08 import (
    CONTROLLER,
    FIRST,
    Balances,
    Configuration,
    GetConfiguration,
    InstallShard,
    Join,
    Leave,
    Member,
    NotMine,
    Refused,
    RetryDue,
    ShardInstalled,
    Update,
)


class Controller(Member):
    def start(self) -> None:
        self.shards = {FIRST: list(range(self.SHARDS))}
        self.past = list(self.storage.get("past", ()))
        for server in self.past:
            self.apply(server)

    def apply(self, server: str) -> None:
        """Remove the server if it is a member, and otherwise add it."""
        free = self.shards.pop(server, None)
        if free is None:
            self.shards[server] = []
            while len(largest := max(self.shards.values(), key=len)) > len(self.shards[server]) + 1:
                self.shards[server].append(largest.pop())
        for shard in free or ():
            min(self.shards.values(), key=len).append(shard)

    @on(Join, Leave)
    def note(self, request: Join | Leave, operator: str) -> None:
        is_there = request.server in self.shards
        if is_there == isinstance(request, Leave) and (not is_there or len(self.shards) > 1):
            self.past.append(request.server)
            self.storage["past"] = self.past
            self.apply(request.server)
        self.show(request, operator)

    @on(GetConfiguration)
    def show(self, _: Any, asker: str) -> None:
        owner = {shard: server for server, shards in self.shards.items() for shard in shards}
        self.send(asker, Configuration(len(self.past), [owner[shard] for shard in range(self.SHARDS)]))


class ShardServer(Member):
    def start(self) -> None:
        empty = {str(shard): {"turn": 0, "balances": {}, "replies": {}} for shard in range(self.SHARDS)}
        known = self.storage.get("all", {"here": empty if self.id == FIRST else {}, "sent": {}, "moves": {}})
        self.here, self.sent, self.moves = dict(known["here"]), dict(known["sent"]), dict(known["moves"])
        self.owners = [FIRST] * self.SHARDS
        self.number = 0
        self.retry(RetryDue())

    def save(self) -> None:
        self.storage["all"] = {"here": self.here, "sent": self.sent, "moves": self.moves}

    @on(RetryDue)
    def retry(self, due: RetryDue) -> None:
        self.set_timer(due, after=self.RETRY_INTERVAL)
        self.send(CONTROLLER, GetConfiguration())
        for shard, (server, content) in self.sent.items():
            self.send(server, InstallShard(int(shard), self.moves[shard], content))

    @on(Configuration)
    def compare(self, configuration: Configuration, _: str) -> None:
        if configuration.number < self.number:
            return
        self.number, self.owners = configuration.number, [*configuration.owners]
        leaving = [shard for shard in self.here if self.owners[int(shard)] != self.id]
        for shard in leaving:
            self.moves[shard] = self.moves.get(shard, 0) + 1
            self.sent[shard] = [self.owners[int(shard)], self.here.pop(shard)]
        if leaving:
            self.save()
        for shard in leaving:
            server, content = self.sent[shard]
            self.send(server, InstallShard(int(shard), self.moves[shard], content))

    @on(InstallShard)
    def install(self, message: InstallShard, server: str) -> None:
        shard = str(message.shard)
        if message.version > self.moves.get(shard, 0):
            self.moves[shard], self.here[shard] = message.version, message.content
            self.sent.pop(shard, None)  # The shard has returned, so the earlier handover succeeded.
            self.save()
        self.send(server, ShardInstalled(message.shard, message.version))

    @on(ShardInstalled)
    def forget(self, installed: ShardInstalled, _: str) -> None:
        shard = str(installed.shard)
        if shard in self.sent and self.moves[shard] == installed.version:
            del self.sent[shard]
            self.save()

    @on(Update)
    def serve(self, update: Update, client: str) -> None:
        shard = str(self.shard_of(next(iter(update.amounts))))
        if shard not in self.here:
            self.send(client, NotMine())
            return
        if not self.is_executed(shard, update):
            self.conclude(shard, update, self.balances(shard, list(update.amounts)))
        self.repeat(shard, update, client)

    def is_executed(self, shard: str, update: Update) -> bool:
        return bool(self.here[shard]["replies"].get(update.client, [0])[0] >= update.number)

    def balances(self, shard: str, accounts: list[str]) -> dict[str, int]:
        known = self.here[shard]["balances"]
        return {one: known.get(one, self.OPENING_BALANCE) for one in accounts if str(self.shard_of(one)) == shard}

    def conclude(self, shard: str, update: Update, found: dict[str, int]) -> None:
        """Record the reply, and update the accounts that are in this shard."""
        after = self.after(update, found)
        content = self.here[shard]
        mine = {one: has for one, has in (after or {}).items() if str(self.shard_of(one)) == shard}
        replies = {**content["replies"], update.client: [update.number, after]}
        self.here[shard] = {**content, "balances": {**content["balances"], **mine}, "replies": replies}
        self.save()

    def after(self, update: Update, found: dict[str, int]) -> dict[str, int] | None:
        after = {one: found[one] + amount for one, amount in update.amounts.items()}
        return None if any(has < 0 for has in after.values()) else after

    def repeat(self, shard: str, update: Update, client: str) -> None:
        after = self.here[shard]["replies"][update.client][1]
        self.send(client, Refused() if after is None else Balances(dict(after)))


class Look(Message):
    """A request for the balances of these accounts, for the transaction with this number."""

    turn: int
    accounts: list[str]


class Put(Message):
    """A request to write these balances, unless this transaction or a later one has already written."""

    turn: int
    balances: dict[str, int]


class Reported(Message):
    """The balances that were read or written."""

    turn: int
    written: bool
    balances: dict[str, int]


class Bank(ShardServer):
    """The coordinator, which has shard 0, reads all accounts of a transaction and then writes all of them."""

    def start(self) -> None:
        self.turn, self.waits = 0, (0, "")  # `waits` holds a transaction's number and its client.
        super().start()

    @on(RetryDue)
    def retry(self, due: RetryDue) -> None:
        super().retry(due)
        self.advance()

    @on(Update)
    def serve(self, update: Update, client: str) -> None:
        if "0" not in self.here:
            self.send(client, NotMine())
        elif self.is_executed("0", update):
            self.repeat("0", update, client)
        else:
            request = [update.client, update.number, dict(update.amounts)]
            if not self.here["0"].get("open"):
                self.note(open=request, pages=self.here["0"].get("pages", 0) + 1, result=None)
            if self.here["0"]["open"] == request:
                self.waits = (self.here["0"]["pages"], client)
                self.advance()

    def note(self, **what: Any) -> None:
        self.here["0"] = {**self.here["0"], **what}
        self.save()

    def advance(self) -> None:
        """Request the missing reads, then the missing writes, and then reply to the client."""
        book = self.here.get("0", {})
        if not book.get("open"):
            return
        update, result = Update(*book["open"]), book["result"]
        if self.turn != book["pages"]:
            self.turn, self.found, self.written = book["pages"], {}, {}
        known = self.found if result is None else self.written
        missing = [one for one in update.amounts if one not in known]
        for shard in sorted({*map(self.shard_of, missing)}):
            accounts = [one for one in missing if self.shard_of(one) == shard]
            look, put = Look(self.turn, accounts), {one: result[one] for one in accounts} if result else {}
            self.send(self.owners[shard], Put(self.turn, put) if result else look)
        if not missing:
            after = result or self.after(update, self.found)
            if after is None or result:
                replies = {**book["replies"], update.client: [update.number, after]}
                self.note(open=None, replies=replies)
                if self.waits[0] == self.turn:
                    self.repeat("0", update, self.waits[1])
            else:
                self.note(result=after)
                self.advance()

    @on(Look)
    def look(self, look: Look, coordinator: str) -> None:
        shard = str(self.shard_of(look.accounts[0]))
        if shard in self.here:
            self.send(coordinator, Reported(look.turn, False, self.balances(shard, look.accounts)))

    @on(Put)
    def put(self, put: Put, coordinator: str) -> None:
        shard = str(self.shard_of(min(put.balances)))
        if shard in self.here:
            content = self.here[shard]
            if put.turn > content["turn"]:
                balances = {**content["balances"], **put.balances}
                self.here[shard] = {**content, "turn": put.turn, "balances": balances}
                self.save()
            self.send(coordinator, Reported(put.turn, True, put.balances))

    @on(Reported)
    def on_report(self, reported: Reported, _: str) -> None:
        if reported.turn == self.turn:
            (self.written if reported.written else self.found).update(reported.balances)
            self.advance()
