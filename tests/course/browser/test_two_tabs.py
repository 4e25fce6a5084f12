"""With one notebook in two tabs, both versions survive, and the student keeps the keyboard."""

import re

import pytest
from jupyterlab_session import write_notebook
from playwright.sync_api import expect
from survivors import LONG_TIMEOUT, wait_until

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]

SETTINGS = {
    "docmanager-extension:plugin": '{"autosaveInterval": 1}',
    "apputils-extension:notification": '{"doNotDisturbMode": true}',
}


def open_editor(page, address, workspace):
    page.goto(re.sub(r"/lab[^?]*", f"/lab/workspaces/{workspace}/tree/course/both.ipynb", address))
    page.get_by_text("| Idle").wait_for()
    editor = page.locator(".jp-Notebook .cm-content")
    editor.click()
    return editor


def test_an_autosave_keeps_the_other_tabs_version_and_leaves_the_keyboard_alone(address, page, clone):
    file, copies = clone / "course/both.ipynb", clone / "notebook-versions"
    write_notebook(file, "")

    def has(pattern, text):
        return any(text in path.read_text(encoding="utf-8") for path in clone.glob(pattern))

    for plugin, raw in SETTINGS.items():
        url = re.sub(r"/lab[^?]*", f"/lab/api/settings/@jupyterlab/{plugin}", address)
        assert page.request.put(url, data={"raw": raw}).ok
    editor = open_editor(page, address, "own")
    editor.press_sequentially("shared")
    wait_until(lambda: has("course/both.ipynb", "shared"), LONG_TIMEOUT)
    other = page.context.new_page()
    open_editor(other, address, "other").press_sequentially("theirs")
    wait_until(lambda: has("course/both.ipynb", "theirs"), LONG_TIMEOUT)
    other.close()

    editor.click()
    for word in ("first", "second"):  # In JupyterLab's own dialog, a space or Enter would choose Overwrite.
        page.keyboard.type(f"{word} \n")
        wait_until(lambda word=word: has("notebook-versions/*-in-tab.ipynb", word), LONG_TIMEOUT)
        expect(page.get_by_text("A copy is in notebook-versions/")).to_be_visible()
        expect(editor).to_be_focused()
    assert has("course/both.ipynb", "theirs")
    assert len(list(copies.glob("*.ipynb"))) == 1

    page.get_by_role("button", name="Choose a version").click()
    expect(page.get_by_text("Both versions have been copied")).to_be_visible()
    expect(page.get_by_role("button", name="Cancel")).to_be_focused()
    page.keyboard.press("Enter")
    expect(page.locator(".jp-Dialog")).to_have_count(0)
    assert has("course/both.ipynb", "theirs")

    page.get_by_role("button", name="Choose a version").click()
    page.get_by_role("button", name="Use this tab").click()
    wait_until(lambda: has("course/both.ipynb", "second"), LONG_TIMEOUT)
    assert has("notebook-versions/*-on-disk.ipynb", "theirs")
    expect(page.get_by_text("its file has changed on disk")).to_have_count(0)
