"""Task 2: a worker executes its tasks, and never exposes an incomplete file.

All properties of this lab are marked `liveness`, including the safety properties. Otherwise, a failing run would be
reduced to an interleaving in which messages to the file server can be lost, which the system model rules out.
"""

from __future__ import annotations

from ds101.checks.result import CheckResult, Requirement, broken, holds, inconclusive
from ds101.event import RECONSTRUCTED, Event
from ds101.labs.lab07.analysis.deadlines import ignored_assignment, overdue_client
from ds101.labs.lab07.analysis.file_history import all_tasks, difference, file_history, job_of, task_of
from ds101.labs.lab07.analysis.trace_filters import protocol_events
from ds101.labs.lab07.given import FILES, Pair, Task, group
from ds101.labs.lab07.harness.file_server import FileServer, Memory
from ds101.labs.lab07.harness.partitioner import MAX_FILLED_PARTS, RANDOM_KEYS
from ds101.labs.lab07.stages import WORKER_DETERMINISM, WORKER_STAGES
from ds101.labs.ruled_out import RuledOut
from ds101.labs.specification import property_of
from ds101.text import counted
from ds101.trials import Run
from ds101.trials.fault_timeline import Span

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
    "Unless it crashes, a worker sends Done after each task that it receives.",
    "Which reply makes your worker send Done? What does it do with a task that arrives while it is busy, or for the "
    "second time?",
)
KEEPS_UP = Requirement(
    "Workers complete their tasks promptly, so that the job finishes by its deadline.",
    "Where does your worker wait between receiving a task and sending Done? Does it ever wait for anything but the "
    "file server's replies?",
)
FILES_EXIST = Requirement(
    "When a worker sends Done, all of the task's output files exist, including empty ones.",
    "Which reply tells your worker that its files have been renamed? Does it also rename a file to which it has "
    "written nothing?",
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
USES_ALL_PARTITIONS = Requirement(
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
    first_versions: dict[str, tuple[float, list[Pair]]] = {}
    first_appends: dict[str, Event] = {}
    for event, files in file_history(run):
        if event.kind != "deliver" or event.node != FILES or event.type not in ("Append", "Rename"):
            continue
        appended, renamed = event.body.get("file", ""), event.body.get("names", {})
        is_temporary = event.type == "Append" and appended not in outputs
        if is_temporary and (first := first_appends.setdefault(appended, event)).src != event.src:
            return broken(
                f"{first.src} and {event.src} both wrote to the temporary file {appended!r}. "
                "If they do so at the same time, their pairs are mixed.",
                evidence=Span(first.at - CONTEXT, event.at),
                rule=OWN_TEMPORARY_FILE,
            )
        for file in (file for file in (appended, *renamed, *renamed.values()) if file in outputs):
            current = list(files.read(file))
            since, original = first_versions.setdefault(file, (event.at, current))
            if current != original:
                return broken(
                    f"{file} appeared with {counted(len(original), 'pair')}. Then {event.src} changed its contents, "
                    f"and it now has {counted(len(current), 'pair')}.",
                    evidence=Span(since - CONTEXT, event.at),
                    rule=FINAL_FILE_COMPLETE,
                )
    return holds() if first_versions else inconclusive("No worker wrote an output file.")


@property_of(
    "lab07",
    points=6,
    title="done means done",
    display_name="task completion",
    hint="Which reply tells your worker that its files have been renamed? Which pairs belong in each file? What does "
    "your worker do with a task that arrives while it is busy, or for the second time?",
    needs=("Worker",),
    stages=(WORKER_DETERMINISM, *WORKER_STAGES),
    model_check=lambda _: inconclusive("Model checking verifies only that the worker is deterministic."),
    liveness=True,
    trace_filter=protocol_events,
)
def task_completion(run: Run) -> CheckResult:
    """Unless it crashes, a worker sends Done after each task that it receives. By then, all of the task's output files
    exist and contain the correct pairs. Map tasks agree on the partition of each key, and many keys fill all of them.
    """
    result, job = inconclusive("No worker reported a task as done."), job_of(run)
    tasks, partitions = set(all_tasks(job)), dict[str, tuple[int, str]]()
    for event, files in file_history(run):
        is_report = event.kind == "send" and event.type == "Done" and event.detail != RECONSTRUCTED
        if is_report and (task := task_of(event)) in tasks:
            result = holds()
            if violation := _output_error(task, job, files) or _partition_error(task, job, files, partitions):
                rule, error = violation
                report = f"{event.src} reported {task.kind} task {task.number} as done."
                return broken(f"{report} {error}", evidence=Span(event.at - CONTEXT, event.at), rule=rule)
    if delivery := ignored_assignment(run):
        task = task_of(delivery)
        return broken(
            f"{delivery.node} received {task.kind} task {task.number} at {delivery.at:.3f} s and did not crash "
            "afterward, but it never sent Done in response.",
            evidence=Span(0.0, delivery.at + CONTEXT),
            rule=REPORTS_EVERY_TASK,
        )
    return broken(error, rule=KEEPS_UP) if (error := overdue_client(run)) else result


def _output_error(task: Task, job: FileServer, files: Memory) -> tuple[Requirement, str] | None:
    """Return the rule that a task's output breaks, and how it differs from the output of the job's functions."""
    if missing := [file for file in job.outputs(task) if file not in files.files]:
        return FILES_EXIST, f"The file {missing[0]} does not exist."
    if task.kind == "map":
        expected = group(new for pair in job.INPUT[task.number] for new in job.JOB.map(*pair))
    else:
        groups = group(pair for file in job.inputs(task) for pair in files.read(file))
        expected = {key: [job.JOB.reduce(key, values)] for key, values in groups.items()}
    actual = group(pair for file in job.outputs(task) for pair in files.read(file))
    if not (error := difference(actual, expected)):
        return None
    if task.kind != "map":
        return REDUCE_OUTPUT, error
    combined = {key: [job.JOB.reduce(key, values)] for key, values in expected.items()}
    return MAP_OUTPUT if difference(actual, combined) else NO_COMBINER, error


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
    count, empty = sum(map(len, keys.values())), [file for file in keys if not keys[file]]
    if empty and count >= RANDOM_KEYS - 5 and job.PARTS <= MAX_FILLED_PARTS:  # A few random keys may be equal.
        return USES_ALL_PARTITIONS, f"It has {count} keys, but none of them is in {empty[0]}."
    return None
