"""`start.py` and the library work with a Windows build of CPython under Wine, in a folder with accents and spaces."""

import pytest
from paths import SUPPORT
from wine import Windows

pytestmark = [
    pytest.mark.extended,
    pytest.mark.cluster,
    pytest.mark.needs("linux", "x86-64", "conda-forge", "wine"),
    pytest.mark.timeout(1800),
]
FEATURES = (
    "cluster",
    "proxy",
    "simulation",
    "model_checker",
    "blocked_statement",
    "client_that_has_left",
    "pasted_command",
)


@pytest.fixture(scope="module")
def windows(tmp_path_factory):
    """Return a system on which `start.py` has installed the library."""
    windows = Windows(tmp_path_factory.mktemp("wine"))
    try:
        windows.boot()
        windows.install_python()
        windows.copy_course()
        assert "Installing ds101" in windows.run(windows.python, "start.py", "--install", cwd=windows.course)
        windows.patch_psutil()
        (windows.course / "labs").mkdir()
        yield windows
    finally:
        windows.shut_down()


def run_in_subfolder(windows, program, *arguments):
    """Run one of the environment's programs where a notebook's kernel would run."""
    return windows.run(windows.course / ".venv/Scripts" / program, *arguments, cwd=windows.course / "labs")


def test_the_next_start_installs_nothing_and_the_library_is_found(windows):
    assert windows.run(windows.python, "start.py", "--install", cwd=windows.course) == ""
    assert run_in_subfolder(windows, "ds101.exe", "--version").startswith("ds101 ")


def test_the_library_works(windows):
    program = windows.course / "labs/smoke.py"
    program.write_bytes((SUPPORT / "platforms/windows/smoke.py").read_bytes())
    output = run_in_subfolder(windows, "python.exe", program.name, *FEATURES)  # Each process takes seconds to start.
    assert [name for name in FEATURES if f"Passed: {name}\n" not in output] == []
