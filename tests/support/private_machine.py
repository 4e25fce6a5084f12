"""Real user accounts and system folders that exist only in a private mount and PID namespace.

When the namespace's first process ends, the kernel ends the others and discards the accounts and the files.
That process is this file, run as a script.
"""

import os
import stat
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

USER_IDS = {"root": 0, "hub-instructor": 45001, "hub-ada": 45002}
EMPTY_FOLDERS = {"/srv": "755", "/tmp": "1777", "/dev/shm": "1777"}


def home_of(user: str) -> Path:
    return Path("/srv/home", user)


@dataclass(frozen=True)
class Machine:
    """The namespaces that the process `pid` has created."""

    pid: int

    def path(self, inside: str | Path) -> Path:
        """Return the path by which the test reaches a file of the machine."""
        return Path(f"/proc/{self.pid}/root{inside}")

    def command(self, user: str, folder: Path, variables: Mapping[str, str], *command: str | Path) -> list[str]:
        """Return a command line that runs a command on the machine."""
        namespaces = [f"--mount=/proc/{self.pid}/ns/mnt", f"--pid=/proc/{self.pid}/ns/pid_for_children"]
        identity = [f"--setuid={USER_IDS[user]}", f"--setgid={USER_IDS[user]}"]
        variables = {"HOME": str(home_of(user)), "LANG": "C.UTF-8", **variables}
        environment = ["env", "-i", f"--chdir={folder}", *(f"{name}={value}" for name, value in variables.items())]
        return ["nsenter", *namespaces, *identity, *environment, *map(str, command)]

    def write(self, user: str, inside: Path, text: str) -> None:
        """Write a file that belongs to a user."""
        script = 'mkdir -p "$(dirname "$0")" && cat > "$0"'
        command = self.command(user, Path("/"), {"PATH": os.defpath}, "sh", "-c", script, inside)
        subprocess.run(command, input=text, text=True, check=True)


@contextmanager
def private_machine(shared: Sequence[Path]) -> Iterator[Machine]:
    """Yield a machine on which every user can reach the `shared` folders."""
    namespaces = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    command = [*namespaces, sys.executable, "-P", __file__, *map(str, shared)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout.readline() == "ready\n"
        yield Machine(process.pid)


def _cover_folders(shared: list[Path]) -> None:
    """Replace the system's folders, and the private ones above a shared folder, with empty ones that have only it."""
    descriptors = {folder: os.open(folder, os.O_PATH) for folder in sorted(shared)}
    private = {parent for folder in shared for parent in folder.parents if not parent.stat().st_mode & stat.S_IXOTH}
    covered = {**dict.fromkeys(map(str, private), "755"), **EMPTY_FOLDERS}
    for folder, mode in sorted(covered.items()):
        if os.path.isdir(folder):  # It may be inside a folder that is already covered.
            _mount("-t", "tmpfs", "-o", f"mode={mode}", "tmpfs", folder)
    for folder, descriptor in descriptors.items():
        if not folder.exists() or not any(folder.iterdir()):
            folder.mkdir(parents=True, exist_ok=True)
            _mount("--no-canonicalize", "--bind", f"/proc/{os.getpid()}/fd/{descriptor}", str(folder))


def _add_users() -> None:
    entries = {"passwd": "", "group": ""}
    for user, number in USER_IDS.items():
        home_of(user).mkdir(mode=0o700, parents=True)
        os.chown(home_of(user), number, number)
        if number:
            entries["passwd"] += f"{user}:x:{number}:{number}::{home_of(user)}:/bin/sh\n"
            entries["group"] += f"{user}:x:{number}:\n"
    for name, lines in entries.items():
        Path("/srv", name).write_text(lines + Path("/etc", name).read_text(encoding="utf-8"), encoding="utf-8")
        _mount("--bind", f"/srv/{name}", f"/etc/{name}")


def _mount(*arguments: str) -> None:
    subprocess.run(["mount", "--no-mtab", *arguments], check=True)


if __name__ == "__main__":
    assert os.getpid() == 1, "This script must run in the namespaces of `private_machine`."
    os.umask(0o022)
    # A folder that is named through a link must be reachable by both paths, and either may be in a private folder.
    _cover_folders(list({path for name in sys.argv[1:] for path in (Path(name), Path(name).resolve())}))
    _add_users()
    print("ready", flush=True)
    sys.stdin.read()  # The pipe closes when the test ends, however it ends.
