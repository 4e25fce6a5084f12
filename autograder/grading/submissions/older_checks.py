"""Find the grades that older checks computed, which change only when the instructor asks for a regrade.

Everything here comes from the gradebook, so it also works for a lab that no longer loads.
"""

from collections.abc import Mapping
from shlex import quote

from autograder.grading.assignments.fingerprints import BUILT_IN_PREFIX
from autograder.grading.course import lab_argument
from autograder.grading.gradebook.database import LAST_EDITION, RecordedGrade, RecordedSubmission
from autograder.grading.submissions.versions import listed, versions_of
from ds101.labs.checks_version import LAST_STRICTER_RELEASE, checks_version, last_stricter_version, release_number

OLDER = "older checks"
WAITING = (
    "Not graded: {students}. The recorded grades of {lab} come from older checks, which may give other scores. "
    "Choose how to continue:\n"
    "- To regrade the class with the current checks, run `ds101 grade {name} --force`, which first shows the changes.\n"
    "- To use the current checks for one student only, run `ds101 grade {name} --student {first}`.\n"
    "- To keep the older checks, install the release of ds101 that you used before, and grade with that. "
    "If you have deleted c.Ds101.edition from your settings, restore it first."
)


def has_older_checks(lab: str, recorded: RecordedSubmission) -> bool:
    """Return whether the current checks may be stricter than those that graded a submission."""
    return not recorded.refused and any(_is_older(lab, grade) for grade in recorded.grades.values())


def students_with_older_checks(lab: str, graded: Mapping[str, RecordedSubmission]) -> list[str]:
    return [student for student, recorded in graded.items() if has_older_checks(lab, recorded)]


def students_by_checks(lab: str, graded: Mapping[str, RecordedSubmission]) -> dict[str, list[str]]:
    """Group students by the checks that graded them. A partial regrade can put one in two groups."""
    students: dict[str, list[str]] = {}
    for student, recorded in graded.items():
        checks = [grade for grade in recorded.grades.values() if grade.size and not recorded.refused]
        for name in {OLDER if _is_older(lab, grade) else f"version {grade.checks_version}" for grade in checks}:
            students.setdefault(name, []).append(student)
    return dict(sorted(students.items()))


def has_other_version(lab: str, recorded: RecordedSubmission) -> bool:
    """Return whether another version of the checks graded a submission. Even a lenient one can change its score."""
    return bool(versions_of(recorded) - {checks_version(lab)})


def waiting_message(lab: str, students: list[str]) -> str:
    """Return the message about submissions that are not graded until the instructor has chosen the checks."""
    return WAITING.format(students=listed(students), lab=lab, name=lab_argument(lab), first=quote(students[0]))


def _is_older(lab: str, grade: RecordedGrade) -> bool:
    if not grade.size:  # An ordinary test runs none of ds101's checks.
        return False
    if grade.edition != LAST_EDITION:
        return True
    if grade.checks.startswith(BUILT_IN_PREFIX):
        return grade.checks_version < last_stricter_version(lab)
    # An instructor's own lab has no versions, but its trials use the faults of the library.
    return release_number(grade.ds101_version) < LAST_STRICTER_RELEASE
