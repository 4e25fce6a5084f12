"""A scripted visitor runs every runnable cell of the weekend path, and solves each exercise with its own answer."""

import json
import re

import pytest
from exercise_answers import MARKER, solved
from paths import ROOT
from playwright.sync_api import Locator, Page, expect
from site_cells import card, choose, edit, run

from ds101.course_map import course_map, weekend_path

pytestmark = [pytest.mark.browser, pytest.mark.timeout(900)]

PAGES = {unit.short: unit.path.replace(".ipynb", ".html") for unit in weekend_path(course_map(ROOT))}
SAMPLE = "11"
ANSWER = "xpath=following::details[not(@class)]//div[contains(@class, 'highlight-python')]//pre"


def take_chapter(page: Page, url: str) -> None:
    """Work through a chapter from the top."""
    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    page.emulate_media(reduced_motion="reduce")
    page.goto(url)
    assert not re.search(r"Not yet|Solved", "\n".join(page.locator(".cell_output").all_text_contents()))
    entries = json.loads(page.locator("#ds101-chapter").text_content())["cells"]
    assert any("check_exercise(" in entry["source"] for entry in entries)
    for entry, cell in zip(entries, page.locator("div.cell").all(), strict=True):
        if entry["question"]:
            choose(cell.get_by_role("radio").first)
        elif "check_exercise(" in entry["source"]:  # Its answer has already run it.
            expect(card(cell).locator(".ds101-card-subject")).to_have_text("Solved")
        elif entry["runnable"]:
            if MARKER in entry["source"]:
                edit(cell, solved(entry["source"], cell.locator(ANSWER).first.text_content()))
            assert run(cell) == "Finished.", cell.inner_text()
            if cell.locator(".ds101-problem").count():
                practice(cell)
            if "with_passengers(" in entry["source"]:  # This shows the answer at work, and gives no verdict.
                expect(cell.frame_locator(".ds101-frame").locator(".ds101-player")).to_be_visible()
            elif entry["check"]:
                expect(cell.locator(".ds101-output")).to_contain_text(re.compile(r"\bSolved\b"))
    assert "Result: " not in page.locator("article").inner_text()
    assert page.locator(".ds101-outdated, .ds101-unfold").count() == 0
    assert errors == []


def practice(cell: Locator) -> None:
    """Ask for another practice problem, and for feedback on it."""
    frame = cell.frame_locator(".ds101-frame")
    frame.get_by_role("button", name="Try another").press("Enter")
    expect(frame.locator("[data-setting]")).to_be_focused()
    frame.get_by_role("button", name="Check my answer").press("Enter")
    expect(frame.locator("[data-feedback]")).not_to_be_empty()


def test_the_last_chapter_can_be_finished_and_no_old_output_passes_for_a_new_one(page, site_url):
    take_chapter(page, site_url + PAGES[SAMPLE])
    ending = page.locator(".tag_runnable", has_text="Simulation(MyStore")
    expect(ending.locator("xpath=preceding-sibling::*[1]")).to_contain_text("Simulated on this page.")
    edit(page.locator(".tag_runnable", has_text="class MyStore"), "class MyStore(Replica): pass")
    expect(ending.locator(".ds101-outdated")).to_contain_text("The code has changed")

    choice = page.locator("[data-question] input").last
    choose(choice)
    comparison = page.locator(".ds101-output", has_text="Result:").last
    expect(comparison).to_contain_text(f"You predicted: {choice.get_attribute('value')}.")

    experiment = page.locator(".tag_runnable", has_text="Result:").last
    edit(experiment, "print('a draft')")
    page.reload()
    expect(experiment.locator(".ds101-outdated")).to_contain_text("recorded with the original code")
    expect(ending.locator(".cell_output")).to_have_text("Run this cell to check your code.")


@pytest.mark.soak
@pytest.mark.sample(9)
@pytest.mark.parametrize("chapter", PAGES)
def test_every_chapter_of_the_weekend_path_can_be_finished(page, site_url, chapter):
    take_chapter(page, site_url + PAGES[chapter])
