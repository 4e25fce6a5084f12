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
RESETTING_SOCKETS = str(SUPPORT / "platforms" / "resetting_sockets")

SIGNALS = "test_interrupted_start_and_end.py"  # This test sends signals that Windows does not have.
CRASHES, PROXY = "tests/library/cluster/test_crashes.py", "tests/library/proxy/test_process.py"
NOTEBOOK = "tests/library/cluster/test_notebook_kernel.py::test_definitions_from_other_cells_reach_the_nodes"
PROXY_RESET = "tests/library/proxy/test_proxy.py::test_a_reset_by_one_side_reaches_the_other_after_its_data"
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


def test_clusters_work_with_the_forks_and_the_sockets_of_macos(count):
    selection = "not shows_in_ps"  # The emulation does not set process titles.
    run_pytest(*[SAMPLE, EVERYTHING][count(0, 1)], PROXY_RESET, "-k", selection, PYTHONPATH=MACOS)


def test_nothing_is_lost_where_an_exit_resets_the_connections():
    run_pytest(
        "tests/library/cluster/test_last_messages.py",
        f"{CRASHES}::test_messages_sent_before_a_crash_arrive_and_appear_in_the_trace",
        f"{CRASHES}::test_an_error_in_start_after_a_restart_is_raised_once_and_the_node_stays_down",
        PYTHONPATH=RESETTING_SOCKETS,
    )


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
READ_AFTER_EXIT = """
import os, socket
server = socket.create_server(("127.0.0.1", 0))
if not os.fork():
    client = socket.create_connection(server.getsockname())
    client.sendall(b"unread")
    os._exit(0)
os.wait()
try:
    server.accept()[0].recv(6)
except ConnectionResetError:
    print("reset")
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
        (RESETTING_SOCKETS, READ_AFTER_EXIT, "reset"),
    ],
    ids=["macOS", "old Linux", "Windows", "resetting sockets"],
)
def test_an_emulation_behaves_like_its_system(folder, program, expected):
    environment = os.environ | {"PYTHONPATH": folder}
    result = subprocess.run([sys.executable, "-c", program], env=environment, capture_output=True, text=True)
    assert result.stdout == f"{expected}\n", result.stderr
