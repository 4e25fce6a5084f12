"""A term that is limited to one student must give that student exactly the results of the whole class's term."""

from datetime import UTC, datetime, timedelta
from unittest.mock import patch

import pytest
from course_folders import ds101
from grading_lms import collect_files, enroll
from late_day_courses import CLASS, LABS, RULES, notebook, run_grader, submit, term_course, write_rows

from autograder.grading.course import Course
from autograder.grading.reports.feedback_files import waiting_notice
from autograder.grading.submissions import staleness
from autograder.grading.submissions.finality import Standing, Term

pytestmark = pytest.mark.grading
STUDENTS = ("ida", "ben", "cy")


@pytest.fixture
def course(tmp_path, monkeypatch) -> Course:
    course = term_course(tmp_path, monkeypatch)
    enroll(course, f"{CLASS}cy,Cy,Roth,cy@example.edu,805\n")
    return course


@pytest.fixture
def read_notebooks(monkeypatch) -> list[tuple[str, str]]:
    """The lab and the student of each submission that is compared with the graded work."""
    calls, submission_of = [], staleness.submission_of

    def record(source, student):
        calls.append((source.lab, student))
        return submission_of(source, student)

    monkeypatch.setattr(staleness, "submission_of", record)
    return calls


def agreed_grades(course: Course) -> dict[str, Standing]:
    """Return the grades of ps2, after checking that each student's own term agrees with that of the class."""
    alone = {student: Term(course, [student]).grades("ps2") for student in STUDENTS}
    whole = Term(course)
    whole.prepare(LABS)  # This computes all of ps1, and not only its late work.
    grades = whole.grades("ps2")
    for student, standings in alone.items():
        assert standings == {name: grades[name] for name in grades if name == student or name in standings}
    return grades


def test_a_partners_uncopied_work_and_balance_count_for_one_student(course: Course) -> None:
    for student, lab, day in (("cy", "ps1", 4), ("ida", "ps2", 13)):
        submit(course, student, lab, day)
    (course.root / "groups.csv").write_text("group,members\nRed,ben ida\n", encoding="utf-8")
    ds101(course.root, "groups", "groups.csv", "--lab", "ps2")
    run_grader(course, "ps2")
    (course.root / "groups.csv").write_text("group,members\nBlue,ben cy\n", encoding="utf-8")
    ds101(course.root, "groups", "groups.csv", "--lab", "ps1")
    run_grader(course, "ps1")
    grades = agreed_grades(course)
    assert (grades["ida"].late_days.available, grades["ida"].final, grades["ben"].final) == ([0, 3], 8, 6.4)


def test_unmatched_work_holds_one_students_grade(course: Course) -> None:
    with patch("grading_lms.LAB", "ps1"):
        collect_files(course, {"41001-77120 - I. Bird - Oct 4, 2020 912 AM/ps1.ipynb": notebook()}, force=True)
    submit(course, "ben", "ps1", 1)
    for student in STUDENTS:
        submit(course, student, "ps2", 11 if student == "cy" else 13)
    run_grader(course, *LABS)
    assert [student for student, grade in agreed_grades(course).items() if not grade.is_final] == ["ida"]


def test_a_class_that_is_all_late_holds_one_students_grade(course: Course) -> None:
    for student in STUDENTS:
        submit(course, student, "ps1", 4)
        submit(course, student, "ps2", 13 if student == "ida" else 11)
    run_grader(course, *LABS)
    assert "depend on ps1" in agreed_grades(course)["ida"].reason


@pytest.mark.parametrize("day", [4, None])
def test_punctual_work_that_has_been_replaced_by_late_work_holds_the_next_lab(course: Course, day: int | None) -> None:
    submit(course, "ida", "ps1", 1)
    submit(course, "ida", "ps2", 13)
    run_grader(course, *LABS)
    (course.folder("submitted") / "ida/ps1/timestamp.txt").unlink()
    submit(course, "ida", "ps1", day, "half")
    assert "depend on ps1" in agreed_grades(course)["ida"].reason


def test_one_students_term_knows_who_else_can_still_submit(course: Course) -> None:
    due = datetime.now(UTC) - timedelta(hours=12)
    write_rows(course, rules=RULES.replace("2020-10-11 23:59", f"{due:%Y-%m-%d %H:%M}"))
    for student, day in (("ida", 1), ("ben", 4)):
        submit(course, student, "ps1", day)
    run_grader(course, "ps1")
    notice = waiting_notice(Term(course, ["ida"]), "ps2")
    assert notice == waiting_notice(Term(course), "ps2")
    assert ("cy" in notice, "ben" in notice) == (True, False)


def test_a_command_reads_only_the_work_that_its_result_depends_on(course: Course, read_notebooks) -> None:
    for student in STUDENTS:
        submit(course, student, "ps1", 2 if student == "ben" else 1)
        submit(course, student, "ps2", 11)
    run_grader(course, *LABS)

    def read_by(*arguments: str) -> list[tuple[str, str]]:
        read_notebooks.clear()
        ds101(course.root, *arguments)
        return sorted(read_notebooks)

    assert read_by("feedback", "ps2", "--student", "IDA") == [("ps2", "ida")]
    assert read_by("feedback", "ps2", "--student", "ben") == [("ps1", "ben"), ("ps2", "ben")]
    assert read_by("export") == [(lab, student) for lab in LABS for student in sorted(STUDENTS)]
    assert read_by("export", "ps1") == [("ps1", student) for student in sorted(STUDENTS)]
