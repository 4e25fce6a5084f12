"""The graded properties of lab07, in the order of its tasks."""

import reprlib
from dataclasses import replace
from math import inf

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.event import Event
from ds101.history import Operation
from ds101.labs.lab07.analysis import (
    all_tasks,
    assignments_until,
    difference,
    end_of_faults,
    file_history,
    first_reports,
    hides_a_write,
    ignored_assignment,
    input_arrival,
    job_of,
    last_progress,
    last_reaction,
    overdue_client,
    overdue_reply,
    protocol_events,
    sends_of,
    stable_since,
    stalled_task,
    task_of,
    time_limit,
    unused_workers,
)
from ds101.labs.lab07.given import COORDINATOR, FILES, Finished, Pair, Task, group
from ds101.labs.lab07.harness import MAX_FILLED_PARTS, RANDOM_KEYS, FileServer, Memory, There, Where, keys_of
from ds101.labs.lab07.scenarios import HEALTHY
from ds101.labs.lab07.stages import (
    COORDINATOR_STAGES,
    END_TO_END_STAGES,
    PARTITION_STAGES,
    REAL_COORDINATOR,
    SPEEDUP,
    WORKER_DETERMINISM,
    WORKER_STAGES,
)
from ds101.labs.ruled_out import RuledOut
from ds101.labs.specification import property_of
from ds101.text import counted, distinguish
from ds101.trials import Run
from ds101.trials.faults.fault_timeline import Span
from ds101.verdict import Verdict

# Task 1: a key belongs to the same partition in every process.

SAME_EVERYWHERE = Requirement(
    "`part_of` assigns a key to the same partition in every process.",
    "Evaluate hash('the') in two separate Python sessions. Are the results equal? Does your function depend on "
    "anything else but its arguments, such as its earlier calls?",
)
USES_ALL_PARTITIONS = Requirement(
    "Given 60 random keys and up to four partitions, `part_of` leaves no partition empty.",
    "Which partitions does your function choose for 'the', 'cat' and 'dog'? Can it return every number from 0 to "
    "`parts - 1`, and how much of the key does it use?",
)


@property_of(
    "lab07",
    points=3,
    title="the same part in every process",
    display_name="deterministic partitioning",
    hint="Evaluate hash('the') in two separate Python sessions. Are the results equal? Which partitions does your "
    "function choose for 'the', 'cat' and 'dog'?",
    needs=("part_of",),
    stages=PARTITION_STAGES,
    liveness=True,
)
def deterministic_partitioning(run: Run) -> CheckResult:
    """`part_of` assigns a key to the same partition in every process. Given 60 random keys and up to four partitions,
    it leaves no partition empty.
    """
    first_answers: dict[Where, Operation] = {}
    for answer in (operation for operation in run.history if isinstance(operation.reply, There)):
        first = first_answers.setdefault(answer.request, answer)
        parts = answer.request.parts
        for key, one, other in zip(
            keys_of(answer.request.page), first.reply.numbers, answer.reply.numbers, strict=True
        ):
            if one != other:
                return broken(
                    f"part_of({reprlib.repr(key)}, {parts}) is {one} on {first.node}, but {other} on {answer.node}.",
                    rule=SAME_EVERYWHERE,
                    about=[answer, first],
                )
        if parts <= MAX_FILLED_PARTS and (empty := set(range(parts)) - set(answer.reply.numbers)):
            return broken(
                f"With {parts} partitions, none of {RANDOM_KEYS} random keys is in partition {min(empty)}.",
                rule=USES_ALL_PARTITIONS,
                about=answer,
            )
    return holds() if first_answers else inconclusive("No node reported the partition of any key.")


# Task 2: a worker executes its tasks, and never exposes an incomplete file.
#
# All properties of this lab are marked `liveness`, including the safety properties. Otherwise, a failing run would be
# reduced to an interleaving in which messages to the file server can be lost, which the system model rules out.

CONTEXT = 0.01  # A report also shows the events in this many seconds before the evidence.

NO_COMBINER = RuledOut(
    "This lab rules out a combiner: a map task writes every pair that `map` returns.",
    "Write the pairs unchanged, and call `reduce` only in a reduce task. It need not be associative.",
)
OWN_TEMPORARY_FILE = Requirement(
    "No two workers write to the same temporary file.",
    "Which other workers might execute this task at the same time, and what makes your file's name differ from theirs?",
)
FINAL_FILE_COMPLETE = Requirement(
    "A file is complete from the moment it appears under its final name, and it never changes afterward.",
    "Under which name do you write the pairs, and when does the file get its final name? Could it already hold pairs "
    "from another attempt, perhaps from before a crash?",
)
REPORTS_EVERY_TASK = Requirement(
    "A worker reports each task that it receives, even if it has reported that task before.",
    "Which reply makes your worker send Done? What does it do with a task that it has already reported? Can it stay "
    "busy forever?",
    is_progress=True,
)
KEEPS_UP = Requirement(
    "Workers complete their tasks promptly, so that the job finishes by its deadline.",
    "Where does your worker wait between receiving a task and sending Done? Does it ever wait for anything but the "
    "file server's replies?",
    is_progress=True,
)
FILES_EXIST = Requirement(
    "When a worker sends Done, the task's output is in place under its final names.",
    "Which reply tells your worker that its files have been renamed? Does it rename every file to which it has "
    "written?",
)
MAP_OUTPUT = Requirement(
    "A map task's files contain every pair that `map` returns for its input, in order, and no other pairs.",
    "Does your worker drop, combine or reorder any pairs? Could its temporary files still hold pairs from another "
    "attempt, perhaps from before a crash?",
)
REDUCE_OUTPUT = Requirement(
    "A reduce task's file has one pair per key, with the result of `reduce` for all of that key's values in order.",
    "Does your worker read all of the input files in the given order, and keep the order and the duplicates of the "
    "values? Could its temporary file still hold pairs from another attempt?",
)
SAME_PARTITION = Requirement(
    "All map tasks put a key in the same partition.",
    "How does your worker choose the file for a pair? Does that depend on anything but the key, such as the task or "
    "the process?",
)
WRITES_ALL_PARTITIONS = Requirement(
    "A map task with many keys writes to every partition.",
    "Does your worker choose the file for each pair with `part_of`, and which number of partitions does it pass?",
)


@property_of(
    "lab07",
    points=5,
    title="nobody sees half a file",
    display_name="atomic output",
    hint="Which other workers might write to a file with this name, now or after a crash? What does the file contain "
    "in the meantime?",
    needs=("Worker",),
    stages=WORKER_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def atomic_output(run: Run) -> CheckResult:
    """A file is complete from the moment it appears under its final name, and it never changes afterward. No two
    workers write to the same temporary file.
    """
    job = job_of(run)
    outputs = {file for task in all_tasks(job) for file in job.outputs(task)}
    first_versions: dict[str, tuple[Event, list[Pair]]] = {}
    first_appends: dict[str, Event] = {}
    for event, files in file_history(run):
        if event.kind != "deliver" or event.node != FILES or event.type not in ("Append", "Rename"):
            continue
        appended = event.body.get("file", "")
        renamed = event.body.get("names", {})
        is_temporary = event.type == "Append" and appended not in outputs
        if is_temporary and (first := first_appends.setdefault(appended, event)).src != event.src:
            return broken(
                f"{first.src} and {event.src} both wrote to the temporary file {appended!r}. "
                "If they do so at the same time, their pairs are mixed.",
                evidence=Span(first.at - CONTEXT, event.at),
                rule=OWN_TEMPORARY_FILE,
                about=sends_of(run.trace, event, first),
            )
        for file in (file for file in (appended, *renamed, *renamed.values()) if file in outputs):
            current = list(files.read(file))
            creation, original = first_versions.setdefault(file, (event, current))
            if group(current) != group(original):  # The order of different keys affects no result.
                return broken(
                    f"{file} appeared with {counted(len(original), 'pair')}. Then {event.src} changed its contents, "
                    f"and it now has {counted(len(current), 'pair')}.",
                    evidence=Span(creation.at - CONTEXT, event.at),
                    rule=FINAL_FILE_COMPLETE,
                    about=sends_of(run.trace, event, creation),
                )
    return holds() if first_versions else inconclusive("No worker wrote an output file.")


@property_of(
    "lab07",
    points=6,
    title="done means done",
    display_name="task completion",
    hint="Which reply tells your worker that its files have been renamed? Which pairs belong in each file? What does "
    "your worker do with a task that it has already reported?",
    needs=("Worker",),
    stages=(WORKER_DETERMINISM, *WORKER_STAGES),
    model_check=lambda _: inconclusive("Model checking verifies only that the worker is deterministic."),
    liveness=True,
    trace_filter=protocol_events,
)
def task_completion(run: Run) -> CheckResult:
    """A worker reports each task that it receives with Done, unless it crashes. By then, the task's output files
    contain the correct pairs. Map tasks agree on the partition of each key, and many keys fill all of them.
    """
    result = inconclusive("No worker reported a task as done.")
    job = job_of(run)
    tasks = set(all_tasks(job))
    partitions = dict[str, tuple[int, str]]()
    for event, files in file_history(run):
        is_report = event.kind == "send" and event.type == "Done" and not event.is_reconstructed
        if is_report and (task := task_of(event)) in tasks:
            result = holds()
            if violation := _output_error(task, job, files) or _partition_error(task, job, files, partitions):
                rule, error = violation
                report = f"{event.src} reported {task.kind} task {task.number} as done."
                # A report can come too early, but wrong contents were written when the input arrived.
                arrival = input_arrival(run.trace, event)
                about = [event, arrival] if rule is FILES_EXIST else [arrival, event]
                return broken(f"{report} {error}", evidence=Span(event.at - CONTEXT, event.at), rule=rule, about=about)
    if ignored := ignored_assignment(run):
        delivery, retry = ignored
        task = task_of(delivery)
        first, again = distinguish(delivery.at, retry.at, spec=".3f")
        return broken(
            f"{delivery.node} received {task.kind} task {task.number} at {first} s and again at "
            f"{again} s. It did not crash afterward, but it never sent Done in response.",
            evidence=Span(0.0, delivery.at + CONTEXT),
            rule=REPORTS_EVERY_TASK,
            about=[last_reaction(run.trace, delivery), delivery],
        )
    return broken(error, rule=KEEPS_UP) if (error := overdue_client(run)) else result


def _output_error(task: Task, job: FileServer, files: Memory) -> tuple[Requirement, str] | None:
    """Return the rule that a task's output breaks, and how it differs from the output of the job's functions."""
    if task.kind == "map":
        expected = group(new for pair in job.INPUT[task.number] for new in job.JOB.map(*pair))
    else:
        groups = group(pair for file in job.inputs(task) for pair in files.read(file))
        expected = {key: [job.JOB.reduce(key, values)] for key, values in groups.items()}
    actual = group(pair for file in job.outputs(task) for pair in files.read(file))
    if not (error := difference(actual, expected)):
        return None
    # A reader cannot tell a missing file from an empty one, so only the lack of its keys matters.
    missing = [file for file in job.outputs(task) if file not in files.files]
    if missing and expected.keys() - actual.keys():
        return FILES_EXIST, f"The file {missing[0]} does not exist."
    if task.kind != "map":
        return REDUCE_OUTPUT, error
    combined = {key: [job.JOB.reduce(key, values)] for key, values in expected.items()}
    if difference(actual, combined):
        return MAP_OUTPUT, error
    # If `reduce` merely selects one of the values, a worker that loses the others writes the same files.
    if all(value in expected[key] for key, (value,) in combined.items()):
        error += " The worker either applied `reduce` to the values or lost all but one of them."
    return NO_COMBINER, error


def _partition_error(
    task: Task, job: FileServer, files: Memory, partitions: dict[str, tuple[int, str]]
) -> tuple[Requirement, str] | None:
    """Check how a map task divided its keys. `partitions` records each key's partition and first file."""
    keys = {file: group(files.read(file)) for file in job.outputs(task) if task.kind == "map"}
    for number, file in enumerate(keys):
        for key in keys[file]:
            first_number, first_file = partitions.setdefault(key, (number, file))
            if first_number != number:
                return SAME_PARTITION, f"The key {key!r} is in two different partitions: in {first_file} and in {file}."
    count = sum(map(len, keys.values()))
    empty = [file for file in keys if not keys[file]]
    if empty and count >= RANDOM_KEYS - 5 and job.PARTS <= MAX_FILLED_PARTS:  # A few random keys may be equal.
        return WRITES_ALL_PARTITIONS, f"It has {count} keys, but none of them is in {empty[0]}."
    return None


# Task 3: the coordinator runs the phases in order, in parallel, and despite stragglers.

MAP_BEFORE_REDUCE = Requirement(
    "The coordinator assigns no reduce task until every map task is done.",
    "Does the map phase end when its last task has been assigned, or when all of them are done? What does your "
    "coordinator conclude from a late or repeated Done, or from its storage after a crash?",
)
REDUCE_BEFORE_FINISHED = Requirement(
    "The coordinator sends Finished only when every reduce task is done.",
    "Which condition makes your coordinator answer a Wait? What does it conclude from a late or repeated Done, or "
    "from its storage after a crash?",
)
EVERY_TASK_RUNS = Requirement(
    "Every map task and every reduce task is completed by some worker.",
    "Was this task ever assigned? What makes your coordinator begin each phase, and assign the next task after a Done?",
)
SPEEDUP_OF_TWO = Requirement(
    "Without faults, four workers complete the job in less than half the time that one worker needs.",
    "When does each worker get its first task of a phase? What does it do after it finishes a task, and is another "
    "worker running the same task at that point?",
)
TASKS_REASSIGNED = Requirement(
    "As long as one worker keeps working, every task is completed by the job's deadline.",
    "Which worker has the unfinished task, and for how long? Which timer hands the task to another worker, and does "
    "that happen as often as necessary?",
    is_progress=True,
)
CLIENTS_NOTIFIED = Requirement(
    "Every client that sends Wait receives Finished by the deadline.",
    "Does your coordinator remember every waiting client, and answer one that asks after the job is complete? If a "
    "Done is lost, what makes it assign that task again?",
    is_progress=True,
)
JOB_FINISHES = Requirement(
    "With your own coordinator and workers, every client that sends Wait receives Finished by the deadline.",
    "Did the coordinator receive Done for every task? If so, why did it not answer this client, and if not, which "
    "node was waiting for the other?",
    is_progress=True,
)
SEQUENTIAL_OUTPUT = Requirement(
    "The job's final output equals that of a sequential program.",
    "Which task should have written this key, and were all of its input files complete when it ran? Does the "
    "coordinator or the worker fail a check on its own?",
)


@property_of(
    "lab07",
    points=3,
    title="first map, then reduce",
    display_name="phase ordering",
    hint="Which files does a reduce task read, and which tasks write them? What does your coordinator conclude from a "
    "late or repeated Done, or from its storage after a crash?",
    needs=("Coordinator",),
    stages=COORDINATOR_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def phase_ordering(run: Run) -> CheckResult:
    """The coordinator assigns no reduce task until every map task is done, and it does not report the job as finished
    until every reduce task is done.
    """
    result = inconclusive("No reduce task was assigned.")
    job = job_of(run)
    sent = set[Task]()
    received = set[Task]()
    renamed = set[str]()  # A coordinator may also learn from the file server that a task is done.
    for position, event in enumerate(run.trace):
        if event.type == "Done" and event.kind in ("send", "deliver") and event.src != COORDINATOR:
            (sent if event.kind == "send" else received).add(task_of(event))
        elif (event.kind, event.type, event.node) == ("deliver", "Rename", FILES):
            renamed.update(event.body.get("names", {}).values())
        elif event.kind == "restart" and event.node == COORDINATOR:
            received |= sent  # A real process that is killed can lose the record of its last deliveries.
        elif event.kind == "send" and event.node == COORDINATOR and event.type in ("Task", "Finished"):
            if event.type == "Task" and task_of(event).kind != "reduce":
                continue
            result = holds()
            phase = "map" if event.type == "Task" else "reduce"
            unreported = [task for task in job.tasks(phase) if task not in received]
            if missing := [task.number for task in unreported if not _is_published(run, task, renamed, event)]:
                action = "assigned a reduce task" if phase == "map" else "sent Finished"
                rule = MAP_BEFORE_REDUCE if phase == "map" else REDUCE_BEFORE_FINISHED
                return broken(
                    f"The coordinator {action} before it had received Done for {phase} task {missing[0]}.",
                    evidence=Span(0.0, event.at),
                    rule=rule,
                    about=[event, *last_progress(run.trace.events[:position])[:1]],
                )
    return result


def _is_published(run: Run, task: Task, renamed: set[str], moment: Event) -> bool:
    """Return whether a task's output has its final names. A worker may omit the files that are empty."""
    job = job_of(run)
    if renamed.issuperset(job.outputs(task)):
        return True
    if renamed.isdisjoint(job.outputs(task)):
        return False
    files = next((files for event, files in file_history(run) if event.id == moment.id), None)
    return files is None or _output_error(task, job, files) is None  # Unknown contents prove nothing.


@property_of(
    "lab07",
    points=3,
    title="many hands",
    display_name="parallel speedup",
    hint="When does each worker get its first task of a phase? What does it do after it finishes a task, and is "
    "another worker running the same task at that point?",
    needs=("Coordinator",),
    stages=(SPEEDUP, REAL_COORDINATOR),
    liveness=True,
    trace_filter=protocol_events,
)
def parallel_speedup(run: Run) -> CheckResult:
    """In a run without faults, four workers finish all tasks in less than half the time that one worker needs, counted
    from the start of the coordinator.
    """
    if run.last_fault_at or not run.history:
        return inconclusive("There was no fault-free run in which a client waited for the job.")
    task, duration = max(first_reports(run).items(), key=lambda report: report[1])
    if duration == inf:
        headline = f"No worker ever finished {task.kind} task {task.number}."
        return broken(headline, rule=EVERY_TASK_RUNS, about=stalled_task(run.trace.events, task))
    job = job_of(run)
    alone = HEALTHY * job.TASK_TIMEOUT * (job.SPLITS + job.PARTS)
    if duration >= alone / 2:
        needed, sequential = distinguish(duration, alone, spec=".2f")
        return broken(
            f"Four workers needed {needed} s. They should have needed less than half of one worker's {sequential} s."
            f"\n{assignments_until(run, duration)}",
            rule=SPEEDUP_OF_TWO,
        )
    return holds()


@property_of(
    "lab07",
    points=4,
    title="a straggler holds up nobody",
    display_name="straggler tolerance",
    hint="Find the unfinished task or the waiting client. Which worker has that task, for how long, and which other "
    "worker could take it over?",
    needs=("Coordinator",),
    stages=COORDINATOR_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def straggler_tolerance(run: Run) -> CheckResult:
    """As long as one worker keeps working, the job finishes and every waiting client is notified. This takes at most
    2 * TASK_TIMEOUT * (map tasks + reduce tasks + workers) seconds from the start of the job, the end of the last
    fault, or the client's request, whichever is latest.
    """
    task, finished = max(first_reports(run).items(), key=lambda report: report[1])
    is_answered = any(isinstance(operation.reply, Finished) for operation in run.history)
    if finished == inf and is_answered:
        headline = f"No worker ever finished {task.kind} task {task.number}."
        answered = next(operation for operation in run.history if isinstance(operation.reply, Finished))
        return broken(headline, rule=EVERY_TASK_RUNS, about=answered)
    end = min(finished, run.ended_at)
    limit = time_limit(run)
    cause = ""
    if unused := " or ".join(unused_workers(run)):
        cause = f"\nAfter the faults, the coordinator assigned tasks only to crashed workers, and none to {unused}."
    if end > limit and end > (due := stable_since(run) + limit):
        headline = f"No worker had finished {task.kind} task {task.number} by the deadline at {due:.2f} s."
        return broken(
            headline + end_of_faults(run) + cause,
            evidence=Span(0.0, due),
            rule=TASKS_REASSIGNED,
            about=stalled_task([event for event in run.trace if event.at <= due], task),
        )
    if error := overdue_client(run):
        return broken(error + cause, rule=CLIENTS_NOTIFIED, about=overdue_reply(run))
    return holds() if is_answered else inconclusive("No client received Finished.")


@property_of(
    "lab07",
    points=6,
    title="the result of one program",
    display_name="end-to-end correctness",
    hint="Does the coordinator or the worker fail a check on its own? If not, what does each one assume about the "
    "other?",
    needs=("Worker", "Coordinator"),
    stages=END_TO_END_STAGES,
    liveness=True,
    trace_filter=protocol_events,
)
def end_to_end_correctness(run: Run) -> CheckResult:
    """Running together, your coordinator and workers satisfy phase ordering, task completion and atomic output, even if
    they crash, pause and restart. The job meets its deadline, and its output equals that of a sequential program.
    """
    results: list[CheckResult] = [prop.check(run) for prop in (phase_ordering, task_completion, atomic_output)]
    for verdict in (Verdict.BROKEN, Verdict.INCONCLUSIVE):
        for result in results:
            if result.verdict is verdict:
                if result.rule is KEEPS_UP:  # Unlike in task 2, a missed deadline can be the coordinator's fault.
                    return replace(result, rule=JOB_FINISHES, about=tuple(overdue_reply(run)))
                return result
    if any(map(hides_a_write, run.trace)):
        return inconclusive("A worker sent a write that was too long for the trace of real processes.")
    if not any(isinstance(operation.reply, Finished) for operation in run.history):
        return inconclusive("No client received Finished.")
    job = job_of(run)
    (*_, (_, files)) = file_history(run)
    outputs = [file for task in job.tasks("reduce") for file in job.outputs(task)]
    expected = {key: [value] for key, value in job.JOB.run(job.INPUT).items()}
    error = difference(group(pair for file in outputs for pair in files.read(file)), expected)
    return broken(error, rule=SEQUENTIAL_OUTPUT) if error else holds()
