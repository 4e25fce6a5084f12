"""Rebuilding a notebook from its valid parts: the type and source of each cell, and the images in text cells.

Everything else (outputs, most metadata, the format version and invalid IDs) is discarded, so that it cannot break or
mislead the later phases.
"""

import json
import re
import warnings
from codecs import BOM_UTF8
from collections.abc import Iterator
from secrets import token_hex
from typing import Any

import msgspec
import nbformat
from nbformat import NotebookNode, v4

from autograder.notebooks.images import BASE64, attached_pictures

MAX_BYTES = 32 << 20  # bytes
MAX_CELLS = 1_000
MAX_SOURCE = 2 << 20  # characters in all cells combined
TAG = re.compile(r"[\w-]{1,50}")
CELL_ID = re.compile(r"[a-zA-Z0-9_-]{1,64}")
PICTURES = ("image/png", "image/jpeg", "image/gif")
NEW_CELL = {"code": v4.new_code_cell, "markdown": v4.new_markdown_cell, "raw": v4.new_raw_cell}


class UnreadableNotebook(ValueError):
    """A notebook cannot be read. The message explains why to the student."""


def read_notebook(content: bytes) -> NotebookNode:
    """Parse a submitted notebook.

    Args:
        content: The content of the notebook file.

    Returns:
        The rebuilt notebook, in the current format.

    Raises:
        UnreadableNotebook: The file is not a valid notebook, or it exceeds a size limit.
    """
    cells = _parse(content)["cells"]
    if len(cells) > MAX_CELLS:
        raise UnreadableNotebook(f"The notebook has {len(cells):,} cells, but the limit is {MAX_CELLS:,}.")
    notebook = v4.new_notebook(cells=list(_rebuild(cells)))
    if sum(len(cell.source) for cell in notebook.cells) > MAX_SOURCE:
        raise UnreadableNotebook(f"The notebook's cells exceed the limit of {MAX_SOURCE:,} characters in total.")
    return notebook


def read_job(content: bytes) -> tuple[NotebookNode, list[str]]:
    """Parse a job's notebook, and return it with notes about any problems. This never raises.

    The limits on cells apply only to submissions. A job may exceed them once deleted cells have been restored.
    """
    try:
        raw = _parse(content)
        notebook = v4.new_notebook(cells=list(_rebuild(raw["cells"])))
        if isinstance(raw.get("metadata"), dict):
            notebook.metadata = nbformat.from_dict(raw["metadata"])
        nbformat.writes(notebook)  # This fails if the metadata is nested too deeply.
    except Exception as error:  # A notebook can be invalid in too many ways to list.
        known = isinstance(error, UnreadableNotebook)
        reason = str(error) if known else f"The notebook could not be read ({type(error).__name__})."
        return v4.new_notebook(), [f"{reason} It was not run."]
    complete = len(notebook.cells) == len(raw["cells"])
    return notebook, [] if complete else ["Malformed cells were skipped."]


class _Cell(msgspec.Struct, omit_defaults=True):
    """The fields of a cell that are decoded. Outputs are skipped, so they take no memory."""

    cell_type: Any = None
    source: Any = None
    metadata: Any = None
    attachments: Any = None
    id: Any = None


class _Notebook(msgspec.Struct):
    nbformat: Any
    cells: list[_Cell]


def without_outputs(content: bytes) -> bytes:
    """Return a notebook without its outputs, or unchanged if it cannot be parsed."""
    try:
        return msgspec.json.encode(msgspec.json.decode(content.removeprefix(BOM_UTF8), type=_Notebook))
    except msgspec.DecodeError, RecursionError, ValueError:
        return content


class _OutputOutline(msgspec.Struct, omit_defaults=True):
    output_type: str
    name: str = ""
    metadata: msgspec.Raw = msgspec.Raw(b"{}")


class _CellOutline(msgspec.Struct):
    metadata: msgspec.Raw = msgspec.Raw(b"{}")
    execution_count: int | None = None
    outputs: tuple[_OutputOutline, ...] = ()


class _Outline(msgspec.Struct):
    cells: list[_CellOutline]
    metadata: msgspec.Raw = msgspec.Raw(b"{}")


def outline(content: bytes) -> bytes:
    """Return only the metadata of a notebook, its cells and its outputs, or nothing if that is malformed or huge."""
    try:
        kept = msgspec.json.encode(msgspec.json.decode(content.removeprefix(BOM_UTF8), type=_Outline))
    except msgspec.DecodeError, RecursionError, ValueError:
        return b""
    return kept if len(kept) <= MAX_BYTES else b""


def _parse(content: bytes) -> dict[str, Any]:
    """Parse a notebook as format 4 and check that it has a list of cells. The cells themselves are not validated."""
    if len(content) > MAX_BYTES:
        raise UnreadableNotebook(f"The notebook is larger than the limit of {MAX_BYTES >> 20} MiB.")
    try:
        raw = json.loads(content.decode("utf-8-sig"))
    except UnicodeDecodeError:
        raise UnreadableNotebook("The notebook is corrupted: it is not valid UTF-8 text.") from None
    except json.JSONDecodeError as error:
        problem = f"it is truncated or corrupted at line {error.lineno}"
        raise UnreadableNotebook(f"The notebook is not valid JSON: {problem}.") from None
    except RecursionError, ValueError, MemoryError:
        raise UnreadableNotebook("The notebook is not valid JSON, or is too complex to parse.") from None
    if not isinstance(raw, dict):
        raise UnreadableNotebook("The file is not a notebook: it contains some other kind of JSON.")
    if raw.get("nbformat") not in (4, "4", "4.0"):  # Some converters write the number as a string.
        raw = _upgrade(raw)
    if not isinstance(raw.get("cells"), list):
        raise UnreadableNotebook("The notebook is corrupted: it has no list of cells. Save it again in JupyterLab.")
    return raw


def _upgrade(raw: dict[str, Any]) -> dict[str, Any]:
    """Convert a notebook from an older format to the current one."""
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            return dict(nbformat.convert(nbformat.from_dict(raw), 4))
    except Exception:  # The converter can raise anything on invalid input.
        version = str(raw.get("nbformat"))[:20]
        raise UnreadableNotebook(f"The notebook has format version {version}, but version 4 is required.") from None


def _rebuild(cells: list[Any]) -> Iterator[NotebookNode]:
    used_ids: set[str] = set()
    for raw in cells:
        if not isinstance(raw, dict) or raw.get("cell_type") not in ("code", "markdown", "raw"):
            continue
        # `NEW_CELL` validates each cell, which is slow, and `new_notebook` validates them all again.
        cell = NotebookNode(id=token_hex(4), cell_type=raw["cell_type"], metadata=NotebookNode())
        cell.source = _text(raw.get("source"))
        if cell.cell_type == "code":
            cell.update(execution_count=None, outputs=[])
        if isinstance(name := raw.get("id"), str) and CELL_ID.fullmatch(name) and name not in used_ids:
            cell.id = name
        used_ids.add(cell.id)
        if isinstance(metadata := raw.get("metadata"), dict):
            cell.metadata = nbformat.from_dict(_metadata(metadata))
        attached = attached_pictures(raw.get("attachments"))
        if cell.cell_type == "markdown" and attached:
            cell.attachments = nbformat.from_dict(attached)
        yield cell


def _text(source: Any) -> str:
    if isinstance(source, list):
        source = "".join(line for line in source if isinstance(line, str))
    if not isinstance(source, str):
        return ""
    return source.encode("utf-8", "replace").decode().replace("\x00", "�")


def _metadata(metadata: dict[str, Any]) -> dict[str, Any]:
    """Keep only a cell's tags and its nbgrader ID. All other nbgrader settings come from the instructor's notebook."""
    tags, settings = metadata.get("tags"), metadata.get("nbgrader")
    valid_tags = [tag for tag in tags if isinstance(tag, str) and TAG.fullmatch(tag)] if isinstance(tags, list) else []
    kept: dict[str, Any] = {"tags": list(dict.fromkeys(valid_tags))} if valid_tags else {}
    if isinstance(settings, dict) and isinstance(settings.get("grade_id"), str):
        kept["nbgrader"] = {"grade_id": settings["grade_id"]}
    return kept


def pictures(bundle: Any) -> dict[str, str]:
    """Return the images in a MIME bundle. Only base64 is accepted, because it is written into an attribute."""
    candidates = {kind: bundle.get(kind) for kind in PICTURES} if isinstance(bundle, dict) else {}
    return {kind: text for kind, text in candidates.items() if isinstance(text, str) and BASE64.fullmatch(text)}
