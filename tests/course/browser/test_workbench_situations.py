"""The workbench with unusual code, kernels, notebooks and windows."""

import re
from contextlib import suppress

import nbformat
import pytest
from jupyterlab_session import choose, open_path, restart_kernel, saved
from nbformat.v4 import new_code_cell, new_output
from paths import ROOT
from playwright.sync_api import expect
from rare_bugs import solution
from survivors import eventually
from workbench_session import OpenLab

from ds101.student_copy.progress import lab_copies

pytestmark = [pytest.mark.soak, pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

LAB02 = "lab02-exactly-once-calls/lab02-exactly-once-calls.ipynb"
SERVER = """class Server(Node):
    @on(Request)
    def execute(self, request, sender):
        total = {}
        self.send(sender, Reply(request.number, request.card, total))
"""


@pytest.fixture
def lab(address, page, clone):
    return OpenLab(page, address, clone, "lab02")


def insert_cells(clone, before, *cells):
    file = clone / "labs" / LAB02
    notebook = nbformat.read(file, as_version=4)
    index = next(index for index, cell in enumerate(notebook.cells) if cell.source.startswith(before))
    notebook.cells[index:index] = cells
    nbformat.write(notebook, file)


def expect_total(lab, total):
    expect(lab.panel.locator(".ds101-card-headline")).to_contain_text(str(total))
    lab.expect_state("result")


def check_total(lab, total):
    """Check a server whose wrong reply identifies this version of the code."""
    lab.check(SERVER.format(total))
    expect_total(lab, total)


def test_the_key_recovers_from_endless_loops_stray_keys_and_lost_kernels(lab, page):
    cell = lab.enter("class Server")
    lab.check(SERVER.format(0) + "print('looping', flush=True)\nwhile True: pass")
    expect(cell.locator(".jp-OutputArea")).to_contain_text("looping")
    check_total(lab, 701)
    lab.check(SERVER.format("0\n        while True: pass"))
    expect(lab.cell("seed, size").locator(".jp-InputPrompt")).to_contain_text("*")
    for total in range(702, 707):
        lab.check(SERVER.format(total))
        lab.check()
    expect_total(lab, 706)

    lab.check(SERVER.format(0).replace("Server", "Misspelled"))
    expect(lab.panel).to_contain_text("NameError")
    lab.check("\n\n" + SERVER.format(0) + "1 / 0")
    expect(cell.locator(".ds101-line-error")).to_have_text("1 / 0")

    lab.write(SERVER.format(707))
    page.keyboard.press("Escape")
    expect(cell).to_be_focused()
    page.keyboard.press("m")
    expect(cell).to_contain_class("jp-MarkdownCell")
    expect(cell).to_be_focused()
    lab.check()
    expect(lab.panel).to_contain_text("has become text")
    page.keyboard.press("y")
    expect(cell).to_contain_class("jp-CodeCell")
    expect(cell).to_be_focused()
    lab.check()
    expect_total(lab, 707)

    restart_kernel(page)
    lab.enter("class Server")
    check_total(lab, 708)
    lab.check(SERVER.format(0) + "import os; os._exit(1)")
    page.locator(".jp-Dialog .jp-mod-accept").click()
    lab.enter("class Server")
    check_total(lab, 709)
    choose(page, "Kernel", "kernelmenu:shutdown")
    expect(lab.tab.get_by_text("No Kernel")).to_be_attached()
    lab.enter("class Server")
    check_total(lab, 710)


def test_the_key_runs_a_needed_helper_but_never_runs_or_interrupts_other_cells(address, page, clone):
    slow = "import os, time\nwhile not os.path.exists('go'): time.sleep(0.05)\nprint('finished')"
    insert_cells(clone, "class Server", new_code_cell(slow), new_code_cell("def amount(): return 701"))
    lab = OpenLab(page, address, clone, "lab02")
    lab.enter("class Server")
    lab.check(SERVER.format("amount()"))
    expect_total(lab, 701)
    helper = lab.enter("def amount")
    lab.check("def amount(): return 702")
    expect_total(lab, 702)
    expect(helper.locator(".cm-content")).to_be_focused()

    own = lab.enter("import os, time")
    lab.check()
    expect(own.locator(".jp-InputPrompt")).to_contain_text("*")
    lab.enter("class Server")
    lab.check(SERVER.format(703))
    lab.check(SERVER.format(704))
    expect(lab.status).to_contain_text("Waiting for the kernel")
    lab.file.with_name("go").touch()
    expect_total(lab, 704)
    expect(own.locator(".jp-OutputArea-output")).to_have_text("finished")


def test_the_panel_leads_to_a_cell_that_is_in_the_way(address, page, clone):
    experiment = new_code_cell("TOTAL = 701\nCluster(Server)", outputs=[new_output("stream", text="A result")])
    insert_cells(clone, "class Server", experiment)
    lab = OpenLab(page, address, clone, "lab02")
    note, active = lab.panel.locator(".ds101-bench-note"), lab.tab.locator(".jp-Cell.jp-mod-active")
    cell = lab.enter("class Server")
    lab.check(SERVER.format("TOTAL"))
    expect_total(lab, 701)
    expect(lab.cell("TOTAL")).to_contain_text("A result")

    page.keyboard.press("Escape")
    expect(cell).to_be_focused()
    page.keyboard.press("Control+Shift+ArrowDown")
    lab.settle()
    lab.check()
    expect(note).to_contain_text("Your answer is below its check")
    expect(lab.task).to_contain_text("Task 1")
    page.keyboard.press("Control+Shift+ArrowUp")
    lab.settle()

    page.keyboard.type("cv")
    expect(active).to_have_attribute("data-windowed-list-index", str(lab.index("class Server") + 1))
    lab.enter("class Server")
    lab.write(SERVER.format(702))
    choose(page, "Run", "runmenu:run")
    expect(note).to_contain_text("A later cell replaces Server")
    expect_total(lab, 701)
    note.get_by_role("button").click()
    expect(active).to_contain_text("total = TOTAL")


def test_a_check_saves_unless_autosave_is_off_or_the_file_has_changed(lab, page):
    original = lab.file.read_bytes()
    choose(page, "Settings", "docmanager:toggle-autosave")
    lab.enter("class Server")
    check_total(lab, 701)
    expect(lab.panel.get_by_role("button", name="Check", exact=True)).to_be_visible()
    assert lab.file.read_bytes() == original

    choose(page, "Settings", "docmanager:toggle-autosave")
    lab.file.write_bytes(original + b"\n")
    lab.enter("class Server")
    lab.check(SERVER.format(702))
    expect(page.get_by_text("its file has changed on disk").first).to_be_visible()
    assert lab.file.read_bytes() == original + b"\n"

    lab.file.write_bytes(original)
    check_total(lab, 703)
    assert eventually(lambda: b"total = 703" in lab.file.read_bytes())

    expect(lab.panel.get_by_role("button", name="Check", exact=True)).to_be_visible()
    saved(page, lab.file, lambda _: True)  # This waits for the earlier saves, which could also create the file.
    lab.file.unlink()
    lab.enter("class Server")
    check_total(lab, 704)
    assert eventually(lambda: lab.file.exists() and b"total = 704" in lab.file.read_bytes())
    expect(page.locator(".jp-Dialog")).to_have_count(0)


def test_a_reader_passes_through_untouched_answers(lab, page):
    lab.enter("class WarmUpClient")
    for index in range(lab.index("class WarmUpClient"), lab.index("## Experiment: crash")):
        expect(lab.tab.locator(".jp-Cell.jp-mod-active")).to_have_attribute("data-windowed-list-index", str(index))
        lab.check()
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("VolatileServer")
    cells = saved(page, lab.file, lambda cells: all(cell.execution_count for cell in cells[1:-1]))
    assert not [output for cell in cells for output in cell.outputs if output.output_type == "error"]
    lab.enter("class Client")
    lab.check(solution("Client"))
    expect(lab.task).to_contain_text("Task 2")


def test_the_panel_stays_on_a_task_while_an_earlier_class_is_edited(lab):
    lab.enter("class VolatileServer")
    lab.check(solution("VolatileServer"))
    lab.expect_state("result")
    lab.enter("class Client")
    lab.check(lab.sources[lab.index("class Client")] + "\n# An edit")
    lab.expect_state("result")
    expect(lab.task).to_contain_text("Task 3")
    lab.panel.get_by_role("button", name="Check Task 2 instead").click()
    expect(lab.task).to_contain_text("Task 2")
    lab.panel.get_by_text("Hint 1").click()
    expect(lab.panel.get_by_text("Which sequence number should a retry carry?")).to_be_visible()
    lab.panel.get_by_role("button", name="Read the task").click()
    expect(lab.tab.get_by_role("heading", name="Task 2")).to_be_in_viewport()


def test_the_panel_works_by_keyboard_and_gives_way_to_the_card_below_the_cell(lab, page):
    cell = lab.enter("class Server")
    check_total(lab, 701)
    page.keyboard.press("Alt+Shift+Enter")
    expect(lab.panel).to_be_focused()
    page.keyboard.press("Escape")
    expect(cell.locator(".cm-content")).to_be_focused()
    debugger = lab.panel.locator(".ds101-card-debugger > summary")
    debugger.press("Enter")
    expect(cell.locator(".ds101-line-current").first).to_be_in_viewport()
    debugger.press("Enter")
    expect(cell.locator(".ds101-line-current")).to_have_count(0)
    lab.status.get_by_role("button", name="Line 5").press("Enter")
    expect(page.get_by_text("Ln 5, Col 9")).to_be_visible()

    below = lab.cell("seed, size").locator(".ds101-card-headline")
    lab.panel.get_by_role("button", name="Close the panel").press("Enter")
    lab.check(SERVER.format(702))
    expect(below.filter(has_text="702")).to_be_in_viewport()
    expect(lab.panel).to_have_count(0)
    page.keyboard.press("Alt+Shift+Enter")
    expect_total(lab, 702)
    page.keyboard.press("Escape")
    page.set_viewport_size({"width": 683, "height": 384})  # This is 200% zoom.
    expect(lab.panel).to_have_count(0)
    lab.check(SERVER.format(703))
    expect(below.filter(has_text="703")).to_be_in_viewport()


def test_notebook_7_shows_the_card_below_the_cell(address, page, clone):
    lab = OpenLab(page, address, clone, "lab02", route="notebooks")
    cell = lab.enter("class Server")
    lab.check(SERVER.format(701))
    expect(lab.cell("seed, size").locator(".ds101-card-headline", has_text="701")).to_be_in_viewport()
    expect(cell.locator(".cm-content")).to_be_focused()
    expect(lab.panel).to_have_count(0)


def test_saved_outputs_stay_untrusted_and_an_assert_cell_is_a_check(address, page, clone):
    answer = new_code_cell("def majority(n): pass", metadata={"nbgrader": {"solution": True, "grade_id": "majority"}})
    test = new_code_cell("assert majority(4) == 3", metadata={"nbgrader": {"grade": True, "grade_id": "test"}})
    test.outputs = [new_output("display_data", {"text/html": "<p>Saved</p><script>window.hasRun = true</script>"})]
    insert_cells(clone, "## Task 1", answer, test)
    lab = OpenLab(page, address, clone, "lab02")
    lab.enter("def majority")
    page.keyboard.press("Alt+Shift+Enter")
    expect(lab.panel).to_contain_text("Saved")
    assert not page.evaluate("window.hasRun")
    assert not any(cell.execution_count for cell in saved(page, lab.file, lambda _: True))
    lab.enter("def majority")
    lab.check("def majority(n): return n // 2")
    expect(lab.panel).to_contain_text("AssertionError")
    lab.check("def majority(n): return n // 2 + 1")
    lab.expect_state("complete")
    lab.check()
    expect(lab.task).to_contain_text("Task 1")
    expect(lab.tab.get_by_role("heading", name="Task 1")).to_be_in_viewport()


def test_the_setting_makes_a_lab_an_ordinary_notebook(lab, address, page):
    settings = re.sub(r"/lab[^?]*", "/lab/api/settings/ds101-workbench:plugin", address)
    assert page.request.put(settings, data={"raw": '{"enabled": false}'}).ok
    page.on("dialog", lambda dialog: dialog.accept())
    lab.load()
    # JupyterLab's own key needs a running kernel, and the toolbar's indicator is idle even before there is one.
    expect(page.get_by_text("| Idle")).to_be_visible()
    cell = lab.enter("class Server")
    lab.check(SERVER.format(701))
    expect(cell.locator(".jp-OutputArea")).to_contain_text("NameError")
    expect(lab.panel).to_have_count(0)


def test_each_open_lab_has_its_own_panel(lab, page):
    lab.enter("class Server")
    check_total(lab, 701)
    open_path(page, "/labs/lab01-framing/lab01-framing.ipynb")
    lab.tab.get_by_role("heading", name="lab01").click()
    expect(lab.panel).to_have_count(0)
    page.keyboard.press("Alt+Shift+Enter")
    expect(lab.panel).to_be_focused()
    lab.check()
    expect(lab.panel.locator(".ds101-card").first).to_contain_text("encode")
    expect(lab.panel.get_by_role("button", name="Check", exact=True)).to_be_visible()
    expect(page.get_by_role("tab", name="lab01")).not_to_contain_class("jp-mod-dirty")
    page.get_by_role("tab", name="lab01").locator(".lm-TabBar-tabCloseIcon").click()
    expect_total(lab, 701)
    expect(page.locator(".ds101-bench")).to_have_count(1)
    lab.enter("class Server")
    check_total(lab, 702)


def note_after_check_by_hand(lab, clone):
    """Run lab01's first check with Ctrl+Enter, and return the progress note once its fingerprint has been saved."""

    def saved_check():
        return nbformat.read(lab.file, as_version=4).cells[lab.index("check(")]

    def is_saved():
        lab.page.keyboard.press("Control+s")
        lab.settle()
        with suppress(nbformat.reader.NotJSONError):  # JupyterLab may be writing the file.
            check = saved_check()
            return check.execution_count != count and "ds101_fingerprint" in str(check.outputs)
        return False

    count = saved_check().execution_count
    lab.enter("check(")
    lab.page.keyboard.press("Control+Enter")
    assert eventually(is_saved)
    return lab_copies(clone, "lab01")[0].note


def test_the_home_page_marks_a_task_that_has_changed_since_its_check(address, page, clone):
    answer = "def encode(message): return len(message).to_bytes(4, 'big') + message.encode()"
    lab = OpenLab(page, address, clone, "lab01")
    lab.enter("def encode")
    lab.check(answer)
    lab.expect_state("result")
    assert eventually(lambda: b"ds101_fingerprint" in lab.file.read_bytes())
    assert not lab_copies(clone, "lab01")[0].note
    lab.write(answer.replace("big", "little"))
    open_path(page, "/Home.md")
    home = page.locator(".jp-MarkdownViewer")
    expect(home).to_contain_text("Your code for Task 1 has changed")

    # Ctrl+Enter checks the code in the kernel, so the note stays for an edit that has not run or has failed.
    page.get_by_role("tab", name=lab.file.name).click()
    assert "has changed" in note_after_check_by_hand(lab, clone)
    page.on("dialog", lambda dialog: dialog.accept())
    lab.load()  # The kernel survives this, but the page forgets what it has sent.
    assert "has changed" in note_after_check_by_hand(lab, clone)
    cell = lab.enter("def encode")
    lab.write(f"1 / 0\n{answer}")
    page.keyboard.press("Control+Enter")
    expect(cell.locator(".jp-OutputArea")).to_contain_text("ZeroDivisionError")
    assert "has changed" in note_after_check_by_hand(lab, clone)
    lab.enter("def encode")
    lab.write(answer.replace("big", "little"))

    # A check that JupyterLab runs replaces the fingerprint too.
    for line in ("def encode", "check("):
        lab.enter(line)
        page.keyboard.press("Control+Enter")
    page.get_by_role("tab", name="Home.md").click()
    expect(home).not_to_contain_text("Your code for Task 1 has changed")
    assert eventually(lambda: b"ds101_fingerprint" in lab.file.read_bytes())
    assert not lab_copies(clone, "lab01")[0].note
    page.get_by_role("tab", name=lab.file.name).click()
    assert not note_after_check_by_hand(lab, clone)
    lab.load()  # Code that ran before the page was loaded still counts.
    assert not note_after_check_by_hand(lab, clone)


def test_a_lab_is_not_complete_while_an_earlier_answer_differs_from_its_checked_code(address, page, clone):
    lab = OpenLab(page, address, clone, "lab05")
    solved = nbformat.read(ROOT / "solutions" / lab.file.parent.name / lab.file.name, as_version=4)

    def write(line):
        lab.enter(line)
        lab.write(next(cell.source for cell in solved.cells if f"\n{line}" in f"\n{cell.source}"))

    write("class VectorClock")
    for line in ("class LamportClock", "def relation", "def total_order", "class CausalBroadcast"):
        write(line)
        lab.check()
        lab.expect_state("complete")
    expect(lab.panel).to_contain_text("Lab: 24 of 24")
    lab.enter("def relation")
    lab.write("def relation(a, b): return 'before'")
    lab.enter("class CausalBroadcast")
    lab.check()
    expect(lab.panel).to_contain_text("Lab: 18 of 24")
    expect(lab.panel).not_to_contain_text("Lab complete")
