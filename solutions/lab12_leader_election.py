# %% [markdown]
# ## The story
#
# Jonas's pager goes off at 4:10. His music store keeps its inventory on three servers, and only the server that is the
# leader may sell anything. At 4:02, server n3 was restarted. At 4:03, two servers were acting as leader, and the last
# violin in stock was sold twice.
#
# Jonas reads the logs. Both leaders won an election in the same term, each with two of the three votes: its own and
# n3's. That should be impossible. Any two majorities have a server in common, and that server is supposed to vote only
# once.
#
# *What did n3 forget when it restarted?*

# %%
from ds101.labs.lab12 import forgotten_vote

forgotten_vote()

# %% [markdown]
# ### What the diagrams show
#
# In both of these illustrations, n1 and n2 cannot reach each other. Node n3 votes for n1 in term 3, crashes, and
# restarts. Compare its second `Vote` in the two runs. In the bad run, n3 has forgotten its first vote and grants
# another to n2, so term 3 has two leaders. In the good run, it reads its vote from storage and refuses.
#
# In this lab, you implement the leader election of Raft (Ongaro and Ousterhout 2014, sections 5.1, 5.2 and 5.4.1). In
# the log replication lab (lab13), you will build on it.
#
# In the last check and in the experiments, your nodes run as five operating-system processes that exchange their votes
# and heartbeats over TCP sockets.

# %% [markdown]
# ## Primer: leader election in Raft
#
# Many protocols are simple as long as one node makes all the decisions. The hard part is replacing that node safely,
# because the others cannot tell whether it has crashed, is slow, or is on the other side of a network partition.
#
# ### Terms and roles
#
# Raft divides time into terms, which are numbered consecutively. Each node keeps its current term, the highest that it
# has seen, and includes it in every message. A node that receives a higher term adopts it and becomes a follower. A
# message with a lower term is stale: the receiver neither votes for its sender nor follows it. Terms therefore act as a
# logical clock that lets nodes recognize outdated leaders and candidates.
#
# Every node starts as a follower. If a follower hears from no leader for a period called the **election timeout**, it
# becomes a **candidate** and asks the other nodes for their votes. A candidate that receives votes from a majority of
# *all* nodes, not just of those that reply, becomes the leader for that term. It then sends regular heartbeats to
# prevent further elections.
#
# ### Why there is at most one leader per term
#
# Each node votes for at most one candidate per term. Any two majorities have a node in common, so two candidates cannot
# both win the same term. The paper calls this property **election safety**. The argument holds only if a node remembers
# its vote across crashes, so the node must write its term and its vote to storage *before* it sends the vote.
#
# ### Which candidates must not win
#
# In the full protocol, each node has a log of commands, and the leader's log overwrites the others. A leader that
# lacked a committed entry would erase it. Raft prevents this with the **election restriction**: a node refuses to vote
# for a candidate whose log is less up to date than its own. Of two logs, *the one whose last entry has the higher term
# is more up to date. If the last terms are equal, the longer log is more up to date.*
#
# In this lab, all nodes start in term 2, with logs that are given and never change:
#
# | | n1 | n2 | n3 | n4 | n5 |
# |---|---|---|---|---|---|
# | Term of the last entry | 2 | 2 | 1 | 2 | 2 |
# | Index of the last entry | 5 | 4 | 6 | 5 | 3 |
#
# ### A worked example
#
# Five nodes are in term 2, and n1 has crashed. The table shows each remaining node's term and vote after each step.
#
# | Step | n2 | n3 | n4 | n5 |
# |---|---|---|---|---|
# | n3 times out first and becomes a candidate in term 3. | 2 | 3, for n3 | 2 | 2 |
# | The others adopt term 3 but refuse to vote, because n3's last entry is from term 1. | 3 | 3, for n3 | 3 | 3 |
# | n2 times out and becomes a candidate in term 4. | 4, for n2 | 3, for n3 | 3 | 3 |
# | n3 and n5 vote for n2. n4 refuses, because its log has the same last term and is longer. | 4, for n2 | 4, for n2 | 4 | 4, for n2 |
#
# With three of five votes, n2 is the leader for term 4. Notice that n3 has the longest log but can never win, because
# its log is the least up to date.
#
# ### System model
#
# - There is a fixed set of nodes that know each other. The checks use three, four and five nodes.
# - Any node may pause, or crash and restart. A crash erases its attributes and timers but not `self.storage`. It can
#   occur in the middle of a handler, for example between two assignments to `self.storage`.
# - The network may lose, duplicate, reorder and delay messages. It may be partitioned, possibly in one direction only.
#   A delayed message or a duplicate can arrive many terms later, even after its receiver has restarted.
# - The minimum election timeout is between 30 ms and 3 s, and the maximum is two to three times as long. The heartbeat
#   interval is at most a third of the minimum. Terms can grow large.
# - Clocks may show different times, but they run at the same rate.
# - There are no Byzantine faults.

# %% [markdown]
# ## The API
#
# Your first class extends `Member`, which provides the following:
#
# | Name | Description |
# |---|---|
# | `self.set_timer(timer, after=seconds)` | Set a timer, replacing an equal one. If `after` is a pair `(low, high)`, the delay is drawn at random from that range. |
# | `self.ELECTION_TIMEOUT` | The range of election timeouts, in seconds. The checks vary it, so do not hard-code it. |
# | `self.FIRST_TERM` | The term of a node that has never stored one, which is 2. |
# | `self.last_log_index`, `self.last_log_term` | The index and the term of the last entry in this node's log. |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Your method that runs when the node starts, and again after each crash. |
# | `@on(Message)`, `@on(Timer)` | Mark a method as a handler: `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.id`, `self.peers` | This node's name, and the names of all other nodes. |
# | `self.send(to, message)`, `self.broadcast(message)` | Send a message to one node or to all peers. It leaves when the handler returns. |
# | `self.storage` | A dictionary that survives crashes. An assignment to a key is durable when it returns. |
# | `self.cancel_timer(timer)` | Cancel a timer. |
# | `self.log(text)` | Add a note for debugging. The card of a failing run shows it, like the output of `print`. |
#
# After each task, `check("lab12", ...)` shows which steps of the task work, runs the graded checks, and shows a
# counterexample if a property fails. The checks observe only what your nodes do, so you can name your attributes as you
# like. To inspect a run yourself, `reigns(trace)` lists which node sent heartbeats in which term.
# </details>
#
# Task 1 uses two messages and a timer. In the paper, `Vote` is the result of the RequestVote RPC.
#
# | Name | Meaning |
# |---|---|
# | `RequestVote(term, last_log_index, last_log_term)` | A candidate requests a vote. Sending it counts as the candidate's vote for itself. |
# | `Vote(term, granted)` | The reply, with the voter's current term. |
# | `ElectionTimeout()` | The election timer of a follower or a candidate. |
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic. Let `set_timer`
# draw your random timeouts.
#
# <details><summary>Extensions of Raft, most of which this lab rules out</summary>
#
# This lab is about the basic election, so it rules out most of the extensions that you may know from Ongaro's thesis or
# from other implementations. You may use pre-vote and leader stickiness in the log replication lab (lab13).
#
# | Technique | In this lab |
# |---|---|
# | CheckQuorum | Allowed. A leader may step down if no majority has sent it a `HeartbeatReply` for a minimum election timeout. |
# | Pre-vote | Ruled out. The election timeout itself starts the election, with a `RequestVote`. |
# | Leader stickiness, which etcd's CheckQuorum includes | Ruled out. A node considers every candidate and adopts its term, even while it hears from a leader. |
# | Leadership transfer | Ruled out. A leader that hears from a majority keeps leading until it sees a higher term. |
#
# Your nodes may send message types of your own, but the test peers ignore them, and they count toward the limit on
# messages in task 3. Votes and heartbeats must use the given messages, and not a subclass of `RequestVote` or `Vote`.
# </details>

# %%
from ds101 import Cluster, NodeError, Simulation, on
from ds101.labs import NotYet, check
from ds101.labs.lab12 import (
    ElectionTimeout,
    Heartbeat,
    HeartbeatDue,
    HeartbeatReply,
    Member,
    RequestVote,
    Vote,
    reigns,
)

# %% [markdown]
# ## Task 1 · Grant votes
#
# Write the `Voter`, which keeps track of its term and answers vote requests. In each term, it votes for the first
# candidate whose log is at least as up to date as its own, and for no other, even if it crashes in between. Put the
# rule for adopting a higher term in the method `see`, so that the handlers of all three tasks can call it.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Voter, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# The checks supply the candidates, and crash your voter at every possible point. There are two properties:
#
# - *Vote granting.* In each term, the voter votes for the first eligible candidate that asks and for no other, even
#   across crashes. It may repeat that vote. A request from an earlier term is not eligible.
# - *Log comparison.* A candidate is eligible only if its log is at least as up to date as the voter's.
#
# The voter also sets its `ElectionTimeout` timer when it starts, and resets it when it grants a vote. That timer is
# checked from task 2 on.
# </details>


# %% nbgrader={"grade": false, "grade_id": "voter", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Voter(Member):
    """A node that votes at most once per term,
    and only for a candidate whose log is sufficiently up to date."""

    def start(self):
        """Start as a follower, with the stored term and vote if there are any,
        and set the election timer."""
        ### BEGIN SOLUTION
        self.term, self.voted_for = self.storage.get("vote", (self.FIRST_TERM, None))
        self.role = "follower"
        self.await_leader()
        ### END SOLUTION

    def see(self, term):
        """Process the term of an incoming message.
        If it is higher, adopt it as a follower that has not voted yet."""
        ### BEGIN SOLUTION
        if term > self.term:
            self.keep(term, voted_for=None)
            self.step_down()
        ### END SOLUTION

    @on(RequestVote)
    def consider(self, request: RequestVote, candidate):
        """Reply with a Vote. Granting the vote resets the election timer,
        but refusing it does not."""
        ### BEGIN SOLUTION
        self.see(request.term)
        theirs = (request.last_log_term, request.last_log_index)
        up_to_date = theirs >= (self.last_log_term, self.last_log_index)
        granted = request.term == self.term and self.voted_for in (None, candidate) and up_to_date
        if granted:
            self.keep(self.term, voted_for=candidate)
            self.await_leader()
        self.send(candidate, Vote(self.term, granted))

    def keep(self, term, voted_for):
        """Persist the term and the vote in one write, so that a crash cannot separate them."""
        self.storage["vote"] = (term, voted_for)
        self.term, self.voted_for = term, voted_for

    def step_down(self):
        """Become a follower. A former leader has no election timer running, so it needs a new one."""
        if self.role == "leader":
            self.cancel_timer(HeartbeatDue())
            self.await_leader()
        self.role = "follower"

    def await_leader(self):
        """Reset the election timer to a new random timeout."""
        self.set_timer(ElectionTimeout(), after=self.ELECTION_TIMEOUT)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-voter", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2121, 1
### END HIDDEN TESTS
check("lab12", Voter, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A voter votes for n1 in term 3, crashes, and restarts. Then n2 requests its vote in term 3. What must the voter know
# to reply correctly? What is different if n2 asks in term 4?
# </details>
# <details><summary>Hint 2</summary>
#
# After calling `see`, grant the vote if three conditions hold: the request is for your current term, you have not voted
# for a different candidate in that term, and the candidate's log is at least as up to date as yours. Python compares
# tuples element by element, which is convenient for the last condition.
# </details>
# <details><summary>Hint 3</summary>
#
# A crash can occur between two assignments to `self.storage`. Which partial update would let you vote twice? You can
# avoid the question by storing the term and the vote together, as one tuple under one key.
# </details>

# %% [markdown]
# ## Task 2 · Run an election
#
# Your node has only been a follower so far. These events change its role:
#
# | Current role | Event | New role | Action |
# |---|---|---|---|
# | Follower or candidate | The election timeout expires. | Candidate | Increment the term, vote for itself, and request votes. |
# | Candidate | A majority has voted for it in its term. | Leader | Start sending heartbeats. |
# | Any | A message with a higher term arrives. | Follower | Adopt that term, in which it has not voted yet. |
#
# If several nodes become candidates at the same moment, each votes for itself, and possibly none gets a majority. After
# such a **split vote**, the candidates time out and try again in the next term. With equal timeouts, this could repeat
# forever, so each node draws a new random timeout from a range whenever it resets its timer. Usually, one node times
# out first and wins before the others do.
#
# Write the `Candidate`, which extends your `Voter`. Whenever its election timeout expires, it starts an election in the
# next term and asks all of its peers for their votes. Once a majority of all nodes has voted for it, it becomes the
# leader and announces this with a `Heartbeat`.
#
# Do not give up an election because of refusals. A refusal carries the voter's current term even if it answers an older
# request, so the same voter may still vote for you in that term.
#
# | Name | Meaning |
# |---|---|
# | `Heartbeat(term)` | The sender is the leader for this term. In the paper, this is an AppendEntries RPC without entries. |
# | `HeartbeatDue()` | The leader's timer for the next heartbeat. |
# | `self.HEARTBEAT_INTERVAL` | The time between heartbeats, in seconds. The checks vary it, so do not hard-code it. |
#
# After you change a class, rerun the cells below it before an experiment, or if your editor is not JupyterLab.
#
# <!-- steps of Candidate -->
#
# <details><summary>Exact rules</summary>
#
# The graded checks run your node among rival candidates and test voters whose votes arrive late, twice or not at all.
# They test one property, *vote counting*, which has three parts:
#
# - Each time its election timeout expires, the node starts an election in the next term. Its requests go to all peers
#   and describe the last entry of its log correctly.
# - It counts only votes that were granted for its current term, and it counts each voter once, including itself.
# - It becomes leader and broadcasts a `Heartbeat` as soon as it has votes from a majority of all nodes, and never
#   before.
# </details>


# %% nbgrader={"grade": false, "grade_id": "candidate", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Candidate(Voter):
    """A voter that starts an election when it hears from no leader,
    and becomes leader if a majority votes for it."""

    @on(ElectionTimeout)
    def stand_for_election(self, timer: ElectionTimeout):
        """Increment the term, vote for this node,
        request votes from all peers, and reset the election timer."""
        ### BEGIN SOLUTION
        self.keep(self.term + 1, voted_for=self.id)
        self.role, self.votes = "candidate", {self.id}
        self.broadcast(RequestVote(self.term, self.last_log_index, self.last_log_term))
        self.await_leader()
        ### END SOLUTION

    @on(Vote)
    def count(self, vote: Vote, voter):
        """Count each vote for the current term once,
        and become leader with a majority of all nodes.

        A new leader cancels its election timer,
        broadcasts a Heartbeat immediately, and sets HeartbeatDue.
        """
        ### BEGIN SOLUTION
        self.see(vote.term)
        if self.role == "candidate" and vote.term == self.term and vote.granted:
            self.votes.add(voter)
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.become_leader()

    def become_leader(self):
        """Stop the election timer, and announce the new leader."""
        self.role = "leader"
        self.cancel_timer(ElectionTimeout())
        self.send_heartbeat()

    def send_heartbeat(self):
        """Broadcast a heartbeat, and schedule the next one."""
        self.broadcast(Heartbeat(self.term))
        self.set_timer(HeartbeatDue(), after=self.HEARTBEAT_INTERVAL)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-candidate", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2122, 1
### END HIDDEN TESTS
check("lab12", Candidate, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A vote can arrive long after it was sent, and it can arrive twice. Which field shows that it belongs to an earlier
# election? Which Python collection contains a voter only once, however often you add it?
# </details>
# <details><summary>Hint 2</summary>
#
# `self.peers` does not include this node. How many votes make a majority of four nodes? How many make a majority of
# five?
# </details>
# <details><summary>Hint 3</summary>
#
# Call `see` with the vote's term first. Count the vote only if you are still a candidate, the vote was granted, and its
# term is your current term. `2 * votes > nodes` tests for a majority without division. A new leader cancels its
# `ElectionTimeout`.
# </details>

# %% [markdown]
# ## Task 3 · Send and follow heartbeats
#
# Write `Raft`, which extends your `Candidate` and completes the protocol. A leader sends regular heartbeats, which keep
# the other nodes from starting elections. A candidate that receives a heartbeat for its own term has lost, and becomes
# a follower. When the heartbeats stop, the remaining nodes elect a new leader.
#
# The reply to a heartbeat is `HeartbeatReply(term)`, with the receiver's current term.
#
# <!-- steps of Raft -->
#
# <details><summary>Exact rules</summary>
#
# Nodes still vote and count as in tasks 1 and 2, but they may refuse any candidate once its term has a leader. The
# checks test the primer's *one vote per term*, *election restriction* and *election safety*, and these properties:
#
# - *Leader quorum.* A node sends heartbeats only in a term that it has won.
# - *Term monotonicity.* A node adopts every higher term, and never returns to a lower one, even after a crash.
# - *Election timeout.* A node that is not the leader starts an election after a random timeout. It resets that timer
#   exactly when it starts, begins an election, grants a vote, hears from the leader of its term, or stops leading.
# - *Leader stability.* A leader sends heartbeats to all peers until it sees a higher term. If a majority is running and
#   messages are fast, a stable leader emerges within 30 maximum election timeouts of the last fault.
# - *Message complexity.* Under a stable leader, n nodes send at most 2(n − 1) messages per heartbeat interval.
# </details>


# %% nbgrader={"grade": false, "grade_id": "raft", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Raft(Candidate):
    """A complete election node, which sends heartbeats as a leader
    and accepts them as a follower."""

    @on(HeartbeatDue)
    def keep_leading(self, timer: HeartbeatDue):
        """If this node is still the leader,
        broadcast a Heartbeat and schedule the next one."""
        ### BEGIN SOLUTION
        if self.role == "leader":
            self.send_heartbeat()
        ### END SOLUTION

    @on(Heartbeat)
    def follow(self, heartbeat: Heartbeat, leader):
        """If the heartbeat is not stale, become a follower
        and reset the election timer. Send a HeartbeatReply."""
        ### BEGIN SOLUTION
        self.see(heartbeat.term)
        if heartbeat.term == self.term:
            self.role = "follower"
            self.await_leader()
        self.send(leader, HeartbeatReply(self.term))
        ### END SOLUTION

    @on(HeartbeatReply)
    def hear(self, reply: HeartbeatReply, follower):
        """Step down if the reply has a higher term."""
        ### BEGIN SOLUTION
        self.see(reply.term)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-raft", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2123, 1
### END HIDDEN TESTS
check("lab12", Raft, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Draw a space-time diagram with two nodes: a leader that was partitioned from the others, and a node in a higher term.
# The partition heals, and the old leader's next heartbeat arrives. What does each node learn, and from which message?
# </details>
# <details><summary>Hint 2</summary>
#
# For each role, write down which timer must be running. Then inspect every line that changes the role, including those
# in tasks 1 and 2. Is the right timer running afterward?
# </details>
# <details><summary>Hint 3</summary>
#
# Every message handler begins by calling `see` with the message's term. A heartbeat for the current term turns a
# candidate into a follower and resets its election timer. A heartbeat for a lower term does neither. A leader that
# steps down must set its election timer.
# </details>

# %% [markdown]
# ## Experiment: run your election
#
# The next cell starts your `Raft` as five processes, as `ds101 run lab12` does in a terminal. Its election timeouts are
# 1.5 to 3 seconds, so that you can watch. **Predict** each result before you click.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab12", Raft)

# %% [markdown]
# 1. **Pause** the leader until it has a successor, and then **Resume** it. Which of the two leads now?
# 2. **Kill** two followers and then the leader. What happens to the terms? Is it enough to **Restart** one node?
#
# <details><summary>Explanation 1</summary>
#
# The successor does. The other nodes cannot tell a paused leader from a crashed one, so they elect a leader in a higher
# term. The old leader steps down as soon as it receives a message with that term.
# </details>
# <details><summary>Explanation 2</summary>
#
# The terms keep rising, because the two survivors start one election after another and never get three votes. One
# restart restores a majority. The new process has another process ID (PID), but it reads its term and its vote from the
# same storage. A candidate now needs all three votes, so several elections may fail before a node with the most
# up-to-date log wins.
# </details>

# %% [markdown]
# ## Watch your election
#
# This cell runs your `Raft` on five simulated nodes, and opens a live view once they have a leader. The view works out
# each node's role and term from the messages that it sends, so the names of your attributes do not matter.
#
# 1. Click the leader and choose **Crash**, then press **Play**. The arc around each node is its election timer. Which
#    node times out first, and does it win? The logs never change in this lab, so look them up in the primer's table.
# 2. Restart the old leader. Which message brings it into the new term?
# 3. Crash n1 and n4, which have the most up-to-date logs. Which of the other nodes can still win?

# %% tags=["raises-exception"]
view = None
try:
    simulation = Simulation(
        Raft,
        n=5,
        seed=1,
        latency=(0.004, 0.006),
    )
    simulation.wait_until(lambda: reigns(simulation.trace))
    simulation.wait(0.02)
    view = simulation.live()
except NodeError as error:
    print(error)
view

# %% [markdown]
# ## Experiment: partitioning the leader
#
# This experiment runs your code as five real processes. Once there is a leader, it partitions the network for three
# seconds. The leader's side has `SIDE` nodes, including the leader. Then the partition heals, and the cluster runs for
# one more second.
#
# **Predict.** With `SIDE = 2`, how many nodes act as leader during the partition, and in which terms? What happens when
# it heals? What changes with `SIDE = 3`? Run the cell with both values.

# %% tags=["raises-exception"]
from ds101.labs.lab12.pictures import leader_timeline

SIDE = 2

with Cluster(Raft, n=5) as world:
    world.wait_until(lambda: reigns(world.trace), timeout=10)
    leader = reigns(world.trace)[0].leader
    others = [node for node in world.nodes if node != leader]
    with world.partition([leader, *others[: SIDE - 1]], others[SIDE - 1 :]):
        world.wait(3)
    world.wait(1)
leader_timeline(world.trace)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With `SIDE = 2`, two bars overlap: the three nodes on the other side elect a new leader, while the old leader keeps
# sending heartbeats. This does not violate election safety, because the two leaders have different terms. When the
# partition heals, the old leader sees the higher term and steps down.
#
# Your old leader keeps its role because it steps down only when it sees a higher term. It could also notice that a
# majority has stopped replying to its heartbeats, and step down after an election timeout. The Raft library of etcd
# calls this option CheckQuorum. It shortens the overlap but cannot rule it out, because a paused leader notices
# nothing. In the full protocol, the overlap is harmless because the old leader cannot commit anything without a
# majority.
#
# With `SIDE = 3`, the leader keeps its majority. The other two nodes start one election after another, in ever higher
# terms, and cannot win any of them. When the partition heals, their high term forces the healthy leader to step down,
# which causes an unnecessary election. The **pre-vote** extension avoids this: a node increments its term only after a
# majority has indicated that it would vote for that node. This lab's checks rule it out, but you may use it in the log
# replication lab (lab13).
# </details>

# %% [markdown]
# ## Reflection
#
# These questions are graded manually. Answer each in a few sentences, without code. Double-click *YOUR ANSWER HERE* to
# edit the cell.
#
# **1. Two leaders.** With `SIDE = 2`, the old leader would have kept selling violins throughout the partition. Why can
# a leader never be sure, from the messages it has received, that it has not just been replaced? Suppose that both
# leaders write to a separate inventory database. How could that database reject the old leader's orders, and what would
# it have to store?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-two-leaders", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# A leader can notice that a majority has stopped replying and step down, but only after a timeout. Replies describe the
# past: the leader may have been paused or partitioned since they were sent, and the others may have elected a successor
# in the meantime. The database can use the term as a fencing token. Each order carries its leader's term, and the
# database rejects an order whose term is lower than the highest it has seen. It must store that term durably, and
# compare and write in one atomic step. Alternatively, the leader could confirm a sale only after a majority has
# accepted that sale in its term.

# %% [markdown]
# **2. Bad timing.** What would happen if `HEARTBEAT_INTERVAL` were longer than the minimum election timeout? What would
# happen with `ELECTION_TIMEOUT = (0.15, 0.15)`? Which of this lab's properties would be at risk, and which would still
# hold?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-timing", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# With infrequent heartbeats, followers time out even though the leader is healthy, so elections keep recurring. With
# identical timeouts, nodes that started together become candidates together, and the vote is split repeatedly until
# random delays separate them. Both settings endanger leader stability, and the extra elections also cost messages. One
# vote per term, the election restriction, leader quorum and election safety still hold, because the arguments for them
# make no assumptions about timing.

# %% [markdown]
# **3. The node that cannot win.** In the five-node cluster, n3 can never be elected. Is it still useful? Also describe
# a run of the full protocol in which data would be lost if nodes voted without comparing logs.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-logs", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Its vote still counts. If n1 and n4 are down, n2 can win with the votes of n3 and n5, and without n3 there would be no
# majority. It would also store new entries. As for the comparison, the entry at index 4 is from term 2 and is stored on
# a majority (n1, n2 and n4), so it may have been committed and acknowledged to a client. Without the election
# restriction, n3 could win and overwrite the other logs with its own, which would erase that entry.

# %% [markdown]
# ## Summary
#
# - Terms are a logical clock. They let every node recognize stale leaders and candidates without measuring time.
# - Election safety follows from two facts: any two majorities overlap, and each node durably records at most one vote
#   per term.
# - The election restriction lets a candidate win only if its log is at least as up to date as those of a majority.
# - Safety never depends on timing. Liveness does: heartbeats must arrive well within the election timeout, and
#   randomized timeouts resolve split votes.
# - Raft guarantees at most one leader *per term*. Leaders of different terms can overlap, so the rest of the system
#   must be able to reject the older one.
#
# ## Sources
#
# - D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus Algorithm," USENIX ATC 2014. Sections 5.1,
#   5.2 and 5.4.1 cover this lab, and Figure 2 summarizes the rules.
# - D. Ongaro, *Consensus: Bridging Theory and Practice*, PhD thesis, Stanford University, 2014. It describes pre-vote
#   in section 9.6 and proves safety in appendix B.
