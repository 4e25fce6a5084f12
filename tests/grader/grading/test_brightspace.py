"""Brightspace's class list, archive and grade file."""

from datetime import datetime

import pytest
from grading_course import LAB
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, placed
from hypothesis import given
from hypothesis import strategies as st

from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.identity import Upload, open_directory
from autograder.grading.lms.archives import collect
from autograder.grading.lms.brightspace_names import parse_path, parse_time
from autograder.grading.lms.export import export
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.lms.matching import match_uploads

pytestmark = pytest.mark.grading
COLUMN = "Lab 1 Points Grade <Numeric MaxPoints:100 Weight:10 Category:Labs CategoryWeight:40>"
GRADEBOOK = f"""\ufeffOrgDefinedId,Username,Last Name,First Name,Email,{COLUMN},End-of-Line Indicator
#007,#ivogl,Vogl,Ida,ida@example.edu,,#
#008,#jmueller,Müller-Roth,Jörg,,,#
#009,#suryani,.,Suryani,,,#
#010,#bkim1,Kim,Ben,,,#
#011,#bkim2,Kim,Ben,,Exempt,#
"""


def attempt(number: int, name: str, time: str = "Oct 12, 2026 1105 PM", file: str = f"/{NOTEBOOK}") -> str:
    return f"{number}-77120 - {name} - {time}{file}"


@pytest.mark.parametrize(("wrapper", "separator"), [("", "/"), ("Lab 1 Download Oct 15, 2026 803 PM/", " - ")])
def test_the_last_attempt_counts_with_its_time_in_the_zone_of_the_deadline(
    course: Course, wrapper: str, separator: str
) -> None:
    (course.root / "deadlines.csv").write_text(
        "lab,due,timezone\nlab01,2026-10-12 23:59,Europe/Berlin\n", encoding="utf-8"
    )
    assert enroll(course, GRADEBOOK)[0] == "5 students, 5 new."
    file = f"{separator}lab01_2026_10_12 - final.ipynb"
    files: dict[str, int | bytes] = {
        attempt(1, "Ida Vogl", "Oct 9, 2026 912 PM", file): 1,
        attempt(1, "Ida Vogl", "Oct 12, 2026 1205 AM", file): 3,
        attempt(1, "Ida Vogl", "Oct 13, 2026 100 PM", f"{separator}notes.pdf"): b"",
        attempt(2, "Jörg Müller-Roth", file=file): 2,
        attempt(3, "Suryani .", file=file): 4,
        attempt(4, "bkim2 Ben Kim", file=file): 0,
        "index.html": b"<html></html>",
    }
    outcome = collect_files(course, {wrapper + path: content for path, content in files.items()})
    assert outcome.complete
    assert "The later attempt of 2026-10-13 13:00 was ignored" in "".join(outcome)
    assert not collect_files(course, {attempt(1, "Ida Vogl", "Oct 9, 2026 912 PM", file): 1}).complete
    assert placed(course) == {"ivogl": 3, "jmueller": 2, "suryani": 4, "bkim2": 0}
    timestamp = course.folder("submitted") / "ivogl" / LAB / "timestamp.txt"
    assert timestamp.read_text(encoding="utf-8") == "2026-10-11 22:05:00 UTC\n"


def test_equal_names_are_never_guessed(course: Course) -> None:
    enroll(course, GRADEBOOK)
    assert not collect_files(course, {attempt(4, "Ben Kim"): 1, attempt(5, "Ben Kim"): 2}).complete
    assert placed(course) == {"Ben Kim 4": 1, "Ben Kim 5": 2}
    assert collect(course, LAB, None, ["5=bkim1", "4=bkim2"]).complete
    assert placed(course) == {"bkim2": 1, "bkim1": 2}
    with open_directory(course) as directory:
        directory.uploads.append(in_next_lab := Upload("lab02", "Brightspace", "4", "Ben Kim"))
        assert match_uploads(directory)[in_next_lab].owners == ("bkim2",)


def test_swapped_answers_can_be_corrected_one_at_a_time(course: Course) -> None:
    enroll(course, GRADEBOOK)
    collect_files(course, {attempt(4, "Ben Kim"): 1, attempt(5, "Ben Kim"): 2}, "4=bkim2", "5=bkim1")
    assert "Correct a wrong match with --match." in collect(course, LAB, None, ["4=bkim1"])[-1]
    assert collect(course, LAB, None, ["5=bkim2"]).complete
    assert placed(course) == {"bkim1": 1, "bkim2": 2}


@pytest.fixture
def next_lab(course: Course) -> Course:
    """Return the course after Ida Vogl, whose number is 1, has submitted another lab."""
    enroll(course, GRADEBOOK)
    with open_directory(course) as directory:
        directory.session.add(Upload("lab00", "Brightspace", "1", "Ida Vogl", owners=["ivogl"]))
    return course


@pytest.mark.parametrize("is_answered", [False, True])
def test_a_newcomer_is_not_taken_for_a_namesake_who_has_another_number(next_lab: Course, is_answered: bool) -> None:
    if is_answered:
        collect(next_lab, "lab00", None, ["1=ivogl"])
    assert not collect_files(next_lab, {attempt(9, "Ida Vogl"): 3}).complete
    assert placed(next_lab) == {"Ida Vogl 9": 3}
    assert collect(next_lab, LAB, None, ["9="]).complete
    with open_directory(next_lab) as directory:
        assert directory.upload_of("lab00", "ivogl")


def test_namesakes_keep_their_own_folders_without_a_class_list(course: Course) -> None:
    with open_directory(course) as directory:
        directory.session.add(Upload("lab00", "Brightspace", "1", "Ida Vogl", owners=["Ida Vogl"]))
    collect_files(course, {attempt(9, "Ida Vogl"): 3})
    collect_files(course, {attempt(1, "Ida Vogl"): 2})
    assert placed(course) == {"Ida Vogl": 2, "Ida Vogl 9": 3}


@pytest.mark.parametrize(("number", "name"), [(1, "Ida Vogl"), (70, "Team 3 - Ida Vogl")])
def test_a_student_keeps_their_number_and_may_submit_under_a_groups(next_lab: Course, number: int, name: str) -> None:
    assert collect_files(next_lab, {attempt(number, name): 3}).complete
    assert placed(next_lab) == {"ivogl": 3}


@pytest.mark.parametrize("names", [("Vogl Ida", "Müller-Roth Jörg"), ("Vogl, Ida", "008 - Jörg Müller-Roth")])
def test_a_site_may_show_names_in_another_form(course: Course, names: tuple[str, str]) -> None:
    enroll(course, GRADEBOOK)
    assert collect_files(course, {attempt(score, name): score for score, name in enumerate(names)}).complete
    assert placed(course) == {"ivogl": 0, "jmueller": 1}


def test_the_last_attempt_of_any_member_counts_for_a_group(course: Course) -> None:
    enroll(course, GRADEBOOK)
    files = {
        attempt(9, "Fall 2026 - Red - Ida Vogl", "Oct 11, 2026 900 AM"): 1,
        attempt(9, "Fall 2026 - Red - Suryani"): 3,
    }
    assert "import its members" in collect_files(course, files)[0]
    (course.root / "groups.csv").write_text(
        "group,student\nFall 2026 - Red,ivogl\nFall 2026 - Red,suryani\n", encoding="utf-8"
    )
    assert import_groups(course, course.root / "groups.csv", LAB).complete
    assert placed(course) == {"ivogl": 3, "suryani": 3}


def test_a_time_that_cannot_be_read_is_an_error(course: Course) -> None:
    for time in ("12 Hydref 2026 2305", "10-11-2026 2305"):
        with pytest.raises(CourseError, match=f'time "{time}"'):
            collect_files(course, {attempt(1, "Ida Vogl", time): 1})
    assert placed(course) == {}


@pytest.mark.extended
def test_the_grade_file_has_the_keys_and_the_column_of_the_gradebook(course: Course) -> None:
    collect_files(course, {attempt(1, "Ida Vogl"): 3})
    enroll(course, GRADEBOOK)
    collect(course, LAB, None, yes=True)
    grade(course)
    lines = export(course, "lab01", "brightspace").splitlines()
    assert lines[0] == f"OrgDefinedId,Username,{COLUMN},End-of-Line Indicator"
    assert lines[1:] == ["#007,#ivogl,8.33,#"]
    assert export(course, "lab01", "brightspace", scale=True) == export(course, "lab01", "brightspace", out_of=100)
    assert enroll(course, "\n".join(lines))[0] == "1 student, 0 new."


@pytest.mark.extended
@pytest.mark.parametrize("key", ["OrgDefinedId", "ORGDEFINEDID", "Username"])
def test_either_key_is_enough_and_keeps_namesakes_in_two_sections_apart(course: Course, key: str) -> None:
    header = f"{key},Last Name,First Name,End-of-Line Indicator\n"
    enroll(course, f"{header}#01,Kim,Ben,#\n#02,Vogl,Ida,#\n")
    assert enroll(course, f"{header}#03,Kim,Ben,#\n") == ["1 student, 1 new."]
    assert enroll(course, f"{header}#01,Kim,Ben,#\n#02,Roth,Ida,#\n") == ["2 students, 0 new."]
    collect_files(course, {attempt(1, "Ida Roth"): 3})
    grade(course)
    assert [list(row.values()) for row in exported(course, "brightspace")] == [["#02", "3", "#"]]
    assert [row["last_name"] for row in exported(course)].count("Kim") == 2


def test_a_gradebook_keeps_the_instructors_ids_and_skips_staff(course: Course) -> None:
    enroll(course, "id,email\nida,ida@example.edu\n")
    enroll(course, "OrgDefinedId,Username,Email,Role\n#1,ivogl,ida@example.edu,Learner\n#2,boss,,Instructor\n")
    with open_directory(course) as directory:
        assert list(directory.students) == ["ida"]


@pytest.mark.parametrize(
    "time",
    [
        "Oct 12, 2026 905 PM", "Oct. 12, 2026 0905\u202fp.m.", "12 October 2026 2105", "12 October, 2026 9_05 PM",
        "12 oct. 2026 21 h 05", "oct. 12 2026 21 h 05", "12. Oktober 2026 2105", "12 de octubre de 2026 905 p. m",
        "12 de  outubro de 2026 2105", "12 Ekim 2026 2105", "2026年10月12日 下午 0905", "2026년 10월 12일 오후 905",
        "2026-10-12 2105", "12.10.2026 21.05", "Oct 12, 2026 905 PM (1)",
    ],
)  # fmt: skip
def test_times_are_read_in_many_locales(time: str) -> None:
    assert parse_time(time) == datetime(2026, 10, 12, 21, 5)


words = st.lists(st.sampled_from(["a", " b", "-", "ö", "7", " - c", " - Fall 2026", ", d"]), min_size=1).map("".join)


@given(words, st.datetimes(datetime(2000, 1, 1), datetime(2099, 1, 1)), st.sampled_from(["/", " - "]), words)
def test_a_file_name_cannot_change_the_student_or_the_time(
    name: str, moment: datetime, separator: str, file: str
) -> None:
    time = f"{moment:%b} {moment.day}, {moment.year} {moment.hour % 12 or 12}{moment:%M %p}"
    file = f"x{file} - Jan 1, 2001 100 AM - {file}.ipynb"
    assert parse_path(f"all/{attempt(41, f'A{name}', time, separator + file)}") == (
        "all/",
        "41",
        f"A{name}",
        time,
        file,
    )
    assert parse_time(time) == moment.replace(second=0, microsecond=0)


@pytest.mark.extended
@given(st.text())
def test_any_name_is_parsed_or_rejected(text: str) -> None:
    name = parse_path(f"1-2 - Ida - {text} 2026 {text}/a")
    assert name is None or parse_time(name.time) is None or "2026" in name.time
