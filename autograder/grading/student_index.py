"""Look up listed students by the identifiers that appear in archives and groups files."""

from __future__ import annotations

from collections import defaultdict

from sqlalchemy import select

from autograder.grading.identity import Directory, Membership, full_name
from autograder.grading.names import loose_name_key, name_key


class StudentIndex:
    """The listed students by ID, login, email address, institutional ID and name."""

    def __init__(self, directory: Directory) -> None:
        self._directory = directory
        self._index: dict[tuple[str, str], set[str]] = defaultdict(set)
        for student in directory.listed():
            listing = directory.listings.get(student.id)
            login, sis_id = (listing.login, listing.sis_id) if listing else ("", "")
            keys = [("id", student.id), ("id", login), ("id", student.email), ("id", sis_id), ("login", login)]
            keys += [("email", student.email), ("lms", student.lms_user_id), ("name", name_key(full_name(student)))]
            for kind, value in keys:
                if value:
                    self._index[kind, value.casefold()].add(student.id)
        self._group_names = {name_key(name) for name in directory.session.scalars(select(Membership.group_name))}

    def by_identifier(self, text: str) -> set[str]:
        """Return the students who have this ID, login, email address or institutional ID."""
        return {text} if self._directory.is_listed(text) else self._get("id", text)

    def by_name(self, text: str) -> set[str]:
        """Return the students called "Ida Vogl" or "Vogl, Ida"."""
        last_name, _, first_name = text.partition(",")
        return self._get("name", name_key(first_name + last_name))

    def by_submitter(self, name: str, email: str, identifier: str) -> set[str]:
        """Return the students whom a submitter's email address and ID refer to. A name alone is not enough.

        Blackboard gives a username and no address. Gradescope's ID is whatever the instructor entered there, so it may
        be another student's ID in a different numbering, and it counts only if the name agrees.
        """
        if not email:
            return self._get("login", identifier) or self.by_identifier(identifier)
        students = self._directory.students
        holders = self.by_identifier(identifier) | self._get("lms", identifier)
        agreeing = (
            holder for holder in holders if loose_name_key(full_name(students[holder])) in ("", loose_name_key(name))
        )
        return self._get("email", email) or set(agreeing)

    def is_known(self, name: str, lab: str) -> bool:
        """Return whether a folder's name is that of a student or of one of a lab's groups."""
        groups = self._group_names.union(map(name_key, self._directory.declared_groups(lab) or ()))
        return bool(self.by_identifier(name) or self.by_name(name)) or name_key(name) in groups

    def _get(self, kind: str, value: str) -> set[str]:
        return set(self._index.get((kind, value.casefold()), ()))
