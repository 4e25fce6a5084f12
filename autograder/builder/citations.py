"""Citations in a chapter, which become links to the list of sources at its end.

The list replaces the chapter's ```` ```{bibliography} ```` block. It contains every entry that the chapter cites, and
any that the block itself names as further reading.

>>> from autograder.builder.bibliography import entries
>>> known = entries('''@misc{Brewer2000,
...   author = {Brewer, Eric A.},
...   title = {Towards robust distributed systems},
...   howpublished = {talk at PODC},
...   year = {2000},
... }''')
>>> resolve("A conjecture [@Brewer2000].", known)
'A conjecture ([Brewer 2000](#source-Brewer2000)).'
>>> resolve("As @Brewer2000 said [@Brewer2000, slide 14].", known)
'As [Brewer (2000)](#source-Brewer2000) said ([Brewer 2000](#source-Brewer2000), slide 14).'
"""

import re
from collections.abc import Iterable, Mapping

from nbformat import NotebookNode

from autograder.builder.bibliography import Entry
from ds101.errors import NotebookError

KEY = r"@([A-Za-z]+\d{3,4}[a-z]?)\b"  # For example, Lamport1978 or RFC791.
BRACKETED = re.compile(r"\[(@[^\]]+)\]")
BARE = re.compile(rf"(?<![\w`]){KEY}")
CODE = re.compile(r"(`+)(?!`).*?(?<!`)\1(?!`)", re.S)
LIST = re.compile(r"^```\{bibliography\}\n(.*?)^```$", re.M | re.S)


def cite(notebook: NotebookNode, known: Mapping[str, Entry]) -> None:
    """Replace the citations in a notebook with links, and generate its list of sources.

    Raises:
        NotebookError: If a key is unknown, or the chapter has citations but no bibliography block.
    """
    prose = [cell for cell in notebook.cells if cell.cell_type == "markdown"]
    keys = citation_keys(cell.source for cell in prose)
    if keys and not any(LIST.search(cell.source) for cell in prose):
        raise NotebookError(
            f"The chapter cites {min(keys)} but has no list of sources. End it with a ```{{bibliography}} block."
        )
    listed = "\n".join(f'- <a id="source-{entry.key}"></a>{entry.full_reference}' for entry in _sorted(keys, known))
    for cell in prose:
        head, *tail = LIST.split(cell.source)
        after = tail[1::2]  # Skip the contents of the block, which are already in `keys`.
        cell.source = listed.join(resolve(part, known) for part in (head, *after))


def citation_keys(passages: Iterable[str]) -> set[str]:
    """Return the keys that these Markdown passages cite or name as further reading."""
    return {key for passage in passages for key in BARE.findall(CODE.sub("", LIST.sub(r"\1", passage)))}


def resolve(text: str, known: Mapping[str, Entry]) -> str:
    """Replace the citations in a Markdown passage with links, leaving code unchanged."""
    result, last = "", 0
    for code in CODE.finditer(text):
        result += _linked(text[last : code.start()], known) + code[0]
        last = code.end()
    return result + _linked(text[last:], known)


def _linked(text: str, known: Mapping[str, Entry]) -> str:
    text = BRACKETED.sub(lambda match: f"({BARE.sub(lambda key: _link(key[1], known), match[1])})", text)
    return BARE.sub(lambda key: _link(key[1], known, in_sentence=True), text)


def _link(key: str, known: Mapping[str, Entry], *, in_sentence: bool = False) -> str:
    entry = _entry(key, known)
    label = f"{entry.surnames} ({entry.fields['year']})" if in_sentence else entry.label
    return f"[{label}](#source-{key})"


def _entry(key: str, known: Mapping[str, Entry]) -> Entry:
    if key not in known:
        raise NotebookError(f"The source {key} is not in the bibliography. Add it to course/references.bib.")
    return known[key]


def _sorted(keys: Iterable[str], known: Mapping[str, Entry]) -> list[Entry]:
    return sorted((_entry(key, known) for key in keys), key=lambda entry: (entry.label.lower(), entry.key))
