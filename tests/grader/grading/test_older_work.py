"""A file's date never decides which version counts, and old work never replaces newer work unasked."""

import time

import pytest
from grading_course import LAB
from grading_lms import NOTEBOOK, collect_files, enroll, moodle, placed, work

from autograder.grading.course import Course
from autograder.grading.lms.archives import collect
from autograder.grading.submissions.history import read_history

pytestmark = pytest.mark.grading
IDA, BEN = moodle("Ida Vogl", 803), moodle("Ben Kim", 804)
without_order = pytest.mark.parametrize("ida", [IDA, f"ida/{NOTEBOOK}"], ids=["moodle", "folder"])


@pytest.fixture
def course(course: Course) -> Course:
    enroll(course, "id,first_name,last_name,lms_user_id\nida,Ida,Vogl,5001\nben,Ben,Kim,5002\n")
    return course


@without_order
def test_a_copy_of_an_older_archive_is_a_question_that_force_answers(course: Course, ida: str) -> None:
    assert collect_files(course, {ida: 1}).complete
    assert collect_files(course, {ida: 4}).complete
    outcome = collect_files(course, {ida: 1})
    assert (outcome.complete, placed(course)) == (False, {"ida": 4})
    assert "was collected before" in "".join(outcome)
    assert collect_files(course, {ida: 1}, force=True).complete
    assert collect_files(course, {ida: 1}).complete
    assert not collect_files(course, {ida: 4}).complete
    assert placed(course) == {"ida": 1}


def test_an_unpacked_archive_is_recognized_after_its_notebook_was_saved_again(course: Course) -> None:
    collect_files(course, {IDA: 1})
    collect_files(course, {IDA: 4})
    path = course.root / "unpacked" / IDA
    path.parent.mkdir(parents=True)
    path.write_bytes(work(1) + b"\n")
    assert not collect(course, LAB, course.root / "unpacked").complete
    assert placed(course) == {"ida": 4}


def test_old_work_is_recognized_after_the_instructor_has_repaired_it(course: Course) -> None:
    collect_files(course, {IDA: b"{"})
    (course.folder("submitted") / "ida" / LAB / NOTEBOOK).write_bytes(work(1))
    collect_files(course, {IDA: 4})
    assert not collect_files(course, {IDA: b"{"}).complete
    assert placed(course) == {"ida": 4}


def test_a_student_who_returns_to_earlier_work_does_not_hold_up_the_others(course: Course) -> None:
    collect_files(course, {IDA: 1, BEN: 1})
    collect_files(course, {IDA: 2, BEN: 1})
    assert not collect_files(course, {IDA: 1, BEN: 3}).complete
    assert placed(course) == {"ida": 2, "ben": 3}


def test_a_new_attachment_id_shows_that_a_student_returned_to_earlier_work(course: Course) -> None:
    for attachment, score in enumerate([1, 4, 1], start=70):
        assert collect_files(course, {f"voglida_5001_{attachment}_{NOTEBOOK}": score}).complete
    assert placed(course) == {"ida": 1}


@without_order
def test_an_earlier_date_raises_a_question_about_work_that_was_never_collected(course: Course, ida: str) -> None:
    collect_files(course, {ida: 2})
    collect_files(course, {ida: 4})
    outcome = collect_files(course, {ida: 1}, saved=time.time() - 3600)
    assert "may be outdated" in "".join(outcome)
    oldest = next(iter(read_history(course, "ida", LAB).versions))
    assert (course.folder("submitted") / oldest / LAB / NOTEBOOK).read_bytes() == work(1)
    assert not collect_files(course, {ida: 1}).complete
    assert placed(course) == {"ida": 4}
    assert collect_files(course, {ida: 1}, saved=time.time() - 3600, force=True).complete
    assert placed(course) == {"ida": 1}


@without_order
def test_an_older_download_that_changes_nothing_asks_nothing(course: Course, ida: str) -> None:
    collect_files(course, {ida: 4})
    assert collect_files(course, {ida: 4}, saved=time.time() - 3600).complete


def test_an_anonymous_archive_does_not_hide_a_name_that_is_known(course: Course) -> None:
    for name in ("Participant", "Ida Vogl", "Participant"):
        collect_files(course, {moodle(name, 803): 4})
    assert placed(course) == {"ida": 4}
