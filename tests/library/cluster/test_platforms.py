"""Other cluster tests, rerun in a separate pytest process under conditions that imitate other operating systems.

The emulations are in `tests/support/platforms/`. What passes here may still fail on the real system.
"""

import os
import subprocess
import sys

import pytest
from inner_pytest import run_pytest
from paths import ROOT, SUPPORT

pytestmark = [pytest.mark.cluster, pytest.mark.extended, pytest.mark.needs("linux"), pytest.mark.timeout(1800)]

MACOS, OLD_LINUX, WINDOWS = (str(SUPPORT / "platforms" / name) for name in ("macos", "old_linux", "windows"))

SIGNALS = "test_interrupted_start_and_end.py"  # This test sends signals that Windows does not have.
CRASHES, PROXY = "tests/library/cluster/test_crashes.py", "tests/library/proxy/test_process.py"
NOTEBOOK = "tests/library/cluster/test_notebook_kernel.py::test_definitions_from_other_cells_reach_the_nodes"
NOT_REPEATED = {
    f"test_{name}.py"
    for name in (
        "platforms",
        "cleanup",
        "coarse_clock",
        "notebook_kernel",
        "notebook_survivors",
        "outbound_connections",
        "waiting",
    )
}
EVERYTHING = [
    *sorted(str(path) for path in ROOT.glob("tests/library/cluster/test_*.py") if path.name not in NOT_REPEATED),
    PROXY,
]
SAMPLE = [  # These cover startup, crashes, restarts with storage, pauses, shutdown and the proxy's process.
    f"{CRASHES}::test_a_restarted_node_keeps_its_disk_and_address_but_not_its_memory",
    f"{CRASHES}::test_a_paused_node_keeps_its_connections_and_answers_after_it_resumes",
    f"{CRASHES}::test_a_paused_node_can_be_crashed",
    f"{PROXY}::test_an_unreachable_server_resets_the_client_and_the_log_gives_the_reason",
]


def test_clusters_work_where_processes_are_not_forked(count):
    # The sample is left out, because the emulation of an old Linux already runs it without forking.
    run_pytest(NOTEBOOK, *[[], EVERYTHING][count(0, 1)], DS101_START_METHOD="spawn")


def test_clusters_work_on_a_linux_without_process_file_descriptors():
    run_pytest(*SAMPLE, PYTHONPATH=OLD_LINUX)


def test_clusters_work_where_a_library_does_not_survive_a_fork(count):
    selection = "not shows_in_ps"  # The emulation does not set process titles.
    run_pytest(*[SAMPLE, EVERYTHING][count(0, 1)], "-k", selection, PYTHONPATH=MACOS)


@pytest.mark.soak  # In CI, test_windows.py covers the features of the sample with Windows's own Python.
def test_clusters_work_without_the_signals_and_the_event_loop_of_unix():
    names = [name for name in EVERYTHING if not name.endswith(SIGNALS)]
    run_pytest(*names, "-p", "like_windows", PYTHONPATH=WINDOWS)


KILL_AFTER_EXIT = """
import like_windows, psutil, subprocess
with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as child:
    process = psutil.Process(child.pid)
try:
    process.kill()
except psutil.NoSuchProcess:
    print("no such process")
"""
TITLE_AFTER_FORK = """
import os, resource, setproctitle
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
if not os.fork():
    setproctitle.setproctitle("child")
    os._exit(0)
print("crashed" if os.WIFSIGNALED(os.wait()[1]) else "exited")
"""


@pytest.mark.parametrize(
    ("folder", "program", "expected"),
    [
        (MACOS, TITLE_AFTER_FORK, "crashed"),
        (OLD_LINUX, "from ds101.processes.supervisor import START_METHOD; print(START_METHOD)", "spawn"),
        (WINDOWS, KILL_AFTER_EXIT, "no such process"),
    ],
    ids=["macOS", "old Linux", "Windows"],
)
def test_an_emulation_behaves_like_its_system(folder, program, expected):
    environment = os.environ | {"PYTHONPATH": folder}
    result = subprocess.run([sys.executable, "-c", program], env=environment, capture_output=True, text=True)
    assert result.stdout == f"{expected}\n", result.stderr
