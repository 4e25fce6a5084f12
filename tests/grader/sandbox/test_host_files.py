"""A sandbox sees Python's libraries, but no copy of the solutions that lies among them or next to them."""

import site
import subprocess
import sys
from pathlib import Path

import pytest

from autograder.sandbox import NoSandbox, doctor, host_files, start, unavailable_reason
from ds101.labs import own_labs

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("bubblewrap")]
PACKAGES = "lib/python3.99/site-packages"
MUTANT = "autograder/mutants/lab01.py"


def write(folder: Path, *names: str) -> None:
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text("content", encoding="utf-8")
    for path in folder.rglob("*"):
        path.chmod(0o755)


def in_sandbox(script: str, *arguments: str | Path) -> list[str]:
    command = ["sh", "-c", script, "sh", *map(str, arguments)]
    with start(command, readable=host_files.solution_mounts(), stdout=subprocess.PIPE) as program:
        return program.process.communicate(timeout=30)[0].decode().splitlines()


def readable_files(folder: Path) -> set[str]:
    """Return the files that a sandbox can read in a folder, including those that symlinks lead to."""
    return set(in_sandbox('cd "$1" && grep -Rl content', folder))


@pytest.fixture
def prefix(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a folder that counts as a part of the base Python, and that Python knows only through a symlink."""
    (tmp_path / "real").mkdir(mode=0o700)
    (tmp_path / "alias").symlink_to("real")
    monkeypatch.setattr(sys, "base_exec_prefix", str(tmp_path / "alias"))
    return tmp_path / "alias"


def test_no_copy_of_the_solutions_in_a_prefix_is_readable(prefix):
    public = ["bin/tool", f"{PACKAGES}/numpy/core.py", "share/zoneinfo/UTC"]
    write(
        prefix,
        *public,
        f"{PACKAGES}/{MUTANT}",
        f"{PACKAGES}/autograder/__pycache__/jobs.pyc",
        f"{PACKAGES}/~utograder/mutants/lab01.py",
        f"lib/python3/dist-packages/{MUTANT}",
        f"envs/other/{PACKAGES}/{MUTANT}",
        f"pkgs/ds101-instructor/site-packages/{MUTANT}",
        f"src/ds101-instructor/{MUTANT}",
        "ds101_instructor-1.0-py3-none-any.whl",
        "lib/ds101_instructor-1.0-py3-none-any.whl",
        "lib/last-year/nbgrader_config.py",
        "lib/environment/pyvenv.cfg",
        "etc/jupyter/nbgrader_config.py",
        "share/nbgrader/exchange/submission.ipynb",
    )
    (prefix / "lib64").symlink_to("lib")
    (prefix / "lib" / "python3.9").symlink_to("python3.99")
    aliases = [f"{lib}/python3.{minor}/site-packages/numpy/core.py" for lib in ("lib", "lib64") for minor in (9, 99)]
    assert readable_files(prefix) == readable_files(prefix.resolve()) == {*public, *aliases}


def test_the_current_course_is_covered_by_a_read_only_folder_wherever_it_is(prefix, monkeypatch):
    course = prefix / "lib" / "teaching" / "2027" / "course"
    write(course, "gradebook.db", "my-labs/solutions/lab50_x.py", "my-labs/specifications/lab50/tasks.py")
    write(prefix, "lib/teaching/public")
    monkeypatch.setattr(own_labs, "ROOT", course)
    assert readable_files(prefix) == {"lib/teaching/public"}
    assert readable_files(Path("/course/my-labs")) == {"specifications/lab50/tasks.py"}
    assert "Read-only file system" in in_sandbox('touch "$1/note" 2>&1', course)[0]


def test_a_course_that_is_also_a_virtual_environment_shows_only_its_packages(tmp_path, monkeypatch):
    write(
        tmp_path, "nbgrader_config.py", "bin/grade.sh", "lib/answers.py", f"{PACKAGES}/{MUTANT}", f"{PACKAGES}/six.py"
    )
    monkeypatch.setattr(sys, "prefix", str(tmp_path))
    monkeypatch.setattr(site, "getsitepackages", lambda: [str(tmp_path / PACKAGES)])
    assert readable_files(tmp_path) == {f"{PACKAGES}/six.py"}


def test_only_the_packages_of_a_user_installation_are_readable(tmp_path, monkeypatch):
    write(tmp_path, "bin/script", "lib/notes", "share/jupyter/token", f"{PACKAGES}/{MUTANT}", f"{PACKAGES}/six.py")
    monkeypatch.setattr(site, "ENABLE_USER_SITE", True)
    monkeypatch.setattr(site, "USER_SITE", str(tmp_path / PACKAGES))
    monkeypatch.syspath_prepend(tmp_path / PACKAGES)
    assert readable_files(tmp_path) == {f"{PACKAGES}/six.py"}


@pytest.mark.needs("a user for each sandbox")
def test_root_is_told_to_fix_code_that_the_sandboxs_user_cannot_read(tmp_path, monkeypatch):
    write(tmp_path, "my-labs/specifications/lab50/tasks.py")
    (tmp_path / "my-labs/specifications/lab50/tasks.py").chmod(0o600)
    monkeypatch.setattr(own_labs, "ROOT", tmp_path)
    assert "lab50/tasks.py. Use `chmod -R go+rX`" in unavailable_reason()
    with pytest.raises(NoSandbox, match="chmod"):
        start(["true"])


@pytest.mark.extended
def test_the_doctor_names_the_copies_that_a_sandbox_can_read(prefix):
    write(prefix, f"lib/backup/2026/{MUTANT}", "lib/teaching/2027/gradebook.db", f"{PACKAGES}/{MUTANT}")
    real = prefix.resolve()
    ((is_ok, message),) = doctor.confidentiality([prefix / "lib/teaching/2027/gradebook.db"])
    assert not is_ok
    assert f"read {real}/lib/backup/2026/autograder/mutants, {real}/lib/teaching/2027/gradebook.db. Move" in message
