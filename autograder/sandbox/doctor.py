"""The findings of `ds101 doctor` about this machine's support for sandboxed grading."""

import os
import platform
import shutil
from collections.abc import Iterable, Iterator
from contextlib import suppress
from importlib.metadata import PackageNotFoundError, entry_points, version
from pathlib import Path

from autograder.installation import IS_INSTALLED
from autograder.sandbox import cgroups, seccomp
from autograder.sandbox.errors import NoSandbox
from autograder.sandbox.exposure import readable_secrets
from autograder.sandbox.folders import parent_directory
from autograder.sandbox.identity import MIN_LINUX_VERSION, linux_version
from autograder.sandbox.probe import bubblewrap_version, choose_identity, in_container
from autograder.sandbox.watchdog import format_size

PACKAGES = ("nbgrader", "nbclient", "jupyter-client", "nh3")
OPEN_FILES = 1024
DELEGATED = "systemd-run --user --scope -p Delegate=yes ds101 grade LAB"
MAX_PATHS = 5  # the number of exposed paths to list
REINSTALL = (
    "Install ds101 and ds101-instructor again, with one pip command."
    if IS_INSTALLED
    else "Run `make install` in the ds101 repository."
)


def report(*, covers_nbgrader: bool = True) -> Iterator[tuple[bool, str]]:
    """Yield a pair of (ok, message) for each resource and package. A message about a problem says how to fix it.

    Args:
        covers_nbgrader: Whether the course configures nbgrader's own commands to use the sandbox.
    """
    yield from _resources()
    for name in PACKAGES:
        yield _package(name)
    has_kernel, message = _kernel()
    if covers_nbgrader or not has_kernel:
        yield has_kernel, message


def protections(course_files: Iterable[Path]) -> list[tuple[bool, str]]:
    """Return the findings about a working sandbox. Call this in the judge's process, where grading starts sandboxes."""
    return [_sandbox(), *_isolation(), *confidentiality(course_files)]


def confidentiality(course_files: Iterable[Path]) -> Iterator[tuple[bool, str]]:
    """Yield whether a real sandbox is unable to read the solutions and these files."""
    try:
        paths = readable_secrets(course_files)
    except NoSandbox as error:
        yield False, f"Cannot verify that the solutions are hidden from submissions. {error}"
        return
    if not paths:
        yield True, "A test sandbox could not read the solutions or the course folder."
        return
    listed = ", ".join(paths[:MAX_PATHS]) + (f" and {len(paths) - MAX_PATHS} more" if paths[MAX_PATHS:] else "")
    advice = "Move these files out of the system's and Python's folders, for example to your home directory."
    yield False, f"Submissions can read {listed}. {advice}"


def _sandbox() -> tuple[bool, str]:
    where = " (this is a container)" if in_container() else ""
    bubblewrap = f"bubblewrap {'.'.join(map(str, bubblewrap_version()))}".strip()
    return True, f"Submissions run in a sandbox: {bubblewrap} on Linux {platform.release()}{where}."


def _isolation() -> Iterator[tuple[bool, str]]:
    user = choose_identity()
    if user.own:
        yield True, "Each sandbox runs as a separate user, so the kernel enforces its process limit."
    elif user.counted_separately:
        yield True, "Each sandbox has its own user namespace, so the kernel enforces its process limit."
    elif os.geteuid() == 0:
        yield (
            False,
            (
                "The kernel does not enforce process limits for root in a container, so a watchdog enforces them. "
                "For stricter limits, grade as a regular user."
            ),
        )
    else:
        yield (
            False,
            (
                f"Linux {'.'.join(map(str, linux_version()))} cannot enforce a process limit for each sandbox, "
                "so a watchdog enforces it. "
                f"For stricter limits, upgrade to Linux {MIN_LINUX_VERSION[0]}.{MIN_LINUX_VERSION[1]} or later."
            ),
        )
    if seccomp.program():
        yield True, "A seccomp filter blocks the system calls that no lab needs."
    else:
        yield False, f"No seccomp filter is available for {platform.machine()}. Grade on x86_64 or aarch64."
    # Root often has no user manager, but can use the system manager directly.
    command = DELEGATED.replace(" --user", "") if os.geteuid() == 0 else DELEGATED
    cgroup = None
    with suppress(OSError):
        cgroup = cgroups.delegated_group()
    if cgroup:
        yield True, f"The kernel enforces memory limits (cgroup {cgroup})."
    else:
        yield (
            True,  # No action is required.
            (
                "There is no delegated cgroup v2, so a watchdog enforces memory limits, which may be exceeded by a few "
                f"percent. To have the kernel enforce them on a machine with systemd, run `{command}`."
            ),
        )


def _resources() -> Iterator[tuple[bool, str]]:
    free = shutil.disk_usage(parent_directory()).free
    yield (
        free > 1 << 30,
        f"{format_size(free)} of disk space is free for temporary files."
        + ("" if free > 1 << 30 else " Grading needs more than 1 GiB, so free up some space."),
    )
    with suppress(ImportError):
        import resource

        files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
        enough = files < 0 or files >= OPEN_FILES
        yield (
            enough,
            f"The limit on open files is {files}." + ("" if enough else f" Raise it with  ulimit -n {OPEN_FILES}"),
        )


def _package(name: str) -> tuple[bool, str]:
    try:
        return True, f"{name} {version(name)} is installed."
    except PackageNotFoundError:
        return False, f"{name} is not installed. {REINSTALL}"


def _kernel() -> tuple[bool, str]:
    provisioners = entry_points(group="jupyter_client.kernel_provisioners", name="ds101-sandbox")
    if provisioners:
        return True, "nbgrader's own commands also run submissions in the sandbox (kernel ds101-graded)."
    return False, f"Jupyter cannot find the ds101-sandbox provisioner. {REINSTALL}"
