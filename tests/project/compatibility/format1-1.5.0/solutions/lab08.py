from ds101.labs.lab08 import paid_twice


from ds101 import Cluster, on
from ds101.labs import NotYet, check
from ds101.labs.lab08 import CONTROLLER, FIRST, Balances, Configuration, Decided, GetConfiguration, InstallShard, Join, Leave, Lock, Member, NotMine, Refused, RetryDue, ShardInstalled, Update


class Controller(Member):
    """Maintains a balanced assignment of shards to servers."""

    def start(self):
        """Load the latest configuration, or begin with configuration 0,
        in which FIRST is the only server."""
        ### BEGIN SOLUTION
        first = (0, [FIRST], [FIRST] * self.SHARDS)
        self.number, self.servers, self.owners = self.storage.get("latest", first)
        ### END SOLUTION

    @on(GetConfiguration)
    def tell(self, request: GetConfiguration, asker):
        """Reply with the latest Configuration."""
        ### BEGIN SOLUTION
        self.send(asker, Configuration(self.number, list(self.owners)))
        ### END SOLUTION

    @on(Join)
    def join(self, request: Join, operator):
        """Give a new server its share of the shards, move no others,
        and reply with the Configuration."""
        ### BEGIN SOLUTION
        if request.server not in self.servers:
            self.rearrange([*self.servers, request.server])
        self.tell(request, operator)
        ### END SOLUTION

    @on(Leave)
    def leave(self, request: Leave, operator):
        """Reassign only the departing server's shards,
        unless it is the last server. Reply with the Configuration."""
        ### BEGIN SOLUTION
        rest = [server for server in self.servers if server != request.server]
        if rest and len(rest) < len(self.servers):
            self.rearrange(rest)
        self.tell(request, operator)

    def rearrange(self, servers):
        """Assign the orphaned shards, even out the shard counts, and store the new configuration."""
        owners = list(self.owners)
        for shard, owner in enumerate(owners):
            if owner not in servers:
                owners[shard] = min(servers, key=owners.count)
        while True:
            most, least = max(servers, key=owners.count), min(servers, key=owners.count)
            if owners.count(most) <= owners.count(least) + 1:
                break
            owners[owners.index(most)] = least
        self.storage["latest"] = (self.number + 1, servers, owners)
        self.start()
        ### END SOLUTION


class ShardServer(Member):
    """Serves the accounts in its shards,
    and migrates shards to their new owners."""

    def start(self):
        """Start, or restart after a crash.
        Initially, FIRST has all the shards."""
        ### BEGIN SOLUTION
        self.latest = 0  # The highest configuration number seen since the last restart.
        self.retry(RetryDue())

    def shard(self, number):
        """Return a shard's version, location and content. The content is None once another server has it."""
        new = {"balances": {}, "answers": {}}
        return self.storage.get(f"shard {number}", (0, FIRST, new if self.id == FIRST else None))

    def keep(self, number, version, place, content):
        self.storage[f"shard {number}"] = (version, place, content)

    def has(self, number):
        return self.shard(number)[1] == self.id
        ### END SOLUTION

    @on(RetryDue)
    def retry(self, timer: RetryDue):
        """Poll the controller and resend unacknowledged shards.
        Repeat every RETRY_INTERVAL."""
        ### BEGIN SOLUTION
        self.send(CONTROLLER, GetConfiguration())
        for number in range(self.SHARDS):
            self.hand_over(number)
        self.set_timer(timer, after=self.RETRY_INTERVAL)

    def hand_over(self, number):
        """Send a shard to the destination that was first chosen, even if the configuration has changed since."""
        version, place, content = self.shard(number)
        if place != self.id and content is not None:
            self.send(place, InstallShard(number, version, content))
        ### END SOLUTION

    @on(Configuration)
    def rearrange(self, configuration: Configuration, controller):
        """Start migrating the shards that are now assigned elsewhere.
        Configurations may arrive out of order."""
        ### BEGIN SOLUTION
        if configuration.number < self.latest:
            return
        self.latest = configuration.number
        for number, owner in enumerate(configuration.owners):
            version, place, content = self.shard(number)
            if place == self.id and owner != self.id:
                self.keep(number, version + 1, owner, content)
                self.hand_over(number)
        ### END SOLUTION

    @on(InstallShard)
    def install(self, shard: InstallShard, server):
        """Install the shard if its version is newer than any seen here.
        Always reply with ShardInstalled."""
        ### BEGIN SOLUTION
        if shard.version > self.shard(shard.shard)[0]:
            self.keep(shard.shard, shard.version, self.id, shard.content)
        self.send(server, ShardInstalled(shard.shard, shard.version))
        ### END SOLUTION

    @on(ShardInstalled)
    def forget(self, confirmed: ShardInstalled, server):
        """Discard this server's copy of a shard
        whose migration has been acknowledged."""
        ### BEGIN SOLUTION
        version, place, _ = self.shard(confirmed.shard)
        if version == confirmed.version:
            self.keep(confirmed.shard, version, place, None)
        ### END SOLUTION

    @on(Update)
    def update(self, request: Update, client):
        """Execute the request at most once and reply,
        or reply NotMine if this server does not have the shard."""
        ### BEGIN SOLUTION
        number = min(self.shard_of(account) for account in request.amounts)
        if not self.has(number):
            self.send(client, NotMine())
            return
        version, place, content = self.shard(number)
        done, balances = content["answers"].get(request.client, (0, None))
        if request.number > done:
            found = {account: self.balance(content, account) for account in request.amounts}
            balances = self.result(request, found)
            self.keep(number, version, place, self.changed(content, request, balances or {}, balances))
        self.answer(client, balances)

    def balance(self, content, account):
        return content["balances"].get(account, self.OPENING_BALANCE)

    def result(self, request, found):
        """Return the new balances, or None if one of them would be negative."""
        balances = {account: found[account] + amount for account, amount in request.amounts.items()}
        return balances if min(balances.values()) >= 0 else None

    def changed(self, content, request, new, balances):
        """Return a shard's content with the new balances, and with the reply recorded for deduplication."""
        answers = {**content["answers"], request.client: [request.number, balances]}
        return {"balances": {**content["balances"], **new}, "answers": answers}

    def answer(self, client, balances):
        self.send(client, Refused() if balances is None else Balances(dict(balances)))
        ### END SOLUTION


class Bank(ShardServer):
    """Executes updates that span several shards,
    atomically and in isolation."""

    def start(self):
        """Start as a ShardServer does.
        Locks that are in storage remain held."""
        ### BEGIN SOLUTION
        self.owners = [FIRST] * self.SHARDS
        super().start()

    @on(Configuration)
    def rearrange(self, configuration: Configuration, controller):
        if configuration.number >= self.latest:
            self.owners = list(configuration.owners)
        super().rearrange(configuration, controller)

    @on(RetryDue)
    def retry(self, timer: RetryDue):
        super().retry(timer)
        for number in range(self.SHARDS):
            if self.has(number) and self.lock_on(number):
                self.forward_or_decide(number)

    def lock_on(self, number):
        """Return the request that holds the shard's lock, the balances so far and the sender, or None."""
        lock = self.shard(number)[2].get("lock")
        return lock and (Update(*lock["request"]), dict(lock["found"]), lock["asker"])

    def next_shard(self, request, found):
        """Return the next shard to lock. Locking in ascending order prevents deadlock."""
        return min(self.shard_of(account) for account in request.amounts if account not in found)
        ### END SOLUTION

    @on(Update)
    def update(self, request: Update, client):
        """Lock the request's first shard and continue from there,
        or reply NotMine if the shard is not here."""
        ### BEGIN SOLUTION
        if self.has(self.next_shard(request, {})):
            self.take(request, {}, client)
        else:
            self.send(client, NotMine())
        ### END SOLUTION

    @on(Lock)
    def lock(self, lock: Lock, server):
        """Lock the next shard if it is here, and continue.
        The last shard decides. The eventual reply is Decided."""
        ### BEGIN SOLUTION
        if self.has(self.next_shard(lock.request, lock.found)):
            self.take(lock.request, lock.found, server)

    def take(self, request, found, asker):
        """Lock the next shard for a request. If another request holds the lock, leave it to the sender to retry."""
        number = self.next_shard(request, found)
        version, place, content = self.shard(number)
        done, balances = content["answers"].get(request.client, (0, None))
        held = self.lock_on(number)
        if request.number <= done:
            self.tell_asker(asker, request, number, balances)
        elif not held or held[0] == request:
            mine = {one: self.balance(content, one) for one in request.amounts if self.shard_of(one) == number}
            who = [request.client, request.number, dict(request.amounts)]
            lock = {"request": who, "found": {**found, **mine}, "asker": asker}
            self.keep(number, version, place, {**content, "lock": lock})
            self.forward_or_decide(number)

    def forward_or_decide(self, number):
        """Forward the request to the next shard, or decide it if this shard is the last."""
        request, found, _ = self.lock_on(number)
        if len(found) < len(request.amounts):
            self.send(self.owners[self.next_shard(request, found)], Lock(request, found))
        else:
            self.finish(number, self.result(request, found))

    def finish(self, number, balances):
        """Apply the result and release the lock in one assignment, and then reply."""
        version, place, content = self.shard(number)
        request, _, asker = self.lock_on(number)
        mine = {one: value for one, value in (balances or {}).items() if self.shard_of(one) == number}
        self.keep(number, version, place, self.changed(content, request, mine, balances))
        self.tell_asker(asker, request, number, balances)

    def tell_asker(self, asker, request, number, balances):
        if asker in (self.id, *self.peers):
            self.send(asker, Decided(request, number, None if balances is None else dict(balances)))
        else:
            self.answer(asker, balances)
        ### END SOLUTION

    @on(Decided)
    def conclude(self, decision: Decided, server):
        """Apply the decision to the preceding shard in the chain, unlock it,
        and pass the result back."""
        ### BEGIN SOLUTION
        shards = map(self.shard_of, decision.request.amounts)
        number = max(shard for shard in shards if shard < decision.shard)
        lock = self.has(number) and self.lock_on(number)
        if lock and lock[0] == decision.request:
            self.finish(number, decision.balances)
        ### END SOLUTION
