"""`ds101 exam` as an instructor uses it, and the files that it exports."""

import json
import re
import shutil
from base64 import b64decode
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from xml.etree.ElementTree import fromstring
from zipfile import ZipFile

import exam_oracles as oracles
import pytest
import typer
from course_folders import edit
from paths import ROOT
from PIL import Image
from typer.testing import CliRunner

from autograder.exam.command import exam as exam_command
from autograder.exam.questions import TYPES
from autograder.exam.variants import ExamError
from autograder.grading.assignments.bundle_contents import FOLDERS
from autograder.grading.course import CourseError
from autograder.shared_folders import RELEASED_FOLDERS
from tests.project.compatibility.archives import record_of

FOLDER = Path("exams")
QUICK = ("--question", "quorums,availability")


def run(*arguments):
    app = typer.Typer()
    app.command()(exam_command)
    return CliRunner().invoke(app, list(map(str, arguments)), catch_exceptions=False)


def read(name, folder=FOLDER):
    return (folder / name).read_text(encoding="utf-8")


def articles(folder=FOLDER):
    return re.findall(r"<article>.*?</article>", read("exams.html", folder), re.DOTALL)


def contents():
    return {path.name: path.read_bytes() for path in FOLDER.iterdir()}


@pytest.fixture(autouse=True)
def _empty_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture(scope="module")
def exported(tmp_path_factory):
    """Return a folder with three full exams in every format."""
    folder = tmp_path_factory.mktemp("exam")
    formats = ("--format", "html", "--format", "moodle", "--format", "canvas")
    assert run("-n", 3, "-o", folder, "--seed", "a long and secret seed", "--title", "A/B <&>", *formats).exit_code == 0
    return folder


def correct_answers(folder):
    """Solve the printed exams by brute force, and return the answers in the order of an LMS export."""
    shown = oracles.questions_in(read("exams.html", folder))
    return [oracles.solve(question) for kind in TYPES for question in shown if question.type == kind.name]


def test_a_students_exam_does_not_change_when_others_join_or_leave():
    Path("class.csv").write_text("id,first_name\nada,Ada\nben,Ben\n", encoding="utf-8")
    run("class.csv", *QUICK)
    ada, ben = articles()
    Path("class.csv").write_bytes("\ufeffid;first_name\r\nzoë;Zoë\r\ncy;Cy\r\nben;Ben\r\n".encode())
    assert "Reusing the seed" in run("class.csv", *QUICK).output
    assert articles()[2] == ben
    assert ada not in articles()


@pytest.mark.parametrize(
    ("content", "ids"),
    [
        ("Name\r\nJosé Núñez\r\nAda King\r\n".encode("utf-16"), ["José Núñez", "Ada King"]),
        ("Surname;First name;Seat\nNúñez;José;4\nKing;Ada;5\n;;\n".encode("utf-8-sig"), ["José Núñez", "Ada King"]),
        ("Name,SID\nJosé Núñez,007\nJosé Núñez,008\n".encode(), ["007", "008"]),
    ],
)
def test_a_list_of_names_is_enough(content, ids):
    Path("class.csv").write_bytes(content)
    run("class.csv", *QUICK)
    assert [re.search(r"Exam ID: <bdi>(.*?)<", article)[1] for article in articles()] == ids
    assert "José Núñez" in articles()[0]


def test_a_name_is_not_printed_in_a_guessed_encoding():
    Path("class.csv").write_bytes("Name\r\nAda King\r\nŁucja Nowak\r\n".encode("cp1250"))
    with pytest.raises(CourseError, match="line 3: '£ucja Nowak' may be misread"):
        run("class.csv", *QUICK)


def test_the_default_seed_is_random_and_only_the_key_reveals_it():
    for folder in ("first", "second"):
        run("-n", 5, "-o", folder, *QUICK)
    assert articles(Path("first")) != articles(Path("second"))
    seed = json.loads(read("seed.json", Path("first")))["seed"]
    assert len(seed) == 32
    assert seed in read("answer-key.html", Path("first"))
    assert seed not in read("exams.html", Path("first"))
    assert "could guess" in run("-n", 1, "--seed", "distributed-systems-midterm-2027", *QUICK).output
    assert "could guess" not in run("-n", 1, "--seed", seed, "-o", "copy", *QUICK).output


@pytest.mark.slow
def test_the_students_file_contains_no_worked_answer(exported):
    paper = read("exams.html", exported)
    steps = re.findall(r"<li>([^(].*?)</li>", read("answer-key.html", exported))
    assert len(steps) > 3 * len(TYPES)
    assert not [step for step in steps if step in paper]
    assert set(re.findall(r"Answer: (.{20})", paper)) == {'<span class="blank">'}


@pytest.mark.parametrize(
    ("arguments", "damage", "message"),
    [
        (("--seed", "other"), None, "different seed"),
        (("--edition", 1), None, "edition 3"),
        (("--question", "paxos-value"), None, "other questions"),
        ((), lambda record: record.unlink(), "no valid record"),
        ((), lambda record: record.write_bytes(b"\xff{"), "no valid record"),
        ((), lambda record: edit(record, '"1": "', '"1": "0'), "a version of ds101"),
    ],
)
def test_a_different_exam_is_replaced_only_with_force(arguments, damage, message):
    run("-n", 2, *QUICK)
    if damage:
        damage(FOLDER / "seed.json")
    before = contents()
    with pytest.raises(ExamError, match=message):
        run("-n", 2, *QUICK, *arguments)
    assert contents() == before
    assert run("-n", 2, *QUICK, *arguments, "--force").exit_code == 0
    assert contents() != before


@pytest.mark.parametrize("options", [(), ("--force",)])
def test_an_edited_exam_is_set_aside(options):
    run("-n", 2, *QUICK)
    original = read("exams.html")
    (FOLDER / "exams.html").write_text("mine", encoding="utf-8")
    run("-n", 2, *QUICK, *options)
    assert (read("exams.html"), read("exams-old1.html")) == (original, "mine")


def test_no_file_of_a_replaced_exam_is_left_beside_the_new_key():
    run("-n", 2, *QUICK, "--format", "moodle")
    before = read("moodle.xml")
    run("-n", 2, *QUICK, "--seed", "other", "--force")
    assert read("moodle.xml") != before


def test_types_are_selected_by_name_and_by_chapter():
    run("-n", 1, "--chapter", "08", "--question", "quorums")
    names = [shown.type for shown in oracles.questions_in(articles()[0])]
    assert names == ["quorums", "paxos-value", "raft-election", "raft-commit", "fencing"]
    guide = (ROOT / "docs/instructors/exams.md").read_text(encoding="utf-8")
    assert re.findall(r"^\| `([\w-]+)` \| (\d+) ", guide, re.M) == re.findall(
        r"(\S+) +chapter (\d+)", run("--list").output
    )


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (("-n", 0), "between 1 and"),
        (("-n", 10**9), "between 1 and"),
        (("-n", 1, "--question", "raft"), "raft-election"),
        (("-n", 1, "--chapter", "1"), "no questions for chapter"),
        (("-n", 1, "-o", ROOT / "course/exam"), "student bundle"),
        (("-n", 1, "-o", "twice.csv", *QUICK), "Cannot write"),
        (("namesakes.csv",), "2 rows for 'Ada King'"),
        (("twice.csv",), "2 rows for 'a@example.edu'"),
    ],
)
def test_bad_input_is_explained(arguments, message):
    Path("twice.csv").write_text(
        "First name,Last name,Email address\nA,B,a@example.edu\nC,D,a@example.edu\n", encoding="utf-8"
    )
    Path("namesakes.csv").write_text("Name\nAda King\nAda King\n", encoding="utf-8")
    with pytest.raises(ExamError, match=message):
        run(*arguments)
    assert not FOLDER.exists()
    assert RELEASED_FOLDERS == FOLDERS


@pytest.mark.parametrize(
    "arguments", [("class.csv",), ("--format", "pdf"), ("--seed", ""), ("--edition", 0), ("--title", "a\x1cb")]
)
def test_bad_options_are_usage_errors(arguments):
    assert run("-n", 1, *arguments).exit_code == 2
    assert not FOLDER.exists()


@pytest.mark.slow
def test_moodle_has_a_category_per_type_with_the_right_answers_and_images(exported):
    answers, categories, images = [], [], 0
    for question in fromstring(read("moodle.xml", exported)):
        if question.get("type") == "category":
            categories.append(question.findtext("category/text"))
            continue
        fractions = [answer.get("fraction") for answer in question.findall("answer")]
        is_choice = question.get("type") == "multichoice"
        assert not is_choice or fractions.count("100") == 1
        answers.append("abcdefgh"[fractions.index("100")] if is_choice else question.findtext("answer/text"))
        files = {file.get("name"): b64decode(file.text) for file in question.findall("questiontext/file")}
        assert re.findall(r'src="@@PLUGINFILE@@/(.*?)"', question.findtext("questiontext/text")) == list(files)
        images += sum(Image.open(BytesIO(data)).getextrema() == (0, 255) for data in files.values())
    assert answers == correct_answers(exported)
    assert images == read("exams.html", exported).count("<svg")
    assert re.fullmatch(r"\$course\$/top/A//B <&> \(\w{8}\)/01 Availability", categories[0])
    assert len(set(categories)) == len(TYPES)


@pytest.mark.slow
def test_canvas_has_a_group_per_type_with_the_right_answers_and_images(exported):
    with ZipFile(exported / "canvas.zip") as package:
        listed = [file.get("href") for file in fromstring(package.read("imsmanifest.xml")).iterfind(".//{*}file")]
        assert sorted([*listed, "imsmanifest.xml"]) == sorted(package.namelist())
        quiz = fromstring(package.read(listed[0]))
    groups = quiz.findall("{*}assessment/{*}section/{*}section")
    assert [group.findtext(".//{*}selection_number") for group in groups] == ["1"] * len(TYPES)
    answers, images = [], set()
    items = [item for group in groups for item in group.findall("{*}item")]
    for item in items:
        correct = item.findtext(".//{*}respcondition[@continue='No']//{*}varequal")
        options = [label.get("ident") for label in item.findall(".//{*}render_choice/{*}response_label")]
        answers.append("abcdefgh"[options.index(correct)] if options else correct)
        images.update(re.findall(r'src="(.*?)"', item.findtext("{*}presentation/{*}material/{*}mattext")))
    assert answers == correct_answers(exported)
    assert images == set(listed[1:])
    assert len({item.get("ident") for item in items}) == len(items)


@pytest.mark.browser
def test_names_stay_text_and_each_exam_starts_on_a_new_page(page):
    name, title = "O'Neil &amp; {{ 7 * 7 }}", "<img src=x><script>document.write('x')</script>"
    Path("class.csv").write_text(f"id,last_name\na&lt;,{name}\nb,B\nc,C\n", encoding="utf-8")
    run("class.csv", "--title", title, "--question", "quorums")
    for file, pages in (("exams.html", 3), ("answer-key.html", 4)):
        page.goto((FOLDER / file).resolve().as_uri())
        assert page.locator("img, script").count() == 0
        assert all(text in page.inner_text("article") for text in (name, title, "a&lt;"))
        assert len(re.findall(rb"/Type /Page\b", page.pdf())) == pages


def test_a_folder_of_the_first_edition_keeps_its_exams_and_key_and_accepts_a_late_student():
    shutil.copytree(record_of("0.9.0") / "exam", FOLDER)
    before = json.loads(read("seed.json"))
    assert run("-n", len(before["digests"]) + 1).exit_code == 0
    after = json.loads(read("seed.json"))
    assert after["digests"].pop("4")
    assert after == before
    # This is the digest of the pages that ds101 wrote for the same four students before it had editions.
    printed = re.sub(r"\(ds101 [^)]*\)", "", read("exams.html") + read("answer-key.html"))
    assert sha256(printed.encode()).hexdigest()[:16] == "ef137fb1b78f54c5"
    for option in (("--question", "cap"), ("--written",)):
        with pytest.raises(ExamError, match="uses edition 1"):
            run("-n", 1, *option)
    run("-n", 1, "--seed", before["seed"], "--edition", 1, "-o", "copy")
    assert articles(Path("copy")) == articles()[:1]


@pytest.mark.slow
def test_a_folder_of_the_second_edition_keeps_its_exams_and_key_and_accepts_a_late_student():
    shutil.copytree(record_of("0.18.0") / "exam", FOLDER)
    before = json.loads(read("seed.json"))
    assert run("-n", len(before["digests"]) + 1).exit_code == 0
    assert json.loads(read("seed.json"))["digests"].items() > before["digests"].items()
    # This is the digest of the pages that 0.18.0 wrote. Unlike seed.json, it covers the misconceptions in the key.
    printed = re.sub(r"\(ds101 [^)]*\)", "", read("exams.html") + read("answer-key.html"))
    assert sha256(printed.encode()).hexdigest()[:16] == "ad39884aa48de660"


def test_a_folder_of_an_unknown_edition_is_refused():
    run("-n", 1, *QUICK)
    edit(FOLDER / "seed.json", '"edition": 3', '"edition": 99')
    with pytest.raises(ExamError, match="newer version"):
        run("-n", 1, *QUICK)


def test_written_questions_have_points_and_a_rubric_that_students_do_not_see():
    run("-n", 2, "--chapter", 7, "--written", "--format", "html", "--format", "moodle", "--format", "canvas")
    assert re.findall(r"\((\d+) points\)", articles()[0]) == ["3", "2", "6"]
    assert "3 questions and is worth 11 points" in articles()[0]
    criterion = "1 point: Consistency is linearizability."
    assert criterion in read("answer-key.html")
    assert criterion not in read("exams.html")
    moodle = fromstring(read("moodle.xml"))
    assert [grade.text for grade in moodle.iter("defaultgrade")] == ["3", "3", "2", "2", "6"]
    (essay,) = moodle.findall("question[@type='essay']")
    assert criterion in essay.findtext("graderinfo/text")
    with ZipFile(FOLDER / "canvas.zip") as package:
        quiz = fromstring(package.read(package.namelist()[1]))
    assert [points.text for points in quiz.iterfind(".//{*}points_per_item")] == ["3", "2", "6"]
    essay = quiz.findall(".//{*}item")[-1]
    assert [entry.text for entry in essay.iterfind(".//{*}fieldentry")] == ["essay_question", "6"]
    assert essay.find(".//{*}setvar") is None
