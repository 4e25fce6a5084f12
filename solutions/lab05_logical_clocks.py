# %% [markdown]
# ## The story
#
# Ines is on call when the auditor phones. The shop runs on three servers, and their logs have been merged and sorted by
# timestamp. In the merged log, a refund is paid two seconds *before* the customer requests it. The support team's chat
# is just as puzzling. On one of its three screens, "Yes, pay it." appears above "Shall I pay?"
#
# There was no fraud. The servers' clocks differ by a few seconds, and the chat displays each post as soon as it
# arrives. One post was delayed in the network.
#
# *What information would the servers need in order to put causes before their effects?*

# %%
from ds101.labs.lab05 import two_rooms

two_rooms()

# %% [markdown]
# ## Primer: ordering events without physical clocks
#
# In both diagrams, n1 posts a question and n2 answers it. The link from n1 to n3 is slow, so the answer reaches n3
# before the question does. The notes beside each line say which post that node shows, and who wrote it. Follow n3's
# line from top to bottom. In the first run, n3 shows the posts in the order of their arrival. In the second, it holds
# the answer back until it has shown the question. You will build up to that behavior in four tasks.
#
# In the installed course, some of the checks run each node as an operating-system process that communicates over TCP
# sockets. So does the experiment at the end, which prints each node's process ID (PID) and port.
#
# Physical clocks can be synchronized, typically to within milliseconds with NTP and to a microsecond or better with the
# Precision Time Protocol (PTP) and suitable hardware. Some clock skew always remains, however, and it grows when
# synchronization fails. Whenever the skew exceeds the delay of a message, timestamps can put an effect before its
# cause.
#
# [Chapter 05](../../course/05-time-and-concurrency.ipynb) introduced an order that does not depend on clocks. In the
# happens-before relation, written `a → b`, event `a` could have influenced event `b`. It holds in exactly three cases:
#
# 1. `a` and `b` occur on the same node, and `a` comes first.
# 2. `a` is the sending of a message, and `b` is the receipt of that message.
# 3. There is an event `x` with `a → x` and `x → b`.
#
# Two different events are concurrent if neither `a → b` nor `b → a`. They need not be simultaneous. It only matters
# that no chain of messages leads from one to the other.
#
# ### Lamport clocks
#
# A Lamport clock is a counter on each node. Every event increases the counter, and every message carries the timestamp
# of its send event. If the receiver's counter is lower than that timestamp, the receiver raises it to the timestamp
# before it counts the receive event. The resulting timestamps satisfy the **clock condition**: if `a → b`, then `L(a) <
# L(b)`. The converse is false. From `L(a) < L(b)`, you can conclude only that `b` did not happen before `a`.
#
# ### A worked example
#
# Node n1 has a local event (`a`) and then sends a message to n2 (`b`). Meanwhile, n3 has a local event (`c`). Node n2
# receives the message (`d`) and then has a local event (`e`).
#
# | Event | Node | Kind | Lamport timestamp |
# |---|---|---|---|
# | `a` | n1 | Local | 1 |
# | `b` | n1 | Send | 2 |
# | `c` | n3 | Local | 1 |
# | `d` | n2 | Receive from `b` | 3 |
# | `e` | n2 | Local | 4 |
#
# Both `b` and `c` have smaller Lamport timestamps than `d`, but only `b` happened before `d`.
#
# ### System model
#
# There are one, two or three nodes, and they do not crash. Every message eventually arrives, but messages may be
# delayed, duplicated and reordered. There is no bound on the delay, so a message or its duplicate can arrive after any
# number of later ones. There are no Byzantine faults.
#
# The nodes' wall clocks may differ by minutes, or they may agree exactly. Their resolution is limited, so different
# events can have the same wall-clock time, and a clock can move backward when it is corrected.

# %% [markdown]
# ## The API
#
# Tasks 1 and 2 need only plain Python, and Tasks 3 and 4 introduce the names that they use. `check("lab05", ...)` shows
# which steps of a task work, and runs the graded checks.
#
# The checks use model checking, simulation with unreliable links, and real processes. If a property fails, you get a
# short counterexample. In it, `n1.2` is the second event on n1, and names such as `c1` and `ada` are clients. The
# checks do not measure memory use.
#
# Your clocks, functions and nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb)
# at the end of the introductory lab (lab00), which say what they may keep and how to keep them deterministic.

# %%
from ds101 import Cluster, on
from ds101.draw import bars
from ds101.labs import NotYet, check
from ds101.labs.lab05 import Post, Room, Stamped, backwards, loggers, post_letters

# %% [markdown]
# ## Task 1 · Implement a Lamport clock
#
# Write `LamportClock`. Each test node has its own instance and calls exactly one of the three methods for each event.
# The method returns the event's timestamp as an `int`, and the timestamps must satisfy the clock condition.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of LamportClock -->
#
# <details><summary>Exact rules</summary>
#
# - If a message arrives twice, each arrival is a separate event.
# - The sender may use another correct clock that has counted much further, with timestamps of up to about a million.
# </details>


# %% nbgrader={"grade": false, "grade_id": "lamport", "locked": false, "schema_version": 3, "solution": true, "task": false}
class LamportClock:
    """A logical clock that guarantees L(a) < L(b)
    whenever a happened before b."""

    def __init__(self):
        """Create the clock of a node that has had no events yet."""
        ### BEGIN SOLUTION
        self.time = 0  # The timestamp of this node's latest event.
        ### END SOLUTION

    def tick(self) -> int:
        """Record a local event and return its timestamp."""
        ### BEGIN SOLUTION
        self.time += 1
        return self.time
        ### END SOLUTION

    def send(self) -> int:
        """Record a send event and return its timestamp,
        which the message will carry."""
        ### BEGIN SOLUTION
        return self.tick()
        ### END SOLUTION

    def receive(self, time: int) -> int:
        """Record the receipt of a message that carries `time`,
        and return the timestamp of the receipt."""
        ### BEGIN SOLUTION
        self.time = max(self.time, time)
        return self.tick()
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-lamport", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 5081, 1
### END HIDDEN TESTS
check("lab05", LamportClock, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Trace the worked example on paper, with one counter for each node. When does each counter change, and to what?
# </details>
# <details><summary>Hint 2</summary>
#
# Sending and receiving are events too. A receive event must have a greater timestamp than two other events. Which two?
# </details>
# <details><summary>Hint 3</summary>
#
# `tick` and `send` add 1 to the counter and return it. `receive` first takes the maximum of the counter and the
# message's timestamp, and then does the same.
# </details>

# %% [markdown]
# ## Task 2 · Implement a vector clock
#
# A vector clock has one counter for each node. In the timestamp `V(a)`, the entry for a node is the number of that
# node's events that happened before `a`, counting `a` itself. We write `V(a) < V(b)` if no entry of `V(a)` is greater
# than the corresponding entry of `V(b)`, and at least one is smaller. The clock condition now holds both ways:
# `V(a) < V(b)` if and only if `a → b`. If each vector is ahead of the other in some entry, the events are concurrent.
#
# Here is the worked example again, with its vectors written as `[n1 n2 n3]`:
#
# | Event | Node | Kind | Lamport timestamp | Vector timestamp |
# |---|---|---|---|---|
# | `a` | n1 | Local | 1 | `[1 0 0]` |
# | `b` | n1 | Send | 2 | `[2 0 0]` |
# | `c` | n3 | Local | 1 | `[0 0 1]` |
# | `d` | n2 | Receive from `b` | 3 | `[2 1 0]` |
# | `e` | n2 | Local | 4 | `[2 2 0]` |
#
# Unlike the Lamport timestamps, the vectors show that `b` happened before `d` and that `c` did not. `[2 0 0]` is less
# than `[2 1 0]`, whereas `[0 0 1]` and `[2 1 0]` are each ahead in some entry, so `c` and `d` are concurrent.
#
# ### What to write
#
# Write `VectorClock`, which has the same three methods, and the function `relation`, which compares two vector
# timestamps. A vector is a dict with an `int` for every node, including the nodes whose count is zero:
# `{"n1": 2, "n2": 1, "n3": 0}`. `V(a) < V(b)` must hold exactly when `a` happened before `b`.
#
# <!-- steps of VectorClock -->
#
# <details><summary>Exact rules</summary>
#
# - No two events may have the same vector.
# - The caller keeps the vectors that you return, so later events must not change them. That includes the vector that is
#   passed to `receive`.
# - The argument `nodes` has the same order on every node, but the keys of a vector may be in any order.
# - As in Task 1, each arrival of a duplicate is a separate event, and the sender may use another correct clock.
# </details>


# %% nbgrader={"grade": false, "grade_id": "vector", "locked": false, "schema_version": 3, "solution": true, "task": false}
class VectorClock:
    """A logical clock that guarantees V(a) < V(b)
    if and only if a happened before b."""

    def __init__(self, me: str, nodes: tuple[str, ...]):
        """Create the clock of node `me`, which has had no events yet.
        `nodes` lists all nodes, including `me`."""
        ### BEGIN SOLUTION
        self.me = me
        self.counts = dict.fromkeys(nodes, 0)  # The number of known events on each node.
        ### END SOLUTION

    def tick(self) -> dict[str, int]:
        """Record a local event and return its vector."""
        ### BEGIN SOLUTION
        self.counts[self.me] += 1
        return dict(self.counts)
        ### END SOLUTION

    def send(self) -> dict[str, int]:
        """Record a send event and return its vector,
        which the message will carry."""
        ### BEGIN SOLUTION
        return self.tick()
        ### END SOLUTION

    def receive(self, vector: dict[str, int]) -> dict[str, int]:
        """Record the receipt of a message that carries `vector`,
        and return the vector of the receipt."""
        ### BEGIN SOLUTION
        for node, count in vector.items():
            self.counts[node] = max(self.counts[node], count)
        return self.tick()
        ### END SOLUTION


def relation(a: dict[str, int], b: dict[str, int]) -> str:
    """Compare the events that have the vector timestamps `a` and `b`.

    Return "before" if the first event happened before the second, "after" if
    the second happened before the first, "same" if they are the same event,
    and "concurrent" otherwise.
    """
    ### BEGIN SOLUTION
    if a == b:
        return "same"
    if all(a[node] <= b[node] for node in a):
        return "before"
    if all(b[node] <= a[node] for node in a):
        return "after"
    return "concurrent"
    ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-vector", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 5082, 1
### END HIDDEN TESTS
check("lab05", VectorClock, relation, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# The entry for n3 in n1's vector is the number of n3's events that n1 has heard about, directly or indirectly. How does
# n1 hear about them?
# </details>
# <details><summary>Hint 2</summary>
#
# After receiving a message, a node knows everything that it knew before and everything that the sender knew. The
# receipt is also a new event of its own. For `relation`, consider `[2 0]` and `[0 1]`. Is either one less than the
# other?
# </details>
# <details><summary>Hint 3</summary>
#
# In `receive`, take the maximum of each pair of entries, and then add 1 to the entry for `me`. Always return a *copy*,
# made with `dict(...)`. In `relation`, test for equality first, then whether `all` entries of `a` are at most those of
# `b`, and then the reverse.
# </details>

# %% [markdown]
# ## Task 3 · Sort events into a total order
#
# Happens-before is a partial order, because it leaves concurrent events unordered. To merge their logs and get the same
# result, all nodes need the same **total order**, in which every pair of events is ordered. You can get one by sorting
# by Lamport timestamp and breaking ties with a rule that gives the same result on every node. The order of concurrent
# events is then arbitrary, but every cause comes before its effects.
#
# ### What to write
#
# Each test node keeps a log of its own events and of the events that it has learned about from messages. The entries
# already have correct Lamport timestamps, but each node learns about them in a different order.
#
# | Name | Description |
# |---|---|
# | `Stamped` | A log entry. It has the fields `event` (a name such as `"n2.5"`), `node`, `time` (the Lamport timestamp), `wall` (the node's wall-clock time in seconds) and `text`. |
#
# Write `total_order`, which returns a list of the same entries, sorted so that every cause comes before its effects.
# Any two nodes must agree on the order of the events that they both know. The log may be empty.
#
# <!-- steps of total_order -->


# %% nbgrader={"grade": false, "grade_id": "order", "locked": false, "schema_version": 3, "solution": true, "task": false}
def total_order(log: list[Stamped]) -> list[Stamped]:
    """Return the entries in an order that is consistent with happens-before
    and is the same on every node."""
    ### BEGIN SOLUTION
    return sorted(log, key=lambda line: (line.time, line.node))
    ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-order", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 5083, 1
### END HIDDEN TESTS
check("lab05", total_order, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Which field of an entry is guaranteed to increase from a cause to its effect?
# </details>
# <details><summary>Hint 2</summary>
#
# `sorted` keeps entries with equal keys in their original order. Is that original order the same on every node?
# </details>
# <details><summary>Hint 3</summary>
#
# A key that is a tuple, as in `key=lambda entry: (first, second)`, sorts by its first item and breaks ties with the
# second. Two entries with the same Lamport timestamp always come from different nodes.
# </details>

# %% [markdown]
# ## Task 4 · Implement causal broadcast
#
# Sorting repairs a log after the fact. A chat has to decide immediately whether it can show a post, so it distinguishes
# two steps. A node *receives* a post when the message arrives, and it *delivers* the post when it shows it on the
# screen. In between, the post can wait in a buffer, which is called the **hold-back queue**.
#
# Post `p` happened before post `q` if the author of `q` had delivered `p` before writing `q`, or if a chain of such
# posts leads from `p` to `q`. An author delivers its own posts immediately, so each of them happens before all of that
# author's later posts. **Causal broadcast** guarantees that no node delivers `q` before `p`. Concurrent posts may
# appear in different orders on different screens. To implement causal broadcast, each post carries a vector that
# describes what its author had delivered. Unlike Task 2's vector clock, this vector counts only posts. In the opening
# diagram, n2's answer would carry `[1 0 0]`, because n2 had delivered one post by n1. When the answer arrives, n3's own
# counts are still `[0 0 0]`, so n3 knows that it must wait for a post by n1.
#
# | Name | Description |
# |---|---|
# | `Room` | The base class of your chat node. It has a screen, and it calls your `say(text)` once for each post that a user writes at this node. |
# | `Post(author, text, vector)` | An immutable message with two strings and a dict that maps each node's name to an `int`. |
# | `self.deliver(author, text)` | Appends a post to this node's screen. |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Runs when the node starts. Initialize your attributes here. |
# | `@on(Post)` | Declares the handler that is called for every `Post` that arrives. |
# | `self.id`, `self.peers` | This node's name, and a tuple of the other nodes' names. |
# | `self.broadcast(message)` | Sends a message to every *other* node when your method returns. |
# </details>
#
# You may also define your own messages by subclassing `ds101.Message`. The checks look only at the screens.
# They end 0.1 seconds after the last delayed message has arrived, so do not hold posts back for longer than that in
# order to batch them.
#
# ### What to write
#
# Write `CausalBroadcast`, a chat node that delivers every post exactly once, and only after all the posts that happened
# before it. The network may delay, duplicate and reorder messages. Two different posts can have the same author and
# text.
#
# <!-- steps of CausalBroadcast -->
#
# <details><summary>Exact rules</summary>
#
# Your node must have these four properties:
#
# - *Immediate self-delivery.* A node delivers its own post before `say` returns.
# - *Integrity.* No node delivers a post twice or delivers a post that was never written.
# - *Causal delivery.* A node delivers a post only after it has delivered every post that happened before it.
# - *Eventual delivery.* Once all messages have arrived, every node has delivered every post.
#
# The first three are safety properties, and the last is a liveness property. A text can be any string, including an
# empty one, and it must be delivered unchanged. A chat in the checks has up to 150 posts.
# </details>


# %% nbgrader={"grade": false, "grade_id": "broadcast", "locked": false, "schema_version": 3, "solution": true, "task": false}
class CausalBroadcast(Room):
    """A chat node that delivers every post exactly once, in causal order."""

    def start(self):
        """Initialize a node that has not delivered any posts."""
        ### BEGIN SOLUTION
        self.shown = dict.fromkeys(sorted((self.id, *self.peers)), 0)  # Delivered posts, by author.
        self.waiting = []  # The hold-back queue.
        ### END SOLUTION

    def say(self, text):
        """Deliver a new post on this node immediately,
        and broadcast it to the other nodes."""
        ### BEGIN SOLUTION
        self.broadcast(Post(self.id, text, dict(self.shown)))
        self.show(self.id, text)
        ### END SOLUTION

    @on(Post)
    def hear(self, post: Post, sender):
        """Receive a post, which may be a duplicate,
        and deliver every post that is now ready."""
        ### BEGIN SOLUTION
        self.waiting.append(post)
        while ready := [post for post in self.waiting if self.is_next(post)]:
            self.show(ready[0].author, ready[0].text)
        self.waiting = [post for post in self.waiting if not self.is_old(post)]

    def is_next(self, post):
        """Return whether the post is undelivered and all of its causal predecessors have been delivered."""
        seen = all(self.shown[node] >= count for node, count in post.vector.items())
        return seen and not self.is_old(post)

    def is_old(self, post):
        """Return whether the post has already been delivered."""
        return self.shown[post.author] > post.vector[post.author]

    def show(self, author, text):
        """Deliver a post and count it."""
        self.shown[author] += 1
        self.deliver(author, text)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-broadcast", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 5084, 1
### END HIDDEN TESTS
check("lab05", CausalBroadcast, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A receiver needs to know which posts the author had delivered. The post does not have to list them. Each author's
# posts are delivered in order, so one count per author is enough.
# </details>
# <details><summary>Hint 2</summary>
#
# Count the posts that you have delivered from each author, and attach these counts, as they were *before* the new post,
# to the post. A receiver with a lower count for any author must wait. A receiver with a higher count for *the post's
# author* has already delivered this post.
# </details>
# <details><summary>Hint 3</summary>
#
# Append each arriving post to the hold-back queue. Then repeatedly look for a post whose counts are all at most yours
# and whose count for its author equals yours. Deliver it, update your counts, and look again, because one delivery can
# unblock posts that arrived much earlier.
# </details>

# %% [markdown]
# ## Experiment: merge two logs
#
# Two real processes take turns sending each other a message, 40 in all, and log every event with your `LamportClock`.
# We emulate clock skew by setting n2's wall clock `BEHIND` seconds back. The cell then merges the two logs, once by
# wall-clock time and once with your `total_order`, and counts the messages that appear to be received before they were
# sent.
#
# **Predict.** On an idle machine, a message takes about a millisecond or less. How many of the 40 messages will appear
# to travel backward in time with `BEHIND = 5`? How many with `BEHIND = 0.00001`, which is ten microseconds? Run both,
# and then try some values in between.

# %% tags=["raises-exception"]
BEHIND = 5

with Cluster(loggers(LamportClock), n=2) as world:
    for node, pid in world.processes.items():
        host, port = world.address(node)
        print(f"{node}  PID {pid}  {host}:{port}")
    world.skew("n2", offset=-BEHIND)
    log = post_letters(world, 40)

by_wall_clock = sorted(log, key=lambda entry: entry.wall)
counts = {
    "Sorted by wall clock": backwards(by_wall_clock),
    "Sorted by total_order": backwards(total_order(log)),
}
title = "Messages that appear to be received before they were sent"
bars(counts, "of 40", title=title)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With a skew of 5 seconds, the wall clock reverses 20 messages, namely those from n1 to n2. The other 20 appear to take
# 5 seconds, which is wrong too, but leaves them in the right order.
#
# A message is reversed only if the skew exceeds its delay. Ten microseconds is normally too little, and the count rises
# from 0 to 20 as the skew passes the message delay on your machine. Your total order never reverses a message, because
# Lamport timestamps do not depend on the wall clock.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. A phone call.** A clerk makes a booking at n1 and then phones a colleague, who makes a booking at n2. Your
# Lamport clock gives the second booking the smaller timestamp. Is the clock wrong? What would have to change to prevent
# this?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-telephone", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The clock is correct. Happens-before covers only the messages that the system sees, and the phone call was not one of
# them, so the two bookings are concurrent. Lamport calls this anomalous behavior. One remedy is to make the call carry
# a timestamp: the first clerk reads out the booking's timestamp and the second enters it, so that n2 catches up. The
# other is to use physical clocks whose skew is smaller than the time that any phone call takes.

# %% [markdown]
# **2. A lost post.** Suppose that, contrary to the system model, one link loses a single post. What do users of your
# chat see on each screen, immediately and later? Name one change that would help, and explain what it costs.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-loss", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The node that missed the post can never deliver anything that depends on it. That includes all later posts by the same
# author and, soon, all posts by the other nodes that delivered it. From then on, its screen shows only its own posts,
# and its hold-back queue grows without limit. The other screens are unaffected. Safety still holds, but liveness is
# lost. Senders could retransmit each post until it is acknowledged, which costs memory and extra messages.
# Alternatively, a node could request the posts that its queue is waiting for, which requires the other nodes to keep
# old posts.

# %% [markdown]
# **3. The cost of vectors.** A service has 5,000 nodes, which join and leave over time. What does a vector clock add to
# each message? What would you lose by using a Lamport clock instead? Would a Lamport clock be enough (a) to sort a log,
# and (b) to detect that two people edited a page without seeing each other's changes?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-price", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Each message carries up to 5,000 counters with their node names, which is often far more than its payload, and the
# entries of departed nodes are hard to remove safely. With a Lamport clock, a smaller timestamp no longer implies
# happens-before, so concurrency cannot be detected in general. That is enough for (a), which only needs causes to come
# before their effects. It is not enough for (b), which asks whether two edits are concurrent. That requires a vector or
# equivalent information, such as the versions that each edit was based on.

# %% [markdown]
# ## Summary
#
# - Happens-before orders events by the flow of messages, so clock skew does not affect it.
# - A Lamport clock satisfies the clock condition with a single counter. A vector clock needs one counter per node, and
#   in return it can detect concurrent events.
# - Sorting by Lamport timestamp and breaking ties consistently gives a total order in which causes precede their
#   effects.
# - Causal broadcast keeps a post in the hold-back queue until every post that happened before it has been delivered. It
#   does not order concurrent posts.
#
# ## Sources
#
# - L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System," *Communications of the ACM*
#   21(7), 1978. Defines happens-before, logical clocks and the total order of Task 3.
# - C. J. Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering," Australian Computer Science
#   Conference, 1988, and F. Mattern, "Virtual Time and Global States of Distributed Systems," *Parallel and Distributed
#   Algorithms*, 1989. These papers developed vector clocks independently.
# - K. Birman, A. Schiper and P. Stephenson, "Lightweight Causal and Atomic Group Multicast," *ACM Transactions on
#   Computer Systems* 9(3), 1991. Implements causal broadcast with vectors.
# - C. Cachin, R. Guerraoui and L. Rodrigues, *Introduction to Reliable and Secure Distributed Programming*, 2nd
#   edition, Springer, 2011. Section 3.9 compares several algorithms for causal broadcast.
