"""Reply stored first: a crash between two writes records a request without applying it."""
# Breaks: one server at a time

from ds101 import on
from ds101.labs.lab08 import CONTROLLER, FIRST, Balances, Configuration, GetConfiguration, InstallShard, Member, NotMine, Refused, RetryDue, ShardInstalled, Update

class ShardServer(Member):

    def start(self):
        self.latest = 0
        self.retry(RetryDue())

    def shard(self, number):
        new = {'balances': {}, 'answers': {}}
        return self.storage.get(f'shard {number}', (0, FIRST, new if self.id == FIRST else None))

    def keep(self, number, version, place, content):
        self.storage[f'shard {number}'] = (version, place, content)

    def has(self, number):
        return self.shard(number)[1] == self.id

    @on(RetryDue)
    def retry(self, timer):
        self.send(CONTROLLER, GetConfiguration())
        for number in range(self.SHARDS):
            self.hand_over(number)
        self.set_timer(timer, after=self.RETRY_INTERVAL)

    def hand_over(self, number):
        version, place, content = self.shard(number)
        if place != self.id and content is not None:
            self.send(place, InstallShard(number, version, content))

    @on(Configuration)
    def rearrange(self, configuration, controller):
        if configuration.number < self.latest:
            return
        self.latest = configuration.number
        for number, owner in enumerate(configuration.owners):
            version, place, content = self.shard(number)
            if place == self.id and owner != self.id:
                self.keep(number, version + 1, owner, content)
                self.hand_over(number)

    @on(InstallShard)
    def install(self, shard, server):
        if shard.version > self.shard(shard.shard)[0]:
            self.keep(shard.shard, shard.version, self.id, shard.content)
        self.send(server, ShardInstalled(shard.shard, shard.version))

    @on(ShardInstalled)
    def forget(self, confirmed, server):
        version, place, _ = self.shard(confirmed.shard)
        if version == confirmed.version:
            self.keep(confirmed.shard, version, place, None)

    @on(Update)
    def update(self, request, client):
        number = min((self.shard_of(account) for account in request.amounts))
        if not self.has(number):
            self.send(client, NotMine())
            return
        version, place, content = self.shard(number)
        done, balances = content['answers'].get(request.client, (0, None))
        if request.number > done:
            found = {account: self.balance(content, account) for account in request.amounts}
            balances = self.result(request, found)
            self.keep(number, version, place, self.changed(content, request, {}, balances))
            self.keep(number, version, place, self.changed(content, request, balances or {}, balances))
        self.answer(client, balances)

    def balance(self, content, account):
        return content['balances'].get(account, self.OPENING_BALANCE)

    def result(self, request, found):
        balances = {account: found[account] + amount for account, amount in request.amounts.items()}
        return balances if min(balances.values()) >= 0 else None

    def changed(self, content, request, new, balances):
        answers = {**content['answers'], request.client: [request.number, balances]}
        return {'balances': {**content['balances'], **new}, 'answers': answers}

    def answer(self, client, balances):
        self.send(client, Refused() if balances is None else Balances(dict(balances)))
