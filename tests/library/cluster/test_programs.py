"""Clusters in different kinds of program: scripts with and without a main guard, modules, pipes, tests and forks."""

import subprocess
import sys
import textwrap

import pytest

pytestmark = pytest.mark.cluster

NODES = """
import enum, math
from dataclasses import dataclass
from ds101 import Cluster, Message, Node, Timer, on

class Mood(enum.Enum):
    CALM = 1

@dataclass
class Entry:
    text: str

RATE = 2

def twice(number):
    return math.floor(number * RATE)

class Ask(Message):
    number: int
    mood: Mood = Mood.CALM

class Answer(Message):
    number: int
    by: str
    entries: "list[Entry]"

class Clerk(Node):
    @on(Ask)
    def answer(self, request, client):
        self.send(client, Answer(twice(request.number), self.id, [Entry(request.mood.name)]))
"""

USE = """
with Cluster(Clerk, n=2) as world:
    print(world.call("n2", Ask(21)))
"""

ANSWER = "Answer(number=42, by='n2', entries=[Entry(text='CALM')])\n"


def run(directory, *arguments, text=""):
    """Run Python, assert that it succeeds without writing to standard error, and return its standard output."""
    result = subprocess.run(
        [sys.executable, *arguments], cwd=directory, input=text, capture_output=True, text=True, timeout=60, check=False
    )
    assert (result.returncode, result.stderr) == (0, ""), result.stdout
    return result.stdout


def test_a_script_where_processes_are_not_forked(tmp_path, monkeypatch):
    monkeypatch.setenv("DS101_START_METHOD", "spawn")
    use = USE.replace(
        "21)))", "21)))\n    world.crash('n1')\n    world.restart('n1')\n    print(world.call('n1', Ask(1)).number)"
    )
    (tmp_path / "script.py").write_text(NODES + use, encoding="utf-8")
    assert run(tmp_path, "script.py") == f"{ANSWER}2\n"


def test_a_script_with_a_main_guard(tmp_path):
    guarded = f"{NODES}\nif __name__ == '__main__':\n{textwrap.indent(USE, '    ')}"
    (tmp_path / "script.py").write_text(guarded, encoding="utf-8")
    assert run(tmp_path, "script.py") == ANSWER


def test_a_program_from_a_pipe_or_a_command_line(tmp_path):
    assert run(tmp_path, "-", text=NODES + USE) == ANSWER
    assert run(tmp_path, "-c", NODES + USE) == ANSWER


def test_nodes_from_a_module_beside_the_script(tmp_path):
    (tmp_path / "clerks.py").write_text(NODES, encoding="utf-8")
    (tmp_path / "script.py").write_text(f"from clerks import *\n{USE}", encoding="utf-8")
    assert run(tmp_path, "script.py") == ANSWER
    assert run(tmp_path, "-m", "script") == ANSWER


def test_node_classes_defined_in_a_function_keep_their_closures(tmp_path):
    script = """
    from ds101 import Cluster, Message, Node, on

    class Ask(Message):
        pass

    class Answer(Message):
        text: str

    def clerk(name):
        class Clerk(Node):
            @on(Ask)
            def answer(self, _, client):
                self.send(client, Answer(name))
        return Clerk

    with Cluster({"a": clerk("Ada"), "b": clerk("Bob")}) as world:
        print(world.call("a", Ask()).text, world.call("b", Ask()).text)
    """
    assert run(tmp_path, "-c", textwrap.dedent(script)) == "Ada Bob\n"


def test_a_users_own_pytest_test(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    (tmp_path / "test_clerks.py").write_text(
        f"{NODES}\ndef test_it(capsys):\n{textwrap.indent(USE, '    ')}", encoding="utf-8"
    )
    output = run(tmp_path, "-m", "pytest", "-q", "-p", "no:cacheprovider", "test_clerks.py")
    assert "1 passed" in output


@pytest.mark.needs("posix")
def test_the_parent_and_the_child_of_a_fork_can_each_run_a_cluster(tmp_path):
    script = f"""{NODES}
import os
with Cluster(Clerk, n=1) as world:
    before = world.call("n1", Ask(1)).number
    child = os.fork()
    if child == 0:
        with Cluster(Clerk, n=1) as other:
            os._exit(other.call("n1", Ask(2)).number)
    _, status = os.waitpid(child, 0)
    print(before, os.waitstatus_to_exitcode(status), world.call("n1", Ask(3)).number)
"""
    assert run(tmp_path, "-W", "ignore::DeprecationWarning", "-c", script) == "2 4 6\n"


@pytest.mark.needs("posix")
def test_a_forked_child_can_neither_use_nor_close_its_parents_cluster(tmp_path):
    script = f"""{NODES}
import os, sys
from ds101 import Mistake
with Cluster(Clerk, n=1) as world:
    child = os.fork()
    if child == 0:
        for use in (lambda: world.call("n1", Ask(1)), lambda: world.state("n1"), lambda: world.trace):
            try:
                use()
            except Mistake as mistake:
                print(mistake, flush=True)
        world.close()
        sys.exit()  # This leaves the with block and releases the cluster.
    os.waitpid(child, 0)
    print(world.call("n1", Ask(3)).number)
"""
    error = "This cluster belongs to the parent process and cannot be used after a fork. Create a new one here.\n"
    assert run(tmp_path, "-W", "ignore::DeprecationWarning", "-c", script) == 3 * error + "6\n"


def test_the_output_of_nodes_goes_to_standard_output_with_their_names(tmp_path):
    script = NODES.replace("self.send(", "print('asked by', client)\n        self.send(") + USE
    shown = run(tmp_path, "-c", script).splitlines(keepends=True)
    assert sorted(shown) == sorted(["n2 | asked by c1.1\n", ANSWER])  # The reply may overtake the output.


def test_a_program_with_an_open_cluster_and_a_paused_node_exits_with_its_own_exit_code(tmp_path):
    script = f"{NODES}\nworld = Cluster(Clerk, n=2)\nworld.pause('n1')\nraise SystemExit(3)"
    result = subprocess.run(
        [sys.executable, "-c", script], cwd=tmp_path, capture_output=True, text=True, timeout=60, check=False
    )
    assert (result.returncode, result.stdout, result.stderr) == (3, "", "")
