"""The rules for a lab's column in the LMS's gradebook, which both people and uploaded exports change."""

from collections import defaultdict
from typing import NamedTuple

EXCUSALS = {"canvas": "EX", "brightspace": "Exempt"}
# How a download shows a number. In Moodle, the instructor chooses the decimal places.
NUMBER_FORMATS = {"canvas": ".2f", "moodle": ".1f", "blackboard": ".2f", "brightspace": "g"}


class Cell(NamedTuple):
    text: str = ""
    is_protected: bool = False  # whether a person typed it, and the instructor has not asked to replace it


def displayed(system, value):
    """Return a grade as the LMS shows it. The value may also be empty or an excusal."""
    return format(float(value), NUMBER_FORMATS[system]) if value[:1].isdigit() else value


class Column:
    """What the LMS has, and what the imported files have shown to ds101."""

    def __init__(self):
        self.changes = []  # the time, the student and the new cell
        self.known = defaultdict(lambda: {Cell()})  # the cells that ds101 may take for the current one, by student
        self.known_since = (0, 0)  # the time of the newest download that has been imported
        self.exported = defaultdict(set)  # by student, whether or not the file was uploaded

    def cells_at(self, time):
        return {student: cell for changed, student, cell in self.changes if changed <= time}

    def learn(self, cells, time):
        """Import a download. If it is older than another, only its file date shows that, so either may count."""
        for student in {*self.known, *cells}:
            cell = cells.get(student, Cell())
            unchanged = {known for known in self.known[student] if known.text == cell.text}
            possible = unchanged or {cell}
            self.known[student] = possible if time >= self.known_since else self.known[student] | possible
        self.known_since = max(self.known_since, time)

    def learn_old(self, cells, time):
        """Import an old download. A grade that ds101 has replaced since then looks as if a person had put it back."""
        self.learn(cells, time)
        for student, cell in cells.items():
            self.known[student] |= {Cell(cell.text, is_protected=bool(cell.text))}

    def allow_replacing(self, student, *, has_grade):
        """Apply `--replace`. The manual does not say whether it lasts if there is no grade to export yet."""
        replaceable = {Cell(known.text) for known in self.known[student]}
        self.known[student] = replaceable if has_grade else self.known[student] | replaceable

    def may_skip(self, student):
        return any(known.is_protected for known in self.known[student])

    def may_write(self, system, student, value):
        """Return whether an export may have a row. A typed value that ds101 has also sent looks like its own."""
        own = {"", *(displayed(system, sent) for sent in (value, *self.exported[student]))}
        return any(not known.is_protected or known.text in own for known in self.known[student])
