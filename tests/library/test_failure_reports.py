"""A search says what it did not test, and its failure explains itself in a script and in pytest."""

import os
import subprocess
import sys
import threading
from dataclasses import replace
from random import Random

import pytest

from ds101 import Call, Message, Mistake, Node, Simulation, Timer, Verdict, explore, on
from ds101.draw import steps_of
from ds101.processes import progress
from ds101.trials import System, TrialGenerator, fault_types, first_failure


class Put(Message):
    pass


class Get(Message):
    pass


class Done(Message):
    pass


class Tick(Timer):
    count: int


class NeverReads(Node):
    @on(Put)
    def put(self, put, client):
        if self.id == "n1":
            self.send(client, Done())

    @on(Get)
    def get(self, get, client):
        pass


def trials_of(*requests):
    operations = [lambda turn, request=request: request for request in requests]
    system = System(nodes=1, unit=0.1, operations=operations, max_operations=10)
    return TrialGenerator(lambda random: system, 15)(Random(1))


def adaptive_client():
    yield Call("n1", Put())
    yield Call("n1", Get())


@pytest.mark.parametrize(
    "clients",
    [
        {"ada": [Call("n1", Put()), Call("n1", Get())]},
        {"ada": adaptive_client},
        {"ada": [Call("n1", Put())], "bob": [Call("n2", Put()), Call("n1", Get())]},
    ],
    ids=["list", "generator", "never sent"],
)
def test_a_search_names_the_type_of_request_that_never_completed(clients):
    result = explore(NeverReads, 2, clients=clients, network="fifo", invariants=lambda view: True)
    assert result.verdict is Verdict.INCONCLUSIVE
    assert result.evidence.unanswered == ("Get",)
    assert "no Get request completed" in result.why


def test_a_request_that_completed_before_the_start_of_a_search_counts():
    class Reads(NeverReads):
        def get(self, get, client):
            self.send(client, Done())

    start = "ada.invoke ada>n1.Put n1>ada.Done"
    assert explore(Reads, 1, clients={"ada": adaptive_client}, network="fifo", start=start)


def test_trials_name_the_type_of_request_that_never_completed():
    found = first_failure(NeverReads, lambda run: True, trials_of(Put(), Get()))
    assert found.verdict is Verdict.INCONCLUSIVE
    assert found.evidence.unanswered == ("Get",)
    assert "No Get request completed" in repr(found)


def test_trials_do_not_blame_the_protocol_for_an_unsupported_attribute():
    class Locking(NeverReads):
        def start(self):
            self.lock = threading.Lock()

    with pytest.raises(Mistake, match=r"self\.lock holds a lock"):
        first_failure(Locking, lambda run: True, trials_of(Put()))


def nothing_is_done(run):
    """No request is ever done."""
    return not run.sent(Done)


def test_the_text_of_a_failure_has_the_property_the_reason_and_a_replay_line_that_runs():
    found = first_failure(NeverReads, nothing_is_done, trials_of(Put()))
    assert "No request is ever done. nothing_is_done returned False." in repr(found)
    text = str(found)
    assert "No request is ever done." in text
    assert "nothing_is_done returned False." in text
    imports, _, call = text.partition("Replay:  ")[2].splitlines()[0].rpartition("; ")
    names = {}
    exec(imports, names)
    assert eval(call, names).trial == found.trial


SYSTEM = System(nodes=2, unit=0.1, operations=[lambda turn: Put()], servers=["n1"], max_operations=10)


def few_are_done(run):
    return len(list(run.sent(Done))) < 3


@pytest.mark.parametrize("system", [SYSTEM, lambda random: SYSTEM], ids=["system", "function"])
def test_a_system_stands_for_a_hundred_trials_with_a_fixed_seed(system):
    trials = TrialGenerator(lambda random: SYSTEM, 100)(Random(1))
    assert (
        first_failure(NeverReads, few_are_done, system).trial == first_failure(NeverReads, few_are_done, trials).trial
    )
    assert first_failure(NeverReads, lambda run: True, system).tried == 100


def test_only_the_report_for_pytest_runs_the_nodes_again():
    runs = []
    found = first_failure(NeverReads, lambda run: runs.append(run) or few_are_done(run), SYSTEM)
    assert "Replay:" in str(found)
    assert len(runs) == found.tried
    assert found.__ds101_failure__().count("Done()") == 3


class Beat(Timer):
    pass


class Heartbeat(Message):
    pass


class Beating(NeverReads):
    def start(self):
        self.set_timer(Beat(), 0.1)

    @on(Beat)
    def beat(self, timer):
        self.broadcast(Heartbeat())
        self.set_timer(timer, 0.1)

    @on(Heartbeat)
    def heartbeat(self, heartbeat, sender):
        pass


def test_the_report_of_a_safety_property_ends_at_the_violation():
    system = replace(SYSTEM, settle=2)
    whole = first_failure(Beating, nothing_is_done, system)
    truncated = first_failure(Beating, nothing_is_done, system, safety=True)
    assert truncated.trial == whole.trial
    assert "Heartbeat" in whole.__ds101_failure__()
    assert "Heartbeat" not in truncated.__ds101_failure__()
    assert "Done()" in truncated.__ds101_failure__()


def test_a_failure_that_does_not_repeat_keeps_its_original_report():
    verdicts = iter([False])
    found = first_failure(NeverReads, lambda run: next(verdicts, True), SYSTEM)
    assert found.__ds101_failure__() == str(found)


def test_each_fault_type_has_its_own_name():
    types = [value for value in vars(fault_types).values() if isinstance(value, fault_types.FaultType)]
    assert len(set(map(repr, types))) == len(types)
    assert repr(fault_types.CRASH_LOOP.among("n1")) == "<fault type: crash loop of n1>"


FAILING_TESTS = '''
from random import Random
from ds101 import Call, Message, Node, explore, on
from ds101.trials import System, TrialGenerator, first_failure

class Ask(Message): pass
class Answer(Message): pass
class Server(Node):
    @on(Ask)
    def ask(self, ask, client):
        print("Answering.")
        self.send(client, Answer())

def is_silent(run):
    """The server never answers."""
    assert not run.sent(Answer), "It answered."
    return True

def trials():
    return TrialGenerator(lambda random: System(nodes=1, unit=0.1, operations=[lambda turn: Ask()]), 10)(Random(1))

def test_expression():
    assert first_failure(Server, is_silent, trials())

def test_variable():
    result = explore(Server, 1, clients={"ada": [Call("n1", Ask())]}, invariants=is_silent)
    assert result

def test_message():
    found = first_failure(Server, is_silent, trials())
    assert found, str(found)

def test_short_form():
    assert first_failure(Server, is_silent, System(nodes=1, unit=0.1, operations=[lambda turn: Ask()]))

def test_unrelated():
    found = first_failure(Server, is_silent, trials())
    assert 1 == 2
'''


def pytest_output(folder, tests, *options):
    (folder / "test_server.py").write_text(tests, encoding="utf-8")
    command = [sys.executable, "-m", "pytest", "-q", "-rN", *options, "test_server.py"]
    environment = os.environ | {"PYTHONIOENCODING": "utf-8"}
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8").stdout


@pytest.mark.subprocess
def test_pytest_shows_the_whole_report_once_for_each_assertion_on_a_result(tmp_path):
    output = pytest_output(tmp_path, FAILING_TESTS)
    *explained, unrelated = output.split("_ test_")[1:]
    assert len(explained) == 4, output
    for report in explained:
        assert "✗ Violated: The server never answers." in report
        assert "It answered." in report
        assert report.count("ds101 report") == 1
        assert "Ask()" in report.partition("ds101 report")[2]
        # The message of one assertion has the replay line of the trial before shrinking.
        assert report.count("Replay:") == 1 + report.startswith("message")
    assert "Replay:" not in unrelated
    assert "Answering." not in output.partition("FAILURES")[0]


EXPECTED_FAILURES = """
from pathlib import Path
import pytest
from ds101.examples.board import Gate, Read, Terminal
from ds101.trials import System, first_failure

MARKS = {
    "plain": pytest.mark.xfail,
    "strict": pytest.mark.xfail(strict=True),
    "true_condition": pytest.mark.xfail(True, reason="A known bug"),
    "false_condition": pytest.mark.xfail(False, reason="A known bug"),
    "same_error": pytest.mark.xfail(raises=AssertionError),
    "other_error": pytest.mark.xfail(raises=KeyError),
    "marked_late": (),
}

@pytest.mark.parametrize("name", [pytest.param(name, marks=mark) for name, mark in MARKS.items()])
def test_known_bug(name, request):
    def is_silent(run):
        if found is not None:
            Path(f"{name}.shrunk").touch()
        return not run.sent(Gate)

    if name == "marked_late":
        request.applymarker(pytest.mark.xfail)
    found = None
    found = first_failure(Terminal, is_silent, System(nodes=1, unit=0.1, operations=[lambda turn: Read()]))
    assert found
"""


@pytest.mark.subprocess
@pytest.mark.parametrize("options", ["", "--runxfail", "--xfail-tb"])
def test_pytest_shrinks_a_test_that_is_marked_xfail_only_if_it_shows_the_failure(tmp_path, options, monkeypatch):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")  # The other plugins are slow to import.
    shown = {"false_condition", "other_error"}
    if options:
        shown |= {"plain", "strict", "true_condition", "same_error", "marked_late"}
    output = pytest_output(tmp_path, EXPECTED_FAILURES, "-p", "ds101", *options.split())
    assert ("7 failed" if options == "--runxfail" else "2 failed, 5 xfailed") in output
    assert {file.stem for file in tmp_path.glob("*.shrunk")} == shown
    assert output.count("ds101 report") == len(shown)


class Ticker(NeverReads):
    def start(self):
        self.set_timer(Tick(0), 1)

    @on(Tick)
    def tick(self, tick):
        self.log(tick.count)
        self.set_timer(Tick(tick.count + 1), 1)


@pytest.mark.parametrize("requests", [1, 12, 13])
def test_an_abridged_report_keeps_the_requests_or_says_how_to_list_them(requests):
    with Simulation(Ticker, n=1) as world:
        for _ in range(requests):
            world.call("n1", Put())
        world.wait(60)
    rows = steps_of(world.trace)
    assert len(rows) < 60
    assert sum("Put()" in row and row.number is not None for row in rows) == min(requests, 12)
    assert ("trace.text(" in rows[-1]) == (requests > 12)


@pytest.mark.parametrize(
    "search",
    [lambda: explore(Ticker, 1, states=300), lambda: first_failure(NeverReads, lambda run: True, trials_of(Put()))],
    ids=["explore", "first_failure"],
)
@pytest.mark.parametrize("is_terminal", [True, False])
def test_a_search_shows_its_progress_only_on_a_terminal(search, is_terminal, monkeypatch, capsys):
    monkeypatch.setattr(progress, "INITIAL_DELAY", 0)
    monkeypatch.setenv("TTY_COMPATIBLE", str(int(is_terminal)))
    monkeypatch.setenv("TERM", "xterm")
    search()
    assert ("search" in capsys.readouterr().out) == is_terminal
