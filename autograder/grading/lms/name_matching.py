"""Propose owners for the uploads that have no exact key, and apply the matches that were confirmed earlier.

A name alone never decides, because a student who is not on the class list may have the name of one who is.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping

from autograder.grading.gradebook.identity import Directory, Upload, full_name, numeric_lms_id
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.lms.brightspace_names import SEPARATOR
from autograder.grading.lms.group_matching import Match
from autograder.grading.lms.repository_names import is_generic
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, FOLDER, GRADESCOPE, MOODLE
from autograder.grading.parsing.names import loose_name_key, name_key

NOBODY = ""  # Stands for a submitter who is not on the class list.


def personal_id(upload: Upload) -> str:
    """Return the submitter's ID if it is the same in every lab. A group's ID or Moodle's is valid for one lab."""
    if upload.system == BRIGHTSPACE and SEPARATOR not in upload.name:
        return f"{upload.number} {name_key(upload.name)}"  # A group may have the same number as a student.
    return upload.number if upload.system == CANVAS else ""


class NameMatcher:
    """Matches uploads by name, given the matches by exact key and the students whom a GitHub roster has `named`."""

    def __init__(self, directory: Directory, certain: Mapping[Upload, Match], named: Mapping[Upload, str]) -> None:
        self.directory, self.named = directory, named
        self.taken = {
            (upload.lab, student) for upload, match in certain.items() for student in match.owners + match.candidates
        }
        self.exact: dict[str, set[str]] = defaultdict(set)
        self.similar: dict[str, set[str]] = defaultdict(set)
        for student in (student for student in directory.listed() if name_key(full_name(student))):
            first, last = name_key(student.first_name or ""), name_key(student.last_name or "")
            self.exact[first + last].add(student.id)
            self.exact[last + first].add(student.id)
            self.similar[loose_name_key(first + last)].add(student.id)
        uploads, labs = directory.uploads, directory.course.labs()
        copies = Counter(upload.copy_key for upload in uploads if upload.system == MOODLE)
        self.labs_with_copies = {lab for (lab, _, _), count in copies.items() if count > 1}
        self.keys = {upload: (upload.system, personal_id(upload) or self._name(upload)) for upload in uploads}
        occurrences = Counter((upload.lab, key) for upload, key in self.keys.items())
        self.known: dict[tuple[str, str], set[str]] = defaultdict(set)  # The submitters, by ID or name.
        self.identified = set[tuple[str, str]]()  # The students whose ID in an LMS has been confirmed.
        for upload, key in self.keys.items():
            if upload.is_anonymous or (upload.system == FOLDER and is_generic(upload.name, labs)):
                continue
            student = certain[upload].submitter if upload in certain else self._confirmed(upload)
            if occurrences[upload.lab, key] > max(1, len(self._fitting(upload))) or upload.chosen_owners == []:
                self.known[key].add(NOBODY)
            if student:
                self.known[key].add(student)
            if personal_id(upload):
                self.identified.add((upload.system, student))

    def match(self, uploads: list[Upload]) -> dict[Upload, Match]:
        """Return the owner of each upload, or else the question about it."""
        earlier = {upload: self._earlier_match(upload) for upload in uploads}
        claims = Counter((upload.lab, student) for upload, student in earlier.items())
        open_names = {(upload.lab, self.keys[upload]) for upload in uploads if not earlier[upload]}
        matches = {
            upload: Match(owners=(student,))
            for upload, student in earlier.items()
            if student and claims[upload.lab, student] == 1 and (upload.lab, self.keys[upload]) not in open_names
        }
        self.taken |= {(upload.lab, match.owners[0]) for upload, match in matches.items()}
        candidates = {upload: self._candidates(upload) for upload in uploads if upload not in matches}
        submitters = defaultdict(set)
        for upload, students in candidates.items():
            for student in students & (self._fitting(upload) | self.known[self.keys[upload]]):
                submitters[_scope(upload), student].add(upload.number)
        for upload, students in candidates.items():
            is_contested = any(len(submitters[_scope(upload), student]) > 1 for student in students)
            doubt = "Several uploads have this name." if is_contested else self._doubt(upload, students)
            matches[upload] = Match(candidates=tuple(sorted(students)), doubt=doubt)
        return matches

    def _earlier_match(self, upload: Upload) -> str:
        """Return the student who was confirmed for this upload, or under its ID or name in another lab, or ""."""
        student, known = self._confirmed(upload), self.known[self.keys[upload]]
        if not student and len(known) == 1 and (personal_id(upload) or not self._has_namesake(upload, *known)):
            (student,) = known
        holder = self._holder(upload)
        if not student and holder in known and submissions_of(self.directory.session, upload.lab, holder):
            student = holder  # A namesake who enrolls later does not reopen the labs that have been graded.
        return student if self._is_free(upload, student) else ""

    def _confirmed(self, upload: Upload) -> str:
        """Return an upload's recorded submitter. A match that a release up to 2.1 made counts as confirmed."""
        if row := self.directory.submitters.get((upload.lab, upload.system, upload.number)):
            return self.directory.current_id(row.student)
        holder = self._holder(upload)
        is_submitter = len(upload.owners) == 1 or holder in self._similar(upload)
        return holder if is_submitter else ""

    def _holder(self, upload: Upload) -> str:
        """Return the first listed owner. The submitter comes before the other members of a group."""
        return next(filter(self.directory.is_listed, map(self.directory.current_id, upload.owners)), "")

    def _has_namesake(self, upload: Upload, student: str) -> bool:
        """Return whether a name may be another student's. An answer has settled whether Wei Li is Li Wei."""
        names = {other: name_key(full_name(self.directory.students[other])) for other in self._fitting(upload)}
        own_name = names.pop(student, None)
        return own_name in names.values() if own_name else bool(names)

    def _candidates(self, upload: Upload) -> set[str]:
        known = self.known[self.keys[upload]] - {NOBODY}
        if personal_id(upload) and NOBODY in self.known[self.keys[upload]] and not self._unidentified(upload):
            return set()
        students = known | self._unidentified(upload) or self._fitting(upload) or self._similar(upload)
        return {student for student in students if self._is_free(upload, student)}

    def _doubt(self, upload: Upload, students: set[str]) -> str:
        """Explain why none of the candidates can be proposed, or return "" if the only one can."""
        if len(students) > 1:
            return "The name fits several students."
        if NOBODY in self.known[self.keys[upload]]:
            return "Someone who is not on the class list also has this name."
        if not students <= self._fitting(upload):
            return "The name is not the same."
        if not students <= self._unidentified(upload):
            return "This student has submitted under another ID."
        return ""

    def _is_free(self, upload: Upload, student: str) -> bool:
        if not self.directory.is_listed(student) or (upload.lab, student) in self.taken:
            return False
        return upload.system != CANVAS or not numeric_lms_id(self.directory.students[student])

    def _unidentified(self, upload: Upload) -> set[str]:
        """Return the students who have an upload's name, except those who are known to have another ID."""
        return {student for student in self._fitting(upload) if (_scope(upload), student) not in self.identified}

    def _fitting(self, upload: Upload) -> set[str]:
        """Return the students who have an upload's name, in either order."""
        if upload.system in (BLACKBOARD, GRADESCOPE):  # The upload has a key, which is not that of a listed student.
            return set()
        return {self.named[upload]} if upload in self.named else self.exact[self._name(upload)]

    def _similar(self, upload: Upload) -> set[str]:
        receipt = self.directory.receipt(upload)
        names = [name for name, _, _ in receipt.submitters] if receipt and receipt.submitters else _endings(upload)
        return set[str]().union(*(self.similar[loose_name_key(name)] for name in names))

    def _name(self, upload: Upload) -> str:
        """Return the key of the submitter's name. Without copies, "Anna-Maria Lee" is not Maria Lee of group Anna."""
        if upload in self.named:
            return f"@{self.named[upload]}"  # The name of a repository is different in every lab.
        keys = [name_key(name) for name in _endings(upload)]
        has_group = upload.system == BRIGHTSPACE or upload.lab in self.labs_with_copies
        return next((key for key in keys if has_group and self.exact[key]), keys[0])


def _endings(upload: Upload) -> list[str]:
    """Return an upload's name, and what remains without the group that Brightspace and older Moodles put first."""
    separator = {MOODLE: "-", BRIGHTSPACE: SEPARATOR}.get(upload.system)
    parts = upload.name.split(separator) if separator else [upload.name]
    return ["".join(parts[start:]) for start in range(len(parts))]


def _scope(upload: Upload) -> str:
    return upload.system if personal_id(upload) else upload.lab
