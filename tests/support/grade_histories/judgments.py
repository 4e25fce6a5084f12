"""The rules for the points that people give, from manual-grading.md and grading.md in docs/instructors/."""

from dataclasses import dataclass, field
from typing import NamedTuple


class Entry(NamedTuple):
    """What one grader entered on the grading page."""

    grader: str
    points: float
    automatic: float | None  # the automatic score that the grader saw
    number: int  # A later entry has a higher number.

    @property
    def comment(self):
        return f"Comment{self.number}."


@dataclass
class Judgment:
    """What people have decided about one question, for one answer or one submission."""

    points: float | None = None
    automatic: float | None = None  # the automatic score on display when a person last entered something
    extra_credit: dict[str, float] = field(default_factory=dict)  # by student, because a group does not share it
    entries: dict[str, Entry] = field(default_factory=dict)  # by grader
    imported: set[Entry] = field(default_factory=set)
    comment: str = ""  # from formgrader
    is_disputed: bool = False
    is_unconfirmed: bool = False  # whether an entry for other work holds this question
    may_be_flagged: bool = False  # whether the automatic score may have changed since the last entry
    was_in_formgrader: bool = False

    def score(self, student, automatic):
        """Return a student's points for the question, or None if they must be held."""
        extra_credit = self.extra_credit.get(student, 0)
        has_entry = self.points is not None or extra_credit
        is_same_result = automatic == self.automatic
        if has_entry and not is_same_result:
            return None
        if (self.is_disputed or self.is_unconfirmed) and is_same_result:
            return None
        points = automatic if self.points is None else self.points
        return None if points is None else points + extra_credit

    @property
    def agreed_points(self):
        points = {entry.points for entry in self.entries.values()}
        return points.pop() if len(points) == 1 else None

    @property
    def is_from_formgrader(self):
        return self.points is not None and self.points != self.agreed_points

    @property
    def standing_entries(self):
        """The entries that formgrader has not overruled."""
        is_standing = self.is_disputed or (self.points is not None and not self.is_from_formgrader)
        return self.entries if is_standing else {}

    def import_entry(self, entry, *, overwrite):
        """Apply one row of a grader's file."""
        own = [earlier for earlier in self.imported if earlier.grader == entry.grader]
        own = [earlier for earlier in own if earlier.automatic == entry.automatic]
        if any(earlier.number > entry.number for earlier in own):
            return  # Each grader's newest entry counts.
        if entry in self.imported:
            settles = overwrite and self.is_disputed and entry in self.entries.values()
            if not settles:
                return  # A repeated row never undoes a correction.
        elif self.is_from_formgrader and entry.points != self.points and not overwrite:
            return
        keeps_others = not overwrite and entry.automatic == self.automatic
        self.entries = (self.standing_entries if keeps_others else {}) | {entry.grader: entry}
        self.imported.add(entry)
        self.comment = ""
        self.points = self.agreed_points
        self.is_disputed = self.points is None
        self._confirm(entry.automatic)

    def edit(self, student, points, extra_credit, automatic):
        """Apply an edit in formgrader, which always sends both fields. None stands for an empty field."""
        self.points = points
        self.extra_credit[student] = extra_credit or 0
        self.is_disputed = self.is_disputed and points is None and automatic is None
        self.was_in_formgrader = True
        self._confirm(automatic)

    def holds_successor(self, automatic, *, is_check):
        """Return whether this judgment holds the question if new work with this automatic score replaces its own."""
        if self.points is None:
            return False
        if self.is_from_formgrader or not is_check:
            return True
        return automatic == self.automatic != self.points  # The score that a grader corrected has recurred.

    def _confirm(self, automatic):
        self.automatic = automatic
        self.is_unconfirmed = False
        self.may_be_flagged = False
