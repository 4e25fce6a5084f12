"""A notebook without a browser, which runs cells in a real kernel and collects each cell's output."""

import os
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from queue import Empty
from tempfile import TemporaryDirectory
from typing import Any

import psutil
from jupyter_client.manager import KernelManager
from survivors import TIMEOUT, eventually, is_alive, refuses, survivors

ANSI_COLORS = re.compile(r"\x1b\[[0-9;]*m")


@dataclass
class Failure:
    """The exception that ended a cell, as the notebook shows it."""

    name: str
    value: str
    traceback: list[str]


@dataclass
class Cell:
    """The output and status of an executed cell."""

    number: int = 0
    """The execution count, as in `In [3]`."""
    stdout: str = ""
    stderr: str = ""
    result: str | None = None
    failure: Failure | None = None
    busy: bool = True


class Notebook:
    """A dedicated kernel with a private folder for temporary files."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.temporary = folder, folder / "tmp"
        self.temporary.mkdir(parents=True)
        environment = {"TMPDIR": str(self.temporary), "IPYTHONDIR": str(folder / "ipython")}
        self.cells: dict[str, Cell] = {}
        # A restarted kernel reuses its TCP ports, which another process may have taken by then. IPC sockets avoid that.
        self.sockets = TemporaryDirectory(prefix="k")  # A socket's path is limited to 107 bytes, so keep it short.
        self.manager = KernelManager(
            kernel_name="python3", connection_file=str(folder / "connection.json"),
            transport="ipc", ip=f"{self.sockets.name}/k",
        )  # fmt: skip
        self.manager.start_kernel(
            env=os.environ | environment, cwd=str(folder), extra_arguments=["--IPKernelApp.log_level=40"]
        )
        self.client = self.manager.blocking_client()
        self.client.start_channels()
        try:
            self._wait()
        except BaseException:  # The caller has no reference yet, so it cannot clean up.
            self.close()
            raise

    def _wait(self) -> None:
        """Wait until the kernel answers and its output channel is connected.

        On a busy machine, the output channel connects later than the reply channel, and earlier output is lost.
        """
        self.client.wait_for_ready(TIMEOUT)
        request_ids: set[str] = set()
        assert eventually(lambda: self._receives_output(request_ids))

    def _receives_output(self, request_ids: set[str]) -> bool:
        """Send another request, and return whether output arrives for it or, on a slow kernel, for an earlier one."""
        request_ids.add(self.client.kernel_info())
        try:
            while self.client.get_iopub_msg(timeout=0.2)["parent_header"].get("msg_id") not in request_ids:
                pass
        except Empty:
            return False
        return True

    def run(self, source: str) -> Cell:
        """Run a cell, and assert that it succeeds without writing to standard error."""
        cell = self.finish(self.begin(source))
        assert cell.failure is None, "\n".join(cell.failure.traceback)
        assert cell.stderr == ""
        return cell

    def fail(self, source: str) -> Failure:
        """Run a cell that must fail."""
        return self.failed(self.begin(source))

    def failed(self, cell: Cell) -> Failure:
        """Wait for a cell that must fail, and return its failure."""
        self.finish(cell)
        assert cell.failure is not None
        assert cell.stderr == ""
        return cell.failure

    def begin(self, source: str, **metadata: object) -> Cell:
        """Start a cell without waiting for it."""
        content = {"code": source, "silent": False, "allow_stdin": True, "stop_on_error": not metadata}
        request = self.client.session.msg("execute_request", content, metadata=metadata)
        self.client.shell_channel.send(request)
        return self.cells.setdefault(request["header"]["msg_id"], Cell())

    def finish(self, cell: Cell) -> Cell:
        """Wait until the cell has ended."""
        return self.read_until(cell, lambda: not cell.busy)

    def read_until(self, cell: Cell, condition: Callable[[], object]) -> Cell:
        """Add the kernel's output to the cells that it belongs to, until the condition is true."""
        while not condition():
            assert cell.busy, f"the cell ended too soon: {cell}"
            message = self.client.get_iopub_msg(timeout=TIMEOUT)
            owner = self.cells.setdefault(message["parent_header"].get("msg_id", ""), Cell())
            self._show(owner, message["header"]["msg_type"], message["content"])
        return cell

    def _show(self, cell: Cell, kind: str, content: dict) -> None:
        if kind == "stream" and content["name"] == "stdout":
            cell.stdout += content["text"]
        elif kind == "stream":
            cell.stderr += content["text"]
        elif kind == "execute_input":
            cell.number = content["execution_count"]
        elif kind == "execute_result":
            cell.result = content["data"]["text/plain"]
        elif kind == "error":
            lines = "\n".join(ANSI_COLORS.sub("", part) for part in content["traceback"]).splitlines()
            cell.failure = Failure(content["ename"], content["evalue"], lines)
        elif kind == "status" and content["execution_state"] == "idle":
            cell.busy = False

    def interrupt(self, cell: Cell) -> None:
        """Interrupt a running cell, as the notebook's stop button does."""
        assert cell.busy
        self.manager.interrupt_kernel()
        assert self.failed(cell).name == "KeyboardInterrupt"

    def restart(self) -> None:
        """Restart the kernel."""
        self.manager.restart_kernel()
        self._wait()

    @property
    def process(self) -> psutil.Process:
        """The kernel's own process."""
        return psutil.Process(self.manager.provisioner.pid)

    def ports(self) -> set[int]:
        """Return the ports on which the kernel and its descendants listen."""
        processes = [self.process, *self.process.children(recursive=True)]
        return {
            link.laddr.port
            for process in processes
            for link in _connections(process)
            if link.status == psutil.CONN_LISTEN
        }

    def close(self) -> None:
        """Shut down the kernel if it is still running."""
        self.client.stop_channels()
        if self.manager.has_kernel:
            self.manager.shutdown_kernel(now=True)
        self.sockets.cleanup()


def _connections(process: psutil.Process) -> Any:
    """Return the TCP connections of a process, or an empty list if it has just exited."""
    try:
        return process.net_connections("tcp")
    except psutil.NoSuchProcess:
        return []


@contextmanager
def notebook_in(folder: Path) -> Iterator[Notebook]:
    notebook = Notebook(folder)
    try:
        yield notebook
    finally:
        notebook.close()


class Resources:
    """A snapshot of the processes and ports that a cluster and its kernel must not leave behind.

    Create it while the cluster is running. `own_ports` are the ports that the kernel had before the cluster started.
    """

    def __init__(self, notebook: Notebook, own_ports: set[int], nodes: int) -> None:
        self.temporary = notebook.temporary
        self.kernel, self.started = notebook.process, notebook.process.children(recursive=True)
        self.nodes = [process for process in self.started if is_alive(process) and process.ppid() != self.kernel.pid]
        assert len(self.nodes) == nodes
        self.ports = notebook.ports() - own_ports
        assert len(self.ports) > nodes

    def assert_cluster_cleaned_up(self) -> None:
        assert survivors(self.nodes) == []
        assert eventually(lambda: all(map(refuses, self.ports)))
        assert list(self.temporary.iterdir()) == []

    def assert_kernel_cleaned_up(self) -> None:
        assert survivors([self.kernel, *self.started]) == []
        self.assert_cluster_cleaned_up()
