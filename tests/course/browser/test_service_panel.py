"""A student operates a store in JupyterLab."""

import os
import re
import signal

import nbformat
import psutil
import pytest
from jupyterlab_session import restart_kernel
from nbformat.v4 import new_code_cell
from playwright.sync_api import expect
from survivors import wait_until

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

UNREPLICATED = """from ds101 import Node, on
from ds101.labs import operate
from ds101.labs.lab10 import Done, Read, Value, Write

class ConsistentStore(Node):
    @on(Read)
    def read(self, request, client):
        self.send(client, Value(self.storage.get(request.key)))

    @on(Write)
    def write(self, request, client):
        self.storage[request.key] = request.value
        self.send(client, Done())"""
MARKUP = "<img src=x>"
PLACES = "(buttons) => buttons.map((button) => button.getBoundingClientRect()).map(({ x, y }) => [x, y])"
CLIPPED = """(frame) => [frame, ...frame.querySelectorAll("header, header > *, .key, .key > *")]
  .filter((part) => part.scrollWidth > part.clientWidth)
  .map((part) => part.textContent)"""
SHOWS_LAST_CHIP = """(chips) => {
  chips.innerHTML = "<span>entry</span>".repeat(20);
  return chips.lastChild.getBoundingClientRect().bottom <= chips.getBoundingClientRect().bottom + 1;
}"""


def open_panel(jupyterlab, *code):
    """Replace the cells of a chapter, run the class and the panel, and return the chapter and the panel."""
    (file,) = jupyterlab.folder.glob("my-chapters/00*.ipynb")
    notebook = nbformat.read(file, as_version=4)
    notebook.cells[1:] = map(new_code_cell, code)
    nbformat.write(notebook, file)
    chapter = jupyterlab.open_lab("00")
    chapter.enter("class")
    chapter.check()
    panel = chapter.enter("operate(").locator(".ds101-service")
    chapter.check()
    return chapter, panel


def process_ids(panel):
    expect(panel.locator(".process")).to_have_count(5)
    return [int(re.search(r"\d+", text)[0]) for text in panel.locator(".process").all_inner_texts()]


def test_a_panel_runs_the_students_store_until_its_cell_or_its_kernel_is_restarted(jupyterlab):
    chapter, panel = open_panel(jupyterlab, UNREPLICATED, 'operate("lab10", ConsistentStore)', "pass" + "\n" * 20)
    page = jupyterlab.page
    first = process_ids(panel)
    expect(panel.get_by_role("alert")).to_contain_text("That contradicts an earlier answer.")

    # The file browser is open, and these widths cover each of the panel's layouts.
    for width in (900, 1100, 1200, 1366):
        page.set_viewport_size({"width": width, "height": 768})
        chapter.settle()
        assert panel.locator(".frame").evaluate(CLIPPED) == []
        assert panel.locator(".chips").first.evaluate(SHOWS_LAST_CHIP)

    panel.get_by_label("Key", exact=True).fill("my key")
    panel.get_by_label("Value").fill(MARKUP)
    page.keyboard.press("Enter")
    expect(panel.get_by_role("group", name="n1")).to_contain_text(MARKUP)
    expect(panel.get_by_role("alert")).to_contain_text("a read of my key")
    expect(panel.locator(".diagram svg")).to_contain_text(re.compile(f"my key.*{MARKUP}", re.S))
    expect(panel.locator("img")).to_have_count(0)

    panel.get_by_label("Kill n2").click()
    expect(panel.get_by_label("Restart n2")).to_be_focused()
    panel.get_by_label("Restart n2").dispatch_event("click", {"detail": 2})  # The second half of a double click.
    panel.get_by_label("Pause n3").click()
    expect(panel.get_by_label("Resume n3")).to_be_visible()
    expect(panel.get_by_label("Restart n2")).to_be_visible()
    wait_until(lambda: not psutil.pid_exists(first[1]))

    # With the panel's top above the window, the browser would rather hold the next cell still.
    panel.get_by_role("group", name="n1").evaluate("(row) => row.scrollIntoView()")
    chapter.settle()
    places = panel.locator("button").evaluate_all(PLACES)
    for room in ("60px", "0"):  # A message appears at the panel's bottom, and disappears.
        panel.locator(".frame").evaluate("(frame, room) => { frame.style.paddingBottom = room; }", room)
        chapter.settle()
        assert panel.locator("button").evaluate_all(PLACES) == places

    chapter.enter("class")
    chapter.write(UNREPLICATED.replace("self.send(client, Done())", "1 / 0"))
    chapter.check()
    panel.scroll_into_view_if_needed()
    expect(panel).to_contain_text("ConsistentStore has been edited")

    chapter.enter("operate(")
    chapter.check()
    expect(panel.get_by_role("alert")).to_contain_text(re.compile(r"ZeroDivisionError.*line 13.*1 / 0", re.S))
    assert not any(map(psutil.pid_exists, first))
    expect(panel).not_to_contain_text("has been edited")

    second = process_ids(panel)
    chapter.enter("class")
    chapter.check(UNREPLICATED)  # Otherwise, the first write would crash one of the next processes too.
    panel.scroll_into_view_if_needed()
    expect(panel).to_contain_text("ConsistentStore has been edited")
    restart_kernel(page)
    expect(panel).to_contain_text("The kernel has stopped")
    wait_until(lambda: not any(map(psutil.pid_exists, second)))
    chapter.enter("operate(")
    chapter.check()
    expect(panel).not_to_contain_text("The kernel has stopped")
    expect(panel.locator(".about")).to_contain_text("up, ")
    assert all(map(psutil.pid_exists, process_ids(panel)))


OWN_CLASS = """from ds101 import Message, Node, on
from ds101.labs import operate

class Say(Message):
    text: str
    times: int

class Chat(Node):
    def start(self):
        self.lines = []

    @on(Say)
    def say(self, say, client):
        self.lines += [say.text] * say.times
        self.send(client, say)"""
BUSY_CELL = """import os, time
while not os.path.exists("done"):
    time.sleep(0.05)"""


def test_a_panel_sends_an_edited_example_to_the_students_own_class(jupyterlab):
    call = 'operate(Chat, n=5, requests=[Say("hello", 1)], watch="lines")'
    chapter, panel = open_panel(jupyterlab, OWN_CLASS, BUSY_CELL, call, "pass")
    first = process_ids(panel)
    panel.get_by_label("text").fill(MARKUP)
    panel.get_by_label("times").fill("2")
    chapter.page.keyboard.press("Enter")
    expect(panel.get_by_role("group", name="n1")).to_contain_text(f"lines (2): {[MARKUP, MARKUP]}")
    expect(panel.locator("img")).to_have_count(0)
    expect(panel.locator(".pill:visible")).to_have_count(0)

    chapter.enter("class")
    chapter.write(OWN_CLASS.replace("lines = []", "lines = ['new']"))
    chapter.check()
    panel.scroll_into_view_if_needed()
    expect(panel).to_contain_text("Chat has been edited")
    chapter.enter("import os")
    chapter.check()
    expect(chapter.tab.locator(".jp-Notebook-ExecutionIndicator")).to_have_attribute("data-status", "busy")
    chapter.enter("operate(")
    chapter.check()
    expect(panel.get_by_role("status").filter(has_text="will run again")).to_be_visible()
    chapter.file.with_name("done").touch()
    expect(panel.get_by_role("group", name="n1")).to_contain_text("lines (1): ['new']")
    expect(panel).not_to_contain_text("will run again")
    assert not any(map(psutil.pid_exists, first))

    jupyterlab.is_reusable = False
    os.killpg(jupyterlab.process_group, signal.SIGTERM)
    expect(panel).to_contain_text(re.compile("Disconnected from the Jupyter server|The kernel has stopped"))
    expect(panel.get_by_text("5 processes up")).to_be_hidden()
