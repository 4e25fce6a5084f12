"""The last lines of a report: the points of the task and of the whole lab, and what the student should do next."""

import json
import os
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from ds101.introspection.source_location import is_checking_python_file
from ds101.labs.specification import Lab, Property
from ds101.reports.results import POINTS_KEY, Results
from ds101.reports.step_credit import total_points
from ds101.result_metadata import check_order
from ds101.text import join_names
from ds101.verdict import Verdict

SUBMIT_NOTEBOOK = (
    "Answer the lab's questions. Restart the kernel and run all cells, or save and run `ds101 check {}`, "
    "to confirm your points. Then save the notebook."
)
SUBMIT_LINKED_NOTEBOOK = "Open `{}`, or reload it if it is open. Answer the lab's questions, and save the notebook."
SUBMIT_PLAIN_FILE = (
    "The grader reads only the lab's notebook, which this file does not update. "
    "Run `ds101 check {} --watch`, and move your code into the Python file that it names. "
    "Then answer the lab's questions, and save the notebook."
)
SUBMIT_DOWNLOAD = "Answer the lab's questions, and click Download notebook."
SUBMIT_TO_EXCHANGE = "If your class uses a JupyterHub or `nbgrader submit`, follow the course's home page instead."


class Standing(NamedTuple):
    """Where the student stands after a check.

    Attributes:
        scores: The points of the task and the lab.
        upcoming: The task to do next, if there is one.
        submission: How to submit, once the last task has been begun.
        has_passed: Whether every property of this check holds.
        is_lab_complete: Whether every task is known to have full points.
    """

    scores: str
    upcoming: str
    submission: str
    has_passed: bool = True
    is_lab_complete: bool = False

    @property
    def lines(self) -> list[str]:
        """The same as text. A failing check ends with what to do next."""
        first = f"{self.scores} Next: {self.upcoming}." if self.upcoming else self.scores
        return [first, f"To submit: {self.submission}"] if self.submission and self.has_passed else [first]


def standing(
    report: Results, earlier: Mapping[str, int], own_files: Sequence[str] = (), notebook: Path | None = None
) -> Standing:
    """Return the standing after a report about whole tasks.

    Args:
        report: The complete report.
        earlier: The points of the properties that were checked before, by title.
        own_files: The student's other files that the notebook needs, relative to its folder.
        notebook: The notebook that receives the code, if a starter file was checked.
    """
    lab, points = report.lab, {**earlier, **report.points_to_save}
    tasks = properties_by_task(lab)
    checked = [number for number, properties in tasks.items() if properties[0] in report.asked]

    def is_finished(prop: Property) -> bool:
        if prop in report.asked:  # A property can be worth no points.
            return report.verdict_of(prop) is Verdict.HOLDS
        return points.get(prop.title) == prop.points

    unfinished = [number for number, properties in tasks.items() if not all(map(is_finished, properties))]
    # A check of several tasks names only the one in progress, so that its last line fits in a terminal.
    stubs = [number for number in checked if all(report.findings[prop.title].to_do for prop in tasks[number])]
    begun = [number for number in checked if number not in stubs or total_points(lab, tasks[number], points)]
    current = next((number for number in begun if number in unfinished), max(begun, default=checked[0]))
    unknown = [f"Task {number}" for number in tasks if number < checked[-1] and tasks[number][0].title not in points]
    without = f", without {join_names(unknown)}, which this check did not cover" if unknown else ""
    scores = [
        f"Task {current}: {score_of(lab, tasks[current], points)}.",
        f"Lab: {score_of(lab, lab.properties, points)}{without}.",
    ]

    # A task that has just failed comes first, then a later one, and then an earlier one that is known to be unfinished.
    candidates = [number for number in unfinished if number in checked]
    candidates += [number for number in unfinished if number > checked[-1]]
    candidates += [number for number in unfinished if tasks[number][0].title in points]
    next_task = submission = ""
    if candidates:
        upcoming = tasks[candidates[0]]
        is_begun = candidates[0] == current or total_points(lab, upcoming, points) > 0
        next_task = f"{'finish ' if is_begun else ''}{lab.task_label(lab.last_part_of(upcoming[0]))}"

    # Students also submit a last task that does not earn all of its points.
    is_last_task = checked == [max(tasks)] and not any(finding.to_do for finding in report.findings.values())
    if is_last_task or not candidates:
        submission = f"{_how_to_prepare(report, notebook)} {_what_to_send(own_files)} {SUBMIT_TO_EXCHANGE}"
    has_passed = all(map(is_finished, report.asked))
    return Standing(" ".join(scores), next_task, submission, has_passed, is_lab_complete=not unfinished)


def _how_to_prepare(report: Results, notebook: Path | None) -> str:
    if notebook is not None:
        return SUBMIT_LINKED_NOTEBOOK.format(notebook)
    if is_checking_python_file():
        return SUBMIT_PLAIN_FILE.format(report.lab.name)
    return SUBMIT_DOWNLOAD if report.practice else SUBMIT_NOTEBOOK.format(report.lab.name)


def _what_to_send(own_files: Sequence[str]) -> str:
    if not own_files:
        return "In a class, send that file to your instructor."
    names = join_names([f"`{file}`" for file in own_files])
    advice = f"In a class, send it to your instructor together with {names}, which it needs."
    return f"{advice} {folder_advice(own_files)}".strip()


def folder_advice(own_files: Sequence[str]) -> str:
    """Return a sentence about the files to submit that are not next to the notebook, or an empty string."""
    if any(file.startswith("../") for file in own_files):
        return "First move these files into the notebook's folder, because grading sees nothing outside it."
    return "Keep each file in its subfolder." if any("/" in file for file in own_files) else ""


def properties_by_task(lab: Lab) -> dict[int, list[Property]]:
    """Return the properties of each task that has any, by the task's number."""
    tasks: dict[int, list[Property]] = {}
    for prop in lab.properties:
        tasks.setdefault(lab.task_number(lab.last_part_of(prop)), []).append(prop)
    return tasks


def whole_tasks(report: Results) -> list[int]:
    """Return the numbers of the graded tasks that a report covers, or none if it covers only a part of one."""
    if report.replayed or not report.lab.graded:
        return []
    tasks = properties_by_task(report.lab)
    numbers = [number for number, properties in tasks.items() if any(prop in report.asked for prop in properties)]
    return numbers if sum(len(tasks[number]) for number in numbers) == len(report.asked) else []


def score_of(lab: Lab, properties: Sequence[Property], points: Mapping[str, int]) -> str:
    """Return the score of some tasks, such as "3 of 8"."""
    return f"{total_points(lab, properties, points)} of {sum(prop.points for prop in properties)}"


def points_in_cell(cell: Mapping[str, Any], lab: str) -> dict[str, int]:
    """Return the points that the saved outputs of a notebook's cell record, by the property's title."""
    earned: dict[str, int] = {}
    for output in cell.get("outputs", ()):
        earned |= output.get("metadata", {}).get(POINTS_KEY, {}).get(lab, {})
    return earned


def points_in_open_notebook(lab: str) -> dict[str, int]:
    """Return the points that were last saved in this kernel's notebook, which outlast a restart of the kernel."""
    earned: dict[str, int] = {}
    # Jupyter names the notebook in this variable. A file that is missing or damaged just has no points.
    with suppress(OSError, ValueError, LookupError, TypeError, AttributeError):
        cells = json.loads(Path(Path(os.environ["JPY_SESSION_NAME"]).name).read_bytes())["cells"]
        for cell in sorted(cells, key=check_order):  # An extra cell below a task may have an older result.
            earned |= {title: int(points) for title, points in points_in_cell(cell, lab).items()}
    return earned
