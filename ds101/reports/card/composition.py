"""Word the card and its footer. `Results` chooses the problem."""

import re
from dataclasses import replace
from typing import TYPE_CHECKING

from ds101.checks.result import CheckResult
from ds101.errors import Crash
from ds101.host import notebook_display
from ds101.introspection.source_location import SourceLocation, format_location
from ds101.labs.field_rules import Malformed
from ds101.labs.mistakes.outside_inputs import input_notes
from ds101.labs.passed_tasks import will_try_more_seeds
from ds101.labs.replays.outcome import ReplayOutcome
from ds101.labs.specification import Lab, Parts, Property
from ds101.reports.card.model import Card, Evidence, Footer, News, PropertyRow, Section, Status, StepRow
from ds101.reports.content import Remark, ReportContent
from ds101.reports.results import IF_UNFINISHED, INVESTIGATING, LEFTOVER, SHRINKING
from ds101.reports.standing import Standing, properties_by_task, whole_tasks
from ds101.text import join_names
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.labs.ladders.climb import Climb

STATUSES = {Verdict.HOLDS: Status.WORKS, Verdict.BROKEN: Status.FAILS, Verdict.INCONCLUSIVE: Status.UNKNOWN}
MAX_HEADLINE_LENGTH = 170  # A longer account of a run becomes the detail, below the rule that it broke.
SENTENCE_BREAK = re.compile(r"(?<=[^.]\.) (?=[A-Z`])")
# A stub's docstring describes the finished method.
ONLY_THIS_STEP = "Replace its `raise NotYet`. For now, write only what this step needs."
FIX_ERROR_FIRST = "Fix this error first. It can make other steps fail too."
FULL_POINTS_ANYWAY = "This task has full points anyway."
MISSED_BY_TRIALS = "This step shows a bug that the graded trials missed. With another seed, it can cost points."
POINTS_CAN_FALL = "Points can fall until all steps work."
NOT_COUNTED = Footer("Points not counted", note="Run the cell again to count them.")


def step_card(lab: Lab, climb: "Climb") -> Card:
    """Return the card for a ladder. Its next step, if it has one, is run again to record it."""
    title = climb.exercise or _task_title(lab, lab.task_number(climb.ladder.part))
    steps = _step_rows(climb)
    notes = input_notes(lab, _parts_that_ran(lab, climb))
    if climb.is_complete:
        card = Card(title, Status.WORKS, "Complete", "", "Every step works.", notes=notes, steps=steps)
        return replace(card, lists_steps=True, covers_task=True)
    from ds101.reports.card.evidence import step_evidence  # A check that passes never loads the debugger.

    evidence = step_evidence(climb)
    index = climb.next_index
    step, result = climb.ladder.steps[index], climb.results[index]
    assumption = "" if result.to_do else _assumption_of(climb)
    notes += tuple(filter(None, (result.note, assumption, _prerequisite_note(lab, climb))))
    card = Card(
        title, _status(result), f"Step {index + 1}", step.title, "", notes=notes, steps=steps, evidence=evidence
    )
    if result.to_do:
        headline = f"{'Next, write' if climb.working else 'Begin by writing'} `{result.headline}`."
        what = Section("What to write", step.description or f"{step.title}.")
        return _or_leftover(replace(card, headline=headline, hint=ONLY_THIS_STEP, lists_steps=True, sections=(what,)))
    hint = FIX_ERROR_FIRST if isinstance(result.evidence, Crash) else result.hint or step.description
    if isinstance(result.evidence, Malformed):
        hint = result.evidence.rule.hint
    if result.brief:
        hint = ""
    return with_message(replace(card, hint=hint), result)


def card_of(report: ReportContent, evidence: Evidence | None = None, standing: Standing | None = None) -> Card:
    """Return the card for the graded checks: their problem, their progress or their success. No student code runs.

    Args:
        report: The report, which may be incomplete.
        evidence: What to show of the problem's run. By default, it comes from the result and the report's debugger.
        standing: The lab's points and the next task, if they are known.
    """
    prop = report.problem
    tasks = {report.task_of(each) for each in ([prop] if prop else report.asked)}
    card = Card(f"{report.lab.name} · {report.lab.title}", Status.OPEN, "Checking", "", "")
    if len(tasks) == 1:
        climb = report.climb_of(*tasks)
        card = replace(card, title=_task_title(report.lab, *tasks), steps=_step_rows(climb) if climb else ())
    if prop is not None:
        return _problem_card(replace(card, evidence=evidence or _evidence_of(report, prop)), report, prop)
    card = replace(card, properties=_property_rows(report))
    if report.is_complete:
        return _success_card(card, report, standing)
    if report.climbs and all(climb.is_complete for climb in report.climbs):
        return replace(card, headline="Every step works. The graded checks are now trying harder runs.")
    return replace(card, headline="The run is being replayed." if report.replayed else "The checks are running.")


def footer_of(report: ReportContent, card: Card | None = None, standing: Standing | None = None) -> Footer:
    """Return the points, with everything that became known after `card` was shown."""
    rows = _property_rows(replace(report, current=None))  # The footer changes only when a result arrives.
    notes = [remark.marked_up for remark in remarks_below(report, card)]
    if not report.is_complete:
        points = "Replaying…" if report.replayed else "Counting points…"
        return Footer(points, rows, " ".join(notes) or "You can edit meanwhile.")
    points = f"{report.points} of {report.max_points} points{' (practice)' if report.practice else ''}"
    more = [*_ways_to_repeat(report), Section("Practice score", report.practice_note)]
    if standing and not (card and card.score):
        notes = notes or standing.lines[:1]
        more += [Section("Your points", standing.lines[0]), Section("To submit", standing.submission)]
    sections = tuple(section for section in more if section.text and not (card and section in card.sections))
    points = "Replay of one run" if report.replayed else points
    return Footer(points, rows, " ".join(notes), sections, report.release_label)


def remarks_below(report: ReportContent, card: Card | None) -> list[Remark]:
    """Return the notes that the card does not have, and say how to get past a failing step."""
    shown = "\n".join((*card.notes, card.headline, card.detail)) if card else ""
    remarks = [remark for remark in report.remarks(for_card=True) if remark.marked_up not in shown]
    # A step's card has the same notes, but they list only the lines of its own task.
    repeated = [note for note in report.input_notes if note.partition("\n")[0] in shown]
    remarks = [remark for remark in remarks if remark.text not in repeated]
    remarks += map(Remark, report.credit_notes)
    climb = report.shown_climb
    if climb is None:
        return remarks
    task = [prop for prop in report.asked if report.task_of(prop) == report.shown_task]
    if report.is_complete and all(prop in report.passing for prop in task):
        remarks.append(_remark_on_full_points(climb, shown))
    elif any(prop in report.passing for prop in task):
        remarks.append(Remark(POINTS_CAN_FALL))
    elif climb.working and report.is_complete and not report.failures:
        remarks.append(Remark("The graded checks stopped at a `raise NotYet`."))
    for prop in sorted(report.failures, key=lambda prop: prop not in task)[:1]:
        call = report.calls(prop).check(only=prop.display_name)
        # A graded cell must keep its call, because the value of that call is the task's score.
        where = ", run this in a new cell" if notebook_display() else ""
        remarks.append(Remark(f"To see a graded failure{where}", call))
    return remarks


def _assumption_of(climb: "Climb") -> str:
    """Return the reason why a correct design may fail the climb's next step, if there is one."""
    assumes = climb.ladder.steps[climb.next_index].assumes
    return f"This step assumes that {assumes}. The task does not require that." if assumes else ""


def _remark_on_full_points(climb: "Climb", shown: str) -> Remark:
    """Explain why a task has full points although a step fails. `shown` is the text of the card."""
    assumption = _assumption_of(climb)
    if not assumption:
        return Remark(MISSED_BY_TRIALS)
    return Remark(FULL_POINTS_ANYWAY if assumption in shown else f"{FULL_POINTS_ANYWAY} {assumption}")


def _evidence_of(report: ReportContent, prop: Property) -> Evidence:
    from ds101.reports.card.evidence import graded_evidence

    needed = [name for name in report.lab.parts if name in report.parts and name in (prop.needs or report.parts)]
    parts = {name: report.parts[name] for name in needed}
    return graded_evidence(report.findings[prop.title], report.debugger, parts, is_liveness=prop.is_liveness)


def _problem_card(card: Card, report: ReportContent, prop: Property) -> Card:
    result = report.explanation(prop)
    is_repeated = report.from_saved and not report.is_first_showing
    card = replace(
        card,
        status=_status(result),
        label="Graded" if report.lab.graded else "Check",
        subject=f"{prop.display_name} is still broken" if is_repeated else prop.display_name,
        notes=tuple(remark.text for remark in report.remarks(for_card=True) if not remark.call),
        evidence=replace(card.evidence, note=report.why_no_leads or card.evidence.note),
    )
    if report.outcome:
        card = replace(card, label="Replay", subject=f"{prop.display_name} ({report.outcome.value})")
    if report.outcome is ReplayOutcome.NOT_BROKEN:
        headline = "This run did not break the property."
        return replace(card, status=Status.OPEN, headline=headline, detail=result.headline)
    card = with_message(card, result)
    if report.outcome is ReplayOutcome.NOT_APPLICABLE:
        return replace(card, status=Status.OPEN)
    if result.to_do or result.brief:
        return _or_leftover(card)
    if result.verdict is Verdict.INCONCLUSIVE:
        rows = tuple(
            row._replace(statement="") if row.name == prop.display_name else row for row in _property_rows(report)
        )
        return replace(card, label="Inconclusive", hint=result.title if result.headline else "", properties=rows)
    card = replace(card, hint=result.hint)
    is_investigated = report.debugger or report.progress_message in (SHRINKING, INVESTIGATING)
    if prop.is_stall(result) and is_investigated:
        # A terminal prints the head of the card before it is known whether the stall can be explained.
        fallback = (Section("Hint", result.hint),) if result.hint else ()
        card = replace(card, hint="", sections=(*card.sections, *fallback))
    if isinstance(result.evidence, Crash | Malformed):
        return card
    if prop.title in report.ruled_out:
        return _with_rule(replace(card, label="Lab rule", subject=""), result.first_line)
    denial = result.rule.denial if result.rule else result.denial
    if len(card.headline) > MAX_HEADLINE_LENGTH:
        first, *rest = SENTENCE_BREAK.split(card.headline, maxsplit=1)
        card = replace(card, headline=first, detail="\n".join((*rest, card.detail)).strip())
    if len(card.headline) > max(MAX_HEADLINE_LENGTH, len(result.title)):
        return replace(card, headline=result.title, detail=f"{card.headline} {card.detail}".strip())
    return _with_rule(card, denial) if denial else _with_rule(card, result.first_line, "Required: ")


def _with_rule(card: Card, rule: str, label: str = "") -> Card:
    """End the detail with the broken rule, unless the message already states it."""
    if rule.rstrip(".").lower() in f"{card.headline} {card.detail}".lower():
        return card
    separator = "\n" if card.detail.rstrip()[-1:] not in ".?" else " "  # The detail may end in a list of costs.
    return replace(card, detail=f"{card.detail.strip()}{separator}{label}{rule}".strip())


def _or_leftover(card: Card) -> Card:
    code = card.evidence.code
    return replace(card, headline=LEFTOVER, hint=IF_UNFINISHED) if code and code.is_leftover else card


def _success_card(card: Card, report: ReportContent, standing: Standing | None) -> Card:
    tasks = whole_tasks(report)
    covers_lab = not report.replayed and len(report.asked) == len(report.lab.properties)  # It may be ungraded.
    # A panel or an experiment may come before the next task, so the title must not be a bare "Next".
    sections = [Section("Next task", standing.upcoming), Section("Your points", standing.scores)] if standing else []
    if report.practice_note:
        sections.append(Section("Practice score", report.practice_note))
    elif standing and not will_try_more_seeds(report.lab, report.asked):
        more_seeds = report.calls(report.asked[-1]).check(seeds=5)
        advice = "Grading uses other seeds. To try more, run this in a new cell:"
        sections.append(Section("To be sure", advice, more_seeds))
    if standing:
        sections.append(Section("To submit", standing.submission))
    card = replace(
        card,
        status=Status.WORKS,
        label="Task complete" if len(tasks) == 1 else "Passed",
        headline="Every step works, and no run broke a property." if report.climbs else "No run broke a property.",
        detail=report.processes_note,
        notes=report.notes,
        properties=tuple(row._replace(statement="") for row in card.properties),
        score=(report.points, report.max_points),
        sections=tuple(section for section in sections if section.text),
        covers_task=bool(tasks) or covers_lab,
    )
    return _lab_card(card, report) if standing and standing.is_lab_complete else card


def _lab_card(card: Card, report: ReportContent) -> Card:
    """Turn the card of the task that completes a lab into a summary of all tasks."""
    lab = report.lab
    rows = []
    for task, properties in properties_by_task(lab).items():
        points = sum(prop.points for prop in properties)
        rows.append(PropertyRow(_task_title(lab, task), Status.WORKS, f"{points} of {points}"))
    total = sum(prop.points for prop in lab.properties)
    return replace(
        card,
        news=News(Status.WORKS, f"You have finished every task of {lab.name}."),
        title=f"{lab.name} · {lab.title}",
        label="Lab complete",
        steps=(),
        properties=tuple(rows),
        score=(total, total),
    )


def with_message(card: Card, result: CheckResult) -> Card:
    """Divide a result's message into a short headline and its detail, without the line of code that the card marks."""
    lines = (result.headline or result.title).strip().splitlines() or [""]
    crash = result.evidence if isinstance(result.evidence, Crash) else None
    location = result.location or (crash.location if crash else None)
    if location and len(lines) > 1 and (place := _line_that_names(location, lines[:2])):
        lines.remove(place)
        code = card.evidence.code
        if not (code and any(line.is_marked and line.number == location[1] for line in code.lines)):
            card = replace(card, sections=(Section("Where", place.strip()),))
    is_error = crash or result.brief  # Its first sentence says what is wrong, and the others say what to do.
    if is_error and len(lines[0]) > MAX_HEADLINE_LENGTH:
        lines[:1] = SENTENCE_BREAK.split(lines[0], maxsplit=1)
    return replace(card, headline=lines[0], detail="\n".join(lines[1:]))


def _line_that_names(location: SourceLocation, lines: list[str]) -> str:
    """Find a location in a message. Another process may have had another name for its cell, or no source code."""
    _, number, function = location
    places = (format_location(("", number, function)), format_location(location))
    return next((line for line in lines for place in places if line.endswith(place) or f"{place}:" in line), "")


def _ways_to_repeat(report: ReportContent) -> list[Section]:
    """Return the tips, and then the reason and the call for each property that has lost its points."""
    sections = [Section("Tip", tip.text, tip.call) for tip in report.suggestions()]
    for prop in report.failures:
        result = report.explanation(prop)
        call = report.calls(prop).check(only=prop.display_name) if report.shown_climb else result.replay
        if prop is report.problem and report.has_replay_line:
            found = f"It was found after {result.looked}." if result.looked else ""
            sections.append(Section("Replay line", f"This call repeats the run above. {found}".strip(), call))
        elif prop is report.problem and not report.shown_climb:  # The card has stated its rule.
            sections.append(Section(prop.display_name, "This call repeats the check above.", call))
        else:
            sections.append(Section(prop.display_name, report.reason_of(prop) or result.title, call))
    return sections


def _task_title(lab: Lab, task: int) -> str:
    parts = join_names(part for part in lab.parts if lab.task_number(part) == task)
    return f"Task {task} · {parts}" if lab.graded else parts


def _status(result: CheckResult | None) -> Status:
    return Status.OPEN if result is None or result.to_do else STATUSES[result.verdict]


def _step_rows(climb: "Climb") -> tuple[StepRow, ...]:
    results = {index: result for index, result in enumerate(climb.results) if index not in climb.premature}
    current = None if climb.is_complete else climb.next_index
    steps = enumerate(climb.ladder.steps)
    return tuple(StepRow(step.title, _status(results.get(index)), index == current) for index, step in steps)


def _property_rows(report: ReportContent) -> tuple[PropertyRow, ...]:
    by_symbol = {status.value: status for status in Status}
    rows = []
    for prop in report.asked:
        status = by_symbol.get(report.symbol_beside_name(prop), Status.OPEN)
        pending = report.progress_message if prop is report.current else "waiting"
        outcome = report.status_of(prop, " of ") or pending
        rows.append(PropertyRow(prop.display_name, status, outcome, prop.sentence, report.reason_of(prop)))
    return tuple(rows)


def _parts_that_ran(lab: Lab, climb: "Climb") -> Parts:
    """Leave out the other tasks of a file, whose lines cannot explain this task's failure."""
    if climb.exercise:
        return climb.parts
    part = climb.ladder.part
    tasks = {lab.task_number(name) for name in (part, *lab.builds_on.get(part, ())) if name in lab.parts}
    return {name: each for name, each in climb.parts.items() if lab.task_number(name) in tasks}


def _prerequisite_note(lab: Lab, climb: "Climb") -> str:
    earlier = climb.prerequisite
    if earlier is None:
        return ""
    share = f"only {earlier.working} of {len(earlier.ladder.steps)} steps" if earlier.working else "no step"
    verb = "work" if earlier.working > 1 else "works"
    task = lab.task_label(earlier.ladder.part)
    return f"This task builds on {task}, in which {share} {verb}. Finish that task first."
