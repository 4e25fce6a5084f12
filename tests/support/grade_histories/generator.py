"""Generate a term's routine for one lab or several, with surprises in between.

Each history uses a few kinds of surprise often. This is swarm testing, and it finds more than using all kinds rarely.
"""

from random import Random

from grade_histories.assignment import LABS
from grade_histories.cells import EXCUSALS
from grade_histories.lms_files import STUDENTS
from grade_histories.model import BLANK, CHECKS, QUESTIONS, SCORES, WRITTEN

# Moodle comes twice, because its times and its files arrive separately.
SYSTEMS = ("moodle", "brightspace", "canvas", "moodle", "blackboard", "exchange")
DAYS = (10, 11, 12, 13, 14, 16)
MEMBERS = STUDENTS[-2:]
GRADERS = ("ann", "ben")
LEVELS = ("high", "low")
KINDS_PER_HISTORY = 3
# The deadlines of `LABS`. Often, the names suggest the wrong order, or they must break a tie.
DUE_DAYS = ((11, 12, 13), (12, 13, 11), (11, 12, 11), (12, 12, 12), (12, 11, 13))


def generate(seed):
    """Return the steps of a history with one lab. Consecutive seeds take turns with the systems."""
    return list(_Generator(Random(seed), SYSTEMS[seed % len(SYSTEMS)]).steps())


def generate_term(seed):
    """Return the steps of a history with several labs, late days and statuses."""
    return list(_TermGenerator(Random(seed), SYSTEMS[seed % len(SYSTEMS)]).steps())


class _Generator:
    def __init__(self, random, lms):
        self.random = random
        self.pick = self.random.choice
        self.lms = lms
        self.rule = self.pick(["latest", "best"])
        self.grouping = self.pick(["", "group", "team"])
        self.uploaders = STUDENTS[:-1] if self.grouping else STUDENTS
        self.works = {student: [] for student in self.uploaders}
        self.days = []
        self.tabs = []
        self.tests = 0
        self.is_grouped = bool(self.grouping)
        self.kinds = self.random.sample(self._possible_kinds(), KINDS_PER_HISTORY)
        self.manner = self.pick(["", "", "twice", "kill", "fail"])

    def _possible_kinds(self):
        kinds = [self.extensions, self.policy, self.policy, self.changed_tests, self.regrade, self.regrade_requests]
        kinds += [self.two_graders, self.old_files, self.edits, self.extra_credit, self.outputs]
        kinds += [self.open_tabs, self.round_trip, self.round_trip, self.cutoff, self.early_feedback, self.mistakes]
        kinds += [self.unmarked_upload] * (self.lms == "canvas")
        kinds += [self.old_download] * (self.lms != "exchange")
        kinds += [self.old_download, self.lone_file, self.rush, self.rush] * (self.lms == "moodle")
        kinds += [self.group_edits] * bool(self.grouping)
        kinds += [self.regroup] * (self.grouping == "group") * 2
        return kinds

    def steps(self):
        yield f"course {self.lms} {self.rule}"
        if self.grouping:
            yield f"{self.grouping} {' '.join(MEMBERS)}"
        if self.round_trip in self.kinds:
            yield f"out_of {self.pick([10, 7, 100])}"
        care = self.pick([0.7, 0.95])
        for day in sorted(self.random.sample(DAYS, self.pick([2, 3, 3]))):
            self.days.append(day)
            yield from self._uploads(day)
            for step in self._routine():
                if self._chance(care):
                    yield self._run(step)
                yield from self._surprise(0.35)
            yield "export"
            yield from self._surprise(0.7)  # No export sees this one before the next uploads arrive.
        for kind in self.random.sample(self.kinds, 2):
            yield from kind()
            yield from self.pick([[], ["grade"], ["grade"]])
            yield "export"
        yield "settle"
        if self.outputs in self.kinds:
            yield "feedback"

    def short_round(self, day):
        """Yield one day's steps for a lab that is one of several. They often stop before the lab is finished."""
        self.days.append(day)
        yield from self._uploads(day)
        if self._chance(0.5):  # Work without any points uses no late days, and is otherwise rare.
            yield f"upload {self.pick(self.uploaders)} zero {BLANK} {day}"
        routine = self._routine()
        for step in routine[: self.pick([None, None, None, -1, self.random.randrange(1, len(routine))])]:
            yield self._run(step)
        yield from self._surprise(0.3)

    def _surprise(self, probability):
        if self._chance(probability):
            yield from self.pick(self.kinds)()

    def _uploads(self, day):
        for student in self.uploaders:
            for _ in range(self.pick([0, 1, 1, 1, 1, 2])):
                yield self._upload(student, day)
        if self._chance(0.3):
            yield f"wait {day + 1}"

    def _upload(self, student, day):
        works = self.works[student]
        works.append(self._next_work(works))
        return f"upload {student} {' '.join(works[-1])} {day}"

    def _next_work(self, works):
        """Favor work that repeats all or a part of earlier work, because that is what grades and times belong to."""
        code = self.pick([*SCORES, "half", "held"])
        answer = self.pick(["a", "a", "b", "b", BLANK])
        if not works:
            return code, answer
        earlier = self.pick(works)
        return self.pick([works[0], (earlier[0], answer), (code, earlier[1]), (code, answer)])

    def _routine(self):
        downloads = self.random.sample(["collect", "worksheet"], 2) if self.lms == "moodle" else ["collect"]
        if self.lms == "moodle" and self._chance(0.5):
            downloads = ["together"]
        times = ["times", "grade"] if self.lms == "canvas" and self.days[-1] > 12 and self._chance(0.7) else []
        return [*downloads, "grade", *times, f"mark ann {self.pick(LEVELS)}"]

    def _run(self, step):
        """Sometimes repeat or interrupt a step's command."""
        if not self.manner or step == "times" or not self._chance(0.3):
            return step
        if self.manner == "twice":
            return f"twice {step}"
        return f"{self.manner} {self.random.randrange(100)} {step}"

    def _chance(self, probability):
        return self.random.random() < probability

    def _students(self):
        return self.random.sample(STUDENTS, 3)

    # The kinds of surprise

    def extensions(self):
        # The manual does not say which version counts for a group if its members' deadlines make different ones best.
        may_be_best = self.rule == "best" or self.policy in self.kinds
        for student in self._students():
            together = student in MEMBERS and self.grouping and may_be_best
            yield f"extend {'+'.join(MEMBERS) if together else student} {self.pick([12, 14, 16])}"

    def policy(self):
        self.rule = "best" if self.rule == "latest" else "latest"
        yield f"policy {self.rule}"

    def changed_tests(self):
        self.tests = 1 - self.tests
        yield f"tests {self.tests}"

    def regrade(self):
        options = ["--force", f"--student {self.pick(STUDENTS)}", f"--force --question {self.pick(CHECKS)}"]
        yield self._run(f"grade {self.pick(options)}")

    def regrade_requests(self):
        for student in self._students()[:2]:
            question = self.pick([*QUESTIONS, CHECKS[1]])
            option = self.pick(["", " --overwrite"])
            yield self._run(f"override {self.pick(GRADERS)} {student} {question} {self._points(question)}{option}")

    def two_graders(self):
        for grader in GRADERS:
            yield f"save {grader} {self.pick(LEVELS)}"
        for files in self.pick([["0 1"], ["0", "1"], ["1", "0"], ["1", "0 --overwrite"], ["0 1", "1 --overwrite"]]):
            yield self._run(f"import {files}")

    def old_files(self):
        if self._chance(0.4):
            yield f"save {self.pick(GRADERS)} {self.pick(LEVELS)}"
        else:
            yield self._run(f"import {self.pick([0, 1, 2])}{self.pick(['', ' --overwrite'])}")

    def edits(self):
        for student in self.random.sample(STUDENTS, 5):
            question = self.pick([*QUESTIONS, WRITTEN])
            edit = f"edit {student} {question} {self._points(question)}"
            yield self.pick([edit, edit, edit, f"edit {student} {question} none", *self._reviews(student)])

    def group_edits(self):
        question = self.pick(QUESTIONS)
        edit = f"edit {self.pick(MEMBERS)} {question} {self._points(question)}"
        yield self.pick([edit, edit, f"contradict {question}", *self._reviews(self.pick(MEMBERS))])

    def open_tabs(self):
        for student, question in self.tabs:
            points = self._points(question)
            if self._chance(0.5):  # Another grader changes the grade first.
                edit = f"{student} {question} {self._points(question)}"
                yield self.pick([f"override ann {edit} --overwrite", f"edit {edit}", self._extra(student, question)])
            typed = [f"type {student} {question} {points}", f"type_comment {student} {question}"]
            yield from self.random.sample([*typed, f"type_{self._extra(student, question)}"], self.pick([1, 2]))
        self.tabs = [(student, self.pick(QUESTIONS)) for student in self._students()]
        for student, question in self.tabs:
            yield f"tab {student} {question}"

    def extra_credit(self):
        for student in self._students():
            extra = self._extra(student, self.pick(QUESTIONS))
            yield self.pick([extra, extra, extra, *self._reviews(student)])

    def outputs(self):
        yield self.pick(["feedback", "report", "report", "publish"])

    def old_download(self):
        step = self.pick(["collect", "worksheet", "together"]) if self.lms == "moodle" else "collect"
        yield self._run(f"{self.pick(['', 'copy '])}{step} {self.pick(self.days)}")

    def round_trip(self):
        """Let people edit the LMS's gradebook between its imports and the uploads of exports."""
        values = ["6.5", "3", "0", "", *([EXCUSALS[self.lms]] if self.lms in EXCUSALS else [])]
        if self._chance(0.5):
            yield self.pick(["send", "gradebook"])
        for student in self._students():
            yield f"enter {student} {self.pick(values)}".strip()
        if self._chance(0.85):
            yield self._run(self.pick(["gradebook", "worksheet"]) if self.lms == "moodle" else "gradebook")
        if self._chance(0.4):
            yield f"{self.pick(['', 'copy '])}reimport {self.pick([0, 1, 1, 2])}{self.pick(['', '', ' --force'])}"
        yield self.pick(["send", "send", "send --replace all", f"send --replace {self.pick(STUDENTS)}"])

    def cutoff(self):
        yield f"penalty {self.pick(['100 100', '100 100', '50 100', '15 100'])}"
        if self._chance(0.4):
            yield from self.extensions()

    def early_feedback(self):
        changes = self.pick([self.extensions, self.extensions, self.regrade_requests])
        if self.lms == "exchange":
            yield from ["feedback", *changes(), "release"]
        else:
            yield from [*changes(), "feedback"]

    def mistakes(self):
        mistakes = [f"next_groups {' '.join(self._students())}"]
        # Only these systems give their columns IDs, and only the others know their students by name alone.
        has_ids = self.lms in ("canvas", "blackboard", "exchange")
        mistakes += ["last_term" if has_ids else f"namesake {self.pick(self.uploaders[:4])}"]
        mistakes += ["wrong_year"] * (self.lms != "canvas")
        yield from self.random.sample(mistakes, 2)

    def unmarked_upload(self):
        yield self._upload(self.pick(self.uploaders), self.days[-1]).replace("upload", "unmarked")
        yield from ["collect", "grade"]

    def lone_file(self):
        yield "download"
        yield self._run(self.pick(["collect", "worksheet"]))

    def rush(self):
        """Let students upload just after midnight, between the instructor's two downloads."""
        first, second = self.random.sample(["collect", "worksheet"], 2)
        yield from ["evening", "download", first]
        for student in self.random.sample(self.uploaders, 3):
            yield self._upload(student, self.days[-1])
        yield from [second, "grade", "export"]

    def regroup(self):
        self.is_grouped = not self.is_grouped
        yield self._run(f"group {' '.join(MEMBERS)}" if self.is_grouped else "ungroup")

    def _extra(self, student, question):
        # Extra credit for a check could make different versions best for the members of a group.
        return f"extra {student} {WRITTEN if student in MEMBERS else question} {self.pick([0.1, 0.6])}"

    def _reviews(self, student):
        return [f"resolve {student}", f"comment {student}"]

    def _points(self, question):
        return self.pick([0.7, 1.3] if question == WRITTEN else [1, 3])


class _TermGenerator:
    """Interleave the labs, so that work for an earlier lab often arrives after a later one has been exported."""

    def __init__(self, random, lms):
        self.random = random
        self.pick = random.choice
        self.lms = lms
        self.labs = {lab: _Generator(random, lms) for lab in LABS[: self.pick([2, 2, 3])]}
        for generator in self.labs.values():
            generator.manner = self.pick([generator.manner, "", ""])  # Interruptions take a lot of time.
        self.due_days = dict(zip(LABS, self.pick(DUE_DAYS), strict=True))
        kinds = [self.extensions, self.late_days, self.moved_deadline, self.penalty, self.caps, self.statuses]
        kinds += [self.statuses, self.zeros, self.round_trip] + [self.mixed_up_archive] * (lms != "exchange")
        kinds += [self.canvas_excusals] * (lms == "canvas") * 2 + [self.withheld_pages] * (lms == "exchange")
        self.kinds = random.sample(kinds, KINDS_PER_HISTORY)

    def steps(self):
        yield f"course {self.lms} {self.pick(['latest', 'best'])}"
        yield f"late_days {self.pick([1, 2, 3, 3, 4])}"
        for lab, generator in self.labs.items():
            yield f"in {lab} due {self.due_days[lab]}"
            if generator.grouping:
                yield f"in {lab} {generator.grouping} {' '.join(MEMBERS)}"
        rounds = [*self.labs, *self.random.sample(list(self.labs), 2)]
        self.random.shuffle(rounds)
        for day, lab in zip(sorted(self.random.choices(range(12, 17), k=len(rounds))), rounds, strict=True):
            yield from (f"in {lab} {step}" for step in self.labs[lab].short_round(day))
            yield from self._surprise()
            yield self._in_any_lab(self.pick(["export_all", "export_all", "export", self._output()]))
        yield "settle"
        for _ in range(3):
            yield from self._surprise()
            yield self._in_any_lab(self.pick(["export_all", "export", self._output()]))
        yield self._in_any_lab(self._output())
        if self.random.random() < 0.3:
            yield "settle"

    def _surprise(self):
        lab = self.pick(list(self.labs))
        return (f"in {lab} {step}" for step in self.pick(self.kinds)(lab))

    def _in_any_lab(self, step):
        return f"in {self.pick(list(self.labs))} {step}"

    def _output(self):
        return self.pick(["feedback", f"publish {self.pick(['canvas', 'moodle', 'brightspace'])}"])

    def _students(self):
        return self.random.sample(STUDENTS, 2)

    # The kinds of surprise

    def extensions(self, _):
        for student in self._students():
            yield f"extend {student} {self.pick([12, 13, 14, 16])}"

    def late_days(self, _):
        yield f"late_days {self.pick([0, 1, 2, 3, 5])}"

    def moved_deadline(self, lab):
        # Work that Canvas did not mark late counts as on time, which an earlier deadline would make untrue.
        self.due_days[lab] = max(10, self.due_days[lab] + self.pick([1, 2] if self.lms == "canvas" else [-2, -1, 1, 2]))
        yield f"due {self.due_days[lab]}"

    def penalty(self, _):
        yield f"penalty {self.pick(['0 100', '15 15', '15 30', '15 40', '50 100'])}"

    def caps(self, _):
        for student in ("", self.pick(STUDENTS)):
            yield f"cap {self.pick([0, 1, 1, 2, 3])} {student}".strip()

    def statuses(self, _):
        for student in self._students():
            yield f"status {student} {self.pick(['excused', 'excused', 'withheld', 'withheld', ''])}".strip()

    def withheld_pages(self, _):
        yield from ["feedback", f"status {self.pick(STUDENTS)} withheld", "release"]

    def canvas_excusals(self, _):
        yield f"ex {' '.join(self._students())}"

    def round_trip(self, lab):
        return self.labs[lab].round_trip()

    def mixed_up_archive(self, lab):
        yield f"mix_up {self.pick([other for other in self.labs if other != lab])}"

    def zeros(self, _):
        yield "zeros"
