# %% [markdown]
# ## The story
#
# Nadia runs the departure boards at a train station. Two servers can update the boards, and a lock decides which of
# them is allowed to. At 8:14, server n1 held the lock and began to send the update *Platform 4*. Then its machine
# froze.
#
# The lock had a time limit, so it passed to server n2, which wrote *Platform 9*. Eleven seconds later, n1's machine
# resumed and finished sending its message. Two hundred people walked to platform 4 and watched their train leave from
# platform 9.
#
# Nadia checks the logs of the lock service. It worked correctly: the lock never had two holders.
#
# *Which part of the system could have stopped the old update?*
#
# Your store, lock service and holders will run as operating-system processes that talk over TCP sockets.

# %%
from ds101.labs.lab06 import late_text

late_text()

# %% [markdown]
# ### What the diagrams show
#
# Follow the long arrow from n1 to the store. The write leaves while n1 holds the lock, but it arrives after n2 has
# acquired the lock and written a newer value. In the bad run, the store accepts it and shows the wrong platform. In the
# good run, the store notices that token 1 is lower than token 2, which it has already seen, and refuses the write. Both
# diagrams are illustrations, with only the relevant fields of each message.
#
# In this lab, you build all three parts of the good run: the store, the lock service and the lock holder.

# %% [markdown]
# ## Primer: leases and fencing tokens
#
# An ordinary lock stays locked until its holder releases it. If the holder crashes, every other node waits forever. A
# **lock service** avoids this by granting a lease, which is a lock with a time limit (Gray and Cheriton 1989). A holder
# that needs more time sends a **lease renewal** before the limit. If the holder crashes, the renewals stop, the lease
# expires, and the service grants the lock to the next node in line.
#
# ### Why a lease is not enough
#
# A holder can check its clock, find that the lease is valid, and then be suspended for several seconds by a garbage
# collection or a virtual machine migration. Such a **process pause** can occur between any two instructions. The
# network can also delay a write that was sent in time. In both cases, the write reaches the store after the lease has
# expired, so the store has to protect itself.
#
# We call the period from a node's first grant to the release or expiry of its lease a *turn*. For each turn, the
# service issues a fencing token, a number that is higher than all earlier tokens. The holder includes its token in
# every write, and the store refuses any write whose token is lower than one that it has already accepted. In Google's
# Chubby lock service, a *sequencer* serves the same purpose (Burrows 2006).
#
# ### System model
#
# - There is one lock service, one store, and a fixed set of nodes that want the lock. We call these nodes holders, even
#   while they wait. Clients ask a holder to write for them.
# - Any node may pause, or crash and restart. A crash erases its attributes and timers but not `self.storage`. It can
#   occur after any assignment to `self.storage`, and again during recovery. A handler's messages leave one by one after
#   it returns, so a crash can also occur when none or only some of them have been sent.
# - The network may lose, duplicate, reorder and delay messages, and it may be partitioned. An old message can arrive
#   much later, even after a restart. A client's request to a holder arrives at most once.
# - Clocks may show different times, from 0 upward, but they never jump, and no clock runs more than `DRIFT` times as
#   fast as another.
# - All nodes have the same settings. `LEASE`, the length of a lease, is between 0.2 and 8 seconds, and `DRIFT` is
#   between 1 and 2. `RENEWAL`, the interval between two requests for the lock, is at least 0.05 seconds and at most a
#   third of `LEASE / DRIFT`.
# - There are no Byzantine faults.

# %% [markdown]
# ## The API
#
# Your three classes extend `Server`. Each task introduces the messages and timers that it needs.
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Your method that runs when the node starts, and again after each crash. |
# | `@on(Message)`, `@on(Timer)` | Mark a method as a handler: `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.send(to, message)` | Send a message to a node or a client. It leaves when the handler returns. |
# | `self.set_timer(timer, after=seconds)` | Set a timer, replacing an equal timer that is already set. |
# | `self.cancel_timer(timer)` | Cancel a timer. |
# | `self.storage` | A dictionary that survives crashes. An assignment to a key is durable when it returns. |
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# You may also define your own messages by subclassing `ds101.Message`. The course's nodes and clients ignore the types
# that you define, and they never answer them. If you subclass a given message, they treat it as that message and drop
# the fields that you added.
# </details>
#
# After each task, `check("lab06", ...)` shows which steps work, runs the graded checks, and shows a counterexample if a
# property fails. After you change your code, rerun the cells below it before an experiment, or if your editor is not
# JupyterLab.

# %%
from ds101 import Cluster, on
from ds101.labs import NotYet, check
from ds101.labs.lab06 import (
    LOCK,
    STORE,
    Acquire,
    Granted,
    LeaseOver,
    Read,
    Refused,
    Release,
    RenewalDue,
    Save,
    Server,
    Text,
    Write,
    Written,
)

# %% [markdown]
# ## Task 1 · A fenced store
#
# Write the `Store`, which holds a single string and refuses writes with a stale fencing token, even after a crash. It
# knows nothing about leases or clocks and only compares tokens.
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Write(text, token, client)` | holder → store | Write this text on behalf of `client`. |
# | `Written(client)`, `Refused(client)` | store → holder → client | The write was accepted, or it was refused. |
# | `Read()`, `Text(text)` | client → store, and back | Read the latest text, which is `""` before the first write. |
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Store -->
#
# <details><summary>Exact rules</summary>
#
# - *Fencing.* The store refuses a write whose token is lower than that of any write it has accepted, even after a
#   crash. A write that a crash interrupts counts as accepted if its text is stored.
# - *Durable writes.* It replies to every request. It accepts every write unless it has received a higher token, so a
#   holder can write many times with the same token. A read returns the most recently accepted text, even after a crash.
# </details>


# %% nbgrader={"grade": false, "grade_id": "store", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Store(Server):
    """A store for one string that refuses writes with a stale fencing token,
    even after a crash."""

    @on(Write)
    def write(self, request: Write, holder):
        """Store the text and reply Written,
        or reply Refused if the token is stale. Both name request.client."""
        ### BEGIN SOLUTION
        if request.token < self.storage.get("token", 0):
            self.send(holder, Refused(request.client))
            return
        self.storage["token"] = request.token
        self.storage["text"] = request.text
        self.send(holder, Written(request.client))
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, client):
        """Reply with a Text that contains the most recently accepted text."""
        ### BEGIN SOLUTION
        self.send(client, Text(self.storage.get("text", "")))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2061, 1
### END HIDDEN TESTS
check("lab06", Store, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Trace three writes on paper, with tokens 7, 8 and 7. Which number does the store need in order to handle the third?
# Now suppose that it crashes and restarts just before that write. Where must the number be kept?
# </details>
# <details><summary>Hint 2</summary>
#
# Keep both the text and the highest accepted token in `self.storage`. To read a key that may not exist yet, give a
# default, as in `self.storage.get("token", 0)`.
# </details>
# <details><summary>Hint 3</summary>
#
# A crash can occur between two assignments to `self.storage`. Which partial update is harmless: the new text with the
# old token, or the old text with the new token?
# </details>

# %% [markdown]
# ## Task 2 · The lock service
#
# The store relies on the tokens that the lock service issues. The service must also decide when a turn is over.
#
# ### When does a lease expire?
#
# The service and the holder each measure the lease on their own clock. The clocks may show different times, which does
# no harm as long as we never compare a reading of one with a reading of the other. They may also run at slightly
# different rates, which is called **clock drift**. We assume that no clock runs more than `DRIFT` times as fast as any
# other.
#
# Mutual exclusion requires the holder to stop using the lock before the service gives it to another node. Two rules
# guarantee this:
#
# 1. The service measures the lease from the moment when it *grants* the request, which cannot be before the request
#    arrives. The holder measures it from the moment when it *sent* that same request. However long the messages take,
#    the holder starts counting first.
# 2. The service waits for `LEASE` seconds on its clock, and the holder stops after `LEASE / DRIFT` seconds on its own.
#    Even if the service has the fastest possible clock, it does not finish counting before the holder does.
#
# ### A worked example
#
# Let `LEASE` be 10 seconds and `DRIFT` be 1.25, so a holder trusts a lease until 8 seconds after it sent the request.
# Nodes send a request every 5 seconds, and each message takes 1 second. To keep the numbers simple, all clocks happen
# to agree.
#
# | Time | Event | n1 may write until | The service reserves the lock for n1 until |
# |---|---|---|---|
# | 0 | n1 requests the lock. | | |
# | 1 | The request arrives, and the service grants the lock with token 7. | | 11 |
# | 2 | The grant reaches n1. | 8 | 11 |
# | 3 | A network partition isolates n1, so its renewals will be lost. | 8 | 11 |
# | 6 | n2 requests the lock and has to wait. | 8 | 11 |
# | 8 | n1 starts refusing its clients' writes. | | 11 |
# | 11 | The lease expires, and the service grants the lock to n2 with token 8. | | |
# | 12 | The grant reaches n2. It answers the request sent at 6, so n2 may write until 14 unless it renews. | | |

# %%
from ds101.labs.lab06.pictures import lease_timeline

lease_timeline()

# %% [markdown]
# Each holder's solid bar lies inside the period for which the service has reserved the lock for it. (The picture omits
# n2's renewals, which would extend both of its bars.) In the shaded interval, from 8 to 12 seconds, no node may write.
# A lease gives up some availability to ensure that two holders never overlap.
#
# ### The API for this task
#
# | Name | Description |
# |---|---|
# | `self.LEASE`, `self.RENEWAL` | The length of a lease and the interval between two requests for the lock, in seconds. |
# | `self.DRIFT` | The maximum ratio between the rates of two clocks. The checks vary all three settings, so do not hard-code them. |
# | `self.now()` | Read this node's clock, in seconds. The clock keeps running while the node is down. |
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Acquire(asked_at)` | holder → service | Acquire or renew the lock. `asked_at` is the time on the holder's clock. |
# | `Granted(token, asked_at)` | service → holder | The lease is granted. `asked_at` is copied from the request. |
# | `Release(token)` | holder → service | End the turn that has this token. |
# | `LeaseOver()` | the service's timer | The current lease has expired. |
#
# ### What to write
#
# Write the `LockService`, which leases the lock to one node at a time and gives each turn a higher token. A node that
# wants the lock sends `Acquire` every `RENEWAL` seconds, both while it waits and while it holds the lock, so a lost
# request is soon repeated. The service replies only when it grants the lock, and each `Granted` carries the `asked_at`
# of that node's latest request, which is the one that arrived last. The starter code and the reports call these nodes
# the service's clients.
#
# <!-- steps of LockService, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# The checks use up to ten holders.
#
# - *Mutual exclusion.* After a grant, no other node gets the lock for `LEASE` seconds, even if the service crashes,
#   unless the holder releases that turn.
# - *Monotonic fencing tokens.* Tokens are positive integers. Each turn gets a higher token than all earlier turns, even
#   after a crash or if the same node had the previous turn. A renewal keeps its token.
# - *FIFO fairness.* Only waiting nodes get a turn, in the order of their first requests. A crash may erase the queue.
# - *Lock liveness.* The service grants a renewal or a free lock at once. After each start, it may wait for `LEASE`
#   seconds, while it queues requests.
# </details>


# %% nbgrader={"grade": false, "grade_id": "lock-service", "locked": false, "schema_version": 3, "solution": true, "task": false}
class LockService(Server):
    """A service that leases the lock to one client at a time,
    in FIFO order."""

    def start(self):
        """Initialize the service. After a crash,
        a client may still hold a lease that was granted earlier."""
        ### BEGIN SOLUTION
        self.holder = "unknown"
        self.waiting = {}  # Maps each waiting client, in FIFO order, to its latest asked_at.
        self.set_timer(LeaseOver(), after=self.LEASE)
        ### END SOLUTION

    @on(Acquire)
    def acquire(self, request: Acquire, client):
        """Renew the holder's lease with the same token.
        Queue any other client, and grant the lock if it is unheld.

        A waiting client keeps its position when it retries.
        A grant repeats the asked_at of its latest request.
        """
        ### BEGIN SOLUTION
        if client == self.holder:
            self.grant(client, request.asked_at)
        else:
            self.waiting[client] = request.asked_at
            if self.holder is None:
                self.next_turn()
        ### END SOLUTION

    @on(Release)
    def release(self, release: Release, client):
        """End the current turn,
        unless the message belongs to an earlier turn."""
        ### BEGIN SOLUTION
        if release.token == self.storage.get("token"):
            self.next_turn()
        ### END SOLUTION

    @on(LeaseOver)
    def take_back(self, timer: LeaseOver):
        """End the current turn: the holder has not renewed its lease in time,
        so the lock is free."""
        ### BEGIN SOLUTION
        self.next_turn()

    def next_turn(self):
        """Grant the lock, with a new token, to the client that has waited longest."""
        self.holder = next(iter(self.waiting), None)
        if self.holder is not None:
            self.storage["token"] = self.storage.get("token", 0) + 1
            self.grant(self.holder, self.waiting.pop(self.holder))

    def grant(self, client, asked_at):
        """Grant a lease that starts now."""
        self.send(client, Granted(self.storage["token"], asked_at))
        self.set_timer(LeaseOver(), after=self.LEASE)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-lock-service", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2062, 1
### END HIDDEN TESTS
check("lab06", LockService, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# The service needs to know three things: the current holder, the waiting nodes, and the last token. Work out how each
# of the events `Acquire`, `Release` and `LeaseOver` changes them.
# </details>
# <details><summary>Hint 2</summary>
#
# Suppose that the service crashes while n1 holds the lock, and restarts immediately. To which node could it safely
# grant the lock now? How long must it wait before it can grant the lock to any node? Which of the three things from
# hint 1 must be in `self.storage`?
# </details>
# <details><summary>Hint 3</summary>
#
# Two helper methods keep the code short. `grant(client, asked_at)` sends `Granted` and sets the `LeaseOver` timer.
# `next_turn()` removes the first node from the queue, stores the next token, and calls `grant`. A dict works well as
# the queue, because it keeps its keys in insertion order even when you replace a value.
# `next(iter(self.waiting), None)` returns its first key.
# </details>

# %% [markdown]
# ## Task 3 · The lease holder
#
# Write the `Holder`, which writes to the store on behalf of its clients while it has a valid lease, and otherwise
# refuses their requests at once. It always wants the lock and never sends `Release`. The graded checks also run it with
# your own store and lock service, so **finish Tasks 1 and 2 first**.
#
# The holder follows the two rules for expiry from Task 2. `LOCK` and `STORE` are the addresses of the lock service (n8)
# and the store (n9). You need one more message and one more timer:
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Save(text)` | client → holder | Write this text to the store. The reply is `Written` or `Refused`. |
# | `RenewalDue()` | a holder's timer | It is time to send the next `Acquire`. |
#
# <!-- steps of Holder, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Lease expiry.* The holder sends a `Write` only within `LEASE / DRIFT` seconds of sending a request that was
#   granted, and it uses that grant's token.
# - *Holder responsiveness.* It sends `Acquire` when it starts and then every `RENEWAL` seconds. It forwards each `Save`
#   immediately if any grant is still valid, and otherwise replies `Refused`. It relays the store's replies unchanged.
#
# With your store, your lock service and up to four holders:
#
# - *End-to-end fencing.* After accepting a write from one turn, the store accepts none from an earlier turn. No two
#   nodes write with the same token.
# - *End-to-end liveness.* Four lease periods after the last fault, one of the holders accepts writes.
# </details>


# %% nbgrader={"grade": false, "grade_id": "holder", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Holder(Server):
    """A node that writes for its clients only while it is certain
    that it holds the lock."""

    def start(self):
        """Start without a lease, and request the lock."""
        ### BEGIN SOLUTION
        self.token, self.until = 0, 0.0  # The lease's token, and its expiry on this node's clock.
        self.ask(RenewalDue())
        ### END SOLUTION

    @on(RenewalDue)
    def ask(self, timer: RenewalDue):
        """Send Acquire, whether or not this node holds the lock,
        and repeat after RENEWAL seconds."""
        ### BEGIN SOLUTION
        self.send(LOCK, Acquire(self.now()))
        self.set_timer(timer, after=self.RENEWAL)
        ### END SOLUTION

    @on(Granted)
    def hold(self, granted: Granted, service):
        """Trust the lease until LEASE / DRIFT seconds after it was requested.
        Grants may arrive out of order."""
        ### BEGIN SOLUTION
        until = granted.asked_at + self.LEASE / self.DRIFT
        if until > self.until:
            self.token, self.until = granted.token, until
        ### END SOLUTION

    @on(Save)
    def save(self, request: Save, client):
        """Send the store a Write for this client if the lease is valid.
        Otherwise, reply Refused."""
        ### BEGIN SOLUTION
        if self.now() < self.until:
            self.send(STORE, Write(request.text, self.token, client))
        else:
            self.send(client, Refused(client))
        ### END SOLUTION

    @on(Written, Refused)
    def report(self, answer: Written | Refused, store):
        """Relay the store's reply to the client that it names."""
        ### BEGIN SOLUTION
        self.send(answer.client, answer)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-holder", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2063, 1
### END HIDDEN TESTS
check("lab06", Store, LockService, Holder, only="Holder", seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# In Task 2's worked example, n1 starts refusing writes at 8 seconds. What does it need to know to compute that time,
# and which message provides it?
# </details>
# <details><summary>Hint 2</summary>
#
# Put `self.now()` in each request, and the grant will bring it back. You therefore don't need to remember when you sent
# each request, and a delayed grant automatically leaves you less time. If two grants arrive out of order, which one
# should count?
# </details>
# <details><summary>Hint 3</summary>
#
# Keep two attributes: `self.token`, and `self.until`, the time on your clock at which you stop trusting the lease. A
# grant updates both if `asked_at + LEASE / DRIFT` is later than `self.until`. Before each write, compare `self.now()`
# with `self.until`.
# </details>

# %% [markdown]
# ## Experiment: a delayed write
#
# Now replay Nadia's morning with your code, running as four real processes. Whichever of n1 and n2 gets the lock first
# sends *Platform 4* and is partitioned from the lock service. The experiment emulates the frozen machine by holding
# that write back in the network. After `LATE` seconds, a client asks the other node to write *Platform 9*, and then the
# first write is released.
#
# **Predict.** A lease lasts 0.5 seconds. With `LATE = 1.0`, which of the two writes is accepted, and what does the
# store show at the end? What changes with `LATE = 0.2`? Run the cell with both values.

# %% tags=["raises-exception"]
LATE = 1.0

deployment = {LOCK: LockService, "n1": Holder, "n2": Holder, STORE: Store}
with Cluster(deployment) as world:
    print("Process IDs:", world.processes)
    arrival = ("deliver", "Granted")
    world.wait_until(
        lambda: arrival in [(event.kind, event.type) for event in world.trace],
        timeout=10,
    )
    old = next(event.dst for event in world.trace if event.type == "Granted")
    new = "n2" if old == "n1" else "n1"
    with world.hold_back(old, STORE), world.partition([old], [LOCK]):
        text = world.start(old, Save("Platform 4"))
        world.wait(LATE)
        print(f"Platform 9, by {new}:", world.call(new, Save("Platform 9")))
    print(f"Platform 4, by {old}:", text.result())
    print("the store shows:    ", world.call(STORE, Read()))

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With `LATE = 1.0`, the first lease has expired and the other node holds the lock with a higher token. The store
# accepts *Platform 9* and then refuses the delayed write.
#
# With `LATE = 0.2`, the first lease is still valid, even though its holder can no longer reach the service. The other
# node refuses its client's request, and the store accepts *Platform 4*. (On a very busy machine, the lease may expire
# in this case too.)
#
# To see what Nadia saw, temporarily make your store accept every token, and run the experiment again with `LATE = 1.0`.
# </details>

# %% [markdown]
# ## Reflection
#
# These questions are graded manually. Answer each in a few sentences, without code. Double-click *YOUR ANSWER HERE* to
# edit the cell.
#
# **1. Two safeguards.** The store refuses stale tokens anyway, so why should a holder also stop when its lease expires?
# Name an action that a holder could take and that no store could refuse.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-two-guards", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The store knows only the tokens that it has seen. Until the new holder's first write, it would still accept writes
# from the old holder. In addition, many actions involve no resource that checks tokens, such as printing a ticket,
# sending an email or opening a door. For these, the holder's own expiry check is the only safeguard, and even that
# fails if the holder is paused between checking its clock and acting.

# %% [markdown]
# **2. A faulty clock.** Suppose that the lock service's clock runs twice as fast as it should, which violates the bound
# on clock drift. Which of this lab's properties still hold, and why? What do clients observe?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-clock", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The service lets leases expire in half the time, so it can grant the lock to a second node while the first still
# trusts its lease. Mutual exclusion then holds only by the service's own clock: two nodes can both believe that they
# hold the lock. Tokens still increase and the store still compares them, so fencing holds, because its argument does
# not depend on any clock. Clients of the old holder may have their writes refused by the store, even though their node
# believes that its lease is valid.

# %% [markdown]
# **3. Releasing the lock.** Your holder keeps the lock for as long as it can. Suppose that it could also give up its
# turn: it sends `Release` and stops writing, but keeps sending `Acquire` to get another turn later. What happens if the
# `Release` is lost? What if a `Granted` is in flight when the holder sends the `Release`?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-giving-back", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# If the `Release` is lost, the service treats the next `Acquire` as a renewal. It keeps extending a turn that the
# holder has abandoned, and no other node ever gets the lock. The holder must therefore repeat the `Release` whenever it
# is granted a token that it has already released. If a `Granted` is in flight, the holder could start trusting the
# released lease again while the next node holds the lock. It must remember the released token and never use a grant
# with that token.

# %% [markdown]
# ## Summary
#
# - A lease expires unless it is renewed, so a crashed holder cannot block the system forever. The cost is a period in
#   which no node can use the lock.
# - Leases need a bound on clock drift, but they do not need synchronized clocks. The holder counts from the time it
#   sent its request and stops early, so it finishes before the lock service does.
# - A lock service that restarts must respect any lease that it granted before the crash, and it must never reuse a
#   token for a new turn.
# - No clock can protect against a process pause or a delayed message. A fencing token lets the store itself reject
#   writes from an earlier turn, without any assumption about timing.
#
# ## Sources
#
# - C. G. Gray and D. R. Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache
#   Consistency," SOSP 1989. This paper introduced leases.
# - M. Burrows, "The Chubby Lock Service for Loosely-Coupled Distributed Systems," OSDI 2006. Section 2.4 describes
#   sequencers and the lock-delay.
# - M. Kleppmann, "How to Do Distributed Locking," blog post, 2016. It shows how a process pause breaks a lock that has
#   no fencing tokens.
