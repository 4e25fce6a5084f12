"""Decide whether a submission replaces an upload that was collected earlier, or may be from someone else.

The IDs in Canvas, Blackboard and Gradescope archives identify a person. The name of a folder or of a Blackboard group
may not, and Moodle numbers groups and participants separately. A submission in doubt gets a number of its own, so that
both are kept.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from itertools import count

from autograder.grading.gradebook.identity import Directory, Upload
from autograder.grading.lms.repository_names import is_generic, named_labs, repository_of
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.unpacking import Entry, Submission, fingerprint, printable
from autograder.grading.parsing.archive_names import BLACKBOARD, FOLDER, MOODLE, short_number
from autograder.grading.parsing.names import name_key


def number_submissions(
    directory: Directory, lab: str, submissions: Sequence[Submission], answers: Mapping[str, list[str]]
) -> dict[Submission, str]:
    """Give each submission the number of the upload that it replaces, or a number that is not in use.

    Args:
        directory: The students and uploads.
        lab: The full name of the lab.
        submissions: The submissions in an archive. Their entries are changed.
        answers: The students whom the instructor names in the same command, by number or name.

    Returns:
        The original number of each submission that is newly kept apart.
    """
    history, kept_apart = _History(directory, lab, submissions), {}
    taken = {submission.name.number for submission in submissions}
    assigned = set[str]()
    for submission in submissions:
        name = submission.name
        if name.system not in (FOLDER, MOODLE, BLACKBOARD) or submission.submitters:
            continue
        earlier = history.uploads.get((name.system, name.number))
        answer = answers.get(name.number, answers.get(name.name))
        is_free = name.number not in assigned
        may_replace = is_free and (answer or not history.was_kept_apart(submission))
        if may_replace and earlier and history.is_replaced(earlier, submission, answer):
            assigned.add(name.number)
            continue
        unused = (upload for upload in history.uploads.values() if upload.number not in taken)
        if previous := next((upload for upload in unused if history.is_continued(upload, submission, answer)), None):
            number = previous.number
        elif earlier or not is_free:
            used = taken | {number for _, number in history.uploads}
            numbers = (short_number(f"{name.number}.{copy}") for copy in count(2))
            number = next(number for number in numbers if number not in used)
            kept_apart[submission] = name.number
        else:
            assigned.add(name.number)
            continue
        taken.add(number)
        submission.entries = [Entry(info, parsed._replace(number=number)) for info, parsed in submission.entries]
    return kept_apart


class _History:
    """The uploads that a lab had before an archive was opened."""

    def __init__(self, directory: Directory, lab: str, submissions: Sequence[Submission]) -> None:
        self.directory, self.lab, self.labs = directory, lab, directory.course.labs()
        self.uploads = {(upload.system, upload.number): upload for upload in directory.uploads if upload.lab == lab}
        self.by_name: dict[tuple[str, str], list[Upload]] = defaultdict(list)
        for upload in self.uploads.values():
            self.by_name[upload.system, upload.name].append(upload)
        names = [upload.name for upload in self.uploads.values()] + [each.name.name for each in submissions]
        self.index = StudentIndex(directory)
        self.assignments = self.index.shared_assignments(names, lab)
        self.has_class_list = bool(directory.listed())
        self.fingerprints = {submission: fingerprint(submission.entries) for submission in submissions}
        # An unchanged submission shows that this is a later download of the same set of folders.
        self.is_same_source = any(
            earlier.latest_fingerprint == digest
            for submission, digest in self.fingerprints.items()
            if (earlier := self.uploads.get((submission.name.system, submission.name.number)))
        )

    def was_kept_apart(self, submission: Submission) -> bool:
        """Return whether an earlier command, perhaps an interrupted one, gave these files a number of their own."""
        name, digest = submission.name, self.fingerprints[submission]
        numbers = {
            upload.number
            for upload in self.by_name[name.system, printable(name.name)]
            if upload.latest_fingerprint == digest
        }
        return bool(numbers) and name.number not in numbers

    def is_replaced(self, upload: Upload, submission: Submission, answer: list[str] | None) -> bool:
        """Return whether a submission is from the same submitter as the upload that has its number."""
        name = submission.name
        if upload.latest_fingerprint == self.fingerprints[submission] and upload.name == printable(name.name):
            # Identical files may still be from two students, such as the notebook as it was released.
            return not (answer and upload.chosen_owners and is_generic(name.name, self.labs)) or _owns(upload, answer)
        if answer and _owns(upload, answer):
            return True
        if name.system == MOODLE:
            is_same_name = _member(upload.name) == _member(name.name)
            is_revealed = upload.is_anonymous or name.name.endswith("Participant")
            return is_same_name or is_revealed or upload.latest_fingerprint == self.fingerprints[submission]
        if answer and any(map(self.directory.is_listed, upload.owners)):
            return False
        return self._identifies(name.name)

    def is_continued(self, upload: Upload, submission: Submission, answer: list[str] | None) -> bool:
        """Return whether a submission is a version of an upload that has another number."""
        name = submission.name
        if upload.system != name.system:
            return False
        if upload.name == printable(name.name) and (
            name.system == FOLDER or upload.number.startswith(f"{name.number}.")
        ):
            is_unchanged = upload.latest_fingerprint == self.fingerprints[submission]
            return _owns(upload, answer) if answer else is_unchanged or name.system == MOODLE
        if name.system != FOLDER or repository_of(upload.name) != repository_of(name.name):
            return False
        old, new = (self.index.by_repository(each, self.lab, self.assignments) for each in (upload.name, name.name))
        return _owns(upload, answer) if answer else bool(new.owners) and old.owners == new.owners

    def _identifies(self, name: str) -> bool:
        """Return whether two folders with this name are from the same student or group."""
        if self.index.by_identifier(name):
            return True
        if namesakes := self.index.by_name(name):
            return len(namesakes) == 1
        if self.index.is_known(name, self.lab, self.assignments):
            return True
        # `ann-main` is both a username and a download of `ann`.
        if is_generic(name, self.labs) or len(self.index.by_repository(name, self.lab).candidates) > 1:
            return False
        # Without a class list, a folder's name is the student's ID. A GitHub username is unique in any case.
        return self.is_same_source or not self.has_class_list or self.lab in named_labs(name, self.labs)


def _member(name: str) -> str:
    """Reduce a name in a Moodle archive, where older versions put ``GROUP-`` before a member's name."""
    last = name.rpartition("-")[2]
    return name_key(last if " " in last else name)


def _owns(upload: Upload, students: list[str]) -> bool:
    return set(students) == set(upload.chosen_owners or upload.owners)
