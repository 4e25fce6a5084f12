"""A notebook client that collects a kernel's outputs up to a size limit.

Student code can send arbitrary messages on the kernel's behalf, so no message is assumed to be well formed.
"""

import json
from collections.abc import Callable
from typing import Any

from jupyter_client.manager import AsyncKernelManager
from nbclient import NotebookClient
from nbclient.exceptions import CellExecutionComplete
from nbformat import NotebookNode

from autograder.sandbox.watchdog import format_size

FLOOD_FACTOR = 16  # A cell is interrupted once its output reaches this multiple of the limit.
OVERHEAD = 100  # bytes charged for each output, in addition to its content
TYPES = ("stream", "display_data", "execute_result", "error")


class CellOutput:
    """A running tally of one cell's output."""

    def __init__(self, max_bytes: int, on_flood: Callable[[], None]) -> None:
        self.max_bytes, self.on_flood = max_bytes, on_flood
        self.kept = self.received = 0
        self.truncated = self.flooded = False

    @property
    def remaining(self) -> int:
        return 0 if self.truncated else self.max_bytes - self.kept

    def take(self, length: int) -> bool:
        """Count an output, and return True if it fits. Call `on_flood` once if the cell far exceeds its limit."""
        self.received += length
        if self.received > FLOOD_FACTOR * self.max_bytes and not self.flooded:
            self.flooded = True
            self.on_flood()
        if self.truncated or self.kept + length > self.max_bytes:
            self.truncated = True
            return False
        self.kept += length
        return True

    def notes(self, number: int) -> list[str]:
        if not self.truncated or self.flooded:
            return []
        return [f"Cell {number} printed more than {format_size(self.max_bytes)}, so its output was truncated."]


class Client(NotebookClient):
    """A `NotebookClient` that truncates outputs as they arrive and ignores widgets."""

    def __init__(self, notebook: NotebookNode, manager: AsyncKernelManager, max_bytes: int) -> None:
        super().__init__(
            notebook,
            km=manager,
            timeout=None,  # `KernelRun` enforces the time limits.
            allow_errors=True,
            raise_on_iopub_timeout=False,
            iopub_timeout=30,  # Output can arrive late on a busy machine.
            record_timing=False,
            store_widget_state=False,
            skip_cells_with_tag="",
            coalesce_streams=False,
        )
        self.output_of = CellOutput(max_bytes, lambda: None)

    def process_message(self, msg: dict[str, Any], cell: NotebookNode, cell_index: int) -> NotebookNode | None:
        """Process one message, ignoring it if it is malformed. Raise `CellExecutionComplete` after the last one."""
        try:
            if str(msg["msg_type"]).startswith("comm"):
                return None
            if msg["msg_type"] == "clear_output":
                self.output_of.kept, self.output_of.truncated = 0, False
            return super().process_message(msg, cell, cell_index)
        except CellExecutionComplete:
            raise
        except Exception:
            return None

    def output(
        self, outs: list[NotebookNode], msg: dict[str, Any], display_id: str | None, cell_index: int
    ) -> NotebookNode | None:
        """Keep an output if it fits. Otherwise, keep the beginning of a text stream and drop anything else."""
        if msg["msg_type"] not in TYPES:
            return None
        content, remaining = msg["content"], self.output_of.remaining
        if self.output_of.take(OVERHEAD + len(json.dumps(content))):
            return super().output(outs, msg, display_id, cell_index)
        if msg["msg_type"] == "stream" and remaining > OVERHEAD:
            content["text"] = content["text"][: remaining - OVERHEAD]
            return super().output(outs, msg, display_id, cell_index)
        return None

    def _update_display_id(self, display_id: str, msg: dict[str, Any]) -> None:
        """Update an existing display, if the new content fits within the limit."""
        if msg["msg_type"] != "update_display_data" or self.output_of.take(len(json.dumps(msg["content"]))):
            super()._update_display_id(display_id, msg)
