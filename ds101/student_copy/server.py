"""The parts of a student's Jupyter server that ds101 replaces: the file manager and the list of kernels."""

import asyncio
import hashlib
import re
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from jupyter_client.kernelspec import KernelSpecManager
from jupyter_server.base.handlers import JupyterHandler
from tornado import web

from ds101.checking.loading.released_cells import NOT_RUN, opening_picture
from ds101.student_copy.home_page import PATH_URL, home_page, page_name, page_url
from ds101.student_copy.lab_links import OwnChapterLinks
from ds101.student_copy.paths import HUB_SETTINGS, PATH_NAMES, choose_path
from ds101.student_copy.start import existing_chapters_folder, is_duplicate

GRADING_KERNEL = "ds101-graded"
HOME_LINK = re.compile(r"\A> \[Open your home page\]\([^\n]*\)\.\n\n")
# Two comments enclose a page's instructions for starting the course. Without their inner ends, they form one comment.
HIDING_MARKS = {
    "<!-- how to start -->": "<!-- how to start (hidden)",
    "<!-- end of how to start -->": "(hidden) end of how to start -->",
}


class CourseFiles(OwnChapterLinks):
    """A file manager that adds the home page to the course folder, and a link to it to the READMEs.

    It also hides the instructions for starting the course, which is already running. None of this is stored, so it
    also works in a read-only folder.
    """

    async def get(
        self,
        path: str,
        content: bool = True,
        type: str | None = None,  # noqa: A002
        format: str | None = None,  # noqa: A002
        require_hash: bool = False,
    ) -> Any:
        """Read a file, a folder or the home page. Jupytext inspects the names of these parameters."""
        folder, name = Path(self.root_dir), path.strip("/")
        chapters = existing_chapters_folder(folder)
        if name == page_name(folder):
            return await self._home_model(content, require_hash)
        model = await super().get(path, content, type, format, require_hash)
        if content and name in ("", "course") and model["type"] == "directory":
            model["content"] = [item for item in model["content"] if not is_duplicate(folder, item["path"].strip("/"))]
        if content and not name:
            model["content"].append(await self._home_model())
        elif name.endswith(".md") and model["format"] == "text":
            if all(mark in model["content"] for mark in HIDING_MARKS):
                for mark, hiding in HIDING_MARKS.items():
                    model["content"] = model["content"].replace(mark, hiding)
            if name in ("README.md", f"{chapters}/README.md"):
                link = "../" * name.count("/") + page_name(folder)
                model["content"] = f"> [Open your home page]({link}).\n\n{model['content']}"
        return model

    async def save(self, model: Any, path: str = "") -> Any:
        """Write a file, without the changes that `get` has made to a Markdown page."""
        if path.endswith(".md") and model.get("format") == "text" and isinstance(model.get("content"), str):
            if path.endswith("README.md"):
                model["content"] = HOME_LINK.sub("", model["content"])
            for mark, hiding in HIDING_MARKS.items():
                model["content"] = model["content"].replace(hiding, mark)
        if model.get("type") == "notebook" and model.get("content"):
            # Jupyter trusts all saved outputs or none, so a picture that was never run would disable the cards.
            cell, images = opening_picture(model["content"].get("cells", []))
            if images and cell["outputs"] == images:
                cell.setdefault("metadata", {})["trusted"] = True
                cell["execution_count"] = cell.get("execution_count") or NOT_RUN  # JupyterLab saves 0 as null.
        return await super().save(model, path)

    def get_extra_handlers(self) -> Any:
        manager: Any = super()
        return [*manager.get_extra_handlers(), (f"/{PATH_URL}/({'|'.join(PATH_NAMES)})", PathChoice)]

    async def _home_model(self, content: bool = False, require_hash: bool = False) -> dict[str, Any]:
        folder, now = Path(self.root_dir), datetime.now(UTC)
        name, text = page_name(folder), ""
        if content or require_hash:
            base_url = getattr(self.parent, "base_url", "/")
            chapters = existing_chapters_folder(folder)
            text = await asyncio.to_thread(home_page, folder, chapters, base_url, on_hub=HUB_SETTINGS.is_file())
        return {
            "name": name,
            "path": name,
            "type": "file",
            "mimetype": "text/markdown",
            "writable": False,
            "created": now,
            "last_modified": now,
            "size": None,
            "content": text if content else None,
            "format": "text" if content else None,
            "hash": hashlib.sha256(text.encode()).hexdigest() if require_hash else None,
            "hash_algorithm": "sha256" if require_hash else None,
        }


class PathChoice(JupyterHandler):
    """The target of the home page's links that switch between the paths."""

    @web.authenticated
    def get(self, path: str) -> None:
        folder = Path(self.contents_manager.root_dir)
        try:
            choose_path(folder, existing_chapters_folder(folder), path)
        except OSError as error:
            self.set_status(403)
            self.set_header("Content-Type", "text/plain; charset=utf-8")
            self.finish(f"Your choice cannot be saved in {folder} ({error.strerror}).")
        else:
            self.redirect(self.base_url.removesuffix("/") + page_url(folder))


class StudentKernels(KernelSpecManager):
    """The installed kernels, except for the grader's, which appears once nbgrader has read a clone's configuration."""

    def find_kernel_specs(self) -> dict[str, str]:
        return {name: folder for name, folder in super().find_kernel_specs().items() if name != GRADING_KERNEL}
