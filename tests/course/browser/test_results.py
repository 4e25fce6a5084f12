"""A check's card comes into view unless the student has moved on, and a pass stays with the code that earned it."""

from contextlib import suppress
from typing import NamedTuple

import nbformat
import pytest
from jupyterlab_session import all_have_run, choose, restart_kernel, saved
from nbformat.v4 import new_markdown_cell
from playwright.sync_api import expect
from survivors import LONG_TIMEOUT, eventually, wait_until
from workbench_session import OpenLab

from ds101.student_copy.progress import progress

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

ENCODE = """def encode(message):
    body = message.encode()
    if len(body) > LIMIT:
        raise FrameTooLarge("too large")
    return len(body).to_bytes(4, "big") + body"""
SLEEP = "__import__('time').sleep(3600)"
# A lab's check skips the sleeps of a handler, but it calls this one thousands of times.
PAUSE = "__import__('select').select([], [], [], 0.5)"

# The check waits for a file, so that the test can act before the card appears.
CHECK = 'while not os.path.exists("go"): time.sleep(0.01)\ncheck("lab00", Door)'
TEXT = "A paragraph.\n\n" * 30
AFTER_SCROLLING = """async (view) => {
    for (let still = 0, top; still < 10; top = view.scrollTop, await new Promise(requestAnimationFrame))
        still = top === view.scrollTop ? still + 1 : 0;
}"""


class Session:
    """A notebook with a buggy class and its check between long text cells."""

    def __init__(self, jupyterlab):
        lab = nbformat.read(jupyterlab.folder / "labs/lab00-break-it/lab00-break-it.ipynb", as_version=4)
        (door,) = [cell.source for cell in lab.cells if "class Door" in cell.source]
        code = [f"import os, time\nfrom ds101 import Node, on\n{door}", CHECK]
        cells = [new_markdown_cell(TEXT), *code, *map(new_markdown_cell, ["A hint.", TEXT, TEXT])]
        self.page, self.gate = jupyterlab.open_notebook(*cells), jupyterlab.file.with_name("go")
        self.task, self.check = (self.page.locator(".jp-CodeCell").nth(index) for index in (0, 1))
        self.headline = self.check.locator(".ds101-card-fails .ds101-card-headline")

    def settle(self):
        self.page.locator(".jp-WindowedPanel-outer").evaluate(AFTER_SCROLLING)

    def run(self, cell, position="start", presses=1, hold_ms=0):
        """Put the cursor into a cell at one position in the window, and press Shift+Enter."""
        cell.scroll_into_view_if_needed()
        cell.locator(".cm-line").first.click()
        expect(cell.locator(".cm-lineNumbers")).to_be_visible()  # A card refers to lines by number.
        cell.locator(".jp-InputArea").evaluate("(input, block) => input.scrollIntoView({block})", position)
        for _ in range(presses):
            self.page.keyboard.press("Shift+Enter", delay=hold_ms)
        self.wait_until_running()

    def wait_until_running(self):
        expect(self.check.locator(".jp-InputPrompt")).to_contain_text("*")
        self.settle()

    def finish(self):
        self.gate.touch()
        expect(self.check.locator(".jp-InputPrompt")).not_to_contain_text("*")
        self.gate.unlink()
        self.headline.wait_for(state="attached")
        self.settle()


def test_shift_enter_shows_the_card_unless_the_student_has_moved_on(jupyterlab):
    jupyterlab.page.goto("about:blank")  # The first card of a page decides differently whether to scroll.
    session = Session(jupyterlab)
    page, task, check = session.page, session.task, session.check
    slow_presses = (check, "center", 2, 1000)  # These are too far apart to count as a double press.
    for start in (task, "start", 2), (check, "start", 1), (check, "end", 1), (check, "center", 2), slow_presses:
        session.run(*start)
        session.finish()
        for part in "headline", "hint", "marked", "printed", "footer":
            expect(check.locator(f".ds101-card-{part}").first, f"{part} after {start}").to_be_in_viewport(ratio=0.99)

    check.locator(".ds101-card-debugger > summary").press("Enter")
    expect(check.locator(".frame.debugging")).to_be_focused()
    expect(check.locator(".step-number")).to_be_in_viewport()
    session.settle()
    expect(session.headline).to_be_in_viewport(ratio=0.99)
    page.keyboard.press("Tab")
    expect(check.locator(".ds101-player")).to_be_focused()

    session.run(check)
    top = task.bounding_box()["y"]
    page.mouse.wheel(0, top - 100)
    expect(task.locator(".cm-line").first).to_be_in_viewport()
    expect_to_stay(session, task)

    session.run(check)
    task.locator(".cm-line").first.click()
    page.keyboard.type("  # An edit")
    expect_to_stay(session, task)

    choose(page, "Run", "runmenu:run-all")
    session.wait_until_running()
    session.finish()
    expect(session.headline).not_to_be_in_viewport()

    saved(page, jupyterlab.file, all_have_run)
    page.reload()
    session.headline.wait_for(state="attached")
    session.settle()
    expect(session.headline).not_to_be_in_viewport()


def expect_to_stay(session, cell):
    session.settle()
    top = cell.bounding_box()["y"]
    session.finish()
    assert cell.bounding_box()["y"] == pytest.approx(top, abs=2)


class Kind(NamedTuple):
    """A kind of result. Its answer is right once `fix` is applied, and `line` is a line of it that every check runs."""

    name: str
    answer: str
    check: str
    fix: tuple[str, str] | None
    line: str
    stall: str = SLEEP


KINDS = [
    Kind("00", "class Responder", "check_exercise(", ("pass  # your turn", "self.send(sender, Pong())"), "self.send("),
    Kind("lab00", "class Door", "check(", ("    self.capacity +=", "        self.capacity +="), "has_space = ", PAUSE),
    Kind("lab01", "def encode", "check(", None, "body = "),
]


class Student:
    """A student who works on one kind of result in one browser tab."""

    def __init__(self, notebook, clone, kind):
        self.notebook, self.page, self.clone, self.kind = notebook, notebook.page, clone, kind
        starter = self.notebook.sources[self.notebook.index(kind.answer)]
        self.right = starter.replace(*kind.fix) if kind.fix else ENCODE
        self.wrong = self.right.replace(kind.line, f"1 / 0; {kind.line}")
        self.endless = self.right.replace(kind.line, f"open('is-running', 'w').close(); {kind.stall}; {kind.line}")
        self.check_cell = self.notebook.cell(kind.check)
        self.cards = self.notebook.tab.locator(".ds101-card:visible")

    def write(self, code):
        self.notebook.enter(self.kind.answer)
        self.notebook.write(code)

    def check(self, code, state):
        self.write(code)
        self.notebook.check()
        self.notebook.expect_state(state)

    def start_endless_check(self):
        sign = self.notebook.file.with_name("is-running")
        sign.unlink(missing_ok=True)
        self.write(self.endless)
        self.notebook.check()
        assert eventually(sign.exists)

    def restart(self):
        restart_kernel(self.page)
        expect(self.page.locator(".jp-Dialog")).to_have_count(0)
        expect(self.notebook.tab.locator(".jp-Notebook-ExecutionIndicator")).to_have_attribute("data-status", "idle")

    def expect_saved(self, code, *, has_pass):
        """Save, and wait until the file has this code and the expected progress."""

        def is_as_expected():
            self.page.keyboard.press("Control+s")
            self.notebook.settle()
            with suppress(nbformat.reader.NotJSONError):  # JupyterLab may be writing the file.
                if code in (cell.source for cell in nbformat.read(self.notebook.file, as_version=4).cells):
                    (part,) = (part for part in progress(self.clone, "my-chapters") if part.name == self.kind.name)
                    is_pass = part.achieved > 0 and not part.note if part.unit == "points" else not part.unsolved
                    return is_pass == has_pass
            return False

        assert eventually(is_as_expected)

    def expect_no_pass_on_screen(self):
        expect(self.check_cell).to_contain_class("ds101-void")
        expect(self.check_cell.locator(".ds101-card:visible")).to_have_count(0)
        expect(self.notebook.panel.locator(".ds101-card:visible")).to_have_count(0)


@pytest.mark.in_ci("lab01")  # CI also has an exercise's result in the next test, and lab00's in test_workbench.py.
@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)
def test_every_kind_of_result_goes_through_an_edit_an_interrupt_and_a_restart(jupyterlab, kind):
    student = Student(jupyterlab.open_lab(kind.name), jupyterlab.folder, kind)
    right = student.right
    student.check(right, "complete")
    student.expect_saved(right, has_pass=True)

    student.write(student.wrong)
    student.expect_no_pass_on_screen()
    student.expect_saved(student.wrong, has_pass=False)
    student.write(f"{right}\n# A comment is no change.")
    expect(student.check_cell).not_to_contain_class("ds101-changed")
    student.expect_saved(f"{right}\n# A comment is no change.", has_pass=True)

    student.check(f"{right}\n(", "error")
    student.expect_saved(f"{right}\n(", has_pass=False)

    student.start_endless_check()
    choose(student.page, "Kernel", "kernelmenu:interrupt")
    expect(student.notebook.panel).to_contain_text("The check was interrupted")
    expect(student.notebook.panel).not_to_contain_text("Traceback")
    expect(student.cards.filter(has_text="Checking")).to_have_count(0)
    student.expect_saved(student.endless, has_pass=False)

    student.start_endless_check()
    student.restart()
    student.notebook.expect_state("stale")
    expect(student.cards.filter(has_text="Checking")).to_have_count(0)
    student.expect_saved(student.endless, has_pass=False)

    student.check(right, "complete")
    student.expect_saved(right, has_pass=True)


def test_a_check_in_a_second_tab_is_no_pass_for_the_code_that_this_tab_shows(jupyterlab):
    folder, new_page = jupyterlab.folder, jupyterlab.page.context.new_page
    first = Student(jupyterlab.open_lab("00"), folder, KINDS[0])
    second = Student(OpenLab(new_page(), jupyterlab.address, folder, "00", "lab/workspaces/b/tree"), folder, KINDS[0])
    starter = second.notebook.sources[second.notebook.index(KINDS[0].answer)]

    def run_answer(tab, code, count):
        tab.page.bring_to_front()
        tab.write(code)
        tab.page.keyboard.press("Control+Enter")
        expect(tab.notebook.cell(KINDS[0].answer).locator(".jp-InputPrompt")).to_have_text(f"[{count}]:")

    run_answer(second, starter, 1)
    second.check_cell.get_by_text("# Check your node.").first.click()
    # The click saves. If that came after the other tab's run, the kernel would notice the difference by itself.
    wait_until(lambda: second.notebook.saved_place() == second.notebook.index(KINDS[0].check), LONG_TIMEOUT)
    run_answer(first, first.right, 2)

    second.page.bring_to_front()
    second.page.keyboard.press("Control+Enter")
    second.expect_no_pass_on_screen()
    second.expect_saved(starter, has_pass=False)
    second.write(second.right)  # The pass belongs to this code.
    expect(second.cards).to_contain_text("Solved")
    second.expect_saved(second.right, has_pass=True)
