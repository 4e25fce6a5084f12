"""The rules that turn a chapter's blocks into slides.

Definitions, lists, figures, protocol code and questions get slides. Other prose appears only where it sets up or
captions one of those, and all of it goes into the speaker notes.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from html import escape
from pathlib import Path

from autograder.slides import prose
from autograder.slides.blocks import Block
from autograder.slides.listings import EXERCISE_MARK, answer_listings, highlighted, listing_title, protocol_listings
from autograder.slides.outputs import animation, illustration, matching_choice, read_outputs
from autograder.slides.page import Slide
from autograder.slides.recording import record
from ds101.course_map import Unit
from ds101.widgets import quiz
from ds101.widgets.predict import Prediction

SLIDE_TEXT = 440  # The number of characters on a slide of text.
CAPTION = 220  # The number of characters next to a figure, a listing or a question.
NOTES_ONLY = ("If you get stuck", "Sources", "Next", "Glossary")
KEYS = "→ next · ← back · P play · N speaker notes · F full screen"


def outline(unit: Unit, blocks: list[Block], folder: Path) -> list[Slide]:
    """Return the slides of a chapter whose images, quizzes and recordings are in `folder`."""
    deck = _Deck(folder)
    cover = f'<p>{escape(unit.topic)}</p><p class="hint">{KEYS}</p>'
    deck.slides.append(Slide("cover", f"Distributed systems · {unit.label}", escape(unit.title), cover))
    deck.slides.append(
        Slide("text", "After this chapter, you will be able to", "Objectives", prose.bullets(unit.objectives))
    )
    header_end = next((index for index, block in enumerate(blocks) if block.kind == "list"), -1)
    for index in range(header_end + 1, len(blocks)):
        deck.read(blocks[index], blocks[index + 1] if index + 1 < len(blocks) else Block("heading", ""))
    deck.end_section()
    return deck.slides


class _Deck:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.slides: list[Slide] = []
        self.section, self.section_start = "Opening scene", 2  # The cover and the objectives come first.
        self.notes = ""  # The prose for the next slide's notes.
        self.unused: list[list[str]] = []  # The sentences of the paragraphs since the last slide.
        self.cells: list[str] = []
        self.previous = Block("heading", "")
        self.prediction: Prediction | None = None
        self.in_exercise = False  # This is true from an exercise's task to its answer.
        self.deferred: list[list[str]] = []  # Definitions that must not separate an exercise from its answer.
        self.questions: list[str] = []

    def add(self, kind: str, body: str, title: str = "", answer: str = "") -> None:
        section = prose.render(self.section, inline=True)
        self.slides.append(Slide(kind, section if title else "", title or section, body, answer, self.notes))
        self.notes, self.unused = "", []

    def add_text(self, parts: list[str], title: str = "") -> None:
        for page in prose.pages(parts, SLIDE_TEXT + 80):
            self.add("text", prose.bullets(page) if page[1:] else prose.paragraph(page, "statement"), title)

    def lead(self, limit: int = CAPTION) -> str:
        """Return the preceding prose as a lead-in, or give it a slide of its own if it is too long for that."""
        parts = self.unused[-1] if self.unused else []
        if len(self.unused) > 1 and len(self.slides) == self.section_start:  # Tell the section's story first.
            self.add_text(self.unused[0])
        elif len(self.unused) > 1 and prose.length(parts) < CAPTION / 2:
            parts = [*self.unused[-2], *parts]
        self.unused = []
        if prose.length(parts) <= limit:
            return prose.paragraph(parts)
        parts, introduction = prose.split_introduction(parts, limit)
        self.add_text(parts)
        return prose.paragraph(introduction)

    def end_section(self) -> None:
        if len(self.slides) == self.section_start:  # The section is all prose.
            for parts in list(self.unused):
                self.add_text(prose.leading(parts, SLIDE_TEXT))
        self.slides[-1].notes += self.notes
        self.notes, self.unused, self.in_exercise = "", [], False

    def read(self, block: Block, following: Block) -> None:
        if block.kind == "heading":
            self.end_section()
            self.section, self.section_start = block.text.lstrip("# "), len(self.slides)
            self.in_exercise = self.section.startswith("Your turn")
        elif self.section in NOTES_ONLY:
            self.notes += _notes(block)
        else:
            if block.kind != "details":
                self.notes += _notes(block)
            self.show(block, following)
        self.previous = block

    def show(self, block: Block, following: Block) -> None:
        match block.kind:
            case "paragraph":
                self.paragraph(block, following)
            case "image":
                self.add("figure", self.lead() + illustration(block.text, self.folder))
            case "list":
                self.items(block)
            case "table":
                self.table(block)
            case "quote" | "formula":
                self.add("text", self.lead(SLIDE_TEXT) + prose.render(block.text))
            case "details":
                self.details(block)
            case "cell":
                self.cell(block)

    def paragraph(self, block: Block, following: Block) -> None:
        self.in_exercise |= block.text.startswith("**Your turn")
        parts = prose.sentences(block.text)
        follows_figure = self.slides[-1].kind == "figure" and self.previous.kind in ("cell", "image")
        if follows_figure:
            self.slides[-1].notes += _notes(block)
        has_room = follows_figure and not re.search('"(lead|verdict|hint)"', self.slides[-1].body)
        if self.in_exercise and self.slides[-1].kind == "exercise":
            self.deferred += [parts] if prose.terms(parts) else []
        elif prose.terms(parts) and not self.in_exercise:
            self.define(parts, following)
        elif following.kind == "details" and following.text == "Answer" and parts == [block.text]:
            self.questions = parts
        elif has_room and (following.kind != "cell" or (parts and parts[-1].endswith("?*"))):
            self.slides[-1].body += prose.paragraph(prose.leading(parts, CAPTION), "caption")
        elif parts:
            self.unused.append(parts)

    def define(self, parts: list[str], following: Block) -> None:
        if len(self.slides) == self.section_start and self.unused:  # Tell the section's story first.
            self.add_text(prose.leading(self.unused[0], SLIDE_TEXT))
        if following.kind == "list" and prose.length(parts) <= CAPTION:
            self.unused = [parts]
        else:
            sets_up = following.kind in ("cell", "list")
            shown, introduction = prose.split_introduction(
                parts if sets_up else prose.definition(parts, SLIDE_TEXT), CAPTION
            )
            self.add_text(shown, prose.title_for(shown) if prose.terms(shown) else "")
            self.unused += [introduction] if introduction else []

    def items(self, block: Block) -> None:
        items = prose.list_items(block.text)
        if self.section == "Discussion questions":
            self.questions = items
        elif not any(prose.INTERVENTION.search(item) for item in items):
            number = int(block.text[0].isdigit())
            self.unused = self.unused[-1:]
            title = prose.title_for(self.unused[0]) if self.unused and prose.terms(self.unused[0]) else ""
            lead = self.lead()
            items, introduction = prose.split_introduction(items, CAPTION)
            for page in prose.pages(items, SLIDE_TEXT + 120 - len(lead) // 2):
                self.add("text", lead + prose.bullets(page, number), title)
                lead, number = "", number and number + len(page)
            self.unused += [introduction] if introduction else []

    def table(self, block: Block) -> None:
        heading, rule, *rows = block.text.split("\n")
        lead = prose.paragraph(prose.split_introduction(self.unused[-1], CAPTION)[1]) if self.unused else ""
        for page in prose.pages(rows, SLIDE_TEXT + 80):
            self.add("table", lead + prose.render("\n".join([heading, rule, *page])))
            lead = ""

    def details(self, block: Block) -> None:
        if self.questions and block.children:
            first = block.children[0].text
            answers = prose.list_items(first) if block.children[0].kind == "list" else [first]
            for question, answer in zip(self.questions, answers, strict=False):
                self.notes += prose.render(answer)
                shown = prose.paragraph(prose.leading(prose.sentences(answer), SLIDE_TEXT), "")
                self.add("question", prose.paragraph([question], "asks"), "Discuss", shown)
            self.questions = []
            return
        if block.text != "Explanation" and not (self.in_exercise and block.text == "Answer"):
            self.notes += _notes(block)
            return
        self.slides[-1].notes += self.notes
        self.notes, self.in_exercise = _notes(block), False
        for child in block.children:
            parts = prose.sentences(child.text) if child.kind == "paragraph" else []
            if child.kind == "fence":
                for code in answer_listings(child.text):
                    self.add("code", highlighted(code), "Answer")
            elif child.kind == "image":
                self.add("figure", illustration(child.text, self.folder), block.text)
            elif prose.terms(parts):
                self.define(parts, child)
            elif parts and child in block.children[:2]:
                self.explain(prose.leading(parts, SLIDE_TEXT))
        if self.section.startswith("Your turn: "):
            topic = self.section.removeprefix("Your turn: ")
            self.section = topic[0].upper() + topic[1:]
        while self.deferred:
            self.define(self.deferred.pop(0), block)

    def explain(self, parts: list[str]) -> None:
        """Put an explanation next to the figure or code that it describes if there is room, or else on a new slide."""
        last = self.slides[-1]
        is_bare = not last.answer and "<p" not in last.body.replace("<pre", "")
        is_large = re.search(r"--height:([5-9]\d\d|\d{4})px", last.body)
        room = 1.2 * CAPTION if is_large else 1.8 * CAPTION
        if last.kind in ("code", "figure") and is_bare and last.body.count("\n") < 9 and prose.length(parts) < room:
            last.answer = prose.paragraph(parts, "")
            last.notes, self.notes = last.notes + self.notes, ""
        else:
            self.add_text(parts, "Explanation")

    def cell(self, block: Block) -> None:
        self.cells.append(block.text)
        if path := re.match(r'quiz\("(.+)"\)', block.text):
            for number, question in enumerate(quiz(self.folder / path[1]).questions, 1):
                self.notes += f"<p>{escape(question.why)}</p>"
                body = _question(question.asks, question.choices, question.right)
                self.add("question", body, f"Question {number}", escape(question.why))
            return
        listings = protocol_listings(block.text)
        if EXERCISE_MARK in block.text:
            self.in_exercise = True
            self.add_text([part for parts in self.unused[-2:] for part in parts], "Exercise on paper")
            for code in listings:
                if EXERCISE_MARK in code:
                    self.add("exercise", highlighted(code), "Complete the code")
        if self.in_exercise:  # The check's saved output only says that the exercise is unsolved.
            return
        outputs = read_outputs(block)
        if not outputs.result:  # The answer to a question must come right after it.
            for code in listings:
                self.add("code", self.lead() + highlighted(code), listing_title(code))
        if outputs.prediction:
            self.prediction = outputs.prediction
            body = self.lead() + _question(self.prediction.question, self.prediction.choices)
            self.add("question", body, "Predict")
        if outputs.result and self.prediction:
            self.reveal(self.prediction, outputs.result)
        if ").live(" in block.text:
            outputs.figures = [animation(record(self.cells, self.folder))]
        if listings and not outputs.result and not outputs.figures and outputs.text.count("\n") == 0:
            last = self.slides[-1]
            if last.kind == "code" and outputs.text.endswith("</pre>") and last.body.count("\n") < 10:
                last.answer, outputs.text = outputs.text, ""  # A single line of output fits under its code.
        for figure in outputs.figures or ([""] if outputs.text else []):
            is_crowded = "animation" in figure[:30] or "verdict" in outputs.text
            asks = self.unused and "?" in self.unused[-1][-1]  # The figure would give the answer away.
            lead = self.lead(0 if asks else CAPTION // 2 if is_crowded else CAPTION)
            self.add("figure", lead + outputs.text + figure, "Result" if outputs.result else "")
            outputs.text = ""

    def reveal(self, prediction: Prediction, result: str) -> None:
        if self.slides[-1].title != "Predict":  # Other slides came in between, so repeat the question.
            self.add("question", _question(prediction.question, prediction.choices), "Predict")
        slide = self.slides[-1]
        correct = _question(prediction.question, prediction.choices, matching_choice(prediction, result))
        slide.body = slide.body.replace(_question(prediction.question, prediction.choices), correct)
        slide.answer = f"Result of the run: <b>{escape(result)}</b>"


def _question(text: str, choices: Iterable[str], correct: str | None = None) -> str:
    items = (f"<li{' class=correct' if choice == correct else ''}>{escape(choice)}</li>" for choice in choices)
    return f'<p class="asks">{escape(text)}</p><ol class="choices">{"".join(items)}</ol>'


def _notes(block: Block) -> str:
    if block.kind == "details":
        return f"<h3>{block.text}</h3>{''.join(map(_notes, block.children))}"
    if block.kind == "image":
        return f"<p><i>Figure: {escape(block.text[2:].rpartition('](')[0])}</i></p>"
    return f"<pre>{escape(block.text)}</pre>" if block.kind == "cell" else prose.render(block.text)
