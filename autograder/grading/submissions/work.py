"""Decide whether two submissions contain the same work.

The work in a notebook is what grading reads: the type, text, tags, nbgrader ID and attachments of each cell. Running a
notebook or saving it again changes only the rest. Any other file must have the same content.
"""

import json
import lzma
import re
import zlib
from collections.abc import Mapping
from hashlib import sha256
from io import BytesIO
from typing import Any
from zipfile import BadZipFile, ZipFile

from autograder.grading.parsing.names import is_notebook
from autograder.jobs import SUBMISSION_SECRET
from autograder.notebooks.parse import without_outputs

ZIP_ERRORS = (BadZipFile, EOFError, OSError, RuntimeError, ValueError, lzma.LZMAError, zlib.error)
GENERATED = {
    SUBMISSION_SECRET,
    ".DS_Store",
    "__MACOSX",
    "__pycache__",
    ".ipynb_checkpoints",
    ".ds101-counterexamples",
    ".git",
}
COPY_NUMBER = re.compile(r"(?:-\d+| ?\(\d+\))(?=\.\w+$)")  # Canvas and browsers add this to a repeated file name.


def work_digest(files: Mapping[str, bytes], *, ignore_copy_numbers: bool = False) -> str:
    """Return a hash of the work in these files, which are given by path."""
    entries = []
    for path, content in files.items():
        if not _is_generated(path):
            name = COPY_NUMBER.sub("", path) if ignore_copy_numbers else path
            entries.append((name, sha256(_work_in(path, content)).hexdigest()))
    return sha256(ascii(sorted(entries)).encode()).hexdigest()


def _is_generated(path: str) -> bool:
    return not GENERATED.isdisjoint(path.split("/"))


def _work_in(path: str, content: bytes) -> bytes:
    """Return the part of a file that counts as work. For a damaged file, that is all of it."""
    try:
        if is_notebook(path):
            return _notebook_work(content)
        if path.casefold().endswith(".zip"):
            return _zip_work(content)
    except (*ZIP_ERRORS, LookupError, TypeError, AttributeError):
        pass
    return content


def _notebook_work(content: bytes) -> bytes:
    cells = [_cell_work(cell) for cell in json.loads(without_outputs(content))["cells"]]
    # JupyterLab appends an empty cell when the last one is run.
    kept = [cell for cell in cells if cell["text"] or cell["name"]]
    return json.dumps(kept, sort_keys=True).encode()


def _cell_work(cell: dict[str, Any]) -> dict[str, Any]:
    metadata = cell.get("metadata") or {}
    text = "".join(cell.get("source") or "")  # The source is either a string or a list of lines.
    return {
        "type": cell.get("cell_type"),
        "text": text.replace("\r\n", "\n").rstrip(),
        "name": metadata.get("nbgrader", {}).get("grade_id"),
        "tags": metadata.get("tags") or [],
        "attachments": cell.get("attachments") or {},
    }


def _zip_work(content: bytes) -> bytes:
    """Describe a zip file without its dates. Its notebooks are only named, because they are compared separately."""
    with ZipFile(BytesIO(content)) as archive:
        entries = [entry for entry in archive.infolist() if not entry.is_dir() and not _is_generated(entry.filename)]
    checksums = [(entry.filename, 0 if is_notebook(entry.filename) else entry.CRC) for entry in entries]
    return ascii(sorted(checksums)).encode()
