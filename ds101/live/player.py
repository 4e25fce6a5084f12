"""The animated replay that `trace.play()` returns, with a static diagram as its fallback."""

import base64
import json
import re
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from html import escape
from pathlib import Path
from typing import Any

from ds101.draw import as_text, spacetime
from ds101.draw.style import ANIMATION_DARK, ANIMATION_LIGHT, ROOT, variables
from ds101.event import Events
from ds101.live.trace_columns import TapeWriter, tape
from ds101.web_bundles import read_bundle

CSS_CLASS = re.compile(r"(?<![-\w])d-[a-z]\w*")
TOOLTIP = re.compile(r"<g><title>[^<]*</title>(.*)</g>")  # Each shape is on a line of its own.
DESCRIPTION = re.compile(r"<desc>[^<]*</desc>")
FALLBACK_COLOR = re.compile(r"\b(fill|stroke|color):#\w+;(?=\1:var)")
COLOR_VARIABLE = re.compile(r"(--d-\w+):#\w+;")
COLORS = f":host{{{variables(ANIMATION_LIGHT)}}}:host(.dark){{{variables(ANIMATION_DARK)}}}"
# The viewer is saved with every run, so it is compressed and unpacked by the browser.
LOADER = (
    '(async () => {const script = document.createElement("script"), bytes = Uint8Array.from(atob("%s"), '
    'char => char.charCodeAt(0)), stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));'
    "script.textContent = await new Response(stream).text(); document.head.append(script); script.remove()})()"
)
FALLBACK_MESSAGES = 5  # The number of messages in the static diagram.


@dataclass(frozen=True)
class Extension:
    """Code and data that add to a player, as the debugger does.

    Attributes:
        modules: Scripts without imports, such as bundles. If they define `extend(view)`, it is called once.
        style: A stylesheet that is added to the player's shadow root.
        data: JSON data, which the modules find in `view.run.tape.extension`.
        fallback: HTML that is shown above the static diagram if scripts cannot run, as in an untrusted notebook.
    """

    modules: tuple[Path, ...]
    style: Path
    data: Mapping[str, Any]
    fallback: str = ""


def row_numbers(trace: Events) -> dict[str, int]:
    """Return the player's row for each event ID. Events that the player does not show have no row."""
    writer = TapeWriter(trace.nodes, ())
    writer.add(trace.events)
    return {event.id: row for row, event in enumerate(writer.events)}


class Player:
    """A recorded run that displays as an animation in a notebook, and as text in a terminal.

    Args:
        trace: The run to play.
        fields: The attributes to show inside each node. By default, the two most informative are chosen.
        slow: How many times slower than real time to play. By default, a typical message takes about a second.
        from_end: Open at the last step, which in a counterexample is the one that violates the property.
    """

    def __init__(
        self, trace: Events, fields: Sequence[str] | None = None, slow: float | None = None, *, from_end: bool = False
    ) -> None:
        self._trace, self._fields, self._slow, self._from_end = trace, fields, slow, from_end

    def __repr__(self) -> str:
        return as_text(self._trace)

    def _repr_html_(self) -> str:
        return self.html()

    def html(self, live: str = "", *, extension: Extension | None = None, autoplay: bool = False) -> str:
        """Render the run, the viewer and the static fallback.

        Args:
            live: The ID of the link to the kernel, if the run is still in progress.
            extension: Code and data to add to the player.
            autoplay: Whether the run plays by itself while it is in view.

        Returns:
            A self-contained HTML fragment.
        """
        rows = tape(self._trace, self._fields, complete=not (self._from_end or extension))
        content = {**rows, "slow": self._slow, "fromEnd": self._from_end}
        if extension:
            content["extension"] = dict(extension.data)
            version, loader = viewer(extension.modules, extension.style, is_live=bool(live))
        else:
            version, loader = viewer(is_live=bool(live))
        data = json.dumps(content, separators=(",", ":"))
        picture = base64.b64encode(_compact(spacetime(self._trace, last=FALLBACK_MESSAGES)).encode()).decode()
        alt_text = escape(as_text(self._trace, at_most=FALLBACK_MESSAGES), quote=True)
        link = f' data-live="{live}"' if live else ""
        start = ' data-autoplay="yes"' if autoplay else ""
        fallback = extension.fallback if extension else ""
        return (
            f'<div class="ds101-player" data-lm-suppress-shortcuts="true" data-version="{version}" '
            f'data-tape="{_packed(data)}"{link}{start}>{fallback}<img src="data:image/svg+xml;base64,{picture}" '
            f'alt="{alt_text}" style="max-width:100%;height:auto"></div><script>{loader}</script>'
        )


@cache
def viewer(
    extra_modules: tuple[Path, ...] = (), extra_style: Path | None = None, *, is_live: bool = False
) -> tuple[str, str]:
    """Return the viewer's version and its loader script, which starts every player of that version on the page.

    Args:
        extra_modules: The `modules` of an `Extension`.
        extra_style: The `style` of an `Extension`.
        is_live: Whether to include the code that connects a view to its kernel.
    """
    script = read_bundle("live.js" if is_live else "view.js")
    style = COLORS + (extra_style.read_text(encoding="utf-8") if extra_style else "")
    extension = "\n".join(path.read_text(encoding="utf-8") for path in extra_modules)
    # The extension has a scope of its own, so that its names cannot collide with the viewer's.
    extend = f'(() => {{\n{extension}\nif (typeof extend === "function") return extend;\n}})()'
    options = f"{{style: {json.dumps(style)}, extend: {extend}}}"
    version = f"v{zlib.crc32((script + options).encode()):08x}"
    return version, script_loader(f"{script}bundle.startPlayers({version!r}, {options})")


def script_loader(script: str) -> str:
    """Return a compressed script that runs another in a scope of its own."""
    return LOADER % _packed(f"(() => {{{script}}})();")


def scene_module() -> str:
    """Return an ES module that exports `Run` and `Scene`, for a page that shows a run with controls of its own."""
    return f"""{read_bundle("view.js")}
export const Run = bundle.Run;
export class Scene extends bundle.Scene {{ constructor(host, run) {{ super(host, run, {json.dumps(COLORS)}); }} }}
"""


def _compact(svg: str) -> str:
    """Remove what an SVG does not need inside an `img` element, which is more than half of it."""
    head, begin, rest = TOOLTIP.sub(r"\1", DESCRIPTION.sub("", svg)).partition("<style>")
    rules, end, body = rest.partition("</style>")
    used = set(CSS_CLASS.findall(body))
    kept = "".join(
        rule for rule in rules.splitlines() if not (classes := CSS_CLASS.findall(rule)) or used.intersection(classes)
    )
    kept = FALLBACK_COLOR.sub("", kept).replace(f".{ROOT} ", "")
    kept = COLOR_VARIABLE.sub(lambda match: match[0] if f"var({match[1]})" in kept else "", kept)
    return (head + begin + kept + end + body).replace("\n", "")


def _packed(text: str) -> str:
    return base64.b64encode(zlib.compress(text.encode(), 9)).decode()
