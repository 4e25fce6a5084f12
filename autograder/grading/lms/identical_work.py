"""Keep the earlier files when an archive has work that was submitted before, in that archive or in an earlier one.

Both the time and the files of the first copy count. A later one could hide new code in a file that is not compared.
"""

from zipfile import ZipFile

from autograder.grading.course import Course
from autograder.grading.lms.unpacking import Entry, Submission, temporary_copy
from autograder.grading.submissions.moving import work_in


def use_first_attempt(course: Course, lab: str, archive: ZipFile, submission: Submission) -> None:
    """Give a submission the time and the files of its first attempt that has the same work, but not its position."""

    def work_of(attempt: Submission) -> str:
        with temporary_copy(archive, attempt.entries, lab) as folder:
            return work_in(course, lab, folder)

    work = work_of(submission) if submission.earlier else ""
    if not work:
        return
    for attempt in submission.earlier:
        if attempt.submitted and attempt.entries and work_of(attempt) == work:
            template = submission.name
            submission.entries = [Entry(info, template._replace(path=name.path)) for info, name in attempt.entries]
            submission.submitted, submission.zone = attempt.submitted, attempt.zone
            submission.notes.append(f"The same work was submitted at {attempt.submitted:%Y-%m-%d %H:%M}, which counts")
            return
