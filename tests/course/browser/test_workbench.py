"""In a lab or a chapter, one key checks the code on the screen, shows the result beside it, and leads on."""

import re

import nbformat
import pytest
from jupyterlab_session import saved
from lab_notebooks import solution, tasks_of
from playwright.sync_api import expect
from rare_bugs import rare_server
from survivors import eventually, survivors
from workbench_session import ENDLESS_SEARCH

from ds101.reports.results import POINTS_KEY

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

SHOP = """from ds101.examples.shop import PRICES

class MyShop(Node):
    @on(Ask)
    def answer(self, ask, sender):
        owner = f"n{list(PRICES).index(ask.item) + 1}"
        customer = ask.customer or sender
        if owner == self.id:
            self.send(customer, Price(ask.item, PRICES[ask.item]))
        else:
            self.send(owner, Ask(ask.item, customer))
"""


def test_shift_enter_leads_from_a_bug_to_a_complete_task_in_a_new_kernel(jupyterlab):
    lab = jupyterlab.open_lab("lab00")
    door = lab.sources[lab.index("class Door")]
    cell = lab.enter("class Door")
    lab.write(f"{door}\n# An edit")
    lab.settle()
    cursor_line = cell.locator(".cm-line").last
    top = cursor_line.bounding_box()["y"]
    lab.check()
    expect(cell.locator(".ds101-line-marked")).to_contain_text("self.send(sender, Decision")
    expect(lab.panel.locator(".ds101-card-headline")).to_be_in_viewport()
    expect(lab.cell("check(").locator(".ds101-card").first).to_be_hidden()
    expect(cell.locator(".cm-content")).to_be_focused()
    assert cursor_line.bounding_box()["y"] == pytest.approx(top, abs=3)

    lab.write(door.replace("def start(self):", "def start(self)"))
    lab.expect_state("stale")
    expect(lab.marks).to_have_count(0)
    lab.check()
    expect(cell.locator(".ds101-line-error")).to_contain_text("def start")
    expect(lab.status).to_contain_text("nothing was checked")

    lab.write(door.replace("self.capacity +=", "    self.capacity +=") + "\n# The fix")
    lab.tab.locator('[data-jp-item-name="run"]').click()
    lab.expect_state("complete")
    assert eventually(lambda: b"# The fix" in lab.file.read_bytes())
    lab.check()
    expect(lab.tab.get_by_role("heading", name="Reflection")).to_be_in_viewport()

    ran = [cell for cell in saved(lab.page, lab.file, lambda _: True) if cell.execution_count]
    assert len(ran) == 2, "only the answer and its check should have run"
    assert any(POINTS_KEY in output.get("metadata", {}) for output in ran[-1].outputs)
    assert not ran[-1].metadata.keys() & {"collapsed", "jupyter"}

    lab.enter("class Door")
    lab.check(f"{door}\n__import__('time').sleep(3600)")
    expect(lab.status).to_contain_text("Running your cells")
    expect(lab.tab.locator(".ds101-card:visible")).to_have_count(0)  # The pass was for other code.


def test_shift_enter_solves_an_exercise_in_a_new_kernel_and_shows_an_experiment(jupyterlab):
    chapter = jupyterlab.open_lab("01")
    answer = chapter.enter("class MyShop")
    chapter.check(SHOP.replace("Ask(ask.item, customer)", "ask"))
    expect(answer.locator(".ds101-line-marked")).to_contain_text("self.send(customer, Price")
    expect(chapter.panel.locator(".ds101-card-headline")).to_be_in_viewport()
    expect(answer.locator(".cm-content")).to_be_focused()

    chapter.check(SHOP)
    chapter.expect_state("complete")
    chapter.check()
    expect(chapter.panel).to_have_count(0)
    active = chapter.tab.locator(".jp-Cell.jp-mod-active")
    expect(active).to_have_attribute("data-windowed-list-index", str(chapter.index("check_exercise(MyShop") + 1))

    opening = next(line for source in chapter.sources for line in source.splitlines() if ".live(" in line)
    output = chapter.cell(opening).locator(".jp-OutputArea")
    view = chapter.tab.locator(".jp-WindowedPanel-outer")
    view.dispatch_event("wheel")
    view.evaluate("(view) => { view.scrollTop = 0; }")
    chapter.tab.get_by_role("heading", level=1).click()
    for index in range(chapter.index(opening) + 1):
        expect(active).to_have_attribute("data-windowed-list-index", str(index))
        chapter.check()
    expect(output.get_by_role("button").first).to_be_visible()
    expect(output).to_be_in_viewport(ratio=0.99)

    # A screen reader scrolls without an input event.
    view.evaluate("(view) => { view.scrollTop += 2000; }")
    chapter.settle()
    expect(output).not_to_be_in_viewport()


def test_a_solved_exercise_runs_again_after_its_base_class_has(jupyterlab):
    chapter = jupyterlab.open_lab("05")
    starter = chapter.sources[chapter.index("class SafeStock")]
    chapter.enter("class SafeStock")
    chapter.check(starter.replace("Sold())", "Sold() if self.left > 0 else SoldOut()); self.left -= 1"))
    chapter.expect_state("complete")

    prompt = chapter.enter("class Stock").locator(".jp-InputPrompt")
    count = prompt.text_content()
    chapter.check()
    expect(prompt).to_have_text(re.compile(rf"^(?!{re.escape(count)})\[\d+\]:$"))
    chapter.enter("class SafeStock")
    chapter.check()
    chapter.expect_state("complete")  # Skipping the answer would leave the panel closed.


def test_shift_enter_checks_the_final_project_after_any_edit(jupyterlab):
    chapter = jupyterlab.open_lab("12")
    protocol, model = (chapter.sources[chapter.index(line)] for line in ("class ShoppingList", "def my_check"))
    chapter.enter("class ShoppingList")
    chapter.check(f"{protocol}\n")
    expect(chapter.panel.locator(".ds101-card-headline")).to_contain_text("is on a running server")
    expect(chapter.panel.get_by_text("Debugger", exact=True)).to_be_visible()

    chapter.write(protocol.replace("ShoppingList", "Basket"))
    cell = chapter.enter("def my_check")
    chapter.check(model.replace("ShoppingList", "Basket").replace("a running server", "a live node"))
    expect(cell.locator(".ds101-card-headline")).to_contain_text("is on a live node")

    chapter.enter("class ShoppingList")
    durable = protocol.replace("set()", 'set(self.storage.get("items", ()))').replace("ShoppingList", "Basket")
    chapter.check(durable.replace("self.send", 'self.storage["items"] = self.items\n        self.send'))
    chapter.expect_state("complete")


def test_the_key_leads_to_a_panel_and_its_suggestions_and_then_to_the_written_answers(jupyterlab):
    (file,) = jupyterlab.folder.glob("labs/lab09*/*.ipynb")
    notebook = nbformat.read(file, as_version=4)
    cells = notebook.cells
    for task, solved in zip(tasks_of(notebook), tasks_of(solution("lab09")), strict=True):
        task.source = solved.source

    def position(text):
        return next(index for index, cell in enumerate(cells) if text in cell.source)

    # The first panel is enough, and a plain assertion is quicker than the task's check.
    cells[position("class Replica(") + 1].source = "assert Replica"
    del cells[position("operate(") + 2 : position("## Reflection")]
    nbformat.write(notebook, file)
    lab = jupyterlab.open_lab("lab09")
    active = lab.tab.locator(".jp-Cell.jp-mod-active")
    lab.enter("class Replica(")
    lab.check(lab.sources[lab.index("class Replica(")] + "\n# An edit")
    expect(lab.status).to_contain_text("Press Shift+Enter to continue with “")
    expect(lab.panel.get_by_role("button", name="Next: live panel")).to_be_visible()
    lab.check()
    expect(active.get_by_role("heading")).to_be_in_viewport()
    lab.check()
    lab.check()
    service = lab.tab.locator(".ds101-service")
    expect(service.locator(".process").first).to_be_visible()
    lab.settle()
    expect(service.locator("header")).to_be_in_viewport(ratio=0.99)
    expect(active.locator(".jp-RenderedMarkdown > *").first).to_be_in_viewport(ratio=0.99)

    service.get_by_label("Pause n3").click()
    lab.check()
    expect(active).to_contain_text("Reflection")
    lab.check()
    expect(active.locator(".cm-content")).to_be_focused()
    lab.page.keyboard.type("Both a and b")
    lab.check()
    assert eventually(lambda: b'"Both a and b"' in file.read_bytes())

    first = position("## Reflection") + 1
    for index, text in [(first + 2, "A backup"), (first, " did")]:
        cell = lab.tab.locator(f'.jp-Cell[data-windowed-list-index="{index}"]')
        cell.locator(".jp-RenderedMarkdown p").dblclick()
        lab.page.keyboard.type(text)
        lab.check()
    assert eventually(lambda: b'"Both a and b did"' in file.read_bytes())
    saved = [cell.source for cell in nbformat.read(file, as_version=4).cells]
    lab.sources[first : first + 3 : 2] = ["Both a and b did", "A backup"]
    assert saved[first:] == lab.sources[first:]


def test_a_bug_that_the_first_seed_misses_turns_up_during_the_next_task(jupyterlab):
    lab = jupyterlab.open_lab("lab02")
    lab.enter("class Server")
    lab.check(rare_server(3))
    lab.expect_state("complete")
    expect(lab.panel).not_to_contain_text("To be sure")
    lab.check()
    client = lab.enter("class Client")
    lab.page.keyboard.type("  ")
    expect(lab.search).to_contain_text("Seed 3 found a bug in Task 1.")
    expect(lab.search).to_be_in_viewport()
    expect(client.locator(".cm-content")).to_be_focused()

    lab.search.get_by_role("button", name="Show the bug").click()
    expect(lab.task).to_contain_text("Task 1")
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("777")
    lab.enter("class Server")
    lab.check(rare_server(3, trial=1).replace("777", "888"))
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("888")

    lab.check(rare_server(2, action=ENDLESS_SEARCH))
    processes = lab.running_search(jupyterlab.process_group)
    lab.page.keyboard.type(" ")
    expect(lab.search).to_be_hidden()
    assert survivors(processes) == []
