"""What chapter 01 says about using `multiprocess` on Python 3.15 is still true."""

import subprocess
import sys

import pytest

pytestmark = pytest.mark.subprocess

DEFINITION = "def greet():\n    print('Hello')\n"
START = """
if __name__ == "__main__":
    import multiprocess

    process = multiprocess.get_context("spawn").Process(target=greet)
    process.start()
    process.join()
"""
UNNECESSARY = (
    "multiprocess no longer has https://github.com/uqfoundation/dill/issues/753. Require its new version, and remove "
    "this file, `Portable` and the paragraph about dill from chapter 01, "
    "and the comment in benchmarks/spawn_baseline.py."
)


def run_script(folder, text):
    (folder / "script.py").write_text(text)
    return subprocess.run([sys.executable, "script.py"], cwd=folder, capture_output=True, text=True)


def test_an_imported_function_can_be_sent(tmp_path):
    (tmp_path / "greetings.py").write_text(DEFINITION)
    assert run_script(tmp_path, "from greetings import greet\n" + START).stdout == "Hello\n"


def test_a_function_of_the_main_script_still_needs_the_workaround(tmp_path):
    errors = run_script(tmp_path, DEFINITION + START).stderr
    assert "AttributeError: 'code' object has no attribute 'co_lnotab'" in errors, UNNECESSARY
