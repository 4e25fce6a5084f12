"""Record what the LMS has shown in each student's cell of a lab, and what ds101 has sent to it."""

from collections import defaultdict
from collections.abc import Mapping
from datetime import datetime

from sqlalchemy import String, Text, select
from sqlalchemy.orm import Mapped, mapped_column

from autograder.grading.gradebook.identity import Directory, Record

SHOWN, SENT, RELEASED = "shown", "sent", "released"  # by an import, by an export, and by --replace
NUMBERED = "/"  # No student ID contains it.


class CellEvent(Record, eq=False):
    """A value of a cell. Someone who is not on the class list yet is stored as `NUMBERED` and the upload's number."""

    __tablename__ = "ds101_cell_events"
    id: Mapped[int] = mapped_column(primary_key=True, init=False)
    lab: Mapped[str] = mapped_column(String(128), index=True)
    system: Mapped[str] = mapped_column(String(32))
    student: Mapped[str] = mapped_column(String(128))
    kind: Mapped[str] = mapped_column(String(16))
    text: Mapped[str] = mapped_column(Text)
    maximum: Mapped[float] = mapped_column(default=0.0)  # What a sent grade was out of.
    saved: Mapped[datetime | None] = mapped_column(default=None)  # The date of the file that showed the value, in UTC.


class CellHistory:
    """The events of one lab's cells in one LMS. `events` has those of each student, oldest first."""

    def __init__(self, directory: Directory, lab: str, system: str) -> None:
        self.directory, self.lab, self.system = directory, lab, system
        uploads = (upload for upload in directory.uploads if upload.lab == lab and len(upload.owners) == 1)
        owners = {NUMBERED + upload.number: upload.owners[0] for upload in uploads}
        self._unlisted = {owner: key for key, owner in owners.items() if not directory.is_listed(owner)}
        self.events: dict[str, list[CellEvent]] = defaultdict(list)
        query = select(CellEvent).filter_by(lab=lab, system=system).order_by(CellEvent.id)
        for event in directory.session.scalars(query):
            self.events[directory.current_id(owners.get(event.student, event.student))].append(event)

    def newest(self, student: str, kind: str) -> str | None:
        """Return a student's newest value of one kind, or None if there is none."""
        return next((event.text for event in reversed(self.events[student]) if event.kind == kind), None)

    def add(self, student: str, kind: str, text: str, maximum: float = 0.0) -> None:
        """Record a value."""
        event = CellEvent(self.lab, self.system, self._unlisted.get(student, student), kind, text, maximum)
        self.events[student].append(event)
        self.directory.session.add(event)

    def show(self, cells: Mapping[str, str]) -> None:
        """Record the cells of an imported file. Other students keep theirs, because they may be in another section."""
        for student, text in cells.items():
            if text != self.newest(student, SHOWN):
                self.add(student, SHOWN, text)
