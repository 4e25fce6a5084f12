"""A notebook, `ds101 check` and the sandboxed judge run a solution in the same way, and give it the same score."""

import ast
import os
import re
import subprocess
import sys
from contextlib import contextmanager

import nbformat
import pytest
import runtime_programs
from few_trials import call_with_few_trials
from generated_programs import PROGRAMS_FOR_ALL_FEATURES, behavior, program
from kernels import Notebook
from paths import SUPPORT
from single_question import judge_question

from autograder.jobs import Limits, Question
from autograder.judge import evasion_check
from autograder.judge.handler_cache import memory
from autograder.judge.sandbox_pool import SandboxPool
from autograder.judge.solution import make_stubs, read_solution
from autograder.mutants import parts_of
from ds101 import Call, Simulation
from ds101.checking.export_solution import MIME, serialize_solution
from ds101.checks.result import broken, holds
from ds101.labs import judge
from ds101.labs.lab06 import Read, Write
from ds101.labs.specification import Effort, Property
from ds101.labs.stages import ModelCheckStage
from ds101.model.mode import LAB_MODE

pytestmark = [
    pytest.mark.sandbox,
    pytest.mark.cluster,
    pytest.mark.needs("bubblewrap"),
    pytest.mark.usefixtures("few_fresh_processes"),
    pytest.mark.timeout(1800),
]

STORE_POINTS = 5
STORE_QUESTION = Question("check", "lab06", ("Store",), STORE_POINTS, 1, 1)
LOAD_AND_RUN = """
import sys
from pathlib import Path
from generated_programs import behavior
from ds101.checking.loading.submission import loading

with loading(Path(sys.argv[1]), "lab06") as loader:
    tasks = loader.tasks()
    print(behavior(next(tasks).parts["Store"]))
    assert not loader.errors, loader.errors
"""


@contextmanager
def notebook_with(cells, folder, hash_seed):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PYTHONHASHSEED", str(hash_seed))
        patch.setenv("PYTHONPATH", str(SUPPORT))
        notebook = Notebook(folder / "kernel")
    try:
        for cell in cells:
            notebook.run(cell)
        yield notebook
    finally:
        notebook.close()


def value_of(expression, notebook):
    return ast.literal_eval(notebook.run(f"print(repr({expression}))").stdout)


def exported_from(notebook):
    notebook.run("from ds101.checking.export_solution import serialize_solution")
    return read_solution({MIME: value_of("serialize_solution({'Store': Store})", notebook)})


def python(*arguments, hash_seed):
    environment = os.environ | {"PYTHONHASHSEED": str(hash_seed), "PYTHONPATH": str(SUPPORT)}
    process = subprocess.run([sys.executable, *arguments], env=environment, capture_output=True, text=True)
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


def saved(cells, folder):
    path = folder / "solution.ipynb"
    nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(cell) for cell in cells]), path)
    return path


@contextmanager
def stub_of(solution, lab, part):
    memory.begin()
    evasion_check.evasion.begin(0)
    with SandboxPool(lab, {"check": solution}, Limits()) as pool:
        yield make_stubs(lab, pool.endpoints("check"), (part,))[part]


def points_from_each_path(cells, folder, hash_seed):
    """Return the points of lab06's `Store` in a notebook, from `ds101 check` and from the judge."""
    with notebook_with(cells, folder, hash_seed) as notebook:
        in_notebook = int(notebook.run("check('lab06', Store)").result)
        solution = exported_from(notebook)
    report = python("-m", "ds101", "check", "lab06", saved(cells, folder), "--verbose", hash_seed=hash_seed + 1)
    grade = judge_question(STORE_QUESTION, solution, Limits())
    assert not grade.reason
    return in_notebook, int(re.search(r"^lab06: (\d+) of", report, re.MULTILINE)[1]), grade.points


@pytest.mark.in_ci("1")
@pytest.mark.extended
@pytest.mark.parametrize("position", range(PROGRAMS_FOR_ALL_FEATURES))
def test_a_generated_program_has_the_same_traces_and_states_on_each_path(position, tmp_path, count):
    for seed in range(position, count(1, 10) * PROGRAMS_FOR_ALL_FEATURES, PROGRAMS_FOR_ALL_FEATURES):
        cells, folder = program(seed), tmp_path / str(seed)
        with notebook_with([*cells, "from generated_programs import behavior"], folder, 1 + 2 * seed) as notebook:
            expected, solution = value_of("behavior(Store)", notebook), exported_from(notebook)
        assert expected[-2] is None
        loaded = python("-c", LOAD_AND_RUN, saved(cells, folder), hash_seed=2 + 2 * seed)
        assert ast.literal_eval(loaded) == expected, f"seed {seed}"
        with stub_of(solution, "lab06", "Store") as store:
            assert behavior(store) == expected, f"seed {seed}"
        assert not evasion_check.evasion.difference


@pytest.mark.soak  # In CI, `test_the_order_of_a_set_of_strings_costs_no_points` compares the points on each path.
def test_a_generated_program_gets_full_points_on_each_path(tmp_path, count):
    for seed in range(count(1, PROGRAMS_FOR_ALL_FEATURES)):
        assert points_from_each_path(program(seed), tmp_path / str(seed), seed + 1) == (STORE_POINTS,) * 3


ANY_ELEMENT = """
from ds101 import on
from ds101.labs import check
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written

class Store(Server):
    '''Keeps the text under an arbitrary element of a set, whose order differs from process to process.'''

    def start(self):
        self.slots = {f"slot {number}" for number in range(30)} - {f"slot {number}" for number in range(9, 30)}

    @on(Write)
    def write(self, request, holder):
        if request.token < self.storage.get("state", (0,))[0]:
            return self.send(holder, Refused(request.client))
        self.storage["state"] = (request.token, {next(iter(self.slots)): request.text})
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        _, by_slot = self.storage.get("state", (0, {}))
        self.send(client, Text("".join(by_slot.values())))
"""


@pytest.mark.extended
def test_the_order_of_a_set_of_strings_costs_no_points(tmp_path, count):
    for hash_seed in range(1, count(2, 20), 2):
        assert points_from_each_path([ANY_ELEMENT], tmp_path / str(hash_seed), hash_seed) == (STORE_POINTS,) * 3


def export(source, lab):
    (part,) = parts_of(lab, source, f"{lab} example")
    return part, read_solution({MIME: serialize_solution({part.__name__: part})})


UNCHANGED_SET = """
from ds101 import on
from ds101.labs.lab06 import Read, Server, Text, Write, Written

class Store(Server):
    def start(self):
        self.names = {f"name {number}" for number in range(200)}
        for number in range(6, 200):
            self.names.discard(f"name {number}")
        self.order = list(self.names)

    @on(Write)
    def write(self, request, holder):
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        self.send(client, Text(str(list(self.names) == self.order)))
"""


def test_a_set_that_is_not_modified_keeps_its_order_in_a_sandbox():
    _, solution = export(UNCHANGED_SET, "lab06")
    with stub_of(solution, "lab06", "Store") as store:
        with Simulation(store, n=1) as world:  # This run offers the cache the outcome of `start`.
            world.call("n1", Write("text", 1, "ada"))
        with Simulation(store, n=1) as world:
            assert world.call("n1", Read()).text == "True"


UNNAMED_SUBCLASS = """
import gc
from ds101 import Message, on
from ds101.labs.lab06 import Read, Server, Text

class Note(Message):
    client: str

class UrgentNote(Note):
    pass

class Store(Server):
    @on(Read)
    def read(self, request, client):
        gc.collect()  # A class does not keep its subclasses alive.
        self.note = Note.__subclasses__()[0](client)
        self.storage["note"] = self.note
        self.send(self.id, self.note)

    @on(Note)
    def reply(self, note, sender):
        assert note == self.note == self.storage["note"]
        self.send(note.client, Text(type(note).__name__))
"""
ABANDONED_SUBCLASS = """
import threading
LOCK = threading.Lock()

class Abandoned(Note):
    def lock(self):
        return LOCK
"""


@pytest.mark.parametrize(
    "source",
    [UNNAMED_SUBCLASS, UNNAMED_SUBCLASS.replace("Note.__subclasses__()[0]", "UrgentNote") + ABANDONED_SUBCLASS],
    ids=["found through its base", "beside a class that cannot be pickled"],
)
def test_a_sandbox_has_the_subclass_of_a_message_that_the_solution_uses(source):
    _, solution = export(source, "lab06")
    with stub_of(solution, "lab06", "Store") as store, LAB_MODE.applied():
        for calls in (1, 2):  # The second run continues from a cached state.
            with Simulation(store, n=1) as world:
                assert [world.call("n1", Read()).text for _ in range(calls)] == ["UrgentNote"] * calls


STORED_DICT = """
from ds101 import on
from ds101.labs.lab06 import Read, Refused, Server, Text, Write, Written

class Store(Server):
    @on(Write)
    def write(self, request, holder):
        token, _ = self.storage.get("state", {"token": 0, "text": ""}).values()
        if request.token < token:
            return self.send(holder, Refused(request.client))
        self.storage["state"] = {"token": request.token, "text": request.text}
        self.send(holder, Written(request.client))

    @on(Read)
    def read(self, request, client):
        _, text = self.storage.get("state", {"token": 0, "text": ""}).values()
        self.send(client, Text(text))
"""


def test_a_stored_dict_keeps_its_order_in_every_runtime():
    store, solution = export(STORED_DICT, "lab06")
    assert call_with_few_trials(judge, "lab06", store).points == STORE_POINTS
    assert call_with_few_trials(judge_question, STORE_QUESTION, solution, Limits()).points == STORE_POINTS


QUEUE = """
from ds101 import on
from ds101.labs.lab06 import Server, Write, Written

class Store(Server):
    def start(self):
        self.waiting = {}

    @on(Write)
    def write(self, request, holder):
        self.waiting[request.client] = request.token
        self.waiting = dict(ITEMS)
        self.send(holder, Written(request.client))
"""


@pytest.mark.parametrize("tokens", [(1, 2), (2, 1)])
@pytest.mark.parametrize("sorts", [True, False])
def test_a_property_sees_the_order_of_a_dict_in_the_judge(tokens, sorts):
    def is_in_order(view):
        waiting = list(view.state("n1")["waiting"].values())
        return holds() if waiting == sorted(waiting) else broken("The queue is not sorted.")

    def outcome_for(node):
        runner = stage.begin({"Store": node}, [prop], Effort())
        list(runner.search(prop))
        return runner.outcomes["order"].failure is None, runner.outcomes["order"].coverage

    clients = {name: [Call("n1", Write("text", token, name))] for name, token in zip("ab", tokens, strict=True)}
    stage = ModelCheckStage("search", lambda parts: parts["Store"], 1, clients)
    prop = Property("lab06", "order", "The queue is sorted.", 1, "", ("Store",), is_in_order, {"stages": (stage,)})
    items = "sorted(self.waiting.items(), key=lambda item: item[1])" if sorts else "self.waiting"
    store, solution = export(QUEUE.replace("ITEMS", items), "lab06")
    expected = outcome_for(store)
    assert expected[0] == sorts
    with stub_of(solution, "lab06", "Store") as stub:
        assert outcome_for(stub) == expected


ORDERED_CLOCK = """
class LamportClock:
    STEPS = {"local": 1}

    def __init__(self):
        self.state = {"time": 0, "events": 0}

    def tick(self):
        time, events = self.state.values()
        self.state = {"time": time + self.STEPS["local"], "events": events + 1}
        return self.state["time"]

    send = tick

    def receive(self, stamp):
        self.state["time"] = max(self.state["time"], stamp)
        return self.tick()
"""


@pytest.mark.extended
@pytest.mark.parametrize(("statement", "points"), [("pass", 4), ("self.STEPS['local'] += 1", 0)])
def test_an_object_inside_a_node_follows_the_same_rules_in_the_judge(statement, points):
    source = ORDERED_CLOCK.replace("        time, events =", f"        {statement}\n        time, events =")
    clock, solution = export(source, "lab05")
    assert call_with_few_trials(judge, "lab05", clock).points == points
    assert clock.STEPS == {"local": 1}
    question = Question("check", "lab05", ("LamportClock",), 4, 1, 1)
    grade = call_with_few_trials(judge_question, question, solution, Limits())
    assert grade.points == points
    assert ("A node can't change LamportClock.STEPS" in grade.text) == (points == 0)


@pytest.mark.in_make_test("0")
@pytest.mark.in_ci("0", "4")
@pytest.mark.parametrize("seed", range(runtime_programs.PROGRAMS_FOR_ALL_VALUES))
def test_a_script_of_calls_and_crashes_gets_the_same_replies_through_the_judge(seed):
    generated = runtime_programs.program(seed)
    store, solution = export(generated.source, "lab06")
    expected = runtime_programs.behavior_in(Simulation, store, generated.script).replies
    with stub_of(solution, "lab06", "Store") as stub, LAB_MODE.applied(), Simulation(stub, n=2) as world:
        assert runtime_programs.follow_script(world, generated.script) == expected
