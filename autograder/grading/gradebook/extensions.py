"""Match the rows of `deadlines.csv` to students, who may be named as in a groups file.

An extension in Moodle's worksheet applies to a student who has none there.
"""

import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from difflib import get_close_matches

from sqlalchemy import inspect, select
from sqlalchemy.orm import Session

from autograder.grading.course import Course
from autograder.grading.gradebook.database import Gradebook
from autograder.grading.gradebook.deadline_history import verified_deadlines
from autograder.grading.gradebook.deadlines import (
    FILE,
    DeadlineRule,
    Deadlines,
    Status,
    UnclearExtension,
    overtaken_warning,
    student_rule,
)
from autograder.grading.gradebook.identity import Directory, Observation, Participant, Record
from autograder.grading.gradebook.sections import section_rules
from autograder.grading.gradebook.student_lookup import StudentLookup


def student_deadlines(book: Gradebook) -> Deadlines:
    """Read a course's deadlines and match its extensions. Within a transaction, use `matched_deadlines` instead."""
    with book.transaction() as session:
        return matched_deadlines(book.course, session)


def matched_deadlines(course: Course, session: Session) -> Deadlines:
    """Read a course's deadlines, with each extension under its student's ID, or else among the unclear ones."""
    deadlines = verified_deadlines(course, session)
    granted = moodle_extensions(session) if deadlines.rules else {}
    if not (deadlines.student_rows or deadlines.statuses or deadlines.extra_days or deadlines.sections or granted):
        return deadlines
    Record.metadata.create_all(session.connection())
    matcher = _Matcher(Directory(course, session), deadlines)
    matcher.add_extensions()
    matcher.add_moodle_extensions(granted)
    statuses, extra_days = matcher.statuses(), matcher.extra_days()
    return replace(
        deadlines,
        rules=matcher.shared | matcher.own,
        unclear=matcher.unclear,
        statuses=statuses,
        extra_days=extra_days,
        warnings=matcher.warnings,
        errors=matcher.errors,
    )


class _Matcher:
    """Collects the rules by student, and the problems of the rows that cannot be matched."""

    def __init__(self, directory: Directory, deadlines: Deadlines) -> None:
        self.directory, self.deadlines, self.lookup = directory, deadlines, StudentLookup(directory)
        self.submitted = directory.course.folder("submitted")
        self.known = {*directory.students, *(folder.name for folder in self.submitted.glob("[!.]*"))}
        by_section, errors = section_rules(directory, deadlines) if deadlines.sections else ({}, {})
        self.shared = {key: rule for key, rule in deadlines.rules.items() if not key[1]} | by_section
        self.own: dict[tuple[str, str], DeadlineRule] = {}
        self.unclear: list[UnclearExtension] = []
        self.warnings, self.errors = list(deadlines.warnings), deadlines.errors | errors

    def add_extensions(self) -> None:
        for (lab, text), row in self.deadlines.student_rows.items():
            students, problem = self._students(text)
            rule = self.deadlines.rules[lab, text]
            if not students:
                problem = f"there is no such student in {self.submitted.name}/ or the gradebook."
                students = _possibly_meant(text, self.directory, self.known)
            elif not problem:
                if section_rule := self.shared.get((lab, students[0])):
                    rule = student_rule(self.deadlines, row, section_rule)
                    class_warnings = overtaken_warning(row, self.shared[lab, ""], "the class's")
                    self.warnings = [warning for warning in self.warnings if warning not in class_warnings]
                    self.warnings += overtaken_warning(row, section_rule, "the section's")
                if self.own.setdefault((lab, students[0]), rule) != rule:
                    problem = f"{students[0]} has another row for {lab}. Remove one of the two."
            if problem:
                message = f"{FILE} has a row for {text}, but {problem}"
                self.unclear.append(UnclearExtension(lab, rule, students, message, text))

    def add_moodle_extensions(self, granted: Mapping[Participant, datetime]) -> None:
        for participant, until in granted.items():
            lab = participant.lab
            uploads = (each for each in self.directory.uploads if (each.lab, each.number) == (lab, participant.number))
            anonymous = (owner for upload in uploads if upload.is_anonymous for owner in upload.owners)
            for student in [participant.student] if participant.student else anonymous:
                if base := self.shared.get((lab, student)) or self.shared.get((lab, "")):
                    added = max(timedelta(), until.replace(tzinfo=base.local_zone) - base.due)
                    rule = replace(base, due=base.due + added, extension=base.extension + added)
                    self.own.setdefault((lab, student), rule)

    def statuses(self) -> dict[tuple[str, str], Status]:
        statuses: dict[tuple[str, str], Status] = {}
        for (lab, text), status in self.deadlines.statuses.items():
            students, problem = self._students(text)
            if not problem and statuses.setdefault((lab, students[0]), status).name != status.name:
                problem = f"{students[0]} has another status for {lab}. Remove one of the two."
            if problem:
                # Unlike an unclear extension, this stops the lab, because any student's grade may be the withheld one.
                self.errors[lab, text] = f"{FILE}, line {status.line}: {text} is {status.name}, but {problem}"
        return statuses

    def extra_days(self) -> Counter[tuple[str, str]]:
        extra_days = Counter[tuple[str, str]]()
        for (first_lab, text), days in self.deadlines.extra_days.items():
            students, problem = self._students(text)
            if problem:  # The days could lower anyone's penalty in any lab.
                message = f"{FILE} gives {text} extra late days, but {problem}"
                self.errors |= {(lab, text): message for lab, _ in self.deadlines.rules}
            else:
                extra_days[first_lab, students[0]] += days
        return extra_days

    def _students(self, text: str) -> tuple[list[str], str]:
        """Return the students whom a row may mean, and the problem unless there is exactly one."""
        # A student who is not on the class list can be named only by their ID.
        by_id = {text} & self.known or {student for student in self.known if student.casefold() == text.casefold()}
        students = sorted(self.lookup.find(text) or set(map(self.directory.current_id, by_id)))
        if not students:
            return [], "there is no such student. Correct the row, or import a class list that has the student."
        return students, f"that may be {' or '.join(students)}. Use the ID." if len(students) > 1 else ""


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
