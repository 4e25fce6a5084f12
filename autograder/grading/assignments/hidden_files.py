"""The data files of an assignment that grading can read, but that students do not receive."""

import re
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

HIDDEN_FOLDER = "hidden"
STRING = re.compile(r""""([^"\n]*)"|'([^'\n]*)'""")
PLACEHOLDER = re.compile(r"\{[^{}]*\}|%\d*[ds]")
MIN_LITERAL = 4  # A pattern or a prefix with fewer characters matches by chance.
UNMENTIONED, BY_PREFIX, BY_NAME = range(3)


def is_hidden(path: str) -> bool:
    """Return whether a file is withheld from students, given its path in the assignment's folder."""
    return path.startswith(f"{HIDDEN_FOLDER}/")


def mention(text: str, path: str) -> int:
    """Return how specifically some code or prose refers to a file. A higher number is more specific.

    >>> [mention(text, "data/case1.txt") for text in ('open("a.txt")', 'listdir("data")', 'open(f"data/case{n}.txt")')]
    [0, 1, 2]
    """
    file = PurePosixPath(path)
    if re.search(rf"(?<![\w.-]){re.escape(file.name)}(?![\w-]|\.\w)", text):
        return BY_NAME
    module = file.parent.name if file.name == "__init__.py" else file.stem
    if file.suffix == ".py" and re.search(rf"^\s*(?:from|import)\b.*\b{re.escape(module)}\b", text, re.MULTILINE):
        return BY_NAME
    patterns = (PLACEHOLDER.sub("*", "".join(groups)).removeprefix("./") for groups in STRING.findall(text))
    specific = [pattern for pattern in patterns if len(re.sub(r"[*?]", "", pattern)) >= MIN_LITERAL]
    if any(fnmatchcase(name, pattern) for pattern in specific for name in (path, file.name)):
        return BY_NAME
    is_prefix = any(name.startswith(pattern) for pattern in specific for name in (path, file.name))
    return BY_PREFIX if is_prefix else UNMENTIONED
