"""Sanitizing removes all active content from a submission, and leaves ds101's own output unchanged."""

import base64
import json
import re
from collections.abc import Iterator
from dataclasses import replace
from html.parser import HTMLParser
from pathlib import Path

import nbformat
import nbgrader.server_extensions.formgrader as formgrader
import pytest
from cards import filled_with
from nbconvert.exporters import HTMLExporter
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from paths import ROOT
from playwright.sync_api import Page
from traitlets.config import Config, PyFileConfigLoader

from autograder.grading.course import open_course
from autograder.notebooks.html import SUMMARY_STYLE, sanitize_html, sanitize_text
from autograder.notebooks.sanitize import markdown2html, sanitize_outputs
from ds101 import Message, Node, Simulation, on
from ds101.checks import broken
from ds101.draw.picture import Picture
from ds101.draw.sketch import sketch
from ds101.draw.spacetime import spacetime
from ds101.draw.style import stylesheet
from ds101.labs.lab01 import two_readers
from ds101.reports.card.html_layout import card_html, footer_html, static_html
from ds101.reports.card.markup import style_element

PARTS = Path(formgrader.__file__).parent
TEMPLATES = {
    "extra_template_basedirs": [str(PARTS / "templates")],
    "extra_template_paths": [str(PARTS / "static/node_modules/bootstrap/dist/css")],
}
GRADED = {"notebook": "lab", "score": 0, "max_score": 0, "late_penalty": 0, "date": ""}
PAGE = {"nbgrader": GRADED, "base_url": "", "index": 0, "total": 1, "notebook_id": "lab", "submission_id": "1"}
RUN = "window.ran=(window.ran||'')+'{0},'"

# Without sanitizing, each of these would run the script RUN, make a request, or escape its box.
ATTACKS = [
    "<script>{}</script>",
    "<SCRIPT SRC='data:text/javascript,{}'></SCRIPT>",
    "<img src=x onerror=\"{}\">",
    "<svg onload=\"{}\"></svg>",
    "<svg><script>{}</script></svg>",
    "<svg><style>&lt;img src=x onerror=\"{}\"&gt;</style></svg>",
    "<svg><a xlink:href=\"javascript:{}\"><text y=\"20\">link</text></a></svg>",
    "<svg><animate onbegin=\"{}\" attributeName=x dur=1s></animate></svg>",
    "<svg><foreignObject><body onload=\"{}\"></foreignObject></svg>",
    "<svg><use href=\"data:image/svg+xml,<svg id='x'><image href='x' onerror='{}'/></svg>#x\"></svg>",
    "<a href=\"javascript:{}\">link</a>",
    "<a href=\" &#1;java&#9;script:{}\">link</a>",
    "<a href=\"data:text/html,<script>{}</script>\">link</a>",
    "<iframe srcdoc=\"<script>parent.{}</script>\"></iframe>",
    "<iframe src=\"javascript:parent.{}\"></iframe>",
    "<object data=\"data:text/html,<script>parent.{}</script>\"></object>",
    "<embed src=\"javascript:{}\">",
    "<form action=\"javascript:{}\"><button>send</button></form>",
    "<button onclick=\"{}\">click</button>",
    "<input autofocus onfocus=\"{}\">",
    "<details open ontoggle=\"{}\">x</details>",
    "<video><source onerror=\"{}\"></video>",
    "<math><mtext><table><mglyph><style><!--</style><img title=\"--&gt;&lt;img src=1 onerror={}&gt;\">",
    "<math><maction actiontype=\"statusline#\" xlink:href=\"javascript:{}\">link</maction></math>",
    "<noscript><p title=\"</noscript><img src=x onerror={}>\">",
    "<template><script>{}</script></template>",
    "<style>@keyframes x{{}} p{{animation:x}}</style><p onanimationstart=\"{}\">x</p>",
    "<p style=\"animation:x\" onanimationstart=\"{}\">x</p>",
    "<meta http-equiv=refresh content=\"0;url=javascript:{}\">",
    "<base href=\"javascript:{}//\"><a href=\"#\">link</a>",
    "<link rel=stylesheet href=\"data:text/css,body{{}}\" onload=\"{}\">",
    "<p title='<style>SHEET</style>' onmouseover=\"{}\">x</p>",
    "<p title='<style>SHEET</style> onmouseover={} x='>x</p>",
    "<svg><title><style>SHEET</style><img src=x onerror=\"{}\"></title></svg>",
    "<textarea><style>SHEET</style></textarea><img src=x onerror=\"{}\">",
    "<!--<style>SHEET</style>--><img src=x onerror=\"{}\">",
    "<xmp><style>SHEET</style><img src=x onerror=\"{}\"></xmp>",
]  # fmt: skip
WITH_SHEET = [attack.replace("SHEET", stylesheet(in_page=True)) for attack in ATTACKS]
TAGS = re.compile(
    r"<\s*(script|iframe|object|embed|form|input|button|meta|base|link|style|math|template|animate|use)", re.I
)


def attacks() -> list[str]:
    return [attack.replace("{}", RUN.format(n)).replace("{{}}", "{}") for n, attack in enumerate(WITH_SHEET)]


class Parts(HTMLParser):
    """The tags and text of an HTML fragment, normalized for comparison."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.tokens: list[object] = []
        self.feed(html)
        self.close()

    def handle_starttag(self, tag: str, attributes: list[tuple[str, str | None]]) -> None:
        kept = {name: re.sub(r"\s*([;:])\s*", r"\1", value or "").strip(";") for name, value in attributes}
        kept = {name: value for name, value in kept.items() if name != "xmlns" and not name.startswith("data-")}
        if tag == "summary":  # The sanitizer gives every summary the same style, which is tested below.
            kept.pop("style", None)
        # A card hides these parts only where its stylesheet is missing, and the sanitizer keeps that stylesheet.
        if kept.get("class") in ("ds101-card-pips", "ds101-card-picture") and kept.get("style") == "display:none":
            del kept["style"]
        if tag != "tbody":  # The HTML parser inserts a missing tbody.
            self.tokens.append((tag, kept))

    handle_startendtag = handle_starttag

    def handle_data(self, text: str) -> None:
        if text.strip():
            self.tokens.append(text.strip())


def without_scripts(html: str) -> str:
    return re.sub("<script>.*?</script>", "", html, flags=re.DOTALL)


def shown_by_ds101() -> Iterator[tuple[str, str]]:
    """Yield all HTML outputs in the course's notebooks, such as reports, diagrams and quizzes, without scripts."""
    for path in sorted([*(ROOT / "course").glob("*.ipynb"), *(ROOT / "solutions").glob("*/*.ipynb")]):
        for number, cell in enumerate(json.loads(path.read_text(encoding="utf-8"))["cells"]):
            for output in cell.get("outputs", []):
                if html := "".join(output.get("data", {}).get("text/html", "")):
                    yield f"{path.name} cell {number}", without_scripts(html)


@pytest.mark.slow
def test_the_outputs_of_the_course_notebooks_are_unchanged():
    shown = list(shown_by_ds101())
    assert len(shown) > 20
    assert any("<table" in html for _, html in shown)
    assert any("data:image/svg+xml" in html for _, html in shown)
    for name, html in shown:
        assert Parts(sanitize_html(html)).tokens == Parts(html).tokens, name


def test_a_submission_can_neither_hide_text_nor_change_the_order_of_focus():
    assert sanitize_html('<p tabindex="1" style="display:none">x</p>') == "<p>x</p>"


def test_a_trace_a_check_result_and_a_card_with_a_diagram_are_unchanged():
    class Hello(Message):
        text: str

    class Peer(Node):
        @on(Hello)
        def hear(self, message: Hello, sender: str) -> None:
            self.send(sender, message)

    with Simulation(Peer, n=2, seed=1) as world:
        world.call("n1", Hello("<b>&"))
    trace = world.trace._repr_mimebundle_()["text/html"]
    result = broken("No.", ["n1 → n2   Hello()"], replay="replay()")
    drawn = replace(result, draw=lambda in_page: Picture(spacetime(world.trace, in_page=in_page), ()))
    card, footer = filled_with("return `<b>` & 'text'")
    card = replace(card, evidence=replace(card.evidence, svg=sketch(world.trace).svg))
    in_notebook = without_scripts(card_html(card, reveal=True) + footer_html(footer))
    for html in (trace, drawn._repr_html_(), in_notebook, static_html(card, footer)):
        assert "<svg" in html
        assert re.search(r"<style>\.ds101-diagram", sanitize_html(html))
        assert Parts(sanitize_html(html)).tokens == Parts(html).tokens


def test_the_diagram_of_a_byte_stream_is_unchanged():
    drawn = two_readers()._repr_html_()
    assert Parts(sanitize_html(drawn)).tokens == Parts(drawn).tokens


@pytest.mark.parametrize("attack", attacks())
def test_all_active_content_is_removed(attack):
    sanitized = sanitize_html(attack)
    own_style = f"<style>{stylesheet(in_page=True)}</style>"
    assert not TAGS.search(sanitized.replace(own_style, ""))
    assert not re.search(r"<[^>]*\son\w+\s*=", sanitized.replace(own_style, ""))
    assert "href" not in sanitized
    assert sanitize_html(sanitized) == sanitized or own_style in sanitized


@pytest.mark.parametrize(("style", "expected"), [
    ("color:red;position:fixed;top:0", "color:red"),
    ("margin-top:-900px;margin:1px", "margin:1px"),
    ("background:url(http://x/y);padding:2px", "padding:2px"),
    ("width:99999px", None),
    ("color:RED; font-size : 90%", "color:RED;font-size : 90%"),
    ("color:\\75 rl(x)", None),
])  # fmt: skip
def test_styles_cannot_position_content_or_load_resources(style, expected):
    assert sanitize_html(f'<p style="{style}">x</p>') == (f'<p style="{expected}">x</p>' if expected else "<p>x</p>")


def test_a_summary_always_shows_its_disclosure_triangle():
    assert (
        sanitize_html('<summary style="display:none">Hint</summary>')
        == f'<summary style="{SUMMARY_STYLE}">Hint</summary>'
    )


def test_ids_names_and_the_pages_own_classes_are_removed():
    assert (
        sanitize_html('<p id="score" name="x" class="modal ds101-report navbar-fixed-top">x</p>')
        == '<p class="ds101-report">x</p>'
    )


def test_only_external_links_and_inline_images_are_kept():
    assert 'href="https://example.org/a"' in sanitize_html('<a href="https://example.org/a">x</a>')
    assert sanitize_html('<a href="/formgrader">x</a><img src="/logout"><img src="http://x/y.png">').count("=") <= 1
    picture = '<img src="data:image/png;base64,AAAA">'
    assert sanitize_html(picture) == picture


def test_unsafe_tex_commands_are_disabled():
    assert "\\href" not in sanitize_html(r"<p>$\href{javascript:alert(1)}{x}$ $\frac12$</p>")
    assert r"\frac12" in sanitize_html(r"<p>$\frac12$</p>")


@pytest.mark.parametrize(("text", "expected"), [
    ("\x1b[1;31mred\x1b[0m", "\x1b[1;31mred\x1b[0m"),
    ("\x1b]0;title\x07a", "a"),
    ("\x1b]8;;http://x\x1b\\link\x1b]8;;\x1b\\", "link"),
    ("\x1b[2J\x1b[Ha\x1b[5Ab", "ab"),
    ("\x9b31ma", "a"),
    ("\x1bP1$r0m\x1b\\a", "a"),
    ("\x1b[?1049ha\x1bcb", "ab"),
    ("a\rb\r\nc", "a\nb\nc"),
    ("a\x00\x07\x08b\tc", "ab\tc"),
    ("a\u202eb", "ab"),
    ("\x1b", ""),
    ("\x1b]52;c;ZXZpbA==", ""),
])  # fmt: skip
def test_terminal_text_keeps_only_its_colors(text, expected):
    assert sanitize_text(text) == expected


def test_outputs_keep_their_safe_content():
    svg = '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><style>a{}</style><use href="#x"/></svg>'
    bundle = {
        "application/javascript": "alert(1)",
        "application/vnd.jupyter.widget-view+json": {"model_id": "x"},
        "text/plain": "a\x1b[2J",
        "image/svg+xml": svg,
        "image/png": 'AA"><script>alert(1)</script>',
        "image/jpeg": "AAAA\n",
    }
    outputs = [
        new_output("display_data", bundle, metadata={"image/jpeg": {"width": 3, "height": "x"}, "text/html": {}}),
        new_output("display_data", {"application/javascript": "alert(1)"}),
        new_output("display_data", {"text/markdown": "> *hi* <script>alert(1)</script>"}),
        new_output("stream", text="\x1b]0;x\x07hi"),
        new_output("error", ename="E\x1b[2J", evalue="v", traceback=["\x1b[31mE\x1b[0m\x1b[2J"]),
    ]  # fmt: skip
    notebook = new_notebook(cells=[new_code_cell("x", outputs=outputs)], metadata={"widgets": {"a": 1}})
    safe = sanitize_outputs(notebook)
    nbformat.validate(safe)
    first, second, third, fourth, fifth = safe.cells[0].outputs
    assert set(first.data) == {"text/plain", "text/html", "image/jpeg"}
    assert base64.b64encode(svg.encode()).decode() in first.data["text/html"]  # Scripts do not run in an image.
    assert first.metadata == {"image/jpeg": {"width": 3}}
    assert second.data == {"text/plain": "This output was removed because it could run code: application/javascript"}
    assert "<em>hi</em>" in third.data["text/html"]
    assert "<blockquote>" in third.data["text/html"]
    assert "<script" not in third.data["text/html"]
    assert fourth.text == "hi"
    assert (fifth.ename, fifth.traceback) == ("E", ["\x1b[31mE\x1b[0m"])
    assert "widgets" not in safe.metadata
    assert "widgets" in notebook.metadata  # The original is not modified.


def test_only_image_attachments_are_kept():
    cell = new_markdown_cell("![x](attachment:a.png)")
    cell.attachments = {"a.png": {"image/png": "AAAA", "text/html": "<script>"}, "b": {"text/html": "x"}}
    assert sanitize_outputs(new_notebook(cells=[cell])).cells[0].attachments == {"a.png": {"image/png": "AAAA"}}


def configuration() -> Config:
    """Load the course's `nbgrader_config.py`."""
    config: Config = PyFileConfigLoader("nbgrader_config.py", path=str(ROOT)).load_config()
    return config


# The two pages of nbgrader get the harder input, which is a notebook whose outputs were not cleaned first.
@pytest.mark.in_ci("False-formgrade", "False-feedback", "True-lab")
@pytest.mark.browser
@pytest.mark.parametrize("template", ["formgrade", "feedback", "lab"])
@pytest.mark.parametrize("cleaned", [True, False])
def test_no_script_runs_in_a_browser(page, tmp_path, monkeypatch, template, cleaned):
    monkeypatch.setenv("JUPYTER_PATH", "")
    cells = []
    for attack in attacks():
        shown = [
            new_output("display_data", {kind: attack})
            for kind in ("text/html", "text/markdown", "image/svg+xml", "text/latex")
        ]
        shown += [
            new_output("stream", text=attack),
            new_output("error", ename=attack, evalue=attack, traceback=[attack]),
        ]
        shown.append(new_output("display_data", {"image/png": f'x" onerror="{RUN.format("png")}'}))
        shown.append(new_output("display_data", {"application/javascript": RUN.format("javascript")}))
        cells += [new_markdown_cell(attack), new_code_cell(attack, outputs=shown)]
    notebook = new_notebook(cells=cells)
    if cleaned:
        notebook = sanitize_outputs(notebook)
    exporter = HTMLExporter(config=configuration(), template_name=template, **TEMPLATES)
    html, _ = exporter.from_notebook_node(notebook, resources=dict(PAGE))
    assert scripts_run_by(page, tmp_path, html) is None


@pytest.mark.browser
def test_scripts_do_run_with_the_default_nbconvert_configuration(page, tmp_path):
    cells = [new_markdown_cell(attack) for attack in attacks()[2:4]]
    html, _ = HTMLExporter(template_name="classic").from_notebook_node(new_notebook(cells=cells))
    assert scripts_run_by(page, tmp_path, html) is not None


def scripts_run_by(page: Page, folder: Path, html: str) -> object:
    """Open the page, click every `javascript:` link, and return the record of the scripts that ran."""
    (folder / "page.html").write_text(html, encoding="utf-8")
    page.route(re.compile("^(?!file:)"), lambda route: route.abort())
    page.goto((folder / "page.html").as_uri())
    for link in page.locator("a").all():
        if "javascript:" in (link.get_attribute("href") or ""):
            link.click(force=True)
    page.wait_for_timeout(300)
    return page.evaluate("window.ran")


def test_formulas_need_no_scripts_and_cannot_smuggle_any_in() -> None:
    text = "so $x^2 < \\frac{1}{2}$ and $$\\text{<img src=x onerror=alert()>}$$ and $\\nonsense{$ ![$a$](b) <b $y$>"
    shown = markdown2html({}, text)
    assert shown.count("<math") == 3
    assert "<mfrac>" in shown
    assert "<img src" not in shown
    assert "onerror=alert()&gt;" in shown
    unsafe = markdown2html({}, "$\\href{javascript:alert()}{x} \\style{color:red}{y} \\class{z}{w}$")
    assert "javascript" not in re.sub("<(mtext|code|mi)>.*?</", "", unsafe)


@pytest.mark.parametrize(
    ("text", "formulas"),
    [
        ("If I pay $10 and retry, the bank takes $20.", 0),
        ("From $5-$10, or $1,000.50/$2.", 0),
        ("It is 10$ first and 20$ later.", 0),
        ("It is $ 10 first and $ 20 later.", 0),
        ("It costs $10 for $n$ nodes, and $20 for $2n$.", 2),
        ("We need $2f + 1$ nodes, $ 3f + 1 $ nodes, or 2$n$.", 3),
    ],
)
def test_prices_are_not_formulas(text: str, formulas: int) -> None:
    shown = markdown2html({}, text)
    assert shown.count("<math") == formulas
    assert shown.count("$") == text.count("$") - 2 * formulas


@pytest.mark.slow
@pytest.mark.parametrize("template", ["feedback", "formgrade"])
def test_pages_load_no_external_resources(template: str) -> None:
    exporter = HTMLExporter(config=open_course(ROOT).config, template_name=template, **TEMPLATES)
    page, _ = exporter.from_notebook_node(new_notebook(cells=[new_markdown_cell("$x^2$")]), resources=dict(PAGE))
    assert "<msup>" in page
    assert not re.findall(r"""(?:src|href)=["']https?://[^"']*""", page)


def test_a_picture_from_a_release_without_vscode_themes_keeps_its_style() -> None:
    current = stylesheet(in_page=True)
    earlier = re.sub(r"(:where\(:not\(|,)\[data-vscode[^{]*", "", current)
    assert "vscode" not in earlier
    assert current in sanitize_html(f"<svg><style>{earlier}</style></svg>")


@pytest.mark.parametrize("rule", [".ds101-card-former{color:red}", "body{display:none}\n", "@media(width<9em){}"])
def test_an_earlier_or_forged_stylesheet_of_a_card_is_replaced_with_the_current_one(rule: str) -> None:
    saved = style_element().replace("</style>", f"{rule}</style>")
    card = '<div class="ds101-card">Passed</div>'
    assert sanitize_html((saved + card) * 2) == (style_element() + card) * 2
    assert sanitize_html(f"{saved}<style>{rule}</style>") == style_element()
    assert "<style" not in sanitize_html(f"<p title='{saved}'>Passed</p>")
    assert sanitize_html(saved.removesuffix("</style>")) == ""


def test_a_small_output_cannot_ask_for_many_copies_of_the_cards_stylesheet() -> None:
    assert sanitize_html("<style data-ds101>body{display:none}</style>" * 500) == ""


def test_the_stylesheet_still_hides_the_screen_reader_text_of_earlier_cards() -> None:
    assert re.search(r"\.ds101-card-spoken\{[^}]*clip-path", style_element())
