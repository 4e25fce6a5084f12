"""The class report, the page of written answers, and the detection of similar solutions."""

import random
import re
import tomllib
from html import unescape

import nbformat
import pytest
from grading_answers import answer
from grading_course import LAB, ROOT, feedback_page, released, run, submit
from nbgrader.api import Gradebook

from autograder.grading.assignments.edits import name_of
from autograder.grading.course import Course, CourseError
from autograder.grading.lms.roster import import_students
from autograder.grading.reports.answers import write_answers
from autograder.grading.reports.report import write_report
from autograder.grading.reports.similarity import groups, similar
from autograder.grading.reports.written_answers import RUBRICS
from autograder.notebooks.formulas import render
from autograder.notebooks.html import sanitize_html
from autograder.notebooks.sanitize import sanitize_text_cells

pytestmark = pytest.mark.grading
LOOP = "total = 0\nfor {0} in range(10):\n    if {0} % 3 == 0 and {0} > {1}:\n        total += {0} * {1} - total // 2\n"


def solution(name: str, number: int) -> str:
    return "".join(LOOP.format(name, number + step) + f"print(total, {name})\n" * step for step in range(4))


def test_similarity_ignores_renaming_and_provided_code() -> None:
    others = {f"student{number}": "\n".join([f"x{'[0]' * number} = {'-' * number}3"] * 30) for number in range(1, 9)}
    class_ = {"ada": solution("i", 1), "bob": solution("index", 7), **others}
    assert [(pair.first, pair.second) for pair in similar(class_, given="") if "ada" in pair] == [("ada", "bob")]
    assert not [pair for pair in similar(class_, given=solution("i", 1)) if "ada" in pair]
    assert similar({"ada": "def half(", "bob": "'"}, given="") == []


def program(seed: int, lines: int = 40, variable: str = "x") -> str:
    """Return code whose structure depends only on the seed."""
    choose = random.Random(seed).choice
    operators, operands = ["+", "-", "*", "%", "and", "or", "<", "in"], [variable, "1", f"{variable}[0]", "f()"]
    return "".join(
        f"{variable} = {' '.join(f'{choose(operands)} {choose(operators)}' for _ in range(4))} 1\n"
        for _ in range(lines)
    )


@pytest.mark.in_ci("-15", "2-2", "4-5", "2-100")
@pytest.mark.extended
@pytest.mark.parametrize(("copies", "size"), [(10, 15), (15, 15), (2, 2), (4, 5), (2, 100), (300, 500)])
def test_edited_copies_form_one_group_no_matter_how_many_there_are(copies: int, size: int) -> None:
    skeleton = program(-1)
    solutions = {f"own{number}": skeleton + program(number + 2) for number in range(size - copies)}
    for number in range(copies):
        edits = f"%time\n# it's mine\nprint('unclosed\n{program(1000 + number, 3)}"
        solutions[f"copy{number}"] = skeleton + edits + program(0, variable=f"name{number}")
    solutions |= {f"untouched{number}": skeleton for number in range(5)}
    (group,) = groups(similar(solutions, skeleton))
    assert group.students == sorted(name for name in solutions if name.startswith("copy"))


def test_a_short_solution_is_not_flagged_for_being_part_of_a_long_one() -> None:
    assert similar({"short": program(0, 6), "long": program(0)}, "") == []


def as_shown(markdown: str) -> str:
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell(markdown)])
    sanitize_text_cells(notebook)
    return unescape(re.sub("<[^>]*>", "", render(notebook.cells[0].source, sanitize_html))).strip()


@pytest.mark.parametrize(
    ("typed", "shown"),
    [
        ("$f'(t)$", "f\u2032(t)"),
        ("$a<b$", "a<b"),
        (r"$\alpha \le \infty$", "\u03b1≤∞"),
        (r"$$\begin{aligned} a &= 1 \\ b &= 2 \end{aligned}$$", "a=1b=2"),
        (r"\begin{equation} a=1 \end{equation}", "a=1"),
        ("`List<int>` and <timeout>", "List<int> and <timeout>"),
        ("```\nif a<b: pass\n```", "if a<b: pass"),
        ("![run](attachment:gone.png)", "[Image not included in the notebook: gone.png]"),
    ],
)
def test_student_text_is_rendered_faithfully(typed: str, shown: str) -> None:
    assert as_shown(typed) == shown


@pytest.mark.extended
def test_pages_show_complete_answers_and_tolerate_damaged_submissions(course: Course) -> None:
    notebook = released()
    index = next(index for index, cell in enumerate(notebook.cells) if name_of(cell) == "reflection-limit")
    notebook.cells[index].source = "First ![a](attachment:image.png) ![b](attachment:gone.png) ![c](figure.png)"
    notebook.cells[index].attachments = {"image.png": {"image/png": "FIRSTAAA"}}
    second = nbformat.v4.new_markdown_cell(
        'Second <img src="attachment:image.png" width=9> '
        "![d](attachment:Shot%20(1).gif) ![e](data:image/png;base64,INLINEAA)",
        attachments={"image.png": {"image/png": "SECONDAA"}, "Shot (1).gif": {"image/gif": ["THIRD", "AAA"]}},
    )
    notebook.cells.insert(index + 1, second)
    (submit(course, "ada", notebook=notebook) / "figure.png").write_bytes(b"file!!")
    answer(course, "bob", "> " * 3000 + "nested " + "[" * 5000)
    submit(course, "cyd")
    run(course)
    feedback = feedback_page(course, "ada")
    damaged = course.root / "autograded" / "cyd" / LAB / f"{LAB}.ipynb"
    damaged.unlink()
    damaged.write_text("{", encoding="utf-8")
    warnings: list[str] = []
    answers = write_answers(course, "lab01", None, warn=warnings.append).read_text(encoding="utf-8")
    for page in (answers, feedback):
        images = re.findall(r'<img[^>]* src="data:image/\w+;base64,(\w+)"', page)
        assert images == ["FIRSTAAA", "ZmlsZSEh", "SECONDAA", "THIRDAAA", "INLINEAA"]
        assert page.count("Second") == 1
    assert "nested" in answers
    assert "The graded notebooks of cyd are missing or damaged" in warnings[0]
    assert "missing or damaged, and not shown: 1." in answers
    assert "No similar solutions were found." in write_report(course, "lab01", None).read_text(encoding="utf-8")


def test_the_class_report_lists_missing_submissions_and_similar_solutions(course: Course) -> None:
    with pytest.raises(CourseError, match="no grades yet"):
        write_report(course, "lab01", None)
    (course.root / "list.csv").write_text("id\nada\nbob\neve\n&cyd\n", encoding="utf-8")
    import_students(course, course.root / "list.csv")
    for student in ("ada", "bob"):
        notebook = released()
        notebook.cells.append(nbformat.v4.new_code_cell(solution(student, 3)))
        submit(course, student, notebook=notebook, do="other" if student == "bob" else "")
    run(course)
    path = write_report(course, "lab01", None)
    page = path.read_text(encoding="utf-8")
    assert path.name == "marks-lab01.html"
    assert "No submission from &amp;cyd, eve." in page
    assert "ada and bob" in page
    assert LAB in page
    assert "http" not in page


def test_the_answers_page_shows_rubrics_comments_and_sanitized_answers(course: Course) -> None:
    answer(course, "ada", "Because $x > 1$ <script>alert()</script>")
    submit(course, "bob")
    run(course)
    with Gradebook(course.db_url) as book:
        book.find_comment("reflection-limit", LAB, LAB, "ada").manual_comment = "And who sends 5 MiB?"
        book.db.commit()
    page = write_answers(course, "lab01", None).read_text(encoding="utf-8")
    assert "Proposes splitting large data into chunks that are each within the limit." in page
    assert "And who sends 5 MiB?" in page
    assert page.count("<script") == 1  # the page's own
    assert "<math" in page
    assert page.count("No student has answered this question.") == 2


def test_every_written_answer_has_a_rubric() -> None:
    rubrics = tomllib.loads(RUBRICS.read_text(encoding="utf-8"))
    asked = {}
    for path in ROOT.glob("solutions/lab*/*.ipynb"):
        for cell in nbformat.read(path, as_version=4).cells:
            settings = cell.metadata.get("nbgrader", {})
            if cell.cell_type == "markdown" and settings.get("grade"):
                asked[settings["grade_id"]] = settings["points"]
    assert {name: len(lines) for name, lines in rubrics.items()} == asked
