"""A course keeps its edition of the checks until the instructor changes it, and a grade keeps it until a regrade."""

import csv
import shutil
from pathlib import Path

import pytest
from course_folders import ds101, edit, write
from grading_course import LAB, ROOT, calls, make_course, recorded, run, scores, submit
from nbgrader.api import Gradebook
from traitlets.config import Config

from autograder.course_folder.clone import release_of
from autograder.course_folder.creation import create_course
from autograder.gradescope.archive import _scoring_configuration
from autograder.grading.assignments.source import open_source
from autograder.grading.course import Course, open_course
from autograder.grading.edition_notices import edition_notices, remember_bundle
from autograder.grading.gradebook.database import EDITIONS, RELEASES, open_gradebook
from autograder.grading.lms.export import export
from autograder.grading.submissions.staleness import stale_warnings
from autograder.grading.submissions.versions import students_by_edition
from autograder.sandbox.provisioner import _mode_variables
from ds101.labs.checks_version import VERSIONS
from ds101.labs.editions import NEWEST, VARIABLE, local_edition

pytestmark = pytest.mark.grading


@pytest.fixture
def course(tmp_path: Path) -> Course:
    return make_course(tmp_path / "course")


def change(course: Course, edition: str) -> None:
    write(course.root / "my_course.py", f"c.Ds101.edition = {edition!r}\n")
    course.config.Ds101.edition = edition


def test_only_a_new_course_gets_the_newest_edition(tmp_path):
    for _ in range(2):
        ds101(tmp_path, "init", ".")
        assert local_edition(tmp_path) == NEWEST
    (tmp_path / "my_course.py").unlink()
    assert "edition 1.1" in ds101(tmp_path, "init", ".").stdout
    assert local_edition(tmp_path) == "1.1"


def test_restored_settings_have_the_edition_of_the_latest_grade_or_else_of_the_last_bundle(course, tmp_path):
    folder = tmp_path / "folder"
    list(create_course(folder))

    def restored_edition():
        (folder / "my_course.py").unlink()
        list(create_course(folder))
        return local_edition(folder)

    remember_bundle(Course(folder, Config({"Ds101": {"edition": NEWEST}})))
    assert restored_edition() == NEWEST
    for student, edition in [("ada", "1.1"), ("bob", NEWEST)]:
        change(course, edition)
        submit(course, student)
        run(course)
        shutil.copy(course.root / "gradebook.db", folder)
        assert restored_edition() == edition


@pytest.mark.parametrize(("setting", "edition"), [("", "1.1"), ('c.Ds101.edition = "1.2"', "1.2")])
def test_a_course_that_moves_into_a_new_folder_keeps_its_edition(tmp_path, setting, edition):
    for name, text in {"nbgrader_config.py": setting, "ds101/__init__.py": "", "solutions/README.md": ""}.items():
        write(tmp_path / "clone" / name, text)
    ds101(tmp_path, "init", "new")
    ds101(tmp_path, "init", "new", "--from", "clone")
    assert local_edition(tmp_path / "new") == edition


def test_a_clone_has_its_current_versions_and_not_the_last_stricter_ones():
    assert release_of(ROOT).checks == VERSIONS


def test_a_number_is_refused_with_advice(tmp_path):
    ds101(tmp_path, "init", ".")
    edit(tmp_path / "my_course.py", f'"{NEWEST}"', NEWEST)
    assert "Include the quotes." in ds101(tmp_path, "status", status=1).stdout


def test_a_newer_edition_is_announced_once_and_status_repeats_it(course):
    (notice,) = edition_notices(course)
    assert f'stays on 1.1 until you set c.Ds101.edition = "{NEWEST}" in my_course.py' in notice
    assert not list(edition_notices(course))
    assert f"graded with edition 1.1 of the checks.\n{notice}" in ds101(course.root, "status").stdout


def test_a_course_with_only_ordinary_tests_hears_nothing_of_editions(tmp_path):
    course = Course(tmp_path, Config(), is_ordinary=True)
    remember_bundle(course)
    assert not [*edition_notices(course), *tmp_path.iterdir()]


def test_a_bundle_of_another_edition_causes_a_warning(course):
    write(course.root / "dist/ds101-1.1.2.zip")
    change(course, NEWEST)
    assert "its last bundle has edition 1.1" in "".join(edition_notices(course))
    remember_bundle(course)
    assert not list(edition_notices(course))
    change(course, "1.1")
    assert f"its last bundle has edition {NEWEST}" in "".join(edition_notices(course))


def test_a_setting_that_notebooks_cannot_read_causes_a_warning(course):
    write(course.root / "my_course.py", "c.Ds101.edition = str(1.2)")
    assert "`ds101 check` use edition 1.1" in "".join(edition_notices(open_course(course.root)))


@pytest.mark.parametrize("edition", ["1.1", "1.2"])
def test_the_judge_gradescope_and_validate_get_the_edition(course, monkeypatch, edition):
    change(course, edition)
    with open_source(course, LAB) as source:
        assert {question.edition for question in source.questions} == {edition}
        assert f"c.Ds101.edition = {edition!r}" in _scoring_configuration(source).decode()
    monkeypatch.setenv("NBGRADER_EXECUTION", "validate")
    assert _mode_variables(course.root / "labs" / LAB)[VARIABLE] == edition


def test_a_change_alters_no_grade_until_a_regrade_which_keeps_manual_grades(course):
    submit(course, "ada")
    run(course)
    with open_gradebook(course) as book:  # Earlier releases lack this table.
        EDITIONS.drop(book.engine)
    with Gradebook(course.db_url) as book:
        book.find_grade("check-encode", LAB, LAB, "ada").manual_score = 0.5
        book.db.commit()
    before = export(course)
    change(course, "1.2")
    assert "for ada: they come from another edition" in run(course)[1]
    assert (calls(course), export(course)) == (1, before)
    change(course, "1.1")
    assert stale_warnings(course) == []
    change(course, "1.2")
    assert "edition" not in run(course, force=True, yes=True)[1]
    assert students_by_edition(recorded(course)) == {"1.2": ["ada"]}
    assert scores(course)["ada", "check-encode"][1] == 0.5


def test_a_submission_that_must_run_again_keeps_its_edition_and_the_mix_is_reported(course):
    submit(course, "ada", do="always open")  # One of its checks is also retried alone.
    run(course)
    change(course, "1.2")
    shutil.rmtree(course.root / "autograded")
    submit(course, "bob")
    assert "different editions of the checks: edition 1.1 for ada; edition 1.2 for bob." in run(course)[1]
    assert calls(course, "ada") == 4
    assert [row["lab01_edition"] for row in csv.DictReader(export(course).splitlines())] == ["1.1", "1.2"]


def test_a_grade_that_an_earlier_release_has_replaced_has_the_first_edition(course):
    change(course, "1.2")
    submit(course, "ada")
    run(course)
    with open_gradebook(course) as book, book.transaction() as session:
        session.execute(RELEASES.update().values(ds101_version="1.1.2"))
    assert students_by_edition(recorded(course)) == {"1.1": ["ada"]}
