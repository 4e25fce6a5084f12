"""The functions `check` and `judge`, which test a solution against a lab's properties.

`check` must be the last expression in a graded cell, because nbgrader uses the cell's value as its score.
"""

import sys
from collections import defaultdict
from collections.abc import Collection, Generator, Iterable, Iterator
from contextlib import closing, contextmanager
from contextvars import ContextVar
from dataclasses import replace
from pathlib import Path
from typing import Any, NamedTuple

from ds101.checking.checker import Checker, PartialReport
from ds101.checking.editing.linked_file import warning_in_folder
from ds101.checking.export_solution import export_solution, is_graded, serialize_solution
from ds101.checking.old_code import old_code_warning
from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.checking.score import ReplayResult, Score
from ds101.checking.validation import explain_to_validator
from ds101.errors import Mistake
from ds101.introspection.needed_files import files_of_session
from ds101.labs.ladders.climb import climbs_for, confirmed_climb
from ds101.labs.mistakes.diagnosis import naming_stale_types
from ds101.labs.passed_tasks import PassedTask, hand_over
from ds101.labs.replays.text import LAST, read_replay_line
from ds101.labs.specification import Effort, Lab, Parts, Property, find_lab
from ds101.model.known_names import unknown_name
from ds101.processes.progress import redirect_progress
from ds101.reports.display import display_reports
from ds101.reports.interrupts import NO_SCORE, interrupt_shown_as
from ds101.reports.report import Report

STAGE_KINDS = ("orders", "simulation", "processes")
_recorded: ContextVar[dict[str, list[Task]] | None] = ContextVar("recorded", default=None)  # The calls, by lab.


class Task(NamedTuple):
    """The arguments of one call of `check` that select its properties."""

    parts: Parts
    only: str = ""


def judge(
    lab: str,
    *solution: Any,
    only: str = "",
    seed: int = 1,
    size: int = 1,
    replay: str = "",
    worlds: frozenset[str] = frozenset(),
    seeds: int = 1,
) -> Report:
    """Check a solution and return the report without displaying it.

    By default, every property whose required parts are in `solution` is checked.

    Args:
        lab: The lab's name, such as "lab01".
        *solution: The functions and classes that the tasks ask for, in any order.
        only: Restricts the check to one property, given by its display name or title, or to one task, given by the
            name of its part.
        seed: The random seed that selects the runs. Seeds 2 to 999,999 add the walks of a lab that has them. Grading
            uses its own seeds, and no walks.
        size: A multiplier for the number of runs. Grading uses 1, unless the instructor chooses more.
        replay: A replay line from a report. If it is given, only that run is performed.
        worlds: The kinds of stage to run in a lab whose parts are nodes: "orders" (model checking), "simulation" or
            "processes". By default, all of them run.
        seeds: The number of consecutive seeds, starting at `seed`, to use for simulated runs and test cases.

    Returns:
        The complete report.

    Raises:
        Mistake: If the lab, a part or the property does not exist, or if `seeds` is less than 1.
    """
    _check_stage_kinds(worlds)
    return judge_with(Effort(seed, size, replay, worlds, seeds), lab, *solution, only=only)


def judge_with(effort: Effort, lab: str, *solution: Any, only: str = "") -> Report:
    """Do what `judge` does, with the runs that `effort` selects."""
    with interrupt_shown_as(NO_SCORE), redirect_progress(lambda _: None):
        *_, last = reports(lab, *solution, only=only, effort=effort)
        report = last[0]
        # The steps come last, so that they cannot affect a trial.
        return with_step_credit(report) if has_ladders(report.lab, only, effort) else report


def with_step_credit(report: Report) -> Report:
    """Run the steps of each task whose points they can raise."""
    lab = report.lab
    ladders = [ladder for ladder in lab.ladders if report.can_gain_from_steps(lab.task_number(ladder.part))]
    climbs = tuple(confirmed_climb(lab, ladder, report.parts) for ladder in ladders)
    return replace(report, unshown_climbs=climbs)


def check(
    lab: str,
    *solution: Any,
    only: str = "",
    seed: int = 1,
    size: int = 1,
    replay: str = "",
    seeds: int = 1,
    fresh: bool = False,
    pdb: int | None = None,
    verbose: bool = False,
) -> int:
    """Check a solution, display the report as results arrive, and return the points earned.

    The report is a card with one problem: the first of the task's steps that fails, or else the first broken
    property. The points are counted after it appears. If the cell that defines the solution has failed, or has a
    saved edit that has not run, the card first says that it judges old code.

    Each counterexample is saved in the folder `.ds101-counterexamples` next to the notebook, and the next check tries
    it before its normal trials. It is deleted once its property holds.

    During grading, this function exports the solution instead, and the judge checks it in a separate process. In a
    browser, it leaves out the stages on real processes and labels the points as practice.

    Args:
        lab: The lab's name, such as "lab01".
        *solution: The functions and classes that the tasks ask for, in any order.
        only: Restricts the check to one property, given by its display name or title, or to one task, given by the
            name of its part.
        seed: The random seed that selects the runs. Seeds 2 to 999,999 add the walks of a lab that has them. Grading
            uses its own seeds, and no walks.
        size: A multiplier for the number of runs. Grading uses 1, unless the instructor chooses more.
        replay: A replay line from a report, or "last" for the most recent failure of these parts. If it is given, only
            that run is performed.
        seeds: The number of consecutive seeds, starting at `seed`, to use for simulated runs and test cases.
        fresh: Whether to delete the saved counterexamples of the selected properties instead of trying them.
        pdb: The number of an event of the replay, at whose beginning to enter `pdb`. The default replay is then "last".
        verbose: Whether to add the whole report, with every step, every property, the run's events and all leads.

    Returns:
        The points of the properties that hold, with any partial credit for steps. A notebook does not display this
        number, because the report has it. After a replay, it is 0 if the property is still broken, and otherwise 1.

    Raises:
        Mistake: If the lab, a part or the property does not exist, if `seeds` is less than 1, if the replay line is
            malformed, or if the solution cannot be pickled or is too large to submit.
        KeyboardInterrupt: If the check is interrupted. This is shown as one line, without a traceback.
    """
    replay = replay or ("" if pdb is None else LAST)
    with interrupt_shown_as(NO_SCORE):
        specification, effort = find_lab(lab), Effort(seed, size, replay, seeds=seeds)
        parts = specification.parts_among(solution)
        if (recorded := _recorded.get()) is not None:
            if not replay:  # A replay is not a check of its task.
                recorded[specification.name].append(Task(parts, only))
            return 0
        if is_graded():
            export_solution(specification, parts)
            return 0
        with naming_stale_types(specification, parts):
            pickled = serialize_solution(parts)["parts"]  # Students must learn of a failure before they submit.
        folder = _folder_of_caller()
        saved = SavedCounterexamples(specification, folder)
        if fresh and not replay:
            saved.discard(select(specification, parts, only, effort))
        report = show_report(lab, *solution, only=only, effort=effort, saved=saved, pdb=pdb, verbose=verbose)
    if len(report.passing) == len(report.asked):
        hand_over(PassedTask(specification, report.asked, effort, pickled, folder, report.completes_lab))
    explain_to_validator(report)
    return ReplayResult(bool(report)) if replay else Score(report.points)


@contextmanager
def recording_checks(lab: Lab) -> Iterator[list[Task]]:
    """Make `check` test nothing, and collect its calls for this lab instead."""
    recorded: dict[str, list[Task]] = defaultdict(list)
    with _recorded.set(recorded):
        yield recorded[lab.name]


def show_report(
    lab: str,
    *solution: Any,
    only: str,
    effort: Effort,
    saved: SavedCounterexamples | None = None,
    pdb: int | None = None,
    verbose: bool = False,
) -> Report:
    """Check a solution, and display the report."""
    warning = old_code_warning(solution) or warning_in_folder(find_lab(lab).name, Path())
    steps = reports(lab, *solution, only=only, effort=effort, saved=saved, parallel=True, ladders=True, verbose=verbose)
    with closing(steps):
        return display_reports(
            steps,
            pdb=pdb,
            verbose=verbose,
            own_files=files_of_session(),
            warning=warning,
            lost_points=saved.lost_points if saved else None,
        )


def reports(
    lab: str,
    *solution: Any,
    only: str = "",
    effort: Effort,
    saved: SavedCounterexamples | None = None,
    parallel: bool = False,
    ladders: bool = False,
    verbose: bool = False,
) -> Generator[tuple[Report, Property | None]]:
    """Yield the partial report after each step, together with the property that is being checked.

    The first failure is explained as soon as it is found, before the remaining properties are checked. The last item is
    the complete report, paired with None. With `parallel`, a long check also uses the machine's other cores. With
    `ladders`, the first items have the results of the ladders, and a failing step is explained instead of a graded
    failure. With `verbose`, both are.
    """
    specification = find_lab(lab)
    parts = specification.parts_among(solution)
    effort = with_replay_line(specification, parts, only, effort, saved)
    asked = select(specification, parts, only, effort)
    if effort.replay and (missing := [name for name in asked[0].needs if name not in parts]):
        raise Mistake(f"This replay line also needs {', '.join(missing)}. Pass {', '.join(asked[0].needs)} to check.")
    if not effort.replay:
        _check_selection(specification, parts, only, asked)
    counted: list[Property] = []
    if ladders and has_ladders(specification, only, effort):
        counted = yield from ladder_reports(specification, [(parts, asked)], verbose=verbose)
    yield from Checker(specification, parts, asked, effort, saved, only_counted=counted, parallel=parallel).reports()


def has_ladders(lab: Lab, only: str, effort: Effort) -> bool:
    """Return whether a check runs ladders. That of a single property or a single run does not."""
    return bool(lab.ladders) and not effort.replay and only in ("", *lab.parts)


def ladder_reports(
    lab: Lab, tasks: Iterable[tuple[Parts, Collection[Property]]], *, verbose: bool
) -> Generator[PartialReport, None, list[Property]]:
    """Run the ladder of each task, given as its parts and properties, and yield all results so far after each one.

    Returns:
        The properties that only need to be counted, because their failures will not be shown.
    """
    report = Report(lab, ())
    for parts, asked in tasks:
        if not report.climbs:
            yield Report(lab, tuple(asked), progress_message="waiting for the steps"), lab.properties[0]
        done = [outcome.ladder for outcome in report.climbs]
        for outcome in climbs_for(lab, parts, asked):
            if outcome.ladder not in done:  # A task with several parts can have several checks.
                report = replace(report, climbs=(*report.climbs, outcome))
                yield report, lab.properties[0]
    if verbose and report.climb_in_progress:
        return []
    return [prop for prop in lab.properties if report.awaits_steps(prop)]


def _check_stage_kinds(kinds: Collection[str] | None) -> None:
    if kinds:
        names = [kinds] if isinstance(kinds, str) else kinds
        for kind in names:
            if kind not in STAGE_KINDS:
                raise unknown_name("kind of stage", kind, STAGE_KINDS)


def _check_selection(lab: Lab, parts: Parts, only: str, asked: tuple[Property, ...]) -> None:
    """Raise `Mistake` if `only` selects nothing that can be checked with these parts."""
    if only and not any(parts.keys() >= set(prop.needs) for prop in asked):
        needed = {name for prop in select(lab, lab.parts, only, Effort()) for name in prop.needs}
        if missing := [name for name in lab.parts if name in needed and name not in parts]:
            raise Mistake(f"only={only!r} also needs {', '.join(missing)}. Pass {', '.join(missing)} too.")


def with_replay_line(
    lab: Lab,
    parts: Collection[str],
    only: str,
    effort: Effort,
    saved: SavedCounterexamples | None,
    printed: bool = False,
) -> Effort:
    """Replace the text that the user gave as `replay` with the line that it stands for. See `read_replay_line`."""
    text: object = effort.replay
    if not text:
        return effort
    if not isinstance(text, str):
        raise Mistake(f"replay={text!r} must be a string: a replay line from a report, or {LAST!r}.")
    if text.strip(" '\"") != LAST:
        return replace(effort, replay=read_replay_line(lab, text, printed=printed))
    if saved is None:
        raise Mistake(f"replay={LAST!r} works only with `check`, because `judge` saves no counterexamples.")
    return replace(effort, replay=saved.last_line(select(lab, parts, only, Effort())))


def _folder_of_caller() -> Path:
    """Return the folder of the script that called `check`. A kernel's working directory is its notebook's folder."""
    file = sys._getframe(2).f_globals.get("__file__")
    try:
        return Path(file).resolve().parent if isinstance(file, str) else Path.cwd()
    except OSError:  # The working directory has been deleted.
        return Path()


def select(lab: Lab, parts: Collection[str], only: str, effort: Effort) -> tuple[Property, ...]:
    """Return the properties that a check of these parts covers."""
    if effort.replay:
        titles = [prop.title for prop in lab.properties if effort.replay.startswith(f"{prop.title} ")]
        return (lab.property(max(titles, key=len, default=effort.replay)),)
    if only and only not in lab.parts:
        return (lab.property(only),)
    checkable = (prop for prop in lab.properties if set(prop.needs) <= set(parts))
    return tuple(prop for prop in checkable if not only or only == lab.last_part_of(prop))
