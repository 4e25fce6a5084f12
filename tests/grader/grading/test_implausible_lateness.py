"""A penalty that no instructor could have meant is held, and so is late work that Canvas did not mark."""

from datetime import UTC, datetime

import pytest
from grading_course import LAB, submit
from grading_lms import NOTEBOOK, collect_files, enroll, exported, grade, work

from autograder.grading.gradebook.database import RELEASES
from autograder.grading.gradebook.identity import open_directory
from autograder.grading.lms.group_lists import import_groups
from autograder.grading.submissions.all_late import confirm_deadline

pytestmark = pytest.mark.grading
RULE = "lab01,,2020-10-12 23:59,UTC,10,50"
LAST_YEAR = RULE.replace("2020", "2019")
CANVAS_IDS = {"ida": 5001, "ben": 5002, "cy": 5003}
ALL_LATE, UNMARKED = "Every submission is later", "Canvas did not mark it late"


@pytest.fixture
def course(course):
    enroll(course, "id,last_name,lms_user_id\n" + "".join(f"{name},{name},{n}\n" for name, n in CANVAS_IDS.items()))
    set_rules(course, RULE)
    return course


def set_rules(course, *rows):
    header = "lab,student,due,timezone,percent_per_day,max_percent,max_late_days"
    (course.root / "deadlines.csv").write_text("\n".join([header, *rows]), encoding="utf-8")


def write_time(course, student, day):
    (course.folder("submitted") / student / LAB / "timestamp.txt").write_text(f"2020-10-{day} 10:00")


def submit_on(course, **days):
    for student, day in days.items():
        submit(course, student, notebook=work(4))
        write_time(course, student, day)
    grade(course)


def download(course, day, **uploads):
    """Collect an archive from that day, which has an attachment ID and a score for each student."""
    files = {f"{name}_{CANVAS_IDS[name]}_{number}_{NOTEBOOK}": score for name, (number, score) in uploads.items()}
    collect_files(course, files, saved=datetime(2020, 10, day, tzinfo=UTC).timestamp())
    grade(course)


def penalties(course):
    """Return each submission's penalty, or else the reason for holding it."""
    return {
        row["student"]: row.get("lab01_open") or row["lab01_penalty"] for row in exported(course) if row["lab01_raw"]
    }


def held_for(course, reason):
    return {student for student, text in penalties(course).items() if reason in text}


def test_a_mistyped_year_holds_the_class_until_it_is_corrected(course):
    set_rules(course, LAST_YEAR, "lab01,cy,2020-10-19")
    submit_on(course, ida=11, ben=13, cy=18)
    assert held_for(course, f"{ALL_LATE} than the deadline, 2019-10-12 23:59 UTC") == {"ida", "ben"}
    set_rules(course, RULE, "lab01,cy,2020-10-19")
    assert penalties(course) == {"ida": "0", "ben": "0.4", "cy": "0"}


def test_a_confirmation_holds_for_one_date(course):
    submit_on(course, ida=13, ben=14)
    confirm_deadline(course, LAB, lambda _: False)
    assert held_for(course, ALL_LATE) == {"ida", "ben"}
    confirm_deadline(course, LAB, lambda _: True)
    confirm_deadline(course, LAB, pytest.fail)
    assert penalties(course) == {"ida": "0.4", "ben": "0.8"}
    set_rules(course, LAST_YEAR)
    assert held_for(course, ALL_LATE) == {"ida", "ben"}


def test_an_unknown_time_does_not_vouch_for_the_deadline(course):
    submit(course, "cy", notebook=work(4))
    submit_on(course, ida=13, ben=14)
    assert held_for(course, ALL_LATE) == {"ida", "ben"}


def test_one_late_upload_is_not_a_class(course):
    submit_on(course, ida=13)
    assert penalties(course) == {"ida": "0.4"}


def test_an_upgrade_does_not_hold_a_late_class(course):
    submit_on(course, ida=13, ben=14)
    with open_directory(course) as directory:
        directory.session.execute(RELEASES.update().values(ds101_version="2.1.0"))
    assert penalties(course) == {"ida": "0.4", "ben": "0.8"}


def test_work_that_was_missing_after_the_deadline_is_held_although_canvas_shows_it_on_time(course):
    download(course, 13, ida=(500, 4), cy=(501, 2))
    download(course, 15, ida=(500, 4), ben=(502, 4), cy=(503, 4))
    assert held_for(course, UNMARKED) == {"ben", "cy"}
    write_time(course, "ben", 14)
    set_rules(course, RULE, "lab01,cy,2020-10-19")
    grade(course)
    assert penalties(course) == {"ida": "0", "ben": "0.8", "cy": "0"}


@pytest.mark.parametrize(
    "downloads",
    [
        pytest.param([(11, {"ida": (500, 4)}), (13, {"ida": (500, 4), "ben": (501, 4)})], id="an early download"),
        pytest.param([(13, {"ida": (501, 4)}), (13, {"ben": (500, 4), "cy": (502, 4)})], id="one for each section"),
        pytest.param([(13, {"ida": (500, 4)}), (15, {"ida": (501, 4)})], id="the same work again"),
        pytest.param(
            [(13, {"ida": (500, 4)}), (14, {"ida": (501, 2)}), (15, {"ida": (502, 4)})], id="earlier work returns"
        ),
    ],
)
def test_ordinary_downloads_hold_nothing(course, downloads):
    for day, uploads in downloads:
        download(course, day, **uploads)
    assert set(penalties(course).values()) == {"0"}


def test_one_time_serves_a_whole_group_and_so_does_its_correction(course):
    (path := course.root / "groups.csv").write_text("group,student\nRed,ida\nRed,ben\nRed,cy\n")
    import_groups(course, path, "")
    collect_files(course, {f"red_LATE_5001_500_{NOTEBOOK}": 4})
    write_time(course, "ida", 13)
    grade(course)
    assert penalties(course) == dict.fromkeys(CANVAS_IDS, "0.4")
    write_time(course, "cy", 14)
    assert held_for(course, "has changed") == set(CANVAS_IDS)
    grade(course)
    assert penalties(course) == dict.fromkeys(CANVAS_IDS, "0.8")
