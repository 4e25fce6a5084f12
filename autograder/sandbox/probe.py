"""Test once whether this machine can build the sandbox, and explain how to fix it if it cannot."""

import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path

from autograder.installation import GRADER, LIBRARY
from autograder.jobs import Limits
from autograder.sandbox import seccomp
from autograder.sandbox.bubblewrap import bwrap_options, environment
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.host_files import first_private_file
from autograder.sandbox.identity import Identity, identities, prlimit_command, setpriv_command
from autograder.sandbox.start_barrier import kill_orphans
from ds101.labs import own_labs

WEAKER_ISOLATION_HINT = (
    "If you trust the submissions, you can choose weaker isolation instead: see docs/instructors/security.md."
)
TIMEOUT = 30.0  # seconds for the probe, which normally takes a few hundredths of a second
MIN_VERSION = (0, 7)  # the first bubblewrap with --size
UPGRADE = (
    f"Version {MIN_VERSION[0]}.{MIN_VERSION[1]} or later is required, as in Debian 12 or Ubuntu 24.04. On an older "
    "system such as Ubuntu 22.04, build a current release of bubblewrap from source, and put it first on PATH."
)
DOCKER_FLAGS = (
    "--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined"
)
SAMPLE_PACKAGES = ("ipykernel", "msgspec")  # Their permissions stand for those of all third-party packages.
APPARMOR_RESTRICTION = "kernel/apparmor_restrict_unprivileged_userns"
UBUNTU_RECIPE = '"Grade on Ubuntu" in docs/instructors/setup.md'
# This must match the recipe in that section.
APPARMOR_COMMANDS = """\
sudo install -m 750 -g "$(id -g)" /usr/bin/bwrap /usr/local/bin/bwrap
echo 'abi <abi/4.0>, profile ds101-bwrap /usr/local/bin/bwrap flags=(unconfined) { userns, }' |
    sudo tee /etc/apparmor.d/ds101-bwrap
sudo apparmor_parser -r /etc/apparmor.d/ds101-bwrap
"""


def unavailable_reason() -> str:
    """Explain why this process cannot start a sandbox and how to fix it. Return "" if it can.

    The answer may differ in the judge's process, which itself runs in bubblewrap.
    """
    own, reason = _probe()
    if own and (path := _private_code()):
        return (
            f"When root grades, each sandbox runs as a separate user, who cannot read {path}. Use `chmod -R go+rX` to "
            "make the installed packages and my-labs/specifications readable, or grade as a regular user."
        )
    return reason


def choose_identity() -> Identity:
    """Return the identity of the next sandboxed program, or raise `NoSandbox` if no sandbox can be built."""
    if reason := unavailable_reason():
        raise NoSandbox(reason)
    own = _probe()[0]
    return next(identity for identity in identities() if identity.own == own)


def _private_code() -> str | None:
    """Return a path that sandboxes import but that only its owner can read, if there is one."""
    return _private_installed_code() or first_private_file([own_labs.ROOT / own_labs.SPECIFICATIONS])


@functools.cache
def _private_installed_code() -> str | None:
    packages = [Path(spec.origin).parent for spec in map(find_spec, SAMPLE_PACKAGES) if spec and spec.origin]
    return first_private_file([LIBRARY, GRADER / "inside", *packages])


@functools.cache
def _probe() -> tuple[bool, str]:
    """Return whether sandboxes can run as dedicated users, and the reason if no sandbox can be built."""
    if not shutil.which("bwrap"):
        return False, f"{_install_advice()} {WEAKER_ISOLATION_HINT}"
    kill_orphans()
    error_line = ""
    for identity in identities():
        error_line = _probe_error(identity)
        if not error_line:
            return identity.own, ""
    return False, explain_failure(error_line)


def explain_failure(error_line: str) -> str:
    """Return a message that reports an error from bubblewrap together with its most likely fix."""
    advice = f"{_advice(error_line)} {WEAKER_ISOLATION_HINT}"
    return f"bubblewrap cannot build a sandbox on this machine ({error_line}). {advice}"


def _probe_error(user: Identity) -> str:
    """Start Python in a sandbox, and return the last line of bubblewrap's error, or "" on success."""
    limits = Limits()
    options = [
        *bwrap_options(user, folder=None, readable=(), limits=limits, share_network=False, writable_tmp=True, stubs={})
    ]
    command = [*setpriv_command(user), *prlimit_command(limits, user), sys.executable, "-I", "-S", "-c", ""]
    try:
        with tempfile.TemporaryFile(buffering=0) as filter_file:
            if filter_file.write(seccomp.program()):
                filter_file.seek(0)
                options += ["--seccomp", str(filter_file.fileno())]
            completed = subprocess.run(
                [shutil.which("bwrap") or "bwrap", *options, "--", *command], env=environment({}),
                stdin=subprocess.DEVNULL, pass_fds=(filter_file.fileno(),), capture_output=True, text=True,
                errors="replace", timeout=TIMEOUT, check=False,
            )  # fmt: skip
    except (OSError, subprocess.TimeoutExpired) as error:
        return str(error)
    return (
        ""
        if completed.returncode == 0
        else (completed.stderr.strip().splitlines() or [f"exit status {completed.returncode}"])[-1]
    )


def bubblewrap_version() -> tuple[int, ...]:
    """Return the version of the installed bubblewrap, or an empty tuple if it is unknown."""
    with suppress(OSError, subprocess.SubprocessError):
        completed = subprocess.run(
            ["bwrap", "--version"], capture_output=True, text=True, errors="replace", timeout=TIMEOUT, check=True
        )
        if match := re.search(r"\d+(\.\d+)+", completed.stdout):
            return tuple(map(int, match[0].split(".")))
    return ()


def _install_advice() -> str:
    if sys.platform != "linux":
        return f"The sandbox requires Linux. Grade in a virtual machine or in WSL 2: see {UBUNTU_RECIPE}."
    if shutil.which("apt-get"):
        return "bubblewrap is not installed. Install it with `sudo apt-get install bubblewrap`."
    return "bubblewrap is not installed. Install your distribution's bubblewrap package."


def _advice(error_line: str) -> str:
    """Return the most likely fix for this error from bubblewrap."""
    version = bubblewrap_version()
    if version and version < MIN_VERSION:
        return f"bubblewrap {'.'.join(map(str, version))} is too old. {UPGRADE}"
    if "Unknown option" in error_line:
        return f"This bubblewrap is too old. {UPGRADE}"
    if "SECCOMP" in error_line:
        return "This kernel or emulator does not support seccomp filters: grade on a standard Linux kernel."
    if in_container():  # Check this before the kernel settings, which a container can see but not change.
        return _container_advice()
    if setting := _disabled_namespaces():
        return f"User namespaces are disabled: enable them with  sudo sysctl -w {setting}."
    # APPARMOR_RESTRICTION cannot rule out AppArmor, because the profile bwrap-userns-restrict applies without it.
    return (
        "Grading needs user namespaces for one bubblewrap inside another. On Ubuntu 24.04 and later, AppArmor "
        f"forbids that until you give your group a copy of bubblewrap with its own profile:\n\n{APPARMOR_COMMANDS}\n"
        f"Keep /usr/local/bin before /usr/bin on PATH, and see {UBUNTU_RECIPE} for what this permits. "
        "On other systems, ask the administrator to allow nested user namespaces."
    )


def _container_advice() -> str:
    advice = f"This container is not allowed to create namespaces: start it with  {DOCKER_FLAGS}."
    setting = _disabled_namespaces()
    if not setting and _setting(APPARMOR_RESTRICTION) == "1":  # This also applies to an unconfined container.
        setting = "kernel.apparmor_restrict_unprivileged_userns=0"
    if setting:
        advice += f" If that is not enough, also run this on the host:  sudo sysctl -w {setting}."
    return f"{advice} To grade outside the container instead, see {UBUNTU_RECIPE}."


def _disabled_namespaces() -> str:
    """Return the sysctl assignment that enables user namespaces, or "" if no setting disables them."""
    if _setting("kernel/unprivileged_userns_clone") == "0":
        return "kernel.unprivileged_userns_clone=1"
    if _setting("user/max_user_namespaces") == "0":
        return "user.max_user_namespaces=10000"
    return ""


def in_container() -> bool:
    """Return True if this process appears to be running in a container."""
    return any(os.path.exists(path) for path in ("/.dockerenv", "/run/.containerenv")) or "container" in os.environ


def _setting(name: str) -> str:
    with suppress(OSError):
        return Path("/proc/sys", name).read_text(encoding="utf-8").strip()
    return ""
