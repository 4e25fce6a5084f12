"""The rules for a term of several labs, which share each student's late days.

There are two kinds of doubt. A **scenario** is one way in which the undecided scores may turn out, and a final grade
must be right in all of them. Within a scenario, the manual may allow several outcomes, and the grader may pick any.
Times are not in doubt here: the model knows the true ones, so a grader that guesses a time is soon wrong.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from grade_histories.cells import Column
from grade_histories.model import LAB_POINTS, Policy, Submission, Upload, Work


class Outcome(NamedTuple):
    total: float | None  # None if the grade must be held
    work: Work | None  # None for missing work
    days: int  # the late days that the lab uses
    left: int  # the late days that remain after the lab


@dataclass(eq=False)
class Lab:
    name: str
    submissions: dict[str, Submission]
    policy: Policy = field(default_factory=Policy)
    members: tuple[str, ...] = ()  # the members of the only group, of whom the first one uploads
    has_zeros: bool = False  # whether `zero-missing` has run
    column: Column = field(default_factory=Column)
    unmarked: set[Upload] = field(default_factory=set)  # the uploads that Canvas does not mark, however late they are

    def group_of(self, student):
        return self.members if student in self.members else (student,)

    def may_look_all_late(self):
        """Return whether several uploads without an extension are late, and none is known to be on time."""
        students = [student for student in self.submissions if self.policy.due_day(student) == self.policy.due]
        own = set(map(self.submission_of, students))
        late = [submission for submission in own if any(upload.day > self.policy.due for upload in submission.uploads)]
        timed = [upload for submission in own for upload in submission.timed]
        return len(late) > 1 and all(upload.day > self.policy.due for upload in timed)

    def submission_of(self, student):
        return self.submissions[self.group_of(student)[0]]


@dataclass
class Term:
    lms: str = ""
    rule: str = "latest"
    late_days: int = 0
    maximum: int = LAB_POINTS  # of each lab in the LMS
    labs: list[Lab] = field(default_factory=list)
    day: int = 9
    minute: int = 0
    gradebooks: list = field(default_factory=list)  # the downloads that have been imported

    @property
    def now(self):
        return self.day, self.minute

    @property
    def gradebook_system(self):
        return "canvas" if self.lms == "exchange" else self.lms

    def ordered_labs(self):
        return sorted(self.labs, key=lambda lab: (lab.policy.due, lab.name))

    def outcomes(self, lab, student):
        """Return the allowed outcomes of a student's lab in each scenario."""
        return {
            frozenset(
                outcome for balances in scenario for outcome in self._outcomes(lab, student, balances, lucky_works)
            )
            for scenario in self._balances_before(lab, student)
            for lucky_works in lab.submission_of(student).guesses(student, lab.policy)
        }

    def possible_balances(self, lab, student):
        return {balances[student] for scenario in self._balances_before(lab, student) for balances in scenario}

    def students_with_time(self, lab):
        """Return the students who can certainly still submit without a penalty."""
        students = [student for student in lab.submissions if not lab.policy.is_excused(student)]
        balances = {student: min(self.possible_balances(lab, student)) for student in students}
        return [student for student in students if self.day <= lab.policy.last_day(student, balances[student])]

    def is_over(self, lab):
        """Return whether nobody could still have time, however few late days the other labs have used."""
        return all(self.day > lab.policy.last_day(student, self.late_days) for student in lab.submissions)

    def facts(self, lab, student):
        """Return a value that changes whenever something happens in one lab that may change a student's grade."""
        policies = [lab.policy.facts(member) for member in lab.group_of(student)]
        return lab.submission_of(student).facts(), self.rule, policies

    def facts_behind_balance(self, lab, student):
        earlier_labs = self._labs_before(lab) if self.late_days else []
        return self.late_days, [self.facts(earlier, name) for earlier in earlier_labs for name in self._circle(student)]

    def _labs_before(self, lab):
        labs = self.ordered_labs()
        return labs[: labs.index(lab)]

    def _circle(self, student):
        """Return the students whose balances may decide which of a student's versions count."""
        return {member for lab in self.labs for member in lab.group_of(student)}

    def _balances_before(self, lab, student):
        circle = self._circle(student)
        scenarios = {frozenset([frozendict.fromkeys(circle, self.late_days)])}
        for earlier in self._labs_before(lab):
            for uploader in {earlier.group_of(member)[0] for member in circle}:
                scenarios = {
                    frozenset(
                        after for before in scenario for _, after in self._spend(earlier, uploader, before, lucky_works)
                    )
                    for scenario in scenarios
                    for lucky_works in earlier.submission_of(uploader).guesses(uploader, earlier.policy)
                }
        return scenarios

    def _outcomes(self, lab, student, balances, lucky_works):
        for version, after in self._spend(lab, student, balances, lucky_works):
            days = balances[student] - after[student]
            if version:
                total = lab.submission_of(student).total(student, lab.policy, version, balances[student])
            else:
                total = 0 if lab.has_zeros and self._is_missing(lab, student, balances) else None
            yield Outcome(total, version and version.work, days, after[student])

    def _spend(self, lab, student, balances, lucky_works):
        """Yield each version that may count, with the balances that it leaves."""
        submission, policy = lab.submission_of(student), lab.policy
        if not submission.collected:
            yield None, balances
            return
        if self.rule == "latest":
            # The manual does not say whose penalty decides for a group.
            group = lab.group_of(student)
            versions = {version for member in group for version in submission.latest(member, policy, balances[member])}
        else:
            # Without late days, the manual does not say whose deadline decides for a group.
            group = lab.group_of(student)
            voters = [member for member in group if not policy.is_excused(member)] or group
            electorates = [voters] if self.late_days else [group, *([member] for member in group)]
            versions = {
                version
                for voters in electorates
                for version in submission.best({name: balances[name] for name in voters}, policy, lucky_works)
            }
        for version in versions:
            after = {
                member: balances[member] - policy.lateness(member, version.upload, balances[member]).days
                for member in lab.group_of(student)
                if submission.guessed_points(member, policy, version.work, lucky_works)
            }
            yield version, balances | after

    def _is_missing(self, lab, student, balances):
        policy = lab.policy
        last_days = [policy.last_day(name, balances[name]) for name in lab.group_of(student)]
        return not policy.is_excused(student) and self.day > max(last_days)
