# %% [markdown]
# ## The story
#
# Imani runs the servers of a ticket shop. They watch each other, and a server that stops answering is switched off and
# replaced. Ten minutes before ticket sales open for a concert, a cable between two racks comes loose. The servers in each
# rack conclude that those in the other have crashed, and they have them switched off. The remaining servers slow down
# under the extra load, answer late, and are switched off in turn. When the sale begins, the shop is gone.
#
# Not one server had crashed. A third rack could reach both of the others the whole time, but it was never asked.
#
# *How can a node notice a crash quickly without mistaking a slow peer or a bad link for one?*
#
# Your detectors will run as operating-system processes that watch each other over TCP sockets.

# %%
from ds101.labs.lab03 import false_alarm

false_alarm()

# %% [markdown]
# ## Primer: deciding from silence
#
# In both diagrams of the story above, n3 is healthy, but the link from n1 to n3 loses a message. In the first run, n1
# hears nothing and suspects n3. In the second, it asks n2 to try as well, and n3's answer comes back through n2.
#
# A crashed node does not announce its crash. As [Chapter 04](../../course/04-when-calls-fail.ipynb) showed, a failure
# detector sees only silence, so all it can do is *suspect* a peer, and *trust* it again if that turns out to be wrong.
# We call its current opinion of a peer its *verdict*, and we judge it by two properties:
#
# - **Completeness**: every crashed node is eventually suspected by every running node.
# - **Accuracy**: running nodes are not suspected.
#
# Either one is easy on its own: suspect all peers, or suspect none. Both together are impossible if messages can take
# arbitrarily long.
#
# ### Thinking in handlers
#
# A node runs one handler at a time, so you need no threads or locks. A handler never waits. To "wait for an answer",
# record in an attribute what you are waiting for, set a timer, and return. Later, either the answer's handler or the
# timer's handler runs first, and each one looks at your attributes to see what has happened so far.
#
# ### System model
#
# There is a fixed set of 2 to 12 nodes, which all know each other's names. A node is *down* while it is crashed or
# paused, and it may stay down forever. A crash erases its attributes and timers. A paused node keeps them, and handles
# its overdue timers and messages when it resumes, without making up for the rounds that it missed. A message *arrives*
# when its handler runs, so nothing arrives during a pause. Deadlines apply only to a node that is running, and they
# start over when it resumes or restarts. A handler's messages leave when it returns.
#
# A *round* lasts `PERIOD` seconds. A *healthy* link delivers every message within a tenth of a round. A faulty link may
# lose, delay or reorder messages, in one or both directions and for any length of time. On any link, a copy of an old
# message may arrive again much later. Clocks run at the same rate, and there are no Byzantine faults.

# %% [markdown]
# ## The API
#
# Tasks 1 and 2 use one message and two timers, and Task 3 introduces the others:
#
# | Message or timer | Meaning |
# |---|---|
# | `Heartbeat()` | A message that says that its sender is running. |
# | `Round()` | A timer for the next round. |
# | `Silence(peer)` | A timer for one peer's timeout. Each peer has a separate one. |
#
# Your nodes inherit from `Detector` and can use the following. They do not need `self.storage`.
#
# | Name | Description |
# |---|---|
# | `self.suspect(peer)`, `self.trust(peer)` | Set your verdict about a peer. **The checks see only these calls and your messages.** Repeating a verdict does nothing. |
# | `self.is_suspected(peer)` | Returns your current verdict. After a start or restart, all peers are trusted. |
# | `self.PERIOD`, `self.TIMEOUT` | Settings that the checks vary. `PERIOD` is 0.05 to 2 seconds, and `TIMEOUT` is 3 to 8 times `PERIOD`. |
# | `self.id`, `self.peers` | This node's name, and a tuple of the other nodes' names. |
# | `self.send(to, message)`, `self.broadcast(message)` | Send a message to one node, or to all peers. |
# | `self.now()` | The time in seconds. It does not return to zero when a node restarts. |
# | `check("lab03", ..., seed=1, size=1)` | Shows which steps of a task work, runs the graded checks in simulations and on real processes, and explains any failure. Another `seed` gives other random trials, and `size` multiplies their number. |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Runs when the node starts and after every restart. |
# | `@on(Message)`, `@on(Timer)` | Declares a handler, which is called as `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.set_timer(timer, after=seconds)` | Sets a timer that fires once. It replaces a pending timer that is equal to it. |
# | `self.cancel_timer(timer)` | Cancels a pending timer, if there is one. |
# </details>
#
# You may also define your own messages by subclassing `ds101.Message`. They count toward each task's limit on messages,
# and only a `Heartbeat` ends a silence.
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# You may add methods of your own. Task 2 inherits from Task 1, and Task 4 from Task 3. After you change a class, rerun
# the cells below it before an experiment, or if your editor is not JupyterLab.

# %%
from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab03 import Ack, AckTimeout, Detector, Heartbeat, Ping, PingRequest, Round, Silence

# %% [markdown]
# ## Task 1 · Detect crashes with heartbeats
#
# Write `FixedDetector`. In every round, it sends one `Heartbeat` to each peer, including those that it suspects. It
# suspects a peer that has been silent for `TIMEOUT` seconds, and trusts that peer again when its next heartbeat
# arrives.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of FixedDetector -->
#
# <details><summary>Exact rules</summary>
#
# A peer's *silence* is the time since any heartbeat from it last arrived, or since your own start if none has.
#
# - *Completeness.* Suspect a peer once its silence reaches `TIMEOUT`, and until its next heartbeat arrives.
# - *Accuracy.* Never start to suspect a peer whose silence is shorter than `TIMEOUT`.
#
# A verdict may be up to two rounds late. Over any 20 rounds, send each peer at most two messages per round.
# </details>


# %% nbgrader={"grade": false, "grade_id": "fixed-detector", "locked": false, "schema_version": 3, "solution": true, "task": false}
class FixedDetector(Detector):
    """A failure detector that suspects a peer
    after TIMEOUT seconds without a heartbeat."""

    def start(self):
        """Begin to watch every peer, and schedule the first round."""
        ### BEGIN SOLUTION
        for peer in self.peers:
            self.set_timer(Silence(peer), after=self.TIMEOUT)
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Round)
    def beat(self, timer: Round):
        """Send a heartbeat to every peer, and schedule the next round."""
        ### BEGIN SOLUTION
        self.broadcast(Heartbeat())
        self.set_timer(timer, after=self.PERIOD)
        ### END SOLUTION

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer):
        """Trust the peer, and measure its silence from now on."""
        ### BEGIN SOLUTION
        self.trust(peer)
        self.set_timer(Silence(peer), after=self.timeout_for(peer))

    def timeout_for(self, peer):
        """Return the length of the silence after which this peer is suspected."""
        return self.TIMEOUT
        ### END SOLUTION

    @on(Silence)
    def time_out(self, timer: Silence):
        """Handle the timeout of timer.peer.
        If you set no Silence timers, write `pass`."""
        ### BEGIN SOLUTION
        self.suspect(timer.peer)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-fixed-detector", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 311, 1
### END HIDDEN TESTS
check("lab03", FixedDetector, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# No message arrives when a peer crashes, so only a timer can make your node notice. What should happen to that timer
# when a heartbeat arrives?
# </details>
# <details><summary>Hint 2</summary>
#
# Setting `Silence("n2")` again replaces the pending `Silence("n2")` and leaves `Silence("n3")` alone. If every heartbeat
# sets its sender's timer, that timer fires only after a full silence.
# </details>
# <details><summary>Hint 3</summary>
#
# A peer may crash before its first heartbeat, so `start` must set a `Silence` timer for every peer. A timer fires only
# once, so `beat` must set `Round()` again.
# </details>

# %% [markdown]
# ## Experiment: operate your detectors
#
# Each row shows one process and the peers that it suspects. Here, `TIMEOUT` is two seconds.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab03", FixedDetector)

# %% [markdown]
# **1. Predict.** Kill n4 and pause n5. Can the others tell which one has crashed?
#
# <details><summary>Explanation 1</summary>
#
# No. Both are silent, so the others suspect both after about two seconds.
# </details>
#
# **2. Predict.** Restart n4, resume n5, and cut off n1. Which nodes are suspected now, and by whom?
#
# <details><summary>Explanation 2</summary>
#
# New heartbeats clear the old suspicions. Then n1 suspects all four peers, and they all suspect n1. As in Imani's shop,
# every node is suspected although all are running.
# </details>
#
# In a terminal, `ds101 run lab03` starts the same processes. After Task 4, pass `Swim` to `operate` in a new cell
# below that task.

# %% [markdown]
# ## Task 2 · Learn from false suspicions
#
# A fixed timeout makes the same mistake again whenever a peer is slow. However, if the delays have *some* bound, a
# detector can learn that unknown bound from its own false suspicions. It then has **eventual accuracy**: after a while,
# it stops suspecting running nodes.
#
# ### A worked example
#
# Suppose that n2 sends a heartbeat every second, but now and then it freezes for a few seconds. Two detectors watch it,
# and both begin with a timeout of 3 seconds. The adaptive one doubles its timeout after each *false suspicion*, which
# it recognizes when a heartbeat arrives from a peer that it suspects.
#
# | Time | Event | Fixed timeout | Adaptive timeout |
# |---|---|---|---|
# | 10 s | A heartbeat arrives, and then n2 freezes. | trusts | trusts |
# | 13 s | | *suspects* | *suspects* |
# | 15 s | A heartbeat arrives. | trusts | trusts, and the timeout becomes 6 s |
# | 20 s | A heartbeat arrives, and then n2 freezes. | trusts | trusts |
# | 23 s | | *suspects* | trusts |
# | 25 s | A heartbeat arrives, and then n2 crashes. | trusts | trusts |
# | 28 s | | *suspects* | trusts |
# | 31 s | | *suspects* | *suspects* |
#
# The adaptive detector avoids the second mistake, and it pays by noticing the real crash three seconds later.
#
# ### What to write
#
# Write `AdaptiveDetector`, which keeps a separate timeout for each peer, as in the worked example. Every timeout begins
# at `TIMEOUT` after a start or restart, and it grows whenever a heartbeat shows that a suspicion of that peer was
# false.
#
# <!-- steps of AdaptiveDetector -->
#
# <details><summary>Exact rules</summary>
#
# The rules of Task 1 still apply, except for the length of the timeout:
#
# - *Eventual accuracy.* After *k* false suspicions of a peer, its timeout is at least `TIMEOUT + k * PERIOD`, however
#   large *k* becomes. Every suspicion that ends with a heartbeat counts as false.
# - *Bounded detection time.* A peer's timeout is at most `TIMEOUT` plus three times its longest earlier silence since
#   your own start.
#
# Doubling the timeout after each false suspicion satisfies both rules.
# </details>


# %% nbgrader={"grade": false, "grade_id": "adaptive-detector", "locked": false, "schema_version": 3, "solution": true, "task": false}
class AdaptiveDetector(FixedDetector):
    """A failure detector that increases a peer's timeout
    after each false suspicion."""

    def start(self):
        """Give every peer its initial timeout,
        and then start like a FixedDetector, with super().start()."""
        ### BEGIN SOLUTION
        self.timeouts = dict.fromkeys(self.peers, self.TIMEOUT)
        super().start()
        ### END SOLUTION

    @on(Heartbeat)
    def hear(self, heartbeat: Heartbeat, peer):
        """Increase the peer's timeout if it was suspected.
        Then trust it, and measure its silence from now on."""
        ### BEGIN SOLUTION
        if self.is_suspected(peer):
            self.timeouts[peer] *= 2
        super().hear(heartbeat, peer)

    def timeout_for(self, peer):
        """Return this peer's current timeout."""
        return self.timeouts[peer]
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-adaptive-detector", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 312, 1
### END HIDDEN TESTS
check("lab03", AdaptiveDetector, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# At which moment in the worked example does the detector learn that it was wrong? Which handler runs at that moment?
# </details>
# <details><summary>Hint 2</summary>
#
# Keep a dict from peers to timeouts. With a single shared timeout, one slow peer would delay the detection of all the
# others.
# </details>
# <details><summary>Hint 3</summary>
#
# The order matters in `hear`. Ask `self.is_suspected(peer)` before you call `self.trust(peer)`, and double the timeout
# before you use it to set the timer.
# </details>

# %% [markdown]
# ## Task 3 · Probe directly and indirectly
#
# Heartbeats have two more problems. With *n* nodes, each node sends *n* − 1 messages per round, and no timeout helps if
# the link itself is broken. The **SWIM** protocol solves both. In each round, a node *probes* just one peer with a
# ping. If no answer comes, it asks a few other peers to ping that target too, which is an **indirect probe**. Nodes
# also attach their verdicts to the messages that they send anyway, so one node's discovery soon reaches the rest.
#
# | Name | Description |
# |---|---|
# | `Ping(origin, number, news)` | Please answer. The node named `origin` began this probe and gave it the integer `number`. In Task 4, `news` will carry the verdicts. |
# | `Ack(origin, number, news)` | The answer to a `Ping`, with the same `origin` and `number`. |
# | `PingRequest(target, number)` | Please ping `target` as part of my probe `number`. |
# | `AckTimeout()` | A timer that ends the wait for a direct `Ack`. |
# | `self.HELPERS` | The number of peers to ask for an indirect probe. The checks vary it from 1 to 3. |
# | `self.random` | A random number generator, as in `self.random.sample(names, count)`. Python's `random` module is not allowed. |
# | `self.outgoing_news()`, `self.merge_news(news)` | Return the `news` for a message that you create, and process the `news` of one that you receive. They return `{}` and do nothing until you override them in Task 4. |
#
# ### What to write
#
# Write `Prober`, which sends no heartbeats. In each round, it pings one peer, the *target* of that round's probe. If no
# `Ack` has arrived after a third of the round, it asks other peers, its *helpers*, to ping the target too and to pass
# the `Ack` back. When the round ends, it trusts the target if an `Ack` has arrived by either route, and suspects it
# otherwise. Every node also answers pings and acts as a helper for the others.
#
# Pass `self.outgoing_news()` as the `news` of each `Ping` and `Ack` that you create, and keep the two calls of
# `merge_news` in the starter code.
#
# <!-- steps of Prober, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Probes.* Begin a probe every `PERIOD` seconds, each with a number that you have not used since your latest start.
#   Go through all peers in turn, in any order.
# - *Helpers.* Ask `HELPERS` different peers other than the target, or all of them if there are fewer.
# - *Answers.* Answer a `Ping`'s sender, help, and pass on an `Ack` at once, even for a late message. Treat suspected
#   peers like all others.
# - *Verdicts.* Only the outcome of your current probe changes a verdict, so ignore an `Ack` for an earlier one.
# - *Message complexity.* Over any 20 rounds, the average running node sends at most 3 messages per round, or
#   3 + 4 × `HELPERS` during faults.
# </details>


# %% nbgrader={"grade": false, "grade_id": "prober", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Prober(Detector):
    """A failure detector that probes one peer per round,
    and asks helpers before it suspects that peer."""

    def start(self):
        """Initialize the state, and schedule the first round."""
        ### BEGIN SOLUTION
        self.order = self.random.sample(self.peers, len(self.peers))
        self.number, self.target, self.answered = 0, None, False
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(Round)
    def probe(self, timer: Round):
        """Conclude the previous probe, if any.
        Then ping the next target, and set both timers."""
        ### BEGIN SOLUTION
        if self.target is not None:
            self.conclude(self.target, self.answered)
        self.number += 1
        self.target = self.order[self.number % len(self.order)]
        self.answered = False
        self.send(self.target, Ping(self.id, self.number, self.outgoing_news()))
        self.set_timer(AckTimeout(), after=self.PERIOD / 3)
        self.set_timer(Round(), after=self.PERIOD)
        ### END SOLUTION

    @on(AckTimeout)
    def ask_helpers(self, timer: AckTimeout):
        """Send a PingRequest to each helper,
        unless the probe has been answered."""
        ### BEGIN SOLUTION
        if not self.answered:
            others = [peer for peer in self.peers if peer != self.target]
            for helper in self.random.sample(others, min(self.HELPERS, len(others))):
                self.send(helper, PingRequest(self.target, self.number))
        ### END SOLUTION

    @on(PingRequest)
    def help_probe(self, request: PingRequest, origin):
        """Ping the request's target on behalf of the origin."""
        ### BEGIN SOLUTION
        self.send(request.target, Ping(origin, request.number, self.outgoing_news()))
        ### END SOLUTION

    @on(Ping)
    def answer(self, ping: Ping, sender):
        """Reply to the sender with an Ack."""
        self.merge_news(ping.news)
        ### BEGIN SOLUTION
        self.send(sender, Ack(ping.origin, ping.number, self.outgoing_news()))
        ### END SOLUTION

    @on(Ack)
    def receive_ack(self, ack: Ack, sender):
        """Pass the Ack on if its origin is another node.
        Otherwise, record whether it answers the current probe."""
        self.merge_news(ack.news)
        ### BEGIN SOLUTION
        if ack.origin != self.id:
            self.send(ack.origin, ack)
        elif ack.number == self.number:
            self.answered = True
        ### END SOLUTION

    def conclude(self, target, answered):
        """Trust the target if it answered the probe,
        and suspect it otherwise."""
        ### BEGIN SOLUTION
        if answered:
            self.trust(target)
        else:
            self.suspect(target)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-prober", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 313, 1
### END HIDDEN TESTS
check("lab03", Prober, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Look at the second diagram at the top, and follow its five messages. Which handler receives each one? Why is the
# `origin` n1 in each `Ping` and `Ack`, even in those between n2 and n3?
# </details>
# <details><summary>Hint 2</summary>
#
# Three attributes describe the current probe: its number, its target, and whether it has been answered. A helper needs
# no attributes at all, because the `Ack` says where it must go.
# </details>
# <details><summary>Hint 3</summary>
#
# Every node counts its own probes, so compare `ack.origin` with `self.id` before you look at `ack.number`. In the first
# round, there is no probe to conclude. `self.random.sample` raises an error if you ask for more items than there are.
# </details>

# %% [markdown]
# ## Task 4 · Spread and refute suspicions
#
# A `Prober` learns of a crash only when it is that peer's turn, which takes a long time in a large cluster. Write
# `Swim`, which shares its verdicts as the `news` of its messages.
#
# To tell which of two verdicts is newer, SWIM gives each node an incarnation number, which *only that node* may
# increase. Every node keeps a table, a dict that maps each node, including itself, to a tuple
# `(incarnation, suspected)`. The newer of two entries has the higher incarnation number, and at equal numbers, the
# suspicion is newer. When a node hears that it is suspected, it picks a higher number, which is called a
# **refutation**. The nodes then *converge*: soon after the faults end, they all suspect exactly the nodes that are down.
#
# In this example, n3 refutes a false suspicion:
#
# | Event | n1's entry for n3 | n3's entry for itself |
# |---|---|---|
# | n1's probe of n3 fails. | `(0, True)` | `(0, False)` |
# | n2, which knows nothing yet, sends n1 `(0, False)`. | `(0, True)` | `(0, False)` |
# | The suspicion reaches n3, which refutes it. | `(0, True)` | `(1, False)` |
# | The refutation reaches n1. | `(1, False)` | `(1, False)` |
# | An old copy of `(0, True)` reaches n1. | `(1, False)` | `(1, False)` |
#
# <!-- steps of Swim -->
#
# <details><summary>Exact rules</summary>
#
# Task 3's rules still apply, except that your verdicts now follow your table. After a start or restart, all entries are
# `(0, False)`.
#
# - *Dissemination.* Your `news` is your whole table. Learn only from the `news` field of messages, and keep the newer
#   entry for each peer. Whenever an entry changes, call `suspect` or `trust` at once.
# - *Failed probes.* A failed probe marks the target's current entry as suspected. A successful probe changes nothing,
#   because only a refutation ends a suspicion.
# - *Refutation.* Never mark your own entry as suspected or lower its number. Keep that number higher than that of every
#   suspicion about yourself that you have received since your latest start.
# </details>


# %% nbgrader={"grade": false, "grade_id": "swim", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Swim(Prober):
    """A Prober that spreads its verdicts with its probes,
    and refutes suspicions about itself."""

    def start(self):
        """Create the table, and then start like a Prober."""
        ### BEGIN SOLUTION
        self.table = dict.fromkeys([self.id, *self.peers], (0, False))
        super().start()
        ### END SOLUTION

    def outgoing_news(self):
        """Return the table, as a dict from node names
        to (incarnation, suspected) tuples."""
        ### BEGIN SOLUTION
        return self.table
        ### END SOLUTION

    def merge_news(self, news):
        """Keep the newer entry for each peer and update the verdict.
        Refute a suspicion about this node."""
        ### BEGIN SOLUTION
        for node, entry in news.items():
            incarnation, suspected = max(self.table[node], entry)
            if node == self.id:
                self.table[node] = (incarnation + 1 if suspected else incarnation, False)
            else:
                self.table[node] = (incarnation, suspected)
                super().conclude(node, not suspected)
        ### END SOLUTION

    def conclude(self, target, answered):
        """If the probe failed, suspect the target's current incarnation."""
        ### BEGIN SOLUTION
        if not answered:
            self.merge_news({target: (self.table[target][0], True)})
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-swim", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 314, 1
### END HIDDEN TESTS
check("lab03", Swim, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Sort `(1, False)`, `(0, True)`, `(1, True)` and `(0, False)` from oldest to newest. Then ask Python to sort them.
# </details>
# <details><summary>Hint 2</summary>
#
# The newer entry is the `max` of the two tuples. Treat your own entry separately, and do not call `suspect` or `trust`
# for yourself.
# </details>
# <details><summary>Hint 3</summary>
#
# After a restart, your own number is 0, while the others may suspect your incarnation 5. Adding one to your own number
# is not enough, so add one to the number in the suspicion.
# </details>

# %% [markdown]
# ## Experiment: speed and cost
#
# This experiment simulates 20 nodes with each of three detectors, with a `TIMEOUT` of three rounds. One node crashes,
# and the plot shows how many of the others suspect it after each round.
#
# **Predict.** How many messages does a node send per round with each detector? After how many rounds do all 19 nodes
# suspect the crashed one? Run the cell, and then try other seeds and sizes.

# %% tags=["raises-exception"]
from ds101.labs.lab03 import detection_times

detection_times([FixedDetector, Prober, Swim], n=20, seed=1)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With heartbeats, all nodes notice the crash after one timeout, but each sends 19 messages per round. A `Prober` sends
# about two, a `Ping` and an `Ack`, but the last node needs up to a whole pass through its 19 peers. `Swim` sends no
# more messages than `Prober` and is nearly as fast as heartbeats: some node soon probes the crashed one, and the number
# of nodes that know then multiplies in each round.
#
# If your `Prober` curve is a single step, all of your nodes probe their peers in the same order, and `Swim` has to wait
# for that step too. Give each node its own random order, and run the experiment again.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. A timeout that only grows.** A server is restarted for an update every night, which takes ten minutes. What
# happens to its timeout in your `AdaptiveDetector`, and why is that a problem? Suggest an improvement.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-growing-timeout", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Each restart looks like a false suspicion, so the timeout doubles every night until it exceeds ten minutes. From then
# on, a real crash goes unnoticed for that long. Heartbeats could carry an incarnation number that changes at every
# start, so that the detector can see that its suspicion was correct and leave the timeout alone. The timeout could also
# shrink again during calm periods, although that gives up the guarantee of eventual accuracy.

# %% [markdown]
# **2. Acting on a suspicion.** Imani wants a standby to start selling a server's tickets as soon as `Swim` suspects that
# server. Describe a run in which a seat is sold twice. Can a better failure detector rule this out?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-acting-on-suspicion", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The server pauses, or is cut off from all of its peers, so both direct and indirect probes fail. The standby sells a
# seat. The server continues, knows nothing of the suspicion, and sells the same seat. No detector can rule this out,
# because without a bound on delays, a slow server looks exactly like a crashed one. The system must stay safe when a
# suspicion is wrong, for example by having the database reject the old server's writes once the standby has taken over.

# %% [markdown]
# ## Summary
#
# - A failure detector is judged by its completeness and its accuracy. Its timeout trades one against the other: a short
#   one notices crashes sooner and makes more mistakes.
# - A timeout that grows after each false suspicion is eventually accurate if the delays have any bound at all.
# - Indirect probes distinguish a bad link from a crashed node. Probing one peer per round keeps the number of messages
#   per node constant.
# - Incarnation numbers order suspicions and refutations without any clock.
# - The full SWIM protocol also declares a node dead if it does not refute a suspicion in time, and it sends only recent
#   changes instead of the whole table, which keeps its messages small. HashiCorp's Consul uses a variant of it.
#
# ## Sources
#
# - T. D. Chandra and S. Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems," *Journal of the ACM*
#   43(2), 1996. Defines completeness and accuracy.
# - A. Das, I. Gupta and A. Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group Membership
#   Protocol," DSN 2002. The protocol of Tasks 3 and 4.
# - A. Dadgar, J. Phillips and J. Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection," 2018,
#   arXiv:1707.00788. Extends SWIM for the case in which the suspecting node is the slow one.
