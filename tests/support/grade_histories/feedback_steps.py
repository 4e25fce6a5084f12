"""The steps in which the instructor writes the feedback pages, and returns them."""

from grade_histories import assignment, driver, lms_files, properties
from grade_histories.model import QUESTIONS
from grade_histories.properties import Violation
from grade_histories.world import World


class FeedbackSteps(World):
    def feedback(self):
        if self.term.lms in ("canvas", "moodle"):
            messages = self._pack_feedback()
        else:
            messages = self.ds101(f"feedback {self.name}")
        for student, grade in self.submitted(self.export()).items():
            page = driver.feedback_page(self.name, student)
            if not self.lab.policy.is_withheld(student):
                self._check_page(student, page, grade)
            elif page:
                raise Violation("withheld feedback", student, "feedback/ has a page")
            if grade.final is not None and page and self.term.day > self.lab.policy.due:
                properties.check_waiting(self.term.students_with_time(self.lab), messages)

    def release(self):
        """Return the pages through the exchange. Any fact may have changed since they were written to feedback/."""
        driver.release_feedback(self.name)
        for student, grade in self.submitted(self.export()).items():
            for upload in self.lab.submissions[student].uploads:
                if not (page := lms_files.feedback_in_exchange(self.name, student, upload)):
                    continue
                if self.lab.policy.is_withheld(student):
                    raise Violation("withheld feedback", student, "the exchange has a page")
                self._check_page(student, page, grade)

    def _pack_feedback(self):
        pages, messages = driver.feedback_archive(self.name, self.term.lms)
        self.log(messages)
        for recipient, page in pages.items():
            is_shared = recipient == lms_files.GROUP or (self.term.lms == "canvas" and recipient in self.lms_group)
            properties.check_archived_page(page, self.lms_group if is_shared else [recipient], self.lab.policy)
            properties.check_secrecy(recipient, page, self.term.students_with_time(self.lab))
        return messages

    def _check_page(self, student, page, grade):
        properties.check_secrecy(student, page, self.term.students_with_time(self.lab))
        if self.lab.policy.is_excused(student):
            grade = grade._replace(final=None)  # The page shows no more than that of a held grade.
        properties.check_feedback_score(student, page, grade)
        if grade.final is None:
            return
        work = assignment.work_in(page)
        scenarios = self.term.outcomes(self.lab, student)
        scenarios = [[outcome for outcome in scenario if outcome.work == work] for scenario in scenarios]
        properties.check_grade(student, grade, scenarios)
        if self.term.late_days:
            properties.check_feedback_days(student, page, scenarios)
        if work.code == "zero" and self.term.is_over(self.lab) and assignment.HIDDEN_MESSAGE not in page:
            raise Violation("needless secrecy", student, "nobody has time, but the page lacks the hidden test")
        for question in QUESTIONS:
            self.check_comments(student, page, work, question)
