# %% [markdown]
# ## The story
#
# Noor's pager goes off during the morning rush. Every tram door has a ticket reader, which charges a passenger's card
# by sending a request to a central server. This morning a tram stopped at an underground station with poor reception,
# and 61 passengers were charged twice.
#
# Each time, the reader had sent a request, received no reply, and retried. The server had received both requests. Only
# its first reply had been lost.
#
# Noor turns off the retries. That evening, 200 passengers ride for free, because a lost request now stays lost.
#
# *What would the server need to know in order to receive a request twice and charge the card only once?*
#
# Your server and ticket readers will run as operating-system processes that talk over TCP sockets.

# %%
from ds101.labs.lab02 import lost_reply

lost_reply()

# %% [markdown]
# In both diagrams, the server (n1) charges Ada's card, its reply is lost, and the ticket reader (n2) retries. Compare
# the last messages. The first server executes the request again and reports `charges=2`. The second recognizes the
# duplicate, resends its earlier reply, and reports `charges=1`.
#
# ## Warm-up: retry with a timer
#
# *This exercise takes about 20 minutes, and it is not graded.*
#
# The two nodes below are Noor's system without retries. A passenger sends a `Charge` to the reader, which sends a
# numbered `Request` to the server. The server charges the card and sends a `Reply`, and the reader reports `Done`. This
# works as long as no message is lost.
#
# To retry, the reader must act when *nothing* has happened for a while. It cannot call `time.sleep`, because a node runs
# one handler at a time, so it could not receive the reply while it sleeps. Instead, it sets a **timer**, which works
# like a message that the node sends to its future self:
#
# | Code | Effect |
# |---|---|
# | `self.set_timer(RetryDue(7), after=RETRY)` | Sets a timer for request 7, and returns at once. The timer fires one time, after `RETRY` (0.1) seconds. |
# | `@on(RetryDue)` | Marks the method that runs when the timer fires. It receives the timer, and no sender. |
# | `self.cancel_timer(RetryDue(7))` | Stops that timer, if it has not fired yet. |
#
# Run the next three cells. The last one lists four steps: three add retries to the reader, and the fourth keeps the
# server from charging a retry again. It also tells you what to write for the first step that does not work. Make that
# change, run the cells again, and repeat until all four steps work.

# %%
from ds101 import Node, on
from ds101.labs.lab02 import RETRY, SERVER, Charge, Done, Reply, Request
from ds101.labs.lab02 import RetryDue, check_warm_up


class WarmUpClient(Node):
    def start(self):
        self.sequence = 0  # The sequence number of the latest operation.

    @on(Charge)
    def begin(self, charge: Charge, passenger):
        self.sequence += 1
        self.passenger = passenger
        self.request = Request(self.id, self.sequence, charge.card)
        self.send(SERVER, self.request)

    @on(RetryDue)
    def retry(self, timer: RetryDue):
        pass

    @on(Reply)
    def succeed(self, reply: Reply, server):
        self.send(self.passenger, Done(reply.card, reply.charges))


# %%
class WarmUpServer(Node):
    def start(self):
        self.totals = {}  # The number of charges for each card.

    @on(Request)
    def execute(self, request: Request, sender):
        self.totals[request.card] = self.totals.get(request.card, 0) + 1
        reply = Reply(request.number, request.card, self.totals[request.card])
        self.send(sender, reply)


# %% tags=["experiment"]
check_warm_up(WarmUpClient, WarmUpServer)

# %% [markdown]
# <details><summary>Answer</summary>
#
# ```python
# class WarmUpClient(Node):
#     def start(self):
#         self.sequence = 0
#
#     @on(Charge)
#     def begin(self, charge: Charge, passenger):
#         self.sequence += 1
#         self.passenger = passenger
#         self.request = Request(self.id, self.sequence, charge.card)
#         self.send(SERVER, self.request)
#         self.set_timer(RetryDue(self.sequence), after=RETRY)
#
#     @on(RetryDue)
#     def retry(self, timer: RetryDue):
#         self.send(SERVER, self.request)
#         self.set_timer(timer, after=RETRY)
#
#     @on(Reply)
#     def succeed(self, reply: Reply, server):
#         self.cancel_timer(RetryDue(reply.number))
#         self.send(self.passenger, Done(reply.card, reply.charges))
#
#
# class WarmUpServer(Node):
#     def start(self):
#         self.totals = {}
#         self.replies = {}
#
#     @on(Request)
#     def execute(self, request: Request, sender):
#         key = (request.client, request.number)
#         if key not in self.replies:
#             self.totals[request.card] = self.totals.get(request.card, 0) + 1
#             total = self.totals[request.card]
#             self.replies[key] = Reply(request.number, request.card, total)
#         self.send(sender, self.replies[key])
# ```
# </details>
#
# These nodes survive lost messages, but several problems remain. The server's dictionary grows forever, and a crash
# erases it. The reader can mistake a delayed reply for the current one, and a passenger waits forever if the server
# stays down.

# %% [markdown]
# ## Primer: making retries safe
#
# Retries alone give at-least-once semantics, as [Chapter 04](../../course/04-when-calls-fail.ipynb) showed.
# If the client retries *and* the server
# deduplicates, then an operation never takes effect twice, and it has taken effect once whenever the client gets a
# reply. This combination is known as **exactly-once semantics**. The name refers to the effect, since the messages may
# still arrive any number of times.
#
# ### Recognizing a duplicate
#
# Each client gives its operations increasing **sequence numbers**: 1, 2, 3 and so on. A retry reuses the number of the
# original request, so the client's name and the sequence number together identify an operation. The card does not
# identify it, because the same passenger may ride again.
#
# The server cannot simply drop a duplicate, because the client is still waiting for a reply. It saves its replies in a
# **deduplication table** and answers a duplicate from there.
#
# Saving every reply would eventually fill the server's memory. In this lab, however, a client has only one operation in
# progress at a time, so a request with number 8 implies that the client has finished with 7 and everything before it.
# The table needs just one entry per client, for the highest number so far. A request with a lower number is a delayed
# duplicate that the server can ignore.
#
# ### Surviving a crash
#
# The deduplication table must be as durable as the charges. If the server stores a charge and crashes before it stores
# the reply, a retry will charge the card again. If it stores the reply first and crashes, it will later confirm a
# charge that it never made. The server must therefore store the charge and the reply *atomically*, in a single write,
# before it sends the reply.
#
# ### Canceling an operation
#
# A client that gives up must make sure that a delayed request cannot still charge the card, so it sends a `Cancel` with
# the operation's sequence number. If the server has not seen that number, it records
# `Cancelled` in the deduplication table, and a request that arrives later is treated as a duplicate. If the server has
# already executed the operation, it is too late to cancel, and the server resends the `Reply`.
#
# ### A worked example
#
# Reader n2 charges Ada's card as operation 7. It then tries to charge Bo's card as operation 8, but that request is
# delayed. In the table, `Reply(7, ada, 1)` means that operation 7 brought Ada's total to one charge.
#
# | The server receives | Situation | Table entry for n2 afterward | The server sends |
# |---|---|---|---|
# | `Request(n2, 7, ada)` | A new operation, so the card is charged | `Reply(7, ada, 1)` | `Reply(7, ada, 1)`, which is lost |
# | `Request(n2, 7, ada)` | A retry | Unchanged | `Reply(7, ada, 1)` |
# | `Cancel(n2, 8)` | The client has given up on 8 | `Cancelled(8)` | `Cancelled(8)` |
# | `Request(n2, 8, bo)` | The delayed request | Unchanged | `Cancelled(8)` |
# | `Request(n2, 7, ada)` | A very late duplicate | Unchanged | Nothing |
#
# ### System model
#
# There is one server, n1, and a fixed set of clients, the ticket readers. Clients do not crash, and each has at most
# one operation in progress. Messages between the clients and the server may be lost, duplicated, delayed and reordered,
# and the network may be partitioned in one or both directions. The server may pause, and it may crash at any moment,
# including between two writes to storage or between a write and a send. It then restarts with its storage intact.
# Communication between a passenger and a reader is reliable. There are no Byzantine faults.
#
# There is no limit on how long a fault lasts or how late a message arrives. In particular, a message or its duplicate
# can survive a restart: it may be sent before the server crashes and arrive, in either direction, after the server is
# back. When there are no faults, a message and its answer take less than 0.01 seconds together in the simulation. A
# card can be any string, and several readers may charge the same card.

# %% [markdown]
# ## The API
#
# Task 1 uses these messages, and the later tasks introduce the others:
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Request(client, number, card)` | Client to server | Execute this operation. |
# | `Cancel(client, number)` | Client to server | Cancel this operation, unless it has already been executed. |
# | `Reply(number, card, charges)` | Server to client | The operation was executed, which brought the card's total to `charges`. |
# | `Cancelled(number)` | Server to client | The operation was not executed and never will be. |
# | `Read(card)`, `Charges(card, charges)` | To the server and back | A query for the number of times that a card has been charged, and its answer. |
#
# `self.storage` is a dictionary that survives crashes. Each assignment to a key is atomic, and it is durable when it
# returns. A read returns a copy, so assign it back after a change.
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Runs when the node starts and after every restart. A crash erases all attributes. |
# | `@on(Message)`, `@on(Timer)` | Declares a handler, which is called as `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.id` | This node's name. |
# | `self.send(to, message)` | Sends a message when the handler returns. |
# | `self.set_timer(timer, after=seconds)` | Sets a timer, replacing an equal timer if there is one. |
# | `self.cancel_timer(timer)` | Cancels a timer. |
#
# You may also define your own messages by subclassing `ds101.Message`. The passengers and the check's own clients
# ignore them, so your server must work with the given messages alone. A subclass of a given message counts as that
# message.
# </details>
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# After you change a class, rerun the cells below it before an experiment, or if your editor is not JupyterLab.

# %%
from ds101 import Cluster, Node, on
from ds101.labs import NotYet, check
from ds101.labs.lab02 import (
    RETRY,
    SERVER,
    Cancel,
    Cancelled,
    Charge,
    Charges,
    Deadline,
    Done,
    Failed,
    GiveUpDue,
    Read,
    Refused,
    Reply,
    Request,
    RetryDue,
    Unknown,
)

# %% [markdown]
# ## Task 1 · Deduplicate requests on the server
#
# Write `Server`, which charges each operation at most once, however often its request arrives and whenever the server
# crashes. Use `request.client` to identify the client, and send your answer to `sender`. Ignore the messages' optional
# `incarnation` field until Task 3.
#
# Write one step at a time, and run the check after each. It shows what to write or fix next.
#
# <!-- steps of Server, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - Execute each operation at most once. Sequence numbers are positive and increase, but you may never see some of them.
# - Answer every `Read`, `Request` and `Cancel` at once, including duplicates. You may ignore a message if you have
#   already received a higher number from its client.
# - Make every answer final, so that a duplicate gets the same answer. After a `Reply`, the charge survives any crash.
#   After `Cancelled`, the operation is never executed.
# - Keep the state bounded. With the same clients and cards, it must not keep growing with operations or restarts. The
#   checks run up to 1,000 operations.
# </details>


# %% nbgrader={"grade": false, "grade_id": "server", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Server(Node):
    """A server that executes each operation at most once
    and remembers one answer per client."""

    def start(self):
        """Load the state from storage,
        which is empty the first time that the server starts."""
        ### BEGIN SOLUTION
        saved = self.storage.get("state", {"charges": {}, "answers": {}})
        self.charges = dict(saved["charges"])  # The number of charges for each card.
        self.answers = dict(saved["answers"])  # The latest answer for each client.
        ### END SOLUTION

    @on(Request)
    def execute(self, request: Request, sender):
        """Charge the card and send a Reply if the operation is new.

        Resend the saved answer for a duplicate.
        Ignore the request if its client has sent a higher number.
        """
        ### BEGIN SOLUTION
        if self.is_new(request):
            self.charges[request.card] = self.charges.get(request.card, 0) + 1
            self.keep(request, Reply(request.number, request.card, self.charges[request.card]))
        self.answer(request, sender)

    def is_new(self, request):
        """Return whether the number is higher than any that this client has sent before."""
        known = self.answers.get(request.client)
        return known is None or request.number > known.number

    def keep(self, request, answer):
        """Store the charges and the answer in one atomic write."""
        self.answers[request.client] = answer
        self.storage["state"] = {"charges": self.charges, "answers": self.answers}

    def answer(self, request, sender):
        """Send the saved answer if it belongs to this operation."""
        kept = self.answers[request.client]
        if kept.number == request.number:
            self.send(sender, kept)
        ### END SOLUTION

    @on(Cancel)
    def cancel(self, request: Cancel, sender):
        """Record the operation as canceled and send Cancelled
        if the operation is new.

        Resend the saved answer for a known operation.
        Ignore the message if its client has sent a higher number.
        """
        ### BEGIN SOLUTION
        if self.is_new(request):
            self.keep(request, Cancelled(request.number))
        self.answer(request, sender)
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, reader):
        """Answer with Charges,
        the number of times that the card has been charged."""
        ### BEGIN SOLUTION
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-server", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2021, 1
### END HIDDEN TESTS
check("lab02", Server, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# After each row of the worked example, ask what the server must know in order to handle the next row. Then imagine a
# crash between any two rows.
# </details>
# <details><summary>Hint 2</summary>
#
# Compare the sequence number with the latest one from the same client. It is higher, equal or lower, and each case
# needs a different response. `Cancel` has the same three cases.
# </details>
# <details><summary>Hint 3</summary>
#
# Keep two dictionaries, `charges` by card and `answers` by client, and store both under *one* key:
# `self.storage["state"] = {"charges": ..., "answers": ...}`. In `start`, load them with
# `self.storage.get("state", ...)`. You can store a `Reply` or `Cancelled` message directly, and it already contains its
# sequence number.
# </details>

# %% [markdown]
# ## Task 2 · Retry and cancel on the client
#
# A passenger cannot wait forever. By the deadline, the client must report one of three outcomes:
#
# | Outcome | Meaning | Evidence that the client needs |
# |---|---|---|
# | `Done` | The card was charged. | The server's `Reply` |
# | `Failed` | The card was not charged, and this operation will never charge it. | The server's `Cancelled` |
# | `Unknown` | The card may or may not have been charged. | None |
#
# A timeout does not justify `Failed`, because a delayed request could still reach the server. To rule that out, the
# client sends a `Cancel` and waits for the answer.
#
# In addition to the messages of Task 1, the client uses these messages and timers:
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Charge(card, within)` | Passenger to client | Charge this card once, and report the outcome within `within` seconds. |
# | `Done(card, charges)`, `Failed()`, `Unknown()` | Client to passenger | The outcome. `Done` repeats the fields of the server's `Reply`. |
# | `RetryDue(number)`, `GiveUpDue(number)`, `Deadline(number)` | Client timers | It is time to retry, to start canceling, or to report the outcome. |
#
# As in the warm-up, `self.id` is the client's name, `SERVER` is the server's address, and `RETRY` is a suitable
# interval between retries (0.1 seconds).
#
# ### What to write
#
# Write `Client`, except for `be_refused`, which belongs to Task 3. When a passenger sends a `Charge`, the client asks
# the server to charge the card, and it reports exactly one outcome within `charge.within` seconds: `Done`, `Failed` or
# `Unknown`. The check runs your client against your own `Server`, so **finish Task 1 first**.
#
# <!-- steps of Client -->
#
# <details><summary>Exact rules</summary>
#
# The graded checks use deadlines from 0.6 to 8 seconds.
#
# - Retry the `Request` for about three quarters of that time. After that, send `Cancel` instead. You may wait longer
#   than `RETRY` between retries, but the outcome must be `Done` if the second half of the time has no faults.
# - Report `Done` or `Failed` when, and only when, you have received the corresponding answer for the current operation.
#   Answers to earlier operations may still arrive.
# - If the deadline comes without an answer, report `Unknown`.
# </details>


# %% nbgrader={"grade": false, "grade_id": "client", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Client(Node):
    """A ticket reader that retries each charge
    and reports Done, Failed or Unknown by the deadline."""

    def start(self):
        """Start with no operation in progress.
        The first operation will have the number 1."""
        ### BEGIN SOLUTION
        self.number = 0  # The sequence number of the latest operation.
        self.passenger = None  # The waiting passenger, or None if no operation is in progress.
        self.card = ""  # The card to charge.
        self.gives_up = False  # Whether the operation is being canceled.
        self.incarnation = 0  # The server's latest known incarnation.
        self.meant_for = 0  # The incarnation that this operation is addressed to.
        ### END SOLUTION

    @on(Charge)
    def begin(self, charge: Charge, passenger):
        """Start an operation with the next sequence number:
        send the request and set the timers."""
        ### BEGIN SOLUTION
        self.number += 1
        self.passenger, self.card = passenger, charge.card
        self.gives_up, self.meant_for = False, self.incarnation
        self.set_timer(GiveUpDue(self.number), after=0.75 * charge.within)
        self.set_timer(Deadline(self.number), after=charge.within)
        self.ask()

    def ask(self):
        """Send the request, or the cancellation after giving up, and schedule a retry."""
        if self.gives_up:
            self.send(SERVER, Cancel(self.id, self.number, self.meant_for))
        else:
            self.send(SERVER, Request(self.id, self.number, self.card, self.meant_for))
        self.set_timer(RetryDue(self.number), after=RETRY)
        ### END SOLUTION

    @on(RetryDue)
    def retry(self, due: RetryDue):
        """Retry the current operation, which has not been answered yet."""
        ### BEGIN SOLUTION
        self.ask()
        ### END SOLUTION

    @on(GiveUpDue)
    def give_up(self, due: GiveUpDue):
        """Stop requesting the operation
        and start asking the server to cancel it."""
        ### BEGIN SOLUTION
        self.gives_up = True
        self.ask()
        ### END SOLUTION

    @on(Deadline)
    def stop_waiting(self, due: Deadline):
        """Report the outcome of an operation
        that has reached its deadline without an answer."""
        ### BEGIN SOLUTION
        self.tell(Unknown())

    def tell(self, outcome):
        """Report the outcome to the passenger and end the operation."""
        self.send(self.passenger, outcome)
        self.passenger = None
        for timer in (RetryDue, GiveUpDue, Deadline):
            self.cancel_timer(timer(self.number))

    def concerns_me(self, answer):
        """Return whether the answer belongs to the operation in progress."""
        return self.passenger is not None and answer.number == self.number
        ### END SOLUTION

    @on(Reply)
    def succeed(self, reply: Reply, server):
        """Report Done if the reply belongs to the operation in progress."""
        ### BEGIN SOLUTION
        if self.concerns_me(reply):
            self.tell(Done(reply.card, reply.charges))
        ### END SOLUTION

    @on(Cancelled)
    def fail(self, cancelled: Cancelled, server):
        """Report Failed if the server canceled the operation in progress."""
        ### BEGIN SOLUTION
        if self.concerns_me(cancelled):
            self.tell(Failed())
        ### END SOLUTION

    @on(Refused)
    def be_refused(self, refused: Refused, server):
        """Learn the server's incarnation number (Task 3).

        If the operation in progress has not been addressed to any incarnation
        yet, retry it with this one. If it was addressed to an earlier
        incarnation, report Unknown.
        """
        ### BEGIN SOLUTION
        self.incarnation = max(self.incarnation, refused.incarnation)
        if not self.concerns_me(refused) or refused.incarnation <= self.meant_for:
            return
        if self.meant_for == 0:
            self.meant_for = refused.incarnation
            self.ask()
        else:
            self.tell(Unknown())
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-client", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2022, 1
### END HIDDEN TESTS
check("lab02", Server, Client, only="Client", seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Which sequence number should a retry carry? After you have reported an outcome, which timers are still set, and which
# answers can still arrive?
# </details>
# <details><summary>Hint 2</summary>
#
# Set all three timers when the operation begins, and set `RetryDue` again after each retry. When the operation ends for
# any reason, cancel all three and record that no passenger is waiting.
# </details>
# <details><summary>Hint 3</summary>
#
# Write one helper that sends a `Request` (or a `Cancel`, once you have given up) and sets `RetryDue`. Write another
# that reports the outcome and cleans up. Give up after about three quarters of the time. Only a `Cancelled` with the
# current number leads to `Failed`, and `Deadline` leads to `Unknown`.
# </details>

# %% [markdown]
# ## Experiment: operate your ticket readers
#
# Ada and Bo keep charging their cards at n2 and n3, and n4 is your reader. Each charge has a deadline of four seconds.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab02", Server, Client)

# %% [markdown]
# **1. Predict.** Pause n1, press **Charge**, and resume n1 two seconds later. How many charges does **Read** show?
#
# <details><summary>Explanation 1</summary>
#
# It shows one. Your reader's retries wait in the server's socket. The server executes the first request, and answers
# the rest from its deduplication table.
# </details>
#
# **2. Predict.** Kill n1, press **Charge**, and wait for the outcome. Restart n1. Does **Read** show another charge?
#
# <details><summary>Explanation 2</summary>
#
# No. The outcome is `Unknown`, and the requests were lost. The earlier charge survives in storage.
# </details>
#
# **3. Predict.** Repeat that with **Pause** and **Resume**. What changes?
#
# <details><summary>Explanation 3</summary>
#
# The outcome is again `Unknown`, but the server executes the waiting request when it resumes. The reader cannot tell
# these cases apart, so it must not report `Failed`.
# </details>
#
# In a terminal, `ds101 run lab02` starts the same service. **Read** always goes directly to the server.

# %% [markdown]
# ## Task 3 · Stay safe without a durable table
#
# Writing to disk for every request is slow, so some servers keep the table in memory. A server that loses its
# deduplication table in a crash must reject every request that it might have executed before the crash. To recognize
# those requests, it takes a new **incarnation number** each time it starts, which costs only one disk write per
# restart. Every request names the incarnation that it is addressed to, and the server refuses requests for any other
# incarnation. The refusal tells the client the current number. If an operation was addressed to an incarnation that
# crashed before its answer got through, the outcome is `Unknown`.
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Request(client, number, card, incarnation)`, `Cancel(client, number, incarnation)` | Client to server | The last field names the incarnation. Its default, 0, means that the client does not know the number yet. |
# | `Refused(number, incarnation)` | Server to client | The message was not addressed to the server's current incarnation, which is `incarnation`. |
#
# ### What to write
#
# Write `VolatileServer`, which keeps its charges and its deduplication table in memory and loses both in a crash. It
# stores only its incarnation number. A charge may now be lost in a crash, but no operation may be executed twice, even
# by different incarnations. For the last three steps, return to your `Client` and write `be_refused`.
#
# <!-- steps of VolatileServer -->
#
# <details><summary>Exact rules</summary>
#
# The rules of Tasks 1 and 2 still apply, with these changes:
#
# - Each incarnation takes a positive number that is higher than all earlier ones.
# - The server answers a `Request` or `Cancel` with `Refused` unless it carries the current incarnation number.
# - The client starts with incarnation 0, and learns the current number only from refusals.
# - An operation that was addressed to an earlier incarnation may end as `Unknown` at once. If its refusal reaches the
#   client before it ends, later operations must succeed again, even if an older refusal arrives afterward.
# </details>


# %% nbgrader={"grade": false, "grade_id": "volatile-server", "locked": false, "schema_version": 3, "solution": true, "task": false}
class VolatileServer(Node):
    """A server that keeps its state in memory
    and refuses messages for other incarnations."""

    def start(self):
        """Take and store a new incarnation number,
        and start with no charges and no saved answers."""
        ### BEGIN SOLUTION
        self.incarnation = self.storage.get("incarnation", 0) + 1
        self.storage["incarnation"] = self.incarnation
        self.charges, self.answers = {}, {}
        ### END SOLUTION

    @on(Request)
    def execute(self, request: Request, sender):
        """Handle the request as in Task 1
        if it is addressed to this incarnation, and refuse it otherwise."""
        ### BEGIN SOLUTION
        if request.incarnation != self.incarnation:
            self.refuse(request, sender)
            return
        if self.is_new(request):
            charges = self.charges[request.card] = self.charges.get(request.card, 0) + 1
            self.answers[request.client] = Reply(request.number, request.card, charges)
        self.answer_again(request, sender)

    def refuse(self, request, sender):
        """Reject the message and report the current incarnation number."""
        self.send(sender, Refused(request.number, self.incarnation))

    def is_new(self, request):
        """Return whether the number is higher than any that this client has sent to this incarnation."""
        last = self.answers.get(request.client)
        return last is None or request.number > last.number

    def answer_again(self, request, sender):
        """Send the saved answer if it belongs to this operation."""
        last = self.answers[request.client]
        if last.number == request.number:
            self.send(sender, last)
        ### END SOLUTION

    @on(Cancel)
    def cancel(self, request: Cancel, sender):
        """Handle the cancellation as in Task 1
        if it is addressed to this incarnation, and refuse it otherwise."""
        ### BEGIN SOLUTION
        if request.incarnation != self.incarnation:
            self.refuse(request, sender)
            return
        if self.is_new(request):
            self.answers[request.client] = Cancelled(request.number)
        self.answer_again(request, sender)
        ### END SOLUTION

    @on(Read)
    def read(self, request: Read, reader):
        """Answer with Charges,
        the number of times that this incarnation has charged the card."""
        ### BEGIN SOLUTION
        self.send(reader, Charges(request.card, self.charges.get(request.card, 0)))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-volatile-server", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2023, 1
### END HIDDEN TESTS
check("lab02", Client, VolatileServer, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# The server restarts with an empty table, and a request arrives. It may be new, or the previous incarnation may have
# executed it. Which field of the request lets the server stay safe?
# </details>
# <details><summary>Hint 2</summary>
#
# When the client receives a refusal, it must consider which incarnation *this operation* has been addressed to. If the
# answer is 0, no server can have executed it, so it is safe to address it to the new incarnation. Otherwise, the old
# incarnation may have executed it. Remember that a refusal can itself be a delayed duplicate.
# </details>
# <details><summary>Hint 3</summary>
#
# In `start`, set `self.incarnation = self.storage.get("incarnation", 0) + 1` and store it. In `Client.begin`, address
# the operation to the latest incarnation that you know of, and use that number for its retries and its `Cancel`. In
# `be_refused`, always remember the highest incarnation that you have seen, but act on the refusal only if it concerns
# the current operation and names a higher incarnation than the operation does.
# </details>

# %% [markdown]
# ## Experiment: crash before the reply
#
# This experiment runs your `Server` and `Client` as real processes. The server is killed after it has executed and
# stored Ada's request, but before it sends the reply. It restarts `DOWN` seconds later. Ada is willing to wait for four
# seconds, so a client that gives up after three quarters of the time starts canceling after three.
#
# **Predict.** Which outcome does Ada receive, and how many times is her card charged, when `DOWN` is 1, 3.2 and 5? Run
# all three. Then predict what changes if you replace `after=Request` with `before=Request`, which kills the server
# before it handles the request.

# %% tags=["raises-exception"]
DOWN = 1

with Cluster({"n2": Client, "n1": Server}) as world:
    world.crash("n1", after=Request)
    call = world.client("ada").start("n2", Charge("ada", within=4.0))
    world.wait(DOWN)
    world.restart("n1")
    print("Ada receives:", call.result(timeout=5.0))
    trace = world.trace.filter(nodes=["n2", "n1"])
    print("The server has recorded:", world.call("n1", Read("ada")))
trace

# %% [markdown]
# <details><summary>Explanation</summary>
#
# In the diagram, find the server's crash, the retries that fail while it is down, and the first message that reaches it
# after the restart. That message decides the outcome.
#
# | `DOWN` | First message after the restart | Crash `after=Request` | Crash `before=Request` |
# |---|---|---|---|
# | 1 | `Request` | `Done`, 1 charge | `Done`, 1 charge |
# | 3.2 | `Cancel` | `Done`, 1 charge | `Failed`, no charge |
# | 5 | None, because the deadline has passed | `Unknown`, 1 charge | `Unknown`, no charge |
#
# In the second row, the client has already given up, but if the server finds the operation in its deduplication table,
# it answers the `Cancel` with the saved `Reply`. The last row shows why `Unknown` is necessary. The two runs look
# identical to the client, and yet the card was charged in only one of them.
#
# Your second row may differ if your client gives up at another time, or if a busy machine delays the restart past the
# deadline. The card is never charged twice.
# </details>

# %% [markdown]
# ## Reflection
#
# In a class, these answers are graded. Write a few sentences for each question; you do not need code. Double-click
# *YOUR ANSWER HERE* to edit it.
#
# **1. An external effect.** Suppose that a charge is no longer a counter in the server's storage. Instead, the server
# sends a message to a bank, which moves the money. Why can the server no longer store the effect and the reply in one
# atomic write? What would you require of the bank?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-bank", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The effect now happens at the bank and the record is on the server, and a local write cannot cover both machines. The
# server can crash after contacting the bank but before recording that it did, or the other way around. It is now a
# client of the bank, with the same problem that the ticket reader had. The bank must accept a unique identifier for
# each operation, such as the reader's name and sequence number, and deduplicate on it. If the server stores the pending
# operation before it contacts the bank, it can safely retry after a crash.

# %% [markdown]
# **2. Retired clients.** A ticket reader is scrapped and replaced by one with a new name. What does your server keep
# for the old reader, and for how long? Why is it unsafe to forget any client that has been silent for a day? Name one
# assumption or mechanism that would make it safe.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-leaving", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# The server keeps one table entry forever, so the table grows with the number of clients that have ever existed. If it
# deleted an entry, a delayed or retried request from that client would look new and would be executed again. Deleting
# is safe if no such request can be accepted anymore. That is the case if messages have a known maximum lifetime and
# clients stop retrying after a known time. It is also the case if each client must keep renewing a registration (a
# lease) and the server rejects clients whose lease has expired, as RIFL does.

# %% [markdown]
# **3. An unknown outcome.** The reader reports `Unknown` and shows a yellow light. Should the door open? Explain what
# each choice costs and who pays, and describe how the charge could be settled the next day.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-unknown", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# If the door opens, some passengers ride for free, at the company's expense. If it stays closed, some passengers are
# left behind although they have paid, which is worse for them and for the company's reputation. To settle the charge
# later, the reader can log the card and sequence number of each unknown operation. The server needs a log of its
# charges too, because the reader's next operation overwrites the entry in the deduplication table. Comparing the two
# logs shows whom to charge or refund. The choice itself is a business decision that no protocol can make.

# %% [markdown]
# ## Summary
#
# - Exactly-once semantics combines retries on the client with deduplication on the server. A client's name and a
#   sequence number identify each operation.
# - The server must store an operation's effect and its entry in the deduplication table atomically, before it replies.
# - A higher sequence number acknowledges all lower ones, so the table needs only one entry per client.
# - A client may report failure only after the server has promised never to execute the operation. Without an answer,
#   the outcome is unknown.
# - A server that loses its table in a crash can preserve at-most-once semantics by refusing requests that carry an old
#   incarnation number.
#
# ## Sources
#
# - A. D. Birrell and B. J. Nelson, "Implementing Remote Procedure Calls," *ACM Transactions on Computer Systems*
#   2(1), 1984. Uses sequence numbers to eliminate duplicate calls, and detects that a server has restarted.
# - C. Lee, S. J. Park, A. Kejriwal, S. Matsushita and J. Ousterhout, "Implementing Linearizability at Large Scale and
#   Low Latency," SOSP 2015. Describes RIFL, which stores each result atomically with its effect and uses leases to
#   discard the results of departed clients.
