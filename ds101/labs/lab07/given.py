"""The jobs, messages and base class that students use in lab07. The file server is in harness.py."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

from ds101.model.messages import Message, Timer
from ds101.model.node import Node

Pair = tuple[str, str]  # A key and its value.
COORDINATOR, FILES = "n1", "files"  # Node addresses. The workers are n2, n3 and so on.


def group(pairs: Iterable[Pair]) -> dict[str, list[str]]:
    """Group the values by key, preserving their order.

    >>> group([("cat", "1"), ("dog", "1"), ("cat", "2")])
    {'cat': ['1', '2'], 'dog': ['1']}
    """
    groups: dict[str, list[str]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return groups


@dataclass(frozen=True)
class Job:
    """A MapReduce job: `map(key, value)` returns intermediate pairs, and `reduce(key, values)` returns one value.

    Both functions must be deterministic.
    """

    map: Callable[[str, str], Iterable[Pair]]
    reduce: Callable[[str, Sequence[str]], str]

    def run(self, splits: Iterable[Iterable[Pair]]) -> dict[str, str]:
        """Run the job sequentially and return its result.

        >>> COUNT.run([[("page 1", "the cat")], [("page 2", "the dog")]])
        {'the': '2', 'cat': '1', 'dog': '1'}
        """
        emitted = [new for split in splits for key, value in split for new in self.map(key, value)]
        return {key: self.reduce(key, values) for key, values in group(emitted).items()}


def ones(page: str, text: str) -> list[Pair]:
    """Emit the pair `(word, "1")` for each word of the text."""
    return [(word, "1") for word in text.split()]


def total(word: str, numbers: Sequence[str]) -> str:
    """Add up the counts for a word."""
    return str(sum(map(int, numbers)))


COUNT = Job(ones, total)
"""The word count job."""


class Task(Message):
    """An assignment to a worker: map the input split with this number, or reduce the partition with this number."""

    kind: str  # "map" or "reduce"
    number: int


class Done(Message):
    """A worker's report to the coordinator that the task's output files are in place."""

    task: Task


class Wait(Message):
    """A client's request to be notified when the job is complete. The reply is `Finished`."""


class Finished(Message):
    """The reply that the job is complete."""


class Read(Message):
    """A request to the file server for the contents of these files. The reply is `Contents`, with the same task."""

    files: list[str]
    task: Task


class Contents(Message):
    """The pairs of the requested files, concatenated in order. A missing file counts as empty."""

    pairs: list[Pair]
    task: Task


class Append(Message):
    """A request to the file server to append a pair to a file, creating it if necessary. There is no reply."""

    file: str
    key: str
    value: str


class Rename(Message):
    """A request to the file server to rename files atomically. `names` maps old names to new ones.

    Existing files are replaced. If an old file does not exist, the new file is empty. The reply is `Renamed`, with the
    same task.
    """

    names: dict[str, str]
    task: Task


class Renamed(Message):
    """The reply that the files have been renamed."""

    task: Task


class Overdue(Timer):
    """A timeout for the worker or task with this name."""

    name: str


class Member(Node):
    """The base class of the lab's nodes, with the job and its settings."""

    JOB = COUNT
    SPLITS = 4  # The number of input splits, and therefore of map tasks.
    PARTS = 2  # The number of partitions, and therefore of reduce tasks.
    TASK_TIMEOUT = 0.5  # The task timeout in seconds. A healthy worker needs less than half of it for a task.
    PATIENCE = TASK_TIMEOUT  # Solved notebooks of release 0.1.0 read this name.

    @property
    def workers(self) -> list[str]:
        """The names of all workers."""
        return [name for name in sorted((self.id, *self.peers)) if name not in (COORDINATOR, FILES)]

    def tasks(self, kind: str) -> list[Task]:
        """Return all tasks of one kind, which is `"map"` or `"reduce"`."""
        return [Task(kind, number) for number in range(self.SPLITS if kind == "map" else self.PARTS)]

    def inputs(self, task: Task) -> list[str]:
        """Return the names of the files that a task reads, in order."""
        if task.kind == "map":
            return [f"split-{task.number}"]
        return [f"map-{split}-{task.number}" for split in range(self.SPLITS)]

    def outputs(self, task: Task) -> list[str]:
        """Return the names of a task's output files: one per partition for a map task, and one for a reduce task."""
        if task.kind == "map":
            return [f"map-{task.number}-{part}" for part in range(self.PARTS)]
        return [f"out-{task.number}"]


REPLIES = {Wait: (Finished,)}
"""The types that may answer each of the clients' requests."""


# The jobs that trials run.
#
# A job's functions are pickled by name, so every new process of a graded node imports their module. They are here
# because scenarios.py would take too long to import.


def _locations(page: str, text: str) -> list[Pair]:
    return [(word, page) for word in text.split(" ")]


def _joined(_: str, values: Sequence[str]) -> str:
    return ", ".join(values)


def _unchanged(key: str, value: str) -> list[Pair]:
    return [(key, value)]


def _arguments(key: str, values: Sequence[str]) -> str:
    return f"{key}: {list(values)}"


def _last(_: str, values: Sequence[str]) -> str:
    return values[-1]


JOBS = {
    "count": COUNT,
    "index": Job(_locations, _joined),
    "collect": Job(_unchanged, _arguments),  # Its result reveals every argument that reduce received.
    "latest": Job(_unchanged, _last),  # Its result can be an empty string.
}
