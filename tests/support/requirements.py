"""A pytest plugin that lets a test be skipped only for a listed reason. Any other skip fails the test.

A test declares what it requires with `@pytest.mark.needs("posix")`, and a fixture calls `require("npm")`.
"""

import os
import platform
import shutil
import socket
import subprocess
import sys
import sysconfig
from collections.abc import Callable, Generator
from dataclasses import dataclass
from functools import cache
from importlib.util import find_spec

import pytest
from paths import ROOT

# The headless shell comes first, because it opens a page with much less CPU time than the full browser.
CHROMIUM_NAMES = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
CONDA = next(filter(shutil.which, ("micromamba", "mamba")), "conda")
CONDA_PYTHON = ("--override-channels", "--channel", "conda-forge", f"python={sysconfig.get_python_version()}")
IS_ON_GITHUB = os.environ.get("GITHUB_ACTIONS") == "true"  # The workflows install micromamba, but `.ci/run` does not.
expected_skips: set[str] = set()


@dataclass(frozen=True)
class Requirement:
    """Something that a test may need.

    Attributes:
        problem: A function that explains why the requirement is not met, or returns an empty string if it is.
        is_installed_in_ci: Whether CI installs it on Linux. If so, its absence there is a failure.
    """

    problem: Callable[[], str]
    is_installed_in_ci: bool = False


def condition(is_met: bool, description: str) -> Requirement:
    return Requirement(lambda: "" if is_met else f"This test needs {description}.")


def program(package: str, *names: str) -> Requirement:
    """Require a program, under any of its names, from a Debian package that CI installs."""
    problem = f"{names[0]} is not installed. To install it, run: sudo apt-get install {package}"
    return Requirement(lambda: "" if any(map(shutil.which, names)) else problem, is_installed_in_ci=True)


def successful_command(description: str, *command: str, is_installed_in_ci: bool = False) -> Requirement:
    def problem() -> str:
        works = shutil.which(command[0]) and subprocess.run(command, capture_output=True).returncode == 0
        return "" if works else f"This test needs {description}."

    return Requirement(problem, is_installed_in_ci)


def chromium_path() -> str:
    """Return the path of the preferred Chromium among those that are installed."""
    return next(filter(None, map(shutil.which, CHROMIUM_NAMES)))


def sandbox_problem() -> str:
    if sys.platform != "linux":
        return "This test needs Linux."
    from autograder.sandbox import unavailable_reason

    return unavailable_reason() or ""


def pidfd_problem() -> str:
    from ds101.processes.pidfd import has_pidfds

    return "" if has_pidfds() else "This test needs Linux 5.3 or later."


def sock_diag_problem() -> str:
    from ds101.proxy.sock_diag import Receiver

    with socket.create_server(("127.0.0.1", 0)) as server, socket.create_connection(server.getsockname()) as client:
        with server.accept()[0]:
            is_reported = Receiver(client).has_read(0) is not None
    return "" if is_reported else "This test needs a Linux that reports what a socket's receiver has read."


def user_namespace_problem() -> str:
    from autograder.sandbox import identity, probe

    error = probe._probe_error(identity.Identity(identity.STUDENT, own=False))
    return "This test needs permission to create user namespaces." if error else ""


def own_user_problem() -> str:
    from autograder.sandbox.identity import identities

    return "" if next(identities()).own else "This test needs root, which can give a sandbox a user of its own."


def seccomp_problem() -> str:
    from autograder.sandbox import seccomp

    return "" if seccomp.program() else "This test needs an architecture for which the sandbox has a seccomp filter."


def kernel_encryption_problem() -> str:
    import zmq
    from jupyter_client.manager import KernelManager

    is_supported = hasattr(KernelManager, "transport_encryption") and zmq.has("curve")
    return "" if is_supported else "This test needs a version of Jupyter that can encrypt kernel traffic."


def npm_problem() -> str:
    is_installed = shutil.which("node") and shutil.which("npm")
    version = subprocess.check_output(["node", "--version"], text=True) if is_installed else "v0"
    major = int(version.removeprefix("v").partition(".")[0])
    return "" if major >= 26 else "This test needs Node.js 26 or newer, with npm. Install it from https://nodejs.org."


def hub_proxy_problem() -> str:
    is_installed = shutil.which("configurable-http-proxy", path=sysconfig.get_path("scripts"))
    return "" if is_installed else "JupyterHub's proxy is not installed. To install it, run: make proxy"


def database_servers_problem() -> str:
    from ds101.errors import LaunchError
    from ds101.examples.real_systems import Etcd, Postgres, Valkey

    try:
        for database in Etcd, Postgres, Valkey:
            database()  # This finds the program without starting it.
    except LaunchError as error:
        return str(error)
    return ""


REQUIREMENTS = {
    "linux": condition(sys.platform == "linux", "Linux"),
    "posix": condition(os.name == "posix", "Linux or macOS"),
    "x86-64": condition(platform.machine() == "x86_64", "an x86-64 processor"),
    "root": condition(os.name == "posix" and os.geteuid() == 0, "root"),
    "numpy": condition(find_spec("numpy") is not None, "NumPy"),
    "pidfds": Requirement(pidfd_problem),
    "sock_diag": Requirement(sock_diag_problem),
    "kernel encryption": Requirement(kernel_encryption_problem, is_installed_in_ci=True),
    "bubblewrap": Requirement(sandbox_problem, is_installed_in_ci=True),
    "user namespaces": Requirement(user_namespace_problem),
    "a user for each sandbox": Requirement(own_user_problem),
    "seccomp": Requirement(seccomp_problem),
    "chromium": program("chromium", *CHROMIUM_NAMES),
    "firefox": program("firefox-esr", "firefox-esr", "firefox"),
    "git": program("git", "git"),
    # Tests that copy the working tree, and shallow clones, lack the first commit of format 1.
    "git history": successful_command(
        "a clone with the full history", "git", "-C", str(ROOT), "cat-file", "-e", "2867a8f"
    ),
    "ip": program("iproute2", "ip"),
    "make": program("make", "make"),
    "nc": program("netcat-openbsd", "nc"),
    "npm": Requirement(npm_problem, is_installed_in_ci=True),
    "openssl": program("openssl", "openssl"),
    "wine": program("wine wine64 wine64-preloader", "wine"),
    "conda": successful_command(
        "conda and this version of Python from conda-forge",
        CONDA,
        "search",
        *CONDA_PYTHON,
        is_installed_in_ci=IS_ON_GITHUB,
    ),
    "conda-forge": successful_command(
        "micromamba and access to conda-forge", "micromamba", "search", *CONDA_PYTHON, is_installed_in_ci=IS_ON_GITHUB
    ),
    "database servers": Requirement(database_servers_problem, is_installed_in_ci=True),
    "hub proxy": Requirement(hub_proxy_problem, is_installed_in_ci=True),
    "mount namespaces": successful_command(
        "permission to create mount namespaces", "unshare", "--pid", "--fork", "--mount-proc", "true"
    ),
    "network namespaces": successful_command("permission to create network namespaces", "unshare", "--net", "true"),
}


@cache
def problem_with(name: str) -> str:
    return REQUIREMENTS[name].problem()


def require(*names: str) -> None:
    """Skip the current test unless the requirements are met. In CI, a missing program fails the test instead."""
    is_linux_ci = os.environ.get("CI") == "true" and sys.platform == "linux"
    for name in names:
        if problem := problem_with(name):
            if is_linux_ci and REQUIREMENTS[name].is_installed_in_ci:
                pytest.fail(problem)
            expected_skips.add(problem)
            pytest.skip(problem)


@pytest.fixture(scope="session")
def bubblewrap() -> None:
    """Require a working sandbox. Without one, the test fails in CI and is skipped elsewhere."""
    require("bubblewrap")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "needs(*names): requires these entries of tests/support/requirements.py")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    for marker in item.iter_markers("needs"):
        require(*marker.args)
    if item.get_closest_marker("sandbox"):
        require("bubblewrap")


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(call: pytest.CallInfo) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.skipped and not (call.excinfo and str(call.excinfo.value) in expected_skips):
        fail_for_skipping(report)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    report = yield
    if report.skipped:
        fail_for_skipping(report)
    return report


def fail_for_skipping(report: pytest.TestReport | pytest.CollectReport) -> None:
    if hasattr(report, "wasxfail"):  # pytest reports an expected failure as a skip.
        return
    _, _, reason = report.longrepr
    report.outcome = "failed"
    report.longrepr = f"Unexpected skip. {reason}\nDeclare what the test needs with @pytest.mark.needs instead."
