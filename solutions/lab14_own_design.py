# %% [markdown]
# ## The story
#
# Mara's box office has become a ticket agency for a whole country. Her store from lab13 never loses a sale, but every
# look at a seat map is written to five disks, and one group of servers has to hold every seat. She asks you for a new
# store, and she does not care how it works.
#
# *Can you design a replicated store yourself, make it fast, and spread it over several groups of servers?*
#
# This lab has no skeleton. It gives you the clients' messages, a system model and some targets. **You define the
# messages between nodes.** You may adapt your code from lab13, or write Multi-Paxos, Viewstamped Replication or
# anything else.

# %% [markdown]
# ## The interface
#
# Every request is a subclass of `Request`, so one handler with `@on(Request)` can take them all, and a field of type
# `Request` in your own messages can hold any of them.
#
# | Message | Meaning |
# |---|---|
# | `Get(client, number, key)` | Read the key. |
# | `Put(client, number, key, value)` | Set the key to `value`. |
# | `CompareAndSet(client, number, key, expected, value)` | Set the key to `value` if its value is `expected`, and otherwise change nothing. `expected=None` means that the key has no value. |
# | `Move(client, number, shard, target)` | Make the group `target` the owner of the shard. This occurs only in task 3. |
# | `Reply(value)` | The request has been executed. For all three operations, `value` is what the key had **just before**, or `None` if it had no value. For `Move`, it is `None`. |
# | `Redirect()` | The client should try another node. The request may still be executed. |
#
# Keys and values may be any strings, including the empty one. Each attempt at a request has its own address, which your
# handler receives as the sender. Any node may respond to that address, and only the first response counts. A node may
# also stay silent.
#
# Your classes extend `Replica`, which is a `Node` with these additions:
#
# | Name | Description |
# |---|---|
# | `self.members` | The nodes of this node's replica group, including itself. In tasks 1 and 2, these are all nodes. Use it instead of `self.peers` and `self.broadcast`, so that your code also works in task 3. |
# | `self.group`, `self.groups` | The name of this node's group, and a dict with the members of each group. |
# | `self.initial_owner(shard)` | The name of the group that owns a shard until its first move. |
# | `self.ELECTION_TIMEOUT`, `self.HEARTBEAT_INTERVAL` | Suggested times: `(0.3, 0.6)` and `0.1` seconds. You may change or ignore them. |
# | `self.MOST_ENTRIES` | If you keep a log, compact it when it has more executed commands than this. The default is 20, and the checks lower it as far as 1 to test your snapshots. |
#
# Define a message as a subclass of `Message` with annotated fields, and a timer as a subclass of `Timer`.
# [The rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of lab00 apply. You may import `Log`
# from lab13, but define your own `Entry` and `AppendEntries`, because those of lab13 hold that lab's requests.
#
# ### System model
#
# - A group has three to five nodes. Without faults, a message takes at most 8 ms in the simulation.
# - Any node may pause, or crash and restart, and all nodes may crash at once. Only `self.storage` survives. A crash can
#   occur between two assignments to storage, or after only some of a handler's messages have left.
# - The network may lose, duplicate, reorder and delay any message. A duplicate can arrive after any delay, even after a
#   restart. The network may be partitioned, possibly in one direction only.
# - A timer never fires early, but it may fire arbitrarily late, even while its node keeps handling messages. The clocks
#   that `self.now()` reads run at the same rate, but they are not synchronized. There are no Byzantine faults.
# - Each client gives its requests increasing numbers, possibly with gaps. It retries a request at any nodes, and sends
#   its next one only after a `Reply`. It may also give up for good, or repeat its latest request after the `Reply`.
#   Copies of its earlier requests may still arrive. They must have no effect, and any response to them is ignored.
#
# ### How your store is checked
#
# The checks know nothing about your protocol. An adversary partitions the network, crashes nodes after their storage
# writes, delays timers and replays old messages. Other trials use random faults, in the simulation and on real
# processes. The checks judge only what clients see, exceptions, and measured costs. A simulated run must stay below
# 100,000 events and 20 MB of messages, so do not poll every millisecond.
#
# **A pass is evidence and not proof.** It means that your store survived a few hundred trials. Grading runs more of
# them with other seeds, so a rare bug can pass here and fail there. Before you submit, add `seeds=5` to each `check`.

# %%
from ds101 import Cluster, Message, NodeError, Simulation, Timer, on
from ds101.labs import NotYet, check
from ds101.labs.lab14 import (
    SHARDS,
    CompareAndSet,
    Get,
    Move,
    Put,
    Redirect,
    Replica,
    Reply,
    Request,
    ask,
    shard_of,
)

# %% [markdown]
# ## Task 1 · Make it correct
#
# Write `Store`, with these properties:
#
# - *Linearizability.* Each request is executed exactly once, at one instant between its first transmission and its
#   first `Reply`. A request without a `Reply` may take effect at any later time, or never. Any `Reply` can be lost, so
#   until a client sends its next request, every `Reply` to its `Put` or `CompareAndSet` must have the same value.
# - *Availability.* If a majority of the nodes is running and connected, a client that tries them in turn gets a `Reply`
#   within 60 simulated seconds.
# - *Bounded state.* With the same clients and keys, a node's attributes and storage never grow beyond 1.5 times their
#   peak size during the first 100 requests, even if another node is down.

# %% nbgrader={"grade": false, "grade_id": "store", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Store(Replica):
    """A replicated key-value store."""


# %% nbgrader={"grade": true, "grade_id": "check-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1401, 2
### END HIDDEN TESTS
check("lab14", Store, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint</summary>
#
# Keep the protocol that orders commands apart from the state machine that executes them. Task 2 changes only the first,
# and task 3 mostly the second. Before you write code, list what a node must have stored before it sends each message.
# </details>

# %% [markdown]
# ## Task 2 · Make it fast
#
# Write `FastStore`, which may extend `Store` or start afresh. It must keep the properties of task 1, and meet three
# targets. This is the only task of the course in which a correct solution can lose points.
#
# | Target | Benchmark | Limits |
# |---|---|---|
# | Cheap reads | One client reads from three nodes. | A median latency of 30 ms, and 0.1 storage writes per read on all nodes together |
# | Few messages under load | 32 clients alternate between reads and writes at five nodes. | A median latency of 50 ms, and 2 messages between nodes per request |
# | Quick recovery | Three nodes are idle for a while. Then they take turns at crashing, each time between two writes. | 25 messages per idle second, and 200 ms from the crash to the second write's `Reply`, for 90% of the crashes |
#
# In the benchmarks, every message takes 5 ms, and handlers and storage take no time. A client begins at the node that
# replied to it last. It tries the next node at once after a `Redirect`, or after 50 ms without a response, and it
# pauses for 10 ms when it has tried them all. The check shows your figures and your messages by type. The benchmarks
# have fixed seeds, so grading measures the same figures. They count only if `FastStore` is linearizable
# and available.

# %% nbgrader={"grade": false, "grade_id": "fast-store", "locked": false, "schema_version": 3, "solution": true, "task": false}
class FastStore(Store):
    """A store that also meets the targets."""


# %% nbgrader={"grade": true, "grade_id": "check-fast-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1402, 2
### END HIDDEN TESTS
check("lab14", FastStore, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint</summary>
#
# Each target can be met in several ways. A leader can confirm that it still leads with one round of messages (a read
# index), or hold a lease that it measures with its clock. It can batch requests for a fixed time, or while a round is
# in flight. Followers can watch for heartbeats that they do not answer, or probe the leader when a client turns to them.
# </details>

# %% [markdown]
# ## Task 3 · Shard it
#
# Write `ShardedStore`, which may extend either of your classes. The nodes now form two or three replica groups: `a1` to
# `a3`, `b1` to `b3`, and possibly `c1` to `c3`. The keys are divided into `SHARDS` shards, and `shard_of` returns the
# shard of a key or a request. Each shard has one owner at a time. Clients do not know the owners, so any request may
# reach any node.
#
# Each shard has one administrator, which is an ordinary client that sends `Move` requests. The moves of one shard
# therefore never overlap, but those of different shards may. A shard may return to an earlier owner, and the target may
# already own it. The properties are:
#
# - *Linearizability across moves.* Each request is still executed exactly once, even if its shard moves between two
#   attempts.
# - *Independent groups.* A request gets a `Reply` within 60 seconds if a majority of its shard's owner is running and
#   connected, whatever happens to the other groups. From the first attempt at a `Move` until its `Reply`, that shard
#   may also need a majority of the target. After the `Reply`, it needs only the target. An administrator that gives up
#   must not leave its shard unavailable.
# - *Deletion of moved shards.* After a `Move` has its `Reply`, the source deletes the shard's values. No node of the
#   source may have them after 10 seconds without faults and then 100 more writes to the source's other shards.

# %% nbgrader={"grade": false, "grade_id": "sharded-store", "locked": false, "schema_version": 3, "solution": true, "task": false}
class ShardedStore(Store):
    """A store whose shards move between replica groups."""


# %% nbgrader={"grade": true, "grade_id": "check-sharded-store", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 1403, 2
### END HIDDEN TESTS
check("lab14", ShardedStore, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint</summary>
#
# A group can act like the single server of lab08 that never crashes, if it makes each step of a move a command in its
# own order. Which group keeps repeating which message, and until when? How does the receiver recognize a message from
# an earlier move of the same shard?
# </details>

# %% [markdown]
# ## Experiment: move a shard between real processes
#
# This cell runs your `ShardedStore` as six processes. It sells a seat, moves the seat's shard from group `a` to group
# `b`, kills all of `a`, and tries to sell the seat again. `ask` tries each node in turn, and returns the name of the
# node that replied and the value of the `Reply`.
#
# **Predict.** What does the second customer get? What would happen if you killed `a` before the move?

# %% tags=["raises-exception"]
with Cluster(dict.fromkeys(["a1", "a2", "a3", "b1", "b2", "b3"], ShardedStore)) as world:
    print("Ada buys the seat:", ask(world, CompareAndSet("ada", 1, "seat", None, "Ada")))
    print("The shard moves:", ask(world, Move("admin", 1, shard_of("seat"), "b")))
    for node in ("a1", "a2", "a3"):
        world.crash(node)
    print("Bob tries to buy it:", ask(world, CompareAndSet("bob", 1, "seat", None, "Bob")))

# %% [markdown]
# ## Design note
#
# Describe your design in one page, or about 500 words, for an engineer who has to maintain it. The note is graded
# manually. Double-click *YOUR ANSWER HERE* to edit the cell.
#
# | Part | Points | A full answer |
# |---|--:|---|
# | Protocol | 3 | Names the messages, and says what a node stores before it sends each one. |
# | Safety | 3 | States the invariant that keeps an acknowledged write, and explains why reads and retries are safe. |
# | Targets | 2 | Accounts for your figures, and names one alternative that you rejected and why. |
# | Moves | 2 | Gives the steps of a move, and says who resumes each one after a crash. |
# | Evidence | 2 | Describes one bug that the checks found, and one that they might miss. |

# %% [markdown] nbgrader={"grade": true, "grade_id": "design-note", "locked": false, "points": 12, "schema_version": 3, "solution": true, "task": false}
# (The model answer goes here.)

# %% [markdown]
# ## Sources
#
# - D. Ongaro, *Consensus: Bridging Theory and Practice*, PhD thesis, Stanford University, 2014. Section 6.4 covers read
#   indexes and leases, and section 10.2 covers batching.
# - R. van Renesse and D. Altinbuken, "Paxos Made Moderately Complex," *ACM Computing Surveys* 47(3), 2015.
# - B. Liskov and J. Cowling, "Viewstamped Replication Revisited," MIT technical report MIT-CSAIL-TR-2012-021, 2012.
