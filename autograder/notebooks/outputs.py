"""Validating a kernel's outputs against the notebook format, and truncating them to a size limit."""

import json
from collections.abc import Iterator
from contextlib import suppress
from itertools import groupby
from typing import Any

from nbformat import NotebookNode, from_dict

KINDS = ("stream", "error", "display_data", "execute_result")
TRUNCATION_NOTICE = {
    "output_type": "stream",
    "name": "stdout",
    "text": "… the rest of this cell's output was truncated.\n",
}
UNSERIALIZABLE_SIZE = 1 << 40  # the size assigned to an output that cannot be serialized


def limit_cell(cell: NotebookNode, max_bytes: int) -> None:
    """Drop a cell's malformed outputs and truncate the rest to `max_bytes`, in place."""
    kept, remaining = [], max_bytes
    for output in _merge_streams(well_formed(cell.get("outputs"))):
        if (size := _size(output)) > remaining:
            if output.output_type == "stream":  # Keep half as many characters, because one may take several bytes.
                kept.append(from_dict({**output, "text": output.text[: remaining // 2]}))
            kept.append(from_dict(TRUNCATION_NOTICE))
            break
        kept.append(output)
        remaining -= size
    cell["outputs"] = kept
    cell["execution_count"] = _count(cell.get("execution_count"))


def limit_notebook(notebook: NotebookNode, max_bytes: int) -> list[str]:
    """Truncate the combined output of all cells to `max_bytes`, in place. Return a note if anything was dropped."""
    remaining, notes = max_bytes, []
    for cell in notebook.cells:
        if cell.cell_type == "code" and cell.outputs:
            if (size := sum(map(_size, cell.outputs))) > remaining:
                cell.outputs = [from_dict(TRUNCATION_NOTICE)]
                notes = [f"The notebook printed more than {max_bytes >> 20} MiB in total, so its output was truncated."]
            else:
                remaining -= size
    return notes


def well_formed(outputs: Any) -> Iterator[NotebookNode]:
    """Yield the valid outputs, each reduced to the fields that the notebook format defines."""
    if not isinstance(outputs, list):
        return
    for output in outputs:
        with suppress(AttributeError, TypeError, KeyError):
            if output["output_type"] in KINDS and _size(rebuilt := _rebuild(output)) < UNSERIALIZABLE_SIZE:
                yield from_dict(rebuilt)


def _rebuild(output: dict[str, Any]) -> dict[str, Any]:
    """Rebuild an output from its known fields. A missing or mistyped field raises `KeyError` or a similar error."""
    kind = {"output_type": output["output_type"]}
    if output["output_type"] == "stream":
        name = "stderr" if output["name"] == "stderr" else "stdout"
        return {**kind, "name": name, "text": _text(output["text"])}
    if output["output_type"] == "error":
        lines = [str(line) for line in output["traceback"]]
        return {**kind, "ename": str(output["ename"]), "evalue": str(output["evalue"]), "traceback": lines}
    data = {mime: value if mime.endswith("json") else _text(value) for mime, value in output["data"].items()}
    metadata = output.get("metadata")
    rich_output = {**kind, "data": data, "metadata": metadata if isinstance(metadata, dict) else {}}
    if output["output_type"] == "execute_result":
        rich_output["execution_count"] = _count(output.get("execution_count"))
    return rich_output


def _merge_streams(outputs: Iterator[NotebookNode]) -> Iterator[NotebookNode]:
    """Merge consecutive outputs on the same stream, because a kernel may send each `print` separately."""
    for name, group in groupby(outputs, lambda output: output.get("name")):  # Only streams have a name.
        if name is None:
            yield from group
        else:
            text = "".join(output.text for output in group)
            yield from_dict({"output_type": "stream", "name": name, "text": text})


def _size(output: Any) -> int:
    try:
        return len(json.dumps(output))
    except TypeError, ValueError, RecursionError:
        return UNSERIALIZABLE_SIZE


def _text(value: Any) -> str:
    return "".join(map(str, value)) if isinstance(value, list) else str(value)


def _count(value: Any) -> int | None:
    return value if type(value) is int and 0 <= value < 1 << 31 else None
