"""Extend each upload to the submitter's group, as listed by `ds101 groups`."""

import shlex
from operator import attrgetter
from typing import NamedTuple

from autograder.grading.course import lab_argument
from autograder.grading.gradebook.identity import Directory, GroupCopy, Upload
from autograder.grading.submissions.moving import submitted_entries
from autograder.grading.submissions.submission_files import read_submission


class Match(NamedTuple):
    """The owners of an upload or, if the instructor has to decide, the candidates. Both are empty if no one fits."""

    owners: tuple[str, ...] = ()
    candidates: tuple[str, ...] = ()
    problem: str = ""  # Something that the instructor has to resolve, although the owners are known.
    doubt: str = ""  # Why none of the candidates is proposed.
    submitter: str = ""  # The one student whom an exact key identifies.

    @property
    def is_proposal(self) -> bool:
        """True if there is one candidate, who only has to be confirmed."""
        return len(self.candidates) == 1 and not self.doubt


def extend_to_groups(directory: Directory, lab: str, matches: dict[Upload, Match]) -> None:
    """Add the members who uploaded nothing to the owners of their group's upload, or record why that is unclear."""
    lab_matches = {upload: match for upload, match in matches.items() if upload.lab == lab}
    holders = {owner for upload in lab_matches for owner in upload.owners}
    undecided = {student for match in lab_matches.values() for student in match.candidates}
    upload_of = {owner: upload for upload, match in lab_matches.items() for owner in match.owners}
    for name, members in (directory.declared_groups(lab) or {}).items():
        uploads = sorted({upload_of[member] for member in members if member in upload_of}, key=attrgetter("number"))
        owners = {owner for upload in uploads for owner in lab_matches[upload].owners}
        if (
            not uploads
            or undecided.intersection(members)
            or any(len(upload.chosen_owners or ()) > 1 for upload in uploads)
        ):
            continue
        others = [member for member in members if member not in owners]
        by_hand = [
            member for member in others if member not in holders and _has_own_files(directory, uploads[0], member)
        ]
        labels, problem = " and ".join(upload.label for upload in uploads), ""
        if outsiders := sorted(owners - set(members)):
            problem = (
                f"{labels} is also from {', '.join(outsiders)}, who is not in group {name}. "
                "Correct the groups file, or name the members with --match."
            )
        elif len({upload.latest_fingerprint for upload in uploads}) > 1:
            problem = (
                f"group {name} has different uploads: {labels}. Each counts only for its submitter until you run "
                f"`ds101 collect {lab_argument(lab)} --discard {shlex.quote(uploads[0].number)}` "
                "or discard another one."
            )
        elif by_hand:
            problem = (
                f"group {name} has the upload {labels}, but {by_hand[0]} has other files in submitted/. "
                "Move those away, or use --discard."
            )
        match = matches[uploads[0]]
        if problem:
            matches[uploads[0]] = match._replace(problem=f"{lab}: {problem}")
        else:
            matches[uploads[0]] = match._replace(owners=(*match.owners, *others))


def is_unrecorded_copy(directory: Directory, lab: str, holder: str, target: str) -> bool:
    """Return whether a student who owns no upload has the holder's files and time, as after an interrupted move."""
    if any(upload.lab == lab and target in upload.owners for upload in directory.uploads):
        return False
    course = directory.course
    original, copy = (
        read_submission(course.folder("submitted"), name, lab, [], course.labs()) for name in (holder, target)
    )
    return (original.notebooks, original.files, original.timestamp) == (copy.notebooks, copy.files, copy.timestamp)


def _has_own_files(directory: Directory, upload: Upload, student: str) -> bool:
    lab = upload.lab
    if directory.session.get(GroupCopy, (lab, student)) or not submitted_entries(directory.course, student, lab):
        return False
    return not any(is_unrecorded_copy(directory, lab, owner, student) for owner in upload.owners)
