# %% [markdown]
# ## The story
#
# Noor counts the visitors of a museum. When two people come in, the door sends `Add(2)` to a node that keeps the total.
# The system worked for a year, until a colleague "cleaned up" one line. At noon the next day, the total was 3, with four
# hundred people in the building and no error in the log.
#
# Noor has reproduced the problem in a small simulation. A client, Ada, adds 2, the node crashes and restarts, and Ada
# adds 3. The last reply should be 5.

# %%
import time

from ds101 import Cluster, Message, Node, on
from ds101.errors import Ds101Error, Timeout
from ds101.examples.museum import noors_run

noors_run()

# %% [markdown]
# To find the guilty line, you will do what Noor does: take a working node, break it in six different ways, and study the
# symptoms. Then you will track down another bug with the checker and the debugger that you will use in the later labs.
# Nothing in this lab is graded automatically. You submit your answers to the two reflection questions at the end.
#
# ## System model
#
# From here on, the node is a real process on your computer, and clients reach it over TCP. A process is a running
# program to which the operating system gives its own memory, and a socket is its end of a TCP connection. The network
# loses no messages. The node may crash and restart, in which case it loses its attributes but keeps the contents of
# `self.storage`.
#
# ## The working node
#
# A **handler** is a method that runs when a message of a certain type arrives. This node has one, and it saves the total
# in **durable storage**, which survives a crash.
#
# | API | What it does |
# |---|---|
# | `start(self)` | Runs when the node starts, and again after each restart. |
# | `@on(Add)` | Registers the method below it as the handler for `Add` messages. |
# | `request: Add` | Tells your editor that `request` is an `Add`. This *type annotation* is optional, and does not change what the handler does. For the message types that a lab imports, it lets you type `request.` and press Tab to list the fields. |
# | `self.send(receiver, message)` | Sends a message without waiting for a reply. |
# | `self.storage` | Gives access to durable storage, which works like a dictionary. |
# | `client.call(node, message, timeout=...)` | Sends a request, and waits at most `timeout` seconds for the reply. |
# | `client.start(node, message)` | Sends a request without waiting. Call `.result()` on the returned object to get the reply. |
# | `world.crash(node)`, `world.restart(node)` | Kills the node's process, or starts a new one. |


# %%
class Add(Message):
    amount: int


class Total(Message):
    value: int


class Counter(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        self.send(sender, Total(self.total))


# %% [markdown]
# ### Operate the node
#
# The next cell starts `Counter` as a process, and the museum's door adds a visitor about once a second. The panel shows
# two numbers for the node. The operating system identifies the process by its **process ID (PID)**, and clients connect
# to its **port**, the number after the colon. In a terminal, `ds101 run lab00` starts the same service. Predict each
# result before you try it.

# %% tags=["raises-exception"]
from ds101.labs import operate

operate("lab00", Counter)

# %% [markdown]
# **1.** Press **Add** to add 100 visitors. Then press **Kill**, wait a few seconds, and press **Restart**. Which of the
# PID, the port and the total will survive?
#
# <details><summary>Explanation</summary>
#
# The new process has a new PID, but it listens on the same port, so the door can find it. It reads the total from
# storage. Each × marks a request that found no process. The door does not retry, so those visitors were never counted.
# </details>
#
# **2.** Note the PID, and open a terminal (**File > New > Terminal**). Enter `kill -9 NUMBER`, or `taskkill /F /PID
# NUMBER` on Windows, with the PID in place of `NUMBER`. This ends the process at once, with no chance to save anything.
# Back in this tab, press **Restart**. Will the result be the same as after **Kill**?
#
# <details><summary>Explanation</summary>
#
# Yes. The handler stores the total before each reply, so there is nothing left to save. The **Kill** button ends the
# process in the same way.
# </details>
#
# **3.** Press **Pause**, which freezes the process, and then **Add**. After your request has timed out, press
# **Resume**. Will the total include these 100 visitors?
#
# <details><summary>Explanation</summary>
#
# Yes. Your request was waiting for the process, which handled it after you had given up. A timeout does not mean that a
# request has failed.
# </details>

# %% [markdown]
# ### Test the node
#
# Our test repeats Noor's scenario: Ada adds 2, the node is killed and restarted, and Ada adds 3. The function returns the
# replies and the **trace**, the record of the run, which a notebook displays as a space-time diagram.


# %%
def run_scenario(node_class):
    """Add 2, crash and restart the node, and add 3.
    Return the replies and the trace."""
    replies = []
    with Cluster(node_class, n=1) as world:
        ada = world.client("ada")
        try:
            replies.append(ada.call("n1", Add(2), timeout=2))
            world.crash("n1")
            world.restart("n1")
            replies.append(ada.call("n1", Add(3), timeout=2))
        except Ds101Error as error:
            print(f"{type(error).__name__}: {error}")
    return replies, world.trace


def try_to_break(node_class):
    """Run the scenario, and return its trace if the node misbehaved."""
    replies, trace = run_scenario(node_class)
    if replies == [Total(2), Total(5)]:
        print("This node still works. Make the marked change, and rerun it.")
        return None
    print("You broke it. Ada's replies:", replies)
    return trace


replies, trace = run_scenario(Counter)
trace

# %% [markdown]
# This is a correct run. Compare its last reply with the one in Noor's run.
#
# | In the diagram | Meaning |
# |---|---|
# | A vertical line | A process. Time runs downward. |
# | An arrow | A message, from where it was sent to where it arrived. |
# | A cross, followed by a gap in the line | The process crashed, and was down until its restart. |
# | A bar on a client's line | A call that is waiting for its reply. The bar is dotted if no reply came. |
#
# Each of the next six cells contains a working copy of `Counter`. For each one, **write down your prediction, make the
# marked change, and run the cell.** Open the explanation only after you have tried to explain the result yourself.
#
# ## Break 1: remove the reply
#
# Delete the call to `send`. Does Ada get an error? If so, does it come immediately or after her two-second limit?


# %%
class NoReply(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        self.send(sender, Total(self.total))  # Delete this line.


try_to_break(NoReply)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# An arrow reaches `n1`, and none comes back. Ada gets a `Timeout` after two seconds. Nothing tells her that the node will
# stay silent, so she can only stop waiting.
#
# The error message says that the request may or may not have taken effect. In this case it did: the node added 2 and stored
# the total. A missing reply does not mean that nothing happened.
# </details>

# %% [markdown]
# ## Break 2: remove the decorator
#
# Delete `@on(Add)`, which turns `add` into an ordinary method. Is the problem reported when the node starts, when Ada
# sends her request, or never?


# %%
class NoHandler(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)  # Delete this line.
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        self.send(sender, Total(self.total))


try_to_break(NoHandler)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# It is reported when Ada tries to send. The library knows that `n1` has no handler for `Add`, so it raises a `Mistake`
# instead of sending the message, and the trace is empty. A `Mistake` points to a bug in the program, not to a network fault.
#
# The library can do this because it sees the code of both sides. Without such help, a server might receive the message and
# silently discard it, and Ada would see the same timeout as in break 1.
# </details>

# %% [markdown]
# ## Break 3: remove the write to storage
#
# Delete the assignment to `self.storage`. Which two replies does Ada get?


# %%
class NoStorage(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage["total"] = self.total  # Delete this line.
        self.send(sender, Total(self.total))


try_to_break(NoStorage)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# She gets 2 and then 3, instead of 5. This is Noor's bug. The total existed only in memory, so the restarted node began
# again at 0.
#
# There is no error, and the diagram has the same arrows as the correct run. Only the value in the last reply is wrong, and
# only after a crash. To find such a bug, a test has to inject the fault and check the results, as the later labs do.
# </details>

# %% [markdown]
# ## Break 4: send the wrong type
#
# Send the total as a string. Where is the problem detected: in the node that sends the reply, or in the client that
# receives it?


# %%
class WrongType(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        # Change this reply to Total(str(self.total)).
        self.send(sender, Total(self.total))


try_to_break(WrongType)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# It is detected in the node. `Total` declares that its value is an `int`, and a message's fields are checked when it is
# created. The check raises an exception in the handler. The library passes it on to Ada as a `NodeError` that names the
# faulty line. If the bad value were detected only on arrival, the error would point to Ada's code, far from its cause.
# </details>

# %% [markdown]
# ## Break 5: misspell an attribute
#
# Make the handler read `self.totl`. What happens to the node's process, and what does Ada see?


# %%
class Typo(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        # Change the second self.total to self.totl.
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        self.send(sender, Total(self.total))


try_to_break(Typo)

# %% [markdown]
# <details><summary>Explanation</summary>
#
# The handler raises an `AttributeError`, which crashes the node: look for the cross in the diagram. The library stops the
# node on purpose, because a handler that fails halfway may leave its data inconsistent, and a wrong reply is worse than none.
#
# Ada gets a `NodeError` that names the line, but that is a debugging aid. The client of a real server would
# typically see only a generic error, a closed connection or, as in break 1, silence.
# </details>

# %% [markdown]
# ## Break 6: make the handler slow
#
# Uncomment the call to `sleep`, so that the handler takes 0.3 seconds. This time, Ada and Bob send their requests at the
# same moment. How long does each of them wait?


# %%
class Slow(Node):
    def start(self):
        self.total = self.storage.get("total", 0)

    @on(Add)
    def add(self, request: Add, sender):
        # time.sleep(0.3)  # Uncomment this line.
        self.total = self.total + request.amount
        self.storage["total"] = self.total
        self.send(sender, Total(self.total))


with Cluster(Slow, n=1) as world:
    calls = [world.client(name).start("n1", Add(1)) for name in ("ada", "bob")]
    for call in calls:
        call.result(timeout=5)
for operation in world.history:
    seconds = operation.ended - operation.began
    print(f"{operation.client} waited {seconds:.1f} s")
world.trace

# %% [markdown]
# <details><summary>Explanation</summary>
#
# One client waits about 0.3 seconds and the other about 0.6. A node runs one handler at a time, each to completion. Handlers
# therefore never interfere with each other and need no locks, but a slow handler delays every message behind it. Instead of
# sleeping, a node that has to wait sets a timer, which runs another handler later. Chapter 03 shows how.
# </details>

# %% [markdown]
# ## Experiment: reply before storing
#
# This handler calls `send` first, and writes to storage two seconds later. We kill the node between the two. Can Ada
# receive `Total(2)` for an addition that the restarted node has forgotten? Predict the result, and then run the cell as it is.


# %%
class ReplyFirst(Counter):
    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.send(sender, Total(self.total))
        time.sleep(2)
        self.storage["total"] = self.total


with Cluster(ReplyFirst, n=1) as world:
    pending = world.client("ada").start("n1", Add(2))
    time.sleep(0.5)
    world.crash("n1")
    try:
        print("Ada received", pending.result(timeout=1))
    except Timeout:
        print("Ada received no reply.")
    world.restart("n1")
    print("The total after the restart is", world.state("n1")["total"])

# %% [markdown]
# <details><summary>Explanation</summary>
#
# No. In `ds101`, the messages that a handler sends leave the node only when the handler *returns*, after its writes to
# storage. The addition was lost, but Ada never received a confirmation of it.
#
# With a plain socket, the reply would have left immediately, and Ada would have had a confirmation of something that the
# node then forgot. In such code, you must store first and reply second.
# </details>

# %% [markdown]
# ## Practice: from a failing check to the bug
#
# So far, you knew which line was broken. In the later labs, `check` runs your code in many trials and reports a run that
# goes wrong, and you have to find the line. This part is practice, so the point that it awards does not count
# toward your grade.
#
# Noor's next node controls the museum's door. Guards send `Open` when they find a room ready, and each open room holds ten
# visitors. The turnstile sends `Enter` for each visitor, who must be admitted if and only if there is space. In this part,
# the node is simulated and never crashes. It has one bug. Even if you spot it, leave it in for now.

# %% tags=["setup"]
from ds101 import Node, on
from ds101.labs import check
from ds101.labs.lab00 import ROOM_SIZE, Decision, Enter, Open, Opened


class Door(Node):
    def start(self):
        self.rooms = []
        self.capacity = 0
        self.inside = 0

    @on(Open)
    def open_room(self, request: Open, sender):
        if request.room not in self.rooms:
            self.rooms.append(request.room)
        self.capacity += ROOM_SIZE
        self.send(sender, Opened())

    @on(Enter)
    def enter(self, request: Enter, sender):
        has_space = self.inside < self.capacity
        if has_space:
            self.inside += 1
        self.send(sender, Decision(admitted=has_space))


# %% [markdown]
# ### Read the card
#
# Run the check, which takes a few seconds. Its result is a **card**, which shows one problem from one failing run. Such a
# run is called a **counterexample**. In a wide window, the card may appear beside your code instead of below the check.
#
# Whenever you edit `Door`, press Shift+Enter in its cell. In the course's JupyterLab and on its website, this also runs the
# check and highlights lines in your own code. If no new card appears, as in other editors, run the check's cell yourself.

# %%
check("lab00", Door)

# %% [markdown]
# Use the card to answer these questions:
#
# 1. The headline says what went wrong. How many visitors were already inside?
# 2. The picture shows the messages that matter. Which rooms were opened?
# 3. The highlights show how your code handled the **event** that broke the rule, which here is the arrival of an `Enter`. The
#    highlighted line sent the wrong reply, but that does not make it the bug. Given the values under **State**, did `enter`
#    do the right thing?
# 4. Add `print("opening", request.room)` as the first line of `open_room`, and check `Door` again.
#    What appears under **Printed**?
#
# This time, the failure appeared at once. `check` saves each counterexample and tries it first, so you keep seeing the same
# run until your code passes it.
#
# ### Use the debugger
#
# The card shows the symptom, and its cause is often in an earlier event. To work backward, click **Debugger** on the card, which
# opens the same run with all of its events. A second click closes it.
#
# 1. Click **End**, and then go back with the button to the left of **Play** until `n1` receives `Enter`. The highlighted
#    lines ran for this event. The door admitted the visitor because one attribute was already wrong. Which one?
# 2. Click its value. The debugger goes to the event that last changed it. Which line did *not* run there?
# 3. Click the message under **Received**. The debugger goes to the moment when it was sent. Who sent it?
#
# While the check is failing, you can also go through a handler line by line. Run `check("lab00", Door, pdb=3)`,
# which replays the last failing run and stops at event 3 in `pdb`, Python's own debugger. Type `n` for the next line,
# `p self.capacity` to print a value, and `c` to leave `pdb`, so that other cells can run again. This works in Jupyter, but not
# on the course's website.
#
# ### Fix the bug, and replay the run
#
# The capacity should have been 10, so start with a tempting fix: change `self.capacity +=` to `self.capacity =`. This time,
# press **Ctrl+Enter** (Cmd+Enter on a Mac), which runs `Door` without checking it. On the website, just make the edit. Then run
# the next cell, in which `replay="last"` repeats only the most recent failing run.

# %% tags=["raises-exception"]
check("lab00", Door, replay="last")

# %% [markdown]
# The outcome changes from "still broken" to "not broken in this run". Does that mean that the door is correct? Predict the
# result, and then run the whole check.

# %%
check("lab00", Door)

# %% [markdown]
# Use the new card to find a better fix. Repeat the whole check until the property holds. After
# that, `replay="last"` raises an error, because no failing run is left to repeat.
#
# <details><summary>Explanation</summary>
#
# Ada and Bob both opened the same room. The second `Open` skipped the `append` but still raised the capacity, and nothing
# looked wrong until the eleventh visitor got in. Restore `+=`, and indent that line so that it is inside the `if`.
#
# The tempting fix passed the replay because that run has only one room. With two rooms, it turns visitors away too early.
# One run proves little, so always finish with the whole check.
# </details>
#
# In the later labs, you write each task in small **steps**. The top of the card shows which of them work, and the rest explains
# the first one that does not. Once they all work, the card shows the graded checks, which try harder runs like the ones here.

# %% [markdown]
# ## Reflection
#
# To answer a question, double-click *YOUR ANSWER HERE* below it, type your answer, and press **Shift+Enter**. Then save
# the notebook. If you are taking a class, submit the notebook to your instructor, who grades these answers.
#
# **1.** Suppose that a client gets no help from the library and no notice of closed connections, so it sees only replies or
# silence. Name two of the six bugs that would look the same to it. If you could add a handler to the node, how could the
# client tell them apart?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-alike", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Breaks 1 and 5 both look like a request followed by silence, and so would breaks 2 and 4. In break 1 the node is alive and
# has added the amount, whereas in break 5 it has crashed without adding it. Waiting longer does not help. The client would
# need a different request, such as a ping or a read of the total: a live node would reply, and its total would show whether
# the addition took effect.

# %% [markdown]
# **2.** Which of the six bugs would you least like to have in a system that has been running for a year, and why?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-worst", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Break 3. The other bugs cause an error, silence or a visible delay on the very first request. This one passes every test
# that does not include a crash, and afterward it returns wrong totals promptly and without an error. By the time the bug is
# noticed, the data is gone.

# %% [markdown]
# ## Summary
#
# - In a space-time diagram, a line is a process, an arrow is a message, and a cross is a crash.
# - A client that gets no reply cannot know whether its request took effect.
# - A crash erases a node's memory, but not its durable storage.
# - A node runs one handler at a time, and its messages leave when the handler returns.
# - The most dangerous bugs raise no error. Finding them takes injected faults and a check of the results.
# - When a check fails, read the card's headline, code and state, and trace a wrong value back to the event that set it.
# - A replay tests a fix on one run. Only the whole check tries the others.
#
# ## The rules for attributes
#
# This section is a reference for the later labs, so you can skip it for now. The model checker and the grader copy a
# node's state between handlers, and real nodes share no memory. The same rules therefore apply in a notebook, in
# `ds101 check` and in grading.
#
# **An attribute may hold any data.** That includes numbers, strings, bytes, lists, tuples, sets, dicts, the classes in
# `collections`, enums, dataclasses, messages, `self.random`, and instances of your own classes that consist of such
# data. It may not hold a function, a method, a generator, a lock, a file, a node or `self.storage`. If a helper object
# needs its node, pass the node to the helper's method, as in `self.health.check(self)`. A `defaultdict` may have a
# `lambda` as its factory, as long as the `lambda` uses no local variable and does not use `self`.
#
# **Two attributes may not be the same list, set or dict when a handler returns.** Write `self.old = list(self.new)` to
# make a copy. You may swap attributes, and objects inside attributes may be shared.
#
# **Globals and class attributes are constants.** They may be lists, sets and dicts, and top-level code may fill them in,
# but a node may only read them. Keep everything that changes in attributes or in storage, including caches and counters.
#
# **Storage and messages hold copies.**
#
# | | Attributes | `self.storage` | Messages and timers |
# |---|---|---|---|
# | Survives a crash | No | Yes | A message that has left does, and a timer does not. |
# | Keeps the order of a dict | Yes | Yes | Yes |
# | Keeps the types | Yes | Yes | A value arrives as the type in its field's annotation, so a `Counter` in a `dict` field arrives as a `dict`. |
# | Can be changed in place | Yes | A change is stored only when you assign the value to its key. | A change after sending or setting it has no effect. |
# | Shares objects with the attributes | Yes | No | No |
#
# A read from storage returns a copy. If you change that copy, assign it back to its key or keep it in an attribute.
# Otherwise, the change would be lost, so the node crashes with an error. The same applies to the default of
# `self.storage.get`. For scratch work, import `copy` and change `copy.deepcopy(self.storage["votes"])` instead.
#
# Compare values with `==`. The operator `is` is reliable for `None` and enum members. Within the attributes, it also
# works for mutable objects, and for global constants that are instances of `object` or of your own helper classes.
#
# **The order of a set is arbitrary.** For strings, Python chooses a different order in every process. You may iterate
# over a set or take any element from it, but your solution must be correct in any order, and a failing run may not
# replay after a kernel restart. Use `sorted(names)` or a dict when the order matters.
#
# **Handlers must be deterministic**, so that a failing run can be replayed. Use `self.random` and `self.now()` instead
# of the modules `random`, `uuid` and `time`. Do not let a decision depend on `hash()` of a string or on `id()`.
#
# ## Sources
#
# - Leslie Lamport. "Time, Clocks, and the Ordering of Events in a Distributed System." *Communications of the ACM*
#   21(7), 1978. Uses space-time diagrams to reason about the order of events.
# - Martin Kleppmann and Chris Riccomini. *Designing Data-Intensive Applications*, second edition. O'Reilly, 2026.
#   Chapter 9 explains why a client cannot tell the reason for a missing reply.
