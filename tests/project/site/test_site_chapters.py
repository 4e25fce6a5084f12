"""In a real browser, a chapter's simulated cells can be edited and run, and its other cells are labeled."""

import pytest
from playwright.sync_api import Locator, Page, expect
from site_editor import replace_code

pytestmark = pytest.mark.browser


def cell_with(page: Page, code: str) -> Locator:
    """Return the first cell with this code. The locator remains valid after the cell is edited."""
    cells = page.locator("div.cell")
    return cells.nth(next(n for n, text in enumerate(page.locator(".cell_input").all_inner_texts()) if code in text))


def button(cell: Locator, name: str) -> Locator:
    return cell.locator(".ds101-toolbar").get_by_role("button", name=name)


def edit(cell: Locator, code: str) -> None:
    button(cell, "Edit").click()
    replace_code(cell.get_by_role("textbox"), code)


def run(cell: Locator) -> str:
    """Run a cell, and return its status line."""
    button(cell, "Run").click()
    button(cell, "Stop").wait_for(state="hidden")
    return cell.locator(".ds101-cell-status").inner_text()


def test_a_cell_with_real_processes_is_labeled_and_cannot_be_run(page, site_url):
    requests = []
    page.on("request", lambda request: requests.append(request.url))
    page.goto(f"{site_url}course/05-time-and-concurrency.html")
    button(cell_with(page, "class Stock"), "Run").wait_for()
    recorded = cell_with(page, "as chat:")
    expect(recorded.locator(".ds101-toolbar")).to_have_count(0)
    expect(recorded.locator("xpath=preceding-sibling::*[1]")).to_contain_text("Recorded. The next cell depends on real")

    # Its result has several lines, which stay hidden until the prediction is made. That needs no Python.
    expect(recorded.locator(".cell_output")).to_be_hidden()
    page.get_by_label("Thanks!").check()
    page.get_by_label("At seven.").check()
    expect(recorded.get_by_text("You predicted: At seven.. Actual result: At seven.")).to_be_visible()
    assert not [url for url in requests if "python/files" in url or "editor.js" in url]


def test_an_exercise_can_be_solved_stopped_and_restored(page, site_url):
    page.goto(f"{site_url}course/07-the-cap-theorem.html")
    exercise, check = cell_with(page, "class MyTerminal"), cell_with(page, "my_history =")
    buttons, quorum = cell_with(page, "gate_numbers"), cell_with(page, "def percent_found")

    edit(exercise, "class MyTerminal(:")
    assert "SyntaxError" in run(check)
    expect(check.locator(".cell_output")).to_be_visible()

    # Running the check is enough. It runs the edited cell, and the earlier cells that either of them needs.
    edit(exercise, "MyTerminal = OnePrimary")
    assert run(check) == "Finished."
    expect(check.locator(".ds101-output")).to_contain_text("✓ Solved.")
    expect(check.locator(".cell_output")).to_be_hidden()
    button(exercise, "Restore original").click()
    assert run(check) == "Finished."
    expect(check.locator(".ds101-output")).to_contain_text("✗ Not solved yet.")

    cell_with(page, "read_size_guess =").get_by_label("4").check()
    assert run(quorum) == "Finished."
    expect(quorum.locator(".ds101-output")).to_contain_text("✓ You predicted: 4. Actual result: 4.")

    buttons.get_by_role("button", name="read at n3").click()
    widget = buttons.frame_locator(".ds101-frame")
    widget.get_by_role("button", name="read at n3").click()
    widget.get_by_role("cell", name="A1").first.wait_for()

    edit(exercise, "while True: pass")
    button(exercise, "Run").click()
    exercise.get_by_text("Running…").wait_for()
    button(exercise, "Stop").click()
    expect(exercise.locator(".ds101-cell-status")).to_contain_text("Stopped")

    assert run(quorum) == "Finished."  # The new worker has to run the earlier cells again.

    edit(check, "print('a draft')")
    page.reload()
    page.get_by_role("textbox", name="Cell").get_by_text("a draft").wait_for()
