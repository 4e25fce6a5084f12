"""The archive of another assignment is refused, and never keeps the right one out."""

from pathlib import Path

import nbformat
import pytest
from grading_lms import enroll, moodle, zipped
from nbformat import v4
from nbgrader_assignments import cell, write

from autograder.grading.course import Course, CourseError
from autograder.grading.lms.archives import collect
from autograder.grading.lms.placement import Outcome

pytestmark = pytest.mark.grading
FILE, STUDENTS = "problem1.ipynb", ("ada", "bob", "cy", "dee")
SYSTEMS = ("canvas", "moodle", "blackboard", "brightspace", "gradescope", "folder")


def cells(topic: str, answer: str = "") -> list[nbformat.NotebookNode]:
    test = cell("test", f"assert answer({topic!r})", grade=True, locked=True, points=5)
    return [v4.new_markdown_cell(f"# {topic}"), cell("answer", answer, solution=True), test]


def assign(course: Course, lab: str, topic: str) -> None:
    write(course.folder("source") / lab / FILE, cells(topic))


@pytest.fixture
def course(course: Course) -> Course:
    assign(course, "ps1", "quorums")
    assign(course, "ps2", "clocks")
    rows = (f"{name},{name},Test,{name}@example.edu,{number}\n" for number, name in enumerate(STUDENTS, start=101))
    enroll(course, "id,first_name,last_name,email,lms_user_id\n" + "".join(rows))
    return course


def download(course: Course, lab: str, system: str, week: int, *topics: str, answer: str = "", **options) -> Outcome:
    """Collect the LMS's assignment of some week, in which each student has uploaded the notebook about a topic."""
    files, metadata = {}, ""
    for number, (name, topic) in enumerate(zip(STUDENTS, topics, strict=False), start=101):
        path = {
            "canvas": f"test{name}_{number}_{week}{len(answer)}{number}_{FILE}",
            "moodle": moodle(f"{name} Test", 1000 * week + number, FILE),
            "blackboard": f"Week {week}_{name}_attempt_2026-10-1{week}-09-00-0{len(answer)}_{FILE}",
            "brightspace": f"{number}-7{week} - {name} Test - Oct 1{week}, 2026 90{len(answer)} AM/{FILE}",
            "gradescope": f"submission_{number}/{FILE}",
            "folder": f"{name}/{FILE}",
        }[system]
        notebook = v4.new_notebook(cells=cells(topic, f"# {name} {week} {answer}"))
        files[path] = nbformat.writes(notebook).encode()
        metadata += f"submission_{number}:\n  :created_at: 2026-10-1{week} 09:00:0{len(answer)} Z\n"
        metadata += f"  :submitters:\n  - :email: {name}@example.edu\n"
    if system == "gradescope":
        files["submission_metadata.yml"] = metadata.encode()
    path = course.root / f"{system}{week}{answer}.zip"
    if not path.exists():  # The IDs of the cells are random.
        path.write_bytes(zipped(files))
    return collect(course, lab, path, yes=True, **options)


def work_for(course: Course, lab: str) -> dict[str, str]:
    """Return the topic of each student's notebook."""
    paths: list[Path] = list(course.folder("submitted").glob(f"[!.]*/{lab}/{FILE}"))
    return {path.parts[-3]: nbformat.read(path, 4).cells[0].source.removeprefix("# ") for path in paths}


@pytest.mark.parametrize("system", SYSTEMS)
def test_notebooks_of_another_lab_are_refused_and_do_not_keep_the_right_ones_out(course: Course, system: str) -> None:
    with pytest.raises(CourseError, match="is for ps2"):
        download(course, "ps1", system, 2, "clocks", "clocks", "clocks")
    assert work_for(course, "ps1") == {}
    download(course, "ps1", system, 2, "clocks", "clocks", "clocks", force=True)
    assert download(course, "ps2", system, 2, "clocks", "clocks", "clocks").complete
    assert download(course, "ps1", system, 1, "quorums", "quorums").complete
    with pytest.raises(CourseError, match="is for ps2"):
        download(course, "ps1", system, 2, "clocks", "clocks", "clocks")
    assert work_for(course, "ps1") == {"ada": "quorums", "bob": "quorums"}


@pytest.mark.parametrize("system", ["canvas", "moodle", "brightspace"])
def test_the_right_archive_returns_after_a_wrong_one_has_replaced_it(course: Course, system: str) -> None:
    download(course, "ps1", system, 1, "quorums", "quorums")
    download(course, "ps1", system, 2, "clocks", "clocks", force=True)
    assert download(course, "ps1", system, 1, "quorums", "quorums").complete
    assert work_for(course, "ps1") == {"ada": "quorums", "bob": "quorums"}


@pytest.mark.parametrize("system", SYSTEMS)
def test_keys_tell_labs_with_the_same_notebook_apart(course: Course, system: str) -> None:
    assign(course, "ps2", "quorums")
    assert download(course, "ps2", system, 2, "quorums", "quorums").complete
    answer = "new" if system in ("moodle", "blackboard", "brightspace") else ""  # Their keys outlast a resubmission.
    with pytest.raises(CourseError, match="is for ps2"):
        download(course, "ps1", system, 2, "quorums", "quorums", answer=answer)
    assert download(course, "ps1", system, 1, "quorums", "quorums").complete


@pytest.mark.parametrize("system", ["blackboard", "brightspace"])
def test_work_from_another_of_the_systems_assignments_replaces_nothing_unasked(course: Course, system: str) -> None:
    download(course, "ps1", system, 1, "quorums", "quorums")
    with pytest.raises(CourseError, match="is for another assignment"):
        download(course, "ps1", system, 3, "quorums", "quorums")
    download(course, "ps1", system, 3, "quorums", "quorums", force=True)
    assert download(course, "ps1", system, 3, "quorums", "quorums", answer="new").complete


def test_the_same_students_work_for_another_course_is_refused(course: Course) -> None:
    with pytest.raises(CourseError, match="is for another assignment"):
        download(course, "ps1", "canvas", 1, "compilers", "compilers")


def test_one_student_who_repeats_the_course_does_not_admit_last_terms_archive(course: Course) -> None:
    notebook = nbformat.writes(v4.new_notebook(cells=cells("quorums"))).encode()
    files = {
        f"{name}_{number}_7_{FILE}": notebook for name, number in [("testada", 101), ("x", 901), ("y", 902), ("z", 903)]
    }
    (path := course.root / "old.zip").write_bytes(zipped(files))
    with pytest.raises(CourseError, match="almost no name"):
        collect(course, "ps1", path)


def test_one_students_wrong_file_does_not_refuse_the_class(course: Course) -> None:
    assert download(course, "ps1", "canvas", 1, "clocks", "quorums").complete
    assert download(course, "ps1", "canvas", 1, "clocks", "quorums", answer="new").complete
    assert work_for(course, "ps1") == {"ada": "clocks", "bob": "quorums"}


def test_one_students_file_does_not_set_aside_a_class_that_was_collected_with_force(course: Course) -> None:
    download(course, "ps1", "canvas", 1, *["compilers"] * 4, force=True)
    assert download(course, "ps1", "canvas", 1, *["compilers"] * 4).complete
    download(course, "ps1", "canvas", 1, "quorums", answer="new")
    assert list(work_for(course, "ps1").values()).count("compilers") == 3
