from ds101.labs.lab07 import half_a_file


from ds101.labs.lab07.pictures import data_flow


from ds101 import on
from ds101.labs import NotYet, check
from ds101.labs.lab07 import COORDINATOR, FILES, Append, Contents, Done, Finished, Member, Overdue, Read, Rename, Renamed, Task, Wait, group


def part_of(key, parts):
    """Return the key's partition, from 0 to parts - 1.
    The result must be the same in every process."""
    ### BEGIN SOLUTION
    return sum(key.encode()) % parts
    ### END SOLUTION


class Worker(Member):
    """A node that executes map and reduce tasks,
    and never exposes an incomplete output file."""

    @on(Task)
    def begin(self, task: Task, coordinator):
        """Request the task's input files from the file server."""
        ### BEGIN SOLUTION
        self.send(FILES, Read(self.inputs(task), task))
        ### END SOLUTION

    @on(Contents)
    def work(self, contents: Contents, files):
        """Write the task's output to temporary files
        that no other attempt uses, and then request their renaming."""
        ### BEGIN SOLUTION
        attempt = self.storage.get("attempt", 0) + 1
        self.storage["attempt"] = attempt
        names = {}
        for file, pairs in self.results(contents.task, contents.pairs).items():
            draft = f"{file} by {self.id}, attempt {attempt}"
            names[draft] = file
            for key, value in pairs:
                self.send(FILES, Append(draft, key, value))
        self.send(FILES, Rename(names, contents.task))

    def results(self, task, pairs):
        """Return the pairs that belong in each of the task's output files, by file name."""
        if task.kind == "reduce":
            (file,) = self.outputs(task)
            return {file: [(key, self.JOB.reduce(key, values)) for key, values in group(pairs).items()]}
        emitted = [new for key, value in pairs for new in self.JOB.map(key, value)]
        return {
            file: [(key, value) for key, value in emitted if part_of(key, self.PARTS) == part]
            for part, file in enumerate(self.outputs(task))
        }
        ### END SOLUTION

    @on(Renamed)
    def report(self, renamed: Renamed, files):
        """Report the task to the coordinator as done,
        now that its files have their final names."""
        ### BEGIN SOLUTION
        self.send(COORDINATOR, Done(renamed.task))
        ### END SOLUTION


class Coordinator(Member):
    """A node that assigns each task until it is done,
    and notifies clients when the job is complete."""

    def start(self):
        """Start the job, or restart it after a crash,
        by assigning a map task to each worker."""
        ### BEGIN SOLUTION
        self.clients = []
        self.left = self.tasks("map")
        self.given = {}
        for worker in self.workers:
            self.hand_out(worker)
        ### END SOLUTION

    def hand_out(self, worker):
        """Send this worker an unassigned task or, if there is none,
        the unfinished task assigned longest ago.

        Also set the worker's Overdue timer to the task timeout.
        """
        ### BEGIN SOLUTION
        if self.left:
            task = self.left.pop(0)
            self.left.append(task)
            self.given[worker] = task
            self.send(worker, task)
            self.set_timer(Overdue(worker), after=self.TASK_TIMEOUT)
        ### END SOLUTION

    @on(Overdue)
    def reassign_task(self, overdue: Overdue):
        """Assign a task to a worker that timed out.
        It may have restarted, or its last task may have been lost."""
        ### BEGIN SOLUTION
        self.hand_out(overdue.name)
        ### END SOLUTION

    @on(Done)
    def note(self, done: Done, worker):
        """Record the task as done, start the reduce phase
        after the last map task, and keep the worker busy."""
        ### BEGIN SOLUTION
        if done.task in self.left:
            self.left.remove(done.task)
            if not self.left and done.task.kind == "map":
                self.left = self.tasks("reduce")
        if self.given.get(worker) == done.task:
            self.hand_out(worker)
        self.tell_clients()
        ### END SOLUTION

    @on(Wait)
    def wait(self, request: Wait, client):
        """Reply Finished now if the job is complete,
        or otherwise as soon as it is."""
        ### BEGIN SOLUTION
        self.clients.append(client)
        self.tell_clients()

    def tell_clients(self):
        """If the job is complete, notify each waiting client once."""
        if not self.left:
            for client in self.clients:
                self.send(client, Finished())
            self.clients = []
        ### END SOLUTION
