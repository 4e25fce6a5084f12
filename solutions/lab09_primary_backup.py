# %% [markdown]
# ## The story
#
# Imani runs the box office of a concert hall. Bookings go to one server, which copies them to a second server in case
# it fails. On the morning that sales open for a popular concert, the first server loses power. The second takes over
# within a second, and Imani is pleased that nobody noticed.
#
# On the night of the concert, Ada and Bob both arrive with a confirmation for seat 14. The first server had confirmed
# Ada's booking just before the power failed, and the copy never left the machine.
#
# *How can two servers behave like a single server that never fails?*

# %%
from ds101.labs.lab09 import sold_twice

sold_twice()

# %% [markdown]
# ## Primer: one server decides, and another remembers
#
# In **primary-backup replication**, one server, the **primary**, chooses the order of all requests. Another, the
# **backup**, executes the same requests in the same order, so it can take over at any time. They are the leader and the
# follower of [Chapter 06](../../course/06-replication-and-consistency.ipynb).
#
# The diagram "Waiting for the backup" in the story above shows synchronous replication: the primary replies only after
# the backup has acknowledged the request.
#
# In this lab, each server runs as an operating-system process and communicates over TCP sockets. After Task 2, you will
# kill the primary yourself. The checks also run the same code in simulations.
#
# ### Views say who is in charge
#
# The two servers cannot arrange a failover by themselves. If the network between them fails, each may conclude that
# the other has crashed. You would then have two primaries, which is known as split brain.
#
# We give you a **view service** that makes this decision. It receives heartbeats from all servers and announces a
# sequence of numbered views. A **view** names one primary and at most one backup, and any other servers are idle. When
# the primary stops sending heartbeats, the view service promotes the backup. When the backup stops, it picks an idle
# server as the new backup, if there is one.
#
# Each server sends a heartbeat every 0.05 seconds. We call this interval a **period**, and we use it as the unit for
# timeouts and deadlines.
#
# ### System model
#
# - Node n1 is the view service, and n2 is a gateway that sends the requests of up to 13 clients. Neither crashes. The
#   other nodes, between one and four, are your servers.
# - A server keeps its data in memory, so you do not need `self.storage`. It may pause, or crash at any moment and
#   restart empty. Its handlers run one at a time, and a handler's messages leave when it returns.
# - Any message may be lost, duplicated or reordered, and a copy may arrive arbitrarily late, even after a restart. The
#   network may be partitioned in one or both directions. All faults eventually end, and a message then takes a small
#   fraction of a period. There are no Byzantine faults.
# - A crashed server may also stay down permanently. That fault counts as ended once the view service has removed the
#   server.
# - A client has one request at a time. It sends the request to *all* servers once per period, until it gets a reply or
#   gives up and moves on to its next request. An abandoned request may take effect once, or never.
# - A deadline counts from the last fault or change of view, even for a request that was already waiting.
#
# The view service may replace a healthy server at any time, so no timeout can tell a primary that it is still in
# charge. Task 2 lists what the view service promises about a failover.

# %% [markdown]
# ## The API
#
# The store maps string keys to string values. Every key starts out with the empty string.
#
# | Message | Meaning |
# |---|---|
# | `Request(client, seq, op, key, value)` | The request number `seq` of a client, which is positive and increases, but may skip numbers. The `op` is `"get"`, which changes nothing, `"put"`, which replaces the key's value with `value`, or `"append"`, which adds `value` to its end. |
# | `Reply(client, seq, value)` | The answer, which you send to the sender of the request. For all three operations, `value` is the key's value just after the operation. |
#
# Your servers inherit from `Server`, which talks to the view service for you:
#
# | Name | Description |
# |---|---|
# | `self.view` | The latest view that this server knows, with the fields `number`, `primary` and `backup`. The last two are node names or `None`. Do not assign to it. |
# | `start(self)` | Runs when the server starts and after every restart. It must call `super().start()` first. |
# | `check("lab09", ...)` | Shows which steps of a task work, runs the graded checks in simulations and on real processes, and explains any failure. |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `@on(Message)` | Declares a handler, which is called as `handler(self, message, sender)`. |
# | `self.id`, `self.send(to, message)` | This server's name, and the method that sends a message. |
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
# </details>
#
# Each task's class inherits from the previous one. After you change your code, rerun the cells below it before an
# experiment, or if your editor is not JupyterLab.

# %%
from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab09 import Ack, Forward, Installed, Reply, Request, Server, Transfer, kill_primaries, plot_failover

# %% [markdown]
# ## Task 1 · Serve requests on one server
#
# Write `Store`. In this task, there is a primary but no backup, and no server crashes. As in the exactly-once lab
# (lab02), you need a deduplication table, because a request can arrive many times. A request is *superseded* if you
# have executed a later one from the same client. Keep executing a request separate from replying to it, because the
# backup in Task 2 will need only the first.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Store -->
#
# <details><summary>Exact rules</summary>
#
# - *Exactly-once semantics.* Every reply has the correct value, and a request takes effect at most once. A retry of a
#   client's latest request gets the same reply as the original. You may ignore a superseded request.
# - *Primary-only service.* A server replies only if `self.view` names it as the primary. Once all faults have ended,
#   the primary answers every request within 10 periods.
# </details>


# %% nbgrader={"grade": false, "grade_id": "store", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Store(Server):
    """A key-value store that executes each request at most once."""

    def start(self):
        """Create the empty store and the deduplication table."""
        super().start()
        ### BEGIN SOLUTION
        self.data = {}
        self.latest = {}  # For each client, the number and the result of its latest request.
        ### END SOLUTION

    def execute(self, request: Request):
        """Apply the request unless it is a duplicate or superseded,
        and return a Reply. Do not send anything.

        For a superseded request, return the client's latest reply,
        or None if your callers handle that.
        """
        ### BEGIN SOLUTION
        seq, value = self.latest.get(request.client, (0, None))
        if request.seq > seq:
            seq, value = request.seq, self.data.get(request.key, "")
            if request.op == "put":
                value = request.value
            elif request.op == "append":
                value += request.value
            self.data[request.key] = value
            self.latest[request.client] = (seq, value)
        return Reply(request.client, seq, value)  # For an outdated request, this repeats the latest reply.
        ### END SOLUTION

    @on(Request)
    def serve(self, request: Request, sender):
        """If this server is the primary, execute the request and reply."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id:
            self.send(sender, self.execute(request))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 901, 1
### END HIDDEN TESTS
check("lab09", Store, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Ada appends "a", and the reply is lost. Bob appends "b" to the same key, and then Ada's retry arrives. What should the
# key contain afterward, and which value should Ada receive?
# </details>
# <details><summary>Hint 2</summary>
#
# A client has one request at a time, so it is enough to remember the number and the result of each client's latest
# request. Use `request.client` to identify the client, because the sender is always the gateway.
# </details>
# <details><summary>Hint 3</summary>
#
# Execute a request only if its `seq` is greater than the one in the table. Then build the reply from the table, whether
# or not the request was new: `client` comes from the request, but both `seq` and `value` come from the table. A
# superseded request then gets a copy of the client's latest reply, which is harmless.
# </details>

# %% [markdown]
# ## Task 2 · Replicate to a backup
#
# You will now add a backup, so that the store survives the loss of its primary.
#
# ### A worked example
#
# The servers do not hear about a new view at the same moment. A **deposed primary** is one that has been replaced, and
# it may not know that yet. Here, n3 is healthy, but it cannot reach the view service for a while.
#
# | Step | Latest view | n3 believes | n4 believes | Value of `seat` at n3 and n4 |
# |---|---|---|---|---|
# | Ada puts "Ada". n3 forwards the request, n4 acknowledges it, and n3 replies. | 1: primary n3, backup n4 | view 1 | view 1 | "Ada" and "Ada" |
# | The heartbeats of n3 are lost, so n4 is promoted. | 2: primary n4, no backup | view 1 | view 2 | "Ada" and "Ada" |
# | Bob puts "Bob", and n4 replies. | 2 | view 1 | view 2 | "Ada" and "Bob" |
# | Eve's get reaches n3, which forwards it with view number 1. n4 ignores it, so n3 never replies. | 2 | view 1 | view 2 | "Ada" and "Bob" |
# | n3 is reconnected and becomes the backup. n4 sends it the whole state. | 3: primary n4, backup n3 | view 3 | view 3 | "Bob" and "Bob" |
#
# In the fourth step, n3 has no reason to doubt that it is the primary. If it answered from its own memory, Eve would
# read "Ada" after Bob's put had completed, which violates linearizability. The only server that can replace n3 is its
# backup, so asking the backup is a reliable way to find out. The last step is called **state transfer**.
#
# ### What the view service promises
#
# A backup is *ready* when it has the primary's state and may be promoted. The view service makes three promises:
#
# 1. The primary of each view after the first was either the primary or the *ready* backup of the previous view. The
#    backup of view 1 is ready from the start, because both servers are empty. Later backups, which join only in Task 3,
#    must call `self.ready()`. Readiness ends with the view: even if the next view has the same backup, it must call
#    `self.ready()` again.
# 2. A server's view number only increases until it crashes, but it may skip views. Two views that a server sees in a
#    row can therefore name the same two servers, although the backup has missed requests or restarted in between.
# 3. A restarted server is in view 0, and it never sees a view that gave it a role before the crash.
#
# If the primary crashes while no backup is ready, or if both crash before another backup is ready, the data is lost.
# The view service then stops announcing views, and the checks expect no more replies.
#
# ### The API for this task
#
# | Name | Description |
# |---|---|
# | `Forward(view, index, request)`, `Ack(view, index)` | A request for the backup, and its acknowledgment. `view` and `index` are integers. |
# | `view_changed(self)` | Runs just after `self.view` has changed. You may override it. |
# | `tick(self)` | Runs once per period on every server, whatever its role. You may override it. |
#
# To replace an inherited handler, use the same method name. The checks do not look at the messages between servers, so
# you may also define your own `Message` classes. The gateway and the view service ignore them, so a redirect to the
# primary has no effect.
#
# ### What to write
#
# Write `Replica`, whose primary replies only after its backup has the request. View 1 now has a primary and a backup.
# Either of them may crash or be removed, and the other then continues as the primary without a backup. No new backup
# joins in this task.
#
# A handler cannot wait for the backup. It must record what it is waiting for and return, and another handler continues
# when the acknowledgment arrives. The steps describe the simplest design, which keeps a queue and replicates one
# request at a time, but they accept other designs too. A request's *index* is its position in the order of execution.
#
# <!-- steps of Replica, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Durability.* An acknowledged write is visible to all later requests, even after a failover, until a put replaces
#   it.
# - *No split brain.* A server replies only while `self.view` names it as the primary. A deposed primary never answers a
#   request, even a get, that was first sent after its successor took over.
# - *Linearizability.* Every request takes effect at a single instant between its first attempt and its reply. The
#   exactly-once semantics of Task 1 also hold when a retry reaches the new primary.
# - *Availability.* Once all faults have ended, the primary answers every request within 10 periods. An outage can leave
#   dozens of requests waiting, so forwarding only one per period is too slow.
# </details>


# %% nbgrader={"grade": false, "grade_id": "replica", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Replica(Store):
    """A server that acts as the primary or the backup,
    depending on its view."""

    def start(self):
        """Initialize the state that replication needs."""
        super().start()
        ### BEGIN SOLUTION
        self.queue = []  # The requests that await a reply, with their senders. Only the first has been forwarded.
        self.executed = 0  # The index of the last request that this server has executed.
        ### END SOLUTION

    @on(Request)
    def serve(self, request: Request, sender):
        """If this server is the primary,
        start to replicate the request or put it in line."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id and (request, sender) not in self.queue:
            self.queue.append((request, sender))
            if len(self.queue) == 1:
                self.tick()
        ### END SOLUTION

    def tick(self):
        """Send whatever the backup has not acknowledged.
        Without a backup, serve the waiting requests."""
        ### BEGIN SOLUTION
        while self.queue and self.view.backup is None:
            self.finish_first()
        if self.queue:
            self.send(self.view.backup, Forward(self.view.number, self.executed + 1, self.queue[0][0]))

    def finish_first(self):
        """Execute the first request in the queue, and reply."""
        request, sender = self.queue.pop(0)
        self.executed += 1
        self.send(sender, self.execute(request))
        ### END SOLUTION

    @on(Forward)
    def follow(self, forward: Forward, primary):
        """As the backup, execute a request
        from the current view in the right order, and acknowledge it."""
        ### BEGIN SOLUTION
        if forward.view == self.view.number:
            if forward.index == self.executed + 1:
                self.executed += 1
                self.execute(forward.request)
            self.send(primary, Ack(forward.view, forward.index))
        ### END SOLUTION

    @on(Ack)
    def commit(self, ack: Ack, backup):
        """As the primary, finish the request that the backup has acknowledged,
        and continue with the next."""
        ### BEGIN SOLUTION
        if ack.view == self.view.number and ack.index == self.executed + 1:
            self.finish_first()
            self.tick()
        ### END SOLUTION

    def view_changed(self):
        """Decide what happens to the requests that are still waiting."""
        ### BEGIN SOLUTION
        if self.view.primary != self.id:
            self.queue = []
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-replica", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 902, 1
### END HIDDEN TESTS
check("lab09", Replica, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Draw the four messages of one request: `Request`, `Forward`, `Ack` and `Reply`. For each of them, ask what happens if
# it is lost, if it arrives twice, and if it arrives after its receiver has moved to another view.
# </details>
# <details><summary>Hint 2</summary>
#
# Let both servers count the requests that they have executed. The primary forwards the first request in its queue with
# the index `count + 1`, and repeats that in every `tick`. It executes the request and replies only when that index is
# acknowledged. Treat gets exactly like writes.
# </details>
# <details><summary>Hint 3</summary>
#
# Ignore every `Forward` and `Ack` whose view number differs from yours. The backup executes only the index `count + 1`,
# but it must acknowledge a duplicate again, since its first `Ack` may have been lost. A server that is no longer the
# primary empties its queue, and a primary without a backup serves its queue by itself.
# </details>

# %% [markdown]
# ### Operate your store
#
# Once the check passes, the next cell starts the view service, the gateway and two of your servers as processes, while
# clients book seats. The view service waits 2.5 seconds before it suspects a server, so that you can watch a failover.
# In a terminal, `ds101 run lab09` starts the same service. Predict each result before you try it.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab09", Replica)

# %% [markdown]
# **1.** Press **Write** to book seat C12. **Cut off** the primary, n3, which then reaches only the gateway, and wait
# for view 2. How many servers claim to be the primary? Ask n3 and then n4 to **Read** C12. Which will answer?
#
# <details><summary>Explanation</summary>
#
# Both claim to be the primary, because n3 is still in view 1. Only n4 answers, and it has your booking. Your request
# reaches n3 too, but n3 cannot reply without an acknowledgment from its backup.
# </details>
#
# **2.** Let n3 **Rejoin**. Then **Kill** n4, and **Restart** it. Will either server take over?
#
# <details><summary>Explanation</summary>
#
# No. n3 is idle and has missed the bookings of view 2, and n4 has restarted empty. Either would sell seats twice, so
# the view service promotes neither. Task 3 closes this gap.
# </details>

# %% [markdown]
# ## Task 3 · Bring in a new backup
#
# After one failure, `Replica` has no redundancy left. Write `RecoveringReplica`, which restores it. The view service
# now chooses a new backup whenever it can. That server may be empty, or it may hold outdated data from an earlier role.
# In every view after the first, the backup must obtain the primary's state and then call `self.ready()`. From that call
# on, it may be promoted at any moment.
#
# | Name | Description |
# |---|---|
# | `Transfer(view, state)`, `Installed(view)` | The primary's state, and its acknowledgment. The state can combine numbers, strings, lists, tuples, sets and dicts. |
# | `self.ready()` | Reports that this server, the backup of `self.view`, may be promoted from now on. One call per view is enough. |
#
# You may need more than the four methods below. `RecoveringReplica` inherits `serve`, `view_changed` and `commit` from
# your `Replica`, and any of them may forward a request before the transfer has finished. Either make them all forward
# through one method that you override, such as `tick`, or override them too.
#
# <!-- steps of RecoveringReplica, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Backup recovery.* Once all faults have ended, the backup calls `self.ready()` within 10 periods, even if no client
#   is active. The primary still answers every request within 10 periods.
# - *Deduplication after state transfer.* A put or append takes effect at most once, and a retry gets the same reply
#   from every later primary.
# - *Linearizability across views.* Durability, no split brain and linearizability, as defined in Task 2, hold through
#   any number of view changes.
#
# The state is small enough for one message, and the primary may hold back requests during the transfer.
# </details>


# %% nbgrader={"grade": false, "grade_id": "recovering-replica", "locked": false, "schema_version": 3, "solution": true, "task": false}
class RecoveringReplica(Replica):
    """A replica that transfers its state to each new backup."""

    def start(self):
        """Initialize the state that tracks the transfer."""
        super().start()
        ### BEGIN SOLUTION
        self.synced_view = 1  # The latest view whose transfer has finished. View 1 needs none.
        ### END SOLUTION

    def tick(self):
        """As the primary, send the state until the backup has it.
        Otherwise, behave like Replica."""
        ### BEGIN SOLUTION
        if self.view.primary == self.id and self.view.backup and self.synced_view != self.view.number:
            self.send(self.view.backup, Transfer(self.view.number, (self.data, self.latest, self.executed)))
        else:
            super().tick()
        ### END SOLUTION

    @on(Transfer)
    def install(self, transfer: Transfer, primary):
        """As the backup, adopt the primary's state, call self.ready(),
        and acknowledge the transfer."""
        ### BEGIN SOLUTION
        if transfer.view == self.view.number:
            if self.synced_view != transfer.view:
                data, latest, self.executed = transfer.state
                self.data = dict(data)
                self.latest = dict(latest)
                self.synced_view = transfer.view
                self.ready()
            self.send(primary, Installed(transfer.view))
        ### END SOLUTION

    @on(Installed)
    def resume(self, installed: Installed, backup):
        """As the primary, continue with the waiting requests."""
        ### BEGIN SOLUTION
        if installed.view == self.view.number:
            self.synced_view = installed.view
            self.tick()
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-recovering-replica", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 903, 1
### END HIDDEN TESTS
check("lab09", RecoveringReplica, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# List every attribute that the backup of view 1 has built up by the time it is promoted. A backup that joins later
# needs all of them, and it must not keep anything from its earlier roles.
# </details>
# <details><summary>Hint 2</summary>
#
# The backup installs the state and executes three more requests. Then a duplicate of the same `Transfer` arrives. What
# would installing it again do to those three requests? What does the primary need if the first `Installed` was lost?
# </details>
# <details><summary>Hint 3</summary>
#
# On both servers, remember the number of the latest view whose transfer has finished. While that differs from the
# current view, the primary sends the data, the deduplication table and its count instead of forwarding requests. The
# backup installs at most once per view, but it acknowledges every `Transfer` of the current view.
#
# View 1 is a special case: its backup is ready from the start and needs no transfer, so initialize that number to 1.
# </details>

# %% [markdown]
# ### Operate the recovering store
#
# This panel has three servers, so one of them is idle. Again, predict each result first.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab09", RecoveringReplica)

# %% [markdown]
# **1.** **Write** C12. **Kill** the primary, wait for the next view, and **Restart** the dead server. Repeat this until
# you have killed all three. Can you still **Read** your booking?
#
# <details><summary>Explanation</summary>
#
# Yes. None of the original server processes is left, and the booking was never on disk. Each new backup received it by
# state transfer.
# </details>
#
# **2.** **Pause** the backup. Will the primary keep serving?
#
# <details><summary>Explanation</summary>
#
# It stalls for about 2.5 seconds, because every request needs the backup's acknowledgment. The view service then makes
# the idle server the backup, and service resumes after the state transfer.
# </details>

# %% [markdown]
# ## Experiment: what a failover costs
#
# In this simulation, one client writes continuously to two of your servers, and the primary crashes after 0.4
# seconds and stays down. The view service suspects a server after 2, 4 or 8 periods without a heartbeat.
#
# **Predict.** A period is 0.05 seconds. For how long will the client be stalled with each timeout? After the failover,
# will it complete more writes per second than before, fewer, or the same number?

# %% tags=["raises-exception"]
plot_failover(Replica, timeouts=(2, 4, 8))

# %% [markdown]
# <details><summary>Explanation</summary>
#
# The flat part of each curve is the outage. It lasts about as long as the timeout, plus up to a few periods for the
# backup to hear of its promotion and for the client to retry. Detecting the crash takes most of the time. A shorter
# timeout reduces the outage, but it replaces more healthy servers. In your protocol, such a mistake costs time and
# never loses data.
#
# The curves are steeper after the failover, because the new primary has no backup to wait for. A write now takes four
# message delays instead of six, including the two between the client and the gateway. That extra round trip was the
# price of durability, and a second crash would now lose everything.
# </details>

# %% [markdown]
# ### Run your own simulation
#
# To try a scenario of your own, copy this code into a new cell. `cluster_of` adds the view service and the gateway to
# your servers, and `Perform` asks the gateway to send a request. The first two servers are the primary and the backup
# of view 1.
#
# ```python
# from ds101 import Call, Simulation
# from ds101.labs.lab09.harness import Perform
# from ds101.labs.lab09.stages import cluster_of
#
# nodes = cluster_of(RecoveringReplica, {"SERVERS": ("n3", "n4", "n5")})
# with Simulation(nodes, seed=1, latency=0.002) as world:
#     world.run({"ada": [Call("n2", Perform("put", "seat", "Ada"), timeout=1)]})
#     world.crash("n3")
#     (call,) = world.run({"bob": [Call("n2", Perform("get", "seat"), timeout=1)]})
#     print(call.reply, world.state("n1")["view"])
# ```
#
# Bob should read "Ada", and n4 should be the primary of view 2. The gateway makes up to eight attempts, even if the
# call has timed out in the meantime, and `call.reply` is `None` after a timeout. For `Replica`, add `"BACKUPS": "first"` to the dictionary so that no new
# backup joins. For `Store`, add `"BACKUPS": "never"` and leave out the crash.

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. Faster reads.** A colleague wants the primary to answer gets from its own memory whenever it has heard from the
# view service within the last second. Describe a run in which this returns a stale value. What would have to change
# for the idea to be safe?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-local-reads", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The primary hears from the view service and is then partitioned from it. A few periods later, the backup is promoted
# and acknowledges a put. A get that reaches the old primary within the same second returns the value from before that
# put. To make this safe, the view service must promise not to promote the backup until the second has passed, counted
# from when the primary sent its heartbeat. Such a promise is a lease. It requires clocks that run at nearly the same
# rate, and every failover must wait for it to expire.

# %% [markdown]
# **2. The view service.** Suppose that the view service crashes and stays down. What continues to work, and what does
# not? Why can you not simply give it a backup of its own, using the protocol of this lab?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-view-service", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The current primary and backup keep serving requests, because no request involves the view service. However, the view
# can no longer change, so the store stops as soon as either of them fails. Replicating the view service in the same way
# would require another view service to decide which of its two copies is the primary, which only moves the problem.
# Real systems run it on three or more nodes that decide by majority, using a consensus protocol.

# %% [markdown]
# ## Summary
#
# - The primary orders all requests and replies only after the backup has them, so an acknowledged write survives a
#   failover.
# - A view service decides who the primary is. Messages carry a view number, so that servers can reject those from other
#   views.
# - A deposed primary may not know that it has been replaced. It must consult its backup even for a read.
# - The deduplication table is part of the replicated state, and state transfer must include it.
# - The view service is a single point of failure. [Chapter 08](../../course/08-consensus.ipynb) shows how a majority of
#   nodes can take its place.
#
# ## Sources
#
# - P. Alsberg and J. Day, "A Principle for Resilient Sharing of Distributed Resources," ICSE 1976. An early description
#   of primary-backup replication.
# - R. van Renesse and F. Schneider, "Chain Replication for Supporting High Throughput and Availability," OSDI 2004.
#   Arranges any number of replicas in a chain, which a separate service reconfigures.
# - D. Scales, M. Nelson and G. Venkitachalam, "The Design of a Practical System for Fault-Tolerant Virtual Machines,"
#   ACM SIGOPS Operating Systems Review 44(4), 2010. Applies the technique to whole virtual machines.
# - The division into a view service and a key-value store follows the primary-backup lab of MIT's course 6.824.
