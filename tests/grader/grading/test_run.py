"""A class is graded in parallel. No submission affects another's grade, and none is graded twice."""

import errno
import io
import re
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from grading_answers import answer
from grading_course import LAB, calls, make_course, recorded, run, scores, submit
from grading_lms import column, exported
from nbformat import NotebookNode
from nbgrader.api import Gradebook
from nbgrader.apps.baseapp import NbGrader
from rich.console import Console

from autograder.commands import confirm
from autograder.grading.assignments.source import open_source
from autograder.grading.course import Course, CourseError, open_course
from autograder.grading.doctor import examine_setup
from autograder.grading.grade import Stopped
from autograder.grading.gradebook.database import (
    SUBMISSIONS,
    GradebookError,
    RecordedGrade,
    RecordedSubmission,
    open_gradebook,
)
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.tables import INVALID_FOLDER, grades_table, print_grades
from autograder.grading.submissions import prepare
from autograder.grading.workers import local_workers
from autograder.grading.workers.interface import ClusterError
from autograder.notebooks.parse import read_notebook

pytestmark = [pytest.mark.grading, pytest.mark.timeout(300)]


@pytest.mark.extended
def test_failing_submissions_do_not_affect_the_rest_of_the_class(
    course: Course, count, tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    place = tmp_path_factory.mktemp("temporary")
    monkeypatch.setattr("tempfile.tempdir", str(place))
    bad = {"dies": "die always", "died": "die", "raises": "raise always", "raised": "raise", "open": "open always",
           "opened": "open"}  # fmt: skip
    size = count(12, 60)
    honest = [f"student{number:02}" for number in range(size - len(bad) - 2)]
    for student in honest:
        submit(course, student)
    for student, behavior in bad.items():
        submit(course, student, do=behavior)
    submit(course, "broken", notebook=b"{")
    (course.root / "submitted" / "absent" / LAB).mkdir(parents=True)

    done, output = run(course, in_processes=True, workers=3)
    assert not list(place.iterdir())

    assert done
    assert f"lab01-framing: {size} submissions, {size - 2} graded now, 2 could not be run." in output
    grades = {
        student: {name: grade.points for name, grade in graded.grades.items()}
        for student, graded in recorded(course).items()
    }
    good = grades["student00"]
    assert None not in good.values()
    for student in (*honest, "died", "raised", "opened"):
        assert grades[student] == good, student
    assert set(grades["broken"].values()) == set(grades["absent"].values()) == {None}
    assert set(grades["dies"].values()) == set(grades["raises"].values()) == {None}
    assert grades["open"] == good | {"check-encode": None}
    assert "the worker process died" in recorded(course)["dies"].grades["check-serve"].reason
    assert "ValueError: the judge has a bug" in recorded(course)["raises"].grades["check-serve"].reason
    assert {student: calls(course, student) for student in bad} == dict.fromkeys(bad, 2)
    assert sum(calls(course, student) for student in honest) == len(honest)
    _assert_rerun_does_nothing(course, f"lab01-framing: {size} submissions, 0 graded now, {size} already graded.")


def _assert_rerun_does_nothing(course: Course, summary: str) -> None:
    before = (scores(course), recorded(course), calls(course))
    done, output = run(course)
    assert done
    assert summary in output
    assert (scores(course), recorded(course), calls(course)) == before


@pytest.mark.extended
def test_a_submission_that_hangs_times_out_without_affecting_the_others(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    def clock() -> float:
        """Skip to the time limit of each attempt that hangs, but only after the other submission has finished."""
        attempts = calls(course, "endless") if (course.root / "autograded" / "ada").exists() else 0
        return time.monotonic() + 900 * attempts

    monkeypatch.setattr(local_workers, "time", SimpleNamespace(monotonic=clock))
    submit(course, "endless", do="hang always")
    submit(course, "ada")
    done, _ = run(course, in_processes=True, time_limit=900.0)
    assert done
    graded = recorded(course)
    assert {grade.points for grade in graded["endless"].grades.values()} == {None}
    assert "it timed out after 900 s" in graded["endless"].grades["check-serve"].reason
    assert None not in {grade.points for grade in graded["ada"].grades.values()}


@pytest.mark.extended
def test_a_submission_that_fails_to_prepare_is_retried_and_then_held_for_review(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    faults = ["once"]

    def read(content: bytes) -> NotebookNode:
        if faults and (faults[0] == "always" or faults.pop()):
            raise OSError(errno.EMFILE, "Too many open files")
        return read_notebook(content)

    monkeypatch.setattr(prepare, "read_notebook", read)
    answer(course, "ada", "Because.")
    assert "1 graded now." in run(course)[1]
    assert None not in {grade.points for grade in recorded(course)["ada"].grades.values()}

    faults.append("always")
    answer(course, "bob", "Because.")
    done, output = run(course)
    assert done
    assert "1 could not be run." in output
    assert "so it needs manual review" in output
    waiting = {name: needed for (student, name), (_, _, needed) in scores(course).items() if student == "bob"}
    assert all(waiting.values())
    assert "2 already graded." in run(course)[1]


def test_a_machine_fault_does_not_erase_any_grade(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    submit(course, "ada", do="open")
    faults = [True, False]  # The second attempt fails. It is the retry of the undecided question.

    def read(content: bytes) -> NotebookNode:
        if faults.pop():
            raise OSError(errno.EMFILE, "Too many open files")
        return read_notebook(content)

    with monkeypatch.context() as patch:
        patch.setattr(prepare, "read_notebook", read)
        run(course)
    before = {name: grade.points for name, grade in recorded(course)["ada"].grades.items()}
    assert [name for name, points in before.items() if points is None] == ["check-encode"]
    run(course)
    after = {name: grade.points for name, grade in recorded(course)["ada"].grades.items()}
    assert None not in after.values()
    assert before == after | {"check-encode": None}


@pytest.mark.extended
def test_a_submission_that_ran_on_an_overloaded_machine_gets_the_grade_of_its_retry(course: Course) -> None:
    for student, behavior in {"ada": "", "bob": "overloaded", "eve": "overloaded always"}.items():
        submit(course, student, do=behavior)
    done, output = run(course)
    assert done
    assert "3 submissions, 3 graded now." in output
    grades = {name: {grade.points for grade in result.grades.values()} for name, result in recorded(course).items()}
    assert grades["bob"] == grades["ada"]
    assert grades["eve"] == {0.0}
    assert [calls(course, student) for student in ("ada", "bob", "eve")] == [1, 2, 2]
    assert "3 already graded" in run(course)[1]


@pytest.mark.extended
def test_a_corrected_timestamp_updates_the_penalty_without_a_regrade(course: Course) -> None:
    (course.root / "deadlines.csv").write_text(
        "lab,due,percent_per_day\nlab01,2026-10-12 12:00 UTC,10\n", encoding="utf-8"
    )
    submit(course, "ada")
    timestamp = submit(course, "bob") / "timestamp.txt"
    run(course)

    def bobs_penalty() -> float:
        return float(column(exported(course), "student", "lab01_penalty")["bob"])

    assert bobs_penalty() == 0
    timestamp.write_text("2026-10-13 10:00:00 UTC", encoding="utf-8")
    assert "2 already graded" in run(course)[1]
    assert bobs_penalty() > 0
    timestamp.write_text("yesterday", encoding="utf-8")
    assert "timestamp.txt can't be read" in run(course)[1]
    assert bobs_penalty() == 0
    timestamp.write_text("2026-10-12 10:00:00 UTC", encoding="utf-8")
    assert "timestamp.txt can't be read" not in run(course)[1]
    assert bobs_penalty() == 0
    assert calls(course, "bob") == 1


def test_correcting_a_timestamp_removes_the_note_that_an_earlier_version_stored(course: Course) -> None:
    submit(course, "ada")
    run(course)
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(SUBMISSIONS.update().values(notes=["Its timestamp.txt can't be read, so it counts.", "Other."]))
    run(course)
    assert recorded(course)["ada"].notes == ("Other.",)


@pytest.mark.extended
def test_a_submission_that_was_removed_from_autograded_or_the_gradebook_is_regraded(course: Course) -> None:
    submit(course, "ada")
    submit(course, "bob")
    run(course)
    before, grades = scores(course), recorded(course)
    path = course.root / "autograded" / "ada" / LAB / f"{LAB}.ipynb"
    path.unlink()
    run(course)
    assert path.is_file()
    assert calls(course, "ada") == 2
    with Gradebook(course.db_url) as book:
        book.remove_student("bob")  # This is what `nbgrader db student remove` does.
    assert "1 graded now, 1 already graded" in run(course)[1]
    assert scores(course) == before
    with Gradebook(course.db_url) as book:
        book.remove_assignment(LAB)
    assert "2 graded now." in run(course)[1]
    assert (scores(course), recorded(course)) == (before, grades)


@pytest.mark.extended
def test_a_regrade_reuses_the_recorded_seeds_and_shows_what_it_would_change(course: Course) -> None:
    submit(course, "ada")
    submit(course, "bob")
    run(course)
    before, stock = recorded(course), scores(course)
    (course.root / "grading_secret").unlink()  # Simulate another machine, which has another secret.

    done, output = run(course, students=("ada",), yes=False)
    assert done
    assert "No grades changed." in output
    assert recorded(course)["ada"].grades == before["ada"].grades
    assert (calls(course, "ada"), calls(course, "bob")) == (2, 1)

    submit(course, "ada", do="other")
    confirm: list[str] = []
    with pytest.raises(Stopped, match="The changes were not saved"):
        run(course, students=("ada",), ask=lambda question: bool(confirm.append(question)))
    assert confirm == ["Save 4 changed grades?"]
    assert (recorded(course), scores(course)) == (before | {"ada": recorded(course)["ada"]}, stock)

    _, output = run(course, force=True, yes=True)
    assert "What would change" in output
    assert "first: holds → broken" in output
    assert {grade.points for grade in recorded(course)["ada"].grades.values()} == {0.0}
    assert recorded(course)["bob"].grades == before["bob"].grades


def test_the_table_separates_property_names_and_does_not_repeat_notes(course: Course) -> None:
    broken = (("at most once, without storage", "broken"), ("echo", "broken"))
    grades = {
        "check-encode": RecordedGrade("check-encode", [], 0.0, 4.0, broken, "", 1, 1, False),
        "check-serve": RecordedGrade("check-serve", [], 0.0, 8.0, (), "The kernel died.", 1, 1, False),
    }
    with open_source(course, LAB) as source:
        table = grades_table(
            source, {"ada": RecordedSubmission("ada", "", "", ("The kernel died.", "A note."), 1.0, grades)}
        )
    verdicts, _, notes = (str(*column.cells) for column in table.columns[-3:])
    assert verdicts == "broken: at most once, without storage; echo service"
    assert notes == "check-serve: The kernel died.\nA note."


@pytest.mark.extended
def test_the_table_shows_the_notes_of_final_grades_until_they_are_regraded(course: Course) -> None:
    submit(course, "ada", do="note")
    _, output = run(course)
    assert output.count("Remark.") == 1
    assert None not in [grade.points for grade in recorded(course)["ada"].grades.values()]
    assert "Remark." in run(course)[1]

    submit(course, "ada")
    assert "Remark." not in run(course, yes=True)[1]


def test_the_results_have_no_broken_words_at_any_terminal_width(course: Course) -> None:
    reason, verdicts = "The notebook is truncated or corrupted.", (("arbitrary segmentation", "inconclusive"),)
    grades = {"check-decoder": RecordedGrade("check-decoder", [], None, 11.0, verdicts, reason, 1, 1, False)}
    graded = {"ada.lovelace": RecordedSubmission("ada.lovelace", "", "", (), 1.0, grades)}
    words = f"ada.lovelace .bob exchange check-decoder inconclusive segmentation {reason} {INVALID_FOLDER}".split()
    with open_source(course, LAB) as source:
        for width in range(70, 201, 3):
            output = io.StringIO()
            print_grades(Console(width=width, file=output), source, graded, [".bob"])
            assert [word for word in words if word not in output.getvalue()] == [], width


@pytest.mark.extended
def test_the_list_of_feedback_pages_is_not_truncated_in_a_narrow_terminal(course: Course) -> None:
    submit(course, "ada.lovelace")
    run(course)
    output = io.StringIO()
    assert feedback(course, LAB, Console(width=80, file=output))
    assert f"feedback/ada.lovelace/{LAB}/{LAB}.html" in re.sub(r"[\s│]", "", output.getvalue())


def test_grading_one_student_for_the_first_time_needs_no_confirmation(course: Course) -> None:
    submit(course, "ada")
    submit(course, "bob")
    done, output = run(course, students=("ada",))
    assert done
    assert "What would change" not in output
    assert set(recorded(course)) == {"ada"}


def test_a_missing_submission_is_reported(course: Course) -> None:
    with pytest.raises(CourseError, match=r"There are no submissions for lab01-framing\. Put them in "):
        run(course)
    submit(course, "ada")
    with pytest.raises(CourseError, match="bob has not submitted lab01-framing"):
        run(course, students=("bob",))


def test_the_table_shows_markup_and_formulas_literally_and_reports_an_unprintable_name(course: Course) -> None:
    students = ("[red]ada", "=1+1", "Ünal Ö'Neil")
    for student in students:
        submit(course, student)
    (course.root / "submitted" / "red\x1b[31m" / LAB).mkdir(parents=True)
    done, output = run(course)
    assert done
    assert [student for student in students if student not in output] == []
    assert "Rename the folder" in output
    assert "\x1b[31m" not in output


def test_an_unanswered_prompt_explains_how_to_skip_it(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO(""))
    assert not confirm("Save 3 changed grades?")
    assert "To run without a prompt, add --yes." in capsys.readouterr().err


def test_a_missing_database_driver_is_reported_with_the_install_command(course: Course, monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "pg8000", None)  # It is installed for chapter 16.
    submit(course, "ada")
    course.config.CourseDirectory.db_url = "postgresql+pg8000://teacher:secret@127.0.0.1/ds101"
    with pytest.raises(
        GradebookError, match=r"needs pg8000, which is not installed\. Run `python -m pip install pg8000`"
    ):
        run(course)


@pytest.mark.extended
def test_settings_are_read_from_my_course_py(course: Course) -> None:
    (course.root / "my_course.py").write_text(
        "c = get_config()\nc.Ds101.workers = 7\nc.Ds101.isolation = 'container'\n", encoding="utf-8"
    )
    configured = open_course(course.root)
    assert (configured.setting("workers", None), configured.isolation) == (7, "container")
    assert any("run outside the sandbox" in message for passed, message in examine_setup(configured) if not passed)
    submit(configured, "ada")
    assert "The submissions ran without the sandbox, because c.Ds101.isolation is 'container'." in run(configured)[1]
    assert configured.config.SandboxProvisioner.isolation == "container"  # nbgrader's own commands use this setting.
    assert course.config.SandboxProvisioner.isolation == "bubblewrap"


@pytest.mark.parametrize(
    ("text", "pattern"),
    [
        ("c.Ds101.workers = 6\nc.Ds101.limits = six\n", r"name 'six' is not defined \(.*/my_course.py, line 2\)"),
        ("c.Ds101.workers = 6\nc.Ds101.limits = = 6\n", r"invalid syntax \(my_course.py, line 2\)"),
        (
            "from pathlib import Path\nc.Ds101.limits = Path('/none').read_text()\n",
            r"'/none' \(.*/my_course.py, line 2\)",
        ),
    ],
)
def test_an_error_in_my_course_py_stops_grading_and_does_not_disable_the_sandbox(
    course: Course, text: str, pattern: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    (course.root / "my_course.py").write_text(text, encoding="utf-8")
    monkeypatch.chdir(course.root)
    with pytest.raises(CourseError, match=pattern):
        open_course()
    stock = NbGrader()  # `nbgrader autograde` and formgrader start like this, without going through ds101.
    stock.initialize([])
    assert stock.config.Execute.kernel_name == "ds101-graded"
    with pytest.raises(CourseError, match=pattern):
        Course.of(stock.config)


@pytest.mark.parametrize("name", ["ds101 [autumn]", "ds101*", "ds101?"])
def test_a_course_whose_path_has_glob_characters_is_refused(tmp_path: Path, name: str) -> None:
    """With such a path, nbgrader would generate no feedback, and would copy the solution next to each submission."""
    with pytest.raises(CourseError, match=re.escape(f"{tmp_path / name} as a glob pattern")):
        make_course(tmp_path / name)


@pytest.mark.parametrize("number", ["six", 0, True])
def test_an_invalid_number_of_workers_is_reported(course: Course, number: object) -> None:
    (course.root / "my_course.py").write_text(f"c = get_config()\nc.Ds101.workers = {number!r}\n", encoding="utf-8")
    with pytest.raises(
        CourseError, match=re.escape(f"c.Ds101.workers is {number!r}, but it must be a positive integer")
    ):
        _ = open_course(course.root).workers


def test_an_error_in_nbgrader_config_py_is_reported(course: Course) -> None:
    with (course.root / "nbgrader_config.py").open("a", encoding="utf-8") as config:
        config.write("\nc.CourseDirectory.course_id = ds101\n")
    with pytest.raises(CourseError, match=r"name 'ds101' is not defined \(.*/nbgrader_config.py, line \d+\)"):
        open_course(course.root)


def test_a_missing_sandbox_stops_the_run_without_recording_any_grade(course: Course) -> None:
    for student in ("ada", "bob", "cyd"):
        submit(course, student, do="unsafe")
    with pytest.raises(ClusterError, match=r"^bubblewrap is not installed\. The grades recorded so far are safe"):
        run(course, in_processes=True)
    assert recorded(course) == {}
