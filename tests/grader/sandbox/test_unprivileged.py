"""The isolation mode "user". The programs are shell scripts, because this Python may be private to root."""

import os
import subprocess
import sys
from pathlib import Path

import psutil
import pytest
from grading_course import wait_for

from autograder.jobs import Limits
from autograder.sandbox import NoSandbox, Sandboxed, start

DAEMON = "(env -i setsid sleep 600 >/dev/null &); id -u"


def shell(script: str, *, writable_tmp: bool = True, limits: Limits | None = None) -> Sandboxed:
    command = ["/bin/sh", "-c", script]
    return start(command, isolation="user", stdout=subprocess.PIPE, writable_tmp=writable_tmp, limits=limits)


def output(script: str, *, writable_tmp: bool = True) -> list[str]:
    with shell(script, writable_tmp=writable_tmp) as program:
        return program.process.stdout.read().decode().split()


def processes_of(user: int) -> list[psutil.Process]:
    return [process for process in psutil.process_iter(["uids"]) if user in (process.info["uids"] or ())]


@pytest.mark.extended
@pytest.mark.needs("root")
def test_a_program_has_no_privileges_and_cannot_touch_private_files(tmp_path: Path) -> None:
    (secret := tmp_path / "secret").write_text("confidential", encoding="utf-8")
    script = f"cat {secret}; echo changed > {secret}; kill -0 $PPID && echo signaled; id -u; id -G"
    user, group, *status = output(f"{script}; grep -E '^(CapEff|NoNewPrivs|Seccomp):' /proc/self/status | cut -f2")
    assert user == group != "0"
    assert status == ["0" * 16, "1", "2"]
    assert secret.read_text(encoding="utf-8") == "confidential"


@pytest.mark.extended
@pytest.mark.needs("root")
@pytest.mark.parametrize("writable", [True, False])
def test_the_home_folder_is_writable_only_on_request(writable: bool) -> None:
    assert output('touch "$HOME/file" && echo written', writable_tmp=writable) == ["written"] * writable


@pytest.mark.extended
@pytest.mark.needs("root")
def test_a_daemon_ends_when_its_program_exits() -> None:
    with shell(f"{DAEMON}; exit 7") as program:
        user = int(program.process.stdout.readline())
        assert program.process.wait() == 7
        assert not processes_of(user)


@pytest.mark.extended
@pytest.mark.needs("root")
def test_a_program_that_keeps_replacing_its_process_is_killed() -> None:
    with shell(f"hop() {{ hop & }}; (hop); {DAEMON}; sleep 600", limits=Limits(processes=200)) as program:
        user = int(program.process.stdout.readline())
    assert program.process.returncode is not None
    assert not processes_of(user)


@pytest.mark.extended
@pytest.mark.needs("root")
def test_all_processes_end_when_the_grader_is_killed() -> None:
    script = f"from autograder.sandbox import start; start(['sh', '-c', '{DAEMON}; sleep 600'], isolation='user', "
    script += "stdout=None).process.wait()"
    with subprocess.Popen([sys.executable, "-c", script], stdout=subprocess.PIPE) as grader:
        user = int(grader.stdout.readline())
        assert processes_of(user)
        grader.kill()
    wait_for(lambda: not processes_of(user))


def test_a_grader_that_is_not_root_refuses_to_run_the_program(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    with pytest.raises(NoSandbox, match="only root"):
        shell("true")
