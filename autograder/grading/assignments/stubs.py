"""Replace solutions with a stub that the released notebook can run, and remove what is left of them."""

import re
from typing import Any
from urllib.parse import unquote

from nbformat import NotebookNode, from_dict
from nbgrader.preprocessors import ClearOutput, ClearSolutions

from ds101.checking.loading.released_cells import NOT_RUN, opening_picture

NOT_YET = re.compile(r"\bNotYet\b|\bds101\.labs import \*")
# A region of helper definitions leaves no stub, because a `raise` at the top level would stop the rest of its cell.
REGION_WITHOUT_STUB = re.compile(
    r"^[^\n]*BEGIN SOLUTION WITHOUT STUB.*?END SOLUTION[^\n]*\n?", re.MULTILINE | re.DOTALL
)


class ClearSolutionsWithStub(ClearSolutions):
    """A preprocessor that uses nbgrader's own stub, instead of `raise NotYet`, in a notebook that lacks that import."""

    code_stub: dict[str, str]

    def preprocess(self, nb: NotebookNode, resources: dict[str, Any]) -> tuple[NotebookNode, dict[str, Any]]:
        configured = self.code_stub
        code = "\n".join(cell.source for cell in nb.cells if cell.cell_type == "code")
        if NOT_YET.search(configured.get("python", "")) and not NOT_YET.search(code):
            self.code_stub = configured | {"python": self.trait_defaults("code_stub")["python"]}
        try:
            result: tuple[NotebookNode, dict[str, Any]] = super().preprocess(nb, resources)
        finally:
            self.code_stub = configured  # nbgrader uses one instance for all notebooks.
        nb.metadata.pop("widgets", None)  # The saved state of a widget includes its outputs.
        for cell in nb.cells:
            for name in unused_attachments(cell):
                del cell.attachments[name]
        return result

    def _replace_solution_region(self, cell: NotebookNode, language: str) -> bool:
        """Remove the regions that leave no stub, replace the others, and return whether the cell had any."""
        cell.source, removed = REGION_WITHOUT_STUB.subn("", cell.source)
        return super()._replace_solution_region(cell, language) or removed > 0


class ClearOutputExceptPicture(ClearOutput):
    """A preprocessor that keeps a lab's opening picture, so that students see it before they run anything."""

    def preprocess(self, nb: NotebookNode, resources: dict[str, Any]) -> tuple[NotebookNode, dict[str, Any]]:
        cell, images = opening_picture(nb.cells)
        result: tuple[NotebookNode, dict[str, Any]] = super().preprocess(nb, resources)
        if images:
            cell.update(outputs=from_dict(images), execution_count=NOT_RUN)
        return result


def unused_attachments(cell: NotebookNode) -> list[str]:
    """Return the names of the attached images that a cell does not show, such as those of a removed model answer."""
    spellings = (cell.source, unquote(cell.source))
    return [name for name in cell.get("attachments", {}) if not any(f"attachment:{name}" in text for text in spellings)]
