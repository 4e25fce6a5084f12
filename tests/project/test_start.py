"""`start.py` installs only what is missing, and recreates an environment that no longer works.

The tests use a small stand-in project whose lock file names packages in a local folder.
"""

import ast
import errno
import hashlib
import io
import os
import re
import runpy
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import metadata
from pathlib import Path
from unittest.mock import Mock

import pytest
from paths import ROOT

from ds101.student_copy.start import TEACHING_FILES

WAITING = "Another start.py is preparing this folder. Waiting for it to finish.\n"
FOLDER = "José's course"
SETTINGS = "ds101/jupyter/labconfig/default_setting_overrides.json"
# A minimal build backend for the editable install. It replaces hatchling, which the stand-in's lock file lacks.
BACKEND = """
import pathlib, zipfile

def build_editable(folder, settings=None, metadata=None):
    name = "ds101-1-py3-none-any.whl"
    with zipfile.ZipFile(pathlib.Path(folder, name), "w") as wheel:
        wheel.writestr("ds101.pth", str(pathlib.Path.cwd()))
        wheel.writestr("ds101-1.dist-info/METADATA", "Metadata-Version: 2.1\\nName: ds101\\nVersion: 1\\n")
        wheel.writestr("ds101-1.dist-info/WHEEL", "Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: py3-none-any\\n")
        wheel.writestr("ds101-1.dist-info/RECORD", "".join(path + ",,\\n" for path in wheel.namelist()))
    return name
"""
# Each of these settings would make pip fail, install nothing, or install somewhere else.
UNWANTED_SETTINGS = {
    "user": "true", "target": "elsewhere", "prefix": "elsewhere", "dry-run": "true",
    "no-binary": ":all:", "python": "missing", "constraint": "missing.txt", "quiet": "1",
    "require-virtualenv": "true", "require-hashes": "true",
}  # fmt: skip
# This makes pip run a statement when it has copied the package `grader`, but before it has recorded the installation.
FAULT = """
import os, signal, sys

def fail(event, arguments):
    if event == "open" and "grader-1.dist-info/INSTALLER" in str(arguments[0]) and not failed:
        failed.append(True)
        os.remove(os.path.join(os.path.dirname(arguments[0]), "../grader.py"))
        {}

failed = []
signal.signal(signal.SIGINT, signal.default_int_handler)  # A shell's background jobs ignore this signal.
sys.addaudithook(fail)
"""


def build_wheel(folder: Path, name: str) -> str:
    """Build a package with one module, and return the option with its hash."""
    wheel = folder / f"{name}-1-py3-none-any.whl"
    folder.mkdir(parents=True, exist_ok=True)
    headers = f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n"
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr(f"{name}.py", "WHOLE = True\n")
        archive.writestr(f"{name}-1.dist-info/METADATA", headers)
        archive.writestr(f"{name}-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        record = f"{name}-1.dist-info/RECORD"
        rows = "".join(f"{file.filename},,{file.file_size}\n" for file in archive.infolist())
        archive.writestr(record, f"{rows}{record},,\n")
    return f"--hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}"


def add_to_lock(project: Path, name: str) -> None:
    option = build_wheel(project / "wheels", name)
    with (project / "requirements.lock").open("a", encoding="utf-8") as lock:
        lock.write(f"{name}==1 \\\n    {option}\n")


def create_project(folder: Path) -> Path:
    """Create a project whose `ds101` command prints its arguments."""
    project = folder / FOLDER
    (project / SETTINGS).parent.mkdir(parents=True)
    shutil.copy(ROOT / "start.py", project)
    shutil.copy(ROOT / SETTINGS, project / SETTINGS)
    (project / "ds101/__main__.py").write_text(
        "import sys, first\nprint('opened with', sys.argv[1:])\n", encoding="utf-8"
    )
    (project / "ds101/__init__.py").touch()
    (project / "backend.py").write_text(BACKEND, encoding="utf-8")
    (project / "pyproject.toml").write_text(
        '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n', encoding="utf-8"
    )
    add_to_lock(project, "first")
    return project


@pytest.fixture(scope="module")
def installation(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Install a project where pip and Python are set up for other purposes, and move it aside as the original."""
    folder = tmp_path_factory.mktemp("start")
    project = create_project(folder)
    settings = "".join(f"{name} = {value}\n" for name, value in UNWANTED_SETTINGS.items())
    wheels = (project / "wheels").as_uri()
    configuration = f"[global]\n{settings}find-links = missing\n[install]\n{settings}find-links = {wheels}\n"
    (folder / "pip.conf").write_text(configuration, encoding="utf-8")
    variables = {"PIP_" + name.upper().replace("-", "_"): value for name, value in UNWANTED_SETTINGS.items()}
    variables |= {"PIP_CONFIG_FILE": str(folder / "pip.conf"), "PIP_FIND_LINKS": "", "PYTHONHOME": sys.base_prefix}
    # pip would consider the package installed if it saw this copy.
    result = start(project, "--install", PYTHONPATH=str(project / "wheels/first-1-py3-none-any.whl"), **variables)
    assert has(project, "first")
    assert not (folder / "elsewhere").exists()
    assert result.stderr == ""
    assert result.stdout.startswith("Installing ds101 into .venv: about ")
    assert "Installing packages 1 to 1 of 1.\n" in result.stdout
    return project.rename(folder / "original")


@pytest.fixture
def project(installation: Path) -> Path:
    """Return a fresh copy of the installed project. Its environment works only at the path where it was created."""
    project = installation.with_name(FOLDER)
    shutil.rmtree(project, ignore_errors=True)
    return shutil.copytree(installation, project, symlinks=True)


def variables_for(project: Path) -> dict[str, str]:
    """Return the environment variables with which pip finds only the project's own wheels."""
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": (project / "wheels").as_uri(), "PIP_CONFIG_FILE": os.devnull}
    return {name: value for name, value in os.environ.items() if not name.startswith(("PIP_", "MAKE"))} | offline


def start(project: Path, *options: str, **variables: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, project / "start.py", *options],
        cwd=project.parent, env=variables_for(project) | variables, capture_output=True, text=True, check=False,
        start_new_session=True,  # Some tests send a signal to the whole process group, as a terminal does.
    )  # fmt: skip


@contextmanager
def running(project: Path) -> Iterator[subprocess.Popen[str]]:
    """Run a start in the background, with pipes to its input and output."""
    command = [sys.executable, project / "start.py"]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(command, env=variables_for(project), text=True, **pipes) as process:
        try:
            yield process
        finally:
            process.kill()


def read_until(process: subprocess.Popen[str], line: str) -> None:
    assert line in iter(process.stdout.readline, "")


def python_of(project: Path) -> Path:
    return next(path for path in (project / ".venv").glob("*/*") if path.name in ("python", "python.exe"))


def has(project: Path, modules: str) -> bool:
    """Return whether a kernel, which starts in a subfolder, can import some modules."""
    command = [python_of(project), "-c", f"import {modules}"]
    return subprocess.run(command, cwd=project / "wheels", capture_output=True, check=False).returncode == 0


@pytest.mark.extended
def test_a_changed_extension_reaches_the_environment_without_a_new_installation(project):
    name = "jupyter/labextensions/ds101-workbench/package.json"
    (project / "ds101" / name).parent.mkdir(parents=True)
    for content in (b"first", b"second"):
        (project / "ds101" / name).write_bytes(content)
        assert start(project, "--install").stdout == ""
        assert (project / ".venv/share" / name).read_bytes() == content


@pytest.mark.extended
def test_an_up_to_date_installation_only_opens_the_course(project):
    assert start(project, "--no-browser").stdout == "opened with ['start', '--no-browser']\n"
    assert start(project, "--install").stdout == ""


@pytest.mark.extended
def test_the_course_sees_the_users_pip_settings_but_no_other_packages(project, tmp_path):
    (tmp_path / "first.py").write_text("raise SystemExit('the wrong copy')", encoding="utf-8")
    program = project / "ds101/__main__.py"
    program.write_text("import first, os\nprint(os.environ['PIP_USER'])", encoding="utf-8")
    assert start(project, PYTHONPATH=str(tmp_path), PIP_USER="yes").stdout == "yes\n"


@pytest.mark.extended
def test_our_settings_apply_when_jupyterlab_is_started_directly(project):
    assert (project / ".venv/etc/jupyter/labconfig/default_setting_overrides.json").is_file()


@pytest.mark.extended
def test_a_changed_lock_file_is_installed_and_extra_packages_are_kept(project):
    site = subprocess.check_output([python_of(project), "-c", "import first; print(first.__file__)"], text=True).strip()
    Path(site).with_name("mine.py").touch()
    Path(site).write_bytes(b"")  # A power failure can leave this, and every installation repairs it.
    add_to_lock(project, "second")
    assert "Installing ds101 into .venv" not in start(project, "--install").stdout
    assert has(project, "second, mine, first; first.WHOLE")


@pytest.mark.extended
def test_a_second_start_waits_for_the_installation_but_not_for_the_course(project):
    # The first start stays in its installation until it reads a line, and then in the course until it is killed.
    pause = "import sys\nif sys.argv[0] == '-c': input()"
    (project / "ds101/__init__.py").write_text(pause, encoding="utf-8")
    (project / "ds101/__main__.py").write_text("print('opened', flush=True)\ninput()", encoding="utf-8")
    (project / ".venv/ready").write_text("student unfinished", encoding="utf-8")
    with running(project) as first:
        read_until(first, "Setting up ds101.\n")
        with running(project) as second:
            assert second.stdout.readline() == WAITING
            for process in (first, second):
                print(file=process.stdin, flush=True)
                assert process.stdout.readline() == "opened\n"
            assert first.poll() is None


@pytest.mark.subprocess
def test_a_killed_start_releases_the_lock(tmp_path):
    shutil.copy(ROOT / "start.py", tmp_path)
    hold = "import start\nwith start.exclusive_access(): print('locked', flush=True); input()"
    options = {"cwd": tmp_path, "stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen([sys.executable, "-c", hold], **options) as first:
        assert first.stdout.readline() == "locked\n"
        with subprocess.Popen([sys.executable, "-c", hold], **options) as second:
            message = second.stdout.readline()
            first.kill()
            assert message + second.communicate("\n")[0] == WAITING + "locked\n"


def test_a_start_continues_without_the_lock_if_it_cannot_create_the_file(tmp_path):
    script = runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))
    script["MUTEX"].mkdir()  # Permissions would not stop root.
    with script["exclusive_access"]():
        pass


@pytest.mark.needs("posix")
def test_the_lock_is_not_taken_for_an_instructors_file(tmp_path):
    from autograder.course_folder.clone import instructor_entries  # Windows cannot import the grader.

    script = runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))
    script["MUTEX"].touch()
    assert list(instructor_entries(tmp_path)) == []


@pytest.mark.parametrize("lock", sorted(ROOT.glob("requirements*.lock")), ids=lambda lock: lock.name)
def test_a_prerelease_of_python_gets_the_same_packages(lock):
    # For 3.15.0rc1, both `python_full_version < '3.15'` and `>= '3.15'` are false.
    assert not re.search("python_full_version|implementation_version", lock.read_text(encoding="utf-8"))


@pytest.mark.needs("posix")
@pytest.mark.parametrize("is_link", [False, True])
def test_a_damaged_package_is_found_in_lib64(tmp_path, is_link):
    packages = tmp_path / ".venv" / ("lib" if is_link else "lib64") / "python3.15/site-packages"
    (packages / "msgspec-1.dist-info").mkdir(parents=True)
    if is_link:
        (tmp_path / ".venv/lib64").symlink_to("lib")
    assert runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))["forget_damaged_packages"](["msgspec"])
    assert not list(packages.iterdir())


def test_a_path_that_is_too_long_for_windows_is_refused_before_the_installation(tmp_path, monkeypatch):
    script = runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))
    longest = max(len(f".venv/Lib/site-packages/{file}") for file in metadata.files("jupyterlab"))
    assert script["LONGEST_PATH"] == longest

    def refuse(path):
        raise FileNotFoundError(2, "No such file or directory", str(path))

    with monkeypatch.context() as windows:
        windows.setattr(sys, "platform", "win32")
        windows.setattr(Path, "touch", refuse)
        windows.setitem(sys.modules, "msvcrt", Mock())
        windows.setattr(os, "environ", os.environ.copy())
        with pytest.raises(SystemExit, match="too long for Windows"):
            script["main"]()
    assert sorted(os.listdir(tmp_path)) == [".venv-lock", "start.py"]


def test_the_advice_on_venv_names_the_package_of_this_python(tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "ensurepip", None)
    monkeypatch.setattr(os, "environ", os.environ.copy())
    with pytest.raises(SystemExit, match=r"apt install python3\.15-venv\n"):
        runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))["main"]()


def test_a_full_disk_is_reported_with_the_space_that_is_needed(tmp_path, monkeypatch):
    script = runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))
    monkeypatch.setattr(Path, "write_text", Mock(side_effect=OSError(errno.ENOSPC, "No space left on device")))
    monkeypatch.setattr(os, "environ", os.environ.copy())
    with pytest.raises(SystemExit, match=r"(?s)No space left on device.*ds101 needs up to \d+ MB"):
        script["main"]()


@pytest.mark.parametrize(
    ("platform", "remedy"),
    [
        ("win32", "run `py install 3.15-64` and then `py -V:3.15-64 start.py`"),
        ("darwin", "run `xcode-select --install`"),
        ("linux", "Install a compiler"),
    ],
)
def test_the_advice_on_a_missing_compiler_fits_the_platform(monkeypatch, platform, remedy):
    advice_on_compiler = runpy.run_path(str(ROOT / "start.py"))["advice_on_compiler"]
    with monkeypatch.context() as system:
        system.setattr(sysconfig, "get_platform", lambda: platform)
        system.setattr(sys, "platform", platform)
        advice = advice_on_compiler()
    assert remedy in advice
    assert "Install Python" not in advice


def test_a_missing_python_on_windows_leads_to_the_install_manager(monkeypatch):
    advice_on_version = runpy.run_path(str(ROOT / "start.py"))["advice_on_version"]
    with monkeypatch.context() as windows:
        windows.setattr(subprocess, "call", Mock(return_value=1))
        windows.setattr(os, "name", "nt")
        advice = advice_on_version()
    assert "`py install 3.15`" in advice


@pytest.mark.extended
def test_a_pip_failure_is_reported_and_the_next_run_resumes(project):
    earlier = [f"earlier{number}" for number in range(runpy.run_path(str(ROOT / "start.py"))["BATCH_SIZE"])]
    for name in (*earlier, "third"):
        add_to_lock(project, name)
    wheel = project / "wheels/third-1-py3-none-any.whl"
    hidden = wheel.rename(project / "hidden")
    failed = start(project)
    assert failed.returncode == 1
    assert "No matching distribution found for third==1" in failed.stderr
    assert "Check your internet connection" in failed.stderr
    assert "Fix the problem, and run this command again to resume." in failed.stderr
    hidden.rename(wheel)
    (project / "wheels/earlier0-1-py3-none-any.whl").unlink()  # The first batch must not be downloaded again.
    assert start(project).stdout.endswith("opened with ['start']\n")
    assert has(project, ", ".join([*earlier, "third"]))


@pytest.mark.extended
def test_a_kernel_in_a_subfolder_finds_ds101_after_the_pth_file_has_become_unusable(project):
    for path in (project / ".venv").rglob("ds101.pth"):
        path.unlink()  # Python also ignores a file that iCloud has hidden.
        assert not has(project, "ds101")
    assert start(project).stdout == "opened with ['start']\n"
    assert has(project, "ds101")


@pytest.mark.extended
def test_a_library_that_cannot_be_imported_is_reported(project):
    (project / "ds101/__init__.py").write_text("import missing_package", encoding="utf-8")
    failed = start(project)
    assert failed.returncode == 1
    assert "Notebooks cannot import it: ModuleNotFoundError: No module named 'missing_package'" in failed.stderr
    assert "Delete the folder" in failed.stderr


@pytest.mark.extended
def test_a_package_that_the_library_cannot_import_any_more_is_repaired(project):
    (project / "ds101/__init__.py").write_text("import first", encoding="utf-8")
    next(project.glob(".venv/**/site-packages/first.py")).unlink()
    assert start(project).stdout.endswith("opened with ['start']\n")


@pytest.mark.extended
def test_a_package_that_needs_a_compiler_is_reported_with_a_remedy(project):
    lock, source = project / "requirements.lock", project / "wheels/native-1.tar.gz"
    files = {
        "pyproject.toml": b'[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
        "backend.py": b"import os\nos.write(2, b'Kein Compiler gef\\xfcnden')\nraise SystemExit(1)",
    }
    with tarfile.open(source, "w:gz") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(f"native-1/{name}")
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    digest = hashlib.sha256(source.read_bytes()).hexdigest()
    lock.write_bytes(lock.read_bytes() + f"native==1 --hash=sha256:{digest}\n".encode())
    failed = start(project)
    assert failed.returncode == 1
    assert "needs a compiler with this Python" in failed.stderr
    assert runpy.run_path(str(ROOT / "start.py"))["advice_on_compiler"]() in failed.stderr


@pytest.mark.extended
def test_a_symlinked_environment_is_used_but_not_modified(project, tmp_path):
    shutil.copytree(project / "ds101", tmp_path / "ds101")
    shutil.copy(project / "start.py", tmp_path)
    (tmp_path / ".venv").symlink_to(project / ".venv")
    assert start(tmp_path).stdout == "opened with ['start']\n"


@pytest.mark.extended
def test_an_environment_whose_python_is_gone_does_not_work(project):
    environment_works = runpy.run_path(str(project / "start.py"))["environment_works"]
    assert environment_works()
    python_of(project).unlink()
    assert not environment_works()


@pytest.mark.extended
def test_moving_the_folder_recreates_the_environment_and_keeps_other_files(project):
    (project / "labs").mkdir()
    (project / "labs/mine.txt").write_text("a week's work", encoding="utf-8")
    moved = project.rename(project.with_name("moved"))
    result = start(moved)
    assert result.stdout.startswith(
        "The environment in .venv no longer works: this folder was moved, or its Python is gone or too old."
    )
    assert result.stdout.endswith("opened with ['start']\n")
    assert (moved / "labs/mine.txt").read_text(encoding="utf-8") == "a week's work"
    assert start(moved).stdout == "opened with ['start']\n"


@pytest.mark.extended
def test_a_moved_course_opens_without_a_network(project):
    moved = project.rename(project.with_name("offline"))
    result = start(moved, PIP_FIND_LINKS="")
    assert result.stdout.endswith("the next start will try again.\nopened with ['start']\n")
    assert has(moved, "ds101")
    assert "Check your internet connection" in start(moved, "--install", PIP_FIND_LINKS="").stderr
    assert has(moved, "first")


@pytest.mark.extended
@pytest.mark.needs("posix")
def test_an_environment_of_an_older_python_is_rebuilt_and_never_used(project):
    (project / ".venv/ready").write_text("student " + "0" * 64, encoding="utf-8")
    # This Python reports another version to the code that it is given, as long as the environment exists.
    (packages,) = project.glob(".venv/lib/*/site-packages")
    pretend = "import sys\nif sys.argv[0] == '-c': sys.version_info = (3, 11, 7)\n"
    (packages / "sitecustomize.py").write_text(pretend, encoding="utf-8")
    (project / "lab.ipynb").write_text("a week's work", encoding="utf-8")

    offline = start(project, PIP_FIND_LINKS="")
    assert offline.returncode == 1
    assert "Check your internet connection" in offline.stderr
    assert not (packages / "sitecustomize.py").exists()

    resumed = start(project).stdout
    assert "Installing ds101 into .venv" not in resumed
    assert resumed.endswith("opened with ['start']\n")
    assert not list(project.glob(".venv*/**/sitecustomize.py"))
    assert (project / "lab.ipynb").read_text(encoding="utf-8") == "a week's work"


@pytest.mark.parametrize("accident", [KeyboardInterrupt, OSError])
def test_an_environment_that_never_worked_does_not_replace_the_next_attempt(tmp_path, monkeypatch, accident):
    def fail(*arguments, **options):
        (tmp_path / ".venv/progress").touch()
        raise accident

    (tmp_path / ".venv").mkdir()
    (tmp_path / ".venv/ready").write_text("student unfinished", encoding="utf-8")
    monkeypatch.setattr(subprocess, "Popen", fail)
    monkeypatch.setattr(os, "environ", os.environ.copy())
    with pytest.raises(accident):
        runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))["prepare"](install_only=True)
    assert (tmp_path / ".venv/progress").exists()


@pytest.mark.extended
@pytest.mark.needs("posix")
def test_a_students_environment_becomes_full_even_if_the_installation_is_interrupted(tmp_path):
    project = create_project(tmp_path)
    add_to_lock(project, "unused")
    shutil.copy(project / "requirements.lock", project / "requirements-student.lock")
    add_to_lock(project, "grader")
    variables = {"XDG_CACHE_HOME": str(tmp_path / "cache"), "PYTHONDONTWRITEBYTECODE": "1"}

    def files(pattern):
        return list(project.glob(f".venv/lib/*/site-packages/{pattern}"))

    assert start(project, **variables).stdout.endswith("opened with ['start']\n")
    assert files("__pycache__/first.*")
    assert not files("__pycache__/unused.*")
    assert not files("grader*")

    # An upgrade that could not install anything leaves the student's environment usable.
    wheel = project / "wheels/grader-1-py3-none-any.whl"
    original = wheel.read_bytes()
    with zipfile.ZipFile(wheel, "a") as archive:
        archive.writestr("tampered.py", "")
    assert "DO NOT MATCH THE HASHES" in start(project, "--install", **variables).stderr
    assert start(project, **variables).stdout == "opened with ['start']\n"
    wheel.write_bytes(original)

    def install_until(statement):
        fault = files("first.py")[0].with_name("sitecustomize.py")
        fault.write_text(FAULT.format(statement), encoding="utf-8")
        result = start(project, "--install", **variables)
        fault.unlink()
        return result

    for ctrl_c in ("os.killpg(0, signal.SIGINT)", "os.kill(os.getppid(), signal.SIGINT); signal.pause()"):
        interrupted = install_until(ctrl_c)
        assert interrupted.stderr.endswith("\nInterrupted. Run this command again to resume the installation.\n")
        assert "Traceback" not in interrupted.stderr
        assert files("first.py")
    assert install_until("os.killpg(0, signal.SIGKILL)").returncode == -9
    assert [path.name for path in files("grader*")] == ["grader-1.dist-info"]

    assert start(project, **variables).returncode == 0
    assert files("__pycache__/grader.*")
    assert files("__pycache__/unused.*")
    assert start(project, **variables).stdout == "opened with ['start']\n"
    assert not (tmp_path / "cache").exists()


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("notes.txt", "", False),
        (".venv/ready", "student unfinished", False),
        (".venv/ready", "0" * 64, True),  # Earlier releases wrote only a digest, and always installed everything.
        *((name, "", True) for name in TEACHING_FILES),
    ],
)
def test_a_plain_start_installs_everything_for_an_instructor_or_a_full_environment(tmp_path, name, text, expected):
    (tmp_path / "solutions").mkdir()
    (tmp_path / ".venv").mkdir()
    (tmp_path / name).write_text(text, encoding="utf-8")
    assert runpy.run_path(shutil.copy(ROOT / "start.py", tmp_path))["needs_everything"]() == expected


@pytest.mark.subprocess
@pytest.mark.parametrize("options", [["--help"], ["--install", "-h"]])
def test_the_help_installs_nothing(tmp_path, options):
    shutil.copy(ROOT / "start.py", tmp_path)
    result = start(tmp_path, *options)
    assert (result.returncode, result.stderr) == (0, "")
    assert "python3 start.py --install" in result.stdout
    assert result.stdout.endswith("are passed to JupyterLab.\n")
    assert os.listdir(tmp_path) == ["start.py"]


@pytest.mark.subprocess
@pytest.mark.parametrize(("version", "name"), [((3, 9), "3.9"), ((3, 14), "3.14"), ((3, 16), "3.16")])
def test_an_unsupported_python_gets_a_one_line_error(tmp_path, version, name):
    shutil.copy(ROOT / "start.py", tmp_path)
    script = str(tmp_path / "start.py")
    pretend = f"import runpy, sys; sys.version_info = {version}; runpy.run_path({script!r}, None, '__main__')"
    result = subprocess.run([sys.executable, "-c", pretend], capture_output=True, text=True, check=False)
    assert result.returncode == 1
    assert result.stderr.startswith(f"ds101 needs Python 3.15, but this is Python {name}. ")
    assert len(result.stderr.splitlines()) == 1
    assert not (tmp_path / ".venv").exists()


@pytest.mark.subprocess
@pytest.mark.needs("posix")
def test_the_error_for_an_unsupported_python_suggests_a_supported_one(tmp_path):
    (tmp_path / "python3.15").symlink_to(sys.executable)
    script = f"import runpy; print(runpy.run_path({str(ROOT / 'start.py')!r})['advice_on_version']())"
    for variables, command in (({}, "python3.15 start.py"), ({"MAKELEVEL": "1"}, "make start PYTHON=python3.15")):
        environment = {"PATH": str(tmp_path)} | variables
        output = subprocess.check_output([sys.executable, "-c", script], env=environment, text=True)
        assert output == f"Run `{command}` instead.\n"
    output = subprocess.check_output([sys.executable, "-c", script], env={"PATH": os.devnull}, text=True)
    assert output.startswith("Install Python 3.15 from python.org ")


@pytest.mark.subprocess
@pytest.mark.parametrize(("package", "minor"), [("ds101", 13), ("autograder", 14)])
def test_importing_a_package_with_an_older_python_says_what_to_install(package, minor):
    code = f"import sys; sys.version_info = (3, {minor}); import {package}"
    result = subprocess.run([sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=False)
    assert result.returncode == 1
    assert f"needs Python 3.15, but this is Python 3.{minor}. Install Python 3.15" in result.stderr


def test_the_script_parses_as_python_3_6():
    ast.parse((ROOT / "start.py").read_text(encoding="utf-8"), feature_version=(3, 6))
