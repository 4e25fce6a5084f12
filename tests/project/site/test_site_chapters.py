"""In a real browser, a chapter's simulated cells can be edited and run, and its other cells are labeled.

These tests find cells by their kind, so that they do not depend on a chapter's wording.
"""

import pytest
from playwright.sync_api import expect
from site_cells import button, card, choose, edit, run
from site_pages import block_python, unfold

pytestmark = pytest.mark.browser

FIRST_CHAPTER = "course/00-start-here.html"
NEXT_COMPARISON = "xpath=following::div[contains(@class, 'tag_runnable')][contains(., '.compare(')][1]"


def test_a_cell_with_real_processes_is_labeled_and_a_question_is_a_card_that_needs_no_python(page, site_url):
    requests = []
    page.on("request", lambda request: requests.append(request.url))
    page.goto(f"{site_url}course/05-time-and-concurrency.html")
    page.locator(".ds101-toolbar").first.wait_for(state="attached")
    recorded = page.locator(".tag_recorded:has(.cell_output)").first
    expect(recorded.locator(".ds101-toolbar")).to_have_count(0)
    expect(recorded.locator("xpath=preceding-sibling::*[1]")).to_contain_text("Recorded. The next cell depends on real")

    expect(page.locator(".tag_question :is(.cell_input, .ds101-toolbar)")).to_have_count(0)
    result = page.locator(".cell_output", has_text="Result:").first
    expect(result).to_be_hidden()
    for choice in page.locator(".tag_question").first.get_by_role("radio").all()[:2]:
        choice.check()
        expect(result).to_be_visible()
        expect(result).to_contain_text(f"You predicted: {choice.get_attribute('value')}. Actual result:")
    assert not [url for url in requests if "python/files" in url or "editor.js" in url]


def test_predictions_are_marked_and_folded_code_is_edited_although_python_cannot_be_downloaded(page, site_url):
    block_python(page)
    page.goto(site_url + FIRST_CHAPTER)
    cell = page.locator(".tag_runnable:has(.ds101-plumbing)").first
    code = cell.locator(".cell_input")
    expect(code).to_be_hidden()
    expect(cell.locator("summary").first).to_contain_text(code.text_content().strip().splitlines()[0].lstrip("# "))
    expect(button(cell, "Run")).to_be_visible()
    cell.locator("summary").first.click()
    button(cell, "Edit").click()
    expect(cell.get_by_role("textbox")).to_be_focused()

    question = page.locator(".tag_question").first
    question.get_by_role("radio").first.check()
    expect(question.locator("[data-mark=right]")).to_have_count(1)
    question.locator("label:not([data-mark]) input").first.click()
    expect(question.locator("[data-mark=wrong] input")).to_be_checked()

    assert run(page.locator(".tag_runnable").last) == "Not run."
    expect(page.get_by_text("could not be downloaded")).to_have_count(1)


def test_a_numeric_result_marks_the_nearest_choice(page, site_url):
    page.goto(site_url + "course/01-what-a-distributed-system-is.html")
    question = page.locator(".tag_question", has_text="1,000 times or more")
    for choice, symbol in ("about 30 times", "✗"), ("1,000 times or more", "✓"):
        choose(question.get_by_role("radio", name=choice))
        expect(page.locator(".cell_output", has_text=f"{symbol} You predicted: {choice}.")).to_be_visible()
        expect(question.locator("[data-mark=right]")).to_contain_text("1,000 times or more")


def test_cells_can_be_run_edited_stopped_and_restored(page, site_url):
    page.goto(site_url + FIRST_CHAPTER)
    question = page.locator(".tag_question").first
    experiment, choice = question.locator(NEXT_COMPARISON), question.get_by_role("radio").first
    choice.check()
    unfold(page)
    assert run(experiment) == "Finished."
    expect(experiment.locator(".ds101-output")).to_contain_text(f"You predicted: {choice.get_attribute('value')}.")

    exercise, check = page.locator(".tag_runnable").nth(-2), page.locator(".tag_runnable").last
    edit(exercise, "class Broken(:")
    status = run(check)
    assert "SyntaxError" in status
    assert exercise.locator(".ds101-cell-number").inner_text().lower() in status
    expect(check.locator(".cell_output")).to_be_visible()

    # Running the check is enough. It runs the edited cell first.
    edit(exercise, "answer = 6 * 7")
    edit(check, "print('The answer is', answer)")
    assert run(check) == "Finished."
    expect(check.locator(".ds101-output")).to_contain_text("The answer is 42")
    expect(check.locator(".cell_output")).to_be_hidden()

    # After a crash of the interpreter, the page tries again, beginning with the earlier cells.
    page.workers[0].evaluate("self.doomed = true")
    edit(check, "import js, os\nif hasattr(js, 'doomed'): os.abort()\nprint('It is still', answer)")
    assert run(check) == "Finished."
    expect(check.locator(".ds101-output")).to_contain_text("It is still 42")
    expect(check).to_contain_text("the page restarted it")
    page.on("dialog", lambda dialog: dialog.accept())
    button(exercise, "Restore original").click()
    button(check, "Restore original").click()
    assert run(check) == "Finished."
    expect(card(check)).to_contain_text("Not yet")

    edit(exercise, "while True: pass")
    button(exercise, "Run").click()
    exercise.get_by_text("Running…").wait_for()
    button(exercise, "Stop").click()
    expect(exercise.locator(".ds101-cell-status")).to_contain_text("Stopped")
    assert run(experiment) == "Finished."  # The new worker has to run the earlier cells again.

    edit(check, "print('a draft')")
    page.reload()
    page.get_by_role("textbox", name="Cell").get_by_text("a draft").wait_for()


def test_the_first_click_on_a_widget_makes_it_live_and_takes_effect(page, site_url):
    page.goto(f"{site_url}course/07-the-cap-theorem.html")
    cell = page.locator(".tag_runnable:has(.ds101-widget button[data-say])").first
    announcement = cell.frame_locator(".ds101-frame").locator(".ds101-widget > [aria-live]")
    cell.locator("button[data-say]").last.click()
    expect(cell.locator(".ds101-cell-status")).to_have_text("Finished.")
    expect(announcement).not_to_be_empty()  # A widget announces only the results of requests.

    widget = cell.frame_locator(".ds101-frame").locator(".ds101-widget")
    text = widget.text_content()
    widget.locator("button[data-say]").first.click()
    expect(widget).not_to_have_text(text)


@pytest.mark.parametrize(
    ("target", "action", "result"),
    [("node", "Crash", "n5 crashes"), ("message", "Drop", "Heartbeat from n5 to n1 is lost")],
)
def test_the_first_click_in_a_recording_opens_a_menu_at_the_same_time(page, site_url, target, action, result):
    page.goto(site_url + FIRST_CHAPTER)
    cell = page.locator(".tag_runnable:has(.ds101-player[data-live])").first
    cell.get_by_role("button", name="Step forward").click()
    cell.get_by_label("Speed").select_option("10000")
    show_heartbeat = """({view, run}) => {
        const message = run.flights.findLast(({type, to}) => type === "Heartbeat" && to === "n1");
        view.goTo((message.begin + message.end) / 2);
        return {message, node: view.positions.n5};
    }"""
    point = cell.locator(".ds101-player").evaluate(show_heartbeat)[target]
    clock = cell.locator(".clock").inner_text()
    cell.locator(".ring").click(position={"x": point["x"], "y": point["y"]})

    live = cell.frame_locator(".ds101-frame")
    expect(live.get_by_role("menuitem", name=action)).to_be_in_viewport()
    expect(live.locator(".clock")).to_have_text(clock)
    expect(live.get_by_role("button", name="running, leader n5")).to_have_count(5)
    live.get_by_role("menuitem", name=action).click()
    expect(live.locator(".status")).to_contain_text(result)


def test_the_links_serve_both_paths_where_they_part(page, site_url):
    page.goto(site_url + "course/07-the-cap-theorem.html")
    expect(page.get_by_role("link", name="Next in the full course")).to_contain_text("lab10")
    expect(page.get_by_role("link", name="Next on the weekend path")).to_contain_text("09")
    page.get_by_label("I have finished this chapter").check()
    page.goto(site_url)
    page.get_by_role("link", name="Continue the weekend path").click()
    page.wait_for_url("**/course/09-*")


def test_a_finished_chapter_is_remembered_and_each_lab_is_listed_under_its_chapter(page, site_url):
    page.goto(site_url + FIRST_CHAPTER)
    page.get_by_label("I have finished this chapter").check()
    page.reload()
    expect(page.get_by_label("I have finished this chapter")).to_be_checked()
    expect(page.locator(".sidebar-tree .current-page > a")).to_contain_text("Finished")
    expect(page.locator(".sidebar-tree li:has(> a[href^='08-']) a[href*=lab12]")).to_be_visible()

    page.goto(site_url)
    expect(page.locator(".syllabus li:has(> a[href*='/08-']) a[href*=lab12]")).to_be_visible()
    expect(page.locator(".syllabus a", has_text="Finished")).to_have_count(1)
    page.get_by_role("link", name="Continue the course").click()
    page.wait_for_url("**/course/01-*")
