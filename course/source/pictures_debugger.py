"""The screenshots of the debugger and of a check's card, which `make pictures` takes again in Chromium."""

import shutil
import tempfile
from pathlib import Path

import nbformat
from nbclient import execute
from nbformat.v4 import new_code_cell, new_notebook
from playwright.sync_api import sync_playwright

from ds101 import Call, Message, Node, on
from ds101.trials import Counterexample, Run, Trial, first_failure
from ds101.trials.fault_event import FaultEvent
from ds101.trials.fault_schedule import FaultSchedule

ROOT = Path(__file__).parents[2]
IMAGES = ROOT / "course/images"


class Write(Message):
    value: str


class Read(Message):
    pass


class Value(Message):
    value: str


class Update(Message):
    version: int
    value: str


class Replica(Node):
    def start(self):
        self.version = 0
        self.value = ""

    @on(Write)
    def write(self, request, client):
        self.version += 1
        self.value = request.value
        self.broadcast(Update(self.version, self.value))
        self.send(client, Value(self.value))

    @on(Update)
    def apply(self, update, leader):
        if update.version != self.version:
            self.version = update.version
            self.value = update.value

    @on(Read)
    def read(self, request, client):
        self.send(client, Value(self.value))


def replicas_converge(run: Run) -> bool:
    """All replicas end with the same value."""
    return len({state["value"] for state in run.states.values()}) == 1


def door_card() -> str:
    """Return the outputs of the practice check in lab00, which gives away no graded solution."""
    lab = nbformat.read(ROOT / "labs/lab00-break-it/lab00-break-it.ipynb", as_version=4)
    (door,) = [cell.source for cell in lab.cells if "class Door" in cell.source]
    condition = "if request.room not in"
    door = door.replace(condition, f'print("opening", request.room)\n        {condition}')
    cells = [new_code_cell(door), new_code_cell('check("lab00", Door)')]
    with tempfile.TemporaryDirectory() as folder:
        notebook = execute(new_notebook(cells=cells), cwd=folder)
    return "".join(output.data["text/html"] for output in notebook.cells[-1].outputs)


def main() -> None:
    writes = [Call("n1", Write(value)) for value in ("red", "green", "blue")]
    reads = [Call(node, Read(), after=0.02) for node in ("n2", "n3")]
    reordering = FaultSchedule((FaultEvent(0.0, "one link", ("n1", "n3", ("reorder", 0.3)), 0),), 0.0)
    trials = (Trial(3, seed, 0.2, {"ada": writes, "bob": reads}, faults=reordering) for seed in range(100))
    trial = first_failure(Replica, replicas_converge, trials).trial
    debugger = Counterexample.as_it_is(trial, Replica, replicas_converge).debug()
    card = door_card()
    with (
        sync_playwright() as playwright,
        playwright.chromium.launch(executable_path=shutil.which("chromium")) as browser,
    ):
        page = browser.new_page(viewport={"width": 1000, "height": 900})
        page.set_content(f"<!doctype html><body style='margin:8px'>{debugger.html()}")
        page.locator(".reason").wait_for()
        page.locator(".ds101-player").screenshot(path=IMAGES / "debugger.png")
        page.set_content(f"<!doctype html><body style='width:920px;padding:8px'>{card}")
        page.locator("body").screenshot(path=IMAGES / "card.png")
    print(f"drew debugger.png and card.png in {IMAGES}")


if __name__ == "__main__":
    main()
