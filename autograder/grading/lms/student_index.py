"""Look up listed students by the identifiers that appear in archives and groups files."""

from collections import defaultdict
from collections.abc import Container, Iterable
from typing import NamedTuple

from sqlalchemy import delete, select

from autograder.grading.gradebook.identity import Directory, GitHubAccount, Membership, NamedAccount, full_name
from autograder.grading.gradebook.student_lookup import StudentLookup
from autograder.grading.lms.repository_names import assignments_in, readings, repository_of
from autograder.grading.parsing.names import loose_name_key, name_key


class RepositoryOwners(NamedTuple):
    """The students whose repository has a certain name or, if that is unclear, those who appear in the name."""

    owners: frozenset[str]
    candidates: frozenset[str]


class StudentIndex(StudentLookup):
    """The listed students by ID, login, email address, institutional ID, GitHub username and name."""

    def __init__(self, directory: Directory) -> None:
        super().__init__(directory)
        self._accounts = {
            account.username: account.student
            for account in directory.session.scalars(select(GitHubAccount))
            if directory.is_listed(account.student)
        }
        self._with_accounts = set(self._accounts.values())
        usernames = directory.session.scalars(select(NamedAccount.username))
        self.linked_by_name = {self._accounts[username] for username in usernames if username in self._accounts}
        self._memberships = directory.session.scalars(select(Membership)).all()
        self._group_names = {name_key(row.group_name) for row in self._memberships}
        self._groups: dict[str, dict[str, list[frozenset[str]]]] = {}

    def by_lms_id(self, text: str) -> set[str]:
        """Return the students who have this ID in the LMS."""
        return self._get("lms", text)

    def record_link(self, username: str, identifier: str) -> None:
        """Record whether a roster links a GitHub username to a student only by name, unless the link is known."""
        session = self._directory.session
        is_key = self.by_identifier(identifier) or self.by_lms_id(identifier)
        students = set() if is_key else self.by_name(identifier) - self.by_identifier(username)
        if not students:
            session.execute(delete(NamedAccount).filter_by(username=username))
        elif self._accounts.get(username) not in students:
            session.merge(NamedAccount(username))

    def by_folder(self, name: str) -> set[str]:
        """Return the students who have a folder's name as an identifier or as their GitHub username."""
        account = self._accounts.get(name.casefold())
        return self.by_identifier(name) | ({account} if account else set())

    def by_repository(self, name: str, lab: str, assignments: Container[str] = ()) -> RepositoryOwners:
        """Find the student or team in a name such as ``lab01-ivogl-main``.

        Args:
            name: The name of a folder or a zip file.
            lab: The full name of the lab.
            assignments: Names that are known to be those of assignments, from `shared_assignments`.
        """
        certain, candidates = set[frozenset[str]](), set[str]()
        prefixes = assignments_in(name, lab, assignments)
        for assignment, owner, rest in readings(name):
            owners = self._owners(owner, lab)
            candidates.update(self.by_identifier(owner), *owners)
            if not rest and assignment in prefixes:
                certain.update(owners)
        candidates |= self.by_folder(repository_of(name))
        return RepositoryOwners(certain.pop() if len(certain) == 1 else frozenset(), frozenset(candidates))

    def shared_assignments(self, names: Iterable[str], lab: str) -> set[str]:
        """Return each prefix that is followed by different students in different names."""
        owners: dict[str, set[frozenset[str]]] = defaultdict(set)
        for name in names:
            found: dict[str, list[frozenset[str]]] = defaultdict(list)
            for reading in (reading for reading in readings(name) if not reading.rest):
                found[reading.assignment] += self._owners(reading.owner, lab)
            for assignment, students in found.items():
                owners[assignment].update(students[:1])
        return {assignment for assignment, students in owners.items() if len(students) > 1}

    def by_identifier_and_name(self, text: str) -> set[str]:
        """Return the students in a text such as "ivogl Ida Vogl", whose name must agree if it is known."""
        words, students = text.split(), set()
        for position, word in enumerate(words):
            name = loose_name_key("".join(words[:position] + words[position + 1 :]))
            for student_id in self.by_identifier(word.strip("(),")):
                listed_name = loose_name_key(full_name(self._directory.students[student_id]))
                # A capitalized word is a name, and a short number is a group's, even if it is also someone's ID.
                is_clearly_id = len(word) > 2 and (word.islower() or any(map(str.isdigit, word)))
                is_confirmed = name == listed_name if listed_name else is_clearly_id and position == 0
                if is_confirmed:
                    students.add(student_id)
        return students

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

    def is_known(self, name: str, lab: str, assignments: Container[str] = ()) -> bool:
        """Return whether a folder's name is that of a student, of one of a lab's groups, or of their repository."""
        is_group = name_key(name) in self._group_names or name_key(name) in self._groups_of(lab)
        return is_group or bool(
            self.by_folder(name) or self.by_name(name) or self.by_repository(name, lab, assignments).owners
        )

    def _owners(self, name: str, lab: str) -> list[frozenset[str]]:
        """Return each student or team that has this name on GitHub. An ID stands in for a username that is unknown."""
        account = self._accounts.get(name)
        students = {account} if account else self.by_identifier(name) - self._with_accounts
        return [*(frozenset([student]) for student in students), *self._groups_of(lab).get(name_key(name), ())]

    def _groups_of(self, lab: str) -> dict[str, list[frozenset[str]]]:
        """Return the members of a lab's groups by `name_key`, which several groups may share."""
        if lab not in self._groups:
            scope = lab if any(row.lab == lab for row in self._memberships) else ""
            listed: dict[str, list[str]] = defaultdict(list)
            for row in self._memberships:
                if row.lab == scope and self._directory.is_listed(row.student):
                    listed[row.group_name].append(row.student)
            self._groups[lab] = defaultdict(list)
            for name, members in (self._directory.declared_groups(lab) or listed).items():
                self._groups[lab][name_key(name)].append(frozenset(members))
        return self._groups[lab]
