"""A Sphinx extension that gives the Puzzles page its levels and their graphs, which puzzle_graphs.py computes."""

import hashlib
from base64 import b64encode
from pathlib import Path
from typing import Any

from puzzle_graphs import packed_graph

from ds101.puzzles import LEVELS
from ds101.puzzles.level import load
from ds101.puzzles.views import level_data

MAX_INLINE_SIZE = 12_000  # In bytes. The page fetches a larger graph when the visitor selects its level.


def setup(app: Any) -> dict[str, bool]:
    """Register the extension. Sphinx calls this function."""
    app.connect("html-page-context", _add_levels)
    return {"parallel_read_safe": True, "parallel_write_safe": True}


def _add_levels(app: Any, page: str, template: str, context: dict[str, Any], doctree: Any) -> None:
    if page == "puzzles":
        context["puzzles"] = [_level(name) | _graph(name, Path(app.outdir)) for name in LEVELS]


def _level(name: str) -> dict[str, Any]:
    loaded = load(name)
    level = loaded.level
    # Every view of the level includes this data.
    common = {"title": level.title, "goal": level.goal, "story": level.story, "level": level_data(loaded)}
    return {"name": name, "chapter": level.chapter, "par": level.par, "code": loaded.code, "common": common}


def _graph(name: str, site: Path) -> dict[str, str]:
    """Return a small graph itself. Write a large one to a file, and return its path."""
    packed = packed_graph(name)
    if len(packed) <= MAX_INLINE_SIZE:
        return {"graph": b64encode(packed).decode()}
    # The name does not end in .gz, because some servers would then tell the browser to unpack the file first.
    path = f"_static/puzzles/{name}.{hashlib.sha256(packed).hexdigest()[:12]}.bin"
    (site / path).parent.mkdir(parents=True, exist_ok=True)
    (site / path).write_bytes(packed)
    return {"path": path}
