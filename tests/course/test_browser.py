"""End-to-end tests of a student's first session: `make start`, a browser, and chapter 00."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import nbformat
import pytest
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell, new_notebook
from paths import ROOT
from playwright.sync_api import Page, Response, expect
from survivors import LONG_TIMEOUT, eventually, wait_until

from ds101.live.trace_columns import HIDDEN_KINDS
from ds101.widgets import quiz

FILES = ["Makefile", "start.py", "pyproject.toml", "nbgrader_config.py"]
FOLDERS = ["course", "labs"]
ADDRESS = re.compile(r"http://127\.0\.0\.1:\d+/lab\S*token=\w+(?=\s)")

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]


@pytest.fixture
def clone(tmp_path: Path) -> Path:
    """Create a copy of the repository that shares this environment, to keep saved files out of the real one."""
    clone = tmp_path / "ds101"
    clone.mkdir()
    for name in FILES:
        shutil.copy(ROOT / name, clone)
    for name in FOLDERS:
        shutil.copytree(ROOT / name, clone / name)
    (clone / ".venv").symlink_to(sys.prefix)
    return clone


@pytest.fixture
def server(clone: Path, tmp_path: Path) -> Iterator[tuple[int, str]]:
    """Run `make start`, and yield its process group and the URL that JupyterLab prints."""
    environment = os.environ | {
        "BROWSER": "true",  # The test opens its own browser.
        "IPYTHONDIR": str(tmp_path / "ipython"),
        "JUPYTER_CONFIG_DIR": str(tmp_path / "config"),
        "JUPYTER_RUNTIME_DIR": str(tmp_path / "runtime"),
    }
    log = tmp_path / "jupyterlab.log"
    with log.open("w") as output:
        lab = subprocess.Popen(
            ["make", "start"], cwd=clone, env=environment, stdout=output, stderr=output, process_group=0
        )
    try:
        eventually(lambda: ADDRESS.search(log.read_text()) or lab.poll() is not None, LONG_TIMEOUT)
        match = ADDRESS.search(log.read_text())
        assert match, log.read_text()
        yield lab.pid, match[0]
    finally:
        with suppress(ProcessLookupError, subprocess.TimeoutExpired):  # JupyterLab occasionally hangs during shutdown.
            os.killpg(lab.pid, signal.SIGTERM)
            lab.wait(timeout=20)
        with suppress(ProcessLookupError):
            os.killpg(lab.pid, signal.SIGKILL)
        lab.wait()


@pytest.fixture
def address(server: tuple[int, str]) -> str:
    return server[1]


def choose(page: Page, menu: str, command: str) -> None:
    page.get_by_role("menubar").get_by_text(menu, exact=True).click()
    page.locator(f'.lm-Menu-item[data-command="{command}"]').click()


def response_to(method: str, end: str) -> Callable[[Response], bool]:
    """Return a predicate that matches the response to a request with this method and URL suffix."""
    return lambda response: response.request.method == method and response.url.partition("?")[0].endswith(end)


def saved(page: Page, notebook: Path, condition: Callable[[list[NotebookNode]], bool]) -> list[NotebookNode]:
    """Save the notebook from the browser repeatedly until its code cells meet a condition, and return them."""
    code: list[NotebookNode] = []

    def save() -> bool:
        # The file is written in place, so it is complete only once the PUT returns. JupyterLab also ignores
        # further save commands until it has created the checkpoint.
        with (
            page.expect_response(response_to("POST", "/checkpoints")),
            page.expect_response(response_to("PUT", notebook.name)),
        ):
            choose(page, "File", "docmanager:save")
        cells = nbformat.read(notebook, as_version=4).cells
        code[:] = [cell for cell in cells if cell.cell_type == "code" and cell.source]
        return condition(code)

    wait_until(save, LONG_TIMEOUT)
    return code


def all_have_run(cells: list[NotebookNode]) -> bool:
    """Return whether every cell has run. Fail on an unexpected error, which would stop the later cells from running."""
    for cell in cells:
        errors = [output.evalue for output in cell.outputs if output.output_type == "error"]
        assert not errors or "raises-exception" in cell.metadata.get("tags", ()), errors
    return all(cell.execution_count for cell in cells)


def test_chapter_00_opens_and_runs_from_top_to_bottom(address, page, clone):
    notebook = clone / "my-chapters/00-start-here.ipynb"
    page.goto(address)
    page.get_by_role("heading", name="Start here").wait_for()
    original_cells = nbformat.read(notebook, as_version=4).cells
    assert not any(cell.get("outputs") for cell in original_cells), "saved outputs would reveal the answers"
    page.get_by_text("| Idle").wait_for()  # JupyterLab skips cells until it has a kernel.

    choose(page, "Run", "runmenu:run-all")
    cells = saved(page, notebook, all_have_run)
    shown = [output.get("data", {}) for cell in cells for output in cell.outputs]
    assert any("<svg" in data.get("text/html", "") for data in shown), "the trace should be displayed as a diagram"
    answer_the_quiz_by_keyboard(page)


def test_the_rule_the_hint_and_the_code_of_the_first_lead_fit_on_one_screen(address, page, clone):
    lab = nbformat.read(clone / "labs/lab00-break-it/lab00-break-it.ipynb", as_version=4)
    (door,) = [cell.source for cell in lab.cells if "class Door" in cell.source]
    cells = [new_code_cell(f"from ds101 import Node, on\n{door}"), new_code_cell('check("lab00", Door)')]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), clone / "course/door.ipynb")
    page.set_viewport_size({"width": 1440, "height": 900})
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/door.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    choose(page, "Run", "runmenu:run-all")

    page.locator(".jp-OutputArea-executeResult").wait_for()
    executed_lines = page.locator(".ds101-player mark")
    executed_lines.first.wait_for()
    page.locator(".jp-CodeCell").nth(1).evaluate("cell => cell.scrollIntoView({block: 'start'})")
    rule = page.get_by_text("The door admits no more visitors")
    for part in rule, page.locator(".ds101-hint"), *executed_lines.all():
        expect(part).to_be_in_viewport(ratio=0.99)
    expect(page.locator(".ds101-report table")).to_be_hidden()


MAX_STEPS = 200
VIEW = "document.querySelector('.ds101-player')"
LED_BY = f"([node, leader]) => {VIEW}.run.valuesOf(node, Infinity).leader === leader"


def test_faults_can_be_injected_into_a_live_election_and_its_script_reproduces_the_run(address, page, clone):
    """This follows the instructions in the first scene of chapter 00."""
    source = ["from ds101 import Simulation", "from ds101.examples import Bully"]
    constructor = "election = Simulation(Bully, n=5, seed=7, watch=('leader',))"
    cells = [new_code_cell("\n".join([*source, constructor, "election.live(slow=300)"]))]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), clone / "course/live.ipynb")
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/live.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    choose(page, "Run", "runmenu:run-all")
    player, play = page.locator(".ds101-player"), page.locator(".ds101-player button[title=Play]")
    player.locator(".node").first.wait_for()

    play.click()
    page.wait_for_function(LED_BY, arg=["n1", "n5"])
    play.click()
    heartbeat = player.locator(".dot[title='Heartbeat from n5 to n1']")
    for _ in range(MAX_STEPS):
        if heartbeat.count():
            break
        player.get_by_role("button", name="Step forward").click()
        page.wait_for_function(f"!{VIEW}.view.live.pending")
    heartbeat.first.click()
    page.get_by_role("menuitem", name="Drop").click()
    player.get_by_text("Heartbeat from n5 to n1 is lost").wait_for()
    player.locator(".node[title^='n5, running']").click()
    page.get_by_role("menuitem", name="Crash").click()
    player.locator(".node[title^='n5, crashed']").wait_for()
    play.click()
    page.wait_for_function(LED_BY, arg=["n1", "n4"])
    play.click()

    for key in ["b", "x", "d", "d"]:  # JupyterLab's shortcuts would create and delete cells.
        player.locator(".frame").press(key)
    assert page.locator(".jp-Notebook .jp-Cell").count() == 1
    script, rows = page.evaluate(
        f"[{VIEW}.view.live.script, {VIEW}.run.kind.map((kind, row) => [kind, {VIEW}.run.node[row]])]"
    )
    names: dict[str, Any] = {}
    exec("\n".join([*source, script, "world.wait(1)"]), names)
    expected = [[event.kind, event.node] for event in names["world"].trace if event.kind not in HIDDEN_KINDS]
    assert rows == expected[: len(rows)]
    assert script.splitlines()[0] == constructor.replace("election", "world")


def test_views_and_widgets_ask_for_a_rerun_after_a_restart_and_in_a_reopened_notebook(address, page, clone):
    notebook = clone / "course/live.ipynb"
    imports = "from ds101 import Simulation\nfrom ds101.examples import Bully\nfrom ds101.widgets import predict"
    cells = [
        new_code_cell(f"{imports}\npredict('Which?', 'left', 'right')"),
        new_code_cell("world = Simulation(Bully, n=3, seed=7)\nworld.wait(0.05)\nworld.live()"),
    ]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), notebook)
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/live.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    player, widget_notice = page.locator(".ds101-player"), page.locator("[data-needs]")

    for _ in range(2):  # The second round shows that rerunning the cells does help.
        choose(page, "Run", "runmenu:run-all")
        expect(player.get_by_text("has stopped")).to_have_count(0)
        player.locator(".node[title^='n1, running']").wait_for()
        player.locator(".frame").press("Home")
        player.locator(".node[title^='n1, running']").click()
        page.get_by_role("menuitem", name="Crash").click()
        player.get_by_text("The run now continues from this step").wait_for()
        expect(widget_notice).to_be_hidden()

        choose(page, "Kernel", "kernelmenu:restart")
        page.locator(".jp-Dialog .jp-mod-accept").click()
        player.get_by_text("The kernel that created this view has stopped. Run this cell again.").wait_for()
        widget_notice.wait_for()
        page.get_by_text("| Idle").wait_for()
        player.get_by_role("button", name="Reset").click()
        assert not page.evaluate(f"{VIEW}.view.live.pending"), "a pending request would be reported as a busy kernel"

    saved(page, notebook, all_have_run)
    page.reload()
    player.get_by_text("This is a recording. Run this cell again").wait_for()
    page.get_by_label("right").check()
    widget_notice.wait_for()


# anywidget imports each widget's script from a blob, and gives up on the widget if that takes more than 2 seconds.
SLOW_WIDGETS = """
const pause = "await new Promise((resume) => setTimeout(resume, 2500)); globalThis.delayed = true;";
globalThis.Blob = new Proxy(Blob, {
  construct: (target, [parts, options], derived) =>
    Reflect.construct(target, [String(parts).includes("ds101-link") ? [pause, ...parts] : parts, options], derived),
});
"""


def test_views_and_widgets_work_when_anywidget_is_slow_to_initialize(address, page, clone):
    imports = "from ds101 import Simulation\nfrom ds101.examples import Bully\nfrom ds101.widgets import cut"
    board = "board = cut({'bully': Simulation(Bully, n=2)}, {'ask': lambda world: 6 * 7})"
    view = "world = Simulation(Bully, n=3, seed=7)\nworld.wait(0.05)\nworld.live()"
    # The kernel sends the table's new row while the page is still loading the widget.
    cells = [new_code_cell(f"{imports}\n{board}\ndisplay(board)\nboard.ask('ask')\n{view}")]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), clone / "course/live.ipynb")
    page.add_init_script(SLOW_WIDGETS)
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/live.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    choose(page, "Run", "runmenu:run-all")
    page.wait_for_function("globalThis.delayed")

    player = page.locator(".ds101-player")
    player.locator(".node[title^='n1, running']").click()
    page.get_by_role("menuitem", name="Crash").click()
    player.locator(".node[title^='n1, crashed']").wait_for()
    expect(player.locator(".notice")).to_be_empty()
    page.locator(".ds101-widget").get_by_role("cell", name="42").wait_for()


def test_shift_enter_runs_the_next_cell_after_an_answer_is_clicked(address, page, clone):
    cells = [
        new_code_cell("from ds101.widgets import predict\npredict('Which?', 'left', 'right')"),
        new_code_cell("6 * 7"),
    ]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), clone / "course/ask.ipynb")
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/ask.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    page.locator(".jp-Notebook .jp-Cell").first.click()
    page.keyboard.press("Shift+Enter")
    page.get_by_label("right").check()
    page.keyboard.press("Shift+Enter")
    page.locator(".jp-OutputArea-output").get_by_text("42").wait_for()
    assert page.get_by_text("[1]:").count(), "the question's cell should not have been rerun"


def test_answers_survive_a_reload_and_a_new_kernel(server, page, clone):
    process_group, address = server
    notebook = clone / "course/ask.ipynb"
    cells = [
        new_code_cell("from ds101.widgets import predict\nside = predict('Which?', 'left', 'right')\nside"),
        new_code_cell("from ds101.widgets import quiz\nquiz('quizzes/00.toml')"),
        new_code_cell("side.compare('left')"),
    ]
    kernel = {"name": "python3", "display_name": "Python 3"}
    nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), notebook)
    page.goto(re.sub(r"/lab[^?]*", "/lab/tree/course/ask.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    choose(page, "Run", "runmenu:run-all")
    page.get_by_text("You made no prediction").wait_for()
    answers = [page.get_by_label("right", exact=True), page.locator("[data-right]").first.get_by_role("radio").last]
    for answer in answers:
        answer.check()
    file = clone / "course/.ds101-answers.json"
    wait_until(lambda: file.exists() and len(json.loads(file.read_text())) == 2, LONG_TIMEOUT)
    saved(page, notebook, all_have_run)

    page.reload()
    for answer in answers:
        expect(answer).to_be_checked()
    # The saved answers must also survive a crash. Besides, the server sometimes hangs on SIGTERM right after a reload.
    os.killpg(process_group, signal.SIGKILL)
    code = "from ds101.widgets import predict; print(predict('Which?', 'left', 'right').choice)"
    assert subprocess.check_output([sys.executable, "-c", code], cwd=notebook.parent, text=True) == "right\n"


def answer_the_quiz_by_keyboard(page: Page) -> None:
    """Answer all questions correctly with the keyboard. JupyterLab's shortcuts must not move to the next cell."""
    questions = quiz(ROOT / "course/quizzes/00.toml").questions

    def answer_all() -> bool:
        for number, question in enumerate(questions):
            page.locator("[data-right]").nth(number).get_by_role("radio").first.focus()
            page.keyboard.press("Space")
            for _ in range(question.choices.index(question.right)):
                page.keyboard.press("ArrowDown")
        page.get_by_role("button", name="Check my answers").focus()
        page.keyboard.press("Enter")
        return page.get_by_text(f"{len(questions)} of {len(questions)} correct.").is_visible()

    # On a busy machine, JupyterLab may still move the focus after Run All and Save, and a question then gets no keys.
    wait_until(answer_all, LONG_TIMEOUT)
