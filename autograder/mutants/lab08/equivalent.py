"""Generated changes to the solutions of lab08 that introduce no bug, each with the reason."""

ORDER = "Both statements run before any message leaves the handler."
SAME = "The value is the same."
NUMBERS = "The numbers differ, but they still increase."
NOTHING_NEW = "Configuration 0 contains only what every server already knows."
LATER = "The same step happens one RETRY_INTERVAL later, or when the request is retried."
ITSELF = "The server hands the shard over to itself, which only increases its version."
NO_CHANGE = "Applying the same configuration again changes nothing."
COPY = "The change affects only a copy that is never read again."
UNUSED = "The field is never read."
BALANCED = "The result is also balanced."
NEEDLESS = "A request that changes nothing gets a new number for the same assignment."
AGAIN = "The step is repeated, and it is idempotent."

EQUIVALENT = {  # The keys are the names of the solutions.
    "reference": {
        "Controller.start: `1` for `0`": NUMBERS,
        "Controller.leave: `rest` for `rest and len(rest) < len(self.servers)`": NEEDLESS,
        "Controller.leave: `len(rest) <= len(self.servers)` for `len(rest) < len(self.servers)`": NEEDLESS,
        "Controller.rearrange: `2` for `1` (2)": NUMBERS,
        "ShardServer.start: `1` for `0`": NOTHING_NEW,
        "ShardServer.shard: `1` for `0`": NUMBERS,
        "ShardServer.rearrange: `place == self.id` for `place == self.id and owner != self.id`": ITSELF,
        "ShardServer.rearrange: `2` for `1`": NUMBERS,
        "ShardServer.rearrange: without `self.hand_over(number)`": LATER,
        "Bank.rearrange: `configuration.number > self.latest` for `configuration.number >= self.latest`": NO_CHANGE,
        "Bank.take: `not held` for `not held or held[0] == request`": LATER,
        "Bank.take: `1` for `0` (2)": LATER,
        "Bank.take: without `self.forward_or_decide(number)`": LATER,
        "Bank.finish: without `self.tell_asker(asker, request, number, balances)`": LATER,
    },
    "alternative 1": {
        "Controller.latest: `1` for `0`": NUMBERS,
        "Controller.change: `servers` for `servers and len(servers) != len(latest['servers'])`": NEEDLESS,
        "Controller.change: `2` for `1`": NUMBERS,
        "ShardServer.start: `Configuration(type(0)(), [FIRST] * self.SHARDS)` for "
        "`Configuration(0, [FIRST] * self.SHARDS)`": SAME,
        "ShardServer.learn: `configuration.number >= self.configuration.number` for "
        "`configuration.number > self.configuration.number`": NO_CHANGE,
        "ShardServer.give: `wanted.number >= record['since']` for `wanted.number > record['since']`": AGAIN,
        "ShardServer.execute: `done` for `done and self.shard_of(one) == shard`": COPY,
        "Bank.retry: `lock` for `self.is_here(shard) and lock`": COPY,
        "Bank.advance: `Decided(update, type(shard)(), found)` for `Decided(update, shard, found)`": UNUSED,
        "Bank.lock: `self.storage[str(shard)] = record | {'lock': mine}` one step later": ORDER,
        "Bank.finish: `decided.balances` for `decided.balances or {}`": SAME,
        "Bank.serve: without `self.clients[f'{update.client} {update.number}'] = client`": LATER,
        "Bank.finish: without `if client and self.is_here(first): ...`": LATER,
        "Bank.finish: without `self.reply(client, self.execute(first, update, {}))`": LATER,
    },
    "alternative 2": {
        "Controller.apply: `len((largest := max(self.shards.values(), key=len))) >= len(self.shards[server])...` for "
        "`len((largest := max(self.shards.values(), key=len))) > len(self.shards[server]) ...`": BALANCED,
        "Controller.note: `self.storage['past'] = self.past` one step later": ORDER,
        "ShardServer.start: `1` for `0` (2)": NOTHING_NEW,
        "ShardServer.compare: `1` for `0`": NUMBERS,
        "ShardServer.compare: `2` for `1`": NUMBERS,
        "ShardServer.compare: without `for shard in leaving: ...` (2)": LATER,
        "ShardServer.compare: without `self.send(server, InstallShard(int(shard), self.moves[shard], content))`": LATER,
        "ShardServer.compare: `InstallShard(int(shard), type(self.moves[shard])(), content)` for "
        "`InstallShard(int(shard), self.moves[shard], content)`": LATER,
        "ShardServer.forget: without `self.save()`": AGAIN,
        "Bank.serve: `1` for `0`": NUMBERS,
        "Bank.serve: `2` for `1`": NUMBERS,
        "Bank.serve: without `self.advance()`": LATER,
        "Bank.advance: without `self.advance()`": LATER,
        "Bank.look: `Reported(look.turn, type(False)(), self.balances(shard, look.accounts))` for "
        "`Reported(look.turn, False, self.balances(shard, look.accounts))`": SAME,
        "Bank.put: `put.turn >= content['turn']` for `put.turn > content['turn']`": AGAIN,
        "Bank.on_report: without `self.advance()`": LATER,
        "Bank.serve: without `if self.here['0']['open'] == request: ...`": LATER,
        "Bank.serve: without `self.waits = (self.here['0']['pages'], client)`": LATER,
        "Bank.advance: without `if self.waits[0] == self.turn: ...`": LATER,
        "Bank.advance: `1` for `0`": LATER,
        "Bank.advance: without `self.repeat('0', update, self.waits[1])`": LATER,
    },
}
