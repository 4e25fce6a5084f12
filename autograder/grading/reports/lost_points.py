"""Group a class by where it lost points: at a step, a property or a rubric item."""

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from autograder.grading.gradebook.database import RecordedGrade
from autograder.grading.reports.written_answers import Question, StoredGrade
from autograder.grading.rubrics import is_completion, missed_items
from ds101.errors import Mistake
from ds101.labs.specification import Lab, find_lab

STUB_REASONS = ("The test raised NotImplementedError", "The test raised NotYet")


class Cause(NamedTuple):
    """What the students in a group have in common."""

    title: str
    description: str = ""
    is_topic: bool = True  # False if it does not show what to teach in this task


HELD = Cause("Held for manual review", is_topic=False)
UNWRITTEN = Cause("Not begun, or stopped by a stub", is_topic=False)
UNEXPLAINED = Cause("Lost points without a broken property", is_topic=False)
NO_ITEM = Cause("Lost points without a rubric item", is_topic=False)


class Losses(NamedTuple):
    """The groups of one task or written question, largest first."""

    name: str
    total: int  # the number of submissions, or of answers that were read
    topics: list[tuple[Cause, list[str]]]
    others: list[tuple[Cause, list[str]]]


def losses_by_task(grades: Mapping[str, list[RecordedGrade]]) -> list[Losses]:
    """Put each student into one group of each task that cost points. The task with the largest topic comes first."""
    tasks: dict[str, dict[Cause, list[str]]] = {}
    for student, own in sorted(grades.items()):
        lost = [grade for grade in own if (grade.points or 0) < grade.max_points]
        failed = {title for grade in lost for title, verdict in grade.verdicts if verdict in ("broken", "to do")}
        causes: dict[str, Cause] = {}
        for grade in lost:
            for task, cause in _causes(grade, failed).items():
                if task not in causes or (cause.is_topic and not causes[task].is_topic):  # It may have several checks.
                    causes[task] = cause
        for task, cause in causes.items():
            tasks.setdefault(task, {}).setdefault(cause, []).append(student)
    losses = [_ranked(task, len(grades), tasks[task]) for task in sorted(tasks)]
    return sorted(losses, key=lambda task: -max((len(students) for _, students in task.topics), default=0))


def losses_by_question(questions: Iterable[Question]) -> Iterator[Losses]:
    """Yield the missed items of each question with a rubric, among the answers that a grader has read."""
    for question in questions:
        groups: dict[Cause, list[str]] = {}
        read = 0
        for answer in question.answers:
            grade = next((grade for grade in answer.grades if _was_read(grade, question)), None)
            if grade is None:
                continue
            read += 1
            if (grade.points or 0) < question.points:
                missed = [Cause(item) for item in missed_items(grade.comment, question.rubric)]
                for cause in missed or [NO_ITEM]:
                    groups.setdefault(cause, []).append("+".join(member.student for member in answer.grades))
        if question.rubric:
            yield _ranked(question.name, read, groups)


def _was_read(grade: StoredGrade, question: Question) -> bool:
    # A grader who changes completion credit in formgrader may leave its comment behind.
    is_credited = is_completion(grade.comment) and grade.points == question.points
    return grade.was_run and grade.points is not None and not grade.needs_review and not is_credited


def _ranked(name: str, total: int, groups: Mapping[Cause, list[str]]) -> Losses:
    ranked = sorted(groups.items(), key=lambda group: (-len(group[1]), group[0]))
    topics = [(cause, students) for cause, students in ranked if cause.is_topic]
    others = [(cause, students) for cause, students in ranked if not cause.is_topic]
    return Losses(name, total, topics, others)


def _causes(grade: RecordedGrade, failed: set[str]) -> dict[str, Cause]:
    """Return the cause for each task in which a check lost points. `failed` has all of the student's failed titles."""
    lab_name, parts, only, *_ = grade.question
    unmet = {title: verdict for title, verdict in grade.verdicts if verdict != "holds"}
    try:
        lab = find_lab(lab_name) if lab_name else None
        part_of = {title: lab.last_part_of(lab.property(title)) for title in unmet} if lab else {}
    except Mistake:  # The lab has changed since it was graded.
        lab = None
    if lab is None:
        return {grade.grade_id: _cause(grade, unmet.values(), map(Cause, _broken(unmet)))}
    if not unmet:
        checked = [part for part in lab.parts if part in parts and only in ("", part)]
        return {lab.task_label(checked[-1]) if checked else grade.grade_id: _cause(grade, (), iter(()))}
    causes: dict[str, Cause] = {}
    for part in dict.fromkeys(part_of.values()):
        task = lab.task_label(part)
        verdicts = {title: verdict for title, verdict in unmet.items() if lab.task_label(part_of[title]) == task}
        cause = _cause(grade, verdicts.values(), _topics(lab, task, grade, verdicts))
        if cause.is_topic and (earlier := _failed_prerequisite(lab, part, failed)):
            cause = Cause(f"{cause.title}. The cause may be in {earlier}, which also fails", is_topic=False)
        causes.setdefault(task, cause)
    return causes


def _cause(grade: RecordedGrade, verdicts: Iterable[str], topics: Iterator[Cause]) -> Cause:
    """Return the first topic, or the reason that there is none."""
    if grade.points is None:
        return HELD
    if grade.reason.startswith(STUB_REASONS):
        return UNWRITTEN
    return next(topics, UNWRITTEN if "to do" in verdicts else UNEXPLAINED)


def _topics(lab: Lab, task: str, grade: RecordedGrade, verdicts: Mapping[str, str]) -> Iterator[Cause]:
    """Yield the recorded steps of a task that the lab still has, and then its broken properties."""
    for ladder in lab.ladders:
        for number, step in enumerate(ladder.steps, 1):
            if (ladder.part, step.title) in grade.failing_steps and lab.task_label(ladder.part) == task:
                yield Cause(f"Step {number}: {step.title}", step.description)
    for prop in map(lab.property, _broken(verdicts)):
        yield Cause(f"Broken property: {prop.display_name}", f"Required: {prop.sentence}")


def _broken(verdicts: Mapping[str, str]) -> list[str]:
    return [title for title, verdict in verdicts.items() if verdict == "broken"]


def _failed_prerequisite(lab: Lab, part: str, failed: set[str]) -> str:
    """Return the first failed task on which a part builds, or an empty string."""
    for earlier in lab.builds_on.get(part, ()):
        has_failed = any(prop.title in failed for prop in lab.properties_of_task(earlier))
        if has_failed and lab.task_number(earlier) != lab.task_number(part):
            return lab.task_label(earlier)
    return ""
