"""Running notebooks in sandboxed kernels, with `run_notebook` and with nbgrader's own commands."""

import asyncio
import json
import os
import re
import resource
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from multiprocessing import get_context
from pathlib import Path
from typing import Any

import nbformat
import psutil
import pytest
from jupyter_client.asynchronous import AsyncKernelClient
from nbformat.v4 import new_code_cell, new_notebook
from paths import ROOT

from autograder.jobs import Isolation, Job, Limits, Question
from autograder.judge.notebook import execute
from autograder.sandbox.client import Client
from autograder.sandbox.notebook_runner import ExecutedNotebook, KernelRun, run_notebook

LAB = "lab01-framing"
DEFAULT_LIMITS = Limits()
SHORT = Limits(cell=0.1)
# This sends the message for which the fixture `timer` waits.
START_TIMER = "k = get_ipython().kernel; k.session.send(k.iopub_socket, 'start_timer', {}, parent=k.get_parent())"
ENDLESS = f"import time; {START_TIMER}; time.sleep(3600)"
GENEROUS_TIMEOUT = 60  # seconds
SOAK = pytest.mark.soak  # for a case that meets the same safeguard as one in CI

pytestmark = [pytest.mark.sandbox, pytest.mark.notebook, pytest.mark.usefixtures("bubblewrap")]


@pytest.fixture(autouse=True)
def check_for_leaks(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Check that nothing is left behind. A private parent folder keeps concurrent grading runs from interfering."""
    with tempfile.TemporaryDirectory(dir="/tmp", prefix="b") as parent:
        monkeypatch.setattr("autograder.sandbox.folders.FALLBACK_PARENT", parent)
        yield
        assert os.listdir(parent) == []
    assert not [child for child in psutil.Process().children(recursive=True) if child.name() == "bwrap"]


@pytest.fixture
def timer(monkeypatch: pytest.MonkeyPatch) -> None:
    """Count a cell's time from when it runs `START_TIMER`, and give other cells a generous timeout.

    Otherwise, a busy machine could use up a short limit in the wrong cell, or before the kernel can be interrupted.
    """
    enforce_time, process_message = KernelRun._enforce_time, Client.process_message
    started: dict[int, asyncio.Event] = {}  # by cell number

    async def enforce_time_once_started(run: KernelRun, number: int) -> None:
        started[number] = asyncio.Event()
        with suppress(TimeoutError):
            await asyncio.wait_for(started[number].wait(), GENEROUS_TIMEOUT)
        await enforce_time(run, number)

    def notice_start(client: Client, message: dict[str, Any], cell: Any, index: int) -> Any:
        if message["msg_type"] == "start_timer":
            started[index + 1].set()
            return None
        return process_message(client, message, cell, index)

    monkeypatch.setattr(KernelRun, "_enforce_time", enforce_time_once_started)
    monkeypatch.setattr(Client, "process_message", notice_start)


def notebook_of(*cells: str) -> bytes:
    notebook = new_notebook(cells=[new_code_cell(cell) for cell in cells])
    notebook.metadata.kernelspec = {"name": "evil", "display_name": "Evil"}  # The runner must keep this, but ignore it.
    return nbformat.writes(notebook).encode()


def run(
    *cells: str, limits: Limits = DEFAULT_LIMITS, isolation: Isolation = "bubblewrap", files: Any = ()
) -> ExecutedNotebook:
    executed = run_notebook(notebook_of(*cells), files, limits, isolation)
    nbformat.validate(executed.notebook)
    assert executed.notebook.metadata.kernelspec.name == "evil"
    return executed


def output_of(executed: ExecutedNotebook, number: int) -> str:
    """Return a cell's output as text."""
    outputs = executed.notebook.cells[number - 1].outputs
    return "".join(o.get("text") or o.get("ename") or o.get("data", {}).get("text/plain", "") for o in outputs)


def test_cells_run_in_order_and_continue_after_an_error_or_sys_exit():
    executed = run("x = 1", "1 / 0", "import sys; print('oh', file=sys.stderr)", "sys.exit(0)", "x + 1")
    assert executed.notes == ()
    assert [output_of(executed, number) for number in (1, 2, 3, 5)] == ["", "ZeroDivisionError", "oh\n", "2"]
    assert executed.notebook.cells[2].outputs[0].name == "stderr"
    assert "SystemExit" in output_of(executed, 4)


@pytest.mark.parametrize("isolation", ["bubblewrap", "container", "none"])
def test_submitted_modules_can_be_imported_but_cannot_shadow_others(isolation):
    files = [("mine.py", b"x = 1"), *((f"{name}.py", b"1 / 0") for name in ("ds101", "random", "typing"))]
    executed = run("import ds101, mine, random; mine.x", files=files, isolation=isolation)
    assert (executed.notes, output_of(executed, 1)) == ((), "1")


def test_a_kernel_sees_the_library_the_submitted_files_and_the_grading_flag():
    cell = """
import ds101, os
print(ds101.__file__, os.environ["DS101_GRADING"], sorted(os.listdir()), open("data/numbers.csv").read())
open("data/new.csv", "w").close()
"""
    files = [("data/numbers.csv", b"1,2"), ("../evil.txt", b""), ("/tmp/ds101-box-evil", b"")]
    assert output_of(run(cell, files=files), 1) == "/course/ds101/__init__.py 1 ['data'] 1,2\n"
    assert not list(Path("/tmp").glob("ds101-box-evil"))


@pytest.mark.usefixtures("timer")
def test_an_endless_cell_is_interrupted_and_the_next_ones_run():
    executed = run(f"{START_TIMER}\nwhile True: pass", "print(2)", limits=SHORT)
    assert [output_of(executed, 1), output_of(executed, 2)] == ["KeyboardInterrupt", "2\n"]
    assert executed.notes == ("Cell 1 timed out after 0.1 s and was interrupted.",)
    assert executed.overloaded


IGNORES_INTERRUPTS = f"""
import time
while True:
    try:
        {START_TIMER}
        while True:
            time.sleep(0.01)
    except BaseException:
        pass
"""


@pytest.mark.usefixtures("timer")
def test_the_kernel_is_killed_if_a_cell_ignores_the_interrupt(monkeypatch):
    monkeypatch.setattr("autograder.sandbox.notebook_runner.GRACE", 1.0)
    executed = run("print(1)", IGNORES_INTERRUPTS, "print(3)", limits=SHORT)
    assert [output_of(executed, 1), output_of(executed, 3)] == ["1\n", ""]
    assert executed.notes[1] == (
        "The kernel died in cell 2, which timed out after 0.1 s and ignored the interrupt. "
        "The remaining cells were not run."
    )


def test_a_kernel_that_exits_on_startup_is_reported_with_its_exit_status(monkeypatch):
    monkeypatch.setattr("autograder.sandbox.provisioner.STARTUP_SCRIPT", "exit 3")
    assert run("1").notes == (
        "No cells were run, because the kernel did not start (it exited with status 3). "
        "Run `ds101 doctor` on the grading machine, and then grade this submission again.",
    )


@pytest.mark.usefixtures("timer")
def test_the_whole_notebook_has_a_time_limit():
    executed = run(ENDLESS, "print(2)", limits=Limits(cell=60, notebook=2))
    assert output_of(executed, 2) == ""
    assert "exceeded the notebook's time limit of 2 s" in executed.notes[0]
    assert executed.overloaded


@pytest.mark.extended
@pytest.mark.in_ci("status 3", "status 137", "memory")
@pytest.mark.parametrize(("cell", "reason"), [
    ("import os; os._exit(3)", "made it exit with status 3"),
    ("import os; os.kill(os.getpid(), 9)", "made it exit with status 137"),
    ("import ctypes; ctypes.string_at(0)", "made it exit with status 139"),
    ("import os, time\nfor _ in range(5):\n"
     "  if os.fork() == 0:\n    x = [bytearray(1 << 20) for _ in range(80)]; time.sleep(60)\n"
     "time.sleep(60)", "used more than 350 MiB of memory"),
])  # fmt: skip
def test_a_dead_kernel_is_reported_with_the_cause(cell, reason):
    executed = run("print(1)", cell, "print(3)", limits=Limits(cell=60, memory=350 << 20))
    assert [output_of(executed, 1), output_of(executed, 3)] == ["1\n", ""]
    assert executed.notes == (f"The kernel died in cell 2, which {reason}. The remaining cells were not run.",)
    if "status" in reason:  # Only an external kill suggests an overloaded machine.
        assert executed.overloaded == reason.endswith("137")


@pytest.mark.usefixtures("timer")
def test_a_job_is_flagged_for_retry_only_if_a_question_was_not_graded():
    question = Question("check", "lab01", ("encode",), 4.0, 1, 1)
    late = Job("ada", LAB, notebook_of(ENDLESS), (), (question,), SHORT)
    assert execute(late).overloaded
    assert not execute(replace(late, questions=())).overloaded


def test_grades_are_held_if_the_kernel_does_not_respond(monkeypatch):
    ready = AsyncKernelClient.wait_for_ready

    async def wait(client, timeout):
        await ready(client, timeout)  # The kernel does start, but the client pretends not to notice.
        raise RuntimeError(f"Kernel didn't respond in {timeout} seconds")

    monkeypatch.setattr(AsyncKernelClient, "wait_for_ready", wait)
    question = Question("check", "lab01", ("encode",), 4.0, 1, 1)
    (grade,) = execute(Job("ada", LAB, notebook_of("print(1)"), (), (question,))).grades
    assert grade.points is None
    assert grade.reason.startswith("No cells were run, because the kernel did not start")


@pytest.mark.extended
@pytest.mark.usefixtures("timer")
@pytest.mark.parametrize("cell", [
    "print('x' * 100_000_000)",
    "while True: print('x' * 1000)",
    pytest.param("while True: print('x')", marks=SOAK),
    "for number in range(1_000_000): display(number)",
    pytest.param("h = display(0, display_id=True)\nfor _ in range(50): h.update('x' * 900_000)", marks=SOAK),
    "for _ in range(200): print('x' * 500_000); from IPython.display import clear_output; clear_output()",
])  # fmt: skip
def test_excessive_output_is_truncated_as_it_arrives(cell):
    before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    executed = run(f"{START_TIMER}\n{cell}", "print(2)", limits=Limits(cell=3))
    assert len(json.dumps(executed.notebook.cells[0].outputs)) <= DEFAULT_LIMITS.output + 1000
    assert resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - before < 600 << 10
    assert executed.notes or output_of(executed, 1) == "" or len(output_of(executed, 1)) < DEFAULT_LIMITS.output
    # On a busy machine, the interrupt may take so long that the kernel is killed.
    assert output_of(executed, 2) == "2\n" or "The remaining cells were not run" in executed.notes[-1]


def test_the_total_output_of_all_cells_is_limited():
    executed = run(*["print('x' * 900_000)"] * 8)
    assert len(json.dumps(executed.notebook)) < 6 << 20
    assert executed.notes == ("The notebook printed more than 5 MiB in total, so its output was truncated.",)


FORGED = """
kernel = get_ipython().kernel
for kind, content in (("display_data", {"data": 3}), ("stream", {"text": {}}), ("execute_result", {}),
                      ("comm_open", {}),
                      ("error", {"traceback": 1}), ("display_data", {"data": {1: 2}, "metadata": []}),
                      ("clear_output", {"wait": {}}), ("update_display_data", {"transient": {"display_id": []}})):
    kernel.session.send(kernel.iopub_socket, kind, content, parent=kernel.get_parent())
"""


@pytest.mark.extended
@pytest.mark.parametrize("cell", [
    FORGED + "kernel.iopub_socket.send_multipart([b'x', b'y'])",
    FORGED + "kernel.session.send(kernel.iopub_socket, 'status', {}, parent=kernel.get_parent())",
    "get_ipython().kernel.iopub_socket.close()",
    pytest.param("get_ipython().kernel.shell_stream.close()", marks=SOAK),
    pytest.param("raise Exception('x' * 20_000_000)", marks=SOAK),
])  # fmt: skip
def test_forged_kernel_messages_do_not_crash_the_runner(cell, monkeypatch):
    """The limits only end the wait for a kernel that no longer replies, so the outcome does not depend on them."""
    monkeypatch.setattr("autograder.sandbox.notebook_runner.GRACE", 1.0)
    run(cell, "print(2)", limits=Limits(cell=2, notebook=10))


@pytest.mark.parametrize("content", [
    b"", b"[]", b"{}", b"null", b"\xff", b"[" * 100_000, b'{"nbformat": 4}', b'{"nbformat": 2, "worksheets": []}',
    b'{"nbformat": 4, "nbformat_minor": 5, "metadata": {"a": ' + b"[" * 3000 + b"]" * 3000 + b'}, "cells": []}',
    b" " * (40 << 20),
])  # fmt: skip
def test_an_invalid_notebook_is_reported_in_a_note(content):
    executed = run_notebook(content, [], DEFAULT_LIMITS)
    nbformat.validate(executed.notebook)
    assert executed.notebook.cells == []
    assert "was not run" in executed.notes[0]


def test_malformed_cells_are_repaired_or_skipped():
    cells = [
        3, {}, {"cell_type": "code", "id": "a", "source": 3, "outputs": 1},
        {"cell_type": "code", "id": "b", "source": ["print(", "1)"], "metadata": {"tags": 3}, "outputs": [{"a": 1}]},
        {"cell_type": "markdown", "id": "c", "source": "text", "metadata": []},
    ]  # fmt: skip
    content = {"nbformat": 4, "nbformat_minor": 5, "metadata": [], "cells": cells}
    executed = run_notebook(json.dumps(content).encode(), [], DEFAULT_LIMITS)
    nbformat.validate(executed.notebook)
    assert output_of(executed, 2) == "1\n"
    assert executed.notes == ("Malformed cells were skipped.",)


def answer() -> str:
    return output_of(run("6 * 7"), 1)


@pytest.mark.extended
def test_notebooks_can_be_run_from_threads_event_loops_and_processes():
    async def in_a_loop() -> str:
        return answer()

    assert asyncio.run(in_a_loop()) == "42"
    with ThreadPoolExecutor(3) as threads:
        assert list(threads.map(lambda _: answer(), range(3))) == ["42"] * 3
    with ProcessPoolExecutor(1, get_context("spawn")) as processes:
        assert processes.submit(answer).result() == "42"


@pytest.mark.extended
def test_nbgrader_validate_runs_the_checks_in_the_sandbox(tmp_path):
    shutil.copy(ROOT / "nbgrader_config.py", tmp_path)
    name = "lab05-logical-clocks"
    for folder in ("solutions", "labs"):
        notebook = nbformat.read(ROOT / folder / name / f"{name}.ipynb", as_version=4)
        is_graded = [cell.metadata.get("nbgrader", {}).get("grade") for cell in notebook.cells]
        del notebook.cells[is_graded.index(True) + 1 :]
        check = notebook.cells[-1]
        check.source = f"import os\nassert not os.path.exists({str(tmp_path)!r})\n{check.source}"
        nbformat.write(notebook, tmp_path / f"{folder}.ipynb")
    command = [sys.executable, "-m", "nbgrader", "validate", "--Validator.ignore_checksums=True"]
    output = subprocess.check_output([*command, "solutions.ipynb", "labs.ipynb"], cwd=tmp_path, text=True)
    assert re.findall(r"Success!|VALIDATION FAILED ON \d+ CELL", output) == ["Success!", "VALIDATION FAILED ON 1 CELL"]
