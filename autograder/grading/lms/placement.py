"""Put every submission under the student it belongs to. `students`, `collect` and `grade` all call `reconcile`."""

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager

from autograder.grading.course import Course, CourseError, lab_argument
from autograder.grading.files.folders import FolderError
from autograder.grading.gradebook.identity import Directory, Discarded, Upload, open_directory
from autograder.grading.gradebook.nbgrader_scores import submissions_of
from autograder.grading.gradebook.student_lookup import StudentLookup
from autograder.grading.lms.group_matching import Match, is_unrecorded_copy
from autograder.grading.lms.match_questions import accept_proposals, format_advice, format_table
from autograder.grading.lms.matching import match_uploads
from autograder.grading.lms.repository_names import is_generic
from autograder.grading.lms.student_index import StudentIndex
from autograder.grading.lms.worksheets import assign_worksheets
from autograder.grading.parsing.archive_names import BRIGHTSPACE, CANVAS, FOLDER, short_number
from autograder.grading.parsing.names import display_name, safe_id
from autograder.grading.submissions.group_copies import copy_within_groups
from autograder.grading.submissions.lms_times import apply_submission_times
from autograder.grading.submissions.moving import (
    copy_submission,
    delete_grades,
    move_submission,
    remove_if_unused,
    set_aside,
    submitted_entries,
)
from autograder.grading.submissions.submission_files import submissions

Ask = Callable[[str], bool]  # Asks the instructor a yes-or-no question.


class Outcome(list[str]):
    """The messages of a command. It is `complete` unless something needs the instructor's attention."""

    complete = True
    # Called once the output and the messages have been written, so that a failed command can report them again.
    when_delivered: Callable[[], None] = staticmethod(lambda: None)
    doubts: tuple[tuple[Upload, str], ...] = ()

    def problem(self, message: str) -> None:
        """Add a message that makes the command exit with a nonzero status."""
        self.append(message)
        self.complete = False

    def doubt(self, upload: Upload, reason: str) -> None:
        """Add a row to the table of open questions that `conclude` shows. The reason says how to answer it."""
        self.doubts += ((upload, reason),)
        self.complete = False


def reconcile_course(course: Course) -> Outcome:
    """Reconcile a course whose lock the caller holds, and return what the instructor should know."""
    outcome = Outcome()
    with open_directory(course) as directory, folder_errors():
        reconcile(directory, outcome)
        conclude(directory, outcome, None)
    return outcome


def reconcile(directory: Directory, outcome: Outcome, accepted_lab: str = "") -> dict[Upload, Match]:
    """Move submissions and their grades to the students they belong to, and return the matches.

    The proposals for `accepted_lab` are confirmed first.
    """
    for student in directory.students.values():  # Older gradebooks and formgrader accept any name.
        student.first_name = student.first_name and display_name(student.first_name)
        student.last_name = student.last_name and display_name(student.last_name)
    assign_worksheets(directory)
    directory.session.commit()
    _merge_placeholders(directory, outcome)
    _register_named_folders(directory, outcome)
    if accepted_lab:
        accept_proposals(directory, match_uploads(directory), accepted_lab)
    matches = match_uploads(directory)
    for upload, match in matches.items():
        if match.submitter:  # The match then survives a change of the student's ID or email address.
            directory.submitter(upload).student = match.submitter
    misplaced = {
        upload: upload.owners
        for upload, match in matches.items()
        if set(upload.owners) != set(match.owners) and (match.owners or not _is_with_placeholder(directory, upload))
    }
    # All wrong owners give up their copies first, so that two students can swap when an answer is corrected.
    for upload in misplaced:
        if not _is_with_placeholder(directory, upload):
            staying = [owner for owner in upload.owners if directory.current_id(owner) in matches[upload].owners]
            _place(directory, upload, staying or [placeholder_for(directory, upload, may_reuse=False)], outcome)
    for upload, previous in misplaced.items():
        had_files = any(submitted_entries(directory.course, owner, upload.lab) for owner in upload.owners)
        if matches[upload].owners:
            _place(directory, upload, matches[upload].owners, outcome)
        if had_files and upload.owners != previous:
            outcome.append(
                f"{upload.lab}: moved {upload.label} from {', '.join(previous)} to {', '.join(upload.owners)}."
            )
    return matches


def conclude(directory: Directory, outcome: Outcome, ask: Ask | None, only_lab: str = "") -> None:
    """Offer the proposed matches, report the questions that remain, and set the times of one lab or of all."""
    matches = match_uploads(directory)
    questions = {upload: match for upload, match in matches.items() if match.candidates}
    directory.session.commit()  # Do not keep the gradebook locked while waiting.
    table = format_table(questions, outcome.doubts)
    if not (ask and any(match.is_proposal for match in questions.values())):
        outcome += [table] if questions or outcome.doubts else []
    elif ask(f"{table}\nAccept the proposals?"):
        accept_proposals(directory, questions)
        matches = reconcile(directory, outcome)
        questions = {upload: match for upload, match in matches.items() if match.candidates}
    if questions:
        outcome.problem(format_advice(questions))
    for match in matches.values():
        if match.problem:
            outcome.problem(match.problem)
    for lab in [only_lab] if only_lab else directory.course.labs():
        for problem in copy_within_groups(directory, lab):
            outcome.problem(problem)
    try:
        apply_submission_times(directory, only_lab)
    except CourseError as error:  # An invalid deadlines.csv must not hide the report of what has been done.
        outcome.problem(str(error))


def discard(directory: Directory, upload: Upload, outcome: Outcome) -> None:
    """Set an upload's files aside, delete its grades, and keep it from being collected again."""
    session = directory.session
    session.merge(Discarded(upload.lab, upload.system, upload.number, upload.latest_fingerprint))
    outcome.append(f"{upload.lab}: discarded {upload.label}.")
    for owner in upload.owners:
        if submitted_entries(directory.course, owner, upload.lab):
            folder = set_aside(directory.course, owner, upload.lab)
            outcome.append(f"  The files of {owner} are in {folder.relative_to(directory.course.root)}.")
        delete_grades(directory, upload.lab, owner)
    directory.uploads.remove(upload)
    directory.submitter(upload).student = ""
    session.flush()
    session.delete(upload)
    for owner in upload.owners:
        remove_if_unused(directory, owner)
    session.commit()


def assign_holders(directory: Directory, lab: str, uploads: Sequence[Upload], matches: Mapping[Upload, Match]) -> None:
    """Give each new upload to its owners if nothing is in the way, and otherwise to a placeholder."""
    labs, index = directory.course.labs(), StudentIndex(directory)
    held = {owner for upload in directory.uploads if upload.lab == lab for owner in upload.owners}
    by_hand = set(submissions(directory.course.folder("submitted"), lab, labs, skip=held))
    occupied = held | by_hand | {submission.student_id for submission in submissions_of(directory.session, lab)}
    is_tidy = all(map(directory.is_listed, by_hand))  # An unlisted student's files may be an upload's earlier version.
    for upload in uploads:
        if is_tidy and matches[upload].owners and occupied.isdisjoint(matches[upload].owners):
            upload.owners = list(matches[upload].owners)
        else:
            # Files that were put into submitted/ by hand under such a name may be another student's.
            is_vague = is_generic(upload.name, labs) or len(index.by_name(upload.name)) > 1
            upload.owners = [placeholder_for(directory, upload, may_reuse=not is_vague)]


def placeholder_for(directory: Directory, upload: Upload, *, may_reuse: bool = True) -> str:
    """Find or create the unlisted student who holds an upload until its owner is known.

    Args:
        directory: The students and uploads.
        upload: The upload.
        may_reuse: Whether the student may already have files for the lab, which the upload is about to replace.
    """
    others = [other for other in directory.uploads if other.lab == upload.lab and other is not upload]
    occupied = {owner for other in others for owner in other.owners}
    lms_id = upload.number if upload.system == CANVAS else None

    def is_available(student_id: str) -> bool:
        student = directory.students.get(student_id)
        if directory.is_listed(student_id) or student_id in occupied or student_id in directory.listings:
            return False
        if student is not None and student.lms_user_id not in (None, "", lms_id):
            return False
        return may_reuse or not submitted_entries(directory.course, student_id, upload.lab)

    name = safe_id(upload.name)
    suffix = (
        "(unmatched)" if upload.number == upload.name else safe_id(upload.number).encode()[:20].decode(errors="ignore")
    )
    numbered = f"{name or 'Student'} {suffix}".strip()
    choices = [student.id for student in directory.students.values() if lms_id and student.lms_user_id == lms_id]
    choices += [numbered] if numbered in directory.students else []
    # Across labs, only the number tells namesakes apart, who must not share a feedback folder or free late days.
    for other in directory.uploads:
        if other.system == upload.system == BRIGHTSPACE and other.name == upload.name:
            if other.number == upload.number:
                choices += other.owners
            else:
                others.append(other)
    if name and not upload.is_anonymous and all(other.name.casefold() != upload.name.casefold() for other in others):
        choices.append(name)
    student_id = next(filter(is_available, [*choices, numbered]), None) or directory.unused_id(numbered)
    directory.add_student(student_id).lms_user_id = lms_id
    directory.submitter(upload)  # Without this row, the placeholder would count as a match once it is listed.
    return student_id


@contextmanager
def folder_errors() -> Iterator[None]:
    """Convert an `OSError` into a `FolderError` that says what to do."""
    try:
        yield
    except OSError as error:
        raise FolderError(
            f"{error.filename or 'A submission'} cannot be accessed ({error.strerror}). "
            "Check the permissions and the free disk space, and run the command again."
        ) from error


def _is_with_placeholder(directory: Directory, upload: Upload) -> bool:
    return len(upload.owners) == 1 and not directory.is_listed(directory.current_id(upload.owners[0]))


def _place(directory: Directory, upload: Upload, owners: Sequence[str], outcome: Outcome) -> None:
    """Give each of the owners a copy of an upload, and take it away from everyone else."""
    course, lab = directory.course, upload.lab
    leaving = [owner for owner in upload.owners if owner not in owners]
    joining = [owner for owner in owners if owner not in upload.owners]
    holder = next((owner for owner in upload.owners if submitted_entries(course, owner, lab)), None)
    moves = dict(zip(joining, leaving, strict=False))
    for target in joining:
        if holder and submitted_entries(course, target, lab):
            is_blocked = target in moves and submitted_entries(course, moves[target], lab)
            if is_blocked or not is_unrecorded_copy(directory, lab, holder, target):
                outcome.problem(_format_conflict(lab, holder, target))
                return
    for target in joining:  # The copies come first, so that a repeated command still finds their source.
        if holder and target not in moves and not submitted_entries(course, target, lab):
            copy_submission(course, lab, holder, target)
    for target, source in moves.items():
        move_submission(directory, lab, source, target)
    for former_member in leaving[len(moves) :]:
        set_aside(course, former_member, lab)
        delete_grades(directory, lab, former_member)
    previous, upload.owners = upload.owners, list(owners)
    for owner in previous:
        remove_if_unused(directory, owner)
    directory.session.commit()


def _merge_placeholders(directory: Directory, outcome: Outcome) -> None:
    """Move submissions that did not come from `collect`, such as folders made by hand, to their listed students."""
    course = directory.course
    labs, listed = course.labs(), {student.id for student in directory.listed()}
    folders = {student for lab in labs for student in submissions(course.folder("submitted"), lab, labs, skip=listed)}
    held = {(upload.lab, owner) for upload in directory.uploads for owner in upload.owners}
    if same := _same_students(directory, folders, {owner for _, owner in held}):
        folders = {student for lab in labs for student in submissions(course.folder("submitted"), lab, labs)}
    for source, target in same.items():
        if source.casefold() == target.casefold() and target not in folders and source in folders:
            # The folder keeps its name, because nbgrader's exchange would create it again and sends feedback to it.
            directory.change_id(target, source)
            source, target = target, source
        for lab in labs:
            has_files = bool(submitted_entries(course, source, lab))
            if (lab, source) in held or not (has_files or submissions_of(directory.session, lab, source)):
                continue
            if has_files and submitted_entries(course, target, lab):
                outcome.problem(_format_conflict(lab, source, target))
                continue
            move_submission(directory, lab, source, target)
            directory.session.commit()
            outcome.append(f"{lab}: moved the submission from {source} to {target}, who is the same student.")
        remove_if_unused(directory, source)
    directory.session.commit()


def _register_named_folders(directory: Directory, outcome: Outcome) -> None:
    """Record each folder that was made by hand under a student's full name as an upload, which can be confirmed."""
    course, index = directory.course, StudentLookup(directory)
    labs, listed = course.labs(), {student.id for student in directory.listed()}
    held = {(upload.lab, owner) for upload in directory.uploads for owner in upload.owners}
    for lab in labs:
        for name in submissions(course.folder("submitted"), lab, labs, skip=listed):
            if (lab, name) in held or " " not in name or not index.by_name(name):
                continue
            if earlier := directory.session.get(Upload, (lab, FOLDER, short_number(name))):
                outcome.problem(_format_conflict(lab, name, earlier.owners[0]))
                continue
            directory.uploads.append(Upload(lab, FOLDER, short_number(name), name, [name]))
            directory.session.add(directory.uploads[-1])
            directory.add_student(name)
            directory.submitter(directory.uploads[-1])


def _same_students(directory: Directory, folders: set[str], with_uploads: set[str]) -> dict[str, str]:
    """Map each placeholder to the only listed student who has its LMS ID, or its ID as login or address."""
    index: dict[tuple[str, str], set[str]] = defaultdict(set)
    for student in directory.listed():
        login, _ = directory.login_and_sis_id(student.id)
        for alias in (student.id, student.email or "", login):
            index["alias", alias.casefold()].add(student.id)
        index["lms", student.lms_user_id or ""].add(student.id)
    placeholders = sorted(name for name in {*directory.students, *folders} if not directory.is_listed(name))
    same = {}
    for name in placeholders:
        lms_id = directory.students[name].lms_user_id if name in directory.students else None
        if directory.is_listed(directory.current_id(name)):
            candidates = {directory.current_id(name)}
        elif lms_id:
            candidates = index["lms", lms_id]
        elif name in with_uploads:
            continue
        else:
            candidates = index["alias", name.casefold()]
        if len(candidates) == 1:
            (same[name],) = candidates
    return same


def _format_conflict(lab: str, source: str, target: str) -> str:
    return (
        f"{lab}: the submission of {source} belongs to {target}, who already has one. Move the one that should not "
        f"count out of submitted/, which discards its grades, and run `ds101 grade {lab_argument(lab)}`."
    )
