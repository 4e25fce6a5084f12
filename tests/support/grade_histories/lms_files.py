"""Write the class list, and the files that an instructor downloads from an LMS or finds in nbgrader's exchange."""

import csv
import io
import os
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zipfile import ZipFile, ZipInfo

from nbgrader.utils import notebook_hash

from grade_histories.assignment import LABS, submitted_notebook
from grade_histories.cells import Cell, displayed

SYSTEMS = ("moodle", "brightspace", "blackboard", "canvas", "exchange")
STUDENTS = ("ada", "bob", "cy", "dee", "eve", "fay")
GROUP = "Red"
GROUP_NUMBER = 77
NAMESAKE_NUMBER = 699
YEAR = 2026
ARCHIVE = "submissions.zip"
WORKSHEET = "worksheet.csv"
GRADEBOOK = "gradebook.csv"
INBOUND = Path("exchange/ds101/inbound")
FEEDBACK = Path("exchange/ds101/feedback")


def moment(day, minute):
    return datetime(YEAR, 10, day, tzinfo=UTC) + timedelta(minutes=minute)


def time_of(upload):
    return moment(upload.day, upload.minute)


def class_list():
    rows = [f"{name},{name.title()},Test,{name}@example.edu,{_number(name)}\n" for name in STUDENTS]
    return "id,first_name,last_name,email,lms_user_id\n" + "".join(rows)


def write_download(path, text, file_date):
    Path(path).write_text(text, encoding="utf-8", newline="")
    _set_modified(path, file_date)


def gradebook(system, cells, downloaded, maximum):
    """Return the text of the course's gradebook. The cells are listed by lab and student."""
    people = {student: _number(student) for student in STUDENTS}
    return _gradebook(system, people, cells, downloaded, first_column=501, maximum=maximum)


def foreign_gradebook(system, labs):
    """Return the text of another course's gradebook, which has assignments of the same names."""
    people = {"gus": 701, "hal": 702, "ivy": 703, STUDENTS[0]: _number(STUDENTS[0])}
    cells = {lab: dict.fromkeys(people, Cell(displayed(system, "55"))) for lab in labs}
    return _gradebook(system, people, cells, (1, 0), first_column=301, maximum=100)


def _gradebook(system, people, cells, downloaded, *, first_column, maximum):
    titles = {lab: _column_title(system, lab, first_column + LABS.index(lab), maximum) for lab in cells}
    empty = "-" if system == "moodle" else ""
    rows = []
    if system == "canvas":
        rows.append({"Student": "    Points Possible"} | dict.fromkeys(titles.values(), f"{maximum:.2f}"))
    for student, number in people.items():
        row = _identity(system, student, number)
        row |= {title: cells[lab].get(student, Cell()).text or empty for lab, title in titles.items()}
        if system == "moodle":
            row["Last downloaded from this course"] = int(moment(*downloaded).timestamp())
        elif system == "brightspace":
            row["End-of-Line Indicator"] = "#"
        rows.append(row)
    return _csv(rows)


def _column_title(system, lab, number, maximum):
    return {
        "canvas": f"{lab} ({number})",
        "moodle": f"Assignment: {lab} (Real)",
        "blackboard": f"{lab} [Total Pts: {maximum} Score] |{number}",
        "brightspace": f"{lab} Points Grade <Numeric MaxPoints:{maximum}>",
    }[system]


def _identity(system, student, number):
    """Return the cells with which a student's row of a gradebook begins."""
    name, email = student.title(), f"{student}@example.edu"
    match system:
        case "canvas":
            return {
                "Student": f"Test, {name}",
                "ID": number,
                "SIS User ID": "",
                "SIS Login ID": student,
                "Section": "A",
            }
        case "moodle":
            return {"First name": name, "Last name": "Test", "ID number": number, "Email address": email}
        case "blackboard":
            return {"Last Name": "Test", "First Name": name, "Username": student, "Availability": "Yes"}
        case "brightspace":
            return {"Username": f"#{student}", "Last Name": "Test", "First Name": name}


def student_in(row):
    """Return the student in a row of a grade file, which has a login, an email address or a participant number."""
    if "Identifier" in row:
        return _student_with(int(row["Identifier"].removeprefix("Participant ")))
    return next(name for name in STUDENTS if {name, f"#{name}", f"{name}@example.edu"} & set(row.values()))


def recipient_of(file_name):
    """Return the student or group to whom an LMS gives a file of a feedback archive."""
    number = int(file_name.split("_")[1])
    return GROUP if number == GROUP_NUMBER else _student_with(number)


def downloadable(lms, uploads):
    """Return those of a student's uploads that a download has."""
    return uploads[-1:] if lms in ("moodle", "canvas") else uploads


def write_archive(lms, lab, download, team, file_date):
    """Write the uploads, which are listed by student. The LMS knows the members of `team` as a group."""
    with ZipFile(ARCHIVE, "w") as archive:
        for student, own in download.uploads.items():
            number = _participant(lab, student) if lms == "moodle" else _number(student)
            for upload in own:
                name = _entry_name(lms, lab, student, GROUP_NUMBER if student in team else number, upload)
                _add_entry(archive, name, upload, download.time)
    _set_modified(ARCHIVE, file_date)


def add_namesake(lms, lab, student, upload):
    now = upload.day, upload.minute
    with ZipFile(ARCHIVE, "a") as archive:
        _add_entry(archive, _entry_name(lms, lab, student, NAMESAKE_NUMBER, upload), upload, now)
    _set_modified(ARCHIVE, now)


def _add_entry(archive, name, upload, downloaded):
    archive.writestr(ZipInfo(name, moment(*downloaded).timetuple()[:6]), submitted_notebook(upload.work))


def _entry_name(lms, lab, student, number, upload):
    time, is_group = time_of(upload), number == GROUP_NUMBER
    name = GROUP if is_group else f"{student.title()} Test"
    notebook = f"{lab.name}.ipynb"
    match lms:
        case "moodle":
            return f"{name}_{number}_assignsubmission_file/{notebook}"
        case "brightspace":
            return f"{number}-{77120 + LABS.index(lab.name)} - {name} - {time:%b %-d, %Y %-I%M %p}/{notebook}"
        case "blackboard":
            return f"{lab.name}_{GROUP if is_group else student}_attempt_{time:%Y-%m-%d-%H-%M-%S}_{notebook}"
        case "canvas":
            prefix = GROUP.lower() if is_group else f"test{student}"
            late = "LATE_" if upload.day > lab.policy.due and upload not in lab.unmarked else ""
            return f"{prefix}_{late}{_number(student)}_{time:%d%H%M}_{notebook}"


def worksheet(lab, download, team, maximum):
    """Return the text of Moodle's grading worksheet, which has each student's grade and the time of the last upload."""
    rows = []
    for student in STUDENTS:
        own = download.uploads.get(team[0] if student in team else student)
        row = {
            "Identifier": f"Participant {_participant(lab, student)}",
            "Full name": f"{student.title()} Test",
            "Email address": f"{student}@example.edu",
            "Status": "Submitted for grading" if own else "No submission",
            "Grade": download.cells.get(student, Cell()).text,
            "Maximum grade": f"{maximum:.2f}",
            "Last modified (submission)": f"{time_of(own[-1]):%A, %-d %B %Y, %-I:%M %p}" if own else "-",
        }
        if team:
            row["Group"] = GROUP if student in team else ""
        rows.append(row)
    return _csv(rows)


def submit_to_exchange(lab, student, upload):
    stamp = f"{time_of(upload):%Y-%m-%d %H:%M:%S.%f} UTC"
    folder = INBOUND / f"{student}+{lab}+{stamp}+abcdefghijkl"
    folder.mkdir(parents=True)
    (folder / f"{lab}.ipynb").write_text(submitted_notebook(upload.work), encoding="utf-8")
    (folder / "timestamp.txt").write_text(stamp, encoding="utf-8")
    (folder / "submission_secret.txt").write_text(_secret(student, upload), encoding="utf-8")


def feedback_in_exchange(lab, student, upload):
    path = FEEDBACK / f"{notebook_hash(secret=_secret(student, upload), notebook_id=lab)}.html"
    return path.read_text(encoding="utf-8") if path.exists() else ""


def last_change_in_exchange(folder):
    """Pretend that an attempt has not changed since it was submitted. No program can set an inode's change time."""
    return datetime.fromisoformat(folder.name.split("+")[2].removesuffix(" UTC")), True


def _secret(student, upload):
    return f"{student}{upload.day}x{upload.minute}"


def _number(student):
    return 801 + STUDENTS.index(student)


def _participant(lab, student):
    """Return a student's number in Moodle, which differs between assignments."""
    return _number(student) + 100 * LABS.index(lab.name)


def _student_with(number):
    return STUDENTS[number % 100 - 1]


def _csv(rows):
    text = io.StringIO()
    table = csv.DictWriter(text, list(rows[-1]))
    table.writeheader()
    table.writerows(rows)
    return text.getvalue()


def _set_modified(path, time):
    seconds = moment(*time).timestamp()
    os.utime(path, (seconds, seconds))
