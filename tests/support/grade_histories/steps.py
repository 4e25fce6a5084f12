"""Run a step of a history. The steps here compare the outputs, or are made of other steps."""

from functools import partial
from operator import call

from grade_histories import assignment, driver, interruptions, lms_files, properties
from grade_histories.assignment import LABS
from grade_histories.formgrader_steps import FormgraderSteps
from grade_histories.lms_files import STUDENTS
from grade_histories.model import QUESTIONS
from grade_histories.page_steps import PageSteps
from grade_histories.properties import Violation
from grade_histories.shortcuts import Clock
from grade_histories.submission_steps import SubmissionSteps
from grade_histories.term import Term
from grade_histories.world import MINUTES_PER_DAY


class History:
    """Run steps. One that begins with `in clocks` is about that lab, which is created when it is first mentioned."""

    def __init__(self, log):
        self.log = log
        self.term = Term()
        self.worlds = {}

    def step(self, text):
        lab, text = text.split(maxsplit=2)[1:] if text.startswith("in ") else (LABS[0], text)
        if lab not in self.worlds:
            self.worlds[lab] = Steps(lab, self.term, self.worlds, self.log)
        self.worlds[lab].step(text)


class Steps(SubmissionSteps, PageSteps, FormgraderSteps):
    """All steps of one lab. One such as `extend ada 14` calls the method of that name with the other words."""

    def step(self, text):
        self.log(f"> in {self.name} {text}")
        term = self.term
        term.day, term.minute = divmod(term.day * MINUTES_PER_DAY + term.minute + 1, MINUTES_PER_DAY)
        Clock.current = lms_files.moment(term.day, term.minute)
        name, *arguments = text.split()
        getattr(self, "import_files" if name == "import" else name)(*arguments)
        for world in self.worlds.values():
            world.finals = {name: final for name, final in world.finals.items() if final[1] == world.facts_about(name)}

    def final(self, student, expected):
        """Require a final grade. Only written histories use this step, so that a hold cannot make them pass."""
        grade = self.export()[student]
        if grade.final != float(expected):
            raise Violation("expected grade", student, f"expected {expected}, but got {grade}")

    def export_all(self):
        """Export the labs together, which must give the same grades as one lab alone."""
        rows, _ = self.run_export("--by-question")
        grades = {name: world.check_table(rows) for name, world in self.worlds.items()}
        properties.check_same_grades("export of all labs", grades[self.name], self.export())

    def feedback(self):
        if self.term.lms in ("canvas", "moodle"):
            for recipient, page in driver.feedback_archive(self.name, self.term.lms).items():
                is_shared = recipient == lms_files.GROUP or (self.term.lms == "canvas" and recipient in self.lms_group)
                properties.check_archived_page(page, self.lms_group if is_shared else [recipient], self.lab.policy)
        else:
            self.ds101(f"feedback {self.name}")
        for student, grade in self._submitted(self.export()).items():
            page = driver.feedback_page(self.name, student)
            if not self.lab.policy.is_withheld(student):
                self._check_page(student, page, grade)
            elif page:
                raise Violation("withheld feedback", student, "feedback/ has a page")

    def release(self):
        """Return the pages in feedback/ through the exchange. They may be older than a student's status."""
        driver.release_feedback(self.name)
        for student, submission in self.lab.submissions.items():
            released = (lms_files.has_feedback_in_exchange(self.name, student, upload) for upload in submission.uploads)
            if self.lab.policy.is_withheld(student) and any(released):
                raise Violation("withheld feedback", student, "the exchange has a page")

    def report(self):
        page = driver.class_report(self.name)
        properties.check_report(page, self._submitted(self.export()))

    def publish(self, system="brightspace"):
        rows, messages = self.run_export(f"{self.name} --format {system} --no-scale")
        cells = {lms_files.student_in(row): row[title] for row in rows for title in row if self.name in title}
        cells = {student: cell if cell.isalpha() else f"{float(cell):g}" for student, cell in cells.items()}
        if grades := self.export():
            properties.check_lms_file(system, cells, messages, grades, self.lab.policy)
            for student, grade in grades.items():
                if grade.final is not None and not self.lab.policy.is_withheld(student):
                    self.published[student] = grade.final

    def zeros(self):
        self.ds101(f"zero-missing {self.name}")
        self.lab.has_zeros = True
        return self.export()

    def settle(self):
        """Do what the manual and the messages ask, in all labs. Every grade must then be final.

        The last lab is finished first, because an earlier one that only waits for written answers must not hold it.
        """
        worlds = [self.worlds[lab.name] for lab in self.term.ordered_labs()]
        for world in worlds:
            for step in ("download", "collect", "worksheet"):
                world.step(step)
        for world in worlds[:-1] if self.term.late_days else []:
            world._grade_until_known("days", "mark ann high --overwrite --urgent")
        for world in reversed(worlds):
            world._grade_until_known("final", "mark ann high --overwrite")
        for world in worlds:
            if world.lab.has_zeros:
                world._require_zeros()

    def twice(self, *step):
        self._step_with(self._run_twice, step)

    def kill(self, point, *step):
        self._step_with(partial(self._run_after_interruption, "kill", int(point)), step)

    def fail(self, point, *step):
        self._step_with(partial(self._run_after_interruption, "fail", int(point)), step)

    def _step_with(self, run_command, step):
        self.run_command = run_command
        self.step(" ".join(step))
        self.run_command = call

    def _run_twice(self, command):
        output = command()
        expected, _ = self.read_export()
        command()
        properties.check_same_grades("repeated command", expected, self.read_export()[0])
        return output

    def _run_after_interruption(self, fault, point, command):
        restore = driver.snapshot()
        output, writes = interruptions.count_writes(command)
        expected, _ = self.read_export()
        restore()
        interruptions.interrupt(command, fault, point % max(1, writes))
        command()
        properties.check_same_grades("interrupted command", expected, self.read_export()[0])
        return output

    def _submitted(self, grades):
        """Leave out the zeros for missing work."""
        return {student: grade for student, grade in grades.items() if self.submission_of(student).collected}

    def _check_page(self, student, page, grade):
        properties.check_feedback_score(student, page, grade)
        if grade.final is None:
            return
        work = assignment.work_in(page)
        scenarios = self.term.outcomes(self.lab, student)
        scenarios = [[outcome for outcome in scenario if outcome.work == work] for scenario in scenarios]
        properties.check_grade(student, grade, scenarios)
        if self.term.late_days:
            properties.check_feedback_days(student, page, scenarios)
        for question in QUESTIONS:
            self.check_comments(student, page, work, question)

    def _grade_until_known(self, field, mark):
        """Grade the lab until the export has one field of every submitter's grade."""
        submitters = [student for student in STUDENTS if self.submission_of(student).uploads]
        states = []
        while not states or states[-1] not in states[:-1]:  # Deciding one version can put the next one up for review.
            self.step("grade")
            self.step(mark)
            grades = self.export()
            held = [student for student in submitters if getattr(grades.get(student), field, None) is None]
            if not held:
                return
            self.step("times")
            states.append([(grades.get(name), self.shown_work(name), self.facts_about(name)) for name in held])
        reason = grades[held[0]].reason if held[0] in grades else "no grade"
        raise Violation("stuck", held[0], f"{self.name} has no {field}: {reason}")

    def _require_zeros(self):
        grades = self.zeros()
        for student in STUDENTS:
            totals = [outcome.total for scenario in self.term.outcomes(self.lab, student) for outcome in scenario]
            if grades and student not in grades and None not in totals:
                raise Violation("missing zero", student, f"{self.name} has no grade")
