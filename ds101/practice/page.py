"""A practice problem as an interactive form, as static HTML and as plain text."""

import json
import re
import zlib
from base64 import b64encode
from collections.abc import Iterable, Sequence
from html import escape

from ds101.practice.figure import Figure
from ds101.practice.misconception import Answer
from ds101.practice.question import CodeQuestion, Part, Question, QuestionType, listed
from ds101.practice.questions.partitions import SLOW_IS_UNAVAILABLE
from ds101.widgets.live import NO_KERNEL_NOTICE, send_on_click

MIN_FIGURE_SCALE = 0.7  # On a narrow screen, a diagram scrolls instead of shrinking further.
# An exam has one blank for a whole list, so its prompt ends by explaining the notation. Fields make that unnecessary.
LIST_NOTATION = re.compile(r"(?<=\?) [^?]* in the form \[.*")
# Terms that a type of problem uses although its chapter does not define them.
DEFINITIONS = {"breaking-schedule": "A schedule is one possible order of events. Each column of the table is one."}
# Notes on misconceptions that resemble a true statement. They are not in the questions, which exam folders hash.
CLARIFICATIONS = {
    SLOW_IS_UNAVAILABLE: (
        "A read that waits out the partition violates nothing in this run, because the partition heals and the read "
        "is answered. A store that waits still does not guarantee availability, because in another run the partition "
        "may never heal."
    )
}


def form(question: Question, kind: QuestionType, topics: Sequence[str]) -> str:
    """Return the interactive form. It carries the answer and the misconceptions, which practice.js reads."""
    picture = ""
    if figure := question.figure:
        picture = f'<div style="min-width: {figure.width * MIN_FIGURE_SCALE:.0f}px">{figure.svg()}</div>'
    problem = _problem(question, kind, picture, is_live=True)
    return (
        f'<div class="ds101-problem" data-answer="{escape(_key(question.answer))}" '
        f'data-mistakes="{escape(json.dumps(misconceptions(question)))}">'
        f"{_topic_buttons(topics, kind.title)}{problem}{_answer_fields(question)}"
        '<p class="actions"><button type="button" data-grade>Check my answer</button>'
        f'<button type="button" data-another {send_on_click(kind.title)}>Try another</button></p>'
        f'<p role="status" data-feedback></p>{NO_KERNEL_NOTICE}{_worked_answer(question)}</div>'
    )


def static(question: Question, kind: QuestionType) -> str:
    """Return the form for a page without JavaScript, such as an untrusted notebook."""
    picture = _image(question.figure) if question.figure else ""
    choices = "".join(f"{escape(line)}<br>" for line in _blanks(question, "○"))
    problem = _problem(question, kind, picture, is_live=False)
    return f'<div class="ds101-problem">{problem}<p>{choices}</p>{_worked_answer(question)}</div>'


def plain_text(question: Question) -> str:
    """Return the problem for a terminal, with the answer at the end."""
    parts = [
        question.setting,
        question.code if isinstance(question, CodeQuestion) else "",
        question.figure.description if question.figure else "",
        "\n".join(" | ".join(map(str, row)) for row in question.table),
        "\n".join([_prompt(question), *_blanks(question, "( )")]),
        "\n".join([f"Answer: {_answer_text(question)}", *_worked_steps(question)]),
    ]
    return "\n\n".join(filter(None, parts))


def misconceptions(question: Question) -> dict[str, str]:
    """Return the feedback for each wrong answer to which a known misconception leads."""
    beliefs: dict[str, list[str]] = {}
    for belief, answer in question.mistakes.items():
        if answer != question.answer:
            beliefs.setdefault(_key(answer), []).append(belief)
    return {key: _feedback(rules) for key, rules in beliefs.items()}


def _feedback(beliefs: Sequence[str]) -> str:
    rules = listed((f"“{belief}”" for belief in beliefs), "or")
    return " ".join([f"You may be using a wrong rule: {rules}", *_clarifications(beliefs)])


def _worked_steps(question: Question) -> list[str]:
    return [*question.worked, *_clarifications(question.mistakes)]


def _clarifications(beliefs: Iterable[str]) -> list[str]:
    return [CLARIFICATIONS[belief] for belief in beliefs if belief in CLARIFICATIONS]


def _key(answer: Answer) -> str:
    """Return the spelling to which practice.js reduces an answer."""
    return ",".join(map(str, answer)) if isinstance(answer, tuple) else str(answer)


def _prompt(question: Question) -> str:
    return LIST_NOTATION.sub("", question.prompt) if question.parts else question.prompt


def _parts(question: Question) -> list[tuple[Part, int]]:
    """Pair each number of the answer with its field. An instructor's own question may not name its fields."""
    if isinstance(question.answer, str) or question.choices:
        return []
    numbers = question.answer if isinstance(question.answer, tuple) else (question.answer,)
    if len(question.parts) == len(numbers):
        return list(zip(question.parts, numbers, strict=True))
    label = "Part {}" if len(numbers) > 1 else "Your answer"
    return [(Part(label.format(place)), number) for place, number in enumerate(numbers, start=1)]


def _blanks(question: Question, bullet: str) -> list[str]:
    """Return the lines that take the place of the fields where there is no form."""
    lines = [f"{bullet} {choice}" for choice in question.choices]
    for part in question.parts:
        blank = "  ".join(f"{bullet} {choice}" for choice in part.choices) or f"____ {part.unit}"
        lines.append(f"{part.label}: {blank}".strip())
    return lines


def _answer_text(question: Question) -> str:
    if question.choices or not question.parts:
        return str(question.answer) if question.choices else question.short_answer
    return "; ".join(
        f"{part.label} = {part.choices[number - 1] if part.choices else number}" for part, number in _parts(question)
    )


def _topic_buttons(topics: Sequence[str], current: str) -> str:
    if len(topics) == 1:
        return ""
    buttons = "".join(
        f'<button type="button" aria-pressed="{json.dumps(topic == current)}" {send_on_click(topic)}>'
        f"{escape(topic)}</button>"
        for topic in topics
    )
    return f'<p class="actions" role="group" aria-label="Topic">{buttons}</p>'


def _problem(question: Question, kind: QuestionType, picture: str, *, is_live: bool) -> str:
    # A box that may scroll must be reachable with the keyboard. An untrusted notebook loses these attributes anyway.
    tab_stop = ' tabindex="0"' if is_live else ""
    focus_target = ' tabindex="-1"' if is_live else ""
    code = f"<pre>{escape(question.code)}</pre>" if isinstance(question, CodeQuestion) else ""
    boxes = "".join(
        f'<div class="ds101-scrolls"{tab_stop} role="group" aria-label="{label}">{content}</div>'
        for label, content in (("Code", code), ("Diagram", picture), ("Table", _table(question.table)))
        if content
    )
    setting = f"{question.setting} {DEFINITIONS.get(kind.name, '')}".strip()
    return f"<p{focus_target} data-setting>{escape(setting)}</p>{boxes}<p><b>{escape(_prompt(question))}</b></p>"


def _table(rows: Sequence[Sequence[object]]) -> str:
    if not rows:
        return ""
    header = "".join(f"<th>{escape(str(cell))}</th>" for cell in rows[0])
    body = ("".join(f"<td>{escape(str(cell))}</td>" for cell in row) for row in rows[1:])
    return f"<table>{''.join(f'<tr>{cells}</tr>' for cells in (header, *body))}</table>"


def _image(figure: Figure) -> str:
    """Embed a diagram in an `img` element, because JupyterLab removes SVG elements from an untrusted notebook."""
    svg = figure.svg().replace("<svg ", '<svg xmlns="http://www.w3.org/2000/svg" style="background: white" ')
    content = b64encode(svg.encode()).decode()
    return f'<img src="data:image/svg+xml;base64,{content}" alt="{escape(figure.description)}">'


def _answer_fields(question: Question) -> str:
    name = f"p{zlib.crc32(repr(question).encode()):x}"  # Buttons that share a name are mutually exclusive.
    if question.choices:
        buttons = "".join(_radio_button(name, choice, choice) for choice in question.choices)
        return f'<div data-part role="radiogroup" aria-label="{escape(question.prompt)}">{buttons}</div>'
    return "".join(_field(f"{name}-{index}", part, number) for index, (part, number) in enumerate(_parts(question)))


def _field(name: str, part: Part, number: int) -> str:
    label, unit = escape(part.label), escape(part.unit)
    row = f'class="part" data-part="{label}"'
    if part.choices:
        buttons = "".join(_radio_button(name, str(code), choice) for code, choice in enumerate(part.choices, start=1))
        return f'<div {row} role="radiogroup" aria-label="{label}"><span>{label}</span>{buttons}</div>'
    return (
        f'<label {row} data-unit="{unit}" data-exact="{part.unrounded or number}"><span>{label}</span> '
        f'<input type="text" autocomplete="off" spellcheck="false"> {unit}</label>'
    )


def _radio_button(name: str, value: str, text: str) -> str:
    return f'<label class="choice"><input type="radio" name="{name}" value="{escape(value)}"> {escape(text)}</label>'


def _worked_answer(question: Question) -> str:
    steps = "".join(f"<p>{escape(step)}</p>" for step in _worked_steps(question))
    answer = f"<p><b>Answer: {escape(_answer_text(question))}</b></p>"
    return f"<details><summary>Worked answer</summary>{answer}{steps}</details>"
