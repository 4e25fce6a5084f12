"""Export an exam as Moodle XML, with one category per question type.

The elements are those that Moodle's importer reads in question/format/xml/format.php.
"""

from base64 import b64encode
from html import escape
from xml.etree.ElementTree import Element

from autograder.exam.elements import add, serialize
from autograder.exam.pages import lms_html, worked_html
from autograder.exam.variants import Exam
from ds101.practice.question import Question


def moodle_xml(exam: Exam) -> bytes:
    """Return a file for Moodle's question bank."""
    quiz = Element("quiz")
    # Moodle merges categories that have the same name. A slash separates categories unless it is doubled.
    category = f"{exam.title} ({exam.code})".lstrip("/ ").replace("/", "//")
    for kind, (title, questions) in zip(exam.types, exam.pools(), strict=True):
        add(add(quiz, "question", type="category"), "category/text", f"$course$/top/{category}/{title}")
        for number, question in enumerate(questions, start=1):
            _add_question(quiz, f"{title}, variant {number}", question, kind.points)
    return serialize(quiz)


def _add_question(quiz: Element, name: str, question: Question, points: int) -> None:
    if question.choices:
        kind = "multichoice"
    elif isinstance(question.answer, int):
        kind = "numerical"
    else:
        kind = "shortanswer"
    element = add(quiz, "question", type="essay" if question.is_written else kind)
    add(element, "name/text", name)
    html, images = lms_html(question, "@@PLUGINFILE@@")
    text = add(element, "questiontext", format="html")
    add(text, "text", html)
    for file, data in images.items():
        add(text, "file", b64encode(data).decode(), name=file, path="/", encoding="base64")
    add(add(element, "generalfeedback", format="html"), "text", worked_html(question))
    add(element, "defaultgrade", str(points))
    if question.is_written:
        add(element, "responseformat", "editor")
        add(element, "responserequired", "1")
        add(element, "responsefieldlines", "20")
        add(element, "attachments", "0")
        add(add(element, "graderinfo", format="html"), "text", worked_html(question))
        add(add(element, "responsetemplate", format="html"), "text")
        return
    if question.choices:
        add(element, "single", "true")
        add(element, "shuffleanswers", "false")
        add(element, "answernumbering", "abc")
        for choice in question.choices:
            answer = add(element, "answer", fraction="100" if choice == question.answer else "0", format="html")
            add(answer, "text", escape(choice))
        return
    for spelling in question.accepted_answers:
        answer = add(element, "answer", fraction="100")
        add(answer, "text", spelling)
        if kind == "numerical":
            add(answer, "tolerance", "0")
    if kind == "shortanswer":
        add(element, "usecase", "0")
