"""The JupyterLab file manager that makes a lab's links lead to the student's own copy of each chapter.

Labs link to `course`, which is that copy in an installation and on a hub. In a clone or a bundle, it is `my-chapters`.
The links change only on their way to the browser and back, because Git and the grader compare a lab's file with the
released one.
"""

import re
import sys
from contextlib import contextmanager
from io import BytesIO, StringIO
from pathlib import Path
from typing import Any

from jupyter_server.services.contents.largefilemanager import AsyncLargeFileManager

from ds101.atomic_write import save_file
from ds101.student_copy.start import CHAPTERS_IN_CLONE, existing_chapters_folder

ORIGINAL = "](../../course/"
# The detour through `course` distinguishes these links from any that already led to the copy.
REDIRECTED = f"{ORIGINAL}../{CHAPTERS_IN_CLONE}/"
CHAPTER_LINK = re.compile(re.escape(ORIGINAL) + r"(?=\d\d-[^/)]*\.ipynb)")


class OwnChapterLinks(AsyncLargeFileManager):
    """Jupyter's usual file manager, except for the links from labs to chapters, and for atomic saves."""

    async def get(
        self,
        path: str,
        content: bool = True,
        type: str | None = None,  # noqa: A002
        format: str | None = None,  # noqa: A002
        require_hash: bool = False,
    ) -> Any:
        """Read a file, and redirect its links if it is a lab. Jupytext inspects the names of these parameters."""
        manager: Any = super()
        model = await manager.get(path, content, type, format, require_hash)
        if existing_chapters_folder(Path(self.root_dir)) == CHAPTERS_IN_CLONE:
            for cell in _text_cells(model, path):
                cell["source"] = CHAPTER_LINK.sub(REDIRECTED, "".join(cell["source"]))
        return model

    async def save(self, model: Any, path: str = "") -> Any:
        """Restore a lab's original links, and write the file."""
        for cell in _text_cells(model, path):
            cell["source"] = "".join(cell["source"]).replace(REDIRECTED, ORIGINAL)
        manager: Any = super()
        return await manager.save(model, path)

    if sys.platform != "win32":  # There, any program that is reading the file would make a save fail.

        @contextmanager
        def atomic_writing(self, os_path: str, text: bool = True, **_: object) -> Any:
            """Replace a file in one step. Jupyter would overwrite it in place, and does not always undo a failure."""
            yield (buffer := StringIO() if text else BytesIO())
            with self.perm_to_403(os_path):
                save_file(os_path, buffer.getvalue())


def _text_cells(model: dict[str, Any], path: str) -> list[dict[str, Any]]:
    """Return the Markdown cells of a lab, or nothing for any other file."""
    if model.get("type") != "notebook" or not model.get("content") or not path.lstrip("/").startswith("labs/"):
        return []
    return [cell for cell in model["content"].get("cells", ()) if cell.get("cell_type") == "markdown"]
