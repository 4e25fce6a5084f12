"""nbgrader's own converter can generate an assignment again at any time."""

import pytest
from grading_course import make_course
from nbgrader.api import Gradebook
from nbgrader.converters import GenerateAssignment, NbGraderException
from nbgrader.coursedir import CourseDirectory
from nbgrader_assignments import cell, write

pytestmark = [pytest.mark.grading, pytest.mark.slow]


def generate(course, tests, answer="x = 1", code="assert x"):
    """Generate ps1 with one point for each named test, and return the path of the released notebook."""
    cells = [cell(name, code, grade=True, locked=True, points=1) for name in tests]
    write(course.root / "solutions/ps1/ps1.ipynb", [cell("answer", answer, solution=True), *cells])
    directory = CourseDirectory(config=course.config, assignment_id="ps1")
    GenerateAssignment(coursedir=directory, config=course.config, force=True).start()
    return course.root / "labs/ps1/ps1.ipynb"


def test_a_cell_can_be_added_to_an_assignment_that_has_submissions(tmp_path):
    course = make_course(tmp_path / "course")
    generate(course, ["first"])
    with Gradebook(course.db_url) as book, book.db.no_autoflush:  # Otherwise, nbgrader causes a warning.
        book.add_student("ada")
        book.add_submission("ps1", "ada")
    assert '"second"' in generate(course, ["first", "second"]).read_text(encoding="utf-8")
    with Gradebook(course.db_url) as book:
        assert book.find_submission("ps1", "ada").max_score == 2


def test_an_assignment_that_cannot_be_generated_keeps_its_released_files(tmp_path):
    course = make_course(tmp_path / "course")
    released = generate(course, ["first"])
    before = released.read_bytes()
    with pytest.raises(NbGraderException):
        generate(course, ["first"], answer="### BEGIN SOLUTION\nx = 1")
    assert released.read_bytes() == before


@pytest.mark.in_ci("x == 1-", "doctest")
@pytest.mark.sandbox
@pytest.mark.needs("bubblewrap")
@pytest.mark.parametrize(
    ("code", "reason"),
    [
        ("x == 1", ""),
        ("'pass' if x else 'fail'", "neither a score nor a known kind of result"),
        ("import doctest\ndoctest.testmod()", "found no test cases"),
        ("sum(value != 1 for value in [x])", "returned 0 as its score"),
    ],
)
def test_generating_warns_of_a_test_that_the_reference_solution_does_not_pass(tmp_path, caplog, code, reason):
    course = make_course(tmp_path / "course")
    assert generate(course, ["first"], code=code).is_file()
    assert ("does not get full points for first in ps1." in caplog.text) == bool(reason)
    assert reason in caplog.text


def test_a_misspelled_setting_neither_stops_generating_nor_releases_hidden_files(tmp_path):
    course = make_course(tmp_path / "course")
    (course.root / "solutions/ps1/hidden").mkdir(parents=True)
    (course.root / "solutions/ps1/hidden/cases.txt").touch()
    course.config.Ds101.wokrers = 2
    released = generate(course, ["first"], code="x == 1")
    assert list(released.parent.iterdir()) == [released]
