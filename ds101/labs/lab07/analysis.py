"""The functions that analyze a run of lab07."""

import reprlib
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import dropwhile, takewhile
from math import inf

from ds101.event import NOT_KEPT, Event, base_name
from ds101.event_pairs import FAULT_EVENTS
from ds101.labs.lab07.given import COORDINATOR, FILES, Task
from ds101.labs.lab07.harness import FileServer, Memory, worker_names
from ds101.labs.lab07.scenarios import deadline
from ds101.text import counted, truncate
from ds101.trace import Trace
from ds101.trials import Run
from ds101.units import Seconds

# The contents of the file server at each event of a run.

_abbreviation = reprlib.Repr()
_abbreviation.maxstring = 80


def job_of(run: Run) -> FileServer:
    """Return a detached node from which the job's settings, tasks and file names can be read."""
    node = object.__new__(run.classes[FILES])
    assert isinstance(node, FileServer)
    return node


def all_tasks(job: FileServer) -> list[Task]:
    """Return the tasks of both phases."""
    return [*job.tasks("map"), *job.tasks("reduce")]


def task_of(event: Event) -> Task:
    """Return the task that an event's message is or contains."""
    fields = event.body if event.type == "Task" else event.body["task"]["body"]
    return Task(fields["kind"], fields["number"])  # A student's subclass of `Task` may have more fields.


def hides_a_write(event: Event) -> bool:
    """Return whether this is a write whose fields are unknown. Real processes do not record long messages."""
    return event.type in ("Append", "Rename") and NOT_KEPT in event.body


def file_history(run: Run) -> Iterator[tuple[Event, Memory]]:
    """Yield each event with the files that workers had written by then, for as long as their contents are known."""
    files = Memory()
    for event in takewhile(lambda event: not hides_a_write(event), run.trace):
        if event.kind == "deliver" and event.node == FILES and event.type == "Append":
            files.append(**event.body)
        elif event.kind == "deliver" and event.node == FILES and event.type == "Rename":
            for old, new in event.body["names"].items():
                files.rename(old, new)
        yield event, files


def difference(actual: Mapping[str, list[str]], expected: Mapping[str, list[str]]) -> str:
    """Describe the first key whose values differ, or return an empty string."""
    for key in [*expected, *actual]:
        if actual.get(key) != expected.get(key):
            has, should_have = (_abbreviation.repr(values.get(key, [])) for values in (actual, expected))
            return f"The output for the key {key!r} is {has}, but it should be {should_have}."
    return ""


# The tasks and clients that were still waiting at their deadline. A run that ends earlier proves nothing.

ROUNDING = 1e-6  # seconds


def time_limit(run: Run) -> Seconds:
    """Return the fault-free time within which the run's job must finish."""
    job = job_of(run)
    return deadline(job.TASK_TIMEOUT, job.SPLITS + job.PARTS, len(run.classes) - 2)


def stable_since(run: Run) -> Seconds:
    """Return the time by which all faults had ended and the messages that they delayed had arrived.

    If a trial leaves a worker down on purpose, that fault ends with the crash.
    """
    if run.down.difference(run.settings.get("doomed", ())):
        return inf
    # A message that leaves at the instant when a fault ends is still affected if it comes first in the trace.
    until_last_fault = dropwhile(lambda event: event.kind not in FAULT_EVENTS, reversed(run.trace.events))
    affected = {event.id for event in until_last_fault if event.kind == "send"}
    arrivals = (event.at for event in run.trace if event.kind in ("deliver", "drop") and event.cause in affected)
    return max(run.last_fault_at, max(arrivals, default=0.0))


def end_of_faults(run: Run) -> str:
    """Return a further line for the headline of a missed deadline, or an empty string if the run had no faults."""
    stable = stable_since(run)
    return f"\nThe faults ended at {stable:.2f} s, and the time limit is {time_limit(run):.2f} s." if stable else ""


def first_reports(run: Run) -> dict[Task, Seconds]:
    """Return the time at which a worker first reported each of the job's tasks. It is infinite if none did."""
    times = dict.fromkeys(all_tasks(job_of(run)), inf)
    for event in run.trace:
        is_report = event.kind == "send" and event.type == "Done" and event.src != COORDINATOR
        if is_report and times.get(task := task_of(event)) == inf:
            times[task] = event.at
    return times


def unused_workers(run: Run) -> list[str]:
    """Return the running workers if the coordinator assigned tasks after the faults, but only to crashed ones."""
    if not run.down:
        return []
    stable = stable_since(run)
    sends = (event for event in run.trace if (event.kind, event.type, event.node) == ("send", "Task", COORDINATOR))
    assignees = {send.dst for send in sends if send.at > stable}
    if not assignees or not assignees <= run.down:
        return []
    return [node for node in run.classes if node not in (COORDINATOR, FILES, *run.down)]


def overdue_client(run: Run) -> str:
    """Describe a client that the coordinator did not notify in time, or return an empty string."""
    if (call := _overdue_call(run)) is None:
        return ""
    client, asked_at, due = call
    return (
        f"The client {base_name(client)} sent Wait at {asked_at:.2f} s, "
        f"but the coordinator had not sent Finished by the deadline at {due:.2f} s.{end_of_faults(run)}"
    )


def _overdue_call(run: Run) -> tuple[str, Seconds, Seconds] | None:
    """Return the address, the beginning and the deadline of a call that was not answered in time.

    The trace is used instead of the history, because a client may time out during a long outage.
    """
    asked: dict[str, Seconds] = {}  # By the address of the call.
    waiting: set[str] = set()
    ended: dict[str, Seconds] = {}
    for event in run.trace:
        if event.type == "Wait" and event.kind in ("send", "deliver"):
            asked.setdefault(event.src, event.at)
            waiting |= {event.src} if event.kind == "deliver" else set()
        elif event.type == "Finished" and event.kind == "send" and event.dst in waiting:
            waiting.remove(event.dst)
            ended[event.dst] = event.at
        elif event.kind == "crash" and event.node == COORDINATOR:
            waiting.clear()
    limit = time_limit(run) - ROUNDING
    for client, end in {**ended, **dict.fromkeys(sorted(waiting), run.ended_at)}.items():
        if end - asked[client] <= limit:
            continue
        due = max(asked[client], stable_since(run)) + limit
        if end > due:
            return client, asked[client], due
    return None


def ignored_assignment(run: Run) -> tuple[Event, Event] | None:
    """Return two deliveries of a task, a timeout or more apart, after which its worker reported nothing.

    A worker may drop a copy of a task, which the network could have lost, and it may drop any task while it is busy
    with another. The coordinator retries, so only a worker that also ignores the retries stops progress. A worker may
    need half a timeout for each task that it received.
    """
    timeout = job_of(run).TASK_TIMEOUT
    pending: dict[tuple[str, Task], list[Event]] = {}
    unreported = Counter[tuple[str, Task]]()
    received = Counter[str]()
    for event in run.trace:
        if event.kind == "deliver" and event.type == "Task":
            assignment = event.node, task_of(event)
            pending.setdefault(assignment, []).append(event)
            unreported[assignment] += 1
            received[event.node] += 1
        elif event.kind == "send" and event.type == "Done" and event.dst == COORDINATOR:
            assignment = event.node, task_of(event)
            if unreported[assignment]:  # Repeating an old report does not show that the worker was busy.
                unreported[assignment] -= 1
                pending = {key: copies for key, copies in pending.items() if key[0] != event.node}
        elif event.kind == "crash":
            pending = {key: copies for key, copies in pending.items() if key[0] != event.node}
    stable = stable_since(run) if pending else inf
    for first, *copies in pending.values():
        retry = next((copy for copy in copies if copy.at >= first.at + timeout), None)
        backlog = received[first.node] * timeout / 2
        if retry and max(retry.at, stable) + time_limit(run) + backlog < run.ended_at:
            return first, retry
    return None


# The events that a report shows.

HIDDEN_KINDS = ("set", "cancel", "change")
HARNESS_TYPES = ("ScriptedAssignment", "ScriptedReply", "ScriptedRetry", "MockAttempt")
MAX_LINE_LENGTH = 140


def sends_of(trace: Trace, *deliveries: Event) -> list[Event | None]:
    """Return the event that sent each of these messages."""
    by_id: dict[str | None, Event] = {event.id: event for event in trace}
    return [by_id.get(delivery.cause) for delivery in deliveries]


def input_arrival(trace: Trace, report: Event) -> Event | None:
    """Return the event at which a worker last received the input of a task before reporting that task as done."""
    arrival = None
    for event in takewhile(lambda event: event.id != report.id, trace):
        is_input = (event.kind, event.type, event.node) == ("deliver", "Contents", report.node)
        if is_input and event.body.get("task") == report.body["task"]:
            arrival = event
    return arrival


def last_progress(events: Iterable[Event]) -> list[Event]:
    """Return the event at which the coordinator last started or heard of a newly done task, and its next timeout."""
    progress: list[Event] = []
    reported: list[object] = []
    for event in events:
        if event.node != COORDINATOR:
            continue
        if event.kind in ("start", "restart"):
            progress = [event]
            reported.clear()
        elif (event.kind, event.type) == ("deliver", "Done") and event.body.get("task") not in reported:
            progress = [event]
            reported.append(event.body.get("task"))
        elif event.kind == "fire" and len(progress) == 1:
            progress.append(event)
    return progress


def stalled_task(events: Sequence[Event], task: Task) -> list[Event]:
    """Return the handler that last assigned an unfinished task again and its latest assignments, or else the stall."""
    progress = last_progress(events)
    sends = [event for event in events if (event.kind, event.type, event.node) == ("send", "Task", COORDINATOR)]
    assignments = [send for send in sends if task_of(send) == task]
    if len(assignments) < 2 or (progress and assignments[-1].at <= progress[0].at):
        return progress
    # The handler comes first, because a card would otherwise mark the assignment itself as wrong.
    return [*(event for event in events if event.id == assignments[-1].cause), *assignments[-3:]]


def assignments_until(run: Run, end: Seconds) -> str:
    """Return a line for each worker, with the tasks that it had been sent by this time."""
    names: dict[str, list[str]] = {worker: [] for worker in worker_names(len(run.classes) - 2)}
    for event in run.trace:
        if (event.kind, event.type) == ("send", "Task") and event.dst in names and event.at <= end:
            task = task_of(event)
            names[event.dst].append(f"{task.kind} {task.number}")
    lines = (f"{worker} was sent {counted(len(tasks), 'task')}: {', '.join(tasks)}" for worker, tasks in names.items())
    return "\n".join(truncate(line.removesuffix(": "), MAX_LINE_LENGTH) for line in lines)


def missed_reply(trace: Trace, client: str) -> list[Event]:
    """Return the arrival of a client's Wait and the job's last progress. The later one had to reply, so it is first."""
    waits = [event for event in trace if (event.kind, event.type) == ("deliver", "Wait")]
    own = [wait for wait in waits if client in (wait.src, base_name(wait.src))]
    return sorted([*own[:1], *last_progress(trace)[:1]], key=lambda event: (event.at, event.clock), reverse=True)


def overdue_reply(run: Run) -> list[Event]:
    """Return the events of `missed_reply` for the client that `overdue_client` describes."""
    call = _overdue_call(run)
    return missed_reply(run.trace, call[0]) if call else []


def last_reaction(trace: Trace, delivery: Event) -> Event:
    """Return the last message that a worker received as a consequence of an assignment, or the assignment itself."""
    caused = {delivery.id}
    last = delivery
    for event in trace:
        if event.cause in caused and event.node in (delivery.node, FILES):
            caused.add(event.id)
            if event.kind == "deliver" and event.node == delivery.node:
                last = event
    return last


def protocol_events(trace: Trace) -> Trace:
    """Leave out the setting of timers, and the messages and timers that only drive the test nodes."""
    kept = [event for event in trace if event.kind not in HIDDEN_KINDS and event.type not in HARNESS_TYPES]
    return trace.with_events(kept)
