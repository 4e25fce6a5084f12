"""Look up listed students by the identifiers and names that instructors write in their files."""

import re
from collections import defaultdict

from autograder.grading.gradebook.identity import Directory, full_name
from autograder.grading.parsing.names import name_key


class StudentLookup:
    """The listed students by ID, login, email address, institutional ID and name."""

    def __init__(self, directory: Directory) -> None:
        self._directory = directory
        self._index: dict[tuple[str, str], set[str]] = defaultdict(set)
        for student in directory.listed():
            login, sis_id = directory.login_and_sis_id(student.id)
            keys = [("id", student.id), ("id", login), ("id", student.email), ("id", sis_id), ("login", login)]
            keys += [("email", student.email), ("lms", student.lms_user_id), ("name", name_key(full_name(student)))]
            for kind, value in keys:
                if value:
                    self._index[kind, value.casefold()].add(student.id)

    def find(self, text: str) -> set[str]:
        """Return the students whom a cell may mean. A spreadsheet may have appended ".0" to a numeric ID."""
        return self.by_identifier(text) or self.by_name(text) or self.by_identifier(re.sub(r"(?<=\d)\.0$", "", text))

    def by_identifier(self, text: str) -> set[str]:
        """Return the students who have this ID, login, email address or institutional ID."""
        return {text} if self._directory.is_listed(text) else self._get("id", text)

    def by_name(self, text: str) -> set[str]:
        """Return the students called "Ida Vogl" or "Vogl, Ida"."""
        last_name, _, first_name = text.partition(",")
        return self._get("name", name_key(first_name + last_name))

    def _get(self, kind: str, value: str) -> set[str]:
        return set(self._index.get((kind, value.casefold()), ()))
