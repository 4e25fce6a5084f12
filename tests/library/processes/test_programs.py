"""Spawning processes from notebook cells, scripts, threads and forks."""

import os
import subprocess
import sys
import textwrap

import pytest

pytestmark = pytest.mark.cluster

START_METHODS = ["fork", "spawn"] if hasattr(os, "fork") else ["spawn"]
with_one_start_method = pytest.mark.in_ci(START_METHODS[0])  # Both methods send the same pickle.

CELLS = [
    """
    import math
    from dataclasses import dataclass
    from enum import Enum

    class Color(Enum):
        RED = "red"

    @dataclass(frozen=True)
    class Circle:
        radius: float
        color: Color = Color.RED

    FACTOR = 2
    """,
    """
    def area(circle):
        return FACTOR * math.pi * circle.radius**2
    """,
    """
    from ds101.processes import spawn

    def show(circle):
        print(circle == Circle(1.0), circle.color is Color.RED, round(area(circle), 3))

    with spawn(show, Circle(1.0)) as process:
        process.wait()
    """,
]


@pytest.fixture(params=START_METHODS)
def run(request, tmp_path):
    """Provide a function that runs a program, asserts that it succeeds cleanly, and returns its standard output."""

    def run(text):
        path = tmp_path / "program.py"
        path.write_text(textwrap.dedent(text), encoding="utf-8")
        environment = os.environ | {"DS101_START_METHOD": request.param}
        result = subprocess.run(
            [sys.executable, path], env=environment, capture_output=True, text=True, timeout=60, check=False
        )
        assert (result.returncode, result.stderr) == (0, "")
        return result.stdout

    return run


@with_one_start_method
def test_functools_wrappers_reach_the_process(run):
    out = run("""
        from functools import cache, cached_property, lru_cache, partial, singledispatch, singledispatchmethod
        from ds101.processes import spawn

        @cache
        def fibonacci(n):
            return n if n < 2 else fibonacci(n - 1) + fibonacci(n - 2)

        @singledispatch
        def depth(value):
            return 0

        @depth.register
        def _(value: list):
            return 1 + max(map(depth, value), default=0)

        class Square:
            @cached_property
            def sides(self):
                return fibonacci(4) + 1

            @lru_cache(maxsize=2, typed=True)
            def corners(self):
                return self.sides

            @singledispatchmethod
            def of(self, side):
                return "area"

            @of.register
            def _(self, side: str):
                return "name"

        def show(number):
            square = Square()
            print(number(), depth([[1]]), square.sides, square.corners(), square.of(1), square.of("a"))
            print(Square.corners.cache_parameters())

        with spawn(show, partial(fibonacci, 30)) as process:
            process.wait()
    """)
    assert out == "show | 832040 2 4 4 area name\nshow | {'maxsize': 2, 'typed': True}\n"


@with_one_start_method
def test_typing_constructs_and_a_compiled_struct_reach_the_process(run):
    out = run("""
        import struct
        from collections.abc import Callable
        from typing import Generic, NewType, ParamSpec, TypeVar, TypeVarTuple
        from ds101.processes import spawn

        Name = NewType("Name", str)
        Result, Arguments, Rest = TypeVar("Result"), ParamSpec("Arguments"), TypeVarTuple("Rest")
        HEADER = struct.Struct("!I")

        class Row(Generic[*Rest]):
            pass

        def identity(function: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
            return function

        @identity
        def show(name: Name, row: Row[int, str]):
            print(HEADER.pack(258), Name(name))

        with spawn(show, "n1", Row()) as process:
            process.wait()
    """)
    assert out == "show | b'\\x00\\x00\\x01\\x02' n1\n"


def test_functions_defined_in_cells_reach_the_process_with_the_current_values_of_their_dependencies(run):
    cells = [textwrap.dedent(cell) for cell in [*CELLS, "FACTOR = 3", CELLS[2]]]
    out = run(f"""
for cell in {cells!r}:
    exec(compile(cell, "<cell>", "exec"), globals())
""")
    assert out == "show | True True 6.283\nshow | True True 9.425\n"


def test_a_thread_may_start_a_process_and_wait_for_it(run):
    out = run("""
        import threading
        from ds101.processes import spawn
        def greet():
            print("hello")
        def work():
            with spawn(greet) as process:
                process.wait()
        thread = threading.Thread(target=work)
        thread.start()
        thread.join()
    """)
    assert out == "greet | hello\n"


def test_a_module_next_to_the_script_is_available_in_the_process(run, tmp_path):
    (tmp_path / "helpers.py").write_text("def double(x):\n    return 2 * x\n", encoding="utf-8")
    out = run("""
        from helpers import double
        from ds101.processes import spawn
        def show():
            print(double(21))
        with spawn(show) as process:
            process.wait()
    """)
    assert out == "show | 42\n"


@with_one_start_method
def test_an_exception_names_the_line_of_the_script(run):
    out = run("""
        from ds101.errors import NodeError
        from ds101.processes import spawn
        def divide(x):
            return 1 / x
        try:
            spawn(divide, 0).wait()
        except NodeError as error:
            print(error)
    """)
    assert out == (
        "divide crashed with ZeroDivisionError: division by zero. "
        "It happened in program.py, line 5, in divide:  return 1 / x\n"
    )


@pytest.mark.needs("posix")
def test_a_full_disk_is_not_misreported_as_too_many_processes(run):
    out = run("""
        import resource
        from ds101 import Cluster, Node
        from ds101.errors import LaunchError
        class Idle(Node):
            pass
        resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))  # Every write to a file now fails.
        try:
            Cluster(Idle, n=1)
        except LaunchError as error:
            print(error)
    """)
    assert out.startswith(
        "A node's storage needs a temporary file, but none could be created (No usable temporary directory"
    )
    assert "Free some disk space and try again. Or set TMPDIR" in out


@pytest.mark.needs("posix")
@pytest.mark.filterwarnings("ignore:.*multi-threaded.*:DeprecationWarning")
def test_a_forked_child_leaves_its_parents_processes_alone_and_can_spawn_its_own(run):
    out = run("""
        import os, sys, threading, warnings
        from ds101.processes import spawn
        warnings.simplefilter("ignore")  # Python warns about forking a program with threads, but users do it anyway.
        def nap():
            threading.Event().wait()
        def greet():
            print("hello")
        process = spawn(nap)
        child = os.fork()
        if child == 0:
            with spawn(greet) as own:
                own.wait()
            sys.stdout.flush()
            sys.exit()
        os.waitpid(child, 0)
        print(process.alive, process.pid != 0)
    """)
    assert out == "greet | hello\nTrue True\n"
