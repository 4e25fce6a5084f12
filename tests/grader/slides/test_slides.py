"""The decks of the real chapters, built by the real command and opened offline in Chromium."""

import json
import re
import shutil
from html import unescape
from pathlib import Path

import pytest
from course_folders import ds101
from hypothesis import given
from hypothesis import strategies as st
from paths import ROOT

from autograder.installation import DECKS
from autograder.slides.chapter import Chapter
from autograder.slides.deck import Block, DeckError, parse_deck
from autograder.slides.directives import embed
from autograder.slides.layout import build_slides
from autograder.slides.outputs import read_outputs
from autograder.slides.recording import record
from autograder.slides.writing import write_decks
from ds101.build_metadata import predictions_in
from ds101.course_map import course_map
from ds101.errors import NotebookError
from ds101.student_copy.stored_notebooks import printed_prediction

NOTEBOOKS = sorted(ROOT.glob("course/*.ipynb"))
WINDOW = {"width": 1366, "height": 768}
OVERFLOWING = """() => slides.flatMap((slide, index) => {
    const body = slide.querySelector(".body"), limit = body.getBoundingClientRect();
    const elements = body.querySelectorAll(":scope > :not(.later), figure, pre, table, .ds101-player");
    const outside = [...elements].some((element) => {
        const box = element.getBoundingClientRect();
        return box.top < limit.top - 2 || box.bottom > limit.bottom + 2 || box.left < limit.left - 2
            || box.right > limit.right + 2 || (element.matches("pre") && element.scrollWidth > element.clientWidth);
    });
    const images = [...body.querySelectorAll("figure > img")];
    const unreadable = images.some((image) => !image.naturalWidth || image.height < 100);
    return outside || unreadable ? [index + 1] : [];
})"""


def open_deck(page, deck):
    page.goto(deck.as_uri())
    page.wait_for_function(
        "[...document.querySelectorAll('.ds101-player')].every(p => p.view?.canvas.height && p.style.cssText)"
    )
    page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")


@pytest.mark.browser
def test_the_decks_fit_and_can_be_presented_offline(offline_page, tmp_path, count):
    ds101(ROOT, "slides", "--output", tmp_path)
    decks = {notebook.name[:2]: tmp_path / f"{notebook.stem}.html" for notebook in NOTEBOOKS}
    assert all(deck.is_file() for deck in decks.values())
    page = offline_page("", viewport=WINDOW)
    for deck in list(decks.values())[:: count(4, 1)]:
        open_deck(page, deck)
        assert page.evaluate(OVERFLOWING) == [], deck.name
        steps = page.evaluate("slides.map(playerOf).filter(Boolean).map(view => view.run.steps.length)")
        assert min(steps, default=2) > 1, f"{deck.name} has an empty animation"
    open_deck(page, decks["08"])
    check_logs_are_large(page)
    open_deck(page, decks["00"])
    check_animation_and_keys(page)
    check_answer_and_notes(page)
    assert len(re.findall(rb"/Type /Page\b", page.pdf(prefer_css_page_size=True))) == page.evaluate("slides.length")


def check_logs_are_large(page):
    sizes = page.evaluate("""slides.map(playerOf).filter(view => view?.run.tape.logs).flatMap(view => {
        view.goTo(Infinity);
        const zoom = Number(view.host.style.getPropertyValue("--zoom"));
        const labels = [...view.logs.querySelectorAll(".term, .state")];
        return labels.map(label => zoom * Number.parseFloat(getComputedStyle(label).fontSize));
    })""")
    assert min(sizes) >= 17


def check_animation_and_keys(page):
    start = page.evaluate("slides.findIndex(playerOf)")
    for _ in range(start):
        page.keyboard.press("ArrowRight")
    page.keyboard.press("p")
    page.wait_for_function("playerOf(slides[current]).time > 0")
    page.keyboard.press("p")
    page.locator(".current .ring").click()
    page.keyboard.press("Home")
    page.keyboard.press("ArrowRight")
    assert page.evaluate("current") == start
    assert page.evaluate("playerOf(slides[current]).time") > 0
    page.keyboard.press("PageDown")
    page.keyboard.press("ArrowLeft")
    assert page.evaluate("current") == start


def check_answer_and_notes(page):
    page.evaluate("show(slides.findIndex(slide => slide.querySelector('.choices')))")
    answer = page.locator(".current .answer")
    assert not answer.is_visible()
    page.keyboard.press("Space")
    assert answer.is_visible()
    with page.expect_popup() as popup:
        page.keyboard.press("n")
    notes = page.locator(".current aside > *").first.text_content()
    popup.value.get_by_text(notes).wait_for()


@pytest.mark.parametrize("notebook", NOTEBOOKS, ids=lambda path: path.stem)
def test_a_deck_has_notes_and_pictures_and_asks_every_prediction(notebook):
    _, *slides = parse_deck((DECKS / f"{notebook.stem}.md").read_text("utf-8"))
    blocks = [block for slide in slides for block in (*slide.body, *slide.answer)]
    code = "\n".join(cell.source for cell in Chapter(notebook).cells)
    asked = {block.argument for block in blocks if block.name == "predict"}
    is_short = notebook.stem == "16-real-systems"  # This deck leaves part of its class for a demonstration.
    assert len(slides) >= (12 if is_short else 20)
    assert [slide.title for slide in slides if not slide.notes] == []
    assert sum(block.kind == "image" or block.name == "figure" for block in blocks) >= (5 if is_short else 8)
    assert asked == set(re.findall(r"(\w+) = predict\(", code))


def test_every_image_of_the_decks_is_used():
    decks = "".join(deck.read_text("utf-8") for deck in DECKS.glob("*.md"))
    assert [image.name for image in (DECKS / "images").iterdir() if f"images/{image.name}" not in decks] == []


def slides_of(text, folder, encoding="utf-8"):
    """Build a deck against chapter 07."""
    deck = folder / "deck.md"
    deck.write_bytes(text.encode(encoding))
    return build_slides(deck, course_map(ROOT)["07"], Chapter(ROOT / "course/07-the-cap-theorem.ipynb"))


def test_a_deck_saved_on_windows_gives_the_same_slides(tmp_path):
    text = "## Nodes differ\n\n- One\n- Two\n\n```{code} Terminal.read\n```\n\n### Notes\n\nAsk why.\n"
    slides = slides_of(text, tmp_path)
    assert slides == slides_of(text.replace("\n", "\r\n"), tmp_path, "utf-8-sig")
    assert (slides[1].kind, slides[1].title, slides[1].notes) == ("beside", "Nodes differ", "<p>Ask why.</p>\n")


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        ("```{figure} no such text\n```", "occurs in 0"),
        ("```{code} Nothing\n```", "no class, method or function named 'Nothing'"),
        ("```{predict} nothing\n```", "no prediction named 'nothing'"),
        ("```{quiz} 0\n```", "no question '0'"),
        ("```{quiz} 1\n\n## Next", "closing fence"),
        ("```{video} x\n```", "no directive {video}"),
        ("![A picture](missing.svg)", "'missing.svg' is not a file"),
        ("#### Details", "A heading must be"),
        ("Text with $x^$", "$x^$ is not valid LaTeX"),
        ("## A title with $a_1_2$", "not valid LaTeX"),
        (r"$$\left( a$$", "not valid LaTeX"),
        ("See ![a](b.svg)", "a paragraph of its own"),
        ("- ![a](b.svg)", "a paragraph of its own"),
        ("> ![a](b.svg)", "a paragraph of its own"),
        ("## ![a](b.svg)", "a paragraph of its own"),
        ("| ![a](b.svg) |\n|---|", "a paragraph of its own"),
    ],
)
def test_a_mistake_in_a_deck_is_reported_with_its_line(tmp_path, mistake, message):
    with pytest.raises(NotebookError, match=f"deck.md, line 3: .*{re.escape(message)}"):
        slides_of(f"## A claim\n\n{mistake}\n", tmp_path)


def test_an_invalid_formula_in_the_notes_is_reported_with_its_line(tmp_path):
    with pytest.raises(NotebookError, match=r"line 3: .*not valid LaTeX"):
        slides_of("## A claim\n### Notes\n$x^$", tmp_path)


@pytest.mark.parametrize(
    "form", ["`{}`", "`` ` {}``", "    {}", "- a\n  ```\n  {}\n  ```", "- a\n  ~~~\n  {}\n  ~~~", "- a\n\n      {}"]
)
def test_code_that_looks_like_a_link_or_a_formula_is_unchanged(tmp_path, form):
    code = "handlers[kind](message) $x^$"
    assert code in slides_of(f"## A claim\n\n{form.format(code)}\n", tmp_path)[1].body


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("$V[i](t)$", "V[i](t)"),
        (r"5\$ or 6\$, \$x\$", "5$ or 6$, $x$"),
        ("[Paxos](https://example.org/Paxos_(algorithm)) works", "Paxos works"),
        ("| $|Q|$ |\n|---|", "|Q|"),
    ],
)
def test_formulas_dollar_signs_and_links_keep_their_text(tmp_path, text, shown):
    body = slides_of(f"## A claim\n\n{text}\n", tmp_path)[1].body
    assert unescape(re.sub(r"<[^>]*>", "", body)).strip() == shown
    assert "href" not in body


def test_every_deck_that_matches_no_chapter_gets_a_warning(tmp_path, capsys):
    (tmp_path / "slides").mkdir()
    for name in ("07-the-cap-theorem", "07-cap", "cap", "README"):
        (tmp_path / f"slides/{name}.md").write_text("## A claim", encoding="utf-8")
    write_decks(tmp_path, ROOT, ["07"], tmp_path)
    assert re.findall(r"([\w-]+)\.md is not used", capsys.readouterr().err) == ["07-cap", "cap"]


def test_a_deck_in_another_encoding_is_refused(tmp_path):
    with pytest.raises(NotebookError, match="not UTF-8"):
        slides_of("## A claim", tmp_path, "utf-16")


DECK_LINES = ["## Title", "### Notes", "### Answer", "# Top", "```", "```{quiz} 1", "![a](b)", "- item", "", "==="]


@given(st.lists(st.sampled_from(DECK_LINES) | st.text(max_size=8), max_size=12))
def test_any_text_is_parsed_or_refused_with_a_line_number(lines):
    text = "\n".join(lines)
    try:
        slides = parse_deck(text)
    except DeckError as error:
        numbers = [int(re.match(r"line (\d+)", str(error))[1])]
    else:
        numbers = [block.line for slide in slides for block in (*slide.body, *slide.answer, *slide.notes)]
    assert all(1 <= number <= len(re.split(r"\r\n?|\n", text)) for number in numbers)


def test_an_unknown_chapter_is_refused_before_anything_is_written(tmp_path):
    with pytest.raises(NotebookError, match="no chapter named 'lab01'"):
        ds101(ROOT, "slides", "00", "lab01", "--output", tmp_path)
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("notebook", NOTEBOOKS, ids=lambda path: path.stem[:2])
def test_an_edited_source_is_noticed(notebook, tmp_path):
    source = Path(shutil.copy(ROOT / "course/source" / f"{notebook.stem}.md", tmp_path))
    chapter = Chapter(notebook)
    assert not chapter.is_older_than(source)
    source.write_text(source.read_text("utf-8") + "\nThis sentence is new.\n", "utf-8")
    assert chapter.is_older_than(source)


@pytest.mark.parametrize("content", ["", "[]", json.dumps({"cells": [{}]})])
def test_a_damaged_notebook_is_reported(tmp_path, content):
    (tmp_path / "chapter.ipynb").write_text(content, encoding="utf-8")
    with pytest.raises(NotebookError, match="ds101 notebooks"):
        Chapter(tmp_path / "chapter.ipynb")


@pytest.mark.subprocess
def test_a_failing_cell_is_reported(tmp_path):
    with pytest.raises(NotebookError, match="ZeroDivisionError"):
        record(["1 / 0"], tmp_path)


def test_the_teaching_notes_cover_every_chapter_and_name_its_sections():
    page = (ROOT / "docs/instructors/teaching-notes.md").read_text("utf-8")
    sections = re.split(r"\n## (?=\d)", page)[1:]
    for notebook, notes in zip(NOTEBOOKS, sections, strict=True):
        source = (notebook.parent / "source" / f"{notebook.stem}.md").read_text("utf-8")
        headings = "\n".join(re.findall(r"^##+ .*", source, re.M))
        assert notes[:2] == notebook.name[:2]
        assert [name for name in re.findall(r"\| \*([^*]+)\*", notes) if name not in headings] == []


@pytest.mark.parametrize("result", ["5167", "5,167 ms", "5167.5 ms per call", "4000%"])
def test_a_stored_result_with_a_unit_marks_the_nearest_choice(result):
    asked = {"outputs": [{"data": {"text/plain": "Predict: How long?  ( ) 50 ms  ( ) 5,000 ms"}}]}
    compared = {"outputs": [{"text": f"It took a while.\nResult: {result}.\n"}]}
    assert printed_prediction(asked, compared)[:4] == ("How long?", ["50 ms", "5,000 ms"], "5,000 ms", result)


def test_a_prediction_reaches_its_slide_whatever_its_wording(tmp_path):
    text = NOTEBOOKS[0].read_text("utf-8").replace("Predict: ", "Guess: ").replace("Result: ", "It was ")
    (tmp_path / "chapter.ipynb").write_text(text, "utf-8")
    chapter = Chapter(tmp_path / "chapter.ipynb")
    cell = chapter.cells[chapter.index_of("number_guess.compare(")]
    assert [result.line for result in predictions_in(vars(cell))] == ["It was 1."]
    assert "It was" not in read_outputs(cell).text
    question = embed(Block("directive", 1, "", "predict", "number_guess"), chapter)
    assert "<li class=correct>1</li>" in question.html
    assert "<b>1</b>" in question.answer
