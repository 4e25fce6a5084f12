# %% [markdown]
# ## The story
#
# Noor runs the donation counter for a radio fundraiser. Five cities collect donations, each with its own server, and
# the servers report every donation to one another. At noon, the link between two cities becomes unreliable, and their
# servers start retransmitting. That evening, the website thanks the listeners for 149,000 euros. The bank account holds
# 124,000.
#
# No money was stolen, and no server crashed. Every message was accurate, but some of them arrived twice.
#
# *What should the servers send each other so that neither duplicates nor the order of the messages can affect the
# total?*

# %%
from ds101.labs.lab11 import counted_twice

counted_twice()

# %% [markdown]
# ## Primer: replication without coordination
#
# In both diagrams, Ada donates 100 euros at n1, and n1's message reaches n2 twice. In the first run, the message
# describes an *operation*, "add 100", and n2 applies it twice. In the second, it describes n1's *state*, "I have
# counted 100 so far", and the duplicate changes nothing.
#
# Some applications need neither a leader nor consensus. Any replica may accept an update, as long as all replicas
# eventually agree. In this lab, you achieve that eventual consistency by combining the gossip protocol of
# [Chapter 09](../../course/09-architectures.ipynb) with the conflict-free replicated data types (CRDTs) of
# [Chapter 06](../../course/06-replication-and-consistency.ipynb).
#
# Each replica runs as an operating-system process and gossips over TCP sockets. You will operate five such processes
# after Tasks 1 and 3. Large clusters run the same code in simulations.
#
# ### Gossip spreads the state
#
# In each round, every node sends its state to one other node, chosen at random. After one round, two nodes know a new
# piece of information, then about four, and then about eight. The growth slows near the end, when most messages go to
# nodes that already know. Reaching all of *n* nodes takes about log₂ *n* + ln *n* rounds, which is about 17 rounds for
# a thousand nodes. Gossip needs no acknowledgments, because later rounds make up for any message that is lost.
#
# A node that receives another node's state *merges* it into its own. In Task 1, the state is a set, and merging takes
# the union.
#
# ### System model
#
# There is a fixed set of at least two nodes, which all know each other's names. A node may pause or crash at any
# moment, even between two storage writes of one handler, and it restarts with its storage intact. A handler's messages
# leave when it returns. Messages between nodes may be lost, duplicated and reordered, and a copy may arrive arbitrarily
# late, even after its receiver has restarted. The network may be partitioned in one or both directions, for any length
# of time, but all faults eventually end. A client's request arrives at most once. Clocks run at the same rate, and
# there are no Byzantine faults.

# %% [markdown]
# ## The API
#
# Task 1 uses these messages:
#
# | Message | Meaning | Reply |
# |---|---|---|
# | `Tell(news)` | A client reports a news item, which is a string. | `Done()` |
# | `Look()` | A client reads this node's current value. | `Seen(items)` with a list of strings |
# | `Gossip(state)` | A node sends its state to a peer. You choose the format, which can combine numbers, strings, Booleans, `None`, lists, tuples, sets and dicts. | None required |
#
# All three tasks require availability: a running node replies to every request at once, even during a partition.
# It never waits for a peer, and it answers `Look` from its own state, which includes every update that it has
# acknowledged.
#
# Your nodes inherit from `Peer` and can use the following:
#
# | Name | Description |
# |---|---|
# | `self.set_timer(Round(), after=self.PERIOD)` | Schedules the next round. The checks vary `PERIOD`, so do not hard-code its value. |
# | `self.random` | A random number generator, as in `self.random.choice(self.peers)`. Python's `random` module is not allowed, because runs must be reproducible. |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Runs when the node starts and after every restart. A crash erases everything except `self.storage`. |
# | `@on(Message)`, `@on(Timer)` | Declares a handler, which is called as `handler(self, message, sender)` or `handler(self, timer)`. Its return value is ignored. |
# | `self.id`, `self.peers` | This node's name, and the names of the other nodes. |
# | `self.send(to, message)` | Sends a message to a node, or a reply to a client: `self.send(client, Done())`. |
# | `self.storage` | A dictionary that survives crashes. An assignment to a key is durable when it returns. A read returns a copy, so assign it back after a change. |
# | `check("lab11", ...)` | Shows which steps of a task work, runs the graded checks in simulations and on real processes, and explains any failure. |
#
# You may also define your own messages by subclassing `ds101.Message`, for example to exchange digests or deltas. The
# clients ignore them.
# </details>
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.

# %%
from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab11 import Add, Count, Done, Gossip, Look, Peer, Remove, Round, Seen, Tell, Total, spread

# %% [markdown]
# ## Task 1 · Spread news by gossip
#
# Write `Rumor`, which replicates a set of news items. A client reports an item to one node with `Tell`, and gossip
# spreads it to all the others, even if many messages are lost. No node crashes in this task, but the next two tasks
# inherit your `start` and `gossip` methods and do include crashes.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Rumor -->
#
# <details><summary>Exact rules</summary>
#
# The check sends `Tell` requests, some of which repeat an item, to a cluster of up to 60 nodes, and drops a third of
# the messages between nodes. In all three tasks, a small cluster can have hundreds of updates and stay partitioned for
# hundreds of rounds.
#
# - *Logarithmic dissemination.* All *n* nodes must list each item, exactly once, within 21 + 4⌈log₂ *n*⌉ rounds of the
#   last request, pause or partition.
# - *Message complexity.* Each node may send at most two messages to other nodes per round, averaged over any 30 rounds,
#   and two more for each `Tell` that it receives. Replies count, with one exception: a node that contacts one random
#   peer per round may always reply once to each peer that contacts it (push-pull gossip). A central hub is not allowed.
# </details>


# %% nbgrader={"grade": false, "grade_id": "rumor", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Rumor(Peer):
    """A replica of a grow-only set of news items,
    which it spreads by gossip."""

    def start(self):
        """Load the state from storage and schedule the first round."""
        ### BEGIN SOLUTION
        self.state = dict(self.storage.get("state", {}))
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Tell)
    def hear(self, tell: Tell, client):
        """Record the news item and reply with Done."""
        ### BEGIN SOLUTION
        self.learn({tell.news: True})
        self.send(client, Done())

    def learn(self, state):
        """Merge another state into this node's state by taking their union."""
        self.keep({**self.state, **state})

    def keep(self, state):
        """Replace the state, both in storage and in memory."""
        self.storage["state"] = state
        self.state = state
        ### END SOLUTION

    @on(Round)
    def gossip(self, timer: Round):
        """Send this node's state to one randomly chosen peer,
        and schedule the next round."""
        ### BEGIN SOLUTION
        self.send(self.random.choice(self.peers), Gossip(self.state))
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Gossip)
    def listen(self, gossip: Gossip, peer):
        """Merge a peer's state into this node's state."""
        ### BEGIN SOLUTION
        self.learn(gossip.state)
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with Seen, listing each known news item once."""
        ### BEGIN SOLUTION
        self.send(client, Seen(sorted(self.state)))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-rumor", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 1111, 1
### END HIDDEN TESTS
check("lab11", Rumor, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Try it on paper with eight nodes, one of which knows the news. In each round, every node that knows it informs one
# other node. At best, how many know it after three rounds?
# </details>
# <details><summary>Hint 2</summary>
#
# If every node always contacts its next neighbor, 60 nodes need 59 rounds. If every node contacts all the others, each
# round costs 3,540 messages. A random choice avoids both problems.
# </details>
# <details><summary>Hint 3</summary>
#
# Choose the peer with `self.random.choice(self.peers)`. Keep the news items in a set, or as the keys of a dict, and
# merge with the union operator `|`. If you put the merge in a method of its own, the next two tasks can override it.
# </details>

# %% [markdown]
# ### Operate your cluster
#
# Once the check passes, the next cell starts your `Rumor` as five processes, slowed to one round per second. Each row
# shows the news that its node knows. Task 1 does not require storage, so a node that you kill may forget its news. In a
# terminal, `ds101 run lab11` starts the same service. Predict each result before you try it.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab11", Rumor)

# %% [markdown]
# **1.** Press **Tell** to give n1 a news item. How many seconds will it take to reach all five nodes?
#
# <details><summary>Explanation</summary>
#
# It usually takes two to six seconds. The primer's estimate is log₂ 5 + ln 5, or about four rounds. Another item will
# probably take a different route, because the peers are chosen at random.
# </details>
#
# **2.** **Cut off** n4 and n5, which can then reach only each other, and **Tell** n5 `concert`. When n4 knows it,
# **Pause** n5 and let n4 **Rejoin**. Will the news reach the others without its source?
#
# <details><summary>Explanation</summary>
#
# Yes. n4 gossips everything that it knows, so the source no longer matters. Reaching n4 may take a while, because three
# quarters of n5's messages go to the other side of the partition and are lost.
# </details>

# %% [markdown]
# ## Task 2 · Build a replicated counter
#
# Noor's counter needs a more careful merge than the news did.
#
# ### Merging makes the replicas converge
#
# Messages can arrive late, repeatedly and in any order, so the merge function must have three properties:
#
# | Property | Definition | Why it matters |
# |---|---|---|
# | **Commutative** | `merge(a, b) == merge(b, a)` | States can arrive in any order. |
# | **Associative** | `merge(merge(a, b), c) == merge(a, merge(b, c))` | A state can arrive directly or already merged into another node's state. |
# | Idempotent | `merge(a, a) == a` | A state can arrive more than once. |
#
# Set union has all three properties, and so does the maximum of two numbers. Addition is commutative and associative
# but not idempotent, which is why Noor's total was too high.
#
# Local updates must also make the state grow, in the sense that merging the old state with the new one gives the new
# one. Otherwise, a delayed message could undo an update. A data type that follows these rules is a state-based CRDT.
# Replicas that have seen the same updates are guaranteed to be in the same state.
#
# ### A worked example
#
# A **grow-only counter**, or G-Counter, has one entry *per node*, which holds the amount that this node has counted. A
# node increases only its own entry. Merging takes the maximum of each entry, and the value of the counter is the sum of
# all entries.
#
# | Step | State of n1 | State of n2 | Totals at n1 and n2 |
# |---|---|---|---|
# | n1 counts 100, and n2 counts 30. | `{n1: 100}` | `{n2: 30}` | 100 and 30 |
# | n1 gossips to n2. | `{n1: 100}` | `{n1: 100, n2: 30}` | 100 and 130 |
# | The same message arrives again. | `{n1: 100}` | `{n1: 100, n2: 30}` | 100 and 130 |
# | n1 counts 5 more. | `{n1: 105}` | `{n1: 100, n2: 30}` | 105 and 130 |
# | n2 gossips to n1. | `{n1: 105, n2: 30}` | `{n1: 100, n2: 30}` | 135 and 130 |
# | n1 gossips to n2. | `{n1: 105, n2: 30}` | `{n1: 105, n2: 30}` | 135 and 135 |
#
# In the fifth step, n1 receives an outdated value for its own entry, and the maximum discards it.
#
# ### What to write
#
# Write `Tally`, a subclass of your `Rumor`. It is a counter that supports both increments and decrements, which is
# known as a **PN-Counter** (for positive and negative). Clients now send `Count` requests to any node while nodes crash
# and the network is partitioned. In the end, all nodes must report the same total, which includes each acknowledged
# count exactly once. The merge in `Rumor` probably does not suit this state, so you will need a new one.
#
# | Message | Meaning | Reply |
# |---|---|---|
# | `Count(amount)` | A client adds an integer, which may be negative, to the counter. | `Done()` |
# | `Look()` | A client reads the counter at this node. | `Total(amount)` |
#
# After you change a class, rerun the cells below it before an experiment, or if your editor is not JupyterLab.
#
# <!-- steps of Tally -->
#
# <details><summary>Exact rules</summary>
#
# The cluster has at most 11 nodes.
#
# The check tests *counter convergence*. Thirty rounds after the last fault and the last request, all nodes must report
# the same total. That total must include every `Count` that was acknowledged with `Done` exactly once, even if the node
# crashed right after replying. A `Count` that was never acknowledged may be included once or not at all.
# </details>


# %% nbgrader={"grade": false, "grade_id": "tally", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Tally(Rumor):
    """A replicated counter that any node can increase or decrease
    (a PN-Counter)."""

    @on(Count)
    def count(self, count: Count, client):
        """Add the amount, which may be negative, store the new state,
        and reply with Done."""
        ### BEGIN SOLUTION
        up, down = self.state.get(self.id, [0, 0])
        mine = [up + max(count.amount, 0), down + max(-count.amount, 0)]
        self.learn({self.id: mine})
        self.send(client, Done())

    def learn(self, state):
        """Merge each node's sums of increments and decrements. Both only grow, so the larger value is newer."""
        known = dict(self.state)
        for node, (up, down) in state.items():
            my_up, my_down = known.get(node, [0, 0])
            known[node] = [max(up, my_up), max(down, my_down)]
        self.keep(known)
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with the Total of all counts that this node knows about."""
        ### BEGIN SOLUTION
        self.send(client, Total(sum(up - down for up, down in self.state.values())))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-tally", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1112, 1
### END HIDDEN TESTS
check("lab11", Tally, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# The grow-only counter merges by taking the maximum of each entry. Suppose that n1 counts 5 and then -2. Which value of
# n1's entry do the other nodes keep?
# </details>
# <details><summary>Hint 2</summary>
#
# You can represent a number that goes up and down as the difference between two numbers that only grow: the sum of the
# increments and the sum of the decrements.
# </details>
# <details><summary>Hint 3</summary>
#
# Keep both sums for each node, and merge each with `max`. Write the state to `self.storage` before you reply. If a node
# restarted from zero, its peers would remember larger sums for it, and the merge would discard its new counts.
# </details>

# %% [markdown]
# ## Task 3 · Build a replicated set
#
# Suppose that a replica removes an item from a set by simply deleting it. The next merge with a replica that still has
# the item brings it back. The removal must therefore be recorded as new information, in a marker called a
# **tombstone**. Tombstones spread by gossip like any other update. In this task, you decide what exactly a tombstone
# should refer to.
#
# Write `Basket`, another subclass of your `Rumor`. It is a shopping basket that a family edits from several phones. A
# removal cancels only the additions that its node has already seen. If one person removes milk while another
# concurrently adds it, the addition wins, and milk can also be added again later. This CRDT is called an
# **observed-remove set**, or OR-Set. You will again need a suitable merge.
#
# | Message | Meaning | Reply |
# |---|---|---|
# | `Add(item)`, `Remove(item)` | A client adds a string to the basket or removes it. | `Done()` |
# | `Look()` | A client reads the basket at this node. | `Seen(items)` with a list of strings |
#
# <!-- steps of Basket -->
#
# <details><summary>Exact rules</summary>
#
# Nodes crash and the network is partitioned, as in Task 2. Thirty rounds after the last fault and the last request,
# every node must report the same items:
#
# - *Add-wins semantics.* An item is in the basket if it has at least one addition that no removal had observed.
# - *Observed-remove semantics.* An item is not in the basket if it was never added, or if each of its additions was
#   observed by a removal.
#
# An acknowledged `Add` or `Remove` must survive a crash. Any string can be an item. Removing an item that the node does
# not have changes nothing, but you must still reply with `Done`.
# </details>


# %% nbgrader={"grade": false, "grade_id": "basket", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Basket(Rumor):
    """A replicated set in which a removal cancels only the additions
    that it has observed (an OR-Set)."""

    @on(Add)
    def add(self, add: Add, client):
        """Record a new addition of the item,
        distinct from all other additions, and reply with Done."""
        ### BEGIN SOLUTION
        number = sum(name.startswith(f"{self.id}/") for name in self.state)
        self.learn({f"{self.id}/{number}": add.item})
        self.send(client, Done())
        ### END SOLUTION

    @on(Remove)
    def remove(self, remove: Remove, client):
        """Mark every known addition of the item as removed,
        and reply with Done."""
        ### BEGIN SOLUTION
        self.learn({name: None for name, item in self.state.items() if item == remove.item})
        self.send(client, Done())

    def learn(self, state):
        """Merge two maps from tags to items. None is a tombstone, which always wins."""
        removed = {name: None for name, item in self.state.items() if item is None}
        self.keep({**self.state, **state, **removed})
        ### END SOLUTION

    @on(Look)
    def show(self, look: Look, client):
        """Reply with Seen, listing each item in the basket once."""
        ### BEGIN SOLUTION
        self.send(client, Seen(sorted({item for item in self.state.values() if item is not None})))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-basket", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1113, 1
### END HIDDEN TESTS
check("lab11", Basket, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Both n1 and n2 have milk, and n2 removes it during a partition. If they later take the union of their items, the milk
# comes back. What else must n2's state contain?
# </details>
# <details><summary>Hint 2</summary>
#
# If the tombstone says only that milk was removed, milk can never be added again. Give each addition a unique tag, such
# as `n1/3`, and let tombstones refer to tags instead of items.
# </details>
# <details><summary>Hint 3</summary>
#
# Use a dict that maps each tag to its item, or to `None` once it has been removed. In a merge, `None` wins. To get the
# next tag, count the tags that this node has created. They are in storage, so a crash cannot cause a tag to be reused.
# </details>

# %% [markdown]
# ### Operate the basket
#
# The next cell starts your `Basket` as five processes. Wait until all of them show `milk`, and again predict each
# result first.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab11", Basket)

# %% [markdown]
# **1.** **Cut off** n5, and ask it to **Add** `milk` again. Afterward, ask n1 to **Remove** `milk`, and wait until only
# n5 has it. Will the milk stay when you let n5 **Rejoin**?
#
# <details><summary>Explanation</summary>
#
# Yes, and it returns to every node. The removal came later, but n1 had not observed n5's addition, so it canceled only
# the original one.
# </details>
#
# **2.** When all nodes agree, **Kill** n5, and ask n1 to **Remove** `milk` again. Then **Restart** n5 with its old
# storage. Will the nodes end up with milk?
#
# <details><summary>Explanation</summary>
#
# No. This removal observed n5's addition too. n5 may show milk for a few rounds, until the tombstone reaches it.
# </details>

# %% [markdown]
# ## Experiment: how gossip scales
#
# This experiment runs your `Rumor` in a simulation with no message loss. One node receives a news item, and `spread`
# plots the number of nodes that know it after each round, for several cluster sizes.
#
# **Predict.** Use the primer's estimate to calculate the number of rounds for 8, 32 and 128 nodes. With 128 nodes,
# after how many rounds will half of them know the news, and how many more will the other half need? Run the cell, and
# then try other seeds.

# %% tags=["raises-exception"]
NODES = (8, 32, 128)

spread(Rumor, NODES, seed=5)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# Each curve ends in the round in which the last node hears the news. Multiplying the number of nodes by four adds only
# a few rounds. The estimate log₂ *n* + ln *n* gives about 5, 8 and 12 rounds for these sizes, and a single run can
# differ from it by several rounds.
#
# The curves have the S shape of an epidemic. At first, the number of informed nodes nearly doubles in each round, so
# four times as many nodes require just two more doublings. Half of the 128 nodes know the news after about seven
# rounds. One more doubling would reach the rest, but they need about five more rounds, because each of the last few
# nodes must wait until an informed peer happens to choose it.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. Never below zero.** A shop wants an inventory counter that any node can decrease but that never falls below zero.
# Can you build it like `Tally`? Explain why or why not, and describe what it would take.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-stock", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# No. During a partition, two nodes can each see a stock of 1 and sell the last item, and the merged counter is then -1.
# Whether a sale is allowed depends on concurrent sales at other nodes, so the invariant requires coordination. The
# nodes can coordinate before each sale, through a leader or a lock, at the cost of availability during a partition.
# They can also divide the stock in advance, so that each node sells only its own share and coordinates when that share
# runs out.

# %% [markdown]
# **2. Tombstones.** `Basket` keeps a record of every removal forever. What could go wrong if nodes discarded these
# records after a day? When is it safe to discard one?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-memory", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# A node that was offline for two days still has the item and gossips it when it returns. The other nodes no longer have
# the tombstone, so they treat it as a new addition, and the item reappears everywhere. A tombstone can be discarded
# once every node is known to have received it and no older message that contains the addition can still arrive. This
# requires acknowledgments from all nodes, so a single unreachable node blocks the cleanup until it returns or is
# removed from the cluster.

# %% [markdown]
# ## Summary
#
# - Gossip reaches *n* nodes in O(log *n*) rounds with high probability. Each node sends one message per round, and no
#   node is in charge.
# - A state-based CRDT sends its state instead of its operations. Its merge is commutative, associative and idempotent,
#   so reordered and duplicated messages do no harm.
# - A grow-only counter has one entry per node. A PN-Counter combines two grow-only counters, one for increments and one
#   for decrements.
# - An observed-remove set gives each addition a unique tag and records removals as tombstones. Apache Cassandra also
#   uses tombstones for deletions, and deleted data can reappear there if a replica misses a tombstone until after it
#   has expired.
# - CRDTs guarantee convergence, but an invariant such as "never below zero" still requires coordination.
#
# ## Sources
#
# - A. Demers and others, "Epidemic Algorithms for Replicated Database Maintenance," PODC 1987. Analyzes how quickly
#   gossip spreads updates, and discusses tombstones under the name "death certificates."
# - M. Shapiro, N. Preguiça, C. Baquero and M. Zawirski, "Conflict-free Replicated Data Types," SSS 2011. Gives the
#   conditions under which replicas converge.
# - M. Shapiro, N. Preguiça, C. Baquero and M. Zawirski, *A Comprehensive Study of Convergent and Commutative Replicated
#   Data Types*, INRIA Research Report 7506, 2011. Specifies the G-Counter, the PN-Counter, the OR-Set and many others.
