"""Share a submission with a group when it came from nbgrader's exchange or was put into `submitted/` by hand.

An upload from `ds101 collect` records its owners. These submissions have no such record, so each copy is remembered
with its digest. A copy is replaced when its source changes, and stops being a copy when its own files change.
"""

import shutil
from collections.abc import Container, Iterator

from msgspec.structs import replace
from sqlalchemy import select

from autograder.grading.course import Course, lab_argument
from autograder.grading.gradebook.identity import Directory, GroupCopy
from autograder.grading.submissions.history import Version, read_history, write_history
from autograder.grading.submissions.moving import (
    copy_submission,
    delete_grades,
    set_aside,
    submitted_entries,
    withhold_grade,
)
from autograder.grading.submissions.submission_files import Submitted, read_submission
from autograder.grading.submissions.time_record import is_overridden, read_record, write_record
from autograder.jobs import SUBMISSION_SECRET


def copy_within_groups(directory: Directory, lab: str) -> Iterator[str]:
    """Bring the copies up to date, and yield a message about each group whose members submitted different files."""
    course, session = directory.course, directory.session
    collected = {owner for upload in directory.uploads if upload.lab == lab for owner in upload.owners}
    grouped = {member for members in (directory.declared_groups(lab) or {}).values() for member in members}
    copies = {}
    for copy in session.scalars(select(GroupCopy).where(GroupCopy.lab == lab)).all():
        if copy.student not in collected and copy.digest in _digests(directory, lab, copy.student):
            copy.digest = _digest(directory, lab, copy.student)
            copies[copy.student] = copy
        else:
            session.delete(copy)
            if copy.student not in grouped | collected and not submitted_entries(course, copy.student, lab):
                delete_grades(directory, lab, copy.student)  # An interrupted command has removed only the files.
    sources: dict[str, str] = {}
    for name, members in (directory.declared_groups(lab) or {}).items():
        authors = [member for member in members if member not in copies and submitted_entries(course, member, lab)]
        if not authors or collected.intersection(members):
            continue
        if len({_digest(directory, lab, author).partition(" ")[0] for author in authors}) > 1:
            yield (
                f"{lab}: {' and '.join(authors)} are in group {name}, but submitted different files. Each keeps their "
                "own until you move the ones that should not count out of submitted/ and run "
                f"`ds101 grade {lab_argument(lab)}`."
            )
        else:
            first = _share_earliest_submission(directory, lab, authors)
            sources.update({member: first for member in members if member not in authors})
    for student, copy in copies.items():
        if student in sources and _digest(directory, lab, sources[student]) == copy.digest:
            _add_missing_versions(course, lab, sources.pop(student), student)
            continue
        set_aside(course, student, lab)
        session.delete(copy)
        if student not in sources:
            delete_grades(directory, lab, student)
        elif _digest(directory, lab, sources[student]).partition(" ")[0] != copy.digest.partition(" ")[0]:
            withhold_grade(directory, lab, student)
    session.commit()
    for student, source in sources.items():
        session.merge(GroupCopy(lab, student, _digest(directory, lab, source)))
        session.commit()
        copy_submission(course, lab, source, student)


def outdated_copies(directory: Directory, lab: str, students: Container[str]) -> Iterator[str]:
    """Yield the `students` whose copy is of a submission that has changed since, as after `nbgrader collect`."""
    course = directory.course
    copies = {copy.student: copy.digest for copy in directory.session.scalars(select(GroupCopy).filter_by(lab=lab))}
    for members in (directory.declared_groups(lab) or {}).values() if copies else ():
        authors = [member for member in members if member not in copies]
        for student in (member for member in members if member in copies and member in students):
            sources = [author for author in authors if copies[student] in _digests(directory, lab, author)]
            if all(course.counts_best and _missing_versions(course, lab, source, student) for source in sources):
                yield student


def _missing_versions(course: Course, lab: str, source: str, student: str) -> dict[str, Version]:
    """Return the earlier attempts that a copy lacks. They can arrive while the latest work stays the same."""
    own = read_history(course, student, lab).versions
    return {name: version for name, version in read_history(course, source, lab).versions.items() if name not in own}


def _add_missing_versions(course: Course, lab: str, source: str, student: str) -> None:
    history = read_history(course, student, lab)
    for name, version in _missing_versions(course, lab, source, student).items():
        history.add(name, version)
        write_history(course, student, lab, history)


def _share_earliest_submission(directory: Directory, lab: str, authors: list[str]) -> str:
    """Give members who put the same work into the exchange the earliest submission, and return its author.

    Both its time and its files count. A later submission could hide new code in a file that is not compared.
    """
    folders = {author: directory.course.folder("submitted") / author / lab for author in authors}
    records, times = {}, {}
    for author, folder in folders.items():
        record = read_record(folder)
        if record and record.time and record.claimed is None and not is_overridden(folder, record):
            records[author], times[author] = record, record.time
    first = min(times, key=times.__getitem__, default=authors[0])
    for author, record in records.items():
        # Unlike the digest of a submission, `work` covers every notebook that might be chosen for grading.
        if times[author] > times[first] and record.work == records[first].work:
            _replace_files(directory, lab, first, author)
            write_record(folders[author], replace(record, time=times[first]))
    return first


def _replace_files(directory: Directory, lab: str, source: str, student: str) -> None:
    """Set a student's files aside and copy another member's, except the secret with which feedback is fetched."""
    course = directory.course
    new_files, old_files = (_read(directory, lab, name).files | {SUBMISSION_SECRET: b""} for name in (source, student))
    if new_files != old_files:
        withhold_grade(directory, lab, student)
        directory.session.commit()
    own_secret = set_aside(course, student, lab) / lab / SUBMISSION_SECRET
    copy_submission(course, lab, source, student)
    secret = course.folder("submitted") / student / lab / SUBMISSION_SECRET
    if own_secret.is_file() and not secret.is_dir():
        secret.unlink(missing_ok=True)  # It may be a link.
        shutil.copyfile(own_secret, secret, follow_symlinks=False)


def _read(directory: Directory, lab: str, student: str) -> Submitted:
    course = directory.course
    return read_submission(course.folder("submitted"), student, lab, list(course.directory.ignore), course.labs())


def _digest(directory: Directory, lab: str, student: str) -> str:
    """Return a hash of a submission's work, followed by its time."""
    return _digests(directory, lab, student)[0]


def _digests(directory: Directory, lab: str, student: str) -> list[str]:
    """Return the digest of a submission, and the one that releases up to 0.18.0 recorded."""
    submitted = _read(directory, lab, student)
    if len(directory.course.notebook_names(lab)) > 1:  # The digest covers only one notebook, but all other files.
        submitted.files |= submitted.notebooks
    return [f"{digest} {submitted.timestamp}" for digest in (submitted.digest, submitted.exact_digest)]
