"""End-to-end tests of live views, predictions, quizzes and other widgets in JupyterLab."""

import json
import subprocess
import sys
from typing import Any

import pytest
from browser_fixtures import TIMEOUT_MS
from jupyterlab_session import all_have_run, choose, restart_kernel, saved
from playwright.sync_api import expect
from puzzle_fixes import double_charge
from survivors import LONG_TIMEOUT, wait_until

from ds101.live.trace_columns import HIDDEN_KINDS
from ds101.puzzles.level import load

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

MAX_STEPS = 200
VIEW = "document.querySelector('.ds101-player')"
LED_BY = f"([node, leader]) => {VIEW}.run.valuesOf(node, Infinity).leader === leader"

# In Firefox, `fill` would press each key, and the editor would add its own indentation.
REPLACE_TEXT = "(editor, text) => { editor.focus(); editor.select(); document.execCommand('insertText', false, text); }"

# anywidget imports each widget's script from a blob, and gives up on the widget if that takes more than 2 seconds.
SLOW_WIDGETS = """() => {
globalThis.OriginalBlob = Blob;
const pause = "await new Promise((resume) => setTimeout(resume, 2500)); globalThis.delayed = true;";
globalThis.Blob = new Proxy(Blob, {
  construct: (target, [parts, options], derived) =>
    Reflect.construct(target, [String(parts).includes("ds101-link") ? [pause, ...parts] : parts, options], derived),
});
}"""


def test_faults_can_be_injected_into_a_live_election_and_its_script_reproduces_the_run(jupyterlab):
    """This follows the instructions in the first scene of chapter 00."""
    source = ["from ds101 import Simulation", "from ds101.examples import Bully"]
    constructor = "election = Simulation(Bully, n=5, seed=7, watch=('leader',))"
    cells = ["\n".join([*source, constructor, "election.live(slow=300)"])]
    page = jupyterlab.open_notebook(*cells)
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
    page.get_by_role("tab", name=jupyterlab.file.name).click()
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


def test_views_and_widgets_ask_for_a_rerun_after_a_restart_and_in_a_reopened_notebook(jupyterlab):
    imports = "from ds101 import Simulation\nfrom ds101.examples import Bully\nfrom ds101.widgets import predict"
    cells = [
        f"{imports}\npredict('Which?', 'left', 'right')",
        "world = Simulation(Bully, n=3, seed=7)\nworld.wait(0.05)\nworld.live()",
    ]
    page = jupyterlab.open_notebook(*cells)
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

        restart_kernel(page)
        player.get_by_text("The kernel that created this view has stopped. Run this cell again.").wait_for()
        widget_notice.wait_for()
        page.get_by_text("| Idle").wait_for()
        player.get_by_role("button", name="Reset").click()
        assert not page.evaluate(f"{VIEW}.view.live.pending"), "a pending request would be reported as a busy kernel"

    saved(page, jupyterlab.file, all_have_run)
    page.reload()
    player.get_by_text("This is a recording. Run this cell again").wait_for()
    page.get_by_label("right").check()
    widget_notice.wait_for()


def test_views_and_widgets_work_when_anywidget_is_slow_to_initialize(jupyterlab):
    imports = "from ds101 import Simulation\nfrom ds101.examples import Bully\nfrom ds101.widgets import cut"
    board = "board = cut({'bully': Simulation(Bully, n=2)}, {'ask': lambda world: 6 * 7})"
    view = "world = Simulation(Bully, n=3, seed=7)\nworld.wait(0.05)\nworld.live()"
    # The kernel sends the table's new row while the page is still loading the widget.
    cells = [f"{imports}\n{board}\ndisplay(board)\nboard.ask('ask')\n{view}"]
    page = jupyterlab.open_notebook(*cells)
    page.evaluate(SLOW_WIDGETS)
    choose(page, "Run", "runmenu:run-all")
    page.wait_for_function("globalThis.delayed")

    player = page.locator(".ds101-player")
    player.locator(".node[title^='n1, running']").click()
    page.get_by_role("menuitem", name="Crash").click()
    player.locator(".node[title^='n1, crashed']").wait_for()
    expect(player.locator(".notice")).to_be_empty()
    page.locator(".ds101-widget").get_by_role("cell", name="42").wait_for()
    page.evaluate("() => { globalThis.Blob = OriginalBlob; }")


def test_keys_reach_the_notebook_after_an_answer_is_clicked_and_the_editor_after_a_puzzle_is_won(jupyterlab):
    cells = [
        "from ds101.widgets import predict\npredict('Which?', 'left', 'right')",
        "6 * 7",
        "from ds101.puzzles import play_level\nplay_level('double_charge')",
        "7 * 720" + "\n" * 40,  # This leaves room to scroll the puzzle out of view.
        "",
    ]
    page = jupyterlab.open_notebook(*cells)
    page.locator(".jp-Notebook .jp-Cell").first.click()
    page.keyboard.press("Shift+Enter")
    page.locator("label", has_text="right").click()
    page.keyboard.press("Shift+Enter")
    page.locator(".jp-OutputArea-output").get_by_text("42").wait_for()
    assert page.get_by_text("[1]:").count(), "the question's cell should not have been rerun"

    page.keyboard.press("Shift+Enter")
    board = page.locator(".ds101-puzzle")
    for count, move in enumerate(["shop!Retry", "shop>bank.Charge", "shop>bank.Charge"], start=1):
        board.locator(f"button.move[data-say*='{move}']").click()
        expect(board.locator(".counts")).to_contain_text(f"{count} move")
    expect(board.locator(".banner")).to_contain_text("You won in 3 moves")

    board.get_by_role("button", name="Fix the code").click()
    editor = board.get_by_label("Your fix")
    editor.press("ControlOrMeta+End")
    editor.press_sequentially("bad = 1 / 0")  # As shortcuts, b and a would create cells.
    board.get_by_role("button", name="Attack my fix").click()
    expect(board.locator(".banner")).to_contain_text("ZeroDivisionError")
    expect(board.locator(".result")).to_be_in_viewport(ratio=0.99)
    assert page.locator(".jp-Notebook .jp-Cell").count() == len(cells)

    code = load("double_charge").code
    editor.evaluate(REPLACE_TEXT, code)
    page.keyboard.press("Shift+Enter")
    expect(board.locator(".result")).to_contain_text("breaks your fix")
    expect(board.locator(".result")).to_be_in_viewport(ratio=0.99)
    board.get_by_role("button", name="Edit the fix").click()
    expect(editor).to_be_focused()
    for old, new in next(iter(double_charge.RIGHT.values())):
        code = code.replace(old, new)
    editor.evaluate(REPLACE_TEXT, code)
    page.keyboard.press("Shift+Enter")
    expect(board.locator(".result")).to_contain_text("Your fix holds")
    expect(board.get_by_text("Press Shift+Enter to continue.")).to_be_in_viewport()
    page.keyboard.press("Shift+Enter")
    page.locator(".jp-OutputArea-output").get_by_text("5040").wait_for()


def test_answers_survive_a_reload_and_a_new_kernel(jupyterlab):
    page = jupyterlab.open_notebook(
        "from ds101.widgets import predict\nside = predict('Which?', 'left', 'right')\nside",
        "from ds101.widgets import quiz\nquiz('quizzes/00.toml')",
        "side.compare('left')",
    )
    choose(page, "Run", "runmenu:run-all")
    page.get_by_text("Result: ").wait_for()
    answers = [page.get_by_label("right", exact=True), page.locator("[data-right]").first.get_by_role("radio").last]
    for answer in answers:
        answer.check()
    file = jupyterlab.file.with_name(".ds101-answers.json")
    wait_until(lambda: file.exists() and len(json.loads(file.read_text(encoding="utf-8"))) == 2, LONG_TIMEOUT)
    saved(page, jupyterlab.file, all_have_run)

    page.reload()
    for answer in answers:
        expect(answer).to_be_checked()
    # The first kernel is still running, so the answers would also survive its crash.
    code = "from ds101.widgets import predict; print(predict('Which?', 'left', 'right').choice)"
    assert subprocess.check_output([sys.executable, "-c", code], cwd=file.parent, text=True) == "right\n"


def test_the_latest_click_is_the_prediction_that_is_reported(jupyterlab, browser):
    cells = [
        "from ds101.widgets import predict\nside = predict('Which?', 'left', 'middle', 'right')\nside",
        "side.compare('left')",
    ]
    page = jupyterlab.open_notebook(*cells)
    file = jupyterlab.file.with_name(".ds101-answers.json")

    def expect_report(tab, choice):
        choose(tab, "Edit", "editmenu:clear-all")
        choose(tab, "Run", "runmenu:run-all")
        report = tab.locator(".jp-OutputArea-output pre")
        assert f"You predicted: {choice}." in report.inner_text()
        expect(tab.get_by_label(choice, exact=True)).to_be_checked()

    def pick(tab, choice):
        tab.get_by_label(choice, exact=True).check()
        wait_until(lambda: file.exists() and choice in file.read_text(encoding="utf-8"), LONG_TIMEOUT)

    choose(page, "Run", "runmenu:run-all")
    page.get_by_text("Result: ").wait_for()
    pick(page, "left")
    restart_kernel(page)
    page.locator("[data-needs]").wait_for()
    page.get_by_label("middle", exact=True).check()  # This output has lost its kernel.
    expect_report(page, "middle")

    page.goto("about:blank")
    with browser.new_context() as other_browser:
        other = other_browser.new_page()
        other.set_default_timeout(TIMEOUT_MS)
        jupyterlab.show(other)
        expect_report(other, "middle")
        pick(other, "right")
    jupyterlab.show(page)
    for _ in range(2):  # The first run must not have sent this browser's outdated copy to the kernel.
        expect_report(page, "right")
