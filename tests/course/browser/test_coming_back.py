"""After a restart of the server, a notebook continues where the student stopped."""

import json
from contextlib import suppress

import pytest
from jupyterlab_session import open_path
from playwright.sync_api import expect
from survivors import LONG_TIMEOUT, wait_until
from workbench_session import OpenLab

pytestmark = [pytest.mark.browser, pytest.mark.cluster, pytest.mark.needs("posix", "make")]


def executed(notebook):
    """Return the indexes of the cells that count as run in the saved file."""
    with suppress(ValueError):  # The file is being written.
        cells = json.loads(notebook.file.read_bytes())["cells"]
        return {index for index, cell in enumerate(cells) if cell.get("execution_count")}
    return set()


def come_back(notebook, address, label, line):
    """Click the home page's button, which must select and show the cell with this line."""
    notebook.page.goto(address)
    button = notebook.page.get_by_role("link", name=f"Continue with {label}")
    button.wait_for()
    notebook.page.evaluate("() => { window.requestIdleCallback = () => 1; }")  # This computer is never idle.
    button.click()
    expect_place(notebook, line)


def expect_place(notebook, line):
    expect(notebook.cell(line)).to_contain_class("jp-mod-active")
    expect(notebook.cell(line)).to_be_in_viewport()
    expect(notebook.cell(line)).to_be_focused()


def test_the_button_restores_a_prediction_and_counts_no_skipped_section(start_server, page, clone):
    page.on("dialog", lambda dialog: dialog.accept())
    with start_server() as (_, address):
        chapter = OpenLab(page, address, clone, "02")
        page.goto(address)
        # A restored tab in the background may have such links too.
        links = page.locator(".jp-MarkdownViewer").get_by_role("link", name="Chapter 02")
        links.first.click()
        expect(chapter.tab.locator(".jp-Notebook-ExecutionIndicator")).to_have_attribute("data-status", "idle")
        chapter.settle()
        expect(chapter.tab.locator(".jp-Cell.jp-mod-active")).to_be_in_viewport()

        page.get_by_role("tab", name="Home.md").click()
        links.nth(1).click()  # The second stop skips the chapter's imports.
        expect(chapter.cell("## When desks break down")).to_be_focused()
        chapter.check()
        expect(chapter.cell("report_guess = ")).to_be_focused()
        chapter.check()
        chapter.cell("report_guess = ").get_by_role("radio", name="100 days").check()
        wait_until((clone / "my-chapters/.ds101-answers.json").exists, LONG_TIMEOUT)
        wait_until(lambda: executed(chapter), LONG_TIMEOUT)  # The student saves nothing.
        prediction = chapter.index("report_guess = ")
        assert executed(chapter) == {prediction}

    with start_server() as (_, address):
        come_back(chapter, address, "Chapter 02", "days_with = ")
        view = chapter.tab.locator(".jp-WindowedPanel-outer")
        view.dispatch_event("wheel")
        view.evaluate("(view) => { view.scrollTop = 0; }")
        expect(chapter.cell("days_with = ")).not_to_be_in_viewport()
        chapter.check()  # The key first shows the cell that it would run.
        expect_place(chapter, "days_with = ")
        chapter.check()
        expect(chapter.cell("days_with = ")).to_contain_text("✗ You predicted: 100 days")
        wait_until(lambda: len(executed(chapter)) > 1, LONG_TIMEOUT)
        assert executed(chapter) == {prediction, prediction + 1}

        expect(chapter.cell("days_with = ").get_by_role("img")).to_be_visible()  # The page then stops moving.
        chapter.cell("report_guess = ").get_by_role("radio", name="270 days").check()
        chapter.cell("days_with = ").scroll_into_view_if_needed()
        expect(chapter.cell("days_with = ")).to_contain_text("Result: ")
        expect(chapter.cell("days_with = ")).not_to_contain_text("You predicted")

        chapter.cell("## Summary").get_by_role("heading", name="Summary").click(position={"x": 5, "y": 5})
        wait_until(lambda: chapter.saved_place() == chapter.index("## Summary"), LONG_TIMEOUT)
        page.reload()
        expect_place(chapter, "## Summary")

        # An instructor who reads a submission must not change it.
        submission = clone / "submitted/ada" / chapter.file.name
        submission.parent.mkdir(parents=True)
        submission.write_bytes(chapter.file.read_bytes())
        collected_at, chapter.file = submission.stat().st_mtime_ns, submission
        open_path(page, f"/{submission.relative_to(clone)}")
        expect(page.get_by_role("tab", name=submission.name)).to_have_count(2)
        expect_place(chapter, "## Summary")
        page.keyboard.press("ArrowUp")
        expect(chapter.cell("## Summary")).not_to_contain_class("jp-mod-active")
        page.keyboard.press("ControlOrMeta+s")  # This save follows any that the key has caused.
        wait_until(lambda: submission.stat().st_mtime_ns != collected_at, LONG_TIMEOUT)
        assert chapter.saved_place() == chapter.index("## Summary")
