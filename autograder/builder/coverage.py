"""Syllabus coverage: whether the visible text of each chapter names the topics that it must teach.

`course/coverage.toml` gives a phrase for each topic of a chapter. The topic is covered if a reader can see that phrase
in the chapter's prose, headings or tables without opening anything.
"""

import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from markdown_it import MarkdownIt

from autograder.builder.sources import CHAPTERS
from ds101.errors import NotebookError

FILE = "course/coverage.toml"
MARKDOWN = MarkdownIt("commonmark").enable("table")
# A Markdown parser would report these as text.
HIDDEN = re.compile(
    r"""
    <!--.*?-->                  # an HTML comment
    | <details\b.*?</details>   # a folded answer
    | ^(?:%|\+\+\+)[^\n]*       # a MyST comment, or a cell break with its tags
    | @\w+                      # a citation key
    """,
    re.DOTALL | re.MULTILINE | re.VERBOSE,
)


@dataclass(frozen=True)
class Topic:
    """A syllabus topic in one chapter, and the phrase that must name it there."""

    id: str
    chapter: str
    phrase: str
    is_covered: bool
    is_required: bool

    @property
    def missing(self) -> bool:
        """Whether the chapter is finished but does not show the phrase."""
        return self.is_required and not self.is_covered

    def __str__(self) -> str:
        if self.is_covered:
            state = "covered"
        elif self.missing:
            state = "MISSING"
        else:
            state = "planned"
        return f"{self.id:4} {self.chapter}  {state}  {self.phrase}"


def coverage(root: Path) -> list[Topic]:
    """Return every topic of the project at `root`, in file order.

    Raises:
        NotebookError: If a finished chapter does not exist, or a topic has no phrase.
    """
    plan = tomllib.loads((root / FILE).read_text(encoding="utf-8"))
    finished = set(plan.pop("finished"))
    chapters = {path.name[:2]: _visible_text(path.read_text(encoding="utf-8")) for path in root.glob(CHAPTERS)}
    for chapter in sorted(finished - chapters.keys()):
        raise NotebookError(f"{FILE} says that chapter {chapter} is finished, but there is no such chapter.")
    topics = []
    for chapter, phrases in plan.items():
        for id_, phrase in phrases.items():
            words = _visible_text(phrase) if isinstance(phrase, str) else ""
            if not words:
                raise NotebookError(f"{FILE} must give a phrase for {id_} in chapter {chapter}, but it has {phrase!r}.")
            match = re.search(rf"(?<!\w){re.escape(words)}(?!\w)", chapters.get(chapter, ""))
            topics.append(Topic(id_, chapter, phrase, is_covered=bool(match), is_required=chapter in finished))
    return topics


def _visible_text(markdown: str) -> str:
    """Return the text in lowercase and without markup, with one line for each paragraph, heading or table cell."""
    return "\n".join(" ".join(block.casefold().split()) for block in _blocks(markdown))


def _blocks(markdown: str) -> Iterator[str]:
    """Yield the text of each block, leaving out code blocks, images, link targets and HTML."""
    for block in MARKDOWN.parse(HIDDEN.sub("", markdown)):
        pieces = []
        for token in block.children or ():
            if token.type in ("text", "code_inline"):
                pieces.append(token.content)
            elif token.type in ("softbreak", "hardbreak"):
                pieces.append(" ")
        if pieces:
            yield "".join(pieces)
