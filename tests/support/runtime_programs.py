"""Seeded programs in ordinary Python, and a script of calls, crashes and restarts that every runtime can follow.

A program has several *parts*. Each combines a kind of value, a place in which a node keeps it, and a route on which it
travels to the other node. A `Write` updates one part, sends its value along the route, and is answered with what the
far end saw. A `Read` is answered with the node's whole state. The programs extend lab06's `Server`, so that the judge
accepts them. In all templates, `$` stands for the number of the part.
"""

from random import Random
from textwrap import indent
from typing import NamedTuple

from python_features import FEATURES, Feature

from autograder.mutants import parts_of
from ds101 import Call, Timeout, Unreachable, explore, replay
from ds101.labs.lab06 import Read, Write
from ds101.trace import base_name

VALUES = FEATURES | {
    "union of messages": Feature(
        """
class Put$(Message):
    key: str

class Delete$(Message):
    key: str

class Expire$(Delete$):
    after: float = 1.0
""",
        "[]",
        "value.append((Put$('a'), Delete$('a'), Expire$('a'), None, Expire$('b', 2))[k])",
        annotation="list[Put$ | Delete$ | None]",
    ),
    "union of containers": Feature(
        "",
        "{}",
        "value[str(9 - k)] = ([k], (k, 'x'), {'z': k, 'a': 0}, str(k), k / 2)[k]",
        annotation="dict[str, list[int] | tuple[int, str] | dict[str, int] | str | float]",
    ),
    "untyped containers": Feature(
        "from typing import Any",
        "{'z': ()}",
        "value['yxwvu'[k]] = {(k, None): [frozenset({k})], 2 - k: {'z': 1.0, 'a': (True,)}}",
        annotation="Any",
    ),
    "two dicts that are compared": Feature(
        "",
        "[{'b': 0, 'a': 0}, {'a': 0, 'b': 0}]",
        "value[k % 2]['a'] = value[k % 2].pop('a') + (list(value[0]) == list(value[1]))",
        "[sorted(item.items()) for item in value]",
    ),
    "middle key of a dict": Feature(
        "", "{'b': 0, 'a': 0, 'c': 0}", "value[list(value)[1]] += k + 1", "sorted(value.items())"
    ),
    "middle key of a frozen dict": Feature(
        "",
        "[frozendict(b=0, a=0, c=0)]",
        "value[0] |= {list(value[0])[1]: k + 1}",
        "sorted(value[0].items())",
    ),
    "default arguments": Feature(
        """
def extended$(items, item, scale=2, *, names=("z", "a"), limits={"max": 3}, extra=None):
    return [*items, item * scale, names[item % 2], extra][-limits["max"]:]
""",
        "[]",
        "value[:] = extended$(value, k)",
        annotation="list[int | str | None]",
    ),
    "cached function": Feature(
        """
import functools

@functools.cache
def square$(k):
    return k * k
""",
        "[]",
        "value.append(square$(k))",
        annotation="list[int]",
    ),
    "helper with a class-level constant": Feature(
        """
class Weights$:
    TABLE = {"z": 2, "a": 3}
    total = 0

    def add(self, k):
        self.total += k * next(iter(self.TABLE.values()))
""",
        "Weights$()",
        "value.add(k)",
        "value.total",
    ),
}
# Only real processes can run these, because each process has its own copy of the variable. The keys name it.
SHARED_VALUES = {
    "Table0.rows": Feature(
        "class Table$:\n    rows = {}", "Table$()", "value.rows[len(value.rows)] = k", "value.rows", storable=False
    ),
    "Ticket0.issued": Feature(
        "class Ticket$:\n    issued = 0", "[]", "Ticket$.issued += 1\nvalue.append(Ticket$.issued)"
    ),
    "`seen` of remember0": Feature(
        "def remember$(k, seen=[]):\n    seen.append(k)\n    return len(seen)", "[]", "value.append(remember$(k))"
    ),
    "the global `total0`": Feature(
        "total$ = 0\ndef add$(k):\n    global total$\n    total$ += k + 1\n    return total$",
        "[]",
        "value.append(add$(k))",
    ),
    "the global `ids0`": Feature("import itertools\nids$ = itertools.count(1)", "[]", "value.append(next(ids$))"),
    "`items` of the global `LOG0`": Feature(
        "class Log$:\n    def __init__(self):\n        self.items = []\nLOG$ = Log$()",
        "[]",
        "LOG$.items.append(k)\nvalue.append(len(LOG$.items))",
    ),
    "`seen` of Role0.LEADER": Feature(
        "import enum\nclass Role$(enum.Enum):\n    LEADER = 1\n    def __init__(self, _):\n        self.seen = []",
        "[]",
        "Role$.LEADER.seen.append(k)\nvalue.append(len(Role$.LEADER.seen))",
    ),
}


class Place(NamedTuple):
    """Where a node keeps a value: the statements in `start`, those that update it, and how to find it in the state."""

    start: str
    update: str
    find: str
    is_stored: bool = False


PLACES = {
    "attribute": Place(
        "self.value$ = create$(self)", "value = self.value$\nupdate$(self, value, k)", "state['value$']"
    ),
    "helper object": Place(
        "self.box$ = Box(create$(self))", "value = self.box$.value\nupdate$(self, value, k)", "state['box$'].value"
    ),
    "nested containers": Place(
        "self.nest$ = {'z': [(create$(self),)], 'a': None}",
        "value = self.nest$['z'][0][0]\nupdate$(self, value, k)",
        "state['nest$']['z'][0][0]",
    ),
    "loaded in start": Place(
        "self.value$ = copy.deepcopy(self.storage.get('value$', create$(self)))",
        "value = self.value$\nupdate$(self, value, k)\nself.storage['value$'] = value",
        "state['value$']",
        is_stored=True,
    ),
    "read-only between updates": Place(
        "self.value$ = self.storage.setdefault('value$', create$(self))",
        "value = copy.deepcopy(self.value$)\nupdate$(self, value, k)\n"
        "self.storage['value$'] = value\nself.value$ = self.storage['value$']",
        "state['value$']",
        is_stored=True,
    ),
}


class Route(NamedTuple):
    """How a value travels: top-level definitions, the statements that send `value`, and the handlers of a mixin."""

    definitions: str
    send: str
    handlers: str
    overrides: str = ""  # Methods of the node class itself.


CARRY = "class Carry$(Message):\n    value: TYPE\n"
SEND = "self.send(self.peers[0], Carry$(value))"
RECEIVE = "def receive$(self, message, sender):\n    self.send(sender, Seen(seen$(message.value)))\n"
ROUTES = {
    "plain message": Route(CARRY, SEND, f"@on(Carry$)\n{RECEIVE}"),
    "inherited fields": Route(
        "class Base$(Message):\n    value: TYPE\nclass Carry$(Base$):\n    hops: int = 0\n",
        SEND,
        f"@on(Carry$)\n{RECEIVE}",
    ),
    "handler for a base class": Route(
        "class Base$(Message):\n    value: TYPE\nclass Middle$(Base$): pass\nclass Carry$(Middle$): pass\n",
        SEND,
        f"@on(Base$)\n{RECEIVE}",
    ),
    "subclass that the code never names": Route(
        "class Base$(Message):\n    value: TYPE\nclass Carry$(Base$): pass\n",
        "self.send(self.peers[0], Base$.__subclasses__()[0](value))",
        f"@on(Base$)\n{RECEIVE}",
    ),
    "handler for two types": Route(
        f"{CARRY}class Other$(Message):\n    value: TYPE\n",
        "self.send(self.peers[0], (Carry$, Other$)[k % 2](value))",
        f"@on(Carry$, Other$)\n{RECEIVE}",
    ),
    "overridden handler": Route(
        CARRY,
        SEND,
        f"@on(Carry$)\n{RECEIVE}",
        "def receive$(self, message, sender):\n    self.overridden += 1\n    super().receive$(message, sender)\n",
    ),
    "message inside a union": Route(
        f"{CARRY}class Wrap$(Message):\n    inner: Seen | Carry$ | None = None\n",
        "self.send(self.peers[0], Wrap$(Carry$(value)))",
        "@on(Wrap$)\ndef receive$(self, wrap, sender):\n    self.send(sender, Seen(seen$(wrap.inner.value)))\n",
    ),
    "message that is kept": Route(
        CARRY,
        SEND,
        "@on(Carry$)\ndef receive$(self, message, sender):\n"
        "    earlier, self.kept$ = getattr(self, 'kept$', message), message\n"
        "    self.send(sender, Seen(seen$(earlier.value) + seen$(message.value)))\n",
    ),
    "message to itself": Route(CARRY, "self.send(self.id, Carry$(value))", f"@on(Carry$)\n{RECEIVE}"),
    "timer with a field": Route(
        "class Carry$(Timer):\n    value: TYPE\n",
        "self.set_timer(Carry$(value), 60)\nself.set_timer(Carry$(copy.deepcopy(value)), 0.001)",
        "@on(Carry$)\ndef receive$(self, timer):\n    self.send(self.id, Seen(seen$(timer.value)))\n",
    ),
}
HEADER = """
import copy

from ds101 import Message, Timer, on
from ds101.labs.lab06 import Read, Server, Text, Write

class Seen(Message):
    text: str

class Box:
    def __init__(self, value):
        self.value = value
"""
PART = """
{definitions}

def create$(node):
    return {create}

def update$(node, value, k):
{update}

def observe$(value):
    return repr({observe})

seen$ = {seen}

{route}

class Part$(Server):
    def start$(self):
{start}

    def exercise$(self, k):
{exercise}

{handlers}
"""
STORE = """
def describe(state):
    return repr([state["overridden"], {observations}])

class Store({bases}):
    LIMITS = {{"z": 1, "a": 2}}
    STEPS = [3, 4]
    EVEN = {{0, 2, 4}}
    RECENT = (1,)

    def start(self):
        self.overridden = 0
        for part in range({count}):
            getattr(self, f"start{{part}}")()

    @on(Write)
    def write(self, request, client):
        self.storage["writes"] = self.storage.get("writes", 0) + 1
        self.storage["client"] = self.client = client
        getattr(self, f"exercise{{request.text}}")(request.token)

    @on(Seen)
    def reply(self, seen, sender):
        self.send(self.client, Text(seen.text))

    @on(Read)
    def read(self, request, client):
        self.send(client, Text(f"{{self.storage.get('writes')}} {{describe(vars(self))}}"))

{overrides}
"""
PARTS_PER_PROGRAM = 4
PROGRAMS_FOR_ALL_VALUES = -(-len(VALUES) // PARTS_PER_PROGRAM)
NODES = ("n1", "n2")


class Program(NamedTuple):
    description: list[tuple[str, str, str]]  # The value, the place and the route of each part.
    source: str
    script: list[tuple]  # Each step is an action, a node and possibly a request.

    def load(self):
        """Return a new copy of the node class."""
        (store,) = parts_of("lab06", self.source, "generated program")
        return store


class Behavior(NamedTuple):
    replies: list[str | None]  # None stands for a call that failed or timed out.
    states: list[str]


def program(seed):
    """Return a program. Any `PROGRAMS_FOR_ALL_VALUES` seeds from a multiple of it use every value, place and route."""
    rounds, position = divmod(seed, PROGRAMS_FOR_ALL_VALUES)
    order = Random(rounds)
    values, places, routes = (order.sample(sorted(table), len(table)) for table in (VALUES, PLACES, ROUTES))
    parts = []
    for index in range(position, len(values), PROGRAMS_FOR_ALL_VALUES):
        place = places[index % len(places)]
        if PLACES[place].is_stored and not VALUES[values[index]].storable:
            place = "attribute"
        parts.append((values[index], place, routes[index // 2 % len(routes)]))
    return program_of(parts, seed)


def program_of(parts, seed):
    """Return the program with these parts, and a script for it."""
    source = "from __future__ import annotations\n" * (seed % 2) + HEADER
    observations = []
    overrides = ""
    for number, (value_name, place_name, route_name) in enumerate(parts):
        value, place, route = (VALUES | SHARED_VALUES)[value_name], PLACES[place_name], ROUTES[route_name]
        source += _part(value, place, route).replace("$", str(number))
        observations.append(f"observe$({place.find})".replace("$", str(number)))
        overrides += indent(route.overrides, "    ").replace("$", str(number))
    bases = ", ".join(f"Part{number}" for number in range(len(parts)))
    source += STORE.format(observations=", ".join(observations), bases=bases, count=len(parts), overrides=overrides)
    return Program(parts, source, _script(len(parts), Random(seed)))


def _part(value, place, route):
    # A value that no field can hold travels as text.
    as_text = "" if value.annotation else "value = observe$(value)\n"
    return PART.format(
        definitions=value.definitions.replace("OPTIONS", ""),
        create=value.create,
        update=indent(value.update, " " * 4),
        observe=value.observe,
        seen="observe$" if value.annotation else "str",
        route=route.definitions.replace("TYPE", value.annotation or "str"),
        start=indent(place.start, " " * 8),
        exercise=indent(f"{place.update}\n{as_text}{route.send}", " " * 8),
        handlers=indent(route.handlers, " " * 4),
    )


def _script(parts, random):
    def write(node, part):
        return node, Write(str(part), random.randrange(5), "ada")

    def writes():
        return [("call", *write(node, part)) for node in (*NODES, "n1") for part in range(parts)]

    reads = [("call", node, Read()) for node in NODES]
    reboot = [("crash", "n1"), ("call", "n1", Read()), ("restart", "n1")]
    interruption = [("interrupt", *write("n2", 0)), ("restart", "n2")]
    return [*writes(), *reads, *reboot, *reads, *writes(), *interruption, *writes(), *reads]


def follow_script(world, script):
    """Follow a script in a cluster or a simulation, and return the replies."""
    replies = []
    for action, node, *request in script:
        if action in ("crash", "restart"):
            getattr(world, action)(node)
            continue
        if action == "interrupt":
            world.crash(node, during=Write, effects=1)
            call = world.client("ada").start(node, *request)
            world.wait_until(lambda node=node: world.condition(node) == "crashed", timeout=60)
            call.give_up()
            replies.append(None)
            continue
        try:
            replies.append(world.client("ada").call(node, *request, timeout=30).text)
        except Timeout, Unreachable:
            replies.append(None)
    return replies


def behavior_in(runtime, store, script):
    """Return what a node class does in `Simulation` or `Cluster`."""
    with runtime(store, n=len(NODES)) as world:
        replies = follow_script(world, script)
        return Behavior(replies, _describe(store, world.state))


def _describe(store, state_of):
    describe = store.read.__globals__["describe"]
    return [describe(state_of(node)) for node in NODES]


def schedule_of(trace):
    """Return the model checker's schedule for the steps of a simulation that followed a script."""
    tokens = []
    for event in trace:
        if event.kind == "deliver":
            tokens.append(f"{base_name(event.src)}>{base_name(event.dst)}.{event.type}")
        elif event.kind == "fire":
            tokens.append(f"{event.node}!{event.type}")
        elif event.kind == "crash" and "during" in event.detail:
            tokens[-1] += "@1"
        elif event.kind in ("invoke", "crash", "restart"):
            tokens.append(f"{event.node}.{event.kind}")
        elif event.kind == "info":
            tokens.append(f"{event.node}.timeout")
    return " ".join(tokens)


def _clients(script):
    return {"ada": [Call(node, *request) for _, node, *request in script if request]}


def _behavior_of(store, view):
    replies = [operation.reply and operation.reply.text for operation in view.history]
    return Behavior(replies, _describe(store, view.state))


def behavior_in_replay(store, script, schedule):
    """Return what a node class does when the model checker replays a schedule."""
    return _behavior_of(store, replay(store, schedule, len(NODES), clients=_clients(script), network="fifo").view)


def search_for(expected, store, script, schedule):
    """Search from the last restart of a schedule, with the invariant that the script ends with this behavior.

    Unlike a replay, a search merges the states that it considers equal.
    """

    def ends_as_expected(view):
        history = view.history
        if len(history) == len(expected.replies) and history[-1].outcome == "ok":
            actual = _behavior_of(store, view)
            assert actual == expected, actual
        return True

    start = schedule.rpartition(".restart")[0] + ".restart"
    clients = _clients(script)
    return explore(store, len(NODES), clients=clients, network="fifo", start=start, invariants=ends_as_expected)
