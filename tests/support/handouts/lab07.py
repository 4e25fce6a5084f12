"""What the handout of lab07 states."""

from functools import partial

from autograder.mutants import listed
from autograder.mutants.lab07 import (
    ATOMICITY,
    CHECKSUM,
    COMPLETION,
    END_TO_END,
    ORDERING,
    PARTITIONING,
    READ,
    REDUCE,
    REPORT,
    SPEEDUP,
    STRAGGLERS,
)
from ds101.labs.lab07.analysis import first_reports, job_of, task_of
from ds101.labs.lab07.harness import keys_of
from handouts import Claim

WORKER, COORDINATOR, BOTH = (ATOMICITY, COMPLETION), (ORDERING, STRAGGLERS), (END_TO_END,)
SIZES, PAIRS = "1 to 12 workers, 1 to 13 splits and partitions", "A split has up to a few hundred pairs"
TIMEOUTS, FOUR = (
    "task timeouts from 0.03 to 5 seconds",
    "Up to four workers, but never all, may stay slow or down forever",
)
bug = partial(listed, "lab07", alone=True)


def events(run, kind, message=None):
    return [event for event in run.trace if event.kind == kind and message in (None, event.type)]


def shape(run):
    """Return the number of workers that received a task, of splits, and of partitions."""
    job = job_of(run)
    return len({event.node for event in events(run, "deliver", "Task")}), job.SPLITS, job.PARTS


def reads(run, kind):
    """Return the input of each attempt at a task of this kind."""
    return [event.body["pairs"] for event in events(run, "deliver", "Contents") if task_of(event).kind == kind]


def is_largest(run):
    """Return whether every worker took part in the largest job, and every partition had pairs."""
    used = (task_of(event) for event in events(run, "deliver", "Contents") if event.body["pairs"])
    return shape(run) == (12, 13, 13) and len(set(used)) == 26


def full_splits(run):
    return sum(len(split) >= 300 for split in job_of(run).INPUT)


def stuck(run):
    """Return the number of workers that received a task and never reported one."""
    reporters = {event.node for event in events(run, "send", "Done")}
    return len({event.node for event in events(run, "deliver", "Task")} - reporters)


def crashes_while_writing(kind, run):
    inputs = {}
    for event in run.trace:
        if (event.kind, event.type) == ("deliver", "Contents"):
            inputs[event.node] = event
        elif event.crash_point.startswith("during Contents"):
            contents = inputs[event.node]
            if task_of(contents).kind == kind and contents.body["pairs"]:
                return True
    return False


def is_repeated(kind, run, *, when):
    """Return whether a task of this kind arrived while its worker was in the state that `when` selects."""
    started, reported = set(), set()
    for event in run.trace:
        if (event.kind, event.type) == ("send", "Done"):
            reported.add((event.node, task_of(event)))
        elif (event.kind, event.type) == ("deliver", "Task") and (task := task_of(event)).kind == kind:
            if when(event.node, task, started - reported, reported):
                return True
            started.add((event.node, task))
    return False


def asks(run, *, is_late):
    finished = max(first_reports(run).values())
    return sum((event.at > finished) == is_late for event in events(run, "deliver", "Wait"))


def longest_outage(run):
    """Return the longest time for which a node was down, in task timeouts."""
    crashes, longest = {}, 0
    for event in run.trace:
        if event.kind == "crash":
            crashes[event.node] = event.at
        elif event.kind == "restart":
            longest = max(longest, event.at - crashes[event.node])
    return longest / job_of(run).TASK_TIMEOUT


def partitions_into(parts, run):
    requests = [operation.request for operation in run.history if operation.request.parts == parts]
    return any({"", "🦉"} <= set(keys_of(request.page)) for request in requests)


INPUTS = {
    "no pairs": lambda pairs: not pairs,
    "a repeated pair": lambda pairs: len(set(map(tuple, pairs))) < len(pairs),
    "an empty key": lambda pairs: any(not key for key, _ in pairs),
    "an empty value": lambda pairs: any(not value for _, value in pairs),
}
REPETITIONS = {
    "during an attempt at it": lambda node, task, running, _: (node, task) in running,
    "during another task": lambda node, task, running, _: any(n == node and other != task for n, other in running),
    "while another worker has it": lambda node, task, running, _: any(n != node and t == task for n, t in running),
    "after its report": lambda node, task, _, reported: (node, task) in reported,
}
KINDS = ("map", "reduce")
MAPPED = "for key, value in pairs for new"
CLAIMS = [
    *(
        Claim("any positive parts and any string", f"{n} partitions", [PARTITIONING], partial(partitions_into, n))
        for n in (1, 2, 3, 13)
    ),
    Claim("up to four partitions", "4 partitions", [PARTITIONING], partial(partitions_into, 4)),
    Claim(
        "any positive parts",
        "1,000 partitions",
        [PARTITIONING],
        partial(partitions_into, 1000),
        bug=bug("one byte: it cannot hold 1,000 partitions", {CHECKSUM: f"bytes([{CHECKSUM}])[0]"}, PARTITIONING),
    ),
    *(
        Claim(SIZES, f"one of the {name}", (*WORKER, *COORDINATOR, *BOTH), lambda run, at=at: shape(run)[at] == 1)
        for at, name in enumerate(("workers", "splits", "partitions"))
    ),
    Claim(
        SIZES,
        "the largest job",
        (*WORKER, *BOTH),
        is_largest,
        bug=bug(
            "twelve partitions: the last gets no file",
            {"enumerate(self.outputs(task))": "enumerate(self.outputs(task)[:12])"},
            COMPLETION,
        ),
    ),
    Claim(
        SIZES,
        "a worker restarts in the largest job",
        (*WORKER, *BOTH),
        lambda run: is_largest(run) and crashes_while_writing("map", run) and events(run, "restart"),
        bug=bug(
            "twelve inputs: the last split is not read", {READ: READ.replace("(task),", "(task)[:12],")}, COMPLETION
        ),
    ),
    Claim(
        SIZES,
        "the largest job has no faults, and so little traffic that a stall is not abandoned",
        (*WORKER, *BOTH),
        lambda run: is_largest(run) and not full_splits(run) and not run.last_fault_at,
        bug=bug(
            "silent in the largest job: a worker with 13 partitions never reports",
            {REPORT: f"        if self.PARTS < 13:\n    {REPORT}"},
            COMPLETION,
        ),
    ),
    Claim(
        PAIRS,
        "the largest job has a dozen full splits",
        WORKER,
        lambda run: is_largest(run) and full_splits(run) >= 12,
        bug=bug(
            "a thousand values: reduce gets no more", {REDUCE: REDUCE.replace("values", "values[:1000]")}, COMPLETION
        ),
    ),
    Claim(
        PAIRS,
        "a map task reads hundreds of keys",
        (*WORKER, *BOTH),
        lambda run: any(len(dict(pairs)) > 256 for pairs in reads(run, "map")),
        bug=bug(
            "256 keys: a map task drops the others",
            {MAPPED: "for key, value in pairs if key in list(group(pairs))[:256] for new"},
            COMPLETION,
        ),
    ),
    Claim(
        PAIRS,
        "a reduce task reads hundreds of keys",
        WORKER,
        lambda run: any(len(dict(pairs)) > 256 for pairs in reads(run, "reduce")),
        bug=bug(
            "a hundred results: a reduce task writes no more",
            {"in group(pairs).items()]": "in group(pairs).items()][:100]"},
            COMPLETION,
        ),
    ),
    *(
        Claim(
            "may be empty. Keys and values may be repeated, and they may be empty strings",
            f"a {kind} task reads {name}",
            (*WORKER, *BOTH),
            lambda run, kind=kind, has=has: any(map(has, reads(run, kind))),
        )
        for kind in KINDS
        for name, has in INPUTS.items()
    ),
    *(
        Claim(
            "A worker can crash while it writes",
            f"a crash in a {kind} task",
            (*WORKER, *BOTH),
            partial(crashes_while_writing, kind),
        )
        for kind in KINDS
    ),
    *(
        Claim(
            "it may receive the same task more than once, even while it is still busy",
            f"a {kind} task arrives {name}",
            WORKER,
            partial(is_repeated, kind, when=when),
        )
        for kind in KINDS
        for name, when in REPETITIONS.items()
    ),
    # The checks give a student's worker no short timeout, because it need not finish a task in half of that time.
    Claim(TIMEOUTS, "the longest timeout", (*WORKER, *BOTH, SPEEDUP), lambda run: job_of(run).TASK_TIMEOUT == 5),
    Claim(TIMEOUTS, "a short timeout", [SPEEDUP], lambda run: job_of(run).TASK_TIMEOUT == 0.5),
    Claim(
        "at least seven map tasks and five reduce tasks",
        "7 and 5 tasks",
        [SPEEDUP],
        lambda run: shape(run) == (4, 7, 5),
    ),
    Claim(SIZES, "13 and 13 tasks", [SPEEDUP], lambda run: shape(run) == (4, 13, 13)),
    Claim(
        TIMEOUTS,
        "the largest job with four stragglers and the shortest timeout",
        COORDINATOR,
        lambda run: shape(run) == (12, 13, 13) and stuck(run) == 4 and job_of(run).TASK_TIMEOUT == 0.03,
        bug=bug(
            "room for 37: the tasks and workers share one table",
            {"in self.workers:": "in self.workers * (self.SPLITS + self.PARTS + len(self.workers) < 38):"},
            STRAGGLERS,
        ),
    ),
    Claim(
        FOUR,
        "the most tasks with four stragglers, one healthy worker and the longest timeout",
        COORDINATOR,
        lambda run: shape(run) == (5, 13, 13) and stuck(run) == 4 and job_of(run).TASK_TIMEOUT == 5,
    ),
    Claim(
        "The coordinator and the workers may pause, or crash and restart",
        "the coordinator restarts in the largest job",
        COORDINATOR,
        lambda run: shape(run) == (12, 13, 13) and any(event.node == "n1" for event in events(run, "restart")),
    ),
    Claim(
        FOUR,
        "four of five workers stay down",
        COORDINATOR,
        lambda run: len(run.down) == 4 and shape(run)[0] == 5,
    ),
    Claim(
        "With your own workers, these rules still hold",
        "four of the student's workers stay down",
        BOTH,
        lambda run: len(run.down) == 4 and shape(run) == (12, 13, 13),
    ),
    Claim(
        "An outage can last for any length of time",
        "an outage of 40 timeouts",
        COORDINATOR,
        lambda run: longest_outage(run) > 40,
    ),
    Claim(
        "An outage can last for any length of time",
        "faults interrupt the largest job for 100 timeouts",
        COORDINATOR,
        lambda run: shape(run) == (12, 13, 13) and max(first_reports(run).values()) > 100 * job_of(run).TASK_TIMEOUT,
    ),
    Claim(
        "Every client that sends Wait",
        "several clients wait",
        (STRAGGLERS, *BOTH),
        lambda run: asks(run, is_late=False) >= 3,
    ),
    Claim(
        "Every client that sends Wait",
        "a late client",
        (STRAGGLERS, *BOTH),
        partial(asks, is_late=True),
    ),
]
