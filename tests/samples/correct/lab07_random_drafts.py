import hashlib
from collections import defaultdict, deque
from enum import Enum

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


def part_of(key, parts):
    return int(hashlib.md5(key.encode()).hexdigest(), 16) % parts


class Worker(Member):
    @on(Task)
    def begin(self, task, coordinator):
        self.send(FILES, Read(self.inputs(task), task))

    @on(Contents)
    def work(self, contents, files):
        task = contents.task
        tag = f"{self.id}-{self.random.getrandbits(128)}"
        outputs = self.outputs(task)
        buckets = defaultdict(list)
        if task.kind == "map":
            for key, value in contents.pairs:
                for k, v in self.JOB.map(key, value):
                    buckets[outputs[part_of(k, self.PARTS)]].append((k, v))
        else:
            for key, values in sorted(group(contents.pairs).items()):
                buckets[outputs[0]].append((key, self.JOB.reduce(key, values)))
        for name, pairs in buckets.items():
            for k, v in pairs:
                self.send(FILES, Append(f"tmp-{name}.{tag}", k, v))
        self.send(FILES, Rename({f"tmp-{name}.{tag}": name for name in outputs}, task))

    @on(Renamed)
    def report(self, renamed, files):
        self.send(COORDINATOR, Done(renamed.task))


class Phase(Enum):
    MAP = "map"
    REDUCE = "reduce"
    DONE = "done"


class Coordinator(Member):
    def start(self):
        self.phase = Phase.MAP
        self.todo = deque(self.tasks("map"))
        self.clients = []
        for w in self.workers:
            self.hand_out(w)

    def hand_out(self, worker):
        if self.todo:
            self.send(worker, self.todo[0])
            self.todo.rotate(-1)
            self.set_timer(Overdue(worker), after=self.PATIENCE)

    @on(Overdue)
    def time_out(self, overdue):
        self.hand_out(overdue.name)

    @on(Done)
    def note(self, done, worker):
        if done.task in self.todo:
            self.todo.remove(done.task)
        if not self.todo and self.phase is Phase.MAP:
            self.phase = Phase.REDUCE
            self.todo = deque(self.tasks("reduce"))
        elif not self.todo:
            self.phase = Phase.DONE
            for c in self.clients:
                self.send(c, Finished())
            self.clients.clear()
        self.hand_out(worker)

    @on(Wait)
    def wait(self, request, client):
        if self.phase is Phase.DONE:
            self.send(client, Finished())
        else:
            self.clients.append(client)
