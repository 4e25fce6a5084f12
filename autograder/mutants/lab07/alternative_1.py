"""A correct solution of lab07 with a second design.

The worker executes one task at a time and queues the rest. The coordinator stores the completed tasks, so that it can
resume after a crash, and it reassigns a task only after a timeout.
"""

from zlib import crc32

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
)


def part_of(key: str, parts: int) -> int:
    return crc32(key.encode()) % parts


class Worker(Member):
    def start(self) -> None:
        self.incarnation = self.storage.get("starts", 0) + 1
        self.storage["starts"] = self.incarnation
        self.queue: list[Task] = []

    @on(Task)
    def take(self, task: Task, _: str) -> None:
        if task not in self.queue:
            self.queue.append(task)
            if self.queue == [task]:
                self.send(FILES, Read(self.inputs(task), task))

    @on(Contents)
    def work(self, contents: Contents, _: str) -> None:
        task = contents.task
        renames = {f"{self.id}-{self.incarnation}-{file}": file for file in self.outputs(task)}
        names = list(renames)
        if task.kind == "map":
            for key, value in contents.pairs:
                for new_key, new_value in self.JOB.map(key, value):
                    self.send(FILES, Append(names[part_of(new_key, self.PARTS)], new_key, new_value))
        else:
            keys = sorted({key for key, _ in contents.pairs})
            for key in keys:
                values = [value for other, value in contents.pairs if other == key]
                self.send(FILES, Append(names[0], key, self.JOB.reduce(key, values)))
        self.send(FILES, Rename(renames, task))

    @on(Renamed)
    def end(self, renamed: Renamed, _: str) -> None:
        self.send(COORDINATOR, Done(renamed.task))
        if renamed.task in self.queue:  # The request may be from before a crash.
            self.queue.remove(renamed.task)
            if self.queue:
                self.send(FILES, Read(self.inputs(self.queue[0]), self.queue[0]))


class Coordinator(Member):
    def start(self) -> None:
        self.clients: set[str] = set()
        self.idle = self.workers
        self.busy: dict[str, Task] = {}
        self.assign_tasks()

    def assign_tasks(self) -> None:
        """Give each unassigned task to the worker that has been idle longest, or notify the clients."""
        finished = self.storage.get("finished", [])
        maps, reduces = ([task for task in self.tasks(kind) if task not in finished] for kind in ("map", "reduce"))
        for task in maps or reduces:
            if self.idle and task not in self.busy.values():
                worker = self.idle.pop(0)
                self.busy[worker] = task
                self.send(worker, task)
                self.set_timer(Overdue(worker), after=self.TASK_TIMEOUT)
        if not reduces:
            for client in sorted(self.clients):
                self.send(client, Finished())
            self.clients.clear()

    @on(Overdue)
    def release_worker(self, overdue: Overdue) -> None:
        if self.busy.pop(overdue.name, None):
            self.idle.append(overdue.name)
        self.assign_tasks()

    @on(Done)
    def note(self, done: Done, worker: str) -> None:
        finished = self.storage.get("finished", [])
        if done.task not in finished:
            self.storage["finished"] = [*finished, done.task]
        if self.busy.get(worker) == done.task:
            self.release_worker(Overdue(worker))
        self.assign_tasks()

    @on(Wait)
    def wait(self, _: Wait, client: str) -> None:
        self.clients.add(client)
        self.assign_tasks()
