"""Submissions reach the right students, in whatever order class lists and archives arrive."""

import shutil
import sqlite3
import time
from contextlib import closing, suppress
from itertools import permutations

import pytest
from grading_course import LAB, scores
from grading_lms import (
    CANVAS_GRADEBOOK,
    MOODLE_GRADEBOOK,
    NOTEBOOK,
    WORKSHEET,
    collect_files,
    column,
    enroll,
    exported,
    grade,
    moodle,
    placed,
    work,
)
from nbgrader.api import Gradebook

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.archives import collect
from autograder.grading.lms.import_guards import RepeatedImportError
from autograder.grading.lms.placement import Outcome
from tests.project.compatibility.archives import record_of

pytestmark = pytest.mark.grading
HEADER = "id,last_name,first_name,email,lms_user_id\n"
CANVAS_ARCHIVE = {
    f"voglida_5001_70001_{NOTEBOOK}": 1, f"kimben_5003_70002_{LAB}-1.ipynb": 2,
    f"liwei_5031_70003_{NOTEBOOK}": 3, f"weili_5032_70004_{NOTEBOOK}": 4,
}  # fmt: skip
MOODLE_ARCHIVE = {moodle("Tom Reyes", 802): 4, moodle("Ben Kim", 811): 1, moodle("Ben Kim", 812): 2}
TWO_KIMS = {moodle("Ben Kim", 811): 1, moodle("Ben Kim", 812): 2}


def student_ids(course: Course) -> list[str]:
    with open_directory(course) as directory:
        return sorted(directory.students)


def put(course: Course, student: str, score: int) -> None:
    """Write a submission directly into `submitted/`."""
    path = course.folder("submitted") / student / LAB / NOTEBOOK
    path.parent.mkdir(parents=True)
    path.write_bytes(work(score))


@pytest.mark.extended
def test_a_canvas_class_that_is_listed_after_grading_gets_an_importable_file(course: Course) -> None:
    assert collect_files(course, CANVAS_ARCHIVE).complete
    grade(course)
    assert enroll(course, CANVAS_GRADEBOOK).complete
    assert collect_files(course, CANVAS_ARCHIVE).complete
    assert enroll(course, CANVAS_GRADEBOOK).complete
    outcome = Outcome()
    rows = exported(course, "canvas", outcome)
    assert list(rows[0]) == ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", f"{LAB} (88123)"]
    assert column(rows, "ID", f"{LAB} (88123)") == {"5001": "1", "5003": "2", "5031": "3", "5032": "4"}
    assert outcome == []
    assert student_ids(course) == ["bkim", "bkim2", "ivogl", "lwei", "wli"]
    assert "4 already graded" in grade(course)


@pytest.mark.extended
def test_a_moodle_class_that_is_listed_after_grading_gets_importable_files(course: Course) -> None:
    (course.root / "deadlines.csv").write_text(
        "lab,due,tz,percent_per_day\nlab01,2026-10-12 23:59,Asia/Tokyo,10\n", encoding="utf-8"
    )
    saved = time.time()
    collect_files(course, MOODLE_ARCHIVE, saved=saved)
    grade(course)
    enroll(course, MOODLE_GRADEBOOK)
    enroll(course, WORKSHEET, saved=saved)
    rows = exported(course, "moodle")
    assert column(rows, "Email address", LAB) == {
        "tom@example.edu": "2.8", "bkim1@example.edu": "2", "bkim2@example.edu": "1",
    }  # fmt: skip
    assert {row["ID number"] for row in rows} == {""}  # Ida has no value in this column, so it must not be used.
    rows = exported(course, "moodle-worksheet")
    assert "Last modified (grade)" in rows[0]
    assert column(rows, "Identifier", "Grade") == {
        "Participant 802": "2.8", "Participant 811": "1", "Participant 812": "2",
    }  # fmt: skip


@pytest.mark.extended
@pytest.mark.in_ci("order0", "order3", "order4")  # Each import comes first, second and last once.
@pytest.mark.parametrize("order", list(permutations(range(3))))
def test_the_order_and_repetition_of_imports_do_not_matter(course: Course, order: tuple[int, ...]) -> None:
    steps = [
        lambda: enroll(course, HEADER + "k1,Kim,Ben,bkim1@example.edu,\nk2,Kim,Ben,BKim2@example.edu,\n"),
        lambda: enroll(course, WORKSHEET),
        lambda: collect_files(course, MOODLE_ARCHIVE),
    ]
    for index in order:
        steps[index]()
    with suppress(RepeatedImportError):  # The shorter list would drop the worksheet's other students.
        steps[order[0]]()
    assert placed(course) == {"k1": 2, "k2": 1, "tom": 4}
    assert student_ids(course) == ["ida", "k1", "k2", "tom"]


def test_two_canvas_ids_are_never_merged(course: Course) -> None:
    enroll(course, HEADER + "wli,Li,Wei,wli@example.edu,5031\n")
    outcome = collect_files(
        course, {f"liwei_5031_1_{NOTEBOOK}": 4, f"weili_5032_2_{NOTEBOOK}": 1, f"liwei_5033_3_{NOTEBOOK}": 2}
    )
    assert placed(course) == {"wli": 4, "weili": 1, "liwei 5033": 2}
    assert sum("is not on the class list" in line for line in outcome) == 2
    with pytest.raises(CourseError, match="wli has the ID 5031"):
        collect(course, LAB, None, ["5032=wli"])


@pytest.mark.extended
def test_an_ambiguous_name_is_kept_and_reported_until_the_instructor_decides(course: Course) -> None:
    enroll(course, MOODLE_GRADEBOOK)
    outcome = collect_files(course, TWO_KIMS)
    assert not outcome.complete
    assert outcome[-2].count("bkim1 or bkim2  Several uploads have this name.") == 2
    assert "`ds101 collect lab01 --match 811=STUDENT`" in outcome[-1]
    grade(course)
    with Gradebook(course.db_url) as book:
        book.find_grade("reflection-limit", LAB, LAB, "Ben Kim 811").manual_score = 2.0
        book.db.commit()
    outcome = Outcome()
    assert exported(course, "moodle", outcome) == []
    assert not outcome.complete
    assert [line.split(" is ")[0] for line in outcome[:2]] == [f"Left out of {LAB}: Ben Kim {n}" for n in (811, 812)]

    for first, second in (("bkim1", "bkim2"), ("bkim2", "bkim1")):  # The second answer corrects the first.
        assert collect(course, LAB, None, [f"811={first}", f"812={second}@example.edu"]).complete
        assert collect_files(course, TWO_KIMS).complete
        assert column(exported(course), "student", "lab01_final") == {first: "3", second: "2", "ida": "", "tom": ""}
        assert scores(course)[first, "reflection-limit"][1] == 2.0
        assert sorted(path.name for path in course.folder("autograded").iterdir()) == ["bkim1", "bkim2"]


def test_one_student_cannot_be_given_two_submissions(course: Course) -> None:
    enroll(course, MOODLE_GRADEBOOK)
    assert not collect_files(course, TWO_KIMS, "811=bkim1", "812=bkim1").complete
    assert placed(course) == {"Ben Kim 811": 1, "Ben Kim 812": 2}


def test_a_match_by_name_is_withdrawn_when_a_namesake_appears(course: Course) -> None:
    enroll(course, HEADER + "bkim1,Kim,Ben,,\n")
    collect_files(course, {moodle("Ben Kim", 811): 1})
    assert placed(course) == {"bkim1": 1}
    assert not collect_files(course, TWO_KIMS).complete
    assert placed(course) == {"Ben Kim 811": 1, "Ben Kim 812": 2}
    assert collect(course, LAB, None, ["811=", "812=bkim1"]).complete
    assert placed(course) == {"Ben Kim 811": 1, "bkim1": 2}


@pytest.mark.parametrize("name", ["Lee Maria", "María Lee", "Anna-Maria Lee"])
def test_a_similar_name_is_not_matched_without_confirmation(course: Course, name: str) -> None:
    enroll(course, HEADER + "mlee,Lee,Maria,,\n")
    assert "  mlee  " in collect_files(course, {moodle(name, 1): 1}, yes=name != "Lee Maria")[-2]
    assert placed(course) == {name: 1}


def test_a_match_survives_a_change_of_name_and_of_id(course: Course) -> None:
    enroll(course, HEADER + "ivogl,Vogl,Ida,,77\n")
    collect_files(course, {moodle("Ida Vogl", 1): 3})
    assert enroll(course, HEADER + "ireyes,Reyes,Ida,,77\n").complete
    assert (placed(course), student_ids(course)) == ({"ireyes": 3}, ["ireyes"])


def test_each_member_of_a_moodle_group_gets_the_submission(course: Course) -> None:
    enroll(course, HEADER + "ida,Vogl,Ida,,\njl,O'Neil,Jean-Luc,,\ntom,Reyes,Tom,,\n")
    files = {moodle("Red-Ida Vogl", 1): 3, moodle("Red-Jean-Luc ONeil", 2): 3, moodle("Team 4-Tom Reyes", 3): 1}
    assert collect_files(course, files).complete
    assert placed(course) == {"ida": 3, "jl": 3, "tom": 1}


@pytest.mark.extended
def test_a_moodle_group_number_is_not_mistaken_for_a_participant_number(course: Course) -> None:
    collect_files(course, {moodle("Team 3", 7): 3})
    worksheet = "Identifier,Full name,Group\nParticipant 7,Eve Ng,Team 4\nParticipant 8,Ida V,Team 3\n"
    enroll(course, worksheet + "Participant 9,Tom R,Team 3\n", LAB)
    assert placed(course) == {"Ida V": 3, "Tom R": 3}
    grade(course)
    grades = column(exported(course, "moodle-worksheet"), "Identifier", "Grade")
    assert grades == {"Participant 8": "3", "Participant 9": "3"}
    collect(course, LAB, None, ["7=Ida V"])
    assert column(exported(course), "student", "lab01_final") == {"Eve Ng": "", "Ida V": "3", "Tom R": ""}


def test_canvas_group_members_are_read_from_a_group_list_and_retained(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    assert "is a group, name all its members" in collect_files(course, {f"team_3_5001_900_{NOTEBOOK}": 3})[0]
    groups = 'name,canvas_user_id,login_id,group_name\n"Vogl, Ida",5001,ivogl,Team 3\n"Kim, Ben",{},Team 3\n'
    enroll(course, groups.format("5002,bkim"))
    assert placed(course) == {"ivogl": 3, "bkim": 3}
    enroll(course, groups.format("5003,bkim2"))
    assert placed(course) == {"ivogl": 3, "bkim": 3}


def test_two_groups_can_exchange_members(course: Course) -> None:
    enroll(course, "id,group\na,Red\nb,Red\nc,Blue\nd,Blue\n", LAB)
    collect_files(course, {moodle("Red", 1): 1, moodle("Blue", 2): 2})
    assert enroll(course, "id,group\nb,Blue\nc,Red\n", LAB).complete
    assert placed(course) == {"a": 1, "b": 2, "c": 1, "d": 2}


def test_rows_with_different_lms_ids_are_different_students(course: Course) -> None:
    enroll(course, "```\n" + HEADER + "ab,Lee,Ada,a@example.edu,1.0\n```\n")
    assert "kept as two students" in enroll(course, HEADER + "AB,Lee,Ada,a@example.edu,2\n")[1]
    collect_files(course, {f"leeada_1_7_{NOTEBOOK}": 1, f"leeada_2_8_{NOTEBOOK}": 2})
    assert placed(course) == {"ab": 1, "AB": 2}


def test_a_folder_that_moves_keeps_its_timestamp(course: Course) -> None:
    folder = course.folder("submitted") / "ida@example.edu"
    folder.mkdir(parents=True)
    (folder / "Lab01 (1).ipynb").write_bytes(work(4))
    (folder / "timestamp.txt").write_text("2026-10-13 10:00:00 UTC", encoding="utf-8")
    (course.root / "deadlines.csv").write_text(
        "lab,due,percent_per_day\nlab01,2026-10-12 23:59 UTC,25\n", encoding="utf-8"
    )
    enroll(course, HEADER + "ida,Vogl,Ida,ida@example.edu,\n")
    grade(course)
    assert column(exported(course), "student", "lab01_final") == {"ida": "3"}
    assert not folder.exists()


@pytest.mark.extended
def test_anonymous_canvas_grades_go_to_the_students_once_their_names_are_shown(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    assert collect_files(course, {f"anon_aB3dE_70001_{NOTEBOOK}": 3, f"anon_12345_70002_{NOTEBOOK}": 1}).complete
    grade(course)
    outcome = Outcome()
    assert exported(course, "canvas", outcome) == []
    assert "anon 12345 is anonymous" in outcome[0]
    collect_files(course, {f"voglida_5001_70001_{NOTEBOOK}": 3, f"kimben_5002_70002_{NOTEBOOK}": 1})
    grades = column(exported(course), "student", "lab01_final")
    assert grades == {"ivogl": "3", "bkim": "1", "bkim2": "", "wli": "", "lwei": ""}


def test_anonymous_moodle_grades_are_exported_by_participant_number(course: Course) -> None:
    enroll(course, "Identifier,Grade\nParticipant 811,\nParticipant 812,\n")
    collect_files(course, {moodle("Participant", 811): 1, moodle("Participant", 812): 2})
    grade(course)
    grades = column(exported(course, "moodle-worksheet"), "Identifier", "Grade")
    assert grades == {"Participant 811": "1", "Participant 812": "2"}
    enroll(course, WORKSHEET)
    assert placed(course) == {"bkim2": 1, "bkim1": 2}


def test_participant_numbers_of_another_assignment_are_not_used(course: Course) -> None:
    enroll(course, WORKSHEET)
    collect_files(course, {moodle("Ida Vogl", 802): 1, moodle("Tom Reyes", 803): 2})
    assert placed(course) == {"ida": 1, "tom": 2}


@pytest.mark.extended
@pytest.mark.parametrize("list_first", [True, False])
def test_an_id_that_differs_only_in_case_is_the_same_student(course: Course, list_first: bool) -> None:
    table = HEADER + "IVogl,Vogl,Ida,ida@example.edu,\n"
    if list_first:
        enroll(course, table)
    put(course, "ivogl", 3)
    assert "No submission from" not in grade(course)
    assert column(exported(course), "student", "lab01_final") == {"ivogl": "3"}
    enroll(course, table)
    assert column(exported(course), "email", "lab01_final") == {"ida@example.edu": "3"}


def test_two_folders_of_one_student_are_both_kept(course: Course) -> None:
    put(course, "ida", 1)
    put(course, "Ida Vogl", 2)
    assert not enroll(course, HEADER + "ida,Vogl,Ida,,\n").complete
    outcome = collect(course, LAB, None, yes=True)
    assert not outcome.complete
    assert "the submission of Ida Vogl belongs to ida, who already has one" in outcome[-1]
    assert placed(course) == {"ida": 1, "Ida Vogl": 2}


def test_the_grades_in_a_format_1_gradebook_move_to_the_listed_students(course: Course) -> None:
    (course.root / "gradebook.db").unlink()
    with closing(sqlite3.connect(course.root / "gradebook.db")) as database:
        database.executescript((record_of("0.1.0") / "gradebook.sql").read_text(encoding="utf-8"))
        database.execute("UPDATE student SET lms_user_id = '5001' WHERE id = 'ada'")  # As `collect` recorded it.
        database.commit()
    shutil.copy(record_of("0.1.0") / "deadlines.csv", course.root)
    enroll(course, CANVAS_GRADEBOOK)
    grades = column(exported(course), "student", "lab01_final")
    assert (grades["ivogl"], grades["bob"], "ada" in grades) == ("21.6", "27", False)


def test_html_in_student_names_is_neutralized_for_formgrader(course: Course) -> None:
    assert "replaced < and >" in enroll(course, HEADER + 'mlee,Lee,"<img src=x onerror=f()>",,\n')[1]
    collect_files(course, {moodle('<b>"x', 1): 1}, force=True)
    with Gradebook(course.db_url) as book:
        assert {student.id: student.first_name for student in book.students} == {
            "mlee": "‹img src=x onerror=f()›", "_b__x": None,
        }  # fmt: skip


@pytest.mark.parametrize(
    ("rows", "message"),
    [
        ("<b>,,,,\n", "line 3: the id '<b>' cannot be a folder name"),
        ("../x,,,,\n", "cannot be a folder name"),
        (",Lee,,,\n", "line 3: the student has no id"),
        ("ada,Other,,,\n", 'lines 2 and 3: two different rows have the id "ada"'),
        ("bob,,,,1\n", 'two different rows have the lms_user_id "1"'),
        ("bob,,,,9.00021E+11\n", "a spreadsheet has rounded the ID"),
        ('bob,"Lee,,,\ncyd,,,,\n', "line 3: a quotation mark is never closed"),
        ('bob,"Lee,,,\ncyd,Ng",,,\n', "line 3: a cell spans several rows"),
    ],
)
def test_nothing_is_imported_from_an_invalid_class_list(course: Course, rows: str, message: str) -> None:
    with pytest.raises(CourseError, match=message):
        enroll(course, HEADER + "ada,Lee,Ada,,1\n" + rows)
    assert student_ids(course) == []
