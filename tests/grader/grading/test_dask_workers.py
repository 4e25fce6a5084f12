"""A problem with a Dask cluster is reported in one line, and is never blamed on a submission."""

import socket
import subprocess
import sys
import time
from contextlib import contextmanager
from types import SimpleNamespace

import dask
import psutil
import pytest
from grading_course import calls, make_course, recorded, run, submit
from grading_fake import execute

import ds101
from autograder.grading.workers import dask_workers
from autograder.grading.workers.interface import ClusterError, NoResult
from autograder.grading.workers.worker_factory import open_workers

pytestmark = [pytest.mark.grading, pytest.mark.extended]

CLUSTER = """
import asyncio, sys, dask
from distributed import Scheduler, Worker

dask.config.set(temporary_directory=sys.argv[1])

async def main():
    local = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
    async with Scheduler(port=0, **local) as scheduler:
        async with Worker(scheduler.address, nthreads=1, **local):
            print(scheduler.address, flush=True)
            await asyncio.to_thread(sys.stdin.read)

asyncio.run(main())
"""

WORKER = """
import asyncio, sys, ds101
from distributed import Worker

folder, scheduler, ds101.__version__ = sys.argv[1:]

async def main():
    local = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0", "local_directory": folder}
    async with Worker(scheduler, nthreads=1, **local) as worker:
        print(worker.address, flush=True)
        await asyncio.to_thread(sys.stdin.read)

asyncio.run(main())
"""


@pytest.fixture
def closed_port():
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield reserved.getsockname()[1]


@contextmanager
def extra_worker(cluster, tmp_path, version, cwd=None):
    """Add a worker process that has this version of ds101."""
    command = [sys.executable, "-c", WORKER, str(tmp_path), cluster.address, version]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=cwd) as process:
        try:
            yield SimpleNamespace(address=process.stdout.readline().strip(), process=process)
        finally:
            process.kill()


@pytest.fixture
def cluster(tmp_path):
    """A scheduler and a worker in one process."""
    command = [sys.executable, "-c", CLUSTER, str(tmp_path)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        yield SimpleNamespace(address=process.stdout.readline().strip(), process=process)
        process.kill()


def connection_error(address, monkeypatch):
    monkeypatch.setattr(dask_workers, "SCHEDULER_TIMEOUT", 0.2)
    with pytest.raises(ClusterError) as caught, open_workers(abs, count=1, scheduler=address):
        pass
    assert "\n" not in str(caught.value)
    return str(caught.value)


@pytest.mark.parametrize(
    "address", ["tcp://127.0.0.1:{}", "nonsense://127.0.0.1:{}", "127.0.0.1", "tcp://127.0.0.1:x", "127.0.0.1:99999"]
)
def test_a_bad_address_is_reported_with_the_expected_form(address, closed_port, monkeypatch):
    assert "tcp://HOST:PORT" in connection_error(address.format(closed_port), monkeypatch)


@pytest.mark.parametrize("certificate", [None, "missing.pem", "invalid.pem"])
def test_a_missing_or_invalid_certificate_is_reported(certificate, closed_port, tmp_path, monkeypatch):
    (tmp_path / "invalid.pem").write_text("not a certificate", encoding="utf-8")
    path = certificate and str(tmp_path / certificate)
    with dask.config.set({"distributed.comm.tls.ca-file": path, "distributed.comm.tls.client.cert": path}):
        message = connection_error(f"tls://127.0.0.1:{closed_port}", monkeypatch)
    assert "certificate" in message
    assert (path or "DASK_DISTRIBUTED__COMM__TLS__CA_FILE") in message


@pytest.mark.in_ci("kill-0", "suspend")  # test_dask_prints_no_traceback_of_its_own kills it after a job.
@pytest.mark.parametrize(("failure", "jobs_before"), [("kill", 0), ("kill", 1), ("suspend", 1)])
def test_a_scheduler_that_fails_during_a_batch_stops_the_run(failure, jobs_before, cluster, monkeypatch):
    def jobs():
        yield from [SimpleNamespace(job=3600)] * jobs_before
        monkeypatch.setattr(dask_workers, "SCHEDULER_TIMEOUT", 0.5)
        getattr(psutil.Process(cluster.process.pid), failure)()
        yield SimpleNamespace(job=3600)

    with open_workers(time.sleep, count=1, scheduler=cluster.address) as workers:
        workers.client._timeout = workers.client.rpc.timeout = 0.5  # how long Dask tries to reconnect
        with pytest.raises(ClusterError, match=r"^The connection to the Dask scheduler was lost.*$"):
            next(workers.run(jobs()))


def test_a_worker_with_another_version_gets_only_one_job(cluster, tmp_path):
    with (
        extra_worker(cluster, tmp_path, "0.0.1") as outdated,
        open_workers(abs, count=1, scheduler=cluster.address) as workers,
    ):
        outcomes = [outcome for _, outcome in workers.run(SimpleNamespace(job=job) for job in range(6))]
    (fault,) = (outcome for outcome in outcomes if outcome.cluster_fault)
    assert f"{outdated.address} failed (It has ds101 0.0.1, but this course uses" in fault.reason


def test_a_worker_whose_two_packages_do_not_match_is_named_before_any_job_starts(cluster, tmp_path):
    (tmp_path / "autograder.py").write_text("raise SystemExit('The versions must match.')", encoding="utf-8")
    with (
        extra_worker(cluster, tmp_path, ds101.__version__, cwd=tmp_path) as broken,
        pytest.raises(ClusterError) as caught,
        open_workers(abs, count=1, scheduler=cluster.address),
    ):
        pass
    assert f"{broken.address} cannot load the grader (The versions must match)" in str(caught.value)


@pytest.mark.realtime  # The healthy scheduler must reply within the short timeout.
def test_a_frozen_worker_is_not_mistaken_for_a_slow_submission(cluster, tmp_path, monkeypatch):
    with (
        extra_worker(cluster, tmp_path, ds101.__version__) as frozen,
        open_workers(time.sleep, count=1, scheduler=cluster.address, time_limit=0.1) as workers,
    ):
        psutil.Process(frozen.process.pid).suspend()
        monkeypatch.setattr(workers, "_workers", lambda: {frozen.address})
        monkeypatch.setattr(dask_workers, "SCHEDULER_TIMEOUT", 0.5)
        [(_, outcome)] = workers.run(iter([SimpleNamespace(job=0)]))
    assert outcome == NoResult(f"the worker at {frozen.address} died or became unreachable", cluster_fault=True)


def test_an_existing_cluster_is_used(tmp_path):
    from distributed import LocalCluster

    course = make_course(tmp_path / "course")
    submit(course, "ada")
    dashboard = "127.0.0.1:0"  # Another cluster on this machine may be using Dask's default port.
    with (
        dask.config.set({"temporary-directory": str(tmp_path)}),
        LocalCluster(n_workers=1, threads_per_worker=1, host="127.0.0.1", dashboard_address=dashboard) as cluster,
    ):
        done, _ = run(course, in_processes=True, scheduler=cluster.scheduler_address)
    assert done
    assert calls(course, "ada") == 1


def test_a_submission_on_which_the_cluster_keeps_failing_is_left_for_the_next_run(tmp_path, monkeypatch):
    def lose_ada(self, jobs):
        for prepared in jobs:
            result = execute(prepared.job)
            yield prepared, NoResult("the worker died", cluster_fault=True) if prepared.student == "ada" else result

    course = make_course(tmp_path / "course")
    submit(course, "ada")
    submit(course, "bob", do="overloaded")  # This one is retried after ada's.
    with monkeypatch.context() as patches:
        patches.setattr("grading_course.InProcessWorkers.run", lose_ada)
        with pytest.raises(ClusterError, match="could not finish grading ada: the worker died"):
            run(course)
    assert (list(recorded(course)), calls(course, "ada")) == (["bob"], 4)
    assert "1 graded now, 1 already graded" in run(course)[1]


GRADER = """
import sys, time, types, psutil
from autograder.grading.workers.interface import ClusterError
from autograder.grading.workers.worker_factory import open_workers

def jobs():
    yield types.SimpleNamespace(job=3600)
    psutil.Process(int(sys.argv[2])).kill()

for address in (sys.argv[1], "nonsense://127.0.0.1:1"):
    try:
        with open_workers(time.sleep, count=1, scheduler=address) as workers:
            next(workers.run(jobs()))
    except ClusterError as error:
        print(kept := error)  # as sys.exit does, keep the failed client alive until the interpreter exits
"""


def test_dask_prints_no_traceback_of_its_own(cluster):
    command = [sys.executable, "-c", GRADER, cluster.address, str(cluster.process.pid)]
    grader = subprocess.run(command, capture_output=True, text=True, check=True)
    assert grader.stderr == ""
    lost, refused = grader.stdout.splitlines()
    assert "was lost" in lost
    assert "There is no Dask scheduler" in refused
