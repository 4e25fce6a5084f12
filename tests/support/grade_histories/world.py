"""A lab of a real course and its model, with the steps that change the settings or export the grades."""

import re
from functools import partial
from itertools import count
from operator import call
from typing import NamedTuple

from grade_histories import driver, properties
from grade_histories.lms_files import STUDENTS
from grade_histories.model import Submission
from grade_histories.properties import ROUNDING, Violation
from grade_histories.term import Lab

MINUTES_PER_DAY = 24 * 60


class Announcement(NamedTuple):
    """A final grade in an export, which must not fall silently."""

    final: float
    facts: object  # None once an export has said that the grade falls
    balance: int


class World:
    """The state that a lab's steps share. Each step acts on the course, and records in the model what has happened."""

    def __init__(self, name, term, worlds, log):
        self.name = name
        self.term = term
        self.worlds = worlds  # those of all labs, by name
        self.log = log
        self.lab = Lab(name, {student: Submission() for student in STUDENTS})
        self.lms_group = ()  # the members of the group, if the LMS also knows it
        self.late_members = set()
        self.numbers = count(1)
        self.finals = {}  # each student's last final grade, with its facts
        self.announcements = {}  # by student
        self.published = {}  # each student's final grade at the last export for an LMS
        self.run_command = call  # Some steps repeat or interrupt the command instead.
        self.worksheets = set()  # the content of each imported worksheet
        self.is_copying = False
        term.labs.append(self.lab)
        driver.write_lab(name)
        driver.write_deadlines(term)

    def course(self, lms, rule):
        self.term.lms = lms
        self.policy(rule)

    def policy(self, rule):
        self.term.rule = rule
        driver.write_settings(rule, self.term.late_days)

    def late_days(self, days):
        self.term.late_days = int(days)
        driver.write_settings(self.term.rule, self.term.late_days)
        driver.write_deadlines(self.term)

    def due(self, day):
        self.lab.policy.due = int(day)
        driver.write_deadlines(self.term)

    def penalty(self, percent_per_day, max_percent):
        self.lab.policy.percent_per_day, self.lab.policy.max_percent = int(percent_per_day), int(max_percent)
        driver.write_deadlines(self.term)

    def extend(self, students, day):
        self.lab.policy.extensions |= dict.fromkeys(students.split("+"), int(day))
        driver.write_deadlines(self.term)

    def cap(self, days, student=""):
        self.lab.policy.caps[student] = int(days)
        driver.write_deadlines(self.term)

    def status(self, student, status=""):
        self.lab.policy.statuses[student] = status
        driver.write_deadlines(self.term)

    def tests(self, version):
        if self.lab.policy.tests != int(version):
            for submission in self.lab.submissions.values():
                submission.change_tests()
        self.lab.policy.tests = int(version)
        driver.write_tests(self.name, int(version))

    def group(self, *members):
        """Form a group in ds101. Only its first member may upload."""
        if not self.lab.members and self.lab.submissions[members[0]].shown:
            self.late_members |= set(members[1:])
        self.lab.members = members
        driver.write_groups(members)
        self.ds101(f"groups groups.csv --lab {self.name}")

    def team(self, *members):
        """Form a group in the LMS too, so that downloads are named after it."""
        self.lms_group = members
        self.group(*members)

    def ungroup(self):
        self.ds101(f"groups --individual --lab {self.name}")
        for student in self.lab.members[1:]:
            for judgment in self.submission_of(student).judgments.values():
                judgment.extra_credit.pop(student, None)
        self.lab.members = ()

    def export(self):
        rows, _ = self.run_export(f"{self.name} --by-question")
        grades = self.check_table(rows)
        self.log("\n".join(f"{student}: {grade}" for student, grade in grades.items()))
        return grades

    def read_export(self):
        """Return the grades and the messages without a check, because the model may be in the middle of a step."""
        rows, messages = driver.export(f"{self.name} --by-question")
        for world in self.worlds.values():
            world.notice_falls(messages)
        grades = driver.grades_in(rows, self.name)
        self.announce({student: grade.final for student, grade in grades.items()})
        return grades, messages

    def run_export(self, options):
        rows, messages = driver.export(options)
        self.log(f"$ ds101 export {options}\n{messages}")
        if rows:
            for world in self.worlds.values():
                world.check_falls(messages)
        return rows, messages

    def check_table(self, rows):
        """Check this lab's columns of the full table, and return its grades."""
        grades = driver.grades_in(rows, self.name)
        properties.check_columns(rows, self.lab, self.term.late_days)
        for student in STUDENTS:
            final = grades[student].final if student in grades else None
            if student in grades:
                properties.check_grade(student, grades[student], self.term.outcomes(self.lab, student))
                if "--all-late" in grades[student].reason and self.lab.may_look_all_late():
                    continue  # This hold depends on the other students, so it needs no new fact about this one.
            earlier, facts = self.finals.get(student, (final, None))
            if final != earlier and facts == self.facts_about(student):
                raise Violation("unstable grade", student, f"{earlier:g} became {final} without a new fact")
            if final is not None:
                self.finals[student] = final, self.facts_about(student)
        self.announce({student: grade.final for student, grade in grades.items()})
        return grades

    def announce(self, finals):
        for student, final in finals.items():
            if final is not None and student in STUDENTS:
                balance = min(self.term.possible_balances(self.lab, student))
                self.announcements[student] = Announcement(final, self.term.facts(self.lab, student), balance)

    def notice_falls(self, messages):
        """Return the lines that say that a grade of this lab falls or may fall, by student."""
        lines = {}
        for student in STUDENTS:
            lines[student] = re.findall(rf"^(?=.*\b{student}\b)(?=.*{self.name}).*\bfalls?\b.*", messages, re.MULTILINE)
            if lines[student] and student in self.announcements:
                self.announcements[student] = self.announcements[student]._replace(facts=None)
        return lines

    def check_falls(self, messages):
        """Require that an export names each grade that has lost late days, and no grade that has not fallen."""
        for student, lines in self.notice_falls(messages).items():
            if not (announced := self.announcements.get(student)):
                continue
            totals = [outcome.total for scenario in self.term.outcomes(self.lab, student) for outcome in scenario]
            is_lower = [total is not None and total < announced.final - ROUNDING for total in totals]
            earlier = max(announced.final, self.published.get(student, 0))  # The LMS may have an older export.
            has_fallen = any(total is not None and total < earlier - ROUNDING for total in totals)
            if any("falls" in line for line in lines) and not has_fallen:
                raise Violation("false alarm", student, lines[0])
            has_fewer_days = max(self.term.possible_balances(self.lab, student)) < announced.balance
            if all(is_lower) and has_fewer_days and announced.facts == self.term.facts(self.lab, student):
                raise Violation("silent fall", student, f"{self.name} was {announced.final:g}, and is {totals[0]:g}")

    def forget_finals(self, student):
        """Allow a student's grades to change, after a step that the facts may not show."""
        for world in self.worlds.values():
            for name in {student, *self.lab.members, *world.lab.members}:
                world.finals.pop(name, None)

    def ds101(self, command):
        output = self.run_command(partial(driver.ds101, command))
        self.log(f"$ ds101 {command}\n{output}")
        return output

    def insist(self, command, *, may_ask):
        """Import a current download. If the command takes it for an old one, answer that it counts."""
        output = self.ds101(command)
        if "--force" not in output:
            return output
        if not may_ask:
            raise Violation("needless question", "", output)
        return self.ds101(f"{command} --force")

    def file_date(self, downloaded):
        return self.term.now if self.is_copying else downloaded

    def submitted(self, grades):
        """Leave out the zeros for missing work."""
        return {student: grade for student, grade in grades.items() if self.submission_of(student).collected}

    def submission_of(self, student):
        return self.lab.submission_of(student)

    def shown_work(self, student):
        """Return the work that graders see, or None if the student has no graded notebook."""
        return driver.work_in_folder(self.name, f"autograded/{student}/{self.name}")

    def facts_about(self, student):
        return self.term.facts(self.lab, student), self.term.facts_behind_balance(self.lab, student)

    def check_comments(self, student, text, work, question):
        submission = self.submission_of(student)
        properties.check_no_foreign_comment(student, text, submission, work, question)
        # A member who joins later gets the comments on checks only from another import.
        if student not in self.late_members:
            properties.check_comments(student, text, submission.judgment(question, work))
