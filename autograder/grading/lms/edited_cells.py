"""Keep an export from replacing a value that ds101 did not send to the LMS."""

import re
import shlex
from collections.abc import Collection, Mapping, Sequence

from nbgrader.api import Assignment
from sqlalchemy import select

from autograder.grading.course import Course, CourseError, short_name
from autograder.grading.gradebook.database import EXPORTED, MISSING_WORK, graded_before
from autograder.grading.gradebook.identity import Directory, open_directory
from autograder.grading.gradebook.student_lookup import StudentLookup
from autograder.grading.lms.cell_history import RELEASED, SENT, SHOWN, CellEvent, CellHistory
from autograder.grading.lms.class_lists import EXCUSED, NUMBER
from autograder.grading.lms.lms_tables import CANVAS_EXCUSAL, Grades, LabGrade, final_cells
from autograder.grading.lms.placement import Outcome
from autograder.grading.parsing.archive_names import CANVAS, MOODLE
from autograder.grading.submissions.finality import Term

EVERYONE = "all"


def without_edited_cells(
    directory: Directory,
    grades: Grades,
    system: str,
    outcome: Outcome,
    replace: Collection[str],
    options: Sequence[str],
) -> Grades:
    """Return the grades that replace nobody's entry in the LMS, and record them as sent.

    Args:
        directory: The students.
        grades: The grades, on the scale of the LMS.
        system: The LMS.
        outcome: Receives a message about each student who is skipped.
        replace: The students whose present cells may be replaced, or `EVERYONE`.
        options: The options that repeat this export.

    Raises:
        CourseError: `replace` names an unknown student.
    """
    released = _students(directory, grades, replace)
    excusal = CANVAS_EXCUSAL if system == CANVAS else ""
    histories = {lab: CellHistory(directory, lab, system) for lab in grades}
    remaining = {lab: dict(by_student) for lab, by_student in grades.items()}
    for lab, history in histories.items():
        _begin(history)
        command = ["ds101", "export", short_name(lab), *options, "--replace"]
        for student, cell in _edited(history, grades[lab], excusal).items():
            if student in released:
                history.add(student, RELEASED, cell)
                continue
            value = remaining[lab].pop(student).cell(excusal)
            is_zero = system != MOODLE and _shows(cell, "0", min_places=2)
            hint = f" The zero may be {system}'s automatic grade for missing work." if is_zero else ""
            outcome.append(
                f"Skipped in {lab}: {student} has {cell} in {system}, but {value} in ds101.{hint} "
                f"To replace it, run `{shlex.join([*command, student])}`."
            )
        if (skipped := len(grades[lab]) - len(remaining[lab])) > 1:
            outcome.append(f"To replace all {skipped}, run `{shlex.join([*command, EVERYONE])}`.")
    labs, rows = final_cells(remaining, Outcome(), excusal)
    for student, row in rows.items():
        for lab, value in zip(labs, row, strict=True):
            if value != histories[lab].newest(student, SENT):
                histories[lab].add(student, SENT, value, float(grades[lab][student].maximum or 0))
    return remaining


def _students(directory: Directory, grades: Grades, names: Collection[str]) -> set[str]:
    """Return the students whom `--replace` names."""
    lookup, graded = StudentLookup(directory), set[str]().union(*grades.values())
    students = graded if EVERYONE in names else set()
    for name in sorted(set(names) - {EVERYONE}):
        matches = {name} & graded or lookup.by_identifier(name)
        if len(matches) != 1:
            raise CourseError(f"{name!r} is not the ID of a student. Give --replace an ID, or the word {EVERYONE}.")
        students |= matches
    return students


def _edited(history: CellHistory, grades: Mapping[str, LabGrade], excusal: str) -> dict[str, str]:
    """Return the cells that these grades would change, and whose values are not from ds101."""
    cells = {student: cell for student in sorted(grades) if (cell := history.newest(student, SHOWN))}
    # Only Moodle can round a whole column to integers. Elsewhere, a 9 in place of 8.6 is a grader's decision.
    min_places = 0 if history.system == MOODLE and not re.search(r"[.,]", "".join(cells.values())) else 1
    edited = {}
    for student, cell in cells.items():
        value, maximum = grades[student].cell(excusal), float(grades[student].maximum or 0)
        is_unchanged = not value or _shows(cell, value, min_places, maximum)
        if not (is_unchanged or _is_replaceable(history.events[student], min_places, maximum)):
            edited[student] = cell
    return edited


def _is_replaceable(events: list[CellEvent], min_places: int, maximum: float) -> bool:
    """Return whether the newest imported value of a cell was sent by ds101 or released by the instructor.

    Once the LMS has shown a sent value, the earlier ones are gone from it. If one returns, a person has put it back.
    The same holds for a released value once the LMS has shown any other.
    """

    def is_shown(cell: str, event: CellEvent) -> bool:
        return _shows(cell, event.text, min_places, event.maximum or maximum, maximum)

    cell, own = "", list[CellEvent]()
    for event in events:
        if event.kind == SHOWN:
            cell = event.text
            position = next((index for index, earlier in enumerate(own) if is_shown(cell, earlier)), 0)
            own = [earlier for earlier in own[position:] if earlier.kind == SENT or is_shown(cell, earlier)]
        else:
            own.insert(0 if event.kind == RELEASED else len(own), event)
    return any(is_shown(cell, event) for event in own)


def _shows(cell: str, value: str, min_places: int, out_of: float = 0, maximum: float = 0) -> bool:
    """Return whether a cell shows a value, which the LMS may have rounded, or rescaled from `out_of` to `maximum`.

    >>> [_shows(cell, "6.67", 1, 10, 20) for cell in ("6,7", "6.670", "13.34", "66.70 %", "6.70", "7", "B")]
    [True, True, True, True, False, False, False]
    """
    shown, sent = NUMBER.fullmatch(cell), NUMBER.fullmatch(value)
    if not (shown and sent):
        return cell == value or {cell.casefold(), value.casefold()} <= set(EXCUSED)
    points, target = _number(sent), 100 if shown["percent"] else maximum
    candidates = [] if bool(shown["percent"]) != bool(sent["percent"]) else [points]
    if out_of and target and not sent["percent"]:
        candidates.append(points * target / out_of)
    places = min(max(len(shown["decimals"] or ""), min_places), 2)
    return any(abs(_number(shown) - candidate) <= 0.5001 * 10**-places for candidate in candidates)


def _number(match: re.Match[str]) -> float:
    return float(f"{re.sub(r'[^-0-9]', '', match['whole'])}.{match['decimals'] or 0}")


def adopt_earlier_grades(course: Course, system: str) -> None:
    """Count the final grades and zeros of a release up to 2.1 as sent, before a regrade replaces them.

    Such a release recorded no zeros, and recorded its exports only in a course with free late days.
    """
    with open_directory(course) as directory:
        begun = set(directory.session.scalars(select(CellEvent.lab).filter_by(system=system, student="")))
        earlier = {lab: graded_before(directory.session, lab, (2, 2, 0)) for lab in set(course.labs()) - begun}
    for lab in filter(earlier.get, earlier):
        standings = Term(course).grades(lab).items()
        finals = [(name, standing.final) for name, standing in standings if standing.is_final and name in earlier[lab]]
        with open_directory(course) as directory:
            zeros = directory.session.scalars(select(MISSING_WORK.c.student).filter_by(lab=lab))
            _begin(CellHistory(directory, lab, system), [*((student, 0.0) for student in zeros), *finals])


def _begin(history: CellHistory, finals: Sequence[tuple[str, float]] = ()) -> None:
    """Start a lab's history, once, with the grades that a release up to 2.1 has sent."""
    if history.events[""]:
        return
    history.add("", SENT, "")  # Only once, because later exports fill EXPORTED even with the grades that they skip.
    directory, lab = history.directory, history.lab
    query = select(EXPORTED.c.student, EXPORTED.c.final).filter_by(lab=lab, is_in_lms=True)
    maximum = directory.session.scalar(select(Assignment.max_score).where(Assignment.name == lab))
    for student, final in [*directory.session.execute(query), *finals]:
        history.add(directory.current_id(student), SENT, f"{final:.2f}", maximum or 0)
