"""Running some of the project's tests in a separate pytest process, with another interpreter or environment."""

import os
import subprocess
import sys

from paths import ROOT


def run_pytest(*arguments: str, python: str = sys.executable, **variables: str) -> str:
    """Run pytest with extra environment variables, assert that it passes, and return its output."""
    # The outer run's options and xdist settings do not apply, and importing the other plugins would take a second.
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    environment = inherited | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"} | variables
    command = [python, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-p", "pytest_timeout", *arguments]
    result = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout[-10_000:] + result.stderr
    return result.stdout
