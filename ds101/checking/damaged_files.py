"""Recognize a damaged notebook or Python file, and tell the student the cause and how to recover."""

import glob
import io
import json
import re
import time
import tokenize
from contextlib import suppress
from pathlib import Path
from typing import Any

from ds101.errors import Mistake
from ds101.labs.saved_files import FOLDER
from ds101.output.console import shell_command

# After a stash or a rebase, the student's side of a conflict comes last, and Git calls it "theirs".
OWN_SIDE_LAST = re.compile(rb"\n>{7} (Stashed changes|\w+ \()")
CUT_OFF, NOT_A_NOTEBOOK = "is cut off.", "is not a valid Jupyter notebook."
NOT_UTF8 = "is not UTF-8 text. Save it with the UTF-8 encoding."
# Jupyter's checkpoint and its backup during a save, a copy beside the file, and the versions of a linked file.
COPIES = (".ipynb_checkpoints/{0}-checkpoint{1}", ".~{0}{1}", "{0}[- ]*{1}", FOLDER + "/{0}.*.txt")
KEPT_CONFLICTS = "notebook-versions/{0}-*{1}"  # `workbench/src/saving.ts` puts these in the server's root.
START_OVER = "To start over, change its extension to .txt, and restart the course or fetch the lab again."
USE_NOTEBOOK = "To use a notebook's code instead, change the file's extension to .txt, and check with --watch."


def read_intact(path: Path) -> tuple[bytes, Any]:
    """Return a file's bytes and the notebook or text that they hold. If it is damaged, this raises `Mistake`."""
    try:
        data = path.read_bytes()
        return data, _decode(data, path)
    except FileNotFoundError as error:
        raise Mistake(f"{path} cannot be read: {error.strerror}.") from None
    except OSError as error:
        raise Mistake(damage_report(path, f"cannot be read: {error.strerror}. Check its permissions.")) from None
    except ValueError as cause:
        raise Mistake(damage_report(path, f"is damaged: it {cause}")) from None


def damage_report(path: Path, problem: str) -> str:
    """Describe a file's problem, and name its newest intact copy."""
    names = glob.escape(path.stem), path.suffix
    beside = [copy for pattern in COPIES for copy in path.parent.glob(pattern.format(*names))]
    kept = [copy for folder in path.absolute().parents for copy in folder.glob(KEPT_CONFLICTS.format(*names))]
    copies = []
    for copy in beside + kept:
        with suppress(OSError, ValueError):
            if _decode(copy.read_bytes(), path):  # An empty Python file is valid, but it is no backup.
                copies.append((copy.stat().st_mtime, copy))
    is_notebook = path.suffix.lower() == ".ipynb"
    if is_notebook and path.with_suffix(".py").is_file():
        problem += f" Your code is also in {path.stem}.py."
    if not copies:
        return f"{path} {problem} No intact backup of it was found. {START_OVER if is_notebook else USE_NOTEBOOK}"
    saved_at, copy = max(copies)
    restore = shell_command(["cp", str(copy), str(path)])
    return (
        f"{path} {problem} Its newest intact copy is from {time.strftime('%Y-%m-%d %H:%M', time.localtime(saved_at))}. "
        f"To use that, change the damaged file's extension to .txt, and run `{restore}`."
    ) + ("" if is_notebook else " Then check with --force.")


def _decode(data: bytes, path: Path) -> Any:
    """Read data as the kind of file that `path` is, or raise a `ValueError` with the cause."""
    if data and not data.strip(b"\0"):  # A power failure can cause this.
        raise ValueError("is empty, apart from zero bytes.")
    if b"\n<<<<<<< " in b"\n" + data:  # The marker may be on the first line.
        side = "theirs" if OWN_SIDE_LAST.search(data) else "ours"
        name = shell_command([path.name])
        restore = f"`git checkout --{side} {name}` and `git add {name}`"
        raise ValueError(f"has Git's conflict markers. To get your version back from Git, run {restore} in its folder.")
    try:
        if path.suffix.lower() != ".ipynb":
            encoding, _ = tokenize.detect_encoding(io.BytesIO(data).readline)
            return io.TextIOWrapper(io.BytesIO(data), encoding).read()
        content = json.loads(data.decode("utf-8-sig"))
        for cell in content["cells"]:  # Using each field as later code does makes a malformed cell fail here instead.
            _ = cell["cell_type"], "".join(cell["source"]), cell.get("metadata", {}).get("nbgrader", {}).keys()
        if content["cells"] and isinstance(content.setdefault("metadata", {}), dict):
            return content
    except (SyntaxError, UnicodeDecodeError) as error:  # `detect_encoding` raises the first for undecodable bytes.
        ends_inside_character = "unexpected end of data" in str(error)
        raise ValueError(CUT_OFF if ends_inside_character else NOT_UTF8) from None
    except ValueError, LookupError, TypeError, AttributeError, RecursionError:
        if _is_unclosed_object(data):
            raise ValueError(CUT_OFF) from None
    raise ValueError(NOT_A_NOTEBOOK if data.strip() else "is empty.")


def _is_unclosed_object(data: bytes) -> bool:
    """Return whether JSON lacks its last brace. The parser's error varies with where it ends, so that is no guide."""
    is_indented = b"\n " in data
    ending = b"\n}" if is_indented else b"}"  # In an indented file, only the last brace begins a line.
    return data.startswith(b"{") and not data.rstrip().endswith(ending)
