"""A Sphinx extension that makes the SVG images of a page follow the site's theme.

An image cannot see the page, but its `prefers-color-scheme` is the page's `color-scheme`. Recorded diagrams have dark
colors that are meant for inline use, so they are rewritten. Drawings without dark colors are marked for `site.css`.
"""

import base64
import re
from pathlib import Path
from typing import Any

IMAGE = re.compile(r'<img (?=[^>]*?\bsrc="([^"]+)")[^>]*>')
EMBEDDED = "data:image/svg+xml;base64,"
INLINE_ONLY = b'body:not([data-jp-theme-light="true"]) '


def setup(app: Any) -> dict[str, bool]:
    """Register the extension. Sphinx calls this function."""
    app.connect("html-page-context", _adapt_images)
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _adapt_images(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> None:
    files = {name: Path(app.srcdir, path) for path, (_, name) in app.env.images.items()}

    def adapt(image: re.Match[str]) -> str:
        tag, source = image.group(0, 1)
        if source.startswith(EMBEDDED):
            svg = base64.b64decode(source.removeprefix(EMBEDDED)).replace(INLINE_ONLY, b"")
            tag = tag.replace(source, EMBEDDED + base64.b64encode(svg).decode())
        elif source.endswith(".svg") and (file := files.get(source.rpartition("/")[2])):
            svg = file.read_bytes()
        else:
            return tag
        return tag if b"prefers-color-scheme" in svg else tag.replace("<img ", "<img data-light-only ")

    if "body" in context:
        context["body"] = IMAGE.sub(adapt, context["body"])
