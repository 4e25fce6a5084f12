"""A chapter's built notebook as a flat sequence of blocks."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from autograder.slides.prose import MARKDOWN
from ds101.errors import NotebookError

KINDS = {"bullet_list": "list", "ordered_list": "list", "blockquote": "quote"}
SUMMARY = re.compile(r"<details><summary>(.*?)</summary>")


@dataclass
class Block:
    """A top-level element of a chapter.

    Attributes:
        kind: One of heading, paragraph, formula, image, list, quote, table, fence, details and cell.
        text: The Markdown or Python source. For `details`, it is the summary line.
        children: The blocks inside a `details` element.
        outputs: The saved outputs of a code cell, in the notebook's format.
    """

    kind: str
    text: str
    children: list[Block] = field(default_factory=list)
    outputs: list[dict[str, Any]] = field(default_factory=list)


def read_blocks(notebook: Path) -> list[Block]:
    """Read a notebook, including its generated header.

    Raises:
        NotebookError: If the notebook is missing or damaged.
    """
    blocks = []
    try:
        for cell in json.loads(notebook.read_text(encoding="utf-8-sig"))["cells"]:
            text = "".join(cell["source"])
            if cell["cell_type"] == "code":
                blocks.append(Block("cell", text, outputs=cell["outputs"]))
            else:
                blocks += parse_markdown(text)
    except (OSError, ValueError, KeyError, TypeError):
        raise NotebookError(f"{notebook.name} is missing or damaged. Run `make notebooks` to build it.") from None
    return blocks


def parse_markdown(text: str) -> list[Block]:
    """Split Markdown into blocks, nesting those that are inside a `details` element."""
    lines = text.split("\n")
    blocks: list[Block] = []
    target = blocks
    for token in MARKDOWN.parse(text):
        if token.level or not token.map:
            continue
        source = "\n".join(lines[token.map[0] : token.map[1]]).strip()
        kind = token.type.removesuffix("_open")
        if summary := SUMMARY.match(source):
            blocks.append(Block("details", summary[1]))
            target = blocks[-1].children
        elif source == "</details>":
            target = blocks
        elif source.startswith(("![", "$$")):
            target.append(Block("image" if source[0] == "!" else "formula", source))
        else:
            target.append(Block(KINDS.get(kind, kind), source))
    return blocks


def is_outdated(source: Path, blocks: list[Block]) -> bool:
    """Report whether the source has a line that the notebook lacks.

    The exact check, `ds101 notebooks --check`, needs the development tools. This one skips the lines that the
    build rewrites, such as citations.
    """
    built = "\n".join(part.text for block in blocks for part in (block, *block.children))
    rewritten = re.compile(r"^(```|\+\+\+|:tags:|</?details)|@[A-Z]")
    lines = source.read_text(encoding="utf-8-sig").splitlines()
    return any(line.strip() not in built for line in lines if not rewritten.search(line))
