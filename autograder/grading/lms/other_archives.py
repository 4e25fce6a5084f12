"""Recognize the archive of another assignment, before it is collected or when the right one follows it.

The notebooks decide. If they fit several labs, the LMS's keys do, and then the names of the files. Keys cannot come
first, because they may have been recorded under the wrong lab.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from zipfile import ZipFile

from sqlalchemy import select

from autograder.grading.course import CourseError, short_name
from autograder.grading.gradebook.identity import CollectionTime, Directory, Upload
from autograder.grading.lms.blackboard_archives import parse_attempt
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.unpacking import Submission, entry_path, fingerprint, printable, temporary_copy
from autograder.grading.parsing.archive_names import BLACKBOARD, BRIGHTSPACE, CANVAS, MOODLE
from autograder.grading.parsing.names import mentions_lab
from autograder.grading.submissions.notebook_matching import Features, features_of
from autograder.grading.submissions.submission_files import read_submission
from autograder.notebooks.parse import UnreadableNotebook, read_notebook

SAMPLE_SIZE = 25  # A majority shows in this many submissions, so a large class takes no longer.
UNKNOWN = "another assignment"


class LabEvidence:
    """What shows whether the submissions in an archive are for the lab that is being collected."""

    def __init__(self, directory: Directory, lab: str, archive: ZipFile, submissions: Sequence[Submission]) -> None:
        self.course, self.lab, self.archive, self.submissions = directory.course, lab, archive, submissions
        self.index = StudentIndex(directory)
        self.uploads = {(upload.system, upload.number): upload for upload in directory.uploads if upload.lab == lab}
        self.features = {name: self._released_features(name) for name in self.course.labs()}
        self.labs_by_key: dict[tuple[str, str], set[str]] = defaultdict(set)
        for upload in directory.uploads:
            self.labs_by_key[upload.system, _assignment(upload.system, upload.number, upload.entry)].add(upload.lab)
        for name, number in directory.participants():
            self.labs_by_key[MOODLE, number].add(name)
        for row in directory.session.scalars(select(CollectionTime)):
            self.labs_by_key["files", row.fingerprint].add(row.lab)
            self.labs_by_key[row.number, str(row.attachment)].add(row.lab)
        self.misfiled = self._misfiled_uploads()

    def refuse_other_assignment(self) -> None:
        """Raise `CourseError` if most of the submissions are for something other than the lab."""
        sample = _sample(self.submissions)
        votes = Counter(map(self._lab_of, sample))
        if 2 * votes.pop(self.lab, 0) < len(sample):
            other, lab = max(votes, key=votes.__getitem__), short_name(self.lab)
            raise CourseError(
                f"Nothing was collected, because most of this archive is for {other}. Download the submissions for "
                f"{lab}, or repeat the command with --force to collect these as {lab}."
            )

    def _lab_of(self, submission: Submission) -> str:
        name, digest = submission.name, fingerprint(submission.entries)
        upload = self.uploads.get((name.system, name.number))
        if upload and upload.latest_fingerprint == digest:  # Any doubt was settled when it was collected.
            return self.lab
        assignment = _assignment(name.system, name.number, printable(entry_path(submission.entries[0].info)))
        keys = [(name.number, str(submission.attachment)) if name.system == CANVAS else ("files", digest)]
        # A Moodle group has the same number in every assignment, but a participant does not.
        is_group = name.system == MOODLE and name.name != "Participant" and not self.index.by_name(name.name)
        if assignment and not is_group:
            keys.append((name.system, assignment))
        titles = [assignment, *(each.path for _, each in submission.entries)]
        named = {lab for lab in self.features if any(mentions_lab(title, lab) for title in titles)}
        labs = self._labs_of_files(submission)
        for evidence in (*(self.labs_by_key[key] for key in keys), named):
            labs = labs & evidence or labs
        if self.lab not in labs:
            return min(labs, default=UNKNOWN)
        previous = _assignment(name.system, name.number, upload.entry) if upload and upload not in self.misfiled else ""
        if previous and assignment and previous != assignment:
            return UNKNOWN  # The submitter's collected work is from another of the LMS's assignments.
        return self.lab

    def _misfiled_uploads(self) -> list[Upload]:
        """Return the uploads that came from a wrong archive, if this one is the right one."""
        fingerprints = {fingerprint(submission.entries) for submission in self.submissions}

        def is_wrong(upload: Upload) -> bool:
            folder = self.course.folder("submitted") / upload.owners[0]
            return upload.latest_fingerprint not in fingerprints and self.lab not in self._labs_in(folder)

        collected, arriving = _sample(list(self.uploads.values())), _sample(self.submissions)
        wrong = sum(map(is_wrong, collected))
        # Half is enough, because Moodle's wrong uploads have other numbers and stay beside the right ones.
        if not wrong or 2 * wrong < len(collected) or wrong == 1 < len(collected):
            return []
        right = sum(self.lab in self._labs_of_files(submission) for submission in arriving)
        # A few students' files do not overrule a class that was collected with --force.
        is_right = 2 * right > len(arriving) and 2 * len(self.submissions) >= len(self.uploads)
        return list(filter(is_wrong, self.uploads.values())) if is_right else []

    def _labs_of_files(self, submission: Submission) -> set[str]:
        with temporary_copy(self.archive, submission.entries, self.lab) as folder:
            return self._labs_in(folder.parent)

    def _labs_in(self, student: Path) -> set[str]:
        """Return the labs that the notebooks in a student's folder may be for."""
        notebooks = read_submission(student.parent, student.name, self.lab, [], self.features).notebooks
        work = _features(notebooks.values())
        shared = {lab: work & features for lab, features in self.features.items() if _may_match(work, features)}
        best = {lab for lab, own in shared.items() if not any(own < other for other in shared.values())}
        return best | {lab for lab, features in self.features.items() if not features}

    def _released_features(self, lab: str) -> Features:
        released, source = (list((self.course.folder(step) / lab).glob("*.ipynb")) for step in ("release", "source"))
        return _features(map(Path.read_bytes, released or source))


def _sample[T](items: Sequence[T]) -> Sequence[T]:
    return items[:: 1 + len(items) // SAMPLE_SIZE]


def _features(notebooks: Iterable[bytes]) -> Features:
    features: Features = set()
    for content in notebooks:
        with suppress(UnreadableNotebook):
            features |= features_of(read_notebook(content))
    return features


def _may_match(work: Features, lab: Features) -> bool:
    """Return whether notebooks may be a lab's, perhaps from before it was corrected or reworded."""
    in_work, in_lab, shared = (Counter(kind for kind, _ in features) for features in (work, lab, work & lab))
    possible = in_work & in_lab
    has_text = shared["text"] > 0 or possible["text"] < 2
    return not possible["name"] or (has_text and 2 * shared["name"] >= possible["name"])


def _assignment(system: str, number: str, path: str) -> str:
    """Return what identifies the LMS's assignment in the path of a submitter's file, or "" if nothing does."""
    if system == BRIGHTSPACE and (match := re.search(rf"{number}-([0-9]+) - ", path)):
        return match[1]
    if system == BLACKBOARD and (attempt := parse_attempt(path.rpartition("/")[2])):
        return attempt.prefix.rpartition(f"_{number}")[0]
    return number if system == MOODLE else ""
