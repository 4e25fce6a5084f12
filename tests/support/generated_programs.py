"""Seeded programs for lab06's `Store` that keep additional state in ordinary Python, and a scenario that runs them.

Each node compares every value with one that it has just built from scratch by the same updates. A runtime that copies
state incorrectly therefore makes the node raise an exception, which changes both the trace and the verdict.
"""

import hashlib
from random import Random
from textwrap import indent

from fault_generators import FaultBudget, draw_fault_schedule
from python_features import FEATURES

from ds101 import Simulation
from ds101.explorer import explore
from ds101.labs.stages.student_nodes import with_settings
from ds101.model.mode import LAB_MODE

FEATURES_PER_PROGRAM = 10
PROGRAMS_FOR_ALL_FEATURES = -(-len(FEATURES) // FEATURES_PER_PROGRAM)
DATACLASS_OPTIONS = ("slots=True", "frozen=True", "kw_only=True", "repr=True", "match_args=False")
IMPORTS = """
import copy
from collections import deque

from ds101 import Message, Timer, on
from ds101.labs import check
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written
"""
FEATURE = """
{definitions}

def create$(node):
    return {create}

def update$(node, value, k):
{update}

def observe$(value):
    return repr({observe})

def verify$(node, value, history):
    expected = create$(node)
    for k in history:
        update$(node, expected, k)
    assert observe$(value) == observe$(expected), f"{{observe$(value)}} should be {{observe$(expected)}}"
    node.log(observe$(value))
"""
IN_ATTRIBUTE = """
        if not self.history:
            self.value$ = create$(self)
        update$(self, self.value$, k)
        verify$(self, self.value$, [*self.history, k])
"""
IN_STORAGE = """
        if self.history:
            value, history = copy.deepcopy(self.storage["value$"]), self.history
            verify$(self, value, history)
        else:
            value = create$(self)
        update$(self, value, k)
        self.storage["value$"] = value
"""
CARRIER = """
class Carry$(Message):
    value: {annotation}
    history: list[int]
"""
SEND = """
        if self.CHATTY:
            self.send(self.peers[k % 2], Carry$(self.value$, [*self.history, k]))
"""
RECEIVE = """
    @on(Carry$)
    def receive$(self, message, sender):
        verify$(self, message.value, message.history)
"""
STORE = """
class Tick(Timer):
    k: int

class Store(Server):
    {slots}
    CHATTY = False
    LIMITS = {{"z": 1, "a": 2}}
    STEPS = [3, 4]
    EVEN = {{0, 2, 4}}
    RECENT = deque([1])

    def start(self):
        self.history = []
        self.writes = 0
        if self.CHATTY:
            self.set_timer(Tick(0), after=0.05)

    @on(Tick)
    def tick(self, timer):
        self.exercise(timer.k)
        self.set_timer(Pick(), after=0.05)

    @on(Pick)
    def pick(self, timer):
        # Random draws are not cached, so they have a handler of their own.
        self.set_timer(Tick(self.random.choice((0, 0, 0, 1, 2, 3, 4))), after=0.01)

    @on(Write)
    def write(self, request, holder):
        if self.writes < 2:
            self.writes += 1
            self.exercise(self.writes + 2)
        if request.token < self.storage.get("token", 0):
            return self.send(holder, Refused(request.client))
        self.storage["token"] = request.token
        self.storage["text"] = request.text
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        self.send(client, Text(self.storage.get("text", "")))

    def exercise(self, k):
{steps}
        self.history = [] if len(self.history) == 3 else [*self.history, k]
{handlers}
"""


def program(seed):
    """Return the cells of a program. Any `PROGRAMS_FOR_ALL_FEATURES` seeds from a multiple of it use every feature."""
    random = Random(seed)
    rounds, position = divmod(seed, PROGRAMS_FOR_ALL_FEATURES)
    names = Random(rounds).sample(sorted(FEATURES), len(FEATURES))[position::PROGRAMS_FOR_ALL_FEATURES]
    cells = ["from __future__ import annotations\n" * (seed % 2) + IMPORTS, "class Pick(Timer):\n    pass"]
    steps = handlers = ""
    for number, feature in enumerate(FEATURES[name] for name in names):
        code = FEATURE.format(**feature._asdict() | {"update": indent(feature.update, "    ")})
        step, handler = IN_ATTRIBUTE + IN_STORAGE * feature.storable, ""
        if feature.annotation:
            code += CARRIER.format(annotation=feature.annotation)
            step, handler = step + SEND, RECEIVE
        options = ", ".join(random.sample(DATACLASS_OPTIONS, random.randrange(4)))
        cells.append(code.replace("OPTIONS", options).replace("$", str(number)))
        steps += step.replace("$", str(number))
        handlers += handler.replace("$", str(number))
    slots = random.choice(("", "__slots__ = ('history',)"))
    return [*cells, STORE.format(slots=slots, steps=steps, handlers=handlers)]


def behavior(store):
    """Return what a program's node does in several simulations, and how many states the model checker finds."""
    chatty = with_settings(store, CHATTY=True)
    digests = [_digest(chatty, seed, nodes) for seed, nodes in ((1, 3), (2, 3), (3, 10))]
    with LAB_MODE.applied():
        search = explore(chatty, 3, timers=3, crashes=0)
    return [*digests, search.violation and search.violation.why, search.states]


def _digest(node, seed, nodes):
    seconds = 3 / nodes
    with Simulation(node, n=nodes, seed=seed) as world:
        draw_fault_schedule(world.nodes, seed, seconds, FaultBudget(crashes=2, down=1)).begin(world)
        world.wait(seconds)
    events = [(event.kind, event.at, event.node, event.type, event.body, event.detail) for event in world.trace]
    assert sum(event.kind == "log" for event in world.trace) > 100
    return hashlib.sha256(repr(events).encode()).hexdigest()
