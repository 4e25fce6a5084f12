"""Decide which students each upload belongs to.

The evidence is used in this order: the instructor's answer, the LMS's own ID, group membership, and finally the name. A
name counts only if it fits exactly one listed student who has no other ID and whom no other upload claims.
"""

import re
import shlex
from collections import Counter, defaultdict
from collections.abc import Iterable

from sqlalchemy import select

from autograder.grading.course import CourseError, short_name
from autograder.grading.gradebook.identity import Directory, Membership, Upload, numeric_lms_id
from autograder.grading.lms.brightspace_names import SEPARATOR
from autograder.grading.lms.group_matching import Match, extend_to_groups
from autograder.grading.lms.student_index import RepositoryOwners, StudentIndex
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, FOLDER, MOODLE
from autograder.grading.parsing.names import loose_name_key, name_key

GROUP_WORD = re.compile(r"\d|\b(?:team|group|gruppe|groupe|grupo)\b", re.IGNORECASE)


def match_uploads(directory: Directory) -> dict[Upload, Match]:
    """Match every upload of the course. No student is given two uploads for the same lab."""
    matches = _Matcher(directory).match_all()
    for lab in {upload.lab for upload in matches}:
        extend_to_groups(directory, lab, matches)
    return matches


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


def format_question(upload: Upload, match: Match) -> str:
    """Describe an ambiguous upload and how to resolve it without a prompt."""
    return (
        f"{upload.lab}: {upload.label} may be {' or '.join(match.candidates)}. To decide, run "
        f"`ds101 collect {short_name(upload.lab)} --match {shlex.quote(upload.number)}=STUDENT`."
    )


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
        f"`ds101 collect {short_name(upload.lab)} --discard {shlex.quote(upload.number)}`."
    )


class _Matcher:
    def __init__(self, directory: Directory) -> None:
        self.directory = directory
        self.participants = directory.participants()
        self.index = StudentIndex(directory)
        self.declared = {lab: directory.declared_groups(lab) for lab in {upload.lab for upload in directory.uploads}}
        self.submitters = {
            upload: receipt.submitters for upload in directory.uploads if (receipt := directory.receipt(upload))
        }
        self.assignments = {
            lab: self.index.shared_assignments((each.name for each in directory.uploads if each.lab == lab), lab)
            for lab in {upload.lab for upload in directory.uploads if upload.system == FOLDER}
        }
        self.by_canvas_id: dict[str, list[str]] = defaultdict(list)
        self.first_last: dict[str, set[str]] = defaultdict(set)
        self.last_first: dict[str, set[str]] = defaultdict(set)
        self.similar: dict[str, set[str]] = defaultdict(set)
        for student in directory.listed():
            first, last = student.first_name or "", student.last_name or ""
            self.by_canvas_id[numeric_lms_id(student)].append(student.id)
            if name_key(first + last):
                self.first_last[name_key(first + last)].add(student.id)
                self.last_first[name_key(last + first)].add(student.id)
                self.similar[loose_name_key(first + last)].add(student.id)
        self.groups: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
        for row in directory.session.scalars(select(Membership).order_by(Membership.student)):
            if directory.is_listed(row.student):
                self.groups[row.lab][name_key(row.group_name)].append(row.student)
        moodle = [upload for upload in directory.uploads if upload.system == MOODLE]
        self.copies = Counter(upload.copy_key for upload in moodle)
        brightspace = [upload for upload in directory.uploads if upload.system == BRIGHTSPACE]
        # A site can be set up to show the last name first. One reversed name is not enough to conclude that.
        keys = [name_key(upload.name.rpartition(SEPARATOR)[2]) for upload in (*moodle, *brightspace)]
        reversed_names = sum(key in self.last_first for key in keys)
        self.is_last_first = reversed_names > 1 + sum(key in self.first_last for key in keys)
        # A Brightspace ID is the same in every lab, but a group may have the same one as a student.
        self.brightspace_answers = {
            (upload.number, upload.name): upload.chosen_owners
            for upload in brightspace
            if upload.chosen_owners and len(upload.chosen_owners) == 1
        }
        self.canvas_answers = {
            upload.number: upload.chosen_owners
            for upload in directory.uploads
            if upload.system == CANVAS and upload.chosen_owners and len(upload.chosen_owners) == 1
        }

    def match_all(self) -> dict[Upload, Match]:
        uploads = self.directory.uploads
        certain = {upload: owners for upload in uploads if (owners := self._certain_owners(upload)) is not None}
        claims: dict[tuple[str, str], list[Upload]] = defaultdict(list)
        for upload, owners in certain.items():
            for student in owners:
                claims[upload.lab, student].append(upload)
        matches = {}
        for upload, owners in certain.items():
            rivals = [other for student in owners for other in claims[upload.lab, student] if other is not upload]
            wins = all(upload.chosen_owners and not other.chosen_owners for other in rivals)
            if wins:
                matches[upload] = Match(owners=tuple(owners), problem=self._unknown_members(upload))
            else:
                matches[upload] = Match(candidates=tuple(owners), problem=_format_rivals(upload, rivals))

        # A student's ID in Canvas or Brightspace is the same in every lab. A group's or Moodle's is valid for one.
        def scope(upload: Upload) -> str:
            is_personal = upload.system == BRIGHTSPACE and SEPARATOR not in upload.name
            return upload.system if upload.system == CANVAS or is_personal else upload.lab

        taken = {*claims, *((CANVAS, owners[0]) for owners in self.canvas_answers.values())}
        named: dict[Upload, tuple[set[str], bool]] = {}
        numbers: dict[tuple[str, str], set[str]] = defaultdict(set)
        for upload, owners in certain.items():
            if scope(upload) == BRIGHTSPACE and len(owners) == 1 and not self._is_group_name(upload):
                numbers[BRIGHTSPACE, owners[0]].add(upload.number)
        for upload in (upload for upload in uploads if upload not in certain):
            students, is_exact = self._by_name(upload)
            students = {
                student for student in students if not {(upload.lab, student), (scope(upload), student)} & taken
            }
            named[upload] = students, is_exact
            if is_exact:
                for student in students:
                    numbers[scope(upload), student].add(upload.number)
        for upload, (students, is_exact) in named.items():
            names = tuple(sorted(students))
            if is_exact and len(names) == 1 and len(numbers[scope(upload), names[0]]) == 1:
                matches[upload] = Match(owners=names)
            else:
                matches[upload] = Match(candidates=names, problem=self._unknown_members(upload))
        return matches

    def _certain_owners(self, upload: Upload) -> list[str] | None:
        """Return the owners according to the instructor, an ID or a group, or None if only the name is known."""
        answer = upload.chosen_owners
        if answer is None and upload.system == CANVAS:
            answer = self.canvas_answers.get(upload.number)
        if answer is None and upload.system == BRIGHTSPACE:
            answer = self.brightspace_answers.get((upload.number, upload.name))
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
        names = [*(self.declared[upload.lab] or ()), *self.groups.get(upload.lab, ()), *self.groups.get("", ())]
        return name_key(upload.name) in map(name_key, names)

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
        named = [members for name, members in (declared or {}).items() if key and name_key(name) == key]
        if len(named) > 1:  # "Team 1.1" and "Team 11" have the same key.
            named = [members for name, members in (declared or {}).items() if name == group]
        if named:
            return named[0]
        if upload.lab in self.groups:
            return self.groups[upload.lab].get(key, [])
        members = self.groups.get("", {}).get(key, [])
        # Groups that change for a later lab must not take away the grades of this one.
        if len(upload.owners) > 1 and (declared is None or members):
            return [self.directory.current_id(owner) for owner in upload.owners]
        return members

    def _by_name(self, upload: Upload) -> tuple[set[str], bool]:
        """Return the students whom an upload's name may refer to, and whether the name fits them exactly."""
        if upload.is_anonymous:
            return set(), False
        if holders := upload.system == CANVAS and self.by_canvas_id.get(upload.number):
            return set(holders), False
        if submitters := self.submitters.get(upload):  # A name is only a hint when the archive's ID is unknown.
            hints = (self.similar.get(loose_name_key(name), set()) for name, _, _ in submitters)
            return set().union(*hints), False
        if named := self._by_identifier(upload):
            return {*named, *self._group_members(upload)}, False
        if candidates := self._by_repository(upload).candidates:
            return set(candidates), False
        name = upload.name
        if upload.system == BRIGHTSPACE and loose_name_key(name) not in self.similar:
            name = name.rpartition(SEPARATOR)[2]
        is_last_first = upload.system == CANVAS or self.is_last_first or "," in name
        index = self.last_first if is_last_first else self.first_last
        # An earlier match stays a candidate, so that it survives when the student's name changes.
        exact = set(filter(self.directory.is_listed, map(self.directory.current_id, upload.owners)))
        if len(exact) > 1 and self.declared[upload.lab] is not None:  # Only one of them is the submitter.
            exact = set()
        similar = set(self.similar.get(loose_name_key(name), ()))
        exact_name = index.get(name_key(name), set())
        for hyphen in re.finditer("-", upload.name if upload.system == MOODLE else ""):
            group, member = upload.name[: hyphen.start()], upload.name[hyphen.end() :]
            similar |= self.similar.get(loose_name_key(member), set())
            if not exact_name and self._is_group(upload, group):
                exact_name = index.get(name_key(member), set())
        exact |= exact_name
        if upload.system == CANVAS:
            without_id = set(self.by_canvas_id.get("", ()))
            exact, similar = exact & without_id, similar & without_id
        return (exact, True) if exact else (similar, False)

    def _is_group(self, upload: Upload, prefix: str) -> bool:
        """Distinguish the group in "Team 3-Ida Vogl" from the first half of the name in "Anna-Maria Lee"."""
        has_copies = self.copies[upload.copy_key] > 1
        is_known = any(name_key(prefix) in groups for groups in self.groups.values())
        return has_copies or is_known or bool(GROUP_WORD.search(prefix))
