"""Rendering a deck's Markdown, with its formulas."""

import re
from html import escape

from latex2mathml.converter import convert
from markdown_it import MarkdownIt

MARKDOWN = MarkdownIt("commonmark").enable("table")
MARKDOWN.add_render_rule("link_open", lambda *_: "")
MARKDOWN.add_render_rule("link_close", lambda *_: "")
# The first two alternatives skip escaped characters and code, in which a dollar sign does not begin a formula.
MATH = re.compile(r"\\.|(`+).*?\1|\$\$(?P<block>.+?)\$\$|\$(?P<inline>\S(?:[^$\n]*\S)?)\$(?!\d)", re.S)
PLACEHOLDER = re.compile("\ue000(\\d+)\ue000")
CODE_BLOCK = re.compile(r"<pre>.*?</pre>", re.S)


class FormulaError(ValueError):
    """A formula is not valid LaTeX."""


def render(text: str, *, inline: bool = False) -> str:
    """Convert Markdown to HTML with MathML. Links become plain text, because a deck is a single file.

    Raises:
        FormulaError: If a formula cannot be converted.
    """
    formulas: list[re.Match[str]] = []

    def set_aside(match: re.Match[str]) -> str:
        if not (match["block"] or match["inline"]):
            return match[0]
        formulas.append(match)
        return f"\ue000{len(formulas) - 1}\ue000"

    def restore(code: re.Match[str]) -> str:
        return PLACEHOLDER.sub(lambda match: escape(formulas[int(match[1])][0]), code[0])

    text = MATH.sub(set_aside, text)
    html: str = MARKDOWN.renderInline(text) if inline else MARKDOWN.render(text)
    html = CODE_BLOCK.sub(restore, html)  # Only the parser can recognize a code block without backticks.
    return PLACEHOLDER.sub(lambda match: _mathml(formulas[int(match[1])]), html)


def _mathml(formula: re.Match[str]) -> str:
    try:
        return convert(formula["block"] or formula["inline"], display="block" if formula["block"] else "inline")
    except Exception as error:  # The converter's exceptions have neither a common base class nor a message.
        raise FormulaError(
            f"The formula {formula[0]} is not valid LaTeX ({type(error).__name__}). For a dollar sign, write \\$."
        ) from error
