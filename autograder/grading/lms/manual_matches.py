"""Apply the numbers and students that the instructor passes to `ds101 collect` with ``--match`` and ``--discard``."""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from autograder.grading.course import CourseError, short_name
from autograder.grading.gradebook.identity import Directory, Upload
from autograder.grading.lms.matching import find_listed, record_answer
from autograder.grading.parsing.archive_names import short_number


def find_upload(directory: Directory, lab: str, number: str) -> Upload:
    """Return the upload that has a number, or raise `CourseError`."""
    numbers = (number, short_number(number))  # A long folder name is shortened.
    uploads = [upload for upload in directory.uploads if upload.lab == lab and upload.number in numbers]
    if not uploads:
        raise CourseError(f"No submission for {short_name(lab)} has the number {number}. Use the one in its file name.")
    return uploads[-1]


def parse_answers(directory: Directory, answers: Sequence[str]) -> dict[str, list[str]]:
    """Return the IDs of the students by number, or raise `CourseError` if an answer is invalid."""
    students: dict[str, list[str]] = defaultdict(list)
    for answer in answers:
        number, equals, names = answer.partition("=")
        if not equals:
            raise CourseError(f"--match {answer} is incomplete. Write it as `--match NUMBER=STUDENT`.")
        students[number.strip()] += [find_listed(directory, name.strip()) for name in names.split(",") if name.strip()]
    return dict(students)


def record_answers(
    directory: Directory, lab: str, answers: Mapping[str, list[str]], current: Mapping[str, Upload]
) -> None:
    """Record the answers. A number that is in the current archive refers to that upload, and not to an older one."""
    for number, students in answers.items():
        upload = current.get(number) or current.get(short_number(number)) or find_upload(directory, lab, number)
        record_answer(directory, upload, students)
