"""The course bibliography, `course/references.bib`: parsed with Pybtex and formatted as Markdown.

>>> (entry,) = entries('''
... @article{Lamport1978,
...   author = {Lamport, Leslie},
...   title = {Time, clocks, and the ordering of events},
...   journal = {Communications of the ACM},
...   volume = {21(7)},
...   year = {1978},
... }
... ''').values()
>>> entry.label
'Lamport 1978'
>>> entry.full_reference
'L. Lamport, "Time, clocks, and the ordering of events", *Communications of the ACM* 21(7), 1978.'
"""

import re
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from pybtex.database.input.bibtex import Parser
from pybtex.exceptions import PybtexError

from ds101.errors import NotebookError
from ds101.text import join_names

# BibTeX has no comment syntax, so it would take an "@" in such a line for the start of an entry.
COMMENT_LINE = re.compile(r"^[ \t]*%.*$", re.M)
REQUIRED_FIELDS = {
    "article": {"journal", "volume"},
    "book": {"publisher"},
    "inproceedings": {"booktitle"},
    "misc": {"howpublished"},
    "techreport": {"institution", "number"},
}
COMMON_FIELDS = {"author", "title", "year"}


@dataclass(frozen=True)
class Entry:
    """One source. `fields` holds its BibTeX fields, with lowercase names and normalized whitespace."""

    key: str
    kind: str
    fields: dict[str, str]

    @property
    def surnames(self) -> str:
        """The authors as cited in prose: `Lamport`, `Gilbert and Lynch`, `Waldo et al.`."""
        names = [author.partition(",")[0].strip("{}") for author in self._authors]
        return f"{names[0]} et al." if len(names) > 2 else " and ".join(names)

    @property
    def label(self) -> str:
        """The citation in running text, such as `Lamport 1978`."""
        return f"{self.surnames} {self.fields['year']}"

    @property
    def full_reference(self) -> str:
        """The full reference, in Markdown."""
        title = self.fields["title"]
        styled_title = f"*{title}*" if self.kind == "book" else f'"{_single_quoted(title)}"'
        details = [styled_title, self._format_venue(), self.fields["year"]]
        reference = ", ".join(part for part in (self._format_authors(), *details) if part)
        return " ".join(part for part in (f"{reference}.", self.fields.get("annote", ""), self._link) if part)

    @property
    def _link(self) -> str:
        """A link to the work, unless its venue already includes one."""
        if doi := self.fields.get("doi"):
            return f"[doi:{doi}](https://doi.org/{quote(doi)})"
        return f"<{self.fields['url']}>" if "url" in self.fields and self.kind != "misc" else ""

    @property
    def _authors(self) -> list[str]:
        return self.fields["author"].split(" and ")

    def _format_authors(self) -> str:
        names = [_abbreviate_name(author) for author in self._authors]
        if len(names) > 4 or names[-1] == "others":
            return f"{names[0]} et al."
        return join_names(names)

    def _format_venue(self) -> str:
        fields = self.fields
        match self.kind:
            case "article":
                return f"*{fields['journal']}* {fields['volume']}"
            case "book":
                return ", ".join(fields[part] for part in ("edition", "publisher") if part in fields)
            case "inproceedings":
                return f"*{fields['booktitle']}*"
            case "techreport":
                return f"{fields['institution']}, technical report {fields['number']}"
        medium = fields["howpublished"]
        return f"{medium}, <{fields['url']}>" if "url" in fields else medium


def entries(bibtex: str) -> dict[str, Entry]:
    """Parse BibTeX and return its entries by key, in file order.

    Raises:
        NotebookError: If the syntax is invalid, a key is repeated, or an entry cannot be formatted.
    """
    try:
        parsed = Parser(person_fields=()).parse_string(COMMENT_LINE.sub("", bibtex))
    except PybtexError as error:
        raise NotebookError(f"Cannot read course/references.bib: {error}. Fix that entry.") from None
    return {
        key: _validated(Entry(key, entry.type, {name.lower(): value for name, value in entry.fields.items()}))
        for key, entry in parsed.entries.items()
    }


def _validated(entry: Entry) -> Entry:
    if entry.kind not in REQUIRED_FIELDS:
        problem = f"has the unsupported type @{entry.kind}. Use one of {', '.join(REQUIRED_FIELDS)}"
    elif missing := sorted((COMMON_FIELDS | REQUIRED_FIELDS[entry.kind]) - entry.fields.keys()):
        problem = f"has no {', '.join(missing)}. Add the missing fields"
    else:
        return entry
    raise NotebookError(f"The entry {entry.key} in course/references.bib {problem}.")


def bibliography(course: Path) -> dict[str, Entry]:
    """Return the sources of the course in this folder, or an empty dict if it has no bibliography."""
    path = course / "references.bib"
    return entries(path.read_text(encoding="utf-8")) if path.is_file() else {}


def _abbreviate_name(author: str) -> str:
    """Abbreviate `Tanenbaum, Andrew S.` to `A. S. Tanenbaum`. An organization in braces is kept whole."""
    if author.startswith("{"):
        return author.strip("{}")
    surname, _, given = author.partition(", ")
    initials = ["-".join(f"{part[0]}." for part in name.split("-")) for name in given.split()]
    return " ".join([*initials, surname])


def _single_quoted(title: str) -> str:
    """Replace double quotation marks with single ones, for a title that is itself quoted."""
    return re.sub(r'"([^"]*)"', r"‘\1’", title)
