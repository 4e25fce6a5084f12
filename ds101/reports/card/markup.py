"""The elements that a card's HTML consists of, and its style sheet and script."""

import keyword
import re
from html import escape

from ds101.web_bundles import read_bundle

PADDING = "padding:0.6em 1.2em"
MONOSPACE = "font-family:monospace;white-space:pre-wrap"
# An untrusted notebook removes style sheets and the tags of pictures. These styles keep a card readable there.
INLINE_STYLES = {
    "news": f"{PADDING};font-weight:bold",
    "head": PADDING,
    "message": PADDING,
    "block": PADDING,
    "totals": PADDING,
    "pips": "display:none",
    "picture": "display:none",
    "headline": "font-size:1.23em;font-weight:bold;white-space:pre-wrap",
    "line": MONOSPACE,
    "row": MONOSPACE,
    "call": MONOSPACE,
    "skipped": "font-style:italic;color:gray",
    "marked": "background-color:rgba(255,200,0,0.16)",
}
# An excerpt is not a complete program, so Python's own tokenizer could reject it.
TOKEN = re.compile(
    r"""(?P<string>"{3}.*|"(?:\\.|[^"\\])*"|(?<!\w\w)'(?:\\.|[^'\\])*')|(?P<quiet>#.*)"""
    rf"|(?P<keyword>\b(?:{'|'.join(keyword.kwlist)})\b)|\w+|."
)


def element(tag: str, names: str, *content: str, **attributes: str) -> str:
    """Return an element of the card, or an empty string if it has no content.

    Args:
        tag: The name of the element.
        names: Its classes, without their prefix.
        *content: Its HTML.
        **attributes: Its other attributes as plain text. An underscore in a name stands for a hyphen.
    """
    if not any(content):
        return ""
    classes = " ".join(f"ds101-card-{name}" for name in names.split())
    style = ";".join(INLINE_STYLES[name] for name in names.split() if name in INLINE_STYLES)
    attributes = {"class": classes, "style": style, **attributes}
    written = "".join(f' {name.replace("_", "-")}="{escape(value)}"' for name, value in attributes.items() if value)
    return f"<{tag}{written}>{''.join(content)}</{tag}>"


def div(names: str, *content: str, **attributes: str) -> str:
    """Return a block element, like `element`."""
    return element("div", names, *content, **attributes)


def span(names: str, *content: str, **attributes: str) -> str:
    """Return an inline element, like `element`."""
    return element("span", names, *content, **attributes)


def scrolling(names: str, label: str, *content: str) -> str:
    """Return a block that may scroll, and must therefore be reachable with the keyboard."""
    return div(f"{names} scrolling", *content, role="group", aria_label=label, tabindex="0")


def separated(*parts: str) -> str:
    """Join the parts of a line with dots, which the style sheet replaces with space."""
    return span("separator", " · ").join(filter(None, parts))


def highlighted(code: str) -> str:
    """Escape a line of Python, and mark its keywords, strings and comment."""
    return TOKEN.sub(
        lambda token: span(token.lastgroup, escape(token[0])) if token.lastgroup else escape(token[0]), code
    )


def continued_strings(lines: list[str]) -> list[bool]:
    """Return whether each line continues a triple-quoted string, such as the wrapped docstring of a stub."""
    quotes = [index for index, line in enumerate(lines) if line.count('"""') == 1]
    strings = list(zip(quotes[::2], quotes[1::2], strict=False))
    return [any(first < index <= last for first, last in strings) for index in range(len(lines))]


def style_element() -> str:
    """Return the element that holds the style sheet of all cards."""
    return f"<style data-ds101>{read_bundle('card.css')}</style>"


def script() -> str:
    """Return the script that starts all cards on a page."""
    return read_bundle("card.js")
