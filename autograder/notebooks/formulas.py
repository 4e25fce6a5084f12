"""Render Markdown cells with their images, and their formulas as MathML, which browsers draw without MathJax.

The sanitizer removes all MathML, because other markup can hide in it. Each formula is therefore replaced by a
placeholder while the HTML is sanitized, and inserted afterward with only the elements and attributes listed here.
"""

import re
import secrets
from collections.abc import Callable, Mapping
from contextlib import suppress
from html import escape, unescape
from typing import Any, ClassVar
from urllib.parse import unquote
from xml.etree import ElementTree

from latex2mathml.converter import convert_to_element
from nbconvert.filters.markdown_mistune import IPythonRenderer, MarkdownWithMath, MathInlineParser

from autograder.notebooks.html import LINK

MAX_FORMULA = 10_000  # characters
MAX_MARKDOWN = 30_000  # characters; a longer cell is shown as plain text, because parsing can take quadratic time
MAX_OPENERS = 200  # the parser scans the rest of the cell for each one that is never closed
MATH_OPENER = re.compile(r"\\\\[\[(]|\\begin\{")
# fmt: off
ELEMENTS = frozenset((
    "math", "mrow", "mi", "mo", "mn", "ms", "mtext", "mspace", "mfrac", "msqrt", "mroot", "msub", "msup", "msubsup",
    "munder", "mover", "munderover", "mtable", "mtr", "mtd", "mstyle", "mpadded", "mphantom", "menclose",
))
ATTRIBUTES = frozenset((
    "xmlns", "display", "mathvariant", "stretchy", "fence", "form", "separator", "accent", "columnalign", "columnlines",
    "rowspacing", "linethickness", "lspace", "rspace", "minsize", "maxsize", "displaystyle", "scriptlevel",
    "movablelimits", "notation", "width", "height", "depth",
))
# fmt: on
VALUE = re.compile(r"[\w\s.%+-]{0,60}|http://www\.w3\.org/1998/Math/MathML")
PRIMES = re.compile("[\u2032-\u2034]+")
ENTITY = re.compile(r"&#?\w{1,10};")
# latex2mathml does not know these environments. It would show their alignment characters as text.
ALIGNED = re.compile(r"\\(begin|end)\{(?:aligned|eqnarray\*?|gather\*?|gathered)\}")
# `sanitize_text_cells` escapes a "<" only where it could start a tag, and never escapes the ">" after it.
ESCAPED_TAG = re.compile(r"&lt;(?=[a-zA-Z/!?])(?![^\s>]*&gt;)")
ESCAPED_AUTOLINK = r"&lt;(?P<autolink_target>(?:https?://|mailto:)[^\s<>]{1,2000}|[\w.+-]{1,64}@[\w.-]{1,255})>"
MARKUP = re.compile(r"(<[^>]*>)")
# A formula between single dollar signs. Jupyter's own pattern would also take the words between two prices for one.
INLINE_FORMULA = r"""(?x:
    (?<![$\\]) \$
    (?! (?<=\d\$) [\s.,;:)] )            # not the sign after an amount, as in "10$ or"
    (?! \d [^$\\]* [\s(] \$ [^\s.,;:)] )  # not an amount before a real formula, as in "$10 for $n$"
    (?! [ ]\d [^$\\]* \$ [ ]\d )         # not two amounts with spaces, as in "$ 10 or $ 20"
    (?P<math_inline_tex> (?s: \\. | [^$\\] )+ )
    \$ (?!\d)                            # not the sign before an amount, as in "or $20"
)"""


class _InlineParser(MathInlineParser):
    """nbconvert's parser, which also recognizes a "<" that `sanitize_text_cells` has escaped."""

    SPECIFICATION: ClassVar[dict[str, str]] = {
        **MathInlineParser.SPECIFICATION,
        "inline_math_tex": INLINE_FORMULA,
        "escaped_autolink": ESCAPED_AUTOLINK,
        "escaped_bracket": r"\\&lt;(?=[a-zA-Z/!?])",
    }
    DEFAULT_RULES: ClassVar[tuple[str, ...]] = ("escaped_autolink", "escaped_bracket", *MathInlineParser.DEFAULT_RULES)

    def parse_escaped_autolink(self, match: re.Match[str], state: Any) -> int:
        target = match["autolink_target"]
        text = {"type": "text", "raw": target}
        url = target if ":" in target else f"mailto:{target}"
        state.append_token(text if state.in_link else {"type": "link", "children": [text], "attrs": {"url": url}})
        return match.end()

    def parse_escaped_bracket(self, match: re.Match[str], state: Any) -> int:
        state.append_token({"type": "text", "raw": "<"})
        return match.end()


class _Renderer(IPythonRenderer):
    """nbconvert's renderer, with placeholders for formulas and a notice for each image that is not available."""

    def __init__(self, images: Mapping[str, Mapping[str, str]]) -> None:
        super().__init__(escape=False, exclude_anchor_links=True)
        self.images = images
        self.secret = secrets.token_hex(8)
        self.formulas: list[str] = []

    def _keep(self, tex: str, *, block: bool) -> str:
        self.formulas.append(mathml(_unescape(tex), block=block))
        return f"{self.secret}x{len(self.formulas) - 1}x"

    def block_math(self, body: str) -> str:
        return self._keep(body, block=True)

    def inline_math(self, body: str) -> str:
        return self._keep(body, block=False)

    def latex_environment(self, name: str, body: str) -> str:
        return self._keep(f"\\begin{{{name}}}{body}\\end{{{name}}}", block=True)

    def codespan(self, text: str) -> str:
        return str(super().codespan(_unescape(text)))

    def block_code(self, code: str, info: str | None = None) -> str:
        return str(super().block_code(_unescape(code), info))

    def link(self, text: str, url: str, title: str | None = None) -> str:
        # These pages are read away from the course's files, so a link to a chapter would lead nowhere.
        return str(super().link(text, url, title)) if LINK.fullmatch(url) else text

    def image(self, text: str, url: str, title: str | None = None) -> str:
        name = url.removeprefix("attachment:")
        for mime, data in (self.images.get(name) or self.images.get(unquote(name), {})).items():
            url = f"data:{mime};base64,{data}"
        if not url.startswith("data:image/"):
            return f"<em>[Image not included in the notebook: {escape(unquote(name)[:200])}]</em>"
        return f'<img src="{escape(url)}" alt="{escape(MARKUP.sub("", text))}" style="max-width:100%">'


def _unescape(text: str) -> str:
    """Undo `sanitize_text_cells` in code and formulas, where entities are not decoded and the text is escaped again."""
    return ESCAPED_TAG.sub("<", text)


def render(markdown: str, clean: Callable[[str], str], images: Mapping[str, Mapping[str, str]] | None = None) -> str:
    """Render Markdown as safe HTML. Text that cannot be rendered is shown as it was typed.

    Args:
        markdown: The source of a cell.
        clean: The HTML sanitizer.
        images: The cell's attachments, as base64 by name and MIME type.
    """
    renderer = _Renderer(images or {})
    html = f'<pre style="white-space:pre-wrap">{escape(_unescape(markdown))}</pre>'
    if len(markdown) <= MAX_MARKDOWN and len(MATH_OPENER.findall(markdown)) <= MAX_OPENERS:
        with suppress(Exception):  # For example, deeply nested markup raises RecursionError.
            html = str(MarkdownWithMath(renderer=renderer, inline=_InlineParser()).render(markdown))
    placeholder = re.compile(rf"{renderer.secret}x(\d+)x")
    pieces = MARKUP.split(clean(html))  # Text and tags alternate. A formula inside a tag is dropped.
    return "".join(
        placeholder.sub("" if index % 2 else lambda match: renderer.formulas[int(match[1])], piece)
        for index, piece in enumerate(pieces)
    )


def mathml(tex: str, *, block: bool) -> str:
    r"""Convert a formula to MathML, or return its source as code if that fails.

    >>> mathml(r"\leq", block=False)
    '<math xmlns="http://www.w3.org/1998/Math/MathML" display="inline"><mrow><mo>≤</mo></mrow></math>'
    """
    with suppress(Exception):  # Students can write anything between two dollar signs.
        source = ALIGNED.sub(r"\\\1{align*}", re.sub(r"\\(begin|end)\{equation\*?\}", "", tex[:MAX_FORMULA]))
        root = convert_to_element(source, display="block" if block else "inline")
        if len(tex) <= MAX_FORMULA and all(element.tag in ELEMENTS for element in root.iter()):
            for element in root.iter():
                attributes = element.attrib.items()
                element.attrib = {
                    name: value for name, value in attributes if name in ATTRIBUTES and VALUE.fullmatch(value)
                }
                # latex2mathml stores symbols as character references, which serializing would escape a second time.
                element.text = element.text and ENTITY.sub(lambda entity: unescape(entity[0]), element.text)
            for script in root.iter("msup"):
                # Without a math font, a prime is already raised, and as a superscript it would be almost invisible.
                if PRIMES.fullmatch("".join(script[-1].itertext())):
                    script.tag = "mrow"
            return ElementTree.tostring(root, encoding="unicode")
    return f"<code>{escape(tex)}</code>"
