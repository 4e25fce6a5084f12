"""Snapshot: find the bug.

Two banks have $100 each and transfer money to each other. A
Chandy-Lamport snapshot counts the money without stopping them.
"""

from ds101 import Message, Node, Simulation, Timer, on


class Transfer(Message):
    amount: int


class Marker(Message):
    pass


class Pay(Timer):
    pass


class Audit(Timer):
    pass


class Bank(Node):
    def start(self):
        self.balance = 100
        self.recorded = None
        self.complete = False
        self.set_timer(Pay(), after=(0.001, 0.02))
        if self.id == "n1":
            self.set_timer(Audit(), after=(0.001, 0.02))

    @on(Pay)
    def pay(self, timer):
        self.balance -= 10
        self.send(self.peers[0], Transfer(10))

    @on(Transfer)
    def deposit(self, transfer, sender):
        self.balance += transfer.amount

    @on(Audit)
    def record(self, timer):
        self.recorded = self.balance
        self.broadcast(Marker())

    @on(Marker)
    def marker(self, marker, sender):
        if self.recorded is None:
            self.record(Audit())
        self.complete = True


def simulate():
    with Simulation(Bank, n=2, seed=1, watch=True) as world:
        world.wait(0.1)
        total = sum(world.state(n)["recorded"] for n in world.nodes)
    print(f"The snapshot contains ${total}.")
    return world.trace


def conservation(view):
    """A complete snapshot contains $200."""
    banks = [view.state(n) for n in view.nodes]
    if not all(bank["complete"] for bank in banks):
        return True
    return sum(bank["recorded"] for bank in banks) == 200


conservation.hint = """Money in flight is part of the snapshot. Add a
transfer to `recorded` if it arrives after the bank has recorded its
balance, but before the other bank's marker."""

MODEL = dict(nodes=Bank, n=2, network="fifo", invariants=conservation)
