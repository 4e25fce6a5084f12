"""The grades that the facts of one lab imply, according to docs/instructors/.

A held grade is always allowed here. Other properties require that a hold has a cause, and that it can be cleared.
"""

from collections import defaultdict
from dataclasses import dataclass, field
from itertools import combinations, product
from typing import NamedTuple

from grade_histories.judgments import Judgment

DUE_DAY = 12
PERCENT_PER_DAY = 15
CHECKS = ("test-majority", "test-faults")
CHECK_POINTS = 4
WRITTEN = "why"
QUESTIONS = (*CHECKS, WRITTEN)
BLANK = "blank"
LAB_POINTS = 10
# The scores of both checks, by the student's code and then by the version of the tests. None is a held check.
SCORES = {
    "good": [(4, 4), (4, 4)],
    "edge": [(4, 4), (0, 4)],
    "half": [(4, 0), (4, 0)],
    "held": [(4, None), (4, None)],
    "zero": [(0, 0), (0, 0)],
}


class Work(NamedTuple):
    code: str
    answer: str

    def subject(self, question):
        """Return what a person's points belong to. If the answer cell is empty, the answer may be anywhere."""
        return self.answer if question == WRITTEN and self.answer != BLANK else self

    def automatic(self, question, tests):
        if question == WRITTEN:
            return 0 if self.answer == BLANK else None
        return SCORES[self.code][tests][CHECKS.index(question)]


class Upload(NamedTuple):
    day: int
    minute: int
    work: Work


class Lateness(NamedTuple):
    days: int  # the late days that work with any points uses
    percent: int  # the penalty that remains


@dataclass
class Policy:
    """The settings of one lab."""

    tests: int = 0  # the version of the hidden tests
    due: int = DUE_DAY
    percent_per_day: int = PERCENT_PER_DAY
    max_percent: int = 100
    extensions: dict[str, int] = field(default_factory=dict)
    caps: dict[str, int] = field(default_factory=dict)  # `max_late_days` by student, and under "" for the class
    statuses: dict[str, str] = field(default_factory=dict)
    excused_in_lms: frozenset[str] = frozenset()

    def facts(self, student):
        penalty = self.due_day(student), self.percent_per_day, self.max_percent
        return self.tests, penalty, self.caps.get(student, self.caps.get("")), self.is_excused(student)

    def due_day(self, student):
        return max(self.due, self.extensions.get(student, self.due))

    def is_excused(self, student):
        return self.statuses.get(student) == "excused" or student in self.excused_in_lms

    def is_exception(self, student):
        """Return whether the class's deadline may not apply to a student."""
        return student in self.extensions or self.is_excused(student)

    def is_withheld(self, student):
        return self.statuses.get(student) == "withheld"

    def usable_days(self, student, balance):
        return 0 if self.is_excused(student) else min(balance, self.caps.get(student, self.caps.get("", balance)))

    def last_day(self, student, balance):
        return self.due_day(student) + self.usable_days(student, balance)

    def lateness(self, student, upload, balance):
        days_late = max(0, upload.day - self.due_day(student))
        days = min(days_late, self.usable_days(student, balance))
        full, reduced = (min(self.max_percent, self.percent_per_day * late) for late in (days_late, days_late - days))
        return Lateness(days if reduced < full else 0, reduced)


class Version(NamedTuple):
    """Collected work, with one of the uploads whose time it may have."""

    work: Work
    upload: Upload


class Submission:
    """Everything that one student or group has uploaded for a lab, and what the staff has done with it."""

    def __init__(self):
        self.uploads = []
        self.collected = set()
        self.timed = set()  # the uploads whose time is certain
        self.timed_by_hand = set()  # the work whose time the instructor wrote, which no download replaces
        self.reported = set()  # the uploads whose time was in a worksheet, which does not say what the files were
        self.judgments = defaultdict(Judgment)  # by question and subject
        self.shown = None  # the work that graders see
        self.unseen = set()  # the work that has arrived since the last grading run

    def facts(self):
        """Return a value that changes whenever something happens that may change the grade."""
        judgments = [
            (key, judgment.points, judgment.automatic, judgment.is_disputed, dict(judgment.extra_credit))
            for key, judgment in self.judgments.items()
            if judgment.imported or judgment.was_in_formgrader
        ]
        return set(self.collected), set(self.timed), set(self.reported), judgments

    def repeats_work(self):
        return len({upload.work for upload in self.uploads}) < len(self.uploads)

    def judgment(self, question, work):
        return self.judgments[question, work.subject(question)]

    def collect(self, uploads):
        self.unseen |= {upload.work for upload in uploads} - {upload.work for upload in self.collected}
        self.collected |= set(uploads)

    def show(self, work, tests):
        """Record which work a grading run has put before the graders."""
        if self.shown and work in self.unseen:
            seen = {upload.work for upload in self.collected} - self.unseen
            for question in QUESTIONS:
                if all(work.subject(question) != other.subject(question) for other in seen):
                    self._succeed(question, work, work.automatic(question, tests))
        elif self.shown and work != self.shown:
            # A version that lost when it arrived may be shown for the first time, and is then held like new work.
            for question in CHECKS:
                if self.judgment(question, self.shown).holds_successor(work.automatic(question, tests), is_check=True):
                    self.judgment(question, work).may_be_flagged = True
        self.shown = work
        self.unseen = set()

    def _succeed(self, question, work, automatic):
        earlier = self.judgment(question, self.shown)
        if earlier.holds_successor(automatic, is_check=question in CHECKS):
            self.judgment(question, work).is_unconfirmed = True
            self.judgment(question, work).automatic = automatic

    def change_tests(self):
        for (question, subject), judgment in self.judgments.items():
            if question in CHECKS and subject.automatic(question, 0) != subject.automatic(question, 1):
                judgment.may_be_flagged = True

    def guesses(self, student, policy):
        """Return each set of lucky works. Their undecided questions earn points, and those of other works earn none."""
        works = {upload.work for upload in self.collected}
        undecided = [work for work in works if None in self.scores(student, policy, work)]
        return [set(lucky) for size in range(len(undecided) + 1) for lucky in combinations(undecided, size)]

    def guessed_points(self, student, policy, work, lucky_works, questions=QUESTIONS):
        guess = CHECK_POINTS if work in lucky_works else 0
        return sum(guess if score is None else score for score in self.scores(student, policy, work, questions))

    def scores(self, student, policy, work, questions=QUESTIONS):
        return [
            self.judgment(question, work).score(student, work.automatic(question, policy.tests))
            for question in questions
        ]

    def total(self, student, policy, version, balance):
        scores = self.scores(student, policy, version.work)
        percent = 0 if policy.is_excused(student) else policy.lateness(student, version.upload, balance).percent
        return None if None in scores else sum(scores) * (100 - percent) / 100

    def latest(self, student, policy, balance):
        """Yield each version that may count as the latest. One that the penalty reduces to zero replaces no other."""
        works = list(dict.fromkeys(upload.work for upload in sorted(self.collected, reverse=True)))
        for versions in product(*map(self._versions, works)):
            in_time = [
                version for version in versions if policy.lateness(student, version.upload, balance).percent < 100
            ]
            yield (in_time or versions)[0]
            if policy.is_excused(student):
                yield versions[0]

    def best(self, balances, policy, lucky_works):
        """Yield each version that may be the best one for the students who have these balances."""
        works = sorted({upload.work for upload in self.collected})
        for versions in product(*map(self._versions, works)):
            ranks = {version: self._rank(balances, policy, version, lucky_works) for version in versions}
            tied = [version for version in versions if ranks[version] == max(ranks.values())]
            if all(policy.lateness(name, tied[0].upload, balance).percent == 100 for name, balance in balances.items()):
                yield from tied  # None of them can earn anything, and none has to replace an earlier one.
            yield from self._later(tied, min(balances), policy)

    def _versions(self, work):
        """Return the work with each time that it may have.

        The same work keeps its earlier time. That is certain only if the earlier copy and its time were both collected.
        """
        copies = [upload for upload in self.uploads if upload.work == work]
        first_known = min((upload for upload in copies if upload in self.timed), default=copies[-1])
        return [Version(work, upload) for upload in copies if upload <= first_known]

    def _rank(self, balances, policy, version, lucky_works):
        points = days = percent = 0
        for student, balance in balances.items():
            lateness = policy.lateness(student, version.upload, balance)
            checks = self.guessed_points(student, policy, version.work, lucky_works, CHECKS)
            points += checks * (100 - lateness.percent) / 100
            days += lateness.days
            percent += lateness.percent
        return round(points, 2), -days, -percent

    def _later(self, tied, student, policy):
        """Return the versions that may win a tie."""
        # An undecided check that could only lead to a tie does not hold the grade.
        decided = [version for version in tied if None not in self.scores(student, policy, version.work, CHECKS)]
        tied = decided or tied
        flagged = {subject for (_, subject), judgment in self.judgments.items() if judgment.may_be_flagged}
        certain = [version for version in tied if version.work not in flagged]

        def last_copy(version):
            return max(upload for upload in self.collected if upload.work == version.work)

        def first_copy(version):
            return min(upload for upload in self.collected if upload.work == version.work)

        # The manual does not say which copy of the same work counts as the later version.
        return [max(versions, key=key) for versions in (tied, certain or tied) for key in (last_copy, first_copy)]
