"""Deadlock: find the bug.

Two workers each need the same two locks. Both finish in the
simulated run, but can they end up waiting for each other forever?
"""

from ds101 import Message, Node, Simulation, Timer, on

NEEDS = {"ada": ["disk", "printer"], "bob": ["printer", "disk"]}


class Begin(Timer):
    pass


class Acquire(Message):
    pass


class Granted(Message):
    pass


class Release(Message):
    pass


class Lock(Node):
    def start(self):
        self.queue = []  # The first worker holds the lock.

    @on(Acquire)
    def acquire(self, acquire, worker):
        self.queue.append(worker)
        if len(self.queue) == 1:
            self.send(worker, Granted())

    @on(Release)
    def release(self, release, worker):
        self.queue.remove(worker)
        if self.queue:
            self.send(self.queue[0], Granted())


class Worker(Node):
    def start(self):
        self.missing = list(NEEDS[self.id])
        self.set_timer(Begin(), after=(0.001, 0.02))

    @on(Begin)
    def begin(self, timer):
        self.send(self.missing[0], Acquire())

    @on(Granted)
    def granted(self, granted, lock):
        self.missing.remove(lock)
        if self.missing:
            self.send(self.missing[0], Acquire())
        else:
            for name in NEEDS[self.id]:
                self.send(name, Release())


NODES = {"ada": Worker, "disk": Lock, "printer": Lock, "bob": Worker}


def simulate():
    with Simulation(NODES, seed=1) as world:
        world.wait(0.1)
        done = [n for n in NEEDS if not world.state(n)["missing"]]
    print("Finished:", *done)
    return world.trace


def no_deadlock(view):
    """Both workers get their locks."""
    return not any(view.state(n)["missing"] for n in NEEDS)


no_deadlock.hint = """Each worker holds the lock that the other one
needs. Make all workers acquire their locks in the same order."""

MODEL = dict(nodes=NODES, network="fifo", eventually=no_deadlock)
