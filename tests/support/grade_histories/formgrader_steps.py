"""The steps in which a grader uses formgrader."""

from grade_histories import formgrader
from grade_histories.model import QUESTIONS, WRITTEN
from grade_histories.world import World


class FormgraderSteps(World):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.tabs = {}  # the work and the fields that an open tab shows, by student and question
        self.last_edited = None  # the member of the group whose copy was edited last

    def edit(self, student, question, points):
        self._edit(student, question, manual_score=None if points == "none" else float(points))

    def extra(self, student, question, points):
        self._edit(student, question, extra_credit=float(points))

    def resolve(self, student):
        """Click *Resolve* on each flagged question that has a score."""
        for question in QUESTIONS:
            row = formgrader.get_grade(self.name, student, question)
            if row and row["needs_manual_grade"] and (row["manual_score"], row["auto_score"]) != (None, None):
                self._edit(student, question)

    def contradict(self, question):
        """Give the members of the group different points, with no command in between."""
        self.export()
        works = {self.shown_work(member) for member in self.lab.members}
        if len(works) != 1 or not all(formgrader.get_grade(self.name, member, question) for member in self.lab.members):
            return
        for member in self.lab.members:
            self.last_edited = None
            self._edit(member, question, manual_score=next(self.numbers) / 100)
        self.submission_of(member).judgment(question, *works).is_unconfirmed = True
        self.export()

    def comment(self, student):
        if not self._open_formgrader(student):
            return
        judgment = self.submission_of(student).judgment(WRITTEN, self.shown_work(student))
        judgment.comment = f"Remark{next(self.numbers)}."
        judgment.was_in_formgrader = True
        formgrader.put_comment(self.name, student, WRITTEN, judgment.comment)

    def tab(self, student, question):
        """Open a tab, and leave it open."""
        if fields := formgrader.get_grade(self.name, student, question):
            self.tabs[student, question] = self.shown_work(student), fields

    def type(self, student, question, points):
        """Enter points in a tab that may have been open since before a resubmission."""
        work, fields = self.tabs.get((student, question), (None, {}))
        if fields and fields["id"] == (formgrader.get_grade(self.name, student, question) or {}).get("id"):
            self._edit(student, question, **fields | {"manual_score": float(points)})
            shown = self.shown_work(student)
            is_outdated = work.subject(question) != shown.subject(question)
            self.submission_of(student).judgment(question, shown).is_unconfirmed = is_outdated

    def _open_formgrader(self, student):
        """Return whether formgrader has a student's submission."""
        if student in self.lab.members:
            if self.last_edited not in (None, student):
                self.export()  # This shares the earlier edit, which would otherwise contradict the next one.
            self.last_edited = student
        return bool(self.shown_work(student) and formgrader.get_grade(self.name, student, WRITTEN))

    def _edit(self, student, question, /, **changes):
        if not self._open_formgrader(student):
            return
        fields = formgrader.get_grade(self.name, student, question) | changes
        formgrader.put_grade(fields)
        judgment = self.submission_of(student).judgment(question, self.shown_work(student))
        judgment.edit(
            student,
            fields["manual_score"],
            fields["extra_credit"],
            formgrader.shown_automatic(self.name, question, student),
        )
        self.forget_finals(student)
