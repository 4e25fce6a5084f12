"""No process, port or temporary file is left behind, no matter how a notebook's kernel or its cluster ends.

In each test, one node is running, one is paused, and one is in an infinite loop.
"""

import os
import signal
import textwrap
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from kernels import Notebook, Resources, notebook_in

pytestmark = [pytest.mark.notebook, pytest.mark.cluster, pytest.mark.timeout(600), pytest.mark.needs("posix")]

STUBBORN = """\
import gc
from pathlib import Path
from ds101 import Cluster, Message, Node, on

class Loop(Message):
    marker: str

class Stubborn(Node):
    def start(self):
        self.storage["lives"] = 1

    @on(Loop)
    def loop(self, request, _):
        Path(request.marker).touch()
        while True:
            pass
"""

INJECT_FAULTS = """\
world.pause("n2")
marker = Path("looping").resolve()
world.send("n3", Loop(str(marker)))
world.wait_until(marker.exists, timeout=20)
marker.unlink()
print("ready")
"""

OPEN = f"world = Cluster(Stubborn, n=3)\n{INJECT_FAULTS}"

FAILING = f"""\
with Cluster(Stubborn, n=3) as world:
{textwrap.indent(INJECT_FAULTS, "    ")}
    world.wait_until(Path("continue").exists, timeout=60)
    Path("continue").unlink()
    1 / 0
"""


@pytest.fixture(scope="module")
def notebook(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Notebook]:
    """Provide a kernel for the tests that leave it running."""
    with notebook_in(tmp_path_factory.mktemp("notebook")) as notebook:
        notebook.run(STUBBORN)
        yield notebook


def test_an_exception_inside_the_with_block_closes_the_cluster(notebook, count):
    for _ in range(count(1, 20)):
        own_ports = notebook.ports()
        cell = notebook.begin(FAILING)
        notebook.read_until(cell, lambda cell=cell: "ready" in cell.stdout)
        resources = Resources(notebook, own_ports, nodes=3)
        (notebook.folder / "continue").touch()
        assert notebook.failed(cell).name == "ZeroDivisionError"
        resources.assert_cluster_cleaned_up()


def test_a_garbage_collected_cluster_leaves_nothing_behind(notebook, count):
    for _ in range(count(1, 20)):
        own_ports = notebook.ports()
        notebook.run(OPEN)
        resources = Resources(notebook, own_ports, nodes=3)
        notebook.run("del world; gc.collect()")
        resources.assert_cluster_cleaned_up()


def kill(notebook: Notebook) -> None:
    os.kill(notebook.process.pid, signal.SIGKILL)


def restart(notebook: Notebook) -> None:
    notebook.manager.restart_kernel()


def shut_down(notebook: Notebook) -> None:
    notebook.manager.shutdown_kernel()


# The kernel exits by itself, is interrupted first, or gets no chance to clean up.
@pytest.mark.in_ci("shut_down-between cells", "restart-in a cell", "kill-in a cell")
@pytest.mark.extended
@pytest.mark.parametrize("busy", [False, True], ids=["between cells", "in a cell"])
@pytest.mark.parametrize("end", [restart, shut_down, kill], ids=lambda end: end.__name__)
def test_no_process_survives_when_the_kernel_exits(
    end: Callable[[Notebook], None], busy: bool, tmp_path: Path, count: Callable[[int, int], int]
) -> None:
    for attempt in range(count(1, 20)):
        with notebook_in(tmp_path / str(attempt)) as notebook:
            own_ports = notebook.ports()
            notebook.run(STUBBORN)
            cell = notebook.begin(OPEN + ("world.wait(1000)" if busy else ""))
            notebook.read_until(cell, lambda cell=cell: "ready" in cell.stdout if busy else not cell.busy)
            assert (cell.busy, cell.failure) == (busy, None)
            resources = Resources(notebook, own_ports, nodes=3)
            end(notebook)
            resources.assert_kernel_cleaned_up()
