"""Work out which lab each Moodle grading worksheet is for."""

from collections import defaultdict
from dataclasses import replace

from sqlalchemy import select

from autograder.grading.gradebook.identity import Directory, Observation, Participant
from autograder.grading.parsing.archive_names import MOODLE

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
