"""Entering `pdb` at a step, from Python and from `ds101 check`."""

import io
import re
import signal
import subprocess
import sys

import pytest
from gauge_lab import EXPLORED, SIMULATED, Correct, Overwriting, gauge_property, register

from ds101.checking.check_command import check_file
from ds101.checking.saved_counterexamples import IGNORE_SAVED
from ds101.errors import Mistake
from ds101.labs import check, judge
from ds101.labs.specification import Effort

STORE = """\
from ds101 import on
from ds101.labs.lab06 import Read, Server, Write

class Store(Server):
    @on(Write, Read)
    def handle(self, request, sender):
        answer = 6 * 7
        raise LookupError(answer)
"""
CHECK = [sys.executable, "-m", "ds101", "check", "lab06", "solution.py", "--only", "fencing"]


@pytest.fixture
def session(gauge, brief_analysis, monkeypatch, capsys):
    """Return a function that types commands into pdb at the first lead of a failure, and returns the output."""

    def run(node, *commands):
        report = judge("lab96", node).investigated()
        step = next(lead.step for lead in report.debugger.leads if lead.step.event.type == "Reading")
        monkeypatch.setattr(sys, "stdin", io.StringIO("".join(f"{command}\n" for command in commands)))
        check("lab96", node, replay=report.findings["monotonic"].replay, pdb=step.number)
        return step, capsys.readouterr().out

    return run


@pytest.mark.in_ci("simulation", "step-model checker")
@pytest.mark.parametrize("stage", [SIMULATED, EXPLORED], ids=["simulation", "model checker"])
@pytest.mark.parametrize("last", ["c", "q", "n\nn\nn", "s\n" * 9], ids=["continue", "quit", "next", "step"])
def test_pdb_stops_in_the_students_code_at_the_chosen_step(session, stage, last):
    register(gauge_property(stage=stage))
    on_interrupt = signal.getsignal(signal.SIGINT)
    step, output = session(Overwriting, "p 'is', self.number, reading", "n", "p 'now', self.number", last)
    old, new = step.attributes["number"]
    assert f"('is', {old}, {step.trigger})" in output
    assert f"('now', {new})" in output
    assert set(re.findall(r"> .*?(\w+\.py)\(\d+\)", output)) == {"gauge_lab.py"}
    assert "raised" not in output
    assert (sys.gettrace(), signal.getsignal(signal.SIGINT)) == (None, on_interrupt)


def test_the_card_before_pdb_shows_the_recorded_run(session):
    card = session(Overwriting, "c")[1].partition("(Pdb)")[0]
    assert "not recorded" not in card
    assert "State" in card


def test_an_exception_in_the_chosen_step_is_shown(session):
    class Raising(Correct):
        def update(self, reading):
            raise LookupError("where is it?")

    assert session(Raising, "c")[1].endswith("The handler raised LookupError: where is it?\n")


@pytest.mark.parametrize("step", [0, -1, 10_000, "3", 2.0, True])
def test_a_step_that_does_not_exist_is_an_error(gauge, step):
    with pytest.raises(Mistake, match=r"There is no event .* numbered from 1 to \d+"):
        judge("lab96", Overwriting).enter_pdb(step)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"debugger": "solution.py"}, "must end in .html"),
        ({"debugger": "missing/run.html"}, "does not exist"),
        ({"debugger": "folder.html"}, "is a folder"),
        ({"debugger": "run.html", "pdb": 1}, "cannot be used together"),
    ],
)
def test_bad_options_are_refused_before_the_check(tmp_path, options, message):
    (tmp_path / "folder.html").mkdir()
    with pytest.raises(Mistake, match=message):
        check_file(
            "lab06", tmp_path / "solution.py", "", Effort(), **options | {"debugger": tmp_path / options["debugger"]}
        )


@pytest.mark.extended
@pytest.mark.subprocess
def test_the_command_writes_the_debugger_and_enters_pdb_through_a_pipe(tmp_path, monkeypatch):
    def run(*options, keys=""):
        return subprocess.run([*CHECK, *options], cwd=tmp_path, input=keys, capture_output=True, text=True, check=False)

    monkeypatch.delenv(IGNORE_SAVED)
    (tmp_path / "solution.py").write_text(STORE, encoding="utf-8")
    first = run("--debugger", "run.html")
    assert (first.returncode, first.stderr) == (1, "")
    assert "data-tape" in (tmp_path / "run.html").read_text(encoding="utf-8")
    (step,) = re.findall(r"--pdb (\d+) to stop in pdb", first.stdout)
    second = run("--pdb", step, keys="n\np 'answer', answer\nc\n")
    assert (second.returncode, second.stderr) == (1, "")
    assert "-> answer = 6 * 7" in second.stdout
    assert "('answer', 42)" in second.stdout


@pytest.mark.subprocess
def test_a_passing_check_and_judge_do_not_import_the_debugger(tmp_path):
    program = (
        "import sys, gauge_lab; from ds101.labs import check, judge; gauge_lab.register()\n"
        "assert check('lab96', gauge_lab.Correct) == 1\n"
        "assert 'Replay:' in judge('lab96', gauge_lab.Overwriting).text()\n"
        "assert 'ds101.debugger' not in sys.modules"
    )
    subprocess.run(
        [sys.executable, "-c", f"import sys; sys.path[:0] = {sys.path!r}\n{program}"], cwd=tmp_path, check=True
    )
