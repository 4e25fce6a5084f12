"""A replay line keeps its meaning in a process whose sets have another order."""

import os
import subprocess
import sys

import pytest

PROGRAM = """
import sys
from ds101 import Call, Message, Node, on
from ds101.trials import Counterexample, Trial, first_failure

class Ask(Message):
    pass

class Choice(Message):
    name: str

class Chooser(Node):
    @on(Ask)
    def choose(self, _, client):
        self.send(client, Choice(next(iter(CHOOSE(set(self.peers))))))

def avoids_the_dead_node(run):
    return all(operation.reply != Choice(DEAD) for operation in run.history)

CHOOSE = sorted if "sorted" in sys.argv else list
trial = Trial(9, workload={"ada": [Call("n1", Ask())]})
if len(sys.argv) == 1:
    DEAD = trial.run(Chooser).history[0].reply.name
    print(DEAD, Counterexample.of(trial, Chooser, avoids_the_dead_node).line())
    print(first_failure(Chooser, avoids_the_dead_node, [trial]).replay_line())
else:
    DEAD = sys.argv[1]
    replayed = Counterexample.replay(sys.argv[2], Chooser, avoids_the_dead_node)
    assert type(replayed.run.history[0].reply) is Choice
    print(replayed.explain().verdict.value, replayed.line())
"""


@pytest.fixture
def run(tmp_path):
    (tmp_path / "program.py").write_text(PROGRAM, encoding="utf-8")

    def run_under(hash_seed, *arguments):
        environment = os.environ | {"PYTHONHASHSEED": str(hash_seed)}
        command = [sys.executable, tmp_path / "program.py", *arguments]
        return subprocess.check_output(command, env=environment, text=True).split()

    return run_under


def test_a_line_records_its_hash_seed_and_fails_under_any_other(run):
    dead, line, *replay_code = run(77)
    assert line.endswith(".77")
    assert line in " ".join(replay_code)
    for hash_seed in (5, "random"):
        assert run(hash_seed, dead, line) == ["broken", line]
    assert run(5, "no node", line)[0] == "holds"


def test_a_line_keeps_its_hash_seed_if_it_also_fails_under_one_that_python_chose(run):
    _, line, *_ = run(77)
    assert run("random", "n2", line, "sorted") == ["broken", line]


@pytest.mark.slow
def test_a_line_without_a_hash_seed_is_tried_under_the_graders(run):
    dead, line, *_ = run(0)
    assert run(5, dead, line.removesuffix(".0"))[0] == "broken"


@pytest.mark.slow
def test_a_line_without_a_hash_seed_holds_only_if_the_order_does_not_matter(run):
    _, line, *_ = run("random")
    assert "." not in line
    assert run(5, "no node", line)[0] == "inconclusive"
    assert run(5, "no node", line, "sorted")[0] == "holds"


@pytest.mark.parametrize(("setting", "expected"), [({}, "0"), ({"PYTHONHASHSEED": "9"}, "9")])
def test_the_check_command_uses_the_graders_hash_seed_unless_the_user_chose_one(tmp_path, setting, expected):
    solution = tmp_path / "solution.py"
    solution.write_text(
        "import pathlib\npathlib.Path(__file__).with_name('hash').write_text(str(hash('n1')))\n", encoding="utf-8"
    )
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONHASHSEED"}
    subprocess.run([sys.executable, "-m", "ds101", "check", "lab01", solution], env=environment | setting, check=False)
    command = [sys.executable, "-c", "print(hash('n1'), end='')"]
    wanted = subprocess.check_output(command, env=environment | {"PYTHONHASHSEED": expected}, text=True)
    assert (tmp_path / "hash").read_text(encoding="utf-8") == wanted
