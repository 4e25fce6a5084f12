"""List the uploads whose time is unknown in one table, and write the times that the instructor enters there.

A row names its work by a code, so that a time never passes to a resubmission, and survives a change of the owner.
"""

import csv
import io
from collections.abc import Collection, Iterator, Mapping
from datetime import timedelta
from hashlib import sha256
from itertools import zip_longest

from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.gradebook.database import now
from autograder.grading.gradebook.deadlines import DeadlineRule, Deadlines
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.identity import Directory, SharedEntry, full_name, open_directory
from autograder.grading.gradebook.late_penalty import lateness
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.gradebook.submission_times import time_under
from autograder.grading.parsing.dates import displayed_readings
from autograder.grading.parsing.spreadsheet import Table, column_key, read_table, spreadsheet_cell
from autograder.grading.submissions.best_version import work_of
from autograder.grading.submissions.group_times import GroupTime, write_time
from autograder.grading.submissions.history import LATEST, read_history, version_folder
from autograder.grading.submissions.late_days import all_excused
from autograder.grading.submissions.late_uploads import TIME_TABLE, time_range
from autograder.grading.submissions.submission_files import submissions
from autograder.grading.submissions.time_record import stated_time
from ds101.atomic_write import save_file
from ds101.text import plural

COLUMNS = ("lab", "student", "name", "time", "upload", "code")
UNKNOWN = "unknown"  # A `timestamp.txt` with this text holds the grade. Without the file, the last time would stay.


def update_times(course: Course, lab: str) -> list[str]:
    """Write the times that were entered for a lab, list the uploads that still need one, and return the messages."""
    try:
        with open_directory(course) as directory:
            deadlines, table = matched_deadlines(course, directory.session), _read(course)
            needed = _needed_rows(directory, deadlines, lab)
            if times := list(entered_times(directory, deadlines, lab, needed)):
                for time in times:
                    write_time(directory, time)
                needed = _needed_rows(directory, deadlines, lab)
        messages = list(_problems(table, deadlines, lab, needed))
        _write(course, table, lab, needed)
    except CourseError as error:  # This must not hide the report of what the command has done.
        return [str(error)]
    if needed:
        messages.append(
            f"The time of {len(needed)} {plural(len(needed), 'upload')} is unknown, and may affect the penalty. "
            f"Fill in {TIME_TABLE}, with times as your LMS shows them, such as Oct 13 at 9:04am."
        )
    return messages


def entered_times(
    directory: Directory, deadlines: Deadlines, lab: str, needed: Collection[str] = ()
) -> Iterator[GroupTime]:
    """Yield each time that has been entered, corrected or erased, or whose code is `needed` again."""
    course, rule = directory.course, deadlines.rule(lab, "")
    changed = {}
    for _, row in _read(course).rows:
        if row["lab"] == short_name(lab):
            applied = directory.session.get(SharedEntry, row["code"][:32])
            readings = _readings(row["time"], rule)
            last = applied.value if applied else UNKNOWN
            # A spreadsheet may have rewritten a date that was clear as one that has two readings.
            text = last if last in readings else readings[0] if len(readings) == 1 else UNKNOWN
            if text != last or (text != UNKNOWN and row["code"] in needed):
                changed[row["code"]] = GroupTime(row["code"][:32], text, {})
    submitters = {code.partition("-")[0] for code in changed}
    for student in submissions(course.folder("submitted"), lab, course.labs()) if changed else ():
        if _submitter_code(directory, lab, student) in submitters:
            for name in read_history(course, student, lab).versions:
                if time := changed.get(_code(directory, lab, student, name)):
                    time.outdated[version_folder(course, student, name) / lab] = student
    yield from changed.values()


def _needed_rows(directory: Directory, deadlines: Deadlines, lab: str) -> dict[str, dict[str, str]]:
    """Return a row for each latest or counted version whose penalty depends on an uncertain time, by code."""
    course, excused = directory.course, all_excused(directory, deadlines, lab)
    graded = {row.student_id: row for row in submissions_of(directory.session, lab)}
    rows = {}
    for student in submissions(course.folder("submitted"), lab, course.labs()):
        rule, upload = deadlines.rule(lab, student), directory.upload_of(lab, student)
        # An excused student's time can still decide which version is the best.
        if rule is None or (student in excused and not course.counts_best):
            continue
        history = read_history(course, student, lab)
        for name in sorted({LATEST, history.counted}):
            text = stated_time(version_folder(course, student, name) / lab)
            # A submission that was put in place by hand may have its time elsewhere.
            times = time_range(directory, rule, lab, student, name, graded.get(student), text if upload else None)
            if lateness(rule, times[0]) == lateness(rule, times[1]):
                continue
            code, owners = _code(directory, lab, student, name), upload.owners if upload else [student]
            names = (full_name(directory.students[owner]) for owner in owners if owner in directory.students)
            number = 1 + list(history.versions).index(name)
            rows[code] = {
                "lab": short_name(lab),
                "student": ", ".join(owners),
                "name": ", ".join(filter(None, names)),
                "upload": f"version {number}" + (f", replaced and now in submitted/{name}" if name else ""),
                "code": code,
            }
    return rows


def _submitter_code(directory: Directory, lab: str, student: str) -> str:
    upload = directory.upload_of(lab, student)
    submitter = f"{lab} {upload.system} {upload.number}" if upload else f"{lab} {student}"
    return "u" + sha256(submitter.encode()).hexdigest()[:8]  # Without the letter, a spreadsheet could see a number.


def _code(directory: Directory, lab: str, student: str, version: str) -> str:
    return f"{_submitter_code(directory, lab, student)}-{work_of(directory.course, student, lab, version)[:8]}"


def _readings(text: str, rule: DeadlineRule | None) -> list[str]:
    """Return what a time from the table may mean, in the form of a `timestamp.txt`."""
    due = rule.due.replace(tzinfo=None) if rule else now()
    readings = {reading: time_under(rule, reading) for reading in displayed_readings(text, due)}
    past = {reading: time for reading, time in readings.items() if time and time <= now()}
    # The table is for work that may be late, which tells 11/10 from 10/11 unless both are after the deadline.
    recent = [reading for reading, time in past.items() if time > due - timedelta(weeks=1)]
    return recent or list(past)


def _problems(table: Table, deadlines: Deadlines, lab: str, needed: Collection[str]) -> Iterator[str]:
    for line, row in table.rows:
        if row["time"] and row["lab"] == short_name(lab):
            readings = _readings(row["time"], deadlines.rule(lab, ""))
            where = f'{TIME_TABLE}, line {line}: "{row["time"]}"'
            if not readings:
                yield f"{where} is not a past date with a time of day."
            elif len(readings) > 1 and row["code"] in needed:
                yield f"{where} may be {' or '.join(readings)}. Write the name of the month."


def _read(course: Course) -> Table:
    try:
        table = read_table(course.root / TIME_TABLE, COLUMNS, {}, may_guess=True)
    except FileNotFoundError:
        return Table(list(COLUMNS), set(COLUMNS), [], [], False, {})
    except OSError as error:
        raise CourseError(f"{TIME_TABLE} cannot be read ({error.strerror}). Check its permissions.") from error
    if missing := [column for column in ("lab", "time", "code") if column not in table.columns]:
        raise CourseError(f"{TIME_TABLE} lacks the column {missing[0]}. Restore it, or delete the file.")
    return table


def _write(course: Course, table: Table, lab: str, needed: Mapping[str, dict[str, str]]) -> None:
    """Bring the needed rows up to date, and remove the empty ones that are settled. The instructor's cells stay."""
    rows, new = [], dict(needed)
    for line, row in table.rows:
        if row["time"] or row["code"] in needed or row["lab"] != short_name(lab):
            rows.append(_record(table, new.pop(row["code"], {}), table.records[line]))
    rows += [_record(table, row, []) for row in new.values()]
    if rows != [_record(table, {}, record) for record in table.records.values()]:
        text = io.StringIO()
        csv.writer(text).writerows(map(spreadsheet_cell, row) for row in [table.titles, *rows])
        save_file(course.root / TIME_TABLE, text.getvalue().encode("utf-8-sig"))  # Excel needs the byte order mark.


def _record(table: Table, values: Mapping[str, str], cells: list[str]) -> list[str]:
    """Return a row's cells in the order of the file's columns, with some of them replaced by `values`."""
    pairs = zip_longest(table.titles, cells[: len(table.titles)], fillvalue="")
    return [values.get(column_key(title), cell) for title, cell in pairs]
