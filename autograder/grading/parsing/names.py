"""Recognize labs and people in names that users, browsers and LMSs have altered."""

import re
import unicodedata
from collections.abc import Iterable
from functools import lru_cache

MAX_ID_BYTES = 100  # The gradebook allows 128, and a number may be appended.
UNSAFE_IN_ID = re.compile(r'[<>"/\\]')  # Formgrader puts IDs into HTML and JavaScript without escaping them.


def is_notebook(name: str) -> bool:
    """Return whether a file name is that of a notebook. Browsers may append .txt or .json when they save one."""
    return name.casefold().endswith((".ipynb", ".ipynb.txt", ".ipynb.json"))


@lru_cache(maxsize=4096)  # Every student's folder has the same few names.
def mentions_lab(name: str, lab: str) -> bool:
    """Return whether the name of a file or folder mentions a lab.

    >>> names = ("Lab01-Framing.ipynb", "lab01-framing (1).ipynb", "lab 1", "lab10")
    >>> [mentions_lab(name, "lab01-framing") for name in names]
    [True, True, True, False]
    """
    numbered = re.match(r"([^\W\d]*)0*(\d+)", lab.casefold())
    if numbered is None:
        return name.casefold().startswith(lab.casefold())
    kind, number = numbered.groups()
    return bool(re.search(rf"(?<![^\W\d_]){kind}[\s_-]*0*{number}(?!\d)", name.casefold()))


def named_notebook(path: str, notebook_names: Iterable[str]) -> str:
    """Return the name of the notebook that a file is named after, or "". The longest matching name wins.

    >>> files = ("ps1/Part_1 (2).ipynb", "part-1b.ipynb", "part-10.ipynb")
    >>> [named_notebook(file, ["part-1", "part-1b"]) for file in files]
    ['part-1', 'part-1b', '']
    """
    file = path.rpartition("/")[2]
    matches = [name for name in notebook_names if file == f"{name}.ipynb" or _words(name) in _words(file)]
    return max(matches, key=lambda name: (file == f"{name}.ipynb", len(_words(name))), default="")


def _words(name: str) -> str:
    """Return the words and numbers of a name, each between spaces."""
    words = re.findall(r"[^\W\d_]+|\d+", unicodedata.normalize("NFKC", name).casefold())
    return f" {' '.join(word.lstrip('0') or '0' for word in words)} "


def is_lab_title(title: str, lab: str) -> bool:
    """Return whether a title is a lab's short or full name and nothing else.

    >>> [is_lab_title(title, "lab01-framing") for title in ("Lab01", "Lab 1: Framing", "Lab 1 quiz")]
    [True, True, False]
    """
    key, *accepted = (re.sub(r"(?<!\d)0+(?=\d)", "", name_key(name)) for name in (title, lab, lab.split("-")[0]))
    return key in accepted


def name_key(name: str) -> str:
    """Reduce a name to what survives in an LMS's file names: letters, their accents, and digits.

    >>> name_key("O'Neil, Jean-Luc"), name_key("Jörg 2")
    ('oneiljeanluc', 'jörg2')
    """
    folded = unicodedata.normalize("NFKC", name).casefold()
    return "".join(character for character in folded if unicodedata.category(character)[0] in "LMN")


def loose_name_key(name: str) -> str:
    """Reduce a name further, ignoring accents and the order of its letters. Equal keys only suggest a match."""
    return "".join(sorted(filter(str.isalnum, unicodedata.normalize("NFKD", name_key(name)))))


def safe_id(name: str) -> str:
    """Turn a name into a student ID, which is also the name of a visible folder.

    >>> safe_id(". Suryani"), safe_id("a/<b>")
    ('Suryani', 'a__b_')
    """
    printable = "".join(character for character in name if character.isprintable())
    shortened = UNSAFE_IN_ID.sub("_", printable).lstrip(". ").encode()[:MAX_ID_BYTES]
    return shortened.decode(errors="ignore").strip()


def display_name(name: str) -> str:
    """Make a name safe for formgrader, which inserts names into its pages as HTML."""
    visible = "".join(character for character in name if unicodedata.category(character) != "Cc")
    return visible.replace("<", "‹").replace(">", "›")[:128]
