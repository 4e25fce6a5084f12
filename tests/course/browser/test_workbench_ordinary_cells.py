"""Shift+Enter runs an ordinary cell as JupyterLab does, although the cell waits in the workbench's queue."""

from itertools import product

import nbformat
import pytest
from jupyterlab_session import choose
from nbformat.v4 import new_code_cell, new_markdown_cell
from playwright.sync_api import expect
from workbench_session import OpenLab

pytestmark = [pytest.mark.soak, pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

ENDLESS = "import threading; print('looping', flush=True); threading.Event().wait()"
WAITING = ["open('first.ran', 'w').close()", "open('second.ran', 'w').close()"]


def test_a_cell_can_load_a_file_and_an_interrupt_or_a_restart_cancels_the_waiting_cells(address, page, clone):
    file = clone / "my-chapters/00-start-here.ipynb"
    notebook = nbformat.read(file, as_version=4)
    notebook.cells = [new_code_cell(code) for code in [ENDLESS, *WAITING, "%load mine.py", "import ds101"]]
    notebook.cells.insert(0, new_markdown_cell("# 00 · Ordinary cells"))
    nbformat.write(notebook, file)
    chapter = OpenLab(page, address, clone, "00")

    for key, command in product(["Shift+Enter", "Control+Enter"], ["interrupt", "restart"]):
        case = f"{key} and {command}"
        endless = chapter.enter(ENDLESS)
        chapter.write(ENDLESS.replace("looping", case))
        page.keyboard.press(key)
        expect(endless.locator(".jp-OutputArea")).to_contain_text(case)
        for code in WAITING:
            cell = chapter.enter(code)
            chapter.check()
            expect(cell.locator(".jp-InputPrompt")).to_contain_text("*")
        choose(page, "Kernel", f"kernelmenu:{command}")
        if command == "restart":
            page.locator(".jp-Dialog .jp-mod-accept").click()
        expect(chapter.tab.locator(".jp-InputPrompt", has_text="*")).to_have_count(0)

        # This cell would run after any that were still waiting.
        file.with_name("mine.py").write_text(f"# After {case}", encoding="utf-8")
        cell = chapter.enter("%load")
        chapter.check("%load mine.py")
        expect(cell.locator(".cm-content")).to_contain_text(f"# After {case}")
        assert not list(file.parent.glob("*.ran")), case


def test_a_labs_cell_gets_its_definitions_in_a_new_kernel_even_at_the_end(address, page, clone):
    (file,) = clone.glob("labs/lab00*/*.ipynb")
    notebook = nbformat.read(file, as_version=4)
    notebook.cells.append(new_code_cell("Door.__name__"))
    nbformat.write(notebook, file)
    lab = OpenLab(page, address, clone, "lab00")
    cell = lab.enter("class NoReply")
    lab.check(lab.sources[lab.index("class NoReply")].replace("self.send", "# self.send"))
    expect(cell.locator(".jp-OutputArea")).to_contain_text("Timeout")

    cell = lab.enter("Door.__name__")
    lab.check()
    expect(cell.locator(".jp-OutputArea-output")).to_have_text("'Door'")
    new_cell = lab.tab.locator(f'.jp-Cell[data-windowed-list-index="{len(lab.sources)}"]')
    expect(new_cell.locator(".cm-content")).to_be_focused()
