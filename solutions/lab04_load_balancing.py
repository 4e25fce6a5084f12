# %% [markdown]
# ## The story
#
# Mateo runs the website of a lunch delivery service. Four identical servers build its pages, and a load balancer hands
# them the requests in turn. On Monday, one server crashes, and every fourth customer sees an error, although the other
# three servers have time to spare. On Tuesday, that server is back but has a failing disk, and every fourth customer
# waits for seconds.
#
# Mateo makes the balancer retry every request that times out. On Wednesday at noon, all the servers stall for three
# seconds. The site stays down until the lunch rush is over, with every server working as hard as it can.
#
# *How should a balancer choose a server, and when should it try again?*
#
# Your balancer and its backends will run as operating-system processes that talk over TCP sockets.

# %%
from ds101.labs.lab04 import dead_backend

dead_backend()

# %% [markdown]
# ## Primer: what a balancer can know
#
# A load balancer receives the clients' requests and forwards each one to one of several interchangeable servers, its
# **backends**. In the diagrams, n1 is the balancer, and the backend n2 has crashed. The balancer cannot look inside a
# backend. It knows only what it has sent, what has come back, and when.
#
# ### Health checks find dead backends
#
# A **health check** is a small request that the balancer sends to every backend at regular intervals. A backend that
# stops answering gets no more requests until it answers again. This is the failure detector of
# [Chapter 04](../../course/04-when-calls-fail.ipynb), and it can be wrong, but a false alarm costs little because the
# other backends take over.
#
# ### System model
#
# Your node is the balancer, n1. It has between one and eight backends, which the course provides. Its handlers run one
# at a time, so you need no locks, and its messages leave when a handler returns. It never pauses, and it crashes only
# in Task 4.
#
# A backend serves the requests in its queue one at a time, including those that the balancer has given up on. It may be
# arbitrarily slow, pause, or crash and restart with an empty queue. It may also be down from the beginning, and all
# backends may be down at once. Messages between the balancer and the backends may be lost, duplicated, reordered and
# delayed for any length of time. Each client request arrives at most once. Requests only read data, so it is safe to
# execute one twice. There are no Byzantine faults.

# %% [markdown]
# ## The API
#
# Task 1 uses these messages and timers, and the later tasks introduce the other names:
#
# | Name | Meaning |
# |---|---|
# | `Request(id, key)` | A client asks for a page. The `id` is an integer that no other request has, and the `key` is any string. |
# | `Response(value)`, `Failed()` | Your reply to the client. Send it to the address that came with the `Request`. |
# | `Forward(id, attempt, key)` | You ask a backend to serve a request. The first attempt has the number 1. |
# | `Result(id, attempt, value)` | The backend's reply to that attempt. The `value` is any string. |
# | `Ping()`, `Pong()` | Your health check and the reply, which a running backend sends at once, however long its queue is. |
# | `Probe()` | The timer for the next round of health checks. |
# | `Expire(id, attempt)` | The timer for the timeout of an attempt. |
#
# Your nodes inherit from `Frontend` and can use the following. The checks vary all the uppercase settings, so do not
# hard-code their values.
#
# | Name | Description |
# |---|---|
# | `self.peers` | The names of the backends, as a tuple. Their order is fixed, even across restarts. |
# | `self.now()` | The current time in seconds. |
# | `self.PERIOD`, `self.TIMEOUT` | The time between health checks (0.05 to 0.4 s, by default 0.1 s), and the timeout of an attempt (half a period to eight periods, by default 1 s). |
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Runs when the node starts or restarts. Create your attributes here. A subclass that overrides it should call `super().start()`. |
# | `@on(Message)`, `@on(Timer)` | Declares a handler, which is called as `handler(self, message, sender)` or `handler(self, timer)`. To replace a handler in a subclass, use the same method name. Repeating `@on` there is optional. |
# | `self.send(to, message)`, `self.broadcast(message)` | Sends a message to one backend or client, or to all backends. |
# | `self.set_timer(timer, after=seconds)`, `self.cancel_timer(timer)` | Sets or cancels a timer, which fires once. Timers with different fields are independent. |
# | `self.random` | A random number generator, as in `self.random.uniform(low, high)`. Python's `random` module is not allowed, because runs must be reproducible. |
# | `check("lab04", ...)` | Shows which steps of a task work, runs the graded checks in simulations and on real processes, and explains any failure. |
#
# You may also define your own timers and messages, as subclasses of `ds101.Timer` and `ds101.Message`, but the backends
# and the clients ignore such messages.
# </details>
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# The later classes inherit from the earlier ones. After you change a class, rerun the cells below it before an
# experiment, or if your editor is not JupyterLab.

# %%
from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab04 import (
    Expire,
    Failed,
    Forward,
    Frontend,
    Ping,
    Pong,
    Probe,
    Request,
    Response,
    Result,
    Retry,
    latencies,
    stable_hash,
    throughput,
)

# %% [markdown]
# ## Task 1 · Route around dead backends
#
# Write `Balancer`, which pings its backends and forwards each `Request` to the healthy ones in turn, a policy called
# round-robin. Each client gets exactly one reply: a `Response` when the backend's `Result` arrives, or `Failed` if the
# attempt times out or no backend is healthy. An attempt is *outstanding* from its `Forward` until its `Result` or its
# timeout, whichever comes first, even if its backend dies in the meantime.
#
# This is the longest task, and the other three reuse most of it. The methods without `@on` are only a suggestion, but
# they make the later tasks short.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of Balancer, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Health checking.* Send `Ping` to every backend, dead or alive, once per `PERIOD`. A backend is *healthy* if its latest
#   `Pong` is less than three periods old, and *dead* if it is older or there is none. Any threshold from two to five
#   periods passes.
# - *Forwarding.* When a `Request` arrives, forward it at once to one healthy backend, and only once. If none is healthy,
#   reply with `Failed` at once.
# - *Exactly one reply.* If the `Result` arrives within `TIMEOUT` seconds, send its value in a `Response` at once.
#   Otherwise, reply with `Failed` when that time is up.
# - *Round-robin.* While the same *h* backends are healthy, any *h* consecutive requests go to *h* different backends.
# </details>


# %% nbgrader={"grade": false, "grade_id": "balancer", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Balancer(Frontend):
    """A load balancer whose healthy backends take turns."""

    def start(self):
        """Create the attributes, and begin the health checks."""
        ### BEGIN SOLUTION
        self.last_pong = {}  # backend -> time
        self.requests = {}  # request_id -> (client, key)
        self.outstanding = {}  # (request_id, attempt) -> backend
        self.turn = 0
        self.probe(Probe())
        ### END SOLUTION

    @on(Probe)
    def probe(self, timer: Probe):
        """Ping every backend, and schedule the next round."""
        ### BEGIN SOLUTION
        self.broadcast(Ping())
        self.set_timer(Probe(), after=self.PERIOD)
        ### END SOLUTION

    @on(Pong)
    def note_pong(self, pong: Pong, backend):
        """Record that the backend has answered."""
        ### BEGIN SOLUTION
        self.last_pong[backend] = self.now()
        ### END SOLUTION

    def choose(self, healthy, key):
        """Return the backend whose turn it is,
        from a list of healthy backends that is not empty."""
        ### BEGIN SOLUTION
        self.turn += 1
        return healthy[self.turn % len(healthy)]
        ### END SOLUTION

    def forward(self, request_id, attempt):
        """Send an attempt to the backend that `choose` picks
        and set its timer, or reply Failed if none is healthy."""
        ### BEGIN SOLUTION
        cutoff = self.now() - 3 * self.PERIOD
        healthy = [peer for peer in self.peers if peer in self.last_pong and self.last_pong[peer] > cutoff]
        if not healthy:
            self.reply(request_id, Failed())
            return
        _, key = self.requests[request_id]
        backend = self.choose(healthy, key)
        self.outstanding[request_id, attempt] = backend
        self.send(backend, Forward(request_id, attempt, key))
        self.set_timer(Expire(request_id, attempt), after=self.TIMEOUT)

    def reply(self, request_id, message):
        """Answer a request and forget it."""
        client, _ = self.requests.pop(request_id)
        self.send(client, message)
        ### END SOLUTION

    @on(Request)
    def accept(self, request: Request, client):
        """Remember the request and its client, and make the first attempt."""
        ### BEGIN SOLUTION
        self.requests[request.id] = (client, request.key)
        self.forward(request.id, 1)
        ### END SOLUTION

    @on(Result)
    def relay(self, result: Result, backend):
        """If the attempt is outstanding, end it and reply with a Response."""
        ### BEGIN SOLUTION
        if self.outstanding.pop((result.id, result.attempt), None):
            self.reply(result.id, Response(result.value))
        ### END SOLUTION

    @on(Expire)
    def expire(self, timer: Expire):
        """If the attempt is outstanding, end it and call `timed_out`."""
        ### BEGIN SOLUTION
        if self.outstanding.pop((timer.id, timer.attempt), None):
            self.timed_out(timer.id, timer.attempt)
        ### END SOLUTION

    def timed_out(self, request_id, attempt):
        """Reply with Failed. Task 3 overrides this method."""
        ### BEGIN SOLUTION
        self.reply(request_id, Failed())
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-balancer", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 411, 1
### END HIDDEN TESTS
check("lab04", Balancer, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# A handler cannot wait for a backend. `accept` sends a message and returns, and `relay` runs later, possibly after many
# other requests have arrived. What must `accept` leave behind so that `relay` can find the client?
# </details>
# <details><summary>Hint 2</summary>
#
# Three dicts and a counter are enough: the time of each backend's last `Pong`, the client and key of each request ID,
# and the backend of each outstanding `(id, attempt)`. Compute the list of healthy backends when you need it, in the
# order of `self.peers`.
# </details>
# <details><summary>Hint 3</summary>
#
# `self.outstanding.pop((id, attempt), None)` returns the backend the first time and `None` after that. If both `relay`
# and `expire` begin with it, only the first of them replies, and duplicates do no harm.
# </details>

# %% [markdown]
# ## Experiment: operate your balancer
#
# Four customers keep requesting pages. The row of n1 marks each `Failed` as refused. Here, `PERIOD` is 0.4 seconds.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab04", Balancer)

# %% [markdown]
# **1. Predict.** Kill n2. Does every fourth request fail from now on?
#
# <details><summary>Explanation 1</summary>
#
# No. The few requests that go to n2 before the health checks notice its silence time out. After that, the other three
# backends share the work.
# </details>
#
# **2. Predict.** Cut off the other three backends, wait three seconds, and press **Read**. How long does the reply
# take?
#
# <details><summary>Explanation 2</summary>
#
# `Failed` arrives at once. No backend is healthy, so the balancer makes no attempt. If you restart n2, its first `Pong`
# restores the service.
# </details>
#
# In a terminal, `ds101 run lab04` starts the same service. After Task 3, pass `Retrying` to `operate` in a new cell
# below that task.
#
# You can also try `Balancer` in a simulation of your own, where the settings have their defaults:
#
# ```python
# from ds101 import Simulation
# from ds101.labs.lab04.harness import Backend
#
# nodes = {"n1": Balancer, "n2": Backend, "n3": Backend}  # The balancer must be n1.
# world = Simulation(nodes)
# world.crash("n2")
# world.wait(0.6)  # After five periods, n2 is dead.
# print(world.call("n1", Request(1, "menu")))  # Response(value='menu from n3')
# ```

# %% [markdown]
# ## Task 2 · Route around slow backends
#
# A slow backend passes its health checks, so round-robin keeps giving it a full share while its queue grows. The policy
# of **least outstanding requests** instead picks the backend with the fewest requests that the balancer is still
# waiting for.
#
# ### A worked example
#
# Backend n2 needs 10 ms for a request, and n3 needs 100 ms. Each serves one request at a time, and a request arrives
# every 20 ms. In a tie, this balancer picks n3.
#
# | Arrival | Round-robin picks | Latency | Outstanding at n2 and n3 | Least outstanding picks | Latency |
# |---|---|---|---|---|---|
# | 0 ms | n3 | 100 ms | 0 and 0 | n3 | 100 ms |
# | 20 ms | n2 | 10 ms | 0 and 1 | n2 | 10 ms |
# | 40 ms | n3 | 160 ms | 0 and 1 | n2 | 10 ms |
# | 60 ms | n2 | 10 ms | 0 and 1 | n2 | 10 ms |
# | 80 ms | n3 | 220 ms | 0 and 1 | n2 | 10 ms |
#
# With round-robin, each request to n3 waits 60 ms longer than the one before. The second policy never measures a speed,
# and yet it gives n3 only as much work as n3 can finish.
#
# ### What to write
#
# Write `LeastLoaded`, a subclass of your `Balancer` that sends each request to the healthy backend with the lowest
# *load*. A backend's load is the number of its outstanding attempts, as Task 1 defines them, so an attempt that has
# timed out no longer counts.
#
# <!-- steps of LeastLoaded -->
#
# <details><summary>Exact rules</summary>
#
# Task 1's rules still apply, except that this one replaces round-robin: no healthy backend may have a lower load than the
# one that you choose. You may break ties in any way.
#
# The check also measures *tail latency* while one of four backends is slow. If you follow the rule, you pass that too.
# </details>


# %% nbgrader={"grade": false, "grade_id": "least-loaded", "locked": false, "schema_version": 3, "solution": true, "task": false}
class LeastLoaded(Balancer):
    """A load balancer that prefers the backend
    with the fewest outstanding attempts."""

    def choose(self, healthy, key):
        """Return a healthy backend with the lowest load."""
        ### BEGIN SOLUTION
        busy = list(self.outstanding.values())
        return min(healthy, key=busy.count)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-least-loaded", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 412, 1
### END HIDDEN TESTS
check("lab04", LeastLoaded, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Your `Balancer` already records which attempts are outstanding. Does it also record where each of them went?
# </details>
# <details><summary>Hint 2</summary>
#
# A counter per backend must go down exactly once per attempt, whether the `Result` arrives once, twice, too late or
# never. It is easier to count the outstanding attempts whenever you need the number.
# </details>
# <details><summary>Hint 3</summary>
#
# `min(healthy, key=load)` returns the backend for which the function `load` is smallest.
# </details>

# %% [markdown]
# ## Task 3 · Retry without causing a storm
#
# A retry hides a lost message or a crash. But when requests time out because the backends are overloaded, retries add
# to the overload and cause more timeouts, which is a retry storm. Exponential backoff and jitter spread the retries
# over time, but every request still turns into several attempts. A **retry budget** limits the retries to a fraction of
# the requests. It is usually kept in a **token bucket**, a counter with an upper limit. If each request earns one token
# and each retry costs ten, then in the long run, retries add at most 10% to the load. The tokens that were saved in
# good times pay for a short burst of retries.
#
# ### What to write
#
# Write `Retrying`, a subclass of your `LeastLoaded`. When an attempt times out, it may now wait and try again instead
# of replying with `Failed`. The waits are random and grow exponentially. `MAX_ATTEMPTS` limits the attempts of each
# request, and one token bucket limits the retries of all requests together.
#
# The timer for the wait before a retry is `Retry(id, attempt)`. Draw the wait with `self.random.uniform(low, high)`,
# because Python's `random` module is not allowed.
#
# | Setting | Range in the checks | Default |
# |---|---|---|
# | `self.MAX_ATTEMPTS` | 1 to 6, including the first attempt | 3 |
# | `self.RETRY_COST`, `self.MAX_TOKENS` | Integers, from 1 to 10 and from `RETRY_COST` to 301 | 10 and 50 |
# | `self.BACKOFF`, `self.MAX_BACKOFF` | 0.1 to 1 times `TIMEOUT`, and 1 to 16 times `BACKOFF` | 0.1 s and 1 s |
#
# <!-- steps of Retrying -->
#
# <details><summary>Exact rules</summary>
#
# Task 2's rules apply to every attempt, so if no backend is healthy when a retry is due, reply with `Failed`. Ignore
# the `Result` of an attempt that has timed out.
#
# - *Retry budget.* The bucket starts with `MAX_TOKENS` tokens and never holds more. Every `Request` adds one, even if it
#   fails at once.
# - *Retrying.* When attempt *k* times out, retry if *k* is less than `MAX_ATTEMPTS` and the bucket holds at least
#   `RETRY_COST` tokens, which you then remove. Otherwise, reply with `Failed`.
# - *Exponential backoff with jitter.* Before attempt *k* + 1, wait for a random time between half of the limit
#   `min(MAX_BACKOFF, BACKOFF * 2 ** (k - 1))` and the whole limit.
#
# The check also tests *recovery from a retry storm*, which these rules guarantee in its scenario.
# </details>


# %% nbgrader={"grade": false, "grade_id": "retrying", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Retrying(LeastLoaded):
    """A load balancer that retries with exponential backoff,
    jitter and a budget."""

    def start(self):
        """Start as before, with a full token bucket."""
        ### BEGIN SOLUTION
        super().start()
        self.tokens = self.MAX_TOKENS
        ### END SOLUTION

    @on(Request)
    def accept(self, request: Request, client):
        """Earn a token, and accept the request as before."""
        ### BEGIN SOLUTION
        self.tokens = min(self.MAX_TOKENS, self.tokens + 1)
        super().accept(request, client)
        ### END SOLUTION

    def timed_out(self, request_id, attempt):
        """Pay for a retry and set its timer, or reply with Failed."""
        ### BEGIN SOLUTION
        if attempt < self.MAX_ATTEMPTS and self.tokens >= self.RETRY_COST:
            self.tokens -= self.RETRY_COST
            limit = min(self.MAX_BACKOFF, self.BACKOFF * 2 ** (attempt - 1))
            self.set_timer(Retry(request_id, attempt + 1), after=self.random.uniform(limit / 2, limit))
        else:
            super().timed_out(request_id, attempt)
        ### END SOLUTION

    @on(Retry)
    def retry(self, timer: Retry):
        """Make the next attempt."""
        ### BEGIN SOLUTION
        self.forward(timer.id, timer.attempt)
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-retrying", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 413, 1
### END HIDDEN TESTS
check("lab04", Retrying, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Try it on paper with `BACKOFF = 0.1` and `MAX_BACKOFF = 0.3`. With equal jitter, the waits after attempts 1, 2 and 3
# lie between 0.05 and 0.1 s, between 0.1 and 0.2 s, and between 0.15 and 0.3 s.
# </details>
# <details><summary>Hint 2</summary>
#
# During the wait, a request has no outstanding attempt, but you still need its client and key. Forget a request only
# when you reply to it.
# </details>
# <details><summary>Hint 3</summary>
#
# Put the number of the next attempt in the timer, as in `Retry(id, attempt + 1)`. Apply `MAX_BACKOFF` before you draw
# the wait, or all long waits will be equal.
# </details>

# %% [markdown]
# ## Task 4 · Send each key to the same backend
#
# If the backends cache the pages that they build, all requests for one page, or *key*, should go to the same backend.
# The obvious rule is `hash(key) % n`, but when `n` grows from 3 to 4, three quarters of the keys move to a backend that
# has not cached them. With consistent hashing, only the quarter that the new backend takes over has to move. There are
# two common ways to achieve this:
#
# - *Rendezvous hashing* hashes the key together with each backend's name, and the backend with the highest score wins.
#   If a key scores 17, 82 and 40 at n2, n3 and n4, it goes to n3. If n3 dies, it goes to n4. A new backend n5 gets it
#   only by scoring more than 82, and the other scores do not change.
# - A *hash ring* hashes the backends and the keys to points on a circle, and a key goes to the next healthy backend
#   clockwise. To get even shares, each backend needs many points, which are called virtual nodes.
#
# ### What to write
#
# Write `Sticky`, a subclass of your `Balancer` that uses consistent hashing instead of round-robin. Requests for the
# same key go to the same backend, and when a backend fails or comes up, as few keys as possible move. It does not
# retry. The lab's function `stable_hash(text)` hashes a string to a 64-bit integer. Use it instead of Python's `hash`,
# so that the keys stay where they are if the balancer restarts.
#
# <!-- steps of Sticky -->
#
# <details><summary>Exact rules</summary>
#
# Task 1's rules still apply, except that these two replace round-robin:
#
# - *Minimal disruption.* The choice depends only on the key and the healthy backends. If a key goes to backend A while B
#   is healthy, it must never go to B while A is healthy.
# - *Balanced key distribution.* Whichever backends are healthy, each gets between a third of its fair share of 300 keys
#   and twice that share. Rendezvous hashing passes, as does a ring with at least 100 points per backend.
#
# In this task, the balancer may crash and restart. It may forget its unanswered requests, but both rules must hold across
# the restart.
# </details>


# %% nbgrader={"grade": false, "grade_id": "sticky", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Sticky(Balancer):
    """A load balancer that assigns keys to backends by consistent hashing."""

    def choose(self, healthy, key):
        """Return the healthy backend that is responsible for the key."""
        ### BEGIN SOLUTION
        return max(healthy, key=lambda backend: stable_hash(f"{backend}/{key}"))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-sticky", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 414, 1
### END HIDDEN TESTS
check("lab04", Sticky, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Think of each key as having its own fixed ranking of all the backends. Which backend should it use when some of them
# are down?
# </details>
# <details><summary>Hint 2</summary>
#
# The ranking may depend only on the key and on the backends' names. A backend's position in `healthy` and the length of
# that list both change when another backend fails.
# </details>
# <details><summary>Hint 3</summary>
#
# For rendezvous hashing, put the backend's name and the key in one string, hash it, and take the backend with the
# largest result. Adding two separate hashes would give every key the same ranking.
# </details>

# %% [markdown]
# ## Experiment: one slow backend
#
# This experiment compares your round-robin `Balancer` with your `LeastLoaded`. Three backends need 20 ms per request,
# so each can serve 50 requests per second. The fourth needs 100 ms and can serve 10. The timeout is one second.
#
# The first chart shows the throughput. The second shows three percentiles of the latency, p50, p80 and p99. For
# example, p80 is the time within which 80% of the requests get a reply. A `Failed` counts as a reply, too.
#
# **Predict.** Together, the backends can serve 160 requests per second. At what rate does round-robin begin to overload
# the slow backend? At 80 requests per second, will the two policies differ in their median latency (p50), in their 99th
# percentile (p99), or in both?

# %% tags=["raises-exception"]
throughput([Balancer, LeastLoaded], rates=(20, 40, 80, 120, 150))

# %% tags=["raises-exception"]
latencies([Balancer, LeastLoaded], rate=80)

# %% [markdown]
# Both charts come from simulations. Now repeat the second measurement with five real processes that communicate over TCP.

# %% tags=["raises-exception"]
latencies([Balancer, LeastLoaded], rate=80, real=True)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# Round-robin gives the slow backend a quarter of the requests, which is more than it can serve above 40 requests per
# second. Its queue then grows until every request in it times out, so the throughput falls to three quarters of the
# offered rate. `LeastLoaded` keeps up almost to the combined capacity.
#
# The medians are about equal, because most requests go to a fast backend under either policy. The difference is in the
# tail. With round-robin, the slowest requests wait in a long queue. A quarter of the requests go there, so p80 already
# shows it, and p99 is the timeout of one second, after which those requests get `Failed`.
#
# With `LeastLoaded`, p99 depends on how you break ties. If ties go to the first backend in `self.peers`, the slow one,
# which is last, gets no requests at this rate, and p99 is about 26 ms. If it wins some ties, p99 is about 106 ms, which
# is roughly its time for one request. Real processes add some scheduling delay.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. Fast but wrong.** A backend loses its database connection. It still answers `Ping`, and it answers every
# `Forward` with an error page within a millisecond. What share of the requests does it get from `LeastLoaded` on a busy
# day, compared with round-robin, and why? How would you fix this?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-fast-errors", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# It gets far more than its round-robin share, and possibly most of the requests. Its attempts end almost at once, so
# its load is nearly always zero while the working backends are busy. The balancer should treat errors as a sign of bad
# health, for example by counting recent errors as load or by removing a backend with a high error rate for a while. A
# health check that exercises the database would also reveal the problem.

# %% [markdown]
# **2. Backoff alone.** The backends can serve 100 attempts per second, and 60 new requests arrive per second. After a
# stall, the queues are so long that every attempt times out. Does the system recover with four attempts per request,
# backoff and jitter, but no budget? Does it recover with a budget in which a retry costs ten tokens? Use numbers.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-retry-budget", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Without a budget, it does not. Backoff delays the retries, but new requests keep arriving and each still makes four
# attempts, so the backends get 240 attempts per second and the queues keep growing. With the budget, once the saved
# tokens are spent, 60 requests pay for 6 retries per second. The backends get 66 attempts per second, so the queues
# shrink by 34 per second until attempts finish within the timeout again.

# %% [markdown]
# ## Summary
#
# - Health checks take dead backends out of rotation and bring them back when they recover. They do not detect a backend
#   that is merely slow.
# - Choosing the backend with the least outstanding requests adapts to differences in speed, which improves throughput
#   and tail latency. NGINX and HAProxy offer a similar policy under the name *least connections*.
# - Backoff and jitter spread retries over time. A retry budget limits their number, so that an overload can end.
# - With consistent hashing, a backend that joins or leaves moves only its own share of the keys.
#
# ## Sources
#
# - B. Beyer, C. Jones, J. Petoff and N. R. Murphy (editors), *Site Reliability Engineering*, O'Reilly, 2016. The
#   chapters "Load Balancing in the Datacenter" and "Handling Overload" discuss balancing policies and retry budgets.
# - M. Brooker, "Exponential Backoff and Jitter," AWS Architecture Blog, 2015. Compares several kinds of jitter.
# - N. Bronson, A. Aghayev, A. Charapko and T. Zhu, "Metastable Failures in Distributed Systems," HotOS 2021. Describes
#   overloads that persist after their trigger is gone.
# - D. Karger and others, "Consistent Hashing and Random Trees," STOC 1997. Introduces consistent hashing.
# - D. Thaler and C. Ravishankar, "Using Name-Based Mappings to Increase Hit Rates," IEEE/ACM Transactions on Networking
#   6(1), 1998. Describes rendezvous hashing.
