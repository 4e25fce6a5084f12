"""The steps in which graders use the grading page, and the instructor imports their files."""

import re
from typing import NamedTuple

from grade_histories import driver, formgrader, properties
from grade_histories.judgments import Entry
from grade_histories.model import BLANK, CHECKS, WRITTEN, Work
from grade_histories.world import World

# The points that a generous and a strict grader give, by answer. All differ, so that a mix-up changes the total.
ANSWER_POINTS = {"high": {"a": 2, "b": 1, BLANK: 0.25}, "low": {"a": 1.5, "b": 0.5, BLANK: 0}}
CHECK_POINTS = {"high": 4, "low": 0}


class Row(NamedTuple):
    """A row of a grader's file, with the work that the grader saw."""

    item: driver.PageItem
    entry: Entry
    work: Work


class PageSteps(World):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.files = []

    def save(self, grader, level, *options):
        """Grade whatever the page asks for, and save the file without importing it."""
        rows = []
        for item in self._page():
            if item.needs_review and not ("--urgent" in options and self._can_wait(item)):
                answer = self.shown_work(item.students[0]).answer
                points = ANSWER_POINTS[level][answer] if item.question == WRITTEN else CHECK_POINTS[level]
                rows.append(self._row(item, grader, points))
        self._save(rows)

    def import_files(self, *words):
        """Import saved files. 0 is the newest one, and 1 the one before it."""
        overwrite = "--overwrite" in words
        indexes = [len(self.files) - 1 - int(word) for word in words if word.isdigit()]
        indexes = [index for index in indexes if index >= 0 and self.files[index]]
        if not indexes:
            return
        for index in indexes:
            for item, _, work in self.files[index]:
                for student in item.students:
                    self._notice_extra_credit(student, item.question, work)
        names = " ".join(f"{self.name}{index}.csv" for index in indexes)
        output = self.ds101(f"import-grades {self.name} {names} --yes {'--overwrite' * overwrite}")
        for index in sorted(indexes, reverse=True):
            for line, (item, entry, work) in enumerate(self.files[index], start=2):
                if not re.search(rf"Refused {self.name}{index}\.csv, line {line}\b", output):
                    self._judgment(item, work).import_entry(entry, overwrite=overwrite)

    def mark(self, grader, level, *options):
        self.save(grader, level, *options)
        self.import_files("0", *options)

    def override(self, grader, student, question, points, *options):
        """Answer a regrade request."""
        items = [item for item in self._page(f"--student {student}") if item.question == question]
        self._save([self._row(item, grader, float(points)) for item in items])
        self.import_files("0", *options)

    def _page(self, options=""):
        items = driver.grading_page(self.name, options)
        for item in items:
            self.log(str(item))
            student = item.students[0]
            work = self.shown_work(student)
            automatic = work.automatic(item.question, self.lab.policy.tests)
            properties.check_points_are_kept(item, self._judgment(item, work), automatic)
            if not item.needs_review:
                self.check_comments(student, item.comment, work, item.question)
        return items

    def _can_wait(self, item):
        """Return whether an item is a written answer in work that already has points."""
        student = item.students[0]
        scores = self.submission_of(student).scores(student, self.lab.policy, self.shown_work(student), CHECKS)
        return item.question == WRITTEN and any(scores)

    def _judgment(self, item, work):
        # A partner's row is about the uploader's work, even after the group has ended.
        students = [student for student in item.students if self.submission_of(student).uploads]
        return self.submission_of((students or item.students)[0]).judgment(item.question, work)

    def _row(self, item, grader, points):
        student = item.students[0]
        automatic = formgrader.shown_automatic(self.name, item.question, student)
        return Row(item, Entry(grader, points, automatic, next(self.numbers)), self.shown_work(student))

    def _save(self, rows):
        driver.write_grader_file(f"{self.name}{len(self.files)}.csv", [(row.item, row.entry) for row in rows])
        self.files.append(rows)

    def _notice_extra_credit(self, student, question, work):
        """Record any extra credit for other work that holds a question, because entering points confirms it."""
        submission = self.submission_of(student)
        given = {other.extra_credit.get(student) for other in submission.judgments.values()} - {None}
        shown = self.shown_work(student)
        if not given or not shown or shown.subject(question) != work.subject(question):
            return
        fields = formgrader.get_grade(self.name, student, question)
        if fields and fields["needs_manual_grade"] and fields["extra_credit"] in given:
            submission.judgment(question, work).extra_credit.setdefault(student, fields["extra_credit"])
