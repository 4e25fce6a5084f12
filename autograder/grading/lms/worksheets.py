"""Work out which lab each Moodle grading worksheet is for."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace

from sqlalchemy import select, update

from autograder.grading.gradebook.identity import Directory, Observation, Participant, Upload
from autograder.grading.lms.cell_history import CellEvent
from autograder.grading.lms.class_lists import Person
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.parsing.names import name_key

UNKNOWN_LAB = "?"


def assign_worksheets(directory: Directory) -> None:
    """Assign each worksheet whose lab is unknown to the only lab that has the same numbers for the same people."""
    participants = directory.participants()
    sheets: dict[str, dict[str, Participant]] = defaultdict(dict)
    for (lab, number), row in participants.items():
        if lab.startswith(UNKNOWN_LAB):
            sheets[lab][number] = row
    for label, sheet in sheets.items():
        fits: dict[str, list[bool]] = defaultdict(list)
        for upload in directory.uploads:
            if upload.system == MOODLE and upload.number in sheet:
                fits[upload.lab].append(sheet[upload.number].fits(upload))
        for (lab, number), row in participants.items():  # A group's upload has no participant's number.
            if number in sheet and row.name and not lab.startswith(UNKNOWN_LAB):  # Anonymous rows have no name.
                fits[lab].append(sheet[number].student == row.student)
        labs = [lab for lab, results in fits.items() if 2 * sum(results) > len(results)]
        if len(labs) == 1:
            for row in sheet.values():
                directory.session.merge(replace(row, lab=labs[0]))
                directory.session.delete(row)
            for seen in directory.session.scalars(select(Observation).filter_by(lab=label)).all():
                directory.observe(replace(seen, lab=labs[0]))
                directory.session.delete(seen)
            directory.session.execute(update(CellEvent).filter_by(lab=label).values(lab=labs[0]))


def other_assignment(directory: Directory, lab: str, people: Sequence[Person]) -> str:
    """Return why a worksheet is not for this lab, or "". Moodle numbers the participants of each assignment afresh."""
    participants = directory.participants()
    names: dict[str, dict[str, str]] = defaultdict(dict)  # by lab and number
    numbered: list[Upload | Participant] = [upload for upload in directory.uploads if upload.system == MOODLE]
    for row in [*numbered, *participants.values()]:
        names[row.lab][row.number] = name_key(row.name)
    sheet, own = {person.participant: name_key(person.name) for person in people}, names.pop(lab, {})
    if sheet.items() & own.items():
        return ""
    for other, known in names.items():
        if other.startswith(UNKNOWN_LAB) or not sheet.items() & known.items():
            continue
        # The numbers are unique only within one Moodle site, so the submission times must not all disagree.
        rows = ((person.submitted, participants.get((other, person.participant))) for person in people)
        agreements = [time == row.submitted for time, row in rows if time and row and row.submitted]
        if any(agreements) or not agreements:
            return f"Its participant numbers are those of {other}, not {lab}."
    return f"Its students have other participant numbers in {lab}." if has_other_numbers(people, own) else ""


def has_other_numbers(people: Sequence[Person], names: Mapping[str, str]) -> bool:
    """Return whether a worksheet has mostly the people in `names`, which are by number, but none of the numbers."""
    shared = {name_key(person.name) for person in people} & set(map(name_key, names.values())) - {""}
    return all(person.participant not in names for person in people) and 2 * len(shared) > min(len(people), len(names))
