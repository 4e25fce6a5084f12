"""Install ds101 in this folder and open the course. Only Python is required.

    python3 start.py              install any missing packages into .venv, and open the course in JupyterLab
    python3 start.py --install    install only

On Windows, run `py start.py`. All other options, such as `--no-browser`, are passed to JupyterLab.

This file avoids recent syntax, so that a Python version that is too old for ds101 can still run it and explain why.
"""

import hashlib
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import threading
import time
from contextlib import suppress
from pathlib import Path

OLDEST, NEWEST = (3, 11), (3, 15)
HERE = Path(__file__).resolve().parent
LOCK = HERE / "requirements.lock"
VENV = HERE / ".venv"
PYTHON = VENV / ("Scripts/python.exe" if os.name == "nt" else "bin/python")
STAMP = VENV / "ready"  # This file is written last, and identifies the lock file that was installed.
SETTINGS = "jupyter/labconfig/default_setting_overrides.json"
PACKAGES = [name for name in ("ds101", "autograder") if (HERE / name).is_dir()]
SITE_PACKAGES = "Lib/site-packages" if os.name == "nt" else "lib/python*/site-packages"
MEGABYTES = 1200 if (HERE / "autograder").is_dir() else 420  # The student bundle needs less disk space.
RECOMMENDED = "3.13"  # Every locked package has a wheel for this Python on the common systems.
RESUME = "Fix the problem, and run this command again to resume."
# What a failure's text may contain, and what to do about it. The first match counts.
ADVICE = {
    r"No space left|not enough space|Disk quota": f"The disk is full. Free up about {MEGABYTES} MB.",
    r"Long Path|WinError 206": "This folder's path is too long for Windows. Move it to a short one, such as C:\\ds101.",
    r"Permission denied|Access is denied|WinError (5|32)\b|Read-only file system": (
        "A file is in use or is not writable. Close JupyterLab, and keep this folder inside your home folder."
    ),
    r"ensurepip": "This Python cannot create environments. On Debian and Ubuntu, run: sudo apt install python3-venv",
    r"Retrying \(|Connection\w*Error|ProxyError|SSL\w*Error|timed out|No matching distribution|DO NOT MATCH THE HASH": (
        "pip could not download a package. Check your internet connection, and any proxy or VPN that you use."
    ),
}
BUILD_FAILURE = r"Failed (building|to build)|metadata-generation-failed|subprocess-exited-with-error"
LOADER = """# start.py wrote this file, which loads the package from the course's folder without a .pth file.
import importlib.machinery
import importlib.util
import sys

FOLDER = {folder!a}
if FOLDER not in sys.path:
    sys.path.append(FOLDER)
spec = importlib.machinery.PathFinder.find_spec(__name__, [FOLDER])
if spec is None:
    raise ImportError("The course's folder has moved. Run start.py in its new place.")
sys.modules[__name__] = importlib.util.module_from_spec(spec)
spec.loader.exec_module(sys.modules[__name__])
"""


class InstallationError(Exception):
    """A step of the installation failed. The message says what to do."""


def main(*options: str) -> None:
    """Install any missing packages, and then open the course unless `--install` was given."""
    for stream in sys.stdout, sys.stderr:  # A path may have characters that redirected output cannot encode.
        with suppress(AttributeError):
            stream.reconfigure(errors="backslashreplace")  # type: ignore[union-attr]
    if not OLDEST <= sys.version_info[:2] <= NEWEST:
        sys.exit(unsupported_python_message())
    try:
        prepare()
    except KeyboardInterrupt:
        sys.exit("\nInterrupted. Run this command again to resume the installation.")
    except OSError as error:
        sys.exit(f"\nds101 could not be installed: {error}\n{advice_for(str(error))}")
    except InstallationError as error:
        sys.exit(f"\nds101 could not be installed. {error}")
    if "--install" not in options:
        launch("start", *options)


def unsupported_python_message() -> str:
    """Return the error message for an unsupported Python, suggesting a supported one if it is installed."""
    name = "py -3.{}" if os.name == "nt" else "python3.{}"
    names = [name.format(minor) for minor in range(NEWEST[1], OLDEST[1] - 1, -1)]
    usable = [name for name in names if can_run(name.split(), "import ensurepip, venv")]
    command = "make start PYTHON={}" if "MAKELEVEL" in os.environ else "{} start.py"
    advice = f"Run `{command.format(usable[0])}` instead." if usable else "Install a supported version first."
    supported, current = f"3.{OLDEST[1]} to 3.{NEWEST[1]}", ".".join(map(str, sys.version_info[:2]))
    return f"ds101 needs Python {supported}, but this is Python {current}. {advice}"


def prepare() -> None:
    """Create the virtual environment if it is missing or broken, and install the lock file if it has changed."""
    if VENV.is_symlink():
        return  # An environment that lives elsewhere is managed by the user.
    if VENV.exists() and not environment_works():
        print("The environment in .venv no longer works, because this folder was moved or its Python was removed.")
        print("Recreating it. Your own files are not affected.")
        shutil.rmtree(str(VENV))
    if not VENV.exists():
        print(f"Installing ds101 into .venv: about {MEGABYTES} MB. This one-time step takes a few minutes.", flush=True)
        # sys.executable may belong to the environment that was just removed.
        python = getattr(sys, "_base_executable", sys.executable)
        run([python, "-m", "venv", str(VENV)])
    digest = hashlib.sha256(LOCK.read_bytes() + (HERE / "pyproject.toml").read_bytes()).hexdigest()
    if not STAMP.exists() or STAMP.read_text(encoding="utf-8") != digest:
        install()
        write_atomically(STAMP, digest)
    if import_problem():
        write_loaders()
        problem = import_problem()
        if problem:
            raise InstallationError(
                f"Notebooks cannot import it: {problem}\nDelete the folder {VENV}, and run this command again. "
                "If that does not help, first move the course to a folder that iCloud or OneDrive does not synchronize."
            )


def import_problem() -> str:
    """Return why a kernel cannot import this ds101, or an empty string. A kernel starts in its notebook's subfolder."""
    code = "import ds101, os, sys; os.path.samefile(list(ds101.__path__)[0], sys.argv[1]) or sys.exit(ds101.__path__)"
    with start_process([str(PYTHON), "-c", code, str(HERE / "ds101")], VENV) as kernel:
        output = kernel.communicate()[0].strip() or "Python failed without a message."
    return output.splitlines()[-1] if kernel.returncode else ""


def write_loaders() -> None:
    """Replace the .pth file of the editable installation with packages that load the real ones.

    Python ignores a hidden .pth file, and macOS hides all of `.venv` some time after it appears in an iCloud folder.
    On Windows, Python 3.11 misreads a path that is not ASCII in such a file, and may then fail to start at all.
    """
    for folder in VENV.glob(SITE_PACKAGES):
        for name in PACKAGES:
            write_atomically(folder / name / "__init__.py", LOADER.format(folder=str(HERE)))
        for path in folder.glob("*ds101*.pth"):
            path.unlink()


def environment_works() -> bool:
    """Return whether the environment's Python still runs and its scripts, which use absolute paths, are valid."""
    try:
        lines = (VENV / "pyvenv.cfg").read_text(encoding="utf-8").splitlines()
    except OSError:
        return False
    created_here = any(line.startswith("command = ") and line.endswith(f" {VENV}") for line in lines)
    return created_here and can_run([str(PYTHON)], "import pip")


def can_run(python: "list[str]", code: str) -> bool:
    """Return whether an interpreter exists and can run the given code."""
    try:
        subprocess.run([*python, "-c", code], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=True)
    except (OSError, subprocess.CalledProcessError):
        return False
    return True


def install() -> None:
    """Install the locked packages and this project, and keep any other packages in the environment.

    The lock file is complete, so pip runs with `--no-deps`. If pip resolved dependencies itself, it could pick a newer
    version than the lock file allows, and fail.
    """
    pip = [str(PYTHON), "-m", "pip", "install", "--disable-pip-version-check"]
    run_with_progress([*pip, "--require-hashes", "--no-deps", "-r", str(LOCK)])
    run([*pip, "--quiet", "--no-deps", "--no-build-isolation", "--editable", str(HERE)])
    if sys.platform in ("darwin", "win32"):  # Only grading needs the .pth file, and it runs on Linux.
        write_loaders()
    # Compile now, because a grading sandbox cannot cache bytecode.
    run([str(PYTHON), "-m", "compileall", "-q", *(str(HERE / name) for name in PACKAGES)])
    # Apply our settings, such as no news prompt and no update check, even when JupyterLab is started directly.
    write_atomically(VENV / "etc" / SETTINGS, (HERE / "ds101" / SETTINGS).read_text(encoding="utf-8"))


def start_process(command: "list[str]", folder: "Path | None" = None) -> "subprocess.Popen[str]":
    """Start a Python process with both of its output streams in one pipe."""
    # By default, Python on Windows writes to a pipe in the ANSI code page, and a compiler may do so anyway.
    environment = dict(os.environ, PYTHONIOENCODING="utf-8")
    return subprocess.Popen(
        command,
        cwd=folder,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        encoding="utf-8",
        errors="replace",
    )


def run(command: "list[str]") -> None:
    """Run a step of the installation. If it fails, print the end of its output."""
    with start_process(command) as step:
        output = step.communicate()[0]
    if step.returncode:
        print(*output.splitlines()[-12:], sep="\n")
        raise InstallationError(advice_for(output))


def advice_for(failure: str) -> str:
    """Return what to do about a failed step, given its output."""
    advice = next((text for pattern, text in ADVICE.items() if re.search(pattern, failure)), "")
    return f"{advice}\n{RESUME}" if advice else f"{RESUME} If it fails again, delete the folder {VENV} first."


def advice_on_python() -> str:
    """Return what to do if a package has no wheel for this Python and could not be compiled."""
    if os.name == "nt":
        source = 'with the "Windows installer (64-bit)" from python.org, which also works on Arm computers'
        command = f"py -V:{RECOMMENDED} start.py"
    else:
        source = "for 64 bits, from python.org or with your package manager"
        command = f"python{RECOMMENDED} start.py"
    cleanup = f"delete the folder {VENV}, and " if VENV.exists() else ""
    return (
        f"A package needs a compiler with this Python ({sys.version.split()[0]} for {sysconfig.get_platform()}).\n"
        f"Install Python {RECOMMENDED} {source}. Then {cleanup}run `{command}`."
    )


def run_with_progress(command: "list[str]") -> None:
    """Run pip on the lock file and show its progress. If pip fails, print the end of its output."""
    lock = LOCK.read_text(encoding="utf-8").splitlines()
    packages = [number for number, line in enumerate(lock, start=1) if "==" in line]
    output, package, status, done = [""], "", Status(), threading.Event()
    with start_process(command) as pip:
        for line in pip.stdout or ():
            output.append(line)
            line_reference = re.search(r"\(line (\d+)\)", line)
            size = re.search(r"^ +Downloading \S+\.whl (\(.+\))", line)
            if line_reference and int(line_reference.group(1)) in packages:
                number = int(line_reference.group(1))
                package = f"{packages.index(number) + 1} of {len(packages)}: {lock[number - 1].split('==')[0]}"
                status.show(f"Downloading {package}")
            elif size:
                status.show(f"Downloading {package} {size.group(1)}")
            elif line.startswith("Installing collected packages"):
                total = line.count(",") + 1
                threading.Thread(target=show_install_count, args=(total, status, done), daemon=True).start()
    done.set()
    status.clear()
    if pip.returncode:
        print(*output[-12:], sep="")
        text = "".join(output)
        if re.search(BUILD_FAILURE, text) and not re.search("|".join(ADVICE), "".join(output[-40:])):
            if not STAMP.exists():  # Otherwise, the next Python would reuse this unfinished environment.
                shutil.rmtree(str(VENV), ignore_errors=True)
            raise InstallationError(advice_on_python())
        raise InstallationError(advice_for(text))


def show_install_count(total: int, status: "Status", done: threading.Event) -> None:
    """Show how many packages have been installed. pip prints nothing in this phase, which takes half of the time."""
    began = time.time()
    pattern = f"{SITE_PACKAGES}/*.dist-info"
    while not done.wait(0.5):
        with suppress(OSError):  # A package that is being replaced may disappear during the scan.
            installed = [path for path in VENV.glob(pattern) if path.stat().st_mtime >= began]
            status.show(f"Installing {len(installed)} of {total}" if len(installed) < total else "Finishing")


class Status:
    """A status line that overwrites itself in a terminal, and is printed at most every ten seconds in a log."""

    def __init__(self) -> None:
        self.due = 0.0

    def show(self, text: str) -> None:
        if sys.stdout.isatty():
            width = shutil.get_terminal_size().columns - 1
            print(text[:width].ljust(width), end="\r", flush=True)
        elif time.monotonic() >= self.due:
            print(text, flush=True)
            self.due = time.monotonic() + 10

    def clear(self) -> None:
        """Erase the line, so that later output starts on a clean one."""
        if sys.stdout.isatty():
            self.show("")


def write_atomically(path: Path, text: str) -> None:
    """Write a file so that an interruption cannot leave it partly written."""
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(path.name + ".new")
    temporary.write_text(text, encoding="utf-8")
    temporary.replace(path)


def launch(*arguments: str) -> None:
    """Run `ds101` in the environment, replacing this process if the operating system supports that."""
    command = [str(PYTHON), "-m", "ds101", *arguments]
    os.chdir(str(HERE))
    if os.name != "nt":
        os.execv(command[0], command)
    with subprocess.Popen(command) as course:
        while course.poll() is None:
            with suppress(KeyboardInterrupt):  # JupyterLab also receives Ctrl+C, and exits by itself.
                course.wait()
    sys.exit(course.returncode)


if __name__ == "__main__":
    main(*sys.argv[1:])
