"""Executing an untrusted notebook in a sandboxed kernel and collecting its outputs.

A cell that raises an exception does not stop the later cells. A cell that takes too long is interrupted. If it ignores
the interrupt, the kernel is killed and no further cells run. Outputs are truncated as they arrive.
"""

import asyncio
import logging
import signal
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import zmq.asyncio
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import AsyncKernelManager
from nbclient.exceptions import DeadKernelError
from nbformat import NotebookNode, v4
from traitlets.config import Config

from autograder.installation import GRADER
from autograder.jobs import Isolation, Limits
from autograder.notebooks.outputs import TRUNCATION_NOTICE, limit_cell, limit_notebook
from autograder.notebooks.parse import read_job
from autograder.sandbox.client import CellOutput, Client
from autograder.sandbox.errors import DOCTOR_HINT, NoSandbox
from autograder.sandbox.folders import Folder
from autograder.sandbox.provisioner import SandboxProvisioner
from ds101.checking.loading.graded_kernel import FORK_SUPERVISOR

GRACE = 20.0  # seconds for an interrupted cell to stop
STARTUP_TIMEOUT = 60  # seconds for a kernel to respond, which normally takes less than one
MAX_MESSAGE_BYTES = 8 << 20  # Larger messages from the kernel are not received.
MAX_QUEUED_MESSAGES = 64
MAX_TOTAL_OUTPUT = 5 << 20  # bytes, for all cells combined
# Runs before the first cell. No user is present, so prompts return "", and debuggers and exit() do nothing.
PRELUDE = """\
__import__("ds101.checking.loading.missing_packages", fromlist="_").install_import_guard()
get_ipython().kernel.raw_input = get_ipython().kernel.getpass = lambda *_, **__: ""
get_ipython().ask_exit = __import__("sys").breakpointhook = __import__("pdb").set_trace = lambda *_, **__: None
"""
KILLED = (-signal.SIGKILL, 128 + signal.SIGKILL)  # bubblewrap reports the second form of this exit status.


@dataclass
class CellRun:
    """What happened in a cell, which its outputs may not show.

    Attributes:
        finished: False if the kernel died in the cell.
        error: Why the cell failed, if it did, as a phrase such as "raised KeyError".
        truncated: True if some of its outputs were discarded.
        timed_out: True if it was interrupted at its time limit.
        exception: The name of the exception that ended it, unless it timed out.
    """

    finished: bool = False
    error: str = ""
    truncated: bool = False
    timed_out: bool = False
    exception: str = ""


@dataclass(frozen=True)
class ExecutedNotebook:
    """The result of running a notebook.

    Attributes:
        notebook: The notebook with its outputs.
        notes: Messages for the student and the instructor about problems during the run.
        kernel_answered: False if the kernel never responded.
        overloaded: True if the run timed out or was killed externally, which suggests that the machine was overloaded.
        runs: The code cells that were reached, by their numbers, which count all cells from 1.
    """

    notebook: NotebookNode
    notes: tuple[str, ...]
    kernel_answered: bool = True
    overloaded: bool = False
    runs: Mapping[int, CellRun] = field(default_factory=dict)


def run_notebook(
    notebook: bytes,
    files: Sequence[tuple[str, bytes]],
    limits: Limits,
    isolation: Isolation = "bubblewrap",
    imports: str = "",
    sources: Mapping[str, str] | None = None,
) -> ExecutedNotebook:
    """Run all cells of a notebook in a new sandboxed kernel.

    This works in any thread, including one with a running event loop. No notebook, however malformed or malicious, can
    make it raise.

    Args:
        notebook: The content of the notebook file.
        files: The files to put in the working directory, as pairs of relative path and content.
        limits: The resource limits.
        isolation: The kind of sandbox to use.
        imports: Code to run before the first cell.
        sources: Code to run in place of some cells, by nbgrader ID. The result has the original code.

    Returns:
        The executed notebook, with notes about any problems.

    Raises:
        NoSandbox: This machine cannot provide that isolation.
    """
    parsed, notes = read_job(notebook)
    kernel_answered, overloaded = True, False
    runs: dict[int, CellRun] = {}
    originals = [cell.source for cell in parsed.cells]
    for cell in parsed.cells:
        cell.source = (sources or {}).get(cell.metadata.get("nbgrader", {}).get("grade_id"), cell.source)
    if any(cell.cell_type == "code" for cell in parsed.cells):
        folder = Folder()
        try:
            _write(files, folder.path)
            run = KernelRun(parsed, folder.path, limits, isolation, imports)
            notes += _run_from_any_thread(run)
            kernel_answered, overloaded, runs = run.kernel_answered, run.overloaded, run.runs
            notes += limit_notebook(parsed, MAX_TOTAL_OUTPUT)
        finally:
            folder.remove()
    for cell, original in zip(parsed.cells, originals, strict=True):
        cell.source = original
    for number, cell_run in runs.items():
        cell_run.truncated |= TRUNCATION_NOTICE in parsed.cells[number - 1].outputs
    return ExecutedNotebook(parsed, tuple(notes), kernel_answered, overloaded, runs)


def _run_from_any_thread(run: KernelRun) -> list[str]:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return asyncio.run(run.execute())
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(asyncio.run, run.execute()).result()


def _write(files: Sequence[tuple[str, bytes]], folder: Path) -> None:
    """Write files into a folder, skipping any whose path would escape it."""
    for name, content in files:
        path = folder / name
        if ".." not in path.parts and path.is_relative_to(folder):
            with suppress(OSError, ValueError):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(content)


class KernelRun:
    """One run of a notebook's cells in one kernel."""

    def __init__(
        self, notebook: NotebookNode, folder: Path, limits: Limits, isolation: Isolation, imports: str = ""
    ) -> None:
        self.notebook, self.folder, self.limits, self.isolation = notebook, folder, limits, isolation
        self.imports = imports
        self.notes: list[str] = []
        self.runs: dict[int, CellRun] = {}
        self.deadline = time.monotonic() + limits.notebook
        self.reason = ""  # the reason for killing the kernel, as a phrase that follows "cell 2, which"
        self.kernel_answered = self.overloaded = False

    async def execute(self) -> list[str]:
        """Run the cells and return the notes. The kernel is always shut down afterward."""
        context = zmq.asyncio.Context()
        context.setsockopt(zmq.MAXMSGSIZE, MAX_MESSAGE_BYTES)
        context.setsockopt(zmq.RCVHWM, MAX_QUEUED_MESSAGES)
        context.setsockopt(zmq.LINGER, 0)
        self.manager = _manager(context, self.limits, self.isolation)
        self.client = Client(self.notebook, self.manager, self.limits.output)
        try:
            self.kernel_answered = await self._start_kernel()
            if self.kernel_answered:
                await self._run_cells()
        finally:
            with suppress(Exception):
                if self.client.kc is not None:
                    self.client.kc.stop_channels()
            with suppress(Exception):
                await self.manager.shutdown_kernel(now=True)
            with suppress(Exception):
                await self.manager.cleanup_resources()
            context.destroy(linger=0)
        return self.notes

    async def _start_kernel(self) -> bool:
        """Start the kernel, and return True if it responds."""
        try:
            options = [FORK_SUPERVISOR] if self.imports else []  # Only a lab has imports.
            await self.manager.start_kernel(cwd=str(self.folder), extra_arguments=options)
            self.client.kc = self.manager.client()
            self.client.kc.start_channels()
            await self.client.kc.wait_for_ready(timeout=STARTUP_TIMEOUT)
            self.client.kc.allow_stdin = False
        except NoSandbox:
            raise
        except Exception as error:
            self.notes.append(
                f"No cells were run, because the kernel did not start ({self._describe_exit() or error}). {DOCTOR_HINT}"
            )
            return False
        return True

    def _describe_exit(self) -> str:
        """Describe how the kernel's process ended. Return "" if it never started or is still running."""
        sandboxed = self._provisioner.sandboxed if self.manager.provisioner else None
        if sandboxed is None or (status := sandboxed.process.poll()) is None:
            return ""
        return f"it {sandboxed.kill_reason or f'exited with status {status}'}"

    async def _run_cells(self) -> None:
        if self.imports:
            setup_cell = v4.new_code_cell(PRELUDE + self.imports)
            await self.client.async_execute_cell(setup_cell, 0, store_history=False)
        self.client.on_cell_executed = self._note_reply
        for number, cell in enumerate(self.notebook.cells, 1):
            if cell.cell_type == "code":
                self.runs[number] = CellRun()
                if cell.source.strip() and not await self._run_cell(number, cell):
                    return
                self.runs[number].finished = True

    def _note_reply(self, cell_index: int, execute_reply: dict[str, Any], **_: Any) -> None:
        """Record a cell's failure, because its traceback may have been suppressed or truncated."""
        content, run = execute_reply["content"], self.runs[cell_index + 1]
        if content.get("status") != "ok" and not run.error:
            name = run.exception = str(content.get("ename"))[:60]
            run.error = f"raised {name if name.isidentifier() and 'ename' in content else 'an exception'}"

    async def _run_cell(self, number: int, cell: NotebookNode) -> bool:
        """Run one cell, and return True if the kernel can continue."""
        self.limit_tasks = [asyncio.create_task(self._enforce_time(number))]
        try:
            self.client.output_of = CellOutput(self.limits.output, lambda: self._stop_flood(number))
            await self.client.async_execute_cell(cell, number - 1)
        except DeadKernelError:
            self._report_kernel_death(number)
        except Exception as error:  # A real kernel cannot cause this, so student code must have forged a message.
            self.reason = self.reason or f"sent an invalid kernel message ({type(error).__name__})"
            self._report_kernel_death(number)
        else:
            self.notes += self.client.output_of.notes(number)
            self.runs[number].truncated = self.client.output_of.truncated
            return True
        finally:
            for task in self.limit_tasks:
                task.cancel()
            limit_cell(cell, self.limits.output)
        return False

    async def _enforce_time(self, number: int) -> None:
        """Interrupt the cell at its time limit and kill the kernel if that fails, or at the notebook's time limit."""
        remaining = self.deadline - time.monotonic()
        await asyncio.sleep(max(0.0, min(self.limits.cell, remaining)))
        self.overloaded = True
        if remaining <= self.limits.cell:
            await self._kill(f"exceeded the notebook's time limit of {self.limits.notebook:g} s")
        else:
            self.runs[number].timed_out = True
            self.runs[number].error = f"timed out after {self.limits.cell:g} s"
            self.notes.append(f"Cell {number} timed out after {self.limits.cell:g} s and was interrupted.")
            await self._stop(f"timed out after {self.limits.cell:g} s and ignored the interrupt")

    def _stop_flood(self, number: int) -> None:
        self.runs[number].truncated = True
        self.notes.append(f"Cell {number} printed too much output and was interrupted.")
        self.limit_tasks.append(asyncio.create_task(self._stop("printed too much output and ignored the interrupt")))

    async def _stop(self, reason: str) -> None:
        with suppress(Exception):
            await self.manager.interrupt_kernel()
        await asyncio.sleep(GRACE)
        await self._kill(reason)

    async def _kill(self, reason: str) -> None:
        self.reason = self.reason or reason
        await self._provisioner.kill()

    @property
    def _provisioner(self) -> SandboxProvisioner:
        assert isinstance(self.manager.provisioner, SandboxProvisioner)
        return self.manager.provisioner

    def _report_kernel_death(self, number: int) -> None:
        sandboxed = self._provisioner.sandboxed
        assert sandboxed is not None
        kill_reason, status = sandboxed.kill_reason or self.reason, sandboxed.process.poll()
        self.overloaded |= not kill_reason and status in KILLED
        reason = kill_reason or f"made it exit with status {status}"
        self.notes.append(f"The kernel died in cell {number}, which {reason}. The remaining cells were not run.")


def _manager(context: zmq.asyncio.Context, limits: Limits, isolation: Isolation) -> AsyncKernelManager:
    settings = {"memory": limits.memory, "processes": limits.processes, "file": limits.file, "disk": limits.disk}
    return AsyncKernelManager(
        context=context,
        kernel_name="ds101-graded",
        kernel_spec_manager=KernelSpecManager(kernel_dirs=[str(GRADER / "kernels")]),
        config=Config({"SandboxProvisioner": {**settings, "isolation": isolation}}),
        log=logging.getLogger("autograder.sandbox"),
    )


def grade_id_of(cell: NotebookNode) -> str:
    """Return the name that nbgrader has for a cell, or an empty string if it has none."""
    return str(cell.metadata.get("nbgrader", {}).get("grade_id", ""))
