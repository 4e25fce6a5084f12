"""The course glossary: each term, its definition, and links to the chapters and labs that explain it.

`course/glossary.toml` holds the definitions. An entry either names its notebooks in `see`, or links to those that
introduce its term in bold or italics. The entries fill `course/glossary.md`, and replace any ```` ```{glossary} ````
block in a chapter.
"""

import re
import sys
import tomllib
from pathlib import Path

from nbformat import NotebookNode

from autograder.builder.sources import Source, sources
from ds101.course_map import course_map
from ds101.errors import NotebookError

BLOCK = re.compile(r"^```\{glossary\}\n```$", re.M)
ENTRIES = re.compile(r"(?<=<!-- generated from glossary\.toml -->\n).*?(?=<!-- end of glossary -->)", re.S)
CODE = re.compile(r"^```.*?^```$", re.M | re.S)
COMMENT = re.compile(r"^#(?: (.*))?$", re.M)
BOLD = re.compile(r"\*\*([^*]+)\*\*")
ITALIC = re.compile(r"(?<![*\w])\*([^*\s][^*]*?):?\*(?![*\w])")
# An instructor may have removed one of our notebooks, and should not be warned about every entry that names it.
BUILT_IN = re.compile(r"(lab)?[01][0-9]")


def add_glossary(notebook: NotebookNode, course: Path) -> None:
    """Replace each glossary block in a notebook with the glossary."""
    for cell in notebook.cells:
        if cell.cell_type == "markdown" and BLOCK.search(cell.source):
            cell.source = BLOCK.sub(lambda _: glossary(course), cell.source)


def with_glossary(page: str, course: Path) -> str:
    """Return the glossary page with up-to-date entries. An instructor's page without our comments stays as it is."""
    try:
        return ENTRIES.sub(lambda _: f"\n{glossary(course)}\n\n", page)
    except NotebookError as error:
        print(f"Warning: the glossary page was not updated. {error}", file=sys.stderr)
        return page


def glossary(course: Path) -> str:
    """Return the glossary as a Markdown list in alphabetical order.

    Raises:
        NotebookError: If the definitions or the course map cannot be read.
    """
    try:
        terms = tomllib.loads((course / "glossary.toml").read_text(encoding="utf-8-sig"))
    except (OSError, ValueError) as error:
        raise NotebookError(f"Cannot read course/glossary.toml: {error}.") from None
    position = {short: index for index, short in enumerate(course_map(course.parent))}
    in_order = sorted(sources(course.parent), key=lambda source: position.get(source.short, len(position)))
    bold = {source: _phrases(BOLD, source) for source in in_order}
    italic = {source: _phrases(ITALIC, source) for source in in_order if not source.is_lab}
    lines = []
    for term in sorted(terms, key=str.lower):
        definition, named = _entry(term, terms[term], in_order)
        # There may be no link, because an instructor's copy of a chapter may be older than the term.
        links = ", ".join(map(_link, named or _introductions(term, bold, italic)))
        lines.append(f"- **{term}**: {definition}" + (f" ({links})" if links else ""))
    return "\n".join(lines)


def _entry(term: str, value: object, available: list[Source]) -> tuple[str, list[Source]]:
    """Return an entry's definition and the sources that it names. Warn about any part that cannot be used."""
    if not isinstance(value, dict):
        return str(value), []
    warning = f"Warning: the entry {term!r} in course/glossary.toml"
    if "definition" not in value or value.keys() - {"definition", "see"}:
        print(f'{warning} should look like {{ definition = "...", see = ["08"] }}.', file=sys.stderr)
    names = value.get("see", [])
    named = []
    for name in names if isinstance(names, list) else [names]:
        matches = [source for source in available if name in (source.short, source.name)]
        if not matches and not (isinstance(name, str) and BUILT_IN.fullmatch(name)):
            print(f'{warning} refers to {name!r}, which is not a chapter or lab, such as "08".', file=sys.stderr)
        named += matches
    return str(value.get("definition", value)), named


def _introductions(term: str, bold: dict[Source, str], italic: dict[Source, str]) -> list[Source]:
    """Return the first chapter that has the term in bold.

    If there is none, return the first chapter that has it in italics and the first lab that has it in bold.
    The last resort is a longer bold phrase that contains the term.
    """
    escaped = re.escape(term.lower())
    exact = re.compile(rf"^{escaped}(e?s)?$", re.M)
    in_bold = _matching(exact, bold)
    if chapters := [source for source in in_bold if not source.is_lab]:
        return chapters[:1]
    introductions = _matching(exact, italic)[:1] + in_bold[:1]
    return introductions or _matching(re.compile(rf"\b{escaped}"), bold)[:1]


def _matching(pattern: re.Pattern[str], phrases: dict[Source, str]) -> list[Source]:
    return [source for source, lines in phrases.items() if pattern.search(lines)]


def _phrases(style: re.Pattern[str], source: Source) -> str:
    """Return a source's bold or italic phrases in lowercase, one per line."""
    text = source.text.read_text(encoding="utf-8", errors="replace")
    prose = CODE.sub("", "\n".join(COMMENT.findall(text)) if source.is_lab else text)
    return "\n".join(" ".join(phrase.lower().split()) for phrase in style.findall(prose))


def _link(source: Source) -> str:
    if source.is_lab:
        return f"[{source.short}](../labs/{source.name}/{source.name}.ipynb)"
    return f"[chapter {source.short}]({source.name}.ipynb)"
