"""A penalty rests only on times that students cannot edit, and identical work keeps its first time and its grades."""

import json
import os
import re
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from grading_course import LAB, recorded, scores, submit, use_formgrader, wait_for
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, placed, work
from msgspec.structs import replace
from nbgrader.auth import Authenticator
from nbgrader.coursedir import CourseDirectory
from nbgrader.exchange import ExchangeFactory
from traitlets.config import Config

from autograder.grading.course import Course
from autograder.grading.gradebook.database import SUBMISSIONS, open_gradebook
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.next_steps import holds
from autograder.grading.submissions import time_record
from autograder.grading.submissions.attempts import read_attempt
from autograder.grading.submissions.finality import Term
from autograder.grading.submissions.submission_files import REPLACED, TIME_RECORD, TIMESTAMP, read_submission
from autograder.jobs import SUBMISSION_SECRET

pytestmark = pytest.mark.grading
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\nben1,Ben,Kim,\nben2,Ben,Kim,\n"
EARLY = "2020-01-01 00:00:00.000000 UTC"


@pytest.fixture
def course(course: Course) -> Course:
    (course.root / "exchange/ds101/inbound").mkdir(parents=True)
    (course.root / "exchange/ds101/outbound" / LAB).mkdir(parents=True)
    return course


def exchange(course: Course, action: str, student: str = "*", **settings: object) -> None:
    config = Config(course.config)
    config.merge(Config({"CourseDirectory": {"assignment_id": LAB, "student_id": student}}))
    getattr(ExchangeFactory(config=config), action)(
        coursedir=CourseDirectory(config=config),
        config=config,
        authenticator=Authenticator(config=config),
        cache=str(course.root / "cache"),
        **settings,
    ).start()


def send(course: Course, student: str, notebook: bytes, **settings: object) -> Path:
    """Submit through the exchange, and return the attempt's folder."""
    inbound, home = course.root / "exchange/ds101/inbound", course.root / "home"
    (home / LAB).mkdir(parents=True, exist_ok=True)
    (home / LAB / NOTEBOOK).write_bytes(notebook)
    before = set(inbound.iterdir())
    exchange(course, "Submit", student, assignment_dir=str(home), **settings)
    (attempt,) = set(inbound.iterdir()) - before
    return attempt


def pass_deadline(course: Course, percent_per_day: int = 50) -> None:
    """Make the lab due now, and wait until the file system's coarser clock has passed that time."""
    due = datetime.now(UTC)
    path = course.root / "deadlines.csv"
    path.write_text(f"lab,due,percent_per_day\nlab01,{due.isoformat()},{percent_per_day}\n", encoding="utf-8")
    wait_for(lambda: path.touch() or path.stat().st_ctime > due.timestamp() + 0.001)


def results(course: Course) -> dict[str, tuple[str, str]]:
    """Return each student's final grade, and whether it is held."""
    return {row["student"]: (row["lab01_final"], row["lab01_needs_person"]) for row in exported(course)}


def collect_and_grade(course: Course) -> dict[str, tuple[str, str]]:
    exchange(course, "Collect", update=True)
    grade(course)
    return results(course)


@pytest.mark.in_make_test("latest")
@pytest.mark.parametrize("first_rule", ["best", "latest"])
def test_the_best_attempt_in_the_exchange_can_count_although_it_was_never_the_latest_collected(
    course: Course, first_rule: str
) -> None:
    course.config.Ds101.submission = first_rule
    send(course, "ida", work(3))
    pass_deadline(course)
    send(course, "ida", work(4))
    exchange(course, "Collect")
    course.config.Ds101.submission = "best"
    grade(course)
    assert results(course)["ida"][0] == "3"
    assert collect_and_grade(course)["ida"][0] == "3"
    assert len(list((course.folder("submitted") / REPLACED / "ida").glob(f"*/{LAB}"))) == 1


def test_the_last_attempt_in_the_exchange_before_the_cutoff_counts(course: Course) -> None:
    send(course, "ida", work(1))
    exchange(course, "Collect")
    send(course, "ida", work(2))
    send(course, "ida", work(1))
    pass_deadline(course, 100)
    send(course, "ida", work(4))
    assert collect_and_grade(course)["ida"] == ("1", "no")


@pytest.mark.parametrize("failing", [TIME_RECORD, TIMESTAMP])
def test_repeating_collect_repairs_a_time_whose_correction_was_interrupted(course: Course, failing: str) -> None:
    attempt = send(course, "ida", work(4))
    exchange(course, "Collect")
    folder = course.folder("submitted") / "ida" / LAB
    confirmed = time_record.read_record(folder)
    time_record.write_record(folder, replace(confirmed, attempt="later", time=datetime(2999, 1, 1)))
    replace_file = time_record.replace_file

    def fail(path: Path, content: bytes) -> None:
        if path == folder / failing:
            raise KeyboardInterrupt
        replace_file(path, content)

    with patch.object(time_record, "replace_file", fail), pytest.raises(KeyboardInterrupt):
        exchange(course, "Collect", update=True)
    exchange(course, "Collect", update=True)
    assert time_record.read_record(folder) == confirmed
    assert time_record.stated_time(folder) == f"{read_attempt(attempt, LAB, []).time} UTC"


def saved_again(notebook: bytes) -> bytes:
    """Return a notebook as it is after it has been run and saved."""
    content = json.loads(notebook)
    for cell in content["cells"]:
        if cell["cell_type"] == "code":
            cell.update(execution_count=7, outputs=[{"output_type": "stream", "name": "stdout", "text": "hello"}])
    content["cells"].append({"cell_type": "code", "source": [], "metadata": {}, "outputs": [], "execution_count": None})
    return json.dumps(content).encode()


def backdate(attempt: Path, time: str = EARLY) -> None:
    """Set back every time that the owner of an attempt can."""
    (attempt / "timestamp.txt").write_text(time, encoding="utf-8")
    for path in (*attempt.iterdir(), attempt):
        os.utime(path, (0, 0))
    attempt.rename(attempt.with_name(f"{attempt.name.partition('+')[0]}+{LAB}+{time}"))


@pytest.mark.extended
def test_forged_times_are_held_until_the_instructor_settles_them(course: Course) -> None:
    edited, replaced, linked = (send(course, student, work(1)) for student in ("edited", "replaced", "linked"))
    send(course, "hidden", work(1))
    backdate(send(course, "future", work(1)), "2999-01-01 00:00:00.000000 UTC")
    send(course, "honest", work(4))
    send(course, "abroad", work(4), timezone="Asia/Tokyo")
    (linked / NOTEBOOK).unlink()
    (linked / NOTEBOOK).symlink_to(course.root / "home" / LAB / NOTEBOOK)
    pass_deadline(course)
    (edited / NOTEBOOK).write_bytes(work(4))
    (course.root / "new.ipynb").write_bytes(work(4))
    (course.root / "new.ipynb").replace(replaced / NOTEBOOK)
    (send(course, "stamp", work(4)) / "timestamp.txt").write_text(EARLY, encoding="utf-8")
    backdate(send(course, "hidden", work(4)))
    backdate(send(course, "invalid", work(4)), "soon")
    send(course, "future", work(4))
    send(course, "late", work(4), timezone="America/Los_Angeles")
    expected = dict.fromkeys(["edited", "replaced", "stamp", "hidden", "invalid"], ("2", "yes"))
    expected |= {"honest": ("4", "no"), "abroad": ("4", "no"), "late": ("2", "no"), "future": ("2", "no")}
    expected["linked"] = ("0", "yes")
    assert collect_and_grade(course) == expected
    assert "submission-times.csv" in column(exported(course), "student", "lab01_open")["stamp"]
    assert "lab01,stamp," in (course.root / "submission-times.csv").read_text(encoding="utf-8")
    warnings = holds(Term(course), LAB)
    assert re.search(rf"The grade of [\w, ]*\bstamp\b[\w, ]* in {LAB} is held", "\n".join(warnings))

    (course.folder("submitted") / "stamp" / LAB / "timestamp.txt").write_text("2020-01-01 10:00 UTC", encoding="utf-8")
    assert results(course)["stamp"] == ("2", "yes")  # The gradebook still has the old time.
    for path in (course.root / "exchange").rglob("*"):  # Changing permissions does not affect collected work.
        path.chmod(path.stat().st_mode)
    assert collect_and_grade(course) == expected | {"stamp": ("4", "no")}
    (course.root / "deadlines.csv").write_text("lab,due\n", encoding="utf-8")
    assert results(course)["edited"] == ("4", "no")


def form_group(course: Course, lab: str = "") -> None:
    (course.root / "groups.csv").write_text("group,members\nowls,ben1;ben2\n", encoding="utf-8")
    import_groups(course, course.root / "groups.csv", lab)


@pytest.mark.extended
def test_identical_work_in_the_exchange_keeps_its_time_and_its_review(course: Course) -> None:
    enroll(course, CLASS)
    form_group(course)
    send(course, "ida", work(4))
    send(course, "ben2", work(4))
    collect_and_grade(course)
    use_formgrader(course, "ida", "reflection-limit", 0)
    send(course, "uncollected", work(4))
    pass_deadline(course)
    for student in ("ida", "uncollected", "ben1"):
        send(course, student, saved_again(work(4)))
    assert collect_and_grade(course) == dict.fromkeys(["ida", "uncollected", "ben1", "ben2"], ("4", "no"))
    send(course, "ida", work(2))
    assert collect_and_grade(course)["ida"] == ("1", "yes")


def test_a_late_file_that_does_not_count_as_work_is_not_collected_with_the_earlier_time(course: Course) -> None:
    send(course, "ida", work(4))
    (course.root / "home" / LAB / ".DS_Store").write_text("Code that the notebook runs", encoding="utf-8")
    send(course, "ida", work(4))
    exchange(course, "Collect")
    enroll(course, CLASS.replace("ben2,Ben,Kim,\n", ""))
    attempts = [f"101-202 - Ben Kim - Oct {day}, 2026 900 AM" for day in (12, 13)]
    files = {f"{attempt}/{NOTEBOOK}": work(4) for attempt in attempts}
    collect_files(course, files | {f"{attempts[1]}/submission_secret.txt": b"Code that the notebook runs"})
    for student in ("ida", "ben1"):
        contents = read_submission(course.folder("submitted"), student, LAB, []).files.values()
        assert b"Code that the notebook runs" not in contents


@pytest.mark.extended
@pytest.mark.parametrize("is_graded_first", [False, True])
def test_a_member_who_gets_the_groups_earlier_time_is_graded_without_their_late_files(
    course: Course, is_graded_first: bool
) -> None:
    enroll(course, "id\nben1\nben2\n")
    send(course, "ben2", work(4))
    pass_deadline(course)
    (course.root / "home" / LAB / ".DS_Store").write_text("Code that the notebook runs", encoding="utf-8")
    attempt = send(course, "ben1", work(4))
    if is_graded_first:
        assert collect_and_grade(course)["ben1"] == ("2", "no")
    form_group(course, LAB)
    for _ in range(2):
        assert collect_and_grade(course) == dict.fromkeys(["ben1", "ben2"], ("4", "no"))
    for step in ("submitted", "autograded"):
        graded = course.folder(step) / "ben1" / LAB
        assert not (graded / ".DS_Store").exists()
        # The student needs their own secret to fetch feedback.
        assert (graded / SUBMISSION_SECRET).read_text(encoding="utf-8") == (attempt / SUBMISSION_SECRET).read_text(
            encoding="utf-8"
        )
    (replaced,) = (course.folder("submitted") / REPLACED / "ben1").iterdir()
    assert (replaced / LAB / ".DS_Store").exists()


@pytest.mark.extended
def test_a_member_whose_late_work_is_in_a_second_notebook_keeps_it_and_its_time(course: Course) -> None:
    enroll(course, "id\nben1\nben2\n")
    form_group(course)
    send(course, "ben2", work(4))
    pass_deadline(course)
    (course.root / "home" / LAB / "Copy.ipynb").write_bytes(work(2))
    send(course, "ben1", work(4))
    assert collect_and_grade(course) == {"ben1": ("2", "no"), "ben2": ("4", "no")}
    assert (course.folder("submitted") / "ben1" / LAB / "Copy.ipynb").exists()


def test_a_time_that_is_set_back_by_a_few_seconds_right_after_submitting_is_not_confirmed(course: Course) -> None:
    attempt = send(course, "ida", work(4))
    submitted = attempt.stat().st_ctime_ns
    wait_for(lambda: course.root.touch() or course.root.stat().st_ctime_ns > submitted)
    assert read_attempt(attempt, LAB, []).is_confirmed
    time = f"{datetime.now(UTC) - timedelta(seconds=5):%Y-%m-%d %H:%M:%S.%f} UTC"
    (attempt / "timestamp.txt").write_text(time, encoding="utf-8")
    renamed = attempt.rename(attempt.with_name(f"ida+{LAB}+{time}"))
    assert not read_attempt(renamed, LAB, []).is_confirmed


def blackboard(day: int, notebook: bytes) -> dict[str, bytes]:
    return {f"lab01_ida_attempt_2026-10-{day}-09-00-00_{NOTEBOOK}": notebook}


def brightspace(day: int, notebook: bytes) -> dict[str, bytes]:
    return {f"101-202 - Ida Vogl - Oct {day}, 2026 900 AM/{NOTEBOOK}": notebook}


def gradescope(day: int, notebook: bytes) -> dict[str, bytes]:
    metadata = (
        f"submission_{day}:\n  :submitters:\n  - :email: ida@example.edu\n  :created_at: 2026-10-{day} 09:00:00\n"
    )
    return {f"submission_{day}/{NOTEBOOK}": notebook, "submission_metadata.yml": metadata.encode()}


def canvas(day: int, notebook: bytes) -> dict[str, bytes]:
    return {f"voglida_{'LATE_' if day > 12 else ''}5001_700{day}_{LAB}-{day}.ipynb": notebook}


def folder(_day: int, notebook: bytes) -> dict[str, bytes]:
    return {f"lab01-ida/{NOTEBOOK}": notebook}


def set_deadline(course: Course, extensions: str = "") -> None:
    (course.root / "deadlines.csv").write_text(
        f"lab,student,due,percent_per_day\nlab01,,2026-10-12 12:00 UTC,50\n{extensions}", encoding="utf-8"
    )


@pytest.mark.in_ci("gradescope", "canvas", "folder")
@pytest.mark.extended
@pytest.mark.parametrize("layout", [blackboard, brightspace, gradescope, canvas, folder])
def test_identical_work_in_a_later_archive_changes_nothing(
    course: Course, layout: Callable[[int, bytes], dict[str, bytes]]
) -> None:
    enroll(course, "id,first_name,last_name,email,lms_user_id\nida,Ida,Vogl,ida@example.edu,5001\n")
    set_deadline(course)
    collect_files(course, layout(12, work(4)))
    if layout is folder:  # A folder has no times, so the instructor provides them.
        (course.folder("submitted") / "ida" / LAB / "timestamp.txt").write_text("2026-10-12", encoding="utf-8")
    grade(course)
    use_formgrader(course, "ida", "reflection-limit", 0)
    for _ in range(2):
        collect_files(course, layout(13, saved_again(work(4))))
        assert results(course) == {"ida": ("4", "no")}


@pytest.mark.parametrize("layout", [blackboard, brightspace])
@pytest.mark.parametrize(("first", "day"), [(4, 12), (1, 13)])
def test_the_first_identical_attempt_in_an_archive_sets_the_time(
    course: Course, layout: Callable[[int, bytes], dict[str, bytes]], first: int, day: int
) -> None:
    enroll(course, CLASS)
    collect_files(course, layout(12, work(first)) | layout(13, saved_again(work(4))))
    assert placed(course) == {"ida": 4}
    assert read_submission(course.folder("submitted"), "ida", LAB, []).timestamp == f"2026-10-{day} 09:00:00 UTC"


@pytest.mark.extended
def test_a_folder_that_was_saved_again_or_graded_by_an_earlier_release_keeps_its_review(course: Course) -> None:
    for student in ("old", "saved"):
        submit(course, student, notebook=work(4))
    grade(course)
    for student in ("old", "saved"):
        use_formgrader(course, student, "reflection-limit", 0)
    digest = read_submission(course.folder("submitted"), "old", LAB, []).exact_digest
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(SUBMISSIONS.update().where(SUBMISSIONS.c.student == "old").values(digest=digest))
    before = scores(course)
    submit(course, "saved", notebook=saved_again(work(4)))
    assert "2 already graded" in grade(course)
    assert scores(course) == before
    assert recorded(course)["old"].digest != digest


@pytest.mark.extended
def test_an_extension_names_a_student_as_a_groups_file_does_or_holds_the_penalties(course: Course) -> None:
    enroll(course, CLASS)
    for student, day in (("ida", 13), ("ben1", 13), ("ben2", 12)):
        (submit(course, student, notebook=work(4)) / "timestamp.txt").write_text(
            f"2026-10-{day} 09:00 UTC", encoding="utf-8"
        )
    set_deadline(course)
    grade(course)
    late, held, free = ("2", "no"), ("2", "yes"), ("4", "no")
    for names, ida, ben in (
        (["IDA@example.edu"], free, late),
        (["Ida Vogl"], free, late),
        (["Ben Kim"], late, held),
        (["nobody@example.edu"], held, held),
    ):
        set_deadline(course, "".join(f"lab01,{name},2026-10-19,\n" for name in names))
        assert results(course) == {"ida": ida, "ben1": ben, "ben2": free}
    set_deadline(course, "lab01,ida,2026-10-12 13:00,\nlab01,ida@example.edu,2026-10-19,\n")
    assert results(course)["ida"] == held


@pytest.mark.extended
def test_without_a_class_list_an_extension_for_a_student_who_has_yet_to_submit_holds_no_one(course: Course) -> None:
    (submit(course, "ivogl", notebook=work(4)) / "timestamp.txt").write_text("2026-10-13 09:00 UTC", encoding="utf-8")
    set_deadline(course)
    grade(course)
    for name, is_held in (("treyes", "no"), ("ivogel", "yes"), ("ida@example.edu", "yes"), ("Ida Vogl", "yes")):
        set_deadline(course, f"lab01,{name},2026-10-19,\n")
        assert results(course) == {"ivogl": ("2", is_held)}
