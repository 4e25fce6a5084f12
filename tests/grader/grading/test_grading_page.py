"""The grading page works from the keyboard in a real browser, and keeps what was entered."""

import csv
import io
from pathlib import Path
from random import Random
from typing import TYPE_CHECKING

import pytest
from browser_fixtures import import_modules
from grading_answers import RESAVED_COMMENTS, answer, graded_course, import_files, page_rows, stored
from grading_course import run
from nbformat import v4

from autograder.grading.reports.answer_outputs import outputs_html
from autograder.grading.reports.answers import write_answers

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = [pytest.mark.grading, pytest.mark.browser]
HOSTILE = '=1+1;@A1 "></article></script><img src=x onerror="document.title=1"><p id="points">'
COMMENT = '- 1/2 "of it"; =A1, x ≤ y <b>\nSecond line'
SLOW_BROWSER = """
navigator.locks.query = () => new Promise((resolve, reject) => { window.refuse = reject; });
Object.defineProperty(window, "localStorage", {get() { window.usedStorage = true; throw new Error("denied"); }});
"""


def wait_until_ready(page: Page) -> None:
    page.wait_for_selector("#points:enabled")


def test_grades_from_the_keyboard_survive_a_closed_tab_and_a_new_page(page: Page, tmp_path: Path) -> None:
    course = graded_course(tmp_path, dict.fromkeys(("ada", "bob", "cyd"), HOSTILE))
    first, second, third = page_rows(course)  # The order of the answers is random, and differs in every course.
    address = write_answers(course, "lab01", None).as_uri()
    page.goto(address)
    wait_until_ready(page)
    page.keyboard.type("Łucja\n3\n")
    assert page.inner_text("#status") == "Enter a number from 0 to 2."
    page.keyboard.type("1,5")
    page.keyboard.press("Tab")
    page.keyboard.insert_text(COMMENT)
    page.keyboard.press("Control+Enter")
    assert page.inner_text("#comments").endswith("Second line (1)")
    page.keyboard.type("1.5c\n1.5c")  # The two rubric items have the first letters.
    assert page.title() == "lab01-framing: written answers"

    context = page.context
    page.close()
    answer(course, third, "Changed")
    run(course)
    write_answers(course, "lab01", None)
    page = context.new_page()
    page.goto(address)
    wait_until_ready(page)
    assert page.inner_text("#total").strip() == "2 of 3 graded"
    assert "has changed. Your earlier grade: 1.5." in page.inner_text("#status")
    assert page.is_hidden("#storage-warning")
    page.keyboard.type("0\n")
    with page.expect_download() as download:
        page.keyboard.press("Control+s")
    file = tmp_path / download.value.suggested_filename
    download.value.save_as(file)

    with file.open(encoding="utf-8-sig", newline="") as stream:
        cells = [cell for row in csv.reader(stream) for cell in row]
    assert not [cell for cell in cells if cell.startswith(("=", "-")) or ";@" in cell or cell in (first, second)]
    assert import_files(course, file)[0]
    assert stored(course, first) == stored(course, second) == (1.5, COMMENT, False)
    assert stored(course, third) == (0, None, False)

    page.add_init_script("Object.defineProperty(window, 'localStorage', {get() { throw new Error('denied'); }})")
    write_answers(course, "lab01", None)
    page.reload()
    wait_until_ready(page)
    assert page.is_visible("#storage-warning")
    assert page.inner_text("#total").strip() == "3 of 3 graded"
    assert "entered by Łucja on 20" in page.inner_text("#status")
    assert page.get_attribute("article:visible", "data-last-graded") in filter(None, cells)

    # Chromium discards the writes of a page that opens its storage too early.
    page = context.new_page()
    page.add_init_script(SLOW_BROWSER)
    page.goto(address)
    assert page.is_disabled("#points")
    assert not page.evaluate("window.usedStorage")
    page.evaluate("refuse()")
    wait_until_ready(page)
    assert page.evaluate("window.usedStorage")


def save(page: Page, path: Path) -> Path:
    with page.expect_download() as download:
        page.click("#save")
    download.value.save_as(path)
    return path


def continue_from(page: Page, path: Path) -> str:
    page.evaluate("document.getElementById('status').textContent = ''")
    page.set_input_files("#file", path)
    page.wait_for_selector("#status:not(:empty)")
    return page.inner_text("#status")


def warns_before_closing(page: Page) -> bool:
    return page.evaluate("!window.dispatchEvent(new Event('beforeunload', {cancelable: true}))")


@pytest.mark.extended
def test_a_grader_is_warned_about_unsaved_grades_and_can_continue_from_a_file(page: Page, tmp_path: Path) -> None:
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two"})
    first, second = page_rows(course)
    page.goto(write_answers(course, "lab01", None).as_uri())
    wait_until_ready(page)
    assert not warns_before_closing(page)
    page.keyboard.type("Łucja\n0.5")
    page.fill("#comment", COMMENT)
    page.on("dialog", lambda dialog: dialog.accept())
    page.reload()
    wait_until_ready(page)
    assert page.inner_text("#unsaved") == "1 not saved in a file"
    assert warns_before_closing(page)
    original = save(page, tmp_path / "original.csv")
    assert (page.inner_text("#unsaved"), warns_before_closing(page)) == ("", False)

    # The instructor corrects the points in Excel, and the grader's browser forgets everything.
    with original.open(encoding="utf-8-sig", newline="") as stream:
        rows = [["2" if cell == "0.5" else cell for cell in row] for row in csv.reader(stream)]
    corrected = tmp_path / "corrected.csv"
    with corrected.open("w", encoding="cp1252", errors="replace", newline="") as stream:
        csv.writer(stream, delimiter=";").writerows(rows)
    assert import_files(course, corrected)[0]
    page.evaluate("localStorage.clear()")
    page.reload()
    wait_until_ready(page)
    assert "cannot be read. " in continue_from(page, tmp_path / "nbgrader_config.py")
    assert continue_from(page, original) == "Grades loaded: 1."
    assert page.input_value("#grader") == "Łucja"
    page.keyboard.type("1")
    assert import_files(course, save(page, tmp_path / "next.csv"))[0]
    assert (stored(course, first), stored(course, second)) == ((2, COMMENT, False), (1, None, False))

    page.click("#previous")
    page.fill("#points", "1.5")
    assert "has a newer grade: 1." in continue_from(page, corrected)
    assert import_files(course, save(page, tmp_path / "last.csv"))[0]
    assert stored(course, first) == (1.5, COMMENT, False)


@pytest.mark.in_ci("cp1252", "utf-16")
@pytest.mark.parametrize(("encoding", "delimiter"), [("utf-8-sig", ","), ("cp1252", ";"), ("utf-16", "\t")])
def test_the_page_reads_any_comment_after_a_spreadsheet_has_saved_it(page: Page, encoding: str, delimiter: str) -> None:
    random = Random(0)
    pieces = [*"=+-@'\",;|#\t\n ?é≤😀", "\r\n", "word", "1/2"]
    comments = ["".join(random.choices(pieces, k=random.randrange(9))) for _ in range(500)]
    import_modules(page, "autograder/grading/reports/grade_file.js")
    write = """comments => formatCsv(comments.map(comment => ({answer_id: "a-1", version: "v-1", points: "1",
        comment: asText(comment), grader: "Ann", backup: backupOf("Ann", comment, "1", "")})))"""
    saved, resaved = io.StringIO(page.evaluate(write, comments).removeprefix("\ufeff"), newline=""), io.StringIO()
    csv.writer(resaved, delimiter=delimiter).writerows(csv.reader(saved))
    text = resaved.getvalue().replace("😀", "??" if encoding == "cp1252" else "😀")  # Excel replaces it with two.
    read = "bytes => readGradeFile(new Blob([new Uint8Array(bytes)]))"
    entries = page.evaluate(read, list(text.encode(encoding, "replace")))
    assert [entry["comment"] for _, entry in entries] == comments


def test_the_page_loads_a_comment_in_a_code_page_only_if_the_backup_confirms_it(page: Page) -> None:
    import_modules(page, "autograder/grading/reports/grade_file.js")
    read = """bytes => readGradeFile(new Blob([new Uint8Array(bytes)]))
        .then(entries => entries[0][1].comment, error => error.message)"""
    for saved, typed, encoding, is_certain in RESAVED_COMMENTS:
        backup = page.evaluate("comment => backupOf('Ann', comment, '1', '')", saved)
        text = f"answer_id,version,points,comment,grader,backup\na-1,v-1,1,{typed},Ann,{backup}\n"
        result = page.evaluate(read, list(text.encode(encoding, "replace")))
        assert result == typed if is_certain else result.endswith("Save it as CSV UTF-8."), typed


def test_outputs_are_shown_without_names_and_run_no_code(page: Page) -> None:
    pixel = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="
    attack = "<script>window.ran = 1</script><img src=x onerror='window.ran = 1'>"
    outputs = [
        v4.new_output("stream", text=f"\x1b[31mby Ada\x1b[0m {attack}"),
        v4.new_output("display_data", {"image/png": pixel, "text/plain": "<Figure>"}),
        v4.new_output("display_data", {"image/svg+xml": "<svg xmlns='http://www.w3.org/2000/svg' width='9'/>"}),
        v4.new_output("display_data", {"text/html": f"<table><tr><td>Ada</td></tr></table>{attack}</div></article>"}),
        v4.new_output("display_data", {"application/javascript": "window.ran = 1"}),
        v4.new_output("error", ename="KeyError", evalue="'x'", traceback=[]),
    ]
    page.set_content(outputs_html(outputs, lambda text: text.replace("Ada", "[student]")))
    assert page.evaluate("[...document.images].filter(image => image.naturalWidth).length") == 2
    assert page.inner_text(".outputs td") == "[student]"
    for text in (f"by [student] {attack}", "could run code", "KeyError: 'x'"):
        assert text in page.inner_text(".outputs")
    assert page.evaluate("window.ran") is None
