"""Execution of a notebook from top to bottom in a fresh kernel.

A cell that raises an exception stops the build, unless it is tagged `raises-exception`. So does a cell that writes to
standard error, because such output would cost a graded cell its points. A cell that is tagged `needs-servers` is
skipped, so that a build does not depend on optional programs.
"""

import copy
import os
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionError, CellTimeoutError, DeadKernelError
from nbformat import NotebookNode

from autograder.builder.saved import make_static
from ds101.checking import saved_counterexamples
from ds101.course_map import needs_servers
from ds101.errors import NotebookError
from ds101.labs import own_labs
from ds101.widgets.answers import IGNORE_SAVED
from ds101.widgets.predict import RECORD_RESULTS

BUILD_VARIABLES = (IGNORE_SAVED, saved_counterexamples.IGNORE_SAVED, RECORD_RESULTS)
CELL_TIMEOUT = 180  # seconds
ANSI_COLORS = re.compile(r"\x1b\[[0-9;]*m")


def execute(notebook: NotebookNode, path: Path, root: Path) -> NotebookNode:
    """Run a copy of a notebook, and return it with its outputs.

    Args:
        notebook: The notebook to run.
        path: Its destination. It runs in that folder, as it will for students.
        root: The root folder of the project, which is removed from paths in the outputs.

    Raises:
        NotebookError: If a cell fails, runs for more than three minutes, or writes to standard error.
    """
    result = copy.deepcopy(notebook)
    path.parent.mkdir(parents=True, exist_ok=True)
    selection = copy.copy(result)  # It shares its cells with the result, which therefore gets their outputs.
    selection.cells = [cell for cell in result.cells if not needs_servers(cell)]
    client = NotebookClient(
        selection,
        timeout=CELL_TIMEOUT,
        kernel_name="python3",
        resources={"metadata": {"path": str(path.parent)}},
        extra_arguments=["--IPKernelApp.log_level=40"],  # Hide the warning about unencrypted loopback traffic.
        record_timing=False,
        store_widget_state=False,
        coalesce_streams=True,
    )
    where = path.relative_to(root)
    try:
        with _private_sockets(client):
            client.execute(env=os.environ | dict.fromkeys(BUILD_VARIABLES, "1"))
    except CellExecutionError as failure:
        raise NotebookError(
            f"{where} could not be built: a cell raised an exception.\n\n{ANSI_COLORS.sub('', str(failure))}"
        ) from failure
    except CellTimeoutError as failure:
        raise NotebookError(
            f"{where} could not be built: a cell ran for more than {CELL_TIMEOUT} seconds."
        ) from failure
    except DeadKernelError as failure:
        raise NotebookError(f"{where} could not be built: its kernel died.") from failure
    for number, cell in enumerate(result.cells, start=1):
        for output in cell.get("outputs", []):
            if output.get("name") == "stderr":
                raise NotebookError(f"{where}: cell {number} writes to standard error: {output.text.strip()!r}.")
    result.metadata = copy.deepcopy(notebook.metadata)  # The kernel has added its exact version.
    anonymize(result, root)
    make_static(result)
    return result


def anonymize(notebook: NotebookNode, root: Path) -> None:
    """Remove this machine's paths from a notebook's outputs."""
    for cell in notebook.cells:
        for output in cell.get("outputs", []):
            for key in ("text", "traceback", "data"):
                if key in output:
                    output[key] = _replace_paths(output[key], _path_replacements(root))


def _path_replacements(root: Path) -> list[tuple[str, str]]:
    """Return pairs of a path and its replacement, with the longest path first."""
    home = Path.home()
    replacements = [(f"{root}/", ""), (f"{sys.base_prefix}/", ""), (str(root), "ds101")]
    # In a course folder, neither the library nor the instructor's specifications are under `root`.
    replacements += [(f"{Path(__file__).parents[2]}/", ""), (f"{own_labs.ROOT}/", "")]
    replacements += [
        (f"~/{Path(path).relative_to(home)}/", replacement)  # IPython abbreviates the home folder.
        for path, replacement in replacements
        if path.endswith("/") and Path(path).is_relative_to(home)
    ]
    return sorted(replacements, key=lambda pair: -len(pair[0]))


def _replace_paths(value: object, replacements: list[tuple[str, str]]) -> object:
    if isinstance(value, str):
        for path, replacement in replacements:
            value = value.replace(path, replacement)
    elif isinstance(value, list):
        return [_replace_paths(item, replacements) for item in value]
    elif isinstance(value, dict):
        return {key: _replace_paths(item, replacements) for key, item in value.items()}
    return value


@contextmanager
def _private_sockets(client: NotebookClient) -> Iterator[None]:
    """Connect to the kernel through Unix sockets, except on Windows, which Jupyter supports only over TCP.

    Jupyter chooses TCP ports before the kernel binds them, so another process can take one and make the kernel fail.
    """
    if sys.platform == "win32":
        yield
        return
    # A socket's path is limited to about 100 bytes, which the user's own temporary folder may exceed.
    with TemporaryDirectory(prefix="ds101-", dir="/tmp") as folder:
        client.config.KernelManager.transport = "ipc"
        client.config.KernelManager.ip = f"{folder}/kernel"
        yield
