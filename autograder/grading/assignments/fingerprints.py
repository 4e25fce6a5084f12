"""Fingerprints of the code that decides a grade. Comments, docstrings, messages and layout do not affect them."""

import ast
from collections.abc import Iterable, Iterator, Mapping
from hashlib import sha256
from importlib import import_module
from pathlib import Path

from ds101.labs.checks_version import checks_version, is_built_in

MIN_PROSE = 3  # A string with this many words counts as a message instead of test data.
IGNORED_KEYWORDS = ("title", "display_name", "hint", "points")  # Points are recorded separately.
DOCUMENTS = (".md", ".svg", ".png", ".jpg", ".jpeg", ".gif", ".pdf")
# This starts the fingerprints of a built-in lab. Up to release 0.9.0, they had no prefix and covered the lab's code.
BUILT_IN_PREFIX = "v:"


def lab_code(lab: str) -> list[str]:
    """Return the source of every module that specifies a lab, such as "lab50", or the version of a built-in lab."""
    if is_built_in(lab):
        return [f"{lab} = {checks_version(lab)}"]
    folder = Path(str(import_module(f"ds101.labs.{lab}").__file__)).parent
    return [path.read_text(encoding="utf-8") for path in sorted(folder.rglob("*.py"))]


def fingerprint(code: Iterable[str], files: Mapping[str, bytes]) -> str:
    """Hash Python sources by their syntax trees, and data files by their content."""
    total = sha256()
    for source in code:
        try:
            total.update(ascii(list(_tokens(ast.parse(source)))).encode())
        except SyntaxError:  # a cell with IPython magics
            total.update(source.encode())
    for name, content in sorted(files.items()):
        if not name.lower().endswith(DOCUMENTS):
            total.update(name.encode() + sha256(content).digest())
    return total.hexdigest()


def _tokens(node: ast.AST) -> Iterator[object]:
    """Flatten a tree. Unlike `ast.dump`, this gives the same result on every supported Python version."""
    match node:
        case ast.Expr(value=ast.Constant()):
            return
        case ast.keyword(arg=name) if name in IGNORED_KEYWORDS:
            return
        case ast.JoinedStr():
            yield "text"
        case ast.Constant(value=value):
            yield "text" if isinstance(value, str) and len(value.split()) >= MIN_PROSE else repr(value)
        case _:
            yield type(node).__name__
            for field, content in ast.iter_fields(node):
                items = content if isinstance(content, list) else [content]
                for item in items:
                    if tokens := list(_tokens(item)) if isinstance(item, ast.AST) else item:
                        yield field, tokens
