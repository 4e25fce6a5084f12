"""The steps in which a grader uses formgrader."""

from dataclasses import dataclass

from grade_histories import formgrader, properties
from grade_histories.model import QUESTIONS, WRITTEN, Work
from grade_histories.properties import Violation
from grade_histories.world import World


@dataclass
class Tab:
    """What an open tab shows. It changes only when the server replies to one of its own requests."""

    work: Work
    grade: dict
    comment: dict


class FormgraderSteps(World):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.tabs = {}  # by student and question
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
        formgrader.put_comment(
            formgrader.get_comment(self.name, student, WRITTEN) | {"manual_comment": judgment.comment}
        )

    def tab(self, student, question):
        """Open a tab, and leave it open."""
        if (grade := formgrader.get_grade(self.name, student, question)) and (work := self.shown_work(student)):
            self.tabs[student, question] = Tab(work, grade, formgrader.get_comment(self.name, student, WRITTEN))

    def type(self, student, question, points):
        self._type(student, question, "manual_score", points)

    def type_extra(self, student, question, points):
        self._type(student, question, "extra_credit", points)

    def type_comment(self, student, question):
        """Comment on the written answer that a tab shows, which may have been replaced."""
        if not (tab := self._return_to_tab(student, question)):
            return
        text = f"Remark{next(self.numbers)}."
        is_outdated = tab.work.subject(WRITTEN) != self.shown_work(student).subject(WRITTEN)
        is_current = not is_outdated and _look_alike(tab.comment, formgrader.get_comment(self.name, student, WRITTEN))
        tab.comment = formgrader.put_comment(tab.comment | {"manual_comment": text})
        if not tab.comment:
            self._close_after_error(student, question, is_current=is_current)
            return
        judgment = self.submission_of(student).judgment(WRITTEN, tab.work)
        judgment.comment, judgment.was_in_formgrader = text, True
        if is_outdated and formgrader.get_comment(self.name, student, WRITTEN)["manual_comment"] == text:
            raise Violation("foreign comment", student, f"{text} was typed beside another answer")

    def _type(self, student, question, field, points):
        """Change one field in a tab. The page also sends the other one, which another grader may have changed."""
        if not (tab := self._return_to_tab(student, question)):
            return
        before = formgrader.get_grade(self.name, student, question)
        is_outdated = tab.work.subject(question) != self.shown_work(student).subject(question)
        is_current = not is_outdated and _look_alike(tab.grade, before)
        tab.grade = formgrader.put_grade(tab.grade | _input_fields(tab.grade) | {field: points})
        after = formgrader.get_grade(self.name, student, question)
        if not tab.grade and _look_alike(after, before):
            self._close_after_error(student, question, is_current=is_current)
            return
        properties.check_typed_field(student, field, float(points), before, after, is_current=is_current)
        judgment = self._record_edit(student, question, after)
        judgment.is_unconfirmed = is_outdated or after["needs_manual_grade"]

    def _close_after_error(self, student, question, *, is_current):
        if is_current:
            raise Violation("needless error", student, f"formgrader refuses an entry for {question} in a current tab")
        del self.tabs[student, question]

    def _return_to_tab(self, student, question):
        """Return an open tab, unless the server no longer has the grade that it shows."""
        tab = self.tabs.get((student, question))
        current = formgrader.get_grade(self.name, student, question)
        return tab if tab and current and tab.grade["id"] == current["id"] and self._open_formgrader(student) else None

    def _open_formgrader(self, student):
        """Return whether formgrader has a student's submission."""
        if student in self.lab.members:
            if self.last_edited not in (None, student):
                self.export()  # This shares the earlier edit, which would otherwise contradict the next one.
            self.last_edited = student
        return bool(self.shown_work(student) and formgrader.get_grade(self.name, student, WRITTEN))

    def _edit(self, student, question, **changes):
        if not self._open_formgrader(student):
            return
        fields = formgrader.get_grade(self.name, student, question) | changes
        if not formgrader.put_grade(fields):
            raise Violation("needless error", student, f"formgrader refuses an entry for {question} in a new tab")
        self._record_edit(student, question, fields)

    def _record_edit(self, student, question, fields):
        judgment = self.submission_of(student).judgment(question, self.shown_work(student))
        judgment.edit(
            student,
            fields["manual_score"],
            fields["extra_credit"],
            formgrader.shown_automatic(self.name, question, student),
        )
        self.forget_finals(student)
        return judgment


def _look_alike(first, second):
    """Compare two states of a grade or a comment, without the fields that ds101 adds for its own use."""
    return all(first[name] == second[name] for name in first if not name.startswith("ds101"))


def _input_fields(grade):
    """Return the two numbers of a question as the page reads them from its form."""
    return {name: None if grade[name] is None else f"{grade[name]:g}" for name in ("manual_score", "extra_credit")}
