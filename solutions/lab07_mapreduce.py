# %% [markdown]
# ## The story
#
# Amira compiles dictionaries. Every night, twelve machines count the words in a newspaper archive for her. On Monday,
# the count for *peace* was 2,377. On Tuesday, it was 1,204, although the archive had not changed.
#
# Amira looks through the files. Each machine writes its counts to its own file, and a final program adds them up. On
# Tuesday night, one machine lost power. Its file was in the right folder and had the right name, but it stopped halfway
# through. The final program read it, found nothing wrong, and added it to the total.
#
# *How can a program know that the file it is reading is complete?*

# %%
from ds101.labs.lab07 import half_a_file

half_a_file()

# %% [markdown]
# ### What the diagrams show
#
# In both of these illustrations, worker n2 crashes after writing the first of two records. In the bad run, it was
# writing directly to `out-0`, so the reader gets half of the result and cannot tell that anything is missing. In the
# good run, it was writing to a temporary file, which no reader ever opens. Worker n3 repeats the task in a temporary
# file of its own, and renames that file to `out-0` only when it is complete.
#
# In this lab, you build a small MapReduce system that produces the correct result even when its machines crash or
# stall. In the installed course, some of the checks run the coordinator, the workers and the file server as
# operating-system processes that communicate over TCP sockets. So does the experiment at the end, which prints each
# node's process ID (PID) and port.

# %% [markdown]
# ## Primer: how MapReduce works
#
# A program that counts words is only a few lines long, until it has to run on many machines that can fail. MapReduce
# (Dean and Ghemawat 2004) separates the computation from the distribution and fault tolerance. The programmer supplies
# two functions that work on key-value pairs, and the system does the rest:
#
# - `map(key, value)` takes one input pair and returns any number of intermediate pairs.
# - `reduce(key, values)` takes all the intermediate values for one key and combines them into one value.
#
# On a single machine, the whole system is two lines of Python, where `group` collects the values of each key in a list.
# Your distributed version must produce the same result:
#
# ```python
# emitted = [new for split in splits for key, value in split for new in job.map(key, value)]
# result = {key: job.reduce(key, values) for key, values in group(emitted).items()}
# ```
#
# ### Tasks and files
#
# The input is stored on a file server, in pieces called **input splits**. A coordinator, which the paper calls the
# master, assigns tasks to workers in two phases.
#
# A **map task** reads one split and calls `map` on each of its pairs. It divides the results among several intermediate
# files, one for each *partition*, which here means a subset of the keys and has nothing to do with network partitions.
# A **partitioning function** decides which partition a key belongs to. All pairs with the same key must end up in the
# same partition, so this function must return the same result on every machine.
#
# When all map tasks are done, each **reduce task** reads one partition's file from every map task. This transfer is the
# shuffle. The task then groups the pairs by key, calls `reduce` once per key, and writes one output file.
#
# ### A worked example
#
# This job counts the words in two splits. The partitioning function assigns *cat* and *dog* to partition 0 (blue
# arrows) and *the* to partition 1 (brown arrows). Follow *dog*: it occurs in both splits, and the shuffle brings both
# of its pairs to reduce task 0.

# %%
from ds101.labs.lab07.pictures import data_flow

data_flow()

# %% [markdown]
# ### System model
#
# - There is one coordinator, one or more workers, and a file server that never fails.
# - The coordinator and the workers may pause, or crash and restart. A crash erases a node's attributes and timers but
#   not `self.storage`. It can occur in the middle of a handler: between two storage writes, or after only some of the
#   handler's messages have been sent. An outage can last for any length of time.
# - Messages between the coordinator and the workers may be lost, duplicated, delayed and reordered. A delayed message
#   or duplicate can arrive after its sender or receiver has restarted.
# - Messages between a worker and the file server may be delayed, but they arrive exactly once and in order, unless the
#   receiver has crashed. The file server therefore executes every request that was sent, even if the worker has crashed
#   since. In that case, the reply is either lost or delivered to the restarted worker.
# - `map` and `reduce` are deterministic, and there are no Byzantine faults.
#
# The task timeout is how long the coordinator waits for a worker before it assigns a task again. The checks use 1 to 12
# workers, 1 to 13 splits and partitions, and task timeouts from 0.03 to 5 seconds. A split has up to a few hundred
# pairs and may be empty. Keys and values may be repeated, and they may be empty strings.

# %% [markdown]
# ## The API
#
# Each task introduces the messages and methods that it needs. The checks vary the job, the input and all settings, so
# do not hard-code them.
#
# <details><summary>What every node can do</summary>
#
# | Name | Description |
# |---|---|
# | `start(self)` | Your method that runs when the node starts, and again after each crash. |
# | `@on(Message)`, `@on(Timer)` | Mark a method as a handler: `handler(self, message, sender)` or `handler(self, timer)`. |
# | `self.send(to, message)` | Send a message. It leaves when the handler returns. |
# | `self.storage` | A dictionary that survives crashes. An assignment to a key is durable when it returns. |
#
# Your nodes must follow [the rules for attributes](../lab00-break-it/lab00-break-it.ipynb) at the end of the
# introductory lab (lab00), which say what a node may keep and how to keep its handlers deterministic.
#
# </details>
#
# After each task, `check("lab07", ...)` shows which steps work, runs the graded checks, and shows a counterexample if a
# property fails. After you change your code, rerun the cells below it before an experiment, or if your editor is not
# JupyterLab.

# %%
from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab07 import (
    COORDINATOR,
    FILES,
    Append,
    Contents,
    Done,
    Finished,
    Member,
    Overdue,
    Read,
    Rename,
    Renamed,
    Task,
    Wait,
    group,
)

# %% [markdown]
# ## Task 1 · The partitioning function
#
# Write `part_of(key, parts)`, which returns the key's partition as an integer from 0 to `parts - 1`. Every worker calls
# it, so it must return the same result in every process.
#
# Write one step at a time, and run the check after each. Its card shows what to write or fix next.
#
# <!-- steps of part_of -->
#
# <details><summary>Exact rules</summary>
#
# The function must work for any positive `parts` and any string, including the empty string and one with non-ASCII
# characters. `key.encode()` always works.
#
# - *Deterministic partitioning.* A key belongs to the same partition in every process. Given 60 random keys and up to
#   four partitions, the function leaves no partition empty.
# </details>


# %% nbgrader={"grade": false, "grade_id": "part-of", "locked": false, "schema_version": 3, "solution": true, "task": false}
def part_of(key, parts):
    """Return the key's partition, from 0 to parts - 1.
    The result must be the same in every process."""
    ### BEGIN SOLUTION
    return sum(key.encode()) % parts
    ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-part-of", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1  # Grading checks the same properties with another seed.
### BEGIN HIDDEN TESTS
seed, size = 2071, 1
### END HIDDEN TESTS
check("lab07", part_of, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Start Python in two terminals, and evaluate `hash("the")` in each. Why would the result be a problem for MapReduce?
# </details>
# <details><summary>Hint 2</summary>
#
# `"the".encode()` returns the same bytes on every machine, and each byte is a number.
# </details>
# <details><summary>Hint 3</summary>
#
# Combine the bytes into one number, for example with `sum` or `zlib.crc32`. Then take the remainder of dividing that
# number by `parts`.
# </details>

# %% [markdown]
# ## Task 2 · The worker
#
# A worker writes its output one pair at a time, and it can crash after any of them. Each attempt at a task therefore
# writes to temporary files whose names no other attempt uses. When the files are complete, the worker gives them their
# final names with an **atomic rename**, which takes effect in a single step. A reader then finds either a complete file
# or no file at all.
#
# A worker that does not respond may have crashed, or it may be slow or cut off from the coordinator. The coordinator
# cannot tell which, and it does not need to. It simply assigns the task to another worker too. Because `map` and
# `reduce` are deterministic, executing a task is idempotent: if both workers finish, the second file replaces the first
# and has identical contents.
#
# ### The API for this task
#
# Your worker extends `Member`, and can use the following:
#
# | Name | Description |
# |---|---|
# | `self.id`, `self.workers` | This node's name, and the names of all workers (n2, n3 and so on). |
# | `self.JOB.map(key, value)`, `self.JOB.reduce(key, values)` | The job's two functions. Keys and values are strings. |
# | `self.PARTS` | The number of partitions, which is also the number of reduce tasks. |
# | `self.inputs(task)`, `self.outputs(task)` | Return the names of the files that a task reads or must produce. A map task has one output per partition, in order, and a reduce task has a single output. |
# | `group(pairs)` | Return a dict that maps each key to the list of its values, in their original order. |
#
# The nodes exchange these messages. `COORDINATOR` (n1) and `FILES` are the addresses of the coordinator and the file
# server. The file server copies the `task` field of a request into its reply, so a worker does not have to remember
# what it requested.
#
# | Name | Direction | Meaning |
# |---|---|---|
# | `Task(kind, number)` | coordinator → worker | Execute this task. `kind` is `"map"` or `"reduce"`. |
# | `Done(task)` | worker → coordinator | The task's output files are in place. |
# | `Read(files, task)`, `Contents(pairs, task)` | worker → file server, and back | Read the pairs of these files, in order. A missing file counts as empty. |
# | `Append(file, key, value)` | worker → file server | Append a pair to a file, creating it if necessary. There is no reply. |
# | `Rename({old: new, ...}, task)`, `Renamed(task)` | worker → file server, and back | Rename all of these files atomically, replacing any existing files. If nothing was written to `old`, then `new` is an empty file. |
#
# You may also define your own messages by subclassing `ds101.Message`. The course's nodes and clients ignore the types
# that you define, and they never answer them. If you subclass a given message, they treat it as that message and drop
# the fields that you added. In particular, the test coordinator does not answer requests for work, and the test workers
# send no heartbeats.
#
# ### What to write
#
# Write the `Worker`, which executes each task that it receives. It reads the task's input, writes the results to
# temporary files, renames them, and reports the task as done. It must keep the order of each key's values, including
# duplicates. A worker can crash while it writes, and it may receive the same task more than once, even while it is
# still busy.
#
# <!-- steps of Worker, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Atomic output.* A file is complete from the moment it appears under its final name, and its contents never change
#   afterward. No two workers write to the same temporary file.
# - *Task completion.* A worker promptly executes each task that it receives and reports it with `Done`, even if it has
#   reported that task before. By then, the task's output files contain the correct pairs.
#
# A map task writes every pair that `map` returns to the partition that `part_of` chooses. The paper's *combiner*, which
# reduces the pairs before they are written, is not allowed, because `reduce` need not be associative.
# </details>


# %% nbgrader={"grade": false, "grade_id": "worker", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Worker(Member):
    """A node that executes map and reduce tasks,
    and never exposes an incomplete output file."""

    @on(Task)
    def begin(self, task: Task, coordinator):
        """Request the task's input files from the file server."""
        ### BEGIN SOLUTION
        self.send(FILES, Read(self.inputs(task), task))
        ### END SOLUTION

    @on(Contents)
    def work(self, contents: Contents, files):
        """Write the task's output to temporary files
        that no other attempt uses, and then request their renaming."""
        ### BEGIN SOLUTION
        attempt = self.storage.get("attempt", 0) + 1
        self.storage["attempt"] = attempt
        names = {}
        for file, pairs in self.results(contents.task, contents.pairs).items():
            draft = f"{file} by {self.id}, attempt {attempt}"
            names[draft] = file
            for key, value in pairs:
                self.send(FILES, Append(draft, key, value))
        self.send(FILES, Rename(names, contents.task))

    def results(self, task, pairs):
        """Return the pairs that belong in each of the task's output files, by file name."""
        if task.kind == "reduce":
            (file,) = self.outputs(task)
            return {file: [(key, self.JOB.reduce(key, values)) for key, values in group(pairs).items()]}
        emitted = [new for key, value in pairs for new in self.JOB.map(key, value)]
        return {
            file: [(key, value) for key, value in emitted if part_of(key, self.PARTS) == part]
            for part, file in enumerate(self.outputs(task))
        }
        ### END SOLUTION

    @on(Renamed)
    def report(self, renamed: Renamed, files):
        """Report the task to the coordinator as done,
        now that its files have their final names."""
        ### BEGIN SOLUTION
        self.send(COORDINATOR, Done(renamed.task))
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-worker", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2072, 1
### END HIDDEN TESTS
check("lab07", Worker, seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Suppose that two workers execute the same task and both name their temporary file `tmp`. What does the file contain
# when the first worker renames it?
# </details>
# <details><summary>Hint 2</summary>
#
# Now suppose that the name includes the worker's ID. The worker crashes while writing, restarts, and receives the same
# task again. Which file does it append to? A counter that increases with each attempt would help. Where must that
# counter be kept?
# </details>
# <details><summary>Hint 3</summary>
#
# Count attempts in `self.storage`, and write a helper method that computes the pairs for each file in
# `self.outputs(task)`. For a map task, call `self.JOB.map` on each input pair, and put each resulting pair in the file
# whose position is `part_of(key, self.PARTS)`. For a reduce task, iterate over `group(contents.pairs).items()`.
# </details>

# %% [markdown]
# ## Task 3 · The coordinator
#
# Assigning a task again deals with crashed workers, and also with unusually slow ones, called stragglers. A phase is
# not over until its last task is done, so one slow machine can delay the entire job. The coordinator avoids this by
# giving idle workers copies of the tasks that are still in progress, and using whichever copy finishes first. These
# copies are called backup tasks. In the paper, sorting about a terabyte of data took 44% longer without them.
#
# Google's implementation keeps intermediate files on the workers' local disks, so it must also repeat the *completed*
# map tasks of a failed worker. In this lab, all files are on the file server, and a completed task stays completed.
#
# ### The API for this task
#
# Your coordinator also extends `Member`, and needs these names in addition to those of Task 2:
#
# | Name | Description |
# |---|---|
# | `self.TASK_TIMEOUT` | The task timeout in seconds. A healthy worker completes a task in less than half of this time. |
# | `self.tasks("map")`, `self.tasks("reduce")` | Return a list of all tasks of that kind. |
# | `self.set_timer(Overdue(name), after=seconds)` | Set a timer, replacing any timer with the same `name`. |
# | `Wait()`, `Finished()` | A client's request to wait for the job, and the coordinator's reply, which means that the job is complete. |
#
# ### What to write
#
# Write the `Coordinator`, which assigns all map tasks, then all reduce tasks, and then sends `Finished` to every client
# that has sent `Wait`. It must keep the workers busy, and finish the job as long as one of them keeps working. It
# starts the job as soon as it starts, and after a crash it may run the whole job again. The graded checks also run it
# with your own workers, so **finish Task 2 first**.
#
# <!-- steps of Coordinator, folded after 3 -->
#
# <details><summary>Exact rules</summary>
#
# - *Phase ordering.* The coordinator assigns reduce tasks only after all map tasks are done, and sends `Finished` only
#   after all reduce tasks are done.
# - *Parallel speedup.* Without faults, four workers complete a job of at least seven map tasks and five reduce tasks
#   more than twice as fast as one.
# - *Straggler tolerance.* The job finishes within `2 * TASK_TIMEOUT * (tasks + workers)` seconds after the faults end,
#   counting both phases' tasks. Every client that sends `Wait` receives `Finished` by that deadline, or promptly if it
#   asks after the deadline. Up to four workers, but never all, may stay slow or down forever. A crashed coordinator may
#   forget its clients.
# - *End-to-end correctness.* With your own workers, these rules still hold, and the output equals that of the primer's
#   program.
# </details>


# %% nbgrader={"grade": false, "grade_id": "coordinator", "locked": false, "schema_version": 3, "solution": true, "task": false}
class Coordinator(Member):
    """A node that assigns each task until it is done,
    and notifies clients when the job is complete."""

    def start(self):
        """Start the job, or restart it after a crash,
        by assigning a map task to each worker."""
        ### BEGIN SOLUTION
        self.clients = []
        self.left = self.tasks("map")
        self.given = {}
        for worker in self.workers:
            self.hand_out(worker)
        ### END SOLUTION

    def hand_out(self, worker):
        """Send this worker an unassigned task or, if there is none,
        the unfinished task assigned longest ago.

        Also set the worker's Overdue timer to the task timeout.
        """
        ### BEGIN SOLUTION
        if self.left:
            task = self.left.pop(0)
            self.left.append(task)
            self.given[worker] = task
            self.send(worker, task)
            self.set_timer(Overdue(worker), after=self.TASK_TIMEOUT)
        ### END SOLUTION

    @on(Overdue)
    def reassign_task(self, overdue: Overdue):
        """Assign a task to a worker that timed out.
        It may have restarted, or its last task may have been lost."""
        ### BEGIN SOLUTION
        self.hand_out(overdue.name)
        ### END SOLUTION

    @on(Done)
    def note(self, done: Done, worker):
        """Record the task as done, start the reduce phase
        after the last map task, and keep the worker busy."""
        ### BEGIN SOLUTION
        if done.task in self.left:
            self.left.remove(done.task)
            if not self.left and done.task.kind == "map":
                self.left = self.tasks("reduce")
        if self.given.get(worker) == done.task:
            self.hand_out(worker)
        self.tell_clients()
        ### END SOLUTION

    @on(Wait)
    def wait(self, request: Wait, client):
        """Reply Finished now if the job is complete,
        or otherwise as soon as it is."""
        ### BEGIN SOLUTION
        self.clients.append(client)
        self.tell_clients()

    def tell_clients(self):
        """If the job is complete, notify each waiting client once."""
        if not self.left:
            for client in self.clients:
                self.send(client, Finished())
            self.clients = []
        ### END SOLUTION


# %% nbgrader={"grade": true, "grade_id": "check-coordinator", "locked": true, "schema_version": 3, "solution": false, "task": false}
seed, size = 1, 1
### BEGIN HIDDEN TESTS
seed, size = 2073, 1
### END HIDDEN TESTS
check("lab07", Worker, Coordinator, only="Coordinator", seed=seed, size=size)

# %% [markdown]
# <details><summary>Hint 1</summary>
#
# Trace a job with three workers and four map tasks on paper. Worker n3 crashes during its first task. Which worker
# executes that task instead, and when does the coordinator reassign it? What if n3 was only slow and reports the task
# after all?
# </details>
# <details><summary>Hint 2</summary>
#
# Keep the unfinished tasks of the current phase in a list. When a worker needs a task, give it the first one and move
# that task to the end of the list. When a task is done, remove it. What does an empty list mean?
# </details>
# <details><summary>Hint 3</summary>
#
# An empty list means that the phase is over: start the reduce tasks or, if those are done, notify the clients.
# `Overdue(worker)` gives you one timer per worker, which `hand_out` can reset each time. A `Done` message may be
# duplicated. If you remember each worker's latest assignment, you can avoid assigning another task in response to a
# duplicate.
# </details>

# %% [markdown]
# ## Experiment: killing workers
#
# In this experiment, your nodes are real processes and the files are real files in a temporary folder. There are three
# workers, and `DEAD` of them are killed while writing a file. They never restart. To schedule these crashes before any
# work begins, the first cell makes your coordinator start the job only when a client sends `Wait`.
#
# `deploy(Coordinator, [Worker, ...])` returns the nodes for a `Cluster`, including the file server.
#
# **Predict.** With `DEAD = 2`, does the job finish? What do the killed workers leave on disk, and which task reads it?
# What happens with `DEAD = 3`? Run the three cells with both values.

# %% tags=["raises-exception"]
from functools import cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory

from ds101 import Cluster
from ds101.labs.lab07 import PAGES, deploy


class OnDemand(Coordinator):
    def start(self):
        """Do nothing until a client asks for the job."""

    @on(Wait)
    def wait(self, request: Wait, client):
        super().start()
        super().wait(request, client)


def start_cluster(nodes):
    world = Cluster(nodes)
    for node, pid in world.processes.items():
        host, port = world.address(node)
        print(f"{node}  PID {pid}  {host}:{port}")
    return world


# %% tags=["raises-exception"]
DEAD = 2

folder = cache(TemporaryDirectory)  # It lasts until you rerun this cell.
doomed = ["n2", "n3", "n4"][:DEAD]
books = [50 * page for page in 3 * PAGES]
deploy_job = partial(deploy, OnDemand, 3 * [Worker], splits=books)
with start_cluster(deploy_job(folder=folder().name)) as world:
    for worker in doomed:  # Crash after 100 storage writes and sends.
        world.crash(worker, during=Contents, effects=100)
    world.call(COORDINATOR, Wait(), timeout=10)
    world.wait_until(lambda: set(map(world.condition, doomed)) <= {"crashed"})

# %%
for file in sorted(Path(folder().name).iterdir()):
    line_count = len(file.read_text(encoding="utf-8").splitlines())
    print(f"{line_count:4} lines  {file.name}")

# %% [markdown]
# <details><summary>Explanation</summary>
#
# With `DEAD = 2`, the third worker executes all remaining tasks and the job finishes. Look for the temporary files in
# the listing: a worker that is killed while writing leaves one behind, with about 100 lines. No task ever reads these
# files, because their names are not among any task's inputs. To look inside them, run `print(folder().name)` and open
# that folder.
#
# With `DEAD = 3`, no worker is left. The coordinator cannot distinguish crashed workers from slow ones, so it keeps
# reassigning tasks, and the client's call raises `Timeout` after 10 seconds. The job has lost liveness but not safety:
# there is still no incomplete file under a final name.
# </details>

# %% [markdown]
# ## Reflection
#
# These questions are graded manually. Answer each in a few sentences, without code. Double-click *YOUR ANSWER HERE* to
# edit the cell.
#
# **1. Duplicate execution.** Two workers have executed the same task. Why is that harmless in this lab? Describe a
# `map` function for which it would cause a problem.

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-done-twice", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# Because `map` and `reduce` are deterministic, both workers write the same pairs, and the second file replaces the
# first atomically. Duplicate execution is harmful if a task has side effects beyond its files: a `map` that sends an
# email to every address it finds would send some emails twice. It is also harmful if `map` is nondeterministic, for
# example because it draws random numbers. One reduce task could then read the output of the first attempt while another
# reads that of the second.

# %% [markdown]
# **2. Coordinator recovery.** After a crash, your coordinator is allowed to run the whole job again. What could it keep
# in storage to avoid that, and when exactly should it write it? When is this worth the effort?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-coordinator", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# It could store the set of completed tasks, adding a task when its `Done` message arrives and before assigning any task
# that depends on it. If a crash loses an update, the task is executed again, which is harmless. This is worthwhile when
# a job runs for so long that a coordinator crash during it is likely. A single coordinator rarely fails, whereas
# failures among thousands of workers are routine.

# %% [markdown]
# **3. Choosing the timeout.** What happens if the task timeout is much too short? What if it is much too long? Which of
# this lab's properties are at risk, and which are not?

# %% [markdown] nbgrader={"grade": true, "grade_id": "reflection-how-long", "locked": false, "points": 2, "schema_version": 3, "solution": true, "task": false}
# If the timeout is too short, healthy workers receive more tasks while they are still busy, so much of the work is
# duplicated and the parallel speedup suffers. If it is too long, a worker that has restarted or whose task message was
# lost stays idle for a long time, and the job stalls if that happens to all workers. Both settings affect only
# performance and liveness. Atomic output, phase ordering and the correctness of the result are safety properties that
# do not depend on timing.

# %% [markdown]
# ## Summary
#
# - Map tasks process the input splits, the shuffle brings together all values for a key, and reduce tasks combine them.
# - The partitioning function must return the same result in every process. Python's built-in `hash` does not do that
#   for strings.
# - Writing to a unique temporary file and then performing an atomic rename ensures that readers never see partial
#   output.
# - Deterministic tasks with atomic output are idempotent. The coordinator can therefore reassign a task without knowing
#   whether its worker has crashed.
# - A job is only as fast as its slowest task, so backup tasks keep stragglers from delaying it.
#
# ## Sources
#
# - J. Dean and S. Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters," OSDI 2004. Section 3.3 covers
#   fault tolerance, and sections 3.6 and 5.4 cover backup tasks.
# - S. Ghemawat, H. Gobioff and S.-T. Leung, "The Google File System," SOSP 2003. This is the file system that stored
#   MapReduce's input and output.
# - J. Dean and L. A. Barroso, "The Tail at Scale," *Communications of the ACM* 56(2), 2013. It applies the idea behind
#   backup tasks to services that must respond within milliseconds.
