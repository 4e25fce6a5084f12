"""The steps in which a command gets a file or a setting that must not change any grade."""

from grade_histories import driver, lms_files
from grade_histories.lms_files import STUDENTS
from grade_histories.model import BLANK, Upload, Work
from grade_histories.properties import Violation
from grade_histories.world import World


class MistakeSteps(World):
    def last_term(self):
        """Import the gradebook of another course, which one of the students has also taken."""
        if not self.term.gradebooks:  # Until then, the file could be that of another section.
            self.step("gradebook")
        text = lms_files.foreign_gradebook(self.term.gradebook_system, list(self.worlds))
        lms_files.write_download(lms_files.GRADEBOOK, text, self.term.now)
        self.ds101(f"students {lms_files.GRADEBOOK}")
        rows, _ = self.run_export(self.name)
        if strangers := {row["student"] for row in rows} - set(STUDENTS):
            raise Violation("foreign gradebook", "", f"it has added {', '.join(sorted(strangers))}")

    def mix_up(self, other_lab):
        """Collect another lab's archive again, but as this lab."""
        other = self.worlds[other_lab]
        collected = [download for download in other.downloads if lms_files.ARCHIVE in download.used]
        if other is self or not collected:
            return
        other.write_archive(collected[-1])
        before = driver.submitted_files(self.name)
        self.ds101(f"collect {self.name} {lms_files.ARCHIVE}")
        if driver.submitted_files(self.name) != before:
            raise Violation("foreign archive", "", f"the files of {other_lab} are in submitted/")

    def namesake(self, student):
        """Collect and grade the work of an unlisted student who has a listed one's name, and then discard it."""
        if len(self.worlds) > 1 and not self.lab.submissions[student].uploads:
            return  # A name that has been confirmed for another lab is trusted, unless two uploads have it.
        self.step("download")
        self.step("collect")
        self.write_archive(self.downloads[-1])
        upload = Upload(*self.term.now, Work("good", BLANK))
        lms_files.add_namesake(self.term.lms, self.lab, student, upload)
        self.ds101(f"collect {self.name} {lms_files.ARCHIVE}")
        self.step("grade")
        self.forget_finals(student)  # The listed student's own grade may wait for the answer.
        self.export()
        self.ds101(f"collect {self.name} --discard {lms_files.NAMESAKE_NUMBER}")

    def next_groups(self, *members):
        """Import the groups for the labs to come, once all present ones have been collected."""
        if all(any(submission.collected for submission in lab.submissions.values()) for lab in self.term.labs):
            driver.write_groups(members)
            self.ds101("groups groups.csv")

    def wrong_year(self):
        """Put last year into the deadlines, look at the grades, and correct the year."""
        policy = self.lab.policy
        uploaders = [student for student, submission in self.lab.submissions.items() if submission.collected]
        exceptions = [name for student in uploaders for name in self.lab.group_of(student) if policy.is_exception(name)]
        if len(uploaders) < 2 or exceptions:
            return
        driver.write_deadlines(self.term, year=lms_files.YEAR - 1)
        grades, _ = self.read_export()
        driver.write_deadlines(self.term)
        for student, grade in grades.items():
            if grade.final is not None and grade.final < grade.raw:
                raise Violation("late class", student, f"everyone is a year late, but {grade.final:g} is final")
        for world in self.worlds.values():
            world.announcements.clear()
