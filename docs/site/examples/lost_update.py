"""Lost update: find the bug.

Two workers each add 1 to a shared counter. The simulated run ends
with 2, but does every run? Click Model check to find out.
"""

from ds101 import Message, Node, Simulation, Timer, on


class Begin(Timer):
    pass


class Read(Message):
    pass


class Value(Message):
    value: int


class Write(Message):
    old: int
    new: int


class Done(Message):
    pass


class Counter(Node):
    def start(self):
        self.value = 0

    @on(Read)
    def read(self, read, worker):
        self.send(worker, Value(self.value))

    @on(Write)
    def write(self, write, worker):
        self.value = write.new
        self.send(worker, Done())


class Worker(Node):
    def start(self):
        self.done = False
        self.set_timer(Begin(), after=(0.001, 0.02))

    @on(Begin)
    def begin(self, timer):
        self.send("counter", Read())

    @on(Value)
    def increment(self, reply, counter):
        self.send(counter, Write(reply.value, reply.value + 1))

    @on(Done)
    def finish(self, done, counter):
        self.done = True


NODES = {"ada": Worker, "counter": Counter, "bob": Worker}


def simulate():
    with Simulation(NODES, seed=1, watch=True) as world:
        world.wait(0.1)
        print("The counter is", world.state("counter")["value"])
    return world.trace


def no_lost_update(view):
    """The counter includes every finished increment."""
    finished = sum(view.state(n)["done"] for n in ("ada", "bob"))
    return view.state("counter")["value"] >= finished


no_lost_update.hint = """Use compare-and-set. If `write.old` is not
the current value, reply with `Value` so that the worker retries."""

MODEL = dict(
    nodes=NODES,
    network="multiset",
    invariants=no_lost_update,
)
