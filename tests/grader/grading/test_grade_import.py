"""Graders get disjoint, anonymous shares, and an import never replaces a grade that it should not."""

import csv
import io
import json
import shutil
from base64 import b64encode
from html import escape
from pathlib import Path
from random import Random

import pytest
from grading_answers import QUESTION, RESAVED_COMMENTS, answer, graded_course, import_files, page_rows, stored
from grading_course import LAB, ROOT, make_course, run
from grading_lms import column, exported
from nbformat import read, v4
from nbgrader.api import Gradebook
from nbgrader_assignments import cell, write
from rich.console import Console

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import IMPORTED_GRADES, open_gradebook
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.lms.roster import import_students
from autograder.grading.parsing.spreadsheet import spreadsheet_cell
from autograder.grading.reports.answers import PageOptions, write_answers
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.grade_files import read_grade_file
from autograder.grading.reports.written_answers import written_questions

HEADER = "answer_id,version,points,comment,grader,graded_at"
MONDAY, TUESDAY = "2026-03-02T10:00:00.000Z", "2026-03-03T10:00:00.000Z"


def grade_file(course: Course, name: str, *rows: str) -> Path:
    path = course.root / f"{name}.csv"
    path.write_text("\n".join([HEADER, *rows]), encoding="utf-8")
    return path


@pytest.mark.extended
@pytest.mark.grading
def test_shares_are_anonymous_equal_and_unchanged_by_a_late_submission(tmp_path: Path) -> None:
    course = make_course(tmp_path)
    (tmp_path / "list.csv").write_text(
        "id,first_name,last_name\npupil1,Ada,Lovelace\npupil2\npupil3\npupil4\npupil0\n", encoding="utf-8"
    )
    import_students(course, tmp_path / "list.csv")
    answer(course, "pupil1", "Chunks. Signed, ADA LOVELACE (pupil1)")
    (answer(course, "pupil2", "") / "pupil2-answers.pdf").write_bytes(b"text")
    answer(course, "pupil3", "Three")
    answer(course, "pupil4", "Four")
    run(course)
    before = [page_rows(course, share) for share in ("1/2", "2/2")]
    assert [len(rows) for rows in before] == [2, 2]
    assert before[0] | before[1] == page_rows(course)

    answer(course, "pupil0", "Late")
    run(course)
    first, second = (page_rows(course, share) for share in ("1/2", "2/2"))
    assert first.pop("pupil0")
    assert [first, second] == before

    page = write_answers(course, "lab01", None).read_text(encoding="utf-8")
    source = read(ROOT / "solutions" / LAB / f"{LAB}.ipynb", 4)
    model = next(cell.source for cell in source.cells if name_of(cell) == QUESTION)[:25]
    assert "a separate file" in page
    for private in ("pupil", "LOVELACE", course.secret.decode(), model):
        assert private not in page
    page = write_answers(course, "lab01", None, PageOptions((QUESTION,), model_answers=True)).read_text(
        encoding="utf-8"
    )
    assert model in page
    assert "reflection-silence" not in page
    for options, message in ((PageOptions(share="3/2"), "must be K/N"), (PageOptions(("limit",)), QUESTION)):
        with pytest.raises(CourseError, match=message):
            write_answers(course, "lab01", None, options)


@pytest.mark.grading
def test_a_login_is_masked_but_an_id_that_may_be_a_word_is_not(tmp_path: Path) -> None:
    course = make_course(tmp_path)
    (tmp_path / "list.csv").write_text("id,first_name,last_name\nivogl,Ida,Vogl\nalice,Alice,Roth\n", encoding="utf-8")
    import_students(course, tmp_path / "list.csv")
    answer(course, "ivogl", "Chunks. (ivogl)")
    answer(course, "alice", "Alice sends a frame.")
    run(course)
    page = write_answers(course, "lab01", None).read_text(encoding="utf-8")
    assert "Chunks. ([student])" in page
    assert "Alice sends a frame." in page


@pytest.mark.extended
@pytest.mark.grading
def test_an_answer_is_shown_even_if_the_instructor_typed_it_into_the_released_notebook(tmp_path: Path) -> None:
    course = graded_course(tmp_path, {"ada": "Chunks have no boundaries."})
    before = page_rows(course)
    shutil.copy(course.folder("submitted") / "ada" / LAB / f"{LAB}.ipynb", course.folder("release") / LAB)
    assert "Chunks have no boundaries." in write_answers(course, "lab01", None).read_text(encoding="utf-8")
    assert page_rows(course) == before


@pytest.mark.extended
@pytest.mark.grading
def test_a_grader_can_correct_their_own_grades_but_replaces_those_of_others_only_on_request(tmp_path: Path) -> None:
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two", "cyd": "Three"})
    rows = page_rows(course)
    with Gradebook(course.db_url) as book:
        book.find_grade(QUESTION, LAB, LAB, "bob").manual_score = 0.5
        book.find_comment(QUESTION, LAB, LAB, "cyd").manual_comment = "See me."
        book.db.commit()
    monday = grade_file(course, "monday", *(f"{row},1,,Ann,{MONDAY}" for row in rows.values()))
    assert "Nothing was saved" in import_files(course, monday, agree=False)[1]
    assert stored(course, "ada") == (None, None, True)
    done, text = import_files(course, monday)
    assert not done
    assert "(bob, reflection-limit): it already has the grade 0.5, entered in formgrader." in text
    assert "add --overwrite" in text
    assert [stored(course, student)[:2] for student in ("ada", "bob", "cyd")] == [
        (1, None),
        (0.5, None),
        (1, "See me."),
    ]

    tuesday = grade_file(course, "tuesday", f"{rows['ada']},2,Good.,ann,{TUESDAY}")
    assert import_files(course, tuesday)[0]
    assert "0 to save, 2 unchanged, 1 refused, 1 skipped" in import_files(course, tuesday, monday)[1]
    other = grade_file(course, "other", f"{rows['ada']},0,,Ben,", f"{rows['cyd']},2.5,,Ann,", "a-1,v-1,1,,Ben,")
    text = import_files(course, other)[1]
    for reason in (
        "ann gave 2 in tuesday.csv and Ben gave 0 in other.csv",
        "more than the maximum of 2",
        "has no answer a-1",
    ):
        assert reason in text
    assert stored(course, "ada") == (None, None, True)
    import_files(course, other, overwrite=True)
    assert stored(course, "ada") == (0, None, False)
    with open_gradebook(course) as book, book.transaction() as session:
        log = session.execute(IMPORTED_GRADES.select().order_by("id")).all()
    entries = [(row.grader, row.points) for row in log if row.student == "ada"]
    assert list(dict.fromkeys(entries)) == [("Ann", 1), ("ann", 2), ("Ben", 0)]


@pytest.mark.extended
@pytest.mark.grading
def test_a_row_survives_a_regrade_but_not_a_changed_answer(tmp_path: Path) -> None:
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two"})
    file = grade_file(course, "ann", *(f"{row},1,,Ann,{MONDAY}" for row in page_rows(course).values()))
    run(course, force=True, yes=True)
    answer(course, "bob", "Better")
    assert "(bob, reflection-limit): the submission or the lab has changed" in import_files(course, file)[1]
    run(course, force=True, yes=True)
    assert "(bob, reflection-limit): the answer or its maximum has changed" in import_files(course, file)[1]
    assert (stored(course, "ada"), stored(course, "bob")) == ((1, None, False), (None, None, True))


@pytest.mark.extended
@pytest.mark.grading
def test_a_group_is_graded_once_and_its_existing_feedback_is_updated(tmp_path: Path) -> None:
    course = make_course(tmp_path)
    (tmp_path / "list.csv").write_text("id\nada\nbob\n", encoding="utf-8")
    import_students(course, tmp_path / "list.csv")
    answer(course, "ada", "Ours")
    (tmp_path / "groups.csv").write_text("group,student\nRed,ada\nRed,bob\n", encoding="utf-8")
    import_groups(course, tmp_path / "groups.csv", LAB)
    run(course)
    feedback(course, "lab01", Console(quiet=True))
    before = float(column(exported(course), "student", "lab01_final")["bob"])
    row = page_rows(course)["ada, bob"]
    files = [grade_file(course, "ann", f"{row},1.5,Use List<int>.,Ann,{TUESDAY}")]
    files.append(grade_file(course, "ben", f"{row},0,,Ben,{MONDAY}"))
    assert not import_files(course, *files)[0]
    run(course, force=True, yes=True)
    assert column(exported(course), "student", "lab01_needs_person") == {"ada": "yes", "bob": "yes"}
    assert "Ben gave 0." in write_answers(course, "lab01", None).read_text(encoding="utf-8")
    assert "Updating the feedback of ada and bob." in import_files(course, files[0], overwrite=True)[1]
    assert stored(course, "ada") == stored(course, "bob") == (1.5, "Use List<int>.", False)
    assert "Use List&lt;int&gt;." in (tmp_path / "feedback/bob" / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    assert float(column(exported(course), "student", "lab01_final")["bob"]) == before + 1.5


@pytest.mark.extended
@pytest.mark.grading
def test_an_import_writes_only_the_feedback_that_changes_and_shows_a_comment_as_it_was_typed(tmp_path: Path) -> None:
    course = graded_course(tmp_path, {"ada": "One", "bob": "Two"})
    with Gradebook(course.db_url) as book:
        book.find_comment(QUESTION, LAB, LAB, "bob").manual_comment = "Use **bold** and List<int>."
        book.db.commit()
    feedback(course, "lab01", Console(quiet=True))
    ada, bob = (tmp_path / "feedback" / student / LAB / f"{LAB}.html" for student in ("ada", "bob"))
    assert "Use <strong>bold</strong> and List&lt;int&gt;." in bob.read_text(encoding="utf-8")
    written = bob.stat().st_mtime_ns
    comment = "Call __init__ 2*n*t times, for $5 or $$x$$.\n\n# 1. <b>a</b> &lt; `b` \\[c\\]"
    file = grade_file(course, "ann", f'{page_rows(course)["ada"]},1,"{comment}",Ann,{MONDAY}')
    assert "Updating the feedback of ada." in import_files(course, file)[1]
    assert f">{escape(comment, quote=False)}</div>" in ada.read_text(encoding="utf-8")
    assert bob.stat().st_mtime_ns == written
    assert "Updating" not in import_files(course, file)[1]


@pytest.mark.grading
def test_an_own_assignment_gets_its_own_rubrics_and_no_solution_as_a_question(tmp_path: Path) -> None:
    course = make_course(tmp_path)
    manual = {"grade": True, "solution": True, "points": 2}
    code = "### BEGIN SOLUTION\nx = 1\n### BEGIN MARK SCHEME\n# Uses a loop.\n### END MARK SCHEME\n### END SOLUTION"
    cells = [v4.new_markdown_cell("Why?"), cell(QUESTION, "Because.", new=v4.new_markdown_cell, **manual)]
    write(tmp_path / "solutions/quiz/quiz.ipynb", [*cells, cell("code", code, **manual)])
    questions = [question for _, question in written_questions(course, "quiz", "quiz")]
    guides = [(question.text, question.rubric, question.mark_scheme) for question in questions]
    assert guides == [("Why?", [], ""), ("Why?", [], "Uses a loop.")]


def backup(comment: str) -> str:
    return "b-" + b64encode(json.dumps(["Łucja", comment]).encode()).decode()


@pytest.mark.parametrize(("encoding", "delimiter"), [("utf-8", ","), ("cp1252", ";"), ("utf-16", "\t"), ("ascii", ",")])
def test_any_comment_survives_a_spreadsheet(tmp_path: Path, encoding: str, delimiter: str) -> None:
    random = Random(0)
    pieces = [*"=+-@'\",;|#\t\n ?é≤😀", "\r\n", "e\u0301", "word", "1/2"]
    comments = ["".join(random.choices(pieces, k=random.randrange(9))) for _ in range(500)]
    comments = [comment for comment in comments if encoding.startswith("utf") or "\u0301" not in comment]
    with (tmp_path / "file.csv").open("w", encoding=encoding, errors="replace", newline="") as file:
        writer = csv.writer(file, delimiter=delimiter)
        writer.writerow([*HEADER.split(","), "backup"])
        for comment in comments:
            writer.writerow(["a-1", "v-1", "1,5", spreadsheet_cell(comment), "Łucja", "3/2/26", backup(comment)])
    rows, problems = read_grade_file(tmp_path / "file.csv")
    assert problems == []
    assert [row.entry.comment for row in rows] == comments
    assert {(row.entry.grader, row.entry.points) for row in rows} == {("Łucja", 1.5)}


@pytest.mark.parametrize(
    ("row", "result"),
    [
        (f"a-1,v-1,1,Why?,Ann,,{backup('Why')}", "Why?"),
        (f"a-1,v-1,1,'- edited,Ann,,{backup('- first')}", "- edited"),
        (f"a-1,v-1,1,x ? y always,Ann,,{backup('x ≤ y')}", "Save as CSV UTF-8"),
        ("a-1,v-1,1,Typed,Ann,,b-damaged", "Typed"),
        ("a-1,v-1,01.05.2026,,Ann", "turned them into a date"),
        ("a-1,v-1,nan,,Ann", "must be a number"),
        ("a-1,v-1,-1,,Ann", "must be a number"),
        ("a-1,v-1,,Text,Ann", "Text"),
        ("a-1,v-1,1,,", "no grader"),
        (",v-1,1,,Ann", "no answer_id"),
    ],
)
def test_an_edited_row_is_read_or_its_problem_is_named(tmp_path: Path, row: str, result: str) -> None:
    (tmp_path / "file.csv").write_text(f"{HEADER},backup\n{row}\n", encoding="utf-8")
    rows, problems = read_grade_file(tmp_path / "file.csv")
    assert result == rows[0].entry.comment if rows else result in problems[0]


@pytest.mark.parametrize(("cell", "points"), [("1E+00", 1), ("5,00E-01", 0.5), ("1.5e0", 1.5)])
def test_points_may_be_in_scientific_notation(tmp_path: Path, cell: str, points: float) -> None:
    (tmp_path / "file.csv").write_text(f'{HEADER}\na-1,v-1,"{cell}",,Ann,\n', encoding="utf-8")
    assert [row.entry.points for row in read_grade_file(tmp_path / "file.csv")[0]] == [points]


@pytest.mark.parametrize("comment", ["Good, but name the cost", "Good; 1/2; no more", "Two\nlines", 'A "word"'])
@pytest.mark.parametrize("quoting", [csv.QUOTE_ALL, csv.QUOTE_MINIMAL])
def test_a_file_that_was_split_at_semicolons_is_read_or_the_cause_is_named(tmp_path, comment, quoting) -> None:
    saved = io.StringIO(f"lab,{HEADER}\n")
    saved.seek(0, io.SEEK_END)
    csv.writer(saved, quoting=quoting).writerow(["quiz", "a-0123456789ab", "v-1", "1.5", comment, "Ann", MONDAY])
    saved.seek(0)
    with (tmp_path / "file.csv").open("w", newline="", encoding="utf-8") as file:
        csv.writer(file, delimiter=";").writerows(csv.reader(saved, delimiter=";"))
    try:
        result = read_grade_file(tmp_path / "file.csv")[0][0].entry.comment
    except CourseError as error:
        result = str(error)
    assert result == comment or "did not split it at commas" in result


@pytest.mark.parametrize(("saved", "typed", "encoding", "is_certain"), RESAVED_COMMENTS)
def test_a_comment_in_a_code_page_is_imported_only_if_the_backup_confirms_it(
    tmp_path: Path, saved: str, typed: str, encoding: str, is_certain: bool
) -> None:
    row = f"a-1,v-1,1,{typed},Ann,,{backup(saved)}"
    (tmp_path / "file.csv").write_text(f"{HEADER},backup\n{row}\n", encoding=encoding, errors="replace")
    rows, problems = read_grade_file(tmp_path / "file.csv")
    assert [row.entry.comment for row in rows] == [typed] * is_certain
    assert ["Save as CSV UTF-8" in problem for problem in problems] == [True] * (not is_certain)


@pytest.mark.parametrize(
    ("comment", "encoding"), [("Нужен пример", "cp1251"), ("Źle", "cp1250"), ("Überall", "mac-roman")]
)
def test_an_unedited_comment_survives_any_code_page(tmp_path: Path, comment: str, encoding: str) -> None:
    (tmp_path / "file.csv").write_text(
        f"{HEADER},backup\na-1,v-1,1,{comment},Ann,,{backup(comment)}\n", encoding=encoding
    )
    assert read_grade_file(tmp_path / "file.csv")[0][0].entry.comment == comment
