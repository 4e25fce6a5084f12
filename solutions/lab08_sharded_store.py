# %% [markdown]
# ## The story
#
# Selma runs the payment system at a music festival. Guests pay with their wristbands, and three servers share the work
# of keeping the balances. At noon on Saturday, Selma added a fourth server, and some of the accounts moved to it.
#
# At 12:03, Ada bought a lemonade for 5 euros. The cash register received no reply, so it retried the payment, as it
# should. Ada was charged twice. Selma inspects both of the servers involved, and finds that each one correctly
# deduplicates the requests that it receives.
#
# *How could Ada be charged twice?*

# %%
from ds101.labs.lab08 import paid_twice

paid_twice()

# %% [markdown]
# These illustrations use simplified messages, and Ada starts with 100 euros. In both runs, `n1` executes her request
# number 7, and the reply (the dotted arrow) is lost. Her account then moves to `n2`, which receives the retry. In the
# first run, only the balance moves, so `n2` mistakes the retry for a new payment. In the second, `n1` also sends its
# record of Ada's last request, and `n2` simply repeats the reply.

# %% [markdown]
# ## Primer
#
# In this lab, you will build a sharded store whose shards can move while it is running, and which supports transactions
# across shards. [Chapter 13](../../course/13-sharding.ipynb) and [Chapter 14](../../course/14-transactions.ipynb)
# introduce the ideas. You will also use deduplication as in the exactly-once lab (lab02), but you need no code from any
# other lab.
#
# In the installed course, some of the checks run the controller and the servers as operating-system processes that
# communicate over TCP sockets. So does the experiment at the end, which prints each node's process ID (PID) and port.
#
# ### Configurations
#
# A hash of an account's name assigns it to one of a fixed number of shards. A **controller** maintains the shard map,
# which assigns each shard to a server. Each version of this map is a numbered **configuration**. When a server joins or
# leaves, the controller rebalances the shards, moving as few as it can. The servers poll the controller for the latest
# configuration.
#
# ## System model
#
# - There is one controller and a changing set of servers. In a production system, each of them would be a replicated
#   group. Here each is a single node with durable storage, so you do not need to implement replication or consensus.
# - Nodes follow the crash-recovery model. A node can pause or crash at any point, even between two assignments to
#   `self.storage` in one handler. It then loses its attributes and timers, but never its storage.
# - A crashed node eventually restarts, however long that takes. The only exception is in task 3, where a server that
#   has handed over all of its shards may stay down forever.
# - A client has one request at a time, which it may retry at any server or give up on. Task 2 has the details.
# - The network can lose, duplicate, reorder and delay messages, and it can be partitioned for any length of time. An
#   old message can arrive after a restart, or after its shard has moved several times. Without faults, a message
#   takes a small fraction of `RETRY_INTERVAL`, the time between retries. There are no Byzantine faults.
# - Safety properties must hold at all times. The later tasks' deadlines count from the last fault, delayed message or
#   configuration change.

# %% [markdown]
# ## The API
#
# Your classes inherit from `Member`. Each task introduces the messages and settings that it needs.
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Your method that runs when the node starts, and again after each crash. |
# | `@on(Message)`, `@on(Timer)` | Mark a method as a handler: `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.id`, `self.peers` | This node's address, and the addresses of all other nodes, including the controller. |
# | `self.send(to, message)` | Send a message to a client or a node, which may be this one. It leaves when the handler returns. |
# | `self.set_timer(timer, after=seconds)` | Call the timer's handler once, after a delay. |
# | `self.storage` | A dictionary with string keys that survives crashes. Each assignment is atomic, and is durable when it returns. A read returns a copy, so assign it back after a change. |
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# Runs must be replayable, so do not use the modules `random`, `uuid` or `time` in a node, and do not modify global
# variables.
#
# You may also define your own messages by subclassing `ds101.Message`, but the clients and the check's controller
# ignore them. A client treats the first of the given messages that it receives as its reply.
#
# </details>
#
# After each task, `check("lab08", ...)` shows which steps work, runs the graded checks, and explains any failure. After
# you change your code, rerun the cells below it before an experiment, or if your editor is not JupyterLab.

# %%
from ds101 import Cluster, on
from ds101.labs import NotYet, check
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

# %% [markdown]
# ## Task 1 · Assign the shards
#
# Write the `Controller`, which assigns the shards evenly to the servers as they join and leave. It only maintains the
# configuration, and never moves any data itself. Reply to every `Join`, `Leave` and `GetConfiguration` with the latest
# `Configuration`. In configuration 0, `FIRST` is the only server.
#
# | Name | Description |
# |---|---|
# | `self.SHARDS` | The number of shards. They are numbered from 0. |
# | `FIRST` | The address of the server that initially has all the shards. |
# | `Join(server)`, `Leave(server)` | An operator asks the controller to add or remove a server. |
# | `GetConfiguration()` | A request for the controller's latest configuration. |
# | `Configuration(number, owners)` | The reply to all three requests. Shard `i` is assigned to `owners[i]`. |
#
# The checks use up to 14 servers and 40 shards in this task, so do not hard-code these numbers.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Controller, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# The check runs the controller without any servers, so send only replies. Ignore a `Join` by a current member, a
# `Leave` by a server that is not a member, and a `Leave` by the last server, but still reply to them.
#
# - *Load balance.* Every shard is assigned to a current member, and the shard counts of any two members differ by at
#   most one. There may be more servers than shards.
# - *Minimal movement.* When a server joins, shards move only to that server. When a server leaves, only its shards
#   move.
# - *Configuration numbering.* The number never decreases, and a number always refers to the same assignment, even
#   after a crash.
# </details>


# %% nbgrader={"grade": false, "grade_id": "controller", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-controller", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2081, 1
### END HIDDEN TESTS
check("lab08", Controller, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Suppose that `n1` and `n2` each have 4 of the 8 shards, and `n3` joins. How many shards should each server end up
# with? How many must move, and from where?
# </details>
# <details><summary>Hint 2</summary>
#
# If there are more servers than shards, some servers do not appear in the list of owners. You therefore need a separate
# list of the members.
# </details>
# <details><summary>Hint 3</summary>
#
# `owners.count(server)` is a server's number of shards. First, give each shard of a departed server to whichever server
# has the fewest. Then, while the most loaded server has at least two more than the least loaded one, move a shard
# between them. `max(servers, key=owners.count)` finds the most loaded server. Store the number, the members and the
# owners in a single assignment, so that a crash cannot separate them.
# </details>

# %% [markdown]
# ## Task 2 · Migrate the shards
#
# A configuration says where a shard *should* be. Getting it there is called **shard migration**. When a server learns
# that one of its shards has been reassigned, it stops serving the shard and sends it to the new owner, retrying until
# it receives an acknowledgment. At any moment, at most one server may serve the shard. A shard can move away and later
# return, so it carries a *version* that counts its migrations and lets a server recognize messages from an earlier one.
# All of the shard's state must move with it, including its deduplication table, which records each client's latest
# request and the reply.
#
# ### The API for this task
#
# | Name | Description |
# |---|---|
# | `self.RETRY_INTERVAL` | The time between retries, in seconds. |
# | `self.OPENING_BALANCE` | The initial balance of every account. |
# | `self.shard_of(account)` | The shard that an account belongs to. Outside a class, use `ShardServer.shard_of(account)`. |
# | `CONTROLLER` | The address of the controller. |
# | `RetryDue()` | A timer for polling and retries. |
#
# The checks vary the settings, so do not hard-code their values. From now on, they use 2 to 4 servers with 1 to 12
# shards, retry intervals from 5 to 150 ms, and opening balances from 0 to 250. These are the messages:
#
# | Message | Description |
# |---|---|
# | `Update(client, number, amounts)` | Add the amounts to the accounts, as in `{"a": -30, "b": 30}`, either to all of them or to none. An amount of 0 reads an account. A retry has the same `client` and `number`, but comes from a new address, so reply to the sender and not to `client`. |
# | `Balances(balances)` | The update was executed, and these are the new balances of its accounts. |
# | `Refused()` | A balance would have become negative, so nothing was changed. |
# | `NotMine()` | The client should try another server. |
# | `InstallShard(shard, version, content)` | Hand over a shard. `version` counts its migrations, from 0. You choose the format of `content`, using strings, numbers, `None`, lists, and dicts with string keys (but no tuples). |
# | `ShardInstalled(shard, version)` | The acknowledgment of `InstallShard`. |
#
# You can assume the following about the clients:
#
# - A client numbers its requests from 1. It retries a request, at any server, until it receives `Balances` or
#   `Refused`, and only then sends the next one. It may repeat its latest request even after the reply, and it may give
#   up in the middle of a request and never return. A delayed duplicate of an earlier request must not be executed
#   again, but it does not matter whether or how you reply to it.
# - An `Update` names at least one account, so `amounts` is never empty. An account's name can be any string.
#
# ### What to write
#
# Write the `ShardServer`, which executes each `Update` for its shards at most once, and replies `NotMine` if it does
# not have the shard. It polls the controller, and migrates a shard that has been reassigned.
# In this task, all the accounts of a request are in the same shard. The check supplies its own controller.
#
# <!-- steps of ShardServer, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# The check's controller may reassign a shard at any time, even during its migration. Ignore a configuration that is
# older than one that you have received since your latest start.
#
# - *Per-shard linearizability.* Each request takes effect at most once, between its first transmission and its first
#   reply. A retry receives the same reply.
# - *Migration completion.* Within 20 `RETRY_INTERVAL`s, every shard is served by its assigned owner, all other servers
#   reply `NotMine`, and no server is still sending `InstallShard`.
# - *Availability during migration.* Once a server serves a shard and knows that it owns it, it answers requests for it
#   immediately, even while other shards are migrating or other nodes are down. After a restart, it may first wait for
#   a configuration.
# </details>


# %% nbgrader={"grade": false, "grade_id": "shard-server", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-shard-server", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2082, 1
### END HIDDEN TESTS
check("lab08", ShardServer, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# From one server's point of view, a shard is in one of three states: it is here, it has been sent but not acknowledged,
# or it is elsewhere. Which event causes each transition? What must the server keep in the second state?
# </details>
# <details><summary>Hint 2</summary>
#
# You have sent shard 3 to `n2`, but have received no acknowledgment. Now the controller assigns the shard to `n4`. If
# you send it to `n4`, which servers might end up with it? Remember that `n2` also polls the controller.
# </details>
# <details><summary>Hint 3</summary>
#
# Use one storage key per shard, holding its version, its location (this server, or the server that you sent it to), and
# its content, which becomes `None` once the migration is acknowledged. Increment the version when you give the shard
# away. An `InstallShard` whose version is not higher than yours is a duplicate or is out of date, so acknowledge it
# without changing anything.
# </details>

# %% [markdown]
# ## Task 3 · Run transactions across shards
#
# A transfer can involve accounts on several servers, any of which may crash halfway through. Two-phase locking keeps
# other requests from seeing a partial transfer, and acquiring the locks in ascending order of shard number prevents
# deadlock. Two-phase commit makes the transfer atomic. Together, they provide **strict serializability**.
#
# We suggest a variant called **linear two-phase commit**, which needs no separate coordinator. The request travels
# along the chain of its shards. The server of each shard durably locks that shard and forwards the request and the
# balances so far in a `Lock` message, which amounts to a yes vote. The server of the last shard knows all the balances,
# so it acts as the coordinator: it commits unless a balance would become negative, and stores this decision. The
# decision then travels back along the chain in `Decided` messages, and each server applies its part and releases its
# lock.
#
# ### A worked example
#
# Account *a* is in shard 1 on `n1`, and account *b* is in shard 4 on `n2`. Each holds 100 euros. A client transfers 30
# from *a* to *b*.
#
# | Step | Shard 1, on `n1` | Shard 4, on `n2` |
# |---|---|---|
# | `n1` receives the `Update` and locks shard 1. | *a* = 100, locked | *b* = 100 |
# | `n1` sends `Lock` with the request and the balance of *a*. `n2` locks shard 4. | *a* = 100, locked | *b* = 100, locked |
# | Shard 4 is the last one, so `n2` decides to commit, applies its part and unlocks. | *a* = 100, locked | *b* = 130 |
# | The `Decided` message from `n2` is lost. `n1` resends `Lock`, and `n2` repeats its stored decision. | *a* = 100, locked | *b* = 130 |
# | `n1` applies its part, unlocks, and replies to the client. | *a* = 70 | *b* = 130 |
#
# For a while, the stored balances add up to 230. No client can observe this, because a read of *a* has to wait for the
# lock.
#
# ### The API for this task
#
# | Message | Description |
# |---|---|
# | `Lock(request, found)` | The accounts in `found` are locked for this `Update` and have the given balances. The receiver should lock the next shard. |
# | `Decided(request, shard, balances)` | The `Update` has been decided and applied in `shard`. `balances` holds the new balances, or `None` if it was refused. |
#
# ### Retired servers
#
# In this task, a server may be **retired**, which means that it stays down forever. This happens only after it has
# owned no shard for 20 `RETRY_INTERVAL`s without faults, which is its time to hand over its shards and finish its
# transactions. It is never assigned a shard again. No message from before those intervals arrives afterward, such as a
# request for a lock that only this server could release. Any server may be retired, even `FIRST`.
#
# ### What to write
#
# Write `Bank` as a subclass of your `ShardServer`, so **finish Task 2 first**. The accounts of a request can now be in
# any shards, and the request must change either all of them or none. Shards keep migrating during transactions, so you
# must extend some inherited methods. The steps describe linear two-phase commit, but you may use another protocol.
#
# <!-- steps of Bank, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Conservation of money.* Transfers never create or destroy money, so a read of all accounts always returns the same
#   total.
# - *Strict serializability.* Each request is executed atomically and at most once. The replies must match a serial
#   order in which each request takes effect between its first transmission and its first reply. A retry receives the
#   same reply, even if it is a read.
# - *Transaction termination.* Within 20 `RETRY_INTERVAL`s, no transaction is left unfinished, even if its client has
#   given up. From then on, a client that retries its request receives an answer.
#
# A server may stay silent while a request waits for a lock. Reply `Refused` only if a balance would become negative.
# </details>


# %% nbgrader={"grade": false, "grade_id": "bank", "locked": false, "schema_version": 3, "solution": true, "task": false}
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


# %% nbgrader={"grade": true, "grade_id": "check-bank", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2083, 1
### END HIDDEN TESTS
check("lab08", Bank, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A lock is part of a shard's state, so it must be in storage and must migrate with the shard. What does the lock need
# to record so that the transaction can continue after a crash?
# </details>
# <details><summary>Hint 2</summary>
#
# Go through the worked example again, with a crash after each step. Which server still holds a lock, and which server
# can it ask? It can always resend `Lock` to the owner of the next shard. That server either has not seen the request,
# or holds a lock for it, or knows the decision.
# </details>
# <details><summary>Hint 3</summary>
#
# Three helper methods keep the code short:
#
# - `take(request, found, asker)` locks the next shard and adds its balances to `found`. If the request is already
#   finished, it repeats the result. If another request holds the lock, it does nothing, since the sender will retry.
# - `forward_or_decide(shard)` sends `Lock` to the owner of the next shard, or computes the result if this shard is the
#   last. Call it for every locked shard on each `RetryDue`.
# - `finish(shard, balances)` applies the result and releases the lock in one assignment, and then replies to the
#   sender.
#
# The decision must travel back one shard at a time, so that the client receives its reply only after every lock has
# been released.
# </details>

# %% [markdown]
# ## Experiment: a server is down
#
# This experiment runs the controller and two of your servers as real processes. Two accounts are on different servers,
# and we kill one of the servers for `DOWN` seconds. Ada starts a transfer between the accounts. Immediately afterward,
# Bob reads the account on the server that is still running.
#
# `ask(world, request)` sends an `Update` to one server after another, until one returns `Balances` or `Refused`.
#
# **Predict.** With `DOWN = 1.0`, how long does Ada's transfer take? How long does Bob's read take? What would change if
# Bob's read came first?

# %%
import time

from ds101.labs.lab08 import ask


def start_cluster(nodes):
    world = Cluster(nodes)
    for node, pid in world.processes.items():
        host, port = world.address(node)
        print(f"{node}  PID {pid}  {host}:{port}")
    return world


# %% tags=["raises-exception"]
DOWN = 1.0

with start_cluster({CONTROLLER: Controller, "n1": Bank, "n2": Bank}) as world:
    owners = world.call(CONTROLLER, Join("n2")).owners
    bands = [f"wristband {number}" for number in range(100)]
    here = next(b for b in bands if Bank.shard_of(b) == 0)
    there = next(b for b in bands if owners[Bank.shard_of(b)] != owners[0])
    alive, dead = owners[0], owners[Bank.shard_of(there)]
    for server, band in ((alive, here), (dead, there)):
        while world.call(server, Update(band, 1, {band: 0})) == NotMine():
            world.wait(0.05)  # Wait until both servers have their shards.

    world.crash(dead)
    world.later(DOWN, lambda: world.restart(dead))
    begin = time.monotonic()
    transfer = world.start(alive, Update("ada", 1, {here: -10, there: 10}))
    bob = ask(world, Update("bob", 1, {here: 0}))
    print("Bob's read:", bob, f"after {time.monotonic() - begin:.1f} s")
    ada = transfer.result()
    print("Ada's transfer:", ada, f"after {time.monotonic() - begin:.1f} s")

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With linear two-phase commit, both requests take at least `DOWN` seconds, plus the time that the server needs to
# restart. The transfer has locked the shard on the running server, and cannot finish without the crashed one. Bob's
# account is therefore unavailable although its own server is healthy. This is the blocking behavior of two-phase
# commit: the running server has voted yes and cannot abort on its own, because for all it knows, the other server
# committed just before it crashed. If Bob's read arrives before the transfer, it is answered immediately. Production
# systems shorten such outages by replicating each shard.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each, without code. Double-click *YOUR ANSWER HERE* to
# edit the cell.
#
# **1. A missing acknowledgment.** Your server sends a shard to its new owner and receives no acknowledgment. To limit
# the outage, a colleague proposes that the server resume serving the shard after ten seconds. What can go wrong? What
# would it take to do this safely?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-parcel", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The shard may have arrived, and only the acknowledgment was lost. Two servers would then serve it, each executing
# payments that the other does not know about, so the same money could be spent twice. The old owner can safely take the
# shard back only if the new owner confirms that it never installed that version and durably promises to reject it in
# the future. A lease could also stop the new owner from serving the shard, but the old owner would still have to obtain
# any payments that were executed there.

# %% [markdown]
# **2. A hot key.** The beer tent has a single account, which receives half of all payments. What happens to the server
# that owns its shard, and would a fifth server help? How could you store the tent's balance so that payments do not
# have to wait for each other?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-popular", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# All of these payments need the lock on the same shard, so they run one at a time, and that shard limits the
# throughput. A fifth server would take over other shards, but cannot share the load of this one. The tent could instead
# have several accounts in different shards, such as one per cash register. Deposits to different accounts need no
# coordination, and the tent's balance is their sum.

# %% [markdown]
# **3. Reading without locks.** To compute the total of all accounts, a colleague wants to read the shards one after
# another, without taking locks. When is the total wrong, and by how much at most? Name a use for which it would be good
# enough.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-total", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The total is wrong if it includes one side of a transfer but not the other, in which case the money is counted twice
# or not at all. The error is at most the sum of all transfers that were in progress at any time during the scan. That
# is good enough for a live dashboard, but not for closing the books at the end of the day.

# %% [markdown]
# ## Summary
#
# - A controller publishes numbered configurations that balance the shards while moving as few as possible.
# - In a shard migration, the old owner stops serving the shard and retries the handoff to the same destination until it
#   is acknowledged. Version numbers identify stale messages.
# - The deduplication table and the locks are part of a shard's state, and migrate with it.
# - Two-phase locking and two-phase commit together give strict serializability across shards. Acquiring locks in a
#   fixed order prevents deadlock.
# - Two-phase commit is blocking, so a crashed server can make accounts on healthy servers unavailable.
#
# ## Sources
#
# - J. Gray, "Notes on Data Base Operating Systems," in *Operating Systems: An Advanced Course*, Springer, 1978.
#   Describes locking, logging and two-phase commit.
# - J. C. Corbett et al., "Spanner: Google's Globally-Distributed Database," OSDI 2012. Describes a production system
#   that runs two-phase commit across replicated shards.
