"""The files that a notebook reads, such as its quiz, its recordings and the modules beside it.

They are found by their names in the code. Watching the kernel instead would slow down the experiments, and it would
miss the files that other processes read.
"""

import glob
import hashlib
import os
import re
from collections.abc import Iterator
from pathlib import Path

from autograder.builder.sources import Source, sources

STRING = re.compile(r"""(?<=["'])[^"'\n]+(?=["'])""")
PATH_JOIN = re.compile(r"""["']\)? */ *f?["']""")  # As in Path("data") / "a.csv".
PLACEHOLDER = re.compile(r"\{[^{}]*\}|%\d*[sd]|^(?=\.\w+$)")  # The last case is name + ".csv".
IMPORT = re.compile(r"^ *(?:from|import) (.+?)(?: import .*)?$", re.M)
MAGIC = re.compile(r"^ *[%!](.*)", re.M)


def input_files(source: Source, code: str) -> dict[str, Path]:
    """Return the files of the course that a notebook's code names, by their paths relative to the notebook."""
    folder = source.notebook.parent
    notebooks = {path for other in sources(source.root) for path in (other.text, other.notebook)}
    files: dict[str, Path] = {}
    pending = [code]
    while pending:
        for pattern in set(_patterns(pending.pop())):
            if os.path.isabs(pattern) or os.path.relpath(folder / pattern, source.root).startswith(".."):
                continue
            for match in glob.glob(pattern, root_dir=folder, recursive=True):
                name = Path(match).as_posix()
                path = Path(os.path.normpath(folder / name))
                if path.is_file() and path not in notebooks and path.suffix != ".pyc" and name not in files:
                    files[name] = path
                    if path.suffix == ".py":
                        pending.append(path.read_text(encoding="utf-8", errors="replace"))
    return files


def file_digest(path: Path) -> str:
    """Return a digest that does not depend on line endings, because git may convert them."""
    return hashlib.sha256(path.read_bytes().replace(b"\r\n", b"\n")).hexdigest()[:12]


def _patterns(code: str) -> Iterator[str]:
    """Yield a glob pattern for everything in the code that could be a module, a file or a folder."""
    for module in re.findall(r"\w+", " ".join(IMPORT.findall(code))):
        yield from (f"{module}.py", f"{module}/**/*.py")
    for text in STRING.findall(PATH_JOIN.sub("/", code)) + " ".join(MAGIC.findall(code)).split():
        if re.search(r"\w", text) and ":" not in text:  # On Windows, a colon would name another drive.
            yield from (glob.escape(text), f"{glob.escape(text)}/**")
        pattern = PLACEHOLDER.sub("*", text)
        if re.search(r"\w/|\.\w+$", pattern) and ":" not in pattern:  # A bare f"{name}" must not match every file.
            yield pattern
