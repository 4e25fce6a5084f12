"""A week on a real JupyterHub that is installed from the generated files, with a separate user for each role."""

import csv
import json
import os
import shutil
import socket
import subprocess
import sys
import sysconfig
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

import pytest
from installed import create_environment
from nbformat import v4
from nbgrader_assignments import KERNEL, cell
from private_machine import USER_IDS, Machine, home_of, private_machine

pytestmark = [
    pytest.mark.extended,
    pytest.mark.subprocess,
    pytest.mark.needs("linux", "root", "mount namespaces", "user namespaces", "bubblewrap", "hub proxy"),
]

INSTRUCTOR, STUDENT = "hub-instructor", "hub-ada"
COURSE = home_of(INSTRUCTOR) / "my course"
NOTEBOOK = "labs/votes/votes.ipynb"
ANSWER = "def majority(n):\n    return n // 2 + 1"
TOKEN = os.urandom(16).hex()
# The test has no passwords, and cannot assume that the default ports are free.
TEST_SETTINGS = """
c.JupyterHub.bind_url = "http://127.0.0.1:{}"
c.JupyterHub.hub_bind_url = "http://127.0.0.1:{}"
c.ConfigurableHTTPProxy.api_url = "http://127.0.0.1:{}"
c.JupyterHub.services = [{{"name": "test", "api_token": "{token}"}}]
scopes = ["admin:users", "admin:servers", "access:servers"]
c.JupyterHub.load_roles = [{{"name": "test", "services": ["test"], "scopes": scopes}}]
"""


def votes(task: str) -> str:
    text = f"{task} ![A vote](vote.svg) See [chapter 08](../../course/08-consensus.ipynb)."
    solution = "def majority(n):\n    ### BEGIN SOLUTION\n    return n // 2 + 1\n    ### END SOLUTION"
    cells = [
        v4.new_markdown_cell(text),
        cell("majority", solution, solution=True),
        cell("test-majority", "assert majority(4) == 3", grade=True, locked=True, points=4),
    ]
    for each, name in zip(cells, ("task", "majority", "test-majority"), strict=True):
        each.id = name  # A correction keeps the IDs.
    return json.dumps(v4.new_notebook(cells=cells, metadata=KERNEL))


@dataclass
class Hub:
    machine: Machine
    paths: dict[str, str]
    port: int = 0

    def run(self, user, *command):
        folder = COURSE if user == INSTRUCTOR else home_of(user)
        line = self.machine.command(user, folder, {"PATH": self.paths[user]}, *command)
        result = subprocess.run(line, capture_output=True, text=True, stdin=subprocess.DEVNULL)
        assert result.returncode == 0, result.stdout + result.stderr
        return result.stdout

    def open(self, path, body=None, method=None):
        data = None if body is None else json.dumps(body).encode()
        request = Request(
            f"http://127.0.0.1:{self.port}{path}", data, {"Authorization": f"token {TOKEN}"}, method=method
        )
        return build_opener(ProxyHandler({})).open(request)

    def api(self, user, path, body=None, method=None):
        with self.open(f"/user/{user}/{path}", body, method) as response:
            return json.load(response)

    def log_in(self, user):
        self.open(f"/hub/api/users/{user}", {}).close()
        self.open(f"/hub/api/users/{user}/server", {}).close()
        with self.open(f"/hub/api/users/{user}/server/progress") as events:
            assert b'"ready": true' in events.read()

    def click(self, button):
        result = self.api(STUDENT, f"assignments/{button}", {"course_id": "ds101", "assignment_id": "votes"})
        assert result["success"], result["value"]

    def listed(self):
        labs = self.api(STUDENT, "assignments?course_id=ds101")["value"]
        return sorted((lab["assignment_id"], lab["status"]) for lab in labs)

    def set_deadline(self, due):
        self.machine.write(INSTRUCTOR, COURSE / "deadlines.csv", f"lab,due,percent_per_day\nvotes,{due:%F %T}Z,10\n")

    def student_file(self, name):
        return self.machine.path(home_of(STUDENT) / name)


def free_ports(count):
    with ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@pytest.fixture
def scratch(tmp_path):
    yield tmp_path
    shutil.rmtree(tmp_path)  # pytest would keep these files, some of which belong to the instructor's user ID.


@pytest.fixture
def hub(wheels, scratch):
    """Follow the guide, except that both environments get their packages from this one instead of from an index."""
    private, shared = (create_environment("venv", scratch / name, ["jupyterhub"]) for name in ("private", "shared"))
    private.pip_install("--no-deps", *wheels)
    os.chown(private.folder, USER_IDS[INSTRUCTOR], USER_IDS[INSTRUCTOR])
    private.folder.chmod(0o700)
    (shared.site_packages / "ds101.pth").write_text("/srv/ds101\n", encoding="utf-8")
    shared.add_script("ds101", "ds101.cli", "main")
    node = Path(shutil.which("node")).resolve().parent
    paths = {
        INSTRUCTOR: f"{private.prefix}/bin:{os.defpath}",
        STUDENT: f"/srv/ds101/.venv/bin:{os.defpath}",
        "root": f"{sysconfig.get_path('scripts')}:{node}:{os.defpath}",
    }
    folders = [private.folder, shared.folder, Path(sys.prefix), Path(sys.base_prefix), node]
    with ExitStack() as processes, private_machine(folders) as machine:
        hub = Hub(machine, paths)
        machine.write(INSTRUCTOR, COURSE / "my_course.py", 'c.Exchange.root = "/srv/exchange"\n')
        hub.run(INSTRUCTOR, "ds101", "init", ".")
        hub.set_deadline(datetime(2099, 3, 4, 12))
        machine.write(INSTRUCTOR, COURSE / "solutions/votes/votes.ipynb", votes("Return a minority."))
        machine.write(INSTRUCTOR, COURSE / "solutions/votes/vote.svg", "<svg/>")
        hub.run(INSTRUCTOR, "nbgrader", "generate_assignment", "votes")
        hub.run(INSTRUCTOR, "ds101", "release", "--jupyterhub")
        machine.path("/srv/ds101").mkdir()
        machine.path("/srv/ds101/.venv").symlink_to(shared.prefix)  # start.py installs nothing into a link.
        install(hub)
        hub.port, *other_ports = free_ports(3)
        with machine.path("/srv/hub/jupyterhub_config.py").open("a", encoding="utf-8") as configuration:
            configuration.write(TEST_SETTINGS.format(hub.port, *other_ports, token=TOKEN))
        start(hub, processes)
        yield hub


def install(hub):
    hub.run("root", sys._base_executable, COURSE / "dist/jupyterhub/hub/install.py")


def start(hub, processes):
    """Start the hub, and wait until it says that it is running. Its later output goes to pytest."""
    variables = {"PATH": hub.paths["root"]}
    command = hub.machine.command("root", Path("/srv/hub"), variables, "/srv/ds101/.venv/bin/jupyterhub")
    process = processes.enter_context(subprocess.Popen(command, stderr=subprocess.PIPE, bufsize=0))
    lines = []
    while b"JupyterHub is now running" not in (line := process.stderr.readline()):
        assert line, b"".join(lines).decode()
        lines.append(line)
    processes.enter_context(subprocess.Popen(["cat"], stdin=process.stderr))


def test_a_lab_goes_from_release_through_a_correction_to_fetched_feedback(hub):
    hub.log_in(STUDENT)
    hub.log_in(INSTRUCTOR)
    check_first_day(hub)
    check_formgrader(hub)
    release_and_solve(hub)
    correct(hub)
    hub.click("submit")
    # With the deadline just after the submission, any later change to its files would cause a hold or a penalty.
    hub.set_deadline(datetime.now(UTC) + timedelta(seconds=1))
    check_that_an_upgrade_leaves_submissions_alone(hub)
    grade_and_return_feedback(hub)


def check_first_day(hub):
    chapters = list(hub.student_file("course").glob("*.ipynb"))
    assert len(chapters) > 10
    for chapter in (*chapters, *hub.machine.path("/srv/ds101/course").glob("*.ipynb")):
        assert not any(cell.get("outputs") for cell in json.loads(chapter.read_bytes())["cells"]), chapter
    assert "Completed 0 of" in hub.run(STUDENT, "ds101", "progress")
    assert "click **Submit**" in hub.api(STUDENT, "api/contents/Home.md")["content"]
    assert hub.listed() == []
    assert [path.name for path in hub.student_file("labs").iterdir()] == ["DATES.md"]
    assert [path.name for path in hub.machine.path("/srv/ds101/labs").iterdir()] == ["DATES.md"]
    hub.run(STUDENT, "test", "!", "-e", COURSE / "solutions")


def check_formgrader(hub):
    with hub.open(f"/user/{INSTRUCTOR}/formgrader/manage_assignments") as page:
        assert page.headers["Content-Security-Policy"] == "frame-ancestors 'self'"
    with hub.open(f"/user/{STUDENT}/lab") as page:
        assert "frame-ancestors 'none'" in page.headers["Content-Security-Policy"]
    assert hub.api(INSTRUCTOR, "formgrader/api/assignment/votes")["display_duedate"] == "2099-03-04 12:00:00 UTC"


def release_and_solve(hub):
    assert hub.api(INSTRUCTOR, "formgrader/api/assignment/votes/release", {})["success"]
    assert hub.listed() == [("votes", "released")]
    hub.click("fetch")
    assert hub.listed() == [("votes", "fetched")]
    for link in ("vote.svg", "../../course/08-consensus.ipynb"):
        assert hub.student_file(f"labs/votes/{link}").is_file()
    notebook = hub.api(STUDENT, f"api/contents/{NOTEBOOK}")
    assert "n // 2" not in json.dumps(notebook)
    notebook["content"]["cells"][1]["source"] = ANSWER
    hub.api(STUDENT, f"api/contents/{NOTEBOOK}", notebook, "PUT")
    assert hub.listed() == [("votes", "fetched")]


def correct(hub):
    hub.machine.write(INSTRUCTOR, COURSE / "solutions/votes/votes.ipynb", votes("Return a majority."))
    hub.run(INSTRUCTOR, "nbgrader", "generate_assignment", "votes", "--force")
    hub.run(INSTRUCTOR, "nbgrader", "release_assignment", "votes", "--force")
    assert hub.listed() == [("votes", "fetched"), ("votes", "released")]
    hub.click("fetch")
    assert hub.listed() == [("votes", "fetched")]
    task, answer, _ = hub.api(STUDENT, f"api/contents/{NOTEBOOK}")["content"]["cells"]
    assert task["source"].startswith("Return a majority.")
    assert answer["source"] == ANSWER
    assert hub.api(STUDENT, "assignments/validate", {"path": NOTEBOOK})["value"] == {}


def check_that_an_upgrade_leaves_submissions_alone(hub):
    files = list(hub.machine.path("/srv/exchange/ds101/inbound").rglob("*"))
    change_times = [path.stat().st_ctime_ns for path in files]
    install(hub)
    assert files
    assert [path.stat().st_ctime_ns for path in files] == change_times


def grade_and_return_feedback(hub):
    log = hub.api(INSTRUCTOR, "formgrader/api/assignment/votes/collect", {})["log"]
    assert f"Collecting submission: {STUDENT}" in log
    assert "WARNING" not in log
    hub.run(INSTRUCTOR, "ds101", "grade", "votes")
    (row,) = csv.DictReader(hub.run(INSTRUCTOR, "ds101", "export", "votes").splitlines())
    assert (row["student"], row["votes_final"], row["votes_penalty"]) == (STUDENT, "4", "0")
    assert row["votes_needs_person"] != "yes", "An honest submission must not be held."
    hub.run(INSTRUCTOR, "ds101", "feedback", "votes")
    assert hub.api(INSTRUCTOR, "formgrader/api/assignment/votes/release_feedback", {})["success"]
    hub.click("fetch_feedback")
    (feedback,) = hub.student_file("labs/votes/feedback").glob("*/votes.html")
    assert "Your grade: 4 of 4" in feedback.read_text(encoding="utf-8")
