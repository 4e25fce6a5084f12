"""The course's own code that surrounds a solution of lab07."""

import json
import reprlib
from collections.abc import Callable, Iterable, Sequence
from itertools import product
from pathlib import Path
from random import Random
from typing import ClassVar, TextIO
from urllib.parse import quote

from ds101.errors import Mistake
from ds101.explorer.handlers.hash_perturbation import perturbed_hashes
from ds101.labs.lab07.given import (
    COORDINATOR,
    COUNT,
    FILES,
    Append,
    Contents,
    Done,
    Finished,
    Job,
    Member,
    Overdue,
    Pair,
    Read,
    Rename,
    Renamed,
    Task,
    Wait,
)
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on
from ds101.world.handler_run import current_handler

# The file server that all workers share. It plays the role of GFS in the MapReduce paper.


class Memory:
    """Files in memory. The checks use these, so that no verdict depends on the machine's file system."""

    def __init__(self) -> None:
        self.files: dict[str, list[Pair]] = {}

    def append(self, file: str, key: str, value: str) -> None:
        self.files.setdefault(file, []).append((key, value))

    def rename(self, old: str, new: str) -> None:
        self.files[new] = self.files.pop(old, [])

    def read(self, file: str) -> Sequence[Pair]:
        return self.files.get(file, ())


class Folder:
    """Files on disk, with one line of JSON per pair. Names are escaped, so every file stays inside the folder."""

    def __init__(self, path: str) -> None:
        self.path = path

    def append(self, file: str, key: str, value: str) -> None:
        with self._open(file) as stream:
            stream.write(json.dumps([key, value], ensure_ascii=False) + "\n")

    def rename(self, old: str, new: str) -> None:
        self._open(old).close()  # This creates the file if nothing was written to it.
        self._path_of(old).replace(self._path_of(new))

    def read(self, file: str) -> Sequence[Pair]:
        if not self._path_of(file).exists():
            return ()
        with self._path_of(file).open(encoding="utf-8") as stream:
            return [(key, value) for key, value in map(json.loads, stream)]

    def _path_of(self, file: str) -> Path:
        return Path(self.path, quote(file, safe=" ,") + ".txt")

    def _open(self, file: str) -> TextIO:
        return self._path_of(file).open("a", encoding="utf-8")


class FileServer(Member):
    """A node that stores all files, in `FOLDER` if that is set and otherwise in memory. It never fails."""

    INPUT: tuple[tuple[Pair, ...], ...] = ()  # The input splits.
    FOLDER = ""

    def start(self) -> None:
        self.disk = Folder(self.FOLDER) if self.FOLDER else Memory()
        for number, split in enumerate(self.INPUT):
            for key, value in split:
                self.disk.append(f"split-{number}", key, value)

    @on(Append)
    def append(self, pair: Append, _: str) -> None:
        self.disk.append(pair.file, pair.key, pair.value)

    @on(Rename)
    def rename(self, request: Rename, worker: str) -> None:
        for old, new in request.names.items():
            self.disk.rename(old, new)
        self.send(worker, Renamed(request.task))

    @on(Read)
    def read(self, request: Read, reader: str) -> None:
        pairs = [pair for file in request.files for pair in self.disk.read(file)]
        self.send(reader, Contents(pairs, request.task))


# `deploy`, and the test coordinators and test workers that stand in for a student's other class.

RHYME = (
    "This is the house that Jack built",
    "This is the malt that lay in the house that Jack built",
    "This is the rat that ate the malt",
    "This is the cat that killed the rat",
)
PAGES = tuple(((f"page {number}", text),) for number, text in enumerate(RHYME, start=1))


def deploy(
    coordinator: type[Node],
    workers: Sequence[type[Node]],
    job: Job = COUNT,
    splits: Iterable[Iterable[Pair]] = PAGES,
    parts: int = 2,
    patience: float = 0.5,
    folder: str = "",
) -> dict[str, type[Node]]:
    """Return the nodes that run one job, by name.

    Args:
        coordinator: The class of the coordinator, n1.
        workers: The class of each worker, starting with n2.
        job: The map and reduce functions.
        splits: The pairs in each input split.
        parts: The number of partitions.
        patience: The task timeout in seconds, which the nodes see as `TASK_TIMEOUT`.
        folder: A folder in which the file server stores its files and leaves them. By default, they are in memory.

    Returns:
        The class of each node, including the file server.
    """
    inputs = tuple(map(tuple, splits))
    settings = {"JOB": job, "SPLITS": len(inputs), "PARTS": parts, "TASK_TIMEOUT": patience, "PATIENCE": patience}
    files = with_settings(FileServer, INPUT=inputs, FOLDER=folder)
    nodes = {COORDINATOR: coordinator, FILES: files, **dict(zip(worker_names(len(workers)), workers, strict=True))}
    subclasses = {cls: with_settings(cls, **settings) for cls in dict.fromkeys(nodes.values())}
    return {name: subclasses[cls] for name, cls in nodes.items()}


def worker_names(count: int) -> list[str]:
    """Return the names of this many workers."""
    return [f"n{number}" for number in range(2, count + 2)]


def task_in(done: Done) -> Task:
    """Return the task that a worker reported, without any fields that a student's subclass adds."""
    return Task(done.task.kind, done.task.number)


class ScriptedAssignment(Message):
    """A request to the test coordinator to assign each of these tasks to each of these workers."""

    workers: list[str]
    tasks: list[Task]

    __ds101_shown_as__ = ("assign", "workers", "tasks")


class ScriptedReply(Message):
    """The reply to `ScriptedAssignment`."""

    __ds101_shown_as__ = ("done",)


class ScriptedRetry(Timer):
    """The timer for repeating an assignment that its worker has not reported as done."""

    worker: str
    task: Task


class ScriptedCoordinator(Member):
    """A coordinator that makes the assignments that clients request, and retries them with exponential backoff.

    It respects phase ordering: before a reduce task, it assigns the missing map tasks and waits for them.
    """

    def start(self) -> None:
        self.unfinished_maps = self.tasks("map")
        self.postponed: list[tuple[str, Task]] = []
        self.backoff: dict[tuple[str, Task], float] = {}

    @on(ScriptedAssignment)
    def accept(self, request: ScriptedAssignment, client: str) -> None:
        for worker, task in product(request.workers, request.tasks):
            if task.kind == "reduce" and self.unfinished_maps:
                self.postponed.append((worker, task))
                assigned = {earlier for _, earlier in self.backoff}
                for missing in self.unfinished_maps:
                    if missing not in assigned:
                        self.assign(worker, missing)
            else:
                self.assign(worker, task)
        self.send(client, ScriptedReply())

    def assign(self, worker: str, task: Task, backoff: float = 0.05) -> None:
        self.send(worker, task)
        self.backoff[worker, task] = backoff
        self.set_timer(ScriptedRetry(worker, task), after=backoff * self.TASK_TIMEOUT)

    @on(ScriptedRetry)
    def retry(self, timer: ScriptedRetry) -> None:
        self.assign(timer.worker, timer.task, 2 * self.backoff[timer.worker, timer.task])

    @on(Done)
    def record(self, done: Done, worker: str) -> None:
        finished = task_in(done)
        self.cancel_timer(ScriptedRetry(worker, finished))
        self.unfinished_maps = [task for task in self.unfinished_maps if task != finished]
        while self.postponed and not self.unfinished_maps:
            self.assign(*self.postponed.pop(0))


class RoundRobinCoordinator(Member):
    """A coordinator that periodically assigns a task to every worker, busy or not, and repeats a completed job."""

    def start(self) -> None:
        self.done: list[Task] = []
        self.clients: list[str] = []
        self.turn = 0
        self.assign(Overdue("everybody"))  # The timer's name appears in replay lines.

    @on(Overdue)
    def assign(self, timer: Overdue) -> None:
        maps, reduces = ([task for task in self.tasks(kind) if task not in self.done] for kind in ("map", "reduce"))
        if not maps and not reduces:
            for client in self.clients:
                self.send(client, Finished())
            self.clients = []
        tasks = maps or reduces or [*self.tasks("map"), *self.tasks("reduce")]
        for position, worker in enumerate(self.workers, start=self.turn):
            self.send(worker, tasks[position % len(tasks)])
        self.turn += 1
        self.set_timer(timer, after=self.TASK_TIMEOUT / 2)

    @on(Done)
    def record(self, done: Done, _: str) -> None:
        self.done.append(task_in(done))

    @on(Wait)
    def wait(self, _: Wait, client: str) -> None:
        self.clients.append(client)


class SequentialWorker(Member):
    """A worker that touches no files. It queues its tasks and spends exactly `TASK_TIME` on each."""

    TASK_TIME = 0.4  # In units of TASK_TIMEOUT.

    def start(self) -> None:
        self.queue: list[Task] = []

    @on(Task)
    def accept(self, task: Task, _: str) -> None:
        self.queue.append(task)
        if len(self.queue) == 1:
            self.set_timer(Overdue("work"), after=self.TASK_TIME * self.TASK_TIMEOUT)

    @on(Overdue)
    def finish(self, timer: Overdue) -> None:
        self.send(COORDINATOR, Done(self.queue.pop(0)))
        if self.queue:
            self.set_timer(timer, after=self.TASK_TIME * self.TASK_TIMEOUT)


class MockAttempt(Timer):
    """The timer for the end of one attempt at a task."""

    task: Task
    attempt: int


class ConcurrentWorker(Member):
    """A worker that touches no files. It reports each task after a random time of up to `TASK_TIME`.

    Unlike a queue, it has no backlog after a long pause, which could make a correct coordinator miss its deadline.
    """

    TASK_TIME = SequentialWorker.TASK_TIME

    def start(self) -> None:
        self.attempts = 0

    @on(Task)
    def accept(self, task: Task, _: str) -> None:
        self.attempts += 1
        duration = self.random.uniform(0.3, 1) * self.TASK_TIME * self.TASK_TIMEOUT
        self.set_timer(MockAttempt(task, self.attempts), after=duration)

    @on(MockAttempt)
    def finish(self, timer: MockAttempt) -> None:
        self.send(COORDINATOR, Done(timer.task))


# The node that calls a student's `part_of`, and the keys that it passes.

# A uniform function leaves a partition empty with a probability of 1e-7. With 8 partitions, it would be 0.3%.
RANDOM_KEYS, MAX_FILLED_PARTS = 60, 4
LETTERS = "etaoinshrdlu ÄÖß猫🦉/%\t'"
BOUNDARY_KEYS = ("", " ", "0", "-1", "42", "²", "a", "A", "the", "\0", "\n", "é", "🦉", "\U0010ffff", "word猫" * 300)


def random_keys(page: int, count: int = RANDOM_KEYS) -> list[str]:
    """Return the random keys that this seed generates."""
    random = Random(page)
    return ["".join(random.choices(LETTERS, k=random.randint(2, 9))) for _ in range(count)]


def keys_of(page: int) -> list[str]:
    """Return the keys that a `Where` request refers to, with the random ones first."""
    return [*random_keys(page), *BOUNDARY_KEYS]


class Where(Message):
    """A request for the partition of each key in `keys_of(page)`."""

    page: int
    parts: int

    __ds101_shown_as__ = ("partition query", "page", "parts")


class There(Message):
    """The partition of each key."""

    numbers: list[int]

    __ds101_shown_as__ = ("partitions", "numbers")


class Partitioner(Node):
    """A node that calls `part_of`. Forked processes share a hash seed, so n2 perturbs its hashes.

    It also takes the keys in reverse order, which exposes a function that depends on its earlier calls.
    """

    PART_OF: ClassVar[Callable[[str, int], int]]

    @on(Where)
    def look_up(self, request: Where, client: str) -> None:
        keys, current_handler.perturbed = keys_of(request.page), self.id == "n2"
        step = -1 if current_handler.perturbed else 1
        try:
            with perturbed_hashes(current_handler.perturbed):
                numbers = [type(self).PART_OF(key, request.parts) for key in keys[::step]][::step]
        finally:
            current_handler.perturbed = False
        for key, number in zip(keys, numbers, strict=True):
            if type(number) is not int or not 0 <= number < request.parts:
                raise Mistake(
                    f"part_of({reprlib.repr(key)}, {request.parts}) returned {number!r}. "
                    f"It must return an integer from 0 to {request.parts - 1}."
                )
        self.send(client, There(numbers))
