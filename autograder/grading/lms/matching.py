"""Decide which students each upload belongs to.

Only an exact key decides: the instructor's answer, an ID, a login, an email address, or a group that the instructor has
named. `name_matching.py` deals with the other uploads.
"""

import shlex
from collections import defaultdict
from collections.abc import Container, Iterable

from sqlalchemy import select

from autograder.grading.course import CourseError, lab_argument
from autograder.grading.gradebook.identity import Directory, Membership, Receipt, Upload, numeric_lms_id
from autograder.grading.lms.brightspace_names import SEPARATOR
from autograder.grading.lms.group_matching import Match, extend_to_groups
from autograder.grading.lms.name_matching import NameMatcher, personal_id
from autograder.grading.lms.student_index import RepositoryOwners, StudentIndex
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, FOLDER, MOODLE
from autograder.grading.parsing.names import name_key


def match_uploads(directory: Directory) -> dict[Upload, Match]:
    """Match every upload of the course. No student is given two uploads for the same lab."""
    matches = _Matcher(directory).match_all()
    for lab in {upload.lab for upload in matches}:
        extend_to_groups(directory, lab, matches)
    return matches


def unconfirmed_holders(directory: Directory, labs: Container[str]) -> set[str]:
    """Return the placeholders who hold an upload that the instructor has yet to match, in any of these labs.

    The LMS could identify such an upload by its number, but the student's status and extension would not apply.
    What a release up to 2.1 collected is still exported by that number.
    """
    return {
        owner
        for upload, match in match_uploads(directory).items()
        if match.candidates
        and upload.lab in labs
        and (upload.lab, upload.system, upload.number) in directory.submitters
        for owner in upload.owners
        if not directory.is_listed(owner)
    }


def record_answer(directory: Directory, upload: Upload, students: Iterable[str]) -> None:
    """Record the instructor's choice of owners for an upload.

    Args:
        directory: The students and uploads.
        upload: The upload to assign.
        students: IDs or email addresses from the class list. Empty if the submitter is not on the list.

    Raises:
        CourseError: A student is not on the class list, or the answer contradicts a Canvas ID.
    """
    owners = sorted({find_listed(directory, text) for text in students})
    if problem := _contradiction(directory, upload, owners):
        raise CourseError(f"{upload.label} cannot be matched: {problem}. If that is wrong, correct the class list.")
    upload.chosen_owners = owners


def find_listed(directory: Directory, text: str) -> str:
    """Return the listed student who has this ID or email address, or raise `CourseError`."""
    if directory.is_listed(text):
        return text
    similar = [
        student.id
        for student in directory.listed()
        if text.casefold() in (student.id.casefold(), (student.email or "").casefold())
    ]
    if len(similar) != 1:
        raise CourseError(f"There is no student {text!r} on the class list. Use an ID or email address from that list.")
    return similar[0]


def _contradiction(directory: Directory, upload: Upload, owners: list[str]) -> str:
    """Explain why giving a Canvas upload to these students would merge two IDs, if it would."""
    if upload.system != CANVAS or not owners:
        return ""
    numbers = {student.id: numeric_lms_id(student) for student in directory.listed()}
    if any(numbers.get(owner) == upload.number for owner in owners):
        return ""
    if holders := [student for student, number in numbers.items() if number == upload.number]:
        return f"that is the ID of {holders[0]}"
    return f"{owners[0]} has the ID {numbers[owners[0]]}" if all(numbers.get(owner) for owner in owners) else ""


def _format_rivals(upload: Upload, rivals: list[Upload]) -> str:
    return (
        f"{upload.lab}: {upload.label} and {rivals[0].label} are matched to the same student or group. "
        "Correct a wrong match with --match. If this submission should not count, run "
        f"`ds101 collect {lab_argument(upload.lab)} --discard {shlex.quote(upload.number)}`."
    )


class _Matcher:
    def __init__(self, directory: Directory) -> None:
        self.directory = directory
        self.participants = directory.participants()
        self.index = StudentIndex(directory)
        self.declared = {lab: directory.declared_groups(lab) for lab in {upload.lab for upload in directory.uploads}}
        self.declared_names: dict[tuple[str, str], list[str]] = defaultdict(list)  # by lab and `name_key`
        for lab, groups in self.declared.items():
            for name in groups or ():
                self.declared_names[lab, name_key(name)].append(name)
        stated = {
            (row.lab, row.system, row.number): row.submitters for row in directory.session.scalars(select(Receipt))
        }
        self.submitters = {each: stated.get((each.lab, each.system, each.number), []) for each in directory.uploads}
        self.assignments = {
            lab: self.index.shared_assignments((each.name for each in directory.uploads if each.lab == lab), lab)
            for lab in {upload.lab for upload in directory.uploads if upload.system == FOLDER}
        }
        self.by_canvas_id: dict[str, list[str]] = defaultdict(list)
        for student in directory.listed():
            self.by_canvas_id[numeric_lms_id(student)].append(student.id)
        self.groups: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
        for row in directory.session.scalars(select(Membership).order_by(Membership.student)):
            if directory.is_listed(row.student):
                self.groups[row.lab][name_key(row.group_name)].append(row.student)
        self.answers = {
            (upload.system, personal_id(upload)): upload.chosen_owners
            for upload in directory.uploads
            if personal_id(upload) and len(upload.chosen_owners or ()) == 1
        }

    def match_all(self) -> dict[Upload, Match]:
        uploads = self.directory.uploads
        certain = {upload: owners for upload in uploads if (owners := self._certain_owners(upload)) is not None}
        named = {upload: owners[0] for upload, owners in certain.items() if self._is_linked_by_name(upload, owners)}
        certain = {upload: owners for upload, owners in certain.items() if upload not in named}
        claims: dict[tuple[str, str], list[Upload]] = defaultdict(list)
        for upload, owners in certain.items():
            for student in owners:
                claims[upload.lab, student].append(upload)
        matches = {}
        for upload, owners in certain.items():
            rivals = [other for student in owners for other in claims[upload.lab, student] if other is not upload]
            wins = all(upload.chosen_owners and not other.chosen_owners for other in rivals)
            if wins:
                submitter = owners[0] if len(owners) == 1 and not self._is_group_name(upload) else ""
                matches[upload] = Match(tuple(owners), problem=self._unknown_members(upload), submitter=submitter)
            else:
                doubt = "Another upload is matched to the same student."
                matches[upload] = Match(candidates=tuple(owners), doubt=doubt, problem=_format_rivals(upload, rivals))
        others = [upload for upload in uploads if upload not in certain]
        unclear = {upload: self._unclear_owners(upload) for upload in others if upload not in named}
        matcher = NameMatcher(self.directory, matches, named)
        for upload, match in matcher.match([upload for upload in others if not unclear.get(upload)]).items():
            matches[upload] = match._replace(problem=self._unknown_members(upload))
        for upload in filter(unclear.get, others):
            free = sorted(student for student in unclear[upload] if (upload.lab, student) not in claims)
            matches[upload] = Match(candidates=tuple(free), doubt="The ID or username is ambiguous.")
        return {upload: matches[upload] for upload in uploads}

    def _is_linked_by_name(self, upload: Upload, owners: list[str]) -> bool:
        """Return whether a folder is a student's only because a GitHub Classroom roster has that student's name."""
        if upload.system != FOLDER or upload.chosen_owners is not None or len(owners) != 1:
            return False
        return owners[0] in self.index.linked_by_name and not self.index.by_identifier(upload.name)

    def _certain_owners(self, upload: Upload) -> list[str] | None:
        """Return the owners according to the instructor, an ID or a group, or None if only the name is known."""
        answer = upload.chosen_owners
        if answer is None:
            answer = self.answers.get((upload.system, personal_id(upload)))
        is_listed = self.directory.is_listed
        if answer is not None and all(map(is_listed, answer)) and not _contradiction(self.directory, upload, answer):
            return answer
        if submitters := self.submitters.get(upload):
            found = (self.index.by_submitter(*submitter) for submitter in submitters)
            return sorted({students.pop() for students in found if len(students) == 1}) or None
        members = self._group_members(upload)
        if members and upload.system == BRIGHTSPACE and SEPARATOR in upload.name:
            return members
        if named := self._by_identifier(upload):
            return list(named) if len(named) == 1 and (not members or members == list(named)) else None
        if owners := self._by_repository(upload).owners:
            return sorted(owners)
        if upload.system == CANVAS:
            holders = self.by_canvas_id.get(upload.number, [])
            if len(holders) == 1 and holders[0] not in members:
                return holders
        row = self.participants.get((upload.lab, upload.number))
        if upload.system == MOODLE and row and row.fits(upload) and is_listed(row.student):
            return [row.student]
        return members or None

    def _by_identifier(self, upload: Upload) -> set[str]:
        if upload.system == FOLDER:
            return self.index.by_folder(upload.name)
        if upload.system == BRIGHTSPACE:
            submitter = upload.name.rpartition(SEPARATOR)[2]
            return self.index.by_identifier_and_name(submitter) or self.index.by_identifier_and_name(upload.name)
        return self.index.by_identifier(upload.name) if upload.system == BLACKBOARD else set()

    def _by_repository(self, upload: Upload) -> RepositoryOwners:
        """Read a folder's name as that of a repository, unless it is the name of a student or a group."""
        may_be_repository = upload.system == FOLDER and "-" in upload.name
        if not may_be_repository or self.index.by_name(upload.name) or self._is_group_name(upload):
            return RepositoryOwners(frozenset(), frozenset())
        return self.index.by_repository(upload.name, upload.lab, self.assignments[upload.lab])

    def _is_group_name(self, upload: Upload) -> bool:
        key = name_key(upload.name)
        return (upload.lab, key) in self.declared_names or any(
            key in self.groups.get(lab, ()) for lab in (upload.lab, "")
        )

    def _unknown_members(self, upload: Upload) -> str:
        """Describe the members of a Gradescope group who get no grade because they cannot be identified."""
        submitters = self.submitters.get(upload, [])
        unknown = [" ".join(filter(None, row)) for row in submitters if len(self.index.by_submitter(*row)) != 1]
        if len(submitters) < 2 or not unknown or upload.chosen_owners is not None:
            return ""
        return (
            f"{upload.lab}: {upload.label} is also from {', '.join(unknown)}, who cannot be found on the class list "
            "and gets no grade. Import a class list with their email address, or name all members with --match."
        )

    def _group_members(self, upload: Upload) -> list[str]:
        group = upload.name
        if upload.system == BRIGHTSPACE and not self._is_group_name(upload):
            group = upload.name.rpartition(SEPARATOR)[0] or upload.name  # The submitter's name follows the group's.
        key, declared = name_key(group), self.declared[upload.lab]
        names = self.declared_names.get((upload.lab, key), [])
        if len(names) > 1:  # "Team 1.1" and "Team 11" have the same key.
            names = [name for name in names if name == group]
        if declared and key and names:
            return declared[names[0]]
        if upload.lab in self.groups:
            return self.groups[upload.lab].get(key, [])
        members = self.groups.get("", {}).get(key, [])
        # Groups that change for a later lab must not take away the grades of this one.
        if len(upload.owners) > 1 and (declared is None or members):
            return [self.directory.current_id(owner) for owner in upload.owners]
        return members

    def _unclear_owners(self, upload: Upload) -> set[str]:
        """Return the students whom an upload's identifier may refer to, if it does not decide."""
        if holders := upload.system == CANVAS and self.by_canvas_id.get(upload.number):
            return set(holders)
        if named := not self.submitters.get(upload) and self._by_identifier(upload):
            return {*named, *self._group_members(upload)}
        return set(self._by_repository(upload).candidates)
