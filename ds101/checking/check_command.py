"""`ds101 check`: check each task of a notebook or a Python file where the file does, and combine the reports."""

import sys
from collections.abc import Generator, Sequence
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from ds101.checking.api import Task, has_ladders, ladder_reports, select, with_replay_line
from ds101.checking.checker import Checker, PartialReport
from ds101.checking.export_solution import serialize_solution
from ds101.checking.loading.source_cells import Cell, files_needed_by
from ds101.checking.loading.submission import Loader, loading
from ds101.checking.saved_counterexamples import SavedCounterexamples
from ds101.errors import Mistake
from ds101.introspection.source_location import linked_locations
from ds101.labs.course_points import configured_points, using_points
from ds101.labs.passed_tasks import PassedTask, hand_over
from ds101.labs.replays.text import LAST, check_command
from ds101.labs.specification import Effort, Lab, Parts, Property, find_lab
from ds101.output.console import printable
from ds101.reports.card.text_layout import note_text, recap_text
from ds101.reports.display import display_reports
from ds101.reports.report import Report
from ds101.reports.screens import print_recap
from ds101.verdict import Verdict

if TYPE_CHECKING:
    from ds101.debugger import Debugger


def check_file(
    lab: str,
    path: Path,
    only: str | Sequence[str],
    effort: Effort,
    *,
    fresh: bool = False,
    command: str = "",
    debugger: Path | None = None,
    pdb: int | None = None,
    verbose: bool = False,
    cells: Sequence[Cell] | None = None,
    notes: Sequence[str] = (),
) -> bool:
    """Print the report on a file, followed by the statements that failed or were skipped.

    Args:
        lab: The lab's name.
        path: The notebook or Python file. Its counterexamples are saved next to it.
        only: Restricts the check to a property or a task, or to several.
        effort: The runs to perform. Its replay line may be in any form that a report prints, or "last".
        fresh: Whether to delete the saved counterexamples instead of trying them.
        command: The shell command that the report should suggest for this file. By default, it names the file.
        debugger: The HTML file to which to write the debugger for the card's run, if there is one.
        pdb: The number of an event of the replay, at whose beginning to enter `pdb`. The default replay is then "last".
        verbose: Whether to print the whole report after the card.
        cells: The notebook's cells with their locations in a linked Python file, if the code was copied from one.
        notes: The notes that were printed before the check. A terminal repeats the warnings among them at the end.

    Returns:
        Whether every selected property holds. A task that is missing counts only if the file also has an error.
        A replay returns False only if the property is still broken.

    Raises:
        Mistake: If the file cannot be read or defines none of the lab's parts, if the property does not exist, or if
            the replay line is malformed.
    """
    specification = find_lab(lab)
    if debugger is not None and pdb is not None:
        raise Mistake("--debugger and --pdb cannot be used together. Run the command once with each.")
    if debugger is not None:
        _check_destination(debugger)
    if pdb is not None:
        effort = replace(effort, replay=effort.replay or LAST)
    source = path.resolve()
    saved = SavedCounterexamples(specification, source.parent)
    names = [only] if isinstance(only, str) else only
    if len(names) > 1 and effort.replay == LAST:
        effort = replace(effort, replay=saved.last_line(_selected(specification, names, Effort())))
    else:
        effort = with_replay_line(specification, specification.parts, names[-1], effort, saved, printed=True)
    wanted = _selected(specification, names, effort)
    if fresh and not effort.replay:
        saved.discard(wanted)
    command = command or check_command(specification.name, path)
    empty = Report(specification, (), replayed=bool(effort.replay), command=command, verbose=verbose)
    own_files = files_needed_by(path)
    edited_file = next((cell.name for cell in cells or () if cell.listing), str(path))
    notebook = path if cells else None
    checked: list[tuple[tuple[Property, ...], str]] = []
    with (
        using_points(specification.properties, configured_points(specification.name)),
        linked_locations(edited_file),
        loading(path, lab, cells) as loader,
        closing(_combined_reports(loader, empty, names, effort, saved, checked)) as steps,
    ):
        report = display_reports(steps, pdb=pdb, verbose=verbose, own_files=own_files, source=source, notebook=notebook)
        page = report.card.evidence.debugger if report.card else None
        if debugger is not None and page is None:
            page = report.investigated().debugger  # The card of a plain mistake has not waited for this.
        warnings = [note_text(note) for note in notes if note.startswith("Warning: ")]
        if len(loader.errors) > 1:  # The first error often causes the others, which push it off the screen.
            warnings.append(note_text(f"Fix this error first: {loader.errors[0]}"))
        recap = recap_text(report.card)  # Outside this block, wrapping could split a link.
    if debugger is not None:
        _write_debugger(page, debugger)
    for error in loader.errors:
        print(printable(f"Warning: {error}"), file=sys.stderr)
    if loader.skipped and not report.mistake:
        skipped = "; ".join(loader.skipped)
        note = f"This code was not run: {skipped}. You can ignore this unless your solution depends on it."
        print(printable(note), file=sys.stderr)
    print_recap(*warnings, recap)
    if not (report.failures or report.climb_in_progress):  # Another card must not push a problem off the screen.
        for asked, pickled in checked:
            if all(prop in report.passing for prop in asked):
                hand_over(PassedTask(specification, asked, effort, pickled, source.parent))
    lost_a_task = bool(loader.errors) and len(report.asked) < len(wanted)
    all_hold = all(report.verdict_of(prop) is Verdict.HOLDS for prop in report.asked)  # Some may be worth no points.
    return bool(report) if report.replayed else all_hold and not lost_a_task


def _selected(lab: Lab, names: Sequence[str], effort: Effort) -> tuple[Property, ...]:
    selected = [prop for name in names for prop in select(lab, lab.parts, name, effort)]
    return tuple(prop for prop in lab.properties if prop in selected)


def _check_destination(path: Path) -> None:
    """Refuse a file for the debugger before the check begins. A slip must not overwrite the student's solution."""
    if path.suffix.lower() not in (".html", ".htm"):
        raise Mistake(f"The debugger is a web page, so the name of its file must end in .html, unlike {path}.")
    if not path.parent.is_dir():
        raise Mistake(f"The debugger cannot be written to {path}, because the folder {path.parent} does not exist.")
    if path.is_dir():
        raise Mistake(f"The debugger cannot be written to {path}, because that is a folder.")


def _write_debugger(debugger: "Debugger | None", path: Path) -> None:
    if debugger is None:
        print(printable(f"{path} was not written, because the report shows no failing run of nodes."), file=sys.stderr)
        return
    try:
        debugger.save(path)
    except OSError as error:
        raise Mistake(f"The debugger cannot be written to {path}: {error.strerror}.") from None
    print(printable(f"\nWrote the debugger to {path}. Open it in a browser."))


def _tasks_to_climb(loader: Loader, wanted: tuple[Property, ...]) -> Generator[tuple[Parts, list[Property]]]:
    """Yield the parts and the properties of each task in a separate pass, so that no ladder waits for graded checks."""
    pending = list(wanted)
    with closing(loader.tasks()) as tasks:
        for task in tasks:
            asked = [prop for prop in _checked_by(loader.lab, task) if prop in pending]
            yield task.parts, asked
            pending = [prop for prop in pending if prop not in asked]
            if not pending:
                break


def _combined_reports(
    loader: Loader,
    earlier: Report,
    names: Sequence[str],
    effort: Effort,
    saved: SavedCounterexamples,
    checked: list[tuple[tuple[Property, ...], str]],
) -> Generator[PartialReport]:
    """Yield the partial reports on all tasks so far, and finally the complete report paired with None.

    The properties of each task are added to `checked`, with its pickled solution.
    """
    lab = loader.lab
    wanted = _selected(lab, names, effort)
    counted: list[Property] = []
    if whole_tasks := [name for name in names if has_ladders(lab, name, effort)]:
        with closing(_tasks_to_climb(loader.copy(), _selected(lab, whole_tasks, effort))) as to_climb:
            counted = yield from ladder_reports(lab, to_climb, verbose=earlier.verbose)
    if not effort.replay:
        explainable = tuple(prop for prop in wanted if prop not in counted)
        earlier = yield from _saved_failure(loader.copy(), earlier, explainable, effort, saved)
    with closing(loader.tasks()) as tasks:
        for task in tasks:
            remaining = [prop for prop in wanted if prop not in earlier.asked]
            if asked := tuple(prop for prop in _checked_by(loader.lab, task) if prop in remaining):
                # A solution that cannot be exported cannot be graded, so this may raise `Mistake`.
                checked.append((asked, serialize_solution(task.parts)["parts"]))
                checker = Checker(
                    lab,
                    task.parts,
                    asked,
                    effort,
                    saved,
                    explain=not earlier.first,
                    only_counted=counted,
                    parallel=True,
                )
                with closing(checker.reports()) as steps:
                    yield from ((_combine(earlier, report), current) for report, current in steps if current)
                earlier = _combine(earlier, checker.report())
            if len(earlier.asked) == len(wanted):
                break
        if len(earlier.asked) < len(wanted) and all(earlier.findings[title].to_do for title in earlier.broken):
            loader.raise_if_rejected()  # The report would leave out this task, and send the student on to a later one.
        if not earlier.asked:
            missing = dict.fromkeys(name for prop in wanted for name in prop.needs if name not in task.parts)
            raise Mistake(" ".join([f"The file does not define {', '.join(missing)}.", *loader.errors[:1]]))
        yield earlier, None  # The file's namespace is still `__main__`, in case the failing run is repeated.


def _saved_failure(
    loader: Loader, empty: Report, wanted: tuple[Property, ...], effort: Effort, saved: SavedCounterexamples
) -> Generator[PartialReport, None, Report]:
    """Look for an unfixed bug in a later task, which would otherwise wait for the whole check of the earlier ones.

    This takes a separate pass through the file, because each task must be checked before the next cells run.

    Returns:
        The report on the properties of the first task that a saved counterexample breaks, or else `empty`.
    """
    lab = loader.lab
    pending = [lab.property(entry.title) for entry in saved.to_retry(wanted) if entry.explained]
    if not pending or lab.last_part_of(pending[0]) == lab.last_part_of(wanted[0]):
        return empty
    with closing(loader.tasks()) as tasks:
        for task in tasks:
            if asked := tuple(prop for prop in _checked_by(lab, task) if prop in pending):
                serialize_solution(task.parts)
                checker = Checker(lab, task.parts, asked, effort, saved)
                yield from ((_combine(empty, report), current) for report, current in checker.try_saved())
                if (report := checker.report()).first:
                    broken = tuple(prop for prop in asked if prop.title in report.broken)
                    return _combine(empty, replace(report, asked=broken))
            if not (pending := [prop for prop in pending if prop not in asked]):
                break
    return empty


def _checked_by(lab: Lab, task: Task) -> list[Property]:
    return [prop for prop in select(lab, task.parts, task.only, Effort()) if task.parts.keys() >= set(prop.needs)]


def _combine(earlier: Report, later: Report) -> Report:
    asked = tuple(prop for prop in later.lab.properties if prop in earlier.asked or prop in later.asked)
    findings = earlier.findings | later.findings
    explained = earlier if earlier.first else later
    runs, progress = earlier.runs + later.runs, later.progress_message
    return replace(
        explained,
        asked=asked,
        findings=findings,
        runs=runs,
        progress_message=progress,
        command=earlier.command,
        unscored=earlier.unscored | later.unscored,
    )
