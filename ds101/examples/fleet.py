"""Workers with one queue each, and a load balancer whose policy you supply in a subclass.

>>> from ds101 import Simulation
>>> class First(Balancer):
...     def choose(self, job):
...         return self.peers[0]
>>> with Simulation({"balancer": First, "w1": Worker, "w2": Worker}, seed=1) as world:
...     world.call("balancer", Job(0.005)), world.state("balancer")["jobs"]
(Done(), {'w1': 0, 'w2': 0})
"""

from ds101.model.messages import Message, Timer
from ds101.model.node import Node, on


class Job(Message):
    """A job that keeps a worker busy for `seconds`."""

    seconds: float
    customer: str = ""


class Done(Message):
    """The reply to the customer when a job is complete."""


class Free(Message):
    """A worker's notice to the balancer that it has completed a job."""


class Finished(Timer):
    """The timer that fires when the job at the head of the queue is complete."""


class Worker(Node):
    """A worker that processes its jobs one at a time, in order of arrival."""

    def start(self) -> None:
        self.line: list[Job] = []

    @on(Job)
    def arrive(self, job: Job, balancer: str) -> None:
        self.line.append(job)
        if len(self.line) == 1:
            self.set_timer(Finished(), after=job.seconds)

    @on(Finished)
    def finish(self, timer: Finished) -> None:
        self.send("balancer", Free())
        self.send(self.line.pop(0).customer, Done())
        if self.line:
            self.set_timer(timer, after=self.line[0].seconds)


class Balancer(Node):
    """A load balancer that sends each job to the worker that `choose` returns.

    Attributes:
        jobs: The number of unfinished jobs at each worker.
        given: The total number of jobs assigned so far.
    """

    def start(self) -> None:
        self.jobs = dict.fromkeys(self.peers, 0)
        self.given = 0

    @on(Job)
    def give(self, job: Job, customer: str) -> None:
        worker = self.choose(job)
        self.given += 1
        self.jobs[worker] += 1
        self.send(worker, Job(job.seconds, customer))

    @on(Free)
    def note(self, _: Free, worker: str) -> None:
        self.jobs[worker] -= 1

    def choose(self, job: Job) -> str:
        """Return the name of the worker that should get this job."""
        raise NotImplementedError
