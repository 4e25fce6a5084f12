"""GitHub Classroom's repositories reach their students, and no submission replaces that of another student."""

import shutil
from pathlib import Path

import pytest
from grading_course import LAB, make_course
from grading_lms import NOTEBOOK, collect_files, column, enroll, exported, grade, moodle, placed, work, zipped
from hypothesis import given
from hypothesis import strategies as st

from autograder.grading.course import Course
from autograder.grading.lms.archives import collect
from autograder.grading.lms.repository_names import assignments_in, readings
from autograder.grading.submissions.repository_files import lab_files

pytestmark = pytest.mark.grading
CLASS = "id,first_name,last_name,email\nida,Ida,Vogl,ida@example.edu\ntom,Tom,Reyes,\nann,Ann,Lee,\n"
COMMIT = "3f2a1bc9" * 5


@pytest.fixture
def course(tmp_path: Path) -> Course:
    course = make_course(tmp_path / "course")
    (course.folder("source") / "lab02-calls").mkdir()
    shutil.copy(course.folder("source") / LAB / NOTEBOOK, course.folder("source") / "lab02-calls" / "lab02-calls.ipynb")
    return course


def repository(folder: str, score: int) -> dict[str, bytes]:
    """Return a copy of the student bundle, which has more notebooks than a submission may have."""
    files = {f"course/{number:02}-chapter.ipynb": work(0) for number in range(25)}
    files |= {"labs/lab02-calls/lab02-calls.ipynb": work(0), f"labs/{LAB}/{NOTEBOOK}": work(score)}
    files |= {f"labs/{LAB}/helper.py": b"", "ds101/__init__.py": b"", "start.py": b"", ".git/HEAD": b""}
    return {f"{folder}/{path}".lstrip("/"): content for path, content in files.items()}


def write(folder: Path, files: dict[str, bytes]) -> Path:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


@pytest.mark.parametrize("form", ["clones", "each clone", "zip", "tar", "each zip", "folder of zips", "flat zips"])
def test_repositories_are_collected_in_every_form(course: Course, tmp_path: Path, form: str) -> None:
    enroll(course, "id,GitHub username\nida,@Ida-V\ntom,\n")
    scores = {"lab-1-framing-ida-v-main": 1, f"lab-1-framing-Tom-{COMMIT}": 2}
    folder = tmp_path / "lab-1-framing-submissions"
    for name, score in scores.items():
        files = repository("" if form == "flat zips" else name, score)
        write(folder, {f"{name}.zip": zipped(files)} if form.endswith((" zip", " zips")) else files)
    sources = sorted(folder.iterdir()) if form.startswith(("each", "flat")) else [folder]
    if form in ("zip", "tar"):
        sources = [Path(shutil.make_archive(str(tmp_path / "all"), form, tmp_path, folder.name))]
    for source in sources:
        assert collect(course, LAB, source).complete
    assert placed(course) == {"ida": 1, "tom": 2}
    if form != "folder of zips":
        files = (course.folder("submitted") / "ida").rglob("*.*")
        assert sorted(path.name for path in files) == ["helper.py", NOTEBOOK]


@pytest.mark.parametrize("path", [NOTEBOOK, f"notebooks/{NOTEBOOK}"])
def test_a_repository_without_the_bundle_keeps_its_name(course: Course, tmp_path: Path, path: str) -> None:
    collect(course, LAB, write(tmp_path / "lab01-owl", {path: work(1), "README.md": b""}))
    collect_files(course, {f"lab01-elk-main/{path}": 2})
    enroll(course, "id,github\nida,owl\ntom,elk\n")
    assert placed(course) == {"ida": 1, "tom": 2}


@pytest.mark.parametrize("version", ["0.18.0", "1.0.0.dev0", "1.0.0rc1"])
def test_a_folder_named_after_any_version_of_the_bundle_is_not_a_student(
    course: Course, tmp_path: Path, version: str
) -> None:
    collect(course, LAB, write(tmp_path / "lab01-owl", {f"ds101-{version}/{NOTEBOOK}": work(1)}))
    enroll(course, "id,github\nida,owl\n")
    assert placed(course) == {"ida": 1}


def test_work_in_a_copy_outside_the_labs_folder_is_graded(course: Course) -> None:
    enroll(course, CLASS)
    untouched = (course.folder("release") / LAB / NOTEBOOK).read_bytes()
    collect_files(
        course, repository("lab01-ida", 0) | {f"lab01-ida/labs/{LAB}/{NOTEBOOK}": untouched, "lab01-ida/a.ipynb": 3}
    )
    grade(course)
    assert column(exported(course), "student", "lab01_raw")["ida"] == "3"


def test_two_rows_of_the_roster_that_match_one_student_link_neither_username(course: Course) -> None:
    enroll(course, CLASS)
    collect_files(course, repository("lab01-owl", 1) | repository("lab01-fox", 2) | repository("lab01-ida", 3))
    rows = 'Tom Reyes,owl,1,\n"Reyes, Tom",fox,2,\nida,ida,3,\n'
    outcome = enroll(course, "identifier,github_username,github_id,name\n" + rows)
    assert placed(course) == {"lab01-owl": 1, "lab01-fox": 2, "ida": 3}
    assert "skipped Tom Reyes, who may be tom" in "".join(outcome)


def test_the_roster_links_usernames_before_or_after_collecting(course: Course) -> None:
    enroll(course, CLASS + "bk1,Ben,Kim,\nbk2,Ben,Kim,\n")
    collect_files(course, repository("lab01-owl", 1) | repository("lab01-ida", 2) | repository("lab01-kim", 3))
    outcome = enroll(
        course,
        '"identifier","github_username","github_id","name"\n"IDA@example.edu","owl","1","Tom Reyes"\n'
        '"Reyes, Tom","ida","2",""\n"ann","","",""\n"Ben Kim","kim","3",""\n"","stranger","4",""\n',
    )
    assert placed(course) == {"ida": 1, "lab01-ida": 2, "lab01-kim": 3}
    assert collect(course, LAB, None, yes=True).complete
    assert placed(course) == {"ida": 1, "tom": 2, "lab01-kim": 3}
    assert "skipped Ben Kim, who may be bk1 or bk2" in "".join(outcome)
    assert "skipped stranger" in "".join(outcome)
    enroll(course, "id,email\nivogl,ida@example.edu\n")
    assert placed(course)["ivogl"] == 1


def test_a_roster_is_enough_as_a_class_list_and_may_have_teams(course: Course) -> None:
    rows = "ida@example.edu,a,1,,Night Owls\nTom Reyes,b,2,,Night Owls\ns123,c,3,,\n"
    enroll(course, f"identifier,github_username,github_id,name,group_name\n{rows}")
    assert collect_files(course, repository("dist-sys-night-owls", 1) | repository("dist-sys-c", 2)).complete
    assert placed(course) == {"ida": 1, "Tom Reyes": 1, "s123": 2}


@pytest.mark.parametrize(
    ("rows", "message"), [("ida,a b", "line 2: ignored 'a b'"), ("ida,a\ntom,A", "because ida and tom have it")]
)
def test_an_invalid_username_is_reported(course: Course, rows: str, message: str) -> None:
    assert message in "".join(enroll(course, f"id,github\n{rows}\n"))
    collect_files(course, repository("lab01-a", 1), force=True)
    assert placed(course) == {"lab01-a": 1}


@pytest.mark.parametrize("name", ["lab01-mary-ann", "lab01-cs2-ann", "mary-ann", "lab01-ann-1", "lab01-ida-main"])
def test_a_name_that_may_be_another_users_is_not_guessed(course: Course, name: str) -> None:
    enroll(course, CLASS + "ida-main,Ida,Main,\n")
    outcome = collect_files(course, repository(name, 1))
    assert placed(course) == {name: 1}
    assert "The ID or username is ambiguous." in outcome[-2]


def test_a_students_subfolders_cannot_claim_other_students(course: Course) -> None:
    enroll(course, CLASS)
    collect_files(
        course, repository("x-eve", 1) | {f"x-eve/{name}/{NOTEBOOK}": 0 for name in ("ida", "tom")}, force=True
    )
    assert placed(course) == {"x-eve": 1}


def test_a_repository_for_another_lab_is_not_collected(course: Course) -> None:
    enroll(course, CLASS)
    outcome = collect_files(course, repository("lab01-ida", 1) | repository("lab02-tom", 0))
    assert placed(course) == {"ida": 1}
    assert "lab02-tom: not collected, because it is for lab02-calls" in "".join(outcome)


def test_a_later_download_of_the_same_repository_replaces_the_earlier_one(course: Course) -> None:
    enroll(course, CLASS)
    for score, suffix in enumerate(["-main", f"-{COMMIT}", "", "-3f2a1bc"]):
        assert collect_files(course, repository(f"lab01-ida{suffix}", score)).complete
        assert placed(course) == {"ida": score}


@pytest.mark.in_ci("False", "True-work")
@pytest.mark.parametrize(
    ("first", "second", "number"),
    [
        (f"work/{NOTEBOOK}", f"work/{NOTEBOOK}", "work"),
        (f"lab01-final/{NOTEBOOK}", f"lab01-final/{NOTEBOOK}", "lab01-final"),
        (f"Ben Kim/{NOTEBOOK}", f"Ben Kim/{NOTEBOOK}", "Ben Kim"),
        (f"anything/{NOTEBOOK}", f"anything/{NOTEBOOK}", "anything"),
        (moodle("Owls", 12), moodle("Elks", 12), "12"),
        (
            f"Lab 1_Red_attempt_2026-10-11-09-00-00_{NOTEBOOK}",
            f"Lab 1_Red_attempt_2026-10-12-09-00-00_{NOTEBOOK}",
            "Red",
        ),
    ],
)
@pytest.mark.parametrize("is_matched_at_once", [False, True])
def test_a_submission_never_replaces_one_that_may_be_from_someone_else(
    course: Course, first: str, second: str, number: str, is_matched_at_once: bool
) -> None:
    enroll(course, CLASS + "bk1,Ben,Kim,\nbk2,Ben,Kim,\n")
    collect_files(course, {first: 1}, f"{number}=ida")
    if is_matched_at_once:
        assert collect_files(course, {second: 2}, f"{number}=tom").complete
    else:
        # Only a name that students have may be collected without the instructor's request.
        assert not collect_files(course, {second: 2}, force=number != "Ben Kim").complete
        collect_files(course, {second: 2})
        assert collect(course, LAB, None, [f"{number}.2=tom"]).complete
    assert placed(course) == {"ida": 1, "tom": 2}
    assert collect_files(course, {second: 3}, f"{number}=tom").complete
    assert placed(course) == {"ida": 1, "tom": 3}


def test_a_new_download_of_the_same_folders_replaces_them(course: Course) -> None:
    collect_files(course, {f"eve/{NOTEBOOK}": 0, f"tom/{NOTEBOOK}": 1})
    assert collect_files(course, {f"eve/{NOTEBOOK}": 1}).complete
    enroll(course, CLASS)
    assert collect_files(course, {f"eve/{NOTEBOOK}": 2, f"tom/{NOTEBOOK}": 1}).complete
    assert placed(course) == {"eve": 2, "tom": 1}


def test_moodle_submissions_that_share_a_number_are_not_merged(course: Course) -> None:
    enroll(course, CLASS)
    files = {f"Ida Vogl_assignsubmission_file/{NOTEBOOK}": 1, f"Tom Reyes_assignsubmission_file/{NOTEBOOK}": 2}
    for _ in range(2):
        collect_files(course, files)
        assert placed(course) == {"ida": 1, "tom": 2}


words = st.lists(st.sampled_from(["ann", "7", "main", "hw", "Mary", "a1b2c3d"]), min_size=1, max_size=4).map("-".join)


@given(words, words, st.sampled_from(["", "-main", "-master", f"-{COMMIT}", "-3f2a1bc", "-main (2)"]))
def test_the_true_reading_of_a_repository_name_is_always_found(term: str, user: str, suffix: str) -> None:
    name, assignment = f"{term}-lab01-{user}{suffix}", f"{term}-lab01".lower()
    assert (assignment, user.lower(), "") in readings(name)
    assert assignments_in(name, LAB, ()) == {assignment}


@given(st.lists(words | st.just("labs"), max_size=3), st.lists(words, max_size=4))
def test_wrapper_folders_do_not_change_which_files_belong_to_a_lab(wrappers: list[str], others: list[str]) -> None:
    inner = [f"labs/{LAB}/{NOTEBOOK}", *(f"course/{name}.ipynb" for name in others), *others]
    assert list(lab_files(["/".join([*wrappers, path]) for path in inner], LAB, []).values()) == [NOTEBOOK]
