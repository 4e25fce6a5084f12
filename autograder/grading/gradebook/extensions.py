"""Match the extensions and statuses in `deadlines.csv` to students, who may be named as in a groups file.

An extension in Moodle's worksheet applies to a student who has none there.
"""

import re
from dataclasses import replace
from datetime import UTC, datetime
from difflib import get_close_matches

from sqlalchemy import inspect, select
from sqlalchemy.orm import Session

from autograder.grading.course import Course
from autograder.grading.gradebook.database import Gradebook
from autograder.grading.gradebook.deadline_history import verified_deadlines
from autograder.grading.gradebook.deadlines import FILE, Deadlines, Status, UnclearExtension
from autograder.grading.gradebook.identity import Directory, Observation, Participant, Record
from autograder.grading.gradebook.student_lookup import StudentLookup


def student_deadlines(book: Gradebook) -> Deadlines:
    """Read a course's deadlines and match its extensions. Within a transaction, use `matched_deadlines` instead."""
    with book.transaction() as session:
        return matched_deadlines(book.course, session)


def matched_deadlines(course: Course, session: Session) -> Deadlines:
    """Read a course's deadlines, with each extension under its student's ID, or else among the unclear ones."""
    deadlines = verified_deadlines(course, session)
    extensions = {key: rule for key, rule in deadlines.rules.items() if key[1]}
    granted = moodle_extensions(session)
    if not (extensions or deadlines.statuses or (granted and deadlines.rules)):
        return deadlines
    Record.metadata.create_all(session.connection())
    directory = Directory(course, session)
    lookup = StudentLookup(directory)
    submitted = course.folder("submitted")
    known = {*directory.students, *(folder.name for folder in submitted.glob("[!.]*"))}
    rules = {key: rule for key, rule in deadlines.rules.items() if not key[1]}
    unclear = []
    for (lab, text), rule in extensions.items():
        students = sorted(_students(text, directory, lookup, known))
        if not students:
            problem = f"there is no such student in {submitted.name}/ or the gradebook."
            students = _possibly_meant(text, directory, known)
        elif len(students) > 1:
            problem = f"that may be {' or '.join(students)}. Use the ID."
        elif rules.setdefault((lab, students[0]), rule) != rule:
            problem = f"{students[0]} has another row for {lab}. Remove one of the two."
        else:
            continue
        unclear.append(UnclearExtension(lab, rule, students, f"{FILE} has a row for {text}, but {problem}", text))
    for participant, until in granted.items():
        lab, lab_rule = participant.lab, rules.get((participant.lab, ""))
        if lab_rule is None:
            continue
        due = max(lab_rule.due, until.replace(tzinfo=lab_rule.local_zone).astimezone(UTC))
        uploads = (each for each in directory.uploads if (each.lab, each.number) == (lab, participant.number))
        anonymous = (owner for upload in uploads if upload.is_anonymous for owner in upload.owners)
        for student in [participant.student] if participant.student else anonymous:
            rules.setdefault((lab, student), replace(lab_rule, due=due, extension=due - lab_rule.due))
    statuses: dict[tuple[str, str], Status] = {}
    errors = dict(deadlines.errors)
    for (lab, text), status in deadlines.statuses.items():
        students = sorted(_students(text, directory, lookup, known))
        if not students:
            problem = "there is no such student. Correct the row, or import a class list that has the student."
        elif len(students) > 1:
            problem = f"that may be {' or '.join(students)}. Use the ID."
        elif statuses.setdefault((lab, students[0]), status).name != status.name:
            problem = f"{students[0]} has another status for {lab}. Remove one of the two."
        else:
            continue
        # Unlike an unclear extension, this stops the lab, because any student's grade may be the withheld one.
        errors[lab, text] = f"{FILE}, line {status.line}: {text} is {status.name}, but {problem}"
    return replace(deadlines, rules=rules, unclear=unclear, statuses=statuses, errors=errors)


def moodle_extensions(session: Session) -> dict[Participant, datetime]:
    """Return the extensions in each lab's newest worksheet."""
    if not inspect(session.connection()).has_table(Observation.__tablename__):
        return {}
    ever_granted = select(Observation.number).where(Observation.extension.is_not(None))
    query = select(Participant, Observation.extension).where(
        Observation.lab == Participant.lab,
        Observation.number == Participant.number,
        Observation.work == "",
        Observation.number.in_(ever_granted),
    )
    newest = dict(session.execute(query.order_by(Observation.saved)).all())
    return {participant: until for participant, until in newest.items() if until}


def _possibly_meant(text: str, directory: Directory, known: set[str]) -> list[str]:
    """Return the students for whom a row that matches no one may be meant.

    Without a class list, a student is unknown until they submit, so an ID is in doubt only if it resembles a known one.
    """
    if directory.listed() or re.search(r"[@,\s]", text):
        return sorted(known)
    return [student for student in sorted(known) if get_close_matches(text.casefold(), [student.casefold()], 1, 0.75)]


def _students(text: str, directory: Directory, lookup: StudentLookup, known: set[str]) -> set[str]:
    """Return the students whom a row may mean. One who is not on the class list can be named only by their ID."""
    by_id = {text} & known or {student for student in known if student.casefold() == text.casefold()}
    return lookup.find(text) or set(map(directory.current_id, by_id))
