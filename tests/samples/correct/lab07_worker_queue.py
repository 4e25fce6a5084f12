"""Correct: bugs/lab07_forgets_a_worker.py with its bug fixed. A model wrote this sample."""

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


def part_of(key, parts):
    value = 2166136261
    for byte in key.encode():
        value = (value ^ byte) * 16777619 % 2**32
    return value % 2**31 % parts


class Worker(Member):
    @on(Task)
    def begin(self, task: Task, coordinator):
        self.send(FILES, Read(self.inputs(task), task))

    @on(Contents)
    def work(self, contents: Contents, files):
        task = contents.task
        outputs = self.outputs(task)
        attempt = self.storage["attempt"] = self.storage.get("attempt", 0) + 1
        names = [f"inter-{self.id}-{attempt}-{task.kind}-{task.number}-{i}" for i in range(len(outputs))]
        if task.kind == "map":
            for key, value in contents.pairs:
                for new_key, new_value in self.JOB.map(key, value):
                    self.send(FILES, Append(names[part_of(new_key, self.PARTS)], new_key, new_value))
        else:
            pairs = sorted(contents.pairs, key=lambda pair: pair[0])
            i = 0
            while i < len(pairs):
                j = i + 1
                while j < len(pairs) and pairs[j][0] == pairs[i][0]:
                    j += 1
                values = [value for key, value in pairs[i:j]]
                self.send(FILES, Append(names[0], pairs[i][0], self.JOB.reduce(pairs[i][0], values)))
                i = j
        self.send(FILES, Rename(dict(zip(names, outputs, strict=True)), task))

    @on(Renamed)
    def report(self, renamed: Renamed, files):
        self.send(COORDINATOR, Done(renamed.task))


def name_of(task):
    return f"{task.kind}-{task.number}"


class Coordinator(Member):
    """Each task is offered, waits for its acknowledgment, and is offered again after a timeout."""

    def start(self):
        self.asking = list(self.workers)  # The workers that wait for a task.
        self.offered = []  # The tasks that wait for a worker.
        self.running = {}  # The tasks that wait for an acknowledgment.
        self.clients = []
        self.begin_stage("map")

    def begin_stage(self, stage):
        self.stage = stage
        if stage == "done":
            for client in self.clients:
                self.send(client, Finished())
            return
        self.offered = self.tasks(stage)
        self.remaining = len(self.offered)
        self.match()

    def match(self):
        while self.asking and self.offered:
            task = self.offered.pop(0)
            worker = self.asking.pop(0)
            self.running[name_of(task)] = (task, worker)
            self.send(worker, task)
            self.set_timer(Overdue(name_of(task)), after=self.TASK_TIMEOUT)

    @on(Overdue)
    def reassign_task(self, overdue: Overdue):
        if overdue.name in self.running:
            task, worker = self.running.pop(overdue.name)
            self.offered.append(task)
            self.asking.append(worker)
            self.match()

    @on(Done)
    def note(self, done: Done, worker):
        if name_of(done.task) not in self.running:
            return
        _, assignee = self.running.pop(name_of(done.task))  # The sender of a late Done may be another worker.
        self.asking.append(assignee)
        self.remaining -= 1
        if self.remaining == 0:
            self.begin_stage("reduce" if self.stage == "map" else "done")
        self.match()

    @on(Wait)
    def wait(self, request: Wait, client):
        if self.stage == "done":
            self.send(client, Finished())
        else:
            self.clients.append(client)
