"""Grades and notebooks record the version of the checks, and an upgrade never changes a score silently."""

import csv
import json
from pathlib import Path

import nbformat
import pytest
from grading_course import LAB, ROOT, calls, feedback_page, make_course, recorded, released, run, scores, submit
from nbformat import NotebookNode

from autograder.builder.build import _convert
from autograder.builder.convert import as_text
from autograder.builder.release import release_labs
from autograder.builder.sources import Source
from autograder.grading.course import Course
from autograder.grading.gradebook.database import GRADES, open_gradebook
from autograder.grading.gradebook.database import VERSIONS as FINGERPRINTS
from autograder.grading.lms.export import export
from autograder.grading.reports.report import write_report
from autograder.grading.submissions.saved_run import notebook_version
from autograder.grading.submissions.staleness import stale_warnings
from autograder.grading.submissions.versions import students_by_version
from ds101 import __version__
from ds101.labs.checks_version import LAST_STRICTER_VERSIONS, VERSIONS
from ds101.student_copy.upgrade import update_copy

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    monkeypatch.setitem(VERSIONS, "lab01", 2)
    return make_course(tmp_path / "course")


@pytest.fixture
def upgraded(course: Course, monkeypatch: pytest.MonkeyPatch) -> Course:
    """Return a course in which version 1 has graded ada. Version 2 is no stricter."""
    monkeypatch.setitem(LAST_STRICTER_VERSIONS, "lab01", 1)
    monkeypatch.setitem(VERSIONS, "lab01", 1)
    submit(course, "ada", notebook=notebook_at(None))
    run(course)
    monkeypatch.setitem(VERSIONS, "lab01", 2)
    return course


def notebook_at(version: int | None) -> NotebookNode:
    notebook = released()
    notebook.metadata.pop("ds101", None)
    if version:
        notebook.metadata["ds101"] = {"checks_version": version}
    return notebook


def warnings_in(output: str) -> list[str]:
    return [line for line in output.splitlines() if line.startswith("Warning")]


@pytest.mark.extended
def test_a_released_notebook_records_the_version() -> None:
    files = release_labs(ROOT, {LAB: as_text(_convert(Source(ROOT / "solutions/lab01_framing.py")))})
    assert notebook_version(files[LAB][f"{LAB}.ipynb"]) == VERSIONS["lab01"]


def test_an_untouched_lab_is_upgraded_if_only_its_version_has_changed(tmp_path) -> None:
    for version in (None, 2, 3):
        nbformat.write(notebook_at(version), tmp_path / "lab.ipynb")
        assert update_copy(tmp_path, tmp_path / "copy", ["*.ipynb"]) == []
        assert notebook_version((tmp_path / "copy/lab.ipynb").read_bytes()) == version


@pytest.mark.parametrize("record", [None, 2, [], {}, *({"checks_version": value} for value in ("2", True, 1.5, 0))])
def test_an_invalid_record_counts_as_missing(record: object) -> None:
    assert notebook_version(json.dumps({"metadata": {"ds101": record}}).encode()) is None


@pytest.mark.extended
def test_the_versions_are_stored_and_shown(course) -> None:
    submit(course, "ada", notebook=notebook_at(2))
    assert warnings_in(run(course)[1]) == []
    grades = recorded(course)["ada"].grades.values()
    assert {(grade.checks_version, grade.ds101_version) for grade in grades} == {(2, __version__)}
    page = feedback_page(course)
    assert page.count(f"Graded with version 2 of the checks (ds101 {__version__}).") == len(grades)
    assert "Graded with version 2 of the checks" in write_report(course, "lab01", None).read_text(encoding="utf-8")
    assert "checks_version" not in export(course)


def test_older_notebooks_cause_one_warning_and_get_the_same_grades(course) -> None:
    for student, version in {"ada": 1, "bob": None, "cy": 2}.items():
        submit(course, student, notebook=notebook_at(version))
    submit(course, "dan", notebook=b"not a notebook")
    (warning,) = warnings_in(run(course)[1])
    assert "from ada were released with an older version" in warning
    assert "from bob record no version" in warning
    actual = scores(course)
    assert all(score == actual["cy", cell] for (student, cell), score in actual.items() if student != "dan")


def test_a_notebook_from_before_a_patch_release_causes_no_warning(course, monkeypatch) -> None:
    monkeypatch.setitem(LAST_STRICTER_VERSIONS, "lab01", 1)
    submit(course, "ada", notebook=notebook_at(1))
    assert warnings_in(run(course)[1]) == []


def test_a_lab_at_its_first_version_needs_no_record(course, monkeypatch) -> None:
    monkeypatch.setitem(VERSIONS, "lab01", 1)
    submit(course, "ada", notebook=notebook_at(None))
    assert warnings_in(run(course)[1]) == []


@pytest.mark.extended
def test_resuming_keeps_older_grades_and_warns_when_versions_are_mixed(upgraded) -> None:
    (warning,) = warnings_in(run(upgraded)[1])
    assert "for ada: an upgrade has changed the lab or its checks" in warning
    submit(upgraded, "bob", notebook=notebook_at(2))
    (warning,) = warnings_in(run(upgraded)[1])
    assert "mixes grades from different versions of the checks: version 1 for ada; version 2 for bob." in warning
    assert (calls(upgraded, "ada"), stale_warnings(upgraded)) == (1, [warning])
    assert [row["lab01_checks_version"] for row in csv.DictReader(export(upgraded).splitlines())] == ["1", "2"]
    run(upgraded, force=True, yes=True)
    assert stale_warnings(upgraded) == []


def test_regrading_one_question_mixes_versions(upgraded) -> None:
    assert "version 1 for ada; version 2 for ada" in run(upgraded, force=True, questions=("check-encode",))[1]


def test_a_score_that_changes_when_new_points_cause_a_regrade_is_shown(course) -> None:
    submit(course, "ada")
    run(course)
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(GRADES.update().values(verdicts=[["first", "broken"]]))
        session.execute(FINGERPRINTS.update().values(weights=[1]))
    assert "What changed" in run(course)[1]


def test_a_grade_that_an_older_release_has_replaced_counts_as_version_1(course) -> None:
    submit(course, "ada")
    run(course)
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(FINGERPRINTS.update().values(checks="older code"))
    assert students_by_version(recorded(course)) == {1: ["ada"]}
