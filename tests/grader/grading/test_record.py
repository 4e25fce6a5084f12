"""The judge's results are stored in the gradebook as stock nbgrader would store them, and in the graded notebook."""

from collections.abc import Iterator
from dataclasses import replace

import nbformat
import nbgrader.api
import pytest
from grading_course import LAB, recorded, released, scores, submit, use_formgrader
from grading_fake import fake_grade, with_fake_outputs
from nbformat import NotebookNode

from autograder.grading.assignments.edits import cells_by_name
from autograder.grading.assignments.source import Source, open_source
from autograder.grading.course import Course
from autograder.grading.gradebook.database import Gradebook, open_gradebook
from autograder.grading.gradebook.deadlines import Deadlines
from autograder.grading.gradebook.register import register
from autograder.grading.submissions.prepare import Prepared, Refused, prepare
from autograder.grading.submissions.record import Recorder
from autograder.jobs import Result

pytestmark = pytest.mark.grading


@pytest.fixture
def source(course: Course) -> Iterator[Source]:
    with open_source(course, LAB) as source:
        yield source


@pytest.fixture
def book(course: Course, source: Source) -> Iterator[Gradebook]:
    with open_gradebook(course) as book:
        register(source, book)
        yield book


@pytest.fixture
def recorder(source: Source, book: Gradebook) -> Recorder:
    return Recorder(source, book, Deadlines({}))


def judged(recorder: Recorder, student: str, notebook: NotebookNode | None = None) -> tuple[Prepared, Result]:
    submit(recorder.source.course, student, notebook=notebook)
    prepared = prepare(recorder.source, student)
    assert isinstance(prepared, Prepared)
    job = prepared.job
    return prepared, Result(
        student, LAB, with_fake_outputs(job.notebook), tuple(map(fake_grade, job.questions)), (), 1.0
    )


def graded_cells(course: Course, student: str) -> dict[str, NotebookNode]:
    notebook = nbformat.read(course.root / "autograded" / student / LAB / f"{LAB}.ipynb", as_version=4)
    nbformat.validate(notebook)
    return cells_by_name(notebook)


def answered(text: str = "Because of the deadline.") -> NotebookNode:
    notebook = released()
    cells_by_name(notebook)["reflection-patience"].source = text
    return notebook


def test_scores_come_from_the_judge_and_written_answers_need_review(recorder: Recorder, course: Course) -> None:
    prepared, result = judged(recorder, "ada", answered())
    recorder.save(prepared, result)
    grades = {grade.grade_id: grade.points for grade in result.grades}
    actual = {name: score for (_, name), score in scores(course).items()}
    assert {name: actual[name] for name in grades} == {name: (points, None, False) for name, points in grades.items()}
    assert actual["reflection-patience"] == (None, None, True)
    assert actual["reflection-limit"] == (0.0, None, False)  # The answer is blank.
    with nbgrader.api.Gradebook(course.db_url) as book:
        comments = {
            name: book.find_comment(name, LAB, LAB, "ada").comment for name in ("encode", "reflection-patience")
        }
    assert comments == {"encode": "No response.", "reflection-patience": None}
    once = (scores(course), recorded(course))
    recorder.save(prepared, result)
    assert (scores(course), recorded(course)) == once


def test_verdicts_seeds_and_notes_are_stored(recorder: Recorder, course: Course) -> None:
    prepared, result = judged(recorder, "ada")
    recorder.save(prepared, replace(result, notes=("cell 5 did not end",)))
    submission = recorded(course)["ada"]
    assert (submission.digest, submission.notes, submission.seconds) == (prepared.digest, ("cell 5 did not end",), 1.0)
    for question in recorder.source.questions:
        grade = submission.grades[question.grade_id]
        assert (grade.seed, grade.size, grade.verdicts) == (question.seed, 1, (("first", "holds"),))


def test_a_check_cell_shows_the_report_instead_of_its_own_output(recorder: Recorder, course: Course) -> None:
    recorder.save(*judged(recorder, "ada"))
    cells = graded_cells(course, "ada")
    output, version = cells["check-decoder"].outputs
    assert version.data["text/plain"].startswith("Graded with version")
    assert output.data == {
        "text/plain": "report on check-decoder",
        "text/html": "<p>report on <b>check-decoder</b></p>",
    }
    assert cells["encode"].outputs[0].text.startswith("output")
    assert "2082" not in cells["check-decoder"].source


def test_only_outputs_are_taken_from_the_executed_notebook(recorder: Recorder, course: Course) -> None:
    prepared, result = judged(recorder, "ada", answered("mine"))
    forged = nbformat.reads(result.notebook.decode(), as_version=4)
    for cell in forged.cells:
        cell.source += "\n# forged"
        cell.metadata = {"nbgrader": {"points": 1000}}
    recorder.save(prepared, replace(result, notebook=nbformat.writes(forged).encode()))
    cells = graded_cells(course, "ada")
    assert cells["reflection-patience"].source == "mine"
    assert cells["check-decoder"].metadata.nbgrader.points == 11
    assert cells["encode"].outputs == []


@pytest.mark.parametrize("returned", [b"", b"{}", b"[]", b'{"nbformat": 4, "cells": 3}', b"\xff"])
def test_a_corrupt_executed_notebook_loses_only_its_outputs(
    recorder: Recorder, course: Course, returned: bytes
) -> None:
    prepared, result = judged(recorder, "ada")
    recorder.save(prepared, replace(result, notebook=returned))
    assert graded_cells(course, "ada")["check-decoder"].outputs
    assert scores(course)["ada", "check-decoder"][0] is not None


def test_html_in_a_students_text_is_sanitized(recorder: Recorder, course: Course) -> None:
    evil = '<script>alert(1)</script> <img src=x onerror="alert(1)"> <b onclick="x">b</b> <details>fine</details> a < b'
    notebook = answered(evil)
    notebook.cells.append(nbformat.v4.new_raw_cell("<script>alert(2)</script>"))
    recorder.save(*judged(recorder, "ada", notebook))
    text = graded_cells(course, "ada")["reflection-patience"].source
    assert "<script" not in text
    assert "<img" not in text
    assert "<b onclick" not in text
    assert "<details>fine</details> a < b" in text
    content = (course.root / "autograded" / "ada" / LAB / f"{LAB}.ipynb").read_text(encoding="utf-8")
    assert "<script" not in content


def test_a_manual_grade_is_kept_and_is_flagged_for_review_after_a_change(recorder: Recorder, course: Course) -> None:
    prepared, result = judged(recorder, "ada", answered())
    recorder.save(prepared, result)
    manual_scores = {"check-encode": 3.5, "check-decoder": 7.0, "reflection-patience": 2.0}
    for name, score in manual_scores.items():
        use_formgrader(course, "ada", name, score, "well said" if name == "reflection-patience" else "")

    def needing_review() -> set[str]:
        actual = {name: row for (_, name), row in scores(course).items() if name in manual_scores}
        assert {name: score for name, (_, score, _) in actual.items()} == manual_scores
        return {name for name, (_, _, needed) in actual.items() if needed}

    recorder.save(prepared, result)
    assert needing_review() == set()
    recorder.save(prepared, replace(result, grades=(replace(result.grades[0], points=None), *result.grades[1:])))
    assert needing_review() == {"check-encode"}
    recorder.save(replace(prepared, digest="of something else"), result)
    assert needing_review() == {"check-encode", "check-decoder"}  # The written answer is the same.
    with nbgrader.api.Gradebook(course.db_url) as book:
        assert book.find_comment("reflection-patience", LAB, LAB, "ada").comment == "well said"


def test_an_undecided_check_is_held_with_the_reason_as_a_comment(recorder: Recorder, course: Course) -> None:
    prepared, result = judged(recorder, "ada")
    undecided = tuple(fake_grade(question, undecided=True) for question in prepared.job.questions)
    recorder.save(prepared, replace(result, grades=undecided))
    assert scores(course)["ada", "check-decoder"] == (None, None, True)
    with nbgrader.api.Gradebook(course.db_url) as book:
        comment = book.find_comment("decoder", LAB, LAB, "ada").comment
    assert comment == "No response. the machine was too busy"


@pytest.mark.extended
@pytest.mark.parametrize("points", [-1.0, 12.0, float("nan"), float("inf")])
def test_an_invalid_score_is_held_for_review(recorder: Recorder, course: Course, points: float) -> None:
    prepared, result = judged(recorder, "ada")
    recorder.save(prepared, replace(result, grades=(*result.grades[:1], replace(result.grades[1], points=points))))
    actual = scores(course)
    assert actual["ada", "check-decoder"] == (None, None, True)
    assert actual["ada", "check-serve"] == (None, None, True)  # The judge returned no score for it.


def test_a_refused_submission_is_held_for_review_with_the_reason(recorder: Recorder, course: Course) -> None:
    submit(course, "ada", notebook=b"{")
    refused = prepare(recorder.source, "ada")
    assert isinstance(refused, Refused)
    recorder.refuse(refused)
    assert {score for (student, _), score in scores(course).items() if student == "ada"} == {(None, None, True)}
    cells = nbformat.read(course.root / "autograded" / "ada" / LAB / f"{LAB}.ipynb", as_version=4).cells
    assert "The notebook is not valid JSON" in cells[0].source
    assert recorded(course)["ada"].refused == refused.reason


def test_the_autograded_folder_has_only_the_current_submissions_files(recorder: Recorder, course: Course) -> None:
    folder = submit(course, "ada")
    (folder / "data").mkdir()
    (folder / "data" / "old.csv").write_text("1", encoding="utf-8")
    (folder / "timestamp.txt").write_text("2026-10-12 12:00 +0200", encoding="utf-8")
    recorder.save(*judged(recorder, "ada"))
    (folder / "data" / "old.csv").unlink()
    (folder / "data").rmdir()
    (folder / "data").write_text("now a file", encoding="utf-8")
    recorder.save(*judged(recorder, "ada"))
    graded = course.root / "autograded" / "ada" / LAB
    assert {path.name for path in graded.rglob("*")} == {f"{LAB}.ipynb", "data", "do.txt", "timestamp.txt"}
    assert (graded / "data").read_text(encoding="utf-8") == "now a file"
    assert (graded / f"{LAB}.ipynb").stat().st_mode & 0o777 == 0o444
    with nbgrader.api.Gradebook(course.db_url) as book:
        assert str(book.find_submission(LAB, "ada").timestamp) == "2026-10-12 10:00:00"
    assert (graded / "timestamp.txt").read_text(encoding="utf-8") == "2026-10-12 12:00 +0200\n"


def test_submitted_markup_files_are_renamed_to_text_but_the_labs_images_are_not(
    recorder: Recorder, course: Course
) -> None:
    folder = submit(course, "ada")
    for name in ("page.html", "PAGE.XHTML", "drawing.svg", "data.xml", "notes.txt", "bad-run.svg"):
        (folder / name).write_text("<script>alert(1)</script>", encoding="utf-8")
    (course.root / "solutions" / LAB / "bad-run.svg").write_text("<svg/>", encoding="utf-8")
    with open_source(course, LAB) as source:
        other_recorder = replace(recorder, source=source)
        other_recorder.save(*judged(other_recorder, "ada"))
    graded = {
        path.name: path.read_text(encoding="utf-8") for path in (course.root / "autograded" / "ada" / LAB).iterdir()
    }
    assert {"page.html.txt", "PAGE.XHTML.txt", "drawing.svg.txt", "data.xml.txt", "notes.txt"} < set(graded)
    assert {name for name in graded if name.endswith((".html", ".XHTML", ".svg", ".xml"))} == {"bad-run.svg"}
    assert graded["bad-run.svg"] == "<svg/>"


def test_submitted_file_names_cannot_conflict_with_the_graders(recorder: Recorder, course: Course) -> None:
    folder = submit(course, "ada")
    submitted = {".ds101-part/x", "a.html.txt/x", "b.html.txt", "ours.csv/x", "data"}
    for name in (*submitted, "a.html", "b.html"):
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(name, encoding="utf-8")
    lab_files = {"ours.csv": b"1", "data/ours.csv": b"2"}
    other_recorder = replace(recorder, source=replace(recorder.source, files=lab_files))
    for _ in range(2):
        other_recorder.save(*judged(other_recorder, "ada"))
        graded = course.root / "autograded" / "ada" / LAB
        actual = {
            path.relative_to(graded).as_posix(): path.read_text(encoding="utf-8")
            for path in graded.rglob("*")
            if path.is_file()
        }
        assert actual.keys() == {
            ".ds101-part/x", "a.html.txt/x", "a.html.txt.txt", "b.html.txt", "b.html.txt.txt",
            *lab_files, "do.txt", f"{LAB}.ipynb",
        }  # fmt: skip
        assert (actual["b.html.txt"], actual["b.html.txt.txt"]) == ("b.html.txt", "b.html")
        assert [path.name for path in graded.parent.iterdir()] == [LAB]


def test_an_invalid_timestamp_is_reported(recorder: Recorder, course: Course) -> None:
    folder = submit(course, "ada")
    (folder / "timestamp.txt").write_text("soon", encoding="utf-8")
    prepared, result = judged(recorder, "ada")
    recorder.save(prepared, result)
    (note,) = recorded(course)["ada"].notes
    assert note.startswith("timestamp.txt can't be read, so no late penalty can be computed. Write the time as ")
    assert not (course.root / "autograded" / "ada" / LAB / "timestamp.txt").exists()


def test_an_ambiguous_timestamp_is_reported_with_both_readings(recorder: Recorder, course: Course) -> None:
    (submit(course, "ada") / "timestamp.txt").write_text("10/12/2026 9:00am\r\n", encoding="utf-16")
    prepared, _ = judged(recorder, "ada")
    (note,) = prepared.notes
    assert "The day and month are ambiguous: it may be 2026-10-12 or 2026-12-10." in note


def test_the_gradebook_is_updated_when_the_lab_changes(course: Course, book: Gradebook) -> None:
    notebook = nbformat.read(course.root / "solutions" / LAB / f"{LAB}.ipynb", as_version=4)
    cells_by_name(notebook)["reflection-limit"].metadata.nbgrader.points = 5
    nbformat.write(notebook, course.root / "solutions" / LAB / f"{LAB}.ipynb")
    with open_source(course, LAB) as source:
        register(source, book)
    with nbgrader.api.Gradebook(course.db_url) as stock:
        assert stock.find_grade_cell("reflection-limit", LAB, LAB).max_score == 5
