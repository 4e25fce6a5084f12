"""Work out which lab each Moodle grading worksheet is for, and apply the times in worksheets and receipts."""

from __future__ import annotations

from collections import defaultdict
from datetime import UTC, datetime

from autograder.grading.archive_names import MOODLE
from autograder.grading.deadlines import read_deadlines
from autograder.grading.identity import Directory, Participant, Upload
from autograder.grading.nbgrader_scores import submissions_of
from autograder.grading.submission_files import TIMESTAMP

UNKNOWN_LAB = "?"


def assign_worksheets(directory: Directory) -> None:
    """Assign each worksheet whose lab is unknown to the only lab whose uploads have the same numbers and names."""
    participants = directory.participants()
    sheets: dict[str, dict[str, Participant]] = defaultdict(dict)
    for (lab, number), row in participants.items():
        if lab.startswith(UNKNOWN_LAB):
            sheets[lab][number] = row
    for sheet in sheets.values():
        fits: dict[str, list[bool]] = defaultdict(list)
        for upload in directory.uploads:
            if upload.system == MOODLE and upload.number in sheet:
                fits[upload.lab].append(sheet[upload.number].fits(upload))
        labs = [lab for lab, results in fits.items() if 2 * sum(results) > len(results)]
        if len(labs) == 1:
            for row in sheet.values():
                directory.session.merge(
                    Participant(labs[0], row.number, row.name, row.student, row.submitted, row.maximum)
                )
                directory.session.delete(row)


def apply_submission_times(directory: Directory) -> None:
    """Write the known submission times to `timestamp.txt` and to the gradebook.

    A time without a zone, as Moodle gives it, is taken to be in the zone of the lab's deadline. A timestamp that
    the instructor wrote is never overwritten.

    Raises:
        CourseError: `deadlines.csv` is invalid.
        OSError: A timestamp cannot be written.
    """
    participants = directory.participants()
    by_student = {(row.lab, row.student): row for row in participants.values()}

    def time_of(upload: Upload) -> datetime | None:
        if receipt := directory.receipt(upload):
            return datetime.fromisoformat(receipt.submitted) if receipt.submitted else None
        row = participants.get((upload.lab, upload.number))
        if row is None or not row.fits(upload):  # The members of a group all have the same time.
            row = by_student.get((upload.lab, upload.owners[0]))
        return row.submitted if row and upload.system == MOODLE else None

    times = {upload: time for upload in directory.uploads if (time := time_of(upload))}
    if not times:
        return
    deadlines = read_deadlines(directory.course)
    for upload, time in times.items():
        rule = deadlines.rule(upload.lab, upload.owners[0])
        zone = time.tzinfo or (rule.local_zone if rule else UTC)
        moment = time.replace(tzinfo=zone).astimezone(UTC).replace(tzinfo=None)
        text = f"{moment} UTC\n"
        for owner in upload.owners:
            path = directory.course.folder("submitted") / owner / upload.lab / TIMESTAMP
            current = path.read_text(encoding="utf-8", errors="replace") if path.is_file() else None
            if path.parent.is_dir() and current != text and current in (None, upload.timestamp):
                path.write_text(text, encoding="utf-8")
                for submission in submissions_of(directory.session, upload.lab, owner):
                    submission.timestamp = moment
        upload.timestamp = text
