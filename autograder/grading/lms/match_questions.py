"""Show the uploads whose owners are not certain in one table, and record the proposals that the instructor accepts."""

import shlex
from collections.abc import Iterable, Mapping

from autograder.grading.course import lab_argument, short_name
from autograder.grading.gradebook.identity import Directory, Upload
from autograder.grading.lms.group_matching import Match


def accept_proposals(directory: Directory, matches: Mapping[Upload, Match], lab: str = "") -> None:
    """Confirm the proposals for one lab, or for all. Unlike an answer with --match, they yield to an exact key."""
    for upload, match in matches.items():
        if match.is_proposal and lab in ("", upload.lab):
            directory.submitter(upload).student = match.candidates[0]


def format_table(questions: Mapping[Upload, Match], doubts: Iterable[tuple[Upload, str]]) -> str:
    """Return a table of the uploads whose owners are not certain, followed by other doubts about uploads."""
    rows = [("Lab", "Upload", "Student", "Why")]
    for upload, match in questions.items():
        reason = match.doubt or "Proposed, because the name is the same."
        rows.append((short_name(upload.lab), upload.label, " or ".join(match.candidates), reason))
    rows += [(short_name(upload.lab), upload.label, ", ".join(upload.owners), reason) for upload, reason in doubts]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)
    return "\n  ".join(["These uploads do not count until you decide:", *lines])


def format_advice(questions: Mapping[Upload, Match]) -> str:
    """Return the commands that answer each lab's questions."""
    lines = []
    for lab in sorted({upload.lab for upload in questions}):
        command = f"ds101 collect {lab_argument(lab)}"
        uploads = [upload for upload in questions if upload.lab == lab]
        if any(questions[upload].is_proposal for upload in uploads):
            lines.append(f"To accept the proposals, run `{command} --yes`.")
        number = shlex.quote(min(uploads, key=lambda upload: questions[upload].is_proposal).number)
        lines.append(
            f"To decide or correct a row, run `{command} --match {number}=STUDENT` with that row's number. "
            "Leave out STUDENT for someone who is not on the class list."
        )
    return "\n".join(lines)
