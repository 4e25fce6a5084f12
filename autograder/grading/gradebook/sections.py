"""Find the students to whom each section's deadline applies."""

import re
from collections import defaultdict

from sqlalchemy import select

from autograder.grading.gradebook.deadlines import FILE, DeadlineRule, Deadlines
from autograder.grading.gradebook.identity import Directory, FormerSection, ListEntry

SEPARATOR = r"(?:,? and |, ?|; ?)"  # Canvas writes "A and B" or "A, B, and C" for a student in several sections.
NO_SECTIONS = "Write a table with the columns id and section, and pass it to `ds101 collect` like a gradebook."


def section_rules(
    directory: Directory, deadlines: Deadlines
) -> tuple[dict[tuple[str, str], DeadlineRule], dict[tuple[str, str], str]]:
    """Return the rule by lab and student, and an error by lab and section for each section that has no students.

    A student who is in several sections gets the latest deadline, as in Canvas.
    """
    entries = directory.session.scalars(select(ListEntry).order_by(ListEntry.list_number))
    current = {directory.current_id(entry.student): entry.section for entry in entries}
    members: dict[tuple[str, str], set[str]] = defaultdict(set)  # by lab, or "" for all labs, and the list's text
    for student, text in current.items():
        members["", text].add(student)
    moves = directory.session.scalars(select(FormerSection))
    former = {(row.lab, directory.current_id(row.student)): row.section for row in moves}
    for (lab, student), text in former.items():
        members[lab, text].add(student)
    rules: dict[tuple[str, str], DeadlineRule] = {}
    errors = {}
    for (lab, section), rule in sorted(deadlines.sections.items(), key=lambda item: item[1].due):
        pattern = re.compile(rf"(?:^|{SEPARATOR}){re.escape(section)}(?:$|{SEPARATOR})", re.IGNORECASE)
        found = [key for key in members if key[0] in ("", lab) and pattern.search(" ".join(key[1].split()))]
        for key in found:
            rules |= {(lab, student): rule for student in members[key] if key[0] or (lab, student) not in former}
        if not found:
            known = ", ".join(f'"{text}"' for text in sorted(set(current.values()) - {""}))
            advice = f"Its sections are {known}." if known else NO_SECTIONS
            errors[lab, section] = f'{FILE} has a row for "{section}", but the class list has no such section. {advice}'
    return rules, errors
