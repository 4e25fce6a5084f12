"""End-to-end tests of live views of a simulation in JupyterLab."""

import re
from typing import Any

import nbformat
import pytest
from jupyterlab_session import all_have_run, choose, saved
from nbformat.v4 import new_code_cell, new_notebook
from playwright.sync_api import expect

from ds101.live.trace_columns import HIDDEN_KINDS

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]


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
    page.locator(".lm-DockPanel-tabBar .lm-TabBar-addButton").click()  # A launcher covers the notebook.
    page.wait_for_function(f"{VIEW}.view.isResting")
    page.get_by_role("tab", name="live.ipynb").click()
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
