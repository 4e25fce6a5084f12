"""When a lab changes after grading, stale grades are updated or flagged, and manual grades survive."""

import io
from collections.abc import Callable
from dataclasses import replace

import nbformat
import pytest
from grading_course import (
    LAB,
    SavedCourses,
    calls,
    feedback_page,
    recorded,
    released,
    run,
    scores,
    submit,
    use_formgrader,
)
from nbformat import NotebookNode
from nbgrader_assignments import cell as nbgrader_cell
from rich.console import Console

from autograder import commands
from autograder.grading.assignments import source
from autograder.grading.assignments.edits import name_of
from autograder.grading.assignments.fingerprints import fingerprint
from autograder.grading.course import Course, CourseError
from autograder.grading.gradebook.database import RELEASES, open_gradebook
from autograder.grading.gradebook.database import VERSIONS as FINGERPRINTS
from autograder.grading.reports.feedback import feedback
from autograder.grading.reports.report import write_report
from autograder.grading.submissions.staleness import Stale, lab_change, stale_warnings
from ds101.labs import specification
from ds101.labs.checks_version import VERSIONS

pytestmark = [pytest.mark.grading, pytest.mark.extended]
MANUAL = {"check-encode": 3.5, "reflection-silence": 1.0, "reflection-limit": 2.0}


@pytest.fixture
def course(saved_courses: SavedCourses) -> Course:
    return saved_courses.restore(grade_ada)


def grade_ada(course: Course) -> None:
    """Give ada automatic grades, manual grades and a comment."""
    notebook = released()
    cell(notebook, "reflection-limit").source = "A header can lie."
    submit(course, "ada", notebook=notebook)
    run(course)
    for name, points in MANUAL.items():
        use_formgrader(course, "ada", name, points, "Well said." if name == "reflection-limit" else "")


def cell(notebook: NotebookNode, name: str) -> NotebookNode:
    return next(cell for cell in notebook.cells if name_of(cell) == name)


def change(course: Course, edit: Callable[[NotebookNode], object]) -> None:
    path = course.root / "solutions" / LAB / f"{LAB}.ipynb"
    notebook = nbformat.read(path, as_version=4)
    edit(notebook)
    nbformat.write(notebook, path)


def configure(course: Course, name: str, **settings: object) -> None:
    change(course, lambda notebook: cell(notebook, name).metadata.nbgrader.update(settings))


def manual(course: Course) -> dict[str, float]:
    return {name: points for (_, name), (_, points, _) in scores(course).items() if points is not None}


def add_points(monkeypatch: pytest.MonkeyPatch, *extra: int) -> None:
    """Add points to the first properties of `encode`."""
    encode = [item for item in specification.find_lab("lab01").properties if item.needs == ("encode",)]
    changed = {item.title: replace(item, points=item.points + more) for item, more in zip(encode, extra, strict=False)}
    properties = [changed.get(item.title, item) for item in specification._properties["lab01"]]
    monkeypatch.setitem(specification._properties, "lab01", properties)


def test_changed_points_must_match_the_properties_and_trigger_a_regrade(course, monkeypatch) -> None:
    configure(course, "check-encode", points=6)
    with pytest.raises(
        CourseError, match="check-encode of lab01-framing is worth 6 points, but its properties add up to 4"
    ):
        run(course)
    assert "may be stale" in stale_warnings(course)[0]
    add_points(monkeypatch, 2)
    assert "points, cells or checks have changed. Run `ds101 grade lab01`." in stale_warnings(course)[0]
    assert "Submissions regraded because the lab changed: 1." in run(course)[1]
    assert (recorded(course)["ada"].grades["check-encode"].max_points, stale_warnings(course)) == (6, [])
    assert (manual(course), scores(course)["ada", "check-encode"][2]) == (MANUAL, True)


def test_moving_points_between_properties_triggers_a_regrade(course, monkeypatch) -> None:
    add_points(monkeypatch, -1, 1)
    run(course)
    assert calls(course) == 2


def test_changing_a_written_answers_points_flags_it_without_a_rerun(course) -> None:
    configure(course, "reflection-limit", points=5)
    assert "points, cells or checks have changed" in stale_warnings(course)[0]
    assert "The points of reflection-limit changed from 2 to 5." in run(course)[1]
    assert (scores(course)["ada", "reflection-limit"], calls(course)) == ((None, 2.0, True), 1)


def test_changed_checks_are_flagged_everywhere_and_regraded(course) -> None:
    (course.root / "solutions" / LAB / "limits.csv").write_text("3", encoding="utf-8")
    out = Console(file=io.StringIO(), record=True)
    feedback(course, "lab01", out)
    for text in (out.export_text(), write_report(course, "lab01", None).read_text(encoding="utf-8")):
        assert "checks have changed. Run `ds101 grade lab01`." in text
    assert "Submissions regraded because the lab changed: 1." in run(course)[1]
    assert calls(course) == 2
    assert (stale_warnings(course), manual(course)) == ([], MANUAL)


def test_refactoring_a_built_in_lab_leaves_its_grades_current(course, monkeypatch, tmp_path) -> None:
    change(course, lambda notebook: notebook.cells.append(nbgrader_cell("extra", "pass", grade=True, points=1)))
    run(course)
    (tmp_path / "__init__.py").write_text("EVERYTHING = 'moved'", encoding="utf-8")
    monkeypatch.setattr("ds101.labs.lab01.__file__", str(tmp_path / "__init__.py"))
    change(course, lambda notebook: notebook.cells.append(nbformat.v4.new_code_cell("import ds101.moved")))
    assert stale_warnings(course) == []
    change(course, lambda notebook: cell(notebook, "extra").update(source="assert True"))
    assert "checks have changed" in stale_warnings(course)[0]


def test_an_instructors_lab_follows_its_code(course, monkeypatch, tmp_path) -> None:
    monkeypatch.delitem(VERSIONS, "lab01")
    (tmp_path / "__init__.py").write_text("TIMEOUT = 2", encoding="utf-8")
    monkeypatch.setattr("ds101.labs.lab01.__file__", str(tmp_path / "__init__.py"))
    run(course, force=True, yes=True)
    assert stale_warnings(course) == []
    (tmp_path / "__init__.py").write_text("TIMEOUT = 3", encoding="utf-8")
    assert "checks have changed" in stale_warnings(course)[0]


def test_a_grade_from_an_earlier_release_is_current_only_at_the_same_version(course, monkeypatch) -> None:
    with open_gradebook(course) as book, book.transaction() as session:
        for table in (FINGERPRINTS, RELEASES):
            session.execute(table.update().values(checks="0123456789abcdef" * 4))
    assert stale_warnings(course) == []
    monkeypatch.setitem(VERSIONS, "lab01", VERSIONS["lab01"] + 1)
    assert "an upgrade has changed the lab or its checks" in stale_warnings(course)[0]


def test_a_larger_size_counts_as_a_changed_check_and_a_regrade_uses_it(course) -> None:
    def enlarge(notebook: NotebookNode) -> None:
        check = cell(notebook, "check-encode")
        check.source = check.source.replace("2081, 1", "2081, 3")

    change(course, enlarge)
    assert "checks have changed" in stale_warnings(course)[0]
    run(course, force=True, yes=True, questions=("check-encode",))
    assert (recorded(course)["ada"].grades["check-encode"].size, stale_warnings(course)) == (3, [])


def test_new_and_changed_submissions_are_flagged_but_reworded_prose_is_not(course, monkeypatch, capsys) -> None:
    change(course, lambda notebook: notebook.cells[0].update(source="# Another title"))
    assert stale_warnings(course) == []
    submit(course, "ada", do="other")
    submit(course, "bob")
    changed, new = stale_warnings(course)
    monkeypatch.chdir(course.root)
    commands.report("lab01")
    assert changed in capsys.readouterr().err
    commands.export("lab01")
    advice = capsys.readouterr().err
    assert f"The grade of ada in {LAB} is held. The grade is stale: the submission has changed" in advice
    assert advice.endswith("Next: Grade 1 new submission: `ds101 grade lab01`.\n")
    assert "for ada: the submission has changed" in changed
    assert "ungraded submissions from bob" in new


def test_only_changes_to_code_change_a_fingerprint() -> None:
    code = '@property_of(title="a", points=1)\ndef check(x):\n    "Old."\n    return x > 1 or "This is too small."'
    reworded = code.replace("Old", "New").replace("too small", "not large enough").replace('"a"', '"b"') + "  # note"
    assert fingerprint([code], {"a.svg": b"1"}) == fingerprint([reworded], {"a.svg": b"2"})
    assert len({fingerprint([code.replace("> 1", test)], {}) for test in ("> 1", ">= 1", "> 2", "> 0")}) == 4
    assert fingerprint([], {"data.csv": b"1"}) != fingerprint([], {"data.csv": b"2"})


def test_a_format_1_gradebook_keeps_its_grades_and_stale_points_are_detected(course, monkeypatch) -> None:
    monkeypatch.setitem(VERSIONS, "lab01", 1)
    with open_gradebook(course) as book, book.transaction() as session:
        for table in ("ds101_mark_versions", "ds101_grade_releases", "ds101_removed_cells"):
            session.connection().exec_driver_sql(f"DROP TABLE {table}")
    before = scores(course)
    assert "an upgrade has changed the lab or its checks" in run(course)[1]
    assert (scores(course), calls(course)) == (before, 1)
    old = recorded(course)["ada"]
    with source.open_source(course, LAB) as lab:
        verdicts = tuple((title, "holds") for title in lab.weights["check-encode"])
        for points, expected in ((4, Stale.UPGRADE), (3, Stale.EDIT_AND_UPGRADE)):
            grade = replace(old.grades["check-encode"], verdicts=verdicts, points=points)
            assert lab_change(lab, replace(old, grades=old.grades | {"check-encode": grade})) is expected


def test_renamed_cells_keep_their_manual_grades_and_comments(course) -> None:
    names = {"check-encode": "c", "encode": "e", "reflection-silence": "z", "reflection-limit": "a"}
    for old, new in names.items():
        configure(course, old, grade_id=new)
    assert "The cell reflection-limit is now called a." in run(course)[1]
    assert manual(course) == {names[name]: points for name, points in MANUAL.items()}
    assert recorded(course)["ada"].grades.keys() == {"c", "check-decoder", "check-exchange", "check-serve"}
    page = feedback_page(course)
    assert (page.count("Well said."), page.count("A header can lie.")) == (1, 1)
    assert "0 graded now" in run(course)[1]


def test_a_replaced_question_is_held_and_its_old_grade_returns_with_the_old_question(course) -> None:
    path = course.root / "solutions" / LAB / f"{LAB}.ipynb"
    original = path.read_bytes()

    def replace_question(notebook) -> None:
        (question,) = [cell for cell in notebook.cells if cell.source.startswith("**3.")]
        question.source = "**3.** Which transport would you pick?"

    change(course, replace_question)
    configure(course, "reflection-limit", grade_id="reflection-new")
    assert "The cell reflection-limit was removed." in run(course)[1]
    assert scores(course)["ada", "reflection-new"] == (None, None, True)
    assert manual(course) == {"check-encode": 3.5, "reflection-silence": 1.0}
    assert "Well said." not in feedback_page(course)
    path.write_bytes(original)
    run(course)
    assert manual(course) == MANUAL
    assert "Well said." in feedback_page(course)


def test_an_answer_is_held_only_while_it_is_worth_points(course: Course) -> None:
    def held_with(points: int) -> set[str]:
        configure(course, "reflection-patience", points=points)
        run(course)
        return {student for (student, _), (_, _, is_held) in scores(course).items() if is_held}

    notebook = released()
    cell(notebook, "reflection-patience").source = "A slow peer looks like a dead one."
    submit(course, "bob", notebook=notebook)
    assert held_with(0) == set()
    assert held_with(2) == {"bob"}  # ada left this answer blank.
    assert held_with(0) == set()
