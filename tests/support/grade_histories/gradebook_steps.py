"""The steps in which grades travel to the LMS's gradebook and back, and people edit them there."""

from typing import NamedTuple

from grade_histories import lms_files, properties
from grade_histories.cells import EXCUSALS, Cell, Column, displayed
from grade_histories.lms_files import STUDENTS
from grade_histories.model import LAB_POINTS
from grade_histories.properties import Violation
from grade_histories.world import World


class Gradebook(NamedTuple):
    """A download of the LMS's gradebook."""

    time: tuple[int, int]
    cells: dict[str, dict[str, Cell]]  # by lab and student
    text: str


class GradebookSteps(World):
    def out_of(self, points):
        """Set the maximum of every lab in the LMS, before any file has been downloaded."""
        self.term.maximum = int(points)

    def enter(self, student, value=""):
        """Type a grade or an excusal into the LMS, or clear the cell."""
        cell = Cell(displayed(self.term.gradebook_system, value), is_protected=True)
        self.lab.column.changes.append((self.term.now, student, cell))

    def ex(self, *students):
        """Import a gradebook in which exactly these students are excused from the lab."""
        excusal = EXCUSALS[self.term.gradebook_system]
        for student, cell in self.lab.column.cells_at(self.term.now).items():
            if cell.text == excusal:
                self.enter(student)
        for student in students:
            self.enter(student, excusal)
        self.gradebook()

    def gradebook(self):
        """Download the gradebook, and import it."""
        term = self.term
        cells = {lab.name: lab.column.cells_at(term.now) for lab in term.labs}
        download = Gradebook(term.now, cells, lms_files.gradebook(term.gradebook_system, cells, term.now, term.maximum))
        looks_old = any(earlier.text == download.text for earlier in term.gradebooks)
        self._save_gradebook(download)
        self.insist(f"students {lms_files.GRADEBOOK}", may_ask=looks_old)
        term.gradebooks.append(download)
        self._learn(download, Column.learn)

    def reimport(self, age, *options):
        """Import an earlier download again. 0 is the newest one. Without `--force`, that must change nothing."""
        if int(age) >= len(self.term.gradebooks):
            return
        download = self.term.gradebooks[-1 - int(age)]
        self._save_gradebook(download)
        self.ds101(f"students {lms_files.GRADEBOOK} {' '.join(options)}")
        if "--force" in options:
            self._learn(download, Column.learn_old)

    def publish(self, file_format="brightspace", *options):
        """Export a file for an LMS, and return its cells by student."""
        system = file_format.removesuffix("-worksheet")
        cells, messages = self._export_for(file_format, options)
        grades = self.export()
        if not grades:
            return cells
        column = self.lab.column
        for student in STUDENTS:
            value = properties.value_for_lms(system, student, grades.get(student), self.lab.policy, self.term.maximum)
            if {student, "all"} & set(options):
                column.allow_replacing(student, has_grade=value is not None)
            if student in cells or value is None:
                properties.check_lms_cell(system, student, cells.get(student), value)
            else:
                properties.check_skipped_cell(student, value, column, messages)
            if student not in cells:
                properties.check_omission(student, grades.get(student), self.lab.policy, messages)
            elif system == self.term.gradebook_system and not column.may_write(system, student, value):
                raise Violation("overwritten cell", student, f"{value} replaces {column.known[student]}")
        for student, value in cells.items():
            column.exported[student].add(value)
        for student, grade in grades.items():
            if grade.final is not None and not self.lab.policy.is_withheld(student):
                self.published[student] = grade.final
        return cells

    def send(self, *options):
        """Export the grades, and upload the file. A Moodle course that has only used worksheets gets one back."""
        system = self.term.gradebook_system
        if system == "blackboard" and not self.term.gradebooks:  # An export needs the ID of the column.
            self.gradebook()
        file_format = "moodle-worksheet" if self.worksheets and not self.term.gradebooks else system
        cells = self.publish(file_format, *options)
        repeated, _ = self._export_for(file_format, ())
        if repeated != cells:
            raise Violation("repeated export", "", f"{cells} became {repeated}")
        for student, value in cells.items():
            self.lab.column.changes.append((self.term.now, student, Cell(displayed(system, value))))

    def _export_for(self, file_format, options):
        scale = "--no-scale" if self.term.maximum == LAB_POINTS else f"--out-of {self.term.maximum}"
        rows, messages = self.run_export(f"{self.name} --format {file_format} {scale} {' '.join(options)}")
        titles = [title for row in rows[:1] for title in row if self.name in title or title == "Grade"]
        cells = {lms_files.student_in(row): row[title] for row in rows for title in titles}
        return {student: cell if cell.isalpha() else f"{float(cell):g}" for student, cell in cells.items()}, messages

    def _save_gradebook(self, download):
        lms_files.write_download(lms_files.GRADEBOOK, download.text, self.file_date(download.time))

    def _learn(self, download, learn):
        for name, cells in download.cells.items():
            lab = self.worlds[name].lab
            learn(lab.column, cells, self.term.now)
            excused = (student for student, cell in cells.items() if cell.text in EXCUSALS.values())
            lab.policy.excused_in_lms = frozenset(excused)
