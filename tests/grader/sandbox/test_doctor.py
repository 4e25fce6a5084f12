"""`ds101 doctor` reports what the machine supports and how to fix the rest, and grading uses what is available."""

import os
from math import inf
from pathlib import Path

import pytest
from grading_course import make_course

from autograder.grading.doctor import examine_setup
from autograder.grading.run import parallel_question_count, worker_count
from autograder.jobs import Limits, Question
from autograder.sandbox import cgroups, doctor, probe
from ds101.processes.capacity import Capacity

GIB = 1 << 30


@pytest.mark.sandbox
def test_every_finding_ends_with_a_period_or_a_command(bubblewrap, monkeypatch):
    monkeypatch.setattr(doctor, "readable_secrets", lambda _: [])
    findings = [*doctor.protections([]), *doctor.report()]
    assert len(findings) > 7
    assert all(text.endswith((".", "LAB", "lab", "1024")) for _, text in findings), findings


def install_program(folder: Path, monkeypatch: pytest.MonkeyPatch, name: str, script: str) -> None:
    """Put a shell script first on PATH."""
    (folder / name).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
    (folder / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(folder), prepend=":")


RESTRICTED_UBUNTU = {probe.APPARMOR_RESTRICTION: "1"}
NO_PERMISSION = "No permissions to create new namespace"


@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("version", "error_line", "settings", "container", "expected", "unexpected"),
    [
        ("0.6.1", "Unknown option --size", {}, False, "0.6.1 is too old. Version 0.7 or later", "sysctl"),
        ("0.4.1", NO_PERMISSION, RESTRICTED_UBUNTU, True, "0.4.1 is too old", "--security-opt"),
        ("0.10.0", NO_PERMISSION, RESTRICTED_UBUNTU, False, "apparmor_parser", "too old"),
        ("0.9.0", NO_PERMISSION, RESTRICTED_UBUNTU, True, probe.DOCKER_FLAGS, "apparmor_parser"),
        ("0.11.0", NO_PERMISSION, {probe.APPARMOR_RESTRICTION: "0"}, False, "apparmor_parser", "bwrap-userns-restrict"),
        ("0.9.0", NO_PERMISSION, {}, True, probe.DOCKER_FLAGS, "sysctl"),
        ("0.9.0", NO_PERMISSION, {"user/max_user_namespaces": "0"}, True, "on the host:  sudo sysctl", "AppArmor"),
        ("0.9.0", "prctl(PR_SET_SECCOMP) reported EINVAL", {}, True, "support seccomp", "--security-opt"),
    ],
)
def test_the_advice_matches_the_cause(
    version, error_line, settings, container, expected, unexpected, tmp_path, monkeypatch
):
    script = f'[ "$1" = --version ] && echo bubblewrap {version} && exit 0; echo "bwrap: {error_line}" >&2; exit 1'
    install_program(tmp_path, monkeypatch, "bwrap", script)
    monkeypatch.setattr(probe, "_setting", lambda name: settings.get(name, ""))
    monkeypatch.setattr(probe, "in_container", lambda: container)
    monkeypatch.setattr(probe, "kill_orphans", lambda: None)
    _, reason = probe._probe.__wrapped__()
    assert expected in reason
    assert unexpected not in reason


@pytest.mark.subprocess
@pytest.mark.parametrize(
    ("workers_started", "unit", "is_delegated"),
    [(False, "run-r1.scope", True), (True, "run-r1.scope", True), (False, "terminal.scope", False)],
)
def test_a_scope_of_the_users_systemd_is_used_only_if_it_is_delegated(
    workers_started, unit, is_delegated, tmp_path, monkeypatch
):
    scope = f"user.slice/user@{os.getuid()}.service/app.slice/{unit}"
    (tmp_path / "cgroup").write_text(f"0::/{scope}{'/' + cgroups.SELF if workers_started else ''}\n", encoding="utf-8")
    script = 'case "$*" in --user*run-r1.scope) echo Delegate=yes;; *) echo Delegate=no;; esac'
    install_program(tmp_path, monkeypatch, "systemctl", script)
    monkeypatch.setattr(cgroups, "MOUNT", tmp_path)
    monkeypatch.setattr(cgroups, "OWN_CGROUP", tmp_path / "cgroup")
    assert cgroups._delegated() == (tmp_path / scope if is_delegated else None)


@pytest.mark.parametrize(
    ("here", "workers"),
    [
        (Capacity(cores=2, memory=16 * GIB, free_memory=8 * GIB, free_processes=inf), 6),
        (Capacity(cores=0.5, memory=16 * GIB, free_memory=8 * GIB, free_processes=inf), 1),
        (Capacity(cores=0.1, memory=16 * GIB, free_memory=8 * GIB, free_processes=inf), 1),
        (Capacity(cores=64, memory=4 * GIB, free_memory=2 * GIB, free_processes=inf), 4),
        (Capacity(cores=64, memory=64 * GIB, free_memory=64 * GIB, free_processes=200), 3),
    ],
)
def test_grading_starts_as_many_workers_as_the_machine_can_support(here, workers):
    assert worker_count(None, 500, here) == workers
    assert worker_count(None, 1, here) == 1
    assert worker_count(12, 500, here) == 12


@pytest.mark.parametrize(("lab", "workers"), [("lab01", 10), ("lab12", 6)])
def test_a_lab_that_mostly_waits_gets_more_workers(lab, workers):
    here = Capacity(cores=2, memory=16 * GIB, free_memory=8 * GIB, free_processes=inf)
    assert worker_count(None, 500, here, [Question("check", lab, (), 1, 1, 1)]) == workers


@pytest.mark.grading
def test_a_containers_capacity_is_reported_with_advice_if_it_is_too_small(tmp_path, monkeypatch):
    course = make_course(tmp_path / "course")
    monkeypatch.setattr("os.cpu_count", lambda: 8)
    monkeypatch.setattr("autograder.grading.doctor.capacity", lambda: Capacity(1.5, 4 * GIB, 3 * GIB, inf))
    findings = list(examine_setup(course))
    assert (True, "1.5 of 8 CPU cores are available.") in findings
    assert (True, "3 GiB of 4 GiB of memory is free.") in findings
    assert (True, "By default, 4 submissions are graded in parallel (more for lab01 if resources allow).") in findings
    monkeypatch.setattr("autograder.grading.doctor.capacity", lambda: Capacity(1.5, 4 * GIB, GIB, inf))
    assert (
        False,
        "1 GiB of 4 GiB of memory is free, but a submission may use 2 GiB. Close other programs, give the container "
        'more memory, or set c.Ds101.limits = {"memory": 512 << 20} in my_course.py.',
    ) in list(examine_setup(course))


@pytest.fixture
def delegated(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create a folder that looks like a delegated cgroup, without any of the kernel's behavior."""
    (tmp_path / "cgroup.controllers").write_text("cpu memory pids\n", encoding="utf-8")
    (tmp_path / "cgroup.subtree_control").write_text("\n", encoding="utf-8")
    (tmp_path / "cgroup.procs").write_text("4242\n", encoding="utf-8")
    monkeypatch.setenv("DS101_CGROUP", str(tmp_path))
    return tmp_path


def test_a_sandbox_gets_its_own_child_of_a_delegated_cgroup(delegated):
    group = cgroups.group(Limits(memory=1 << 30, disk=1 << 20, processes=10))
    assert group is not None
    assert (delegated / "ds101-self" / "cgroup.procs").read_text(encoding="utf-8") == "4242"
    assert (delegated / "cgroup.subtree_control").read_text(encoding="utf-8") == "+memory +pids"
    assert (group.path / "memory.max").read_text(encoding="utf-8") == str((1 << 30) + (1 << 20))
    assert (group.path / "pids.max").read_text(encoding="utf-8") == "13"
    assert not group.ran_out_of_memory()
    (group.path / "memory.events").write_text("low 0\noom 1\noom_kill 2\n", encoding="utf-8")
    assert group.ran_out_of_memory()


def test_no_cgroup_is_created_without_the_required_controllers(delegated):
    (delegated / "cgroup.controllers").write_text("cpu\n", encoding="utf-8")
    assert cgroups.group(Limits()) is None


def test_no_cgroup_is_created_without_delegation(monkeypatch, tmp_path):
    monkeypatch.setenv("DS101_CGROUP", str(tmp_path / "nowhere"))
    assert cgroups.group(Limits()) is None


@pytest.mark.sandbox
def test_a_program_still_runs_if_it_cannot_join_its_cgroup(bubblewrap, delegated):
    from autograder.sandbox import start

    with start(["true"]) as program:
        assert program.process.wait(10) == 0
    assert program.kill_reason == ""


def test_spare_cores_are_used_to_grade_questions_in_parallel():
    here = Capacity(cores=4.0, memory=8 << 30, free_memory=8 << 30, free_processes=1000)
    assert [parallel_question_count(submissions, here) for submissions in (1, 2, 3, 4, 50)] == [6, 3, 2, 1, 1]
