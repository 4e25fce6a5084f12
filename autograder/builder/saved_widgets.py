"""Replacement of the scripts and styles in saved outputs, for as long as they fit the saved markup and data.

An *asset* is a script, the style sheet of a form or a card, or the version that ties a player to its script. An
output's metadata names its assets in order, so that an outdated one never has to be recognized by its text.
"""

import base64
import hashlib
import re
import zlib
from contextlib import suppress
from functools import cache
from html.parser import HTMLParser

from nbformat import NotebookNode

from autograder.builder.widget_samples import MARKERS, samples

KEY = "ds101_widgets"
SCRIPT = re.compile(r"<script\b.*?</script>", re.S)
STYLE = "&lt;style&gt;.*?&lt;/style&gt;|<style data-ds101>.*?</style>"
ASSET = re.compile(rf'{SCRIPT.pattern}|{STYLE}|data-version="[^"]*"', re.S)
HOST = re.compile(r'class="[^"]*ds101-(widget|player)')
JSON_STRING = re.compile(r'"(?:\\.|[^"\\])*"')
CONTENT_ATTRIBUTES = (
    "alt",
    "aria-label",
    "aria-valuetext",
    "title",
    "src",
    "data-announce",
    "data-live",
    "data-version",
)


def label_widgets(output: NotebookNode) -> None:
    """Record the formats and the assets of the widgets in an output that the current library has produced."""
    html = output.get("data", {}).get("text/html", "")
    if not SCRIPT.search(html):
        return
    kinds = [kind for kind in samples() if _shows(html, kind)]
    names = {asset: name for kind in kinds for name, asset in _assets(kind).items()}
    output.metadata[KEY] = {
        "formats": {kind: _format(samples()[kind]) for kind in kinds},
        "assets": [names.get(asset) for asset in ASSET.findall(html)],  # An author's own script has no name.
    }


def update_widgets(output: NotebookNode) -> bool:
    """Give a saved output the current assets, or return False if its cell must be run again."""
    html = output.get("data", {}).get("text/html", "")
    label = output.get("metadata", {}).get(KEY)
    if not isinstance(label, dict) or label.keys() != {"formats", "assets"}:
        # Releases up to 1.1 recorded no formats, so only a current script shows that a widget's data is current.
        label_widgets(output)
        scripts = SCRIPT.findall(html) if HOST.search(html) else []
        return all(any(script in sample for sample in samples().values()) for script in scripts)
    formats = {kind: _format(samples().get(kind, "")) for kind in label["formats"]}
    if formats != label["formats"] or len(ASSET.findall(html)) != len(label["assets"]):
        return False
    current = {name: asset for kind in formats for name, asset in _assets(kind).items()}
    names = iter(label["assets"])
    output.data["text/html"] = ASSET.sub(lambda saved: current.get(next(names), saved[0]), html)
    return True


def _shows(html: str, kind: str) -> bool:
    sample = samples()[kind]
    marker = MARKERS.get(kind, "")
    # If a widget loses its marker, too many notebooks are rerun rather than too few.
    is_marked = marker in SCRIPT.sub("", html) or marker not in SCRIPT.sub("", sample)
    return is_marked and all(script in html for script in SCRIPT.findall(sample))


def _assets(kind: str) -> dict[str, str]:
    return {f"{kind} {index}": asset for index, asset in enumerate(ASSET.findall(samples()[kind]))}


@cache
def _format(html: str) -> str:
    return hashlib.sha256(repr(_Outline(html).parts).encode()).hexdigest()[:12]


class _Outline(HTMLParser):
    """A widget's elements, attributes and data, without its assets, images and wording."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.parts: list[object] = []
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.parts.append((tag, [(name, _essence(name, value or "")) for name, value in attrs]))

    def handle_endtag(self, tag: str) -> None:
        self.parts.append(tag)


def _essence(attribute: str, value: str) -> object:
    if attribute in CONTENT_ATTRIBUTES:
        return ""
    if attribute == "data-form":
        return _Outline(value).parts
    if attribute == "data-tape":
        with suppress(ValueError, zlib.error):  # Compressed bytes can differ between versions of zlib.
            value = zlib.decompress(base64.b64decode(value)).decode()
    return JSON_STRING.sub(lambda string: "text" if " " in string[0] else string[0], value)
