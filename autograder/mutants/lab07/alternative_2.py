"""A correct solution of lab07 with a third design.

The worker renames its files one at a time, and reports the task as done after the last one. Whenever TASK_TIMEOUT
expires, the coordinator assigns every worker another task. It counts how often it has assigned each task.
"""

from zlib import adler32

from ds101 import on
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


def part_of(key: str, parts: int) -> int:
    return adler32(key.encode()) % parts


class Worker(Member):
    def start(self) -> None:
        self.storage["starts"] = [*self.storage.get("starts", []), self.id]

    @on(Task)
    def fetch(self, task: Task, _: str) -> None:
        self.send(FILES, Read(self.inputs(task), task))

    @on(Contents)
    def work(self, contents: Contents, _: str) -> None:
        task, pairs = contents.task, contents.pairs
        if task.kind == "reduce":
            results = [(key, self.JOB.reduce(key, values)) for key, values in group(pairs).items()]
        else:
            results = [new for pair in pairs for new in self.JOB.map(*pair)]
        *others, last = self.outputs(task)
        for part, file in enumerate([*others, last]):
            temporary = f"{self.id} {len(self.storage['starts'])}"
            for key, value in results:
                if task.kind == "reduce" or part_of(key, self.PARTS) == part:
                    self.send(FILES, Append(temporary, key, value))
            self.send(FILES, Rename({temporary: file}, task if file == last else Task("none", task.number)))

    @on(Renamed)
    def report(self, renamed: Renamed, _: str) -> None:
        if renamed.task.kind != "none":
            self.send(COORDINATOR, Done(renamed.task))


class Coordinator(Member):
    def start(self) -> None:
        self.left = self.tasks("map")
        self.assigned: list[Task] = []
        self.waiting: list[str] = []
        self.assign_all(Overdue(self.id))

    @on(Overdue)
    def assign_all(self, timer: Overdue) -> None:
        for worker in self.workers:
            self.assign(worker)
        self.set_timer(timer, after=self.TASK_TIMEOUT)

    def assign(self, worker: str) -> None:
        if self.left:
            task = min(self.left, key=self.assigned.count)
            self.assigned.append(task)
            self.send(worker, task)

    @on(Done)
    def note(self, done: Done, worker: str) -> None:
        if done.task in self.left:
            self.left.remove(done.task)
            if not self.left and done.task.kind == "map":
                self.left = self.tasks("reduce")
        self.assign(worker)
        self.answer()

    @on(Wait)
    def wait(self, _: Wait, client: str) -> None:
        self.waiting.append(client)
        self.answer()

    def answer(self) -> None:
        while self.waiting and not self.left:
            self.send(self.waiting.pop(), Finished())
