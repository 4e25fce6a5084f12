"""Move a submission from one student to another, together with its grades, comments and feedback."""

import os
import shutil
from contextlib import suppress
from datetime import datetime
from itertools import count
from pathlib import Path

from autograder.grading.course import Course
from autograder.grading.files.written_files import WrittenFiles
from autograder.grading.gradebook.database import METADATA, SUBMISSIONS, of_lab
from autograder.grading.gradebook.identity import Directory
from autograder.grading.gradebook.judgments import Work, set_shown_work, shown_work
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.parsing.names import mentions_lab
from autograder.grading.submissions.history import LATEST, History, Version, read_history, version_folder, write_history
from autograder.grading.submissions.safe_files import Unreadable
from autograder.grading.submissions.submission_files import REPLACED, STAGING, TIMESTAMP, read_submission, read_work
from autograder.grading.submissions.time_record import replace_file

PER_SUBMISSION = [table for table in METADATA.tables.values() if {"lab", "student"} <= set(table.columns.keys())]


def submitted_entries(course: Course, student: str, lab: str) -> list[Path]:
    """Return the folders and files that make up a student's submission for a lab."""
    folder = course.folder("submitted") / student
    try:
        names = [] if folder.is_symlink() else sorted(os.listdir(folder))
    except FileNotFoundError, NotADirectoryError:
        return []
    names = [name for name in names if (name == lab or mentions_lab(name, lab)) and not name.startswith(".")]
    others = set(course.labs()) - {lab} if set(names) - {lab} else set()  # quiz2 is not a submission for quiz.
    return [folder / name for name in names if name.removesuffix(".ipynb") not in others]


def set_aside(course: Course, student: str, lab: str) -> Path:
    """Move a submission that must not count into a new folder that grading ignores, and return that folder."""
    write_history(course, student, lab, History())
    return _move_entries(course, student, lab, _unused_folder(course, student, lab))


def supersede(
    course: Course, student: str, lab: str, *, is_on_time: bool = False, order: int = 0, seen: datetime | None = None
) -> Path:
    """Make room for a resubmission, and return the folder that has the previous version.

    If the best submission counts, the version that has counted so far does so until `ds101 grade` has compared them.
    """
    folder, history = _unused_folder(course, student, lab), read_history(course, student, lab)
    name, previous = _version_name(course, folder), history.versions.pop(LATEST)
    previous.is_on_time, previous.order, previous.seen = is_on_time, order, seen or previous.seen
    history.versions |= {name: previous, LATEST: Version()}
    history.counted = (history.counted or name) if course.counts_best else LATEST
    write_history(course, student, lab, history)  # It comes first, because a version without files is ignored.
    return _move_entries(course, student, lab, folder)


def add_earlier_version(
    course: Course, student: str, lab: str, staging: Path, *, is_on_time: bool = False, order: int = 0
) -> Path | None:
    """Move an attempt into a student's history, unless that already has its work, and return the work's folder."""
    name, history = version_like(course, student, lab, staging), read_history(course, student, lab)
    if name and order > history.versions[name].order:  # The student has gone back to this work.
        history.versions[name].order = order
        history.add(name, history.versions[name])
        write_history(course, student, lab, history)
    if name is not None:
        return version_folder(course, student, name) / lab
    has_notebook = read_submission(staging.parent.parent, staging.parent.name, lab, course.directory.ignore).notebooks
    if not (has_notebook and work_in(course, lab, staging)):  # Every command would add unreadable work again.
        return None
    folder = _unused_folder(course, student, lab)
    history.add(_version_name(course, folder), Version(is_on_time, order=order))
    write_history(course, student, lab, history)
    _rename(staging, folder / lab)
    return folder / lab


def version_like(course: Course, student: str, lab: str, folder: Path) -> str | None:
    """Return the name of a student's oldest version that has the same work as a folder, if there is one."""
    work = work_in(course, lab, folder)
    names = read_history(course, student, lab).versions if work else {}
    return next(
        (name for name in names if work_in(course, lab, version_folder(course, student, name) / lab) == work), None
    )


def work_in(course: Course, lab: str, folder: Path) -> str:
    """Return the digest of the work in a folder, or "" if it cannot be compared."""
    try:
        return read_work(folder, lab, list(course.directory.ignore))
    except FileNotFoundError, Unreadable:
        return ""


def move_submission(directory: Directory, lab: str, source: str, target: str) -> None:
    """Move a submission to a student who has no files for the lab, or discard the record of one without files.

    The files move first and the caller commits afterward, so an interrupted move is completed by repeating it.
    """
    course, session = directory.course, directory.session
    entries = submitted_entries(course, source, lab)
    submitted = course.folder("submitted")
    has_shared_timestamp = entries and (submitted / source / TIMESTAMP).exists()
    timestamp = read_submission(submitted, source, lab, [], course.labs()).timestamp if has_shared_timestamp else ""
    if entries:
        write_history(course, target, lab, read_history(course, source, lab))
    for entry in entries:
        _rename(entry, submitted / target / entry.name)
    write_history(course, source, lab, History())
    _add_timestamp(submitted / target / lab, timestamp)
    directory.add_student(target)
    if submissions_of(session, lab, target):
        if submissions_of(session, lab, source):
            # Both submissions were graded. The grades that belong to the remaining files are kept.
            delete_grades(directory, lab, target if entries else source)
        if submissions_of(session, lab, target):
            return
    for step in ("autograded", "feedback"):
        if (folder := course.folder(step) / source / lab).is_dir():
            _remove_output(course, step, target, lab)
            _rename(folder, course.folder(step) / target / lab)
    for submission in submissions_of(session, lab, source):
        submission.student = directory.students[target]
    for table in PER_SUBMISSION:
        session.execute(table.delete().where(of_lab(table, lab), table.c.student == target))
        session.execute(table.update().where(of_lab(table, lab), table.c.student == source).values(student=target))


def copy_submission(course: Course, lab: str, source: str, target: str) -> None:
    """Copy the files and the time of a submission to a student who has no files for the lab."""
    submitted = course.folder("submitted")
    staging = submitted / STAGING  # An interruption must not leave the student with a partial copy.
    shutil.rmtree(staging, ignore_errors=True)
    staging.mkdir()
    for entry in submitted_entries(course, source, lab):
        copy = staging / entry.name
        if entry.is_dir() and not entry.is_symlink():
            shutil.copytree(entry, copy, symlinks=True)
        else:
            shutil.copyfile(entry, copy, follow_symlinks=False)
    if (submitted / source / TIMESTAMP).exists():
        _add_timestamp(staging / lab, read_submission(submitted, source, lab, [], course.labs()).timestamp)
    write_history(course, target, lab, read_history(course, source, lab))
    for copy in sorted(staging.iterdir()):
        _rename(copy, submitted / target / copy.name)
    staging.rmdir()


def withhold_grade(directory: Directory, lab: str, student: str) -> None:
    """Clear a student's recorded digest, which withholds the old grade until the new files have been graded."""
    if directory.course.counts_best:  # The graded version may still count, and its graders' entries then stay valid.
        return
    conditions = (of_lab(SUBMISSIONS, lab), SUBMISSIONS.c.student == student)
    session = directory.session
    for row in session.execute(SUBMISSIONS.select().where(*conditions)).all():
        if not shown_work(session, row.lab, student):  # The graders' entries stay with the work that had this digest.
            set_shown_work(session, row.lab, student, Work(row.digest))
    session.execute(SUBMISSIONS.update().where(*conditions).values(digest=""))


def delete_grades(directory: Directory, lab: str, student: str) -> None:
    """Delete a student's grades and feedback for a lab, because they are for a submission that is not theirs."""
    session = directory.session
    for submission in submissions_of(session, lab, student):
        for notebook in submission.notebooks:
            for row in (*notebook.grades, *notebook.comments, notebook):
                session.delete(row)
        session.delete(submission)
    for table in PER_SUBMISSION:
        session.execute(table.delete().where(of_lab(table, lab), table.c.student == student))
    for step in ("autograded", "feedback"):
        _remove_output(directory.course, step, student, lab)


def _remove_output(course: Course, step: str, student: str, lab: str) -> None:
    """Remove a student's folder in autograded/ or feedback/. Feedback that the instructor has edited is renamed."""
    folder = course.folder(step) / student / lab
    if step == "feedback" and folder.exists():
        WrittenFiles(course.folder(step)).set_aside(folder)
    shutil.rmtree(folder, ignore_errors=True)


def remove_if_unused(directory: Directory, student_id: str) -> None:
    """Remove a placeholder that has no submissions left."""
    course, student = directory.course, directory.students.get(student_id)
    if directory.is_listed(student_id) or any(student_id in upload.owners for upload in directory.uploads):
        return
    if any(submitted_entries(course, student_id, lab) for lab in course.labs()):
        return
    if student is not None:
        directory.session.flush()
        directory.session.expire(student)
        if student.submissions:
            return
        directory.session.delete(directory.students.pop(student_id))
        directory.session.flush()
    with suppress(OSError):
        (course.folder("submitted") / student_id / TIMESTAMP).unlink()  # Each lab that moved has a copy.
    for step in ("submitted", "autograded", "feedback"):
        with suppress(OSError):
            (course.folder(step) / student_id).rmdir()


def _unused_folder(course: Course, student: str, lab: str) -> Path:
    versions = (course.folder("submitted") / REPLACED / student / f"{lab}.{number}" for number in count(1))
    return next(version for version in versions if not any(version.glob("*")))  # An interruption leaves an empty one.


def _version_name(course: Course, folder: Path) -> str:
    return folder.relative_to(course.folder("submitted")).as_posix()


def _move_entries(course: Course, student: str, lab: str, folder: Path) -> Path:
    for entry in submitted_entries(course, student, lab):
        _rename(entry, folder / entry.name)
    return folder


def _add_timestamp(folder: Path, timestamp: str) -> None:
    if timestamp and not folder.is_symlink() and not os.path.lexists(folder / TIMESTAMP):
        folder.mkdir(exist_ok=True)
        replace_file(folder / TIMESTAMP, timestamp.encode())


def _rename(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    source.rename(target)
