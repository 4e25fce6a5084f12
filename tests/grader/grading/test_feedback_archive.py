"""Feedback archives reach the right students. The tests read file names by the rules of each LMS's importer."""

import io
import re
import shutil
from collections.abc import Sequence
from pathlib import Path
from zipfile import ZipFile

import pytest
import typer
from grading_course import LAB, submit
from grading_lms import (
    CANVAS_GRADEBOOK,
    MOODLE_GRADEBOOK,
    NOTEBOOK,
    WORKSHEET,
    collect_files,
    enroll,
    grade,
    moodle,
    work,
)
from nbgrader.api import Gradebook
from rich.console import Console

from autograder import commands
from autograder.grading.course import Course, CourseError
from autograder.grading.files.folders import FolderError
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.feedback_archive import write_archive
from autograder.grading.lms.feedback_names import RECIPIENTS
from autograder.grading.submissions.submission_files import submissions

pytestmark = [pytest.mark.grading, pytest.mark.extended, pytest.mark.timeout(300)]


def address(system: str, name: str) -> str:
    """Return Moodle's participant or group number, or Canvas's USER/ATTACHMENT."""
    assert re.fullmatch(r"[a-z][\w-]*\.html", name, re.ASCII)
    parts = name.split("_")
    if system == "moodle":
        assert (parts[2:4], len(parts)) == (["assignsubmission", "file"], 5)
        return parts[1]
    assert not parts[-1].startswith("link")
    return "/".join(parts[1:3] if parts[0] == "anon" else [part for part in parts if part.isdigit()][:2])


def addressed(course: Course, system: str) -> tuple[dict[str, list[str]], set[str]]:
    """Return the students by address, and those who have none, without grading."""
    with open_directory(course) as directory:
        recipients = RECIPIENTS[system](directory, LAB, submissions(course.folder("submitted"), LAB))
    return {address(system, name): students for name, students in recipients.files.items()}, set(recipients.unreachable)


def delivered(course: Course, system: str, students: Sequence[str] = ()) -> tuple[dict[str, float], str]:
    """Write an archive, and return the score on the page for each address, and the messages."""
    path = course.root / "out.zip"
    path.unlink(missing_ok=True)
    outcome = write_archive(course, "lab01", system, Console(file=io.StringIO()), path, students)
    assert outcome.complete == (path.exists() and not any(line.startswith("Left out") for line in outcome))
    scores = {}
    if path.exists():
        with ZipFile(path) as archive:
            for name in archive.namelist():
                (score,) = re.findall(r"Your grade: ([\d.]+)", archive.read(name).decode())
                scores[address(system, name)] = float(score)
    return scores, "\n".join(outcome)


def test_a_moodle_group_assignment_uses_group_numbers_and_never_participant_numbers(course: Course) -> None:
    enroll(course, MOODLE_GRADEBOOK)
    files = {moodle("Team 3", 811): 1, moodle("Team Ben Kim", 802): 2, moodle("Team-Ben Kim", 803): 3}
    collect_files(course, files, "811=ida,tom", "802=bkim1", "803=bkim2")
    expected = {"811": ["ida", "tom"], "802": ["bkim1"], "803": ["bkim2"]}
    assert addressed(course, "moodle") == (expected, set())
    enroll(course, WORKSHEET + '"Participant 813","Eve Ng",eve@example.edu,,36.00,-\n', LAB)
    submit(course, "eve")
    assert addressed(course, "moodle") == (expected, {"eve"})


def test_a_moodle_group_gets_one_page_unless_a_match_contradicts_the_worksheet(course: Course) -> None:
    rows = (
        ("13", "Ida Vogl", "Owls"),
        ("14", "Tom Reyes", "Owls"),
        ("15", "Ben Kim", "Elks"),
        ("16", "Wei Li", "Yaks"),
    )
    lines = "".join(f"Participant {number},{name},{name[:3].lower()}@x.edu,{group}\n" for number, name, group in rows)
    enroll(course, f"Identifier,Full name,Email address,Group\n{lines}", LAB)
    collect_files(course, {moodle("Owls", 12): 1, moodle("Elks", 13): 2}, "13=wei")
    grade(course)
    scores, messages = delivered(course, "moodle")
    assert scores == {"12": 1}
    assert "wei. The students who share the upload" in messages


def test_moodle_uploads_that_are_known_to_be_personal_go_back_to_their_numbers(course: Course) -> None:
    enroll(course, MOODLE_GRADEBOOK + "伟,李,,,li_2@example.edu,-\n")
    names = {
        801: "伟 李",
        802: "Team 3-Tom Reyes",
        803: "Team 3-Ida Vogl",
        811: "Ben Kim",
        820: "Participant",
        7: "Owls",
    }
    collect_files(course, {moodle(name, number): 1 for number, name in names.items()})
    assert addressed(course, "moodle") == (
        {"801": ["li_2"], "802": ["tom"], "803": ["ida"], "811": ["Ben Kim"], "820": ["Participant 820"]},
        {"Owls"},
    )


def test_a_partner_never_gets_the_number_of_the_member_who_submitted(course: Course) -> None:
    enroll(course, MOODLE_GRADEBOOK)
    collect_files(course, {moodle("Tom Reyes", 802): 1}, "802=ida,tom")
    assert addressed(course, "moodle") == ({"802": ["tom"]}, {"ida"})


def test_a_match_that_contradicts_the_worksheet_is_reported(course: Course) -> None:
    enroll(course, WORKSHEET, LAB)
    collect_files(course, {moodle("Ben Kim", 811): 1, moodle("Ida Vogl", 803): 2}, "811=bkim1")
    assert addressed(course, "moodle") == ({"803": ["ida"]}, {"bkim1"})


def test_canvas_names_have_the_user_and_the_newest_attachment(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    collect_files(course, {f"voglida_5001_70_{NOTEBOOK}": 1})
    files = {
        f"voglida_LATE_5001_90_{NOTEBOOK}": 2, f"team_3_5002_71_{NOTEBOOK}": 1, f"李伟_5031_72_{NOTEBOOK}": 1,
        f"anon_aB3dE_73_{NOTEBOOK}": 1, "weili_5032_text.html": b"text", f"who_6001_7400_1_{NOTEBOOK}": 1,
    }  # fmt: skip
    collect_files(course, files, "5002=bkim,bkim2")
    collect_files(course, {f"voglida_5001_70_{NOTEBOOK}": 1})  # This outdated upload is refused.
    assert addressed(course, "canvas") == (
        {"5001/90": ["ivogl"], "5002/71": ["bkim", "bkim2"], "5031/72": ["wli"], "aB3dE/73": ["anon aB3dE"]},
        {"lwei", "who"},
    )
    assert addressed(course, "moodle")[0] == {}


def test_a_submission_without_a_record_can_be_returned_after_collecting_it_again(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    folder = course.folder("submitted") / "ivogl" / LAB
    folder.mkdir(parents=True)
    (folder / NOTEBOOK).write_bytes(work(3))
    grade(course)
    assert addressed(course, "canvas") == ({}, {"ivogl"})
    collect_files(course, {f"voglida_5001_70_{NOTEBOOK}": 3})
    assert delivered(course, "canvas")[0] == {"5001/70": 3}
    with pytest.raises(FolderError, match=r"Cannot write .*missing"):
        write_archive(course, "lab01", "canvas", Console(file=io.StringIO()), course.root / "missing" / "a.zip")


def test_only_current_and_final_pages_are_returned(course: Course) -> None:
    names = ["Done", "Held", "Edited", "Replaced", "Lost"]
    enroll(course, "id,last_name\n" + "".join(f"{name.lower()},{name}\n" for name in names))
    collect_files(course, {moodle(name, 800 + score): score for score, name in enumerate(names)})
    grade(course)
    leftover = course.folder("feedback") / "lost" / LAB / f"{LAB}.html"
    leftover.parent.mkdir(parents=True)
    leftover.write_text("A page from an earlier run.", encoding="utf-8")
    with Gradebook(course.db_url) as book:
        book.find_grade("reflection-limit", LAB, LAB, "done").manual_score = 1.5
        book.find_grade("reflection-limit", LAB, LAB, "held").needs_manual_grade = True
        book.db.commit()
    (course.folder("submitted") / "edited" / LAB / NOTEBOOK).write_bytes(work(0))
    collect_files(course, {moodle("Replaced", 803): 1})
    shutil.rmtree(course.folder("autograded") / "lost")
    scores, messages = delivered(course, "moodle")
    assert scores == {"800": 1.5}
    for message in (
        "held. The grade is not final",
        "edited. The grade is not final. The grade is stale",
        "replaced. The grade is not final",
    ):
        assert message in messages
    assert "lost. The page could not be generated" in messages


def test_a_canvas_group_gets_one_page_unless_its_members_have_different_results(course: Course) -> None:
    enroll(course, CANVAS_GRADEBOOK)
    collect_files(course, {f"owls_5002_71_{NOTEBOOK}": 4, f"voglida_5001_70_{NOTEBOOK}": 1}, "5002=bkim,wli")
    for student in ("bkim", "wli"):
        (course.folder("submitted") / student / LAB / "timestamp.txt").write_text(
            "2026-10-13 10:00:00 UTC", encoding="utf-8"
        )
    grade(course)
    rule = "lab,student,due,percent_per_day\nlab01,,2026-10-12 23:59 UTC,25\n"
    (course.root / "deadlines.csv").write_text(rule, encoding="utf-8")
    with Gradebook(course.db_url) as book:  # This grade is entered for only one member.
        book.find_grade("reflection-limit", LAB, LAB, "wli").manual_score = 2.0
        book.db.commit()
    assert delivered(course, "canvas", ["WLI"])[0] == {"5002/71": 4.5}
    (course.root / "deadlines.csv").write_text(rule + "lab01,wli,2026-10-20,\n", encoding="utf-8")
    scores, messages = delivered(course, "canvas")
    assert scores == {"5001/70": 1}
    assert "bkim, wli. Canvas shows one page to the whole group" in messages
    with pytest.raises(CourseError, match="from 'nobody'"):
        delivered(course, "canvas", ["nobody"])


def test_invalid_options_are_rejected(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(course.root)
    with pytest.raises(CourseError, match="one of: canvas, moodle"):
        commands.feedback("lab01", "sakai")
    with pytest.raises(CourseError, match=r"ends in \.zip"):
        commands.feedback("lab01", "moodle", Path("gradebook.db"))
    with pytest.raises(typer.BadParameter, match="requires --format"):
        commands.feedback("lab01", output=Path("feedback.zip"))
