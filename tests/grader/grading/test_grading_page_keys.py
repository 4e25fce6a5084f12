"""The grading page applies rubric items, gives completion credit and decides held checks, also for a large class."""

import csv
from base64 import b64encode
from hashlib import sha256
from pathlib import Path
from random import Random
from string import ascii_lowercase
from typing import TYPE_CHECKING, Any

import pytest

from autograder.grading.reports import pages
from autograder.grading.rubrics import completion_comment, deduction, missed_items

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = [pytest.mark.grading, pytest.mark.browser]
RUBRIC = ["Names the <b>fault</b>.", 'Proposes a "fix".', "States its cost."]
CREDIT = completion_comment([])
FILL_STORAGE = """isSaved => {
  localStorage.setItem("ds101-grade:unsaved", JSON.stringify({points: "1", time: "2000"}));
  const entry = JSON.stringify({comment: "x".repeat(5000), time: "2001", isSaved});
  try {
    for (let i = 0; ; i++) localStorage.setItem(`ds101-grade:old-${i}`, entry);
  } catch {}
}"""
View = dict[str, Any]


def answer(points: float | None = None, comment: str = "", **values: Any) -> View:
    grade = {"points": points, "comment": comment, "needs_review": values.pop("needs_review", points is None)}
    return {"version": "v-1", "html": "Text", "is_attempt": True, "grade": grade, **values}


def question(name: str, answers: list[View], rubric: list[str] = RUBRIC, **values: Any) -> View:
    return {
        "name": name,
        "points": 2,
        "rubric": rubric,
        "deductions": [deduction(item) for item in rubric],
        "completion": CREDIT,
        "completion_with_rubric": completion_comment(rubric),
        "answers": [{"id": f"a-{name}-{index}", **view} for index, view in enumerate(answers)],
        **values,
    }


def open_page(page: Page, folder: Path, *questions: View) -> None:
    script = Path(pages.__file__).with_name("answers.bundle.js").read_text(encoding="utf-8")
    digest = b64encode(sha256(script.encode()).digest()).decode()
    path = pages.write_page(
        "answers.html.j2", folder / "page.html", lab="lab", questions=questions, script=script, script_hash=digest
    )
    page.goto(path.as_uri())
    page.wait_for_selector("#points:enabled")
    page.fill("#grader", "Ann")
    page.keyboard.press("Enter")


def saved_grades(page: Page, path: Path) -> list[tuple[str, str]]:
    with page.expect_download() as download:
        page.keyboard.press("Control+s")
    download.value.save_as(path)
    with path.open(encoding="utf-8-sig", newline="") as stream:
        return [(row["points"], row["comment"]) for row in csv.DictReader(stream)]


def give_credit(page: Page) -> None:
    page.click("#credit-rest")
    page.click("#give-credit")


def test_a_class_of_500_is_graded_with_items_credit_and_proposed_points(page: Page, tmp_path: Path) -> None:
    special = [answer(), answer(), answer(comment="Kept."), answer(0), answer(is_attempt=False)]
    written = question("why", [*special, answer(notice="Found elsewhere."), *[answer()] * 494])
    held = [answer(reason="<i>Why</i>", proposed=0.0, card="<p>Card</p>"), answer(2, needs_review=True)]
    open_page(page, tmp_path, written, question("check", held, [], is_check=True))
    page.keyboard.type("ab")
    page.keyboard.press("Tab")
    page.keyboard.type("Typed.")
    page.keyboard.press("Shift+Tab")
    page.keyboard.type("a\n")
    page.keyboard.down("=")
    page.keyboard.down("=")  # The key repeats.
    page.keyboard.up("=")
    page.click("#credit-rest")
    assert page.locator("#credit b").all_inner_texts() == ["495", "3", "1", "1"]
    page.keyboard.press("Enter")  # This cancels.
    assert page.inner_text("#total").strip() == "3 of 502 graded"
    give_credit(page)
    page.keyboard.type("\n\n")
    assert page.inner_text(".reason:visible") == "Proposed points: 0 of 2. <i>Why</i>"
    assert page.inner_text("#card p") == "Card"
    assert page.is_hidden("#credit-rest")
    page.keyboard.type("==\n")
    assert saved_grades(page, tmp_path / "grades.csv") == [
        ("1.33", f"{deduction(RUBRIC[1])}\n\nTyped."),
        ("2", ""),
        ("2", f"Kept.\n\n{CREDIT}"),
        *[("", "")] * 3,
        *[("2", CREDIT)] * 494,
        ("0", ""),
        ("", ""),
    ]

    resubmitted = answer(version="v-2", proposed=1.0)
    open_page(page, tmp_path, question("check", [resubmitted], [], is_check=True))
    assert page.input_value("#points") == ""
    assert "Your earlier grade: 0." in page.inner_text("#status")


def test_an_item_that_was_missed_under_its_earlier_wording_still_counts(page: Page, tmp_path: Path) -> None:
    earlier = "Names the <i>node</i>'s fault."
    answers = [answer(1.33, f"{deduction(earlier)}\n\nKept.", needs_review=True)] * 2
    open_page(page, tmp_path, question("why", answers, earlier_wordings={earlier: RUBRIC[0]}))
    page.keyboard.type("b\na\n")
    both = f"{deduction(RUBRIC[0])}\n\n{deduction(RUBRIC[1])}\n\nKept."
    assert saved_grades(page, tmp_path / "grades.csv") == [("0.67", both), ("2", "Kept.")]


def test_the_keys_work_outside_the_text_fields_and_full_points_remove_the_items(page: Page, tmp_path: Path) -> None:
    open_page(page, tmp_path, question("why", [answer(comment="Kept."), *[answer()] * 3]))
    for keys in ("a", "2", "\n", "=", "b", "1.5", "\n"):
        page.click("#position")
        page.keyboard.type(keys)
    for selector in ("#grader", "#credit-rest"):
        page.click(selector)
        page.keyboard.type("a=1")
    page.keyboard.press("Escape")
    page.focus("#next")
    page.keyboard.type("c")
    expected = [("2", "Kept."), ("2", ""), ("1.5", deduction(RUBRIC[1])), ("1.33", deduction(RUBRIC[2]))]
    assert saved_grades(page, tmp_path / "grades.csv") == expected


def test_an_earlier_grade_is_yours_only_if_you_gave_it(page: Page, tmp_path: Path) -> None:
    def status_for(grader: str) -> str:
        page.fill("#grader", grader)
        page.keyboard.press("Enter")
        return page.inner_text("#status")

    page.on("dialog", lambda dialog: dialog.accept())
    open_page(page, tmp_path, question("why", [answer()]))
    page.keyboard.type("2")
    status_for("Ben")
    page.fill("#points", "1")
    open_page(page, tmp_path, question("why", [answer(version="v-2")]))
    assert page.inner_text("#status").endswith("Your earlier grade: 2.")
    assert status_for("Ben").endswith("Your earlier grade: 1.")
    assert status_for("Cyd").endswith("Ben's earlier grade: 1.")


@pytest.mark.parametrize(("width", "height"), [(965, 640), (320, 640)], ids=["JupyterLab", "phone"])
def test_a_small_frame_shows_the_whole_question_and_is_wide_enough(
    page: Page, tmp_path: Path, width: int, height: int
) -> None:
    page.set_viewport_size({"width": width, "height": height})
    name = "notebook/test_that_the_majority_of_an_even_cluster_is_more_than_half"
    text = f"<p>{'Why does the server need a limit? ' * 12}</p>"
    open_page(page, tmp_path, question(name, [answer(html=f"<pre>{'x' * 300}</pre>")], text=text))
    assert page.evaluate("document.documentElement.scrollWidth") == width
    for selector in (".question-guide", ".question-guide details"):
        assert page.eval_on_selector(selector, "element => element.scrollHeight <= element.clientHeight")


def test_a_saved_entry_yields_to_a_newer_grade_in_the_gradebook(page: Page, tmp_path: Path) -> None:
    before, now, later = (f"2026-03-0{day}T00:00:00.000Z" for day in (1, 2, 3))
    page.clock.set_fixed_time(now)
    page.on("dialog", lambda dialog: dialog.accept())
    open_page(page, tmp_path, question("why", [answer()] * 5))
    page.keyboard.type("1\n" * 4)
    saved_grades(page, tmp_path / "first.csv")
    page.keyboard.type("1")  # This entry is in no file.
    gradebook = [(2, later), (2, now), (1, now), (2, before), (2, later)]
    open_page(page, tmp_path, question("why", [answer(points, last_graded=time) for points, time in gradebook]))
    assert page.input_value("#points") == "2"
    assert "Your earlier grade: 1." in page.inner_text("#status")
    page.set_input_files("#file", tmp_path / "first.csv")
    page.wait_for_selector("#status:has-text('Grades loaded: 2.')")
    assert [points for points, _ in saved_grades(page, tmp_path / "second.csv")] == ["", "", "1", "1", "1"]


@pytest.mark.soak
@pytest.mark.parametrize("maximum", [0, 1, 7.5, 12])
def test_the_page_and_the_report_find_the_same_items_in_a_comment(page: Page, tmp_path: Path, maximum: float) -> None:
    rubric = [f"Item {number}" for number in range(1, 13)]
    edited = f"{deduction(rubric[11])} \r\nTyped in formgrader."
    open_page(page, tmp_path, question("why", [answer(comment=edited)], rubric, points=maximum))
    missed = {rubric[11]}
    for index in Random(maximum).choices(range(12), k=20):
        page.keyboard.press(ascii_lowercase[index])
        missed ^= {rubric[index]}
        assert set(missed_items(page.input_value("#comment"), rubric)) == missed
        assert float(page.input_value("#points")) == pytest.approx(maximum * (1 - len(missed) / 12), abs=0.006)
    assert set(page.locator(".rubric [aria-pressed=true] span").all_inner_texts()) == missed
    page.keyboard.type("=")
    assert page.input_value("#comment") == "Typed in formgrader."
    page.keyboard.type("m")
    assert page.input_value("#comment") == ""


@pytest.mark.soak
def test_completion_credit_yields_to_a_key_a_file_and_the_gradebook(page: Page, tmp_path: Path) -> None:
    open_page(page, tmp_path, question("why", [answer()] * 5))
    page.click("#credit-rest")
    page.check("#credit-rubric")
    page.click("#give-credit")
    assert page.input_value("#comment") == completion_comment(RUBRIC)
    page.keyboard.type("a1.5")
    page.keyboard.press("ArrowDown")
    page.keyboard.type("2")
    file = tmp_path / "bob.csv"
    rows = ["answer_id,version,points,comment,grader", "a-why-2,v-1,1,,Bob", f"a-why-1,v-1,2,{CREDIT},Ann"]
    file.write_text("\n".join(rows), encoding="utf-8")
    page.set_input_files("#file", file)
    page.wait_for_selector("#status:has-text('Grades loaded: 1.')")
    open_page(page, tmp_path, question("why", [*[answer()] * 3, answer(0.5), answer(version="v-2")]))
    expected = [("1.5", deduction(RUBRIC[0])), ("2", ""), ("1", ""), ("", ""), ("", "")]
    assert saved_grades(page, tmp_path / "ann.csv") == expected


@pytest.mark.soak
@pytest.mark.parametrize("is_saved", [True, False])
def test_full_storage_drops_only_entries_that_are_in_a_file(page: Page, tmp_path: Path, is_saved: bool) -> None:
    open_page(page, tmp_path, question("why", [answer()] * 500))
    page.evaluate(FILL_STORAGE, is_saved)
    give_credit(page)
    assert page.is_hidden("#storage-warning") == is_saved
    assert page.evaluate("localStorage.getItem('ds101-grade:unsaved')")
    assert saved_grades(page, tmp_path / "grades.csv") == [("2", CREDIT)] * 500


@pytest.mark.soak
def test_a_final_check_and_a_blank_answer_need_no_decision(page: Page, tmp_path: Path) -> None:
    written = question("why", [answer(needs_review=False, is_attempt=False)])
    check = question("check", [answer(needs_review=False, proposed=1.0)], [], is_check=True)
    open_page(page, tmp_path, written, check)
    assert page.inner_text("#total").strip() == "2 of 2 graded"


def test_the_page_says_that_an_empty_field_removes_no_points(page: Page, tmp_path: Path) -> None:
    open_page(page, tmp_path, question("check", [answer(2)], [], is_check=True))
    page.keyboard.press("Backspace")
    assert "An empty field removes no points from the gradebook." in page.inner_text("#status")
    page.keyboard.type("1")
    assert "empty" not in page.inner_text("#status")


def test_enter_starts_a_new_line_in_a_comment_and_marks_nothing(page: Page, tmp_path: Path) -> None:
    open_page(page, tmp_path, question("why", [answer(), answer()]))
    page.keyboard.type("1")
    page.keyboard.press("Tab")
    page.keyboard.type("A good start.\nBut a cache can be stale.")
    page.keyboard.press("Control+Enter")
    assert page.inner_text("#position").startswith("Answer 2 of 2")
    assert saved_grades(page, tmp_path / "a.csv") == [("1", "A good start.\nBut a cache can be stale."), ("", "")]


def test_mistaken_keys_and_completion_credit_can_be_undone(page: Page, tmp_path: Path) -> None:
    open_page(page, tmp_path, question("why", [answer(), answer(), answer()]))
    page.keyboard.type("1")
    page.keyboard.press("Tab")
    page.keyboard.type("Vague.")
    page.keyboard.press("Control+Enter")
    page.keyboard.type("b\n")
    give_credit(page)
    for _ in range(2):
        page.keyboard.press("Control+z")
    assert page.inner_text("#position").startswith("Answer 2 of 3")
    page.reload()
    page.wait_for_selector("#points:enabled")
    assert saved_grades(page, tmp_path / "a.csv") == [("1", "Vague."), ("", ""), ("", "")]
