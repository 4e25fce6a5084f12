"""A name only proposes a match. The instructor confirms it once, in one table."""

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from grading_course import LAB, make_course, submit
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, moodle, placed, work, zipped
from rich.console import Console
from sqlalchemy import delete

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import Submitter, open_directory
from autograder.grading.lms.archives import collect
from autograder.grading.lms.feedback_archive import write_archive
from autograder.grading.lms.missing_work import give_zeros
from autograder.grading.lms.placement import Outcome, reconcile_course

pytestmark = pytest.mark.grading
NEXT_LAB = "lab02-calls"
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\ntom,Tom,Reyes,tom@example.edu\n"
NAMESAKE = "ida2,Ida,Vogl,ida2@example.edu\n"
ROSTER = 'identifier,github_username,github_id,name\n"Vogl, Ida",owl,1,\n'
FOLDERS: dict[str, Callable[[int], str]] = {  # How the name of Ida's file starts in each week.
    "moodle": lambda week: f"Ida Vogl_{week}1_assignsubmission_file/",
    "brightspace": lambda week: f"7-{week}00 - Ida Vogl - Oct 12, 2026 1105 PM/",
    "canvas": lambda week: f"voglida_5001_{week}00_",
    "folder": lambda _: "Ida Vogl/",
    "github": lambda week: f"lab0{week}-owl/",
}


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    for folder in map(course.folder, ("source", "release")):
        (folder / NEXT_LAB).mkdir()
        shutil.copy(folder / LAB / NOTEBOOK, folder / NEXT_LAB / f"{NEXT_LAB}.ipynb")
    enroll(course, CLASS)
    return course


def next_week(course: Course, *folders: str, yes: bool = False) -> Outcome:
    path = course.root / "next.zip"
    path.write_bytes(zipped({f"{folder}{NEXT_LAB}.ipynb": work(4) for folder in folders}))
    return collect(course, NEXT_LAB, path, yes=yes)


def has_next_lab(course: Course, student: str) -> bool:
    return (course.folder("submitted") / student / NEXT_LAB).exists()


@pytest.mark.parametrize("system", FOLDERS)
def test_a_name_is_confirmed_in_the_first_week_only(course: Course, system: str) -> None:
    enroll(course, ROSTER)
    outcome = collect_files(course, {FOLDERS[system](1) + NOTEBOOK: 3}, yes=False)
    assert not outcome.complete
    assert "`ds101 collect lab01 --yes`" in outcome[-1]
    assert "ida" not in placed(course)
    assert collect(course, LAB, None, yes=True).complete
    assert placed(course) == {"ida": 3}
    enroll(course, ROSTER)
    assert next_week(course, FOLDERS[system](2)).complete
    assert has_next_lab(course, "ida")


@pytest.mark.extended
@pytest.mark.parametrize("system", ["moodle", "canvas"])
def test_an_unconfirmed_upload_is_not_published_and_causes_no_zero(course: Course, system: str) -> None:
    collect_files(course, {FOLDERS[system](1) + NOTEBOOK: 3}, yes=False)
    grade(course)
    assert exported(course, system) == []
    assert "No archive was written" in write_archive(course, LAB, system, Console(quiet=True))[-1]
    with pytest.raises(CourseError, match="No zero was given"):
        give_zeros(course, LAB)
    collect(course, LAB, None, yes=True)
    assert [row[LAB] for row in exported(course, system)] == ["3"]


@pytest.mark.parametrize("answer", [True, False])
def test_one_prompt_shows_all_questions(course: Course, answer: bool) -> None:
    enroll(course, CLASS + NAMESAKE)
    prompts = []
    files = {moodle("Ida Vogl", 11): 1, moodle("Tom Reyes", 12): 2}
    outcome = collect_files(course, files, yes=False, ask=lambda prompt: prompts.append(prompt) or answer)
    assert prompts == [
        "These uploads do not count until you decide:\n"
        "  Lab    Upload                          Student      Why\n"
        '  lab01  "Ida Vogl" (Moodle number 11)   ida or ida2  The name fits several students.\n'
        '  lab01  "Tom Reyes" (Moodle number 12)  tom          Proposed, because the name is the same.\n'
        "Accept the proposals?"
    ]
    assert not outcome.complete
    assert placed(course) == {"Ida Vogl": 1, "tom" if answer else "Tom Reyes": 2}


def test_a_later_week_asks_only_about_new_names(course: Course) -> None:
    collect_files(course, {moodle("Ida V", 11): 1}, "11=ida")
    table = next_week(course, moodle("Ida V", 21, ""), moodle("Tom Reyes", 22, ""))[-2]
    assert ("Tom Reyes" in table, "Ida" in table, has_next_lab(course, "ida")) == (True, False, True)


@pytest.mark.parametrize("cause", ["listed", "listed afterward", "in this archive", "in the last archive", "rejected"])
def test_a_name_that_two_people_have_is_not_carried_over_or_proposed(course: Course, cause: str) -> None:
    files = {moodle("Ida Vogl", 11): 1} | ({moodle("Ida Vogl", 12): 2} if cause == "in the last archive" else {})
    collect_files(course, files, "11=" if cause == "rejected" else "11=ida")
    if cause == "listed":
        enroll(course, CLASS + NAMESAKE)
    numbers = (21, 22) if cause == "in this archive" else (21,)
    outcome = next_week(course, *(moodle("Ida Vogl", number, "") for number in numbers), yes=True)
    if cause == "listed afterward":
        outcome = enroll(course, CLASS + NAMESAKE)
    assert not outcome.complete
    assert not has_next_lab(course, "ida")
    assert ("ida" in placed(course)) == (cause != "rejected")


@pytest.mark.extended
def test_a_namesake_who_enrolls_later_does_not_reopen_a_graded_lab(course: Course) -> None:
    next_week(course, moodle("Ida Vogl", 21, ""), yes=True)
    collect_files(course, {moodle("Ida Vogl", 11): 3}, yes=False)
    grade(course)
    assert enroll(course, CLASS + NAMESAKE).complete
    assert (placed(course), has_next_lab(course, "ida")) == ({"ida": 3}, True)


def test_an_answer_settles_the_order_of_a_name(course: Course) -> None:
    enroll(course, CLASS + "wli,Wei,Li,\nlwei,Li,Wei,\n")
    assert not collect_files(course, {moodle("Wei Li", 11): 1}).complete
    collect(course, LAB, None, ["11=lwei"])
    assert next_week(course, moodle("Wei Li", 21, "")).complete
    assert has_next_lab(course, "lwei")


def test_a_worksheet_overrules_an_accepted_proposal(course: Course) -> None:
    collect_files(course, {moodle("Ida Vogl", 11): 3})
    enroll(course, "Identifier,Full name,Email address\nParticipant 11,Ida Vogl,ida2@example.edu\n", LAB)
    assert placed(course) == {"ida2": 3}


def test_a_student_whose_id_is_their_name_is_also_confirmed(course: Course) -> None:
    collect_files(course, {moodle("Eve Ng", 11): 3}, force=True)
    assert not enroll(course, "First name,Last name,ID number\nEve,Ng,900\n").complete
    assert placed(course) == {"Eve Ng 11": 3}
    collect(course, LAB, None, yes=True)
    assert placed(course) == {"Eve Ng": 3}


def test_a_folder_that_was_made_by_hand_under_a_name_is_a_proposal(course: Course) -> None:
    submit(course, "Ida Vogl", notebook=work(3))
    assert not reconcile_course(course).complete
    assert placed(course) == {"Ida Vogl": 3}
    assert collect(course, LAB, None, yes=True).complete
    assert placed(course) == {"ida": 3}


def test_the_matches_of_an_earlier_release_stay_without_a_question(course: Course) -> None:
    collect_files(course, {moodle("Ida Vogl", 11): 3})
    with open_directory(course) as directory:
        directory.session.execute(delete(Submitter))
    assert reconcile_course(course) == []
    assert collect_files(course, {moodle("Ida Vogl", 11): 3}, yes=False).complete
    assert placed(course) == {"ida": 3}
