"""Tell an instructor's edit of a lab, which calls for a regrade, from an upgrade, which changes no recorded grade."""

from collections.abc import Mapping

from autograder.grading.assignments.fingerprints import BUILT_IN_PREFIX
from autograder.grading.assignments.source import Source
from autograder.grading.gradebook.database import RecordedGrade, RecordedSubmission
from autograder.grading.gradebook.score_validation import question_key
from autograder.grading.submissions.older_checks import has_older_checks
from ds101 import __version__
from ds101.labs.checks_version import is_built_in, release_number

HIDDEN_FOLDER_RELEASE = (0, 10, 0)  # Upgrading from before this release moves data files, which changes fingerprints.


def is_edited(source: Source, recorded: RecordedSubmission, outdated: Mapping[str, float] | None = None) -> bool:
    """Return whether the instructor has changed a lab's tests, checks or their points since a submission was graded.

    Args:
        source: The lab.
        recorded: The submission's result.
        outdated: The points that the gradebook has for each cell, if its cells or points are not the lab's. With these,
            an edit of a written answer counts too, although it does not require the submission to run again.
    """
    grades = recorded.grades.values()
    is_same_version = all(grade.checks_version == source.checks_version for grade in grades)
    is_same_release = all(grade.ds101_version == __version__ for grade in grades)
    # An upgrade replaces a built-in lab's notebook, unless the instructor has made a copy.
    is_replaced = source.is_built_in and not (is_same_version and (is_same_release or not source.is_original))
    if outdated is not None and (not is_replaced or _has_new_overrides(source, outdated)):
        return True
    if has_changed_questions(source, recorded):
        return is_same_version or _has_new_overrides(source, {grade.grade_id: grade.max_points for grade in grades})
    if is_replaced or not is_same_version or not (changed := changed_checks(source, recorded)):
        return False
    borrows_checks = not source.is_built_in and any(is_built_in(check.lab) for check in source.checks)
    if (borrows_checks and not is_same_release) or has_older_checks(source.lab, recorded):
        # The upgrade, or an edit that it requires, affects every fingerprint. An edited test affects only its own.
        return changed.isdisjoint(check.grade_id for check in source.checks)
    return all(release_number(grade.ds101_version) >= HIDDEN_FOLDER_RELEASE for grade in grades)


def has_changed_questions(source: Source, recorded: RecordedSubmission) -> bool:
    """Return whether the lab's graded cells or their points have changed since a submission was graded."""
    questions = {question.grade_id: question_key(question) for question in source.questions}
    if questions != {name: grade.question for name, grade in recorded.grades.items()}:
        return True
    return any(_has_other_weights(grade, source.weights[name]) for name, grade in recorded.grades.items())


def changed_checks(source: Source, recorded: RecordedSubmission) -> set[str]:
    """Return the questions whose code, data or size have changed. The questions themselves must be the same."""
    if recorded.refused:  # no check ran
        return set()
    grades, changed = recorded.grades, set()
    if source.is_built_in:
        changed = {check.grade_id for check in source.checks if grades[check.grade_id].size != check.size}
        # The fingerprints of earlier releases cannot be computed again, so for those grades the version decides alone.
        grades = {name: grade for name, grade in grades.items() if grade.checks.startswith(BUILT_IN_PREFIX)}
    return changed | {name for name, grade in grades.items() if grade.checks != source.fingerprints[name]}


def _has_new_overrides(source: Source, points: Mapping[str, float]) -> bool:
    """Return whether `c.Ds101.points` gives any cell other points than these. No upgrade changes that setting."""
    return any(source.overrides.cells.get((source.notebook_name, name), old) != old for name, old in points.items())


def _has_other_weights(grade: RecordedGrade, weights: dict[str, int]) -> bool:
    if grade.weights is not None:
        return grade.weights != list(weights.values())
    # Earlier versions did not record the weights, but the verdicts show what the grade should be now.
    if grade.points is None or {title for title, _ in grade.verdicts} != weights.keys():
        return False
    return grade.points != sum(weights[title] for title, verdict in grade.verdicts if verdict == "holds")
