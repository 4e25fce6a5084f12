"""Run a step of a history. The steps here compare the outputs, or are made of other steps."""

from functools import partial
from operator import call

from grade_histories import driver, interruptions, lms_files, properties
from grade_histories.assignment import LABS
from grade_histories.feedback_steps import FeedbackSteps
from grade_histories.formgrader_steps import FormgraderSteps
from grade_histories.gradebook_steps import GradebookSteps
from grade_histories.lms_files import STUDENTS
from grade_histories.mistake_steps import MistakeSteps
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


class Steps(SubmissionSteps, PageSteps, FormgraderSteps, GradebookSteps, FeedbackSteps, MistakeSteps):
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

    def report(self):
        page = driver.class_report(self.name)
        properties.check_report(page, self.submitted(self.export()))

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

    def copy(self, *step):
        """Import a copy of a file that has been imported before. The copy has today's date."""
        self.is_copying = True
        self.step(" ".join(step))
        self.is_copying = False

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
