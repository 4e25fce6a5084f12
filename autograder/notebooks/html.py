r"""Sanitizing untrusted HTML, Markdown and terminal text, so that displaying it cannot run anything.

Parsing is left to nh3 (ammonia), an actively maintained sanitizer. This module defines the allowlist: text, tables,
inline images, and the SVG that `ds101.draw` produces. It excludes scripts, forms, frames, links within the site, IDs
and classes that the page's own scripts use, and styles that move content out of its box. The only stylesheets allowed
are those of ds101's diagrams and cards.

>>> sanitize_html('<b onclick="alert()">bold</b><script>alert()</script>')
'<b>bold</b>'
>>> sanitize_text("\x1b[31mred\x1b[0m \x1b]0;title\x07text")
'\x1b[31mred\x1b[0m text'
"""

import functools
import re
import secrets
from typing import Any

import nh3

from ds101.draw.style import stylesheet, with_current_stylesheet
from ds101.reports.card.markup import style_element


def _names(text: str) -> set[str]:
    return set(text.split())


HTML = _names("""
    a b blockquote br caption code col colgroup dd del details div dl dt em figcaption figure h1 h2 h3 h4 h5 h6 hr i img
    ins kbd li mark ol p pre q s samp small span strong sub summary sup table tbody td tfoot th thead tr u ul var
""")
SVG = _names("svg g path rect circle ellipse line polyline polygon text tspan title desc")
ATTRIBUTES = _names("""
    class style title role aria-label aria-level alt width height colspan rowspan align scope start open href src
    viewBox x y x1 y1 x2 y2 cx cy r rx ry dx dy d points transform fill stroke stroke-width stroke-dasharray
    stroke-linecap stroke-linejoin opacity font-size font-weight text-anchor data-sheet
    aria-current aria-hidden tabindex
""")
# A style may set an element's appearance, but may not position it or load a resource.
ALLOWED_STYLES = re.compile(
    r"(--d-[a-z0-9]+|(background-)?color|fill|stroke(-width|-dasharray)?|opacity|font(-[a-z]+)?|text-(align|anchor|decoration)"
    r"|vertical-align|white-space|text-overflow|overflow(-x|-y|-wrap)?|word-break|line-height|letter-spacing"
    r"|list-style(-type)?|width|height"
    r"|(max|min)-(width|height)|(padding|margin|border)(-(left|right|top|bottom|collapse|spacing|radius|color|style|width))?)"
)
VALUE = re.compile(r"[\w\s.,#%()/'+-]*")
UNSAFE = re.compile(
    r"url|expression|image|attr|(^|[\s,(])-\s*[.\d]|(?<![#\w])\d{5}", re.IGNORECASE
)  # A negative length such as -9px would move content out of its box.
SUMMARY_STYLE = "display: list-item; cursor: pointer"  # nbgrader's pages would hide the disclosure triangle.
CLASSES = re.compile(
    r"(ds101|d)-[\w-]+|dataframe|highlight|hl-[\w-]+|[a-z][a-z0-9]{0,2}|ansi-[\w-]+|(math|tex2)jax_ignore"
)
LINK = re.compile(r"https?://[^\s\\]+|mailto:[^\s\\]+")
PICTURE = re.compile(r"data:image/(png|jpeg|gif|webp|svg\+xml);base64,[A-Za-z0-9+/=\s]*")
PAINT = re.compile(r"#?[\w.%-]+|rgba?\([\d\s,.%]+\)")
# The stylesheet of a card from any release. Its text may be forged, so it is always replaced with the current one.
# The minimum length keeps a small output from growing into a large page.
CARD_SHEET = re.compile(r"<style data-ds101>(?:(?!</?style).){4000,100000}</style>", re.DOTALL)

# Terminal escape sequences other than colors are removed, as are characters that can disguise text.
COLOR = r"\x1b\[[0-9;]{0,40}m"
ESCAPES = re.compile(
    rf"({COLOR})|\x1b\][^\x07\x1b]*(?:\x07|\x1b\\|$)|\x1b[PX^_].*?(?:\x1b\\|$)|[\x1b\x9b]\[?[0-?]*[ -/]*[@-~]?"
    r"|[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]",
    re.DOTALL,
)
# MathJax would turn these commands into a link, a style, a class or a script.
UNSAFE_TEX = re.compile(r"\\(?=\s*(href|url|class|cssId|style|require|unicode|data|html\w*|bbox|mmlToken|include)\b)")
INERT_BACKSLASH = "\\\u200b"  # The zero-width space is invisible, but keeps the backslash from starting a command.


def sanitize_html(html: Any) -> str:
    """Return HTML that runs no code, makes no requests, and stays inside its own box."""
    token = secrets.token_hex(16)
    placeholders = {
        f"<style>{stylesheet(True)}</style>": f'<g data-sheet="{token}0"></g>',
        f"<style>{stylesheet(False)}</style>": f'<g data-sheet="{token}1"></g>',
        style_element(): f'<span data-sheet="{token}2"></span>',
    }
    text = with_current_stylesheet(str(html))
    text = CARD_SHEET.sub(lambda _: style_element(), text)
    for sheet, placeholder in placeholders.items():
        text = text.replace(sheet, placeholder)
    text = _cleaner().clean(text)
    # A placeholder in an attribute has escaped quotes, so it does not match.
    for sheet, placeholder in placeholders.items():
        text = text.replace(placeholder, sheet)
    return sanitize_formulas(text)


@functools.cache
def _cleaner() -> nh3.Cleaner:
    return nh3.Cleaner(
        tags=HTML | SVG,
        clean_content_tags={"script", "style", "template", "noscript", "iframe", "object", "textarea", "select"},
        attributes={"*": ATTRIBUTES},
        attribute_filter=_attribute,
        set_tag_attribute_values={"summary": {"style": SUMMARY_STYLE}},
        url_schemes={"http", "https", "mailto", "data"},
        link_rel="noopener noreferrer",
    )


def _attribute(tag: str, name: str, value: str) -> str | None:
    """Return the sanitized value of an attribute, or None to remove the attribute."""
    if name == "class":
        return " ".join(word for word in value.split() if CLASSES.fullmatch(word)) or None
    if (tag, name) == ("summary", "style"):
        return SUMMARY_STYLE
    if name == "style":
        return ";".join(part.strip() for part in value.split(";") if _is_safe_style(part)) or None
    if name == "href":
        return value if tag == "a" and LINK.fullmatch(value) else None
    if name == "src":
        return value if tag == "img" and PICTURE.fullmatch(value) else None
    if name == "tabindex":  # A keyboard must reach a card's scrolling panes, but never ahead of the page's controls.
        return value if value == "0" else None
    if name in ("fill", "stroke"):
        return value if PAINT.fullmatch(value) else None
    if name in ("width", "height") and len(value) > 8:
        return None
    return value


def _is_safe_style(declaration: str) -> bool:
    name, _, value = declaration.partition(":")
    return bool(ALLOWED_STYLES.fullmatch(name.strip().lower()) and VALUE.fullmatch(value) and not UNSAFE.search(value))


def sanitize_text(text: Any) -> str:
    """Remove all terminal control sequences from text, except those that set colors."""
    return ESCAPES.sub(lambda match: match[1] or "", _normalize_newlines(text if isinstance(text, str) else str(text)))


def sanitize_formulas(text: str) -> str:
    """Disable the TeX commands that MathJax would turn into links, styles or scripts."""
    return UNSAFE_TEX.sub(lambda _: INERT_BACKSLASH, text)


def _normalize_newlines(text: str) -> str:
    """Convert carriage returns to newlines, because they could overwrite text in a terminal."""
    return text.replace("\r\n", "\n").replace("\r", "\n")
