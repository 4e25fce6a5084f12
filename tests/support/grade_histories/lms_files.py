"""Write the class list, and the files that an instructor downloads from an LMS or finds in nbgrader's exchange."""

import csv
import os
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zipfile import ZipFile, ZipInfo

from nbgrader.utils import notebook_hash

from grade_histories.assignment import submitted_notebook

SYSTEMS = ("moodle", "brightspace", "blackboard", "canvas", "exchange")
STUDENTS = ("ada", "bob", "cy", "dee", "eve", "fay")
GROUP = "Red"
GROUP_NUMBER = 77
ARCHIVE = "submissions.zip"
WORKSHEET = "worksheet.csv"
GRADEBOOK = "gradebook.csv"
INBOUND = Path("exchange/ds101/inbound")
FEEDBACK = Path("exchange/ds101/feedback")


def moment(day, minute):
    return datetime(2026, 10, day, tzinfo=UTC) + timedelta(minutes=minute)


def time_of(upload):
    return moment(upload.day, upload.minute)


def class_list():
    rows = [f"{name},{name.title()},Test,{name}@example.edu,{_number(name)}\n" for name in STUDENTS]
    return "id,first_name,last_name,email,lms_user_id\n" + "".join(rows)


def write_canvas_gradebook(labs):
    with open(GRADEBOOK, "w", encoding="utf-8", newline="") as file:
        table = csv.writer(file)
        titles = [f"{lab.name} ({number})" for number, lab in enumerate(labs, start=501)]
        table.writerow(["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *titles])
        table.writerow(["    Points Possible", "", "", "", "", *["10.00"] * len(labs)])
        for name in STUDENTS:
            cells = ["EX" if name in lab.policy.excused_in_canvas else "" for lab in labs]
            table.writerow([f"Test, {name.title()}", _number(name), "", name, "ds101", *cells])


def student_in(row):
    """Return the student in a row of a grade file, which has a login or an email address."""
    return next(name for name in STUDENTS if {name, f"#{name}", f"{name}@example.edu"} & set(row.values()))


def recipient_of(file_name):
    """Return the student or group to whom an LMS gives a file of a feedback archive."""
    number = int(file_name.split("_")[1])
    return GROUP if number == GROUP_NUMBER else next(name for name in STUDENTS if _number(name) == number)


def downloadable(lms, uploads):
    """Return those of a student's uploads that a download has."""
    return uploads[-1:] if lms in ("moodle", "canvas") else uploads


def write_archive(lms, lab, uploads, team, downloaded):
    """Write the uploads, which are listed by student. The LMS knows the members of `team` as a group."""
    with ZipFile(ARCHIVE, "w") as archive:
        for student, own in uploads.items():
            for upload in own:
                name = _entry_name(lms, lab, student, upload, is_group=student in team)
                archive.writestr(ZipInfo(name, downloaded.timetuple()[:6]), submitted_notebook(upload.work))
    _set_modified(ARCHIVE, downloaded)


def _entry_name(lms, lab, student, upload, *, is_group):
    time = time_of(upload)
    name = GROUP if is_group else f"{student.title()} Test"
    number = GROUP_NUMBER if is_group else _number(student)
    notebook = f"{lab.name}.ipynb"
    match lms:
        case "moodle":
            return f"{name}_{number}_assignsubmission_file/{notebook}"
        case "brightspace":
            return f"{number}-77120 - {name} - {time:%b %-d, %Y %-I%M %p}/{notebook}"
        case "blackboard":
            return f"{lab.name}_{GROUP if is_group else student}_attempt_{time:%Y-%m-%d-%H-%M-%S}_{notebook}"
        case "canvas":
            prefix = GROUP.lower() if is_group else f"test{student}"
            late = "LATE_" if upload.day > lab.policy.due else ""
            return f"{prefix}_{late}{_number(student)}_{time:%d%H%M}_{notebook}"


def write_worksheet(uploads, team, downloaded):
    """Write Moodle's grading worksheet, which has the time of each student's last upload."""
    with open(WORKSHEET, "w", encoding="utf-8", newline="") as file:
        columns = ["Identifier", "Full name", "Email address", "Status", "Maximum grade", "Last modified (submission)"]
        table = csv.DictWriter(file, columns + ["Group"] * bool(team), extrasaction="ignore")
        table.writeheader()
        for student in STUDENTS:
            own = uploads.get(team[0] if student in team else student)
            row = {
                "Identifier": f"Participant {_number(student)}",
                "Full name": f"{student.title()} Test",
                "Email address": f"{student}@example.edu",
                "Status": "Submitted for grading" if own else "No submission",
                "Maximum grade": "10.00",
                "Last modified (submission)": f"{time_of(own[-1]):%A, %-d %B %Y, %-I:%M %p}" if own else "-",
                "Group": GROUP if student in team else "",
            }
            table.writerow(row)
    _set_modified(WORKSHEET, downloaded)


def submit_to_exchange(lab, student, upload):
    stamp = f"{time_of(upload):%Y-%m-%d %H:%M:%S.%f} UTC"
    folder = INBOUND / f"{student}+{lab}+{stamp}+abcdefghijkl"
    folder.mkdir(parents=True)
    (folder / f"{lab}.ipynb").write_text(submitted_notebook(upload.work), encoding="utf-8")
    (folder / "timestamp.txt").write_text(stamp, encoding="utf-8")
    (folder / "submission_secret.txt").write_text(_secret(student, upload), encoding="utf-8")


def has_feedback_in_exchange(lab, student, upload):
    return (FEEDBACK / f"{notebook_hash(secret=_secret(student, upload), notebook_id=lab)}.html").exists()


def last_change_in_exchange(folder):
    """Pretend that an attempt has not changed since it was submitted. No program can set an inode's change time."""
    return datetime.fromisoformat(folder.name.split("+")[2].removesuffix(" UTC")), True


def _secret(student, upload):
    return f"{student}{upload.day}x{upload.minute}"


def _number(student):
    return 801 + STUDENTS.index(student)


def _set_modified(path, time):
    os.utime(path, (time.timestamp(), time.timestamp()))
