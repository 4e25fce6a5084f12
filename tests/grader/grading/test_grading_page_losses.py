"""The grading page loses no grade and gives none unread, wherever it is opened and whoever shares the browser."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from grading_answers import answer, graded_course, import_files, page_rows, stored
from grading_course import LAB, SavedCourses, run, scores, submit
from rich.console import Console
from survivors import eventually

from autograder.grading.course import Course
from autograder.grading.reports.answers import PageOptions, write_answers
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.written_answers import read_questions
from autograder.grading.submissions.finality import Term

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = [pytest.mark.grading, pytest.mark.browser]
TEXT = r"See <https://a.test/x?a=1&b=2> or <me@a.test>: `a &lt; b`, `&lt;b&gt;`, `List<int>` and \<tag>."


@pytest.fixture
def course(saved_courses: SavedCourses) -> Course:
    return saved_courses.restore(grade_class)


def grade_class(course: Course) -> None:
    for student in ("ada", "bob"):
        answer(course, student, TEXT)
    run(course)


def open_page(page: Page, course: Course, grader: str = "", student: str = "") -> None:
    page.goto(write_answers(course, LAB, None, PageOptions(student=student)).as_uri())
    page.wait_for_selector("#points:enabled")
    if grader:
        enter_name(page, grader)


def enter_name(page: Page, name: str) -> None:
    page.fill("#grader", name)
    page.keyboard.press("Enter")


def save(page: Page, path: Path) -> Path:
    with page.expect_download() as download:
        page.click("#save")
    download.value.save_as(path)
    return path


def open_feedback(page: Page, course: Course, student: str) -> str:
    feedback(course, LAB, Console(quiet=True))
    page.goto((course.root / "feedback" / student / LAB / f"{LAB}.html").as_uri())
    return page.inner_text("body")


@pytest.fixture
def jupyterlab(course: Course, tmp_path: Path) -> Iterator[str]:
    """Start JupyterLab in the course's folder, and yield its address."""
    runtime = tmp_path / "runtime"
    environment = os.environ | {"JUPYTER_RUNTIME_DIR": str(runtime), "JUPYTER_CONFIG_DIR": str(tmp_path / "config")}
    command = [
        sys.executable, "-m", "jupyterlab", "--ip=127.0.0.1", "--port=0", "--no-browser", "--allow-root",
        "--IdentityProvider.token=letmein", "--LabApp.news_url=", "--LabApp.extension_manager=readonly",
        "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
    ]  # fmt: skip
    with subprocess.Popen(command, cwd=course.root, env=environment, stderr=subprocess.DEVNULL) as server:
        try:
            eventually(lambda: list(runtime.glob("jpserver-*-open.html")), 180)
            yield json.loads(next(runtime.glob("jpserver-*.json")).read_text(encoding="utf-8"))["url"]
        finally:
            server.kill()


@pytest.mark.extended
def test_the_page_saves_a_file_inside_jupyterlab(page: Page, course: Course, jupyterlab: str, tmp_path: Path) -> None:
    first, _ = page_rows(course)
    name = write_answers(course, LAB, None).name
    page.goto(f"{jupyterlab}lab?token=letmein")
    page.dblclick(f".jp-DirListing-item:has-text('{name}')")
    page.click("text=Trust HTML")
    frame = page.frame_locator(".jp-HTMLViewer iframe")
    frame.locator("#points:enabled").fill("1.5")
    frame.locator("#grader").fill("Ann")
    with page.expect_download() as download:
        frame.locator("#save").click()
    download.value.save_as(tmp_path / "ann.csv")
    assert import_files(course, tmp_path / "ann.csv")[0]
    assert stored(course, first) == (1.5, None, False)

    # Jupyter's own tab has neither downloads nor storage, so the page accepts no grades there.
    page.click(f".jp-DirListing-item:has-text('{name}')", button="right")
    with page.context.expect_page() as opened:
        page.click("text=Open in New Browser Tab")
    tab = opened.value
    tab.wait_for_load_state()
    assert tab.inner_text("body").startswith("This preview cannot save grades. Download this file")
    assert tab.locator("#points").count() == 0


def test_a_double_click_counts_once(page: Page, course: Course) -> None:
    open_page(page, course, "Ann")
    page.dblclick("#accept")
    assert page.inner_text("#total").strip() == "1 of 2 graded"
    page.dblclick(".rubric button:visible >> nth=0")
    assert page.input_value("#points") == "1"


def test_one_click_gives_a_zero_to_a_submission_without_a_notebook(page: Page, tmp_path: Path) -> None:
    course = graded_course(tmp_path / "course", {"ada": "One"})
    for student in ("bob", "cyd"):
        folder = submit(course, student)
        (folder / f"{LAB}.ipynb").rename(folder / "work.pdf").write_bytes(b"%PDF-1.4")
    run(course)
    page.goto(write_answers(course, LAB, None, PageOptions(names=True)).as_uri())
    page.wait_for_selector("#points:enabled")
    enter_name(page, "Ann")
    for student in ("ada", "bob"):
        while not page.inner_text("#position").endswith(student):
            page.click("#next-ungraded")
        assert page.is_visible("#zero-submission") == (student == "bob")
    page.click("#zero-submission")
    assert page.inner_text("#status") == "Parts of this submission that got 0: 7 of 7."
    assert import_files(course, save(page, tmp_path / "ann.csv"))[0]
    standings = Term(course).grades(LAB)
    assert (standings["bob"].is_final, standings["bob"].final) == (True, 0)
    assert not standings["ada"].is_final
    assert not standings["cyd"].is_final


def test_a_students_html_is_shown_as_text(page: Page, tmp_path: Path) -> None:
    typed = "<h4>Graded</h4> <details>hidden</details> <B>b</B> <!-- note --> `<b>` **bold** if a < b"
    open_page(page, graded_course(tmp_path / "course", {"ada": typed}))
    work = page.locator(".student-work:visible")
    assert work.inner_text() == typed.replace("`", "").replace("**", "")
    assert work.locator("*").evaluate_all("all => all.map(element => element.localName)") == ["p", "code", "strong"]


def test_two_graders_in_one_browser_keep_their_grades(page: Page, course: Course, tmp_path: Path) -> None:
    first, _ = page_rows(course)
    page.on("dialog", lambda dialog: dialog.accept())
    open_page(page, course, "Anm")
    page.keyboard.type("2")
    enter_name(page, "Ann")
    page.click("#correct-name")
    enter_name(page, "Ben")
    page.fill("#points", "1")
    assert page.inner_text("#status") == "Ann gave 2. The graders disagree, so the import will hold this grade."
    open_page(page, course, "ann")
    page.click("#previous")
    assert page.input_value("#points") == "2"
    file = save(page, tmp_path / "both.csv")

    page.evaluate("localStorage.clear()")
    open_page(page, course, "Cyd")
    page.set_input_files("#file", file)
    page.wait_for_selector("#status:has-text('Grades loaded: 2.')")
    done, text = import_files(course, save(page, tmp_path / "again.csv"))
    assert not done
    assert "the graders disagree. Ann gave 2 in again.csv and Ben gave 1 in again.csv." in text
    assert stored(course, first) == (None, None, True)
    open_page(page, course)
    assert page.inner_text("#total").strip() == "0 of 2 graded"


def test_a_grade_that_an_earlier_release_stored_is_loaded(page: Page, course: Course, tmp_path: Path) -> None:
    student, row = next(iter(page_rows(course).items()))
    answer_id, version = row.split(",")
    entry = {"version": version, "points": "1", "comment": "Old.", "grader": "Ann", "time": "2026-03-01T00:00:00.000Z"}
    open_page(page, course, "Ben")
    page.evaluate("([key, value]) => localStorage.setItem(key, value)", [f"ds101-grade:{answer_id}", json.dumps(entry)])
    open_page(page, course)
    assert import_files(course, save(page, tmp_path / "old.csv"))[0]
    assert stored(course, student) == (1, "Old.", False)


def test_a_comment_on_a_check_needs_no_points_and_survives_new_ones(page: Page, course: Course, tmp_path: Path) -> None:
    check = next(question.name for question in read_questions(course, LAB, everything=True)[0] if question.is_check)
    automatic = scores(course)["ada", check][0]

    def open_check(grader: str) -> None:
        open_page(page, course, grader, student="ada")
        page.click(f"nav button:has-text('{check}')")

    open_page(page, course, "Ann", student="ada")
    page.click("#accept")
    page.click(f"nav button:has-text('{check}')")
    page.fill("#comment", "Try bytes.")
    assert import_files(course, save(page, tmp_path / "comment.csv"))[0]
    assert scores(course)["ada", check] == (automatic, None, False)
    assert open_feedback(page, course, "ada").count("Try bytes.") == 1

    page.evaluate("localStorage.clear()")
    for points in (1, 2):
        open_check("Ann")
        page.fill("#points", str(points))
        assert page.input_value("#comment") == "Try bytes."
        assert import_files(course, save(page, tmp_path / "points.csv"))[0]
        assert scores(course)["ada", check] == (automatic, points, False)
    assert open_feedback(page, course, "ada").count("Try bytes.") == 1


def test_an_answer_is_shown_as_it_was_typed_and_feedback_has_no_dead_links(
    page: Page, course: Course, tmp_path: Path
) -> None:
    open_page(page, course, "Ann")
    work = page.locator(".student-work:visible")
    assert work.inner_text() == "See https://a.test/x?a=1&b=2 or me@a.test: a &lt; b, &lt;b&gt;, List<int> and <tag>."
    addresses = [link.get_attribute("href") for link in work.locator("a").all()]
    assert addresses == ["https://a.test/x?a=1&b=2", "mailto:me@a.test"]
    page.keyboard.type("==")
    assert import_files(course, save(page, tmp_path / "ann.csv"))[0]
    open_feedback(page, course, "ada")
    assert page.locator("a:not([href^=http], [href^=mailto], [href^='#'], [name])").all_inner_texts() == []
