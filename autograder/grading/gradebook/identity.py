"""Record who the students are and which identifiers the LMS uses for them.

A student is *listed* if a class list, or the instructor in formgrader, has described them. Every other student is a
placeholder that exists because there is a submission. An *upload* is what an LMS archive contains for one submitter.

This module only stores facts. `matching.py` uses them to determine the owners of each upload, and `placement.py` moves
submissions and grades accordingly. The result therefore does not depend on whether class lists or archives come first.
The tables are created next to nbgrader's on first use, so an older gradebook needs no conversion.
"""

from collections.abc import Iterator, Set
from contextlib import contextmanager
from datetime import datetime
from itertools import count

from nbgrader.api import Student
from sqlalchemy import JSON, BigInteger, String, Text, select
from sqlalchemy.orm import DeclarativeBase, Mapped, MappedAsDataclass, Session, mapped_column

from autograder.grading.course import Course
from autograder.grading.gradebook.database import database_errors, open_gradebook
from autograder.grading.parsing.archive_names import ANONYMOUS, BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE
from autograder.grading.parsing.names import name_key, safe_id


class Record(MappedAsDataclass, DeclarativeBase, eq=False):
    """The base class of the tables in this module."""


class Listing(Record, eq=False):
    """The details from a class list for which nbgrader has no columns."""

    __tablename__ = "ds101_listings"
    student: Mapped[str] = mapped_column(String(128), primary_key=True)
    login: Mapped[str] = mapped_column(Text, default="")
    sis_id: Mapped[str] = mapped_column(Text, default="")
    successor: Mapped[str] = mapped_column(Text, default="")  # The student's new ID, if it has changed.


class ListEntry(Record, eq=False):
    """The class list that a student was last on or, if `is_missing` is set, the newer one that lacks the student."""

    __tablename__ = "ds101_list_entries"
    student: Mapped[str] = mapped_column(String(128), primary_key=True)
    list_number: Mapped[int]  # It increases with each import.
    section: Mapped[str] = mapped_column(Text, default="")
    is_missing: Mapped[bool] = mapped_column(default=False)


class FormerSection(Record, eq=False):
    """The section in which a student submitted a lab before moving to another, and whose deadline still applies."""

    __tablename__ = "ds101_former_sections"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    student: Mapped[str] = mapped_column(String(128), primary_key=True)
    section: Mapped[str] = mapped_column(Text)


class Excusal(Record, eq=False):
    """A student whom the gradebook of the LMS excuses from a lab."""

    __tablename__ = "ds101_excusals"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    student: Mapped[str] = mapped_column(String(128), primary_key=True)


class GitHubAccount(Record, eq=False):
    """The GitHub username of a listed student, in lowercase."""

    __tablename__ = "ds101_github_accounts"
    username: Mapped[str] = mapped_column(String(128), primary_key=True)
    student: Mapped[str] = mapped_column(String(128))


class NamedAccount(Record, eq=False):
    """A GitHub username that a roster linked to a student only by name, so that it merely proposes a match."""

    __tablename__ = "ds101_named_accounts"
    username: Mapped[str] = mapped_column(String(128), primary_key=True)


class PerSubmitter(Record, eq=False):
    """A row about one of the submitters in a lab's archives."""

    __abstract__ = True
    lab: Mapped[str] = mapped_column(String(128), primary_key=True, sort_order=-1)
    system: Mapped[str] = mapped_column(String(32), primary_key=True, sort_order=-1)
    number: Mapped[str] = mapped_column(String(32), primary_key=True, sort_order=-1)


class Upload(PerSubmitter, eq=False):
    """The files of one student or group for one lab, as collected from an archive."""

    __tablename__ = "ds101_uploads"
    name: Mapped[str] = mapped_column(Text)
    owners: Mapped[list[str]] = mapped_column(JSON, default_factory=list)  # The students it is assigned to.
    chosen_owners: Mapped[list[str] | None] = mapped_column("answer", JSON, default=None)  # Set by the instructor.
    late: Mapped[bool] = mapped_column(default=False)
    attachment: Mapped[int] = mapped_column(BigInteger, default=0)  # The newest Canvas attachment ID, or a time.
    entry: Mapped[str] = mapped_column(Text, default="")  # The alphabetically first of its archive paths.
    latest_fingerprint: Mapped[str] = mapped_column(Text, default="")  # A hash of the files in the last archive.
    fingerprint: Mapped[str] = mapped_column(Text, default="")  # A hash of the files that were extracted.
    timestamp: Mapped[str] = mapped_column(Text, default="")  # What a release up to 2.0 wrote to timestamp.txt.

    @property
    def is_on_time(self) -> bool:
        """True if Canvas, which gives no times, did not mark the upload late."""
        return self.system in (CANVAS, ANONYMOUS) and self.attachment > 0 and not self.late

    @property
    def is_anonymous(self) -> bool:
        """True if the LMS hid the submitter's name."""
        return self.system == ANONYMOUS or self.name.rpartition("-")[2] == "Participant"

    @property
    def is_from_test_account(self) -> bool:
        """True if the submitter is Canvas's test student or a Blackboard preview user, whom class lists skip."""
        if self.system == BLACKBOARD:
            return self.name.endswith("_previewuser")
        return self.system == CANVAS and name_key(self.name) == "studenttest"

    @property
    def copy_key(self) -> tuple[str, str, str]:
        """What the copies have in common that older versions of Moodle write for the members of a group."""
        return self.lab, self.name.partition("-")[0], self.latest_fingerprint

    @property
    def label(self) -> str:
        """A description of the upload for messages."""
        if self.system not in (CANVAS, MOODLE, ANONYMOUS):
            return f'"{safe_id(self.name)}" ({self.system} {self.number})'
        kind = "Moodle number" if self.system == MOODLE else f"{self.system} ID"
        return f'"{safe_id(self.name)}" ({kind} {self.number})'


class Submitter(PerSubmitter, eq=False):
    """An upload's submitter, as confirmed by a key or the instructor. Releases up to 2.1 wrote no rows."""

    __tablename__ = "ds101_submitters"
    student: Mapped[str] = mapped_column(Text, default="")


class Participant(Record, eq=False):
    """A row of a Moodle grading worksheet. Until it is clear which lab it is for, `lab` starts with a question mark."""

    __tablename__ = "ds101_participants"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    number: Mapped[str] = mapped_column(String(32), primary_key=True)
    name: Mapped[str] = mapped_column(Text)
    student: Mapped[str] = mapped_column(Text)  # Empty if the row is anonymous or ambiguous.
    submitted: Mapped[datetime | None]  # Whether there is a submission. Its time comes from the observations.
    maximum: Mapped[str] = mapped_column(Text)

    def fits(self, upload: Upload) -> bool:
        """Return whether an upload with this row's number is from this participant, and not from a group."""
        return upload.is_anonymous or (bool(self.name) and name_key(upload.name).endswith(name_key(self.name)))


class Membership(Record, eq=False):
    """A student's group for one lab or, if `lab` is empty, for all labs that have no groups of their own."""

    __tablename__ = "ds101_memberships"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    student: Mapped[str] = mapped_column(String(128), primary_key=True)
    group_name: Mapped[str] = mapped_column(Text)


class Receipt(PerSubmitter, eq=False):
    """What a Blackboard, Brightspace or Gradescope archive states about an upload."""

    __tablename__ = "ds101_receipts"
    submitters: Mapped[list[list[str]]] = mapped_column(JSON)  # The name, email address and ID of each.
    submitted: Mapped[str] = mapped_column(Text)  # The `Observation.time` that a release up to 2.0 recorded.


class Observation(PerSubmitter, eq=False):
    """What one archive or Moodle worksheet showed about a submitter. Rows are only added."""

    __tablename__ = "ds101_observations"
    work: Mapped[str] = mapped_column(String(64), primary_key=True)  # As in a `TimeRecord`. A worksheet has none.
    time: Mapped[str] = mapped_column(String(64), primary_key=True)  # In ISO format, and a zone's abbreviation, if any.
    saved: Mapped[datetime] = mapped_column(primary_key=True)  # When the file was downloaded, in UTC.
    read: Mapped[datetime]  # When a command first read the file, in UTC.
    extension: Mapped[datetime | None] = mapped_column(default=None)  # As in the worksheet, without a time zone.
    is_draft: Mapped[bool] = mapped_column(default=False)


class CollectionTime(Record, eq=False):
    """When the work in one version of an upload was first collected."""

    __tablename__ = "ds101_collection_times"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    number: Mapped[str] = mapped_column(String(32), primary_key=True)
    attachment: Mapped[int] = mapped_column(BigInteger, primary_key=True)
    fingerprint: Mapped[str] = mapped_column(String(128), primary_key=True)
    time: Mapped[datetime]  # In UTC.


class CanvasDownload(Record, eq=False):
    """What a Canvas archive contained. The times are in UTC."""

    __tablename__ = "ds101_canvas_downloads"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    read: Mapped[datetime] = mapped_column(primary_key=True)  # When its files had been collected.
    saved: Mapped[datetime]  # The date of the file.
    newest: Mapped[int] = mapped_column(BigInteger)  # Its largest attachment ID.
    submitters: Mapped[list[str]] = mapped_column(JSON)


class ConfirmedDeadline(Record, eq=False):
    """A due date, in UTC, that the instructor has confirmed although every submission is later."""

    __tablename__ = "ds101_confirmed_deadlines"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    due: Mapped[datetime] = mapped_column(primary_key=True)


class Discarded(PerSubmitter, eq=False):
    """An upload that the instructor has decided not to count. It is skipped until its files change."""

    __tablename__ = "ds101_discarded_uploads"
    fingerprint: Mapped[str] = mapped_column(Text)


class GroupList(Record, eq=False):
    """A groups file for one lab or, if `lab` is empty, for all others. One member's upload counts for the group.

    A `Membership` is weaker: it applies only to uploads named after the group, because it may be a tutorial group.
    """

    __tablename__ = "ds101_group_lists"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    members: Mapped[dict[str, list[str]]] = mapped_column(JSON)


class GroupCopy(Record, eq=False):
    """A copy that a student received of a submission that a partner made without `ds101 collect`."""

    __tablename__ = "ds101_group_copies"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    student: Mapped[str] = mapped_column(String(128), primary_key=True)
    digest: Mapped[str] = mapped_column(Text)


class SharedEntry(Record, eq=False):
    """The value of a grade, a comment or a submission time when it was last shared within a group."""

    __tablename__ = "ds101_shared_entries"
    id: Mapped[str] = mapped_column(String(32), primary_key=True)
    value: Mapped[str] = mapped_column(Text)


class _GradeColumn(Record, eq=False):
    __abstract__ = True
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    title: Mapped[str] = mapped_column(Text)


class CanvasColumn(_GradeColumn, eq=False):
    """The title of a lab's column in the Canvas gradebook, which includes the assignment ID."""

    __tablename__ = "ds101_canvas_columns"


class BlackboardColumn(_GradeColumn, eq=False):
    """The title of a lab's column in the Blackboard gradebook, which includes the column ID."""

    __tablename__ = "ds101_blackboard_columns"


class BrightspaceColumn(_GradeColumn, eq=False):
    """The title of a lab's column in the Brightspace gradebook."""

    __tablename__ = "ds101_brightspace_columns"


COLUMN_TABLES = {CANVAS: CanvasColumn, BLACKBOARD: BlackboardColumn, BRIGHTSPACE: BrightspaceColumn}


class LmsMaximum(Record, eq=False):
    """A lab's maximum grade according to the gradebook of Canvas, Blackboard or Brightspace, as it is written there."""

    __tablename__ = "ds101_lms_maximums"
    lab: Mapped[str] = mapped_column(String(128), primary_key=True)
    system: Mapped[str] = mapped_column(String(32), primary_key=True)
    points: Mapped[str] = mapped_column(Text)


class Directory:
    """The students and uploads of a course. Changes are saved by `session.commit()`."""

    def __init__(self, course: Course, session: Session) -> None:
        self.course = course
        self.session = session
        self.students: dict[str, Student] = {student.id: student for student in session.scalars(select(Student))}
        self.listings = {listing.student: listing for listing in session.scalars(select(Listing))}
        self.uploads = list(session.scalars(select(Upload).order_by(Upload.lab, Upload.number)))
        self.submitters = {(row.lab, row.system, row.number): row for row in session.scalars(select(Submitter))}
        self._by_lab: dict[str, tuple[list[Upload], list[Upload]]] = {}  # all uploads at the time, and the lab's

    def is_listed(self, student_id: str) -> bool:
        """Return whether a student is on the class list, as opposed to being a placeholder."""
        student = self.students.get(student_id)
        if student is None:
            return False
        if student_id in self.listings:
            return not self.listings[student_id].successor
        return bool(student.first_name or student.last_name or student.email)

    def listed(self) -> list[Student]:
        """Return the students on the class list, sorted by ID."""
        return [self.students[student_id] for student_id in sorted(self.students) if self.is_listed(student_id)]

    def excused(self, lab: str) -> set[str]:
        """Return the students whom the LMS excuses from a lab."""
        return set(map(self.current_id, self.session.scalars(select(Excusal.student).where(Excusal.lab == lab))))

    def participants(self) -> dict[tuple[str, str], Participant]:
        """Return the rows of all grading worksheets by lab and participant number."""
        return {(row.lab, row.number): row for row in self.session.scalars(select(Participant))}

    def login_and_sis_id(self, student_id: str) -> tuple[str, str]:
        """Return these two identifiers from the class list. Either may be empty."""
        listing = self.listings.get(student_id)
        return (listing.login, listing.sis_id) if listing else ("", "")

    def column_title(self, system: str, lab: str) -> str:
        """Return the title of a lab's column in the gradebook of an LMS, or "" if none has been imported."""
        column = self.session.get(COLUMN_TABLES[system], lab)
        return column.title if column else ""

    def receipt(self, upload: Upload) -> Receipt | None:
        """Return what the archive stated about an upload, if anything."""
        return self.session.get(Receipt, (upload.lab, upload.system, upload.number))

    def submitter(self, upload: Upload) -> Submitter:
        """Return the row that says who submitted an upload, creating an unconfirmed one if there is none."""
        key = upload.lab, upload.system, upload.number
        if key not in self.submitters:
            self.submitters[key] = Submitter(*key)
            self.session.add(self.submitters[key])
        return self.submitters[key]

    def observe(self, row: Observation) -> None:
        """Add an observation, unless the same file has been read before."""
        if self.session.get(Observation, (row.lab, row.system, row.number, row.work, row.time, row.saved)) is None:
            self.session.add(row)

    def upload_of(self, lab: str, student: str) -> Upload | None:
        """Return the upload that a student's submission comes from, if any."""
        return next((upload for upload in self.uploads_in(lab) if student in upload.owners), None)

    def uploads_in(self, lab: str, owners: Set[str] | None = None) -> list[Upload]:
        """Return a lab's uploads, or only those that belong to any of these students."""
        if self._by_lab.get(lab, (None,))[0] != self.uploads:  # Comparing is much faster than reading the attributes.
            self._by_lab[lab] = list(self.uploads), [upload for upload in self.uploads if upload.lab == lab]
        uploads = self._by_lab[lab][1]
        return uploads if owners is None else [upload for upload in uploads if not owners.isdisjoint(upload.owners)]

    def declared_groups(self, lab: str) -> dict[str, list[str]] | None:
        """Return the members of each group in the groups file that applies to a lab, or None if none applies."""
        row = self.session.get(GroupList, lab) or self.session.get(GroupList, "")
        if row is None:
            return None
        return {name: sorted(filter(self.is_listed, map(self.current_id, ids))) for name, ids in row.members.items()}

    def add_student(self, student_id: str) -> Student:
        """Return the student with this ID, creating a placeholder if there is none."""
        if student_id not in self.students:
            self.students[student_id] = Student(id=student_id)
            self.session.add(self.students[student_id])
        return self.students[student_id]

    def add_listing(self, student_id: str) -> Listing:
        """Put a student on the class list and return the listing."""
        self.add_student(student_id)
        if student_id not in self.listings:
            self.listings[student_id] = Listing(student_id)
            self.session.add(self.listings[student_id])
        self.listings[student_id].successor = ""
        return self.listings[student_id]

    def change_id(self, old_id: str, new_id: str) -> None:
        """Give a listed student a new ID. The old one becomes a placeholder, whose work `reconcile` then moves."""
        old_listing, new_listing = self.add_listing(old_id), self.add_listing(new_id)
        new_listing.login, new_listing.sis_id = old_listing.login, old_listing.sis_id
        for column in ("first_name", "last_name", "email", "lms_user_id"):
            setattr(self.students[new_id], column, getattr(self.students[old_id], column))
            setattr(self.students[old_id], column, None)
        for listing in self.listings.values():
            if listing is old_listing or listing.successor == old_id:
                listing.successor = new_id
        for row in self.session.scalars(select(Participant).where(Participant.student == old_id)).all():
            row.student = new_id
        for membership in self.session.scalars(select(Membership).where(Membership.student == old_id)).all():
            membership.student = new_id
        for account in self.session.scalars(select(GitHubAccount).where(GitHubAccount.student == old_id)).all():
            account.student = new_id
        for upload in self.uploads:
            if upload.chosen_owners and old_id in upload.chosen_owners:
                upload.chosen_owners = [
                    new_id if student_id == old_id else student_id for student_id in upload.chosen_owners
                ]

    def current_id(self, student_id: str) -> str:
        """Return the ID that has replaced this one, or else the ID itself."""
        listing = self.listings.get(student_id)
        return listing.successor if listing and listing.successor else student_id

    def unused_id(self, *preferences: str) -> str:
        """Return the first of these IDs that no student has, or else the last one with a counter appended."""
        taken = {student_id.casefold() for student_id in self.students}
        for candidate in preferences:
            if candidate and candidate.casefold() not in taken:
                return candidate
        numbered = (f"{preferences[-1]} ({number})" for number in count(2))
        return next(candidate for candidate in numbered if candidate.casefold() not in taken)

    def canvas_ids(self) -> dict[str, str]:
        """Return the Canvas user ID of each student who has one, from the class list or from an upload of their own."""
        own = {upload.owners[0]: upload.number for upload in self.uploads if _is_individual_canvas_upload(upload)}
        return own | {student.id: number for student in self.students.values() if (number := numeric_lms_id(student))}


def _is_individual_canvas_upload(upload: Upload) -> bool:
    return upload.system == CANVAS and len(upload.owners) == 1


def numeric_lms_id(student: Student) -> str:
    """Return a student's `lms_user_id` if it can be a Canvas user ID, and otherwise an empty string."""
    value = student.lms_user_id or ""
    return value if value.isascii() and value.isdigit() else ""


def full_name(student: Student) -> str:
    """Return a student's first and last name."""
    return " ".join(filter(None, (student.first_name, student.last_name)))


@contextmanager
def open_directory(course: Course) -> Iterator[Directory]:
    """Open the directory of a course, and commit its changes unless the block raises an exception.

    Raises:
        GradebookError: The gradebook cannot be read or written.
    """
    with open_gradebook(course) as book, database_errors(course.db_url):
        Record.metadata.create_all(book.engine)
        with Session(book.engine, expire_on_commit=False) as session:
            yield Directory(course, session)
            session.commit()
