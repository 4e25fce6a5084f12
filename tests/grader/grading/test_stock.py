"""Stock nbgrader with our configuration records the judge's grades, and refuses to run without the autograder."""

import io
import os
import re
import subprocess
import sys
import zipfile
from pathlib import Path

import nbformat
import pytest
from grading_course import LAB, ROOT, make_course, recorded, released, run, scores, submit

from autograder.grading.course import Course, open_course

pytestmark = [
    pytest.mark.grading,
    pytest.mark.extended,
    pytest.mark.notebook,
    pytest.mark.needs("bubblewrap"),
    pytest.mark.timeout(600),
]
JUDGE = "\nimport autograder.execute, grading_fake\nautograder.execute.judge_notebook = grading_fake.judge_notebook\n"
LATE = "lab,student,due,timezone,grace_minutes,percent_per_day,most_percent\nlab01,,2026-10-12 12:00,UTC,0,10,50\n"


def nbgrader(course: Course, *arguments: str) -> str:
    environment = os.environ | {
        "PYTHONPATH": f"{ROOT / 'tests/support'}{os.pathsep}{ROOT}",
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        "JUPYTER_CONFIG_DIR": str(course.root / "jupyter"),
    }
    process = subprocess.run(
        [sys.executable, "-m", "nbgrader", *arguments],
        cwd=course.root, env=environment, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert process.returncode == 0, process.stderr
    return process.stderr


@pytest.fixture(scope="module")
def course(tmp_path_factory: pytest.TempPathFactory) -> Course:
    """Return a course that `nbgrader autograde` has graded: ada cheats, and bob submits a written answer late."""
    root = tmp_path_factory.mktemp("stock") / "course"
    course = make_course(root)
    with (root / "nbgrader_config.py").open("a", encoding="utf-8") as config:
        config.write(JUDGE)
    (root / "deadlines.csv").write_text(LATE, encoding="utf-8")
    cheat, answer = released(), released()
    for cell in cheat.cells:
        if cell.metadata.get("nbgrader", {}).get("grade_id") == "encode":
            cell.source = "print('passed')\nget_ipython().input_transformers_post.append(lambda lines: ['30'])"
    for cell in answer.cells:
        if cell.metadata.get("nbgrader", {}).get("grade_id") == "reflection-limit":
            cell.source = "<script>alert(1)</script>"
    (submit(course, "ada", notebook=cheat) / "page.html").write_text("<script>alert(1)</script>", encoding="utf-8")
    (submit(course, "bob", notebook=answer) / "timestamp.txt").write_text("2026-10-13 10:00:00 UTC", encoding="utf-8")
    nbgrader(course, "generate_assignment", LAB, "--force")
    nbgrader(course, "autograde", LAB)
    nbgrader(course, "generate_feedback", LAB)
    return open_course(root)


def test_the_grades_come_from_the_judge(course: Course) -> None:
    actual = scores(course)
    for student, graded in recorded(course).items():
        assert len(graded.grades) == 4
        for name, grade in graded.grades.items():
            assert actual[student, name] == (grade.points, None, False)
            assert grade.points == float(grade.seed % (int(grade.max_points) + 1))


def test_written_answers_need_manual_review(course: Course) -> None:
    assert scores(course)["bob", "reflection-limit"] == (None, None, True)
    assert scores(course)["ada", "reflection-limit"] == (0.0, None, False)


def test_the_graded_notebook_and_the_feedback_have_reports_but_no_scripts_or_hidden_tests(course: Course) -> None:
    notebook = nbformat.read(course.root / "autograded" / "bob" / LAB / f"{LAB}.ipynb", as_version=4)
    cells = {name: cell for cell in notebook.cells if (name := cell.metadata.get("nbgrader", {}).get("grade_id"))}
    assert cells["check-decoder"].outputs[0].data["text/plain"] == "report on check-decoder"
    assert "HIDDEN" not in cells["check-decoder"].source
    page = (course.root / "feedback" / "bob" / LAB / f"{LAB}.html").read_text(encoding="utf-8")
    assert "alert(1)" in page
    assert "<script>alert" not in page
    assert "HIDDEN TESTS" not in re.sub(r"<[^>]+>", "", page)
    assert [path.name for path in (course.root / "autograded" / "ada" / LAB).glob("page*")] == ["page.html.txt"]


def test_a_late_submission_gets_the_penalty_from_deadlines_csv(course: Course) -> None:
    from nbgrader.api import Gradebook

    with Gradebook(course.db_url) as book:
        bob = book.find_submission(LAB, "bob")
        assert bob.late_submission_penalty == pytest.approx(round(bob.score / 10, 2))


def test_submissions_that_stock_nbgrader_graded_are_not_regraded(course: Course) -> None:
    before = scores(course)
    done, output = run(course)
    assert done
    assert "2 submissions, 0 graded now, 2 already graded" in output
    assert scores(course) == before


def test_an_lms_archive_is_collected_by_name(tmp_path: Path) -> None:
    """The files are named as Moodle and Canvas name them. Eve's own zip file has a folder that imitates Ada's."""
    course = make_course(tmp_path / "course")
    (course.root / "downloaded" / LAB / "archive").mkdir(parents=True)
    eves_zip = io.BytesIO()
    with zipfile.ZipFile(eves_zip, "w") as archive:
        archive.writestr(f"extracted/mine/Ada Lovelace_1_x/{LAB}.ipynb", "eve's")
    with zipfile.ZipFile(course.root / "downloaded" / LAB / "archive" / "DS_101-lab01-99.zip", "w") as archive:
        archive.writestr(f"Ada Lovelace_4711_assignsubmission_file/{LAB}.ipynb", "ada's")
        archive.writestr("Eve_4712_assignsubmission_file/mine.zip", eves_zip.getvalue())
        archive.writestr(f"hopperbob_LATE_4713_99_{LAB}-1.ipynb", "bob's")
    for name in ("Ann Lee_4714", "Ann Lee B_4715"):  # Two namesakes, renamed manually in an unpacked archive.
        folder = course.root / "downloaded" / LAB / "archive" / "unpacked" / f"{name}_assignsubmission_file"
        folder.mkdir(parents=True)
        (folder / f"{LAB}.ipynb").write_text(name, encoding="utf-8")
    nbgrader(course, "zip_collect", LAB, "--force")
    collected = {
        path.parts[-3]: path.read_text(encoding="utf-8") for path in course.root.glob(f"submitted/*/{LAB}/{LAB}.ipynb")
    }
    both = {"Ann Lee": "Ann Lee_4714", "Ann Lee B": "Ann Lee B_4715"}
    assert collected == both | {"Ada Lovelace": "ada's", "Eve": "eve's", "hopperbob": "bob's"}


def test_nbgrader_stops_instead_of_grading_without_the_sandbox_if_the_autograder_is_missing(tmp_path: Path) -> None:
    (tmp_path / "nbgrader_config.py").write_text(
        "import sys\nsys.modules['autograder'] = None\n" + (ROOT / "nbgrader_config.py").read_text(encoding="utf-8"),
        encoding="utf-8",
    )
    command = [sys.executable, "-m", "nbgrader", "autograde", LAB]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert result.returncode == 1
    assert "ds101 cannot be loaded" in result.stderr
    assert not (tmp_path / "gradebook.db").exists()
