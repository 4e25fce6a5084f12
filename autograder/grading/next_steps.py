"""Work out what is left to do for a lab, for `ds101 status` and for the advice that ends each command.

The steps are generated in the order in which to take them, so a caller that needs only the first pays only for that.
"""

import os
from collections import defaultdict
from collections.abc import Iterator
from datetime import UTC
from pathlib import Path

from sqlalchemy import select

from autograder.grading.course import Course, short_name
from autograder.grading.gradebook.database import SUBMISSIONS, graded_before, now, of_lab, read_results
from autograder.grading.gradebook.deadlines import FILE
from autograder.grading.gradebook.extensions import matched_deadlines
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.lms.export_record import lms_format, unexported
from autograder.grading.lms.feedback_names import RECIPIENTS
from autograder.grading.lms.matching import match_uploads
from autograder.grading.lms.missing_work import zero_advice
from autograder.grading.reports.grading_page import grading_page, waiting_parts
from autograder.grading.reports.returned_pages import unreturned
from autograder.grading.submissions.finality import UNGRADED, Term
from autograder.grading.submissions.late_days import all_excused
from autograder.grading.submissions.older_checks import students_with_older_checks
from autograder.grading.submissions.remaining_time import last_moments, remaining_time
from autograder.grading.submissions.submission_files import submissions
from autograder.grading.submissions.time_holds import for_any_student
from autograder.grading.submissions.versions import listed
from ds101.output.console import shell_command
from ds101.text import counted

MAX_REASONS = 5
REGRADE = "The current submission has not been graded, or nbgrader has graded it again. Run {}."


def steps(term: Term, lab: str, page: Path | None = None) -> Iterator[str]:
    """Yield what is left to do for a lab. `page` is a grading page that has just been written."""
    if early_steps := steps_before_grading(term.course, lab):
        yield from early_steps  # Their results decide what comes after them.
    elif standings := term.grades(lab):
        yield from holds(term, lab)
        if parts := waiting_parts(term, lab):
            page = page or grading_page(term.course, lab)
            place = f"in {os.path.relpath(page)}" if page.exists() else f"on the page of {_command('answers', lab)}"
            yield f"Grade {parts} {place}, and import the file that it saves: {_command('import-grades', lab, 'FILE')}."
        yield from _feedback_step(term, lab)
        yield from _export_step(term, lab)
        yield from zero_advice(term, lab)
        if withheld := [student for student, standing in standings.items() if standing.is_withheld]:
            yield f"To release the withheld grade of {listed(withheld)}, remove the status's row from {FILE}."


def conclusion(term: Term, lab: str) -> str:
    """Describe a lab that has no step left."""
    deadlines = term.deadlines(lab)
    with open_directory(term.course) as directory:
        end = max(remaining_time(directory, deadlines, lab).values(), default=None)
    if end:
        return f"Nothing to do for now. Work can arrive until {end:%Y-%m-%d %H:%M %Z}, so collect again after that."
    return f"Nothing is left to do for {short_name(lab)}."


def steps_before_grading(course: Course, lab: str) -> list[str]:
    """Return the steps of collecting, matching and grading, which are known without computing any grade."""
    submitters = set(submissions(course.folder("submitted"), lab, course.labs()))
    with open_directory(course) as directory:
        graded = {submission.student_id for submission in submissions_of(directory.session, lab)}
        if not (submitters or graded):
            return list(_collecting_step(directory, lab))
        found = list(_matching_steps(directory, lab))
        # A new upload clears the digest of the graded one.
        replaced = select(SUBMISSIONS.c.student).where(of_lab(SUBMISSIONS, lab), SUBMISSIONS.c.digest == "")
        if count := len(submitters - graded.difference(directory.session.scalars(replaced))):
            recorded = read_results(directory.session.connection(), lab)
            options = ["--force"] if students_with_older_checks(lab, recorded) else []
            found.append(f"Grade {counted(count, 'new submission')}: {_command('grade', lab, *options)}.")
    return found


def holds(term: Term, lab: str) -> list[str]:
    """Return a message for each reason that holds a grade, other than waiting for a grader."""
    messages: list[str] = []
    standings, deadlines = term.grades(lab, messages.append), term.deadlines(lab)
    with open_directory(term.course) as directory:
        excused = all_excused(directory, deadlines, lab)
    held: dict[str, dict[str, str]] = defaultdict(dict)
    for student in sorted(standings.keys() - excused):
        for doubt in standings[student].doubts:
            reason = REGRADE.format(_command("grade", lab)) if doubt == UNGRADED else doubt
            held[for_any_student(reason, student)][student] = reason
    for shared, reasons in held.items():
        first, *others = reasons.values()
        messages.append(f"The grade of {listed(list(reasons))} in {lab} is held. {shared if others else first}")
    if len(messages) > MAX_REASONS:
        messages[MAX_REASONS:] = [f"More grades are held for other reasons, which {_command('export', lab)} lists."]
    return messages


def _collecting_step(directory: Directory, lab: str) -> Iterator[str]:
    ends = last_moments(directory, matched_deadlines(directory.course, directory.session), lab, "")
    if not ends or max(ends) >= now().replace(tzinfo=UTC):
        return
    finding, system = f"The deadline of {short_name(lab)} has passed.", lms_format(directory, lab)
    if not system and _has_exchange(directory.course):
        yield f"{finding} Run `{shell_command(['nbgrader', 'collect', lab])}`."
        return
    table = "worksheet" if system.startswith("moodle") else "gradebook"
    command = _command("collect", lab, "submissions.zip", f"{table}.csv")
    yield f"{finding} Download the submissions and the {table}, and run {command}."


def _matching_steps(directory: Directory, lab: str) -> Iterator[str]:
    owners = {owner for upload in directory.uploads if upload.lab == lab for owner in upload.owners}
    if all(map(directory.is_listed, owners)):  # A placeholder holds each open match, and matching a course is slow.
        return
    matches = {upload: match for upload, match in match_uploads(directory).items() if upload.lab == lab}
    if pairs := [f"{upload.label} is {match.candidates[0]}" for upload, match in matches.items() if match.is_proposal]:
        yield f"Confirm that {listed(pairs)}: {_command('collect', lab, '--yes')}."
    if unclear := [upload for upload, match in matches.items() if match.candidates and not match.is_proposal]:
        command = _command("collect", lab, "--match", f"{unclear[0].number}=STUDENT")
        yield f"Say who submitted {listed([upload.label for upload in unclear])}: {command}."


def _feedback_step(term: Term, lab: str) -> Iterator[str]:
    missing, outdated, system = unreturned(term, lab)
    with open_directory(term.course) as directory:
        lms = lms_format(directory, lab).removesuffix("-worksheet")
        # Releases up to 2.1 left only the pages as a sign that the feedback was returned.
        returned = {student for student in missing if (term.course.folder("feedback") / student / lab).is_dir()}
        returned = returned and returned & graded_before(directory.session, lab, (2, 2, 0))
    if not system and lms in RECIPIENTS:  # Pages without an archive have not reached the students.
        system = lms
        missing = [
            name for name, standing in term.grades(lab).items() if standing.is_final and not standing.is_withheld
        ]
    if students := (set(missing) - returned).union(outdated):
        command = _command("feedback", lab, *(["--format", system] if system else []))
        if not lms and _has_exchange(term.course):
            command += f", and then `{shell_command(['nbgrader', 'release_feedback', lab])}`"
        yield f"Return {'updated ' if outdated else ''}feedback to {counted(len(students), 'student')}: {command}."


def _export_step(term: Term, lab: str) -> Iterator[str]:
    if students := unexported(term, lab):
        with open_directory(term.course) as directory:
            system = lms_format(directory, lab)
        options = [*(["--format", system] if system else []), "--output", f"{short_name(lab)}-grades.csv"]
        yield f"Export {counted(len(students), 'new or changed grade')}: {_command('export', lab, *options)}."


def _has_exchange(course: Course) -> bool:
    return os.path.isdir(course.config.get("Exchange", {}).get("root", ""))


def _command(name: str, lab: str, *arguments: str) -> str:
    return f"`{shell_command(['ds101', name, short_name(lab), *arguments])}`"
