"""The commands in docs/instructors/clusters.md grade a class across network namespaces, despite crashes and partitions.

Each submission pauses in a `sleep` process until the test ends that process, so faults always hit a running job.
"""

import os
import re
import sqlite3
import sys
import time
from contextlib import closing, suppress
from pathlib import Path

import nbformat
import psutil
import pytest
from grading_course import LAB, make_course, recorded, released, scores, solved, submit
from grading_network import private_network
from paths import ROOT

pytestmark = [
    pytest.mark.grading,
    pytest.mark.sandbox,
    pytest.mark.extended,
    pytest.mark.timeout(900),
    pytest.mark.needs("bubblewrap", "ip", "openssl", "network namespaces"),
]

GUIDE = (ROOT / "docs/instructors/clusters.md").read_text(encoding="utf-8")
COMMANDS = dict(re.findall(r"^## ([^\n]+)\n(?:(?!^## ).)*?^```sh\n(.*?)^```", GUIDE, re.S | re.M))
ADDRESSES = {"scheduler": "10.0.0.1", "worker1": "10.0.0.2", "worker2": "10.0.0.3", "client": "10.0.0.4"}
PAUSE = ["sleep", "86400"]
POINTS = {"encode": 4, "decoder": 11, "exchange": 7, "serve": 8}
# Every student has a different score, so a result that is recorded for the wrong student is noticed.
SOLVED = {"ada": {"encode", "decoder"}, "bob": {"encode"}, "cyd": {"decoder"}, "dee": set()}
WITHOUT_CERTIFICATE = """
import os, socket, ssl
context = ssl.create_default_context(cafile=os.environ["DASK_DISTRIBUTED__COMM__TLS__CA_FILE"])
try:
    reply = context.wrap_socket(socket.create_connection(("10.0.0.1", 8786)), server_hostname="ds101").recv(1)
except (ssl.SSLError, ConnectionError):
    reply = b""
print("accepted" if reply else "refused")
"""
COUNT_WRITES = """
CREATE TABLE writes (student TEXT);
CREATE TRIGGER inserted AFTER INSERT ON ds101_submissions BEGIN INSERT INTO writes VALUES (NEW.student); END;
CREATE TRIGGER updated AFTER UPDATE ON ds101_submissions BEGIN INSERT INTO writes VALUES (NEW.student); END;
"""


class Site:
    """A course with four submissions, and a cluster that is started with the guide's commands."""

    def __init__(self, network, folder, settings):
        self.network, self.home = network, folder
        self.course = make_course(folder / "course")
        with (self.course.root / "nbgrader_config.py").open("a", encoding="utf-8") as config:
            config.write('c.Ds101.limits = {"cell": 900, "notebook": 900}\n')
        with closing(sqlite3.connect(self.course.root / "gradebook.db")) as database:
            database.executescript(COUNT_WRITES)
        source = nbformat.read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
        for student, tasks in SOLVED.items():
            notebook = solved(released(), source, tasks)
            notebook.cells.append(nbformat.v4.new_code_cell(f"import subprocess\nsubprocess.run({PAUSE})"))
            submit(self.course, student, notebook=notebook)
        path = os.pathsep.join((str(Path(sys.executable).parent), os.environ["PATH"]))
        self.environment = os.environ | settings | {"HOME": str(folder), "PATH": path, "COLUMNS": "400"}
        self.environment["DASK_TEMPORARY_DIRECTORY"] = str(folder)

    def start_cluster(self):
        assert self.finish(self.start("client", COMMANDS["Create a certificate"])) == 0
        self.scheduler = self.in_terminal("scheduler", COMMANDS["Start the scheduler"])
        self.workers = {
            name: self.in_terminal(name, COMMANDS["Start the workers"].replace("10.0.0.2", ADDRESSES[name]))
            for name in ("worker1", "worker2")
        }
        self.wait(lambda: all(self.logged("Register", name) for name in self.workers))

    def start(self, machine, script):
        folder = self.course.root if machine == "client" else self.home
        return self.network.start(machine, script, folder, self.environment)

    def in_terminal(self, machine, script):
        return self.start(machine, COMMANDS["Set up each terminal"] + script)

    def grade(self, before=""):
        return self.in_terminal("client", before + COMMANDS["Grade"])

    def logged(self, event, worker):
        """Return how often the scheduler has registered or removed a worker on this machine."""
        return self.scheduler.output().count(f"{event} worker addr: tls://{ADDRESSES[worker]}:")

    def paused(self, worker):
        """Return the process in which this worker's submission is paused, if there is one."""
        for process in self.workers[worker].descendants():
            with suppress(psutil.NoSuchProcess):
                if process.cmdline() == PAUSE:
                    return process
        return None

    def wait_until_both_are_busy(self):
        self.wait(lambda: all(map(self.paused, self.workers)))

    def resume(self, worker):
        if process := self.paused(worker):
            with suppress(psutil.NoSuchProcess):
                process.kill()
            self.wait(lambda: self.paused(worker) != process)

    def kill_worker(self, worker):
        """Kill the Dask worker process whose submission is paused. It is the parent of the outermost sandbox."""
        own = self.workers[worker].descendants()
        sandboxes = [parent for parent in self.paused(worker).parents() if parent in own and parent.name() == "bwrap"]
        sandboxes[-1].parent().kill()
        self.wait(lambda: not self.paused(worker))

    def wait(self, condition, resuming=()):
        deadline = time.monotonic() + 400
        while not condition():
            assert time.monotonic() < deadline, "\n".join(program.output() for program in self.network.programs)
            for worker in resuming:
                self.resume(worker)
            time.sleep(0.2)

    def finish(self, program, resuming=()):
        self.wait(program.finished, resuming)
        assert "Traceback" not in program.output()
        return program.process.returncode

    def writes(self):
        """Return the student of each write of a submission to the gradebook."""
        with closing(sqlite3.connect(self.course.root / "gradebook.db", timeout=60)) as database:
            return sorted(student for (student,) in database.execute("SELECT student FROM writes"))

    def assert_everyone_is_graded_once(self, client):
        assert self.finish(client, resuming=self.workers) == 0, client.output()
        assert self.writes() == sorted(SOLVED)
        graded, nbgrader = recorded(self.course), scores(self.course)
        for student, tasks in SOLVED.items():
            for task, points in POINTS.items():
                expected, grade = points if task in tasks else 0, graded[student].grades[f"check-{task}"]
                assert grade.points == expected, (student, grade)
                assert nbgrader[student, grade.grade_id] == (expected, None, False)


@pytest.fixture
def site(tmp_path, count):
    # This is the shortest TCP timeout that Dask accepts, or its default in `make soak`.
    settings = {"DASK_DISTRIBUTED__COMM__TIMEOUTS__TCP": f"{count(11, 30)}s"}
    with private_network(ADDRESSES, tmp_path) as network:
        site = Site(network, tmp_path, settings)
        site.start_cluster()
        yield site


def assert_only_tls_clients_with_the_certificate_can_connect(site):
    stranger = site.in_terminal("client", f"python -c '{WITHOUT_CERTIFICATE}'")
    site.finish(stranger)
    assert stranger.output() == "refused\n"
    site.wait(lambda: "peer did not return a certificate" in site.scheduler.output())
    for machine in ("scheduler", "worker1"):
        sockets = site.start(machine, "ss --no-header --listening --tcp --numeric")
        site.finish(sockets)
        listening = [line.split()[3] for line in sockets.output().splitlines()]
        exposed = [address for address in listening if not address.startswith("127.0.0.1:")]
        assert exposed
        assert all(f"tls://{address}" in "".join(p.output() for p in site.network.programs) for address in exposed)


def test_a_batch_survives_a_killed_worker_and_a_partitioned_worker_that_comes_back(site):
    client = site.grade()
    assert_only_tls_clients_with_the_certificate_can_connect(site)
    site.wait_until_both_are_busy()
    # Dask sometimes drops a worker just after it has registered, so only later log entries show the partition's effect.
    removals = site.logged("Remove", "worker2")
    stops = site.workers["worker2"].output().count("Stopping worker")
    site.network.partition("worker2")
    site.resume("worker2")  # It finishes its job, but cannot deliver the result.
    site.kill_worker("worker1")
    site.wait(lambda: site.logged("Remove", "worker2") > removals)
    site.wait(lambda: site.workers["worker2"].output().count("Stopping worker") > stops)
    site.network.heal("worker2")
    site.wait_until_both_are_busy()
    assert site.writes() == []
    site.assert_everyone_is_graded_once(client)
    assert "4 submissions, 4 graded now." in client.output()


@pytest.mark.soak
def test_grading_without_the_right_certificate_is_refused(site):
    # This client trusts the scheduler, so it is the scheduler that has to refuse it.
    client = site.grade(
        f"export HOME=$HOME/other; mkdir $HOME\n{COMMANDS['Create a certificate']}"
        "export DASK_DISTRIBUTED__COMM__TLS__CLIENT__CERT=$HOME/.ds101-dask/dask.pem\n"
        "export DASK_DISTRIBUTED__COMM__TLS__CLIENT__KEY=$HOME/.ds101-dask/dask.key\n"
    )
    assert site.finish(client) != 0
    assert "Cannot connect to the Dask scheduler" in client.output()
    for address, message in (("tls", "needs a CA certificate"), ("tcp", "There is no Dask scheduler")):
        client = site.start("client", f"ds101 grade lab01 --scheduler {address}://{ADDRESSES['scheduler']}:8786")
        assert site.finish(client) != 0
        assert message in client.output()
    assert "Receive client connection" not in site.scheduler.output()
    assert site.writes() == []


@pytest.mark.soak
def test_a_partitioned_client_stops_and_a_second_run_grades_the_rest(site):
    client = site.grade()
    site.wait_until_both_are_busy()
    site.resume("worker1")
    site.wait(site.writes)
    site.wait_until_both_are_busy()
    site.network.partition("client")
    assert site.finish(client, resuming=site.workers) != 0
    assert "The connection to the Dask scheduler was lost" in client.output()
    assert len(recorded(site.course)) == 1
    site.network.heal("client")
    client = site.grade()
    site.assert_everyone_is_graded_once(client)
    assert "3 graded now, 1 already graded." in client.output()


@pytest.mark.soak
def test_a_short_partition_only_delays_the_batch(site):
    client = site.grade()
    site.wait_until_both_are_busy()
    removals = site.logged("Remove", "worker2")
    for machine in ("worker2", "client"):
        site.network.partition(machine)
    site.resume("worker2")
    time.sleep(5)  # This is the length of the partition.
    for machine in ("worker2", "client"):
        site.network.heal(machine)
    site.assert_everyone_is_graded_once(client)
    assert site.logged("Remove", "worker2") == removals


@pytest.mark.soak
def test_a_submission_is_not_held_when_its_retry_loses_a_worker_too(site):
    client = site.grade()
    site.wait_until_both_are_busy()
    registrations = site.logged("Register", "worker2")
    exits = site.workers["worker2"].output().count("End worker")
    site.network.partition("worker2")  # Its job never finishes.
    for done in range(1, len(SOLVED)):
        site.wait(lambda: site.paused("worker1"))
        site.resume("worker1")
        site.wait(lambda done=done: len(site.writes()) == done)
    site.wait(lambda: site.paused("worker1"))
    site.kill_worker("worker1")
    site.wait(lambda: site.workers["worker2"].output().count("End worker") > exits)
    assert not site.paused("worker2")
    site.network.heal("worker2")
    site.assert_everyone_is_graded_once(client)
    site.wait(lambda: site.logged("Register", "worker2") > registrations)
