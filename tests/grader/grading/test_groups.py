"""A group is graded once, every member gets the result, and contradictions are reported."""

import io
import json
from pathlib import Path

import nbformat
import pytest
from grading_course import (
    LAB,
    ROOT,
    calls,
    make_course,
    recorded,
    released,
    run,
    scores,
    solved,
    submit,
    use_formgrader,
)
from grading_lms import CANVAS_GRADEBOOK, NOTEBOOK, collect_files, column, enroll, exported, grade, moodle, placed, work
from rich.console import Console

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.groups import read_partners
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.archives import collect
from autograder.grading.lms.group_lists import import_groups, read_groups
from autograder.grading.lms.placement import Outcome, reconcile_course
from autograder.grading.reports.answers import write_answers
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.report import write_report

pytestmark = [pytest.mark.grading, pytest.mark.extended]
GROUPS = "group,student\nRed,ivogl\nRed,bkim\nRed,wli\nBlue,lwei\n"
RED = ("bkim", "ivogl", "wli")


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    enroll(course, CANVAS_GRADEBOOK)
    return course


def declare(course: Course, table: str = GROUPS, lab: str = "") -> Outcome:
    (course.root / "groups.csv").write_text(table, encoding="utf-8")
    return import_groups(course, course.root / "groups.csv", lab)


@pytest.mark.parametrize(
    "entry",
    [
        f"voglida_5001_900_{NOTEBOOK}",
        f"red_5001_900_{NOTEBOOK}",
        moodle("Ida Vogl", 7),
        moodle("Red", 7),
        f"Lab 1_Red_attempt_2026-10-12-09-00-00_{NOTEBOOK}",
        f"all/Red/{NOTEBOOK}",
        f"all/ivogl/{NOTEBOOK}",
    ],
)
def test_one_upload_counts_for_the_current_members(course: Course, entry: str) -> None:
    declare(course)
    assert collect_files(course, {entry: 3}).complete
    assert placed(course) == dict.fromkeys(RED, 3)
    assert declare(course, GROUPS.replace("Red,wli", "Red,bkim2"), LAB).complete
    assert placed(course) == dict.fromkeys(("bkim", "bkim2", "ivogl"), 3)


def test_a_group_is_run_once_and_reviewed_once(course: Course) -> None:
    source = nbformat.read(ROOT / "solutions" / LAB / NOTEBOOK, as_version=4)
    cells = [cell for cell in source.cells if cell.metadata.get("nbgrader", {}).get("solution")]
    written = next(cell.metadata.nbgrader.grade_id for cell in cells if cell.cell_type == "markdown")
    notebook = solved(
        released(), source, {cell.metadata.nbgrader.grade_id for cell in cells if cell.cell_type == "code"}
    )
    next(
        cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == written
    ).source = "Ours"
    declare(course)
    submit(course, "ivogl", notebook=notebook)
    assert run(course)[0]
    assert calls(course) == 1
    assert "shared</td>" not in write_report(course, LAB, None).read_text(encoding="utf-8")
    assert write_answers(course, LAB, None).read_text(encoding="utf-8").count("Ours") == 1

    def finals() -> set[str]:
        grades = column(exported(course), "student", "lab01_final")
        return {grades[student] for student in RED}

    use_formgrader(course, "wli", written, 1, "Well argued.")
    feedback(course, LAB, Console(file=io.StringIO()))
    for student in RED:
        assert "Well argued." in (course.folder("feedback") / student / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    (first,) = finals()
    use_formgrader(course, "bkim", written, 2)
    assert list(map(float, finals())) == [float(first) + 1]

    use_formgrader(course, "bkim", written, 0)
    use_formgrader(course, "wli", written, 1)
    for _ in range(2):
        outcome = Outcome()
        assert {row["ID"] for row in exported(course, "canvas", outcome)}.isdisjoint({"5001", "5002"})
        assert "different grades" in outcome[0]
    use_formgrader(course, "wli", written, 1)
    assert finals() == {first}
    assert run(course, students=("wli",))[0]
    assert calls(course) == 2
    assert {scores(course)[student, written][1:] for student in RED} == {(1, False)}

    submit(course, "lwei", notebook=notebook)
    run(course)
    assert "bkim+ivogl+wli and lwei" in write_report(course, LAB, None).read_text(encoding="utf-8")


def test_a_group_is_run_once_even_if_its_notebook_is_repaired(course: Course) -> None:
    notebook = released()
    cells = {name_of(cell): cell for cell in notebook.cells}
    notebook.cells.remove(cells["check-encode"])
    cells["check-decoder"].source += "\nprint('our own line')"
    notebook.cells[1].id = notebook.cells[0].id
    del notebook.cells[2]["id"]
    declare(course)
    submit(course, "ivogl", notebook=json.dumps(notebook).encode())
    assert run(course)[0]
    assert (calls(course), tuple(recorded(course))) == (1, RED)


def test_an_undecided_group_is_retried_once_for_all_members(course: Course) -> None:
    declare(course)
    submit(course, "ivogl", do="open")
    assert run(course)[0]
    assert calls(course) == 2
    assert all(grade.points is not None for student in RED for grade in recorded(course)[student].grades.values())


def test_different_uploads_by_one_group_are_reported_until_one_is_discarded(course: Course) -> None:
    files = {f"voglida_5001_900_{NOTEBOOK}": 3, f"kimben_5002_901_{NOTEBOOK}": 1}
    collect_files(course, files)
    outcome = declare(course, lab=LAB)
    assert not outcome.complete
    assert "group Red has different uploads" in outcome[-1]
    assert placed(course) == {"ivogl": 3, "bkim": 1}
    assert collect(course, LAB, None, discards=["5002"]).complete
    assert collect_files(course, files).complete
    assert work(1) in [path.read_bytes() for path in course.folder("submitted").glob(".replaced/**/*.ipynb")]
    grade(course)
    outcome = Outcome()
    grades = column(exported(course, "canvas", outcome), "ID", f"{LAB} (88123)")
    assert grades == {"5001": "3", "5002": "3", "5031": "3"}
    assert outcome.complete


def test_copies_follow_a_submission_that_was_not_collected(course: Course) -> None:
    declare(course)
    for score in (1, 2):
        submit(course, "wli", notebook=work(score))
        assert reconcile_course(course).complete
        assert placed(course) == dict.fromkeys(RED, score)
    submit(course, "bkim", notebook=work(4))
    assert "bkim and wli are in group Red, but submitted different files" in reconcile_course(course)[0]
    assert placed(course) == {"bkim": 4, "wli": 2}


@pytest.mark.parametrize("route", ["archive", "by hand"])
def test_the_groups_of_the_course_leave_collected_labs_alone(course: Course, route: str) -> None:
    if route == "archive":
        collect_files(course, {f"ivogl/{NOTEBOOK}": 3})
    else:
        submit(course, "ivogl", notebook=work(3))
    assert "groups.csv --lab lab01`" in declare(course)[-1]
    reconcile_course(course)
    assert placed(course) == {"ivogl": 3}
    declare(course, lab=LAB)
    assert placed(course) == dict.fromkeys(RED, 3)
    import_groups(course, None, LAB)
    assert placed(course) == {"ivogl": 3}


def test_a_collected_lab_keeps_the_groups_that_the_course_had(course: Course) -> None:
    declare(course)
    collect_files(course, {f"ivogl/{NOTEBOOK}": 3})
    assert "keep their groups" not in "".join(declare(course))
    assert "keep their groups" in declare(course, GROUPS.replace("Red,wli", "Red,bkim2"))[-1]
    assert "`ds101 groups --individual --lab lab01`" in import_groups(course, None)[-1]
    assert placed(course) == dict.fromkeys(RED, 3)


def test_the_copies_in_an_older_moodle_archive_form_groups(course: Course) -> None:
    names = ("Team-1-Ida Vogl", "Team-1-Wei Li", "Team-2-Li Wei")
    collect_files(course, {moodle(name, number): 3 for number, name in enumerate(names)}, "1=wli")
    assert set(read_partners(course, LAB).values()) == {("ivogl", "wli")}


def test_groups_files_are_read_in_every_layout_and_checked(course: Course) -> None:
    path = course.root / "groups.csv"
    with open_directory(course) as directory:
        for table in (
            'Team,Members\nRed,"Ida Vogl, BKIM"\n',
            "group,members\nRed,ivogl bkim\n",
            'group;member1;member2;member3\nRed;"Vogl, Ida";S2;\n',
            "name,login_id,group_name\nx,ivogl,Red\ny,bkim,red\nz,wli,\n",
        ):
            path.write_text(table, encoding="utf-8")
            assert read_groups(path, directory) == {"Red": ["ivogl", "bkim"]}
    with pytest.raises(CourseError, match=r"(?s)line 6: ivogl is in both.*line 7: there is no.*may be bkim or bkim2"):
        declare(course, GROUPS + "Blue,ivogl\nBlue,nobody\nBlue,Ben Kim\n")
    assert read_partners(course, LAB) == {}
    with pytest.raises(CourseError, match='is in both "A" and "B"'):
        enroll(course, "email,group\na@example.edu,A\na@example.edu,B\n")
