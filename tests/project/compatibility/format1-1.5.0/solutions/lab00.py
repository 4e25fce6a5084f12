import time
from ds101 import Cluster, Message, Node, on
from ds101.errors import Ds101Error, Timeout
from ds101.examples.museum import noors_run


class Add(Message):
    amount: int
class Total(Message):
    value: int
class Counter(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


from ds101.labs import operate


def run_scenario(node_class):
    """Add 2, crash and restart the node, and add 3.
    Return the replies and the trace."""
    replies = []
    with Cluster(node_class, n=1) as world:
        ada = world.client('ada')
        try:
            replies.append(ada.call('n1', Add(2), timeout=2))
            world.crash('n1')
            world.restart('n1')
            replies.append(ada.call('n1', Add(3), timeout=2))
        except Ds101Error as error:
            print(f'{type(error).__name__}: {error}')
    return (replies, world.trace)
def try_to_break(node_class):
    """Run the scenario, and return its trace if the node misbehaved."""
    replies, trace = run_scenario(node_class)
    if replies == [Total(2), Total(5)]:
        print('This node still works. Make the marked change, and rerun it.')
        return None
    print("You broke it. Ada's replies:", replies)
    return trace


class NoReply(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class NoHandler(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class NoStorage(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class WrongType(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class Typo(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class Slow(Node):

    def start(self):
        self.total = self.storage.get('total', 0)

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.storage['total'] = self.total
        self.send(sender, Total(self.total))


class ReplyFirst(Counter):

    @on(Add)
    def add(self, request: Add, sender):
        self.total = self.total + request.amount
        self.send(sender, Total(self.total))
        time.sleep(2)
        self.storage['total'] = self.total


from ds101 import Node, on
from ds101.labs import check
from ds101.labs.lab00 import ROOM_SIZE, Decision, Enter, Open, Opened
class Door(Node):

    def start(self):
        self.rooms = []
        self.capacity = 0
        self.inside = 0

    @on(Open)
    def open_room(self, request: Open, sender):
        if request.room not in self.rooms:
            self.rooms.append(request.room)
        self.capacity += ROOM_SIZE
        self.send(sender, Opened())

    @on(Enter)
    def enter(self, request: Enter, sender):
        has_space = self.inside < self.capacity
        if has_space:
            self.inside += 1
        self.send(sender, Decision(admitted=has_space))
