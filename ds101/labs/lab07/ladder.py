"""The steps of each task."""

import reprlib
from collections import Counter
from collections.abc import Callable, Sequence

from ds101.event import Event
from ds101.labs.lab07.analysis import difference, last_progress, missed_reply
from ds101.labs.lab07.given import (
    COORDINATOR,
    COUNT,
    FILES,
    JOBS,
    Append,
    Done,
    Finished,
    Pair,
    Read,
    Rename,
    Renamed,
    Task,
    Wait,
    group,
)
from ds101.labs.lab07.harness import ConcurrentWorker, Partitioner, SequentialWorker, Where, deploy, keys_of, task_in
from ds101.labs.ladders import Example, Ladder, Peer, Sent
from ds101.labs.ladders.headlines import mismatch, shown
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message
from ds101.model.node import Node
from ds101.text import distinguish, join_names
from ds101.units import Seconds
from ds101.world.client import PendingCall

TASK_TIMEOUT = 0.5  # The default of `deploy`.

# Task 1

PARTITION_LADDER = Ladder("part_of", nodes=lambda parts: _partitioners(parts["part_of"]))
PARTS, KEYS = 4, keys_of(1)


def _partitioners(part_of: Callable[[str, int], int]) -> dict[str, type[Node]]:
    return dict.fromkeys(("n1", "n2"), with_settings(Partitioner, PART_OF=staticmethod(part_of)))


def _expect_spread(example: Example, parts: int) -> None:
    unused = set(range(parts))
    for key in ("the", "cat", *KEYS):
        del example.lines[2:]  # Keep the two readable keys.
        part = example.evaluate(f"part_of({reprlib.repr(key)}, {parts})", example.parts["part_of"], key, parts)
        is_valid = type(part) is int and 0 <= part < parts
        example.require(
            is_valid, f"part_of returned {shown(part)}. It should have returned an integer from 0 to {parts - 1}."
        )
        unused.discard(part)
    if unused:
        example.fail(f"None of {len(KEYS)} different keys was assigned to partition {min(unused)}.")


@PARTITION_LADDER.step
def spreads(example: Example) -> None:
    """Spread the keys over the partitions.

    Turn the key into an integer, and reduce that to the range from 0 to `parts - 1`.
    """
    _expect_spread(example, PARTS)
    _expect_spread(example, PARTS - 1)


@PARTITION_LADDER.step
def agrees(example: Example) -> None:
    """Return the same partition in every process.

    Compute the integer from the key's characters or bytes alone.
    """
    spreads(example)
    world = example.begin()
    example.note("Two simulated processes call part_of with the same keys.")
    first, second = (world.call(node, Where(1, PARTS)).numbers for node in ("n1", "n2"))
    for key, one, other in zip(KEYS, first, second, strict=True):
        example.require(
            one == other,
            f"part_of({reprlib.repr(key)}, {PARTS}) is {one} in one process, but {other} in the other.",
            about=example.world.history[-1],
        )


# Task 2

SPLITS = ([("page 1", "the cat saw"), ("page 2", "the dog")], [("page 3", "dog")])
FIRST_MAP = Task("map", 0)

WORKER_LADDER = Ladder("Worker", nodes=lambda parts: deploy(Peer, 2 * [parts["Worker"]], splits=SPLITS))


def _assign(example: Example, task: Task, worker: str = "n2") -> list[object]:
    if task.kind == "map":
        contents = f"The job counts words, and split-{task.number} holds {SPLITS[task.number]}."
        if contents not in example.lines:
            example.note(contents)
    return example.send(COORDINATOR, worker, task, wait=4 * TASK_TIMEOUT)


def _emitted(split: int) -> list[Pair]:
    return [new for pair in SPLITS[split] for new in COUNT.map(*pair)]


def _disk(example: Example) -> dict[str, list[Pair]]:
    return dict(example.world.state(FILES)["disk"].files)


def _input_arrival(example: Example) -> list[Event]:
    """Return the arrival of the latest task's input, or that of the task itself if no input followed."""
    deliveries = (event for event in example.world.trace if event.kind == "deliver")
    return [event for event in deliveries if event.type in ("Task", "Contents")][-1:]


def _appends_to(example: Example, worker: str, file: str) -> list[Sent[Append]]:
    return [append for append in example.sent(Append, sender=worker) if append.message.file == file]


def _expect_appends(example: Example, worker: str) -> None:
    message = f"{worker} sent no Append. It should have appended pairs to a temporary file."
    example.require(_written_files(example, worker), message, about=_input_arrival(example))


def _expect_output(example: Example, files: Sequence[str], expected: Sequence[Pair]) -> None:
    """End the step unless these files appeared atomically and together hold these pairs."""
    disk = _disk(example)
    arrival = _input_arrival(example)
    since = arrival[0].at if arrival else 0.0
    actual = group(pair for file in files for pair in disk.get(file, ()))
    lacks_keys = not actual.keys() >= group(expected).keys()
    for file in files:
        direct = _appends_to(example, "n2", file)
        if len(direct) > 1:
            example.fail(f"n2 appended directly to {file}, so a reader could have seen half of it.", about=direct[0])
        if file not in disk and lacks_keys:  # Otherwise, it counts as an empty file.
            renames = example.sent(Rename, since=since)
            happened = f"n2 renamed no file to {file}." if renames else "n2 sent no Rename."
            expectation = "Each output file with pairs should have been created by a Rename."
            example.fail(f"{happened} {expectation}", about=[arrival, renames[-1:]])
        example.note(f"{file} holds {disk.get(file, [])}.")
    if error := difference(actual, group(expected)):
        example.fail(error, about=arrival)


def _expect_map_output(example: Example, split: int = 0) -> None:
    _expect_output(example, [f"map-{split}-{part}" for part in (0, 1)], _emitted(split))


def _written_files(example: Example, worker: str) -> list[str]:
    return [append.message.file for append in example.sent(Append, sender=worker)]


@WORKER_LADDER.step
def reads(example: Example) -> None:
    """Request a task's input.

    When a `Task` arrives, send `FILES` a `Read` for the files in `self.inputs(task)`.
    """
    _assign(example, FIRST_MAP)
    files = [file for read in example.sent(Read, receiver=FILES) for file in read.message.files]
    if "split-0" not in files:
        expected = "It should have sent the file server a Read for ['split-0']."
        for read in example.sent(Read):
            example.fail(
                f"n2 sent {read.receiver} a Read with files={shown(read.message.files)}. {expected}", about=read
            )
        example.fail(f"n2 sent no Read for the Task. {expected}", about=FIRST_MAP)


@WORKER_LADDER.step
def maps(example: Example) -> None:
    """Write a map task's pairs.

    When `Contents` arrives, call `self.JOB.map` on each pair. `Append` each resulting pair to a temporary file for its
    partition, which `part_of` chooses.
    """
    _assign(example, FIRST_MAP)
    written = [(append.message.key, append.message.value) for append in example.sent(Append, receiver=FILES)]
    example.note(f"n2 appends {written or 'nothing'}.")
    if missing := Counter(_emitted(0)) - Counter(written):
        happened = f"n2's Appends lack {list(missing.elements())}." if written else "n2 sent the file server no Append."
        example.fail(
            f"{happened} It should have appended every pair that map returns.\nThose pairs are {_emitted(0)}.",
            about=_input_arrival(example),
        )


@WORKER_LADDER.step
def renames(example: Example) -> None:
    """Give the files their final names.

    After the last `Append`, send a `Rename` from your temporary names to those in `self.outputs(task)`. A file's
    position in that list is its partition.
    """
    for split in (0, 1):
        _assign(example, Task("map", split))
        _expect_map_output(example, split)

    # Only the final names reveal which partition a pair was written to.
    pairs = [(key, "1") for key in KEYS]
    example.begin(lambda parts: deploy(Peer, [parts["Worker"]], JOBS["collect"], [pairs, pairs[1:]]))
    example.note(f"Two splits share {len(pairs) - 1} keys, and this job's map returns each pair unchanged.")
    for split in (0, 1):
        example.send(COORDINATOR, "n2", Task("map", split), wait=4 * TASK_TIMEOUT)
    disk = _disk(example)
    arrival = _input_arrival(example)
    for file, other in (("map-0-0", "map-1-1"), ("map-0-1", "map-1-0")):
        if not disk.get(file):
            example.fail(f"{file} has no keys. It should have received the keys of its partition.", about=arrival)
        for key, value in disk[file]:
            if (key, value) in disk.get(other, ()):
                happened = f"The key {reprlib.repr(key)} is in both {file} and {other}."
                example.fail(f"{happened} Both tasks should have chosen the same partition.", about=arrival)


@WORKER_LADDER.step
def reports(example: Example) -> None:
    """Report the task as done.

    When `Renamed` arrives, send `Done` to `COORDINATOR`. Do so again if you receive the same task again.
    """
    for task in (FIRST_MAP, Task("map", 1), FIRST_MAP):
        answers = [answer for answer in _assign(example, task) if isinstance(answer, Done)]
        if not answers:
            example.fail(f"n2 sent the coordinator no Done. It should have sent {Done(task)}.", about=task)
        if task not in map(task_in, answers):
            example.fail(mismatch("n2", answers[0], Done(task)), about=answers[0])
    done, renamed = example.sent(Done)[0], example.sent(Renamed)
    example.require(renamed and renamed[0].at <= done.at, "n2 sent Done before its files had been renamed.", about=done)


@WORKER_LADDER.step
def reduces(example: Example) -> None:
    """Execute a reduce task.

    Call `self.JOB.reduce` once for each key of `group(pairs)`. Write and rename the single output file as for a map
    task.
    """
    job = JOBS["index"]
    splits = ([("page 9", "the cat saw the dog")], [("page 10", "dog")])
    example.begin(lambda parts: deploy(Peer, [parts["Worker"]], job, splits, parts=1))
    for split, (page,) in enumerate(splits):
        emitted = list(job.map(*page))
        for key, value in emitted:
            example.send(COORDINATOR, FILES, Append(f"map-{split}-0", key, value))
        example.lines[split:] = [f"map-{split}-0 holds {emitted}."]
    example.note("This job's reduce joins the values of a key, in their original order.")
    _assign(example, Task("reduce", 0))
    _expect_output(example, ["out-0"], list(job.run(splits).items()))


@WORKER_LADDER.step
def uses_own_files(example: Example) -> None:
    """Keep your temporary files apart from other workers' files.

    Two workers may execute the same task at the same time, so put `self.id` in each temporary name.
    """
    _assign(example, FIRST_MAP)
    _expect_appends(example, "n2")
    answers = _assign(example, FIRST_MAP, "n3")
    if not any(isinstance(answer, Done) for answer in answers):  # A worker may find that the output already exists.
        _expect_appends(example, "n3")
    for file in _written_files(example, "n2"):
        for append in _appends_to(example, "n3", file):
            example.fail(
                f"n2 and n3 both wrote to the file {file!r}. Each should have used its own temporary file.",
                about=[append, _appends_to(example, "n2", file)[0]],
            )


@WORKER_LADDER.step
def starts_afresh(example: Example) -> None:
    """Use new temporary files after a crash.

    An interrupted attempt leaves pairs behind. Count your attempts in `self.storage`, and put the count in each
    temporary name.
    """
    example.world.crash("n2", after=Append)
    _assign(example, FIRST_MAP)
    files = _written_files(example, "n2")
    _expect_appends(example, "n2")
    example.note(f"n2 crashes after its first Append, to the file {files[0]!r}.")
    example.restart("n2")
    _assign(example, FIRST_MAP)
    _expect_map_output(example)


# Task 3

COORDINATOR_LADDER = Ladder("Coordinator")


def _begin_job(
    example: Example,
    workers: Sequence[type[Node]] = (ConcurrentWorker, ConcurrentWorker),
    maps: int = 3,
    parts: int = 2,
) -> tuple[list[Task], Seconds]:
    """Start a job, and return its tasks and its deadline."""
    example.begin(lambda given: deploy(given["Coordinator"], workers, splits=maps * [()], parts=parts))
    example.note(f"The job has {maps} map tasks and {parts} reduce tasks, and TASK_TIMEOUT is {TASK_TIMEOUT} s.")
    tasks = [Task(kind, number) for kind, count in (("map", maps), ("reduce", parts)) for number in range(count)]
    return tasks, 2 * TASK_TIMEOUT * (len(tasks) + len(workers))


def _duplicate_reports(example: Example) -> None:
    example.note("Every Done from n2 arrives twice.")
    example.world.link("n2", COORDINATOR, duplicate=1.0, one_way=True)


def _run_tasks(example: Example, tasks: Sequence[Task], deadline: Seconds) -> dict[Task, Seconds]:
    """Run until these tasks are done or the deadline has passed, and return when each task was first reported."""
    start = example.world.now
    reported: dict[Task, Seconds] = {}
    while example.world.now < start + deadline and not reported.keys() >= set(tasks):
        now = example.world.now
        example.world.wait(deadline / 8)
        for done in example.sent(Done, since=now):
            reported.setdefault(task_in(done.message), done.at)
    for sent in example.sent(Message, since=start):
        if isinstance(sent.message, Task | Done):
            example.note(f"At {sent.at:.2f} s, {sent.sender} → {sent.receiver}: {sent.message}")
    return reported


def _complete(example: Example, tasks: Sequence[Task], deadline: Seconds) -> Seconds:
    """End the step unless all of these tasks are done by the deadline. Return when the last one was reported."""
    reported = _run_tasks(example, tasks, deadline)
    for task in tasks:
        if task not in reported:
            assignments = _assignments_of(example, task)
            workers = sorted({sent.receiver for sent in assignments})
            history = f"It was assigned to {join_names(workers)}." if workers else "It was never assigned."
            example.fail(
                f"No worker had completed {task} after {deadline:g} s. {history}",
                about=[last_progress(example.world.trace), assignments[:1]],
            )
    return max(reported[task] for task in tasks)


def _assignments_of(example: Example, task: Task) -> list[Sent[Task]]:
    # A student's subclass of `Task` may have more fields.
    return [sent for sent in example.sent(Task) if Task(sent.message.kind, sent.message.number) == task]


def _expect_finished(example: Example, call: PendingCall, deadline: Seconds) -> None:
    reply = example.reply_to(call, timeout=deadline)
    if reply is None:
        client = call.operation.client
        example.fail(
            f"{COORDINATOR} sent no reply to {client}'s Wait after the last task. It should have sent Finished().",
            about=missed_reply(example.world.trace, client),
        )
    example.require(isinstance(reply, Finished), mismatch(COORDINATOR, reply, Finished), about=call)


def _missed_retry(example: Example) -> list[Event]:
    """Return the timeout after the last assignment to n2, if any, and the event that led to that assignment."""
    trace = example.world.trace
    for sent in example.sent(Task, receiver="n2")[-1:]:
        handlers = [event for event in trace if sent.event and event.id == sent.event.cause]
        timers = {event.id for event in trace if event.kind == "set" and event.at >= sent.at}
        timeouts = [event for event in trace if event.node == COORDINATOR and event.kind == "fire"]
        return [*[event for event in timeouts if event.cause in timers][:1], *handlers]
    return last_progress(trace)


@COORDINATOR_LADDER.step
def assigns(example: Example) -> None:
    """Assign the first map tasks.

    In `start`, make a list of the unfinished map tasks, and call `hand_out` for each worker. Write `hand_out` too,
    which sends the worker a task.
    """
    tasks, _ = _begin_job(example, 4 * [SequentialWorker], maps=7, parts=5)
    _run_tasks(example, tasks, len(tasks) * SequentialWorker.TASK_TIME * TASK_TIMEOUT / 2)
    assigned = example.sent(Task)
    has_map = any(sent.message.kind == "map" for sent in assigned)
    start = next(event for event in example.world.trace if event.node == COORDINATOR)
    happened = f"The coordinator sent {assigned[0].message if assigned else 'no Task'}."
    example.require(has_map, f"{happened} It should have sent a worker a map task.", about=[assigned[:1], start])
    # The required speedup is possible with three of the four workers.
    busy = {sent.receiver for sent in assigned}
    example.require(
        len(busy) >= 3, f"Only {len(busy)} of the 4 workers received a task, but each needs one.", about=start
    )


@COORDINATOR_LADDER.step
def completes_maps(example: Example) -> None:
    """Assign the remaining map tasks.

    When `Done` arrives, remove its task from the list if it is still there, and give the worker another one.
    """
    tasks, deadline = _begin_job(example)
    _duplicate_reports(example)
    _complete(example, [task for task in tasks if task.kind == "map"], deadline)


@COORDINATOR_LADDER.step
def completes_reduces(example: Example) -> None:
    """Start the reduce phase after the last map task.

    Once every map task is done, continue with `self.tasks("reduce")`, and give the idle workers tasks too.
    """
    tasks, deadline = _begin_job(example)
    _duplicate_reports(example)
    _complete(example, tasks, deadline)
    first = next(sent for sent in example.sent(Task) if sent.message.kind == "reduce")
    done = [task_in(report.message) for report in example.sent(Done) if report.at <= first.at]
    for task in tasks:
        example.require(
            task.kind == "reduce" or task in done,
            f"The coordinator assigned {first.message} at {first.at:.2f} s, before {task} was done.",
            about=first,
        )


@COORDINATOR_LADDER.step
def notifies(example: Example) -> None:
    """Answer `Wait` when the job is complete.

    Remember the waiting clients, and send them `Finished` after the last reduce task. A client that asks later gets
    its reply at once.
    """
    tasks, deadline = _begin_job(example)
    calls = [example.start(COORDINATOR, Wait(), client=client) for client in ("c1", "c2")]
    end = _complete(example, tasks, deadline)
    for call in calls:
        _expect_finished(example, call, deadline)
    first = example.sent(Finished)[0]
    if first.at < end:
        sent, ended = distinguish(first.at, end, spec=".2f")
        example.fail(f"Finished was sent at {sent} s, but the last task ended at {ended} s.", about=first)
    _expect_finished(example, example.start(COORDINATOR, Wait(), client="c3"), deadline)


@COORDINATOR_LADDER.step
def retries(example: Example) -> None:
    """Assign a task again after a timeout.

    Set the timer `Overdue(worker)` with each assignment. If it fires, send that worker a task again, even if another
    worker has finished its last one.
    """
    _, deadline = _begin_job(example, [ConcurrentWorker])
    example.crash("n2")
    example.note("Any task that is sent to n2 while it is down is lost.")
    example.wait(TASK_TIMEOUT / 2)
    example.restart("n2")
    reported = _run_tasks(example, [FIRST_MAP], deadline)
    if not reported:
        message = f"n2, the only worker, received no task in the {deadline:g} s after its restart."
        example.fail(message, about=_missed_retry(example))

    tasks, deadline = _begin_job(example, 2 * [SequentialWorker], maps=2, parts=8)
    example.crash("n2")
    _run_tasks(example, tasks, 2 * TASK_TIMEOUT)
    example.crash("n3")
    example.wait(TASK_TIMEOUT)
    example.restart("n2")
    reported = _run_tasks(example, tasks[-1:], deadline)
    if not reported:
        message = f"n2, the only worker left, received no task in the {deadline:g} s after its restart."
        example.fail(message, about=_missed_retry(example))


@COORDINATOR_LADDER.step
def tolerates_straggler(example: Example) -> None:
    """Give a straggler's task to another worker.

    If every unfinished task has already been assigned, let `hand_out` give one of them to the idle worker too, as a
    backup task.
    """
    tasks, deadline = _begin_job(example, [with_settings(ConcurrentWorker, TASK_TIME=1000), ConcurrentWorker])
    example.note("n2 is a straggler that needs minutes for each task.")
    _complete(example, tasks, deadline)


@COORDINATOR_LADDER.step
def runs_in_parallel(example: Example) -> None:
    """Keep four workers busy with different tasks.

    In both phases, give every worker its next task without delay, and prefer a task that has not been assigned yet.
    """
    tasks, _ = _begin_job(example, 4 * [SequentialWorker], maps=12, parts=8)
    alone = len(tasks) * SequentialWorker.TASK_TIME * TASK_TIMEOUT
    end = _complete(example, tasks, alone)
    needed, limit = distinguish(end, alone / 2, spec=(".2f", "g"))
    example.require(
        end < alone / 2,
        f"Four workers needed {needed} s, but they should have needed less than {limit} s.",
        about=[],  # No single assignment breaks this rule.
    )
