"""The names in the report of an instructor's lab, which has a given base class, a probe and a harness node."""

import sys
from types import ModuleType

import pytest

from ds101 import Node, on
from ds101.checks.result import broken
from ds101.debugger import record
from ds101.labs import Lab, judge, property_of
from ds101.labs.stages import SimulationStage, judge_in_stages
from ds101.labs.stages.harness.student_view import as_student_sees
from ds101.model.student_state import shown_attributes
from ds101.simulation import Simulation
from ds101.trace import Event, Trace
from ds101.trials import Trial

pytestmark = pytest.mark.usefixtures("brief_analysis")
PACKAGE = "ds101.labs.lab94"
GIVEN = """
from ds101 import Message, Node, Timer, on

BOOTS = "boot_count"

class Job(Message):
    size: int

class Sweep(Timer):
    pass

class Worker(Node):
    __ds101_shown_as__ = {"_finished": "finish"}

    def start(self):
        self.storage[BOOTS] = 1
        self._sweeps = self._finished = self._shared = self.load = 0
        self.set_timer(Sweep(), after=0.01)

    def finish(self):
        self._finished += 1

    @on(Sweep)
    def _sweep(self, timer):
        self._sweeps += 1
        self.tidy()
"""
HARNESS = """
from ds101 import Message, Node, Timer, on
from ds101.labs.lab94 import Job

class Poke(Message):
    secret_field: int

class FeedDue(Timer):
    pass

class Feeder(Node):
    def start(self):
        self.feeds_left = 1
        self.set_timer(FeedDue(), after=0.02)

    @on(FeedDue)
    def feed(self, timer):
        self.feeds_left -= 1
        self.send("n1", Job(3))
        self.send("n1", Poke(7))

def probed(part):
    class Probed(part):
        @on(Poke)
        def answer_poke(self, poke, sender):
            self.pokes_seen = 1
            self.tidy()

    return Probed
"""
HIDDEN = "boot_count _sweep _finished Sweep Poke secret_field FeedDue Feeder feeds_left Probed pokes_seen answer_poke"


@pytest.fixture
def lab(monkeypatch):
    """Return the modules of the lab, which are executed under the names that an instructor's would have."""
    modules = []
    for name, source in ((PACKAGE, GIVEN), (f"{PACKAGE}.harness", HARNESS)):
        module = ModuleType(name)
        monkeypatch.setitem(sys.modules, name, module)
        exec(source, vars(module))
        modules.append(module)
    return modules


def solution(given):
    class Mine(given.Worker):
        def start(self):
            super().start()
            self._mine = self._shared = 0

        def tidy(self):
            self._mine += 1

        @on(given.Job)
        def work(self, job, sender):
            self.load = self.storage["last"] = job.size
            self.finish()

    return Mine


@pytest.fixture
def report(lab, monkeypatch):
    monkeypatch.setattr("ds101.checking.checker.preload", lambda _: None)
    given, harness = lab

    def nodes(parts):
        return {"n1": harness.probed(parts["Mine"]), "n2": harness.Feeder}

    def finishes_nothing(run):
        """No job is finished."""
        return broken("A job was finished.")

    stage = SimulationStage("simulation", nodes, lambda *_: [Trial(None, 1, 0.1)])
    prop = property_of("lab94", points=1, title="idle", hint="Why?", needs=("Mine",), stages=[stage], liveness=True)
    given.LAB = Lab("lab94", "", ("Mine",), judge_in_stages, checks=(prop(finishes_nothing),))
    return judge("lab94", solution(given)).investigated()


def test_no_part_of_a_report_has_a_name_that_belongs_to_the_lab(report):
    result, recording = report.findings[report.first], report.debugger.recording
    events = [(event.type, event.body, event.detail) for event in (*result.trace, *recording.trace)]
    steps = [(step.trigger, step.attributes, step.storage) for step in recording.steps]
    text = f"{result.steps} {result.draw(False)._repr_html_()} {report.debugger.leads_as_text()} {events} {steps}"
    assert "Job(size=3)" in text
    assert "<svg" in text
    assert [name for name in HIDDEN.split() if name in text] == []


def test_a_report_shows_the_private_names_of_the_student_and_the_public_names_of_the_lab(report):
    steps = report.debugger.recording.steps
    assert {name for step in steps for name in step.attributes} == {"_mine", "_shared", "load", "finish"}
    assert {key for step in steps for key in step.storage} == {"last"}


def test_a_crash_point_does_not_quote_a_storage_key_of_the_base_class(lab):
    crashes = [
        Event(key, "crash", 0.0, "n1", 1, detail=f"during Sweep, after storing {key!r}")
        for key in ("boot_count", "last")
    ]
    shown = as_student_sees(Trace(crashes, ["n1"]), "lab94", {"n1": solution(lab[0])})
    assert [event.detail for event in shown] == [
        "during internal timer, after storing internal state",
        "during internal timer, after storing 'last'",
    ]


def test_a_harness_node_shows_only_the_state_of_the_object_that_the_student_wrote():
    class Clock:
        def __init__(self):
            self._time = 4

    node = object.__new__(type("Host", (Node,), {"__module__": PACKAGE}))
    vars(node).update(events=[], _clock=Clock())
    assert shown_attributes(node) == {"_time": 4}


def test_outside_a_lab_a_recording_has_the_private_attributes_of_every_base_class():
    class Base(Node):
        def start(self):
            self._count = 0

    def run():
        with Simulation(type("Derived", (Base,), {}), n=1) as simulation:
            return simulation.trace

    assert list(record(run).steps[0].attributes) == ["_count"]
