"""Clusters in a notebook's kernel: rerunning cells, output, errors, interrupts and cleanup."""

import json

import psutil
import pytest
from kernels import Resources, notebook_in
from survivors import survivors

pytestmark = [pytest.mark.notebook, pytest.mark.cluster, pytest.mark.needs("posix")]

IMPORTS = """\
import enum
import math
from dataclasses import dataclass
from fractions import Fraction as Ratio

from ds101 import Cluster, Message, Node, on
"""

DEFINITIONS = """\
RATE = Ratio(1, 4)

class Mood(enum.Enum):
    CALM = "calm"
    CROSS = "cross"

@dataclass(frozen=True)
class Account:
    owner: str
    euros: int = 0

def interest(account):
    return math.floor(account.euros * RATE)
"""

MESSAGES = """\
class Put(Message):
    owner: str
    euros: int
    mood: Mood = Mood.CALM

class Have(Message):
    euros: int
    mood: Mood
"""

BANK = """\
class Bank(Node):
    def start(self):
        self.account = Account("nobody")

    @on(Put)
    def put(self, request, client):
        self.account = Account(request.owner, request.euros)
        self.send(client, Have(request.euros + interest(self.account), request.mood))
"""

USE = """\
with Cluster(Bank, n=2) as world:
    reply = world.call("n1", Put("Ada", 100, Mood.CROSS))
    account = world.state("n1")["account"]
(reply.euros, reply.mood is Mood.CROSS, account == Account("Ada", 100))
"""

SPEAKER = """\
from ds101 import Cluster, Message, Node, Timer, on

class Say(Message):
    text: str

class SayLater(Message):
    text: str

class Said(Message):
    pass

class Later(Timer):
    text: str

class Speaker(Node):
    def start(self):
        self.spoken = []
        print("here I am")

    @on(Say)
    def say(self, request, client):
        print(request.text)
        self.send(client, Said())

    @on(SayLater)
    def say_later(self, request, client):
        self.set_timer(Later(request.text), after=0)

    @on(Later)
    def speak(self, timer):
        print(timer.text)
        self.spoken.append(timer.text)
"""

FRAGILE = """\
from ds101 import Call, Cluster, Message, Node, NodeError, on

class Divide(Message):
    by: int

class Fragile(Node):
    @on(Divide)
    def divide(self, request, client):
        share = 1 / request.by
"""


@pytest.fixture(scope="module")
def notebook(tmp_path_factory):
    """Provide one kernel for all tests that leave it running."""
    with notebook_in(tmp_path_factory.mktemp("notebook")) as notebook:
        yield notebook


# Cells


def test_definitions_from_other_cells_reach_the_nodes(notebook):
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK):
        notebook.run(cell)
    assert notebook.run(USE).result == "(125, True, True)"


def test_every_cell_can_be_run_again_after_its_classes_were_used(notebook):
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK, USE):
        notebook.run(cell)
    for cell in (USE, BANK, USE, MESSAGES, BANK, USE, DEFINITIONS, MESSAGES, BANK):
        notebook.run(cell)
    assert notebook.run(USE).result == "(125, True, True)"


def test_a_new_cluster_uses_the_latest_classes_and_constants(notebook):
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK, USE):
        notebook.run(cell)
    notebook.run("RATE = Ratio(1, 2)")
    assert notebook.run(USE).result == "(150, True, True)"
    notebook.run(BANK.replace("request.euros +", "-1000 +"))
    assert notebook.run(USE).result == "(-950, True, True)"


def test_an_open_cluster_keeps_working_after_its_class_is_redefined(notebook):
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK, "world = Cluster(Bank, n=1)"):
        notebook.run(cell)
    pids = json.loads(notebook.run("import json; print(json.dumps(world.processes))").stdout)
    before = [psutil.Process(pid) for pid in pids.values()]
    notebook.run("reply, state = world.call('n1', Put('Ada', 8)), world.state('n1')")
    notebook.run(BANK)
    assert notebook.run("world.call('n1', Put('Ada', 8)).euros").result == "10"
    notebook.run("world = Cluster(Bank, n=1)")
    assert notebook.run("world.call('n1', Put('Ada', 8)).euros").result == "10"
    assert survivors(before) == []  # The first cluster has been garbage collected.
    notebook.run("world.close()")


# Printing


def test_a_nodes_output_appears_under_the_current_cell_with_its_name(notebook, count):
    notebook.run(SPEAKER)
    cells = [notebook.run("world = Cluster(Speaker, n=1)")]
    cells += [notebook.run(f"reply = world.call('n1', Say('{number}'))") for number in range(count(30, 300))]
    assert notebook.run("world.close()").stdout == ""
    assert notebook.run("1 + 1").stdout == ""
    assert [cell.stdout for cell in cells] == ["n1 | here I am\n", *(f"n1 | {n}\n" for n in range(len(cells) - 1))]


def test_a_nodes_output_appears_while_the_cell_is_still_waiting(notebook):
    notebook.run(SPEAKER)
    cell = notebook.begin(
        "with Cluster(Speaker, n=1) as world:\n    world.send('n1', SayLater('hello'))\n    world.wait(1000)"
    )
    notebook.read_until(cell, lambda: "n1 | hello\n" in cell.stdout)
    notebook.interrupt(cell)
    assert cell.stdout == "n1 | here I am\nn1 | hello\n"


def test_a_nodes_standard_error_is_shown_as_ordinary_output(notebook):
    notebook.run("import sys\n" + SPEAKER.replace("print(request.text)", "print(request.text, file=sys.stderr)"))
    cell = notebook.run("with Cluster(Speaker, n=1) as world:\n    world.call('n1', Say('oh dear'))")
    assert cell.stdout == "n1 | here I am\nn1 | oh dear\n"


def test_late_output_appears_exactly_once_under_its_own_cell_or_the_next(notebook, count):
    notebook.run(SPEAKER)
    for _ in range(count(5, 100)):
        notebook.run("world = Cluster(Speaker, n=1)")
        cells = [notebook.run("world.send('n1', SayLater('late'))")]
        cells.append(notebook.run("world.wait_until(lambda: world.state('n1')['spoken'])"))
        after = [notebook.run("world.close()"), notebook.run("1 + 1")]
        assert sorted(cell.stdout for cell in cells) == ["", "n1 | late\n"]
        assert [cell.stdout for cell in after] == ["", ""]


def test_output_is_not_lost_when_a_cell_fails_or_its_cluster_closes(notebook):
    notebook.run(SPEAKER)
    block = "with Cluster(Speaker, n=1) as world:\n    world.call('n1', Say('goodbye'))"
    failing = notebook.begin(f"{block}\n    1 / 0")
    assert notebook.failed(failing).name == "ZeroDivisionError"
    assert [failing.stdout, notebook.run(block).stdout] == 2 * ["n1 | here I am\nn1 | goodbye\n"]
    assert notebook.run("2 + 2").stdout == ""


# Errors


CRASH_MESSAGE = "n1 crashed with ZeroDivisionError: division by zero. It happened in cell ["
ERRORS = {
    "a node that crashed": ("Unreachable", "n1 has crashed", "world.crash('n1'); world.call('n1', Divide(1))"),
    "silence": ("Timeout", "n1 did not answer within 0.01 s.", "world.call('n1', Divide(1), timeout=0.01)"),
    "a handler that raises": ("NodeError", CRASH_MESSAGE, "world.call('n1', Divide(0))"),
    "no caller is waiting": ("NodeError", CRASH_MESSAGE, "world.send('n1', Divide(0)); wait_for_crash()"),
    "a chained error": ("Unreachable", "n1 has crashed", "divide_twice()"),
    "a closed cluster": ("ClosedError", "This cluster is closed", "world.close(); world.call('n1', Divide(1))"),
}

HELPERS = """\
import time

def poll(condition):  # Unlike world.wait_until, this does not raise a node's error.
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.005)

def wait_for_crash():
    poll(lambda: not world.processes)

def divide_twice():
    try:
        world.call("n1", Divide(0))
    except NodeError:
        world.call("n1", Divide(0))
"""


@pytest.mark.parametrize("case", ERRORS)
def test_an_error_is_shown_as_one_line_without_a_traceback(notebook, case):
    name, expected, code = ERRORS[case]
    notebook.run(FRAGILE)
    notebook.run(HELPERS)
    failure = notebook.fail(f"with Cluster(Fragile, n=1) as world:\n    {code}")
    assert failure.name == name
    assert failure.value.startswith(expected)
    assert failure.traceback == [f"{name}: {failure.value}"]


@pytest.mark.parametrize("others", [0, 2], ids=["at once", "after other cells"])
def test_a_nodes_exception_names_the_cell_and_the_line(notebook, others):
    cell = notebook.run(FRAGILE)
    for _ in range(others):
        notebook.run(SPEAKER)
    failure = notebook.fail("with Cluster(Fragile, n=1) as world:\n    world.call('n1', Divide(0))")
    line = 1 + FRAGILE.splitlines().index("        share = 1 / request.by")
    assert failure.value.endswith(f"cell [{cell.number}], line {line}, in divide:  share = 1 / request.by")


def test_an_invalid_class_is_reported_in_three_lines_by_the_cell_that_defines_it(notebook):
    notebook.run(FRAGILE)
    cell = notebook.begin("class Wrong(Node):\n    @on(Divide)\n    def divide(self):\n        pass")
    failure = notebook.failed(cell)
    assert failure.name == "Mistake"
    assert failure.traceback == f"Mistake: {failure.value}".splitlines()
    assert len(failure.traceback) == 3
    assert f"cell [{cell.number}], line 3, in divide" in failure.value


# Interrupts


WAITING = """\
import threading

def announce():
    poll(lambda: any(operation.outcome == "open" for operation in world.history))
    print("waiting", flush=True)

with Cluster(Fragile, n=2) as world:
    world.pause("n1")
    threading.Thread(target=announce).start()
    BLOCKING_CALL
"""

BLOCKING_CALLS = {
    "call": "world.call('n1', Divide(1), timeout=1000)",
    "result": "world.start('n1', Divide(1)).result(timeout=1000)",
    "wait": "world.start('n1', Divide(1)); world.wait(1000)",
    "run": "world.run({'ada': [Call('n1', Divide(1))]}, timeout=1000)",
}


@pytest.mark.parametrize("method", BLOCKING_CALLS)
def test_interrupting_a_blocking_call_closes_the_cluster_and_leaves_the_kernel_usable(notebook, method, count):
    notebook.run(FRAGILE)
    notebook.run(HELPERS)
    for _ in range(count(1, 20)):
        own_ports = notebook.ports()
        cell = notebook.begin(WAITING.replace("BLOCKING_CALL", BLOCKING_CALLS[method]))
        notebook.read_until(cell, lambda cell=cell: "waiting" in cell.stdout)
        resources = Resources(notebook, own_ports, nodes=2)
        notebook.interrupt(cell)
        resources.assert_cluster_cleaned_up()
        assert notebook.run("world").result == "Cluster(n1 n2, closed)"
        assert (
            notebook.fail("with Cluster(Fragile, n=1) as world:\n    world.call('n1', Divide(0))").name == "NodeError"
        )


def test_a_cluster_that_is_interrupted_during_startup_leaves_nothing_behind(notebook):
    notebook.run(
        SPEAKER
        + "        \nclass Endless(Speaker):\n    def start(self):\n        print('waiting')\n        while True: pass"
    )
    own_ports = notebook.ports()
    cell = notebook.begin("world = Cluster(Endless, n=1)")
    notebook.read_until(cell, lambda: "waiting" in cell.stdout)
    resources = Resources(notebook, own_ports, nodes=1)
    notebook.interrupt(cell)
    resources.assert_cluster_cleaned_up()


# Restarts


def test_clusters_work_after_a_kernel_restart(notebook):
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK, USE):
        notebook.run(cell)
    notebook.restart()
    assert notebook.fail(USE).name == "NameError"
    for cell in (IMPORTS, DEFINITIONS, MESSAGES, BANK):
        notebook.run(cell)
    assert notebook.run(USE).result == "(125, True, True)"
