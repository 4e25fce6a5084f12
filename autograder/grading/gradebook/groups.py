"""Determine which students worked together on a lab, whichever source that information came from."""

from collections import defaultdict
from collections.abc import Iterable

from autograder.grading.course import Course
from autograder.grading.gradebook.identity import Directory, full_name, open_directory
from autograder.grading.parsing.archive_names import MOODLE
from autograder.grading.parsing.names import name_key

Partners = dict[str, tuple[str, ...]]  # For each member of a group, all of its members in sorted order.


def read_partners(course: Course, lab: str) -> Partners:
    """Return the members of each student's group. Students who work alone are omitted."""
    with open_directory(course) as directory:
        return partners_in(directory, lab)


def partners_in(directory: Directory, lab: str) -> Partners:
    """Combine the groups file, the uploads that have several owners, and the copies in older Moodle archives."""
    groups = list((directory.declared_groups(lab) or {}).values())
    copies: dict[tuple[str, str], list[str]] = defaultdict(list)
    for upload in (upload for upload in directory.uploads if upload.lab == lab):
        groups.append(upload.owners)
        if upload.system == MOODLE and "-" in upload.name and len(upload.owners) == 1:
            student = directory.students.get(upload.owners[0])
            name = name_key(full_name(student) if student else "") or name_key(upload.name.rpartition("-")[2])
            if group := name_key(upload.name).removesuffix(name):
                copies[group, upload.latest_fingerprint] += upload.owners
    partners: Partners = {}
    for members in (*groups, *copies.values()):
        merged = tuple(sorted({partner for member in members for partner in partners.get(member, (member,))}))
        if len(merged) > 1:
            partners.update(dict.fromkeys(merged, merged))
    return partners


def with_partners(students: Iterable[str], partners: Partners) -> set[str]:
    """Return these students and the other members of their groups."""
    return {partner for student in students for partner in partners.get(student, (student,))}
