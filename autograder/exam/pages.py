"""A question as HTML, and the printable exams and answer key."""

from hashlib import sha256
from html import escape
from pathlib import Path

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from autograder.exam.png import png
from autograder.exam.variants import Exam
from ds101 import __version__
from ds101.practice.question import LETTERS, CodeQuestion, Question
from ds101.text import counted

# An LMS removes style sheets, so tables carry their own styles.
CELL_STYLE = "border: 1px solid black; padding: 1px 10px; text-align: center"
CODE_STYLE = "font-size: inherit; line-height: 1.15; margin: 4px 0; padding: 4px 10px; border: 1px solid black"


def question_html(question: Question, picture: str) -> str:
    """Return what a student sees of a question, apart from its options. `picture` is the HTML of its figure."""
    rows = []
    for index, row in enumerate(question.table):
        tag = "td" if index else "th"
        cells = "".join(f'<{tag} style="{CELL_STYLE}">{escape(str(cell))}</{tag}>' for cell in row)
        rows.append(f"<tr>{cells}</tr>")
    table = f'<table style="border-collapse: collapse">{"".join(rows)}</table>' if rows else ""
    data = picture + table
    if isinstance(question, CodeQuestion):
        # Smaller type keeps the code and its table on one page.
        data = f'<div style="font-size: 0.8em"><pre style="{CODE_STYLE}">{escape(question.code)}</pre>{data}</div>'
    return (
        f'<p>{escape(question.setting)}</p><div class="data">{data}</div>'
        f"<p><strong>{escape(question.prompt)}</strong></p>"
    )


def worked_html(question: Question, *, lettered: bool = False) -> str:
    """Return the answer and the steps that lead to it. `lettered` adds the letter of the correct option."""
    answer = str(question.answer) if question.is_written else question.short_answer
    if question.choices:
        answer = f"({answer}) {question.answer}" if lettered else str(question.answer)
    steps = "".join(f"<li>{escape(step)}</li>" for step in question.worked)
    return f"<p><strong>Answer: {escape(answer)}</strong></p><ul>{steps}</ul>{_mistakes_html(question, lettered)}"


def _mistakes_html(question: Question, lettered: bool) -> str:
    """Return the wrong answers that a student can give, each with the misconception that leads to it."""
    items = []
    for belief, wrong in question.mistakes.items():
        if wrong == question.answer or (question.choices and wrong not in question.choices):
            continue
        label = question.shorten(wrong)
        if question.choices:
            label = f"({label}) {wrong}" if lettered else str(wrong)
        items.append(f"<li><strong>{escape(label)}</strong> – “{escape(belief)}”</li>")
    if not items:
        return ""
    return f'<p>Wrong answers and the misconceptions behind them:</p><ul class="mistakes">{"".join(items)}</ul>'


def lms_html(question: Question, folder: str) -> tuple[str, dict[str, bytes]]:
    """Return a question's HTML with its figure as a PNG file in `folder`, and the contents of that file by name."""
    figure = question.figure
    if figure is None:
        return question_html(question, ""), {}
    name = f"{sha256(figure.svg().encode()).hexdigest()[:20]}.png"
    image = f'<img src="{folder}/{name}" alt="{escape(figure.description)}" width="{figure.width}">'
    return question_html(question, image), {name: png(figure)}


def printable_page(exam: Exam, *, is_key: bool) -> bytes:
    """Return a self-contained HTML page with all exams, or with their answer key."""
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    page = environment.get_template("page.html.j2").render(
        exam=exam,
        is_key=is_key,
        has_points=exam.edition > 1,
        counted=counted,
        letters=LETTERS,
        version=__version__,
        question_html=question_html,
        worked_html=worked_html,
    )
    return page.encode(errors="replace")
